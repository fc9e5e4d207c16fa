//! Advice in words, for changes that no edit can express: another query, another key, another block.
//!
//! | the run shows | the advice |
//! |---|---|
//! | a loop of calls or queries | batch them |
//! | most of the backlog at one partition, shard or replica | choose another partition key |
//! | many waits for a few rows | split them |
//! | a store that is saturated by reads of a few keys | add a cache |
//! | no repair, and a needed dependency that fails or is too slow | take it out of the request |
//! | no repair, and calls in a row, a missing compensation or a `send` | run them in parallel; add the compensation; use an outbox |

use kernel::prose::duration;
use kernel::time::Duration;
use language::edit::{Advice, Callee};
use pattern::statistics::NodeStatus;

use super::capacity::caches;
use super::correctness::{compensations, facts};
use super::survey::{Handler, Link, Part, Survey};
use crate::quantity::Keys;
use crate::text::tree::{Act, Claim, Kind, Request, Step};
use crate::text::walk::flatten;

/// From this many repetitions on, a loop of calls is worth a batch.
const BATCH_MIN: u16 = 5;
/// From this percentage on, an edge has to do with the failure.
const SUSPECT: u64 = 60;
/// From this backlog on, its distribution is more than chance.
const BACKLOG_MIN: u32 = 10;
/// With no more keys than this, each is hot.
const FEW_KEYS: u32 = 20;

/// The advice for a failing run. `is_about_load` says whether latency and capacity matter to the broken promise.
pub fn advise(survey: &Survey, is_about_load: bool) -> Vec<Advice> {
    let suspicions = survey.links.iter().zip(survey.suspicions());
    let suspects: Vec<&Link> = suspicions
        .filter(|(_, percent)| is_about_load && *percent >= SUSPECT)
        .map(|(link, _)| link)
        .collect();
    let is_busy = |part: Part| suspects.iter().any(|link| link.to.name() == part.name());
    let busy = || survey.parts.iter().copied().filter(|part| is_busy(*part));
    let brokers =
        survey.parts.iter().copied().filter(|part| is_about_load && part.is(Kind::Broker));

    let mut causes: Vec<String> = Vec::new();
    let handlers = || survey.handlers().filter(|handler| is_busy(handler.part));
    causes.extend(handlers().flat_map(|handler| batches(survey, handler)));
    causes.extend(
        busy()
            .filter(|part| !part.is(Kind::Broker))
            .chain(brokers)
            .filter_map(|part| hot_key(survey, part)),
    );
    if causes.is_empty() {
        causes.extend(busy().filter_map(|part| missing_cache(survey, part)));
    }

    let mut last_resorts: Vec<String> = Vec::new();
    last_resorts.extend(suspects.iter().filter_map(|link| dependency(survey, link)));
    last_resorts.extend(handlers().filter_map(|handler| in_a_row(survey, handler)));
    last_resorts.extend(missing_compensations(survey));
    last_resorts.extend(survey.handlers().filter_map(|handler| fire_and_forget(survey, handler)));

    let advice = |is_last_resort| move |text| Advice { text, is_last_resort };
    causes
        .into_iter()
        .map(advice(false))
        .chain(last_resorts.into_iter().map(advice(true)))
        .collect()
}

fn title(handler: Handler) -> String {
    format!("{}.{}", handler.part.name(), handler.operation.name.text)
}

/// The mean time of a request of an operation, without faults.
fn usual_time(survey: &Survey, handler: Handler, request: &Request) -> Option<Duration> {
    survey.link(handler.part.name(), &request.block().text)?.metrics.healthy.latency.mean()
}

/// The N+1 problem: a loop with a round trip in each turn.
fn batches(survey: &Survey, handler: Handler) -> Vec<String> {
    let batch = |step: &Step| {
        let Act::Repeat(times @ BATCH_MIN.., body) = &step.act else { return None };
        let body = flatten(body);
        // A loop that can end early tries one thing again.
        (!body.iter().any(|step| matches!(step.act, Act::Return(_)))).then_some(())?;
        let request = body.iter().flat_map(|step| step.act.requests()).next()?;

        let total = duration(usual_time(survey, handler, request)? * u64::from(*times));
        let what = match request {
            Request::Operation(call) => format!("calls of {}", Callee::of(call)),
            _ => format!("queries of {}", request.block().text),
        };
        Some(format!(
            "Batch the {times} {what} in {} into one. They run one after the other, and take about {total} together.",
            title(handler)
        ))
    };
    handler.operation.all_steps().into_iter().filter_map(batch).collect()
}

/// Whether some keys of the requests that reach a block are much more frequent than others.
fn has_skewed_keys(survey: &Survey, part: Part) -> bool {
    let is_skewed = |load: Part| {
        let keys: Keys = load.block.settings.get("keys");
        load.has("hot") || matches!(keys, Keys::Zipf(_)) || keys.count() <= FEW_KEYS
    };
    let mut callers = survey.upstream(&[part.name()]).into_iter().map(|link| link.from);
    callers.any(|caller| caller.is(Kind::Load) && is_skewed(caller))
}

/// The percentage of a backlog that its largest part has, if that is most of it, and far more than an even share.
fn hot_share(backlogs: &[u32]) -> Option<u32> {
    let (total, largest) = (backlogs.iter().sum::<u32>(), *backlogs.iter().max()?);
    let share = (100 * u64::from(largest)).checked_div(total.into())? as u32;
    let even = 100 / backlogs.len() as u32;
    (largest >= BACKLOG_MIN && share > (100 + even) / 2).then_some(share)
}

/// One partition, shard, replica or row has most of the work.
fn hot_key(survey: &Survey, part: Part) -> Option<String> {
    let (name, nodes) = (part.name(), &part.metrics.failing.nodes);
    (!part.is_faulty).then_some(())?;
    let is_skewed = has_skewed_keys(survey, part);
    let in_flight = |nodes: &[NodeStatus]| nodes.iter().map(|node| node.gauges.in_flight).sum();
    let backlogs =
        |nodes_each: u64| nodes.chunks(nodes_each as usize).map(in_flight).collect::<Vec<u32>>();

    let lock_waits: u32 = nodes.iter().map(|node| node.lock_waits).sum();
    let callers = survey.callers(name);
    let writers = || survey.handlers().flat_map(|handler| handler.operation.all_steps());
    let has_fixed_row = writers().flat_map(|step| step.act.writes()).any(|write| {
        write.row.block.text == name
            && write.row.key.as_ref().is_some_and(|key| key.variables.is_empty())
    });
    let has_other_cause = survey.parts.iter().any(|other| other.is_faulty && !other.is(Kind::Load));
    if lock_waits >= BACKLOG_MIN && (is_skewed || has_fixed_row) && !has_other_cause {
        return Some(format!(
            "Split the hot rows of {name} into several, or combine their writes. {lock_waits} statements wait for a lock, and the writes of one row take turns however many workers or shards there are."
        ));
    }

    let is_routed_by_key = |link: &&Link| {
        use crate::text::tables::Balance::{self, Hash, Modulo, Sticky};
        matches!(link.settings.choice("balance", Balance::ALL), Hash | Modulo | Sticky)
    };
    let (backlogs, noun) = match part.block.kind {
        Kind::Broker => (
            nodes
                .iter()
                .map(|node| &node.partition_lags)
                .max_by_key(|lags| lags.iter().sum::<u32>())?
                .clone(),
            "partition",
        ),
        Kind::Store => (backlogs(part.count("replicas")), "shard"),
        Kind::Service if callers.iter().any(is_routed_by_key) => (backlogs(1), "replica"),
        _ => return None,
    };
    let share = hot_share(&backlogs).filter(|_| is_skewed)?;
    let or_cache = if part.is(Kind::Store) && is_mostly_read(survey, part) {
        ", or cache the hot keys"
    } else {
        ""
    };
    Some(format!(
        "Choose another partition key for {name}, or add a suffix to the hot keys{or_cache}. One of its {} {noun}s has {share}% of the backlog, and more {noun}s do not divide one key.",
        backlogs.len()
    ))
}

/// Whether some operation reads a store without a cache, and does not write it.
fn is_mostly_read(survey: &Survey, store: Part) -> bool {
    let only_reads = |handler: Handler| {
        let requests =
            handler.operation.all_steps().into_iter().flat_map(|step| step.act.requests());
        let mut own = requests.filter(|request| request.block().text == store.name());
        handler.uses(store.name())
            && own.all(|request| matches!(request, Request::Read(..) | Request::Scan(..)))
    };
    caches(survey, store.name()).is_empty() && survey.handlers().any(only_reads)
}

/// A store that only serves reads is saturated by them.
fn missing_cache(survey: &Survey, store: Part) -> Option<String> {
    let mut writes = survey.tree.all_steps().flat_map(|step| step.act.writes());
    let applies = store.is(Kind::Store)
        && !store.is_faulty
        && store.metrics.is_saturated()
        && has_skewed_keys(survey, store)
        && is_mostly_read(survey, store)
        && !writes.any(|write| write.row.block.text == store.name());
    applies.then(|| format!("Put a cache in front of {}. Reads wait for its workers, and a few keys get most of them.", store.name()))
}

/// The longest latency that the broken promise allows.
fn allowed_latency(survey: &Survey) -> Option<Duration> {
    match survey.claim? {
        Claim::Answered { within, .. } | Claim::Percentile { below: within, .. } => Some(*within),
        _ => None,
    }
}

/// Requests need a block that fails, or that is too slow by itself.
fn dependency(survey: &Survey, link: &Link) -> Option<String> {
    let (from, to) = (link.from.name(), link.to.name());
    (!link.is_delivery() && !link.to.is(Kind::Load)).then_some(())?;

    let usual = link.metrics.usual(990);
    if link.to.is(Kind::External) && allowed_latency(survey).is_some_and(|allowed| usual >= allowed)
    {
        return Some(format!(
            "Take {to} out of the request: cache its results, or call it from a queue. Without any fault its p99 is {}, more than the promise allows.",
            duration(usual)
        ));
    }
    (link.to.is_faulty && link.from.is(Kind::Service) && !link.to.is(Kind::Broker)).then(|| {
        let second = if link.to.is(Kind::External) { "add a second provider, " } else { "" };
        format!("{from} waits for {to}, which the fault hits. To do without it for that long, {second}serve reads from a cache, or accept the work into a queue and finish it later.")
    })
}

/// Calls that take too long together, although none does alone.
fn in_a_row(survey: &Survey, handler: Handler) -> Option<String> {
    let time = |step: &Step| match &step.act {
        Act::Call { requests, into: None, .. } if step.guard.is_none() => match &requests[..] {
            [request @ (Request::Operation(_) | Request::Read(..))] => {
                usual_time(survey, handler, request)
            }
            _ => None,
        },
        _ => None,
    };
    let times: Vec<u64> =
        handler.operation.steps.iter().filter_map(time).map(|time| time.0).collect();
    let (total, longest) = (Duration(times.iter().sum()), Duration(*times.iter().max()?));

    let allowed = allowed_latency(survey)?;
    (longest < allowed && total * 4 > allowed * 3 && total * 2 > longest * 3).then(|| {
        format!(
            "Make the {} calls of {} at the same time, with “&”, if none depends on another. In a row they take about {}, and the slowest takes {}.",
            times.len(), title(handler), duration(total), duration(longest)
        )
    })
}

/// Something has to follow from a call that nobody waits for.
fn fire_and_forget(survey: &Survey, handler: Handler) -> Option<String> {
    matches!(survey.claim?, Claim::LeadsTo(..) | Claim::ExactlyOnce { .. }).then_some(())?;
    let sent = handler.operation.all_steps().into_iter().find_map(|step| match &step.act {
        Act::Send(Request::Operation(call)) => Some(Callee::of(call)),
        _ => None,
    })?;
    Some(format!(
        "Replace “send {sent}” in {} with an event from an outbox, which is delivered until it is processed. Nothing remembers a call that nobody waits for.",
        title(handler)
    ))
}

/// A fact has to be taken back, and no operation does that.
fn missing_compensations(survey: &Survey) -> Vec<String> {
    let Some(Claim::Equal(one, other, _)) = survey.claim else { return Vec::new() };
    let mut all = Vec::new();
    for handler in survey.handlers() {
        let requests =
            handler.operation.all_steps().into_iter().flat_map(|step| step.act.requests());
        let mut requests: Vec<&Request> = requests.collect();
        // Nothing fails after the last request.
        requests.pop();
        for request in requests {
            let Request::Operation(written) = request else { continue };
            let (call, Some(callee)) = (Callee::of(written), survey.part(&written.block.text))
            else {
                continue;
            };
            let mut stated = survey.serving(callee, Some(&written.operation.text)).flat_map(facts);
            let fact = stated.find(|(fact, _)| [&one.text, &other.text].contains(&&fact.name.text));
            if let Some((fact, _)) = fact.filter(|_| compensations(callee, &call).is_empty()) {
                all.push(format!(
                    "Give {} an operation that takes back “{}”, and name it with “undo” after {call} in {}.",
                    call.block, fact.name.text, title(handler)
                ));
            }
        }
    }
    all
}
