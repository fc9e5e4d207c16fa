//! What undo and redo restore: the document, and where the user was in it.

use kernel::time::Time;
use scenario::captions::Caption;
use scenario::{BranchId, Scenario};
use std::rc::Rc;
use std::sync::atomic::{AtomicU32, Ordering};

/// The number of documents that have been opened.
static NEXT_DOCUMENT_ID: AtomicU32 = AtomicU32::new(0);

/// A version of the document, to which undo and redo return.
#[derive(Clone, Debug, PartialEq)]
pub struct Version {
    /// The scenario with all its branches.
    pub(super) document: Rc<Scenario>,
    /// The shown branch.
    pub(super) branch: BranchId,
    /// The latest watched time of each branch, beginning with the trunk. Missing branches have not
    /// been watched.
    pub(super) watched: Vec<Time>,
    /// The branch and the time of the last action by the user.
    pub(super) acted: Option<(BranchId, Time)>,
    /// The index of the property that the shown run is about, if it is that of a finding.
    pub(super) finding: Option<usize>,
    /// Whether an action must leave the shown run as it is, because it is being presented.
    pub(super) is_presented: bool,
    /// The document as it was opened.
    pub(super) opened: Rc<Scenario>,
    /// The same with its later edits, but without gestures.
    pub(super) written: Rc<Scenario>,
    /// The captions that were taken out of the document, because its run has changed.
    pub(super) overtaken: Vec<Caption>,
    /// The time from which its notes may be about another run, because another engine computed it.
    pub(super) unverified_from: Time,
    /// The id of the document.
    pub(super) document_id: u32,
    /// The number of edits since the document was opened.
    pub(super) edits: u32,
    /// The time of the cursor when the next version replaced this one.
    pub(super) left: Time,
}

impl Version {
    /// The same version, on a branch that does not exist.
    #[cfg(test)]
    pub fn on_missing_branch(&self) -> Version {
        Version { branch: BranchId::Branch(usize::MAX), ..self.clone() }
    }

    /// A document that has just been opened.
    pub(super) fn new(document: Rc<Scenario>, branch: BranchId) -> Version {
        let (watched, left) = (Vec::new(), Time::ZERO);
        let document_id = NEXT_DOCUMENT_ID.fetch_add(1, Ordering::Relaxed);
        let opened = Rc::clone(&document);
        Version {
            document,
            branch,
            watched,
            acted: None,
            finding: None,
            is_presented: false,
            written: Rc::clone(&opened),
            opened,
            overtaken: Vec::new(),
            unverified_from: Time::NEVER,
            document_id,
            edits: 0,
            left,
        }
    }
}
