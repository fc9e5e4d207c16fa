//! The elements that the components render once and the motion layer moves.

use crate::dom::transform::Transform;
use kernel::ids::{MessageId, Names};
use kernel::time::Time;
use page_core::pane::lost::LostMessage;
use page_core::stage::arrows::Arrows;
use pattern::declare::Info;
use run::frame::Frame;
use std::rc::Rc;
use view::drawing::colours::Owners;
use view::geometry::{Point, point};
use view::glyphs::CROSS;
use view::layout::Layout;
use view::stage::links;
use view::stage::zoom::Zoom;
use view::text;
use view::text::decimal::decimal;
use view::timeline::scale::Scale;
use web_sys::{Document, Element, Node, SvgsvgElement};

/// The data for drawing a moment.
pub struct Moment<'a> {
    pub now: Time,
    pub frame: &'a Frame,
    /// The positions of the nodes.
    pub layout: &'a Rc<Layout>,
    /// Whether the nodes are drawn there, and messages between them. A diagram draws its own.
    pub has_nodes: bool,
    pub zoom: Zoom,
    pub info: &'a Info,
    pub names: &'a Names,
    /// Messages that were lost so recently that their crosses are shown.
    pub lost_messages: &'a [LostMessage],
    pub arrows: &'a Arrows,
    /// How long a cross is shown, in virtual microseconds.
    pub cross_us: f64,
    /// Converts times to x coordinates on the timeline.
    pub scale: &'a Scale,
    pub playing: bool,
    /// Whether time stands still, or passes slowly enough to read labels.
    pub slow: bool,
    pub owners: &'a Owners,
    /// Tells what a message in flight says.
    pub content: &'a dyn Fn(MessageId) -> Option<String>,
    /// Whether to update the attributes with the current time. While the run plays, this does not
    /// happen in each frame.
    pub show_time: bool,
    /// The message that has a label, and the label's text.
    pub label: Option<(MessageId, &'a str)>,
}

/// The elements that the components render once.
pub struct Elements {
    pub document: Document,
    pub root: Element,
    pub svg: SvgsvgElement,
    pub flights: Element,
    pub crosses: Element,
    pub words: Element,
    /// The links that carry a message, and their path data.
    pub busy_links: Option<(Element, String)>,
    /// The content of the stage, which is zoomed and scrolled.
    pub world: Element,
    pub looked: Zoom,
    /// The text node with the time. Changing it is cheaper than replacing it.
    pub readout: Option<Node>,
    pub playhead: Option<Transform>,
    pub passed: Option<Transform>,
    pub timeline: Option<Element>,
    pub label: Option<Label>,
    /// The message that says that only a sample of the messages is drawn.
    pub sampled: Option<Element>,
    /// The time, the scale and the playback state that were written last.
    pub written: Option<(Time, Scale, bool)>,
    /// The last position of the cursor on the timeline.
    pub reached: f64,
    /// The last written time in milliseconds.
    pub read: Option<u64>,
}

pub struct Cross {
    pub element: Element,
    pub transform: Transform,
    /// The last written opacity, in twentieths.
    pub strength: u8,
}

/// The label of the message under the pointer.
pub struct Label {
    /// The whole label.
    pub element: Element,
    /// Its background.
    pub room: Element,
    pub text: Element,
    /// Its position.
    pub transform: Transform,
    pub words: String,
}

impl Elements {
    /// Draws the links that carry a message. They would flicker while time passes quickly.
    pub fn draw_busy_links(&mut self, moment: &Moment) {
        let Some((element, drawn)) = &mut self.busy_links else { return };
        let mut path = String::new();
        if moment.slow {
            let passing = moment.frame.flights.iter().filter(|it| it.doom.is_none());
            path = links::busy(moment.layout, passing.map(|it| (it.id.from, it.id.to)));
        }
        if path != *drawn {
            let _ = element.set_attribute("d", &path);
            *drawn = path;
        }
    }

    pub fn draw_look(&mut self, zoom: Zoom) {
        if self.looked != zoom {
            self.looked = zoom;
            let scale = decimal(zoom.scale, 4);
            let transform = format!("translate({}) scale({scale})", zoom.shift);
            let _ = self.world.set_attribute("transform", &transform);
        }
    }

    /// Moves the cursor on the timeline. `slow_too` says whether to write the time as well.
    pub fn draw_clock(&mut self, moment: &Moment, slow_too: bool) {
        if moment.show_time {
            self.write_state(moment);
        }
        let written = Some((moment.now, *moment.scale, moment.playing));
        if self.written == written {
            return;
        }
        self.written = written;
        let millisecond = Some(moment.now.0 / 1_000);
        if let (Some(readout), true) = (&self.readout, slow_too && self.read != millisecond) {
            readout.set_node_value(Some(&text::clock(moment.now)));
            self.read = millisecond;
        }
        // Steps of less than a quarter of a pixel are invisible.
        let x = (moment.scale.x(moment.now).min(moment.scale.right) * 4.0).floor() / 4.0;
        if std::mem::replace(&mut self.reached, x) != x {
            for transform in [&self.playhead, &self.passed].into_iter().flatten() {
                transform.move_to(point(x, 0.0));
            }
        }
        // Not while the run plays, because screen readers would read it out all the time.
        if let (Some(timeline), false) = (&self.timeline, moment.playing) {
            let ms = moment.now.0 / 1_000;
            let seconds = format!("{}.{:03}", ms / 1_000, ms % 1_000);
            let _ = timeline.set_attribute("aria-valuenow", &seconds);
            let _ = timeline.set_attribute("aria-valuetext", &text::clock(moment.now));
        }
    }

    /// Writes the attributes with the current time, for tests and screen readers.
    pub fn write_state(&self, moment: &Moment) {
        let root = &self.root;
        let _ = root.set_attribute("data-now-us", &moment.now.micros().to_string());
        let _ = root.set_attribute("data-position", &moment.frame.records.to_string());
        let _ = root.set_attribute("data-digest", &format!("{:016x}", moment.frame.digest));
        let state = if moment.playing { "playing" } else { "paused" };
        let _ = root.set_attribute("data-state", state);
    }

    pub fn element(&self, parent: &Element, name: &str, class: &str) -> Option<Element> {
        let namespace = Some("http://www.w3.org/2000/svg");
        let element = self.document.create_element_ns(namespace, name).ok()?;
        element.set_attribute("class", class).ok()?;
        parent.append_child(&element).ok()?;
        Some(element)
    }

    pub fn cross(&self) -> Option<Cross> {
        let element = self.element(&self.crosses, "path", "cross-mark")?;
        element.set_attribute("d", CROSS).ok()?;
        let transform = Transform::of(&self.svg, &element)?;
        Some(Cross { element, transform, strength: u8::MAX })
    }
}

impl Cross {
    pub fn show(&mut self, at: Point, opacity: f64) {
        self.transform.move_to(at);
        self.fade((opacity * 20.0) as u8);
    }

    pub fn hide(&mut self) {
        self.fade(0);
    }

    /// Writes the opacity if the difference is visible.
    fn fade(&mut self, strength: u8) {
        if std::mem::replace(&mut self.strength, strength) != strength {
            let opacity = decimal(f64::from(strength) / 20.0, 2).to_string();
            let _ = self.element.set_attribute("opacity", &opacity);
        }
    }
}

/// The text node within an element, created if it is missing.
pub fn text_of(element: &Element) -> Option<Node> {
    if element.first_child().is_none() {
        element.set_text_content(Some(" "));
    }
    element.first_child()
}
