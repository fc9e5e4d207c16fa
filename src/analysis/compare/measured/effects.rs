//! Measurements of a transaction. They are taken at the participants wherever possible, because a
//! coordinator finishes at a different point in each protocol.

use super::transaction::{REQUESTED, Transaction};
use kernel::ids::NodeId;
use kernel::record::{EventKind, Record};
use kernel::time::{Duration, Time};
use run::frame::PropertyStatus;

/// A measured value, with the time and the node at which the measurement ended.
pub struct Measured {
    pub value: u64,
    pub at: Time,
    pub node: Option<NodeId>,
    /// What happened then, as a sentence without its subject if it has a node.
    pub what: String,
}

/// Measures something in the run of a transaction.
pub type Probe = fn(&Transaction) -> Option<Measured>;

/// The event in which a participant commits its part, or aborts or compensates it.
#[derive(Clone, Copy)]
pub struct ParticipantEffect {
    pub at: Time,
    node: NodeId,
    is_done: bool,
}

/// The name of the message that a record sends or, with `or_delivered`, delivers.
fn message(it: &Transaction, record: &Record, or_delivered: bool) -> Option<&'static str> {
    match record.what {
        EventKind::Sent { kind, .. } => Some(kind),
        EventKind::Delivered { kind, .. } if or_delivered => Some(kind),
        _ => None,
    }
    .map(|kind| it.sim.info().messages[usize::from(kind)].name)
}

/// The effects at all participants, in order. Repeated messages have none.
pub fn effects(it: &Transaction) -> Vec<ParticipantEffect> {
    let (subject, mut effects) = (it.subject, Vec::<ParticipantEffect>::new());
    for record in it.sim.records().iter().filter(|record| it.participants.contains(&record.node)) {
        let Some(name) = message(it, record, subject.locks) else { continue };
        let is_done = name == subject.done;
        let last = effects.iter().rfind(|effect| effect.node == record.node);
        let is_new = last.is_none_or(|last| last.is_done && !is_done && !subject.locks);
        if is_new && (is_done || subject.undone.contains(&name)) {
            effects.push(ParticipantEffect { at: record.at, node: record.node, is_done });
        }
    }
    effects
}

fn took(from: Time, at: Time, node: NodeId, what: &str) -> Measured {
    let took = at.since(from);
    Measured { value: took.0, at, node: Some(node), what: format!("{what}, after {took}.") }
}

/// The coordinator decides to commit.
pub fn decided(it: &Transaction) -> Option<Measured> {
    let announces = |record: &&Record| {
        record.node == it.centre && message(it, record, false) == Some(it.subject.decision)
    };
    let at = it.sim.records().iter().find(announces)?.at;
    Some(took(it.begins, at, it.centre, "decides to commit"))
}

/// The client gets its response.
pub fn responded(it: &Transaction) -> Option<Measured> {
    let operation = it.sim.history().first()?;
    let at = it.sim.records()[operation.answer.as_ref()?.0.index()].at;
    Some(took(REQUESTED, at, operation.client, "has its response"))
}

/// The client's response or the last effect, whichever is later.
pub fn finished(transaction: &Transaction) -> Option<Measured> {
    responded(transaction).into_iter().chain(ended(transaction)).max_by_key(|measured| measured.at)
}

/// The last effect at a participant that has not crashed, counted from the beginning of the transaction.
pub fn settled(it: &Transaction) -> Option<Measured> {
    let last = effects(it).into_iter().rfind(|effect| Some(effect.node) != it.down)?;
    Some(took(it.begins, last.at, last.node, "is the last to have its final outcome"))
}

/// The last effect at any participant, counted from the client's request.
pub fn ended(it: &Transaction) -> Option<Measured> {
    let last = effects(it).pop()?;
    let what = if last.is_done { "takes the last step" } else { "undoes the last step" };
    Some(took(REQUESTED, last.at, last.node, what))
}

/// The messages that are sent until the last effect.
pub fn messages_to_commit(it: &Transaction) -> Option<Measured> {
    Some(messages_before(it, effects(it).last()?.at))
}

/// All messages.
pub fn messages(it: &Transaction) -> Option<Measured> {
    Some(messages_before(it, Time::NEVER))
}

/// The time and the kind of each message, except those of clients.
pub fn sent_among_workers(it: &Transaction) -> impl Iterator<Item = (Time, u8)> {
    let works = |id: NodeId| id == it.centre || it.participants.contains(&id);
    it.sim.records().iter().filter_map(move |record| match record.what {
        EventKind::Sent { to, kind, .. } if works(record.node) && works(to) => {
            Some((record.at, kind))
        }
        _ => None,
    })
}

/// Counts those before a time.
fn messages_before(it: &Transaction, end: Time) -> Measured {
    let sent = sent_among_workers(it).filter(|(at, _)| *at < end);
    let (value, at) = sent.fold((0, it.begins), |(count, _), (at, _)| (count + 1, at));
    Measured { value, at, node: None, what: format!("The last of {value} messages is sent.") }
}

/// The periods in which a participant is not idle. The first state of its role is the idle one.
fn busy(it: &Transaction, node: NodeId) -> Vec<(Time, Time)> {
    let (mut times, mut since) = (Vec::new(), None);
    for record in it.sim.records().iter().filter(|record| record.node == node) {
        match record.what {
            EventKind::Moved { to: 0, .. } => {
                times.extend(since.take().map(|since| (since, record.at)))
            }
            EventKind::Moved { .. } => since = since.or(Some(record.at)),
            _ => {}
        }
    }
    times.extend(since.map(|since| (since, it.sim.now())));
    times
}

/// The longest time for which a participant holds a lock or a reservation.
pub fn locked(it: &Transaction) -> Option<Measured> {
    let of = |node: &NodeId| {
        let node = *node;
        busy(it, node)
            .into_iter()
            .map(move |(from, until)| took(from, until, node, "is free again"))
    };
    it.participants.iter().flat_map(of).max_by_key(|it| it.value).filter(|it| it.value > 0)
}

/// How long readers can see the changes of one participant without those of another. A locked row
/// cannot be read.
pub fn half_done(it: &Transaction) -> Option<Measured> {
    let effects = effects(it);
    let is_half_done = |at: Time| {
        let last = |node: &NodeId| effects.iter().rfind(|it| it.node == *node && it.at <= at);
        let is_done = |node: &NodeId| last(node).is_some_and(|effect| effect.is_done);
        let is_locked = |node: &NodeId| {
            it.subject.locks && busy(it, *node).iter().any(|(from, to)| (*from..*to).contains(&at))
        };
        it.participants.iter().any(is_done)
            && it.participants.iter().any(|node| !is_done(node) && !is_locked(node))
    };
    let ends = effects.iter().skip(1).map(|effect| effect.at).chain([it.sim.now()]);
    let times = effects.iter().map(|effect| effect.at).zip(ends);
    let times = times.filter(|(from, until)| from < until && is_half_done(*from));
    let (lasted, at) = times.fold((Duration::ZERO, None), |(sum, _), (from, until)| {
        (sum + until.since(from), Some(until))
    });
    let what = match at? < it.sim.now() {
        true => format!("The transaction was half done for {lasted}."),
        false => format!("The transaction is still half done, after {lasted}."),
    };
    Some(Measured { value: lasted.0, at: at?, node: None, what })
}

/// A dirty read: at the random moment of the fault, a participant shows a change that it takes back later. That is a
/// step until its compensation, or a reservation; a locked row cannot be read. The value is how long it shows.
pub fn dirty_read(it: &Transaction) -> Option<Measured> {
    let effects = effects(it);
    let of = |node: &NodeId| {
        let own = |is_done| effects.iter().find(|it| it.node == *node && it.is_done == is_done);
        let undone = own(false).filter(|_| !it.subject.locks)?.at;
        let reserved = || busy(it, *node).first().map(|(from, _)| *from);
        let from = own(true).map(|it| it.at).or_else(reserved)?;
        let what = "takes back a change that others could read";
        (from..undone).contains(&it.struck).then(|| took(from, undone, *node, what))
    };
    it.participants.iter().find_map(of)
}

/// An atomicity violation: two nodes have ended the transaction differently.
pub fn contradiction(it: &Transaction) -> Option<Measured> {
    let property =
        it.sim.properties().into_iter().find(|found| found.id == it.subject.atomicity)?;
    let PropertyStatus::Violated(breach) = property.status else { return None };
    let what = format!("Atomicity is lost: {}.", breach.why);
    Some(Measured { value: breach.at.since(it.struck).0, at: breach.at, node: None, what })
}
