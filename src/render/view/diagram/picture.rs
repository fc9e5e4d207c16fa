//! Draws a machine at one moment: its heading, its states with their tokens, and its arrows.

use super::layout::{Layout, Route};
use super::measures::{AIR, HEADING, NAME, RIM, name};
use super::moves::{Move, Transition};
use super::{Graph, roles, tokens};
use crate::cluster;
use crate::drawing::colours::{Owners, tone};
use crate::drawing::{Colour, Element, Font, Item, Path, Text};
use crate::geometry::{Point, Rect, point, polyline};
use crate::shape::Anchor;
use crate::text::{capital, clock, count};
use kernel::host::Status;
use kernel::prose;
use pattern::declare::{Info, Role, Tone};
use run::frame::{DETAILED, Frame, NodeFrame};

/// The length of an arrow's head, and the radius of its bends.
const HEAD: f64 = 7.0;
const BEND: f64 = 5.0;
/// A narrower heading has no room for both the whole title and the last transition.
const WORDY: f64 = 220.0;

/// The machine of a role, laid out for a room.
pub struct Machine {
    info: &'static Info,
    role: u8,
    pub(super) graph: Graph,
    /// The roles that share it, and their names.
    members: Vec<u8>,
    names: String,
    /// Its title with its subject, and without.
    titles: (String, &'static str),
    heading: Heading,
    width: f64,
    pub(super) layout: Layout,
    pub(super) token_diameter: f64,
}

/// What the line above a machine begins with. The last transition follows.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Heading {
    /// A title that names the role.
    Titled,
    /// A title without the role, whose name is in a list of this width at the end of the line.
    BeforeList(f64),
    /// Nothing, because the machine is in a panel with a title.
    Untitled,
}

/// A machine at one moment.
#[derive(Clone, Debug, PartialEq)]
pub struct MachinePicture {
    /// Its width and height.
    pub size: (f64, f64),
    /// The heading, the states, and then the tokens. Their descriptions are the text equivalent.
    pub items: Vec<Item>,
    /// The transitions.
    pub arrows: Vec<Arrow>,
}

/// A transition as it is drawn.
#[derive(Clone, Debug, PartialEq)]
pub struct Arrow {
    /// Which.
    pub transition: Transition,
    /// Whether it was the last to be taken.
    pub is_lit: bool,
    /// Its line, head and label.
    pub item: Item,
    /// The path data of its line and of the area of its label, on which it can be pressed.
    pub target: String,
}

/// Where a node is shown.
#[derive(Clone, Copy, PartialEq)]
enum Place {
    In(u8),
    Down,
    /// A client whose state says that it is served, although its response is overdue.
    Overdue,
}

impl Machine {
    /// Lays out the machine of a role. `roles` has the role of each node. It is higher than the room only if it has to be.
    pub fn new(
        info: &'static Info,
        roles: &[u8],
        role: u8,
        graph: Graph,
        room: (f64, f64),
        heading: Heading,
    ) -> Machine {
        let nodes = roles::node_count(info, roles, role);
        let names = roles::names(info, roles, role).join(", ");
        let titles = (format!("State machine: {names}"), "State machine");
        let members = roles::sharing(info, role);
        Machine {
            members,
            names,
            ..Machine::titled(info, role, graph, nodes, titles, room, heading)
        }
    }

    /// Lays out a machine for so many nodes, whatever their roles.
    pub(super) fn titled(
        info: &'static Info,
        role: u8,
        graph: Graph,
        nodes: usize,
        titles: (String, &'static str),
        room: (f64, f64),
        heading: Heading,
    ) -> Machine {
        let layout = Layout::of(&graph, nodes, (room.0, room.1 - HEADING));
        let token_diameter = tokens::diameter(nodes, &layout.states);
        let (members, names) = Default::default();
        Machine {
            info,
            role,
            graph,
            members,
            names,
            titles,
            heading,
            width: room.0,
            layout,
            token_diameter,
        }
    }

    /// The index of its role.
    pub fn role(&self) -> u8 {
        self.role
    }

    /// Its width and height.
    pub fn size(&self) -> (f64, f64) {
        (self.width, HEADING + self.layout.height)
    }

    /// Draws it with the nodes of its role in a frame. The heading names those that are in no state.
    pub fn draw(&self, frame: &Frame, owners: &Owners, last: Option<Move>) -> MachinePicture {
        self.draw_nodes(&frame.nodes, frame, owners, last)
    }

    /// The same with only some nodes of the frame.
    pub fn draw_nodes(
        &self,
        shown: &[NodeFrame],
        frame: &Frame,
        owners: &Owners,
        last: Option<Move>,
    ) -> MachinePicture {
        let states = self.declared().diagram.states;
        let last = last.filter(|last| {
            usize::from(last.transition.from.max(last.transition.to)) < states.len()
        });
        let lit = last.map(|last| (last, self.colour_of(last, frame, owners)));

        let nodes_at = |place: Place| -> Vec<&NodeFrame> {
            let members = shown.iter().filter(|node| self.members.contains(&node.role));
            members.filter(|node| self.place(node) == place).collect()
        };
        let mut items =
            self.heading_with(frame, lit, &nodes_at(Place::Down), &nodes_at(Place::Overdue));
        let outside = items.split_off(1);
        let mut all_tokens = Vec::new();
        for (&index, area) in self.graph.states.iter().zip(&self.layout.states) {
            let nodes = nodes_at(Place::In(index));
            let area = area.moved(point(0.0, HEADING));
            let state = self.state(index, area, &nodes, frame, owners);
            let look = |node: &NodeFrame| owners.look(self.info, node);
            // In the machine of one role, “participant 2” needs only its number.
            let name = |node: &NodeFrame| {
                let label = frame.labels.of(node.id);
                let number =
                    label.strip_prefix(&self.names).and_then(|rest| rest.strip_prefix(' '));
                number.unwrap_or(label).to_string()
            };
            all_tokens.extend(tokens::draw(
                &nodes,
                (&state.key, area),
                self.token_diameter,
                &look,
                &name,
            ));
            items.push(state);
        }
        items.extend(outside);
        items.append(&mut all_tokens);
        MachinePicture { size: self.size(), items, arrows: self.arrows(lit) }
    }

    pub(super) fn arrows(&self, lit: Option<(Move, Colour)>) -> Vec<Arrow> {
        let routes = self.layout.routes.iter().enumerate();
        routes.map(|(index, route)| self.arrow(index, route, lit)).collect()
    }

    /// The heading, followed by the nodes that are in no state, if there are any.
    pub(super) fn heading_with(
        &self,
        frame: &Frame,
        lit: Option<(Move, Colour)>,
        down: &[&NodeFrame],
        overdue: &[&NodeFrame],
    ) -> Vec<Item> {
        let outside = self.outside(down, overdue, frame);
        let right = outside.as_ref().map_or(self.heading_end(), |item| item.at.x - AIR);
        [self.heading(frame, lit, right)].into_iter().chain(outside).collect()
    }

    fn declared(&self) -> &'static Role {
        &self.info.roles[usize::from(self.role)]
    }

    fn name_of(&self, state: u8) -> String {
        name(self.graph.state(state))
    }

    /// The colour of a move is that of the state that it has led to, unless that is the colour of all arrows.
    fn colour_of(&self, last: Move, frame: &Frame, owners: &Owners) -> Colour {
        let to = last.transition.to;
        let is_there = |node: &&NodeFrame| node.status == Status::Up && node.state == to;
        let colour = match frame.nodes.get(last.node.index()).filter(is_there) {
            Some(node) => owners.look(self.info, node).state,
            None => tone(self.declared().diagram.states[usize::from(to)].tone),
        };
        if colour == Colour::Quiet { Colour::Ink } else { colour }
    }

    fn place(&self, node: &NodeFrame) -> Place {
        let shown = cluster::state::index(&self.info.roles[usize::from(node.role)], node);
        match node.status {
            Status::Down => Place::Down,
            _ if shown != node.state => Place::Overdue,
            _ => Place::In(node.state),
        }
    }

    fn heading_end(&self) -> f64 {
        match self.heading {
            Heading::BeforeList(list) => self.width - list,
            Heading::Titled | Heading::Untitled => self.width,
        }
    }

    fn title(&self) -> Text {
        let font = Font::bold(13.0);
        let (full, short) = &self.titles;
        let title = match self.heading {
            // The last transition matters more than the name of the role.
            Heading::Titled if font.width(full) < self.width / 2.0 => full.as_str(),
            Heading::BeforeList(_) if self.heading_end() < WORDY && !self.members.is_empty() => {
                "States"
            }
            Heading::Titled | Heading::BeforeList(_) => short,
            Heading::Untitled => "",
        };
        font.write(title, point(0.0, 13.0), Colour::Ink)
    }

    /// The nodes that are in no state, at the end of the heading: `n0 down, 3 waiting`.
    fn outside(&self, down: &[&NodeFrame], overdue: &[&NodeFrame], frame: &Frame) -> Option<Item> {
        let (mut brief, mut whole) = (Vec::new(), Vec::new());
        for (nodes, word) in [(down, "down"), (overdue, "waiting")] {
            brief.push(match nodes {
                [] => continue,
                [only] => format!("{} {word}", frame.labels.of(only.id)),
                _ => format!("{} {word}", count(nodes.len() as u64)),
            });
            whole.push(format!("{}: {}", capital(word), occupants(nodes, frame)));
        }
        if brief.is_empty() {
            return None;
        }

        let (font, end) = (Font::bold(12.0), self.heading_end() - RIM);
        let text = font.shorten(&brief.join(", "), end - self.title().area().right - AIR);
        let colour = if down.is_empty() { tone(Tone::Trying) } else { Colour::Fault };
        let at = point(end - font.width(&text), 0.0);
        let elements = vec![font.write(&text, point(0.0, 13.0), colour).into()];
        Some(Item { at, ..Item::new("outside", whole.join(". "), elements) })
    }

    /// The title, and who took the last transition and when, in as many words as have room before `right`.
    fn heading(&self, frame: &Frame, lit: Option<(Move, Colour)>, right: f64) -> Item {
        let title = self.title();
        let left = if title.text.is_empty() { 0.0 } else { title.area().right + AIR };
        let (mut elements, mut description) = (vec![title.into()], self.titles.0.clone());

        if let Some((Move { transition, node, at }, colour)) = lit {
            let (from, to) = (self.name_of(transition.from), self.name_of(transition.to));
            let (label, at) = (frame.labels.of(node), clock(at));
            let forms = [
                format!("{label}: {from} → {to} at {at}"),
                format!("{from} → {to} at {at}"),
                format!("{label} at {at}"),
                format!("at {at}"),
            ];
            let font = Font::plain(12.0);
            let text = font.first_fitting(&forms, right - left).unwrap_or_default();
            elements.push(font.write(text, point(left, 13.0), colour).into());
            description += &format!(". Last transition: {label} from {from} to {to} at {at}");
        }
        Item::new("heading", description, elements)
    }

    /// A state, which is tinted while a node is in it.
    fn state(
        &self,
        index: u8,
        area: Rect,
        nodes: &[&NodeFrame],
        frame: &Frame,
        owners: &Owners,
    ) -> Item {
        let state = self.graph.state(index);
        let running = nodes.iter().filter(|node| node.status == Status::Up);
        let mut colours = running.map(|node| owners.look(self.info, node).state);
        let colour = match colours.next() {
            Some(first) if colours.all(|other| other == first) => first,
            // Rival leaders keep their own colours.
            Some(_) => Colour::Quiet,
            None => tone(state.tone),
        };
        self.state_box(index, area, colour, !nodes.is_empty(), &occupants(nodes, frame))
    }

    pub(super) fn state_box(
        &self,
        index: u8,
        area: Rect,
        colour: Colour,
        is_occupied: bool,
        occupants: &str,
    ) -> Item {
        let outline = Path::rounded(area, 12.0).stroked(colour, 1.2);
        let outline = if is_occupied { outline.tinted(colour) } else { outline };

        let name = self.name_of(index);
        let written = NAME.shorten(&name, area.width() - AIR / 2.0);
        let text = NAME.write(&written, point(area.centre().x, area.top + 17.0), Colour::Ink);
        let elements = vec![outline.into(), text.anchored(Anchor::Middle).into()];
        Item::new(&format!("state {index}"), format!("{name}: {occupants}"), elements)
    }

    fn arrow(&self, index: usize, route: &Route, lit: Option<(Move, Colour)>) -> Arrow {
        let Route { edge, strokes, label } = route;
        let transition = Transition { role: self.role, from: edge.from, to: edge.to };
        let lit = lit.filter(|(last, _)| last.transition == transition);
        let (colour, width) = lit.map_or((Colour::Quiet, 1.2), |(_, colour)| (colour, 2.6));

        // The line ends inside the head, which a thick one would otherwise blunt.
        let mut strokes = strokes.clone();
        let mut head = String::new();
        if let Some([.., before, tip]) = strokes.last_mut().map(Vec::as_mut_slice) {
            let along = (*tip - *before).unit();
            let (base, side) = (*tip - along * HEAD, along.turned() * (2.6 + width * 0.7));
            head = polyline(&[*tip, base + side, base - side]) + "Z";
            *tip = base + along;
        }
        let line: String = strokes.iter().map(|corners| bent(corners)).collect();
        let areas = label.iter().map(|text| polyline(&text.area().grown(-4.0).corners()) + "Z");
        let target = line.clone() + &areas.collect::<String>();

        let mut elements: Vec<Element> = vec![
            Path::new(line).stroked(colour, width).into(),
            Path::new(head).filled(colour).into(),
        ];
        elements.extend(label.iter().map(|text| Element::from(Text { colour, ..text.clone() })));
        let description =
            format!("{} to {}: {}", self.name_of(edge.from), self.name_of(edge.to), edge.label);
        let key = format!("arrow {index}");
        let item = Item { at: point(0.0, HEADING), ..Item::new(&key, description, elements) };
        Arrow { transition, is_lit: lit.is_some(), item, target }
    }
}

impl MachinePicture {
    /// All that is drawn, for pictures in which nothing can be pressed.
    pub fn into_items(self) -> Vec<Item> {
        self.arrows.into_iter().map(|arrow| arrow.item).chain(self.items).collect()
    }
}

/// Some nodes in words: their labels, or their numbers if there are many.
pub(super) fn occupants(nodes: &[&NodeFrame], frame: &Frame) -> String {
    let remark = |status| if status == Status::Paused { " (paused)" } else { "" };
    let named = |node: &&NodeFrame| format!("{}{}", frame.labels.of(node.id), remark(node.status));
    let counted = |status| match nodes.iter().filter(|node| node.status == status).count() {
        0 => None,
        number => Some(format!("{}{}", prose::count(number, "node"), remark(status))),
    };
    let words: Vec<String> = match nodes.len() {
        0 => return "no node".into(),
        1..=DETAILED => nodes.iter().map(named).collect(),
        _ => [Status::Up, Status::Paused, Status::Down].into_iter().filter_map(counted).collect(),
    };
    words.join(", ")
}

/// The path data of a line with round corners.
fn bent(corners: &[Point]) -> String {
    let [first, .., last] = corners else { return String::new() };
    let mut data = format!("M{first}");
    for bend in corners.windows(3) {
        let near =
            |end: Point| bend[1] + (end - bend[1]).unit() * BEND.min(end.distance(bend[1]) / 2.0);
        data += &format!("L{}Q{} {}", near(bend[0]), bend[1], near(bend[2]));
    }
    data + &format!("L{last}")
}
