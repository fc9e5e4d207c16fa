//! The released names of the crate `scenario`.

pub use ::scenario::{
    Branch, BranchId, Counterparts, Difference, End, Ending, Grammar, Note, Scenario, ScriptError,
    Transferred, VERSION, changes, differences, lines, same_run_until, shared_until,
};
pub mod address {
    pub use ::scenario::address::{Address, expand, ids};
}
pub mod checkpoints {
    pub use ::scenario::checkpoints::{Agreement, Fingerprint, add};
}
pub mod encoding {
    pub use ::scenario::encoding::{decode, normalise};
}
pub mod facts {
    pub use ::scenario::facts::{Proof, find, proofs, stands, state};
}
pub mod limits {
    pub use ::scenario::limits::{
        ACTIONS, BRANCH_CHARS, BRANCHES, NAMED, NODE_CHARS, NOTE_CHARS, NOTES, TEXT_BYTES,
        TITLE_CHARS, UNTIL,
    };
}
pub mod link {
    pub use ::scenario::link::{
        ComparedScenario, LINK_CHARS, Link, LinkError, LinkTarget, Stamp, embedded, fragment,
        is_embedded, is_presented, presented,
    };
}
pub mod stories {
    pub use ::scenario::stories::{
        Attributes, Piece, StoryRole, attributes, is_edited, lesson, pieces, stories,
    };
}
pub mod template {
    pub use ::scenario::template::{fill, names};
}
