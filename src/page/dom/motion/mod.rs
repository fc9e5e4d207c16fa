//! The motion layer draws everything that moves in each animation frame.
//!
//! It owns the elements of messages in flight and of the crosses of lost messages. It also moves
//! elements that the components have rendered once: the rings of timers, the cursor and the
//! displays of the time. In each frame it only changes what differs. Elements are reused, so the
//! page does not grow during a run. No component renders what this layer changes.

pub mod captions;
pub mod elements;
pub mod slot;

use crate::dom::motion::captions::Captions;
use crate::dom::motion::elements::{Cross, Elements, Label, Moment, text_of};
use crate::dom::motion::slot::Slot;
use crate::dom::transform::Transform;
use kernel::ids::{MessageId, NodeId};
use pattern::declare::MessageKind;
use std::rc::Rc;
use view::cluster::motion::timer;
use view::layout::Layout;
use view::stage::captions::{CROWD, arrange};
use view::stage::flight;
use view::stage::flight::MessagePath;
use view::stage::sampling;
use view::stage::zoom::Zoom;
use wasm_bindgen::JsCast;
use web_sys::{Element, SvgAnimatedNumber, SvgGeometryElement, SvgsvgElement};

/// The number of steps in which the ring of a timer is drawn, each less than a pixel.
const RING_STEPS: u64 = 50;

/// Slots are added until there are twice as many as messages, and so many more.
const SPARE: usize = 32;

/// The maximum number of crosses.
const CROSSES: usize = 48;

/// The elements of the layer.
#[derive(Default)]
pub struct Motion {
    elements: Option<Elements>,
    slots: Vec<Slot>,
    /// What new slots are copies of.
    template: Option<Element>,
    /// The visible messages in the order of the frame: the id, the index of the slot, and the index
    /// in the frame.
    used: Vec<(MessageId, usize, usize)>,
    /// One message in this many is drawn.
    share: u32,
    /// The indexes of the hidden slots. Only a run that plays keeps any.
    free: Vec<usize>,
    crosses: Vec<Cross>,
    /// The number of records, the digest and the number of messages of the frame that the slots show.
    drawn: Option<(u32, u64, usize)>,
    /// The number of animation frames since the run began to play.
    played: u32,
    rings: Vec<Ring>,
    captions: Captions,
    /// The layout from which the paths of the slots were computed.
    laid_out: Option<Rc<Layout>>,
}

struct Ring {
    node: NodeId,
    element: SvgGeometryElement,
    /// The length of the whole ring, in dashes. Writing a number costs less than writing a text.
    length: SvgAnimatedNumber,
    /// The last step that was drawn.
    written: Option<u64>,
}

impl Motion {
    /// Finds the elements that the components have rendered. Has to be called whenever nodes are
    /// added or removed. `second` says whether this is the right pane, whose elements have their
    /// own ids.
    pub fn attach(&mut self, root: &Element, second: bool) {
        let Some(document) = root.owner_document() else { return };
        let find = |name: &str| {
            let selector = format!("#{name}{}", if second { "-2" } else { "" });
            root.query_selector(&selector).ok().flatten()
        };
        let svg = find("stage").and_then(|it| it.dyn_into::<SvgsvgElement>().ok());
        let (Some(svg), Some(flights), Some(crosses), Some(world), Some(words)) =
            (svg, find("flights"), find("crosses"), find("world"), find("captions"))
        else {
            return;
        };
        let transform = |name: &str| Transform::of(&svg, &find(name)?);
        let playhead = transform("playhead");
        // The attributes with the current time are on the page, or for the right pane on the pane.
        let half = svg.closest(".half").ok().flatten().filter(|_| second);
        let label = transform("label").and_then(|transform| {
            let element = find("label")?;
            let part = |name: &str| element.query_selector(name).ok().flatten();
            let (room, text) = (part("rect")?, part("text")?);
            let _ = element.set_attribute("display", "none");
            Some(Label { element, room, transform, text, words: String::new() })
        });
        self.rings = Vec::new();
        words.set_text_content(None);
        self.captions = Captions::default();
        self.share = 0;
        if self.elements.is_none() {
            // Removes the messages of another run.
            flights.set_text_content(None);
            crosses.set_text_content(None);
        }
        for node in crate::dom::browser::all_within(&svg, "[data-node]") {
            let ring = node.query_selector(".ring").ok().flatten();
            let id = node.get_attribute("data-id");
            let Some(node) = id.and_then(|id| id.parse().ok()).map(NodeId) else { continue };
            let ring = ring.and_then(|it| it.dyn_into::<SvgGeometryElement>().ok());
            self.rings.extend(ring.map(|element| {
                let length = element.path_length();
                Ring { node, element, length, written: None }
            }));
        }
        self.elements = Some(Elements {
            readout: find("readout").and_then(|it| text_of(&it)),
            passed: transform("passed"),
            timeline: find("timeline"),
            sampled: find("sampled"),
            // Its path data is unknown, so that it is written again.
            busy_links: svg.query_selector(".busy-links").ok().flatten().map(|it| (it, " ".into())),
            root: half.unwrap_or_else(|| root.clone()),
            label,
            written: None,
            reached: f64::NAN,
            read: None,
            playhead,
            document,
            svg,
            flights,
            crosses,
            words,
            // Unknown, so that it is written again.
            looked: Zoom { scale: 0.0, ..Zoom::FIT },
            world,
        });
    }

    /// Forgets which messages are drawn, because another run can use the same ids.
    pub fn forget(&mut self) {
        for (_, index, _) in self.used.drain(..) {
            self.slots[index].hide();
            self.free.push(index);
        }
        self.drawn = None;
    }

    /// Draws a moment of the run.
    pub fn draw(&mut self, moment: &Moment) {
        if self.elements.is_none() {
            return;
        }
        // A message enters the inbox of a slow or paused node without a record.
        let key = (moment.frame.records, moment.frame.digest, moment.frame.flights.len());
        if self.drawn != Some(key) {
            self.assign(moment);
            self.drawn = Some(key);
        }
        if !moment.playing {
            self.remove_free_slots();
        }
        if !self.laid_out.as_ref().is_some_and(|layout| Rc::ptr_eq(layout, moment.layout)) {
            self.laid_out = Some(Rc::clone(moment.layout));
            self.slots.iter_mut().for_each(|slot| slot.track = None);
        }
        let mut held: Vec<(NodeId, NodeId)> = Vec::new();
        for (_, index, flight_index) in &self.used {
            let flight = &moment.frame.flights[*flight_index];
            let way = (flight.id.from, flight.id.to);
            let ahead = held.iter().filter(|it| **it == way).count() as u32;
            self.slots[*index].follow(flight, moment, ahead);
            if !moment.playing {
                self.slots[*index].name(flight.id, moment.names);
            }
            held.extend(flight.held.then_some(way));
        }
        self.draw_captions(moment);
        self.draw_label(moment);
        self.draw_crosses(moment);
        // The rings of timers and the clock need no update in every animation frame.
        self.played = if moment.playing { self.played.wrapping_add(1) } else { 0 };
        if self.played.is_multiple_of(2) {
            self.draw_rings(moment);
        }
        self.offer_stops(moment);
        if let Some(elements) = &mut self.elements {
            elements.draw_busy_links(moment);
            elements.draw_look(moment.zoom);
            elements.draw_clock(moment, self.played.is_multiple_of(4));
        }
    }

    /// Gives each message in flight an element, and frees the elements of messages that have
    /// arrived.
    fn assign(&mut self, moment: &Moment) {
        let flights = &moment.frame.flights;
        let old = std::mem::take(&mut self.used);
        // Messages keep their order, so each is found at or shortly after the index of the previous
        // one.
        let mut kept = vec![false; old.len()];
        let mut from = 0;
        let shown = self.sample(moment);
        let count = shown.len();
        let find = |flight_index: usize| {
            let id = flights[flight_index].id;
            let ahead = old[from..].iter().position(|it| it.0 == id)?;
            from += ahead + 1;
            kept[from - 1] = true;
            Some(old[from - 1].1)
        };
        let found: Vec<Option<usize>> = shown.iter().copied().map(find).collect();
        let left = old.iter().zip(&kept).filter(|(_, kept)| !**kept);
        self.free.extend(left.map(|((_, index, _), _)| *index));
        for (flight_index, found) in shown.into_iter().zip(found) {
            let flight = &flights[flight_index];
            let kind = moment.info.messages.get(usize::from(flight.kind));
            let enough = self.slots.len() > 2 * count + SPARE;
            let free = found.or_else(|| self.take(kind, enough)).or_else(|| self.grow());
            let Some(index) = free else { break };
            let slot = &mut self.slots[index];
            if found.is_none() {
                slot.carry(flight.id);
            }
            // A message looks different once its link has been cut.
            slot.wear(kind, flight.doom.is_some());
            self.used.push((flight.id, index, flight_index));
        }
        // This comes last, because most freed slots already show another message.
        for index in &self.free {
            self.slots[*index].hide();
        }
    }

    /// Without this, the page would keep the size of the busiest moment that was ever drawn. Which moments a long
    /// seek draws on its way depends on timing.
    fn remove_free_slots(&mut self) {
        while let Some(removed) = self.free.pop() {
            self.slots.swap_remove(removed).element.remove();

            let moved = self.slots.len();
            let mut indexes = self.used.iter_mut().map(|(_, index, _)| index).chain(&mut self.free);
            if let Some(index) = indexes.find(|index| **index == moved) {
                *index = removed;
            }
        }
    }

    /// Finds a free slot that already looks like this kind of message, because writing attributes
    /// costs more than moving an element. If there are enough slots, any other will do.
    fn take(&mut self, kind: Option<&'static MessageKind>, enough: bool) -> Option<usize> {
        let alike = |index: &usize| kind.is_some_and(|it| self.slots[*index].looks_like(it));
        match self.free.iter().rposition(alike) {
            // The last ones have just been freed, and are not hidden yet.
            Some(at) => Some(self.free.remove(at)),
            None => self.free.pop_if(|_| enough),
        }
    }

    /// The indexes of the messages to draw. If there are too many to follow, only a sample is
    /// drawn, and the stage says so.
    fn sample(&mut self, moment: &Moment) -> Vec<usize> {
        let flights = &moment.frame.flights;
        let seen = |flight_index: &usize| {
            let id = flights[*flight_index].id;
            moment.has_nodes && flight::is_visible(moment.layout, id.from, id.to)
        };
        let mut shown: Vec<usize> = (0..flights.len()).filter(seen).collect();
        let share = sampling::share(shown.len(), self.share.max(1));
        if share > 1 {
            let label = moment.label.map(|(id, _)| id);
            shown.retain(|flight_index| {
                let flight = &flights[*flight_index];
                sampling::is_shown(flight.record, share) || label == Some(flight.id)
            });
        }
        if share != self.share
            && let Some(sampled) =
                self.elements.as_ref().and_then(|elements| elements.sampled.as_ref())
        {
            let words = if share > 1 { sampling::notice(share) } else { String::new() };
            sampled.set_text_content(Some(&words));
        }
        self.share = share;
        shown
    }

    /// Creates one more slot.
    fn grow(&mut self) -> Option<usize> {
        let elements = self.elements.as_ref()?;
        self.template = self.template.take().or_else(|| Slot::template(elements));
        self.slots.push(Slot::new(elements, self.template.as_ref()?)?);
        Some(self.slots.len() - 1)
    }

    /// While the run is paused, messages can be reached by keyboard: the first one by Tab, the
    /// others by arrow keys.
    fn offer_stops(&mut self, moment: &Moment) {
        if moment.playing {
            return;
        }
        for (nth, (_, index, _)) in self.used.iter().enumerate() {
            let slot = &mut self.slots[*index];
            if slot.first != Some(nth == 0) {
                slot.first = Some(nth == 0);
                let _ = slot.element.set_attribute("tabindex", if nth == 0 { "0" } else { "-1" });
            }
        }
    }

    fn draw_captions(&mut self, moment: &Moment) {
        let Some(elements) = &self.elements else { return };
        // Beside numbered arrows, the name of a message would read as a part of the explanation.
        let has_room = self.used.len() <= CROWD && !moment.arrows.has_messages();
        let used = if moment.slow && has_room { &self.used[..] } else { &[] };
        let mut captions = Vec::new();
        for (_, index, flight_index) in used {
            captions.push(self.slots[*index].caption(&moment.frame.flights[*flight_index], moment));
        }

        let places =
            if used.is_empty() { Vec::new() } else { arrange(moment.layout, &captions, &[]) };
        for ((_, index, _), placed) in used.iter().zip(&places) {
            self.slots[*index].side = placed.map(|placed| placed.side);
        }
        self.captions.draw(elements, &captions, &places);
    }

    fn draw_label(&mut self, moment: &Moment) {
        let Some(label) = self.elements.as_mut().and_then(|elements| elements.label.as_mut())
        else {
            return;
        };
        let flights = &moment.frame.flights;
        let flying = moment.label.and_then(|(id, words)| {
            let flight = flights.iter().find(|flight| flight.id == id)?;
            Some((flight, words))
        });
        match flying {
            Some((flight, words)) => {
                let track = MessagePath::of(moment.layout, flight.id.from, flight.id.to);
                let at = track.at(flight::progress(flight, moment.now.0 as f64));
                label.show(moment.zoom.onto(at), words, moment.layout.size.0);
            }
            None => label.hide(),
        }
    }

    fn draw_crosses(&mut self, moment: &Moment) {
        // In a still picture, the arrows show the losses that mattered.
        let has_crosses = moment.has_nodes && (moment.playing || !moment.arrows.has_messages());
        let lost_messages =
            moment.lost_messages.iter().filter(|death| has_crosses && death.at <= moment.now);
        let fresh = lost_messages.filter(|it| (moment.now.since(it.at).0 as f64) < moment.cross_us);
        let mut count = 0;
        for death in fresh.take(CROSSES) {
            if count == self.crosses.len() {
                let Some(cross) = self.elements.as_ref().and_then(Elements::cross) else { return };
                self.crosses.push(cross);
            }
            let age = moment.now.since(death.at).0 as f64 / moment.cross_us;
            let track = MessagePath::of(moment.layout, death.from, death.to);
            self.crosses[count].show(track.lost_at(death.reason), 1.0 - age * age);
            count += 1;
        }
        for cross in &mut self.crosses[count..] {
            cross.hide();
        }
    }

    fn draw_rings(&mut self, moment: &Moment) {
        for ring in &mut self.rings {
            let node = moment.frame.nodes.get(ring.node.index());
            let timer = node.and_then(|node| timer(moment.info, node));
            let step = timer.map_or(0, |timer| {
                let whole = timer.due.since(timer.set).0.max(1);
                // The next frame of the run says what follows a timer that has expired.
                (timer.due.since(moment.now).0.min(whole) * RING_STEPS / whole).max(1)
            });
            let before = ring.written.replace(step);
            if before != Some(step) && step > 0 {
                // The dash has the length 1.
                ring.length.set_base_val(RING_STEPS as f32 / step as f32);
            }
            if before.is_none_or(|before| (before == 0) != (step == 0)) {
                let opacity = if step == 0 { "0" } else { "1" };
                let _ = ring
                    .element
                    .parent_element()
                    .map(|dial| dial.set_attribute("opacity", opacity));
            }
        }
    }
}
