//! The figure: a timeline of who was the primary when, and a grid of the value that each node has for each version.
//! In a label, `|` separates a long and a short form.

use super::properties::state;
use super::protocol::VALUE_STEP;
use super::{Cluster, Message, SplitBrain, State, Write};
use common::logs::talk;
use common::pool_figure::{axis, solid};
use common::quorum::{NodeSet, majority};
use kernel::vec_map::VecMap;
use pattern::figure::grid::{Cell, Column, Grid, Row};
use pattern::figure::timeline::{Lane, Timeline};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// How many versions are remembered, besides the first that was committed twice.
const WINDOW: u32 = 10;
const NO_QUORUM: &str = "no quorum: no writes|no quorum";

#[derive(Clone, Default)]
pub(super) struct Versions {
    /// The values of the latest versions.
    values: VecMap<u32, Vec<Stored>>,
    timeline: Timeline,
    primaries: NodeSet,
}

/// One value of a version, and the nodes in whose rows it is shown.
#[derive(Clone)]
struct Stored {
    value: u32,
    nodes: NodeSet,
    is_committed: bool,
}

/// A version that was committed with two values.
struct Conflict<'a> {
    version: u32,
    first: &'a Stored,
    second: &'a Stored,
}

impl Illustrator<SplitBrain> for Versions {
    fn observe(&mut self, params: &SplitBrain, cluster: &Cluster, step: &Step<SplitBrain>) {
        let id = step.node;
        let had_conflict = self.conflict().is_some();
        if let Some(pending) = cluster.node(id).and_then(|node| node.pending) {
            self.record(id, pending.write, false);
        }
        for (_, message) in step.sent() {
            if let Message::Stored(write) = message {
                self.record(id, *write, false);
            }
        }
        self.record(id, cluster.disk(id).committed, true);

        if !had_conflict && let Some(conflict) = self.conflict() {
            self.timeline.mark(id.into(), cluster.now, solid(conflict.label(), Hue::Violation));
        }
        self.observe_role(params, cluster, id);
    }

    fn figure(&self, params: &SplitBrain, cluster: &Cluster) -> Figure {
        let caption = match self.conflict() {
            Some(Conflict { version, first, second }) if version + WINDOW > self.latest() => {
                format!(
                    "Split brain: version {version} was committed as {} on one side and as {} on the other",
                    first.value, second.value
                )
            }
            _ => caption(params, cluster),
        };
        let lanes = collect(cluster.ids().map(|id| Lane::new(id, cluster.name(id))));
        Figure::new("Who is the primary", self.timeline.show(lanes, axis(cluster.now)), caption)
            .and("Value of each version", Content::Grid(self.grid(params, cluster)))
    }
}

impl Versions {
    /// Remembers that a node has a write, and forgets the versions that fall out of the window.
    fn record(&mut self, id: NodeId, Write { version, value }: Write, is_committed: bool) {
        let latest = self.latest();
        if version == 0 || version + WINDOW <= latest {
            return;
        }
        let values = self.values.get_or_insert_with(version, Vec::new);
        if values.iter().all(|stored| stored.value != value) {
            values.push(Stored { value, nodes: NodeSet::default(), is_committed });
        }
        // A node's row shows one value of each version. Once that is committed it is pinned, so that it stays in sight
        // when the node learns of the other side's value.
        let is_pinned = committed(values).any(|stored| stored.nodes.contains(id));
        for stored in values {
            stored.is_committed |= is_committed && stored.value == value;
            if !is_pinned && stored.value == value {
                stored.nodes.insert(id);
            } else if !is_pinned {
                stored.nodes.remove(id);
            }
        }
        if version > latest {
            let conflict = self.conflict().map(|conflict| conflict.version);
            self.values.retain(|old, _| old + WINDOW > version || Some(*old) == conflict);
        }
    }

    fn observe_role(&mut self, params: &SplitBrain, cluster: &Cluster, id: NodeId) {
        self.primaries.remove(id);
        let chip = match state(cluster, id) {
            Some(State::Primary) => {
                self.primaries.insert(id);
                Some(solid("primary", Hue::of(id)))
            }
            Some(State::Stalled) => Some(Chip::new(NO_QUORUM, Hue::Trying, Fill::Light)),
            Some(State::Standby) | None => None,
        };
        self.timeline.hold(id.into(), cluster.now, chip, None);

        let text = if self.primaries.len() > 2 { "several primaries" } else { "two primaries" };
        let hue = if params.quorum { Hue::Trying } else { Hue::Violation };
        // With a quorum, a handover between two that hear each other is not worth a band.
        let are_rivals = |a, b| a != b && !(params.quorum && talk(cluster, a, b));
        let is_split =
            self.primaries.iter().any(|a| self.primaries.iter().any(|b| are_rivals(a, b)));
        self.timeline.band(cluster.now, is_split.then_some((text, hue)));
    }

    fn latest(&self) -> u32 {
        self.values.iter().next_back().map_or(0, |(version, _)| *version)
    }

    /// The first version that was committed with two values.
    fn conflict(&self) -> Option<Conflict<'_>> {
        self.values.iter().find_map(|(version, values)| {
            let mut committed = committed(values);
            Some(Conflict {
                version: *version,
                first: committed.next()?,
                second: committed.next()?,
            })
        })
    }

    /// A column for each version, with empty ones for those to come. An outline marks both sides of a conflict, or else
    /// the nodes that have the latest committed write.
    fn grid(&self, params: &SplitBrain, cluster: &Cluster) -> Grid {
        let upcoming = self.latest() + 1..self.latest() + WINDOW;
        let versions = self.values.iter().map(|(version, _)| *version).chain(upcoming);
        let mut columns = vec![Column::new(0, "hears")];
        columns.extend(versions.map(|version| Column::new(version.into(), format!("v{version}"))));
        let mut grid = Grid {
            heading: "version".into(),
            columns,
            fixed: 1,
            is_sequence: true,
            letters: 4,
            rows: collect(cluster.ids().map(|id| self.row(params, cluster, id))),
            legend: vec![
                Chip::new("committed", Hue::Quiet, Fill::Light),
                Chip::new("not committed", Hue::Quiet, Fill::Dashed),
            ],
            ..Grid::default()
        };

        let rows = |stored: &Stored| collect(stored.nodes.iter().map(NodeId::index));
        let mut commits = self
            .values
            .iter()
            .filter_map(|(version, values)| Some((*version, committed(values).next()?)));
        if let Some(conflict) = self.conflict() {
            let column = conflict.version.into();
            grid.outline(column, rows(conflict.first), "", Hue::Violation);
            grid.outline(column, rows(conflict.second), conflict.label(), Hue::Violation);
        } else if let Some((version, stored)) = commits.next_back() {
            let count = stored.nodes.len();
            let is_majority = count >= majority(params.nodes);
            let (word, hue) =
                if is_majority { ("majority", Hue::Good) } else { ("minority", Hue::Bad) };
            let text = format!("{word}: {count} of {}|{word}", params.nodes);
            grid.outline(version.into(), rows(stored), text, hue);
        }
        grid
    }

    /// How many nodes this one hears, and then its value of each version in the colour of the writer.
    fn row(&self, params: &SplitBrain, cluster: &Cluster, id: NodeId) -> Row {
        let node = cluster.node(id);
        let state = state(cluster, id);
        let (status, hue, fill) = match state {
            Some(State::Primary) => ("primary", Hue::Leading, Fill::Solid),
            Some(State::Stalled) => ("stalled", Hue::Bad, Fill::Dashed),
            Some(State::Standby) | None => ("standby", Hue::Quiet, Fill::Outline),
        };
        let hears = node.map(|node| format!("{0}/{1}|{0}", node.reachable, params.nodes));
        let mut cells = vec![hears.map(|text| Cell::new(text, hue, fill))];
        cells.extend(self.values.iter().map(|(_, values)| {
            let stored = values.iter().find(|stored| stored.nodes.contains(id))?;
            // The last decimal digit of a value is the id of its writer.
            let writer = NodeId((stored.value % VALUE_STEP) as u16);
            let fill = if stored.is_committed { Fill::Light } else { Fill::Dashed };
            let cell = Cell::new(stored.value, Hue::of(writer), fill);
            Some(cell.with(format!("by {0}|{0}", cluster.name(writer))))
        }));
        Row {
            status: node.map(|_| (status.into(), hue)),
            note: (state == Some(State::Stalled)).then(|| (NO_QUORUM.into(), Hue::Bad)),
            ..Row::of(id, cluster.name(id), cells)
        }
    }
}

impl Conflict<'_> {
    fn label(&self) -> String {
        format!("v{} committed twice|committed twice", self.version)
    }
}

fn committed(values: &[Stored]) -> impl Iterator<Item = &Stored> {
    values.iter().filter(|stored| stored.is_committed)
}

fn caption(params: &SplitBrain, cluster: &Cluster) -> String {
    let nodes = params.nodes;
    let needed = usize::from(majority(nodes));
    let reach = |id| cluster.ids().filter(|other| talk(cluster, id, *other)).count();
    let in_state = |wanted| cluster.ids().filter(move |id| state(cluster, *id) == Some(wanted));
    let Some(primary) = in_state(State::Primary).next() else {
        if params.quorum && cluster.ids().all(|id| reach(id) < needed) {
            return format!(
                "No side has {needed} of the {nodes} nodes, so nobody can commit a write"
            );
        }
        return "There is no primary: a node takes over when it hears from no lower-numbered node"
            .into();
    };

    let name = cluster.name(primary);
    let count = reach(primary);
    if cluster.is_paused(primary) {
        format!("{name} is paused, and will still believe it is the primary when it resumes")
    } else if let Some(rival) = in_state(State::Primary).nth(1) {
        let outcome = if params.quorum {
            "only one can get a majority for each version"
        } else {
            "both can commit"
        };
        let rival = cluster.name(rival);
        format!("{name} and {rival} both believe they are the primary, and {outcome}")
    } else if params.quorum && count < needed {
        format!(
            "{name} still believes it is the primary, but it reaches only {count} of {nodes} and cannot commit"
        )
    } else if let Some(stalled) = in_state(State::Stalled).next() {
        let stalled = cluster.name(stalled);
        format!(
            "{name} commits with {count} of {nodes}; {stalled} has no quorum and accepts no writes"
        )
    } else {
        format!("{name} is the primary, and reaches {count} of {nodes} nodes")
    }
}
