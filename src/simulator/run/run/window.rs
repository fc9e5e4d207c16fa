//! A run that keeps only the records around its cursor, so that its memory does not grow with its length.
//!
//! The window slides while the world moves forward. If the world jumps out of it, it begins again there, and replay
//! fills it. Rare records stay when the window leaves them: faults, violations, and the spans of traced requests.

use std::rc::Rc;

use super::Run;
use super::seek::CHECKPOINT_BYTES;
use crate::checkpoint::Checkpoint;
use kernel::action::Action;
use kernel::config::nodes;
use kernel::limits::{Limit, WINDOW};
use kernel::record::{EventKind, Record};
use kernel::time::Time;

/// The maximum size of all checkpoints in bytes. They get what the records do not need.
const WINDOWED_CHECKPOINT_BYTES: u64 = 100_000_000;
/// The minimum number of records between two states that are kept behind a moving cursor. Texts and short moves back
/// are replayed from these, because the checkpoints of a long run are far apart.
const TRAIL_SPACING: u64 = 32_768;
/// Copying so many bytes of a state takes a small part of the time of a record.
const BYTES_PER_RECORD: u64 = 64;
/// The number of those states.
const TRAIL: usize = 4;

impl Run {
    /// Keeps only a window of records from now on. The cursor is at the start.
    pub(super) fn begin_window(&mut self) {
        (self.config.forgets, self.config.limit) = (true, self.here.world.forgotten_max());
        self.here.world.keep_window();
        self.checkpoints = vec![Rc::new(self.here.clone())];
    }

    /// The maximum size of all checkpoints in bytes.
    pub(super) fn checkpoint_budget(&self) -> u64 {
        if self.here.world.has_window() { WINDOWED_CHECKPOINT_BYTES } else { CHECKPOINT_BYTES }
    }

    /// Moves the window, so that the next records of the world are in it or continue it.
    #[inline]
    pub(super) fn slide_window(&mut self) {
        if self.here.world.has_window() {
            self.move_window();
        }
    }

    /// Apart from its condition, so that a run without a window pays for no call.
    #[inline(never)]
    fn move_window(&mut self) {
        let (records, position) = (&mut self.trace.records, self.here.world.records as usize);
        if (records.start()..=records.len()).contains(&position) {
            records.discard_before(position.saturating_sub(WINDOW as usize), is_rare);
        } else {
            records.restart_at(position, is_rare);
            self.ahead = None;
        }
    }

    /// Whether a move forward skips to a later state. It does not leave a gap in the window to save a little time.
    pub(super) fn skips_to(&self, later: &Checkpoint) -> bool {
        let (here, later) = (&self.here.world, &later.world);
        let leaves_window = here.has_window() && later.records as usize > self.trace.records.len();
        // Copying the nodes takes about as long as so many steps.
        later.steps > here.steps + self.config.roles.len() as u64
            && !(leaves_window && later.records - here.records < WINDOW / 2)
    }

    /// Keeps the state at the cursor if the last one before it is far away.
    pub(super) fn leave_trail(&mut self) {
        let world = &self.here.world;
        if !world.has_window() || world.size() > CHECKPOINT_BYTES {
            return;
        }
        let last = self.latest(&|it| it.world.steps <= world.steps).world.records;
        if u64::from(world.records - last) >= TRAIL_SPACING.max(world.size() / BYTES_PER_RECORD) {
            self.near.retain(|it| it.world.steps < world.steps);
            self.near.drain(..self.near.len().saturating_sub(TRAIL - 1));
            self.near.push(self.here.clone());
        }
    }

    /// Says so if the nodes that act by themselves make more records up to a time than the run may have.
    pub(super) fn exceeds_limit(&self, until: Time) -> Option<String> {
        let of_node = |node| {
            let rate = self.here.protocol.least_record_rate(node);
            let disturbs = |action: &Action| {
                !matches!(action, Action::Partition(_) | Action::Cut(_) | Action::Heal(_))
                    && nodes(action).contains(&node)
            };
            let first = self.config.actions.iter().find(|it| rate > 0 && disturbs(&it.action));
            rate.saturating_mul(first.map_or(until, |it| it.at.min(until)).0 / 1_000) / 1_000
        };
        let least = self.config.names.ids().map(of_node).fold(0, u64::saturating_add);
        // Requests arrive at random, and the last ones have not ended.
        let certain = (least - least / 50).saturating_sub(100_000);
        (certain > self.config.limit.into()).then(|| {
            let limit = Limit::Records(self.config.limit);
            format!("The loads make at least {certain} records until {until}, above the limit of {limit}")
        })
    }
}

/// Whether a record stays when the window leaves it. The states of an overloaded node change with each request.
fn is_rare(record: &Record) -> bool {
    !matches!(
        record.what,
        EventKind::Sent { .. }
            | EventKind::Delivered { .. }
            | EventKind::Lost { .. }
            | EventKind::Expired { .. }
            | EventKind::Measured { .. }
            | EventKind::Moved { .. }
    )
}
