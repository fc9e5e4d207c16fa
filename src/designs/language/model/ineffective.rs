//! Warnings about settings that the parser accepts in a place where they can never change a run.
//!
//! A setting that only waits for another, like `backoff` without retries, gets none: two designs should be able to differ
//! in one word. Neither do the settings of a profile. The engine's `tests/settings.rs` runs every setting in every place,
//! and fails if one has neither an effect nor a warning, or has both.

use pattern::diagnostic::{Located, Message};

use super::compile::requests;
use super::scope::Scope;
use super::{
    Arrivals, Balance, Block, BlockId, Cache, Edge, EdgeId, Instruction, Kind, Operation, Query,
    RetryTo, Route, Source, subscriptions,
};
use crate::keys::{self, key_name::*};
use crate::text::settings::Settings;

pub fn warnings(scope: &Scope) -> Vec<Located> {
    let mut warnings = Vec::new();
    let mut check = |settings: &Settings, place: &str, reason: &dyn Fn(&str) -> Option<String>| {
        for setting in settings.given.iter().filter(|setting| !setting.is_default()) {
            let key = setting.spec.about.key;
            warnings.extend(reason(key).map(|reason| {
                setting
                    .position
                    .locate(format!("“{key}” has no effect on {place}, because {reason}"))
            }));
        }
    };

    for ((id, declared), block) in (0..).zip(&scope.tree.blocks).zip(&scope.blocks) {
        let settings = &declared.settings;
        check(settings, &block.name, &|key| {
            of_block(scope, block, settings, key).map(String::from)
        });
        for ((index, written), operation) in (0..).zip(&declared.operations).zip(&block.operations)
        {
            let place = format!("{}.{}", block.name, operation.name);
            check(&written.settings, &place, &|key| {
                of_operation(scope, (id, index), operation, key)
            });
        }
    }
    for (id, edge) in (0..).zip(&scope.edges) {
        let (from, to) = (&scope.at(edge.from).name, &scope.at(edge.to).name);
        if let Some(declared) = scope.tree.edge(from, to) {
            let settings = &declared.settings;
            check(settings, &format!("{from} -> {to}"), &|key| {
                of_edge(scope, id, edge, settings, key)
            });
        }
    }

    warnings.extend(scope.edges.iter().filter_map(|edge| shortened_flight(scope, edge)));
    warnings
        .extend((0..scope.tree.blocks.len() as BlockId).flat_map(|id| unshared_events(scope, id)));
    warnings
}

fn of_block(scope: &Scope, block: &Block, settings: &Settings, key: &str) -> Option<&'static str> {
    Some(match (&block.kind, key) {
        (Kind::Load(load), NO_OVERLAP) if matches!(load.arrivals, Arrivals::Closed(_)) => {
            "each user of a closed load waits for the response anyway"
        }
        (Kind::Service(service), QUEUE) if service.workers().workers == 0 => {
            "no request waits without a limit on workers"
        }
        (Kind::Service(_), WORKERS)
            if settings.flag(keys::ASYNC) && settings.find(CORES).is_some() =>
        {
            "only its cores limit an asynchronous service"
        }
        (Kind::Store(store), LAG | REPLICATION | READS) if store.is_leaderless() => {
            "every read and write of a quorum asks a majority"
        }
        (
            Kind::Store(store),
            SERIALIZABLE | WRITE_CONFLICT | WRITE_LOCK | DEADLOCK_TIMEOUT | TRANSACTION_TIMEOUT,
        ) if store.is_leaderless() => "a quorum has no transactions or locks",
        (Kind::Cache(_), SINGLE_FLIGHT | STALE_ON_ERROR | EARLY | WARM)
            if !is_looked_up(scope, block) =>
        {
            "no step reads through it with “via”"
        }
        (Kind::Cache(_), WARM) if !block.can_start_warm(&scope.blocks) => {
            "its keys are computed, or a step uses the cached result of a call"
        }
        _ => return None,
    })
}

fn is_looked_up(scope: &Scope, cache: &Block) -> bool {
    cache.lookups(&scope.blocks).next().is_some()
}

/// What the steps of the design ask along an edge.
fn queries<'a>(scope: &'a Scope, edge: EdgeId) -> impl Iterator<Item = &'a Query> {
    let operations = &scope.at(scope.edges[usize::from(edge)].from).operations;
    let all = operations.iter().flat_map(|operation| requests(&operation.program));
    all.filter(move |request| request.edge == edge).map(|request| &request.query)
}

fn of_operation(
    scope: &Scope,
    (block, index): (BlockId, u8),
    operation: &Operation,
    key: &str,
) -> Option<String> {
    let calls_it = |edge: &EdgeId| {
        scope.edges[usize::from(*edge)].policy.probe == Some(index)
            || queries(scope, *edge).any(|query| {
                matches!(query, Query::Operation(called, _) | Query::Broadcast(called, _) if *called == index)
            })
    };
    let is_ignored = matches!(key, LIMIT | CONCURRENCY)
        && (operation.is_startup || operation.liveness.is_some())
        && !scope.at(block).callers.iter().any(calls_it);
    is_ignored.then(|| "it only limits callers, and there are none".into())
}

/// `remarks` has the warnings about deliveries.
fn of_edge(
    scope: &Scope,
    id: EdgeId,
    edge: &Edge,
    settings: &Settings,
    key: &str,
) -> Option<String> {
    let (callee, policy) = (scope.at(edge.to), &edge.policy);
    let name = &callee.name;
    let is_outbox = match scope.at(edge.from).kind {
        Kind::Broker(_) => return None,
        Kind::Store(_) => true,
        _ => false,
    };
    // Without health checks or ejection of the edge's own, some settings switch health checks on.
    let implies_checks = policy.check.is_some() && settings.find(CHECK).is_none();
    let chooses_replica = match key {
        HEDGE | BALANCE | NO_FAILBACK | RETRY_TO => true,
        ROUTE => !implies_checks || policy.route != Route::ActivePassive,
        SLOW_START => !implies_checks,
        _ => false,
    };

    Some(match (&callee.kind, key) {
        (_, POOL | POOL_TIMEOUT | BULKHEAD | CONCURRENT_RETRIES | HEDGE) if is_outbox => {
            "an outbox publishes one batch at a time".into()
        }
        (_, FALLBACK) if is_outbox => "no request waits for an outbox".into(),
        // A retry that must go to an untried replica ends the call when there is none.
        (_, RETRY_TO) if policy.retry_to == RetryTo::Untried => return None,
        _ if chooses_replica && calls_only_leader(scope, id, callee) => {
            let leader = if matches!(callee.kind, Kind::Store(_)) { "primary" } else { "leader" };
            format!("all these calls go to the {leader} of {name}")
        }
        (Kind::Cache(_), BALANCE)
            if !matches!(settings.choice(keys::BALANCE), Balance::Modulo | Balance::Hash) =>
        {
            "the key decides which node of a cache is called".into()
        }
        (Kind::Broker(_), REJECTIONS) => "a broker rejects no event for its content".into(),
        (Kind::Cache(_), IDEMPOTENT | KEY_TTL) => "a cache keeps no idempotency keys".into(),
        (Kind::Cache(_) | Kind::Broker(_), NO_DISCOVERY) => {
            format!("callers always know all nodes of {name}")
        }
        (Kind::Store(store), NO_DISCOVERY) if !store.has_backups() => {
            format!("{name} never fails over")
        }
        (Kind::Service(service), NO_DISCOVERY)
            if !service.lifecycle.is_managed && !can_crash(callee) =>
        {
            format!("callers are never told when a node of {name} stops")
        }
        (Kind::Service(service), CHECK_WORKER) if service.threads.workers > 0 => return None,
        (_, CHECK_WORKER) => format!("a health check of {name} never waits for a worker"),
        _ => return None,
    })
}

fn can_crash(block: &Block) -> bool {
    block.steps().any(|step| matches!(step, Instruction::Crash))
}

/// Whether the callee has several nodes, and leaves the caller no choice among them.
fn calls_only_leader(scope: &Scope, edge: EdgeId, callee: &Block) -> bool {
    match &callee.kind {
        Kind::Broker(broker) => broker.replicas > 1,
        Kind::Service(service) => service.leader.is_some() && service.replicas > 1,
        Kind::Store(store) => {
            let has_choice = |query: &Query| matches!(query, Query::Read(source) | Query::Scan(source) if *source != Source::Primary);
            store.has_backups() && !queries(scope, edge).any(has_choice)
        }
        _ => false,
    }
}

/// Unlike a timeout, the deadline of an edge covers the wait for a fill, and the fill itself.
fn shortened_flight(scope: &Scope, edge: &Edge) -> Option<Located> {
    let (caller, cache) = (scope.at(edge.from), scope.at(edge.to));
    let setting = scope.tree.edge(&caller.name, &cache.name)?.settings.chosen(DEADLINE)?;
    let is_shortened = matches!(&cache.kind, Kind::Cache(declared) if declared.is_single_flight)
        && edge.policy.deadline? < Cache::LONGEST_FLIGHT;
    is_shortened.then(|| {
        setting.position.locate(Message::with_advice(
            format!(
                "“single-flight” of {} has no effect on a fill that outlasts this deadline",
                cache.name
            ),
            "write timeout= instead",
        ))
    })
}

/// The events in a broker's `shared-queue` that no group takes from one queue with another.
fn unshared_events(scope: &Scope, id: BlockId) -> Vec<Located> {
    let block = scope.at(id);
    let Kind::Broker(broker) = &block.kind else { return Vec::new() };
    let is_shared = |event: u8| {
        broker
            .groups_of(event)
            .any(|group| broker.subscriptions[usize::from(group)].events.len() > 1)
    };

    let names = subscriptions::shared_names(scope, id).into_iter();
    let unshared = names.filter(|name| !block.operation(&name.text).is_some_and(is_shared));
    unshared
        .map(|name| {
            name.position.locate(format!(
                "“{SHARED_QUEUE}” has no effect on {}.{}, because no consumer group handles both it and another event of that list",
                block.name, name.text
            ))
        })
        .collect()
}
