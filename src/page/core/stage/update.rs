//! Handles pointers on the stage, zooming, and the keys for both.
//!
//! A drag that partitions the cluster takes this route:
//!
//! ```text
//! PointerInput ──► gestures ──► Picture::point ──► hold ──► Command::Edit ──► Model::execute ──► Session::edit
//!                  keeps scrolls  previews the      finds a click,
//!                  and pinches    drop              a drop or a stroke
//! ```
//!
//! The zoom is not part of the scenario: it cannot be undone and is not in links.

use crate::command::{Command, Edit, Selection};
use crate::effect::Effect;
use crate::model::Model;
use crate::stage::command::StageCommand;
use crate::stage::pointer::{Pointer, PointerInput};
use pattern::editor::Change;
use view::geometry::point;
use view::stage::zoom::Zoom;

/// The id of the field for the name of a node.
pub const NODE_NAME: &str = "node-name";

/// The zoom factor of a button or key.
const STEP: f64 = 1.25;

/// The distance in pixels by which a key scrolls the stage.
const PUSH: f64 = 60.0;

impl Model {
    /// Handles a pointer event on the stage; true if the page has to be rendered.
    pub fn point_at(&mut self, raw: PointerInput) -> bool {
        if self.browser.embedded {
            return false;
        }
        let pane = self.panes.active();
        let was_held = pane.is_held();
        let was_scrolling = pane.gestures.is_pushing();
        let zoom_before = pane.gestures.zoom();
        let cut_tool = pane.picture.is_cutting();

        let has_swiped = self.swiped(&raw);
        if let Some(pointer) = self.panes.active_mut().gestures.handle(raw, cut_tool)
            && self.act_on_stage(pointer)
        {
            return true;
        }

        // No gesture is complete, but one that is under way may have moved something.
        let pane = self.panes.active();
        has_swiped
            || was_held
            || pane.is_held()
            || was_scrolling != pane.gestures.is_pushing()
            || self.zoom_needs_render(zoom_before)
    }

    /// An animation frame of the gesture recogniser; true if the page has to be rendered.
    pub fn tick_gestures(&mut self, stamp_ms: f64) -> bool {
        let before = self.panes.active().gestures.zoom();
        let pointer = self.panes.active_mut().gestures.tick(stamp_ms);
        pointer.is_some_and(|it| self.act_on_stage(it)) || self.zoom_needs_render(before)
    }

    /// Passes a pointer event to what the stage shows; true if it has completed a gesture.
    fn act_on_stage(&mut self, pointer: Pointer) -> bool {
        if self.panes.active().stage().is_design() {
            return self.point_at_diagram(pointer);
        }
        let pane = self.panes.active_mut();
        let Some(command) = pane.picture.point(pointer) else { return false };

        // A click on a numbered arrow arrives as `Unselect`. It goes to that event, unless it closes something.
        let is_free =
            self.menu.open.is_none() && self.present.is_none() && !pane.picture.is_cutting();
        let arrow = pane
            .arrows
            .event_under(pointer)
            .filter(|_| is_free && matches!(command, Command::Unselect));
        self.execute(
            arrow.map_or(command, |index| Command::Stage(StageCommand::VisitEvent(index))),
        );
        true
    }

    /// Carries out a command for the stage; true if the page has to be rendered.
    pub fn execute_stage(&mut self, command: StageCommand) -> bool {
        let instant = self.browser.reduced_motion;
        match command {
            StageCommand::ZoomIn(nearer) => {
                self.panes
                    .active_mut()
                    .gestures
                    .nearer(if nearer { STEP } else { 1.0 / STEP }, instant);
            }
            StageCommand::Cards(command) => self.execute_cards(command),
            StageCommand::Fit => self.panes.active_mut().gestures.fit(instant),
            StageCommand::ShowMachine(role) => self.panes.active_mut().choose_machine(role),
            StageCommand::GoToTransition(transition) => self.go_to_transition(transition),
            StageCommand::VisitEvent(index) => self.visit_event(index),
            StageCommand::Push(x, y) => {
                self.panes
                    .active_mut()
                    .gestures
                    .push(point(f64::from(x), f64::from(y)) * PUSH, instant);
            }
            StageCommand::Show(rect) => {
                self.panes.active_mut().gestures.show(rect);
                self.panes.active_mut().picture.lose_aim();
            }
            StageCommand::Aim(node, way) => self.panes.active_mut().picture.aim_at(node, way),
            StageCommand::Cut(node, one_way) => {
                let at = self.panes.active().position(node);
                let menu = Command::Open(Selection::Node(node), at);
                let cut = self.panes.active_mut().picture.cut_aimed(node, one_way);
                return self.execute(cut.unwrap_or(menu));
            }
            StageCommand::Space(down) => {
                if self.panes.active_mut().gestures.hold_space(down) {
                    return self.execute(Command::TogglePlay);
                }
            }
            StageCommand::MoveSideways(grip, right) => {
                let command = self.panes.active_mut().picture.move_sideways(grip, right);
                return command.is_some_and(|command| self.execute(command));
            }
            StageCommand::EditName(node) => {
                if self.browser.embedded || self.present.is_some() {
                    return false;
                }
                self.close_menu();
                self.menu.naming = node;
                if node.is_some() {
                    self.emit(Effect::Focus(NODE_NAME.into()));
                }
            }
            StageCommand::Name(name) => {
                // Closing the field makes it lose the focus, which must not save its text.
                let Some(node) = self.menu.naming.take() else { return false };
                self.execute(match self.block_of(node) {
                    // The field is empty if nothing was typed.
                    Some(_) if name.trim().is_empty() => return true,
                    Some(block) => Command::Design(Change::Rename(block, name)),
                    None => Command::Edit(Edit::NameNode(node, name)),
                });
            }
            // Only the diagram of a design has these.
            StageCommand::Unfold(_)
            | StageCommand::FindBlock(_)
            | StageCommand::Focus(_)
            | StageCommand::Fold => {
                return false;
            }
            StageCommand::Join(grip, island) => {
                self.close_menu();
                if let Some(command) = self.panes.active_mut().picture.join(grip, island) {
                    self.execute(command);
                }
            }
        }
        true
    }

    /// Whether the changed zoom affects anything besides the motion layer.
    fn zoom_needs_render(&self, before: Zoom) -> bool {
        let now = self.panes.active().gestures.zoom();
        // An open menu moves with the stage.
        now != before && (self.menu.open.is_some() || (now == Zoom::FIT) != (before == Zoom::FIT))
    }

    pub(crate) fn open_menu(&mut self, selection: Selection, at: view::geometry::Point) {
        self.panes.active_mut().select(selection);
        self.menu.open = Some((selection, at));
        self.menu.query.clear();
        self.canvas.begin_popover();
        // The menu shows the same text as the label.
        self.panes.active_mut().hover(None);
        if matches!(selection, Selection::Message(_)) && self.playback.is_playing() {
            self.set_playing(false);
            self.menu.resume = true;
        }
    }

    /// Closes the menu, and resumes the playback if opening the menu has paused it.
    pub fn close_menu(&mut self) {
        self.menu.open = None;
        if self.menu.release_playback() {
            self.set_playing(true);
        }
    }
}
