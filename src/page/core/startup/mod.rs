//! What the page opens with.

pub mod first_drag;
pub mod first_visit;
pub mod opening;
#[cfg(test)]
mod tests;
pub mod update;

use crate::command::Selection;
use crate::comparison::SecondPane;
use crate::notices::Notice;
use crate::received::Context;
use crate::session::Session;
use crate::share::link::Opened;
use crate::share::stamp::Expected;
use crate::storage::entry::Entry;
use crate::storage::{convert, format};
use kernel::action::Action;

/// What the page opens with.
pub struct Startup {
    /// The scenario and its run.
    pub session: Session,
    /// What is selected.
    pub selection: Selection,
    /// Whether it plays.
    pub playing: bool,
    /// Whether it came from the address bar.
    pub linked: bool,
    /// What the user should know.
    pub notices: Vec<Notice>,
    /// The digest that was recorded for its moment, if that moment is still being computed.
    pub stamp: Option<Expected>,
    /// The saved value that it came from, if it is saved.
    pub entry: Option<Entry>,
    /// The scenario for the second pane of a comparison, if there is one.
    pub beside: Option<SecondPane>,
    pub context: Context,
}

impl Startup {
    /// The opening scenario.
    pub fn first(playing: bool) -> Startup {
        Startup { playing, ..Startup::paused(opening::session()) }
    }

    /// A paused session without notices.
    pub fn paused(session: Session) -> Startup {
        Startup {
            session,
            selection: Selection::Nothing,
            playing: false,
            linked: false,
            notices: Vec::new(),
            stamp: None,
            entry: None,
            beside: None,
            context: Context::default(),
        }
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
pub fn from(opened: Opened) -> Startup {
    let Opened { session, selection, warnings, stamp, beside, context } = opened;
    let notices = warnings.into_iter().reduce(Notice::join).into_iter().collect();
    Startup { selection, notices, stamp, beside, context, ..Startup::paused(session) }
}

/// Opens a stored value. Later changes are saved under its key if all of it could be opened.
pub fn from_entry(entry: Entry) -> Result<Startup, String> {
    let saved = format::decode(&entry.value)?;
    let opened = convert::open(&saved)?;
    let whole = opened.beside.is_some() == (saved.panes.len() > 1);
    Ok(Startup { entry: whole.then_some(entry), ..from(opened) })
}
