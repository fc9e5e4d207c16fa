//! The arbiter of a store, and how the replicas talk to it. It has no data, and decides who leads each shard.
//!
//! The primary reports to it with each heartbeat. A backup claims the next term, and gets it if the primary is silent
//! for the arbiter too. With `mode=sync` the primary may go on without a silent backup, but only once the arbiter has
//! noted that this one is behind and must not be promoted. So no acknowledged write is lost.

use std::collections::BTreeMap;

use common::quorum::NodeSet;
use kernel::ids::NodeId;
use kernel::time::Time;

use super::Handler;
use super::failover::suspicion;
use super::replication::Role;
use crate::blocks::{Event, terms};
use crate::model::{BlockId, Kind, Mode};
use crate::runtime::context::Context;
use crate::runtime::message::Message;

#[derive(Clone, Debug, Hash)]
pub enum Arbitration {
    Report(Report),
    /// The term and the time of the arbiter's latest report.
    Noted {
        term: u32,
        at: Time,
    },
    /// A backup with this last index wants to lead in a term.
    Claim {
        term: u32,
        index: u64,
    },
    Granted(u32),
}

/// What the primary of a term says about its shard.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub struct Report {
    term: u32,
    at: Time,
    /// The replicas that may lack acknowledged writes.
    behind: NodeSet,
    /// An index that the others have, unless they have lost their disks.
    durable: u64,
}

/// Whether the synchronous writes of a primary wait for a backup.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Standby {
    /// They do, after this index. It is behind until it has that.
    Awaited(u64),
    /// They do until the arbiter has noted the report of this time.
    Suspected(Time),
    Dropped,
}

/// The disk of an arbiter: the latest report on each shard.
pub type Rulings = BTreeMap<u16, Report>;

/// The replica that an arbiter regards as the primary of the first shard.
pub fn backed(rulings: &Rulings, replicas: u16) -> u16 {
    terms::leader(rulings.get(&0).map_or(0, |report| report.term), replicas)
}

#[derive(Clone, Debug, Hash)]
pub struct Arbiter {
    started: Time,
    /// When it has last heard of the primary of each shard.
    heard: BTreeMap<u16, Time>,
}

impl Arbiter {
    pub fn boot(cx: &Context) -> Arbiter {
        Arbiter { started: cx.now, heard: BTreeMap::new() }
    }

    pub fn handle(
        &mut self,
        event: &Event,
        store: BlockId,
        rulings: &mut Rulings,
        cx: &mut Context,
    ) {
        let Event::Message(from, Message::Arbitration(ref message)) = *event else { return };
        let block = cx.model.block(store);
        let Kind::Store(store) = &block.kind else { return };
        let shard = block.index_of(from) / store.replicas;
        let replica = NodeId(block.index_of(from) % store.replicas);
        let known = rulings.entry(shard).or_default();
        let heard = self.heard.entry(shard).or_insert(self.started);

        match *message {
            Arbitration::Report(report) if (report.term, report.at) >= (known.term, known.at) => {
                (*known, *heard) = (report, cx.now);
            }
            Arbitration::Claim { term, index } if term > known.term => {
                let is_behind = known.behind.contains(replica) || index < known.durable;
                if cx.now.since(*heard) < suspicion(store) || is_behind && store.mode == Mode::Sync
                {
                    return;
                }
                let behind =
                    (0..store.replicas).map(NodeId).filter(|other| *other != replica).collect();
                *known = Report { term, at: Time::ZERO, behind, durable: index };
                *heard = cx.now;
                return cx.send(from, Message::Arbitration(Arbitration::Granted(term)));
            }
            _ => {}
        }
        cx.send(from, Message::Arbitration(Arbitration::Noted { term: known.term, at: known.at }));
    }
}

impl Handler<'_, '_, '_> {
    fn tell_arbiter(&mut self, message: Arbitration) {
        if let Some(edge) = self.declared.arbiter {
            self.cx.send(self.cx.callee(edge).node(0), Message::Arbitration(message));
        }
    }

    /// Asks the arbiter for the next term.
    pub(super) fn claim(&mut self) {
        let term = terms::next(*self.term, self.replica(), self.declared.replicas);
        self.tell_arbiter(Arbitration::Claim { term, index: self.data.last.index() });
    }

    pub(super) fn report_to_arbiter(&mut self) {
        let (Some(_), Role::Primary(primary)) = (self.declared.arbiter, &mut self.it.role) else {
            return;
        };
        let now = self.cx.now;
        let mut behind = NodeSet::default();
        for backup in &mut primary.backups {
            let is_silent = now.since(backup.heard) > self.declared.sync_timeout;
            match backup.standby {
                Standby::Awaited(_) if is_silent && backup.matched < self.data.last.index() => {
                    backup.standby = Standby::Suspected(now);
                }
                Standby::Awaited(index) if backup.matched >= index => continue,
                _ => {}
            }
            behind.insert(NodeId(self.cx.block.index_of(backup.node) % self.declared.replicas));
        }

        let report = Report { term: *self.term, at: now, behind, durable: self.durable() };
        self.tell_arbiter(Arbitration::Report(report));
    }

    pub(super) fn on_arbitration(&mut self, message: Arbitration) {
        match message {
            Arbitration::Granted(term) if term > *self.term => {
                self.adopt(term);
                self.take_over(Standby::Dropped);
            }
            Arbitration::Noted { term, .. } if term > *self.term => self.adopt(term),
            Arbitration::Noted { term, at } if term == *self.term => {
                let Role::Primary(primary) = &mut self.it.role else { return };
                for backup in &mut primary.backups {
                    if matches!(backup.standby, Standby::Suspected(since) if since <= at) {
                        backup.standby = Standby::Dropped;
                    }
                }
            }
            _ => {}
        }
    }
}
