//! Measures what a stale leader can still do after another node has taken over. Believing that it
//! is the leader does no damage; a write that takes effect does.

use super::Measurement;
use super::contenders::{Contender, Writes};
use super::trial::{Period, Trial, can_lead, elects, periods};
use kernel::action::{Action, Link};
use kernel::ids::NodeId;
use kernel::record::{EventKind, Record};
use kernel::time::{Duration, Time};
use run::Sim;
use scenario::Scenario;

/// How long the leader is unreachable: more than three timeouts.
const OUTAGE: Duration = Duration::secs(10);
/// How long a run continues after that.
const AFTERWARDS: Duration = Duration::secs(2);

/// Why the leader is unreachable.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Outage {
    /// It is cut off from the voters, but not from clients and storage.
    Partition,
    /// Its process is paused.
    Pause,
    /// The network holds its messages, and delivers them in the end.
    Delay,
}

/// What a stale leader has done.
struct Damage {
    at: Time,
    /// For how long there were two writers, or how late the write came.
    lasted: Duration,
    /// What happened, as a sentence without its subject.
    what: &'static str,
}

/// Measures whether the leader can write after an outage has let another node take over.
pub fn stale_write(scenario: Scenario, outage: Outage) -> Result<Measurement, String> {
    let writes = Contender::of(scenario.pattern)?.writes;
    let mut trial = Trial::of(scenario)?;
    let (leader, end) = (trial.leader, trial.at + OUTAGE);
    let (what, begins, ends) = match outage {
        Outage::Partition => {
            let others = trial.sim.names().ids().filter(|it| *it != leader);
            let others = others.filter(|it| elects(&*trial.sim, *it));
            let links = others.map(|to| Link { from: leader, to, both: true }).collect();
            ("the leader is cut off", Action::Cut(links), Action::Heal(Vec::new()))
        }
        Outage::Pause => {
            ("the leader pauses", Action::Pause(vec![leader]), Action::Resume(vec![leader]))
        }
        Outage::Delay => (
            "the leader's messages are delayed",
            Action::Clog(vec![leader]),
            Action::Unclog(vec![leader]),
        ),
    };
    trial.inject(what, vec![(Duration::ZERO, begins), (OUTAGE, ends)])?;
    trial.sim.seek(end + AFTERWARDS)?;
    let periods = periods(&*trial.sim);
    let takeover = periods.iter().find(|it| trial.has_successor(it) && it.from < end);
    let damage = takeover.and_then(|takeover| match (writes, outage) {
        (Writes::Unchecked, Outage::Partition) => overlap(&periods, leader, trial.at),
        (Writes::Unchecked, Outage::Pause) => overlap(&periods, leader, end),
        (Writes::Unchecked, Outage::Delay) => Some(Damage {
            at: end,
            lasted: end.since(takeover.from),
            what: "has its delayed messages delivered now, and nothing would reject a write among them",
        }),
        (_, Outage::Delay) => accepted(&trial, &periods, writes),
        (_, Outage::Partition | Outage::Pause) => accepted(&trial, &periods, writes).map(|damage| {
            let begin = if outage == Outage::Pause { end } else { trial.at };
            let lasted = overlap(&periods, leader, begin).map_or(Duration::ZERO, |it| it.lasted);
            Damage { lasted, ..damage }
        }),
    });
    let Trial { mut scenario, sim, .. } = trial;
    scenario.until = sim.now();
    let successor = takeover.and_then(|it| it.leaders.iter().find(|it| **it != leader));
    if let Some((takeover, successor)) = takeover.zip(successor) {
        let text = format!("{} takes over.", sim.names().of(*successor));
        scenario.note(takeover.from, Some(*successor), &text)?;
    }
    let (at, what) = match &damage {
        Some(damage) => (damage.at, damage.what),
        None => (sim.now(), "has written nothing as a stale leader"),
    };
    scenario.note(at, Some(leader), &format!("{} {what}.", sim.names().of(leader)))?;
    Ok(Measurement { value: damage.map(|it| it.lasted.0), scenario })
}

/// How long after `begin` the old leader acts at the same time as another one.
fn overlap(periods: &[Period], leader: NodeId, begin: Time) -> Option<Damage> {
    let is_shared = |it: &&Period| it.leaders.len() > 1 && it.leaders.contains(&leader);
    let shared = || periods.iter().filter(is_shared).filter(|it| it.until > it.from.max(begin));
    Some(Damage {
        at: shared().next()?.from.max(begin),
        lasted: Duration(shared().map(|it| it.until.since(it.from.max(begin)).0).sum()),
        what: "still acts as the leader, and nothing would reject its writes",
    })
}

/// The first write of the old leader that is accepted after one of a successor, unless it leads again by then.
fn accepted(trial: &Trial, periods: &[Period], writes: Writes) -> Option<Damage> {
    let (sim, leader) = (&*trial.sim, trial.leader);
    let all = || sim.records().iter().filter_map(|record| acceptance(sim, record, writes));
    let (newer, _) = all().find(|(at, writer)| *at > trial.at && *writer != leader)?;
    let leads_again = |pair: &&[Period]| {
        // A replica that all others yield to is the leader, whether or not it ever stepped down.
        let is_alone = pair[1].leaders.len() == 1 && !matches!(writes, Writes::Stored(..));
        let is_new = !pair[0].leaders.contains(&leader);
        pair[1].from > newer && pair[1].leaders.contains(&leader) && (is_new || is_alone)
    };
    let again = periods.windows(2).find(leads_again).map_or(Time::NEVER, |pair| pair[1].from);
    let (at, _) = all().find(|(at, writer)| *writer == leader && (newer..again).contains(at))?;
    Some(Damage {
        at,
        lasted: at.since(newer),
        what: "has a write accepted after one from its successor",
    })
}

/// The time and the author of an accepted write, if a record shows one.
pub fn acceptance(sim: &dyn Sim, record: &Record, writes: Writes) -> Option<(Time, NodeId)> {
    let EventKind::Sent { to, kind, .. } = record.what else { return None };
    let name = |kind: u8| sim.info().messages[usize::from(kind)].name;
    let cause = |record: &Record| sim.records()[record.cause.index()];
    match writes {
        Writes::Stored(request, response) if name(kind) == response => {
            let EventKind::Delivered { kind, .. } = cause(record).what else { return None };
            (name(kind) == request).then_some((record.at, to))
        }
        Writes::Replicated(kinds) if kinds.contains(&name(kind)) => Some((record.at, to)),
        Writes::Fetched(response) if name(kind) == response && can_lead(sim, to) => {
            Some((cause(&cause(record)).at, record.node))
        }
        _ => None,
    }
}
