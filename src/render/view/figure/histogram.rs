//! Draws a histogram: stacked bars with their counts, and a line for each percentile.

use super::canvas::{Canvas, DASHES, line, paint};
use crate::charts::axis;
use crate::charts::plane::Plane;
use crate::drawing::{Colour, Element, Font, Path};
use crate::geometry::{Rect, point};
use crate::text;
use kernel::time::Duration;
use pattern::figure::histogram::{BINS, Histogram};

/// The height of the percentiles' labels, of the counts, of the axis and of the legend.
const LINE: f64 = 16.0;

pub(super) fn draw(histogram: &Histogram, canvas: &mut Canvas) -> f64 {
    let Histogram { width, classes, percentiles } = histogram;
    let (right, bottom) = (canvas.width - 2.0, canvas.height - 2.0 * LINE - 2.0);
    let area = Rect { left: 4.0, top: 2.0 * LINE, right, bottom };
    let x = |at: Duration| area.left + area.width() * at.0 as f64 / (width.0 * BINS as u64) as f64;
    let ticks =
        (0..BINS as u64).step_by(5).map(|bin| axis::duration(x(*width * bin), *width * bin));
    let elements = axis::below(&ticks.collect::<Vec<_>>(), area, (0.0, canvas.width));
    canvas.add("axis".into(), None, "", elements);

    let total = |bin: usize| classes.iter().map(|it| it.1[bin]).sum::<u32>();
    let plane = Plane { area, top: (0..BINS).map(total).fold(1, u32::max).into() };
    let above = Rect { top: 0.0, bottom: LINE, ..area };
    for (name, value) in percentiles.iter().rev() {
        let (x, label) = (x(*value), format!("{name} {}", text::span(rounded(*value))));
        let above_count = plane.y(total((value.0 / width.0) as usize).into()) - LINE;
        let rule = line(&[point(x, LINE - 1.0), point(x, above_count)], Colour::Ink, 1.2);
        let places = |width: f64| [0.0, -0.6, -1.2].map(|it| point(x + it * width, 7.0)).to_vec();
        let text = canvas.place((Font::bold(12.0), Colour::Ink), &label, above, &places);
        let elements =
            [rule.dashed(Some(DASHES)).into()].into_iter().chain(text.map(Element::from));
        canvas.add((*name).into(), None, &label, elements.collect());
    }
    for bin in (0..BINS).filter(|it| total(*it) > 0) {
        let [from, to] = [bin, bin + 1].map(|it| *width * it as u64);
        let mut bar = Rect { left: x(from) + 1.0, top: area.bottom, right: x(to) - 1.0, ..area };
        let (mut elements, mut counts) = (Vec::<Element>::new(), Vec::new());
        for (chip, bins) in classes.iter().filter(|it| it.1[bin] > 0) {
            // A single request in the tail must be visible.
            let height = (area.bottom - plane.y(bins[bin].into())).max(2.0);
            bar = Rect { top: bar.top - height, bottom: bar.top, ..bar };
            elements.push(paint(Path::rounded(bar, 1.0), chip).into());
            counts.push(format!("{} {}", bins[bin], canvas.words(&chip.text)));
        }
        let (bounds, place) = (Rect { top: LINE, ..area }, point(bar.centre().x, bar.top - 8.0));
        let count = total(bin).to_string();
        if Font::LABEL.width(&count) <= bar.width() + 8.0 {
            let text = canvas.place((Font::LABEL, Colour::Quiet), &count, bounds, &|_| vec![place]);
            elements.extend(text.map(Element::from));
        }
        let range = format!("{} to {}", text::span(from), text::span(to));
        let description = canvas.listed(&range, counts.iter().map(String::as_str));
        canvas.add(format!("bin {bin}"), None, &description, elements);
    }
    if percentiles.is_empty() {
        canvas.none_yet(area);
    }
    let legend: Vec<_> = classes.iter().map(|it| it.0.clone()).collect();
    super::legend::draw(&legend, 0, canvas.height - 3.0, canvas);
    canvas.height
}

/// To the nearest millisecond.
fn rounded(duration: Duration) -> Duration {
    Duration::millis((duration.0 + 500) / 1_000)
}
