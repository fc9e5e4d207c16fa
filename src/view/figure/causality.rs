//! Draws the events of replicas in columns, the messages between them, and what each replica shows now.

use super::canvas::{Canvas, DASHES, arrow, arrowhead, colour, cross, ink, line, paint};
use crate::drawing::{Colour, Element, Font, Path};
use crate::geometry::{Point, Rect, clamp, passes, point};
use kernel::ids::NodeId;
use kernel::order::by_key;
use pattern::figure::Hue;
use pattern::figure::causality::{Causality, Event, Lane};

/// Where lanes and columns are.
struct Plot<'a> {
    lanes: &'a [Lane],
    /// The area of the events.
    area: Rect,
    /// The first column that is shown.
    first: u32,
    /// The width of a column, and the height of a lane.
    pitch: Point,
    /// The radius of an event.
    radius: f64,
}

pub(super) fn draw(causality: &Causality, canvas: &mut Canvas) -> f64 {
    let Causality { lanes, events } = causality;
    let height = (canvas.height / lanes.len().max(1) as f64).min(124.0);
    let labels: Vec<&str> = lanes.iter().map(|it| &*it.label).collect();
    let least = if canvas.width < 320.0 { 16.0 } else { 40.0 };
    let left = canvas.column(canvas.font(), &labels, 0.16).max(least) + 6.0;
    let right = canvas.width - clamp(canvas.width * 0.2, 62.0, 100.0) - 6.0;
    let area = Rect { left, top: 0.0, right, bottom: height * lanes.len() as f64 };
    let used = events.last().map_or(0, |it| it.column + 1);
    let columns = used.max(4).min(((area.width() / 46.0) as u32).max(6));
    let pitch = point(area.width() / f64::from(columns), height);
    let radius = clamp(height / 12.0, 4.0, 7.0);
    let plot = Plot { lanes, area, first: used.saturating_sub(columns), pitch, radius };
    let events: Vec<&Event> = events.iter().filter(|it| it.column >= plot.first).collect();
    lanes.iter().for_each(|lane| plot.lane(lane, canvas));
    events.iter().for_each(|event| plot.messages(event, &events, canvas));
    plot.events(&events, canvas);
    plot.name_loss(&events, canvas);
    area.bottom
}

impl Plot<'_> {
    /// The place of an event. Columns that are not shown are at the edges.
    fn at(&self, node: NodeId, column: u32) -> Point {
        let row = self.lanes.iter().position(|it| it.node == node).unwrap_or_default();
        let x = self.area.left + (f64::from(column) - f64::from(self.first) + 0.5) * self.pitch.x;
        point(clamp(x, self.area.left, self.area.right), (row as f64 + 0.5) * self.pitch.y)
    }

    /// Where a lost message to a replica ends.
    fn loss(&self, event: &Event, to: NodeId) -> Point {
        self.at(event.node, event.column).towards(self.at(to, event.column + 1), 0.72)
    }

    /// Says once what a cross means.
    fn name_loss(&self, events: &[&Event], canvas: &mut Canvas) {
        let centres = |width: f64| {
            let all =
                events.iter().flat_map(|event| event.unreached.iter().map(move |it| (event, it)));
            let crosses = all.filter(|it| it.1.1).map(|(event, (to, _))| self.loss(event, *to));
            crosses.map(|at| at + point(width / 2.0 + 9.0, 0.0)).collect()
        };
        let label = canvas.place((canvas.font(), Colour::Fault), "lost", self.area, &centres);
        canvas.add("loss".into(), None, "", label.into_iter().map(Element::from).collect());
    }

    fn name(&self, node: NodeId) -> &str {
        self.lanes.iter().find(|it| it.node == node).map_or("", |it| &it.label)
    }

    fn lane(&self, Lane { node, label, state, remark }: &Lane, canvas: &mut Canvas) {
        let (y, half) = (self.at(*node, 0).y, (self.pitch.y / 2.0 - 1.0).min(17.0));
        let Rect { left, right, .. } = self.area;
        let heading = Rect { left: 0.0, top: y - half, right: left - 4.0, bottom: y + half };
        let trouble = canvas.trouble(*node);
        let mut elements = canvas.row_label(label, trouble.map(|it| (it, Colour::Fault)), heading);
        let area = Rect { left: right + 6.0, right: canvas.width - 1.0, ..heading };
        let font = Font { is_bold: state.hue == Hue::Violation, ..canvas.font() };
        let text = canvas.fit_or_cut(font, &state.text, area.width() - 4.0);
        elements.extend([
            line(&[point(left, y), point(area.left, y)], Colour::Line, 1.5).into(),
            paint(Path::rounded(area, 5.0), state).into(),
            font.centre(&text, area, ink(state)).into(),
        ]);
        if self.pitch.y >= 62.0
            && let Some(text) = canvas.fit(Font::bold(11.0), remark, area.width())
        {
            let below = area.moved(point(0.0, half + 8.0));
            elements.push(Font::bold(11.0).centre(&text, below, colour(state.hue)).into());
        }
        let remarks =
            [*remark, trouble.unwrap_or_default()].into_iter().filter(|it| !it.is_empty());
        let remarks: String = remarks.flat_map(|it| ["; ", it]).collect();
        let description = format!("{label} shows {}{remarks}", canvas.words(&state.text));
        canvas.add(format!("lane {}", node.0), Some(*node), &description, elements);
    }

    /// The message that an event has received, its time in a buffer, and those that it has sent in vain so far.
    fn messages(&self, event: &Event, events: &[&Event], canvas: &mut Canvas) {
        let (at, colour) = (self.at(event.node, event.column), colour(event.chip.hue));
        let mut elements: Vec<Element> = Vec::new();
        if let Some(until) = event.buffered_until {
            let bar = Rect::spanned(at, self.at(event.node, until)).grown(self.radius);
            elements.push(
                Path::rounded(bar, 4.0).tinted(Colour::Amber).stroked(Colour::Amber, 1.0).into(),
            );
        }
        if let Some((node, column)) = event.cause {
            let from = self.at(node, column);
            // A straight line through another event would look like two messages.
            let mut others = events.iter().map(|it| self.at(it.node, it.column));
            let is_in_way = |it| it != from && it != at && passes(from, at, it, self.radius + 2.0);
            let bend = if others.any(is_in_way) { -0.22 * (at.y - from.y).signum() } else { 0.0 };
            let via = from.towards(at, 0.5) + (at - from).turned() * bend;
            let along = (at - via).unit();
            let head = at - along * (self.radius + 1.0);
            let shaft = Path::new(format!("M{from}Q{via} {}", head - along * 6.0));
            elements
                .extend([shaft.stroked(colour, 1.5).into(), arrowhead(via, head, colour).into()]);
        }
        for (node, is_lost) in &event.unreached {
            if *is_lost {
                let end = self.loss(event, *node);
                elements.push(line(&[at, end], Colour::Fault, 1.2).dashed(Some(DASHES)).into());
                elements.push(cross(end, 4.0, Colour::Fault).into());
                canvas.take(Rect::around(end, 8.0, 8.0));
            } else {
                elements.extend(arrow(at, at.towards(self.at(*node, u32::MAX), 0.9), colour, true));
            }
        }
        canvas.take(Rect::around(at, 2.0 * self.radius, 2.0 * self.radius));
        canvas.add(format!("messages {} {}", event.node.0, event.column), None, "", elements);
    }

    /// The events, with as many labels as have room: violations first, then writes, and the latest of each.
    fn events(&self, events: &[&Event], canvas: &mut Canvas) {
        let first = canvas.items.len();
        for event in events {
            let Event { node, column, chip, value, .. } = event;
            let mut words = vec![canvas.words(&chip.text), canvas.words(value)];
            words.extend(event.cause.map(|it| format!("from {}", self.name(it.0))));
            words.extend(event.unreached.iter().map(|(node, is_lost)| {
                format!(
                    "{} {}",
                    if *is_lost { "lost on the way to" } else { "not yet at" },
                    self.name(*node)
                )
            }));
            words.retain(|it| !it.is_empty());
            let description = format!("{}: {}", self.name(*node), words.join(", "));
            let disc = Path::circle(point(0.0, 0.0), self.radius);
            let elements = vec![disc.clone().filled(Colour::Card).into(), paint(disc, chip).into()];
            let key = format!("event {} {column}", node.0);
            canvas.add(key, Some(*node), &description, elements).at = self.at(*node, *column);
        }
        let mut order: Vec<usize> = (0..events.len()).rev().collect();
        by_key(&mut order, |it| match events[*it] {
            event if event.chip.hue == Hue::Violation => 0,
            event => 1 + u64::from(event.number == 0 && event.buffered_until.is_none()),
        });
        let size = canvas.font().size;
        let bounds = Rect { left: self.area.left - 4.0, right: self.area.right + 4.0, ..self.area };
        for is_value in [false, true] {
            for index in &order {
                let Event { node, column, chip, value, cause, .. } = events[*index];
                let (at, step) = (self.at(*node, *column), self.radius + size / 2.0 + 2.0);
                // Where there is room, both texts are on the side without arrows.
                let from = cause.map_or(self.area.centre().y, |it| self.at(it.0, 0).y);
                let is_roomy = self.pitch.y / 2.0 > step + 1.5 * size + 2.0;
                let (upper, lower) = match at.y - from {
                    away if is_roomy && away > 1.0 => (step, step + size + 1.5),
                    away if is_roomy && away < -1.0 => (-step - size - 1.5, -step),
                    _ => (-step, step),
                };
                let (text, style, y) = match is_value {
                    true if chip.text.is_empty() => {
                        (value, (Font::mono(11.0), Colour::Quiet), step.copysign(lower))
                    }
                    true => (value, (Font::mono(11.0), Colour::Quiet), lower),
                    false => (&chip.text, (Font::bold(size), colour(chip.hue)), upper),
                };
                let centres = |width: f64| {
                    let aside = (width / 2.0 - self.radius).max(0.0);
                    let mut shifts = vec![(0.0, y), (aside, y), (-aside, y)];
                    shifts.extend((!is_value).then_some((0.0, -y)));
                    shifts.into_iter().map(|(x, y)| at + point(x, y)).collect()
                };
                if let Some(mut label) = canvas.place(style, text, bounds, &centres) {
                    label.at = label.at - at;
                    canvas.items[first + index].elements.push(label.into());
                }
            }
        }
    }
}
