//! The time of `faultline review` on two threads, against one run of the same design: the first finding and the whole
//! review of a shop with 15 blocks, the review of four such shops as one design, and that of six blocks at 400 requests a
//! second. And the time until `faultline fix` prints its first repair of the shop. A slower engine would slow both sides of
//! those ratios, so the simulated time of the reviews is bounded too, which no machine affects.
//!
//! `cargo bench --bench review`
//!
//! `tests/e2e/findings.mjs` reviews the six blocks in the page. With the design engine at `opt-level = 2` that takes about 30 %
//! less time, but its chunk grows by 91 kB, so the page compiles it for size.
#![allow(
    clippy::disallowed_types,
    reason = "the stopwatch does not see the time of another process"
)]

mod stopwatch;

use std::io::{BufRead, BufReader, Write};
use std::process::{Child, Command, Stdio};
use std::time::Instant;

use operations::environment::Environment;
use operations::review::{Request, Settings};
use scenario::Scenario;
use stopwatch::ratio;

const SHOP: &str = include_str!("shop.faultline");
const BUSY: &str = include_str!("six-blocks.faultline");
/// The names of the shop's blocks and facts.
const NAMES: &str = "buyers visitors gateway auth catalog ads orders pay mailer bank smtp products ledger prices \
                     events charged placed mailed";

/// In seconds.
struct Times {
    first_finding: f64,
    whole: f64,
}

fn main() {
    let shop_run = single_run(SHOP);
    let shop = review("15-blocks", SHOP);
    ratio("review/first-finding-of-15-blocks-to-a-run", shop.first_finding / shop_run);
    ratio("review/15-blocks-to-a-run", shop.whole / shop_run);
    ratio("review/first-repair-of-15-blocks-to-a-run", first_repair() / shop_run);

    for (name, design) in [("6-busy-blocks", BUSY), ("60-blocks", &shops(4))] {
        ratio(&format!("review/{name}-to-a-run"), review(name, design).whole / single_run(design));
    }
    for (name, design) in [("15-blocks", SHOP), ("6-busy-blocks", BUSY)] {
        ratio(&format!("review/simulated-time-of-{name}-to-a-run"), simulated_runs(design));
    }
}

/// How many times as much simulated time all faults take under load as the design's own run.
fn simulated_runs(design: &str) -> f64 {
    let scenario = Scenario::parse(design, catalogue::ALL).expect("a design");
    let request = Request { scenario: &scenario, settings: Settings::default() };
    let report = operations::review::run(&request, &Environment::quiet(catalogue::ALL, 2));
    let table = report.unwrap_or_else(|_| panic!("the design can be reviewed")).table;

    let runs = (0..table.size()).filter_map(|experiment| table.runs(Some(experiment))).flatten();
    runs.map(|run| run.end).sum::<u64>() as f64 / scenario.until.0 as f64
}

/// The seconds that `faultline check` takes for a design. One run is short and noisy, so this is the mean of many.
fn single_run(design: &str) -> f64 {
    const RUNS: u32 = 30;

    let start = Instant::now();
    for _ in 0..RUNS {
        let output = spawn(&["check"], design).wait_with_output().expect("it ends");
        assert!(output.status.success(), "the design keeps its promises without faults");
    }
    (start.elapsed() / RUNS).as_secs_f64()
}

/// Several shops in the same zones. Each run simulates all of them, so four take sixteen times the work of one.
fn shops(count: u8) -> String {
    let (head, shop) = SHOP.split_at(SHOP.find("load ").expect("a load"));
    let (shop, end) = shop.split_at(shop.find("until ").expect("an end"));

    let is_separator = |letter: char| !letter.is_alphanumeric();
    let copy = |suffix: char| {
        shop.split_inclusive(is_separator).map(move |piece| {
            let word = piece.trim_end_matches(is_separator);
            match NAMES.split_whitespace().any(|name| name == word) {
                true => piece.replacen(word, &format!("{word}-{suffix}"), 1),
                false => piece.into(),
            }
        })
    };
    format!("{head}{}{end}", ('a'..).take(count.into()).flat_map(copy).collect::<String>())
}

fn review(name: &str, design: &str) -> Times {
    let start = Instant::now();
    let mut child = spawn(&["review", "--threads=2"], design);

    // A report is too short to fill its pipe meanwhile.
    let notices =
        BufReader::new(child.stderr.take().expect("a pipe")).lines().map_while(Result::ok);
    let found = notices.filter(|line| line.starts_with("found: "));
    let times: Vec<f64> = found.map(|_| start.elapsed().as_secs_f64()).collect();
    let report = child.wait_with_output().expect("it ends").stdout;

    let first_finding = *times.first().expect("there is a finding");
    let whole = start.elapsed().as_secs_f64();
    let report = String::from_utf8_lossy(&report);
    let headline = report.lines().next().expect("there is a report");
    println!("{whole:>8.1} s for {name}, {first_finding:.1} s to the first finding: {headline}");
    Times { first_finding, whole }
}

/// The seconds until a confirmed repair of the shop is printed, while its bank is slow.
fn first_repair() -> f64 {
    let faults = "at 5s input bank latency 700ms\nat 10s input bank reset\nuntil";
    let design = SHOP.replace("until", faults);
    let start = Instant::now();
    let mut child = spawn(&["fix", "--threads=2"], &design);

    let mut lines =
        BufReader::new(child.stdout.take().expect("a pipe")).lines().map_while(Result::ok);
    let first = lines.find(|line| line.starts_with("Repair: ")).expect("there is a repair");
    let took = start.elapsed().as_secs_f64();

    lines.for_each(drop);
    child.wait().expect("it ends");
    println!("{took:>8.1} s to the first repair: {first}");
    took
}

/// Starts a command of the program, with a design as its input.
fn spawn(args: &[&str], design: &str) -> Child {
    let mut command = Command::new(env!("CARGO_BIN_EXE_faultline"));
    command.args(args).arg("-");
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());

    let mut child = command.spawn().expect("the program runs");
    child.stdin.take().expect("a pipe").write_all(design.as_bytes()).expect("it reads the design");
    child
}
