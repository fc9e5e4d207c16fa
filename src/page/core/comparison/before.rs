//! Compares a run with the run before the last edit, to show where they diverge.
//!
//! The user can edit many times in a row, and goes on watching. So this waits until the edits pause, and then
//! compares in small portions.

use crate::session::Session;
use kernel::record::Records;
use kernel::time::Time;
use run::Sim;
use scenario::Scenario;
use std::rc::Rc;

/// How long after an edit the comparison begins, in milliseconds of wall time.
const PAUSE_MS: f64 = 400.0;

/// The number of records that are computed in one portion.
const PORTION: u32 = 8_192;

/// The run before the last edit.
pub struct Before {
    /// Its scenario.
    scenario: Rc<Scenario>,
    /// The edition of the session after the edit. In another edition, this comparison is outdated.
    edition: u32,
    /// The wall time of the edit.
    edited_ms: f64,
    /// The run, while it is compared.
    sim: Option<Box<dyn Sim>>,
    /// The time up to which both runs were compared.
    until: Time,
    /// The number of records that were the same.
    same: usize,
    /// The time of the first difference.
    pub at: Option<Time>,
}

impl Before {
    /// A session has been edited; `scenario` is what it showed before.
    pub fn new(scenario: Scenario, session: &Session, now_ms: f64) -> Before {
        Before {
            scenario: Rc::new(scenario),
            edition: session.edition(),
            edited_ms: now_ms,
            sim: None,
            until: Time::ZERO,
            same: 0,
            at: None,
        }
    }

    /// Whether the session was changed again.
    pub fn is_outdated(&self, session: &Session) -> bool {
        self.edition != session.edition()
    }

    /// Whether a part of the session's run is not compared yet.
    pub fn is_behind(&self, session: &Session) -> bool {
        self.at.is_none() && self.until < session.known_until()
    }

    /// Compares a further portion; true if this has found the first difference. Nothing is found if the runs
    /// differ from their start on, because there is nothing to go back to.
    pub fn resume(&mut self, session: &mut Session, now_ms: f64) -> Result<bool, String> {
        if !self.is_behind(session) || now_ms < self.edited_ms + PAUSE_MS {
            return Ok(false);
        }
        let to = session.known_until();
        let mut sim = match self.sim.take() {
            Some(sim) => sim,
            None => session.run_of(&self.scenario)?,
        };
        let known = sim.look_ahead(to, PORTION).min(to);
        // A run that has reached its maximum number of records goes no further.
        self.until = if known > self.until { known } else { to };
        let [ours, theirs] = [session.sim().records(), sim.records()];
        // Long runs are compared from where both keep their records, if there is such a place.
        self.same = self.same.max(ours.start()).max(theirs.start());
        if self.same > ours.len().min(theirs.len()) {
            self.until = Time::NEVER;
            return Ok(false);
        }
        let next = |all: &Records, index| all.get(index).copied().filter(|it| it.at < known);
        let mut different = [next(ours, self.same), next(theirs, self.same)];
        while different[0].is_some() && different[0] == different[1] {
            self.same += 1;
            different = [next(ours, self.same), next(theirs, self.same)];
        }
        let at = different.into_iter().flatten().map(|record| record.at).min();
        let last = self.same.checked_sub(1).and_then(|index| ours.get(index));
        if at.is_some() && last.is_none_or(|last| last.at == Time::ZERO) {
            self.until = Time::NEVER;
            return Ok(false);
        }
        self.at = at;
        self.sim = at.is_none().then_some(sim);
        Ok(at.is_some())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::Edit;
    use crate::testing::{parse, session_at};

    const SHOP: &str = "faultline 3
pattern design
load users open 60/s
  do web.show
service web workers=4
  on show: work 30ms
seed 1
at 3s crash web
at 3.5s restart web
until 20s
";

    /// The first difference after an edit at 5 s.
    fn difference(edit: Edit) -> Option<Time> {
        let mut session = session_at(SHOP, Time(5_000_000));
        let before = session.edit(edit).expect("it is valid").expect("it changes something");
        let mut before = Before::new(before.shown().clone(), &session, 0.0);
        assert_eq!(before.resume(&mut session, PAUSE_MS / 2.0), Ok(false));
        while before.is_behind(&session) {
            before.resume(&mut session, PAUSE_MS).expect("both run");
        }
        before.at
    }

    #[test]
    fn the_first_difference_after_an_edit_is_found() {
        let text = |old: &str, new: &str| Edit::Typed(Rc::new(parse(&SHOP.replace(old, new))));
        // With more workers, the run is the same until five requests come at once.
        let at = difference(text("workers=4", "workers=6"));
        assert!((Time(1)..Time(3_000_000)).contains(&at.expect("they differ")), "{at:?}");
        // As many workers as a short queue never needs.
        assert_eq!(difference(text("workers=4", "workers=4 queue=999")), None);
        // Other requests from the start on.
        assert_eq!(difference(text("60/s", "61/s")), None);
        assert_eq!(difference(Edit::Remove(0)), Some(Time(3_000_000)));
    }
}
