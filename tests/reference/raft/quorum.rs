//! How much a configuration has committed, compared with the test tables of etcd's implementation
//! of Raft: majorities, and the joint configurations of a transition.

use common::quorum::NodeSet;
use consensus::raft::Raft;
use consensus::raft::quorum::Config;
use kernel::ids::NodeId;
use kernel::lists::distinct;

use crate::corpora;

/// Cases with their results, in the format of the tables.
const EXCERPT: &str = "\
committed cfg=(1,2,3) idx=(12,5,_)
----
5

committed cfg=(1,2,3,4) idx=(101,_,104,103)
----
101

committed cfg=(1,3) cfgj=(2) idx=(100,_,50)
----
0

committed cfg=(1,2) cfgj=(2) idx=(50,100)
----
50
";

/// A row: the members of the configuration, the last index that each of them has stored, and the
/// committed index.
struct Row<'a> {
    question: String,
    config: Config,
    stored: Vec<(NodeId, u64)>,
    answer: &'a str,
}

/// Reads the rows of a table. There may be a diagram between the case and the result.
fn rows(table: &str) -> Vec<Row<'_>> {
    let questions = table.lines().enumerate().filter(|(_, line)| line.starts_with("committed"));
    questions
        .map(|(at, question)| {
            let answer = table.lines().skip(at).take_while(|line| !line.is_empty());
            let question = question.replace(", ", ",");
            let lists = question.split_whitespace().skip(1).filter_map(|it| it.split_once('='));
            let list = |wanted: &str| {
                let found = lists.clone().find(|(name, _)| *name == wanted);
                found.map_or(Vec::new(), |(_, list)| numbers(list))
            };
            let (members, next) = (list("cfg"), list("cfgj"));
            let ids = distinct(members.iter().chain(&next).map(|id| NodeId(*id as u16)));
            let stored = ids.into_iter().zip(list("idx")).collect();
            Row {
                config: Config { members: servers(&members), next: servers(&next) },
                stored,
                answer: answer.last().expect("a question is no answer").trim(),
                question,
            }
        })
        .collect()
}

/// Reads `(1,2,_)`, or `zero` for an empty list; an unknown number counts as zero.
fn numbers(list: &str) -> Vec<u64> {
    let inner = list.trim_matches(['(', ')']);
    let numbers = inner.split(',').map(str::trim).filter(|it| !it.is_empty() && *it != "zero");
    numbers.map(|it| it.parse().unwrap_or_default()).collect()
}

fn servers(ids: &[u64]) -> NodeSet {
    ids.iter().map(|id| NodeId(*id as u16)).collect()
}

fn check_table(name: &str, table: &str) {
    let raft = Raft::default();
    let rows = rows(table);
    println!("{name}: {} rows", rows.len());
    assert!(rows.len() > 3, "{name}");
    for Row { question, config, stored, answer } in rows {
        let stored = |id: NodeId| {
            let found = stored.iter().find(|(other, _)| *other == id);
            found.map_or(0, |(_, index)| *index)
        };
        let expected =
            if answer.ends_with('∞') { u64::MAX } else { answer.parse().expect("a number") };
        assert_eq!(config.reached(&raft, &[], &stored), expected, "{name}: {question}");
    }
}

#[test]
fn commit_indexes_match_an_excerpt_of_etcd_s_tables() {
    check_table("excerpt", EXCERPT);
}

#[test]
#[ignore = "needs the corpora"]
fn commit_indexes_match_all_of_etcd_s_tables() {
    for name in ["majority_commit.txt", "joint_commit.txt"] {
        check_table(name, &corpora::text(&format!("etcd-raft/quorum/testdata/{name}")));
    }
}
