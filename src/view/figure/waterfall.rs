//! Draws a waterfall: a tree of names, a bar for each span, and the deadline.

use super::canvas::{Canvas, DASHES, colour, line, more, paint};
use crate::drawing::{Colour, Element, Font, Path};
use crate::geometry::{Rect, clamp, point};
use crate::text;
use crate::timeline::scale::Scale;
use kernel::time::{Duration, Time};
use pattern::figure::waterfall::{Part, Span, Waterfall};
use pattern::figure::{Chip, Hue};

/// The least and the greatest height of a row.
const ROW: (f64, f64) = (14.0, 64.0);
/// The height of the axis, of the legend, and of the deadline's label.
const LINE: f64 = 17.0;

pub(super) fn draw(waterfall: &Waterfall, canvas: &mut Canvas) -> f64 {
    let Waterfall { spans, from, deadline, legend, .. } = waterfall;
    let top = if deadline.is_some() { LINE } else { 0.0 };
    let has_legend = canvas.height - top - 2.0 * LINE >= spans.len() as f64 * 20.0;
    let below = if has_legend { 2.0 * LINE } else { LINE };
    let room = canvas.height - top - below;
    let shown = &spans[..spans.len().min((room / ROW.0) as usize)];
    let height = clamp(room / shown.len().max(1) as f64, ROW.0, ROW.1);
    let indent = if canvas.width >= 420.0 { 11.0 } else { 5.0 };
    let inset = |span: &Span| f64::from(span.depth) * indent;
    let width = |span: &Span| inset(span) + canvas.column(canvas.font(), &[&span.label], 0.3);
    let left = shown.iter().map(width).fold(canvas.width * 0.2, f64::max) + 10.0;
    let area =
        Rect { left, top, right: canvas.width - 2.0, bottom: top + height * shown.len() as f64 };
    let scale = Scale { from: Time::ZERO, to: Time(length(waterfall).0), left, right: area.right };
    let x = |at: Time| scale.x(Time(at.since(*from).0));
    axis(&scale, area, spans.len() - shown.len(), canvas);
    for (index, span) in shown.iter().enumerate() {
        let y = top + (index as f64 + 0.5) * height;
        let row = Rect { top: y - height / 2.0, bottom: y + height / 2.0, ..area };
        let heading = Rect { left: inset(span), right: left - 9.9, ..row };
        let trouble = canvas.trouble(span.node).map(|it| (it, Colour::Fault));
        let mut elements = canvas.row_label(&span.label, trouble, heading);
        if let Some(parent) =
            shown[..index].iter().rposition(|it| it.depth < span.depth).filter(|_| span.depth > 0)
        {
            let (stem, start) = (inset(&shown[parent]) + 2.0, top + (parent as f64 + 0.5) * height);
            let branch = [
                point(stem, start + (height / 2.0).min(15.0)),
                point(stem, y),
                point(inset(span) - 2.0, y),
            ];
            elements.push(line(&branch, Colour::Line, 1.2).into());
        }
        let half = clamp(height * 0.18, 5.5, 11.0);
        let bar = |from, to| Rect {
            left: x(from),
            top: y - half,
            right: x(to).max(x(from) + 2.0),
            bottom: y + half,
        };
        for &Part { from, to, hue, fill } in &span.parts {
            elements
                .push(paint(Path::rounded(bar(from, to), 2.0), &Chip::new("", hue, fill)).into());
        }
        let mut description =
            format!("{}: {}", canvas.words(&span.label), canvas.words(&span.note.text));
        let (start, end) = span
            .parts
            .first()
            .zip(span.parts.last())
            .map_or((*from, *from), |it| (it.0.from, it.1.to));
        if !span.parts.is_empty() {
            let [start, end] = [start, end].map(|it| text::span(it.since(*from)));
            description += &format!(", from {start} to {end}");
        }
        elements.extend(note(&span.note, bar(start, end), row, canvas));
        canvas.add(format!("span {index}"), Some(span.node), &description, elements);
    }
    if let Some((at, label)) = deadline {
        let rule = line(&[point(x(*at), top - 2.0), point(x(*at), area.bottom)], Colour::Ink, 1.4);
        let above = Rect { top: 0.0, bottom: top, ..area };
        let text = canvas
            .place((Font::bold(11.0), Colour::Ink), label, above, &|_| vec![point(x(*at), 7.0)]);
        let elements =
            [rule.dashed(Some(DASHES)).into()].into_iter().chain(text.map(Element::from));
        let description = format!("{} after {}", canvas.words(label), text::span(at.since(*from)));
        canvas.add("deadline".into(), None, &description, elements.collect());
        // Notes cover the line, so it comes before the spans.
        canvas.items.rotate_right(1);
    }
    if has_legend {
        super::legend::draw(legend, 0, area.bottom + below - 3.0, canvas);
    }
    area.bottom + below
}

/// The length of the axis.
fn length(waterfall: &Waterfall) -> Duration {
    let ends = waterfall.spans.iter().flat_map(|it| &it.parts).map(|it| it.to);
    let needed = ends.max().map_or(0, |it| it.since(waterfall.from).0);
    let least = waterfall.length.0.max(1);
    Duration(least.saturating_mul(needed.div_ceil(least).next_power_of_two()))
}

/// The note of a span beside its bar, above it, or else on a plate in it.
fn note(chip: &Chip, bar: Rect, row: Rect, canvas: &mut Canvas) -> Vec<Element> {
    let size = canvas.font().size.min(12.0).min(row.height() - 2.0);
    let font = Font { is_bold: chip.hue == Hue::Violation, ..Font::plain(size) };
    let (style, Rect { left, right, .. }, y) = ((font, colour(chip.hue)), bar, bar.centre().y);
    let centres = |width: f64| {
        let (half, above) = (width / 2.0, bar.top - size / 2.0 - 2.0);
        let places = [
            (right + width + 6.0 <= row.right).then_some(point(right + half + 6.0, y)),
            Some(point(right - half, above)),
            (left - width - 6.0 >= row.left).then_some(point(left - half - 6.0, y)),
        ];
        places.into_iter().flatten().collect()
    };
    let inside = |width: f64| vec![point(right - width / 2.0 - 8.0, y)];
    let beside = canvas.place(style, &chip.text, row, &centres);
    let Some(text) = beside.or_else(|| canvas.place(style, &chip.text, row, &inside)) else {
        return Vec::new();
    };
    let area = Rect::around(text.area().centre(), text.area().width() + 6.0, size + 1.0);
    vec![Path::rounded(area, 3.0).filled(Colour::Card).into(), text.into()]
}

/// The axis with its grid, and how many spans had no room.
fn axis(scale: &Scale, area: Rect, omitted: usize, canvas: &mut Canvas) {
    let mut elements = Vec::new();
    for tick in scale.ticks(60.0) {
        let ends = [point(tick.x, area.top), point(tick.x, area.bottom + 3.0)];
        elements.push(line(&ends, Colour::Track, 1.0).into());
        let label =
            if tick.at == Time::ZERO { "0".into() } else { text::span(Duration(tick.at.0)) };
        let place =
            Rect::around(point(tick.x, area.bottom + 10.0), Font::SMALL.width(&label), 12.0);
        if place.right <= canvas.width && place.width() < 58.0 {
            elements.push(Font::SMALL.centre(&label, place, Colour::Quiet).into());
        }
    }
    let more = more(omitted);
    elements.push(Font::SMALL.write(&more, point(0.0, area.bottom + 14.0), Colour::Quiet).into());
    canvas.add("axis".into(), None, &more, elements);
}
