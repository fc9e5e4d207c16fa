//! The cures for events that are late, lost, out of order or delivered again.

use kernel::time::Duration;
use language::edit::{Edit, Problem, Rewrite, Target, setting};
use language::keys::{self, key_name};

use super::sequence::{self, Action, Event};
use super::site::{Site, Sizes, any, guarded, when};
use super::survey::{Handler, Link, Part, Survey};
use crate::editor::graph;
use crate::quantity::Span;
use crate::text::tree::{Act, Claim, Kind, Request, Step};

pub fn prefetch(site: &Site) -> Sizes {
    let workers = site.to.count(keys::WORKERS);
    let resize = |broker: Part, handler: Handler, divisor: u64| {
        let stated = handler.operation.settings.optional(keys::PREFETCH);
        let now =
            stated.or(broker.block.settings.optional(keys::PREFETCH)).map_or(workers, u64::from);
        let size = match site.trouble.problem {
            Problem::Backlog => now.max(workers),
            _ if broker.has(keys::PARTITIONS) => now.div_ceil(divisor),
            // The events of a queue only wait for each other if they outnumber the workers.
            _ => now.min(workers),
        };
        handler.set(keys::PREFETCH, size).filter(|_| size != now)
    };
    let size = |divisor| {
        let batches = site.deliveries().flat_map(|link| {
            link.consumers().map(move |handler| resize(link.from, handler, divisor))
        });
        guarded(batches, site.consumer_keys())
    };
    [5, 25, 100].map(size).into()
}

/// Takes the diagnosed event out of a shared queue. Its `prefetch` then limits how many workers its jobs can take.
pub fn own_queue(site: &Site) -> Sizes {
    let [bulk] = Vec::from_iter(site.handlers())[..] else { return Vec::new() };
    let delivers_it_and_others = |link: &&Link| {
        bulk.operation.broker.as_ref().is_some_and(|broker| broker.text == link.from.name())
            && link.consumers().count() > 1
    };
    let Some(link) = site.deliveries().find(delivers_it_and_others) else { return Vec::new() };

    let shared = link.from.block.settings.optional(keys::SHARED_QUEUE).unwrap_or_default();
    let mut others = Vec::from_iter(shared.iter().map(|event| event.text.as_str()));
    others.retain(|event| *event != bulk.operation.name.text);
    let rest = if others.len() > 1 { others.join(",") } else { String::new() };
    let split = link.from.set(keys::SHARED_QUEUE, rest);

    let size = |quarters: u64| {
        let share = (site.to.count(keys::WORKERS) * quarters / 4).max(1);
        any([split.clone(), bulk.set(keys::PREFETCH, share)])
    };
    [3, 2, 1].map(size).into()
}

pub fn redelivery(site: &Site) -> Sizes {
    // Consumers that are merely busy would get each event twice.
    if site.has(Problem::Backlog) && !site.to.is_faulty {
        return Vec::new();
    }
    let sooner = |link: &Link, time: Duration| match link.from.has(keys::PARTITIONS)
        || link.from.has(keys::PUSH)
    {
        true => {
            let now: Duration = link.from.block.settings.optional(keys::SESSION_TIMEOUT)?;
            link.from.set(keys::SESSION_TIMEOUT, Span(time)).filter(|_| time < now)
        }
        false => link.time_out_after(time.max(link.to.metrics.usual(999) * 3)),
    };
    // A key on the delivery itself would make the next consumer wait for the dead one.
    let mut behind = site.consumer_keys();
    behind.retain(|key| {
        key.as_ref().and_then(Edit::of_edge).is_some_and(|(_, to, _)| to != site.to.name())
    });
    [10, 6, 2]
        .map(|secs| {
            guarded(
                site.deliveries().map(|link| sooner(link, Duration::secs(secs))),
                behind.clone(),
            )
        })
        .into()
}

/// Whether a step crashes the process for some requests only.
pub fn crashes_on_some(site: &Site) -> bool {
    site.to.handlers().any(|handler| {
        let is_crash = |step: &&Step| matches!(step.act, Act::Crash);
        let is_its_purpose =
            handler.operation.steps.iter().filter(is_crash).any(|step| step.guard.is_none());
        handler.operation.all_steps().iter().any(is_crash) && !is_its_purpose
    })
}

pub fn dead_letters(site: &Site) -> Sizes {
    let size = |most| {
        let stubborn =
            site.deliveries().filter(|link| link.retries() == 0 || link.retries() > most);
        any(stubborn.map(|link| link.set(keys::RETRIES, most)))
    };
    // Events that fail because of an outage are not poison.
    let is_outage = site.survey.downstream(site.to.name()).iter().any(|link| link.to.is_faulty);
    when(!is_outage, [3, 1].map(size))
}

/// Whether a broker gives up an event after some deliveries.
pub fn gives_up(site: &Site) -> bool {
    site.deliveries().any(|link| link.retries() > 0)
}

pub fn commit_after(site: &Site) -> Sizes {
    let late = guarded(
        site.to.handlers().map(|handler| handler.set(keys::COMMIT, "after")),
        site.consumer_keys(),
    );
    let in_time = redelivery(site).into_iter().map(|sooner| [late.clone(), sooner].concat());
    [late.clone()].into_iter().chain(in_time).collect()
}

pub fn backpressure(site: &Site) -> Sizes {
    let bounded = site.deliveries().filter(|link| link.from.has(keys::MAX_LENGTH));
    vec![any(bounded.map(|link| link.from.set(keys::OVERFLOW, "reject")))]
}

pub fn partition_by_key(site: &Site) -> Sizes {
    let size = |each: u64| {
        let upstream = site.survey.upstream(site.to.name()).into_iter();
        let queues =
            upstream.filter(|link| link.from.is(Kind::Broker) && !link.from.has(keys::PARTITIONS));
        any(queues
            .map(|link| link.from.set(keys::PARTITIONS, each * link.to.count(keys::REPLICAS))))
    };
    [4, 16].map(size).into()
}

/// Each way to commit an operation's event with one of its writes. The rules tell which write is the right one.
fn outboxes<'a>(survey: &Survey<'a>, handler: Handler<'a>) -> Sizes {
    let mut stores = graph::distinct(handler.requests().map(|request| &request.block().text));
    stores.retain(|name| survey.is(name, Kind::Store));

    let mut sizes = Vec::new();
    for event in handler.calls().filter(|call| survey.is(&call.block, Kind::Broker)) {
        for &store in &stores {
            let moved =
                handler.rewrite(&Rewrite::Outbox { store: store.clone(), event: event.clone() });
            // With the default timeout, one lost message would hold up the relay for long.
            let relay = Target::Edge { from: store.clone(), to: event.block.clone() };
            let timeout = setting(
                relay,
                &survey.tree.edge_settings(store, &event.block),
                key_name::TIMEOUT,
                "1s",
            );
            let keys = survey.callees(&event.block).into_iter().flat_map(|link| survey.keys(link));
            sizes.push([moved, timeout].into_iter().chain(keys).collect());
        }
    }
    sizes
}

/// For the operations of the block, or else for those that use it.
pub fn outbox(site: &Site) -> Sizes {
    let is_passive = site.to.block.operations.is_empty();
    let handlers = site.handlers().chain(site.users().filter(|_| is_passive));
    let publishers = handlers.filter(|handler| !is_owed_before_publishing(site.survey, *handler));
    let sizes = publishers.flat_map(|handler| outboxes(site.survey, handler));
    when(site.has(Problem::HalfDone) || site.to.is(Kind::Broker), sizes)
}

/// Whether an operation states the promised fact before its first event, so that no outbox can save that fact.
fn is_owed_before_publishing(survey: &Survey, handler: Handler) -> bool {
    let Some(Claim::LeadsTo(_, owed, _) | Claim::ExactlyOnce { fact: owed, .. }) = survey.claim
    else {
        return false;
    };
    let is_event = |request: &Request| survey.is(&request.block().text, Kind::Broker);
    let publishes = |step: &Step| step.act.requests().into_iter().any(is_event);
    let mut earlier = handler.operation.all_steps().into_iter().take_while(|step| !publishes(step));
    earlier.any(|step| step.facts().any(|fact| fact.text == owed.text))
}

/// An outbox for an event that a transaction publishes before it commits, and whose consumer reads the block.
pub fn after_commit(site: &Site) -> Sizes {
    let readers = site.survey.upstream(site.to.name());
    let is_early = |event: &Event| {
        let Action::Call(callee, _) = event.action else { return false };
        event.is_under_lock && readers.iter().any(|link| link.from.name() == callee)
    };
    let writers = site.users().filter(|handler| {
        handler.writes(site.to.name()) && sequence::of(site.survey, *handler).iter().any(is_early)
    });
    writers.flat_map(|handler| outboxes(site.survey, handler)).collect()
}
