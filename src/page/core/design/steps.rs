//! Chooses a request, follows it through edits, and keeps the focus in the list of its steps.

use crate::command::Command;
use crate::design::requests::{ADD, CHIP_INPUT, ChipId, MORE, NAME_FIELD, StepList};
use crate::design::statements;
use crate::effect::Effect;
use crate::model::Model;
use crate::panels::tab::Tab;
use crate::shared::ByAddress;
use language::Toolkit;
use language::flow::{Flow, FlowEdit, RequestId, StepId};
use std::rc::Rc;

impl Model {
    /// The steps of the chosen request.
    pub fn step_list(&self) -> Option<StepList> {
        let pane = self.panes.active();
        let flow = ByAddress(pane.flow.clone()?);
        let mut ids = self.canvas.flows()?.iter().map(|other| &other.id);
        Some(StepList {
            has_siblings: ids.any(|id| id.load == flow.id.load && *id != flow.id),
            flow,
            scenario: ByAddress(Rc::clone(pane.session.scenario())),
            open: self.canvas.chip.clone(),
            refusal: self.canvas.refusal.clone().filter(|_| self.popover().is_none()),
        })
    }

    /// The request that gets new calls.
    pub fn chosen_request(&self) -> Option<RequestId> {
        self.panes.active().flow.as_ref().map(|flow| flow.id.clone())
    }

    /// Lights the path of a request and lists its steps. `None` returns to the whole design.
    pub(super) fn choose_flow(&mut self, request: Option<RequestId>) {
        // The selected card may not be on this request's path, and would get its new blocks.
        self.execute(Command::Unselect);
        self.canvas.chip = None;
        self.canvas.refusal = None;
        self.read_flow(request.as_ref());
        if self.chosen_request().is_some() {
            self.execute(Command::Tab(Tab::Steps));
        }
    }

    /// Makes an edit for the chosen request. If none of several is chosen, the one that gains a step is shown.
    pub(super) fn extend_request(&mut self, edit: impl FnOnce(&mut Model, Option<RequestId>)) {
        let flows = |model: &Model| model.canvas.flows().cloned();
        let chosen = self.chosen_request();
        let before = flows(self).filter(|flows| chosen.is_none() && flows.len() > 1);
        edit(self, chosen);

        let Some((before, after)) = before.zip(flows(self)) else { return };
        let mut pairs = before.iter().zip(after.iter());
        if let Some((_, grown)) = pairs.find(|(old, new)| new.steps.len() > old.steps.len()) {
            self.read_flow(Some(&grown.id));
            if !self.shows_text() {
                self.panels.turn_to(Tab::Steps);
            }
        }
    }

    /// Adds a request to a load, and lets the user name it.
    pub(super) fn add_request(&mut self, load: String) {
        let Some(flows) = self.canvas.flows() else { return };
        let index = flows.iter().filter(|flow| flow.id.load == load).count();
        let mut names = (index + 1..).map(|number| format!("request{number}"));
        let name = names.find(|name| flows.iter().all(|flow| flow.name != *name));

        let edit = FlowEdit::AddRequest { load: load.clone(), name: name.unwrap_or_default() };
        if self.edit_flow(edit) {
            let flows = self.canvas.flows.iter().flat_map(|flows| flows.iter());
            let added = flows.map(|flow| &flow.id).rfind(|id| id.load == load);
            self.choose_flow(added.cloned());
            self.emit(Effect::Focus(NAME_FIELD.into()));
        }
    }

    /// Opens a chip, or closes the open one and returns the focus to it.
    pub(super) fn open_chip(&mut self, chip: Option<ChipId>) {
        self.canvas.refusal = None;
        let before = std::mem::replace(&mut self.canvas.chip, chip);
        if self.canvas.chip.is_some() {
            self.close_menu();
            self.emit(Effect::Focus(CHIP_INPUT.into()));
        } else if let Some(closed) = before {
            // The chip or its step may be gone. The last of these that exists keeps the focus.
            for name in [ADD, MORE, closed.name] {
                self.emit(Effect::Focus(ChipId { name, ..closed.clone() }.element().into()));
            }
        }
    }

    /// Moves a step, and keeps the focus on its button so that a second press moves the same step.
    pub(super) fn move_step(&mut self, button: ChipId, to: StepId) {
        let (from, mut moved) = (&button.step, to.clone());
        // The destination is an address from before the step left its list.
        if to.within.starts_with(&from.within) {
            let group = moved.within.get_mut(from.within.len());
            let index = group.map_or(&mut moved.index, |body| &mut body.step);
            *index -= usize::from(*index > from.index);
        }

        self.canvas.chip = None;
        if self.edit_flow(FlowEdit::MoveStep { step: from.clone(), to }) {
            self.emit(Effect::Focus(ChipId { step: moved, ..button }.element().into()));
        }
    }

    /// Reads the requests again if the text has changed, and finds the chosen one among them.
    pub(crate) fn follow_flows(&mut self) {
        let pane = self.panes.active();
        let (document, scenario) = (pane.session.document_id(), Rc::clone(pane.session.scenario()));
        let Some(toolkit) = Toolkit::of(scenario.pattern).filter(|_| self.designs()) else {
            self.canvas.flows = Default::default();
            return self.read_flow(None);
        };
        let key = (document, ByAddress(Rc::clone(&scenario)));
        if self.canvas.flows.is_for(&key) {
            return;
        }

        let flows = ByAddress::new((toolkit.flows)(&statements(&scenario)));
        let is_same_document = self.canvas.flows.key().is_some_and(|(read, _)| *read == document);
        let chosen =
            if is_same_document { self.canvas.flows().zip(pane.flow.as_deref()) } else { None };
        let chosen = chosen.and_then(|(before, chosen)| successor(chosen, before, &flows));
        self.read_flow(chosen);
        // After an undo, for example, the chip's address may be that of another step.
        self.canvas.chip = None;
        self.canvas.flows.set(key, Some(flows));
    }

    fn read_flow(&mut self, request: Option<&RequestId>) {
        let scenario = self.panes.active().session.scenario();
        let flow = request.and_then(|request| {
            (Toolkit::of(scenario.pattern)?.editable_flow)(&statements(scenario), request)
        });
        if flow.is_none() {
            self.canvas.chip = None;
            if self.panels.tab == Tab::Steps {
                self.close_panel();
            }
        }
        self.panes.iter_mut().for_each(|pane| pane.flow.chosen = None);
        self.panes.active_mut().flow.chosen = flow.map(Rc::new);
    }
}

/// The same request after an edit, which may have renumbered it, or renamed it or its load.
fn successor<'a>(chosen: &Flow, before: &[Flow], after: &'a [Flow]) -> Option<&'a RequestId> {
    let namesakes =
        after.iter().filter(|flow| flow.id.load == chosen.id.load && flow.name == chosen.name);
    let nearest = namesakes.min_by_key(|flow| flow.id.index.abs_diff(chosen.id.index));
    let place = before.iter().position(|flow| flow.id == chosen.id);
    let renamed = place.filter(|_| before.len() == after.len()).map(|place| &after[place]);
    nearest.or(renamed).map(|flow| &flow.id)
}
