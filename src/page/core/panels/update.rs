//! Changes the layout of the side panel: collapses, collects and moves panels, and changes the
//! width.

use crate::command::{Command, Edit};
use crate::effect::Effect;
use crate::model::Model;
use crate::panels::command::PanelCommand;
use crate::panels::layout::Panel;
use crate::panels::tab::{MainTab, Tab};
use crate::panels::{Pressed, SIDE, TOGGLE};
use crate::storage::settings;

/// A heading that moves by less than this, in pixels, is clicked instead of dragged.
const SLACK: i32 = 6;

impl Model {
    /// Carries out a command for the side panel; true if the page has to be rendered.
    pub fn execute_panels(&mut self, command: PanelCommand) -> bool {
        let before = self.panels.layout.clone();
        match command {
            // The browser sends a click at the end of a drag, which must not collapse the panel.
            PanelCommand::Fold(_, true) if self.panels.pressed.is_some_and(|it| it.moved) => {
                return false;
            }
            PanelCommand::Fold(panel, _) => self.panels.state.layout.fold(panel),
            PanelCommand::Pin(panel, pinned) => self.panels.state.layout.set_pinned(panel, pinned),
            PanelCommand::Shift(panel, down) => self.shift(panel, down),
            PanelCommand::Press(panel, y, held) => {
                self.panels.pressed = Some(Pressed { panel, y, held, moved: false });
                return false;
            }
            PanelCommand::Drag(y, drawn) => self.drag_panel(y, &drawn),
            PanelCommand::Drop => {
                self.panels.pressed.iter_mut().for_each(|it| it.held = false);
                return false;
            }
            PanelCommand::Turn(tab) => {
                self.emit(Effect::Focus(tab.id().into()));
                return self.execute(Command::Tab(tab));
            }
            PanelCommand::TurnMain(tab) => {
                self.emit(Effect::Focus(tab.main().id().into()));
                return self.execute(Command::Tab(tab));
            }
            PanelCommand::Width(width) => self.panels.state.layout.widen(width),
            PanelCommand::UsualWidth => self.panels.state.layout.width = None,
            PanelCommand::Toggle => self.toggle_panels(),
            PanelCommand::Legend => {
                self.panels.state.has_legend = !self.panels.has_legend;
                let stored = if self.panels.has_legend { "open" } else { "closed" };
                self.emit(Effect::Store(settings::LEGEND, stored.into()));
                return true;
            }
            PanelCommand::Read(is_reading) => {
                self.panels.state.is_reading = Some(is_reading);
                self.stop_reading();
                self.remember_tab();
                return true;
            }
            PanelCommand::Reset => self.panels.state.layout.reset(),
            PanelCommand::Announce(on) => self.panels.state.layout.silent = !on,
            PanelCommand::Events(command) => return self.execute_events(command),
        }
        if before == self.panels.layout {
            return false;
        }
        self.events.measure_again();
        self.emit(Effect::Store(settings::PANELS, self.panels.layout.write()));
        self.emit(Effect::PanelWidth(self.panels.layout.width));
        true
    }

    /// The views that a tab has in this run.
    pub fn views(&self, main: MainTab) -> impl Iterator<Item = Tab> {
        Tab::of(main).filter(|it| self.has_tab(*it))
    }

    /// The view that a press on a tab opens: the one in which it was left, or its first if it is open.
    pub fn target_of(&self, main: MainTab) -> Tab {
        let left = self.panels.left_in[main as usize];
        let left = left.filter(|it| main != self.open_tab().main() && self.has_tab(*it));
        left.or_else(|| self.views(main).next()).unwrap_or_default()
    }

    /// Opens the side panel with a view. A reload closes it again, unless the user has opened it by its button.
    pub(crate) fn open_panel(&mut self, tab: Tab) {
        (self.panels.state.tab, self.panels.state.layout.hidden) = (tab, false);
    }

    pub(crate) fn close_panel(&mut self) {
        (self.panels.state.tab, self.panels.state.layout.hidden) = (Tab::Watch, true);
    }

    fn toggle_panels(&mut self) {
        self.panels.state.layout.hidden = !self.panels.layout.hidden;
        // The button moves between the stage and the side panel.
        self.emit(Effect::MoveFocus(if self.panels.layout.hidden { SIDE } else { TOGGLE }, TOGGLE));
        if !self.panels.layout.hidden {
            self.emit(Effect::ShowPanels);
        }
    }

    /// Moves a panel of Watch past the next visible one.
    fn shift(&mut self, panel: Panel, down: bool) {
        let info = self.panes.active().session.info();
        let watch = self.panels.layout.watch.iter().copied();
        let drawn: Vec<Panel> = watch.filter(|it| self.snapshot.has_content(info, *it)).collect();
        let Some(at) = drawn.iter().position(|it| *it == panel) else { return };
        let other =
            if down { drawn.get(at + 1) } else { at.checked_sub(1).and_then(|it| drawn.get(it)) };
        if let Some(other) = other {
            self.panels.state.layout.put_beside(panel, *other, down);
            self.emit(Effect::FocusPanelButton(panel, down));
        }
    }

    /// Moves the dragged panel past those whose centre the pointer has passed.
    fn drag_panel(&mut self, y: i32, drawn: &[(Panel, f64)]) {
        let Some(pressed) = self.panels.pressed.as_mut().filter(|it| it.held) else { return };
        if self.panels.state.tab != Tab::Watch || (!pressed.moved && (y - pressed.y).abs() < SLACK)
        {
            return;
        }
        pressed.moved = true;
        let panel = pressed.panel;
        let Some(at) = drawn.iter().position(|it| it.0 == panel) else { return };
        let y = f64::from(y);
        let above = drawn[..at].iter().find(|(_, middle)| y < *middle);
        let below = drawn[at + 1..].iter().rev().find(|(_, middle)| y > *middle);
        if let Some((other, _)) = above {
            self.panels.state.layout.put_beside(panel, *other, false);
        } else if let Some((other, _)) = below {
            self.panels.state.layout.put_beside(panel, *other, true);
        }
    }

    /// Opens a view that the user has chosen.
    pub(crate) fn choose_tab(&mut self, tab: Tab) {
        let left = self.open_tab();
        self.panels.left_in[left.main() as usize] = Some(left);
        // The table has the whole page.
        if self.view() == crate::views::View::Compare {
            self.show_view(crate::views::View::Break);
        }
        self.open_panel(tab);
        self.events.measure_again();
        if tab == Tab::Inspect {
            self.close_menu();
        }
        self.emit(Effect::ShowPanels);
        if tab == Tab::About && self.docs.retry() {
            self.emit(Effect::FetchDocs);
        }
    }

    pub(crate) fn act_from_text(&mut self, edit: Edit) -> bool {
        self.panels.state.fault_error = self.change(edit).err();
        if self.panels.fault_error.is_none() {
            self.changed();
        }
        self.panels.fault_error.is_none()
    }
}
