//! Reads the state machines, the backlogs and the bulkheads of a block or an edge from its nodes.

use kernel::ids::NodeId;
use kernel::time::Time;
use pattern::declare::Cluster;
use pattern::statistics::mechanisms::{
    Arbiter, Bulkhead, Machine, MachineKind, Mechanisms, MessageState, Move, ReplicaState,
    SagaState,
};

use crate::Design;
use crate::blocks::{State, store};
use crate::model::{
    Block, Broker, Commit, Edge, Election, Instruction, Kind, Mode, Model, Overflow,
};
use crate::runtime::meter::{Meters, Transition};

pub fn of_block(model: &Model, block: &Block, cluster: &Cluster<Design>) -> Mechanisms {
    let nodes = Nodes { block, cluster };
    let mut mechanisms = Mechanisms::default();
    mechanisms.machines.extend(nodes.roles().into_iter().chain(nodes.sagas()));
    match &block.kind {
        Kind::Broker(broker) => mechanisms.machines.extend(nodes.messages(model, broker)),
        Kind::Store(declared) if !declared.is_leaderless() => {
            nodes.add_backlogs(&mut mechanisms);
            mechanisms.arbiter = declared.arbiter.map(|edge| {
                let node = model.block(model.edge(edge).to).node(0);
                let rulings = &cluster.disk(node).kept.rulings;
                Arbiter { node, primary: block.node(store::backed(rulings, declared.replicas)) }
            });
        }
        _ => {}
    }
    mechanisms
}

pub fn of_edge(model: &Model, edge: &Edge, cluster: &Cluster<Design>) -> Mechanisms {
    let callers = Nodes { block: model.block(edge.from), cluster };
    let calls = |node: NodeId| callers.state(node)?.calls();
    let mut mechanisms = Mechanisms::default();
    if !matches!(callers.block.kind, Kind::Load(_) | Kind::Service(_)) {
        return mechanisms;
    }

    if edge.policy.breaker.is_some() {
        let circuit = |node: NodeId| calls(node)?.circuit(edge.slot);
        let state = |node| (node, circuit(node).map(|circuit| circuit.state() as u8));
        mechanisms.machines.push(Machine {
            nodes: callers.block.ids().map(state).collect(),
            last: callers.latest(|node| circuit(node)?.last_transition()),
            ..Machine::new(MachineKind::Breaker)
        });
    }
    mechanisms.bulkhead = edge.policy.bulkhead.map(|places| {
        let open = callers.block.ids().filter_map(|node| Some(calls(node)?.open_along(edge.slot)));
        Bulkhead { taken: open.max().unwrap_or(0).min(places.into()), places: places.into() }
    });
    mechanisms
}

/// The nodes of a block.
struct Nodes<'a> {
    block: &'a Block,
    cluster: &'a Cluster<'a, Design>,
}

impl Nodes<'_> {
    fn state(&self, node: NodeId) -> Option<&State> {
        self.cluster.node(node).map(|running| &running.state)
    }

    fn meters(&self, node: NodeId) -> &Meters {
        &self.cluster.disk(node).meters.0
    }

    /// A node notes times by its own clock.
    fn true_time(&self, node: NodeId, noted: Time) -> Time {
        self.cluster.now - self.cluster.monotonic(node).since(noted)
    }

    fn latest(&self, of_node: impl Fn(NodeId) -> Option<Transition>) -> Option<Move> {
        let moves = self.block.ids().filter_map(|node| {
            let Transition { from, to, at } = of_node(node)?;
            Some(Move { from, to, node, at: self.true_time(node, at) })
        });
        moves.max_by_key(|taken| taken.at)
    }

    fn roles(&self) -> Option<Machine> {
        use ReplicaState::{Deposed, Primary, Standby};

        // Without an election, a primary only gives way to one that has been promoted already.
        let can_step_down = match &self.block.kind {
            Kind::Store(store) if store.has_backups() => {
                store.mode == Mode::Majority || store.election == Election::Arbiter
            }
            Kind::Broker(broker) if broker.replicas > 1 => true,
            Kind::Service(service) if service.leader.is_some() && self.block.node_count() > 1 => {
                false
            }
            _ => return None,
        };

        // The time of the first promotion in a higher term than the node's own last one.
        let replaced_at = |node: NodeId| {
            let own = self.meters(node).promotion.map_or(0, |(term, _)| term);
            let later = self.block.peers(node).filter_map(|other| {
                let (term, at) = self.meters(other).promotion?;
                (term > own).then(|| self.true_time(other, at))
            });
            later.min()
        };
        let role = |node: NodeId| {
            Some(match self.state(node)?.leads()? {
                true if replaced_at(node).is_some() => Deposed,
                true => Primary,
                false => Standby,
            } as u8)
        };
        let last_change = |node: NodeId| {
            let Meters { promotion, demotion, .. } = *self.meters(node);
            let promoted =
                promotion.map(|(_, at)| Transition::new(Standby as u8, Primary as u8, at));
            let demoted = demotion.map(|at| {
                let was_replaced = replaced_at(node).is_some_and(|replaced| replaced <= at);
                let from = if was_replaced || !can_step_down { Deposed } else { Primary };
                Transition::new(from as u8, Standby as u8, at)
            });
            promoted.into_iter().chain(demoted).max_by_key(|change| change.at)
        };

        Some(Machine {
            impossible: Vec::from_iter((!can_step_down).then_some((Primary as u8, Standby as u8))),
            nodes: self.block.ids().map(|node| (node, role(node))).collect(),
            last: self.latest(last_change),
            ..Machine::new(MachineKind::Replica)
        })
    }

    fn sagas(&self) -> Option<Machine> {
        let mut sagas =
            self.block.operations.iter().filter(|operation| operation.is_saga).peekable();
        sagas.peek()?;
        let mut steps = sagas.flat_map(|saga| &saga.program);
        let has_handler = steps.any(|step| matches!(step, Instruction::Try(..)));
        let handled = (SagaState::Compensating as u8, SagaState::Running as u8);

        let mut counts = vec![0; SagaState::DIAGRAM.states.len()];
        for node in self.block.ids() {
            let (running, compensating) = self.cluster.disk(node).kept.journal.count_sagas();
            counts[SagaState::Running as usize] += running;
            counts[SagaState::Compensating as usize] += compensating;
            counts[SagaState::Completed as usize] += self.meters(node).completed_sagas;
            counts[SagaState::Aborted as usize] += self.meters(node).aborted_sagas;
        }
        Some(Machine {
            impossible: Vec::from_iter((!has_handler).then_some(handled)),
            counts,
            last: self.latest(|node| self.meters(node).setback),
            ..Machine::new(MachineKind::Saga)
        })
    }

    fn messages(&self, model: &Model, broker: &Broker) -> Option<Machine> {
        use MessageState::{Acknowledged, DeadLettered, Delivered, Published};

        broker.subscriptions.first()?;
        // A group that commits before it processes never reports a failure.
        let careful = broker.subscriptions.iter().filter(|group| group.commit == Commit::After);
        let mut edges = careful.flat_map(|group| &group.edges).peekable();
        let can_fail = edges.peek().is_some();
        let gives_up = edges.any(|edge| model.edge(*edge).policy.retries > 0);
        let overflows = matches!(broker.max_length, Some((_, Overflow::DropHead)));
        let optional = [
            (Delivered, Published, can_fail),
            (Delivered, DeadLettered, gives_up),
            (Published, DeadLettered, overflows),
        ];
        let ruled_out = optional.into_iter().filter(|(.., is_possible)| !is_possible);

        let topics = |node: NodeId| &self.cluster.disk(node).kept.topics;
        let freshest = self.block.ids().max_by_key(|node| {
            (topics(*node).version(), self.state(*node).and_then(State::leads))
        })?;
        let unacknowledged = topics(freshest).unacknowledged();
        let delivered = match self.state(freshest) {
            Some(State::Broker(running)) => running.delivered(broker, topics(freshest)),
            _ => 0,
        };
        let deliveries = self.block.ids().flat_map(|node| &self.meters(node).edges);

        let mut counts = vec![0; MessageState::DIAGRAM.states.len()];
        counts[Published as usize] = unacknowledged.saturating_sub(delivered);
        counts[Delivered as usize] = delivered;
        counts[Acknowledged as usize] = deliveries.map(|meter| meter.successes).sum();
        counts[DeadLettered as usize] = topics(freshest).dead_letters().into();
        Some(Machine {
            impossible: ruled_out.map(|(from, to, _)| (from as u8, to as u8)).collect(),
            counts,
            last: self.latest(|node| self.meters(node).setback),
            ..Machine::new(MachineKind::Message)
        })
    }

    /// The outbox of each shard of a store, and how far its standbys lag. Disks tell that also while nodes are down.
    fn add_backlogs(&self, mechanisms: &mut Mechanisms) {
        let progress = |node: NodeId| self.cluster.disk(node).kept.data.progress();
        for node in self.block.ids() {
            // Of equal replicas, the primary has the shortest outbox, because it tells the others later.
            let rank =
                |other: &NodeId| (progress(*other), self.state(*other).and_then(State::leads));
            let freshest = self.block.peers(node).max_by_key(rank).unwrap_or(node);
            let ((term, index), (newest_term, newest_index)) = (progress(node), progress(freshest));
            mechanisms.entries = mechanisms.entries.max(index);
            if node == freshest {
                mechanisms.outbox += self.cluster.disk(node).kept.data.unpublished();
            } else if term == newest_term {
                mechanisms.behind.push((node, newest_index - index));
            }
        }
    }
}
