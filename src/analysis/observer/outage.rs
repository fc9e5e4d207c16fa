//! The longest time in which clients asked, and no request was served.
//!
//! A gap begins with a request and ends with the next success. If all requests have failed, and the next one succeeds,
//! it ends with the last failure, since nobody knows what happened in between. Reads and writes have their own gaps:
//! a store that only serves reads is down for its writers.

use std::fmt;

use crate::history::{History, Op};
use kernel::history::Call;
use kernel::ids::NodeId;
use kernel::order::by_key;
use kernel::time::{Duration, Time};
use kernel::vec_map::VecMap;
use pattern::clients::Sighting;
use serde::{Deserialize, Serialize};

/// An outage is this many times as long as the median gap, which is beyond the spread of the default network.
const OUTAGE_FACTOR: u64 = 5;
/// Under a heavy load the median gap is near zero, so it counts as at least a round trip.
const USUAL_MIN: Duration = Duration(20_000);
/// What stands in for the median in a run with a single gap.
const USUAL_DEFAULT: Duration = Duration(200_000);

/// A class of requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Class {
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
    of: Class,
    /// Whether it is far longer than usual, and has a failed request or comes after a fault.
    #[serde(rename = "outage")]
    pub is_outage: bool,
    /// Whether nothing has been served since.
    #[serde(rename = "ongoing")]
    pub is_ongoing: bool,
}

impl fmt::Display for Gap {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        let rounded = |micros: u64| if micros < 1_000 { micros } else { micros / 1_000 * 1_000 };
        let (from, duration) = (Time(rounded(self.from)), Duration(rounded(self.duration)));
        if !self.is_outage {
            return write!(f, "longest wait for a success: {duration}");
        }
        let class = match self.of {
            Class::Read => "read",
            Class::Write => "write",
            Class::Request => "request",
        };
        let since = if self.is_ongoing { ", and none since" } else { "" };
        write!(f, "longest outage: no {class} succeeded for {duration} from {from}{since}")
    }
}

pub(crate) fn longest(history: &History, first_fault: Option<Time>, end: Time) -> Option<Gap> {
    if history.testimony.is_fire_and_forget {
        return None;
    }
    let mut classes = [Gaps::default(), Gaps::default()];
    let class = |op: &Op| usize::from(matches!(op.call, Call::Read(_)));
    let mut is_open = vec![true; history.ops.len()];

    for entry in history.testimony.journal.entries().iter() {
        let (at, node) = (entry.at, entry.node);
        match entry.sighting {
            Sighting::Invoked(id) => {
                let op = history.ops.get(id.0 as usize)?;
                classes[class(op)].ask(at, op.outcome.is_none().then_some(node));
            }
            Sighting::Completed(id) => {
                let op = history.ops.get(id.0 as usize)?;
                if std::mem::take(&mut is_open[id.0 as usize]) {
                    classes[class(op)].end(at, None, op.is_served());
                }
            }
            Sighting::Asked => classes[0].ask(at, Some(node)),
            Sighting::Served => classes[0].end(at, Some(node), true),
            Sighting::Failed => classes[0].end(at, Some(node), false),
            Sighting::Crashed => classes.iter_mut().for_each(|gaps| gaps.crash(at, node)),
            _ => {}
        }
    }

    match classes.map(|gaps| gaps.longest(first_fault, end)) {
        [Some(write), Some(read)] => {
            [Gap { of: Class::Read, ..read }, Gap { of: Class::Write, ..write }]
                .into_iter()
                .max_by_key(|gap| (gap.is_outage, gap.duration))
        }
        [write, read] => write.or(read),
    }
}

#[derive(Clone, Copy)]
struct Stretch {
    from: Time,
    to: Time,
    has_failure: bool,
}

/// Finds the gaps of one class of requests.
#[derive(Default)]
struct Gaps {
    /// The open operations whose end is in the journal.
    operations: usize,
    /// The clients with other open requests. These end when the client gets any response, or crashes.
    clients: VecMap<NodeId, ()>,
    /// Since when some request has been open without a break or a success.
    waiting_since: Option<Time>,
    /// From the first request after the last success to the last failure.
    failing: Option<Stretch>,
    past: Vec<Stretch>,
}

impl Gaps {
    fn ask(&mut self, at: Time, client: Option<NodeId>) {
        match client {
            Some(client) => _ = self.clients.insert(client, ()),
            None => self.operations += 1,
        }
        self.waiting_since.get_or_insert(at);
    }

    fn end(&mut self, at: Time, client: Option<NodeId>, is_served: bool) {
        match client {
            Some(client) => _ = self.clients.remove(&client),
            None => self.operations -= 1,
        }

        if is_served {
            self.close(at);
            self.waiting_since = Some(at);
        } else {
            let from = self.waiting_since.unwrap_or(at);
            self.failing.get_or_insert(Stretch { from, to: at, has_failure: true }).to = at;
        }
        if self.is_idle() {
            self.waiting_since = None;
        }
    }

    fn crash(&mut self, at: Time, client: NodeId) {
        if self.clients.remove(&client).is_some() && self.is_idle() {
            self.close(at);
        }
    }

    fn is_idle(&self) -> bool {
        self.operations == 0 && self.clients.is_empty()
    }

    fn close(&mut self, to: Time) {
        match (self.failing.take(), self.waiting_since.take()) {
            (Some(failing), Some(since)) if since <= failing.to => {
                self.past.push(Stretch { to, ..failing })
            }
            (failing, since) => {
                self.past.extend(failing);
                self.past.extend(since.map(|from| Stretch { from, to, has_failure: false }));
            }
        }
    }

    fn longest(mut self, first_fault: Option<Time>, end: Time) -> Option<Gap> {
        let unserved_since = self.failing.map(|failing| failing.from).or(self.waiting_since);
        self.close(end);

        let length = |stretch: &Stretch| stretch.to.since(stretch.from);
        by_key(&mut self.past, |stretch| length(stretch).0);
        let longest = self.past.pop()?;
        let median = self.past.get(self.past.len().saturating_sub(1) / 2);
        let usual = median.map_or(USUAL_DEFAULT, length).max(USUAL_MIN);
        let has_cause = longest.has_failure || first_fault.is_some_and(|at| at < longest.to);

        Some(Gap {
            from: longest.from.0,
            duration: length(&longest).0,
            of: Class::Request,
            is_outage: has_cause && length(&longest) > usual * OUTAGE_FACTOR,
            is_ongoing: unserved_since.is_some_and(|since| since <= longest.from),
        })
    }
}
