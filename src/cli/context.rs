//! What every command is given, and how it ends.

use std::io::{self, Read, Write};

use crate::layout::Layout;
use catalogue::Catalogue;
use operations::environment::Environment;
use operations::problems::Problems;
use operations::progress::Progress;

/// What a command works with: the patterns, the progress line and the streams.
pub struct Context<'a> {
    pub catalogue: &'a Catalogue,
    pub progress: Progress,
    pub layout: Layout,
    /// Whether the command is the whole process, and the streams are its standard ones.
    pub is_process: bool,
    /// Whether `out` ends up in a file, by `-o` or by the shell's `>`.
    pub is_out_file: bool,
    pub input: &'a mut dyn Read,
    pub out: &'a mut dyn Write,
    pub err: &'a mut dyn Write,
}

/// How a command ends if there is no error.
pub enum Exit {
    /// Exit status 0.
    Passed,
    /// Exit status 1: a property is violated, or another check failed.
    Failed,
    /// Exit status 1: nothing was found, but too little was checked for a pass.
    Inconclusive,
}

/// An error that ends a command with exit status 2.
pub enum Failure {
    /// Error messages that are still to be printed.
    Messages(Problems),
    /// The error messages were printed already.
    Reported,
    /// The output cannot be written, or was flushed after its reader had closed it: see [`crate::pipe`].
    Output(io::Error),
}

impl Context<'_> {
    /// The environment for an operation on this many threads.
    pub fn environment(&self, threads: usize) -> Environment {
        Environment { patterns: self.catalogue.entries(), threads, progress: self.progress.clone() }
    }
}

impl Exit {
    pub fn failed_if(has_failed: bool) -> Exit {
        if has_failed { Exit::Failed } else { Exit::Passed }
    }
}

impl From<io::Error> for Failure {
    fn from(error: io::Error) -> Failure {
        Failure::Output(error)
    }
}

impl From<String> for Failure {
    fn from(sentence: String) -> Failure {
        Failure::Messages(sentence.into())
    }
}

impl From<&str> for Failure {
    fn from(sentence: &str) -> Failure {
        sentence.to_string().into()
    }
}

impl From<Problems> for Failure {
    fn from(errors: Problems) -> Failure {
        Failure::Messages(errors)
    }
}
