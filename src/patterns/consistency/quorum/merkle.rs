//! Anti-entropy with Merkle trees (DeCandia et al. 2007, 4.7).
//!
//! Two nodes hash the keys that both replicate. They exchange their trees level by level, descend only where the
//! hashes differ, and in the end send each other only the ranges of the leaves that differ.

use std::hash::{Hash, Hasher};

use super::options::Maintenance;
use super::testimony;
use super::versions::Siblings;
use super::{Context, Disk, Quorum, tombstones};
use kernel::digest::Digest;
use kernel::history::Key;
use pattern::prelude::*;

/// The place of a hash in a tree, level by level from the root.
pub(super) type Index = u8;
/// The hashes of a tree. That of an empty subtree is 0.
pub(super) type Tree = [u32; 2 * LEAVES - 1];
/// How often a node has compared hashes, with whom it did so last, and at which level of the tree.
pub(super) type Compared = (u32, NodeId, u32);

/// The number of ranges into which keys are divided.
pub(super) const LEAVES: usize = 8;

/// What a node remembers of anti-entropy.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Repairs {
    /// The node that it has started a comparison with last.
    partner: Option<NodeId>,
    pub(super) compared: Option<Compared>,
}

impl Repairs {
    /// Sends the root hash to the next node that shares keys with this one.
    pub(super) fn start(&mut self, ctx: &mut Context) {
        let (me, nodes) = (ctx.cx.me(), ctx.rules.nodes);
        let after = self.partner.unwrap_or(me).0;
        let mut others = (1..=nodes).map(|step| NodeId((after + step) % nodes));
        self.partner = others.find(|it| share_keys(ctx.rules, [me, *it]));
        if let Some(partner) = self.partner {
            let root = tree(ctx.rules, ctx.disk, [me, partner])[0];
            ctx.cx.send_added(partner, Maintenance::Hashes(vec![(0, root)]));
        }
    }

    /// Compares hashes of one level, and responds with what is below those that differ.
    pub(super) fn compare(&mut self, ctx: &mut Context, from: NodeId, hashes: &[(Index, u32)]) {
        let pair = [ctx.cx.me(), from];
        let own = tree(ctx.rules, ctx.disk, pair);
        let depth = hashes.first().map_or(0, |it| level(it.0.into()));
        self.compared = Some((self.compared.map_or(0, |it| it.0) + 1, from, depth));
        let differ = |(index, hash): &&(Index, u32)| own[usize::from(*index)] != *hash;
        let differing = collect(hashes.iter().filter(differ).map(|it| it.0));
        if differing.is_empty() {
            return;
        }
        let response = if depth == level(LEAVES) {
            let rows =
                shared(ctx.rules, ctx.disk, pair).filter(|it| differing.contains(&leaf(it.0)));
            let rows = collect(rows.cloned());
            Maintenance::Ranges(differing, rows)
        } else {
            let children = differing.iter().flat_map(|it| [2 * it + 1, 2 * it + 2]);
            Maintenance::Hashes(collect(children.map(|it| (it, own[usize::from(it)]))))
        };
        ctx.cx.send_added(from, response);
    }
}

/// Stores the versions of another node, and returns those that it lacks in the ranges of these leaves.
pub(super) fn merge(ctx: &mut Context, from: NodeId, leaves: &[Index], rows: &[(Key, Siblings)]) {
    let rules = ctx.rules;
    for (key, versions) in rows {
        for version in &versions.0 {
            if !tombstones::is_spent(ctx, *key, version) {
                let stored = ctx.disk.versions.get_or_insert_with(*key, Siblings::default);
                testimony::store(rules, ctx.cx, stored, *key, version);
            }
        }
    }
    let lacks = |(key, own): &&(Key, Siblings)| {
        leaves.contains(&leaf(*key))
            && !rows.iter().any(|it| it.0 == *key && it.1.has_all(own, rules))
    };
    let lacking = collect(shared(rules, ctx.disk, [ctx.cx.me(), from]).filter(lacks).cloned());
    if !lacking.is_empty() {
        ctx.cx.send_added(from, Maintenance::Ranges(Vec::new(), lacking));
    }
}

/// Whether these are two nodes that are replicas of the same keys.
pub(super) fn share_keys(rules: &Quorum, [a, b]: [NodeId; 2]) -> bool {
    let distance = a.0.abs_diff(b.0);
    a != b && distance.min(rules.nodes - distance) < rules.replicas
}

/// What a disk has of the keys that both nodes replicate.
pub(super) fn shared<'a>(
    rules: &'a Quorum,
    disk: &'a Disk,
    pair: [NodeId; 2],
) -> impl Iterator<Item = &'a (Key, Siblings)> {
    disk.versions.iter().filter(move |(key, _)| pair.iter().all(|it| rules.owns(*it, *key)))
}

/// The tree of those keys.
pub(super) fn tree(rules: &Quorum, disk: &Disk, pair: [NodeId; 2]) -> Tree {
    let mut tree = Tree::default();
    for (key, versions) in shared(rules, disk, pair) {
        let sum = &mut tree[usize::from(leaf(*key))];
        // A sum does not depend on the order in which siblings have arrived.
        *sum = versions.0.iter().fold(*sum, |sum, it| sum.wrapping_add(hash(&(key, it))));
    }
    for index in (0..LEAVES - 1).rev() {
        let children = (tree[2 * index + 1], tree[2 * index + 2]);
        tree[index] = if children == (0, 0) { 0 } else { hash(&children) };
    }
    tree
}

/// The leaf whose range has a key.
pub(super) fn leaf(key: Key) -> Index {
    (LEAVES - 1 + usize::from(key.0 - b'a') % LEAVES) as Index
}

/// The level of an index; 0 for the root.
pub(super) fn level(index: usize) -> u32 {
    (index + 1).ilog2()
}

/// A hash as it is shown.
pub(super) fn short(hash: u32) -> String {
    if hash == 0 { "–".into() } else { format!("{:02x}", hash >> 24) }
}

fn hash(value: &impl Hash) -> u32 {
    let mut digest = Digest::EMPTY;
    value.hash(&mut digest);
    digest.finish() as u32
}
