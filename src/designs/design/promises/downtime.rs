//! The recovery time objective (RTO) of a load: no outage lasts longer than a limit, whether or not its fault is repaired.
//!
//! An outage begins with the first of several failed requests, and ends when requests succeed again. It is too long if a
//! request fails that was sent after the limit, or if one waits for the whole limit while none succeeds.

use kernel::prose::exact_duration;
use std::collections::{BTreeMap, VecDeque};

use kernel::time::{Duration, Time};
use kernel::verdicts::Verdict;

use super::{Checks, Occasion};
use crate::model::BlockId;
use crate::runtime::observation::Observation;

/// The number of the latest requests that show whether the load is served.
const RECENT: usize = 20;
/// This many failures among them are no bad luck. So a kind of request counts too if it is only a sixth of the traffic.
const FAILURES_MIN: usize = 3;

#[derive(Clone, Debug, Hash)]
pub struct Downtime {
    load: BlockId,
    limit: Duration,
    /// When each open request was sent.
    open: BTreeMap<u32, Time>,
    /// The latest requests that have ended: when each was sent, and whether it failed.
    recent: VecDeque<(Time, bool)>,
    down_since: Option<Time>,
    last_success: Time,
}

impl Downtime {
    pub fn new(load: BlockId, limit: Duration) -> Downtime {
        let (open, recent, down_since, last_success) = Default::default();
        Downtime { load, limit, open, recent, down_since, last_success }
    }

    /// Takes in the outcome of a request, and returns for how long the outage is known to have lasted.
    fn end(&mut self, sent: Time, has_failed: bool, now: Time) -> Duration {
        if self.recent.len() == RECENT {
            self.recent.pop_front();
        }
        self.recent.push_back((sent, has_failed));
        let failures = self.recent.iter().filter(|(_, failed)| *failed).map(|(sent, _)| *sent);

        if has_failed {
            if failures.clone().count() >= FAILURES_MIN {
                self.down_since = self.down_since.or(failures.min());
            }
            return self.down_since.map_or(Duration::ZERO, |since| sent.since(since));
        }

        // At a low rate, the failures would stay among the recent requests until the next outage.
        if failures.max().is_none_or(|last| sent.since(last) * 2 > self.limit) {
            self.down_since = None;
            self.recent.clear();
        }
        now.since(sent.max(std::mem::replace(&mut self.last_success, now)))
    }
}

impl Checks for Downtime {
    fn observe(&mut self, news: &Observation, at: &mut Occasion) -> Verdict {
        let now = at.cluster.now;
        match *news {
            _ if at.block_id() != self.load => {}
            Observation::Began(request) => _ = self.open.insert(request, now),
            Observation::Ended { request, error } => {
                at.exercise();
                let Some(sent) = self.open.remove(&request) else { return Ok(()) };
                // A rejection is a response of a system that works.
                let has_failed = error.is_some_and(|reason| !reason.is_final());
                if self.end(sent, has_failed, now) > self.limit {
                    let (load, limit) = (at.name(), exact_duration(self.limit));
                    return at.violation(format!(
                        "the outage for {load} has lasted longer than {limit}"
                    ));
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn size(&self) -> u64 {
        16 * self.open.len() as u64
    }
}
