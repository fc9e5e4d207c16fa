//! Decides which commands an embedded page carries out.

use crate::command::Command;
use crate::share::command::ShareCommand;

/// Whether an embedded page carries out a command.
pub fn allows(command: &Command) -> bool {
    match command {
        Command::TogglePlay
        | Command::Step
        | Command::StepBack
        | Command::NextMoment
        | Command::PreviousMoment
        | Command::Seek(_)
        | Command::SeekBy(..)
        | Command::SeekEnd
        | Command::CancelSeek
        | Command::Faster(_)
        | Command::Speed(_)
        | Command::Sharing(ShareCommand::OpenWhole) => true,
        Command::Present(command) => command.is_navigation(),
        // Events of the browser, not of the user.
        Command::Frame(_)
        | Command::Measured(_)
        | Command::Docs(_)
        | Command::Releases(_)
        | Command::FragmentChanged(_) => true,
        Command::On(_, command) => allows(command),
        _ => false,
    }
}
