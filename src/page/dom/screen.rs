//! The moving elements of a pane.

use crate::dom::browser;
use crate::dom::motion::Motion;
use crate::dom::motion::elements::Moment;
use crate::dom::slide::Slide;
use kernel::ids::NodeId;
use page_core::pane::{Pane, lost};
use page_core::playback::Playback;
use page_core::timeline::SPACETIME;
use page_core::timeline::chart::VisiblePart;
use page_core::timeline::steps::track::Track;
use web_sys::Element;

/// Below this speed, there is enough time to read the labels of messages.
const SLOW: f64 = 0.05;

/// The moving elements of one side.
#[derive(Default)]
pub struct Screen {
    motion: Motion,
    slide: Slide,
    held: Option<Held>,
}

/// What the elements were rendered for.
#[derive(PartialEq)]
struct Held {
    pane: u32,
    generation: u32,
    edition: u32,
    nodes: Vec<NodeId>,
    size: (f64, f64),
    /// The clock and the cursor. They are replaced with their views, and after a slow rendering they come later than the stage.
    timing: [Option<Element>; 2],
    /// The space-time diagram, and the frame that marks its range on the timeline.
    diagram: [Option<Element>; 2],
}

impl Screen {
    /// Finds the rendered elements if they have changed. `second` says whether this is the right
    /// pane.
    pub fn attach(&mut self, root: &Element, pane: &Pane, second: bool) {
        let find = |id: &str| {
            browser::element::<Element>(&format!("{id}{}", if second { "-2" } else { "" }))
        };
        let held = Held {
            pane: pane.id(),
            generation: pane.generation(),
            edition: pane.session.edition(),
            nodes: pane.picture.shown().drawn.clone(),
            size: pane.picture.size(),
            timing: [find("readout"), find("playhead")],
            diagram: [browser::element(SPACETIME), find("brush")],
        };
        let before = self.held.as_ref();
        if before == Some(&held) {
            return;
        }
        if before.is_some_and(|it| it.pane != held.pane) {
            // The elements now belong to another pane.
            self.motion = Motion::default();
        } else if before.is_some_and(|it| it.generation != held.generation) {
            self.motion.forget();
        }
        if before.is_none_or(|it| it.pane != held.pane || it.diagram != held.diagram) {
            self.slide.attach(held.diagram[1].clone());
        }
        self.motion.attach(root, second);
        self.held = Some(held);
    }

    /// Forgets all elements, because this pane is closed.
    pub fn release(&mut self) {
        if self.held.is_some() {
            *self = Screen::default();
        }
    }

    /// Draws the moving elements. `show_time` says whether to update the attributes with the current
    /// time.
    pub fn draw(&mut self, pane: &Pane, playback: &Playback, show_time: bool) {
        let now = pane.session.now();
        let scale = match pane.timeline.visible() {
            VisiblePart::Steps => {
                Track { steps: pane.steps.shown(), width: pane.timeline.width }.scale_at(now)
            }
            _ => pane.timeline.chart().scale,
        };
        self.motion.draw(&Moment {
            now,
            frame: pane.session.frame(),
            layout: pane.picture.shown(),
            has_nodes: !pane.stage().is_design(),
            zoom: pane.gestures.zoom(),
            info: pane.session.info(),
            names: pane.names(),
            lost_messages: &pane.lost_messages,
            arrows: &pane.arrows,
            cross_us: lost::cross_us(playback.rate()),
            scale: &scale,
            playing: playback.is_playing(),
            slow: !playback.is_playing() || playback.rate() <= SLOW,
            owners: pane.owners(),
            content: &|id| Some(pane.session.run().message(id)?.label),
            show_time,
            label: pane.hovered().map(|(id, words)| (*id, words.as_str())),
        });
        self.slide.draw(&pane.timeline, now, &pane.timeline.chart().scale);
    }
}
