//! Moves the parts of the space-time diagram in each frame: the diagram within its window, the
//! cursor, and the frame in the overview that marks the visible range.
//!
//! Only changes transforms, and only if they differ.

use crate::dom::browser;
use crate::dom::transform::Transform;
use kernel::time::Time;
use page_core::shared::px;
use page_core::timeline::{SPACETIME, TimelineState};
use view::geometry::point;
use view::timeline::scale::Scale;
use view::timeline::window::Window;
use web_sys::{Element, SvgsvgElement};

/// The moving elements.
#[derive(Default)]
pub struct Slide {
    elements: Option<DiagramElements>,
    brush: Option<Element>,
    written: Option<(Window, Time, Scale, f64)>,
}

struct DiagramElements {
    moving: Transform,
    cursor: Transform,
}

impl Slide {
    /// Forgets the elements of the diagram, which have been replaced. `brush` is the frame in the overview.
    pub fn attach(&mut self, brush: Option<Element>) {
        *self = Slide { brush, ..Slide::default() };
    }

    /// Draws the position of the diagram and the cursor.
    pub fn draw(&mut self, timeline_state: &TimelineState, now: Time, run: &Scale) {
        let Some(scene) = timeline_state.scene.as_ref() else { return };
        if self.elements.is_none() {
            self.elements = DiagramElements::find();
        }
        let Some(elements) = &self.elements else { return };
        let (seen, scale) = (timeline_state.close, scene.diagram.scale);
        let written = Some((seen, now, scale, run.right));
        if self.written == written {
            return;
        }
        self.written = written;
        let start = scene.left - scale.x(seen.from);
        elements.moving.move_to(point(start, 0.0));
        elements.cursor.move_to(point(start + scale.x(now), 0.0));
        if let Some(brush) = &self.brush {
            let from = run.x(seen.from).min(run.right);
            let to = run.x(seen.to).min(run.right);
            let _ = brush.set_attribute("x", &px(from));
            let _ = brush.set_attribute("width", &px((to - from).max(3.0)));
        }
    }
}

impl DiagramElements {
    fn find() -> Option<DiagramElements> {
        let svg: SvgsvgElement = browser::element(SPACETIME)?;
        let own = |id: &str| Transform::of(&svg, &browser::element(id)?);
        Some(DiagramElements { moving: own("st-moving")?, cursor: own("st-cursor")? })
    }
}
