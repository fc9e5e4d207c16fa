//! The entries that a cache would have if its traffic had always run. Filling it for real can take hours.
//!
//! At the first lookup of an entry, its past is drawn from the rates of its key, as if requests were a Poisson process.
//! It is there unless it has been invalidated, has expired or has been evicted since its last lookup. From then on it is
//! an ordinary entry. Eviction is taken to be LRU, and writes through the cache are left out.

use std::collections::{BTreeMap, BTreeSet};

use kernel::time::{Duration, Time};

use super::{Query, Slot, Source, Verb};
use crate::model::{self, BlockId, Key, Kind};
use crate::quantity::Keys;
use crate::runtime::context::Context;
use crate::runtime::message::{Reply, Seen};
use crate::runtime::statement::Version;

/// The unit of fractional counts.
const ONE: u128 = 1 << 40;
/// At this many requests all counts are halved, so that the rates follow a load that rises.
const WINDOW: u128 = 128 * ONE;
/// The mean time between events that do not happen, in microseconds: 35 years.
const NEVER: u128 = 1 << 50;

#[derive(Clone, Debug, Default)]
pub struct Past {
    /// The time of the first request.
    start: Option<Time>,
    /// The recent lookups of each source by each load. Invalidations have no source.
    counts: BTreeMap<(Option<Source>, BlockId), u128>,
    /// How long after the start those counts begin.
    forgotten: Duration,
    /// The entries, and the invalidated keys, whose past no longer matters.
    known: BTreeSet<(Key, Option<Source>)>,
}

impl Past {
    /// Counts a query. Returns the entry that it finds left from the past, with its expiry.
    pub fn recall(
        &mut self,
        Query { key, source, verb }: Query,
        request: u32,
        declared: &model::Cache,
        cx: &mut Context,
    ) -> Option<(Reply, Time)> {
        let start = *self.start.get_or_insert(cx.now);
        let load = cx.model.loads[request as usize % cx.model.loads.len()];
        let subject = (!matches!(verb, Verb::Invalidate)).then_some(source);

        // A hot key says nothing about the rates of the others.
        let is_hot = key == 0 && declared_load(load, cx).hot.0 > 0;
        if matches!(verb, Verb::LookUp | Verb::Invalidate) && !is_hot {
            *self.counts.entry((subject, load)).or_default() += ONE;
            if self.counts.values().sum::<u128>() > WINDOW {
                self.counts.values_mut().for_each(|count| *count /= 2);
                self.forgotten = Duration(self.forgotten.0.midpoint(cx.now.since(start).0));
            }
        }

        let is_new = self.known.insert((key, subject)) && !self.known.contains(&(key, None));
        if !is_new || !matches!(verb, Verb::LookUp) {
            return None;
        }
        let left = self.draw_time_left((key, source), cx.now.since(start), declared, cx)?;
        let reply = match source {
            Source::Row(store) => {
                let Kind::Store(rows) = &cx.model.block(store).kind else { return None };
                let seen = Some(Seen { store, key, version: Version::default() });
                Reply { seen, ..Reply::of(rows.initial) }
            }
            _ => Reply::default(),
        };
        Some((reply, cx.now + left))
    }

    /// How long an entry still lives that nothing has touched in the `elapsed` time since the start.
    fn draw_time_left(
        &self,
        (key, source): Slot,
        elapsed: Duration,
        declared: &model::Cache,
        cx: &mut Context,
    ) -> Option<Duration> {
        let window = u128::from(elapsed.0.saturating_sub(self.forgotten.0).max(1));
        let [lookup_gap, invalidation_gap] = [Some(source), None].map(|subject| {
            let gap = (window * ONE).checked_div(self.expected(subject, key, cx));
            gap.unwrap_or(NEVER).clamp(1, NEVER) as u64
        });
        let before_start = cx.rng().exponential(lookup_gap);
        if cx.rng().exponential(invalidation_gap) < before_start {
            return None;
        }

        // The last lookup has either filled the entry, or hit it at any point of its life.
        let (age, ttl) = (before_start + elapsed.0, declared.ttl.draw(cx.rng()).0);
        let life =
            if declared.is_sliding { ttl } else { cx.rng().below(ttl + lookup_gap).min(ttl) };
        let left = life.checked_sub(age)?;
        let newer = self.distinct(&|count| count * u128::from(age) / window, cx);
        (newer < declared.size as u128).then_some(Duration(left))
    }

    /// How many of the counted requests are about one key of this node, on average.
    fn expected(&self, subject: Option<Source>, key: Key, cx: &Context) -> u128 {
        let of_loads = self.counts.range((subject, 0)..=(subject, BlockId::MAX));
        let shares = of_loads.map(|((_, load), count)| match declared_load(*load, cx).keys {
            keys if key >= keys.count() => 0,
            Keys::Uniform(keys) => count / u128::from(keys),
            Keys::Zipf(keys) => {
                // The harmonic number, ln n + 0.577, in thousandths.
                let harmonic = 173 * u128::from(keys).pow(4).ilog2() + 664;
                count * 1_000 / (u128::from(key + 1) * u128::from(harmonic))
            }
        });
        shares.sum::<u128>() * u128::from(cx.block.node_count())
    }

    /// How many different entries the node is asked for, if the counted lookups are `scaled` to another time.
    fn distinct(&self, scaled: &dyn Fn(u128) -> u128, cx: &Context) -> u128 {
        let mut keys_of: BTreeMap<Source, Key> = BTreeMap::new();
        for (source, load) in
            self.counts.keys().filter_map(|(source, load)| source.zip(Some(*load)))
        {
            let keys = keys_of.entry(source).or_default();
            *keys = declared_load(load, cx).keys.count().max(*keys);
        }

        // The middle key stands for all between two powers of two.
        let mut distinct = 0;
        for (source, keys) in keys_of {
            for first in (0..=keys.ilog2()).map(|power| (1 << power) - 1) {
                let width = (keys - first).min(first + 1);
                let lookups = scaled(self.expected(Some(source), first + (width - 1) / 2, cx));
                distinct += u128::from(width) * at_least_once(lookups);
            }
        }
        distinct / ONE / u128::from(cx.block.node_count())
    }

    pub fn size(&self) -> u64 {
        16 * self.known.len() as u64
    }
}

fn declared_load<'a>(load: BlockId, cx: &Context<'a, '_>) -> &'a model::Load {
    match &cx.model.block(load).kind {
        Kind::Load(load) => load,
        _ => unreachable!("requests come from loads"),
    }
}

/// The chance that an event with this expected count happens: 1 − e^−mean, by five terms of the series of e^mean.
fn at_least_once(mean: u128) -> u128 {
    let mean = mean.min(16 * ONE);
    let power = (1..=5).rev().fold(ONE, |rest, term| ONE + rest * mean / ONE / term);
    ONE - ONE * ONE / power
}
