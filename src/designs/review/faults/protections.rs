//! The protections of the design language, each with the fault that it exists for.
//!
//! Every setting belongs to a protection or is listed as none, so a new one cannot be added without its fault.

use super::fault::Length::{self, Brief, ForGood, Outlasting};
use super::fault::Mode::{self, *};
use super::fault::Timer::*;

/// Something in a design that guards against a fault.
pub struct Protection {
    /// A unique name.
    pub id: &'static str,
    /// The keyword of the statement that has it, or `operation`, `step`, or `block` for several kinds of block.
    pub statement: &'static str,
    /// The settings that switch it on and tune it.
    pub keys: &'static [&'static str],
    /// The fault; `None` if ordinary concurrent requests are enough.
    pub fault: Option<(Mode, Length)>,
}

macro_rules! protections {
    ($($id:literal $statement:ident [$($key:literal)*] $fault:expr;)*) => {
        &[$(Protection { id: $id, statement: stringify!($statement), keys: &[$($key),*], fault: $fault }),*]
    };
}

/// All protections.
pub const PROTECTIONS: &[Protection] = protections! {
    "replicas" block ["replicas"] Some((Down, ForGood));
    "zones" block ["zone" "zones"] Some((Down, ForGood));
    "regions" block ["region"] Some((Down, ForGood));
    "failover" block ["failover" "promote" "sync-timeout" "leader"] Some((Down, ForGood));
    "headroom" block ["workers" "cores" "async" "shards" "partitions" "max-connections" "memory"] Some((Down, ForGood));
    "rate-limit" block ["limit"] Some((Surging, Brief));
    "bounded-queue" block ["queue" "queue-timeout"] Some((Surging, Brief));
    "priority" block ["order" "priority"] Some((Surging, Brief));
    "supervision" block ["supervised" "restart" "restart-jitter" "fast-restart"] Some((Killed, Brief));
    "cancellation" block ["cancellable" "abort-on-close"] Some((Slow, Brief));
    "no-overlap" load ["no-overlap"] Some((Slow, Brief));
    "autoscale" service ["autoscale" "signal" "period" "scaling" "cooldown" "scale-up" "scale-up-min" "scale-down" "cpu-request"]
        Some((Growing, Outlasting(Autoscaler)));
    "drain" service ["drain" "discovery"] Some((Deployed, Brief));
    "readiness" service ["no-readiness"] Some((Deployed, Brief));
    "rollout" service ["rollout" "batch" "unavailable"] Some((Deployed, Brief));
    "liveness" operation ["liveness" "probe-period" "probe-timeout" "probe-failures" "probe-delay"] Some((Slow, Outlasting(Probe)));
    "saga" operation ["saga"] Some((Restarted, Brief));
    "concurrency" operation ["concurrency" "limit"] Some((Slow, Brief));
    "commit" operation ["commit"] Some((Down, ForGood));
    "replication" store ["mode" "replication" "lag"] Some((Split, Outlasting(Failover)));
    "election" store ["election"] Some((Split, Outlasting(Failover)));
    "storage" block ["storage"] Some((Restarted, Brief));
    "fencing" store ["fencing"] Some((Paused, Outlasting(Lease)));
    "unique" store ["unique"] Some((Failing, Brief));
    "outbox" store ["outbox"] Some((Down, Brief));
    "lock-timeout" store ["lock-timeout" "transaction-timeout" "deadlock-timeout"] Some((Down, ForGood));
    "isolation" store ["isolation" "serializable" "write-conflict"] None;
    "reads" store ["reads"] None;
    "ttl" cache ["ttl" "early" "sliding" "size"] None;
    "single-flight" cache ["single-flight"] Some((Flushed, Brief));
    "stale-on-error" cache ["stale-on-error"] Some((Down, ForGood));
    "acks" broker ["acks"] Some((Split, Outlasting(Failover)));
    "session" broker ["session-timeout" "membership" "commit-interval"] Some((Down, ForGood));
    "idempotent-producers" broker ["idempotent-producers"] Some((Failing, Brief));
    "backlog" broker ["capacity" "max-length" "overflow"] Some((Down, Outlasting(Backlog)));
    "timeout" edge ["timeout"] Some((Down, Brief));
    "deadline" edge ["deadline"] Some((Slow, Brief));
    "retries" edge ["retries" "backoff" "retry-on" "retry-to"] Some((Down, Outlasting(Retries)));
    "budget" edge ["budget" "concurrent-retries" "throttle"] Some((Slow, Brief));
    "breaker" edge ["breaker" "breaker-probes" "half-open" "slow-call" "slow-rate"] Some((Slow, Brief));
    "bulkhead" edge ["bulkhead" "pool" "pool-timeout"] Some((Slow, Brief));
    "quota" edge ["limit"] Some((Surging, Brief));
    "fallback" edge ["fallback"] Some((Down, ForGood));
    "hedge" edge ["hedge"] Some((Slow, Brief));
    "balance" edge ["balance"] Some((Slow, Brief));
    "route" edge ["route" "no-failback"] Some((Down, ForGood));
    "discovery" edge ["no-discovery" "reconnect"] Some((Killed, Brief));
    "check" edge ["check" "check-timeout" "check-from" "fall" "rise"] Some((Down, ForGood));
    "fail-open" edge ["probe" "panic" "all-unhealthy"] Some((Down, Outlasting(Probe)));
    "eject" edge ["eject" "eject-on" "eject-for" "eject-for-max" "eject-max" "eject-min-replicas" "eject-trial"] Some((Failing, Brief));
    "slow-start" edge ["slow-start"] Some((Restarted, Brief));
    "idempotent" edge ["idempotent"] Some((Failing, Brief));
    "key-ttl" edge ["key-ttl"] Some((CutOff, Outlasting(KeyTtl)));
    "try" step [] Some((Down, ForGood));
    "undo" step [] Some((Failing, Brief));
    "transaction" step [] Some((Failing, Brief));
    "lock" step [] None;
    "lease" step [] None;
    "if-unchanged" step [] None;
    "invalidate" step [] None;
};

#[cfg(test)]
mod tests {
    use language::text::tables::{self, EDGE, OPERATION, REGION};
    use language::text::tree::Kind;

    use super::PROTECTIONS;

    /// The settings that describe the workload, a product or the picture, and those that only actions by hand use.
    const NO_PROTECTIONS: &str = "like label pin assumed confirmed not-called-by measured optional to think keys hot ramp \
        burst daily latency read write errors fails slowdown warmup start startup request-memory silent-exit initial \
        write-lock evict group prefetch rebalance poll push redelivery late max-replicas retain check-worker backoff-for \
        eject-max-strict poll-timeout-by warm traffic";

    #[test]
    fn every_setting_declares_its_fault_or_is_no_protection() {
        let blocks = ["load", "service", "external", "balancer", "store", "cache", "broker"];
        let blocks = blocks.map(|keyword| (keyword, tables::of(Kind::of(keyword).unwrap())));
        let others = [("edge", EDGE), ("operation", OPERATION), ("region", REGION)];

        let mut keys = Vec::new();
        for (statement, table) in blocks.into_iter().chain(others) {
            let family =
                if matches!(statement, "edge" | "operation") { statement } else { "block" };
            for key in table.iter().map(|spec| spec.about.key) {
                let own =
                    PROTECTIONS.iter().filter(|row| [statement, family].contains(&row.statement));
                let listed = own.flat_map(|row| row.keys).copied().chain(NO_PROTECTIONS.split(' '));
                assert_eq!(
                    listed.filter(|known| *known == key).count(),
                    1,
                    "classify {key} of {statement}"
                );
                keys.push(key);
            }
        }
        for (index, row) in PROTECTIONS.iter().enumerate() {
            assert!(row.keys.iter().all(|key| keys.contains(key)), "{} has an unknown key", row.id);
            assert!(PROTECTIONS[..index].iter().all(|earlier| earlier.id != row.id), "{}", row.id);
        }
    }
}
