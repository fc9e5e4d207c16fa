//! The Merkle trees of the last two replicas that found a difference, and how far they have descended.
//!
//! A tree is an array of hashes, level by level: the root is at 0, the children of `i` are at `2i + 1` and `2i + 2`,
//! and the leaves come last. Each leaf covers a range of keys.

use super::*;
use crate::quorum::protocol::merkle::{self, Compared, LEAVES, Tree, level};
use crate::quorum::view::short_hash;
use common::logs::talk;
use pattern::figure::hash_trees::{HashTree, HashTrees};

pub(super) const TITLE: &str = "Merkle trees";
const ROOT: usize = 0;
const FIRST_LEAF: usize = LEAVES - 1;
const HASHES: usize = FIRST_LEAF + LEAVES;

#[derive(Clone, Default)]
pub(super) struct Trees {
    /// What each node had compared after its last event.
    seen: VecMap<NodeId, Compared>,
    /// The comparison that is shown.
    last: Option<Comparison>,
}

#[derive(Clone)]
struct Comparison {
    pair: [NodeId; 2],
    /// The trees when the comparison began.
    trees: [Tree; 2],
    /// The letters of the keys in each leaf.
    ranges: Vec<String>,
    began: Time,
    /// How many levels have been compared.
    levels: u32,
}

impl Trees {
    /// After an event at a replica: if it has just compared a level of hashes, begins or advances the comparison shown.
    pub(super) fn observe(&mut self, params: &Quorum, cluster: &Cluster, id: NodeId) {
        let Some(Node::Replica(replica)) = cluster.node(id) else { return };
        let Some(latest) = replica.repairs.compared else {
            // The replica has compared nothing since it booted.
            self.seen.remove(&id);
            return;
        };
        if self.seen.get(&id) == Some(&latest) {
            return;
        }
        self.seen.insert(id, latest);
        let Compared { peer, depth, .. } = latest;
        let pair = [id.min(peer), id.max(peer)];

        // A comparison begins with the roots, at depth 0. The one that is shown stays for an interval of anti-entropy,
        // so that it can be followed to its end.
        let every = params.repair_every;
        let may_replace = self.last.as_ref().is_none_or(|last| last.began + every <= cluster.now);
        if depth == 0 && may_replace {
            let comparison = Comparison::of(params, cluster, pair);
            if comparison.differs() {
                self.last = Some(comparison);
            }
        }
        if let Some(last) = &mut self.last
            && last.pair == pair
        {
            last.levels = last.levels.max(depth + 1);
        }
    }

    /// The panel and its caption, unless anti-entropy is off or no two nodes share keys.
    pub(super) fn show(&self, params: &Quorum, cluster: &Cluster) -> Option<(Content, String)> {
        if params.repair_every == Duration::ZERO {
            return None;
        }
        let shown = self.last.clone().or_else(|| most_telling(params, cluster))?;
        let (result, caption) = shown.progress(params, cluster);
        let trees = [0, 1].map(|side| HashTree {
            node: shown.pair[side],
            label: cluster.name(shown.pair[side]).into(),
            hashes: collect((0..HASHES).map(|index| shown.chip(side, index))),
        });
        let trees = HashTrees { trees, ranges: shown.ranges, result: Some(result) };
        Some((Content::HashTrees(trees), caption))
    }
}

/// Before any comparison has found a difference: two replicas that differ, or else the first two.
fn most_telling(params: &Quorum, cluster: &Cluster) -> Option<Comparison> {
    let pairs = (0..params.nodes).flat_map(|a| (a..params.nodes).map(move |b| [a, b].map(NodeId)));
    let partners = pairs.filter(|pair| merkle::share_keys(params, *pair));
    let comparisons = partners.map(|pair| Comparison::of(params, cluster, pair));
    // `false` sorts first, and the first of equal keys wins.
    comparisons.min_by_key(|comparison| !comparison.differs())
}

impl Comparison {
    /// The trees of two replicas as they are now, with no level compared yet.
    fn of(params: &Quorum, cluster: &Cluster, pair: [NodeId; 2]) -> Comparison {
        let mut ranges = vec![String::new(); LEAVES];
        for (key, _) in pair.iter().flat_map(|id| merkle::shared(params, cluster.disk(*id), pair)) {
            let range = &mut ranges[usize::from(merkle::leaf(key)) - FIRST_LEAF];
            let letter = char::from(key.0);
            if !range.contains(letter) {
                range.push(letter);
            }
        }
        let trees = pair.map(|id| merkle::tree(params, cluster.disk(id), pair));
        Comparison { pair, trees, ranges, began: cluster.now, levels: 0 }
    }

    /// The line below the trees, and the caption.
    fn progress(&self, params: &Quorum, cluster: &Cluster) -> (Chip, String) {
        let [a, b] = self.pair.map(|id| cluster.name(id));
        let levels = self.levels;
        let height = level(FIRST_LEAF) + 1;
        // A comparison takes a few round trips, and the next one begins after an interval.
        let is_old = self.began + params.repair_every * 2 < cluster.now;
        let is_stuck = is_old || !talk(cluster, self.pair[0], self.pair[1]);

        if levels == 0 && self.differs() {
            let caption =
                format!("{a} and {b} differ, but have not compared their Merkle trees yet");
            (marked("the root hashes differ", Hue::Trying), caption)
        } else if levels == 0 {
            let caption =
                format!("The root hashes of {a} and {b} are equal, so all their keys are");
            (marked("equal roots: nothing to send", Hue::Good), caption)
        } else if levels < height && is_stuck {
            let caption = format!(
                "{a} and {b} found different hashes, but their comparison has not got further"
            );
            (marked(format!("stopped at level {levels} of {height}"), Hue::Trying), caption)
        } else if levels < height {
            let caption = format!("{a} and {b} descend into the subtrees whose hashes differ");
            (marked(format!("level {levels} of {height} differs"), Hue::Trying), caption)
        } else {
            let ranges = (FIRST_LEAF..HASHES).filter(|leaf| self.differs_at(*leaf)).count();
            let caption =
                format!("{a} and {b} differed in {ranges} of {LEAVES} ranges, and sent no others");
            (marked(format!("{ranges} of {LEAVES} ranges sent"), Hue::Good), caption)
        }
    }

    fn differs(&self) -> bool {
        self.differs_at(ROOT)
    }

    fn differs_at(&self, index: usize) -> bool {
        self.trees[0][index] != self.trees[1][index]
    }

    /// A hash is solid if it was found to differ, tinted if it was found equal, and plain if it was not sent.
    /// Below the root, a hash is sent only if its parent differs. `|` separates a text from its shorter form.
    fn chip(&self, side: usize, index: usize) -> Chip {
        let text = short_hash(self.trees[side][index]);
        let parent = |index: usize| (index - 1) / 2;
        let is_compared =
            level(index) < self.levels && (index == ROOT || self.differs_at(parent(index)));
        match (is_compared, self.differs_at(index)) {
            (true, true) => Chip::new(text + "|≠", Hue::Trying, Fill::Solid),
            (true, false) => Chip::new(text + "|=", Hue::Good, Fill::Light),
            (false, _) => Chip::new(text, Hue::Quiet, Fill::Outline),
        }
    }
}
