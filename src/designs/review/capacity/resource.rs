//! What a design has a limited amount of, and at which load each runs out.
//!
//! | resource | its slots |
//! |---|---|
//! | workers, cores, memory | those of a service's node |
//! | connections | the `workers` of a store's node |
//! | connection pool, bulkhead | those of an edge, at each calling node |
//! | rate limit, concurrency limit | those of a block, an operation or an edge |
//! | row lock | one for each row, until the write or its transaction ends |
//! | partition | one, since its events are consumed in order |
//! | consumers | the `prefetch` of a node, or one with `poll=serial` |
//!
//! A node, row or partition with far more than its share of the work is named by itself, so a hot key shows as a hot
//! row, a hot partition or the connections of one shard. A promise can break well before saturation; the limiting
//! resource is then the one that rejects the requests, or for which they wait longest.

use language::model::{BlockId, Kind, Model};
use serde::{Deserialize, Serialize};

/// A kind of resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ResourceKind {
    /// The workers of a service.
    Workers,
    /// The cores of a service.
    Cores,
    /// The connections that work at a time in a store.
    Connections,
    /// The connection pool of an edge.
    Pool,
    /// The bulkhead of an edge.
    Bulkhead,
    /// The locks of a store's rows.
    RowLock,
    /// The partitions of a log, each of which is consumed in order.
    Partition,
    /// The events that consumers work on at a time, where those are fewer than their workers.
    Consumers,
    /// The rate limit of a block, an operation or an edge.
    RateLimit,
    /// The concurrency limit of an operation.
    Concurrency,
    /// The memory for requests.
    Memory,
}

/// A resource of a design.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) struct ResourceId {
    pub kind: ResourceKind,
    /// The block that has it: the caller of an edge, and the consumer of a partition.
    pub block: BlockId,
    pub place: Place,
}

/// Where in its block a resource is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) enum Place {
    Block,
    Operation(u8),
    /// The edge to this block.
    Edge(BlockId),
}

impl ResourceId {
    /// How many requests one instance of it serves at a time: a node, a row or a partition. `None` if it has no limit.
    pub fn slots(self, model: &Model) -> Option<u64> {
        let block = model.block(self.block);
        let policy =
            |callee| model.edge_between(self.block, callee).map(|edge| &model.edge(edge).policy);
        let slots = match (self.kind, self.place, &block.kind) {
            (ResourceKind::Workers, _, Kind::Service(service)) => service.threads.workers,
            (ResourceKind::Cores, _, Kind::Service(service)) => service.cores.workers,
            (ResourceKind::Connections, _, Kind::Store(store)) => store.capacity.workers,
            (ResourceKind::Pool, Place::Edge(callee), _) => policy(callee)?.pool?.0,
            (ResourceKind::Bulkhead, Place::Edge(callee), _) => policy(callee)?.bulkhead?,
            (ResourceKind::Concurrency, Place::Operation(index), _) => {
                block.operations[usize::from(index)].concurrency?
            }
            (ResourceKind::Consumers, Place::Operation(index), Kind::Service(service)) => {
                let consumer = block.operations[usize::from(index)].consumer?;
                let Kind::Broker(broker) = &model.block(model.edge(consumer.edge).from).kind else {
                    return None;
                };
                let is_serial = broker.polling == language::model::Polling::Serial;
                let events = if is_serial { 1 } else { consumer.prefetch };
                (events < service.threads.workers || service.threads.workers == 0)
                    .then_some(events)?
            }
            (ResourceKind::Memory, ..) => {
                let memory = block.supervision.memory?;
                return memory.limit.0.checked_div(memory.per_request.0).filter(|slots| *slots > 0);
            }
            (ResourceKind::RowLock | ResourceKind::Partition | ResourceKind::RateLimit, ..) => 1,
            _ => 0,
        };
        (slots > 0).then_some(slots.into())
    }

    /// The broker whose events it consumes, if it does.
    pub fn broker(self, model: &Model) -> Option<BlockId> {
        let Place::Operation(index) = self.place else { return None };
        let consumer = model.block(self.block).operations[usize::from(index)].consumer?;
        Some(model.edge(consumer.edge).from)
    }
}
