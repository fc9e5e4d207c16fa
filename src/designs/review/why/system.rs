//! The design that is explained: its blocks and edges, what they are called, and their settings.

use std::sync::Arc;

use kernel::ids::{Names, NodeId};
use kernel::time::{Duration, Time};
use language::model::{self, BlockId, Model, Policy};
use pattern::architecture::{Architecture, Kind};
use pattern::language::Subject;
use pattern::telemetry::{Effect, Operation, OperationKind, Pool};
use scenario::Scenario;

use super::evidence::Edge;
use super::traces::Trace;

pub struct System {
    pub architecture: Architecture,
    /// What each property is about.
    pub subjects: Vec<Subject>,
    pub names: Names,
    /// The role of each node.
    roles: Vec<u8>,
    pub model: Arc<Model>,
}

/// Declares the methods that return the settings of a block, if it is of their kind. An external dependency is a service.
macro_rules! settings {
    ($($method:ident: $kind:ident),+) => {$(
        pub fn $method(&self, block: usize) -> Option<&model::$kind> {
            let model::Kind::$kind(settings) = &self.model.blocks[block].kind else { return None };
            Some(settings)
        }
    )+};
}

impl System {
    /// That of a scenario whose nodes have these roles. The error says that it is no design.
    pub fn of(scenario: &Scenario, roles: &[u8]) -> Result<System, String> {
        let known = scenario.architecture().zip(scenario.pattern.language());
        let known = known.zip(language::model_of(scenario.pattern, &scenario.setup));
        let ((architecture, language), model) = known.ok_or_else(|| {
            let pattern = scenario.pattern.info.id;
            format!(
                "Only designs can be explained, and this is a scenario of the pattern {pattern}"
            )
        })?;
        let statements = match &scenario.setup.statements[..] {
            [] => (scenario.pattern.read)(&[]).unwrap_or_default(),
            stated => stated.to_vec(),
        };
        Ok(System {
            architecture,
            subjects: language.subjects(&statements.iter().map(String::as_str).collect::<Vec<_>>()),
            names: scenario.names()?,
            roles: roles.to_vec(),
            model,
        })
    }

    /// The block of a node. An autoscaler and a store of idempotency keys belong to their service.
    pub fn block_of(&self, node: NodeId) -> usize {
        let role = usize::from(self.roles[node.index()]);
        match role < self.architecture.blocks.len() {
            true => role,
            false => self.architecture.block_of(node).unwrap_or(0),
        }
    }

    /// The same for the nodes of a role.
    pub fn block_of_role(&self, role: u8) -> usize {
        self.block_of(NodeId(self.roles.partition_point(|it| *it < role) as u16))
    }

    /// What the nodes of a role are called together.
    pub fn role(&self, role: u8) -> &str {
        match self.architecture.blocks.get(usize::from(role)) {
            Some(block) => &block.label,
            None => self.names.of(NodeId(self.roles.partition_point(|it| *it < role) as u16)),
        }
    }

    pub fn block(&self, block: usize) -> &str {
        &self.architecture.blocks[block].label
    }

    pub fn kind(&self, block: usize) -> Kind {
        self.architecture.blocks[block].kind
    }

    /// What a node is called: as its block, if that has no other.
    pub fn node(&self, node: NodeId) -> &str {
        match self.architecture.blocks.get(usize::from(self.roles[node.index()])) {
            Some(block) if block.nodes.len() == 1 => &block.label,
            _ => self.names.of(node),
        }
    }

    pub fn edges(&self) -> impl Iterator<Item = Edge> {
        self.architecture.edges.iter().map(|edge| Edge { from: edge.from, to: edge.to })
    }

    pub fn loads(&self) -> impl Iterator<Item = usize> {
        self.model.loads.iter().map(|load| usize::from(*load))
    }

    /// The declared nodes of a block.
    pub fn nodes(&self, block: usize) -> impl Iterator<Item = NodeId> + use<> {
        self.architecture.blocks[block].ids()
    }

    /// The nodes that hold the same data or do the same work as a node, with that.
    pub fn peers(&self, node: NodeId) -> impl Iterator<Item = NodeId> + use<> {
        self.model.block_of(node).peers(node)
    }

    /// Whether one of the replicas of a block leads, and another can take over.
    pub fn has_leader(&self, block: usize) -> bool {
        match &self.model.blocks[block].kind {
            model::Kind::Service(service) => service.leader.is_some(),
            model::Kind::Store(store) => store.has_backups(),
            model::Kind::Broker(broker) => broker.replicas > 1,
            _ => false,
        }
    }

    /// How long the leader of a block may be silent before another replica takes over.
    pub fn failover(&self, block: usize) -> Option<Duration> {
        let of_store = self.store(block).map(|store| store.failover);
        let of_broker = self.broker(block).map(|broker| broker.failover);
        of_store.or(of_broker).or_else(|| self.service(block)?.leader)
    }

    /// Whether a majority of a block's replicas has to elect its next leader.
    pub fn needs_majority(&self, block: usize) -> bool {
        self.store(block).map_or(self.broker(block).is_some(), |store| {
            store.promote != model::Promote::Manual
                && (store.election == model::Election::Majority
                    || store.mode == model::Mode::Majority)
        })
    }

    /// The error rate and the limit of a service or a store.
    pub fn reliability(&self, block: usize) -> Option<model::Reliability> {
        let of_store = self.store(block).map(|store| store.reliability);
        self.service(block).map(|service| service.reliability).or(of_store)
    }

    pub fn storage(&self, block: usize) -> model::Storage {
        let of_store = self.store(block).map(|store| store.storage);
        of_store
            .or(self.broker(block).map(|broker| broker.storage))
            .unwrap_or(model::Storage::Durable)
    }

    /// The pool in front of which the requests of a node wait.
    pub fn main_pool(&self, node: NodeId) -> Pool {
        let service = self.service(self.block_of(node));
        if service.is_some_and(model::Service::is_async) { Pool::Cores } else { Pool::Workers }
    }

    /// How many members a pool has at each node of a block.
    pub fn pool_size(&self, block: usize, pool: Pool) -> usize {
        let size = match (pool, &self.model.blocks[block].kind) {
            (Pool::Connections(role), _) => {
                let policy = self.policy(Edge { from: block, to: role.into() });
                policy.and_then(|policy| policy.pool).map_or(0, |(size, _)| size)
            }
            (Pool::Workers, model::Kind::Service(service)) => service.threads.workers,
            (Pool::Cores, model::Kind::Service(service)) => service.cores.workers,
            (_, model::Kind::Store(store)) => store.capacity.workers,
            _ => 0,
        };
        size.into()
    }

    /// The autoscaler of a block.
    pub fn scaling(&self, block: usize) -> Option<&model::Scaling> {
        self.model.blocks.iter().find_map(|other| match &other.kind {
            model::Kind::Autoscaler(service, scaling) if usize::from(*service) == block => {
                Some(scaling)
            }
            _ => None,
        })
    }

    /// The steps and settings with which a block serves an operation or consumes an event.
    pub fn declared(&self, block: usize, operation: &Operation) -> Option<&model::Operation> {
        let operations = &self.model.blocks[block].operations;
        match operation.kind() {
            OperationKind::Declared(index) => operations.get(usize::from(index)),
            OperationKind::Event(event) => operations.iter().find(|declared| {
                declared.consumer.is_some_and(|consumer| {
                    self.model.edge(consumer.edge).from == operation.block()
                        && consumer.event == event
                })
            }),
            _ => None,
        }
    }

    settings!(load: Load, service: Service, store: Store, cache: Cache, broker: Broker);

    /// The number of a broker's partitions, unless it is a queue.
    pub fn partitions(&self, broker: usize) -> Option<u16> {
        self.broker(broker)?.partitions
    }

    /// How a block calls another, if it does.
    pub fn policy(&self, Edge { from, to }: Edge) -> Option<&Policy> {
        let edge = self.model.edge_between(from as BlockId, to as BlockId)?;
        Some(&self.model.edge(edge).policy)
    }

    /// The edges to a store whose callers do not follow a failover.
    pub fn stuck_callers(&self, store: usize) -> impl Iterator<Item = Edge> {
        let edges = self.model.blocks[store].callers.iter().map(|edge| self.model.edge(*edge));
        edges
            .filter(|edge| edge.policy.keeps_primary)
            .map(move |edge| Edge { from: edge.from.into(), to: store })
    }

    /// The setting that first ends an attempt along an edge, with its value.
    pub fn time_limit(&self, edge: Edge) -> Option<(&'static str, Duration)> {
        let policy = self.policy(edge)?;
        let deadline = policy.deadline.filter(|deadline| *deadline < policy.timeout);
        Some(deadline.map_or(("timeout", policy.timeout), |deadline| ("deadline", deadline)))
    }

    /// Whether a broker still has an event of a request, or has had it since a time.
    pub fn has_open_events(&self, trace: &Trace, since: Time) -> bool {
        let mut open = 0_isize;
        for mark in &trace.marks {
            match &mark.effect {
                Effect::Published { topic, .. } => {
                    let broker = self.block_of(mark.node);
                    let event = self.model.blocks[broker].operation(topic);
                    let groups = self.broker(broker).zip(event);
                    open += groups.map_or(0, |(broker, event)| broker.groups_of(event).count())
                        as isize;
                }
                Effect::Committed { .. } if mark.at < since => open -= 1,
                _ => {}
            }
        }
        open > 0
    }

    /// Whether a block consumes a broker's event with this index.
    pub fn consumes(&self, block: usize, broker: usize, event: u8) -> bool {
        let groups = self.broker(broker).into_iter().flat_map(|broker| &broker.subscriptions);
        let mut edges =
            groups.filter(|group| group.events.contains(&event)).flat_map(|group| &group.edges);
        edges.any(|edge| usize::from(self.model.edge(*edge).to) == block)
    }
}
