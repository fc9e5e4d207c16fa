//! The counters of a node, for the metrics of a run. They are on its disk, so that a crash does not lose them.

use std::collections::VecDeque;

use kernel::time::{Duration, Time};
use pattern::statistics::{Gauges, Histogram, Level, Statistics};

use super::failure::Reason;
use crate::model::Address;

/// All counters of a node.
#[derive(Clone, Debug, Default)]
pub struct Meters {
    /// The requests that it has got, or sent if it is a load.
    pub own: Meter,
    /// Its calls by edge, or the deliveries of a broker.
    pub edges: Vec<Meter>,
    /// The steps of work, if its workers are threads.
    pub cores: Usage,
    /// The events that are not committed, or the writes that a replica lacks.
    pub lag: Gauge,
    /// The hits of a cache, and all its lookups.
    pub hits: (u64, u64),
    /// The instructions of a load at which requests have failed, each once.
    pub failed_at: Vec<Address>,
    /// The time of its last event.
    pub last: Time,
    /// When it has last begun to lead, after its term, and when it has last stopped.
    pub promotion: Option<(u32, Time)>,
    pub demotion: Option<Time>,
    pub completed_sagas: u64,
    pub aborted_sagas: u64,
    /// The last transition of a saga or a message that has followed from a failure.
    pub setback: Option<Transition>,
}

/// A change of state in one of the machines of [`mod@pattern::statistics::mechanisms`].
#[derive(Clone, Copy, Debug)]
pub struct Transition {
    pub from: u8,
    pub to: u8,
    pub at: Time,
}

impl Transition {
    pub fn new(from: u8, to: u8, at: Time) -> Transition {
        Transition { from, to, at }
    }
}

#[derive(Clone, Debug, Default)]
pub struct Meter {
    pub requests: u64,
    pub attempts: u64,
    /// The attempts by the index of the region that they went to, if the design has regions.
    pub destinations: Vec<u64>,
    pub successes: u64,
    /// The calls that have undone an earlier step.
    pub compensations: u64,
    pub errors: Vec<(Reason, u64)>,
    pub latency: Histogram,
    /// The requests that were in flight when the process stopped.
    abandoned: u64,
    /// When those in flight began, in order. A broker's deliveries are not among them, since they show as lag.
    began: VecDeque<Time>,
    pub usage: Usage,
}

/// The use of workers or connections.
#[derive(Clone, Copy, Debug, Default)]
pub struct Usage {
    pub available: Gauge,
    pub busy: Gauge,
    pub queue: Gauge,
    /// How many requests have had to wait.
    pub waited: u64,
}

/// A number that changes over time.
#[derive(Clone, Copy, Debug, Default)]
pub struct Gauge {
    value: u32,
    max: u32,
    since: Time,
    integral: u64,
}

impl Gauge {
    pub fn set(&mut self, value: u32, now: Time) {
        (self.integral, self.since) = (self.integral(now), now);
        (self.value, self.max) = (value, self.max.max(value));
    }

    pub fn value(&self) -> u32 {
        self.value
    }

    /// Its integral over the time so far, in microseconds.
    pub fn integral(&self, now: Time) -> u64 {
        self.integral + u64::from(self.value) * now.since(self.since).0
    }

    pub fn level(&self, now: Time) -> Level {
        Level { integral: self.integral(now), max: self.max.into() }
    }
}

impl Meter {
    /// Counts a request or a call that begins.
    pub fn begin(&mut self, now: Time) {
        self.requests += 1;
        self.began.push_back(now);
    }

    /// Forgets those in flight, for which nobody waits any longer.
    pub fn abandon(&mut self) {
        self.abandoned = self.requests.saturating_sub(self.latency.count());
        self.began.clear();
    }

    /// How long those in flight have waited, the longest first.
    pub fn waits(&self, now: Time) -> impl Iterator<Item = Duration> {
        self.began.iter().map(move |began| now.since(*began))
    }

    /// Counts a request or a call that has ended.
    pub fn end(&mut self, began: Time, now: Time, error: Option<Reason>) {
        // Most end in order.
        if self.began.pop_front_if(|oldest| *oldest == began).is_none()
            && let Ok(index) = self.began.binary_search(&began)
        {
            self.began.remove(index);
        }
        self.latency.record(now.since(began));
        let Some(reason) = error else { return self.successes += 1 };
        match self.errors.iter_mut().find(|(known, _)| *known == reason) {
            Some((_, count)) => *count += 1,
            None => self.errors.push((reason, 1)),
        }
    }

    /// Its levels at this moment.
    pub fn gauges(&self) -> Gauges {
        let Usage { available, busy, queue, .. } = self.usage;
        let in_flight = self.requests.saturating_sub(self.latency.count() + self.abandoned) as u32;
        Gauges {
            busy: busy.value,
            capacity: available.value,
            queue: queue.value,
            in_flight,
            lag: 0,
        }
    }

    /// Adds it to the metrics of its block or edge, as it was at a time.
    pub fn add_to(&self, statistics: &mut Statistics, now: Time) {
        let Usage { available, busy, queue, .. } = self.usage;
        statistics.requests += self.requests;
        statistics.successes += self.successes;
        self.errors.iter().for_each(|(reason, count)| statistics.add_errors(reason.word(), *count));
        statistics.latency.merge(&self.latency);
        if let Some(attempts) = &mut statistics.attempts {
            *attempts += self.attempts;
        }
        if let Some(sums) = &mut statistics.utilisation {
            *sums = (sums.0 + busy.integral(now), sums.1 + available.integral(now));
        }
        statistics.queue = statistics.queue.map(|it| it.merge(queue.level(now)));
    }
}

impl Meters {
    /// The process has stopped at this time, and with it its workers and queues.
    pub fn stop(&mut self, at: Time) {
        self.edges.iter_mut().chain([&mut self.own]).for_each(Meter::abandon);
        let edges = self.edges.iter_mut().map(|edge| &mut edge.usage);
        for usage in edges.chain([&mut self.own.usage, &mut self.cores]) {
            [&mut usage.available, &mut usage.busy, &mut usage.queue]
                .into_iter()
                .for_each(|it| it.set(0, at));
        }
    }

    /// About how many bytes they take.
    pub fn size(&self) -> u64 {
        self.edges.iter().chain([&self.own]).map(|it| 250 + it.latency.size()).sum()
    }
}
