//! What a run needs to boot again: with another network for a control run, or with another epoch of its clocks.

use std::rc::Rc;

use super::Run;
use crate::checkpoint::Checkpoint;
use kernel::action::LinkSettings;
use kernel::config::Config;
use kernel::epoch;
use kernel::history::HistoryChecker;
use kernel::ids::Seed;
use kernel::narrate::{Line, Narrator};
use kernel::time::Duration;
use kernel::trace::Trace;
use kernel::world::{Env, World};
use pattern::instance::ErasedPattern;

/// For how many records a run is tried for a reading below zero, and in which portions. After that, one is assumed.
const PROBE_RECORDS: u32 = 200_000;
const PROBE_PORTION: u32 = 1_000;

/// A run before its nodes boot.
pub(super) struct Origin {
    pub(super) protocol: Box<dyn ErasedPattern>,
    pub(super) judges: Vec<(usize, Box<dyn HistoryChecker>)>,
    pub(super) seed: Seed,
}

/// A run after they have booted.
pub(super) struct Booted {
    pub(super) here: Checkpoint,
    pub(super) trace: Trace,
    pub(super) boots: Vec<Line>,
}

impl Origin {
    pub(super) fn boot(&self, config: &Config, network: LinkSettings, epoch: Duration) -> Booted {
        let mut protocol = self.protocol.clone();
        let mut trace = Trace { narrator: Some(Narrator::of(0..u32::MAX)), ..Trace::default() };
        let env = &mut Env::new(protocol.as_mut(), config, &mut trace);
        let world = World::start(epoch, self.seed, network, self.judges.clone(), env);

        let boots = trace.narrator.take().map(|narrator| narrator.lines).unwrap_or_default();
        Booted { here: Checkpoint { world, protocol, scraped: None }, trace, boots }
    }

    /// The epoch that the clocks need for these actions.
    pub(super) fn epoch(&self, config: &Config, network: LinkSettings) -> Duration {
        let Some(deficit) = epoch::deficit(config) else { return Duration::ZERO };
        let config =
            Config { forgets: true, is_only_judged: true, limit: PROBE_RECORDS, ..config.clone() };
        let Booted { here, mut trace, .. } = self.boot(&config, network, Duration::ZERO);
        let Checkpoint { mut world, mut protocol, .. } = here;

        let env = &mut Env::new(protocol.as_mut(), &config, &mut trace);
        loop {
            let has_arrived = world.run(env, deficit.until, world.records + PROBE_PORTION);
            if world.needs_epoch || world.limit(&config).is_some() {
                return deficit.epoch;
            }
            if has_arrived {
                return Duration::ZERO;
            }
        }
    }
}

impl Run {
    /// Drops all that was computed, and boots again without a figure, samples or a window. The caller seeks.
    pub(super) fn reboot(&mut self, network: LinkSettings) {
        let config = Config { forgets: false, ..self.config.clone() };
        Booted { here: self.here, trace: self.trace, boots: self.boots } =
            self.origin.boot(&config, network, self.epoch);
        self.checkpoints = vec![Rc::new(self.here.clone())];
        self.cached_lines.clear();
        self.forget_future();
    }

    /// Boots again with another epoch, and observes the same as before. The caller seeks.
    pub(super) fn change_epoch(&mut self, epoch: Duration) {
        let Checkpoint { world, mut protocol, scraped } = Checkpoint::clone(&self.checkpoints[0]);
        self.epoch = epoch;
        self.reboot(world.links.usual());

        let was_illustrated = !protocol.illustrate(&world);
        if was_illustrated {
            self.here.protocol.illustrate(&self.here.world);
        }
        if world.has_window() {
            self.here.world.keep_window();
        }
        self.here.scraped = scraped;
        self.checkpoints = vec![Rc::new(self.here.clone())];
        self.repeat_reseeds();
    }
}
