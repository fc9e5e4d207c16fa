//! Carries out the commands of a review, and keeps its results those of the design that is shown.

use crate::model::{Model, Reviewer};
use crate::panels::tab::Tab;
use crate::review::capacity::Ceiling;
use crate::review::command::ReviewCommand;
use crate::review::crew::Status;
use crate::review::findings;
use crate::review::fixes::Fixes;
use crate::review::shown::{FaultTable, FixList, ReviewPanel};
use crate::review::study::Study;
use crate::shared::ByAddress;
use crate::workers::pool::Job;
use review::faults::Cell;
use scenario::Branch;
use scenario::pins::same_setup;
use view::architecture::marks::Marks;

/// The handlers of the review.
pub static REVIEWER: Reviewer = Reviewer {
    execute: Model::execute_review,
    follow: |it| it.follow_decision() | it.follow_review() | it.follow_request(),
};

impl Model {
    /// Carries out a command for the review; true if the page has to be rendered.
    fn execute_review(&mut self, command: ReviewCommand) -> bool {
        // The command may have made the other pane active.
        let has_changed = self.follow_review();
        let faults = self.review.study.as_mut().and_then(|study| study.faults.as_mut());
        match command {
            ReviewCommand::ShowStep(index) => self.show_step(index),
            ReviewCommand::Start(Job::Decision) => self.start_decision(),
            ReviewCommand::Stop(Job::Decision) => self.stop_decision(),
            ReviewCommand::Start(job) => self.start_job(job),
            ReviewCommand::Stop(job) => self.stop_job(job),
            ReviewCommand::Compare(index) => self.compare_fix(index),
            ReviewCommand::Apply(index) => self.apply_fix(Some(index)),
            ReviewCommand::ApplyPreview => self.apply_fix(None),
            ReviewCommand::Pairs => {
                if let Some(faults) = faults.filter(|faults| faults.crew.status == Status::Done) {
                    faults.work.add_pairs();
                    self.start_job(Job::Faults);
                }
            }
            ReviewCommand::Table(is_shown) => {
                faults.into_iter().for_each(|faults| faults.shows_table = is_shown);
            }
            ReviewCommand::Promise(index) => faults.into_iter().for_each(|it| it.property = index),
            ReviewCommand::Expand(on) => faults.into_iter().for_each(|it| it.is_expanded = on),
            ReviewCommand::Open(cell) => self.open_cell(cell),
            ReviewCommand::CompareFinding(cell) => {
                self.open_cell(cell);
                self.refresh_review();
                self.compare_fix(0);
            }
            ReviewCommand::Close => self.return_to_design(),
            ReviewCommand::Answer(answer) => self.answer(answer),
            ReviewCommand::Decide(edit) => self.decide(&edit),
            ReviewCommand::Comment { ids, text, author } => self.comment(ids, &text, &author),
            ReviewCommand::Decision(command) => self.execute_decision(command),
            ReviewCommand::Traffic(command) => self.execute_traffic(command),
            ReviewCommand::Request(command) => self.execute_request(command),
            ReviewCommand::Workers(Job::Decision, event) => self.on_decision_workers(event),
            ReviewCommand::Workers(job, event) => {
                if !self.on_review_workers(job, event) {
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

    fn shows_review(&self) -> bool {
        matches!(self.panels.tab, Tab::Break | Tab::Steps)
            && !self.panels.layout.hidden
            && self.present.is_none()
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
        self.drop_unseen_fixes();

        let faults = self.review.study.as_ref().and_then(|study| study.faults.as_ref());
        let opened = faults.and_then(|faults| faults.opened(&self.panes.active().session));
        if self.shows_review() || self.sharing.wants_review() {
            self.start_due_jobs(opened);
        }

        let recalled = self.recalled_findings();
        let panel = self.review_panel(opened).map(|panel| ReviewPanel { recalled, ..panel });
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

    /// Drops the searches for runs that neither a pane nor the table has.
    fn drop_unseen_fixes(&mut self) {
        let Some(study) = &mut self.review.study else { return };
        let is_unseen = |fixes: &mut Fixes| {
            let mut shown = self.panes.iter().map(|pane| &pane.session.scenario().setup);
            fixes.cells.is_empty() && !shown.any(|setup| same_setup(setup, &fixes.setup))
        };
        for mut fixes in study.fixes.extract_if(.., is_unseen) {
            fixes.crew.end(Job::Fixes, Status::Stopped, &mut self.effects);
        }
    }

    fn review_panel(&self, opened: Option<Cell>) -> Option<ReviewPanel> {
        let (pane, why) = (self.panes.active(), &self.review.why);
        let study = self.review.study.as_ref()?;
        let is_answered = why.questions.of(pane)?.answer.is_some();
        let status = if is_answered { Status::Done } else { why.crew.status.clone() };

        let is_broken = pane.review.chain.is_some() || self.is_broken() && !is_answered;
        let has_why = is_broken && !self.leaves_run_to_findings();
        let fixes = study.fixes_in(pane).filter(|_| has_why || opened.is_some());
        let example = pane.session.example().map(|example| {
            let Branch { name, scenario, .. } = &pane.session.document().branches[example.branch];
            if scenario.title.is_empty() { name.clone() } else { scenario.title.clone() }
        });

        // A standalone file has only the patterns of its own scenario.
        let hosting = self.sharing.hosting();
        let page =
            if hosting.standalone { hosting.site.as_deref() } else { Some(&*self.browser.address) };

        Some(ReviewPanel {
            example,
            has_other_traffic: pane.traffic.schedule().multiplies(),
            questions: study.questions().to_vec(),
            why: has_why.then(|| (status, pane.review.chain.clone())),
            fixes: fixes.map(|index| FixList::of(&study.fixes[index], page)),
            faults: study.faults.as_ref().map(|faults| FaultTable::of(faults, study, opened)),
            recalled: None,
            capacity: study.capacity.as_ref().map(|capacity| capacity.card(study.table())),
        })
    }

    /// Gives each pane the results that its diagram and its traffic bar show.
    fn mark_panes(&mut self) {
        let listed = self.shows_review().then_some(self.panes.active().id());
        for pane in self.panes.iter_mut() {
            let mut studies = self.review.study.iter().chain(&self.review.earlier);
            let study = studies.find(|study| study.is_about(pane.session.reviewed()));
            let is_listed = listed == Some(pane.id());
            pane.traffic.show_ceiling(study.map_or(Ceiling::Unknown, Study::ceiling));

            // The numbers mean nothing without their list, and the steps of a chain have numbers too.
            let has_chain = self.review.panel.as_ref().is_some_and(|panel| panel.why.is_some());
            let numbered = study.filter(|_| is_listed && !has_chain).and_then(|study| {
                Some(findings::marks(&study.findings()?, pane.session.architecture()?))
            });

            // In the run of a finding, the bottleneck would look like its cause.
            let study = study.filter(|_| pane.session.example().is_none());
            let bottleneck = study.and_then(|study| study.capacity.as_ref()?.bottleneck());
            pane.review.marks = Marks { bottleneck, ..numbered.unwrap_or_default() };
        }
    }
}
