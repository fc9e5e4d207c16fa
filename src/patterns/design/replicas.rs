//! The replicas of a store, and how they get what is written.
//!
//! With `async` and `sync`, one replica is the **primary**, and takes all writes. It sends the others what
//! they lack, at least after each `lag`. If they hear nothing of it, the next one takes over. Each such change
//! begins a new **term**, whose number says who is the primary. The others replace their log by its log, so
//! writes that it does not have are lost.
//!
//! With `async`, a write is answered immediately. With `sync`, it is answered when all replicas have it. So none
//! can lack it, whoever takes over, but no write is answered while a replica is down.
//!
//! With `quorum`, any replica takes a read or a write, and asks the others until a majority has answered. So
//! each read asks a replica that has the last write.
//!
//! The leader of a service is found in the same way, and has nothing to copy. An old one that was paused or cut
//! off does not know that there is a newer one, so there can be several.

use crate::blueprint::Mode;
use crate::node::{Failure, Handler};
use crate::{Message, Timer};
use kernel::ids::NodeId;
use kernel::time::Duration;
use kernel::vec_map::VecMap;
use patterns::common::quorum::{NodeSet, majority};

/// How long a replica waits for a majority.
const QUORUM_TIMEOUT: Duration = Duration::secs(1);

/// The writes that a replica has, on its disk.
#[derive(Clone, Debug, Default, Hash)]
pub struct Log {
    /// The number of the term.
    term: u32,
    /// The requests that have written, in order.
    pub rows: Vec<u32>,
    /// How many of them the primary of this term has, too.
    shared: u32,
}

/// What a replica knows of the others.
#[derive(Clone, Debug, Default, Hash)]
pub struct Peers {
    /// If it is the primary: how many writes each of the others has.
    pub matched: Vec<(NodeId, u32)>,
    /// If it is the leader of a service: the number of its term, from 1.
    pub leads: Option<u32>,
    /// The synchronous writes, each with the log length that all replicas must reach.
    writes: VecMap<u32, u32>,
    /// The requests that wait for a quorum: who has responded, and whether any replica has their write.
    pending: VecMap<u32, (NodeSet, bool)>,
}

impl Handler<'_, '_> {
    /// A replica boots.
    pub fn join(&mut self) {
        match self.primary() {
            Some(_) => self.follow(),
            None if self.block.has_primary() => self.lead(),
            None => {}
        }
    }

    /// The primary, if that is another replica.
    pub fn primary(&self) -> Option<NodeId> {
        let index = self.disk.log.term % u32::from(self.block.replicas);
        let primary = self.cx.nodes(self.cx.role()).nth(index as usize);
        primary.filter(|primary| *primary != self.cx.me() && self.block.has_primary())
    }

    fn lead(&mut self) {
        self.disk.log.shared = self.disk.log.rows.len() as u32;
        self.node.peers.leads = self.block.leader.map(|_| self.disk.log.term + 1);
        self.node.peers.matched = self.cx.peers().map(|peer| (peer, 0)).collect();
        self.publish();
    }

    /// Becomes a backup. The replica that is next in line has the shortest takeover timeout.
    fn follow(&mut self) {
        if !self.node.peers.matched.is_empty() {
            self.node.peers.matched.clear();
            self.node.peers.leads = None;
            self.cx.cancel_timer(self.heartbeat_timer());
            for (task, _) in std::mem::take(&mut self.node.peers.writes) {
                self.on_call_ended(task, Err(Failure::Timeout));
            }
        }
        let replicas = u32::from(self.block.replicas);
        let distance = u32::from(self.cx.index()) + replicas - self.disk.log.term % replicas;
        let timeout = self.block.pulse() * u64::from(3 + 2 * (distance % replicas));
        self.cx.set_timer(Timer::Takeover, timeout);
    }

    fn heartbeat_timer(&self) -> Timer {
        if self.block.leader.is_some() { Timer::Heartbeat } else { Timer::Replicate }
    }

    /// Becomes the primary, in the next term that is its own.
    pub fn take_over(&mut self) {
        self.disk.log.term += 1;
        while self.primary().is_some() {
            self.disk.log.term += 1;
        }
        self.lead();
    }

    /// The primary sends the others what they lack. This is also how they know that it runs.
    pub fn publish(&mut self) {
        let term = self.disk.log.term;
        for (peer, at) in &self.node.peers.matched {
            if self.block.leader.is_some() {
                self.cx.send(*peer, Message::Heartbeat(term));
                continue;
            }
            let rows = self.disk.log.rows.get(*at as usize..).unwrap_or_default().to_vec();
            self.cx.send(*peer, Message::Replicate { term, at: *at, rows });
        }
        self.cx.set_timer(self.heartbeat_timer(), self.block.pulse());
    }

    /// A replica of a service says which term it is. An old leader learns from the answer that there is a newer one.
    pub fn on_heartbeat(&mut self, from: NodeId, term: u32) {
        let known = self.disk.log.term;
        if term < known {
            return self.cx.send(from, Message::Heartbeat(known));
        }
        self.disk.log.term = term;
        self.join();
    }

    /// A replica gets writes of a primary.
    pub fn on_replicate(&mut self, from: NodeId, term: u32, at: u32, rows: &[u32]) {
        let log = &mut self.disk.log;
        if term >= log.term {
            if term > log.term {
                (log.term, log.shared) = (term, 0);
            }
            let end = at + rows.len() as u32;
            if at <= log.shared && end >= log.shared {
                log.rows.truncate(at as usize);
                log.rows.extend(rows);
                log.shared = end;
            }
            self.follow();
        }
        // An old primary learns from this that there is another one.
        let Log { term, shared, .. } = self.disk.log;
        self.cx.send(from, Message::Replicated { term, length: shared });
    }

    /// A backup has reported the length of its log.
    pub fn on_replicated(&mut self, from: NodeId, term: u32, length: u32) {
        let log = &mut self.disk.log;
        let peers = &mut self.node.peers;
        if term > log.term {
            (log.term, log.shared) = (term, 0);
            return self.follow();
        }
        let Some(peer) = peers.matched.iter_mut().find(|peer| peer.0 == from && term == log.term)
        else {
            return;
        };
        if length > log.rows.len() as u32 {
            // The primary has lost its disk. In a new term, the others forget what it has forgotten.
            return self.take_over();
        }
        peer.1 = length;
        let least = peers.matched.iter().map(|peer| peer.1).min().unwrap_or_default();
        let ready = peers.writes.iter().filter(|(_, length)| *length <= least);
        for task in ready.map(|(task, _)| *task).collect::<Vec<u32>>() {
            self.node.peers.writes.remove(&task);
            self.found(task, true);
        }
    }

    /// A request writes, or looks for what it has written.
    pub fn replicate(&mut self, task: u32, request: u32, writes: bool) {
        if self.block.mode == Mode::Quorum {
            let has = self.has_row(request, writes);
            let me = NodeSet::of(NodeId(self.cx.index()));
            self.node.peers.pending.insert(task, (me, has));
            for peer in self.cx.peers() {
                self.cx.send(peer, Message::QuorumRequest { task, request, writes });
            }
            return self.cx.set_timer(Timer::Majority(task), QUORUM_TIMEOUT);
        }
        if writes {
            if self.primary().is_some() {
                // Another replica has taken over since the request arrived.
                return self.on_call_ended(task, Err(Failure::Timeout));
            }
            self.disk.log.rows.push(request);
            self.disk.log.shared += 1;
            if self.block.mode == Mode::Sync {
                self.node.peers.writes.insert(task, self.disk.log.shared);
                return self.publish();
            }
        }
        let has = self.has_row(request, false);
        self.found(task, has);
    }

    /// Whether this replica has the write of a request, which it may get now.
    pub fn has_row(&mut self, request: u32, writes: bool) -> bool {
        let rows = &mut self.disk.log.rows;
        let has = rows.contains(&request);
        if writes && !has {
            rows.push(request);
        }
        has || writes
    }

    /// Counts a response towards a quorum.
    pub fn on_quorum_response(&mut self, from: NodeId, task: u32, has: bool) {
        let index = NodeId(from.0 + self.cx.index() - self.cx.me().0);
        let Some((answered, found)) = self.node.peers.pending.get_mut(&task) else { return };
        answered.insert(index);
        *found |= has;
        if answered.len() >= majority(self.block.replicas) {
            let found = *found;
            self.node.peers.pending.remove(&task);
            self.cx.cancel_timer(Timer::Majority(task));
            self.found(task, found);
        }
    }

    /// No majority has answered.
    pub fn on_quorum_timeout(&mut self, task: u32) {
        self.node.peers.pending.remove(&task);
        self.on_call_ended(task, Err(Failure::Timeout));
    }

    /// The replicas have done their part of a request, which has written or not.
    fn found(&mut self, task: u32, has: bool) {
        let request = self.node.tasks.get(&task).map(|task| task.origin.request);
        self.node.last_event.0.rows.extend(request.map(|request| (request, has)));
        self.on_call_ended(task, Ok(()));
    }
}
