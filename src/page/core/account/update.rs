//! Keeps the accounts of the panes up to date.

use crate::account::Cursor;
use crate::model::Model;
use crate::pane::Pane;
use crate::shared::ByAddress;
use observer::{Reruns, Story};
use pattern::ledger;
use run::assessment::Assessment;
use std::rc::Rc;

/// While the cursor moves, the observer rests this many times as long as it has worked, so it takes 5 % of the time.
const REST_FACTOR: f64 = 19.0;

/// While the cursor moves, a rerun computes at most this many records at a time.
const PORTION: u32 = 3_000;

impl Model {
    pub(crate) fn renew_accounts(&mut self) {
        let is_moving = self.is_cursor_moving();
        for pane in self.panes.iter_mut() {
            pane.renew_account(is_moving, self.browser.clock);
        }
    }

    /// Renews the accounts that cannot serve until the panels are: at rest, and those about another run or a later time.
    pub(crate) fn ensure_accounts(&mut self) {
        let is_moving = self.is_cursor_moving();
        for pane in self.panes.iter_mut() {
            let cursor = pane.cursor();
            let is_valid = match is_moving {
                true => pane.account.told.is_some_and(|told| told.precedes(cursor)),
                false => pane.account.observed == Some(cursor) && pane.account.is_tested,
            };
            if !is_valid {
                pane.renew_account(is_moving, self.browser.clock);
            }
        }
    }

    /// Whether a cursor has come to rest at another point than its account is about.
    pub(crate) fn has_stale_account(&self) -> bool {
        let is_stale = |pane: &Pane| {
            let observed = pane.account.observed.filter(|_| pane.account.is_tested);
            observed != pane.session.goal().is_none().then(|| pane.cursor())
        };
        !self.is_cursor_moving() && self.panes.iter().any(is_stale)
    }

    fn is_cursor_moving(&self) -> bool {
        self.playback.is_playing() || self.until.is_searching()
    }
}

impl Cursor {
    /// Whether it is the same point or an earlier one of the same run.
    fn precedes(self, other: Cursor) -> bool {
        self.edition == other.edition && self.position <= other.position && self.now <= other.now
    }
}

impl Pane {
    fn cursor(&self) -> Cursor {
        let sim = self.session.run();
        Cursor { edition: self.session.edition(), position: sim.position(), now: sim.now() }
    }

    fn renew_account(&mut self, is_moving: bool, clock: fn() -> f64) {
        if self.session.goal().is_some() && !is_moving {
            self.account = Default::default();
            return;
        }
        self.session.refresh_unrecorded();
        let (cursor, began_ms) = (self.cursor(), clock());
        // The frame is renewed with the results of the properties and with the names of nodes.
        let frame = Some(ByAddress(Rc::clone(self.session.frame())));
        if [self.account.told, self.account.observed] == [Some(cursor); 2]
            && self.account.is_tested
            && self.account.frame == frame
        {
            return;
        }
        let may_lag = is_moving && began_ms < self.account.next_report_ms;
        let suffices = |observed: Cursor| {
            observed == cursor && self.account.is_tested || may_lag && observed.precedes(cursor)
        };
        let is_due = !self.account.observed.is_some_and(suffices);

        let sim = self.session.run();
        if is_due {
            self.account.shown.report = observer::story::report_of(sim);
            self.account.shown.requests = ledger::of(&sim.testimony()).series().clone();
        }
        let mut story = Story::of(sim, self.reviewed_results(), self.account.report.as_ref());

        let account = &mut self.account;
        if account.told.is_none_or(|told| told.edition != cursor.edition) {
            (account.shown.story, account.reruns) = (None, Reruns::default());
        }
        let known = account.shown.story.take().filter(|known| known.is_like(&story));
        if is_due {
            account.is_tested =
                account.reruns.test(&mut story, sim, if is_moving { PORTION } else { u32::MAX });
            account.observed = Some(cursor);
            let ended_ms = clock();
            account.next_report_ms = ended_ms + (ended_ms - began_ms) * REST_FACTOR;
        }
        if let Some(known) = known.filter(|_| !is_due || !account.is_tested) {
            story.attribution = known.attribution;
        }
        account.shown.headline = Some(story.headline(sim));
        account.shown.chips = view::narration::chips(&story, sim);
        self.session.follow_subject_of(&story);
        (account.shown.story, account.told, account.frame) = (Some(story), Some(cursor), frame);
    }

    /// The results of the properties that the headline is about.
    fn reviewed_results(&self) -> &[Assessment] {
        let results = self.session.assessments();
        // The run of a finding is about one property, whatever else has broken earlier.
        match self.session.finding().and_then(|property| results.get(property)) {
            Some(subject) if subject.result.is_broken() => std::slice::from_ref(subject),
            _ => results,
        }
    }
}
