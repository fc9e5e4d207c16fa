//! Applies what is typed into the text editor, and keeps its text and its cursor in step with the design.

use crate::command::{Command, Edit, Selection};
use crate::design::block;
use crate::editor::Shown;
use crate::editor::command::EditorCommand;
use crate::model::Model;
use crate::panels::layout::Panel;
use crate::panels::tab::{MainTab, Tab};
use kernel::ids::NodeId;
use pattern::editor::Part;
use scenario::Scenario;
use std::rc::Rc;

impl Model {
    /// Carries out a command of the text editor; true if the page has to be rendered.
    pub fn execute_editor(&mut self, command: EditorCommand) -> bool {
        match command {
            EditorCommand::Open => {
                self.editor.wants_focus = self.has_tab(Tab::Design);
                self.panels.unfold(Panel::Statements);
                self.show_view(scenario::link::View::Design);
                let first = self.views(MainTab::Edit).next().unwrap_or_default();
                self.execute(Command::Tab(first));
            }
            EditorCommand::Typed(text) => {
                let shown = &mut self.draft().shown;
                (shown.text, shown.is_pending) = (text.into(), true);
                self.store_draft();
                return false;
            }
            EditorCommand::Paused { is_valid, part } => {
                if is_valid && self.draft().shown.is_pending {
                    self.apply_draft();
                    self.point_at_part(part);
                }
                self.store_draft();
            }
            EditorCommand::Point(part) => {
                let was_wanted = std::mem::take(&mut self.editor.wants_focus);
                return self.point_at_part(part) || was_wanted;
            }
            EditorCommand::Revert => {
                self.editor.draft = Some(self.running_draft());
                self.store_draft();
                self.editor.wants_focus = true;
            }
            EditorCommand::Discard(key) => {
                self.editor.kept.retain(|kept| kept.key != key);
                self.remove_stored(key);
                self.editor.wants_focus = true;
            }
        }
        true
    }

    /// What the editor shows, if it is visible.
    pub fn editor_shown(&mut self) -> Option<Shown> {
        // A draft also follows the edits that are made while the editor is hidden.
        let has_drafts = !self.editor.kept.is_empty() || !self.editor.unread.is_empty();
        if has_drafts && self.has_tab(Tab::Design) {
            self.store_draft();
        }

        if !self.has_tab(Tab::Design) || !self.shows(Panel::Statements) {
            self.editor.wants_focus = false;
            return None;
        }
        let pane = self.panes.active();
        let name = |node| block(pane.session.info(), pane.session.frame(), node).map(String::from);
        let selected = match pane.selection() {
            Selection::Node(node) => name(node).map(Part::Block),
            Selection::Link(from, to) => name(from).zip(name(to)).map(|it| Part::Edge(it.0, it.1)),
            _ => None,
        };
        let wants_focus = self.editor.wants_focus;
        let document = Some(pane.session.document_id());
        let others = self.editor.kept.iter().rev().filter(|kept| kept.document != document);
        let others = others.cloned().collect();
        Some(Shown { selected, wants_focus, others, ..self.draft().shown.clone() })
    }

    /// Runs the draft.
    fn apply_draft(&mut self) {
        let draft = self.draft();
        let mut next = Scenario::clone(&draft.base);
        let result = next.set_statements(&draft.shown.text);
        let result =
            result.and_then(|removed| self.change(Edit::Typed(Rc::new(next))).map(|()| removed));
        let scenario = Rc::clone(self.panes.active().session.scenario());
        let Some(draft) = &mut self.editor.draft else { return };
        draft.shown.is_outdated &= result.is_err();
        draft.shown.is_pending = result.is_err();
        draft.shown.removed = *result.as_ref().unwrap_or(&draft.shown.removed);
        draft.shown.refusal = result.err();
        if std::mem::replace(&mut draft.applied, Rc::clone(&scenario)).setup != scenario.setup {
            self.changed();
        }
    }

    /// Selects a part on the stage, or nothing if the design lacks it; true if that is a change.
    pub(crate) fn point_at_part(&mut self, part: Option<Part>) -> bool {
        let pane = self.panes.active_mut();
        let blocks = pane.session.architecture().map_or(&[][..], |it| &it.blocks);
        let node =
            |name: &str| blocks.iter().find(|it| it.name == name).map(|it| NodeId(it.nodes.start));
        let selection = match part {
            Some(Part::Block(name)) => node(&name).map(Selection::Node),
            Some(Part::Edge(from, to)) => {
                node(&from).zip(node(&to)).map(|it| Selection::Link(it.0, it.1))
            }
            None => None,
        };
        let selection = selection.unwrap_or_default();
        let is_new = pane.selection() != selection;
        pane.select(selection);
        if is_new {
            self.close_menu();
        }
        is_new
    }
}
