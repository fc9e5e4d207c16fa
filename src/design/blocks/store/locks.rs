//! The locks of a store's node: shared and exclusive ones, of rows and of the whole table. They are granted in the
//! order in which they were asked for, so a reader waits behind an exclusive lock that itself waits.

use common::row_locks::{RowLocks, Rows};

use crate::model::Key;
use crate::runtime::slots::Handle;
use crate::runtime::statement::TransactionId;

/// Who has a lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Holder {
    Transaction(TransactionId),
    /// A statement outside a transaction, which needs its locks only for a moment.
    Statement(Handle),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Lock {
    pub holder: Holder,
    /// `None` for the table.
    pub row: Option<Key>,
    pub is_exclusive: bool,
}

impl Rows for Lock {
    fn meets(self, other: Lock) -> bool {
        self.holder != other.holder
            && self.row == other.row
            && (self.is_exclusive || other.is_exclusive)
    }
}

#[derive(Clone, Debug, Default, Hash)]
pub struct Locks {
    asked: RowLocks<Lock, Lock>,
    /// The statements that wait, each for one lock.
    waiting: Vec<(Handle, Lock)>,
}

impl Locks {
    /// Asks for a lock, and returns whether it is granted.
    pub fn acquire(&mut self, lock: Lock) -> bool {
        let stronger = Lock { is_exclusive: true, ..lock };
        let lock = if self.asked.has_asked(stronger) { stronger } else { lock };
        self.asked.ask(lock, lock);
        self.asked.blockers(lock).next().is_none()
    }

    /// Lets a statement wait for a lock that was not granted. Returns false if that would be a deadlock.
    pub fn wait(&mut self, statement: Handle, lock: Lock) -> bool {
        let lock =
            if self.asked.has_asked(lock) { lock } else { Lock { is_exclusive: true, ..lock } };
        let (mut reached, mut next) = (Vec::new(), vec![lock]);
        // Only a holder that somebody waits for can be part of a cycle.
        let blocks = |(_, other): &(Handle, Lock)| {
            self.asked.blockers(*other).any(|it| it.holder == lock.holder)
        };
        let is_awaited = self.waiting.iter().any(blocks);
        while let Some(waiter) = next.pop().filter(|_| is_awaited) {
            for Lock { holder, .. } in self.asked.blockers(waiter) {
                if holder == lock.holder {
                    return false;
                }
                if !reached.contains(&holder) {
                    reached.push(holder);
                    next.extend(
                        self.waiting.iter().map(|it| it.1).filter(|it| it.holder == holder),
                    );
                }
            }
        }
        self.waiting.push((statement, lock));
        true
    }

    /// The first holder that a lock has to wait for.
    pub fn blocker(&self, lock: Lock) -> Option<Holder> {
        let lock =
            if self.asked.has_asked(lock) { lock } else { Lock { is_exclusive: true, ..lock } };
        self.asked.blockers(lock).next().map(|it| it.holder)
    }

    /// Releases all locks of a holder, and returns the statements that need not wait any longer.
    pub fn release(&mut self, holder: Holder) -> Vec<Handle> {
        self.asked.release_all(|it| it.holder == holder);
        self.waiting.retain(|(_, lock)| lock.holder != holder);
        let granted =
            self.waiting.extract_if(.., |(_, lock)| self.asked.blockers(*lock).next().is_none());
        granted.map(|(statement, _)| statement).collect()
    }

    pub fn is_empty(&self) -> bool {
        self.asked.is_empty()
    }

    /// The number of statements that wait.
    pub fn waiting(&self) -> usize {
        self.waiting.len()
    }
}
