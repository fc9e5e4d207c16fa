//! The choreographed saga, as the page and the command line know it. The algorithm is in `protocol/`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::{Disk, Event, Id, Kind, Message, Node, Timer, What};

use pattern::prelude::*;
use properties::Audit;
use protocol::{bus, client, service};

type Context<'a, 'w> = pattern::context::Context<'a, 'w, SagaChoreography>;
type Cluster<'a> = pattern::declare::Cluster<'a, SagaChoreography>;

params! {
    /// The parameters.
    pub struct SagaChoreography {
        /// The business process: a trip or an order.
        model: Model = Model::Trip, "Model";
        /// Number of services in a saga.
        services: u16 = 3, "Services", in 2..=6;
        /// Number of clients; each runs one saga at a time.
        clients: u16 = 2, "Clients", in 1..=4;
        /// The step that always fails, counted from 1; 0 means none.
        failing_step: u16 = 0, "Failing step", in 0..=6;
        /// The probability that a service rejects a step.
        refusals: Ppm = percent(0), "Rejections";
        /// How often a saga is attempted before it is cancelled for good; a rejection by the first service is
        /// final.
        tries: u16 = 1, "Attempts", in 1..=10;
        /// How long a service works on an event.
        service_time: Duration = ms(50), "Service time", in Duration::ZERO..=secs(60);
        /// How long the bus waits for an acknowledgement before it redelivers an event.
        redelivery: Duration = ms(500), "Redelivery timeout", in ms(5)..=secs(60);
        /// How long services wait for the bus before they publish an event again.
        timeout: Duration = ms(300), "Publish timeout", in ms(5)..=secs(60);
        /// How long a client waits for its saga to end before it resends the request.
        patience: Duration = secs(1), "Client timeout", in ms(5)..=secs(60);
        /// How often each client begins a saga automatically; 0ms turns this off.
        every: Duration = secs(1), "A saga every", in Duration::ZERO..=secs(60);
    }
    safeguards {
        /// An event is delivered twice, and the customer is charged twice.
        idempotence = "idempotence", "Idempotent event handlers", breaks "exactly-once";
        /// A service compensates its latest saga, although the event belongs to another one.
        correlation = "correlation-id", "Correlation ids checked", breaks "all-or-nothing";
        /// The first service cancels the saga after a failure, but nobody subscribes to the cancellation, so the
        /// customer is never refunded.
        chain = "compensation-events", "Subscriptions to failure events",
            breaks "all-or-nothing";
        /// Each cancellation leads to a new attempt, which fails like the last one: a cycle of events that
        /// never ends.
        limit = "retry-limit", "Retry limit", breaks "ends";
    }
}

choices! {
    /// The subject of the sagas.
    pub enum Model {
        Trip = "trip";
        Order = "order";
    }
}

metrics! {
    enum Metric {
        HalfDone = "sagas half done";
        Completed = "completed";
        Cancelled = "cancelled";
        Recognised = "events recognised";
    }
}

/// What all services have in common. The first one has its own role, because clients send it their requests.
const SERVICES: Role =
    Role { name: "service", prefix: "s", tier: 1, diagram: service::State::DIAGRAM, ..Role::NODE };

roles! {
    CLIENT = Role { diagram: client::State::DIAGRAM, ..Role::CLIENT };
    FIRST = Role { name: "first service", prefix: "o", ..SERVICES };
    SERVICE = Role { tier: 3, ..SERVICES };
    BUS = Role {
        name: "event bus",
        prefix: "b",
        outline: Outline::Hexagon,
        tier: 2,
        diagram: bus::State::DIAGRAM,
        ..Role::NODE
    };
}

inputs! {
    pub enum Input {
        /// Begins a saga.
        Begin = "begin", for CLIENT;
        /// Reads the progress of the client's latest saga.
        Look = "look", for CLIENT;
        /// Makes the service reject the next step.
        Refuse = "refuse", for FIRST, SERVICE;
    }
}

const INFO: Info = Info {
    id: "saga-choreography",
    name: "Saga, choreographed",
    family: "Distributed transactions",
    summary: "Services run and compensate the steps of a long transaction by reacting to each other’s events, with no orchestrator.",
    question: "Who cancels the hotel if no car is left?",
    terms: "event-driven, event bus, compensation, correlation id, Kafka, microservices, pub/sub, eventual consistency, compensating transaction, missing refund, missing subscription, event cycle, RabbitMQ, SNS",
    doc: pattern::doc!("doc.md"),
    trial: "pattern saga-choreography model=order services=4 refusals=15% every=200ms",
    trials: &[(
        "retry-limit",
        "pattern saga-choreography failing_step=3 service_time=5ms redelivery=100ms timeout=100ms every=500ms",
    )],
    workload: "every=0ms",
    miniature: "\
pattern saga-choreography clients=1 every=0ms
at 1s input c0 begin
at 1s input s1 refuse",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    charts: charts! {
        /// How many sagas are partly visible right now, such as a payment without an item.
        "Sagas half done": Lines, every ms(50) => {
            "half done", Trying, level Metric::HalfDone;
        }
        /// How many events does a saga need? Each service learns from them what it has to do.
        "Events delivered per 100 ms": Bars, every ms(100) => {
            "done", Good, delivered Kind::Done;
            "rejected", Trying, delivered Kind::Refused;
            "compensated", Bad, delivered Kind::Undone;
        }
        /// How many sagas complete, how many are cancelled, and how many duplicate events are ignored.
        "Sagas ended per second": Bars, every secs(1) => {
            "completed", Good, count Metric::Completed;
            "cancelled", Bad, count Metric::Cancelled;
            "duplicates ignored", Quiet, count Metric::Recognised;
        }
    },
    arrangement: Arrangement::Tiers,
    links: &[(CLIENT, FIRST), (FIRST, BUS), (SERVICE, BUS)],
    ..Info::EMPTY
};

common::entry!(SagaChoreography);

impl Pattern for SagaChoreography {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::PROPERTIES,
        input: Input,
        parse: Input::parse,
        figure: figure::Sagas,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
        testify: testimony::give,
    }

    fn validate(&self) -> Result<(), String> {
        let SagaChoreography { failing_step: step, services, .. } = *self;
        if step > services {
            return Err(format!("failing_step={step} does not exist: a saga has {services} steps"));
        }
        Ok(())
    }

    fn topology(&self) -> Vec<u16> {
        vec![self.clients, 1, self.services - 1, 1]
    }

    fn label(&self, node: NodeId) -> Option<&'static str> {
        let step = node.0.checked_sub(self.clients).filter(|step| *step < self.services)?;
        Some(self.words(step).name)
    }

    fn input_kind(&self, _: NodeId, input: &Input) -> InputKind {
        match input {
            Input::Begin | Input::Look => InputKind::REQUEST,
            Input::Refuse => InputKind::MOMENTARY_FAULT,
        }
    }
}

/// Nodes are numbered in the order of the topology. Steps are counted from 0.
impl SagaChoreography {
    fn service(&self, step: u16) -> NodeId {
        NodeId(self.clients + step)
    }

    fn step_of(&self, service: NodeId) -> u16 {
        service.0 - self.clients
    }

    fn bus(&self) -> NodeId {
        self.service(self.services)
    }
}
