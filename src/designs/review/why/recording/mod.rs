//! A traced run, and what can be looked up in it. Nothing here judges, and nothing changes.
//!
//! `replay` makes the [`Recording`]. A [`Run`] indexes it, and has the queries: here those about calls, faults and
//! windows of time, and beside this file those about `pools`, `processes`, `events` and `rows`.

mod events;
mod pools;
mod processes;
mod replay;
mod rows;
pub mod waits;

use kernel::ids::NodeId;
use kernel::order::by_key;
use kernel::time::{Duration, Time};
use language::input::Input;

use super::case::Case;
use super::evidence::{BlockId, Edge, Impairment, Window};
use super::faults::Fault;
use super::symptom::Symptom;
use super::system::System;
use super::traces::{Kind, Mark, SpanRef, Trace, Traces};
pub use events::Subscription;
pub use pools::Tenure;
pub use replay::{Recording, horizon};
pub use rows::{Fact, Write};

/// Rates are measured over at least this time, since fewer requests say little.
const SHORTEST: Duration = Duration::millis(500);
/// They are measured over this time if a state lasts that long, even beyond the violation.
const ENOUGH: Duration = Duration::secs(2);
/// They go back no further than this, so that they are those of the present state.
const LONGEST: Duration = Duration::secs(3);
/// The time before a fault that counts as usual.
const USUAL: Duration = Duration::secs(5);

/// An effect with its request.
#[derive(Clone, Copy)]
pub struct MarkRef<'a> {
    pub trace: &'a Trace,
    pub mark: &'a Mark,
}

/// A recording with an index.
pub struct Run<'a> {
    pub case: &'a Case,
    pub system: &'a System,
    pub traces: &'a Traces,
    pub symptom: &'a Symptom,
    /// Up to when it was traced, which is a little beyond the violation.
    pub horizon: Time,
    recording: &'a Recording,
    /// The spans of each node, in the order in which they began.
    by_node: Vec<Vec<SpanRef<'a>>>,
}

/// The median of some durations.
pub fn median(durations: impl Iterator<Item = Duration>) -> Option<Duration> {
    let mut all: Vec<Duration> = durations.collect();
    by_key(&mut all, |duration| duration.0);
    all.get(all.len() / 2).copied()
}

/// The item with the greatest sum of weights, with that sum. Of equal ones it is the least.
pub fn heaviest(weighted: impl Iterator<Item = (u32, u64)>) -> Option<(u32, u64)> {
    let mut all: Vec<(u32, u64)> = weighted.collect();
    by_key(&mut all, |(item, _)| (*item).into());
    let groups = all.chunk_by(|(one, _), (other, _)| one == other);
    let sums = groups.map(|group| (group[0].0, group.iter().map(|(_, weight)| weight).sum()));
    sums.rev().max_by_key(|(_, sum)| *sum)
}

impl<'a> MarkRef<'a> {
    /// The span in which it has happened.
    pub fn span(self) -> Option<SpanRef<'a>> {
        self.mark.span.map(|index| self.trace.at(index))
    }

    pub fn request(self) -> u32 {
        self.trace.request.unwrap_or(0)
    }

    /// The effects of a request.
    pub fn all(trace: &'a Trace) -> impl DoubleEndedIterator<Item = MarkRef<'a>> {
        trace.marks.iter().map(move |mark| MarkRef { trace, mark })
    }
}

impl<'a> Run<'a> {
    pub fn new(case: &'a Case, recording: &'a Recording) -> Run<'a> {
        let Recording { traces, symptom, horizon, .. } = recording;
        let mut by_node = vec![Vec::new(); case.system.names.0.len()];
        for span in traces.all().flat_map(Trace::refs) {
            by_node[span.node.index()].push(span);
        }
        by_node.iter_mut().for_each(|spans| by_key(spans, |span| span.start.0));
        Run { case, system: &case.system, traces, symptom, horizon: *horizon, recording, by_node }
    }

    pub fn block_of(&self, span: SpanRef) -> BlockId {
        self.system.block_of(span.node)
    }

    /// The spans of a node, in the order in which they began.
    pub fn at_node(&self, node: NodeId) -> impl DoubleEndedIterator<Item = SpanRef<'a>> {
        self.by_node[node.index()].iter().copied()
    }

    /// The requests, statements and events that the nodes of a block have taken, without health checks.
    pub fn served(&self, block: BlockId) -> impl Iterator<Item = SpanRef<'a>> {
        let spans = self.system.nodes(block).flat_map(|node| self.at_node(node));
        spans.filter(|span| span.callee().is_none() && span.trace.request.is_some())
    }

    /// The calls along an edge, without health checks.
    pub fn calls(&self, edge: Edge) -> impl Iterator<Item = SpanRef<'a>> {
        let spans = self.system.nodes(edge.from).flat_map(|node| self.at_node(node));
        spans.filter(move |span| {
            span.callee().map(usize::from) == Some(edge.to) && span.trace.request.is_some()
        })
    }

    /// The edge of a call. Other spans stay within their block.
    pub fn edge_of(&self, call: SpanRef) -> Edge {
        let from = self.block_of(call);
        Edge { from, to: call.callee().map_or(from, |role| self.system.block_of_role(role)) }
    }

    /// The edge by which a span was called.
    pub fn edge_to(&self, span: SpanRef) -> Edge {
        let to = self.block_of(span);
        Edge { from: span.parent().map_or(to, |call| self.block_of(call)), to }
    }

    /// The broker whose event a span processes, if it does.
    pub fn broker_of(&self, span: SpanRef) -> Option<BlockId> {
        let Kind::Consumption(role) = span.kind else { return None };
        Some(self.system.block_of_role(role))
    }

    /// The load that has sent a request.
    pub fn load_of(&self, trace: &Trace) -> Option<BlockId> {
        let block = self.block_of(trace.root()?);
        self.system.load(block).map(|_| block)
    }

    /// The time of the first fault that the violation needs, or else the start of the run.
    pub fn calm(&self) -> Time {
        self.case.causes.first().map_or(Time::ZERO, |fault| fault.at)
    }

    /// Whether the violation needs any fault.
    pub fn has_causes(&self) -> bool {
        !self.case.causes.is_empty()
    }

    /// Whether no request is forgotten.
    pub fn is_complete(&self) -> bool {
        self.recording.complete_from == Time::ZERO
    }

    /// The time from the first cause to a moment, as far as all its requests are known.
    pub fn since_calm(&self, to: Time) -> Window {
        let calm = if self.calm() < to { self.calm() } else { to - LONGEST };
        Window::new(calm.max(self.recording.complete_from), to)
    }

    /// The first of the scenario's faults that is in force at a node during a window, and is of some kind.
    fn fault(
        &self,
        node: NodeId,
        window: Window,
        is: &dyn Fn(&Fault) -> bool,
    ) -> Option<&'a Fault> {
        let mut faults = self.case.faults.iter();
        faults.find(|fault| fault.overlaps(window) && is(fault) && fault.nodes.contains(&node))
    }

    /// Since when a fault impairs a node in some way, if it does during a window.
    pub fn impaired(&self, node: NodeId, window: Window, how: Impairment) -> Option<Time> {
        self.fault(node, window, &|fault| fault.impairment() == Some(how)).map(|fault| fault.at)
    }

    /// Whether an input of some kind is in force at a node during a window.
    pub fn is_told(&self, node: NodeId, window: Window, is: fn(&Input) -> bool) -> bool {
        self.fault(node, window, &|fault| fault.input.as_ref().is_some_and(is)).is_some()
    }

    /// Whether the network can lose or hold messages during a window.
    pub fn is_lossy(&self, window: Window) -> bool {
        let disturbs = |fault: &Fault| {
            fault.overlaps(window) && fault.impairment() == Some(Impairment::Unreached)
        };
        self.case.scenario.setup.network.loss.0 > 0 || self.case.faults.iter().any(disturbs)
    }

    /// From when on the past of a moment shows its present state, which has held since a time.
    pub fn recent(&self, at: Time, since: Time) -> Time {
        let actions = self.case.scenario.setup.actions.iter().map(|timed| timed.at);
        let settled = actions.filter(|action| *action + SHORTEST <= at).max().unwrap_or(Time::ZERO);
        since.max(at - LONGEST).max(settled).max(self.recording.complete_from).min(at)
    }

    /// The window in which to measure the rates of a state that holds at a moment, and during a stretch around it.
    pub fn around(&self, at: Time, stretch: Window) -> Window {
        let from = self.recent(at, stretch.from);
        let mut actions = self.case.scenario.setup.actions.iter().map(|timed| timed.at);
        let next_action = actions.find(|action| *action > at).unwrap_or(Time::NEVER);
        let to = (from + ENOUGH).min(stretch.to).min(next_action).min(self.horizon).max(at);
        Window::new(from.min(to - SHORTEST).max(self.recording.complete_from), to)
    }

    /// The time before the first cause, or without one before a moment, if that is long enough to show what is usual.
    pub fn usual(&self, before: Time) -> Option<Window> {
        let to = if self.has_causes() { self.calm() } else { before };
        let Recording { complete_from, baseline, .. } = *self.recording;
        let complete = Window::new((to - USUAL).max(complete_from), to - Duration(1));
        let mut known = [complete].into_iter().chain(baseline);
        known.find(|window| window.length() + Duration(1) >= SHORTEST)
    }

    /// The first of some spans to end since the first cause.
    pub fn first_to_end(&self, spans: impl Iterator<Item = SpanRef<'a>>) -> Option<SpanRef<'a>> {
        spans.filter(|span| span.end >= self.calm()).min_by_key(|span| span.end)
    }
}
