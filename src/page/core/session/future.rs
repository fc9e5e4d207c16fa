//! The part of a design's run that is known around the cursor. Its future is computed in spare time, so that the charts
//! show what is coming.

use crate::session::Session;
use kernel::limits::WINDOW;
use kernel::time::{Duration, Time};
use run::monitor::Sample;
use std::rc::Rc;

/// The number of records that are computed in one portion: about two milliseconds of work.
const PORTION: u32 = 2_048;

/// The maximum number of records after the cursor. The window of records has to keep those before it too.
const AHEAD: u32 = WINDOW / 2;

/// A run with more records than these in a simulated second is dense: the page cannot play it and compute it a second
/// time.
const DENSE: u32 = 20_000;

impl Session {
    /// The time series of its metrics, as far as they are computed.
    pub fn samples(&self) -> &[Rc<Sample>] {
        self.sim.samples()
    }

    /// Whether more of the future can be computed. After a move back, its records can be gone although it is known.
    pub fn lacks_future(&self) -> bool {
        self.sim.has_window()
            && self.goal.is_none()
            && self.stopped_ahead != Some((self.sim.records().len(), self.shown.until))
            && self.sim.records().len() < self.sim.position() as usize + AHEAD as usize
    }

    /// Computes a portion of it.
    pub fn compute_future(&mut self) {
        let known = self.sim.look_ahead(self.shown.until, PORTION);
        let has_stopped =
            self.ahead_until.replace(known) == Some(known) || known >= self.shown.until;
        self.stopped_ahead = has_stopped.then_some((self.sim.records().len(), self.shown.until));
        self.known_until = self.known_until.max(known);
    }

    /// The times of the first and the last record in memory, if there have been others.
    pub fn kept_events(&self) -> Option<(Time, Time)> {
        let records = self.sim.records();
        let (first, last) = (records.iter().next()?, records.last()?);
        self.has_discarded().then_some((first.at, last.at))
    }

    /// About how much simulated time has so many records; `None` if the run keeps them all.
    pub fn time_for(&self, count: u32) -> Option<Duration> {
        let records = self.sim.records();
        let covered = records.last().filter(|_| self.sim.has_window())?.at.max(self.now());
        Some(Duration(covered.0.saturating_mul(count.into()) / records.len() as u64))
    }

    /// Whether the run is that of a design with very many events.
    pub fn is_dense(&self) -> bool {
        // The boots at the start say nothing about that.
        self.sim.records().len() > 2 * PORTION as usize
            && self.time_for(DENSE).is_some_and(|it| it < Duration::secs(1))
    }
}

#[cfg(test)]
mod tests;
