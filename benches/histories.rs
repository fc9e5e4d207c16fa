//! The speed of the checks of histories, and how it depends on their length. It only prints
//! numbers.
//!
//! `cargo bench --bench histories`
#![allow(clippy::disallowed_types, reason = "what is measured here is real time")]

#[path = "../tests/reference/checkers/database.rs"]
mod database;
mod stopwatch;

use std::fs;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use check::history::{Call, NEVER, Operation, Outcome, Value};
use check::import::{edn, jepsen_log, kv_log};
use check::linearizability::{CheckResult, check_history};
use check::model::{Mutex, Queue, Register, Registers, Set};
use check::online::OnlineChecker;
use check::workloads::isolation::ConsistencyModel;
use check::workloads::{list_append, rw_register};
use database::{Database, Dice};
use kernel::history as simulated;
use kernel::history::{HistoryChecker, Key};
use kernel::ids::{NodeId, OpId, RecordId, Seed};
use kernel::rng::{Purpose, Rng};
use stopwatch::{Stopwatch, median, peak_kibibytes, ratio};

fn main() {
    if let Ok(model) = std::env::var(MODEL) {
        return check_input(&model);
    }
    corpora();
    growth();
    println!("one history of ten clients, ns an operation\n");
    println!("{:>44} {:>9} {:>9} {:>9}", "operations", 1_000, 10_000, 100_000);
    for (name, keys, texts, wrong) in [
        ("registers, 100 keys", 100, false, false),
        ("registers, 100 keys, a stale read at the end", 100, false, true),
        ("texts appended to, 100 keys", 100, true, false),
        ("one register", 1, false, false),
        ("one register, a stale read at the end", 1, false, true),
    ] {
        print!("{name:>44}");
        // Each step looks at all writes of its key whose outcome is unknown. With hundreds of them, it takes
        // many minutes to use up the steps.
        for count in [1_000, 10_000, 100_000].into_iter().filter(|it| it / keys <= 10_000) {
            let count = count as usize;
            let history = workload(10, keys, texts, count, wrong);
            print!(" {:>9}", per_operation(&history, count, wrong));
            io::stdout().flush().expect("somebody reads");
        }
        println!();
    }
    print!("{:>44}", "registers, 100 keys, judged while made");
    let online = [1_000, 10_000, 100_000].map(|count| {
        let each = online(&workload(10, 100, false, count, false));
        print!(" {each:>9.0}");
        each
    });
    let whole = [1_000, 100_000].map(|count| {
        let history = workload(10, 100, false, count, false);
        judged_in(&history, count).expect("the steps are enough").0
    });
    println!("\n");
    ratio("histories/operation-of-100-thousand-to-1-thousand", whole[1] / whole[0]);
    ratio("histories/operation-judged-while-made-to-at-the-end", online[2] / whole[1]);
    println!(
        "\na stale read at the end of 1,000 operations on one register, ns an operation by clients\n"
    );
    for clients in [4, 8, 12, 16] {
        let history = workload(clients, 1, false, 1_000, true);
        println!("{clients:>44} {:>9}", per_operation(&history, 1_000, true));
    }
}

/// The variable that makes this program check its standard input by a model.
const MODEL: &str = "FAULTLINE_BENCH_MODEL";

/// What ten times the history costs, from the text to the verdict.
fn growth() {
    println!("{:>20} {:>21} {:>21}", "operations", "10,000", "100,000");
    for model in ["queue", "queue-with-repeats", "set", "list-append", "rw-register"] {
        // The machine's speed drifts, so the two are measured in turns, and the median pair counts.
        let texts = [10_000, 100_000].map(|count| text(model, count));
        let pairs = [(); 11].map(|()| texts.each_ref().map(|text| in_a_process(model, text)));
        let [short, long] = median(pairs, |[short, long]| long.0 / short.0);
        let cell = |(milliseconds, kibibytes): (f64, f64)| {
            format!("{milliseconds:>7.0} ms {:>6.1} MiB", kibibytes / 1024.0)
        };
        println!("{model:>20} {} {}", cell(short), cell(long));
        ratio(&format!("histories/time-of-ten-times/{model}"), long.0 / short.0);
        // Not every system reports memory.
        if short.1 > 0.0 {
            ratio(&format!("histories/memory-of-ten-times/{model}"), long.1 / short.1);
        }
    }
    println!();
}

/// A correct history. A queue is filled and then emptied, by ten clients at once unless values are
/// repeated. A set is read ten times.
fn text(model: &str, count: usize) -> String {
    if matches!(model, "list-append" | "rw-register") {
        let (lists, validates_writes, validates_reads) = (model == "list-append", true, true);
        let (clients, keys, lag, lost) = (10, 50, 0, 100);
        let database =
            Database { lists, clients, keys, lag, validates_writes, validates_reads, lost };
        return database.edn(&database.run(count, &mut Dice::new(7)));
    }
    let (clients, values) = if model == "queue-with-repeats" { (1, 3) } else { (10, count) };
    let is_read = |id: &usize| id.is_multiple_of(count / 10);
    let event = |id: usize, kind: &str| {
        let (f, value) = match model {
            "set" if is_read(&id) => {
                ("read", format!("{:?}", (0..id).filter(|it| !is_read(it)).collect::<Vec<_>>()))
            }
            "set" => ("add", id.to_string()),
            _ if id < count / 2 => ("enqueue", (id % values).to_string()),
            _ => ("dequeue", ((id - count / 2) % values).to_string()),
        };
        let value =
            if kind == "invoke" && matches!(f, "read" | "dequeue") { "nil" } else { &value };
        format!("{{:process {} :type :{kind} :f :{f} :value {value}}}\n", id % clients)
    };
    let mut text = String::new();
    for first in (0..count).step_by(clients) {
        text.extend((first..first + clients).map(|id| event(id, "invoke")));
        text.extend((first..first + clients).rev().map(|id| event(id, "ok")));
    }
    text
}

/// The milliseconds and the peak kibibytes of a check. Each has a process of its own, because freed
/// memory stays with a process.
fn in_a_process(model: &str, text: &str) -> (f64, f64) {
    let mut command = Command::new(std::env::current_exe().expect("this program has a file"));
    command.env(MODEL, model).stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut child = command.spawn().expect("it starts");
    child.stdin.take().expect("a pipe").write_all(text.as_bytes()).expect("it reads");
    let output = child.wait_with_output().expect("it ends").stdout;
    let output = String::from_utf8_lossy(&output);
    let mut numbers = output.split_whitespace().map(|it| it.parse().expect("a number"));
    numbers.next().zip(numbers.next()).expect("the check succeeded")
}

fn check_input(model: &str) {
    let before = peak_kibibytes();
    let text = io::read_to_string(io::stdin()).expect("a history is text");
    let start = Stopwatch::start();
    if matches!(model, "list-append" | "rw-register") {
        let analyze =
            if model == "list-append" { list_append::analyze } else { rw_register::analyze };
        let analysis =
            edn::recorded(&text).and_then(|it| analyze(&it, &[ConsistencyModel::default()]));
        assert!(analysis.is_ok_and(|it| it.violated.is_empty() && it.unproven.is_empty()));
    } else {
        let operations = edn::read(&text).expect("a history").operations;
        let verdict = match model {
            "set" => check_history(&Set, &operations, STEPS),
            _ => check_history(&Queue, &operations, STEPS),
        };
        assert_eq!(verdict, CheckResult::Linearizable);
    }
    println!("{} {}", start.milliseconds(), peak_kibibytes() - before);
}

/// Histories of other systems, if `FAULTLINE_CORPORA` names their folder.
fn corpora() {
    let Some(folder) = std::env::var_os("FAULTLINE_CORPORA").map(PathBuf::from) else {
        return println!("corpora: skipped, because FAULTLINE_CORPORA is not set\n");
    };
    let mut files = Vec::new();
    for part in ["porcupine", "knossos"] {
        collect(&folder.join(part), &mut files);
    }
    assert!(!files.is_empty(), "{} has no histories", folder.display());
    let mut slowest = (Duration::ZERO, String::new());
    let mut operations = 0;
    let start = Instant::now();
    for file in &files {
        let began = Instant::now();
        operations += judged(file);
        let took = began.elapsed();
        if took > slowest.0 {
            slowest = (took, file.file_name().unwrap_or_default().to_string_lossy().into_owned());
        }
    }
    let (all, count, (longest, name)) = (start.elapsed(), files.len(), slowest);
    println!("corpora: {count} histories of {operations} operations read and judged in {all:.1?}");
    println!("         the longest of them, {name}, in {longest:.1?}\n");
}

fn collect(folder: &Path, files: &mut Vec<PathBuf>) {
    let Ok(entries) = fs::read_dir(folder) else { return };
    for path in entries.filter_map(|entry| entry.ok()).map(|entry| entry.path()) {
        if path.is_dir() { collect(&path, files) } else { files.push(path) }
    }
}

/// Reads and checks a file, and returns the number of operations.
fn judged(file: &Path) -> usize {
    let path = file.to_string_lossy();
    let text = fs::read_to_string(file).expect("a history is text");
    let read = match path.rsplit('.').next() {
        // Knossos's own tests start these registers with 0.
        Some("edn") => edn::read(&text).map(|mut history| {
            history.initial = 0u32.into();
            history
        }),
        Some("log") => jepsen_log::read(&text),
        _ => kv_log::read(&text),
    };
    let Ok(history) = read else { return 0 };
    let (operations, initial) = (&history.operations, history.initial);
    if path.contains("mutex") {
        check_history(&Mutex, operations, u64::MAX);
    } else if path.contains("multi-register") {
        check_history(&Registers { initial }, operations, u64::MAX);
    } else {
        check_history(&Register { initial }, operations, u64::MAX);
    }
    operations.len()
}

/// The history of a correct store, in which one answer in a hundred is lost. Optionally, it ends
/// with a read of an old value.
fn workload(clients: u64, keys: u64, texts: bool, count: usize, wrong: bool) -> Vec<Operation> {
    let mut rng = Rng::stream(Seed(7), Purpose::Faults);
    let mut store = vec![Value::Nil; keys as usize];
    let mut open: Vec<Option<(usize, bool)>> = vec![None; clients as usize];
    let mut history: Vec<Operation> = Vec::new();
    let mut at = 0;
    while history.len() < count {
        at += 1;
        let client = rng.below(clients) as usize;
        match open[client] {
            None => {
                let value = history.len() as u32;
                let call = match (rng.below(2), texts) {
                    (0, _) => Call::Read,
                    (_, false) => Call::Write(value.into()),
                    (_, true) => Call::Append(format!("{value} ").as_str().into()),
                };
                let key = Value::from(rng.below(keys) as u32);
                open[client] = Some((history.len(), false));
                history.push(operation(client as u64, key, call, at));
            }
            Some((number, false)) => {
                let operation = &mut history[number];
                let Value::Number(key) = operation.key else { continue };
                operation.outcome = apply(&mut store[key as usize], &operation.call);
                open[client] = (rng.below(100) > 0).then_some((number, true));
            }
            Some((number, true)) => {
                history[number].returned = at;
                open[client] = None;
            }
        }
    }
    for operation in history.iter_mut().filter(|it| it.returned == NEVER) {
        operation.outcome = Outcome::Unknown;
    }
    if wrong {
        let key = history[0].key.clone();
        let stale = operation(clients, key, Call::Read, at + 1);
        history.push(Operation { outcome: Outcome::Done(Value::Nil), returned: at + 2, ..stale });
    }
    history
}

fn operation(process: u64, key: Value, call: Call, at: u32) -> Operation {
    Operation { process, key, call, outcome: Outcome::Unknown, invoked: at, returned: NEVER }
}

fn apply(object: &mut Value, call: &Call) -> Outcome {
    match (call, &*object) {
        (Call::Write(value), _) | (Call::Append(value), Value::Nil) => *object = value.clone(),
        (Call::Append(Value::Text(more)), Value::Text(text)) => {
            *object = [&**text, more].concat().as_str().into();
        }
        _ => return Outcome::Done(object.clone()),
    }
    Outcome::Done(Value::Nil)
}

/// The limit for searches with too many possible orders.
const STEPS: u64 = 2_000_000;

/// The printed result for a history that is known to be correct or wrong.
fn per_operation(history: &[Operation], count: usize, wrong: bool) -> String {
    match judged_in(history, count) {
        None => "gave up".into(),
        Some((_, verdict)) if (verdict != CheckResult::Linearizable) != wrong => {
            panic!("{verdict:?}")
        }
        Some((each, _)) => format!("{each:.0}"),
    }
}

/// Nanoseconds per operation, the best of three attempts, and the result; `None` if the limit of
/// steps was reached.
fn judged_in(history: &[Operation], count: usize) -> Option<(f64, CheckResult)> {
    let timed = (0..3).map_while(|_| {
        let start = Stopwatch::start();
        let verdict = check_history(&Register::default(), history, STEPS);
        let each = start.seconds() * 1e9 / count as f64;
        (!matches!(verdict, CheckResult::GaveUp(_))).then_some((each, verdict))
    });
    timed.min_by(|a, b| a.0.total_cmp(&b.0))
}

/// Nanoseconds per operation for a check that gets each invocation and answer in turn.
fn online(history: &[Operation]) -> f64 {
    let mut events = Vec::new();
    for (number, it) in (0..).zip(history) {
        let (Value::Number(key), client) = (&it.key, NodeId(it.process as u16)) else { continue };
        let key = Key(*key as u8);
        let call = match &it.call {
            Call::Write(Value::Number(value)) => simulated::Call::Write(key, *value as u32),
            _ => simulated::Call::Read(key),
        };
        let asked =
            simulated::Operation { client, call, invoked: RecordId(it.invoked), answer: None };
        events.push((it.invoked, OpId(number), asked.clone()));
        if let Outcome::Done(seen) = &it.outcome {
            let seen = if let Value::Number(seen) = seen { Some(*seen as u32) } else { None };
            let answer = Some((RecordId(it.returned), simulated::Outcome::Done(seen)));
            events.push((it.returned, OpId(number), simulated::Operation { answer, ..asked }));
        }
    }
    events.sort_by_key(|(at, ..)| *at);
    let mut judge = OnlineChecker::new(Register::default());
    let start = Stopwatch::start();
    for (_, id, operation) in &events {
        match operation.answer {
            None => judge.invoke(*id, operation),
            Some(_) => judge.complete(*id, operation).expect("the store is right"),
        }
    }
    assert!(!judge.gave_up());
    start.seconds() * 1e9 / history.len() as f64
}
