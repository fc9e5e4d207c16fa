//! A database. The primary commits writes, and its replica applies them after a lag.
//!
//! Each passes its commits on until they are acknowledged: the primary to the replica, and the database that serves
//! queries to the cache, as deletes.

use super::client::KEY;
use super::{CacheInvalidation, Message, Mode, THE_CACHE, THE_PRIMARY, Timer, Version};
use pattern::clients::{Sighting, witness};
use pattern::prelude::*;

type Context<'a, 'w> = common::context::Context<'a, 'w, CacheInvalidation, Disk>;

#[derive(Clone, Debug, Hash)]
pub struct Database {
    /// The clients that wait for a query, each with its request. The first is being served.
    pub(super) queries: Vec<(NodeId, u32)>,
}

#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Disk {
    /// What queries return.
    pub(super) version: Version,
    /// The latest commit that the replica has received.
    received: Version,
    /// The latest commit that the replica or the cache has acknowledged to it.
    pub(super) acknowledged: Version,
    /// For each node, its latest request that was committed.
    committed: Vec<u32>,
}

impl Database {
    pub(super) fn boot(c: &mut Context) -> Database {
        if c.disk.received > c.disk.version {
            c.cx.add_timer(Timer::Apply(c.disk.received), c.rules.lag);
        }
        pass_on(c);
        Database { queries: Vec::new() }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, c: &mut Context) {
        match message {
            Message::Query(request) => {
                if self.queries.is_empty() {
                    c.cx.set_timer(Timer::Query, c.rules.query);
                }
                match self.queries.iter_mut().find(|it| it.0 == from) {
                    Some(waiting) => waiting.1 = request.max(waiting.1),
                    None => self.queries.push((from, request)),
                }
            }
            Message::Write(write) => {
                let (committed, client) = (&mut c.disk.committed, write.client.index());
                committed.resize(committed.len().max(client + 1), 0);
                // A retry is not committed again.
                if committed[client] < write.request {
                    committed[client] = write.request;
                    let old = c.disk.version.content;
                    witness(c.cx, Sighting::Replaced { key: KEY, old, new: write.content() });
                    let number = c.disk.version.number + 1;
                    commit(Version { number, content: Some(write.content()) }, c);
                }
                c.cx.send(from, Message::Committed(write, c.disk.version));
            }
            Message::Replicate(version) => {
                if version > c.disk.received {
                    c.disk.received = version;
                    c.cx.add_timer(Timer::Apply(version), c.rules.lag);
                }
                c.cx.send(THE_PRIMARY, Message::Ack(version));
            }
            Message::Ack(version) => {
                c.disk.acknowledged = version.max(c.disk.acknowledged);
                if version == c.disk.version {
                    c.cx.cancel_timer(Timer::Request);
                }
            }
            // It is meant for another role.
            _ => {}
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, c: &mut Context) {
        match timer {
            Timer::Apply(version) => commit(version.max(c.disk.version), c),
            Timer::Query if !self.queries.is_empty() => {
                let (client, request) = self.queries.remove(0);
                c.cx.send(client, Message::Row(request, c.disk.version));
                if !self.queries.is_empty() {
                    c.cx.set_timer(Timer::Query, c.rules.query);
                }
            }
            _ => pass_on(c),
        }
    }
}

fn commit(version: Version, c: &mut Context) {
    c.disk.version = version;
    if c.rules.mode != Mode::WriteThrough || c.rules.lag > Duration::ZERO {
        pass_on(c);
    } else if !c.cx.timers().contains(&Timer::Request) {
        // The delete is for a response that gets lost. Sent now, it would revoke the lease of this very write.
        c.cx.set_timer(Timer::Request, c.rules.request_timeout);
    }
}

fn pass_on(c: &mut Context) {
    let Disk { version, acknowledged, .. } = *c.disk;
    let (to, message) = match c.rules.source() {
        _ if version <= acknowledged => return,
        replica if replica != c.cx.me() => (replica, Message::Replicate(version)),
        _ if c.rules.invalidates_from_log() => (THE_CACHE, Message::Delete(version)),
        _ => return,
    };
    c.cx.send(to, message);
    c.cx.set_timer(Timer::Request, c.rules.request_timeout);
}
