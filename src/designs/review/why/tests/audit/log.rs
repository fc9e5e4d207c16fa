//! A second, flat account of a run: from the raw events of a replay, and from the nodes' own counters.

use std::cell::RefCell;
use std::collections::BTreeMap;

use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::statistics::{NodeStatus, Phase};
use pattern::telemetry::{
    Activity, Change, DataFlow, Effect, Event, Operation, OperationKind, Pool, Reason, Source,
};
use run::Sim;
use scenario::Scenario;

use crate::trial;
use crate::why::evidence::{Edge, Window};

/// A call, or what a node has received.
pub struct Entry {
    pub node: NodeId,
    pub block: usize,
    pub request: Option<u32>,
    pub operation: Operation,
    /// A call has neither.
    pub source: Option<Source>,
    pub key: Option<u32>,
    /// The entry that waits for a call, or the call that an entry serves.
    pub parent: Option<usize>,
    pub start: Time,
    pub end: Time,
    pub error: Option<Reason>,
    pub is_miss: bool,
    pub stints: Vec<Stint>,
    pub took: Vec<(Time, Pool)>,
    pub sends: Vec<Send>,
}

pub struct Stint {
    pub activity: Activity,
    pub from: Time,
    pub to: Time,
}

pub struct Send {
    pub number: u16,
    pub to: NodeId,
    pub is_hedged: bool,
    pub at: Time,
    pub end: Time,
    pub error: Option<Reason>,
}

/// Something that has happened at a node.
pub struct Seen<T> {
    pub at: Time,
    pub node: NodeId,
    pub block: usize,
    pub what: T,
}

pub struct Log<'a> {
    scenario: &'a Scenario,
    pub entries: Vec<Entry>,
    pub effects: Vec<Seen<(u32, Effect)>>,
    pub changes: Vec<Seen<Change>>,
    /// With the entry of each that is about a span.
    pub flows: Vec<Seen<(DataFlow, Option<usize>)>>,
    pub roles: Vec<u8>,
    /// A run without a tracer.
    sim: RefCell<Box<dyn Sim>>,
}

impl Entry {
    pub fn is_call(&self) -> bool {
        self.source.is_none()
    }

    pub fn is_open(&self, at: Time) -> bool {
        self.start <= at && at < self.end
    }

    pub fn is(&self, kind: OperationKind) -> bool {
        self.operation.kind() == kind
    }

    /// Whether it is a call of this block.
    pub fn calls(&self, block: usize) -> bool {
        self.is_call() && usize::from(self.operation.block()) == block
    }

    pub fn fails(&self, at: Time, reason: Reason) -> bool {
        (self.end, self.error) == (at, Some(reason))
    }

    pub fn has_died(&self) -> bool {
        matches!(self.error, Some(Reason::Crashed | Reason::Reset))
    }

    /// Whether it gets a lease at a time.
    pub fn acquires(&self, at: Time) -> bool {
        self.is(OperationKind::Acquire) && (self.end, self.error) == (at, None)
    }

    /// When it first got a member of a pool.
    pub fn got(&self, pool: Pool) -> Option<Time> {
        self.took.iter().find(|(_, of)| *of == pool).map(|(at, _)| *at)
    }

    /// For how many microseconds of a window it is open.
    pub fn overlap(&self, window: Window) -> u64 {
        self.end.min(window.to).since(self.start.max(window.from)).0
    }

    /// The time between two moments that goes to some activities.
    pub fn time(&self, from: Time, to: Time, is: &dyn Fn(Activity) -> bool) -> Duration {
        let such = self.stints.iter().filter(|stint| is(stint.activity));
        Duration(such.map(|stint| stint.to.min(to).since(stint.from.max(from)).0).sum())
    }

    fn enter(&mut self, activity: Activity, at: Time) {
        self.stints.last_mut().into_iter().for_each(|last| last.to = at);
        self.stints.push(Stint { activity, from: at, to: Time::NEVER });
    }

    fn settle(&mut self, at: Time, error: Option<Reason>) {
        for send in self.sends.iter_mut().filter(|send| send.end == Time::NEVER) {
            (send.end, send.error) = (at, error);
        }
    }

    fn close(&mut self, at: Time, error: Option<Reason>) {
        (self.end, self.error) = (at, error);
        self.stints.last_mut().into_iter().for_each(|last| last.to = at);
        self.settle(at, error);
    }
}

impl<'a> Log<'a> {
    pub fn of(scenario: &'a Scenario, until: Time) -> Log<'a> {
        let sim = trial::start(scenario, scenario.setup.seed).unwrap();
        let mut replay = sim.replay(Time::ZERO).unwrap();
        let (entries, effects, changes, flows) = Default::default();
        let roles = sim.roles().to_vec();
        let mut log =
            Log { scenario, entries, effects, changes, flows, roles, sim: RefCell::new(sim) };

        let mut numbers = BTreeMap::new();
        replay.advance(until, u32::MAX, &mut |at, node, event| {
            log.add(&mut numbers, at, node, event)
        });
        log
    }

    fn add(
        &mut self,
        numbers: &mut BTreeMap<(NodeId, u32), usize>,
        at: Time,
        node: NodeId,
        event: Event,
    ) {
        let (block, next) = (self.block(node), self.entries.len());
        let index = |span: u32| numbers.get(&(node, span)).copied();
        let begin = |request, operation, source, key, parent| {
            let (stints, took, sends, error, is_miss) = Default::default();
            let (start, end) = (at, Time::NEVER);
            Entry {
                node,
                block,
                request,
                operation,
                source,
                key,
                parent,
                start,
                end,
                error,
                is_miss,
                stints,
                took,
                sends,
            }
        };

        match event {
            Event::Received { span, request, key, operation, source } => {
                let parent = match source {
                    Source::Call { node, span, .. } => numbers.get(&(node, span)).copied(),
                    _ => None,
                };
                self.entries.push(begin(request, operation, Some(source), Some(key), parent));
                numbers.insert((node, span), next);
            }
            Event::Called { span, request, parent, operation } => {
                let parent = parent.and_then(index);
                let waiter = parent
                    .map(|parent| &mut self.entries[parent])
                    .filter(|waiter| waiter.end == Time::NEVER);
                waiter.into_iter().for_each(|waiter| waiter.enter(Activity::Calling, at));
                self.entries.push(begin(request, operation, None, None, parent));
                numbers.insert((node, span), next);
            }
            Event::Affected { request, effect, .. } => {
                self.effects.push(Seen { at, node, block, what: (request, effect) })
            }
            Event::Data(flow) => {
                let entry = match flow {
                    DataFlow::Loaded { span, .. } | DataFlow::Branched { span, .. } => index(span),
                    DataFlow::Stored { .. } => None,
                };
                self.flows.push(Seen { at, node, block, what: (flow, entry) });
            }
            Event::Changed(change) => {
                let error = match change {
                    Change::Down => Some(Reason::Crashed),
                    Change::Process(Phase::Stopped | Phase::Starting | Phase::Crashed) => {
                        Some(Reason::Reset)
                    }
                    _ => None,
                };
                if error.is_some() {
                    let is_open =
                        |entry: &&mut Entry| entry.node == node && entry.end == Time::NEVER;
                    self.entries
                        .iter_mut()
                        .filter(is_open)
                        .for_each(|entry| entry.close(at, error));
                }
                self.changes.push(Seen { at, node, block, what: change });
            }
            Event::Violated { .. } | Event::Damaged { .. } => {}
            Event::Sent { span, .. }
            | Event::Settled { span, .. }
            | Event::Entered { span, .. }
            | Event::Took { span, .. }
            | Event::Ended { span, .. } => {
                if let Some(index) = index(span)
                    && self.entries[index].end == Time::NEVER
                {
                    update(&mut self.entries[index], at, &event);
                }
            }
        }
    }

    pub fn block(&self, node: NodeId) -> usize {
        self.roles[node.index()].into()
    }

    pub fn nodes(&self, block: usize) -> impl Iterator<Item = NodeId> {
        (0..self.roles.len() as u16).map(NodeId).filter(move |node| self.block(*node) == block)
    }

    /// The calls of requests along an edge.
    pub fn calls(&self, edge: Edge) -> impl Iterator<Item = &Entry> {
        self.all_calls(edge).filter(|call| call.request.is_some())
    }

    /// The same with health checks.
    pub fn all_calls(&self, edge: Edge) -> impl Iterator<Item = &Entry> {
        self.entries.iter().filter(move |call| call.block == edge.from && call.calls(edge.to))
    }

    /// The calls of one request along an edge.
    pub fn calls_along(&self, edge: Edge, request: u32) -> impl Iterator<Item = &Entry> {
        self.all_calls(edge).filter(move |call| call.request == Some(request))
    }

    /// What is sent along an edge, also for health checks.
    pub fn sends(&self, edge: Edge) -> impl Iterator<Item = &Send> {
        self.all_calls(edge).flat_map(|call| &call.sends)
    }

    /// What a block has received for requests.
    pub fn served(&self, block: usize) -> impl Iterator<Item = &Entry> {
        self.entries.iter().filter(move |entry| {
            !entry.is_call() && entry.block == block && entry.request.is_some()
        })
    }

    /// What a node has received, also for health checks.
    pub fn at(&self, node: NodeId) -> impl Iterator<Item = &Entry> {
        self.entries.iter().filter(move |entry| !entry.is_call() && entry.node == node)
    }

    /// The entries of a request. Evidence gives health checks the number 0.
    pub fn of_request(&self, request: u32) -> impl Iterator<Item = &Entry> {
        self.entries.iter().filter(move |entry| entry.request.unwrap_or(0) == request)
    }

    /// Those that are calls.
    pub fn calls_of(&self, request: u32) -> impl Iterator<Item = &Entry> {
        self.of_request(request).filter(|entry| entry.is_call())
    }

    /// The entries of a request at one block.
    pub fn of_request_at(&self, request: u32, block: usize) -> impl Iterator<Item = &Entry> {
        self.of_request(request).filter(move |entry| entry.block == block)
    }

    pub fn parent(&self, entry: &Entry) -> Option<&Entry> {
        entry.parent.map(|index| &self.entries[index])
    }

    pub fn children<'s>(&'s self, entry: &'s Entry) -> impl Iterator<Item = &'s Entry> {
        self.entries.iter().filter(move |child| {
            self.parent(child).is_some_and(|parent| std::ptr::eq(parent, entry))
        })
    }

    /// The children of an entry's parent.
    pub fn siblings<'s>(&'s self, entry: &Entry) -> impl Iterator<Item = &'s Entry> {
        self.parent(entry).into_iter().flat_map(|parent| self.children(parent))
    }

    /// The effects of a request, each with its time and its node.
    pub fn effects_of(&self, request: u32) -> impl Iterator<Item = (Time, NodeId, &Effect)> {
        let own = self.effects.iter().filter(move |seen| seen.what.0 == request);
        own.map(|seen| (seen.at, seen.node, &seen.what.1))
    }

    pub fn changes_at(&self, node: NodeId, at: Time, change: Change) -> bool {
        self.changes.iter().any(|seen| (seen.node, seen.at, seen.what) == (node, at, change))
    }

    /// The same for any node of a block.
    pub fn changes_in(&self, block: usize, at: Time, change: Change) -> bool {
        self.nodes(block).any(|node| self.changes_at(node, at, change))
    }

    /// The changes by which a node becomes the primary or the leader.
    pub fn takeovers(&self) -> impl Iterator<Item = &Seen<Change>> {
        self.changes
            .iter()
            .filter(|seen| matches!(seen.what, Change::Promoted | Change::Leads { .. }))
    }

    /// Whether the machine of a node is down after all that happens at a time.
    pub fn is_down(&self, node: NodeId, at: Time) -> bool {
        let own = self.changes.iter().filter(|seen| seen.node == node && seen.at <= at);
        let last =
            own.map(|seen| seen.what).rfind(|what| matches!(what, Change::Down | Change::Up));
        last == Some(Change::Down)
    }

    /// What the counters say of a node at a time: of its own work, or of its calls of a block.
    pub fn status(&self, node: NodeId, callee: Option<usize>, at: Time) -> NodeStatus {
        let mut sim = self.sim.borrow_mut();
        if sim.now() > at {
            *sim = trial::start(self.scenario, self.scenario.setup.seed).unwrap();
        }
        sim.seek(at).unwrap();

        let (architecture, block) = (self.scenario.architecture().unwrap(), self.block(node));
        let edge = callee.map(|to| architecture.edge_between(block, to).unwrap());
        let part = edge.map_or(block, |edge| architecture.part_of_edge(edge));
        sim.statistics()[part].nodes[usize::from(node.0 - architecture.blocks[block].nodes.start)]
            .clone()
    }

    pub fn is_serving(&self, node: NodeId, at: Time) -> bool {
        self.status(node, None, at).phase == Phase::Ready
    }
}

fn update(entry: &mut Entry, at: Time, event: &Event) {
    match *event {
        Event::Sent { attempt: number, to, is_hedged, .. } => {
            if !is_hedged {
                entry.settle(at, Some(Reason::Redirected));
            }
            entry.sends.push(Send { number, to, is_hedged, at, end: Time::NEVER, error: None });
            entry.enter(Activity::Calling, at);
        }
        Event::Settled { error, .. } => entry.settle(at, error),
        Event::Entered { activity, .. } => entry.enter(activity, at),
        Event::Took { pool, .. } => entry.took.push((at, pool)),
        Event::Ended { error, is_miss, .. } => {
            entry.close(at, error);
            entry.is_miss = is_miss;
        }
        _ => {}
    }
}
