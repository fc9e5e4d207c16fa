//! The harms to registers. A value is certainly older than a write only if every write of that value was acknowledged
//! before this one began.

use std::ops::Range;

use crate::Tally;
use crate::history::{History, NEVER, Op};
use kernel::history::Key;
use kernel::ids::NodeId;
use kernel::vec_map::VecMap;
use pattern::clients::{Item, Sighting};

/// The indexes of the writes that a look at a register should have found instead of these values. `writes` are the
/// acknowledged ones of its key, and the look happened at some position of `during`.
fn missed(
    history: &History,
    (key, writes): (Key, &[&Op]),
    values: &[u32],
    during: Range<usize>,
) -> impl Iterator<Item = usize> {
    // Without a writer, it is the initial value.
    let writers = values.iter().flat_map(|value| history.writers((key, *value)));
    let written_by = writers.filter(|op| op.invoked < during.end).map(|op| op.acknowledged).max();

    let from = writes.partition_point(|op| Some(op.invoked) < written_by);
    let to = writes.partition_point(|op| op.invoked < during.start);
    (from..to).filter(move |index| writes[*index].acknowledged < during.start)
}

pub(crate) fn stale(history: &History, tombstone: Option<u32>) -> Tally {
    let mut tally = Tally::default();
    for (key, writes) in history.acknowledged_by_key() {
        let first_written = writes.iter().map(|op| op.acknowledged).min().unwrap_or(NEVER);
        let first_delete = tombstone.and_then(|value| history.writers((key, value)).next());

        for (read, values) in history.reads(key).filter(|(read, _)| read.invoked > first_written) {
            if first_delete.is_some_and(|delete| delete.invoked < read.acknowledged) {
                tally.is_partial = true;
                continue;
            }
            let during = read.invoked..read.acknowledged;
            tally.add(missed(history, (key, &writes), values, during).next().is_some());
        }
    }
    tally
}

pub(crate) fn lost(history: &History, held: &[(Key, Option<u32>)]) -> Tally {
    let mut tally = Tally::default();
    for (key, writes) in history.acknowledged_by_key() {
        let mut is_lost = vec![false; writes.len()];
        let look =
            |values: &[u32], during| missed(history, (key, &writes), values, during).collect();
        let mut mark = |lost: Vec<usize>| lost.into_iter().for_each(|index| is_lost[index] = true);

        for (position, entry) in history.testimony.journal.entries().iter().enumerate() {
            match entry.sighting {
                // A deposed leader can apply a write late, so the old value only has to be as recent as the request.
                Sighting::Replaced { key: written, old, new } if written == key => {
                    if let Some(writer) = history.writers((key, new)).next() {
                        mark(look(old.as_slice(), writer.invoked..position));
                    }
                }
                Sighting::Outranked { key: written, loser, winner } if written == key => {
                    let lost = outranked(history, (key, loser), winner, position);
                    let index = |lost: &Op| {
                        writes.binary_search_by_key(&lost.invoked, |op| op.invoked).ok()
                    };
                    mark(Vec::from_iter(lost.and_then(index)));
                }
                _ => {}
            }
        }

        let copies = || held.iter().filter(|(other, _)| *other == key).map(|(_, value)| *value);
        match copies().next() {
            Some(_) => {
                let values = Vec::from_iter(copies().flatten());
                mark(look(&values, NEVER..NEVER));
                tally.is_partial |= mark_wiped(history, (key, &writes), &values, &mut is_lost);
            }
            None => tally.is_partial = true,
        }

        is_lost.into_iter().for_each(|is_lost| tally.add(is_lost));
    }
    tally
}

/// The write that a replica has dropped at a position, if the value that it kept is certainly older.
fn outranked<'a>(
    history: &'a History,
    loser: Item,
    winner: u32,
    position: usize,
) -> Option<&'a Op<'a>> {
    let (key, _) = loser;
    let winners = history.writers((key, winner)).filter(|op| op.invoked < position);
    let written_by = winners.map(|op| op.acknowledged).max()?;
    history.writers(loser).next().filter(|op| op.invoked > written_by)
}

/// The positions between which a value of a replicated register is known to have existed.
struct Lifetime {
    first: usize,
    last: usize,
    /// The nodes that have stored it since their last wipe.
    holders: Vec<NodeId>,
    /// The first wipe that left none of them.
    orphaned: usize,
}

/// A stored copy is outranked, wiped or `held` at the end, so it is always seen once more.
fn lifetimes(history: &History, key: Key, held: &[u32]) -> VecMap<u32, Lifetime> {
    let mut lifetimes: VecMap<u32, Lifetime> = VecMap::default();
    let mut stored: VecMap<NodeId, Vec<u32>> = VecMap::default();
    for (position, entry) in history.testimony.journal.entries().iter().enumerate() {
        let (kept, dropped) = match entry.sighting {
            Sighting::Held(written, value) if written == key => (value, None),
            Sighting::Outranked { key: written, loser, winner } if written == key => {
                (winner, Some(loser))
            }
            Sighting::Wiped => {
                for value in stored.remove(&entry.node).unwrap_or_default() {
                    let Some(lifetime) = lifetimes.get_mut(&value) else { continue };
                    lifetime.last = position;
                    lifetime.holders.retain(|holder| *holder != entry.node);
                    if lifetime.holders.is_empty() {
                        lifetime.orphaned = lifetime.orphaned.min(position);
                    }
                }
                continue;
            }
            _ => continue,
        };

        let new =
            || Lifetime { first: position, last: position, holders: Vec::new(), orphaned: NEVER };
        if let Some(value) = dropped {
            lifetimes.get_or_insert_with(value, new).last = position;
        }
        let lifetime = lifetimes.get_or_insert_with(kept, new);
        lifetime.last = position;
        if !lifetime.holders.contains(&entry.node) {
            lifetime.holders.push(entry.node);
            stored.get_or_insert_with(entry.node, Vec::new).push(kept);
        }
    }

    for value in held {
        if let Some(lifetime) = lifetimes.get_mut(value) {
            lifetime.last = NEVER;
        }
    }
    lifetimes
}

/// Marks the writes of which a wipe has left only older values. Returns whether more may be lost: a value that is
/// written again after its copies were wiped cannot be told from a copy that was in flight.
fn mark_wiped(
    history: &History,
    (key, writes): (Key, &[&Op]),
    held: &[u32],
    is_lost: &mut [bool],
) -> bool {
    let entries = history.testimony.journal.entries().iter().enumerate();
    let mut wipes =
        entries.filter(|(_, entry)| matches!(entry.sighting, Sighting::Wiped)).peekable();
    if wipes.peek().is_none() {
        return false;
    }

    let lifetimes = lifetimes(history, key, held);
    let mut is_in_doubt = vec![false; writes.len()];
    for (wipe, _) in wipes {
        // By when the values that may have survived were written, and those that certainly have.
        let (mut possible, mut certain) = (None, None);
        for (value, lifetime) in
            lifetimes.iter().filter(|(_, lifetime)| (lifetime.first..lifetime.last).contains(&wipe))
        {
            let writers = || history.writers((key, *value));
            let written_by =
                writers().filter(|op| op.invoked < wipe).map(|op| op.acknowledged).max();
            possible = possible.max(written_by);
            if wipe < lifetime.orphaned || writers().all(|op| op.invoked < wipe) {
                certain = certain.max(written_by);
            }
        }

        for (index, op) in writes.iter().enumerate().take_while(|(_, op)| op.invoked < wipe) {
            let lifetime = op.written().and_then(|(_, value)| lifetimes.get(&value));
            if lifetime.is_some_and(|lifetime| lifetime.first < wipe) {
                is_lost[index] |= Some(op.invoked) > possible;
                is_in_doubt[index] |= Some(op.invoked) > certain;
            }
        }
    }
    is_in_doubt.into_iter().zip(is_lost).any(|(is_in_doubt, is_lost)| is_in_doubt && !*is_lost)
}
