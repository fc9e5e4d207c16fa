//! The figure of delivery guarantees: the partitions with each group's committed offset, the dead letters, and what
//! the databases have done with each message.

use std::cmp::Ordering;

use super::properties::{consumers, lacks};
use super::{Delivery, Item, Message, Node, THE_BROKER, THE_PRODUCER};
use common::broker::{Progress, Subscription};
use common::steps::obstacle;
use kernel::vec_map::VecMap;
use pattern::figure::offsets::{Cell, Offsets, Row};
use pattern::figure::{Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

type All<'a> = Cluster<'a, Delivery>;

/// How many redelivered messages are remembered.
const REMEMBERED: usize = 32;

#[derive(Clone, Default)]
pub(super) struct Partitions {
    /// What the database of each group has done.
    effects: VecMap<u16, Row>,
    /// The consumer of each subscription's last delivery.
    receivers: VecMap<Subscription, NodeId>,
    /// How often the latest redelivered messages were delivered, by their numbers.
    deliveries: VecMap<u32, u16>,
    /// The last request of each consumer that its database has handled.
    handled: VecMap<NodeId, u32>,
}

impl Illustrator<Delivery> for Partitions {
    fn observe(&mut self, it: &Delivery, all: &All, step: &Step<Delivery>) {
        for (to, message) in step.sent() {
            let Message::Deliver(item, of, _) = *message else { continue };
            self.receivers.insert(of, to);
            let times = progress(all, of).deliveries;
            if times > 1 {
                self.deliveries.insert(item.number, times);
            }
        }
        if let Some(&(oldest, _)) = self.deliveries.iter().rev().nth(REMEMBERED) {
            self.deliveries.remove(&oldest);
        }
        // A copy of the last transaction is not a second delivery.
        if let Some((from, &Message::Transaction(request, item, of, _))) = step.received()
            && all.disk(step.node).transactions.get(&from) == Some(&request)
            && self.handled.insert(from, request) != Some(request)
        {
            let is_applied =
                matches!(all.node(step.node), Some(Node::Database(last)) if last.0.is_some());
            let (note, hue, fill) =
                match (is_applied, all.disk(step.node).effects.get(&item.number)) {
                    (false, _) => ("ignored", Hue::Good, Fill::Dashed),
                    (true, Some(2..)) => ("applied again|again", Hue::Violation, Fill::Solid),
                    (true, _) => ("applied", Hue::Good, Fill::Light),
                };
            let row = self.effects.get_or_insert_with(of.group, || effects(it, all, of.group));
            row.push(Cell::new(&name(item), note, hue, fill));
        }
    }

    fn figure(&self, it: &Delivery, all: &All) -> Figure {
        let mut rows = collect((0..it.partitions).map(|index| self.partition(it, all, index)));
        let mut sentence = None;
        if it.dead_letters {
            let dead = all.disk(THE_BROKER).topic.dead();
            let cell =
                |at: u32| Cell::new(&name(dead[at as usize].1), "given up", Hue::Bad, Fill::Light);
            rows.push(Row::new("dead letters|DLQ", THE_BROKER).around(
                u32::MAX,
                dead.len() as u32,
                &cell,
            ));
        }
        for group in 0..it.groups {
            let mut row =
                self.effects.get(&group).cloned().unwrap_or_else(|| effects(it, all, group));
            let database = all.name(row.node);
            let ignored = row.cells.last().filter(|it| it.chip.fill == Fill::Dashed);
            if let Some((_, cell)) = row.violation() {
                sentence = Some(format!("{database} has applied {} more than once", cell.name()));
                row.say("applied twice|duplicate", Hue::Violation);
            } else if let Some(cell) = ignored {
                let text = format!(
                    "{database} already has the offset of {}, and ignored the duplicate",
                    cell.name()
                );
                sentence.get_or_insert(text);
                row.say("duplicate ignored|deduplicated", Hue::Good);
            }
            rows.push(row);
        }
        let lost = rows.iter().find(|it| it.status.text == LOST).and_then(Row::violation).map(|(_, cell)| {
            format!("The broker has the acknowledgement for {}, but it never took effect: it is lost", cell.name())
        });
        let sentence = lost.or(sentence).unwrap_or_else(|| self.sentence(it, all));
        Figure::new(
            "Partitions and offsets",
            Content::Offsets(Offsets { sample: "applied again", rows }),
            sentence,
        )
    }
}

const LOST: &str = "acknowledged, never applied|message lost|lost";

impl Partitions {
    fn partition(&self, it: &Delivery, all: &All, partition: u16) -> Row {
        let items = all.disk(THE_BROKER).topic.partition(partition);
        let groups = collect((0..it.groups).map(|group| Subscription { group, partition }));
        let slowest = groups.iter().copied().min_by_key(|of| progress(all, *of).offset);
        let slowest = slowest.unwrap_or(Subscription { group: 0, partition });
        let Progress { offset, hidden, deliveries } = progress(all, slowest);
        let is_poisoned = !it.dead_letters && deliveries > it.attempts;
        let cell = |at: u32| {
            let item = items[at as usize];
            let is_past = |of: &&Subscription| progress(all, **of).offset > at;
            let again = self
                .deliveries
                .get(&item.number)
                .map(|times| format!("delivered {times}×|{times}×"));
            let is_stored_twice = at > 0 && items[at as usize - 1].number == item.number;
            let (note, hue, fill) = match at.cmp(&offset) {
                _ if groups.iter().filter(is_past).any(|of| is_lost(it, all, of.group, item)) => {
                    return Cell::new(&name(item), "lost", Hue::Violation, Fill::Solid);
                }
                _ if is_stored_twice => ("duplicate", Hue::Bad, Fill::Light),
                Ordering::Less if again.is_some() => ("", Hue::Trying, Fill::Light),
                Ordering::Less => ("acknowledged|acked", Hue::Leading, Fill::Light),
                Ordering::Equal if is_poisoned => ("", Hue::Violation, Fill::Solid),
                Ordering::Equal if hidden > 0 => ("in flight", Hue::Trying, Fill::Dashed),
                Ordering::Equal | Ordering::Greater => ("waiting", Hue::Quiet, Fill::Outline),
            };
            Cell::new(
                &name(item),
                again.as_deref().filter(|_| !is_stored_twice).unwrap_or(note),
                hue,
                fill,
            )
        };
        let label = format!("partition {partition}|P{partition}");
        let mut row = Row::new(&label, THE_BROKER).around(offset, items.len() as u32, &cell);
        for of in &groups {
            let (group, offset) = (of.group, progress(all, *of).offset);
            let label = match it.groups {
                1 => format!("committed offset {offset}|committed {offset}"),
                _ => format!("group {group}: offset {offset}|group {group}"),
            };
            row.point(offset, it.database(group), label);
        }
        let lag = row.end - offset;
        match self.receivers.get(&slowest).filter(|_| hidden > 0) {
            _ if is_poisoned => row.say(&format!("blocked, lag {lag}|blocked"), Hue::Violation),
            _ if row.violation().is_some() => row.say(LOST, Hue::Violation),
            Some(id) if all.node(*id).is_none() => {
                let name = all.name(*id);
                row.say(&format!("lag {lag}, {name} is down|{name} is down"), Hue::Bad);
            }
            Some(id) => {
                row.say(&format!("lag {lag}, sent to {}|lag {lag}", all.name(*id)), Hue::Quiet)
            }
            None => row.say(&format!("lag {lag}"), Hue::Quiet),
        }
        row
    }

    fn sentence(&self, it: &Delivery, all: &All) -> String {
        let topic = &all.disk(THE_BROKER).topic;
        for (of, progress) in topic.progress().iter() {
            let Some(item) = topic.unacknowledged(*of).first() else { continue };
            let obstacle = |id| {
                obstacle(all, id, THE_BROKER).or_else(|| obstacle(all, id, it.database(of.group)))
            };
            let has_consumer = consumers(it, of.group).any(|id| obstacle(id).is_none());
            let receiver = self.receivers.get(of).filter(|_| progress.hidden > 0);
            if let Some(obstacle) = receiver.and_then(|id| obstacle(*id)) {
                let is_last = it.dead_letters && progress.deliveries >= it.attempts;
                let outlook =
                    if has_consumer && !is_last { " and will be redelivered" } else { "" };
                return format!("{obstacle}, so {item} stays unacknowledged{outlook}");
            } else if progress.deliveries > 1 {
                let times = progress.deliveries;
                return format!(
                    "Nobody has acknowledged {item} in {times} deliveries, and its partition waits for it"
                );
            } else if let Some(all) =
                consumers(it, of.group).map(obstacle).collect::<Option<Vec<_>>>()
            {
                return format!("{}, so {item} waits in its partition", join(all.first(), ""));
            }
        }
        match (obstacle(all, THE_PRODUCER, THE_BROKER), topic.lag()) {
            (Some(obstacle), _) => format!("No new message reaches the topic while {obstacle}"),
            (None, 0) if topic.stored() == 0 => "The topic is empty".into(),
            (None, 0) if !topic.dead().is_empty() => {
                "Every message is acknowledged or in the dead-letter queue".into()
            }
            (None, 0) => "Every message is acknowledged: the consumer lag is 0".into(),
            (None, lag) => format!(
                "The consumer lag is {lag}: an offset advances only with an acknowledgement"
            ),
        }
    }
}

fn effects(it: &Delivery, all: &All, group: u16) -> Row {
    let name = all.name(it.database(group));
    Row::new(&format!("effects in {name}|{name}"), it.database(group))
}

fn name(item: Item) -> String {
    let kind = if item.poison { "poison" } else { "message" };
    format!("{kind} {0}|m{0}", item.number)
}

fn progress(all: &All, of: Subscription) -> Progress {
    all.disk(THE_BROKER).topic.progress().get(&of).copied().unwrap_or_default()
}

/// Whether nothing will come of a message that a group has acknowledged.
fn is_lost(it: &Delivery, all: &All, group: u16, item: Item) -> bool {
    let has = |id| matches!(all.node(id), Some(Node::Consumer(it)) if it.has(item));
    lacks(it, all, group, &item) && !consumers(it, group).any(has)
}
