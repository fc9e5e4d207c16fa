//! Versions of the scenario language, so that every published text stays readable.
//!
//! The version is the number in the first line, `faultline 1`. In versions 2 and 3, patterns with a [`Language`] have
//! other defaults, and older statements are upgraded when they are read. Version 3 also adds `require`.
//!
//! All versions are read for all patterns. A scenario is written in version 1 unless it needs more.

use super::{Scenario, requirements};
use kernel::action::LinkSettings;
use pattern::language::Language;
use run::entry::Entry;

/// The newest version.
pub const CURRENT: u32 = 3;

/// The version in which a scenario is written.
pub fn of(scenario: &Scenario) -> u32 {
    if has_requirement(scenario) || has_design(scenario) { CURRENT } else { 1 }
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
