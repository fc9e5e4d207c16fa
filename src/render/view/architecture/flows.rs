//! Which routes of a plan are in use at a moment.
//!
//! A block in several regions has a card in each, and the plan has a route for every pair of cards that can ever
//! exchange calls. So after a failover other routes are drawn, and nothing moves.

use std::borrow::Cow;

use pattern::statistics::{Counted, Counter};

use super::plan::{Card, Plan, Route};
use super::readings::Readings;

/// A route that is drawn.
pub(super) struct Flow<'a> {
    /// Its index in the plan.
    pub(super) index: usize,
    /// The route, in its present direction.
    pub(super) route: Cow<'a, Route>,
    /// Its share of the calls along its edges.
    pub(super) share: f64,
    /// Replication has no direction while both ends have a primary, or there is none.
    pub(super) is_directed: bool,
}

/// The routes in use.
pub(super) fn of<'a>(plan: &'a Plan, readings: &Readings) -> Vec<Flow<'a>> {
    let network = Network { plan, readings };
    let flows = plan.routes.iter().enumerate().filter_map(|(index, route)| {
        let whole = Flow { index, route: Cow::Borrowed(route), share: 1.0, is_directed: true };
        match route.edges[..] {
            [] => network.replication(whole),
            _ => Some(Flow { share: network.share(route)?, ..whole }),
        }
    });
    flows.collect()
}

struct Network<'a> {
    plan: &'a Plan,
    readings: &'a Readings<'a>,
}

impl Network<'_> {
    /// The share of its edges' calls that a route carries; `None` if its card sends them elsewhere.
    fn share(&self, route: &Route) -> Option<f64> {
        let parts = route.edges.iter().map(|edge| self.readings.architecture.part_of_edge(*edge));
        let alternatives = self.plan.routes.iter().filter(|other| other.edges == route.edges);
        let alternatives: Vec<&Route> = alternatives.collect();
        if alternatives.len() == 1 {
            return Some(1.0);
        }

        let (mut all, mut from_card, mut own) = (0, 0, 0);
        let [callers, callees] = [route.from, route.to].map(|card| &self.plan.cards[card].nodes);
        for Counter { subject, total } in parts.flat_map(|part| self.readings.growth(part)) {
            let Counted::Attempts { from, to } = subject else { continue };
            all += total;
            if callers.contains(&from) {
                from_card += total;
                own += if callees.contains(&to) { total } else { 0 };
            }
        }
        if from_card > 0 {
            return (own > 0).then(|| own as f64 / all as f64);
        }

        // A card that sends nothing keeps its arrow. Calls that a breaker or a pool holds back have no destination.
        let usual = alternatives.iter().filter(|other| self.is_usual(other, &alternatives));
        self.is_usual(route, &alternatives)
            .then(|| if all > 0 { 0.0 } else { 1.0 / usual.count() as f64 })
    }

    /// Whether calls would take a route: they go to a primary, or else stay in their region if they can.
    fn is_usual(&self, route: &Route, alternatives: &[&Route]) -> bool {
        let cards = &self.plan.cards;
        let region = |card: usize| self.readings.architecture.region_of(cards[card].nodes[0]);
        let rank = |to: usize| (self.has_primary(&cards[to]), region(to) == region(route.from));
        let mut rivals =
            alternatives.iter().filter(|other| other.from == route.from && other.to != route.to);
        rivals.all(|other| rank(other.to) <= rank(route.to))
    }

    /// Turns replication so that it leaves the primary. There is none between two of its replicas.
    fn replication<'r>(&self, mut flow: Flow<'r>) -> Option<Flow<'r>> {
        let cards = &self.plan.cards;
        let [from, to] = [flow.route.from, flow.route.to].map(|card| &cards[card]);
        let mut of_store = cards.iter().filter(|card| card.blocks == from.blocks);

        match (self.has_primary(from), self.has_primary(to)) {
            (true, false) => {}
            (false, true) => {
                let route = flow.route.to_mut();
                std::mem::swap(&mut route.from, &mut route.to);
                route.points.reverse();
            }
            (false, false) if of_store.any(|card| self.has_primary(card)) => return None,
            _ => flow.is_directed = false,
        }
        Some(flow)
    }

    fn has_primary(&self, card: &Card) -> bool {
        card.nodes.iter().any(|node| self.readings.status(*node).is_some_and(|status| status.leads))
    }
}
