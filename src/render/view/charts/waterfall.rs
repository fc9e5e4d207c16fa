//! A trace as a waterfall: its spans in the order of a tree, each with a bar over time.
//!
//! Shows the state at a moment: a span that ends later is still open.

use kernel::ids::{NodeId, RecordId};
use kernel::record::Records;
use kernel::span::SpanStatus;
use kernel::span::TraceSpan;
use kernel::time::{Duration, Time};
use pattern::figure::waterfall::{self as figure, Part, Span};
use pattern::figure::{Chip, Fill, Hue};

/// A trace at a moment, and the other traces.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Waterfall {
    /// The latest traces, the newest first.
    pub traces: Vec<Trace>,
    /// The id of the shown trace.
    pub shown: Option<u32>,
    /// Its spans, each below its parent.
    pub rows: Vec<SpanBar>,
    /// The number of its spans that are not in `rows`.
    pub hidden: usize,
    /// When its first span began.
    pub from: Time,
    /// When its last span ended, or the moment if one is open.
    pub to: Time,
}

/// A trace in the list.
#[derive(Clone, Debug, PartialEq)]
pub struct Trace {
    /// Its id.
    pub id: u32,
    /// The name of its first span.
    pub name: String,
    /// When its first span began.
    pub from: Time,
}

/// A span of the trace.
#[derive(Clone, Debug, PartialEq)]
pub struct SpanBar {
    /// The name of the work.
    pub name: String,
    /// The node that does it.
    pub node: NodeId,
    /// The number of its ancestors.
    pub depth: usize,
    /// When it began.
    pub from: Time,
    /// When it ended; `None` if it is open.
    pub to: Option<Time>,
    /// Whether it failed.
    pub failed: bool,
    /// Whether its parent is unknown, which breaks the trace into parts.
    pub orphan: bool,
    /// The record of its beginning.
    pub record: RecordId,
}

/// The maximum number of listed traces.
const TRACES_MAX: usize = 40;
/// The maximum number of spans that are searched for them.
const WINDOW: usize = 4_000;
/// The maximum number of shown spans.
const ROWS_MAX: usize = 120;

impl Waterfall {
    /// The wanted trace, or the latest, after `position` records of the run.
    pub fn of(
        (spans, records): (&[TraceSpan], &Records),
        (position, now): (u32, Time),
        wanted: Option<u32>,
    ) -> Waterfall {
        let at = |record: RecordId| records.get(record.index()).map_or(now, |record| record.at);
        // Spans are numbered in the order in which they begin.
        let past = &spans[..spans.partition_point(|it| it.opened.0 < position)];
        let traces = traces(past, at);
        let known = |id: &u32| past.iter().any(|it| it.trace == *id);
        let shown = wanted.filter(known).or(traces.first().map(|it| it.id));
        let Some(id) = shown else { return Waterfall::default() };
        let own: Vec<usize> = (0..past.len()).filter(|it| past[*it].trace == id).collect();
        let row = |(index, depth): (usize, usize)| {
            let work = &past[index];
            let end = work.closed.filter(|(record, _)| record.0 < position);
            SpanBar {
                name: work.name.clone(),
                node: work.node,
                depth,
                from: at(work.opened),
                to: end.map(|(record, _)| at(record)),
                failed: end.is_some_and(|(_, how)| how == SpanStatus::Error),
                orphan: depth == 0 && index != own[0],
                record: work.opened,
            }
        };
        let rows: Vec<SpanBar> = tree(past, &own).into_iter().map(row).collect();
        let from = rows.iter().map(|row| row.from).min().unwrap_or(now);
        let to = rows.iter().map(|row| row.to.unwrap_or(now)).max().unwrap_or(now);
        let hidden = rows.len().saturating_sub(ROWS_MAX);
        let rows = rows.into_iter().take(ROWS_MAX).collect();
        Waterfall { traces, shown, rows, hidden, from, to }
    }
}

/// A trace at a moment, as [`crate::figure::waterfall`] draws it.
pub fn spans(trace: &Waterfall, now: Time) -> figure::Waterfall {
    let span = |row: &SpanBar| {
        let (hue, fill) = match (row.to, row.failed) {
            (Some(_), false) => (Hue::Leading, Fill::Solid),
            (Some(_), true) => (Hue::Bad, Fill::Solid),
            (None, _) => (Hue::Trying, Fill::Dashed),
        };
        let note_hue = if row.failed || row.orphan { Hue::Bad } else { Hue::Quiet };
        Span {
            node: row.node,
            label: row.name.clone(),
            depth: u8::try_from(row.depth).unwrap_or(u8::MAX),
            parts: vec![Part { from: row.from, to: row.to.unwrap_or(trace.to), hue, fill }],
            note: Chip::new(row.describe(now), note_hue, fill),
        }
    };
    let (spans, length) = (trace.rows.iter().map(span).collect(), trace.to.since(trace.from));
    figure::Waterfall { spans, from: trace.from, length, ..Default::default() }
}

impl SpanBar {
    /// Describes the duration and the outcome: `12 ms, failed`.
    pub fn describe(&self, now: Time) -> String {
        let lasted = |to: Time| crate::text::span(Duration(to.since(self.from).0));
        let how = match (self.to, self.failed) {
            (Some(to), true) => format!("{}, failed", lasted(to)),
            (Some(to), false) => lasted(to),
            (None, _) => format!("open for {}", lasted(now)),
        };
        if self.orphan { format!("{how}, parent unknown") } else { how }
    }
}

/// The latest traces, the newest first. Each has the name of its earliest span among those
/// searched.
fn traces(past: &[TraceSpan], at: impl Fn(RecordId) -> Time) -> Vec<Trace> {
    let mut traces: Vec<Trace> = Vec::new();
    for work in past.iter().rev().take(WINDOW) {
        let (name, from) = (work.name.clone(), at(work.opened));
        let trace = Trace { id: work.trace, name, from };
        match traces.iter().position(|it| it.id == work.trace) {
            Some(index) => traces[index] = trace,
            None if traces.len() < TRACES_MAX => traces.push(trace),
            // The first span is too old.
            None => {}
        }
    }
    // Sorted by their beginning, not by their latest span.
    kernel::order::by_key(&mut traces, |trace| u64::MAX - trace.from.0);
    traces
}

/// Sorts spans as a tree, each with its depth. Spans whose parent is missing are at the top level.
fn tree(past: &[TraceSpan], own: &[usize]) -> Vec<(usize, usize)> {
    let parent = |index: usize| {
        let parent = past[index].parent?.0 as usize;
        // A parent always has a smaller number, so there are no cycles.
        (parent < index && own.binary_search(&parent).is_ok()).then_some(parent)
    };
    let mut list = Vec::with_capacity(own.len());
    let mut open: Vec<(usize, usize)> = Vec::new();
    let children = |of: Option<usize>, depth: usize, open: &mut Vec<(usize, usize)>| {
        let those = own.iter().rev().filter(|it| parent(**it) == of);
        open.extend(those.map(|it| (*it, depth)));
    };
    children(None, 0, &mut open);
    while let Some((index, depth)) = open.pop() {
        list.push((index, depth));
        if list.len() > 2_000 {
            break;
        }
        children(Some(index), depth + 1, &mut open);
    }
    list
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_cluster::record;
    use kernel::ids::SpanId;
    use kernel::record::EventKind;

    fn records(count: u64) -> Records {
        (0..count).map(|ms| record(ms * 1_000, EventKind::Booted)).collect()
    }

    fn work(
        trace: u32,
        parent: Option<u32>,
        name: &str,
        from: u32,
        to: Option<(u32, SpanStatus)>,
    ) -> TraceSpan {
        TraceSpan {
            trace,
            parent: parent.map(SpanId),
            name: name.into(),
            node: NodeId(1),
            opened: RecordId(from),
            closed: to.map(|(record, how)| (RecordId(record), how)),
        }
    }

    /// Two traces at once. In the first, one span fails, one never ends, and one has lost its
    /// parent.
    fn run() -> Vec<TraceSpan> {
        vec![
            work(1, None, "GET", 2, Some((20, SpanStatus::Ok))),
            work(1, Some(0), "query", 3, Some((9, SpanStatus::Error))),
            work(2, None, "PUT", 4, Some((8, SpanStatus::Ok))),
            work(1, Some(1), "scan", 5, None),
            work(1, Some(0), "retry", 10, Some((19, SpanStatus::Ok))),
            work(1, None, "log", 12, Some((13, SpanStatus::Ok))),
        ]
    }

    fn at(position: u32, wanted: Option<u32>) -> Waterfall {
        let now = Time(u64::from(position) * 1_000);
        Waterfall::of((&run(), &records(40)), (position, now), wanted)
    }

    #[test]
    fn spans_stand_below_their_parents_in_the_order_they_began() {
        let shown = at(40, Some(1));
        let rows: Vec<(&str, usize, bool)> =
            shown.rows.iter().map(|it| (it.name.as_str(), it.depth, it.orphan)).collect();
        let expected = [
            ("GET", 0, false),
            ("query", 1, false),
            ("scan", 2, false),
            ("retry", 1, false),
            ("log", 0, true),
        ];
        assert_eq!(rows, expected);
        assert_eq!((shown.from, shown.to), (Time(2_000), Time(40_000)));
    }

    #[test]
    fn a_moment_in_the_past_knows_nothing_of_what_comes() {
        let shown = at(6, Some(1));
        let describe: Vec<String> =
            shown.rows.iter().map(|row| row.describe(Time(6_000))).collect();
        assert_eq!(describe, ["open for 4 ms", "open for 3 ms", "open for 1 ms"]);
        assert_eq!(at(0, None), Waterfall::default());
    }

    #[test]
    fn the_latest_trace_is_shown_unless_another_is_wanted() {
        assert_eq!(at(40, None).shown, Some(2));
        assert_eq!(at(40, Some(1)).shown, Some(1));
        assert_eq!(at(3, Some(2)).shown, Some(1), "it has not begun");
        let names: Vec<String> = at(40, None).traces.into_iter().map(|it| it.name).collect();
        assert_eq!(names, ["PUT", "GET"]);
    }

    #[test]
    fn a_span_is_described() {
        let describe: Vec<String> =
            at(40, Some(1)).rows.iter().map(|row| row.describe(Time(40_000))).collect();
        let expected = ["18 ms", "6 ms, failed", "open for 35 ms", "9 ms", "1 ms, parent unknown"];
        assert_eq!(describe, expected);
    }

    #[test]
    fn a_list_has_room_for_long_names_and_notes_at_any_width() {
        let mut waterfall = spans(&at(40, Some(1)), Time(40_000));
        waterfall.spans[1].label = "a-service-with-a-very-long-name.and-its-operation #2".into();
        waterfall.spans[2].note.text =
            "790 ms, timeout, waited 780 ms for a worker | a lock".into();
        waterfall.spans[2].depth = 40;
        for width in [200.0, 312.0, 900.0] {
            let strips = crate::figure::waterfall::list(&waterfall, &|_| "Database".into(), width);
            let height = strips.last().expect("a legend").area.bottom;
            assert_eq!(strips.len(), waterfall.spans.len() + 2);
            assert!(strips[3].description.ends_with("for a worker | a lock"));
            let elements: Vec<_> = strips.into_iter().flat_map(|strip| strip.elements).collect();
            assert_eq!(crate::figure::defects::among(&elements, (width, height)), None, "{width}");
        }
    }
}
