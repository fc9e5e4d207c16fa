//! Runs a single transaction or saga with one injected fault.

use super::effects::{Measured, Probe, effects};
use super::{Measurement, configured, fault_rng};
use kernel::action::{Action, Link};
use kernel::dist::Latency;
use kernel::ids::{NodeId, Seed};
use kernel::record::EventKind;
use kernel::time::{Duration, Time};
use run::Sim;
use run::entry::Entry;
use scenario::Scenario;

/// The latency of every message, so that times count message delays.
const HOP: Duration = Duration::millis(10);
/// When the transaction is requested.
pub const REQUESTED: Time = Time(1_000_000);
/// How long a fault lasts.
const OUTAGE: Duration = Duration::secs(10);
/// When a run ends: one more outage period after the end of the fault.
const END: Time = Time(21_000_000);
/// How long the run of a cell continues after the measured event.
const AFTERWARDS: Duration = Duration::secs(1);

/// A pattern in a table, with the settings that give it the same work and timeouts as the others.
pub struct Subject {
    pub id: &'static str,
    pub settings: &'static str,
    /// Further settings with which it commits as much as it can while a participant is down, and with which three
    /// clients ask without pause.
    pub patient: &'static str,
    pub busy: &'static str,
    /// The input that requests the transaction.
    pub request: &'static str,
    /// The role of the coordinator or broker, and those of the participants.
    pub centre: u8,
    pub participants: &'static [u8],
    /// The kind of message that the centre sends when it has decided to commit; empty if it decides nothing.
    pub decision: &'static str,
    /// The kinds of message which show that a participant has committed its part, and that it has
    /// aborted or compensated it.
    pub done: &'static str,
    pub undone: &'static [&'static str],
    /// Whether participants lock their rows and are told the outcome. Otherwise others can always read their data,
    /// and their effects show in the messages that they send.
    pub locks: bool,
    /// The id of its atomicity property.
    pub atomicity: &'static str,
}

impl Subject {
    /// The row of a pattern.
    pub fn of(subjects: &'static [Subject], pattern: &Entry) -> Option<&'static Subject> {
        subjects.iter().find(|it| it.id == pattern.info.id)
    }

    /// The same; the error says that there is none.
    pub fn row(subjects: &'static [Subject], pattern: &Entry) -> Result<&'static Subject, String> {
        Subject::of(subjects, pattern).ok_or_else(|| "The pattern has no row in this table".into())
    }

    /// A scenario without requests, with further settings.
    pub fn scenario(
        &self,
        pattern: &'static Entry,
        seed: Seed,
        more: &str,
    ) -> Result<Scenario, String> {
        let mut scenario = configured(pattern, seed, &format!("{} {more}", self.settings))?;
        scenario.setup.network.latency = Latency::Fixed(HOP);
        Ok(scenario)
    }

    /// Adds the request of a transaction.
    pub fn request_at(&self, scenario: &mut Scenario, at: Time) -> Result<(), String> {
        let request = scenario.read_action(self.request).map_err(|mistake| mistake.message)?;
        scenario.act(at, request).map(drop)
    }
}

/// The run of a transaction.
pub struct Transaction {
    pub subject: &'static Subject,
    pub sim: Box<dyn Sim>,
    pub centre: NodeId,
    pub participants: Vec<NodeId>,
    /// When the centre sends its first message to a participant.
    pub begins: Time,
    /// When the fault strikes.
    pub struck: Time,
    /// The participant that crashes, if one does.
    pub down: Option<NodeId>,
}

/// The fault that is injected into a transaction.
#[derive(Clone, Copy)]
pub enum Fault {
    None,
    /// The last participant rejects it.
    Refusal,
    /// The request to the last participant is lost.
    Loss,
    ParticipantDown,
    FirstParticipantDown,
    CentreDown,
    /// The centre crashes, and what it was sending to the last participant is lost.
    CentreDownWhileSending,
    /// The network holds the messages of the centre, and delivers them in the end.
    CentreDelayed,
    Partition,
}

impl Transaction {
    /// Runs a transaction without faults.
    pub fn calm(subject: &'static Subject, scenario: &Scenario) -> Result<Transaction, String> {
        let mut sim = scenario.start()?;
        sim.seek(REQUESTED + AFTERWARDS)?;
        let role = |id: &NodeId| sim.roles()[id.index()];
        let centre = sim.names().ids().find(|id| role(id) == subject.centre);
        let centre = centre.ok_or("It has no coordinator")?;
        let participants: Vec<NodeId> =
            sim.names().ids().filter(|id| subject.participants.contains(&role(id))).collect();
        let first = sim.records().iter().find(|it| {
            it.node == centre
                && matches!(it.what, EventKind::Sent { to, .. } if participants.contains(&to))
        });
        let begins = first.ok_or("It begins no transaction")?.at;
        Ok(Transaction { subject, sim, centre, participants, begins, struck: begins, down: None })
    }

    /// Runs a transaction with further settings and a fault.
    pub fn run(
        subject: &'static Subject,
        pattern: &'static Entry,
        seed: Seed,
        more: &str,
        fault: Fault,
    ) -> Result<(Transaction, Scenario), String> {
        let mut scenario = subject.scenario(pattern, seed, more)?;
        subject.request_at(&mut scenario, REQUESTED)?;
        let mut transaction = Transaction::calm(subject, &scenario)?;
        for (at, action) in transaction.strike(fault, seed) {
            scenario.act(at, action)?;
        }
        transaction.sim = scenario.start()?;
        transaction.sim.seek(END)?;
        let centre = pattern.info.roles[usize::from(subject.centre)].name;
        scenario.retitle(&format!("{}: {}", pattern.info.name, fault.in_words(centre)))?;
        scenario.until = END;
        Ok((transaction, scenario))
    }

    /// Draws a fault. It strikes between the beginning of the transaction and its last effect without faults.
    fn strike(&mut self, fault: Fault, seed: Seed) -> Vec<(Time, Action)> {
        let (mut rng, centre, nodes) = (fault_rng(seed), self.centre, &self.participants);
        let ends = match fault {
            // Any later, the first participant may have done its part, and nobody would notice.
            Fault::FirstParticipantDown => self.begins + HOP,
            _ => effects(self).last().map_or(self.begins, |it| it.at),
        };
        // A draw on a fixed scale puts the fault at the same fraction of the transaction in every
        // pattern.
        let at = self.begins + Duration(ends.since(self.begins).0 * rng.below(1_000) / 1_000);
        let (some, last) = (rng.below(nodes.len() as u64) as usize, nodes[nodes.len() - 1]);
        let (before, over) = (REQUESTED - HOP, at + OUTAGE);
        let down =
            |node| vec![(at, Action::Crash(vec![node])), (over, Action::Restart(vec![node]))];
        let cut = |from, until| {
            let links = vec![Link { from: centre, to: last, both: false }];
            vec![(from, Action::Cut(links.clone())), (until, Action::Heal(links))]
        };
        self.struck = at;
        match fault {
            Fault::None => Vec::new(),
            Fault::Refusal => vec![(before, Action::Input(last, "refuse".into()))],
            Fault::Loss => cut(before, ends + HOP),
            Fault::ParticipantDown => {
                self.down = Some(last);
                down(last)
            }
            Fault::FirstParticipantDown => {
                self.down = Some(nodes[0]);
                down(nodes[0])
            }
            Fault::CentreDown => down(centre),
            Fault::CentreDownWhileSending => [cut(at, over), down(centre)].concat(),
            Fault::CentreDelayed => {
                vec![(at, Action::Clog(vec![centre])), (over, Action::Unclog(vec![centre]))]
            }
            Fault::Partition => {
                let far = &nodes[some..];
                let near = self.sim.names().ids().filter(|id| !far.contains(id)).collect();
                vec![
                    (at, Action::Partition(vec![near, far.to_vec()])),
                    (over, Action::Heal(Vec::new())),
                ]
            }
        }
    }
}

impl Fault {
    fn in_words(self, centre: &str) -> String {
        match self {
            Fault::None => "a transaction without faults".into(),
            Fault::Refusal => "the last participant rejects the transaction".into(),
            Fault::Loss => "a message is lost".into(),
            Fault::ParticipantDown => "the last participant crashes".into(),
            Fault::FirstParticipantDown => "the first participant crashes".into(),
            Fault::CentreDown | Fault::CentreDownWhileSending => format!("the {centre} crashes"),
            Fault::CentreDelayed => format!("the {centre}'s messages are delayed"),
            Fault::Partition => "a partition".into(),
        }
    }
}

/// Measures a transaction with an injected fault.
pub fn cell(
    subjects: &'static [Subject],
    pattern: &'static Entry,
    seed: Seed,
    trial: (Fault, Probe),
) -> Result<Measurement, String> {
    cell_with(subjects, pattern, seed, "", trial)
}

/// The same with further settings.
pub fn cell_with(
    subjects: &'static [Subject],
    pattern: &'static Entry,
    seed: Seed,
    more: &str,
    (fault, find): (Fault, Probe),
) -> Result<Measurement, String> {
    let subject = Subject::row(subjects, pattern)?;
    let (transaction, mut scenario) = Transaction::run(subject, pattern, seed, more, fault)?;
    // The run continues at least until the fault is repaired.
    let repaired = scenario.setup.actions.last().map_or(REQUESTED, |it| it.at);
    let found = find(&transaction);
    if let Some(Measured { at, node, what, .. }) = &found {
        let name = node.map_or(String::new(), |id| format!("{} ", transaction.sim.names().of(id)));
        scenario.note(*at, *node, &format!("{name}{what}"))?;
    }
    scenario.until = found.as_ref().map_or(repaired, |it| it.at.max(repaired)) + AFTERWARDS;
    Ok(Measurement { value: found.map(|it| it.value), scenario })
}
