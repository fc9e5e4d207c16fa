//! Compares a run with the digest in a link or in saved work.

use crate::session::Session;
use scenario::BranchId;
use scenario::link::Stamp;

/// The digest that a run should have, by where it was recorded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Expected {
    /// In a link.
    Link(Stamp),
    /// In the browser's storage, or in a downloaded file.
    Saved(Stamp),
}

impl Expected {
    /// A warning if a run has another digest.
    pub fn warning(self, digest: u64) -> Option<String> {
        match self {
            Expected::Link(stamp) => warning(stamp, digest),
            // With the same engine, the digest differs because somebody has edited the file.
            Expected::Saved(stamp)
                if stamp.engine == kernel::REVISION || stamp.digest == digest =>
            {
                None
            }
            Expected::Saved(stamp) => Some(format!(
                "This scenario was saved with engine {}, this page has engine {}, and the run comes out \
                 differently: what you see is not what you saw then.",
                stamp.engine,
                kernel::REVISION
            )),
        }
    }
}

/// Compares a session that was just opened. Returns a warning if its run differs; or what is still expected, if its
/// time has not been reached yet.
pub fn compare(
    expected: Option<Expected>,
    session: &mut Session,
) -> (Option<String>, Option<Expected>) {
    match session.goal() {
        Some(_) => (None, expected),
        None => (expected.and_then(|it| it.warning(session.settle())), None),
    }
}

/// Returns a warning if the run differs from the one that was shared.
pub fn warning(stamp: Stamp, digest: u64) -> Option<String> {
    match (stamp.engine == kernel::REVISION, stamp.digest == digest) {
        (_, true) => None,
        (false, false) => Some(format!(
            "This link was made with engine {}, this page has engine {}, and the run comes out \
             differently: what you see is not what its maker saw.",
            stamp.engine,
            kernel::REVISION
        )),
        (true, false) => Some(
            "This run does not come out as it did for the link's maker: the link was changed, \
             or this page has a fault."
                .into(),
        ),
    }
}

/// The text for a branch in a link: its number, or `None` for the trunk.
pub fn branch_parameter(branch: BranchId) -> Option<String> {
    match branch {
        BranchId::Trunk => None,
        BranchId::Branch(index) => Some((index + 1).to_string()),
    }
}
