//! How long elections take, compared with the formulas and simulations in Ongaro's dissertation,
//! chapter 9. These are statistical statements, so each tolerance follows from the number of
//! samples. The seeds are fixed, so the results do not change.

use crate::common::pattern;
use consensus::raft::server::State;
use kernel::action::{Action, LinkSettings, Timed};
use kernel::dist::Latency;
use kernel::ids::{NodeId, Seed};
use kernel::record::EventKind;
use kernel::time::{Duration, Time};
use pattern::value::Value;
use run::entry::Setup;

const LEADER: u8 = State::Leader as u8;

/// A cluster whose servers all start their election timeouts at time zero; some of them fail at
/// that time.
struct Cluster {
    servers: u16,
    failed: u16,
    timeout: (Duration, Duration),
    latency: Latency,
}

impl Cluster {
    /// The time of the first successful election of a run, and whether the first attempt was split.
    fn first_leader(&self, seed: u64) -> (Time, bool) {
        let failed = (self.servers - self.failed..self.servers).map(NodeId).collect();
        let setup = Setup {
            params: vec![
                ("nodes", Value::Count(self.servers.into())),
                ("clients", Value::Count(0)),
                ("election_timeout", Value::Range(self.timeout.0, self.timeout.1)),
            ],
            network: LinkSettings { latency: self.latency, ..LinkSettings::default() },
            seed: Seed(seed),
            actions: vec![Timed { at: Time::ZERO, action: Action::Crash(failed) }],
            ..Setup::default()
        };
        let mut sim = (pattern("raft").start)(&setup).expect("the setup is in order");
        let mut passed = sim.records().len();
        while sim.step() {
            let mut new = sim.records().range(passed..usize::MAX);
            let won = new.find(|it| matches!(it.what, EventKind::Moved { to: LEADER, .. }));
            if let Some(won) = won {
                let term = sim.frame().nodes[won.node.index()].view.badges[0].text.clone();
                return (won.at, term != "term 1");
            }
            passed = sim.records().len();
        }
        panic!("seed {seed}: nobody was elected");
    }

    /// The results of many seeds.
    fn sample(&self) -> Sample {
        let (mut sum, mut squares, mut split) = (0.0, 0.0, 0);
        for seed in 0..SEEDS {
            let (at, was_split) = self.first_leader(seed);
            let ms = at.0 as f64 / 1_000.0;
            sum += ms;
            squares += ms * ms;
            split += u64::from(was_split);
        }
        let n = SEEDS as f64;
        let mean = sum / n;
        let error = ((squares / n - mean * mean) / n).sqrt();
        Sample { mean, error, split: split as f64 / n }
    }
}

/// The number of elections for each statement.
const SEEDS: u64 = 10_000;

struct Sample {
    /// The mean time to the first leader in milliseconds.
    mean: f64,
    /// The standard error of that mean.
    error: f64,
    /// The share of seeds whose first election was split.
    split: f64,
}

/// Binomial coefficients, as small as they are needed.
fn choose(n: i32, k: i32) -> f64 {
    (0..k).map(|i| f64::from(n - i) / f64::from(i + 1)).product()
}

/// The probability that an election is split, by the dissertation's formula: so many of the
/// `running` servers time out within one latency of each other (`latency` is a fraction of the
/// range of timeouts) that the others are no majority for any of them.
fn split_vote(servers: i32, running: i32, latency: f64) -> f64 {
    let candidates = running - servers / 2 + 1;
    (candidates - 1..=running)
        .map(|k| choose(running, k) * latency.powi(k) * (1.0 - latency).powi(running - k))
        .sum()
}

#[test]
fn the_formula_gives_the_numbers_of_the_dissertation() {
    for (servers, running, latency, percent) in [
        (5, 4, 0.01, 0.059),
        (5, 4, 0.1, 5.23),
        (5, 4, 0.2, 18.08),
        (5, 3, 0.2, 48.8),
        (9, 6, 0.2, 34.5),
    ] {
        let got = 100.0 * split_vote(servers, running, latency);
        assert!((got - percent).abs() < 0.05, "{servers} {running} {latency}: {got}");
    }
}

/// The standard error of a share p of n elections is sqrt(p(1-p)/n): for ten thousand, it is 0.22
/// per cent at 5.23 % and 0.5 per cent at 48.8 %. The tolerance is three standard errors.
#[test]
fn votes_are_split_as_often_as_the_formula_says() {
    for (servers, failed, tenths) in [(5, 1, 1), (5, 1, 2), (5, 2, 2)] {
        let (low, range) = (Duration::millis(150), Duration::millis(150));
        let latency = Duration(range.0 / 10 * tenths);
        let timeout = (low, low + range);
        let cluster = Cluster { servers, failed, timeout, latency: Latency::Fixed(latency) };
        let expected = split_vote(servers.into(), (servers - failed).into(), tenths as f64 / 10.0);
        let share = cluster.sample().split;
        let error = (expected * (1.0 - expected) / SEEDS as f64).sqrt();
        println!(
            "{servers} servers, {failed} failed, latency {latency}: {share:.4}, formula {expected:.4}"
        );
        assert!((share - expected).abs() < 3.0 * error, "{share} against {expected}");
    }
}

/// AvailSim's settings for wide-area networks: timeouts of 300 to 600 ms, latencies of 30 to 40 ms,
/// five servers. The expected means are from an independent simulation of 100,000 elections, with
/// standard errors below 1.2 ms; ours of ten thousand are three times as large. Three of ours and
/// one of theirs are less than two per cent of the mean, which is much less than the effect of an
/// error in the protocol.
#[test]
fn elections_in_a_wide_area_network_take_as_long_as_in_the_dissertation() {
    for (failed, expected) in [(0, 428.0), (1, 467.8), (2, 619.4)] {
        let cluster = Cluster {
            servers: 5,
            failed,
            timeout: (Duration::millis(300), Duration::millis(600)),
            latency: Latency::Uniform(Duration::millis(30), Duration::millis(40)),
        };
        let Sample { mean, error, .. } = cluster.sample();
        println!("{failed} failed: {mean:.1} ms ± {error:.1}, expected {expected}");
        assert!((mean - expected).abs() < 3.0 * error + 1.2, "{failed} failed: {mean} ± {error}");
        assert!(3.0 * error + 1.2 < 0.02 * expected, "too few seeds to tell");
    }
}
