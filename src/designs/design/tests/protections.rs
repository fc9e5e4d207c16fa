//! Protections work together: whichever of them a lightly loaded design combines, it recovers from a short fault, and
//! nothing stays held.
//!
//! Each seed gives a design with every kind of block, random settings on each block and edge, and one fault. Requests
//! come at regular intervals and do not overlap, so no protection has a reason to fail one once the fault is forgotten.

use kernel::ids::Seed;
use kernel::rng::{Purpose, Rng};
use pattern::statistics::Gauges;
use run::Sim;

use super::outcome::{Outcome, scaled, start};

/// Settings that a part may get. Those of one entry, between bars, exclude each other.
type Settings = &'static [&'static str];

const CALL: Settings = &[
    "timeout=300ms|timeout=1s|timeout=3s",
    "deadline=500ms|deadline=2s",
    "retries=1|retries=2 retry-to=untried retry-on=refused,reset|retries=2 backoff=none|retries=3 budget=10%|retries=2 late=accept",
    "breaker=50%/4/1s|breaker=50%/4/1s breaker-probes=5 half-open=rate slow-call=200ms|breaker=20%/10/3s",
    "bulkhead=3|bulkhead=10",
    "pool=2|pool=4 pool-timeout=200ms",
    "limit=40/s",
    "throttle=2",
    "hedge=150ms",
    "check=500ms|check=1s check-timeout=300ms fall=2 rise=2|check=1s all-unhealthy=fail|slow-start=2s",
    "eject=2 eject-for=2s|eject=1 eject-for=1s eject-for-max=5s eject-max=50%|eject=1 eject-for=2s eject-trial",
    "reconnect=1..5s",
    "balance=least|balance=two-choices|balance=sticky|balance=hash",
    "idempotent",
    "fallback",
];
const DELIVERY: Settings =
    &["timeout=1s|timeout=5s", "retries=2", "backoff=fixed(20ms)", "idempotent"];
const SERVICE: Settings = &[
    "replicas=2|replicas=3|replicas=3 leader=1s|autoscale=2..4 at 70%",
    "workers=4|async|cores=1",
    "queue=0|queue=5",
    "cancellable",
    "supervised|memory=20MB request-memory=1MB supervised",
    "order=lifo|order=adaptive|order=priority",
    "limit=40/s",
];
const OPERATION: Settings = &["concurrency=3", "saga"];
const STORE: Settings = &[
    "replicas=3|replicas=3 mode=majority|replicas=2 mode=sync|replicas=2 mode=sync election=arbiter sync-timeout=1s|replicas=3 replication=stream",
    "shards=2",
    "workers=4",
    "queue=2",
    "order=lifo|order=adaptive",
    "isolation=snapshot|isolation=serializable|isolation=serializable serializable=ssi",
    "lock-timeout=200ms",
    "transaction-timeout=1s",
    "fencing",
    "deadlock-timeout=100ms",
    "max-connections=20",
    "queue-timeout=300ms",
];
const CACHE: Settings = &["stale-on-error", "early=100ms", "shards=2", "size=1"];
const BROKER: Settings = &[
    "partitions=3|partitions=2 poll=serial commit-interval=1s membership=dynamic|push|redelivery=timeout|max-length=5",
    "replicas=3|replicas=3 acks=leader",
    "capacity=10",
    "prefetch=1",
];

const UPDATES: &[&str] = &[
    "add orders 1",
    "x = lock orders; work 2ms; write orders x + 1",
    "transaction: x = read orders; add orders 1; add orders[key + 1] 1",
    "lease orders for 2s: write orders",
];
const EDGES: &[&str] = &[
    "door -> web",
    "web -> api",
    "web -> memo",
    "web -> prices",
    "api -> orders",
    "api -> events",
    "worker -> prices",
];
const BLOCKS: &[&str] = &["door", "web", "api", "memo", "prices", "orders", "events", "worker"];
/// Each with its repair. `%s` stands for a block or a node.
const FAULTS: &[(&str, &str)] = &[
    ("input %s errors 100%", "input %s reset"),
    ("input %s errors 50% before", "input %s reset"),
    ("input %s latency 2s", "input %s reset"),
    ("crash %s", "restart %s"),
    ("kill %s", "start %s"),
    ("pause %s", "resume %s"),
    ("isolate %s", "heal"),
];

/// The time between two requests. All times are in milliseconds.
const INTERVAL: u64 = 200;
/// How long a design has to work without any failure.
const CLEAN: u64 = 10_000;
/// When that begins: for most designs; after two default timeouts in a row and their backlog; and after adaptive
/// throttling, which remembers failures for minutes.
const SOON: u64 = 10_150;
const AFTER_TIMEOUTS: u64 = 90_150;
const AFTER_THROTTLING: u64 = 360_150;

struct Generator(Rng);

impl Generator {
    fn one_of<T: Copy>(&mut self, all: &[T]) -> T {
        all[self.0.below(all.len() as u64) as usize]
    }

    fn some_of(&mut self, settings: Settings) -> String {
        let mut chosen = Vec::new();
        for entry in settings {
            if self.0.below(3) == 0 {
                chosen.push(self.one_of(&entry.split('|').collect::<Vec<_>>()));
            }
        }
        chosen.join(" ")
    }

    fn design(&mut self) -> String {
        let [web, api, worker] = [SERVICE; 3].map(|settings| self.some_of(settings));
        let [order, orders, memo, events, delivery] =
            [OPERATION, STORE, CACHE, BROKER, DELIVERY].map(|settings| self.some_of(settings));
        let flight = self.one_of(&["", "single-flight", "single-flight"]);
        let door = self.one_of(&["", "abort-on-close", "replicas=2"]);
        let update = self.one_of(UPDATES);
        let edges: Vec<_> =
            EDGES.iter().map(|edge| format!("edge {edge} {}", self.some_of(CALL))).collect();
        let edges = edges.join("\n");
        // A balancer keeps no keys.
        let entrance = self.some_of(CALL).replace("idempotent", "");
        format!(
            "load users every {INTERVAL}ms keys=2\n  do door.buy\nbalancer door to=web {door}\n\
             service web {web}\n  on buy: prices.quote via memo; api.order\n\
             service api {api}\n  on order {order}:\n    work 2ms\n    {update}\n    publish events.placed\n\
             service worker {worker}\n  on events.placed: work 2ms; prices.report\n\
             external prices latency=10ms\ncache memo ttl=500ms {flight} {memo}\n\
             store orders {orders}\nbroker events {events}\n\
             edge users -> door {entrance}\nedge events -> worker {delivery}\n{edges}\nnetwork latency=0.4..0.6ms"
        )
    }

    /// A fault of up to 2 s, which begins while a request is under way.
    fn fault(&mut self, design: &str) -> String {
        let block = self.one_of(BLOCKS);
        let node = format!("{block}0");
        let has_nodes = start(design).sim.names().find(&node).is_some();
        let target = if has_nodes { self.one_of(&[block, &node]) } else { block };

        let (fault, repair) = self.one_of(FAULTS);
        let begin = 3_000 + self.0.below(40);
        let end = begin + self.one_of(&[100, 2_000, 2_000]);
        format!("at {begin}ms {fault}\nat {end}ms {repair}").replace("%s", target)
    }
}

/// The parts that fail anything after they should have recovered. Fallbacks hide that from the users.
fn unrecovered(outcome: &mut Outcome, since: u64) -> Vec<String> {
    let before = outcome.until(since).sim.statistics();
    let after = outcome.until(since + CLEAN).sim.statistics();

    let mut problems = Vec::new();
    for (before, after) in before.iter().zip(&after) {
        if before.errors != after.errors {
            problems.push(format!("{} still fails: {:?}", after.name, after.errors));
        }
        let done = after.successes - before.successes;
        if ["users", "worker"].contains(&&*after.name) && done != CLEAN / INTERVAL {
            problems.push(format!("{} has done {done}", after.name));
        }
    }
    problems
}

/// What is held after the last request has ended.
fn held(outcome: &Outcome) -> Vec<String> {
    let mut problems = Vec::new();
    for part in outcome.sim.statistics() {
        for node in &part.nodes {
            let Gauges { busy, queue, in_flight, lag, .. } = node.gauges;
            // Events count as lag. Their deliveries can begin at one leader, and end at another.
            let in_flight = if part.name == "events -> worker" { 0 } else { in_flight };
            if busy + queue + in_flight + lag + node.lock_waits > 0 {
                problems.push(format!("{} is not idle: {:?}", part.name, node.gauges));
            }
        }
    }

    let nodes = (0..outcome.sim.roles().len() as u16).map(kernel::ids::NodeId);
    for field in nodes.flat_map(|node| outcome.sim.node(node).view.fields) {
        let open = ["entries being filled", "prepared transactions", "sagas in the log"];
        if open.contains(&field.name) {
            problems.push(format!("{}: {}", field.name, field.value));
        }
    }
    if outcome.successes("audit") == 0 {
        problems.push("the table cannot be locked".into());
    }
    problems
}

/// What is wrong from a time on. At the end an audit locks the whole table, which it cannot while any lock is held.
fn problems(text: &str, since: u64) -> Vec<String> {
    let stop = since + CLEAN;
    let audit = stop + 1_000;
    let end = audit + 2_171;
    let mut outcome = start(&format!(
        "cron audit once at {audit}ms\n  do lock table orders\n{text}\n\
         at {stop}ms input users stop\nuntil {end}ms"
    ));
    [unrecovered(&mut outcome, since), held(outcome.until(end))].concat()
}

#[test]
fn any_protections_recover_from_a_short_fault_and_hold_nothing() {
    let mut failed = Vec::new();
    for seed in 0..scaled(100) {
        let mut generator = Generator(Rng::stream(Seed(seed), Purpose::Faults));
        let design = generator.design();
        let text = format!("{design}\n{}", generator.fault(&design));

        let mut found = problems(&text, SOON);
        if !found.is_empty() {
            found = problems(&text, AFTER_TIMEOUTS);
        }
        if !found.is_empty() && design.contains("throttle=") {
            found = problems(&text, AFTER_THROTTLING);
        }
        if !found.is_empty() {
            println!("seed {seed}:\n{text}\n# {}\n", found.join("\n# "));
            failed.push(seed);
        }
    }
    assert!(failed.is_empty(), "seeds {failed:?}");
}

#[test]
fn the_repetitions_of_a_saga_do_not_throttle_later_requests() {
    let text = "load users every 200ms\n  do api.order\nservice api\n  on order saga: add orders 1\n\
                store orders\nedge api -> orders throttle=2 backoff=none\n\
                at 3s input orders errors 100%\nat 5s input orders reset";
    assert_eq!(problems(text, SOON), [""; 0]);
}

/// The checks themselves.
#[test]
fn a_request_that_never_ends_is_noticed() {
    let text =
        "load users every 200ms keys=1\n  do lock orders; wait 1h\nstore orders lock-timeout=1s";
    let found = problems(text, SOON).join("\n");
    for problem in
        ["users still fails", "users has done 0", "orders is not idle", "cannot be locked"]
    {
        assert!(found.contains(problem), "{found}");
    }
}
