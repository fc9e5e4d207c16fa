//! What the page opens with.

pub mod first_drag;
pub mod first_visit;
pub mod opening;
#[cfg(test)]
mod tests;
pub mod update;

use crate::comparison::SecondPane;
use crate::notices::Notice;
use crate::share::link::Opened;
use crate::storage::entry::Entry;
use crate::storage::{convert, format};
use kernel::action::Action;

/// What the page opens with.
pub struct Startup {
    /// The scenario and its run, with what the user should know.
    pub opened: Opened,
    /// Whether it plays.
    pub playing: bool,
    /// Whether it came from the address bar.
    pub linked: bool,
    /// The saved value that it came from, if it is saved.
    pub entry: Option<Entry>,
}

impl Startup {
    /// The opening scenario.
    pub fn first(playing: bool) -> Startup {
        Startup { opened: Opened::paused(opening::session()), playing, linked: false, entry: None }
    }
}

/// The steps of opening the page that can wait until the run is visible.
#[derive(Default)]
pub struct PendingStartup {
    /// The second pane of a comparison.
    beside: Option<SecondPane>,
    /// The saved value of the scenario.
    entry: Option<Entry>,
    /// The fragment of the link with which the page was opened.
    link: Option<String>,
    /// The address of the gallery with which the page was opened.
    gallery: Option<String>,
    /// Whether the address bar has a link that cannot be opened. It stays, so that the user can correct it.
    has_bad_link: bool,
    /// Whether a link, a reload or saved work has taken the place of the opening scenario.
    is_restored: bool,
    /// The setting with the speed of saved work.
    speed: String,
    /// The saved scenarios of earlier visits.
    saved: Vec<Entry>,
    /// What the user has done to the run meanwhile.
    early_actions: Vec<Action>,
}

/// Opens a link, a file or a saved value.
pub fn from(mut opened: Opened) -> Startup {
    opened.warnings = opened.warnings.into_iter().reduce(Notice::join).into_iter().collect();
    Startup { opened, playing: false, linked: false, entry: None }
}

/// Opens a stored value. Later changes are saved under its key if all of it could be opened.
pub fn from_entry(entry: Entry) -> Result<Startup, String> {
    let saved = format::decode(&entry.value)?;
    let opened = convert::open(&saved)?;
    let whole = opened.beside.is_some() == (saved.panes.len() > 1);
    Ok(Startup { entry: whole.then_some(entry), ..from(opened) })
}
