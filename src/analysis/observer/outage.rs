//! Which of the ledger's gaps are outages.

use std::fmt;

use kernel::time::{Duration, Time};
use pattern::ledger::{self, Class, Ledger};
use serde::{Deserialize, Serialize};

/// An outage is this many times as long as the median gap, which is beyond the spread of the default network.
const OUTAGE_FACTOR: u64 = 5;
/// A gap that lasts is also one once it is overdue, and this many times as long as any other.
const OVERDUE_FACTOR: u64 = 2;
/// Under a heavy load the median gap is near zero, so it counts as at least a round trip.
const USUAL_MIN: Duration = Duration(20_000);
/// What stands in for the median in a run with a single gap.
const USUAL_DEFAULT: Duration = Duration(200_000);
/// An outage also lasts this many times the usual latency, since slow requests leave long gaps between their responses.
const LATENCY_FACTOR: u64 = 4;
/// Two gaps are nearly as long if they differ by one part in this many.
const NEARLY_PARTS: u64 = 20;

/// How a class of requests is serialized.
#[derive(Serialize, Deserialize)]
#[serde(remote = "Class", rename_all = "lowercase")]
enum ClassName {
    Read,
    Write,
    Request,
}

/// A time without a success. Times are in microseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Gap {
    /// Its start.
    pub from: u64,
    /// Its length.
    pub duration: u64,
    /// What was not served.
    #[serde(with = "ClassName")]
    of: Class,
    /// Whether it is far longer than usual, and has a failed request or comes after a fault.
    #[serde(rename = "outage")]
    pub is_outage: bool,
    /// Whether nothing has been served since.
    #[serde(rename = "ongoing")]
    pub is_ongoing: bool,
    /// Whether another gap would count as an outage too.
    #[serde(skip)]
    pub(crate) has_rivals: bool,
}

impl Gap {
    /// What is left of it after it was serialized.
    pub(crate) fn as_sent(self) -> Gap {
        Gap { has_rivals: false, ..self }
    }

    pub(crate) fn is_of_all_requests(&self) -> bool {
        self.of == Class::Request
    }

    /// What was not served, in the singular.
    pub(crate) fn noun(&self) -> &'static str {
        noun_of(self.of)
    }
}

/// A request of a class, in the singular.
pub(crate) fn noun_of(class: Class) -> &'static str {
    match class {
        Class::Read => "read",
        Class::Write => "write",
        Class::Request => "request",
    }
}

impl fmt::Display for Gap {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        let from = Time(whole_millis(self.from));
        let duration = Duration(whole_millis(self.duration));
        let since = if self.is_ongoing { ", and none since" } else { "" };
        write!(f, "longest outage: no {} succeeded for {duration} from {from}{since}", self.noun())
    }
}

/// Rounds microseconds down to milliseconds, unless none would be left.
pub(crate) fn whole_millis(micros: u64) -> u64 {
    if micros < 1_000 { micros } else { micros / 1_000 * 1_000 }
}

/// The longest outage, or else the longest gap.
pub(crate) fn longest(ledger: &Ledger, first_fault: Option<Time>, now: Time) -> Option<Gap> {
    let gaps = Class::ALL.map(|class| longest_of(ledger, class, first_fault, now));
    // If nothing succeeded for nearly as long as no write did, that says more.
    gaps.into_iter().flatten().max_by_key(|gap| {
        let lead = if gap.of == Class::Request { gap.duration / NEARLY_PARTS } else { 0 };
        (gap.is_outage, gap.duration + lead)
    })
}

fn longest_of(ledger: &Ledger, class: Class, first_fault: Option<Time>, now: Time) -> Option<Gap> {
    let gaps = ledger.gaps(class).up_to(now);
    let longest = gaps.longest?;

    let usual = gaps.others.quantile(500).unwrap_or(USUAL_DEFAULT).max(USUAL_MIN);
    // The median may be a result of the outage, so this takes the latency of the faster requests.
    let latency = ledger.latency().quantile(100).filter(|_| gaps.others.count() > 0);
    let is_explained = latency.is_some_and(|latency| longest.length() <= latency * LATENCY_FACTOR)
        || !longest.has_failure && longest.length() <= ledger.allowed_latency();
    let has_cause = longest.has_failure || first_fault.is_some_and(|at| at < longest.to);

    let is_ongoing = ledger.gaps(class).unserved_since().is_some_and(|since| since <= longest.from);
    // Where successes are seconds apart, several times the usual gap would take far longer to notice than a wait.
    let is_overdue = is_ongoing
        && gaps.others.count() > 0
        && longest.length() > ledger.overdue_after().max(gaps.others.max() * OVERDUE_FACTOR);
    let is_unusual = is_overdue || longest.length() > usual * OUTAGE_FACTOR;

    Some(Gap {
        from: longest.from.0,
        duration: longest.length().0,
        of: class,
        is_outage: has_cause && !is_explained && is_unusual,
        is_ongoing,
        has_rivals: gaps.others.max() > (usual * OUTAGE_FACTOR).max(ledger::OVERDUE_MIN * 2),
    })
}
