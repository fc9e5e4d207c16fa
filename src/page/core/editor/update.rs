//! Applies what is typed into the text editor, and keeps its text and its cursor in step with the design.

use crate::command::{Command, Edit, Selection};
use crate::design::block;
use crate::editor::command::EditorCommand;
use crate::editor::{Draft, Shown, stored_head};
use crate::effect::Effect;
use crate::model::Model;
use crate::panels::layout::Panel;
use crate::panels::tab::{MainTab, Tab};
use crate::storage::settings;
use kernel::ids::NodeId;
use pattern::editor::Part;
use scenario::{Scenario, limits};
use std::rc::Rc;

impl Model {
    /// Carries out a command of the text editor; true if the page has to be rendered.
    pub fn execute_editor(&mut self, command: EditorCommand) -> bool {
        match command {
            EditorCommand::Open => {
                self.editor.wants_focus = self.has_tab(Tab::Design);
                self.panels.layout.hidden = false;
                self.panels.layout.folded.retain(|it| *it != Panel::Statements);
                let first = self.views(MainTab::Edit).next().unwrap_or_default();
                self.execute(Command::Tab(first));
            }
            EditorCommand::Typed(text) => {
                let shown = &mut self.draft().shown;
                (shown.text, shown.is_pending) = (text.into(), true);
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
                let document = self.panes.active().session.document_id();
                self.editor.drafts.retain(|it| it.document != document);
                self.store_draft();
                self.editor.wants_focus = true;
            }
        }
        true
    }

    /// What the editor shows, if it is visible.
    pub fn editor_shown(&mut self) -> Option<Shown> {
        if !self.has_tab(Tab::Design) || !self.shows(Panel::Statements) {
            self.editor.wants_focus = false;
            return None;
        }
        let pane = self.panes.active();
        let name = |node| block(pane.session.info(), pane.session.frame(), node).map(String::from);
        let selected = match pane.selection {
            Selection::Node(node) => name(node).map(Part::Block),
            Selection::Link(from, to) => name(from).zip(name(to)).map(|it| Part::Edge(it.0, it.1)),
            _ => None,
        };
        let wants_focus = self.editor.wants_focus;
        Some(Shown { selected, wants_focus, ..self.draft().shown.clone() })
    }

    /// The draft of the shown document. It follows changes of the design, unless it has changes of its own.
    fn draft(&mut self) -> &mut Draft {
        let (session, editor) = (&self.panes.active().session, &mut self.editor);
        let (document, scenario) = (session.document_id(), session.scenario());
        let is_current = |it: &Draft| {
            it.document == document && it.applied.setup.statements == scenario.setup.statements
        };
        editor.drafts.retain(|it| it.shown.is_pending || is_current(it));
        let index = editor.drafts.iter().position(|it| it.document == document);
        let index = index.unwrap_or_else(|| {
            let stored = editor.stored.take().filter(|it| it.1 == document);
            let restored = stored.as_ref().and_then(|it| it.0.strip_prefix(&stored_head(scenario)));
            let text =
                restored.map_or_else(|| scenario.setup.statements.join("\n").into(), Rc::from);
            editor.has_stored |= restored.is_some();
            editor.revision += 1;
            let shown = Shown {
                text,
                revision: editor.revision,
                is_pending: restored.is_some(),
                ..Shown::default()
            };
            let (applied, base) = (Rc::clone(scenario), Rc::clone(scenario));
            editor.drafts.push(Draft { document, shown, applied, base });
            editor.drafts.len() - 1
        });
        let draft = &mut editor.drafts[index];
        let contents =
            |it: &Scenario| (it.setup.clone(), it.notes.clone(), it.given_names.clone(), it.goal);
        if !Rc::ptr_eq(&draft.applied, scenario) && contents(&draft.applied) != contents(scenario) {
            (draft.base, draft.shown.removed) = (Rc::clone(scenario), 0);
        }
        draft.applied = Rc::clone(scenario);
        draft
    }

    /// Runs the draft.
    fn apply_draft(&mut self) {
        let draft = self.draft();
        let (document, mut next) = (draft.document, Scenario::clone(&draft.base));
        let result = next.set_statements(&draft.shown.text);
        let result =
            result.and_then(|removed| self.change(Edit::Typed(Rc::new(next))).map(|()| removed));
        let scenario = Rc::clone(self.panes.active().session.scenario());
        let Some(draft) = self.editor.drafts.iter_mut().find(|it| it.document == document) else {
            return;
        };
        draft.shown.is_pending = result.is_err();
        draft.shown.removed = *result.as_ref().unwrap_or(&draft.shown.removed);
        draft.shown.refusal = result.err();
        if std::mem::replace(&mut draft.applied, Rc::clone(&scenario)).setup != scenario.setup {
            self.changed();
        }
    }

    /// Keeps a text that does not run for the next visit. One that runs is saved with its scenario.
    fn store_draft(&mut self) {
        let Draft { shown, applied, .. } = self.draft();
        let is_kept = shown.is_pending && shown.text.len() <= limits::TEXT_BYTES;
        let text = is_kept.then(|| stored_head(applied) + &shown.text);
        let had_stored = std::mem::replace(&mut self.editor.has_stored, is_kept);
        match text {
            Some(text) => self.emit(Effect::Store(settings::DRAFT, text)),
            None if had_stored => self.emit(Effect::RemoveStored(settings::DRAFT.into())),
            None => {}
        }
    }

    /// Selects a part on the stage, or nothing if the design lacks it; true if that is a change.
    fn point_at_part(&mut self, part: Option<Part>) -> bool {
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
        let is_new = std::mem::replace(&mut pane.selection, selection) != selection;
        if is_new {
            self.close_menu();
        }
        is_new
    }
}
