//! A lasting partition is judged as a lasting crash is, because the other nodes cannot tell them apart.
//!
//! While links are cut, the checker also shows each liveness property a cluster in which the nodes that are cut off are
//! down. If the property has to be met there, whatever it waits for in both clusters can get stuck. What only a
//! node that is cut off waits for stays pending.

use kernel::ids::NodeId;
use kernel::liveness::{Wait, Waits};
use kernel::time::{Duration, Time};
use kernel::world::World;

use crate::Pattern;
use crate::cluster::Nodes;
use crate::instance::Members;

/// For each node, whether it has no link in either direction with the largest side of the network. It is empty if no
/// link is cut.
pub(crate) fn cut_off(world: &World) -> Vec<bool> {
    let cuts = &world.cuts;
    if cuts.is_none() {
        return Vec::new();
    }
    let ids = || (0..world.hosts.len() as u16).map(NodeId);
    let is_alone = |node| {
        ids().all(|other| other == node || cuts.blocks(node, other) && cuts.blocks(other, node))
    };

    // A node in no group, or a healed link, connects the sides.
    let (groups, _) = cuts.groups();
    let is_complete = groups.iter().map(Vec::len).sum::<usize>() == world.hosts.len()
        && cuts.healed().next().is_none();
    let Some(largest) = groups.iter().max_by_key(|group| group.len()).filter(|_| is_complete)
    else {
        return ids().map(is_alone).collect();
    };

    let mut cut_off = vec![true; world.hosts.len()];
    for node in largest {
        cut_off[node.index()] = false;
    }
    cut_off
}

/// Whether no link is cut but those of the nodes that are cut off.
pub(crate) fn connects_survivors(world: &World, cut_off: &[bool]) -> bool {
    let survives = |node: &NodeId| cut_off.get(node.index()) != Some(&true);
    let (groups, _) = world.cuts.groups();
    groups.iter().filter(|group| group.iter().any(survives)).count() <= 1
        && !world.cuts.links().any(|(from, to, _)| survives(&from) && survives(&to))
}

/// The nodes as if those that are cut off had crashed.
pub(crate) struct Survivors<'a, P: Pattern> {
    pub(crate) members: &'a Members<P>,
    pub(crate) cut_off: &'a [bool],
}

impl<P: Pattern> Nodes<P> for Survivors<'_, P> {
    fn count(&self) -> u16 {
        self.members.count()
    }

    fn node(&self, id: NodeId) -> Option<&P::Node> {
        self.members.node(id).filter(|_| !self.cut_off[id.index()])
    }

    fn disk(&self, id: NodeId) -> &P::Disk {
        self.members.disk(id)
    }

    fn name(&self, id: NodeId) -> &str {
        self.members.name(id)
    }
}

/// What each liveness property waits for among the survivors.
#[derive(Clone, Default)]
pub(crate) struct SurvivorWaits(Vec<Waits>);

impl SurvivorWaits {
    /// Replaces the outstanding work of a property.
    pub(crate) fn update(&mut self, property: usize, keys: &[u64], now: Time, allowance: Duration) {
        if !keys.is_empty() && self.0.len() <= property {
            self.0.resize(property + 1, Waits::default());
        }
        if let Some(waits) = self.0.get_mut(property) {
            waits.update(keys, now, allowance);
        }
    }

    /// The part of a wait of the whole cluster that the survivors have shared, if they still do.
    pub(crate) fn share_of(&self, property: usize, mut wait: Wait) -> Option<Wait> {
        wait.since = wait.since.max(self.0.get(property)?.get(wait.key)?.since);
        Some(wait)
    }
}
