//! Draws a few boxes in one or two rows, and labelled arrows between them.

use super::canvas::{Canvas, DASHES, arrowhead, colour, each_form, more, paint, shortest};
use crate::drawing::{Colour, Element, Font, Path};
use crate::geometry::{Point, Rect, clamp, point};
use pattern::figure::graph::{Graph, Vertex};
use pattern::figure::{Chip, Fill, Hue};

/// The height of the result.
const RESULT: f64 = 20.0;
/// The height of a line in a box.
const LINE: f64 = 16.0;
/// The most boxes that have room.
const VERTICES_MAX: usize = 6;
/// The most lines of a box, with its title.
const LINES_MAX: f64 = 7.0;
/// The least space between two rows.
const BETWEEN: f64 = 36.0;

pub(super) fn draw(graph: &Graph, canvas: &mut Canvas) -> f64 {
    let shown = &graph.vertices[..graph.vertices.len().min(VERTICES_MAX)];
    let whole = Rect { left: 0.0, top: 0.0, right: canvas.width, bottom: canvas.height - RESULT };
    if shown.is_empty() {
        canvas.none_yet(whole);
    }
    let areas = areas(shown.len(), whole.grown(-1.0));
    shown.iter().zip(&areas).for_each(|(vertex, area)| draw_vertex(vertex, *area, canvas));
    let find = |key| shown.iter().zip(&areas).find(|it| it.0.key == key);
    for arrow in &graph.arrows {
        let Some((from, to)) = find(arrow.from).zip(find(arrow.to)) else { continue };
        let is_paired = graph.arrows.iter().any(|it| (it.to, it.from) == (arrow.from, arrow.to));
        // Among more than two boxes, the longest form of a label would lie over other arrows.
        let shorter = arrow.chip.text.split_once('|').filter(|_| shown.len() > 2);
        let chip = Chip { text: shorter.map_or(&*arrow.chip.text, |it| it.1).into(), ..arrow.chip };
        let elements = draw_arrow(&chip, (*from.1, *to.1), is_paired, whole, canvas);
        let name = format!("{} → {}", shortest(&from.0.chip.text), shortest(&to.0.chip.text));
        let description = canvas.listed(&name, [&*arrow.chip.text]);
        canvas.add(format!("arrow {} {}", arrow.from, arrow.to), None, &description, elements);
    }
    let mut result = graph.result.clone();
    if let Some(chip) = result.as_mut().filter(|_| shown.len() < graph.vertices.len()) {
        let omitted = more(graph.vertices.len() - shown.len());
        chip.text = each_form(&chip.text, |form| format!("{form} ({omitted})"));
    }
    canvas.result(result.as_ref(), whole.bottom + RESULT / 2.0 + 2.0);
    canvas.height
}

/// The areas of so many boxes, clockwise from the top left.
fn areas(count: usize, whole: Rect) -> Vec<Rect> {
    let (columns, rows) = if count <= 2 { (2, 1.0) } else { (count.div_ceil(2), 2.0) };
    let width = (whole.width() * if columns == 2 { 0.34 } else { 0.21 }).min(170.0);
    let room = (whole.height() - (rows - 1.0) * BETWEEN) / rows;
    let height = clamp(((room - 8.0) / LINE).floor(), 1.0, LINES_MAX) * LINE + 8.0;
    let range = point(whole.width() - width, (whole.height() - height).min(height + 90.0));
    let area = |index: usize| {
        let along = |column: usize| column as f64 / (columns - 1) as f64 - 0.5;
        let (x, y) = match index.checked_sub(columns) {
            None => (along(index), (1.0 - rows) / 2.0),
            Some(_) if count == 3 => (0.0, 0.5),
            Some(back) => (-along(back), 0.5),
        };
        Rect::around(whole.centre() + point(x * range.x, y * range.y), width, height)
    };
    (0..count).map(area).collect()
}

fn draw_vertex(vertex: &Vertex, area: Rect, canvas: &mut Canvas) {
    let Vertex { key, node, chip, lines } = vertex;
    let corner = point(area.left, area.top);
    let row = |index: usize| {
        let top = 4.0 + index as f64 * LINE;
        Rect { left: 0.0, top, right: area.width(), bottom: top + LINE }
    };
    let (room, bold) = (area.width() - 6.0, Font::bold(canvas.font().size));
    let title = canvas.fit_or_cut(bold, &chip.text, room);
    let outline = Rect { left: 0.0, top: 0.0, right: area.width(), bottom: area.height() };
    let mut elements: Vec<Element> = vec![
        paint(Path::rounded(outline, 6.0), chip).into(),
        bold.centre(&title, row(0), colour(chip.hue)).into(),
    ];
    let most = ((area.height() - 7.0) / LINE) as usize - 1;
    let font = Font::plain(canvas.font().size.min(12.0));
    let omitted = lines.len().saturating_sub(most);
    for (index, line) in lines[omitted..].iter().enumerate() {
        let text = match index {
            0 if omitted > 0 && most > 2 => Some(more(omitted + 1)),
            _ => canvas.fit(font, line, room),
        };
        let text = text.unwrap_or_else(|| "…".into());
        elements.push(font.centre(&text, row(index + 1), Colour::Ink).into());
    }
    canvas.take(area);
    let facts = canvas.trouble(*node).into_iter().chain(lines.iter().map(String::as_str));
    let description = canvas.listed(&chip.text, facts);
    canvas.add(format!("vertex {key}"), Some(*node), &description, elements).at = corner;
}

/// An arrow with its label. One of a pair bends to its left.
fn draw_arrow(
    chip: &Chip,
    (from, to): (Rect, Rect),
    is_paired: bool,
    whole: Rect,
    canvas: &mut Canvas,
) -> Vec<Element> {
    let (a, b) = (from.centre(), to.centre());
    let along = (b - a).unit();
    let left = point(along.y, -along.x);
    let apart = left * if is_paired { (from.height() * 0.2).min(14.0) } else { 0.0 };
    let tail = from.grown(2.0).exit(a + apart, b + apart);
    let head = to.grown(2.0).exit(b + apart, a + apart);
    let via = tail.towards(head, 0.5) + apart * 1.4;
    let (colour, is_evidence) = (colour(chip.hue), chip.hue == Hue::Violation);
    let shaft = Path::new(format!("M{tail}Q{via} {}", head - (head - via).unit() * 6.0));
    let shaft = shaft.stroked(colour, if is_evidence { 2.4 } else { 1.5 });
    let shaft = shaft.dashed((chip.fill == Fill::Dashed).then_some(DASHES));
    let centres = |width: f64| -> Vec<Point> {
        let on = |share| tail.towards(via, share).towards(via.towards(head, share), share);
        // A label is above or below a level arrow, and beside any other.
        let clear = match along.y.abs() {
            ..0.2 => left * 10.0,
            steep => point(left.x.signum() * (width / 2.0 + 2.0 + 7.0 / steep), 0.0),
        };
        let beside = |share| [on(share) + clear, on(share) - clear];
        [0.5, 0.3, 0.7].into_iter().flat_map(beside).collect()
    };
    let font = Font { is_bold: is_evidence, ..Font::plain(canvas.font().size.min(12.0)) };
    let label = canvas.place((font, colour), &chip.text, whole, &centres);
    let shapes = [shaft.into(), arrowhead(via, head, colour).into()];
    shapes.into_iter().chain(label.map(Element::from)).collect()
}
