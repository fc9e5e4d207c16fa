//! The part of the design language that an import uses, and its canonical text.

use std::fmt::Display;

use design::quantity::{Delay, Rate};
use kernel::action::Ppm;
use kernel::dist::Latency;
use kernel::time::Duration;

/// The default latency of a read, and of a broker.
pub const READ: Delay = Delay::Latency(Latency::Fixed(Duration::millis(1)));
/// The default latency of a write.
pub const WRITE: Delay = Delay::Latency(Latency::Fixed(Duration::millis(5)));
/// The default timeout of an edge.
pub const TIMEOUT: Duration = Duration::secs(30);
/// The default latency of the network.
pub const NETWORK: Duration = Duration::micros(500);
/// The longest line with several steps in the canonical form of a design.
const WIDTH: usize = 120;

/// Blocks, and the edges between them.
#[derive(Default)]
pub struct Design {
    pub blocks: Vec<Block>,
    pub edges: Vec<Edge>,
}

/// A part of a design.
pub struct Block {
    pub name: String,
    pub kind: BlockKind,
    pub replicas: u16,
    pub workers: u16,
    /// For a load: whether some keys are more frequent than others.
    pub skewed: bool,
    /// For a service: its latency in the trace, as it is written.
    pub measured: Option<String>,
    pub operations: Vec<Operation>,
}

/// What a block is.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum BlockKind {
    /// An open load.
    Load(Rate),
    Service,
    /// With its latency and its error rate.
    External(Delay, Ppm),
    /// With the latencies of a read and a write, which are its two operations.
    Store(Delay, Delay),
    Cache,
    /// With its latency. Its operations are events.
    Broker(Delay),
}

/// An operation. One that consumes an event is named `broker.event`.
pub struct Operation {
    pub name: String,
    pub steps: Vec<Step>,
}

/// A step of an operation.
#[derive(Clone)]
pub struct Step {
    pub act: Act,
    /// For a call: the cache that is asked first.
    pub cache: Option<u8>,
    /// The share of requests for which it happens.
    pub share: Ppm,
}

/// What a step does.
#[derive(Clone)]
pub enum Act {
    Work(Delay),
    /// Calls at the same time.
    Call(Vec<Target>),
    /// Events that a broker or an outbox delivers. Nobody waits for them.
    Post(Vec<Target>),
    Fail,
}

/// An operation of a block, by their indexes.
#[derive(Clone, Copy)]
pub struct Target {
    pub block: u8,
    pub operation: u8,
}

/// Two blocks of which the first calls the second.
pub struct Edge {
    pub from: u8,
    pub to: u8,
    pub timeout: Duration,
}

impl BlockKind {
    /// The default number of workers; 0 if it has none.
    pub fn workers(self) -> u16 {
        match self {
            BlockKind::Service => 16,
            BlockKind::Store(..) => 20,
            _ => 0,
        }
    }
}

impl Block {
    /// Whether requests come from it.
    pub fn is_load(&self) -> bool {
        matches!(self.kind, BlockKind::Load(_))
    }
}

impl Design {
    /// The name of an operation, as `block.operation`.
    pub fn qualified_name(&self, (block, operation): (u8, u8)) -> String {
        let block = &self.blocks[usize::from(block)];
        match block.operations[usize::from(operation)].name.as_str() {
            "" => block.name.clone(),
            name => format!("{}.{name}", block.name),
        }
    }

    /// The statements of the blocks and the edges, without defaults.
    pub fn text(&self) -> String {
        let mut text = String::new();
        for block in &self.blocks {
            text += &self.declaration(block);
            for Operation { name, steps } in &block.operations {
                text += &match block.kind {
                    BlockKind::Load(_) => self.operation("do", "do:", steps),
                    BlockKind::Service => {
                        let head = format!("on {name}:");
                        self.operation(&head, &head, steps)
                    }
                    _ => break,
                };
            }
        }
        for Edge { from, to, timeout } in self.edges.iter().filter(|it| it.timeout != TIMEOUT) {
            text += &format!("edge {} -> {} timeout={timeout}\n", self.name(*from), self.name(*to));
        }
        text
    }

    fn name(&self, block: u8) -> &str {
        &self.blocks[usize::from(block)].name
    }

    fn declaration(&self, block: &Block) -> String {
        let name = &block.name;
        let mut line = match block.kind {
            BlockKind::Load(rate) if block.skewed => {
                format!("load {name} open {rate} keys=zipf(1000)")
            }
            BlockKind::Load(rate) => format!("load {name} open {rate}"),
            BlockKind::Service => format!("service {name}"),
            BlockKind::External(latency, errors) => {
                let latency = setting("latency", latency, Delay::NONE);
                format!("external {name}{latency}{}", setting("errors", errors, Ppm(0)))
            }
            BlockKind::Store(read, write) => {
                let read = setting("read", read, READ);
                format!("store {name}{read}{}", setting("write", write, WRITE))
            }
            BlockKind::Cache => format!("cache {name}"),
            BlockKind::Broker(latency) => {
                format!("broker {name}{}", setting("latency", latency, READ))
            }
        };
        line += &setting("replicas", block.replicas, 1);
        line += &setting("workers", block.workers, block.kind.workers());
        line += &setting("measured", block.measured.as_deref().unwrap_or_default(), "");
        if let BlockKind::Store(..) = block.kind
            && let Some(Step { act: Act::Post(events), .. }) = block.operations[1].steps.first()
            && let Some(event) = events.first()
        {
            line += &format!(" outbox={}", self.qualified_name((event.block, event.operation)));
        }
        line + "\n"
    }

    /// An operation in one line after `inline`, or, if that is too long, with a line for each step below `above`.
    fn operation(&self, inline: &str, above: &str, steps: &[Step]) -> String {
        let steps: Vec<String> = steps.iter().map(|step| self.step(step)).collect();
        let steps = if steps.is_empty() { vec!["skip".into()] } else { steps };
        match format!("  {inline} {}", steps.join("; ")) {
            line if line.len() <= WIDTH => line + "\n",
            _ => format!("  {above}\n    {}\n", steps.join("\n    ")),
        }
    }

    fn step(&self, step: &Step) -> String {
        let mut text = match &step.act {
            Act::Work(delay) => format!("work {delay}"),
            Act::Call(targets) | Act::Post(targets) => {
                targets.iter().map(|it| self.call(*it)).collect::<Vec<_>>().join(" & ")
            }
            Act::Fail => "fail".into(),
        };
        if let Some(cache) = step.cache {
            text += &format!(" via {}", self.name(cache));
        }
        if step.share != Ppm::ONE {
            text += &format!(" if {}", step.share);
        }
        text
    }

    fn call(&self, target: Target) -> String {
        let Block { name, kind, operations, .. } = &self.blocks[usize::from(target.block)];
        let operation = &operations[usize::from(target.operation)].name;
        match kind {
            BlockKind::Store(..) => format!("{operation} {name}"),
            BlockKind::Broker(_) => format!("publish {name}.{operation}"),
            // A consumer is reached through its event.
            _ if operation.contains('.') => format!("publish {operation}"),
            _ => format!("{name}.{operation}"),
        }
    }
}

/// A setting with a space before it; nothing if it has its default.
fn setting<T: PartialEq + Display>(key: &str, value: T, default: T) -> String {
    if value == default { String::new() } else { format!(" {key}={value}") }
}
