//! A broker: it learns from the controller which partitions it leads, and follows the leaders of the others. A follower
//! fetches the records after the end of its log, and truncates that where the leader says that it has diverged.

use super::leader::Leader;
use super::*;

states! {
    /// What a broker believes it is for the input topic.
    pub enum State {
        Follower: Quiet at (20, 50);
        Leader: Leading at (80, 50);
    }
    moves {
        Follower -> Leader: "elected";
        Leader -> Follower: "learns it was replaced";
    }
}

/// A broker.
#[derive(Clone, Debug, Default, Hash)]
pub struct Broker {
    /// Its state as the leader of each topic.
    leaders: [Option<Leader>; 2],
    since_flush: Duration,
}

impl Broker {
    pub(super) fn boot(cx: &mut Context) -> Broker {
        if cx.params().flush > Duration::ZERO && cx.disk.metadata.version > 0 {
            lose_page_cache(cx);
        }
        let mut broker = Broker::default();
        cx.params().topics().for_each(|topic| broker.assume_role(topic, cx));
        send_heartbeat(cx);
        broker
    }

    pub(crate) fn state(&self) -> State {
        if self.leaders[Topic::Input as usize].is_some() { State::Leader } else { State::Follower }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        let topic = match message {
            Message::Metadata(metadata) => return self.on_metadata(metadata, cx),
            Message::MetadataRequest(version) if version < cx.disk.metadata.version => {
                return cx.send(from, Message::Metadata(cx.disk.metadata));
            }
            Message::Fetched(asked, mark, entries) => return on_fetched(asked, mark, entries, cx),
            Message::DivergingEpoch(asked, epoch, end) => {
                return on_diverged(asked, epoch, end, cx);
            }
            // These are for the topic's leader.
            Message::Produce(record, _) | Message::WriteTxnMarker(record) => record.value.topic(),
            Message::Fetch(Position { topic, .. }) | Message::Poll(topic, ..) => topic,
            _ => return,
        };
        match &mut self.leaders[topic as usize] {
            Some(leader) => leader.on_message(from, message, cx),
            // A follower asks again by itself, but a client needs to be told who leads.
            None if matches!(message, Message::Fetch(_)) => {}
            None => cx.send(from, Message::Metadata(cx.disk.metadata)),
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        if let Timer::Lag(topic, follower) = timer {
            let Some(leader) = &mut self.leaders[topic as usize] else {
                return cx.bug("a follower watches the lag of another");
            };
            return leader.mark_lagging(NodeSet::of(follower), cx);
        }

        // With each heartbeat, the broker also repeats the requests that may have been lost.
        send_heartbeat(cx);
        self.flush_if_due(cx);
        for topic in cx.params().topics() {
            match &self.leaders[topic as usize] {
                Some(leader) => leader.send_proposal(cx),
                None => fetch(topic, cx),
            }
        }
    }

    fn on_metadata(&mut self, metadata: Metadata, cx: &mut Context) {
        // Metadata from before a power failure could make this broker lead without the records that it has lost.
        let broker_epoch = metadata.broker_epochs.0[usize::from(cx.index())];
        if metadata.version <= cx.disk.metadata.version || broker_epoch < cx.disk.broker_epoch {
            return;
        }
        cx.disk.broker_epoch = broker_epoch;

        let earlier = std::mem::replace(&mut cx.disk.metadata, metadata);
        for topic in cx.params().topics() {
            let (old, new) = (earlier.of(topic), metadata.of(topic));
            // The controller has accepted the proposed ISR, or never will.
            if old.version != new.version {
                cx.disk.replica_mut(topic).proposal = None;
            }
            if old.leadership() != new.leadership() {
                self.assume_role(topic, cx);
            } else if let Some(leader) = &mut self.leaders[topic as usize] {
                leader.mark_lagging(old.isr.without(new.isr), cx);
            }
        }
    }

    /// Starts to lead or to follow, after a boot or an election.
    fn assume_role(&mut self, topic: Topic, cx: &mut Context) {
        cx.peers().for_each(|id| cx.cancel_timer(Timer::Lag(topic, id)));
        let leader = cx.disk.metadata.of(topic).leader;
        let leads = leader == Some(cx.me());
        self.leaders[topic as usize] = leads.then(|| Leader::start(topic, cx));
        if !leads && leader.is_some() {
            // Before KIP-101, a follower kept only what it knew to be committed. Its high-water mark lags behind the
            // leader's, so it can delete committed records, which are lost if it is elected next.
            if !cx.params().epoch_truncation {
                truncate(topic, cx.disk.replica(topic).high_water_mark, cx);
            }
            fetch(topic, cx);
        }
    }

    fn flush_if_due(&mut self, cx: &mut Context) {
        let interval = cx.params().flush;
        if interval == Duration::ZERO {
            return;
        }
        self.since_flush = Duration(self.since_flush.0 + cx.params().heartbeat.0);
        if self.since_flush >= interval {
            self.since_flush = Duration::ZERO;
            cx.disk.replicas.iter_mut().for_each(|replica| replica.flushed = replica.end());
        }
    }
}

fn send_heartbeat(cx: &mut Context) {
    let heartbeat =
        Message::BrokerHeartbeat(cx.disk.metadata.version, Unhashed(cx.disk.broker_epoch));
    cx.send(THE_CONTROLLER, heartbeat);
    cx.set_timer(Timer::Heartbeat, cx.params().heartbeat);
}

fn fetch(topic: Topic, cx: &mut Context) {
    if let Some(leader) = cx.disk.metadata.of(topic).leader.filter(|id| *id != cx.me()) {
        cx.send(leader, Message::Fetch(position(cx.disk, topic)));
    }
}

fn position(disk: &Disk, topic: Topic) -> Position {
    let offset = disk.replica(topic).end();
    let last_epoch = disk.replica(topic).epoch_before(offset);
    Position { topic, leader_epoch: disk.metadata.of(topic).epoch, offset, last_epoch }
}

fn on_fetched(asked: Position, leaders_mark: u32, entries: Vec<Entry>, cx: &mut Context) {
    if asked == position(cx.disk, asked.topic) {
        let replica = cx.disk.replica_mut(asked.topic);
        replica.log.extend(entries);
        replica.high_water_mark = replica.high_water_mark.max(leaders_mark.min(replica.end()));
        fetch_if_moved(asked, cx);
    }
}

/// In the leader's log, this epoch ends at this offset. The logs can agree only as far as both have it (KIP-101).
fn on_diverged(asked: Position, epoch: Option<u32>, end: u32, cx: &mut Context) {
    if asked == position(cx.disk, asked.topic) {
        truncate(asked.topic, end.min(cx.disk.replica(asked.topic).end_of(epoch)), cx);
        fetch_if_moved(asked, cx);
    }
}

/// The next fetch also tells the leader how far this log has come.
fn fetch_if_moved(asked: Position, cx: &mut Context) {
    if asked != position(cx.disk, asked.topic) {
        fetch(asked.topic, cx);
    }
}

fn truncate(topic: Topic, end: u32, cx: &mut Context) {
    let removed = cx.disk.replica_mut(topic).truncate(end);
    if removed > 0 {
        cx.note(format_args!("truncates {topic} to offset {end}"));
        cx.measure(Metric::Truncated, removed);
    }
}

/// After a power failure, a broker neither leads nor follows until the controller knows its new broker epoch.
fn lose_page_cache(cx: &mut Context) {
    cx.disk.broker_epoch += 1;
    cx.disk.metadata = Metadata::default();
    for topic in cx.params().topics() {
        let flushed = cx.disk.replica(topic).flushed;
        if cx.disk.replica_mut(topic).truncate(flushed) > 0 {
            cx.note(format_args!("has lost its page cache: {topic} ends at offset {flushed}"));
        }
    }
}
