//! A configuration: the state and disk of each node, and the messages in flight. It contains no
//! times, and nothing that depends on them.
//!
//! Two configurations are the same if their hashes are. The hash leaves out what does not influence
//! the future: the numbers of messages on their links, and the positions in the nodes' streams of
//! random numbers. These values are still stored, as they are on the first path to the
//! configuration, so that the kernel can replay that path action by action.

use std::sync::Arc;

use super::any_configuration::{AnyMachine, AnyMemory};
use super::fingerprint::fingerprint;
use kernel::order::by_key;
use kernel::rng::Rng;
use pattern::{HasKind, Pattern};

/// A node.
#[derive(Clone)]
pub struct Machine<P: Pattern> {
    /// Its volatile state; `None` while it is down.
    pub node: Option<P::Node>,
    /// Its disk, which survives crashes.
    pub disk: P::Disk,
    /// The active timers, sorted by kind. Within a kind they are in the order in which they were
    /// set, in which they also expire.
    pub timers: Vec<P::Timer>,
    /// The number of inputs that it has received.
    pub given: u32,
    /// Its stream of random numbers.
    pub rng: Rng,
    /// The number of messages that it has sent to each node.
    pub sent: Vec<u32>,
    /// The fingerprint of everything that influences the future.
    pub print: u64,
}

/// What the checks remember of the path. It is part of the configuration, because the same nodes
/// with another past may be about to violate a property.
pub struct Memory<P: Pattern> {
    /// The data. It contains no records and no times, because these differ between paths to the
    /// same configuration.
    pub audit: P::Audit,
    /// Its fingerprint.
    pub print: u64,
}

impl<P: Pattern> Machine<P> {
    /// Ends its changes and updates its fingerprint, so that configurations can share it.
    pub(crate) fn seal(mut self) -> Arc<dyn AnyMachine> {
        // The standard library's sort would be compiled for each pattern, and most events leave the timers in order.
        if !self.timers.is_sorted_by_key(HasKind::kind) {
            by_key(&mut self.timers, |timer| timer.kind().into());
        }
        self.print = fingerprint(&(&self.node, &self.disk, &self.timers, self.given));
        Arc::new(self)
    }
}

impl<P: Pattern> AnyMachine for Machine<P> {
    fn print(&self) -> u64 {
        self.print
    }

    fn is_running(&self) -> bool {
        self.node.is_some()
    }

    fn inputs_given(&self) -> u32 {
        self.given
    }

    fn timer_kind(&self, index: usize) -> Option<u8> {
        Some(self.timers.get(index)?.kind())
    }
}

impl<P: Pattern> AnyMemory for Memory<P> {
    fn print(&self) -> u64 {
        self.print
    }
}
