//! The checkers of transactions, compared with brute force for every consistency model.
//!
//! The oracle knows no dependency graph. It tries every subset of the transactions of unknown outcome
//! and every commit order, executes them, and asks whether each read saw a state that the model allows.

use check::import::edn;
use check::workloads::isolation::{Analysis, ConsistencyModel};
use check::workloads::{list_append, rw_register};

use super::database::{Database, Dice, End, Step, Transaction};
use crate::common::seeds;

const KEYS: usize = 3;

/// The values that were written to each key.
type State = [Vec<usize>; KEYS];

struct Oracle<'a> {
    history: &'a [Transaction],
    lists: bool,
    model: &'a str,
    /// The initial value of each register.
    initial: State,
}

impl Oracle<'_> {
    fn allows(history: &[Transaction], lists: bool, model: ConsistencyModel) -> bool {
        let mut oracle = Oracle { history, lists, model: model.name(), initial: State::default() };
        // A register may have begun with a value that nobody wrote.
        for step in history.iter().filter(|it| !lists && it.end == End::Ok).flat_map(|it| &it.steps)
        {
            if let Step::Read(key, seen) = step
                && seen.iter().any(|value| oracle.writer(*key, *value).is_none())
            {
                oracle.initial[*key] = seen.clone();
            }
        }
        (0..1u32 << history.len()).any(|subset| {
            let chosen = |id: usize| subset >> id & 1 == 1;
            let possible = history.iter().enumerate().all(|(id, it)| match it.end {
                End::Ok => chosen(id),
                End::Fail => !chosen(id),
                End::Info => true,
            });
            let all: Vec<usize> = (0..history.len()).filter(|id| chosen(*id)).collect();
            possible && oracle.extends(&all, &mut Vec::new(), &mut vec![oracle.initial.clone()])
        })
    }

    fn writer(&self, key: usize, value: usize) -> Option<usize> {
        let writes = |step: &Step| matches!(step, Step::Write(k, v) if (*k, *v) == (key, value));
        self.history.iter().position(|it| it.steps.iter().any(writes))
    }

    /// Whether the model wants one transaction to be over before another begins.
    fn precedes(&self, a: usize, b: usize) -> bool {
        let (a, b) = (&self.history[a], &self.history[b]);
        let applies = match self.model.starts_with("strong-session") {
            true => a.process == b.process,
            false => self.model.starts_with("strong") || self.model.starts_with("strict"),
        };
        applies && a.end == End::Ok && a.completed < b.invoked
    }

    /// Whether the beginning of a commit order can be completed. `states` are those before its first
    /// transaction and after each.
    fn extends(&self, all: &[usize], order: &mut Vec<usize>, states: &mut Vec<State>) -> bool {
        let dirty = self.model.ends_with("uncommitted");
        if order.len() == all.len() {
            let last = &states[order.len()];
            return !dirty || order.iter().all(|id| self.dirty_reads_fit(*id, all, last));
        }
        let left: Vec<usize> = all.iter().copied().filter(|id| !order.contains(id)).collect();
        left.iter().any(|&id| {
            let early = left.iter().any(|other| self.precedes(*other, id));
            if early || !(dirty || self.can_commit(id, order, states)) {
                return false;
            }
            let mut state = states[order.len()].clone();
            for step in &self.history[id].steps {
                if let Step::Write(key, value) = step {
                    state[*key].push(*value);
                }
            }
            order.push(id);
            states.push(state);
            let found = self.extends(all, order, states);
            order.pop();
            states.pop();
            found
        })
    }

    fn can_commit(&self, id: usize, order: &[usize], states: &[State]) -> bool {
        let now = &states[order.len()];
        if self.model.ends_with("read-committed") {
            return self.reads_fit(id, states, now);
        }
        if !self.model.ends_with("snapshot-isolation") {
            return self.reads_fit(id, &states[order.len()..], now);
        }
        (0..=order.len()).any(|snapshot| {
            let unchanged = self.history[id].steps.iter().all(|step| match step {
                Step::Write(key, _) => states[snapshot][*key] == now[*key],
                Step::Read(..) => true,
            });
            let recent = !order[snapshot..].iter().any(|other| self.precedes(*other, id));
            unchanged && recent && self.reads_fit(id, &states[snapshot..=snapshot], now)
        })
    }

    /// Whether each read saw one of the visible states or, after a write of its own, the result of that.
    fn reads_fit(&self, id: usize, visible: &[State], now: &State) -> bool {
        let shows = |all: &[usize], seen: &[usize]| match self.lists {
            true => all == seen,
            false => all.last() == seen.last(),
        };
        let mut own = now.clone();
        self.history[id].steps.iter().all(|step| match step {
            Step::Write(key, value) => {
                own[*key].push(*value);
                true
            }
            _ if self.history[id].end == End::Info => true,
            Step::Read(key, seen) if own[*key] != now[*key] => shows(&own[*key], seen),
            Step::Read(key, seen) => visible.iter().any(|state| shows(&state[*key], seen)),
        })
    }

    /// Under read uncommitted, a read may see any write but a later one of its own. Without the
    /// elements that were rolled back, a list is a prefix of the final one.
    fn dirty_reads_fit(&self, id: usize, committed: &[usize], last: &State) -> bool {
        let mut own = State::default();
        self.history[id].steps.iter().all(|step| match step {
            Step::Write(key, value) => {
                own[*key].push(*value);
                true
            }
            _ if self.history[id].end == End::Info => true,
            Step::Read(key, seen) => {
                let writer = |value: &usize| self.writer(*key, *value);
                let own = &own[*key];
                let future = seen.iter().any(|it| writer(it) == Some(id) && !own.contains(it));
                let mut kept = seen.clone();
                kept.retain(|it| writer(it).is_none_or(|id| committed.contains(&id)));
                !future
                    && match (self.lists, own.last()) {
                        (true, _) => last[*key].starts_with(&kept) && kept.ends_with(own),
                        (false, Some(own)) => seen == &[*own],
                        (false, None) => {
                            *seen == self.initial[*key] || seen.first().and_then(writer).is_some()
                        }
                    }
            }
        })
    }
}

/// The history of a database with random faults, in which up to two things are then changed.
fn small_history(lists: bool, dice: &mut Dice) -> (Database, Vec<Transaction>) {
    let database = Database {
        lists,
        clients: 1 + dice.below(4),
        keys: 2 + dice.below(KEYS - 1),
        lag: dice.below(3),
        validates_writes: dice.below(2) == 0,
        validates_reads: false,
        lost: 8,
    };
    let mut history = database.run(2 + dice.below(5), dice);
    for _ in 0..dice.below(3) {
        let id = dice.below(history.len());
        let it = &mut history[id];
        let step = dice.below(it.steps.len());
        match (&mut it.steps[step], dice.below(8)) {
            (_, 0) => it.end = [End::Ok, End::Fail, End::Info][dice.below(3)],
            (Step::Read(_, seen), 1..4) => drop(seen.pop()),
            (Step::Read(_, seen), _) if !lists => *seen = vec![1 + dice.below(3)],
            (Step::Read(_, seen), 4) => seen.reverse(),
            (Step::Read(_, seen), 5) if !seen.is_empty() => drop(seen.remove(0)),
            (Step::Read(_, seen), 6) => seen.push(seen.len() + 1),
            (Step::Read(_, seen), _) => seen.insert(dice.below(seen.len() + 1), 1 + dice.below(4)),
            (Step::Write(..), _) => it.steps.rotate_left(step),
        }
    }
    (database, history)
}

/// A history in which each read returns some other transaction's last write, or the initial value:
/// nothing in it is wrong by itself, so it takes cycles and the search to decide.
fn tangled_history(lists: bool, dice: &mut Dice) -> (Database, Vec<Transaction>) {
    let (database, _) = small_history(lists, dice);
    let mut history = Database { validates_writes: false, ..database }.run(4 + dice.below(3), dice);
    let mut orders = State::default();
    for it in &mut history {
        let first = dice.below(KEYS);
        let keys = (first..=first + dice.below(KEYS)).map(|key| key % KEYS);
        let step = |key: usize| match dice.below(2) {
            0 => Step::Read(key, Vec::new()),
            _ => {
                let (order, value) = (&mut orders[key], it.invoked);
                order.insert(order.len().saturating_sub(dice.below(6) / 5), value);
                Step::Write(key, value)
            }
        };
        it.steps = keys.map(step).collect();
    }
    for step in history.iter_mut().flat_map(|it| &mut it.steps) {
        if let Step::Read(key, seen) = step {
            let count = dice.below(orders[*key].len() + 1);
            *seen = orders[*key][if lists { 0 } else { count.saturating_sub(1) }..count].to_vec();
        }
    }
    (database, history)
}

fn analyzed(database: &Database, text: &str, models: &[ConsistencyModel]) -> Analysis {
    let analyze = if database.lists { list_append::analyze } else { rw_register::analyze };
    edn::recorded(text).and_then(|it| analyze(&it, models)).expect("a history")
}

fn compare_with_brute_force(lists: bool) {
    let models = ConsistencyModel::ALL;
    let (count, mut invalid) = (seeds(4_000), vec![0; models.len()]);
    for seed in 0..count {
        let generate = if seed % 2 == 0 { small_history } else { tangled_history };
        let (database, history) = generate(lists, &mut Dice::new(seed));
        let text = database.edn(&history);
        let allowed = models.iter().filter(|model| Oracle::allows(&history, lists, **model));
        let allowed: Vec<&ConsistencyModel> = allowed.collect();
        for (model, invalid) in models.iter().zip(&mut invalid) {
            let analysis = analyzed(&database, &text, &[*model]);
            let context = || format!("{model} of\n{text}{analysis:#?}");
            assert_eq!(analysis.violated.is_empty(), allowed.contains(&model), "{}", context());
            let has_read = text.lines().any(|line| line.contains(":ok") && line.contains("[:r "));
            assert!(analysis.unproven.is_empty() || !has_read, "{}", context());
            for evidence in analysis.anomalies.iter().chain(&analysis.remarks) {
                assert!(!allowed.contains(&&evidence.rules_out), "{}", context());
            }
            if model.name() == "serializable" && analysis.violated.is_empty() {
                let variants = ["strong-session-serializable", "strict-serializable"];
                let variants = variants.into_iter().filter_map(ConsistencyModel::named);
                let variants: Vec<_> = variants.filter(|it| !allowed.contains(&it)).collect();
                assert_eq!(analysis.violated_variants, variants, "{}", context());
            }
            *invalid += analysis.violated.len() as u64;
        }
    }
    for (model, invalid) in models.iter().zip(invalid) {
        println!("{model}: {invalid} of {count} histories are invalid");
        assert!(0 < invalid && invalid < count, "{model} is tested from one side only");
    }
}

#[test]
fn lists_agree_with_brute_force() {
    compare_with_brute_force(true);
}

#[test]
fn registers_agree_with_brute_force() {
    compare_with_brute_force(false);
}

/// Histories that are too long for the oracle have what their database guarantees, and no more.
#[test]
fn a_database_gets_the_models_that_it_implements() {
    let databases = [
        (0, true, "strict-serializable", None),
        (3, true, "serializable", Some("strong-session-snapshot-isolation")),
        (0, false, "strong-snapshot-isolation", Some("serializable")),
        (3, false, "snapshot-isolation", Some("strong-session-snapshot-isolation")),
    ];
    for seed in 0..seeds(4) {
        for (lag, validates_reads, holds, violated) in databases {
            for lists in [true, false] {
                let (clients, keys, validates_writes, lost) = (10, 10, true, 50);
                let database =
                    Database { lists, clients, keys, lag, validates_writes, validates_reads, lost };
                let text = database.edn(&database.run(2_000, &mut Dice::new(seed)));
                let violated = violated.and_then(ConsistencyModel::named);
                let models: Vec<_> =
                    ConsistencyModel::named(holds).into_iter().chain(violated).collect();
                let analysis = analyzed(&database, &text, &models);
                let result = (analysis.violated.as_slice(), analysis.unproven.as_slice());
                assert_eq!(result, (violated.as_slice(), &[][..]), "{holds} {lists} {seed}");
            }
        }
    }
}
