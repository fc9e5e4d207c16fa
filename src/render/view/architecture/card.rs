//! Draws a card, which holds what [`Facts`] say:
//!
//! ```text
//! ╭────────────────────╮
//! │ links   PostgreSQL │  its name, and its product or kind
//! │ 12 writes lost     │  its most telling metrics
//! │ [a: primary] [b]   │  its replicas
//! │ ━━━━━━━───     71% │  its utilisation, unless a mechanism acts and needs the row
//! ╰────────────────────╯
//! ```

use kernel::ids::NodeId;
use pattern::architecture::Kind;

use super::facts::{Bar, Facts};
use super::line::{Line, Metric};
use super::plan::{Card, Density};
use super::signs::Sign;
use super::{chips, name};
use crate::drawing::{Colour, Element, Font, Path};
use crate::geometry::{Point, Rect, point};
use crate::shape::Anchor;
use crate::timeline::metrics::Quantity;

const METRIC: Font = Font::plain(12.0);
const SIGN: Font = Font::bold(12.0);
/// Narrower cells could not be told apart.
const CELLS_MIN: f64 = 28.0;
/// The least distance between a name and its tag.
pub(super) const TAG_GAP: f64 = 6.0;
/// How much further the text of a load is from its round sides.
pub(super) const ROUND_INSET: f64 = 3.0;
/// The baselines of the rows below the name of a full card.
const ROWS: [f64; 3] = [41.0, 62.0, 84.0];
/// The same if the tag has a row of its own, and the baseline of that.
const ROWS_BELOW_TAG: [f64; 3] = [51.0, 68.5, 87.0];
const TAG_ROW: f64 = 36.0;
/// The same if all are text.
const TEXT_ROWS: [f64; 3] = [43.0, 61.0, 79.0];
/// The baseline of a compact card's metrics.
const COMPACT_ROW: f64 = 32.0;

/// The depth of the cap of a cylinder, as a share of the radius of a corner. It keeps the cap off the text.
const CAP_DEPTH: f64 = 0.45;

/// By how much the width of a placed card can differ from the one that it asked for.
const ROUNDING: f64 = 0.01;

/// The measures of a card.
pub(super) struct Dimensions {
    pub(super) least_width: f64,
    pub(super) usual_width: f64,
    /// The width from which a name wraps, if room is short.
    pub(super) wrap_width: f64,
    height: f64,
    pub(super) padding: f64,
    pub(super) title: Font,
    /// The font of a name that is too wide in the usual one.
    pub(super) small_title: Font,
    title_baseline: f64,
}

impl Dimensions {
    pub(super) const fn of(density: Density) -> Dimensions {
        match density {
            Density::Full => Dimensions {
                least_width: 112.0,
                usual_width: 132.0,
                wrap_width: 136.0,
                height: 96.0,
                padding: 11.0,
                title: Font::bold(14.0),
                small_title: Font::bold(12.0),
                title_baseline: 23.0,
            },
            Density::Compact => Dimensions {
                least_width: 80.0,
                usual_width: 96.0,
                wrap_width: 108.0,
                height: 46.0,
                padding: 7.0,
                title: Font::bold(12.0),
                small_title: Font::bold(12.0),
                title_baseline: 18.0,
            },
        }
    }

    /// The height of a card whose name has these lines.
    pub(super) fn height_for(&self, name: &[String]) -> f64 {
        self.height + name::LEADING * (name.len() - 1) as f64
    }
}

/// Draws a card with an outline in this colour.
pub(super) fn draw(card: &Card, facts: &Facts, colour: Colour, density: Density) -> Face {
    let dimensions = Dimensions::of(density);
    let is_load = facts.kind == Some(Kind::Load);
    let padding = dimensions.padding + if is_load { ROUND_INSET } else { 0.0 };
    let inner =
        Rect { left: card.area.left + padding, right: card.area.right - padding, ..card.area };
    let radius = if is_load { 0.3 * dimensions.height } else { dimensions.padding - 1.0 };

    let mut face =
        Face { inner, elements: outline(card.area, radius, facts, colour), chips: Vec::new() };
    let beside_name = face.name(&card.title, &dimensions) - TAG_GAP;
    if density == Density::Compact && face.small_chips(facts, card.area, beside_name) {
        face.compact(facts, false);
        return face;
    }

    let tag = match (density, facts.chips.len()) {
        (Density::Compact, replicas @ 2..) => &format!("×{replicas}"),
        _ => facts.tag,
    };
    let has_room = Font::LABEL.width(tag) <= beside_name;
    if has_room {
        face.right(tag, dimensions.title_baseline, Colour::Quiet);
    }

    match density {
        Density::Compact => face.compact(facts, has_room && tag == facts.tag),
        Density::Full if is_load => face.load(facts),
        Density::Full => face.full(facts, if has_room { "" } else { tag }),
    }
    face
}

/// A database is an upright cylinder, and a broker a pipe. Both stay within the area, so routes end at them as at any card.
fn outline(area: Rect, radius: f64, facts: &Facts, colour: Colour) -> Vec<Element> {
    let (background, dashes) = match facts.kind {
        _ if facts.is_down => (Colour::Track, Some("2 4")),
        Some(Kind::External) => (Colour::Card, Some("6 3")),
        Some(_) => (Colour::Card, None),
        None => (Colour::Region, None),
    };
    let width = if colour == Colour::Quiet { 1.3 } else { 2.2 };

    let Rect { left, top, right, bottom } = area;
    let depth = radius * CAP_DEPTH;
    let arc = |radii: Point, to: Point| format!("A{radii} 0 0 1 {to}");
    let (body, rim) = match facts.kind {
        Some(Kind::Store) => {
            let radii = point(area.width() / 2.0, depth);
            let [a, b, c, d] = Rect { top: top + depth, bottom: bottom - depth, ..area }.corners();
            (
                format!("M{a}{}L{c}{}Z", arc(radii, b), arc(radii, d)),
                format!("M{b}{}", arc(radii, a)),
            )
        }
        Some(Kind::Broker) => {
            let radii = point(depth, area.height() / 2.0);
            let [a, b, c, d] = Rect { left: left + depth, right: right - depth, ..area }.corners();
            (
                format!("M{a}L{b}{}L{d}{}Z", arc(radii, c), arc(radii, a)),
                format!("M{c}{}", arc(radii, b)),
            )
        }
        _ => (Path::rounded(area, radius).data, String::new()),
    };
    let mut elements =
        vec![Path::new(body).filled(background).stroked(colour, width).dashed(dashes).into()];
    if !rim.is_empty() {
        elements.push(Path::new(rim).stroked(colour, 1.0).dashed(dashes).into());
    }
    elements
}

/// A card that is being drawn. Baselines count from its top.
pub(super) struct Face {
    inner: Rect,
    pub(super) elements: Vec<Element>,
    /// Where its replicas are.
    pub(super) chips: Vec<(NodeId, Rect)>,
}

impl Face {
    fn add_chips(&mut self, row: chips::Row) {
        self.elements.extend(row.elements);
        self.chips = row.areas;
    }

    /// Draws the replicas of a compact card beside its name, or else astride its outline. False if there are too many, or one.
    fn small_chips(&mut self, facts: &Facts, area: Rect, beside_name: f64) -> bool {
        let baseline = self.inner.top + Dimensions::of(Density::Compact).title_baseline;
        let beside =
            chips::draw_small(&facts.chips, point(self.inner.right, baseline), beside_name);
        // The left half of the outline has the numbers, and its right corner the sign of a violation.
        let end = point(area.right - 12.0, area.top + 4.0);
        let row = beside.or_else(|| chips::draw_small(&facts.chips, end, area.width() / 2.0));
        row.map(|row| self.add_chips(row)).is_some()
    }

    /// Writes the name, and returns the room beside its last line. Further lines move all baselines down.
    fn name(&mut self, name: &str, dimensions: &Dimensions) -> f64 {
        let room = self.inner.width() + ROUNDING;
        let fits = dimensions.title.width(name) <= room;
        let font = if fits { dimensions.title } else { dimensions.small_title };

        let lines = name::lines(name, font, room);
        for (index, line) in lines.iter().enumerate() {
            self.inner.top += if index > 0 { name::LEADING } else { 0.0 };
            self.left(line, font, dimensions.title_baseline, Colour::Ink);
        }
        room - lines.last().map_or(0.0, |line| font.width(line))
    }

    /// `tag` is what had no room beside the name.
    fn full(&mut self, facts: &Facts, tag: &str) {
        let [first, second, third] = if tag.is_empty() { ROWS } else { ROWS_BELOW_TAG };
        if !tag.is_empty() {
            self.left(tag, Font::LABEL, TAG_ROW, Colour::Quiet);
        }

        let drawn = facts.drawn_metrics();
        let mut metrics = &drawn[..];
        let mut signs = facts.signs.iter();
        if facts.kind.is_none() {
            let trouble = facts.metrics.iter().filter(|metric| metric.is_trouble()).take(1);
            let all: Vec<Metric> =
                trouble.chain(&facts.contents).chain(metrics.last()).cloned().collect();
            let mut rest = &all[..];
            self.line(&mut rest, METRIC, first);
            self.line(&mut rest, METRIC, second - 3.0);
        } else if facts.signs.len() > 1 && !metrics.iter().any(Metric::is_trouble) {
            signs.next().into_iter().for_each(|sign| self.sign(sign, first));
        } else if facts.bar.is_none() {
            self.single(&mut metrics, first);
        } else {
            self.line(&mut metrics, METRIC, first);
        }

        let corner = point(self.inner.left, self.inner.top + second - 4.0 - chips::SIZE / 2.0);
        self.add_chips(chips::draw(facts, corner, self.inner.width()));
        if self.chips.is_empty() && facts.kind.is_some() {
            match signs.next() {
                // A backlog says more than the utilisation, and gets its row.
                Some(Sign { metric, cells: Some(cells) }) if signs.len() == 0 => {
                    self.sign(&Sign { metric: metric.clone(), cells: None }, second);
                    let corner = point(self.inner.left, self.inner.top + third - 10.0);
                    return self.elements.extend(cells.draw(
                        corner,
                        self.inner.width(),
                        9.0,
                        metric.colour,
                    ));
                }
                Some(sign) => self.sign(sign, second),
                None => self.line(&mut metrics, Font::LABEL, second),
            }
        }

        if let Some(sign) = signs.next() {
            return self.sign(sign, third);
        }
        let Some(bar) = facts.bar else { return self.line(&mut metrics, Font::LABEL, third) };
        let has_number = bar.colour != Colour::Busy || facts.is_selected;
        let right =
            self.inner.right - if has_number { Font::LABEL.width("100%") + 4.0 } else { 0.0 };
        let bottom = self.inner.top + third - 0.5;
        self.bar(bar, Rect { top: bottom - 7.0, right, bottom, ..self.inner });
        if has_number {
            self.percentage(bar, third);
        }
    }

    /// The words of a mechanism, and its cells in what they leave of the row.
    fn sign(&mut self, sign: &Sign, baseline: f64) {
        let Metric { texts, colour, .. } = &sign.metric;
        let Some(text) = SIGN.first_fitting(texts, self.inner.width()) else { return };
        self.left(text, SIGN, baseline, *colour);
        let corner =
            point(self.inner.left + SIGN.width(text) + 5.0, self.inner.top + baseline - 9.0);
        if let Some(cells) = sign.cells.filter(|_| self.inner.right - corner.x >= CELLS_MIN) {
            self.elements.extend(cells.draw(corner, self.inner.right - corner.x, 9.0, *colour));
        }
    }

    /// How its requests fare, and their mix.
    fn load(&mut self, facts: &Facts) {
        let mut metrics = &facts.metrics[..];
        let mut mix = &facts.contents[..];
        for (row, baseline) in TEXT_ROWS.into_iter().enumerate() {
            match mix.first().filter(|_| row > 0) {
                Some(_) => self.share(&mut mix, baseline, row + 1 == TEXT_ROWS.len()),
                None => self.single(&mut metrics, baseline),
            }
        }
    }

    /// The next kind of request. The last row also says how many are left.
    fn share(&mut self, mix: &mut &[Metric], baseline: f64, is_last: bool) {
        let Some(share) = mix.split_off_first() else { return };
        let more =
            if is_last && !mix.is_empty() { format!(" +{}", mix.len()) } else { String::new() };
        let room = self.inner.width() - Font::LABEL.width(&more);
        let text = Font::LABEL.shorten(&share.texts[0], room) + &more;
        self.left(&text, Font::LABEL, baseline, Colour::Quiet);
    }

    /// One line with the most telling fact, and a thin bar or the cells of a backlog.
    fn compact(&mut self, facts: &Facts, has_tag: bool) {
        // Nothing else tells a calm database from a service.
        let is_calm = facts.bar.is_none_or(|bar| bar.colour == Colour::Busy);
        let lacks_tag = facts.kind == Some(Kind::Store) && !has_tag && !facts.tag.is_empty();
        let tag =
            (is_calm && lacks_tag).then(|| Metric::quiet(facts.tag.into()).or("database".into()));

        let metrics = facts.drawn_metrics();
        let with = |colour: Colour| metrics.iter().filter(move |metric| metric.colour == colour);
        let signs = facts.signs.iter().map(|sign| &sign.metric);
        let members = facts.contents.iter().filter(|_| facts.kind.is_none());
        let busy = facts.bar.filter(|_| !is_calm).map(|bar| {
            Metric::new(format!("{} busy", Quantity::Utilisation.text(bar.percent)), false)
        });
        let others = metrics.iter().filter(|metric| !metric.is_trouble() && busy.is_none());
        // The outline and the routes show errors too, but only this line shows a mechanism.
        let urgent = with(Colour::Violation).chain(signs).chain(with(Colour::Fault));
        let all: Vec<Metric> =
            urgent.chain(members).chain(&tag).chain(&busy).chain(others).cloned().collect();
        self.line(&mut &all[..], Font::LABEL, COMPACT_ROW);

        let bottom = self.inner.bottom - 5.0;
        let track = Rect { top: bottom - 3.0, bottom, ..self.inner };
        match (
            facts.signs.iter().find_map(|sign| Some((sign.cells?, sign.metric.colour))),
            facts.bar,
        ) {
            (Some((cells, colour)), _) => {
                self.elements.extend(cells.draw(
                    point(track.left, bottom - 5.0),
                    track.width(),
                    5.0,
                    colour,
                ));
            }
            (None, Some(bar)) => self.bar(bar, track),
            (None, None) => {}
        }
    }

    /// The next metric alone, so that the others keep their rows while its width changes.
    fn single(&mut self, metrics: &mut &[Metric], baseline: f64) {
        self.line(&mut metrics.split_off(..1).unwrap_or_default(), METRIC, baseline);
    }

    fn line(&mut self, metrics: &mut &[Metric], font: Font, baseline: f64) {
        let room = self.inner.width();
        let is_tight = metrics.first().is_some_and(|first| font.width(&first.texts[0]) > room);
        let font = if is_tight { Font::LABEL } else { font };
        if let Some(Line { text, colour }) = Line::take(metrics, font, room) {
            self.left(&text, font, baseline, colour);
        }
    }

    fn bar(&mut self, Bar { percent, colour }: Bar, track: Rect) {
        let radius = track.height() / 2.0;
        self.elements.push(Path::rounded(track, radius).filled(Colour::Track).into());
        if percent > 0.0 {
            let right = track.left + (percent / 100.0 * track.width()).max(radius);
            self.elements
                .push(Path::rounded(Rect { right, ..track }, radius).filled(colour).into());
        }
    }

    fn percentage(&mut self, bar: Bar, baseline: f64) {
        let colour = if bar.colour == Colour::Fault { Colour::Fault } else { Colour::Quiet };
        self.right(&Quantity::Utilisation.text(bar.percent), baseline, colour);
    }

    fn left(&mut self, text: &str, font: Font, baseline: f64, colour: Colour) {
        let at = point(self.inner.left, self.inner.top + baseline);
        self.elements.push(font.write(text, at, colour).into());
    }

    fn right(&mut self, text: &str, baseline: f64, colour: Colour) {
        if !text.is_empty() {
            let at = point(self.inner.right, self.inner.top + baseline);
            self.elements.push(Font::LABEL.write(text, at, colour).anchored(Anchor::End).into());
        }
    }
}
