//! Executes a statement: which versions it reads, which locks it waits for, and what it writes.
//!
//! A statement first examines its rows in a snapshot. Unless it is a plain read, it then locks and changes them one by
//! one, in the order of their keys. It may have to wait before each of these steps, and keeps its locks meanwhile.

use super::database::Wait;
use super::*;
use kernel::lists::PushNew;

/// A statement that has begun.
#[derive(Clone, Debug, Hash)]
pub(super) struct Execution {
    rows: Rows,
    verb: Verb,
    /// The versions that the statement has examined, and how many of them it is done with.
    examined: Vec<Version>,
    done: u32,
    result: Values,
    needs: Need,
}

/// The lock that a statement needs for its next step.
#[derive(Clone, Copy, Debug, Hash)]
enum Need {
    /// To examine its rows. Under two-phase locking no other transaction may have locked one; other levels never wait.
    Shared,
    /// To lock a row. No other transaction may have locked it.
    Row(Key),
    /// To change a row from one value to another. Under two-phase locking no other transaction may have read either.
    Exclusive(Key, [Option<i32>; 2]),
}

pub(super) enum Progress {
    Finished(Values),
    Waits,
    Failed(Reason),
}

impl Database {
    /// Takes the statement of a transaction as far as the locks of others allow.
    pub(super) fn advance(&mut self, index: usize, cx: &mut Context) -> Progress {
        while self.waits(cx.params(), &cx.disk.table, &self.active[index]).is_empty() {
            let own = &mut self.active[index];
            let Some(mut execution) = own.execution.take() else { break };
            let journal = &mut self.journal.0;
            match execution.step(own, journal, cx) {
                Ok(Some(needs)) => own.execution = Some(Execution { needs, ..execution }),
                Ok(None) => return Progress::Finished(execution.finish(own.id, journal)),
                Err(reason) => return Progress::Failed(reason),
            }
        }
        Progress::Waits
    }

    /// The transactions whose locks conflict with the next step of this one's statement.
    pub(crate) fn waits(&self, params: &Isolation, table: &Table, own: &Transaction) -> Vec<Wait> {
        let Some(execution) = &own.execution else { return Vec::new() };
        let is_locking = params.level == Level::Locking;
        let conflict = |other: &Transaction| match execution.needs {
            // A condition conflicts with a write if it matches the old or the new value, which prevents phantoms. But
            // if this transaction has a shared lock on the row already, it is the writer that waits.
            Need::Shared if is_locking && !execution.is_blind() => {
                other.locks.iter().copied().find(|&key| {
                    let values = [own.id, other.id].map(|id| table.read(key, id, table.now).value);
                    values.iter().any(|value| execution.rows.include(key, *value))
                        && !own.has_read(key, values)
                })
            }
            Need::Row(key) if other.locks.contains(&key) => Some(key),
            Need::Exclusive(key, values) if is_locking && other.has_read(key, values) => Some(key),
            _ => None,
        };
        let wait = |other| Some(Wait { from: own.id, key: conflict(other)?, to: other.id });
        collect(self.active.iter().filter(|other| other.id != own.id).filter_map(wait))
    }
}

impl Execution {
    pub(super) fn new(rows: Rows, verb: Verb) -> Execution {
        let result = Values::default();
        Execution { rows, verb, examined: Vec::new(), done: 0, result, needs: Need::Shared }
    }

    /// Takes the step whose lock is free. Returns the lock for the next one, or `None` if the statement has finished.
    fn step(
        &mut self,
        own: &mut Transaction,
        journal: &mut Vec<Entry>,
        cx: &mut Context,
    ) -> Result<Option<Need>, Reason> {
        match self.needs {
            Need::Shared => self.examine(own, cx),
            Need::Row(key) => {
                // At read committed the row may have changed during the wait, so the condition is checked again.
                let current = self.lock(key, own, cx)?;
                if self.selects(current) {
                    let values = [current.value, self.new_value(current.value)?];
                    return Ok(Some(Need::Exclusive(key, values)));
                }
                self.done += 1;
            }
            Need::Exclusive(key, [before, after]) => {
                if self.verb != Verb::GetForUpdate {
                    let version = Version { key, writer: own.id, value: after };
                    cx.disk.table.write(version, UNCOMMITTED);
                    journal.push(Entry::Wrote(version, before));
                    own.writes.push_new(key);
                }
                // A delete returns the value that it has removed.
                self.result.0.extend(after.or(before).map(|value| (key, value)));
                self.done += 1;
            }
        }
        self.next_row(own, cx)
    }

    fn examine(&mut self, own: &mut Transaction, cx: &Context) {
        let keys = match &self.rows {
            Rows::Named(keys) => keys.clone(),
            Rows::Where(_) => collect(cx.disk.table.rows().map(|(key, _)| key)),
        };
        self.examined = collect(keys.iter().map(|key| own.read(*key, cx)));
        if !self.is_blind() {
            own.reads.push(self.rows.clone());
        }
    }

    /// Moves on to the next row that needs a lock. A plain read needs none, and collects all its rows here.
    fn next_row(&mut self, own: &Transaction, cx: &Context) -> Result<Option<Need>, Reason> {
        while let Some(&version) = self.examined.get(self.done as usize) {
            if self.selects(version) {
                if self.verb != Verb::Get {
                    own.check_first_updater(version.key, cx)?;
                    return Ok(Some(Need::Row(version.key)));
                }
                self.result.0.extend(version.value.map(|value| (version.key, value)));
            }
            self.done += 1;
        }
        Ok(None)
    }

    /// Locks a row, and reads it again, since the previous holder of the lock may have committed a change.
    fn lock(&mut self, key: Key, own: &mut Transaction, cx: &Context) -> Result<Version, Reason> {
        own.check_first_updater(key, cx)?;
        let current = own.read(key, cx);
        self.examined[self.done as usize] = current;

        // Without the safeguard, other transactions can overwrite the row before this one ends: a dirty write.
        if cx.params().write_locks && (current.value.is_some() || self.is_blind()) {
            own.locks.push_new(key);
        }
        Ok(current)
    }

    fn new_value(&self, old: Option<i32>) -> Result<Option<i32>, Reason> {
        match self.verb {
            Verb::Get | Verb::GetForUpdate => Ok(old),
            Verb::Put(value) => Ok(Some(value)),
            Verb::Add(amount) => {
                old.map(|old| old.checked_add(amount).ok_or(Reason::OutOfRange)).transpose()
            }
            Verb::Delete => Ok(None),
        }
    }

    /// Tells the checks what the statement has read, and returns its result.
    fn finish(self, id: TxId, journal: &mut Vec<Entry>) -> Values {
        if !self.is_blind() {
            let predicate =
                if let Rows::Where(condition) = self.rows { Some(condition) } else { None };
            journal.push(Entry::Read(id, Read { predicate, versions: self.examined }));
        }
        self.result
    }

    /// A blind write does not read its row, and applies even if the row does not exist.
    fn is_blind(&self) -> bool {
        matches!(self.verb, Verb::Put(_))
    }

    fn selects(&self, Version { key, value, .. }: Version) -> bool {
        self.is_blind() || value.is_some() && self.rows.include(key, value)
    }
}

impl Transaction {
    fn read(&self, key: Key, cx: &Context) -> Version {
        let snapshot = match cx.params().level {
            // Without the safeguard, a read sees versions that may still be rolled back: a dirty read.
            _ if !cx.params().committed_reads => UNCOMMITTED,
            Level::Snapshot | Level::Serializable => self.snapshot,
            Level::ReadCommitted | Level::Locking => cx.disk.table.now,
        };
        cx.disk.table.read(key, self.id, snapshot)
    }

    /// First updater wins: overwriting a committed version that the snapshot lacks would be a lost update.
    fn check_first_updater(&self, key: Key, cx: &Context) -> Result<(), Reason> {
        let keeps_snapshot = matches!(cx.params().level, Level::Snapshot | Level::Serializable);
        let mut commits = cx.disk.table.row(key).iter().map(|stored| stored.commit);
        let has_changed = commits.any(|commit| commit > self.snapshot && commit != UNCOMMITTED);
        if keeps_snapshot && has_changed { Err(Reason::ConcurrentUpdate) } else { Ok(()) }
    }

    /// Whether a shared lock of the transaction covers a row with either of these values.
    fn has_read(&self, key: Key, values: [Option<i32>; 2]) -> bool {
        self.reads.iter().any(|rows| values.iter().any(|value| rows.include(key, *value)))
    }
}
