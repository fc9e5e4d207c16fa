//! A broker: it learns from the controller which partitions it leads, and follows the leaders of the others.

use super::controller::Metadata;
use super::leader::Leader;
use super::log::Topic;
use super::message::Position;
use super::{Ctx, Disk, Kafka, Message, Metric, THE_CONTROLLER, Timer};
use pattern::prelude::*;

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

/// A broker, with its state as the leader of each topic.
#[derive(Clone, Debug, Default, Hash)]
pub struct Broker([Option<Leader>; 2]);

impl Broker {
    pub(super) fn boot(ctx: &mut Ctx) -> Broker {
        let mut broker = Broker::default();
        ctx.rules.topics().for_each(|topic| broker.assume_role(ctx, topic));
        heartbeat(ctx);
        broker
    }

    pub(super) fn state(&self) -> State {
        if self.0[Topic::Input as usize].is_some() { State::Leader } else { State::Follower }
    }

    pub(super) fn on_message(&mut self, ctx: &mut Ctx, from: NodeId, message: Message) {
        let topic = match message {
            Message::Produce(record, _) | Message::WriteTxnMarker(record) => record.value.topic(),
            Message::Fetch(Position { topic, .. }) | Message::Poll(topic, _) => topic,
            Message::Metadata(metadata) => return self.update(ctx, metadata),
            Message::MetadataRequest(version) if version < ctx.disk.metadata.version => {
                return ctx.cx.send(from, Message::Metadata(ctx.disk.metadata));
            }
            _ => return follow(ctx, message),
        };
        match &mut self.0[topic as usize] {
            Some(leader) => leader.on_message(ctx, from, message),
            // A follower asks again by itself, and a client needs to know the leader.
            None if matches!(message, Message::Fetch(_)) => {}
            None => ctx.cx.send(from, Message::Metadata(ctx.disk.metadata)),
        }
    }

    pub(super) fn on_timer(&mut self, ctx: &mut Ctx, timer: Timer) {
        if let Timer::Lag(topic, follower) = timer {
            let Some(leader) = &mut self.0[topic as usize] else {
                return ctx.cx.bug("a follower watches the lag of another");
            };
            return leader.on_lag(ctx, follower);
        }
        heartbeat(ctx);
        for topic in ctx.rules.topics() {
            match &self.0[topic as usize] {
                Some(leader) => leader.send_proposal(ctx),
                None => fetch(ctx, topic),
            }
        }
    }

    fn update(&mut self, ctx: &mut Ctx, metadata: Metadata) {
        if metadata.version <= ctx.disk.metadata.version {
            return;
        }
        let earlier = std::mem::replace(&mut ctx.disk.metadata, metadata);
        for topic in ctx.rules.topics() {
            let (old, new) = (earlier.of(topic), metadata.of(topic));
            if old.version != new.version {
                ctx.disk.replica_mut(topic).proposal = None;
            }
            if old.leadership() != new.leadership() {
                self.assume_role(ctx, topic);
            } else if let Some(leader) = &mut self.0[topic as usize] {
                leader.on_new_isr(ctx, old.isr.without(new.isr));
            }
        }
    }

    /// Starts to lead or to follow, after a boot or an election.
    fn assume_role(&mut self, ctx: &mut Ctx, topic: Topic) {
        ctx.cx.peers().for_each(|id| ctx.cx.cancel_timer(Timer::Lag(topic, id)));
        let leader = ctx.disk.metadata.of(topic).leader;
        let leads = leader == Some(ctx.cx.me());
        self.0[topic as usize] = leads.then(|| Leader::start(ctx, topic));
        if !leads && leader.is_some() {
            if !ctx.rules.epoch_truncation {
                truncate(ctx, topic, ctx.disk.replica(topic).high_water_mark);
            }
            fetch(ctx, topic);
        }
    }
}

fn heartbeat(ctx: &mut Ctx) {
    ctx.cx.send(THE_CONTROLLER, Message::BrokerHeartbeat(ctx.disk.metadata.version));
    ctx.cx.set_timer(Timer::Heartbeat, ctx.rules.heartbeat);
}

fn position(disk: &Disk, topic: Topic) -> Position {
    let (replica, leader_epoch) = (disk.replica(topic), disk.metadata.of(topic).epoch);
    let offset = replica.end();
    Position { topic, leader_epoch, offset, last_epoch: replica.epoch_before(offset) }
}

fn fetch(ctx: &mut Ctx, topic: Topic) {
    if let Some(leader) = ctx.disk.metadata.of(topic).leader.filter(|id| *id != ctx.cx.me()) {
        ctx.cx.send(leader, Message::Fetch(position(ctx.disk, topic)));
    }
}

/// Handles the leader's response to a fetch.
fn follow(ctx: &mut Ctx, message: Message) {
    let (Message::Fetched(asked, ..) | Message::DivergingEpoch(asked, ..)) = message else {
        return;
    };
    let topic = asked.topic;
    if asked != position(ctx.disk, topic) {
        return;
    }
    let replica = ctx.disk.replica_mut(topic);
    if let Message::Fetched(_, mark, entries) = message {
        replica.log.extend(entries);
        replica.high_water_mark = replica.high_water_mark.max(mark.min(replica.end()));
    } else if let Message::DivergingEpoch(_, epoch, end) = message {
        let end = end.min(replica.end_of(epoch));
        truncate(ctx, topic, end);
    }
    if asked != position(ctx.disk, topic) {
        fetch(ctx, topic);
    }
}

fn truncate(ctx: &mut Ctx, topic: Topic, end: u32) {
    let replica = ctx.disk.replica_mut(topic);
    let removed = replica.end().saturating_sub(end);
    if removed > 0 {
        replica.log.truncate(end as usize);
        replica.high_water_mark = replica.high_water_mark.min(end);
        ctx.cx.note(format_args!("truncates {topic} to offset {end}"));
        ctx.cx.measure(Metric::Truncated, removed);
    }
}

pub(super) fn show(it: &Kafka, disk: &Disk, view: &mut NodeView) {
    let fields = [["log", "high-water mark"], ["output log", "output high-water mark"]];
    for (topic, [log, mark]) in it.topics().zip(fields) {
        let replica = disk.replica(topic);
        let latest = replica.end().saturating_sub(8)..replica.end();
        view.list(log, latest.filter_map(|offset| replica.value(offset)));
        view.field(mark, replica.high_water_mark);
    }
    disk.metadata.show(it, view);
}
