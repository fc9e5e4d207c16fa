//! Chooses the request to follow, and replays the run for it.

use std::rc::Rc;

use crate::command::Selection;
use crate::effect::Effect;
use crate::model::Model;
use crate::panels::layout::Panel;
use crate::request::Following;
use crate::request::command::{Kind, RequestCommand};
use kernel::time::Duration;
use review::why::follow::{Choice, Follower};

/// The records that are replayed between two looks at the clock.
const PORTION: u32 = 1_024;
/// The wall time for replaying in one frame.
const FRAME_MS: f64 = 8.0;
/// How far the cursor has to move until the page looks again for a request that it has not found.
const AGAIN: Duration = Duration::millis(250);

impl Model {
    /// Carries out a command of the panel.
    pub(crate) fn execute_request(&mut self, command: RequestCommand) {
        let shown = self.request.shown.clone();
        match (command, shown.waterfall) {
            (RequestCommand::Choose(kind), _) => self.choose_request(kind),
            (RequestCommand::Step(is_later), Some(it)) => {
                let has_failed = shown.kind == Some(Kind::Failed);
                self.request.shown.kind = shown.kind.filter(|_| has_failed);
                self.look_for(Choice::Beside { other: it.request, is_later, has_failed });
            }
            (RequestCommand::Show(index), Some(it)) => {
                let Some(row) = it.rows.get(index) else { return };
                self.seek(row.start);
                self.panes
                    .active_mut()
                    .select(row.node.map_or(Selection::Nothing, Selection::Node));
            }
            (_, None) => return,
        }
        self.request.is_chosen = true;
    }

    fn choose_request(&mut self, kind: Kind) {
        self.request.shown.kind = Some(kind);
        self.look_for(match kind {
            Kind::Culprit => Choice::Culprit,
            Kind::Failed => Choice::Failed,
            Kind::Slow => Choice::Slow,
            Kind::Typical => Choice::Typical,
        });
    }

    fn look_for(&mut self, choice: Choice) {
        self.request.is_step = matches!(choice, Choice::Beside { .. });
        let session = &mut self.panes.active_mut().session;
        let scenario = Rc::clone(session.scenario());
        match Follower::new(&scenario, session.sim(), choice) {
            Ok(follower) => self.request.follower = Some(follower),
            Err(message) => self.request.give_up(message),
        }
    }

    /// Keeps the followed request up to date with the run, and goes on looking for one. True if the page has to be
    /// rendered.
    pub(crate) fn follow_request(&mut self) -> bool {
        let (pane, before) = (self.panes.active(), self.request.shown.clone());
        let run = Some((pane.id(), pane.session.edition()));
        if self.request.run != run {
            self.request = Following { run, ..Following::default() };
        }
        let is_shown =
            self.shows(Panel::Request) && self.present.is_none() && pane.stage().is_design();
        let shows_harm = pane.stage().is_design()
            && !self.playback.is_playing()
            && pane.session.assessments().iter().any(|assessment| assessment.result.is_broken());
        if is_shown || shows_harm {
            self.suggest_request();
            self.replay_request();
        }
        self.request.shown.is_busy = self.request.follower.is_some();
        let path = self.request.shown.waterfall.as_ref().filter(|_| is_shown).map(|it| &it.path);
        let (active, mut changed) = (self.panes.active().id(), self.request.shown != before);
        let shown = &self.request.shown;
        let has_culprit = shows_harm && shown.kind == Some(Kind::Culprit) && !shown.is_busy;
        for pane in self.panes.iter_mut() {
            let numbered = shown
                .waterfall
                .clone()
                .filter(|_| pane.id() == active && (is_shown || has_culprit));
            changed |= pane.request.numbered != numbered;
            pane.request.numbered = numbered;

            let path = path.filter(|_| pane.id() == active);
            if pane.request.followed.as_deref() != path {
                (pane.request.followed, changed) = (path.cloned().map(Rc::new), true);
            }
        }
        changed
    }

    /// Until the user chooses, the panel shows the request that has broken a promise, or else a typical one.
    fn suggest_request(&mut self) {
        let (session, it) = (&self.panes.active().session, &self.request);
        let is_broken = session.assessments().iter().any(|it| it.result.is_broken());
        let is_due = it.suggested.is_none_or(|(at, was_broken)| {
            let has_moved = at.0.abs_diff(session.now().0) >= AGAIN.0;
            is_broken && !was_broken || it.shown.waterfall.is_none() && has_moved
        });
        if is_due && !it.is_chosen && it.follower.is_none() && session.goal().is_none() {
            self.request.suggested = Some((session.now(), is_broken));
            self.choose_request(if is_broken { Kind::Culprit } else { Kind::Typical });
        }
    }

    fn replay_request(&mut self) {
        let is_late = self.deadline_after(FRAME_MS);
        while let Some(follower) = &mut self.request.follower {
            match follower.advance(self.panes.active_mut().session.sim(), PORTION) {
                None if is_late() => return self.emit(Effect::Frame),
                None => {}
                Some(Ok(waterfall)) => {
                    self.request.follower = None;
                    self.request.shown.waterfall = Some(Rc::new(waterfall));
                    self.request.shown.message = None;
                }
                // A lag that is too high, for example, is not the doing of one request.
                Some(Err(_))
                    if !self.request.is_chosen
                        && self.request.shown.kind == Some(Kind::Culprit) =>
                {
                    self.choose_request(Kind::Slow);
                }
                Some(Err(message)) => self.request.give_up(message),
            }
        }
    }
}

impl Following {
    /// There is no such request.
    fn give_up(&mut self, message: String) {
        (self.follower, self.shown.message) = (None, Some(message));
        self.shown.waterfall.take_if(|_| !self.is_step);
    }
}
