//! Rows of messages with the offsets of their readers: partitions, outboxes, dead letters and effects.

use kernel::ids::NodeId;

use super::{Chip, Fill, Hue};

/// The most cells that are drawn in a row.
pub const CELLS_MAX: u32 = 12;

/// Rows whose cells have the same width.
#[derive(Clone, Debug, PartialEq)]
pub struct Offsets {
    /// A text as wide as a cell should be, so that cells keep their size during a run. A second form is for low rows.
    pub sample: &'static str,
    /// The rows, from the top. Without room, empty ones are left out first, and those with a violation last.
    pub rows: Vec<Row>,
}

/// A sequence of messages, of which a part is known.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    /// Its name.
    pub label: String,
    /// The node that stores it.
    pub node: NodeId,
    /// What matters about it, such as its lag.
    pub status: Chip,
    /// The offset of the first of the cells.
    pub first: u32,
    /// The offset after the last message, which may be beyond the cells.
    pub end: u32,
    /// The known messages.
    pub cells: Vec<Cell>,
    /// The positions of its readers. Unless a cell is a violation, the first of them is kept in view.
    pub cursors: Vec<Cursor>,
}

/// A message.
#[derive(Clone, Debug, PartialEq)]
pub struct Cell {
    /// Its name, and its style.
    pub chip: Chip,
    /// A word or two below the name, such as `duplicate`.
    pub note: String,
}

/// The position of a reader.
#[derive(Clone, Debug, PartialEq)]
pub struct Cursor {
    /// The offset of the first message that it has not dealt with.
    pub offset: u32,
    /// The node that it belongs to.
    pub node: NodeId,
    /// Its text.
    pub label: String,
}

impl Cell {
    /// A cell.
    pub fn new(text: &str, note: &str, hue: Hue, fill: Fill) -> Cell {
        Cell { chip: Chip::new(text, hue, fill), note: note.into() }
    }

    /// The longest form of its name.
    pub fn name(&self) -> &str {
        self.chip.text.split('|').next().unwrap_or_default()
    }
}

impl Row {
    /// An empty row.
    pub fn new(label: &str, node: NodeId) -> Row {
        let (label, status) = (label.into(), Chip::new("", Hue::Quiet, Fill::Outline));
        Row { label, node, status, first: 0, end: 0, cells: Vec::new(), cursors: Vec::new() }
    }

    /// The same with `end` messages, of which those around the offset `focus` are known.
    pub fn around(mut self, focus: u32, end: u32, cell: &dyn Fn(u32) -> Cell) -> Row {
        (self.first, self.end) = (focus.min(end).saturating_sub(CELLS_MAX), end);
        for offset in self.first..end.min(focus.saturating_add(CELLS_MAX)) {
            self.cells.push(cell(offset));
        }
        self
    }

    /// Appends a message, and forgets the oldest one if it would not be drawn.
    pub fn push(&mut self, cell: Cell) {
        self.cells.push(cell);
        self.end += 1;
        if self.cells.len() > CELLS_MAX as usize {
            self.cells.remove(0);
            self.first += 1;
        }
    }

    /// Sets the status.
    pub fn say(&mut self, text: &str, hue: Hue) {
        self.status = Chip::new(text, hue, Fill::Outline);
    }

    /// Adds the position of a reader.
    pub fn point(&mut self, offset: u32, node: NodeId, label: String) {
        self.cursors.push(Cursor { offset, node, label });
    }

    /// The last cell that breaks a property, after its offset.
    pub fn violation(&self) -> Option<(u32, &Cell)> {
        let index = self.cells.iter().rposition(|it| it.chip.hue == Hue::Violation)?;
        Some((self.first + index as u32, &self.cells[index]))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cell(offset: u32) -> Cell {
        let hue = if offset == 95 { Hue::Violation } else { Hue::Good };
        Cell::new(&offset.to_string(), "", hue, Fill::Light)
    }

    #[test]
    fn a_row_knows_only_the_messages_that_can_be_drawn() {
        let mut pushed = Row::new("topic", NodeId(0));
        (0..100).for_each(|offset| pushed.push(cell(offset)));
        assert_eq!(pushed, Row::new("topic", NodeId(0)).around(100, 100, &cell));
        assert_eq!((pushed.first, pushed.violation()), (88, Some((95, &cell(95)))));
        let lagging = Row::new("topic", NodeId(0)).around(3, 100, &cell);
        assert_eq!((lagging.first, lagging.cells.len(), lagging.end), (0, 15, 100));
    }
}
