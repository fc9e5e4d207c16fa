//! Draws the taller lanes of a timeline: curves, and arrivals as stacks of bodies or as columns.

use super::canvas::{Canvas, DASHES, colour, each_form, paint, shortest};
use crate::charts::legend::{self, Key, Sample};
use crate::charts::plane::{self, Pen, Plane, add_box, cross};
use crate::drawing::{Colour, Element, Font, Path};
use crate::geometry::{Point, Rect, clamp, point};
use crate::timeline::scale::Scale;
use kernel::order::by_key;
use kernel::time::Time;
use pattern::figure::chart::{Arrivals, Chart, Curve, Series};
use pattern::figure::{Chip, Fill, Hue};

/// The least and the greatest size of a body.
const BODY: (f64, f64) = (5.0, 11.0);

/// Where times and values are.
struct Plotter<'a> {
    scale: &'a Scale,
    plane: Plane,
}

/// The highest value that needs room: the peak, or a little more than the threshold.
pub(super) fn highest(chart: &Chart, peak: u32) -> u32 {
    peak.max(chart.threshold.as_ref().map_or(0, |(value, _)| value + value / 5))
}

/// The elements of a chart in its lane, and what it shows in words.
pub(super) fn draw(
    chart: &Chart,
    scale: &Scale,
    lane: Rect,
    canvas: &mut Canvas,
) -> (Vec<Element>, String) {
    let (mut names, mut spike): (Vec<Chip>, _) = (Vec::new(), None);
    let (peak, words): (u32, Vec<String>) = match &chart.series {
        Series::Curves(curves) => {
            names.extend(curves.iter().map(|it| it.0.clone()));
            let shown = curves.iter().flat_map(|it| &it.1.points).filter(|it| it.0 >= scale.from);
            let values = shown.map(|it| it.1).chain(curves.iter().filter_map(|it| it.1.last()));
            let words = |(chip, curve): &(Chip, Curve)| {
                let name = canvas.words(&chip.text);
                Some(format!(
                    "{name}{}now {}",
                    if name.is_empty() { "" } else { " " },
                    curve.last()?
                ))
            };
            (values.max().unwrap_or(0), curves.iter().filter_map(words).collect())
        }
        Series::Arrivals(classes, arrivals) => {
            let counted = classes.iter().zip(arrivals.since(scale.from)).filter(|it| it.1 > 0);
            names.extend(counted.map(|(chip, count)| Chip {
                text: each_form(&chip.text, |form| format!("{count} {form}")),
                ..chip.clone()
            }));
            let shown = arrivals.bins.iter().filter(|it| it.0 + arrivals.width > scale.from);
            let mut counts: Vec<u32> = shown.map(|it| it.1.iter().sum()).collect();
            by_key(&mut counts, |it| (*it).into());
            let peak = match counts[..] {
                // One spike is cut off, because it would flatten a long series.
                [.., second, first] if counts.len() > 20 && first > 3 * second.max(5) => {
                    spike = Some(first);
                    2 * second
                }
                _ => counts.last().copied().unwrap_or(0),
            };
            (peak, names.iter().map(|it| canvas.words(&it.text)).collect())
        }
    };
    names.retain(|it| !it.text.is_empty());
    let is_arrivals = matches!(chart.series, Series::Arrivals(..));
    let has_legend = lane.height() >= 46.0 && (is_arrivals || !names.is_empty());
    let margin = clamp(lane.height() / 14.0, 2.0, 8.0);
    let top = lane.top + margin + if has_legend { legend::LINE } else { 0.0 };
    let area = Rect { top, bottom: lane.bottom - margin, ..lane };
    let highest = highest(chart, peak);
    let end = chart.top.unwrap_or(round_up(highest)).max(1);
    let mut plane = Plane { area, top: end.into() };
    let mut elements = vec![plane.level(0.0, Colour::Line).into()];
    // A threshold gives the scale already.
    let number = chart.threshold.is_none().then(|| end.to_string());
    let mut top_label = chart.top_label.clone().or(number).unwrap_or_default();
    let mut sample: fn(&Chip) -> Sample = |chip| match chip.hue {
        Hue::Bad => Sample::Cross(Colour::Fault),
        _ => Sample::Disc(paint(Path::new(String::new()), chip)),
    };
    match &chart.series {
        Series::Curves(curves) => {
            sample = |chip| Sample::Line(pen(chip));
            for (chip, curve) in curves {
                let points = Plotter { scale, plane }.points(curve, canvas.frame.now);
                elements.extend(plane.curve(&points, pen(chip)));
            }
        }
        Series::Arrivals(classes, arrivals) => {
            let pitch = scale.x(scale.from + arrivals.width) - scale.x(scale.from);
            let body = pitch.min(area.height() / f64::from(highest.max(1))).min(BODY.1);
            let body = (body >= BODY.0 && chart.top.or(spike).is_none()).then_some(body);
            if let Some(body) = body {
                plane.area.top = area.bottom - body * plane.top;
            }
            if body.is_some() || peak == 0 {
                top_label.clear();
            } else if chart.top_label.is_none() {
                top_label =
                    format!("peak {0} per {1}|peak {0}", spike.unwrap_or(peak), arrivals.width);
            }
            let mut classes = classes.clone();
            if body.is_none() {
                sample = |chip| Sample::Square(paint(Path::new(String::new()), chip));
                // Columns have no shapes to tell them apart, so the usual class is paler than the others.
                if let Some(usual) = classes.first().map(|it| it.hue) {
                    let all = classes.iter_mut().chain(&mut names);
                    all.filter(|it| it.hue == usual).for_each(|it| it.fill = Fill::Light);
                }
            }
            Plotter { scale, plane }.arrivals(&classes, arrivals, body, &mut elements);
        }
    }
    if has_legend {
        legend(
            &names,
            sample,
            Rect { top: top - legend::LINE, bottom: top, ..lane },
            &mut elements,
            canvas,
        );
    }
    if let Some((value, label)) = &chart.threshold {
        let y = plane.y((*value).into());
        elements.push(plane.level((*value).into(), Colour::Ink).dashed(Some(DASHES)).into());
        let centres =
            |_| vec![point(lane.right, y - 7.5), point(lane.right, y + 7.5), point(0.0, y - 7.5)];
        elements.extend(
            canvas.place((Font::LABEL, Colour::Ink), label, lane, &centres).map(Element::from),
        );
    }
    if has_legend || area.height() >= 40.0 {
        let at = if is_arrivals { point(lane.right, top - 8.5) } else { point(0.0, top + 6.5) };
        let label = canvas.place((Font::LABEL, Colour::Quiet), &top_label, lane, &|_| vec![at]);
        elements.extend(label.map(Element::from));
    }
    let threshold = chart.threshold.iter().map(|it| canvas.words(&it.1));
    (elements, words.into_iter().chain(threshold).collect::<Vec<_>>().join(", "))
}

/// The end of a scale that has room for a value.
pub(super) fn round_up(value: u32) -> u32 {
    u32::try_from(plane::round_up(value.into())).unwrap_or(u32::MAX)
}

fn pen(chip: &Chip) -> Pen {
    let dashes = (chip.fill == Fill::Dashed).then_some(DASHES);
    Pen { colour: colour(chip.hue), dashes, is_filled: chip.fill == Fill::Light }
}

/// The names of the series in a row. The last are kept if there is no room for all.
fn legend(
    names: &[Chip],
    sample: fn(&Chip) -> Sample,
    row: Rect,
    elements: &mut Vec<Element>,
    canvas: &mut Canvas,
) {
    let key = |chip: &Chip, name| {
        let font = Font { is_bold: chip.hue == Hue::Violation, ..Font::LABEL };
        Key { sample: sample(chip), name, font, colour: colour(chip.hue) }
    };
    let mut keys: Vec<Key> = names.iter().map(|chip| key(chip, canvas.words(&chip.text))).collect();
    if legend::width(&keys) > row.width() {
        keys = names.iter().map(|chip| key(chip, shortest(&chip.text).into())).collect();
    }
    while legend::width(&keys) > row.width() && !keys.is_empty() {
        keys.remove(0);
    }

    legend::draw(&keys, point(row.left, row.top), row.width(), elements);
    canvas.take(Rect { right: row.left + legend::width(&keys), bottom: row.bottom - 1.0, ..row });
}

/// The symbol of one request.
fn body(chip: &Chip, at: Point, size: f64) -> Path {
    match chip.hue {
        Hue::Bad => cross(at, size * 0.3, Colour::Fault),
        _ => paint(Path::circle(at, size * 0.42), chip),
    }
}

impl Plotter<'_> {
    fn x(&self, at: Time) -> f64 {
        clamp(self.scale.x(at), self.plane.area.left, self.plane.area.right)
    }

    /// The visible points of a curve, which is level from its last one to the present.
    fn points(&self, curve: &Curve, now: Time) -> Vec<Point> {
        let end = curve.points.back().map(|it| (it.0.max(now), it.1));
        let mut points: Vec<Point> = Vec::new();
        for (at, value) in curve.points.iter().copied().chain(end) {
            if at <= self.scale.from {
                points.clear();
            }
            points.push(point(self.x(at), self.plane.y(value.into())));
        }
        points
    }

    /// Stacks of bodies of a size, or else columns. Each class is one path.
    fn arrivals(
        &self,
        classes: &[Chip],
        arrivals: &Arrivals,
        size: Option<f64>,
        elements: &mut Vec<Element>,
    ) {
        for (class, chip) in classes.iter().enumerate().take(4) {
            let mut data = String::new();
            for (start, counts) in &arrivals.bins {
                let (left, right) = (self.x(*start), self.x(*start + arrivals.width));
                let (below, count) = (counts[..class].iter().sum::<u32>(), counts[class]);
                if count == 0 || right <= left {
                    continue;
                }
                let Some(size) = size else {
                    add_box(
                        &mut data,
                        self.plane.column((left, right), (below.into(), (below + count).into())),
                    );
                    continue;
                };
                for level in below..below + count {
                    let y = self.plane.area.bottom - (f64::from(level) + 0.5) * size - 1.0;
                    data += &body(chip, point((left + right) / 2.0, y), size).data;
                }
            }
            let style = match size {
                Some(size) => body(chip, Point::default(), size),
                None => paint(Path::new(String::new()), chip),
            };
            let style = Path {
                stroke: style.stroke.map(|it| (it.0, it.1.min(size.map_or(0.6, |_| 1.5)))),
                ..style
            };
            if style.is_tinted && !data.is_empty() {
                elements.push(Path::new(data.clone()).filled(Colour::Card).into());
            }
            elements.extend((!data.is_empty()).then(|| Path { data, ..style }.into()));
        }
    }
}
