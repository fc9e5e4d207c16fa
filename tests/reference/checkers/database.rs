//! A simulated database that runs random transactions, and its histories as Jepsen writes them. The
//! tests of the transaction checkers and the benchmark of histories use it.

use std::fmt::Write;

use kernel::ids::Seed;
use kernel::rng::{Purpose, Rng};

/// A step of a transaction.
#[derive(Clone, Debug)]
pub enum Step {
    /// A key and a value.
    Write(usize, usize),
    /// A key and all values written to it; of a register, only the last.
    Read(usize, Vec<usize>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    Ok,
    Fail,
    Info,
}

#[derive(Clone, Debug)]
pub struct Transaction {
    pub process: usize,
    pub steps: Vec<Step>,
    pub end: End,
    pub invoked: usize,
    pub completed: usize,
}

/// What the clients do, and how the database behaves.
#[derive(Clone, Copy)]
pub struct Database {
    /// Whether keys are lists or registers.
    pub lists: bool,
    pub clients: usize,
    /// The number of keys in use. After 32 writes, a key is replaced by a new one.
    pub keys: usize,
    /// How many commits a snapshot may lag behind.
    pub lag: usize,
    /// Whether a transaction aborts if a key that it writes changed after its snapshot.
    pub validates_writes: bool,
    /// The same for the keys that it reads, unless it is read-only.
    pub validates_reads: bool,
    /// One in so many outcomes does not reach the client.
    pub lost: usize,
}

pub struct Dice(Rng);

impl Dice {
    pub fn new(seed: u64) -> Dice {
        Dice(Rng::stream(Seed(seed), Purpose::Faults))
    }

    pub fn below(&mut self, limit: usize) -> usize {
        self.0.below(limit as u64) as usize
    }
}

/// What the database does next for a client.
#[derive(Clone, Copy)]
enum Phase {
    Idle,
    Snapshot(usize),
    /// With the number of commits in its snapshot.
    Commit(usize, usize),
    Respond(usize),
}

impl Database {
    /// Runs so many transactions.
    pub fn run(&self, count: usize, dice: &mut Dice) -> Vec<Transaction> {
        let mut history: Vec<Transaction> = Vec::new();
        // For each key, its values with the numbers of their commits.
        let mut store: Vec<Vec<(usize, usize)>> = vec![Vec::new(); self.keys];
        // The keys in use, with the last value that was written to each.
        let mut keys: Vec<(usize, usize)> = (0..self.keys).map(|key| (key, 0)).collect();
        let mut phases = vec![Phase::Idle; self.clients];
        let (mut time, mut commits, mut completed) = (0, 0usize, 0);
        while completed < count {
            time += 1;
            let process = dice.below(self.clients);
            phases[process] = match phases[process] {
                Phase::Idle if history.len() == count => Phase::Idle,
                Phase::Idle => {
                    let mut steps = Vec::new();
                    for _ in 0..=dice.below(4) {
                        let (key, value) = &mut keys[dice.below(self.keys)];
                        if *value == 32 {
                            (*key, *value) = (store.len(), 0);
                            store.push(Vec::new());
                        }
                        steps.push(if dice.below(2) == 0 {
                            Step::Read(*key, Vec::new())
                        } else {
                            *value += 1;
                            Step::Write(*key, *value)
                        });
                    }
                    let (invoked, completed, end) = (time, 0, End::Ok);
                    history.push(Transaction { process, steps, end, invoked, completed });
                    Phase::Snapshot(history.len() - 1)
                }
                Phase::Snapshot(id) => {
                    Phase::Commit(id, commits.saturating_sub(dice.below(self.lag + 1)))
                }
                Phase::Commit(id, snapshot) => {
                    commits +=
                        usize::from(self.commit(&mut history[id], &mut store, snapshot, commits));
                    Phase::Respond(id)
                }
                Phase::Respond(id) => {
                    history[id].completed = time;
                    if dice.below(self.lost) == 0 {
                        history[id].end = End::Info;
                    }
                    completed += 1;
                    Phase::Idle
                }
            };
        }
        history
    }

    /// Executes a transaction on a snapshot, and returns whether it commits.
    fn commit(
        &self,
        it: &mut Transaction,
        store: &mut [Vec<(usize, usize)>],
        snapshot: usize,
        commits: usize,
    ) -> bool {
        let (mut writes, mut conflict): (Vec<(usize, usize)>, _) = (Vec::new(), false);
        for step in &mut it.steps {
            let changed = |key: usize| store[key].last().is_some_and(|it| it.1 >= snapshot);
            match step {
                Step::Write(key, value) => {
                    conflict |= self.validates_writes && changed(*key);
                    writes.push((*key, *value));
                }
                Step::Read(key, seen) => {
                    conflict |= self.validates_reads && changed(*key);
                    seen.extend(store[*key].iter().filter(|it| it.1 < snapshot).map(|it| it.0));
                    seen.extend(writes.iter().filter(|it| it.0 == *key).map(|it| it.1));
                    if !self.lists {
                        seen.drain(..seen.len().saturating_sub(1));
                    }
                }
            }
        }
        if conflict && !writes.is_empty() {
            it.end = End::Fail;
            return false;
        }
        writes.into_iter().for_each(|(key, value)| store[key].push((value, commits)));
        true
    }

    /// A history in Clojure's notation.
    pub fn edn(&self, history: &[Transaction]) -> String {
        let mut events: Vec<(usize, &Transaction)> =
            history.iter().flat_map(|it| [(it.invoked, it), (it.completed, it)]).collect();
        events.sort_by_key(|(time, _)| *time);
        let mut text = String::new();
        for (time, it) in events {
            let kind = match it.end {
                _ if time == it.invoked => "invoke",
                End::Ok => "ok",
                End::Fail => "fail",
                End::Info => "info",
            };
            let steps = it.steps.iter().map(|step| match (step, self.lists) {
                (Step::Write(key, value), true) => format!("[:append {key} {value}]"),
                (Step::Write(key, value), false) => format!("[:w {key} {value}]"),
                (Step::Read(key, seen), _) if kind != "ok" || seen.is_empty() => {
                    format!("[:r {key} nil]")
                }
                (Step::Read(key, seen), true) => format!("[:r {key} {seen:?}]"),
                (Step::Read(key, seen), false) => format!("[:r {key} {}]", seen[0]),
            });
            let (process, steps) = (it.process, steps.collect::<String>());
            writeln!(text, "{{:process {process} :type :{kind} :f :txn :value [{steps}]}}")
                .expect("a string takes any text");
        }
        text
    }
}
