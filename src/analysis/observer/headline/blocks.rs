//! What the metrics of a design's blocks add to a headline: harm that the totals of its requests hide.

use kernel::prose::{count, number};
use kernel::time::Duration;
use pattern::statistics::{Counted, Statistics, counters, failing_operation, outcomes};

use super::{Clause, Kind, Tone};
use crate::Service;

/// The work that a design has given up after the response, which no user waits for.
pub(super) fn abandoned_work(parts: &[Statistics]) -> Vec<Clause> {
    let nodes = parts.iter().flat_map(|part| &part.nodes);
    let dead_letters: u64 = nodes.map(|node| u64::from(node.dead_letters)).sum();
    let calls = parts
        .iter()
        .flat_map(counters)
        .filter(|counter| counter.subject == Counted::UnsuccessfulAsyncCalls);

    let kinds = [
        (dead_letters, "event", "went to a dead-letter queue"),
        (
            calls.map(|counter| counter.total).sum(),
            "asynchronous call",
            "failed or got no response",
        ),
    ];
    let clause = |(size, noun, verb): (u64, &str, &str)| {
        let lead = format!("{} {verb}", count(size, noun));
        (size > 0).then(|| Clause::new(Kind::Failures, Tone::Warning, lead).about(size))
    };
    kinds.into_iter().filter_map(clause).collect()
}

/// The load most of whose requests have failed, if the traffic of others hides that: ` (3 of 3 from payroll)`.
pub(super) fn hidden_load(parts: &[Statistics], service: &Service) -> Option<String> {
    let loads = parts.iter().filter(|part| part.kind == "load");
    let (load, failed) = mostly_failing(loads)
        .filter(|_| (service.failed + service.rejected) * 2 < service.requests)?;
    Some(format!(" ({} of {} from {})", number(failed), number(load.requests), load.name))
}

/// The one operation that accounts for all failures: `, all of them at shop.order`.
pub(super) fn only_operation(parts: &[Statistics], service: &Service) -> Option<String> {
    let harmed = service.failed + service.rejected + service.degraded;
    let load = parts.iter().find(|part| part.kind == "load" && outcomes(part).failed == harmed)?;
    let all = if harmed > 1 { ", all of them" } else { "," };
    Some(format!("{all} at {}", failing_operation(load)?))
}

/// How long the slowest event of a design took until it was processed.
pub(super) fn slowest_delivery(parts: &[Statistics]) -> Duration {
    let all = parts.iter().flat_map(counters);
    let deliveries = all.filter(|counter| counter.subject == Counted::SlowestDelivery);
    Duration(deliveries.map(|counter| counter.total).max().unwrap_or(0))
}

/// A block that fails most of its calls, although no user gets an error: a consumer that commits first, for example.
pub(super) fn failing_block(parts: &[Statistics]) -> Option<Clause> {
    let blocks = parts.iter().filter(|part| !matches!(part.kind, "load" | "edge"));
    let (block, failed) = mostly_failing(blocks)?;
    let lead =
        format!("{} of {} to {} failed", number(failed), count(block.requests, "call"), block.name);
    let detail = ", although no user got an error";
    let title = format!("{lead}{detail}");
    Some(Clause {
        detail: detail.into(),
        ..Clause::new(Kind::Failures, Tone::Warning, lead).about(failed).titled(title)
    })
}

fn mostly_failing<'a>(
    parts: impl Iterator<Item = &'a Statistics>,
) -> Option<(&'a Statistics, u64)> {
    parts
        .map(|part| (part, outcomes(part).failed))
        .find(|(part, failed)| failed * 2 > part.requests)
}
