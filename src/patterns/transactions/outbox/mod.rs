//! The transactional outbox, as the page and the command line know it. The algorithm is in `protocol/`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
pub mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::{Disk, Node, Timer};
pub use protocol::{broker, client, consumer, database, event, message, relay, service};

use event::Order;
use message::{Kind, Message};
use pattern::prelude::*;
use properties::Audit;
use protocol::Path;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, Outbox>;
type Cluster<'a> = pattern::declare::Cluster<'a, Outbox>;

const MAX_CONSUMERS: u64 = 3;

params! {
    /// The parameters.
    pub struct Outbox {
        /// Number of clients that send commands.
        clients: u16 = 1, "Clients", in 1..=4;
        /// Number of consumers of the topic; each receives every event.
        consumers: u16 = 1, "Consumers", in 1..=MAX_CONSUMERS;
        /// How events reach the broker: a relay polls the outbox, a relay tails the database's log (change data
        /// capture), the broker holds half messages until the transaction ends, a queue inside the database pushes
        /// events to the relay, or a relay polls for rows above a sequence number.
        mode: Mode = Mode::Polling, "Publishing";
        /// Without the outbox: what the service writes first, the database or the broker.
        dual_write: DualWrite = DualWrite::CommitFirst, "Dual write";
        /// How often the relay polls; with log tailing, it only checks that it is still connected.
        relay_interval: Duration = ms(200), "Relay interval", in ms(5)..=secs(10);
        /// How long a consumer takes to process a delivery.
        processing: Duration = ms(10), "Processing time", in Duration::ZERO..=secs(10);
        /// How long the broker waits for a consumer's acknowledgement before it redelivers.
        redelivery: Duration = ms(250), "Redelivery timeout", in ms(5)..=secs(60);
        /// How long the broker holds a half message before it asks for the outcome of its transaction.
        check_back: Duration = ms(500), "Check-back after", in ms(5)..=secs(60);
        /// How often each client sends a command automatically; 0ms turns this off.
        request_every: Duration = ms(400), "A command every", in Duration::ZERO..=secs(60);
        /// How long clients, the service and relays wait for a response before they retry.
        request_timeout: Duration = ms(150), "Request timeout", in ms(5)..=secs(60);
        /// The duration of an import, a long transaction that others can overtake.
        import: Duration = ms(500), "Import duration", in Duration::ZERO..=secs(60);
        /// Number of relays that poll the outbox.
        relays: u16 = 1, "Relays", in 1..=3;
    }
    safeguards {
        /// A dual write: the service writes to the database and to the broker separately. A crash in between leaves
        /// a change without its event, or an event without its change.
        outbox = "outbox", "Event in the same transaction", breaks "committed-published";
        /// An event that is published or delivered twice takes effect twice.
        consumer_dedup = "consumer-dedup", "Consumers keep an inbox", breaks "effect-once";
        /// A relay that publishes all rows in parallel can reorder them: an order is paid before it is placed.
        publish_in_order = "publish-in-order", "One event of an order at a time",
            breaks "aggregate-order";
        /// A relay that polls by sequence number skips a row that was numbered early but committed late.
        gap_check = "gap-check", "The relay waits at sequence gaps", breaks "committed-published";
        /// A relay that skips the rows which another one has locked publishes a later event of the same order
        /// first.
        order_locks = "order-locks", "Relays lock whole orders", breaks "aggregate-order";
    }
}

choices! {
    /// How events get from the database to the broker.
    pub enum Mode {
        Polling = "polling";
        LogTailing = "log-tailing";
        TransactionalMessages = "transactional-messages";
        DatabaseQueue = "database-queue";
        PollingByNumber = "polling-by-number";
    }
}

choices! {
    /// What is written first without the outbox.
    pub enum DualWrite {
        CommitFirst = "commit-first";
        PublishFirst = "publish-first";
    }
}

metrics! {
    pub enum Metric {
        /// In the outbox; of a log, the records that are not confirmed.
        Rows = "rows in the outbox";
        /// Events that the slowest consumer has not acknowledged.
        Lag = "consumer lag";
        Committed = "changes committed";
        Published = "events published";
        /// Events that a consumer knew already.
        Absorbed = "events absorbed";
        Delay = "commit to effect", "ms";
    }
}

roles! {
    CLIENT = Role { diagram: client::State::DIAGRAM, ..Role::CLIENT };
    SERVICE = Role {
        name: "order service",
        prefix: "s",
        tier: 1,
        diagram: service::State::DIAGRAM,
        ..Role::NODE
    };
    DATABASE = Role {
        name: "database",
        prefix: "d",
        outline: Outline::Hexagon,
        tier: 2,
        diagram: database::State::DIAGRAM,
        ..Role::NODE
    };
    BROKER = Role {
        name: "broker",
        prefix: "b",
        outline: Outline::Hexagon,
        tier: 4,
        diagram: broker::State::DIAGRAM,
        ..Role::NODE
    };
    CONSUMER = Role {
        name: "consumer",
        prefix: "k",
        tier: 5,
        diagram: consumer::State::DIAGRAM,
        ..Role::NODE
    };
    RELAY = Role {
        name: "relay",
        prefix: "r",
        tier: 3,
        diagram: relay::State::DIAGRAM,
        ..Role::NODE
    };
}

inputs! {
    pub enum Input {
        /// Places an order.
        Place(Order) = "place 7", for CLIENT;
        /// Pays for an order; rejected if it is not placed yet.
        Pay(Order) = "pay 7", for CLIENT;
        /// Ships an order; rejected if it is not paid yet.
        Ship(Order) = "ship 7", for CLIENT;
        /// Places an order in a long transaction of its own.
        Import(Order) = "import 7", for DATABASE;
    }
}

const INFO: Info = Info {
    id: "outbox",
    name: "Transactional outbox",
    family: "Distributed transactions",
    summary: "A change and its event are committed in one transaction; a relay publishes the event at least once, and it takes effect once.",
    question: "Can an order’s event get lost?",
    terms: "dual write, Kafka, exactly once, at least once, change data capture, CDC, Debezium, message broker, inbox, duplicate, lost event, event never published, idempotent consumer, polling publisher, log tailing, transactional messaging, RocketMQ, SKIP LOCKED, events out of order",
    doc: pattern::doc!("doc.md"),
    trial: "pattern outbox clients=2 request_every=150ms",
    trials: &[
        (
            "gap-check",
            "pattern outbox mode=polling-by-number request_every=150ms\nat 1s input d0 import 900",
        ),
        ("order-locks", "pattern outbox relays=2 clients=2 relay_interval=20ms request_every=40ms"),
    ],
    workload: "request_every=0ms",
    miniature: "\
pattern outbox request_every=0ms
at 1s input c0 place 7",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::Chart(1),
    charts: charts! {
        /// Whether the relay keeps up with the database, and the consumers with the topic.
        "Events waiting": Lines, every ms(100) => {
            "in the outbox", Trying, level Metric::Rows;
            "in the topic", Leading, level Metric::Lag;
        }
        /// Whether every change gets its event, and how many duplicates consumers ignore.
        "Commits, events and duplicates per 500 ms": Lanes, every ms(500) => {
            "committed", Leading, count Metric::Committed;
            "published", Good, count Metric::Published;
            "duplicates", Bad, count Metric::Absorbed;
        }
        /// How stale the consumers' data is; polling adds half an interval on average.
        "Latency from commit to effect, in ms": Lines, every secs(1) => {
            "median", Good, quantile Metric::Delay, 500;
            "p99", Bad, quantile Metric::Delay, 990;
        }
    },
    arrangement: Arrangement::Tiers,
    links: &[
        (CLIENT, SERVICE),
        (SERVICE, DATABASE),
        (SERVICE, BROKER),
        (DATABASE, RELAY),
        (RELAY, BROKER),
        (BROKER, CONSUMER),
    ],
    ..Info::EMPTY
};

common::entry!(Outbox);

impl Pattern for Outbox {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::ALL,
        input: Input,
        figure: figure::Pipeline,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
        testify: testimony::give,
    }

    const UNUSED: &'static [Unused] = &[
        Unused::ALWAYS.while_on("outbox").params(&["dual_write"]),
        Unused::unless("mode", &["transactional-messages"]).params(&["check_back"]),
        Unused::with("mode", &["transactional-messages"])
            .params(&["relay_interval"])
            .safeguards(&["publish-in-order"]),
        Unused::unless("mode", &["polling-by-number"]).safeguards(&["gap-check"]),
        Unused::with_one("relays").safeguards(&["order-locks"]),
    ];

    fn validate(&self) -> Result<(), String> {
        match (self.relays, self.mode) {
            (1, _) | (_, Mode::Polling) => Ok(()),
            (relays, _) => Err(format!("relays={relays} needs mode=polling")),
        }
    }

    fn topology(&self) -> Vec<u16> {
        // Only the outbox needs relays.
        let relays = if self.path() == Path::Outbox { self.relays } else { 0 };
        vec![self.clients, 1, 1, 1, self.consumers, relays]
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        let read = || {
            let (verb, order) = text.split_once(' ')?;
            let order = order.parse().ok().filter(|order| *order > 0)?;
            match verb {
                "place" => Some(Input::Place(order)),
                "pay" => Some(Input::Pay(order)),
                "ship" => Some(Input::Ship(order)),
                "import" => Some(Input::Import(order)),
                _ => None,
            }
        };
        read().ok_or_else(|| Input::unknown(text))
    }

    fn allows(&self, role: u8, edge: &Edge) -> bool {
        let publishes_first = matches!(self.path(), Path::PublishFirst | Path::Transactional);
        only_if!(role, edge; SERVICE in service::State {
            Publishing: self.path() != Path::Outbox;
            Idle -> Publishing: publishes_first;
            Idle -> Committing: !publishes_first;
            Publishing -> Idle: !publishes_first;
        })
    }
}

/// Nodes are numbered in the order of the topology.
impl Outbox {
    fn service(&self) -> NodeId {
        NodeId(self.clients)
    }

    fn database(&self) -> NodeId {
        NodeId(self.clients + 1)
    }

    fn broker(&self) -> NodeId {
        NodeId(self.clients + 2)
    }

    fn consumer(&self, index: u16) -> NodeId {
        NodeId(self.clients + 3 + index)
    }

    fn consumer_ids(&self) -> impl Iterator<Item = NodeId> {
        (0..self.consumers).map(|index| self.consumer(index))
    }

    /// The first relay, where there is one.
    fn relay(&self) -> NodeId {
        self.consumer(self.consumers)
    }

    /// The nodes that the service needs for a command. With the outbox, the broker is not among them.
    fn service_peers(&self) -> impl Iterator<Item = NodeId> {
        let broker = (self.path() != Path::Outbox).then_some(self.broker());
        [self.database()].into_iter().chain(broker)
    }
}
