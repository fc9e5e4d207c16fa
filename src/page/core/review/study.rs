//! All that the review knows of one design. It is replaced as a whole, so no result outlives its design.

use std::rc::Rc;

use crate::effect::Effect;
use crate::review::capacity::{Capacity, Ceiling};
use crate::review::crew::{Crew, Status};
use crate::review::faults::Faults;
use crate::review::fixes::Fixes;
use crate::review::work::bare;
use crate::session::Session;
use crate::workers::pool::Job;
use language::decisions::Decision;
use review::faults::{Table, workload};
use review::findings::{Changes, EarlierReview, Findings};
use review::guesses::Question;
use scenario::pins::same_setup;
use scenario::{BranchId, Scenario};

/// A design and the jobs on it.
pub struct Study {
    /// The design with its workload.
    pub scenario: Scenario,
    /// The scenario as written, perhaps with an earlier design.
    pub(super) written: Scenario,
    /// The table of faults, once it is begun.
    pub faults: Option<Faults>,
    /// The search for the capacity, once it is begun.
    pub capacity: Option<Capacity>,
    /// The searches for fixes, each for one run and promise. One at most has workers.
    pub fixes: Vec<Fixes>,
    /// The questions that were left when an answer led to this design.
    pub unanswered: Vec<Question>,
    /// The document and the branch that have the design.
    origin: (u32, BranchId),
    /// The design's decisions as they are now. They change without a new study.
    pub(super) decisions: Vec<Decision>,
    /// The last finished review of that branch before it was edited.
    before: Option<Rc<EarlierReview>>,
}

impl Study {
    /// One in which nothing has begun.
    pub fn new(session: &Session) -> Study {
        let (reviewed, written) = (session.reviewed(), session.written().clone());
        let scenario = workload(&bare(reviewed, reviewed.until));
        Study {
            scenario,
            written,
            faults: None,
            capacity: None,
            fixes: Vec::new(),
            unanswered: Vec::new(),
            origin: session.reviewed_branch(),
            decisions: Vec::new(),
            before: None,
        }
    }

    /// Takes in what can change in a session while the study stays current.
    pub fn follow(&mut self, session: &Session) {
        let Scenario { pattern, setup, .. } = session.reviewed();
        self.decisions =
            language::model_of(pattern, setup).map_or(Vec::new(), |model| model.decisions.clone());

        let origin = session.reviewed_branch();
        self.before.take_if(|_| origin.0 != self.origin.0);
        self.origin = origin;
    }

    /// Remembers the findings of the study that it replaces, if an edit has led from there to here.
    pub fn succeed(&mut self, left: &Study) {
        if self.origin == left.origin {
            let finished = left.finished_table().cloned().zip(left.findings());
            let own = finished.map(|(table, findings)| Rc::new(EarlierReview { table, findings }));
            self.before = own.or(left.before.clone());
        }
    }

    pub(super) fn finished_table(&self) -> Option<&Table> {
        self.faults.as_ref().filter(|faults| faults.crew.status == Status::Done)?.work.table()
    }

    /// What the edit has done to the findings; nothing until the review has finished.
    pub fn changes(&self, findings: &Findings) -> Changes {
        let both = self.before.as_ref().zip(self.finished_table());
        both.map(|(before, table)| before.changes(table, findings)).unwrap_or_default()
    }

    /// Whether a scenario has this design and workload, whatever its faults, its seed and its pins.
    pub fn is_about(&self, scenario: &Scenario) -> bool {
        std::ptr::eq(self.scenario.pattern, scenario.pattern)
            && same_setup(&self.scenario.setup, &workload(&bare(scenario, scenario.until)).setup)
    }

    /// Whether a session has this design, workload and story.
    pub fn is_current(&self, session: &Session) -> bool {
        self.written.setup.actions == session.written().setup.actions
            && self.is_about(session.reviewed())
    }

    /// Its table of faults, which includes the story if that still fits the design.
    pub fn begin_faults(&mut self) -> &mut Faults {
        let faults = self.faults.take().unwrap_or_else(|| {
            let mut story = bare(&self.written, self.written.until);
            let design = scenario::places::without(&self.scenario);
            let fits = scenario::places::without(&story) == design
                || story.set_statements(&design.join("\n")).is_ok();
            Faults::new(if fits && self.is_about(&story) { &story } else { &self.scenario })
        });
        self.faults.insert(faults)
    }

    /// The workers of a job, while it has any.
    pub fn running(&mut self, job: Job) -> Option<&mut Crew> {
        let faults = self.faults.iter_mut().map(|faults| (Job::Faults, &mut faults.crew));
        let capacity = self.capacity.iter_mut().map(|capacity| (Job::Capacity, &mut capacity.crew));
        let fixes = self.fixes.iter_mut().map(|fixes| (Job::Fixes, &mut fixes.crew));

        let mut crews = faults.chain(capacity).chain(fixes);
        crews.find(|(own, crew)| *own == job && crew.is_running()).map(|(_, crew)| crew)
    }

    /// Ends the workers of a job, if it has any.
    pub fn end(&mut self, job: Job, status: Status, effects: &mut Vec<Effect>) {
        if let Some(crew) = self.running(job) {
            crew.end(job, status, effects);
        }
    }

    /// The index of the search for the fixes of a promise in a run.
    pub fn fixes_of(&self, run: &Scenario, property: usize) -> Option<usize> {
        self.fixes
            .iter()
            .position(|fixes| fixes.property == property && same_setup(&fixes.setup, &run.setup))
    }

    /// The findings so far, with those about the capacity once its search has ended.
    pub fn findings(&self) -> Option<Findings> {
        let review = &self.faults.as_ref()?.work;
        let mut findings = review.findings()?.clone();
        if let Some(Capacity { crew: Crew { status: Status::Done, .. }, search: Ok(search) }) =
            &self.capacity
        {
            findings.add_capacity(review.table()?, search.report());
        }
        findings.set_decisions(review.table()?, &self.decisions);
        Some(findings)
    }

    /// The guesses that change the result. Until that is known the earlier ones stay, to be answered in a row.
    pub fn questions(&self) -> &[Question] {
        let finished = self.faults.as_ref().filter(|faults| faults.crew.status == Status::Done);
        let faults = if self.unanswered.is_empty() { self.faults.as_ref() } else { finished };
        let findings = faults.and_then(|faults| faults.work.findings());
        findings.map_or(&self.unanswered, |findings| &findings.questions)
    }

    /// What the traffic bar says of the capacity.
    pub fn ceiling(&self) -> Ceiling {
        self.capacity.as_ref().map_or(Ceiling::Unknown, |capacity| capacity.ceiling(self.table()))
    }

    pub fn table(&self) -> Option<&Table> {
        self.faults.as_ref()?.work.table()
    }
}
