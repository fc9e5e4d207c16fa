//! The cards of nodes, and the boxes of node groups. A card has a name, a state, facts and widgets. Its border has
//! the colour of its owner or its state, and tags on the border say what was done to the node.

use super::{Item, Layer, Scene, Subject, state};
use crate::drawing::colours::{Look, Owners, PastFault};
use crate::drawing::{Colour, Element, Font, Path};
use crate::geometry::{Point, Rect, point};
use crate::layout::formation::{Measures, NodeShape, TIMER_GAP};
use crate::layout::{Layout, node_group};
use crate::shape::Anchor;
use crate::stage::impairments::{Impairment, ImpairmentKind, impairments};
use crate::stage::verdict::Severity;
use crate::symbol::{self, Symbol};
use crate::text::words;
use crate::widgets::{self, Piece};
use kernel::host::Status;
use kernel::ids::NodeId;
use pattern::declare::Role;
use pattern::labels::Labels;
use pattern::view::join;
use run::frame::NodeFrame;

/// The width of a leader's border.
pub(super) const LEADER_BORDER: f64 = 3.2;
/// How far a text may reach into the padding of its card before it is shortened.
const OVERHANG: f64 = 4.0;

impl Scene<'_> {
    /// A node with all that belongs to it, but without its timer.
    pub(crate) fn node(&self, id: NodeId) -> Option<Item> {
        let (layout, node) = (self.layout, self.frame.nodes.get(id.index())?);
        let room = layout.measures.room(Point::default(), layout.build(id));
        let unused = room.filter(|_| node.view.widgets.is_empty()).unwrap_or_default();
        let mut painter = Painter {
            node,
            role: self.info.roles.get(usize::from(node.role))?,
            label: self.frame.labels.of(id),
            look: self.owners.look(self.info, node),
            measures: layout.measures,
            build: layout.build(id),
            card: layout.measures.footprint(Point::default(), layout.build(id)),
            text_origin: point(0.0, unused.height() / 2.0),
            layers: Vec::new(),
        };
        let impairments = impairments(self.frame, node);
        let verdict = self.verdicts.iter().find(|verdict| verdict.nodes.contains(&id));

        painter.body();
        painter.name();
        painter.state_and_facts(&self.frame.labels);
        if let Some(room) = room {
            let pieces = widgets::pieces(&node.view.widgets, room, layout.measures);
            painter.layers.extend(pieces.into_iter().map(layer));
        }
        impairments.iter().for_each(|impairment| painter.impairment(impairment));
        if let Some(verdict) = verdict {
            painter.verdict(verdict.severity);
        }

        let mut description = painter.describe(&impairments);
        if let Some(tag) = past_fault_tag(layout, node, self.owners) {
            painter.tag(tag.text, tag.area, tag.meaning);
            description.extend([", ", tag.text]);
        }
        let (subject, at) = (Subject::Node(id), layout.at(id));
        Some(Item { subject, description, at, layers: painter.layers })
    }

    /// The boxes that count the states of nodes which are not drawn individually.
    pub(crate) fn node_groups(&self) -> Vec<Item> {
        let mut items = Vec::new();
        for (index, group) in self.layout.node_groups.iter().enumerate() {
            let Some(role) = self.info.roles.get(usize::from(group.role)) else { continue };
            let counts = group.counts(role, self.frame);
            let mut layers: Vec<Layer> =
                node_group::pieces(group, role, &counts).into_iter().map(layer).collect();
            // The title follows the frame, and has the look of a node's label.
            if let Some(Element::Text(title)) =
                layers.get_mut(1).and_then(|title| title.elements.first_mut())
            {
                title.font.is_bold = true;
                title.colour = Colour::Ink;
            }
            let description = node_group::words(group, role, &counts);
            items.push(Item { description, ..Item::new(Subject::NodeGroup(index), layers) });
        }
        items
    }
}

/// A tag on the border of a card at the origin.
pub(super) struct Tag {
    pub area: Rect,
    text: &'static str,
    meaning: &'static str,
}

/// The tag of a past fault is where that of a wrong clock is, or above it.
pub(super) fn past_fault_tag(layout: &Layout, node: &NodeFrame, owners: &Owners) -> Option<Tag> {
    let (text, meaning) = match (owners.past_fault(node.id)?, node.status) {
        (PastFault::Wipe, _) => ("disk wiped", "its disk was wiped earlier in this run"),
        (PastFault::Crash, Status::Up) => ("restarted", "it crashed earlier in this run"),
        (PastFault::Pause, Status::Up) => ("was paused", "it was paused earlier in this run"),
        // The present fault matters more.
        _ => return None,
    };
    let area = layout.measures.mark(layout.build(node.id), ImpairmentKind::Clock, text.len());
    let lift = if node.clock.is_some() { area.height() } else { 0.0 };
    Some(Tag { area: area.moved(point(0.0, -lift)), text, meaning })
}

/// Draws one node around the origin.
struct Painter<'a> {
    node: &'a NodeFrame,
    role: &'a Role,
    label: &'a str,
    look: Look,
    measures: Measures,
    build: NodeShape,
    card: Rect,
    /// While the node has no widgets, its texts move down to the middle of the card.
    text_origin: Point,
    layers: Vec<Layer>,
}

impl Painter<'_> {
    fn add(&mut self, name: &'static str, element: Element) {
        self.layers.push(Layer::new(name, vec![element]));
    }

    /// The card. A leader has a thick border, and a node that is not running a tint and dots, so they differ without colour.
    fn body(&mut self) {
        let Look { body: colour, is_solid, .. } = self.look;
        let plate = Path::rounded(self.card, self.measures.corner(self.build)).filled(Colour::Card);
        let body = if self.node.status == Status::Up {
            let dashes = (Symbol::of(self.role) == Some(Symbol::Outside)).then_some("6 6");
            plate.stroked(colour, if is_solid { LEADER_BORDER } else { 1.5 }).dashed(dashes)
        } else {
            // Links would show through the tint.
            self.add("backing", plate.clone().into());
            plate.tinted(colour).stroked(colour, 1.8).dashed(Some("1 5"))
        };
        self.add("body", body.into());
    }

    /// Its label, and the symbol of its role if all of the role's labels leave space for it.
    fn name(&mut self) {
        let font = Font::bold(self.measures.name());
        let Some(line) = self.measures.label(self.text_origin, self.build) else {
            // The cluster is far too large for its stage. The node's menu has the rest.
            let name = font.shorten(&self.node.name, self.card.width());
            return self.add("called", font.centre(&name, self.card, Colour::Ink).into());
        };
        self.add("called", write(self.label, font, line, Colour::Ink));

        let scale = self.measures.text_scale();
        let radius = symbol::RADIUS * scale;
        let centre = point(line.right - radius, line.centre().y);
        let state = self.measures.caption(self.text_origin, self.build);
        let is_free = line.left + self.measures.name_width(self.build) < centre.x - radius
            && state.is_some_and(|state| state.top > line.top);
        if is_free && let Some(icon) = Symbol::of(self.role).and_then(Symbol::icon) {
            let icon = Path::new(icon).stroked(Colour::Quiet, 1.0);
            self.layers.push(Layer::path("detail", icon).scaled(centre, scale));
        }
    }

    /// Its state, and below it as many facts as fit. The next one follows the state if there is space.
    fn state_and_facts(&mut self, labels: &Labels) {
        let Painter { node, measures, build, look, .. } = *self;
        let Some(state_line) = measures.caption(self.text_origin, build) else { return };
        let (state, colour) = match node.status {
            Status::Up => (words(state::name(self.role, node)), look.state),
            Status::Paused => ("paused".into(), Colour::Fault),
            Status::Down => (state::CRASHED.into(), Colour::Fault),
        };
        let font = Font::plain(measures.letters());
        let state_font = Font { is_bold: look.is_solid || node.status != Status::Up, ..font };
        self.add("state", write(&state, state_font, state_line, colour));

        let line = measures.badge(self.text_origin, build);
        let rest = Rect { left: state_line.left + state_font.width(&state) + 6.0, ..state_line };
        let (mut below, mut beside) = (String::new(), None);
        for badge in &node.view.badges {
            let fact = labels.substitute(&badge.text);
            let longer = if below.is_empty() { fact.clone() } else { format!("{below}, {fact}") };
            if measures.badges && font.width(&longer) <= line.width() + OVERHANG {
                below = longer;
            } else if measures.badges && below.is_empty() {
                // The first fact is too important to drop, and names are shorter than labels.
                below.clone_from(&badge.text);
            } else if beside.is_none() && font.width(&fact) <= rest.width() {
                let foot = point(rest.right, rest.centre().y + 0.35 * font.size);
                beside = Some(font.write(&fact, foot, Colour::Ink).anchored(Anchor::End).into());
            }
        }

        let below = (!below.is_empty()).then(|| write(&below, font, line, Colour::Ink));
        let elements: Vec<Element> = below.into_iter().chain(beside).collect();
        if !elements.is_empty() {
            let meanings = join(node.view.badges.iter().map(|badge| &badge.meaning), ", ");
            self.layers.push(Layer {
                tooltip: labels.substitute(&meanings),
                ..Layer::new("badge", elements)
            });
        }
    }

    /// The sign of a verdict's severity, on the upper right corner.
    fn verdict(&mut self, severity: Severity) {
        let (name, colour) = match severity {
            Severity::Violated => ("sign violated", Colour::Violation),
            Severity::Stuck => ("sign stuck", Colour::Violation),
            Severity::Over | Severity::Limitation | Severity::Beyond => ("sign", Colour::Amber),
        };
        let is_violated = severity == Severity::Violated;
        let (fill, ink) = if is_violated { (colour, Colour::Card) } else { (Colour::Card, colour) };
        let [outline, inside] = severity.sign().map(|data| Path::new(data.into()));
        let sign = [outline.filled(fill).stroked(colour, 1.6), inside.stroked(ink, 1.6)];

        // It is larger than an icon, whose side is 16.
        let sign = Layer::new(name, sign.map(Element::from).into());
        self.layers.push(sign.scaled(point(self.card.right - 12.0, self.card.top - 11.0), 1.4));
    }

    /// A tag on the border, and the barrier around a clogged node.
    fn impairment(&mut self, impairment: &Impairment) {
        if impairment.kind == ImpairmentKind::Clogged {
            let barrier = Path::rounded(
                self.card.grown(TIMER_GAP),
                self.measures.corner(self.build) + TIMER_GAP,
            );
            self.add("barrier", barrier.stroked(Colour::Fault, 3.0).dashed(Some("1 7")).into());
        }

        let text = impairment.tag();
        let area = self.measures.mark(self.build, impairment.kind, text.chars().count());
        self.tag(&text, area, &impairment.meaning);
    }

    fn tag(&mut self, text: &str, area: Rect, meaning: &str) {
        let plate =
            Path::rounded(area, area.height()).filled(Colour::Card).stroked(Colour::Fault, 1.2);
        let text = Font::plain(self.measures.letters()).centre(text, area, Colour::Fault);
        self.layers.push(Layer {
            tooltip: meaning.into(),
            ..Layer::new("mark", vec![plate.into(), text.into()])
        });
    }

    /// Describes the node for screen readers.
    fn describe(&self, impairments: &[Impairment]) -> String {
        let Painter { node, role, label, .. } = *self;
        let is_label_known = label.starts_with(role.name) || *label == *node.name;
        let mut text = if is_label_known { String::new() } else { format!("{label}, ") };
        let state =
            if node.status == Status::Down { "down" } else { state::name(self.role, self.node) };
        text += &format!("{} {}: {state}", role.name, node.name);

        let mut add = |fact: &str| text.extend([", ", fact]);
        if node.status == Status::Paused {
            add("paused");
        }
        node.view.badges.iter().for_each(|badge| add(&badge.meaning));
        impairments.iter().for_each(|impairment| add(&impairment.meaning));
        node.view.widgets.iter().for_each(|widget| add(&widgets::words(widget)));
        text
    }
}

/// As much of a text as fits into a line.
fn write(text: &str, font: Font, line: Rect, colour: Colour) -> Element {
    let foot = point(line.left, line.centre().y + 0.35 * font.size);
    font.write(&font.shorten(text, line.width() + OVERHANG), foot, colour).into()
}

fn layer(piece: Piece) -> Layer {
    Layer { tooltip: piece.title, ..Layer::new(piece.class, piece.elements) }
}
