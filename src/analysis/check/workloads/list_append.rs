//! The list-append workload: transactions that append to lists and read them, such as
//! `[[:append :x 1] [:r :y [2 3]]]`.
//!
//! A list contains its own version order: the longest read of a key has the order in which its
//! elements were appended, and every other read is a prefix of it (Kingsbury and Alvaro 2020).
//! Elements that were never read were appended after all others, in an unknown order. Lists are
//! initially empty.

use std::collections::{BTreeMap, BTreeSet};

use super::dependencies::{Dependencies, Write};
use super::isolation::Isolation::{self, ReadCommitted, ReadUncommitted, Snapshot};
use super::isolation::{self, Analysis, Anomalies, ConsistencyModel, Inference};
use super::transactions::{End, Transaction, supersedes};
use crate::graph::Kind;
use crate::history::Value;
use crate::import::pairing::Recorded;

/// Checks a history against consistency models.
pub fn analyze(recorded: &[Recorded], models: &[ConsistencyModel]) -> Result<Analysis, String> {
    isolation::analyze(recorded, models, &["append"], infer)
}

/// The append of an element.
#[derive(Clone, Copy)]
struct Append<'a> {
    by: u32,
    /// What the same transaction appended to the key just before.
    previous: Option<&'a Value>,
    /// Whether the same transaction appended to the key again.
    intermediate: bool,
}

/// What a transaction saw of a key.
struct Read<'a> {
    by: u32,
    seen: Vec<&'a Value>,
    /// How many of the elements are from other transactions; none if the read contradicts the
    /// reader's own appends.
    external: Option<usize>,
}

/// What is known of a key.
#[derive(Default)]
struct Key<'a> {
    appends: BTreeMap<&'a Value, Append<'a>>,
    reads: Vec<Read<'a>>,
}

type Keys<'a> = BTreeMap<&'a Value, Key<'a>>;

fn infer<'a>(all: &'a [Transaction<'a>], isolation: Isolation) -> Result<Inference<'a>, String> {
    let mut anomalies = Anomalies::default();
    let mut keys = appends(all)?;
    for (id, _) in (0..).zip(all).filter(|(_, it)| it.end == End::Committed) {
        add_reads(id, all, isolation, &mut keys, &mut anomalies)?;
    }
    let mut committed: Vec<bool> = all.iter().map(|it| it.end == End::Committed).collect();
    let mut holds_from = ReadUncommitted;
    for (name, key) in &keys {
        for read in key.maximal_reads() {
            key.check_elements(name, read, all, &mut anomalies);
            for append in read.seen.iter().filter_map(|element| key.appends.get(element)) {
                let end = all[append.by as usize].end;
                // Without dirty reads, a transaction committed as a whole if a part of it was read.
                committed[append.by as usize] = end != End::Aborted;
                holds_from = if end == End::Committed { holds_from } else { ReadCommitted };
            }
        }
        key.check_reads(name, all, isolation, &mut anomalies);
    }
    let mut dependencies = Dependencies::new(all, "appended");
    for (name, key) in &keys {
        key.add_dependencies(name, &committed, isolation, &mut dependencies, &mut anomalies);
    }
    Ok(Inference { dependencies, anomalies, holds_from, notes: Vec::new() })
}

/// Finds the transaction that appended each element. Fails if an element was appended twice.
fn appends<'a>(all: &[Transaction<'a>]) -> Result<Keys<'a>, String> {
    let mut keys = Keys::new();
    for (by, it) in (0..).zip(all) {
        let mut last: BTreeMap<&Value, &Value> = BTreeMap::new();
        for access in it.accesses.iter().filter(|access| access.writes) {
            let (key, value) = (access.key, access.value);
            let known = &mut keys.entry(key).or_default().appends;
            let previous = last.insert(key, value);
            if let Some(before) = previous.and_then(|it| known.get_mut(it)) {
                before.intermediate |= before.by == by;
            }
            let first = known.get(value).map(|first| &all[first.by as usize]);
            if supersedes(it, first, format_args!("appends {value} to {key}"))? {
                known.insert(value, Append { by, previous, intermediate: false });
            }
        }
    }
    Ok(keys)
}

/// What a transaction has done to one key so far.
#[derive(Default)]
struct Own<'a> {
    appended: Vec<&'a Value>,
    future: BTreeSet<&'a Value>,
    /// The index of its last consistent read in [`Key::reads`].
    last_read: Option<usize>,
}

/// Records the reads of a transaction, and compares them with its own steps.
fn add_reads<'a>(
    by: u32,
    all: &[Transaction<'a>],
    isolation: Isolation,
    keys: &mut Keys<'a>,
    anomalies: &mut Anomalies,
) -> Result<(), String> {
    let reader = &all[by as usize];
    let mut own: BTreeMap<&Value, Own> = BTreeMap::new();
    for access in reader.accesses.iter().filter(|access| access.writes) {
        own.entry(access.key).or_default().future.insert(access.value);
    }
    for access in &reader.accesses {
        let name = access.key;
        let own = own.entry(name).or_default();
        if access.writes {
            own.future.remove(access.value);
            own.appended.push(access.value);
            continue;
        }
        let key = keys.entry(name).or_default();
        let mut seen: Vec<&Value> = match access.value {
            Value::List(seen) => seen.iter().collect(),
            Value::Nil => Vec::new(),
            other => return Err(format!("{reader} read {other} for {name}, which is not a list")),
        };
        if isolation == ReadUncommitted {
            // Elements that may have been rolled back say nothing about the order of the others.
            let committed = |it: &Append| all[it.by as usize].end == End::Committed;
            seen.retain(|element| key.appends.get(element).is_none_or(committed));
        }
        let mut external = None;
        if let Some(element) = seen.iter().find(|element| own.future.contains(**element)) {
            anomalies.add("future-read", ReadUncommitted, &[reader], || {
                format!("{reader} read {element} in {name} before appending it")
            });
        } else if let Some(others) = seen.strip_suffix(own.appended.as_slice()) {
            let earlier = own.last_read.replace(key.reads.len()).map(|index| &key.reads[index]);
            if isolation >= Snapshot && earlier.is_some_and(|it| it.others() != Some(others)) {
                anomalies.add("internal", Snapshot, &[reader], || {
                    format!(
                        "non-repeatable read: {reader} read {name} twice and saw different \
                         elements of other transactions"
                    )
                });
            }
            external = Some(others.len());
        } else {
            anomalies.add("internal", ReadUncommitted, &[reader], || {
                let own = Value::list(own.appended.iter().map(|it| (*it).clone()));
                format!("{reader} appended {own} to {name}, then read a list that does not end with that")
            });
        }
        key.reads.push(Read { by, seen, external });
    }
    Ok(())
}

impl<'a> Read<'a> {
    /// The elements from other transactions.
    fn others(&self) -> Option<&[&'a Value]> {
        self.external.map(|count| &self.seen[..count])
    }
}

impl<'a> Key<'a> {
    fn longest(&self) -> Option<&Read<'a>> {
        self.reads.iter().max_by_key(|read| read.seen.len())
    }

    /// The longest read, and those that are no prefix of it.
    fn maximal_reads(&self) -> impl Iterator<Item = &Read<'a>> {
        let longest = self.longest();
        let order = longest.map_or(&[][..], |read| &read.seen);
        longest.into_iter().chain(self.reads.iter().filter(|read| !order.starts_with(&read.seen)))
    }

    /// Checks that appends can have produced the list of a read.
    fn check_elements(
        &self,
        name: &Value,
        read: &Read,
        all: &[Transaction],
        found: &mut Anomalies,
    ) {
        let reader = &all[read.by as usize];
        let mut earlier = BTreeSet::new();
        let mut aborted = None;
        for &element in &read.seen {
            if !earlier.insert(element) {
                found.add("duplicate-elements", ReadUncommitted, &[reader], || {
                    format!("{reader} read {element} twice in {name}")
                });
                continue;
            }
            let Some(append) = self.appends.get(element) else {
                found.add("garbage-read", ReadUncommitted, &[reader], || {
                    format!("{reader} read {element} in {name}, which nobody appended")
                });
                continue;
            };
            let writer = &all[append.by as usize];
            if writer.end == End::Aborted {
                aborted = Some((element, writer));
                continue;
            }
            if let Some((dirty, failed)) = aborted.take() {
                found.add("dirty-update", ReadCommitted, &[writer, failed], || {
                    format!(
                        "{writer} appended {element} to {name} after {dirty}, which {failed} \
                         failed to append"
                    )
                });
            }
            if let Some(previous) = append.previous.filter(|it| !earlier.contains(it)) {
                found.add("incompatible-order", ReadUncommitted, &[reader, writer], || {
                    format!(
                        "{writer} appended {previous} and then {element} to {name}, but {reader} \
                         read {element} without {previous} before it"
                    )
                });
            }
        }
    }

    /// Checks that all reads are committed states of one list.
    fn check_reads(
        &self,
        name: &Value,
        all: &[Transaction],
        isolation: Isolation,
        found: &mut Anomalies,
    ) {
        let Some(longest) = self.longest() else { return };
        let writer = |element: &Value| self.appends.get(element).map(|it| &all[it.by as usize]);
        let first_aborted = |read: &Read| {
            read.seen.iter().position(|it| writer(it).is_some_and(|it| it.end == End::Aborted))
        };
        let aborted_in_longest = first_aborted(longest);
        for read in &self.reads {
            let reader = &all[read.by as usize];
            let mut aborted = aborted_in_longest;
            if let Some((a, b)) = read.seen.iter().zip(&longest.seen).find(|(a, b)| a != b) {
                let other = &all[longest.by as usize];
                found.add("incompatible-order", ReadUncommitted, &[reader, other], || {
                    format!(
                        "{reader} and {other} read the elements of {name} in two orders: one has \
                         {a} where the other has {b}"
                    )
                });
                aborted = first_aborted(read);
            }
            if let Some(element) = aborted.and_then(|index| read.seen.get(index))
                && let Some(writer) = writer(element)
            {
                found.add("G1a", ReadCommitted, &[reader, writer], || {
                    format!("{reader} read {element} in {name}, which {writer} failed to append")
                });
            }
            if let Some(last) = read.others().and_then(<[_]>::last)
                && let Some(append) = self.appends.get(last)
                && append.intermediate
                && append.by != read.by
                && isolation >= ReadCommitted
            {
                let writer = &all[append.by as usize];
                found.add("G1b", ReadCommitted, &[reader, writer], || {
                    format!(
                        "{reader} read {name} up to {last}, in the middle of what {writer} appended"
                    )
                });
            }
        }
    }

    /// Adds the dependencies between transactions that this key shows.
    fn add_dependencies(
        &self,
        name: &'a Value,
        committed: &[bool],
        isolation: Isolation,
        graph: &mut Dependencies<'a>,
        anomalies: &mut Anomalies,
    ) {
        let order = self.longest().map_or(&[][..], |read| &read.seen);
        let took_effect = |append: &&Append| committed[append.by as usize];
        // The transaction and version of each element.
        let mut writers: Vec<Option<(u32, u32)>> = Vec::with_capacity(order.len());
        let mut last: Option<u32> = None;
        for element in order {
            let append = self.appends.get(element).filter(took_effect);
            let writer = append.map(|it| (it.by, graph.version(name, element)));
            if let (Some(last), Some((by, version))) = (last, writer) {
                graph.add(last, by, Kind::Ww, version);
            }
            last = writer.map(|(by, _)| by).or(last);
            writers.push(writer);
        }
        // For each length of the list, the next append.
        let mut next = vec![None; order.len() + 1];
        for index in (0..order.len()).rev() {
            next[index] = writers[index].or(next[index + 1]);
        }
        let mut saw_all = BTreeSet::new();
        for Read { by, seen, external } in &self.reads {
            let Some(count) = external.filter(|_| order.starts_with(seen)) else { continue };
            if let Some((writer, version)) = count.checked_sub(1).and_then(|it| writers[it]) {
                graph.add(writer, *by, Kind::Wr, version);
            }
            match next[count] {
                Some((writer, version)) => graph.add(*by, writer, Kind::Rw, version),
                None => drop(saw_all.insert(*by)),
            }
        }
        let read: BTreeSet<&Value> = order.iter().copied().collect();
        let mut unread: BTreeMap<u32, u32> = BTreeMap::new();
        for (element, append) in &self.appends {
            if took_effect(&append) && !read.contains(element) {
                unread.entry(append.by).or_insert_with(|| graph.version(name, element));
            }
        }
        let unread: Vec<(u32, u32)> = unread.into_iter().collect();
        let readers = saw_all.iter().map(|by| (*by, Kind::Rw));
        let before: Vec<_> = last.map(|by| (by, Kind::Ww)).into_iter().chain(readers).collect();
        graph.add_all(&before, &unread);
        if isolation >= Snapshot {
            let updaters = unread.iter().map(|(by, _)| *by).filter(|by| saw_all.contains(by));
            graph.lost_update(&updaters.collect::<Vec<_>>(), name, anomalies);
        }
        // Any serial order suits appends that nobody read, but snapshots must not overlap them.
        if isolation == Snapshot && unread.len() > 1 {
            let write = |(by, version)| Write { by, version, readers: Vec::new() };
            graph.unordered.push(unread.into_iter().map(write).collect());
        }
    }
}
