//! Earlier names, for programs written against earlier releases. Each is re-exported where it was.

use kernel::config::Config;
use pattern::dyn_pattern::DynPattern;

/// The earlier name of [`config`](crate::config).
#[deprecated(note = "use `config`")]
pub fn plan(pattern: &dyn DynPattern) -> Config {
    crate::config(pattern)
}

/// The earlier name of [`unknown_name_error`](crate::syntax::unknown_name_error).
#[deprecated(note = "use `unknown_name_error`")]
pub fn there_is_no<'k>(what: &str, text: &str, known: impl IntoIterator<Item = &'k str>) -> String {
    crate::syntax::unknown_name_error(what, text, known)
}

/// The earlier name of [`ErrorTrace`](crate::exploration::ErrorTrace).
#[deprecated(note = "use `ErrorTrace`")]
#[cfg(not(target_arch = "wasm32"))]
pub type Violation = crate::exploration::ErrorTrace;

/// Earlier names of states, which conditions still accept, each with its present name.
pub(crate) const STATES: &[(&str, &str)] = &[
    ("Agreed", "One version"),
    ("Asking", "Querying"),
    ("Asking", "Sending"),
    ("Asking", "Waiting"),
    ("At work", "Working"),
    ("Available", "Accepting"),
    ("Behind", "Saturated"),
    ("Both agree", "Agreeing"),
    ("Complete", "Healthy"),
    ("Complete", "In order"),
    ("Holding", "Buffering"),
    ("Informed", "Learned"),
    ("Keeping up", "Healthy"),
    ("Moving", "Rebalancing"),
    ("One suspects", "Disagreeing"),
    ("Refused", "Failed"),
    ("Refused", "Rejected"),
    ("Refusing", "Rejecting"),
    ("Some suspect", "Suspecting"),
    ("Standing", "Candidate"),
    ("Steady", "Healthy"),
    ("Steady", "Serving"),
    ("Unordered", "Out of order"),
];
