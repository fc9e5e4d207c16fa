//! Why a review or an explanation has no report.

use crate::crash;
use crate::problems::Problems;
use pattern::diagnostic::Message;
use review::stages;

/// The error of an operation on one scenario. It does not name the scenario, since only the caller knows its name.
#[derive(Debug)]
pub enum Error {
    /// The scenario or an option does not allow the operation, for this reason.
    Invalid(String),
    /// The request names something that the scenario does not have.
    UnknownName(UnknownName),
    /// A run has panicked under faults that the scenario itself does not have.
    Panicked {
        /// The faults in words.
        faults: String,
        /// The message of the panic.
        reason: String,
    },
}

/// A name that does not exist.
#[derive(Debug)]
pub struct UnknownName {
    /// What was looked for, such as `property`.
    pub kind: &'static str,
    /// The name that was given.
    pub name: String,
    /// The names that exist.
    pub known: Vec<String>,
}

impl UnknownName {
    /// The message, with a suggestion or with all known names.
    pub fn message(&self) -> Message {
        Message::unknown(self.kind, &self.name, self.known.iter().map(String::as_str))
    }
}

impl Error {
    /// The error for users. A panic is attributed to the scenario with this name.
    pub fn into_problems(self, name: &str) -> Problems {
        match self {
            Error::Invalid(reason) => reason.into(),
            Error::UnknownName(unknown) => unknown.message().to_string().into(),
            Error::Panicked { faults, reason } => {
                crash::problem(&format!("{name} with {faults}"), &reason)
            }
        }
    }
}

impl From<String> for Error {
    fn from(reason: String) -> Error {
        Error::Invalid(reason)
    }
}

impl From<stages::Error> for Error {
    fn from(error: stages::Error) -> Error {
        match error {
            stages::Error::Invalid(reason) => Error::Invalid(reason),
            stages::Error::Panicked { faults, message } => {
                Error::Panicked { faults, reason: crash::reason(message) }
            }
        }
    }
}
