//! What an operation needs besides its request.

use crate::progress::Progress;
use run::entry::Entry;

/// The patterns that scenarios can name.
pub type Patterns = &'static [&'static Entry];

/// Where an operation runs.
#[derive(Clone)]
pub struct Environment {
    /// The patterns of the program.
    pub patterns: Patterns,
    /// The number of threads, on which no report depends.
    pub threads: usize,
    /// Where it reports its progress.
    pub progress: Progress,
}

impl Environment {
    /// An environment that reports no progress.
    pub fn quiet(patterns: Patterns, threads: usize) -> Environment {
        Environment { patterns, threads, progress: Progress::default() }
    }
}
