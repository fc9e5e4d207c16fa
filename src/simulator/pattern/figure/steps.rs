//! Boxes in a grid with arrows between them: votes and a decision, or steps and their compensations.

use kernel::ids::NodeId;

use super::Chip;

/// The boxes of one transaction.
#[derive(Clone, Debug, PartialEq)]
pub struct Steps {
    /// The names of the rows, from the top. A line feed separates a name from a remark below it.
    pub rows: &'static [&'static str],
    /// The number of columns.
    pub columns: u16,
    /// The boxes. The last one of a node shows whether it is down, paused or cut off.
    pub tiles: Vec<Tile>,
    /// The arrows.
    pub links: Vec<Link>,
    /// A line below the boxes: what others see meanwhile, or what has gone wrong.
    pub remark: Chip,
}

/// A row, and a column in it. Without a column it is the whole row.
pub type Place = (u16, Option<u16>);

/// A box.
#[derive(Clone, Debug, PartialEq)]
pub struct Tile {
    /// Where it is.
    pub place: Place,
    /// The node that takes the step.
    pub node: NodeId,
    /// Its name.
    pub title: String,
    /// Its state, and its style.
    pub state: Chip,
    /// More lines, separated by line feeds, which are drawn where there is room.
    pub detail: String,
}

/// An arrow between two boxes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Link {
    /// The box at its tail.
    pub from: Place,
    /// The box at its head.
    pub to: Place,
    /// Whether this way was taken. Otherwise the arrow is faint and dashed.
    pub is_taken: bool,
}

impl Steps {
    /// A grid without boxes.
    pub fn new(rows: &'static [&'static str], columns: u16, remark: Chip) -> Steps {
        Steps { rows, columns, tiles: Vec::new(), links: Vec::new(), remark }
    }

    /// Adds a box.
    pub fn add(&mut self, place: Place, node: NodeId, title: &str, state: Chip, detail: &str) {
        self.tiles.push(Tile { place, node, title: title.into(), state, detail: detail.into() });
    }

    /// Adds an arrow.
    pub fn link(&mut self, from: Place, to: Place, is_taken: bool) {
        self.links.push(Link { from, to, is_taken });
    }
}
