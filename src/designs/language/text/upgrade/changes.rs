//! The defaults that version 3 has changed.

use super::stores;
use super::version_2::Subject;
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

/// A default that flatters only some designs has two rows, the flattering one first.
pub static CHANGED_DEFAULTS: &[ChangedDefault] = &[
    // Calls.
    ChangedDefault {
        keyword: "edge",
        old: "late=accept",
        matters: super::calls::is_retried,
        flatters: Some("a response after its timeout still counts as a success"),
    },
    ChangedDefault {
        keyword: "edge",
        old: "late=accept",
        matters: super::calls::is_repeated_without_retries,
        flatters: None,
    },
    ChangedDefault {
        keyword: "service",
        old: "cancellable",
        matters: super::calls::gets_deadlines,
        flatters: Some("a deadline stops work that is running"),
    },
    ChangedDefault {
        keyword: "external",
        old: "cancellable",
        matters: super::calls::gets_deadlines,
        flatters: Some("a deadline stops a third party's work"),
    },
    // Stores.
    ChangedDefault {
        keyword: "store",
        old: "election=unilateral",
        matters: |store| stores::fails_over(store) && !stores::votes(store),
        flatters: Some("a replica can take over without a majority or an arbiter"),
    },
    ChangedDefault {
        keyword: "store",
        old: "election=unilateral",
        matters: |store| stores::fails_over(store) && stores::votes(store),
        flatters: None,
    },
    ChangedDefault {
        keyword: "store",
        old: "write-lock=instant",
        matters: |store| stores::locks_longer(store) && stores::has_hot_row(store),
        flatters: Some("writes of one row need not take turns"),
    },
    ChangedDefault {
        keyword: "store",
        old: "write-lock=instant",
        matters: |store| stores::locks_longer(store) && !stores::has_hot_row(store),
        flatters: None,
    },
    // Processes.
    ChangedDefault {
        keyword: "service",
        old: "rollout=timed",
        matters: |service| service.gets_command("deploy"),
        flatters: None,
    },
    ChangedDefault {
        keyword: "service",
        old: "scaling=direct",
        matters: super::processes::is_autoscaled,
        flatters: Some("an autoscaler adds any number of replicas in one step"),
    },
    ChangedDefault {
        keyword: "service",
        old: "cooldown=60s",
        matters: super::processes::is_autoscaled,
        flatters: None,
    },
    ChangedDefault {
        keyword: "service",
        old: "silent-exit",
        matters: super::processes::may_exit_holding,
        flatters: None,
    },
    // Brokers.
    ChangedDefault {
        keyword: "broker",
        old: "poll=per-partition",
        matters: |broker| {
            broker.settings.find(keys::PARTITIONS).is_some() || broker.settings.flag(keys::RETAIN)
        },
        flatters: None,
    },
];
