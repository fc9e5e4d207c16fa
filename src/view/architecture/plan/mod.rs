//! The layout of an architecture diagram. It depends on the design, the size of the stage and what the user has folded,
//! and never on the run, so it stays still while that plays.
//!
//! It is a layered layout (Sugiyama, Tagawa and Toda, 1981) that has to fit a given size:
//!
//! 1. `groups` folds blocks until there are few enough, and `graph` has the resulting cards and links.
//! 2. `layers` chooses the density and the direction. `schedule` and `shorten` assign the cards to layers.
//! 3. `order` reduces the crossings, and `place` computes the coordinates.
//! 4. `routes`, `frames` and `labels` add the rest.
//!
//! *Along* is the direction of the calls, and *across* that within a layer.

mod frames;
mod graph;
mod groups;
mod labels;
mod layers;
mod order;
mod place;
mod routes;
mod schedule;
mod shorten;
#[cfg(test)]
mod tests;

use kernel::ids::NodeId;
use kernel::order::by_key;
use pattern::architecture::{Architecture, Kind};

use self::graph::Graph;
use self::groups::Groups;
use self::layers::Layers;
use self::order::Order;
use self::place::Placement;
use crate::geometry::{Point, Rect};

/// The height of the line of text at the top of the stage.
const HEADLINE: f64 = 24.0;
/// The room around a card for its badges.
const MARGIN: f64 = 14.0;
/// How far the stack behind a card with several nodes reaches up and to the right.
pub(super) const SHADOW: f64 = 6.0;

/// A plan with more routes gets no finishing touches, and no labels: nobody could tell whose they are.
const MANY_ROUTES: usize = 64;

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
    /// A title, two lines of metrics and a bar.
    #[default]
    Full,
    /// A title, one line of metrics and a thin bar.
    Compact,
}

impl Density {
    /// The width of a character of a title. Wide characters, such as Chinese ones, count twice.
    const fn character_width(self) -> f64 {
        self.pick(8.2, 7.0)
    }

    /// The room at the right of a title for the number of nodes.
    const fn count_width(self) -> f64 {
        self.pick(28.0, 22.0)
    }

    /// The room between the text of a card and its left and right sides.
    const fn padding(self) -> f64 {
        self.pick(11.0, 8.0)
    }

    const fn least_width(self) -> f64 {
        self.pick(132.0, 84.0)
    }

    const fn height(self, kind: Kind) -> f64 {
        let full = match kind {
            Kind::Store => 96.0,
            Kind::Service | Kind::Broker => 88.0,
            Kind::Load | Kind::Cache | Kind::External => 72.0,
        };
        self.pick(full, 42.0)
    }

    const fn pick(self, full: f64, compact: f64) -> f64 {
        match self {
            Density::Full => full,
            Density::Compact => compact,
        }
    }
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
    /// Lays out a design for a stage of this size.
    pub fn of(architecture: &Architecture, folding: &Folding, size: (f64, f64)) -> Plan {
        if architecture.blocks.is_empty() {
            return Plan { size, ..Plan::default() };
        }
        let mut groups = Groups::of(architecture, true);
        if !architecture.regions.is_empty() && Layers::of(&groups.folded(), size).is_none() {
            // There are more regions than the stage has room for.
            groups = Groups::of(architecture, false);
        }
        groups.apply(folding);
        let (graph, mut layers) = fit(&groups, size);
        let is_sparse = graph.links.len() <= MANY_ROUTES;
        // Counting the crossings of all alternatives takes long, so it is only done for the final graph.
        if is_sparse {
            let tangle = |it: &Layers| {
                4.0 * f64::from(Order::of(&graph, it).cost()) / graph.vertices.len() as f64
            };
            layers = Layers::best(&graph, layers.size, &tangle).unwrap_or(layers);
        }
        let mut order = Order::of(&graph, &layers);
        if is_sparse {
            order.spread(graph.vertices.len());
        }
        let mut placement = Placement::of(&graph, &layers, order);
        let mut plan = Plan {
            size: layers.size,
            density: layers.density,
            cards: Vec::new(),
            routes: routes::of(&graph, &mut placement),
            frames: Vec::new(),
        };
        plan.frames = frames::of(architecture, &graph, &placement, &plan.routes);
        let reading = placement.order.layers.concat();
        let mut reading: Vec<usize> =
            reading.into_iter().filter(|it| *it < graph.vertices.len()).collect();
        plan.cards =
            reading.iter().map(|it| groups.card(&graph, *it, placement.area(*it))).collect();
        reading = inverse(&reading);
        for route in &mut plan.routes {
            (route.from, route.to) = (reading[route.from], reading[route.to]);
        }
        if is_sparse {
            labels::place(&mut plan);
        }
        plan
    }
}

/// Unfolds as many groups as fit. A plan fits if it has at most a share of the cards that the stage can hold, and has
/// either few cards or little clutter.
fn fit(groups: &Groups, size: (f64, f64)) -> (Graph, Layers) {
    let (closed, capacity) = (groups.unfolding(), layers::capacity(size));
    let attempt = |open: &[usize]| {
        // What has to be folded anyway is folded until it is easy to read.
        let (most, few, clutter) = match open.len() == closed.len() {
            true => ((0.75 * capacity).max(11.0), (0.3 * capacity).max(11.0), 1.6),
            false => ((0.4 * capacity).max(11.0), 8.0, 1.0),
        };
        let graph = groups.graph(open, most as usize)?;
        let layers = Layers::of(&graph, size)?;
        (layers.clutter <= clutter || graph.vertices.len() as f64 <= few).then_some((graph, layers))
    };
    if let Some(unfolded) = attempt(&closed) {
        return unfolded;
    }
    let (mut best, mut fitting, mut failing) = (None, 0, closed.len());
    while fitting + 1 < failing {
        let middle = fitting.midpoint(failing);
        match attempt(&closed[..middle]) {
            None => failing = middle,
            found => (best, fitting) = (found, middle),
        }
    }
    // Some smaller groups may still fit.
    let mut open = closed[..fitting].to_vec();
    for group in closed.iter().skip(failing).take(6) {
        open.push(*group);
        match attempt(&open) {
            None => open.truncate(open.len() - 1),
            found => best = found,
        }
    }
    best.unwrap_or_else(|| grow(groups.folded(), size))
}

/// Lays out a graph on the stage if it fits at all, and else on a larger one with room to spare.
fn grow(graph: Graph, mut size: (f64, f64)) -> (Graph, Layers) {
    let mut layers = Layers::of(&graph, size);
    loop {
        if let Some(layers) = layers {
            return (graph, layers);
        }
        // Scrolling down is easier than sideways, so the height grows first.
        size = match size.1 < 1.5 * size.0 {
            true => (size.0, (size.1 * 1.2).max(120.0).ceil()),
            false => ((size.0 * 1.25).max(120.0).ceil(), size.1),
        };
        let is_roomy = 0.6 * layers::capacity(size) >= graph.vertices.len() as f64;
        layers = is_roomy.then(|| Layers::of(&graph, size)).flatten();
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
