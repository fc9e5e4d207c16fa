//! Draws replicas in a row, and two sets around them that may overlap.

use super::canvas::{Canvas, DASHES, colour, ink, line, paint};
use crate::drawing::{Colour, Element, Font, Path};
use crate::geometry::{Rect, clamp, point};
use pattern::figure::Fill;
use pattern::figure::quorums::{Member, Quorums, Set};

/// The height of a replica's remark.
const REMARK: f64 = 13.0;

/// Where the replicas are.
struct Plan {
    /// The area of all of them, with their remarks.
    area: Rect,
    /// The width that each has.
    pitch: f64,
    radius: f64,
    /// The space between a replica and the nearer edge of a set.
    pad: f64,
    /// The height of a line of text.
    line: f64,
}

pub(super) fn draw(quorums: &Quorums, canvas: &mut Canvas) -> f64 {
    canvas.show_replicas(quorums.members.iter().map(|member| member.node).collect());
    let count = quorums.members.len().max(1) as f64;
    let (line, pad) = (canvas.font().size + 4.0, clamp((canvas.height - 100.0) / 16.0, 3.0, 12.0));
    let pitch = (canvas.width / count).min(150.0);
    let spare = canvas.height - 3.0 * line - REMARK - 4.0 * pad;
    let radius = (spare / 2.0).min(pitch / 2.0 - (pitch / 7.0).min(12.0)).min(42.0);
    let (left, top) = ((canvas.width - pitch * count) / 2.0, line + 2.0 * pad);
    let area = Rect { left, top, right: canvas.width - left, bottom: top + 2.0 * radius + REMARK };
    let plan = Plan { area, pitch, radius, pad, line };
    for (index, set) in quorums.sets.iter().enumerate() {
        set.iter().for_each(|set| plan.set(set, index == 0, &quorums.members, canvas));
    }
    for (index, member) in quorums.members.iter().enumerate() {
        plan.member(member, index, canvas);
    }
    plan.cuts(&quorums.members, canvas);
    let bottom = area.bottom + 2.0 * pad + 2.0 * line;
    canvas.result(quorums.result.as_ref(), bottom - line / 2.0 + 1.0);
    bottom
}

impl Plan {
    /// The left edge of a replica's place.
    fn edge(&self, index: usize) -> f64 {
        self.area.left + self.pitch * index as f64
    }

    /// A frame around each run of neighbours, and the label with a bracket that joins these.
    fn set(&self, set: &Set, is_upper: bool, members: &[Member], canvas: &mut Canvas) {
        let (above, below) = if is_upper { (2.0, 0.6) } else { (0.8, 2.0) };
        let (top, bottom) = (self.area.top - above * self.pad, self.area.bottom + below * self.pad);
        let (colour, inset) =
            (colour(set.chip.hue), (self.pitch / 60.0).min(2.0) * if is_upper { 2.0 } else { 4.0 });
        let is_in = |it: &Member| set.nodes.contains(&it.node);
        let (mut frames, mut first) = (Vec::new(), 0);
        for run in members.chunk_by(|a, b| is_in(a) == is_in(b)) {
            let (left, right) = (self.edge(first) + inset, self.edge(first + run.len()) - inset);
            frames.extend(is_in(&run[0]).then_some(Rect { left, top, right, bottom }));
            first += run.len();
        }
        let dashes = (set.chip.fill == Fill::Dashed).then_some(DASHES);
        let frame = |it: &Rect| {
            let path = Path::rounded(*it, 16.0).stroked(colour, 1.5).dashed(dashes);
            Element::from(if dashes.is_some() { path } else { path.tinted(colour) })
        };
        let mut elements: Vec<Element> = frames.iter().map(frame).collect();
        let (y, outwards) = if is_upper { (top, -1.0) } else { (bottom, 1.0) };
        let whole = frames.iter().copied().reduce(Rect::union).unwrap_or(self.area);
        let font = Font::bold(canvas.font().size);
        let text = canvas.fit_or_cut(font, &set.chip.text, canvas.width);
        let half = font.width(&text) / 2.0;
        let x = clamp(whole.centre().x, half, canvas.width - half);
        let area = Rect::around(point(x, y + outwards * self.line / 2.0), 0.0, 0.0);
        for frame in frames.iter().filter(|_| frames.len() > 1) {
            // The bracket ends beside the label, as far out in a frame as it has to.
            let side = (frame.centre().x - x).signum();
            let start = point(x + side * (half + 4.0), area.top);
            let end = x + side * (frame.centre().x - x).abs().max(half + 12.0);
            if frame.left < end && end < frame.right {
                let corners = [start, point(end, area.top), point(end, y)];
                elements.push(line(&corners, colour, 2.0).into());
            }
        }
        elements.push(font.centre(&text, area, colour).into());
        let names: Vec<&str> = members.iter().filter(|it| is_in(it)).map(|it| &*it.label).collect();
        let names = if names.is_empty() { "no replica yet".into() } else { names.join(", ") };
        let description = format!("{}: {names}", canvas.words(&set.chip.text));
        canvas.add(format!("set {is_upper}"), None, &description, elements);
    }

    fn member(&self, member: &Member, index: usize, canvas: &mut Canvas) {
        let Member { node, label, value, remark } = member;
        let size = clamp(self.radius * 0.45, 12.0, 16.0).floor();
        let room = 2.0 * self.radius - 4.0;
        let disc = Path::circle(point(0.0, 0.0), self.radius);
        let mut elements =
            vec![disc.clone().filled(Colour::Card).into(), paint(disc, value).into()];
        for (font, text, y) in
            [(Font::bold(size), label, -0.55), (Font::mono(size), &value.text, 0.55)]
        {
            let text = canvas.fit(font, text, room).unwrap_or_default();
            let area = Rect::around(point(0.0, y * size), 0.0, 0.0);
            elements.push(font.centre(&text, area, ink(value)).into());
        }
        let trouble = canvas.trouble(*node).map(|it| (it, Colour::Fault));
        let remark = remark.as_ref().map(|it| (&*it.text, colour(it.hue)));
        let remark = trouble.filter(|_| !canvas.is_up(*node)).or(remark).or(trouble);
        let mut description = format!("{label}: {}", canvas.words(&value.text));
        if let Some((text, colour)) = remark {
            description += &format!("; {}", canvas.words(text));
            let text = canvas.fit(Font::LABEL, text, self.pitch - 4.0).unwrap_or_default();
            let area = Rect::around(point(0.0, self.radius + 8.0), 0.0, 0.0);
            elements.push(Font::LABEL.centre(&text, area, colour).into());
        }
        let at = point(self.edge(index) + self.pitch / 2.0, self.area.top + self.radius);
        canvas.add(format!("node {}", node.0), Some(*node), &description, elements).at = at;
    }

    /// A zigzag between neighbours whose link is cut.
    fn cuts(&self, members: &[Member], canvas: &mut Canvas) {
        for (index, (a, b)) in members.iter().zip(members.iter().skip(1)).enumerate() {
            let line = Rect { left: self.edge(index + 1), ..self.area.grown(2.0 * self.pad) };
            canvas.cut([a, b].map(|it| (it.node, &*it.label)), line);
        }
    }
}
