//! A session: a scenario with its branches, the run of the shown branch, and a cursor.
//!
//! Everything on the page is drawn from the session's [`Frame`], the state of the run at the cursor. Two things change it.
//! `cursor` moves through the run, and `edit` replaces the scenario by another [`Version`], which can be undone.
//!
//! For example, a user drops n0 away from the others at 2 s:
//!
//! ```text
//! Session::edit ──► Version::after ──► switch_to ──► seek ──► make_frame
//!                   adds `at 2s        gives the run   back     the stage shows
//!                   partition …`       its new actions to 2 s   the partition
//! ```
//!
//! This module uses no browser, so its tests run natively.

pub mod apply;
mod captions;
pub mod compared;
mod cursor;
mod edit;
mod figure;
pub mod future;
pub mod journal;
pub mod runs;
#[cfg(test)]
mod tests;
mod trial;
mod version;
mod written;

pub use version::Version;

use crate::cached::Cached;
use crate::session::runs::{Run, Runs};
use crate::stage::Stage;
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::architecture::Architecture;
use pattern::declare::Info;
use pattern::figure::Figure;
use run::Sim;
use run::assessment::{Assessment, loss};
use run::frame::Frame;
use run::idle::{IdleAction, idle};
use scenario::{BranchId, Scenario};
use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;
use view::stage::culprits;
use view::stage::verdict::{Severity, Verdict};

/// The maximum length of a run.
pub const LONGEST: Time = scenario::limits::UNTIL;

/// A future that was watched for less than this is replaced instead of kept in a branch.
pub const GRACE: Duration = Duration::millis(50);

/// A scenario with the run of one of its branches.
pub struct Session {
    version: Version,
    /// The scenario of the shown branch.
    shown: Rc<Scenario>,
    /// Its blocks and edges, if it is a design.
    architecture: Option<Rc<Architecture>>,
    design: Option<Arc<language::model::Model>>,
    sim: Box<dyn Sim>,
    /// Whether that run has discarded any records.
    has_discarded: bool,
    /// Runs of other branches.
    runs: Runs,
    frame: Rc<Frame>,
    /// The results of the properties in that frame.
    assessments: Rc<[Assessment]>,
    figure: RefCell<Cached<figure::Moment, Option<Rc<Figure>>>>,
    figure_subject: Option<Time>,
    /// The nodes in node groups for which frames contain details.
    detailed: Vec<NodeId>,
    /// Counts changes of the run or of the branches. Whatever was computed for an earlier edition
    /// is outdated.
    edition: u32,
    /// How far the run has been computed ahead of the cursor.
    known_until: Time,
    /// When the cursor reaches this time, the run is computed further ahead. So this does not
    /// happen in every frame.
    next_look_ahead: Time,
    /// The time that the last portion of the future has reached.
    ahead_until: Option<Time>,
    /// Where computing the future has stopped for good: the number of records, and the end that the scenario had then.
    stopped_ahead: Option<(usize, Time)>,
    /// The time that the cursor is moving to.
    goal: Option<Time>,
}

impl Session {
    /// Opens the trunk of a scenario at a time.
    pub fn open(scenario: Scenario, at: Time) -> Result<Session, String> {
        Session::open_branch(scenario, BranchId::Trunk, at)
    }

    /// Opens a branch of a scenario at a time, without its overtaken captions.
    pub fn open_branch(
        mut scenario: Scenario,
        branch: BranchId,
        at: Time,
    ) -> Result<Session, String> {
        let overtaken = scenario::captions::remove_overtaken(&mut scenario);
        let branch = trial::of(&mut scenario, branch)?;
        let mut session = Session::arrive(scenario, branch, at)?;
        session.version.overtaken = overtaken;
        if session.goal.is_none() {
            session.look_ahead();
        }
        Ok(session)
    }

    /// Opens the trunk of a scenario at a time, as soon as possible: what lies ahead is computed when
    /// the cursor moves, or by [`Session::look_ahead`].
    pub fn open_soon(scenario: Scenario, at: Time) -> Result<Session, String> {
        Session::arrive(scenario, BranchId::Trunk, at)
    }

    fn arrive(scenario: Scenario, branch: BranchId, at: Time) -> Result<Session, String> {
        let shown = Rc::new(scenario.branch(branch).ok_or("There is no such branch")?.clone());
        journal::record(&scenario, branch, at);
        let sim = runs::start(&shown)?;
        let (frame, assessments) = (Rc::new(sim.frame()), runs::results(&*sim).into());
        let document = Rc::new(scenario);
        let mut session = Session {
            version: Version::new(document, branch),
            architecture: shown.architecture().map(Rc::new),
            design: language::model_of(shown.pattern, &shown.setup),
            shown,
            sim,
            has_discarded: false,
            runs: Runs::default(),
            frame,
            assessments,
            figure: RefCell::default(),
            figure_subject: None,
            detailed: Vec::new(),
            edition: 0,
            known_until: Time::ZERO,
            // Nothing is computed ahead until the cursor has arrived.
            next_look_ahead: LONGEST,
            ahead_until: None,
            stopped_ahead: None,
            goal: None,
        };
        session.seek(at)?;
        session.next_look_ahead = Time::ZERO;
        Ok(session)
    }

    /// The scenario of the shown branch.
    pub fn scenario(&self) -> &Rc<Scenario> {
        &self.shown
    }

    pub fn stage(&self) -> Stage {
        Stage::of(self.shown.pattern)
    }

    /// Its blocks and edges, if it is a design.
    pub fn architecture(&self) -> Option<&Rc<Architecture>> {
        self.architecture.as_ref()
    }

    /// What does not run as it is written, or as the real product would.
    pub fn remarks(&self) -> Vec<String> {
        let sim = self.sim.as_ref();
        let caveats = self
            .design
            .iter()
            .flat_map(|design| language::caveats::of_run(design, self.shown.pattern, sim));
        sim.remarks().iter().cloned().chain(caveats).collect()
    }

    /// Whether some records of the computed part of the run are gone.
    pub fn has_discarded(&self) -> bool {
        self.has_discarded || self.sim.records().start() > 0
    }

    /// The scenario with all its branches, which is saved and shared.
    pub fn document(&self) -> &Rc<Scenario> {
        &self.version.document
    }

    /// The document as it was opened.
    pub fn opened(&self) -> &Scenario {
        &self.version.opened
    }

    /// The time from which the notes of that document may be about another run.
    pub fn unverified_from(&self) -> Time {
        self.version.unverified_from
    }

    /// Records that the run may differ from the one that the notes were written for, from a time on.
    pub fn flag_notes_from(&mut self, at: Time) {
        self.version.unverified_from = at;
        self.edition += 1;
    }

    /// The shown branch.
    pub fn branch(&self) -> BranchId {
        self.version.branch
    }

    /// The simulation of the shown branch.
    pub fn sim(&mut self) -> &mut dyn Sim {
        &mut *self.sim
    }

    /// The same, for reading.
    pub fn run(&self) -> &dyn Sim {
        &*self.sim
    }

    /// Whether anything was traced.
    pub fn is_traced(&self) -> bool {
        !self.sim.spans().is_empty()
    }

    /// Whether clients have asked for anything.
    pub fn is_asked(&self) -> bool {
        !self.sim.history().is_empty()
    }

    /// What the pattern declares.
    pub fn info(&self) -> &'static Info {
        self.sim.info()
    }

    /// The cursor's time.
    pub fn now(&self) -> Time {
        self.sim.now()
    }

    /// The frame at the cursor. The `Rc` stays the same while only time passes.
    pub fn frame(&self) -> &Rc<Frame> {
        &self.frame
    }

    /// The results of the properties in that frame.
    pub fn assessments(&self) -> &Rc<[Assessment]> {
        &self.assessments
    }

    /// The properties that are broken in that frame, the most serious first.
    pub fn verdicts(&self) -> Vec<Verdict> {
        culprits::verdicts(&*self.sim, &self.assessments)
    }

    /// The properties that are broken without a record of that, because they are stuck or their work is lost: the
    /// index, the time and the severity of each.
    pub fn unrecorded_verdicts(&self) -> impl Iterator<Item = (usize, Time, Severity)> {
        let stuck = self.frame.stuck().map(|(index, since)| (index, since, Severity::Stuck));
        let lost = self.frame.properties.iter().enumerate().filter_map(|(index, property)| {
            Some((index, loss(property)?.at, Severity::of_violation(property)))
        });
        stuck.chain(lost)
    }

    /// A number that changes whenever records or branches may have changed.
    pub fn edition(&self) -> u32 {
        self.edition
    }

    /// The actions that had no effect, as far as the run has been computed.
    pub fn idle(&self) -> Vec<IdleAction> {
        idle(&*self.sim, self.shown.until)
    }

    /// The time up to which the run has been computed.
    pub fn known_until(&self) -> Time {
        self.known_until.max(self.now())
    }

    /// The id of the document. No two sessions have the same one.
    pub fn document_id(&self) -> u32 {
        self.version.document_id
    }

    /// Whether the document has not been changed since it was opened.
    pub fn is_untouched(&self) -> bool {
        self.version.edits == 0
    }

    /// An independent run of another scenario. If that was shown before, not much has to be computed.
    pub fn run_of(&mut self, scenario: &Rc<Scenario>) -> Result<Box<dyn Sim>, String> {
        let sim = self.runs.run(scenario, (&self.shown, &*self.sim))?;
        let copy = sim.fork();
        self.runs.keep(Run { scenario: Rc::clone(scenario), sim });
        Ok(copy)
    }

    /// Creates a new frame if anything but time has passed, and records how far the branch was
    /// watched. True if the frame is new.
    pub fn refresh(&mut self) -> bool {
        self.version.watch(self.sim.now());
        let outdated = self.sim.position() != self.frame.records
            || self.sim.digest() != self.frame.digest
            || !Arc::ptr_eq(self.sim.labels(), &self.frame.labels)
            // A property can become stuck while nothing happens.
            || *self.assessments != runs::results(&*self.sim);
        if outdated {
            self.make_frame();
        }
        outdated
    }

    /// Creates a new frame if a response has become overdue, or a message has reached a slow or paused node. Neither has
    /// a record, and finding them costs a frame, so [`Session::refresh`] does not.
    pub fn refresh_unrecorded(&mut self) {
        if self.frame.now == self.now() || self.frame.records != self.sim.position() {
            return;
        }
        let current = self.sim.frame();
        let mut pairs = current.nodes.iter().zip(&self.frame.nodes);
        let has_same_overdue = pairs.all(|(new, old)| new.is_unanswered == old.is_unanswered);
        if !has_same_overdue || current.flights.len() != self.frame.flights.len() {
            self.make_frame();
        }
    }

    /// Sets the nodes in node groups for which frames contain details.
    pub fn detail(&mut self, nodes: Vec<NodeId>) {
        if self.detailed != nodes {
            self.detailed = nodes;
            self.make_frame();
        }
    }

    fn make_frame(&mut self) {
        let mut frame = self.sim.frame();
        for id in &self.detailed {
            if let Some(node) = frame.nodes.get_mut(id.index()) {
                *node = self.sim.node(*id);
            }
        }
        (self.frame, self.assessments) = (Rc::new(frame), runs::results(&*self.sim).into());
    }
}
