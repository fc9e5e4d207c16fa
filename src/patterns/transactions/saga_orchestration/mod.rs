//! The orchestrated saga, as the page and the command line know it. The algorithm is in `protocol/`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
pub mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::{Disk, Kind, Message, Node, Saga, Timer, client, orchestrator, service};

use pattern::prelude::*;
use properties::Audit;
use view::in_words;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, SagaOrchestration>;
type Cluster<'a> = pattern::declare::Cluster<'a, SagaOrchestration>;

params! {
    /// The parameters of a saga.
    pub struct SagaOrchestration {
        /// The business process: a trip, or an order with its steps in one of two sequences.
        model: Model = Model::Trip, "Model";
        /// Number of clients; each runs one saga at a time.
        clients: u16 = 2, "Clients", in 1..=6;
        /// The step that always fails, counted from 1; 0 means none.
        failing_step: u16 = 0, "Failing step", in 0..=6;
        /// The pivot, counted from 1: once this step has committed, the saga can only go forward. With 0, every
        /// step can be compensated.
        pivot: u16 = 0, "Pivot", in 0..=6;
        /// The probability that a service rejects a step.
        refusals: Ppm = percent(0), "Rejections";
        /// How often a step is retried before it counts as failed; compensations are retried until they succeed.
        retries: u16 = 2, "Retries", in 0..=20;
        /// How long the orchestrator waits for a response before it retries.
        step_timeout: Duration = ms(200), "Step timeout", in ms(5)..=secs(60);
        /// The range from which the duration of each step and compensation is drawn.
        service_time: (Duration, Duration) = (ms(30), ms(60)), "Service time", in Duration::ZERO..=secs(60);
        /// What the orchestrator does with an unfinished saga after a crash: continue it, or compensate it.
        recovery: Recovery = Recovery::Forward, "Recovery";
        /// How often each client begins a saga automatically; 0ms turns this off.
        request_every: Duration = ms(500), "A saga every", in Duration::ZERO..=secs(60);
        /// Number of services in a saga; 0 means three for a trip, and four for an order.
        services: u16 = 0, "Services", in 0..=6;
        /// The share of requests for a step that each service responds to. It drops the others.
        availability: Ppm = percent(100), "Service availability";
        /// The availability that the whole saga should reach. The figure shows it if services drop requests.
        target: Ppm = Ppm(999_000), "Availability target";
    }
    safeguards {
        /// An orchestrator that crashes forgets its sagas, and leaves them half done forever.
        durable_log = "durable-log", "Saga log on disk", breaks "ends";
        /// A response is lost, the step is retried, and the customer is charged twice.
        idempotence = "idempotence", "Steps and compensations are idempotent",
            breaks "exactly-once";
        /// The first step is compensated while later steps that depend on it are still in effect.
        reverse_order = "reverse-order", "Compensations in reverse order", breaks "reverse-order";
        /// A request that has timed out arrives after its compensation, and its effect is never undone.
        late_check = "late-check", "Steps are rejected once compensated", breaks "no-late-step";
        /// A failed email undoes an order that is already paid and reserved.
        retriable = "retriable-steps", "Steps after the pivot are retried", breaks "pivot-stands";
        /// An orchestrator that only handles rejections gives up after a timeout, and compensates nothing.
        timeouts = "timeouts-compensate", "Timeouts lead to compensations", breaks "all-or-nothing";
        /// A step that was requested before a crash is presumed not to have run, and is never compensated.
        in_doubt = "steps-in-doubt", "In-doubt steps are compensated too",
            breaks "all-or-nothing";
    }
}

choices! {
    /// What the orchestrator does after a crash with a saga that was executing its steps.
    pub enum Recovery {
        Forward = "forward";
        Backward = "backward";
    }
}

choices! {
    /// The subject of the sagas.
    pub enum Model {
        Trip = "trip";
        Order = "order";
        /// An order that takes stock before money.
        StockFirst = "stock-first";
    }
}

metrics! {
    /// What the orchestrator measures.
    pub enum Metric {
        HalfDone = "sagas half done";
        /// How long a saga was half done.
        Window = "half done for", "ms";
        Completed = "completed";
        Compensated = "compensated";
        Retries = "answers too late";
    }
}

roles! {
    ORCHESTRATOR = Role {
        name: "orchestrator",
        prefix: "o",
        tier: 1,
        diagram: orchestrator::State::DIAGRAM,
        ..Role::NODE
    };
    SERVICE = Role {
        name: "service",
        prefix: "s",
        outline: Outline::Hexagon,
        tier: 2,
        diagram: service::State::DIAGRAM,
        ..Role::NODE
    };
    CLIENT = Role { diagram: client::State::DIAGRAM, ..Role::CLIENT };
}

/// There is one orchestrator, and it comes first.
const THE_ORCHESTRATOR: NodeId = NodeId(0);

inputs! {
    pub enum Input {
        /// Begins a saga.
        Begin = "begin", for CLIENT;
        /// Reads the effects of the client's latest saga at every service.
        Look = "look", for CLIENT;
        /// Makes the service reject the next step.
        Refuse = "refuse", for SERVICE;
        /// Makes the service's next compensation fail, so that it is retried.
        Stumble = "stumble", for SERVICE;
    }
}

const INFO: Info = Info {
    id: "saga-orchestration",
    name: "Saga, orchestrated",
    family: "Distributed transactions",
    summary: "An orchestrator runs a long transaction as a sequence of local ones, and compensates the finished steps if one fails.",
    question: "Who cancels the flight if the hotel is full?",
    terms: "compensation, rollback, workflow, Temporal, Camunda, microservices, distributed transaction, compensating transaction, orchestrator, pivot, saga log, Step Functions, refund, paid but not shipped, dirty read, availability, 99.9%, three nines, SLO",
    doc: pattern::doc!("doc.md"),
    trial: "pattern saga-orchestration refusals=15% request_every=150ms",
    trials: &[(
        "retriable-steps",
        "pattern saga-orchestration model=order pivot=3 refusals=15% request_every=150ms",
    )],
    workload: "request_every=0ms",
    miniature: "\
pattern saga-orchestration clients=1 retries=0 request_every=0ms
at 1s input c0 begin",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::Chart(0),
    charts: charts! {
        /// How many sagas are partly visible right now, such as a payment without an item.
        "Sagas half done": Lines, every ms(50) => {
            "half done", Trying, level Metric::HalfDone;
        }
        /// The window in which others see a part of a saga: it grows with every retry, and with every
        /// step that is compensated.
        "Time spent half done, in ms": Lines, every ms(250) => {
            "median", Quiet, quantile Metric::Window, 500;
            "longest", Bad, quantile Metric::Window, 1_000;
        }
        /// How many sagas complete, how many are compensated, and how many requests time out.
        "Finished sagas and timeouts per 250 ms": Bars, every ms(250) => {
            "completed", Good, count Metric::Completed;
            "compensated", Bad, count Metric::Compensated;
            "timeouts", Quiet, count Metric::Retries;
        }
    },
    arrangement: Arrangement::Tiers,
    links: &[(CLIENT, ORCHESTRATOR), (ORCHESTRATOR, SERVICE)],
    ..Info::EMPTY
};

common::entry!(SagaOrchestration);

impl Pattern for SagaOrchestration {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::ALL,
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

    const UNUSED: &'static [Unused] =
        &[Unused::with_zero("pivot").safeguards(&["retriable-steps"])];

    fn validate(&self) -> Result<(), String> {
        let length = self.length();
        let setting = match self.services {
            0 => format!("model={}", self.model.word()),
            services => format!("services={services}"),
        };
        for (key, step) in [("failing_step", self.failing_step), ("pivot", self.pivot)] {
            if step > length.into() {
                let steps = kernel::prose::count(length, "step");
                return Err(format!(
                    "{key}={step} does not exist: with {setting} a saga has {steps}"
                ));
            }
        }
        if self.failing_step > self.pivot && self.pivot > 0 {
            let (failing, pivot) = (self.failing_step, self.pivot);
            return Err(format!(
                "failing_step={failing} is after pivot={pivot}, but a step after the pivot must eventually succeed"
            ));
        }
        Ok(())
    }

    fn topology(&self) -> Vec<u16> {
        vec![1, self.length().into(), self.clients]
    }

    fn label(&self, node: NodeId) -> Option<&'static str> {
        self.step_of(node).map(|step| self.words(step).word)
    }

    fn input_kind(&self, _: NodeId, input: &Input) -> InputKind {
        match input {
            Input::Begin | Input::Look => InputKind::REQUEST,
            Input::Refuse | Input::Stumble => InputKind::MOMENTARY_FAULT,
        }
    }
}

/// Nodes are numbered in the order of the topology: the orchestrator, services, clients. Steps are counted from 0.
impl SagaOrchestration {
    /// The number of steps in a saga.
    fn length(&self) -> u8 {
        match self.services {
            0 if self.model == Model::Trip => 3,
            0 => 4,
            services => services as u8,
        }
    }

    /// Whether services drop some requests.
    fn has_outages(&self) -> bool {
        self.availability != percent(100)
    }

    fn service(&self, step: u8) -> NodeId {
        NodeId(1 + u16::from(step))
    }

    /// `None` if the node is not a service.
    fn step_of(&self, node: NodeId) -> Option<u8> {
        let step = node.0.checked_sub(1)?;
        (step < self.length().into()).then_some(step as u8)
    }
}
