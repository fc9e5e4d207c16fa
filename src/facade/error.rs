//! The error of the library's facade.

use std::{fmt, io};

use crate::{LinkError, ParseError, Time};
use operations::error::{Error as OperationError, UnknownName};

/// Why a call failed. Each is displayed as one sentence for a user; a scenario with several errors has
/// a line for each.
#[derive(Debug)]
#[non_exhaustive]
pub enum Error {
    /// The text of a scenario is invalid, at a line and a column.
    Parse(ParseError),
    /// A link cannot be read or made.
    Link(LinkError),
    /// The scenario has no such branch, parameter, safeguard, property or node, or there is no such format.
    #[non_exhaustive]
    UnknownName {
        /// What was looked for, such as `parameter`.
        kind: &'static str,
        /// The name that was given.
        name: String,
        /// The names that exist.
        known: Vec<String>,
    },
    /// A value, an action or an option is invalid, or does not fit the others.
    Invalid(String),
    /// A run reached a limit of records or memory. It can still be examined up to there.
    #[non_exhaustive]
    Limit {
        /// The time at which it stopped.
        at: Time,
        /// Which limit it reached.
        reason: String,
    },
    /// The format cannot hold this run, such as a history of a run without clients.
    NotExportable(String),
    /// An export could not be written.
    Io(io::Error),
}

/// The index of a name among the known ones.
pub(crate) fn lookup<'a>(
    kind: &'static str,
    name: &str,
    known: impl IntoIterator<Item = &'a str>,
) -> Result<usize, Error> {
    let known: Vec<String> = known.into_iter().map(String::from).collect();
    let index = known.iter().position(|it| it == name);
    index.ok_or_else(|| Error::UnknownName { kind, name: name.into(), known })
}

/// The error of an operation. A panic in a pattern stays a panic, as in all other calls of the library.
pub(crate) fn from_operation(error: OperationError) -> Error {
    match error {
        OperationError::Invalid(reason) => Error::Invalid(reason),
        OperationError::UnknownName(UnknownName { kind, name, known }) => {
            Error::UnknownName { kind, name, known }
        }
        OperationError::Panicked { faults, reason } => panic!("with {faults}: {reason}"),
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        match self {
            Error::Parse(error) => error.fmt(f),
            Error::Link(error) => error.fmt(f),
            Error::UnknownName { kind, name, known } => {
                let known = known.iter().map(String::as_str);
                f.write_str(&run::syntax::unknown_name_error(kind, name, known))
            }
            Error::Invalid(reason) | Error::Limit { reason, .. } | Error::NotExportable(reason) => {
                f.write_str(reason)
            }
            Error::Io(error) => write!(f, "The export cannot be written: {error}"),
        }
    }
}

impl std::error::Error for Error {}

impl From<ParseError> for Error {
    fn from(error: ParseError) -> Error {
        Error::Parse(error)
    }
}

impl From<LinkError> for Error {
    fn from(error: LinkError) -> Error {
        Error::Link(error)
    }
}

impl From<io::Error> for Error {
    fn from(error: io::Error) -> Error {
        Error::Io(error)
    }
}
