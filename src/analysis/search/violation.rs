//! The properties that a run of a scenario violates, and the part of the scenario that shows it.

use kernel::ids::NodeId;
use kernel::order::by_key;
use kernel::time::{Duration, Time};
use run::Sim;
use run::frame::{PropertyFrame, PropertyStatus};
use scenario::{Scenario, limits};

/// A property that a run violated.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ViolatedProperty {
    /// The property's id.
    pub property: &'static str,
    /// The property as a sentence.
    pub name: &'static str,
    /// When it was violated; for a liveness property, when waiting for it ended.
    pub at: Time,
    /// At which node; none for a liveness property.
    pub node: Option<NodeId>,
    /// The reason, as a sentence.
    pub why: String,
    /// Whether the run was outside the fault model by then.
    pub beyond: bool,
}

/// The result of checking the properties of a run.
#[derive(Clone, Debug, Default)]
pub struct CheckReport {
    /// The violations that count, earliest first.
    pub violations: Vec<ViolatedProperty>,
    /// Whether a property that the pattern guarantees was violated outside the fault model.
    pub beyond: bool,
    /// Whether the run reached a limit, and was only checked up to there.
    pub stopped: bool,
}

/// Runs a scenario to its end and checks all properties that the pattern guarantees, inside its
/// fault model. With `only`, it checks that one property, guaranteed or not. A scenario that cannot
/// start violates nothing.
pub fn check_scenario(scenario: &Scenario, only: Option<&str>) -> CheckReport {
    let Ok(mut sim) = scenario.start() else { return CheckReport::default() };
    sim.check_only();
    let stopped = sim.seek(scenario.until).is_err();
    check_properties(sim.as_ref(), sim.properties(), only, stopped)
}

/// Runs to a time, and then until all work that is pending at that time has completed or is stuck,
/// unless a fault excuses it, for at most ten more minutes. The error says that the run reached a limit.
pub fn run_until_decided(sim: &mut dyn Sim, until: Time) -> Result<(), String> {
    let deadlines = |sim: &dyn Sim| sim.assess().into_iter().map(|it| it.deadline);
    sim.seek(until)?;
    let end = (until + EXTENSION).min(limits::UNTIL);
    let mut undecided: Vec<Option<Time>> = deadlines(sim).collect();
    while let Some(last) = undecided.iter().flatten().max().filter(|_| sim.now() < end) {
        // The last step passes the deadline, so that the run is still stuck if shrinking shifts it a little.
        let step = Duration((last.since(until).0 / 8).next_multiple_of(STEP.0)).max(STEP);
        sim.seek((sim.now() + step).min(end))?;
        for (before, now) in undecided.iter_mut().zip(deadlines(sim)) {
            before.take_if(|before| Some(*before) != now);
        }
    }
    Ok(())
}

/// The shortest step by which a run is extended.
const STEP: Duration = Duration::millis(100);

/// The most by which a run is extended. Allowances grow with parameters, and can be hours long.
const EXTENSION: Duration = Duration::secs(600);

/// Checks the properties that a run has at its cursor.
pub(crate) fn check_properties(
    sim: &dyn Sim,
    properties: Vec<PropertyFrame>,
    only: Option<&str>,
    stopped: bool,
) -> CheckReport {
    let broken = |it: &PropertyFrame| {
        matches!(it.status, PropertyStatus::Violated(_) | PropertyStatus::Stuck { .. })
    };
    let beyond = properties.iter().any(|it| it.beyond && it.limit.is_none() && broken(it));
    let violations = properties.into_iter().filter_map(|it| violation(sim, it, only));
    let mut violations: Vec<ViolatedProperty> = violations.collect();
    by_key(&mut violations, |it| it.at.0);
    CheckReport { violations, beyond, stopped }
}

/// Like [`check_scenario`], but returns only the violations.
pub fn find_violations(scenario: &Scenario, only: Option<&str>) -> Vec<ViolatedProperty> {
    check_scenario(scenario, only).violations
}

/// The violation of a property up to the cursor of a run, whether or not the pattern guarantees it.
pub fn violation_of(sim: &dyn Sim, property: &str) -> Option<ViolatedProperty> {
    let found = sim.properties().into_iter().find(|it| it.id == property)?;
    violation(sim, found, Some(property))
}

/// The violation in a property's status. Known limitations and violations outside the fault model
/// count only if `only` names the property.
fn violation(
    sim: &dyn Sim,
    property: PropertyFrame,
    only: Option<&str>,
) -> Option<ViolatedProperty> {
    let counts = only.map_or(property.excuse().is_none(), |only| only == property.id);
    let (at, node, reason) = match property.status {
        _ if !counts => return None,
        PropertyStatus::Holds | PropertyStatus::Pending(_) => return None,
        PropertyStatus::Stuck { awaited, since } => {
            let reason = format!("{awaited}; it has been stuck since {since}");
            (sim.now(), None, reason)
        }
        PropertyStatus::Violated(breach) => (breach.at, Some(breach.node), breach.why),
    };
    let PropertyFrame { id, name, beyond, .. } = property;
    Some(ViolatedProperty { property: id, name, at, node, why: reason, beyond })
}

/// Truncates a scenario at the time of a violation, which later actions cannot influence.
pub fn up_to(scenario: &Scenario, at: Time) -> Scenario {
    let mut shorter = scenario.clone();
    // An action at that same time may be the cause, such as a resume or an input.
    shorter.setup.actions.retain(|timed| timed.at <= at);
    shorter.notes.retain(|note| note.at <= at);
    shorter.until = at;
    shorter
}
