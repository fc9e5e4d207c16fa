//! The rw-register workload: transactions that write and read registers, such as
//! `[[:w :x 1] [:r :y 2]]`.
//!
//! Unlike a list, a register does not reveal its version order. Only this is known: every write
//! follows the initial value, and what a transaction writes follows what it read from the same
//! register (Kingsbury and Alvaro 2020). A search finds the rest of the order. The initial value is
//! nil, or the one value that was read but never written.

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
    isolation::analyze(recorded, models, &["w", "write"], infer)
}

/// A value that a register had.
#[derive(Default)]
struct Version<'a> {
    writer: Option<u32>,
    /// Whether its writer overwrote it.
    intermediate: bool,
    /// The other transactions that read it.
    readers: Vec<u32>,
    /// Those of them that then wrote the register, with their last value.
    successors: Vec<(u32, &'a Value)>,
}

/// The versions of a register, by value.
type Register<'a> = BTreeMap<&'a Value, Version<'a>>;

type Registers<'a> = BTreeMap<&'a Value, Register<'a>>;

pub(super) fn infer<'a>(
    all: &'a [Transaction<'a>],
    isolation: Isolation,
) -> Result<Inference<'a>, String> {
    let mut anomalies = Anomalies::default();
    let mut registers = writes(all)?;
    for (id, it) in (0..).zip(all).filter(|(_, it)| it.end == End::Committed) {
        add_reads(id, it, isolation, &mut registers, &mut anomalies);
    }
    // Without dirty reads, a transaction committed as a whole if a part of it was read.
    let mut committed: Vec<bool> = all.iter().map(|it| it.end == End::Committed).collect();
    for version in registers.values().flat_map(BTreeMap::values) {
        if let Some(writer) = version.writer.filter(|_| !version.readers.is_empty()) {
            committed[writer as usize] = all[writer as usize].end != End::Aborted;
        }
    }
    let mut dependencies = Dependencies::new(all, "wrote");
    let mut assumed = Vec::new();
    for (key, register) in &registers {
        let initial = check_reads(key, register, all, isolation, &mut anomalies);
        if let Some(value) = initial.filter(|value| **value != Value::Nil) {
            assumed.push((key, value, &all[register[value].readers[0] as usize]));
        }
        let initial = initial.map(|value| &register[value]);
        add_dependencies(key, register, initial, &committed, &mut dependencies);
        for version in register.values().filter(|_| isolation >= Snapshot) {
            let updaters: Vec<u32> = version.successors.iter().map(|(by, _)| *by).collect();
            dependencies.lost_update(&updaters, key, &mut anomalies);
        }
    }
    let note = assumed.first().map(|(key, value, reader)| {
        let others = match assumed.len() {
            1 => String::new(),
            count => format!(" ({count} keys have such a value)"),
        };
        format!(
            "{reader} read {value} in {key}, which nobody wrote; it is assumed to be the initial \
             value{others}"
        )
    });
    let notes = note.into_iter().collect();
    Ok(Inference { dependencies, anomalies, holds_from: ReadUncommitted, notes })
}

/// Finds the transaction that wrote each value. Fails if a value was written twice.
fn writes<'a>(all: &[Transaction<'a>]) -> Result<Registers<'a>, String> {
    let mut registers = Registers::new();
    for (by, it) in (0..).zip(all) {
        let mut later = BTreeSet::new();
        for access in it.accesses.iter().rev().filter(|access| access.writes) {
            let (key, value) = (access.key, access.value);
            let intermediate = !later.insert(key);
            if *value == Value::Nil {
                return Err(format!(
                    "{it} writes nil to {key}, which is the initial value of registers"
                ));
            }
            let version = registers.entry(key).or_default().entry(value).or_default();
            let first = version.writer.map(|first| &all[first as usize]);
            if supersedes(it, first, format_args!("writes {value} to {key}"))? {
                (version.writer, version.intermediate) = (Some(by), intermediate);
            }
        }
    }
    Ok(registers)
}

/// Records the reads of a transaction, and compares them with its own steps.
fn add_reads<'a>(
    by: u32,
    reader: &Transaction<'a>,
    isolation: Isolation,
    registers: &mut Registers<'a>,
    anomalies: &mut Anomalies,
) {
    let mut written: BTreeMap<&Value, &Value> = BTreeMap::new();
    let mut last_read: BTreeMap<&Value, &Value> = BTreeMap::new();
    let mut external: BTreeSet<(&Value, &Value)> = BTreeSet::new();
    for access in &reader.accesses {
        let (key, value) = (access.key, access.value);
        if access.writes {
            written.insert(key, value);
        } else if let Some(own) = written.get(key) {
            if *own != value {
                anomalies.add("internal", ReadUncommitted, &[reader], || {
                    format!("{reader} wrote {own} to {key}, then read {value}")
                });
            }
        } else {
            let earlier = last_read.insert(key, value).filter(|it| *it != value);
            if let Some(earlier) = earlier.filter(|_| isolation >= Snapshot) {
                anomalies.add("internal", Snapshot, &[reader], || {
                    format!("non-repeatable read: {reader} read {earlier} in {key}, then {value}")
                });
            }
            external.insert((key, value));
        }
    }
    for (key, value) in external {
        let version = registers.entry(key).or_default().entry(value).or_default();
        if version.writer == Some(by) {
            anomalies.add("future-read", ReadUncommitted, &[reader], || {
                format!("{reader} read {value} in {key} before writing it")
            });
            continue;
        }
        version.readers.push(by);
        version.successors.extend(written.get(key).map(|next| (by, *next)));
    }
}

/// Checks that all reads saw committed values. Returns the initial value, if it was read.
fn check_reads<'a>(
    key: &Value,
    register: &Register<'a>,
    all: &[Transaction],
    isolation: Isolation,
    anomalies: &mut Anomalies,
) -> Option<&'a Value> {
    let mut initial = None;
    for (&value, version) in register {
        let readers = version.readers.iter().map(|it| &all[*it as usize]);
        let Some(writer) = version.writer.map(|it| &all[it as usize]) else {
            let initial = *initial.get_or_insert(value);
            for reader in readers.take(1).filter(|_| initial != value) {
                anomalies.add("garbage-read", ReadUncommitted, &[reader], || {
                    format!(
                        "{reader} read {value} in {key}, which nobody wrote, and {key} did not \
                         begin with it, as {initial} was read too"
                    )
                });
            }
            continue;
        };
        for reader in readers.filter(|_| isolation >= ReadCommitted) {
            if writer.end == End::Aborted {
                anomalies.add("G1a", ReadCommitted, &[reader, writer], || {
                    format!("{reader} read {value} in {key}, which {writer} failed to write")
                });
            }
            if version.intermediate {
                anomalies.add("G1b", ReadCommitted, &[reader, writer], || {
                    format!("{reader} read {value} in {key}, which {writer} wrote and overwrote")
                });
            }
        }
    }
    initial
}

/// Adds the dependencies between transactions that a register shows, and lists its writes.
fn add_dependencies<'a>(
    key: &'a Value,
    register: &Register<'a>,
    initial: Option<&Version>,
    committed: &[bool],
    graph: &mut Dependencies<'a>,
) {
    let overwritten = |version: &Version| -> Vec<(u32, Kind)> {
        version.readers.iter().map(|it| (*it, Kind::Rw)).collect()
    };
    let mut writes = Vec::new();
    for (value, version) in register {
        let Some(by) = version.writer.filter(|by| committed[*by as usize]) else { continue };
        let id = graph.version(key, value);
        version.readers.iter().for_each(|it| graph.add(by, *it, Kind::Wr, id));
        let successors =
            version.successors.iter().map(|(by, next)| (*by, graph.version(key, next)));
        let successors: Vec<(u32, u32)> = successors.collect();
        graph.add_all(&overwritten(version), &successors);
        if !version.intermediate {
            writes.push(Write { by, version: id, readers: version.readers.clone() });
        }
    }
    if let Some(initial) = initial {
        let later: Vec<(u32, u32)> = writes.iter().map(|it| (it.by, it.version)).collect();
        graph.add_all(&overwritten(initial), &later);
    }
    if writes.len() > 1 {
        graph.unordered.push(writes);
    }
}
