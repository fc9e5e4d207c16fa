//! The service demand of a request: for how long it holds each resource, from the spans of some thousand requests.
//!
//! By the utilisation law, a resource with `c` slots that each request holds for `D` is saturated at `c / D` requests a
//! second, its *ceiling*. A node, row or partition that gets more than its share has a ceiling of its own.

use std::collections::BTreeMap;

use kernel::ids::{NodeId, Seed};
use kernel::order::by_key;
use kernel::time::{Duration, Time};
use language::model::{BlockId, Kind, Model, Query, Store, WriteLock};
use language::quantity::Rate;
use pattern::telemetry::{Activity, Effect, Event, Operation, OperationKind, Pool, Source};
use scenario::limits;
use serde::{Deserialize, Serialize};

use super::load::{Workload, scale};
use super::order::{WarmRun, awaited, schedule, stops};
use super::resource::{Place, ResourceId, ResourceKind};

/// How long the traced requests may take to end.
const LAST_SPANS: Duration = Duration::secs(120);
/// Rows that are locked less often than this are too many to compete.
const CONTENDED: u64 = 3;

/// What the requests of a run need.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Profile {
    /// The resources, by their ceilings.
    pub demands: Vec<Demand>,
    /// For each block, the nanoseconds of work of a request.
    pub cpu: Vec<u64>,
}

/// What requests need of one resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Demand {
    pub resource: ResourceId,
    /// The node, key or partition that has far more to do than the others.
    pub hot: Option<u32>,
    /// In requests of the scaled loads per 1,000 s.
    pub ceiling: u64,
    /// The nanoseconds for which a request waits for it, on average.
    pub wait: u64,
}

/// Traces a copy of a run for about so many records, and then until those requests have ended.
pub(super) fn profile(run: &WarmRun, records: u32) -> Result<Profile, String> {
    let least = Duration::millis(200);
    let end = run.sim.now() + run.time_for(records).clamp(least, Duration(limits::UNTIL.0));
    // A copy under another seed has a checkpoint at its cursor, so the replay has warm caches.
    let mut copy = run.sim.fork_with_seed(Seed(run.order.seed.wrapping_add(1)));
    schedule(copy.as_mut(), stops(run.workload, end))?;
    let mut replay = copy.replay(Time::NEVER).ok_or("The run has no spans")?;

    let mut ledger = Ledger::new(run.workload);
    replay.advance(end, u32::MAX, &mut |at, node, event| ledger.observe(at, node, event));
    // An event in a broker has no span, so it takes a quiet second to know that all is done.
    let mut until = end;
    while until < end + LAST_SPANS
        && (!ledger.spans.is_empty() || ledger.last + Duration::secs(1) > until)
    {
        until += Duration::secs(1);
        replay.advance(until, u32::MAX, &mut |at, node, event| ledger.observe(at, node, event));
    }
    Ok(ledger.into_profile())
}

/// The use of one instance of a resource. Times are in nanoseconds.
#[derive(Clone, Copy, Default)]
struct Use {
    busy: u64,
    count: u64,
}

/// A request that a node serves, or a call that it makes.
struct Span {
    request: u32,
    began: Time,
    key: u32,
    kind: OperationKind,
    place: Place,
    /// What it does, and since when.
    activity: Option<(Activity, Time)>,
    /// The index of its [`Hold`].
    hold: Option<usize>,
}

/// A worker or a connection, from when it is taken until it is given back. A transaction has one for all its statements.
struct Hold {
    resource: ResourceId,
    node: NodeId,
    since: Time,
    until: Time,
    /// The rows that are locked with it, each from a time on.
    rows: Vec<(u32, Time)>,
    is_transaction: bool,
}

/// Adds up the spans of the requests that the scaled loads begin during a trace.
struct Ledger<'a> {
    workload: &'a Workload,
    model: &'a Model,
    /// For each load of the model, the first request that counts.
    first_requests: Vec<Option<u32>>,
    requests: u64,
    spans: BTreeMap<(NodeId, u32), Span>,
    holds: Vec<Hold>,
    /// The last hold of each request at each node, for a store itself or for the store that is called.
    transactions: BTreeMap<(NodeId, u32, BlockId), usize>,
    /// When each broker got the last event of a request.
    published: BTreeMap<(BlockId, u32), Time>,
    uses: BTreeMap<ResourceId, BTreeMap<u32, Use>>,
    waits: BTreeMap<ResourceId, u64>,
    /// The time of the last event that counted.
    last: Time,
}

impl<'a> Ledger<'a> {
    fn new(workload: &'a Workload) -> Ledger<'a> {
        Ledger {
            workload,
            model: &workload.model,
            first_requests: vec![None; workload.model.loads.len()],
            requests: 0,
            spans: BTreeMap::new(),
            holds: Vec::new(),
            transactions: BTreeMap::new(),
            published: BTreeMap::new(),
            uses: BTreeMap::new(),
            waits: BTreeMap::new(),
            last: Time::ZERO,
        }
    }

    fn observe(&mut self, at: Time, node: NodeId, event: Event) {
        match event {
            Event::Received { span, request: Some(request), key, operation, source } => {
                if source == Source::Load {
                    self.begin_request(node, request);
                }
                let place = self.served(node, &operation);
                self.open((node, span), Span::new(request, at, key, &operation, place));
            }
            Event::Called { span, request: Some(request), operation, .. } => {
                let place = Place::Edge(operation.block());
                self.open((node, span), Span::new(request, at, 0, &operation, place));
            }
            Event::Sent { span, is_hedged: false, .. } => self.send(at, node, span),
            Event::Entered { span, activity } => self.enter(at, node, span, Some(activity)),
            Event::Took { span, pool, .. } => self.take(at, node, span, pool),
            Event::Settled { span, .. } => self.release(at, node, span),
            Event::Affected { request, effect: Effect::Published { .. }, .. } => {
                self.published.insert((self.block(node), request), at);
            }
            Event::Ended { span, .. } => self.close(at, node, span),
            _ => {}
        }
    }

    fn block(&self, node: NodeId) -> BlockId {
        self.model.node_blocks[node.index()]
    }

    fn resource(&self, kind: ResourceKind, node: NodeId, place: Place) -> ResourceId {
        ResourceId { kind, block: self.block(node), place }
    }

    fn add(&mut self, resource: ResourceId, instance: u32, nanos: u64) {
        let used = self.uses.entry(resource).or_default().entry(instance).or_default();
        *used = Use { busy: used.busy + nanos, count: used.count + 1 };
    }

    /// A request takes up one interval of a rate limit.
    fn admit(&mut self, node: NodeId, place: Place, limit: Option<Rate>) {
        if let Some(limit) = limit {
            let resource = self.resource(ResourceKind::RateLimit, node, place);
            self.add(resource, node.0.into(), limit.interval());
        }
    }

    /// Loads number their requests in turn.
    fn begin_request(&mut self, node: NodeId, request: u32) {
        if self.workload.streams.iter().any(|stream| stream.block == self.block(node)) {
            self.first_requests[request as usize % self.model.loads.len()].get_or_insert(request);
            self.requests += 1;
        }
    }

    /// The operation of its own block that a node serves.
    fn served(&self, node: NodeId, operation: &Operation) -> Place {
        let consumes = |event: u8, declared: &language::model::Operation| {
            let consumer = declared.consumer?;
            let from = self.model.edge(consumer.edge).from;
            (from == operation.block() && consumer.event == event).then_some(())
        };
        let index = match operation.kind() {
            OperationKind::Declared(index) => Some(index),
            OperationKind::Event(event) => {
                let mut operations = self.model.block_of(node).operations.iter();
                operations.position(|own| consumes(event, own).is_some()).map(|index| index as u8)
            }
            _ => None,
        };
        index.map_or(Place::Block, Place::Operation)
    }

    fn open(&mut self, id: (NodeId, u32), mut span: Span) {
        let first = self.first_requests[span.request as usize % self.model.loads.len()];
        if first.is_none_or(|first| span.request < first) {
            return;
        }

        let (node, block) = (id.0, self.model.block_of(id.0));
        if let (Place::Operation(index), Kind::Service(service)) = (span.place, &block.kind) {
            self.admit(node, Place::Block, service.reliability.limit);
            self.admit(node, span.place, block.operations[usize::from(index)].reliability.limit);
        }
        self.book_lag(node, &span);

        // A statement that takes no connection of its own goes on with that of its transaction.
        span.hold =
            self.transactions.get(&(node, span.request, self.peer(node, span.place))).copied();
        self.spans.insert(id, span);
    }

    /// An event has waited in its broker: for its partition, or for room at a consumer.
    fn book_lag(&mut self, node: NodeId, span: &Span) {
        let consumers = self.resource(ResourceKind::Consumers, node, span.place);
        let Some(broker) = consumers.broker(self.model) else { return };
        let Some(published) = self.published.get(&(broker, span.request)) else { return };

        let is_log = matches!(&self.model.block(broker).kind, Kind::Broker(broker) if broker.partitions.is_some());
        let awaited = match consumers.slots(self.model) {
            Some(_) => consumers,
            None if is_log => ResourceId { kind: ResourceKind::Partition, ..consumers },
            None => self.pool(node, Pool::Workers),
        };
        *self.waits.entry(awaited).or_default() += span.began.since(*published).0 * 1_000;
    }

    /// The block that is called, or else the node's own.
    fn peer(&self, node: NodeId, place: Place) -> BlockId {
        if let Place::Edge(callee) = place { callee } else { self.block(node) }
    }

    fn send(&mut self, at: Time, node: NodeId, span: u32) {
        self.enter(at, node, span, None);
        let Some(&Span { place: Place::Edge(callee), .. }) = self.spans.get(&(node, span)) else {
            return;
        };
        let edge = self.model.edge_between(self.block(node), callee);
        let limit = edge.and_then(|edge| self.model.edge(edge).policy.limit);
        self.admit(node, Place::Edge(callee), limit);
    }

    fn pool(&self, node: NodeId, pool: Pool) -> ResourceId {
        let is_store = matches!(self.model.block_of(node).kind, Kind::Store(_));
        let (kind, place) = match pool {
            Pool::Workers if is_store => (ResourceKind::Connections, Place::Block),
            Pool::Workers => (ResourceKind::Workers, Place::Block),
            Pool::Cores => (ResourceKind::Cores, Place::Block),
            Pool::Connections(callee) => (ResourceKind::Pool, Place::Edge(callee)),
        };
        self.resource(kind, node, place)
    }

    /// Books what a span has done until now.
    fn enter(&mut self, at: Time, node: NodeId, id: u32, next: Option<Activity>) {
        let Some(span) = self.spans.get_mut(&(node, id)) else { return };
        let previous = std::mem::replace(&mut span.activity, next.map(|activity| (activity, at)));
        let locks = matches!(span.kind, OperationKind::Write | OperationKind::Lock);
        if let Some(hold) = span.hold.filter(|_| locks && next == Some(Activity::Working)) {
            let rows = &mut self.holds[hold].rows;
            if rows.iter().all(|(key, _)| *key != span.key) {
                rows.push((span.key, at));
            }
        }

        let Some((activity, since)) = previous else { return };
        let nanos = at.since(since).0 * 1_000;
        let awaited = match activity {
            Activity::Working => {
                return self.add(self.pool(node, Pool::Cores), node.0.into(), nanos);
            }
            Activity::Queued(pool) => self.pool(node, pool),
            Activity::Locked { .. } => self.resource(ResourceKind::RowLock, node, Place::Block),
            _ => return,
        };
        *self.waits.entry(awaited).or_default() += nanos;
    }

    fn take(&mut self, at: Time, node: NodeId, id: u32, pool: Pool) {
        self.enter(at, node, id, None);
        let resource = self.pool(node, pool);
        let peer = self.peer(node, resource.place);
        let Some(span) = self.spans.get_mut(&(node, id)).filter(|_| pool != Pool::Cores) else {
            return;
        };

        span.hold = Some(self.holds.len());
        if matches!(self.model.block(peer).kind, Kind::Store(_)) {
            self.transactions.insert((node, span.request, peer), self.holds.len());
        }
        let rows = Vec::new();
        self.holds.push(Hold { resource, node, since: at, until: at, rows, is_transaction: false });
    }

    fn release(&mut self, at: Time, node: NodeId, id: u32) {
        let Some(span) = self.spans.get_mut(&(node, id)) else { return };
        if let Some(hold) = span.hold.take().map(|hold| &mut self.holds[hold]) {
            hold.until = at;
            hold.is_transaction |= span.kind == OperationKind::Commit;
        }
    }

    fn close(&mut self, at: Time, node: NodeId, id: u32) {
        self.enter(at, node, id, None);
        self.release(at, node, id);
        let Some(span) = self.spans.remove(&(node, id)) else { return };
        self.last = at;

        let kinds: &[(ResourceKind, Place)] = match span.place {
            Place::Edge(_) => &[(ResourceKind::Bulkhead, span.place)],
            Place::Block => &[(ResourceKind::Memory, Place::Block)],
            Place::Operation(_) => &[
                (ResourceKind::Memory, Place::Block),
                (ResourceKind::Concurrency, span.place),
                (ResourceKind::Consumers, span.place),
            ],
        };
        let nanos = at.since(span.began).0 * 1_000;
        for (kind, place) in kinds {
            let resource = self.resource(*kind, node, *place);
            if resource.slots(self.model).is_some() {
                self.add(resource, node.0.into(), nanos);
            }
        }

        let partitions = self.resource(ResourceKind::Partition, node, span.place);
        if let Some(Kind::Broker(broker)) =
            partitions.broker(self.model).map(|id| &self.model.block(id).kind)
            && broker.partitions.is_some()
        {
            self.add(partitions, broker.partition_of(span.key).into(), nanos);
        }
    }

    fn into_profile(mut self) -> Profile {
        for hold in std::mem::take(&mut self.holds) {
            self.add(hold.resource, hold.node.0.into(), hold.until.since(hold.since).0 * 1_000);
            let Kind::Store(store) = &self.model.block_of(hold.node).kind else { continue };
            let rows = self.resource(ResourceKind::RowLock, hold.node, Place::Block);
            for (key, since) in
                hold.rows.iter().filter(|_| hold.is_transaction || holds_write_locks(store))
            {
                self.add(rows, *key, hold.until.since(*since).0 * 1_000);
            }
        }

        let mut profile = Profile { demands: Vec::new(), cpu: vec![0; self.model.blocks.len()] };
        for (&resource, instances) in &self.uses {
            if resource.kind == ResourceKind::Cores {
                let busy: u64 = instances.values().map(|used| used.busy).sum();
                profile.cpu[usize::from(resource.block)] = busy / self.requests.max(1);
            }
            profile.demands.extend(self.demand(resource, instances));
        }
        by_key(&mut profile.demands, |demand| demand.ceiling);
        profile
    }

    fn demand(&self, resource: ResourceId, instances: &BTreeMap<u32, Use>) -> Option<Demand> {
        let number = instances.len() as u64;
        let mean = instances.values().map(|used| used.busy).sum::<u64>() / number;
        let count = instances.values().map(|used| used.count).sum::<u64>() / number;
        let (instance, most) = instances.iter().max_by_key(|(_, used)| used.busy)?;

        // One of many is always ahead by chance: by up to four standard deviations, and a few uses.
        let is_hot = most.busy > mean + scale(mean, 4 * count.isqrt() + 8, count).max(mean / 20);
        let is_row = resource.kind == ResourceKind::RowLock;
        if is_row && (!is_hot && count < CONTENDED || has_shared_locks(self.model, resource.block))
        {
            return None;
        }

        let busy = Some(if is_hot { most.busy } else { mean }).filter(|busy| *busy > 0)?;
        Some(Demand {
            resource,
            hot: (is_hot || is_row && number == 1).then_some(*instance),
            ceiling: scale(
                resource.slots(self.model)?.saturating_mul(self.requests),
                1_000_000_000_000,
                busy,
            ),
            wait: self.waits.get(&resource).map_or(0, |wait| wait / self.requests.max(1)),
        })
    }
}

impl Span {
    fn new(request: u32, began: Time, key: u32, operation: &Operation, place: Place) -> Span {
        Span { request, began, key, kind: operation.kind(), place, activity: None, hold: None }
    }
}

fn holds_write_locks(store: &Store) -> bool {
    store.write_lock == WriteLock::Held && !store.is_leaderless()
}

/// Whether a step locks a row of a store in shared mode, which its span does not say.
fn has_shared_locks(model: &Model, store: BlockId) -> bool {
    awaited(model).any(|request| {
        matches!(request.query, Query::Lock { is_shared: true })
            && model.edge(request.edge).to == store
    })
}
