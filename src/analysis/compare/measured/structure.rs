//! Measurements of what has to be built: the states and messages of a protocol, and who must know whom.

use super::Measurement;
use super::effects::{Measured, sent_among_workers};
use super::transaction::{Fault, Subject, Transaction};
use super::transactions::SUBJECTS;
use kernel::ids::{NodeId, Seed};
use kernel::record::EventKind;
use run::entry::Entry;

/// At how many moments each fault strikes when the kinds of message are collected.
const MOMENTS: u64 = 12;

/// The states in the diagrams of the centre and of a participant.
pub fn states(it: &Transaction) -> Option<Measured> {
    let count = |role: u8| it.sim.info().roles[usize::from(role)].diagram.states.len() as u64;
    let value = count(it.subject.centre) + count(*it.subject.participants.first()?);
    let what = format!("The two state machines have {value} states.");
    Some(Measured { value, at: it.begins, node: None, what })
}

/// The kinds of message that the centre and the participants use under any fault. Its run is the one with the most.
pub fn kinds_of_message(pattern: &'static Entry, _: Seed) -> Result<Measurement, String> {
    let subject = Subject::row(SUBJECTS, pattern)?;
    let faults =
        [Fault::None, Fault::Refusal, Fault::ParticipantDown, Fault::CentreDown, Fault::Partition];
    let (mut all, mut richest) = (0_u128, None);
    for (fault, seed) in faults.into_iter().flat_map(|it| (0..MOMENTS).map(move |seed| (it, seed)))
    {
        let (transaction, scenario) = Transaction::run(subject, pattern, Seed(seed), "", fault)?;
        let kinds = sent_among_workers(&transaction).fold(0_u128, |set, (_, kind)| set | 1 << kind);
        all |= kinds;
        if richest.as_ref().is_none_or(|(most, _)| kinds.count_ones() > *most) {
            richest = Some((kinds.count_ones(), scenario));
        }
    }
    let (_, scenario) = richest.ok_or("It has no run")?;
    Ok(Measurement { value: Some(all.count_ones().into()), scenario })
}

/// The pairs of an author and a receiver of the messages that participants get. If the centre passes on a kind of
/// message that it has received, as a broker does, the author is the node from which it came.
fn dependencies(it: &Transaction) -> Vec<(NodeId, NodeId)> {
    let (mut received, mut pairs) = (Vec::new(), Vec::new());
    for record in it.sim.records().iter().filter(|record| record.node == it.centre) {
        match record.what {
            EventKind::Delivered { from, kind, .. } => received.push((kind, from)),
            EventKind::Sent { to, kind, .. } if it.participants.contains(&to) => {
                let source = received.iter().rfind(|(earlier, _)| *earlier == kind);
                let pair = (source.map_or(it.centre, |(_, from)| *from), to);
                // A response to the receiver's own message tells it nothing about others.
                let cause = it.sim.records().get(record.cause.index()).map(|cause| cause.what);
                let is_response =
                    matches!(cause, Some(EventKind::Delivered { from, .. }) if from == to);
                if (source.is_some() || !is_response) && pair.0 != to && !pairs.contains(&pair) {
                    pairs.push(pair);
                }
            }
            _ => {}
        }
    }
    pairs
}

/// How often a service reacts to the events of another one.
pub fn subscriptions(it: &Transaction) -> Option<Measured> {
    let value = dependencies(it).iter().filter(|(author, _)| *author != it.centre).count() as u64;
    let what = format!("In {value} pairs of services, one reacts to the events of the other.");
    Some(Measured { value, at: sent_among_workers(it).last()?.0, node: None, what })
}

/// The services to which the centre gives commands of its own.
pub fn commanded(it: &Transaction) -> Option<Measured> {
    let value = dependencies(it).iter().filter(|(author, _)| *author == it.centre).count() as u64;
    let what = format!("has given commands to {value} services.");
    Some(Measured { value, at: sent_among_workers(it).last()?.0, node: Some(it.centre), what })
}
