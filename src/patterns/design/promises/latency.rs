//! The promise that a share of a load's requests succeeds within some time.
//!
//! The rest is an error budget for the whole run. A request uses it up when it fails, or at the moment its time is
//! up. A service that is better than its promise still exceeds the budget now and then, above all in its first
//! requests. So the promise is violated when the budget is exceeded and some stretch of requests has missed the
//! target by more than chance explains (a CUSUM test). While only the first is so, it is undecided.

use std::collections::VecDeque;

use super::last_event;
use crate::Design;
use kernel::action::Ppm;
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use kernel::verdicts::Verdict;
use pattern::declare::Cluster;

/// The excess that chance can explain: this many standard deviations, plus this many requests.
const CHANCE: (u128, u128) = (4, 2);

/// The memory of one such promise.
#[derive(Clone, Debug, Hash)]
pub struct ErrorBudget {
    load: NodeId,
    within: Duration,
    /// The share of requests that may miss the target.
    budget: Ppm,
    /// How many requests the load had sent at its last event.
    sent: u32,
    /// The requests whose time is not up, in order. The checker has a timer for the first.
    open: VecDeque<Open>,
    /// All requests so far.
    all: Tally,
    /// The stretch of the latest requests that exceeds its budget most.
    stretch: Tally,
    pub is_exercised: bool,
}

#[derive(Clone, Copy, Debug, Hash)]
struct Open {
    /// When it began on the load's clock, by which its response is recognised.
    began: Time,
    deadline: Time,
    has_ended: bool,
}

#[derive(Clone, Copy, Debug, Default, Hash)]
struct Tally {
    requests: u64,
    misses: u64,
}

impl Tally {
    /// By how many millionths of a request the misses exceed the budget.
    fn excess(self, budget: Ppm) -> u64 {
        (self.misses * u64::from(Ppm::ONE.0)).saturating_sub(self.requests * u64::from(budget.0))
    }

    /// Whether a service that just keeps its promise would hardly ever have so many misses.
    fn is_significant(self, budget: Ppm) -> bool {
        let (one, share) = (u128::from(Ppm::ONE.0), u128::from(budget.0));
        let deviation = (u128::from(self.requests) * share * (one - share)).isqrt();
        share == 0 || u128::from(self.excess(budget)) > CHANCE.0 * deviation + CHANCE.1 * one
    }
}

impl ErrorBudget {
    pub fn new(load: NodeId, within: Duration, share: Ppm) -> ErrorBudget {
        ErrorBudget {
            load,
            within,
            budget: Ppm(Ppm::ONE.0.saturating_sub(share.0)),
            sent: 0,
            open: VecDeque::new(),
            all: Tally::default(),
            stretch: Tally::default(),
            is_exercised: false,
        }
    }

    pub fn check(&mut self, cluster: &Cluster<Design>, id: NodeId) -> Verdict {
        if id != self.load {
            return Ok(());
        }
        let Some(node) = cluster.node(id) else {
            // Nobody waits for the requests of a load that has crashed.
            self.open.clear();
            return Ok(());
        };
        if std::mem::replace(&mut self.sent, node.sent) < node.sent {
            self.begin(cluster);
        }
        let mut misses = if cluster.is_deadline() { self.expire(cluster) } else { 0 };
        for &(took, ok) in last_event(cluster, id).into_iter().flat_map(|it| &it.answers) {
            misses += u64::from(self.end(cluster.monotonic(id) - took) && !ok);
        }
        if misses == 0 {
            return Ok(());
        }
        self.all.misses += misses;
        self.stretch.misses += misses;
        if self.all.excess(self.budget) > 0 && self.stretch.is_significant(self.budget) {
            return cluster.violation(self.sentence(cluster));
        }
        Ok(())
    }

    fn begin(&mut self, cluster: &Cluster<Design>) {
        let deadline = cluster.now + self.within;
        if self.open.is_empty() {
            cluster.check_at(deadline);
        }
        let began = cluster.monotonic(self.load);
        self.open.push_back(Open { began, deadline, has_ended: false });
        if self.stretch.excess(self.budget) == 0 {
            self.stretch = Tally::default();
        }
        self.all.requests += 1;
        self.stretch.requests += 1;
    }

    /// A request has ended. Returns whether its time was not up yet.
    fn end(&mut self, began: Time) -> bool {
        self.is_exercised = true;
        let first = self.open.partition_point(|it| it.began < began);
        let mut same = self.open.range_mut(first..).take_while(|it| it.began == began);
        same.find(|it| !it.has_ended).map(|it| it.has_ended = true).is_some()
    }

    /// Returns the number of requests whose time is up now.
    fn expire(&mut self, cluster: &Cluster<Design>) -> u64 {
        let mut late = 0;
        while let Some(it) = self.open.pop_front_if(|it| it.has_ended || it.deadline <= cluster.now)
        {
            late += u64::from(!it.has_ended);
        }
        if let Some(next) = self.open.front() {
            cluster.check_at(next.deadline);
        }
        late
    }

    fn sentence(&self, cluster: &Cluster<Design>) -> String {
        let (Tally { requests, misses }, load) = (self.all, cluster.name(self.load));
        format!(
            "{misses} of {requests} requests from {load} did not succeed within {}",
            self.within
        )
    }

    /// Why the promise is undecided, if it is.
    pub fn doubt(&self, cluster: &Cluster<Design>) -> Option<String> {
        (self.all.excess(self.budget) > 0).then(|| {
            format!("{}: more than {}, but that may be chance", self.sentence(cluster), self.budget)
        })
    }
}
