//! Keeps the architecture diagram of a pane up to date with its run.

use crate::architecture::Diagram;
use crate::command::Selection;
use crate::model::Model;
use crate::pane::Pane;
use crate::stage::gestures::Gestures;
use kernel::ids::NodeId;
use kernel::time::Time;
use std::rc::Rc;
use view::architecture::calls;
use view::architecture::marks::Marks;
use view::architecture::readings::Readings;
use view::architecture::request::RequestPath;
use view::architecture::scene::{self, Overlay};
use view::geometry::{Point, Rect};
use view::stage::split::Needs;

/// Where the stage shows a card, with its present zoom.
fn card_area(diagram: &Diagram, card: usize, gestures: &Gestures) -> Rect {
    let corners = diagram.plan.cards[card].area.corners();
    let [corner, _, opposite, _] = corners.map(|at| gestures.zoom().onto(at * diagram.scale()));
    Rect::spanned(corner, opposite)
}

impl Pane {
    /// Pans the stage until a card of the diagram is in view.
    pub(crate) fn scroll_to_card(&mut self, card: usize) {
        let Some(diagram) = self.diagram.as_ref() else { return };
        self.gestures.show(card_area(diagram, card, &self.gestures));
    }

    /// The point of the stage at which a node is drawn.
    pub fn position(&self, node: NodeId) -> Point {
        self.diagram.as_ref().map_or_else(|| self.picture.shown().at(node), |it| it.position(node))
    }

    /// Whether a drag or a stroke is in progress.
    pub fn is_held(&self) -> bool {
        self.picture.is_busy() || self.diagram.as_ref().is_some_and(|it| it.hold.is_busy())
    }

    /// Draws the diagram of a design. Messages are too fast to be seen while the run plays.
    pub fn draw_architecture(&mut self, has_messages: bool, is_on_canvas: bool) {
        let selection = self.selection();
        self.diagram = Diagram::of(&self.session, self.diagram.take());
        let Some(diagram) = &mut self.diagram else { return };
        diagram.is_arranging = is_on_canvas;
        let needs = if is_on_canvas { &Needs::default() } else { &diagram.needs };
        if self.scene.provide(needs) {
            self.fit_cluster();
        }
        self.paint_mechanism();
        let shows_request = !is_on_canvas && !self.shows_machine();

        let Some(diagram) = &mut self.diagram else { return };
        let verdicts = self.session.verdicts();
        let focus = diagram.found();
        // What is in focus or selected does not stay hidden in a group.
        let selected = selection.node().and_then(|it| diagram.architecture.block_of(it));
        let wanted: Vec<usize> = focus.iter().copied().chain(selected).collect();
        // Cards are arranged at their homes.
        let places = match diagram.is_arranging {
            true => Vec::new(),
            false => scenario::places::at(self.session.scenario(), self.session.frame()),
        };
        let is_new = diagram.lay_out(self.picture.size(), &wanted, &places);
        // All of a diagram is in view, unless the user looks for a block that would be too small to read.
        if diagram.turn_to(focus.first().copied()) || is_new {
            let zoom = if focus.is_empty() { 1.0 } else { diagram.legible_zoom() };
            self.gestures.look_at(diagram.middle(wanted.first().copied()), zoom);
        }
        let frame = Rc::clone(self.session.frame());
        // A search dims the diagram in its own way.
        let flow = self.flow.as_deref().filter(|_| focus.is_empty());
        let sequence = self.request.shown().filter(|_| shows_request && flow.is_none());
        let path = flow.map(|flow| RequestPath::of(flow, &diagram.architecture));
        let overlay = Overlay {
            verdicts: &verdicts,
            focus: &focus,
            request: path.as_ref(),
            unfolded: diagram.unfolded.and_then(|it| diagram.card_of(it)),
            has_messages: has_messages && !is_on_canvas,
            is_drawing: is_on_canvas,
            has_numbers: sequence.is_some_and(|sequence| sequence.fate.is_some()),
        };
        let readings = Readings::of(&diagram.architecture, self.session.sim(), &frame);
        let mut items = scene::draw(
            &diagram.plan,
            &readings,
            &diagram.details,
            &overlay,
            &Marks {
                selected_card: selection.node().and_then(|node| diagram.card_of(node)),
                selected_route: match selection {
                    Selection::Link(a, b) => diagram.route_of(a, b),
                    _ => None,
                },
                places,
                bottleneck: self.review.bottleneck(),
                ..Marks::default()
            },
        );
        if let Some(sequence) = sequence {
            items.push(calls::draw(&diagram.plan, sequence, Time::NEVER, &items));
        }
        diagram.items = items.into_iter().map(Rc::new).collect();
    }
}

impl Model {
    /// Draws the diagrams, without the selection that the canvas has left behind.
    pub(crate) fn draw_diagrams(&mut self) {
        self.follow_flows();
        let is_on_canvas = self.view() == crate::views::View::Design;
        let pane = self.panes.active_mut();
        if (!is_on_canvas || pane.selection() != Selection::Nothing)
            && let Some(diagram) = &mut pane.diagram
        {
            diagram.selected.clear();
        }
        for pane in self.panes.iter_mut() {
            pane.draw_architecture(!self.playback.is_playing(), is_on_canvas);
        }
    }
}
