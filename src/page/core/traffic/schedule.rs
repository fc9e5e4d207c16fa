//! What the loads of a scenario offer at each time, and the inputs that change it.

use crate::traffic::command::TrafficChange;
use kernel::action::{Action, Timed};
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use language::input::Input;
use language::model::{Arrivals, Block, Kind};
use language::quantity::{Multiplier, Rate};
use scenario::Scenario;

/// By how much a spike multiplies the traffic.
pub const SPIKE_FACTOR: u32 = 3;
/// How long it lasts.
pub const SPIKE_LENGTH: Duration = Duration::secs(5);

/// The loads of a design, without its cron jobs and single requests.
#[derive(Default)]
pub struct Schedule {
    /// As they are declared.
    streams: Vec<Stream>,
    inputs: Vec<Scheduled>,
}

/// A load at some time.
#[derive(Clone, Copy)]
pub struct Stream {
    node: NodeId,
    /// Its arrivals before they are multiplied.
    pub arrivals: Arrivals,
    /// Whether they are the peak of a ramp or a day.
    pub is_peak: bool,
    /// The factor on them.
    pub multiplier: Multiplier,
    /// Whether it sends no more requests.
    pub is_stopped: bool,
}

struct Scheduled {
    at: Time,
    node: NodeId,
    input: Input,
}

impl Stream {
    fn of(block: &Block) -> Option<Stream> {
        let Kind::Load(load) = &block.kind else { return None };
        let peak = load.ramp.into_iter().chain(load.daily).map(|(rate, _)| rate.0).max();
        let arrivals = match (load.arrivals, peak) {
            (Arrivals::Open(base), Some(peak)) => Arrivals::Open(Rate(base.0.max(peak))),
            (arrivals, _) => arrivals,
        };

        (!load.is_job).then(|| Stream {
            node: block.node(0),
            arrivals,
            is_peak: peak.is_some(),
            multiplier: Multiplier::ONE,
            is_stopped: false,
        })
    }

    fn input(&self, at: Time, multiplier: Multiplier) -> Timed {
        Timed { at, action: Action::Input(self.node, format!("traffic {}x", multiplier.number())) }
    }
}

impl Schedule {
    /// That of a scenario. It is empty for other patterns.
    pub fn of(scenario: &Scenario) -> Schedule {
        let Some(model) = language::model_of(scenario.pattern, &scenario.setup) else {
            return Schedule::default();
        };
        let inputs = scenario.setup.actions.iter().filter_map(|timed| {
            let Action::Input(node, text) = &timed.action else { return None };
            let input = language::input_of(scenario.pattern, text)?;
            Some(Scheduled { at: timed.at, node: *node, input })
        });
        Schedule {
            streams: model.blocks.iter().filter_map(Stream::of).collect(),
            inputs: inputs.collect(),
        }
    }

    /// The loads after the inputs up to a time.
    pub fn at(&self, now: Time) -> Vec<Stream> {
        let after_inputs = |declared: &Stream| {
            let inputs = self.inputs.iter().take_while(|scheduled| scheduled.at <= now);
            let own = inputs.filter(|scheduled| scheduled.node == declared.node);
            own.fold(*declared, |stream, scheduled| match scheduled.input {
                Input::Traffic(multiplier) => Stream { multiplier, ..stream },
                Input::Rate(rate) => {
                    Stream { arrivals: Arrivals::Open(rate), is_peak: false, ..stream }
                }
                Input::Reset => {
                    Stream { arrivals: declared.arrivals, is_peak: declared.is_peak, ..stream }
                }
                Input::Stop => Stream { is_stopped: true, ..stream },
                _ => stream,
            })
        };
        self.streams.iter().map(after_inputs).collect()
    }

    /// Whether the traffic has risen for as long as a spike lasts, and has yet to fall.
    pub fn is_spiking(&self, now: Time) -> bool {
        let mut changes = self.inputs.iter().filter_map(|scheduled| match scheduled.input {
            Input::Traffic(multiplier) => Some((scheduled.at, multiplier)),
            _ => None,
        });
        let last = changes.clone().rfind(|(at, _)| *at <= now);
        let next = changes.find(|(at, _)| *at > now);
        last.zip(next)
            .is_some_and(|((start, high), (end, low))| start + SPIKE_LENGTH == end && high > low)
    }

    /// The inputs that make a change at a time, the earliest first.
    pub fn inputs_for(&self, change: TrafficChange, now: Time) -> Vec<Timed> {
        let streams = self.at(now);
        match change {
            TrafficChange::Multiply(multiplier) => {
                streams.iter().map(|stream| stream.input(now, multiplier)).collect()
            }
            TrafficChange::Spike => {
                let rise = |stream: &Stream| {
                    let peak = Multiplier(stream.multiplier.0 * SPIKE_FACTOR);
                    stream.input(now, peak.min(Multiplier::MAX))
                };
                let fall = |stream: &Stream| stream.input(now + SPIKE_LENGTH, stream.multiplier);
                streams.iter().map(rise).chain(streams.iter().map(fall)).collect()
            }
        }
    }
}

/// Replaces the multipliers that a scenario sets from a time on. Inputs that would change nothing are left out.
pub fn replace_from(scenario: &mut Scenario, now: Time, inputs: Vec<Timed>) -> Result<(), String> {
    let pattern = scenario.pattern;
    let multiplies = |action: &Action| matches!(action, Action::Input(_, text) if matches!(language::input_of(pattern, text), Some(Input::Traffic(_))));
    scenario.setup.actions.retain(|timed| timed.at < now || !multiplies(&timed.action));

    let before = Schedule::of(scenario).at(now);
    for timed in inputs {
        if before.iter().all(|stream| stream.input(now, stream.multiplier) != timed) {
            scenario.act(timed.at, timed.action)?;
        }
    }
    Ok(())
}
