//! A directed graph of dependencies: its strongly connected components and its shortest paths.
//!
//! The first nodes are transactions. The others are joints, which stand for many edges: an edge into
//! a joint continues along every edge out of it.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};

/// The kind of dependency by which one transaction precedes another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// An edge out of a joint, which continues the preceding edge.
    Joint,
    /// The second overwrites what the first wrote.
    Ww,
    /// The second reads what the first wrote.
    Wr,
    /// The second overwrites what the first read.
    Rw,
    /// The same process ran the second after the first.
    Process,
    /// The first completed before the second was invoked.
    Realtime,
}

#[derive(Clone, Copy, Debug)]
pub struct Edge {
    pub to: u32,
    pub kind: Kind,
    /// The version that the second transaction wrote; for wr, the one that the first wrote.
    pub version: u32,
    /// The choice of a search on which the edge depends.
    pub choice: Option<u32>,
}

impl Edge {
    pub fn new(to: u32, kind: Kind, version: u32) -> Edge {
        Edge { to, kind, version, choice: None }
    }
}

/// An edge with its start.
pub type Step = (u32, Edge);

/// The edges out of each node.
#[derive(Clone)]
pub struct Graph(pub Vec<Vec<Edge>>);

/// An edge between transactions as it is in a [split](Graph::split) graph.
pub fn split_step((from, edge): Step) -> Step {
    let rw = u32::from(edge.kind == Kind::Rw);
    (2 * from + 1 - rw, Edge { to: 2 * edge.to + rw, ..edge })
}

impl Graph {
    pub fn steps(&self) -> impl Iterator<Item = Step> {
        (0..).zip(&self.0).flat_map(|(from, edges)| edges.iter().map(move |edge| (from, *edge)))
    }

    /// The graph in which transaction `t` takes its snapshot at node `2t` and commits at `2t + 1`. An
    /// rw edge leads from a snapshot to a commit, and all others from a commit to a snapshot. Its
    /// cycles are those without two adjacent rw edges, which snapshot isolation forbids (Cerone and
    /// Gotsman 2016).
    pub fn split(&self, transactions: u32) -> Graph {
        let mut split = vec![Vec::new(); 2 * self.0.len()];
        for it in 0..transactions {
            split[2 * it as usize].push(Edge::new(2 * it + 1, Kind::Joint, 0));
        }
        for (from, edge) in self.steps() {
            if from < transactions {
                let (from, edge) = split_step((from, edge));
                split[from as usize].push(edge);
            } else {
                for half in 0..2 {
                    split[(2 * from + half) as usize].push(Edge { to: 2 * edge.to + half, ..edge });
                }
            }
        }
        Graph(split)
    }

    /// The strongly connected component of each node (Tarjan 1972), by the edges that `follow`
    /// accepts. An edge between two components leads to the lower number.
    pub fn components(&self, follow: impl Fn(Kind) -> bool) -> Vec<u32> {
        const NONE: u32 = u32::MAX;
        let count = self.0.len();
        let (mut component, mut found) = (vec![NONE; count], 0);
        // The discovery time and the low link of each node.
        let (mut reached, mut low, mut time) = (vec![NONE; count], vec![NONE; count], 0);
        let mut open = Vec::new();
        let mut path: Vec<(u32, usize)> = Vec::new();
        for root in 0..count {
            if reached[root] == NONE {
                path.push((root as u32, 0));
            }
            while let Some((node, next)) = path.last_mut() {
                let at = *node as usize;
                if *next == 0 {
                    (reached[at], low[at]) = (time, time);
                    time += 1;
                    open.push(at);
                }
                let edge = self.0[at].get(*next);
                *next += 1;
                if let Some(edge) = edge {
                    let to = edge.to as usize;
                    if !follow(edge.kind) {
                        continue;
                    }
                    if reached[to] == NONE {
                        path.push((edge.to, 0));
                    } else if component[to] == NONE {
                        low[at] = low[at].min(reached[to]);
                    }
                    continue;
                }
                path.pop();
                if let Some((before, _)) = path.last() {
                    let before = *before as usize;
                    low[before] = low[before].min(low[at]);
                }
                if low[at] == reached[at] {
                    while let Some(member) = open.pop() {
                        component[member] = found;
                        if member == at {
                            break;
                        }
                    }
                    found += 1;
                }
            }
        }
        component
    }

    /// The shortest cycle that begins with a step and continues along edges that `follow` accepts.
    /// Joints add nothing to its length, and an edge that depends on a choice adds more than others.
    pub fn cycle(&self, first: Step, mut follow: impl FnMut(&Edge) -> bool) -> Option<Vec<Step>> {
        let mut reached: BTreeMap<u32, (u32, Step)> = BTreeMap::from([(first.1.to, (0, first))]);
        let mut next = BinaryHeap::from([Reverse((0, first.1.to))]);
        while let Some(Reverse((length, node))) = next.pop() {
            let (shortest, last) = reached[&node];
            if node == first.0 {
                let back = |step: &Step| (step.1.to != first.1.to).then(|| reached[&step.0].1);
                let mut cycle: Vec<Step> = std::iter::successors(Some(last), back).collect();
                cycle.reverse();
                return Some(cycle);
            }
            if length > shortest {
                continue;
            }
            for edge in self.0[node as usize].iter().filter(|edge| follow(edge)) {
                let length = length
                    + u32::from(edge.kind != Kind::Joint)
                    + 8 * u32::from(edge.choice.is_some());
                if reached.get(&edge.to).is_none_or(|(known, _)| length < *known) {
                    reached.insert(edge.to, (length, (node, *edge)));
                    next.push(Reverse((length, edge.to)));
                }
            }
        }
        None
    }
}
