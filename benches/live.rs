//! What ten times the run costs, for the live run of every pattern.
//!
//! Each runs for 30 s and for 300 s: without a fault, and with each of its nodes cut off for good. It runs as
//! `faultline check` runs it, and as the page does. A pattern's ratio is the worst of these.
//!
//! Two designs have higher ceilings, because their own retries multiply the messages behind a cut: the sagas of `payment`
//! retry forever, and the buyers of `api-resilience` for up to two minutes.
//!
//! `cargo bench --bench live`, or `cargo bench --bench live -- quorum crdt` for some patterns

mod stopwatch;

use std::hint::black_box;
use std::process::Command;

use kernel::time::{Duration, Time};
use operations::check::{self, Request};
use operations::progress::Progress;
use operations::source::Source;
use run::entry::Entry;
use scenario::Scenario;
use scenario::sandbox::Mode;
use stopwatch::{Stopwatch, median, peak_kibibytes, ratio};

/// The lengths of the two runs.
const SECONDS: [u64; 2] = [30, 300];
/// When the cut begins. The first elections are over by then.
const CUT_AT: &str = "2s";
/// How many pairs of runs are timed at most.
const PAIRS: usize = 5;
/// The variable that makes this program show the scenario in it, and print the memory that it took.
const SCENARIO: &str = "FAULTLINE_BENCH_SCENARIO";

fn main() {
    if let Ok(text) = std::env::var(SCENARIO) {
        let scenario = parse(&text);
        let before = peak_kibibytes();
        show(&scenario);
        return println!("{}", peak_kibibytes() - before);
    }

    let wanted: Vec<String> = std::env::args().skip(1).filter(|word| word != "--bench").collect();
    let mut pattern_memory: f64 = 0.0;
    let mut design_memory: f64 = 0.0;
    for entry in catalogue::ALL {
        let id = entry.info.id;
        if !wanted.is_empty() && !wanted.iter().any(|word| word == id) {
            continue;
        }

        let mut worst_time: f64 = 0.0;
        let worst_memory =
            if entry.language().is_some() { &mut design_memory } else { &mut pattern_memory };
        for case in cases(entry) {
            let checked = time(&case, check);
            let shown = time(&case, show);
            let memory = memory(&case);
            println!(
                "{id:>20} {:<18} check {checked} ms   page {shown} ms {memory} MiB",
                case.fault
            );
            worst_time = worst_time.max(checked.growth()).max(shown.growth());
            // Not every system reports memory.
            if memory.short > 0.0 {
                *worst_memory = worst_memory.max(memory.growth());
            }
        }
        if worst_time > 0.0 {
            ratio(&format!("live/time-of-ten-times/{id}"), worst_time);
        }
    }
    for (kind, worst) in [("patterns", pattern_memory), ("designs", design_memory)] {
        if worst > 0.0 {
            ratio(&format!("live/memory-of-ten-times/{kind}"), worst);
        }
    }
}

/// A live run with at most one fault.
struct Case {
    fault: String,
    text: String,
}

impl Case {
    fn scenario(&self, seconds: u64) -> Scenario {
        Scenario { until: Time::ZERO + Duration::secs(seconds), ..parse(&self.text) }
    }
}

fn parse(text: &str) -> Scenario {
    Scenario::parse(text, catalogue::ALL).expect("the scenario is valid")
}

/// The cases of a pattern; none if it has no live run.
fn cases(entry: &Entry) -> Vec<Case> {
    let Some(live) = Mode::Live.text(entry) else { return Vec::new() };
    let names = parse(&live).names().expect("the nodes have names");

    let mut cases = vec![Case { fault: "no fault".into(), text: live.clone() }];
    for node in names.ids() {
        let name = names.of(node);
        let others: Vec<&str> =
            names.ids().filter(|id| *id != node).map(|id| names.of(id)).collect();
        let text = format!("{live}at {CUT_AT} partition {name} | {}\n", others.join(" "));
        cases.push(Case { fault: format!("{name} cut off"), text });
    }
    cases
}

fn check(scenario: &Scenario) {
    let source = Source::named("live", scenario.clone());
    let options = check::Options::default();
    let requests = Request::for_branches(&source, [], None, options).expect("it has a trunk");
    let report = check::run(&requests[0], &Progress::default().spinner("checking"));
    assert!(report.is_ok_and(|report| report.stopped.is_none()), "the run reaches its end");
}

/// Runs a scenario with its records and its figure, and draws the last frame.
fn show(scenario: &Scenario) {
    let mut sim = scenario.start().expect("the run starts");
    if scenario.pattern.language().is_some() {
        sim.keep_window();
        sim.monitor().expect("a design has metrics");
    }
    sim.illustrate().expect("the figure follows the run");
    sim.seek(scenario.until).expect("the run reaches its end");
    black_box((sim.frame(), sim.figure(), sim.assess()));
}

/// What the two runs cost.
#[derive(Clone, Copy)]
struct Costs {
    short: f64,
    long: f64,
}

impl Costs {
    fn growth(self) -> f64 {
        self.long / self.short
    }
}

impl std::fmt::Display for Costs {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{:>5.1} × {:>6.1} = {:>7.1}", self.growth(), self.short, self.long)
    }
}

/// In milliseconds. The machine's speed drifts, so the two runs take turns, and the median pair counts.
fn time(case: &Case, run: fn(&Scenario)) -> Costs {
    let scenarios = SECONDS.map(|seconds| case.scenario(seconds));
    let total = Stopwatch::start();
    let mut pairs = Vec::new();
    // Noise matters little in long runs.
    while pairs.len() < PAIRS && total.seconds() < 2.0 {
        let [short, long] = scenarios.each_ref().map(|scenario| {
            let stopwatch = Stopwatch::start();
            run(scenario);
            stopwatch.milliseconds()
        });
        pairs.push(Costs { short, long });
    }
    median(pairs, |costs| costs.growth())
}

/// In mebibytes, as the page runs the case. Each run has a process of its own, because freed memory stays with a process.
fn memory(case: &Case) -> Costs {
    let [short, long] = SECONDS.map(|seconds| {
        let mut command = Command::new(std::env::current_exe().expect("this program has a file"));
        command.env(SCENARIO, case.scenario(seconds).to_string());
        let output = command.output().expect("it starts").stdout;
        let kibibytes: f64 = String::from_utf8_lossy(&output).trim().parse().expect("a number");
        kibibytes / 1024.0
    });
    Costs { short, long }
}
