//! Raft's stories, beyond the tests for every pattern's: the texts of their notes, and the number
//! of elections.

use crate::common::{self, finished, run_to};
use consensus::raft::server::State;
use kernel::history::{Operation, Outcome};
use kernel::ids::Seed;
use kernel::record::EventKind;
use kernel::time::Time;
use run::frame::{Frame, PropertyStatus};
use scenario::Scenario;

fn story(title: &str) -> Scenario {
    common::story("raft", title)
}

fn end(story: &Scenario) -> Frame {
    finished(story).frame()
}

/// The note at this time agrees with the page.
#[test]
fn in_the_split_brain_the_minority_waits_for_an_acknowledgement() {
    let mut story = story("Partition: a minority leader cannot commit");
    // The majority serves its client again, whose wait would be named first.
    story.until = Time(2_500_000);
    let frame = end(&story);
    let answered = frame.properties.iter().find(|it| it.id == "commands-answered");
    match &answered.expect("it is declared").status {
        PropertyStatus::Pending(why) => {
            let reason =
                "a=1 has 2 of the 3 acknowledgements that n0 needs; none from n2, n3 and n4";
            assert!(why.starts_with(reason), "{why}");
        }
        other => panic!("{other:?}"),
    }
}

/// The terms of the entries in each server's log.
fn terms(frame: &Frame) -> Vec<Vec<u64>> {
    let mut logs = Vec::new();
    for node in &frame.nodes {
        let log = node.view.fields.iter().find(|it| it.name == "log").expect("it has a log");
        let terms = log.value.split(' ').filter_map(|entry| entry.split_once('@'));
        logs.push(terms.map(|(_, term)| term.parse().expect("a term")).collect());
    }
    logs
}

/// Real elections and crashes lead to exactly the logs that the paper prints: the leader's, and (a) to (f).
#[test]
fn the_story_of_figure_7_has_the_logs_of_the_paper() {
    let paper: [&[u64]; 7] = [
        &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6],
        &[1, 1, 1, 4, 4, 5, 5, 6, 6],
        &[1, 1, 1, 4],
        &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6],
        &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7],
        &[1, 1, 1, 4, 4, 4, 4],
        &[1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
    ];
    let mut story = story("Figure 7");
    assert_eq!(terms(&end(&story)), vec![[paper[0], &[8]].concat(); 7]);
    story.until = Time(2_025_000);
    let elected = end(&story);
    assert_eq!(elected.nodes[0].state, State::Leader as u8);
    assert_eq!(terms(&elected), paper);
}

/// How many servers became leader in a part of the story with the given seed.
fn elections(story: &mut Scenario, seed: u64, from: Time, to: Time) -> usize {
    story.setup.seed = Seed(seed);
    let sim = run_to(story, to);
    let won = |what: EventKind| {
        what == EventKind::Moved { from: State::Candidate as u8, to: State::Leader as u8 }
    };
    sim.records().iter().filter(|it| it.at > from && it.at <= to && won(it.what)).count()
}

#[test]
fn disturbed_clusters_change_leaders_again_and_again() {
    let mut back = story("A rejoining server deposes a healthy leader");
    let mut partial = story("Partial partition: leaders come and go");
    for seed in 0..100 {
        let during = elections(&mut back, seed, Time(500_000), Time(1_800_000));
        let after = elections(&mut back, seed, Time(1_800_000), Time(3_500_000));
        assert!(during == 0 && after > 0, "seed {seed}: {during} and {after} elections");
        let count = elections(&mut partial, seed, Time(1_000_000), Time(4_000_000));
        assert!(count >= 3, "seed {seed}: {count} elections in three seconds");
    }
}

/// With pre-votes, the same disturbances change nothing. If only the leader's messages are lost,
/// another server can only take over because leaders check their quorum.
#[test]
fn pre_votes_and_quorum_checks_protect_reachable_leaders() {
    let mut back = story("PreVote: a server rejoins without disruption");
    let mut partial = story("Partial partition: leaders come and go");
    partial.set_param("pre_vote", "on").expect("there is such a parameter");
    let mut alone = story("PreVote alone keeps a leader without a quorum");
    let mut both = story("CheckQuorum: a connected server takes over");
    for seed in 0..100 {
        assert_eq!(elections(&mut back, seed, Time(500_000), Time(3_500_000)), 0, "seed {seed}");
        let kept = elections(&mut partial, seed, Time(1_000_000), Time(4_000_000));
        assert_eq!(kept, 0, "seed {seed}");
        // The network is cut for three seconds. An election that was in progress then is over soon
        // after.
        let (cut, healed) = (Time(1_000_000), Time(4_000_000));
        assert_eq!(elections(&mut alone, seed, cut, healed), 0, "seed {seed}");
        assert_eq!(answers(&alone, cut, healed), 0, "seed {seed}");
        assert_eq!(elections(&mut both, seed, cut, healed), 1, "seed {seed}");
        assert!(answers(&both, cut, healed) > 2, "seed {seed}: {}", answers(&both, cut, healed));
    }
}

/// How many commands were both requested and executed in a part of the story.
fn answers(story: &Scenario, from: Time, to: Time) -> usize {
    let sim = run_to(story, to);
    let done = |it: &&Operation| matches!(it.answer, Some((_, Outcome::Done(_))));
    let asked = |it: &&Operation| sim.records()[it.invoked.index()].at > from;
    sim.history().iter().filter(done).filter(asked).count()
}

/// Clients that never rest make six thousand records a second.
#[test]
fn a_busy_cluster_of_ten_minutes_arrives_at_its_end() {
    let sim = common::run("faultline 1\npattern raft clients=4 request_every=1ms\nuntil 600s\n");
    assert_eq!((sim.now(), sim.next_at().is_some()), (Time(600_000_000), true));
    assert!(sim.position() > 3_600_000);
}
