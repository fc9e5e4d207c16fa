//! Checks causal consistency, after Bouajjani, Enea, Guerraoui and Hamza (POPL 2017). The causal
//! order is the transitive closure of session order and the reads-from relation, and every read has
//! to respect it.
//!
//! Two of their three models are checked: causal consistency (CC) and causal convergence (CCv). A
//! history with unique writes satisfies a model exactly if it contains none of its bad patterns:
//!
//! * ThinAirRead: a read returns a value that was never written.
//! * CyclicCO: the causal order has a cycle.
//! * WriteCOInitRead and WriteCORead: a read returns the initial value, or a written one, although
//!   a write in its causal past has overwritten it.
//! * CyclicCF, for CCv only: the causal order has a cycle once each write is also ordered before
//!   the conflicting writes that won over it.
//!
//! A write with an unknown outcome precedes only the reads that observe it.

use std::collections::BTreeMap;

use super::history::{Operation, Outcome};
use super::unique_writes::{Anomaly, Observation, UniqueWrites, WriteId};

/// A model of causal consistency.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CausalModel {
    /// CC: no read misses a write in its causal past.
    Consistency,
    /// CCv: in addition, all clients agree on which of two concurrent writes wins.
    Convergence,
}

/// Checks a history against a model, and returns the first anomaly.
pub fn check_history(model: CausalModel, history: &UniqueWrites) -> Result<(), Anomaly> {
    if let Some(read) = history.from_nowhere.first() {
        let template = "{0} returns a value that was never written";
        return Err(Anomaly { name: "ThinAirRead", blame: vec![*read], template });
    }
    let order = CausalOrder::of(history)?;
    for (index, views) in history.shown.iter().enumerate() {
        for shown in views {
            order.check_read(index, shown)?;
        }
    }
    match model {
        CausalModel::Consistency => Ok(()),
        CausalModel::Convergence => order.check_conflict_order(),
    }
}

/// The causal order, as a vector clock for each operation.
struct CausalOrder<'a> {
    history: &'a UniqueWrites<'a>,
    /// For each operation, the index of its session and its position in that session, from 1.
    positions: Vec<(usize, u32)>,
    pasts: Vec<Vec<u32>>,
    edges: Vec<(usize, usize)>,
}

impl<'a> CausalOrder<'a> {
    /// Computes the order. Fails if it has a cycle.
    fn of(history: &'a UniqueWrites<'a>) -> Result<CausalOrder<'a>, Anomaly> {
        let (positions, sessions) = positions(history.operations);
        let edges = edges(history);
        let order =
            topological_order(history.operations.len(), &edges).map_err(|cycle| Anomaly {
                name: "CyclicCO",
                blame: cycle,
                template: "{*} form a cycle in the causal order",
            })?;
        let mut pasts = vec![vec![0; sessions]; positions.len()];
        let mut into: Vec<Vec<usize>> = vec![Vec::new(); positions.len()];
        for (from, to) in &edges {
            into[*to].push(*from);
        }
        for index in order {
            let mut past = vec![0; sessions];
            for from in &into[index] {
                for (own, theirs) in past.iter_mut().zip(&pasts[*from]) {
                    *own = (*own).max(*theirs);
                }
            }
            let (session, position) = positions[index];
            past[session] = past[session].max(position);
            pasts[index] = past;
        }
        Ok(CausalOrder { history, positions, pasts, edges })
    }

    /// Whether an operation is in the causal past of another.
    fn precedes(&self, operation: usize, other: usize) -> bool {
        let (session, position) = self.positions[operation];
        operation != other && self.pasts[other][session] >= position
    }

    /// The writes to the observed key in an operation's causal past.
    fn past_writes(&self, operation: usize, shown: &Observation) -> impl Iterator<Item = WriteId> {
        let same = |id: &WriteId| self.history.writes[*id].key == shown.key;
        let past = move |id: &WriteId| self.precedes(self.history.writes[*id].operation, operation);
        (0..self.history.writes.len()).filter(same).filter(past)
    }

    /// Checks that no write in the causal past of a read has overwritten what the read returns.
    fn check_read(&self, read: usize, shown: &Observation) -> Result<(), Anomaly> {
        let operation = |write: WriteId| self.history.writes[write].operation;
        let older = |a: WriteId, b: WriteId| self.precedes(operation(a), operation(b));
        let missing =
            self.past_writes(read, shown).find(|it| self.history.lacks(shown, *it, older));
        match (missing, shown.writes.first()) {
            (None, _) => Ok(()),
            (Some(missing), Some(seen)) if !shown.whole => Err(Anomaly {
                name: "WriteCORead",
                blame: vec![operation(*seen), operation(missing), read],
                template: "{2} shows {0}, though {1}, which came after it, is in its causal past",
            }),
            (Some(missing), _) => Err(Anomaly {
                name: "WriteCOInitRead",
                blame: vec![operation(missing), read],
                template: "{1} does not show {0}, which is in its causal past",
            }),
        }
    }

    /// Checks that all reads agree on the order of conflicting writes.
    fn check_conflict_order(&self) -> Result<(), Anomaly> {
        let mut edges = self.edges.clone();
        for (read, views) in self.history.shown.iter().enumerate() {
            for shown in views.iter().filter(|shown| !shown.whole) {
                let Some(winner) = shown.writes.first() else { continue };
                let lost = self.past_writes(read, shown).filter(|it| it != winner);
                let operation = |write: WriteId| self.history.writes[write].operation;
                edges.extend(lost.map(|it| (operation(it), operation(*winner))));
            }
        }
        let order = topological_order(self.history.operations.len(), &edges);
        order.map(drop).map_err(|cycle| Anomaly {
            name: "CyclicCF",
            blame: cycle,
            template: "clients do not agree on the order of {*}",
        })
    }
}

/// The session of each operation with its position there, and the number of sessions. An operation
/// with an unknown outcome is a session of its own.
fn positions(operations: &[Operation]) -> (Vec<(usize, u32)>, usize) {
    let mut sessions: BTreeMap<u64, (usize, u32)> = BTreeMap::new();
    let mut count = 0;
    let positions = operations.iter().map(|operation| {
        if operation.outcome == Outcome::Unknown {
            count += 1;
            return (count - 1, 1);
        }
        let session = sessions.entry(operation.process).or_insert_with(|| {
            count += 1;
            (count - 1, 0)
        });
        session.1 += 1;
        *session
    });
    let positions = positions.collect();
    (positions, count)
}

/// The direct causal dependencies: session order, and from each write to the reads that observe it.
fn edges(history: &UniqueWrites) -> Vec<(usize, usize)> {
    let mut edges = Vec::new();
    let mut last: BTreeMap<u64, usize> = BTreeMap::new();
    for (index, operation) in history.operations.iter().enumerate() {
        if let Some(earlier) = last.get(&operation.process) {
            edges.push((*earlier, index));
        }
        if operation.outcome != Outcome::Unknown {
            last.insert(operation.process, index);
        }
        let shown = history.shown[index].iter().flat_map(|shown| &shown.writes);
        let writers = shown.map(|write| history.writes[*write].operation);
        edges.extend(writers.filter(|it| *it != index).map(|writer| (writer, index)));
    }
    edges
}

/// Sorts the nodes of a graph topologically. The error is a cycle.
fn topological_order(nodes: usize, edges: &[(usize, usize)]) -> Result<Vec<usize>, Vec<usize>> {
    let mut out: Vec<Vec<usize>> = vec![Vec::new(); nodes];
    let mut waiting = vec![0u32; nodes];
    for (from, to) in edges {
        out[*from].push(*to);
        waiting[*to] += 1;
    }
    let mut order: Vec<usize> = (0..nodes).filter(|node| waiting[*node] == 0).collect();
    let mut next = 0;
    while let Some(node) = order.get(next).copied() {
        next += 1;
        for to in &out[node] {
            waiting[*to] -= 1;
            if waiting[*to] == 0 {
                order.push(*to);
            }
        }
    }
    if order.len() == nodes { Ok(order) } else { Err(cycle(edges, &waiting)) }
}

/// Finds a cycle among the nodes that the topological sort has left over. Each has a predecessor
/// among them, so following predecessors must end in a cycle.
fn cycle(edges: &[(usize, usize)], waiting: &[u32]) -> Vec<usize> {
    let before: BTreeMap<usize, usize> = edges
        .iter()
        .filter(|(from, _)| waiting[*from] > 0)
        .map(|(from, to)| (*to, *from))
        .collect();
    let start = (0..waiting.len()).find(|node| waiting[*node] > 0).unwrap_or(0);
    let back = |node: &usize| before.get(node).copied();
    let round = std::iter::successors(Some(start), back).nth(waiting.len()).unwrap_or(start);
    let mut cycle = vec![round];
    cycle.extend(std::iter::successors(back(&round), back).take_while(|node| *node != round));
    cycle.reverse();
    cycle
}
