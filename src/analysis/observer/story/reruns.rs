//! Finds which faults a story needs, by running it again without each.
//!
//! Say the router and the controller crash, and 22 requests fail. Without the router's crash none does, so that is the cause.
//! Without the controller's the whole tally is the same, so that has no effect. Faults that stand in for each other get no mark.
//!
//! The answer depends only on the scenario and the cursor. A rerun branches off at the fault that it lacks, and then follows the
//! cursor, so a run that plays pays for each record once.

use std::mem::discriminant;

use kernel::time::{Duration, Time};
use pattern::ledger::{self, Ledger};
use run::Sim;
use run::faults::injected::{self, Fault};

use super::outcomes::{OUTAGE_MIN, stall_of};
use super::results::has_opened_breaker;
use super::{Breaches, Fact, Kind, Outcome, Story, Tone, Trigger, report_of};
use crate::service::slower_than;

/// The most records in all reruns that an answer may need. It bounds the work that the page does for one sentence.
const RECORDS_MAX: u32 = 240_000;
/// A longer run is not rerun, because one that discards its records would have to be computed again up to its fault.
const POSITION_MAX: u32 = 2_000_000;
/// With more faults, each rerun would get too small a share of those records.
const FAULTS_MAX: usize = 6;
/// A harm that changes by at most this fraction is about the same. Any fault shifts a few requests across a deadline.
const CHANCE_DIVISOR: u64 = 5;
/// Two lengths of time that differ by at most this fraction are the same.
const TIME_DIVISOR: u64 = 20;
/// The same for median latencies, which other random delays move by a bucket of their histogram.
const LATENCY_DIVISOR: u64 = 4;

/// What reruns have shown of the faults of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Attribution {
    pub faults: Vec<Fault>,
    /// One for each fault. There are none if the reruns are not in yet or are too long, or if there is nothing to explain.
    pub marks: Vec<Option<Mark>>,
    /// The faults without which the headline or the result would be gone or smaller; `None` if none stand out.
    pub(super) needed: Option<Vec<Fault>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mark {
    /// Without the fault, what the headline states is gone or clearly smaller.
    Cause,
    /// Without it, the whole tally is the same.
    NoEffect,
}

impl Mark {
    pub fn word(self) -> &'static str {
        match self {
            Mark::Cause => "cause",
            Mark::NoEffect => "no effect",
        }
    }
}

impl Attribution {
    pub(super) fn unknown(faults: Vec<Fault>) -> Attribution {
        Attribution { marks: vec![None; faults.len()], faults, needed: None }
    }
}

/// How much of a story a run has.
#[derive(Clone)]
struct Sizes {
    /// Of what its headline states; 0 if that is no harm.
    headline: u64,
    /// The same for its result.
    result: u64,
    /// Of each of its harms, with by how much that may differ.
    all: Vec<(u64, u64)>,
    /// The run's own result, and the kinds of its own outcomes.
    kinds: (Option<Trigger>, Vec<Kind>),
    /// Whether its own story is green.
    is_good: bool,
}

impl Story {
    /// Measures this story in a run, whose own story is `other`.
    fn sizes_in(&self, other: &Story, sim: &dyn Sim) -> Sizes {
        let testimony = sim.testimony();
        let ledger = ledger::of(&testimony);
        let size = |outcome: &Outcome| self.size_of(outcome, other, sim, ledger);
        let result = self.result_in(other, sim, ledger).unwrap_or(0);
        let headline = match self.headline_result() {
            Some(_) => result,
            None if self.lead().kind >= Kind::Undecided || self.hides_backlog() => 0,
            None => size(self.lead()),
        };

        let with_tolerance = |outcome: &Outcome| {
            use Fact::{Outage, RivalLeaders, Silence, Slow, Stall, Vacancy, Waiting};
            let is_time = matches!(
                outcome.fact,
                Outage(_)
                    | RivalLeaders(_)
                    | Waiting { .. }
                    | Slow
                    | Vacancy { .. }
                    | Stall { .. }
                    | Silence { .. }
            );
            let size = size(outcome);
            (size, if is_time { size / TIME_DIVISOR } else { 0 })
        };
        // A stall is an outcome only in a run without graver ones.
        let stall = longest_stall(ledger);
        // So is a rise in latency, as behind a dependency that requests can do without.
        let median = ledger.latency().quantile(500).unwrap_or_default().0;
        let unlisted = [(stall, stall / TIME_DIVISOR), (median, median / LATENCY_DIVISOR)];
        let all = self.outcomes.iter().map(with_tolerance).chain(unlisted);
        Sizes {
            headline,
            result,
            all: all.collect(),
            kinds: (
                other.result.as_ref().map(|result| result.declared.trigger.clone()),
                other.outcomes.iter().map(|outcome| outcome.kind).collect(),
            ),
            is_good: other.tone == Tone::Good,
        }
    }

    /// `None` if there is no result, or one that says only that the system has worked.
    fn result_in(&self, other: &Story, sim: &dyn Sim, ledger: &Ledger) -> Option<u64> {
        let result = self.result.as_ref()?;
        let size = |is_meant: fn(&Fact) -> bool| {
            let outcome = self.outcomes.iter().find(|outcome| is_meant(&outcome.fact))?;
            Some(self.size_of(outcome, other, sim, ledger))
        };
        match &result.declared.trigger {
            trigger if trigger.is_property() => Some(self.violations_in(other, sim)),
            Trigger::Outage => size(|fact| matches!(fact, Fact::Outage(_))),
            Trigger::Backlog => size(|fact| matches!(fact, Fact::Backlog(..) | Fact::Stall { .. })),
            Trigger::Breaker(edge) => Some(has_opened_breaker(&other.parts[*edge]).into()),
            Trigger::Without(_) | Trigger::Limited => None,
            trigger => {
                // Without any fault, the same event can have come before the first one.
                let is_routine = other.attribution.faults.is_empty()
                    && other.result.as_ref().is_some_and(|found| {
                        found.declared.trigger == *trigger && found.nodes == result.nodes
                    });
                Some((is_routine || !trigger.records(sim, &[result.since]).is_empty()).into())
            }
        }
    }

    fn violations_in(&self, other: &Story, sim: &dyn Sim) -> u64 {
        let Some(own) = &self.broken else { return 0 };
        let assessments = sim.assess();
        let is_same =
            |found: &&run::assessment::Assessment| found.property.id == own.assessment.property.id;
        let Some(found) = assessments.iter().find(is_same).filter(|found| found.result.is_broken())
        else {
            return 0;
        };

        // That n0 is wrongly suspected is not explained by a fault for which n1 is.
        let struck = self.attribution.faults.iter().flat_map(|fault| fault.struck(sim));
        let names = |node| {
            found.violation.as_ref().is_some_and(|violation| violation.nodes.contains(&node))
        };
        let named = own.assessment.violation.as_ref().and_then(|violation| violation.nodes.first());
        let is_event = self
            .result
            .as_ref()
            .is_some_and(|result| matches!(result.declared.trigger, Trigger::Violated(_)));
        let is_of_another =
            is_event && struck.filter(|node| Some(node) == named).any(|node| !names(node));
        if is_of_another { 0 } else { Breaches::of(sim, &other.parts).count(found).max(1) }
    }

    fn size_of(&self, outcome: &Outcome, other: &Story, sim: &dyn Sim, ledger: &Ledger) -> u64 {
        let service = &other.service;
        let alike = other.outcomes.iter().filter(|found| match (&found.fact, &outcome.fact) {
            (Fact::Lost(one), Fact::Lost(other)) => one == other,
            (Fact::Repeated(one, _), Fact::Repeated(other, _)) => one == other,
            (one, other) => found.kind == outcome.kind && discriminant(one) == discriminant(other),
        });
        match &outcome.fact {
            Fact::Broken => self.violations_in(other, sim),
            Fact::Failures => service.failed + service.rejected + service.degraded,
            Fact::Outage(_) => service.longest_gap.map_or(0, |gap| gap.duration),
            Fact::Waiting { .. } => {
                let waits = ledger.waiting().map(|request| sim.now().since(request.since));
                waits.filter(|wait| *wait > ledger::OVERDUE_MIN).map(|wait| wait.0).sum()
            }
            Fact::Late(load, limit) => slower_than(&other.parts[*load].latency, *limit),
            Fact::Slow => service.longest_wait,
            Fact::RivalLeaders(_) => ledger.leadership().up_to(sim.now()).several.0,
            Fact::Vacancy { .. } => ledger.leadership().up_to(sim.now()).none.0,
            Fact::Stall { .. } => longest_stall(ledger),
            Fact::Blocked(own) => {
                let is_blocked = |found: &run::assessment::Assessment| {
                    found.property.id == own.property.id && found.blocked_since.is_some()
                };
                sim.assess().iter().any(is_blocked).into()
            }
            // A request that is still open can leave a loss uncounted, although it has happened there too.
            Fact::Harmed(_)
                if alike.clone().next().is_none()
                    && self.violated().is_some()
                    && self.violations_in(other, sim) > 0 =>
            {
                outcome.size.unwrap_or(1)
            }
            Fact::Served => service.served(),
            Fact::InFlight | Fact::Kept { .. } => 0,
            _ => {
                let size = |found: &Outcome| match found.fact {
                    Fact::Silence { length, .. } => length.0,
                    _ => found.size.unwrap_or(1),
                };
                alike.map(size).sum()
            }
        }
    }
}

/// In microseconds, or 0 if it is too short to notice.
fn longest_stall(ledger: &Ledger) -> u64 {
    let stalls = ledger.backlogs().iter().map(stall_of);
    stalls
        .map(|(from, to)| to.since(from))
        .filter(|length| *length >= OUTAGE_MIN)
        .max()
        .map_or(0, |length| length.0)
}

/// The reruns of one run, which are kept for the next question.
#[derive(Default)]
pub struct Reruns(Vec<Rerun>);

struct Rerun {
    sim: Box<dyn Sim>,
    /// Its number of records when it branched off.
    branched_at: u32,
    /// What the present question has measured in it.
    sizes: Option<Sizes>,
}

impl Reruns {
    /// Gives the story of a run its cause. No rerun computes more than a `portion` of records; false if one needs more.
    pub fn test(&mut self, story: &mut Story, sim: &dyn Sim, portion: u32) -> bool {
        let faults = &story.attribution.faults;
        let Some(first) = faults.first().filter(|_| faults.len() <= FAULTS_MAX) else {
            return true;
        };
        let own = story.sizes_in(story, sim);

        // Each fault is left out by itself, and then some together.
        let longest = RECORDS_MAX / (2 * faults.len() as u32);
        let since_fault =
            u64::from(sim.position()) * sim.now().since(first.from()).0 / sim.now().0.max(1);
        let is_affordable = since_fault <= longest.into() && sim.position() <= POSITION_MAX;
        if !is_affordable || own.headline == 0 && own.result == 0 {
            self.0.clear();
            return true;
        }

        let spare = std::mem::take(&mut self.0);
        // A rerun can do more work than the run, as when a fault had stopped its traffic.
        let limit = 2 * longest;
        let mut trials =
            Trials { story, sim, own, limit, portion, is_behind: false, spare, used: Vec::new() };
        let attribution = trials.conclude();
        let Trials { used, is_behind, .. } = trials;
        self.0 = used;
        if let Some(attribution) = attribution {
            story.attribution = attribution;
        }
        !is_behind
    }
}

/// One question to the reruns.
struct Trials<'a> {
    story: &'a Story,
    sim: &'a dyn Sim,
    own: Sizes,
    /// The most records of a rerun, and the most that it computes now.
    limit: u32,
    portion: u32,
    /// Whether a rerun has used up its portion.
    is_behind: bool,
    /// The reruns of the last question, and those that this one has used.
    spare: Vec<Rerun>,
    used: Vec<Rerun>,
}

impl Trials<'_> {
    /// `None` if a rerun has not reached the cursor.
    fn conclude(&mut self) -> Option<Attribution> {
        let (faults, own) = (&self.story.attribution.faults, self.own.clone());
        // All of them advance, even if the first is not there yet.
        let each = Vec::from_iter(faults.iter().map(|fault| self.without(&[fault])));
        let each: Vec<Sizes> = each.into_iter().collect::<Option<_>>()?;
        let those = |is_meant: &dyn Fn(&Sizes) -> bool| -> Vec<&Fault> {
            faults
                .iter()
                .zip(&each)
                .filter_map(|(fault, sizes)| is_meant(sizes).then_some(fault))
                .collect()
        };

        // If the harm is back without all of them, each has only shifted the run.
        let mut needed = those(&|rerun| rerun.is_milder(&own));
        let calm = self.without(&needed)?;
        needed.retain(|_| calm.is_milder(&own));
        let causes =
            those(&|rerun| [rerun, &calm].iter().all(|it| is_smaller(it.headline, own.headline)));

        // Faults that can stand in for each other have no effect one by one, but they do together.
        let mut idle = those(&|rerun| rerun.is_same(&own));
        if !self.without(&idle)?.is_same(&own) {
            idle.clear();
        }

        let mark = |fault: &Fault| match causes.contains(&fault) {
            true => Some(Mark::Cause),
            false => idle.contains(&fault).then_some(Mark::NoEffect),
        };
        let is_needless = needed.is_empty() && {
            let calm = self.without(&Vec::from_iter(faults))?;
            !calm.is_milder(&own) && !own.is_milder(&calm) && (own.is_good || !calm.is_good)
        };
        let is_known = is_needless || !needed.is_empty();
        Some(Attribution {
            faults: faults.clone(),
            marks: faults.iter().map(mark).collect(),
            needed: is_known.then(|| needed.into_iter().cloned().collect()),
        })
    }

    /// Measures the story in the rerun without some faults.
    fn without(&mut self, removed: &[&Fault]) -> Option<Sizes> {
        let Some(branch_time) = removed.iter().map(|fault| fault.from()).min() else {
            return Some(self.own.clone());
        };
        let index = self.rerun(removed, branch_time)?;
        let Rerun { sim: rerun, branched_at, sizes } = &mut self.used[index];
        if sizes.is_none() {
            let now = self.sim.now();
            let spent =
                if now < rerun.now() { 0 } else { rerun.position().saturating_sub(*branched_at) };
            let left = self.limit.saturating_sub(spent);
            let has_arrived = rerun.seek_bounded(now, left.min(self.portion)).ok()?;
            self.is_behind |= !has_arrived && self.portion < left;
            if has_arrived && rerun.position().saturating_sub(*branched_at) <= self.limit {
                let other = Story::of(&**rerun, &rerun.assess(), report_of(&**rerun).as_ref());
                *sizes = Some(self.story.sizes_in(&other, &**rerun));
            }
        }
        sizes.clone()
    }

    /// The index of the used rerun without some faults, the first of which begins at `branch_time`.
    fn rerun(&mut self, removed: &[&Fault], branch_time: Time) -> Option<usize> {
        let actions = injected::actions_without(self.sim, removed);
        let is_it = |rerun: &Rerun| rerun.sim.actions() == actions;
        if let Some(index) = self.used.iter().position(is_it) {
            return Some(index);
        }
        let rerun = match self.spare.iter().position(is_it) {
            Some(index) => Rerun { sizes: None, ..self.spare.swap_remove(index) },
            None => {
                let mut sim = self.sim.fork();
                sim.seek(branch_time - Duration(1)).ok()?;
                sim.set_actions(actions).ok()?;
                Rerun { branched_at: sim.position(), sim, sizes: None }
            }
        };
        self.used.push(rerun);
        Some(self.used.len() - 1)
    }
}

/// Whether a harm is gone, or smaller than the run's own by more than chance.
fn is_smaller(size: u64, own: u64) -> bool {
    own.saturating_sub(size) > own / CHANCE_DIVISOR
}

impl Sizes {
    fn is_milder(&self, own: &Sizes) -> bool {
        is_smaller(self.headline, own.headline) || is_smaller(self.result, own.result)
    }

    fn is_same(&self, own: &Sizes) -> bool {
        let mut all = own.all.iter().zip(&self.all);
        self.kinds == own.kinds
            && !self.is_milder(own)
            && all.all(|((own, tolerance), (other, _))| own.abs_diff(*other) <= *tolerance)
    }
}
