//! Versions of the scenario language, so that every published text stays readable.
//!
//! The version is the number in the first line, `faultline 1`. In versions 2 and 3, patterns with a [`Language`] have
//! other defaults, and older statements are upgraded when they are read. Version 3 also adds `require`.
//! Version 4 only adds words to designs, and version 5 the input `demand`, the promise `RTO`, a balancer's `traffic` and
//! the aspects `pool` and `liveness`. They are read under any number, which just tells an older Faultline why it fails.
//!
//! All versions are read for all patterns. A scenario is written in version 1 unless it needs more.

use super::{Scenario, pins, requirements};
use kernel::action::{Action, LinkSettings, Timed};
use pattern::language::Language;
use run::entry::Entry;

/// The version with the present defaults, with which a new text begins.
pub const CURRENT: u32 = 3;
/// The newest version that can be read.
pub const NEWEST: u32 = 5;

/// The keys of designs that version 4 adds, and its new value of an older key.
const SETTINGS_OF_4: [&str; 9] = [
    "group",
    "storage",
    "warm",
    "poll-timeout-by",
    "backoff-for",
    "concurrent-retries",
    "check-worker",
    "eject-max-strict",
    "retry-to=any",
];

/// The version in which a scenario is written.
pub fn of(scenario: &Scenario) -> u32 {
    if with_branches(scenario).any(needs_version_5) {
        5
    } else if with_branches(scenario).any(needs_version_4) {
        4
    } else if has_requirement(scenario) || has_design(scenario) {
        CURRENT
    } else {
        1
    }
}

fn needs_version_5(scenario: &Scenario) -> bool {
    let is_new = |setting: &str| match setting.split_once('=') {
        Some(("assumed" | "confirmed", aspects)) => {
            aspects.split(',').any(|aspect| ["pool", "liveness"].contains(&aspect))
        }
        other => other.is_some_and(|(key, _)| key == "traffic"),
    };
    let mut statements = scenario.setup.statements.iter();
    crate::traffic::has_demand(scenario)
        || statements.any(|line| line.starts_with("promise RTO of ") || settings(line).any(is_new))
}

fn needs_version_4(Scenario { pattern, setup, .. }: &Scenario) -> bool {
    let is_new = |setting: &str| {
        let key = setting.split_once('=').map_or(setting, |(key, _)| key);
        SETTINGS_OF_4.contains(&key) || SETTINGS_OF_4.contains(&setting)
    };
    let warms_cache =
        |timed: &Timed| matches!(&timed.action, Action::Input(_, text) if text == "warm");

    pattern.language().is_some()
        && (setup.statements.iter().flat_map(|line| settings(line)).any(is_new)
            || pins::decisions(&setup.statements).next().is_some()
            || setup.actions.iter().any(warms_cache))
}

/// The settings in the canonical statement of a block or an edge, without its names, label and comment.
fn settings(statement: &str) -> impl Iterator<Item = &str> {
    let leading_words = match statement.split(' ').next() {
        Some(
            "load" | "cron" | "service" | "external" | "balancer" | "store" | "cache" | "broker",
        ) => 2,
        Some("edge") => 4,
        _ => usize::MAX,
    };
    let unquoted = statement.split('"').step_by(2).flat_map(str::split_whitespace);
    unquoted.take_while(|word| !word.starts_with('#')).skip(leading_words)
}

fn has_requirement(scenario: &Scenario) -> bool {
    with_branches(scenario).any(|branch| !requirements::of(branch).is_empty())
}

fn has_design(scenario: &Scenario) -> bool {
    with_branches(scenario).any(|branch| branch.pattern.language().is_some())
}

fn with_branches(trunk: &Scenario) -> impl Iterator<Item = &Scenario> {
    trunk.branches.iter().map(|branch| &branch.scenario).chain([trunk])
}

/// The network of a pattern in a text that does not state one.
pub fn network(entry: &Entry, version: u32) -> LinkSettings {
    let language = entry.language().filter(|_| version > 1);
    language.map_or_else(LinkSettings::default, Language::network)
}

/// The network of a branch with this pattern that does not state one: the pattern's default, with the settings
/// in which the trunk differs from its own.
pub fn inherited_network(trunk: &Scenario, entry: &Entry, version: u32) -> LinkSettings {
    let stated = super::print::changed(&trunk.setup.network, &network(trunk.pattern, version));
    network(entry, version).with(stated)
}
