//! The controller: it *fences* brokers whose heartbeats stop, which takes them out of each ISR. It elects leaders, and
//! has the last word on each ISR. A handler edits a copy of the metadata, which `decide` then stores and announces.

use super::*;

states! {
    /// Whether the partitions can be used.
    pub enum State {
        /// Every partition has a leader.
        Online: Quiet at (20, 50);
        /// No in-sync replica of some partition is alive.
        Offline = "No leader": Bad at (80, 50);
    }
    moves {
        Online -> Offline: "last in-sync replica fenced";
        Offline -> Online: "leader elected";
    }
}

/// The state of a partition.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Partition {
    pub(crate) leader: Option<NodeId>,
    /// The leader epoch, which grows with each election.
    pub(crate) epoch: u32,
    /// The in-sync replicas. The last one stays in it even when it fails, because only it may lead again.
    pub(crate) isr: NodeSet,
    /// It grows with each change, so that the controller recognises a proposal that is based on a stale state.
    pub(super) version: u32,
}

/// What the controller has decided. Version 0 says nothing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Metadata {
    pub(crate) version: u32,
    /// The brokers that are not fenced.
    pub(super) live: NodeSet,
    partitions: [Partition; 2],
    /// The epoch with which each broker has registered. Each change comes with new leader epochs, which are hashed.
    pub(super) broker_epochs: Unhashed<[u32; 5]>,
}

impl Partition {
    /// Who leads in which epoch.
    pub(crate) fn leadership(self) -> (Option<NodeId>, u32) {
        (self.leader, self.epoch)
    }
}

impl Metadata {
    /// That of a new cluster, with which clients start too. The first broker leads the input, the second the output.
    pub(super) fn initial(params: &Kafka) -> Metadata {
        let live = params.broker_ids().collect();
        let led_by = |id| Partition { leader: Some(NodeId(id)), epoch: 0, isr: live, version: 1 };
        let partitions = [FIRST_BROKER, FIRST_BROKER + 1].map(led_by);
        Metadata { version: 1, live, partitions, ..Metadata::default() }
    }

    pub(crate) fn of(&self, topic: Topic) -> Partition {
        self.partitions[topic as usize]
    }

    fn fence(&mut self, broker: NodeId, params: &Kafka) {
        self.live = self.live.without(NodeSet::of(broker));
        for topic in params.topics() {
            let partition = &mut self.partitions[topic as usize];
            if partition.isr.contains(broker) {
                if partition.isr.len() > 1 {
                    partition.isr = partition.isr.without(NodeSet::of(broker));
                }
                partition.leader.take_if(|leader| *leader == broker);
                partition.version += 1;
            }
        }
    }
}

pub(super) fn boot(cx: &mut Context) -> State {
    if cx.disk.metadata.version == 0 {
        cx.disk.metadata = Metadata::initial(cx.params());
    }
    for id in cx.disk.metadata.live.iter() {
        cx.set_timer(Timer::Session(id), cx.params().session);
    }
    announce(cx);
    state(cx)
}

pub(super) fn on_message(from: NodeId, message: Message, cx: &mut Context) -> State {
    let mut next = cx.disk.metadata;
    match message {
        Message::BrokerHeartbeat(version, Unhashed(epoch)) => {
            fence_if_data_lost(&mut next, from, version, epoch, cx);
            next.live.insert(from);
            cx.set_timer(Timer::Session(from), cx.params().session);
            // The broker has missed an announcement, and no new one follows.
            if next == cx.disk.metadata && version < next.version {
                cx.send(from, Message::Metadata(next));
            }
        }
        Message::AlterPartition(topic, version, isr) => {
            // A deposed leader cannot shrink the ISR, so it waits forever for followers that fetch from its successor.
            let partition = &mut next.partitions[topic as usize];
            if partition.leader == Some(from) && partition.version == version {
                partition.isr = isr.and(next.live);
                partition.version += 1;
            }
        }
        _ => {}
    }
    decide(next, cx)
}

/// A broker that has lost its page cache or its disk may lack committed records, even if its session has not expired.
fn fence_if_data_lost(
    next: &mut Metadata,
    broker: NodeId,
    version: u32,
    epoch: u32,
    cx: &mut Context,
) {
    let known_epoch = &mut next.broker_epochs.0[usize::from(broker.0 - FIRST_BROKER)];
    if epoch > *known_epoch {
        *known_epoch = epoch;
        cx.note(format_args!("{} had an unclean shutdown", cx.name(broker)));
        next.fence(broker, cx.params());
        // Leaders must forget what it has fetched before, and their proposals that rest on that.
        for partition in &mut next.partitions {
            partition.epoch += 1;
            partition.version += 1;
        }
    } else if version > 0 {
        cx.disk.registered.insert(broker);
    } else if epoch == 0 && cx.disk.registered.contains(broker) {
        cx.note(format_args!("{} has an empty disk", cx.name(broker)));
        cx.disk.registered = cx.disk.registered.without(NodeSet::of(broker));
        next.fence(broker, cx.params());
    }
}

/// The session of a broker has timed out.
pub(super) fn expire(broker: NodeId, cx: &mut Context) -> State {
    cx.note(format_args!("fences {}", cx.name(broker)));
    let mut next = cx.disk.metadata;
    next.fence(broker, cx.params());
    decide(next, cx)
}

/// Elects the leaders that are missing, and announces the metadata if it has changed.
fn decide(mut next: Metadata, cx: &mut Context) -> State {
    for topic in cx.params().topics() {
        let partition = &mut next.partitions[topic as usize];
        if partition.leader.is_some() {
            continue;
        }
        // Every in-sync replica has all committed records. An unclean election loses those that its winner lacks.
        let in_sync = partition.isr.and(next.live);
        let is_unclean = in_sync.is_empty() && !cx.params().clean_election;
        let candidates = if is_unclean { next.live } else { in_sync };
        let Some(leader) = candidates.iter().next() else { continue };

        let epoch = partition.epoch + 1;
        let isr = if is_unclean { NodeSet::of(leader) } else { partition.isr };
        *partition = Partition { leader: Some(leader), epoch, isr, version: partition.version + 1 };
        let name = cx.name(leader);
        let remark = if is_unclean { " from outside the ISR" } else { "" };
        cx.note(format_args!("elects {name}{remark} to lead {topic} in epoch {epoch}"));
    }
    if next != cx.disk.metadata {
        cx.disk.metadata = Metadata { version: next.version + 1, ..next };
        announce(cx);
    }
    state(cx)
}

fn announce(cx: &mut Context) {
    let metadata = cx.disk.metadata;
    metadata.live.iter().for_each(|id| cx.send(id, Message::Metadata(metadata)));
    cx.measure(Metric::InSync, metadata.of(Topic::Input).isr.and(metadata.live).len().into());
}

fn state(cx: &Context) -> State {
    let has_leader = |topic| cx.disk.metadata.of(topic).leader.is_some();
    if cx.params().topics().all(has_leader) { State::Online } else { State::Offline }
}
