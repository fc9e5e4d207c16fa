//! The widgets that can be drawn at a node: logs, queues, buckets, pools and tables.
//!
//! They are plain data. The page decides how large they are drawn, and how much of them, depending
//! on the space that the role has declared.

use std::fmt::Display;

use crate::declare::Tone;
use crate::view::{collect, written};

/// A widget.
#[derive(Clone, Debug, PartialEq)]
pub enum Widget {
    /// A replicated log, or a write-ahead log.
    Log(LogView),
    /// A queue.
    Queue(QueueView),
    /// The level of something that is used up and refilled.
    Bucket(BucketView),
    /// Workers, and the requests that wait for them.
    Pool(PoolView),
    /// Rows, and the holders of their locks.
    Table(TableView),
}

/// The end of a log.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct LogView {
    /// The index of the first shown cell; a log begins with 1.
    pub first: u64,
    /// The newest entries, up to eight.
    pub cells: Vec<LogCell>,
}

impl LogView {
    /// The end of a log, by the index of its first shown cell.
    pub fn new(first: u64, cells: impl IntoIterator<Item = LogCell>) -> LogView {
        LogView { first, cells: collect(cells) }
    }
}

/// An entry of a log.
#[derive(Clone, Debug, PartialEq)]
pub struct LogCell {
    /// The term of the entry, or something similar.
    pub term: u64,
    /// The command in a few characters, such as `x=1`.
    pub text: String,
    /// A full description for the tooltip.
    pub full: String,
    /// Whether it is known to be committed.
    pub committed: bool,
}

/// A small box with a short text.
#[derive(Clone, Debug, PartialEq)]
pub struct Cell {
    /// At most four characters.
    pub text: String,
    /// A full description for the tooltip and for screen readers.
    pub full: String,
    /// The tone of its colour.
    pub tone: Tone,
}

impl Cell {
    /// A cell.
    pub fn new(text: impl Display, full: impl Display, tone: Tone) -> Cell {
        Cell { text: written(&text), full: written(&full), tone }
    }
}

/// A queue, beginning with its head.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct QueueView {
    /// Its name, such as `topic orders`.
    pub name: &'static str,
    /// The first entries; eight are enough.
    pub cells: Vec<Cell>,
    /// The total number of entries.
    pub length: u32,
    /// The maximum number of entries, if there is one.
    pub capacity: Option<u32>,
}

impl QueueView {
    /// A queue without a limit, by its first cells and the number of all entries.
    pub fn new(
        name: &'static str,
        cells: impl IntoIterator<Item = Cell>,
        length: usize,
    ) -> QueueView {
        let cells = collect(cells);
        QueueView { name, cells, length: length as u32, capacity: None }
    }
}

/// The level of something that is used up and refilled: tokens, a budget, or a counter within its
/// window.
#[derive(Clone, Debug, PartialEq)]
pub struct BucketView {
    /// Its name, such as `tokens`.
    pub name: &'static str,
    /// The level, in thousandths.
    pub level: u64,
    /// The maximum level, in thousandths; above zero.
    pub capacity: u64,
    /// The level as text, such as `3.5 of 10`.
    pub text: String,
    /// The tone of its colour: bad if requests are refused.
    pub tone: Tone,
}

impl BucketView {
    /// A bucket with a level and a maximum, in thousandths.
    pub fn new(name: &'static str, level: u64, capacity: u64, tone: Tone) -> BucketView {
        let text = format!("{}.{} of {}", level / 1_000, level % 1_000 / 100, capacity / 1_000);
        let capacity = capacity.max(1);
        BucketView { name, level: level.min(capacity), capacity, text, tone }
    }
}

/// Workers, such as threads or connections, that are busy or free, and the requests that wait for
/// them.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct PoolView {
    /// Its name, such as `threads`.
    pub name: &'static str,
    /// The number of workers.
    pub size: u32,
    /// The number of busy workers.
    pub busy: u32,
    /// The work of the first busy ones; eight are enough.
    pub cells: Vec<Cell>,
    /// The number of waiting requests.
    pub waiting: u32,
}

/// The rows of a table, or the entries of a map.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct TableView {
    /// Its name, such as `accounts`.
    pub name: &'static str,
    /// The names of its columns.
    pub columns: &'static [&'static str],
    /// The most important rows; eight are enough.
    pub rows: Vec<Row>,
    /// The total number of rows.
    pub length: u32,
}

/// A row of a table.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    /// A value for each column, with at most eight characters.
    pub values: Vec<String>,
    /// The holder of its lock.
    pub lock: Option<String>,
    /// The tone of its colour.
    pub tone: Tone,
}

impl Row {
    /// A row without a lock.
    pub fn new(values: &[&dyn Display], tone: Tone) -> Row {
        Row { values: values.iter().map(|value| written(*value)).collect(), lock: None, tone }
    }
}

impl From<LogView> for Widget {
    fn from(view: LogView) -> Widget {
        Widget::Log(view)
    }
}

impl From<QueueView> for Widget {
    fn from(view: QueueView) -> Widget {
        Widget::Queue(view)
    }
}

impl From<BucketView> for Widget {
    fn from(view: BucketView) -> Widget {
        Widget::Bucket(view)
    }
}

impl From<PoolView> for Widget {
    fn from(view: PoolView) -> Widget {
        Widget::Pool(view)
    }
}

impl From<TableView> for Widget {
    fn from(view: TableView) -> Widget {
        Widget::Table(view)
    }
}
