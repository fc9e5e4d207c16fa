//! The connections of a node that has `max-connections`.
//!
//! A statement or a transaction needs one. A caller without a pool closes it afterwards. A pool keeps it open, so the
//! idle connections of some callers can lock others out.

use std::collections::BTreeMap;

use kernel::ids::NodeId;

use super::locks::Holder;

#[derive(Clone, Debug, Default, Hash)]
pub struct Connections {
    /// Those in use, each with the pool to which it returns.
    busy: BTreeMap<Holder, Option<ClientPool>>,
    /// How many idle ones each caller has.
    idle: BTreeMap<NodeId, u16>,
    open: u16,
}

/// The connection pool of a caller.
#[derive(Clone, Copy, Debug, Hash)]
pub struct ClientPool {
    pub node: NodeId,
    pub size: u16,
}

impl Connections {
    /// Takes an idle connection of the pool, or opens one. Returns whether the limit allows that.
    pub fn take(&mut self, holder: Holder, pool: Option<ClientPool>, limit: u16) -> bool {
        match pool.and_then(|pool| self.idle.get_mut(&pool.node)) {
            Some(idle) if *idle > 0 => *idle -= 1,
            _ if self.open < limit => self.open += 1,
            _ => return false,
        }
        self.busy.insert(holder, pool);
        true
    }

    /// Returns the holder's connection to its pool, or closes it.
    pub fn release(&mut self, holder: Holder) {
        let Some(pool) = self.busy.remove(&holder) else { return };
        match pool.map(|pool| (self.idle.entry(pool.node).or_default(), pool.size)) {
            Some((idle, size)) if *idle < size => *idle += 1,
            _ => self.open -= 1,
        }
    }

    /// The process of a caller has ended, and with it its pool.
    pub fn close_pool(&mut self, node: NodeId) {
        self.open -= self.idle.remove(&node).unwrap_or(0);
        for pool in self.busy.values_mut() {
            pool.take_if(|pool| pool.node == node);
        }
    }

    pub fn open(&self) -> usize {
        self.open.into()
    }
}
