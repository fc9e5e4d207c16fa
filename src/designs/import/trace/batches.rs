//! Divides a span that processes a batch of messages into one request for each, because a design has no batches.
//!
//! By the conventions for messaging, such a span links to the span that created each message.

use std::collections::BTreeSet;

use super::components::Components;
use super::remark_on;
use super::requests::{Request, Wait};
use super::spans::SpanKind;
use super::tree::Tree;
use crate::gather::Gather;

/// The requests of one batch, which follow each other. At first, the first has all the calls and all the time.
pub struct Batch {
    pub first: usize,
    pub size: usize,
}

/// For each message of a consumer's span, the span that created it, if the trace has that.
pub fn messages(tree: &Tree, consumer: usize) -> Vec<Option<usize>> {
    let is_producer = |at: &usize| tree.spans[*at].kind == SpanKind::Producer;
    let parent = tree.parents[consumer].filter(is_producer);

    let mut messages: Vec<Option<usize>> = parent.map(Some).into_iter().collect();
    let mut seen: BTreeSet<usize> = parent.into_iter().gather();
    for link in &tree.links[consumer] {
        // A span may also link to its surroundings, such as the poll that has fetched its message.
        let is_message = match *link {
            Some(linked) => {
                let is_foreign = tree.spans[linked].service != tree.spans[consumer].service;
                (is_producer(&linked) || is_foreign && parent.is_none()) && seen.insert(linked)
            }
            None => parent.is_none(),
        };
        messages.extend(is_message.then_some(*link));
    }
    messages
}

/// Gives each request of a batch its share of the calls, and of the time in between.
pub fn divide(requests: &mut [Request], batches: &[Batch]) {
    for (nth, &Batch { first, size }) in batches.iter().enumerate() {
        let calls = std::mem::take(&mut requests[first].calls);
        let (count, mut own_time) = (calls.len(), requests[first].took);
        for (at, call) in calls.into_iter().enumerate() {
            // Calls for the whole batch go to each of its places in turn.
            let owner = first + if count < size { nth % size } else { at * size / count };
            requests[call.to].caller = Some(owner);
            requests[owner].calls.push(call);
        }

        let members = &mut requests[first..first + size];
        for request in members.iter_mut() {
            let awaited = request.calls.iter().filter(|call| call.wait == Wait::Yes);
            let end = awaited.map(|call| call.end).max();
            request.start = request.calls.first().map_or(request.start, |call| call.start);
            request.took = end.map_or(0, |end| end.saturating_sub(request.start));
            own_time = own_time.saturating_sub(request.took);
        }
        members.iter_mut().for_each(|request| request.took += own_time / size as u64);
    }
}

/// Names the services with batches, and those whose links the design lacks.
pub fn remark(components: &mut Components, tree: &Tree, requests: &[Request], batches: &[Batch]) {
    let consumers: BTreeSet<usize> =
        batches.iter().map(|batch| requests[batch.first].component).gather();
    let head =
        "These process batches; here, each event takes its share of a batch's time and calls";
    remark_on(&mut components.graph, head, consumers);

    // The spans that acknowledge messages link to them too.
    let consuming: BTreeSet<usize> = requests
        .iter()
        .filter(|request| request.source.is_some())
        .map(|request| request.component)
        .gather();
    let (mut producers, mut linking) = (BTreeSet::new(), BTreeSet::new());
    for (span, links) in tree.spans.iter().zip(&tree.links) {
        let component = components.of_service[span.service];
        let is_foreign = |linked: &usize| tree.spans[*linked].service != span.service;
        match span.kind {
            SpanKind::Producer if span.is_batch => _ = producers.insert(component),
            SpanKind::Producer | SpanKind::Consumer | SpanKind::Receiver => {}
            _ if links.iter().flatten().any(is_foreign) && !consuming.contains(&component) => {
                _ = linking.insert(component)
            }
            _ => {}
        }
    }
    remark_on(
        &mut components.graph,
        "These publish batches, each of which is one event here",
        producers,
    );
    let head =
        "These link to spans of other services without consuming a message, which is no call here";
    remark_on(&mut components.graph, head, linking);
}
