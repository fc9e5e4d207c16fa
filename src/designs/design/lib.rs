//! A design: the services, stores, caches and brokers of a system that a scenario declares, run as real message
//! exchange, and held to promises.
//!
//! ```text
//! statements ──► language::model::Model ──► blocks ──► observations ──► promises
//! ```
//!
//! Take a shop with `on checkout: bank.charge`, a bank with `on charge: fact charged`, and `promise charged at most once`. The
//! crate `language` has compiled these into a model. A request reaches a node of the shop as a message, and `Design::handle`
//! passes it to that kind of block in `blocks`, which runs the steps with what all kinds share in `runtime`: calls, timeouts,
//! retries, pools. While the bank handles its call, it lists an *observation*: the fact `charged` for this request. `promises`
//! read that list, which the node's next event clears. If a retry yields the fact again, the promise is broken.
//! A few promises also read disks, meters or the outcomes of a load.
//!
//! `frontend` offers the language to scenarios. Pools, topics, locks, breakers, back-off, budgets and limiters are those of
//! the patterns that explain them.
//!
//! # Design
//!
//! - **A design is a pattern too.** Its blocks become the roles of the run, so the search, the events and most exports
//!   need not know about designs. Pictures and reviews get its structure as plain data (`pattern::architecture`). Its
//!   declaration is built when the text is parsed and is never freed, because others expect a constant. So roles and
//!   charts come from `Scenario::info`, not from the entry of the catalogue.
//! - **Nodes count their own metrics**, so a run of an hour needs no records.
//! - **Combinations and incidents are variants**: entries of the catalogue with their own id, document and default
//!   design, which share the code and the chunk of `design`.
#![deny(clippy::disallowed_types, clippy::disallowed_methods, clippy::float_arithmetic)]

mod allowance;
mod architecture;
mod blocks;
#[cfg(feature = "planted-bugs")]
mod bugs;
mod declaration;
mod frontend;
pub mod gallery;
mod mechanisms;
mod promises;
mod record_rate;
mod runtime;
mod statistics;
mod tactics;

#[cfg(test)]
mod tests;

pub use language::{limits, quantity};

use std::sync::{Arc, OnceLock};

use kernel::config::PropertyInfo;
use kernel::digest::Digest;
use kernel::geography::Geography;
use language::{editor, input, model, text};
use pattern::clients::{Evidence, Testimony};
use pattern::declare::{Param, StatementError, StatementSpec};
use pattern::editor::Editor;
use pattern::language::Language;
use pattern::prelude::*;
use pattern::statistics::Statistics;
use pattern::telemetry::{Detail, Tracer};
use pattern::value::{ParamKind, Slot};

use blocks::{Boot, Disk, Event, Node, State};
use declaration::{Declaration, INFO};
use input::Input;
use model::Model;
use promises::Audit;
use runtime::context::{Common, Context};
use runtime::message::Message;
use runtime::timers::Timer;

/// The design of a scenario without statements.
const TEMPLATE: &str = "load users open 40/s
  do api.checkout
service api
  on checkout: work 2..5ms; bank.transfer; write orders
external bank latency=80ms~
store orders
edge users -> api timeout=2s";

/// A design of blocks, edges and promises.
#[derive(Clone, Debug)]
pub struct Design {
    model: Arc<Model>,
    declaration: Declaration,
    /// How long a request to each block can take without being overdue.
    allowances: Arc<[Duration]>,
    /// How the catalogue lists it, and its statements if a scenario has none.
    listing: (&'static Info, &'static str),
    loads: Loads,
    /// What its nodes report to, in a replay.
    tracer: Option<Tracer>,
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

impl Default for Design {
    fn default() -> Design {
        static DESIGN: OnceLock<Design> = OnceLock::new();
        DESIGN.get_or_init(|| Design::listed(&INFO, TEMPLATE)).clone()
    }
}

impl Design {
    /// A design of the catalogue.
    fn listed(info: &'static Info, statements: &'static str) -> Design {
        let lines: Vec<&str> = statements.lines().collect();
        let model =
            language::read(&lines, &[]).expect("the designs of the catalogue are valid").model;
        Design {
            declaration: declaration::declare(&model, info),
            allowances: allowance::of_blocks(&model),
            model,
            listing: (info, statements),
            loads: Loads::On,
            tracer: None,
        }
    }

    /// Lets a node handle an event.
    fn handle(&self, node: &mut Node, disk: &mut Disk, mut event: Event, kernel: &mut Cx<Design>) {
        let Node { state, common, observations, deeds, block, .. } = node;
        let Disk { serial, meters, kept, .. } = disk;
        let model = &*self.model;
        let block = model.block(*block);
        let now = kernel.monotonic();
        let meters = &mut meters.0;
        meters.last = now;

        // The promises have seen those of the last event.
        let (observations, deeds) = (&mut observations.0, &mut deeds.0);
        observations.clear();
        deeds.clear();

        // A busy node keeps most of its timers itself, behind one of the kernel. The one that is due may have been cancelled.
        if let Event::Timer(timer @ Timer::Backlog) = &mut event {
            let Some(due) = common.backlog.expire(now, kernel) else { return };
            *timer = due;
        }

        let tracer = self.tracer.as_ref();
        let mut cx = Context {
            model,
            block,
            now,
            kernel,
            common,
            meters,
            observations,
            deeds,
            serial,
            tracer,
        };
        let has_led = state.leads();
        if cx.lets_through(&mut event) {
            state.handle(&event, kept, &mut cx);
        }
        if std::mem::take(&mut cx.common.step_faults.is_crash_due) {
            state.handle(&Event::Crash, kept, &mut cx);
        }
        match (has_led, state.leads()) {
            (Some(false), Some(true)) => meters.promotion = Some((state.term(kept), now)),
            (Some(true), Some(false)) => meters.demotion = Some(now),
            _ => {}
        }
    }
}

impl Pattern for Design {
    const INFO: &'static Info = &INFO;
    const PARAMS: &'static [ParamSpec<Design>] = PARAMS;
    const SAFEGUARDS: &'static [Safeguard<Design>] = &[];
    const PROPERTIES: &'static [Property<Design>] = promises::PROPERTIES;
    const SCOPES: &'static [Scope<Design>] = promises::SCOPES;
    const INPUTS: &'static [InputSpec] = input::INPUTS;
    const STATEMENTS: &'static [StatementSpec] = text::STATEMENTS;
    const EDITOR: Option<&'static Editor> = Some(&editor::EDITOR);
    const LANGUAGE: Option<&'static dyn Language> = Some(&frontend::Designs);
    const RECORDS_MAX: u32 = limits::RECORDS;

    type Node = Node;
    type Disk = Disk;
    type Msg = Message;
    type Timer = Timer;
    type Input = Input;
    type Audit = Audit;

    fn read(&mut self, statements: &[&str]) -> Result<Vec<String>, StatementError> {
        let template: Vec<&str> = self.listing.1.lines().collect();
        let lines = if statements.is_empty() { &template } else { statements };
        let reading =
            language::read(lines, &[]).map_err(|errors| errors[0].to_statement_error())?;
        if !Arc::ptr_eq(&self.model, &reading.model) {
            self.declaration = declaration::declare(&reading.model, self.listing.0);
            self.allowances = allowance::of_blocks(&reading.model);
            self.model = reading.model;
        }
        Ok(reading.canonical.to_vec())
    }

    fn info(&self) -> &'static Info {
        self.declaration.info
    }

    fn headings(&self) -> Vec<PropertyInfo> {
        self.declaration.headings.to_vec()
    }

    fn adjust(&mut self) -> Vec<String> {
        self.model.remarks.iter().map(|remark| remark.message.to_string()).collect()
    }

    fn topology(&self) -> Vec<u16> {
        self.model.blocks.iter().map(model::Block::node_count).collect()
    }

    fn retransmits(&self, from: NodeId, to: NodeId, message: &Message) -> Option<Duration> {
        match message {
            Message::Request(request) => Some(request.timeout.0),
            // The callee does not know how long its caller still waits, so it assumes the longest that the edge allows.
            Message::Response { .. } | Message::Redirect { .. } => {
                let block = |node: NodeId| self.model.node_blocks[node.index()];
                let edge = self.model.edge_between(block(to), block(from))?;
                let policy = &self.model.edge(edge).policy;
                let check_timeout = policy.check.map_or(Duration::ZERO, |checks| checks.timeout);
                Some(policy.timeout.max(check_timeout))
            }
            _ => None,
        }
    }

    fn geography(&self) -> Option<Geography> {
        self.model.placement.geography.clone()
    }

    fn label(&self, node: NodeId) -> Option<&'static str> {
        self.declaration.labels.get(node.index()).copied().flatten()
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        Input::parse(text)
    }

    fn accepts(&self, node: NodeId, input: &Input) -> Result<(), String> {
        input.suits(self.model.block_of(node), &self.model)
    }

    fn input_kind(&self, node: NodeId, input: &Input) -> pattern::InputKind {
        language::input::kind(input, self.model.block_of(node))
    }

    fn undo(&self, _: NodeId, input: &Input) -> Option<String> {
        input.repair().map(String::from)
    }

    fn boot(&self, disk: &mut Disk, kernel: &mut Cx<Design>) -> Node {
        let Disk { boots, serial, meters, kept } = disk;
        let model = &*self.model;
        let id = kernel.me();
        let block = model.block_of(id);
        let now = kernel.monotonic();
        if matches!(block.kind, model::Kind::Load(_)) {
            pattern::ledger::allow(kernel, self.allowances[usize::from(kernel.role())]);
        }

        // Metrics are on the disk, so that they outlive a crash. What was in progress ended with the node's last event.
        let meters = &mut meters.0;
        meters.stop(meters.last);
        meters.edges.resize(block.edges.len(), Default::default());
        meters.last = now;

        // A node that has lost its disk must not take the responses to its earlier calls for those to new ones. So its
        // serial numbers begin at the reversed bits of the time, which are far apart even for two close boots.
        let boot = if *boots == 0 { Boot::Disk } else { Boot::Machine };
        if boot == Boot::Disk {
            *serial = (now.0 as u32).reverse_bits();
        }
        *boots += 1;

        let mut common = Common::default();
        let (mut observations, mut deeds) = Default::default();
        let cx = &mut Context {
            model,
            block,
            now,
            kernel,
            common: &mut common,
            meters,
            observations: &mut observations,
            deeds: &mut deeds,
            serial,
            tracer: self.tracer.as_ref(),
        };
        let state = State::boot(kept, self.loads == Loads::On, boot, cx);
        Node {
            state,
            common,
            observations: common::unhashed::Unhashed(observations),
            deeds: common::unhashed::Unhashed(deeds),
            block: model.node_blocks[id.index()],
            id,
        }
    }

    fn on_message(
        &self,
        node: &mut Node,
        disk: &mut Disk,
        from: NodeId,
        message: Message,
        cx: &mut Cx<Design>,
    ) {
        self.handle(node, disk, Event::Message(from, message), cx);
    }

    fn on_timer(&self, node: &mut Node, disk: &mut Disk, timer: Timer, cx: &mut Cx<Design>) {
        self.handle(node, disk, Event::Timer(timer), cx);
    }

    fn on_input(&self, node: &mut Node, disk: &mut Disk, input: &Input, cx: &mut Cx<Design>) {
        self.handle(node, disk, Event::Input(input), cx);
    }

    fn state(&self, node: &Node) -> u8 {
        node.state.index()
    }

    fn observe(&self, audit: &mut Audit, cluster: &Cluster<Design>, node: NodeId) {
        audit.observe(self, cluster, node);
    }

    /// An unchanged fingerprint skips the safety checks. All events without observations share one, so a change that a
    /// check has to see needs an observation.
    fn fingerprint(&self, node: &Node, _: &Disk) -> Option<Digest> {
        node.observations.0.is_empty().then_some(Digest::EMPTY)
    }

    fn memory(&self, audit: &Audit, cluster: &Cluster<Design>) -> u64 {
        let running = |node: &Node| node.state.size() + node.common.backlog.size();
        audit.size()
            + cluster
                .ids()
                .map(|id| cluster.disk(id).size() + cluster.node(id).map_or(0, running))
                .sum::<u64>()
    }

    fn least_record_rate(&self, node: NodeId) -> u64 {
        match self.loads {
            Loads::On => record_rate::least(&self.model, self.model.block_of(node)),
            Loads::Off => 0,
        }
    }

    fn statistics(&self, cluster: &Cluster<Design>) -> Vec<Statistics> {
        statistics::collect(self, cluster)
    }

    fn testify(&self, _: &Evidence<Design>, testimony: &mut Testimony) {
        testimony.glossary = Some(self.model.clone());
    }

    fn count_damage(&self, audit: &Audit, cluster: &Cluster<Design>, parts: &mut [Statistics]) {
        audit.report_damage(&self.model, cluster, parts);
    }

    fn trace(&mut self, tracer: Tracer) -> bool {
        self.tracer = (tracer.detail() > Detail::Nothing).then_some(tracer);
        true
    }

    fn view(&self, node: &Node, disk: &Disk) -> NodeView {
        let mut view = NodeView::default();
        node.state.view(&self.model, self.model.block(node.block), disk, &mut view);
        disk.view(&mut view);
        self.model.placement.name(node.id).into_iter().for_each(|place| view.field("place", place));
        view
    }

    fn view_disk(&self, disk: &Disk) -> NodeView {
        let mut view = NodeView::default();
        disk.view(&mut view);
        view
    }

    fn describe(&self, message: &Message) -> MessageView {
        runtime::describe::describe(&self.model, message)
    }
}
