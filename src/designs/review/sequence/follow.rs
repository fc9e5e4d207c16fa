//! Chooses requests and collects their spans, in portions and without changing the run.
//!
//! It first *looks*: it admits the requests that begin, and forgets those that have ended and tell nothing. Then it
//! *follows* the best ones until nothing more is to be expected of them.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::Arc;

use kernel::action::Action;
use kernel::ids::NodeId;
use kernel::lists::distinct_by;
use kernel::time::{Duration, Time};
use language::input::Input;
use observer::Story;
use observer::story::Affected;
use pattern::labels::Labels;
use pattern::statistics::Victim;
use pattern::telemetry::{Change, Effect, Event, Operation, Reason, Source};
use run::Sim;
use run::faults::{episodes, injected};
use run::replay::Replay;
use scenario::Scenario;

use crate::why::System;
use crate::why::traces::{Kind, Mark, SpanRef, Trace, Traces};
use crate::why::waterfall::{Waterfall, waits};

/// How often it weighs the requests while it looks.
const SLICE: Duration = Duration::millis(250);
/// How long a request is followed at most, and how long after its last span.
const FOLLOWED: (Duration, Duration) = (Duration::secs(60), Duration::millis(500));
/// A request that is in flight at a fault began at most about this much earlier, and one that meets it this much later.
const AROUND_FAULT: Duration = Duration::secs(2);
/// The simplest of this many affected requests is shown.
const CANDIDATES: usize = 12;
/// Healthy requests are chosen among so many of each load, from this much time.
const SAMPLE: (usize, Duration) = (100, Duration::secs(10));
/// The records for that sample, and for following the chosen requests.
const BUDGETS: (u32, u32) = (200_000, 1_000_000);
/// The latest faults that are named. A search can make thousands.
const FAULTS_MAX: usize = 32;

pub struct Follower {
    found: Followed,
    replay: Replay,
    /// One from the start, for requests that are older than the first one.
    fallback: Option<Replay>,
    admitted: BTreeSet<u32>,
    is_looking: bool,
    looks_until: Time,
    /// What happens to a request up to here can be a part of its story, however quiet it has been.
    cursor: Time,
    limit: Time,
    budget: u32,
}

/// The requests that were followed.
pub struct Followed {
    pub(super) system: System,
    pub(super) labels: Arc<Labels>,
    pub(super) faults: Vec<NamedFault>,
    pub(super) traces: Traces,
    /// `None` for healthy requests.
    pub(super) affected: Option<Affected>,
    /// How far the run was replayed.
    pub until: Time,
}

/// A fault of nodes or links. That of a step shows in the step itself.
pub(super) struct NamedFault {
    pub from: Time,
    pub until: Time,
    pub nodes: Vec<NodeId>,
    pub name: String,
}

impl Follower {
    /// Looks for a healthy request of each kind, up to `limit`. `None` unless the run is that of a design.
    pub fn healthy(scenario: &Scenario, sim: &dyn Sim, limit: Time) -> Option<Follower> {
        let mut follower = Follower::new(scenario, sim, None, Time::ZERO, limit)?;
        let last_start = follower.found.system.model.single_requests().max().unwrap_or_default();
        (follower.looks_until, follower.cursor) = ((last_start + SAMPLE.1).min(limit), Time::ZERO);
        follower.budget = BUDGETS.0;
        Some(follower)
    }

    /// Looks for the simplest request that a story is about, if it is about any.
    pub fn affected(
        scenario: &Scenario,
        sim: &dyn Sim,
        story: &Story,
        limit: Time,
    ) -> Option<Follower> {
        let [first, last] = [story.faults().first(), story.faults().last()]
            .map(|fault| fault.map_or(Time::ZERO, injected::Fault::from));
        let mut follower = Follower::new(scenario, sim, Some(story.affected()?), first, limit)?;
        // A fault that was just injected has met no request yet.
        if follower.found.affected == Some(Affected::Troubled) {
            follower.looks_until = sim.now().max(last + AROUND_FAULT).min(limit);
        }
        Some(follower)
    }

    /// The calls of a request that was sent before the cursor.
    pub fn waterfall(scenario: &Scenario, sim: &dyn Sim, number: u32) -> Result<Waterfall, String> {
        let missing = || format!("There is no request {number}.");
        let mut follower =
            Follower::new(scenario, sim, None, Time::ZERO, Time::NEVER).ok_or_else(missing)?;
        (follower.admitted, follower.is_looking) = ([number].into(), false);
        follower.cursor = Time::ZERO;
        let Followed { system, traces, until, .. } = follower.finish();
        Ok(Waterfall::of(&system, traces.of(number).ok_or_else(missing)?, until))
    }

    /// `since` is the time of the first fault that matters.
    pub(super) fn new(
        scenario: &Scenario,
        sim: &dyn Sim,
        affected: Option<Affected>,
        since: Time,
        limit: Time,
    ) -> Option<Follower> {
        let admitted = match &affected {
            Some(Affected::Victims(victims)) => {
                victims.iter().flat_map(|one| [Some(one.request), one.rival]).flatten().collect()
            }
            _ => BTreeSet::new(),
        };
        let found = Followed {
            system: System::of(scenario, sim.roles()).ok()?,
            labels: Arc::clone(sim.labels()),
            faults: named_faults(scenario, sim, limit),
            traces: Traces::default(),
            affected,
            until: Time::ZERO,
        };
        let since = if let Some(Affected::Failed(later)) = found.affected {
            since.max(later)
        } else {
            since
        };
        let replay = sim.replay(since - AROUND_FAULT)?;
        Some(Follower {
            found: Followed { until: replay.now(), ..found },
            fallback: sim.replay(Time::ZERO).filter(|first| first.now() < replay.now()),
            replay,
            is_looking: admitted.is_empty(),
            admitted,
            looks_until: sim.now(),
            cursor: sim.now(),
            limit,
            budget: BUDGETS.1,
        })
    }

    /// Goes on by about so many records. Returns whether it has finished.
    pub fn advance(&mut self, records: u32) -> bool {
        let goal = self.goal();
        let Follower { found, replay, admitted, is_looking, .. } = self;
        let loads = found.system.model.loads.len() as u32;
        let has_arrived = replay.advance(goal, records, &mut |at, node, event| {
            if let Event::Received { request: Some(request), source: Source::Load, .. } = event
                && *is_looking
                && (found.affected.is_some() || request / loads < SAMPLE.0 as u32)
            {
                admitted.insert(request);
            }
            if is_about(&event, admitted) {
                found.traces.add(at, node, event);
            }
        });

        // Finding a request that is known to be there may take the whole run.
        let has_any = found.requests().next().is_some();
        if !has_arrived && has_any && (!*is_looking || found.affected.is_none()) {
            self.budget = self.budget.saturating_sub(records);
        }
        if has_arrived || self.budget == 0 {
            found.until = if has_arrived { goal } else { replay.now() };
            if self.is_looking {
                self.weigh();
                return false;
            }
            if let Some(first) =
                self.fallback.take().filter(|_| !has_any || self.found.lacks_rival())
            {
                (self.replay, self.found.traces) = (first, Traces::default());
                return false;
            }
            return self.budget == 0 || self.goal() <= goal;
        }
        false
    }

    pub fn finish(mut self) -> Followed {
        while !self.advance(4_096) {}
        self.found
    }

    /// What it has found, once it has finished.
    pub fn found(&self) -> &Followed {
        &self.found
    }

    fn goal(&self) -> Time {
        let found = &self.found;
        if self.is_looking {
            return (found.until + SLICE).min(self.looks_until);
        }
        let end = |root: SpanRef| {
            found.quiet_from(root.trace).max(self.cursor).min(root.start + FOLLOWED.0)
        };
        found.requests().map(end).max().unwrap_or(self.looks_until).min(self.limit)
    }

    /// Forgets the requests that tell nothing, and ends the search if it has enough.
    fn weigh(&mut self) {
        let found = &self.found;
        let has_enough = match found.affected {
            Some(_) => found.requests().filter(|root| found.is_meant(*root)).count() >= CANDIDATES,
            None => {
                self.admitted.len() >= SAMPLE.0 * found.system.model.loads.len()
                    && found.requests().all(|root| found.quiet_from(root.trace) <= found.until)
            }
        };
        self.is_looking = !has_enough && found.until < self.looks_until && self.budget > 0;
        if self.is_looking && found.affected.is_none() {
            return;
        }

        let is_open =
            |root: &SpanRef| self.is_looking && found.quiet_from(root.trace) > found.until;
        let kept = found.best().into_iter().chain(found.requests().filter(is_open));
        self.admitted = kept.map(SpanRef::request).collect();
        self.found
            .traces
            .retain(&|trace| trace.request.is_some_and(|n| self.admitted.contains(&n)));
        (self.budget, self.fallback) = (BUDGETS.1, None);
    }
}

impl Followed {
    /// The first span of each request whose beginning is known.
    fn requests(&self) -> impl Iterator<Item = SpanRef<'_>> {
        let is_load = |root: &SpanRef| self.system.load(self.system.block_of(root.node)).is_some();
        self.traces.all().filter_map(Trace::root).filter(is_load)
    }

    /// The affected requests, the one to show first; or else the healthy one of each kind with the most steps.
    pub(super) fn best(&self) -> Vec<SpanRef<'_>> {
        let mut all = Vec::from_iter(self.requests());
        if self.affected.is_some() {
            let is_troubled =
                |root: &SpanRef| has_errors(root.trace) || self.meets_fault(root.trace);
            let is_victim_known = matches!(self.affected, Some(Affected::Victims(_)));
            all.retain(|root| self.is_meant(*root) || !is_victim_known && is_troubled(root));
            all.sort_by_cached_key(|root| {
                let trace = root.trace;
                let size: usize = trace.spans.iter().map(|span| 1 + span.attempts.len()).sum();
                let telling = [self.is_meant(*root), is_struck(trace), self.meets_fault(trace)];
                // The first slow requests hold the workers, and the later ones show the queue behind them.
                let is_slow = matches!(self.affected, Some(Affected::Slow(_)));
                let has_waited = is_slow && trace.refs().any(|span| self.has_waited(span));
                // Likewise, an event that its consumer fails on shows why those behind it are never delivered.
                let is_behind = self.undelivered(trace).is_some();
                let is_declined = root.error.is_some_and(Reason::is_final);
                (
                    Reverse(telling),
                    !has_waited,
                    is_behind,
                    !has_errors(trace),
                    is_declined,
                    size,
                    root.start,
                )
            });
            all.truncate(CANDIDATES);
            return all;
        }

        all.sort_by_cached_key(|root| {
            let is_open = self.quiet_from(root.trace) > self.until;
            let is_harmed = has_errors(root.trace) || root.error.is_some();
            (
                is_harmed,
                self.meets_fault(root.trace),
                Reverse(root.trace.spans.len()),
                is_open,
                root.start,
            )
        });
        let mut firsts = distinct_by(all, |first, root| kind(*first) == kind(*root));
        firsts.sort_by_key(|root| (root.node, Reverse(root.trace.spans.len())));
        firsts
    }

    /// Whether a request has suffered the harm that is looked for.
    fn is_meant(&self, root: SpanRef) -> bool {
        match &self.affected {
            Some(Affected::Victims(_)) => self.victim(root).is_some(),
            Some(Affected::Failed(since)) => {
                root.start >= *since && root.error.is_some_and(|reason| !reason.is_final())
            }
            Some(Affected::Slow(limit)) => root.length(self.until) > *limit,
            Some(Affected::Troubled) => has_errors(root.trace) || self.has_stuck_event(root.trace),
            None => false,
        }
    }

    pub(super) fn victim(&self, root: SpanRef) -> Option<Victim> {
        let Some(Affected::Victims(victims)) = &self.affected else { return None };
        victims.iter().copied().find(|victim| victim.request == root.request())
    }

    fn lacks_rival(&self) -> bool {
        let mut rivals = self.requests().filter_map(|root| self.victim(root)?.rival);
        rivals.any(|rival| self.traces.of(rival).is_none())
    }

    /// Whether it has called a node while that had a fault.
    fn meets_fault(&self, trace: &Trace) -> bool {
        let mut attempts = trace.spans.iter().flat_map(|span| &span.attempts);
        attempts.any(|attempt| {
            let mut faults = self.faults.iter();
            faults.any(|fault| {
                attempt.start < fault.until
                    && fault.from <= attempt.end
                    && attempt.to.is_some_and(|node| fault.nodes.contains(&node))
            })
        })
    }

    fn has_waited(&self, span: SpanRef) -> bool {
        waits(&self.system, span, self.until).any(|(_, from, to)| to.since(from) >= SLICE)
    }

    /// An event that has waited long, and that no consumer has begun with.
    pub(super) fn undelivered<'a>(&self, trace: &'a Trace) -> Option<&'a Mark> {
        let is_delivered = |mark: &Mark| {
            let kind = Kind::Consumption(self.system.block_of(mark.node) as u8);
            trace.refs().any(|span| span.kind == kind && span.start >= mark.at)
        };
        let mut published =
            trace.marks.iter().filter(|mark| matches!(mark.effect, Effect::Published { .. }));
        let waiting =
            published.find(|mark| !is_delivered(mark) && self.until.since(mark.at) >= SLICE * 4);
        waiting.filter(|_| self.system.has_open_events(trace, Time::NEVER))
    }

    fn has_stuck_event(&self, trace: &Trace) -> bool {
        let mut waited =
            trace.marks.iter().filter(|mark| matches!(mark.effect, Effect::Published { .. }));
        let end = trace.marks.iter().rfind(|mark| matches!(mark.effect, Effect::Committed { .. }));
        let end = end.filter(|_| !self.system.has_open_events(trace, Time::NEVER));
        waited.next().is_some_and(|first| {
            let is_consumed = end.is_some() || self.system.has_open_events(trace, Time::NEVER);
            is_consumed && end.map_or(self.until, |mark| mark.at).since(first.at) > AROUND_FAULT
        })
    }

    /// From when on nothing more is to be expected of a request.
    fn quiet_from(&self, trace: &Trace) -> Time {
        // An attempt that has timed out may still be on its way, or wait at a node that is paused.
        let is_unanswered = |call: SpanRef| {
            let mut attempts = call.attempts.iter().enumerate();
            attempts
                .any(|(nth, own)| own.error == Some(Reason::Timeout) && call.served(nth).is_none())
        };
        let ends = trace.spans.iter().map(|span| span.end);
        match ends.chain(trace.marks.iter().map(|mark| mark.at)).max() {
            None | Some(Time::NEVER) => Time::NEVER,
            _ if self.system.has_open_events(trace, Time::NEVER) => Time::NEVER,
            Some(last) if trace.refs().any(is_unanswered) => last + FOLLOWED.1 * 10,
            Some(last) => last + FOLLOWED.1,
        }
    }

    /// Whether more may happen to the request that is shown first.
    pub fn is_cut_short(&self) -> bool {
        let first = self.best().into_iter().next();
        first.is_none_or(|root| self.quiet_from(root.trace) > self.until)
    }
}

/// The load of a request, and its first call.
pub(super) fn kind(root: SpanRef<'_>) -> (NodeId, Option<&Operation>) {
    (
        root.node,
        root.children().find(|span| span.callee().is_some()).map(|call| &call.get().operation),
    )
}

pub(super) fn is_struck(trace: &Trace) -> bool {
    trace.marks.iter().any(|mark| mark.effect == Effect::Struck)
}

/// Whether anything has failed that the design does not mean as a response.
pub(super) fn has_errors(trace: &Trace) -> bool {
    let attempts = trace.spans.iter().flat_map(|span| &span.attempts).map(|attempt| attempt.error);
    let mut errors = trace.spans.iter().map(|span| span.error).chain(attempts).flatten();
    is_struck(trace) || errors.any(|reason| !reason.is_final())
}

/// Whether an event can belong to one of some requests.
fn is_about(event: &Event, requests: &BTreeSet<u32>) -> bool {
    match event {
        Event::Received { request, .. } | Event::Called { request, .. } => {
            request.is_some_and(|request| requests.contains(&request))
        }
        Event::Affected { request, .. } => requests.contains(request),
        Event::Changed(change) => !matches!(change, Change::Health { .. }),
        _ => true,
    }
}

fn named_faults(scenario: &Scenario, sim: &dyn Sim, limit: Time) -> Vec<NamedFault> {
    let actions = sim.actions();
    let all = episodes(actions, &sim.fault_model(), Time::NEVER);
    let mut faults = injected::of_episodes(&all, actions, &sim.labels().sides);
    faults.retain(|fault| {
        let input = match &actions[fault.episodes[0].action].action {
            Action::Input(_, text) => language::input_of(scenario.pattern, text),
            _ => None,
        };
        fault.from() <= limit && !matches!(input, Some(Input::Step(_)))
    });
    let named = |fault: &injected::Fault| NamedFault {
        from: fault.from(),
        until: fault.until.unwrap_or(Time::NEVER),
        nodes: fault.struck(sim),
        name: injected::name(sim, fault),
    };
    faults[faults.len().saturating_sub(FAULTS_MAX)..].iter().map(named).collect()
}
