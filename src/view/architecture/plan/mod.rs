//! The layout of an architecture diagram. It depends on the design, the size of the stage and what the user has folded,
//! and never on the run, so it stays still while that plays.

use kernel::ids::NodeId;
use pattern::architecture::Architecture;

use crate::geometry::{Point, Rect};

/// Where everything is. Nothing overlaps, and no route passes through a card.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Plan {
    /// Its width and height: those of the stage, or more if what the user has opened does not fit.
    pub size: (f64, f64),
    /// How much its cards show.
    pub density: Density,
    /// The cards, in reading order.
    pub cards: Vec<Card>,
    /// The lines between them.
    pub routes: Vec<Route>,
    /// The frames of the regions.
    pub frames: Vec<Frame>,
}

/// How much cards show.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Density {
    /// A title, two lines of figures and a bar.
    #[default]
    Full,
    /// A title, one line of figures and a thin bar.
    Compact,
}

/// What the user has chosen to see.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Folding {
    /// The names of the groups that stay open even if they do not fit.
    pub opened: Vec<String>,
    /// The blocks in focus. If there are any, they have cards of their own, and the others are folded first.
    pub focus: Vec<usize>,
}

/// A block, its part in one region, or a folded group of blocks.
#[derive(Clone, Debug, PartialEq)]
pub struct Card {
    /// Its outline.
    pub area: Rect,
    /// The label of its block, or the name of its group.
    pub title: String,
    /// Its blocks; several if it is a group.
    pub blocks: Vec<usize>,
    /// The nodes that it stands for, without auxiliary ones.
    pub nodes: Vec<NodeId>,
}

/// A directed line from one card to another.
#[derive(Clone, Debug, PartialEq)]
pub struct Route {
    /// The index of the card that it leaves.
    pub from: usize,
    /// That of the card that it points at.
    pub to: usize,
    /// The edges that it stands for; none if it is the replication between two cards of one store.
    pub edges: Vec<usize>,
    /// Its curve, as SVG path data.
    pub path: String,
    /// Points along the curve, from one outline to the other. The last two give the direction of the arrowhead.
    pub points: Vec<Point>,
    /// The room for its figures, in one line of 14 px or in two, if there is any.
    pub label: Option<Rect>,
}

/// The frame of a region.
#[derive(Clone, Debug, PartialEq)]
pub struct Frame {
    /// The index of the region.
    pub region: usize,
    /// Its outline, around the cards of the region and no others.
    pub area: Rect,
    /// The room for its name.
    pub title: Rect,
    /// A small frame for each of its zones, if it has several.
    pub zones: Vec<Rect>,
}

impl Plan {
    /// Lays out a design for a stage of this size.
    pub fn of(_architecture: &Architecture, _folding: &Folding, size: (f64, f64)) -> Plan {
        Plan { size, ..Plan::default() }
    }
}
