//! Commands for following a request.

/// A kind of request to follow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// The one that has broken the first promise.
    Culprit,
    /// The last one that has failed.
    Failed,
    /// The slowest recent one.
    Slow,
    /// A recent one with the median latency.
    Typical,
}

/// What a user does in the panel.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequestCommand {
    /// Follows a request of this kind before the cursor.
    Choose(Kind),
    /// Follows the next request of the same load (`true`), or the previous one. After a failed one, only those count.
    Step(bool),
    /// Moves to the beginning of a span, by its index, and selects its node.
    Show(usize),
}
