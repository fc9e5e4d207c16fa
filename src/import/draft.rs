//! A design under construction: enforces the limits of designs, derives timeouts and worker counts,
//! and prints the scenario.

use design::limits;
use design::quantity::Delay;
use kernel::action::Ppm;
use kernel::dist::Latency;
use kernel::order::by_key;
use kernel::quantity::LONGEST_LATENCY;
use kernel::time::Duration;

use crate::Imported;
use crate::model::{
    Act, Block, BlockKind, Design, Edge, NETWORK, Operation, Step, TIMEOUT, Target,
};

/// The maximum number of calls that one request causes.
const MAX_CALLS: u64 = 300;
/// The maximum depth of nested calls.
const MAX_DEPTH: usize = 300;
/// The maximum number of pairs of blocks that call each other.
const MAX_EDGES: usize = 1_000;
/// The maximum number of nodes of a block.
const MAX_REPLICAS: u16 = 30;
/// The maximum size of a scenario in bytes.
const MAX_TEXT: usize = 256 * 1024;
/// The longest title of a scenario in characters.
const MAX_TITLE: usize = 120;

/// A design without its edges and promises.
#[derive(Default)]
pub struct Draft {
    pub title: String,
    pub design: Design,
    /// The network latency, if it is known.
    pub network: Option<Duration>,
    pub remarks: Vec<String>,
    /// The costs computed so far, by block and operation.
    costs: Vec<Vec<Option<Cost>>>,
    /// The operations being resolved, to detect cycles.
    call_stack: Vec<(u8, u8)>,
}

/// What a request of an operation causes.
#[derive(Clone, Copy, Default)]
struct Cost {
    /// The number of calls.
    calls: u64,
    /// The typical latency in microseconds.
    typical: u64,
    /// The latency if every step is slow.
    longest: u64,
}

/// A step that happens for each request.
pub fn unconditional(act: Act) -> Step {
    Step { act, cache: None, share: Ppm::ONE }
}

impl Draft {
    /// A design without blocks.
    pub fn new(title: String) -> Draft {
        Draft { title, ..Draft::default() }
    }

    /// Adds a remark, once.
    pub fn remark(&mut self, sentence: String) {
        if !self.remarks.contains(&sentence) {
            self.remarks.push(sentence);
        }
    }

    /// Adds a block, and returns its index.
    pub fn add(&mut self, name: String, kind: BlockKind) -> u8 {
        let operations: &[&str] = match kind {
            BlockKind::Store(..) => &["read", "write"],
            _ => &[],
        };
        let empty = |name: &&str| Operation { name: name.to_string(), steps: Vec::new() };
        let operations = operations.iter().map(empty).collect();
        let (replicas, workers) = (1, kind.workers());
        let block =
            Block { name, kind, replicas, workers, skewed: false, measured: None, operations };
        self.design.blocks.push(block);
        (self.design.blocks.len() - 1) as u8
    }

    /// The operation of a block with this name, which is created on first use. Beyond the limit,
    /// the first operation is returned.
    pub fn operation(&mut self, block: u8, name: &str) -> Target {
        let operations = &mut self.design.blocks[usize::from(block)].operations;
        let known = operations.iter().position(|it| it.name == name);
        let operation = known.unwrap_or_else(|| {
            if operations.len() >= limits::PARTS {
                return 0;
            }
            operations.push(Operation { name: name.into(), steps: Vec::new() });
            operations.len() - 1
        });
        Target { block, operation: operation as u8 }
    }

    /// Subscribes an operation to an event of a broker.
    pub fn subscribe(&mut self, event: Target, receiver: Target) {
        let broker = &mut self.design.blocks[usize::from(event.block)];
        let event = &mut broker.operations[usize::from(event.operation)];
        match event.steps.first_mut() {
            Some(Step { act: Act::Post(receivers), .. }) => receivers.push(receiver),
            _ => event.steps.push(unconditional(Act::Post(vec![receiver]))),
        }
    }

    /// Writes the scenario.
    pub fn finish(mut self) -> Result<Imported, String> {
        self.put_loads_first();
        let blocks = || (0..).zip(&self.design.blocks);
        self.costs = blocks().map(|(_, block)| vec![None; block.operations.len()]).collect();
        // Brokers come before their consumers, so that a cycle is cut where the event is published.
        let is_first = |it: &Block| it.is_load() || matches!(it.kind, BlockKind::Broker(_));
        let (first, others): (Vec<_>, Vec<_>) = blocks().partition(|(_, block)| is_first(block));
        let all = first.into_iter().chain(others);
        let all = all.flat_map(|(at, it)| (0..it.operations.len() as u8).map(move |nth| (at, nth)));
        for at in all.collect::<Vec<(u8, u8)>>() {
            self.resolve(at);
        }
        self.limit_replicas();
        self.add_workers();
        self.sort_edges();
        let Some(load) = self.design.blocks.iter().position(Block::is_load) else {
            return Err("There is nothing in this text that sends requests".into());
        };
        let within = round_up(self.cost((load as u8, 0)).longest, 100_000);
        let title: String = self.title.split_whitespace().collect::<Vec<_>>().join(" ");
        let title: String = title.chars().filter(|c| !c.is_control()).take(MAX_TITLE).collect();
        let mut scenario = "faultline 2\n".to_string();
        if !title.trim().is_empty() {
            scenario += &format!("title {}\n", title.trim());
        }
        scenario += "pattern design\n";
        scenario += &self.design.text();
        let load = &self.design.blocks[load].name;
        scenario += &format!("promise {load} answered within {within} for 99%\n");
        if let Some(latency) = self.network.filter(|it| *it != NETWORK) {
            scenario += &format!("network latency={latency}\n");
        }
        scenario += "seed 1\nuntil 20s\n";
        if scenario.len() > MAX_TEXT {
            return Err(format!("The design would be longer than {} KiB", MAX_TEXT >> 10));
        }
        Ok(Imported { scenario, remarks: self.remarks })
    }

    /// Loads are declared first, as people write them.
    fn put_loads_first(&mut self) {
        let blocks = &mut self.design.blocks;
        let mut order: Vec<usize> = (0..blocks.len()).collect();
        by_key(&mut order, |at| u64::from(!blocks[*at].is_load()));
        let index =
            |old: u8| order.iter().position(|at| *at == usize::from(old)).unwrap_or_default() as u8;
        let steps =
            blocks.iter_mut().flat_map(|block| &mut block.operations).flat_map(|it| &mut it.steps);
        for step in steps {
            step.cache = step.cache.map(index);
            if let Act::Call(targets) | Act::Post(targets) = &mut step.act {
                targets.iter_mut().for_each(|target| target.block = index(target.block));
            }
        }
        by_key(blocks, |block| u64::from(!block.is_load()));
    }

    /// Edges are written in the order in which their calls are.
    fn sort_edges(&mut self) {
        let mut calls = Vec::new();
        for (from, block) in (0..).zip(&self.design.blocks) {
            for step in block.operations.iter().flat_map(|operation| &operation.steps) {
                calls.extend(step.cache.map(|cache| (from, cache)));
                if let Act::Call(targets) = &step.act {
                    calls.extend(targets.iter().map(|target| (from, target.block)));
                }
            }
        }
        let index = |edge: &Edge| calls.iter().position(|call| *call == (edge.from, edge.to));
        by_key(&mut self.design.edges, |edge| index(edge).unwrap_or(calls.len()) as u64);
    }

    fn cost(&self, (block, operation): (u8, u8)) -> Cost {
        self.costs[usize::from(block)][usize::from(operation)].unwrap_or_default()
    }

    /// Computes the cost of an operation and its callees. Drops recursive and excess calls, and
    /// sets the timeouts of the others.
    fn resolve(&mut self, at: (u8, u8)) -> Cost {
        let (block, operation) = (usize::from(at.0), usize::from(at.1));
        if let Some(known) = self.costs[block][operation] {
            return known;
        }
        self.call_stack.push(at);
        let mut cost = self.own_cost(at);
        let round_trip = 2 * self.network.unwrap_or(NETWORK).0;
        let mut steps = std::mem::take(&mut self.design.blocks[block].operations[operation].steps);
        for step in &mut steps {
            let (targets, awaited) = match &mut step.act {
                Act::Work(delay) => {
                    let (typical, longest) = times(*delay);
                    cost.typical += typical;
                    cost.longest += longest;
                    continue;
                }
                Act::Call(targets) => (targets, true),
                Act::Post(targets) => (targets, false),
                Act::Fail => continue,
            };
            let (mut typical, mut longest) = (0, 0);
            if let Some(cache) = step.cache {
                self.set_timeout(at.0, cache, 0);
                longest += 2 * (round_trip + 1_000);
            }
            for target in std::mem::take(targets) {
                let to = (target.block, target.operation);
                if self.call_stack.contains(&to) || to.0 == at.0 {
                    let (from, to) =
                        (self.design.qualified_name(at), self.design.qualified_name(to));
                    self.remark(format!(
                        "{from} does not call {to} here: {to} leads to it already, and that would never end"
                    ));
                    continue;
                }
                let deep = self.call_stack.len() >= MAX_DEPTH;
                let inner = if deep { Cost::default() } else { self.resolve(to) };
                let many = deep || cost.calls > 0 && cost.calls + inner.calls >= MAX_CALLS;
                let full = |edges: &Vec<Edge>| {
                    edges.len() >= MAX_EDGES && !self.design.blocks[block].is_load()
                };
                if many || full(&self.design.edges) {
                    let (from, to) =
                        (self.design.qualified_name(at), self.design.qualified_name(to));
                    self.remark(format!(
                        "{from} does not call {to} here: that would be too many calls"
                    ));
                    continue;
                }
                cost.calls += inner.calls + 1;
                typical = typical.max(inner.typical + round_trip);
                longest = longest.max(inner.longest + round_trip);
                self.set_timeout(
                    at.0,
                    target.block,
                    if awaited { inner.longest + round_trip } else { 0 },
                );
                targets.push(target);
            }
            if awaited {
                cost.typical += typical * u64::from(step.share.0) / 1_000_000;
                cost.longest += longest;
            }
        }
        let is_broker = matches!(self.design.blocks[block].kind, BlockKind::Broker(_));
        steps.retain(|step| match &step.act {
            Act::Call(targets) => !targets.is_empty(),
            Act::Post(targets) => is_broker || !targets.is_empty(),
            _ => true,
        });
        if steps.len() > limits::PARTS {
            let from = self.design.qualified_name(at);
            for step in steps.split_off(limits::PARTS) {
                let Act::Call(targets) = step.act else { continue };
                let to =
                    targets.iter().map(|it| self.design.qualified_name((it.block, it.operation)));
                let to = to.collect::<Vec<_>>().join(" and ");
                self.remark(format!("{from} does not call {to} here: it has too many steps"));
            }
        }
        self.design.blocks[block].operations[operation].steps = steps;
        self.call_stack.pop();
        self.costs[block][operation] = Some(cost);
        cost
    }

    /// What an operation of a built-in block takes by itself.
    fn own_cost(&self, (block, operation): (u8, u8)) -> Cost {
        let delay = match self.design.blocks[usize::from(block)].kind {
            BlockKind::Store(read, write) => [read, write][usize::from(operation).min(1)],
            BlockKind::External(latency, _) | BlockKind::Broker(latency) => latency,
            _ => Delay::NONE,
        };
        let (typical, longest) = times(delay);
        Cost { calls: 0, typical, longest }
    }

    /// Raises the timeout of an edge above the longest latency of a call.
    fn set_timeout(&mut self, from: u8, to: u8, longest: u64) {
        let Design { blocks, edges } = &mut self.design;
        let is_load = blocks[usize::from(from)].is_load();
        let timeout = match longest {
            // Nobody waits for an event, so the default applies.
            0 if blocks[usize::from(to)].kind != BlockKind::Cache => TIMEOUT,
            _ => round_up(longest, if is_load { 2_000_000 } else { 1_000_000 }),
        };
        match edges.iter_mut().find(|edge| (edge.from, edge.to) == (from, to)) {
            Some(known) => known.timeout = known.timeout.max(timeout),
            None => edges.push(Edge { from, to, timeout }),
        }
    }

    /// Reduces the largest blocks until the design has room for all nodes.
    fn limit_replicas(&mut self) {
        let replicas = |block: &Block, most: u16| match block.kind {
            BlockKind::Service | BlockKind::External(..) => block.replicas.clamp(1, most),
            BlockKind::Store(..) => block.replicas.clamp(1, most.min(limits::REPLICAS)),
            BlockKind::Load(_) | BlockKind::Cache | BlockKind::Broker(_) => 1,
        };
        let blocks = &mut self.design.blocks;
        let nodes = |most: u16| {
            blocks.iter().map(|block| usize::from(replicas(block, most))).sum::<usize>()
        };
        let most = (1..=MAX_REPLICAS).rfind(|most| nodes(*most) <= limits::NODES).unwrap_or(1);
        blocks.iter_mut().for_each(|block| block.replicas = replicas(block, most));
        if most < MAX_REPLICAS {
            self.remark(format!(
                "No block has more than {most} replicas, because a design has at most {} nodes",
                limits::NODES
            ));
        }
    }

    /// Gives each block twice the workers that are usually busy.
    fn add_workers(&mut self) {
        let mut busy = vec![0; self.design.blocks.len()];
        for (at, block) in (0..).zip(&self.design.blocks) {
            if let BlockKind::Load(rate) = block.kind {
                self.add_busy_time((at, 0), rate.0, &mut busy);
            }
        }
        for (block, busy) in self.design.blocks.iter_mut().zip(busy) {
            // The primary of a store takes all requests.
            let serving = if block.kind == BlockKind::Service { block.replicas } else { 1 };
            let needed = (busy / 500_000_000 / u64::from(serving)).min(limits::COUNT.into()) as u16;
            if block.workers > 0 && needed > block.workers {
                block.workers = needed.next_power_of_two().min(limits::COUNT);
            }
        }
    }

    /// Adds the work of requests that arrive with a rate, in microseconds per thousand seconds.
    fn add_busy_time(&self, (block, operation): (u8, u8), rate: u64, busy: &mut [u64]) {
        let sum = &mut busy[usize::from(block)];
        *sum = sum.saturating_add(rate.saturating_mul(self.cost((block, operation)).typical));
        for step in &self.design.blocks[usize::from(block)].operations[usize::from(operation)].steps
        {
            if let Act::Call(targets) | Act::Post(targets) = &step.act {
                let rate = rate * u64::from(step.share.0) / 1_000_000;
                targets
                    .iter()
                    .for_each(|it| self.add_busy_time((it.block, it.operation), rate, busy));
            }
        }
    }
}

/// The typical and the longest duration of a delay, in microseconds.
fn times(delay: Delay) -> (u64, u64) {
    match delay {
        Delay::Latency(Latency::Fixed(span)) => (span.0, span.0),
        Delay::Latency(Latency::Uniform(low, high)) => ((low.0 + high.0) / 2, high.0),
        Delay::Latency(Latency::LongTail(median)) => (median.0, 4 * median.0),
        Delay::Exponential(mean) => (mean.0, 5 * mean.0),
        // An import has no other distributions.
        _ => (0, 0),
    }
}

/// Rounds a time up to at least `least`, in the series 1, 2, 5, 10, 20, …
pub fn round_up(time: u64, least: u64) -> Duration {
    let round = [1, 2, 5].iter().cycle().scan((0, 1), |(nth, unit), digit| {
        *nth += 1;
        let round = digit * *unit;
        *unit *= if *nth % 3 == 0 { 10 } else { 1 };
        Some(round)
    });
    let most = 10 * LONGEST_LATENCY.0;
    let mut round = round.take_while(|round| *round < most);
    Duration(round.find(|round| *round >= time.max(least)).unwrap_or(most))
}
