//! Draws lanes on one time axis: bars, marks, arrows, and the times at which nodes were paused or down.

use super::canvas::{Canvas, DASHES, arrowhead, colour, cross, first, ink, line, paint, urgency};
use super::chart;
use crate::charts::axis;
use crate::drawing::{Colour, Element, Font, Path, Text};
use crate::geometry::{Point, Rect, clamp, point, polyline, rank};
use crate::text::clock;
use crate::timeline::scale::Scale;
use kernel::action::Ppm;
use kernel::host::Status;
use kernel::order::by_key;
use kernel::time::{Duration, Time};
use pattern::figure::timeline::{Entry, Lane, LaneId, Shape, Timeline};
use pattern::figure::{Chip, Fill, Hue, Outage};

/// The height of the labels of bands above the lanes, and of the axis below them.
const MARGINS: (f64, f64) = (16.0, 18.0);
/// The additional room for labels below the last lane.
const LABELS: f64 = 13.0;
/// The least and the greatest height of a lane.
const LANE: (f64, f64) = (16.0, 76.0);
/// From this height on, there is room for labels and for the heads of arrows between two lanes.
const ROOMY: f64 = 30.0;
/// The least and the usual height of a lane with a chart, counted in plain lanes.
const CHART: (f64, f64) = (1.6, 3.0);
/// The axis moves on in this many steps for its whole length, so that it stands still most of the time.
pub(super) const STEPS: u64 = 10;
/// The number of entries that the description of a lane names.
const DESCRIBED: usize = 5;

/// Where times and lanes are.
struct Plot<'a> {
    scale: Scale,
    lanes: Vec<&'a Lane>,
    /// The area of all lanes.
    area: Rect,
    /// The height of a lane, and of a bar.
    heights: (f64, f64),
    /// The height of a lane with a chart.
    tall: f64,
    now: Time,
}

pub(super) fn draw(timeline: &Timeline, outages: &[Outage], canvas: &mut Canvas) -> f64 {
    let now = canvas.frame.now;
    let (from, to) = window(timeline, outages, now);
    let lasting = timeline.open.iter().map(|it| Entry { to: now, ..it.clone() });
    let ended = timeline.ended.iter().filter(|it| it.to > from || from == Time::ZERO);
    let entries: Vec<Entry> = ended.cloned().chain(lasting).collect();
    let plot = Plot::new(timeline, (&entries, outages), (from, to), canvas);
    plot.grounds(canvas);
    plot.bands(&entries, outages, canvas);
    plot.axis(timeline.lanes.len() - plot.lanes.len(), canvas);
    let mut unlabelled = Vec::new();
    for lane in &plot.lanes {
        plot.lane(lane, (&entries, &timeline.open), outages, &mut unlabelled, canvas);
    }
    plot.events((&entries, outages), unlabelled, canvas);
    plot.area.bottom + MARGINS.1
}

/// The times at the ends of the axis. It stays where the last thing happened.
pub(super) fn window(timeline: &Timeline, outages: &[Outage], now: Time) -> (Time, Time) {
    let ended = timeline.ended.iter().map(|it| it.to);
    let faults = outages.iter().map(|it| if it.to == Time::NEVER { it.from } else { it.to });
    let charts = || timeline.lanes.iter().flat_map(|it| &it.chart).flat_map(|it| it.ends());
    let last = ended.chain(faults).chain(charts()).max().unwrap_or(Time::ZERO);
    let latest = if timeline.open.is_empty() { last.min(now) } else { now };
    let step = (timeline.span.0 / STEPS).max(1);
    let starts = timeline.ended.iter().chain(&timeline.open).map(|it| it.from);
    let first = starts.chain(charts()).min().unwrap_or(latest);
    let to = Time((latest.0 / step + 2).max((first.0 / step).saturating_sub(1) + STEPS) * step);
    let from = to - Duration(STEPS * step);
    if timeline.since <= from {
        return (from, to);
    }
    (timeline.since, latest + Duration(latest.since(timeline.since).0 / STEPS + 1))
}

/// The height of some lanes, counted in plain ones, if that of a chart is `weight`.
fn rows(lanes: &[&Lane], weight: f64) -> f64 {
    lanes.iter().map(|it| if it.chart.is_some() { weight } else { 1.0 }).sum()
}

fn is_in(entry: &Entry, lane: LaneId) -> bool {
    match entry.shape {
        Shape::Bar(it) | Shape::Mark(it) => it == lane,
        Shape::Arrow(from, to) => from == lane || to == lane,
        Shape::Band => false,
    }
}

impl<'a> Plot<'a> {
    fn new(
        timeline: &'a Timeline,
        (entries, outages): (&[Entry], &[Outage]),
        (from, to): (Time, Time),
        canvas: &Canvas,
    ) -> Plot<'a> {
        let room = canvas.height - MARGINS.0 - MARGINS.1 - LABELS;
        let mut lanes: Vec<&Lane> = timeline.lanes.iter().collect();
        let is_full = |lanes: &[&Lane]| rows(lanes, CHART.0) * LANE.0 > room;
        let busy =
            |id, most| entries.iter().any(|it| is_in(it, id) && urgency(it.chip.hue) <= most);
        let is_hit = |id: LaneId| {
            outages.iter().any(|it| it.to > from && it.node.is_some_and(|it| it.0 == id.0))
        };
        // Lanes with nothing but dots make room for the labels of the others.
        for index in (2..lanes.len()).rev() {
            let Lane { id, chart, .. } = lanes[index];
            let own = || entries.iter().filter(|it| is_in(it, *id));
            let is_dot = |it: &Entry| it.shape == Shape::Mark(*id) && it.chip.text.is_empty();
            let is_dull = own().next().is_some() && own().all(is_dot) && !busy(*id, 1);
            if is_dull && chart.is_none() && !is_hit(*id) && rows(&lanes, CHART.0) * ROOMY > room {
                lanes.remove(index);
            }
        }
        // Then empty lanes go, and then those in which nothing is wrong, except the first.
        for most in [2, 1] {
            for index in (usize::from(most < 2)..lanes.len()).rev() {
                let Lane { id, chart, .. } = lanes[index];
                if chart.is_none() && is_full(&lanes) && !busy(*id, most) && !is_hit(*id) {
                    lanes.remove(index);
                }
            }
        }
        lanes.truncate((room / LANE.0) as usize);
        while is_full(&lanes) && lanes.pop().is_some() {}
        let (plain, charts) = (rows(&lanes, 0.0), lanes.len() as f64 - rows(&lanes, 0.0));
        let height = clamp(room / rows(&lanes, CHART.1).max(1.0), LANE.0, LANE.1);
        let tall = ((room - plain * height) / charts.max(1.0)).min(CHART.1 * LANE.1);
        let labels: Vec<&str> = lanes.iter().map(|it| it.label.as_str()).collect();
        let left = canvas.column(canvas.font(), &labels, 0.27).max(48.0) + 10.0;
        let bottom = MARGINS.0 + height * plain + tall * charts + LABELS;
        let area = Rect { left, top: MARGINS.0, right: canvas.width - 2.0, bottom };
        let bar = clamp(height * 0.42, (height - 2.0).min(17.0), 24.0);
        let scale = Scale { from, to, left, right: area.right };
        Plot { scale, lanes, area, heights: (height, bar), tall, now: canvas.frame.now }
    }

    fn x(&self, at: Time) -> f64 {
        clamp(self.scale.x(at), self.area.left, self.area.right)
    }

    fn y(&self, lane: LaneId) -> Option<f64> {
        let row = self.lanes.iter().position(|it| it.id == lane)?;
        let above: f64 = self.lanes[..row].iter().map(|it| self.height(it)).sum();
        Some(self.area.top + above + self.height(self.lanes[row]) / 2.0)
    }

    fn height(&self, lane: &Lane) -> f64 {
        if lane.chart.is_some() { self.tall } else { self.heights.0 }
    }

    /// The area of a bar.
    fn bar(&self, y: f64, from: Time, to: Time) -> Rect {
        let (left, half) = (self.x(from), self.heights.1 / 2.0);
        Rect { left, top: y - half, right: self.x(to).max(left + 2.0), bottom: y + half }
    }

    /// The bar of an outage. What the node held meanwhile stays visible above and below.
    fn outage(&self, y: f64, stop: &Outage) -> (Rect, Chip) {
        let area = self.bar(y, stop.from, stop.to);
        let is_paused = stop.node.is_some_and(|it| it.1 == Status::Paused);
        let chip = Chip::new(if is_paused { "paused" } else { "down" }, Hue::Bad, Fill::Dashed);
        (Rect::around(area.centre(), area.width(), (area.height() - 6.0).max(12.0)), chip)
    }

    /// The outages that reach into the axis, up to now.
    fn visible<'o>(&self, outages: &'o [Outage]) -> impl Iterator<Item = Outage> + use<'o> {
        let (from, now) = (self.scale.from, self.now);
        outages
            .iter()
            .filter(move |it| it.to > from)
            .map(move |it| Outage { to: it.to.min(now), ..*it })
    }

    /// A ground for each of several charts, without which a legend seems to count what is drawn above it.
    fn grounds(&self, canvas: &mut Canvas) {
        let ground = |lane: &&Lane| {
            let y = self.y(lane.id).filter(|_| lane.chart.is_some())?;
            let half = self.tall / 2.0 - 1.0;
            let area =
                Rect { left: self.area.left - 4.0, top: y - half, bottom: y + half, ..self.area };
            Some(Path::rounded(area, 4.0).filled(Colour::Region).into())
        };
        let grounds: Vec<Element> = self.lanes.iter().filter_map(ground).collect();
        if grounds.len() > 1 {
            canvas.add("grounds".into(), None, "", grounds);
        }
    }

    /// The times that matter in all lanes, with their labels above.
    fn bands(&self, entries: &[Entry], outages: &[Outage], canvas: &mut Canvas) {
        let cuts = self.visible(outages).filter(|it| it.node.is_none());
        let chip = |it: Outage| {
            Chip::new(
                if it.is_partition { "partition" } else { "link cut" },
                Hue::Bad,
                Fill::Dashed,
            )
        };
        let cuts: Vec<Entry> = cuts
            .map(|it| Entry { shape: Shape::Band, from: it.from, to: it.to, chip: chip(it) })
            .collect();
        let bands = entries.iter().rev().filter(|it| it.shape == Shape::Band).chain(&cuts);
        let above = Rect { top: 0.0, bottom: self.area.top, ..self.area };
        for (index, Entry { from, to, chip, .. }) in bands.enumerate() {
            let Rect { left, right, .. } = self.bar(0.0, *from, *to);
            let (area, colour) = (Rect { left, right, ..self.area }, colour(chip.hue));
            let shape = match chip.fill {
                Fill::Dashed => {
                    let corners = [
                        (left, area.bottom),
                        (left, area.top),
                        (right, area.top),
                        (right, area.bottom),
                    ];
                    let edges = corners.map(|(x, y)| point(x, y));
                    line(&edges[..if *to < self.now { 4 } else { 3 }], colour, 1.2)
                        .dashed(Some("2 3"))
                }
                _ => Path::rounded(area, 3.0).tinted(colour),
            };
            let centres = |width: f64| {
                let beside = width / 2.0 + 6.0;
                [area.centre().x, left + beside, left - beside, right + beside]
                    .map(|x| point(x, 7.0))
                    .to_vec()
            };
            let label = canvas.place((Font::bold(12.0), colour), &chip.text, above, &centres);
            let description =
                format!("{} from {} to {}", canvas.words(&chip.text), clock(*from), clock(*to));
            let elements = [shape.into()].into_iter().chain(label.map(Element::from)).collect();
            canvas.add(format!("band {index}"), None, &description, elements);
        }
    }

    /// The axis, the present moment, and how many lanes had no room.
    fn axis(&self, omitted: usize, canvas: &mut Canvas) {
        let Rect { left, top, bottom, .. } = self.area;
        let edges = (if omitted > 0 { left } else { 0.0 }, canvas.width);
        let mut elements = axis::below(&axis::times(&self.scale, axis::PITCH), self.area, edges);
        let more = canvas.fit(Font::LABEL, &format!("+{omitted} more|+{omitted}"), left - 4.0);
        let more = more.filter(|_| omitted > 0).unwrap_or_default();
        elements.push(Font::LABEL.write(&more, point(0.0, bottom + 15.0), Colour::Quiet).into());
        canvas.add("axis".into(), None, &more, elements);
        if self.now <= self.scale.to {
            let cursor = line(&[point(0.0, top), point(0.0, bottom)], Colour::Line, 1.5);
            let foot = arrowhead(point(0.0, bottom), point(0.0, bottom - 5.0), Colour::Quiet);
            canvas.add("now".into(), None, "", vec![cursor.into(), foot.into()]).at =
                point(self.x(self.now), 0.0);
        }
    }

    /// A lane with its bars and outages. Texts that do not fit into their bars go to `unlabelled`.
    fn lane(
        &self,
        lane: &Lane,
        (entries, open): (&[Entry], &[Entry]),
        outages: &[Outage],
        unlabelled: &mut Vec<(Chip, Point)>,
        canvas: &mut Canvas,
    ) {
        let (Some(y), LaneId(node, number)) = (self.y(lane.id), lane.id) else { return };
        let (Rect { left, right, .. }, half) = (self.area, self.height(lane) / 2.0);
        let skew = canvas.frame.nodes.get(node.index()).and_then(|it| it.clock).map(|it| {
            let (drift, sign) = (Ppm(it.drift.0.unsigned_abs()), it.drift.0.signum());
            match sign {
                0 => format!("clock {0}|{0}", it.offset),
                1 => format!("clock {drift} fast|{drift} fast"),
                _ => format!("clock {drift} slow|{drift} slow"),
            }
        });
        let remark = canvas.trouble(node).or(skew.as_deref()).filter(|_| number == 0);
        let heading = Rect { left: 0.0, top: y - half, right: left - 8.0, bottom: y + half };
        let mut elements =
            canvas.row_label(&lane.label, remark.map(|it| (it, Colour::Fault)), heading);
        let stops = self
            .visible(outages)
            .filter(|it| number == 0 && it.node.is_some_and(|it| it.0 == node));
        let stops: Vec<Outage> = stops.collect();
        if let Some(chart) = &lane.chart {
            // The outages will lie over the chart, so its labels have to avoid them.
            stops.iter().for_each(|it| canvas.take(self.outage(y, it).0));
            let (drawn, words) =
                chart::draw(chart, &self.scale, Rect { left, right, ..heading }, canvas);
            let (key, label) = (format!("chart {} {number}", node.0), canvas.words(&lane.label));
            canvas.add(key, Some(node), &format!("{label}: {words}"), drawn);
        } else {
            elements.push(line(&[point(left, y), point(right, y)], Colour::Line, 1.5).into());
        }
        elements.extend(self.bars((lane.id, y), (entries, open), &stops, unlabelled, canvas));
        let key = format!("lane {} {number}", node.0);
        canvas.add(key, Some(node), &describe(lane, entries, remark, canvas), elements);
    }

    /// The bars of a lane, and over them its outages. What begins during an outage is said of the node by others,
    /// and lies over that.
    fn bars(
        &self,
        (lane, y): (LaneId, f64),
        (entries, open): (&[Entry], &[Entry]),
        stops: &[Outage],
        unlabelled: &mut Vec<(Chip, Point)>,
        canvas: &mut Canvas,
    ) -> Vec<Element> {
        let is_over = |bar: &&Entry| stops.iter().any(|it| it.from < bar.from && bar.from < it.to);
        let bars = || entries.iter().filter(|it| it.shape == Shape::Bar(lane));
        let of_bar = |it: &Entry| (self.bar(y, it.from, it.to), it.chip.clone());
        let of_stop = |it: &Outage| self.outage(y, it);
        let mut layers: Vec<(Rect, Chip)> = bars().filter(|it| !is_over(it)).map(of_bar).collect();
        layers.extend(stops.iter().map(of_stop).chain(bars().filter(is_over).map(of_bar)));
        let due = open.iter().find(|it| it.shape == Shape::Bar(lane) && it.to > self.now);
        let due = due.map(|it| (self.bar(y, self.now, it.to), &it.chip));
        let mut elements: Vec<Element> = Vec::new();
        // A tint would let the line of the lane and the bands show through.
        let plate = |area: Rect| Element::from(Path::rounded(area, 3.0).filled(Colour::Card));
        if let Some((area, chip)) = due {
            elements
                .extend([plate(area), Path::rounded(area, 3.0).tinted(colour(chip.hue)).into()]);
        }
        let (marks, arrows) = self.crossings(entries, y);
        for (index, (area, chip)) in layers.iter().enumerate() {
            let font = Font::LABEL;
            elements.extend((chip.fill == Fill::Light).then(|| plate(*area)));
            let shown = Rect { right: (area.right - 1.0).max(area.left + 1.5), ..*area };
            elements.push(paint(Path::rounded(shown, 3.0), chip).into());
            canvas.take(*area);
            let covers = || layers[index + 1..].iter().map(|it| it.0).chain(marks.iter().copied());
            let (clear, part) = (
                widest_part(*area, covers().chain(arrows.iter().copied())),
                widest_part(*area, covers()),
            );
            let is_latest = layers[index + 1..].iter().all(|it| it.1 != *chip);
            let rest = due.filter(|it| it.1 == chip && is_latest).map(|it| (it.0, Colour::Ink));
            // The heads of arrows lie in the bar of an outage if lanes are close.
            let is_open = chip.fill != Fill::Dashed || self.heights.0 >= ROOMY;
            let places = [Some((clear, ink(chip))), rest, is_open.then_some((part, ink(chip)))];
            let forms = places.into_iter().flatten().filter_map(|(place, ink)| {
                Some((canvas.fit(font, &chip.text, place.width() - 9.0)?, place, ink))
            });
            let digit = chip.text.rsplit('|').next().filter(|it| it.len() == 1);
            let digit = digit.filter(|it| font.width(it) + 2.0 <= part.width());
            let digit = digit.map(|it| (it.to_string(), part, ink(chip)));
            match forms.rev().max_by_key(|it| it.0.len()).or(digit) {
                Some((text, place, ink)) => {
                    let indent = ((place.width() - font.width(&text)) / 2.0).min(5.0);
                    let at = point(place.left + indent, y + 0.36 * font.size);
                    elements.push(font.write(&text, at, ink).into());
                    canvas.take(place);
                }
                None if area.width() < 3.0
                    && area.right < self.x(self.now)
                    && urgency(chip.hue) > 1 => {}
                None => unlabelled.push((chip.clone(), part.centre())),
            }
        }
        elements
    }

    /// Where marks lie on the lane at a height, and where arrows cross it.
    fn crossings(&self, entries: &[Entry], y: f64) -> (Vec<Rect>, Vec<Rect>) {
        let (mut marks, mut arrows) = (Vec::new(), Vec::new());
        for Entry { shape, from, to, .. } in entries {
            match *shape {
                Shape::Mark(lane) if self.y(lane) == Some(y) => {
                    marks.push(Rect::around(point(self.x(*to), y), 6.0, 6.0));
                }
                Shape::Arrow(start, end) => {
                    let enters = |b: f64| b == y && self.heights.0 < ROOMY;
                    let meets =
                        |&(a, b): &(f64, f64)| (a - y) * (b - y) < 0.0 || a != b && enters(b);
                    let ends = self.y(start).zip(self.y(end)).filter(meets);
                    arrows.extend(ends.map(|(a, b)| {
                        let at = point(self.x(*from), a)
                            .towards(point(self.x(*to), b), (y - a) / (b - a));
                        Rect::around(at, 2.0, 2.0)
                    }));
                }
                Shape::Mark(_) | Shape::Bar(_) | Shape::Band => {}
            }
        }
        (marks, arrows)
    }

    /// Marks and arrows, and then as many labels as have room: the latest of what is most wrong first.
    fn events(
        &self,
        (entries, outages): (&[Entry], &[Outage]),
        mut labels: Vec<(Chip, Point)>,
        canvas: &mut Canvas,
    ) {
        let (mut elements, mut drawn, mut shafts) = (Vec::new(), Vec::new(), Vec::new());
        let (mut dots, texts) = (Vec::new(), texts(canvas));
        let (half, bars) = (self.heights.1 / 2.0, labels.len());
        for Entry { shape, from, to, chip } in entries {
            let (start, end) = match *shape {
                Shape::Mark(lane) => (lane, lane),
                Shape::Arrow(start, end) => (start, end),
                Shape::Bar(_) | Shape::Band => continue,
            };
            let Some((a, b)) = self.y(start).zip(self.y(end)) else { continue };
            let (tail, head) = (point(self.x(*from), a), point(self.x(*to), b));
            // Entries that fall on the same pixels are drawn once.
            let pixels = (*shape, (tail.x / 2.0) as u32, (head.x / 2.0) as u32, chip.hue);
            if drawn.iter().rev().take(24).any(|it| *it == pixels) {
                continue;
            }
            drawn.push(pixels);
            if start != end {
                let inset = |lane: LaneId, at: Time| {
                    let holds =
                        |it: &Entry| it.shape == Shape::Bar(lane) && it.from <= at && at <= it.to;
                    let is_down = |it: &Outage| {
                        it.node.is_some_and(|it| LaneId::from(it.0) == lane)
                            && it.from <= at
                            && at < it.to
                    };
                    point(
                        0.0,
                        if lane == end && self.heights.0 < ROOMY && outages.iter().any(is_down) {
                            -3.0
                        } else if entries.iter().any(holds) || outages.iter().any(is_down) {
                            half
                        } else {
                            1.0
                        } * (b - a).signum(),
                    )
                };
                let (tail, head) = (tail + inset(start, *from), head - inset(end, *to));
                elements.extend(arrow_behind(&texts, (tail, head), chip));
                shafts.push((tail, head));
            } else if chip.hue == Hue::Bad {
                elements.push(cross(head, 4.0, Colour::Fault).into());
            } else {
                let dot = paint(Path::circle(head, 4.5), chip);
                elements
                    .push(Path { stroke: dot.stroke.or(Some((Colour::Card, 1.0))), ..dot }.into());
            }
            match chip.text.is_empty() {
                true => dots.push(Rect::around(head, 8.0, 8.0)),
                false => canvas.take(Rect::around(head, 8.0, 8.0)),
            }
            labels.push((chip.clone(), head));
        }
        labels[..bars].reverse();
        labels[bars..].reverse();
        labels.retain(|it| !it.0.text.is_empty());
        by_key(&mut labels, |it| urgency(it.0.hue));
        let mut shown: Vec<(&str, Point)> = Vec::new();
        for (chip, at) in labels.iter().take(40) {
            // Only a violation may hide marks that have no text.
            if chip.hue != Hue::Violation {
                dots.drain(..).for_each(|it| canvas.take(it));
            }
            let repeats = |it: &(&str, Point)| {
                it.0 == chip.text && it.1.y == at.y && (it.1.x - at.x).abs() < 110.0
            };
            let neighbours =
                shown.iter().filter(|it| it.1.y == at.y && (it.1.x - at.x).abs() < 70.0);
            if shown.iter().any(repeats) || urgency(chip.hue) > 1 && neighbours.count() > 1 {
                continue;
            }
            // Only what is wrong is worth a label that lies on an arrow.
            let label = self.label(chip, *at, &shafts, canvas);
            if let Some(label) = label
                .or_else(|| (urgency(chip.hue) < 2).then(|| self.label(chip, *at, &[], canvas))?)
            {
                if label.area().top < at.y && at.y < label.area().bottom {
                    // The line of the lane would strike it through.
                    let line = Rect { top: at.y - 1.0, bottom: at.y + 1.0, ..label.area() };
                    elements.insert(0, Path::rounded(line, 0.0).filled(Colour::Card).into());
                }
                elements.push(label.into());
                shown.push((&chip.text, *at));
            }
        }
        canvas.add("events".into(), None, "", elements);
    }

    /// The text of a chip near a point of a lane, where no other text, no bar and none of these arrows is.
    fn label(
        &self,
        chip: &Chip,
        at: Point,
        shafts: &[(Point, Point)],
        canvas: &mut Canvas,
    ) -> Option<Text> {
        let size = canvas.font().size.min(12.0);
        let centres = |width: f64| {
            let (across, down) = (width / 2.0 + 9.0, self.heights.1 / 2.0 + 7.5);
            let below = [0.0, across - 14.0, 14.0 - across, across - 3.0, 3.0 - across]
                .map(|x| point(x, down));
            let beside = [across, across + 14.0, -across].map(|x| point(x, 0.0));
            let above = [0.0, 3.0 - across, across - 3.0].map(|x| point(x, -down));
            let (least, most) = (self.area.left + width / 2.0, self.area.right - width / 2.0);
            // Where lanes are close, a label below would seem to belong to the next one.
            let first = beside.into_iter().filter(|_| self.heights.0 < 2.0 * down);
            let shifts = first.chain(below).chain(beside).chain(above);
            let centres = shifts.map(|it| point((at.x + it.x).min(most).max(least), at.y + it.y));
            let is_clear = |centre: &Point| {
                let area = Rect::around(*centre, width + 4.0, size);
                !shafts.iter().any(|it| area.meets(it.0, it.1))
            };
            centres.filter(is_clear).collect()
        };
        let font = Font { is_bold: chip.hue == Hue::Violation, ..Font::plain(size) };
        canvas.place((font, colour(chip.hue)), &chip.text, self.area, &centres)
    }
}

/// The areas of the texts that are drawn so far, from the top.
fn texts(canvas: &Canvas) -> Vec<Rect> {
    let texts = canvas.items.iter().flat_map(|it| &it.elements).filter_map(Element::as_text);
    let mut areas: Vec<Rect> = texts.map(|text| text.area().grown(2.0)).collect();
    by_key(&mut areas, |it| rank(it.top));
    areas
}

/// An arrow between two lanes that passes behind these texts.
fn arrow_behind(texts: &[Rect], (tail, head): (Point, Point), chip: &Chip) -> [Element; 2] {
    let base = head - (head - tail).unit() * 6.0;
    let (top, bottom) = if tail.y < base.y { (tail, base) } else { (base, tail) };
    let at =
        |y: f64| top.towards(bottom, clamp((y - top.y) / (bottom.y - top.y).max(1.0), 0.0, 1.0));
    let (mut data, mut start) = (String::new(), top);
    for text in texts.iter().filter(|it| it.meets(top, bottom)) {
        data += &polyline(&[start, at(text.top.max(start.y))]);
        start = at(text.bottom);
    }
    let colour = colour(chip.hue);
    let shaft = Path::new(data + &polyline(&[start, bottom])).stroked(colour, 1.5);
    let dashes = (chip.fill == Fill::Dashed).then_some(DASHES);
    [shaft.dashed(dashes).into(), arrowhead(tail, head, colour).into()]
}

/// The widest part of a bar that nothing covers.
fn widest_part(bar: Rect, covers: impl Iterator<Item = Rect>) -> Rect {
    let (mut widest, mut rest) = (Rect { right: bar.left, ..bar }, bar);
    let mut covers: Vec<Rect> =
        covers.filter(|it| it.left < bar.right && it.right > bar.left).collect();
    by_key(&mut covers, |it| rank(it.left));
    for cover in covers {
        let before = Rect { right: cover.left, ..rest };
        widest = if before.width() > widest.width() { before } else { widest };
        rest.left = rest.left.max(cover.right);
    }
    if rest.width() > widest.width() { rest } else { widest }
}

/// A lane and its latest entries in words.
fn describe(lane: &Lane, entries: &[Entry], remark: Option<&str>, canvas: &Canvas) -> String {
    let words = |it: &Entry| match it.shape {
        _ if it.chip.text.is_empty() => None,
        Shape::Bar(id) if id == lane.id && it.to == canvas.frame.now => {
            Some(format!("{} since {}", first(&it.chip.text), clock(it.from)))
        }
        Shape::Bar(id) if id == lane.id => {
            Some(format!("{} from {} to {}", first(&it.chip.text), clock(it.from), clock(it.to)))
        }
        Shape::Mark(id) | Shape::Arrow(_, id) if id == lane.id => {
            Some(format!("{} at {}", first(&it.chip.text), clock(it.to)))
        }
        _ => None,
    };
    let mut parts: Vec<String> = entries.iter().rev().filter_map(words).take(DESCRIBED).collect();
    parts.reverse();
    parts.extend(remark.map(|it| first(it).into()));
    if parts.is_empty() && lane.chart.is_some() {
        return String::new();
    }
    let parts = if parts.is_empty() { "nothing".into() } else { parts.join("; ") };
    format!("{}: {parts}", first(&lane.label))
}
