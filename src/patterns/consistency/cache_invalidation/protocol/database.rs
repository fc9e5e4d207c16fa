//! A database. The primary commits writes. If there is a replica, it applies them after a lag, and serves the queries.
//!
//! Each database passes its latest commit on until that is acknowledged: the primary to the replica, and the database
//! that serves queries to the cache, as a delete.

use super::*;
use pattern::clients::{Sighting, witness};

#[derive(Clone, Debug, Default, Hash)]
pub struct Database {
    /// The waiting queries. The first is running.
    pub(crate) queries: Vec<Query>,
}

#[derive(Clone, Debug, Hash)]
pub(crate) struct Query {
    pub(crate) client: NodeId,
    request: u32,
}

#[derive(Clone, Debug, Default, Hash)]
pub(crate) struct Disk {
    /// The value that queries return.
    pub(crate) version: Version,
    /// At the replica: the latest commit that it has received, but perhaps not applied yet.
    received: Version,
    /// The latest commit that the replica or the cache has acknowledged.
    pub(crate) acknowledged: Version,
    /// At the primary: the latest committed request of each client, by node index.
    committed: Vec<u32>,
}

impl Database {
    /// Resumes what a crash has interrupted: applying the latest commit, and passing it on.
    pub(super) fn boot(cx: &mut Context) -> Database {
        let Disk { version, received, .. } = cx.disk.database;
        if received > version {
            cx.add_timer(Timer::Apply(received), cx.params().lag);
        }
        pass_on(cx);
        Database::default()
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        let disk = &mut cx.disk.database;
        match message {
            Message::Query(request) => {
                if self.queries.is_empty() {
                    cx.set_timer(Timer::Query, cx.params().query);
                }
                // A client has one place in the queue, so retries add no load.
                match self.queries.iter_mut().find(|query| query.client == from) {
                    Some(waiting) => waiting.request = request.max(waiting.request),
                    None => self.queries.push(Query { client: from, request }),
                }
            }
            Message::Write(write) => {
                let client = write.client.index();
                disk.committed.resize(disk.committed.len().max(client + 1), 0);

                // A retry gets a response, but is not committed again.
                if disk.committed[client] < write.request {
                    disk.committed[client] = write.request;
                    let old = disk.version;
                    let new = write.content();
                    witness(cx, Sighting::Replaced { key: client::KEY, old: old.content, new });
                    commit(Version { number: old.number + 1, content: Some(new) }, cx);
                }
                cx.send(from, Message::Committed(write, cx.disk.database.version));
            }
            Message::Replicate(version) => {
                if version > disk.received {
                    disk.received = version;
                    cx.add_timer(Timer::Apply(version), cx.params().lag);
                }
                cx.send(THE_PRIMARY, Message::Ack(version));
            }
            Message::Ack(version) => {
                disk.acknowledged = version.max(disk.acknowledged);
                if version == disk.version {
                    cx.cancel_timer(Timer::Request);
                }
            }
            // The other messages are for other roles.
            _ => {}
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        let current = cx.disk.database.version;
        match timer {
            Timer::Apply(version) => commit(version.max(current), cx),
            Timer::Query if !self.queries.is_empty() => {
                let Query { client, request } = self.queries.remove(0);
                cx.send(client, Message::Row(request, current));
                if !self.queries.is_empty() {
                    cx.set_timer(Timer::Query, cx.params().query);
                }
            }
            // The latest commit has not been acknowledged in time.
            _ => pass_on(cx),
        }
    }
}

fn commit(version: Version, cx: &mut Context) {
    let params = cx.params();
    cx.disk.database.version = version;
    if params.mode != Mode::WriteThrough || params.lag > Duration::ZERO {
        pass_on(cx);
    } else if !cx.timers().contains(&Timer::Request) {
        // With write-through, the delete only makes up for a lost response. It waits for a timeout, because it would
        // otherwise revoke the lease of this very write.
        cx.set_timer(Timer::Request, params.request_timeout);
    }
}

/// Sends the latest commit to the replica, or a delete for it to the cache. The timer repeats this until an Ack comes.
fn pass_on(cx: &mut Context) {
    let params = cx.params();
    let Disk { version, acknowledged, .. } = cx.disk.database;
    if version <= acknowledged {
        return;
    }
    if cx.me() != params.source() {
        cx.send(params.source(), Message::Replicate(version));
    } else if params.invalidates_from_log() {
        cx.send(THE_CACHE, Message::Delete(version));
    } else {
        return;
    }
    cx.set_timer(Timer::Request, params.request_timeout);
}
