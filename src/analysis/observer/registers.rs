//! The harms to registers. A value is certainly older than a write only if every write of that value was acknowledged
//! before this one began.

use std::ops::Range;

use crate::Tally;
use crate::history::{History, NEVER, Op};
use kernel::history::Key;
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
            Some(_) => mark(look(&Vec::from_iter(copies().flatten()), NEVER..NEVER)),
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
