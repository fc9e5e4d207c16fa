//! What each request of a run has done: its facts, its repetitions, and whether it succeeded.
//!
//! Most runs damage no data, so a [`Log`] only appends while they go on. Stories are put together afterwards, and only for victims.

use std::collections::{BTreeMap, BTreeSet};

use kernel::ids::NodeId;
use kernel::time::Time;
use language::model::{BlockId, FactId, Key, Model};
use pattern::telemetry::{Effect, Event, Source};

/// What one request has done.
#[derive(Default)]
pub(super) struct Story {
    pub facts: Vec<Stated>,
    /// When it succeeded.
    pub answered: Option<Time>,
    pub was_published: bool,
    /// When a block got it again: the time, the sender and that block.
    pub repeats: Vec<(Time, BlockId, BlockId)>,
    /// The consumers that got its event.
    consumers: Vec<usize>,
}

pub(super) struct Stated {
    pub at: Time,
    pub block: BlockId,
    pub fact: FactId,
    pub amount: i64,
}

/// The steps of all requests, in the order of the run.
#[derive(Clone, Default)]
pub(super) struct Log {
    entries: Vec<Entry>,
    /// The requests that are open at their loads, by node and span.
    open: BTreeMap<(NodeId, u32), u32>,
    /// A number for each consumer, by its block and its operation.
    consumers: BTreeMap<(BlockId, String), usize>,
    /// The writes so far, by store, key and version. A new primary reports some commits again.
    written: BTreeSet<(BlockId, Key, u64)>,
    /// The time and the request of the last such repetition, whose facts are no news either.
    repeated_commit: Option<(Time, u32)>,
}

#[derive(Clone, Copy)]
struct Entry {
    at: Time,
    request: u32,
    block: BlockId,
    step: Step,
}

#[derive(Clone, Copy)]
enum Step {
    Stated { fact: FactId, amount: i64 },
    Retried { caller: BlockId },
    Published,
    Consumed { broker: BlockId, consumer: usize },
    Answered,
}

impl Log {
    pub fn add(&mut self, model: &Model, at: Time, node: NodeId, event: Event) {
        let block = model.node_blocks[node.index()];
        let mut note = |request, step| self.entries.push(Entry { at, request, block, step });
        match event {
            Event::Received { span, request: Some(request), source, operation, .. } => match source
            {
                Source::Load => _ = self.open.insert((node, span), request),
                Source::Call { node: caller, attempt: 2.., .. } => {
                    note(request, Step::Retried { caller: model.node_blocks[caller.index()] });
                }
                Source::Call { .. } => {}
                Source::Broker(broker) => {
                    let next = self.consumers.len();
                    let consumer =
                        *self.consumers.entry((block, operation.to_string())).or_insert(next);
                    note(request, Step::Consumed { broker, consumer });
                }
            },
            Event::Ended { span, error, .. } => {
                if let (Some(request), None) = (self.open.remove(&(node, span)), error) {
                    note(request, Step::Answered);
                }
            }
            Event::Affected { request, effect, .. } => match effect {
                Effect::Fact { name, amount } if self.repeated_commit != Some((at, request)) => {
                    if let Some(fact) = model.facts.iter().position(|known| *known == name) {
                        note(request, Step::Stated { fact: fact as FactId, amount });
                    }
                }
                Effect::Published { .. } => note(request, Step::Published),
                Effect::Wrote { key, version, .. }
                    if !self.written.insert((block, key, version)) =>
                {
                    self.repeated_commit = Some((at, request));
                }
                _ => {}
            },
            _ => {}
        }
    }

    /// The stories of those of these requests that have done anything.
    pub fn stories(&self, requests: &BTreeSet<u32>) -> BTreeMap<u32, Story> {
        let mut stories = BTreeMap::<u32, Story>::new();
        let wanted = self.entries.iter().filter(|entry| requests.contains(&entry.request));
        for &Entry { at, request, block, step } in wanted {
            let story = stories.entry(request).or_default();
            match step {
                Step::Stated { fact, amount } => {
                    story.facts.push(Stated { at, block, fact, amount })
                }
                Step::Retried { caller } => story.repeats.push((at, caller, block)),
                Step::Published => story.was_published = true,
                Step::Consumed { broker, consumer } if story.consumers.contains(&consumer) => {
                    story.repeats.push((at, broker, block));
                }
                Step::Consumed { consumer, .. } => story.consumers.push(consumer),
                Step::Answered => story.answered = Some(at),
            }
        }
        stories
    }
}
