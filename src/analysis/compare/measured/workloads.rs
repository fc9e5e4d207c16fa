//! Measurements of many transactions in one run: availability and throughput.

use super::transaction::{REQUESTED, Subject, Transaction};
use super::transactions::SUBJECTS;
use super::{Measurement, fault_rng};
use kernel::action::Action;
use kernel::history::Outcome;
use kernel::ids::Seed;
use kernel::time::{Duration, Time};
use run::entry::Entry;
use scenario::Scenario;

const SECOND: Duration = Duration::secs(1);
/// How many transactions are requested, one each second.
const REQUESTS: u64 = 20;
/// How long a participant is down.
const OUTAGE: Duration = Duration::secs(5);

/// The transactions that commit although a participant is down for a while.
pub fn availability(pattern: &'static Entry, seed: Seed) -> Result<Measurement, String> {
    let subject = Subject::row(SUBJECTS, pattern)?;
    let mut scenario = subject.scenario(pattern, seed, subject.patient)?;
    for nth in 0..REQUESTS {
        subject.request_at(&mut scenario, REQUESTED + SECOND * nth)?;
    }
    let nodes = Transaction::calm(subject, &scenario)?.participants;
    let mut rng = fault_rng(seed);
    let at = REQUESTED + rng.between(SECOND, SECOND * 10);
    let node = nodes[rng.below(nodes.len() as u64) as usize];
    scenario.act(at, Action::Crash(vec![node]))?;
    scenario.act(at + OUTAGE, Action::Restart(vec![node]))?;
    commits(scenario, REQUESTED + SECOND * REQUESTS, "a participant is down for 5 s")
}

/// The transactions that commit in a second if clients compete for the same data.
pub fn throughput(pattern: &'static Entry, seed: Seed) -> Result<Measurement, String> {
    let subject = Subject::row(SUBJECTS, pattern)?;
    commits(subject.scenario(pattern, seed, subject.busy)?, Time::ZERO + SECOND, "contention")
}

/// Counts the transactions whose clients have learned by a time that they committed.
fn commits(mut scenario: Scenario, end: Time, what: &str) -> Result<Measurement, String> {
    let mut sim = scenario.start()?;
    sim.seek(end)?;
    let done = sim.history().iter().filter(|it| matches!(it.answer, Some((_, Outcome::Done(_)))));
    // A transaction can consist of several operations, which begin together.
    let mut begun: Vec<_> =
        done.map(|it| (it.client, sim.records()[it.invoked.index()].at)).collect();
    begun.dedup();
    scenario.retitle(&format!("{}: {what}", scenario.pattern.info.name))?;
    scenario.note(end, None, &format!("{} transactions have committed.", begun.len()))?;
    scenario.until = end;
    Ok(Measurement { value: Some(begun.len() as u64), scenario })
}
