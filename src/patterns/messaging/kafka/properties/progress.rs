//! The liveness properties: what they wait for, for how long, and which settings and faults allow progress at all.
//! The table in `mod.rs` combines them. "acknowledged" waits for [`unacknowledged`] for the time of a [`failover`], and
//! "consumed" for [`unconsumed`] for a [`rebalance`]. [`catching_up`] and [`batch_messages`] extend these times.

use super::*;
use crate::kafka::protocol::leader::FETCH_MAX;
use common::allowance::{fails_over, is_stopped};

pub(super) fn unacknowledged(_: &Kafka, _: &Audit, cluster: &Cluster) -> Option<u32> {
    oldest_unacknowledged(cluster).map(Value::number)
}

pub(super) fn awaited_ack(_: &Kafka, cluster: &Cluster, number: u32) -> String {
    format!("{} has no acknowledgement for m{number}", cluster.name(THE_PRODUCER))
}

/// Where records can be held up on their way to the reader.
#[derive(Clone, Copy, Debug, Hash)]
pub(super) enum Stage {
    /// The group has not committed all records below the high-water mark.
    Group,
    /// Records are not replicated yet. That only counts with acks=0 or 1, where the producer does not wait for it.
    HighWaterMark,
    /// The reader lacks results of records that the group has committed.
    Reader,
    /// A record below the committed offset that no consumer has processed.
    Skipped,
}

/// The stages that are behind, each with the offset that it has reached.
pub(super) fn unconsumed(params: &Kafka, audit: &Audit, cluster: &Cluster) -> Vec<(Stage, u32)> {
    let offset = cluster.disk(params.coordinator()).group.committed.end;
    let LeaderLog { committed: mark, end, processed, .. } = audit.leader;
    let mut behind = Vec::new();
    if processed < offset.min(mark) {
        behind.push((Stage::Skipped, processed));
    }
    if offset < mark {
        behind.push((Stage::Group, offset));
    }
    if params.acks != Acks::All && mark.max(offset) < end {
        behind.push((Stage::HighWaterMark, mark));
    }
    if params.pipeline != Pipeline::Off && audit.results.next < offset {
        behind.push((Stage::Reader, cluster.disk(params.reader()).read.offset));
    }
    behind
}

pub(super) fn awaited_consumer(params: &Kafka, cluster: &Cluster, behind: (Stage, u32)) -> String {
    let (stage, offset) = behind;
    let coordinator = || cluster.name(params.coordinator());
    let reader = || cluster.name(params.reader());
    match stage {
        Stage::Group => format!("the committed offset at {} stays at {offset}", coordinator()),
        Stage::HighWaterMark => format!(
            "the high-water mark stays at {offset}, and consumers cannot read the records above it until they are replicated"
        ),
        Stage::Skipped => format!(
            "nobody has processed the record at offset {offset}, which is below the committed offset at {}",
            coordinator()
        ),
        Stage::Reader => format!("{} waits for results at offset {offset}", reader()),
    }
}

/// A skipped record is not ordinary lag, so it makes the property undecided immediately. So does a lag that the group
/// would need longer to work off than it may take to recover from a fault.
pub(super) fn skipped_or_lagging(
    params: &Kafka,
    audit: &Audit,
    cluster: &Cluster,
) -> Option<String> {
    if let Some(&skipped @ (Stage::Skipped, _)) = unconsumed(params, audit, cluster).first() {
        return Some(awaited_consumer(params, cluster, skipped));
    }
    let committed = cluster.disk(params.coordinator()).group.committed.end;
    let lag = audit.leader.committed.saturating_sub(committed);
    (params.processing * u64::from(lag) > rebalance(params))
        .then(|| format!("the consumer group lags by {}", kernel::prose::count(lag, "record")))
}

/// Time to fence a broker, to repair the ISR, and for a client to find the new leader.
pub(super) fn failover(params: &Kafka) -> Duration {
    ms(200) + params.session + params.max_lag + params.heartbeat * 4 + params.timeout * 2
}

/// Followers may have a whole log to fetch, and each lost message costs a retry.
pub(super) fn catching_up(params: &Kafka, cluster: &Cluster) -> Duration {
    let replicas = params.broker_ids().flat_map(|id| &cluster.disk(id).replicas);
    let fetches = replicas.map(Replica::end).max().unwrap_or_default() / u32::from(FETCH_MAX);
    let retries = (params.timeout + params.heartbeat) * cluster.network().retries(4);
    cluster.network().round_trip() * u64::from(fetches) + retries
}

/// After a failover: time for a rebalance, which waits for one batch, and for the next batch.
pub(super) fn rebalance(params: &Kafka) -> Duration {
    let time = failover(params) + params.session + params.batch_time() * 2;
    if params.has_transactions() { time + params.transaction_timeout } else { time }
}

/// Time for the messages of the two batches in [`rebalance`], and for their retries.
pub(super) fn batch_messages(params: &Kafka, cluster: &Cluster) -> Duration {
    let messages = cluster.network().round_trip() * round_trips(params);
    let retries = (messages + params.batch_time()) * cluster.network().retries(4);
    catching_up(params, cluster) + retries + messages * 2
}

/// The most round trips for a batch: the coordinator's responses, a marker, and each result with its replication.
fn round_trips(params: &Kafka) -> u64 {
    if params.pipeline == Pipeline::Off { 1 } else { 5 + 3 * u64::from(params.batch) }
}

/// Brokers that work keep their sessions and stay in the ISR, even if one heartbeat or fetch is lost.
pub(super) fn brokers_stay(params: &Kafka, network: Network) -> Result<(), String> {
    let gap = params.heartbeat * 2 + network.round_trip();
    longer("session", params.session, "two heartbeats and a round trip", gap)?;
    longer("max_lag", params.max_lag, "two heartbeats and a round trip", gap)
}

/// A consumer finishes a full batch before it leaves the group, and before its transaction times out.
pub(super) fn batches_fit(params: &Kafka, network: Network) -> Result<(), String> {
    brokers_stay(params, network)?;
    writes_are_synced(params, network)?;
    let is_lossy = network.retries(1) > 0;
    let retry = if is_lossy { params.timeout + params.heartbeat } else { Duration::ZERO };
    let batch = params.batch_time() + network.round_trip() * round_trips(params) + retry;
    longer("max_poll", params.max_poll, "a full batch", batch)?;
    if params.has_transactions() {
        longer("transaction_timeout", params.transaction_timeout, "a full batch", batch)?;
    }
    Ok(())
}

fn running_brokers(params: &Kafka, cluster: &Cluster) -> Vec<NodeId> {
    collect(params.broker_ids().filter(|id| !is_stopped(cluster, *id)))
}

/// Enough brokers work, an in-sync replica of each partition among them, and the others are crashed or paused.
pub(super) fn brokers_fail_over(params: &Kafka, _: &Audit, cluster: &Cluster) -> bool {
    let running = running_brokers(params, cluster);
    let isr = |topic| cluster.disk(THE_CONTROLLER).metadata.of(topic).isr;
    running.len() >= params.min_isr.into()
        && params.topics().all(|topic| running.iter().any(|id| isr(topic).contains(*id)))
        && fails_over(cluster, params.broker_ids(), &running)
        && fails_over(cluster, params.broker_ids(), &[THE_CONTROLLER, THE_PRODUCER])
}

/// Beyond [`brokers_fail_over`], some consumer works, and the others are crashed or paused.
pub(super) fn consumers_fail_over(params: &Kafka, audit: &Audit, cluster: &Cluster) -> bool {
    let clients = [params.coordinator(), params.reader()];
    let clients = if params.pipeline == Pipeline::Off { &[] } else { &clients[..] };
    brokers_fail_over(params, audit, cluster)
        && fails_over(cluster, params.broker_ids(), clients)
        && fails_over(cluster, params.consumer_ids(), &running_brokers(params, cluster))
        && fails_over(cluster, params.consumer_ids(), &[params.coordinator()])
}
