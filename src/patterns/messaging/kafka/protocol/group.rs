//! The group coordinator: it keeps the members, the generation and the committed offset of the consumer group on disk.
//!
//! A join or a departure starts a *rebalance*. The other members learn of it when their heartbeats get Rejoin. Once all
//! have joined again, the next generation begins, and its first member owns the partition.

use super::*;

states! {
    /// The state of the group.
    pub enum State {
        Stable: Quiet at (20, 50);
        /// It waits until every member has joined again, or has left.
        Rebalancing: Trying at (80, 50);
    }
    moves {
        Stable -> Rebalancing: "a member joins or leaves";
        Rebalancing -> Stable: "next generation";
    }
}

/// The consumer group.
#[derive(Clone, Debug, Default, Hash)]
pub(crate) struct Group {
    pub(crate) generation: u32,
    pub(crate) members: NodeSet,
    /// During a rebalance: the members that have joined again.
    pub(crate) joined: Option<NodeSet>,
    /// The member that has the partition.
    pub(crate) owner: Option<NodeId>,
    /// The batch that was committed last. It ends at the committed offset.
    pub(crate) committed: Batch,
}

impl Group {
    fn state(&self) -> State {
        if self.joined.is_some() { State::Rebalancing } else { State::Stable }
    }

    fn assignment(&self, member: NodeId) -> Message {
        let offset = (self.owner == Some(member)).then_some(self.committed.end);
        Message::Assignment(self.generation, offset, Unhashed(self.committed.leader_epoch))
    }
}

pub(super) fn boot(cx: &mut Context) -> State {
    let params = cx.params();
    if cx.disk.group.generation == 0 {
        // The first rebalance waits for all consumers.
        cx.disk.group.members = params.consumer_ids().collect();
        cx.disk.group.joined = Some(NodeSet::default());
    }
    cx.disk.group.members.iter().for_each(|id| cx.set_timer(Timer::Session(id), params.session));
    cx.disk.group.state()
}

pub(super) fn on_message(from: NodeId, message: &Message, cx: &mut Context) -> State {
    let Group { generation: current, members, joined, .. } = cx.disk.group;
    let is_member = members.contains(from);
    match *message {
        Message::JoinGroup(last) => {
            cx.set_timer(Timer::Session(from), cx.params().session);
            if is_member && joined.is_none() && last < current {
                // The member has only missed its assignment.
                cx.send(from, cx.disk.group.assignment(from));
            } else {
                cx.disk.group.members.insert(from);
                cx.disk.group.joined.get_or_insert_default().insert(from);
                complete_rebalance(cx);
            }
        }
        Message::Heartbeat(generation) => {
            if is_member {
                cx.set_timer(Timer::Session(from), cx.params().session);
            }
            if !is_member || joined.is_some() || generation != current {
                cx.send(from, Message::Rejoin(generation));
            }
        }
        Message::LeaveGroup(generation) if is_member && generation == current => {
            cx.cancel_timer(Timer::Session(from));
            remove(from, cx);
        }
        Message::OffsetCommit(batch) => match commit(from, batch, cx) {
            Ok(()) => cx.send(from, Message::Committed(batch)),
            Err(error) => cx.send(from, Message::CommitFailed(batch, error)),
        },
        _ => {}
    }
    cx.disk.group.state()
}

/// A member has left, or its session has timed out.
pub(super) fn remove(member: NodeId, cx: &mut Context) -> State {
    cx.note(format_args!("removes {} from the group", cx.name(member)));
    let group = &mut cx.disk.group;
    group.members = group.members.without(NodeSet::of(member));
    group.joined = Some(group.joined.unwrap_or_default().without(NodeSet::of(member)));
    group.owner.take_if(|owner| *owner == member);
    complete_rebalance(cx);
    cx.disk.group.state()
}

fn complete_rebalance(cx: &mut Context) {
    let Context { disk: Disk { group, .. }, cx, .. } = cx;
    if group.joined == Some(group.members) {
        group.joined = None;
        group.generation += 1;
        group.owner = group.members.iter().next();
        group.members.iter().for_each(|id| cx.send(id, group.assignment(id)));
        cx.note(format_args!("starts generation {}", group.generation));
        cx.measure(Metric::Rebalances, 1);
    }
}

/// Stores the offset after a batch, if its consumer still owns the partition.
pub(super) fn commit(from: NodeId, batch: Batch, cx: &mut Context) -> Result<(), Error> {
    // Without the check, a consumer that was only paused can commit work that its successor has done too.
    let Group { generation, owner, committed, .. } = cx.disk.group;
    if cx.params().generation_check && (owner != Some(from) || generation != batch.generation) {
        return Err(Error::IllegalGeneration);
    }
    // Within a generation, an earlier batch is a request that the network has delayed.
    if batch.generation != committed.generation || batch > committed {
        cx.disk.group.committed = batch;
        cx.measure(Metric::Committed, batch.end.saturating_sub(committed.end));
        ledger::processed(cx, UNCONSUMED, 0, batch.end.into());
        if cx.params().pipeline != Pipeline::Off {
            ledger::accepted(cx, UNREAD, 0, batch.end.into());
        }
    }
    Ok(())
}
