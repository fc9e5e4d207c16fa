//! Superseded items, for programs written against earlier releases.
//!
//! Each module here has the former names of the module of the same name, which re-exports them.
#![allow(deprecated)]

pub(crate) mod tracing {
    /// The former name of `TraceContext`.
    #[deprecated(note = "use `TraceContext`")]
    pub type Context = crate::tracing::TraceContext;
}
