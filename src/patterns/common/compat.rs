//! Superseded items, for programs written against earlier releases.
//!
//! Each module here has the former names of the module of the same name, which re-exports them.
#![allow(deprecated)]

pub(crate) mod common {
    /// The former module of the handler context.
    #[deprecated(note = "use `common::context`")]
    pub mod turn {
        /// The former name of the handler context.
        #[deprecated(note = "use `common::context::Context`")]
        pub type Turn<'a, 'w, P, D = <P as pattern::Pattern>::Disk> =
            crate::context::Context<'a, 'w, P, D>;
    }
}

pub(crate) mod spans {
    /// The former name of `SpanContext`.
    #[deprecated(note = "use `SpanContext`")]
    pub type Context = crate::spans::SpanContext;
}

pub(crate) mod replicated {
    /// The former name of `Timeout`.
    #[deprecated(note = "use `Timeout`")]
    pub use crate::replicated::Timeout as Due;
}
