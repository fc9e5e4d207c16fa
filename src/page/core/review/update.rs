//! Carries out the commands of a review, and keeps its results those of the design that is shown.

use crate::model::{Model, Reviewer};
use crate::review::capacity::Ceiling;
use crate::review::command::ReviewCommand;
use crate::review::crew::Status;
use crate::review::findings::FindingList;
use crate::review::shown::{FaultTable, ReviewPanel};
use crate::review::study::Study;
use crate::shared::ByAddress;
use crate::views::View;
use crate::workers::pool::Job;

/// The handlers of the review.
pub static REVIEWER: Reviewer = Reviewer {
    execute: Model::execute_review,
    follow: |it| it.follow_decision() | it.follow_review() | it.follow_requests(),
    prepare_render: |model| {
        model.ask_for_requests();
        model.preview_import();
    },
};

impl Model {
    /// Carries out a command for the review; true if the page has to be rendered.
    fn execute_review(&mut self, command: ReviewCommand) -> bool {
        // The command may have made the other pane active.
        let has_changed = self.follow_review();
        match command {
            ReviewCommand::Start(Job::Decision) => self.start_decision(),
            ReviewCommand::Stop(Job::Decision) => self.stop_decision(),
            ReviewCommand::Start(job) => self.start_job(job),
            ReviewCommand::Stop(job) => self.stop_job(job),
            ReviewCommand::Unfold(is_unfolded) => self.review.is_unfolded = Some(is_unfolded),
            ReviewCommand::Open(cell) => self.open_finding(cell),
            ReviewCommand::Answer(answer) => self.answer(answer),
            ReviewCommand::Decide(edit) => self.decide(&edit),
            ReviewCommand::Comment { ids, text, author } => self.comment(ids, &text, &author),
            ReviewCommand::Decision(command) => {
                // The list stays as it is while the user keeps its first finding.
                if self.shows_review() {
                    self.review.is_unfolded = Some(self.are_findings_unfolded());
                }
                self.execute_decision(command);
            }
            ReviewCommand::Traffic(command) => self.execute_traffic(command),
            ReviewCommand::Request(command) => self.execute_request(command),
            ReviewCommand::Workers(Job::Dangers, event) => self.on_danger_workers(event),
            ReviewCommand::Workers(job, event) => {
                let is_news = match job {
                    Job::Decision => self.on_decision_workers(event),
                    _ => self.on_review_workers(job, event),
                };
                if !is_news {
                    return has_changed;
                }
            }
        }
        self.refresh_review();
        true
    }

    /// Keeps the review up to date with the panes; true if the page has to be rendered.
    fn follow_review(&mut self) -> bool {
        let (active, other) = (self.panes.active(), self.panes.other());
        let panes = [active].into_iter().chain(other).map(|it| (it.id(), it.session.edition()));
        let seen =
            (panes.collect(), [self.shows_review(), self.is_broken(), self.sharing.wants_review()]);
        if self.review.seen == seen && !self.review.why.questions.is_overtaken(&self.panes) {
            return false;
        }
        self.review.seen = seen;
        let had_panel = self.review.panel.is_some();
        self.refresh_review();
        had_panel || self.review.panel.is_some()
    }

    /// A recipient gets the author's argument, and no other.
    pub(super) fn shows_review(&self) -> bool {
        self.view() == View::Compare && !self.is_reading()
    }

    /// While a design has no questions, the findings are all there is to see.
    pub(super) fn are_findings_unfolded(&self) -> bool {
        let has_questions = !self.panes.active().session.document().proposal.questions.is_empty();
        self.review.is_unfolded.unwrap_or(!has_questions)
    }

    /// Whether a promise is broken at the cursor.
    fn is_broken(&self) -> bool {
        self.panes.active().session.assessments().iter().any(|it| it.result.is_broken())
    }

    /// Drops outdated results, starts the jobs that are due, and computes what is shown.
    fn refresh_review(&mut self) {
        if self.review.why.questions.follow(&mut self.panes) {
            self.review.why.ticks = 0;
            if !self.review.why.crew.is_running() {
                self.start_job(Job::Why);
            }
        }
        self.follow_traffic();
        self.follow_design();
        if self.shows_review() || self.sharing.wants_review() {
            self.start_due_jobs();
        }

        let recalled = self.recalled_findings();
        let panel = self.review_panel(recalled);
        self.review.panel = panel.map(ByAddress::new);
        self.review.panel_ms = (self.browser.clock)();
        self.mark_panes();
        self.offer_review();
    }

    /// Sets the study aside if the active pane has another design or story.
    pub(super) fn follow_design(&mut self) {
        let (review, pane) = (&mut self.review, self.panes.active());
        let session = &pane.session;
        if let Some(study) = review.study.as_mut().filter(|study| study.is_current(session)) {
            return study.follow(session);
        }

        let known = review.earlier.take_if(|earlier| earlier.is_current(session));
        let mut next = known.or_else(|| pane.stage().is_design().then(|| Study::new(session)));
        if let Some(next) = &mut next {
            next.follow(session);
            review.study.iter().for_each(|left| next.succeed(left));
        }
        let Some(mut left) = std::mem::replace(&mut review.study, next) else { return };
        for job in [Job::Faults, Job::Capacity, Job::Fixes] {
            left.end(job, Status::Waiting, &mut self.effects);
        }
        // The steps of a slider leave nothing that is worth keeping.
        if left.faults.is_some() || left.capacity.is_some() || !left.fixes.is_empty() {
            review.earlier = Some(left);
        }
    }

    fn review_panel(&self, recalled: Option<FindingList>) -> Option<ReviewPanel> {
        let study = self.review.study.as_ref()?;
        let proposal = &self.panes.active().session.document().proposal;
        Some(ReviewPanel {
            is_unfolded: self.are_findings_unfolded(),
            questions: study.questions().to_vec(),
            faults: study.faults.as_ref().map(|faults| FaultTable::of(faults, study, proposal)),
            recalled,
            capacity: study.capacity.as_ref().map(|capacity| capacity.card(study.table())),
        })
    }

    /// Gives each pane the results that its diagram and its traffic bar show.
    fn mark_panes(&mut self) {
        for pane in self.panes.iter_mut() {
            let mut studies = self.review.study.iter().chain(&self.review.earlier);
            let study = studies.find(|study| study.is_about(pane.session.reviewed()));
            pane.traffic.show_ceiling(study.map_or(Ceiling::Unknown, Study::ceiling));

            // In the run of a finding, the bottleneck would look like its cause.
            let study = study.filter(|_| pane.session.finding().is_none());
            pane.review.bottleneck = study.and_then(|study| study.capacity.as_ref()?.bottleneck());
        }
    }
}
