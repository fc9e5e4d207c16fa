//! A [configuration](crate::configuration) without the types of its pattern. Nodes, messages and the memory of the checks
//! are opaque values with fingerprints, so the code that copies, sorts and hashes them is compiled once.

use std::any::Any;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use crate::configuration::Machine;
use kernel::ids::{MessageId, NodeId, Numbers};
use pattern::Pattern;
use run::exploration::Budget;

/// A configuration of any pattern's cluster. Its clones share all nodes and messages.
#[derive(Clone)]
pub struct AnyConfiguration {
    pub(crate) machines: Box<[Arc<dyn AnyMachine>]>,
    /// Sorted, with equal messages on the same link next to each other, in the order of their sending.
    pub(crate) flights: Vec<AnyFlight>,
    pub(crate) left: Budget,
    pub(crate) memory: Arc<dyn AnyMemory>,
    pub(crate) numbers: Numbers,
    /// The violated property, with the reason.
    pub broken: Option<Arc<(&'static str, String)>>,
}

/// What the steps need to know of a [`Machine`].
pub(crate) trait AnyMachine: Any + Send + Sync {
    fn print(&self) -> u64;
    fn is_running(&self) -> bool;
    fn inputs_given(&self) -> u32;
    /// The kind of the active timer with this index.
    fn timer_kind(&self, index: usize) -> Option<u8>;
}

/// Any pattern's [`Memory`](crate::configuration::Memory).
pub(crate) trait AnyMemory: Any + Send + Sync {
    fn print(&self) -> u64;
}

/// A message in flight, with the number of its last copy and the fingerprint of its content.
#[derive(Clone)]
pub(crate) struct AnyFlight {
    pub id: MessageId,
    pub copies: u8,
    pub msg: Arc<dyn Any + Send + Sync>,
    pub print: u64,
}

/// A part of a configuration, as the type that its pattern has given it.
pub(crate) fn typed<T: Any>(part: &dyn Any) -> &T {
    part.downcast_ref().expect("a configuration of this cluster")
}

impl AnyConfiguration {
    /// A node, with the types of the cluster's pattern.
    pub fn machine<P: Pattern>(&self, id: NodeId) -> &Machine<P> {
        typed(&*self.machines[id.index()])
    }

    /// The number of messages in flight.
    pub fn in_flight(&self) -> usize {
        self.flights.len()
    }

    pub(crate) fn launch(&mut self, flight: AnyFlight) {
        let order =
            |&AnyFlight { id, print, .. }: &AnyFlight| (id.to, id.from, print, id.nth, id.copy);
        let before = self.flights.partition_point(|other| order(other) < order(&flight));
        self.flights.insert(before, flight);
    }
}

impl Hash for AnyConfiguration {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.machines.iter().for_each(|machine| state.write_u64(machine.print()));
        state.write_usize(self.flights.len());
        for AnyFlight { id, print, .. } in &self.flights {
            state.write_u32(u32::from(id.from.0) << 16 | u32::from(id.to.0));
            state.write_u64(*print);
        }
        self.left.hash(state);
        state.write_u64(self.memory.print());
        state.write_u32(self.numbers.operations);
    }
}
