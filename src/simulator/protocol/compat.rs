//! Earlier names, for programs written against earlier releases. Each is re-exported where it was.

use std::fmt::Display;

use crate::Pattern;
use crate::declare::Cluster;
use crate::handler::{Event, Subject, dispatch};
use crate::labels::Labels;
use kernel::config::Config;
use kernel::ids::RecordId;
use kernel::verdicts::Verdict;

#[doc(hidden)]
#[deprecated(note = "use `StoryPanel`")]
pub use crate::declare::StoryPanel as Telling;

/// The earlier name of [`macros`](crate::macros).
#[deprecated(note = "use `macros`")]
pub mod kit {
    #[doc(hidden)]
    pub use crate::macros::support as parts;
    pub use crate::macros::*;
}

/// The earlier name of [`config`](crate::config).
#[deprecated(note = "use `config`")]
pub mod plan {
    pub use crate::config::{config as plan, headings};
}

/// The earlier name of [`dyn_pattern`](crate::dyn_pattern).
#[deprecated(note = "use `dyn_pattern::DynPattern`")]
pub mod untyped {
    pub use crate::dyn_pattern::DynPattern as Untyped;
}

/// The earlier name of [`collect`](crate::view::collect).
#[deprecated(note = "use `collect`")]
pub fn gathered<T>(items: impl IntoIterator<Item = T>) -> Vec<T> {
    crate::view::collect(items)
}

/// The earlier name of [`join`](crate::view::join).
#[deprecated(note = "use `join`")]
pub fn joined(values: impl IntoIterator<Item = impl Display>, between: &str) -> String {
    crate::view::join(values, between)
}

/// Lets a node handle an event, and ignores a broken invariant.
#[deprecated(note = "use `dispatch`")]
pub fn handle<P: Pattern>(pattern: &P, config: &Config, subject: Subject<P>, event: Event<P>) {
    let _ = dispatch(pattern, config, subject, event);
}

impl Labels {
    /// The earlier name of [`Labels::substitute`].
    #[deprecated(note = "use `substitute`")]
    pub fn put_into(&self, text: &str) -> String {
        self.substitute(text)
    }
}

impl<P: Pattern> Cluster<'_, P> {
    /// The earlier name of [`Cluster::violation`].
    #[deprecated(note = "use `violation`")]
    pub fn suspect(&self, why: String) -> Verdict {
        self.violation(why)
    }

    /// The earlier name of [`Cluster::violation_since`].
    #[deprecated(note = "use `violation_since`")]
    pub fn suspect_since(&self, why: String, earlier: Option<RecordId>) -> Verdict {
        self.violation_since(why, earlier)
    }

    /// The earlier name of [`Cluster::violation_if`].
    #[deprecated(note = "use `violation_if`")]
    pub fn refute<T>(&self, found: Option<T>, why: impl FnOnce(T) -> String) -> Verdict {
        self.violation_if(found, why)
    }
}
