//! Nodes and the boxes of node groups. A node's shape shows its role, its colour its owner or its state, and a word its state.

use super::{Item, Layer, Scene, Subject, state};
use crate::drawing::colours::Look;
use crate::drawing::{Colour, Element, Font, Path, Text, shapes};
use crate::geometry::{Point, Rect, point};
use crate::glyphs::ring;
use crate::layout::formation::{Measures, NodeShape, inner_name};
use crate::layout::{Clearance, node_group};
use crate::shape::{Anchor, Ink, Shape};
use crate::stage::impairments::{Impairment, ImpairmentKind, impairments};
use crate::stage::verdict::{Mark, Severity};
use crate::symbol::Symbol;
use crate::text::decimal::tenths;
use crate::text::words;
use crate::widgets::{self, Piece};
use kernel::host::Status;
use kernel::ids::NodeId;
use pattern::declare::Role;
use run::frame::NodeFrame;

/// The least size of a node's name, below which it rather crosses the node's outline.
const SMALLEST_NAME: f64 = 11.0;

impl Scene<'_> {
    /// A node with all that belongs to it, but without its timer.
    pub(crate) fn node(&self, id: NodeId) -> Option<Item> {
        let (layout, node) = (self.layout, self.frame.nodes.get(id.index())?);
        let mut painter = Painter {
            node,
            role: self.info.roles.get(usize::from(node.role))?,
            label: self.frame.labels.of(id),
            look: self.owners.look(self.info, node),
            measures: layout.measures,
            build: layout.build(id),
            clearance: layout.clearance(id),
            layers: Vec::new(),
        };
        let impairments = impairments(self.frame, node);
        let verdict = self.verdicts.iter().find(|verdict| verdict.nodes.contains(&id));

        painter.body();
        painter.texts();
        if let Some(verdict) = verdict {
            painter
                .verdict(Mark { at: Point::default(), ..Mark::of(layout, id, verdict.severity) });
        }
        painter.badge();
        if let Some(room) = layout.measures.room(Point::default(), painter.build) {
            let pieces = widgets::pieces(&node.view.widgets, room, layout.measures);
            painter.layers.extend(pieces.into_iter().map(widget));
        }
        impairments.iter().for_each(|impairment| painter.impairment(impairment));

        let description = painter.describe(&impairments);
        let (subject, at) = (Subject::Node(id), layout.at(id));
        Some(Item { subject, description, at, layers: painter.layers })
    }

    /// The boxes that count the states of nodes which are not drawn individually.
    pub(crate) fn node_groups(&self) -> Vec<Item> {
        let mut items = Vec::new();
        for (index, group) in self.layout.node_groups.iter().enumerate() {
            let Some(role) = self.info.roles.get(usize::from(group.role)) else { continue };
            let counts = group.counts_by(role, self.frame, state::index);
            let layer = |piece: Piece| Layer {
                tooltip: piece.title,
                ..Layer::new(piece.class, shapes::elements(&piece.shapes))
            };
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

/// Draws one node around the origin.
struct Painter<'a> {
    node: &'a NodeFrame,
    role: &'a Role,
    label: &'a str,
    look: Look,
    measures: Measures,
    build: NodeShape,
    clearance: Clearance,
    layers: Vec<Layer>,
}

impl Painter<'_> {
    fn add(&mut self, name: &'static str, element: Element) {
        self.layers.push(Layer::new(name, vec![element]));
    }

    /// Its symbol. A leader is filled, a crashed node dotted and a paused one has two bars, so all differ without colour.
    fn body(&mut self) {
        let (symbol, radius) = (Symbol::of(self.role), self.measures.radius(self.build));
        let Look { body: colour, is_solid, .. } = self.look;
        let outline = Path::new(symbol.body(radius));
        let width = if colour == Colour::Quiet { 1.6 } else { 2.4 };
        let outline = match self.node.status {
            Status::Down => outline.tinted(colour).stroked(colour, 1.6).dashed(Some("1 5")),
            Status::Up | Status::Paused => outline
                .filled(if is_solid { colour } else { Colour::Card })
                .stroked(colour, width)
                .dashed((symbol == Symbol::Outside).then_some("6 6")),
        };
        self.add("body", outline.into());

        if let Some(detail) = symbol.detail(radius) {
            let colour = if is_solid { Colour::Card } else { colour };
            self.add("detail", Path::new(detail).stroked(colour, 1.2).into());
        }
        if self.node.status == Status::Paused {
            let (top, length) = (point(-0.12, -0.84) * radius, tenths(0.16 * radius));
            let bars = format!("M{top}v{length}M{}v{length}", point(-top.x, top.y));
            self.add("pause", Path::new(bars).stroked(Colour::Ink, 3.0).into());
        }
    }

    /// Its name inside, its label below, and its state where there is room.
    fn texts(&mut self) {
        let (measures, build, look) = (self.measures, self.build, self.look);
        let radius = measures.radius(build);
        let state = match self.node.status {
            Status::Up => words(state::name(self.role, self.node)),
            Status::Paused => "paused".into(),
            Status::Down => "down".into(),
        };
        let name = inner_name(&self.node.name, self.label, build);
        let (foot, size, state) = match name {
            "" => measures.state_alone(build, &state),
            _ => measures.state(build, &state),
        };
        let is_state_inside = foot.y < radius && !state.is_empty();

        // With a label, the name is only for those who write scenarios.
        let has_label = build.label > 0;
        let mut font = Font { is_bold: !has_label, ..Font::plain(measures.name()) };
        if !has_label && !is_state_inside {
            font.size = font.size.max(0.5 * radius);
        }
        let room = if Symbol::of(self.role) == Symbol::Log { radius } else { 1.8 * radius };
        font.size = (font.size * (room / font.width(name)).min(1.0)).max(SMALLEST_NAME);
        let baseline = if is_state_inside { measures.name_foot(false) } else { 0.35 * font.size };
        let ink = if has_label { Colour::Quiet } else { Colour::Ink };
        let ink = if look.is_solid { Colour::Card } else { ink };
        self.write("name", font.write(name, point(0.0, baseline), ink), false);

        if let Some(room) = measures.label(Point::default(), build) {
            let label = Font::bold(measures.label_letters()).centre(self.label, room, Colour::Ink);
            self.write("called", label, true);
        }

        let font = Font { is_bold: look.is_solid && !has_label, ..Font::plain(size) };
        let colour = if is_state_inside && look.is_solid { Colour::Card } else { look.state };
        self.write("state", font.write(&state, foot, colour), !is_state_inside);
    }

    /// Adds a centred text. One outside the node has a halo, since links pass behind it.
    fn write(&mut self, name: &'static str, text: Text, has_halo: bool) {
        self.add(name, Text { has_halo, anchor: Anchor::Middle, ..text }.into());
    }

    /// The line around a node that a verdict concerns, with the sign of its severity.
    fn verdict(&mut self, mark: Mark) {
        let (name, colour) = match mark.severity {
            Severity::Violated => ("sign violated", Colour::Violation),
            Severity::Stuck => ("sign stuck", Colour::Violation),
            Severity::Over | Severity::Limitation | Severity::Beyond => ("sign", Colour::Amber),
        };
        let is_violated = mark.severity == Severity::Violated;
        let line = Path::new(ring(mark.outline, mark.radius).0).stroked(colour, 2.0);
        self.add("verdict-mark", line.dashed((!is_violated).then_some("4 6")).into());

        let (fill, ink) = if is_violated { (colour, Colour::Card) } else { (Colour::Card, colour) };
        let [outline, inside] = mark.severity.sign().map(|data| Path::new(data.into()));
        let sign = [outline.filled(fill).stroked(colour, 1.6), inside.stroked(ink, 1.6)];
        // It is a little larger than an icon, whose side is 16.
        let sign = Layer::new(name, sign.map(Element::from).into());
        self.layers.push(sign.scaled(mark.sign() - point(8.8, 8.8), 1.1));
    }

    fn badge(&mut self) {
        let (measures, Some(badge)) = (self.measures, self.node.view.badges.first()) else {
            return;
        };
        let Some(area) = measures.badge_within(self.clearance, self.build, &badge.text) else {
            return;
        };
        let plate = Path::rounded(area, area.height() / 2.0).filled(Colour::Card);
        let text = Font::mono(measures.letters()).centre(&badge.text, area, self.look.body);
        let elements = vec![plate.stroked(Colour::Line, 1.0).into(), text.into()];
        self.layers.push(Layer { tooltip: badge.meaning.clone(), ..Layer::new("badge", elements) });
    }

    /// A label with an icon and a few characters, and the barrier around a clogged node.
    fn impairment(&mut self, impairment: &Impairment) {
        if impairment.kind == ImpairmentKind::Clogged {
            let barrier = Path::circle(Point::default(), self.measures.ring(self.build) + 2.0);
            self.add("barrier", barrier.stroked(Colour::Fault, 3.0).dashed(Some("1 7")).into());
        }

        let (area, size, text) = self.measures.mark_within(self.clearance, self.build, impairment);
        let plate = Path::rounded(area, 3.0).filled(Colour::Card).stroked(Colour::Fault, 1.0);
        let foot = point(area.left + area.height(), area.centre().y + 0.35 * size);
        let elements = vec![plate.into(), Font::mono(size).write(text, foot, Colour::Fault).into()];
        let tooltip = impairment.meaning.clone();
        self.layers.push(Layer { tooltip, ..Layer::new("mark", elements) });

        let icon = Path::new(impairment.kind.glyph().into()).stroked(Colour::Fault, 1.2);
        let (corner, scale) =
            (point(area.left + 3.0, area.top + 2.0), (area.height() - 4.0) / 10.0);
        self.layers.push(Layer::path("mark-icon", icon).scaled(corner, scale));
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

/// A piece of a widget. Links pass behind widgets, so tinted boxes get a background, and texts outside boxes a halo.
fn widget(piece: Piece) -> Layer {
    let mut boxes: Vec<Rect> = Vec::new();
    let mut elements = Vec::new();
    for shape in &piece.shapes {
        if let Shape::Box(area, corner, ink) = shape {
            boxes.push(*area);
            if matches!(ink, Ink::Settled(_)) {
                elements.push(Path::rounded(*area, *corner).filled(Colour::Card).into());
            }
        }

        let mut element = shapes::element(shape);
        if let Element::Text(text) = &mut element {
            text.has_halo = !boxes.iter().any(|area| area.contains(text.at));
        }
        elements.push(element);
    }
    Layer { tooltip: piece.title, ..Layer::new(piece.class, elements) }
}
