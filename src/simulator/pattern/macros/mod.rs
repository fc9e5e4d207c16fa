//! Macros with which a pattern declares what it is, each thing once.
//!
//! A doc comment on a parameter, a kind of message, a chart or an input is also the help that the
//! page and the command line show: write it for a user. Nothing is numbered by hand: kinds, states,
//! metrics and roles are numbered in the order in which they are declared. Records and links hold
//! these numbers, so append to a list and do not reorder it.
//!
//! | Macro | Makes |
//! |---|---|
//! | [`params!`] | the struct of parameters and safeguards, its `Default`, `PARAMS`, `SAFEGUARDS` |
//! | [`choices!`] | an enum that a parameter can hold, with the words for it |
//! | [`roles!`] | a constant for each role, and `ROLES` |
//! | [`states!`] | an enum of states, and its `DIAGRAM` |
//! | [`only_if!`] | the conditions under which states and transitions occur |
//! | [`messages!`] | the enum of messages and an enum of their kinds, one kind for each message |
//! | [`kinds!`] | an enum of kinds for messages that are declared by hand |
//! | [`timers!`] | the enum of timers |
//! | [`metrics!`] | an enum of metrics |
//! | [`charts!`] | a list of charts, by the names of kinds and metrics |
//! | [`properties!`] | a list of properties, and `SCOPES` |
//! | [`inputs!`] | an enum of inputs; if all are words, how they are read |
//! | [`wiring!`] | the items of the trait `Pattern` that only point to the pattern's other files |
//!
//! `src/patterns/coordination/bully` uses most of them. Knows no pattern.

mod observability;
mod params;
mod protocol;
mod wiring;

use std::hash::{Hash, Hasher};
use std::ops::RangeInclusive;

use crate::Pattern;
use crate::declare::Cluster;
use crate::value::ParamKind;
use crate::view::join;
use kernel::action::Ppm;
use kernel::digest::Digest;
use kernel::time::Duration;

/// The names that the macros use, so that they work in any module.
#[doc(hidden)]
pub mod support {
    pub use crate::HasKind;
    pub use crate::declare::{
        Chart, Check, Diagram, Edge, Form, Glyph, InputSpec, MessageKind, Metric, Param, ParamSpec,
        Property, Role, Safeguard, SafeguardInfo, Series, Source, State, TimerKind, Tone,
    };
    pub use crate::scope::Scope;
    pub use crate::value::{Choice, ParamKind, Slot};
    pub use kernel::config::PropertyInfo;
}

/// How long something may take: by the parameters, and longer by the backlog and for a bad network.
#[doc(hidden)]
pub fn patience<P: Pattern>(
    pattern: &P,
    cluster: &Cluster<P>,
    within: fn(&P) -> Duration,
    backlog: fn(&P, &Cluster<P>) -> Duration,
) -> Duration {
    cluster.network().stretch(within(pattern) + backlog(pattern, cluster))
}

/// The keys by which polls recognise pieces of work.
#[doc(hidden)]
pub fn keys(work: impl IntoIterator<Item: Hash>) -> Vec<u64> {
    let key = |item| {
        let mut digest = Digest::EMPTY;
        Hash::hash(&item, &mut digest);
        digest.finish()
    };
    work.into_iter().map(key).collect()
}

/// A duration of milliseconds.
pub const fn ms(n: u64) -> Duration {
    Duration::millis(n)
}

/// A duration of seconds.
pub const fn secs(n: u64) -> Duration {
    Duration::secs(n)
}

/// A share in percent.
pub const fn percent(n: u32) -> Ppm {
    Ppm(n * 10_000)
}

/// Removes the space at the beginning of a doc comment.
#[doc(hidden)]
pub const fn help(comment: &'static str) -> &'static str {
    comment.trim_ascii()
}

/// A parameter that is a count within these limits.
#[doc(hidden)]
pub const fn counts(bounds: RangeInclusive<u64>) -> ParamKind {
    ParamKind::Count(*bounds.start(), *bounds.end())
}

/// A parameter that is a duration within these limits.
#[doc(hidden)]
pub const fn spans(bounds: RangeInclusive<Duration>) -> ParamKind {
    ParamKind::Span(*bounds.start(), *bounds.end())
}

/// A parameter that is a time range within these limits.
#[doc(hidden)]
pub const fn ranges(bounds: RangeInclusive<Duration>) -> ParamKind {
    ParamKind::Range(*bounds.start(), *bounds.end())
}

/// The error for an unknown input.
#[doc(hidden)]
pub fn unknown_input(text: &str, known: &[support::InputSpec]) -> String {
    let examples = join(known.iter().map(|input| input.example), " or ");
    format!("“{text}” is not an input of this pattern: write {examples}")
}

// Re-exported, so that patterns can import everything for their declaration from here.
pub use crate::{
    charts, choices, inputs, kinds, messages, metrics, only_if, params, properties, roles, states,
    timers, wiring,
};
