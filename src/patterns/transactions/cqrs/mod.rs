//! CQRS, as the page and the command line know it. The algorithm is in `protocol/`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::{Disk, Kind, Message, Node, Request, Timer};

use kernel::history::Key;
use pattern::prelude::*;
use properties::Audit;
use protocol::client;
use protocol::server::{Reading, Writing};
use protocol::shop::Event;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, Cqrs>;
type Cluster<'a> = pattern::declare::Cluster<'a, Cqrs>;

params! {
    /// The parameters.
    pub struct Cqrs {
        /// Number of clients.
        clients: u16 = 2, "Clients", in 1..=20;
        /// Number of read models that serve queries; with 0, the write model serves them.
        read_models: u16 = 1, "Read models", in 0..=4;
        /// The share of requests that are queries.
        queries: Ppm = percent(80), "Queries";
        /// How often a read model polls for new events.
        lag: Duration = ms(200), "Projection lag", in ms(5)..=secs(60);
        /// The range from which the service time of each request is drawn.
        work: (Duration, Duration) = (ms(2), ms(8)), "Service time", in ms(1)..=secs(1);
        /// How long a client waits for a response before it retries.
        timeout: Duration = secs(1), "Request timeout", in ms(5)..=secs(60);
        /// How often each client makes a request automatically; 0ms turns this off.
        every: Duration = ms(400), "A request every", in Duration::ZERO..=secs(60);
    }
    safeguards {
        /// A dual write: the write model commits and then publishes. After a crash in between, or a lost message,
        /// read models never receive the event.
        follow = "follow-log", "Read models follow the log", breaks "converges";
        /// A read model that stores its log position later than its rows applies events twice after a crash.
        position = "position-with-rows", "Rows and position in one transaction", breaks "once";
        /// Queries return incomplete data while a read model is being rebuilt.
        beside = "rebuild-beside", "Rebuild beside the old rows", breaks "forward";
    }
}

roles! {
    CLIENT = Role { diagram: client::State::DIAGRAM, ..Role::CLIENT };
    WRITER = Role {
        name: "write model",
        prefix: "w",
        outline: Outline::Hexagon,
        tier: 2,
        diagram: Writing::DIAGRAM,
        ..Role::NODE
    };
    READER = Role {
        name: "read model",
        prefix: "r",
        tier: 1,
        diagram: Reading::DIAGRAM,
        ..Role::NODE
    };
}

inputs! {
    pub enum Input {
        /// Adds items of a product to the stock.
        Deliver(Key, Event) = "deliver 5 of a", for CLIENT;
        /// Sells items of a product, if enough are in stock.
        Sell(Key, Event) = "sell 1 of a", for CLIENT;
        /// Queries a read model for the stock of a product.
        Show(Key) = "show a", for CLIENT;
        /// Makes a read model rebuild its rows from the whole log.
        Rebuild = "rebuild", for READER;
    }
}

metrics! {
    enum Metric {
        /// Includes the time in the client's own queue.
        Query = "time of a query", "ms";
        Command = "time of a command", "ms";
        /// The time from appending an event until a read model applies it.
        Lag = "age of projected events", "ms";
    }
}

const INFO: Info = Info {
    id: "cqrs",
    name: "CQRS",
    family: "Distributed transactions",
    summary: "Commands change a write model; queries are served by read models that follow its events with some lag.",
    question: "Why does the shop still show what I bought?",
    terms: "command query responsibility segregation, read model, write model, projection, materialized view, denormalization, event-driven, stale read, replay, read your writes, projection lag, eventual consistency, rebuild, checkpoint, search index out of date",
    doc: pattern::doc!("doc.md"),
    trial: "pattern cqrs read_models=2 queries=50% every=100ms",
    workload: "every=0ms",
    miniature: "\
pattern cqrs clients=1 every=0ms
at 1s input c0 deliver 5 of a
at 1s input c0 show a",
    arrangement: Arrangement::Tiers,
    links: &[(CLIENT, READER), (CLIENT, WRITER), (READER, WRITER)],
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::History,
    charts: charts! {
        /// How long do clients wait? Requests queue at a busy server.
        "Latency of completed requests, in ms": Lines, every ms(500) => {
            "query, median", Good, quantile Metric::Query, 500;
            "query, p99", Trying, quantile Metric::Query, 990;
            "command, median", Leading, quantile Metric::Command, 500;
        }
        /// How old is an event when a read model applies it? Until then, queries return stale rows.
        "Projection lag, in ms": Lines, every ms(500) => {
            "median", Quiet, quantile Metric::Lag, 500;
            "oldest", Bad, quantile Metric::Lag, 1_000;
        }
    },
    ..Info::EMPTY
};

common::entry!(Cqrs);

impl Pattern for Cqrs {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::ALL,
        input: Input,
        figure: figure::Models,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
        testify: testimony::give,
    }

    const UNUSED: &'static [Unused] = &[
        Unused::with_zero("every").params(&["queries"]),
        Unused::with_zero("read_models")
            .params(&["lag"])
            .safeguards(&["position-with-rows", "rebuild-beside"]),
    ];

    fn topology(&self) -> Vec<u16> {
        vec![self.clients, 1, self.read_models]
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        let words: Vec<&str> = text.split(' ').collect();
        let product = |word: &str| match word.as_bytes() {
            [letter] if letter.is_ascii_lowercase() => Ok(Key(*letter)),
            _ => Err(format!("“{word}” is not a product: write a small letter")),
        };
        let count = |word: &str| {
            let count = word.parse().ok().filter(|count| (1..=1_000).contains(count));
            count.ok_or_else(|| format!("“{word}” is not a number from 1 to 1000"))
        };
        match words[..] {
            ["rebuild"] => Ok(Input::Rebuild),
            ["show", word] => Ok(Input::Show(product(word)?)),
            ["deliver", number, "of", word] => {
                Ok(Input::Deliver(product(word)?, Event::Delivered(count(number)?)))
            }
            ["sell", number, "of", word] => {
                Ok(Input::Sell(product(word)?, Event::Sold(count(number)?)))
            }
            _ => Err(Input::unknown(text)),
        }
    }
}

/// Nodes are numbered in the order of the topology.
impl Cqrs {
    fn client_ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.clients).map(NodeId)
    }

    fn writer(&self) -> NodeId {
        NodeId(self.clients)
    }

    fn readers(&self) -> impl Iterator<Item = NodeId> + use<> {
        (self.clients + 1..=self.clients + self.read_models).map(NodeId)
    }

    fn servers(&self) -> impl Iterator<Item = NodeId> + use<> {
        self.readers().chain([self.writer()])
    }
}
