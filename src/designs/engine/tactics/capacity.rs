//! Tactics for blocks that cannot keep up or are not there: workers, queues, life cycle, locks, caches and consumers.

use kernel::dist::Latency;
use kernel::time::Duration;
use language::edit::{Callee, Edit, Rewrite};

use super::calls::fail_over;
use super::survey::{Handler, Link, Part, Survey, pooled_connections, round};
use crate::editor::graph;
use crate::quantity::{Autoscale, Delay, Rate, Size, Target};
use crate::runtime::failure::Reason;
use crate::text::settings::{Syntax, Value};
use crate::text::tree::{Act, Claim, Kind, Request};
use crate::text::values;

/// Proposes changes of each block. `relevance` says in percent how much availability has to do with the promise.
pub fn propose(survey: &Survey, relevance: u64) {
    let suspicions = survey.suspicions();
    for part in survey.parts.iter().copied() {
        let own = survey.links.iter().zip(&suspicions).filter(|it| it.0.to.name() == part.name());
        // A promise can allow less than what counts as a full queue.
        let is_too_full =
            matches!(survey.claim, Some(Claim::QueueBelow(name, _)) if name.text == part.name());
        let suspicion = if is_too_full { 100 } else { own.map(|it| *it.1).max().unwrap_or(0) };
        let weight = |percent: u64| suspicion * relevance * percent / 10_000;
        if is_too_full || part.metrics.is_saturated() {
            grow(survey, part, &weight);
            shed(survey, part, &weight);
            relieve(survey, part, &weight);
        }
        match part.block.kind {
            Kind::Service => life_cycle(survey, part, &weight),
            Kind::Store => {
                store(survey, part, &weight);
                locks(survey, part, &weight);
            }
            Kind::Cron => {
                let overlaps = part.metrics.failing.gauges().in_flight > 1;
                survey.offer(
                    "no overlap",
                    relevance,
                    [part.set("no-overlap", "on").filter(|_| overlaps)],
                );
            }
            _ => {}
        }
        if part.is_faulty {
            spread(survey, part, &weight);
        }
        bound_memory(survey, part, &weight);
        for handler in part.handlers() {
            // An event that has crashed its consumer would fail forever.
            let delivery = handler
                .operation
                .broker
                .as_ref()
                .and_then(|broker| survey.link(&broker.text, part.name()));
            let dead_letters = delivery
                .filter(|link| !link.has("retries"))
                .and_then(|link| link.set("retries", 3));
            survey.offer("catch", relevance, [handler.rewrite(&Rewrite::Catch), dead_letters]);
            for (most, percent) in [(5, 90), (2, 85)] {
                survey.offer(
                    "fewer attempts",
                    weight(percent),
                    [handler.rewrite(&Rewrite::Attempts(most))],
                );
            }
        }
    }
    for (link, suspicion) in survey.links.iter().zip(suspicions) {
        if link.is_delivery() {
            deliver(survey, link, &|percent| suspicion * relevance * percent / 10_000);
        }
    }
}

/// The weight of a proposal that is so many percent as promising as the best one for its block.
pub type Weight<'a> = &'a dyn Fn(u64) -> u64;

/// About the longest time that is drawn.
pub fn longest(delay: Delay) -> Duration {
    match delay {
        Delay::Latency(Latency::Fixed(high) | Latency::Uniform(_, high))
        | Delay::Percentiles(_, high) => high,
        Delay::Latency(Latency::LongTail(usual))
        | Delay::Exponential(usual)
        | Delay::Mixed(usual, _) => Duration(4 * usual.0),
    }
}

/// More capacity.
fn grow(survey: &Survey, part: Part, weight: Weight) {
    survey.offer_obvious("workers", weight(65), part.multiply("workers", 2));
    survey.offer("workers", weight(45), [part.multiply("workers", 4)]);
    survey.offer("workers", weight(25), [part.multiply("workers", 16)]);
    if part.metrics.errors(&[Reason::QueueFull]) > 0 {
        survey.offer_obvious("longer queue", weight(55), part.multiply("queue", 4));
    }
    if part.is(Kind::Store) {
        survey.offer("shards", weight(35), [part.multiply("shards", 2)]);
        let replicas = part.count("replicas");
        // A stale read before a write would lose updates.
        let reads_to_write = |handler: Handler| {
            let steps = handler.operation.all_steps();
            let own = || {
                steps
                    .iter()
                    .flat_map(|step| step.act.requests())
                    .filter(|request| request.block().text == part.name())
            };
            own().any(|request| matches!(request, Request::Read(..)))
                && own().any(|request| matches!(request, Request::Write(_)))
        };
        if !survey.handlers().any(reads_to_write) {
            let three = part.set("replicas", replicas.max(3));
            survey.offer("read replicas", weight(55), [part.set("reads", "any"), three]);
        }
        for (more, percent) in [(2, 65), (replicas, 50)].into_iter().filter(|_| replicas > 1) {
            survey.offer("read replicas", weight(percent), [part.set("replicas", replicas + more)]);
        }
        return;
    }
    if !part.has("autoscale") {
        let half_more = (3 * part.count("replicas")).div_ceil(2);
        survey.offer("replicas", weight(60), [part.set("replicas", half_more)]);
        survey.offer("replicas", weight(55), [part.multiply("replicas", 2)]);
        survey.offer("replicas", weight(30), [part.multiply("replicas", 4)]);
    }
    if part.has("cores") {
        survey.offer("cores", weight(50), [part.multiply("cores", 2)]);
    }
    if !survey.callees(part.name()).is_empty() {
        survey.offer("async", weight(40), [part.set("async", "on")]);
    }
}

/// Puts the nodes of a block that is tied to one zone into all of them.
fn spread(survey: &Survey, part: Part, weight: Weight) {
    let anywhere = part.set("zone", "").filter(|_| part.is_replicated());
    let callers = survey.callers(part.name()).into_iter().filter(|link| !link.is_delivery());
    let edits = [anywhere.clone()].into_iter().chain(callers.flat_map(fail_over));
    survey.offer("zones", weight(100), [anywhere]);
    survey.offer("zones", weight(95), edits);
}

/// Lets no more requests wait than fit into the memory.
fn bound_memory(survey: &Survey, part: Part, weight: Weight) {
    let settings = &part.block.settings;
    let Some(Size(memory)) = settings.optional("memory") else { return };
    let room = memory / settings.get::<Size>("request-memory").0.max(1);

    let workers = part.count("workers").min(room / 2).max(1);
    let length = room.saturating_sub(workers) * 3 / 4;
    let queue = part.set("queue", length).filter(|_| length < part.count("queue"));
    survey.offer("shorter queue", weight(100), [queue, part.set("workers", workers)]);
}

/// Serves fewer requests, but in time.
fn shed(survey: &Survey, part: Part, weight: Weight) {
    // Whoever sheds load has to keep the retries from bringing it back.
    let path = survey.upstream(&[part.name()]);
    let retrying =
        path.iter().filter(|link| !link.is_delivery() && link.retries() > 0 && !link.has("budget"));
    let budgets: Vec<_> = retrying.map(|link| link.set("budget", "10%")).collect();
    let offer = |tactic: &str, percent: u64, edit: Option<Edit>| {
        survey.offer(
            tactic,
            weight(percent + 5),
            [edit.clone()].into_iter().chain(budgets.clone()),
        );
        survey.offer(tactic, weight(percent - 15), [edit]);
    };
    offer("queue order", 75, part.set("order", "adaptive"));
    offer("queue order", 50, part.set("order", "lifo"));
    for (factor, percent) in [(4, 70), (1, 55)] {
        let length = factor * part.count("workers");
        offer(
            "shorter queue",
            percent,
            part.set("queue", length).filter(|_| length < part.count("queue")),
        );
    }
    if let Some(Claim::QueueBelow(name, bound)) = survey.claim
        && name.text == part.name()
    {
        survey.offer("shorter queue", weight(50), [part.set("queue", bound.saturating_sub(1))]);
    }
    let Some(
        Claim::Answered { load, .. }
        | Claim::Succeeds { load, .. }
        | Claim::Percentile { load, .. },
    ) = survey.claim
    else {
        return;
    };
    for other in survey.upstream(&[part.name()]).iter().map(|it| it.from) {
        if other.block.kind.is_load() && other.name() != load.text {
            let edits = [part.set("order", "priority"), other.set("priority", "low")];
            survey.offer("priority", weight(if other.is_faulty { 90 } else { 50 }), edits);
        }
    }
    // One operation must not take all workers.
    for handler in part.handlers().filter(|_| part.block.operations.len() > 1) {
        let waits = |it: &&Link| it.metrics.is_slow() && handler.uses(it.to.name());
        let is_slow = survey.callees(part.name()).iter().any(waits);
        let percent = if is_slow || !is_called_by(survey, &load.text, handler) { 75 } else { 30 };
        for (divisor, less) in [(2, 0), (4, 10)] {
            let limit = handler.set("concurrency", part.count("workers").div_ceil(divisor));
            survey.offer("concurrency limit", weight(percent - less), [limit]);
        }
    }
}

/// Whether the requests of a load wait for an operation.
fn is_called_by(survey: &Survey, load: &str, handler: Handler) -> bool {
    let operation = (handler.part.name(), handler.operation.name.text.as_str());
    graph::waiting_for(survey.tree, operation).iter().any(|(block, _)| *block == load)
}

/// Lets the caches in front of a block take more of its load.
fn relieve(survey: &Survey, source: Part, weight: Weight) {
    for cache in caches(survey, source.name()) {
        let ttl = longest(cache.block.settings.get("ttl"));
        survey.offer("single flight", weight(100), [cache.set("single-flight", "on")]);
        survey.offer("early refresh", weight(55), [cache.set("early", round(Duration(ttl.0 / 5)))]);
        survey.offer_obvious("ttl", weight(45), cache.set("ttl", round(Duration(ttl.0 * 3))));
        survey.offer("cache size", weight(45), [cache.multiply("size", 10)]);
    }
}

/// The caches through which a block is asked.
pub fn caches<'a>(survey: &Survey<'a>, source: &str) -> Vec<Part<'a>> {
    let cache = |act: &Act| match act {
        Act::Call { via: Some(cache), requests, .. } => {
            survey.part(&cache.text).filter(|_| requests.iter().any(|it| it.block().text == source))
        }
        _ => None,
    };
    survey.tree.all_steps().filter_map(|it| cache(&it.act)).collect()
}

/// Deploys, autoscaling, rate limits and leaders.
fn life_cycle(survey: &Survey, part: Part, weight: Weight) {
    let settings = &part.block.settings;
    let callers = survey.callers(part.name());
    let is_gone = |it: &&Link| it.metrics.errors(&[Reason::Refused, Reason::Reset]) > 0;
    if callers.iter().any(is_gone) {
        let needed = longest(settings.get("discovery")) + Duration(2 * part.metrics.usual(999).0);
        let drain =
            part.set("drain", round(needed)).filter(|_| needed > longest(settings.get("drain")));
        survey.offer("drain", weight(130), [drain]);
        survey.offer("readiness", weight(130), [part.set("no-readiness", "")]);
        survey.offer(
            "supervisor",
            weight(80),
            [part.set("supervised", "on").filter(|_| part.is_faulty)],
        );
    }
    if part.handlers().any(|handler| handler.operation.settings.flag("startup")) {
        survey.offer("restart jitter", weight(90), [part.set("restart-jitter", "on")]);
    }
    for probe in part.handlers().filter(|handler| handler.operation.settings.flag("liveness")) {
        let timeout: Duration = probe.operation.settings.get("probe-timeout");
        survey.offer(
            "tolerant liveness probe",
            weight(130),
            [probe.set("probe-timeout", round(timeout * 10))],
        );
        survey.offer("shallow liveness probe", weight(140), [probe.rewrite(&Rewrite::Shallow)]);
        let failures = probe.operation.settings.count("probe-failures").map_or(1, u64::from);
        let patient = [
            probe.set("probe-timeout", round(timeout * 5)),
            probe.set("probe-failures", 3 * failures),
        ];
        survey.offer("tolerant liveness probe", weight(90), patient);
        if let Some(delay) = probe.operation.settings.optional("probe-delay") {
            let start = longest(settings.get("start")) * 2;
            let later = probe.set("probe-delay", round(start)).filter(|_| start > longest(delay));
            survey.offer("later liveness probe", weight(130), [later]);
        }
    }
    if part.is_faulty {
        survey.offer("surge", weight(100), [part.set("rollout", "")]);
        survey.offer("surge", weight(90), [part.set("unavailable", 0)]);
        survey.offer("smaller batches", weight(90), [part.set("batch", 1)]);
        survey.offer("replicas", weight(45), [part.set("replicas", part.count("replicas") + 1)]);
        if let Some(silence) = settings.optional::<Duration>("leader") {
            survey.offer(
                "faster failover",
                weight(80),
                [part.set("leader", round(Duration(silence.0 / 4)))],
            );
        }
        for cache in caches(survey, part.name()) {
            survey.offer("stale on error", weight(80), [cache.set("stale-on-error", "on")]);
        }
    }
    if let Some(limit) = settings.optional::<Rate>("limit") {
        let is_hit = part.metrics.errors(&[Reason::RateLimited]) > 0;
        survey.offer(
            "rate limit",
            weight(80),
            [part.set("limit", Rate(2 * limit.0)).filter(|_| is_hit)],
        );
    }
    let Some(scale) = settings.optional::<Autoscale>("autoscale") else { return };
    let set =
        |scale| part.set("autoscale", values::print(Syntax::Autoscale, &Value::Autoscale(scale)));
    if matches!(scale.target, Target::Share(_)) {
        survey.offer("autoscaler signal", weight(100), [part.set("signal", "workers")]);
    }
    let least = (part.count("replicas") as u16).max(scale.least + 1).min(scale.most);
    survey.offer("minimum of replicas", weight(85), [set(Autoscale { least, ..scale })]);
    survey.offer(
        "minimum of replicas",
        weight(40),
        [set(Autoscale { least: scale.most, ..scale })],
    );
    for (factor, percent) in [(2, 75), (3, 65)] {
        let least = scale.least.saturating_mul(factor).min(scale.most);
        survey.offer("minimum of replicas", weight(percent), [set(Autoscale { least, ..scale })]);
    }
    let most = scale.most.saturating_mul(2);
    survey.offer_obvious("maximum of replicas", weight(60), set(Autoscale { most, ..scale }));
    let period = round(Duration(settings.get::<Duration>("period").0 / 4));
    survey.offer("autoscaler period", weight(60), [part.set("period", period)]);
}

/// Connections and failover.
fn store(survey: &Survey, part: Part, weight: Weight) {
    if part.has("max-connections") && part.metrics.errors(&[Reason::TooManyConnections]) > 0 {
        // A tenth stays free for operators and for deploys.
        let enough =
            pooled_connections(survey.tree, part.name()).map(|pooled| pooled.div_ceil(9) * 10);
        let enough = enough.filter(|enough| *enough > part.count("max-connections"));
        survey.offer(
            "more connections",
            weight(95),
            [enough.and_then(|enough| part.set("max-connections", enough))],
        );
        survey.offer("more connections", weight(60), [part.multiply("max-connections", 2)]);
    }
    if part.is_faulty && part.is_replicated() {
        survey.offer("faster failover", weight(70), [part.set("failover", "500ms")]);
        // One of two replicas is no majority, and an asynchronous one lacks the last writes.
        let is_pair = part.count("replicas") == 2;
        let arbiter = part.set("election", "arbiter").filter(|_| is_pair);
        let mode = part
            .set("mode", if is_pair { "sync" } else { "majority" })
            .filter(|_| !part.has("mode"));
        let automatic: Vec<_> =
            [part.set("promote", "any"), arbiter].into_iter().flatten().map(Some).collect();
        if !automatic.is_empty() {
            survey.offer("automatic failover", weight(95), automatic.into_iter().chain([mode]));
        }
        survey.offer(
            "replication mode",
            weight(70),
            [part.set("mode", "majority").filter(|_| part.has("mode"))],
        );
    }
    for cache in caches(survey, part.name()).into_iter().filter(|_| part.is_faulty) {
        survey.offer("stale on error", weight(80), [cache.set("stale-on-error", "on")]);
    }
    for (reason, key) in
        [(Reason::RolledBack, "transaction-timeout"), (Reason::LockTimeout, "lock-timeout")]
    {
        let is_hit = survey.callers(part.name()).iter().any(|it| it.metrics.errors(&[reason]) > 0);
        if let Some(time) = part.block.settings.optional::<Duration>(key).filter(|_| is_hit) {
            survey.offer(
                "longer timeout",
                weight(80),
                [part.set(key, round(Duration(3 * time.0)))],
            );
        }
    }
}

/// Transactions that hold their locks or connections for long, or wait for each other.
fn locks(survey: &Survey, part: Part, weight: Weight) {
    let callers = survey.callers(part.name());
    let fail_with =
        |reasons: &[Reason]| callers.iter().any(|link| link.metrics.errors(reasons) > 0);
    let deadlocks = fail_with(&[Reason::Deadlock]);
    let waits = part.metrics.failing.nodes.iter().any(|node| node.lock_waits > 0);
    let is_full =
        part.metrics.is_saturated() || callers.iter().any(|link| link.metrics.is_saturated());
    if !waits
        && !deadlocks
        && !is_full
        && !part.metrics.is_slow()
        && !fail_with(&[Reason::LockTimeout, Reason::Conflict])
    {
        return;
    }

    let users = || survey.handlers().filter(|handler| handler.uses(part.name()));
    let everywhere = |rewrite: Rewrite| -> Vec<_> {
        users().filter_map(|handler| handler.rewrite(&rewrite)).map(Some).collect()
    };
    if waits || deadlocks {
        survey.offer(
            "lock order",
            weight(if deadlocks { 130 } else { 80 }),
            everywhere(Rewrite::LockOrder),
        );
    }
    if deadlocks || fail_with(&[Reason::Conflict]) {
        survey.offer(
            "transaction",
            weight(100),
            everywhere(Rewrite::Transaction { stores: vec![part.name().into()] }),
        );
    }
    survey.offer(
        "atomic write",
        weight(90),
        everywhere(Rewrite::Atomic { store: part.name().into() }),
    );
    survey.offer("shorter transaction", weight(80), everywhere(Rewrite::CallLast));

    for handler in users() {
        let steps = handler.operation.all_steps();
        for request in steps.iter().flat_map(|it| it.act.requests()) {
            match request {
                Request::Operation(call) => {
                    let edit = handler.rewrite(&Rewrite::CallFirst(Callee::of(call)));
                    survey.offer("shorter transaction", weight(95), [edit]);
                }
                // Who gives up waiting has to come again.
                Request::Lock { .. } | Request::LockTable(_) if waits => {
                    let Some(link) = survey.link(handler.part.name(), part.name()) else {
                        continue;
                    };
                    let percent = if matches!(request, Request::LockTable(_)) { 95 } else { 70 };
                    let again = [link.set("retries", 5), link.set("backoff", "fixed(2s)")];
                    let edits = [part.set("lock-timeout", "100ms")].into_iter().chain(again);
                    survey.offer("lock timeout", weight(percent), edits);
                }
                _ => {}
            }
        }
    }
    if waits {
        survey.offer_obvious("lock timeout", weight(90), part.set("lock-timeout", "100ms"));
        // The locks of a machine that is gone stay until the store gives up on its transactions.
        let percent = if callers.iter().any(|link| link.from.is_faulty) { 110 } else { 50 };
        let usual =
            callers.iter().map(|link| link.from.metrics.usual(990)).max().unwrap_or_default();
        for (time, less) in
            [(Duration::secs(1).max(usual * 10), 0), (usual * 10, 5), (usual * 2, 10)]
        {
            let edit = part.set("transaction-timeout", round(time));
            survey.offer("transaction timeout", weight(percent - less), [edit]);
        }
    }
}

/// Consumers that fall behind, and events that come again too early, too late or for ever.
pub fn deliver(survey: &Survey, link: &Link, weight: Weight) {
    let (broker, consumer) = (link.from, link.to);
    survey.offer(
        "redelivery",
        weight(70),
        [link.time_out_after(link.generous_timeout().max(Duration::secs(1)))],
    );
    if !broker.is(Kind::Broker) {
        return;
    }
    if link.has("timeout") {
        survey.offer(
            "longer timeout",
            weight(75),
            [link.set("timeout", round(Duration(link.timeout().0 * 4)))],
        );
    }
    if link.metrics.failures() + link.metrics.retries() > 0 && !link.has("retries") {
        survey.offer("dead letters", weight(90), [link.set("retries", 3)]);
    }
    for handler in consumer.handlers().filter(|it| it.operation.broker.is_some()) {
        let batch = handler.operation.settings.count("prefetch").map(u64::from);
        let batch = batch.or(broker.block.settings.count("prefetch").map(u64::from));
        let (size, workers) =
            (batch.unwrap_or(consumer.count("workers")), consumer.count("workers"));
        for smaller in [size.div_ceil(5), size.div_ceil(25), workers.min(size)] {
            let edit = handler.set("prefetch", smaller).filter(|_| smaller < size);
            survey.offer("prefetch", weight(if batch.is_some() { 90 } else { 35 }), [edit]);
        }
        survey.offer(
            "larger prefetch",
            weight(50),
            [batch.and_then(|it| handler.set("prefetch", 4 * it))],
        );
    }
    for (factor, percent) in [(2, 70), (4, 55), (16, 35)] {
        if broker.has("partitions") {
            let partitions = broker.count("partitions") * factor;
            let replicas = consumer.set("replicas", consumer.count("replicas") * factor);
            survey.offer("partitions", weight(percent), [broker.set("partitions", partitions)]);
            survey.offer(
                "partitions",
                weight(percent - 15),
                [broker.set("partitions", partitions), replicas],
            );
        }
        survey.offer("replicas", weight(percent - 15), [consumer.multiply("replicas", factor)]);
        survey.offer("workers", weight(percent), [consumer.multiply("workers", factor)]);
    }
    survey.offer_obvious("replicas", weight(60), consumer.multiply("replicas", 2));
    if broker.has("partitions") && consumer.is_faulty {
        survey.offer("session timeout", weight(85), [broker.set("session-timeout", "1s")]);
    }
}
