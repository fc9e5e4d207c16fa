//! A run in which a fault is injected into the leader.

use super::fault_rng;
use crate::leaders::Leaders;
use kernel::action::Action;
use kernel::ids::NodeId;
use kernel::record::EventKind;
use kernel::time::{Duration, Time};
use run::Sim;
use scenario::Scenario;

/// The fault comes at a random time in this range, or as soon after it as there is exactly one leader. The range
/// is as long as a timeout, so that all phases of the timers occur.
const FAULT: [Duration; 2] = [Duration::secs(6), Duration::secs(9)];

/// The longest time that a run waits for an event.
pub const TIMEOUT: Duration = Duration::secs(60);

/// The roles that only use what the leaders provide, unless they can lead themselves.
const OUTSIDERS: [&str; 4] = ["storage", "client", "broker", "consumer"];

/// A run with a leader that is about to fail.
pub struct Trial {
    /// The scenario.
    pub scenario: Scenario,
    /// Its run.
    pub sim: Box<dyn Sim>,
    /// The leader.
    pub leader: NodeId,
    /// When it fails.
    pub at: Time,
}

/// A period in which the leaders do not change.
pub struct Period {
    /// Its beginning.
    pub from: Time,
    /// Its end.
    pub until: Time,
    /// The nodes that believe they are the leader.
    pub leaders: Vec<NodeId>,
}

impl Trial {
    /// Runs a scenario until the time of its fault. The error says that it has no leader.
    pub fn of(scenario: Scenario) -> Result<Trial, String> {
        let earliest = Time::ZERO + fault_rng(scenario.setup.seed).between(FAULT[0], FAULT[1]);
        let mut sim = scenario.start()?;
        sim.seek(earliest)?;
        let settled = |it: &Period| it.until > earliest && it.leaders.len() == 1;
        let found = seek_until(&mut *sim, |sim| periods(sim).into_iter().find(settled))?;
        let Period { from, leaders, .. } = found
            .ok_or_else(|| format!("{} has no leader after {}", sim.info().name, sim.now()))?;
        Ok(Trial { scenario, sim, leader: leaders[0], at: from.max(earliest) })
    }

    /// Adds actions, each at an offset from the time of the fault, and a title that describes them.
    pub fn inject(&mut self, what: &str, actions: Vec<(Duration, Action)>) -> Result<(), String> {
        for (after, action) in actions {
            self.scenario.act(self.at + after, action)?;
        }
        self.scenario.retitle(&format!("{}: {what}", self.sim.info().name))?;
        self.sim.set_actions(self.scenario.setup.actions.clone())
    }

    /// The leader crashes.
    pub fn crash(&mut self) -> Result<(), String> {
        self.inject("the leader crashes", vec![(Duration::ZERO, Action::Crash(vec![self.leader]))])
    }

    /// Whether another node leads in a period after the fault.
    pub fn has_successor(&self, period: &Period) -> bool {
        period.from > self.at && period.leaders.iter().any(|node| *node != self.leader)
    }
}

/// Runs on, second by second, until the function returns a value or the timeout expires.
pub fn seek_until<T>(
    sim: &mut dyn Sim,
    find: impl Fn(&dyn Sim) -> Option<T>,
) -> Result<Option<T>, String> {
    let end = sim.now() + TIMEOUT;
    while sim.now() < end {
        sim.seek(sim.now() + Duration::secs(1))?;
        if let Some(found) = find(sim) {
            return Ok(Some(found));
        }
    }
    Ok(None)
}

/// Whether a node can lead.
pub fn can_lead(sim: &dyn Sim, node: NodeId) -> bool {
    sim.info().leading.iter().any(|(role, _)| *role == sim.roles()[node.index()])
}

/// Whether a node takes part in choosing the leader: it can lead, or belongs to the lock service.
pub fn elects(sim: &dyn Sim, node: NodeId) -> bool {
    let role = &sim.info().roles[usize::from(sim.roles()[node.index()])];
    can_lead(sim, node) || !OUTSIDERS.contains(&role.name)
}

/// The leaders of a run from its start to its cursor.
pub fn periods(sim: &dyn Sim) -> Vec<Period> {
    let (mut leaders, known) = (Leaders::new(sim), sim.position() as usize);
    let mut periods = Vec::new();
    let mut current = Period { from: Time::ZERO, until: Time::ZERO, leaders: Vec::new() };
    for (record, index) in sim.records().range(0..known).zip(0..) {
        if !matches!(record.what, EventKind::Moved { .. } | EventKind::Booted | EventKind::Crashed)
        {
            continue;
        }
        leaders.read(sim, index..known);
        if !leaders.ids().eq(current.leaders.iter().copied()) {
            current.until = record.at;
            let next =
                Period { from: record.at, until: record.at, leaders: leaders.ids().collect() };
            periods.push(std::mem::replace(&mut current, next));
        }
    }
    current.until = sim.now();
    periods.push(current);
    periods
}
