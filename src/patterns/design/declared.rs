//! The declaration of a design as a pattern: a role for each block, and a chart of what waits where.
//!
//! Patterns are declared by constants, so everything that shows a run takes references to them. The
//! declaration of a design is made when its text is read, and is never freed: it has a few kilobytes,
//! and designs with the same blocks, calls and promises share one.

use std::sync::Mutex;

use crate::blueprint::{Act, Block, BlockKind, Blueprint};
use crate::node::{LoadState, ServerState};
use crate::{INFO, WAITING};
use kernel::config::PropertyInfo;
use kernel::time::Duration;
use pattern::declare::{Chart, Form, Info, Outline, Role, Room, Series, Source, Tone};

/// What a design declares.
#[derive(Clone, Copy, Debug)]
pub struct Declared {
    /// The roles, links and charts.
    pub info: &'static Info,
    /// The properties: recovery, then the promises.
    pub headings: &'static [PropertyInfo],
}

static ALL: Mutex<Vec<(String, Declared)>> = Mutex::new(Vec::new());

/// The declaration of a design.
pub fn declared(design: &Blueprint) -> Declared {
    let sentences: Vec<String> = design.promises.iter().map(|it| design.sentence(it)).collect();
    let blocks: Vec<_> =
        design.blocks.iter().map(|it| (&it.name, outline(it), it.workers > 0)).collect();
    let edges: Vec<_> = design.edges.iter().map(|edge| (edge.from, edge.to)).collect();
    let key = format!("{blocks:?} {edges:?} {sentences:?} {}", design.recovery);
    // Nothing panics while the lock is held.
    let mut all = ALL.lock().unwrap_or_else(|poisoned| poisoned.into_inner());
    if let Some((_, declared)) = all.iter().find(|(known, _)| *known == key) {
        return *declared;
    }
    let declared = declare(design, sentences);
    all.push((key, declared));
    declared
}

fn declare(design: &Blueprint, sentences: Vec<String>) -> Declared {
    let tiers = tiers(design);
    let role = |(block, tier): (&Block, u8)| Role {
        name: leak(&block.name),
        prefix: leak(&block.name),
        outline: outline(block),
        fails: !block.is_load(),
        tier,
        room: match block.kind {
            BlockKind::Load(_) | BlockKind::External(..) | BlockKind::Cache { .. } => Room::NONE,
            BlockKind::Store(..) => Room { columns: 4, rows: 2 },
            BlockKind::Service | BlockKind::Broker(_) => {
                let steps = || block.operations.iter().flat_map(|operation| &operation.steps);
                let has = |fact: &u8| {
                    steps().any(|it| matches!(&it.act, Act::Fact(other, _) if other == fact))
                };
                let facts = (0..design.facts.len() as u8).filter(has).count() as u8;
                Room { columns: 4, rows: if facts > 0 { facts + 2 } else { 1 } }
            }
        },
        diagram: if block.is_load() { LoadState::DIAGRAM } else { ServerState::DIAGRAM },
    };
    let roles: Vec<Role> = design.blocks.iter().zip(tiers).map(role).collect();
    let links: Vec<(u8, u8)> = design.edges.iter().map(|edge| (edge.from, edge.to)).collect();
    let waiting = (0..).zip(&design.blocks).filter(|(_, block)| block.workers > 0);
    let waiting = waiting.map(|(index, block)| Series {
        name: leak(&block.name),
        tone: [Tone::Leading, Tone::Trying, Tone::Good, Tone::Quiet, Tone::Bad][index as usize % 5],
        source: Source::Level(WAITING + index),
    });
    let queues = Chart {
        title: "Waiting requests",
        help: "Where do requests wait for a worker?",
        form: Form::Lines,
        bucket: Duration::millis(100),
        series: Vec::leak(waiting.collect()),
    };
    let metrics = INFO.metrics.iter().map(|it| (it.name, it.unit));
    let metrics = metrics.chain(design.blocks.iter().map(|block| {
        let name: &'static str = leak(&format!("waiting at {}", block.name));
        (name, "")
    }));
    let metrics = metrics.map(|(name, unit)| pattern::declare::Metric { name, unit });
    let charts = INFO.charts.iter().map(|chart| Chart { ..*chart }).chain([queues]);
    let info = Info {
        roles: Vec::leak(roles),
        links: Vec::leak(links),
        metrics: Vec::leak(metrics.collect()),
        charts: Vec::leak(charts.collect()),
        ..INFO
    };
    let recovery = format!(
        "The success rate recovers within {} after the last fault, and stays up",
        design.recovery
    );
    let names = [recovery].into_iter().chain(sentences);
    let heading = |(index, name): (usize, String)| PropertyInfo {
        id: IDS[index],
        name: leak(&name),
        source: "a promise of the design",
        limit: None,
    };
    let headings: Vec<PropertyInfo> = names.enumerate().map(heading).collect();
    Declared { info: Box::leak(Box::new(info)), headings: Vec::leak(headings) }
}

/// The ids of the properties.
pub const IDS: [&str; 12] = [
    "recovers",
    "promise-1",
    "promise-2",
    "promise-3",
    "promise-4",
    "promise-5",
    "promise-6",
    "promise-7",
    "promise-8",
    "promise-9",
    "promise-10",
    "promise-11",
];

fn leak(text: &str) -> &'static str {
    String::leak(text.to_string())
}

fn outline(block: &Block) -> Outline {
    match block.kind {
        BlockKind::Load(_) => Outline::Square,
        BlockKind::Service => Outline::Circle,
        _ => Outline::Hexagon,
    }
}

/// The column of each block: one after the last block that calls it.
fn tiers(design: &Blueprint) -> Vec<u8> {
    let mut tiers = vec![0; design.blocks.len()];
    // No way is longer than there are blocks. Blocks may call each other in circles, their operations
    // may not.
    for _ in &design.blocks {
        for edge in &design.edges {
            let (from, to) = (usize::from(edge.from), usize::from(edge.to));
            tiers[to] = tiers[to].max(tiers[from] + 1).min(design.blocks.len() as u8);
        }
    }
    tiers
}
