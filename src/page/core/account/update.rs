//! Keeps the accounts of the panes up to date.

use crate::account::{Cursor, Headline};
use crate::model::Model;
use crate::pane::Pane;
use pattern::ledger;
use run::assessment::Assessment;

/// While the cursor moves, the observer rests this many times as long as it has worked, so it takes 5 % of the time.
const REST_FACTOR: f64 = 19.0;

impl Model {
    pub(crate) fn renew_accounts(&mut self) {
        let is_moving = self.is_cursor_moving();
        for pane in self.panes.iter_mut() {
            if pane.session.goal().is_some() && !is_moving {
                pane.account = Default::default();
                continue;
            }

            pane.session.refresh_unrecorded();
            pane.observe(is_moving, self.browser.clock);
            let report = pane.account.report.as_ref();
            pane.account.headline =
                Some(Headline::of(pane.session.run(), pane.reviewed_results(), report));
        }
    }

    /// Whether a cursor has come to rest at another point than its account is about.
    pub(crate) fn has_stale_account(&self) -> bool {
        let is_stale = |pane: &Pane| {
            pane.account.observed != pane.session.goal().is_none().then(|| pane.cursor())
        };
        !self.is_cursor_moving() && self.panes.iter().any(is_stale)
    }

    fn is_cursor_moving(&self) -> bool {
        self.playback.playing || self.until.is_searching()
    }
}

impl Pane {
    fn cursor(&self) -> Cursor {
        let sim = self.session.run();
        Cursor { edition: self.session.edition(), position: sim.position(), now: sim.now() }
    }

    fn observe(&mut self, is_moving: bool, clock: fn() -> f64) {
        let cursor = self.cursor();
        let began_ms = clock();
        let may_lag = is_moving && began_ms < self.account.next_report_ms;
        let suffices = |observed: Cursor| {
            let is_past =
                observed.edition == cursor.edition && observed.position <= cursor.position;
            observed == cursor || may_lag && is_past
        };
        if self.account.observed.is_some_and(suffices) {
            return;
        }

        // A design counts its damage itself.
        self.account.report =
            if self.is_design() { None } else { observer::observe(self.session.run()) };
        self.account.requests = ledger::of(&self.session.run().testimony()).series().clone();
        self.account.observed = Some(cursor);
        let ended_ms = clock();
        self.account.next_report_ms = ended_ms + (ended_ms - began_ms) * REST_FACTOR;
    }

    /// The results of the properties that the headline is about.
    fn reviewed_results(&self) -> &[Assessment] {
        let results = self.session.assessments();
        // The run of a finding is about one property, whatever else has broken earlier.
        match self.session.example().and_then(|example| results.get(example.property?)) {
            Some(subject) if subject.result.is_broken() => std::slice::from_ref(subject),
            _ => results,
        }
    }
}
