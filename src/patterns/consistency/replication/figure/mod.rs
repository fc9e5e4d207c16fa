//! The figure of replication: the logs of the servers, aligned by index, above the writes that were acknowledged to
//! each client. It marks a lost write, a stale read, a blocked write or a fenced primary.

mod caption;
mod causes;

use super::properties::{Primary, pending, request};
use super::protocol::log::{Logged, Write, at};
use super::protocol::server::Server;
use super::{Cluster, Managing, Message, Mode, Node, Replication, Serving, THE_MANAGER};
use causes::{Causes, StaleRead};
use common::allowance::is_stopped;
use common::logs::talk;
use common::steps::obstacle;
use pattern::figure::grid::{Cell, Column, Grid, Row};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// How many of the latest indexes are shown, and how many empty ones after them.
const WINDOW: u32 = 12;
/// How many acknowledged writes are remembered.
const REMEMBERED: usize = 256;
/// A server that lags by more entries gets a note.
const NOTABLE_LAG: u32 = 3;
/// The key of the column of epochs.
const EPOCH: u64 = u64::MAX;

#[derive(Clone, Default)]
pub(super) struct Logs {
    primary: Primary,
    /// The latest acknowledged writes.
    acknowledged: Vec<Logged>,
    /// Those that a primary has lacked, and how many there were in all.
    lost: Vec<Logged>,
    lost_count: usize,
    /// The server whose log was rejected last, and the epoch that it has learned from that.
    fenced: Option<(NodeId, u32)>,
    /// The writes that were not acknowledged yet at the latest failover.
    interrupted: Vec<Write>,
    causes: Causes,
}

impl Illustrator<Replication> for Logs {
    fn observe(&mut self, params: &Replication, cluster: &Cluster, step: &Step<Replication>) {
        let epoch = self.primary.epoch;
        let may_have_lost = self.primary.observe(cluster, step.node);
        let checked = if may_have_lost { 0 } else { self.acknowledged.len() };
        if self.primary.epoch != epoch {
            self.interrupted = pending(params, cluster);
        }

        match step.received() {
            Some((server, Message::Written(..))) => {
                let latest = cluster.disk(step.node).client.acknowledged;
                if let Some(new) = latest.filter(|logged| !self.acknowledged.contains(logged)) {
                    self.acknowledged.push(new);
                    self.causes.on_acknowledged(params, cluster, new, server, self.primary);
                }
            }
            Some((_, Message::Fenced(epoch))) => self.fenced = Some((step.node, *epoch)),
            _ => {}
        }
        self.causes.observe_reads(cluster, step);

        for &logged in &self.acknowledged[checked..] {
            if self.primary.lacks(cluster, logged) && !self.lost.contains(&logged) {
                self.lost_count += 1;
                self.lost.push(logged);
                self.causes.on_lost(params, cluster, logged.write, self.primary);
            }
        }
        self.lost.drain(..self.lost.len().saturating_sub(REMEMBERED));
        self.acknowledged.drain(..self.acknowledged.len().saturating_sub(REMEMBERED));
    }

    fn figure(&self, params: &Replication, cluster: &Cluster) -> Figure {
        let indexes = self.shown_indexes(params, cluster);
        let mut columns = vec![Column::new(EPOCH, "epoch")];
        columns.extend(indexes.iter().map(|index| Column::new((*index).into(), index)));
        let mut rows =
            collect(params.servers().map(|id| self.server_row(params, cluster, id, &indexes)));
        let clients = cluster.ids().skip(rows.len() + 1);
        rows.extend(clients.map(|id| self.client_row(params, cluster, id, &indexes)));

        let mut grid = Grid {
            heading: "index".into(),
            columns,
            fixed: 1,
            is_sequence: true,
            letters: 3,
            rows,
            legend: vec![
                Chip::new("acknowledged", Hue::Quiet, Fill::Light),
                Chip::new("not acknowledged", Hue::Quiet, Fill::Dashed),
            ],
            ..Grid::default()
        };
        let cause = self.mark(&mut grid, params, cluster);
        let caption = self.caption(params, cluster);
        Figure::new("Logs and acknowledged writes", Content::Grid(grid), caption).with_cause(cause)
    }
}

impl Logs {
    /// The latest indexes and some empty ones. That of a lost or missed write stays in view.
    fn shown_indexes(&self, params: &Replication, cluster: &Cluster) -> Vec<u32> {
        let last = params.servers().map(|id| cluster.disk(id).server.length()).max().unwrap_or(0);
        let first = last.saturating_sub(WINDOW) + 1;
        let lost = self.lost.first().map(|lost| lost.index);
        let missed = self.causes.stale.map(|read| read.missed.logged.index);
        let pinned = lost.or(missed).filter(|index| *index < first);

        // A lost write can lie beyond the end of all logs.
        let end = lost.unwrap_or(0).clamp(last, last + 4 * WINDOW) + WINDOW;
        collect(pinned.into_iter().chain(first..=end))
    }

    fn server_row(
        &self,
        params: &Replication,
        cluster: &Cluster,
        id: NodeId,
        indexes: &[u32],
    ) -> Row {
        let disk = &cluster.disk(id).server;
        let config = &disk.config;
        let is_chain = params.mode == Mode::Chain;
        let (status, hue) = match config.members.iter().position(|member| *member == id) {
            Some(0) if config.epoch < self.primary.epoch => ("old primary|deposed", Hue::Bad),
            Some(0) if is_degraded(cluster, id) => ("degraded", Hue::Bad),
            Some(0) => (if is_chain { "head" } else { "primary" }, Hue::Leading),
            _ if !is_chain => ("replica", Hue::Quiet),
            Some(_) if config.members.last() == Some(&id) => ("tail", Hue::Quiet),
            Some(_) => ("middle", Hue::Quiet),
            None => ("unlinked", Hue::Quiet),
        };

        let fill = if config.primary() == Some(id) { Fill::Solid } else { Fill::Light };
        let mut cells = vec![Some(Cell::new(config.epoch, hue_of(config.epoch), fill))];
        let pending = pending(params, cluster);
        cells.extend(indexes.iter().map(|index| {
            let entry = at(&disk.log, *index)?;
            let is_acknowledged = !pending.contains(&entry.write)
                && self.acknowledged.iter().any(|logged| logged.write == entry.write);
            let fill = if is_acknowledged { Fill::Light } else { Fill::Dashed };
            Some(Cell::new(entry.write, hue_of(entry.epoch), fill))
        }));

        let lag = cluster.disk(self.primary.id).server.length().saturating_sub(disk.length());
        let note =
            (lag > NOTABLE_LAG).then(|| (format!("{lag} entries behind|{lag} behind"), Hue::Quiet));
        Row { status: Some((status.into(), hue)), note, ..Row::of(id, cluster.name(id), cells) }
    }

    fn client_row(
        &self,
        params: &Replication,
        cluster: &Cluster,
        id: NodeId,
        indexes: &[u32],
    ) -> Row {
        // A client has nothing in the column of epochs.
        let mut cells = vec![None];
        cells.extend(indexes.iter().map(|index| {
            let is_own =
                |logged: &&Logged| logged.index == *index && params.writer(logged.write) == id;
            if let Some(lost) = self.lost.iter().find(is_own) {
                return Some(Cell::new(lost.write, Hue::Violation, Fill::Solid).with("lost"));
            }
            let kept = self.acknowledged.iter().find(is_own)?;
            Some(Cell::new(kept.write, Hue::Good, Fill::Light).with("OK"))
        }));
        let status = match request(cluster, id) {
            Some(_) => ("waiting".into(), Hue::Trying),
            None => ("idle".into(), Hue::Quiet),
        };
        Row { status: Some(status), ..Row::of(id, cluster.name(id), cells) }
    }

    /// Outlines what matters most, and returns its cause if it is harmful.
    fn mark(&self, grid: &mut Grid, params: &Replication, cluster: &Cluster) -> Option<String> {
        let primary_and_writer = |write| vec![row(self.primary.id), row(params.writer(write))];
        if let Some(&Logged { write, index }) = self.lost.first() {
            let text = match self.lost_count {
                1 => format!("acknowledged {write} lost|{write} lost"),
                count => format!("{count} acknowledged writes lost|{count} writes lost"),
            };
            grid.violation(index.into(), primary_and_writer(write), text);
            return self.causes.lost.clone();
        }
        if let Some(read) = self.causes.stale {
            let Logged { write, index } = read.missed.logged;
            let text =
                format!("stale read: {} missed {write}|stale read", cluster.name(read.client));
            grid.violation(index.into(), vec![row(read.server), row(read.client)], text);
            return Some(read.cause(cluster));
        }
        if let Some((index, unreachable)) = self.blocked(params, cluster) {
            let rows = collect(unreachable.iter().copied().map(row));
            grid.outline(index.into(), rows, "write blocked|blocked", Hue::Bad);
            let needed = if params.needs_all() {
                "every replica".into()
            } else {
                format!("{} of {} replicas", params.acks, params.replicas)
            };
            let obstacle = obstacle(cluster, self.primary.id, unreachable[0])?;
            return Some(format!("a write has to wait for {needed}, and {obstacle}"));
        }

        if let Some(id) = self.fenced(cluster) {
            grid.outline(EPOCH, vec![row(id)], "old primary fenced|fenced", Hue::Good);
        } else if let Some(&Logged { write, index }) = self.acknowledged.last()
            && self.interrupted.contains(&write)
        {
            let text = format!("{write} retried and kept|kept");
            grid.outline(index.into(), primary_and_writer(write), text, Hue::Good);
        }
        None
    }

    /// If the primary reaches too few replicas: the first index that waits, and the replicas that it cannot reach.
    fn blocked(&self, params: &Replication, cluster: &Cluster) -> Option<(u32, Vec<NodeId>)> {
        let primary = self.primary.id;
        let index = running(cluster, primary)?.waiting.iter().map(|logged| logged.index).min()?;

        let mut unreachable = Vec::new();
        for link in cluster.disk(primary).server.config.members.windows(2) {
            let source = if params.mode == Mode::Chain { link[0] } else { primary };
            let replica = link[1];
            let is_cut_off = !is_stopped(cluster, source) && !talk(cluster, source, replica);
            if is_stopped(cluster, replica) || is_cut_off {
                unreachable.push(replica);
            }
        }
        let spare = if params.needs_all() { 0 } else { params.replicas - params.acks };
        (unreachable.len() > spare.into()).then_some((index, unreachable))
    }

    /// The server that was fenced in this epoch, until it has the new primary's log.
    fn fenced(&self, cluster: &Cluster) -> Option<NodeId> {
        let (id, epoch) = self.fenced?;
        (epoch >= self.primary.epoch && cluster.disk(id).server.position().epoch < epoch)
            .then_some(id)
    }
}

/// The row of a server or a client. The manager has none.
fn row(id: NodeId) -> usize {
    id.index() - 1
}

fn running<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Server> {
    let Node::Server(server) = cluster.node(id)? else { return None };
    Some(server)
}

fn is_degraded(cluster: &Cluster, id: NodeId) -> bool {
    running(cluster, id).is_some_and(|server| server.state == Serving::Degraded)
}

/// Epochs count from 1.
fn hue_of(epoch: u32) -> Hue {
    Hue::Series(epoch.saturating_sub(1))
}
