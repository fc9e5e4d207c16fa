//! The computed space-time diagram.

use kernel::ids::NodeId;
use view::drawing::Element;
use view::geometry::{Point, point};
use view::spacetime::picture::Layer;
use view::spacetime::{Diagram, Label};
use view::timeline::window::Window;

/// The inputs from which a scene is computed.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct SceneKey {
    /// The run's edition.
    pub edition: u32,
    /// The number of computed records, as long as the run has not been computed beyond the range. If it has
    /// discarded some, the number in the range.
    pub records: usize,
    /// The length of the visible range in microseconds.
    pub visible: u64,
    /// The width of the visible range in pixels.
    pub width: f64,
    /// The height of the diagram in pixels.
    pub height: f64,
    /// The selected node, if there are more nodes than lanes.
    pub wanted: Option<NodeId>,
}

/// A diagram and its drawing.
pub struct Scene {
    /// The diagram.
    pub diagram: Diagram,
    /// The computed time range.
    pub time_range: Window,
    /// The labels of its arrows.
    pub labels: Vec<Label>,
    /// The names of the lanes.
    pub names: Vec<Element>,
    /// The lanes and the axis.
    pub ground: Vec<Layer>,
    /// The states, messages and events.
    pub run: Vec<Layer>,
    /// The x coordinate at which the visible range begins.
    pub left: f64,
    /// Its width.
    pub width: f64,
    /// The total height.
    pub height: f64,
    /// A sentence about what is omitted.
    pub text: String,
}

/// How events and messages relate to a highlighted event.
pub struct Highlight {
    /// The event with its causes and effects.
    pub layers: Vec<Layer>,
    /// The node and time of the event.
    pub place: String,
    /// What happened.
    pub text: String,
    /// Its causes.
    pub before: String,
    /// Its effects.
    pub after: String,
}

impl Scene {
    /// Converts a point of the visible diagram to a point of the computed one.
    pub fn place(&self, at: Point, visible: &Window) -> Point {
        point(at.x - self.left + self.diagram.scale.x(visible.from), at.y)
    }
}
