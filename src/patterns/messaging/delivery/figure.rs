//! The figure of delivery guarantees: the partitions with each group's committed offset, the dead letters, and what
//! the databases have done with each message. In a label, `|` separates ever shorter forms.

use std::cmp::Ordering;

use super::properties::{is_settled, is_with_consumer};
use super::{Cluster, Delivery, Item, Message, Node, THE_BROKER, THE_PRODUCER};
use common::broker::{Progress, Subscription};
use common::steps::obstacle;
use kernel::vec_map::VecMap;
use pattern::figure::offsets::{Cell, Offsets, Row};
use pattern::figure::{Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// How many redelivered messages are remembered.
const REMEMBERED: usize = 32;
/// The status of a partition with a lost message.
const LOST: &str = "acknowledged, never applied|message lost|lost";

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
    fn observe(&mut self, params: &Delivery, cluster: &Cluster, step: &Step<Delivery>) {
        for (to, message) in step.sent() {
            let Message::Deliver(item, of, _) = *message else { continue };
            self.receivers.insert(of, to);
            let times = progress(cluster, of).deliveries;
            if times > 1 {
                self.deliveries.insert(item.number, times);
            }
        }
        if let Some(&(oldest, _)) = self.deliveries.iter().rev().nth(REMEMBERED) {
            self.deliveries.remove(&oldest);
        }

        // A resent transaction is not a second delivery, and gets no cell.
        let disk = cluster.disk(step.node);
        if let Some((from, &Message::Transaction(request, item, of, _))) = step.received()
            && disk.transactions.get(&from) == Some(&request)
            && self.handled.insert(from, request) != Some(request)
        {
            // A database remembers the message that has just taken effect, and none if it has ignored this one.
            let is_applied =
                matches!(cluster.node(step.node), Some(Node::Database(last)) if last.0.is_some());
            let (note, hue, fill) = match disk.effects.get(&item.number) {
                _ if !is_applied => ("ignored", Hue::Good, Fill::Dashed),
                Some(2..) => ("applied again|again", Hue::Violation, Fill::Solid),
                _ => ("applied", Hue::Good, Fill::Light),
            };
            let row =
                self.effects.get_or_insert_with(of.group, || no_effects(params, cluster, of.group));
            row.push(Cell::new(&name(item), note, hue, fill));
        }
    }

    fn figure(&self, params: &Delivery, cluster: &Cluster) -> Figure {
        let partitions = 0..params.partitions;
        let mut rows = collect(partitions.map(|index| self.partition_row(params, cluster, index)));
        let row_with_loss = rows.iter().find(|row| row.status.text == LOST);
        let loss = row_with_loss.and_then(Row::violation).map(|(_, cell)| {
            let name = cell.name();
            format!("The broker has the acknowledgement for {name}, but it never took effect: it is lost")
        });
        if params.dead_letters {
            rows.push(dead_letter_row(cluster));
        }

        // A row of effects for each group. In the caption, a repeated effect outranks a duplicate that was ignored.
        let mut duplicate = None;
        for group in 0..params.groups {
            let row = self.effects.get(&group).cloned();
            let mut row = row.unwrap_or_else(|| no_effects(params, cluster, group));
            let database = cluster.name(row.node);
            if let Some((_, cell)) = row.violation() {
                duplicate = Some(format!("{database} has applied {} more than once", cell.name()));
                row.say("applied twice|duplicate", Hue::Violation);
            } else if let Some(ignored) =
                row.cells.last().filter(|cell| cell.chip.fill == Fill::Dashed)
            {
                let name = ignored.name();
                duplicate.get_or_insert(format!(
                    "{database} already has the offset of {name}, and ignored the duplicate"
                ));
                row.say("duplicate ignored|deduplicated", Hue::Good);
            }
            rows.push(row);
        }

        let caption = loss.or(duplicate).or_else(|| self.holdup(params, cluster));
        let content = Content::Offsets(Offsets { sample: "applied again", rows });
        Figure::new("Partitions and offsets", content, caption.unwrap_or_else(|| summary(cluster)))
    }
}

impl Partitions {
    /// The messages of a partition, as its slowest group sees them, and a pointer at each group's offset.
    fn partition_row(&self, params: &Delivery, cluster: &Cluster, partition: u16) -> Row {
        let items = cluster.disk(THE_BROKER).topic.partition(partition);
        let offset_of = |group| progress(cluster, Subscription { group, partition }).offset;
        let group = (0..params.groups).min_by_key(|group| offset_of(*group)).unwrap_or(0);
        let slowest = Subscription { group, partition };
        let Progress { offset, is_hidden, deliveries } = progress(cluster, slowest);
        let is_blocked = !params.dead_letters && deliveries > params.attempts;

        let cell = |at: u32| {
            let item = items[at as usize];
            let name = name(item);
            let mut acknowledging = (0..params.groups).filter(|group| offset_of(*group) > at);
            if acknowledging.any(|group| is_lost(params, cluster, group, item)) {
                return Cell::new(&name, "lost", Hue::Violation, Fill::Solid);
            }
            if at > 0 && items[at as usize - 1].number == item.number {
                return Cell::new(&name, "duplicate", Hue::Bad, Fill::Light);
            }
            let times = self.deliveries.get(&item.number);
            let (note, hue, fill) = match at.cmp(&offset) {
                Ordering::Less if times.is_some() => ("", Hue::Trying, Fill::Light),
                Ordering::Less => ("acknowledged|acked", Hue::Leading, Fill::Light),
                Ordering::Equal if is_blocked => ("", Hue::Violation, Fill::Solid),
                Ordering::Equal if is_hidden => ("in flight", Hue::Trying, Fill::Dashed),
                Ordering::Equal | Ordering::Greater => ("waiting", Hue::Quiet, Fill::Outline),
            };
            let note = times.map_or(note.into(), |times| format!("delivered {times}×|{times}×"));
            Cell::new(&name, &note, hue, fill)
        };
        let label = format!("partition {partition}|P{partition}");
        let mut row = Row::new(&label, THE_BROKER).around(offset, items.len() as u32, &cell);

        for group in 0..params.groups {
            let offset = offset_of(group);
            let label = match params.groups {
                1 => format!("committed offset {offset}|committed {offset}"),
                _ => format!("group {group}: offset {offset}|group {group}"),
            };
            row.point(offset, params.database(group), label);
        }

        let lag = row.end - offset;
        match self.receiver(cluster, slowest).map(|id| (cluster.name(id), cluster.node(id))) {
            _ if is_blocked => row.say(&format!("blocked, lag {lag}|blocked"), Hue::Violation),
            _ if row.violation().is_some() => row.say(LOST, Hue::Violation),
            Some((name, None)) => {
                row.say(&format!("lag {lag}, {name} is down|{name} is down"), Hue::Bad)
            }
            Some((name, _)) => row.say(&format!("lag {lag}, sent to {name}|lag {lag}"), Hue::Quiet),
            None => row.say(&format!("lag {lag}"), Hue::Quiet),
        }
        row
    }

    /// The consumer that was sent a subscription's message in flight, if there is one.
    fn receiver(&self, cluster: &Cluster, of: Subscription) -> Option<NodeId> {
        if progress(cluster, of).is_hidden { self.receivers.get(&of).copied() } else { None }
    }

    /// The caption for the first subscription whose next message is held up.
    fn holdup(&self, params: &Delivery, cluster: &Cluster) -> Option<String> {
        let topic = &cluster.disk(THE_BROKER).topic;
        topic.progress().iter().find_map(|&(of, Progress { deliveries, .. })| {
            let item = topic.unacknowledged(of).first()?;
            let peers = [THE_BROKER, params.database(of.group)];
            let trouble = |id| peers.iter().find_map(|peer| obstacle(cluster, id, *peer));
            let has_consumer = params.members(of.group).any(|id| trouble(id).is_none());
            if let Some(trouble) = self.receiver(cluster, of).and_then(trouble) {
                let is_last = params.dead_letters && deliveries >= params.attempts;
                let outlook = if has_consumer && !is_last { " and will be redelivered" } else { "" };
                Some(format!("{trouble}, so {item} stays unacknowledged{outlook}"))
            } else if deliveries > 1 {
                Some(format!("Nobody has acknowledged {item} in {deliveries} deliveries, and its partition waits for it"))
            } else if has_consumer {
                None
            } else {
                let trouble = params.members(of.group).find_map(trouble)?;
                Some(format!("{trouble}, so {item} waits in its partition"))
            }
        })
    }
}

/// The caption when no message stands out.
fn summary(cluster: &Cluster) -> String {
    let topic = &cluster.disk(THE_BROKER).topic;
    match (obstacle(cluster, THE_PRODUCER, THE_BROKER), topic.lag()) {
        (Some(obstacle), _) => format!("No new message reaches the topic while {obstacle}"),
        (None, 0) if topic.stored() == 0 => "The topic is empty".into(),
        (None, 0) if !topic.dead().is_empty() => {
            "Every message is acknowledged or in the dead-letter queue".into()
        }
        (None, 0) => "Every message is acknowledged: the consumer lag is 0".into(),
        (None, lag) => {
            format!("The consumer lag is {lag}: an offset advances only with an acknowledgement")
        }
    }
}

fn dead_letter_row(cluster: &Cluster) -> Row {
    let dead = cluster.disk(THE_BROKER).topic.dead();
    let cell = |at: u32| Cell::new(&name(dead[at as usize].1), "given up", Hue::Bad, Fill::Light);
    Row::new("dead letters|DLQ", THE_BROKER).around(u32::MAX, dead.len() as u32, &cell)
}

fn no_effects(params: &Delivery, cluster: &Cluster, group: u16) -> Row {
    let name = cluster.name(params.database(group));
    Row::new(&format!("effects in {name}|{name}"), params.database(group))
}

fn name(item: Item) -> String {
    let kind = if item.poison { "poison" } else { "message" };
    format!("{kind} {0}|m{0}", item.number)
}

fn progress(cluster: &Cluster, of: Subscription) -> Progress {
    cluster.disk(THE_BROKER).topic.progress().get(&of).copied().unwrap_or_default()
}

/// Whether nothing will come of a message that a group has acknowledged.
fn is_lost(params: &Delivery, cluster: &Cluster, group: u16, item: Item) -> bool {
    !is_settled(params, cluster, group, &item) && !is_with_consumer(params, cluster, group, item)
}
