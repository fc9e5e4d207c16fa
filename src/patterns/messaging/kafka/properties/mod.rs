//! What Kafka promises with which settings. The checks are about the partition's [`records`], the [`results`] of
//! consuming them, and [`progress`].
//! `always` runs a check after every event. `each` lists what is `outstanding`, which must end `within` a time that
//! the `backlog` extends. `exercised_when` says when a check was put to the test.

mod progress;
mod records;
mod results;

use super::consumer::Consumer;
use super::controller::Partition;
use super::protocol::log::{Record, Replica, Topic, Value};
use super::{
    Acks, Cluster, Kafka, Kind, Message, Node, Pipeline, THE_CONTROLLER, THE_PRODUCER, Timer,
};
use common::quorum::NodeSet;
use common::unhashed::Unhashed;
use kernel::vec_map::VecMap;
use pattern::prelude::*;
use progress::{brokers_fail_over, consumers_fail_over};
use records::*;
use results::*;

const ACKS_ALL: &str = "only with acks=all";
const NO_ACK: &str = "no record has been acknowledged";
const NO_PAIR: &str = "fewer than two records have been committed";
const CONSUMERS: &str = "only with consumers";

properties! {
    pub(super) const PROPERTIES: [Property<Kafka>];

    /// Durability: every leader has all acknowledged records
    "durable" from "KIP-101": always(durable)
        .assumes(writes_are_synced)
        .only_if(ACKS_ALL, |params| params.acks == Acks::All)
        .exercised_when(acknowledges).until_then(NO_ACK)
        .lost_if(lost_for_good);

    /// Replication: an acknowledged record is on at least min.insync.replicas brokers
    "replicated" from "Apache Kafka: replication":
        always(|params, _, cluster, id| has_copies(params, cluster, id, params.min_isr))
        .assumes(writes_are_synced)
        .only_if(ACKS_ALL, |params| params.acks_of(Topic::Input) == Acks::All)
        .exercised_when(acknowledges).until_then(NO_ACK);

    /// No duplicates: the partition has each record once
    "no-duplicates" from "KIP-98": always(unique)
        .only_if(ACKS_ALL, |params| params.acks == Acks::All)
        .exercised_when(|_, audit, _, _| audit.leader.committed > 1).until_then(NO_PAIR);

    /// Order: the partition has the records in the order in which they were sent
    "ordered" from "KIP-98": always(ordered)
        .assumes(writes_are_synced)
        .only_if(ACKS_ALL, |params| params.acks == Acks::All)
        .exercised_when(|_, audit, _, _| audit.leader.committed > 1).until_then(NO_PAIR);

    /// Monotonic offsets: the group's committed offset never moves back, unless the log was truncated
    "offset-advances" from "Apache Kafka: consumer groups": always(offset_advances)
        .only_if(CONSUMERS, |params| params.consumers > 0)
        .exercised_when(|_, audit, _, _| audit.offset > 0).until_then("no offset has been committed");

    /// Exactly once: the reader gets one result for each offset of the input topic, in order
    "exactly-once" from "KIP-447": always(exactly_once)
        .assumes(writes_are_synced)
        .only_if("only with pipeline=exactly-once and isolation=read-committed", |params| params.is_exactly_once())
        .exercised_when(|_, audit, _, _| audit.results.next > 0).until_then("no result has been read");

    /// Every record that the producer sends is acknowledged
    "acknowledged" from "Apache Kafka: replication":
        each(
            outstanding: progress::unacknowledged,
            sentence: progress::awaited_ack,
            within: progress::failover,
            backlog: progress::catching_up,
        )
        .only_if("only with acks=1 or all", |params| params.acks != Acks::Nobody)
        .assumes(progress::brokers_stay)
        .also_under_faults_if(brokers_fail_over);

    /// The group commits every record, and its result reaches the reader
    "consumed" from "KIP-62":
        each(
            outstanding: progress::unconsumed,
            sentence: progress::awaited_consumer,
            within: progress::rebalance,
            backlog: progress::batch_messages,
        )
        .only_if(CONSUMERS, |params| params.consumers > 0)
        .assumes(progress::batches_fit)
        .also_under_faults_if(consumers_fail_over)
        .undecided(progress::skipped_or_lagging);

    /// With acks=0 or 1, the leader has every record that the producer is done with
    "weak-acks-lose" from "Apache Kafka: replication":
        each(outstanding: missing, sentence: awaited_record, within: |params| params.timeout + params.session)
        .only_if("only with acks=0 or 1", |params| params.acks != Acks::All)
        .exercised_when(|_, audit, _, _| audit.leader.end > 0).until_then("no record has been stored")
        .undecided(overdue)
        .also_under_faults_if(brokers_fail_over)
        .lost_if(lost_for_good),
        limitation "the producer does not wait until a record is replicated";

    /// With acks=0 or 1, the partition has each record once
    "weak-acks-duplicate" from "KIP-98": always(unique)
        .only_if("only with acks=0 or 1", |params| params.acks != Acks::All)
        .exercised_when(|_, audit, _, _| audit.leader.committed > 1).until_then(NO_PAIR),
        limitation "a producer is idempotent only with acks=all, so a request that arrives twice is appended twice";

    /// With min.insync.replicas=1, an acknowledged record is on at least two brokers
    "single-copy" from "Jepsen: Kafka, 2013": always(|params, _, cluster, id| has_copies(params, cluster, id, 2))
        .only_if("only with acks=all and min_isr=1", |params| {
            params.acks_of(Topic::Input) == Acks::All && params.min_isr == 1
        })
        .exercised_when(acknowledges).until_then(NO_ACK),
        limitation "acks=all waits only for the ISR, which can shrink to the leader alone";

    /// At least once: no record is processed twice, and no result is read twice
    "at-least-once-repeats" from "Apache Kafka: message delivery semantics": always(never_repeated)
        .only_if("only with consumers, and without exactly-once", |params| {
            params.consumers > 0 && !params.is_exactly_once()
        })
        .exercised_when(|_, audit, _, _| audit.results.next > 0).until_then("no record has been processed"),
        limitation "consumers repeat uncommitted work after a rebalance, and do not recognise duplicates in the log";

    /// With acks=0 or 1, the partition has the records in the order in which they were sent
    "weak-acks-reorder" from "KIP-98": always(ordered)
        .only_if("only with acks=0 or 1", |params| params.acks != Acks::All)
        .exercised_when(|_, audit, _, _| audit.leader.committed > 1).until_then(NO_PAIR),
        limitation "a producer is idempotent only with acks=all, so a late or retried record lands behind later ones";
}

/// What the checks remember of the run. A record is known by its number: 1 for m1.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    pub(super) leader: LeaderLog,
    /// When each record was first acknowledged to the producer.
    acknowledged: VecMap<u32, RecordId>,
    /// Those of them that the producer still waited for. It forgets its records in a crash.
    confirmed: Unhashed<VecMap<u32, ()>>,
    /// The first acknowledged record that a leader lacked, and that leader.
    lost: Option<(u32, NodeId)>,
    /// The first record that was sent and that the leader lacks, and since when that is so.
    lacking: Unhashed<Option<(u32, Time)>>,
    /// The record that was found to be lost for good.
    pub(super) gone: Unhashed<Option<u32>>,
    /// The highest committed offset of the group, and when it was reached.
    offset: u32,
    offset_since: Option<RecordId>,
    /// The lowest offset to which a leader has sent a consumer back.
    rewound: Option<u32>,
    results: Results,
    sent: Unhashed<Sent>,
}

impl Audit {
    pub(super) fn observe(&mut self, params: &Kafka, cluster: &Cluster, id: NodeId) {
        self.observe_records(params, cluster, id);
        self.observe_results(params, cluster, id);
    }
}

/// Who leads the input partition. A later epoch is greater.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Leadership {
    epoch: u32,
    pub(super) leader: NodeId,
}

/// Who leads, as far as this broker or controller knows.
pub(super) fn leadership(cluster: &Cluster, id: NodeId) -> Option<Leadership> {
    let Partition { leader, epoch, .. } = partition(cluster, id);
    Some(Leadership { epoch, leader: leader? })
}

/// The state of the input partition, as far as this broker or controller knows.
pub(super) fn partition(cluster: &Cluster, id: NodeId) -> Partition {
    cluster.disk(id).metadata.of(Topic::Input)
}

pub(super) fn believes_it_leads(cluster: &Cluster, id: NodeId) -> bool {
    cluster.node(id).is_some() && partition(cluster, id).leader == Some(id)
}

/// A broker's replica of the input partition.
pub(super) fn replica<'a>(cluster: &'a Cluster, id: NodeId) -> &'a Replica {
    cluster.disk(id).replica(Topic::Input)
}

/// The brokers that have a record.
pub(super) fn holders(params: &Kafka, cluster: &Cluster, record: Value) -> NodeSet {
    params.broker_ids().filter(|id| replica(cluster, *id).find(record).is_some()).collect()
}

/// The oldest record that the producer waits for.
pub(super) fn oldest_unacknowledged(cluster: &Cluster) -> Option<Value> {
    let Node::Producer(producer) = cluster.node(THE_PRODUCER)? else { return None };
    producer.client.unacknowledged().next()
}

pub(super) fn consumer<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Consumer> {
    let Node::Consumer(consumer) = cluster.node(id)? else { return None };
    Some(consumer)
}

/// Assumes that there is no page cache. With one, a record survives only while some in-sync replica keeps its power.
fn writes_are_synced(params: &Kafka, _: Network) -> Result<(), String> {
    match params.flush {
        Duration::ZERO => Ok(()),
        flush => Err(format!("flush={flush} leaves committed records in the page cache")),
    }
}
