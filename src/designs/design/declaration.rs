//! A design as the pattern that everything else knows: a role for each block, a property for each promise, and charts.
//!
//! Patterns are declared by constants, so all that shows a run has `'static` references to them. The declaration of a
//! design is therefore never freed. It has a few kilobytes, and designs with the same blocks, calls and promises share
//! one, so that moving a slider or running a search makes no new ones.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Mutex;

use kernel::config::PropertyInfo;
use language::promises::PromiseId;
use pattern::declare::{Chart, Form, Series, Source};
use pattern::prelude::*;

use crate::blocks::load::LoadState;
use crate::model::{Block, Instruction, Kind, Model};
use crate::promises::PROPERTIES;
use crate::runtime::message;
use crate::runtime::timers::Timer;
use crate::runtime::workers::ServerState;

metrics! {
    pub enum Metric {
        Answered = "answered";
        Failed = "failed";
        Latency = "latency", "ms";
        Retries = "retries";
    }
}

/// The metric with the waiting requests of the first block. Those of the others follow.
pub const WAITING: u8 = Metric::ALL.len() as u8;

/// The design that is searched by default. It takes every input, and has timeouts on all its calls, so that lost
/// messages do not tie up its workers.
const TRIAL: &str = "pattern design
load users open 40/s
  do api.checkout
service api workers=500 max-replicas=3
  on checkout: work 2..5ms; bank.transfer via quotes; write orders publish events.placed
external bank latency=80ms~
cache quotes
store orders replicas=2
broker events partitions=2 retain
service projector
  on events.placed: add totals 1
store totals
edge users -> api timeout=8s
edge api -> bank timeout=2s retries=2
edge api -> quotes timeout=100ms
edge api -> orders timeout=2s retries=2";

/// The declaration of the pattern, without the blocks of a design.
pub const INFO: Info = Info {
    id: "design",
    name: "Your own design",
    family: "Combinations",
    summary: "A system of services, databases and dependencies, whose promises are tested under load and faults.",
    question: "Does your own design survive?",
    terms: "draw my own design, diagram, architecture, microservices, queueing, capacity, load test, retry storm, metastable failure, composer, system design, slow dependency, backpressure, load shedding, cache stampede, poison message, replication lag, database failover, postgres failover",
    workload: "loads=off",
    doc: pattern::doc!("gallery/design/doc.md"),
    trial: TRIAL,
    miniature: "pattern design loads=off\nat 0s input users request",
    roles: &[],
    messages: message::Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    charts: charts! {
        /// Do requests succeed? Retries add work without adding responses.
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

/// What a design declares.
#[derive(Clone, Copy, Debug)]
pub struct Declaration {
    /// The roles, links and charts.
    pub info: &'static Info,
    /// The properties: recovery, then the promises.
    pub headings: &'static [PropertyInfo],
    /// The labels of the nodes that have one.
    pub labels: &'static [Option<&'static str>],
}

/// All that a declaration depends on.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Shape {
    id: &'static str,
    blocks: Vec<Part>,
    links: Vec<(u8, u8)>,
    sentences: Vec<String>,
    states_recovery: bool,
    labels: Vec<Option<String>>,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Part {
    name: String,
    prefix: String,
    keyword: &'static str,
    /// The rows of its widgets.
    rows: u8,
}

static ALL: Mutex<BTreeMap<Shape, Declaration>> = Mutex::new(BTreeMap::new());

/// The declaration of a design that is listed as `base`.
pub fn declare(model: &Model, base: &'static Info) -> Declaration {
    let recovery = format!(
        "The success rate recovers within {} after the last fault, and stays up",
        model.recovery
    );
    let part = |(block, prefix): (&Block, String)| Part {
        name: block.name.clone(),
        prefix,
        keyword: block.keyword,
        rows: rows(block),
    };
    let label = |block: &Block, index: u16| match block.node_count() {
        1 => block.label.clone(),
        _ => block.label.as_ref().map(|label| format!("{label} {index}")),
    };
    let shape = Shape {
        id: base.id,
        blocks: model.blocks.iter().zip(prefixes(model)).map(part).collect(),
        links: model.edges.iter().map(|edge| (edge.from, edge.to)).collect(),
        sentences: [recovery]
            .into_iter()
            .chain(model.promises.iter().map(|it| it.sentence.clone()))
            .collect(),
        states_recovery: model.states_recovery,
        labels: model
            .blocks
            .iter()
            .flat_map(|it| (0..it.node_count()).map(move |index| label(it, index)))
            .collect(),
    };
    // Nothing panics while the lock is held.
    let mut all = ALL.lock().unwrap_or_else(|poisoned| poisoned.into_inner());
    *all.entry(shape).or_insert_with_key(|shape| leak(shape, base))
}

/// What the names of each block's nodes begin with. Replicas are `web0` and `web1`, but `s3-0` and `s3-1`, and never
/// have the name of another node or block.
fn prefixes(model: &Model) -> Vec<String> {
    let mut taken: BTreeSet<String> = model.blocks.iter().map(|block| block.name.clone()).collect();
    let prefix = |block: &Block| {
        let mut prefix = block.name.clone();
        if block.node_count() == 1 && prefix.len() > 1 {
            return prefix;
        }
        let names = |prefix: &str| {
            (0..block.node_count()).map(|index| format!("{prefix}{index}")).collect::<Vec<_>>()
        };
        while prefix.ends_with(|c: char| c.is_ascii_digit())
            || names(&prefix).iter().any(|it| taken.contains(it))
        {
            prefix.push(if prefix == block.name { '-' } else { '_' });
        }
        taken.extend(names(&prefix));
        prefix
    };
    model.blocks.iter().map(prefix).collect()
}

fn rows(block: &Block) -> u8 {
    let facts = block
        .steps()
        .filter_map(|it| if let Instruction::Fact(fact, _) = it { Some(*fact) } else { None });
    let facts = facts.collect::<BTreeSet<_>>().len().min(6) as u8;
    match block.kind {
        Kind::Store(_) => 2,
        Kind::Service(_) if facts > 0 => facts + 2,
        Kind::Service(_) | Kind::Broker(_) if !matches!(block.keyword, "external" | "balancer") => {
            1
        }
        _ => 0,
    }
}

fn leak(shape: &Shape, base: &'static Info) -> Declaration {
    let text = |text: &str| -> &'static str { String::leak(text.into()) };
    let role = |(part, tier): (&Part, u8)| {
        let is_load = matches!(part.keyword, "load" | "cron");
        Role {
            is_proper_noun: true,
            name: text(&part.name),
            prefix: text(&part.prefix),
            outline: match part.keyword {
                _ if is_load => Outline::Square,
                "service" => Outline::Circle,
                _ => Outline::Hexagon,
            },
            fails: !is_load,
            tier,
            room: Room { columns: if part.rows > 0 { 4 } else { 0 }, rows: part.rows },
            diagram: if is_load { LoadState::DIAGRAM } else { ServerState::DIAGRAM },
        }
    };
    let roles: &'static [Role] =
        Vec::leak(shape.blocks.iter().zip(tiers(shape)).map(role).collect());
    let queued = (0..)
        .zip(&shape.blocks)
        .filter(|(_, it)| matches!(it.keyword, "service" | "store" | "broker"));
    let series = queued.map(|(index, _): (u8, _)| Series {
        name: roles[usize::from(index)].name,
        tone: [Tone::Leading, Tone::Trying, Tone::Good, Tone::Quiet, Tone::Bad]
            [usize::from(index) % 5],
        source: Source::Level(WAITING + index),
    });
    let queues = Chart {
        title: "Waiting requests",
        help: "Where do requests wait for a worker? Events that wait for a consumer count too.",
        form: Form::Lines,
        bucket: Duration::millis(100),
        series: Vec::leak(series.collect()),
    };
    let metrics = base.metrics.iter().map(|it| (it.name, it.unit));
    let metrics =
        metrics.chain(roles.iter().map(|role| (text(&format!("waiting at {}", role.name)), "")));
    let info = Info {
        roles,
        links: Vec::leak(shape.links.clone()),
        metrics: Vec::leak(
            metrics.map(|(name, unit)| pattern::declare::Metric { name, unit }).collect(),
        ),
        charts: Vec::leak(
            base.charts.iter().map(|chart| Chart { ..*chart }).chain([queues]).collect(),
        ),
        ..*base
    };
    let heading = |(index, (property, name)): (usize, (&Property<_>, &String))| PropertyInfo {
        name: text(name),
        source: match PromiseId(index) == PromiseId::RECOVERY && !shape.states_recovery {
            true => "checked for every design",
            false => "a promise of the design",
        },
        ..property.heading
    };
    Declaration {
        info: Box::leak(Box::new(info)),
        headings: Vec::leak(
            PROPERTIES.iter().zip(&shape.sentences).enumerate().map(heading).collect(),
        ),
        labels: Vec::leak(shape.labels.iter().map(|it| it.as_deref().map(text)).collect()),
    }
}

/// The column of each block: one after the last block that calls it. Edges that close a cycle do not count.
fn tiers(shape: &Shape) -> Vec<u8> {
    fn visit(block: u8, shape: &Shape, seen: &mut [bool], order: &mut Vec<u8>) {
        if !std::mem::replace(&mut seen[usize::from(block)], true) {
            shape
                .links
                .iter()
                .filter(|it| it.0 == block)
                .for_each(|it| visit(it.1, shape, seen, order));
            order.push(block);
        }
    }
    let count = shape.blocks.len();
    let (mut seen, mut order, mut tiers) = (vec![false; count], Vec::new(), vec![0; count]);
    let (called, roots): (Vec<u8>, Vec<u8>) =
        (0..count as u8).partition(|block| shape.links.iter().any(|it| it.1 == *block));
    roots.into_iter().chain(called).for_each(|block| visit(block, shape, &mut seen, &mut order));
    while let Some(from) = order.pop() {
        for (_, to) in shape.links.iter().filter(|it| it.0 == from && order.contains(&it.1)) {
            tiers[usize::from(*to)] = tiers[usize::from(*to)].max(tiers[usize::from(from)] + 1);
        }
    }
    tiers
}
