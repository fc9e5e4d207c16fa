//! Shares the scene between the cluster, the figure and the state machine.
//!
//! Each says what it needs at the start of its run, so nothing moves while that plays. A few arrangements are tried with
//! many proportions, and the one that leaves the least to be desired wins:
//!
//! ```text
//! cluster │ figure     cluster │ figure     cluster │ figure     cluster
//!         │ machine    machine │            ── machine ──        figure
//!                                                                machine
//! ```
//!
//! Where that would cut the cluster or the figure, the machine lies below the scene, which then scrolls. The cluster is
//! in the top left corner. A phone shows one part at a time, with tabs. A design has one card, for its request
//! and its machines, and tabs too if its diagram would not fit beside that.

#[cfg(test)]
mod tests;

use crate::diagram::{Graph, measures};
use crate::figure::{self, SMALLEST};
use crate::geometry::{Rect, clamp};
use kernel::time::Time;
use run::Sim;

/// The space between the outline of a card and its drawing, at each side and at the top and bottom.
pub const PADDING: (f64, f64) = (13.0, 9.0);
/// The space between cards, and between them and the sides of the scene.
const GAP: f64 = 10.0;
/// The space above and below the cards.
const RIM: f64 = 3.0;
/// So much of a card below the scene is in sight: its title, which shows that there is more. Tabs are as high.
const PEEK: f64 = 32.0;
/// In a larger scene, as in slides and on large screens, the cards are magnified.
const LARGEST: (f64, f64) = (1_440.0, 720.0);
/// A scene that is both narrower and lower has no room for two parts.
const SMALL: (f64, f64) = (560.0, 380.0);
/// A narrower scene is a phone. Sharing it would leave no room for the labels of messages.
const PHONE: f64 = 440.0;

/// The least width of the card beside a design, and its greatest share of the scene.
const REQUEST_MIN: f64 = 400.0;
const REQUEST_SHARE: f64 = 0.44;
/// Few requests pass more blocks.
const LIFELINES_MAX: usize = 7;

/// A narrower scene is a tablet or a half of a comparison, where the machine gives way more readily.
const WIDE: f64 = 900.0;

/// The costs of an arrangement. An unmet wish costs less than 1.
mod cost {
    /// A part has less than the least that it needs.
    pub const CUT: f64 = 4.0;
    /// The figure is not wholly in sight: in an upright scene, which users expect to scroll, and in another.
    pub const FIGURE_BELOW: (f64, f64) = (1.5, 14.0);
    /// None of the figure is in sight.
    pub const FIGURE_HIDDEN: f64 = 18.0;
    /// The figure's second panel has no room.
    pub const PANEL_MISSING: f64 = 3.5;
    /// The machine is not in sight, in a wide and in a narrow scene.
    pub const MACHINE_BELOW: (f64, f64) = (7.0, 0.3);
    /// The machine is elsewhere than below the figure, where users find it in most patterns.
    pub const UNUSUAL: f64 = 0.2;
    /// The cluster has all of the width instead of a half; less for less.
    pub const UNEVEN: f64 = 0.15;
}

/// The width and height that a part needs.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Need {
    /// With less, it leaves something out.
    pub least: (f64, f64),
    /// More does not make it better.
    pub wish: (f64, f64),
}

impl Need {
    fn cost(self, (width, height): (f64, f64)) -> f64 {
        let along = |length: f64, least: f64, wish: f64| {
            let (cut, unmet) = (1.0 - length / least, (1.0 - length / wish).max(0.0));
            2.0 * unmet * unmet + if cut > 0.0 { cost::CUT * (1.0 + 2.0 * cut) } else { 0.0 }
        };
        along(width, self.least.0, self.wish.0) + along(height, self.least.1, self.wish.1)
    }
}

/// What the parts of a run's scene need. By default, there is only a cluster or the diagram of a design.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Needs {
    nodes: usize,
    /// The panels of the figure.
    panels: Vec<Need>,
    /// The size in which the machine of each role fits, so that choosing another role moves nothing.
    machine: Option<(f64, f64)>,
    /// The least sizes of a design's diagram, with compact cards and with full ones.
    diagram: Option<[(f64, f64); 2]>,
}

impl Needs {
    /// The needs of a design with so many blocks. Its card is in the place of the machine.
    pub fn of_design(diagram: [(f64, f64); 2], blocks: usize) -> Needs {
        let wish = figure::sequence::wished_width(blocks.min(LIFELINES_MAX));
        Needs { machine: Some((wish, 0.0)), diagram: Some(diagram), ..Needs::default() }
    }

    /// The needs of a run of a pattern, wherever its cursor is.
    pub fn of(sim: &dyn Sim) -> Needs {
        let mut start = sim.fork();
        let figure = start.seek(Time::ZERO).ok().and_then(|()| start.figure());
        let panels = figure.iter().flat_map(|figure| &figure.panels);
        Needs {
            nodes: sim.roles().len(),
            panels: panels.map(|panel| figure::need::of(&panel.content)).collect(),
            machine: machine_need(sim),
            ..Needs::default()
        }
    }

    fn cluster_cost(&self, (width, height): (f64, f64)) -> f64 {
        // Beyond a dozen nodes, roles are drawn as groups.
        let nodes = self.nodes.min(12) as f64;
        let wish =
            (clamp(520.0 + 70.0 * nodes, 660.0, 900.0), clamp(240.0 + 40.0 * nodes, 320.0, 440.0));
        // A cluster can be flat or upright, but not small both ways.
        let least_area = 62_000.0 + 3_000.0 * nodes;
        Need { least: (290.0, (least_area / width).max(170.0)), wish }.cost((width, height))
    }

    fn figure_cost(&self, card: Rect) -> f64 {
        let areas = figure::areas(self.panels.len(), inner(card));
        let shown = self.panels.iter().zip(&areas);
        let unmet: f64 = shown.map(|(need, area)| need.cost((area.width(), area.height()))).sum();
        let missing = self.panels.len().saturating_sub(areas.len());
        unmet / areas.len() as f64 + cost::PANEL_MISSING * missing as f64
    }

    /// The height of a card in which the panels of the figure are above each other.
    fn figure_height(&self) -> f64 {
        let tallest = self.panels.iter().map(|need| need.least.1).fold(SMALLEST.1, f64::max);
        // A fifth more than the least has room for labels, and for the gap between panels.
        1.2 * tallest * self.panels.len() as f64 + 2.0 * PADDING.1
    }
}

/// The size of the drawing in which the machines of all roles of a run fit; none if no role has one.
fn machine_need(sim: &dyn Sim) -> Option<(f64, f64)> {
    let roles = (0..sim.info().roles.len() as u8).filter(|role| sim.roles().contains(role));
    let machines: Vec<Graph> = roles.map(|role| Graph::of(sim, role)).collect();
    let needs = machines.iter().filter(|graph| !graph.edges.is_empty()).map(measures::need);
    needs.reduce(|a, b| (a.0.max(b.0), a.1.max(b.1)))
}

fn is_small((width, height): (f64, f64)) -> bool {
    width < SMALL.0 && height < SMALL.1
}

/// The size of the drawing in a card.
fn inner(card: Rect) -> (f64, f64) {
    ((card.width() - 2.0 * PADDING.0).max(1.0), (card.height() - 2.0 * PADDING.1).max(1.0))
}

/// Where the parts of a scene are, in pixels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Split {
    /// The size of the cluster.
    pub cluster: (f64, f64),
    /// The card of the figure.
    pub figure: Option<Rect>,
    /// The card of the machine.
    pub machine: Option<Rect>,
    /// Whether the machine lies below the scene, where its card can be higher if it has to.
    pub is_machine_below: bool,
    /// Whether the parts lie on top of each other, and tabs below them choose one.
    pub has_tabs: bool,
    /// By how much the drawings in the cards are magnified.
    zoom: f64,
}

impl Split {
    /// The best split of a scene. One that cannot be scrolled leaves out the cards that would be below it.
    pub fn of(scene: (f64, f64), needs: &Needs, can_scroll: bool) -> Split {
        let zoom = (scene.0 / LARGEST.0).min(scene.1 / LARGEST.1).max(1.0);
        let alone = Split {
            cluster: scene,
            figure: None,
            machine: None,
            is_machine_below: false,
            has_tabs: false,
            zoom,
        };
        if needs.panels.is_empty() && needs.machine.is_none() {
            return alone;
        }
        if can_scroll && (is_small(scene) || scene.0 < PHONE) {
            return alone.with_tabs(needs);
        }

        if let Some((diagram, machine)) = needs.diagram.zip(needs.machine) {
            let fallback = if can_scroll { alone.with_tabs(needs) } else { alone };
            return alone.beside_diagram(diagram, machine.0).unwrap_or(fallback);
        }

        let room = (scene.0 / zoom, scene.1 / zoom);
        let mut search = Search { needs, room, can_scroll, best: alone, cost: f64::MAX };
        search.try_all();

        let Split { cluster, figure, machine, is_machine_below, .. } = search.best;
        let pixels = |length: f64| (length * zoom).round();
        let card = |card: Rect| Rect {
            left: pixels(card.left),
            top: pixels(card.top),
            right: pixels(card.right),
            bottom: pixels(card.bottom),
        };
        let cluster = (pixels(cluster.0), pixels(cluster.1));
        Split {
            cluster,
            figure: figure.map(card),
            machine: machine.map(card),
            is_machine_below,
            ..alone
        }
    }

    /// Puts the card of a design beside its diagram, which keeps its full cards if the card then has the width that it
    /// wishes. `None` if the diagram would have to shrink.
    fn beside_diagram(self, [compact, full]: [(f64, f64); 2], wish: f64) -> Option<Split> {
        let (width, height) = self.cluster;
        // A diagram that is too high for the scene anyway is scaled down, and then needs less width.
        let spare = |(wide, high): (f64, f64)| width - wide * (height / high).min(1.0) - 2.0 * GAP;
        let most = (width * REQUEST_SHARE).max(REQUEST_MIN);
        let wish = clamp((wish + 2.0 * PADDING.0) * self.zoom, REQUEST_MIN, most);
        let wide = match full.1 <= height && spare(full) >= wish {
            true => spare(full).min(most),
            false => spare(compact).min(wish),
        };

        let left = (width - GAP - wide).ceil();
        let card = Rect { left, top: RIM, right: width - GAP, bottom: height - RIM };
        (wide >= REQUEST_MIN).then_some(Split {
            cluster: (left - GAP, height),
            machine: Some(card),
            ..self
        })
    }

    /// Gives each part all of the cluster's room, except for a row of tabs.
    fn with_tabs(self, needs: &Needs) -> Split {
        let (width, height) = (self.cluster.0, (self.cluster.1 - PEEK).max(PEEK));
        let card = Rect { left: GAP, top: RIM, right: width - GAP, bottom: height - RIM };
        Split {
            cluster: (width, height),
            figure: (!needs.panels.is_empty()).then_some(card),
            machine: needs.machine.map(|_| card),
            has_tabs: true,
            ..self
        }
    }

    /// The size for which the drawing in a card is made.
    pub fn drawing_size(&self, card: Rect) -> (f64, f64) {
        let (width, height) = inner(card);
        (width / self.zoom, height / self.zoom)
    }
}

/// The search for the best split of a room.
struct Search<'a> {
    needs: &'a Needs,
    room: (f64, f64),
    can_scroll: bool,
    best: Split,
    cost: f64,
}

impl Search<'_> {
    fn try_all(&mut self) {
        let (width, height) = self.room;
        let all = Rect { left: GAP, top: RIM, right: width - GAP, bottom: height - RIM };
        let least = self.needs.machine.map_or(0.0, |(_, height)| height + 2.0 * PADDING.1);
        // A high scene has room for larger tokens.
        let machine =
            Rect { top: all.bottom - least - clamp(0.1 * (height - 420.0), 0.0, 26.0), ..all };
        let above_machine = machine.top - GAP;
        let has_peek = self.can_scroll && self.needs.machine.is_some();
        let fold = if has_peek { height - PEEK - GAP } else { all.bottom };

        if self.needs.panels.is_empty() {
            self.consider((width, above_machine), None, Some(machine), 0.0);
            return self.consider((width, fold), None, None, 0.0);
        }

        for percent in (24..=70).step_by(2) {
            let share = f64::from(percent) / 100.0;
            let uneven = 2.0 * cost::UNEVEN * (share - 0.52).abs();
            let unusual = uneven + cost::UNUSUAL;

            let x = share * width;
            let beside = |bottom: f64| Some(Rect { left: x, bottom, ..all });
            self.consider(
                (x, height),
                beside(above_machine),
                Some(Rect { left: x, ..machine }),
                uneven,
            );
            self.consider(
                (x, above_machine),
                beside(all.bottom),
                Some(Rect { right: x - GAP, ..machine }),
                unusual,
            );
            self.consider((x, above_machine), beside(above_machine), Some(machine), unusual);
            self.consider((x, fold), beside(fold), None, uneven);

            let y = share * height;
            let under = |bottom: f64| Some(Rect { top: y, bottom, ..all });
            self.consider((width, y), under(above_machine), Some(machine), unusual);
            self.consider((width, y), under(fold), None, unusual);
            if self.can_scroll && y + self.needs.figure_height() > fold {
                // The cluster should not push more of the figure out of sight than it has to.
                let hidden = 2.0 * share
                    + if width < height { cost::FIGURE_BELOW.0 } else { cost::FIGURE_BELOW.1 };
                self.consider((width, y), under(y + self.needs.figure_height()), None, hidden);
            }
        }

        // A scene that is too small for two parts shows the cluster.
        let top = if self.can_scroll { height - PEEK } else { height };
        let figure = Rect { top, bottom: top + self.needs.figure_height(), ..all };
        let hidden = if is_small(self.room) { 0.0 } else { cost::FIGURE_HIDDEN };
        self.consider((width, top), self.can_scroll.then_some(figure), None, hidden);
    }

    /// Keeps an arrangement if it is the best so far. Without a card for the machine, that lies below the rest.
    fn consider(
        &mut self,
        cluster: (f64, f64),
        figure: Option<Rect>,
        machine: Option<Rect>,
        extra: f64,
    ) {
        let needs = self.needs;
        let mut cost = extra
            + needs.cluster_cost(cluster)
            + figure.map_or(0.0, |card| needs.figure_cost(card));
        let mut split = Split { cluster, figure, machine, is_machine_below: false, ..self.best };

        match (needs.machine, machine) {
            (None, None) => {}
            (None, Some(_)) => return,
            (Some((width, _)), Some(card)) if inner(card).0 < width + 1.0 => return,
            (Some(_), Some(_)) => {}
            (Some((_, height)), None) => {
                let top = figure.map_or(cluster.1, |card| card.bottom.max(cluster.1)) + GAP;
                let bottom = top + height + 2.0 * PADDING.1 + PEEK;
                let card = Rect { left: GAP, top, right: self.room.0 - GAP, bottom };
                (split.machine, split.is_machine_below) = (self.can_scroll.then_some(card), true);
                cost +=
                    if self.room.0 >= WIDE { cost::MACHINE_BELOW.0 } else { cost::MACHINE_BELOW.1 };
            }
        }

        let has_room = cluster.1 >= 1.0 && figure.is_none_or(|card| card.height() > PEEK);
        if has_room && cost < self.cost {
            (self.best, self.cost) = (split, cost);
        }
    }
}
