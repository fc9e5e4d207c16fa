//! Why a request fails.

use common::unhashed::Unhashed;
pub use pattern::telemetry::Reason;

use crate::model::FailureClass;

/// An error.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Failure {
    pub reason: Reason,
    /// Whether the request may have had its effect all the same.
    pub in_doubt: bool,
    /// Whether an operation has ended with it. Its caller sees an error response then, even if a timeout or a broken
    /// connection further on was the reason. Digests do not include it.
    pub is_relayed: Unhashed<bool>,
}

impl Failure {
    /// What the caller sees of it.
    pub fn class(self) -> FailureClass {
        match self.reason {
            Reason::QueueFull
            | Reason::TooManyConnections
            | Reason::RateLimited
            | Reason::CircuitOpen
            | Reason::Throttled
            | Reason::BulkheadFull
            | Reason::PoolTimeout => FailureClass::Overload,
            _ if self.is_relayed.0 => FailureClass::Error,
            Reason::Refused => FailureClass::Refused,
            Reason::Reset => FailureClass::Reset,
            Reason::Timeout | Reason::Deadline => FailureClass::Timeout,
            _ => FailureClass::Error,
        }
    }
}

impl From<Reason> for Failure {
    fn from(reason: Reason) -> Failure {
        use Reason::{Deadline, Error, Reset, Timeout, Unavailable};
        Failure {
            reason,
            in_doubt: matches!(reason, Error | Timeout | Deadline | Reset | Unavailable),
            is_relayed: Unhashed(false),
        }
    }
}
