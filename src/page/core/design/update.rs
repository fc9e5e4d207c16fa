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
use kernel::ids::NodeId;
use kernel::time::Time;
use language::Toolkit;
use language::flow::FlowEdit;
use pattern::editor::{Change, Part};
use scenario::{Scenario, VERSION, sandbox};
use std::rc::Rc;

/// Each change replays the run up to the cursor. So a run without faults that has played for longer starts again.
const LONGEST_REPLAY: Time = Time(20_000_000);

/// A new design that does not play by itself is shown at this time, when its cards have rates.
const FIRST_METRICS: Time = Time(2_000_000);

impl Model {
    /// Whether the open design can be put on the canvas. Slides and embedded pages are only watched.
    pub fn can_design(&self) -> bool {
        let is_watched = self.present.is_some() || self.browser.embedded;
        self.panes.active().stage().is_design() && !is_watched && !self.panes.are_two()
    }

    /// Whether the open scenario is a story, a live run or a sandbox, and not the user's own.
    pub fn shows_story(&self) -> bool {
        let pane = self.panes.active();
        let title = &pane.session.document().title;
        sandbox::Mode::with_title(title).is_some()
            || pane.stories().iter().any(|story| story.title == *title)
    }

    /// Whether the stage is the canvas. A story keeps its room until the user asks.
    pub fn designs(&self) -> bool {
        let document = self.panes.active().session.document_id();
        self.can_design() && (self.canvas.story == Some(document) || !self.shows_story())
    }

    /// Whether the canvas has no fault to explain, so that a small window can do without the list.
    pub fn drafts(&self) -> bool {
        self.designs() && self.panes.active().diagram.as_ref().is_none_or(|shown| !shown.has_fault)
    }

    /// Whether dragging a card moves it, and does not partition it.
    pub fn arranges(&self) -> bool {
        self.designs()
            && self.panes.active().diagram.as_ref().is_some_and(|shown| shown.is_arranging)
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
            CanvasCommand::EditStory(edits) => {
                self.close_menu();
                self.canvas.story = edits.then(|| self.panes.active().session.document_id());
            }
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
            CanvasCommand::ToggleArrange => self.set_arranging(!self.arranges()),
            CanvasCommand::Move(card, by) => self.move_cards(card, by),
            CanvasCommand::UnpinAll => self.unpin_all(),
            CanvasCommand::ToggleText if self.shows_text() => {
                self.open_panel(if self.has_tab(Tab::Steps) { Tab::Steps } else { Tab::Break });
            }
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
        let session = &self.panes.active().session;
        let is_calm = self.playback.is_playing() && session.scenario().setup.actions.is_empty();
        if edit.is_ok() && is_calm && session.now() > LONGEST_REPLAY {
            self.seek(Time::ZERO);
            self.set_playing(true);
        }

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

    /// Opens one of the designs to start from, beside its review. This can be undone.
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
        if !self.playback.is_playing() {
            self.seek(FIRST_METRICS);
        }
        self.panels.offer_reading(false);
        self.open_panel(Tab::Break);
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
