//! Apache Kafka, as the page and the command line know it. The algorithm is in `protocol/`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::{Disk, Node, Timer};

use pattern::prelude::*;
use properties::Audit;
use protocol::log::Topic;
use protocol::message::{Kind, Message};
use protocol::{broker, consumer, controller, group, producer, reader};

type Context<'a, 'w> = pattern::context::Context<'a, 'w, Kafka>;
type Cluster<'a> = pattern::declare::Cluster<'a, Kafka>;

choices! {
    /// Whom the producer waits for.
    pub enum Acks {
        Nobody = "0";
        Leader = "1";
        All = "all";
    }
}

choices! {
    /// Whether and how consumers write results to an output topic.
    pub enum Pipeline {
        Off = "off";
        AtLeastOnce = "at-least-once";
        ExactlyOnce = "exactly-once";
    }
}

choices! {
    /// What the reader of the output topic sees.
    pub enum Isolation {
        ReadCommitted = "read-committed";
        ReadUncommitted = "read-uncommitted";
    }
}

params! {
    /// The parameters.
    pub struct Kafka {
        /// The replication factor: every broker has a replica of each partition.
        brokers: u16 = 3, "Brokers", in 2..=5;
        /// Whom the producer waits for: nobody (0), the leader (1), or all in-sync replicas.
        acks: Acks = Acks::All, "acks";
        /// With fewer in-sync replicas, the leader commits nothing and rejects writes with acks=all.
        min_isr: u16 = 2, "min.insync.replicas", in 1..=5;
        /// How many records a producer sends before the first of them is acknowledged.
        in_flight: u16 = 5, "Requests in flight", in 1..=5;
        /// How long a follower may be behind before the leader removes it from the ISR.
        max_lag: Duration = ms(500), "Maximum replica lag", in ms(20)..=secs(60);
        /// How long a broker or a consumer may send no heartbeat before it counts as failed.
        session: Duration = ms(600), "Session timeout", in ms(20)..=secs(60);
        /// How often brokers and consumers send heartbeats, and idle followers fetch.
        heartbeat: Duration = ms(150), "Heartbeat interval", in ms(10)..=secs(10);
        /// How long a client waits for a response before it looks for a new leader and retries.
        timeout: Duration = ms(300), "Request timeout", in ms(10)..=secs(60);
        /// Number of members in the consumer group; one owns the partition, and the others stand by.
        consumers: u16 = 2, "Consumers", in 0..=4;
        /// The most records that a consumer gets from one poll.
        batch: u16 = 3, "max.poll.records", in 1..=500;
        /// How long a consumer works on one record.
        processing: Duration = ms(50), "Processing time", in Duration::ZERO..=secs(60);
        /// How long a consumer may work on a batch before it leaves its group.
        max_poll: Duration = secs(2), "Maximum poll interval", in ms(20)..=secs(600);
        /// Whether consumers write a result for each record to an output topic, and with which guarantee.
        pipeline: Pipeline = Pipeline::Off, "Pipeline";
        /// Whether the reader of the output topic also sees open and aborted transactions.
        isolation: Isolation = Isolation::ReadCommitted, "Isolation level";
        /// How long a transaction may stay open before the coordinator aborts it.
        transaction_timeout: Duration = ms(1500), "Transaction timeout", in ms(20)..=secs(900);
        /// How often the producer sends a record automatically; 0ms turns this off.
        every: Duration = ms(500), "A record every", in Duration::ZERO..=secs(60);
        /// How often a broker's page cache is written to its disk; a crash is then a power failure, and loses the
        /// rest. With 0ms, every write is synced.
        flush: Duration = Duration::ZERO, "Flush interval", in Duration::ZERO..=secs(60);
    }
    safeguards {
        /// The producer uses acks=1, so an acknowledged record is lost if the leader fails before it is replicated.
        acks_all = "acks-all", "acks=all", breaks "durable";
        /// A replica outside the ISR can become the leader, and the committed records that it lacks are lost.
        clean_election = "clean-election", "No unclean leader election", breaks "durable";
        /// A follower truncates its log to its own high-water mark, which is stale, and deletes committed records.
        epoch_truncation = "epoch-truncation", "Truncation by leader epoch", breaks "durable";
        /// The leader appends whatever arrives, so retries duplicate and reorder records.
        sequence_numbers = "sequence-numbers", "Producer sequence numbers", breaks "no-duplicates";
        /// A consumer that has lost its partition can still commit, after its successor has done the same work.
        generation_check = "generation-check", "Generation check", breaks "exactly-once";
    }
}

metrics! {
    enum Metric {
        InSync = "in-sync replicas";
        Acknowledged = "acknowledged";
        Truncated = "truncated";
        Processed = "processed";
        Committed = "committed by the group";
        Rebalances = "rebalances";
    }
}

roles! {
    PRODUCER = Role { name: "producer", prefix: "p", diagram: producer::State::DIAGRAM, ..Role::CLIENT };
    CONTROLLER = Role {
        name: "controller",
        prefix: "c",
        outline: Outline::Hexagon,
        diagram: controller::State::DIAGRAM,
        ..Role::NODE
    };
    BROKER = Role { name: "broker", prefix: "b", tier: 1, room: Room::row(4), diagram: broker::State::DIAGRAM, ..Role::NODE };
    CONSUMER = Role { name: "consumer", prefix: "k", tier: 2, diagram: consumer::State::DIAGRAM, ..Role::NODE };
    COORDINATOR = Role {
        name: "coordinator",
        prefix: "g",
        outline: Outline::Hexagon,
        tier: 3,
        diagram: group::State::DIAGRAM,
        ..Role::NODE
    };
    READER = Role { name: "reader", prefix: "d", tier: 2, room: Room::row(4), diagram: reader::State::DIAGRAM, ..Role::CLIENT };
}

const THE_PRODUCER: NodeId = NodeId(0);
const THE_CONTROLLER: NodeId = NodeId(1);
const FIRST_BROKER: u16 = 2;

inputs! {
    pub enum Input {
        /// Sends the next record to the input topic.
        Send = "send", for PRODUCER;
    }
}

const INFO: Info = Info {
    id: "kafka",
    name: "Kafka",
    family: "Idempotency and delivery",
    summary: "A partition keeps its records through in-sync replicas and leader epochs, and transactions commit the result of each exactly once.",
    question: "When does Kafka lose an acknowledged record?",
    terms: "ISR, in-sync replicas, acks, min.insync.replicas, high-water mark, high watermark, leader epoch, unclean leader election, log truncation, page cache, fsync, KIP-101, KIP-320, KIP-98, KIP-447, producer sequence number, rebalance loop, generation, max.poll.interval.ms, CommitFailedException, transactional producer, zombie fencing, read_committed, last stable offset, Kafka Streams, Redpanda",
    doc: pattern::doc!("doc.md"),
    trial: "pattern kafka pipeline=exactly-once every=200ms",
    trials: &[
        ("acks-all", "pattern kafka consumers=0 every=200ms"),
        ("clean-election", "pattern kafka consumers=0 every=200ms"),
        ("epoch-truncation", "pattern kafka consumers=0 every=200ms"),
        ("sequence-numbers", "pattern kafka every=200ms"),
    ],
    workload: "every=0ms",
    miniature: "pattern kafka brokers=2 min_isr=1 consumers=0 every=0ms\nat 1s input p0 send",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::Chart(0),
    charts: charts! {
        /// What happens to the records? Processing without commits is work that will be repeated.
        "Events per 100 ms": Lanes, every ms(100) => {
            "acknowledged", Good, count Metric::Acknowledged;
            "truncated", Bad, count Metric::Truncated;
            "processed", Trying, count Metric::Processed;
            "offsets committed", Leading, count Metric::Committed;
            "rebalances", Quiet, count Metric::Rebalances;
        }
        /// How many brokers get a record of the input topic before it is committed? The controller reports it.
        "Size of the ISR": Lines, every ms(100) => {
            "in-sync replicas", Good, level Metric::InSync;
        }
    },
    arrangement: Arrangement::Tiers,
    links: &[
        (PRODUCER, BROKER),
        (CONTROLLER, BROKER),
        (BROKER, BROKER),
        (BROKER, CONSUMER),
        (BROKER, COORDINATOR),
        (BROKER, READER),
        (CONSUMER, COORDINATOR),
    ],
    ..Info::EMPTY
};

common::entry!(Kafka);

impl Pattern for Kafka {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::PROPERTIES,
        input: Input,
        parse: Input::parse,
        figure: figure::Topics,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
        testify: testimony::give,
    }

    const UNUSED: &'static [Unused] = &[
        Unused::unless("pipeline", &["exactly-once"]).params(&["isolation", "transaction_timeout"]),
        Unused::with_zero("consumers")
            .params(&["batch", "processing", "max_poll", "pipeline"])
            .safeguards(&["generation-check"]),
        Unused::unless("acks", &["all"]).safeguards(&["acks-all"]),
    ];
    const CHECKS_MESSAGES: bool = true;

    fn adjust(&mut self) -> Vec<String> {
        let mut remarks = Vec::new();
        let Kafka { brokers, min_isr, pipeline, .. } = *self;
        if min_isr > brokers {
            self.min_isr = brokers;
            remarks.push(format!(
                "min_isr={min_isr} runs as min_isr={brokers}, because there are only {brokers} brokers"
            ));
        }
        if self.consumers == 0 && pipeline != Pipeline::Off {
            self.pipeline = Pipeline::Off;
            let word = pipeline.word();
            remarks.push(format!(
                "pipeline={word} runs as pipeline=off, because there are no consumers"
            ));
        }
        remarks
    }

    fn topology(&self) -> Vec<u16> {
        let readers = u16::from(self.pipeline != Pipeline::Off);
        vec![1, 1, self.brokers, self.consumers, self.consumers.min(1), readers]
    }

    fn allows(&self, role: u8, edge: &Edge) -> bool {
        only_if!(role, edge; PRODUCER in producer::State {
            Sending: self.acks != Acks::Nobody;
        } CONSUMER in consumer::State {
            Standby: self.consumers > 1;
        })
    }
}

impl Kafka {
    fn has_transactions(&self) -> bool {
        self.pipeline == Pipeline::ExactlyOnce
    }

    fn is_exactly_once(&self) -> bool {
        self.has_transactions() && self.isolation == Isolation::ReadCommitted
    }

    /// How long a consumer processes a full batch.
    fn batch_time(&self) -> Duration {
        self.processing * u64::from(self.batch)
    }

    fn topics(&self) -> impl Iterator<Item = Topic> + use<> {
        let count = if self.pipeline == Pipeline::Off { 1 } else { 2 };
        [Topic::Input, Topic::Output].into_iter().take(count)
    }

    fn broker_ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        (FIRST_BROKER..FIRST_BROKER + self.brokers).map(NodeId)
    }

    fn consumer_ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        (FIRST_BROKER + self.brokers..self.coordinator().0).map(NodeId)
    }

    /// It exists only if there are consumers.
    fn coordinator(&self) -> NodeId {
        NodeId(FIRST_BROKER + self.brokers + self.consumers)
    }

    /// It exists only in a pipeline.
    fn reader(&self) -> NodeId {
        NodeId(self.coordinator().0 + 1)
    }
}
