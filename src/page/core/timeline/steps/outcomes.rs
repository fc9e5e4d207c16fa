//! Looks ahead of the cursor for what becomes of requests, and for the harm.

use crate::session::Session;
use kernel::time::Time;
use view::steps::Outcomes;

/// A copy of the run computes at most this many records at once: some milliseconds of work.
const RECORDS_AHEAD: u32 = 8_192;

/// A run with more records or nodes is too expensive to copy.
const RECORDS_MAX: usize = 65_536;
const NODES_MAX: usize = 64;

/// Ledgers and verdicts end at the cursor. A copy of the run looks ahead, and what is known stays known, so that steps
/// do not come and go with the cursor.
#[derive(Default)]
pub struct Lookahead {
    /// The end of the run when it was last copied, and how far the copy came.
    foreseen: Option<(Time, Time)>,
    pub known: Outcomes,
}

impl Lookahead {
    /// True if there may be news.
    pub fn follow(&mut self, session: &Session) -> bool {
        let (sim, until) = (session.run(), session.scenario().until);
        let known = self.known.harms.len();
        self.known.add_harms(session.assessments(), sim);

        let is_small = sim.records().len() <= RECORDS_MAX && sim.roles().len() <= NODES_MAX;
        let is_due = self.foreseen.is_none_or(|(end, reached)| end != until || reached < sim.now());
        let looks = is_due && is_small && !sim.has_window() && session.goal().is_none();
        if looks {
            // A copy that reaches a limit is still valid up to there.
            let mut ahead = sim.fork();
            let _ = ahead.seek_bounded(until, RECORDS_AHEAD);
            self.foreseen = Some((until, ahead.now()));
            self.known.read_ledger(&*ahead);
            self.known.add_harms(&ahead.assess(), sim);
        }
        looks || self.known.harms.len() > known
    }
}
