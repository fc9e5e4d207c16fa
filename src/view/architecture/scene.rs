//! A moment of a design as a list of items, which the page and documents draw in this order.

use kernel::ids::{MessageId, NodeId};
use kernel::time::Time;
use pattern::architecture::Kind;

use super::card;
use super::facts::{self, Facts, Metric};
use super::gesture::Grip;
use super::plan::{Card, Frame, Plan};
use super::readings::Readings;
use super::route::{self, Traffic};
use crate::drawing::{Colour, Element, Font, Path, pill};
use crate::geometry::{Point, Rect, noise, point, polyline, sides};
use crate::stage::flight::progress;
use crate::stage::verdict::{Severity, Verdict};

/// The most messages that are drawn.
const MESSAGES: usize = 60;
/// The most replicas that unfold, and the size of each.
const REPLICAS: usize = 24;
const REPLICA_HEIGHT: f64 = 36.0;

/// Something that is drawn.
#[derive(Clone, Debug, PartialEq)]
pub struct Item {
    /// What it stands for.
    pub subject: Subject,
    /// The same in words, with its metrics.
    pub description: String,
    /// Its bounding box.
    pub area: Rect,
    /// Whether it is outside of the focus.
    pub is_faint: bool,
    /// Its paths and texts.
    pub elements: Vec<Element>,
}

/// What an item stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subject {
    /// A card, a region or a zone.
    Grip(Grip),
    /// A route, by its index.
    Route(usize),
    /// A replica of the card that is unfolded.
    Replica(NodeId),
    /// A message in flight.
    Message(MessageId),
    /// The line around what is partitioned.
    Partition,
    /// It only explains other items.
    Annotation,
}

/// A step of the chain from a fault to a broken promise.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Step {
    /// When it began.
    pub at: Time,
    /// The index of its block.
    pub block: usize,
    /// The index of its edge.
    pub edge: Option<usize>,
}

/// What a diagram shows besides the metrics.
#[derive(Clone, Copy, Debug, Default)]
pub struct Overlay<'a> {
    /// The promises that are broken.
    pub verdicts: &'a [Verdict],
    /// The chain of causes.
    pub steps: &'a [Step],
    /// The blocks in focus. If there are any, the others are faint.
    pub focus: &'a [usize],
    /// The edges that a request has passed.
    pub followed: &'a [usize],
    /// The card whose replicas are unfolded.
    pub unfolded: Option<usize>,
    /// The bubbles of notes. The metrics of an edge give way to them.
    pub bubbles: &'a [Rect],
    /// Whether the messages in flight are drawn.
    pub has_messages: bool,
}

/// The items of a moment.
pub fn scene(plan: &Plan, readings: &Readings, overlay: &Overlay) -> Vec<Item> {
    let scene = Scene { plan, readings, overlay };
    let mut items: Vec<Item> = plan.frames.iter().flat_map(|it| scene.region(it)).collect();
    let (routes, labels): (Vec<Item>, Vec<Item>) =
        (0..plan.routes.len()).map(|it| scene.route(it)).unzip();
    items.extend(routes.into_iter().chain(labels));
    items.extend((0..plan.cards.len()).map(|it| scene.card(it)));
    items.extend(scene.partition());
    items.extend(scene.messages());
    items.extend(
        overlay
            .unfolded
            .and_then(|it| plan.cards.get(it))
            .into_iter()
            .flat_map(|it| scene.replicas(it)),
    );
    items
}

/// The jagged line around something that is partitioned.
pub fn crack(area: Rect) -> Element {
    let mut points: Vec<Point> = Vec::new();
    for (from, to) in sides(&area.grown(11.0).corners()) {
        let teeth = (from.distance(to) / 14.0).max(1.0) as usize;
        for tooth in 0..teeth {
            let side = if points.len().is_multiple_of(2) { 1.0 } else { -1.0 };
            let off = side * (1.5 + 2.0 * noise(7, points.len() as u64).abs());
            points.push(
                from.towards(to, tooth as f64 / teeth as f64) + (to - from).unit().turned() * off,
            );
        }
    }
    Path::new(polyline(&points) + "Z").stroked(Colour::Fault, 2.0).into()
}

/// The number of a step of a chain, around a point. The last one is the violation.
pub fn step_number(number: usize, is_last: bool, at: Point) -> [Element; 2] {
    pill(&number.to_string(), at, if is_last { Colour::Violation } else { Colour::Fault })
}

impl Item {
    fn new(subject: Subject, description: String, area: Rect, elements: Vec<Element>) -> Item {
        Item { subject, description, area, is_faint: false, elements }
    }
}

struct Scene<'a> {
    plan: &'a Plan,
    readings: &'a Readings<'a>,
    overlay: &'a Overlay<'a>,
}

impl Scene<'_> {
    /// The steps that have begun, with their numbers.
    fn steps(&self) -> impl Iterator<Item = (usize, &Step)> {
        (1..).zip(self.overlay.steps).filter(|(_, it)| it.at <= self.readings.frame.now)
    }

    fn is_faint(&self, card: usize) -> bool {
        let (focus, blocks) = (self.overlay.focus, &self.plan.cards[card].blocks);
        !focus.is_empty() && !blocks.iter().any(|it| focus.contains(it))
    }

    /// The fault that all of some nodes have.
    fn common_fault(&self, nodes: &[NodeId]) -> Option<String> {
        let mut all = nodes.iter().map(|it| facts::faults(*it, self.readings));
        let mut common = all.next()?;
        while !common.is_empty()
            && let Some(next) = all.next()
        {
            common.retain(|it| next.contains(it));
        }
        common.into_iter().next()
    }

    fn region(&self, frame: &Frame) -> Vec<Item> {
        let region = &self.readings.architecture.regions[frame.region];
        let look = |kind: &str, name: &str, nodes: &[NodeId]| match self.common_fault(nodes) {
            Some(fault) => (format!("{kind} {name}: {fault}"), Colour::Fault),
            None => (format!("{kind} {name}"), Colour::Quiet),
        };
        let (name, font) = (&region.whole.name, Font::bold(12.0));
        let (description, colour) = look("region", name, &region.whole.nodes);
        let choices = [description.clone(), font.shorten(name, frame.title.width())];
        let title = font.first_fitting(&choices, frame.title.width()).unwrap_or_default();
        let elements = vec![
            Path::rounded(frame.area, 14.0)
                .filled(Colour::Region)
                .stroked(colour, 1.0)
                .dashed(Some("5 4"))
                .into(),
            font.write(title, point(frame.title.left, frame.title.centre().y + 4.0), colour).into(),
        ];
        let whole =
            Item::new(Subject::Grip(Grip::Region(frame.region)), description, frame.area, elements);
        let zones =
            region.zones.iter().zip(&frame.zones).enumerate().map(|(index, (zone, area))| {
                let (description, colour) = look("zone", &zone.name, &zone.nodes);
                let letter = zone.name[zone.name.len() - 1..].to_string();
                let choices = [zone.name.clone(), format!("zone {letter}"), letter.clone()];
                let name =
                    Font::SMALL.first_fitting(&choices, area.width() - 4.0).unwrap_or(&letter);
                let (fill, ink) = if colour == Colour::Fault {
                    (colour, Colour::Card)
                } else {
                    (Colour::Card, colour)
                };
                let plate =
                    Path::rounded(*area, 5.0).filled(fill).stroked(colour, 1.0).dashed(Some("3 2"));
                let elements = vec![plate.into(), Font::SMALL.centre(name, *area, ink).into()];
                Item::new(
                    Subject::Grip(Grip::Zone(frame.region, index)),
                    description,
                    *area,
                    elements,
                )
            });
        [whole].into_iter().chain(zones).collect()
    }

    /// The arrow of a route, and its metrics, which lie above all arrows.
    fn route(&self, index: usize) -> (Item, Item) {
        let route = &self.plan.routes[index];
        let traffic = Traffic::of(route, self.plan, self.readings);
        let is_followed = route.edges.iter().any(|it| self.overlay.followed.contains(it));
        let colour = match is_followed {
            true => Colour::Busy,
            false if traffic.is_unwell || traffic.is_cut => Colour::Fault,
            false => Colour::Quiet,
        };
        let [from, to] = [route.from, route.to].map(|it| &self.plan.cards[it].title);
        let cut = traffic.is_cut.then(|| "cut".to_string());
        let description = describe(format!("{from} to {to}"), cut.iter(), &traffic.lines);
        let is_faint = self.is_faint(route.from) || self.is_faint(route.to);
        let spots = route.points.iter().map(|it| Rect::around(*it, 0.0, 0.0));
        let area = spots.reduce(Rect::union).unwrap_or_default();
        let item = |subject, description, elements| Item {
            is_faint,
            ..Item::new(subject, description, area, elements)
        };
        let arrow = route::arrow(route, &traffic, colour, self.plan.density);
        let is_covered =
            route.label.is_some_and(|room| self.overlay.bubbles.iter().any(|it| it.overlaps(room)));
        let label = if is_covered { Vec::new() } else { route::label(route, &traffic) };
        (
            item(Subject::Route(index), description, arrow),
            item(Subject::Annotation, String::new(), label),
        )
    }

    fn card(&self, index: usize) -> Item {
        let (card, architecture) = (&self.plan.cards[index], self.readings.architecture);
        let (facts, area) = (Facts::of(card, self.readings), card.area);
        let kind = if let [block] = card.blocks[..] {
            Some(architecture.blocks[block].kind)
        } else {
            None
        };
        let verdict = self
            .overlay
            .verdicts
            .iter()
            .find(|it| it.nodes.iter().any(|it| card.nodes.contains(it)));
        let colour = match verdict {
            Some(_) => Colour::Violation,
            None if facts.is_unwell || !facts.faults.is_empty() => Colour::Fault,
            None => Colour::Quiet,
        };
        let mut elements = card::draw(card, kind, &facts, colour, self.plan.density);
        if !facts.faults.is_empty() {
            let choices =
                [facts.faults.join(", "), Font::bold(11.0).shorten(&facts.faults[0], area.width())];
            let words = Font::bold(11.0).first_fitting(&choices, area.width()).unwrap_or_default();
            elements.extend(pill(words, point(area.centre().x, area.bottom + 1.0), Colour::Fault));
        }
        // A block that is in several regions has its steps on its first card.
        let is_here =
            |block| self.plan.cards.iter().position(|it| it.blocks.contains(block)) == Some(index);
        for (place, (number, _)) in self.steps().filter(|(_, it)| is_here(&it.block)).enumerate() {
            let at = point(area.left + 1.0 + 21.0 * place as f64, area.top - 3.0);
            elements.extend(step_number(number, number == self.overlay.steps.len(), at));
        }
        if verdict.is_some_and(|it| it.severity >= Severity::Stuck) {
            let at = point(area.right, area.top)
                + point(-1.0, 1.0) * if kind == Some(Kind::Load) { 8.0 } else { 1.0 };
            let diamond = Path::new(format!("M{}l10 10l-10 10l-10 -10Z", at - point(0.0, 10.0)));
            elements.push(diamond.filled(Colour::Violation).stroked(Colour::Card, 1.5).into());
            elements.push(
                Font::bold(12.0).centre("!", Rect::around(at, 0.0, 0.0), Colour::Card).into(),
            );
        }
        let broken = verdict.map(|it| format!("{}: {}", it.severity.name(), it.property));
        let words = facts.tag.first().into_iter().chain(&facts.faults).chain(&broken);
        let description = describe(card.title.clone(), words, &facts.lines);
        Item {
            is_faint: self.is_faint(index),
            ..Item::new(Subject::Grip(Grip::Card(index)), description, area, elements)
        }
    }

    /// The lines around the regions and cards that are cut off as a whole.
    fn partition(&self) -> Vec<Item> {
        let is_cut_off = |nodes: &[NodeId]| nodes.iter().all(|it| self.readings.is_cut_off(*it));
        let regions = &self.readings.architecture.regions;
        let frames =
            self.plan.frames.iter().filter(|it| is_cut_off(&regions[it.region].whole.nodes));
        let mut areas: Vec<Rect> = frames.map(|it| it.area.grown(-11.0)).collect();
        for card in self.plan.cards.iter().filter(|it| is_cut_off(&it.nodes)) {
            if !areas.iter().any(|it| it.contains(card.area.centre())) {
                areas.push(card.area);
            }
        }
        let item = |area| {
            Item::new(Subject::Partition, "Heal the partition".into(), area, vec![crack(area)])
        };
        areas.into_iter().map(item).collect()
    }

    fn messages(&self) -> Vec<Item> {
        let (frame, cards) = (self.readings.frame, &self.plan.cards);
        let flights = frame.flights.iter().filter(|_| self.overlay.has_messages);
        let items = flights.filter_map(|flight| {
            let (from, to) = (flight.id.from, flight.id.to);
            let joins = |a, b| {
                self.plan
                    .routes
                    .iter()
                    .find(|it| cards[it.from].nodes.contains(&a) && cards[it.to].nodes.contains(&b))
            };
            let share = 0.1 + 0.8 * progress(flight, frame.now.0 as f64);
            let (at, fill) = match joins(from, to) {
                Some(route) => (route::along(route, share), Colour::Busy),
                None => (route::along(joins(to, from)?, 1.0 - share), Colour::Card),
            };
            let area = Rect::around(at, 7.0, 7.0);
            let dot = Path::rounded(area, 4.5).filled(fill).stroked(Colour::Busy, 1.6);
            let description =
                format!("Message from {} to {}", frame.labels.of(from), frame.labels.of(to));
            Some(Item::new(Subject::Message(flight.id), description, area, vec![dot.into()]))
        });
        items.take(MESSAGES).collect()
    }

    /// A tray beside a card, with a small card for each replica.
    fn replicas(&self, card: &Card) -> Vec<Item> {
        let (font, frame) = (Font::bold(11.0), self.readings.frame);
        let nodes = &card.nodes[..card.nodes.len().min(REPLICAS)];
        let widest = nodes.iter().map(|it| font.width(frame.labels.of(*it))).fold(66.0, f64::max);
        let pitch = point(widest.min(150.0) + 20.0, REPLICA_HEIGHT + 6.0);
        let columns = nodes.len().min(4).min(((self.plan.size.0 - 14.0) / pitch.x) as usize).max(1);
        let size = point(
            columns as f64 * pitch.x + 6.0,
            nodes.len().div_ceil(columns) as f64 * pitch.y + 6.0,
        );
        let is_below = card.area.bottom + 14.0 + size.y <= self.plan.size.1;
        let top = if is_below {
            card.area.bottom + 14.0
        } else {
            (card.area.top - 14.0 - size.y).max(0.0)
        };
        let left =
            (card.area.centre().x - size.x / 2.0).min(self.plan.size.0 - size.x - 4.0).max(4.0);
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
            let area = Rect::spanned(corner, corner + pitch - point(6.0, 6.0));
            let (state, is_bad) = facts::replica_state(*node, self.readings);
            let (name, colour) =
                (frame.labels.of(*node), if is_bad { Colour::Fault } else { Colour::Quiet });
            let room = area.width() - 12.0;
            let elements = vec![
                Path::rounded(area, 5.0).filled(Colour::Card).stroked(colour, 1.2).into(),
                font.write(&font.shorten(name, room), corner + point(6.0, 15.0), Colour::Ink)
                    .into(),
                Font::SMALL
                    .write(&Font::SMALL.shorten(&state, room), corner + point(6.0, 29.0), colour)
                    .into(),
            ];
            Item::new(Subject::Replica(*node), format!("{name}: {state}"), area, elements)
        });
        [Item::new(Subject::Annotation, String::new(), tray, elements)]
            .into_iter()
            .chain(replicas)
            .collect()
    }
}

/// A name, followed by words and metrics.
fn describe<'a>(
    name: String,
    words: impl Iterator<Item = &'a String>,
    lines: &'a [Vec<Metric>],
) -> String {
    let metrics = lines.iter().flatten().filter_map(|it| it.texts.first());
    let all: Vec<&str> = words.chain(metrics).map(String::as_str).collect();
    if all.is_empty() { name } else { format!("{name}: {}", all.join(", ")) }
}
