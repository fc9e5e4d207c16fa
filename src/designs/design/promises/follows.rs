//! The promise that a projection follows its source: soon after the source has a value for a key, the projection has
//! that value or a later one. The source is a store, or the sum of the values of an event.

use kernel::prose::exact_duration;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

use common::unhashed::Unhashed;
use kernel::time::Time;
use kernel::verdicts::Verdict;

use super::{Checks, Occasion, damage};
use crate::model::{Key, Kind, Model, Projection};
use crate::runtime::observation::Observation;

#[derive(Clone, Debug, Hash)]
pub struct Follows {
    projection: Unhashed<Projection>,
    rows: BTreeMap<Key, Row>,
    /// When to look at each key that is behind.
    due: BTreeSet<(Time, Key)>,
    /// The keys that have missed a deadline, and are no longer followed.
    diverged: Unhashed<BTreeSet<Key>>,
}

#[derive(Clone, Debug, Hash)]
struct Row {
    view: i64,
    source: i64,
    /// The values that the projection has not reached, each with its deadline.
    awaited: VecDeque<(Time, i64)>,
}

/// What happens to a row.
#[derive(Clone, Copy)]
enum Change {
    View(i64),
    Source(i64),
    Event(i64),
}

impl Follows {
    pub fn new(projection: Projection) -> Follows {
        Follows {
            projection: Unhashed(projection),
            rows: BTreeMap::new(),
            due: BTreeSet::new(),
            diverged: Unhashed::default(),
        }
    }

    fn change(&mut self, key: Key, change: Change, at: &mut Occasion) {
        if self.diverged.0.contains(&key) {
            return;
        }
        let Projection { view, source, within, is_derived, .. } = self.projection.0;
        let initial = |block| match &at.model.block(block).kind {
            Kind::Store(it) => Some(it.initial),
            _ => None,
        };
        let view = initial(view).unwrap_or(0);
        let source = initial(source).unwrap_or(view);
        let row = self.rows.entry(key).or_insert(Row { view, source, awaited: VecDeque::new() });
        row.awaited.front().map(|(due, _)| self.due.remove(&(*due, key)));
        let (is_source, is_behind) = (!matches!(change, Change::View(_)), !row.awaited.is_empty());
        match change {
            Change::View(value) => row.view = value,
            Change::Source(value) => row.source = value,
            Change::Event(value) => row.source = row.source.saturating_add(value),
        }
        if is_source || !is_behind {
            row.awaited.push_back((at.cluster.now + within, row.source));
        }
        // A projection of events cannot be ahead of them. If its source comes to its value, it has counted too much.
        if !(is_source && is_behind && is_derived) {
            let reached = row.awaited.iter().rposition(|(_, value)| *value == row.view);
            row.awaited.drain(..reached.map_or(0, |it| it + 1));
        }
        if let Some((due, _)) = row.awaited.front() {
            self.due.insert((*due, key));
            at.cluster.check_at(*due);
        }
        *at.is_exercised |= is_source;
    }

    /// A shard of the projection has lost all its rows.
    fn empty(&mut self, at: &mut Occasion) {
        let store = at.model.block(self.projection.0.view);
        let Kind::Store(declared) = &store.kind else { return };
        let shard = store.index_of(at.node) / declared.replicas;
        let keys: Vec<Key> =
            self.rows.keys().copied().filter(|it| store.shard_of(*it) == shard).collect();
        keys.into_iter().for_each(|key| self.change(key, Change::View(declared.initial), at));
    }
}

impl Checks for Follows {
    fn observe(&mut self, news: &Observation, at: &mut Occasion) -> Verdict {
        let (Projection { view, source, event, .. }, block) = (self.projection.0, at.block_id());
        match news {
            Observation::Committed { commit, .. } if block == view || block == source => {
                let change = if block == view { Change::View } else { Change::Source };
                commit.writes.iter().for_each(|it| self.change(it.key, change(it.after), at));
            }
            Observation::Published { topic, key, value }
                if (block, Some(*topic)) == (source, event) =>
            {
                self.change(*key, Change::Event(*value), at);
            }
            Observation::Truncated if block == view => self.empty(at),
            Observation::Promoted { last, .. } if block == view && last.index() == 0 => {
                self.empty(at)
            }
            _ => {}
        }
        Ok(())
    }

    fn conclude(&mut self, at: &mut Occasion) -> Verdict {
        let Some(&(due, key)) = self.due.first().filter(|_| at.cluster.is_deadline()) else {
            return Ok(());
        };
        if due > at.cluster.now {
            at.cluster.check_at(due);
            return Ok(());
        }
        let Projection { view, within, .. } = self.projection.0;
        let (row, view) = (&self.rows[&key], at.model.block(view));
        let (value, awaited) = (row.view, row.awaited.front().map_or(row.source, |it| it.1));
        let name = at.cluster.name(view.node(view.shard_of(key) * view.replicas()));
        let within = exact_duration(within);
        at.blame_key(key);
        at.violation(format!(
            "key {key} is {value} at {name}, {within} after it should have become {awaited}"
        ))
    }

    fn count_missing(&mut self, at: &Occasion) {
        let view = at.model.block(self.projection.0.view);
        while let Some(&(_, key)) = self.due.first().filter(|(due, _)| at.is_past(*due)) {
            self.due.pop_first();
            self.diverged.0.insert(key);
            at.damage_at(view.node(view.shard_of(key) * view.replicas()), damage::DIVERGED_KEY, 1);
        }
    }

    fn owes(&self, model: &Model) -> Option<(Time, String)> {
        let Projection { view, within, .. } = self.projection.0;
        let &(due, key) = self.due.first()?;
        Some((
            due - within,
            format!("key {key} of {} has not caught up yet", model.block(view).name),
        ))
    }

    fn size(&self) -> u64 {
        120 * self.rows.len() as u64 + 24 * self.due.len() as u64
    }
}
