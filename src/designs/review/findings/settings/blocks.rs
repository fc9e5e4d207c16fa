//! The rules about the settings of one block: its storage, connections, workers, deploys and probes.

use kernel::dist::Latency;
use kernel::prose::{count, duration, list, number};
use kernel::time::Duration;
use language::assumptions::Aspect;
use language::keys::key_name;
use language::model::{Kind, Rollout, Service, Source, Storage};
use language::quantity::Delay;

use super::calls::requests;
use super::{Evidence, Harm, Rule};

/// A probe that gives up within this time takes an ordinary stall for a hang. That of Kubernetes allows 21 s.
const SHORT_STALL: Duration = Duration::secs(6);
/// This many workers are used up by a few slow requests, and four times as many by calls that may take [`LONG_CALL`].
const FEW_WORKERS: u16 = 2;
const LONG_CALL: Duration = Duration::secs(30);

pub(super) const RULES: &[Rule] = &[
    Rule {
        id: "volatile-data",
        harm: Harm::Data,
        title: "The data of {} is not persistent",
        advice: "Write the data to a persistent volume.",
        test: volatile_data,
    },
    Rule {
        id: "pools-exceed-limit",
        harm: Harm::Capacity,
        title: "Connection pools exceed the limit of {}",
        advice: "Connections beyond the limit are refused. Shrink the pools, raise the limit, or share a pooler.",
        test: excess_connections,
    },
    Rule {
        id: "deploy-stops-all",
        harm: Harm::SinglePoint,
        title: "Each deploy of {} is an outage",
        advice: "Use a rolling update that keeps replicas available, in place of Recreate or its equivalent.",
        test: deploy_outage,
    },
    Rule {
        id: "no-readiness",
        harm: Harm::Spreads,
        title: "New replicas of {} get requests before they are ready",
        advice: "Add a readiness probe.",
        test: no_readiness,
    },
    Rule {
        id: "no-drain",
        harm: Harm::Spreads,
        title: "Replicas of {} stop without draining",
        advice: "Fail the readiness probe first, and allow a grace period in which callers notice that and requests finish.",
        test: no_drain,
    },
    Rule {
        id: "liveness-restarts",
        harm: Harm::Spreads,
        title: "A liveness probe can restart healthy replicas of {}",
        advice: "Probe only the process itself, allow several failures, and cover the start with a startup probe.",
        test: harsh_liveness,
    },
    Rule {
        id: "few-workers",
        harm: Harm::Capacity,
        title: "A few slow requests occupy all workers of {}",
        advice: "Add workers or threads, and keep the timeouts of calls short.",
        test: few_workers,
    },
    Rule {
        id: "one-zone",
        harm: Harm::SinglePoint,
        title: "The replicas of {} share one zone",
        advice: "Spread them over several zones.",
        test: one_zone,
    },
    Rule {
        id: "idle-consumers",
        harm: Harm::Capacity,
        title: "Consumers outnumber the partitions of {}",
        advice: "A partition has one consumer in a group, so the others are idle. Add partitions.",
        test: idle_consumers,
    },
];

/// The block as a service for whose responses somebody waits.
fn server<'a>(read: &Evidence<'a>) -> Option<&'a Service> {
    let Kind::Service(service) = &read.block.kind else { return None };
    (read.is_awaited(read.block) && service.lifecycle.is_managed && !read.block.is_invented())
        .then_some(&**service)
}

fn shortest(delay: Delay) -> Option<Duration> {
    match delay {
        Delay::Latency(Latency::Fixed(time) | Latency::Uniform(time, _)) => Some(time),
        _ => None,
    }
}

fn volatile_data(read: &mut Evidence) -> Option<String> {
    let (block, name) = (read.block, &read.block.name);
    let loss = match &block.kind {
        Kind::Store(store) if store.storage == Storage::Memory => {
            "keeps its data only in memory, and loses it with each restart"
        }
        Kind::Store(store) if store.storage == Storage::Ephemeral => {
            "keeps its data in ephemeral storage, such as an emptyDir, and loses it whenever its Pod is replaced"
        }
        Kind::Broker(broker) if broker.storage != Storage::Durable => {
            "loses its waiting events whenever its Pod or container is replaced"
        }
        _ => return None,
    };
    // Who picks a product that keeps its data in memory knows that. The files of an import may not show the choice.
    if !read.states(block, key_name::STORAGE) && !read.model.has_assumptions() {
        return None;
    }
    read.cite(block, &[key_name::STORAGE]);
    read.guesses
        .extend(block.assumed.has(Aspect::Kind).then(|| format!("{name} is a {}", block.keyword)));
    let each = if block.node_count() > 1 { "Each node of " } else { "" };
    Some(format!("{each}{name} {loss}."))
}

fn excess_connections(read: &mut Evidence) -> Option<String> {
    let (block, name) = (read.block, &read.block.name);
    let (key, limit, nodes) = match &block.kind {
        Kind::Store(store) => {
            let standbys = if store.reads == Source::Primary { 0 } else { store.replicas - 1 };
            (key_name::MAX_CONNECTIONS, store.max_connections?, 1 + standbys)
        }
        // A pooler, which lets no further client wait.
        Kind::Service(pooler) if pooler.threads.queue == 0 && pooler.threads.workers > 0 => {
            (key_name::WORKERS, pooler.threads.workers, pooler.replicas)
        }
        _ => return None,
    };
    let limit = u64::from(limit) * u64::from(nodes);
    if !read.knows_workers(key) {
        // A server that no file deploys may have any limit.
        if block.assumed.has(Aspect::Kind) || block.is_invented() {
            return None;
        }
        read.guesses.push(format!("{name} has this limit, which no file states"));
    }

    let (mut total, mut terms, mut largest_surge) = (0, Vec::new(), (0, block));
    for edge in read.edges(&block.callers) {
        let caller = read.model.block(edge.from);
        let (Some((pool, _)), Kind::Service(service)) = (edge.policy.pool, &caller.kind) else {
            continue;
        };
        let most = caller.node_count();
        let is_scaled = most > service.replicas;
        total += u64::from(most) * u64::from(pool);
        let when = if is_scaled { " at its autoscaler's maximum" } else { "" };
        terms.push(format!(
            "{} × {} from {}{when}",
            count(most, "replica"),
            number(pool),
            caller.name
        ));
        read.cite_edge(edge, &[key_name::POOL]);
        read.cite(caller, &[if is_scaled { key_name::AUTOSCALE } else { key_name::REPLICAS }]);

        let surges = service.lifecycle.rollout == Rollout::Surge
            && (read.states(caller, key_name::ROLLOUT) || read.states(caller, key_name::BATCH));
        let surge = u64::from(service.lifecycle.batch.ceil_of(most)) * u64::from(pool);
        if surges && surge > largest_surge.0 {
            largest_surge = (surge, caller);
        }
    }
    if total <= limit {
        let (surge, caller) = largest_surge;
        total += surge;
        terms.push(format!("{} more while a deploy of {} surges", number(surge), caller.name));
        read.cite(caller, &[key_name::ROLLOUT]);
    }
    read.cite(block, &[key]);
    let has_reserve = matches!(&block.kind, Kind::Store(store) if store.reserved_connections > 0);
    let besides = if has_reserve { " besides the reserved ones" } else { "" };
    (total > limit).then(|| {
        format!(
            "{name} accepts {}{besides}, and its callers' pools allow {}: {}.",
            count(limit, "connection"),
            number(total),
            list(&terms)
        )
    })
}

fn deploy_outage(read: &mut Evidence) -> Option<String> {
    let Service { lifecycle, replicas, .. } = server(read)?;
    let replaced =
        if lifecycle.rollout == Rollout::Surge { 0 } else { lifecycle.batch.ceil_of(*replicas) };
    let stopped = match replicas {
        _ if replaced + lifecycle.unavailable.floor_of(*replicas) < *replicas => return None,
        // Without a stated strategy, this only repeats that it has one replica.
        1 => read.states(read.block, key_name::ROLLOUT).then(|| "the only replica".to_string())?,
        _ => format!("all {}", count(*replicas, "replica")),
    };
    read.cite(read.block, &[key_name::ROLLOUT]);
    Some(format!("A deploy stops {stopped} of {} before a new one is ready.", read.block.name))
}

fn no_readiness(read: &mut Evidence) -> Option<String> {
    let service = server(read)?;
    read.cite(read.block, &[key_name::NO_READINESS]);
    (!service.lifecycle.has_readiness && read.block.node_count() > 1).then(|| {
        "Without a readiness probe, a replica gets requests while it starts: in each deploy, restart and scale-up.".into()
    })
}

fn no_drain(read: &mut Evidence) -> Option<String> {
    let lifecycle = &server(read)?.lifecycle;
    let drain = shortest(lifecycle.drain)?;
    read.cite(read.block, &[key_name::DRAIN]);
    (drain <= shortest(lifecycle.discovery)?).then(|| {
        format!("{} serves for {} after it is told to stop, and requests that are still open then fail.", read.block.name, duration(drain))
    })
}

fn harsh_liveness(read: &mut Evidence) -> Option<String> {
    let (block, name) = (read.block, &read.block.name);
    let (Kind::Service(service), (operation, probe)) = (&block.kind, block.liveness()?) else {
        return None;
    };
    let further_probes = probe.period * u64::from(probe.failures - 1);
    let mut sentences = Vec::new();

    if let Some((edge, _)) = requests(read.model, &block.operations[usize::from(operation)]).next()
    {
        let callee = read.name(edge.to);
        sentences.push(format!(
            "The probe of {name} needs {callee}, so an outage of {callee} that outlasts its failure threshold restarts every replica."
        ));
        if block.assumed.has(Aspect::Liveness) {
            read.guesses.push(format!("the probe of {name} calls {callee}"));
        }
    }
    let stall = further_probes + probe.timeout;
    if probe.failures == 1 || stall <= SHORT_STALL {
        sentences.push(format!(
            "{name} is restarted after {}, so a pause or an overload of {} can kill a replica.",
            count(probe.failures, "failed probe"),
            duration(stall)
        ));
    }
    read.cite(block, &[key_name::LIVENESS]);
    if let Some((delay, start)) =
        probe.delay.and_then(shortest).zip(shortest(service.lifecycle.start))
        && delay + further_probes < start
    {
        read.cite(block, &[key_name::START]);
        read.guesses
            .extend(sentences.is_empty().then(|| format!("{name} needs all that time to start")));
        sentences.push(format!(
            "The probe can restart {name} {} after its launch, but it is not ready before {}, so it may never start.",
            duration(delay + further_probes),
            duration(start)
        ));
    }
    (!sentences.is_empty()).then(|| sentences.join(" "))
}

fn few_workers(read: &mut Evidence) -> Option<String> {
    let (block, workers) = (read.block, server(read)?.threads.workers);
    let timed =
        read.edges(&block.edges).filter_map(|edge| Some((edge, read.timeouts(edge)?.total)));
    let slowest = timed.max_by_key(|(_, wait)| *wait).filter(|(_, wait)| *wait >= LONG_CALL);
    let few = if slowest.is_some() { 4 * FEW_WORKERS } else { FEW_WORKERS };
    if !read.knows_workers(key_name::WORKERS) || !(1..=few).contains(&workers) {
        return None;
    }

    read.cite(block, &[key_name::WORKERS]);
    let mut sentence =
        format!("A replica of {} handles only {} at a time", block.name, count(workers, "request"));
    if let Some((edge, wait)) = slowest {
        read.cite_edge(edge, &[key_name::TIMEOUT]);
        sentence += &format!(
            ", and a call of {} can hold a worker for {}",
            read.name(edge.to),
            duration(wait)
        );
    }
    let probe =
        if block.liveness().is_some() { " Its liveness probe needs a worker too." } else { "" };
    Some(format!("{sentence}.{probe}"))
}

fn one_zone(read: &mut Evidence) -> Option<String> {
    let (block, placement) = (read.block, &read.model.placement);
    let zone = placement.name(block.node(0)).filter(|_| read.states(block, key_name::ZONE))?;
    read.cite(block, &[key_name::ZONE]);
    (block.node_count() > 1 && block.ids().all(|node| placement.name(node) == Some(zone)))
        .then(|| format!("{} can run only in {zone}, and fails with that zone.", block.name))
}

fn idle_consumers(read: &mut Evidence) -> Option<String> {
    let (block, model) = (read.block, read.model);
    let Kind::Broker(broker) = &block.kind else { return None };
    let partitions = broker.partitions.filter(|_| read.knows_workers(key_name::PARTITIONS))?;
    let edges = block.edges.iter().map(|edge| model.edge(*edge));
    let edge = edges.max_by_key(|edge| model.block(edge.to).node_count())?;
    let consumer = model.block(edge.to);

    read.cite(block, &[key_name::PARTITIONS]);
    read.cite(consumer, &[key_name::REPLICAS, key_name::AUTOSCALE]);
    read.guesses.extend(
        edge.assumed
            .has(Aspect::Exists)
            .then(|| format!("{} consumes such a topic", consumer.name)),
    );
    // One more is a standby.
    (consumer.node_count() > partitions + 1).then(|| {
        format!(
            "{} has up to {} for {}.",
            consumer.name,
            count(consumer.node_count(), "replica"),
            count(partitions, "partition")
        )
    })
}
