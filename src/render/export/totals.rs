//! What the users of a design have seen over a run, load by load. This stands below the headline.
//!
//! A promise about a share of requests is violated as soon as chance cannot explain the misses, so its message counts
//! only the first few. The totals say how large the harm became.

use kernel::order::by_key;
use kernel::prose::{agree, noun};
use kernel::time::Duration;
use language::model::{Claim, Objective};
use pattern::architecture::Kind;
use pattern::statistics::{Histogram, Statistics, overdue};
use run::Sim;
use run::assessment::Assessment;
use scenario::Scenario;
use view::text::{count, span};
use view::timeline::metrics::RESPONSES;

/// The most loads that are listed. Of more, the least harmed are added up.
const LOADS_MAX: usize = 4;

/// The broken promises about a share of requests, each with the index of its property.
pub(crate) fn missed_objectives(
    scenario: &Scenario,
    assessments: &[Assessment],
) -> Vec<(usize, Objective)> {
    let Some(model) = language::model_of(scenario.pattern, &scenario.setup) else {
        return Vec::new();
    };

    // The first property is recovery, which is not among the model's promises.
    let promised = assessments.iter().enumerate().skip(1).zip(&model.promises);
    let missed = promised.filter_map(|((index, assessment), promise)| match promise.claim {
        Claim::Objective(objective) if assessment.result.is_broken() => Some((index, objective)),
        _ => None,
    });
    missed.collect()
}

/// The [`qualified`] results of the properties at the cursor.
pub(crate) fn assess(scenario: &Scenario, sim: &dyn Sim) -> Vec<Assessment> {
    qualified(scenario, sim.assess())
}

/// These results, in which a message that counts requests says that it stops at the violation.
pub(crate) fn qualified(scenario: &Scenario, mut assessments: Vec<Assessment>) -> Vec<Assessment> {
    for (index, _) in missed_objectives(scenario, &assessments) {
        if let Some(violation) = &mut assessments[index].violation {
            violation.message.push_str(" up to that point");
        }
    }
    assessments
}

/// The outcomes of all requests up to the cursor, as a sentence; `None` if no load of a design has sent any.
pub(crate) fn sentence(scenario: &Scenario, sim: &dyn Sim) -> Option<String> {
    let architecture = scenario.architecture()?;
    let missed = missed_objectives(scenario, &sim.assess());
    let mut loads = Vec::new();
    for (index, (block, statistics)) in architecture.blocks.iter().zip(sim.statistics()).enumerate()
    {
        if block.kind == Kind::Load && statistics.requests > 0 {
            let own = missed.iter().filter(|(_, objective)| usize::from(objective.load) == index);
            let deadline = own.filter_map(|(_, objective)| objective.within).min();
            loads.push(Load { label: block.label.clone(), statistics, deadline });
        }
    }

    by_key(&mut loads, |load| {
        u64::MAX - load.failed().max(load.late()).max(overdue(&load.statistics).count())
    });
    if loads.len() > LOADS_MAX {
        let others = loads.split_off(LOADS_MAX);
        let last = &mut loads[LOADS_MAX - 1];
        others.iter().for_each(|other| last.statistics.merge(&other.statistics));
        last.label = format!("{} other loads", others.len() + 1);
        last.deadline = None;
    }

    let clauses: Vec<String> = loads.iter().map(Load::clause).collect();
    (!clauses.is_empty()).then(|| format!("Over the whole run, {}.", clauses.join("; ")))
}

struct Load {
    label: String,
    statistics: Statistics,
    /// The latency that a broken promise allows.
    deadline: Option<Duration>,
}

impl Load {
    fn errors(&self, is_rejection: bool) -> u64 {
        let errors = self.statistics.errors.iter();
        let chosen = errors.filter(|(reason, _)| RESPONSES.contains(reason) == is_rejection);
        chosen.map(|(_, requests)| requests).sum()
    }

    fn failed(&self) -> u64 {
        self.errors(false)
    }

    /// The requests that ended after the deadline, as exactly as the histogram knows.
    fn late(&self) -> u64 {
        let Some(deadline) = self.deadline else { return 0 };
        let empty = Histogram::default();
        let buckets = self.statistics.latency.since(&empty);
        buckets.filter(|(latency, _)| *latency > deadline).map(|(_, requests)| requests).sum()
    }

    fn clause(&self) -> String {
        let requests = self.statistics.requests;
        let (failed, rejected) = (self.failed(), self.errors(true));
        let noun = noun(requests, "request");
        let mut parts = vec![format!(
            "{} of {} {noun} from {} failed",
            count(failed),
            count(requests),
            self.label
        )];

        if rejected > 0 {
            let verb = agree(rejected, "was", "were");
            parts.push(format!("{} {verb} rejected", count(rejected)));
        }
        if let Some(deadline) = self.deadline.filter(|_| self.late() > 0) {
            parts.push(format!("about {} took longer than {}", count(self.late()), span(deadline)));
        }
        let waiting = overdue(&self.statistics).count();
        if waiting > 0 {
            let verb = agree(waiting, "was", "were");
            parts.push(format!("{} {verb} still waiting at the end", count(waiting)));
        }

        let last = parts.pop().unwrap_or_default();
        if parts.is_empty() { last } else { format!("{}, and {last}", parts.join(", ")) }
    }
}
