//! What the mechanisms of a block or an edge are doing now: its state machines, its backlogs and its bulkhead.
//!
//! A node of a design has several machines, such as a breaker for each edge, whereas records have one state for each node.
//! So these are read from the nodes like metrics, and are not a part of the digest.

use kernel::ids::NodeId;
use kernel::time::Time;

use crate::declare::Diagram;
use crate::macros::states;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Mechanisms {
    pub machines: Vec<Machine>,
    /// The events that a store has committed and not published.
    pub outbox: u32,
    /// The log entries that each standby of a store lacks.
    pub behind: Vec<(NodeId, u64)>,
    /// The entries of the longest such log.
    pub entries: u64,
    pub arbiter: Option<Arbiter>,
    /// The bulkhead of the caller that has the most calls in it.
    pub bulkhead: Option<Bulkhead>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Arbiter {
    pub node: NodeId,
    /// The replica that it regards as the primary of the first shard.
    pub primary: NodeId,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Bulkhead {
    pub taken: u32,
    pub places: u32,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Machine {
    pub kind: MachineKind,
    /// The transitions of its diagram that the settings rule out.
    pub impossible: Vec<(u8, u8)>,
    /// The state of each node that has the machine; `None` while its process is down.
    pub nodes: Vec<(NodeId, Option<u8>)>,
    /// How many sagas or messages are in each state, or have ended there.
    pub counts: Vec<u64>,
    /// The latest transition that a healthy run does not take.
    pub last: Option<Move>,
}

/// Of machines that have all acted, the earlier kind says more about a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum MachineKind {
    Replica,
    Breaker,
    Saga,
    Message,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Move {
    pub from: u8,
    pub to: u8,
    pub node: NodeId,
    pub at: Time,
}

states! {
    /// The role of a replica.
    pub enum ReplicaState {
        /// It follows the primary.
        Standby: Quiet at (12, 50);
        /// It leads in the highest term.
        Primary: Leading at (50, 50);
        /// It still believes it leads, but another replica has been promoted.
        Deposed: Bad at (88, 50);
    }
    moves {
        Standby -> Primary: "promoted";
        Primary -> Deposed: "replaced";
        Deposed -> Standby: "rejoins";
        Primary -> Standby: "steps down";
    }
}

states! {
    /// The circuit breaker of one caller.
    pub enum BreakerState {
        /// Calls pass.
        Closed: Good at (12, 50);
        /// Calls are rejected.
        Open: Bad at (50, 50);
        /// A few probes pass.
        HalfOpen = "Half-open": Trying at (88, 50);
    }
    moves {
        Closed -> Open: "failure threshold";
        Open -> HalfOpen: "reset timeout";
        HalfOpen -> Closed: "probes succeed";
        HalfOpen -> Open: "probes fail";
    }
}

states! {
    /// One execution of a saga.
    pub enum SagaState {
        /// It carries out its steps.
        Running: Leading at (36, 50);
        /// All steps are done.
        Completed: Good at (12, 50);
        /// A step has failed, and the earlier ones are being undone.
        Compensating: Trying at (62, 50);
        /// They are undone.
        Aborted: Bad at (88, 50);
    }
    moves {
        Running -> Completed: "last step";
        Running -> Compensating: "a step fails";
        Compensating -> Running: "else";
        Compensating -> Aborted: "undone";
    }
}

states! {
    /// A message, as one consumer group sees it.
    pub enum MessageState {
        /// It waits at the broker.
        Published: Trying at (12, 50);
        /// A consumer has it.
        Delivered: Leading at (36, 50);
        /// The group is done with it.
        Acknowledged: Good at (62, 50);
        /// It was given up.
        DeadLettered = "Dead-lettered": Bad at (88, 50);
    }
    moves {
        Published -> Delivered: "deliver";
        Delivered -> Published: "retry";
        Delivered -> Acknowledged: "ack";
        Delivered -> DeadLettered: "no retries left";
        Published -> DeadLettered: "queue full";
    }
}

impl MachineKind {
    pub fn diagram(self) -> &'static Diagram {
        match self {
            MachineKind::Replica => &ReplicaState::DIAGRAM,
            MachineKind::Breaker => &BreakerState::DIAGRAM,
            MachineKind::Saga => &SagaState::DIAGRAM,
            MachineKind::Message => &MessageState::DIAGRAM,
        }
    }
}

impl Mechanisms {
    pub fn machine(&self, kind: MachineKind) -> Option<&Machine> {
        self.machines.iter().find(|machine| machine.kind == kind)
    }
}

impl Machine {
    pub fn new(kind: MachineKind) -> Machine {
        Machine { kind, impossible: Vec::new(), nodes: Vec::new(), counts: Vec::new(), last: None }
    }

    pub fn state_of(&self, node: NodeId) -> Option<u8> {
        self.nodes.iter().find(|(known, _)| *known == node)?.1
    }

    /// The number of nodes, sagas or messages in a state.
    pub fn count(&self, state: u8) -> u64 {
        let nodes = self.nodes.iter().filter(|(_, own)| *own == Some(state)).count();
        self.counts.get(usize::from(state)).copied().unwrap_or(nodes as u64)
    }
}
