//! Runs a part of a run again with a tracer, in portions, and on its own copy of the world.

use kernel::config::Config;
use kernel::host::Status;
use kernel::ids::NodeId;
use kernel::time::Time;
use kernel::trace::Trace;
use kernel::world::Env;
use pattern::telemetry;
use pattern::tracing::{Change, Event, Tracer};

use crate::Sim;
use crate::checkpoint::Checkpoint;

/// Gets the time of a step, the machines that have gone down or up in it, and the tracer to drain.
type AfterStep<'a> = dyn FnMut(Time, &[(NodeId, Change)], &Tracer) + 'a;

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
        let tracer = Tracer::default();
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
    /// Returns whether it has arrived, or cannot go on.
    pub fn advance(
        &mut self,
        to: Time,
        records: u32,
        each: &mut dyn FnMut(Time, NodeId, Event),
    ) -> bool {
        self.run(to, records, &mut |at, machines, tracer| {
            for &(node, change) in machines {
                each(at, node, Event::Changed(change));
            }
            tracer.drain(&mut |node, event| each(at, node, event));
        })
    }

    fn run(&mut self, to: Time, records: u32, after_step: &mut AfterStep<'_>) -> bool {
        let end = self.moment.records().saturating_add(records);
        while self.moment.world.next_at(&self.config).is_some_and(|next| next <= to) {
            let acted = self.moment.world.acted;
            if self.moment.records() >= end {
                return false;
            } else if !self.moment.step(&self.config, &mut self.trace) {
                break;
            }

            let world = &self.moment.world;
            let mut machines = Vec::new();
            if world.acted != acted {
                for ((host, was_down), id) in world.hosts.iter().zip(&mut self.down).zip(0..) {
                    let is_down = host.status == Status::Down;
                    if std::mem::replace(was_down, is_down) != is_down {
                        let change = if is_down { Change::Down } else { Change::Up };
                        machines.push((NodeId(id), change));
                    }
                }
            }
            after_step(world.now, &machines, &self.tracer);
            self.trace = Trace::default();
        }
        true
    }
}

/// A replay that passes on the typed events of a design.
pub struct TypedReplay(Replay);

impl TypedReplay {
    /// Starts at the last checkpoint of a run before a time, if its pattern can be traced.
    pub fn of(sim: &dyn Sim, before: Time) -> Option<TypedReplay> {
        sim.replay(before).map(TypedReplay)
    }

    /// The time of its last event.
    pub fn now(&self) -> Time {
        self.0.now()
    }

    /// Like [`Replay::advance`]. On arrival it also reports the deadlines that were missed since the last event.
    pub fn advance(
        &mut self,
        to: Time,
        records: u32,
        each: &mut dyn FnMut(Time, NodeId, telemetry::Event),
    ) -> bool {
        let has_arrived = self.0.run(to, records, &mut |at, machines, tracer| {
            for &(node, change) in machines {
                each(at, node, telemetry::Event::Changed(change));
            }
            telemetry::drain(tracer, each);
        });

        // The checker's timers are not in the event queue.
        if has_arrived {
            let Replay { moment, config, trace, tracer, .. } = &mut self.0;
            moment.world.run(&mut Env::new(moment.protocol.as_mut(), config, trace), to, u32::MAX);
            telemetry::drain(tracer, each);
        }
        has_arrived
    }
}
