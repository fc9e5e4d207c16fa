//! Compares the promises about data with the checkers of client histories.
//!
//! A history is made of the messages between callers and stores or caches, and of the values in them. It uses neither
//! observations nor versions. Each write has its own value: the number of its request, plus one.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;

use check::history::{Call, NEVER, Operation, Outcome, Value};
use check::import::edn;
use check::linearizability::{self, CheckResult};
use check::model::Register;
use check::session::{self, Guarantee};
use check::unique_writes::UniqueWrites;
use check::workloads::isolation::ConsistencyModel;
use check::workloads::rw_register;
use kernel::ids::NodeId;
use pattern::Pattern;
use pattern::bugs::Mutation;
use run::assessment::PropertyResult::Violated;
use run::entry::configure;
use run::{Run, Sim};

use super::outcome::{scaled, scenario};
use crate::Design;
use crate::blocks::cache;
use crate::runtime::message::{self, Body, Message, Status};
use crate::runtime::slots::Handle;
use crate::runtime::statement::{Change, Verb};

/// An attempt of a call: when it reached a node, and when its response reached the caller, as positions.
struct Exchange {
    id: (NodeId, Handle, u16),
    request: u32,
    body: Body,
    arrived: u32,
    response: Option<(u32, message::Outcome)>,
}

/// The positions of a microsecond. Checkers need a different one for each event, and events take the even ones.
const MICROSECOND: u32 = 256;

thread_local! {
    static POSITION: Cell<u32> = const { Cell::new(0) };
    static EXCHANGES: RefCell<Vec<Exchange>> = const { RefCell::new(Vec::new()) };
}

static RECORDER: Mutation<Design> =
    Mutation::<Design>::Message(|design, node, disk, (from, message), cx| {
        let now = (cx.now().0 as u32 * MICROSECOND).max(POSITION.get() + 2);
        POSITION.set(now);
        EXCHANGES.with_borrow_mut(|all| match &message {
            Message::Request(it) => {
                let (id, request, body) =
                    ((from, it.call, it.attempt), it.origin.request, it.body.clone());
                // It may have been redirected.
                all.retain(|it| it.id != id);
                all.push(Exchange { id, request, body, arrived: now, response: None });
            }
            Message::Response { call, attempt, result } => {
                let exchange = all.iter_mut().rfind(|it| it.id == (cx.me(), *call, *attempt));
                exchange.into_iter().for_each(|it| it.response = Some((now, *result)));
            }
            _ => {}
        });
        design.on_message(node, disk, from, message, cx);
    });

/// Whether the first promise of a scenario is violated, and its exchanges.
fn record(lines: &str) -> (bool, Vec<Exchange>) {
    let scenario = scenario(lines);
    let design = configure::<Design>(&scenario.setup).expect("it is valid");
    let mut run = Run::start_mutated(design, &scenario.setup, &RECORDER).expect("it starts");
    POSITION.set(0);
    run.check_only();
    run.seek(scenario.until).expect("it ends");
    (run.assess()[1].result == Violated, EXCHANGES.take())
}

impl Exchange {
    /// The read or the write of a register that it is, with its request as the process.
    fn operation(&self) -> Option<Operation> {
        let value = |it: i64| if it == 0 { Value::Nil } else { Value::Number(it) };
        let reply = self.response.and_then(|(at, result)| Some((at, result.ok()?)));
        let (key, call) = match &self.body {
            Body::Statement(it) => match &it.verb {
                Verb::Read { .. } | Verb::Lock { .. } => (it.key, Call::Read),
                Verb::Write(write) => match write.change {
                    Change::Set(Some(written)) => (it.key, Call::Write(value(written))),
                    _ => return None,
                },
                _ => return None,
            },
            Body::Cache(it) if matches!(it.verb, cache::Verb::LookUp) => {
                (reply.filter(|it| it.1.status == Status::Done).map(|_| it.key)?, Call::Read)
            }
            _ => return None,
        };
        let (outcome, returned) = match reply {
            Some((at, it)) if call == Call::Read => (Outcome::Done(value(it.value)), at),
            Some((at, _)) => (Outcome::Done(Value::Nil), at),
            None if call == Call::Read => return None,
            None => (Outcome::Unknown, NEVER),
        };
        let (process, key) = (self.request.into(), Value::Number(key.into()));
        Some(Operation { process, key, call, outcome, invoked: self.arrived, returned })
    }
}

fn operations(exchanges: &[Exchange]) -> Vec<Operation> {
    exchanges.iter().filter_map(Exchange::operation).collect()
}

/// Runs a design under many seeds. The promise has to be violated exactly when the checker finds an anomaly: in no
/// seed if the design is safe, and otherwise in some and not in all, so that the two could have differed.
#[track_caller]
fn compare(design: &str, is_safe: bool, has_anomaly: impl Fn(&[Exchange]) -> bool) {
    let (seeds, mut violations) = (scaled(30), 0);
    for seed in 1..=seeds {
        let (is_violated, exchanges) = record(&format!("seed {seed}\n{design}"));
        assert_eq!(is_violated, has_anomaly(&exchanges), "seed {seed}\n{design}");
        violations += u64::from(is_violated);
    }
    let expected = if is_safe { 0..1 } else { 1..seeds };
    assert!(expected.contains(&violations), "{violations} of {seeds} seeds\n{design}");
}

/// Whether the requests, as transactions, break a consistency model. One has committed if its last statement has
/// succeeded, and that is a commit or a write outside a transaction.
fn breaks(model: &str, exchanges: &[Exchange]) -> bool {
    let mut requests: BTreeMap<u32, Vec<&Exchange>> = BTreeMap::new();
    exchanges.iter().for_each(|it| requests.entry(it.request).or_default().push(it));
    let mut history = String::new();
    for (request, exchanges) in requests {
        let access = |it: Operation| match (it.call, it.outcome) {
            (Call::Write(value), _) => format!("[:w {} {value}]", it.key),
            (_, Outcome::Done(value)) => format!("[:r {} {value}]", it.key),
            _ => String::new(),
        };
        let accesses: String =
            exchanges.iter().filter_map(|it| it.operation()).map(access).collect();
        let last = exchanges.last().expect("it has one");
        let is_final = matches!(&last.body, Body::Statement(it)
            if matches!(it.verb, Verb::Commit(_)) || it.transaction.is_none());
        let has_committed = is_final && last.response.expect("all have ended").1.is_ok();
        for kind in ["invoke", if has_committed { "ok" } else { "fail" }] {
            history +=
                &format!("{{:process {request}, :type :{kind}, :f :txn, :value [{accesses}]}}\n");
        }
    }
    let model = ConsistencyModel::ALL.iter().find(|it| it.name() == model).expect("it exists");
    let recorded = edn::recorded(&history).expect("it is a history");
    let analysis = rw_register::analyze(&recorded, &[*model]).expect("it can be checked");
    assert!(analysis.unproven.is_empty());
    !analysis.violated.is_empty()
}

/// Requests with these steps for a second, on three rows.
fn transactions(rate: u64, steps: &str, store: &str) -> String {
    format!(
        "load users open {rate}/s keys=3\n  do:\n    {steps}\nstore rows {store}\npromise no lost update in rows\n\
         network latency=0.2..3ms\nat 1s input users rate 0.001/s\nuntil 3s"
    )
}

/// If each request reads one row and writes it, a lost update is all that snapshot isolation forbids.
#[test]
fn lost_updates_are_those_of_the_transaction_checker() {
    let update = "read rows; write rows request + 1";
    let check = |steps: &str, store: &str, is_safe| {
        compare(&transactions(15, steps, store), is_safe, |it| breaks("snapshot-isolation", it));
    };
    for store in ["", "replicas=3 lag=20ms", "replicas=3 mode=sync", "replicas=3 mode=majority"] {
        check(update, store, false);
        check(&format!("transaction: {update}"), store, false);
        check(&format!("{update} if unchanged"), store, true);
        check(&format!("transaction snapshot: {update}"), store, true);
        check(&format!("transaction serializable: {update}"), store, true);
        check(&update.replace("read", "lock"), store, true);
    }
    check(update, "replicas=3 mode=quorum", false);
    check(update, "replicas=3 lag=20ms reads=any", false);
    check(&format!("{update} if unchanged"), "replicas=3 lag=20ms reads=any", true);
}

/// Each request reads two rows and writes one. A level keeps its own model, and not the next one.
#[test]
fn isolation_levels_are_those_of_the_transaction_checker() {
    let steps = "transaction: read rows[other]; read rows; wait 5ms; write rows request + 1";
    let models = ["read-committed", "snapshot-isolation", "serializable"];
    for (level, broken) in [
        ("read-committed", [false, true, true]),
        ("snapshot", [false, false, true]),
        ("serializable", [false, false, false]),
        ("serializable serializable=ssi", [false, false, false]),
        ("snapshot write-conflict=overwrite", [false, true, true]),
    ] {
        let design = transactions(60, steps, &format!("isolation={level}"));
        let runs = (1..=scaled(10)).map(|seed| record(&format!("seed {seed}\n{design}")).1);
        let runs: Vec<_> = runs.collect();
        assert_eq!(models.map(|model| runs.iter().any(|it| breaks(model, it))), broken, "{level}");
    }
}

/// Transactions of different lengths, some of which only read.
#[test]
fn serializable_snapshots_have_no_anomaly() {
    let steps =
        "transaction: read rows[other]; wait 0..40ms; read rows; write rows request + 1 if 60%";
    let design = transactions(100, steps, "isolation=serializable serializable=ssi");
    compare(&design, true, |exchanges| breaks("serializable", exchanges));
}

/// Only the links between replicas take time, so that a write is acknowledged when its caller knows.
const LINKS: &str = "at 0s link rows0-rows1 latency=1..20ms\nat 0s link rows0-rows2 latency=1..20ms\n\
                     at 0s link rows1-rows2 latency=1..20ms";

fn is_linearizable(history: &[Operation]) -> bool {
    match linearizability::check_history(&Register::default(), history, 1_000_000) {
        CheckResult::Linearizable => true,
        CheckResult::NotLinearizable(_) => false,
        CheckResult::GaveUp(_) => panic!("the history is too hard"),
    }
}

/// Whether a read is not linearizable with the writes, even if it had begun 0.1 ms earlier. The promise is about each
/// read by itself: it allows two reads during one write to see the new value and then the old one.
fn has_stale_read(exchanges: &[Exchange]) -> bool {
    let (reads, writes): (Vec<_>, Vec<_>) =
        operations(exchanges).into_iter().partition(|it| it.call == Call::Read);
    reads.into_iter().any(|read| {
        let mut history = writes.clone();
        // The checker would let a write without a response take effect after later ones. Its effect on this read
        // came before the next write.
        for nth in 1..history.len() {
            let (next, write) = (history[nth].invoked, &mut history[nth - 1]);
            let is_seen = matches!((&write.call, &read.outcome), (Call::Write(a), Outcome::Done(b)) if a == b);
            if is_seen && write.outcome == Outcome::Unknown {
                (write.outcome, write.returned) = (Outcome::Done(Value::Nil), next - 1);
            }
        }
        history.push(Operation {
            invoked: read.invoked.saturating_sub(100 * MICROSECOND + 1),
            ..read
        });
        history.sort_by_key(|it| it.invoked);
        !is_linearizable(&history)
    })
}

/// One user writes a row, so that the order of the writes is known, and others read it.
fn register(rate: u64, write: &str, read: &str, store: &str, actions: &str) -> String {
    format!(
        "load writer closed 1 think=50..250ms keys=1\n  do write rows request + 1 {write}\n\
         load readers open {rate}/s keys=1\n  do read rows {read}\nstore rows replicas=3 read=0ms {store}\n\
         cache hot ttl=30ms latency=0ms\npromise reads from rows are at most 0.1ms stale\n{LINKS}\n{actions}\nuntil 3s"
    )
}

#[test]
fn stale_reads_are_those_of_the_linearizability_checker() {
    for (rate, write, read, store, is_safe) in [
        (20, "", "", "mode=async", true),
        (3, "", "from replica", "mode=async lag=20ms", false),
        (20, "", "from replica", "mode=sync", true),
        (20, "", "", "mode=majority", true),
        (20, "", "from replica", "mode=majority", false),
        (50, "", "", "mode=quorum", true),
        (10, "", "via hot", "", false),
        (20, "through hot", "via hot", "", true),
    ] {
        compare(&register(rate, write, read, store, ""), is_safe, has_stale_read);
    }
}

/// A deposed primary still serves the readers that can reach only it.
#[test]
fn stale_reads_after_a_failover_are_those_of_the_linearizability_checker() {
    let timeouts = "edge writer -> rows timeout=100ms\nedge readers -> rows timeout=100ms";
    let crash = format!("{timeouts}\nat 1150ms crash rows0\nat 2s restart rows0");
    let partition = format!("{timeouts}\nat 1s partition readers rows0 | writer rows1 rows2");
    for (rate, mode, actions, is_safe) in [
        (20, "async", &crash, false),
        (20, "sync", &crash, true),
        (20, "quorum", &crash, true),
        (1, "majority", &partition, false),
        (20, "quorum", &partition, true),
    ] {
        let store = format!("mode={mode} {}", if mode == "quorum" { "" } else { "failover=300ms" });
        compare(&register(rate, "", "", &store, actions), is_safe, has_stale_read);
    }
}

/// Without faults, a primary is linearizable also with concurrent writers.
#[test]
fn a_primary_is_linearizable() {
    for mode in ["async", "sync", "majority"] {
        let design = format!(
            "load users open 60/s keys=2\n  do read rows; write rows request + 1; read rows[other]\n\
             store rows replicas=3 mode={mode}\npromise reads from rows are at most 0.1ms stale\n\
             network latency=0.2..3ms\nuntil 1s"
        );
        compare(&design, true, |it| !is_linearizable(&operations(it)));
    }
}

/// A session is a request. All writes take equally long, so their versions are in the order of their arrival.
#[test]
fn own_writes_are_those_of_the_session_checker() {
    let misses_own_write = |exchanges: &[Exchange]| {
        let operations = operations(exchanges);
        let history = UniqueWrites::of(&operations).expect("each value is written once");
        session::check_history(Guarantee::ReadYourWrites, &history, |a, b| a < b).is_err()
    };
    for (read, store, is_safe) in [
        ("read rows", "mode=async", true),
        ("wait 25..60ms; read rows from replica", "mode=async lag=20ms", false),
        ("read rows from replica", "mode=sync", true),
        ("wait 5..30ms; read rows from replica", "mode=majority", false),
        ("read rows", "mode=quorum", true),
        ("read rows via hot", "", false),
    ] {
        let design = format!(
            "load users open 10/s keys=3\n  do write rows request + 1; {read}\nstore rows replicas=3 {store}\n\
             cache hot ttl=20ms\npromise own writes are read from rows\n{LINKS}\nat 2s input users rate 0.001/s\n\
             until 3s"
        );
        compare(&design, is_safe, misses_own_write);
    }
}
