//! Why an acknowledged write is lost, and which read has missed one. Both depend on where the write's copies were when
//! it was acknowledged.

use super::*;
use common::quorum::NodeSet;
use common::steps::named;
use kernel::vec_map::VecMap;

/// How many acknowledged writes are remembered with their copies. A failover loses the latest ones.
const REMEMBERED: usize = 64;

#[derive(Clone, Default)]
pub(super) struct Causes {
    acknowledged: Vec<Acknowledged>,
    /// Why the first write was lost.
    pub(super) lost: Option<String>,
    /// The unfinished read of each client.
    reads: VecMap<NodeId, Read>,
    /// The first read that has missed its write.
    pub(super) stale: Option<StaleRead>,
}

/// A write at the moment when its acknowledgement reached the client.
#[derive(Clone, Copy)]
pub(super) struct Acknowledged {
    pub(super) logged: Logged,
    /// The server that sent the acknowledgement.
    by: NodeId,
    /// The servers that had it.
    holders: NodeSet,
    /// The latest epoch.
    epoch: u32,
}

#[derive(Clone, Copy)]
struct Read {
    serial: u32,
    /// The last write of its key that was acknowledged before it began.
    due: Option<Acknowledged>,
}

#[derive(Clone, Copy)]
pub(super) struct StaleRead {
    pub(super) client: NodeId,
    pub(super) server: NodeId,
    pub(super) missed: Acknowledged,
}

impl Causes {
    pub(super) fn on_acknowledged(
        &mut self,
        params: &Replication,
        cluster: &Cluster,
        logged: Logged,
        by: NodeId,
        primary: Primary,
    ) {
        let holders =
            params.servers().filter(|id| logged.is_in(&cluster.disk(*id).server.log)).collect();
        self.acknowledged.push(Acknowledged { logged, by, holders, epoch: primary.epoch });
        self.acknowledged.drain(..self.acknowledged.len().saturating_sub(REMEMBERED));
    }

    /// Explains why the primary lacks a write, if it is the first.
    pub(super) fn on_lost(
        &mut self,
        params: &Replication,
        cluster: &Cluster,
        write: Write,
        primary: Primary,
    ) {
        let known = self.acknowledged.iter().rfind(|known| known.logged.write == write);
        let (None, Some(&Acknowledged { by, holders, epoch, .. })) = (&self.lost, known) else {
            return;
        };

        let name = cluster.name(primary.id);
        // Another server that had the write, and that the manager can reach.
        let passed_over = holders.iter().find(|id| *id != by && talk(cluster, *id, THE_MANAGER));
        self.lost = Some(if holders.contains(primary.id) {
            format!("{name} has lost its copy of {write}")
        } else if epoch == primary.epoch {
            let old = cluster.name(by);
            format!("{old} acknowledged {write} after {name} had replaced it: it was not fenced")
        } else if !params.most_recent
            && let Some(other) = passed_over
        {
            let other = cluster.name(other);
            format!("{name} was promoted without comparing logs, although {other} had {write}")
        } else {
            let copies = format!("{} of {} copies", holders.len(), params.replicas + 1);
            format!("{write} was acknowledged with {copies}, and {name} was promoted without it")
        });
    }

    /// After an event at a node: finds the first stale read, and remembers what a new read has to see.
    pub(super) fn observe_reads(&mut self, cluster: &Cluster, step: &Step<Replication>) {
        let client = step.node;
        let disk = &cluster.disk(client).client;
        // A read has just finished, and the numbers that it returned (`seen`, sorted) lack the write that was due.
        if let Some(&Read { serial, due: Some(due) }) = self.reads.get(&client)
            && let Some((server, _)) = step.received()
            && serial == disk.finished_read
            && disk.seen.binary_search(&due.logged.write.number).is_err()
        {
            self.stale.get_or_insert(StaleRead { client, server, missed: due });
        }

        let Some(key) = request(cluster, client).and_then(|pending| pending.read) else {
            self.reads.remove(&client);
            return;
        };
        // `disk.reads` is the number of the latest read, so a read with another number has just begun.
        if self.reads.get(&client).is_none_or(|read| read.serial != disk.reads) {
            let due = self.acknowledged.iter().rfind(|known| known.logged.write.letter() == key.0);
            self.reads.insert(client, Read { serial: disk.reads, due: due.copied() });
        }
    }
}

impl StaleRead {
    pub(super) fn cause(&self, cluster: &Cluster) -> String {
        let [client, server] = [self.client, self.server].map(|id| cluster.name(id));
        let write = self.missed.logged.write;
        if self.missed.holders.contains(self.server) {
            format!("{client} read from {server}, which had lost its copy of {write}")
        } else {
            let holders = named(cluster, self.missed.holders.iter());
            format!(
                "{write} was acknowledged with copies on {holders}, but {client} read from {server}"
            )
        }
    }
}
