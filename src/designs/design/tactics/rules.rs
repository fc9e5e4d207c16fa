//! The rules that every edit obeys, whatever the design promises.
//!
//! A simulation checks only the promises that somebody wrote. An outbox on the wrong write keeps “placed orders are
//! confirmed”, and also confirms the orders whose card is declined. So these rules compare the design before and after an
//! edit, and need neither a promise nor a run. A design may break one already: an edit only must not make that worse.
//!
//! Two more rules take runs, and `review::fix` applies them: the finding is gone, and new retries also hold when the fault
//! lasts longer.

use kernel::time::Duration;
use language::edit::{Edit, Effect, Rewrite, Target};
use language::keys::{self, key_name};
use pattern::statistics::Statistics;

use super::sequence::{self, keeps_effects, waits_in_transactions};
use super::site::Site;
use super::survey::{Link, NO_RUNS, Part, Survey};
use crate::model;
use crate::text::tables::{Election, Mode, Promote, RetryTo};
use crate::text::tree::Kind;

/// A reader can check this many changes at a glance. New retries bring their back-off and as many idempotency keys on top.
const CHANGES_MAX: usize = 3;
/// The settings of a store that are one decision: how it fails over.
const FAILOVER_KEYS: [&str; 4] =
    [key_name::REPLICAS, key_name::PROMOTE, key_name::ELECTION, key_name::MODE];
/// The usual limit of client libraries. More attempts only help by waiting for a fault to end.
const RETRIES_MAX: u64 = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rule {
    AtCause,
    Small,
    SameEffects,
    NoWaitUnderLock,
    KeepsWrites,
    PoolsFit,
    TimeoutsNest,
    WorkersHaveWork,
    FewRetries,
    SafeRetries,
}

impl Rule {
    /// Why an edit that breaks it is not offered.
    pub fn objection(self) -> &'static str {
        match self {
            Rule::AtCause => "It would change parts that have nothing to do with the cause.",
            Rule::Small => "It takes more than three settings, or steps in several operations.",
            Rule::SameEffects => {
                "It would move an effect across a step that can fail, which changes what a failed request leaves behind."
            }
            Rule::NoWaitUnderLock => "It would hold locks during a call or a second transaction.",
            Rule::KeepsWrites => {
                "The new failover would lose acknowledged writes, because replication stays asynchronous."
            }
            Rule::PoolsFit => "The pools would have more connections than their server accepts.",
            Rule::TimeoutsNest => {
                "With this cure, the attempts of an inner call could outlast the timeout of the call that waits for them, so shorten the inner timeouts first."
            }
            Rule::WorkersHaveWork => "The added capacity would get no work.",
            Rule::SafeRetries => "A retry would repeat an effect.",
            Rule::FewRetries => "That many retries would only wait for the fault to end.",
        }
    }
}

/// The first rule that some edits for a site break. `edited` are the statements with them.
pub fn check(site: &Site, edits: &[Edit], edited: &[String]) -> Result<(), Rule> {
    let statements: Vec<&str> = edited.iter().map(String::as_str).collect();
    let (tree, model) = model::read(&statements, &[]).expect("edited statements have been checked");
    let idle = Statistics::default();
    let change =
        Change { before: site.survey, after: &Survey::new(&tree, &model, None, &NO_RUNS, &idle) };

    // The rules about the steps come first, because they say most about why a cure has no edit.
    let verdicts = [
        (
            Rule::SameEffects,
            edits.iter().any(adds_sweeper) || change.in_each_operation(keeps_effects),
        ),
        (
            Rule::NoWaitUnderLock,
            change.in_each_operation(|old, new| {
                waits_in_transactions(new) <= waits_in_transactions(old)
            }),
        ),
        (Rule::AtCause, change.is_at(site, edits)),
        (Rule::Small, is_small(edits)),
        (Rule::KeepsWrites, change.keeps_writes()),
        (Rule::PoolsFit, change.pools_fit()),
        (Rule::TimeoutsNest, change.timeouts_nest()),
        (Rule::WorkersHaveWork, change.workers_have_work()),
        (Rule::FewRetries, change.has_few_retries()),
        (Rule::SafeRetries, change.has_safe_retries()),
    ];
    verdicts.into_iter().try_for_each(|(rule, is_obeyed)| is_obeyed.then_some(()).ok_or(rule))
}

/// Such an edit moves no step. It only adds facts, and a write after all others.
fn adds_sweeper(edit: &Edit) -> bool {
    matches!(edit.effect, Effect::Rewrite(_, Rewrite::Sweeper { .. }))
}

fn is_small(edits: &[Edit]) -> bool {
    let edge_settings = || edits.iter().filter_map(Edit::of_edge);
    let count = |key: &str| edge_settings().filter(|(.., setting)| setting.key == key).count();
    let is_failover = |edit: &&Edit| {
        matches!(&edit.effect, Effect::Set(Target::Block(Kind::Store, _), setting)
            if FAILOVER_KEYS.contains(&setting.key.as_str()))
    };

    let failover = edits.iter().filter(is_failover).count();
    let retrying = count(key_name::RETRIES);
    let extras = if failover > 0 {
        // A failover is one change, and so are the timeout, the retries and the back-off with which a caller bridges it.
        failover - 1
            + count(key_name::TIMEOUT).min(retrying)
            + count(key_name::BACKOFF).min(retrying)
    } else {
        usize::from(retrying > 0 && count(key_name::BACKOFF) > 0)
    };
    let keys = count(key_name::IDEMPOTENT).min(CHANGES_MAX);

    // The source of a read is as easy to check as a setting.
    let rewrites = edits.iter().filter(|edit| {
        matches!(&edit.effect, Effect::Rewrite(_, rewrite) if !matches!(rewrite, Rewrite::ReadBack { .. }))
    });
    edits.len() <= CHANGES_MAX + extras + keys && rewrites.count() <= 1
}

/// A design without and with some edits. They add no block and no operation, other than a job after all others.
struct Change<'s, 'b, 'a> {
    before: &'s Survey<'b>,
    after: &'s Survey<'a>,
}

impl<'b, 'a> Change<'_, 'b, 'a> {
    fn parts(&self) -> impl Iterator<Item = (Part<'b>, Part<'a>)> {
        self.before.parts.iter().copied().zip(self.after.parts.iter().copied())
    }

    /// The edges that both versions have.
    fn links(&self) -> impl Iterator<Item = (&Link<'b>, &Link<'a>)> {
        self.after.links.iter().filter_map(|new| Some((self.old(new)?, new)))
    }

    fn old(&self, new: &Link) -> Option<&Link<'b>> {
        self.before.link(new.from.name(), new.to.name())
    }

    /// Compares the sequences of each operation that serves requests, which a liveness probe does not.
    fn in_each_operation(&self, holds: fn(&[sequence::Event], &[sequence::Event]) -> bool) -> bool {
        let mut pairs = self.before.handlers().zip(self.after.handlers());
        pairs.all(|(old, new)| {
            old.operation.settings.flag(keys::LIVENESS)
                || holds(&sequence::of(self.before, old), &sequence::of(self.after, new))
        })
    }

    /// Whether each edit is at the block of the cause, at a cache in front of it, or on a path through it.
    fn is_at(&self, site: &Site, edits: &[Edit]) -> bool {
        let Some(cause) = self.after.part(site.to.name()).map(Part::name) else { return false };
        let mut near = vec![site.to.name()];
        near.extend(site.caches().map(Part::name));
        near.extend(self.after.upstream(cause).iter().map(|link| link.from.name()));
        near.extend(self.after.downstream(cause).iter().map(|link| link.to.name()));

        let is_near = |name: &String| near.contains(&name.as_str());
        edits.iter().all(|edit| match &edit.effect {
            Effect::Set(Target::Edge { from, to }, _) => is_near(from) && is_near(to),
            Effect::Set(Target::Block(_, name), _) => is_near(name),
            Effect::Set(Target::Operation(path), _) | Effect::Rewrite(path, _) => {
                is_near(&path.block)
            }
            _ => false,
        })
    }

    /// Whether each store that gains a failover also waits for its replicas.
    fn keeps_writes(&self) -> bool {
        let fails_over = |store: Part| {
            let has_votes = store.count(keys::REPLICAS) > 2
                || !store.is_set_to(keys::ELECTION, Election::Majority);
            store.is_replicated() && has_votes && !store.is_set_to(keys::PROMOTE, Promote::Manual)
        };
        let mut stores = self.parts().filter(|(_, new)| new.is(Kind::Store));
        stores.all(|(old, new)| {
            fails_over(old) || !fails_over(new) || !new.is_set_to(keys::MODE, Mode::Async)
        })
    }

    fn pools_fit(&self) -> bool {
        self.parts().filter(|(_, new)| new.has(keys::MAX_CONNECTIONS)).all(|(old, new)| {
            self.after.connections(new) <= new.connection_limit().max(self.before.connections(old))
        })
    }

    /// A call with a new timeout or more retries ends before its caller gives up, and a caller with a shorter timeout still
    /// waits for the calls whose timeout the design states.
    fn timeouts_nest(&self) -> bool {
        self.links().filter(|(_, inner)| !inner.is_delivery()).all(|(old, inner)| {
            let is_edited = inner.timeout() != old.timeout() || inner.retries() > old.retries();
            self.after.callers(inner.from.name()).into_iter().all(|outer| {
                let is_shortened = self
                    .old(outer)
                    .is_some_and(|old| attempt_timeout(outer) < attempt_timeout(old));
                !(is_edited || is_shortened && inner.settings.written(keys::TIMEOUT).is_some())
                    || all_attempts(inner) <= attempt_timeout(outer)
            })
        })
    }

    fn workers_have_work(&self) -> bool {
        let consumers_have_events = self.parts().all(|(old, new)| {
            let Some(events) = self.events_at_a_time(new) else { return true };
            // A second replica takes over from a dead first one.
            let has_idle_replicas =
                new.count(keys::REPLICAS) > old.count(keys::REPLICAS).max(events).max(2);
            let has_idle_workers = new.count(keys::WORKERS) > old.count(keys::WORKERS).max(events);
            !has_idle_replicas && !has_idle_workers
        });
        let connections_have_workers = self.links().all(|(old, new)| {
            let is_larger = new.pool().zip(old.pool()).is_some_and(|(new, old)| new > old);
            !is_larger || new.pool() <= Some(new.from.most_requests())
        });
        consumers_have_events && connections_have_workers
    }

    /// How many events a block can get at a time, if it consumes only logs. A partition delivers its events in turn.
    fn events_at_a_time(&self, part: Part) -> Option<u64> {
        let sources = self.after.callers(part.name());
        let is_log = |link: &&Link| link.from.is(Kind::Broker) && link.from.has(keys::PARTITIONS);
        let partitions =
            |link: &&Link| link.from.count(keys::PARTITIONS) * link.consumers().count() as u64;
        (!sources.is_empty() && sources.iter().all(is_log))
            .then(|| sources.iter().map(partitions).sum())
    }

    /// Whether each effect behind a call that is repeated more often than before has an idempotency key that covers it.
    fn has_safe_retries(&self) -> bool {
        self.after.links.iter().filter(|new| !new.is_delivery()).all(|new| {
            let repeats_more = match self.old(new) {
                Some(old) => {
                    new.retries() > old.retries() || new.has(keys::HEDGE) && !old.has(keys::HEDGE)
                }
                None => self.before.part(new.from.name()).is_none(),
            };
            !repeats_more || self.after.is_safe_to_repeat(new)
        })
    }

    fn has_few_retries(&self) -> bool {
        self.links().all(|(old, new)| new.retries() <= old.retries().max(RETRIES_MAX))
    }
}

/// How long a caller waits for one attempt.
fn attempt_timeout(link: &Link) -> Duration {
    link.settings
        .optional(keys::DEADLINE)
        .map_or(link.timeout(), |deadline| link.timeout().min(deadline))
}

/// How long a call takes if each of its attempts times out, without the back-off between them.
fn all_attempts(link: &Link) -> Duration {
    let most = if link.is_set_to(keys::RETRY_TO, RetryTo::Untried) {
        link.to.most_replicas()
    } else {
        u64::MAX
    };
    let total = link.timeout() * (link.retries() + 1).min(most);
    link.settings.optional(keys::DEADLINE).map_or(total, |deadline| total.min(deadline))
}
