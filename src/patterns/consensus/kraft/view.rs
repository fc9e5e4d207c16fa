//! What a node's card and the inspector show.

use super::metadata::{Entry, Metadata, Record};
use super::{Disk, Kraft, Message, Node, Offset};
use pattern::prelude::*;

/// How many of the newest records the inspector lists.
const SHOWN_RECORDS: usize = 8;

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Controller(controller) => controller.state as u8,
        Node::Broker(broker) => broker.state as u8,
        Node::Consumer(consumer) => consumer.state as u8,
    }
}

pub(super) fn node(params: &Kraft, node: &Node, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    match node {
        Node::Controller(controller) => {
            view = controller_log(params, disk, controller.replica.high_watermark);
            view.list("pre-votes", controller.pre_votes.iter().map(|id| params.name(id)));
        }
        Node::Broker(broker) => {
            let Metadata { leader, epoch, .. } = broker.replica.metadata(disk);
            let leader = leader_name(params, leader);
            common::fact!(view, "{leader} leads");
            common::fact!(view, "epoch {epoch}");
            view.field("partition leader", format_args!("{leader}, epoch {epoch}"));
        }
        Node::Consumer(consumer) => {
            let broker = params.name(consumer.broker);
            common::fact!(view, "asks {broker}");
            common::fact!(view, "epoch {}", consumer.epoch);
            view.field("asks", broker);
            view.field("newest epoch", consumer.epoch);
        }
    }
    view
}

/// The disk of a node that is down. Only a controller's is shown: a broker's has an incarnation, a consumer's no epoch.
pub(super) fn disk(params: &Kraft, disk: &Disk) -> NodeView {
    let is_controller = disk.incarnation == 0 && disk.epoch > 0;
    if is_controller { controller_log(params, disk, 0) } else { NodeView::default() }
}

fn controller_log(params: &Kraft, disk: &Disk, high_watermark: Offset) -> NodeView {
    let mut view = NodeView::default();
    common::fact!(view, "epoch {}", disk.epoch);
    common::fact!(view, disk.log.len() => "record");
    view.field("epoch", disk.epoch);
    view.field("high watermark", high_watermark);
    view.field("log end offset", disk.log.len());

    let name = |id| params.name(id);
    let metadata = Metadata::of(&disk.log);
    view.field("partition leader", leader_name(params, metadata.leader));
    view.list("ISR", metadata.isr.iter().map(name));
    view.list("fenced", metadata.fenced().map(name));

    let first = disk.log.len().saturating_sub(SHOWN_RECORDS);
    let records = (first..).zip(&disk.log[first..]).map(|(offset, Entry { epoch, record })| {
        let (words, _) = record.in_words(name);
        format!("offset {offset}, epoch {epoch}: {words}")
    });
    view.list("log", records);
    view
}

pub(super) fn message(params: &Kraft, message: &Message) -> MessageView {
    MessageView::labelled(match message {
        Message::Vote { epoch, end: (_, length) }
        | Message::PreVote { epoch, end: (_, length) }
        | Message::Fetch { epoch, end: (_, length), .. } => {
            format!("epoch {epoch}, has {length} records")
        }
        Message::VoteGranted(epoch)
        | Message::PreVoteGranted(epoch)
        | Message::Read(epoch)
        | Message::Records { epoch, .. } => format!("epoch {epoch}"),
        Message::FetchResponse { records, high_watermark, .. } => {
            format!("{} records, {high_watermark} committed", records.len())
        }
        Message::DivergingEpoch { keep, .. } => format!("keep {keep} records"),
        Message::NotLeader { epoch, leader } | Message::Refused { epoch, leader } => {
            format!("epoch {epoch}, {} leads", leader_name(params, *leader))
        }
    })
}

fn leader_name(params: &Kraft, leader: Option<NodeId>) -> String {
    leader.map_or("nobody".into(), |id| params.name(id))
}

impl Record {
    /// The record as a phrase, and in at most three characters for a cell of the figure.
    pub fn in_words(self, name: impl Fn(NodeId) -> String) -> (String, String) {
        match self {
            Record::LeaderChange => ("new controller".into(), "·".into()),
            Record::Register(broker, _) => (format!("{} registered", name(broker)), name(broker)),
            Record::Fence(broker) => {
                (format!("{} fenced", name(broker)), format!("-{}", name(broker)))
            }
            Record::Unfence(broker) => {
                (format!("{} unfenced", name(broker)), format!("+{}", name(broker)))
            }
        }
    }
}
