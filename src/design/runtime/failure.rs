//! Why a request fails.

pub use pattern::telemetry::Reason;

/// An error.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Failure {
    pub reason: Reason,
    /// Whether the request may have had its effect all the same.
    pub in_doubt: bool,
}

impl From<Reason> for Failure {
    fn from(reason: Reason) -> Failure {
        use Reason::{Deadline, Error, Reset, Timeout, Unavailable};
        Failure {
            reason,
            in_doubt: matches!(reason, Error | Timeout | Deadline | Reset | Unavailable),
        }
    }
}
