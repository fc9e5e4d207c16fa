//! Earlier names, for programs written against earlier releases. Each is re-exported where it was.

// A type alias has no constructor and no variants to import, so these are re-exports.
#[doc(hidden)]
#[deprecated(note = "use `EventKind`")]
pub use crate::record::EventKind as What;
#[doc(hidden)]
#[deprecated(note = "use `Duration`")]
pub use crate::time::Duration as Span;

/// The earlier name of [`TraceSpan`](crate::span::TraceSpan).
#[deprecated(note = "use `TraceSpan`")]
pub type Work = crate::span::TraceSpan;

/// The earlier name of [`Recorder`](crate::trace::Recorder).
#[deprecated(note = "use `Recorder`")]
pub type Scribe<'a> = crate::trace::Recorder<'a>;

/// The earlier name of [`NoOpAction`](crate::trace::NoOpAction).
#[deprecated(note = "use `NoOpAction`")]
pub type Miss = crate::trace::NoOpAction;

/// The earlier name of [`MessageHandle`](crate::protocol::MessageHandle).
#[deprecated(note = "use `MessageHandle`")]
pub type Parcel = crate::protocol::MessageHandle;

/// The earlier name of [`ScheduledEvent`](crate::queue::ScheduledEvent).
#[deprecated(note = "use `ScheduledEvent`")]
pub type Ticket = crate::queue::ScheduledEvent;

/// The earlier name of [`Delivery`](crate::links::Delivery).
#[deprecated(note = "use `Delivery`")]
pub type Fate = crate::links::Delivery;

/// The earlier name of [`ActiveTimer`](crate::host::ActiveTimer).
#[deprecated(note = "use `ActiveTimer`")]
pub type Armed = crate::host::ActiveTimer;

/// The earlier name of [`CheckFailure`](crate::verdicts::CheckFailure).
#[deprecated(note = "use `CheckFailure`")]
pub type Suspicion = crate::verdicts::CheckFailure;

/// The earlier name of [`ViolationEvent`](crate::verdicts::ViolationEvent).
#[deprecated(note = "use `ViolationEvent`")]
pub type Breach = crate::verdicts::ViolationEvent;

/// The earlier name of [`config`](crate::config).
#[deprecated(note = "use `config`")]
pub mod plan {
    pub use crate::config::*;

    /// The earlier name of [`Config`].
    #[deprecated(note = "use `Config`")]
    pub type Plan = crate::config::Config;

    /// The earlier name of [`PropertyInfo`].
    #[deprecated(note = "use `PropertyInfo`")]
    pub type Heading = crate::config::PropertyInfo;
}

/// The earlier name of [`vec_map`](crate::vec_map).
#[deprecated(note = "use `vec_map`")]
pub mod table {
    /// The earlier name of [`VecMap`](crate::vec_map::VecMap).
    #[deprecated(note = "use `VecMap`")]
    pub type Table<K, V> = crate::vec_map::VecMap<K, V>;
}
