//! What dragging something on a diagram does to the network. The preview under the pointer and the drop ask the same question.

use std::rc::Rc;

use super::Diagram;
use crate::command::{Edit, Move};
use crate::model::Model;
use crate::session::Session;
use crate::stage::hold::{Drag, Hold};
use kernel::ids::NodeId;
use run::frame::{Frame, is_cut_off, main_side};
use scenario::places::{Part, Place};
use view::architecture::gesture::{self, AWAY, centre_of_place, part_of};
use view::architecture::readings::Readings;
use view::architecture::replicas;
use view::architecture::scene::{Item, Subject};
use view::geometry::{Point, Rect};
use view::layout::DragTarget;

/// The effect of a drop.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Landing {
    /// It was a slip.
    Nothing,
    /// It gets a side of its own, or keeps it.
    Apart,
    /// It joins the side of the card with this index, which has this node.
    Onto(usize, NodeId),
    /// It rejoins the main side.
    Home,
}

impl Diagram {
    /// The item that a drag has picked up. A zone and a replica can be drawn twice.
    pub fn dragged(&self, drag: Drag) -> Option<&Rc<Item>> {
        let subject = match drag.grip {
            DragTarget::Node(node) => Subject::Replica(node),
            DragTarget::NodeGroup(index) => Subject::Grip(self.grips.get(index)?.0),
        };
        let items = self.picked_up.iter().chain(&self.items);
        let distance = |item: &&Rc<Item>| item.area.clamp(drag.from).distance(drag.from) as u64;
        items.filter(|item| item.subject == subject).min_by_key(distance)
    }

    /// Where something is while it is not dragged away. The home of a replica is its card.
    pub fn home(&self, grip: DragTarget) -> Option<Rect> {
        match grip {
            DragTarget::Node(node) => Some(self.plan.cards[self.card_of(node)?].area),
            DragTarget::NodeGroup(index) => self.homes.get(index).copied(),
        }
    }

    pub fn landing(&self, drag: Drag, frame: &Frame) -> Landing {
        let moved = self.nodes(drag.grip);
        let (Some(first), Some(item), Some(home)) =
            (moved.first(), self.dragged(drag), self.home(drag.grip))
        else {
            return Landing::Nothing;
        };

        let (from, to) = (item.area.centre(), item.area.centre() + (drag.at - drag.from));
        let is_apart = moved.iter().all(|node| is_cut_off(frame, *node));
        // What was cut off by a key is still at home, and a nudge must not heal it.
        let is_near = to.distance(home.centre()) < AWAY.min(from.distance(home.centre()));
        if is_apart && is_near && matches!(drag.grip, DragTarget::NodeGroup(_)) {
            return Landing::Home;
        }

        let is_beyond = |node: &&NodeId| !moved.contains(node) && frame.blocks(*first, **node);
        let onto = self.plan.cards.iter().enumerate().find_map(|(index, card)| {
            let other = card.nodes.iter().find(is_beyond)?;
            (card.area.contains(drag.at) && !frame.partition.is_empty()).then_some((index, *other))
        });
        let is_on_own_card = |gap: f64| {
            matches!(drag.grip, DragTarget::Node(_)) && home.grown(gap).contains(drag.at)
        };
        match onto {
            Some((card, other)) if from.distance(to) > AWAY || !is_on_own_card(0.0) => {
                Landing::Onto(card, other)
            }
            _ if is_apart && !home.contains(from) && is_on_own_card(AWAY / 2.0) => Landing::Home,
            _ if is_on_own_card(0.0) => Landing::Nothing,
            _ if from.distance(to) > AWAY || frame.partition.contains(&moved) && is_apart => {
                Landing::Apart
            }
            _ => Landing::Nothing,
        }
    }

    /// Lets a drag that has just begun on the chip of a replica take that replica, instead of its card.
    pub(super) fn pick_replica(&mut self, session: &Session) {
        let Hold::Drag(drag @ Drag { grip: DragTarget::NodeGroup(card), from, .. }) = self.hold
        else {
            return;
        };
        let readings = Readings::of(&self.architecture, session.run(), session.frame());
        let chips = replicas::chips(&self.plan, &readings, &self.details, card);
        if let Some((node, _)) = chips.into_iter().find(|(_, area)| area.contains(from)) {
            self.picked_up = Some(Rc::new(replicas::picked_up(node, from, &readings)));
            self.hold = Hold::Drag(Drag { grip: DragTarget::Node(node), ..drag });
        }
    }

    /// The place that keeps something with its centre at a point.
    fn place(&self, grip: DragTarget, centre: Point) -> Option<Place> {
        let part = match grip {
            DragTarget::Node(_) => Part::Replica,
            DragTarget::NodeGroup(index) => part_of(self.grips.get(index)?.0),
        };
        // A node that a block only implies is on no card.
        let is_drawn = |node: &NodeId| self.plan.cards.iter().any(|card| card.nodes.contains(node));
        let node = self.nodes(grip).into_iter().find(is_drawn)?;
        Some(Place { node, part: Some(part), centre: Some(centre_of_place(&self.plan, centre)) })
    }
}

/// A node of the side from which the others are cut off.
pub(super) fn of_main_side(frame: &Frame) -> Option<NodeId> {
    frame.partition.get(main_side(frame))?.first().copied()
}

impl Model {
    pub(super) fn drop_on_diagram(&mut self, drag: Drag) {
        let pane = self.panes.active();
        let (Some(diagram), frame) = (pane.diagram.as_ref(), pane.session.frame()) else { return };
        let centre = diagram.dragged(drag).map(|item| item.area.centre() + (drag.at - drag.from));
        let place = centre.and_then(|centre| diagram.place(drag.grip, centre));
        match diagram.landing(drag, frame) {
            Landing::Nothing => {}
            Landing::Apart => self.regroup(drag.grip, None, place),
            Landing::Onto(_, other) => {
                let place = place.filter(|_| is_cut_off(frame, other));
                self.regroup(drag.grip, Some(other), place);
            }
            Landing::Home => self.regroup(drag.grip, of_main_side(frame), None),
        }
    }

    /// Moves something to the side of a node, or to one of its own.
    pub(super) fn regroup(
        &mut self,
        grip: DragTarget,
        beside: Option<NodeId>,
        place: Option<Place>,
    ) {
        self.close_menu();
        let pane = self.panes.active();
        let nodes = pane.diagram.as_ref().map_or(Vec::new(), |diagram| diagram.nodes(grip));
        let action = gesture::regroup(pane.session.frame(), &nodes, beside);
        if action.is_some() || place.is_some() {
            self.edit(Edit::Drop(Move { action, nodes, place }));
        }
    }
}
