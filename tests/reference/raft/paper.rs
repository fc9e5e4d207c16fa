//! Raft compared with the examples in its paper: which servers get votes, the result of one round
//! of an election, when entries are committed, how a follower handles entries, and Figure 7.
//!
//! A few cases are in this file, and all of etcd's are in the corpora.
//! They use the real protocol: servers boot from disks with the logs of the case.

use std::collections::BTreeSet;

use consensus::raft::log::{Entry, Index, Log, Term};
use consensus::raft::machine::{Command, Op, Session};
use consensus::raft::message::Kind;
use consensus::raft::server::{Role, Server};
use consensus::raft::{Disk, Node, Raft};
use kernel::action::{Action, Link, LinkSettings, Timed};
use kernel::dist::Latency;
use kernel::history::Key;
use kernel::ids::NodeId;
use kernel::record::EventKind;
use kernel::time::{Duration, Time};
use run::Run;
use run::Sim;
use run::entry::Setup;
use run::frame::PropertyStatus;
use serde_json::Value;

use crate::corpora::{self, number};

const EXCERPT: &str = r#"{
  "voter": [["header"], [[1], 1, 2, false], [[1, 1], 1, 1, true], [[2], 1, 2, true]],
  "election_one_round": [["header"],
    [3, {"2": true}, "leader"], [5, {"2": true}, "candidate"], [5, {"2": true, "3": true}, "leader"]],
  "ack_commit": [["header"], [3, [2], true], [5, [2], false], [5, [2, 3], true]],
  "append_entries": {"follower_log": [1, 2], "cases": [["header"],
    [2, 2, [3], [1, 2, 3]], [1, 1, [3, 4], [1, 3, 4]], [0, 0, [1], [1, 2]],
    [0, 0, [3], [3]]]},
  "append_check": {"follower_log": [1, 2], "cases": [["header"],
    [1, 1, 1, false, 0, 0], [3, 3, 3, true, 2, 2]]}
}"#;

fn check_all(vectors: &Value) {
    check_votes(vectors);
    check_election_round(vectors);
    check_commitment(vectors);
    check_append_entries(vectors);
}

#[test]
fn raft_passes_an_excerpt_of_etcd_s_cases() {
    check_all(&serde_json::from_str(EXCERPT).expect("the excerpt is JSON"));
}

#[test]
#[ignore = "needs the corpora"]
fn raft_passes_all_of_etcd_s_cases() {
    check_all(&corpora::json("vectors/raft_paper_vectors.json"));
}

/// The cases under a key, without their header.
fn cases(value: &Value) -> Vec<Vec<Value>> {
    let rows = value.as_array().expect("a table").iter().skip(1);
    rows.map(|row| row.as_array().expect("a row").clone()).collect()
}

fn terms(value: &Value) -> Vec<Term> {
    value.as_array().expect("terms").iter().map(number).collect()
}

/// An entry that is different from all others with this index and term.
fn entry(term: Term, index: Index) -> Entry {
    let number = (term * 100 + index) as u32;
    let session = Session { client: NodeId(0), number };
    Entry { term, command: Command { session, serial: 1, op: Op::Put(Key(b'a'), number) } }
}

fn log(terms: &[Term]) -> Log {
    let mut log = Log::default();
    for term in terms {
        log.push(entry(*term, log.last_index() + 1));
    }
    log
}

fn terms_of(log: &Log) -> Vec<Term> {
    log.entries().map(|entry| entry.term).collect()
}

/// A cluster of servers with these logs, all in the same term. No server times out by itself, and
/// every message takes 10 ms.
fn cluster(term: Term, logs: &[Vec<Term>], actions: Vec<(u64, Action)>) -> Run {
    let disks = logs.iter().map(|terms| Disk { term, log: log(terms), ..Disk::default() });
    let raft = Raft {
        nodes: logs.len() as u16,
        clients: 0,
        election_timeout: (Duration::secs(50), Duration::secs(60)),
        ..Raft::default()
    };
    let network =
        LinkSettings { latency: Latency::Fixed(Duration::millis(10)), ..LinkSettings::default() };
    let timed = |(ms, action)| Timed { at: Time::ZERO + Duration::millis(ms), action };
    let actions = actions.into_iter().map(timed).collect();
    let setup = Setup { network, actions, ..Setup::default() };
    Run::start_with(raft, &setup, disks.collect()).expect("the actions are valid")
}

fn at(mut run: Run, ms: u64) -> Run {
    run.seek(Time::ZERO + Duration::millis(ms)).expect("the run does not run away");
    run
}

fn server(run: &Run, number: u16) -> Server {
    match run.cluster::<Raft>().expect("Raft").node(NodeId(number)) {
        Some(Node::Server(server)) => server.clone(),
        other => panic!("n{number} is no running server: {other:?}"),
    }
}

fn leads(run: &Run, number: u16) -> bool {
    matches!(server(run, number).role, Role::Leader(_))
}

fn timeout(number: u16) -> Action {
    Action::Input(NodeId(number), "timeout".into())
}

fn put(number: u16) -> Action {
    Action::Input(NodeId(number), "put x=1".into())
}

/// 5.4.1: a candidate in a cluster of three asks one voter; the third server is down.
fn check_votes(vectors: &Value) {
    for case in cases(&vectors["voter"]) {
        let (last_term, last_index) = (number(&case[1]), number(&case[2]));
        let candidate = vec![last_term; last_index as usize];
        let logs = [candidate, terms(&case[0]), vec![]];
        let down = Action::Crash(vec![NodeId(2)]);
        let run = at(cluster(2, &logs, vec![(0, down), (1, timeout(0))]), 30);
        let refused = case[3].as_bool().expect("a verdict");
        assert_eq!(leads(&run, 0), !refused, "{case:?}");
    }
}

/// 5.2: one round of an election, with voters that grant, refuse, or do not answer. A refused
/// candidate stays candidate, as in the paper; etcd's steps down.
fn check_election_round(vectors: &Value) {
    for case in cases(&vectors["election_one_round"]) {
        let size = number(&case[0]) as u16;
        let votes = case[1].as_object().expect("votes by server, from 1");
        let vote = |n: u16| votes.get(&(n + 1).to_string()).and_then(Value::as_bool);
        if size == 1 {
            // The smallest cluster has three servers.
            continue;
        }
        let logs: Vec<Vec<Term>> =
            (0..size).map(|n| if vote(n) == Some(false) { vec![2] } else { vec![] }).collect();
        let silent = (1..size).filter(|n| vote(*n).is_none()).map(NodeId).collect();
        let actions = vec![(0, Action::Crash(silent)), (1, timeout(0))];
        let run = at(cluster(2, &logs, actions), 30);
        assert_eq!(leads(&run, 0), case[2] == "leader", "{case:?}");
    }
}

/// 5.3: an entry is committed when a majority has stored it.
fn check_commitment(vectors: &Value) {
    for case in cases(&vectors["ack_commit"]) {
        let size = number(&case[0]) as u16;
        let acceptors: BTreeSet<u64> = terms(&case[1]).into_iter().collect();
        if size == 1 {
            continue;
        }
        let cut = (1..size).filter(|n| !acceptors.contains(&(u64::from(*n) + 1)));
        let link = |n| Link { from: NodeId(0), to: NodeId(n), both: true };
        let cut = Action::Cut(cut.map(link).collect());
        let logs = vec![vec![]; usize::from(size)];
        let run = at(cluster(0, &logs, vec![(1, timeout(0)), (40, cut), (41, put(0))]), 100);
        let committed = case[2].as_bool().expect("a verdict");
        assert_eq!(server(&run, 0).commit, u64::from(committed), "{case:?}");
    }
}

/// 5.4.2: entries of earlier terms are not committed by counting, but with the first entry of
/// the leader's own term.
#[test]
fn only_entries_of_the_current_term_are_committed_by_counting() {
    let logs = [vec![1, 2], vec![], vec![]];
    let run = cluster(2, &logs, vec![(1, timeout(0)), (100, put(0))]);
    let run = at(run, 90);
    let Role::Leader(leader) = server(&run, 0).role else { panic!("n0 leads") };
    assert_eq!(leader.progress.iter().map(|it| it.matched).collect::<Vec<_>>(), [2, 2, 2]);
    assert_eq!(server(&run, 0).commit, 0);
    let run = at(run, 130);
    assert_eq!(server(&run, 0).commit, 3);
}

/// 5.3: how a follower with a given log handles entries and the consistency check.
fn check_append_entries(vectors: &Value) {
    let table = &vectors["append_entries"];
    for case in cases(&table["cases"]) {
        let mut follower = log(&terms(&table["follower_log"]));
        let prev = number(&case[0]);
        assert!(follower.holds(prev, number(&case[1])), "{case:?}");
        let new: Vec<Entry> =
            terms(&case[2]).into_iter().zip(prev + 1..).map(|(t, i)| entry(t, i)).collect();
        follower.merge(prev, &new);
        assert_eq!(terms_of(&follower), terms(&case[3]), "{case:?}");
    }
    let table = &vectors["append_check"];
    for case in cases(&table["cases"]) {
        let follower = log(&terms(&table["follower_log"]));
        let refused = case[3].as_bool().expect("a verdict");
        let holds = follower.holds(number(&case[1]), number(&case[0]));
        assert_eq!(holds, !refused, "{case:?}");
    }
}

/// Figure 7: a new leader has followers with every kind of log, and one new entry makes all of them
/// equal. Because the answer has the conflicting term and its first index, no follower refuses more
/// than twice, although the logs of (f) and the leader differ in seven places.
#[test]
fn the_logs_of_figure_7_are_repaired() {
    let leader = vec![1, 1, 1, 4, 4, 5, 5, 6, 6, 6];
    let logs = [
        leader.clone(),
        vec![1, 1, 1, 4, 4, 5, 5, 6, 6],
        vec![1, 1, 1, 4],
        vec![1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6],
        vec![1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7],
        vec![1, 1, 1, 4, 4, 4, 4],
        vec![1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
    ];
    let run = at(cluster(7, &logs, vec![(1, timeout(0)), (100, put(0))]), 300);
    assert!(leads(&run, 0), "(a), (b), (e) and (f) vote for it, (c) and (d) do not");

    let repaired = [leader, vec![8]].concat();
    for n in 0..7 {
        assert_eq!(
            terms_of(&run.cluster::<Raft>().expect("Raft").disk(NodeId(n)).log),
            repaired,
            "n{n}"
        );
    }
    let rejected = Kind::EntriesRejected as u8;
    let refusals = |node: u16| {
        let of = |what: EventKind| matches!(what, EventKind::Sent { kind, .. } if kind == rejected);
        run.records().iter().filter(|it| it.node == NodeId(node) && of(it.what)).count()
    };
    assert_eq!([1, 2, 3, 4, 5, 6].map(refusals), [1, 1, 0, 0, 2, 2]);
    for property in run.frame().properties {
        assert_eq!(property.status, PropertyStatus::Holds, "{}", property.name);
    }
}
