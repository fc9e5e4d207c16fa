//! What comes after the cursor of a run: how to drop it, change its actions, or draw another one.

use std::rc::Rc;

use super::Run;
use super::seek::SPACING;
use crate::Sim;
use crate::checkpoint::Checkpoint;
use kernel::action::Timed;
use kernel::ids::Seed;
use kernel::time::Time;
use kernel::world::World;

/// A switch to the random numbers of another seed.
#[derive(Clone, Copy)]
pub(super) struct Reseed {
    at: Time,
    seed: Seed,
}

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

    /// Replaces the actions, and keeps what was computed before the first difference.
    pub(super) fn replace_actions(&mut self, actions: Vec<Timed>) -> Result<(), String> {
        let mut config = self.config.clone();
        config.set_actions(actions, &|text| self.here.protocol.check_input(text))?;
        let network = self.here.world.links.usual();
        config.beyond = self.fault_model.first_outside(network, &config.actions).map(|(at, _)| at);
        let old = &self.config.actions;
        let same = old.iter().zip(&config.actions).take_while(|(old, new)| old == new).count();
        let times = [old.get(same), config.actions.get(same)];
        let Some(difference) = times.into_iter().flatten().map(|timed| timed.at).min() else {
            return Ok(());
        };
        self.controls.take();

        let cursor = self.cursor;
        let epoch = self.origin.epoch(&config, network);
        if epoch != self.epoch {
            self.config = config;
            self.change_epoch(epoch);
            return self.seek(cursor);
        }

        // A checkpoint is valid if nothing before it has changed. The run is the same up to the
        // first difference, so its records stay.
        let fits = |it: &Checkpoint| {
            let scraped = it.scraped.as_ref().map_or(Time::ZERO, |it| it.at);
            it.world.acted as usize <= same
                && it.world.now <= difference
                && (scraped == Time::ZERO || scraped < difference)
        };
        if !fits(&self.here) {
            self.restore_latest(&fits);
        }
        self.config.actions.truncate(same);
        // A window can be far ahead, and is filled again anyway.
        let most = if self.has_window() { self.position() + SPACING } else { u32::MAX };
        let end = most.min(self.trace.records.len() as u32);
        while self.here.world.records < end
            && self.here.world.next_at(&self.config).is_some_and(|next| next <= difference)
            && self.advance()
        {}
        self.forget_future();
        self.checkpoints.retain(|it| fits(it));
        self.config = config;
        self.seek(cursor)
    }

    /// A copy that draws all random numbers after the cursor from the streams of another seed.
    pub(super) fn another_future(&self, seed: Seed) -> Run {
        let mut run = self.clone();
        run.reseed(seed);
        run
    }

    /// After a reboot, switches to the other seeds at the same times as before.
    pub(super) fn repeat_reseeds(&mut self) {
        for Reseed { at, seed } in std::mem::take(&mut self.reseeds) {
            // A limit stops the next seek too.
            let _ = self.seek(at);
            self.reseed(seed);
        }
    }

    fn reseed(&mut self, seed: Seed) {
        self.forget_future();
        self.controls.take();
        self.here.world.reseed(seed);
        self.reseeds.push(Reseed { at: self.cursor, seed });
        // Texts of later records are computed from here on.
        self.checkpoints.push(Rc::new(self.here.clone()));
    }
}
