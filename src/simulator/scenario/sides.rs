//! Keeps which side of a partition is the main one, from which the others are cut off ([`pattern::sides`]).
//!
//! An action has only its sides, so the answer is stored beside the [`places`], and only where it is not the usual one. In a text,
//! `isolate users` says it. Other partitions get a comment that counts their sides from the left: `# main side 2 at 3s`.

use super::Scenario;
use super::places::{self, Fact, Part, Stored};
use kernel::action::{Action, Timed};
use kernel::ids::NodeId;
use kernel::time::Time;
use pattern::architecture::{Architecture, Kind};
use pattern::language::Group;
use pattern::sides::{Sides, left_behind};
use run::Sim;

/// What a scenario says about the sides of its partitions.
pub fn of(scenario: &Scenario) -> Sides {
    for_actions(scenario, &scenario.setup.actions)
}

pub(crate) fn has_partition(actions: &[Timed]) -> bool {
    actions.iter().any(|timed| matches!(timed.action, Action::Partition(_)))
}

/// [`of`] for any actions on the nodes of a scenario.
pub(crate) fn for_actions(scenario: &Scenario, actions: &[Timed]) -> Sides {
    // Most runs of a review have no partition, and need not read their design again.
    if has_partition(actions) { with_groups(scenario) } else { Sides::default() }
}

/// [`of`], with the groups of a design even if it has no partition.
pub fn with_groups(scenario: &Scenario) -> Sides {
    let stored = places::stored(scenario);
    let stated = stored.iter().filter_map(|stored| match stored.fact {
        Fact::MainSide(index) => Some((stored.at, index)),
        Fact::Place { .. } => None,
    });

    let design = scenario.architecture().unwrap_or_default();
    let loads = design.blocks.iter().filter(|block| block.kind == Kind::Load);
    Sides {
        stated: stated.collect(),
        users: loads.flat_map(|load| load.ids()).collect(),
        groups: groups(scenario, &design, &stored),
    }
}

/// The groups by which the sides of a design are named. A zone or a region that was dragged comes first, and any other last,
/// because a block that fills one has the same nodes.
fn groups(scenario: &Scenario, design: &Architecture, stored: &[Stored]) -> Vec<Group> {
    let mut groups = Vec::new();
    for Stored { fact, .. } in stored {
        if let Fact::Place { name, part: Some(part @ (Part::Zone | Part::Region)), .. } = fact
            && let Some(node) = scenario.names().ok().and_then(|names| names.find(name))
            && let Some(region) = design.region_of(node).map(|index| &design.regions[index])
        {
            let zone = region.zones.iter().find(|zone| zone.nodes.contains(&node));
            groups.extend(if *part == Part::Zone { zone } else { Some(&region.whole) }.cloned());
        }
    }

    for block in &design.blocks {
        // A block has its name with and without the nodes that it implies, such as its arbiter.
        for implied in [&block.auxiliary[..], &[]] {
            let nodes = block.ids().chain(implied.iter().copied()).collect();
            groups.push(Group { kind: "", name: block.label.clone(), nodes });
        }
    }
    let regions = design.regions.iter().map(|region| &region.whole);
    let zones = design.regions.iter().flat_map(|region| &region.zones);
    groups.extend(regions.chain(zones).filter(|group| group.nodes.len() > 1).cloned());
    groups
}

/// Tells a run what its scenario calls its nodes and the sides of its partitions.
pub fn label(sim: &mut dyn Sim, scenario: &Scenario) {
    sim.set_labels(&scenario.given_names, of(scenario));
}

/// States the main side of the partition that begins at a time. `None` leaves it to the usual rule.
pub fn set_main(scenario: &mut Scenario, at: Time, main: Option<usize>) {
    let mut stored = places::stored(scenario);
    stored.retain(|other| other.at != at || !matches!(other.fact, Fact::MainSide(_)));
    if let Some(main) = main
        && let Some(sides) = places::partition_at(scenario, at)
        && of(scenario).usual(sides) != main
    {
        stored.push(Stored { at, fact: Fact::MainSide(main) });
    }
    places::store(scenario, stored);
}

/// The main side that a scenario would have if the user made these sides at a time, by moving some nodes.
pub fn after_moving(
    scenario: &Scenario,
    now: Time,
    moved: &[NodeId],
    sides: &[Vec<NodeId>],
) -> Option<usize> {
    let before = places::unhealed(scenario, now).next();
    let main = before.and_then(|(at, sides)| sides.get(of(scenario).main(at, sides)));
    left_behind(main.map(Vec::as_slice), moved, sides)
}

/// Completes an action that was added from its text: what `isolate` names is cut off, however large it is.
pub fn note_text(scenario: &mut Scenario, at: Time, text: &str) {
    if says_isolate(text) {
        set_main(scenario, at, Some(0));
    }
}

/// Whether the text of an action begins with `isolate`, or with its synonym `cut off`.
pub fn says_isolate(text: &str) -> bool {
    let mut words = text.split_whitespace();
    matches!([words.next(), words.next()], [Some("isolate"), _] | [Some("cut"), Some("off")])
}

/// Whether `isolate` can say a partition with this main side, in a design with this many nodes.
pub(crate) fn is_isolation(sides: &[Vec<NodeId>], main: usize, nodes: usize) -> bool {
    let [others, isolated] = sides else { return false };
    main == 0 && others.is_sorted() && others.len() + isolated.len() == nodes
}

/// The comments that a text needs: all but those which its `isolate` implies.
pub(crate) fn comments(scenario: &Scenario) -> Vec<String> {
    let is_implied = |stored: &Stored| {
        let Some(sides) = places::partition_at(scenario, stored.at) else { return true };
        let Fact::MainSide(main) = stored.fact else { return false };
        scenario.pattern.language().is_some()
            && scenario.names().is_ok_and(|names| is_isolation(sides, main, names.0.len()))
    };
    places::stored(scenario).iter().filter(|stored| !is_implied(stored)).map(Stored::line).collect()
}

/// Completes a trunk or a branch whose actions are read, with its comments and the times of its `isolate` lines.
pub(crate) fn complete(scenario: &mut Scenario, comments: Vec<Stored>, isolations: &[Time]) {
    places::store(scenario, comments);
    for at in isolations {
        set_main(scenario, *at, Some(0));
    }
}

/// The main sides of the partitions that a branch shares with its trunk, except those that it states itself.
pub(crate) fn inherited(trunk: &Scenario, from: Time, own: &[Stored]) -> Vec<Stored> {
    let is_main = |stored: &Stored| matches!(stored.fact, Fact::MainSide(_));
    let mut shared = places::stored(trunk);
    shared.retain(|stored| {
        let is_restated = own.iter().any(|other| is_main(other) && other.at == stored.at);
        is_main(stored) && from > Time::ZERO && stored.at <= from && !is_restated
    });
    shared
}
