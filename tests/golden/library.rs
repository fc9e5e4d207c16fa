//! The facade of the library gives what the command line gives, and each kind of mistake has its error.

use crate::common::program::out;
use faultline::{
    Budget, Catalogue, Duration, Error, Exploration, Fault, LinkError, NodeStatus, Scenario,
    Search, Time,
};

const CRASH: &str = "faultline 1\npattern raft nodes=3 clients=0\nat 1s crash n0\nuntil 3s\n";

fn scenario(text: &str) -> Scenario {
    text.parse().unwrap()
}

fn at(millis: u64) -> Time {
    Time::ZERO + Duration::millis(millis)
}

#[test]
fn a_link_and_every_export_are_those_of_the_command_line() {
    let scenario = scenario("faultline 1\npattern raft nodes=3\nuntil n1 is Leader or 2s\n");
    let link = scenario.to_link().unwrap();
    assert_eq!(out(&["link", "-"], &scenario.to_string()).trim(), link);
    let address = format!("http://localhost/{link}\n");
    let opened = Scenario::from_link(&address, &Catalogue::builtin()).unwrap();
    assert_eq!(opened.to_string(), scenario.to_string());
    for format in ["svg", "mermaid", "jsonl"] {
        let mut exported = Vec::new();
        scenario.run().unwrap().export(format, &mut exported).unwrap();
        let printed = out(&["export", &link, "--as", format], "");
        assert_eq!(String::from_utf8(exported).unwrap(), printed, "{format}");
    }
}

#[test]
fn the_cursor_moves_both_ways() {
    let mut run = scenario(CRASH).run().unwrap();
    let end = run.digest();
    assert_eq!(run.node("n0").unwrap().state, None);
    run.seek(at(999)).unwrap();
    assert_eq!(run.node("n0").unwrap().status, NodeStatus::Up);
    assert!(run.events().iter().all(|line| line.text != "crashes"));
    run.run_to_end().unwrap();
    assert!(run.events().iter().any(|line| line.text == "crashes"));
    assert_eq!((run.now(), run.digest()), (at(3_000), end));
}

#[test]
fn changes_are_those_of_the_text() {
    let mut changed = scenario("faultline 1\npattern raft clients=0\nseed 7\nuntil 3s\n");
    changed.set_param("nodes", "3").unwrap();
    changed.add_action(at(1_000), "crash n0").unwrap();
    changed.set_seed(2);
    assert_eq!(changed.to_string(), scenario(&CRASH.replace("at 1s", "seed 2\nat 1s")).to_string());
}

#[test]
fn each_kind_of_mistake_has_its_error() {
    let misspelled = "faultline 1\npattern rafd".parse::<Scenario>();
    assert!(matches!(misspelled, Err(Error::Parse(error)) if error.line == 2));
    assert!(matches!(Scenario::parse(CRASH, &Catalogue::empty()), Err(Error::Parse(_))));
    let mut raft = scenario(CRASH);
    let cut_off = Scenario::from_link(&raft.to_link().unwrap()[..20], &Catalogue::builtin());
    assert!(matches!(cut_off, Err(Error::Link(LinkError::CutOff))));
    let unknown = raft.set_param("node", "3").unwrap_err();
    assert!(matches!(unknown, Error::UnknownName { kind: "parameter", .. }));
    assert!(unknown.to_string().contains("nodes"), "{unknown}");
    assert!(matches!(raft.branch("other"), Err(Error::UnknownName { kind: "branch", .. })));
    assert!(matches!(raft.set_param("nodes", "many"), Err(Error::Invalid(_))));
    assert!(matches!(raft.add_action(at(1), "crash n9"), Err(Error::Invalid(_))));
    assert_eq!(raft.to_string(), scenario(CRASH).to_string());
    let search = Search::new(&raft).property("none").run();
    assert!(matches!(search, Err(Error::UnknownName { kind: "property", .. })));
    let mut run = raft.run().unwrap();
    assert!(matches!(run.export("jepsen", Vec::new()), Err(Error::NotExportable(_))));
    assert!(matches!(run.export("svg", &mut [0; 8][..]), Err(Error::Io(_))));
    let flood = "faultline 1\npattern heartbeat workers=10000 interval=10ms\nnetwork latency=60s\n";
    assert!(matches!(scenario(flood).run(), Err(Error::Limit { .. })));
}

#[test]
fn a_search_finds_what_a_missing_safeguard_breaks_and_nothing_with_it() {
    let mut raft = scenario("faultline 1\npattern raft nodes=3\nuntil 5s\n");
    let report = Search::new(&raft).seeds(0..20).run().unwrap();
    assert!(report.trials == 20 && report.counterexample.is_none());
    raft.set_safeguard("up-to-date-check", false).unwrap();
    let search = Search::new(&raft).faults(&[Fault::Crash, Fault::Partition]);
    let small = search.run().unwrap().counterexample.unwrap().shrink().unwrap();
    let violations = small.scenario.run().unwrap().violations();
    assert!(violations.iter().any(|it| it.property.id == small.property), "{small:?}");
}

#[test]
fn an_exploration_says_whether_it_has_seen_all_states() {
    let raft = scenario("faultline 1\npattern raft nodes=3 clients=0\n");
    let budget = Budget { timers: Some(1), ..Budget::default() };
    let all = Exploration::new(&raft).budget(budget).run().unwrap();
    assert!(all.exhausted && all.counterexample.is_none() && !all.coverage.checked.is_empty());
    let some = Exploration::new(&raft).budget(budget).max_depth(1).run().unwrap();
    assert!(!some.exhausted && some.states < all.states);
    assert!(!all.inconclusive && !some.inconclusive);
    assert!(Exploration::new(&raft).max_states(10).run().unwrap().inconclusive);
}
