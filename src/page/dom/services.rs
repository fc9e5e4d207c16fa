//! The browser services that the page holds while it needs them.

use crate::dom::browser::Listener;
use crate::dom::files::Files;
use crate::dom::focus::FocusKeeper;
use crate::dom::table::VisibilityObserver;
use crate::dom::workers::thread::Spares;
use crate::dom::workers::web_workers::WebWorkers;
use page_core::effect::Effect;
use page_core::workers::pool::Job;

/// The browser services that are in use.
#[derive(Default)]
pub struct Services {
    /// The files that the page offers for download.
    pub files: Files,
    /// The effects that have to wait until the page is rendered.
    pub after: Vec<Effect>,
    /// Moves the focus to a neighbour if the focused element was removed.
    pub keeper: Option<FocusKeeper>,
    /// The listeners of the window: keys, the address bar, dropped files.
    pub listeners: Vec<Listener>,
    /// Makes the browser ask before the page is closed.
    pub asking: Option<Listener>,
    /// Observes the table of events.
    pub table: Option<VisibilityObserver>,
    /// Whether a dialog was open when the page was rendered last.
    pub dialog: bool,
    /// Whether the text editor was visible then.
    pub editor: bool,
    /// Whether this visit has saved work, and so has asked for persistent storage.
    pub has_saved: bool,
    /// The workers of each [`Job`].
    pub web_workers: Vec<(Job, WebWorkers)>,
    pub spares: Spares,
}

impl Services {
    /// The workers of a job, if it has any.
    pub fn workers_of(&mut self, job: Job) -> Option<&mut WebWorkers> {
        self.web_workers.iter_mut().find(|(owner, _)| *owner == job).map(|(_, workers)| workers)
    }

    /// Stops them.
    pub fn dismiss_workers(&mut self, job: Job) {
        self.web_workers.retain(|(owner, _)| *owner != job);
    }
}
