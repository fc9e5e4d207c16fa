//! The harms to items of logs, queues, sets and lists, none of which replaces another.

use crate::Tally;
use crate::history::{History, Index, Op};
use kernel::history::Key;
use kernel::vec_map::VecMap;
use pattern::clients::Item;

/// How many operations so many equal calls are.
fn operations(history: &History, calls: usize) -> usize {
    if history.testimony.merges_equal_calls { calls.min(1) } else { calls }
}

fn distinct(items: &[Item]) -> u32 {
    Index::of(items).items().count() as u32
}

fn listed(key: Key, values: &[u32]) -> Vec<Item> {
    values.iter().map(|value| (key, *value)).collect()
}

pub(crate) fn lost(history: &History, held: Option<&[Item]>) -> Tally {
    let held = held.map(Index::of);
    let mut tally = Tally { is_partial: held.is_none(), ..Tally::default() };
    for item in history.items() {
        let acknowledged = history.writers(item).filter(|op| op.is_acknowledged()).count();
        for copy in 0..operations(history, acknowledged) {
            tally.add(held.as_ref().is_some_and(|held| held.copies(item) <= copy));
        }
    }
    tally
}

pub(crate) fn duplicated(history: &History, lists: &[Vec<Item>]) -> Tally {
    let mut judged = 0;
    let mut repeated = Vec::new();
    for list in lists {
        let index = Index::of(list);
        let wanted = |item| operations(history, history.writers(item).len()).max(1);
        repeated.extend(index.items().filter(|item| index.copies(*item) > wanted(*item)));
        judged += list.len() as u32;
    }
    Tally { judged, harmed: distinct(&repeated), is_partial: false }
}

/// Lists only grow, so the last read of each has all duplicates that a client has seen.
pub(crate) fn duplicated_in_reads(history: &History) -> Tally {
    let last_read = |key| history.reads(key).next_back().map(|(_, values)| listed(key, values));
    let lists: Vec<_> =
        history.acknowledged_by_key().filter_map(|(key, _)| last_read(key)).collect();
    duplicated(history, &lists)
}

/// An item is later than another if the same client sent it later, or any client after the other was acknowledged.
pub(crate) fn reordered(history: &History, lists: &[Vec<Item>]) -> Tally {
    let mut judged = 0;
    let mut overtaken = Vec::new();
    for list in lists {
        let index = Index::of(list);
        let mut latest = None;
        let mut latest_by_client = VecMap::default();
        for (position, &item) in list.iter().enumerate() {
            // A second copy is a duplicate, and equal calls cannot be told apart.
            let mut writers = history.writers(item);
            let is_unique = writers.len() == 1 && index.positions(item).next() == Some(position);
            let Some(op) = writers.next().filter(|_| is_unique) else { continue };

            let own = latest_by_client.get_or_insert_with(op.client, || op.invoked);
            if let Some(latest) = latest.filter(|_| op.is_acknowledged()) {
                judged += 1;
                if *own > op.invoked || latest > op.acknowledged {
                    overtaken.push(item);
                }
            }
            *own = op.invoked.max(*own);
            latest = latest.max(Some(op.invoked));
        }
    }
    Tally { judged, harmed: distinct(&overtaken), is_partial: false }
}

pub(crate) fn stale(history: &History) -> Tally {
    let mut tally = Tally::default();
    for (key, appends) in history.acknowledged_by_key() {
        for (read, values) in history.reads(key) {
            let is_earlier = |op: &&&Op| op.acknowledged < read.invoked;
            let due: Vec<Item> =
                appends.iter().filter(is_earlier).filter_map(|op| op.written()).collect();
            if !due.is_empty() {
                tally.add(!includes(&listed(key, values), &due));
            }
        }
    }
    tally
}

/// Whether a list has all these items, each as often. Most lists have them in order, which needs no sorting.
fn includes(list: &[Item], items: &[Item]) -> bool {
    let mut rest = list.iter();
    if items.iter().all(|item| rest.any(|other| other == item)) {
        return true;
    }
    let (list, items) = (Index::of(list), Index::of(items));
    items.items().all(|item| list.copies(item) >= items.copies(item))
}

pub(crate) fn skipped(due: &[Item], done: &[Item]) -> Tally {
    let done = Index::of(done);
    let mut tally = Tally::default();
    Index::of(due).items().for_each(|item| tally.add(done.copies(item) == 0));
    tally
}
