//! The changes of a design that pin the cards of its diagram. A group is pinned through its first block.

use std::rc::Rc;

use super::Diagram;
use crate::command::Edit;
use crate::effect::Effect;
use crate::model::Model;
use crate::notices::Notice;
use crate::pane::Pane;
use language::keys::key_name;
use pattern::architecture::Block;
use pattern::editor::{Change, Part};
use scenario::Scenario;
use view::architecture::details::Details;
use view::architecture::plan::{Folding, Layout};
use view::geometry::{Point, Rect};

/// Blocks by their indexes, each with the value of its pin. An empty value unpins.
type Pins = Vec<(usize, String)>;

impl Diagram {
    /// Where a card and those selected with it land if it is dragged this far.
    pub fn landings(&self, card: usize, by: Point) -> Vec<Rect> {
        let cards = self.moving_with(card);
        let way = self.layout.landing_together(&cards, by);
        cards.iter().map(|card| self.plan.cards[*card].area.moved(way)).collect()
    }

    /// The change that leaves a card to the automatic layout, if it is pinned.
    pub fn unpin(&self, card: usize) -> Option<Change> {
        let block = self.plan.cards.get(card)?.blocks[0];
        self.details
            .is_pinned(block)
            .then(|| set_pin(&self.architecture.blocks[block], String::new()))
    }

    /// What unpins all blocks, also within folded groups.
    pub fn unpin_all(&self) -> Pins {
        let pinned =
            (0..self.architecture.blocks.len()).filter(|block| self.details.is_pinned(*block));
        pinned.map(|block| (block, String::new())).collect()
    }
}

fn set_pin(block: &Block, value: String) -> Change {
    crate::design::set(Part::Block(block.name.clone()), key_name::PIN, value)
}

impl Pane {
    /// One edit that sets several pins.
    fn pinning(&self, pins: Pins) -> Result<Edit, String> {
        let blocks = &self.session.architecture().ok_or("There is no design")?.blocks;
        let mut pinned = Scenario::clone(self.session.scenario());
        for (block, value) in pins {
            pinned.change_design(&set_pin(&blocks[block], value))?;
        }
        Ok(Edit::Typed(Rc::new(pinned)))
    }

    /// Completes an edit that the diagram does not show yet, by pinning the cards that it would move.
    pub(crate) fn keep_cards_in_place(&mut self) {
        let (Some(diagram), Some(edited)) = (self.diagram.as_ref(), self.session.architecture())
        else {
            return;
        };
        // A new call between two cards may arrange them anew, so that calls run from left to right.
        let drawn = &diagram.architecture;
        if edited.blocks.len() == drawn.blocks.len() && edited.edges.len() >= drawn.edges.len() {
            return;
        }

        let folding = Folding { opened: diagram.folding.opened.clone(), ..Folding::default() };
        let layout = Layout::of(edited, &Details::of(self.session.scenario()), &folding);
        // If the text has no room for pins, the edit still stands, with the automatic layout.
        _ = self
            .pinning(layout.pins_to_keep(&diagram.layout))
            .and_then(|edit| self.session.edit(edit));
    }
}

impl Model {
    /// Moves a card and those selected with it.
    pub(crate) fn move_cards(&mut self, card: usize, by: Point) {
        let Some(diagram) = self.panes.active().diagram.as_ref() else { return };
        let Some(first) = diagram.plan.cards.get(card).map(|card| card.nodes[0]) else { return };
        self.set_pins(diagram.layout.pins_together(&diagram.moving_with(card), by));
        self.emit(Effect::FocusNode(first));
    }

    pub(crate) fn unpin_all(&mut self) {
        let Some(diagram) = &mut self.panes.active_mut().diagram else { return };
        diagram.refit();
        let pins = diagram.unpin_all();
        self.set_pins(pins);
    }

    fn set_pins(&mut self, pins: Pins) {
        match self.panes.active().pinning(pins) {
            Ok(edit) => _ = self.edit(edit),
            Err(sentence) => self.notify(Notice::alert(sentence)),
        }
    }
}
