//! The liveness properties: what they wait for, for how long, and which settings and faults allow progress at all.

use super::leader::FETCH_MAX;
use super::log::Value;
use super::properties::{Audit, writes_are_synced};
use super::{Acks, All, Edition, Kafka, Node, Pipeline, THE_CONTROLLER, THE_PRODUCER};
use common::allowance::{fails_over, is_stopped};
use pattern::prelude::*;

/// The number of the oldest record that the producer waits for.
pub(super) fn unacknowledged(_: &impl Edition, _: &Audit, all: &All<impl Edition>) -> Option<u32> {
    let Node::Producer(producer) = all.node(THE_PRODUCER)? else { return None };
    producer.client.unacknowledged().next().map(Value::number)
}

pub(super) fn awaited_ack(_: &impl Edition, all: &All<impl Edition>, number: u32) -> String {
    format!("{} has no acknowledgement for m{number}", all.name(THE_PRODUCER))
}

/// What a record has to pass on its way to the reader.
#[derive(Clone, Copy, Debug, Hash)]
pub(super) enum Position {
    Group,
    /// Only without acks=all is the producer done with records above it.
    HighWaterMark,
    Reader,
    /// A record below the committed offset that no consumer has processed.
    Skipped,
}

/// The positions that are behind, each with its offset.
pub(super) fn unconsumed(
    edition: &impl Edition,
    audit: &Audit,
    all: &All<impl Edition>,
) -> Vec<(Position, u32)> {
    let it = edition.rules();
    let (offset, mark) = (all.disk(it.coordinator()).group.committed.end, audit.leader.committed);
    let group = (offset < mark).then_some((Position::Group, offset));
    let is_held_back = it.acks != Acks::All && mark.max(offset) < audit.leader.end;
    let leader = is_held_back.then_some((Position::HighWaterMark, mark));
    let is_behind = it.pipeline != Pipeline::Off && audit.results.next < offset;
    let reader = is_behind.then(|| (Position::Reader, all.disk(it.reader()).read.offset));
    let processed = audit.leader.processed;
    let skipped = (processed < offset.min(mark)).then_some((Position::Skipped, processed));
    collect(skipped.into_iter().chain(group).chain(leader).chain(reader))
}

/// A skipped record is no ordinary lag, so it takes the tick away at once. So does a lag that the group would need
/// longer to work off than it may take to recover from a fault.
pub(super) fn doubt(
    edition: &impl Edition,
    audit: &Audit,
    all: &All<impl Edition>,
) -> Option<String> {
    let mut behind = unconsumed(edition, audit, all).into_iter();
    if let Some(record) = behind.find(|(position, _)| matches!(position, Position::Skipped)) {
        return Some(awaited_consumer(edition, all, record));
    }

    let params = edition.rules();
    let committed = all.disk(params.coordinator()).group.committed.end;
    let lag = audit.leader.committed.saturating_sub(committed);
    (params.processing * u64::from(lag) > rebalance(edition))
        .then(|| format!("the consumer group lags by {}", kernel::prose::count(lag, "record")))
}

pub(super) fn awaited_consumer(
    edition: &impl Edition,
    all: &All<impl Edition>,
    (position, offset): (Position, u32),
) -> String {
    let it = edition.rules();
    match position {
        Position::Group => {
            format!("the committed offset at {} stays at {offset}", all.name(it.coordinator()))
        }
        Position::HighWaterMark => format!(
            "the high-water mark stays at {offset}, and consumers cannot read the records above it until they are replicated"
        ),
        Position::Skipped => format!(
            "nobody has processed the record at offset {offset}, which is below the committed offset at {}",
            all.name(it.coordinator())
        ),
        Position::Reader => {
            format!("{} waits for results at offset {offset}", all.name(it.reader()))
        }
    }
}

/// Time to fence a broker, to repair the ISR, and for a client to find the new leader.
pub(super) fn failover(edition: &impl Edition) -> Duration {
    let it = edition.rules();
    ms(200) + it.session + it.max_lag + it.heartbeat * 4 + it.timeout * 2
}

/// Followers may have a whole log to fetch, and each lost message costs a retry.
pub(super) fn catching_up(edition: &impl Edition, all: &All<impl Edition>) -> Duration {
    let it = edition.rules();
    let ends = it.broker_ids().flat_map(|id| &all.disk(id).replicas).map(|replica| replica.end());
    let (fetches, network) = (ends.max().unwrap_or_default() / u32::from(FETCH_MAX), all.network());
    network.round_trip() * u64::from(fetches) + (it.timeout + it.heartbeat) * network.retries(4)
}

/// After a failover: time for a rebalance, which waits for one batch, and for the next batch.
pub(super) fn rebalance(edition: &impl Edition) -> Duration {
    let it = edition.rules();
    let blocked = if it.has_transactions() { it.transaction_timeout } else { Duration::ZERO };
    failover(it) + it.session + it.batch_time() * 2 + blocked
}

/// The same for the messages of these batches.
pub(super) fn working(edition: &impl Edition, all: &All<impl Edition>) -> Duration {
    let it = edition.rules();
    let batch = all.network().round_trip() * round_trips(it);
    catching_up(it, all) + (batch + it.batch_time()) * all.network().retries(4) + batch * 2
}

/// The most round trips for a batch: the coordinator's responses, a marker, and each result with its replication.
fn round_trips(it: &Kafka) -> u64 {
    if it.pipeline == Pipeline::Off { 1 } else { 5 + 3 * u64::from(it.batch) }
}

/// Brokers that work keep their sessions and stay in the ISR, even if one heartbeat or fetch is lost.
pub(super) fn brokers_stay(edition: &impl Edition, network: Network) -> Result<(), String> {
    let it = edition.rules();
    let (what, gap) = ("two heartbeats and a round trip", it.heartbeat * 2 + network.round_trip());
    longer("session", it.session, what, gap)?;
    longer("max_lag", it.max_lag, what, gap)
}

/// A consumer finishes a full batch before it leaves the group, and before its transaction times out.
pub(super) fn batches_fit(edition: &impl Edition, network: Network) -> Result<(), String> {
    let it = edition.rules();
    brokers_stay(it, network)?;
    writes_are_synced(edition, network)?;
    let retry = if network.retries(1) > 0 { it.timeout + it.heartbeat } else { Duration::ZERO };
    let (what, batch) =
        ("a full batch", it.batch_time() + network.round_trip() * round_trips(it) + retry);
    longer("max_poll", it.max_poll, what, batch)?;
    match it.has_transactions() {
        true => longer("transaction_timeout", it.transaction_timeout, what, batch),
        false => Ok(()),
    }
}

fn running_brokers(it: &Kafka, all: &All<impl Edition>) -> Vec<NodeId> {
    collect(it.broker_ids().filter(|id| !is_stopped(all, *id)))
}

/// Enough brokers work, an in-sync replica of each partition among them, and the others are crashed or paused.
pub(super) fn brokers_fail_over(
    edition: &impl Edition,
    _: &Audit,
    all: &All<impl Edition>,
) -> bool {
    let it = edition.rules();
    let (running, metadata) = (running_brokers(it, all), &all.disk(THE_CONTROLLER).metadata);
    running.len() >= it.min_isr.into()
        && it.topics().all(|topic| running.iter().any(|id| metadata.of(topic).isr.contains(*id)))
        && fails_over(all, it.broker_ids(), &running)
        && fails_over(all, it.broker_ids(), &[THE_CONTROLLER, THE_PRODUCER])
}

/// The same for the consumers too.
pub(super) fn consumers_fail_over(
    edition: &impl Edition,
    audit: &Audit,
    all: &All<impl Edition>,
) -> bool {
    let it = edition.rules();
    let clients = [it.coordinator(), it.reader()];
    let clients = if it.pipeline == Pipeline::Off { &[] } else { &clients[..] };
    brokers_fail_over(it, audit, all)
        && fails_over(all, it.broker_ids(), clients)
        && fails_over(all, it.consumer_ids(), &running_brokers(it, all))
        && fails_over(all, it.consumer_ids(), &[it.coordinator()])
}
