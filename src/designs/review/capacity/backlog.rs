//! The work that waits in a design, over time. A short run can keep every promise while a backlog grows.

use language::model::{Kind, Model};
use pattern::statistics::Statistics;

/// By how much a backlog has to grow, besides a quarter, so that a few requests more are no trend.
const NOISE: u64 = 8;

/// Samples of every queue at regular times. Nodes and partitions are apart, so that idle ones do not hide a hot one.
#[derive(Default)]
pub(super) struct Backlogs {
    series: Vec<Series>,
}

struct Series {
    /// The index of its block or edge among the metrics.
    part: usize,
    /// Whether it counts a load's open requests, which only reflect a backlog elsewhere.
    is_indirect: bool,
    samples: Vec<u64>,
}

impl Backlogs {
    pub fn sample(&mut self, model: &Model, metrics: &[Statistics]) {
        let mut kinds = model.declared_blocks().map(|block| &block.kind);
        let mut index = 0;
        for (part, metrics) in metrics.iter().enumerate() {
            let kind = kinds.next();
            for value in levels(kind, metrics) {
                if index == self.series.len() {
                    let is_indirect = matches!(kind, Some(Kind::Load(_)));
                    self.series.push(Series { part, is_indirect, samples: Vec::new() });
                }
                self.series[index].samples.push(value.into());
                index += 1;
            }
        }
    }

    /// The part whose backlog grows most, if any does.
    pub fn growing(&self) -> Option<usize> {
        let growth = |series: &Series| {
            let (early, late) = (quarter(&series.samples, 1), quarter(&series.samples, 3));
            let (before, after) = (mean(early), mean(late));
            // A queue that keeps up falls back to its earlier level now and then.
            let grows = late.iter().all(|level| *level > before) && after > before * 5 / 4 + NOISE;
            grows.then(|| (!series.is_indirect, after - before, series.part))
        };
        self.series.iter().filter_map(growth).max().map(|(.., part)| part)
    }

    /// All that waited at each sample.
    pub fn totals(&self) -> Vec<u64> {
        let count = self.series.first().map_or(0, |series| series.samples.len());
        let total = |index| self.series.iter().map(|series| series.samples[index]).sum();
        (0..count).map(total).collect()
    }
}

/// What waits in a block of this kind, or else on an edge. Each sample has the same number of levels.
fn levels(kind: Option<&Kind>, metrics: &Statistics) -> Vec<u32> {
    let nodes = metrics.nodes.iter();
    match kind {
        Some(Kind::Load(_)) => vec![metrics.gauges().in_flight],
        Some(Kind::Broker(broker)) => {
            let lag = |partition: u16| {
                let lags = nodes
                    .clone()
                    .filter_map(|node| node.partition_lags.get(usize::from(partition)));
                lags.copied().max().unwrap_or(0)
            };
            let whole = metrics.gauges();
            (0..broker.partitions.unwrap_or(0)).map(lag).chain([whole.lag + whole.queue]).collect()
        }
        // A request that waits for a core or a lock has its worker, and is not in the queue.
        Some(_) => nodes.flat_map(|node| [node.gauges.queue, node.gauges.in_flight]).collect(),
        None => nodes.map(|node| node.gauges.queue).collect(),
    }
}

/// One of the four quarters of some samples, from 0.
pub(super) fn quarter(samples: &[u64], index: usize) -> &[u64] {
    &samples[samples.len() * index / 4..samples.len() * (index + 1) / 4]
}

pub(super) fn mean(samples: &[u64]) -> u64 {
    samples.iter().sum::<u64>() / samples.len().max(1) as u64
}
