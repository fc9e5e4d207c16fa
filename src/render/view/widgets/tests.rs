//! Tests widgets of all kinds in areas of all sizes: nothing leaves its area, and no text overlaps
//! another one.

use super::*;
use crate::geometry::{Point, point};
use crate::layout::formation::{Measures, NodeShape};
use crate::shape::{LETTERS, extent};
use pattern::declare::{Room, Tone};
use pattern::widget::{BucketView, LogCell, LogView, PoolView, QueueView, Row, TableView};

fn cells(count: usize) -> Vec<Cell> {
    (0..count).map(|i| Cell::new(1_000 * i, format!("order {i}"), Tone::Trying)).collect()
}

/// Widgets of all kinds with this many entries and long texts.
fn samples(count: usize) -> Vec<Widget> {
    let n = count as u32;
    let log = (0..count).map(|i| LogCell {
        term: i as u64 * 90,
        text: "abc".into(),
        full: format!("put abc={i}"),
        committed: i % 2 == 0,
    });
    let row = |i: usize| Row {
        values: vec![format!("account{i}"), "1000000".into()],
        lock: i.is_multiple_of(2).then(|| format!("T{i}00")),
        tone: Tone::Trying,
    };
    vec![
        Widget::Log(LogView { first: 98, cells: log.collect() }),
        Widget::Queue(QueueView {
            name: "transactions that wait for locks",
            cells: cells(count),
            length: 3 * n,
            capacity: Some(3 * n),
        }),
        Widget::Bucket(BucketView {
            name: "tokens left in the bucket",
            level: u64::from(n) * 700,
            capacity: 5_000,
            text: "3.5 of 10".into(),
            tone: Tone::Bad,
        }),
        Widget::Pool(PoolView {
            name: "threads of the server",
            size: 2 * n,
            busy: n,
            cells: cells(count / 2),
            waiting: 12 * n,
        }),
        Widget::Table(TableView {
            name: "accounts",
            columns: &["account", "balance"],
            rows: (0..count).map(row).collect(),
            length: 2 * n,
        }),
    ]
}

/// Areas as roles declare them, on stages of all sizes.
fn rooms() -> impl Iterator<Item = (Rect, Measures)> {
    let sizes = [(1.0, 8), (0.8, 5), (0.6, 3), (0.36, 2)];
    sizes.into_iter().flat_map(|(scale, cells)| {
        let measures = Measures { scale, cells, badges: true };
        (1..=8).flat_map(move |columns| (1..=6).map(move |rows| Room { columns, rows })).filter_map(
            move |room| {
                let build = NodeShape { room, ..NodeShape::SERVER };
                Some((measures.room(Point::default(), build)?, measures))
            },
        )
    })
}

/// The area of a [`Path::rounded`], which alone has four arcs.
fn box_of(path: &Path) -> Option<Rect> {
    let words = path.data.split(|c: char| c == ' ' || c.is_ascii_alphabetic());
    let numbers: Vec<f64> = words.filter_map(|word| word.parse().ok()).collect();
    let [x, y, across, radius, _, _, _, _, _, _, down, ..] = numbers[..] else { return None };
    let end = point(x + across + radius, y + down + 2.0 * radius);
    (path.data.matches('a').count() == 4).then(|| Rect::spanned(point(x - radius, y), end))
}

fn assert_clear(widgets: &[Widget], room: Rect, measures: Measures) {
    let pieces = pieces(widgets, room, measures);
    let mut texts: Vec<(Rect, &Element)> = Vec::new();
    for element in pieces.iter().flat_map(|piece| &piece.elements) {
        let area = match element {
            Element::Path(path) => box_of(path),
            Element::Text(text) => Some(extent(text)),
        };
        let Some(area) = area else { continue };
        assert!(room.grown(0.6).covers(area), "{element:?} leaves {room:?}");
        assert!(area.height() > 0.0, "{element:?} in {room:?}");
        if let Element::Text(text) = element {
            assert!(text.font.size >= LETTERS, "{text:?}");
            let other = texts.iter().find(|(other, _)| other.grown(-0.3).overlaps(area));
            assert!(other.is_none(), "{element:?} covers {other:?} in {room:?}");
            texts.push((area, element));
        }
    }
}

#[test]
fn nothing_leaves_its_area_and_no_text_covers_another() {
    for (room, measures) in rooms() {
        for count in [0, 1, 2, 4, 8] {
            let samples = samples(count);
            for (i, widget) in samples.iter().enumerate() {
                assert_clear(std::slice::from_ref(widget), room, measures);
                assert_clear(
                    &[widget.clone(), samples[(i + 3) % samples.len()].clone()],
                    room,
                    measures,
                );
            }
        }
    }
}

fn texts(pieces: &[Piece]) -> Vec<&str> {
    let elements = pieces.iter().flat_map(|piece| &piece.elements);
    elements.filter_map(Element::as_text).map(|text| text.text.as_str()).collect()
}

const USUAL: Measures = Measures { scale: 1.0, cells: 8, badges: true };
const ROW: Rect = Rect { left: 0.0, top: 0.0, right: 96.0, bottom: 26.0 };

#[test]
fn a_queue_that_does_not_fit_shows_its_head_and_how_many_follow() {
    let cells = ["a", "b", "c", "d", "e"].map(|it| Cell::new(it, it, Tone::Quiet)).to_vec();
    let queue = QueueView { name: "topic", cells, length: 9, capacity: None };
    let pieces = pieces(&[Widget::Queue(queue)], ROW, USUAL);
    assert_eq!(texts(&pieces), ["a", "b", "c", "+6"]);
}

#[test]
fn the_number_of_hidden_cells_is_never_cut() {
    let cells = ["a", "b", "c", "d", "e"].map(|it| Cell::new(it, it, Tone::Quiet)).to_vec();
    let queue = QueueView { name: "topic", cells, length: 20_009, capacity: None };
    let pieces = pieces(&[Widget::Queue(queue)], ROW, USUAL);
    assert_eq!(texts(&pieces), ["a", "+20008"]);
}

#[test]
fn an_empty_queue_is_drawn_as_empty() {
    let queue = QueueView { name: "topic", ..QueueView::default() };
    assert_eq!(words(&Widget::Queue(queue.clone())), "topic: empty");
    let pieces = pieces(&[Widget::Queue(queue)], ROW, USUAL);
    let bar = Rect { left: 1.0, right: 95.0, bottom: 21.0, ..ROW };
    assert!(pieces[0].elements.contains(&frame(bar, 3.0)));
}

#[test]
fn a_table_says_who_holds_its_rows_and_how_many_it_does_not_show() {
    let row = |key: &str, lock: Option<&str>| Row {
        values: vec![key.into(), "7".into()],
        lock: lock.map(Into::into),
        tone: Tone::Quiet,
    };
    let rows = vec![row("a", Some("T1")), row("b", None), row("c", None), row("d", None)];
    let table = TableView { name: "rows", columns: &["row", "value"], rows, length: 4 };
    assert_eq!(words(&Widget::Table(table.clone())), "rows: 4 rows, a locked by T1");
    let room = |height| Rect { bottom: height, ..ROW };
    let drawn = |height: f64| pieces(&[Widget::Table(table.clone())], room(height), USUAL);
    assert_eq!(texts(&drawn(80.0)), ["row", "value", "a", "7", "T1", "b", "7", "c", "7", "d", "7"]);
    assert_eq!(texts(&drawn(60.0)), ["row", "value", "a", "7", "T1", "b", "7", "+2"]);
    assert_eq!(drawn(60.0)[1].title, "row a, value 7, locked by T1");
}

#[test]
fn if_only_one_widget_fits_the_first_is_shown() {
    let widgets = [samples(2)[0].clone(), samples(2)[1].clone()];
    let pieces = pieces(&widgets, Rect { bottom: 20.0, ..ROW }, USUAL);
    assert!(pieces.iter().all(|piece| piece.class.starts_with("cell")));
}
