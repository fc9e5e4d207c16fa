//! The transactions of a store's primary: each has a connection, its locks, and the writes that it has not committed.
//!
//! A prepared one is in the log, and keeps its locks through crashes and failovers until its coordinator decides.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use kernel::ids::NodeId;
use kernel::time::{Duration, Time};

use super::data::{Entry, Row};
use super::execute::new_commit;
use super::locks::{Holder, Lock};
use super::{Handler, Session, Stage};
use crate::model::{Isolation, Key, Serializable, WriteConflict};
use crate::runtime::failure::Reason;
use crate::runtime::message::{Caller, Message, Reply};
use crate::runtime::slots::Handle;
use crate::runtime::statement::{Commit, Membership, TransactionId, Verb, Write};
use crate::runtime::timers::Timer;

/// How often a store asks the coordinator about an open transaction. It stands for TCP keepalive as well.
const INQUIRE: Duration = Duration::secs(1);
/// How many ended transactions a node remembers, to recognise their late messages.
const REMEMBERED: usize = 1_000;

#[derive(Clone, Debug, Hash)]
pub struct Transaction {
    pub commit: Commit,
    since: Time,
    worker: Option<u16>,
    /// Its statements so far, each with the serial number of its call.
    statements: Vec<(u32, Handle)>,
    /// With snapshot isolation: the rows that others have changed since it began, as they were then.
    snapshot: Option<BTreeMap<Key, Row>>,
    /// Whether it has serializable snapshot isolation.
    is_certified: bool,
}

impl Transaction {
    /// The row in its snapshot, if another transaction has changed it.
    pub fn overwritten(&self, key: Key) -> Option<Row> {
        self.snapshot.as_ref()?.get(&key).copied()
    }

    /// Whether it must not write or lock a row, because another transaction has changed it.
    pub fn conflicts(&self, key: Key, rule: WriteConflict) -> bool {
        (self.is_certified || rule == WriteConflict::Abort) && self.overwritten(key).is_some()
    }

    pub fn size(&self) -> u64 {
        400 + 48
            * (self.commit.writes.len()
                + self.statements.len()
                + self.snapshot.as_ref().map_or(0, BTreeMap::len)) as u64
    }
}

/// The transactions that have ended last, and whether each has committed.
#[derive(Clone, Debug, Default, Hash)]
pub struct Ended {
    outcomes: BTreeMap<TransactionId, bool>,
    order: VecDeque<TransactionId>,
}

impl Ended {
    fn insert(&mut self, id: TransactionId, has_committed: bool) {
        if self.outcomes.contains_key(&id) {
            return;
        }
        self.outcomes.insert(id, has_committed);
        self.order.push_back(id);
        if self.order.len() > REMEMBERED {
            self.order.pop_front().map(|oldest| self.outcomes.remove(&oldest));
        }
    }

    pub fn size(&self) -> u64 {
        30 * self.order.len() as u64
    }
}

impl Handler<'_, '_, '_> {
    /// Whether the network has duplicated a statement of an open transaction.
    pub(super) fn has_seen(&self, id: TransactionId, caller: Caller) -> bool {
        self.it
            .transactions
            .get(&id)
            .is_some_and(|it| it.statements.iter().any(|(call, _)| *call == caller.call.serial))
    }

    /// Adds a statement to its transaction. Returns whether it is the first, and so needs a connection.
    pub(super) fn enlist(
        &mut self,
        handle: Handle,
        Membership { id, isolation, .. }: Membership,
    ) -> Result<bool, Reason> {
        let session = self.it.sessions.get_mut(handle).ok_or(Reason::RolledBack)?;
        if self.it.ended.outcomes.contains_key(&id) || self.data.prepared.contains_key(&id) {
            return Err(Reason::RolledBack);
        }
        let level = isolation.unwrap_or(self.declared.isolation);
        let is_certified =
            level == Isolation::Serializable && self.declared.serializable == Serializable::Ssi;
        let transaction = self.it.transactions.entry(id).or_insert_with(|| Transaction {
            commit: new_commit(&session.origin),
            since: self.cx.now,
            worker: None,
            statements: Vec::new(),
            is_certified,
            snapshot: (level == Isolation::Snapshot || is_certified).then(BTreeMap::new),
        });
        transaction.statements.push((session.caller.call.serial, handle));
        if transaction.worker.is_some() {
            session.stage = Stage::Locking;
            self.it.ready.push_back(handle);
        }
        let is_first = transaction.statements.len() == 1;
        if is_first {
            self.cx
                .add_timer(Timer::Transaction(id), INQUIRE.min(self.declared.transaction_timeout));
        }
        Ok(is_first)
    }

    /// A transaction has got its connection, and takes its snapshot.
    pub(super) fn start_transaction(&mut self, id: TransactionId, worker: u16) {
        let Some(transaction) = self.it.transactions.get_mut(&id) else {
            return self.disconnect(worker);
        };
        transaction.worker = Some(worker);
        transaction.snapshot.iter_mut().for_each(BTreeMap::clear);
        if transaction.is_certified {
            self.it.certifier.begin(id);
        }
        for (_, handle) in &transaction.statements {
            self.it.sessions.get_mut(*handle).into_iter().for_each(|it| it.stage = Stage::Locking);
            self.it.ready.push_back(*handle);
        }
    }

    /// Keeps the rows that a commit is about to change for the snapshots of the open transactions.
    pub(super) fn preserve(&mut self, commit: &Commit) {
        let snapshots = self.it.transactions.values_mut().filter(|it| it.worker.is_some());
        for snapshot in snapshots.filter_map(|it| it.snapshot.as_mut()) {
            for write in &commit.writes {
                snapshot
                    .entry(write.key)
                    .or_insert_with(|| self.data.row(write.key, self.declared.initial));
            }
        }
    }

    /// With snapshot isolation, the first of two writers of a row wins.
    pub(super) fn write_in(
        &mut self,
        id: TransactionId,
        session: &Session,
        write: &Write,
    ) -> Result<Reply, Reason> {
        let transaction = self.it.transactions.get_mut(&id).ok_or(Reason::RolledBack)?;
        if transaction.conflicts(session.statement.key, self.declared.write_conflict) {
            return Err(Reason::Conflict);
        }
        let mut commit = std::mem::take(&mut transaction.commit);
        let value = self.write(&mut commit, session, write);
        self.it.transactions.entry(id).and_modify(|it| it.commit = commit);
        value.map(Reply::of)
    }

    /// Commits a transaction, prepares it, or commits a prepared one.
    pub(super) fn conclude(
        &mut self,
        session: &Session,
        Membership { id, key, .. }: Membership,
    ) -> Result<(), Reason> {
        let (statements, participants) = match session.statement.verb {
            Verb::Commit(statements) => (statements, None),
            Verb::Prepare(statements, participants) => (statements, Some(participants)),
            _ => {
                // The transaction has ended at an earlier primary, or its vote was lost, or this primary was replaced
                // without knowing it. For that case the response rests on a new entry, which the others refuse.
                let has_committed = self.it.ended.outcomes.get(&id) == Some(&true);
                if !has_committed && !self.data.prepared.contains_key(&id) {
                    let nothing = Commit { part_of: Some((id, 0)), ..new_commit(&session.origin) };
                    self.append(Entry::Commit(Arc::new(nothing)));
                }
                self.finish(id, true);
                return Ok(());
            }
        };
        if self.it.ended.outcomes.get(&id) == Some(&true) || self.data.prepared.contains_key(&id) {
            return Ok(());
        }
        // A transaction that has begun again after a crash or a failover lacks its earlier statements.
        let transaction = self.it.transactions.get_mut(&id);
        let transaction =
            transaction.filter(|open| open.statements.len() == usize::from(statements));
        let mut commit = std::mem::take(&mut transaction.ok_or(Reason::RolledBack)?.commit);
        if !commit.writes.is_empty() {
            self.seal(&mut commit, session, key)?;
        }
        commit.part_of = participants.map(|it| (id, it));
        if !self.it.certifier.certify(id, &commit) {
            return Err(Reason::Conflict);
        }
        if participants.is_some() {
            self.it.connections.release(Holder::Transaction(id));
            self.append(Entry::Prepare(id, Arc::new(commit)));
            if let Some(worker) = self.it.transactions.remove(&id).and_then(|open| open.worker) {
                self.disconnect(worker);
            }
            return Ok(());
        }
        if !commit.writes.is_empty() {
            self.append(Entry::Commit(Arc::new(commit)));
        }
        self.close(id, true);
        Ok(())
    }

    /// Carries out the coordinator's decision on a prepared transaction, unless that was done before.
    fn finish(&mut self, id: TransactionId, commits: bool) {
        if self.data.prepared.contains_key(&id) {
            self.append(Entry::Finish(id, commits));
            self.close(id, commits);
        }
    }

    pub(super) fn on_abort(&mut self, id: TransactionId) {
        if self.it.role.is_primary() {
            self.finish(id, false);
            self.roll_back(id);
        }
    }

    /// Rolls back the open transactions of a process that has ended. Those of its successor have later serial numbers.
    pub(super) fn on_disconnected(&mut self, client: NodeId, last_serial: u32) {
        let is_orphan = |id: &TransactionId| {
            id.coordinator == client && last_serial.wrapping_sub(id.serial) <= u32::MAX / 2
        };
        let orphans: Vec<_> = self.it.transactions.keys().copied().filter(is_orphan).collect();
        orphans.into_iter().for_each(|id| self.roll_back(id));
        self.it.connections.close_pool(client);
    }

    /// Rolls a transaction back, unless it is prepared.
    pub(super) fn roll_back(&mut self, id: TransactionId) {
        if !self.data.prepared.contains_key(&id) {
            self.close(id, false);
        }
    }

    fn close(&mut self, id: TransactionId, has_committed: bool) {
        self.it.ended.insert(id, has_committed);
        self.it.certifier.end(id, has_committed);
        self.it.connections.release(Holder::Transaction(id));
        self.cx.cancel_timer(Timer::Transaction(id));
        if let Some(Transaction { statements, worker, .. }) = self.it.transactions.remove(&id) {
            statements
                .into_iter()
                .for_each(|(_, handle)| self.end(handle, Err(Reason::RolledBack.into())));
            worker.into_iter().for_each(|worker| self.disconnect(worker));
        }

        let last = self.data.last.index();
        if has_committed && self.holds_write_locks() && self.durable() < last {
            self.it.committing.push_back((last, id));
        } else {
            self.unlock(Holder::Transaction(id));
        }
    }

    pub(super) fn on_transaction_timer(&mut self, id: TransactionId) {
        let left = match self.it.transactions.get(&id) {
            Some(open) => (open.since + self.declared.transaction_timeout).since(self.cx.now),
            None if self.data.prepared.contains_key(&id) && self.it.role.is_primary() => INQUIRE,
            None => return,
        };
        if left == Duration::ZERO {
            return self.roll_back(id);
        }
        self.cx.send(id.coordinator, Message::Inquire(id));
        self.cx.add_timer(Timer::Transaction(id), INQUIRE.min(left));
    }

    /// A new primary takes the locks of the prepared transactions again.
    pub(super) fn restore_prepared(&mut self) {
        for (id, commit) in &self.data.prepared {
            let rows = commit.writes.iter().map(|it| (Some(it.key), true));
            for (row, is_exclusive) in rows.chain([(None, false)]) {
                self.it.locks.acquire(Lock { holder: Holder::Transaction(*id), row, is_exclusive });
            }
            self.cx.set_timer(Timer::Transaction(*id), INQUIRE);
        }
    }
}
