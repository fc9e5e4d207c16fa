//! What a recipient is told first about a run: how it differs from its origin, and which notes people have written.
//!
//! A link has no history, so the origin is inferred. It is the story or the sandbox that the run began as, or else the
//! trunk of the shown branch. The summary follows the recipient's own edits, so it stays true of the run on the stage.
//!
//! The link of a reply also has the scenario that it replies to, so what it has added is known exactly.

mod news;
#[cfg(test)]
mod tests;
mod update;

use crate::cached::Cached;
use crate::panels::tab::Tab;
use crate::shared::ByAddress;
use kernel::time::Time;
use scenario::link::{self, Link, View};
use scenario::{BranchId, Scenario};
use serde::{Deserialize, Serialize};

/// The state of a pane that may show a received run.
#[derive(Default)]
pub struct Received {
    /// The id of the document that came with changes or notes.
    document: Option<u32>,
    /// `None` while another document is open, or there is nothing to say.
    summary: Cached<u32, Option<ByAddress<Summary>>>,
    exchange: Option<Exchange>,
}

/// A document that somebody has sent.
struct Exchange {
    document: u32,
    /// As it has arrived, and the one that it replies to.
    sent: Scenario,
    replied_to: Option<Scenario>,
    /// What it has changed in that.
    news: Vec<Contribution>,
    /// Whether it was shared from the page, to be read.
    is_for_reading: bool,
}

/// What a link or saved work says besides its scenario.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Context {
    /// The [word](View::word) of a design's view.
    pub view: Option<String>,
    /// The text of the document as somebody has sent it.
    pub sent: Option<String>,
    /// The text of the one that this replies to.
    pub replied_to: Option<String>,
    pub is_for_reading: bool,
}

impl Context {
    /// `fragment` is salvaged, and `link` is what it has.
    pub(crate) fn of_link(fragment: &str, link: &Link) -> Context {
        let view = View::of_link(fragment);
        // Only the page's own links have a digest or a view.
        let has_stamp = link.moment.as_ref().is_some_and(|moment| moment.stamp.is_some());
        let replied_to = link::replied_to(fragment);
        let is_shared = has_stamp || view.is_some() || replied_to.is_some();
        Context {
            view: view.map(|view| view.word().into()),
            sent: is_shared.then(|| link.text.clone()),
            replied_to,
            is_for_reading: is_shared,
        }
    }
}

/// What people have added to a run.
#[derive(Debug)]
pub struct Summary {
    /// Settings first, then actions in order of time.
    pub changes: Vec<Contribution>,
    /// The comments on findings, then the notes of all branches, without the captions of stories.
    pub notes: Vec<Contribution>,
}

/// A change or a note.
#[derive(Clone, Debug, PartialEq)]
pub struct Contribution {
    pub text: String,
    pub place: Place,
}

/// Where a contribution can be seen.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Place {
    Panel(Tab),
    /// A time of the shown branch.
    Moment(Time),
    OtherBranch(BranchId, Time),
    /// The table, or an option or a question in it.
    Table(Option<BranchId>),
    /// The canvas.
    Design,
}
