//! Superseded items, for programs written against earlier releases.
//!
//! Each module here has the former names of the module of the same name, which re-exports them.
#![allow(deprecated)]

pub(crate) mod swim {
    /// The former name of `MemberState`.
    #[deprecated(note = "use `MemberState`")]
    pub use crate::swim::MemberState as Knows;
}

pub(crate) mod connection {
    /// The former name of `SessionEvent`.
    #[deprecated(note = "use `SessionEvent`")]
    pub use crate::shared::connection::SessionEvent as News;
}

pub(crate) mod service {
    /// The former name of `SessionConfig`.
    #[deprecated(note = "use `SessionConfig`")]
    pub type Terms = crate::shared::service::SessionConfig;
}
