//! What a node's card and the inspector show.

use super::protocol::{Consumer, Step};
use super::{Consuming, Delivery, Disk, Item, Message, Node, Producing, Storing};
use common::broker::Topic;
use kernel::prose;
use pattern::prelude::*;

/// The most entries in a list.
const LISTED: usize = 8;

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Producer(producer) if producer.is_idle() => Producing::Idle as u8,
        Node::Producer(_) => Producing::Publishing as u8,
        Node::Broker(broker) => broker.state as u8,
        Node::Consumer(consumer) if consumer.0.is_idle() => Consuming::Waiting as u8,
        Node::Consumer(_) => Consuming::Processing as u8,
        Node::Database(_) => Storing::Ready as u8,
    }
}

pub(super) fn node(_: &Delivery, node: &Node, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    match node {
        Node::Producer(producer) => {
            if let Some(item) = producer.waiting() {
                common::fact!(view, "sending m{}", item.number);
            }
            common::fact!(view, if producer.is_idle(), "{} sent", disk.serial);
            view.field("messages", disk.serial);
        }
        Node::Broker(_) => show_topic(&disk.topic, &mut view),
        Node::Consumer(consumer) => show_consumer(consumer, &mut view),
        Node::Database(_) => show_effects(disk, &mut view),
    }
    common::facts::or(view, "no message")
}

/// A disk does not know its role, so the part that was used is shown.
pub(super) fn disk(_: &Delivery, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    if !disk.topic.progress().is_empty() {
        show_topic(&disk.topic, &mut view);
    } else if !disk.effects.is_empty() {
        show_effects(disk, &mut view);
    }
    view
}

pub(super) fn message(_: &Delivery, message: &Message) -> MessageView {
    match message {
        Message::Publish(item) => MessageView::labelled(item),
        Message::Published(number) => MessageView::labelled(format_args!("message {number}")),
        Message::Receive | Message::Acked(_) | Message::Committed(_) => MessageView::default(),
        Message::Deliver(item, of, offset) | Message::Transaction(_, item, of, offset) => {
            MessageView::new(item, &[("partition", &of.partition), ("offset", offset)])
        }
        Message::Ack(_, of, offset) => {
            MessageView::labelled(format_args!("partition {}, offset {offset}", of.partition))
        }
    }
}

fn show_topic(topic: &Topic<Item>, view: &mut NodeView) {
    let queue = topic.view("topic", |item| (format!("m{}", item.number % 1_000), item.to_string()));
    common::fact!(view, if !topic.dead().is_empty(), topic.dead().len() => "dead letter");
    common::fact!(view, "{} unacked", queue.length);
    view.list("waiting", queue.cells.iter().map(|cell| &cell.full));
    let dead = topic.dead().iter().rev().take(LISTED);
    view.list("dead letters", dead.map(|(group, item)| format!("{item} (group {group})")));
    view.widget(queue);
}

fn show_consumer(consumer: &Consumer, view: &mut NodeView) {
    if let Some((work, item)) = consumer.0.waiting().zip(consumer.unfinished().next()) {
        view.badge(format_args!("has m{}", item.number), format_args!("has {item}"));
        let doing = match work.step {
            Step::Acknowledging => "acknowledges",
            Step::Processing => "processes",
            Step::Writing => "writes the effect of",
        };
        view.field("work", format_args!("{doing} {item}"));
    }
}

fn show_effects(disk: &Disk, view: &mut NodeView) {
    let effects = disk.effects.iter().as_slice();
    match effects.iter().rfind(|(_, times)| *times > 1) {
        Some((number, times)) => common::fact!(view, "m{number} {}", prose::times(*times)),
        None => common::fact!(view, "{} applied", effects.len()),
    }
    common::facts::log_tail(view, 0..effects.len(), effects.len(), &|index| {
        (0, format!("m{}", effects[index].0))
    });
    let offsets = disk.offsets.iter();
    view.list("next offsets", offsets.map(|(part, next)| format!("partition {part}: {next}")));
    let latest = effects.iter().skip(effects.len().saturating_sub(LISTED));
    let lines = latest.map(|(number, times)| format!("message {number} {}", prose::times(*times)));
    view.list("effects", lines);
}

impl std::fmt::Display for Item {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "message {}", self.number)
    }
}
