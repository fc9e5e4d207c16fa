//! Executes a statement: which versions it reads, which locks it waits for, and what it writes.
//!
//! A statement first selects its rows in a snapshot. Unless it only reads, it then locks them one by one, in the
//! order of their keys, and keeps these locks while it waits for the next.

use super::database::{Database, Entry, Server, Transaction, Wait};
use super::statement::{Rows, Values, Verb};
use super::table::{Table, UNCOMMITTED};
use super::{Isolation, Level};
use check::versioned::{Key, Read, Version};
use pattern::prelude::*;

/// A statement that has begun.
#[derive(Clone, Debug, Hash)]
pub(super) struct Execution {
    rows: Rows,
    verb: Verb,
    /// The versions that it has examined.
    examined: Vec<Version>,
    /// How many of them it is done with.
    done: u32,
    result: Values,
    needs: Need,
}

/// The lock that a statement needs next.
#[derive(Clone, Copy, Debug, Hash)]
enum Need {
    /// Two-phase locking: a shared lock on all that it selects. Other levels can always read.
    Shared,
    /// No other writer of this row.
    Row(Key),
    /// Two-phase locking: no other reader of this row, whose value is about to change from one to the other.
    Exclusive(Key, [Option<i32>; 2]),
}

pub(super) enum Progress {
    Finished(Values),
    Waits,
    /// The first updater of a row has won.
    Conflict,
    /// A sum does not fit into a row.
    OutOfRange,
}

impl Execution {
    pub(super) fn new(rows: Rows, verb: Verb) -> Execution {
        let (examined, result) = (Vec::new(), Values::default());
        Execution { rows, verb, examined, done: 0, result, needs: Need::Shared }
    }

    fn is_blind(&self) -> bool {
        matches!(self.verb, Verb::Put(_))
    }

    /// Whether it applies to a version of a row.
    fn selects(&self, it: Version) -> bool {
        self.is_blind() || it.value.is_some() && self.rows.include(it.key, it.value)
    }
}

/// Whether a transaction has a shared lock on a row with any of these values.
fn has_read(reader: &Transaction, key: Key, values: [Option<i32>; 2]) -> bool {
    reader.reads.iter().any(|rows| values.iter().any(|it| rows.include(key, *it)))
}

impl Database {
    /// The transactions that one has to wait for.
    pub(super) fn waits(&self, it: &Isolation, table: &Table, own: &Transaction) -> Vec<Wait> {
        let Some(execution) = &own.execution else { return Vec::new() };
        let is_locking = it.level == Level::Locking;
        let conflict = |other: &Transaction| match execution.needs {
            Need::Row(key) => other.locks.contains(&key).then_some(key),
            Need::Shared if is_locking && !execution.is_blind() => {
                other.locks.iter().copied().find(|&key| {
                    let values = [own.id, other.id].map(|id| table.read(key, id, table.now).value);
                    // If it has a shared lock already, the writer is waiting for it.
                    values.iter().any(|it| execution.rows.include(key, *it))
                        && !has_read(own, key, values)
                })
            }
            Need::Exclusive(key, values) if is_locking => {
                has_read(other, key, values).then_some(key)
            }
            Need::Shared | Need::Exclusive(..) => None,
        };
        let wait = |other| Some(Wait { from: own.id, key: conflict(other)?, to: other.id });
        collect(self.active.iter().filter(|other| other.id != own.id).filter_map(wait))
    }
}

impl Server<'_, '_> {
    /// Takes the statement of a transaction as far as the locks of others allow.
    pub(super) fn advance(&mut self, index: usize) -> Progress {
        loop {
            if !self.db.waits(self.it, &self.disk.table, &self.db.active[index]).is_empty() {
                return Progress::Waits;
            }
            if let Some(progress) = self.step(index) {
                return progress;
            }
        }
    }

    /// Uses the lock that a statement needed, and finds the next one unless the statement ends.
    fn step(&mut self, index: usize) -> Option<Progress> {
        let (table, journal) = (&mut self.disk.table, &mut self.db.journal.0);
        let own = &mut self.db.active[index];
        let Some(execution) = &mut own.execution else { return Some(Progress::Waits) };
        let has_snapshot = matches!(self.it.level, Level::Snapshot | Level::Serializable);
        let snapshot = match has_snapshot {
            _ if !self.it.committed_reads => UNCOMMITTED,
            true => own.snapshot,
            false => table.now,
        };
        let is_stale = |table: &Table, key| {
            let is_newer = |at| at > own.snapshot && at != UNCOMMITTED;
            has_snapshot && table.row(key).iter().any(|it| is_newer(it.1))
        };
        match execution.needs {
            Need::Shared => {
                let keys = match &execution.rows {
                    Rows::Named(keys) => keys.clone(),
                    Rows::Where(_) => collect(table.rows().map(|it| it[0].0.key)),
                };
                execution.examined =
                    collect(keys.iter().map(|it| table.read(*it, own.id, snapshot)));
                own.reads.extend((!execution.is_blind()).then(|| execution.rows.clone()));
            }
            Need::Row(key) if is_stale(table, key) => return Some(Progress::Conflict),
            Need::Row(key) => {
                // At read committed, the row may have changed during the wait, and no longer be selected.
                let current = table.read(key, own.id, snapshot);
                execution.examined[execution.done as usize] = current;
                let exists = current.value.is_some() || execution.is_blind();
                if self.it.write_locks && exists && !own.locks.contains(&key) {
                    own.locks.push(key);
                }
                if execution.selects(current) {
                    let after = match execution.verb {
                        Verb::Get | Verb::GetForUpdate => current.value,
                        Verb::Put(value) => Some(value),
                        Verb::Add(amount) => match current.value.map(|it| it.checked_add(amount)) {
                            Some(None) => return Some(Progress::OutOfRange),
                            sum => sum.flatten(),
                        },
                        Verb::Delete => None,
                    };
                    execution.needs = Need::Exclusive(key, [current.value, after]);
                    return None;
                }
                execution.done += 1;
            }
            Need::Exclusive(key, [before, after]) => {
                if execution.verb != Verb::GetForUpdate {
                    let version = Version { key, writer: own.id, value: after };
                    table.write(version, UNCOMMITTED);
                    journal.push(Entry::Wrote(version, before));
                    own.writes.extend((!own.writes.contains(&key)).then_some(key));
                }
                execution.result.0.extend(after.or(before).map(|it| (key, it)));
                execution.done += 1;
            }
        }
        while let Some(&next) = execution.examined.get(execution.done as usize) {
            match execution.verb {
                _ if !execution.selects(next) => {}
                Verb::Get => execution.result.0.extend(next.value.map(|it| (next.key, it))),
                _ if is_stale(table, next.key) => return Some(Progress::Conflict),
                _ => {
                    execution.needs = Need::Row(next.key);
                    return None;
                }
            }
            execution.done += 1;
        }
        if !execution.is_blind() {
            let predicate = match execution.rows {
                Rows::Named(_) => None,
                Rows::Where(condition) => Some(condition),
            };
            let versions = std::mem::take(&mut execution.examined);
            journal.push(Entry::Read(own.id, Read { predicate, versions }));
        }
        Some(Progress::Finished(std::mem::take(&mut execution.result)))
    }
}
