//! KRaft's cells in the table of consensus. The clients of its log are brokers, and their request is to be registered
//! after a restart.

use super::Measurement;
use super::consensus::{HOP, committed, scenario};
use super::trial::{TIMEOUT, Trial};
use kernel::action::Action;
use kernel::ids::{NodeId, Seed};
use kernel::record::{EventKind, Record};
use kernel::time::{Duration, Time};
use run::Sim;
use run::entry::Entry;

/// A restart adds two records, so the log grows as with a command every 400 ms.
const RESTART_EVERY: Duration = Duration::millis(800);

/// Whether a pattern is measured by the registrations of its broker.
pub fn apply_to(pattern: &Entry) -> bool {
    pattern.info.id == "kraft"
}

/// Runs up to the fault. Each fetch follows the last response closely, which stands in for Kafka's long polling.
pub fn trial(pattern: &'static Entry, seed: Seed) -> Result<Trial, String> {
    let mut scenario = scenario(pattern, seed)?;
    scenario.set_param("fetch_every", "25ms")?;
    Trial::of(scenario)
}

fn broker(sim: &dyn Sim) -> Result<NodeId, String> {
    let is_broker =
        |id: &NodeId| sim.info().roles[usize::from(sim.roles()[id.index()])].name == "broker";
    sim.names().ids().find(is_broker).ok_or_else(|| "There is no broker".into())
}

/// The actions that keep restarting the broker for a while.
pub fn restarts(sim: &dyn Sim, during: Duration) -> Result<Vec<(Duration, Action)>, String> {
    let broker = broker(sim)?;
    let restart = |nth| {
        [Action::Crash(vec![broker]), Action::Restart(vec![broker])]
            .map(|action| (RESTART_EVERY * nth, action))
    };
    Ok((0..during.0 / RESTART_EVERY.0).flat_map(restart).collect())
}

/// A registration, from the fetch that asks for it to the response that reports its commit.
struct Registration {
    trial: Trial,
    requested: Time,
    confirmed: Time,
}

/// Steps until a record after a time matches, and returns it.
fn next(
    sim: &mut dyn Sim,
    from: Time,
    matches: impl Fn(&dyn Sim, &Record) -> bool,
) -> Result<Record, String> {
    loop {
        let known = sim.position() as usize;
        if sim.now() > from + TIMEOUT || !sim.step() {
            return Err("The broker is not registered".into());
        }
        let mut new = sim.records().range(known..sim.position() as usize);
        if let Some(record) = new.find(|record| record.at >= from && matches(sim, record)) {
            return Ok(*record);
        }
    }
}

impl Registration {
    /// Restarts the broker at the time of the fault.
    fn of(mut trial: Trial, title: &str) -> Result<Registration, String> {
        trial.inject(title, restarts(&*trial.sim, RESTART_EVERY)?)?;
        let sim = &mut *trial.sim;
        let broker = broker(sim)?;
        sim.seek(trial.at)?;

        // A leader registers the broker with the first of its fetches that it accepts.
        let is_response = |sim: &dyn Sim, record: &Record| {
            matches!(record.what, EventKind::Sent { to, kind, .. }
                if to == broker && sim.info().messages[usize::from(kind)].name == "FetchResponse")
        };
        let accepted = next(sim, trial.at + HOP, is_response)?;
        let end = log_end(sim, accepted.node);
        let reported = next(sim, accepted.at, |sim, record| {
            is_response(sim, record) && committed(sim, record.node) >= end
        })?;

        let confirmed = reported.at + HOP;
        sim.seek(confirmed)?;
        trial.scenario.note(
            confirmed,
            Some(broker),
            "The broker learns that its registration is committed.",
        )?;
        trial.scenario.until = confirmed + Duration::secs(1);
        Ok(Registration { trial, requested: accepted.at - HOP, confirmed })
    }

    fn measured(self, value: u64) -> Measurement {
        Measurement { value: Some(value), scenario: self.trial.scenario }
    }
}

fn log_end(sim: &dyn Sim, controller: NodeId) -> Option<u64> {
    let fields = sim.node(controller).view.fields;
    fields.iter().find(|field| field.name == "log end offset")?.value.parse().ok()
}

/// How long a registration takes.
pub fn latency(pattern: &'static Entry, seed: Seed) -> Result<Measurement, String> {
    let registration = Registration::of(trial(pattern, seed)?, "a broker registers")?;
    let latency = registration.confirmed.since(registration.requested);
    Ok(registration.measured(latency.0))
}

/// The messages to and from the leader during a registration.
pub fn messages(pattern: &'static Entry, seed: Seed) -> Result<Measurement, String> {
    let registration = Registration::of(trial(pattern, seed)?, "a broker registers")?;
    let Registration { trial: Trial { sim, leader, .. }, requested, confirmed } = &registration;
    let during =
        sim.records().iter().filter(|record| (*requested..=*confirmed - HOP).contains(&record.at));
    let count = during
        .filter(|record| matches!(record.what, EventKind::Sent { to, .. } if [to, record.node].contains(leader)))
        .count();
    Ok(registration.measured(count as u64))
}

/// The time from the leader's crash until its successor has registered the broker.
pub fn crash(pattern: &'static Entry, seed: Seed) -> Result<Measurement, String> {
    let mut trial = trial(pattern, seed)?;
    trial.crash()?;
    let registration = Registration::of(trial, "the leader crashes, and a broker registers")?;
    let outage = registration.confirmed.since(registration.trial.at);
    Ok(registration.measured(outage.0))
}
