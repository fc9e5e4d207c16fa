//! Superseded methods of released types. Rust keeps them in the crate of their type; other superseded items are in
//! `src/facade/released`.
//!
//! The former names of the prelude stay too: patterns that were made from the template import it from this crate.

use std::fmt::Display;

use crate::declare::Cluster;
use crate::labels::Labels;
use crate::scope::{Condition, Scope, Subject};
use crate::{Cx, Pattern};
use kernel::effect::REWORDED;
use kernel::ids::RecordId;
use kernel::verdicts::Verdict;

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

impl<'a, P: Pattern> Cx<'a, P> {
    /// Like [`Cx::note`], but the digest gets the text `released`.
    #[doc(hidden)]
    pub fn note_reworded(&mut self, text: impl Display, released: impl Display) {
        self.note(format_args!("{text}{REWORDED}{released}"));
    }
}

impl<P: Pattern> Scope<P> {
    /// The earlier form of [`Scope::exercised_when`] and [`Scope::until_then`].
    #[deprecated(note = "use `exercised_when` and `until_then`")]
    pub const fn subject(self, reason: &'static str, occurs: Subject<P>) -> Scope<P> {
        self.exercised_when(occurs).until_then(reason)
    }

    /// The earlier name of [`Scope::also_under_faults_if`].
    #[deprecated(note = "use `also_under_faults_if`")]
    pub const fn despite(self, enough_works: Condition<P>) -> Scope<P> {
        self.also_under_faults_if(enough_works)
    }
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
