//! The recovery time objective (RTO) of a load: no outage lasts longer than a limit, whether or not its fault is repaired.
//!
//! It is broken by any gap between successes that the headline would state as longer. An outage can also leave some kinds of
//! request unharmed. Then it begins with the first of several failed requests, and is too long if one fails that was sent after
//! the limit.

use kernel::prose::exact_duration;
use std::collections::{BTreeMap, VecDeque};

use common::unhashed::Unhashed;
use kernel::time::{Duration, Time};
use kernel::verdicts::Verdict;
use pattern::ledger::Gaps;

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
    gaps: Unhashed<Gaps>,
}

impl Downtime {
    pub fn new(load: BlockId, limit: Duration) -> Downtime {
        let (open, recent, down_since, gaps) = Default::default();
        Downtime { load, limit, open, recent, down_since, gaps }
    }

    /// Takes in the outcome of a request, and returns whether a gap between successes has exceeded the limit.
    fn has_long_gap(&mut self, request: u32, has_failed: bool, now: Time) -> bool {
        let gaps = &mut self.gaps.0;
        gaps.end(now, request.into(), !has_failed);
        let may_be_long = gaps.unserved_since().is_some_and(|since| now.since(since) > self.limit);
        let longest = if may_be_long { gaps.up_to(now).longest } else { gaps.longest };
        longest.is_some_and(|gap| gap.length() > self.limit)
    }

    /// Takes in the outcome of a request, and returns for how long failures are known to have lasted.
    fn failing_for(&mut self, sent: Time, has_failed: bool) -> Duration {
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
        Duration::ZERO
    }
}

impl Checks for Downtime {
    fn observe(&mut self, news: &Observation, at: &mut Occasion) -> Verdict {
        let now = at.cluster.now;
        match *news {
            _ if at.block_id() != self.load => {}
            Observation::Began(request) => {
                self.open.insert(request, now);
                self.gaps.0.want(now, request.into());
            }
            Observation::Ended { request, error } => {
                at.exercise();
                let Some(sent) = self.open.remove(&request) else { return Ok(()) };
                // A rejection is a response of a system that works.
                let has_failed = error.is_some_and(|reason| !reason.is_final());
                if self.has_long_gap(request, has_failed, now)
                    || self.failing_for(sent, has_failed) > self.limit
                {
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
