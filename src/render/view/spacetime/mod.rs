//! The space-time diagram: each node has a lane, time goes to the right, and each message is an
//! arrow from its sending to its arrival or loss.
//!
//! It is computed from the records of a time range. If there are too many messages or nodes to
//! distinguish, only some are shown, and a sentence says so.

pub mod cone;
mod labels;
mod lanes;
mod navigation;
pub mod picture;
mod sampling;

use std::ops::Range;

use cone::{Cone, Relation, process};
pub use labels::{Label, fitted};
pub use lanes::Lane;
pub use navigation::Direction;

use super::geometry::{Point, clamp, point};
use super::timeline::scale::Scale;
use super::timeline::window::Window;
use kernel::ids::NodeId;
use kernel::order::by_key;
use kernel::record::{EventKind, Loss, Record, Records};
use kernel::time::Time;
use pattern::declare::{Glyph, Info, Tone};

/// The height above the lanes.
pub const TOP: f64 = 6.0;
/// The height of the axis below the lanes.
pub const BOTTOM: f64 = 20.0;
/// The number of records after the range that are searched for the ends of its messages.
const BEYOND: usize = 4_096;

/// The data from which a diagram is computed.
#[derive(Clone, Copy)]
pub struct Source<'a> {
    /// All computed records of the run.
    pub records: &'a Records,
    /// What the pattern declares.
    pub info: &'a Info,
    /// The role of each node.
    pub roles: &'a [u8],
    /// A node that must have a lane, even if there is not enough space for all.
    pub wanted: Option<NodeId>,
}

/// The size of a diagram. A larger time range is computed than is visible.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Extent {
    /// The computed time range.
    pub time_range: Window,
    /// The length of the visible range in microseconds.
    pub visible: u64,
    /// The width of the visible range in pixels.
    pub width: f64,
    /// The height in pixels, including the axis.
    pub height: f64,
}

/// A computed diagram.
#[derive(Clone, Debug, PartialEq)]
pub struct Diagram {
    /// Converts times to x coordinates.
    pub scale: Scale,
    /// The lanes, from the top.
    pub lanes: Vec<Lane>,
    /// The number of nodes without a lane.
    pub hidden: usize,
    /// The events of nodes, in the order of records.
    pub events: Vec<Event>,
    /// The messages, in the order of their sending.
    pub arrows: Vec<Arrow>,
    /// The records of the time range.
    pub range: Range<u32>,
    /// Says which messages are omitted; empty if all are shown.
    pub omitted: String,
    /// The y coordinate at which the lanes end.
    pub floor: f64,
}

/// One step of a node: its consecutive records at one time.
#[derive(Clone, Debug, PartialEq)]
pub struct Event {
    /// Its records.
    pub records: Range<u32>,
    /// Its time.
    pub at: Time,
    /// Its lane.
    pub lane: usize,
    /// Its position.
    pub place: Point,
    /// The shape with which it is drawn.
    pub mark: EventMark,
}

/// The shape of an event, which shows the most important of its records.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum EventMark {
    /// Messages were sent or received, and nothing else happened.
    Plain,
    /// The node logged something or did some work.
    Logged,
    /// A timer expired.
    Timer,
    /// An operation of a client began or ended.
    Client,
    /// The node changed to a state with this tone.
    Moved(Tone),
    /// The node booted or resumed.
    Up,
    /// The node crashed or was paused.
    Down,
    /// An action from outside.
    Acted,
    /// A property was violated.
    Broken,
}

/// A message.
#[derive(Clone, Debug, PartialEq)]
pub struct Arrow {
    /// The record of its sending.
    pub sent: u32,
    /// The record of its end, if it is known.
    pub end: Option<u32>,
    /// The position of its sending.
    pub from: Point,
    /// The position of its end, or where it leaves the diagram.
    pub to: Point,
    /// How it ended.
    pub fate: MessageEnd,
    /// The lanes of its sender and its receiver.
    pub lanes: (usize, usize),
    /// Its kind.
    pub kind: u8,
    /// Its tone.
    pub tone: Tone,
    /// Whether it is only a heartbeat.
    pub quiet: bool,
}

/// The end of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MessageEnd {
    /// It arrived.
    Arrived,
    /// It was lost.
    Lost(Loss),
    /// Its end has not been computed.
    Unknown,
}

/// A message from its records, without a position.
#[derive(Clone, Copy, Debug)]
struct Message {
    sent: u32,
    from: NodeId,
    to: NodeId,
    kind: u8,
    at: Time,
    end: Option<(u32, Time, MessageEnd)>,
}

impl Source<'_> {
    /// The tone of a state of a node.
    fn tone(&self, node: NodeId, state: u8) -> Tone {
        let role =
            self.roles.get(node.index()).and_then(|role| self.info.roles.get(usize::from(*role)));
        let state = role.and_then(|role| role.diagram.states.get(usize::from(state)));
        state.map_or(Tone::Quiet, |state| state.tone)
    }
}

impl Diagram {
    /// Gives the requests of a run their own mark instead of that of a fault.
    pub fn with_requests(mut self, sim: &dyn run::Sim) -> Diagram {
        for event in self.events.iter_mut().filter(|it| it.mark == EventMark::Acted) {
            let first = sim.records().get(event.records.start as usize);
            if first.is_some_and(|record| run::faults::is_request_record(record, sim)) {
                event.mark = EventMark::Client;
            }
        }
        self
    }

    /// The diagram of a time range. Messages that caused the selected event are never omitted.
    pub fn of(source: Source, room: Extent, chosen: Option<&Cone>) -> Diagram {
        let Extent { time_range, visible, width, height } = room;
        let records = source.records;
        let first = records.partition_point(|record| record.at < time_range.from);
        let last = records.partition_point(|record| record.at <= time_range.to).max(first);
        let length = time_range.span().0 as f64 / visible.max(1) as f64 * width;
        let scale = Scale { from: time_range.from, to: time_range.to, left: 0.0, right: length };
        let (lanes, hidden) = lanes::lanes(source, first..last, height);
        let floor = lanes.last().map_or(TOP, |lane| lane.y + lane.pitch / 2.0);
        let messages = messages(records, first..last);
        let (messages, omitted) = sampling::sample(messages, source, &lanes, chosen);
        let mut diagram = Diagram {
            range: first as u32..last as u32,
            events: Vec::new(),
            arrows: Vec::new(),
            lanes,
            hidden,
            omitted,
            scale,
            floor,
        };
        diagram.arrows = messages.iter().filter_map(|it| diagram.arrow(it, source.info)).collect();
        diagram.events = diagram.events_of(source);
        diagram
    }

    /// The relations of all events and messages to the selected event.
    pub fn relations(&self, records: &Records, cone: &Cone) -> (Vec<Relation>, Vec<Relation>) {
        let relation = |id: u32| {
            records.get(id as usize).map_or(Relation::Apart, |record| cone.relation(id, record))
        };
        let event = |event: &Event| match relation(event.records.start) {
            // Its first record may be earlier than the cause of its others.
            Relation::Apart | Relation::Past => {
                relation(event.records.end - 1).or(relation(event.records.start))
            }
            it => it,
        };
        let arrow = |arrow: &Arrow| match (relation(arrow.sent), arrow.end.map(relation)) {
            (Relation::Cause, Some(Relation::Cause | Relation::Itself)) => Relation::Cause,
            (_, Some(Relation::Itself)) => Relation::Cause,
            (_, Some(Relation::Past | Relation::Cause)) if arrow.fate == MessageEnd::Arrived => {
                Relation::Past
            }
            (Relation::Itself | Relation::Future, _) => Relation::Future,
            _ => Relation::Apart,
        };
        (self.events.iter().map(event).collect(), self.arrows.iter().map(arrow).collect())
    }

    /// For each lane, the x coordinates at which the past ends and the future begins.
    pub fn reaches(&self, records: &Records, cone: &Cone, nodes: usize) -> Vec<(f64, f64)> {
        let x = |id: u32| {
            let at = records.get(id as usize).map_or(self.scale.from, |record| record.at);
            clamp(self.scale.x(at), self.scale.left, self.scale.right)
        };
        let reach = |lane: &Lane| {
            let (past, future) = cone.reach(lane.node.map_or(nodes, NodeId::index));
            (past.map_or(self.scale.left, x), future.map_or(self.scale.right, x))
        };
        self.lanes.iter().map(reach).collect()
    }

    /// The lane of a node, or of actions from outside.
    pub fn lane_of(&self, node: Option<NodeId>) -> Option<usize> {
        self.lanes.binary_search_by_key(&lanes::rank(node), |lane| lanes::rank(lane.node)).ok()
    }

    fn arrow(&self, message: &Message, info: &Info) -> Option<Arrow> {
        let lanes = (self.lane_of(Some(message.from))?, self.lane_of(Some(message.to))?);
        let kind = info.messages.get(usize::from(message.kind));
        let (top, bottom) = (self.lanes[lanes.0].y, self.lanes[lanes.1].y);
        let from = point(self.scale.x(message.at), top);
        let (to, fate) = match message.end {
            Some((_, at, fate)) => {
                let share = match fate {
                    // The stage shows their loss half-way too.
                    MessageEnd::Lost(Loss::Chance | Loss::Cut | Loss::Dropped) => 0.5,
                    MessageEnd::Lost(Loss::Down) | MessageEnd::Arrived | MessageEnd::Unknown => 1.0,
                };
                (point(self.scale.x(at), top + (bottom - top) * share), fate)
            }
            None => (point(from.x + 14.0, top + (bottom - top) * 0.2), MessageEnd::Unknown),
        };
        Some(Arrow {
            sent: message.sent,
            end: message.end.map(|(id, ..)| id),
            kind: message.kind,
            tone: kind.map_or(Tone::Quiet, |it| it.tone),
            quiet: kind.is_some_and(|it| it.glyph == Glyph::Dot),
            from,
            to,
            fate,
            lanes,
        })
    }

    /// The events that are drawn: not those that are only the ends of omitted messages.
    fn events_of(&self, source: Source) -> Vec<Event> {
        let mut ends: Vec<u32> = self.arrows.iter().map(|it| it.sent).collect();
        ends.extend(self.arrows.iter().filter_map(|it| it.end));
        by_key(&mut ends, |end| u64::from(*end));
        let mut events = Vec::new();
        let mut next = self.range.start;
        while next < self.range.end {
            let event = cone::event_of(source.records, next);
            let records = next..event.end.min(self.range.end);
            next = records.end;
            let Some(record) = source.records.get(records.start as usize) else { break };
            let nodes = source.roles.len();
            let Some(here) = process(record, nodes) else { continue };
            let node = (here < nodes).then_some(record.node);
            let Some(lane) = self.lane_of(node) else { continue };
            let mark = mark(records.clone(), source);
            let index = ends.partition_point(|end| *end < records.start);
            let adjacent = ends.get(index).is_some_and(|end| *end < records.end);
            if mark == EventMark::Plain && !adjacent {
                continue;
            }
            let at = point(self.scale.x(record.at), self.lanes[lane].y);
            events.push(Event { records, at: record.at, lane, place: at, mark });
        }
        events
    }
}

impl EventMark {
    /// SVG path data relative to its centre.
    pub fn shape(self) -> &'static str {
        match self {
            EventMark::Plain => "m-2 0a2 2 0 1 0 4 0a2 2 0 1 0-4 0Z",
            EventMark::Logged => "m-3 0a3 3 0 1 0 6 0a3 3 0 1 0-6 0Z",
            EventMark::Timer => "m-4 0a4 4 0 1 0 8 0a4 4 0 1 0-8 0m4-2.5v2.5l1.8 1",
            EventMark::Client => "m-3.2-3.2h6.4v6.4h-6.4Z",
            EventMark::Moved(_) => "m-5.5 0a5.5 5.5 0 1 0 11 0a5.5 5.5 0 1 0-11 0Z",
            EventMark::Up => "m0-5l4.8 8.4h-9.6Z",
            EventMark::Down => "m-4.5-4.5l9 9m0-9l-9 9",
            EventMark::Acted => "m0-6l6 6l-6 6l-6-6Z",
            EventMark::Broken => "m0-8l8 8l-8 8l-8-8Z",
        }
    }
}

impl Arrow {
    /// SVG path data: a line with an arrowhead, or with a cross if it was lost.
    pub fn path(&self) -> String {
        let (from, to) = (self.from, self.to);
        let line = format!("M{from}L{to}");
        let length = from.distance(to).max(1.0);
        let (x, y) = ((to.x - from.x) / length, (to.y - from.y) / length);
        let side =
            |back: f64, aside: f64| point(to.x - x * back - y * aside, to.y - y * back + x * aside);
        match self.fate {
            MessageEnd::Arrived => format!("{line}M{}L{to}L{}", side(6.5, 2.6), side(6.5, -2.6)),
            MessageEnd::Lost(_) => {
                let corner = |right: f64, down: f64| point(to.x + right, to.y + down);
                let (a, b) = (corner(-4.0, -4.0), corner(4.0, 4.0));
                let (c, d) = (corner(-4.0, 4.0), corner(4.0, -4.0));
                format!("{line}M{a}L{b}M{c}L{d}")
            }
            MessageEnd::Unknown => line,
        }
    }
}

impl Relation {
    fn or(self, other: Relation) -> Relation {
        if self == Relation::Apart { other } else { self }
    }
}

/// The messages that were in flight within a range of records, in the order of their sending.
fn messages(records: &Records, time_range: Range<usize>) -> Vec<Message> {
    let mut list: Vec<Message> = Vec::new();
    let mut early: Vec<Message> = Vec::new();
    let beyond = (time_range.end + BEYOND).min(records.len());
    for id in time_range.start..beyond {
        let record = &records[id];
        let (from, kind, fate) = match record.what {
            EventKind::Sent { to, kind, .. } if id < time_range.end => {
                let (sent, from, at) = (id as u32, record.node, record.at);
                list.push(Message { sent, from, to, kind, at, end: None });
                continue;
            }
            EventKind::Delivered { from, kind, .. } => (from, kind, MessageEnd::Arrived),
            EventKind::Lost { from, kind, why, .. } => (from, kind, MessageEnd::Lost(why)),
            _ => continue,
        };
        let end = Some((id as u32, record.at, fate));
        let sent = record.cause.0;
        match list.binary_search_by_key(&sent, |message| message.sent) {
            Ok(index) => list[index].end = end,
            Err(_) if (sent as usize) < time_range.start => {
                let at = records.get(sent as usize).map_or(record.at, |it| it.at);
                early.push(Message { sent, from, to: record.node, kind, at, end });
            }
            // It was sent after the range.
            Err(_) => {}
        }
    }
    by_key(&mut early, |message| u64::from(message.sent));
    early.append(&mut list);
    early
}

/// The most important record of an event.
fn mark(records: Range<u32>, source: Source) -> EventMark {
    let weigh = |record: &Record| match record.what {
        EventKind::Violated(_) => (9, EventMark::Broken),
        EventKind::Acted(_) => (8, EventMark::Acted),
        EventKind::Crashed | EventKind::Paused | EventKind::Wiped | EventKind::Clogged => {
            (7, EventMark::Down)
        }
        EventKind::Booted | EventKind::Resumed | EventKind::Unclogged => (6, EventMark::Up),
        EventKind::Moved { to, .. } => (5, EventMark::Moved(source.tone(record.node, to))),
        EventKind::Invoked(_) | EventKind::Completed(_) => (4, EventMark::Client),
        EventKind::Expired { .. } => (3, EventMark::Timer),
        EventKind::Noted(_) => (2, EventMark::Logged),
        EventKind::Slowed(0) => (6, EventMark::Up),
        EventKind::Slowed(_) => (7, EventMark::Down),
        EventKind::Sent { .. }
        | EventKind::Delivered { .. }
        | EventKind::Lost { .. }
        | EventKind::Measured { .. }
        | EventKind::Opened(_)
        | EventKind::Closed(_) => (1, EventMark::Plain),
    };
    let records = source.records.range(records.start as usize..records.end as usize);
    records.map(weigh).max_by_key(|it| it.0).map_or(EventMark::Plain, |it| it.1)
}

#[cfg(test)]
mod tests;
