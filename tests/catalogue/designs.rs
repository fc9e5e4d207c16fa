//! Random legal designs under all kinds of fault: each run ends without a panic, and time passes in it.

use std::fmt::Write;
use std::panic::{AssertUnwindSafe, catch_unwind};

use super::is_asked;
use crate::common::{scenario, seeds};
use catalogue::ALL;
use kernel::ids::Seed;
use kernel::rng::{Purpose, Rng};
use pattern::fault::Fault;
use scenario::Scenario;
use search::random::{Options, RandomSearch};

/// A run is followed up to so many records. Retries can multiply them without limit.
const RECORDS: u32 = 40_000;

/// The settings of each kind of statement. Of those that bars separate, at most one is used.
const LOAD: &str = "keys=3|keys=zipf(50) priority=low";
const SERVICE: &str = "replicas=2|replicas=3|replicas=5 workers=1|workers=4 queue=0|queue=3 async \
    order=lifo|order=adaptive|order=priority slowdown=5% warmup=2s leader=300ms|leader=1s limit=5/s";
const EXTERNAL: &str = "latency=20ms~|latency=exp(50ms,4) errors=20%|errors=100% replicas=2";
const STORE: &str = "read=0ms|read=30ms write=0ms|write=exp(20ms) workers=1|workers=2 queue=0|queue=2 \
    order=lifo|order=adaptive|order=priority outbox=bus.stored";
const CACHE: &str = "lifetime=0ms|lifetime=1s latency=0ms size=1 single-flight sliding early=200ms";
const EDGE: &str = "timeout=5ms|timeout=100ms|timeout=1s retry=1|retry=3 budget=10% \
    backoff=fixed(0ms)|backoff=fixed(20ms) breaker=50%/4/500ms|breaker=0%/1 hedge=1ms|hedge=50ms \
    balance=random|balance=least|balance=two-choices check=200ms slow-start=1s throttle=1 idempotent";
const PROMISES: &str = "aa at most once|aa => bb within 500ms|aa = bb within 1s|never aa and bb|\
    users answered within 200ms for 90%|own writes are read from rows|own writes are read from copies|\
    no old leader overwrites rows|recovers within 1s";

fn pick<'a>(rng: &mut Rng, choices: &'a str) -> &'a str {
    one_of(rng, &choices.split('|').collect::<Vec<_>>())
}

fn some(rng: &mut Rng, settings: &str) -> String {
    let one_in = one_of(rng, &[1, 2, 2, 4]);
    let mut chosen = Vec::new();
    for setting in settings.split(' ') {
        if rng.below(one_in) == 0 {
            chosen.push(pick(rng, setting));
        }
    }
    chosen.join(" ")
}

/// Some steps that call only these services.
fn steps(rng: &mut Rng, services: &[&str], publishes: bool) -> String {
    let mut calls: Vec<String> = services.iter().map(|it| format!("{it}.ask")).collect();
    calls.extend(["bank.pay", "read rows", "read copies"].map(String::from));
    if publishes {
        calls.extend(["write rows", "write copies", "bus.sent"].map(String::from));
    }
    let call = |rng: &mut Rng| &calls[rng.below(calls.len() as u64) as usize];
    let step = |_| {
        let step = match rng.below(10) {
            0 => pick(rng, "work 0ms|work 1..30ms|work exp(100ms)|fail").into(),
            1 => pick(rng, "fact aa|fact bb|fact aa -1").into(),
            2 => format!("{} & {}", call(rng), call(rng)),
            3 => format!("{} via memo", call(rng)),
            4 => format!("{} undo {}", call(rng), call(rng)),
            5 if publishes => return format!("lock rows; {}; write rows", call(rng)),
            _ => call(rng).clone(),
        };
        format!("{step}{}", pick(rng, "||| if 50%| for 20%"))
    };
    (0..3).map(step).collect::<Vec<_>>().join("; ")
}

/// The design with this number.
fn design(number: u64) -> Scenario {
    let rng = &mut Rng::stream(Seed(number), Purpose::Faults);
    let mut text = String::from("pattern design\n");
    let mut line = |line: String| writeln!(text, "{line}").expect("a string takes it");
    for load in ["users", "robots"] {
        let arrivals = pick(rng, "open 10/s|every 200ms|closed 1|closed 3 think=exp(200ms)");
        line(format!("load {load} {arrivals} {}", some(rng, LOAD)));
        line(format!("  do fact aa; {}; fact bb", steps(rng, &["web", "web", "api"], true)));
    }
    for (service, callees) in [("web", &["api", "api"][..]), ("api", &[])] {
        line(format!("service {service} {}", some(rng, SERVICE)));
        line(format!("  on ask: {}", steps(rng, callees, true)));
        // A consumer that publishes could feed itself forever.
        line(format!("  on bus.{}: {}", pick(rng, "sent|stored"), steps(rng, &[], false)));
    }
    line(format!("external bank {}", some(rng, EXTERNAL)));
    line(format!("store rows {} {}", some(rng, STORE), some(rng, "unique fencing")));
    let mode = pick(rng, "async|async unique|sync|sync unique|quorum");
    line(format!("store copies replicas={} mode={mode} {}", pick(rng, "2|3|4"), some(rng, STORE)));
    line(format!("cache memo {}", some(rng, CACHE)));
    line(format!("broker bus {}", some(rng, "latency=0ms")));
    PROMISES.split('|').for_each(|promise| line(format!("promise {promise}")));
    let info = scenario(&text).info();
    for (from, to) in info.links {
        let [from, to] = [from, to].map(|role| info.roles[usize::from(*role)].name);
        text += &format!("edge {from}>{to} {}\n", some(rng, EDGE));
    }
    scenario(&format!("{text}until 8s"))
}

#[test]
fn random_designs_end_under_all_faults() {
    for number in (0..seeds(800)).filter(|_| is_asked("design")) {
        let options = Options { faults: Fault::ALL.to_vec(), ..Options::default() };
        let search = RandomSearch::new(design(number), 0..0, options).expect("the design starts");
        let search = if number % 4 == 3 { search.with_failing_clients() } else { search };
        let scenario = search.scenario(number);
        assert!(Scenario::parse(&scenario.to_text(), ALL).is_ok(), "{scenario}");
        let ended = catch_unwind(AssertUnwindSafe(|| {
            let mut sim = scenario.start().expect("the design starts");
            sim.limit(RECORDS);
            let stopped = sim.seek(scenario.until).is_err();
            let middle = sim.records()[sim.position() as usize / 2].at;
            assert!(!stopped || middle < sim.now(), "time stands still at {middle}");
            let results = sim.assess();
            assert!(results.iter().all(|it| it.property.id != "state-diagram"), "{results:?}");
            sim.frame();
        }));
        assert!(ended.is_ok(), "design {number}:\n{scenario}");
    }
}

fn one_of<T: Copy>(rng: &mut Rng, choices: &[T]) -> T {
    choices[rng.below(choices.len() as u64) as usize]
}
