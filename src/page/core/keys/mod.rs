//! Keyboard shortcuts. The list of shortcuts on the page is made from the same table.

pub mod press;

use crate::command::Command;
use crate::design::command::CanvasCommand;
use crate::editor::command::EditorCommand;
use crate::events::command::EventsCommand;
use crate::keys::press::KeyPress;
use crate::notes::command::NoteCommand;
use crate::panels::command::PanelCommand;
use crate::present::command::PresentCommand;
use crate::present::keys;
use crate::stage::command::{CardsCommand, StageCommand};
use crate::timeline::command::TimelineCommand;
use kernel::time::Time;

/// A keyboard shortcut.
pub struct Key {
    /// The browser's names of the keys that trigger it.
    pub keys: &'static [&'static str],
    /// How the key is written in the list of shortcuts.
    pub name: &'static str,
    /// What it does, for that list.
    pub help: &'static str,
    /// The command that it triggers.
    pub command: fn() -> Command,
}

const fn key(
    keys: &'static [&'static str],
    name: &'static str,
    help: &'static str,
    command: fn() -> Command,
) -> Key {
    Key { keys, name, help, command }
}

/// The single-key shortcuts. They can be switched off, because speech input types letters.
pub const KEYS: &[Key] = &[
    key(&[" "], "Space", "Play or pause", || Command::TogglePlay),
    key(&[".", "ArrowRight"], ".  →", "Next event", || Command::Step),
    key(&[",", "ArrowLeft"], ",  ←", "Step back", || Command::StepBack),
    key(&["n"], "N", "Next step of the timeline", || Command::NextMoment),
    key(&["p"], "P", "Previous step of the timeline", || Command::PreviousMoment),
    key(&["Home"], "Home", "To the start", || Command::Seek(Time::ZERO)),
    key(&["End"], "End", "To the end", || Command::SeekEnd),
    key(&["d"], "D", "Lanes, or the space-time diagram", || {
        Command::Timeline(TimelineCommand::Toggle)
    }),
    key(&["u"], "U", "Run until …", || Command::OpenUntil(true)),
    key(&["["], "[", "Slower", || Command::Faster(false)),
    key(&["]"], "]", "Faster", || Command::Faster(true)),
    key(&["x", "X"], "X", "Cut tool: draw across links (with Shift: one way)", || {
        Command::ToggleCutTool
    }),
    key(&["+", "="], "+", "Zoom in", || Command::Stage(StageCommand::ZoomIn(true))),
    key(&["-", "_"], "−", "Zoom out", || Command::Stage(StageCommand::ZoomIn(false))),
    key(&["0"], "0", "Show the whole stage", || Command::Stage(StageCommand::Fit)),
    key(&["h"], "H", "Heal all", || Command::Heal),
    key(&["t"], "T", "Write a note", || Command::Notes(NoteCommand::Write(None))),
    key(&["P"], "Shift P", "Present the notes as slides", || {
        Command::Present(PresentCommand::Start)
    }),
    key(&["s"], "S", "Share this moment", || Command::Share),
    key(&["w"], "W", "Hide or show the panels", || Command::Panels(PanelCommand::Toggle)),
    key(&["/"], "/", "Search the events", || {
        Command::Panels(PanelCommand::Events(EventsCommand::Find))
    }),
    key(&["e"], "E", "Edit the design's text, or the faults", || {
        Command::Editor(EditorCommand::Open)
    }),
    key(&["Delete", "Backspace"], "Delete", "Remove the selected card or edge", || {
        Command::Canvas(CanvasCommand::Delete(None))
    }),
    key(&["g"], "G", "All patterns", || Command::Gallery(true)),
    key(&["?"], "?", "This list", || Command::Help(true)),
];

/// Groups of shortcuts, with the names of their keys. All others are in the group of the page.
pub const GROUPS: [(&str, &[&str]); 3] = [
    ("Time", &["Space", ".  →", ",  ←", "N", "P", "Home", "End", "U", "[", "]"]),
    ("Cluster", &["X", "H", "T"]),
    ("Look", &["+", "−", "0"]),
];

/// The command of a pressed key, if it has one. `single_keys` says whether single-key shortcuts are
/// switched on.
pub fn command(press: &KeyPress, single_keys: bool) -> Option<Command> {
    if press.key == "Escape" {
        return Some(Command::Escape);
    }
    if press.presenting
        && let Some(command) = keys::command(press)
    {
        return Some(command);
    }
    if press.typing || press.alt {
        return None;
    }
    if press.control {
        let cards =
            |command| press.on_canvas.then_some(Command::Stage(StageCommand::Cards(command)));
        return match (press.key.to_ascii_lowercase().as_str(), press.shift) {
            ("z", false) => Some(Command::Undo),
            ("z", true) | ("y", false) => Some(Command::Redo),
            ("a", false) => cards(CardsCommand::SelectAll),
            ("d", false) => cards(CardsCommand::Duplicate),
            ("c", false) => cards(CardsCommand::Copy),
            ("x", false) => cards(CardsCommand::Cut),
            // Other combinations with Ctrl belong to the browser.
            _ => None,
        };
    }
    if !single_keys {
        return None;
    }
    let taken =
        matches!(press.key.as_str(), " " | "Home" | "End") || press.key.starts_with("Arrow");
    if press.on_control && taken {
        return None;
    }
    let key = KEYS.iter().find(|key| key.keys.contains(&press.key.as_str()))?;
    Some((key.command)())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn press(key: &str) -> KeyPress {
        KeyPress { key: key.into(), ..KeyPress::default() }
    }

    #[test]
    fn no_key_has_two_meanings() {
        let mut all: Vec<&str> = KEYS.iter().flat_map(|key| key.keys).copied().collect();
        let count = all.len();
        all.sort_unstable();
        all.dedup();
        assert_eq!(all.len(), count);
    }

    #[test]
    fn every_key_of_a_group_is_a_key() {
        for name in GROUPS.iter().flat_map(|(_, names)| *names) {
            assert!(KEYS.iter().any(|key| key.name == *name), "{name}");
        }
    }

    #[test]
    fn letters_are_typed_where_the_focus_is_in_a_field() {
        assert_eq!(command(&press("h"), true), Some(Command::Heal));
        let typing = KeyPress { typing: true, ..press("h") };
        assert_eq!(command(&typing, true), None);
        assert_eq!(
            command(&KeyPress { typing: true, ..press("Escape") }, true),
            Some(Command::Escape)
        );
    }

    #[test]
    fn space_presses_the_button_that_has_the_focus() {
        assert_eq!(command(&KeyPress { on_control: true, ..press(" ") }, true), None);
        assert_eq!(
            command(&KeyPress { on_control: true, ..press("h") }, true),
            Some(Command::Heal)
        );
    }

    #[test]
    fn single_keys_can_be_switched_off_and_undo_stays() {
        assert_eq!(command(&press("h"), false), None);
        let undo = KeyPress { control: true, ..press("z") };
        assert_eq!(command(&undo, false), Some(Command::Undo));
        assert_eq!(command(&KeyPress { shift: true, ..undo }, false), Some(Command::Redo));
    }
}
