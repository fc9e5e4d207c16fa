//! Planted bugs, which the properties of both editions must catch.

use super::options::{Current, Edition, Wire};
use super::protocol::log::{Topic, Value};
use super::protocol::message::Batch;
use super::{Kafka, Message, Packet};
use pattern::Pattern;
use pattern::bugs::{Bug, Mutation, Planted};

const RECORDS: &str = "pattern kafka every=300ms\nuntil 8s";
const PIPELINE: &str = "pattern kafka pipeline=exactly-once every=300ms\nuntil 2s";

impl Planted for Current {
    const BUGS: &'static [Bug<Current>] = &bugs::<Self>(|current| current.released.min_isr = 1);
}

impl Planted for Kafka {
    const BUGS: &'static [Bug<Kafka>] = &bugs::<Self>(|kafka| kafka.min_isr = 1);
}

const fn bugs<P: Edition>(lower_min_isr: fn(&mut P)) -> [Bug<P>; 8] {
    [
        Bug {
            property: "durable",
            what: "A new leader truncates its log to its own high-water mark.",
            scenario: "\
pattern kafka consumers=0 every=0ms
network latency=10ms
at 0.2s input p0 send
at 0.25s crash b0
until 2s",
            mutation: Mutation::<P>::Message(|edition, node, disk, (from, packet), cx| {
                if matches!(packet.as_released(), Some(Message::Metadata(_))) {
                    let replica = disk.replica_mut(Topic::Input);
                    replica.log.truncate(replica.high_water_mark as usize);
                }
                edition.on_message(node, disk, from, packet, cx);
            }),
        },
        Bug {
            property: "replicated",
            what: "The leader commits records although the ISR is too small.",
            scenario: "pattern kafka consumers=0\nat 1s crash b1 b2\nuntil 3s",
            mutation: Mutation::<P>::Params(lower_min_isr),
        },
        Bug {
            property: "no-duplicates",
            what: "The leader stores the first record under every sequence number.",
            scenario: RECORDS,
            mutation: Mutation::<P>::Message(|edition, node, disk, (from, packet), cx| {
                let packet = with_value(packet, |_| Value::Event(1));
                edition.as_current(cx, |kafka, cx| kafka.on_message(node, disk, from, packet, cx));
            }),
        },
        Bug {
            property: "ordered",
            what: "The leader swaps records.",
            scenario: RECORDS,
            mutation: Mutation::<P>::Message(|edition, node, disk, (from, packet), cx| {
                let packet = with_value(packet, |value| Value::Event(value.number() ^ 1));
                edition.as_current(cx, |kafka, cx| kafka.on_message(node, disk, from, packet, cx));
            }),
        },
        Bug {
            property: "offset-advances",
            what: "A rebalance resets the committed offset.",
            scenario: "pattern kafka\nat 1s crash k0\nuntil 3s",
            mutation: Mutation::<P>::After(|_, _, disk, (), _| {
                if disk.group.joined.is_some() {
                    disk.group.committed = Batch::default();
                }
            }),
        },
        Bug {
            property: "exactly-once",
            what: "The leader aborts a transaction that the coordinator has committed.",
            scenario: PIPELINE,
            mutation: Mutation::<P>::After(|_, _, disk, (), _| {
                if let Some(marker) = disk.replica_mut(Topic::Output).log.get_mut(1) {
                    marker.record.value = Value::Abort;
                }
            }),
        },
        Bug {
            property: "acknowledged",
            what: "The leader stops responding to the producer.",
            scenario: RECORDS,
            mutation: Mutation::<P>::Message(|edition, node, disk, (from, packet), cx| {
                if !matches!(packet.as_released(), Some(Message::Produced(_, 2..))) {
                    edition.on_message(node, disk, from, packet, cx);
                }
            }),
        },
        Bug {
            property: "consumed",
            what: "The coordinator confirms an offset without storing it.",
            scenario: RECORDS,
            mutation: Mutation::<P>::Message(
                |edition, node, disk, (from, packet), cx| match packet.as_released() {
                    Some(&Message::OffsetCommit(batch)) => {
                        edition.as_current(cx, |_, cx| {
                            cx.send(from, Message::Committed(batch).into())
                        });
                    }
                    _ => edition.on_message(node, disk, from, packet, cx),
                },
            ),
        },
    ]
}

/// A message in which the record that is produced, if there is one, has another value.
fn with_value(message: impl Wire, change: fn(Value) -> Value) -> Packet {
    let mut packet = message.into();
    if let Message::Produce(record, _) = &mut packet.message {
        record.value = change(record.value);
    }
    packet
}
