//! Collects the damage that the monitor of a promise about data counts in a run.
//!
//! The monitors name the victims, and the facts of those requests tell an effect that is repeated, lost or late. A run notes
//! these [`Effects`] as it goes, which costs far less than running it again. Only if it has broken such a promise does it go on
//! until well after its loads have stopped, and are its victims counted.

use std::collections::BTreeSet;
use std::sync::Arc;

use kernel::action::{Action, Timed};
use kernel::ids::NodeId;
use kernel::time::Time;
use language::model::{BlockId, Claim, FactId, Facts, Model};
use language::promises::PromiseId;
use pattern::telemetry::{Detail, Event, Tracer};
use run::Sim;
use scenario::{Scenario, drain, limits};
use serde::{Deserialize, Serialize};

use super::run::Run;
use super::stories::{Log, Story};
use super::survey::AFTERMATH;
use super::timers::reached;

/// The records for which the stories of requests are kept, and the most by which counting prolongs a run.
const RECORDS: u32 = 5_000_000;
/// The most records whose events wait in a tracer.
const PORTION: u32 = 10_000;

/// The requests that have broken a promise about data in the same way. Times are in microseconds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Toll {
    pub property: usize,
    pub lapse: Lapse,
    /// Their number, or else that of the writes or reads, if the monitor counts those.
    pub requests: u64,
    /// All that the monitor has counted. A request can be repeated several times, and others may only be late.
    pub cases: u64,
    /// The first of the requests.
    pub witness: Option<u32>,
    /// When the first and the last of them had the effect in question.
    pub first: u64,
    pub last: u64,
    /// When the count was complete.
    pub counted_at: u64,
}

/// What went wrong with a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Lapse {
    /// It had a fact twice, after the first of these blocks had sent it to the second again.
    Repeated(Option<(BlockId, BlockId)>),
    /// It still lacks a fact at the end, with or without an event in a broker. Those are separate findings.
    Missing { was_published: bool },
    /// It had that fact after the deadline.
    Late,
    /// It did what the promise rules out.
    Wrong,
}

/// What a monitor has counted at one time.
#[derive(Clone)]
struct Report {
    property: usize,
    at: Time,
    request: Option<u32>,
    cases: u64,
}

/// A request, or else some writes or reads, that have broken a promise.
struct Victim {
    request: Option<u32>,
    at: Time,
    lapse: Lapse,
    weight: u64,
}

/// The effects of a run.
#[derive(Clone)]
struct Effects {
    model: Arc<Model>,
    reports: Vec<Report>,
    log: Log,
    keeps_stories: bool,
}

/// Whether the requests that break a claim can be counted.
fn is_countable(claim: &Claim) -> bool {
    use Claim::*;
    matches!(
        claim,
        Facts(_)
            | WritesStay(_)
            | NoLostUpdate(_)
            | Bound(..)
            | ConstantSum(..)
            | Staleness(..)
            | OwnWrites(_)
    )
}

/// The properties whose victims a run has to count if it breaks them: those that no earlier seed has broken.
pub(super) fn uncounted(model: &Model, earlier: &[Run]) -> Vec<usize> {
    let is_open = |id: &PromiseId| {
        model.promise(*id).is_some_and(|promise| is_countable(&promise.claim))
            && earlier.iter().all(|run| run.broke(id.0).is_none())
    };
    model.promise_ids().filter(is_open).map(|id| id.0).collect()
}

/// A run that only moves forward, with the effects of its requests so far.
pub(super) struct WatchedSim {
    sim: Box<dyn Sim>,
    effects: Effects,
    /// The properties whose victims may have to be counted. Without any, no effects are noted.
    watched: Vec<usize>,
}

impl WatchedSim {
    pub fn new(sim: Box<dyn Sim>, model: &Arc<Model>, watched: Vec<usize>) -> WatchedSim {
        // Only a promise about facts can be broken in more than one way.
        let keeps_stories = !model.facts.is_empty();
        let model = Arc::clone(model);
        let effects = Effects { model, reports: Vec::new(), log: Log::default(), keeps_stories };
        WatchedSim { sim, effects, watched }
    }

    /// A copy that goes on watching only some of the properties.
    pub fn fork(&self, watched: Vec<usize>) -> WatchedSim {
        WatchedSim { sim: self.sim.fork(), effects: self.effects.clone(), watched }
    }

    pub fn sim(&self) -> &dyn Sim {
        self.sim.as_ref()
    }

    pub fn seek(&mut self, to: Time) -> Result<(), String> {
        while !self.traced(|sim| sim.seek_bounded(to, PORTION))? {}
        Ok(())
    }

    /// Replaces the actions, and carries out those that are due at the cursor.
    pub fn set_actions(&mut self, actions: Vec<Timed>) -> Result<(), String> {
        self.traced(|sim| sim.set_actions(actions))
    }

    fn traced<T>(&mut self, advance: impl FnOnce(&mut dyn Sim) -> T) -> T {
        if self.watched.is_empty() {
            return advance(self.sim.as_mut());
        }
        self.effects.keeps_stories &= self.sim.position() < RECORDS;
        let detail = if self.effects.keeps_stories { Detail::Effects } else { Detail::Damage };
        let tracer = Tracer::new(detail);
        self.sim.set_tracer(tracer.clone());
        let result = advance(self.sim.as_mut());

        // A copy of the run, such as one that is drained for a verdict, would inherit the tracer.
        self.sim.set_tracer(Tracer::new(Detail::Nothing));
        tracer.drain(&mut |at, node, event| self.effects.add(at, node, event));
        result
    }

    /// Goes on until the damage is complete, and counts it for each watched property that the run has broken.
    pub fn tolls(mut self, run: &Run, scenario: &Scenario) -> Result<Vec<Toll>, String> {
        let model = Arc::clone(&self.effects.model);
        self.watched.retain(|property| run.broke(*property).is_some());
        let deadlines = self.watched.iter().map(|property| model.deadline(PromiseId(*property)));
        let Some(deadline) = deadlines.max() else { return Ok(Vec::new()) };

        // Without a deadline, nothing more happens once the run is idle. A missing effect may yet come from a scheduled job.
        let waited = Time(run.end) + deadline.unwrap_or_default() + AFTERMATH;
        let horizon =
            run.idle.filter(|_| deadline.is_none()).map_or(waited, Time).min(limits::UNTIL);
        if horizon > self.sim.now() {
            let drained = until_counted(scenario, &model, horizon, deadline.is_some());
            self.set_actions(drained.setup.actions)?;
            let last_record = self.sim.position().saturating_add(RECORDS);
            while self.sim.position() < last_record
                && self.traced(|sim| sim.seek_bounded(horizon, PORTION)) == Ok(false)
            {}
        }

        // The state of a busy run is large, and so are the stories of its victims.
        drop(self.sim);
        Ok(self.watched.iter().filter_map(|property| self.effects.toll(*property)).collect())
    }
}

/// A run that goes on without load until a time. A broken monitor notices a missed deadline only at the next event, which an
/// idle system never has. So if there are deadlines, the run ends by stopping a load once more.
pub(super) fn until_counted(
    scenario: &Scenario,
    model: &Model,
    end: Time,
    has_deadline: bool,
) -> Scenario {
    let mut longer = drain::spelled_out(scenario, end);
    let load = model.loads.first().filter(|_| has_deadline && end > scenario.until);
    let stop = load.map(|load| Action::Input(model.block(*load).node(0), "stop".into()));
    longer.setup.actions.extend(stop.map(|action| Timed { at: longer.until, action }));
    longer
}

impl Effects {
    fn can_be_late(&self, property: usize) -> bool {
        use Facts::*;
        let claim = self.model.promise(PromiseId(property)).map(|promise| &promise.claim);
        matches!(claim, Some(Claim::Facts(LeadsTo(..) | ExactlyOnce(..) | Equal(..))))
    }

    fn add(&mut self, at: Time, node: NodeId, event: Event) {
        let Event::Damaged { property, request, cases } = event else {
            return self.log.add(&self.model, at, node, event);
        };
        // Without its story, a late effect looks like a lost one. So the count of those is a lower bound in a huge run.
        if self.keeps_stories || !self.can_be_late(property) {
            self.reports.push(Report { property, at, request, cases });
        }
    }

    /// The toll of the worst lapse: that of the first victim, unless that was only late.
    fn toll(&self, property: usize) -> Option<Toll> {
        let claim = &self.model.promise(PromiseId(property))?.claim;
        let reports = || self.reports.iter().filter(|report| report.property == property);
        let mut known = BTreeSet::new();
        let mut firsts = Vec::from_iter(reports());
        firsts.retain(|report| report.request.is_none_or(|request| known.insert(request)));
        let stories = self.log.stories(&known);
        let victims =
            Vec::from_iter(firsts.into_iter().map(|&Report { at, request, cases, .. }| {
                let story = request.and_then(|request| stories.get(&request));
                let (at, lapse) = match (claim, story) {
                    (Claim::Facts(facts), Some(story)) => self.lapse(story, *facts, at),
                    (Claim::Facts(Facts::AtMostOnce(_)), None) => (at, Lapse::Repeated(None)),
                    _ => (at, Lapse::Wrong),
                };
                Victim { request, at, lapse, weight: cases }
            }));

        let worst = victims.iter().min_by_key(|victim| (victim.lapse == Lapse::Late, victim.at))?;
        let kind = std::mem::discriminant(&worst.lapse);
        let alike = victims.iter().filter(|victim| std::mem::discriminant(&victim.lapse) == kind);
        Some(Toll {
            property,
            lapse: worst.lapse,
            requests: alike.clone().map(|victim| victim.weight).sum(),
            cases: reports().map(|report| report.cases).sum(),
            witness: worst.request,
            first: worst.at.0,
            last: alike.map(|victim| victim.at.0).max()?,
            counted_at: reports().next_back()?.at.0,
        })
    }

    /// When and how a request that a monitor has reported has broken a promise about its facts.
    fn lapse(&self, story: &Story, facts: Facts, reported: Time) -> (Time, Lapse) {
        let stated = |fact| story.facts.iter().filter(move |stated| stated.fact == fact);
        let first_of = |fact| stated(fact).next().map(|stated| stated.at);
        let owed = |since: Option<Time>, is_met: bool| {
            let missing = Lapse::Missing { was_published: story.was_published };
            (since.unwrap_or(reported), if is_met { Lapse::Late } else { missing })
        };
        match facts {
            Facts::AtMostOnce(fact) => {
                self.repetition(story, fact).unwrap_or((reported, Lapse::Repeated(None)))
            }
            Facts::LeadsTo(first, second, _) => owed(first_of(first), first_of(second).is_some()),
            Facts::ExactlyOnce(first, second, _) => {
                self.repetition(story, second).unwrap_or_else(|| {
                    owed(first.map_or(story.answered, first_of), first_of(second).is_some())
                })
            }
            Facts::Equal(first, second, _) => {
                let sum = |fact| {
                    stated(fact).fold(0_i64, |sum, stated| sum.saturating_add(stated.amount))
                };
                owed(
                    first_of(first).into_iter().chain(first_of(second)).min(),
                    sum(first) == sum(second),
                )
            }
            Facts::Never(..) => (reported, Lapse::Wrong),
        }
    }

    /// The second occurrence of a fact that no amount of the other sign has taken back.
    fn repetition(&self, story: &Story, fact: FactId) -> Option<(Time, Lapse)> {
        let mut sum = 0_i64;
        let again = story.facts.iter().filter(|stated| stated.fact == fact).find(|stated| {
            let is_repeated = stated.amount != 0 && sum.signum() == stated.amount.signum();
            sum = sum.saturating_add(stated.amount);
            is_repeated
        })?;

        let is_cause = |&&(at, _, to): &&(Time, BlockId, BlockId)| {
            at <= again.at && reached(&self.model, to, &|_| true).contains(&again.block)
        };
        let cause = story.repeats.iter().rfind(is_cause).map(|&(_, from, to)| (from, to));
        Some((again.at, Lapse::Repeated(cause)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::faults::{survey, tests::plan};

    #[test]
    fn duplicates_are_counted_beyond_the_last_story_and_not_in_copies_of_the_run() {
        let plan = plan(
            "load users every 100ms\n  do bank.charge\nexternal bank\n  on charge: work 1s; fact charged
edge users -> bank timeout=300ms retries=1\npromise charged at most once\n",
            1,
        );
        let run = &plan.baseline()[0];
        let sim = survey::start(&plan.base, 0).unwrap();
        let mut watched = WatchedSim::new(sim, &plan.model, vec![1]);
        watched.seek(Time(3_000_000)).unwrap();
        watched.sim().fork().seek(Time(6_000_000)).unwrap();
        watched.effects.keeps_stories = false;

        let tolls = watched.tolls(run, &plan.scenario(&[], run)).unwrap();
        assert_eq!(tolls[0].requests, plan.survey.parts[0].requests, "all are charged twice");
        assert_eq!(tolls, run.tolls);
    }
}
