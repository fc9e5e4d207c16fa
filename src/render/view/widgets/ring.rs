//! Draws a hash ring: an arc for each owner, a dot for each key, and the names of the owners
//! inside.

use std::f64::consts::TAU;

use super::Piece;
use crate::drawing::{Colour, Element, Path, colours};
use crate::geometry::{Point, Rect, point, polar};
use crate::shape::{Anchor, Ink, dot, line, width};
use crate::text::decimal::tenths;
use kernel::prose;
use pattern::declare::Tone;
use pattern::widget::RingView;

/// Describes a ring: `hash ring: n0 has 40 % and 3 keys, n1 has 60 % and 5 keys`.
pub fn words(ring: &RingView) -> String {
    let parts = (0..).zip(&ring.owners).map(|(owner, name)| {
        let keys = ring.keys.iter().filter(|key| key.owner == owner).count();
        let share = arcs(ring).filter(|arc| arc.owner == owner).map(|arc| arc.share).sum::<f64>();
        let keys = prose::count(keys, "key");
        format!("{name} has {} % and {keys}", (share * 100.0).round() as u32)
    });
    format!("{}: {}", ring.name, parts.collect::<Vec<_>>().join(", "))
}

/// The largest ring that fits.
pub fn draw(ring: &RingView, room: Rect, size: f64, out: &mut Vec<Piece>) {
    let centre = room.centre();
    let radius = room.width().min(room.height()) / 2.0 - 4.0;
    let frame = Path::new(circle(centre, radius)).stroked(Colour::Line, 1.0).into();
    out.push(Piece { class: "ring-keys", title: words(ring), elements: vec![frame] });
    for arc in arcs(ring) {
        let title = ring.owners.get(usize::from(arc.owner)).cloned().unwrap_or_default();
        let band = Path::new(arc.path(centre, radius)).stroked(colours::tone(tone(arc.owner)), 4.0);
        out.push(Piece { class: "arc", title, elements: vec![band.into()] });
    }
    let on_ring = |at: u32| centre + polar(angle(at)) * radius;
    let dots = ring.keys.iter().map(|key| dot(on_ring(key.at), 2.2, tone(key.owner)));
    out.push(Piece { class: "keys", title: String::new(), elements: dots.collect() });
    out.push(Piece {
        class: "owners",
        title: String::new(),
        elements: names(ring, centre, radius, size),
    });
}

/// The name of each owner inside the ring, next to its largest arc. Names that would overlap are
/// omitted.
fn names(ring: &RingView, centre: Point, radius: f64, size: f64) -> Vec<Element> {
    let mut taken: Vec<Rect> = Vec::new();
    let mut elements = Vec::new();
    for (owner, name) in (0u8..).zip(&ring.owners) {
        let own = arcs(ring).filter(|arc| arc.owner == owner);
        let Some(largest) = own.max_by(|a, b| a.share.total_cmp(&b.share)) else { continue };
        let wide = width(name, size, Ink::Value);
        let inset = radius - 4.0 - wide / 2.0;
        let at = centre + polar(largest.middle()) * inset.max(0.0);
        let area = Rect::around(at, wide, size);
        if inset < 0.0 || taken.iter().any(|other| other.overlaps(area)) {
            continue;
        }
        taken.push(area);
        let ink = Ink::Toned(tone(owner));
        let foot = at.y + 0.36 * size;
        let edges = (area.left - 0.1, area.right + 0.1);
        elements.extend(line(name, edges, foot, Anchor::Middle, size, ink));
    }
    elements
}

/// A part of the ring with one owner.
struct Arc {
    owner: u8,
    from: f64,
    share: f64,
}

impl Arc {
    fn middle(&self) -> f64 {
        self.from + self.share * TAU / 2.0
    }

    fn path(&self, centre: Point, radius: f64) -> String {
        if self.share >= 0.999 {
            return circle(centre, radius);
        }
        // A small gap between neighbours.
        let gap = (1.2 / radius.max(1.0)).min(self.share * TAU / 4.0);
        let (from, to) = (self.from + gap / 2.0, self.from + self.share * TAU - gap / 2.0);
        let (start, end) = (centre + polar(from) * radius, centre + polar(to) * radius);
        let large = u8::from(self.share > 0.5);
        format!("M{start}A{r} {r} 0 {large} 1 {end}", r = tenths(radius))
    }
}

/// The parts in order. The first one continues the last one.
fn arcs(ring: &RingView) -> impl Iterator<Item = Arc> {
    let before = ring.ends.iter().cycle().skip(ring.ends.len().saturating_sub(1));
    ring.ends.iter().zip(before).map(|(end, before)| {
        let length = match end.at.wrapping_sub(before.at) {
            0 => 1.0,
            length => f64::from(length) / 4_294_967_296.0,
        };
        Arc { owner: end.owner, from: angle(before.at), share: length }
    })
}

/// The angle of a position on the ring, clockwise from the right, as [`polar`] needs it.
fn angle(at: u32) -> f64 {
    f64::from(at) / 4_294_967_296.0 * TAU - TAU / 4.0
}

fn circle(centre: Point, radius: f64) -> String {
    let (r, start) = (tenths(radius), centre - point(radius, 0.0));
    format!("M{start}a{r} {r} 0 1 1 {d} 0a{r} {r} 0 1 1 -{d} 0Z", d = tenths(2.0 * radius))
}

/// Neighbouring owners have different tones; their names identify them.
fn tone(owner: u8) -> Tone {
    [Tone::Leading, Tone::Trying, Tone::Good, Tone::Quiet][usize::from(owner % 4)]
}
