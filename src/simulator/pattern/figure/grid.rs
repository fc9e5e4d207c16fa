//! Chips in rows and columns, with outlines around groups of them: logs aligned by index, acceptors by ballot, or
//! what each node believes of each other.

use kernel::ids::NodeId;

use super::{Chip, Fill, Hue};

/// A table of chips. What has no room is left out, and marked rows and columns go last.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Grid {
    /// What the columns are, such as `index`.
    pub heading: String,
    /// The columns, from the left.
    pub columns: Vec<Column>,
    /// How many of the first columns describe their row, such as its term. They stand apart and never scroll.
    pub fixed: usize,
    /// Whether the other columns grow to the right, like a log. Then cells keep their width, the oldest columns
    /// are left out first, and empty ones at the end fill the room.
    pub is_sequence: bool,
    /// How many letters a cell should have room for.
    pub letters: u8,
    /// The rows, from the top.
    pub rows: Vec<Row>,
    /// The outlines. Of equally urgent ones, the first gets its label first.
    pub groups: Vec<Group>,
    /// A line after the column with this key, and its label.
    pub cursor: Option<(u64, String)>,
    /// What the styles of cells mean. A quiet one stands for its fill in any hue.
    pub legend: Vec<Chip>,
}

/// A column.
#[derive(Clone, Debug, PartialEq)]
pub struct Column {
    /// What tells it from the others while they scroll. In a sequence, neighbours have consecutive keys.
    pub key: u64,
    /// Its name.
    pub label: String,
}

/// A row.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Row {
    /// The node that it belongs to. The row shows when that is down, paused or cut off.
    pub node: Option<NodeId>,
    /// Its name.
    pub label: String,
    /// A word beside its name, such as `leader`.
    pub status: Option<(String, Hue)>,
    /// A cell or an empty slot for each column.
    pub cells: Vec<Option<Cell>>,
    /// A remark after its last cell.
    pub note: Option<(String, Hue)>,
}

/// What a row has in a column.
#[derive(Clone, Debug, PartialEq)]
pub struct Cell {
    /// Its text and style.
    pub chip: Chip,
    /// A second line, where there is room.
    pub detail: String,
    /// Whether the second line is what the cell has replaced, and so is struck out.
    pub is_replacement: bool,
    /// Whether it forms one box with equal neighbours in its row.
    pub spans: bool,
}

/// An outline around some cells of a column, such as a majority.
#[derive(Clone, Debug, PartialEq)]
pub struct Group {
    /// The key of the column.
    pub column: u64,
    /// The indexes of the rows.
    pub rows: Vec<usize>,
    /// Its label below the column, which may be empty.
    pub text: String,
    /// Its colour.
    pub hue: Hue,
}

impl Column {
    /// A column.
    pub fn new(key: u64, label: impl ToString) -> Column {
        Column { key, label: label.to_string() }
    }
}

impl Row {
    /// The row of a node.
    pub fn of(node: NodeId, label: &str, cells: Vec<Option<Cell>>) -> Row {
        Row { node: Some(node), label: label.into(), cells, ..Row::default() }
    }
}

impl Cell {
    /// A cell with one line.
    pub fn new(text: impl ToString, hue: Hue, fill: Fill) -> Cell {
        let chip = Chip::new(text.to_string(), hue, fill);
        Cell { chip, detail: String::new(), is_replacement: false, spans: false }
    }

    /// The same with a second line.
    pub fn with(self, detail: impl Into<String>) -> Cell {
        Cell { detail: detail.into(), ..self }
    }
}

impl Grid {
    /// Outlines some rows of the column with a key.
    pub fn outline(&mut self, column: u64, rows: Vec<usize>, text: impl Into<String>, hue: Hue) {
        if !rows.is_empty() {
            self.groups.push(Group { column, rows, text: text.into(), hue });
        }
    }

    /// Outlines a violation, and says of the empty slots in it that something is missing there.
    pub fn violation(&mut self, column: u64, rows: Vec<usize>, text: impl Into<String>) {
        for row in &rows {
            if let Some(slot @ None) = self.slot(*row, column) {
                *slot = Some(Cell::new("missing|none|–", Hue::Violation, Fill::Dashed));
            }
        }
        self.outline(column, rows, text, Hue::Violation);
    }

    /// The cell or slot of a row in the column with a key.
    pub fn slot(&mut self, row: usize, column: u64) -> Option<&mut Option<Cell>> {
        let index = self.columns.iter().position(|it| it.key == column)?;
        self.rows.get_mut(row)?.cells.get_mut(index)
    }
}
