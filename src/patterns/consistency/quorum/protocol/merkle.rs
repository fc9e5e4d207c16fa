//! Anti-entropy with Merkle trees (DeCandia et al. 2007, 4.7).
//!
//! Two nodes hash the keys that both replicate. They exchange their trees level by level, descend only where the
//! hashes differ, and in the end send each other only the ranges of the leaves that differ.

use std::hash::Hash;

use super::*;
use common::digest::digest_of;

/// The number of ranges into which keys are divided.
pub(crate) const LEAVES: usize = 8;
/// The place of a hash in a tree, level by level: the root is 0, and the children of `i` are `2i + 1` and `2i + 2`.
pub(crate) type Index = u8;
/// The hashes of a tree. That of an empty subtree is 0.
pub(crate) type Tree = [u32; 2 * LEAVES - 1];
pub(crate) type Row = (Key, Siblings);

/// What a node remembers of anti-entropy.
#[derive(Clone, Debug, Default, Hash)]
pub(crate) struct Repairs {
    /// The node with which it last started a comparison.
    partner: Option<NodeId>,
    pub(crate) compared: Option<Compared>,
}

/// For the figure: a node's latest comparison of hashes, and how many it has made.
#[derive(Clone, Copy, Debug, PartialEq, Hash)]
pub(crate) struct Compared {
    count: u32,
    pub(crate) peer: NodeId,
    pub(crate) depth: u32,
}

impl Repairs {
    /// Sends the root hash to the next node of the ring that shares keys with this one.
    pub(super) fn start(&mut self, cx: &mut Context) {
        let params = cx.params();
        let me = cx.me();
        let previous = self.partner.unwrap_or(me).0;
        let mut others = (1..=params.nodes).map(|step| NodeId((previous + step) % params.nodes));
        self.partner = others.find(|other| share_keys(params, [me, *other]));
        if let Some(partner) = self.partner {
            let root = tree(params, cx.disk, [me, partner])[0];
            cx.send(partner, Message::Hashes(vec![(0, root)]));
        }
    }

    /// Compares hashes of one level, and responds with what is below those that differ: more hashes, or the data.
    pub(super) fn on_hashes(&mut self, from: NodeId, hashes: &[(Index, u32)], cx: &mut Context) {
        let depth = hashes.first().map_or(0, |(index, _)| level(usize::from(*index)));
        let count = self.compared.map_or(0, |last| last.count) + 1;
        self.compared = Some(Compared { count, peer: from, depth });

        let pair = [cx.me(), from];
        let tree = tree(cx.params(), cx.disk, pair);
        let own = |index: Index| tree[usize::from(index)];
        let differing = hashes.iter().filter(|(index, hash)| own(*index) != *hash);
        let differing = collect(differing.map(|(index, _)| *index));
        if differing.is_empty() {
            return;
        }

        let response = if depth == level(LEAVES) {
            let mut rows = shared(cx.params(), cx.disk, pair);
            rows.retain(|(key, _)| differing.contains(&leaf(*key)));
            Message::Ranges(differing, rows)
        } else {
            let children = differing.iter().flat_map(|index| [2 * index + 1, 2 * index + 2]);
            Message::Hashes(collect(children.map(|child| (child, own(child)))))
        };
        cx.send(from, response);
    }
}

/// Stores the rows of another node, and sends back what that node lacks in the ranges of these leaves.
pub(super) fn on_ranges(from: NodeId, leaves: &[Index], rows: &[Row], cx: &mut Context) {
    let params = cx.params();
    for (key, versions) in rows {
        for version in &versions.0 {
            if !tombstones::is_spent(*key, version, cx) {
                replica::store(cx.me(), *key, version, cx);
            }
        }
    }

    let sender_has = |key: Key, own: &Siblings| {
        rows.iter().any(|(sent, theirs)| *sent == key && theirs.has_all(own, params))
    };
    let mut lacking = shared(params, cx.disk, [cx.me(), from]);
    lacking.retain(|(key, own)| leaves.contains(&leaf(*key)) && !sender_has(*key, own));
    // The reply names no leaves, which ends the exchange.
    if !lacking.is_empty() {
        cx.send(from, Message::Ranges(Vec::new(), lacking));
    }
}

/// Whether two different nodes are close enough on the ring to have keys in common.
pub(crate) fn share_keys(params: &Quorum, [a, b]: [NodeId; 2]) -> bool {
    let distance = a.0.abs_diff(b.0);
    a != b && distance.min(params.nodes - distance) < params.replicas
}

/// What a disk has of the keys that both nodes replicate.
pub(crate) fn shared(params: &Quorum, disk: &Disk, pair: [NodeId; 2]) -> Vec<Row> {
    let is_shared = |key: Key| pair.iter().all(|id| params.owns(*id, key));
    collect(disk.versions.iter().filter(|(key, _)| is_shared(*key)).cloned())
}

/// The Merkle tree of the keys that both nodes replicate.
pub(crate) fn tree(params: &Quorum, disk: &Disk, pair: [NodeId; 2]) -> Tree {
    let mut tree = Tree::default();
    for (key, versions) in &shared(params, disk, pair) {
        let sum = &mut tree[usize::from(leaf(*key))];
        // A sum does not depend on the order in which siblings have arrived.
        for version in &versions.0 {
            *sum = sum.wrapping_add(hash(&(key, version)));
        }
    }
    for index in (0..LEAVES - 1).rev() {
        let children = (tree[2 * index + 1], tree[2 * index + 2]);
        tree[index] = if children == (0, 0) { 0 } else { hash(&children) };
    }
    tree
}

/// The leaf whose range has a key.
pub(crate) fn leaf(key: Key) -> Index {
    (LEAVES - 1 + usize::from(key.0 - b'a') % LEAVES) as Index
}

/// The level of an index; 0 for the root.
pub(crate) fn level(index: usize) -> u32 {
    (index + 1).ilog2()
}

fn hash(value: &impl Hash) -> u32 {
    digest_of(value) as u32
}
