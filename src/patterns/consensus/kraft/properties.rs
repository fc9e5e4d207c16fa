//! What KRaft guarantees about the metadata log and the partition, and under which lasting faults it makes progress.
//!
//! There are two kinds of leader: a controller leads the metadata log, and appoints the broker that leads the
//! partition. A *zombie* is a fenced broker that still believes it leads. A *hub* is a controller that is connected
//! with a majority. After the declarations come the safety checks, then the parts of the liveness properties.

use super::consumer::{Consumer, Reading};
use super::metadata::{Entry, Metadata, Record};
use super::{Cluster, Epoch, Kraft, Node, broker, controller};
use common::checked::{Agreed, Difference};
use common::quorum::{NodeSet, first, hubs, majority};
use kernel::vec_map::VecMap;
use pattern::prelude::*;

/// What the checks remember of the run. Handlers never see it.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// The first controller that led each epoch.
    leaders: VecMap<Epoch, NodeId>,
    /// The records that any node has counted as committed.
    committed: Agreed<Entry>,
    /// The newest leader epoch in which the consumer was served since it started.
    served_epoch: Epoch,
}

impl Audit {
    fn is_fenced(&self, broker: NodeId) -> bool {
        Metadata::of(self.committed.items()).fenced().any(|fenced| fenced == broker)
    }

    /// Those of the brokers that may lead the partition: the in-sync replicas, or all before the first election.
    fn electable(&self, brokers: NodeSet) -> NodeSet {
        let Metadata { isr, .. } = Metadata::of(self.committed.items());
        if isr.is_empty() { brokers } else { brokers.and(isr) }
    }
}

// `always` declares safety and `eventually` liveness, which must also hold during the faults that
// `also_under_faults_if` admits. `exercised_when` says when a run has tested a property. See `Scope` for all clauses.
properties! {
    pub const ALL: [Property<Kraft>];

    /// Election Safety: at most one controller leads in an epoch
    "one-leader" from "KIP-595, Leader Election; Ongaro and Ousterhout 2014, 5.2": always(one_leader)
        .exercised_when(|_, _, cluster, id| leads_controllers(cluster, id))
        .until_then("no controller has been elected");

    /// State Machine Safety: no two nodes commit different records at the same offset
    "committed-kept" from "KIP-595, High Watermark; Ongaro and Ousterhout 2014, 5.4": always(committed_kept)
        .exercised_when(|_, _, cluster, id| {
            !leads_controllers(cluster, id) && !committed(cluster, id).is_empty()
        })
        .until_then("no follower has learned of a commit");

    /// No consumer goes back to an older leader of the partition
    "newest-leader" from "KIP-320": always(newest_leader)
        .exercised_when(|_, audit, _, _| audit.served_epoch > 1)
        .until_then("no second leader of the partition has served the consumer")
        .after_crashes();

    /// A fenced broker serves nobody
    "fenced-silent" from "KIP-631, Fencing": always(fenced_silent)
        .exercised_when(|_, _, cluster, id| {
            committed(cluster, id).iter().any(|entry| matches!(entry.record, Record::Fence(_)))
        })
        .until_then("no broker has been fenced for its silence"),
        limitation "a broker learns that it is fenced only by fetching metadata from the controllers",
        until no_zombie_asked;

    /// The controllers have a leader, and the broker that it has chosen leads the partition
    "partition-led" from "KIP-631, Broker State Machine":
        eventually(unmet: missing_leader, sentence: describe_missing_leader, within: time_to_lead)
        .exercised_when(|_, _, cluster, id| leads_partition(cluster, id))
        .until_then("no broker has led the partition")
        .also_under_faults_if(|params, audit, cluster| working_brokers(params, audit, cluster).is_some())
        .assumes(stable_leaders)
        .limitation_if(why_leaderless);

    /// The consumer keeps being served
    "consumer-served" from "KIP-320": eventually(unmet: unserved, sentence: describe_unserved, within: time_to_serve)
        .exercised_when(|_, audit, _, _| audit.served_epoch > 0).until_then("the consumer has not been served")
        .also_under_faults_if(|params, audit, cluster| {
            let is_reachable = |broker| cluster.are_connected(params.consumer_id(), broker);
            working_brokers(params, audit, cluster).is_some_and(|brokers| brokers.iter().all(is_reachable))
        })
        .assumes(|params, network| {
            stable_leaders(params, network)?;
            // The consumer moves on to the next broker unless the response arrives before its next poll.
            if params.brokers == 1 { Ok(()) } else { network.outlasts("read_every", params.read_every, 1) }
        })
        .limitation_if(why_unserved);
}

fn one_leader(_: &Kraft, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    if !leads_controllers(cluster, id) {
        return Ok(());
    }
    let epoch = cluster.disk(id).epoch;
    let first = *audit.leaders.get_or_insert_with(epoch, || id);
    if first == id {
        return Ok(());
    }
    let (name, other) = (cluster.name(id), cluster.name(first));
    cluster.violation(format!("epoch {epoch} has two leaders: {other} and {name}"))
}

fn committed_kept(_: &Kraft, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let difference = audit.committed.check(id, committed(cluster, id), |entry| *entry);
    cluster.violation_if(difference, |Difference { place, item, first: (first, first_node) }| {
        let [second, first] = [item, first].map(|entry| {
            let (words, _) = entry.record.in_words(|id| cluster.name(id).into());
            format!("“{words}” in epoch {}", entry.epoch)
        });
        cluster.blame(id);
        cluster.blame(first_node);
        format!("offset {place} is committed twice: as {first}, and as {second}")
    })
}

/// The consumer must not be served in an older leader epoch than one that it has been served in, or has asked with.
fn newest_leader(params: &Kraft, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    if id != params.consumer_id() {
        return Ok(());
    }
    let Some(consumer) = consumer(params, cluster) else {
        // A consumer has no disk, so it is a new one after a crash.
        audit.served_epoch = 0;
        return Ok(());
    };
    let Some(served) = consumer.served else { return Ok(()) };
    let epoch = served.broker_epoch;
    audit.served_epoch = audit.served_epoch.max(epoch);
    let known = audit.served_epoch.max(served.consumer_epoch);
    if epoch >= known {
        return Ok(());
    }
    let (name, broker) = (cluster.name(id), cluster.name(consumer.broker));
    cluster.violation(format!(
        "{broker} has served {name} in epoch {epoch}, although {name} knows epoch {known}"
    ))
}

fn fenced_silent(params: &Kraft, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let has_served = matches!(cluster.node(id), Some(Node::Broker(broker)) if broker.has_served);
    if !has_served || !audit.is_fenced(id) {
        return Ok(());
    }
    let (broker, consumer) = (cluster.name(id), cluster.name(params.consumer_id()));
    cluster.violation(format!("{broker} is fenced, and serves {consumer}"))
}

/// A broker is only seen serving while it handles a read, so the limitation lasts while the consumer keeps asking it.
fn no_zombie_asked(params: &Kraft, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let is_asked = consumer(params, cluster)
        .is_some_and(|consumer| consumer.broker == id && consumer.state != Reading::Searching);
    if !is_asked || !leads_partition(cluster, id) || !audit.is_fenced(id) {
        return Ok(());
    }
    cluster.violation(format!("{} is fenced, and still leads", cluster.name(id)))
}

/// `Some(None)` if no controller leads. `Some(Some(id))` if one does, but the broker that it has chosen does not lead
/// the partition or cannot reach it.
fn missing_leader(_: &Kraft, _: &Audit, cluster: &Cluster) -> Option<Option<NodeId>> {
    let leaders =
        cluster.ids().filter(|id| leads_controllers(cluster, *id) && !cluster.is_paused(*id));
    let Some(id) = leaders.max_by_key(|id| cluster.disk(*id).epoch) else { return Some(None) };
    let is_led = Metadata::of(&cluster.disk(id).log).leader.is_some_and(|broker| {
        leads_partition(cluster, broker)
            && !cluster.is_paused(broker)
            && cluster.carries(broker, id)
    });
    if is_led { None } else { Some(Some(id)) }
}

fn describe_missing_leader(_: &Kraft, cluster: &Cluster, controller: Option<NodeId>) -> String {
    match controller {
        Some(id) => format!("no broker leads the partition on behalf of {}", cluster.name(id)),
        None => "no controller leads".into(),
    }
}

/// Allows for several elections, the end of a session, and the registration of a broker.
fn time_to_lead(params: &Kraft) -> Duration {
    params.fetch_timeout.1 * 10 + params.session_timeout * 2 + params.fetch_every * 20
}

/// The consumer, while it is running and looks for a broker.
fn unserved(params: &Kraft, _: &Audit, cluster: &Cluster) -> Option<NodeId> {
    (consumer(params, cluster)?.state == Reading::Searching).then_some(params.consumer_id())
}

fn describe_unserved(_: &Kraft, cluster: &Cluster, id: NodeId) -> String {
    format!("no broker serves {}", cluster.name(id))
}

/// Once the partition has a leader, the consumer may try each broker twice.
fn time_to_serve(params: &Kraft) -> Duration {
    time_to_lead(params) + params.read_every * (2 * params.brokers).into()
}

/// Elections must end, and controllers and brokers must find the leader before it gives up on them.
fn stable_leaders(params: &Kraft, network: Network) -> Result<(), String> {
    let (low, high) = params.fetch_timeout;
    let search = params.fetch_every * (params.controllers - 1).into() + network.round_trip();
    let searching = "the time to ask all controllers for the leader";
    longer("the shortest fetch_timeout", low, searching, search)?;
    let fetch = params.fetch_every + network.round_trip();
    longer("session_timeout", params.session_timeout, "fetch_every plus a round trip", fetch)?;

    // Timeouts must differ enough for one candidate to ask for votes before the next one starts.
    if high.0 - low.0 > network.delay().0 {
        return Ok(());
    }
    Err(format!(
        "fetch_timeout varies by no more than a message delay ({}), so votes can split forever",
        network.delay()
    ))
}

/// The brokers that keep their sessions; `None` if the lasting faults may leave the partition without a leader.
fn working_brokers(params: &Kraft, audit: &Audit, cluster: &Cluster) -> Option<NodeSet> {
    let controllers = first(params.controllers);
    let runs = |id| cluster.node(id).is_some() && !cluster.is_paused(id);
    let hears = |to, from| runs(to) && runs(from) && cluster.carries(from, to);

    // A controller can remain the leader if it hears a majority, and another controller hears it.
    let may_lead = |id: &NodeId| {
        let heard = controllers.iter().filter(|other| hears(*id, *other)).count();
        heard >= majority(params.controllers).into()
            && controllers.iter().any(|other| other != *id && hears(other, *id))
    };
    let leaders: NodeSet = controllers.iter().filter(may_lead).collect();

    // Brokers that none of those hears will be fenced. Whichever leads must reach all the others, and a majority.
    let is_heard = |broker: &NodeId| leaders.iter().any(|id| hears(id, *broker));
    let brokers: NodeSet = params.broker_ids().filter(is_heard).collect();
    let hubs = hubs(cluster, controllers);
    let works =
        |id| hubs.contains(id) && brokers.iter().all(|broker| cluster.are_connected(id, broker));

    let has_quorum =
        cluster.majority_reaches(&collect(controllers.iter()), &collect(brokers.iter()));
    let has_successor = !audit.electable(brokers).is_empty();
    (has_quorum && leaders.iter().all(works) && has_successor).then_some(brokers)
}

/// Why there may be no progress, although the right choice of leaders would allow it.
const PARTLY_CONNECTED: &str =
    "elections do not prefer the controller or the broker that is best connected";

fn why_leaderless(params: &Kraft, audit: &Audit, cluster: &Cluster) -> Option<&'static str> {
    (!viable_brokers(params, audit, cluster).is_empty()).then_some(PARTLY_CONNECTED)
}

fn why_unserved(params: &Kraft, audit: &Audit, cluster: &Cluster) -> Option<&'static str> {
    let is_reachable = |broker| cluster.are_connected(params.consumer_id(), broker);
    viable_brokers(params, audit, cluster).iter().any(is_reachable).then_some(PARTLY_CONNECTED)
}

/// The electable brokers that are connected with a controller that could lead.
fn viable_brokers(params: &Kraft, audit: &Audit, cluster: &Cluster) -> NodeSet {
    let hubs = hubs(cluster, first(params.controllers));
    let is_connected = |broker: &NodeId| hubs.iter().any(|id| cluster.are_connected(id, *broker));
    audit.electable(params.broker_ids().filter(is_connected).collect())
}

fn leads_controllers(cluster: &Cluster, id: NodeId) -> bool {
    matches!(cluster.node(id), Some(Node::Controller(node)) if node.state == controller::State::Leader)
}

pub(super) fn leads_partition(cluster: &Cluster, id: NodeId) -> bool {
    matches!(cluster.node(id), Some(Node::Broker(node)) if node.state == broker::State::Leader)
}

/// The records that a node counts as committed.
fn committed<'a>(cluster: &'a Cluster, id: NodeId) -> &'a [Entry] {
    let replica = match cluster.node(id) {
        Some(Node::Controller(controller)) => &controller.replica,
        Some(Node::Broker(broker)) => &broker.replica,
        Some(Node::Consumer(_)) | None => return &[],
    };
    &cluster.disk(id).log[..replica.high_watermark as usize]
}

pub(super) fn consumer<'a>(params: &Kraft, cluster: &'a Cluster) -> Option<&'a Consumer> {
    match cluster.node(params.consumer_id())? {
        Node::Consumer(consumer) => Some(consumer),
        Node::Controller(_) | Node::Broker(_) => None,
    }
}
