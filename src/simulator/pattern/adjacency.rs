//! Which nodes exchange messages, by their roles. Links are drawn, can be cut, and meet the faults of a
//! search, between these nodes.

use crate::declare::{Arrangement, Info, Outline};
use kernel::ids::NodeId;

/// The links between all nodes of a cluster.
#[derive(Clone, Debug, PartialEq)]
pub struct Adjacency {
    /// The role of each node.
    roles: Vec<u8>,
    /// Pairs of linked roles, the smaller one first.
    pairs: Vec<(u8, u8)>,
    /// The roles that take no part in the protocol, such as clients next to a ring of servers.
    aside: Vec<u8>,
}

impl Adjacency {
    /// The links of a cluster with these roles.
    pub fn of(info: &Info, roles: &[u8]) -> Adjacency {
        let all = || 0..info.roles.len() as u8;
        let is_client = |role: u8| info.roles[usize::from(role)].outline == Outline::Square;
        let pairs = || all().flat_map(|a| all().skip(a.into()).map(move |b| (a, b)));
        let pairs: Vec<(u8, u8)> = match (info.links, info.arrangement) {
            ([], Arrangement::Ring) => {
                pairs().filter(|(a, b)| !(is_client(*a) && is_client(*b))).collect()
            }
            ([], Arrangement::Tiers) => {
                pairs().filter(|(a, b)| are_neighbours(info, roles, *a, *b)).collect()
            }
            (named, _) => named.iter().map(|(a, b)| (*a.min(b), *a.max(b))).collect(),
        };
        let aside = match info.arrangement {
            Arrangement::Ring => all().filter(|role| is_client(*role)).collect(),
            // In this arrangement clients are where the work begins, and can be partitioned like
            // other nodes.
            Arrangement::Tiers => Vec::new(),
        };
        Adjacency { roles: roles.to_vec(), pairs, aside }
    }

    /// Whether there is a link between two nodes.
    pub fn adjacent(&self, a: NodeId, b: NodeId) -> bool {
        let (a, b) = (self.role(a), self.role(b));
        self.pairs.contains(&(a.min(b), a.max(b)))
    }

    /// Whether a node takes no part in the protocol, such as a client next to a ring of servers. It
    /// reaches all sides of a partition, unless it is moved to one of them.
    pub fn is_bystander(&self, node: NodeId) -> bool {
        self.aside.contains(&self.role(node))
    }

    /// The links between some nodes, as pairs of indexes into the list.
    pub fn among(&self, nodes: &[NodeId]) -> Vec<(usize, usize)> {
        let places = || nodes.iter().enumerate();
        places()
            .flat_map(|(i, a)| {
                places()
                    .skip(i + 1)
                    .filter(|(_, b)| self.adjacent(*a, **b))
                    .map(move |(j, _)| (i, j))
            })
            .collect()
    }

    /// The nodes that exchange messages with a node.
    pub fn peers(&self, node: NodeId) -> Vec<NodeId> {
        let all = (0..self.roles.len() as u16).map(NodeId);
        all.filter(|other| *other != node && self.adjacent(node, *other)).collect()
    }

    /// The total number of links.
    pub fn count(&self) -> usize {
        let nodes = |role: u8| self.roles.iter().filter(|it| **it == role).count();
        let links = |(a, b): &(u8, u8)| match a == b {
            true => nodes(*a) * nodes(*a).saturating_sub(1) / 2,
            false => nodes(*a) * nodes(*b),
        };
        self.pairs.iter().map(links).sum()
    }

    /// The role of a node.
    pub fn role(&self, node: NodeId) -> u8 {
        self.roles.get(node.index()).copied().unwrap_or(0)
    }
}

/// Whether two roles are in neighbouring tiers. Tiers without nodes are skipped.
fn are_neighbours(info: &Info, roles: &[u8], a: u8, b: u8) -> bool {
    let tier = |role: u8| info.roles.get(usize::from(role)).map_or(0, |role| role.tier);
    let (low, high) = (tier(a).min(tier(b)), tier(a).max(tier(b)));
    low < high && !roles.iter().any(|role| (low + 1..high).contains(&tier(*role)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::declare::Role;

    /// Clients, a gateway, services and their stores.
    const FLOW: Info = Info {
        roles: &[
            Role { tier: 0, ..Role::CLIENT },
            Role { tier: 1, ..Role::NODE },
            Role { tier: 2, ..Role::NODE },
            Role { tier: 3, ..Role::NODE },
        ],
        arrangement: Arrangement::Tiers,
        ..Info::EMPTY
    };
    const NODES: [u8; 7] = [0, 0, 1, 2, 2, 3, 3];

    #[test]
    fn in_a_ring_all_are_tied_but_clients_among_themselves() {
        let info = Info { roles: &[Role::NODE, Role::CLIENT], ..Info::EMPTY };
        let adjacency = Adjacency::of(&info, &[0, 0, 0, 0, 0, 1, 1]);
        assert_eq!(adjacency.count(), 10 + 2 * 5);
        assert!(
            adjacency.adjacent(NodeId(0), NodeId(4)) && adjacency.adjacent(NodeId(5), NodeId(0))
        );
        assert!(!adjacency.adjacent(NodeId(5), NodeId(6)));
        assert!(adjacency.is_bystander(NodeId(6)) && !adjacency.is_bystander(NodeId(0)));
    }

    #[test]
    fn in_a_flow_neighbouring_tiers_are_linked() {
        let adjacency = Adjacency::of(&FLOW, &NODES);
        assert_eq!(adjacency.count(), 2 + 2 + 2 * 2);
        assert!(
            adjacency.adjacent(NodeId(0), NodeId(2)) && !adjacency.adjacent(NodeId(0), NodeId(3))
        );
        assert!(!adjacency.is_bystander(NodeId(0)));
        // Without a gateway, the clients are next to the services.
        let adjacency = Adjacency::of(&FLOW, &[0, 2]);
        assert!(adjacency.adjacent(NodeId(0), NodeId(1)));
    }

    #[test]
    fn a_pattern_can_name_its_ties() {
        let info = Info { links: &[(3, 2), (2, 2)], ..FLOW };
        let adjacency = Adjacency::of(&info, &NODES);
        assert!(
            adjacency.adjacent(NodeId(3), NodeId(4)) && adjacency.adjacent(NodeId(3), NodeId(6))
        );
        assert!(!adjacency.adjacent(NodeId(0), NodeId(2)));
        assert_eq!(adjacency.among(&[NodeId(3), NodeId(0), NodeId(5)]), [(0, 2)]);
    }
}
