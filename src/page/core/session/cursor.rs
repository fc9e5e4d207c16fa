//! Moves the cursor of a session, and computes the run a little ahead of it.
//!
//! A distant time is reached in portions, so that the page stays responsive: [`Session::seek`] sets the goal and computes
//! the first portion, and each [`Session::resume`] computes another.

use super::{LONGEST, Session};
use kernel::time::{Duration, Time};
use std::rc::Rc;

/// How far ahead of the cursor the run is computed, so that the timeline shows what is coming.
const LOOK_AHEAD: Duration = Duration::secs(10);

/// The minimum virtual time between two computations of what lies ahead, if it is cut short.
const LEAST_AHEAD: Duration = Duration::secs(1);

/// The number of records that are computed in one portion: a few milliseconds of work. So the page
/// stays responsive while the cursor moves to a distant time.
pub(super) const PORTION: u32 = 8_192;

impl Session {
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
        self.advance_portion()
    }

    /// The time that the cursor is still moving to; `None` if it has arrived.
    pub fn goal(&self) -> Option<Time> {
        self.goal
    }

    /// Stops moving to a distant time.
    pub fn cancel_seek(&mut self) {
        self.goal = None;
    }

    /// Computes the next portion on the way to the goal. Only the arrival renews the frame.
    pub fn resume(&mut self) -> Result<(), String> {
        let arrived = self.advance_portion();
        if self.goal.is_none() {
            self.refresh();
        }
        arrived
    }

    fn advance_portion(&mut self) -> Result<(), String> {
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
        if now < self.next_look_ahead || self.known_until >= self.shown.until || self.is_dense() {
            return;
        }
        let ahead = (now + LOOK_AHEAD).min(self.shown.until);
        self.known_until = self.sim.look_ahead(ahead, PORTION).max(self.known_until);
        let half = Duration(self.known_until.since(now).0 / 2);
        // If so much happens that a portion shows nothing of what is coming, everything would be
        // computed twice for no use.
        self.next_look_ahead =
            now + if self.known_until < ahead { half.max(LEAST_AHEAD) } else { half };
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

    /// Makes the shown branch end no earlier than a time. This cannot be undone.
    pub fn last_until(&mut self, until: Time) {
        if until > self.shown.until {
            self.extend(until.min(LONGEST));
            self.next_look_ahead = Time::ZERO;
            self.look_ahead();
        }
    }

    /// Moves the end of the shown branch. This cannot be undone.
    fn extend(&mut self, until: Time) {
        Rc::make_mut(&mut self.version.document).extend(self.version.branch, until);
        Rc::make_mut(&mut self.shown).until = until;
    }
}

/// The new end of a run that has reached its end: about half as long again.
fn further_end(reached: Time) -> Time {
    let seconds = reached.0 / 1_000_000;
    Time((seconds + (seconds / 2).max(2)) * 1_000_000)
}
