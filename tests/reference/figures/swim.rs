//! How fast SWIM finds a failure and spreads the news, compared with its paper and with memberlist.

use crate::common;
use crate::corpora::{self, number};
use coordination::swim::{Kind, Swim};
use kernel::ids::NodeId;
use kernel::record::{EventKind, Record};
use kernel::time::{Duration, Time};
use run::Sim;

const PERIOD: u64 = 1_000_000;

fn run(members: u16, lines: &str) -> Box<dyn Sim> {
    common::run(&format!("pattern swim members={members} {lines}"))
}

/// Whether a record is a ping to a member.
fn pings(record: &Record, member: u16) -> bool {
    let EventKind::Sent { to, kind, .. } = record.what else { return false };
    to == NodeId(member) && (kind == Kind::Ping as u8 || kind == Kind::NewsPing as u8)
}

/// The paper's section 3.1: each of the others pings the failed member with a probability of 1/(n − 1), so
/// someone does within 1 / (1 − (1 − 1/(n − 1))ⁿ⁻¹) periods on average, which approaches e/(e − 1). This
/// number has a standard deviation below 1. The mean is compared within five deviations.
#[test]
fn someone_pings_a_failed_member_within_1_6_periods() {
    for (members, expected) in [(3, 1.333), (5, 1.463), (10, 1.530), (20, 1.558), (100, 1.577)] {
        let runs = 12_000 / u64::from(members);
        let mut sum = 0;
        for seed in 0..runs {
            let lines = format!("target=random relays=0\nseed {seed}\nat 2s crash n0\nuntil 17s");
            let sim = run(members, &lines);
            let mut after = sim.records().iter().filter(|it| it.at > Time(2 * PERIOD));
            let first = after.find(|it| pings(it, 0)).expect("someone pings it");
            sum += (first.at.0 - 2 * PERIOD).div_ceil(PERIOD);
        }
        let mean = sum as f64 / runs as f64;
        let tolerance = 5.0 / (runs as f64).sqrt();
        assert!((mean - expected).abs() < tolerance, "{members} members: {mean} periods");
    }
}

/// The paper's section 4.3: who pings in rounds pings each member again after at most 2n − 1 periods. Who
/// chooses at random may take longer.
#[test]
fn in_rounds_each_member_is_pinged_within_2n_1_periods() {
    let longest = |target: &str| {
        let members = 10;
        let sim = run(members, &format!("target={target}\nseed 1\nuntil 400s"));
        let pairs = (0..members).flat_map(|from| (0..members).map(move |to| (from, to)));
        let gaps = pairs.filter(|(from, to)| from != to).map(|(from, to)| {
            let own = sim.records().iter().filter(|it| it.node == NodeId(from) && pings(it, to));
            let times: Vec<Time> = own.map(|it| it.at).collect();
            times.windows(2).map(|pair| pair[1].since(pair[0]).0 / PERIOD).max().expect("pings")
        });
        gaps.max().expect("there are members")
    };
    let (rounds, random) = (longest("round-robin"), longest("random"));
    assert!((10..=19).contains(&rounds), "{rounds} periods");
    assert!(random > 30, "{random} periods");
}

/// The time from the first suspicion until all others have heard of it, in periods.
fn spread(members: u16, seed: u64) -> f64 {
    let lines =
        format!("target=random relays=0 suspicion_mult=20\nseed {seed}\nat 2s crash n0\nuntil 30s");
    let sim = run(members, &lines);
    let moves = sim.records().iter().filter(|it| matches!(it.what, EventKind::Moved { .. }));
    let times: Vec<Time> = moves.map(|it| it.at).take(usize::from(members) - 1).collect();
    assert_eq!(times.len(), usize::from(members) - 1, "all hear of it");
    times[times.len() - 1].since(times[0]).0 as f64 / PERIOD as f64
}

/// A ping and its answer carry news in both directions. If all members made such an exchange at the same
/// time, everybody would know the news after 3.46, 5.68, 6.52 and 9.15 rounds on average. Members of SWIM do
/// not wait for each other, so news can go on within the same period, and some find the failure
/// themselves. That makes it faster, by about the same factor for ten members and for a thousand.
#[test]
fn news_reaches_everybody_in_a_logarithmic_number_of_periods() {
    for (members, runs, rounds) in
        [(10, 40, 3.46), (50, 20, 5.68), (100, 10, 6.52), (1_000, 2, 9.15)]
    {
        let mean = (0..runs).map(|seed| spread(members, seed)).sum::<f64>() / runs as f64;
        println!("{members} members: {mean:.2} periods, {rounds} rounds");
        let factor = mean / rounds;
        assert!(factor > 0.4 && factor < 0.75, "{members} members: {mean} periods");
    }
}

#[test]
#[ignore = "needs the corpora"]
fn timeouts_and_retransmissions_are_those_of_memberlist() {
    let file = corpora::json("vectors/swim_memberlist.json");
    let group = |members: u64| Swim {
        members: members as u16,
        suspicion_mult: 3,
        retransmit_mult: 3,
        ..Swim::default()
    };
    for row in file["suspicion_timeout_mult3_interval1s_div3"].as_array().expect("rows") {
        let timeout = group(number(&row[0])).suspicion_timeout();
        assert_eq!(timeout, Duration::millis(3 * number(&row[1])), "{row}");
    }
    // A group has at least two members.
    for row in file["retransmit_limit_mult3"].as_array().expect("rows").iter().skip(1) {
        assert_eq!(u64::from(group(number(&row[0])).retransmit_limit()), number(&row[1]), "{row}");
    }
}
