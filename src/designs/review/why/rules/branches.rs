//! Finds the read behind a condition, and the write that this read has missed.

use kernel::time::Time;
use pattern::telemetry::{OperationKind, RowVersion};

use crate::why::evidence::{Branch, Data, Edge, Finding, Missed};
use crate::why::graph::{Answer, Question};
use crate::why::recording::Run;
use crate::why::traces::{Loaded, SpanRef, Stored, Trace};

/// A write that a read has not seen.
struct Unseen {
    writer: u32,
    at: Time,
    why: Missed,
}

/// The last value that a condition has depended on and that was wrong, or about to become so.
pub fn missed_write<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Decision { trace, span, until } = question else { return None };
    let used = trace.loaded.iter().rev().filter(|loaded| {
        loaded.branched.is_some_and(|at| at <= until) && span.is_none_or(|span| span == loaded.span)
    });
    used.filter_map(|loaded| branch(run, trace, loaded, until)).next().map(Answer::from)
}

fn branch<'a>(run: &Run<'a>, trace: &'a Trace, loaded: &Loaded, until: Time) -> Option<Finding> {
    let decider = trace.at(loaded.span);
    let call = decider.children().rfind(|call| call.end <= loaded.at)?;
    let is_below = |read: &SpanRef| match loaded.row {
        Some(row) => read.key == Some(row.key) && read.is_within(decider),
        None => read.parent == Some(call.index),
    };
    let read = trace.refs().rfind(|read| {
        let is_hit = read.serves(OperationKind::Get) && (!read.is_miss || loaded.row.is_none());
        let reads = is_hit || read.serves(OperationKind::Read) || read.serves(OperationKind::Lock);
        reads && read.end <= loaded.at && read.error.is_none() && is_below(read)
    })?;

    let (written, unseen) = match loaded.row {
        Some(row) => (row.store.into(), of_row(run, read, decider, row, until)?),
        None => (run.block_of(read), of_entry(run, read, decider, until)?),
    };
    let branch = Branch {
        edge: Edge { from: run.block_of(decider), to: written },
        request: read.request(),
        source: read.node,
        key: read.key?,
        value: loaded.value,
        writer: unseen.writer,
        written: unseen.at,
        why: unseen.why,
    };
    Some(Data::Branch(Box::new(branch)).at(read.end))
}

/// The write of a row that a read has missed: one of its own request if there is one, or else the first.
fn of_row(
    run: &Run,
    read: SpanRef,
    decider: SpanRef,
    row: RowVersion,
    until: Time,
) -> Option<Unseen> {
    let is_newer = |stored: &&Stored| {
        stored.key == row.key
            && stored.version > row.version
            && run.system.block_of(stored.node) == usize::from(row.store)
    };
    let unseen = |trace: &Trace, stored: &Stored| {
        let statement = trace.refs().rfind(|span| {
            span.serves(OperationKind::Write)
                && (span.node, span.key) == (stored.node, Some(row.key))
                && span.start <= stored.at
        })?;
        let is_own = read.is_in(trace);
        let why = match () {
            // What the deciding operation writes afterwards is the result of its decision.
            _ if statement.is_within(decider) && stored.at > read.end => return None,
            _ if stored.at < read.end => Missed::Stale,
            _ if !is_own && stored.at > until => return None,
            _ if statement.end <= read.end && statement.end < stored.at => Missed::Uncommitted,
            _ => Missed::Early,
        };
        Some((is_own, Unseen { writer: trace.request?, at: stored.at, why }))
    };

    let all = run.traces.all().flat_map(|trace| {
        trace.stored.iter().filter(is_newer).filter_map(move |stored| unseen(trace, stored))
    });
    all.min_by_key(|(is_own, unseen)| (!is_own, unseen.at)).map(|(_, unseen)| unseen)
}

/// The same for the value that a cache has for a key. It can also have lost that.
fn of_entry(run: &Run, read: SpanRef, decider: SpanRef, until: Time) -> Option<Unseen> {
    run.system.cache(run.block_of(read))?;
    let changes = || {
        run.served(run.block_of(read)).filter(|span| span.key == read.key && span.error.is_none())
    };
    let puts = || changes().filter(|put| put.serves(OperationKind::Put) && !put.is_within(decider));
    let unseen = |put: SpanRef, why| Unseen { writer: put.request(), at: put.end, why };

    let last = puts().filter(|put| put.end < read.start).max_by_key(|put| put.end);
    let is_removed = |put: &SpanRef| {
        changes().any(|removal| {
            removal.serves(OperationKind::Invalidate) && (put.end..=read.end).contains(&removal.end)
        })
    };
    if let Some(put) = last.filter(|put| read.is_miss && !is_removed(put)) {
        return Some(unseen(put, Missed::Forgotten));
    }

    let later =
        puts().filter(|put| put.end > read.end && (put.end <= until || put.is_in(read.trace)));
    later.min_by_key(|put| put.end).map(|put| unseen(put, Missed::Early))
}
