//! The expected figures of variants of Raft: how soon a crash is detected with tuned timeouts, and
//! how soon an entry is committed with weighted quorums. These are means over many fixed seeds.

use crate::common::{self, finished};
use consensus::raft::server::State;
use kernel::history::Outcome;
use kernel::ids::{NodeId, Seed};
use kernel::record::{EventKind, Record};
use kernel::time::Time;
use run::Sim;

const FOLLOWER: u8 = State::Follower as u8;
const LEADER: u8 = State::Leader as u8;

const SEEDS: u64 = 200;

/// Runs a scenario to its end with several seeds.
fn runs(lines: &str) -> impl Iterator<Item = Box<dyn Sim>> + use<> {
    let scenario = common::scenario(lines);
    (0..SEEDS).map(move |seed| {
        let mut scenario = scenario.clone();
        scenario.setup.seed = Seed(seed);
        finished(&scenario)
    })
}

fn mean(values: &[u64]) -> f64 {
    values.iter().sum::<u64>() as f64 / values.len() as f64 / 1_000.0
}

/// After a crash of the leader at this time: the mean times in milliseconds until a server notices,
/// and until there is a new leader; and how often another server campaigned before the crash.
fn outage(lines: &str, crash: Time) -> (f64, f64, usize) {
    let (mut noticed, mut led, mut false_alarms) = (Vec::new(), Vec::new(), 0);
    for sim in runs(lines) {
        let since = |wanted: &dyn Fn(&Record) -> bool| {
            let found = sim.records().iter().filter(|it| it.at > crash).find(|it| wanted(it));
            found.expect("it happens").at.0 - crash.0
        };
        let campaigns = |it: &Record| matches!(it.what, EventKind::Moved { from: FOLLOWER, to } if to != LEADER);
        noticed.push(since(&campaigns));
        led.push(since(&|it| matches!(it.what, EventKind::Moved { to: LEADER, .. })));
        let earlier = sim.records().iter().filter(|it| it.at <= crash && campaigns(it));
        false_alarms += earlier.filter(|it| it.node != NodeId(0)).count();
    }
    (mean(&noticed), mean(&led), false_alarms)
}

/// The paper reports that crashes are detected 80 % sooner than with etcd's usual one to two
/// seconds. The result here is the same, with messages of 45 to 55 ms, of which one in a hundred is
/// lost. The time until there is a leader improves less than in the paper (45 %): all servers
/// notice within two round trips, so more of them start an election at once, votes are split, and
/// the next attempt waits for the configured timeouts.
#[test]
fn with_tuned_timeouts_a_crash_is_noticed_sooner() {
    let lines = |dynatune: &str| {
        format!(
            "pattern raft clients=0 election_timeout=1..2s heartbeat=100ms pre_vote=on \
             dynatune={dynatune}\nnetwork latency=45..55ms loss=1%\nat 0.05s input n0 timeout\n\
             at 8s crash n0\nuntil 20s"
        )
    };
    let crash = Time(8_000_000);
    let (noticed, led, _) = outage(&lines("off"), crash);
    let (sooner, back, false_alarms) = outage(&lines("on"), crash);
    println!(
        "noticed after {noticed:.0} ms untuned, {sooner:.0} ms tuned; led after {led:.0} and {back:.0} ms"
    );
    println!("{false_alarms} false alarms in {SEEDS} runs of 8 s");
    assert!(sooner < 0.2 * noticed, "80 % sooner");
    assert!(back < 0.95 * led, "service is back sooner");
    assert!(false_alarms < SEEDS as usize / 5, "hardly anybody is alarmed without need");
}

/// The mean time from a command to its answer by the leader, in milliseconds.
fn commit_latency(lines: &str) -> f64 {
    let mut took = Vec::new();
    for sim in runs(lines) {
        for operation in sim.history() {
            let Some((answer, Outcome::Done(_))) = operation.answer else {
                panic!("{operation:?} was not carried out");
            };
            let at = |id: kernel::ids::RecordId| sim.records()[id.index()].at.0;
            took.push(at(answer) - at(operation.invoked));
        }
    }
    mean(&took)
}

/// Of five servers, n3 and n4 are slow: 110 ms one way, the others 10 to 20. A majority needs
/// another server besides the leader and one follower: the other fast one if all are up, or a slow
/// one if n1 is down. With a threshold of one failure, the leader and the first server to answer
/// are enough; but it has to be the same one as before, or two others.
#[test]
fn with_weighted_quorums_slow_servers_delay_no_commits() {
    let lines = |cabinet: u64, crash: &str| {
        let mut lines = format!(
            "pattern raft clients=0 election_timeout=2..4s cabinet={cabinet}\n\
             at 0.01s link n0-n3 latency=100..120ms\nat 0.01s link n0-n4 latency=100..120ms\n\
             at 0.05s input n0 timeout\n{crash}"
        );
        for n in 1..=20 {
            lines += &format!("\nat {}s input n0 put x={n}", n);
        }
        lines + "\nuntil 22s"
    };
    let crash = "at 0.5s crash n1";
    let [all, weighted_all] = [0, 1].map(|cabinet| commit_latency(&lines(cabinet, "")));
    let [down, weighted_down] = [0, 1].map(|cabinet| commit_latency(&lines(cabinet, crash)));
    println!("all up: majority {all:.1} ms, weighted {weighted_all:.1} ms");
    println!("one fast server down: majority {down:.1} ms, weighted {weighted_down:.1} ms");
    // Of two round trips of 20 to 40 ms, the longer takes 35 ms on average, the shorter 26.
    assert!(weighted_all < all, "one of two answers sooner than both");
    assert!(down > 200.0, "a round trip to a slow server");
    // At the first of twenty commands, the failed server has one of the highest weights, so this
    // command waits.
    assert!(weighted_down < 0.25 * down, "only the first waits");
}
