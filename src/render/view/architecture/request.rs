//! The path of a chosen request: the cards and routes that it lights, and the numbered steps on those routes.
//!
//! The path follows from the design, whereas [`super::calls`] shows what one request did in a run.

use language::flow::{Flow, Hop, HopKind};
use pattern::architecture::Architecture;

use super::line::Metric;
use super::plan::{Card, Route};
use crate::drawing::Colour;

/// A flow, with the indexes that its blocks and edges have in the architecture.
pub struct RequestPath<'a> {
    blocks: Vec<usize>,
    legs: Vec<Leg<'a>>,
}

/// The use of an edge by a step.
struct Leg<'a> {
    edge: usize,
    number: Option<usize>,
    hop: &'a Hop,
}

impl<'a> RequestPath<'a> {
    pub fn of(flow: &'a Flow, architecture: &Architecture) -> RequestPath<'a> {
        let all = &architecture.blocks;
        let index = |name: &str| all.iter().position(|block| block.name == name);
        let edge = |hop: &Hop| architecture.edge_between(index(&hop.from)?, index(&hop.to)?);

        let mut legs = Vec::new();
        for step in &flow.steps {
            let leg = |hop| Some(Leg { edge: edge(hop)?, number: step.number, hop });
            legs.extend(step.hops.iter().filter_map(leg));
        }
        let blocks = (0..all.len()).filter(|block| flow.reaches(&all[*block].name)).collect();
        RequestPath { blocks, legs }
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

    /// The label of each step on a route, such as `2 charge`. Where room is short, its number is enough.
    pub(super) fn steps(&self, route: &Route) -> Vec<Metric> {
        let mut steps: Vec<Metric> = Vec::new();
        for Leg { number, hop, .. } in self.legs_of(route) {
            let number = number.map(|number| number.to_string()).unwrap_or_default();
            let text = format!("{number} {}", hop.label).trim().to_string();
            if !text.is_empty() && steps.iter().all(|known| known.texts[0] != text) {
                steps.push(Metric::coloured(text, Colour::Busy).or(number));
            }
        }
        steps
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
