//! The command `linearizable`: checks the history of another system's clients.
//!
//! The formats and models are in the crate `check`.

use std::collections::BTreeSet;

use kernel::prose::noun;
use serde::Serialize;

use crate::context::{Context, Exit, Failure};
use crate::{flags, json, source};
use check::history::{self, Call, NEVER, Operation, Value};
use check::import;
use check::import::History;
use check::import::pairing::UNNUMBERED;
use check::linearizability::{CheckResult, Counterexample, SearchProgress, watch_history};
use check::model::{Mutex, Queue, Register, Registers, Set};

/// Checks whether the history of a store's clients is linearizable
#[derive(clap::Args)]
#[command(override_usage = "faultline linearizable --model <MODEL> --format <FORMAT> <FILE|->")]
#[command(long_about = DESCRIPTION, after_help = NOTES)]
pub struct Args {
    /// A file with a history, or -
    #[arg(value_name = "FILE|-")]
    file: String,
    /// The data type: one of the models below
    #[arg(long, hide_possible_values = true, value_parser = flags::one_of(MODELS, |it| it.name))]
    model: &'static Model,
    /// The history's format: one of the formats below
    #[arg(long, hide_possible_values = true, value_parser = flags::one_of(FORMATS, |it| it.0))]
    format: &'static (&'static str, Read),
    /// The initial value of registers, if it is not the format's: a number, nil, or a text
    #[arg(long, value_name = "VALUE")]
    initial: Option<String>,
    /// Stops the search after N steps; the default takes up to a minute and a gigabyte. The verdict
    /// is then `unknown`, with the progress so far
    #[arg(long, value_name = "N", value_parser = steps, default_value = "5000000")]
    steps: u64,
    /// Prints one JSON object
    #[arg(long)]
    json: bool,
}

const DESCRIPTION: &str = r"
Prints `linearizable` and how many operations were checked, or the first operation that cannot
be placed in any order that the model explains, with what comes before it in the longest order
that can. For example

    printf '%s\n' '{:process 0 :type :invoke :f :write :value 1}' \
        '{:process 0 :type :ok :f :write :value 1}' \
        '{:process 1 :type :invoke :f :read :value nil}' \
        '{:process 1 :type :ok :f :read :value 0}' |
        faultline linearizable - --model register --format edn

finds that 0 is read after 1 was written.";

const NOTES: &str = r#"
Models:

    register        read, write
    cas-register    read, write, compare-and-set
    kv              many keys: read, write, compare-and-set, append; the key is in :key, or in
                    the value, as [key value]
    multi-register  transactions of reads and writes of many registers
    mutex           acquire, release
    queue           enqueue, dequeue: first in, first out; a dequeue of nil found the queue empty
    set             add, read

Formats:

    edn, json   Jepsen's maps; a failed operation did not happen; registers begin with nil, but a
                read of nil saw anything, and one of :absent saw that nothing was written; keys of
                jepsen.independent are checked one by one
    jepsen-log  lines of an early Jepsen's log; a failed compare-and-set saw another value, a read
                of nil saw none, registers begin with none
    kv-log      Porcupine's maps with a :key; keys start as an empty string

Events of the process :nemesis are skipped. Anything else that cannot be read is an error,
reported with its line. The exit status is 1 if the history is not linearizable, or if that is
unknown: no operation succeeded, or the search reached its limit.

JSON output:

    {"verdict","operations","judged"}
    if it is not linearizable, also "culprit":OPERATION,"after":OPERATION or null,
                                    "prefix":[OPERATION]
    if the search gave up, also "reached":{"steps","answers","explained"}
    if there are any, also "notes":[SENTENCE]
    OPERATION: {"process","key","operation","invoked","returned"}

"judged" leaves out failed operations, and reads without a response. "invoked" and "returned"
are numbers of events, from 0 on; "returned" is null if it never did. The process is null if it
has no number."#;

type Read = fn(&str) -> Result<History, String>;

const FORMATS: &[(&str, Read)] = &[
    ("edn", import::edn::read),
    ("json", import::edn::read),
    ("jepsen-log", import::jepsen_log::read),
    ("kv-log", import::kv_log::read),
];

/// A model with its name and its check.
struct Model {
    name: &'static str,
    supports: fn(&Call) -> bool,
    check: fn(&History, u64, OnProgress) -> CheckResult,
}

/// A callback for the progress of a search.
type OnProgress<'a> = &'a mut dyn FnMut(&SearchProgress);

const MODELS: &[Model] = &[
    Model {
        name: "register",
        supports: |call| matches!(call, Call::Read | Call::Write(_)),
        check: registers,
    },
    Model {
        name: "cas-register",
        supports: |call| matches!(call, Call::Read | Call::Write(_) | Call::CompareAndSet(..)),
        check: registers,
    },
    Model {
        name: "kv",
        supports: |call| {
            let register = matches!(call, Call::Read | Call::Write(_) | Call::CompareAndSet(..));
            register || matches!(call, Call::Append(_))
        },
        check: registers,
    },
    Model {
        name: "multi-register",
        supports: |call| matches!(call, Call::Transaction(_)),
        check: |it, steps, on_progress| {
            let model = Registers { initial: it.initial.clone() };
            watch_history(&model, &it.operations, steps, on_progress)
        },
    },
    Model {
        name: "mutex",
        supports: |call| matches!(call, Call::Acquire | Call::Release),
        check: |it, steps, watch| watch_history(&Mutex, &it.operations, steps, watch),
    },
    Model {
        name: "queue",
        supports: |call| matches!(call, Call::Enqueue(_) | Call::Dequeue),
        check: |it, steps, watch| watch_history(&Queue, &it.operations, steps, watch),
    },
    Model {
        name: "set",
        supports: |call| matches!(call, Call::Add(_) | Call::Read),
        check: |it, steps, watch| watch_history(&Set, &it.operations, steps, watch),
    },
];

fn registers(history: &History, steps: u64, on_progress: OnProgress) -> CheckResult {
    let model = Register { initial: history.initial.clone() };
    watch_history(&model, &history.operations, steps, on_progress)
}

fn steps(text: &str) -> Result<u64, String> {
    text.parse().map_err(|_| format!("“{text}” is not a number"))
}

pub fn linearizable(args: &Args, cx: &mut Context) -> Result<Exit, Failure> {
    let Args { ref file, model, format: (format, read), steps, .. } = *args;
    let text = source::read_history(file, cx)?;
    let task = cx.progress.spinner("checking");
    // Only in a history of many objects is a pair read as [key value].
    let keyed = model.name == "kv" && matches!(*format, "edn" | "json");
    let read = if keyed { import::edn::read_keyed } else { *read };
    let mut history = read(&text).map_err(|reason| format!("{file}: {reason}"))?;
    drop(text);
    if let Some(initial) = &args.initial {
        history.initial = value(initial);
    }
    check_operations(model, &history).map_err(|reason| format!("{file}: {reason}"))?;
    let mut on_progress = |reached: &SearchProgress| task.detail(|| describe_progress(reached));
    // Every model explains operations that failed or never returned, so they give no verdict.
    let has_response = history.operations.iter().any(|operation| {
        matches!(operation.outcome, history::Outcome::Done(_) | history::Outcome::Refused)
    });
    let verdict = has_response.then(|| (model.check)(&history, steps, &mut on_progress));
    let verdict = verdict.as_ref();
    let notes = notes(verdict, &history.operations);
    if args.json {
        json::line(cx.out, &Row::of(verdict, &history.operations, notes))?;
    } else {
        write!(cx.out, "{}", to_text(verdict, &history.operations))?;
        notes.iter().try_for_each(|note| writeln!(cx.out, "note: {note}"))?;
    }
    Ok(match verdict {
        Some(CheckResult::Linearizable) => Exit::Passed,
        Some(CheckResult::NotLinearizable(_)) => Exit::Failed,
        Some(CheckResult::GaveUp(_)) | None => Exit::Inconclusive,
    })
}

/// Fails if the history has an operation that the model does not support.
fn check_operations(model: &Model, history: &History) -> Result<(), String> {
    let unknown = history.operations.iter().zip(&history.lines);
    if let Some((unknown, line)) = unknown.into_iter().find(|(it, _)| !(model.supports)(&it.call)) {
        let model = model.name;
        let known: Vec<_> = MODELS.iter().filter(|it| (it.supports)(&unknown.call)).collect();
        let known: Vec<_> = known.iter().map(|it| it.name).collect();
        let (asked, known) = (&unknown.call, known.join(", "));
        return Err(format!(
            "line {line} invokes “{asked}”, which is not an operation of the model {model}, but of {known}"
        ));
    }
    Ok(())
}

/// Explanations that go with the verdict.
fn notes(verdict: Option<&CheckResult>, history: &[Operation]) -> Vec<String> {
    let note = match verdict {
        Some(CheckResult::NotLinearizable(found)) => match history[found.culprit].call {
            Call::Dequeue => explain_dequeue(found, history),
            Call::Read => explain_set_read(found, history),
            _ => None,
        },
        None if history.is_empty() => {
            Some("there is no operation of a client in the history".into())
        }
        None => Some(
            "no operation took effect or returned a value, so there was nothing to check".into(),
        ),
        Some(_) => None,
    };
    note.into_iter().collect()
}

/// Why a queue cannot have returned what it did.
fn explain_dequeue(found: &Counterexample, history: &[Operation]) -> Option<String> {
    let (mut enqueued, mut dequeued) = (Vec::new(), 0);
    for operation in found.prefix.iter().map(|index| &history[*index]) {
        match &operation.call {
            Call::Enqueue(value) => enqueued.push(value),
            _ => dequeued += usize::from(!operation.is_read_only()),
        }
    }
    let (gone, left) = enqueued.split_at_checked(dequeued)?;
    let culprit = &history[found.culprit];
    let same = history.iter().filter(|it| it.key == culprit.key && it.matters());
    if let history::Outcome::Done(value) = &culprit.outcome {
        let call = Call::Enqueue(value.clone());
        let enqueues = same.clone().filter(|it| it.call == call && it.invoked < culprit.returned);
        match enqueues.count() {
            0 => return Some(format!("nobody had enqueued {value}")),
            1 if gone.contains(&value) => return Some(format!("{value} was already dequeued")),
            _ => {}
        }
    }
    let head = left.first()?;
    let returned = history::Outcome::Done((*head).clone());
    let lost = !same.into_iter().any(|it| it.outcome == returned);
    let lost = if lost { ", and no dequeue ever returns it" } else { "" };
    Some(format!("in that order, {head} is still at the head of the queue{lost}"))
}

/// An element that the read of a set should have seen, or cannot have seen.
fn explain_set_read(found: &Counterexample, history: &[Operation]) -> Option<String> {
    let read = &history[found.culprit];
    let history::Outcome::Done(Value::List(seen)) = &read.outcome else { return None };
    let mut unexplained: BTreeSet<&Value> = seen.iter().collect();
    let (seen, mut of_a_set) = (unexplained.clone(), false);
    for add in history.iter().filter(|it| it.key == read.key) {
        let Call::Add(element) = &add.call else { continue };
        of_a_set = true;
        if add.matters() && add.returned < read.invoked && !seen.contains(element) {
            return Some(format!("the read is missing {element}, which was added before it began"));
        }
        if add.matters() && add.invoked < read.returned {
            unexplained.remove(element);
        }
    }
    let element = unexplained.first().filter(|_| of_a_set)?;
    Some(format!("the read contains {element}, which nobody had added"))
}

/// The number of operations that constrain the order: all but failed ones and unanswered reads.
fn count_checked(history: &[Operation]) -> usize {
    history.iter().filter(|it| it.matters()).count()
}

fn describe_progress(reached: &SearchProgress) -> String {
    let SearchProgress { steps, objects, decided, returned, ordered } = reached;
    let keys = match objects {
        1 => String::new(),
        _ => format!("{decided} of {objects} keys are linearizable; of the others, "),
    };
    format!("{steps} steps: {keys}{ordered} of {returned} responses are explained")
}

fn value(text: &str) -> Value {
    match (text, text.parse::<i64>()) {
        ("nil", _) => Value::Nil,
        (_, Ok(index)) => index.into(),
        (text, Err(_)) => text.into(),
    }
}

/// How many operations were checked, and how many were skipped.
fn describe_counts(history: &[Operation]) -> String {
    let judged = count_checked(history);
    let some = format!("{judged} {}", noun(judged, "operation"));
    match history.len() - judged {
        0 => format!("{some} checked"),
        others => format!("{some} checked; {others} skipped: failed, or read without a response"),
    }
}

/// The result as text.
fn to_text(verdict: Option<&CheckResult>, history: &[Operation]) -> String {
    let found = match verdict {
        None => return format!("unknown: {}\n", describe_counts(history)),
        Some(CheckResult::Linearizable) => {
            return format!("linearizable: {}\n", describe_counts(history));
        }
        Some(CheckResult::GaveUp(reached)) => {
            return format!(
                "unknown after {}\n{}\n",
                describe_progress(reached),
                describe_counts(history)
            );
        }
        Some(CheckResult::NotLinearizable(found)) => found,
    };
    let culprit = describe(&history[found.culprit]);
    let mut text = format!("not linearizable: first operation that cannot be placed: {culprit}\n");
    let same_object = |it: &&Operation| it.matters() && it.key == history[found.culprit].key;
    let (count, all) = (found.prefix.len(), history.iter().filter(same_object).count());
    text += &format!("the longest order that the model explains takes {count} of {all} operations");
    text += &match found.last_change(history) {
        Some(index) => {
            format!("; the last that changes anything is {}\n", describe(&history[index]))
        }
        None => " and changes nothing\n".into(),
    };
    text + &describe_counts(history) + "\n"
}

fn describe(operation: &Operation) -> String {
    let Operation { process, invoked, returned, .. } = operation;
    let key = match &operation.key {
        Value::Nil => String::new(),
        key => format!(" of key {key}"),
    };
    let end = match *returned {
        NEVER => "never returned".into(),
        at => format!("returned at event {at}"),
    };
    let by = if *process < UNNUMBERED { format!(" by process {process}") } else { String::new() };
    format!("{operation}{key}{by} (invoked at event {invoked}, {end})")
}

/// The result as JSON.
#[derive(Serialize)]
struct Row {
    verdict: &'static str,
    operations: usize,
    judged: usize,
    #[serde(skip_serializing_if = "Option::is_none")]
    reached: Option<ReachedRow>,
    #[serde(flatten)]
    found: Option<CounterexampleRow>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    notes: Vec<String>,
}

#[derive(Serialize)]
struct ReachedRow {
    steps: u64,
    answers: usize,
    explained: usize,
}

#[derive(Serialize)]
struct CounterexampleRow {
    culprit: OperationRow,
    after: Option<OperationRow>,
    prefix: Vec<OperationRow>,
}

#[derive(Serialize)]
struct OperationRow {
    process: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    key: Option<String>,
    operation: String,
    invoked: u32,
    returned: Option<u32>,
}

impl Row {
    fn of(verdict: Option<&CheckResult>, history: &[Operation], notes: Vec<String>) -> Row {
        let row = |index: usize| OperationRow::of(&history[index]);
        let found = |it: &Counterexample| CounterexampleRow {
            culprit: row(it.culprit),
            after: it.last_change(history).map(row),
            prefix: it.prefix.iter().copied().map(row).collect(),
        };
        let (verdict, reached, found) = match verdict {
            Some(CheckResult::Linearizable) => ("linearizable", None, None),
            Some(CheckResult::NotLinearizable(it)) => ("not linearizable", None, Some(found(it))),
            Some(&CheckResult::GaveUp(SearchProgress { steps, returned, ordered, .. })) => {
                ("unknown", Some(ReachedRow { steps, answers: returned, explained: ordered }), None)
            }
            None => ("unknown", None, None),
        };
        Row {
            verdict,
            operations: history.len(),
            judged: count_checked(history),
            reached,
            found,
            notes,
        }
    }
}

impl OperationRow {
    fn of(operation: &Operation) -> OperationRow {
        OperationRow {
            process: Some(operation.process).filter(|it| *it < UNNUMBERED),
            key: (operation.key != Value::Nil).then(|| operation.key.to_string()),
            operation: operation.to_string(),
            invoked: operation.invoked,
            returned: (operation.returned != NEVER).then_some(operation.returned),
        }
    }
}
