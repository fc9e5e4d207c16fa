//! What an arrow between two parts is taken for.

/// How a part depends on another.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum ArrowKind {
    /// It calls the other, or publishes to it, and fails if that fails.
    #[default]
    Required,
    /// It waits for the other, but goes on after a failure or a short timeout.
    Optional,
    /// It calls the other without waiting.
    Async,
    /// It consumes the events of the other, which is a broker.
    Consumes,
    /// It does not use the other.
    Omitted,
}

impl ArrowKind {
    /// All kinds.
    pub const ALL: &'static [ArrowKind] = {
        use ArrowKind::*;
        &[Required, Optional, Async, Consumes, Omitted]
    };

    /// Its name in lower case.
    pub fn word(self) -> &'static str {
        match self {
            ArrowKind::Required => "required",
            ArrowKind::Optional => "optional",
            ArrowKind::Async => "async",
            ArrowKind::Consumes => "consumes",
            ArrowKind::Omitted => "omitted",
        }
    }
}

/// An arrow from a client to what it uses, in [`Report::arrows`](crate::Report::arrows) or as a correction in
/// [`Options::arrows`](crate::Options::arrows).
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Connection {
    /// The name of the client's [`Part`](crate::Part).
    pub from: String,
    /// The name of the part that it uses.
    pub to: String,
    /// What it is taken for.
    pub kind: ArrowKind,
    /// The reason, as a phrase. A correction needs none.
    pub why: String,
    /// The kinds that the ends of this arrow allow. A correction needs none.
    pub choices: Vec<ArrowKind>,
}

impl Connection {
    /// A correction. It adds the arrow if no file has it.
    pub fn new(from: impl Into<String>, to: impl Into<String>, kind: ArrowKind) -> Connection {
        Connection {
            from: from.into(),
            to: to.into(),
            kind,
            why: String::new(),
            choices: Vec::new(),
        }
    }
}
