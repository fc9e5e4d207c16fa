//! What an instance notes beside the records. None of it needs a pattern's types, so it is compiled once.

use kernel::config::Config;
use kernel::ids::{NodeId, RecordId};
use kernel::time::{Duration, Time};
use kernel::world::World;

use crate::checker::{self, Conditions, Moment};
use crate::clients::{Journal, Sighting};
use crate::handler::Handled;
use crate::ledger;
use crate::limitations::LimitationTimes;
use crate::survivors::SurvivorWaits;

#[derive(Clone, Default)]
pub(super) struct Observations {
    pub journal: Journal,
    pub survivor_waits: SurvivorWaits,
    pub limitation_times: LimitationTimes,
}

impl Observations {
    /// A node is about to handle the event of the latest record.
    #[inline]
    pub fn begin_event(&mut self, world: &World, node: NodeId) {
        let record = RecordId(world.records.saturating_sub(1));
        self.journal.ledger.begin_event(ledger::Event { node, at: world.now, record });
    }

    /// Takes in what a handler has reported besides its effects.
    #[inline]
    pub fn end_event(&mut self, world: &mut World, node: NodeId, handled: Handled) {
        if !world.effects.reports.is_empty() {
            self.journal.add_operations(world, node);
        }
        if handled.has_read_clock {
            world.note_clock_reading(node);
        }
        if let Some(reason) = handled.bug {
            world.report_bug(reason);
        }
    }

    pub fn crash(&mut self, at: Time, node: NodeId, record: RecordId) {
        self.journal.add(at, node, Sighting::Crashed);
        self.journal.ledger.begin_event(ledger::Event { node, at, record });
        self.journal.ledger.crash();
    }

    pub fn wipe(&mut self, node: NodeId) {
        let at = self.journal.entries().last().map_or(Time::ZERO, |entry| entry.at);
        self.journal.add(at, node, Sighting::Wiped);
        self.journal.ledger.wipe(node);
    }

    /// Samples the known limitations that were reached, and polls the liveness properties.
    pub fn poll(
        &mut self,
        conditions: &dyn Conditions,
        world: &mut World,
        config: &Config,
    ) -> Option<Duration> {
        // A search never shows how long a limitation has lasted.
        let sampled = if config.is_only_judged { 0 } else { conditions.kinds().passing };
        for property in checker::members_of(sampled) {
            if let Some(breach) = world.verdicts.breach(property) {
                let is_over =
                    conditions.is_over(property, Moment::between_events(world, world.now));
                self.limitation_times.sample(property, breach.at, world.now, is_over);
            }
        }
        checker::poll(conditions, &mut self.survivor_waits, world, config.is_only_judged)
    }
}
