//! Follows one request: chooses it, and replays the run for its calls, in portions and without changing the run.

use std::collections::BTreeMap;

use kernel::ids::NodeId;
use kernel::order::by_key;
use kernel::prose;
use kernel::time::{Duration, Time};
use pattern::language::Subject;
use pattern::telemetry::{Change, Effect, Event, Reason, Source, Witness};
use run::Sim;
use run::replay::Replay;
use scenario::Scenario;

use super::symptom::Symptom;
use super::system::System;
use super::traces::{Trace, Traces};
use super::waterfall::Waterfall;

/// How far from a moment requests are looked for: at first, and at most. Each search goes four times as far.
const REACH: (Duration, Duration) = (Duration::secs(1), Duration::secs(64));
/// How long a request is followed at most, and how long after its last span, for events that are still to come.
const FOLLOWED: (Duration, Duration) = (Duration::secs(60), Duration::millis(500));

/// For how many records it is followed beyond the moment at which it was chosen.
const BUDGET: u32 = 1_000_000;

/// Which request to follow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Choice {
    /// The one that has broken the first promise.
    Culprit,
    /// The slowest one before the cursor.
    Slow,
    /// The last one that has failed before the cursor.
    Failed,
    /// One with the median latency before the cursor.
    Typical,
    /// The one with this number, which was sent before the cursor.
    Number(u32),
    /// The one that the same load has sent before or after another.
    Beside {
        /// The other one.
        other: Request,
        /// Whether it is the next one.
        is_later: bool,
        /// Whether only those count that fail.
        has_failed: bool,
    },
}

/// A request of a load.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Request {
    /// Its number.
    pub number: u32,
    /// The node of its load.
    pub node: NodeId,
    /// Its key.
    pub key: u32,
    /// When it was sent.
    pub start: Time,
    /// When it ended, or [`Time::NEVER`].
    pub end: Time,
    /// The reason for which it failed.
    pub error: Option<Reason>,
}

/// Looks for a request, and then collects its spans.
pub struct Follower {
    system: System,
    choice: Choice,
    symptom: Option<Symptom>,
    /// The moment around which it looks.
    at: Time,
    replay: Replay,
    stage: Stage,
}

enum Stage {
    Looking { reach: Duration, survey: Survey },
    Following { request: Request, traces: Box<Traces>, budget: u32 },
}

/// The requests of a stretch of a run.
#[derive(Default)]
struct Survey {
    requests: Vec<Request>,
    /// The index of each open one, by its node and its span.
    open: BTreeMap<(NodeId, u32), usize>,
    /// The request that the node of a violation has handled at that moment.
    violator: Option<u32>,
    /// What the check of that promise has blamed.
    witness: Witness,
}

impl Survey {
    fn add(&mut self, at: Time, node: NodeId, event: &Event, symptom: Option<&Symptom>) {
        match *event {
            Event::Received { span, request: Some(number), key, source: Source::Load, .. } => {
                self.open.insert((node, span), self.requests.len());
                self.requests.push(Request {
                    number,
                    node,
                    key,
                    start: at,
                    end: Time::NEVER,
                    error: None,
                });
            }
            Event::Ended { span, error, .. } => {
                if let Some(index) = self.open.remove(&(node, span)) {
                    (self.requests[index].end, self.requests[index].error) = (at, error);
                }
            }
            Event::Received { request: Some(request), .. } | Event::Affected { request, .. }
                if symptom.is_some_and(|it| (it.at, it.node) == (at, Some(node))) =>
            {
                self.violator = Some(request);
            }
            Event::Violated { property, witness }
                if symptom.is_some_and(|symptom| symptom.property == property) =>
            {
                self.witness = witness
            }
            _ => {}
        }
    }
}

impl Follower {
    /// Begins at the cursor of a scenario's run. The error says why there is no such request.
    pub fn new(scenario: &Scenario, sim: &dyn Sim, choice: Choice) -> Result<Follower, String> {
        let system = System::of(scenario, sim.roles())?;
        let mut symptom = None;
        if choice == Choice::Culprit {
            let assessments = sim.assess();
            let symptoms = assessments
                .iter()
                .enumerate()
                .filter_map(|(property, assessment)| Symptom::of(property, assessment, &system));
            symptom = Some(symptoms.min_by_key(|it| it.at).ok_or("No promise is broken so far.")?);
        }
        let at = match choice {
            Choice::Beside { other, .. } => other.start,
            _ => symptom.as_ref().map_or(sim.now(), |it| it.at),
        };
        let stage = Stage::Looking { reach: REACH.0, survey: Survey::default() };
        Ok(Follower { system, choice, symptom, at, replay: replay(sim, at - REACH.0)?, stage })
    }

    /// Goes on by about so many records of the same run. Returns the result when there is one.
    pub fn advance(&mut self, sim: &dyn Sim, records: u32) -> Option<Result<Waterfall, String>> {
        match &mut self.stage {
            Stage::Looking { reach, survey } => {
                let until = if matches!(self.choice, Choice::Beside { .. }) {
                    self.at + *reach
                } else {
                    self.at
                };
                let symptom = self.symptom.as_ref();
                let each = &mut |at, node, event| survey.add(at, node, &event, symptom);
                if !self.replay.advance(until, records, each) {
                    return None;
                }
                let (reach, survey) = (*reach, std::mem::take(survey));
                self.look_further(sim, reach, &survey).err().map(Err)
            }
            Stage::Following { request, traces, budget } => {
                let (number, last) = (request.number, request.start + FOLLOWED.0);
                let least = self.symptom.as_ref().map_or(request.start, |it| it.at);
                let until = |traces: &Traces| {
                    traces.of(number).map_or(last, |it| quiet_from(it).min(last)).max(least)
                };
                let has_arrived =
                    self.replay.advance(until(traces), records, &mut |at, node, event| {
                        if is_about(&event, number) {
                            traces.add(at, node, event);
                        }
                    });
                // It may have got further spans on the way.
                let (next, now) = (until(traces), self.replay.now());
                if now > self.at.max(request.start) {
                    *budget = budget.saturating_sub(records);
                }
                let is_over = has_arrived && self.replay.advance(next, 0, &mut |_, _, _| {});
                let (is_done, next) = (is_over || *budget == 0, if is_over { next } else { now });
                let trace = traces.of(number).filter(|_| is_done);
                let waterfall = trace.map(|it| Waterfall::of(&self.system, *request, it, next));
                is_done.then(|| {
                    waterfall.ok_or_else(|| "That request could not be found in the replay.".into())
                })
            }
        }
    }

    /// Takes the request from a survey, or else begins a longer one.
    fn look_further(
        &mut self,
        sim: &dyn Sim,
        reach: Duration,
        survey: &Survey,
    ) -> Result<(), String> {
        let is_whole = self.at - reach == Time::ZERO
            && !matches!(
                self.choice,
                Choice::Beside { is_later: true, .. } | Choice::Beside { has_failed: true, .. }
            );
        let is_last = is_whole || reach >= REACH.1 && !matches!(self.choice, Choice::Number(_));
        if let Some(request) = self.pick(survey, is_last) {
            self.replay = replay(sim, request.start)?;
            self.stage = Stage::Following { request, traces: Box::default(), budget: BUDGET };
        } else if !is_last {
            self.replay = replay(sim, self.at - reach * 4)?;
            self.stage = Stage::Looking { reach: reach * 4, survey: Survey::default() };
        } else {
            let time = if is_whole {
                "so far".into()
            } else {
                format!("within {}", prose::duration(reach))
            };
            return Err(match self.choice {
                Choice::Culprit => "No single request broke this promise.".into(),
                Choice::Failed => format!("No request has failed {time}."),
                Choice::Slow | Choice::Typical => format!("No request has ended {time}."),
                Choice::Number(number) => format!("There is no request {number}."),
                Choice::Beside { is_later, has_failed, .. } => {
                    let (side, kind) = (
                        if is_later { "later" } else { "earlier" },
                        if has_failed { "failed " } else { "" },
                    );
                    match is_later || self.at - reach > Time::ZERO {
                        true => format!("This load has no {side} {kind}request {time}."),
                        false => format!("This load has no {side} {kind}request."),
                    }
                }
            });
        }
        Ok(())
    }

    /// The request, if a survey has it. Unless that is the last one, a longer one may be needed to tell.
    fn pick(&self, survey: &Survey, is_last: bool) -> Option<Request> {
        let (all, at) = (|| survey.requests.iter().copied(), self.at);
        let numbered = |number: u32| all().find(|it| it.number == number);
        // A survey begins at a checkpoint, which can be much earlier than its reach.
        let last_end = all().map(|it| it.end).filter(|it| *it <= at).max();
        let recent =
            || all().filter(move |it| last_end.is_none_or(|last| it.end >= last - REACH.0));
        // The first request of a survey may be younger than others that are still open.
        let is_complete = is_last || all().next().is_some_and(|it| it.end <= at);
        match self.choice {
            Choice::Number(number) => numbered(number),
            Choice::Slow => {
                recent().max_by_key(|it| it.end.min(at).since(it.start)).filter(|_| is_complete)
            }
            Choice::Failed => all().filter(|it| it.error.is_some()).max_by_key(|it| it.end),
            Choice::Typical => {
                let mut ended: Vec<Request> = recent().filter(|it| it.end <= at).collect();
                by_key(&mut ended, |it| it.end.since(it.start).0);
                ended.get(ended.len() / 2).copied()
            }
            Choice::Beside { other, is_later, has_failed } => {
                let mut alike =
                    all().filter(|it| it.node == other.node && (it.error.is_some() || !has_failed));
                if is_later {
                    alike.find(|it| it.number > other.number)
                } else {
                    alike.rfind(|it| it.number < other.number)
                }
            }
            Choice::Culprit => {
                let symptom = self.symptom.as_ref()?;
                let Witness { request, key, .. } = survey.witness;
                match symptom.subject {
                    Subject::Objective { .. } | Subject::Recovery { .. } => {
                        let of_load =
                            all().filter(|it| Some(self.system.block_of(it.node)) == symptom.load);
                        let missed = of_load.filter_map(|it| {
                            Some((symptom.missed(it.start, it.end, it.error)?, it))
                        });
                        let last = missed.max_by_key(|it| it.0);
                        last.filter(|it| it.0 == at || is_last || symptom.node.is_none())
                            .map(|it| it.1)
                    }
                    Subject::Projection { within, .. } => {
                        all().rfind(|it| Some(it.key) == key && it.start + within <= at)
                    }
                    _ => numbered(request.or(survey.violator)?),
                }
            }
        }
    }

    /// Goes on until there is a result.
    pub fn finish(mut self, sim: &dyn Sim) -> Result<Waterfall, String> {
        loop {
            if let Some(result) = self.advance(sim, 10_000) {
                return result;
            }
        }
    }
}

fn replay(sim: &dyn Sim, before: Time) -> Result<Replay, String> {
    sim.replay(before).ok_or_else(|| "The requests of this pattern cannot be followed.".into())
}

/// Whether an event can belong to a request.
fn is_about(event: &Event, number: u32) -> bool {
    match event {
        Event::Received { request, .. } | Event::Called { request, .. } => *request == Some(number),
        Event::Affected { request, .. } => *request == number,
        Event::Changed(change) => matches!(change, Change::Down | Change::Process(_)),
        _ => true,
    }
}

/// From when on nothing more is to be expected of a request.
fn quiet_from(trace: &Trace) -> Time {
    let count = |is: fn(&Effect) -> bool| trace.marks.iter().filter(|it| is(&it.effect)).count();
    let has_events = count(|it| matches!(it, Effect::Published { .. }))
        > count(|it| matches!(it, Effect::Committed { .. }));
    // An attempt that has timed out may still be on its way, or wait at a node that is paused.
    let is_unanswered = |call: &super::traces::SpanRef| {
        let mut attempts = call.attempts.iter().enumerate();
        attempts.any(|(nth, it)| it.error == Some(Reason::Timeout) && call.served(nth).is_none())
    };
    let last = trace.spans.iter().map(|it| it.end).chain(trace.marks.iter().map(|it| it.at)).max();
    match last.filter(|it| *it != Time::NEVER && !has_events) {
        Some(last) if trace.refs().any(|it| is_unanswered(&it)) => last + FOLLOWED.1 * 10,
        Some(last) => last + FOLLOWED.1,
        None => Time::NEVER,
    }
}
