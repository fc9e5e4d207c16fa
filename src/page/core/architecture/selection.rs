//! Selects several cards on the canvas, and duplicates, copies, pastes and deletes their blocks.
//!
//! The pane's own selection is one card or edge, which the panels show. The diagram's selection counts while that is
//! empty. It has names, because each edit renumbers the cards.

use super::Diagram;
use super::clipboard::Clipping;
use crate::command::Command;
use crate::effect::Effect;
use crate::gallery::STAGE;
use crate::model::Model;
use crate::notices::Notice;
use crate::share::command::Copied;
use crate::stage::command::CardsCommand;
use language::flow::FlowEdit;
use view::geometry::Rect;

impl Diagram {
    fn names_on(&self, card: usize) -> impl Iterator<Item = &String> {
        let blocks = self.plan.cards.get(card).into_iter().flat_map(|card| &card.blocks);
        blocks.map(|block| &self.architecture.blocks[*block].name)
    }

    /// The cards of the blocks that are selected together.
    pub fn selected_cards(&self) -> Vec<usize> {
        let is_selected =
            |card: &usize| self.names_on(*card).any(|name| self.selected.contains(name));
        (0..self.plan.cards.len()).filter(is_selected).collect()
    }

    /// The cards that move when this one is dragged, beginning with it.
    pub fn moving_with(&self, card: usize) -> Vec<usize> {
        let mut cards = self.selected_cards();
        let Some(index) = cards.iter().position(|other| *other == card) else { return vec![card] };
        cards.swap(0, index);
        cards
    }

    /// The cards that a marquee touches.
    pub fn cards_in(&self, marquee: Rect) -> impl Iterator<Item = usize> {
        (0..self.plan.cards.len()).filter(move |card| self.plan.cards[*card].area.touches(marquee))
    }
}

impl Model {
    /// The names of the selected blocks, be it one or several.
    pub fn selected_blocks(&self) -> Vec<String> {
        match (self.selected_block(), self.panes.active().diagram.as_ref()) {
            (None, Some(diagram)) => diagram.selected.clone(),
            (single, _) => single.into_iter().collect(),
        }
    }

    pub(crate) fn execute_cards(&mut self, command: CardsCommand) {
        let Some(diagram) = self.panes.active().diagram.as_ref().filter(|_| self.designs()) else {
            if matches!(command, CardsCommand::Paste(_)) {
                self.notify(Notice::alert("Blocks can only be pasted onto the canvas of a design"));
            }
            return;
        };

        let selected = self.selected_blocks();
        match command {
            CardsCommand::SelectAll => {
                self.select_blocks(|_| true);
                self.focus_selected();
            }
            CardsCommand::Toggle(card) => {
                let toggled: Vec<String> = diagram.names_on(card).cloned().collect();
                let adds = !toggled.iter().any(|name| selected.contains(name));
                self.select_blocks(|name| {
                    if toggled.contains(name) { adds } else { selected.contains(name) }
                });
            }
            CardsCommand::Marquee { area, adds } => {
                let touched: Vec<String> = diagram
                    .cards_in(area)
                    .flat_map(|card| diagram.names_on(card))
                    .cloned()
                    .collect();
                self.select_blocks(|name| {
                    touched.contains(name) || adds && selected.contains(name)
                });
            }
            CardsCommand::Paste(text) => {
                if let Some(Clipping { blocks, statements }) = Clipping::read(&text) {
                    self.add_copies(FlowEdit::Paste { source: statements, blocks });
                }
            }
            _ if selected.is_empty() => {}
            CardsCommand::Duplicate => self.add_copies(FlowEdit::Duplicate(selected)),
            CardsCommand::Copy => self.copy_blocks(selected),
            CardsCommand::Cut => {
                self.copy_blocks(selected);
                self.execute_cards(CardsCommand::Delete);
            }
            CardsCommand::Delete => {
                self.execute(Command::Unselect);
                self.edit_flow(FlowEdit::RemoveBlocks(selected));
                self.emit(Effect::Focus(STAGE.into()));
            }
        }
    }

    fn block_names(&self) -> Vec<String> {
        let architecture = self.panes.active().session.architecture();
        architecture
            .iter()
            .flat_map(|drawn| &drawn.blocks)
            .map(|block| block.name.clone())
            .collect()
    }

    fn select_blocks(&mut self, is_wanted: impl Fn(&String) -> bool) {
        self.execute(Command::Unselect);
        let names = self.block_names().into_iter().filter(is_wanted).collect();
        if let Some(diagram) = &mut self.panes.active_mut().diagram {
            diagram.selected = names;
        }
    }

    /// Brings the first selected card into view, and gives it the keys that move the selection.
    fn focus_selected(&mut self) {
        let pane = self.panes.active_mut();
        let Some(diagram) = pane.diagram.as_ref() else { return };
        let Some(card) = diagram.selected_cards().first().copied() else { return };

        self.effects.push(Effect::FocusNode(diagram.plan.cards[card].nodes[0]));
        pane.scroll_to_card(card);
    }

    fn copy_blocks(&mut self, blocks: Vec<String>) {
        let mut statements =
            scenario::places::without(self.panes.active().session.scenario()).to_vec();
        statements.retain(|line| !scenario::import_base::is_line(line));
        let text = Clipping { blocks, statements }.to_text();
        self.canvas.keep_copy(text.clone());
        self.emit(Effect::Copy(text, Copied::Blocks));
    }

    /// Makes an edit that adds blocks, and selects them.
    fn add_copies(&mut self, edit: FlowEdit) {
        let before = self.block_names();
        self.close_menu();
        self.edit_flow(edit);
        if self.block_names() != before {
            self.select_blocks(|name| !before.contains(name));
            self.focus_selected();
        }
    }
}
