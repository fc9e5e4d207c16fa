//! A moment of a design as a list of items, which the page and documents draw in this order.

use kernel::ids::{MessageId, NodeId};
use pattern::architecture::Kind;
use scenario::places::{Part, Place};

use super::card;
use super::details::{Assumption, Details};
use super::facts::{self, Facts};
use super::flows::{self, Flow};
use super::gesture::Grip;
use super::marks::{self, Badge, Marks};
use super::messages;
use super::plan::{Card, Frame, Plan};
use super::readings::Readings;
use super::replicas;
use super::request::RequestPath;
use super::route::{self, Traffic};
use super::signs::{self, Sign};
use crate::drawing::{Colour, Element, Font, Path, pill};
use crate::geometry::{Point, Rect, noise, point, polyline, sides};
use crate::stage::verdict::{Severity, Verdict};

const BOTTLENECK: &str = "limits capacity";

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
    /// A replica of the card that is unfolded, or one that was dragged off its card.
    Replica(NodeId),
    /// A message in flight.
    Message(MessageId),
    /// The line around what is partitioned.
    Partition,
    /// It only explains other items.
    Annotation,
}

/// What a diagram shows besides the metrics.
#[derive(Clone, Copy, Default)]
pub struct Overlay<'a> {
    /// The promises that are broken.
    pub verdicts: &'a [Verdict],
    /// The blocks in focus. If there are any, the others are faint.
    pub focus: &'a [usize],
    /// The chosen request, whose path is lit while the rest is faint.
    pub request: Option<&'a RequestPath<'a>>,
    /// The card whose replicas are unfolded.
    pub unfolded: Option<usize>,
    /// Whether the messages in flight are drawn.
    pub has_messages: bool,
    /// Whether the design is shown without what its run has measured.
    pub is_drawing: bool,
    /// Whether the numbers of a harmed request are drawn on it, so that healthy routes need no label.
    pub has_numbers: bool,
}

/// The items of a moment.
pub fn draw(
    plan: &Plan,
    readings: &Readings,
    details: &Details,
    overlay: &Overlay,
    marks: &Marks,
) -> Vec<Item> {
    let scene = Scene { plan, readings, details, overlay, marks };
    let mut items: Vec<Item> = plan.frames.iter().flat_map(|it| scene.region(it)).collect();
    let flows = flows::of(plan, readings);
    let mut cards: Vec<DrawnCard> = (0..plan.cards.len()).map(|index| scene.card(index)).collect();
    let [stems, tags] = replicas::apart(plan, readings, &marks.places);

    // Badges have their places, signs avoid those, and the metrics of routes give way to both.
    let mut covers: Vec<Rect> = cards.iter().flat_map(|card| marks::plates(&card.badges)).collect();
    covers.extend(tags.iter().map(|tag| tag.area));
    let signs: Vec<RouteSigns> = flows.iter().map(|flow| scene.signs(flow, &mut covers)).collect();
    let routes = flows.iter().zip(&signs).map(|(flow, signs)| scene.route(flow, signs, &covers));
    let (routes, labels): (Vec<Item>, Vec<Item>) = routes.unzip();
    items.extend(routes.into_iter().chain(labels).chain(stems));

    for (flow, signs) in flows.iter().zip(signs) {
        cards[flow.route.from].facts.signs.splice(..0, signs.without_room);
    }
    items.extend(cards.into_iter().zip(&plan.cards).map(|(drawn, card)| drawn.item(card, plan)));
    items.extend(scene.key());
    items.extend(scene.partition());
    items.extend(tags);
    if overlay.has_messages {
        items.extend(messages::draw(plan, readings.frame, &flows));
    }
    if let Some(card) = overlay.unfolded.and_then(|card| plan.cards.get(card)) {
        items.extend(replicas::tray(plan, readings, card));
    }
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

impl Item {
    pub(super) fn new(
        subject: Subject,
        description: String,
        area: Rect,
        elements: Vec<Element>,
    ) -> Item {
        Item { subject, description, area, is_faint: false, elements }
    }

    /// The line around an area that is cut off.
    pub(super) fn partition(area: Rect) -> Item {
        Item::new(Subject::Partition, "Heal the partition".into(), area, vec![crack(area)])
    }
}

/// A card before its face is drawn, which may have to take the signs of its routes.
struct DrawnCard {
    /// Without elements.
    item: Item,
    facts: Facts,
    colour: Colour,
    /// What lies on its outline.
    badges: Vec<Element>,
}

impl DrawnCard {
    fn item(self, card: &Card, plan: &Plan) -> Item {
        let face = card::draw(card, &self.facts, self.colour, plan.density).elements;
        Item { elements: [face, self.badges].concat(), ..self.item }
    }
}

#[derive(Default)]
struct RouteSigns {
    words: Vec<String>,
    pills: Vec<Element>,
    without_room: Vec<Sign>,
}

struct Scene<'a> {
    plan: &'a Plan,
    readings: &'a Readings<'a>,
    details: &'a Details,
    overlay: &'a Overlay<'a>,
    marks: &'a Marks,
}

impl Scene<'_> {
    fn is_faint(&self, card: usize) -> bool {
        let (focus, blocks) = (self.overlay.focus, &self.plan.cards[card].blocks);
        !focus.is_empty() && !blocks.iter().any(|it| focus.contains(it))
            || self.overlay.request.is_some_and(|path| !path.reaches(&self.plan.cards[card]))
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
        common.into_iter().find(|fault| fault != facts::CUT_OFF || !self.is_vacated(nodes))
    }

    /// Whether the nodes of a zone or a region are cut off only because their cards or chips were dragged out of it.
    fn is_vacated(&self, nodes: &[NodeId]) -> bool {
        let has_taken = |place: &Place, node: &NodeId| match place.part {
            Some(Part::Card) => {
                let mut cards = self.plan.cards.iter().map(|card| &card.nodes);
                cards.any(|nodes| nodes.contains(&place.node) && nodes.contains(node))
            }
            part => part == Some(Part::Replica) && place.node == *node,
        };
        // An implied node, such as an arbiter, is on no card.
        let is_drawn =
            |node: &&NodeId| self.plan.cards.iter().any(|card| card.nodes.contains(node));
        let places = &self.marks.places;
        !places.is_empty()
            && nodes
                .iter()
                .filter(is_drawn)
                .all(|node| places.iter().any(|place| has_taken(place, node)))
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
                    Font::LABEL.first_fitting(&choices, area.width() - 4.0).unwrap_or(&letter);
                let (fill, ink) = if colour == Colour::Fault {
                    (colour, Colour::Card)
                } else {
                    (Colour::Card, colour)
                };
                let plate =
                    Path::rounded(*area, 5.0).filled(fill).stroked(colour, 1.0).dashed(Some("3 2"));
                let elements = vec![plate.into(), Font::LABEL.centre(name, *area, ink).into()];
                Item::new(
                    Subject::Grip(Grip::Zone(frame.region, index)),
                    description,
                    *area,
                    elements,
                )
            });
        [whole].into_iter().chain(zones).collect()
    }

    /// Places the signs of a route, and adds their areas to what covers the diagram.
    fn signs(&self, flow: &Flow, covers: &mut Vec<Rect>) -> RouteSigns {
        let Plan { cards, frames, size, .. } = self.plan;
        let route = &*flow.route;
        let is_selected = self.marks.selected_route == Some(flow.index)
            || self.marks.selected_card == Some(route.from);
        let measured = route.edges.iter().filter(|_| !self.overlay.is_drawing);
        let signs = measured.flat_map(|edge| signs::of_edge(*edge, self.readings, is_selected));

        let mut placed = RouteSigns::default();
        for sign in signs {
            let headers = frames.iter().flat_map(|frame| frame.zones.iter().chain([&frame.title]));
            let mut taken: Vec<Rect> = headers.chain(&*covers).copied().collect();
            taken.extend(cards.iter().map(|card| card.area.grown(2.0)));
            if route::is_cut(route, self.plan, self.readings) {
                taken.push(Rect::around(route::along(route, 0.5), 17.0, 17.0));
            }

            placed.words.push(sign.metric.texts[0].clone());
            match sign.pill(route, Rect::spanned(Point::default(), point(size.0, size.1)), &taken) {
                Some((area, pill)) => {
                    covers.push(area);
                    placed.pills.extend(pill);
                }
                None => placed.without_room.push(sign),
            }
        }
        placed
    }

    /// The arrow of a route, and its metrics or its signs, which lie above all arrows.
    fn route(&self, flow: &Flow, signs: &RouteSigns, covers: &[Rect]) -> (Item, Item) {
        let route = &*flow.route;
        let mut traffic = match self.overlay.is_drawing {
            true => Traffic::of_drawing(route, self.readings.architecture, self.details),
            false => Traffic::of(flow, self.plan, self.readings, self.details),
        };
        let mut words = [traffic.words(), signs.words.clone()].concat();
        let lit = self.overlay.request.filter(|path| path.takes(route));
        if let Some(path) = lit {
            traffic.is_dashed = !path.waits_on(route);
            words.extend(path.words(route));
        }

        let colour = match lit {
            _ if traffic.is_unwell || traffic.is_cut => Colour::Fault,
            Some(_) => Colour::Busy,
            None => Colour::Quiet,
        };
        let [from, to] = [route.from, route.to].map(|it| &self.plan.cards[it].title);
        let assumed = self.details.route(&route.edges).and_then(|edge| edge.assumed.as_ref());
        let joint = if flow.is_directed { "to" } else { "and" };
        let description = describe(&format!("{from} {joint} {to}"), words, assumed);
        let is_faint = self.is_faint(route.from)
            || self.is_faint(route.to)
            || self.overlay.request.is_some() && lit.is_none();
        let spots = route.points.iter().map(|it| Rect::around(*it, 0.0, 0.0));
        let area = spots.reduce(Rect::union).unwrap_or_default();
        let item = |subject, description, elements| Item {
            is_faint,
            ..Item::new(subject, description, area, elements)
        };
        let arrow = route::arrow(flow, &traffic, colour, self.plan.density);
        // The steps or the numbers of a request take the place of the metrics, unless these show trouble.
        let is_calm = colour != Colour::Fault;
        if let Some(path) = self.overlay.request.filter(|_| is_calm) {
            traffic.tell(path.steps(route));
        } else if is_calm && self.overlay.has_numbers && !traffic.has_warning() {
            traffic.tell(Vec::new());
        }

        let spelled = assumed
            .filter(|_| self.details.has_few_assumptions() && self.overlay.request.is_none());
        let has_metrics = signs.pills.is_empty();
        let mut label =
            if has_metrics { route::label(route, &traffic, spelled) } else { Vec::new() };
        label.retain(|element| match element {
            Element::Text(text) if text.has_halo => {
                !covers.iter().any(|cover| cover.overlaps(text.area()))
            }
            _ => true,
        });
        label.extend_from_slice(&signs.pills);
        if spelled.is_none() && assumed.is_some_and(|assumed| assumed.is_structural) {
            label.push(marks::dot(route::along(route, 0.5)));
        }
        (
            item(Subject::Route(flow.index), description, arrow),
            item(Subject::Annotation, String::new(), label),
        )
    }

    fn card(&self, index: usize) -> DrawnCard {
        let card = &self.plan.cards[index];
        let is_selected = self.marks.selected_card == Some(index);
        let facts = match self.overlay.is_drawing {
            true => Facts::of_drawing(card, self.readings, self.details),
            false => Facts::of(card, self.readings, self.details, is_selected),
        };
        let mut words = facts.words();

        let concerns =
            |verdict: &&Verdict| verdict.nodes.iter().any(|node| card.nodes.contains(node));
        let verdict = self.overlay.verdicts.iter().find(concerns);
        words.extend(
            verdict.map(|verdict| format!("{}: {}", verdict.severity.name(), verdict.property)),
        );

        let findings = self.marks.findings.iter();
        let findings: Vec<&Badge> =
            findings.filter(|badge| self.is_first_card(index, badge.block)).collect();
        words.extend(findings.iter().map(|badge| format!("finding {}", badge.number)));

        let colour = match verdict {
            Some(_) => Colour::Violation,
            None if facts.is_unwell || !facts.faults.is_empty() => Colour::Fault,
            None if self.overlay.request.is_some_and(|path| path.reaches(card)) => Colour::Busy,
            None => findings.first().map_or(Colour::Quiet, |badge| badge.colour()),
        };
        let mut badges = marks::numbers(card.area, &findings);

        let limits = self.marks.bottleneck.is_some_and(|block| self.is_first_card(index, block));
        words.extend(limits.then(|| BOTTLENECK.to_string()));
        let block = facts.kind.and_then(|_| self.details.block(card.blocks[0]));
        let assumed = block.and_then(|block| block.assumed.as_ref());
        badges.extend(self.footer(card, &facts.faults, limits, assumed));

        if verdict.is_some_and(|verdict| verdict.severity >= Severity::Stuck) {
            let inset = if facts.kind == Some(Kind::Load) { 4.0 } else { 1.0 };
            badges.extend(marks::diamond(point(card.area.right - inset, card.area.top + inset)));
        }

        let description = describe(&card.title, words, assumed);
        let item = Item::new(Subject::Grip(Grip::Card(index)), description, card.area, Vec::new());
        DrawnCard { item: Item { is_faint: self.is_faint(index), ..item }, facts, colour, badges }
    }

    /// A block that is in several regions has its marks on its first card.
    fn is_first_card(&self, card: usize, block: usize) -> bool {
        self.plan.cards.iter().position(|card| card.blocks.contains(&block)) == Some(card)
    }

    /// The label on the bottom side of a card: its faults, or that it limits the capacity, or what is assumed of it.
    fn footer(
        &self,
        card: &Card,
        faults: &[String],
        limits: bool,
        assumed: Option<&Assumption>,
    ) -> Vec<Element> {
        let at = point(card.area.centre().x, card.area.bottom + 2.0);
        let room = card.area.width();
        if let Some(first) = faults.first() {
            let font = Font::bold(12.0);
            let choices = [
                faults.join(", "),
                first.clone(),
                font.shorten(&first.replacen(" of ", "/", 1), room),
            ];
            return pill(font.first_fitting(&choices, room).unwrap_or_default(), at, Colour::Fault)
                .into();
        }
        if limits {
            return pill(BOTTLENECK, at, Colour::Amber).into();
        }

        let Some(assumed) = assumed else { return Vec::new() };
        match marks::assumption_text(assumed, room + 12.0) {
            Some(text) if self.details.has_few_assumptions() => marks::remark(&text, at).into(),
            _ if assumed.is_structural => vec![marks::dot(point(at.x, card.area.bottom))],
            _ => Vec::new(),
        }
    }

    /// What the dots mean, below the cards, if the design has any.
    fn key(&self) -> Option<Item> {
        if !self.details.has_dots() {
            return None;
        }
        let cards = self.plan.cards.iter().map(|card| card.area);
        let frames = self.plan.frames.iter().map(|frame| frame.area);
        let labels = self.plan.routes.iter().filter_map(|route| route.label);
        let all = cards.chain(frames).chain(labels).reduce(Rect::union)?;

        let at =
            point(all.left + marks::DOT_RADIUS, (all.bottom + 14.0).min(self.plan.size.1 - 7.0));
        let text = Font::LABEL.write("assumed", at + point(8.0, 4.0), Colour::Amber);
        Some(Item::new(
            Subject::Annotation,
            String::new(),
            text.area(),
            vec![marks::dot(at), text.into()],
        ))
    }

    /// The lines around the regions and cards that are cut off as a whole.
    fn partition(&self) -> Vec<Item> {
        let is_cut_off = |nodes: &[NodeId]| nodes.iter().all(|it| self.readings.is_cut_off(*it));
        let regions = &self.readings.architecture.regions;
        let frames = self.plan.frames.iter().filter(|frame| {
            let nodes = &regions[frame.region].whole.nodes;
            is_cut_off(nodes) && !self.is_vacated(nodes)
        });
        let mut areas: Vec<Rect> = frames.map(|it| it.area.grown(-11.0)).collect();
        for card in self.plan.cards.iter().filter(|it| is_cut_off(&it.nodes)) {
            if !areas.iter().any(|it| it.contains(card.area.centre())) {
                areas.push(card.area);
            }
        }
        areas.into_iter().map(Item::partition).collect()
    }
}

/// A name, followed by words and by what is assumed.
fn describe(name: &str, mut words: Vec<String>, assumed: Option<&Assumption>) -> String {
    words.extend(assumed.and_then(|assumed| assumed.texts().into_iter().next()));
    words.retain(|word| !word.is_empty());
    if words.is_empty() { name.into() } else { format!("{name}: {}", words.join(", ")) }
}
