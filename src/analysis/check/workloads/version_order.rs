//! Searches for a version order: an order of the writes that the reads leave unordered.
//!
//! An acyclic graph does not prove a history valid: of two writes to a key one came first, and both
//! choices may close a cycle. Deciding that is NP-complete (Papadimitriou 1979), so the search has a
//! limit, in proportion to the size of the history.
//!
//! It keeps a topological order of the graph, which starts out close to the order of completions.
//! Where two successive writes to a key contradict a read, or overlap under snapshot isolation, it
//! chooses which comes first and adds the edges that follow. When no such pair is left, the order
//! explains the history. If both choices close a cycle, the latest choice that these cycles depend on
//! is reversed and all others stay (dynamic backtracking, Ginsberg 1993). If they depend on none, the
//! cycles found on the way are the proof of an anomaly.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};

use super::cycles::Cycle;
use super::dependencies::{Dependencies, Write};
use super::isolation::{Anomalies, ConsistencyModel, Isolation};
use super::transactions::Transaction;
use crate::graph::{Edge, Graph, Kind, Step, split_step};
use crate::history::NEVER;

/// The number of nodes and edges that a search may visit: a base amount, and an additional amount
/// for each node and edge of the graph.
const VISITS: (usize, usize) = (20_000_000, 200);

/// A pair of writes that has led to this many proof steps is postponed to the next pass, so that
/// one hard part of a history does not hide an anomaly in another.
const PROOFS_PER_PASS: usize = 3_000;

/// The number of cycles of a proof that are explained.
const EXPLAINED_CYCLES: usize = 4;

/// The search has reached its limit.
pub struct GaveUp;

/// Reports an anomaly if every order of the writes closes a cycle that the model forbids. The graph
/// must have no such cycle.
pub fn search(
    dependencies: &Dependencies,
    model: ConsistencyModel,
    anomalies: &mut Anomalies,
) -> Result<(), GaveUp> {
    // Without rw edges, every topological order of the graph is an order of the writes.
    if model.isolation < Isolation::Snapshot || dependencies.unordered.is_empty() {
        return Ok(());
    }
    Search::new(dependencies, model).run(anomalies)
}

/// Two writes to a key: the indexes of the key and of the writes in [`Dependencies::unordered`].
type Pair = (usize, [usize; 2]);

/// Which write of a pair comes first.
struct Choice<'a> {
    writes: [&'a Write; 2],
    /// The index of the first write, and when it was chosen.
    chosen: Option<(usize, usize)>,
    /// Why each of the writes cannot be the first.
    excluded: [Option<Exclusion>; 2],
}

/// Why an option closes a cycle, as long as some other choices stay as they are.
struct Exclusion {
    given: BTreeMap<u32, usize>,
    proof: usize,
}

enum Proof {
    /// A cycle, and the options that its edges depend on.
    Cycle(Cycle, BTreeMap<u32, usize>),
    /// The proofs for both options of a choice.
    Cases([usize; 2]),
}

struct Search<'a> {
    dependencies: &'a Dependencies<'a>,
    /// Whether each transaction has two nodes; see [`Graph::split`].
    split: bool,
    sorted: SortedGraph,
    choices: Vec<Choice<'a>>,
    ids: BTreeMap<Pair, u32>,
    proofs: Vec<Proof>,
    limit: usize,
}

impl<'a> Search<'a> {
    fn new(dependencies: &'a Dependencies<'a>, model: ConsistencyModel) -> Search<'a> {
        let transactions = dependencies.transactions;
        let split = model.isolation == Isolation::Snapshot;
        let mut graph = match split {
            true => dependencies.graph.split(transactions.len() as u32),
            false => dependencies.graph.clone(),
        };
        for edges in &mut graph.0 {
            edges.retain(|edge| edge.kind.counts(model.isolation, model.order));
        }
        let limit = VISITS.0 + VISITS.1 * (graph.0.len() + graph.steps().count());
        let completion = |node: u32| match transactions.get((node >> u32::from(split)) as usize) {
            Some(it) if !split || node % 2 == 1 => it.returned,
            _ => NEVER,
        };
        let sorted = SortedGraph::new(graph, completion);
        let (choices, ids, proofs) = Default::default();
        Search { dependencies, split, sorted, choices, ids, proofs, limit }
    }

    fn run(&mut self, anomalies: &mut Anomalies) -> Result<(), GaveUp> {
        loop {
            let conflicts = self.conflicts();
            if conflicts.is_empty() {
                return Ok(());
            }
            for pair in conflicts {
                if let Some(proof) = self.resolve(pair)? {
                    self.report(proof, anomalies);
                    return Ok(());
                }
            }
        }
    }

    /// The edges that follow if one write comes before another.
    fn steps(&self, first: &'a Write, second: &'a Write) -> impl Iterator<Item = Step> + use<'a> {
        let split = self.split;
        let readers = first.readers.iter().filter(|it| **it != second.by);
        let sources = [(first.by, Kind::Ww)].into_iter().chain(readers.map(|it| (*it, Kind::Rw)));
        sources.map(move |(from, kind)| {
            let step = (from, Edge::new(second.by, kind, second.version));
            if split { split_step(step) } else { step }
        })
    }

    /// The successive writes whose edges the current order does not respect, the earliest first.
    fn conflicts(&mut self) -> Vec<Pair> {
        let mut conflicts = Vec::new();
        for (key, writes) in self.dependencies.unordered.iter().enumerate() {
            let commit = |index: usize| {
                let by = writes[index].by;
                self.sorted.position[if self.split { 2 * by + 1 } else { by } as usize]
            };
            let mut order: Vec<(u32, usize)> =
                (0..writes.len()).map(|it| (commit(it), it)).collect();
            order.sort_unstable();
            for (&(position, a), &(_, b)) in order.iter().zip(&order[1..]) {
                self.sorted.visits += 1 + writes[a].readers.len();
                if !self.steps(&writes[a], &writes[b]).all(|step| self.sorted.respects(step)) {
                    conflicts.push((position, (key, [a.min(b), a.max(b)])));
                }
            }
        }
        conflicts.sort_unstable();
        conflicts.into_iter().map(|(_, pair)| pair).collect()
    }

    /// Orders a pair of writes, reversing other choices if necessary. Returns a proof if no choices
    /// allow that.
    fn resolve(&mut self, pair: Pair) -> Result<Option<usize>, GaveUp> {
        let id = *self.ids.entry(pair).or_insert_with(|| {
            let mut writes = pair.1.map(|index| &self.dependencies.unordered[pair.0][index]);
            // The write that completed first is tried first.
            writes.sort_by_key(|it| {
                let it = &self.dependencies.transactions[it.by as usize];
                if it.returned == NEVER { it.invoked } else { it.returned }
            });
            self.choices.push(Choice { writes, chosen: None, excluded: [None, None] });
            self.choices.len() as u32 - 1
        });
        let (mut open, enough) = (vec![id], self.proofs.len() + PROOFS_PER_PASS);
        while let Some(&id) = open.last().filter(|_| self.proofs.len() < enough) {
            if self.sorted.visits > self.limit {
                return Err(GaveUp);
            }
            if self.option(id).is_some() || self.choose(id, 0) || self.choose(id, 1) {
                open.pop();
                continue;
            }
            let excluded = self.choices[id as usize].excluded.each_ref();
            let [a, b] = excluded.map(|it| it.as_ref().expect("neither option could be chosen"));
            let mut given = a.given.clone();
            given.extend(&b.given);
            self.sorted.visits += given.len();
            self.proofs.push(Proof::Cases([a.proof, b.proof]));
            let proof = self.proofs.len() - 1;
            let time = |id: &u32| self.choices[*id as usize].chosen.map(|(_, time)| time);
            let Some((&latest, &option)) = given.iter().max_by_key(|(id, _)| time(id)) else {
                return Ok(Some(proof));
            };
            given.remove(&latest);
            self.retract(latest, option);
            self.choices[latest as usize].excluded[option] = Some(Exclusion { given, proof });
            open.push(latest);
        }
        Ok(None)
    }

    fn option(&self, id: u32) -> Option<usize> {
        self.choices[id as usize].chosen.map(|(option, _)| option)
    }

    /// Chooses an option unless it is excluded, or turns out to be.
    fn choose(&mut self, id: u32, option: usize) -> bool {
        let Choice { writes, excluded, .. } = &self.choices[id as usize];
        let applies =
            |it: &Exclusion| it.given.iter().all(|(id, it)| self.option(*id) == Some(*it));
        if excluded[option].as_ref().is_some_and(applies) {
            return false;
        }
        let steps = self.steps(writes[option], writes[1 - option]);
        self.sorted.visits += 1;
        self.choices[id as usize].chosen = Some((option, self.sorted.visits));
        for (from, edge) in steps {
            let Err(cycle) = self.sorted.add((from, Edge { choice: Some(id), ..edge })) else {
                continue;
            };
            let choices = cycle.iter().filter_map(|(_, edge)| edge.choice);
            let mut given: BTreeMap<u32, usize> =
                choices.filter_map(|id| Some((id, self.option(id)?))).collect();
            let cycle = Cycle::new(cycle, self.split, self.dependencies);
            self.proofs.push(Proof::Cycle(cycle, given.clone()));
            given.remove(&id);
            self.retract(id, option);
            let proof = self.proofs.len() - 1;
            self.choices[id as usize].excluded[option] = Some(Exclusion { given, proof });
            return false;
        }
        true
    }

    fn retract(&mut self, id: u32, option: usize) {
        let choice = &mut self.choices[id as usize];
        choice.chosen = None;
        let writes = choice.writes;
        for (from, _) in self.steps(writes[option], writes[1 - option]) {
            self.sorted.remove(from, id);
        }
    }

    /// Reports the cycles of a proof. One of them occurred, so the anomaly is named after the mildest.
    fn report(&self, proof: usize, anomalies: &mut Anomalies) {
        let (mut visited, mut next, mut cycles) = (BTreeSet::new(), vec![proof], Vec::new());
        while let Some(proof) = next.pop() {
            match &self.proofs[proof] {
                _ if !visited.insert(proof) => {}
                Proof::Cycle(cycle, given) => cycles.push((cycle, given)),
                Proof::Cases(cases) => next.extend(cases.iter().rev()),
            }
        }
        cycles.sort_by_key(|(cycle, _)| Reverse(cycle.class()));
        let class = cycles[0].0.class();
        let order =
            cycles.iter().map(|(cycle, _)| cycle.order()).fold(cycles[0].0.order(), Ord::max);
        let Dependencies { transactions, versions, verb, .. } = self.dependencies;
        let assumption = |(id, option): (&u32, &usize)| {
            let writes = self.choices[*id as usize].writes;
            let [a, b] = [*option, 1 - option].map(|it| &transactions[writes[it].by as usize]);
            format!("{a} {verb} to {} before {b} did", versions[writes[0].version as usize].0)
        };
        let mut reason = "every order of the writes has a cycle".to_string();
        for (cycle, given) in cycles.iter().take(EXPLAINED_CYCLES) {
            let given: Vec<String> = given.iter().map(assumption).collect();
            reason +=
                &format!(". If {}: {}", given.join(" and "), cycle.explain(self.dependencies));
        }
        if cycles.len() > EXPLAINED_CYCLES {
            reason += &format!(". And so on, {} cases in all", cycles.len());
        }
        let involved: BTreeSet<u32> =
            cycles.iter().flat_map(|(cycle, _)| &cycle.0).map(|(from, _)| *from).collect();
        let involved: Vec<&Transaction> =
            involved.into_iter().map(|it| &transactions[it as usize]).collect();
        let rules_out = ConsistencyModel::of(class.isolation(), order);
        anomalies.add_many(class.name(order), rules_out, &involved, 1, || reason);
    }
}

/// An acyclic graph that keeps a topological order while edges are added (after Marchetti-Spaccamela,
/// Nanni and Rohnert 1996).
struct SortedGraph {
    graph: Graph,
    /// The starts of the edges into each node.
    sources: Vec<Vec<u32>>,
    order: Vec<u32>,
    /// The index of each node in `order`.
    position: Vec<u32>,
    /// False for all nodes, except while an edge is added.
    marked: Vec<bool>,
    /// The number of nodes and edges that were visited so far.
    visits: usize,
}

impl SortedGraph {
    /// Sorts the nodes by their times, moving them forward where their edges require it.
    fn new(graph: Graph, time: impl Fn(u32) -> u32) -> SortedGraph {
        let count = graph.0.len();
        let mut sources = vec![Vec::new(); count];
        graph.steps().for_each(|(from, edge)| sources[edge.to as usize].push(from));
        let mut successors: Vec<usize> = graph.0.iter().map(Vec::len).collect();
        let last = (0..count as u32).filter(|it| successors[*it as usize] == 0);
        let mut ready: BinaryHeap<(u32, u32)> = last.map(|it| (time(it), it)).collect();
        let (mut order, mut position) = (vec![0; count], vec![0; count]);
        for index in (0..count).rev() {
            let (_, node) = ready.pop().expect("the graph has no cycle");
            (order[index], position[node as usize]) = (node, index as u32);
            for source in &sources[node as usize] {
                successors[*source as usize] -= 1;
                if successors[*source as usize] == 0 {
                    ready.push((time(*source), *source));
                }
            }
        }
        SortedGraph { graph, sources, order, position, marked: vec![false; count], visits: 0 }
    }

    fn respects(&self, (from, edge): Step) -> bool {
        self.position[from as usize] < self.position[edge.to as usize]
    }

    /// Adds an edge, or returns the cycle that it would close.
    fn add(&mut self, step @ (from, edge): Step) -> Result<(), Vec<Step>> {
        self.visits += 1;
        if !self.respects(step) {
            // The start of the edge and its ancestors move in front of the end.
            let (low, high) = (self.position[edge.to as usize], self.position[from as usize]);
            let ancestors = self.mark_ancestors(from, low);
            let marked = |node: u32| self.marked[node as usize];
            let cycle =
                marked(edge.to).then(|| self.graph.cycle(step, |it| marked(it.to))).flatten();
            if cycle.is_none() {
                let moved = &mut self.order[low as usize..=high as usize];
                moved.sort_by_key(|node| !self.marked[*node as usize]);
                (low..)
                    .zip(&*moved)
                    .for_each(|(index, node)| self.position[*node as usize] = index);
                self.visits += moved.len();
            }
            ancestors.into_iter().for_each(|node| self.marked[node as usize] = false);
            cycle.map_or(Ok(()), Err)?;
        }
        self.graph.0[from as usize].push(edge);
        self.sources[edge.to as usize].push(from);
        Ok(())
    }

    /// Marks and returns a node and its ancestors from a position on.
    fn mark_ancestors(&mut self, node: u32, low: u32) -> Vec<u32> {
        let mut ancestors = vec![node];
        self.marked[node as usize] = true;
        let mut next = 0;
        while let Some(&node) = ancestors.get(next) {
            next += 1;
            self.visits += 1 + self.sources[node as usize].len();
            for &source in &self.sources[node as usize] {
                if self.position[source as usize] >= low && !self.marked[source as usize] {
                    self.marked[source as usize] = true;
                    ancestors.push(source);
                }
            }
        }
        ancestors
    }

    /// Removes the edges out of a node that depend on a choice.
    fn remove(&mut self, from: u32, choice: u32) {
        let edges = &mut self.graph.0[from as usize];
        self.visits += 1 + edges.len();
        for edge in edges.extract_if(.., |edge| edge.choice == Some(choice)) {
            let sources = &mut self.sources[edge.to as usize];
            if let Some(index) = sources.iter().rposition(|it| *it == from) {
                sources.swap_remove(index);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::import::edn;
    use crate::workloads::{rw_register, transactions};

    #[test]
    fn a_search_at_its_limit_gives_up() {
        let history = "{:type :ok :value [[:w :x 1]]} {:type :ok :value [[:w :x 2]]}
                       {:type :ok :value [[:r :x 2]]} {:type :ok :value [[:r :x 1] [:w :y 1]]}";
        let recorded = edn::recorded(history).expect("a history");
        let all = transactions::all(&recorded, &["w"]).expect("transactions");
        let inference = rw_register::infer(&all, Isolation::Serializable).expect("unique writes");
        let search = || Search::new(&inference.dependencies, ConsistencyModel::default());
        assert!(search().run(&mut Anomalies::default()).is_ok());
        assert!(Search { limit: 0, ..search() }.run(&mut Anomalies::default()).is_err());
    }
}
