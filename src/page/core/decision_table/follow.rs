//! Keeps the table that of the open design, and gives its runs to workers.

use std::rc::Rc;

use review::Work;
use review::decision_table::DecisionTable;

use super::Subject;
use crate::model::Model;
use crate::review::crew::{Crew, Status};
use crate::views::View;
use crate::workers::pool::{Job, WorkerEvent};

impl Model {
    /// What is wanted of the table now.
    fn decision_subject(&self) -> Option<Subject> {
        let session = &self.panes.active().session;
        let is_shared = self.present.is_some() || self.sharing.wants_review();
        let is_whole =
            self.view() == View::Compare || is_shared && session.document().proposal.has_table();
        let (document, edition) = (session.document_id(), session.edition());
        (is_whole || self.designs()).then_some(Subject { document, edition, is_whole })
    }

    /// True if the page has to be rendered.
    pub(crate) fn follow_decision(&mut self) -> bool {
        let session = &self.panes.active().session;
        let known = self.decision.current.as_ref().map(|(_, subject)| *subject);
        let is_left = known.is_some_and(|known| known.document != session.document_id());
        let subject = self.decision_subject();
        if is_left {
            self.decision.crew.end(Job::Decision, Status::Done, &mut self.effects);
            self.decision = Default::default();
        }
        // Out of sight, the table goes on with its runs: the user is probably looking at one of its cells.
        let Some(subject) = subject.filter(|subject| Some(*subject) != known) else {
            return is_left;
        };

        let mut table = match subject.is_whole {
            true => DecisionTable::of(session.document()),
            false => DecisionTable::of(&session.reviewed().alone()),
        };
        let decision = &mut self.decision;
        let before = decision.current.take();
        let goes_on = before.as_ref().is_some_and(|(before, _)| table.take_over(before));
        if !goes_on {
            if let Some((before, known)) = before {
                table.remember(&before.cells);
                if known.is_whole {
                    decision.earlier.clone_from(&before.cells);
                }
            }
            table.remember(&decision.earlier);
            // Its open trials are about other runs.
            decision.crew.end(Job::Decision, Status::Done, &mut self.effects);
            decision.crew = Crew::default();
        }
        decision.current = Some((Rc::new(table), subject));
        if !goes_on {
            self.start_decision();
        }
        true
    }

    pub(crate) fn start_decision(&mut self) {
        let Some((table, subject)) = &self.decision.current else { return };
        if !table.is_done() {
            // Each edit of the canvas starts its worker again.
            let workers = if subject.is_whole { table.open_runs() } else { 1 };
            self.decision.crew.start(Job::Decision, workers, &mut self.effects);
        }
    }

    pub(crate) fn stop_decision(&mut self) {
        self.decision.crew.end(Job::Decision, Status::Stopped, &mut self.effects);
    }

    /// True if the page has to be rendered: for a finished cell, and once a second for the progress of the others. A worker
    /// waits for its next run while the page renders.
    pub(crate) fn on_decision_workers(&mut self, event: WorkerEvent) -> bool {
        let Some((table, _)) = &mut self.decision.current else { return false };
        let (is_tick, before) = (event == WorkerEvent::Tick, table.open_cells());
        self.decision.crew.drive(Job::Decision, Rc::make_mut(table), event, &mut self.effects);
        is_tick || table.open_cells() < before || !self.decision.crew.is_running()
    }
}
