//! Checks transactions during a run, by the dependency graph of Adya (1999).
//!
//! Each read names the transactions whose versions it saw, and writes are in the order in which they were made. So,
//! unlike for a recorded workload, no dependency has to be inferred, and predicates are covered too.

use kernel::order::by_key;

use crate::graph::{Edge, Graph, Kind, Step, split_step};

/// The most finished transactions that a history remembers. A cycle that reaches further back is missed.
pub const WINDOW: usize = 64;

/// The key of a row.
pub type Key = u64;

/// A condition on rows.
pub trait Predicate {
    /// Whether a row with this value satisfies it.
    fn matches(&self, value: i32) -> bool;
}

/// A version of a row.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Version {
    /// The row.
    pub key: Key,
    /// The transaction that wrote it.
    pub writer: u32,
    /// Its value; none if the row does not exist.
    pub value: Option<i32>,
}

/// What one statement has read.
#[derive(Clone, Debug, Hash)]
pub struct Read<P> {
    /// Its condition; none if it selects by key.
    pub predicate: Option<P>,
    /// The versions that it examined. With a predicate, these are of all rows that existed so far.
    pub versions: Vec<Version>,
}

/// The writes of a transaction to a row.
#[derive(Clone, Copy, Debug, Hash)]
struct Write {
    key: Key,
    before: Option<i32>,
    after: Option<i32>,
    /// The position of the last of them among all writes.
    position: u32,
}

#[derive(Clone, Debug, Hash)]
struct Transaction<P> {
    id: u32,
    /// None while it is active.
    is_committed: Option<bool>,
    reads: Vec<Read<P>>,
    writes: Vec<Write>,
}

/// The active transactions, and those that have finished lately.
#[derive(Clone, Debug, Hash)]
pub struct History<P> {
    transactions: Vec<Transaction<P>>,
    writes: u32,
}

/// Why one transaction has to precede another in a serial order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Conflict {
    /// The second overwrote the first one's version.
    Ww,
    /// The second read the first one's version.
    Wr,
    /// The second replaced a version that the first read: an anti-dependency.
    Rw,
    /// The second changed which rows satisfy the first one's predicate.
    PredicateRw,
}

/// An edge of the dependency graph.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Dependency {
    /// The transaction that comes first.
    pub from: u32,
    /// The one that comes second.
    pub to: u32,
    /// Why.
    pub conflict: Conflict,
    /// The row.
    pub key: Key,
}

/// The phenomena of Adya (1999), Berenson et al. (1995) and Bailis et al. (2014), the worst first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Phenomenon {
    /// A cycle of ww edges.
    DirtyWrite,
    /// A read of a version whose writer aborted.
    AbortedRead,
    /// A read of a version that its writer changed again.
    IntermediateRead,
    /// A cycle without rw edges.
    CircularFlow,
    /// A statement misses a write of a transaction that an earlier statement saw.
    VanishedTransaction,
    /// A cycle with one rw edge, whose reader overwrote the row without having seen the other write.
    LostUpdate,
    /// A cycle with one rw edge, on a predicate.
    Phantom,
    /// Any other cycle with one rw edge.
    ReadSkew,
    /// A cycle with several rw edges, none of which follows another.
    LongFork,
    /// A cycle with two adjacent rw edges, and none on a predicate.
    WriteSkew,
    /// The same through a transaction that only reads (Fekete, O'Neil and O'Neil 2004).
    ReadOnlyAnomaly,
    /// A cycle with two adjacent rw edges, and one on a predicate.
    PredicateSkew,
}

/// A phenomenon, and the edges that show it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Anomaly {
    /// Its kind.
    pub phenomenon: Phenomenon,
    /// A cycle, or the one edge of a dirty read.
    pub edges: Vec<Dependency>,
}

impl Phenomenon {
    /// Its common name, and its code in the literature.
    pub fn names(self) -> (&'static str, &'static str) {
        match self {
            Phenomenon::DirtyWrite => ("dirty write", "G0"),
            Phenomenon::AbortedRead => ("aborted read", "G1a"),
            Phenomenon::IntermediateRead => ("intermediate read", "G1b"),
            Phenomenon::CircularFlow => ("circular information flow", "G1c"),
            Phenomenon::VanishedTransaction => ("observed transaction vanishes", "OTV"),
            Phenomenon::LostUpdate => ("lost update", "P4"),
            Phenomenon::Phantom => ("phantom", "PMP"),
            Phenomenon::ReadSkew => ("read skew", "G-single"),
            Phenomenon::LongFork => ("long fork", "G-nonadjacent"),
            Phenomenon::WriteSkew => ("write skew", "G2-item"),
            Phenomenon::ReadOnlyAnomaly => ("read-only anomaly", "G2-item"),
            Phenomenon::PredicateSkew => ("write skew on a predicate", "G2"),
        }
    }
}

impl Conflict {
    fn kind(self) -> Kind {
        match self {
            Conflict::Ww => Kind::Ww,
            Conflict::Wr => Kind::Wr,
            Conflict::Rw | Conflict::PredicateRw => Kind::Rw,
        }
    }
}

impl<P> Transaction<P> {
    fn write(&self, key: Key) -> Option<&Write> {
        self.writes.iter().find(|it| it.key == key)
    }
}

impl<P: Predicate> Read<P> {
    /// The versions that it returned, or found to be absent by their key.
    fn items(&self) -> impl Iterator<Item = &Version> {
        self.versions.iter().filter(|it| self.predicate.is_none() || self.selects(it.value))
    }

    fn selects(&self, value: Option<i32>) -> bool {
        self.predicate.as_ref().zip(value).is_some_and(|(it, value)| it.matches(value))
    }
}

impl<P> Default for History<P> {
    fn default() -> History<P> {
        History { transactions: Vec::new(), writes: 0 }
    }
}

impl<P: Predicate> History<P> {
    /// Adds a read of a transaction.
    pub fn read(&mut self, id: u32, read: Read<P>) {
        self.entry(id).reads.push(read);
    }

    /// Adds a write, and the value that it replaces.
    pub fn write(&mut self, version: Version, before: Option<i32>) {
        self.writes += 1;
        let write = Write { key: version.key, before, after: version.value, position: self.writes };
        let writes = &mut self.entry(version.writer).writes;
        match writes.iter_mut().find(|it| it.key == write.key) {
            Some(first) => *first = Write { before: first.before, ..write },
            None => writes.push(write),
        }
    }

    /// Ends a transaction, and returns the anomalies that this completes, the worst first.
    pub fn finish(&mut self, id: u32, is_committed: bool) -> Vec<Anomaly> {
        self.entry(id).is_committed = Some(is_committed);
        // Transactions are forgotten in the order in which they finish.
        let index = self.transactions.iter().position(|it| it.id == id).unwrap_or(0);
        self.transactions[index..].rotate_left(1);
        let mut anomalies = self.dirty_reads(id);
        if is_committed {
            let edges = self.edges(&|it| it.is_committed == Some(true));
            anomalies.extend(self.vanished(id));
            anomalies.extend(self.cycles(id, &edges));
        }
        let is_finished = |it: &Transaction<P>| it.is_committed.is_some();
        if self.transactions.iter().filter(|it| is_finished(it)).count() > WINDOW {
            let oldest = self.transactions.iter().position(is_finished);
            self.transactions.remove(oldest.unwrap_or(0));
        }
        by_key(&mut anomalies, |it| it.phenomenon as u64);
        anomalies
    }

    /// The dependencies among committed and active transactions: the graph if all of them committed now.
    pub fn dependencies(&self) -> Vec<Dependency> {
        self.edges(&|it| it.is_committed != Some(false))
    }

    fn get(&self, id: u32) -> Option<&Transaction<P>> {
        self.transactions.iter().rfind(|it| it.id == id)
    }

    fn entry(&mut self, id: u32) -> &mut Transaction<P> {
        let index = self.transactions.iter().rposition(|it| it.id == id).unwrap_or_else(|| {
            let (reads, writes) = (Vec::new(), Vec::new());
            self.transactions.push(Transaction { id, is_committed: None, reads, writes });
            self.transactions.len() - 1
        });
        &mut self.transactions[index]
    }

    /// The dependencies among some transactions. A version from any other counts as older than theirs.
    fn edges(&self, includes: &dyn Fn(&Transaction<P>) -> bool) -> Vec<Dependency> {
        let all = || self.transactions.iter().filter(|it| includes(it));
        let mut writes: Vec<(u32, &Write)> = Vec::new();
        all().for_each(|it| writes.extend(it.writes.iter().map(|write| (it.id, write))));
        by_key(&mut writes, |it| it.1.position.into());
        by_key(&mut writes, |it| it.1.key);
        let mut edges = Vec::new();
        for row in writes.chunk_by(|a, b| a.1.key == b.1.key) {
            let key = row[0].1.key;
            let mut add = |from, to, conflict| {
                edges.extend((from != to).then_some(Dependency { from, to, conflict, key }));
            };
            row.windows(2).for_each(|pair| add(pair[0].0, pair[1].0, Conflict::Ww));
            for (id, read) in all().flat_map(|it| it.reads.iter().map(|read| (it.id, read))) {
                let seen = read.versions.iter().find(|it| it.key == key);
                if seen.map_or(read.predicate.is_none(), |it| it.writer == id) {
                    continue;
                }
                let index = seen.and_then(|seen| row.iter().position(|it| it.0 == seen.writer));
                let (earlier, later) = row.split_at(index.map_or(0, |it| it + 1));
                // A row that a predicate leaves out depends only on the writes that change that.
                let is_item = read.items().any(|it| it.key == key);
                let matters = |(_, it): &&(u32, &Write)| {
                    is_item || read.selects(it.before) != read.selects(it.after)
                };
                if let Some((writer, _)) = earlier.iter().rfind(matters) {
                    add(*writer, id, Conflict::Wr);
                }
                if let Some((writer, _)) = later.iter().find(matters) {
                    add(id, *writer, if is_item { Conflict::Rw } else { Conflict::PredicateRw });
                }
            }
        }
        edges
    }

    /// The reads of uncommitted data that are evident once this transaction has finished.
    fn dirty_reads(&self, id: u32) -> Vec<Anomaly> {
        let mut found = Vec::new();
        for reader in self.transactions.iter().filter(|it| it.is_committed == Some(true)) {
            for seen in reader.reads.iter().flat_map(|it| &it.versions) {
                let (from, to, key) = (seen.writer, reader.id, seen.key);
                let is_new = from != to && (from == id || to == id);
                let Some(writer) = is_new.then(|| self.get(from)).flatten() else { continue };
                let phenomenon = match (writer.is_committed, writer.write(key)) {
                    (Some(false), _) => Phenomenon::AbortedRead,
                    (Some(true), Some(it)) if it.after != seen.value => {
                        Phenomenon::IntermediateRead
                    }
                    _ => continue,
                };
                let edges = vec![Dependency { from, to, conflict: Conflict::Wr, key }];
                found.push(Anomaly { phenomenon, edges });
            }
        }
        found
    }

    /// Checks that a transaction's later statements see all writes of those that its earlier ones saw.
    fn vanished(&self, id: u32) -> Option<Anomaly> {
        let mut observed: Vec<(&Transaction<P>, Key)> = Vec::new();
        for read in &self.get(id)?.reads {
            let foreign = || read.items().filter(|it| it.writer != id);
            for seen in foreign() {
                let version = self.get(seen.writer).and_then(|it| it.write(seen.key));
                let position = version.map_or(0, |it| it.position);
                let is_missed = |(writer, _): &&(&Transaction<P>, Key)| {
                    writer.write(seen.key).is_some_and(|it| it.position > position)
                };
                if let Some(&(&Transaction { id: other, .. }, key)) =
                    observed.iter().find(is_missed)
                {
                    let edges = vec![
                        Dependency { from: other, to: id, conflict: Conflict::Wr, key },
                        Dependency { from: id, to: other, conflict: Conflict::Rw, key: seen.key },
                    ];
                    return Some(Anomaly { phenomenon: Phenomenon::VanishedTransaction, edges });
                }
            }
            observed.extend(foreign().filter_map(|it| Some((self.get(it.writer)?, it.key))));
        }
        None
    }

    /// For each edge out of a transaction, a shortest cycle of the worst class that it is on.
    fn cycles(&self, id: u32, edges: &[Dependency]) -> Vec<Anomaly> {
        if edges.iter().all(|it| it.from != id) {
            return Vec::new();
        }
        let node = |id| self.transactions.iter().position(|it| it.id == id).unwrap_or(0) as u32;
        let mut graph = Graph(vec![Vec::new(); self.transactions.len()]);
        for (index, it) in (0..).zip(edges) {
            graph.0[node(it.from) as usize].push(Edge::new(node(it.to), it.conflict.kind(), index));
        }
        let split = graph.split(self.transactions.len() as u32);
        let is_item = |it: &Edge| edges[it.version as usize].conflict != Conflict::PredicateRw;
        let anomaly = |first: &Edge| {
            let step: Step = (node(id), *first);
            let search = |follow: &dyn Fn(&Edge) -> bool| graph.cycle(step, follow);
            let any = search(&|_| true)?;
            let nonadjacent = search(&|it| it.kind == Kind::Ww)
                .or_else(|| search(&|it| it.kind != Kind::Rw))
                .or_else(|| split.cycle(split_step(step), |_| true));
            let is_adjacent = nonadjacent.is_none();
            let steps = nonadjacent.or_else(|| search(&is_item)).unwrap_or(any);
            let steps = steps.iter().filter(|it| it.1.kind != Kind::Joint);
            let edges: Vec<Dependency> = steps.map(|it| edges[it.1.version as usize]).collect();
            Some(Anomaly { phenomenon: self.classify(&edges, is_adjacent), edges })
        };
        graph.0[node(id) as usize].iter().filter_map(anomaly).collect()
    }

    /// Whether the reader of an rw edge wrote the row, and never read the missed version or a later one. An
    /// increment reads the row again, and so loses nothing.
    fn overwrites_unseen(&self, edge: &Dependency) -> bool {
        let position = |writer| Some(self.get(writer)?.write(edge.key)?.position);
        let reads = self.get(edge.from).into_iter().flat_map(|reader| &reader.reads);
        let has_seen = reads.flat_map(Read::items).any(|seen| {
            seen.key == edge.key
                && seen.writer != edge.from
                && position(seen.writer) >= position(edge.to)
        });
        position(edge.from).is_some() && !has_seen
    }

    /// Names a cycle. `is_adjacent` says that one of its rw edges follows another.
    fn classify(&self, cycle: &[Dependency], is_adjacent: bool) -> Phenomenon {
        let has = |conflict| cycle.iter().any(|it| it.conflict == conflict);
        let only_reads = |it: &Dependency| self.get(it.from).is_some_and(|it| it.writes.is_empty());
        let mut anti = cycle.iter().filter(|it| it.conflict.kind() == Kind::Rw);
        match (anti.next(), anti.next()) {
            (None, _) if has(Conflict::Wr) => Phenomenon::CircularFlow,
            (None, _) => Phenomenon::DirtyWrite,
            (Some(_), None) if has(Conflict::PredicateRw) => Phenomenon::Phantom,
            (Some(it), None) if self.overwrites_unseen(it) => Phenomenon::LostUpdate,
            (Some(_), None) => Phenomenon::ReadSkew,
            _ if !is_adjacent => Phenomenon::LongFork,
            _ if has(Conflict::PredicateRw) => Phenomenon::PredicateSkew,
            _ if cycle.iter().any(only_reads) => Phenomenon::ReadOnlyAnomaly,
            _ => Phenomenon::WriteSkew,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    struct Any;

    impl Predicate for Any {
        fn matches(&self, _: i32) -> bool {
            true
        }
    }

    /// The codes of the anomalies in a history such as `w1x r2x1 p3 c1 a2`. A read ends with the writer of its
    /// version, of which it sees the first value; `p` is a predicate read that finds no row.
    fn codes(text: &str) -> Vec<&'static str> {
        let (mut history, mut found) = (History::default(), Vec::new());
        let mut written = Vec::new();
        for word in text.split(' ').map(str::as_bytes) {
            let number = |at: usize| u32::from(word[at] - b'0');
            let version = |writer, value| Version { key: word[2].into(), writer, value };
            match word[0] {
                b'w' => {
                    let value = written.iter().filter(|it| **it == word).count() as i32;
                    written.push(word);
                    history.write(version(number(1), Some(value)), None);
                }
                b'r' => {
                    let versions = vec![version(number(3), Some(0))];
                    history.read(number(1), Read { predicate: None, versions });
                }
                b'p' => history.read(number(1), Read { predicate: Some(Any), versions: vec![] }),
                end => found.extend(history.finish(number(1), end == b'c')),
            }
        }
        found.iter().map(|it| it.phenomenon.names().1).collect()
    }

    #[test]
    fn each_phenomenon_is_recognised() {
        for (history, code) in [
            ("w1x w2x w2y w1y c1 c2", "G0"),
            ("w1x r2x1 c2 a1", "G1a"),
            ("w1x r2x1 w1x c1 c2", "G1b"),
            ("w1x w2y r1y2 r2x1 c1 c2", "G1c"),
            ("w1x w1y c1 r2x1 r2y0 c2", "OTV"),
            ("r1x0 r2x0 w1x c1 w2x c2", "P4"),
            ("r1x0 r2x0 w2x c2 r1x2 w1x c1", "G-single"),
            ("p1 w2z c2 r1z2 c1", "PMP"),
            ("r1x0 w2x w2y c2 r1y2 c1", "G-single"),
            ("r3y0 r4x0 w1x c1 w2y c2 r3x1 r4y2 c3 c4", "G-nonadjacent"),
            ("r1y0 r2x0 w1x w2y c1 c2", "G2-item"),
            ("r1y0 w2y c2 r3x0 r3y2 c3 w1x c1", "G2-item"),
            ("p1 p2 w1x w2y c1 c2", "G2"),
        ] {
            assert_eq!(codes(history).first(), Some(&code), "{history}");
        }
    }

    #[test]
    fn serializable_and_aborted_transactions_show_none() {
        for history in ["r1x0 w2x w2y c2 r1y0 c1", "r1y0 r2x0 w1x w2y c1 a2", "w1x r2x1 a2 a1"] {
            assert_eq!(codes(history), [""; 0], "{history}");
        }
    }
}
