//! The timeline: lanes with the states of nodes or node groups, the interesting moments, and the
//! times of faults.
//!
//! Each record is read once, so that a long run is not read again for every frame. The times of
//! network faults come from the actions: [`link_faults`]. Positions in pixels are computed with a
//! [`scale::Scale`].

pub mod branches;
pub mod impaired;
pub mod lane;
pub mod markers;
pub mod message_kinds;
pub mod metrics;
pub mod picture;
pub mod scale;
pub mod state_counts;
pub mod window;

use impaired::{ImpairedPeriod, ImpairedPeriods};
use kernel::action::Timed;
use kernel::host::Status;
use kernel::ids::{Names, NodeId};
use kernel::record::{EventKind, Record, Records};
use kernel::time::Time;
use message_kinds::MessageKinds;
use pattern::declare::Info;
use pattern::fault_model::FaultModel;
use run::faults::{Episode, Kind, episodes};
use run::frame::PropertyFrame;
use run::syntax;
use scale::Scale;
use state_counts::StateCounts;

/// The history of a run, prepared for drawing.
#[derive(Clone, Debug, Default)]
pub struct Timeline {
    lanes: Vec<Lane>,
    /// The node groups, each with its own lane.
    state_counts: Vec<StateCounts>,
    /// The index of each node's group; `None` if the node has its own lane.
    counted_in: Vec<Option<u8>>,
    moments: Vec<Moment>,
    /// The number of violations among them.
    violations: usize,
    impairments: ImpairedPeriods,
    kinds: MessageKinds,
    /// The number of records that have been read.
    checked: usize,
    /// The state of each node at the start of the run. Records do not contain it.
    first: Vec<u8>,
}

/// The changes of a node's state and status, in order.
#[derive(Clone, Debug, Default)]
struct Lane {
    changes: Vec<Change>,
}

#[derive(Clone, Copy, Debug)]
struct Change {
    at: Time,
    status: Status,
    /// `None` after a boot, until the first transition tells the state.
    state: Option<u8>,
}

/// An interesting moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Moment {
    /// The index of the record.
    pub record: u32,
    /// Its time.
    pub at: Time,
    /// The node.
    pub node: NodeId,
    /// What happened.
    pub kind: MomentKind,
}

/// Why a moment is interesting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MomentKind {
    /// The node changed its state, from the first to the second.
    Moved(u8, u8),
    /// An action was applied; its index in the run's actions.
    Acted(u32),
    /// A property was violated; its index.
    Violated(u8),
}

/// A part of a lane with one colour.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Segment {
    /// Its left end.
    pub from: f64,
    /// Its right end.
    pub to: f64,
    /// The state of the node's diagram.
    pub state: u8,
    /// The status of the node.
    pub status: Status,
}

impl Timeline {
    /// The empty timeline of a run with this many nodes.
    pub fn new(nodes: usize) -> Timeline {
        Timeline {
            lanes: vec![Lane::default(); nodes],
            counted_in: vec![None; nodes],
            ..Timeline::default()
        }
    }

    /// Sets the states of the nodes at the start of the run.
    pub fn begin(&mut self, states: Vec<u8>) {
        self.first = states;
    }

    /// The same with node groups. State changes of their members are not interesting moments.
    pub fn of(info: &Info, roles: &[u8], grouped_roles: &[u8]) -> Timeline {
        let group_index =
            |role: &u8| grouped_roles.iter().position(|it| it == role).map(|it| it as u8);
        let tally = |role: &u8| {
            let states = info.roles.get(usize::from(*role)).map_or(0, |it| it.diagram.states.len());
            let members = roles.iter().filter(|it| *it == role).count();
            StateCounts::new(*role, members, states, roles.len())
        };
        Timeline {
            state_counts: grouped_roles.iter().map(tally).collect(),
            counted_in: roles.iter().map(group_index).collect(),
            ..Timeline::new(roles.len())
        }
    }

    /// The node groups.
    pub fn state_counts(&self) -> &[StateCounts] {
        &self.state_counts
    }

    /// Whether a node has a lane of its own.
    pub fn has_lane(&self, node: NodeId) -> bool {
        self.counted_in.get(node.index()).is_some_and(Option::is_none)
    }

    /// Reads the new records. `records` are all records of the run.
    pub fn extend(&mut self, records: &Records) {
        for (index, record) in records.entries(self.checked) {
            self.observe(index, record);
            self.impairments.observe(record);
            self.kinds.observe(record);
        }
        self.checked = self.checked.max(records.len());
    }

    /// The first interesting moment after a cursor with this many records before it.
    pub fn next(&self, position: u32) -> Option<&Moment> {
        self.moments.get(self.moments.partition_point(|moment| moment.record < position))
    }

    /// The times during which nodes were slow or clogged.
    pub fn impairments(&self) -> &[ImpairedPeriod] {
        self.impairments.all()
    }

    /// The kinds of messages that were sent.
    pub fn kinds(&self) -> MessageKinds {
        self.kinds
    }

    /// The number of violations.
    pub fn violations(&self) -> usize {
        self.violations
    }

    /// All interesting moments, in order.
    pub fn moments(&self) -> &[Moment] {
        &self.moments
    }

    /// The lane of a node within a scale, up to a time. Parts that are narrower than a pixel are
    /// merged with their neighbours, so the result is limited by the width.
    pub fn lane(&self, node: NodeId, scale: &Scale, until: Time) -> Vec<Segment> {
        let Some(lane) = self.lanes.get(node.index()) else { return Vec::new() };
        let changes = &lane.changes;
        let mut stretches: Vec<Segment> = Vec::new();
        let end = scale.x(until.min(scale.to));
        // The last change before the left edge, or the first one.
        let mut next = changes.partition_point(|change| change.at <= scale.from).saturating_sub(1);
        while let Some(change) = changes.get(next).filter(|change| scale.x(change.at) <= end) {
            let from = scale.x(change.at).max(scale.left);
            let floor = scale.at(from + 1.0);
            // Of several changes within a pixel, the last one is drawn.
            let last =
                changes[next..].partition_point(|change| change.at < floor).max(1) + next - 1;
            let shown = &changes[last];
            let to = changes.get(last + 1).map_or(end, |after| scale.x(after.at).min(end));
            let first = self.first.get(node.index()).copied().unwrap_or(0);
            let (state, status) = (shown.state.unwrap_or(first), shown.status);
            match stretches.last_mut() {
                Some(before) if (before.state, before.status) == (state, status) => before.to = to,
                _ => stretches.push(Segment { from, to, state, status }),
            }
            next = last + 1;
        }
        stretches
    }

    fn observe(&mut self, index: usize, record: &Record) {
        match record.what {
            EventKind::Booted => self.change(record, Status::Up, None),
            EventKind::Crashed => self.change(record, Status::Down, None),
            EventKind::Paused => self.carry(record, Status::Paused),
            EventKind::Resumed => self.carry(record, Status::Up),
            EventKind::Moved { from, to } => {
                self.settle(record.node, from);
                self.change(record, Status::Up, Some(to));
                if self.has_lane(record.node) {
                    self.moment(index, record, MomentKind::Moved(from, to));
                }
            }
            EventKind::Acted(action) => self.moment(index, record, MomentKind::Acted(action)),
            EventKind::Violated(property) => {
                self.violations += 1;
                self.moment(index, record, MomentKind::Violated(property));
            }
            // Impairments are drawn apart, with their actions marked. The rest is too frequent to be marked.
            _ => {}
        }
    }

    fn change(&mut self, record: &Record, status: Status, state: Option<u8>) {
        if let Some(Some(group)) = self.counted_in.get(record.node.index()) {
            self.state_counts[usize::from(*group)].change(record.at, record.node, status, state);
            return;
        }
        if let Some(lane) = self.lanes.get_mut(record.node.index()) {
            lane.changes.push(Change { at: record.at, status, state });
        }
    }

    /// A change of the status without a change of the state.
    fn carry(&mut self, record: &Record, status: Status) {
        let lane = self.lanes.get(record.node.index());
        let state = lane.and_then(|lane| lane.changes.last()).and_then(|change| change.state);
        self.change(record, status, state);
    }

    /// The first transition after a boot tells the state into which the node booted.
    fn settle(&mut self, node: NodeId, state: u8) {
        let Some(lane) = self.lanes.get_mut(node.index()) else { return };
        let unknown = lane
            .changes
            .iter_mut()
            .rev()
            .take_while(|change| change.state.is_none() && change.status != Status::Down);
        unknown.for_each(|change| change.state = Some(state));
    }

    fn moment(&mut self, index: usize, record: &Record, kind: MomentKind) {
        let record_id = u32::try_from(index).unwrap_or(u32::MAX);
        self.moments.push(Moment { record: record_id, at: record.at, node: record.node, kind });
    }
}

/// Describes a moment: `n2 becomes leader`, `crash n0`.
pub fn sentence(
    moment: &Moment,
    info: &Info,
    roles: &[u8],
    names: &Names,
    actions: &[Timed],
    properties: &[PropertyFrame],
) -> String {
    let name = names.of(moment.node);
    match moment.kind {
        MomentKind::Moved(_, to) => {
            let role =
                roles.get(moment.node.index()).and_then(|it| info.roles.get(usize::from(*it)));
            let state = role.and_then(|role| role.diagram.states.get(usize::from(to)));
            format!(
                "{name} becomes {}",
                state.map_or("another".into(), |it| it.name.to_ascii_lowercase())
            )
        }
        MomentKind::Acted(index) => actions
            .get(index as usize)
            .map_or_else(String::new, |timed| syntax::write(&timed.action, names)),
        MomentKind::Violated(index) => match properties.get(usize::from(index)) {
            Some(property) => format!("violated: {}", property.name),
            None => format!("{name} violates its state diagram or an invariant"),
        },
    }
}

/// A time range with a network fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LinkFault {
    /// When it began.
    pub from: Time,
    /// When it ended; `None` if it does not end.
    pub to: Option<Time>,
    /// Whether it is a partition, instead of cuts of single links.
    pub partition: bool,
}

/// The times of partitions and cuts, from the actions in order of time.
pub fn link_faults(actions: &[Timed]) -> Vec<LinkFault> {
    // Which nodes are connected depends neither on the pattern nor on the settings of links.
    let all = episodes(actions, &FaultModel::tolerating(&[]), Time::NEVER);

    let mut list: Vec<LinkFault> = Vec::new();
    for Episode { kind, from, until, .. } in all {
        match kind {
            Kind::Partition { .. } => list.push(LinkFault { from, to: until, partition: true }),
            // Cuts that overlap are one range.
            Kind::Cut => match list.iter_mut().rfind(|range| !range.partition) {
                Some(last) if last.from == from || last.to.is_none_or(|to| to > from) => {
                    last.to = last.to.zip(until).map(|(to, until)| to.max(until));
                }
                _ => list.push(LinkFault { from, to: until, partition: false }),
            },
            _ => {}
        }
    }
    list
}

#[cfg(test)]
mod tests;
