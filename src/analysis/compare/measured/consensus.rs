//! Compares consensus protocols from the clients' point of view.

use super::conclusion::Results;
use super::contenders::Contender;
use super::elections::{CANDIDATES, STALE, after_crash, elapsed};
use super::trial::{TIMEOUT, Trial, seek_until};
use super::{Column, ComparisonTable, Measurement, registrations};
use kernel::action::Action;
use kernel::dist::Latency;
use kernel::history::Outcome;
use kernel::ids::{NodeId, Seed};
use kernel::order::{QuantileMethod::Nearest, by_key};
use kernel::record::EventKind;
use kernel::time::{Duration, Time};
use run::Sim;
use run::entry::Entry;
use scenario::Scenario;

/// The latency of every message, so that the latency of a request counts its message delays.
pub const HOP: Duration = Duration::millis(10);

/// The time in which responses are counted: after the first election, without faults.
const STEADY: std::ops::Range<Time> = Time(10_000_000)..Time(20_000_000);

/// How long a follower is down.
const OUTAGE: Duration = Duration::secs(20);

/// What the protocols call the number of committed entries.
const COMMITTED: [&str; 3] = ["commitIndex", "decided slots", "high watermark"];

/// The table.
pub const TABLE: ComparisonTable = ComparisonTable {
    id: "consensus",
    name: "Consensus compared",
    summary: "One client sends a command every 400 ms to three servers. The election timeout is 2.5 to 3.5 s, heartbeats come every \
              second, and each message takes 10 ms. KRaft's client is a broker that registers after a restart; for these \
              requests its nodes fetch every 25 ms, in place of long polling.",
    columns: &[
        CANDIDATES,
        LATENCY,
        MESSAGES,
        FAILOVER,
        UNAVAILABLE,
        CATCH_UP,
        Column {
            help: "The leader's messages are delayed by up to 10 s. It counts if a follower accepts its write after one of \
                   its successor",
            ..STALE
        },
    ],
    has: |pattern| pattern.info.family == "Consensus" && Contender::of(pattern).is_ok(),
    conclude,
};

const LATENCY: Column = Column::time(
    "Answer to a request",
    "The median time from a client's request to its response, without faults",
    latency,
)
.titled("Request latency");

const MESSAGES: Column = Column::count(
    "Messages for a request",
    "How many more messages are sent with the client than without, divided by the number of responses. KRaft \
     polls with or without requests, so all messages of its leader during one request count",
    messages,
)
.titled("Messages per request");

const FAILOVER: Column = Column::time(
    "Next leader after a crash",
    "The failover time: from the leader's crash, at a random time, until another server leads. A split vote costs \
     another timeout",
    |pattern, seed| after_crash(scenario(pattern, seed)?, elapsed),
)
.or("not within 60s");

const UNAVAILABLE: Column = Column::time(
    "Next answer after a crash",
    "The time from the same crash until the client gets a response from the new leader. KRaft's broker is referred to the \
     old one until the election, and waits for a whole fetch timeout each time",
    crash,
)
.titled("Next response after a crash")
.or("not within 60s");

const CATCH_UP: Column = Column::count(
    "Messages to catch up",
    "How many messages a follower receives, after it was down for 20 s, until it has every committed entry. This shows \
     whether the implementation sends entries in batches, which every one of the protocols allows",
    catch_up,
);

/// The closing sentence.
fn conclude(results: &Results) -> String {
    format!(
        "With equal clusters and timeouts a request takes {} and the median failover {}, and the write of a stale leader is \
         accepted {}.",
        results.spread(&LATENCY),
        results.spread(&FAILOVER),
        results.where_it_happened(&[&STALE])
    )
}

/// A pattern in a network with equal latencies.
pub fn scenario(pattern: &'static Entry, seed: Seed) -> Result<Scenario, String> {
    let mut scenario = Contender::scenario(pattern, seed)?;
    scenario.setup.network.latency = Latency::Fixed(HOP);
    Ok(scenario)
}

/// A run without faults.
struct Steady {
    scenario: Scenario,
    sim: Box<dyn Sim>,
    /// The latencies of its requests.
    latencies: Vec<u64>,
}

fn steady(pattern: &'static Entry, seed: Seed) -> Result<Steady, String> {
    let mut scenario = scenario(pattern, seed)?;
    scenario.retitle(&format!("{}: requests without faults", pattern.info.name))?;
    scenario.until = STEADY.end;
    let mut sim = scenario.start()?;
    sim.seek(STEADY.end)?;
    let answers = answers(&*sim).filter(|(_, answered)| STEADY.contains(answered));
    let latencies = answers.map(|(asked, answered)| answered.since(asked).0).collect();
    Ok(Steady { scenario, sim, latencies })
}

/// Measures how long the client waits for its responses.
fn latency(pattern: &'static Entry, seed: Seed) -> Result<Measurement, String> {
    if registrations::apply_to(pattern) {
        return registrations::latency(pattern, seed);
    }
    let Steady { scenario, mut latencies, .. } = steady(pattern, seed)?;
    by_key(&mut latencies, |it| *it);
    Ok(Measurement { value: Nearest.of(&latencies, 500), scenario })
}

/// Measures the messages that requests add to those that the pattern sends anyway.
fn messages(pattern: &'static Entry, seed: Seed) -> Result<Measurement, String> {
    if registrations::apply_to(pattern) {
        return registrations::messages(pattern, seed);
    }
    let Steady { scenario, sim, latencies } = steady(pattern, seed)?;
    let mut quiet = scenario.clone();
    if let Some((key, value)) = pattern.info.workload.split_once('=') {
        quiet.set_param(key, value)?;
    }
    let mut without = quiet.start()?;
    without.seek(STEADY.end)?;
    let (added, answers) = (sent(&*sim).saturating_sub(sent(&*without)), latencies.len() as u64);
    Ok(Measurement { value: (added + answers / 2).checked_div(answers), scenario })
}

fn sent(sim: &dyn Sim) -> u64 {
    let sent = sim.records().iter().filter(|it| matches!(it.what, EventKind::Sent { .. }));
    sent.filter(|it| STEADY.contains(&it.at)).count() as u64
}

/// Measures the time from the crash of the leader to the first response that another node sent.
fn crash(pattern: &'static Entry, seed: Seed) -> Result<Measurement, String> {
    if registrations::apply_to(pattern) {
        return registrations::crash(pattern, seed);
    }
    let mut trial = Trial::of(scenario(pattern, seed)?)?;
    trial.crash()?;
    let Trial { mut scenario, mut sim, at, .. } = trial;
    let later = |sim: &dyn Sim| answers(sim).map(|it| it.1).filter(|it| *it > at + HOP).min();
    let next = seek_until(&mut *sim, later)?;
    scenario.until = sim.now();
    if let Some(next) = next {
        let text = format!("The client has a response again, {} after the crash.", next.since(at));
        scenario.note(next, None, &text)?;
        scenario.until = next + Duration::secs(1);
    }
    Ok(Measurement { value: next.map(|next| next.since(at).0), scenario })
}

/// Measures how many messages a follower needs to catch up after a crash.
fn catch_up(pattern: &'static Entry, seed: Seed) -> Result<Measurement, String> {
    let mut trial = match registrations::apply_to(pattern) {
        true => registrations::trial(pattern, seed)?,
        false => Trial::of(scenario(pattern, seed)?)?,
    };
    let another = |id: &NodeId| *id != trial.leader && committed(&*trial.sim, *id).is_some();
    let server =
        trial.sim.names().ids().find(another).ok_or("There is no other server with a log")?;
    let mut actions = vec![
        (Duration::ZERO, Action::Crash(vec![server])),
        (OUTAGE, Action::Restart(vec![server])),
    ];
    if registrations::apply_to(pattern) {
        actions.extend(registrations::restarts(&*trial.sim, OUTAGE)?);
    }
    trial.inject("a follower comes back after 20 s", actions)?;
    let Trial { mut scenario, mut sim, leader, at } = trial;
    sim.seek(at + OUTAGE)?;
    let (from, wanted) = (sim.position() as usize, committed(&*sim, leader));
    while committed(&*sim, server) < wanted {
        if sim.now() > at + OUTAGE + TIMEOUT || !sim.step() {
            return Err(format!("A follower of {} does not catch up", pattern.info.name));
        }
    }
    let text = format!("{} has every entry committed before it came back.", sim.names().of(server));
    scenario.note(sim.now(), Some(server), &text)?;
    scenario.until = sim.now() + Duration::secs(1);
    let records = sim.records().range(from..sim.position() as usize);
    let got =
        records.filter(|it| it.node == server && matches!(it.what, EventKind::Delivered { .. }));
    Ok(Measurement { value: Some(got.count() as u64), scenario })
}

/// The number of entries that a server knows to be committed; `None` if it shows no log.
pub fn committed(sim: &dyn Sim, server: NodeId) -> Option<u64> {
    let fields = sim.node(server).view.fields;
    fields.iter().find(|it| COMMITTED.contains(&it.name))?.value.parse().ok()
}

/// The invocation and response times of each completed request.
fn answers(sim: &dyn Sim) -> impl Iterator<Item = (Time, Time)> {
    let at = |record: usize| sim.records()[record].at;
    sim.history().iter().filter_map(move |operation| {
        let (answered, outcome) = operation.answer.as_ref()?;
        let done = matches!(outcome, Outcome::Done(_) | Outcome::Listed(_));
        done.then(|| (at(operation.invoked.index()), at(answered.index())))
    })
}
