//! Tells the observer, which counts the harm to clients, how to find lost, duplicated and dead-lettered messages.
//! Each `count` names a harm, the rule that finds it, and the properties that deny it.
//! `allowed_by` names a setting that accepts the harm. A dead letter counts as skipped, not as lost.

use std::iter::repeat_n;

use super::properties::unfinished;
use super::{Delivery, Message, Mode, THE_BROKER};
use kernel::history::Key;
use kernel::vec_map::VecMap;
use pattern::clients::{Evidence, Rule, Testimony};
use pattern::view::collect;

/// The history's name for the topic.
const TOPIC: Key = Key(b'q');

/// How many there are of each message, by its number.
type Copies = VecMap<u32, u8>;

pub(super) fn give(params: &Delivery, evidence: &Evidence<Delivery>, testimony: &mut Testimony) {
    // A message is lost if any group has lost it.
    let groups = collect((0..params.groups).map(|group| surviving(params, evidence, group)));
    let mut in_all = Copies::default();
    for (number, _) in groups[0].iter() {
        let fewest = groups.iter().map(|copies| copies.get(number).copied()).min().flatten();
        in_all.insert(*number, fewest.unwrap_or(0));
    }
    let properties = &["never-lost", "at-most-once-loses", "effect-first", "durable"];
    testimony
        .count("message", Rule::LostItems(Some(items(&in_all))), properties)
        .allowed_by((params.mode == Mode::AtMostOnce).then_some("mode=at-most-once"));

    let effects = |group| items(&evidence.cluster.disk(params.database(group)).effects);
    let duplicated = Rule::Duplicated(collect((0..params.groups).map(effects)));
    testimony
        .count("message", duplicated, &["never-twice", "at-least-once-repeats"])
        .allowed_by((params.mode == Mode::AtLeastOnce).then_some("mode=at-least-once"));

    // A slow consumer can still give effect to a message that the broker has given up.
    let cluster = evidence.cluster;
    let unprocessed = cluster.disk(THE_BROKER).topic.dead().iter().filter(|(group, item)| {
        cluster.disk(params.database(*group)).effects.get(&item.number).is_none()
    });
    let due = collect(unprocessed.map(|(_, item)| (TOPIC, item.number)));
    testimony
        .count("message", Rule::Skipped { due, done: Vec::new() }, &[])
        .verb("left unprocessed in the dead-letter queue");
}

/// The messages as the observer's rules take them: one item for each copy.
fn items(copies: &Copies) -> Vec<(Key, u32)> {
    collect(copies.iter().flat_map(|&(number, times)| repeat_n((TOPIC, number), times.into())))
}

/// The messages that have taken effect in a group, may still do so, or are its dead letters.
fn surviving(params: &Delivery, evidence: &Evidence<Delivery>, group: u16) -> Copies {
    let cluster = evidence.cluster;
    let topic = &cluster.disk(THE_BROKER).topic;
    let dead = topic.dead().iter().filter(|(of, _)| *of == group);
    let mut items = collect(dead.map(|(_, item)| *item));
    for (of, progress) in topic.progress().iter().filter(|(of, _)| of.group == group) {
        items.extend(topic.partition(of.partition).iter().skip(progress.offset as usize));
    }
    items.extend(params.members(group).flat_map(|id| unfinished(cluster, id)));
    for message in evidence.in_flight.iter() {
        if let Message::Deliver(item, of, _) | Message::Transaction(_, item, of, _) = message
            && of.group == group
        {
            items.push(*item);
        }
    }

    let mut copies = cluster.disk(params.database(group)).effects.clone();
    for item in items {
        let times = copies.get_or_insert_with(item.number, || 0);
        *times = times.saturating_add(1);
    }
    copies
}
