//! Edits a design on the canvas. The selection and the popover follow their part through each change.

use crate::command::{Command, Edit, Selection};
use crate::design::command::{CanvasCommand, Section};
use crate::design::palette::STARTS;
use crate::design::{stated_block, statements};
use crate::editor::command::EditorCommand;
use crate::effect::Effect;
use crate::gallery::STAGE;
use crate::model::Model;
use crate::notices::Notice;
use crate::panels::layout::Panel;
use crate::panels::tab::Tab;
use crate::shared::ByAddress;
use crate::stage::target::selection;
use crate::views::View;
use kernel::ids::NodeId;
use language::Toolkit;
use language::flow::FlowEdit;
use pattern::editor::{Change, Part};
use scenario::{Scenario, VERSION, sandbox};
use std::rc::Rc;

impl Model {
    /// Whether the open scenario is a story, a live run or a sandbox, and not the user's own.
    pub fn shows_story(&self) -> bool {
        let pane = self.panes.active();
        let title = &pane.session.document().title;
        sandbox::Mode::with_title(title).is_some()
            || pane.stories().iter().any(|story| story.title == *title)
    }

    /// Whether the design can be edited on the stage.
    pub fn designs(&self) -> bool {
        self.view() == View::Design && !self.is_reading()
    }

    /// Closes the side panel if it has the text or the steps, which belong to the canvas.
    pub(crate) fn close_canvas_panels(&mut self) {
        if matches!(self.panels.tab, Tab::Design | Tab::Steps) {
            self.close_panel();
        }
    }

    /// Whether the side panel has the text of the design.
    pub fn shows_text(&self) -> bool {
        self.panels.tab == Tab::Design && !self.panels.layout.hidden
    }

    /// The name of the block that a node belongs to, if a design states that block.
    pub fn block_of(&self, node: NodeId) -> Option<String> {
        let session = &self.panes.active().session;
        stated_block(session.scenario(), session.frame(), node)
    }

    /// The block or the edge that something on the diagram stands for, if it is a single one.
    pub fn part_of(&self, selection: Selection) -> Option<Part> {
        let diagram = self.panes.active().diagram.as_ref()?;
        let architecture = &diagram.architecture;
        let name = |block: usize| architecture.blocks[block].name.clone();

        match selection {
            Selection::Node(node) => architecture.block_of(node).map(name).map(Part::Block),
            Selection::NodeGroup(card) => {
                let [block] = diagram.plan.cards.get(card)?.blocks[..] else { return None };
                Some(Part::Block(name(block)))
            }
            Selection::Link(a, b) => {
                let route = &diagram.plan.routes[diagram.route_of(a, b)?];
                let [edge] = route.edges[..] else { return None };
                let edge = architecture.edges[edge];
                Some(Part::Edge(name(edge.from), name(edge.to)))
            }
            Selection::Message(_) | Selection::Nothing => None,
        }
    }

    /// The name of the selected block, to which new ones are connected.
    pub fn selected_block(&self) -> Option<String> {
        match self.part_of(self.panes.active().selection())? {
            Part::Block(name) => Some(name),
            Part::Edge(..) => None,
        }
    }

    /// Carries out a command of the canvas.
    pub(crate) fn execute_canvas(&mut self, command: CanvasCommand) {
        match command {
            _ if !self.designs() => {}
            CanvasCommand::Add(statement) => {
                self.close_menu();
                self.canvas.section = Section::Settings;
                self.canvas.chip = None;
                let caller = self.selected_block();
                self.extend_request(|model, request| match request {
                    None => model.change_design(Change::Add(statement, caller)),
                    _ => _ = model.edit_flow(FlowEdit::AddBlock { statement, caller, request }),
                });
                self.show_last_block();
            }
            CanvasCommand::Connect(from, to) => self.connect(from, to),
            CanvasCommand::Choose(request) => self.choose_flow(request),
            CanvasCommand::AddRequest(load) => self.add_request(load),
            CanvasCommand::Edit(edit) => _ = self.edit_flow(*edit),
            CanvasCommand::MoveStep(button, to) => self.move_step(*button, *to),
            CanvasCommand::OpenChip(chip) => self.open_chip(chip.map(|chip| *chip)),
            CanvasCommand::FinishChip if self.canvas.refusal.is_some() => {}
            CanvasCommand::FinishChip => self.open_chip(None),
            CanvasCommand::Delete(target) => self.delete(target.and_then(selection)),
            CanvasCommand::Show(section) => self.canvas.section = section,
            CanvasCommand::Move(card, by) => self.move_cards(card, by),
            CanvasCommand::UnpinAll => self.unpin_all(),
            CanvasCommand::ToggleText if self.shows_text() && self.has_tab(Tab::Steps) => {
                self.open_panel(Tab::Steps);
            }
            CanvasCommand::ToggleText if self.shows_text() => self.close_panel(),
            CanvasCommand::ToggleText => {
                self.close_menu();
                self.execute(Command::Editor(EditorCommand::Open));
            }
        }
    }

    /// Changes the design. An open popover shows why that is impossible.
    pub fn change_design(&mut self, mut change: Change) {
        if self.present.is_some() {
            return;
        }

        // A press that ends a rename reaches its button before the popover is rendered with the new name.
        let former = self.canvas.former_name.take().map(Part::Block);
        if let Change::Set { part, .. } = &mut change
            && let Some(renamed) = self.popover().filter(|_| former.as_ref() == Some(part))
        {
            *part = renamed;
        }

        let selected = match (self.part_of(self.panes.active().selection()), &change) {
            (Some(Part::Block(name)), Change::Rename(old, _)) if name == *old => {
                self.canvas.former_name = Some(name);
                None
            }
            (selected, _) => selected,
        };
        // Only a setting is certain to leave the steps at their addresses.
        self.canvas.chip.take_if(|_| !matches!(change, Change::Set { .. }));
        self.rewrite_design(Ok(Edit::Design(change)), selected);
    }

    /// Adds a call to the chosen request.
    pub(crate) fn connect(&mut self, from: String, to: String) {
        self.canvas.chip = None;
        self.extend_request(|model, request| {
            _ = model.edit_flow(FlowEdit::Connect { from, to, request })
        });
    }

    /// Makes a typed edit as one step of the history; false if it is impossible.
    pub(crate) fn edit_flow(&mut self, edit: FlowEdit) -> bool {
        let pane = self.panes.active();
        let mut edited = Scenario::clone(pane.session.scenario());
        let Some(toolkit) = Toolkit::of(edited.pattern) else { return false };

        let lines = (toolkit.edit)(&statements(&edited), &edit);
        let outcome = lines.and_then(|lines| edited.set_statements(&lines.join("\n")));
        let selected = self.part_of(pane.selection());
        self.rewrite_design(outcome.map(|_| Edit::Typed(Rc::new(edited))), selected)
    }

    /// Makes an edit, or shows its error where the user asked for it.
    fn rewrite_design(&mut self, edit: Result<Edit, String>, selected: Option<Part>) -> bool {
        match edit.and_then(|edit| self.change(edit)) {
            Ok(()) => {
                self.canvas.refusal = None;
                if self.designs() {
                    self.panes.active_mut().keep_cards_in_place();
                }
                self.changed();
                let chip = self.canvas.chip.take();
                self.follow_flows();
                self.canvas.chip = chip;
                self.follow_part(selected);
            }
            Err(sentence) => {
                let is_in_chip = self.canvas.chip.is_some() && self.shows(Panel::Blocks);
                if self.popover().is_none() && !is_in_chip {
                    self.notify(Notice::alert(sentence.clone()));
                }
                self.canvas.refusal = Some(ByAddress::new(sentence));
            }
        }
        self.canvas.refusal.is_none()
    }

    /// The part whose popover is open.
    pub fn popover(&self) -> Option<Part> {
        let (of, _) = self.menu.target().filter(|_| self.designs())?;
        self.part_of(of).filter(|_| !matches!(of, Selection::Node(_)))
    }

    /// Opens one of the designs to start from. This can be undone.
    pub fn new_design(&mut self, start: usize) {
        let text = STARTS[start].text(VERSION);
        // A test checks that each of these texts parses.
        let Ok(scenario) = Scenario::parse(&text, catalogue::loaded()) else { return };

        if !self.designs() || self.gallery.is_some() {
            self.emit(Effect::Focus(STAGE.into()));
        }
        self.leave_gallery();
        self.execute(Command::Unselect);
        self.open_story(Rc::new(scenario));
        self.panels.offer_reading(false);
        self.show_view(View::Design);
        self.canvas.section = Section::Settings;
    }

    /// Scrolls to the block that was added last, on a stage that is too small for all.
    fn show_last_block(&mut self) {
        let pane = self.panes.active_mut();
        let Some(diagram) = pane.diagram.as_ref() else { return };
        let last = diagram.architecture.blocks.len().saturating_sub(1);
        if let Some(card) = diagram.plan.cards.iter().position(|card| card.blocks.contains(&last)) {
            pane.scroll_to_card(card);
        }
    }

    fn delete(&mut self, target: Option<Selection>) {
        let change = match self.part_of(target.unwrap_or(self.panes.active().selection())) {
            Some(Part::Block(name)) => Change::Remove(name),
            Some(Part::Edge(from, to)) => Change::Disconnect(from, to),
            None => return,
        };
        self.close_menu();
        self.change_design(change);
        // Another card takes the place of this one, and a key that is held would delete that too.
        self.panes.active_mut().select(Selection::Nothing);
        self.emit(Effect::Focus(STAGE.into()));
    }

    /// Finds the selected part again after a change, which renumbers nodes and cards. Without a part, the nodes are the same.
    fn follow_part(&mut self, part: Option<Part>) {
        let menu = self.menu.target();
        if part.is_some() {
            self.point_at_part(part);
        }
        let pane = self.panes.active_mut();
        pane.draw_architecture(false, true);

        let Some(diagram) = pane.diagram.as_ref() else { return };
        let target = menu.and_then(|(of, at)| match (of, pane.selection()) {
            (Selection::NodeGroup(_), Selection::Node(node)) => {
                Some((Selection::NodeGroup(diagram.card_of(node)?), at))
            }
            (Selection::Link(..), link @ Selection::Link(a, b)) => {
                diagram.route_of(a, b).map(|_| (link, at))
            }
            _ => None,
        });
        self.menu.retarget(target);
    }
}
