//! Superseded items, for programs written against earlier releases.
//!
//! Each module here has the former names of the module of the same name, which re-exports them.
#![allow(deprecated)]

pub(crate) mod saga_orchestration {
    /// The former name of the handler context.
    #[deprecated(note = "use `common::context::Context`")]
    pub type Turn<'a, 'w> =
        common::context::Context<'a, 'w, crate::saga_orchestration::SagaOrchestration>;
}

pub(crate) mod two_phase_commit {
    /// The former name of the handler context.
    #[deprecated(note = "use `common::context::Context`")]
    pub type Turn<'a, 'w> =
        common::context::Context<'a, 'w, crate::two_phase_commit::TwoPhaseCommit>;
}
