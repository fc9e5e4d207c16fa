//! What comes after the cursor of a run: how to drop it, and how to draw another one.

use std::rc::Rc;

use super::Run;
use kernel::ids::Seed;
use kernel::world::World;

impl Run {
    /// Drops everything that was computed after the world at the cursor.
    pub(super) fn forget_future(&mut self) {
        self.near.clear();
        self.ahead = None;
        let World { records, notes, misses, numbers, .. } = self.here.world;
        self.trace.truncate(records, notes, numbers);
        self.trace.misses.truncate(misses as usize);
        let scraped = self.here.scraped.as_ref().map(|it| it.at);
        self.samples.retain(|it| Some(it.to) <= scraped);
        self.cached_lines.retain(|line| line.record.0 < records);
        self.checkpoints.retain(|it| it.world.records <= records);
    }

    /// A copy that draws all random numbers after the cursor from the streams of another seed.
    pub(super) fn another_future(&self, seed: Seed) -> Run {
        let mut run = self.clone();
        run.forget_future();
        run.here.world.reseed(seed);
        // Texts of later records are computed from here on.
        run.checkpoints.push(Rc::new(run.here.clone()));
        run
    }
}
