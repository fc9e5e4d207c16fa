//! Names everything that the source has and the design lacks.
//!
//! The finished design is compared with the source, so no pass can lose a part or an arrow in silence.

use std::collections::{BTreeMap, BTreeSet};

use crate::gather::Gather;
use crate::graph::{Graph, Step};

/// The connections of the source, and why some were dropped.
pub struct Account {
    connections: Vec<(usize, usize)>,
    reasons: BTreeMap<(usize, usize), &'static str>,
}

/// An arrow of the source that a rule or the user has dropped.
pub struct Dropped {
    pub from: usize,
    pub to: usize,
    pub reason: &'static str,
}

impl Account {
    /// Notes the arrows and calls of a graph as it was read.
    pub fn open(graph: &Graph) -> Account {
        let mut connections: Vec<_> = graph.arrows.iter().map(|it| (it.from, it.to)).collect();
        for from in 0..graph.components.len() {
            connections.extend(graph.used_by(from).into_iter().map(|to| (from, to)));
        }
        Account { connections, reasons: BTreeMap::new() }
    }

    /// Notes why an arrow is no call.
    pub fn explain(&mut self, from: usize, to: usize, reason: &'static str) {
        self.reasons.insert((from, to), reason);
    }

    /// Adds a remark for each reason for which parts or arrows are missing.
    pub fn close(self, graph: &mut Graph) -> Vec<Dropped> {
        let mut groups: Vec<(String, Vec<String>)> = Vec::new();
        let mut add = |head: String, item: String| match groups.iter_mut().find(|it| it.0 == head) {
            Some((_, items)) if items.contains(&item) => {}
            Some((_, items)) => items.push(item),
            None => groups.push((head, vec![item])),
        };
        for component in graph.components.iter().filter(|it| !it.is_block()) {
            let head = match component.part_of.map_or(component, |it| &graph.components[it]) {
                whole if whole.is_block() => format!("The block {} stands for", whole.block()),
                whole => format!("Left out, because {}", whole.guess.why),
            };
            component.part_of.iter().for_each(|it| add(head.clone(), graph.title(*it)));
            add(head, component.title());
        }
        let present = present(graph);
        let block = |it: usize| graph.components[it].part_of.unwrap_or(it);
        for (from, to) in self.connections {
            let pair = (block(from), block(to));
            let is_folded = pair.0 == pair.1 && from != to && graph.is_block(pair.0);
            if present.contains(&pair) || is_folded {
                continue;
            }
            let reason = match self.reasons.get(&pair).or(self.reasons.get(&(from, to))) {
                _ if from == to => "a block cannot call itself",
                _ if [pair.0, pair.1].iter().any(|it| !graph.is_block(*it)) => {
                    "one end is left out"
                }
                Some(reason) => reason,
                None => {
                    "a design has no room for them, or the kinds of their ends do not allow them"
                }
            };
            let [from, to] = [from, to].map(|it| graph.title(it));
            add(format!("Arrows left out, because {reason}"), format!("{from} → {to}"));
        }
        for (head, items) in groups {
            graph.list(&head, items);
        }
        self.reasons.into_iter().map(|((from, to), reason)| Dropped { from, to, reason }).collect()
    }
}

/// The pairs of blocks that are connected in the design, in both orders.
fn present(graph: &Graph) -> BTreeSet<(usize, usize)> {
    let mut pairs = Vec::new();
    for from in graph.blocks() {
        pairs.extend(graph.used_by(from).into_iter().map(|to| (from, to)));
        let calls = graph.components[from].steps().flat_map(Step::calls);
        pairs.extend(calls.filter_map(|it| Some((it.via?, it.target.component))));
    }
    pairs.into_iter().flat_map(|(a, b)| [(a, b), (b, a)]).gather()
}
