//! The view state of the stage: where its nodes are drawn. Nothing here uses a browser.
//!
//! Each of three layouts is derived from the one before:
//!
//! ```text
//! home ──(partition, places)──► rest ──(drag, glide)──► shown
//! ```
//!
//! While the user drags n0 away, only `shown` changes. The drop becomes a command (`input`), which gives the run a partition.
//! [`Picture::follow`] then arranges `rest` again, and the nodes glide there.
//!
//! A role with too many nodes is drawn as one *node group*, beside a few of its nodes as *examples*.

pub mod aim;
mod input;
#[cfg(test)]
mod tests;
use crate::session::Session;
use crate::stage::hold::Hold;
use kernel::ids::NodeId;
use kernel::lists::distinct;
use pattern::declare::Info;
use pattern::labels::Labels;
use run::frame::{Frame, main_side};
use scenario::places::{self, Place};
use std::rc::Rc;
use std::sync::Arc;
use view::geometry::{clamp, polyline};
use view::layout::places::arranged;
use view::layout::{DragTarget, Layout, at_home, node_group};

/// The duration of the animation when nodes move to new positions.
const GLIDE_MS: f64 = 250.0;

/// A usual size of the stage, until the page has measured it.
pub const USUAL_SIZE: (f64, f64) = (1_096.0, 671.0);

/// The state of the stage.
pub struct Picture {
    size: (f64, f64),
    /// The declaration for which the layout was made. An edited design has another one.
    info: *const Info,
    /// The labels for which the layout has space.
    labels: Arc<Labels>,
    /// The layout of a connected cluster that nobody has rearranged.
    home: Layout,
    /// Where the user has dropped nodes.
    places: Vec<Place>,
    /// The layout without animation and drags.
    rest: Rc<Layout>,
    /// The layout as it is drawn, during animations and drags.
    shown: Rc<Layout>,
    glide: Option<Glide>,
    /// The selected node, which is always drawn, even if it belongs to a node group.
    selected: Option<NodeId>,
    /// The nodes that `home` was asked to draw as examples.
    preferred: Vec<NodeId>,
    hold: Hold,
    /// Whether a press always begins to draw a cut.
    cut_tool: bool,
    /// The link that was selected by keyboard, beginning with the focused node.
    aim: Option<(NodeId, NodeId)>,
    /// Whether nodes move to new positions without an animation.
    instant: bool,
}

struct Glide {
    from: Rc<Layout>,
    since_ms: Option<f64>,
}

impl Picture {
    /// A stage of this size.
    pub fn new(session: &Session, size: (f64, f64)) -> Picture {
        let (info, frame) = (session.info(), session.frame());
        let preferred = preferred(info, frame, size, None);
        let home = home(info, frame, size, &preferred);
        let places = places::at(session.scenario(), frame);
        let rest = Rc::new(arranged(&home, &frame.partition, main_side(frame), &places));
        Picture {
            size,
            info,
            labels: Arc::clone(&frame.labels),
            selected: None,
            preferred,
            shown: Rc::clone(&rest),
            home,
            places,
            rest,
            glide: None,
            hold: Hold::Nothing,
            cut_tool: false,
            aim: None,
            instant: false,
        }
    }

    /// Begins again with other nodes, in the same size and with the same tool.
    pub(crate) fn reset(&mut self, session: &Session) {
        *self = Picture {
            cut_tool: self.cut_tool,
            instant: self.instant,
            ..Picture::new(session, self.size)
        };
    }

    pub(crate) fn with_instant(self, instant: bool) -> Picture {
        Picture { instant, ..self }
    }

    pub fn is_cutting(&self) -> bool {
        self.cut_tool
    }

    pub(crate) fn set_cutting(&mut self, is_on: bool) {
        self.cut_tool = is_on;
    }

    /// The layout as it is drawn.
    pub fn shown(&self) -> &Rc<Layout> {
        &self.shown
    }

    /// The stage's size.
    pub fn size(&self) -> (f64, f64) {
        self.size
    }

    /// Adapts the layout to another size, without an animation.
    pub fn resize(&mut self, session: &Session, size: (f64, f64)) {
        let (info, frame) = (session.info(), session.frame());
        self.size = size;
        self.preferred = preferred(info, frame, size, self.selected);
        self.home = home(info, frame, size, &self.preferred);
        self.places = places::at(session.scenario(), frame);
        self.rest = Rc::new(arranged(&self.home, &frame.partition, main_side(frame), &self.places));
        self.glide = None;
        self.show();
    }

    /// Updates the layout to the run: nodes move when partitions, places or nodes change.
    pub fn follow(&mut self, session: &Session) {
        let (info, frame) = (session.info(), session.frame());
        let places = places::at(session.scenario(), frame);
        let same_nodes = self.rest.nodes.len() == frame.nodes.len() && self.labels == frame.labels;
        let same_arrangement = self.rest.groups == frame.partition && self.places == places;
        let is_unchanged = same_nodes && same_arrangement && std::ptr::eq(self.info, info);
        if is_unchanged && !self.wants_other_examples(frame) {
            return;
        }

        self.info = info;
        self.labels = Arc::clone(&frame.labels);
        self.preferred = preferred(info, frame, self.size, self.selected);
        self.home = home(info, frame, self.size, &self.preferred);
        self.places = places;
        let rest = arranged(&self.home, &frame.partition, main_side(frame), &self.places);
        // Other examples were wanted, but the same nodes are drawn.
        if is_unchanged && rest.drawn == self.rest.drawn {
            return;
        }

        // Only known nodes can glide to new places, and none should move away from under the pointer.
        let glides = same_nodes
            && !same_arrangement
            && rest.nodes != self.shown.nodes
            && !self.instant
            && self.dragged().is_none();
        self.glide = glides.then(|| Glide { from: Rc::clone(&self.shown), since_ms: None });
        self.rest = Rc::new(rest);
        self.show();
    }

    /// Whether other nodes of a node group have become the interesting ones, for example by crashing.
    fn wants_other_examples(&self, frame: &Frame) -> bool {
        let roles = self.grouped_roles();
        !roles.is_empty() && node_group::examples(frame, &roles, self.selected) != self.preferred
    }

    /// Sets the node that is always drawn, even if it belongs to a node group.
    pub fn select(&mut self, session: &Session, node: Option<NodeId>) {
        if self.selected != node {
            self.selected = node;
            self.follow(session);
        }
    }

    /// The roles that are drawn as node groups.
    pub fn grouped_roles(&self) -> Vec<u8> {
        distinct(self.rest.node_groups.iter().map(|group| group.role))
    }

    /// The nodes that are drawn individually; empty if there are no node groups.
    pub fn examples(&self) -> Vec<NodeId> {
        if self.rest.node_groups.is_empty() { Vec::new() } else { self.rest.drawn.clone() }
    }

    /// Whether an animation is in progress.
    pub fn is_gliding(&self) -> bool {
        self.glide.is_some()
    }

    /// An animation frame; true if the layout has changed.
    pub fn tick(&mut self, stamp_ms: f64) -> bool {
        let Some(glide) = &mut self.glide else { return false };
        let since = *glide.since_ms.get_or_insert(stamp_ms);
        let share = clamp((stamp_ms - since) / GLIDE_MS, 0.0, 1.0);
        if share >= 1.0 {
            self.glide = None;
            self.show();
            return true;
        }
        // An animation that slows down at the end.
        let eased = 1.0 - (1.0 - share).powi(3);
        self.shown = Rc::new(self.rest.on_the_way(&glide.from, eased));
        true
    }

    /// What the pointer drags.
    pub fn dragged(&self) -> Option<DragTarget> {
        self.hold.drag().map(|it| it.grip)
    }

    /// Whether a drag or a stroke is in progress.
    pub fn is_busy(&self) -> bool {
        self.hold.is_busy()
    }

    /// The stroke that is being drawn, or that a key would draw, as SVG path data.
    pub fn stroke(&self) -> Option<String> {
        self.hold.stroke().map(polyline).or_else(|| self.aimed_stroke())
    }

    /// Deselects the link that was selected by keyboard.
    pub fn lose_aim(&mut self) {
        self.aim = None;
    }

    /// Shows the layout at rest, or the start of a glide. A drag keeps its preview.
    fn show(&mut self) {
        if self.dragged().is_none() {
            self.shown = Rc::clone(&self.rest);
        }
        if let Some(glide) = &self.glide
            && glide.from.nodes.len() == self.shown.nodes.len()
        {
            self.shown = Rc::new(self.shown.on_the_way(&glide.from, 0.0));
        }
    }
}

fn home(info: &Info, frame: &Frame, size: (f64, f64), preferred: &[NodeId]) -> Layout {
    at_home(info, &frame.labels, &roles(frame), &frame.partition, size, preferred)
}

fn preferred(
    info: &Info,
    frame: &Frame,
    size: (f64, f64),
    selected: Option<NodeId>,
) -> Vec<NodeId> {
    node_group::examples(frame, &node_group::grouped_roles(info, &roles(frame), size), selected)
}

fn roles(frame: &Frame) -> Vec<u8> {
    frame.nodes.iter().map(|node| node.role).collect()
}
