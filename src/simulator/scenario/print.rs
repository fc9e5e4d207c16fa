//! Prints the canonical text of a scenario.
//!
//! The header comes first, then actions and notes in order of time. Parameters and safeguards are
//! in the order of their declaration, without defaults. At equal times actions come before notes,
//! because notes describe what has happened. Branches follow, each as its difference to the trunk.

use std::fmt;

use super::branch::{Branch, shared_until};
use super::end::implied_by;
use super::header::NOTHING;
use super::timed::Grammar;
use super::{Note, Scenario, VERSION, places, requirements, sides, versions};
use kernel::action::{LinkChange, LinkSettings, Timed};
use kernel::ids::Names;
use kernel::order::by_key;
use run::syntax;

impl fmt::Display for Scenario {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "faultline {}", versions::of(self))?;
        if !self.title.is_empty() {
            writeln!(f, "title {}", self.title)?;
        }
        write_pattern(f, self)?;
        write_statements(f, self)?;
        if !self.setup.without.is_empty() {
            writeln!(f, "without {}", self.setup.without.join(" "))?;
        }
        write_requirements(f, self, &[])?;
        write_network(f, &self.setup.network, &versions::network(self.pattern, VERSION))?;
        writeln!(f, "seed {}", self.setup.seed)?;
        write_names(f, self)?;
        write_timed(f, self, &self.setup.actions, &self.notes)?;
        writeln!(f, "until {}", self.end_in_words(&self.end()))?;
        self.branches.iter().try_for_each(|branch| write_branch(f, self, branch))?;
        self.proposal.fmt(f)
    }
}

impl Scenario {
    /// Whether a setting such as `every=0ms` switches the automatic workload off.
    pub fn switches_off(&self, setting: &str) -> bool {
        setting == self.pattern.info.workload && setting.ends_with("=0ms")
    }
}

/// Writes the block of a branch.
fn write_branch(f: &mut fmt::Formatter<'_>, trunk: &Scenario, branch: &Branch) -> fmt::Result {
    let Branch { name, from, scenario } = branch;
    let (ours, theirs) = (&trunk.setup, &scenario.setup);
    writeln!(f, "branch {name} from {}", (*from).min(shared_until(trunk, scenario)))?;
    if !scenario.title.is_empty() {
        writeln!(f, "title {}", scenario.title)?;
    }
    let other_pattern = trunk.pattern.info.id != scenario.pattern.info.id;
    if other_pattern || ours.params != theirs.params {
        write_pattern(f, scenario)?;
    }
    let has_statements = other_pattern || places::without(trunk) != places::without(scenario);
    if has_statements {
        write_statements(f, scenario)?;
    }
    let without: &[_] = if other_pattern { &[] } else { &ours.without };
    if theirs.without.is_empty() && !without.is_empty() {
        writeln!(f, "without {NOTHING}")?;
    } else if theirs.without != without {
        writeln!(f, "without {}", theirs.without.join(" "))?;
    }
    let inherited = if other_pattern { Vec::new() } else { requirements::of(trunk) };
    write_requirements(f, scenario, &inherited)?;
    write_network(
        f,
        &theirs.network,
        &versions::inherited_network(trunk, scenario.pattern, VERSION),
    )?;
    if theirs.seed != ours.seed {
        writeln!(f, "seed {}", theirs.seed)?;
    }
    if other_pattern {
        write_names(f, scenario)?;
    }
    let (actions, notes) = trunk.own(branch);
    write_timed(f, scenario, actions, notes)?;
    let end = scenario.end();
    // Comments at the end of a text belong to the trunk, so a line has to follow these.
    let last = places::without(scenario).last().filter(|_| has_statements);
    let ends_with_comment = last.is_some_and(|line| line.trim_start().starts_with('#'))
        || actions.is_empty() && !sides::comments(scenario).is_empty();
    if ends_with_comment || end != implied_by(trunk, scenario) {
        writeln!(f, "until {}", scenario.end_in_words(&end))?;
    }
    Ok(())
}

fn write_pattern(f: &mut fmt::Formatter<'_>, scenario: &Scenario) -> fmt::Result {
    write!(f, "pattern {}", scenario.pattern.info.id)?;
    for (key, value) in &scenario.setup.params {
        write!(f, " {key}={value}")?;
    }
    writeln!(f)
}

fn write_statements(f: &mut fmt::Formatter<'_>, scenario: &Scenario) -> fmt::Result {
    requirements::other_statements(scenario).iter().try_for_each(|line| writeln!(f, "{line}"))
}

/// Writes the required properties, unless they are the inherited ones.
fn write_requirements(
    f: &mut fmt::Formatter<'_>,
    scenario: &Scenario,
    inherited: &[&str],
) -> fmt::Result {
    if requirements::of(scenario) == inherited {
        return Ok(());
    }
    writeln!(f, "{} {}", requirements::KEYWORD, requirements::write(scenario))
}

fn write_names(f: &mut fmt::Formatter<'_>, scenario: &Scenario) -> fmt::Result {
    scenario.given_names.iter().try_for_each(|(node, name)| writeln!(f, "name {node} {name}"))
}

/// Writes the network settings that differ from the inherited ones.
fn write_network(
    f: &mut fmt::Formatter<'_>,
    network: &LinkSettings,
    implied: &LinkSettings,
) -> fmt::Result {
    let change = changed(network, implied);
    if change == LinkChange::default() {
        return Ok(());
    }
    writeln!(f, "network {}", syntax::write_change(&change))
}

/// The network settings that differ from the inherited ones.
pub(super) fn changed(network: &LinkSettings, implied: &LinkSettings) -> LinkChange {
    LinkChange {
        latency: (network.latency != implied.latency).then_some(network.latency),
        loss: (network.loss != implied.loss).then_some(network.loss),
        duplication: (network.duplication != implied.duplication).then_some(network.duplication),
        order: (network.order != implied.order).then_some(network.order),
    }
}

fn write_timed(
    f: &mut fmt::Formatter<'_>,
    scenario: &Scenario,
    actions: &[Timed],
    notes: &[Note],
) -> fmt::Result {
    sides::comments(scenario).iter().try_for_each(|line| writeln!(f, "{line}"))?;
    timed_lines(scenario, actions, notes).iter().try_for_each(|line| writeln!(f, "{line}"))
}

pub(super) fn timed_lines(scenario: &Scenario, actions: &[Timed], notes: &[Note]) -> Vec<String> {
    // If the parameters are invalid, the nodes have no names, and "?" is printed.
    let names = scenario.names().unwrap_or_default();
    let mut lines = Grammar::of(scenario, &names).write_for(scenario, actions);
    lines.extend(notes.iter().map(|note| (note.at, write_note(note, &names))));
    by_key(&mut lines, |(at, _)| at.0);
    lines.iter().map(|(at, line)| format!("at {at} {line}")).collect()
}

pub(super) fn write_note(note: &Note, names: &Names) -> String {
    let node = note.node.map_or("-", |id| names.of(id));
    format!("note {node} {}", note.text)
}
