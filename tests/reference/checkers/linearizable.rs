//! The check of linearizability, compared with histories that are correct by construction, and with
//! a search through all orders: it accepts the histories of a correct store, and has the same
//! result as the search after an answer was changed.

use std::collections::BTreeMap;
use std::fmt::Debug;

use super::store::{KINDS, Kind, history, moves};
use crate::common::seeds;
use check::history::{Call, NEVER, Operation, Outcome, Value, of_run};
use check::linearizability::{CheckResult, check_history};
use check::model::{Model, Mutex, Queue, Register, Set};
use check::online::OnlineChecker;
use kernel::history as simulated;
use kernel::history::{HistoryChecker, Key};
use kernel::ids::{NodeId, OpId, RecordId};
use proptest::prelude::*;

fn verdict(kind: Kind, history: &[Operation]) -> CheckResult {
    match kind {
        Kind::Register | Kind::Text => check_history(&Register::default(), history, u64::MAX),
        Kind::Mutex => check_history(&Mutex, history, u64::MAX),
        Kind::Queue => check_history(&Queue, history, u64::MAX),
        Kind::Set => check_history(&Set, history, u64::MAX),
    }
}

/// Whether an order of the operations is a linearization, by trying all orders.
fn some_order_fits(kind: Kind, history: &[Operation]) -> bool {
    let mut objects: BTreeMap<&Value, Vec<&Operation>> = BTreeMap::new();
    for operation in history.iter().filter(|it| it.outcome != Outcome::Failed) {
        objects.entry(&operation.key).or_default().push(operation);
    }
    objects.into_values().all(|operations| match kind {
        Kind::Register | Kind::Text => fits(&Register::default(), operations, None),
        Kind::Mutex => fits(&Mutex, operations, None),
        Kind::Queue => fits(&Queue, operations, None),
        Kind::Set => fits(&Set, operations, None),
    })
}

/// Whether the remaining operations have a valid order from this state on, or from the initial one.
fn fits<M: Model>(model: &M, left: Vec<&Operation>, state: Option<M::State>) -> bool {
    let state = state.unwrap_or_else(|| model.initial());
    let due = left.iter().map(|it| it.returned).min().unwrap_or(NEVER);
    // An operation that never returned may not have happened.
    due == NEVER
        || left.iter().enumerate().any(|(at, it)| {
            let after = (it.invoked < due).then(|| model.step(&state, it)).flatten();
            after.is_some_and(|after| {
                let mut left = left.clone();
                left.remove(at);
                fits(model, left, Some(after))
            })
        })
}

/// A history with one changed answer: another value, a refusal, or an operation that did not
/// happen.
fn changed(mut history: Vec<Operation>, which: prop::sample::Index, to: u8) -> Vec<Operation> {
    let answered = |it: &&mut Operation| it.returned != NEVER;
    let mut answers: Vec<&mut Operation> = history.iter_mut().filter(answered).collect();
    if !answers.is_empty() {
        let at = which.index(answers.len());
        answers[at].outcome = match to {
            0 => Outcome::Failed,
            1 => Outcome::Refused,
            2 => Outcome::Done(Value::Nil),
            3 => Outcome::Done("ab".into()),
            4 => Outcome::Done(Value::list([0u32, 1])),
            value => Outcome::Done(Value::from(u32::from(value) - 5)),
        };
    }
    history
}

/// The history as a run would record it; `None` if no run can have it.
fn as_of_a_run(history: &[Operation]) -> Option<Vec<simulated::Operation>> {
    let number = |value: &Value| match value {
        Value::Number(number) => u32::try_from(*number).ok(),
        Value::Nil | Value::Text(_) | Value::List(_) | Value::Map(_) => None,
    };
    let one = |it: &Operation| {
        let key = Key(b'a' + number(&it.key)? as u8);
        let call = match &it.call {
            Call::Read => simulated::Call::Read(key),
            Call::Write(value) => simulated::Call::Write(key, number(value)?),
            Call::CompareAndSet(old, new) => {
                simulated::Call::CompareAndSet(key, number(old)?, number(new)?)
            }
            Call::Acquire => simulated::Call::Acquire(key),
            Call::Release => simulated::Call::Release(key),
            Call::Enqueue(value) => simulated::Call::Enqueue(key, number(value)?),
            Call::Dequeue => simulated::Call::Dequeue(key),
            Call::Add(value) => simulated::Call::Add(key, number(value)?),
            Call::Append(_) | Call::Transaction(_) => return None,
        };
        let outcome = match &it.outcome {
            Outcome::Done(Value::Nil) => simulated::Outcome::Done(None),
            Outcome::Done(Value::List(all)) => {
                simulated::Outcome::Listed(all.iter().map(number).collect::<Option<_>>()?)
            }
            Outcome::Done(value) => simulated::Outcome::Done(Some(number(value)?)),
            Outcome::Refused => simulated::Outcome::Refused,
            Outcome::Failed => simulated::Outcome::Failed,
            Outcome::Unknown => simulated::Outcome::Unknown,
        };
        let answer = match it.returned {
            // Some clients know that the outcome is unknown, others never hear anything.
            NEVER => (it.process > 0).then_some((RecordId(it.invoked * 2 + 9), outcome)),
            at => Some((RecordId(at * 2), outcome)),
        };
        let client = NodeId(it.process as u16);
        Some(simulated::Operation { client, call, invoked: RecordId(it.invoked * 2), answer })
    };
    history.iter().map(one).collect()
}

/// The result of a check that gets every invocation and every answer in turn.
#[derive(Debug, PartialEq)]
enum IncrementalResult {
    Fine,
    Objects,
    GivesUp,
}

fn incremental<M: Model + Clone + Debug + 'static>(
    model: M,
    history: &[simulated::Operation],
) -> IncrementalResult {
    let mut judge = OnlineChecker::new(model);
    let all = || (0..).map(OpId).zip(history);
    let mut events: Vec<(RecordId, OpId)> = all().map(|(id, it)| (it.invoked, id)).collect();
    events.extend(all().filter_map(|(id, it)| Some((it.answer.as_ref()?.0, id))));
    events.sort();
    for (record, id) in events {
        let operation = &history[id.0 as usize];
        if record == operation.invoked {
            judge.invoke(id, &simulated::Operation { answer: None, ..operation.clone() });
        } else if judge.complete(id, operation).is_err() {
            return IncrementalResult::Objects;
        }
    }
    if judge.gave_up() { IncrementalResult::GivesUp } else { IncrementalResult::Fine }
}

/// The history as text for messages.
fn in_words(history: &[Operation]) -> String {
    let word = |it: &Operation| {
        format!("{}: {it} of {} from {} to {}", it.process, it.key, it.invoked, it.returned)
    };
    history.iter().map(word).collect::<Vec<_>>().join("\n")
}

/// Half of the writes are never answered, and one of them is seen long after all others.
#[test]
fn writes_without_an_answer_do_not_multiply_what_is_possible() {
    let key = Key(b'x');
    let mut judge = OnlineChecker::new(Register::default());
    let mut number = 0;
    let mut ask = |judge: &mut OnlineChecker<Register>, call| {
        number += 1;
        let client = NodeId(number as u16);
        let asked =
            simulated::Operation { client, call, invoked: RecordId(2 * number), answer: None };
        judge.invoke(OpId(number), &asked);
        (OpId(number), asked)
    };
    let answer =
        |judge: &mut OnlineChecker<Register>, (id, asked): (OpId, simulated::Operation), seen| {
            let answer = Some((RecordId(asked.invoked.0 + 1), simulated::Outcome::Done(seen)));
            judge.complete(id, &simulated::Operation { answer, ..asked })
        };
    for value in 1..=1_000 {
        ask(&mut judge, simulated::Call::Write(key, value));
        let write = ask(&mut judge, simulated::Call::Write(key, 1_000 + value));
        assert_eq!(answer(&mut judge, write, None).err().map(|it| it.why), None);
    }
    for (seen, is_right) in [(2_000, true), (7, true), (1_999, false)] {
        assert!(!judge.gave_up());
        let read = ask(&mut judge, simulated::Call::Read(key));
        assert_eq!(answer(&mut judge, read, Some(seen)).is_ok(), is_right, "{seen} was read");
    }
}

/// Thirty clients append at once, one overwrites everything, and a read tells what came when: the
/// search need not try all orders.
#[test]
fn reads_tell_in_which_order_texts_were_appended() {
    let operation = |process: u64, call, outcome, invoked, returned| Operation {
        process,
        key: Value::Nil,
        call,
        outcome: Outcome::Done(outcome),
        invoked,
        returned,
    };
    let text = |number: u32| Value::from(format!("({number})").as_str());
    let mut history: Vec<Operation> = (0..30)
        .map(|it| operation(it.into(), Call::Append(text(it)), Value::Nil, it, 100 + it))
        .collect();
    history.push(operation(30, Call::Write("new".into()), Value::Nil, 50, 140));
    let seen: String = (0..15).rev().map(|it| format!("({it})")).collect();
    let seen = Value::from(["new", &seen].concat().as_str());
    history.push(operation(0, Call::Read, seen, 200, 201));
    let judged = check_history(&Register::default(), &history, 1_000);
    assert_eq!(judged, CheckResult::Linearizable);
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(seeds(1_000) as u32))]

    #[test]
    fn a_store_that_is_right_is_found_right(moves in moves(120)) {
        for kind in KINDS {
            // If the order of values in a queue was not observed, there are many possible orders.
            let most = if kind == Kind::Queue { 40 } else { 120 };
            let history = history(kind, &moves[..moves.len().min(most)]);
            prop_assert_eq!(verdict(kind, &history), CheckResult::Linearizable);
        }
    }

    #[test]
    fn the_judge_agrees_with_trying_all_orders(
        moves in moves(26),
        which in any::<prop::sample::Index>(),
        to in 0..8u8,
    ) {
        for kind in KINDS {
            let history = changed(history(kind, &moves), which, to);
            let expected = some_order_fits(kind, &history);
            let verdict = verdict(kind, &history);
            prop_assert_eq!(verdict == CheckResult::Linearizable, expected, "{:?}: {}", kind, in_words(&history));
            if let CheckResult::NotLinearizable(found) = verdict {
                let culprit = history[found.culprit].returned;
                let key = &history[found.culprit].key;
                let before = |it: &&Operation| it.invoked < culprit && it.key == *key;
                let open = |it: &Operation| {
                    if it.returned < culprit { it.clone() } else { Operation { returned: NEVER, ..it.clone() } }
                };
                let beginning: Vec<_> = history.iter().filter(before).map(open).collect();
                prop_assert!(some_order_fits(kind, &beginning), "the culprit is not the first: {:#?}", history);
            }
        }
    }

    #[test]
    fn judging_while_the_history_is_made_comes_to_the_same(
        moves in moves(60),
        which in any::<prop::sample::Index>(),
        to in 0..8u8,
    ) {
        for kind in KINDS {
            let history = changed(history(kind, &moves), which, to);
            let Some(history) = as_of_a_run(&history) else { continue };
            let incremental = match kind {
                Kind::Register | Kind::Text => incremental(Register::default(), &history),
                Kind::Mutex => incremental(Mutex, &history),
                Kind::Queue => incremental(Queue, &history),
                Kind::Set => incremental(Set, &history),
            };
            let history = of_run(&history);
            let expected = match verdict(kind, &history) {
                CheckResult::Linearizable => IncrementalResult::Fine,
                CheckResult::NotLinearizable(_) | CheckResult::GaveUp(_) => IncrementalResult::Objects,
            };
            // If the order of values in a queue was not observed, there are many possible orders.
            let excused = kind == Kind::Queue && incremental == IncrementalResult::GivesUp;
            prop_assert!(incremental == expected || excused, "{incremental:?}: {}", in_words(&history));
        }
    }
}
