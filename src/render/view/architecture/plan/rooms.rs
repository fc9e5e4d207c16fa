//! Makes the plan of a layout for the room that it is shown in: a stage, a document's column or a thumbnail.

use super::condense::condense;
use super::curve::{self, Curve};
use super::spots::Spots;
use super::upright::Rows;
use super::{
    Card, Density, HEADLINE, Layout, MARGIN, Plan, Route, frames, inverse, labels, routes,
};
use crate::geometry::{Rect, clamp, point};

/// The scale at which the smallest text has 12 px. A diagram that cannot be condensed to fit at it is scaled down.
pub const LEGIBLE: f64 = 1.0;
/// A small diagram is magnified until it fills this share of its stage's width.
const FILLED: f64 = 0.94;
/// The most that it is magnified on a stage of the usual size, and on the largest.
const MAGNIFIED: (f64, f64) = (1.4, 2.0);
/// A narrower stage gets an upright arrangement.
pub const NARROW: f64 = 480.0;
/// The gaps between its rows, the most comfortable first.
const ROW_GAPS: [f64; 3] = [44.0, 32.0, 24.0];
/// Filled rows hide the layers, so they have to make the diagram this much larger.
const FILLED_GAIN: f64 = 1.2;
const USUAL_STAGE: (f64, f64) = (1_100.0, 500.0);

/// Cards and curves, before they are moved into their room.
struct Draft {
    spots: Spots,
    density: Density,
    curves: Vec<Curve>,
    /// What they need, with margins, the headline and the key.
    bounds: Rect,
}

/// The scale at which an area fills a room.
fn filling(area: Rect, (width, height): (f64, f64)) -> f64 {
    (width.max(1.0) / area.width()).min(height.max(1.0) / area.height())
}

/// The scale at which an area is shown if the height of the stage allows it.
fn magnification(area: Rect, (width, height): (f64, f64)) -> f64 {
    let (usual_width, usual_height) = USUAL_STAGE;
    let (usual, largest) = MAGNIFIED;
    let most = clamp(usual * (width / usual_width).min(height / usual_height), usual, largest);
    clamp(FILLED * width / area.width(), LEGIBLE, most)
}

/// The part of the plane that a stage shows, with an area in its middle.
fn window(area: Rect, stage @ (width, height): (f64, f64)) -> Rect {
    let scale = filling(area, stage).min(magnification(area, stage));
    Rect::around(area.centre(), width.max(1.0) / scale, height.max(1.0) / scale)
}

impl Layout {
    /// The plan for a room in which it is not scaled. It has that size, or more if it cannot be condensed so far.
    pub fn within(&self, room @ (width, height): (f64, f64)) -> Plan {
        let draft = self.condensed(room);
        let size = (width.max(draft.bounds.width()), height.max(draft.bounds.height()));
        Plan {
            size,
            ..self.finish(
                &draft,
                Rect::around(draft.bounds.centre(), width, height).union(draft.bounds),
            )
        }
    }

    /// The plan for a column of this width, as high as it needs to be.
    pub fn in_column(&self, width: f64) -> Plan {
        let draft = self.condensed((width, f64::MAX));
        self.finish(&draft, Rect::around(draft.bounds.centre(), width, 0.0).union(draft.bounds))
    }

    /// The plan for a stage. It has the proportions of that, and is to be scaled to its size.
    pub fn on_stage(&self, stage: (f64, f64)) -> Plan {
        self.on_stage_keeping(stage, &mut None)
    }

    /// The same after an edit. `shown` is the part of the layout that the stage showed before. It moves no further than
    /// it must, and keeps its scale while the diagram fits and is legible.
    pub fn on_stage_keeping(&self, stage: (f64, f64), shown: &mut Option<Rect>) -> Plan {
        let (width, height) = stage;
        let is_narrow = width < NARROW && !self.cards.is_empty();
        let mut draft = if is_narrow { self.fitted_upright(stage) } else { self.condensed(stage) };
        let scale = magnification(draft.bounds, stage);
        if draft.density == Density::Compact && scale > LEGIBLE && !is_narrow {
            // Larger cards are a better use of the height than the gaps between them.
            draft = self.fitted(Density::Compact, (width, height / scale));
        }

        let bounds = draft.bounds;
        let kept = shown.filter(|shown| shown.width() * LEGIBLE <= width + 0.5).and_then(|shown| {
            let spare = point(shown.width() - bounds.width(), shown.height() - bounds.height());
            let centres = Rect::around(bounds.centre(), spare.x, spare.y);
            (spare.x.min(spare.y) >= 0.0)
                .then(|| shown.moved(centres.clamp(shown.centre()) - shown.centre()))
        });
        self.finish(&draft, *shown.insert(kept.unwrap_or_else(|| window(bounds, stage))))
    }

    /// The same while cards are arranged: if there is room, nothing is condensed, so a card stays where it is dropped.
    /// `shown` changes only if something is outside.
    pub fn for_arranging(&self, stage: (f64, f64), shown: &mut Option<Rect>) -> Plan {
        let draft = self.draft(self.spots.clone(), Density::Full);
        if filling(draft.bounds, stage) < LEGIBLE || stage.0 < NARROW {
            return self.on_stage_keeping(stage, shown);
        }
        shown.take_if(|shown| !shown.grown(1.0).covers(draft.bounds));
        self.finish(&draft, *shown.get_or_insert(window(draft.bounds, stage)))
    }

    /// The size of its plan with compact cards as close together as they get, and with full ones.
    pub fn least_sizes(&self) -> [(f64, f64); 2] {
        [Density::Compact, Density::Full].map(|density| {
            let bounds = self.fitted(density, (0.0, 0.0)).bounds;
            (bounds.width(), bounds.height())
        })
    }

    /// The rows that a stage shows the largest. Those that are wider than it is are scaled down, and save height.
    fn fitted_upright(&self, stage @ (width, _): (f64, f64)) -> Draft {
        let size = |rows: Rows, spots: &Spots| {
            let mut bounds = spots.bounds().grown(MARGIN);
            bounds.top -= HEADLINE + self.sizes.key;
            filling(bounds, stage).min(LEGIBLE)
                / if rows == Rows::Filled { FILLED_GAIN } else { 1.0 }
        };
        let mut best = (0.0, Spots::default());
        for rows in [Rows::ByLayer, Rows::Filled] {
            for (widening, gap) in
                [1.0, 1.25, 1.5, 2.0].into_iter().flat_map(|times| ROW_GAPS.map(|gap| (times, gap)))
            {
                let spots = self.upright(rows, widening * width - 2.0 * MARGIN, gap);
                if size(rows, &spots) > best.0 {
                    best = (size(rows, &spots), spots);
                }
            }
        }
        self.draft(best.1, Density::Compact)
    }

    /// Full cards if they fit their room, and else compact ones.
    fn condensed(&self, room: (f64, f64)) -> Draft {
        let full = self.fitted(Density::Full, room);
        if filling(full.bounds, room) >= 1.0 { full } else { self.fitted(Density::Compact, room) }
    }

    fn fitted(&self, density: Density, room @ (width, height): (f64, f64)) -> Draft {
        let attempt = |beside: f64, above: f64| {
            self.draft(
                condense(&self.spots, &self.sizes, density, (width - beside, height - above)),
                density,
            )
        };
        let draft = attempt(2.0 * MARGIN, 2.0 * MARGIN + HEADLINE + self.sizes.key);

        // Routes around the outermost cards can need more than the margin.
        let (inner, outer) = (draft.spots.bounds(), draft.bounds);
        match filling(outer, room) < 1.0 && filling(inner, room) > 1.0 {
            true => attempt(outer.width() - inner.width(), outer.height() - inner.height()),
            false => draft,
        }
    }

    fn draft(&self, spots: Spots, density: Density) -> Draft {
        let curves = routes::of(&self.graph, &spots, &self.waypoints_in(&spots));
        let lines = curves.iter().map(|curve| curve::bounds(&curve.points()).grown(4.0));
        let all = lines.fold(spots.bounds().grown(MARGIN), Rect::union);
        let bounds = Rect {
            left: all.left.floor(),
            top: all.top.floor() - HEADLINE,
            right: all.right.ceil(),
            bottom: all.bottom.ceil() + self.sizes.key,
        };
        Draft { spots, density, curves, bounds }
    }

    /// The plan that shows this part of a draft.
    fn finish(&self, draft: &Draft, window: Rect) -> Plan {
        let shift = point(-window.left.round(), -window.top.round());
        let dropped = self.dropped(&draft.spots, window);
        let curves = match self.places[..] {
            [] => &draft.curves,
            _ => &routes::of(&self.graph, &dropped.spots, &dropped.waypoints),
        };

        let card = |vertex: &usize| Card {
            area: dropped.spots.all[*vertex].area.moved(shift),
            ..self.cards[*vertex].clone()
        };
        let cards = self.reading.iter().map(card).collect();

        let indices = inverse(&self.reading);
        let mut routes = Vec::new();
        for (link, curve) in self.graph.all_links().zip(curves) {
            let [from, to] = link.ends().map(|vertex| indices[vertex]);
            let curve = curve.moved(shift);
            let edges = link.edges.clone();
            routes.push(Route {
                from,
                to,
                edges,
                path: curve.path(),
                points: curve.points(),
                label: None,
            });
        }

        let usual = self.graph.links.len();
        let frames = self.regions.iter().enumerate().filter_map(|(index, region)| {
            Some(frames::with_header(
                index,
                region,
                dropped.frames[index]?.moved(shift),
                &routes[..usual],
            ))
        });
        let frames = frames.collect();

        let size = (window.width(), window.height());
        let mut plan = Plan { size, density: draft.density, cards, routes, frames };
        labels::place(&mut plan, &self.sizes.labels, usual);
        plan
    }
}

/// The part of a plan in which something is drawn.
pub fn used_area(plan: &Plan) -> Rect {
    let cards = plan.cards.iter().map(|card| card.area);
    let frames = plan.frames.iter().map(|frame| frame.area);
    let labels = plan.routes.iter().filter_map(|route| route.label);
    let routes = plan.routes.iter().map(|route| curve::bounds(&route.points));
    cards
        .chain(frames)
        .chain(labels)
        .chain(routes)
        .reduce(Rect::union)
        .unwrap_or_default()
        .grown(MARGIN)
}
