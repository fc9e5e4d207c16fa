//! What a recipient is told first about a run: how it differs from its origin, and which notes people have written.
//!
//! A link has no history, so the origin is inferred. It is the story or the sandbox that the run began as, or else the
//! trunk of the shown branch. The summary follows the recipient's own edits, so it stays true of the run on the stage.
//!
//! The link of a reply also has the scenario that it replies to, so what it has added is known exactly.

#[cfg(test)]
mod tests;
mod update;

use crate::cached::Cached;
use crate::panels::tab::Tab;
use crate::shared::ByAddress;
use kernel::time::Time;
use scenario::BranchId;

/// The state of a pane that may show a received run.
#[derive(Default)]
pub struct Received {
    /// The id of the document that came with changes or notes.
    document: Option<u32>,
    /// `None` while another document is open, or there is nothing to say.
    summary: Cached<u32, Option<ByAddress<Summary>>>,
    /// The id of the document that somebody has sent. Its session remembers how it was opened.
    sent: Option<u32>,
    /// What that has added to the one that it replies to.
    news: Vec<Contribution>,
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
}
