//! The results of the page's review as a report, while the dialog for sharing offers it.

use std::rc::Rc;

use review::Work;
use review::decision_table::DecisionTable;
use review::faults::Scope;
use review::report::{Report, Results};
use scenario::Scenario;

use crate::model::Model;
use crate::review::capacity::Capacity;
use crate::review::crew::Status;
use crate::review::study::Study;
use crate::share::command::{ReviewDraft, ReviewWork};

impl Model {
    /// Gives the dialog the results so far, if it wants them.
    pub(super) fn offer_review(&mut self) {
        let unix_time = self.browser.now_ms() / 1_000;
        let study = self.review.study.as_ref().filter(|_| self.sharing.wants_review());
        if let Some(study) = study {
            let session = &self.panes.active().session;
            let table = self.decision.table().filter(|table| table.document.proposal.has_table());
            let design = session.document().titled_run(session.reviewed_branch().1);
            let draft = study.draft(&design, table.map(|table| &**table), unix_time);
            self.sharing.offer_review(draft);
        }
    }
}

impl Study {
    /// What can be shared so far. `design` is the current text, with its pins, notes and decisions.
    fn draft(
        &self,
        design: &Scenario,
        what_if: Option<&DecisionTable>,
        unix_time: u64,
    ) -> ReviewDraft {
        let work = match self.faults.as_ref().map(|faults| &faults.crew.status) {
            None | Some(Status::Running | Status::Waiting) => return ReviewDraft::default(),
            Some(Status::Stopped | Status::Failed(_)) => ReviewWork::Halted,
            _ if self.capacity.as_ref().is_some_and(|capacity| capacity.crew.is_running()) => {
                ReviewWork::Capacity
            }
            _ if self.fixes.iter().any(|fixes| fixes.crew.is_running()) => ReviewWork::Repairs,
            _ => ReviewWork::Done,
        };
        ReviewDraft { work, report: self.report(design, what_if, unix_time).map(Rc::new) }
    }

    fn report(
        &self,
        design: &Scenario,
        what_if: Option<&DecisionTable>,
        unix_time: u64,
    ) -> Option<Report> {
        let review = &self.faults.as_ref()?.work;
        let measured = self.capacity.as_ref().map(|capacity| capacity.report(review.table()));
        let capacity = match self.capacity.as_ref().zip(measured.as_ref()) {
            Some((_, Err(reason))) => Err(*reason),
            Some((Capacity { search: Ok(search), .. }, Ok(measured))) if search.is_done() => {
                measured.error.as_deref().map_or(Ok(measured), Err)
            }
            None => Err("The page measures it on request, with “Find the capacity”"),
            _ => Err("The review was saved before that search had ended"),
        };
        let repairs = self.fixes.iter().flat_map(|fixes| {
            fixes.cells.iter().filter_map(|cell| Some((*cell, &fixes.work.as_ref()?.report)))
        });

        // Faults that were added while the run played are not part of the review, so they would change it on reopening.
        let table = review.table()?;
        let has_story = table.plan.targets.iter().any(|target| target.scope == Scope::Story);
        let reviewed = if has_story { &self.written } else { &self.scenario };
        let mut design = design.alone();
        design.setup.actions.clone_from(&reviewed.setup.actions);
        design.until = design.notes.iter().map(|note| note.at).fold(reviewed.until, Ord::max);

        let findings = self.findings()?;
        Some(Report::of(&Results {
            design: &design,
            table,
            findings: &findings,
            unix_time,
            fixed: self.changes(&findings).resolved,
            is_complete: review.is_done(),
            capacity,
            repairs: repairs.collect(),
            what_if: what_if.cloned(),
        }))
    }
}
