//! Single replicas and zones outside their cards: in the tray of an unfolded card, under the pointer, and where they were dropped.

use kernel::ids::NodeId;
use scenario::places::{Part, Place};

use super::card;
use super::details::Details;
use super::facts::{self, Facts};
use super::gesture::{Grip, part_of, point_of_place};
use super::plan::{Card, Plan};
use super::readings::Readings;
use super::scene::{Item, Subject};
use crate::drawing::{Colour, Font, Path};
use crate::geometry::{Point, Rect, clamp, point, polyline};
use crate::layout::partition_line::nearest_free;

/// The most replicas that unfold.
const TRAY_MAX: usize = 24;
/// The height of a tag, which is the small card of a replica or a zone.
const HEIGHT: f64 = 36.0;
const NAME: Font = Font::bold(12.0);
/// The space around a dropped tag, for the line of its partition.
const GAP: f64 = 22.0;
/// How far beside its chip a replica can be grabbed. It is half the gap between two chips, and the card needs the rest.
const REACH: f64 = 1.5;

/// A tray beside a card, with a tag for each replica.
pub(super) fn tray(plan: &Plan, readings: &Readings, card: &Card) -> Vec<Item> {
    let nodes = &card.nodes[..card.nodes.len().min(TRAY_MAX)];
    let widest =
        nodes.iter().map(|node| width(readings.frame.labels.of(*node))).fold(0.0, f64::max);
    let pitch = point(widest + 6.0, HEIGHT + 6.0);
    let columns = nodes.len().min(4).min(((plan.size.0 - 14.0) / pitch.x) as usize).max(1);
    let rows = nodes.len().div_ceil(columns);
    let size = point(columns as f64 * pitch.x + 6.0, rows as f64 * pitch.y + 6.0);

    let is_below = card.area.bottom + 14.0 + size.y <= plan.size.1;
    let top =
        if is_below { card.area.bottom + 14.0 } else { (card.area.top - 14.0 - size.y).max(0.0) };
    let left = (card.area.centre().x - size.x / 2.0).min(plan.size.0 - size.x - 4.0).max(4.0);
    let tray = Rect { left, top, right: left + size.x, bottom: top + size.y };

    let stem = polyline(&[
        point(card.area.centre().x, card.area.clamp(tray.centre()).y),
        tray.clamp(card.area.centre()),
    ]);
    let plate = Path::rounded(tray, 9.0).filled(Colour::Track).stroked(Colour::Quiet, 1.0);
    let elements = vec![Path::new(stem).stroked(Colour::Quiet, 1.0).into(), plate.into()];
    let replicas = nodes.iter().enumerate().map(|(index, node)| {
        let corner = point(
            left + 6.0 + (index % columns) as f64 * pitch.x,
            top + 6.0 + (index / columns) as f64 * pitch.y,
        );
        replica(*node, Rect::spanned(corner, corner + point(widest, HEIGHT)), readings)
    });
    [Item::new(Subject::Annotation, String::new(), tray, elements)]
        .into_iter()
        .chain(replicas)
        .collect()
}

/// The chips by which the replicas of a card can be grabbed. A chip for several that are alike stands for the first.
pub fn chips(
    plan: &Plan,
    readings: &Readings,
    details: &Details,
    card: usize,
) -> Vec<(NodeId, Rect)> {
    let Some(card) = plan.cards.get(card) else { return Vec::new() };
    let facts = Facts::of(card, readings, details, false);
    // The only replica is the card.
    if facts.chips.len() < 2 {
        return Vec::new();
    }
    let chips = card::draw(card, &facts, Colour::Quiet, plan.density).chips;
    chips.into_iter().map(|(node, area)| (node, area.grown(REACH))).collect()
}

/// The tag of a replica that is picked up at a point.
pub fn picked_up(node: NodeId, at: Point, readings: &Readings) -> Item {
    replica(node, Rect::around(at, width(readings.frame.labels.of(node)), HEIGHT), readings)
}

/// The replicas and zones that were dragged away: first the lines from replicas to their cards, and then the tags.
pub(super) fn apart(plan: &Plan, readings: &Readings, places: &[Place]) -> [Vec<Item>; 2] {
    let [mut stems, mut tags] = [Vec::new(), Vec::new()];
    if places.is_empty() {
        return [stems, tags];
    }
    let whole = Rect::spanned(Point::default(), point(plan.size.0, plan.size.1));
    let headers = plan.frames.iter().flat_map(|frame| frame.zones.iter().chain([&frame.title]));
    let areas = plan.cards.iter().map(|card| &card.area).chain(headers);
    let mut taken: Vec<Rect> = areas.map(|area| area.grown(GAP)).collect();

    let grip_of = |part: Part, node: NodeId| {
        let has_node = |grip: Grip| grip.nodes(plan, readings.architecture).contains(&node);
        Grip::all(plan).find(|(grip, _)| part_of(*grip) == part && has_node(*grip))
    };
    for (index, place) in places.iter().enumerate() {
        let (home, name) = match place.part {
            Some(Part::Replica) => {
                (grip_of(Part::Card, place.node), readings.frame.labels.of(place.node).to_string())
            }
            Some(Part::Zone) => match grip_of(Part::Zone, place.node) {
                Some(home @ (Grip::Zone(region, zone), _)) => {
                    let zone = &readings.architecture.regions[region].zones[zone];
                    (Some(home), format!("zone {}", zone.name))
                }
                _ => continue,
            },
            _ => continue,
        };
        let Some(((grip, home), centre)) = home.zip(place.centre) else { continue };

        // A card or a region that was dragged later has taken it along.
        let is_taken_along = places[index + 1..].iter().any(|later| match later.part {
            Some(part @ (Part::Card | Part::Region)) => {
                grip_of(part, later.node) == grip_of(part, place.node)
            }
            _ => false,
        });
        let wanted = Rect::around(point_of_place(centre, whole), width(&name), HEIGHT);
        let free = nearest_free(wanted, &taken, whole.grown(-GAP + 6.0));
        let Some(centre) = free.filter(|_| !is_taken_along) else { continue };
        let area = wanted.moved(centre - wanted.centre());
        taken.push(area.grown(GAP + 11.0));

        tags.push(Item::partition(area));
        if let Grip::Zone(..) = grip {
            tags.push(tag(Subject::Grip(grip), area, [&name, facts::CUT_OFF], Colour::Fault));
            continue;
        }
        let line = [home.exit(home.centre(), centre), area.exit(centre, home.centre())];
        let stem = Path::new(polyline(&line)).stroked(Colour::Fault, 1.0).dashed(Some("2 5"));
        stems.push(Item::new(Subject::Annotation, String::new(), area, vec![stem.into()]));
        tags.push(replica(place.node, area, readings));
    }
    [stems, tags]
}

/// The width of a tag with this name.
fn width(name: &str) -> f64 {
    clamp(NAME.width(name), 66.0, 150.0) + 14.0
}

fn replica(node: NodeId, area: Rect, readings: &Readings) -> Item {
    let (state, is_bad) = facts::replica_state(node, readings);
    let colour = if is_bad { Colour::Fault } else { Colour::Quiet };
    tag(Subject::Replica(node), area, [readings.frame.labels.of(node), &state], colour)
}

fn tag(subject: Subject, area: Rect, [name, state]: [&str; 2], colour: Colour) -> Item {
    let (corner, room) = (point(area.left, area.top), area.width() - 12.0);
    let small = Font::LABEL;
    let elements = vec![
        Path::rounded(area, 5.0).filled(Colour::Card).stroked(colour, 1.2).into(),
        NAME.write(&NAME.shorten(name, room), corner + point(6.0, 15.0), Colour::Ink).into(),
        small.write(&small.shorten(state, room), corner + point(6.0, 29.0), colour).into(),
    ];
    Item::new(subject, format!("{name}: {state}"), area, elements)
}
