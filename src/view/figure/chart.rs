//! Draws the taller lanes of a timeline: curves, and arrivals as stacks of bodies or as columns.

use super::canvas::{Canvas, DASHES, colour, cross, line, paint};
use crate::drawing::{Colour, Element, Font, Path};
use crate::geometry::{Point, Rect, clamp, point, polyline};
use crate::timeline::scale::Scale;
use kernel::order::by_key;
use kernel::time::Time;
use pattern::figure::chart::{Arrivals, Chart, Curve, Series};
use pattern::figure::{Chip, Fill, Hue};

/// The height of a legend.
const LEGEND: f64 = 15.0;
/// The least and the greatest size of a body.
const BODY: (f64, f64) = (5.0, 11.0);

/// Where times and values are.
struct Plane<'a> {
    scale: &'a Scale,
    area: Rect,
    top: u32,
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
            names.extend(counted.map(|(chip, count)| {
                let forms: Vec<_> =
                    chip.text.split('|').map(|it| format!("{count} {it}")).collect();
                Chip { text: forms.join("|"), ..chip.clone() }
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
    let top = lane.top + margin + if has_legend { LEGEND } else { 0.0 };
    let area = Rect { top, bottom: lane.bottom - margin, ..lane };
    let highest = highest(chart, peak);
    let mut plane = Plane { scale, area, top: chart.top.unwrap_or(round_up(highest)).max(1) };
    let base = [point(area.left, area.bottom), point(area.right, area.bottom)];
    let mut elements = vec![line(&base, Colour::Line, 1.5).into()];
    // A threshold gives the scale already.
    let number = chart.threshold.is_none().then(|| plane.top.to_string());
    let mut top_label = chart.top_label.clone().or(number).unwrap_or_default();
    let mut symbol: fn(&Chip, Point) -> Path = |chip, at| body(chip, at, 9.0);
    match &chart.series {
        Series::Curves(curves) => {
            symbol = |chip, at| {
                let ends = [at - point(4.0, 0.0), at + point(5.0, 0.0)];
                line(&ends, colour(chip.hue), 2.5)
                    .dashed((chip.fill == Fill::Dashed).then_some("3 2"))
            };
            curves.iter().for_each(|it| plane.curve(it, canvas.frame.now, &mut elements));
        }
        Series::Arrivals(classes, arrivals) => {
            let pitch = scale.x(scale.from + arrivals.width) - scale.x(scale.from);
            let body = pitch.min(area.height() / f64::from(highest.max(1))).min(BODY.1);
            let body = (body >= BODY.0 && chart.top.or(spike).is_none()).then_some(body);
            if let Some(body) = body {
                plane.area.top = area.bottom - body * f64::from(plane.top);
            }
            if body.is_some() || peak == 0 {
                top_label.clear();
            } else if chart.top_label.is_none() {
                top_label =
                    format!("peak {0} per {1}|peak {0}", spike.unwrap_or(peak), arrivals.width);
            }
            let mut classes = classes.clone();
            if body.is_none() {
                symbol = |chip, at| paint(Path::rounded(Rect::around(at, 8.0, 8.0), 1.0), chip);
                // Columns have no shapes to tell them apart, so the usual class is paler than the others.
                if let Some(usual) = classes.first().map(|it| it.hue) {
                    let all = classes.iter_mut().chain(&mut names);
                    all.filter(|it| it.hue == usual).for_each(|it| it.fill = Fill::Light);
                }
            }
            plane.arrivals(&classes, arrivals, body, &mut elements);
        }
    }
    if has_legend {
        legend(
            &names,
            symbol,
            Rect { top: top - LEGEND, bottom: top, ..lane },
            &mut elements,
            canvas,
        );
    }
    if let Some((value, label)) = &chart.threshold {
        let y = plane.y(*value);
        let rule = line(&[point(area.left, y), point(area.right, y)], Colour::Ink, 1.0);
        elements.push(rule.dashed(Some(DASHES)).into());
        let centres =
            |_| vec![point(lane.right, y - 7.5), point(lane.right, y + 7.5), point(0.0, y - 7.5)];
        elements.extend(
            canvas.place((Font::SMALL, Colour::Ink), label, lane, &centres).map(Element::from),
        );
    }
    if has_legend || area.height() >= 40.0 {
        let at = if is_arrivals { point(lane.right, top - 8.5) } else { point(0.0, top + 6.5) };
        let label = canvas.place((Font::SMALL, Colour::Quiet), &top_label, lane, &|_| vec![at]);
        elements.extend(label.map(Element::from));
    }
    let threshold = chart.threshold.iter().map(|it| canvas.words(&it.1));
    (elements, words.into_iter().chain(threshold).collect::<Vec<_>>().join(", "))
}

/// The next round number, so that a scale seldom changes.
pub(super) fn round_up(value: u32) -> u32 {
    let power = 10_u32.pow(value.max(1).ilog10());
    let steps = [10, 15, 20, 30, 40, 50, 60, 80, 100].map(|it| u64::from(power) * it / 10);
    steps
        .into_iter()
        .find(|it| *it >= value.into())
        .map_or(value, |it| it.min(u32::MAX.into()) as u32)
}

/// The names of the series in a row, each after its symbol. The last are kept if there is no room for all.
fn legend(
    names: &[Chip],
    symbol: fn(&Chip, Point) -> Path,
    row: Rect,
    elements: &mut Vec<Element>,
    canvas: &mut Canvas,
) {
    let font = |chip: &Chip| Font { is_bold: chip.hue == Hue::Violation, ..Font::SMALL };
    let width = |chip: &Chip, text: &str| font(chip).width(text) + 22.0;
    let needed = |names: &[Chip], form: &dyn Fn(&Chip) -> String| -> f64 {
        names.iter().map(|it| width(it, &form(it))).sum::<f64>() - 10.0
    };
    let long = |chip: &Chip| canvas.words(&chip.text);
    let short = |chip: &Chip| chip.text.rsplit('|').next().unwrap_or_default().to_string();
    let form: &dyn Fn(&Chip) -> String =
        if needed(names, &long) <= row.width() { &long } else { &short };
    let first = (0..names.len()).find(|it| needed(&names[*it..], form) <= row.width());
    let mut at = point(row.left, row.centre().y - 1.0);
    for chip in &names[first.unwrap_or(names.len())..] {
        let text = form(chip);
        elements.push(symbol(chip, at + point(4.0, 0.0)).into());
        elements.push(font(chip).write(&text, at + point(12.0, 4.0), colour(chip.hue)).into());
        at.x += width(chip, &text);
    }
    canvas.take(Rect { right: at.x - 10.0, bottom: row.bottom - 1.0, ..row });
}

/// The symbol of one request.
fn body(chip: &Chip, at: Point, size: f64) -> Path {
    match chip.hue {
        Hue::Bad => cross(at, size * 0.3, Colour::Fault).stroked(Colour::Fault, 1.5),
        _ => paint(Path::circle(at, size * 0.42), chip),
    }
}

impl Plane<'_> {
    fn x(&self, at: Time) -> f64 {
        clamp(self.scale.x(at), self.area.left, self.area.right)
    }

    fn y(&self, value: u32) -> f64 {
        self.area.bottom - self.area.height() * f64::from(value.min(self.top)) / f64::from(self.top)
    }

    fn curve(&self, (chip, curve): &(Chip, Curve), now: Time, elements: &mut Vec<Element>) {
        let end = curve.points.back().map(|it| (it.0.max(now), it.1));
        let mut points: Vec<Point> = Vec::new();
        for (at, value) in curve.points.iter().copied().chain(end) {
            if at <= self.scale.from {
                points.clear();
            }
            points.push(point(self.x(at), self.y(value)));
        }
        let [first, .., last] = points[..] else { return };
        let colour = colour(chip.hue);
        if chip.fill == Fill::Light {
            let corners = [last.x, first.x].map(|x| point(x, self.area.bottom));
            let outline = polyline(&[&points[..], &corners].concat()) + "Z";
            elements.push(Path::new(outline).tinted(colour).into());
        }
        let dashes = (chip.fill == Fill::Dashed).then_some(DASHES);
        elements.push(line(&points, colour, 1.8).dashed(dashes).into());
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
                    let bottom = self.y(below);
                    let top = self.y(below + count).min(bottom - 1.0);
                    let right = right - ((right - left) / 5.0).min(1.0);
                    data += &(polyline(&Rect { left, top, right, bottom }.corners()) + "Z");
                    continue;
                };
                for level in below..below + count {
                    let y = self.area.bottom - (f64::from(level) + 0.5) * size - 1.0;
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

#[cfg(test)]
mod tests {
    use super::round_up;

    #[test]
    fn scales_end_at_round_numbers() {
        assert_eq!([0, 1, 7, 11, 100, 101, 850].map(round_up), [1, 1, 8, 15, 100, 150, 1_000]);
        assert_eq!(round_up(u32::MAX), u32::MAX);
    }
}
