//! The checks of sessions: they accept the answers of replicas that keep the guarantee, and name the
//! right anomaly after one answer was changed to violate it.

use std::collections::BTreeSet;

use crate::common::seeds;
use check::history::{Call, NEVER, Operation, Outcome, Value};
use check::session;
use check::session::{GUARANTEES, Guarantee};
use check::unique_writes::UniqueWrites;
use proptest::prelude::*;
use proptest::sample::Index;

/// The next event at one of three replicas, each with its own client.
#[derive(Clone, Copy, Debug)]
enum Move {
    Read(usize, u32),
    Write(usize, u32),
    /// The replica receives the oldest write of the other one that it can apply.
    Deliver(usize, usize),
}

fn moves() -> impl Strategy<Value = Vec<Move>> {
    let at = 0..3usize;
    let one = prop_oneof![
        (at.clone(), 0..2u32).prop_map(|(at, key)| Move::Read(at, key)),
        (at.clone(), 0..2u32).prop_map(|(at, key)| Move::Write(at, key)),
        (at.clone(), at).prop_map(|(at, from)| Move::Deliver(at, from)),
    ];
    prop::collection::vec(one, 0..60)
}

/// How replicas answer: with the list of all values, or with the last value alone.
#[derive(Clone, Copy, PartialEq)]
enum Shows {
    Lists,
    Registers,
}

/// A write that is sent to other replicas.
#[derive(Clone)]
struct Sent {
    key: u32,
    value: u32,
    /// The values that its replica had when it was written.
    after: BTreeSet<u32>,
}

/// Replicas that apply a write only when they have all writes before it.
struct Replicas {
    has: [Vec<Sent>; 3],
    operations: Vec<Operation>,
}

impl Replicas {
    /// The answers that clients of such replicas get.
    fn run(moves: &[Move], shows: Shows) -> Vec<Operation> {
        let mut replicas = Replicas { has: Default::default(), operations: Vec::new() };
        for (at, it) in (1..).zip(moves) {
            match *it {
                Move::Read(replica, key) => {
                    let seen = replicas.seen(replica, key, shows);
                    replicas.answer(at, replica, key, Call::Read, seen);
                }
                Move::Write(replica, key) => {
                    let after = replicas.has[replica].iter().map(|it| it.value).collect();
                    replicas.has[replica].push(Sent { key, value: at, after });
                    let call = match shows {
                        Shows::Lists => Call::Append(at.into()),
                        Shows::Registers => Call::Write(at.into()),
                    };
                    replicas.answer(at, replica, key, call, Value::Nil);
                }
                Move::Deliver(to, from) => replicas.deliver(to, from),
            }
        }
        replicas.operations
    }

    fn seen(&self, replica: usize, key: u32, shows: Shows) -> Value {
        let mut all = self.has[replica].iter().filter(|it| it.key == key).map(|it| it.value);
        match shows {
            Shows::Lists => Value::list(all),
            // The latest write wins on every replica.
            Shows::Registers => all.by_ref().max().map_or(Value::Nil, Value::from),
        }
    }

    fn deliver(&mut self, to: usize, from: usize) {
        let known: BTreeSet<u32> = self.has[to].iter().map(|it| it.value).collect();
        let ready = |it: &&Sent| !known.contains(&it.value) && it.after.is_subset(&known);
        if let Some(next) = self.has[from].iter().find(ready).cloned() {
            self.has[to].push(next);
        }
    }

    fn answer(&mut self, at: u32, replica: usize, key: u32, call: Call, seen: Value) {
        self.operations.push(Operation {
            process: replica as u64,
            key: key.into(),
            call,
            outcome: Outcome::Done(seen),
            invoked: 2 * at,
            returned: 2 * at + 1,
        });
    }
}

fn judge(guarantee: Guarantee, operations: &[Operation]) -> Result<(), Vec<usize>> {
    let history = UniqueWrites::of(operations).expect("every value is written once");
    session::check_history(guarantee, &history, |a, b| history.answered_before(a, b))
}

/// The reads that return values: number and values.
fn reads_with_values(operations: &[Operation]) -> Vec<(usize, Vec<Value>)> {
    let shown = |it: &Operation| match &it.outcome {
        Outcome::Done(Value::List(all)) if it.call == Call::Read => all.clone(),
        Outcome::Done(one) if it.call == Call::Read && *one != Value::Nil => vec![one.clone()],
        Outcome::Done(_) | Outcome::Refused | Outcome::Failed | Outcome::Unknown => Vec::new(),
    };
    let reads = operations.iter().map(shown).enumerate();
    reads.filter(|(_, shown)| !shown.is_empty()).collect()
}

/// Removes a value from the list that a read returns.
fn hide(operations: &mut [Operation], read: usize, value: &Value) {
    if let Outcome::Done(Value::List(all)) = &mut operations[read].outcome {
        all.retain(|it| it != value);
    }
}

fn writer(operations: &[Operation], value: &Value) -> usize {
    let wrote =
        |it: &Operation| matches!(&it.call, Call::Append(it) | Call::Write(it) if it == value);
    operations.iter().position(wrote).expect("somebody wrote it")
}

/// The values that reads have to contain by this guarantee: the read and the value.
fn obligations(guarantee: Guarantee, operations: &[Operation]) -> Vec<(usize, Value)> {
    let process = |number: usize| operations[number].process;
    let reads = reads_with_values(operations);
    let shown_before = |before: usize, value: &Value| {
        let earlier =
            |(it, _): &&(usize, Vec<Value>)| *it < before && process(*it) == process(before);
        reads.iter().filter(earlier).any(|(_, shown)| shown.contains(value))
    };
    let mut found = Vec::new();
    for (read, shown) in &reads {
        for value in shown {
            let write = writer(operations, value);
            let later = |by: fn(&[Operation], usize, usize) -> bool| {
                shown.iter().any(|it| by(operations, write, writer(operations, it)))
            };
            let due = match guarantee {
                Guarantee::ReadYourWrites => process(write) == process(*read),
                Guarantee::MonotonicReads => shown_before(*read, value),
                Guarantee::MonotonicWrites => {
                    later(|all, a, b| a < b && all[a].process == all[b].process)
                }
                Guarantee::WritesFollowReads => {
                    shown.iter().any(|it| shown_before(writer(operations, it), value))
                }
            };
            if due {
                found.push((*read, value.clone()));
            }
        }
    }
    found
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(seeds(1_000) as u32))]

    #[test]
    fn causal_replicas_keep_every_guarantee(moves in moves()) {
        let lists = Replicas::run(&moves, Shows::Lists);
        for guarantee in GUARANTEES {
            prop_assert_eq!(judge(guarantee, &lists), Ok(()));
        }
        let registers = Replicas::run(&moves, Shows::Registers);
        for guarantee in GUARANTEES {
            prop_assert_eq!(judge(guarantee, &registers), Ok(()));
        }
    }

    #[test]
    fn a_read_that_misses_what_it_must_not_is_named(moves in moves(), which in any::<Index>()) {
        let right = Replicas::run(&moves, Shows::Lists);
        for guarantee in GUARANTEES {
            let obligations = obligations(guarantee, &right);
            if obligations.is_empty() {
                continue;
            }
            let (read, value) = &obligations[which.index(obligations.len())];
            let mut wrong = right.clone();
            hide(&mut wrong, *read, value);
            let blame = judge(guarantee, &wrong).expect_err("it misses a write");
            prop_assert_eq!(blame.last(), Some(read));
            let missing = blame[0];
            prop_assert_eq!(missing, writer(&wrong, value));
        }
    }

    #[test]
    fn a_register_that_goes_back_in_time_is_named(moves in moves(), which in any::<Index>()) {
        let right = Replicas::run(&moves, Shows::Registers);
        let reads = reads_with_values(&right);
        if reads.is_empty() {
            return Ok(());
        }
        let (read, _) = &reads[which.index(reads.len())];
        // A read returns the initial value again, after another one was seen.
        let mut wrong = right.clone();
        let again = Operation { outcome: Outcome::Done(Value::Nil), ..right[*read].clone() };
        let again = Operation { invoked: again.invoked + 1_000, returned: again.returned + 1_000, ..again };
        wrong.push(again);
        let blame = judge(Guarantee::MonotonicReads, &wrong).expect_err("it went back");
        prop_assert_eq!(blame.last(), Some(&right.len()));
    }
}

/// An operation of a process on key x, with its result. Its position in the history is its time.
fn answered(process: u64, call: Call, seen: impl Into<Value>) -> Operation {
    let outcome = Outcome::Done(seen.into());
    Operation { process, key: "x".into(), call, outcome, invoked: 0, returned: 0 }
}

fn write(process: u64, value: u32) -> Operation {
    answered(process, Call::Write(value.into()), Value::Nil)
}

fn read(process: u64, value: u32) -> Operation {
    answered(process, Call::Read, value)
}

fn in_order(operations: impl IntoIterator<Item = Operation>) -> Vec<Operation> {
    let timed = (0..).zip(operations);
    timed.map(|(at, it)| Operation { invoked: 2 * at, returned: 2 * at + 1, ..it }).collect()
}

#[test]
fn a_profile_edit_that_vanishes_is_no_reading_of_own_writes() {
    let history = in_order([write(0, 1), write(0, 2), read(0, 1)]);
    assert_eq!(judge(Guarantee::ReadYourWrites, &history), Err(vec![1, 2]));
    assert_eq!(judge(Guarantee::MonotonicReads, &history), Ok(()));
}

#[test]
fn lists_keep_the_order_in_which_a_session_wrote() {
    let append = |value: u32| answered(0, Call::Append(value.into()), Value::Nil);
    let history = in_order([append(1), append(2), answered(1, Call::Read, Value::list([2u32, 1]))]);
    assert_eq!(judge(Guarantee::MonotonicWrites, &history).expect_err("2 before 1"), [0, 1, 2]);
    assert_eq!(judge(Guarantee::MonotonicReads, &history), Ok(()));
}

#[test]
fn operations_with_unknown_outcome_are_optional() {
    let lost = Operation { outcome: Outcome::Unknown, ..write(0, 1) };
    let mut history = in_order([lost, read(0, 0)]);
    history[0].returned = NEVER;
    history[1].outcome = Outcome::Done(Value::Nil);
    for guarantee in GUARANTEES {
        assert_eq!(judge(guarantee, &history), Ok(()));
    }
}

#[test]
fn equal_values_of_two_writes_are_indistinguishable() {
    let history = in_order([write(0, 1), write(1, 1)]);
    assert_eq!(UniqueWrites::of(&history).expect_err("twice"), "1 is written twice to x");
}
