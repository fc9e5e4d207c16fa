//! The dependency graph of transactions.
//!
//! Adya (1999) names three dependencies of a transaction on an earlier one: it overwrites what the
//! other wrote (ww), reads it (wr), or overwrites what the other read (rw). A workload infers these
//! from its reads, and lists the writes whose order they leave open. The order of each process and
//! real time are the same for all workloads.

use std::collections::BTreeMap;

use super::isolation::{Anomalies, Isolation};
use super::transactions::{End, Transaction};
use crate::graph::{Edge, Graph, Kind};
use crate::history::{NEVER, Value};
use crate::import::pairing::UNNUMBERED;

/// The graph of transactions, and what is needed to explain its edges.
pub struct Dependencies<'a> {
    pub transactions: &'a [Transaction<'a>],
    pub graph: Graph,
    /// The written versions: each is a key with a value.
    pub versions: Vec<(&'a Value, &'a Value)>,
    /// For some keys, the committed writes whose order the graph may leave open.
    pub unordered: Vec<Vec<Write>>,
    /// The transactions that are part of a lost update.
    pub lost_updates: Vec<u32>,
    /// The verb for writes in explanations: “wrote” or “appended”.
    pub verb: &'static str,
}

/// The last write of a transaction to a key.
pub struct Write {
    pub by: u32,
    pub version: u32,
    pub readers: Vec<u32>,
}

impl<'a> Dependencies<'a> {
    /// Creates a graph with only process and real-time edges. Transactions that did not commit get
    /// no outgoing edge, and so are on no cycle.
    pub fn new(transactions: &'a [Transaction<'a>], verb: &'static str) -> Dependencies<'a> {
        let mut new = Dependencies {
            transactions,
            graph: Graph(vec![Vec::new(); transactions.len()]),
            versions: Vec::new(),
            unordered: Vec::new(),
            lost_updates: Vec::new(),
            verb,
        };
        new.add_process_order();
        new.add_realtime_order();
        new
    }

    /// A transaction of unknown outcome may take effect after later ones of its process.
    fn add_process_order(&mut self) {
        let mut last: BTreeMap<u64, u32> = BTreeMap::new();
        for (id, it) in (0..).zip(self.transactions).filter(|(_, it)| it.process != UNNUMBERED) {
            if let Some(before) = last.get(&it.process) {
                self.add(*before, id, Kind::Process, 0);
            }
            if it.end == End::Committed {
                last.insert(it.process, id);
            }
        }
    }

    /// Adds real-time order as a chain of joints, one for each commit.
    fn add_realtime_order(&mut self) {
        let all = (0..).zip(self.transactions);
        let commits = all.clone().filter(|(_, it)| it.end == End::Committed);
        let mut commits: Vec<(u32, u32)> = commits.map(|(id, it)| (it.returned, id)).collect();
        commits.sort_unstable();
        let first = self.graph.0.len() as u32;
        self.graph.0.resize(first as usize + commits.len(), Vec::new());
        for (joint, (_, id)) in (first..).zip(&commits) {
            self.add(*id, joint, Kind::Realtime, 0);
            if joint > first {
                self.add(joint - 1, joint, Kind::Joint, 0);
            }
        }
        for (id, it) in all.filter(|(_, it)| it.invoked != NEVER) {
            let before = commits.partition_point(|(returned, _)| *returned < it.invoked) as u32;
            if before > 0 {
                self.add(first + before - 1, id, Kind::Joint, 0);
            }
        }
    }

    /// Adds a version, and returns its index.
    pub fn version(&mut self, key: &'a Value, value: &'a Value) -> u32 {
        self.versions.push((key, value));
        self.versions.len() as u32 - 1
    }

    /// Adds an edge: one transaction precedes another.
    pub fn add(&mut self, from: u32, to: u32, kind: Kind, version: u32) {
        if from != to {
            self.graph.0[from as usize].push(Edge::new(to, kind, version));
        }
    }

    /// Orders each transaction in `before` before each one in `after`, except before itself. Those
    /// in `after` come with the version that they wrote. To avoid a quadratic number of edges, two
    /// chains of joints are used: one leads to every suffix of `after`, the other to every prefix.
    pub fn add_all(&mut self, before: &[(u32, Kind)], after: &[(u32, u32)]) {
        if before.len().min(after.len()) <= 1 {
            for (from, kind) in before {
                after.iter().for_each(|(to, version)| self.add(*from, *to, *kind, *version));
            }
            return;
        }
        let mut indexes: BTreeMap<u32, usize> = BTreeMap::new();
        let mut distinct = Vec::new();
        for (to, version) in after {
            indexes.entry(*to).or_insert_with(|| {
                distinct.push((*to, *version));
                distinct.len() - 1
            });
        }
        let count = distinct.len();
        let joint = |index: usize, first: usize| (first + index) as u32;
        let (onward, back) = (self.graph.0.len(), self.graph.0.len() + count);
        for (first, next) in [(onward, 1), (back, usize::MAX)] {
            for (index, (to, version)) in distinct.iter().enumerate() {
                let mut edges = vec![Edge::new(*to, Kind::Joint, *version)];
                let next = index.wrapping_add(next);
                if next < count {
                    edges.push(Edge::new(joint(next, first), Kind::Joint, 0));
                }
                self.graph.0.push(edges);
            }
        }
        for (from, kind) in before {
            let (from, kind) = (*from, *kind);
            let own = indexes.get(&from).copied();
            let later = own.map_or(0, |own| own + 1);
            if later < count {
                self.add(from, joint(later, onward), kind, 0);
            }
            if let Some(earlier) = own.and_then(|own| own.checked_sub(1)) {
                self.add(from, joint(earlier, back), kind, 0);
            }
        }
    }

    /// Reports a lost update if several transactions read the same version of a key and changed it.
    /// That is a cycle with one rw edge, but because their order is unknown, the graph has an rw
    /// edge in both directions.
    pub fn lost_update(&mut self, writers: &[u32], key: &Value, anomalies: &mut Anomalies) {
        let [first, second, ..] = writers else { return };
        let [first, second] = [first, second].map(|it| &self.transactions[*it as usize]);
        anomalies.add("G-single", Isolation::Snapshot, &[first, second], || {
            format!(
                "lost update: {first} and {second} read the same version of {key} and both changed \
                 it, so the later one missed the change of the earlier"
            )
        });
        self.lost_updates.extend(writers);
    }
}
