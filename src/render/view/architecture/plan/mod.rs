//! The layout of an architecture diagram.
//!
//! A [`Layout`] is the arrangement of a design's cards. It depends on the design with its pins and on what the user has
//! opened, and neither on the run nor on the window, so every tab, link and picture shows the same one. It is a layered
//! layout (Sugiyama, Tagawa and Toda, 1981) from left to right:
//!
//! 1. `folding` chooses which `groups` stand for their blocks, and `graph` has the resulting cards and links.
//! 2. `layers` assigns the cards to columns, `order` reduces the crossings, and `place` computes their `spots`.
//! 3. `pins` moves the cards that the author has placed, and those that `keeping` has pinned during an edit.
//!
//! A [`Plan`] is a layout in one of the `rooms` that show it. Scaling a layout of 1,200 px into a column of 830 would
//! leave its text 7.6 px, so `condense` narrows its gaps and cards instead. Then `routes`, `frames` and `labels` add
//! the rest. They know only the spots, and so treat pinned cards like all others, as well as those that `drops` has moved.
//! Only a narrow stage has another arrangement, which is `upright`.

mod condense;
pub(super) mod curve;
mod detour;
mod drops;
mod folding;
mod frames;
mod graph;
mod groups;
mod keeping;
mod labels;
mod layers;
mod order;
mod pins;
mod place;
mod ports;
mod rooms;
mod routes;
mod sizes;
mod spots;
#[cfg(test)]
mod tests;
mod upright;

pub use rooms::{LEGIBLE, NARROW, used_area};

use kernel::ids::NodeId;
use kernel::order::by_key;
use pattern::architecture::{Architecture, Region};
use scenario::places::Place;

use self::graph::Graph;
use self::layers::Layers;
use self::order::Order;
use self::sizes::Sizes;
use self::spots::Spots;
use super::details::Details;
use crate::geometry::{Point, Rect};

/// The height of the line of text at the top of the stage.
const HEADLINE: f64 = 24.0;
/// The room around a card for its badges.
const MARGIN: f64 = 12.0;

/// A plan with more routes gets no finishing touches, and no labels: nobody could tell whose they are.
const MANY_ROUTES: usize = 64;

/// Where everything is. Nothing overlaps, and no route passes through a card.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Plan {
    /// Its width and height: those of the stage, or more if the design does not fit.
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
    /// A title, two lines of metrics and a bar.
    #[default]
    Full,
    /// A title, one line of metrics and a thin bar.
    Compact,
}

/// What the user has chosen to see.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Folding {
    /// The names of the groups that are open.
    pub opened: Vec<String>,
    /// The blocks in focus. They have cards of their own.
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
    /// The room for its metrics, in one line of 14 px or in two, if there is any.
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
    /// Lays out a design without pins, for a stage of this size.
    ///
    /// The plan is larger than the stage if the design does not fit, so scale or scroll an area of [`Plan::size`]. The
    /// arrangement is the same on every stage.
    pub fn of(architecture: &Architecture, folding: &Folding, size: (f64, f64)) -> Plan {
        Layout::of(architecture, &Details::default(), folding).within(size)
    }
}

/// The arrangement of a design's cards, at their full size.
#[derive(Default)]
pub struct Layout {
    graph: Graph,
    /// The card of each vertex, without its area.
    cards: Vec<Card>,
    /// The name of each vertex's first block.
    names: Vec<String>,
    /// The centre that its pin or the automatic layout gives each vertex, before overlaps are resolved.
    asked: Vec<Point>,
    /// The vertices in the order of a plan's cards. Pins do not change it.
    reading: Vec<usize>,
    regions: Vec<Region>,
    sizes: Sizes,
    spots: Spots,
    /// The spots that each link passes.
    waypoints: Vec<Vec<usize>>,
    /// Where the user has dropped what is cut off.
    places: Vec<Place>,
}

impl Layout {
    /// Lays out a design.
    pub fn of(architecture: &Architecture, details: &Details, folding: &Folding) -> Layout {
        if architecture.blocks.is_empty() {
            return Layout::default();
        }
        let (groups, graph) = folding::fold(architecture, details, folding);
        let cards: Vec<Card> = graph.vertices.iter().map(|vertex| groups.card(vertex)).collect();

        let layers = Layers::of(&graph);
        let mut order = Order::of(&graph, &layers);
        if graph.links.len() <= MANY_ROUTES {
            order.spread(cards.len());
        }

        let regions = architecture.regions.clone();
        let sizes = Sizes::of(&cards, &graph, &layers, architecture, details);
        let headers = regions.iter().map(frames::least_width).collect();
        let mut spots = Spots {
            all: place::spots(&graph, &layers, &order, &sizes),
            headers,
            is_upright: false,
        };
        // The frame of a region with a long name can reach into the next layer.
        spots.separate();

        let mut reading = order.layers.concat();
        reading.retain(|item| *item < cards.len());
        let waypoints =
            order.chains.iter().map(|chain| chain[1..chain.len() - 1].to_vec()).collect();
        let names =
            cards.iter().map(|card| architecture.blocks[card.blocks[0]].name.clone()).collect();
        let mut layout = Layout {
            graph,
            cards,
            names,
            asked: Vec::new(),
            reading,
            regions,
            sizes,
            spots,
            waypoints,
            places: Vec::new(),
        };
        layout.apply_pins(details);
        layout
    }
}

/// The numbers below `count`, sorted by a key.
fn sorted(count: usize, key: &dyn Fn(usize) -> u64) -> Vec<usize> {
    let mut indices: Vec<usize> = (0..count).collect();
    by_key(&mut indices, |it| key(*it));
    indices
}

/// The position of each number in a permutation.
fn inverse(permutation: &[usize]) -> Vec<usize> {
    sorted(permutation.len(), &|it| permutation[it] as u64)
}
