//! Span attributes: keys and values that say what a span worked on, and how it ended.

use std::fmt;

use super::Work;

/// What a service records about a span. Except for `cache.hit`, the keys are those of OpenTelemetry's semantic
/// conventions.
#[derive(Clone, Copy, Debug)]
pub(super) struct Attributes {
    pub work: Work,
    /// The user in the baggage.
    pub user: Option<u16>,
    /// Whether the cache had the profile.
    pub is_hit: bool,
    pub has_timed_out: bool,
}

impl fmt::Display for Attributes {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        match (self.work, self.user) {
            (Work::Get, _) => {
                let status = if self.has_timed_out { 504 } else { 200 };
                write!(out, "http.response.status_code={status}")
            }
            _ if self.has_timed_out => out.write_str("error.type=timeout"),
            (Work::Authorize | Work::Profile, Some(user)) => write!(out, "user.id={user}"),
            (Work::Authorize | Work::Profile, None) => out.write_str("user.id=unknown"),
            (Work::Look, _) => write!(out, "cache.hit={}", self.is_hit),
            (Work::Session, _) => out.write_str("db.operation.name=EXPIRE"),
            (Work::Query, _) => out.write_str("db.collection.name=users"),
        }
    }
}
