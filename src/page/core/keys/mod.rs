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

/// The single-key shortcuts. They can be switched off, because speech input types letters.
pub const KEYS: &[Key] = &[
    Key { keys: &[" "], name: "Space", help: "Play or pause", command: || Command::TogglePlay },
    Key {
        keys: &[".", "ArrowRight"], name: ".  →", help: "Next event", command: || Command::Step
    },
    Key {
        keys: &[",", "ArrowLeft"],
        name: ",  ←",
        help: "Step back",
        command: || Command::StepBack,
    },
    Key {
        keys: &["n"],
        name: "N",
        help: "Next step of the timeline",
        command: || Command::NextMoment,
    },
    Key {
        keys: &["p"],
        name: "P",
        help: "Previous step of the timeline",
        command: || Command::PreviousMoment,
    },
    Key {
        keys: &["Home"],
        name: "Home",
        help: "To the start",
        command: || Command::Seek(Time::ZERO),
    },
    Key { keys: &["End"], name: "End", help: "To the end", command: || Command::SeekEnd },
    Key {
        keys: &["d"],
        name: "D",
        help: "Lanes, or the space-time diagram",
        command: || Command::Timeline(TimelineCommand::Toggle),
    },
    Key { keys: &["u"], name: "U", help: "Run until …", command: || Command::OpenUntil(true) },
    Key { keys: &["["], name: "[", help: "Slower", command: || Command::Faster(false) },
    Key { keys: &["]"], name: "]", help: "Faster", command: || Command::Faster(true) },
    Key {
        keys: &["x", "X"],
        name: "X",
        help: "Cut tool: draw across links (with Shift: one way)",
        command: || Command::ToggleCutTool,
    },
    Key {
        keys: &["+", "="],
        name: "+",
        help: "Zoom in",
        command: || Command::Stage(StageCommand::ZoomIn(true)),
    },
    Key {
        keys: &["-", "_"],
        name: "−",
        help: "Zoom out",
        command: || Command::Stage(StageCommand::ZoomIn(false)),
    },
    Key {
        keys: &["0"],
        name: "0",
        help: "Show the whole stage",
        command: || Command::Stage(StageCommand::Fit),
    },
    Key { keys: &["h"], name: "H", help: "Heal all", command: || Command::Heal },
    Key {
        keys: &["t"],
        name: "T",
        help: "Write a note",
        command: || Command::Notes(NoteCommand::Write(None)),
    },
    Key {
        keys: &["P"],
        name: "Shift P",
        help: "Present the notes as slides",
        command: || Command::Present(PresentCommand::Start),
    },
    Key { keys: &["s"], name: "S", help: "Share this moment", command: || Command::Share },
    Key {
        keys: &["w"],
        name: "W",
        help: "Hide or show the panels",
        command: || Command::Panels(PanelCommand::Toggle),
    },
    Key {
        keys: &["/"],
        name: "/",
        help: "Search the events",
        command: || Command::Panels(PanelCommand::Events(EventsCommand::Find)),
    },
    Key {
        keys: &["e"],
        name: "E",
        help: "Edit the design's text, or the faults",
        command: || Command::Editor(EditorCommand::Open),
    },
    Key {
        keys: &["Delete", "Backspace"],
        name: "Delete",
        help: "Remove the selected card or edge",
        command: || Command::Canvas(CanvasCommand::Delete(None)),
    },
    Key { keys: &["g"], name: "G", help: "All patterns", command: || Command::Gallery(true) },
    Key { keys: &["?"], name: "?", help: "This list", command: || Command::Help(true) },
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
