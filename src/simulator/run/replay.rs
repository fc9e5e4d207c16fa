//! Runs a part of a run again with a tracer, in portions, and on its own copy of the world.

use kernel::config::Config;
use kernel::host::Status;
use kernel::ids::NodeId;
use kernel::time::Time;
use kernel::trace::Trace;
use kernel::world::Env;
use pattern::telemetry::{Change, Detail, Event, Tracer};

use crate::checkpoint::Checkpoint;

/// A run that only moves forward, and reports what its nodes do.
pub struct Replay {
    moment: Checkpoint,
    config: Config,
    trace: Trace,
    tracer: Tracer,
    /// Whether the machine of each node is down.
    down: Vec<bool>,
}

impl Replay {
    /// Starts at a checkpoint, if the pattern can be traced.
    pub(crate) fn new(mut moment: Checkpoint, mut config: Config) -> Option<Replay> {
        let tracer = Tracer::new(Detail::Spans);
        (config.forgets, config.is_only_judged, config.limit) = (true, true, u32::MAX);
        let down = moment.world.hosts.iter().map(|it| it.status == Status::Down).collect();
        let is_traced = moment.protocol.trace(tracer.clone());
        is_traced.then(|| Replay { moment, config, trace: Trace::default(), tracer, down })
    }

    /// The time of its last event.
    pub fn now(&self) -> Time {
        self.moment.world.now
    }

    /// Moves past the events up to a time, but by about `records` records at most, and passes on what nodes report.
    /// Returns whether it has arrived, or cannot go on. It then also reports the deadlines missed since the last event.
    pub fn advance(
        &mut self,
        to: Time,
        records: u32,
        each: &mut dyn FnMut(Time, NodeId, Event),
    ) -> bool {
        let end = self.moment.records().saturating_add(records);
        while self.moment.world.next_at(&self.config).is_some_and(|next| next <= to) {
            let acted = self.moment.world.acted;
            if self.moment.records() >= end {
                return false;
            } else if !self.moment.step(&self.config, &mut self.trace) {
                break;
            }

            let world = &self.moment.world;
            if world.acted != acted {
                for ((host, was_down), id) in world.hosts.iter().zip(&mut self.down).zip(0..) {
                    let is_down = host.status == Status::Down;
                    if std::mem::replace(was_down, is_down) != is_down {
                        let change = if is_down { Change::Down } else { Change::Up };
                        each(world.now, NodeId(id), Event::Changed(change));
                    }
                }
            }
            self.tracer.drain(each);
            self.trace = Trace::default();
        }

        // The checker's timers are not in the event queue.
        let Replay { moment, config, trace, tracer, .. } = self;
        moment.world.run(&mut Env::new(moment.protocol.as_mut(), config, trace), to, u32::MAX);
        tracer.drain(each);
        true
    }
}
