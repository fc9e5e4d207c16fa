//! Random legal settings of a pattern: its parameters, and the network.

use crate::Conformance;
use kernel::action::{LinkSettings, Order, Ppm};
use kernel::dist::Latency;
use kernel::ids::Seed;
use kernel::rng::{Purpose, Rng};
use kernel::time::Duration;
use pattern::fault::Fault;
use pattern::value::{ParamKind, Value};
use run::entry::ParamInfo;
use scenario::Scenario;

/// The setting of a pattern with this number: its default trial, or that of a safeguard, with some or all
/// parameters drawn anew, on some network.
pub(crate) fn setting(suite: &Conformance, number: u64) -> Scenario {
    let entry = suite.entry;
    let rng = &mut Rng::stream(Seed(number ^ 0x5e77_1265), Purpose::Faults);
    let trials = entry.info.trials;
    let mut base = match rng.below(2) {
        0 if !trials.is_empty() => suite.scenario(one_of(rng, trials).1),
        _ => suite.scenario(entry.info.trial),
    };
    base.setup.network = network(rng, entry.info.tolerates, base.setup.network);
    let one_in = one_of(rng, &[1, 2, 4, 8]);
    let mut params = (entry.params)();
    while !params.is_empty() {
        let param = params.remove(rng.below(params.len() as u64) as usize);
        if rng.below(one_in) == 0 {
            // A value that contradicts the others, or an action of the trial, is not legal.
            let legal = (0..4).find_map(|_| with_value(suite, &base, &param, value(rng, &param)));
            base = legal.unwrap_or(base);
        }
    }
    base
}

/// A scenario with another value of a parameter, if a user could write that.
pub(crate) fn with_value(
    suite: &Conformance,
    base: &Scenario,
    param: &ParamInfo,
    value: Value,
) -> Option<Scenario> {
    let mut changed = base.clone();
    changed.setup.params.retain(|(key, _)| *key != param.key);
    changed.setup.params.push((param.key, value));
    // Actions are written with the names of nodes, so those have to exist.
    changed.start().ok()?;
    Scenario::parse(&changed.to_text(), suite.catalogue).ok()
}

fn one_of<T: Copy>(rng: &mut Rng, choices: &[T]) -> T {
    choices[rng.below(choices.len() as u64) as usize]
}

fn network(rng: &mut Rng, tolerated: &[Fault], usual: LinkSettings) -> LinkSettings {
    let mut network = usual;
    let mut varies = |fault| rng.below(5) == 0 && tolerated.contains(&fault);
    let (latency, loss, duplication) =
        (varies(Fault::Delay), varies(Fault::Loss), varies(Fault::Duplication));
    if latency {
        let most = Duration::micros(between(rng, 100, 300_000));
        let shapes =
            [Latency::Fixed(most), Latency::Uniform(Duration::ZERO, most), Latency::LongTail(most)];
        network.latency = one_of(rng, &shapes);
        network.order = one_of(rng, &[usual.order, Order::Fifo]);
    }
    if loss {
        network.loss = Ppm(between(rng, 1_000, 100_000) as u32);
    }
    if duplication {
        network.duplication = Ppm(between(rng, 1_000, 300_000) as u32);
    }
    network
}

fn value(rng: &mut Rng, param: &ParamInfo) -> Value {
    let span = |rng: &mut Rng, low: Duration, high: Duration, usual: Duration| {
        Duration(near(rng, low.0, high.0, usual.0))
    };
    match (param.kind, param.default) {
        (ParamKind::Count(low, high), Value::Count(usual)) => {
            Value::Count(near(rng, low, high, usual))
        }
        (ParamKind::Span(low, high), Value::Span(usual)) => {
            Value::Span(span(rng, low, high, usual))
        }
        (ParamKind::Range(low, high), Value::Range(from, to)) => {
            let (a, b) = (span(rng, low, high, from), span(rng, low, high, to));
            Value::Range(a.min(b), a.max(b))
        }
        (ParamKind::Share, Value::Share(usual)) => {
            Value::Share(Ppm(near(rng, 0, Ppm::ONE.0.into(), usual.0.into()) as u32))
        }
        (ParamKind::Choice(words), _) => Value::Choice(one_of(rng, words)),
        (kind, default) => panic!("{} is {kind:?} with the default {default}", param.key),
    }
}

/// A number within a range: most often within a factor of eight of the usual one, sometimes anywhere, and
/// sometimes at an end.
fn near(rng: &mut Rng, low: u64, high: u64, usual: u64) -> u64 {
    let drawn = match rng.below(16) {
        0 => low,
        1 => high,
        5.. if usual > 0 => between(rng, usual / 8, usual * 8),
        // A time or a share that is off by default is not just a few millionths.
        _ => between(rng, low.max(if high >= 1_000_000 { 1_000 } else { 0 }), high),
    };
    drawn.clamp(low, high)
}

/// A number of two significant digits between two others, with all magnitudes about equally likely.
fn between(rng: &mut Rng, low: u64, high: u64) -> u64 {
    let bits = |number: u64| u64::from(number.max(1).ilog2());
    let magnitude = bits(low) + rng.below(bits(high) - bits(low) + 1);
    let drawn = (1 << magnitude) + rng.below(1 << magnitude);
    let unit = 10u64.pow(drawn.ilog10().saturating_sub(1));
    (drawn / unit * unit).clamp(low, high)
}
