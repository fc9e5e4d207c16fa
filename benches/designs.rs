//! The speed of designs: a checkout; a queue with ten workers, which is compared with two simulators for Python;
//! ten times the duration or the rate; and 100 blocks at 10,000 requests a second, against real time.
//!
//! `cargo bench --bench designs`; the comparison needs `pip install simpy ciw`.
//!
//! All runs use one core and keep no records. A record of a large design costs more than one of a small design. With thin LTO,
//! a request through M/M/10 takes 0.10 to 0.12 times as long as in SimPy.

mod entries;
mod stopwatch;

use std::process::Command;

use entries::DESIGN;
use scenario::Scenario;
use stopwatch::{Stopwatch, peak_kibibytes, ratio};

const CHECKOUT: &str = "faultline 3
pattern design
load users open 80/s
  do api.checkout
service api replicas=2 workers=32
  on checkout: work 2..5ms; stock.reserve & price.quote; pay.charge; write orders; fact placed
service stock
  on reserve: work 2ms
service price
  on quote: work 1ms
service pay
  on charge: bank.transfer; fact charged
external bank latency=80ms~
store orders write=8ms~
edge users -> api timeout=2s
promise charged at most once
until 600s
";

/// The same system as in `queues.py`, whose messages need no time.
const QUEUE: &str = "faultline 3
pattern design
network latency=0ms
load users open 900/s
  do api.work
service api workers=10 queue=10000
  on work: work exp(10ms)
until 400s
";

/// A store with three replicas, and a promise that has to remember writes.
fn replicated(rate: u32, seconds: u32) -> String {
    format!(
        "faultline 3
pattern design
load users open {rate}/s
  do write db; read db
store db replicas=3 workers=200
promise acknowledged writes stay in db
until {seconds}s
"
    )
}

/// A load, a tree of 85 services, ten stores and four caches. Each service calls its first child, and the other two
/// for a share of the requests: with 10 % a request makes about 8 calls, and with 50 % about 42.
fn tree(share: u32, rate: u32, seconds: u32) -> String {
    const SERVICES: u32 = 85;
    let mut text = format!(
        "faultline 3\npattern design\nload users open {rate}/s keys=zipf(1000000)\n  do s0.get\n"
    );
    for service in 0..SERVICES {
        let (child, store) = (3 * service + 1, service % 10);
        let steps = if child < SERVICES {
            let (second, third) = (child + 1, child + 2);
            format!("s{child}.get; s{second}.get if {share}%; s{third}.get if {share}%")
        } else if service % 7 == 0 {
            format!("write db{store}")
        } else if service % 3 == 0 {
            format!("read db{store} via c{}", service % 4)
        } else {
            format!("read db{store}")
        };
        let replicas = if service < 4 { 12 } else { 3 };
        text += &format!("service s{service} replicas={replicas} workers=256\n");
        text += &format!("  on get: work 1..3ms; {steps}\n");
    }
    text.extend((0..10).map(|store| format!("store db{store} workers=200\n")));
    text.extend((0..4).map(|cache| format!("cache c{cache} size=10000\n")));
    text + &format!(
        "edge users -> s0 timeout=2s retries=1\npromise p99 of users < 1s\nuntil {seconds}s\n"
    )
}

fn main() {
    small_designs();
    ten_times("replicated-store", (500, 20), replicated);
    ten_times("100-blocks", (1_000, 2), |rate, seconds| tree(10, rate, seconds));
    for (name, share, seconds) in [("42-calls", 50, 10), ("8-calls", 10, 600)] {
        let (took, records) = time(&tree(share, 10_000, seconds), 1);
        let (rate, peak) = (records / took, peak_kibibytes() / 1024);
        println!("{rate:>12.0} records/s through 100 blocks for {seconds} s, in {peak} MiB");
        ratio(&format!("designs/100-blocks-to-real-time/{name}"), took / f64::from(seconds));
    }
}

fn small_designs() {
    let (took, checkout) = time(CHECKOUT, 5);
    println!("{:>12.0} requests/s through a checkout of seven blocks", 80.0 * 600.0 / took);
    println!("{:>12.0} records/s\n", checkout / took);
    let (queued, queue) = time(QUEUE, 5);
    let ours = 900.0 * 400.0 / queued;
    println!("{ours:>12.0} requests/s through a queue with ten workers");
    for simulator in ["simpy", "ciw"] {
        match python(simulator) {
            Some(theirs) => {
                println!("{theirs:>12.0} with {simulator}, so {:.0} times as many", ours / theirs);
            }
            None => println!("{simulator} is not installed, and left out"),
        }
    }
    ratio("designs/record-of-checkout-to-queue", took / checkout / (queued / queue));
}

/// How many times as long a design takes with ten times its duration, and with ten times its rate.
fn ten_times(name: &str, (rate, seconds): (u32, u32), text: impl Fn(u32, u32) -> String) {
    let took = |rate, seconds| time(&text(rate, seconds), 3).0;
    let base = took(rate, seconds);
    ratio(&format!("designs/ten-times-the-duration/{name}"), took(rate, 10 * seconds) / base);
    ratio(&format!("designs/ten-times-the-rate/{name}"), took(10 * rate, seconds) / base);
}

/// The shortest time of several runs in seconds, and the number of records.
fn time(text: &str, runs: usize) -> (f64, f64) {
    let scenario = Scenario::parse(text, &[DESIGN]).expect("it is a scenario");
    let timed = (0..runs).map(|_| {
        let start = Stopwatch::start();
        let mut sim = scenario.start().expect("the setup is in order");
        sim.forget();
        sim.seek(scenario.until).expect("the run arrives");
        (start.seconds(), f64::from(sim.position()))
    });
    timed.min_by(|a, b| a.0.total_cmp(&b.0)).expect("there is a run")
}

/// Requests per second with a simulator for Python, if it is installed.
fn python(simulator: &str) -> Option<f64> {
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/benches/queues.py");
    let ran = Command::new("python3").args([script, simulator, "100"]).output().ok()?;
    let text = String::from_utf8(ran.stdout).ok()?;
    let (answered, took) = text.trim().split_once(' ')?;
    Some(answered.parse::<f64>().ok()? / took.parse::<f64>().ok()?)
}
