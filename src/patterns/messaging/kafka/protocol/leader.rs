//! The leader of a partition: it appends records, advances the high-water mark, and proposes changes of the ISR.
//!
//! Fetches and polls wait at the leader until it has something to send. So each handler only records what it has
//! learned, and then `advance` does whatever has become possible.

use super::*;

/// The most records in a response to a follower or to the reader.
pub(crate) const FETCH_MAX: u16 = 64;

/// What a leader keeps in memory.
#[derive(Clone, Debug, Hash)]
pub(super) struct Leader {
    topic: Topic,
    followers: Vec<Follower>,
    /// The records that are acknowledged once they are committed, each after its offset and its sender.
    uncommitted: Vec<(u32, NodeId, Record)>,
    /// The consumers that wait for records, with their offsets.
    polls: VecMap<NodeId, u32>,
}

/// What a leader knows of a follower.
#[derive(Clone, Debug, Hash)]
struct Follower {
    id: NodeId,
    /// It has the records below this offset.
    offset: u32,
    /// Where the leader's log ended at the last response. A follower that gets there has caught up.
    target: u32,
    is_lagging: bool,
    /// Its fetch, while there is nothing to send.
    waiting: Option<Position>,
    /// The high-water mark in the last response.
    known_mark: u32,
}

impl Leader {
    pub(super) fn start(topic: Topic, cx: &mut Context) -> Leader {
        let target = cx.disk.replica(topic).end();
        let mut followers = Vec::new();
        for id in cx.peers() {
            let is_lagging = !cx.disk.metadata.of(topic).isr.contains(id);
            let follower =
                Follower { id, offset: 0, target, is_lagging, waiting: None, known_mark: 0 };
            followers.push(follower);
            if !is_lagging {
                cx.set_timer(Timer::Lag(topic, id), cx.params().max_lag);
            }
        }
        let mut leader =
            Leader { topic, followers, uncommitted: Vec::new(), polls: VecMap::default() };
        leader.report_backlog(None, cx);
        leader.advance(cx);
        leader
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match message {
            Message::Produce(record, has_earlier) => self.on_produce(from, record, has_earlier, cx),
            Message::WriteTxnMarker(marker) => self.on_produce(from, marker, false, cx),
            Message::Fetch(position) => self.on_fetch(from, position, cx),
            Message::Poll(_, offset, Unhashed(epoch)) => self.on_poll(from, offset, epoch, cx),
            _ => cx.bug("a leader got a message for a follower"),
        }
        self.advance(cx);
    }

    /// These followers were behind for `max_lag`, or the controller has removed them. They must catch up again.
    pub(super) fn mark_lagging(&mut self, lagging: NodeSet, cx: &mut Context) {
        for follower in &mut self.followers {
            follower.is_lagging |= lagging.contains(follower.id);
        }
        self.advance(cx);
    }

    fn on_produce(&mut self, from: NodeId, record: Record, has_earlier: bool, cx: &mut Context) {
        match (self.append(record, has_earlier, cx), cx.params().acks_of(self.topic)) {
            (_, Acks::Nobody) => {}
            (Err(error), _) => cx.send(from, Message::ProduceError(record, error)),
            // Only this broker has the record, so a failover can lose it.
            (Ok(offset), Acks::Leader) => cx.send(from, Message::Produced(record, offset)),
            (Ok(offset), Acks::All) if self.uncommitted.contains(&(offset, from, record)) => {}
            (Ok(offset), Acks::All) => self.uncommitted.push((offset, from, record)),
        }
    }

    /// Appends a record unless the log has it already, and returns its offset. `has_earlier` says that its producer
    /// still waits for an earlier record.
    fn append(&self, record: Record, has_earlier: bool, cx: &mut Context) -> Result<u32, Error> {
        let params = cx.params();
        let partition = cx.disk.metadata.of(self.topic);
        let waits_for_all = params.acks_of(self.topic) == Acks::All;
        if waits_for_all && partition.isr.len() < params.min_isr {
            return Err(Error::NotEnoughReplicas);
        }

        // A producer's epoch and sequence number are in the log, so a new leader knows them too.
        let log = &mut cx.disk.replica_mut(self.topic).log;
        let last = log.iter().rfind(|entry| entry.record.producer == record.producer);
        let expected = match last.map(|entry| entry.record) {
            Some(last) if last.epoch > record.epoch => return Err(Error::ProducerFenced),
            Some(last) if last.epoch == record.epoch => last.sequence + 1,
            _ => 0,
        };

        // Without this check, retries duplicate and reorder records (KIP-98). As in Kafka, it needs acks=all.
        if waits_for_all && (params.sequence_numbers || record.value.is_marker()) {
            if record.sequence < expected {
                let offset = log.iter().rposition(|entry| entry.record == record);
                let offset = offset.unwrap_or(log.len() - 1) as u32;
                cx.note(format_args!("ignores the duplicate of {}", record.value));
                return Ok(offset);
            } else if record.sequence > expected && has_earlier {
                return Err(Error::OutOfOrderSequence);
            }
        }
        log.push(Entry { leader_epoch: partition.epoch, record });
        Ok(log.len() as u32 - 1)
    }

    /// A fetch confirms all records before its offset, provided that the follower's log has not diverged.
    fn on_fetch(&mut self, from: NodeId, position: Position, cx: &mut Context) {
        let Position { topic, leader_epoch, offset, last_epoch } = position;
        let Some(follower) = self.followers.iter_mut().find(|follower| follower.id == from) else {
            return;
        };
        if leader_epoch != cx.disk.metadata.of(topic).epoch {
            return;
        }
        // An epoch has one leader, so logs with the same epoch at an offset agree up to there.
        let replica = cx.disk.replica(topic);
        let differs = cx.params().epoch_truncation && replica.epoch_before(offset) != last_epoch;
        if differs || offset > replica.end() {
            return report_divergence(from, position, cx);
        }

        follower.offset = offset;
        if offset >= follower.target {
            follower.is_lagging = false;
            cx.set_timer(Timer::Lag(topic, from), cx.params().max_lag);
        }
        // A new high-water mark alone does not end the wait, so a follower learns it only when it repeats its fetch.
        let mark = cx.disk.replica(topic).high_water_mark;
        let is_repeated = follower.waiting.replace(position) == Some(position);
        if is_repeated && follower.known_mark < mark {
            follower.known_mark = mark;
            cx.send(from, Message::Fetched(position, mark, Vec::new()));
        }
    }

    /// A consumer that has read beyond the end of its epoch in this log has read truncated records (KIP-320).
    fn on_poll(&mut self, from: NodeId, offset: u32, last_epoch: Option<u32>, cx: &mut Context) {
        let topic = self.topic;
        let leader_epoch = cx.disk.metadata.of(topic).epoch;
        let is_older = last_epoch.is_some_and(|epoch| epoch < leader_epoch);
        if is_older && cx.disk.replica(topic).end_of(last_epoch) < offset {
            report_divergence(from, Position { topic, leader_epoch, offset, last_epoch }, cx);
        } else {
            self.polls.insert(from, offset);
        }
    }

    fn advance(&mut self, cx: &mut Context) {
        let mark = cx.disk.replica(self.topic).high_water_mark;
        self.commit(cx);
        self.report_backlog(Some(mark), cx);
        self.serve_fetches(cx);
        self.serve_polls(cx);
        self.propose_isr(cx);
    }

    /// Raises the high-water mark to what all in-sync replicas have, and acknowledges the records below it.
    fn commit(&mut self, cx: &mut Context) {
        let isr = cx.disk.metadata.of(self.topic).isr;
        if isr.len() >= cx.params().min_isr {
            // The controller may have accepted the proposal already, so its members could be elected too.
            let replica = cx.disk.replica_mut(self.topic);
            let electable = isr.or(replica.proposal.unwrap_or_default());
            let followers =
                self.followers.iter().filter(|follower| electable.contains(follower.id));
            let reached = followers.map(|follower| follower.offset).fold(replica.end(), u32::min);
            replica.high_water_mark = replica.high_water_mark.max(reached);
        }
        let mark = cx.disk.replica(self.topic).high_water_mark;
        for (offset, sender, record) in
            self.uncommitted.extract_if(.., |(offset, ..)| *offset < mark)
        {
            cx.send(sender, Message::Produced(record, offset));
        }
    }

    fn serve_fetches(&mut self, cx: &mut Context) {
        for follower in &mut self.followers {
            let replica = cx.disk.replica(self.topic);
            if let Some(asked) = follower.waiting.take_if(|asked| asked.offset < replica.end()) {
                let entries = replica.log[asked.offset as usize..].iter().take(FETCH_MAX.into());
                let entries = collect(entries.copied());
                follower.target = replica.end();
                follower.known_mark = replica.high_water_mark;
                cx.send(follower.id, Message::Fetched(asked, follower.known_mark, entries));
            }
        }
    }

    fn serve_polls(&mut self, cx: &mut Context) {
        let (limit, read_committed) = match self.topic {
            Topic::Input => (cx.params().batch, false),
            Topic::Output => (FETCH_MAX, cx.params().is_exactly_once()),
        };
        let epoch = Some(cx.disk.metadata.of(self.topic).epoch);
        self.polls.retain(|&consumer, &offset| {
            let (values, next) = cx.disk.replica(self.topic).read(offset, limit, read_committed);
            if next > offset {
                cx.send(consumer, Message::Records(offset, next, values, Unhashed(epoch)));
            }
            next == offset
        });
    }

    /// Only the controller changes the ISR. A leader that shrank it could commit records that its successor lacks.
    fn propose_isr(&self, cx: &mut Context) {
        let partition = cx.disk.metadata.of(self.topic);
        let replica = cx.disk.replica(self.topic);

        // A follower joins only when it has all committed records. A new leader's high-water mark may be stale, so that
        // includes all records of earlier epochs.
        let may_join = |follower: &Follower| {
            cx.disk.metadata.live.contains(follower.id)
                && follower.offset >= replica.high_water_mark
                && follower.offset >= replica.end_of(partition.epoch.checked_sub(1))
        };
        let mut isr = NodeSet::of(cx.me());
        for follower in self.followers.iter().filter(|follower| !follower.is_lagging) {
            if partition.isr.contains(follower.id) || may_join(follower) {
                isr.insert(follower.id);
            }
        }
        if replica.proposal.is_none() && isr != partition.isr {
            cx.disk.replica_mut(self.topic).proposal = Some(isr);
            self.send_proposal(cx);
        }
    }

    pub(super) fn send_proposal(&self, cx: &mut Context) {
        if let Some(isr) = cx.disk.replica(self.topic).proposal {
            let version = cx.disk.metadata.of(self.topic).version;
            cx.send(THE_CONTROLLER, Message::AlterPartition(self.topic, version, isr));
        }
    }

    /// For the statistics of lag: how many records the group has to consume. A deposed leader's high-water mark stands
    /// still, so it does not contradict its successor.
    fn report_backlog(&self, earlier_mark: Option<u32>, cx: &mut Context) {
        let params = cx.params();
        if self.topic != Topic::Input || params.consumers == 0 {
            return;
        }
        let Context { disk, cx, .. } = cx;
        let replica = disk.replica(self.topic);
        let can_commit = disk.metadata.of(self.topic).isr.len() >= params.min_isr;
        if !can_commit && params.acks_of(self.topic) != Acks::All {
            // The producer is done with records that consumers cannot read yet.
            ledger::accepted(cx, UNCONSUMED, 0, replica.end().into());
        } else if earlier_mark != Some(replica.high_water_mark) {
            ledger::accepted(cx, UNCONSUMED, 0, replica.high_water_mark.into());
        }
    }
}

/// Tells a follower or a consumer where its last epoch, or the latest one before that, ends in this log.
fn report_divergence(to: NodeId, position: Position, cx: &mut Context) {
    let replica = cx.disk.replica(position.topic);
    let end = replica.end_of(position.last_epoch);
    cx.send(to, Message::DivergingEpoch(position, replica.epoch_before(end), end));
}
