//! The cures for effects that repeat or stop halfway, for stale reads and for lost writes.

use kernel::time::Duration;
use language::edit::{Edit, Problem, Rewrite};
use language::keys;
use language::products::obstacle;

use super::calls::outlast_jobs;
use super::sequence::{self, Action};
use super::site::{Edits, Site, Sizes, any, guarded, when};
use super::survey::{Handler, Link, Part, round};
use crate::text::tables::Mode;
use crate::text::tree::{Act, Claim, Fact, Kind, Name, Request, Source};
use crate::text::values;

pub fn no_overlap(site: &Site) -> Sizes {
    let job = site.to;
    // A scheduler that stops waiting takes the run for ended.
    let impatient =
        site.survey.callees(job.name()).into_iter().map(|link| link.set(keys::TIMEOUT, "10min"));
    vec![
        vec![job.set(keys::NO_OVERLAP, "on")],
        guarded([job.set(keys::NO_OVERLAP, "on")], impatient),
    ]
}

/// The facts of an operation, each with the store that commits it, if one does.
fn facts<'a>(handler: Handler<'a>) -> Vec<(&'a Fact, Option<&'a Name>)> {
    let mut all = Vec::new();
    for step in handler.operation.all_steps() {
        all.extend(if let Act::Fact(fact) = &step.act { Some((fact, None)) } else { None });
        all.extend(
            step.act.writes().filter_map(|it| Some((it.fact.as_ref()?, Some(&it.row.block)))),
        );
    }
    all
}

/// The edges at or behind the site that lead to where the promised facts or rows are recorded.
fn last_hops<'a>(site: &Site<'a>) -> Vec<&'a Link<'a>> {
    let survey = site.survey;
    // Of two facts, the first is only the condition.
    let wanted = survey.claim.and_then(|claim| claim.facts().pop());
    let stores = survey.promised().into_iter().filter(|part| part.is(Kind::Store));
    let mut recorders: Vec<&str> = stores.map(Part::name).collect();
    for handler in survey.handlers() {
        let own = facts(handler)
            .into_iter()
            .filter(|(fact, _)| wanted.is_some_and(|name| name.text == fact.name.text));
        recorders
            .extend(own.map(|(_, store)| store.map_or(handler.part.name(), |store| &store.text)));
    }
    let reached = site.links().chain(survey.downstream(site.to.name()));
    reached.filter(|link| recorders.contains(&link.to.name())).collect()
}

pub fn idempotency(site: &Site) -> Sizes {
    let key = |link: &Link| [link.set(keys::IDEMPOTENT, "on"), link.set(keys::KEY_TTL, "")];
    let mut at_effect: Edits = last_hops(site).into_iter().flat_map(key).collect();
    // The promised row or fact may only count the calls to a third party. A key on it alone would hide that they repeat.
    if !at_effect.is_empty() {
        let external = site.links().flat_map(|link| site.survey.external_effects(link));
        at_effect.extend(external.flat_map(key));
    }
    let behind = site.links().flat_map(|link| site.survey.keys(link));
    let everywhere =
        at_effect.iter().cloned().chain(behind).chain(site.links().flat_map(key)).collect();

    // Keys alone would leave each long job running twice.
    let is_overdue = site.has(Problem::Overdue);
    let patience = if is_overdue { outlast_jobs(site, 3) } else { Vec::new() };
    when(
        !is_overdue || !at_effect.is_empty(),
        [at_effect, everywhere].map(|keys| guarded(keys, patience.clone())),
    )
}

/// The edges of an operation's requests.
fn used<'a>(site: &Site<'a>, handler: Handler<'a>) -> impl Iterator<Item = &'a Link<'a>> {
    site.survey
        .callees(handler.part.name())
        .into_iter()
        .filter(move |link| handler.uses(link.to.name()))
}

/// Whether a caller sends one request to all replicas of the block.
pub fn is_broadcast(site: &Site) -> bool {
    let mut requests = site.users().flat_map(|handler| handler.requests());
    site.to.count(keys::REPLICAS) > 1
        && requests.any(|request| {
            matches!(request, Request::Broadcast(_)) && request.block().text == site.to.name()
        })
}

/// A write is a marker if the diagnosis names its edge, or if its operation can return early. It comes before other effects.
pub fn marks_early(site: &Site) -> bool {
    let mut steps = site.users().flat_map(|handler| handler.operation.all_steps());
    let is_marker =
        site.trouble.caller.is_some() || steps.any(|step| matches!(step.act, Act::Return(_)));
    is_marker
        && site.sequences().any(|events| {
            let mut effects = events.iter().filter(|event| event.is_effect);
            effects.any(|event| event.action == Action::Stored(site.to.name()))
                && effects.next().is_some()
        })
}

/// The operations that can stop between two effects: those of the block, or else those that use it.
fn workflows<'a>(site: &Site<'a>) -> impl Iterator<Item = Handler<'a>> {
    let has_steps = |handler: &Handler| {
        handler.requests().count()
            + facts(*handler).iter().filter(|(_, store)| store.is_none()).count()
            > 1
    };
    let has_own = site.handlers().any(|handler| has_steps(&handler));
    site.handlers().chain(site.users().filter(move |_| !has_own)).filter(has_steps)
}

/// The stores that an operation writes.
fn written<'a>(site: &Site<'a>, handler: Handler<'a>) -> Vec<Part<'a>> {
    let callees = used(site, handler).map(|link| link.to);
    callees.filter(|callee| callee.is(Kind::Store) && handler.writes(callee.name())).collect()
}

/// Whether some stores can be tables of one database. A view is somewhere else, and so is another product.
fn are_one_database(site: &Site, stores: &[Part]) -> bool {
    let products = |store: &Part| {
        store
            .block
            .settings
            .written(keys::LIKE)
            .map(|like| values::print(like.spec.syntax, &like.value))
    };
    !matches!(site.survey.claim, Some(Claim::Follows { .. }))
        && stores.windows(2).all(|pair| products(&pair[0]) == products(&pair[1]))
}

/// The edit that puts the writes of an operation into one transaction.
fn join_writes<'a>(site: &Site<'a>, handler: Handler<'a>) -> Option<Edit> {
    let stores = written(site, handler);
    if !are_one_database(site, &stores) {
        return None;
    }
    let names = stores.iter().map(|store| store.name().into()).collect();
    handler.rewrite(&Rewrite::Transaction { stores: names })
}

pub fn transaction(site: &Site) -> Sizes {
    when(
        stranded_external(site).is_none(),
        [any(workflows(site).map(|handler| join_writes(site, handler)))],
    )
}

/// The third party whose call a transaction over the later writes would leave in effect, while it rolls back their record of it.
pub fn stranded_external<'a>(site: &Site<'a>) -> Option<Part<'a>> {
    let mut joinable = workflows(site).filter(|handler| join_writes(site, *handler).is_some());
    joinable.find_map(|handler| site.survey.external_before_writes(handler))
}

/// For an operation whose first effect is a write, and whose second is a call that no outbox or transaction can join with it.
/// A consumer needs no job, because its event comes again. A call that can be declined needs a compensation.
pub fn sweeper<'a>(site: &Site<'a>) -> Sizes {
    let age = match site.survey.claim {
        // A request waits for up to twice this, which leaves half of the promised time for a backlog.
        Some(
            Claim::LeadsTo(.., within)
            | Claim::Equal(.., within)
            | Claim::ExactlyOnce { within: Some(within), .. },
        ) => Duration(within.0 / 5),
        _ => Duration::secs(1),
    };
    let sizes = |handler: Handler<'a>| {
        let events = sequence::of(site.survey, handler);
        let effects = events.iter().filter(|event| event.is_effect).map(|event| event.action);
        let mut effects = effects.filter(|action| !matches!(action, Action::Fact(_)));
        let Action::Stored(store) = effects.next()? else { return None };
        let Action::Call(callee, _) = effects.find(|next| *next != Action::Stored(store))? else {
            return None;
        };
        if site.survey.part(callee)?.is(Kind::Broker) || handler.operation.broker.is_some() {
            return None;
        }
        let keys: Edits = used(site, handler).flat_map(|link| site.survey.keys(link)).collect();
        let job =
            |age| handler.rewrite(&Rewrite::Sweeper { store: store.into(), age: round(age).0 });
        Some([age, Duration(age.0 / 5)].map(|age| guarded([job(age)], keys.clone())))
    };
    when(!lacks_compensation(site), workflows(site).filter_map(sizes).flatten())
}

/// Whether an operation writes stores that no transaction can join.
pub fn writes_two_systems(site: &Site) -> bool {
    workflows(site)
        .map(|handler| written(site, handler))
        .any(|stores| stores.len() > 1 && !are_one_database(site, &stores))
}

/// Whether an operation has an effect, then makes a call that can be declined, and takes nothing back.
pub fn lacks_compensation(site: &Site) -> bool {
    let can_decline = |callee: &str| {
        let reached = site.survey.part(callee).into_iter().flat_map(|part| {
            site.survey.downstream(part.name()).into_iter().map(|link| link.to).chain([part])
        });
        reached.flat_map(Part::steps).any(|step| matches!(step.act, Act::Reject))
    };
    workflows(site).any(|handler| {
        let events = sequence::of(site.survey, handler);
        let mut later = events.iter().skip_while(|event| !event.is_effect).skip(1);
        let mut steps = handler.operation.all_steps().into_iter();
        later.any(|event| matches!(event.action, Action::Call(callee, _) if can_decline(callee)))
            && !steps.any(|step| matches!(step.act, Act::Call { undo: Some(_), .. }))
    })
}

/// Moves as few reads as possible, because the replicas exist to take the others: those that follow their operation's own
/// write, then those of one operation, and only then all.
pub fn primary(site: &Site) -> Sizes {
    let default_source = site.to.block.settings.choice(keys::READS);
    // The operations that read from a replica if steps without a source use this one.
    let readers = |default_source: Source| {
        site.users().filter(move |handler| {
            handler.requests().any(|request| {
                matches!(request, Request::Read(row, source) if row.block.text == site.to.name()
                    && source.unwrap_or(default_source) != Source::Primary)
            })
        })
    };
    let read_back = |handler: Handler| handler.rewrite(&Rewrite::ReadBack { store: site.name() });
    let all_reads = |handler: Handler| handler.rewrite(&Rewrite::Primary { store: site.name() });

    let mut sizes = vec![any(readers(default_source).map(read_back))];
    sizes.extend(readers(default_source).map(|handler| vec![all_reads(handler)]));
    let explicit = readers(Source::Primary).map(all_reads);
    sizes.push(any(explicit.chain([site.to.set(keys::READS, "primary")])));
    when(site.to.is_replicated(), sizes)
}

pub fn invalidation(site: &Site) -> Sizes {
    let rewrite =
        |cache: Part| Rewrite::Invalidate { store: site.name(), cache: cache.name().into() };
    let late = any(site.caches().flat_map(|cache| site.rewrite(&rewrite(cache))));
    // A slow reader can still put a stale value back, which only the TTL removes.
    let sizes = [late.clone(), guarded(late, short_ttl(site).concat())];
    // An entry that has expired in time is only stale because it is served on errors.
    let expires = |cache: Part| {
        let ttl = cache.block.settings.get(keys::TTL).allowance();
        matches!(site.survey.claim, Some(Claim::Staleness(_, bound)) if ttl <= *bound)
    };
    when(!site.caches().all(|cache| cache.has(keys::STALE_ON_ERROR) && expires(cache)), sizes)
}

pub fn short_ttl(site: &Site) -> Sizes {
    let Some(Claim::Staleness(_, bound)) = site.survey.claim else { return Vec::new() };
    let ttl = round(Duration(bound.0 / 2));
    vec![any(site.caches().flat_map(|cache| {
        let shorter = cache
            .set(keys::TTL, ttl)
            .filter(|_| ttl.0 < cache.block.settings.get(keys::TTL).allowance());
        [shorter, cache.set(keys::SLIDING, ""), cache.set(keys::STALE_ON_ERROR, "")]
    }))]
}

pub fn durable(site: &Site) -> Sizes {
    vec![vec![site.to.set(keys::STORAGE, "durable")]]
}

pub fn synchronous(site: &Site) -> Sizes {
    let sync = site.to.set(keys::MODE, "sync");
    when(
        site.to.is_replicated(),
        [vec![sync.clone(), site.to.set(keys::ELECTION, "arbiter")], vec![sync]],
    )
}

pub fn majority(site: &Site) -> Sizes {
    let to = site.to;
    // Of two nodes, a majority is both. Only a third lets writes go on without one.
    let has_enough = to.count(keys::REPLICAS) > 2 || to.is_set_to(keys::MODE, Mode::Sync);
    let mode = [to.set(keys::MODE, "majority"), to.await_followers()];
    when(
        has_enough,
        [guarded(
            mode,
            [
                to.raise(keys::REPLICAS, 3),
                to.set(keys::ELECTION, "majority"),
                to.set(keys::SYNC_TIMEOUT, ""),
            ],
        )],
    )
}

/// Whether no setting can make the block keep its writes.
pub fn is_lossy(site: &Site) -> bool {
    site.to.is(Kind::Cache)
        || site
            .to
            .set(keys::MODE, "sync")
            .is_some_and(|edit| obstacle(site.survey.tree, &edit).is_some())
}

/// A token stops only the writes that come after one of the new holder, so an update can be lost all the same.
pub fn fencing(site: &Site) -> Sizes {
    let is_enough = matches!(site.survey.claim, Some(Claim::NoOldLeader(_)));
    when(is_enough, [vec![site.to.set(keys::FENCING, "on")]])
}
