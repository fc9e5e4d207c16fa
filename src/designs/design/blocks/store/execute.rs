//! What statements do, once they have their locks and have taken their time.

use std::sync::Arc;

use common::lease::Lease;
use common::unhashed::Unhashed;
use kernel::time::{Duration, Time};
use pattern::telemetry::Activity;

use super::data::{Entry, Row};
use super::{Handler, Session};
use crate::model::{Isolation, Key};
use crate::runtime::failure::Reason;
use crate::runtime::keys::IdempotencyKey;
use crate::runtime::message::{Origin, Reply, Seen, Status};
use crate::runtime::observation::Observation;
use crate::runtime::slots::Handle;
use crate::runtime::statement::{Change, Commit, Fence, RowWrite, Verb, Version, Write};

/// How a statement has ended.
pub(super) enum Executed {
    /// Its response can be sent.
    Now(Reply),
    /// Its response rests on the entries of the log so far.
    Logged(Reply),
    /// It waits for a quorum.
    Gathering,
}

impl Handler<'_, '_, '_> {
    pub(super) fn execute(&mut self, handle: Handle) {
        let Some(session) = self.it.sessions.get(handle).cloned() else { return };
        match self.run(handle, &session) {
            Ok(Executed::Now(reply)) => self.succeed(handle, reply),
            Ok(Executed::Logged(reply)) => self.succeed_when_durable(handle, reply),
            Ok(Executed::Gathering) => self.cx.trace_activity(handle, Activity::Replicating),
            Err(reason) => self.fail(handle, reason),
        }
    }

    fn run(&mut self, handle: Handle, session: &Session) -> Result<Executed, Reason> {
        let (key, now) = (session.statement.key, self.cx.now);
        let is_keyed =
            self.cx.policy(session.edge).key_ttl.is_some() && session.operation().is_some();
        let has_committed =
            |key: IdempotencyKey| is_keyed && self.data.keys.get(key, now).is_some();
        match (&session.statement.verb, session.statement.transaction) {
            (_, Some(it)) if has_committed(it.key) => {
                Ok(Executed::Logged(Reply { status: Status::Repeated, ..Reply::default() }))
            }
            (Verb::Write(_), None) if has_committed(session.origin.idempotency_key()) => {
                Ok(Executed::Logged(self.reply(key, self.row(key))))
            }
            (Verb::Scan { .. } | Verb::LockTable, _) => Ok(Executed::Now(Reply::default())),
            (Verb::Find(wanted, from), _) => {
                Ok(Executed::Now(self.data.facts.find(wanted, *from, now).unwrap_or_default()))
            }
            (Verb::Read { .. }, _) if self.declared.is_leaderless() => {
                Ok(self.gather(handle, key, None))
            }
            (Verb::Read { .. } | Verb::Lock { .. }, _) => self.read(session).map(Executed::Now),
            (Verb::Write(_) | Verb::Acquire(_), _) if self.it.is_read_only => Err(Reason::ReadOnly),
            (Verb::Write(write), Some(it)) => {
                self.write_in(it.id, session, write).map(Executed::Now)
            }
            (Verb::Write(write), None) => {
                let mut commit = new_commit(&session.origin);
                let value = self.write(&mut commit, session, write)?;
                self.seal(&mut commit, session, session.origin.idempotency_key())?;
                if self.declared.is_leaderless() {
                    return Ok(self.gather(handle, key, Some(commit)));
                }
                if self.declared.isolation == Isolation::Serializable {
                    self.it.certifier.autocommit(key);
                }
                self.append(Entry::Commit(Arc::new(commit)));
                Ok(Executed::Logged(self.reply(key, Row { value, ..self.row(key) })))
            }
            (Verb::Acquire(length), _) => {
                let last = self.data.leases.get(&key).copied();
                if last.is_some_and(|it| !it.is_over(now)) {
                    return Err(Reason::LeaseHeld);
                }
                let token = last.map_or(1, |it| it.holder + 1);
                self.append(Entry::Lease(key, Lease::new(token, now, Some(*length))));
                Ok(Executed::Logged(Reply::of(token.into())))
            }
            (Verb::Release(token), _) => {
                if self.data.leases.get(&key).is_some_and(|it| it.holder == *token) {
                    self.append(Entry::Lease(key, Lease { holder: *token, until: Time::ZERO }));
                }
                Ok(Executed::Logged(Reply::default()))
            }
            (Verb::Commit(_) | Verb::Prepare(..) | Verb::Finish, it) => self
                .conclude(session, it.ok_or(Reason::RolledBack)?)
                .map(|()| Executed::Logged(Reply::default())),
        }
    }

    pub(super) fn row(&self, key: Key) -> Row {
        self.data.row(key, self.declared.initial)
    }

    pub(super) fn reply(&self, key: Key, row: Row) -> Reply {
        Reply {
            seen: Some(Seen { store: self.cx.block_id(), key, version: row.version }),
            is_row: Unhashed(true),
            ..Reply::of(row.value)
        }
    }

    /// The response to a read of a row, of which the promises hear.
    pub(super) fn respond_with(
        &mut self,
        origin: &Origin,
        key: Key,
        row: Row,
        gathered: Duration,
    ) -> Reply {
        let reply = self.reply(key, row);
        if let Some(seen) = reply.seen.filter(|_| self.cx.block.is_watched) {
            self.cx.observe(Observation::Read { request: origin.request, seen, gathered });
        }
        reply
    }

    fn read(&mut self, session: &Session) -> Result<Reply, Reason> {
        let key = session.statement.key;
        let transaction = session.transaction().and_then(|id| self.it.transactions.get(&id));
        if let Some(own) =
            transaction.and_then(|it| it.commit.writes.iter().find(|it| it.key == key))
        {
            return Ok(Reply::of(own.after));
        }

        let is_locking = matches!(session.statement.verb, Verb::Lock { .. });
        if is_locking
            && transaction.is_some_and(|open| open.conflicts(key, self.declared.write_conflict))
        {
            return Err(Reason::Conflict);
        }
        let old = transaction.filter(|_| !is_locking).and_then(|open| open.overwritten(key));
        let row = old.unwrap_or_else(|| self.row(key));
        if let Some(id) = session.transaction() {
            self.it.certifier.read(id, key);
        }
        Ok(self.respond_with(&session.origin, key, row, Duration::ZERO))
    }

    /// Adds a write to a commit, and returns the row's new value.
    pub(super) fn write(
        &self,
        commit: &mut Commit,
        session: &Session,
        write: &Write,
    ) -> Result<i64, Reason> {
        let (key, row) = (session.statement.key, self.row(session.statement.key));
        let own = commit.writes.iter().position(|it| it.key == key);
        let (current, exists) = own.map_or((row.value, row.exists), |it| {
            (commit.writes[it].after, !commit.writes[it].is_deleted)
        });
        let has_changed = own.is_none() && write.seen.unwrap_or_default() != row.version;
        self.check_fence(session.origin.fence)?;
        let after = match write.change {
            _ if write.if_unchanged && has_changed => return Err(Reason::Conflict),
            Change::Insert(_) if exists => return Err(Reason::Duplicate),
            Change::Set(value) | Change::Insert(value) => value.unwrap_or(current),
            Change::Add(amount) => current.saturating_add(amount),
            Change::Delete => 0,
        };
        let is_deleted = matches!(write.change, Change::Delete);
        match own {
            Some(own) => {
                (commit.writes[own].after, commit.writes[own].is_deleted) = (after, is_deleted)
            }
            None => {
                let seen = write.seen.filter(|_| matches!(write.change, Change::Set(_)));
                let overwrites = overwritten(seen, row, commit.request);
                commit.writes.push(RowWrite {
                    key,
                    before: row.value,
                    after,
                    is_deleted,
                    is_update: seen.is_some(),
                    is_atomic: Unhashed(matches!(write.change, Change::Add(_))),
                    overwrites,
                    is_computed: write.is_computed,
                });
            }
        }
        commit.fence = session.origin.fence.or(commit.fence);
        commit.facts.extend(write.fact);
        commit.subject.0 = commit.subject.0.or(write.subject.0);
        commit.events.extend(&write.events);
        Ok(after)
    }

    /// Checks a commit that is complete against the constraints, and adds its idempotency keys.
    pub(super) fn seal(
        &self,
        commit: &mut Commit,
        session: &Session,
        key: IdempotencyKey,
    ) -> Result<(), Reason> {
        self.check_fence(commit.fence)?;
        if self.declared.is_unique {
            let request = (commit.request, u32::MAX);
            if self.data.keys.get(request, self.cx.now).is_some() {
                return Err(Reason::Duplicate);
            }
            commit.keys.push((request, Time::NEVER));
        }
        commit
            .keys
            .extend(self.cx.policy(session.edge).key_ttl.map(|ttl| (key, self.cx.now + ttl)));
        Ok(())
    }

    fn check_fence(&self, fence: Option<Fence>) -> Result<(), Reason> {
        let is_stale =
            |it: Fence| self.data.fences.get(&it.of).is_some_and(|highest| it.token < *highest);
        let is_fenced = self.declared.has_fencing && fence.is_some_and(is_stale);
        if is_fenced { Err(Reason::Fenced) } else { Ok(()) }
    }
}

/// A commit of a request, without any change yet.
pub(super) fn new_commit(origin: &Origin) -> Commit {
    let Origin { request, key, order, path, .. } = *origin;
    Commit { request, key, order, path: Unhashed(path), ..Commit::default() }
}

/// The other request that has written a row since a request read this version of it.
pub(super) fn overwritten(seen: Option<Version>, row: Row, request: u32) -> Option<u32> {
    (seen? < row.version && row.writer != request).then_some(row.writer)
}
