//! The properties of the quorum and of the partition, and the lasting faults under which they make progress.

use super::metadata::{self, Broker, Consumer, Entry, Metadata, Reading, Record};
use super::{Epoch, Kraft, Node};
use common::checked::{Agreed, Difference};
use common::quorum::{first, hubs, majority};
use kernel::vec_map::VecMap;
use pattern::prelude::*;

type Cluster<'a> = pattern::declare::Cluster<'a, Kraft>;

/// What the checks remember.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// The controller that has led each epoch.
    leaders: VecMap<Epoch, NodeId>,
    /// The records that nodes have counted as committed.
    committed: Agreed<Entry>,
    /// The newest epoch in which the consumer was served since it started.
    served: Epoch,
}

properties! {
    pub const ALL: [Property<Kraft>];

    /// Election Safety: at most one controller leads in an epoch
    "one-leader" from "KIP-595, Leader Election; Ongaro and Ousterhout 2014, 5.2": always(one_leader)
        .subject("no controller has been elected", |_, _, cluster, id| leads(cluster, id));

    /// State Machine Safety: no two nodes commit different records at the same offset
    "committed-kept" from "KIP-595, High Watermark; Ongaro and Ousterhout 2014, 5.4": always(committed_kept)
        .subject("no follower has learned of a commit", |_, _, cluster, id| {
            !leads(cluster, id) && !committed(cluster, id).is_empty()
        });

    /// No consumer goes back to an older leader of the partition
    "newest-leader" from "KIP-320": always(newest_leader)
        .subject("no second leader of the partition has served the consumer", |_, audit, _, _| audit.served > 1)
        .after_crashes();

    /// A fenced broker serves nobody
    "fenced-silent" from "KIP-631, Fencing": always(fenced_silent)
        .subject("no broker has been fenced for its silence", |_, _, cluster, id| {
            committed(cluster, id).iter().any(|it| matches!(it.record, Record::Fence(_)))
        }),
        limitation "a broker learns that it is fenced only by fetching metadata from the controllers",
        until no_zombie_asked;

    /// The controllers have a leader, and the broker that it has chosen leads the partition
    "partition-led" from "KIP-631, Broker State Machine": eventually(unled, awaited_leader, within)
        .subject("no broker has led the partition", |_, _, cluster, id| leads_partition(cluster, id))
        .despite(|it, audit, cluster| working_brokers(it, audit, cluster).is_some())
        .assumes(stable_leaders)
        .limitation_if(why_unled);

    /// The consumer keeps being served
    "consumer-served" from "KIP-320": eventually(unserved, awaited_records, |it| {
            within(it) + it.read_every * (2 * it.brokers).into()
        })
        .subject("the consumer has not been served", |_, audit, _, _| audit.served > 0)
        .despite(|it, audit, cluster| {
            let reaches = |broker: &NodeId| cluster.are_connected(consumer_id(it), *broker);
            working_brokers(it, audit, cluster).is_some_and(|brokers| brokers.iter().all(reaches))
        })
        .assumes(|it, network| {
            stable_leaders(it, network)?;
            if it.brokers == 1 { Ok(()) } else { network.outlasts("read_every", it.read_every, 1) }
        })
        .limitation_if(why_unserved);
}

fn leads(cluster: &Cluster, id: NodeId) -> bool {
    matches!(cluster.node(id), Some(Node::Controller(it)) if it.leads())
}

fn leads_partition(cluster: &Cluster, id: NodeId) -> bool {
    matches!(cluster.node(id), Some(Node::Broker(it)) if it.state == metadata::State::Leader)
}

/// The records that a node counts as committed.
fn committed<'a>(cluster: &'a Cluster, id: NodeId) -> &'a [Entry] {
    let replica = match cluster.node(id) {
        Some(Node::Controller(it)) => &it.replica,
        Some(Node::Broker(it)) => &it.replica,
        Some(Node::Consumer(_)) | None => return &[],
    };
    &cluster.disk(id).log[..replica.high_watermark as usize]
}

fn consumer_id(it: &Kraft) -> NodeId {
    NodeId(it.controllers + it.brokers)
}

fn consumer<'a>(it: &Kraft, cluster: &'a Cluster) -> Option<&'a Consumer> {
    match cluster.node(consumer_id(it))? {
        Node::Consumer(consumer) => Some(consumer),
        Node::Controller(_) | Node::Broker(_) => None,
    }
}

fn one_leader(_: &Kraft, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    if !leads(cluster, id) {
        return Ok(());
    }
    let epoch = cluster.disk(id).epoch;
    let first = *audit.leaders.get_or_insert_with(epoch, || id);
    cluster.violation_if((first != id).then_some(first), |first| {
        let (name, other) = (cluster.name(id), cluster.name(first));
        format!("epoch {epoch} has two leaders: {other} and {name}")
    })
}

fn committed_kept(_: &Kraft, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let both = audit.committed.check(id, committed(cluster, id), |it| *it);
    cluster.violation_if(both, |Difference { place, item, first: (first, by) }| {
        let [item, first] = [item, first].map(|it| {
            let (words, _) = it.record.in_words(|id| cluster.name(id).into());
            format!("“{words}” in epoch {}", it.epoch)
        });
        cluster.blame(id);
        cluster.blame(by);
        format!("offset {place} is committed twice: as {first}, and as {item}")
    })
}

fn newest_leader(it: &Kraft, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    if id != consumer_id(it) {
        return Ok(());
    }
    let Some(consumer) = consumer(it, cluster) else {
        // A consumer has no disk, so it is a new one after a crash.
        audit.served = 0;
        return Ok(());
    };
    let Some((epoch, named)) = consumer.served else { return Ok(()) };
    audit.served = audit.served.max(epoch);
    cluster.violation_if(Some(audit.served.max(named)).filter(|known| epoch < *known), |known| {
        let (name, broker) = (cluster.name(id), cluster.name(consumer.broker));
        format!("{broker} has served {name} in epoch {epoch}, although {name} knows epoch {known}")
    })
}

fn fenced_silent(it: &Kraft, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(Node::Broker(Broker { is_serving: true, .. })) = cluster.node(id) else {
        return Ok(());
    };
    let fenced = Metadata::of(audit.committed.items()).broker(id).and_then(|it| it.fenced);
    cluster.violation_if(fenced, |_| {
        format!("{} is fenced, and serves {}", cluster.name(id), cluster.name(consumer_id(it)))
    })
}

/// A broker is only seen serving while it handles a read, so the limitation lasts as long as the consumer keeps asking it.
fn no_zombie_asked(rules: &Kraft, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let is_asked = consumer(rules, cluster)
        .is_some_and(|consumer| consumer.broker == id && consumer.state != Reading::Searching);
    if !is_asked || !leads_partition(cluster, id) {
        return Ok(());
    }
    let fenced = Metadata::of(audit.committed.items()).broker(id).and_then(|broker| broker.fenced);
    cluster.violation_if(fenced, |_| format!("{} is fenced, and still leads", cluster.name(id)))
}

/// The controller that leads, if the broker that it has chosen does not lead the partition or cannot reach it; or
/// nobody, if no controller leads.
fn unled(_: &Kraft, _: &Audit, cluster: &Cluster) -> Option<Option<NodeId>> {
    let leading = cluster.ids().filter(|id| leads(cluster, *id) && !cluster.is_paused(*id));
    let Some(id) = leading.max_by_key(|id| cluster.disk(*id).epoch) else { return Some(None) };
    let works = |broker: NodeId| {
        leads_partition(cluster, broker)
            && !cluster.is_paused(broker)
            && cluster.carries(broker, id)
    };
    (!Metadata::of(&cluster.disk(id).log).leader.is_some_and(works)).then_some(Some(id))
}

fn awaited_leader(_: &Kraft, cluster: &Cluster, controller: Option<NodeId>) -> String {
    match controller {
        Some(id) => format!("no broker leads the partition on behalf of {}", cluster.name(id)),
        None => "no controller leads".into(),
    }
}

fn unserved(it: &Kraft, _: &Audit, cluster: &Cluster) -> Option<NodeId> {
    consumer(it, cluster).filter(|it| it.state == Reading::Searching).map(|_| consumer_id(it))
}

fn awaited_records(_: &Kraft, cluster: &Cluster, id: NodeId) -> String {
    format!("no broker serves {}", cluster.name(id))
}

/// Several elections, the end of a session, and the registration of a broker.
fn within(it: &Kraft) -> Duration {
    it.fetch_timeout.1 * 10 + it.session_timeout * 2 + it.fetch_every * 20
}

/// Elections have to end, and controllers and brokers to find the leader before it gives up on them.
fn stable_leaders(it: &Kraft, network: Network) -> Result<(), String> {
    let (low, high) = it.fetch_timeout;
    let search = it.fetch_every * (it.controllers - 1).into() + network.round_trip();
    longer(
        "the shortest fetch_timeout",
        low,
        "the time to ask all controllers for the leader",
        search,
    )?;
    let fetches = it.fetch_every + network.round_trip();
    longer("session_timeout", it.session_timeout, "fetch_every plus a round trip", fetches)?;
    if high.0 - low.0 > network.delay().0 {
        return Ok(());
    }
    Err(format!(
        "fetch_timeout varies by no more than a message delay ({}), so votes can split forever",
        network.delay()
    ))
}

/// The in-sync brokers that are connected with a controller that could lead.
fn eligible_brokers(rules: &Kraft, audit: &Audit, cluster: &Cluster) -> Vec<NodeId> {
    let Metadata { isr, .. } = Metadata::of(audit.committed.items());
    let controllers = hubs(cluster, first(rules.controllers));
    collect((rules.controllers..consumer_id(rules).0).map(NodeId).filter(|broker| {
        (isr.is_empty() || isr.contains(*broker))
            && controllers.iter().any(|id| cluster.are_connected(id, *broker))
    }))
}

const PARTLY_CONNECTED: &str =
    "elections do not prefer the controller or the broker that is best connected";

fn why_unled(rules: &Kraft, audit: &Audit, cluster: &Cluster) -> Option<&'static str> {
    (!eligible_brokers(rules, audit, cluster).is_empty()).then_some(PARTLY_CONNECTED)
}

fn why_unserved(rules: &Kraft, audit: &Audit, cluster: &Cluster) -> Option<&'static str> {
    let is_reached = |broker| cluster.are_connected(consumer_id(rules), broker);
    eligible_brokers(rules, audit, cluster).into_iter().any(is_reached).then_some(PARTLY_CONNECTED)
}

/// The brokers that work, if the faults leave enough for the partition to get a leader:
///
/// * A majority of the controllers is connected.
/// * A controller that hears a majority and is heard, and so could stay the leader, is connected with a majority.
/// * Each broker is connected with all these controllers, or none of them hears it, so that it will be fenced.
/// * A connected broker is in sync.
fn working_brokers(it: &Kraft, audit: &Audit, cluster: &Cluster) -> Option<Vec<NodeId>> {
    let controllers = collect((0..it.controllers).map(NodeId));
    let runs = |id: NodeId| cluster.node(id).is_some() && !cluster.is_paused(id);
    let hears = |to: NodeId, from: NodeId| runs(to) && runs(from) && cluster.carries(from, to);
    let is_majority = |is: &dyn Fn(NodeId) -> bool| {
        controllers.iter().filter(|id| is(**id)).count() >= majority(it.controllers).into()
    };
    let eligible = collect(controllers.iter().copied().filter(|id| {
        is_majority(&|other| hears(*id, other))
            && controllers.iter().any(|other| other != id && hears(*other, *id))
    }));
    let brokers = (it.controllers..consumer_id(it).0).map(NodeId);
    let heard = collect(brokers.filter(|broker| eligible.iter().any(|id| hears(*id, *broker))));
    let works = |id: &NodeId| {
        is_majority(&|other| cluster.are_connected(*id, other))
            && heard.iter().all(|broker| cluster.are_connected(*id, *broker))
    };
    let Metadata { isr, .. } = Metadata::of(audit.committed.items());
    let in_sync = heard.iter().any(|broker| isr.is_empty() || isr.contains(*broker));
    (cluster.majority_reaches(&controllers, &heard) && eligible.iter().all(works) && in_sync)
        .then_some(heard)
}
