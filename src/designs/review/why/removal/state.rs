//! Takes away what the evidence about events, effects and data shows.

use language::limits;
use language::model::{Commit, Mode};
use pattern::architecture::Kind as Block;
use pattern::telemetry::Reason;

use super::load::{AMPLE, of_calls};
use super::*;
use crate::why::evidence::*;

pub fn of_events(events: &Events, all: &[Finding], case: &Case) -> Options {
    let system = &case.system;
    match *events {
        Events::Consumers(ref consumers) if consumers.is_slower => {
            vec![spare(consumers.callee.into_iter().chain([consumers.edge.to]), case)]
        }
        Events::Consumers(ref consumers) => {
            let partitions = system.partitions(consumers.edge.from).map(usize::from);
            vec![match partitions.filter(|partitions| consumers.concurrent >= *partitions) {
                Some(partitions) => {
                    Owner::Block(consumers.edge.from).set("partitions", partitions * AMPLE.0)
                }
                None => no_work(consumers.callee.unwrap_or(consumers.edge.to), case),
            }]
        }
        Events::Full { broker, rejects } => {
            vec![Owner::Block(broker).unset([("max-length", rejects), ("capacity", !rejects)])]
        }
        Events::PollTimeout { edge, .. }
        | Events::Rebalanced { edge, .. }
        | Events::Redelivered { edge, after: Delivery { fate: Fate::Overdue, .. }, .. } => {
            vec![no_timeout(edge)]
        }
        Events::Redelivered {
            edge, times, after: Delivery { fate: Fate::Failed(_), .. }, ..
        } => {
            // Without retries, an edge from a broker redelivers forever.
            let limited = Owner::Edge(edge).suppose(Premise::OneRedelivery(edge), "retries", 1);
            if times > 1 { vec![limited] } else { no_failure(all, case) }
        }
        Events::Redelivered { edge, .. } | Events::Stranded { edge, .. } => {
            vec![spare_ends(edge, case), no_crash(edge.to)]
        }
        Events::Backlog { edge, .. } => vec![spare_ends(edge, case)],
        Events::DeadLetter { edge, deliveries: 0, .. } => {
            vec![Owner::Block(edge.from).unset([("max-length", true), ("overflow", true)])]
        }
        Events::DeadLetter { edge, .. } => vec![Owner::Edge(edge).set("retries", "")],
        Events::CommittedEarly { edge, .. } => vec![commit_after(edge, system)],
        Events::Discarded { edge, .. } => vec![no_reject(edge.to)],
        Events::LostInFailover { edge, .. } => {
            vec![Owner::Block(edge.from).set("acks", "majority")]
        }
    }
}

/// Lets the consumers at the end of an edge commit an event only when they have processed it.
fn commit_after(edge: Edge, system: &System) -> Option<Removal> {
    let groups = &system.broker(edge.from)?.subscriptions;
    let early = system.model.blocks[edge.to].operations.iter().filter(|operation| {
        operation.consumer.is_some_and(|consumer| {
            usize::from(system.model.edge(consumer.edge).from) == edge.from
                && groups[usize::from(consumer.subscription)].commit == Commit::Before
        })
    });
    settings(
        early.map(|operation| {
            Owner::Operation(edge.to, operation.name.clone()).with("commit", "after")
        }),
    )
}

pub fn of_effects(effects: &Effects, all: &[Finding], case: &Case) -> Options {
    let system = &case.system;
    // Once an edge stops retrying, its errors reach callers that may retry in its place.
    let no_retries =
        |edge| vec![single_attempts([edge], system), single_attempts(call_edges(system), system)];

    match *effects {
        Effects::InDoubt(ref doubt) if doubt.is_retried => no_retries(doubt.edge),
        Effects::InDoubt(ref doubt) if doubt.reason == Reason::Timeout => {
            vec![no_timeout(doubt.edge)]
        }
        Effects::Repeated { edge, ref how, .. } => match how {
            Repetition::Hedge | Repetition::Retry | Repetition::Transaction => no_retries(edge),
            Repetition::Calls(..) => vec![single_call(edge, system)],
            Repetition::Saga(node) => vec![spare([system.block_of(*node)], case)],
            Repetition::Duplicate | Repetition::Publish => vec![spare_ends(edge, case)],
            Repetition::Steps(_) => Vec::new(),
        },
        Effects::Interrupted { node, by: Interruption::Death, .. } => {
            vec![spare([system.block_of(node)], case), no_crash(system.block_of(node))]
        }
        Effects::InDoubt(_)
        | Effects::Interrupted { .. }
        | Effects::Dropped { .. }
        | Effects::Unmatched { .. } => no_failure(all, case),
        Effects::StuckOutbox { edge, .. } => vec![spare_ends(edge, case)],
        Effects::Done { .. }
        | Effects::Unfinished { .. }
        | Effects::Skipped { .. }
        | Effects::Recurs { .. } => Vec::new(),
    }
}

/// Keeps the call from failing that has cut a request or a delivery short. The other findings say where its error begins.
fn no_failure(all: &[Finding], case: &Case) -> Options {
    let origins = all.iter().rev().filter_map(|finding| match &finding.evidence {
        Evidence::Calls(
            calls @ (Calls::Errors { .. }
            | Calls::Rejected { .. }
            | Calls::HeldBack { .. }
            | Calls::TimedOut { .. }),
        ) => Some(calls),
        _ => None,
    });
    let sites = all.iter().rev().map(|finding| finding.evidence.site(&case.system));
    let on_path = sites.flat_map(|site| [site.edge.map_or(site.block, |edge| edge.to), site.block]);
    let anywhere = 0..case.system.architecture.blocks.len();

    origins
        .flat_map(|calls| of_calls(calls, case))
        .chain([spare(on_path.chain(anywhere), case)])
        .collect()
}

/// Keeps a replica or a cache from lagging behind.
fn fresh(block: BlockId, system: &System) -> Option<Removal> {
    match system.kind(block) {
        Block::Cache => Owner::Block(block).suppose(Premise::NoEntries(block), "ttl", INSTANT),
        _ => Owner::Block(block).set("mode", "sync").filter(|_| {
            system
                .store(block)
                .is_some_and(|store| store.has_backups() && store.mode == Mode::Async)
        }),
    }
}

/// Lets the caller of an edge access its store, and perhaps another, in one transaction.
fn transaction(edge: Edge, other: BlockId, system: &System) -> Option<Removal> {
    let stores = [edge.to, other];
    let alteration = Alteration::Transaction(stores.map(|store| name(store, system).into()));
    alter(edge.from, alteration, Premise::Transaction(edge.from, stores))
}

pub fn of_data(data: &Data, case: &Case) -> Options {
    let system = &case.system;
    match *data {
        Data::Overwrite(ref write) => match write.stale_source {
            Some(node) => vec![fresh(system.block_of(node), system)],
            None => vec![
                transaction(write.edge, write.edge.to, system),
                even_keys(limits::KEYS, system),
            ],
        },
        Data::Lagging { node, .. } | Data::StaleEntry { node, .. } => {
            vec![fresh(system.block_of(node), system)]
        }
        Data::EarlyInvalidation { edge, store, .. } => {
            let late = Alteration::Invalidation {
                store: name(store, system).into(),
                cache: name(edge.to, system).into(),
            };
            vec![alter(edge.from, late, Premise::LateInvalidation(edge)), fresh(edge.to, system)]
        }
        Data::Expired { edge, .. } => vec![spare_ends(edge, case)],
        Data::Branch(ref branch) => of_branch(branch, case),
        Data::Lost { old, new, .. } if old != new => vec![fresh(system.block_of(old), system)],
        Data::Lost { old: node, .. } | Data::TakesOver { from: node, .. } => {
            vec![spare([system.block_of(node)], case)]
        }
        Data::OldLeader { store, .. } => vec![Owner::Block(store).set("fencing", "on")],
        Data::Overtakes { broker: Some(queue), .. } if system.partitions(queue).is_none() => {
            vec![Owner::Block(queue).set("partitions", AMPLE.0), even_keys(limits::KEYS, system)]
        }
        Data::Overtakes { .. } | Data::LateWrite { .. } => vec![even_keys(limits::KEYS, system)],
        Data::SeparateCommits { edge, next, .. } => {
            vec![next.and_then(|(other, _)| transaction(edge, other, system))]
        }
        Data::Read { .. } | Data::Blind { .. } | Data::LeaseExpired { .. } => Vec::new(),
    }
}

fn of_branch(branch: &Branch, case: &Case) -> Options {
    let (system, edge) = (&case.system, branch.edge);
    match branch.why {
        Missed::Stale => vec![fresh(system.block_of(branch.source), system)],
        Missed::Early => vec![transaction(edge, edge.to, system), even_keys(limits::KEYS, system)],
        Missed::Uncommitted => {
            let writers = call_edges(system).filter(|other| other.to == edge.to);
            writers.map(|writer| no_locks(writer.from)).collect()
        }
        Missed::Forgotten => vec![spare([edge.to], case), lasting_entries(edge.to)],
    }
}
