//! Delivery guarantees, as the page and the command line know them. The algorithm is in `protocol.rs`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::{Disk, Item, Kind, Message, Node, Timer};

use pattern::prelude::*;
use properties::Audit;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, Delivery>;
type Cluster<'a> = pattern::declare::Cluster<'a, Delivery>;

choices! {
    /// What is promised of a message.
    pub enum Mode {
        AtMostOnce = "at-most-once";
        AtLeastOnce = "at-least-once";
        EffectivelyOnce = "effectively-once";
    }
}

params! {
    /// The parameters.
    pub struct Delivery {
        /// How often a message takes effect: at most once, at least once, or effectively once.
        mode: Mode = Mode::EffectivelyOnce, "Guarantee";
        /// Number of consumer groups; each group receives every message.
        groups: u16 = 1, "Consumer groups", in 1..=3;
        /// Number of consumers in each group.
        consumers: u16 = 2, "Consumers per group", in 1..=4;
        /// Number of partitions; a group processes one message of each partition at a time.
        partitions: u16 = 2, "Partitions", in 1..=8;
        /// How long a consumer works on a message.
        processing: Duration = ms(50), "Processing time", in Duration::ZERO..=secs(60);
        /// How long the broker waits for an acknowledgement before it redelivers a message.
        visibility: Duration = ms(500), "Visibility timeout", in ms(10)..=secs(1_800);
        /// How often a message is delivered before it becomes a dead letter.
        attempts: u16 = 3, "Maximum deliveries", in 1..=20;
        /// How often idle consumers poll the broker.
        poll: Duration = secs(1), "Poll interval", in ms(10)..=secs(60);
        /// How long the producer and the consumers wait for a response before they retry.
        timeout: Duration = ms(150), "Response timeout", in ms(5)..=secs(60);
        /// How often the producer publishes a message automatically; 0ms turns this off.
        every: Duration = ms(500), "A message every", in Duration::ZERO..=secs(60);
    }
    safeguards {
        /// A consumer that acknowledges first and then crashes loses the message.
        ack_after = "ack-after-processing", "Acknowledge after processing", breaks "effect-first";
        /// The database cannot recognise a redelivered message, and applies it twice.
        offsets = "dedup", "Offset in the same transaction", breaks "never-twice";
        /// The broker mistakes a retried message for a new one, and stores it at a second offset.
        numbers = "idempotent-producer", "Idempotent producer", breaks "never-twice";
        /// A poison message is redelivered forever, and blocks the messages behind it.
        dead_letters = "dead-letters", "Dead-letter queue", breaks "never-lost";
    }
}

states! {
    enum Producing {
        Idle: Quiet at (20, 50);
        /// The broker has not confirmed the message.
        Publishing: Trying at (80, 50);
    }
    moves {
        Idle -> Publishing: "message"; Publishing -> Idle: "stored";
    }
}

states! {
    enum Brokering {
        Idle: Quiet at (15, 60);
        Delivering: Leading at (50, 15);
        /// A message in flight was delivered before.
        Redelivering: Bad at (85, 60);
    }
    moves {
        Idle -> Delivering: "message"; Delivering -> Idle: "acknowledged";
        Delivering -> Redelivering: "timeout"; Redelivering -> Delivering: "next message";
        Redelivering -> Idle: "acknowledged"; Idle -> Redelivering: "poll";
    }
}

states! {
    enum Consuming {
        Waiting: Quiet at (20, 50);
        Processing: Leading at (80, 50);
    }
    moves {
        Waiting -> Processing: "message"; Processing -> Waiting: "done or failed";
    }
}

states! { enum Storing { Ready: Quiet at (50, 50); } moves {} }

metrics! {
    enum Metric {
        Waiting = "messages not acknowledged";
        Published = "published";
        Effects = "took effect";
        Again = "delivered again";
        Recognised = "recognised";
        Dead = "dead letters";
    }
}

roles! {
    PRODUCER = Role { name: "producer", prefix: "p", diagram: Producing::DIAGRAM, ..Role::CLIENT };
    BROKER = Role {
        name: "broker",
        prefix: "b",
        outline: Outline::Hexagon,
        tier: 1,
        room: Room::row(4),
        diagram: Brokering::DIAGRAM,
        ..Role::NODE
    };
    CONSUMER = Role {
        name: "consumer",
        prefix: "k",
        tier: 2,
        diagram: Consuming::DIAGRAM,
        ..Role::NODE
    };
    DATABASE = Role {
        name: "database",
        prefix: "d",
        outline: Outline::Hexagon,
        tier: 3,
        room: Room::row(4),
        diagram: Storing::DIAGRAM,
        ..Role::NODE
    };
}

/// There is one producer, and it comes first. Then comes the broker.
const THE_PRODUCER: NodeId = NodeId(0);
const THE_BROKER: NodeId = NodeId(1);

inputs! {
    pub enum Input {
        /// Publishes a message.
        Publish = "publish", for PRODUCER;
        /// Publishes a message that no consumer can process.
        Poison = "publish poison", for PRODUCER;
    }
}

const INFO: Info = Info {
    id: "delivery",
    name: "Delivery guarantees",
    family: "Idempotency and delivery",
    summary: "When a consumer acknowledges decides whether a message takes effect at most once, at least once or effectively once.",
    question: "Can a message be delivered exactly once?",
    terms: "exactly once, at least once, at most once, Kafka, SQS, RabbitMQ, queue, visibility timeout, dead-letter queue, DLQ, poison message, consumer group, offset, exactly-once semantics, redelivery, duplicate message, processed twice, lost message, consumer lag, committed offset, idempotent producer, idempotent consumer, acknowledgement",
    doc: pattern::doc!("doc.md"),
    trial: "pattern delivery visibility=300ms every=100ms",
    workload: "every=0ms",
    miniature: "pattern delivery partitions=1 every=0ms\nat 1s input p0 publish",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::Chart(1),
    charts: charts! {
        /// Do consumers keep up with the producer? A poison message holds up those behind it.
        "Consumer lag, in messages": Lines, every ms(100) => {
            "unacknowledged", Trying, level Metric::Waiting;
        }
        /// How many messages are redelivered, ignored as duplicates or dead-lettered? Every redelivery costs work.
        "Messages per 100 ms": Lanes, every ms(100) => {
            "published", Quiet, count Metric::Published;
            "took effect", Good, count Metric::Effects;
            "redelivered", Trying, count Metric::Again;
            "duplicates", Leading, count Metric::Recognised;
            "dead letters", Bad, count Metric::Dead;
        }
    },
    arrangement: Arrangement::Tiers,
    links: &[(PRODUCER, BROKER), (BROKER, CONSUMER), (CONSUMER, DATABASE)],
    ..Info::EMPTY
};

common::entry!(Delivery);

impl Pattern for Delivery {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::PROPERTIES,
        input: Input,
        parse: Input::parse,
        figure: figure::Partitions,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
        testify: testimony::give,
    }

    const UNUSED: &'static [Unused] = &[
        Unused::with("mode", &["at-most-once"]).safeguards(&["ack-after-processing"]),
        Unused::unless("mode", &["effectively-once"]).safeguards(&["dedup"]),
    ];

    fn topology(&self) -> Vec<u16> {
        vec![1, 1, self.groups * self.consumers, self.groups]
    }

    fn input_kind(&self, _: NodeId, input: &Input) -> InputKind {
        match input {
            Input::Publish => InputKind::REQUEST,
            Input::Poison => InputKind::MOMENTARY_FAULT,
        }
    }
}

/// Nodes are numbered in the order of the topology, and consumers group by group.
impl Delivery {
    fn group(&self, consumer: NodeId) -> u16 {
        (consumer.0 - THE_BROKER.0 - 1) / self.consumers
    }

    fn members(&self, group: u16) -> impl Iterator<Item = NodeId> + use<> {
        let first = THE_BROKER.0 + 1 + group * self.consumers;
        (first..first + self.consumers).map(NodeId)
    }

    fn database(&self, group: u16) -> NodeId {
        NodeId(THE_BROKER.0 + 1 + self.groups * self.consumers + group)
    }

    /// Messages go to the partitions in turn.
    fn partition(&self, item: &Item) -> u16 {
        ((item.number - 1) % u32::from(self.partitions)) as u16
    }
}
