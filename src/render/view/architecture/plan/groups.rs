//! The nested groups into which the blocks of a large design fold.
//!
//! A block forms a group with what only it uses: the blocks that it dominates. Where that leaves many side by side,
//! they are grouped by the prefixes of their names, then by kind, and then with their neighbours. The stores, caches
//! and brokers that many blocks share are what a design is about, and stay out of all groups.

use kernel::ids::NodeId;
use kernel::order::by_key;
use pattern::architecture::{Architecture, Kind};

use super::graph::{Graph, Search, Section, Vertex};
use super::{Card, Folding, inverse, sorted};
use crate::geometry::Rect;

/// Into how many parts a group unfolds at most, besides the block that owns them.
const PARTS: usize = 5;
/// A store, cache or broker with so many edges is shared. So many of them stay out of the groups.
const SHARED_EDGES: usize = 3;
const MOST_SHARED: usize = 6;

/// A forest whose leaves are the blocks, under their own indices.
pub struct Groups<'a> {
    architecture: &'a Architecture,
    /// The region of each node, if it has a frame.
    regions: Vec<Option<usize>>,
    /// The frames that each block has cards in. Only blocks that agree in them are folded together.
    homes: Vec<Vec<Option<usize>>>,
    /// The longest path to each block.
    levels: Vec<u64>,
    all: Vec<Group<'a>>,
}

struct Group<'a> {
    parent: Option<usize>,
    /// Its blocks, beginning with the one that it may be named after.
    blocks: Vec<usize>,
    naming: Naming<'a>,
    title: String,
    /// Its title before the user took any blocks out of it.
    whole_title: String,
}

#[derive(Clone, Copy, PartialEq)]
enum Naming<'a> {
    /// `orders +4`, for a block with what only it uses.
    Owner,
    /// The same, for blocks that have nothing in common but their place.
    Neighbours,
    /// `orders`
    Prefix(&'a str),
    /// `9 services`, or `9 consumer services` if all their names end alike.
    Count,
}

impl<'a> Groups<'a> {
    pub fn of(architecture: &'a Architecture, has_frames: bool) -> Self {
        let blocks = &architecture.blocks;
        let nodes = blocks.iter().map(|it| it.nodes.end).max().unwrap_or(0);
        let region = |node| architecture.region_of(NodeId(node)).filter(|_| has_frames);
        let regions = (0..nodes).map(region).collect();
        let mut groups = Groups {
            architecture,
            regions,
            homes: Vec::new(),
            levels: vec![0; blocks.len()],
            all: Vec::new(),
        };
        for (index, block) in blocks.iter().enumerate() {
            let mut home = Vec::new();
            for region in block.ids().map(|it| groups.regions[it.index()]) {
                if !home.contains(&region) {
                    home.push(region);
                }
            }
            groups.homes.push(home);
            groups.push(vec![index], Naming::Owner);
        }
        groups.nest();
        shared_blocks(architecture).into_iter().for_each(|block| groups.detach(block));
        groups.all.iter_mut().for_each(|group| group.title.clear());
        for group in 0..groups.all.len() {
            groups.name(group);
            groups.all[group].whole_title = groups.all[group].title.clone();
        }
        groups
    }

    fn push(&mut self, blocks: Vec<usize>, naming: Naming<'a>) -> usize {
        let (title, whole_title) = Default::default();
        self.all.push(Group { parent: None, blocks, naming, title, whole_title });
        self.all.len() - 1
    }

    /// Whether two blocks can be in one group.
    fn are_alike(&self, a: usize, b: usize) -> bool {
        let is_load = |it: usize| self.architecture.blocks[it].kind == Kind::Load;
        let (ours, theirs) = (&self.homes[a], &self.homes[b]);
        is_load(a) == is_load(b)
            && ours.len() == theirs.len()
            && ours.iter().all(|it| theirs.contains(it))
    }

    /// Builds the groups from the tree of dominators, whose root has the index after the last block.
    fn nest(&mut self) {
        let (root, edges) = (self.all.len(), &self.architecture.edges);
        let rank = Search::of(root, &mut edges.iter().map(|it| (it.from, it.to))).rank;
        let (order, mut dominator) = (inverse(&rank), vec![None; root]);
        for edge in sorted(edges.len(), &|it| rank[edges[it].from] as u64) {
            let (mut from, to) = (edges[edge].from, edges[edge].to);
            if rank[from] >= rank[to] {
                continue;
            }
            self.levels[to] = self.levels[to].max(self.levels[from] + 1);
            let mut other = dominator[to].unwrap_or(from);
            while from != other && from.max(other) < root {
                let later = if rank[from] > rank[other] { &mut from } else { &mut other };
                *later = dominator[*later].unwrap_or(root);
            }
            dominator[to] = Some(from.max(other));
        }
        let mut parts = vec![Vec::new(); root + 1];
        for &block in order.iter().rev() {
            let mut own = self.bunch(std::mem::take(&mut parts[block]));
            own.insert(0, block);
            let mut above = dominator[block].unwrap_or(root);
            while above < root && !self.are_alike(above, block) {
                above = dominator[above].unwrap_or(root);
            }
            parts[above].push(self.join(&own, Naming::Owner));
        }
        for alike in self.classes(&parts[root], &|a, b| self.are_alike(a, b)) {
            let parts = self.bunch(alike);
            self.join(&parts, Naming::Count);
        }
    }

    /// Divides groups into classes by a relation between their first blocks.
    fn classes(&self, groups: &[usize], same: &dyn Fn(usize, usize) -> bool) -> Vec<Vec<usize>> {
        let first = |group: usize| self.all[group].blocks[0];
        let mut classes: Vec<Vec<usize>> = Vec::new();
        for &group in groups {
            match classes.iter_mut().find(|it| same(first(it[0]), first(group))) {
                Some(class) => class.push(group),
                None => classes.push(vec![group]),
            }
        }
        classes
    }

    /// Groups siblings until only a few are left.
    fn bunch(&mut self, mut parts: Vec<usize>) -> Vec<usize> {
        by_key(&mut parts, |it| self.all[*it].blocks[0] as u64);
        if parts.len() < 3 {
            return parts;
        }
        let blocks = &self.architecture.blocks;
        let prefix = |it: usize| blocks[it].name.split(['-', '_']).next().unwrap_or_default();
        let by_prefix = self.classes(&parts, &|a, b| prefix(a) == prefix(b));
        if by_prefix.len() > 1 {
            parts.clear();
            for class in by_prefix {
                let naming = Naming::Prefix(prefix(self.all[class[0]].blocks[0]));
                let is_several = class.len() > 1;
                let class = self.bunch(class);
                let group = self.join(&class, naming);
                if is_several {
                    self.all[group].naming = naming;
                }
                parts.push(group);
            }
        }
        if parts.len() > PARTS {
            // What is a group already has a better name than its kind.
            let (single, groups): (Vec<usize>, _) =
                parts.iter().partition(|it| **it < blocks.len());
            parts = groups;
            for class in self.classes(&single, &|a, b| blocks[a].kind == blocks[b].kind) {
                let class = self.chunk(class);
                parts.push(self.join(&class, Naming::Count));
            }
        }
        self.chunk(parts)
    }

    /// Groups neighbours until only a few are left.
    fn chunk(&mut self, mut parts: Vec<usize>) -> Vec<usize> {
        by_key(&mut parts, |it| self.levels[self.all[*it].blocks[0]]);
        // A broker that many use would make its group look like their common dependency.
        let is_broker =
            |it: &usize| self.architecture.blocks[self.all[*it].blocks[0]].kind == Kind::Broker;
        let broker = parts
            .iter()
            .position(is_broker)
            .filter(|_| !parts.iter().all(is_broker))
            .map(|it| parts.remove(it));
        while parts.len() + broker.iter().len() > PARTS {
            let size = Ord::clamp(parts.len().div_ceil(PARTS), 3, PARTS);
            parts = parts.chunks(size).map(|it| self.join(it, Naming::Neighbours)).collect();
        }
        parts.extend(broker);
        parts
    }

    fn join(&mut self, parts: &[usize], naming: Naming<'a>) -> usize {
        if let [only] = parts {
            return *only;
        }
        let mut blocks = Vec::new();
        for part in parts {
            self.all[*part].parent = Some(self.all.len());
            blocks.extend_from_slice(&self.all[*part].blocks);
        }
        self.push(blocks, naming)
    }

    /// Gives a group a title that no other has.
    fn name(&mut self, group: usize) {
        let (Group { blocks, naming, .. }, all) = (&self.all[group], &self.architecture.blocks);
        let Some(first) = blocks.first().map(|it| &all[*it]) else { return };
        if group < all.len() {
            self.all[group].title = first.label.clone();
            return;
        }
        let plural = match first.kind {
            _ if blocks.iter().any(|it| all[*it].kind != first.kind) => "blocks",
            Kind::Load => "loads",
            Kind::Service => "services",
            Kind::External => "externals",
            Kind::Store => "stores",
            Kind::Cache => "caches",
            Kind::Broker => "brokers",
        };
        let suffix = |block: &usize| all[*block].name.rsplit_once(['-', '_']).map(|(_, last)| last);
        let is_shared = |word: &&str| {
            !plural.starts_with(word) && blocks.iter().all(|block| suffix(block) == Some(word))
        };
        let plural = suffix(&blocks[0])
            .filter(is_shared)
            .map_or(plural.into(), |word| format!("{word} {plural}"));

        let others = blocks.len() - 1;
        let title = |attempt| match (attempt, naming) {
            (0, Naming::Prefix(prefix)) => (*prefix).to_owned(),
            (0, Naming::Count) => format!("{} {plural}", blocks.len()),
            (0 | 1, _) => format!("{} +{others}", first.label),
            _ => format!("{} +{others} ({attempt})", first.label),
        };
        let is_free = |title: &String| {
            let is_taken = |it: &Group| it.title == *title || it.whole_title == *title;
            !self.all.iter().any(is_taken)
        };
        self.all[group].title = (0_usize..).map(title).find(is_free).unwrap_or_default();
    }

    /// Takes the blocks in focus, and the parts of the opened groups, out of all groups.
    pub fn apply(&mut self, folding: &Folding) {
        let count = self.homes.len();
        folding.focus.iter().filter(|it| **it < count).for_each(|it| self.detach(*it));
        for title in &folding.opened {
            let is_named = |it: &Group| it.title == *title || it.whole_title == *title;
            let Some(group) = self.all[count..].iter().position(is_named) else { continue };
            self.detach(count + group);
            self.all[count + group].blocks.clear();
            for part in self.all.iter_mut().filter(|it| it.parent == Some(count + group)) {
                part.parent = None;
            }
        }
    }

    fn detach(&mut self, group: usize) {
        let (blocks, mut above) = (self.all[group].blocks.clone(), self.all[group].parent.take());
        while let Some(group) = above {
            self.all[group].blocks.retain(|it| !blocks.contains(it));
            if self.all[group].naming != Naming::Prefix(&self.all[group].title) {
                self.name(group);
            }
            above = self.all[group].parent;
        }
    }

    /// The groups of several blocks in the order in which they unfold: level by level, and the largest first. Groups of
    /// mere neighbours are no level of their own.
    pub fn unfolding(&self) -> Vec<usize> {
        let mut depths = vec![0; self.all.len()];
        for (index, group) in self.all.iter().enumerate().rev() {
            let own = u64::from(group.naming != Naming::Neighbours);
            depths[index] = group.parent.map_or(0, |it| depths[it] + own);
        }
        let key = |it: usize| {
            // A group comes before a part that has all its blocks.
            depths[it] << 32
                | u64::from(!(self.all[it].blocks.len() as u16)) << 16
                | u64::from(!(it as u16))
        };
        let mut groups = sorted(self.all.len(), &key);
        groups.retain(|it| self.all[*it].blocks.len() > 1);
        groups
    }

    /// Whether a group has a card if these groups are unfolded.
    pub fn is_shown(&self, group: usize, open: &[usize]) -> bool {
        self.all[group].parent.is_none_or(|parent| open.contains(&parent))
    }

    /// The graph with these groups unfolded.
    pub fn graph(&self, open: &[usize]) -> Graph {
        let (vertices, cards) = self.vertices(open);
        Graph::of(self.architecture, vertices, &cards)
    }

    /// The vertices, and which of them each block has.
    fn vertices(&self, open: &[usize]) -> (Vec<Vertex>, Vec<Vec<usize>>) {
        let mut is_open = vec![false; self.all.len()];
        open.iter().for_each(|it| is_open[*it] = true);
        let has_frames = self.regions.iter().any(Option::is_some);
        let (mut vertices, mut cards) = (Vec::new(), vec![Vec::new(); self.homes.len()]);
        for (index, block) in self.architecture.blocks.iter().enumerate() {
            if !cards[index].is_empty() {
                continue;
            }
            let (mut group, mut above) = (index, self.all[index].parent);
            while let Some(next) = above {
                if !is_open[next] && self.all[next].blocks.len() > self.all[group].blocks.len() {
                    group = next;
                }
                above = self.all[next].parent;
            }
            for &region in &self.homes[index] {
                let section = match block.kind {
                    _ if region.is_some() || !has_frames => Section::Inside,
                    Kind::Load => Section::Before,
                    _ => Section::After,
                };
                self.all[group].blocks.iter().for_each(|it| cards[*it].push(vertices.len()));
                let is_itself = group == index || block.kind == Kind::Load;
                vertices.push(Vertex {
                    group,
                    region,
                    section,
                    kind: if is_itself { block.kind } else { Kind::Service },
                });
            }
        }
        (vertices, cards)
    }

    fn nodes(&self, group: usize, region: Option<usize>) -> impl Iterator<Item = NodeId> {
        let nodes =
            self.all[group].blocks.iter().flat_map(|it| self.architecture.blocks[*it].ids());
        nodes.filter(move |it| self.regions[it.index()] == region)
    }

    /// The card of a vertex, without its area.
    pub fn card(&self, vertex: &Vertex) -> Card {
        let Vertex { group, region, .. } = *vertex;
        let Group { title, blocks, .. } = &self.all[group];
        let mut nodes: Vec<NodeId> = self.nodes(group, region).collect();
        by_key(&mut nodes, |it| it.0.into());
        Card { area: Rect::default(), title: title.clone(), blocks: blocks.clone(), nodes }
    }
}

/// The stores, caches and brokers with the most edges.
fn shared_blocks(Architecture { blocks, edges, .. }: &Architecture) -> Vec<usize> {
    let degree =
        |block: usize| edges.iter().filter(|edge| edge.from == block || edge.to == block).count();
    let mut shared = sorted(blocks.len(), &|block| !(degree(block) as u64));
    shared.retain(|block| {
        matches!(blocks[*block].kind, Kind::Store | Kind::Cache | Kind::Broker)
            && degree(*block) >= SHARED_EDGES
    });
    shared.truncate(MOST_SHARED);
    shared
}
