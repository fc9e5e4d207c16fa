//! The properties of the outbox: events are published exactly for committed changes, take effect
//! exactly once, and stay in order for each order.

use super::client::Client;
use super::event::{Change, Event, Step};
use super::{BATCH, MAX_CONSUMERS, Node, Outbox, Path};
use crate::common::checked::Checked;
use kernel::ids::RecordId;
use kernel::table::Table;
use pattern::prelude::*;

type Cluster<'a> = pattern::declare::Cluster<'a, Outbox>;

properties! {
    pub const ALL: [Property<Outbox>];

    /// Nothing is published that was not committed
    "published-committed" from "Richardson 2018, 3.3: transactional messaging":
        always(published_was_committed);

    /// What a client is told has an event, published or on its way
    "confirmed-published" from "Richardson 2018, 3.3: transactional messaging":
        always(confirmed_has_event);

    /// Everything committed, and nothing else, is published and takes effect
    "committed-published" from "Richardson 2018, 3.3: transactional messaging":
        eventually(unfinished, awaited, within, backlog);

    /// No event takes effect twice
    "effect-once" from "Richardson 2018, 3.3.6: idempotent consumer": always(effect_once);

    /// The relay publishes an order's events in their order
    "aggregate-order" from "Richardson 2018, 3.3.5: message ordering": always(relayed_in_order);

    /// Transactional messages keep an order's events in their order
    "transaction-order" from "Apache RocketMQ, Transaction Message: usage limits":
        always(shown_in_order),
        limitation "A half message is delivered when its transaction is known to be committed; after a check-back, it is delivered later than newer ones.";
}

/// What the checks remember of the run.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// How many events of the topic were checked, for commits and for their order.
    committed: Checked,
    ordered: Checked,
    /// How many effects of each consumer were checked.
    effects: [Checked; MAX_CONSUMERS as usize],
    /// When each change was last seen in the topic of the broker, and as an effect at each consumer.
    seen: Table<(NodeId, u32), RecordId>,
}

/// After events of the broker: the appended changes are committed.
fn published_was_committed(p: &Outbox, audit: &mut Audit, all: &Cluster, id: NodeId) -> Verdict {
    let tables = &all.disk(p.database()).tables;
    let mut new = appended(p, &mut audit.committed, all, id).iter();
    let ghost = new.find(|event| !tables.has(event.change));
    all.refute(ghost, |Event { change, .. }| {
        let (broker, database) = names(p, all);
        format!("“{change}” is in the topic of {broker}, and {database} has no such change")
    })
}

/// After events of a client: the change that was confirmed to it has an event in the topic, in the
/// outbox, or in a half message. If not, nothing can publish it any more.
fn confirmed_has_event(p: &Outbox, _: &mut Audit, all: &Cluster, id: NodeId) -> Verdict {
    let Some(Node::Client(Client { confirmed: Some(change), .. })) = all.node(id) else {
        return Ok(());
    };
    let lost = stage(p, all, *change) == Stage::Lost;
    all.refute(lost.then_some(change), |change| {
        let (client, (broker, database)) = (all.name(id), names(p, all));
        format!(
            "“{change}” is committed at {database} and confirmed to {client}, \
             and {broker} will never get its event"
        )
    })
}

/// The names of the broker and of the database.
fn names<'a>(p: &Outbox, all: &'a Cluster) -> (&'a str, &'a str) {
    (all.name(p.broker()), all.name(p.database()))
}

/// Where the event of a change is.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Stage {
    InTopic,
    InOutbox,
    HalfMessage,
    Lost,
}

fn stage(p: &Outbox, all: &Cluster, change: Change) -> Stage {
    let of = |event: &Event| event.change == change;
    let is_in = |rows: &Table<u32, Event>| rows.iter().any(|(_, event)| of(event));
    let topic = &all.disk(p.broker()).topic;
    if topic.events.iter().rev().any(of) {
        Stage::InTopic
    } else if is_in(&all.disk(p.database()).tables.rows) {
        Stage::InOutbox
    } else if is_in(&topic.half) {
        Stage::HalfMessage
    } else {
        Stage::Lost
    }
}

/// After events of a consumer: no new effect repeats an earlier one.
fn effect_once(p: &Outbox, audit: &mut Audit, all: &Cluster, id: NodeId) -> Verdict {
    let number = id.0.checked_sub(p.consumer(0).0).map(usize::from);
    let Some(seen) = number.and_then(|number| audit.effects.get_mut(number)) else {
        return Ok(());
    };
    for change in seen.new_items(&all.disk(id).inbox.effects) {
        if let Some(first) = audit.seen.insert((id, change.id()), all.record) {
            let why = format!("“{change}” took effect a second time at {}", all.name(id));
            return all.suspect_since(why, Some(first));
        }
    }
    Ok(())
}

fn relayed_in_order(p: &Outbox, audit: &mut Audit, all: &Cluster, id: NodeId) -> Verdict {
    if p.path() == Path::Outbox { in_order(p, audit, all, id) } else { Ok(()) }
}

fn shown_in_order(p: &Outbox, audit: &mut Audit, all: &Cluster, id: NodeId) -> Verdict {
    if p.path() == Path::Transactional { in_order(p, audit, all, id) } else { Ok(()) }
}

/// After events of the broker: the steps of an order are appended in order. Repeated events are
/// ignored.
fn in_order(p: &Outbox, audit: &mut Audit, all: &Cluster, id: NodeId) -> Verdict {
    for Event { change, .. } in appended(p, &mut audit.ordered, all, id) {
        let steps = Step::ALL.into_iter().take_while(|step| *step < change.step);
        let mut before = steps.map(|step| Change { step, ..*change });
        if let Some(missed) = before.find(|it| audit.seen.get(&(id, it.id())).is_none()) {
            let missed = missed.step.name();
            return all.suspect(format!("“{change}” is in the topic before it is {missed}"));
        }
        audit.seen.insert((id, change.id()), all.record);
    }
    Ok(())
}

/// The newly appended events; empty after events of other nodes.
fn appended<'a>(p: &Outbox, seen: &mut Checked, all: &'a Cluster, id: NodeId) -> &'a [Event] {
    if id == p.broker() { seen.new_items(&all.disk(id).topic.events) } else { &[] }
}

/// The first committed change that has not taken effect at some consumer, with that consumer; or
/// else the first event of a change that is not committed.
fn unfinished(p: &Outbox, _: &Audit, all: &Cluster) -> Option<(Change, Option<NodeId>)> {
    if let Some(event) = importing(p, all).filter(|event| all.counts(event.op)) {
        return Some((event.change, Some(p.consumer(0))));
    }
    let tables = &all.disk(p.database()).tables;
    let changes = tables.steps.iter().map(|(_, event)| event);
    let mut counted = changes.filter(|event| all.counts(event.op));
    let missing = counted.find_map(|Event { change, .. }| {
        let mut consumers = (0..p.consumers).map(|number| p.consumer(number));
        let consumer = consumers.find(|id| !all.disk(*id).inbox.has(*change))?;
        Some((*change, Some(consumer)))
    });
    missing.or_else(|| {
        let mut events = all.disk(p.broker()).topic.events.iter().map(|event| event.change);
        events.find(|change| !tables.has(*change)).map(|ghost| (ghost, None))
    })
}

/// The event of an import that is not committed.
fn importing<'a>(p: &Outbox, all: &'a Cluster) -> Option<&'a Event> {
    match all.node(p.database())? {
        Node::Database(database) => Some(&database.importing.as_ref()?.0),
        _ => None,
    }
}

/// Describes the progress of a change.
fn awaited(p: &Outbox, all: &Cluster, (change, missing): (Change, Option<NodeId>)) -> String {
    let Some(consumer) = missing else {
        let (broker, database) = names(p, all);
        return format!("“{change}” is published at {broker}, and not committed at {database}");
    };
    if importing(p, all).is_some_and(|event| event.change == change) {
        return format!("“{change}” is not committed at {}", all.name(p.database()));
    }
    let rest = match stage(p, all, change) {
        Stage::InTopic => {
            let consumer = all.name(consumer);
            return format!("“{change}” is published, and {consumer} has not processed it");
        }
        Stage::InOutbox => "its row waits in the outbox",
        Stage::HalfMessage => "its half message waits for a check-back",
        Stage::Lost => "it will never be published",
    };
    format!("“{change}” is committed at {}, and {rest}", all.name(p.database()))
}

/// How much longer it may take because of what waits in the outbox and in the topic: all of it goes
/// on in batches. What was published again and again while nobody answered is in the topic as often.
fn backlog(p: &Outbox, all: &Cluster) -> Span {
    let to_deliver = all.disk(p.broker()).topic.lag();
    let to_publish = all.disk(p.database()).tables.rows.len();
    let import = importing(p, all).map_or(Span::ZERO, |_| p.import);
    import
        + (p.relay_interval + p.request_timeout) * (to_publish / BATCH) as u64
        + (p.redelivery + p.processing) * (to_deliver / BATCH) as u64
}

/// Time for the relay's next poll, and a few repetitions.
fn within(p: &Outbox) -> Span {
    let waits = (p.relay_interval + p.request_timeout + p.redelivery) * 4;
    secs(1) + waits + p.check_back * 2 + p.processing * 10
}
