//! A case: one run of a scenario, with its faults as written, at another time, varied, or at random.

use std::collections::BTreeSet;

use kernel::action::{Action, Ppm, Timed};
use kernel::dist::Latency;
use kernel::ids::{NodeId, Seed};
use kernel::order::by_key;
use kernel::prose;
use kernel::time::{Duration, Time};
use language::input::{Fault, Input, is_request};
use language::model::{Arrivals, Kind, Model};
use language::quantity::{Delay, Multiplier, Rate};
use scenario::{Scenario, limits};
use search::random::{Options, RandomSearch};
use serde::{Deserialize, Serialize};

use crate::faults::input_of;
use crate::restate::restate;
use crate::trial::MOMENT;

/// Faults are delayed by less than this. It covers several periods of usual health checks and replication batches.
pub const DELAY_MAX: Duration = Duration::secs(3);

/// How much longer a run with errors before the effect lasts, so that calls use up their retries before its end.
const RETRYING: Duration = Duration::secs(20);

/// One run of a scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Case {
    pub seed: u64,
    pub faults: Faults,
    pub variation: Option<Variation>,
}

/// Which faults a run has.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Faults {
    /// The scenario's own.
    Written,
    /// The same, later by a time that the seed decides.
    Delayed,
    /// The same, but the nodes and links that they take down for more than a moment never come back.
    Lasting,
    /// The scenario's own, and the random ones of the seed.
    Random,
}

/// One quantity of a scenario at a percentage of what it says.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Variation {
    pub axis: Axis,
    pub percent: u64,
}

/// What can be varied.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Axis {
    /// The time from the first fault to the last repair.
    Length,
    /// Latencies, error rates, losses, rate limits, and the excess of a spike.
    Strength,
    /// Whether injected errors come before the effect of a request, where the scenario leaves that open. It has no percentage.
    Effect,
    /// The requests of all loads.
    Load,
}

impl Case {
    /// The scenario's own actions under a seed.
    pub fn written(seed: u64) -> Case {
        Case { seed, faults: Faults::Written, variation: None }
    }

    /// Whether its faults are no harder than those of the violation.
    pub fn has_own_faults(self) -> bool {
        self.variation.is_none() && self.faults != Faults::Lasting
    }

    /// How much later than written its faults come. Steps of the golden ratio spread any few seeds over all phases.
    pub fn delay(self) -> Duration {
        let millis = (self.seed % 1_000_000 + 1) * 1_853 % (DELAY_MAX.0 / 1_000);
        Duration::millis(if self.faults == Faults::Delayed { millis } else { 0 })
    }

    /// The scenario that it runs.
    pub fn of(self, scenario: &Scenario) -> Result<Scenario, String> {
        let mut varied = match self.variation {
            Some(variation) => variation.of(scenario)?,
            None => scenario.clone(),
        };
        if self.faults == Faults::Random {
            return Ok(RandomSearch::new(varied, 0..0, Options::default())?.scenario(self.seed));
        }

        varied.setup.seed = Seed(self.seed);
        if self.faults == Faults::Delayed {
            retime(&mut varied, &|at| at + self.delay());
        } else if self.faults == Faults::Lasting {
            let onset = faults(scenario).next().map_or(Time::ZERO, |timed| timed.at);
            varied.setup.actions.retain(|Timed { at, action }| {
                let ends =
                    matches!(action, Action::Restart(_) | Action::Resume(_) | Action::Heal(_));
                !ends || *at <= onset + MOMENT
            });
        }
        Ok(varied)
    }
}

impl Variation {
    /// The scenario with it. That is the same one if it has no such quantity.
    pub fn of(self, scenario: &Scenario) -> Result<Scenario, String> {
        let Variation { axis, percent } = self;
        let model =
            language::model_of(scenario.pattern, &scenario.setup).ok_or("It is no design")?;
        let mut varied = scenario.clone();

        match axis {
            Axis::Length => {
                let first = faults(scenario).next().map_or(Time::ZERO, |timed| timed.at);
                retime(&mut varied, &|at| first + Duration(at.since(first).0 * percent / 100));
            }
            Axis::Strength => {
                for timed in varied.setup.actions.iter_mut().filter(|it| is_fault(scenario, it)) {
                    scale_strength(&mut timed.action, scenario, &model, percent);
                }
            }
            Axis::Effect => {
                for Timed { action, .. } in &mut varied.setup.actions {
                    if let Action::Input(_, text) = action
                        && let Some(Input::Fault(Fault::Errors(_, None), _)) =
                            language::input_of(scenario.pattern, text)
                    {
                        *text += " before";
                    }
                }
                if varied.setup != scenario.setup {
                    varied.until = (varied.until + RETRYING).min(limits::UNTIL);
                }
            }
            Axis::Load => {
                for Timed { action, .. } in &mut varied.setup.actions {
                    if let Action::Input(_, text) = action
                        && let Some(Input::Rate(rate)) = language::input_of(scenario.pattern, text)
                    {
                        *text = rate_input(rate.0 * percent / 100);
                    }
                }
                // Scheduled jobs are part of the system, and do not grow with its users.
                let loads = model.blocks.iter().filter(|block| block.keyword == "load");
                let edits = loads.map(|load| language::edit::traffic(&load.name, percent));
                varied = restate(&varied, &edits.collect::<Vec<_>>())?;
            }
        }
        Ok(varied)
    }

    /// What it comes to in a scenario: `8 s`, `latency 6s`, or `1.5` for the load.
    pub fn amount(self, scenario: &Scenario) -> Result<String, String> {
        let varied = self.of(scenario)?;
        Ok(match self.axis {
            Axis::Length => {
                let times: Vec<Time> = faults(&varied).map(|timed| timed.at).collect();
                let ends = times.first().zip(times.last());
                prose::duration(ends.map_or(Duration::ZERO, |(first, last)| last.since(*first)))
            }
            Axis::Strength => {
                let weaker = Variation { percent: 50, ..self }.of(scenario)?;
                let scalable = faults(scenario).zip(faults(&weaker)).map(|(own, weak)| own != weak);
                let scalable = Vec::from_iter(scalable);
                let amounts = |run: &Scenario| {
                    let scaled = faults(run).zip(&scalable).filter(|(_, scales)| **scales);
                    BTreeSet::from_iter(scaled.filter_map(|(timed, _)| strength(&timed.action)))
                };
                let only = amounts(&varied).pop_first().filter(|_| amounts(scenario).len() == 1);
                only.unwrap_or(format!("{}% fault strength", self.percent))
            }
            Axis::Effect => "errors before the effect".into(),
            Axis::Load => prose::decimal(self.percent * 10),
        })
    }
}

/// Whether an action is a fault or ends one. Single requests, the end of a load and its first rate are workload.
pub fn is_fault(scenario: &Scenario, timed: &Timed) -> bool {
    match input_of(&timed.action, scenario) {
        Some(input) if is_request(&input) => false,
        Some(Input::Rate(_) | Input::Traffic(_)) => timed.at > Time::ZERO,
        _ => true,
    }
}

/// The actions of a scenario that are faults or end them.
pub fn faults(scenario: &Scenario) -> impl Iterator<Item = &Timed> {
    scenario.setup.actions.iter().filter(|timed| is_fault(scenario, timed))
}

/// Whether a fault of a scenario fails all requests of a node.
pub fn fails_all_requests(scenario: &Scenario) -> bool {
    let mut inputs = faults(scenario).filter_map(|timed| input_of(&timed.action, scenario));
    inputs.any(|input| matches!(input, Input::Fault(Fault::Errors(Ppm::ONE, _), _)))
}

/// A scenario with its workload alone.
pub fn without_faults(scenario: &Scenario) -> Scenario {
    let mut calm = scenario.clone();
    calm.setup.actions.retain(|timed| !is_fault(scenario, timed));
    calm
}

/// The nodes that an action names. Of a partition, these are those that it cuts off.
pub fn targets(Timed { at, action }: &Timed, known: &pattern::sides::Sides) -> Vec<NodeId> {
    match action {
        Action::Partition(sides) => known.cut_off(*at, sides),
        Action::Cut(links) => links.iter().map(|link| link.to).collect(),
        Action::Shape(link, _) => vec![link.to],
        Action::Input(node, _) | Action::Clock(node, _) => vec![*node],
        _ => action.clone().nodes_mut().cloned().unwrap_or_default(),
    }
}

/// Moves the faults, and leaves at least as much time after the last one. Those after the end have no effect, and go.
fn retime(scenario: &mut Scenario, moved: &dyn Fn(Time) -> Time) {
    let (mut actions, end) = (std::mem::take(&mut scenario.setup.actions), scenario.until);
    actions.retain(|timed| timed.at <= end);

    let mut delay = Duration::ZERO;
    for timed in &mut actions {
        if input_of(&timed.action, scenario) == Some(Input::Stop) {
            // Otherwise a later fault would meet fewer requests.
            timed.at = (timed.at + delay).min(limits::UNTIL);
        } else if is_fault(scenario, timed) {
            let rest = end.since(timed.at);
            delay = moved(timed.at).max(timed.at).since(timed.at);
            timed.at = moved(timed.at).min(limits::UNTIL);
            scenario.until = scenario.until.max(timed.at + rest).min(limits::UNTIL);
        }
    }
    by_key(&mut actions, |timed| timed.at.0);
    scenario.setup.actions = actions;
}

fn rate_input(thousandths: u64) -> String {
    format!("rate {}", Rate(thousandths.min(Rate::MAX.0)))
}

/// How strong a fault is, in the words of its action.
fn strength(action: &Action) -> Option<String> {
    match action {
        Action::Input(_, text) => Some(text.clone()),
        Action::Slow(_, time) => Some(format!("slow by {time}")),
        Action::Shape(_, change) => {
            let latency =
                change.latency.map(|latency| format!("latency={}", Delay::Latency(latency)));
            let loss = change.loss.map(|loss| format!("loss={loss}"));
            Some(latency.into_iter().chain(loss).collect::<Vec<_>>().join(" "))
        }
        _ => None,
    }
}

/// Makes a fault weaker or stronger. Actions that end one stay as they are.
fn scale_strength(action: &mut Action, scenario: &Scenario, model: &Model, percent: u64) {
    let time = |time: Duration| Duration(time.0 * percent / 100).min(Delay::LONGEST);
    let share = |share: Ppm| Ppm((u64::from(share.0) * percent / 100) as u32).min(Ppm::ONE);
    let latency = |latency: Latency| match latency {
        Latency::Fixed(fixed) => Latency::Fixed(time(fixed)),
        Latency::Uniform(low, high) => Latency::Uniform(time(low), time(high)),
        Latency::LongTail(median) => Latency::LongTail(time(median)),
    };
    let delay = |delay: Delay| match delay {
        Delay::Latency(plain) => Delay::Latency(latency(plain)),
        Delay::Exponential(mean) => Delay::Exponential(time(mean)),
        Delay::Mixed(mean, variation) => Delay::Mixed(time(mean), variation),
        Delay::Percentiles(median, high) => Delay::Percentiles(time(median), time(high)),
    };

    let network = scenario.setup.network;
    match action {
        Action::Slow(_, processing) => *processing = time(*processing),
        Action::Shape(_, change) => {
            change.latency =
                change.latency.map(|own| if own == network.latency { own } else { latency(own) });
            change.loss = change.loss.map(|own| if own == network.loss { own } else { share(own) });
        }
        Action::Input(node, text) => match language::input_of(scenario.pattern, text) {
            Some(Input::Fault(fault, operation)) => {
                let amount = match fault {
                    Fault::Latency(own) => format!("latency {}", delay(own)),
                    Fault::Errors(own, None) => format!("errors {}", share(own)),
                    Fault::Errors(own, Some(fails)) => {
                        format!("errors {} {}", share(own), fails.word())
                    }
                    Fault::Limit(own) => {
                        format!("limit {}", Rate((own.0 * 100 / percent).clamp(1, Rate::MAX.0)))
                    }
                };
                let scaled =
                    amount + &operation.map(|name| format!(" on {name}")).unwrap_or_default();
                // Another spelling of the same input is no variation.
                if language::input_of(scenario.pattern, &scaled)
                    != language::input_of(scenario.pattern, text)
                {
                    *text = scaled;
                }
            }
            Some(Input::Traffic(spike)) if spike.0 > Multiplier::ONE.0 => {
                let excess = (spike.0 - Multiplier::ONE.0) * percent as u32 / 100;
                let scaled = Multiplier((Multiplier::ONE.0 + excess).min(Multiplier::MAX.0));
                *text = format!("traffic {}x", scaled.number());
            }
            Some(Input::Rate(spike)) => {
                if let Kind::Load(load) = &model.block_of(*node).kind
                    && let Arrivals::Open(usual) = load.arrivals
                    && spike > usual
                {
                    *text = rate_input(usual.0 + (spike.0 - usual.0) * percent / 100);
                }
            }
            _ => {}
        },
        _ => {}
    }
}
