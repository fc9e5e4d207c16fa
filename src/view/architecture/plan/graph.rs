//! The cards of a plan and the links between them, as a directed graph without cycles.

use kernel::order::by_key;
use pattern::architecture::{Architecture, Kind};

use super::{inverse, sorted};

/// A card before it has a place.
#[derive(Clone, Copy)]
pub struct Vertex {
    /// The index of its block or group.
    pub group: usize,
    /// The region whose frame it is in.
    pub region: Option<usize>,
    pub section: Section,
    /// The kind of its block. A group has the size of a service.
    pub kind: Kind,
    /// The width of its title in characters.
    pub characters: usize,
    /// Whether it stands for several nodes.
    pub is_stacked: bool,
}

/// The sections of a plan with frames, each of which has its own layers. Without frames, all cards are `Inside`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Section {
    Before,
    Inside,
    After,
}

/// A route before it has a place.
pub struct Link {
    /// The end that comes first in the layout.
    pub first: usize,
    /// The other one.
    pub second: usize,
    /// Whether it points at its first end, because it closes a cycle.
    pub is_reversed: bool,
    /// Its edges; none if it is a replication.
    pub edges: Vec<usize>,
}

pub struct Graph {
    pub vertices: Vec<Vertex>,
    /// In the topological order of their first ends.
    pub links: Vec<Link>,
    /// The regions that have frames.
    pub regions: Vec<usize>,
    pub search: Search,
}

impl Graph {
    /// Links the vertices. `cards` has those of each block.
    pub fn of(architecture: &Architecture, vertices: Vec<Vertex>, cards: &[Vec<usize>]) -> Graph {
        let is_store = |block: usize| architecture.blocks[block].kind == Kind::Store;
        let has_partner = |card: usize, others: &[usize]| {
            others.iter().any(|it| vertices[*it].region == vertices[card].region)
        };
        let mut pairs = Vec::new();
        for (index, edge) in architecture.edges.iter().enumerate() {
            let (callers, callees) = (&cards[edge.from], &cards[edge.to]);
            for &from in callers {
                for &to in callees {
                    let carries_calls = vertices[from].region == vertices[to].region
                        || !has_partner(from, callees)
                        || !(has_partner(to, callers) || is_store(edge.to));
                    let is_folded = from == to && vertices[to].group != edge.to;
                    if carries_calls && !is_folded {
                        pairs.push((from, to, Some(index)));
                    }
                }
            }
        }
        for (_, cards) in cards.iter().enumerate().filter(|it| is_store(it.0)) {
            pairs.extend(cards.iter().skip(1).map(|it| (cards[0], *it, None)));
        }
        by_key(&mut pairs, |it| (it.0 * vertices.len() + it.1) as u64);
        let search = Search::of(vertices.len(), &mut pairs.iter().map(|it| (it.0, it.1)));
        let rank = |it: usize| (vertices[it].section as u64) << 32 | search.rank[it] as u64;
        let link = |same: &[(usize, usize, Option<usize>)]| {
            let (from, to, _) = same[0];
            let is_reversed = rank(from) > rank(to);
            let (first, second) = if is_reversed { (to, from) } else { (from, to) };
            Link { first, second, is_reversed, edges: same.iter().filter_map(|it| it.2).collect() }
        };
        let mut links: Vec<Link> =
            pairs.chunk_by(|a, b| (a.0, a.1) == (b.0, b.1)).map(link).collect();
        by_key(&mut links, |it| rank(it.first));
        let is_framed = |region: &usize| vertices.iter().any(|it| it.region == Some(*region));
        let regions = (0..architecture.regions.len()).filter(is_framed).collect();
        Graph { vertices, links, regions, search }
    }

    /// The index of the band that a vertex is in. Each frame has one, and they lie side by side along the layers.
    pub fn band(&self, vertex: usize) -> usize {
        self.regions.iter().position(|it| Some(*it) == self.vertices[vertex].region).unwrap_or(0)
    }
}

/// A depth-first search from the sources, in the order of declaration.
pub struct Search {
    /// The position of each vertex in a topological order, which only the links that close cycles contradict.
    pub rank: Vec<usize>,
    /// When each was found.
    pub found: Vec<usize>,
}

impl Search {
    pub fn of(count: usize, pairs: &mut dyn Iterator<Item = (usize, usize)>) -> Search {
        let (mut next, mut is_called) = (vec![Vec::new(); count], vec![false; count]);
        for (from, to) in pairs.filter(|it| it.0 != it.1) {
            next[from].push(to);
            is_called[to] = true;
        }
        let (mut found, mut finished) = (Vec::new(), Vec::new());
        let mut is_found = vec![false; count];
        for root in
            sorted(count, &|it| u64::from(is_called[it]) + 2 * u64::from(next[it].is_empty()))
        {
            let mut path = Vec::from_iter((!is_found[root]).then_some(root));
            while let Some(&vertex) = path.last() {
                if !std::mem::replace(&mut is_found[vertex], true) {
                    found.push(vertex);
                }
                match next[vertex].iter().find(|it| !is_found[**it]) {
                    Some(child) => path.push(*child),
                    None => finished.extend(path.pop()),
                }
            }
        }
        finished.reverse();
        Search { rank: inverse(&finished), found: inverse(&found) }
    }
}
