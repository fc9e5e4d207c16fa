//! A table with totals: accounts and their locks, events and balances, requests and their results.

use kernel::ids::NodeId;

use super::{Chip, Content, Fill, Hue};

/// The most rows that a ledger remembers.
pub const ROWS_MAX: usize = 16;

/// Rows of cells, and totals below them.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Ledger {
    /// The headings of the cells, each with its weight in the width.
    pub columns: &'static [(&'static str, u8)],
    /// The rows, the oldest first. If room is short, the latest and those with a violation stay.
    pub rows: Vec<Row>,
    /// The number of rows before these.
    pub earlier: usize,
    /// The rows below the line.
    pub totals: Vec<Row>,
    /// Whether there is one row for each node, which shows when it is down, paused or cut off.
    pub is_of_nodes: bool,
}

/// A row of a ledger.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    /// What tells it from the others.
    pub key: u64,
    /// The node that it belongs to.
    pub node: Option<NodeId>,
    /// Its name.
    pub label: String,
    /// One for each column. An empty one is not drawn.
    pub cells: Vec<Chip>,
}

/// A cell that is only text.
pub fn plain(text: impl Into<String>) -> Chip {
    Chip::new(text, Hue::Quiet, Fill::Outline)
}

/// A cell with a tint, or in full colour if it is a violation.
pub fn marked(text: impl Into<String>, hue: Hue) -> Chip {
    Chip::new(text, hue, if hue == Hue::Violation { Fill::Solid } else { Fill::Light })
}

impl Row {
    /// A row.
    pub fn new(key: u64, node: Option<NodeId>, label: impl Into<String>, cells: Vec<Chip>) -> Row {
        Row { key, node, label: label.into(), cells }
    }

    /// Whether one of its cells is a violation.
    pub fn is_evidence(&self) -> bool {
        self.cells.iter().any(|it| it.hue == Hue::Violation)
    }
}

impl Ledger {
    /// Adds a row, unless there is one with its key.
    pub fn add(&mut self, row: Row) {
        if self.rows.iter().all(|it| it.key != row.key) {
            self.rows.push(row);
        }
        if self.rows.len() > ROWS_MAX {
            self.rows.remove(0);
            self.earlier += 1;
        }
    }

    /// Replaces a cell, if its row is still there.
    pub fn set(&mut self, key: u64, column: usize, chip: Chip) {
        let row = self.rows.iter_mut().find(|it| it.key == key);
        if let Some(cell) = row.and_then(|it| it.cells.get_mut(column)) {
            *cell = chip;
        }
    }

    /// Its rows under these headings, with these totals.
    pub fn show(&self, columns: &'static [(&'static str, u8)], totals: Vec<Row>) -> Content {
        Content::Ledger(Ledger { columns, totals, ..self.clone() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_ledger_keeps_its_latest_rows_once_and_counts_the_others() {
        let mut ledger = Ledger::default();
        for key in (0..20).chain([19]) {
            ledger.add(Row::new(key, None, "", vec![plain("")]));
        }
        ledger.set(0, 0, marked("forgotten", Hue::Violation));
        ledger.set(4, 0, marked("kept", Hue::Violation));
        assert_eq!((ledger.rows.len(), ledger.earlier), (ROWS_MAX, 4));
        assert!(ledger.rows.iter().filter(|it| it.is_evidence()).map(|it| it.key).eq([4]));
    }
}
