//! What a user does with the results of a review: opens the run of a finding, and answers questions.

use crate::command::{Command, Edit};
use crate::effect::Effect;
use crate::model::Model;
use crate::notices::Notice;
use crate::review::findings::question_name;
use crate::review::shown::HEADING;
use kernel::time::Time;
use language::assumptions::Answer;
use review::faults::Cell;
use review::fix::Repair;
use scenario::Scenario;

/// The run of a finding.
pub(crate) struct FindingRun {
    pub run: Scenario,
    /// When its promise breaks.
    pub at: Time,
    /// The name of its faults as a question.
    pub faults: String,
}

impl Model {
    pub(crate) fn finding_run(&self, cell: Cell) -> Option<FindingRun> {
        let table = self.review.study.as_ref()?.table()?;
        let (mut run, at) = table.example(&cell)?;
        // These may have changed since the review began.
        let reviewed = self.panes.active().session.reviewed();
        scenario::places::take_design(&mut run, reviewed);
        run.given_names.clone_from(&reviewed.given_names);

        let faults = question_name(table, cell).unwrap_or_else(|| "Usual traffic".into());
        Some(FindingRun { run, at, faults })
    }

    /// The first repair of a finding.
    pub(crate) fn repair_of(&self, cell: Cell) -> Option<&Repair> {
        let mut searches = self.review.study.as_ref()?.fixes.iter();
        searches.find(|fixes| fixes.cells.contains(&cell))?.work.as_ref()?.report.repairs.first()
    }

    pub(super) fn open_finding(&mut self, cell: Cell) {
        let Some(FindingRun { run, at, faults }) = self.finding_run(cell) else { return };
        self.look_at(at, &|version| version.show_finding(&faults, &run, cell.property));
    }

    pub(super) fn answer(&mut self, answer: Answer) {
        let Some(study) = &self.review.study else { return };
        let mut others = study.questions().to_vec();
        others.retain(|asked| asked.choices.iter().all(|choice| choice.answer != answer));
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
}
