//! The nested groups into which the blocks of a large design fold.
//!
//! The author's groups come first, and no group crosses regions. Any other block forms a group with what only it uses:
//! the blocks that it dominates. Where that leaves many side by side, they are grouped by the prefixes of their names,
//! then by kind, and then with their neighbours. The stores, caches and brokers that many blocks share are what a design
//! is about, and stay out of these groups.
//!
//! An arrow from `orders +4` reads as a call by `orders`, so a group has such a title only if that is true of every arrow.

use kernel::ids::NodeId;
use kernel::lists::distinct;
use kernel::order::by_key;
use pattern::architecture::{Architecture, Kind};

use super::graph::{Graph, Search, Section, Vertex};
use super::{Card, Folding, inverse, sorted};
use crate::architecture::details::Details;
use crate::geometry::Rect;

/// Into how many parts a group unfolds at most, besides the block that owns them.
const PARTS: usize = 5;
/// A store, cache or broker with so many edges is shared. So many of them stay out of the groups.
const SHARED_EDGES: usize = 3;
const MOST_SHARED: usize = 6;

/// A forest whose leaves are the blocks, under their own indices.
pub struct Groups<'a> {
    architecture: &'a Architecture,
    details: &'a Details,
    /// The region of each block's first node, if regions have no frames.
    unframed: Vec<Option<usize>>,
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
    /// `checkout`, for the blocks with `group=checkout`.
    Named(&'a str),
    /// `orders +4` or `orders group`, for this block with what only it uses.
    Owner(usize),
    /// `9 blocks`, for blocks that have nothing in common but their place.
    Neighbours,
    /// `orders`
    Prefix(&'a str),
    /// `9 services`, or `9 consumer services` if all their names end alike.
    Count,
}

impl<'a> Groups<'a> {
    pub fn of(architecture: &'a Architecture, details: &'a Details, has_frames: bool) -> Self {
        let blocks = &architecture.blocks;
        let nodes = blocks.iter().map(|it| it.nodes.end).max().unwrap_or(0);
        let region = |node| architecture.region_of(NodeId(node)).filter(|_| has_frames);
        let regions = (0..nodes).map(region).collect();
        let first_regions =
            blocks.iter().map(|block| architecture.region_of(NodeId(block.nodes.start)));
        let mut groups = Groups {
            architecture,
            details,
            unframed: first_regions.map(|region| region.filter(|_| !has_frames)).collect(),
            regions,
            homes: Vec::new(),
            levels: vec![0; blocks.len()],
            all: Vec::new(),
        };
        for (index, block) in blocks.iter().enumerate() {
            let home = distinct(block.ids().map(|it| groups.regions[it.index()]));
            groups.homes.push(home);
            groups.push(vec![index], Naming::Owner(index));
        }
        groups.nest();
        for block in shared_blocks(architecture) {
            if groups.given_name(block).is_none() {
                groups.detach(block);
            }
        }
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

    /// The name of the group that the author has put a block in.
    fn given_name(&self, block: usize) -> Option<&'a str> {
        self.details.block(block)?.group.as_deref()
    }

    pub fn is_named(&self, group: usize) -> bool {
        matches!(self.all[group].naming, Naming::Named(_))
    }

    pub fn is_arbitrary(&self, group: usize) -> bool {
        self.all[group].naming == Naming::Neighbours
    }

    /// Whether two blocks can be in one group.
    fn are_alike(&self, a: usize, b: usize) -> bool {
        let is_load = |it: usize| self.architecture.blocks[it].kind == Kind::Load;
        let (ours, theirs) = (&self.homes[a], &self.homes[b]);
        is_load(a) == is_load(b)
            && self.given_name(a) == self.given_name(b)
            && self.unframed[a] == self.unframed[b]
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

        // A named group neither owns other blocks nor has an owner.
        let is_named = |block: usize| self.given_name(block).is_some();
        let has_names = (0..root).any(is_named);
        for (block, owner) in dominator.iter_mut().enumerate() {
            owner.take_if(|owner| is_named(block) || is_named(*owner));
        }

        let mut parts = vec![Vec::new(); root + 1];
        for &block in order.iter().rev() {
            let mut own = self.bunch(std::mem::take(&mut parts[block]));
            own.insert(0, block);
            let mut above = dominator[block].unwrap_or(root);
            while above < root && !self.are_alike(above, block) {
                above = dominator[above].unwrap_or(root);
            }
            parts[above].push(self.join(&own, Naming::Owner(block)));
        }
        for mut alike in self.classes(&parts[root], &|a, b| self.are_alike(a, b)) {
            if let Some(name) = self.given_name(self.all[alike[0]].blocks[0]) {
                by_key(&mut alike, |block| *block as u64);
                self.join(&alike, Naming::Named(name));
                continue;
            }

            // One card for all that comes before and after the named groups would look like a cycle.
            let parts = self.bunch(alike);
            if !has_names {
                self.join(&parts, Naming::Count);
            }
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

        let place = self.unframed[blocks[0]].map_or(String::new(), |region| {
            format!(" in {}", self.architecture.regions[region].whole.name)
        });
        let choices = match *naming {
            Naming::Named(name) | Naming::Prefix(name) => {
                vec![name.into(), format!("{name} group")]
            }
            Naming::Owner(owner) if owner == blocks[0] => {
                match self.has_all_arrows(owner, blocks) {
                    true => vec![format!("{} +{}", first.label, blocks.len() - 1)],
                    false => vec![format!("{} group", first.label)],
                }
            }
            _ => vec![format!("{} {plural}{place}", blocks.len())],
        };
        let numbered =
            (2_usize..).map(|number| format!("{} ({number})", choices[choices.len() - 1]));
        let is_free = |title: &String| {
            let mut others = self.all[..group].iter().chain(&self.all[group + 1..]);
            !others.any(|other| other.title == *title || other.whole_title == *title)
        };
        self.all[group].title =
            choices.iter().cloned().chain(numbered).find(is_free).unwrap_or_default();
    }

    /// Whether one member has an edge of its own for each edge that enters or leaves a group.
    fn has_all_arrows(&self, member: usize, blocks: &[usize]) -> bool {
        self.architecture.edges.iter().all(|edge| {
            let [from, to] =
                [edge.from, edge.to].map(|end| if blocks.contains(&end) { member } else { end });
            from == to
                || [from, to] == [edge.from, edge.to]
                || self.architecture.edge_between(from, to).is_some()
        })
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
            if !matches!(self.all[group].naming, Naming::Named(_) | Naming::Prefix(_)) {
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
