//! The properties of timestamps: they follow causality or real time, ids are unique, and writes reach every replica.

use std::cmp::Ordering;

use super::protocol::{RESEND, Snowflake, Write};
use super::{Clock, Clocks, Cluster, Kind, Message};
use kernel::vec_map::VecMap;
use pattern::prelude::*;

properties! {
    pub const PROPERTIES: [Property<Clocks>];

    /// Causality: a write gets a higher timestamp than every write that its node has seen
    "causality" from "Lamport 1978, the Clock Condition": always(causality)
        .only_if("not with wall clocks or Snowflake ids", |params| !matches!(params.clock, Clock::Wall | Clock::Snowflake))
        .exercised_when(follows_a_receipt).until_then("no node has written after receiving a write");

    /// External consistency: a write that begins after another was acknowledged gets a higher timestamp
    "external-consistency" from "Corbett et al. 2012, section 4.1.2": always(real_time_order)
        .only_if("only with clock=truetime", |params| params.clock == Clock::TrueTime)
        .exercised_when(follows_an_acknowledgement).until_then("no write has followed an acknowledged one");

    /// No Snowflake id is issued twice
    "unique-ids" from "Twitter Snowflake, System Clock Dependency": always(unique_ids)
        .only_if("only with clock=snowflake", |params| params.clock == Clock::Snowflake)
        .exercised_when(|_, audit, _, _| audit.ids.len() > 1).until_then("fewer than two ids have been issued");

    /// Every commit wait ends
    "writes-finish" from "Corbett et al. 2012, section 4.1.2":
        each(outstanding: waiting, sentence: still_waiting, within: wait_within)
        .only_if("only with clock=truetime", |params| params.clock == Clock::TrueTime)
        .exercised_when(|_, audit, _, _| audit.order.acknowledged.is_some())
        .until_then("no write has been acknowledged");

    /// Convergence: every replica gets each acknowledged write, or one with a higher timestamp
    "converges" from "Johnson and Thomas 1975, RFC 677":
        each(outstanding: behind, sentence: still_behind, within: |_| RESEND * 4)
        .exercised_when(|_, _, cluster, _| cluster.received(Kind::Replicate))
        .until_then("no write has been replicated");

    /// The last writer wins: a write never loses to one that was acknowledged before it began
    "last-writer-wins" from "Kingsbury 2013, The trouble with timestamps": always(real_time_order)
        .only_if("not with TrueTime or vector clocks", |params| !matches!(params.clock, Clock::TrueTime | Clock::Vector))
        .exercised_when(follows_an_acknowledgement).until_then("no write has followed an acknowledged one"),
        limitation "wall clocks disagree, and logical clocks only order writes that a message connects; real-time \
                    order takes commit wait";
}

/// What the checks remember.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    order: Order,
    /// Every id, and the event that has issued it.
    ids: VecMap<Snowflake, RecordId>,
    /// The last write that each node has acknowledged, even if it has lost its disk since.
    acknowledged: VecMap<NodeId, Write>,
}

impl Audit {
    pub(super) fn observe(&mut self, params: &Clocks, cluster: &Cluster, id: NodeId) {
        self.order.observe(params.clock, cluster, id, cluster.message());
        if let Some(write) = &cluster.disk(id).acknowledged {
            self.acknowledged.insert(id, write.clone());
        }
    }
}

/// A write, and the event in which it was seen or acknowledged.
#[derive(Clone, Debug, Hash)]
pub(super) struct Witnessed {
    pub(super) write: Write,
    record: RecordId,
}

/// What really came before each write, whatever its timestamps say. The figure keeps one too.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Order {
    /// For each node and each writer, the highest write that the node has made or received.
    seen: VecMap<(NodeId, NodeId), Witnessed>,
    /// The highest write that any node has acknowledged.
    acknowledged: Option<Witnessed>,
    /// The number of each node's last write.
    numbers: VecMap<NodeId, u32>,
    /// The write that the last event has stamped.
    pub(super) fresh: Option<Fresh>,
}

/// A new write, and the earlier ones that its timestamp should exceed, but does not.
#[derive(Clone, Debug, Hash)]
pub(super) struct Fresh {
    pub(super) write: Write,
    /// One that its node had seen.
    pub(super) cause: Option<Witnessed>,
    /// One that was acknowledged.
    pub(super) predecessor: Option<Witnessed>,
    has_predecessor: bool,
}

impl Order {
    /// Looks at a node after an event, with the message that it has received.
    pub(super) fn observe(
        &mut self,
        clock: Clock,
        cluster: &Cluster,
        id: NodeId,
        received: Option<(NodeId, &Message)>,
    ) {
        let disk = cluster.disk(id);
        // After the loss of a disk, numbers begin again.
        if disk.stamped.is_none() {
            self.numbers.remove(&id);
        }
        // The write that this event has stamped, if the node's last write has a new number.
        let mut stamped = None;
        if let Some(write) = &disk.stamped
            && self.numbers.get(&id) != Some(&write.number)
        {
            self.numbers.insert(id, write.number);
            stamped = Some(write);
        }
        self.fresh = stamped.map(|write| self.compare(clock, id, write));

        let witnessed = |write: &Write| Witnessed { write: write.clone(), record: cluster.record };
        let raises = |old: Option<&Witnessed>, write: &Write| {
            old.is_none_or(|old| clock.order(write, &old.write) == Some(Ordering::Greater))
        };
        let arrived = match received {
            Some((_, Message::Replicate(write))) => Some(write),
            Some((_, Message::Ack(_))) | None => None,
        };
        if let Some(write) = stamped.or(arrived)
            && raises(self.seen.get(&(id, write.node)), write)
        {
            self.seen.insert((id, write.node), witnessed(write));
        }
        if let Some(write) = &disk.acknowledged
            && raises(self.acknowledged.as_ref(), write)
        {
            self.acknowledged = Some(witnessed(write));
        }
    }

    /// Compares a node's new write with those that came before it.
    fn compare(&self, clock: Clock, id: NodeId, write: &Write) -> Fresh {
        let mut seen = self.seen.iter().filter(|((node, _), _)| *node == id).map(|(_, seen)| seen);
        let is_higher = |old: &Witnessed| clock.order(write, &old.write) == Some(Ordering::Less);
        Fresh {
            write: write.clone(),
            cause: seen.find(|seen| !clock.covers(write, &seen.write)).cloned(),
            predecessor: self.acknowledged.clone().filter(is_higher),
            has_predecessor: self.acknowledged.is_some(),
        }
    }
}

fn follows_a_receipt(_: &Clocks, audit: &Audit, _: &Cluster, id: NodeId) -> bool {
    let Order { fresh, seen, .. } = &audit.order;
    fresh.is_some() && seen.iter().any(|&((node, writer), _)| node == id && writer != id)
}

fn follows_an_acknowledgement(_: &Clocks, audit: &Audit, _: &Cluster, _: NodeId) -> bool {
    audit.order.fresh.as_ref().is_some_and(|fresh| fresh.has_predecessor)
}

fn causality(params: &Clocks, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(Fresh { write, cause: Some(seen), .. }) = &audit.order.fresh else { return Ok(()) };
    let Witnessed { write: cause, record } = seen;
    let name = cluster.name(id);
    let [stamp, other] = [write, cause].map(|write| params.stamp(write));
    let reason = format!(
        "{name} wrote {write} after it had seen {cause}, but the timestamp {stamp} is not after {other}"
    );
    cluster.violation_since(reason, Some(*record))
}

fn real_time_order(params: &Clocks, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(Fresh { write, predecessor, .. }) = &audit.order.fresh else { return Ok(()) };
    let Some(Witnessed { write: earlier, record }) = predecessor else { return Ok(()) };
    let [name, other] = [id, earlier.node].map(|id| cluster.name(id));
    let reason = format!(
        "{name} wrote {write} after {other} had acknowledged {earlier}, but its timestamp {} loses to {}",
        params.stamp(write),
        params.stamp(earlier)
    );
    cluster.violation_since(reason, Some(*record))
}

fn unique_ids(_: &Clocks, audit: &mut Audit, cluster: &Cluster, node: NodeId) -> Verdict {
    let Some(id) = audit.order.fresh.as_ref().and_then(|fresh| fresh.write.id) else {
        return Ok(());
    };
    let Some(first) = audit.ids.insert(id, cluster.record) else { return Ok(()) };
    let reason = format!("{} has issued the id {id} twice", cluster.name(node));
    cluster.violation_since(reason, Some(first))
}

/// The oldest waiting write of each node.
fn waiting(_: &Clocks, _: &Audit, cluster: &Cluster) -> Vec<(NodeId, u32)> {
    collect(cluster.ids().filter_map(|id| Some((id, cluster.disk(id).waiting.first()?.number))))
}

fn still_waiting(_: &Clocks, cluster: &Cluster, (id, number): (NodeId, u32)) -> String {
    format!("write {number} of {} is still in commit wait", cluster.name(id))
}

/// The wait is 2ε, and 2ε more if the clock is set back from one end of its range to the other.
fn wait_within(params: &Clocks) -> Duration {
    params.uncertainty * 4 + secs(1)
}

/// A replica, a node whose last write it lacks, and the node and number of the write that it has instead.
type Lag = (NodeId, NodeId, Option<(NodeId, u32)>);

fn behind(params: &Clocks, audit: &Audit, cluster: &Cluster) -> Vec<Lag> {
    let pairs = cluster.ids().flat_map(|id| cluster.ids().map(move |writer| (id, writer)));
    collect(pairs.filter_map(|(id, writer)| {
        let disk = cluster.disk(id);
        let write = audit.acknowledged.get(&writer)?;
        let is_comparable = |own: &&Write| params.clock.order(own, write).is_some();
        let instead = disk.register.iter().find(is_comparable).map(|own| (own.node, own.number));
        (!disk.covers(params.clock, write)).then_some((id, writer, instead))
    }))
}

fn still_behind(_: &Clocks, cluster: &Cluster, (id, writer, _): Lag) -> String {
    format!("{} lacks the last write of {}", cluster.name(id), cluster.name(writer))
}
