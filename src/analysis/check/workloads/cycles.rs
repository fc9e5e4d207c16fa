//! The cycles of dependencies that consistency models forbid: finding, naming and explaining them.
//!
//! The weakest isolation level that a cycle rules out follows from its edges; see [`Class`]. If it
//! needs the order of a process or real time, its name ends in `-process` or `-realtime`.
//!
//! The transactions of a cycle are in one strongly connected component, and these are found in
//! linear time. A component counts once for each class. For each class, a few searches look for a
//! short cycle, and the shortest one is explained.

use std::collections::{BTreeMap, BTreeSet};

use super::dependencies::Dependencies;
use super::isolation::{Anomalies, ClientOrder, ConsistencyModel, Isolation};
use super::transactions::Transaction;
use crate::graph::{Edge, Graph, Kind, Step, split_step};

/// The number of searches for a short cycle of a class.
const TRIES: usize = 16;

/// The number of steps of a cycle that are explained.
const EXPLAINED_STEPS: usize = 12;

/// The classes of cycles, the worst first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Class {
    /// No wr edge and no rw edge.
    G0,
    /// No rw edge.
    G1c,
    /// One rw edge.
    Single,
    /// Several rw edges, none of which directly follows another.
    Nonadjacent,
    /// Two adjacent rw edges.
    G2,
}

impl Class {
    /// The weakest level that forbids it.
    pub fn isolation(self) -> Isolation {
        match self {
            Class::G0 => Isolation::ReadUncommitted,
            Class::G1c => Isolation::ReadCommitted,
            Class::Single | Class::Nonadjacent => Isolation::Snapshot,
            Class::G2 => Isolation::Serializable,
        }
    }

    pub fn name(self, order: ClientOrder) -> &'static str {
        let names = match self {
            Class::G0 => ["G0", "G0-process", "G0-realtime"],
            Class::G1c => ["G1c", "G1c-process", "G1c-realtime"],
            Class::Single => ["G-single", "G-single-process", "G-single-realtime"],
            Class::Nonadjacent => {
                ["G-nonadjacent", "G-nonadjacent-process", "G-nonadjacent-realtime"]
            }
            Class::G2 => ["G2-item", "G2-item-process", "G2-item-realtime"],
        };
        names[order as usize]
    }
}

/// A cycle of distinct transactions.
pub struct Cycle(pub Vec<Step>);

impl Cycle {
    /// Removes the joints from a cycle of the graph or of the split graph. Its first step must
    /// start at a transaction.
    pub fn new(found: Vec<Step>, split: bool, dependencies: &Dependencies) -> Cycle {
        let node = |it: u32| it >> u32::from(split);
        let mut steps: Vec<Step> = Vec::new();
        for (from, edge) in found {
            let (from, edge) = (node(from), Edge { to: node(edge.to), ..edge });
            match steps.last_mut() {
                _ if from == edge.to => {}
                Some((_, before))
                    if from as usize >= dependencies.transactions.len()
                        || (before.kind, edge.kind) == (Kind::Process, Kind::Process) =>
                {
                    (before.to, before.version) = (edge.to, edge.version);
                }
                _ => steps.push((from, edge)),
            }
        }
        // A shortest cycle of the split graph may pass the commit of a transaction and later its
        // snapshot. What lies between them is a cycle too.
        let mut visited = BTreeMap::new();
        for (index, (_, edge)) in steps.iter().enumerate() {
            if let Some(earlier) = visited.insert(edge.to, index) {
                return Cycle(steps[earlier + 1..=index].to_vec());
            }
        }
        Cycle(steps)
    }

    fn count(&self, kind: Kind) -> usize {
        self.0.iter().filter(|(_, edge)| edge.kind == kind).count()
    }

    pub fn class(&self) -> Class {
        let mut pairs = self.0.iter().zip(self.0.iter().cycle().skip(1));
        match self.count(Kind::Rw) {
            0 if self.count(Kind::Wr) == 0 => Class::G0,
            0 => Class::G1c,
            1 => Class::Single,
            _ if pairs.any(|(a, b)| (a.1.kind, b.1.kind) == (Kind::Rw, Kind::Rw)) => Class::G2,
            _ => Class::Nonadjacent,
        }
    }

    pub fn order(&self) -> ClientOrder {
        match (self.count(Kind::Process), self.count(Kind::Realtime)) {
            (0, 0) => ClientOrder::None,
            (_, 0) => ClientOrder::Process,
            _ => ClientOrder::Realtime,
        }
    }

    /// Explains why each transaction precedes the next.
    pub fn explain(&self, dependencies: &Dependencies) -> String {
        let Dependencies { transactions, versions, verb, .. } = dependencies;
        let step = |(from, edge): &Step| {
            let (a, b) = (&transactions[*from as usize], &transactions[edge.to as usize]);
            match (edge.kind, versions.get(edge.version as usize)) {
                (Kind::Ww, Some((key, value))) => {
                    format!("{b} {verb} {value} to {key} after {a} {verb} to it")
                }
                (Kind::Wr, Some((key, value))) => {
                    format!("{b} read {key} with the {value} that {a} {verb}")
                }
                (Kind::Rw, Some((key, value))) => {
                    format!("{a} read {key} before {b} {verb} {value} to it")
                }
                (Kind::Process, _) => format!("{a} ran before {b} in the same process"),
                _ => format!("{a} completed before {b} began"),
            }
        };
        let mut steps: Vec<String> = self.0.iter().take(EXPLAINED_STEPS).map(step).collect();
        if self.0.len() > EXPLAINED_STEPS {
            steps.push(format!("and so on, {} steps in all", self.0.len()));
        }
        steps.join("; ")
    }
}

/// Reports the cycles that a model forbids. Each class is reported with the weakest client order in
/// which it occurs.
pub fn find(dependencies: &Dependencies, model: ConsistencyModel, anomalies: &mut Anomalies) {
    let graph = &dependencies.graph;
    let acyclic = |graph: &Graph| {
        let components = graph.components(|kind| kind.counts(model.isolation, model.order));
        components.iter().max().is_none_or(|last| *last as usize + 1 == components.len())
    };
    if acyclic(graph) {
        return;
    }
    let split = graph.split(dependencies.transactions.len() as u32);
    if model.isolation == Isolation::Snapshot && acyclic(&split) {
        return;
    }
    let mut finder = Finder { dependencies, split, model, found: Vec::new(), anomalies };
    for order in [ClientOrder::None, ClientOrder::Process, ClientOrder::Realtime] {
        if order <= model.order {
            finder.find(order);
        }
    }
}

struct Finder<'a, 'b> {
    dependencies: &'a Dependencies<'a>,
    split: Graph,
    model: ConsistencyModel,
    /// The classes that were reported.
    found: Vec<Class>,
    anomalies: &'b mut Anomalies,
}

impl Finder<'_, '_> {
    fn find(&mut self, order: ClientOrder) {
        let graph = &self.dependencies.graph;
        let components = |isolation| graph.components(|kind| kind.counts(isolation, order));
        let inside = |of: &[u32], (from, edge): Step| of[from as usize] == of[edge.to as usize];
        let inner = |of: &[u32], kind: Kind| -> Vec<Step> {
            graph.steps().filter(|step| step.1.kind == kind && inside(of, *step)).collect()
        };
        let writes = components(Isolation::ReadUncommitted);
        self.report(Class::G0, order, inner(&writes, Kind::Ww), &writes);
        let reads = components(Isolation::ReadCommitted);
        self.report(Class::G1c, order, inner(&reads, Kind::Wr), &reads);
        if self.model.isolation < Isolation::Snapshot {
            return;
        }
        let all = components(Isolation::Serializable);
        let split = self.split.components(|kind| kind.counts(Isolation::Snapshot, order));
        let (mut nonadjacent, mut adjacent): (Vec<Step>, Vec<Step>) =
            inner(&all, Kind::Rw).into_iter().partition(|step| inside(&split, split_step(*step)));
        let single = single(graph, order, &nonadjacent, &reads, &all);
        // A component is reported by the worst class of its cycles with rw edges.
        let component = |(from, _): &Step| all[*from as usize];
        let lost_updates = self.dependencies.lost_updates.iter().map(|it| all[*it as usize]);
        let mut reported: BTreeSet<u32> =
            single.iter().map(component).chain(lost_updates).collect();
        nonadjacent.retain(|step| !reported.contains(&component(step)));
        reported.extend(nonadjacent.iter().map(component));
        adjacent.retain(|step| !reported.contains(&component(step)));
        self.report(Class::Single, order, single, &all);
        self.report(Class::Nonadjacent, order, nonadjacent, &all);
        self.report(Class::G2, order, adjacent, &all);
    }

    /// Reports a class by a short cycle through one of these edges.
    fn report(&mut self, class: Class, order: ClientOrder, mut edges: Vec<Step>, of: &[u32]) {
        if class.isolation() > self.model.isolation || self.found.contains(&class) {
            return;
        }
        edges.sort_by_key(|(from, _)| of[*from as usize]);
        let components = edges.chunk_by(|(a, _), (b, _)| of[*a as usize] == of[*b as usize]);
        let mut components: Vec<&[Step]> = components.collect();
        components.sort_by_key(|edges| edges.len());
        let split = class == Class::Nonadjacent;
        // The one rw edge of a G-single is its first step.
        let rest =
            if class == Class::Single { Isolation::ReadCommitted } else { class.isolation() };
        let cycle_through = |step: &Step| {
            let follow = |edge: &Edge| {
                let to = edge.to >> u32::from(split);
                edge.kind.counts(rest, order) && of[to as usize] == of[step.0 as usize]
            };
            let found = match split {
                true => self.split.cycle(split_step(*step), follow),
                false => self.dependencies.graph.cycle(*step, follow),
            };
            Some(Cycle::new(found?, split, self.dependencies))
        };
        let cycles = components.iter().copied().flatten().take(TRIES).filter_map(cycle_through);
        // A cycle of another class contains a worse one, which is reported.
        let cycles = cycles.filter(|cycle| cycle.class() == class);
        let Some(cycle) = cycles.min_by_key(|cycle| cycle.0.len()) else { return };
        let transactions = self.dependencies.transactions;
        let involved: Vec<&Transaction> =
            cycle.0.iter().map(|(from, _)| &transactions[*from as usize]).collect();
        let rules_out = ConsistencyModel::of(class.isolation(), cycle.order());
        let reason = || {
            format!(
                "{}: so each of them would come before itself",
                cycle.explain(self.dependencies)
            )
        };
        let name = class.name(cycle.order());
        self.anomalies.add_many(name, rules_out, &involved, components.len(), reason);
        self.found.push(class);
    }
}

/// Selects rw edges whose end reaches their start without another rw edge: at least one in each
/// component of `all` that has any. Reachability is computed for 64 starts at a time. `reads` are
/// the components of the graph without rw edges.
fn single(
    graph: &Graph,
    order: ClientOrder,
    candidates: &[Step],
    reads: &[u32],
    all: &[u32],
) -> Vec<Step> {
    let mut by_component: BTreeMap<u32, (Vec<u32>, Vec<Step>)> = BTreeMap::new();
    for step in candidates {
        by_component.entry(all[step.0 as usize]).or_default().1.push(*step);
    }
    for (node, component) in (0..).zip(all) {
        if let Some((nodes, _)) = by_component.get_mut(component) {
            nodes.push(node);
        }
    }
    let mut single = Vec::new();
    // For each component without rw edges, a bit set of the 64 starts that it reaches.
    let mut reaches = vec![0u64; graph.0.len()];
    for (component, (mut nodes, mut edges)) in by_component {
        nodes.sort_unstable_by_key(|node| reads[*node as usize]);
        edges.sort_unstable_by_key(|(from, _)| reads[*from as usize]);
        let starts = edges.chunk_by(|a, b| reads[a.0 as usize] == reads[b.0 as usize]);
        let starts: Vec<&[Step]> = starts.collect();
        for starts in starts.chunks(64) {
            for node in &nodes {
                reaches[reads[*node as usize] as usize] = 0;
            }
            for (bit, start) in starts.iter().enumerate() {
                reaches[reads[start[0].0 as usize] as usize] = 1 << bit;
            }
            for node in &nodes {
                let own = reads[*node as usize] as usize;
                for edge in &graph.0[*node as usize] {
                    if edge.kind.counts(Isolation::ReadCommitted, order)
                        && all[edge.to as usize] == component
                    {
                        reaches[own] |= reaches[reads[edge.to as usize] as usize];
                    }
                }
            }
            let before = single.len();
            for (bit, start) in starts.iter().enumerate() {
                let back =
                    |(_, edge): &&Step| reaches[reads[edge.to as usize] as usize] & 1 << bit != 0;
                single.extend(start.iter().filter(back).copied());
            }
            if single.len() > before {
                break;
            }
        }
    }
    single
}
