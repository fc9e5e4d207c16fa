//! A session: a scenario with its branches, the run of the shown branch, and a cursor.
//!
//! A user's edit ([`Session::edit`]) becomes part of the scenario, and can be undone. `apply` has these rules:
//!
//! **An action in the past creates a branch.** If the user acts before the latest time that they
//! have watched, they ask “what if”. The watched branch stays, and a new branch that starts at the
//! cursor is shown instead. Two exceptions avoid useless branches. An action at exactly the time of
//! the last one in the same branch belongs to it, such as dragging a second node away. And a future
//! that was watched for less than [`GRACE`] is not worth keeping: stepping back over a few events
//! and acting is a correction. In both cases the branch itself changes. Removing an action or
//! setting a parameter never creates a branch either.
//!
//! **A fault takes over a story.** Its later faults and repairs are removed, and traffic starts. Undo restores the story.
//!
//! This module uses no browser, so its tests run natively.

pub mod apply;
mod captions;
pub mod compared;
mod example;
mod figure;
pub mod future;
pub mod journal;
pub mod runs;
#[cfg(test)]
mod tests;
mod version;
mod written;

pub use version::{Example, Version};

use crate::command::Edit;
use crate::session::runs::{Run, Runs};
use kernel::action::Action;
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::architecture::Architecture;
use pattern::declare::Info;
use run::Sim;
use run::assessment::{Assessment, loss};
use run::frame::{Frame, is_unanswered};
use run::idle::{IdleAction, idle};
use scenario::places::Place;
use scenario::{BranchId, Scenario};
use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;
use view::stage::culprits;
use view::stage::verdict::{Severity, Verdict};

/// How far ahead of the cursor the run is computed, so that the timeline shows what is coming.
const LOOK_AHEAD: Duration = Duration::secs(10);

/// The minimum virtual time between two computations of what lies ahead, if it is cut short.
const LEAST_AHEAD: Duration = Duration::secs(1);

/// The number of records that are computed in one portion: a few milliseconds of work. So the page
/// stays responsive while the cursor moves to a distant time.
const PORTION: u32 = 8_192;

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
    figure: RefCell<Option<figure::CachedFigure>>,
    /// The nodes in node groups for which frames contain details.
    detailed: Vec<NodeId>,
    /// Counts changes of the run or of the branches. Whatever was computed for an earlier edition
    /// is outdated.
    edition: u32,
    known_until: Time,
    /// When the cursor reaches this time, the run is computed further ahead. So this does not
    /// happen in every frame.
    halfway: Time,
    /// The time that the last portion of the future has reached.
    ahead_until: Option<Time>,
    /// The number of records and the end of the scenario, if that was the end or a limit.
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
            detailed: Vec::new(),
            edition: 0,
            known_until: Time::ZERO,
            // Nothing is computed ahead on the way.
            halfway: LONGEST,
            ahead_until: None,
            stopped_ahead: None,
            goal: None,
        };
        session.seek(at)?;
        session.halfway = Time::ZERO;
        Ok(session)
    }

    /// The scenario of the shown branch.
    pub fn scenario(&self) -> &Rc<Scenario> {
        &self.shown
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

    /// Makes the shown branch end no earlier than a time. This cannot be undone.
    pub fn last_until(&mut self, until: Time) {
        if until > self.shown.until {
            self.extend(until.min(LONGEST));
            self.halfway = Time::ZERO;
            self.look_ahead();
        }
    }

    /// The id of the document. No two sessions have the same one.
    pub fn document_id(&self) -> u32 {
        self.version.document_id
    }

    /// Whether the document has not been changed since it was opened.
    pub fn is_untouched(&self) -> bool {
        self.version.edits == 0
    }

    /// Moves the cursor. The end of the scenario moves with it, so that a run never stops. If much
    /// has to be computed, the cursor arrives later: see [`Session::goal`].
    pub fn seek(&mut self, to: Time) -> Result<(), String> {
        let arrived = self.pass_to(to);
        self.refresh();
        arrived
    }

    /// Moves the cursor like [`Session::seek`], but leaves the frame as it is until
    /// [`Session::refresh`]. A new frame costs more than what happens between two animation frames.
    pub fn pass_to(&mut self, to: Time) -> Result<(), String> {
        let to = to.min(LONGEST);
        if to >= self.shown.until {
            self.extend(further_end(to).min(LONGEST));
        }
        self.goal = Some(to);
        self.pass()
    }

    /// The time that the cursor is still moving to; `None` if it has arrived.
    pub fn goal(&self) -> Option<Time> {
        self.goal
    }

    /// Stops moving to a distant time.
    pub fn cancel_seek(&mut self) {
        self.goal = None;
    }

    /// Computes the next portion on the way to the goal.
    pub fn resume(&mut self) -> Result<(), String> {
        let arrived = self.pass();
        self.refresh();
        arrived
    }

    fn pass(&mut self) -> Result<(), String> {
        let Some(to) = self.goal else { return Ok(()) };
        self.has_discarded = self.has_discarded();
        let arrived = self.sim.seek_bounded(to, PORTION);
        if arrived != Ok(false) {
            self.goal = None;
            self.look_ahead();
        }
        arrived.map(|_| ())
    }

    /// Computes the run ahead of the cursor, unless enough of it is known.
    pub fn look_ahead(&mut self) {
        let now = self.now();
        if now < self.halfway || self.known_until >= self.shown.until || self.is_dense() {
            return;
        }
        let ahead = (now + LOOK_AHEAD).min(self.shown.until);
        self.known_until = self.sim.look_ahead(ahead, PORTION).max(self.known_until);
        let half = Duration(self.known_until.since(now).0 / 2);
        // If so much happens that a portion shows nothing of what is coming, everything would be
        // computed twice for no use.
        self.halfway = now + if self.known_until < ahead { half.max(LEAST_AHEAD) } else { half };
    }

    /// Moves the cursor past the next event.
    pub fn step(&mut self) -> bool {
        self.cancel_seek();
        let moved = match self.sim.next_at() {
            Some(at) if at <= LONGEST => self.sim.step(),
            // Nothing more happens within the maximum length of a run.
            Some(_) | None => false,
        };
        if moved && self.sim.now() >= self.shown.until {
            // This only moves the end, because the cursor is already there.
            let _ = self.seek(self.sim.now());
        }
        self.refresh();
        moved
    }

    /// Moves the cursor to just before the last event.
    pub fn step_back(&mut self) -> bool {
        self.cancel_seek();
        let moved = self.sim.step_back();
        self.refresh();
        moved
    }

    /// Changes the scenario. Returns the previous version, or `None` if the edit changes nothing.
    /// The error says why the edit is impossible.
    pub fn edit(&mut self, edit: Edit) -> Result<Option<Version>, String> {
        if edit.acts() {
            // The action happens at the time that is shown, not at the goal.
            self.cancel_seek();
        }
        self.change_to(self.version.after(edit, self.now(), &self.sim.fault_model())?)
    }

    /// [`Session::edit`] for drags before the page has fully loaded. It keeps all other edits out of the chunk `drag`.
    pub(crate) fn gesture(
        &mut self,
        action: Option<Action>,
        place: Option<Place>,
    ) -> Result<Option<Version>, String> {
        self.cancel_seek();
        self.change_to(self.version.after_gesture(
            action,
            place,
            self.now(),
            &self.sim.fault_model(),
        )?)
    }

    fn change_to(&mut self, mut next: Version) -> Result<Option<Version>, String> {
        if next.document == self.version.document && next.example == self.version.example {
            return Ok(None);
        }
        if next.document_id == self.version.document_id {
            next.edits += 1;
        }
        let before = self.leave();
        self.take(next)?;
        Ok(Some(before))
    }

    /// Returns to an earlier or later version, and returns the current one. On failure nothing
    /// changes.
    pub fn restore(&mut self, version: &Version) -> Result<Version, String> {
        let left = self.leave();
        self.take(version.clone())?;
        Ok(left)
    }

    /// The title of the scenario of a version, if returning to it opens another scenario.
    pub fn opens<'a>(&self, version: &'a Version) -> Option<&'a str> {
        (version.document_id != self.version.document_id).then_some(version.document.title.as_str())
    }

    /// The current version, with the time of the cursor.
    fn leave(&self) -> Version {
        Version { left: self.goal.unwrap_or(self.now()), ..self.version.clone() }
    }

    /// Shows another branch at the same time. The scenario does not change, so there is nothing to
    /// undo.
    pub fn show(&mut self, branch: BranchId) -> Result<(), String> {
        if self.version.document.branch(branch).is_none() || branch == self.version.branch {
            return Ok(());
        }
        self.take(Version { branch, ..self.version.clone() })
    }

    /// An independent run of another scenario. If that was shown before, not much has to be computed.
    pub fn run_of(&mut self, scenario: &Rc<Scenario>) -> Result<Box<dyn Sim>, String> {
        let sim = self.runs.run(scenario, (&self.shown, &*self.sim))?;
        let copy = sim.fork();
        self.runs.keep(Run { scenario: Rc::clone(scenario), sim });
        Ok(copy)
    }

    /// Marks the whole shown branch as watched, so that every action creates a branch.
    pub fn regard_as_watched(&mut self) {
        self.version.watch(self.shown.until + Duration::secs(1));
        self.version.acted = None;
    }

    /// Replaces this session by another one. Returns the last version of this one, unless both have
    /// the same document.
    pub fn succeed(&mut self, next: Session) -> Option<Version> {
        let edition = self.edition + 1;
        let mut version = next.version;
        let same = version.document == self.version.document;
        let before = (!same).then(|| self.leave());
        (version.document_id, version.edits) = match same {
            true => (self.version.document_id, self.version.edits),
            // Edits from before the document was opened do not count.
            false => (version.document_id, 0),
        };
        *self = Session { edition, version, ..next };
        before
    }

    /// The digest of everything up to the cursor, for a link to this moment. If some events at the
    /// cursor's time are still to come, the cursor moves past them.
    pub fn settle(&mut self) -> u64 {
        // This cannot fail: the time was reached before.
        let _ = self.seek(self.now());
        self.sim.digest()
    }

    /// The same digest, without moving the cursor.
    pub fn settled_digest(&self) -> Option<u64> {
        if self.sim.next_at() != Some(self.now()) {
            return Some(self.sim.digest());
        }
        let mut settled = self.sim.fork();
        settled.seek(self.now()).ok().map(|()| settled.digest())
    }

    /// Shows another version at the same time; on failure nothing changes.
    fn take(&mut self, next: Version) -> Result<(), String> {
        let branch = next.document.branch(next.branch).ok_or("There is no such branch")?;
        let shown = Rc::new(branch.clone());
        // The frame's time can be earlier, because there is no new frame while only time passes.
        let here = self.goal.unwrap_or(self.now());
        // Another document opens at the time at which it was left, or at its start.
        let stays = next.document_id == self.version.document_id;
        let now = if stays { here } else { next.left };
        journal::record(&next.document, next.branch, now);
        if next.branch == self.version.branch && runs::same_start(&self.shown, &shown) {
            if self.shown.setup.actions != shown.setup.actions {
                runs::redirect(&mut *self.sim, &shown.setup.actions)?;
            }
        } else {
            let sim = self.runs.run(&shown, (&self.shown, &*self.sim))?;
            let before = std::mem::replace(&mut self.sim, sim);
            self.runs.keep(Run { scenario: Rc::clone(&self.shown), sim: before });
        }
        self.sim.set_labels(&shown.given_names);
        self.edition += 1;
        if !runs::same_start(&self.shown, &shown) {
            self.architecture = shown.architecture().map(Rc::new);
            self.design = language::model_of(shown.pattern, &shown.setup);
        }
        self.shown = shown;
        (self.has_discarded, self.ahead_until, self.stopped_ahead) = Default::default();
        self.version = next;
        (self.known_until, self.halfway) = Default::default();
        if self.seek(now).is_err() {
            // The version is valid, but its run stops before that time. An error here would mean
            // that nothing has changed, so `resume` reports it with the next portion.
            self.goal = Some(now.min(LONGEST));
        }
        // Other settings can change the nodes and no event.
        self.make_frame();
        Ok(())
    }

    /// Moves the end of the shown branch. This cannot be undone.
    fn extend(&mut self, until: Time) {
        let mut document = Scenario::clone(&self.version.document);
        // The end of a branch does not affect others.
        let moved = document.edit(self.version.branch, |branch| {
            branch.until = until;
            Ok(())
        });
        if moved.is_ok() {
            self.shown = Rc::new(Scenario { until, ..Scenario::clone(&self.shown) });
            self.version.document = Rc::new(document);
        }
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
        let has_same_overdue =
            current.nodes.iter().map(is_unanswered).eq(self.frame.nodes.iter().map(is_unanswered));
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

/// The new end of a run that has reached its end: about half as long again.
fn further_end(reached: Time) -> Time {
    let seconds = reached.0 / 1_000_000;
    Time((seconds + (seconds / 2).max(2)) * 1_000_000)
}
