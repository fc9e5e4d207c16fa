//! What an exploration has left out, in sentences.

use explore::coverage::{Coverage, Unchecked};
use kernel::action::Action;
use kernel::prose::{count, plural};
use run::exploration::{Budget, Exploration, ExplorationEnd};
use scenario::Scenario;
use serde::Serialize;

/// Something that was not explored.
#[derive(Serialize)]
pub struct Omission {
    pub id: &'static str,
    pub text: String,
}

/// All that an exploration of a scenario has left out, the most important first.
pub fn omissions(
    scenario: &Scenario,
    budget: Budget,
    exploration: &Exploration,
    coverage: &Coverage,
) -> Vec<Omission> {
    let steps = exploration.progress.depth.saturating_sub(1);
    let bound = match exploration.verdict {
        ExplorationEnd::StepLimit => Some("--depth"),
        ExplorationEnd::StateLimit => Some("--states"),
        ExplorationEnd::Exhausted | ExplorationEnd::Violated(_) => None,
    };
    let timers =
        |limit| format!("paths with more than {} (--timers)", count(limit, "expired timer"));
    let choices =
        "other outcomes of a random choice, and other orders among a node's timers of one kind";
    let all = [
        ("time", Some(time(coverage))),
        (
            "steps",
            bound.map(|flag| format!("paths of more than {} ({flag})", count(steps, "step"))),
        ),
        ("timers", budget.timers.map(timers)),
        ("faults", Some(faults(scenario, budget))),
        ("choices", Some(choices.into())),
        ("scenario", ignored(scenario)),
    ];
    all.into_iter().filter_map(|(id, text)| Some(Omission { id, text: text? })).collect()
}

/// The properties that were not checked, in a line for each reason.
pub fn unchecked(coverage: &Coverage) -> Vec<String> {
    let reasons = [
        (Unchecked::Liveness, "liveness"),
        (Unchecked::History, "client histories"),
        (Unchecked::KnownLimitation, "known limitations, unless --property names one"),
        (Unchecked::NotSelected, "not named by --property"),
        (Unchecked::NotApplicable, "not applicable"),
    ];
    let line = |(reason, words)| {
        let ids = coverage.unchecked.iter().filter(|it| it.1 == reason).map(|it| it.0);
        let ids: Vec<_> = ids.collect();
        (!ids.is_empty()).then(|| format!("{} ({words})", ids.join(", ")))
    };
    reasons.into_iter().filter_map(line).collect()
}

/// The number of a scenario's actions that an exploration ignores.
pub fn ignored_actions(scenario: &Scenario) -> usize {
    scenario.setup.actions.iter().filter(|it| !matches!(it.action, Action::Input(..))).count()
}

fn time(coverage: &Coverage) -> String {
    let readers = match (coverage.handlers_read_clocks, coverage.checks_read_time) {
        (false, false) => return "the passage of time; no node read a clock on these paths".into(),
        (true, false) => "nodes read their clocks",
        (false, true) => "checks depend on the time",
        (true, true) => "nodes read their clocks and checks depend on the time",
    };
    format!(
        "the passage of time, although {readers}: timers fire, but by the clock no lease or deadline ever expires; \
         `faultline search` runs with time"
    )
}

fn faults(scenario: &Scenario, budget: Budget) -> String {
    let beyond = |limit, noun: &str| match limit {
        0 => plural(noun),
        _ => format!("more than {}", count(limit, noun)),
    };
    let crashes = beyond(budget.crashes, "crash");
    let duplicates = beyond(budget.duplicates, "duplicated message");
    let never_crash = scenario.info().roles.iter().filter(|role| !role.fails).map(|role| role.name);
    let never_crash = match never_crash.collect::<Vec<_>>().join(" or ") {
        roles if roles.is_empty() || budget.crashes == 0 => String::new(),
        roles => format!(", any crash of {roles}"),
    };
    format!(
        "{crashes} (--crashes){never_crash}, {duplicates} (--duplicates), disk loss, clock faults"
    )
}

/// What the scenario says and the exploration does not use.
fn ignored(scenario: &Scenario) -> Option<String> {
    let actions = ignored_actions(scenario);
    let default_network = Scenario::new(scenario.pattern).setup.network;
    let parts = [
        (actions > 0).then(|| format!("{} other than inputs", count(actions, "action"))),
        (scenario.setup.network != default_network).then(|| "network settings".into()),
    ];
    let parts: Vec<String> = parts.into_iter().flatten().collect();
    (!parts.is_empty()).then(|| format!("the scenario's {}", parts.join(" and ")))
}

/// The result of an exploration, and what it has left out.
pub struct Explored {
    pub exploration: Exploration,
    pub coverage: Coverage,
    pub omitted: Vec<Omission>,
}

impl Explored {
    /// Why the absence of violations proves little, if that is so.
    pub fn inconclusive(&self) -> Option<&'static str> {
        explore::coverage::inconclusive(&self.exploration, &self.coverage)
    }
}
