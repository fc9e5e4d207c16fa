//! Which locks a statement takes, and how it waits for them.
//!
//! A transaction takes its locks before the work, and keeps them, and so does a write outside one. Other statements
//! only pass the table's lock. With `write-lock=instant` a write does that too, and takes the lock of its row for the
//! moment at which it is executed.

use kernel::time::{Duration, Time};
use pattern::telemetry::{self, Activity};

use super::locks::{Holder, Lock, Waiter};
use super::{Handler, Stage};
use crate::model::{Isolation, Serializable, WriteLock};
use crate::runtime::failure::Reason;
use crate::runtime::slots::Handle;
use crate::runtime::statement::{Statement, Verb};
use crate::runtime::timers::Timer;

impl Handler<'_, '_, '_> {
    /// Whether writes keep their locks until they are acknowledged.
    pub(super) fn holds_write_locks(&self) -> bool {
        self.declared.write_lock == WriteLock::Held && !self.declared.is_leaderless()
    }

    /// Takes the locks that a statement needs in its stage. Returns whether it has them.
    pub(super) fn lock(&mut self, handle: Handle) -> bool {
        let holds_write_locks = self.holds_write_locks();
        let Some(session) = self.it.sessions.get_mut(handle) else { return false };
        let Statement { verb, key, transaction } = &session.statement;
        let locks_reads = |level: Option<Isolation>| {
            level.unwrap_or(self.declared.isolation) == Isolation::Serializable
                && self.declared.serializable == Serializable::Locking
        };

        let holder = session.holder(handle);
        let table = Lock { holder, row: None, is_exclusive: matches!(verb, Verb::LockTable) };
        let is_exclusive = match (verb, transaction) {
            (Verb::Write(_), _) => Some(true),
            (Verb::Lock { is_shared }, _) => Some(!is_shared),
            (Verb::Read { .. }, Some(member)) if locks_reads(member.isolation) => Some(false),
            _ => None,
        };
        let row = is_exclusive.map(|is_exclusive| Lock { holder, row: Some(*key), is_exclusive });

        let keeps = transaction.is_some() || holds_write_locks && row.is_some();
        let is_before_work = session.stage == Stage::Locking;
        let wanted = match (keeps, is_before_work) {
            (true, true) => [Some(table), row],
            (true, false) => return true,
            (false, true) => {
                [(table.is_exclusive || self.it.locks.is_table_wanted()).then_some(table), None]
            }
            (false, false) => [None, row],
        };
        session.has_locks |= transaction.is_none() && wanted != [None; 2];

        let denied = wanted.into_iter().flatten().find_map(|lock| self.it.locks.acquire(lock));
        match denied {
            Some(lock) => self.block(handle, lock),
            None if is_before_work && !keeps && session.has_locks => self.unlock(holder),
            None => {}
        }
        denied.is_none()
    }

    pub(super) fn unlock(&mut self, holder: Holder) {
        self.it.ready.extend(self.it.locks.release(holder, self.cx.now));
    }

    /// Lets a statement wait for a lock.
    fn block(&mut self, handle: Handle, lock: Lock) {
        let now = self.cx.now;
        match self.declared.deadlock_timeout {
            Some(timeout) => self.cx.add_timer(Timer::Deadlock(handle), timeout),
            None if self.it.locks.would_deadlock(lock) => {
                return self.fail(handle, Reason::Deadlock);
            }
            None => {}
        }

        let Some(session) = self.it.sessions.get_mut(handle) else { return };
        session.is_blocked = true;
        self.it.locks.wait(Waiter { statement: handle, lock, since: now });

        let expiry = match self.declared.lock_timeout {
            Some(timeout) if lock.row.is_some() || self.declared.times_out_table_locks => {
                now + timeout
            }
            _ => Time::NEVER,
        };
        let until = expiry.min(session.deadline);
        if until != Time::NEVER {
            self.cx.add_timer(Timer::Lock(handle), until.since(now));
        }
        self.cx.trace(|| telemetry::Event::Entered {
            span: handle.serial,
            activity: Activity::Locked {
                behind: self.it.locks.blocker(lock).and_then(|holder| self.request_of(holder)),
                is_table: lock.row.is_none(),
                is_exclusive: lock.is_exclusive,
            },
        });
    }

    /// A statement waits no longer.
    pub(super) fn unblock(&mut self, handle: Handle) {
        self.cx.cancel_timer(Timer::Lock(handle));
        if self.declared.deadlock_timeout.is_some() {
            self.cx.cancel_timer(Timer::Deadlock(handle));
        }
    }

    /// A statement looks for a deadlock once it has waited for the same holder for the whole timeout, and gives up if
    /// it is part of one.
    pub(super) fn on_deadlock_timer(&mut self, handle: Handle) {
        let Some(timeout) = self.declared.deadlock_timeout else { return };
        let Some(waiter) = self.it.locks.waiter(handle) else { return };
        let left = (waiter.since + timeout).since(self.cx.now);
        if left > Duration::ZERO {
            self.cx.add_timer(Timer::Deadlock(handle), left);
        } else if self.it.locks.is_deadlocked(waiter.lock) {
            self.fail(handle, Reason::Deadlock);
        } else {
            self.cx.add_timer(Timer::Deadlock(handle), timeout);
        }
    }

    /// The request for which a lock is held.
    fn request_of(&self, holder: Holder) -> Option<u32> {
        match holder {
            Holder::Statement(handle) => self.it.sessions.get(handle).map(|it| it.origin.request),
            Holder::Transaction(id) => {
                let open = self.it.transactions.get(&id).map(|it| it.commit.request);
                open.or_else(|| self.data.prepared.get(&id).map(|it| it.request))
            }
        }
    }
}
