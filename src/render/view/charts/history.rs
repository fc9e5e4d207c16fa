//! Histories of clients as bars over time. Each key has a lane per client, with the client's
//! operations from call to answer. Operations that contradict the others are marked.
//!
//! Shows the state at a moment: an operation that is answered later is still open.

use super::axis;
use super::plane::cross;
use crate::drawing::{Colour, Element, Font, Path};
use crate::geometry::{Rect, clamp, point, polyline};
use crate::text;
use crate::timeline::scale::Scale;
use kernel::history::{Key, Operation, Outcome};
use kernel::ids::{Names, NodeId, RecordId};
use kernel::record::Records;
use kernel::time::Time;
use run::frame::{PropertyFrame, PropertyStatus};

/// The latest operations before a moment.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct HistoryChart {
    /// The operations, in the order of their calls.
    pub rows: Vec<OperationBar>,
    /// The keys with their lanes, in alphabetical order.
    pub keys: Vec<KeyLanes>,
    /// The number of earlier operations that are not in `rows`.
    pub earlier: usize,
    /// When the first of them began.
    pub from: Time,
    /// The end of the chart: the moment, or the last answer if no operation is open.
    pub to: Time,
    /// The violated properties that the answers to clients contradict.
    pub faults: Vec<HistoryViolation>,
}

/// An operation.
#[derive(Clone, Debug, PartialEq)]
pub struct OperationBar {
    /// The client.
    pub client: NodeId,
    /// The key that it reads or changes.
    pub key: Key,
    /// The request, such as `put x=1`.
    pub request: String,
    /// The answer, such as `done: 1`.
    pub answer: String,
    /// The kind of answer.
    pub outcome: BarKind,
    /// When it was called.
    pub from: Time,
    /// When it was answered; `None` if it is open.
    pub to: Option<Time>,
    /// The record of the call.
    pub invoked: RecordId,
    /// The record of the answer.
    pub answered: Option<RecordId>,
    /// Its role in a violation, if it has one.
    pub part: Option<Blame>,
}

/// The outcome of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BarKind {
    /// It took effect.
    Done,
    /// The answer was negative.
    Refused,
    /// It did not take effect.
    Failed,
    /// It is unknown whether it took effect, and will remain so.
    Unknown,
    /// There is no answer yet.
    Open,
}

/// The role of an operation in a violation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Blame {
    /// It contradicts the others: no order of all operations allows it.
    Misplaced,
    /// It is one of the operations that another one contradicts.
    Involved,
}

/// A violation that the responses to clients show.
#[derive(Clone, Debug, PartialEq)]
pub struct HistoryViolation {
    /// The property.
    pub property: &'static str,
    /// The reason, as a sentence.
    pub why: String,
    /// The record of the contradicting operation's call.
    pub invoked: RecordId,
    /// The record of its answer.
    pub answered: Option<RecordId>,
    /// The time of the violation.
    pub at: Time,
}

/// A key with its operations.
#[derive(Clone, Debug, PartialEq)]
pub struct KeyLanes {
    /// The key.
    pub key: Key,
    /// The lanes, one per client.
    pub lanes: Vec<Lane>,
    /// The number of clients that have no lane.
    pub hidden: usize,
}

/// The operations of a client on a key, as indexes into the rows.
#[derive(Clone, Debug, PartialEq)]
pub struct Lane {
    /// The client.
    pub client: NodeId,
    /// The indexes.
    pub rows: Vec<usize>,
}

/// The maximum number of operations.
const ROWS_MAX: usize = 40;
/// The maximum number of lanes per key.
const LANES_MAX: usize = 8;

/// The heights of a lane, of a bar in it, and of a key's heading.
const LANE: f64 = 22.0;
const BAR: f64 = 15.0;
const HEADING: f64 = 18.0;
/// The width of the clients' names on the left.
const NAMES: f64 = 34.0;
/// The letters of names and requests.
const FONT: Font = Font::mono(11.0);

impl HistoryChart {
    /// The latest operations, after `position` records of the run.
    pub fn of(
        history: &[Operation],
        records: &Records,
        (position, now): (u32, Time),
        properties: &[PropertyFrame],
    ) -> HistoryChart {
        let at = |record: RecordId| records.get(record.index()).map_or(now, |record| record.at);
        // Operations are numbered in the order of their calls.
        let past = &history[..history.partition_point(|it| it.invoked.0 < position)];
        let faults = faults(past, properties);
        let involved = blamed(properties);
        let part = |it: &Operation| {
            let answered = it.answer.as_ref().map(|answer| answer.0);
            if faults.iter().any(|fault| fault.invoked == it.invoked) {
                return Some(Blame::Misplaced);
            }
            let blamed = involved.contains(&it.invoked)
                || answered.is_some_and(|record| involved.contains(&record));
            blamed.then_some(Blame::Involved)
        };
        let earlier = past.len().saturating_sub(ROWS_MAX);
        let row = |it: &Operation| {
            let answer = it.answer.as_ref().filter(|(record, _)| record.0 < position);
            OperationBar {
                client: it.client,
                key: it.call.key(),
                request: it.call.to_string(),
                answer: answer
                    .map_or("no response yet".into(), |(_, outcome)| describe_answer(outcome)),
                outcome: outcome(answer.map(|(_, outcome)| outcome)),
                from: at(it.invoked),
                to: answer.map(|(record, _)| at(*record)),
                invoked: it.invoked,
                answered: answer.map(|(record, _)| *record),
                part: part(it),
            }
        };
        let rows: Vec<OperationBar> = past[earlier..].iter().map(row).collect();
        let from = rows.first().map_or(now, |row| row.from);
        let to = rows.iter().map(|row| row.to.unwrap_or(now)).max().unwrap_or(now);
        HistoryChart { keys: keys(&rows), rows, earlier, from, to, faults }
    }
}

/// The drawn chart.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct HistoryDrawing {
    /// What is drawn.
    pub elements: Vec<Element>,
    /// The areas of the operations, with their indexes.
    pub targets: Vec<(Rect, usize)>,
    /// The height of the chart.
    pub height: f64,
}

/// Draws the bars in a chart of this width, with the area of each operation for the pointer.
pub fn draw(history: &HistoryChart, names: &Names, width: f64) -> HistoryDrawing {
    let scale = Scale { from: history.from, to: history.to, left: NAMES, right: width - 3.0 };
    let (mut elements, mut targets, mut top) = (Vec::new(), Vec::new(), 0.0);
    for keyed in &history.keys {
        let heading = match keyed.hidden {
            0 => format!("key {}", keyed.key),
            hidden => format!("key {}, and {hidden} more clients", keyed.key),
        };
        top += HEADING;
        elements.push(Font::SMALL.write(&heading, point(0.0, top - 4.0), Colour::Quiet).into());

        for lane in &keyed.lanes {
            let (name, y) = (FONT.shorten(names.of(lane.client), NAMES), top + LANE / 2.0);
            let rule = Path::new(polyline(&[point(NAMES, y), point(width, y)]));
            elements.push(FONT.write(&name, point(0.0, y + 4.0), Colour::Ink).into());
            elements.push(rule.stroked(Colour::Line, 1.0).into());
            for index in &lane.rows {
                let row = &history.rows[*index];
                let left = scale.x(row.from).min(scale.right - 3.0);
                let right = clamp(scale.x(row.to.unwrap_or(history.to)), left + 3.0, scale.right);
                let area = Rect { left, top: y - BAR / 2.0, right, bottom: y + BAR / 2.0 };
                elements.extend(bar(row, area));
                targets.push((area, *index));
            }
            top += LANE;
        }
    }

    let area = Rect { left: NAMES, top: 0.0, right: width, bottom: top + 2.0 };
    elements.extend(axis::below(&axis::times(&scale, axis::PITCH), area, (0.0, width)));
    HistoryDrawing { elements, targets, height: area.bottom + axis::HEIGHT }
}

impl OperationBar {
    /// Describes the outcome and the time: `done: 1, 0.410 s to 0.442 s`.
    pub fn describe(&self) -> String {
        match self.to {
            Some(to) => {
                format!("{}, {} to {}", self.answer, text::clock(self.from), text::clock(to))
            }
            None => format!("{}, since {}", self.answer, text::clock(self.from)),
        }
    }
}

/// A bar with its request, and a sign that does not depend on colour.
fn bar(row: &OperationBar, area: Rect) -> Vec<Element> {
    let (plate, [top_left, top_right, bottom_right, bottom_left]) =
        (Path::rounded(area, 2.0), area.corners());
    let outline = match row.outcome {
        BarKind::Done => plate.clone().tinted(Colour::Busy).stroked(Colour::Busy, 1.2),
        BarKind::Failed => plate.clone().tinted(Colour::Fault).stroked(Colour::Fault, 1.2),
        BarKind::Refused => plate.clone().stroked(Colour::Amber, 1.2).dashed(Some("3 2")),
        // The right side of the bar is open.
        BarKind::Unknown | BarKind::Open => {
            let sides = Path::new(polyline(&[top_right, top_left, bottom_left, bottom_right]));
            sides.stroked(Colour::Amber, 1.5).dashed(Some("5 3"))
        }
    };
    let mut elements = vec![plate.filled(Colour::Card).into(), outline.into()];

    // Fewer than four letters say nothing.
    let room = area.width() - 5.0;
    if room >= FONT.width("put…") {
        let at = point(area.left + 3.0, area.centre().y + 4.0);
        elements.push(FONT.write(&FONT.shorten(&row.request, room), at, Colour::Ink).into());
    } else if row.outcome == BarKind::Failed {
        elements.push(cross(area.centre(), 3.0, Colour::Fault).into());
    }

    if let Some(blame) = row.part {
        let frame = Path::rounded(area.grown(2.5), 0.0).stroked(Colour::Fault, 1.5);
        elements.push(frame.dashed((blame == Blame::Involved).then_some("1.5 3")).into());
    }
    elements
}

fn describe_answer(outcome: &Outcome) -> String {
    match outcome {
        Outcome::Listed(values) if values.is_empty() => "done: nothing".into(),
        outcome => outcome.to_string(),
    }
}

fn outcome(outcome: Option<&Outcome>) -> BarKind {
    match outcome {
        None => BarKind::Open,
        Some(Outcome::Done(_) | Outcome::Listed(_)) => BarKind::Done,
        Some(Outcome::Refused) => BarKind::Refused,
        Some(Outcome::Failed) => BarKind::Failed,
        Some(Outcome::Unknown) => BarKind::Unknown,
    }
}

/// Groups rows by key and client, sorted by the clients' ids.
fn keys(rows: &[OperationBar]) -> Vec<KeyLanes> {
    let mut keys: Vec<KeyLanes> = Vec::new();
    for (index, row) in rows.iter().enumerate() {
        let slot = keys.binary_search_by_key(&row.key, |it| it.key).unwrap_or_else(|slot| {
            keys.insert(slot, KeyLanes { key: row.key, lanes: Vec::new(), hidden: 0 });
            slot
        });
        let lanes = &mut keys[slot].lanes;
        let lane = lanes.binary_search_by_key(&row.client, |it| it.client).unwrap_or_else(|lane| {
            lanes.insert(lane, Lane { client: row.client, rows: Vec::new() });
            lane
        });
        lanes[lane].rows.push(index);
    }
    for keyed in &mut keys {
        // Clients with operations in a violated property always have a lane.
        let blamed = |lane: &Lane| lane.rows.iter().any(|it| rows[*it].part.is_some());
        let mut left = LANES_MAX;
        let count = keyed.lanes.len();
        let needed = keyed.lanes.iter().filter(|it| blamed(it)).count();
        keyed.lanes.retain(|lane| {
            let kept = blamed(lane) || left > needed;
            left -= usize::from(kept && !blamed(lane));
            kept
        });
        keyed.hidden = count - keyed.lanes.len();
    }
    keys
}

/// The violated properties that refer to operations of clients, among the operations so far.
pub fn faults(past: &[Operation], properties: &[PropertyFrame]) -> Vec<HistoryViolation> {
    let fault = |property: &PropertyFrame| {
        let PropertyStatus::Violated(breach) = &property.status else { return None };
        let answered = |it: &&Operation| {
            it.answer.as_ref().is_some_and(|(record, _)| breach.blame.contains(record))
        };
        let request = |it: &&Operation| breach.blame.contains(&it.invoked);
        // The blamed operation that was answered last, or else the one that was called last.
        let culprit =
            past.iter().rev().find(answered).or_else(|| past.iter().rev().find(request))?;
        Some(HistoryViolation {
            property: property.name,
            why: breach.why.clone(),
            invoked: culprit.invoked,
            answered: culprit.answer.as_ref().map(|it| it.0),
            at: breach.at,
        })
    };
    properties.iter().filter_map(fault).collect()
}

fn blamed(properties: &[PropertyFrame]) -> Vec<RecordId> {
    let breaches = properties.iter().filter_map(|it| match &it.status {
        PropertyStatus::Violated(breach) => Some(&breach.blame),
        PropertyStatus::Holds | PropertyStatus::Pending(_) | PropertyStatus::Stuck { .. } => None,
    });
    breaches.flatten().copied().collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_cluster::run_to;

    use run::Sim;

    /// A write to the primary, followed by a read from a replica that lags behind.
    const FORGETFUL: &str = "faultline 1\npattern session clients=1 lag=600ms request_every=0ms\n\
                             without mechanism\nseed 1\nat 0.2s input c0 append 1 to p\n\
                             at 0.4s input c0 get p\nuntil 1.5s\n";

    const RAFT: &str = "faultline 1\npattern raft clients=3 request_every=60ms\nseed 5\nuntil 3s\n";

    fn at(text: &str, ms: u64) -> (Box<dyn Sim>, HistoryChart) {
        let sim = run_to(text, Time(ms * 1_000));
        let frame = sim.frame();
        let moment = (sim.position(), sim.now());
        let shown = HistoryChart::of(sim.history(), sim.records(), moment, &frame.properties);
        (sim, shown)
    }

    #[test]
    fn a_read_that_misses_its_own_write_contradicts_the_others() {
        let (_, before) = at(FORGETFUL, 390);
        assert!(before.faults.is_empty() && before.rows.iter().all(|it| it.part.is_none()));
        let (_, after) = at(FORGETFUL, 1_000);
        assert_eq!(after.faults.len(), 1, "{:?}", after.faults);
        let parts: Vec<(&str, Option<Blame>)> =
            after.rows.iter().map(|it| (it.request.as_str(), it.part)).collect();
        let expected =
            [("append 1 to p", Some(Blame::Involved)), ("get p", Some(Blame::Misplaced))];
        assert_eq!(parts, expected);
        assert!(after.faults[0].why.contains("session had written 1"), "{}", after.faults[0].why);
    }

    #[test]
    fn an_operation_is_open_until_its_answer_comes() {
        let (sim, _) = at(RAFT, 2_000);
        let (invoked, answered) = {
            let done = sim.history().iter().find(|it| it.answer.is_some()).expect("an answer");
            (done.invoked, done.answer.as_ref().expect("it has one").0)
        };
        let between = sim.records()[answered.index()].at;
        let shown = |position: u32| {
            let moment = (position, between);
            HistoryChart::of(sim.history(), sim.records(), moment, &sim.frame().properties)
        };
        let row = |position| shown(position).rows.into_iter().find(|row| row.invoked == invoked);
        assert_eq!(row(answered.0).unwrap().outcome, BarKind::Open);
        assert_eq!(row(answered.0).unwrap().answer, "no response yet");
        assert_ne!(row(answered.0 + 1).unwrap().outcome, BarKind::Open);
        assert!(row(invoked.0).is_none(), "it has not been asked yet");
    }

    #[test]
    fn bars_of_a_lane_are_in_order_and_within_their_area() {
        let (sim, shown) = at(RAFT, 3_000);
        assert!(shown.earlier > 0 && shown.rows.len() == ROWS_MAX);
        let drawing = draw(&shown, sim.names(), 320.0);
        let room = Rect { left: 0.0, top: 0.0, right: 320.0, bottom: drawing.height };
        assert!(drawing.targets.iter().all(|(area, _)| room.covers(*area)));
        assert_eq!(crate::figure::defects::among(&drawing.elements, (320.0, drawing.height)), None);
        assert_eq!(drawing.targets.len(), shown.rows.len());
        let lanes = shown.keys.iter().flat_map(|it| &it.lanes);
        for lane in lanes {
            let rows: Vec<&OperationBar> = lane.rows.iter().map(|it| &shown.rows[*it]).collect();
            assert!(rows.iter().all(|it| it.client == lane.client));
            assert!(rows.is_sorted_by_key(|it| it.from));
        }
    }
}
