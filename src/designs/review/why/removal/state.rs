//! Takes away what the evidence about events, effects and data shows.

use language::edit::Rewrite;
use language::keys::{self, key_name};
use language::limits;
use language::model::{Commit, Mode};
use pattern::architecture::Kind as Block;
use pattern::language::Subject;
use pattern::telemetry::Reason;

use super::flaws::{persistence, quick_redelivery};
use super::load::{AMPLE, of_calls};
use super::*;
use crate::why::evidence::*;

pub fn of_events(events: &Events, all: &[Finding], case: &Case) -> Options {
    let system = &case.system;
    match *events {
        Events::Consumers(ref consumers) if consumers.is_slower => {
            let Edge { from, to } = consumers.edge;
            let broker = Owner::Block(from);
            let mut ample = vec![
                Owner::Block(to).with(keys::WORKERS, AMPLE.1),
                broker.with(keys::PREFETCH, AMPLE.1),
            ];
            if let Some(partitions) = system.partitions(from).map(usize::from) {
                let partitions = (partitions * AMPLE.0 * AMPLE.0).min(AMPLE.1);
                ample.extend([
                    broker.with(keys::PARTITIONS, partitions),
                    broker.with(keys::POLL, "per-partition"),
                ]);
            }
            vec![supposing(Premise::AmpleConsumers(to), ample)]
        }
        Events::Consumers(ref consumers) => {
            let partitions = system.partitions(consumers.edge.from).map(usize::from);
            vec![match partitions.filter(|partitions| consumers.concurrent >= *partitions) {
                Some(partitions) => {
                    Owner::Block(consumers.edge.from).set(keys::PARTITIONS, partitions * AMPLE.0)
                }
                None => no_work(consumers.callee.unwrap_or(consumers.edge.to), case),
            }]
        }
        Events::Crowded(ref crowding) => vec![own_queue(crowding, system)],
        Events::Full { broker, rejects } => {
            vec![
                Owner::Block(broker)
                    .unset([(key_name::MAX_LENGTH, rejects), (key_name::CAPACITY, !rejects)]),
            ]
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
            let limited = Owner::Edge(edge).suppose(Premise::OneRedelivery(edge), keys::RETRIES, 1);
            let first = if times > 1 { vec![limited] } else { no_failure(all, case) };
            [first, no_repetition(edge, all, system)].concat()
        }
        Events::Redelivered { edge, after: Delivery { fate: Fate::Duplicated, .. }, .. } => {
            let single = Owner::Block(edge.from).set(keys::DUPLICATES, "0%");
            [no_repetition(edge, all, system), vec![single]].concat()
        }
        Events::Redelivered { edge, .. } | Events::Stranded { edge, .. } => {
            let sooner = supposing(Premise::QuickRedelivery(edge), quick_redelivery(edge, case));
            [no_repetition(edge, all, system), vec![no_crash(edge.to), sooner]].concat()
        }
        Events::Backlog { .. } => Vec::new(),
        Events::DeadLetter { edge, deliveries: 0, .. } => {
            vec![
                Owner::Block(edge.from)
                    .unset([(key_name::MAX_LENGTH, true), (key_name::OVERFLOW, true)]),
            ]
        }
        Events::DeadLetter { edge, .. } => vec![Owner::Edge(edge).set(keys::RETRIES, "")],
        Events::CommittedEarly { edge, .. } => vec![commit(edge, Commit::After, system)],
        Events::Discarded { edge, .. } => vec![no_reject(edge.to)],
        Events::LostInFailover { edge, .. } => {
            vec![Owner::Block(edge.from).set(keys::ACKS, "majority")]
        }
    }
}

/// Moves the jobs of an event to a queue of their own, and to one further worker.
fn own_queue(crowding: &Crowding, system: &System) -> Option<Removal> {
    let Edge { from, to } = crowding.edge;
    let operation = Owner::Operation(to, system.declared(to, &crowding.operation)?.name.clone());
    let mut settings =
        vec![Owner::Block(from).with(keys::SHARED_QUEUE, ""), operation.with(keys::PREFETCH, 1)];
    if let workers @ 1.. = system.service(to)?.workers().workers {
        settings.push(Owner::Block(to).with(keys::WORKERS, workers.saturating_add(1)));
    }
    supposing(Premise::OwnQueue(to), settings)
}

/// Keeps a redelivery from repeating an effect, if the findings show one.
fn no_repetition(edge: Edge, all: &[Finding], system: &System) -> Options {
    let Some(block) = all.iter().find_map(|finding| match finding.evidence {
        Evidence::Effects(Effects::Done { node, .. }) => Some(system.block_of(node)),
        _ => None,
    }) else {
        return Vec::new();
    };
    let inbound = call_edges(system).filter(|call| call.to == block && block != edge.to);
    vec![
        settings(inbound.map(|call| Owner::Edge(call).with(keys::IDEMPOTENT, "on"))),
        commit(edge, Commit::Before, system),
    ]
}

/// Changes when the consumers at the end of an edge commit an event.
fn commit(edge: Edge, when: Commit, system: &System) -> Option<Removal> {
    let groups = &system.broker(edge.from)?.subscriptions;
    let others = system.model.blocks[edge.to].operations.iter().filter(|operation| {
        operation.consumer.is_some_and(|consumer| {
            usize::from(system.model.edge(consumer.edge).from) == edge.from
                && groups[usize::from(consumer.subscription)].commit != when
        })
    });
    settings(others.map(|operation| {
        Owner::Operation(edge.to, operation.name.clone()).with(keys::COMMIT, when.word())
    }))
}

pub fn of_effects(effects: &Effects, all: &[Finding], case: &Case) -> Options {
    let system = &case.system;
    // Once an edge stops retrying, its errors reach callers that may retry in its place.
    let no_retries = |edge: Edge| match system.store(edge.from) {
        // An outbox retries whatever its edge says.
        Some(_) => vec![Owner::Block(edge.to).set(keys::IDEMPOTENT_PRODUCERS, "on")],
        None => vec![
            single_attempts([edge], system),
            single_attempts(call_edges(system), system),
            Owner::Edge(edge).set(keys::IDEMPOTENT, "on"),
        ],
    };

    match *effects {
        Effects::InDoubt(ref doubt) if doubt.is_retried => no_retries(doubt.edge),
        Effects::InDoubt(ref doubt) if doubt.reason == Reason::Timeout => {
            vec![no_timeout(doubt.edge)]
        }
        Effects::Repeated { edge, ref how, .. } => match how {
            Repetition::Hedge | Repetition::Retry | Repetition::Transaction => no_retries(edge),
            Repetition::Calls(..) | Repetition::Broadcast(_) => vec![single_call(edge, system)],
            Repetition::Saga(_) | Repetition::Duplicate => {
                vec![Owner::Edge(edge).set(keys::IDEMPOTENT, "on")]
            }
            Repetition::Publish => {
                vec![Owner::Block(edge.to).set(keys::IDEMPOTENT_PRODUCERS, "on")]
            }
            Repetition::Steps(_) => Vec::new(),
        },
        Effects::Interrupted { node, ref operation, by: Interruption::Death, .. } => {
            let block = system.block_of(node);
            let declared = system.declared(block, operation).filter(|declared| !declared.is_saga);
            let owner = declared.map(|declared| Owner::Operation(block, declared.name.clone()));
            vec![no_crash(block), owner.and_then(|owner| owner.set(keys::SAGA, "on"))]
        }
        Effects::Interrupted { node, goal: Goal::Balance, .. }
            if let Subject::Sum(stores) = &case.symptom.subject
                && let [one, other] = stores[..] =>
        {
            let edge = Edge { from: system.block_of(node), to: one };
            [vec![transaction(edge, other, system)], no_failure(all, case)].concat()
        }
        Effects::InDoubt(_)
        | Effects::Interrupted { .. }
        | Effects::Dropped { .. }
        | Effects::Unmatched { .. } => no_failure(all, case),
        Effects::StuckOutbox { .. }
        | Effects::Done { .. }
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
    let mut edges = all.iter().rev().filter_map(|finding| finding.evidence.site(&case.system).edge);
    let hit = edges.find(|edge| {
        (case.is_hit(edge.to) || case.is_hit(edge.from)) && case.system.broker(edge.from).is_none()
    });
    let persistence = hit.and_then(|edge| persistence(edge, case));
    origins.flat_map(|calls| of_calls(calls, case)).chain([persistence]).collect()
}

/// Keeps a replica or a cache from lagging behind.
fn fresh(block: BlockId, system: &System) -> Option<Removal> {
    match system.kind(block) {
        Block::Cache => Owner::Block(block).suppose(Premise::NoEntries(block), keys::TTL, INSTANT),
        _ => Owner::Block(block).set(keys::MODE, "sync").filter(|_| {
            system
                .store(block)
                .is_some_and(|store| store.has_backups() && store.mode == Mode::Async)
        }),
    }
}

/// Lets the caller of an edge access its store, and perhaps another, in one transaction.
fn transaction(edge: Edge, other: BlockId, system: &System) -> Option<Removal> {
    let stores = [edge.to, other];
    let names = stores.iter().map(|store| name(*store, system).into()).collect();
    let rewrite = Rewrite::Transaction { stores: names };
    alter(edge.from, Alteration::Rewrite(rewrite), Premise::Transaction(edge.from, stores))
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
        Data::Lagging { edge, node, .. } => {
            let reads = Rewrite::Primary { store: name(edge.to, system).into() };
            vec![
                fresh(system.block_of(node), system),
                alter(edge.from, Alteration::Rewrite(reads), Premise::PrimaryReads(edge)),
                Owner::Block(edge.to).suppose(Premise::PrimaryReads(edge), keys::READS, "primary"),
            ]
        }
        Data::StaleEntry { node, .. } => vec![fresh(system.block_of(node), system)],
        Data::EarlyInvalidation { edge, store, .. } => {
            let late = Alteration::Rewrite(Rewrite::Invalidate {
                store: name(store, system).into(),
                cache: name(edge.to, system).into(),
            });
            vec![alter(edge.from, late, Premise::LateInvalidation(edge)), fresh(edge.to, system)]
        }
        Data::Expired { edge, .. } => {
            let caches = call_edges(system)
                .filter(|call| call.from == edge.from && system.cache(call.to).is_some());
            vec![settings(caches.map(|call| Owner::Block(call.to).with(keys::STALE_ON_ERROR, "")))]
        }
        Data::Branch(ref branch) => of_branch(branch, case),
        Data::Lost { old, new, .. } => {
            let (block, replicas) = (system.block_of(old), system.peers(old).count().max(3));
            let owner = Owner::Block(block);
            let majority =
                [owner.with(keys::REPLICAS, replicas), owner.with(keys::MODE, "majority")];
            vec![fresh(block, system).filter(|_| old != new), settings(majority)]
        }
        Data::OldLeader { node, store, .. } => {
            let holder = system.block_of(node);
            vec![
                Owner::Block(store).set(keys::FENCING, "on"),
                alter(holder, Alteration::LastingLeases, Premise::LastingLeases(holder)),
            ]
        }
        Data::Overtakes { broker: Some(queue), .. } if system.partitions(queue).is_none() => {
            vec![
                Owner::Block(queue).set(keys::PARTITIONS, AMPLE.0),
                even_keys(limits::KEYS, system),
            ]
        }
        Data::Overtakes { .. } | Data::LateWrite { .. } | Data::Blind { .. } => {
            vec![even_keys(limits::KEYS, system)]
        }
        Data::SeparateCommits { edge, next, .. } => {
            vec![next.and_then(|(other, _)| transaction(edge, other, system))]
        }
        Data::Read { .. } | Data::TakesOver { .. } | Data::LeaseExpired { .. } => Vec::new(),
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
        Missed::Forgotten => vec![lasting_entries(edge.to)],
    }
}
