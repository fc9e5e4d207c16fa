//! A design: services, databases and dependencies of the reader's own system, which a scenario
//! declares, run as real message exchange, and held to promises.
//!
//! `parse` reads the statements of a scenario into a `blueprint`, and `declared` makes of it what
//! every pattern declares: each block is a role. All blocks run by the same code: a `node` has
//! `tasks`, which go through the steps of an operation, and `calls` to other blocks, by the policy
//! of their edge. `replicas` copy what is written to a store. `loads` begin the requests. `promises`
//! checks facts and answers.
//!
//! Breakers, back-off, budgets and traces are those of the patterns that explain them.
#![deny(clippy::disallowed_types, clippy::disallowed_methods, clippy::float_arithmetic)]

pub mod blueprint;
#[cfg(feature = "planted-bugs")]
mod bugs;
mod calls;
mod connections;
mod declared;
pub mod delay;
mod editor;
pub mod language;
mod loads;
pub mod node;
mod parse;
pub mod print;
mod promises;
mod remarks;
mod replicas;
mod settings;
mod tasks;

#[cfg(test)]
mod tests;

use std::sync::{Arc, OnceLock};

use blueprint::{Block, Blueprint};
use calls::Request;
use declared::{Declared, declared};
use delay::{Delay, Rate};
use kernel::config::PropertyInfo;
use kernel::quantity::parse_share;
use node::{Disk, Failure, Handler, Node};
use pattern::declare::{Param, StatementError, StatementSpec};
use pattern::editor::Editor;
use pattern::prelude::*;
use pattern::scope::Scope;
use pattern::value::{ParamKind, Slot};
use promises::{Audit, PROPERTIES, SCOPES};

/// The design of a scenario without statements.
const TEMPLATE: [&str; 7] = [
    "load users open 40/s",
    "  do api.checkout",
    "service api",
    "  on checkout: work 2..5ms; bank.transfer; write orders",
    "external bank latency=80ms~",
    "store orders",
    "edge users>api timeout=2s",
];

/// A design of blocks, edges and promises.
#[derive(Clone, Debug)]
pub struct Design {
    /// What the scenario declares.
    pub blueprint: Arc<Blueprint>,
    declared: Declared,
    /// Whether loads send requests by themselves.
    loads: Loads,
    /// The index of the block of each node.
    node_blocks: Arc<Vec<u8>>,
}

choices! {
    /// Whether loads send requests by themselves.
    enum Loads {
        /// They do, as declared.
        On = "on";
        /// They only send those that inputs ask for.
        Off = "off";
    }
}

const PARAMS: &[ParamSpec<Design>] = &[ParamSpec {
    about: Param {
        key: "loads",
        label: "Loads",
        help: "Whether requests are sent as declared, or only as inputs.",
        kind: ParamKind::Choice(Loads::WORDS),
    },
    field: |design| Slot::Word(&mut design.loads),
}];

/// A message between blocks.
#[derive(Clone, Debug, Hash)]
#[allow(missing_docs)]
pub enum Message {
    /// A call to another block.
    Request(Request),
    /// Its answer; with the reason if it failed.
    Response { call: u32, attempt: u8, failure: Option<Failure> },
    /// A replica does not take this write, because another one is the primary.
    Redirect { call: u32, attempt: u8, to: NodeId },
    /// The writes that a replica lacks, from an offset on.
    Replicate { term: u32, at: u32, rows: Vec<u32> },
    /// How many writes a replica has.
    Replicated { term: u32, length: u32 },
    /// A quorum write, or a quorum read of a request's write.
    QuorumRequest { task: u32, request: u32, writes: bool },
    /// Whether a replica has that write.
    QuorumResponse { task: u32, has: bool },
    /// A health check, with the index of the edge.
    HealthCheck(u8),
    /// The response to a health check.
    Healthy(u8),
    /// A heartbeat of the leader of a service, with its term.
    Heartbeat(u32),
}

kinds! {
    /// The kinds of message.
    pub enum Kind of Message {
        /// A block calls an operation of another one.
        Message::Request(_) => Request = "request", Wedge, Trying;
        /// The operation was successful.
        Message::Response { failure: None, .. } => Response = "answer", Ring, Good;
        /// The operation failed, or was refused.
        Message::Response { .. } => Error = "error", BarredRing, Bad;
        /// A replica names the primary, which takes the writes.
        Message::Redirect { .. } => Redirect = "redirect", BarredRing, Trying;
        /// The primary of a store sends the others what they lack, and shows that it runs.
        Message::Replicate { .. } => Replicate = "copy", Dart, Leading;
        /// A replica tells the primary how much it has.
        Message::Replicated { .. } => Replicated = "copied", Ring, Quiet;
        /// A replica asks the others, because it needs a majority.
        Message::QuorumRequest { .. } => QuorumRequest = "ask replica", Diamond, Leading;
        /// A replica answers another one.
        Message::QuorumResponse { .. } => QuorumResponse = "replica answer", Ring, Quiet;
        /// A caller checks whether a node is well.
        Message::HealthCheck(_) => HealthCheck = "health check", Dot, Quiet;
        /// The node is well.
        Message::Healthy(_) => Healthy = "well", Dot, Good;
        /// The leader of a service shows the others that it works.
        Message::Heartbeat(_) => Heartbeat = "heartbeat", Dart, Leading;
    }
}

timers! {
    pub enum Timer {
        /// The next request of a load.
        Arrival = "next request";
        /// A user has thought long enough.
        Think(u16) = "think time";
        /// A worker has finished a step of this request.
        Work(u32) = "work";
        /// This call was not answered in time.
        Attempt(u32) = "request timeout";
        /// This call is made again.
        Retry(u32) = "back-off";
        /// A second node is asked.
        Hedge(u32) = "hedge";
        /// The circuit breaker has refused this call.
        Rejection(u32) = "refusal";
        /// The number of waiting requests is reported.
        Sample = "sample";
        /// The primary sends the other replicas what they lack.
        Replicate = "replication";
        /// The primary has been silent for too long.
        Takeover = "takeover";
        /// No majority of replicas has answered for this request.
        Majority(u32) = "majority timeout";
        /// The nodes at the end of this edge are checked.
        HealthCheck(u8) = "next health check";
        /// The leader of a service shows the others that it works.
        Heartbeat = "next heartbeat";
    }
}

metrics! {
    pub enum Metric {
        Answered = "answered";
        Failed = "failed";
        Latency = "latency", "ms";
        Retries = "retries";
    }
}

/// The metric with the waiting requests of the first block. Those of the others follow.
const WAITING: u8 = Metric::ALL.len() as u8;

/// What a node can be told.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Input {
    /// A load sends one request.
    Request,
    /// A load sends requests at another rate.
    Rate(Rate),
    /// Each step of work takes another time.
    Latency(Delay),
    /// Another share of requests fails.
    Errors(Ppm),
    /// A service accepts this many requests.
    Limit(Rate),
    /// Rate, latency, errors and limit are as declared again.
    Reset,
}

const INPUTS: &[InputSpec] = &[
    InputSpec { example: "request", help: "Sends one request, from a load.", roles: &[] },
    InputSpec {
        example: "rate 240/s",
        help: "Changes how often a load sends requests.",
        roles: &[],
    },
    InputSpec {
        example: "latency 3s",
        help: "Changes how long work takes at a node that is called.",
        roles: &[],
    },
    InputSpec {
        example: "errors 50%",
        help: "Changes which share of requests fails at a node that is called.",
        roles: &[],
    },
    InputSpec {
        example: "limit 30/s",
        help: "Changes how many requests a service accepts.",
        roles: &[],
    },
    InputSpec {
        example: "reset",
        help: "Restores the rate, latency, errors and limit that the design declares.",
        roles: &[],
    },
];

const INFO: Info = Info {
    id: "design",
    name: "Your own design",
    family: "Combinations",
    summary: "Services, databases and dependencies that you declare, under load and faults, held to promises.",
    question: "Does your own design survive?",
    terms: "draw my own design, diagram, architecture, microservices, queueing, capacity, load test, retry storm, metastable failure, composer",
    workload: "loads=off",
    doc: pattern::doc!("doc.md"),
    // The template has no timeouts behind its first edge, so lost messages tie up its workers.
    trial: "pattern design\nload users open 40/s\n  do api.checkout\nservice api workers=500\n  \
            on checkout: work 2..5ms; bank.transfer; write orders\nexternal bank latency=80ms~\nstore orders\n\
            edge users>api timeout=8s\nedge api>bank timeout=2s retry=2\nedge api>orders timeout=2s retry=2",
    miniature: "pattern design loads=off\nat 0s input users request",
    roles: &[],
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    charts: charts! {
        /// Are requests answered? Retries are more work for the same answers.
        "Requests per 100 ms": Bars, every ms(100) => {
            "answered", Good, count Metric::Answered;
            "failed", Bad, count Metric::Failed;
            "retries", Trying, count Metric::Retries;
        }
        /// How long do users wait? Requests that fail or time out count too.
        "Latency in ms": Lines, every ms(500) => {
            "median", Leading, quantile Metric::Latency, 500;
            "p99", Bad, quantile Metric::Latency, 990;
        }
    },
    telling: StoryPanel::Chart(0),
    arrangement: Arrangement::Tiers,
    ..Info::EMPTY
};

impl Default for Design {
    fn default() -> Design {
        static TEMPLATE_DESIGN: OnceLock<Design> = OnceLock::new();
        let read = || {
            let design = parse::parse(&TEMPLATE).expect("the template is a valid design");
            Design::new(design)
        };
        TEMPLATE_DESIGN.get_or_init(read).clone()
    }
}

impl Design {
    fn new(blueprint: Blueprint) -> Design {
        let node_blocks = (0..).zip(&blueprint.blocks);
        let node_blocks = node_blocks.flat_map(|(block, it)| (0..it.replicas).map(move |_| block));
        let node_blocks = Arc::new(node_blocks.collect());
        Design {
            declared: declared(&blueprint),
            blueprint: Arc::new(blueprint),
            loads: Loads::On,
            node_blocks,
        }
    }

    /// The index of a node's block.
    fn block_index(&self, node: NodeId) -> u8 {
        self.node_blocks.get(node.index()).copied().unwrap_or_default()
    }

    /// The first node of the block with this index.
    fn first_node(&self, block: u8) -> NodeId {
        NodeId(self.node_blocks.partition_point(|it| *it < block) as u16)
    }

    /// The block of a node.
    pub fn block(&self, node: NodeId) -> &Block {
        &self.blueprint.blocks[usize::from(self.block_index(node))]
    }

    fn handler<'a, 'w>(
        &'a self,
        node: &'a mut Node,
        disk: &'a mut Disk,
        cx: &'a mut Cx<'w, Design>,
    ) -> Handler<'a, 'w> {
        node.last_event.0.facts.clear();
        node.last_event.0.answers.clear();
        node.last_event.0.rows.clear();
        node.last_event.0.leaders.clear();
        node.last_event.0.accesses.clear();
        let now = cx.monotonic();
        Handler { design: &self.blueprint, block: self.block(cx.me()), node, disk, now, cx }
    }
}

impl Pattern for Design {
    const INFO: &'static Info = &INFO;
    const PARAMS: &'static [ParamSpec<Design>] = PARAMS;
    const SAFEGUARDS: &'static [Safeguard<Design>] = &[];
    const PROPERTIES: &'static [Property<Design>] = PROPERTIES;
    const SCOPES: &'static [Scope<Design>] = SCOPES;
    const INPUTS: &'static [InputSpec] = INPUTS;
    const STATEMENTS: &'static [StatementSpec] = language::STATEMENTS;
    const EDITOR: Option<&'static Editor> = Some(&editor::EDITOR);

    type Node = Node;
    type Disk = Disk;
    type Msg = Message;
    type Timer = Timer;
    type Input = Input;
    type Audit = Audit;

    fn read(&mut self, statements: &[&str]) -> Result<Vec<String>, StatementError> {
        // Without statements, there is a small design to begin with.
        let blueprint = parse::parse(if statements.is_empty() { &TEMPLATE } else { statements })?;
        let canonical = print::statements(&blueprint);
        *self = Design { loads: self.loads, ..Design::new(blueprint) };
        Ok(canonical)
    }

    fn info(&self) -> &'static Info {
        self.declared.info
    }

    fn headings(&self) -> Vec<PropertyInfo> {
        self.declared.headings.to_vec()
    }

    fn adjust(&mut self) -> Vec<String> {
        remarks::remarks(&self.blueprint)
    }

    fn topology(&self) -> Vec<u16> {
        self.blueprint.blocks.iter().map(|block| block.replicas).collect()
    }

    fn boot(&self, disk: &mut Disk, cx: &mut Cx<Design>) -> Node {
        let block = self.block(cx.me());
        let mut node = Node::new(block, cx.monotonic());
        if disk.boots > 0 {
            node.cold += block.warmup;
        }
        // Ids are not reused, so that a response from before a crash matches no later call.
        node.next = disk.boots << 20;
        node.sent = disk.sent;
        disk.boots += 1;
        let mut handler = self.handler(&mut node, disk, cx);
        if self.loads == Loads::On {
            handler.open();
        }
        handler.deliver_all();
        handler.join();
        handler.start_health_checks();
        node
    }

    fn on_message(
        &self,
        node: &mut Node,
        disk: &mut Disk,
        from: NodeId,
        message: Message,
        cx: &mut Cx<Design>,
    ) {
        let mut handler = self.handler(node, disk, cx);
        match message {
            Message::Request(request) => handler.receive(from, request),
            Message::Response { call, attempt, failure } => {
                handler.on_response(call, attempt, failure)
            }
            Message::Redirect { call, attempt, to } => handler.redirect(call, attempt, to),
            Message::Replicate { term, at, rows } => handler.on_replicate(from, term, at, &rows),
            Message::Replicated { term, length } => handler.on_replicated(from, term, length),
            Message::QuorumRequest { task, request, writes } => {
                let has = handler.has_row(request, writes);
                cx.send(from, Message::QuorumResponse { task, has });
            }
            Message::QuorumResponse { task, has } => handler.on_quorum_response(from, task, has),
            Message::HealthCheck(edge) => cx.send(from, Message::Healthy(edge)),
            Message::Healthy(edge) => handler.on_healthy(edge, from),
            Message::Heartbeat(term) => handler.on_heartbeat(from, term),
        }
    }

    fn on_timer(&self, node: &mut Node, disk: &mut Disk, timer: Timer, cx: &mut Cx<Design>) {
        let mut handler = self.handler(node, disk, cx);
        match timer {
            Timer::Arrival => handler.arrive(),
            Timer::Think(user) => handler.request_as(user),
            Timer::Work(task) => handler.on_work_done(task),
            Timer::Attempt(call) => handler.settle(call, Some(Failure::Timeout)),
            Timer::Retry(call) => handler.attempt(call),
            Timer::Hedge(call) => handler.hedge(call),
            Timer::Rejection(call) => handler.settle(call, Some(Failure::Open)),
            Timer::Sample => handler.sample(),
            Timer::Replicate | Timer::Heartbeat => handler.publish(),
            Timer::Takeover => handler.take_over(),
            Timer::Majority(task) => handler.on_quorum_timeout(task),
            Timer::HealthCheck(edge) => handler.health_check(edge),
        }
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        let (verb, value) = text.split_once(' ').unwrap_or((text, ""));
        match verb {
            "request" if value.is_empty() => Ok(Input::Request),
            "reset" if value.is_empty() => Ok(Input::Reset),
            "rate" => value.parse().map(Input::Rate),
            "latency" => value.parse().map(Input::Latency),
            "errors" => parse_share(value).map(Input::Errors),
            "limit" => value.parse().map(Input::Limit),
            _ => Err(pattern::macros::unknown_input(text, INPUTS)),
        }
    }

    fn accepts(&self, node: NodeId, input: &Input) -> Result<(), String> {
        use blueprint::{Arrivals, BlockKind};
        let block = self.block(node);
        let name = &block.name;
        match (input, block.kind) {
            (Input::Rate(_) | Input::Reset, BlockKind::Load(Arrivals::Open(_)))
            | (Input::Request, BlockKind::Load(_)) => Ok(()),
            (Input::Rate(_) | Input::Reset, BlockKind::Load(_)) => {
                Err(format!("{name} has no rate, because its requests are not declared with open"))
            }
            (Input::Rate(_) | Input::Request, _) => {
                Err(format!("{name} is no load, and sends no requests"))
            }
            (Input::Limit(_), BlockKind::Service) => Ok(()),
            (Input::Limit(_), _) => Err(format!("{name} is no service, and has no limit")),
            (_, BlockKind::Load(_)) => Err(format!("{name} is a load, which does no work")),
            _ => Ok(()),
        }
    }

    fn on_input(&self, node: &mut Node, disk: &mut Disk, input: &Input, cx: &mut Cx<Design>) {
        let mut handler = self.handler(node, disk, cx);
        match *input {
            Input::Request => handler.request_once(),
            Input::Rate(rate) => {
                handler.node.set_rate(rate, handler.now);
                if self.loads == Loads::On {
                    handler.cx.cancel_timer(Timer::Arrival);
                    handler.schedule();
                }
            }
            Input::Latency(delay) => handler.node.latency = Some(delay),
            Input::Errors(share) => handler.node.errors = share,
            Input::Limit(rate) => (handler.node.limit, handler.node.tokens) = (Some(rate), None),
            Input::Reset => {
                let block = self.block(cx.me());
                (node.latency, node.errors) = (None, block.errors());
                (node.limit, node.tokens) = (block.limit, None);
                if node.rate != block.rate() {
                    self.on_input(node, disk, &Input::Rate(block.rate()), cx);
                }
            }
        }
    }

    fn undo(&self, _: NodeId, input: &Input) -> Option<String> {
        (!matches!(input, Input::Request | Input::Reset)).then(|| "reset".into())
    }

    fn state(&self, node: &Node) -> u8 {
        node.state
    }

    fn view(&self, node: &Node, disk: &Disk) -> NodeView {
        node.view(disk, &self.blueprint.facts)
    }

    fn describe(&self, message: &Message) -> MessageView {
        match message {
            Message::Request(Request { target, origin, attempt, .. }) => {
                let call = print::call(&self.blueprint, *target);
                let fields: [(_, &dyn std::fmt::Display); 3] =
                    [("request", &origin.request), ("key", &origin.key), ("attempt", attempt)];
                let leader = origin.leader.map(|(_, term)| format!(" by leader {term}"));
                let leader = leader.unwrap_or_default();
                MessageView::new(format_args!("{call} {}{leader}", origin.request), &fields)
            }
            Message::Response { failure: Some(failure), .. } => {
                MessageView::labelled(failure.word())
            }
            Message::Replicate { rows, .. } if !rows.is_empty() => {
                MessageView::labelled(format_args!("+{}", rows.len()))
            }
            _ => MessageView::default(),
        }
    }
}
