//! Begins a sandbox, and plays a paused run until a request is answered or blocked.

use crate::command::Edit;
use crate::model::Model;
use crate::pane::Pane;
use crate::playback::{OPENING_SPEED, SPEEDS};
use crate::sandbox::request::{PATIENCE, Request};
use crate::sandbox::tracker::Tracker;
use crate::sandbox::{controls, stop, transcript, words};
use crate::shared::ByAddress;
use kernel::action::Action;
use kernel::time::Time;
use scenario::sandbox::{Declaration, Mode, TITLE};
use scenario::traffic;
use std::rc::Rc;
use view::geometry::clamp;

/// The shortest wall time in seconds for which a request plays, so that its messages can be seen.
const SHORTEST_S: f64 = 0.6;

/// The longest one, after which a user no longer wants to wait.
const LONGEST_S: f64 = 2.5;

/// The most records that are computed to find a response: some milliseconds of work.
pub(super) const RECORDS_AHEAD: u32 = 32_768;

impl Pane {
    /// Starts over if the run has changed; true if it has.
    fn renew_sandbox(&mut self) -> bool {
        let edition = self.session.edition();
        if self.sandbox.declaration.is_for(&edition) {
            return false;
        }
        self.load_stories();

        let (opened, shown) = (self.session.opened(), self.session.scenario());
        let is_story = self.stories().iter().any(|story| story.title == opened.title);
        let mode = Mode::with_title(&opened.title);
        let has_demand = !traffic::in_force(shown, Time::NEVER).is_empty();
        let is_idle =
            traffic::has_workload(shown).map_or(mode == Some(Mode::Quiet), |is_on| !is_on);
        self.sandbox.is_quiet = !is_story && is_idle && !has_demand;

        // The tracker would take the requests of a demand for the statements of a console.
        let declaration = Declaration::of(shown.pattern);
        let has_consoles = declaration.lines("consoles").next().is_some();
        self.sandbox.tracker = Tracker::new(has_consoles && !has_demand);
        let has_controls = mode.is_some() || !self.stage().is_design();
        self.sandbox.declaration.set(edition, has_controls.then(|| ByAddress::new(declaration)));
        true
    }

    /// Brings the requests and what is said about them up to the cursor.
    pub fn follow_requests(&mut self) {
        self.renew_sandbox();

        // Another title does not change the captions of a story.
        let is_told = self.session.opened().title == TITLE
            || self.sandbox.entered_in == Some(self.session.document_id());
        let is_read = (is_told || self.sandbox.is_quiet) && self.session.goal().is_none();
        let scenario = Rc::clone(self.session.scenario());
        let frame = Rc::clone(self.session.frame());
        let (sandbox, sim) = (&mut self.sandbox, self.session.sim());
        sandbox.tracker.read_records(sim);
        sandbox.response.clear();
        if !is_read {
            return;
        }

        sandbox.tracker.read_ledger(sim);
        let (requests, position) = (&mut sandbox.tracker.requests, sim.position());
        if is_told {
            let info = sim.info();
            let label = |action| {
                controls::label(
                    &scenario,
                    action,
                    sandbox.declaration.as_ref()?,
                    info,
                    &frame.nodes,
                )
            };
            sandbox.response = words::latest(requests, sim, &label).unwrap_or_default();
        }
        let ended =
            |request: &&mut Request| request.is_statement && request.end_before(position).is_some();
        for statement in requests.iter_mut().rev().filter(ended).take(transcript::SHOWN) {
            words::read_detail(statement, sim);
        }
    }

    /// The time at which its latest request is answered or blocked.
    fn stop_time(&mut self) -> Time {
        self.renew_sandbox();
        let (tracker, sim) = (&mut self.sandbox.tracker, self.session.sim());
        let horizon = sim.now() + PATIENCE;
        sim.look_ahead(horizon, RECORDS_AHEAD);
        tracker.read_records(sim);

        // A ledger ends at its cursor. If the copy reaches a limit, its ledger is still valid up to there.
        let mut ahead = sim.fork();
        let _ = ahead.seek_bounded(horizon, RECORDS_AHEAD);
        tracker.read_ledger(&*ahead);
        stop::stop_time(&tracker.requests, sim)
    }
}

impl Model {
    /// Makes an edit with a function. If it enters a request into a paused run, that plays until the request is
    /// answered or blocked.
    pub fn edit_and_play(&mut self, edit: Edit, make: fn(&mut Model, Edit) -> bool) {
        let is_input = |action: &Action| {
            matches!(action, Action::Input(..)) && traffic::demand_of(action).is_none()
        };
        let has_input = |text: &str| {
            let actions = self.panes.active().session.scenario().read_actions(text);
            actions.is_ok_and(|actions| actions.iter().any(is_input))
        };
        let is_request = match &edit {
            Edit::Act(action) => is_input(action),
            Edit::ActFromText(text) => has_input(text),
            Edit::Schedule(steps) => steps.iter().all(|(_, text)| has_input(text)),
            _ => false,
        };

        // However fast they are entered, requests follow each other.
        if let Some(stop) = self.playback.stops_at().filter(|_| is_request) {
            self.seek(stop);
        }
        if !make(self, edit) || !is_request {
            return;
        }

        for pane in self.panes.iter_mut() {
            pane.sandbox.entered_in = Some(pane.session.document_id());
        }
        if !self.playback.is_playing() && self.present.is_none() {
            self.play_request();
        }
    }

    fn play_request(&mut self) {
        self.set_playing(false);
        let now = self.panes.active().session.now();
        let stop = self.panes.iter_mut().map(Pane::stop_time).fold(now, Time::max);
        if stop == now {
            return;
        }
        if self.browser.reduced_motion {
            return self.seek(stop);
        }

        let readable = self.playback.rate().min(SPEEDS[OPENING_SPEED].0);
        let seconds = stop.since(now).0 as f64 / 1e6;
        let rate =
            clamp(readable, seconds / LONGEST_S, seconds / SHORTEST_S) * self.playback.haste();
        self.play_until(stop, rate);
    }

    /// Plays at this rate, and pauses at a time.
    pub(crate) fn play_until(&mut self, stop: Time, rate: f64) {
        // Otherwise the next frame would take a changed run for a fault on the way.
        self.panes.iter_mut().for_each(|pane| _ = pane.renew_sandbox());
        self.set_playing(true);
        self.playback.head_for(stop, rate);
    }

    /// Pauses at the end of a request that plays; true if it does.
    pub fn pause_after_request(&mut self) -> bool {
        let mut has_changed = false;
        for pane in self.panes.iter_mut() {
            has_changed |= pane.renew_sandbox();
        }
        // A fault on the way changes when the response comes.
        if has_changed && self.playback.stops_at().is_some() {
            self.play_request();
        }

        let has_arrived =
            self.playback.stops_at().is_some_and(|stop| self.panes.active().session.now() >= stop);
        if has_arrived {
            self.set_playing(false);
        }
        has_arrived
    }

    /// Begins a sandbox that has just been opened. It waits for the first request, unless its pattern runs by itself.
    pub fn begin_sandbox(&mut self) {
        let scenario = self.panes.active().session.scenario();
        let declaration = Declaration::of(scenario.pattern);
        let declared = declaration.lines("pause").find_map(|time| time.parse().ok());
        let is_idle = traffic::has_workload(scenario) == Some(false);
        let derived = (declaration.is_empty() && is_idle).then_some(Time::ZERO);
        match declared.or(derived) {
            Some(pause) => {
                self.seek(pause);
                self.suit_speed();
            }
            None => self.play_from_start(),
        }

        self.panes.active_mut().timeline.show_part(None);

        // It has no captions to choose a speed by, but things take as long as in the first story.
        let pane = self.panes.active();
        if let Some(story) = pane.stories().first().filter(|_| !pane.stage().is_design()) {
            self.playback.suit((Time::ZERO, story.until), OPENING_SPEED, &[], |_| [None, None]);
        }
    }
}
