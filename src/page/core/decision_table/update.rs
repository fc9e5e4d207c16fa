//! Carries out the commands of the table, and keeps it that of the open design.

use std::rc::Rc;

use kernel::action::{Action, Timed};
use kernel::time::Time;
use review::Work;
use review::decision_table::{AFTERMATH, DecisionTable, Role};
use review::faults::workload;
use review::fix::restate;
use run::faults::is_fault;
use scenario::pins::{same_design, same_setup};
use scenario::{BranchId, Scenario, limits, places, sides};

use super::command::DecisionCommand;
use super::{Decision, HEADING, field_id};
use crate::command::Command;
use crate::effect::Effect;
use crate::model::Model;
use crate::notices::Notice;
use crate::review::crew::{Crew, Status};
use crate::review::work::bare;
use crate::session::{Session, Version};
use crate::share::command::Copied;
use crate::workers::pool::{Job, WorkerEvent};

const HOW_TO_ASK: &str = "Break something first: drag a block away, or press it to choose a fault. Then press + Question";

impl Model {
    pub(crate) fn execute_decision(&mut self, command: DecisionCommand) {
        match command {
            DecisionCommand::Toggle => {
                match &mut self.decision.shown {
                    Some(decision) => decision.is_folded ^= true,
                    None => self.renew_decision(),
                }
                // On a phone, the table is out of sight from the button that opens it.
                self.emit(Effect::Focus(HEADING.into()));
            }
            DecisionCommand::AddQuestion => self.add_question(),
            DecisionCommand::AddOption => {
                let design = self.panes.active().session.scenario().clone();
                let count = self.decision.as_ref().map_or(1, |own| own.table.options.len());
                self.add_option(&format!("Option {}", count + 1), &design);
            }
            DecisionCommand::AddFix(index) => self.add_fix(index),
            DecisionCommand::Rename(index, name) => {
                self.edit_table(&|version| version.rename_in_table(index, &name));
            }
            DecisionCommand::Remove(index) => {
                if self.edit_table(&|version| version.remove_from_table(index)) {
                    let undo = Some(("Undo", Command::Undo));
                    self.notify(Notice::info("Removed from the table", undo));
                    self.emit(Effect::Focus(HEADING.into()));
                }
            }
            DecisionCommand::Open(cell) => self.open_decision_cell(cell),
            DecisionCommand::Copy => {
                let Some(decision) = &self.decision.shown else { return };
                let page = self.page_of_table_links();
                let text = export::decision_table::table(&decision.table, page).to_markdown();
                self.emit(Effect::Copy(text, Copied::WhatIf));
            }
        }
    }

    /// Keeps the table up to date with the active pane; true if the page has to be rendered.
    pub(crate) fn follow_decision(&mut self) -> bool {
        // The table is hidden beside a second pane, and returns as it was.
        if self.panes.are_two() {
            return false;
        }
        let session = &self.panes.active().session;
        let known = &mut self.decision.shown;
        let left = known.take_if(|decision| decision.document != session.document_id());
        let is_outdated = match known {
            Some(decision) => decision.edition != session.edition(),
            None => DecisionTable::is_in(session.document()),
        };
        let has_changed = is_outdated || left.is_some();
        if let Some(mut left) = left {
            left.crew.end(Job::Decision, Status::Done, &mut self.effects);
        }
        if is_outdated {
            self.renew_decision();
        }
        has_changed
    }

    fn renew_decision(&mut self) {
        let session = &mut self.panes.active_mut().session;
        let mut table = DecisionTable::of(session.document());
        let (row, cell) = position(&table, session);
        if let (Some(row), Some(_)) = (row, cell) {
            session.regard_as_cell(table.options[row].branch);
        }

        let (mut crew, mut is_folded, mut is_same) = (Crew::default(), false, false);
        if let Some(earlier) = self.decision.shown.take() {
            is_same = table.succeed(&earlier.table);
            // A new question or option is shown.
            is_folded = earlier.is_folded && table.cells.len() <= earlier.table.cells.len();
            crew = earlier.crew;
        }
        if !is_same {
            // Its open trials are about other runs.
            crew.end(Job::Decision, Status::Done, &mut self.effects);
            crew = Crew::default();
        }
        let (document, edition) = (session.document_id(), session.edition());
        let table = Rc::new(table);
        let decision = Decision { table, crew, row, cell, is_folded, document, edition };
        let is_due = !is_same && !decision.is_empty();
        self.decision.shown = Some(Box::new(decision));
        if is_due {
            self.start_decision();
        }
    }

    pub(crate) fn start_decision(&mut self) {
        if let Some(decision) = self.decision.shown.as_mut().filter(|own| !own.table.is_done()) {
            let (finished, all) = decision.table.progress();
            decision.crew.start(Job::Decision, all - finished, &mut self.effects);
        }
    }

    pub(crate) fn stop_decision(&mut self) {
        if let Some(decision) = &mut self.decision.shown {
            decision.crew.end(Job::Decision, Status::Stopped, &mut self.effects);
        }
    }

    pub(crate) fn on_decision_workers(&mut self, event: WorkerEvent) {
        if let Some(Decision { table, crew, .. }) = self.decision.shown.as_deref_mut() {
            crew.drive(Job::Decision, Rc::make_mut(table), event, &mut self.effects);
        }
    }

    /// Makes an edit that can be undone. On failure shows the error and returns false.
    fn edit_table(&mut self, change: &dyn Fn(&mut Version) -> Result<(), String>) -> bool {
        self.close_menu();
        let pane = self.panes.active_mut();
        match pane.session.edit_table(change) {
            Ok(before) => self.history.record(vec![(pane.id(), before)]),
            Err(sentence) => {
                self.notify(Notice::alert(sentence));
                return false;
            }
        }
        self.changed();
        self.renew_decision();
        true
    }

    fn open_decision_cell(&mut self, cell: usize) {
        let Some(table) = self.decision.as_ref().map(|own| Rc::clone(&own.table)) else {
            return;
        };
        let Some(run) = table.cells.get(cell).and_then(|cell| cell.run.as_ref()) else { return };
        let (option, name) = (table.heads(cell).0.branch, table.run_name(cell));
        if !self.edit_table(&|version| version.show_cell(option, &name, run)) {
            return;
        }
        self.present_shown_branch();
        self.seek(run.until);
    }

    /// The name and the scenario of the shown faults, unless there are none or the table has them.
    fn new_question(&self) -> Option<(String, Scenario)> {
        let session = &self.panes.active().session;
        let shown = session.scenario();
        let is_known = self.decision.as_ref().is_some_and(|own| own.cell.is_some());
        if is_known || workload(shown).setup.actions == shown.setup.actions {
            return None;
        }

        // Playing makes a scenario longer, so its end says something only in the run of a finding.
        let is_finding = session.example().is_some_and(|example| example.property.is_some());
        let seen = if is_finding { shown.until } else { session.now() };
        let end = seen.max(shown.setup.actions.last()?.at + AFTERMATH);
        let mut question = bare(shown, Time(end.0.next_multiple_of(1_000_000)).min(limits::UNTIL));
        question.title.clear();

        // It keeps which side is cut off, but not where that was dropped: an option may have a part of that card elsewhere.
        let sides = sides::of(shown);
        question.setup.statements = places::without(shown).to_vec();
        for Timed { at, action } in &shown.setup.actions {
            if let Action::Partition(all) = action {
                sides::set_main(&mut question, *at, Some(sides.main(*at, all)));
            }
        }

        if is_finding {
            return Some((session.document().branch_name(session.branch()).into(), question));
        }

        // Its name leaves out the repairs.
        let mut named = question.clone();
        let model = session.run().fault_model();
        if named.setup.actions.iter().any(|timed| is_fault(timed, &model)) {
            named.setup.actions.retain(|timed| is_fault(timed, &model));
        }
        let clauses = view::narration::clauses(&named).into_iter().map(|(_, clause)| clause);
        Some((kernel::prose::list(&Vec::from_iter(clauses)), question))
    }

    /// The branch of the option whose design is shown, or else the trunk.
    fn shown_option(&self) -> BranchId {
        let decision = self.decision.as_ref();
        decision.and_then(|own| Some(own.table.options[own.row?].branch)).unwrap_or_default()
    }

    fn add_question(&mut self) {
        self.close_preview();
        self.renew_decision();
        let option = self.shown_option();
        let Some((name, question)) = self.new_question() else {
            // The next question is not to inherit the faults of a cell.
            let own = self.decision.as_ref();
            let last = own.and_then(|own| Some((own.row? + 1) * own.table.width() - 1));
            if let Some(last) = last.filter(|last| own.is_some_and(|own| own.cell != Some(*last))) {
                self.open_decision_cell(last);
            }
            return self.notify(Notice::alert(HOW_TO_ASK));
        };
        if self.edit_table(&|version| version.add_question(&name, &question, option)) {
            // Questions that begin at the same time are easier to compare.
            let is_playing = self.playback.is_playing();
            self.seek(question.setup.actions.first().map_or(Time::ZERO, |first| first.at));
            self.set_playing(is_playing);
            self.focus_last(Role::Question);
        }
    }

    fn add_option(&mut self, name: &str, design: &Scenario) {
        let mut option = Scenario { title: String::new(), ..workload(design) };
        option.setup.statements = places::without(design).to_vec();
        // Its run without faults is to have the same requests as those of the others.
        option.setup.seed = self.panes.active().session.document().setup.seed;
        if self.edit_table(&|version| version.add_to_table(Role::Option, name, &option)) {
            self.focus_last(Role::Option);
        }
    }

    fn add_fix(&mut self, index: usize) {
        let Some(fix) = self.fix(index).cloned() else { return };
        self.close_preview();
        match restate(self.panes.active().session.scenario(), &fix.edits) {
            Ok(fixed) => {
                self.renew_decision();
                if self.new_question().is_some() {
                    self.add_question();
                }
                self.add_option(&fix.title, &fixed);
            }
            Err(sentence) => self.notify(Notice::alert(sentence)),
        }
    }

    /// Lets the user type a name for what they have added.
    fn focus_last(&mut self, role: Role) {
        let Some(Decision { table, .. }) = self.decision.as_deref() else { return };
        let heads = if role == Role::Option { &table.options } else { &table.questions };
        self.effects.extend(heads.last().map(|head| Effect::Focus(field_id(head).into())));
    }
}

/// The option whose design a session shows, and the cell whose run it shows.
fn position(table: &DecisionTable, session: &Session) -> (Option<usize>, Option<usize>) {
    let shown = &session.scenario().setup;
    let is_alike = |row: &usize| {
        let option = session.document().branch(table.options[*row].branch);
        option.is_some_and(|option| same_design(&option.setup.statements, &shown.statements))
    };
    // A new option has the design of another one.
    let own = table.options.iter().position(|option| option.branch == session.reviewed_branch().1);
    let row = own.into_iter().chain(0..table.options.len()).find(is_alike);
    let is_shown = |cell: &usize| {
        table.cells[*cell].run.as_ref().is_some_and(|run| same_setup(&run.setup, shown))
    };
    (row, row.and_then(|row| (row * table.width()..(row + 1) * table.width()).find(is_shown)))
}
