//! Tactics for promises about facts and stored values: effects that repeat or get lost, races, and stale reads.

use kernel::time::Duration;
use language::edit::{Callee, Rewrite, Target, setting};
use pattern::tactics::Concern;

use super::capacity::{caches, deliver};
use super::concern;
use super::survey::{Handler, Link, Part, Survey, round};
use crate::editor::graph;
use crate::text::settings::Settings;
use crate::text::tables;
use crate::text::tree::{Act, Claim, Fact, Isolation, Kind, Name, Request};

/// Proposes what is known to keep a promise of this kind.
pub fn propose(survey: &Survey, claim: &Claim) {
    let parts = |names: &[&Name]| -> Vec<Part> {
        names.iter().filter_map(|it| survey.part(&it.text)).collect()
    };
    let sources = sources(survey, &claim.facts());
    if concern(claim) == Concern::Correctness {
        fence(survey);
    }

    match claim {
        Claim::AtMostOnce(_) => {
            repeated(survey, &sources, 100);
            misinformed(survey, &claim.facts(), 50);
        }
        Claim::LeadsTo(..) => lost(survey, &sources),
        Claim::ExactlyOnce { .. } | Claim::Equal(..) | Claim::Never(..) => {
            lost(survey, &sources);
            repeated(survey, &sources, 85);
            misinformed(
                survey,
                &claim.facts(),
                if matches!(claim, Claim::Never(..)) { 100 } else { 50 },
            );
        }
        Claim::Follows { view, source, .. } => {
            lost(survey, &parts(&[view, source]));
            repeated(survey, &parts(&[view]), 85);
            reordered(survey, &parts(&[view]), 60);
            raced(survey, &parts(&[view]), 60);
        }
        Claim::InOrder(_) => reordered(survey, &sources, 100),
        Claim::NoLostUpdate(store) | Claim::Bound(store, ..) => {
            raced(survey, &parts(&[store]), 100);
            repeated(survey, &parts(&[store]), 50);
            parts(&[store]).into_iter().for_each(|it| replicate(survey, it, 50));
        }
        Claim::ConstantSum(stores, _) => {
            let stores = parts(&stores.iter().collect::<Vec<_>>());
            raced(survey, &stores, 100);
            repeated(survey, &stores, 60);
            lost(survey, &stores);
        }
        Claim::WritesStay(store) => {
            parts(&[store]).into_iter().for_each(|it| replicate(survey, it, 100))
        }
        Claim::OwnWrites(store) => {
            parts(&[store]).into_iter().for_each(|it| stale(survey, it, None))
        }
        Claim::Staleness(store, bound) => {
            parts(&[store]).into_iter().for_each(|it| stale(survey, it, Some(*bound)));
        }
        Claim::NoOldLeader(store) => {
            parts(&[store])
                .into_iter()
                .for_each(|it| survey.offer("fencing", 100, [it.set("fencing", "on")]));
        }
        _ => {}
    }
}

/// A leader or the holder of a lease can go on writing after another has taken over.
fn fence(survey: &Survey) {
    let is_exclusive = |handler: &Handler| {
        let steps = handler.operation.all_steps();
        handler.part.has("leader") || steps.iter().any(|step| matches!(step.act, Act::Lease(..)))
    };
    let steps =
        survey.handlers().filter(is_exclusive).flat_map(|handler| handler.operation.all_steps());
    let written = steps
        .flat_map(|step| step.act.writes())
        .filter_map(|write| survey.part(&write.row.block.text));
    survey.offer("fencing", 95, written.filter_map(|store| store.set("fencing", "on")).map(Some));
}

/// The facts of an operation, each with the store that commits it, if one does.
pub fn facts<'a>(handler: Handler<'a>) -> Vec<(&'a Fact, Option<&'a Name>)> {
    let mut all = Vec::new();
    for step in handler.operation.all_steps() {
        all.extend(if let Act::Fact(fact) = &step.act { Some((fact, None)) } else { None });
        all.extend(
            step.act.writes().filter_map(|it| Some((it.fact.as_ref()?, Some(&it.row.block)))),
        );
    }
    all
}

/// The calls and publications of an operation.
pub fn calls(handler: Handler) -> Vec<Callee> {
    let requests = handler.operation.all_steps().into_iter().flat_map(|it| it.act.requests());
    let callee = |request: &Request| match request {
        Request::Operation(call) => Some(Callee::of(call)),
        _ => None,
    };
    requests.filter_map(callee).collect()
}

/// The blocks at which these facts become true. A fact that no step states is an event at its broker.
fn sources<'a>(survey: &Survey<'a>, names: &[&Name]) -> Vec<Part<'a>> {
    let mut found = Vec::new();
    for name in names.iter().rev() {
        let before = found.len();
        for handler in survey.handlers() {
            let own = facts(handler).into_iter().filter(|it| it.0.name.text == name.text);
            found.extend(
                own.map(|it| it.1.and_then(|it| survey.part(&it.text)).unwrap_or(handler.part)),
            );
        }
        if found.len() == before {
            found.extend(survey.parts.iter().filter(|it| it.is(Kind::Broker)));
        }
    }
    found
}

fn names<'a>(parts: &[Part<'a>]) -> Vec<&'a str> {
    parts.iter().map(|it| it.name()).collect()
}

/// An operation states a fact after it has decided on a read, which can be stale or race with a write.
fn misinformed(survey: &Survey, wanted: &[&Name], percent: u64) {
    let is_wanted = |fact: &Name| wanted.iter().any(|name| name.text == fact.text);
    let states = |handler: &Handler| facts(*handler).iter().any(|(fact, _)| is_wanted(&fact.name));
    let stating: Vec<&str> =
        survey.handlers().filter(states).map(|handler| handler.part.name()).collect();
    let callers = survey.upstream(&stating).into_iter().map(|link| link.from.name());
    let involved: Vec<&str> = callers.chain(stating.iter().copied()).collect();

    let handlers = survey.handlers().filter(|handler| involved.contains(&handler.part.name()));
    let read = handlers.flat_map(|handler| handler.operation.all_steps()).filter_map(|step| {
        match &step.act {
            Act::Call { into: Some(_), requests, .. } => {
                Some(requests.first()?.block().text.as_str())
            }
            _ => None,
        }
    });
    let read = graph::distinct(read).into_iter().filter_map(|name| survey.part(name));
    let stores: Vec<Part> = read.filter(|part| part.is(Kind::Store)).collect();

    raced(survey, &stores, percent);
    stores.into_iter().filter(|_| percent == 100).for_each(|store| stale(survey, store, None));
}

/// An effect happens again: a caller or a broker has repeated it, or the network has.
fn repeated(survey: &Survey, sources: &[Part], percent: u64) {
    let weight = |weight: u64| weight * percent / 100;
    let path = survey.upstream(&names(sources));
    let repeats = |it: &&Link| !it.is_delivery() && it.retries() > 0;
    let retrying: Vec<&Link> = path.iter().copied().filter(repeats).collect();
    let no_retries = || retrying.iter().map(|it| it.set("retries", 0));
    let is_last = |it: &Link| names(sources).contains(&it.to.name());
    let keys = || path.iter().filter(|it| is_last(it)).map(|it| it.set("idempotent", "on"));
    survey.offer("idempotency", weight(90), keys().flatten().map(Some));
    survey.offer("idempotency", weight(80), keys().chain(no_retries()).flatten().map(Some));
    survey.offer("fewer retries", weight(70), no_retries());
    for link in &path {
        let nearness = if is_last(link) { 95 } else { 55 };
        survey.offer_obvious("idempotency", weight(nearness), link.set("idempotent", "on"));
        survey.offer("idempotency", weight(90), [link.set("key-ttl", "")]);
        survey.offer("no hedging", weight(80), [link.set("hedge", "")]);
        if link.from.is(Kind::Broker) {
            deliver(survey, link, &|it| weight(it * 85 / 100));
        }
    }
    for link in &retrying {
        survey.offer_obvious("fewer retries", weight(75), link.set("retries", 0));
        let longer = link.set("timeout", round(Duration(link.timeout().0 * 5)));
        survey.offer_obvious("longer timeout", weight(50), longer.filter(|_| link.has("timeout")));
    }
    for store in sources.iter().filter(|it| it.is(Kind::Store)) {
        survey.offer("unique constraint", weight(60), [store.set("unique", "on")]);
    }
}

/// One effect happens, and another that belongs to it does not.
fn lost(survey: &Survey, sources: &[Part]) {
    let path = survey.upstream(&names(sources));
    let is_involved = |part: Part| {
        names(sources).contains(&part.name()) || path.iter().any(|it| it.from.name() == part.name())
    };
    for handler in survey.handlers().filter(|it| is_involved(it.part)) {
        let own = handler.part.name();
        let used: Vec<&Link> =
            survey.callees(own).into_iter().filter(|it| handler.uses(it.to.name())).collect();
        let keys = used
            .iter()
            .filter(|link| is_involved(link.to))
            .map(|link| link.set("idempotent", "on"));
        survey.offer("commit order", 100, [handler.set("commit", "after")].into_iter().chain(keys));
        for call in calls(handler) {
            let Some(callee) = survey.part(&call.block) else { continue };
            if callee.is(Kind::Broker) {
                for store in used.iter().map(|it| it.to).filter(|it| it.is(Kind::Store)) {
                    let outbox = handler.rewrite(&Rewrite::Outbox {
                        store: store.name().into(),
                        event: call.clone(),
                    });
                    survey.offer("outbox", 100, [outbox.clone()]);
                    // With the default timeout, a lost message holds up the outbox for long.
                    let relay =
                        Target::Edge { from: store.name().into(), to: callee.name().into() };
                    let timeout = setting(relay, &Settings::none(tables::EDGE), "timeout", "500ms");
                    survey.offer("outbox", 95, [outbox, timeout]);
                }
                continue;
            }
            survey.offer("write first", 70, [handler.rewrite(&Rewrite::WriteFirst(call))]);
        }
        compensate(survey, handler, &used);
        let stores: Vec<String> =
            used.iter().filter(|it| it.to.is(Kind::Store)).map(|it| it.to.name().into()).collect();
        if stores.len() > 1 {
            survey.offer("transaction", 85, [handler.rewrite(&Rewrite::Transaction { stores })]);
        }
    }
    for link in path.iter().filter(|it| it.is_delivery()) {
        survey.offer("no dead letters", 80, [link.set("retries", "")]);
        deliver(survey, link, &|it| it * 80 / 100);
    }
    for store in
        sources.iter().filter(|it| it.is(Kind::Store) && it.is_faulty && it.is_replicated())
    {
        replicate(survey, *store, 60);
    }
    for broker in survey.parts.iter().filter(|part| part.is(Kind::Broker) && is_involved(**part)) {
        survey.offer("acknowledgements", 95, [broker.set("acks", "majority")]);
        survey.offer(
            "backpressure",
            85,
            [broker.set("overflow", "reject").filter(|_| broker.has("max-length"))],
        );
    }
}

/// Undoes the earlier steps of an operation when a later one fails; as a saga, also after a crash or a lost response.
fn compensate(survey: &Survey, handler: Handler, used: &[&Link]) {
    let undo = |call: Callee| {
        let operation = *compensations(survey.part(&call.block)?, &call).first()?;
        let compensation = Callee { block: call.block.clone(), operation: operation.into() };
        handler.rewrite(&Rewrite::Undo { call, compensation })
    };
    let stores = used.iter().map(|link| link.to).filter(|part| part.is(Kind::Store));
    let inverses = stores
        .filter_map(|store| handler.rewrite(&Rewrite::UndoWrite { store: store.name().into() }));
    let of_calls: Vec<_> = calls(handler).into_iter().filter_map(undo).map(Some).collect();
    let undos: Vec<_> = of_calls.iter().cloned().chain(inverses.map(Some)).collect();
    survey.offer("compensation", 100, of_calls);
    survey.offer("compensation", 85, undos.clone());

    if handler.part.is(Kind::Service) && handler.operation.broker.is_none() && used.len() > 1 {
        // A saga repeats a call until it knows the outcome.
        let unprotected = used.iter().flat_map(|link| survey.unprotected(link));
        let keys: Vec<_> = unprotected.map(|link| link.set("idempotent", "on")).collect();
        let timeouts = used.iter().filter(|link| !link.has("timeout"));
        let timeouts: Vec<_> =
            timeouts.map(|link| link.time_out_after(link.generous_timeout())).collect();

        let saga = [vec![handler.set("saga", "on")], keys].concat();
        survey.offer("saga", 75, saga.clone());
        survey.offer("saga", 80, [saga.clone(), undos.clone()].concat());
        survey.offer("saga", 60, [saga, undos, timeouts].concat());
    }
}

/// The operations of a block that take back a fact of the one that is called.
pub fn compensations<'a>(callee: Part<'a>, call: &Callee) -> Vec<&'a str> {
    let is_negative = |fact: &Fact| {
        fact.amount.as_ref().is_some_and(|it| it.constant < 0 || it.variables.iter().any(|it| it.0))
    };
    let called = callee.handlers().filter(|it| it.operation.name.text == call.operation);
    let stated: Vec<&Fact> = called.flat_map(facts).map(|it| it.0).collect();
    let reverses = |fact: &Fact| {
        stated
            .iter()
            .any(|it| it.name.text == fact.name.text && is_negative(it) != is_negative(fact))
    };
    let is_reverse = |handler: &Handler| facts(*handler).iter().any(|(fact, _)| reverses(fact));
    let others = callee
        .handlers()
        .filter(is_reverse)
        .filter(|other| other.operation.name.text != call.operation);
    others.map(|it| it.operation.name.text.as_str()).collect()
}

/// Effects overtake each other.
fn reordered(survey: &Survey, sources: &[Part], percent: u64) {
    for link in survey.upstream(&names(sources)) {
        let (from, to) = (link.from, link.to);
        if !from.is(Kind::Broker) {
            let edit = link.set("balance", "hash").filter(|_| to.is_replicated());
            survey.offer("routing by key", percent / 2, [edit, to.set("workers", 1)]);
            continue;
        }
        if !from.has("partitions") {
            for (factor, weight) in [(2, percent), (8, percent * 7 / 10)] {
                survey.offer(
                    "partitions",
                    weight,
                    [from.set("partitions", factor * to.count("replicas"))],
                );
            }
        }
        for handler in to.handlers().filter(|it| it.operation.broker.is_some()) {
            survey.offer_obvious("prefetch", percent * 6 / 10, handler.set("prefetch", 1));
        }
        deliver(survey, link, &|it| it * percent / 200);
    }
}

/// Requests read and write the same rows at the same time.
fn raced(survey: &Survey, stores: &[Part], percent: u64) {
    let weight = |weight: u64| weight * percent / 100;
    // Every operation that writes the rows has to take part.
    let everywhere = |rewrite: Rewrite| -> Vec<_> {
        survey.handlers().filter_map(|it| it.rewrite(&rewrite)).map(Some).collect()
    };
    survey.offer(
        "transaction",
        weight(100),
        everywhere(Rewrite::Transaction {
            stores: stores.iter().map(|store| store.name().into()).collect(),
        }),
    );
    for store in stores {
        let name = store.name();
        // Operations without a call between their read and their write only need the lock.
        let reserve = |handler: Handler| {
            let lock = || handler.rewrite(&Rewrite::Transaction { stores: vec![name.into()] });
            handler.rewrite(&Rewrite::Reserve { store: name.into() }).or_else(lock)
        };
        if !everywhere(Rewrite::Reserve { store: name.into() }).is_empty() {
            survey.offer(
                "reservation",
                weight(100),
                survey.handlers().filter_map(reserve).map(Some),
            );
        }
        survey.offer(
            "atomic write",
            weight(100),
            everywhere(Rewrite::Atomic { store: name.into() }),
        );
        survey.offer(
            "conditional write",
            weight(85),
            everywhere(Rewrite::Conditional { store: name.into() }),
        );
        let writers = survey.callers(name);
        let callers = writers.iter().flat_map(|it| survey.callers(it.from.name()));
        let retries = callers
            .filter(|it| !it.is_delivery() && it.retries() == 0)
            .map(|it| it.set("retries", 3));
        let conditional = everywhere(Rewrite::Conditional { store: name.into() });
        if !conditional.is_empty() {
            survey.offer("conditional write", weight(60), conditional.into_iter().chain(retries));
        }
        for (level, percent) in [(Isolation::Snapshot, 90), (Isolation::Serializable, 85)] {
            let edits = everywhere(Rewrite::Isolation(level));
            let retries =
                writers.iter().filter(|it| it.retries() == 0).map(|it| it.set("retries", 3));
            if !edits.is_empty() {
                survey.offer(
                    "isolation",
                    weight(percent - 25),
                    edits.iter().cloned().chain(retries),
                );
            }
            survey.offer("isolation", weight(percent), edits);
        }
        survey.offer("read from primary", weight(60), [store.set("reads", "primary")]);
        survey.offer("fencing", weight(30), [store.set("fencing", "on")]);
    }
}

/// A failover loses writes.
fn replicate(survey: &Survey, store: Part, percent: u64) {
    let weight = |weight: u64| weight * percent / 100;
    let three = store.set("replicas", store.count("replicas").max(3));
    survey.offer("replication mode", weight(100), [store.set("mode", "majority"), three]);
    if store.is_replicated() {
        let arbiter = store.set("election", "arbiter").filter(|_| store.count("replicas") == 2);
        survey.offer("synchronous replication", weight(80), [store.set("mode", "sync")]);
        survey.offer("synchronous replication", weight(90), [arbiter, store.set("mode", "sync")]);
        survey.offer(
            "election",
            weight(70),
            [store.set("election", "majority").filter(|_| store.count("replicas") > 2)],
        );
        let regional = store.set("promote", "region").filter(|_| survey.tree.regions.len() > 1);
        survey.offer("promotion", weight(85), [regional]);
        survey.offer("promotion", weight(60), [store.set("promote", "manual")]);
        survey.offer_obvious("replication lag", weight(45), store.set("lag", "20ms"));
    }
}

/// Reads miss writes, at a replica or in a cache. They may be `bound` old.
fn stale(survey: &Survey, store: Part, bound: Option<Duration>) {
    let name = store.name();
    let half = bound.map(|it| round(Duration(it.0 / 2)));
    if store.is_replicated() {
        let steps =
            survey.handlers().filter_map(|it| it.rewrite(&Rewrite::Primary { store: name.into() }));
        survey.offer(
            "read from primary",
            95,
            store.set("reads", "primary").into_iter().chain(steps).map(Some),
        );
        survey.offer("replication lag", 80, [half.and_then(|it| store.set("lag", it))]);
        replicate(survey, store, 75);
    }
    for cache in caches(survey, name) {
        for (rewrite, tactic, weight) in [
            (
                Rewrite::Invalidate { store: name.into(), cache: cache.name().into() },
                "invalidation",
                95,
            ),
            (
                Rewrite::Through { store: name.into(), cache: cache.name().into() },
                "write-through",
                85,
            ),
        ] {
            survey.offer(
                tactic,
                weight,
                survey.handlers().filter_map(|it| it.rewrite(&rewrite)).map(Some),
            );
        }
        survey.offer(
            "ttl",
            90,
            [half.and_then(|it| cache.set("ttl", it)), cache.set("sliding", "")],
        );
        survey.offer("no sliding", 70, [cache.set("sliding", "")]);
        survey.offer("no stale entries", 70, [cache.set("stale-on-error", "")]);
    }
}
