//! Decides which jobs of a review have workers, and passes on their events.
//!
//! Each job uses all processors, so they take turns: the table of options, the findings, the capacity if the user has asked
//! for it, and then a fix for each finding.

use crate::effect::Effect;
use crate::model::Model;
use crate::review::capacity::{Capacity, Ceiling};
use crate::review::crew::{Crew, Status};
use crate::review::faults::Faults;
use crate::review::fixes::Fixes;
use crate::review::study::Study;
use crate::workers::pool::{Job, WorkerEvent};
use review::faults::Cell;

/// For the review as a document, this many findings get a fix, and the others their cure in words.
const FIXED_FOR_SHARING: usize = 3;
/// The minimum wall time between two renderings of progress.
const DRAWN_MS: f64 = 200.0;

impl Model {
    /// Starts what is due. Fixes are sought only for findings that someone reads.
    pub(super) fn start_due_jobs(&mut self) {
        let is_read = self.shows_review() && self.are_findings_unfolded();
        let wants_fixes = is_read || self.sharing.wants_review();
        let Some(study) = &mut self.review.study else { return };
        for (index, fixes) in study.fixes.iter_mut().enumerate() {
            let is_advised = !is_read && index >= FIXED_FOR_SHARING;
            fixes.work.iter_mut().for_each(|work| work.pauses_at_advice = is_advised);
        }
        if !self.review.why.is_settled() || self.decision.crew().is_running() {
            return;
        }

        let is_measuring = study.ceiling() == Ceiling::Awaited;
        let faults = study.faults.as_ref().map(|faults| &faults.crew.status);
        let capacity = study.capacity.as_ref().map(|capacity| &capacity.crew.status);
        match (faults, capacity) {
            (None | Some(Status::Waiting), _) => self.start_job(Job::Faults),
            (Some(Status::Done), Some(Status::Waiting)) => self.start_job(Job::Capacity),
            (Some(Status::Done), _) if !is_measuring && wants_fixes => {
                if let Some(index) = next_unfixed(study) {
                    start_fixes(study, index, &mut self.effects);
                }
            }
            _ => {}
        }
    }

    pub(super) fn start_job(&mut self, job: Job) {
        let effects = &mut self.effects;
        match (job, &mut self.review.study) {
            (Job::Why, _) => {
                self.review.why.questions.forget_worker();
                // A new crew, since the interrupted question may be about a run that is gone.
                self.review.why.crew = Crew::default();
                self.review.why.crew.start(job, 1, effects);
            }
            (Job::Faults, Some(study)) => {
                study.begin_faults().crew.start(job, usize::MAX, effects);
            }
            (Job::Capacity, Some(study)) => {
                let capacity = study.capacity.get_or_insert_with(|| Capacity::new(&study.scenario));
                if capacity.search.is_ok() {
                    capacity.crew.start(job, usize::MAX, effects);
                }
            }
            _ => {}
        }
    }

    pub(super) fn stop_job(&mut self, job: Job) {
        if let Some(study) = &mut self.review.study {
            study.end(job, Status::Stopped, &mut self.effects);
        }
    }

    /// Handles an event of the workers; true if the panel has to be computed again.
    pub(super) fn on_review_workers(&mut self, job: Job, event: WorkerEvent) -> bool {
        if job == Job::Why {
            return self.on_explainer(event);
        }
        let Some(study) = &mut self.review.study else { return false };
        let effects = &mut self.effects;

        let fixes = study.fixes.iter_mut().find(|fixes| fixes.crew.is_running());
        match (job, &mut study.faults, &mut study.capacity, fixes) {
            (Job::Faults, Some(Faults { crew, work, .. }), ..) => {
                crew.drive(job, work, event, effects)
            }
            (Job::Capacity, _, Some(Capacity { crew, search: Ok(search) }), _) => {
                crew.drive(job, search, event, effects);
            }
            (Job::Fixes, .., Some(Fixes { crew, work: Some(work), .. })) => {
                crew.drive(job, work, event, effects);
            }
            _ => return false,
        }
        let has_ended = study.running(job).is_none();
        if job == Job::Faults && has_ended && study.finished_table().is_some() {
            self.store_recap();
        }
        has_ended || (self.browser.clock)() - self.review.panel_ms >= DRAWN_MS
    }

    fn on_explainer(&mut self, event: WorkerEvent) -> bool {
        let why = &mut self.review.why;
        if event != WorkerEvent::Tick {
            why.crew.drive(Job::Why, &mut why.questions, event, &mut self.effects);
            return true;
        }

        why.ticks += 1;
        // While a slider is dragged, the worker is replaced once a second at most.
        if why.crew.is_running() && why.questions.is_working_in_vain() {
            self.start_job(Job::Why);
        }
        true
    }
}

/// Gives the workers to one search for fixes.
fn start_fixes(study: &mut Study, index: usize, effects: &mut Vec<Effect>) {
    if study.fixes[index].crew.is_running() {
        return;
    }
    study.end(Job::Fixes, Status::Waiting, effects);
    study.fixes[index].crew.start(Job::Fixes, usize::MAX, effects);
}

/// The index of the search for the fixes of a cell's run, unless that breaks nothing.
fn fixes_for_cell(study: &mut Study, cell: Cell, property: usize) -> Option<usize> {
    let table = study.faults.as_ref()?.work.table().filter(|_| cell.broken > 0)?;
    let (run, _) = table.example(&cell)?;
    let index = study.fixes_of(&run, property).unwrap_or_else(|| {
        study.fixes.push(Fixes::new(&run, property, table));
        study.fixes.len() - 1
    });

    let cells = &mut study.fixes[index].cells;
    cells.extend((!cells.contains(&cell)).then_some(cell));
    Some(index)
}

/// The index of the search for the first finding that lacks a fix.
fn next_unfixed(study: &mut Study) -> Option<usize> {
    let mut cells = review::report::to_repair(&study.findings()?).into_iter();
    cells.find_map(|cell| {
        fixes_for_cell(study, cell, cell.property?).filter(|index| study.fixes[*index].is_due())
    })
}
