//! How often partial quorums return old values, compared with the model of P. Bailis et al.,
//! *Probabilistically Bounded Staleness for Practical Partial Quorums* (VLDB 2012).
//!
//! The key `z` belongs to `n2`, `n3` and `n4`. `n0` coordinates the writes, and `n1` the reads.

use crate::common;
use kernel::history::Outcome;
use kernel::ids::Seed;
use kernel::rng::{Purpose, Rng};

/// What the read of `c1` returns, after these actions.
fn read(read_quorum: u64, write_quorum: u64, actions: &str) -> Option<u32> {
    let run = common::run(&format!(
        "pattern quorum read_quorum={read_quorum} write_quorum={write_quorum} request_every=0ms \
         answer_timeout=60s hand_off_every=60s request_timeout=60s\n\
         without overlap\nnetwork latency=0ms\n{actions}until 30s"
    ));
    match &run.history().last().expect("c1 reads").answer {
        Some((_, Outcome::Done(value))) => *value,
        other => panic!("{other:?}"),
    }
}

/// Five standard deviations of a share that is measured so often.
fn tolerance(share: f64, runs: u64) -> f64 {
    5.0 * (share * (1.0 - share) / runs as f64).sqrt()
}

/// Section 4 of the paper: the latencies of writes, acknowledgements, reads and responses (WARS) are
/// exponentially distributed. The expected shares are those of four million samples of that model.
#[test]
fn reads_after_a_write_are_as_old_as_in_the_wars_model() {
    let mut rng = Rng::stream(Seed(1), Purpose::Faults);
    // In microseconds. A sample is never 0, and its logarithm is finite.
    let mut sample = |mean: f64| {
        let uniform = (rng.below(1 << 52) + 1) as f64 / (1u64 << 52) as f64;
        (-uniform.ln() * mean * 1_000.0).round() as u64
    };
    // The mean latency of writes, the time from the acknowledgement to the read, and the share of new values.
    for (write, later, expected) in
        [(1.0, 0.0, 0.7515), (1.0, 5.52, 0.999), (10.0, 0.0, 0.419), (10.0, 63.8, 0.999)]
    {
        let runs = common::seeds(20_000);
        let mut new = 0;
        for _ in 0..runs {
            let (mut links, mut acknowledged) = (String::new(), u64::MAX);
            for node in ["n2", "n3", "n4"] {
                let [w, a, r, s] = [write, 1.0, 1.0, 1.0].map(&mut sample);
                acknowledged = acknowledged.min(w + a);
                for (link, latency) in [
                    (format!("n0>{node}"), w),
                    (format!("{node}>n0"), a),
                    (format!("n1>{node}"), r),
                    (format!("{node}>n1"), s),
                ] {
                    links += &format!(
                        "at 0s link {link} latency={}.{:03}ms\n",
                        latency / 1_000,
                        latency % 1_000
                    );
                }
            }
            let begins = 1_000_000 + acknowledged + (later * 1_000.0) as u64;
            let inputs = format!(
                "at 1s input c0 put z=1\nat {}.{:06}s input c1 get z\n",
                begins / 1_000_000,
                begins % 1_000_000
            );
            new += u64::from(read(1, 1, &(links + &inputs)) == Some(1));
        }
        let share = new as f64 / runs as f64;
        println!("writes of {write} ms, {later} ms later: {share:.4}, expected {expected}");
        assert!((share - expected).abs() <= tolerance(expected, runs), "{share}, not {expected}");
    }
}

/// Section 3.1 of the paper: if each write reaches `W` random replicas, and each read asks `R`, then a
/// read returns one of the last `k` versions with a probability of 1 − (C(N − W, R) / C(N, R))ᵏ.
#[test]
fn reads_return_one_of_the_last_versions_as_often_as_in_the_closed_form() {
    const WRITES: u32 = 10;
    let mut rng = Rng::stream(Seed(2), Purpose::Faults);
    for (read_quorum, write_quorum, missed) in
        [(1, 1, 2.0 / 3.0), (1, 2, 1.0 / 3.0), (2, 1, 1.0 / 3.0)]
    {
        let runs = common::seeds(4_000);
        let mut versions = Vec::new();
        for _ in 0..runs {
            // Cuts the links of a coordinator to all but so many random replicas.
            let mut reach = |from: &str, some: u64| {
                let mut replicas = vec!["n2", "n3", "n4"];
                (0..some).for_each(|_| {
                    replicas.remove(rng.below(replicas.len() as u64) as usize);
                });
                replicas.iter().map(|to| format!(" {from}>{to}")).collect::<String>()
            };
            let mut actions = String::new();
            for value in 1..=WRITES {
                let cut = reach("n0", write_quorum);
                actions += &format!(
                    "at {value}s heal\nat {value}s cut{cut}\nat {value}s input c0 put z={value}\n"
                );
            }
            let cut = reach("n1", read_quorum);
            actions += &format!("at 20s heal\nat 20s cut{cut}\nat 20s input c1 get z\n");
            versions.push(read(read_quorum, write_quorum, &actions).unwrap_or(0));
        }
        for last in [1, 2, 3, 5, 10] {
            let expected = 1.0 - f64::powi(missed, last as i32);
            let within = versions.iter().filter(|it| **it > WRITES - last).count();
            let share = within as f64 / runs as f64;
            println!(
                "R={read_quorum} W={write_quorum}, last {last}: {share:.3}, expected {expected:.3}"
            );
            assert!(
                (share - expected).abs() <= tolerance(expected, runs),
                "{share}, not {expected}"
            );
        }
    }
}
