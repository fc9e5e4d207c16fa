//! The row locks of a database, and who waits for them.
//!
//! A transaction asks for all its rows at once. It gets them together, as soon as nobody who asked before it
//! has or wants one of them. So no two transactions wait for each other, and nobody waits forever behind
//! others that came later.

/// What can be locked: a set of rows.
pub trait Rows: Copy {
    /// Whether both have a row in common.
    fn meets(self, others: Self) -> bool;
}

/// The locks of a database. `T` names a transaction, and `R` its rows.
#[derive(Clone, Debug, Hash)]
pub struct RowLocks<T, R> {
    /// The transactions with their rows, in the order in which they asked.
    asked: Vec<(T, R)>,
}

impl<T, R> Default for RowLocks<T, R> {
    fn default() -> RowLocks<T, R> {
        RowLocks { asked: Vec::new() }
    }
}

impl<T: Copy + PartialEq, R: Rows> RowLocks<T, R> {
    /// A transaction asks for its rows. If it has asked before, it keeps its place.
    pub fn ask(&mut self, transaction: T, rows: R) {
        if self.asked.iter().all(|(asker, _)| *asker != transaction) {
            self.asked.push((transaction, rows));
        }
    }

    /// A transaction has ended, or gives up waiting.
    pub fn release(&mut self, transaction: T) {
        self.asked.retain(|(asker, _)| *asker != transaction);
    }

    /// The transactions that have their rows.
    pub fn held(&self) -> impl Iterator<Item = (T, R)> {
        self.all().filter_map(|(request, waits)| (!waits).then_some(request))
    }

    /// The transactions that wait for their rows.
    pub fn waiting(&self) -> impl Iterator<Item = (T, R)> {
        self.all().filter_map(|(request, waits)| waits.then_some(request))
    }

    /// Each transaction with its rows, and whether it waits because an earlier one has asked for any of them.
    fn all(&self) -> impl Iterator<Item = ((T, R), bool)> {
        self.asked.iter().enumerate().map(|(index, &(transaction, rows))| {
            let waits = self.asked[..index].iter().any(|(_, earlier)| earlier.meets(rows));
            ((transaction, rows), waits)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use check::history::{Access, Call, Operation, Outcome, Value};
    use check::linearizability::{CheckResult, check_history};
    use check::model::Registers;
    use kernel::ids::Seed;
    use kernel::rng::{Purpose, Rng};

    /// A set of rows, as bits.
    #[derive(Clone, Copy, Debug, PartialEq)]
    struct Set(u8);

    impl Rows for Set {
        fn meets(self, others: Set) -> bool {
            self.0 & others.0 > 0
        }
    }

    #[test]
    fn rows_are_given_in_the_order_in_which_they_were_asked_for() {
        let mut locks = RowLocks::default();
        for (transaction, rows) in [('a', 0b001), ('b', 0b011), ('c', 0b010), ('d', 0b100)] {
            locks.ask(transaction, Set(rows));
        }
        let names = |locks: &RowLocks<char, Set>| locks.held().map(|it| it.0).collect::<String>();
        // The second row is free, but b came before c.
        assert_eq!((names(&locks), locks.waiting().count()), ("ad".into(), 2));
        locks.ask('b', Set(0b100));
        locks.release('a');
        assert_eq!(names(&locks), "bd");
        locks.release('b');
        assert_eq!(names(&locks), "cd");
    }

    /// Transactions that read some registers, and write them later. With locks, all of them are as if they had
    /// been made one after the other.
    fn history(seed: u64, locked: bool) -> Vec<Operation> {
        let mut rng = Rng::stream(Seed(seed), Purpose::Faults);
        let (mut registers, mut locks) = ([0; 3], RowLocks::default());
        let mut all: Vec<(Set, Operation, Option<Vec<u32>>)> = Vec::new();
        for now in 0..60 {
            let number = rng.below(all.len() as u64 + 1) as usize;
            let Some((rows, operation, seen)) = all.get_mut(number) else {
                let rows = Set(1 + rng.below(7) as u8);
                let (call, outcome) = (Call::Transaction(Vec::new()), Outcome::Unknown);
                let (process, returned) = (number as u64, check::history::NEVER);
                let key = Value::Nil;
                let begun = Operation { process, key, call, outcome, invoked: now, returned };
                all.push((rows, begun, None));
                locks.ask(number, rows);
                continue;
            };
            let keys = || (0..3).filter(|key| rows.0 >> key & 1 > 0);
            let waits = locked && !locks.held().any(|it| it.0 == number);
            if waits || operation.returned == now || operation.outcome != Outcome::Unknown {
                continue;
            }
            let Some(read) = seen else {
                *seen = Some(keys().map(|key| registers[key]).collect());
                continue;
            };
            let reads = keys().map(|key| Access::Read((key as u32).into()));
            let writes = keys().map(|key| Access::Write((key as u32).into(), now.into()));
            operation.call = Call::Transaction(reads.chain(writes).collect());
            operation.outcome = Outcome::Done(Value::list(read.iter().copied()));
            operation.returned = now;
            keys().for_each(|key| registers[key] = now);
            locks.release(number);
        }
        let done = all.into_iter().map(|it| it.1).filter(|it| it.outcome != Outcome::Unknown);
        done.collect()
    }

    #[test]
    fn transactions_with_locks_are_serializable() {
        let model = Registers { initial: 0u32.into() };
        let judge = |seed, locked| check_history(&model, &history(seed, locked), 1_000_000);
        let (mut wrong, mut judged) = (0, 0);
        for seed in 0..300 {
            assert_eq!(judge(seed, true), CheckResult::Linearizable, "seed {seed}");
            judged += history(seed, true).len();
            wrong += u32::from(judge(seed, false) != CheckResult::Linearizable);
        }
        assert!(judged > 1_000 && wrong > 100, "{judged} judged, {wrong} are not without locks");
    }
}
