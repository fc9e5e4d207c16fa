//! The cards of a plan and the links between them, as a directed graph without cycles.

use kernel::order::by_key;
use pattern::architecture::{Architecture, Kind};

use super::{inverse, sorted};

/// Between the cards of two blocks, only so many pairs get standby links: those of four regions.
const STANDBY_PAIRS: usize = 16;

/// A card before it has a place.
#[derive(Clone, Copy)]
pub struct Vertex {
    /// The index of its block or group.
    pub group: usize,
    /// The region whose frame it is in.
    pub region: Option<usize>,
    pub section: Section,
    /// The kind of its block. A group counts as a service.
    pub kind: Kind,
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

impl Link {
    /// The vertex that it leaves, and the one that it points at.
    pub fn ends(&self) -> [usize; 2] {
        if self.is_reversed { [self.second, self.first] } else { [self.first, self.second] }
    }
}

/// An edge, or else a replication, between two cards.
struct Pair {
    from: usize,
    to: usize,
    edge: Option<usize>,
    is_standby: bool,
}

#[derive(Default)]
pub struct Graph {
    pub vertices: Vec<Vertex>,
    /// In the topological order of their first ends.
    pub links: Vec<Link>,
    /// The further ways between regions that traffic can take, as after a failover. They do not affect the layout.
    standby: Vec<Link>,
    /// Whether each vertex has a link.
    pub is_linked: Vec<bool>,
    /// The regions that have frames.
    pub regions: Vec<usize>,
    pub search: Search,
}

impl Graph {
    /// Links the vertices. `cards` has those of each block.
    pub fn of(architecture: &Architecture, vertices: Vec<Vertex>, cards: &[Vec<usize>]) -> Graph {
        let mut pairs = pairs(architecture, &vertices, cards);
        by_key(&mut pairs, |pair| (pair.from * vertices.len() + pair.to) as u64);
        let usual = pairs.iter().filter(|pair| !pair.is_standby);
        let search = Search::of(vertices.len(), &mut usual.map(|pair| (pair.from, pair.to)));
        let rank =
            |vertex: usize| (vertices[vertex].section as u64) << 32 | search.rank[vertex] as u64;

        let (mut links, mut standby) = (Vec::new(), Vec::new());
        let mut is_linked = vec![false; vertices.len()];
        for same in pairs.chunk_by(|a, b| (a.from, a.to) == (b.from, b.to)) {
            let Pair { from, to, .. } = same[0];
            let is_reversed = rank(from) > rank(to);
            let (first, second) = if is_reversed { (to, from) } else { (from, to) };
            let edges = same.iter().filter_map(|pair| pair.edge).collect();

            let list =
                if same.iter().all(|pair| pair.is_standby) { &mut standby } else { &mut links };
            list.push(Link { first, second, is_reversed, edges });
            is_linked[from] = true;
            is_linked[to] = true;
        }
        by_key(&mut links, |link| rank(link.first));

        let is_framed = |region: &usize| vertices.iter().any(|it| it.region == Some(*region));
        let regions = (0..architecture.regions.len()).filter(is_framed).collect();
        Graph { vertices, links, standby, is_linked, regions, search }
    }

    /// The links, followed by those on standby.
    pub fn all_links(&self) -> impl Iterator<Item = &Link> {
        self.links.iter().chain(&self.standby)
    }

    /// The index of the band that a vertex is in. Each frame has one, and they lie one below the other.
    pub fn band(&self, vertex: usize) -> usize {
        self.regions.iter().position(|it| Some(*it) == self.vertices[vertex].region).unwrap_or(0)
    }
}

/// All pairs of cards between which calls or replicated writes can pass.
fn pairs(architecture: &Architecture, vertices: &[Vertex], cards: &[Vec<usize>]) -> Vec<Pair> {
    let is_store = |block: usize| architecture.blocks[block].kind == Kind::Store;
    let has_partner = |card: usize, others: &[usize]| {
        others.iter().any(|other| vertices[*other].region == vertices[card].region)
    };

    let mut pairs = Vec::new();
    for (index, edge) in architecture.edges.iter().enumerate() {
        let (callers, callees) = (&cards[edge.from], &cards[edge.to]);
        for &from in callers {
            for &to in callees {
                let is_standby = vertices[from].region != vertices[to].region
                    && has_partner(from, callees)
                    && (has_partner(to, callers) || is_store(edge.to));
                let is_folded = callers == callees && vertices[to].group != edge.to;
                if !is_folded && (!is_standby || callers.len() * callees.len() <= STANDBY_PAIRS) {
                    pairs.push(Pair { from, to, edge: Some(index), is_standby });
                }
            }
        }
    }

    for (_, cards) in cards.iter().enumerate().filter(|(block, _)| is_store(*block)) {
        let sources = if cards.len().pow(2) <= STANDBY_PAIRS { cards.len() } else { 1 };
        for (index, &from) in cards.iter().enumerate().take(sources) {
            pairs.extend(cards[index + 1..].iter().map(|&to| Pair {
                from,
                to,
                edge: None,
                is_standby: index > 0,
            }));
        }
    }
    pairs
}

/// A depth-first search from the sources, in the order of declaration.
#[derive(Default)]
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
