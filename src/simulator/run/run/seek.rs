//! Moves the cursor of a run in both directions, although a world only moves forward.
//!
//! On its way, the world leaves copies of itself behind as checkpoints. To go back, the latest one before the target is
//! copied and moved forward again, which creates the same records:
//!
//! ```text
//! records       0         8,192       16,384       24,576
//! checkpoints   ●───────────●────────────●────────────●─────► cursor, at 3.1 s
//! seek to 1.5 s             └─ copy ──────► replay to 1.5 s
//! ```
//!
//! When the checkpoints become too many or too large, every second one is dropped, and the spacing doubles. So memory is
//! bounded, and a seek replays only a small share of the run, unless its states are very large.
//!
//! `here` is the state at the cursor. Three things move with it: *lines*, which are records as text; *scrapes*, which are
//! samples of metrics; and the *window* of a run that keeps only nearby records, and leaves a *trail* of states instead.

use std::rc::Rc;

use kernel::time::Time;
use kernel::world::Env;

use super::Run;
use super::lines::LINES_SPAN;
use crate::checkpoint::Checkpoint;

/// The maximum number of checkpoints. Beyond it, every second one is dropped. Each has the complete
/// state of all nodes, which soon needs more memory than the records in between.
const CHECKPOINTS_MAX: usize = 32;
/// The maximum size of all checkpoints in bytes, and of all states near the cursor, in a run without a window.
/// So thousands of nodes have a few, and if messages pile up there may be none besides the start.
pub(super) const CHECKPOINT_BYTES: u64 = 20_000_000;
/// The initial distance between checkpoints in records. Replaying them takes a few milliseconds.
/// Large clusters have fewer checkpoints, because copying all nodes takes longer than that.
pub(super) const SPACING: u32 = 8_192;
/// The distances, in steps before the target of a step back, at which states are kept for further
/// steps back.
const NEAR: [u64; 3] = [4_096, 512, 64];

impl Run {
    /// Moves the cursor to a time; false if that needs more than this many `records`.
    pub(super) fn move_to(&mut self, to: Time, records: u32) -> Result<bool, String> {
        // A checkpoint is needed to go back. Going forward, one from an earlier visit can save the replay.
        let is_before = |checkpoint: &Checkpoint| checkpoint.world.now <= to;
        if self.here.world.now > to || self.skips_to(self.latest(&is_before)) {
            self.restore_latest(&is_before);
        }
        self.leave_trail();
        if !self.are_lines_read {
            return self.advance_to(to, records);
        }

        // A reader wants the lines right before the cursor. Computing them now avoids running that part twice.
        let first_record = self.here.world.records;
        let unread_until = to - LINES_SPAN;
        if self.here.world.now < unread_until && !self.advance_to(unread_until, records)? {
            return Ok(false);
        }
        let records_left = records.saturating_sub(self.here.world.records - first_record);
        self.with_lines(|run| run.advance_to(to, records_left))
    }

    pub(super) fn step_forward(&mut self) -> bool {
        let stepped =
            if self.are_lines_read { self.with_lines(Run::advance) } else { self.advance() };
        if stepped {
            self.cursor = self.here.world.now;
        }
        stepped
    }

    pub(super) fn step_backward(&mut self) -> bool {
        if self.here.world.steps == self.checkpoints[0].world.steps {
            self.cursor = Time::ZERO;
            return false;
        }

        // Begin at the latest state before the target: a checkpoint, or one that an earlier step back has kept.
        let target = self.here.world.steps - 1;
        self.restore_latest(&|checkpoint| checkpoint.world.steps <= target);
        self.near.retain(|state| state.world.steps <= target);
        if let Some(near) = self.near.last()
            && near.world.steps > self.here.world.steps
        {
            self.here = near.clone();
        }

        // A user who steps back once will do so again. States ever closer to the target keep those replays short.
        for distance in NEAR {
            let stop = target.saturating_sub(distance);
            if stop > self.here.world.steps {
                self.advance_to_step(stop);
                self.keep_near_state();
            }
        }
        self.advance_to_step(target);
        self.cursor = self.here.world.now;
        true
    }

    fn keep_near_state(&mut self) {
        self.near.push(self.here.clone());
        let affordable = (CHECKPOINT_BYTES / self.here.size().max(1)) as usize;
        let surplus = self.near.len().saturating_sub(affordable.min(2 * NEAR.len()));
        self.near.drain(..surplus);
    }

    /// The latest checkpoint that satisfies `fits`, or else the start. In a run with a window, the states near the cursor count too.
    pub(super) fn latest(&self, fits: &dyn Fn(&Checkpoint) -> bool) -> &Checkpoint {
        let near = if self.here.world.has_window() { &self.near[..] } else { &[] };
        let all = near.iter().chain(self.checkpoints.iter().map(Rc::as_ref));
        let latest = all.filter(|state| fits(state)).max_by_key(|state| state.world.steps);
        latest.unwrap_or(&self.checkpoints[0])
    }

    /// Replaces the world at the cursor by a copy of the [latest](Run::latest) checkpoint that satisfies `fits`.
    pub(super) fn restore_latest(&mut self, fits: &dyn Fn(&Checkpoint) -> bool) {
        self.here = self.latest(fits).clone();
    }

    /// Moves the world by one step; false at the end of the run.
    pub(super) fn advance(&mut self) -> bool {
        self.scrape_until_next_event();
        self.slide_window();
        let stepped = self.here.step(&self.config, &mut self.trace);
        self.keep_due_checkpoint();
        stepped
    }

    fn advance_to_step(&mut self, steps: u64) {
        while self.here.world.steps < steps && self.advance() {}
    }

    /// Moves past all events up to a time; false if that needs more than this many `records`.
    pub(super) fn advance_to(&mut self, to: Time, records: u32) -> Result<bool, String> {
        let end = self.here.world.records.saturating_add(records);
        loop {
            // The kernel's own loop is the fast one, so it runs until a checkpoint or a scrape of the metrics is due.
            self.slide_window();
            let pause = end.min(self.next_checkpoint());
            let scrape = self.next_scrape().filter(|due| *due <= to);
            let env = &mut Env::new(self.here.protocol.as_mut(), &self.config, &mut self.trace);
            let arrived = self.here.world.run(env, scrape.unwrap_or(to), pause);
            if arrived && scrape.is_some() {
                self.scrape();
                continue;
            }
            self.keep_due_checkpoint();

            let world = &self.here.world;
            self.cursor = if arrived { to } else { world.now };
            if arrived || world.records >= end {
                return Ok(arrived);
            }
            if let Some(limit) = world.limit(&self.config) {
                let now = world.now;
                return Err(format!("The run was stopped at {now}, at the limit of {limit}"));
            }
        }
    }

    /// The number of records at which a checkpoint is due.
    fn next_checkpoint(&self) -> u32 {
        let last = self.checkpoints.last().map_or(0, |checkpoint| checkpoint.world.records);
        last.saturating_add(self.spacing)
    }

    #[inline]
    fn keep_due_checkpoint(&mut self) {
        if self.here.world.records >= self.next_checkpoint() {
            self.keep_checkpoint();
        }
    }

    #[cold]
    fn keep_checkpoint(&mut self) {
        self.checkpoints.push(Rc::new(self.here.clone()));
        while self.has_too_many_checkpoints() {
            // The first one is the start, which has to stay.
            let mut is_kept = false;
            self.checkpoints.retain(|_| {
                is_kept = !is_kept;
                is_kept
            });
            self.spacing = self.spacing.saturating_mul(2);
        }
    }

    fn has_too_many_checkpoints(&self) -> bool {
        let bytes: u64 = self.checkpoints.iter().map(|checkpoint| checkpoint.size()).sum();
        self.checkpoints.len() > CHECKPOINTS_MAX
            || self.checkpoints.len() > 1 && bytes > self.checkpoint_budget()
    }
}
