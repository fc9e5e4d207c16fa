//! Queues, sets and registers from Jepsen's notation to the verdict, compared with brute force.
//!
//! The oracle tries every order of the operations on objects of its own: it shares neither the reader
//! nor the models with the checker.

use check::import::edn;
use check::linearizability::{CheckResult, check_history};
use check::model::{Queue, Register, Set};

use super::database::{Dice, End};
use crate::common::seeds;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Object {
    Queue,
    QueueWithRepeats,
    Set,
    Register,
}

#[derive(Clone, Debug)]
struct Operation {
    process: usize,
    f: &'static str,
    arguments: Vec<usize>,
    result: Vec<usize>,
    end: End,
    invoked: usize,
    completed: usize,
}

/// Applies an operation and returns its result; `None` for a compare-and-set that fails.
fn apply(state: &mut Vec<usize>, it: &Operation) -> Option<Vec<usize>> {
    match it.f {
        "enqueue" => state.push(it.arguments[0]),
        "dequeue" => return Some(state.drain(..state.len().min(1)).collect()),
        "add" => {
            state.push(it.arguments[0]);
            state.sort_unstable();
            state.dedup();
        }
        "read" => return Some(state.clone()),
        "cas" if state[0] != it.arguments[0] => return None,
        _ => state[0] = it.arguments[it.arguments.len() - 1],
    }
    Some(Vec::new())
}

fn initial(object: Object) -> Vec<usize> {
    if object == Object::Register { vec![0] } else { Vec::new() }
}

fn some_order_fits(state: &[usize], left: &[&Operation]) -> bool {
    let Some(due) = left.iter().filter(|it| it.end == End::Ok).map(|it| it.completed).min() else {
        return true;
    };
    left.iter().enumerate().filter(|(_, it)| it.invoked < due).any(|(index, it)| {
        let (mut state, mut left) = (state.to_vec(), left.to_vec());
        left.remove(index);
        let result = apply(&mut state, it);
        (it.end == End::Info || result.as_ref() == Some(&it.result))
            && some_order_fits(&state, &left)
    })
}

/// The history of a correct object. Its first half has more enqueues than dequeues.
fn history(object: Object, clients: usize, count: usize, dice: &mut Dice) -> Vec<Operation> {
    let (mut state, mut history) = (initial(object), Vec::<Operation>::new());
    // The operation of each client, and whether it has taken effect.
    let mut running: Vec<Option<(usize, bool)>> = vec![None; clients];
    for time in 0.. {
        let process = dice.below(clients);
        running[process] = match running[process] {
            None if history.len() < count => {
                let writes = dice.below(3) < if 2 * history.len() < count { 2 } else { 1 };
                let (f, arguments) = match (object, writes) {
                    (Object::Queue, true) => ("enqueue", vec![history.len()]),
                    (Object::QueueWithRepeats, true) => ("enqueue", vec![dice.below(3)]),
                    (Object::Queue | Object::QueueWithRepeats, false) => ("dequeue", vec![]),
                    (Object::Set, true) => ("add", vec![dice.below(5)]),
                    (Object::Register, true) if dice.below(2) == 0 => {
                        ("write", vec![dice.below(3)])
                    }
                    (Object::Register, true) => ("cas", vec![dice.below(3), dice.below(3)]),
                    (Object::Set | Object::Register, false) => ("read", vec![]),
                };
                let (result, invoked, completed) = (Vec::new(), time, 0);
                let end = if clients > 1 && dice.below(7) == 0 { End::Info } else { End::Ok };
                history.push(Operation { process, f, arguments, result, end, invoked, completed });
                Some((history.len() - 1, false))
            }
            None if running.iter().all(Option::is_none) => break,
            None => None,
            Some((id, false)) => {
                if history[id].end == End::Ok || dice.below(2) == 0 {
                    match apply(&mut state, &history[id]) {
                        Some(result) => history[id].result = result,
                        None => history[id].end = End::Fail,
                    }
                }
                Some((id, true))
            }
            Some((id, true)) => {
                history[id].completed = time;
                None
            }
        };
    }
    history
}

fn checked(object: Object, history: &[Operation]) -> (CheckResult, String) {
    let edn = |values: &[usize], list: bool| match values {
        [] if !list => "nil".to_string(),
        [value] if !list => value.to_string(),
        _ => format!("{values:?}"),
    };
    let event = |it: &Operation, kind: &str, value: String| {
        format!("{{:process {} :type :{kind} :f :{} :value {value}}}\n", it.process, it.f)
    };
    let mut events = Vec::new();
    for it in history {
        let arguments = edn(&it.arguments, false);
        events.push((it.invoked, event(it, "invoke", arguments.clone())));
        let (kind, value) = match it.end {
            End::Ok if it.arguments.is_empty() => ("ok", edn(&it.result, object == Object::Set)),
            End::Ok => ("ok", arguments),
            End::Fail => ("fail", arguments),
            End::Info => ("info", arguments),
        };
        events.push((it.completed, event(it, kind, value)));
    }
    events.sort();
    let text: String = events.into_iter().map(|(_, event)| event).collect();
    let read = edn::read(&text).expect("a history");
    let (operations, steps) = (&read.operations, 1_000_000);
    let result = match object {
        Object::Queue | Object::QueueWithRepeats => check_history(&Queue, operations, steps),
        Object::Set => check_history(&Set, operations, steps),
        Object::Register => check_history(&Register { initial: 0u32.into() }, operations, steps),
    };
    (result, text)
}

/// Changes an outcome or a result, or swaps two results.
fn corrupt(object: Object, history: &mut [Operation], dice: &mut Dice) {
    let (a, b) = (dice.below(history.len()), dice.below(history.len()));
    match dice.below(6) {
        0 => history[a].end = [End::Fail, End::Info][dice.below(2)],
        _ if !history[a].arguments.is_empty() => {}
        1 | 2 if object != Object::Register => drop(history[a].result.pop()),
        3 | 4 if history[b].arguments.is_empty() && history[b].end == End::Ok => {
            let result = history[a].result.clone();
            history[a].result = history[b].result.clone();
            if history[a].end == End::Ok {
                history[b].result = result;
            }
        }
        _ => history[a].result = vec![history[b].arguments.first().copied().unwrap_or(1)],
    }
}

#[test]
fn verdicts_agree_with_brute_force() {
    for object in [Object::Queue, Object::QueueWithRepeats, Object::Set, Object::Register] {
        let (count, mut invalid) = (seeds(8_000), 0);
        for seed in 0..count {
            let dice = &mut Dice::new(seed);
            let mut history = history(object, 1 + dice.below(5), 2 + dice.below(10), dice);
            (0..dice.below(5)).for_each(|_| corrupt(object, &mut history, dice));
            let left: Vec<&Operation> = history.iter().filter(|it| it.end != End::Fail).collect();
            let (result, text) = checked(object, &history);
            let expected = some_order_fits(&initial(object), &left);
            assert_eq!(result == CheckResult::Linearizable, expected, "{result:?} of\n{text}");
            let CheckResult::NotLinearizable(found) = result else { continue };
            invalid += 1;
            // The prefix can be executed, and has everything that completed before the culprit.
            let mut state = initial(object);
            for it in found.prefix.iter().map(|id| &history[*id]) {
                let result = apply(&mut state, it);
                assert!(it.end == End::Info || result.as_ref() == Some(&it.result), "{text}");
            }
            let culprit = history[found.culprit].completed;
            for (id, it) in history.iter().enumerate() {
                let due = it.end == End::Ok && it.completed < culprit;
                assert!(!due || found.prefix.contains(&id), "{found:?} of\n{text}");
            }
        }
        println!("{object:?}: {invalid} of {count} histories are not linearizable");
        assert!(count / 10 < invalid && invalid < count * 9 / 10, "{object:?}: {invalid}");
    }
}

/// With a state for each step, the first would take gigabytes; with a search, the second would not end.
#[test]
fn long_queues_are_decided() {
    for (object, clients) in [(Object::QueueWithRepeats, 1), (Object::Queue, 20)] {
        let mut history = history(object, clients, 20_000, &mut Dice::new(1));
        assert_eq!(checked(object, &history).0, CheckResult::Linearizable);
        let last = history.iter().rposition(|it| it.end == End::Ok && it.f == "dequeue");
        let last = last.expect("a dequeue");
        history[last].result = vec![usize::MAX / 4];
        let CheckResult::NotLinearizable(found) = checked(object, &history).0 else {
            panic!("{object:?}: nobody enqueued that");
        };
        assert_eq!(found.culprit, last);
    }
}
