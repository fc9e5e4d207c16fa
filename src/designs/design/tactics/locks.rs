//! The cures for races, and for transactions that hold their locks for long or wait for each other.

use kernel::time::Duration;
use language::edit::Rewrite;
use language::keys;

use super::calls::{Timeout, time_out};
use super::sequence::{Action, Event};
use super::site::{Site, Sizes, any, guarded, when};
use super::survey::round;
use crate::text::tree::Kind;

pub fn call_outside(site: &Site) -> Sizes {
    if site.to.is(Kind::Store) {
        return vec![site.rewrite(&Rewrite::ReadFirst { store: site.name() })];
    }
    let moved = site.users().flat_map(|handler| {
        let calls = handler.calls().filter(|call| call.block == site.to.name());
        calls.map(move |call| handler.rewrite(&Rewrite::CallFirst(call)))
    });
    let moved = any(moved);
    let timeouts = site.calls().map(|link| time_out(site, link, Timeout::Medium));
    when(!site.to.is(Kind::Broker), [moved.clone(), guarded(moved, timeouts)])
}

/// Whether the block is called in a transaction that decides about that call, so that it cannot simply come first.
pub fn is_called_under_lock(site: &Site) -> bool {
    let is_under_lock = |event: &Event| {
        matches!(event.action, Action::Call(callee, _) if callee == site.to.name())
            && event.is_under_lock
    };
    !site.to.is(Kind::Broker) && site.sequences().any(|events| events.iter().any(is_under_lock))
}

/// Whether an operation reads the block, calls another, and only then writes the first.
pub fn acts_between_check_and_write(site: &Site) -> bool {
    let store = site.to.name();
    site.sequences().any(|events| {
        let mut rest = events.iter().map(|event| (event.action, event.is_effect));
        rest.any(|(action, _)| action == Action::Read(store))
            && rest.any(|(action, is_effect)| matches!(action, Action::Call(..)) && is_effect)
            && rest.any(|(action, _)| action == Action::Write(store))
    })
}

/// Whether an operation reads the block inside a transaction.
pub fn reads_in_transaction(site: &Site) -> bool {
    let is_inside =
        |event: &Event| event.action == Action::Read(site.to.name()) && event.is_under_lock;
    site.sequences().any(|events| events.iter().any(is_inside))
}

pub fn transaction_timeout(site: &Site) -> Sizes {
    let usual = site.calls().map(|link| link.from.metrics.usual(990)).max().unwrap_or_default();
    let now = site.to.block.settings.optional(keys::TRANSACTION_TIMEOUT);
    let size = |millis| {
        let time = round(Duration::millis(millis).max(usual * 3));
        vec![site.to.set(keys::TRANSACTION_TIMEOUT, time).filter(|_| Some(time.0) < now)]
    };
    when(site.calls().any(|link| link.from.is_faulty), [5_000, 1_000].map(size))
}

pub fn lock_order(site: &Site) -> Sizes {
    vec![site.rewrite(&Rewrite::LockOrder)]
}

pub fn atomic(site: &Site) -> Sizes {
    vec![site.rewrite(&Rewrite::Atomic { store: site.name() })]
}

pub fn row_lock(site: &Site) -> Sizes {
    vec![site.rewrite(&Rewrite::Transaction { stores: vec![site.name()] })]
}

pub fn conditional(site: &Site) -> Sizes {
    vec![site.rewrite(&Rewrite::Conditional { store: site.name() })]
}
