//! Finds which faults a story needs, by running it again without them.
//!
//! Say the router and the controller crash, and 22 requests fail. Without the router's crash none does, so the story needs it.
//! Without the controller's there are still 22, so that one made no difference. If the harm stays without each, but not without
//! both, each is tried alone. A crash of the shard adds nothing behind a dead router, but is not called harmless, because it
//! fails requests once the router's crash is taken away.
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

/// The most records in all reruns that an answer may need. It bounds the work that the page does for one sentence.
const RECORDS_MAX: u32 = 240_000;
/// A longer run is not rerun, because one that discards its records would have to be computed again up to its fault.
const POSITION_MAX: u32 = 2_000_000;
/// With more faults, a sentence could no longer name them.
const FAULTS_MAX: usize = 6;
/// A harm that changes by at most this fraction is about the same. Any fault shifts a few requests across a deadline.
const CHANCE_DIVISOR: u64 = 5;

/// What reruns have shown of the faults of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Attribution {
    pub faults: Vec<Fault>,
    pub cause: Cause,
    /// The faults without all of which the run has the same outcomes.
    pub harmless: Vec<Fault>,
    /// Whether those then have exactly the same size.
    pub is_exact: bool,
    /// The faults that add nothing only because of the cause. Without that, they would do such harm themselves.
    pub masked: Vec<Fault>,
}

/// The cause of what the title states.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Cause {
    /// There is nothing to explain, or the reruns are not in yet, are too long, or single out no fault.
    Unknown,
    /// Without any one of these, something that it states is gone or smaller.
    Needs(Vec<Fault>),
    /// Each of these causes it alone.
    AnyOf(Vec<Fault>),
    /// It is there without any fault.
    NoFault,
}

impl Attribution {
    pub(super) fn unknown(faults: Vec<Fault>) -> Attribution {
        Attribution {
            faults,
            cause: Cause::Unknown,
            harmless: Vec::new(),
            is_exact: false,
            masked: Vec::new(),
        }
    }
}

/// How much of a story a run has.
#[derive(Clone, PartialEq, Eq)]
struct Sizes {
    /// Of its result, and of the harms that its title states.
    stated: Vec<u64>,
    /// Of all its outcomes, and of the longest stall of accepted work, which is one only in a run without graver ones.
    all: Vec<u64>,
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
        let hides_backlog = self.hides_backlog();
        let is_harm = |outcome: &&Outcome| outcome.kind < Kind::Undecided && !hides_backlog;
        let harms = self.stated().into_iter().filter(is_harm);
        Sizes {
            stated: self.result_in(other, sim, ledger).into_iter().chain(harms.map(size)).collect(),
            all: self.outcomes.iter().map(size).chain([longest_stall(ledger)]).collect(),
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
        let alike = other.outcomes.iter().filter(|found| {
            found.kind == outcome.kind && discriminant(&found.fact) == discriminant(&outcome.fact)
        });
        match &outcome.fact {
            Fact::Broken => self.violations_in(other, sim),
            Fact::Failures => service.failed + service.rejected + service.degraded,
            Fact::Outage(_) => service.longest_gap.map_or(0, |gap| gap.duration),
            Fact::Waiting { .. } => {
                let waits = ledger.waiting().map(|request| sim.now().since(request.since));
                waits.filter(|wait| *wait > ledger::OVERDUE_MIN).map(|wait| wait.0).sum()
            }
            Fact::Slow { .. } => service.longest_wait,
            Fact::Vacancy { .. } => ledger.leadership().up_to(sim.now()).none.0,
            Fact::Stall { .. } => longest_stall(ledger),
            Fact::Blocked(own) => {
                let is_blocked = |found: &run::assessment::Assessment| {
                    found.property.id == own.property.id && found.blocked_since.is_some()
                };
                sim.assess().iter().any(is_blocked).into()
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

        // The usual question leaves each fault out twice: with the cause, and without it.
        let longest = RECORDS_MAX / (2 * faults.len() as u32);
        let since_fault =
            u64::from(sim.position()) * sim.now().since(first.from()).0 / sim.now().0.max(1);
        let is_affordable = since_fault <= longest.into() && sim.position() <= POSITION_MAX;
        if !is_affordable || own.stated.iter().all(|size| *size == 0) {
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

impl<'a> Trials<'a> {
    /// `None` if a rerun has not reached the cursor, or if no set of faults stands out.
    fn conclude(&mut self) -> Option<Attribution> {
        let all: Vec<&Fault> = self.story.attribution.faults.iter().collect();
        // All of them advance, even if the first is not there yet.
        let without_each: Vec<_> = all.iter().map(|fault| self.without(&[fault])).collect();
        let (mut needed, mut idle) = (Vec::new(), Vec::new());
        for (fault, sizes) in all.iter().zip(without_each) {
            let sizes = sizes?;
            if is_milder(&sizes, &self.own) {
                needed.push(*fault);
            } else if self.is_alike(&sizes) {
                idle.push(*fault);
            }
        }

        let owned = |faults: &[&Fault]| Vec::from_iter(faults.iter().copied().cloned());
        let (cause, blamed) = if needed.is_empty() {
            let calm = self.without(&all)?;
            if is_milder(&calm, &self.own) {
                let sufficient = self.sufficient(&all)?;
                (Cause::AnyOf(owned(&sufficient)), sufficient)
            } else if are_alike(&self.own.stated, &calm.stated)
                && (self.own.is_good || !calm.is_good)
            {
                (Cause::NoFault, Vec::new())
            } else {
                return None;
            }
        } else if is_milder(&self.without(&needed)?, &self.own) {
            (Cause::Needs(owned(&needed)), needed)
        } else {
            // Each fault only shifts the run, since the harm is back without all of them.
            return None;
        };
        idle.retain(|fault| !blamed.contains(fault));

        let mut masked = Vec::new();
        for fault in &idle {
            if self.matters_without(&blamed, &[fault])? {
                masked.push(*fault);
            }
        }
        idle.retain(|fault| !masked.contains(fault));

        // Faults that can stand in for each other make no difference one by one, but they do together. So does a
        // fault that prevents or ends a harm.
        let together = self.without(&idle)?;
        let is_same = self.is_alike(&together) && together.kinds == self.own.kinds;
        if !is_same || idle.len() > 1 && self.matters_without(&blamed, &idle)? {
            idle.clear();
        }
        Some(Attribution {
            faults: owned(&all),
            cause,
            harmless: owned(&idle),
            is_exact: together == self.own,
            masked: owned(&masked),
        })
    }

    /// The faults of which each alone does the harm; `None` unless it is gone or smaller without all of them.
    fn sufficient(&mut self, all: &[&'a Fault]) -> Option<Vec<&'a Fault>> {
        let mut sufficient = Vec::new();
        for fault in all {
            let others = Vec::from_iter(all.iter().copied().filter(|other| other != fault));
            if !is_milder(&self.without(&others)?, &self.own) {
                sufficient.push(*fault);
            }
        }
        is_milder(&self.without(&sufficient)?, &self.own).then_some(sufficient)
    }

    /// Whether some faults add to the stated harms once the blamed ones are gone.
    fn matters_without(&mut self, blamed: &[&Fault], faults: &[&Fault]) -> Option<bool> {
        let (with, without) = (self.without(blamed)?, self.without(&[blamed, faults].concat())?);
        // A healthy run has short gaps and waits too, which differ by chance.
        let mut sizes = self.own.stated.iter().zip(with.stated.iter().zip(&without.stated));
        Some(
            sizes
                .any(|(own, (with, without))| with.saturating_sub(*without) > own / CHANCE_DIVISOR),
        )
    }

    fn is_alike(&self, sizes: &Sizes) -> bool {
        are_alike(&self.own.stated, &sizes.stated) && are_alike(&self.own.all, &sizes.all)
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

/// Whether something that the title states is gone in a rerun, or smaller by more than chance.
fn is_milder(rerun: &Sizes, own: &Sizes) -> bool {
    own.stated
        .iter()
        .zip(&rerun.stated)
        .any(|(own, other)| own.saturating_sub(*other) > own / CHANCE_DIVISOR)
}

fn are_alike(own: &[u64], others: &[u64]) -> bool {
    own.iter().zip(others).all(|(own, other)| own.abs_diff(*other) <= own / CHANCE_DIVISOR)
}
