//! Edits a design on the stage, while its tab is open: a press selects a block instead of opening its menu, and
//! a block that is dropped on another one calls that from then on.

use crate::command::{Command, Edit, Selection};
use crate::design::{DESIGN, stated_block};
use crate::effect::Effect;
use crate::model::Model;
use crate::panels::tab::Tab;
use kernel::ids::NodeId;
use pattern::editor::Change;
use scenario::{Scenario, VERSION};
use std::rc::Rc;

impl Model {
    /// Whether the stage edits a design.
    pub fn designs(&self) -> bool {
        let can = self.panes.active().session.scenario().pattern.editor.is_some();
        can && self.tab == Tab::Design && !self.panels.layout.hidden && self.present.is_none()
    }

    /// The name of the block that a node belongs to, if a design states that block.
    pub fn block_of(&self, node: NodeId) -> Option<String> {
        let session = &self.panes.active().session;
        stated_block(session.scenario(), session.frame(), node)
    }

    /// Changes the design. What was added is selected, so that the next block can be called by it.
    pub fn change_design(&mut self, change: Change) {
        let selection = match change {
            Change::Add(..) => Some(true),
            Change::Remove(_) | Change::Disconnect(..) => Some(false),
            _ => None,
        };
        if self.edit(Edit::Design(change))
            && let Some(added) = selection
        {
            // Implied blocks come after the last stated one.
            let nodes = self.panes.active().session.frame().nodes.iter().map(|node| node.id);
            let added = nodes.rev().find(|node| added && self.block_of(*node).is_some());
            self.panes.active_mut().selection = added.map_or(Selection::Nothing, Selection::Node);
            if let Some(added) = added.filter(|_| self.menu.open.is_some()) {
                // Its menu can add the next one.
                self.close_menu();
                self.emit(Effect::FocusNode(added));
            }
        }
    }

    /// Opens a small design without faults. This can be undone.
    pub fn new_design(&mut self) {
        let pattern = self.panes.active().session.scenario().pattern;
        let Some(editor) = pattern.editor else { return };
        let blank = editor.blank;
        let text = format!(
            "faultline {VERSION}\ntitle My design\npattern {DESIGN}\n{blank}seed 1\nuntil 60s\n"
        );
        // A test checks that this text parses.
        if let Ok(scenario) = Scenario::parse(&text, catalogue::loaded()) {
            self.open_story(Rc::new(scenario));
        }
    }

    /// What a press on the stage does: while a design is edited, it selects and opens no menu.
    pub fn pressed(&self, command: Command) -> Command {
        match command {
            Command::Open(selection, _) if self.designs() => Command::Select(selection),
            command => command,
        }
    }
}
