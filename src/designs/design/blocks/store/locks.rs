//! The locks of a store's node: shared and exclusive ones, of rows and of the whole table. They are granted in the
//! order in which they were asked for, so a reader waits behind an exclusive lock that itself waits.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use kernel::time::Time;

use crate::model::Key;
use crate::runtime::slots::Handle;
use crate::runtime::statement::TransactionId;

/// Who has a lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Holder {
    Transaction(TransactionId),
    /// A statement outside a transaction.
    Statement(Handle),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Lock {
    pub holder: Holder,
    /// `None` for the table.
    pub row: Option<Key>,
    pub is_exclusive: bool,
}

impl Lock {
    fn meets(self, other: Lock) -> bool {
        self.row == other.row
            && self.holder != other.holder
            && (self.is_exclusive || other.is_exclusive)
    }
}

impl Holder {
    /// All locks that it can have.
    fn locks(self) -> RangeInclusive<Lock> {
        let first = Lock { holder: self, row: None, is_exclusive: false };
        first..=Lock { holder: self, row: Some(Key::MAX), is_exclusive: true }
    }
}

/// The locks that are held or wanted, by row and ticket.
type Queues = BTreeMap<(Option<Key>, u64), Lock>;

#[derive(Clone, Debug, Default, Hash)]
pub struct Locks {
    asked: Queues,
    /// The ticket of each of these locks.
    tickets: BTreeMap<Lock, u64>,
    next_ticket: u64,
    /// How many of them are exclusive locks of the table.
    table_locks: usize,
    waiting: Vec<Waiter>,
}

/// A statement that waits for a lock.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Waiter {
    pub statement: Handle,
    pub lock: Lock,
    /// Since when it waits for the present holders.
    pub since: Time,
}

/// The earlier locks that one has to wait for.
fn blockers(asked: &Queues, lock: Lock) -> impl Iterator<Item = Lock> {
    let queue = asked.range((lock.row, 0)..=(lock.row, u64::MAX)).map(|(_, other)| *other);
    let earlier = queue.take_while(move |other| *other != lock);
    earlier.filter(move |other| other.meets(lock))
}

impl Locks {
    /// Asks for a lock. Returns the one to wait for, unless it is granted.
    pub fn acquire(&mut self, lock: Lock) -> Option<Lock> {
        let stronger = Lock { is_exclusive: true, ..lock };
        let known = self.tickets.range(lock..=stronger).next_back().map(|(known, _)| *known);
        if known.is_none() {
            self.asked.insert((lock.row, self.next_ticket), lock);
            self.tickets.insert(lock, self.next_ticket);
            self.next_ticket += 1;
            self.table_locks += usize::from(lock.row.is_none() && lock.is_exclusive);
        }

        let lock = known.unwrap_or(lock);
        let may_wait = lock.row.is_some() || self.is_table_wanted();
        (may_wait && self.blocker(lock).is_some()).then_some(lock)
    }

    /// Whether somebody has or wants the whole table.
    pub fn is_table_wanted(&self) -> bool {
        self.table_locks > 0
    }

    pub fn wait(&mut self, waiter: Waiter) {
        self.waiting.push(waiter);
    }

    pub fn waiter(&self, statement: Handle) -> Option<Waiter> {
        self.waiting.iter().find(|waiter| waiter.statement == statement).copied()
    }

    /// Whether waiting for a lock would close a cycle.
    pub fn would_deadlock(&self, lock: Lock) -> bool {
        // Only a holder that somebody waits for can be part of one.
        let is_awaited = |(own, ticket): (&Lock, &u64)| {
            let mut later = self.asked.range((own.row, *ticket)..=(own.row, u64::MAX));
            later.any(|(_, other)| other.meets(*own))
        };
        self.tickets.range(lock.holder.locks()).any(is_awaited)
            && self.is_in_cycle(lock, |wanted| blockers(&self.asked, wanted).collect())
    }

    /// Whether a waiting lock is part of a deadlock. One that merely queues at a deadlocked row is not, since its
    /// rollback would help nobody.
    pub fn is_deadlocked(&self, lock: Lock) -> bool {
        self.is_in_cycle(lock, |wanted| {
            let (held, queued): (Vec<Lock>, Vec<Lock>) =
                blockers(&self.asked, wanted).partition(|other| self.blocker(*other).is_none());
            if held.is_empty() { queued } else { held }
        })
    }

    fn is_in_cycle(&self, lock: Lock, waits_for: impl Fn(Lock) -> Vec<Lock>) -> bool {
        let mut reached = Vec::new();
        let mut next = vec![lock];
        while let Some(wanted) = next.pop() {
            for Lock { holder, .. } in waits_for(wanted) {
                if holder == lock.holder {
                    return true;
                }
                if !reached.contains(&holder) {
                    reached.push(holder);
                    let locks = self.waiting.iter().map(|waiter| waiter.lock);
                    next.extend(locks.filter(|other| other.holder == holder));
                }
            }
        }
        false
    }

    /// The first holder that a lock has to wait for.
    pub fn blocker(&self, lock: Lock) -> Option<Holder> {
        blockers(&self.asked, lock).next().map(|other| other.holder)
    }

    /// Releases all locks of a holder, and returns the statements that need not wait any longer.
    pub fn release(&mut self, holder: Holder, now: Time) -> Vec<Handle> {
        self.waiting.retain(|waiter| waiter.lock.holder != holder);
        while let Some((&lock, &ticket)) = self.tickets.range(holder.locks()).next() {
            for waiter in self.waiting.iter_mut().filter(|waiter| waiter.lock.meets(lock)) {
                if blockers(&self.asked, waiter.lock).next() == Some(lock) {
                    waiter.since = now;
                }
            }
            self.tickets.remove(&lock);
            self.asked.remove(&(lock.row, ticket));
            self.table_locks -= usize::from(lock.row.is_none() && lock.is_exclusive);
        }

        let granted = self.waiting.extract_if(.., |waiter| {
            waiter.since == now && blockers(&self.asked, waiter.lock).next().is_none()
        });
        granted.map(|waiter| waiter.statement).collect()
    }

    /// The number of statements that wait.
    pub fn waiting(&self) -> usize {
        self.waiting.len()
    }
}
