//! The promise that a share of a load's requests is good: it succeeds, is in time, or both.
//!
//! The rest is an error budget, of the whole run or of a sliding window. A request uses it up when it fails, or at the
//! moment its time is up. A service that is better than its promise still exceeds the budget now and then, above all
//! in its first requests. So the promise is violated when the budget is exceeded and some stretch of requests has
//! missed the target by more than chance explains (a CUSUM test). While only the first is so, it is undecided.

use kernel::prose::exact_duration;
use std::collections::VecDeque;

use common::unhashed::Unhashed;
use kernel::action::Ppm;
use kernel::time::{Duration, Time};
use kernel::verdicts::Verdict;
use pattern::declare::Cluster;

use super::{Checks, Occasion};
use crate::Design;
use crate::model::{Model, Objective};
use crate::runtime::observation::Observation;

/// The excess that chance can explain: this many standard deviations, plus this many requests.
const CHANCE: (u128, u128) = (4, 2);
/// A window moves in so many steps.
const STEPS: u64 = 20;

#[derive(Clone, Debug, Hash)]
pub struct ErrorBudget {
    objective: Unhashed<Objective>,
    /// The share of requests that may miss the target.
    budget: Ppm,
    /// The requests whose time is not up, in order.
    open: VecDeque<Open>,
    /// Whether the checker has a timer for the first.
    is_armed: bool,
    /// The requests of the window or of the whole run.
    all: Tally,
    /// The same for each step of the window, by the number of the step in which they began.
    steps: VecDeque<(u64, Tally)>,
    /// The stretch of the latest requests that exceeds its budget most.
    stretch: Tally,
}

#[derive(Clone, Copy, Debug, Hash)]
struct Open {
    request: u32,
    began: Time,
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
    pub fn new(objective: Objective) -> ErrorBudget {
        let (open, all, steps, stretch) = Default::default();
        let budget = Ppm(Ppm::ONE.0.saturating_sub(objective.share.0));
        ErrorBudget {
            objective: Unhashed(objective),
            budget,
            is_armed: false,
            open,
            all,
            steps,
            stretch,
        }
    }

    /// Counts requests and misses, and moves the window.
    fn count(&mut self, added: Tally, now: Time) {
        if added.requests > 0 && self.stretch.excess(self.budget) == 0 {
            self.stretch = Tally::default();
        }
        if let Some(over) = self.objective.0.over {
            let step = now.0 / over.0.div_ceil(STEPS);
            while let Some((_, old)) =
                self.steps.pop_front_if(|(number, _)| *number + STEPS <= step)
            {
                self.all.requests -= old.requests;
                self.all.misses -= old.misses;
            }
            if self.steps.back().is_none_or(|it| it.0 != step) {
                self.steps.push_back((step, Tally::default()));
            }
        }
        let step = self.steps.back_mut().map(|(_, tally)| tally);
        for tally in step.into_iter().chain([&mut self.all, &mut self.stretch]) {
            tally.requests += added.requests;
            tally.misses += added.misses;
        }
    }

    fn miss(&mut self, misses: u64, at: &Occasion) -> Verdict {
        self.count(Tally { requests: 0, misses }, at.cluster.now);
        // Until a window is full, the requests that it will still get have a budget as well.
        let filled =
            |over: Duration| self.all.requests * over.0 / at.cluster.now.0.clamp(1, over.0);
        let whole =
            Tally { requests: self.objective.0.over.map_or(self.all.requests, filled), ..self.all };
        match whole.excess(self.budget) > 0 && self.stretch.is_significant(self.budget) {
            true => at.violation(self.sentence(self.all, at.model, at.cluster)),
            false => Ok(()),
        }
    }

    fn sentence(
        &self,
        Tally { requests, misses }: Tally,
        model: &Model,
        cluster: &Cluster<Design>,
    ) -> String {
        let Objective { load, within, counts_errors, over, .. } = self.objective.0;
        let (load, requests) = (cluster.name(model.block(load).node(0)), requests.max(misses));
        let window =
            over.map(|span| format!(" in the last {}", exact_duration(span))).unwrap_or_default();
        let what = match (within.map(exact_duration), counts_errors) {
            (Some(within), true) => format!("did not succeed within {within}"),
            (Some(within), false) => format!("timed out or took longer than {within}"),
            (None, _) => "did not succeed".into(),
        };
        let [misses, requests] = [misses, requests].map(kernel::prose::number);
        format!("{misses} of {requests} requests from {load}{window} {what}")
    }

    /// Why the promise is undecided, if it is.
    pub fn doubt(&self, model: &Model, cluster: &Cluster<Design>) -> Option<String> {
        (self.all.excess(self.budget) > 0).then(|| {
            let sentence = self.sentence(self.all, model, cluster);
            format!("{sentence}: more than {}, but that may be chance", self.budget)
        })
    }
}

impl Checks for ErrorBudget {
    fn observe(&mut self, news: &Observation, at: &mut Occasion) -> Verdict {
        match *news {
            _ if at.block_id() != self.objective.0.load => {}
            Observation::Began(request) => {
                self.open.push_back(Open { request, began: at.cluster.now, has_ended: false });
                self.count(Tally { requests: 1, misses: 0 }, at.cluster.now);
            }
            Observation::Ended { request, error } => {
                // Errors alone say nothing about latency.
                let is_timed = error.is_none_or(|reason| reason.is_timeout() || reason.is_final());
                if is_timed || self.objective.0.counts_errors {
                    at.exercise();
                }

                let Ok(index) = self.open.binary_search_by_key(&request, |it| it.request) else {
                    return Ok(());
                };
                self.open[index].has_ended = true;
                // A rejection is a response of a system that works, as a status 4xx is.
                if error.is_some_and(|it| {
                    it.is_timeout() || self.objective.0.counts_errors && !it.is_final()
                }) {
                    return self.miss(1, at);
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn conclude(&mut self, at: &mut Occasion) -> Verdict {
        let Objective { load, within, .. } = self.objective.0;
        if at.block_id() != load {
            return Ok(());
        }
        // Nobody waits for the requests of a load that has crashed.
        if at.cluster.node(at.node).is_none() {
            self.open.clear();
        }
        let is_deadline = at.cluster.is_deadline();
        let is_late = |it: &Open| {
            is_deadline && within.is_some_and(|within| it.began + within <= at.cluster.now)
        };
        let mut late = 0;
        while let Some(it) = self.open.pop_front_if(|it| it.has_ended || is_late(it)) {
            late += u64::from(!it.has_ended);
        }
        self.is_armed &= !is_deadline;
        if let Some((first, within)) = self.open.front().zip(within).filter(|_| !self.is_armed) {
            self.is_armed = true;
            at.cluster.check_at(first.began + within);
        }
        if late > 0 { self.miss(late, at) } else { Ok(()) }
    }

    fn owes(&self, model: &Model) -> Option<(Time, String)> {
        let waiting = self.open.iter().filter(|request| !request.has_ended);
        let oldest = waiting.clone().next()?;
        let at_worst = Tally { misses: self.all.misses + waiting.count() as u64, ..self.all };

        let load = &model.block(self.objective.0.load).name;
        (at_worst.excess(self.budget) > 0).then(|| {
            (oldest.began, format!("requests from {load} have had no response, and may yet fail"))
        })
    }

    fn size(&self) -> u64 {
        16 * self.open.len() as u64
    }
}
