//! Decides which jobs of a review have workers, and passes on their events.
//!
//! Each job uses all processors, so they take turns: the findings, the capacity if the user has asked for it, and then a fix for
//! each of the first findings. Only the fixes for the run that the user looks at do not wait.

use crate::effect::Effect;
use crate::model::Model;
use crate::review::capacity::{Capacity, Ceiling};
use crate::review::crew::{Crew, Status};
use crate::review::faults::Faults;
use crate::review::fixes::{Fixes, shown_property};
use crate::review::study::Study;
use crate::workers::pool::{Job, WorkerEvent};
use review::faults::Cell;
use review::findings::Harm;

/// For how many findings a fix is sought before anyone asks.
const FIXED_UNASKED: usize = 3;
/// While the dialog offers the review as a document, the others get their cure in words.
const ADVISED_FOR_SHARING: usize = usize::MAX;

/// The minimum wall time between two renderings of progress.
const DRAWN_MS: f64 = 200.0;

impl Model {
    /// Starts what is due. `opened` is the cell whose run is shown.
    pub(super) fn start_due_jobs(&mut self, opened: Option<Cell>) {
        let shown = self.fixes_for_shown_run(opened);
        let is_story = !self.designs();
        let wanted = if self.sharing.wants_review() { ADVISED_FOR_SHARING } else { FIXED_UNASKED };
        let Some(study) = &mut self.review.study else { return };
        for (index, fixes) in study.fixes.iter_mut().enumerate() {
            let Some(work) = &mut fixes.work else { continue };
            work.pause_at_first(shown != Some(index));
            work.pause_at_advice(shown != Some(index) && index >= FIXED_UNASKED);
        }
        let shown = shown.filter(|index| study.fixes[*index].is_due());
        if let Some(index) = shown {
            start_fixes(study, index, &mut self.effects);
        }

        // A story is about its run, whose first fix gets all processors.
        let awaits_fix = is_story && shown.is_some_and(|index| study.fixes[index].awaits_first());
        if awaits_fix || !self.review.why.is_settled() {
            return;
        }

        let is_measuring = study.ceiling() == Ceiling::Awaited;
        let faults = study.faults.as_ref().map(|faults| &faults.crew.status);
        let capacity = study.capacity.as_ref().map(|capacity| &capacity.crew.status);
        match (faults, capacity) {
            (None | Some(Status::Waiting), _) => self.start_job(Job::Faults),
            (Some(Status::Done), Some(Status::Waiting)) => self.start_job(Job::Capacity),
            (Some(Status::Done), _) if !is_measuring && shown.is_none() => {
                if let Some(index) = next_unfixed(study, wanted) {
                    start_fixes(study, index, &mut self.effects);
                }
            }
            _ => {}
        }
    }

    /// Whether the findings, which are on their way or there, say all about the shown run: it has no fault of the user's.
    pub(super) fn leaves_run_to_findings(&self) -> bool {
        let session = &self.panes.active().session;
        let faults = self.review.study.as_ref().and_then(|study| study.faults.as_ref());
        let findings = faults.and_then(|faults| faults.work.findings());
        self.designs()
            && session.example().is_none()
            && session.scenario().setup.actions.is_empty()
            && findings.is_none_or(|findings| {
                findings.list.iter().any(|finding| finding.harm == Harm::WithoutFault)
            })
    }

    /// The index of the search for the fixes of the shown run, if that needs any.
    fn fixes_for_shown_run(&mut self, opened: Option<Cell>) -> Option<usize> {
        if self.leaves_run_to_findings() {
            return None;
        }
        let study = self.review.study.as_mut()?;
        let pane = self.panes.active();
        let property = shown_property(pane)?;
        if let Some(cell) = opened {
            return fixes_for_cell(study, cell, property);
        }

        // The run of a link may yet turn out to be that of a finding.
        let is_reviewing = study.faults.as_ref().is_none_or(|faults| faults.crew.is_running());
        if pane.review.chain.is_none() || pane.session.example().is_some() && is_reviewing {
            return None;
        }

        let shown = pane.session.scenario();
        study.fixes_of(shown, property).or_else(|| {
            let run = self.review.why.questions.of(pane)?.run();
            study.fixes.push(Fixes::new(&run, shown.setup.clone(), property));
            Some(study.fixes.len() - 1)
        })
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
            (Job::Fixes, Some(study)) => {
                if let Some(index) = study.fixes_in(self.panes.active()) {
                    start_fixes(study, index, effects);
                }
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
        match (job, &mut self.review.study) {
            (Job::Why, _) => self.review.why.crew.end(job, Status::Stopped, &mut self.effects),
            (_, Some(study)) => study.end(job, Status::Stopped, &mut self.effects),
            (_, None) => {}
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
    if let Fixes { crew, work: Some(_), .. } = &mut study.fixes[index] {
        crew.start(Job::Fixes, usize::MAX, effects);
    }
}

/// The index of the search for the fixes of a cell's run, unless that breaks nothing.
fn fixes_for_cell(study: &mut Study, cell: Cell, property: usize) -> Option<usize> {
    let table = study.faults.as_ref()?.work.table().filter(|_| cell.broken > 0)?;
    let (run, _) = table.example(&cell)?;
    let index = study.fixes_of(&run, property).unwrap_or_else(|| {
        study.fixes.push(Fixes::new(&run, run.setup.clone(), property).with_review(Some(table)));
        study.fixes.len() - 1
    });

    let cells = &mut study.fixes[index].cells;
    cells.extend((!cells.contains(&cell)).then_some(cell));
    Some(index)
}

/// The index of the search for the first finding that lacks a fix. A user who has stopped one search wants no other.
fn next_unfixed(study: &mut Study, wanted: usize) -> Option<usize> {
    if study.fixes.iter().any(|fixes| fixes.crew.status == Status::Stopped) {
        return None;
    }
    let mut cells = review::report::to_repair(&study.findings()?).into_iter().take(wanted);
    cells.find_map(|cell| {
        fixes_for_cell(study, cell, cell.property?).filter(|index| study.fixes[*index].is_due())
    })
}
