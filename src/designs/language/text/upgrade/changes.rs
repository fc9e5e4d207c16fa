//! The defaults that version 3 has changed.

use super::version_2::Subject;
use super::{calls, processes, stores};
use crate::keys;

/// A setting whose default was another in version 2.
pub struct ChangedDefault {
    /// The keyword of the statement: `edge`, or that of a block.
    pub keyword: &'static str,
    /// The old default, as it is written: `late=accept`, or the key of a flag.
    pub old: &'static str,
    /// Whether the run can depend on it. Only then is it spelled out.
    pub matters: fn(&Subject) -> bool,
    /// What the old default assumes, if that makes a design look better than the real system. It follows "assumes that".
    pub flatters: Option<&'static str>,
}

const fn changed(
    keyword: &'static str,
    old: &'static str,
    matters: fn(&Subject) -> bool,
) -> ChangedDefault {
    ChangedDefault { keyword, old, matters, flatters: None }
}

impl ChangedDefault {
    const fn flattering(self, assumption: &'static str) -> ChangedDefault {
        ChangedDefault { flatters: Some(assumption), ..self }
    }
}

/// A default that flatters only some designs has two rows, the flattering one first.
pub static CHANGED_DEFAULTS: &[ChangedDefault] = &[
    // Calls.
    changed("edge", "late=accept", calls::is_retried)
        .flattering("a response after its timeout still counts as a success"),
    changed("edge", "late=accept", calls::is_repeated_without_retries),
    changed("service", "cancellable", calls::gets_deadlines)
        .flattering("a deadline stops work that is running"),
    changed("external", "cancellable", calls::gets_deadlines)
        .flattering("a deadline stops a third party's work"),
    // Stores.
    changed("store", "election=unilateral", |store| {
        stores::fails_over(store) && !stores::votes(store)
    })
    .flattering("a replica can take over without a majority or an arbiter"),
    changed("store", "election=unilateral", |store| {
        stores::fails_over(store) && stores::votes(store)
    }),
    changed("store", "write-lock=instant", |store| {
        stores::locks_longer(store) && stores::has_hot_row(store)
    })
    .flattering("writes of one row need not take turns"),
    changed("store", "write-lock=instant", |store| {
        stores::locks_longer(store) && !stores::has_hot_row(store)
    }),
    // Processes.
    changed("service", "rollout=timed", |service| service.gets_command("deploy")),
    changed("service", "scaling=direct", processes::is_autoscaled)
        .flattering("an autoscaler adds any number of replicas in one step"),
    changed("service", "cooldown=60s", processes::is_autoscaled),
    changed("service", "silent-exit", processes::may_exit_holding),
    // Brokers.
    changed("broker", "poll=per-partition", |broker| {
        broker.settings.find(keys::PARTITIONS).is_some() || broker.settings.flag(keys::RETAIN)
    }),
];
