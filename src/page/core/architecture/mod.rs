//! The stage of a design: its architecture diagram, and what the user has opened, put in focus or picked up.
//!
//! Pointers and menus know its cards, regions and zones as node groups, by their indexes in [`Diagram::grips`].

pub(crate) mod clipboard;
#[cfg(test)]
mod drag_tests;
mod draw;
pub mod drops;
#[cfg(test)]
mod gesture_tests;
mod pins;
mod selection;
#[cfg(test)]
pub(crate) mod tests;
pub mod update;

use crate::command::Selection;
use crate::session::Session;
use crate::stage::hold::Hold;
use kernel::action::Action;
use kernel::ids::NodeId;
use pattern::architecture::Architecture;
use scenario::places::{self, Place};
use std::rc::Rc;
use view::architecture::details::Details;
use view::architecture::gesture::{self, Grip};
use view::architecture::plan::{Folding, LEGIBLE, Layout, Plan, Route, used_area};
use view::architecture::scene::{Item, Subject};
use view::geometry::{Point, Rect};
use view::layout::DragTarget;
use view::stage::split::Needs;

/// The id of the field that finds blocks.
pub const FIND_BLOCK: &str = "find-block";

/// A plan that just fits can miss the legible scale by this much, which is no reason to zoom.
const ROUNDING: f64 = 0.001;

/// What a plan depends on besides the design.
#[derive(Default)]
struct Planned {
    stage: (f64, f64),
    /// `None` if the design has changed since.
    folding: Option<Folding>,
    is_arranging: bool,
    places: Vec<Place>,
    /// The part of the layout that is shown. Edits leave it alone while all cards fit in it.
    window: Option<Rect>,
}

/// The diagram of a design.
pub struct Diagram {
    /// The title of the scenario that it shows.
    title: String,
    /// The id of that scenario's document.
    document: u32,
    /// Its blocks and edges.
    pub architecture: Rc<Architecture>,
    /// What it shows of them besides their metrics.
    pub details: Details,
    /// The statements that these were read from.
    statements: Vec<String>,
    /// What the user has opened, and put in focus.
    pub folding: Folding,
    /// Whether it is on the canvas, where it has no metrics, and dragging a card pins it.
    pub is_arranging: bool,
    /// The names of the blocks that are selected together.
    selected: Vec<String>,
    /// The first block in focus when it was last drawn.
    focused: Option<usize>,
    /// The room that it and its request need.
    needs: Needs,
    /// What the plan was made for.
    planned: Planned,
    /// The arrangement of its cards.
    layout: Layout,
    /// That arrangement on this stage.
    pub plan: Plan,
    /// What can be dragged, each with its area.
    pub grips: Vec<(Grip, Rect)>,
    /// The area of each while nothing is dragged away.
    homes: Vec<Rect>,
    /// The replica that is being dragged off its card.
    pub picked_up: Option<Rc<Item>>,
    /// What the user looks for.
    pub query: String,
    /// A node of the card whose replicas are unfolded.
    pub unfolded: Option<NodeId>,
    /// The gesture in progress, in the coordinates of the plan.
    pub hold: Hold,
    /// What is drawn.
    pub items: Vec<Rc<Item>>,
}

impl Diagram {
    /// The diagram of a session, if it shows a design. It keeps what the user has chosen in the one before.
    pub fn of(session: &Session, before: Option<Diagram>) -> Option<Diagram> {
        let (architecture, title) =
            (Rc::clone(session.architecture()?), session.scenario().title.clone());
        let statements = places::without(session.scenario());
        let document = session.document_id();
        let mut before = before;
        if let Some(other) =
            before.as_mut().filter(|shown| shown.document != document || shown.title != title)
        {
            other.refit();
            other.selected.clear();
        }

        let (opened, query, is_arranging, planned) = match before {
            Some(mut it) if it.architecture == architecture => {
                if it.statements != *statements {
                    it.details = Details::of(session.scenario());
                    it.needs = needs(&architecture, &it.details);
                    it.statements = statements.to_vec();
                    it.planned.folding = None;
                }
                return Some(Diagram { title, document, architecture, ..it });
            }
            Some(it) if it.title == title => {
                (it.folding.opened, it.query, it.is_arranging, it.planned)
            }
            _ => Default::default(),
        };
        let details = Details::of(session.scenario());
        Some(Diagram {
            title,
            document,
            selected: Vec::new(),
            needs: needs(&architecture, &details),
            architecture,
            details,
            statements: statements.to_vec(),
            folding: Folding { opened, ..Folding::default() },
            is_arranging,
            focused: None,
            planned: Planned { folding: None, ..planned },
            layout: Layout::default(),
            plan: Plan::default(),
            grips: Vec::new(),
            homes: Vec::new(),
            picked_up: None,
            query,
            unfolded: None,
            hold: Hold::Nothing,
            items: Vec::new(),
        })
    }

    /// Lays it out for a stage, so that none of some blocks is hidden in a group; true if the zoom is outdated.
    pub fn lay_out(&mut self, stage: (f64, f64), wanted: &[usize], places: &[Place]) -> bool {
        let is_shown = |block: &usize| self.plan.cards.iter().any(|it| it.blocks == [*block]);
        if !self.plan.cards.is_empty() && !wanted.iter().all(is_shown) {
            self.folding.focus = wanted.to_vec();
        }
        let is_laid_out = self.planned.folding.as_ref() == Some(&self.folding);
        let is_same_view =
            self.planned.stage == stage && self.planned.is_arranging == self.is_arranging;
        if is_laid_out && is_same_view && self.planned.places == places {
            return false;
        }

        let is_refolded = !is_laid_out && self.planned.folding.is_some();
        if !is_laid_out {
            self.layout = Layout::of(&self.architecture, &self.details, &self.folding);
        }

        let mut window = self.planned.window.filter(|_| is_same_view && !is_refolded);
        self.layout = std::mem::take(&mut self.layout).with_places(Vec::new());
        self.plan = match self.is_arranging {
            true => self.layout.for_arranging(stage, &mut window),
            false => self.layout.on_stage_keeping(stage, &mut window),
        };
        self.homes = Grip::all(&self.plan).map(|(_, area)| area).collect();
        if !places.is_empty() {
            self.layout = std::mem::take(&mut self.layout).with_places(places.to_vec());
            self.plan = self.layout.on_stage_keeping(stage, &mut window.clone());
        }

        let [width, old_width] =
            [window, self.planned.window].map(|shown| shown.map(|shown| shown.width().round()));
        let folding = Some(self.folding.clone());
        let (is_arranging, places) = (self.is_arranging, places.to_vec());
        self.planned = Planned { stage, folding, is_arranging, places, window };
        self.grips = Grip::all(&self.plan).collect();
        is_refolded || !is_same_view || width != old_width
    }

    /// Lets the next plan fill the stage, wherever the cards have been.
    fn refit(&mut self) {
        self.planned = Planned::default();
    }

    /// Records the first block in focus; true if that is a new one, which may be outside the stage.
    pub fn turn_to(&mut self, block: Option<usize>) -> bool {
        let before = std::mem::replace(&mut self.focused, block);
        block.is_some() && block != before && self.legible_zoom() > 1.0
    }

    /// The scale at which its plan fills the stage, before that is zoomed.
    pub fn scale(&self) -> f64 {
        let ((stage_width, _), (width, _)) = (self.planned.stage, self.plan.size);
        stage_width.max(1.0) / width.max(1.0)
    }

    /// The zoom at which it is legible.
    pub fn legible_zoom(&self) -> f64 {
        if self.scale() >= LEGIBLE - ROUNDING { 1.0 } else { LEGIBLE / self.scale() }
    }

    /// The point of the stage to look at with that zoom: as near to a block, or else to the first card, as wastes no room.
    pub fn middle(&self, block: Option<usize>) -> Point {
        let card = self
            .plan
            .cards
            .iter()
            .find(|card| block.is_none_or(|block| card.blocks.contains(&block)));
        let (used, (width, height)) = (used_area(&self.plan), self.plan.size);
        let hidden = |whole: f64, plan: f64| (whole - plan / self.legible_zoom()).max(0.0);
        let leeway =
            Rect::around(used.centre(), hidden(used.width(), width), hidden(used.height(), height));
        leeway.clamp(card.map_or(used, |card| card.area).centre()) * self.scale()
    }

    /// The index of the card that has a node, or the block that implies it.
    pub fn card_of(&self, node: NodeId) -> Option<usize> {
        let (cards, block) = (&self.plan.cards, self.architecture.block_of(node)?);
        let own = cards.iter().position(|it| it.nodes.contains(&node));
        own.or_else(|| cards.iter().position(|it| it.blocks.contains(&block)))
    }

    /// The routes with their indexes, without those that only a failover would use.
    pub fn drawn_routes(&self) -> impl Iterator<Item = (usize, &Route)> {
        self.items.iter().filter_map(|item| match item.subject {
            Subject::Route(index) => Some((index, &self.plan.routes[index])),
            _ => None,
        })
    }

    /// The action that cuts those of them which a stroke crosses.
    fn cut(&self, stroke: &[Point], both: bool) -> Option<Action> {
        let routes = self.drawn_routes().map(|(_, route)| route.clone()).collect();
        gesture::cut(&Plan { routes, ..self.plan.clone() }, stroke, both)
    }

    /// The index of the route between the first nodes of two cards, in either direction.
    pub fn route_of(&self, a: NodeId, b: NodeId) -> Option<usize> {
        let find = |ends| (0..self.plan.routes.len()).find(|it| self.ends(*it) == ends);
        find((a, b)).or_else(|| find((b, a)))
    }

    /// The nodes by which a route is selected: on each card, the first one of the block of its first edge.
    pub fn ends(&self, route: usize) -> (NodeId, NodeId) {
        let route = &self.plan.routes[route];
        let edge = route.edges.first().map(|it| self.architecture.edges[*it]);
        let first = |card: usize, block: Option<usize>| {
            let nodes = &self.plan.cards[card].nodes;
            let is_of = |it: &&NodeId| {
                block.is_some_and(|block| self.architecture.blocks[block].nodes.contains(&it.0))
            };
            *nodes.iter().find(is_of).unwrap_or(&nodes[0])
        };
        (first(route.from, edge.map(|it| it.from)), first(route.to, edge.map(|it| it.to)))
    }

    /// The point of the stage at the middle of a node's card.
    pub fn position(&self, node: NodeId) -> Point {
        self.card_of(node)
            .map_or(Point::default(), |it| self.plan.cards[it].area.centre() * self.scale())
    }

    /// The nodes of something that can be dragged.
    pub fn nodes(&self, target: DragTarget) -> Vec<NodeId> {
        match target {
            DragTarget::Node(node) => vec![node],
            DragTarget::NodeGroup(index) => self
                .grips
                .get(index)
                .map_or(Vec::new(), |it| it.0.nodes(&self.plan, &self.architecture)),
        }
    }

    /// What the panels show when something is selected: a card stands for its first node.
    fn selection(&self, selected: Selection) -> Selection {
        let Selection::NodeGroup(index) = selected else { return selected };
        self.plan.cards.get(index).map_or(Selection::Nothing, |it| Selection::Node(it.nodes[0]))
    }

    /// The blocks that the query finds. One whose name is the query comes with those that it talks to.
    pub fn found(&self) -> Vec<usize> {
        let query = self.query.to_lowercase();
        let blocks = || self.architecture.blocks.iter().enumerate().filter(|_| !query.is_empty());
        let names = |block: &pattern::architecture::Block| {
            [block.name.to_lowercase(), block.label.to_lowercase()]
        };
        let Some((exact, _)) = blocks().find(|it| names(it.1).contains(&query)) else {
            return blocks()
                .filter(|it| names(it.1).iter().any(|it| it.contains(&query)))
                .map(|it| it.0)
                .collect();
        };
        let edges = self.architecture.edges.iter().filter(|it| it.from == exact || it.to == exact);
        [exact].into_iter().chain(edges.map(|it| it.from + it.to - exact)).collect()
    }
}

/// What a design needs to show a request too.
fn needs(architecture: &Architecture, details: &Details) -> Needs {
    let layout = Layout::of(architecture, details, &Folding::default());
    Needs::of_design(layout.least_sizes(), architecture.blocks.len())
}
