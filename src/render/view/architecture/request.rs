//! The path of a chosen request: the cards and routes that it lights, and the numbered labels of its steps.
//!
//! The path follows from the design, whereas [`super::calls`] shows what one request did in a run.

use language::flow::{Flow, Hop, HopKind};
use pattern::architecture::Architecture;

use super::gesture::Grip;
use super::labels::{INDENT, List, Room};
use super::name;
use super::plan::{Card, Plan, Route};
use super::scene::{Item, Subject};
use crate::drawing::{Colour, Element, Font};
use crate::geometry::{Point, Rect, point};

const FONT: Font = Font::bold(12.0);
/// A route lists this many steps, and counts the others.
const MOST_STEPS: usize = 4;
/// The distance that labels keep from cards.
const CLEARANCE: f64 = 3.0;

/// A flow, with the indexes that its blocks and edges have in the architecture.
pub struct RequestPath<'a> {
    blocks: Vec<usize>,
    legs: Vec<Leg<'a>>,
    steps: Vec<NumberedStep>,
}

/// The use of an edge by a step.
struct Leg<'a> {
    edge: usize,
    number: Option<usize>,
    hop: &'a Hop,
}

struct NumberedStep {
    number: usize,
    block: usize,
    callee: Option<usize>,
}

impl<'a> RequestPath<'a> {
    pub fn of(flow: &'a Flow, architecture: &Architecture) -> RequestPath<'a> {
        let all = &architecture.blocks;
        let index = |name: &str| all.iter().position(|block| block.name == name);
        let edge = |hop: &Hop| architecture.edge_between(index(&hop.from)?, index(&hop.to)?);

        let mut legs = Vec::new();
        let mut steps = Vec::new();
        for step in &flow.steps {
            let leg = |hop| Some(Leg { edge: edge(hop)?, number: step.number, hop });
            legs.extend(step.hops.iter().filter_map(leg));
            if let Some((number, block)) = step.number.zip(index(&step.id.operation.block)) {
                let callee = step.hops.first().and_then(|hop| index(&hop.to));
                steps.push(NumberedStep { number, block, callee });
            }
        }
        let blocks = (0..all.len()).filter(|block| flow.reaches(&all[*block].name)).collect();
        RequestPath { blocks, legs, steps }
    }

    pub(super) fn reaches(&self, card: &Card) -> bool {
        card.blocks.iter().any(|block| self.blocks.contains(block))
    }

    pub(super) fn takes(&self, route: &Route) -> bool {
        self.legs_of(route).next().is_some()
    }

    /// Whether a route carries more of the request than fallbacks and events.
    pub(super) fn waits_on(&self, route: &Route) -> bool {
        self.legs_of(route).any(|leg| leg.hop.kind == HopKind::Call)
    }

    /// The numbers of the steps that have no route: work, and calls within a folded group.
    pub(super) fn steps_within(&self, card: &Card) -> Vec<usize> {
        let is_folded = |callee| card.blocks.len() > 1 && card.blocks.contains(&callee);
        let own = self.steps.iter().filter(|step| card.blocks.contains(&step.block));
        own.filter(|step| step.callee.is_none_or(is_folded)).map(|step| step.number).collect()
    }

    /// The steps of a route, for those who do not see its labels.
    pub(super) fn words(&self, route: &Route) -> Vec<String> {
        let words = |leg: &Leg| Some(format!("step {} ({})", leg.number?, leg.hop.label));
        self.legs_of(route).filter_map(words).collect()
    }

    fn legs_of(&self, route: &Route) -> impl Iterator<Item = &Leg<'a>> {
        self.legs.iter().filter(move |leg| route.edges.contains(&leg.edge))
    }
}

/// The labels of a request's steps. Placing them is too slow for every frame, so they are kept until something moves.
#[derive(Default)]
pub struct StepLabels {
    surroundings: Surroundings,
    elements: Vec<Element>,
}

/// All that the places of the labels depend on.
#[derive(Default, PartialEq)]
struct Surroundings {
    stage: Rect,
    taken: Vec<Rect>,
    lines: Vec<LitLine>,
}

#[derive(PartialEq)]
struct LitLine {
    points: Vec<Point>,
    captions: Vec<Caption>,
}

#[derive(PartialEq)]
struct Caption {
    number: Option<usize>,
    text: String,
}

impl StepLabels {
    /// The labels for the routes among the `items`. They avoid the other items.
    pub fn draw(&mut self, path: &RequestPath, plan: &Plan, items: &[Item]) -> Item {
        let surroundings = Surroundings::of(path, plan, items);
        if surroundings != self.surroundings {
            *self = StepLabels { elements: surroundings.place(), surroundings };
        }
        Item::new(Subject::Annotation, String::new(), Rect::default(), self.elements.clone())
    }
}

impl Surroundings {
    fn of(path: &RequestPath, plan: &Plan, items: &[Item]) -> Surroundings {
        let mut taken = Vec::new();
        let mut lines = Vec::new();
        for item in items {
            match item.subject {
                Subject::Route(index) if path.takes(&plan.routes[index]) => {
                    lines.push(LitLine::of(path, &plan.routes[index]));
                }
                Subject::Grip(Grip::Card(_)) | Subject::Replica(_) => {
                    taken.push(item.area.grown(CLEARANCE));
                }
                _ => {}
            }

            // Metrics change in every frame, so they count with their whole card or their whole room.
            for element in &item.elements {
                let Element::Text(text) = element else { continue };
                let area = text.area();
                let mut rooms = plan.routes.iter().filter_map(|route| route.label);
                if !taken.iter().any(|other| other.covers(area)) {
                    let room = rooms.find(|room| text.has_halo && room.contains(area.centre()));
                    taken.push(room.unwrap_or(area).grown(2.0 * CLEARANCE));
                }
            }
        }
        let (width, height) = plan.size;
        Surroundings { stage: Rect::spanned(Point::default(), point(width, height)), taken, lines }
    }

    fn place(&self) -> Vec<Element> {
        let lines = self.lines.iter().map(|line| &line.points[..]).collect();
        let taken = self.taken.clone();
        let mut room = Room { stage: self.stage, taken, lines, font: FONT };

        let mut elements = Vec::new();
        for LitLine { points, captions } in
            self.lines.iter().filter(|line| !line.captions.is_empty())
        {
            let entries = captions.iter().take(MOST_STEPS).map(|caption| &*caption.text).collect();
            let remark = match captions.len().saturating_sub(MOST_STEPS) {
                0 => String::new(),
                more => format!("+{more} more"),
            };

            let labels = room.take(&List { line: points, entries, remark: &remark });
            for (caption, mut label) in captions.iter().zip(labels) {
                elements.extend(label.leader_line(Colour::Busy));
                match caption.number {
                    Some(number) => elements.extend(label.number(number, Colour::Busy)),
                    None => label.area = label.area.moved(point(-INDENT / 2.0, 0.0)),
                }
                elements.extend(label.text(Colour::Busy));
            }
        }
        elements
    }
}

impl LitLine {
    fn of(path: &RequestPath, route: &Route) -> LitLine {
        let ends = route.points.first().zip(route.points.last());
        let gap = ends.map_or(0.0, |(start, end)| (end.x - start.x).abs());

        let mut captions = Vec::new();
        for leg in path.legs_of(route) {
            let text = wrapped(&leg.hop.label, gap - INDENT - 2.0 * CLEARANCE);
            let caption = Caption { number: leg.number, text };
            if (leg.number.is_some() || !caption.text.is_empty()) && !captions.contains(&caption) {
                captions.push(caption);
            }
        }
        LitLine { points: route.points.clone(), captions }
    }
}

/// Breaks a label between its words, so that it fits between two cards if its longest word does.
fn wrapped(label: &str, room: f64) -> String {
    let room = name::words(label).iter().map(|word| FONT.width(word)).fold(room, f64::max);
    let lines = name::lines(label, FONT, room);
    lines.iter().map(|line| line.trim_end()).collect::<Vec<_>>().join("\n")
}
