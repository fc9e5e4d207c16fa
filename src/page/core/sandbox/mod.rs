//! The live run of a pattern, the controls below the stage, and the requests that users enter in any scenario.
//!
//! A request is an ordinary `input` action, so links, undo and exports need nothing of this module. All that is shown
//! about it is read from the scenario, and from the ledger and the records of its run:
//!
//! | module | what it finds |
//! |---|---|
//! | `tracker` | when each request begins, blocks and ends |
//! | `statements` | the same for the statements of a console |
//! | `stop` | the time up to which a run plays after a request |
//! | `words` | the sentence about the response |
//! | `live` | the speed and the invitation of a live run |
//! | `lesson` | its lesson, and the next card |
//! | `controls` | the buttons and settings below the stage |
//! | `faults` | the buttons for faults |
//! | `transcript` | the statements of all consoles, in their order |

pub mod controls;
pub mod faults;
pub mod lesson;
mod live;
#[cfg(test)]
pub(crate) mod live_tests;
pub mod request;
mod statements;
mod stop;
#[cfg(test)]
mod tests;
mod tracker;
#[cfg(test)]
mod traffic_tests;
pub mod transcript;
pub mod update;
mod words;

use crate::cached::Cached;
use crate::sandbox::tracker::Tracker;
use crate::session::Session;
use crate::shared::ByAddress;
use run::entry::Entry;
use scenario::sandbox::{Declaration, Mode};
use scenario::{BranchId, Scenario};

/// What a pane knows of its sandbox and its requests.
#[derive(Default)]
pub struct Sandbox {
    /// What the pattern declares; `None` for a design, which has its own controls unless it is a live run or a sandbox.
    /// The next field and the tracker are renewed with it, for each edition of the run.
    declaration: Cached<u32, Option<ByAddress<Declaration>>>,
    /// Whether only the user makes requests: the scenario is not a story, and has no traffic in the end.
    is_quiet: bool,
    /// The sentence about the latest request; empty if there is nothing to say.
    response: String,
    tracker: Tracker,
    /// The document in which the user has entered a request. Those of a story are left to its captions.
    entered_in: Option<u32>,
}

impl Sandbox {
    pub fn declaration(&self) -> Option<&ByAddress<Declaration>> {
        self.declaration.as_ref()
    }

    pub fn response(&self) -> &str {
        &self.response
    }
}

/// The scenario of a loaded pattern's live run or sandbox.
pub(crate) fn open(entry: &Entry, mode: Mode) -> Option<Scenario> {
    Scenario::parse(&mode.text(entry)?, catalogue::loaded()).ok()
}

/// The short address of a session that is one of these, unchanged. Its end is ignored, because that moves while it plays.
pub fn address(session: &Session) -> Option<String> {
    let shown = session.document();
    let mode = Mode::with_title(&shown.title).filter(|_| session.branch() == BranchId::Trunk)?;
    let original = Scenario { until: shown.until, ..open(shown.pattern, mode)? };
    (original == **shown).then(|| format!("#{}/{}", shown.pattern.info.id, mode.id()))
}
