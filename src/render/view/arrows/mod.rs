//! Puts the numbers of an [explanation](crate::explanation) on a cluster.
//!
//! The number of a message sits on its arrow, beside the name of its kind if there is room. That of a partition sits on
//! the crack, and any other on a corner of its node. No number is left out for lack of room, so all screens show the same.

mod route;

use crate::drawing::{Colour, Font};
use crate::explanation::{Arrow, Event, Place};
use crate::geometry::{Point, Rect, along, nearest_on, point, shared};
use crate::layout::Layout;
use crate::layout::places::side_tags;
use crate::stage::flight::is_visible;
use kernel::ids::NodeId;
use kernel::order::by_key;
use route::route;

/// The diameter of the disc with a number.
pub(crate) const DISC: f64 = 19.0;
pub(crate) const FONT: Font = Font::bold(12.0);

/// The room for the head of an arrow, or for its cross.
const TIP: f64 = 14.0;
/// Covering less than this area does not count: a disc leaves the corners of its square free.
const GRAZE: f64 = 40.0;
/// A press this close to a line is on it.
const REACH: f64 = 6.0;
/// The most arrows or nodes that have the number of one event.
const MARKS_MAX: usize = 4;
/// A longer name of a message is left to the list.
const WORDS_MAX: usize = 2;
/// Where along a line a number can be, the best first.
const SHARES: [f64; 9] = [0.5, 0.4, 0.6, 0.3, 0.7, 0.2, 0.8, 0.12, 0.88];

/// A number on the stage.
#[derive(Clone, Debug, PartialEq)]
pub struct Mark {
    /// Counted from 1.
    pub number: usize,
    pub colour: Colour,
    pub disc: Rect,
    /// The message that it is about, with its line.
    pub arrow: Option<(Arrow, Vec<Point>)>,
    /// The area of the name of that message.
    pub name: Option<Rect>,
}

/// The mark at a point. Numbers lie above all lines.
pub fn hit(marks: &[Mark], at: Point) -> Option<&Mark> {
    let is_near = |pair: &[Point]| nearest_on(pair[0], pair[1], at).distance(at) <= REACH;
    let is_on_line = |mark: &&Mark| mark.arrow.iter().any(|(_, line)| line.windows(2).any(is_near));
    let pressed = marks
        .iter()
        .find(|mark| mark.name.iter().chain([&mark.disc]).any(|area| area.contains(at)));
    pressed.or_else(|| marks.iter().find(is_on_line))
}

/// Places the numbers of events, except inside a node group, and keeps the `reserved` areas free.
pub fn place(layout: &Layout, events: &[Event], reserved: &[Rect]) -> Vec<Mark> {
    let stage = Rect::spanned(Point::default(), point(layout.size.0, layout.size.1)).grown(-2.0);
    let nodes: Vec<_> = layout.representatives().collect();
    let mut taken = layout.areas(&nodes);
    taken.extend(layout.fault_label());
    taken.extend(side_tags(layout).iter().map(|(area, _)| *area));
    taken.extend(reserved);

    // Arrows come first, since they have the least choice. Lines avoid only the cards, and names avoid everything.
    let mut marks: Vec<Mark> = Vec::new();
    let mut lines: Vec<Vec<Point>> = Vec::new();
    let cards = taken.len();
    let mut numbered: Vec<(usize, &Event)> = (1..).zip(events).collect();
    by_key(&mut numbered, |(_, event)| u64::from(event.arrows().is_empty()));
    for (number, event) in numbered {
        let mut add = |spots: Vec<Point>, arrow, taken: &mut Vec<Rect>| {
            let Some(disc) = least_covered(&spots, stage, taken, &marks) else { return };
            taken.push(disc.grown(1.0));
            marks.push(Mark { number, colour: event.colour(), disc, arrow, name: None });
        };
        match &event.place {
            Place::Arrows(arrows) => {
                let visible =
                    arrows.iter().filter(|arrow| is_visible(layout, arrow.id.from, arrow.id.to));
                for arrow in visible.take(MARKS_MAX) {
                    let line = route(layout, arrow, stage, &taken[..cards], &lines);
                    taken.push(Rect::around(line[line.len() - 1], TIP, TIP));
                    lines.push(line.clone());
                    add(spots_on(&line), Some((*arrow, line)), &mut taken);
                }
            }
            Place::Nodes(nodes) => {
                for node in nodes.iter().filter(|node| layout.drawn.contains(node)).take(MARKS_MAX)
                {
                    add(corners(layout, *node), None, &mut taken);
                }
            }
            Place::Partition => add(
                layout.faults.iter().take(1).flat_map(|crack| spots_on(&crack.points)).collect(),
                None,
                &mut taken,
            ),
            Place::Nowhere => {}
        }
    }

    lines.extend(layout.faults.iter().map(|crack| crack.points.clone()));
    for same_event in marks.chunk_by_mut(|a, b| a.number == b.number) {
        let beside = |mark: &Mark| name_area(mark, stage, &taken, &lines);
        let found =
            same_event.iter().enumerate().find_map(|(index, mark)| Some((index, beside(mark)?)));
        if let Some((index, area)) = found {
            same_event[index].name = Some(area);
            taken.push(area);
        }
    }
    marks
}

/// Places around a card, where a number covers none of its text. The upper corners have the timer and the sign of a verdict.
fn corners(layout: &Layout, node: NodeId) -> Vec<Point> {
    let card = layout.card(node).grown(3.0);
    let [.., right, left] = card.corners();
    vec![left, right, left.towards(right, 0.25), left.towards(right, 0.75)]
}

/// Places on a line, and then places that only touch it, for a short line among others.
fn spots_on(line: &[Point]) -> Vec<Point> {
    let aside = (line[line.len() - 1] - line[0]).unit().turned() * (DISC / 2.0);
    let shifts = [Point::default(), aside, aside * -1.0];
    shifts.iter().flat_map(|shift| SHARES.map(|share| along(line, share) + *shift)).collect()
}

/// The spot that covers the least of other numbers, and then of everything else.
fn least_covered(spots: &[Point], stage: Rect, taken: &[Rect], marks: &[Mark]) -> Option<Rect> {
    let within = stage.grown(-DISC / 2.0);
    let covered = |disc: &Rect| {
        let numbers: f64 = marks.iter().map(|mark| shared(mark.disc, *disc)).sum();
        let all: f64 = taken.iter().map(|area| shared(*area, *disc)).sum();
        [numbers, all].map(|area| (area / GRAZE) as u64)
    };
    spots.iter().map(|spot| Rect::around(within.clamp(*spot), DISC, DISC)).min_by_key(covered)
}

/// A free place for the name of a message beside its number, if possible off all lines.
fn name_area(mark: &Mark, stage: Rect, taken: &[Rect], lines: &[Vec<Point>]) -> Option<Rect> {
    let name = mark.arrow.as_ref()?.0.kind;
    if name.split(' ').count() > WORDS_MAX {
        return None;
    }
    let size = point(FONT.width(name) + 2.0, FONT.size + 2.0);
    let reach = (size + point(DISC, DISC)) * 0.5 + point(2.0, 2.0);
    let sides = [
        (0.0, -1.0),
        (0.0, 1.0),
        (1.0, 0.0),
        (-1.0, 0.0),
        (0.8, -1.0),
        (-0.8, -1.0),
        (0.8, 1.0),
        (-0.8, 1.0),
    ];
    let areas = sides.map(|(x, y)| {
        Rect::around(mark.disc.centre() + point(x * reach.x, y * reach.y), size.x, size.y)
    });

    let is_free =
        |area: &Rect| stage.covers(*area) && !taken.iter().any(|other| other.overlaps(*area));
    let crossed = |area: &Rect| {
        lines.iter().filter(|line| line.windows(2).any(|leg| area.meets(leg[0], leg[1]))).count()
    };
    areas.into_iter().filter(is_free).min_by_key(crossed)
}
