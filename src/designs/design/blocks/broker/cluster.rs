//! The nodes of a broker. One leads all topics, and the others copy its changes.
//!
//! A follower has one batch of changes under way at a time. One that has followed another leader, or is too far behind,
//! gets the whole disk. After the failover timeout it asks for votes, which it gets from nodes that have lost the leader
//! too, and do not have more. It enters its term only when it has a majority, so a node that was cut off disturbs
//! nobody. A leader that no majority has answered for that long steps down.

use std::collections::VecDeque;
use std::sync::Arc;

use common::quorum::{NodeSet, majority};
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};

use super::Handler;
use super::topics::{Change, Topics, Version};
use crate::blocks::terms;
use crate::model::{self, Acks};
use crate::runtime::message::Message;
use crate::runtime::observation::Deed;
use crate::runtime::timers::Timer;

/// The maximum number of changes that a leader keeps for followers.
const LOG: u64 = 20_000;
/// The longest time between two heartbeats, which also make up for lost messages.
const HEARTBEAT: Duration = Duration::millis(500);

/// A message between two nodes of a broker.
#[derive(Clone, Debug, Hash)]
pub struct Mirror {
    term: u32,
    /// A leader numbers its messages to each follower, and a response repeats the number.
    round: u32,
    pub content: Content,
}

#[derive(Clone, Debug, Hash)]
pub enum Content {
    /// The changes after an index; none in a heartbeat.
    Changes(u64, Vec<Change>),
    Snapshot(Arc<Topics>),
    /// The last index of a follower, unless it needs a snapshot.
    Progress(Option<u64>),
    RequestVote(Version),
    Vote,
}

#[derive(Clone, Debug, Hash)]
pub enum Role {
    /// With the last changes.
    Leader {
        log: VecDeque<Change>,
        followers: Vec<Follower>,
    },
    /// With the time until which it votes for nobody, because it has heard from a leader.
    Follower {
        loyal_until: Time,
    },
    Candidate {
        term: u32,
        votes: NodeSet,
    },
}

#[derive(Clone, Copy, Debug, Hash)]
pub struct Follower {
    node: NodeId,
    /// The last index that it has confirmed in this term.
    index: Option<u64>,
    heard: Time,
    /// The rounds of the last message, of the last that was no heartbeat, and of the last response.
    sent: u32,
    awaited: u32,
    answered: u32,
}

impl Role {
    pub const LEADERLESS: Role = Role::Follower { loyal_until: Time::ZERO };

    pub fn leads(&self) -> bool {
        matches!(self, Role::Leader { .. })
    }

    /// The leader changes its disk.
    pub fn append(&mut self, change: Change, disk: &mut Topics, declared: &model::Broker) {
        disk.apply(&change, declared);
        if let Role::Leader { log, followers } = self
            && !followers.is_empty()
        {
            log.push_back(change);
        }
    }

    pub fn size(&self) -> u64 {
        if let Role::Leader { log, .. } = self { 150 * log.len() as u64 } else { 0 }
    }
}

impl Handler<'_, '_, '_> {
    fn peers(&self) -> impl Iterator<Item = NodeId> + use<> {
        let me = self.cx.me();
        self.cx.block.ids().filter(move |node| *node != me)
    }

    fn send(&mut self, to: NodeId, round: u32, content: Content) {
        self.cx.send(to, Message::Mirror(Mirror { term: self.disk.term, round, content }));
    }

    /// The node whose term it is. One that does not lead in its own term names the next.
    pub(super) fn presumed_leader(&self) -> NodeId {
        let replicas = self.declared.replicas;
        let leader = terms::leader(self.disk.term, replicas);
        self.cx.block.node((leader + u16::from(leader == self.cx.index())) % replicas)
    }

    /// The node boots. Among several, only the very first leader needs no election.
    pub(super) fn join(&mut self) {
        if self.declared.replicas == 1 || self.cx.now == Time::ZERO && self.cx.index() == 0 {
            self.lead();
        } else {
            self.wait_for_leader();
        }
    }

    fn lead(&mut self) {
        self.disk.version.term = self.disk.term;
        let heard = self.cx.now;
        let follower =
            |node| Follower { node, index: None, heard, sent: 0, awaited: 1, answered: 0 };
        let followers = self.peers().map(follower).collect();
        self.broker.role = Role::Leader { log: VecDeque::new(), followers };
        self.open_groups();
        self.cx.deeds.push(Deed::Leads(self.disk.term));

        if self.declared.replicas > 1 {
            self.cx.cancel_timer(Timer::Takeover);
            self.send_heartbeats();
        }
    }

    fn wait_for_leader(&mut self) {
        let model::Broker { failover, replicas, .. } = *self.declared;
        let timeout = terms::patience(failover, self.disk.term, self.cx.index(), replicas);
        self.cx.set_timer(Timer::Takeover, timeout);
    }

    /// Enters a term in which it does not lead.
    fn follow(&mut self, term: u32) {
        self.disk.term = term;
        if std::mem::replace(&mut self.broker.role, Role::LEADERLESS).leads() {
            self.cx.cancel_timer(Timer::Replicate);
            self.close_groups();
            self.reset_producers();
        }
        self.wait_for_leader();
    }

    /// The leader has been silent for too long.
    pub(super) fn start_election(&mut self) {
        let term = terms::next(self.disk.term, self.cx.index(), self.declared.replicas);
        self.broker.role = Role::Candidate { term, votes: NodeSet::of(NodeId(self.cx.index())) };

        let request = Mirror { term, round: 0, content: Content::RequestVote(self.disk.version) };
        self.peers().for_each(|peer| self.cx.send(peer, Message::Mirror(request.clone())));
        self.wait_for_leader();
    }

    pub(super) fn send_heartbeats(&mut self) {
        let Role::Leader { followers, .. } = &mut self.broker.role else { return };
        let model::Broker { failover, replicas, .. } = *self.declared;
        let is_reached = |follower: &&Follower| self.cx.now.since(follower.heard) <= failover;
        if followers.iter().filter(is_reached).count() + 1 < majority(replicas).into() {
            self.cx.kernel.note(format_args!("has lost its majority, and steps down"));
            return self.follow(self.disk.term);
        }

        for follower in followers {
            follower.sent += 1;
            let content = Content::Changes(0, Vec::new());
            let heartbeat = Mirror { term: self.disk.term, round: follower.sent, content };
            self.cx.send(follower.node, Message::Mirror(heartbeat));
        }
        let pause = Duration(failover.0 / terms::HEARTBEATS).min(HEARTBEAT);
        self.cx.set_timer(Timer::Replicate, pause);
    }

    /// Sends the followers what they lack, unless something is under way to them.
    pub(super) fn replicate(&mut self) {
        let Role::Leader { log, followers } = &mut self.broker.role else { return };
        let last = self.disk.version.index;
        let lack = |follower: &Follower| last.saturating_sub(follower.index.unwrap_or(0));
        let Some(needed) = followers.iter().map(lack).max() else { return };
        log.drain(..log.len().saturating_sub(needed.min(LOG) as usize));

        for follower in followers.iter_mut().filter(|peer| peer.answered >= peer.awaited) {
            let content = match (follower.index, lack(follower) as usize) {
                (Some(_), 0) => continue,
                (Some(index), missing) if missing <= log.len() => {
                    Content::Changes(index, log.range(log.len() - missing..).copied().collect())
                }
                _ => Content::Snapshot(Arc::new(self.disk.clone())),
            };
            follower.sent += 1;
            follower.awaited = follower.sent;
            let message = Mirror { term: self.disk.term, round: follower.sent, content };
            self.cx.send(follower.node, Message::Mirror(message));
        }
    }

    /// Whether as many nodes have a change as producers wait for.
    pub(super) fn is_durable(&self, index: u64) -> bool {
        let Role::Leader { followers, .. } = &self.broker.role else { return false };
        let has_it = |follower: &Follower| follower.index >= Some(index);
        let copies = 1 + followers.iter().filter(|follower| has_it(follower)).count();
        let has_majority = copies >= majority(self.declared.replicas).into();
        // The old leader has not responded in this term, so its successor does not wait for it again.
        let is_in_sync = |follower: &&Follower| {
            follower.index.is_some() && self.cx.now.since(follower.heard) <= self.declared.failover
        };
        match self.declared.acks {
            Acks::Leader => true,
            Acks::Majority => has_majority,
            Acks::InSync => has_majority && followers.iter().filter(is_in_sync).all(has_it),
        }
    }

    pub(super) fn on_mirror(&mut self, from: NodeId, Mirror { term, round, content }: Mirror) {
        match content {
            Content::Vote => self.on_vote(from, term),
            Content::Progress(_) if term > self.disk.term => self.follow(term),
            Content::Progress(index) if term == self.disk.term => {
                self.on_progress(from, round, index)
            }
            Content::Progress(_) => {}
            // The sender learns from this that its term is over.
            _ if term < self.disk.term => self.send(from, round, Content::Progress(None)),
            Content::RequestVote(version) => self.on_request_vote(from, term, version),
            Content::Changes(after, changes) => {
                self.follow(term);
                let Version { term: followed, index } = self.disk.version;
                if followed == term && after <= index {
                    for change in changes.iter().skip((index - after) as usize) {
                        self.disk.apply(change, self.declared);
                    }
                }
                self.confirm(from, round);
            }
            Content::Snapshot(topics) => {
                self.follow(term);
                if topics.version > self.disk.version {
                    *self.disk = Arc::unwrap_or_clone(topics);
                }
                self.confirm(from, round);
            }
        }
    }

    fn confirm(&mut self, leader: NodeId, round: u32) {
        let loyal_until = self.cx.now + Duration(self.declared.failover.0 / 2);
        self.broker.role = Role::Follower { loyal_until };

        let Version { term, index } = self.disk.version;
        self.send(leader, round, Content::Progress((term == self.disk.term).then_some(index)));
    }

    fn on_progress(&mut self, from: NodeId, round: u32, index: Option<u64>) {
        let Role::Leader { followers, .. } = &mut self.broker.role else { return };
        let Some(follower) = followers.iter_mut().find(|peer| peer.node == from) else { return };
        // A response to a message of an earlier term can have any round.
        if (follower.answered + 1..=follower.sent).contains(&round) {
            *follower = Follower { index, heard: self.cx.now, answered: round, ..*follower };
        }
    }

    fn on_request_vote(&mut self, from: NodeId, term: u32, version: Version) {
        let has_leader = match self.broker.role {
            Role::Leader { .. } => true,
            Role::Follower { loyal_until } => self.cx.now < loyal_until,
            Role::Candidate { .. } => false,
        };
        if !has_leader && version >= self.disk.version {
            self.follow(term);
            self.send(from, 0, Content::Vote);
        }
    }

    fn on_vote(&mut self, from: NodeId, voted_term: u32) {
        let Role::Candidate { term, votes } = &mut self.broker.role else { return };
        if *term != voted_term {
            return;
        }
        votes.insert(NodeId(self.cx.block.index_of(from)));
        if votes.len() >= majority(self.declared.replicas) {
            self.disk.term = voted_term;
            self.cx.kernel.note(format_args!("becomes the leader of term {voted_term}"));
            self.cx.tell_callers(&Message::Promoted(voted_term));
            self.lead();
        }
    }
}
