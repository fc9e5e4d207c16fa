//! Replays a path of an exploration as a run: each step becomes an action, and the network is so
//! slow that nothing else happens. The kernel checks the result.

use kernel::action::{Action, LinkSettings, Timed};
use kernel::dist::Latency;
use kernel::record::EventKind;
use kernel::time::{Duration, Time};
use kernel::verdicts::ViolationEvent;
use run::Run;
use run::Sim;
use run::entry::Setup;
use run::exploration::ErrorTrace;
use run::frame::PropertyStatus;

/// The latency of messages, which is longer than the longest path.
const LATENCY: Duration = Duration::secs(60);

/// The intervals between steps to try. Longer ones are easier to watch, but shorter ones are needed
/// if timers would expire in between.
const APART: [Duration; 6] = [
    Duration::millis(100),
    Duration::millis(10),
    Duration::millis(1),
    Duration(100),
    Duration(10),
    Duration(1),
];

/// Starts a run of the explored pattern.
pub type Start = fn(&Setup) -> Result<Run, String>;

/// The run that takes these steps and ends with a violation.
pub fn violation(
    start: Start,
    asked: &Setup,
    steps: &[Action],
    property: &'static str,
    reason: String,
) -> Result<ErrorTrace, String> {
    let latency = Latency::Fixed(LATENCY);
    let network = LinkSettings { latency, ..LinkSettings::default() };
    let mut best = None;
    for apart in APART {
        let times = (1..).map(|step| Time(step * apart.0));
        let actions = times.zip(steps.iter().cloned());
        let actions: Vec<Timed> = actions.map(|(at, action)| Timed { at, action }).collect();
        let last = actions.last().map_or(Time::ZERO, |timed| timed.at);
        let setup = Setup { network, actions, ..asked.clone() };
        let until = last + apart;
        if last.since(Time::ZERO) >= LATENCY {
            continue;
        }
        let breach = confirmed(start, &setup, last, property)?;
        let confirmed = breach.is_some();
        let reason = breach.map_or(reason.clone(), |breach| breach.why);
        let found = ErrorTrace { property, why: reason, setup, until, confirmed };
        if confirmed {
            return Ok(found);
        }
        best.get_or_insert(found);
    }
    best.ok_or_else(|| "the path is too long for a run".into())
}

/// How the kernel describes the violation, if it occurs with the last action and no other timer has
/// expired.
fn confirmed(
    start: Start,
    setup: &Setup,
    last: Time,
    property: &str,
) -> Result<Option<ViolationEvent>, String> {
    let mut run = start(setup)?.forward_only();
    run.seek(last)?;
    let records = run.records();
    let expired = records.iter().filter(|it| matches!(it.what, EventKind::Expired { .. })).count();
    let fired = setup.actions.iter().filter(|it| matches!(it.action, Action::Fire(..))).count();
    let frame = run.frame();
    let status = frame.properties.into_iter().find(|it| it.id == property);
    Ok(match status.map(|it| it.status) {
        Some(PropertyStatus::Violated(breach)) if breach.at == last && expired == fired => {
            Some(breach)
        }
        _ => None,
    })
}
