//! Planted bugs, which the properties must catch.

use super::protocol::log::{Topic, Value};
use super::protocol::message::Batch;
use super::{Kafka, Message};
use pattern::Pattern;
use pattern::bugs::{Bug, Mutation, Planted};

const RECORDS: &str = "pattern kafka every=300ms\nuntil 8s";
const PIPELINE: &str = "pattern kafka pipeline=exactly-once every=300ms\nuntil 2s";

impl Planted for Kafka {
    const BUGS: &'static [Bug<Kafka>] = &[
        Bug {
            property: "durable",
            what: "A new leader truncates its log to its own high-water mark.",
            scenario: "\
pattern kafka consumers=0 every=0ms
network latency=10ms
at 0.2s input p0 send
at 0.25s crash b0
until 2s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                if matches!(message, Message::Metadata(_)) {
                    let replica = disk.replica_mut(Topic::Input);
                    replica.log.truncate(replica.high_water_mark as usize);
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "replicated",
            what: "The leader commits records although the ISR is too small.",
            scenario: "pattern kafka consumers=0\nat 1s crash b1 b2\nuntil 3s",
            mutation: Mutation::<Self>::Params(|params| params.min_isr = 1),
        },
        Bug {
            property: "no-duplicates",
            what: "The leader stores the first record under every sequence number.",
            scenario: RECORDS,
            mutation: Mutation::Alter(|message| {
                if let Message::Produce(record, _) = message {
                    record.value = Value::Event(1);
                }
            }),
        },
        Bug {
            property: "ordered",
            what: "The leader swaps records.",
            scenario: RECORDS,
            mutation: Mutation::Alter(|message| {
                if let Message::Produce(record, _) = message {
                    record.value = Value::Event(record.value.number() ^ 1);
                }
            }),
        },
        Bug {
            property: "offset-advances",
            what: "A rebalance resets the committed offset.",
            scenario: "pattern kafka\nat 1s crash k0\nuntil 3s",
            mutation: Mutation::<Self>::After(|_, _, disk, (), _| {
                if disk.group.joined.is_some() {
                    disk.group.committed = Batch::default();
                }
            }),
        },
        Bug {
            property: "exactly-once",
            what: "The leader aborts a transaction that the coordinator has committed.",
            scenario: PIPELINE,
            mutation: Mutation::<Self>::After(|_, _, disk, (), _| {
                if let Some(marker) = disk.replica_mut(Topic::Output).log.get_mut(1) {
                    marker.record.value = Value::Abort;
                }
            }),
        },
        Bug {
            property: "acknowledged",
            what: "The leader stops responding to the producer.",
            scenario: RECORDS,
            mutation: Mutation::Discard(|message| matches!(message, Message::Produced(_, 2..))),
        },
        Bug {
            property: "consumed",
            what: "The coordinator confirms an offset without storing it.",
            scenario: RECORDS,
            mutation: Mutation::Reply(|message| match message {
                Message::OffsetCommit(batch) => Some(Message::Committed(batch)),
                _ => None,
            }),
        },
    ];
}
