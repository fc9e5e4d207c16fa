//! Measures what a plan promises.

use pattern::architecture::Architecture;

use super::super::labels::ASTRIDE;
use super::super::{HEADLINE, Plan, Route, curve};
use crate::drawing::Font;
use crate::geometry::{Rect, crossing};

fn meets(route: &Route, area: Rect) -> bool {
    curve::meets(&route.points, area)
}

/// The routes without those between two regions, which may be on standby.
fn local_routes(plan: &Plan) -> Vec<&Route> {
    let frame =
        |card: usize| plan.frames.iter().position(|frame| frame.area.covers(plan.cards[card].area));
    let is_local =
        |route: &&Route| frame(route.from).zip(frame(route.to)).is_none_or(|(from, to)| from == to);
    plan.routes.iter().filter(is_local).collect()
}

/// Everything that is wrong with a plan.
pub fn flaws(architecture: &Architecture, plan: &Plan) -> Vec<String> {
    let mut flaws = Vec::new();
    let mut require = |holds: bool, what: &str, name: &str| {
        if !holds {
            flaws.push(format!("{name} {what}"));
        }
    };
    let stage = Rect { left: 0.0, top: HEADLINE, right: plan.size.0, bottom: plan.size.1 };
    let local = local_routes(plan);
    let headers: Vec<Rect> =
        plan.frames.iter().flat_map(|it| [&it.zones[..], &[it.title]].concat()).collect();
    for (index, card) in plan.cards.iter().enumerate() {
        let (area, name) = (card.area, &card.title);
        require(stage.covers(area.grown(11.0)), "leaves the stage", name);
        require(area.width() >= 72.0, "is too narrow", name);
        require(headers.iter().all(|it| !it.overlaps(area.grown(13.0))), "covers a header", name);
        for other in &plan.cards[..index] {
            require(!area.grown(18.0).overlaps(other.area), "crowds a card", name);
            let is_group = card.blocks.len().max(other.blocks.len()) > 1;
            require(
                !is_group || other.title != *name || other.blocks == card.blocks,
                "is ambiguous",
                name,
            );
        }
        for frame in &plan.frames {
            let is_member = |it| architecture.region_of(it) == Some(frame.region);
            match card.nodes.iter().copied().any(is_member) {
                true => require(frame.area.covers(area.grown(13.0)), "leaves its frame", name),
                false => require(!frame.area.overlaps(area.grown(11.0)), "is in a frame", name),
            }
        }
    }
    for (index, block) in architecture.blocks.iter().enumerate() {
        let cards = || plan.cards.iter().filter(|it| it.blocks.contains(&index));
        let is_shown_once = |node| cards().filter(|it| it.nodes.contains(&node)).count() == 1;
        require(block.ids().all(is_shown_once), "has a node that is not shown once", &block.name);
    }
    for (index, edge) in architecture.edges.iter().enumerate() {
        let has = |card: usize, block| plan.cards[card].blocks.contains(&block);
        let is_folded =
            |it| has(it, edge.from) && has(it, edge.to) && plan.cards[it].blocks.len() > 1;
        let is_drawn = plan
            .routes
            .iter()
            .any(|it| it.edges.contains(&index) && has(it.from, edge.from) && has(it.to, edge.to));
        let name = &architecture.blocks[edge.from].name;
        require(is_drawn || (0..plan.cards.len()).any(is_folded), "has lost an edge", name);
    }
    for (index, route) in plan.routes.iter().enumerate() {
        let name = &format!("{} -> {}", plan.cards[route.from].title, plan.cards[route.to].title);
        require(route.points.iter().all(|it| stage.contains(*it)), "leaves the stage", name);
        require(
            plan.cards.iter().all(|it| !meets(route, it.area.grown(-0.5))),
            "crosses a card",
            name,
        );
        for (card, end) in
            [(route.from, route.points[0]), (route.to, route.points[route.points.len() - 1])]
        {
            require(plan.cards[card].area.grown(0.5).contains(end), "misses its card", name);
        }
        let Some(label) = route.label else { continue };
        let labels = plan.routes[..index].iter().filter_map(|it| it.label);
        let mut others =
            plan.cards.iter().map(|it| it.area).chain(labels).chain(headers.iter().copied());
        require(
            stage.covers(label) && !others.any(|it| it.overlaps(label)),
            "has a covered label",
            name,
        );
        let is_clear =
            |other: &&Route| !meets(other, label) || *other == route && label.height() == ASTRIDE;
        require(local.iter().all(is_clear), "has a crossed label", name);
        require(meets(route, label.grown(12.0)), "has a distant label", name);
    }
    for (index, frame) in plan.frames.iter().enumerate() {
        let name = &architecture.regions[frame.region].whole.name;
        require(stage.covers(frame.area), "leaves the stage", name);
        require(
            plan.frames[..index].iter().all(|it| !it.area.overlaps(frame.area)),
            "overlaps a frame",
            name,
        );
        require(frame.area.covers(frame.title), "has its title outside", name);
        require(frame.title.width() >= Font::bold(12.0).width(name), "is cut", name);
        let is_clear =
            |it: &Rect| frame.area.covers(*it) && !it.overlaps(frame.title) && it.width() >= 9.0;
        require(frame.zones.iter().all(is_clear), "has a misplaced zone", name);
    }
    flaws
}

/// How many pairs of routes cross.
pub fn crossings(plan: &Plan) -> usize {
    let mut count = 0;
    let routes = local_routes(plan);
    for (index, route) in routes.iter().enumerate() {
        for other in &routes[..index] {
            let crosses = |a: &[_]| {
                other.points.windows(2).any(|b| crossing(a[0], a[1], b[0], b[1]).is_some())
            };
            count += usize::from(route.points.windows(2).any(crosses));
        }
    }
    count
}
