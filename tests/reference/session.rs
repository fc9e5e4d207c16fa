//! Session guarantees: the stories have the endings in their titles with any seed, each mechanism
//! keeps its guarantees under faults, replicas catch up when the faults are over, and the
//! incremental check of a run agrees with the check of a whole history.

use crate::common::{finished, pattern, scenario, seeds, stories};
use crate::{assert_holds_under_faults, random_search};
use check::history::of_run;
use check::session;
use check::session::GUARANTEES;
use check::session::SessionChecker;
use check::unique_writes::UniqueWrites;
use consistency::session::primary::State::Replicated;
use consistency::session::replica::State::Current;
use kernel::history::{Call, HistoryChecker, Key, Operation, Outcome};
use kernel::ids::{NodeId, OpId, RecordId, Seed};
use proptest::prelude::*;
use run::entry::Setup;
use scenario::Scenario;
use search::violation::{find_violations, violation_of};

/// The stories, and the properties that each of them violates, with known limitations.
const ENDINGS: &[(&str, &[&str])] = &[
    ("Session token: stale replicas reject the read", &[]),
    ("Session cache: the client adds its own edit", &[]),
    ("Sticky session: one replica serves the user", &[]),
    ("Stale read: an edit vanishes on refresh", &["read-your-writes"]),
    ("Monotonic reads: a thread goes back in time", &["monotonic-reads"]),
    (
        "Writes follow reads: a reply with no question",
        &["writes-follow-reads", "consistent-prefix"],
    ),
    ("Monotonic writes: the first comment is missing", &["monotonic-writes", "consistent-prefix"]),
    ("A ten-minute cache hides others' comments", &["nothing-hidden"]),
    ("Sticky session: a crash empties the cart", &["read-your-writes"]),
    ("Sticky session: no reads without its replica", &["available"]),
    ("Token: no reads from a stale replica", &["available"]),
    ("Failover: the token points to a lost write", &["available"]),
];

/// All properties that a story violates, with known limitations, in the pattern's order.
fn breaches(story: &Scenario) -> Vec<&'static str> {
    let sim = finished(story);
    let known = (pattern("session").properties)(&Setup::default()).into_iter().map(|(id, _)| id);
    known.filter(|id| violation_of(sim.as_ref(), id).is_some()).collect()
}

#[test]
fn stories_end_as_they_say_under_any_seed() {
    let stories = stories(pattern("session"));
    let titles: Vec<&str> = stories.iter().map(|story| story.title.as_str()).collect();
    assert_eq!(titles, ENDINGS.iter().map(|(title, _)| *title).collect::<Vec<_>>());
    for (mut story, (title, expected)) in stories.into_iter().zip(ENDINGS) {
        for seed in 0..seeds(100) {
            story.setup.seed = Seed(seed);
            assert_eq!(breaches(&story), *expected, "{title}, seed {seed}");
        }
        if !story.setup.without.is_empty() {
            story.setup.without.clear();
            assert_eq!(breaches(&story), [""; 0], "{title}, with the safeguard");
        }
    }
}

#[test]
fn no_mechanism_violates_its_guarantees_under_faults() {
    for mechanism in ["token", "cache", "sticky"] {
        let lines = format!(
            "pattern session mechanism={mechanism} clients=3 request_every=60ms\nuntil 10s"
        );
        assert_holds_under_faults(&lines, seeds(100));
    }
}

#[test]
fn a_cache_answers_where_no_server_does() {
    let cut_off = scenario(
        "faultline 1\npattern session mechanism=cache clients=1 request_every=0ms\n\
         at 0.1s input c0 append 1 to t\nat 0.5s partition c0 | p0 r0 r1\n\
         at 0.6s input c0 get t\nuntil 2s",
    );
    assert_eq!(find_violations(&cut_off, Some("available")), []);
    let sim = finished(&cut_off);
    let answers: Vec<_> = sim.history().iter().filter_map(|it| it.answer.clone()).collect();
    assert_eq!(answers[1].1, Outcome::Listed(vec![1]));
}

/// Lag is temporary: when clients are silent and all faults are over, every replica has replayed
/// the whole log.
#[test]
fn replicas_catch_up_when_the_faults_are_over() {
    let search = random_search("pattern session clients=3 request_every=60ms\nuntil 10s", 50);
    for seed in 0..50 {
        // The faults end at 5 s; from then on the clients make no requests.
        let mut quiet = search.scenario(seed).to_text();
        quiet = quiet.replace("\nuntil 10s", "\nat 5s cut c0-p0 c1-p0 c2-p0\nuntil 10s");
        let quiet = scenario(&quiet);
        let sim = finished(&quiet);
        let frame = sim.frame();
        let states: Vec<u8> = frame.nodes[..3].iter().map(|node| node.state).collect();
        assert_eq!(states, [Replicated as u8, Current as u8, Current as u8], "seed {seed}");
        let replayed = |node: usize| {
            let fields = &frame.nodes[node].view.fields;
            fields.iter().find(|it| it.name == "log").map(|it| it.value.clone())
        };
        assert!(replayed(0).is_some() && replayed(0) == replayed(1), "seed {seed}");
        assert_eq!(replayed(1), replayed(2), "seed {seed}");
    }
}

/// The next event at one of three replicas, with two clients each. Replicas apply writes in any
/// order, so every guarantee is often violated and often kept.
#[derive(Clone, Copy, Debug)]
enum Move {
    Append(u16, u8),
    Get(u16, u8, usize),
    Deliver(usize, usize),
}

fn moves() -> impl Strategy<Value = Vec<Move>> {
    let one = prop_oneof![
        2 => (0..3u16, 0..2u8).prop_map(|(client, key)| Move::Append(client, key)),
        3 => (0..3u16, 0..2u8, 0..3usize).prop_map(|(client, key, at)| Move::Get(client, key, at)),
        6 => (0..3usize, 0..4usize).prop_map(|(at, skip)| Move::Deliver(at, skip)),
    ];
    prop::collection::vec(one, 0..40)
}

/// The answers of replicas that apply writes in any order.
fn history(moves: &[Move]) -> Vec<Operation> {
    let mut written: Vec<(u8, u32)> = Vec::new();
    let mut replicas: [Vec<usize>; 3] = Default::default();
    let mut operations = Vec::new();
    for it in moves {
        let (client, call, outcome) = match *it {
            Move::Append(client, key) => {
                let value = written.len() as u32 + 1;
                written.push((key, value));
                (client, Call::Append(Key(b't' + key), value), Outcome::Done(None))
            }
            Move::Get(client, key, at) => {
                let has = replicas[at].iter().map(|write| written[*write]);
                let list = has.filter(|(of, _)| *of == key).map(|(_, value)| value).collect();
                (client, Call::Read(Key(b't' + key)), Outcome::Listed(list))
            }
            // The first write that it lacks, or a later one.
            Move::Deliver(at, skip) => {
                let lacking: Vec<usize> =
                    (0..written.len()).filter(|write| !replicas[at].contains(write)).collect();
                replicas[at].extend(lacking.get(skip / 3));
                continue;
            }
        };
        let invoked = RecordId(operations.len() as u32 * 2);
        let answer = Some((RecordId(invoked.0 + 1), outcome));
        operations.push(Operation { client: NodeId(client), call, invoked, answer });
    }
    operations
}

/// How many operations an incremental check accepts before it finds an anomaly.
fn first_anomaly(mut judge: SessionChecker, operations: &[Operation]) -> Option<usize> {
    operations.iter().zip(0..).position(|(operation, number)| {
        let asked = Operation { answer: None, ..operation.clone() };
        judge.invoke(OpId(number), &asked);
        judge.complete(OpId(number), operation).is_err()
    })
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(seeds(2_000) as u32))]

    #[test]
    fn the_judge_of_a_run_objects_where_the_judge_of_the_whole_does(moves in moves()) {
        let operations = history(&moves);
        let whole = of_run(&operations);
        for guarantee in GUARANTEES {
            let objects = |end: usize| {
                let history = UniqueWrites::of(&whole[..end]).expect("values are unique");
                session::check_history(guarantee, &history, |a, b| history.answered_before(a, b)).is_err()
            };
            let expected = (0..whole.len()).find(|last| objects(last + 1));
            let found = first_anomaly(SessionChecker::new(guarantee), &operations);
            prop_assert_eq!(found, expected, "{:?} in {:?}", guarantee, operations);
        }
    }
}
