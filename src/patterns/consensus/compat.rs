//! Superseded items, for programs written against earlier releases.
//!
//! Each module here has the former names of the module of the same name, which re-exports them.
#![allow(deprecated)]

pub(crate) mod raft_message {
    /// The former name of `Extension`.
    #[deprecated(note = "use `Extension`")]
    pub use crate::raft::message::Extension as Rider;
}
