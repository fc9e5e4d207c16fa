//! Places arrows on a layout: first all lines, then on each line its number, with the label beside it.
//!
//! A label never shrinks, and covers no node, number or other label. Where room is short it wraps, then leaves
//! out the content, and then moves to the nearest free place, where it repeats the number.

use super::Arrow;
use super::route::route;
use crate::drawing::Font;
use crate::geometry::{Point, Rect, nearest_on, point, rank};
use crate::layout::Layout;
use crate::layout::partition_line::LABEL;
use crate::stage::captions::TOP;
use crate::stage::flight::is_visible;

pub(crate) const FONT: Font = Font::plain(12.0);
pub(crate) const LEADING: f64 = 14.0;
/// The radius of the disc with the number.
pub(crate) const DISC: f64 = 9.0;

/// The most characters of a message's content.
const CONTENT_MAX: usize = 26;
/// A press this close to a line is on it.
const REACH: f64 = 6.0;
/// A distant label is tried in this many columns and rows.
const GRID: u16 = 24;

/// Where on its line a number can be, and on which side of that the label.
const SHARES: [f64; 9] = [0.5, 0.4, 0.6, 0.3, 0.7, 0.2, 0.8, 0.1, 0.0];
const SIDES: [Point; 8] = [
    point(1.0, 0.0),
    point(-1.0, 0.0),
    point(0.0, -1.0),
    point(0.0, 1.0),
    point(0.8, -1.0),
    point(-0.8, -1.0),
    point(0.8, 1.0),
    point(-0.8, 1.0),
];

/// The costs of a label, in pixels of distance from its number: for covering an arrow or a partition line, for a second
/// row, for leaving out the content, for repeating the number, and for each step through [`SHARES`].
const COVERING_COST: f64 = 100.0;
const CRACK_COST: f64 = 45.0;
const WRAPPED_COST: f64 = 8.0;
const BRIEF_COST: f64 = 170.0;
const DISTANT_COST: f64 = 45.0;
const OFF_CENTRE_COST: f64 = 3.0;

/// An arrow on the stage.
#[derive(Clone, Debug, PartialEq)]
pub struct Placed {
    pub arrow: Arrow,
    /// Counted from 1.
    pub number: usize,
    pub line: Vec<Point>,
    /// The area of the number.
    pub disc: Rect,
    /// `None` if the stage is full.
    pub label: Option<Label>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Label {
    pub rows: Vec<String>,
    pub area: Rect,
    /// Whether it is away from its line, and so begins with the number.
    pub is_distant: bool,
}

impl Placed {
    /// The areas of its number and its label.
    pub fn areas(&self) -> impl Iterator<Item = Rect> {
        self.label.iter().map(|label| label.area).chain([self.disc])
    }
}

/// The arrow at a point. Numbers and labels lie above all lines.
pub fn hit(arrows: &[Placed], at: Point) -> Option<&Placed> {
    let is_near = |pair: &[Point]| nearest_on(pair[0], pair[1], at).distance(at) <= REACH;
    let labelled = arrows.iter().find(|placed| placed.areas().any(|area| area.contains(at)));
    labelled.or_else(|| arrows.iter().find(|placed| placed.line.windows(2).any(is_near)))
}

/// Places the arrows that are not inside a node group, and keeps the `reserved` areas free.
pub fn place(layout: &Layout, arrows: &[Arrow], reserved: &[Rect]) -> Vec<Placed> {
    let stage =
        Rect { left: 2.0, top: TOP, right: layout.size.0 - 2.0, bottom: layout.size.1 - 2.0 };
    let nodes: Vec<_> = layout.representatives().collect();
    let mut taken = layout.parts(&nodes, layout.measures).concat();
    taken.extend(layout.fault_labels().iter().map(|at| Rect::around(*at, LABEL.0, LABEL.1)));
    taken.extend(reserved);

    let visible = arrows.iter().filter(|arrow| is_visible(layout, arrow.from, arrow.to));
    let mut lines = Vec::new();
    for arrow in visible.clone() {
        lines.push(route(layout, arrow, stage, &taken, &lines));
    }
    // Heads and crosses stay visible.
    taken.extend(lines.iter().map(|line| Rect::around(line[line.len() - 1], 12.0, 12.0)));
    let cracks = layout.faults.iter().map(|fault| Stroke::of(&fault.points, CRACK_COST));
    let strokes = lines.iter().map(|line| Stroke::of(line, COVERING_COST)).chain(cracks).collect();
    let mut room = Room { stage, taken, strokes };

    // Every number has a place before any label takes one. It may move when its own label is placed.
    let first_disc = room.taken.len();
    for line in &lines {
        let best = room.discs(line).into_iter().min_by_key(|(cost, _)| rank(*cost));
        room.taken.push(best.map_or(disc_on(line, 0.5), |(_, disc)| disc));
    }

    let mut placed = Vec::new();
    for (index, (arrow, line)) in visible.zip(&lines).enumerate() {
        let provisional = std::mem::take(&mut room.taken[first_disc + index]);
        let (disc, label) = room.label(arrow, line, provisional);
        room.taken[first_disc + index] = disc;
        room.taken.extend(label.iter().map(|label| label.area.grown(2.0)));
        placed.push(Placed {
            arrow: arrow.clone(),
            number: index + 1,
            line: line.clone(),
            disc,
            label,
        });
    }
    placed
}

fn disc_on(line: &[Point], share: f64) -> Rect {
    Rect::around(line[((line.len() - 1) as f64 * share) as usize], 2.0 * DISC, 2.0 * DISC)
}

/// The ways to write a label, each with its cost.
fn wordings(arrow: &Arrow) -> Vec<(f64, Vec<String>)> {
    let (kind, suffix) = (arrow.kind, arrow.suffix());
    let mut content = arrow.detail().to_string();
    if let Some((limit, _)) = content.char_indices().nth(CONTENT_MAX) {
        // A number that is cut would read as another number.
        let end = content[..limit].rfind(' ').unwrap_or(0);
        content = format!("{}…", content[..end].trim_end_matches(','));
    }

    let mut wordings = Vec::new();
    if !content.is_empty() {
        wordings.push((0.0, vec![format!("{kind} {content}{suffix}")]));
        wordings.push((WRAPPED_COST, vec![kind.into(), format!("{content}{suffix}")]));
    }
    wordings.push((BRIEF_COST, vec![format!("{kind}{suffix}")]));
    if let Some(loss) = suffix.strip_prefix(", ") {
        wordings.push((BRIEF_COST + WRAPPED_COST, vec![format!("{kind},"), loss.into()]));
        if !content.is_empty() {
            wordings
                .push((2.0 * WRAPPED_COST, vec![kind.into(), format!("{content},"), loss.into()]));
        }
    }
    wordings
}

/// A line that labels should not cover.
struct Stroke<'a> {
    points: &'a [Point],
    bounds: Rect,
    cost: f64,
}

impl Stroke<'_> {
    fn of(points: &[Point], cost: f64) -> Stroke<'_> {
        let bounds = points.iter().map(|at| Rect::spanned(*at, *at)).reduce(Rect::union);
        Stroke { points, bounds: bounds.unwrap_or_default(), cost }
    }

    fn crosses(&self, area: Rect) -> bool {
        let touches = |pair: &[Point]| Rect::spanned(pair[0], pair[1]).touches(area);
        self.bounds.touches(area) && self.points.windows(2).any(touches)
    }
}

/// The stage while it fills.
struct Room<'a> {
    stage: Rect,
    taken: Vec<Rect>,
    strokes: Vec<Stroke<'a>>,
}

impl Room<'_> {
    /// The cost of covering an area; `None` if that is not allowed.
    fn cost(&self, area: Rect) -> Option<f64> {
        let is_free =
            self.stage.covers(area) && !self.taken.iter().any(|other| other.overlaps(area));
        let covered = self.strokes.iter().filter(|stroke| stroke.crosses(area));
        is_free.then(|| covered.map(|stroke| stroke.cost).sum())
    }

    /// The free places for a number, each with its cost: on its line, or else right beside it.
    fn discs(&self, line: &[Point]) -> Vec<(f64, Rect)> {
        let mut free = Vec::new();
        for aside in [Point::default()].iter().chain(&SIDES) {
            for (step, share) in SHARES.iter().enumerate() {
                let disc = disc_on(line, *share).moved(*aside * (1.5 * DISC));
                free.extend(
                    self.cost(disc).map(|cost| (cost + OFF_CENTRE_COST * step as f64, disc)),
                );
            }
            if !free.is_empty() {
                break;
            }
        }
        free
    }

    /// The cheapest places for the number and the label of an arrow.
    fn label(&self, arrow: &Arrow, line: &[Point], provisional: Rect) -> (Rect, Option<Label>) {
        let mut best = (provisional, None);
        let mut least = f64::MAX;
        let mut consider = |cost: f64, disc: Rect, area: Rect, rows: &[String], is_distant| {
            if cost < least
                && !area.overlaps(disc)
                && let Some(covering) = self.cost(area).filter(|covering| cost + covering < least)
            {
                least = cost + covering;
                best = (disc, Some(Label { rows: rows.to_vec(), area, is_distant }));
            }
        };

        let discs = self.discs(line);
        let provisional_cost = self.cost(provisional).unwrap_or(COVERING_COST);
        for (wording_cost, rows) in wordings(arrow) {
            let width = rows.iter().map(|row| FONT.width(row)).fold(0.0, f64::max) + 2.0;
            let height = LEADING * rows.len() as f64;
            let reach = point(width / 2.0 + DISC + 2.0, height / 2.0 + DISC + 1.0);
            for (disc_cost, disc) in &discs {
                for side in SIDES {
                    let centre = disc.centre() + point(side.x * reach.x, side.y * reach.y);
                    consider(
                        wording_cost + disc_cost,
                        *disc,
                        Rect::around(centre, width, height),
                        &rows,
                        false,
                    );
                }
            }

            let size = point(width + 2.0 * DISC + 2.0, height.max(2.0 * DISC));
            let slack = (point(self.stage.width(), self.stage.height()) - size)
                * (1.0 / f64::from(GRID - 1));
            for cell in 0..GRID * GRID {
                let offset =
                    point(slack.x * f64::from(cell % GRID), slack.y * f64::from(cell / GRID));
                let corner = point(self.stage.left, self.stage.top) + offset;
                let area = Rect::spanned(corner, corner + size);
                // Of places with equal gaps, that opposite the number is the nearest.
                let disc = provisional.centre();
                let distance = area.clamp(disc).towards(area.centre(), 0.2).distance(disc);
                consider(
                    wording_cost + provisional_cost + DISTANT_COST + distance,
                    provisional,
                    area,
                    &rows,
                    true,
                );
            }
        }
        best
    }
}
