//! Animated pictures: takes the frames of a run, and creates an SVG document that plays by itself.
//!
//! Each look of a node is drawn once, and shown while the node has it. Moving things have keyframes
//! where their speed changes. So the size of the document depends on what happens, not on its
//! duration. [`keyframes`] has the clock. The caller moves along the run and passes its frames.

pub mod keyframes;

use std::fmt::Write;

use super::svg::Palette;
use crate::arrows::place;
use crate::cluster::motion::{self, DIAL};
use crate::cluster::svg::items;
use crate::cluster::{Item, Scene, arrows, ground};
use crate::drawing::Colour;
use crate::drawing::colours::Owners;
use crate::drawing::svg::{elements, paint};
use crate::explanation::Event;
use crate::geometry::Point;
use crate::glyphs::CROSS;
use crate::layout::Layout;
use crate::stage::flight::{MessagePath, is_visible, progress};
use crate::stage::verdict::Verdict;
use crate::text::decimal::tenths;
use kernel::flights::Flight;
use kernel::ids::NodeId;
use kernel::record::Loss;
use kernel::time::Time;
use keyframes::{Keyframes, PlaybackTime, changes, jumps, moves, visibility};
use pattern::declare::Info;
use run::frame::Frame;

/// How long the cross of a lost message is shown, in milliseconds of the animation.
const CROSS_MS: f64 = 1_200.0;
/// The shares of a pause in which the old background fades and the new one appears.
const BLEND: f64 = 0.4;
/// A position outside of the picture.
const AWAY: Point = Point { x: -99.0, y: -99.0 };
/// The length of a timer's full ring.
const RING: f64 = 200.0;

/// An animation that is being created.
pub struct Animation<'a> {
    info: &'a Info,
    palette: &'a Palette,
    /// Its clock.
    pub clock: PlaybackTime,
    layout: Option<Layout>,
    grounds: Looks,
    node_groups: Looks,
    arrows: Looks,
    /// By node id; empty for nodes that are never drawn.
    nodes: Vec<AnimatedNode>,
    flying: Vec<AnimatedMessage>,
    /// The messages that have arrived or were lost.
    landed: Vec<AnimatedMessage>,
    /// Where and when messages were lost.
    lost: Vec<(f64, Point)>,
}

/// The looks of something over time, as SVG. An empty look is invisible.
type Looks = Keyframes<String>;

/// A node.
#[derive(Default)]
struct AnimatedNode {
    looks: Looks,
    positions: Keyframes<Point>,
    ring: Keyframes<f64>,
    /// The line and colour of its timer's ring.
    rings: Keyframes<(String, &'static str)>,
    /// The timer that the ring shows: when it was set, and when it expires.
    timer: Option<(Time, Time)>,
}

/// A message in flight.
struct AnimatedMessage {
    flight: Flight,
    colour: Colour,
    track: MessagePath,
    positions: Keyframes<Point>,
    /// The time of its last change of speed or direction.
    since: Time,
}

impl<'a> Animation<'a> {
    /// An animation of a range of a run.
    pub fn new(
        info: &'a Info,
        nodes: usize,
        palette: &'a Palette,
        from: Time,
        to: Time,
    ) -> Animation<'a> {
        Animation {
            info,
            palette,
            clock: PlaybackTime::of(from, to),
            layout: None,
            grounds: Looks::default(),
            node_groups: Looks::default(),
            arrows: Looks::default(),
            nodes: (0..nodes).map(|_| AnimatedNode::default()).collect(),
            flying: Vec::new(),
            landed: Vec::new(),
            lost: Vec::new(),
        }
    }

    /// The current layout. It is passed on with the next frame, unless the nodes have to move.
    pub fn layout(&self) -> Option<&Layout> {
        self.layout.as_ref()
    }

    /// Changes the layout: nodes move to new positions while the run pauses.
    pub fn lay_out(&mut self, layout: Layout, now: Time) {
        if self.layout.is_some() {
            self.fly(now);
            self.clock.pause(now);
            // Nothing moves before the pause begins.
            let before = self.clock.before(now);
            for actor in &mut self.nodes {
                actor
                    .positions
                    .keys
                    .extend(actor.positions.keys.last().copied().map(|it| (before, it.1)));
            }
            self.turn_rings(now);
        }
        let at = self.clock.at(now);
        for id in &layout.drawn {
            if let Some(actor) = self.nodes.get_mut(id.index()) {
                actor.positions.reach(at, layout.at(*id));
            }
        }
        // Messages continue on new paths, as new elements, because the direction may differ.
        for flying in &mut self.flying {
            let track = MessagePath::of(&layout, flying.flight.id.from, flying.flight.id.to);
            let position = track.at(progress(&flying.flight, now.0 as f64));
            let mut positions = Keyframes::default();
            positions.reach(at, position);
            let next = AnimatedMessage { track, positions, since: now, ..*flying };
            let mut over = std::mem::replace(flying, next);
            over.positions.reach(at, position);
            self.landed.push(over);
        }
        self.layout = Some(layout);
    }

    /// Shows the next frame, with the owners of its nodes and its verdicts.
    pub fn show(&mut self, frame: &Frame, owners: &Owners, verdicts: &[Verdict]) {
        let Some(layout) = &self.layout else { return };
        let (info, palette, at) = (self.info, self.palette, self.clock.at(frame.now));
        let scene = Scene { info, layout, frame, owners, verdicts };
        self.grounds.set(at, items(&ground(layout, frame, false), palette));
        self.node_groups.set(at, items(&scene.node_groups(), palette));

        for (index, actor) in self.nodes.iter_mut().enumerate() {
            let id = NodeId(index as u16);
            let Some(item) = layout.drawn.contains(&id).then(|| scene.node(id)).flatten() else {
                actor.looks.set(at, String::new());
                continue;
            };
            // Its position has keyframes of its own.
            actor.looks.set(at, items(&[Item { at: Point::default(), ..item }], palette));

            let node = &frame.nodes[index];
            actor.show_timer(
                at,
                frame.now,
                motion::timer(info, node).map(|timer| (timer.set, timer.due)),
            );
            actor
                .rings
                .set(at, (motion::ring(layout, id), paint(owners.look(info, node).body, palette)));
        }
        self.fly_on(frame, owners);
    }

    /// Shows the numbers of these events from a frame on.
    pub fn show_arrows(&mut self, frame: &Frame, owners: &Owners, chosen: &[Event]) {
        let Some(layout) = &self.layout else { return };
        let placed = place(layout, chosen, &arrows::reserved(layout, frame, owners));
        let look = items(&[arrows::item(&placed)], self.palette);
        self.arrows.set(self.clock.at(frame.now), look);
    }

    /// Marks where a message was lost.
    pub fn mark_lost(&mut self, from: NodeId, to: NodeId, reason: Loss, at: Time) {
        let Some(layout) = &self.layout else { return };
        if is_visible(layout, from, to) {
            self.lost.push((self.clock.at(at), MessagePath::of(layout, from, to).lost_at(reason)));
        }
    }

    /// Ends the animation at a time.
    pub fn end(&mut self, now: Time) {
        self.fly(now);
        self.turn_rings(now);
        self.landed.append(&mut self.flying);
    }

    /// Adds keyframes for the rings of timers. They stand still while the run pauses.
    fn turn_rings(&mut self, now: Time) {
        for actor in &mut self.nodes {
            let Some(timer) = actor.timer else { continue };
            let left = left(timer, now);
            let (before, at) = (self.clock.before(now), self.clock.at(now));
            actor.ring.reach(before, left);
            if at > before {
                actor.ring.reach(at, left);
            }
        }
    }

    /// Adds keyframes for all messages.
    fn fly(&mut self, now: Time) {
        for flying in &mut self.flying {
            flying.go_to(now, &self.clock);
        }
    }

    /// Updates the messages in flight from a frame.
    fn fly_on(&mut self, frame: &Frame, owners: &Owners) {
        let Some(layout) = self.layout.as_ref() else { return };
        let now = frame.now;
        let mut staying = Vec::with_capacity(self.flying.len());
        for mut flying in self.flying.drain(..) {
            match frame.flights.iter().find(|it| it.id == flying.flight.id) {
                Some(flight) if *flight == flying.flight => staying.push(flying),
                Some(flight) => {
                    // Its delay has changed, or whether it will be lost.
                    flying.go_to(now, &self.clock);
                    flying.flight = *flight;
                    staying.push(flying);
                }
                None => {
                    flying.go_to(now, &self.clock);
                    self.landed.push(flying);
                }
            }
        }
        for flight in &frame.flights {
            let known = staying.iter().any(|it| it.flight.id == flight.id);
            if known || !is_visible(layout, flight.id.from, flight.id.to) {
                continue;
            }
            let track = MessagePath::of(layout, flight.id.from, flight.id.to);
            let mut positions = Keyframes::default();
            positions.reach(self.clock.at(now), track.at(progress(flight, now.0 as f64)));
            let kind = self.info.messages.get(usize::from(flight.kind));
            let colour =
                kind.map_or(Colour::Quiet, |kind| owners.message(flight.id.from, kind.tone));
            staying.push(AnimatedMessage { flight: *flight, colour, track, positions, since: now });
        }
        self.flying = staying;
    }
}

impl AnimatedNode {
    /// Makes the ring show another timer, or none.
    fn show_timer(&mut self, at: f64, now: Time, timer: Option<(Time, Time)>) {
        if self.timer == timer && !self.ring.keys.is_empty() {
            return;
        }
        if let Some(before) = self.timer {
            self.ring.reach(at, left(before, now));
        } else if !self.ring.keys.is_empty() {
            self.ring.reach(at, 0.0);
        }
        self.ring.reach(at, timer.map_or(0.0, |it| left(it, now)));
        self.timer = timer;
    }
}

/// The remaining share of a ring at a time.
fn left((set, due): (Time, Time), now: Time) -> f64 {
    let whole = due.since(set).0.max(1) as f64;
    (due.since(now).0 as f64 / whole).min(1.0) * RING
}

impl AnimatedMessage {
    /// Moves a message up to a time, with a keyframe wherever its speed changes.
    fn go_to(&mut self, now: Time, clock: &PlaybackTime) {
        let flight = &self.flight;
        let done = f64::from(flight.done.0) / 1e6;
        let leg = flight.due.since(flight.since).0 as f64;
        // Its speed changes half-way, where it crosses the partition line, and where it stops.
        let half = flight.since.0 as f64 + leg * (0.5 - done) / (1.0 - done).max(1e-6);
        let half = (done < 0.5).then_some(Time(half as u64));
        let stops = [half, flight.doom.map(|(at, _)| at), Some(flight.due)];
        let mut stops: Vec<Time> = stops.into_iter().flatten().collect();
        stops.retain(|at| *at > self.since && *at < now);
        kernel::order::by_key(&mut stops, |at| at.0);
        for at in stops.into_iter().chain((now > self.since).then_some(now)) {
            let position = self.track.at(progress(flight, at.0 as f64));
            self.positions.reach(clock.before(at), position);
        }
        self.since = now;
    }
}

impl Animation<'_> {
    /// Writes the document.
    pub fn write(&self) -> String {
        let mut out = String::with_capacity(65_536);
        let end = self.clock.end();
        self.blending(&mut out, &self.grounds);
        self.blending(&mut out, &self.node_groups);
        for (at, lost_at) in &self.lost {
            self.cross(&mut out, *at, *lost_at);
        }
        for actor in &self.nodes {
            self.actor(&mut out, actor, end);
        }
        self.blending(&mut out, &self.arrows);
        for flying in &self.landed {
            self.message(&mut out, flying, end);
        }
        out
    }

    /// Writes all looks, each visible at its time. During a pause of the run, the old look fades
    /// before the new one appears.
    fn blending(&self, out: &mut String, looks: &Looks) {
        let end = self.clock.end();
        for (index, (from, look)) in looks.keys.iter().enumerate() {
            let until = looks.keys.get(index + 1).map(|it| it.0);
            if look.is_empty() {
                continue;
            }
            out.push_str(if index == 0 { "<g>" } else { r#"<g opacity="0">"# });
            let mut keys = Vec::new();
            if *from > 0.0 {
                let begins = self.clock.pause_until(*from).map_or(*from, |it| from - it * BLEND);
                keys.extend([(0.0, "0"), (begins, "0"), (*from, "1")]);
            } else {
                keys.push((0.0, "1"));
            }
            if let Some(until) = until {
                let pause = self.clock.pause_until(until).unwrap_or_default();
                let begins = until - pause;
                keys.extend([(begins, "1"), (begins + pause * BLEND, "0")]);
            }
            if keys.len() > 1 {
                changes(out, "opacity", &keys, end, |it| it.to_string());
            }
            out.push_str(look);
            out.push_str("</g>\n");
        }
    }

    /// Writes all looks, each visible at its time.
    fn looks(&self, out: &mut String, looks: &Looks) {
        let end = self.clock.end();
        for (index, (from, look)) in looks.keys.iter().enumerate() {
            if look.is_empty() {
                continue;
            }
            let until = looks.keys.get(index + 1).map(|it| it.0);
            if *from <= 0.0 && until.is_none() {
                out.push_str(look);
                continue;
            }
            // Viewers without animation show the first look.
            out.push_str(if index == 0 { "<g>" } else { r#"<g visibility="hidden">"# });
            let mut keys = vec![(0.0, *from <= 0.0)];
            if *from > 0.0 {
                keys.push((*from, true));
            }
            keys.extend(until.map(|at| (at, false)));
            visibility(out, &keys, end);
            out.push_str(look);
            out.push_str("</g>\n");
        }
    }

    fn actor(&self, out: &mut String, actor: &AnimatedNode, end: f64) {
        let Some((_, first)) = actor.positions.keys.first() else { return };
        let _ = write!(out, "<g transform=\"translate({first})\">");
        if actor.positions.keys.len() > 1 {
            moves(out, &actor.positions.keys, end, true, Point::to_string);
        }
        self.looks(out, &actor.looks);
        if actor.ring.keys.iter().any(|it| it.1 > 0.0) {
            self.ring(out, actor, end);
        }
        out.push_str("</g>\n");
    }

    fn ring(&self, out: &mut String, actor: &AnimatedNode, end: f64) {
        let Some((_, (path, colour))) = actor.rings.keys.first() else { return };
        let (whole, width) = (tenths(actor.ring.keys[0].1), tenths(DIAL));
        let _ = write!(
            out,
            r#"<path d="{path}" fill="none" stroke="{colour}" stroke-width="{width}" stroke-linecap="butt" pathLength="{RING}" stroke-dasharray="{whole} 400">"#
        );
        changes(out, "stroke-dasharray", &actor.ring.keys, end, |left| {
            format!("{} 400", tenths(*left))
        });
        if actor.rings.keys.len() > 1 {
            jumps(out, "stroke", &actor.rings.keys, end, |(_, colour)| colour.to_string());
            jumps(out, "d", &actor.rings.keys, end, |(path, _)| path.clone());
        }
        out.push_str("</path>");
    }

    fn message(&self, out: &mut String, flying: &AnimatedMessage, end: f64) {
        let kind = self.info.messages.get(usize::from(flying.flight.kind));
        let (Some(kind), Some(first)) = (kind, flying.positions.keys.first()) else { return };
        let _ = write!(out, "<g transform=\"translate({AWAY})\">");
        // Invisible before it is sent and after its end.
        let last = flying.positions.keys.last().map_or(first.0, |it| it.0);
        let mut keys = vec![(0.0, AWAY), (first.0, AWAY)];
        keys.extend(&flying.positions.keys);
        if last < self.clock.last() {
            keys.push((last, AWAY));
        }
        moves(out, &keys, end, true, Point::to_string);
        let shape = elements(&[motion::message(kind.glyph, flying.colour).into()], self.palette);
        let angle = tenths(flying.track.angle);
        let _ = writeln!(out, "<g transform=\"rotate({angle})\">{}</g></g>", shape.trim_end());
    }

    fn cross(&self, out: &mut String, at: f64, lost_at: Point) {
        let (end, colour) = (self.clock.end(), self.palette.fault);
        let _ = write!(
            out,
            r#"<path d="{CROSS}" transform="translate({lost_at})" stroke="{colour}" stroke-width="2" stroke-linecap="round" opacity="0">"#
        );
        let gone = (at + CROSS_MS).min(end);
        let keys = [(0.0, "0"), (at, "0"), (at, "1"), (gone, "0")];
        changes(out, "opacity", &keys, end, |it| it.to_string());
        out.push_str("</path>\n");
    }
}
