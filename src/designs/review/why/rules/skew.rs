//! Finds work that piles up in one place while there is room in others: hot keys, and uneven balancing.

use kernel::time::Time;
use pattern::architecture::Kind as Block;
use pattern::telemetry::OperationKind;

use crate::why::evidence::{Demand, Finding, HotSpot, Share, Window};
use crate::why::graph::{Answer, Question};
use crate::why::recording::{Run, Subscription, heaviest};
use crate::why::traces::{SpanRef, Trace};

/// Shares of fewer requests than this are mostly chance.
const SAMPLE: usize = 12;
/// A node or a partition is hot with this percentage of its fair share.
const UNFAIR: u64 = 150;
/// A key is to blame for that with this percentage of what piles up there.
const TO_BLAME: u64 = 30;
/// Among many rows, one that stands out is hot from this percentage of the statements on. Of Zipf keys, the first has more.
const HOT_ROW: u64 = 10;

fn is_unfair(share: Share, among: usize) -> bool {
    among > 1 && share.whole >= SAMPLE && share.percent() * among as u64 >= UNFAIR
}

/// Whether a key is the one that its load has given to a request.
fn is_request_key(trace: &Trace, key: u32) -> bool {
    trace.root().is_some_and(|root| root.key == Some(key))
}

/// One shard or replica gets much more than the others, perhaps for one key.
pub fn busy_node<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Skew { node, window } = question else { return None };
    let (system, block) = (run.system, run.system.block_of(node));
    let nodes = match system.kind(block) {
        Block::Store => system.architecture.blocks[block].shards.into(),
        _ if system.has_leader(block) => 1,
        _ => system.nodes(block).filter(|other| run.is_serving(*other, window.from)).count(),
    };

    let requests = run.served(block).filter(|span| window.contains(span.start));
    let requests: Vec<SpanRef> =
        requests.filter(|span| !span.serves(OperationKind::Commit)).collect();
    let own = Share::of(requests.iter().map(|span| span.node == node), window);
    if !is_unfair(own, nodes) {
        return None;
    }

    let there = || requests.iter().filter(|span| span.node == node);
    let (key, count) = heaviest(there().filter_map(|span| Some((span.key?, 1))))?;
    let share = Share::of(requests.iter().map(|span| span.key == Some(key)), window);
    let is_bound_to_node = count * 10 >= share.part as u64 * 9;
    if !is_bound_to_node || count * 100 < own.part as u64 * TO_BLAME {
        return Some(Demand::Uneven { node, nodes, share: own }.at(window.from).into());
    }

    let is_of_requests =
        there().filter(|span| span.key == Some(key)).all(|span| is_request_key(span.trace, key));
    let spot = HotSpot::Node { node, nodes };
    Some(Demand::HotKey { block, key, share, spot, is_of_requests }.at(window.from).into())
}

/// Many of the statements that lock or write a row are about the same one.
pub fn hot_row<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::HotRow { store, key, window } = question else { return None };
    let statements = run.served(store).filter(|span| {
        window.contains(span.start)
            && (span.serves(OperationKind::Write) || span.serves(OperationKind::Lock))
    });
    let statements: Vec<SpanRef> = statements.collect();
    let share = Share::of(statements.iter().map(|span| span.key == Some(key)), window);
    let mut keys: Vec<Option<u32>> = statements.iter().map(|span| span.key).collect();
    kernel::order::by_key(&mut keys, |key| key.map_or(0, u64::from));
    keys.dedup();
    let stands_out =
        share.percent() >= HOT_ROW && share.percent() * keys.len() as u64 >= 2 * UNFAIR;
    if share.whole < SAMPLE || share.part < SAMPLE / 2 || !stands_out && share.percent() < TO_BLAME
    {
        return None;
    }

    let mut own = statements.iter().filter(|span| span.key == Some(key));
    let is_of_requests = own.all(|span| is_request_key(span.trace, key));
    let spot = HotSpot::Row;
    Some(Demand::HotKey { block: store, key, share, spot, is_of_requests }.at(window.from).into())
}

/// Of the events of a log's edge, those of one key are more than a partition's share, and make up the backlog at a time.
pub fn hot_partition<'a>(
    run: &Run<'a>,
    events: &[Subscription<'a>],
    seen: Time,
) -> Option<Finding> {
    let edge = events.first()?.edge;
    let partitions = run.system.partitions(edge.from)?;
    let waiting =
        || events.iter().filter(|event| event.since() <= seen && run.is_waiting(**event, seen));
    let (key, count) = heaviest(waiting().map(|event| (event.key, 1)))?;

    let window: Window = run.since_calm(seen);
    let recent = || events.iter().filter(|event| window.contains(event.since()));
    let share = Share::of(recent().map(|event| event.key == key), window);
    if !is_unfair(share, partitions.into()) || count * 100 < waiting().count() as u64 * TO_BLAME {
        return None;
    }

    let is_busy =
        |node| run.at_node(node).any(|span| span.callee().is_none() && span.is_open(seen));
    let consumers = run.system.nodes(edge.to).filter(|node| run.is_serving(*node, seen));
    let spot = HotSpot::Partition {
        consumer: edge.to,
        seen,
        idle: consumers.filter(|node| !is_busy(*node)).count(),
    };
    let is_of_requests = recent()
        .filter(|event| event.key == key)
        .all(|event| is_request_key(event.published.trace, key));
    Some(Demand::HotKey { block: edge.from, key, share, spot, is_of_requests }.at(window.from))
}
