//! The drag test: under a lasting fault the headline states the harm with its size, and a healthy run raises no alarm.
//!
//! Every pattern and combination runs with traffic, without a fault and with each of the [`gestures`]. The [`oracle`]
//! finds what users got without the ledger or the observer, and the [`judge`] compares the headline with that. The suite
//! tries one seed and time of the fault, and the soak 16. This prints every run of one pattern, and the score:
//!
//! ```sh
//! PATTERN=raft cargo test --test catalogue drag:: -- --nocapture
//! ```
//!
//! The oracle cannot judge:
//!
//! - broken guarantees, stale reads, duplicates, and the causes that a headline names;
//! - losses and the sizes of backlogs, except in `delivery`, `kafka` and `outbox`, where it checks their sum;
//! - whether a request that was not served has failed, was rejected or got a fallback;
//! - the number of requests where clients poll;
//! - failure detectors under faults, since they have neither users nor a leader. These runs are not made.

mod claims;
pub mod gestures;
mod judge;
pub mod oracle;
pub mod responses;

use catalogue::ALL;
use kernel::time::Duration;
use observer::{Headline, Tone};

use crate::common::{run, scenario, seeds};
use crate::{is_asked, is_tested};
use judge::{Harm, objections};
use oracle::{Experience, Request};

/// Settings besides the defaults, in which a fault does another harm, or users suffer without one.
const SETTINGS: &[(&str, &str)] = &[
    ("cap", "mode=ap"),
    ("circuit-breaker", "fallback=no orders=100%"),
    ("delivery", "processing=400ms every=50ms"),
    ("kafka", "acks=1"),
    ("load-balancer", "clients=8 servers=1"),
    ("raft", "clients=2"),
    ("rate-limiter", "algorithms=none"),
    ("rate-limiter", "algorithms=none clients=2"),
    ("replication", "mode=async reads=50%"),
];

const END: &str = "15s";
/// The page shows a headline at all times, so healthy runs also end at these.
const EARLIER_ENDS: [&str; 3] = ["0.7s", "4.1s", "9.3s"];

struct DragTrial {
    lines: String,
    experience: Experience,
    headline: Headline,
    outage_from: Option<kernel::time::Time>,
    has_fault: bool,
}

impl DragTrial {
    fn run(lines: String) -> DragTrial {
        let scenario = scenario(&lines);
        let mut sim = run(&lines);
        let results = scenario::drain::results(&scenario, sim.as_ref());
        let headline =
            Headline::of(sim.as_ref(), &results, observer::observe(sim.as_ref()).as_ref());
        let experience = Experience::of(sim.as_mut());
        let outage_from = observer::observe(sim.as_ref()).and_then(|report| report.outage());
        let outage_from = outage_from.map(|gap| kernel::time::Time(gap.from));
        DragTrial { lines, experience, headline, outage_from, has_fault: !sim.actions().is_empty() }
    }

    fn judge(&self, patience: Duration) -> Result<(), String> {
        let DragTrial { lines, experience, headline, outage_from, has_fault } = self;
        let harm = Harm::of(experience, patience);
        // A limiter is there to reject requests.
        let is_limited = lines.contains("pattern rate-limiter") && !has_fault;
        let objections =
            objections(headline, experience, &harm, *outage_from, (*has_fault, is_limited));

        let report = format!(
            "{lines:?}\n  {harm:?}\n  {:?}, {:?}: {headline}",
            headline.kind, headline.tone
        );
        println!("{report}");
        if objections.is_empty() {
            Ok(())
        } else {
            Err(format!("{report}\n  ✗ {}", objections.join("; ")))
        }
    }
}

/// Judges the runs of one setting. Each round has its own seed and time of the fault.
fn drag(id: &str, params: &str, round: u64) -> Vec<Result<(), String>> {
    // A sold-out trip is a right answer that the history shows as a failure.
    let stock = if id == "tcc" { "stock=99" } else { "" };
    // Paxos decides only once, at the start.
    let fault_at =
        Duration::millis(if id == "paxos" { 5 + round % 16 * 3 } else { 3_000 + round % 16 * 67 });
    let lines =
        |rest: String| format!("faultline 3\npattern {id} {params}{stock}\nseed {round}\n{rest}");

    let healthy = DragTrial::run(lines(format!("until {END}")));
    let requests = &healthy.experience.requests;
    assert!(!healthy.experience.is_counted || !requests.is_empty(), "{id} has no traffic");
    // Waiting for one's turn at a lock is not harm.
    let usual = requests.iter().map(Request::wait).max().unwrap_or_default();
    let patience = (usual * 2).clamp(Duration::secs(2), Duration::secs(8));

    let mut scripts = EARLIER_ENDS.map(|end| format!("until {end}")).to_vec();
    let before = run(&lines(format!("until {fault_at}")));
    let client = requests.iter().map(|request| request.client).min();
    if client.is_some() || !before.info().leading.is_empty() {
        let faults = gestures::all(before.as_ref(), client);
        scripts.extend(faults.iter().map(|fault| format!("at {fault_at} {fault}\nuntil {END}")));
    }
    let trials = scripts.into_iter().map(|script| DragTrial::run(lines(script)));
    [healthy].into_iter().chain(trials).map(|trial| trial.judge(patience)).collect()
}

/// The whole numbers in a text, whose thousands may be grouped.
fn numbers(text: &str) -> Vec<u64> {
    text.replace(',', "")
        .split(|letter: char| !letter.is_ascii_digit())
        .filter_map(|digits| digits.parse().ok())
        .collect()
}

#[test]
fn the_headline_says_what_users_got() {
    let entries = ALL.iter().filter(|entry| is_tested(entry) && entry.info.family != "Incidents");
    let defaults = entries.map(|entry| (entry.info.id, ""));
    let settings = defaults.chain(SETTINGS.iter().copied().filter(|(id, _)| is_asked(id)));

    let results: Vec<_> = settings
        .flat_map(|(id, params)| (0..seeds(4)).flat_map(move |round| drag(id, params, round)))
        .collect();
    let runs = results.len();
    let failures: Vec<String> = results.into_iter().filter_map(Result::err).collect();
    println!("{} of {runs} headlines are right", runs - failures.len());
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

#[test]
fn wrong_headlines_are_caught() {
    let healthy = "pattern raft";
    let stalled = "pattern raft\nat 3s crash n0 n1 n2";
    let overloaded = "pattern load-balancer clients=8 servers=1";
    let lossy = "pattern kafka acks=1\nat 2s partition p0 b0 | c0 b1 b2 k0 k1 g0";
    let cases = [
        (healthy, Tone::Warning, "Blocked for 1 s", "a healthy run raises an alarm"),
        (healthy, Tone::Good, "1 request succeeded", "served: it says 1,"),
        (stalled, Tone::Good, "No guarantee broken", "it raises no alarm"),
        (stalled, Tone::Warning, "Blocked for 12 s", "it omits or shortens an outage"),
        (stalled, Tone::Warning, "1 write has waited for 192 ms", "longest wait: it says 192ms"),
        (stalled, Tone::Warning, "2 writes have waited for up to 12 s", "waiting: it says 2,"),
        (overloaded, Tone::Harm, "1 of 1,200 requests failed", "unserved: it says 1,"),
        (overloaded, Tone::Harm, "No request has succeeded for 5 s", "succeeded during its outage"),
        (lossy, Tone::Harm, "3 acknowledged records lost", "lost or in a backlog: it says 3,"),
    ];

    for (lines, tone, sentence, objection) in cases {
        let mut trial = DragTrial::run(format!("{lines}\nuntil {END}"));
        trial.outage_from = None;
        trial.headline =
            Headline { tone, lead: sentence.into(), detail: String::new(), ..trial.headline };
        let report = trial.judge(Duration::secs(2)).expect_err(sentence);
        assert!(report.contains(objection), "{report}");
    }
}
