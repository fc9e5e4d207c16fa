//! The keys of a presentation: those of remote controls, and a few more.

use crate::command::Command;
use crate::keys::press::KeyPress;
use crate::present::command::PresentCommand;

/// The command of a key while a presentation is running, if it has one there.
pub fn command(press: &KeyPress) -> Option<Command> {
    if press.typing || press.control || press.alt {
        return None;
    }
    let command = match (press.key.as_str(), press.shift) {
        // A focused button handles these keys itself.
        (" " | "Enter", _) if press.on_control => return None,
        ("ArrowRight" | "ArrowDown" | "PageDown" | "Enter" | "n", _) | (" ", false) => {
            PresentCommand::Next
        }
        ("ArrowLeft" | "ArrowUp" | "PageUp" | "Backspace", _) | (" ", true) => {
            PresentCommand::Previous
        }
        ("Home", _) => PresentCommand::First,
        ("End", _) => PresentCommand::Last,
        ("o" | "O", _) => PresentCommand::Overview,
        ("p" | "P", _) => PresentCommand::Play,
        ("f" | "F", _) => PresentCommand::FullScreen,
        _ => return None,
    };
    Some(Command::Present(command))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pressed(key: &str, shift: bool) -> Option<PresentCommand> {
        match command(&KeyPress { key: key.into(), shift, ..KeyPress::default() }) {
            Some(Command::Present(command)) => Some(command),
            _ => None,
        }
    }

    #[test]
    fn a_remote_control_changes_slides() {
        assert_eq!(pressed("PageDown", false), Some(PresentCommand::Next));
        assert_eq!(pressed("PageUp", false), Some(PresentCommand::Previous));
        assert_eq!(pressed(" ", true), Some(PresentCommand::Previous));
    }

    #[test]
    fn what_is_no_key_of_slides_is_the_pages() {
        assert_eq!(pressed("h", false), None);
        let press = KeyPress { key: " ".into(), on_control: true, ..KeyPress::default() };
        assert_eq!(command(&press), None);
    }
}
