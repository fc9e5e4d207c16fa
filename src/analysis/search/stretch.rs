//! How much longer runs and faults must be to outlast the timeouts of a scenario.
//!
//! The fault generator is tuned to the patterns' defaults: in a run of 10 s, a fault lasts at most 5 s. With
//! `heartbeat=10s` in place of 200 ms, each is repaired before anybody notices it. Stretched 50 times, a schedule is
//! to that heartbeat what it was to the default. The setting that needs the largest factor decides.

use std::fmt;

use kernel::time::{Duration, Time};
use language::model::{Edge, Kind, Model};
use pattern::value::Value;
use run::entry::ParamInfo;
use scenario::{Scenario, limits};

/// The length of the run that the fault generator is tuned to.
const USUAL_RUN: Duration = Duration::secs(10);
/// Its faults outlast several timeouts of this length.
const SHORT_TIMEOUT: Duration = Duration::millis(200);
/// The longest timeout that they often outlast.
const LONG_TIMEOUT: Duration = Duration::secs(1);
/// The longest of its faults.
const LONGEST_FAULT: Duration = Duration(USUAL_RUN.0 / 2);
/// The default session timeout of a design's broker.
const USUAL_SESSION: Duration = Duration::secs(10);
/// The parameters that count the intervals which make up a failure detector's timeout.
const MULTIPLIERS: [&str; 2] = ["misses", "suspicion_mult"];

/// How schedules are stretched, and why.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stretch {
    /// The times of all faults are multiplied by this. It is less than needed if the run is too short.
    pub(crate) factor: u64,
    /// The length of a run.
    pub(crate) length: Time,
    need: Need,
}

/// A setting, and the factor with which faults outlast it.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Need {
    setting: String,
    factor: u64,
}

impl Stretch {
    /// The stretch for a scenario, within runs of a fixed length if there is one. `None` if it needs none.
    pub fn of(scenario: &Scenario, fixed_length: Option<Time>) -> Option<Stretch> {
        let need = match language::model_of(scenario.pattern, &scenario.setup) {
            Some(design) => need_of_design(&design),
            None => need_of_pattern(scenario),
        };
        let need = need.filter(|need| need.factor > 1)?;

        let needed_length = Time(USUAL_RUN.0 * need.factor).min(limits::UNTIL);
        let length = fixed_length.unwrap_or(needed_length.max(scenario.until));
        Some(Stretch { factor: (length.0 / USUAL_RUN.0).clamp(1, need.factor), length, need })
    }
}

impl fmt::Display for Stretch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Stretch { factor, length, need: Need { setting, factor: needed } } = self;
        if *factor == 1 {
            return write!(f, "Runs of {length} may be too short for {setting}");
        }
        write!(
            f,
            "For {setting}, every second schedule lasts {length}, with faults {factor} times as long"
        )?;
        if factor < needed {
            f.write_str("; that may still be too short")?;
        }
        Ok(())
    }
}

/// What the parameters need that are above their defaults.
fn need_of_pattern(scenario: &Scenario) -> Option<Need> {
    let declared = (scenario.pattern.params)();
    let (mut times, mut multiplier) = (Vec::new(), None);
    for (key, value) in &scenario.setup.params {
        let ParamInfo { default, .. } = declared.iter().find(|param| param.key == *key)?;
        let setting = format!("{key}={value}");
        match (*value, *default) {
            _ if is_in_trial(scenario, &setting) => {}
            (Value::Span(time), Value::Span(usual))
            | (Value::Range(_, time), Value::Range(_, usual))
                if time > usual && can_expire(time) =>
            {
                let factor = time.0 / usual.clamp(SHORT_TIMEOUT, LONG_TIMEOUT).0;
                times.push(Need { setting, factor });
            }
            (Value::Count(count), Value::Count(usual)) if MULTIPLIERS.contains(key) => {
                multiplier = Some(Need { setting, factor: count / usual.max(1) });
            }
            _ => {}
        }
    }

    let longest = times.into_iter().max_by_key(|need| need.factor);
    let needs = longest.into_iter().chain(multiplier).filter(|need| need.factor > 1);
    needs.reduce(|time, count| Need {
        setting: format!("{} and {}", time.setting, count.setting),
        factor: time.factor * count.factor,
    })
}

/// Whether the pattern itself proposes a setting for searches, which the usual faults therefore suit.
fn is_in_trial(scenario: &Scenario, setting: &str) -> bool {
    let info = scenario.pattern.info;
    let trials = info.trials.iter().map(|(_, lines)| *lines).chain([info.trial]);
    trials.flat_map(str::split_whitespace).any(|word| word == setting)
}

/// Whether a time fits into a run. A retention of days is no reason for longer faults.
fn can_expire(time: Duration) -> bool {
    time.0 < limits::UNTIL.0
}

/// What the timeouts need that a design states, and that no usual fault outlasts.
fn need_of_design(design: &Model) -> Option<Need> {
    let of_blocks = design.blocks.iter().filter_map(|block| match &block.kind {
        Kind::Store(store) if store.replicas > 1 => Some(("failover timeout", store.failover)),
        Kind::Service(service) => Some(("leader lease", service.leader?)),
        Kind::Broker(broker) if broker.session_timeout > USUAL_SESSION => {
            Some(("session timeout", broker.session_timeout))
        }
        Kind::Broker(broker) if broker.replicas > 1 => Some(("failover timeout", broker.failover)),
        _ => None,
    });
    // A broker drops a silent consumer after its session timeout, however long a delivery may take.
    let outlasts_session = |edge: &Edge| match &design.block(edge.from).kind {
        Kind::Broker(broker) if broker.session_timeout > USUAL_SESSION => {
            edge.policy.timeout > broker.session_timeout
        }
        _ => false,
    };
    let policies =
        || design.edges.iter().filter(|edge| !outlasts_session(edge)).map(|edge| &edge.policy);
    let stated = policies().filter(|policy| !policy.has_default_timeout);
    let timeouts = stated.map(|policy| ("timeout", policy.timeout));
    let checks =
        policies().filter_map(|policy| Some(("health check interval", policy.check?.interval)));

    let all = of_blocks.chain(timeouts).chain(checks);
    let long = all.filter(|(_, time)| *time >= LONGEST_FAULT && can_expire(*time));
    let (name, time) = long.max_by_key(|(_, time)| *time)?;
    Some(Need { setting: format!("a {name} of {time}"), factor: time.0 / LONG_TIMEOUT.0 })
}
