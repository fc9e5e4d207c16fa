//! What a user does with the results of a review: opens runs, compares and applies fixes, and answers questions.

use std::rc::Rc;

use crate::command::{Command, Edit, Selection};
use crate::comparison::Preview;
use crate::effect::Effect;
use crate::model::Model;
use crate::notices::Notice;
use crate::panels::tab::Tab;
use crate::review::shown::{HEADING, OPEN_CELL};
use crate::review::work::bare;
use crate::session::Session;
use language::assumptions::Answer;
use review::faults::Cell;
use review::fix::{Repair, restate};
use scenario::pins::same_design;
use scenario::{BranchId, Scenario};

impl Model {
    pub(super) fn show_step(&mut self, index: usize) {
        let pane = self.panes.active();
        let Some(step) = pane.review.chain.as_ref().and_then(|it| it.steps.get(index)) else {
            return;
        };
        let node =
            pane.session.architecture().and_then(|it| it.blocks.get(step.block)?.ids().next());
        self.seek(step.at);
        self.close_menu();
        self.panes.active_mut().select(node.map_or(Selection::Nothing, Selection::Node));
    }

    /// A fix for the shown run, by its index.
    pub(crate) fn fix(&self, index: usize) -> Option<&Repair> {
        let study = self.review.study.as_ref()?;
        let fixes = &study.fixes[study.fixes_in(self.panes.active())?];
        fixes.work.as_ref()?.report.repairs.get(index)
    }

    pub(super) fn compare_fix(&mut self, index: usize) {
        let Some(fix) = self.fix(index) else { return };
        if self.own_right_pane().is_some() {
            return self.notify(Notice::alert("End the open comparison before you preview a fix"));
        }
        let pane = self.panes.active();
        // Cards may have been moved since the search began.
        let shown = pane.session.scenario();
        let mut fixed = match restate(&bare(shown, shown.until), &fix.edits) {
            Ok(fixed) => fixed,
            Err(sentence) => return self.notify(Notice::alert(sentence)),
        };
        // A change can be longer than a title.
        if fixed.retitle(&format!("With {}", fix.lines().join(", "))).is_err() {
            fixed.title = "With the change".into();
        }

        // Before the violation, the two runs would look alike.
        let broken = pane.review.chain.as_ref().and_then(|chain| Some(chain.steps.last()?.at));
        let here = pane.session.goal().unwrap_or(pane.session.now());
        let preview = Preview::new(fix.clone(), &pane.session);
        match Session::open(fixed, pane.session.now()) {
            Ok(session) => self.open_preview(session, preview),
            Err(sentence) => return self.notify(Notice::alert(sentence)),
        }
        self.changed();
        self.seek(here.max(broken.unwrap_or_default()));

        // The list stays, so that the next fix can be compared.
        self.panels.turn_to(Tab::Break);
    }

    /// Applies a fix by its index, or else the previewed one.
    pub(super) fn apply_fix(&mut self, index: Option<usize>) {
        let previewed = self.preview().map(|preview| &*preview.fix);
        let Some(fix) = index.map_or(previewed, |index| self.fix(index)).cloned() else { return };
        if previewed.is_some() {
            self.return_to_design();
        }

        let confirmation = format!("Applied: {}", fix.title);
        let repair =
            |branch: &mut Scenario| restate(branch, &fix.edits).map(|fixed| *branch = fixed);
        match in_same_designs(&self.panes.active().session, &repair) {
            Ok(document) => self.edit_from_review(Edit::Repair(Rc::new(document)), &confirmation),
            Err(sentence) => self.notify(Notice::alert(sentence)),
        }
    }

    pub(super) fn answer(&mut self, answer: Answer) {
        let Some(study) = &self.review.study else { return };
        let mut others = study.questions().to_vec();
        others.retain(|asked| asked.choices.iter().all(|choice| choice.answer != answer));

        self.close_preview();
        self.edit_from_review(Edit::Answer(answer), "The design records your answer");
        self.follow_design();
        if let Some(study) = &mut self.review.study {
            study.unanswered = others;
        }
    }

    pub(super) fn edit_from_review(&mut self, edit: Edit, confirmation: &str) {
        if self.edit(edit) {
            self.notify(Notice::info(confirmation, Some(("Undo", Command::Undo))));
            // The button is gone with the results.
            self.emit(Effect::Focus(HEADING.into()));
        }
    }

    /// Opens the run of a cell as a branch, instead of that of the cell before unless the user has changed it.
    pub(super) fn open_cell(&mut self, cell: Cell) {
        let faults = self.review.study.as_mut().and_then(|study| study.faults.as_mut());
        let Some(faults) = faults else { return };
        let Some(table) = faults.work.table() else { return };
        let Some((mut run, at)) = table.example(&cell) else { return };
        let name = match table.faults(cell.experiment) {
            [] => "No fault".into(),
            faults => table.plan.describe(faults),
        };
        faults.pressed = Some(cell);

        // These may have changed since the review began.
        let reviewed = self.panes.active().session.reviewed();
        scenario::places::take_design(&mut run, reviewed);
        run.given_names.clone_from(&reviewed.given_names);

        // With this title, the recipient of a link need not wait for their own review.
        let mut findings = faults.work.findings().into_iter().flat_map(|findings| &findings.list);
        let finding = findings.find(|finding| finding.cell == cell);
        if finding.is_none_or(|finding| run.retitle(&finding.title).is_err()) {
            run.title.clear();
        }

        self.close_menu();
        self.close_preview();
        // A branch opens at the cursor, and would be extended to there.
        self.seek(kernel::time::Time::ZERO);
        if self.edit(Edit::ShowExample(name, Rc::new(run), cell.property)) {
            self.seek(at);
            // This keeps it in view while the sections above it change.
            self.emit(Effect::Focus(OPEN_CELL.into()));
        }
    }
}

/// The scenario of a session with a change in each branch that has the shown design. The run of a cell is a branch, and
/// a change there is meant for the trunk too.
pub(super) fn in_same_designs(
    session: &Session,
    change: &dyn Fn(&mut Scenario) -> Result<(), String>,
) -> Result<Scenario, String> {
    let mut document = Scenario::clone(session.document());
    for branch in (0..document.branches.len()).map(BranchId::Branch).chain([BranchId::Trunk]) {
        document.edit(branch, |it| {
            if same_design(&it.setup.statements, &session.scenario().setup.statements) {
                change(it)?;
            }
            Ok(())
        })?;
    }
    Ok(document)
}
