//! What a node's card and the inspector show.

use super::controller::Metadata;
use super::protocol::log::{Record, Value};
use super::protocol::message::Position;
use super::protocol::transactions::Transaction;
use super::{Disk, Kafka, Message, Node, Topic, group, reader};
use common::facts::log_tail;
use common::quorum::NodeSet;
use pattern::prelude::*;

/// How many records a field lists.
const LISTED: usize = 8;

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Producer(producer) => producer.state() as u8,
        Node::Controller(state) => *state as u8,
        Node::Broker(broker) => broker.state() as u8,
        Node::Consumer(consumer) => consumer.state as u8,
        Node::Coordinator(state, _) => *state as u8,
        Node::Reader(_) => reader::State::Reading as u8,
    }
}

pub(super) fn node(params: &Kafka, node: &Node, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    match node {
        Node::Producer(producer) => {
            if let Some(oldest) = producer.client.unacknowledged().next() {
                common::fact!(view, "sending {oldest}");
            }
            view.field("records sent", disk.sent);
            view.list("unacknowledged", producer.client.unacknowledged().take(LISTED));
        }
        Node::Controller(_) => {
            let input = disk.metadata.of(Topic::Input);
            let leader = input.leader.map_or("nobody".into(), |id| params.name(id));
            common::fact!(view, "{leader} leads");
            common::fact!(view, "{} in ISR", input.isr.len());
            show_metadata(params, &disk.metadata, &mut view);
        }
        Node::Broker(_) => show_broker(params, disk, &mut view),
        Node::Consumer(consumer) => {
            if let Some((_, record)) = consumer.current() {
                common::fact!(view, "has {record}");
            }
            common::fact!(view, "generation {}", disk.generation);
            view.field("generation", disk.generation);
            view.list("to process", &consumer.records);
        }
        Node::Coordinator(..) => {
            show_group(params, &disk.group, &mut view);
            let describe = |(id, Transaction { epoch, phase, .. }): &(NodeId, Transaction)| {
                format!("{} {phase:?} in epoch {epoch}", params.name(*id))
            };
            if params.has_transactions() {
                view.list("transactions", disk.transactions.iter().map(describe));
            }
        }
        Node::Reader(_) => {
            let results = &disk.read.results;
            let count = results.len();
            common::fact!(view, count => "result");
            log_tail(&mut view, 0..count, count, &|index| (0, results[index].to_string()));
            view.field("offset", disk.read.offset);
            view.list("results", &results[count.saturating_sub(LISTED)..]);
        }
    }
    view
}

/// A disk does not know its role, so the part that was used is shown.
pub(super) fn disk(params: &Kafka, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    if disk.replica(Topic::Input).end() > 0 {
        show_broker(params, disk, &mut view);
    } else if disk.metadata.version > 0 {
        show_metadata(params, &disk.metadata, &mut view);
    } else if disk.group.generation > 0 {
        show_group(params, &disk.group, &mut view);
    }
    view
}

fn show_broker(params: &Kafka, disk: &Disk, view: &mut NodeView) {
    let input = disk.replica(Topic::Input);
    common::fact!(view, "epoch {}", disk.metadata.of(Topic::Input).epoch);
    log_tail(view, 0..input.log.len(), input.high_water_mark as usize, &|offset| {
        (input.log[offset].leader_epoch.into(), input.log[offset].record.value.to_string())
    });
    let fields = [["log", "high-water mark"], ["output log", "output high-water mark"]];
    for (topic, [log, mark]) in params.topics().zip(fields) {
        let replica = disk.replica(topic);
        let latest = &replica.log[replica.log.len().saturating_sub(LISTED)..];
        view.list(log, latest.iter().map(|entry| entry.record.value));
        view.field(mark, replica.high_water_mark);
    }
    show_metadata(params, &disk.metadata, view);
}

fn show_metadata(params: &Kafka, metadata: &Metadata, view: &mut NodeView) {
    let fields =
        [["leader", "leader epoch", "ISR"], ["output leader", "output epoch", "output ISR"]];
    for (topic, [leader, epoch, isr]) in params.topics().zip(fields) {
        let partition = metadata.of(topic);
        view.field(leader, partition.leader.map_or("none".into(), |id| params.name(id)));
        view.field(epoch, partition.epoch);
        view.field(isr, names(params, partition.isr));
    }
}

fn show_group(params: &Kafka, group: &group::Group, view: &mut NodeView) {
    common::fact!(view, "offset {}", group.committed.end);
    if let Some(owner) = group.owner {
        common::fact!(view, "owner {}", params.name(owner));
    }
    view.field("generation", group.generation);
    view.field("members", names(params, group.members));
    view.field("owner", group.owner.map_or("none".into(), |id| params.name(id)));
    view.field("committed offset", group.committed.end);
}

pub(super) fn message(params: &Kafka, message: &Message) -> MessageView {
    let label = match message {
        Message::Produce(record, _) | Message::WriteTxnMarker(record) => {
            let Record { value, epoch, sequence, .. } = record;
            return MessageView::new(value, &[("producer epoch", epoch), ("sequence", sequence)]);
        }
        Message::Produced(record, offset) => format!("{} at offset {offset}", record.value),
        Message::ProduceError(record, error) => format!("{}: {error:?}", record.value),
        Message::Fetch(Position { topic, offset, .. }) | Message::Poll(topic, offset, _) => {
            format!("{topic} from offset {offset}")
        }
        Message::Fetched(_, mark, entries) => {
            let label = span(entries.iter().map(|entry| entry.record.value));
            return MessageView::new(label, &[("high-water mark", mark)]);
        }
        Message::DivergingEpoch(_, Some(epoch), end) => {
            format!("epoch {epoch} ends at offset {end}")
        }
        Message::DivergingEpoch(_, None, _) => "no common epoch".into(),
        Message::Records(_, _, values, _) => span(values.iter().copied()),
        Message::BrokerHeartbeat(..) | Message::MetadataRequest(_) => String::new(),
        Message::AlterPartition(topic, _, isr) => {
            format!("ISR of {topic}: {}", names(params, *isr))
        }
        Message::Metadata(metadata) => format!("version {}", metadata.version),
        Message::Assignment(generation, Some(offset), _) => {
            format!("generation {generation}, from offset {offset}")
        }
        Message::JoinGroup(generation)
        | Message::Assignment(generation, None, _)
        | Message::Heartbeat(generation)
        | Message::Rejoin(generation)
        | Message::LeaveGroup(generation) => format!("generation {generation}"),
        Message::OffsetCommit(batch)
        | Message::Committed(batch)
        | Message::InitProducerId(batch)
        | Message::EndTxn(batch) => {
            format!("offset {}, generation {}", batch.end, batch.generation)
        }
        Message::CommitFailed(_, error) => format!("{error:?}"),
        Message::ProducerEpoch(_, epoch) => format!("epoch {epoch}"),
    };
    MessageView::labelled(label)
}

pub(super) fn names(params: &Kafka, nodes: NodeSet) -> String {
    join(nodes.iter().map(|id| params.name(id)), ", ")
}

/// Consecutive records in a few words.
fn span(mut values: impl DoubleEndedIterator<Item = Value>) -> String {
    match (values.next(), values.next_back()) {
        (Some(first), Some(last)) => format!("{first} to {last}"),
        (Some(only), None) => only.to_string(),
        (None, _) => "no records".into(),
    }
}
