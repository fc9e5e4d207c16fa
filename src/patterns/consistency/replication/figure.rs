//! The figure of replication: the logs of the servers, aligned by index, above the writes that each client was told
//! have succeeded. An acknowledged write that the primary lacks is marked.

use super::causes::{Causes, StaleRead};
use super::log::{Write, at};
use super::properties::{Primary, pending, request};
use super::server::Server;
use super::{Edition, Managing, Message, Mode, Node, Replication, Serving, THE_MANAGER, released};
use common::allowance::is_stopped;
use common::logs::talk;
use common::steps::obstacle;
use common::tenure::silence;
use pattern::figure::cause::with_cause;
use pattern::figure::grid::{Cell, Column, Grid, Row};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// How many of the latest indexes are shown, and how many empty ones after them.
const WINDOW: u32 = 12;
/// How many acknowledged writes are remembered.
const REMEMBERED: usize = 256;
/// The key of the column of epochs.
const EPOCH: u64 = u64::MAX;

#[derive(Clone, Default)]
pub(super) struct Logs {
    primary: Primary,
    /// The latest acknowledged writes, each with its index.
    acknowledged: Vec<(Write, u32)>,
    /// The first of those that a primary has lacked, and how many there were.
    lost: Vec<(Write, u32)>,
    lost_count: usize,
    /// The server whose log was rejected last, and the epoch that it has learnt from that.
    fenced: Option<(NodeId, u32)>,
    /// The writes that were not acknowledged yet at the latest failover.
    interrupted: Vec<Write>,
    causes: Causes,
}

impl<P: Edition> Illustrator<P> for Logs {
    fn observe(&mut self, edition: &P, cluster: &Cluster<P>, step: &Step<P>) {
        let it = edition.rules();
        let (before, epoch) = (self.acknowledged.len(), self.primary.epoch);
        let checked = if self.primary.observe(cluster, step.node) { 0 } else { before };
        if self.primary.epoch != epoch {
            self.interrupted = pending(it, cluster);
        }
        let latest = cluster.disk(step.node).client.acknowledged;
        match step.received().and_then(released) {
            Some((by, Message::Written(..))) => {
                if let Some(new) = latest.filter(|write| !self.acknowledged.contains(write)) {
                    self.acknowledged.push(new);
                    self.causes.acknowledge(it, cluster, new, (by, self.primary));
                }
            }
            Some((_, Message::Fenced(epoch))) => self.fenced = Some((step.node, *epoch)),
            _ => {}
        }
        self.causes.observe_reads(cluster, step);
        for &(write, index) in &self.acknowledged[checked..] {
            if self.primary.lacks(cluster, write, index) && !self.lost.contains(&(write, index)) {
                self.lost_count += 1;
                self.lost.push((write, index));
                self.causes.lose(it, cluster, write, self.primary);
            }
        }
        self.lost.drain(..self.lost.len().saturating_sub(REMEMBERED));
        self.acknowledged.drain(..self.acknowledged.len().saturating_sub(REMEMBERED));
    }

    fn figure(&self, edition: &P, cluster: &Cluster<P>) -> Figure {
        let it = edition.rules();
        let lengths = it.servers().map(|id| cluster.disk(id).server.length());
        let last = lengths.max().unwrap_or(0);
        let first = last.saturating_sub(WINDOW) + 1;
        let stale = self.causes.stale.map(|read| read.missed.index);
        let pinned = self.lost.first().map(|it| it.1).or(stale).filter(|index| *index < first);
        let end = last.max(self.lost.first().map_or(0, |it| it.1)).min(last + 4 * WINDOW) + WINDOW;
        let indexes = collect(pinned.into_iter().chain(first..=end));
        let mut columns = vec![Column::new(EPOCH, "epoch")];
        columns.extend(indexes.iter().map(|index| Column::new((*index).into(), index)));
        let mut rows = collect(it.servers().map(|id| self.server(it, cluster, id, &indexes)));
        let clients = cluster.ids().skip(rows.len() + 1);
        rows.extend(clients.map(|id| self.client(it, cluster, id, &indexes)));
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
        let mut cause = None;
        if let Some(&(write, index)) = self.lost.first() {
            let text = match self.lost_count {
                1 => format!("acknowledged {write} lost|{write} lost"),
                count => format!("{count} acknowledged writes lost|{count} writes lost"),
            };
            grid.violation(index.into(), vec![row(self.primary.id), row(it.writer(write))], text);
            cause.clone_from(&self.causes.lost);
        } else if let Some(read @ StaleRead { client, server, missed }) = self.causes.stale {
            let text =
                format!("stale read: {} missed {}|stale read", cluster.name(client), missed.write);
            grid.violation(missed.index.into(), vec![row(server), row(client)], text);
            cause = Some(read.cause(cluster));
        } else if let Some((index, lagging)) = self.blocked(it, cluster) {
            cause = self.why_blocked(it, cluster, lagging[0]);
            let rows = collect(lagging.into_iter().map(row));
            grid.outline(index.into(), rows, "write blocked|blocked", Hue::Bad);
        } else if let Some(id) = self.fenced(cluster) {
            grid.outline(EPOCH, vec![row(id)], "old primary fenced|fenced", Hue::Good);
        } else if let Some(&(write, index)) = self.acknowledged.last()
            && self.interrupted.contains(&write)
        {
            let rows = vec![row(self.primary.id), row(it.writer(write))];
            grid.outline(index.into(), rows, format!("{write} retried and kept|kept"), Hue::Good);
        }
        let figure = Figure::new(
            "Logs and acknowledged writes",
            Content::Grid(grid),
            self.sentence(it, cluster),
        );
        with_cause(figure, cause)
    }
}

impl Logs {
    fn server(
        &self,
        it: &Replication,
        cluster: &Cluster<impl Edition>,
        id: NodeId,
        indexes: &[u32],
    ) -> Row {
        let disk = &cluster.disk(id).server;
        let (config, is_chain) = (&disk.config, it.mode == Mode::Chain);
        let is_degraded = running(cluster, id).is_some_and(|it| it.state == Serving::Degraded);
        let (status, hue) = match config.members.iter().position(|it| *it == id) {
            Some(0) if config.epoch < self.primary.epoch => ("old primary|deposed", Hue::Bad),
            Some(0) if is_degraded => ("degraded", Hue::Bad),
            Some(0) => (if is_chain { "head" } else { "primary" }, Hue::Leading),
            _ if !is_chain => ("replica", Hue::Quiet),
            Some(_) if config.members.last() == Some(&id) => ("tail", Hue::Quiet),
            Some(_) => ("middle", Hue::Quiet),
            None => ("unlinked", Hue::Quiet),
        };
        let fill = if config.primary() == Some(id) { Fill::Solid } else { Fill::Light };
        let mut cells = vec![Some(Cell::new(config.epoch, hue_of(config.epoch), fill))];
        let pending = pending(it, cluster);
        cells.extend(indexes.iter().map(|index| {
            let entry = at(&disk.log, *index)?;
            let is_known = |it: &(Write, u32)| it.0 == entry.write;
            let is_done = !pending.contains(&entry.write) && self.acknowledged.iter().any(is_known);
            let fill = if is_done { Fill::Light } else { Fill::Dashed };
            Some(Cell::new(entry.write, hue_of(entry.epoch), fill))
        }));
        let lag = cluster.disk(self.primary.id).server.length().saturating_sub(disk.length());
        Row {
            status: Some((status.into(), hue)),
            note: (lag > 3).then(|| (format!("{lag} entries behind|{lag} behind"), Hue::Quiet)),
            ..Row::of(id, cluster.name(id), cells)
        }
    }

    fn client(
        &self,
        it: &Replication,
        cluster: &Cluster<impl Edition>,
        id: NodeId,
        indexes: &[u32],
    ) -> Row {
        let own = |writes: &[(Write, u32)], index: u32| {
            writes.iter().find(|own| own.1 == index && it.writer(own.0) == id).map(|it| it.0)
        };
        let cell = |index: &u32| match own(&self.lost, *index) {
            Some(write) => Some(Cell::new(write, Hue::Violation, Fill::Solid).with("lost")),
            None => {
                Some(Cell::new(own(&self.acknowledged, *index)?, Hue::Good, Fill::Light).with("OK"))
            }
        };
        let waits = request(cluster, id).is_some();
        Row {
            status: Some(if waits {
                ("waiting".into(), Hue::Trying)
            } else {
                ("idle".into(), Hue::Quiet)
            }),
            ..Row::of(
                id,
                cluster.name(id),
                collect([None].into_iter().chain(indexes.iter().map(cell))),
            )
        }
    }

    /// The first index at which the primary waits in vain, and the replicas that it cannot reach.
    fn blocked(
        &self,
        it: &Replication,
        cluster: &Cluster<impl Edition>,
    ) -> Option<(u32, Vec<NodeId>)> {
        let id = self.primary.id;
        let index = running(cluster, id)?.waiting.iter().map(|it| it.1).min()?;
        let members = &cluster.disk(id).server.config.members;
        let is_unreachable = |pair: &&[NodeId]| {
            let source = if it.mode == Mode::Chain { pair[0] } else { id };
            is_stopped(cluster, pair[1])
                || !is_stopped(cluster, source) && !talk(cluster, source, pair[1])
        };
        let lagging = collect(members.windows(2).filter(is_unreachable).map(|pair| pair[1]));
        let spare = if it.needs_all() { 0 } else { it.replicas - it.acks };
        (lagging.len() > spare.into()).then_some((index, lagging))
    }

    /// Why a replica that the primary's writes do not reach blocks them.
    fn why_blocked(
        &self,
        it: &Replication,
        cluster: &Cluster<impl Edition>,
        replica: NodeId,
    ) -> Option<String> {
        let needed = if it.needs_all() {
            "every replica".into()
        } else {
            format!("{} of {} replicas", it.acks, it.replicas)
        };
        let obstacle = obstacle(cluster, self.primary.id, replica)?;
        Some(format!("a write has to wait for {needed}, and {obstacle}"))
    }

    /// The server that was fenced in this epoch, until it has the new primary's log.
    fn fenced(&self, cluster: &Cluster<impl Edition>) -> Option<NodeId> {
        let (id, epoch) = self.fenced.filter(|it| it.1 >= self.primary.epoch)?;
        (cluster.disk(id).server.position().epoch < epoch).then_some(id)
    }

    fn sentence(&self, it: &Replication, cluster: &Cluster<impl Edition>) -> String {
        let Primary { id, epoch, .. } = self.primary;
        let primary = cluster.name(id);
        let is_old = |old: &NodeId| {
            *old != id && running(cluster, *old).is_some_and(|it| it.state != Serving::Replica)
        };
        if let Some((write, _)) = self.lost.first() {
            return format!(
                "Write {write} was acknowledged, but a later primary did not have it: it is lost"
            );
        }
        if let Some(StaleRead { client, missed, .. }) = self.causes.stale
            && self.acknowledged.last() == Some(&(missed.write, missed.index))
        {
            return format!(
                "Stale read: {} did not see the acknowledged write {}",
                cluster.name(client),
                missed.write
            );
        }
        if let Some(Node::Manager(manager)) = cluster.node(THE_MANAGER)
            && manager.state == Managing::Reconfiguring
        {
            let (heard, all) = (manager.reports.len(), it.replicas + 1);
            return format!(
                "The manager has heard from {heard} of {all} databases, and needs more before it replaces {primary}"
            );
        }
        if let Some(old) = it.servers().find(is_old) {
            let can = match it.mode == Mode::Async
                || !it.wait_for_replica
                || it.fallback > Duration::ZERO
            {
                false if it.fencing => "it cannot acknowledge new writes",
                _ => "what it acknowledges now will be lost",
            };
            return format!(
                "{} still believes it is the primary, but {primary} has taken over: {can}",
                cluster.name(old)
            );
        }
        if let Some(old) = self.fenced(cluster) {
            return format!(
                "{} was fenced: its log was rejected, so it has stepped down",
                cluster.name(old)
            );
        }
        if is_stopped(cluster, id) || !talk(cluster, id, THE_MANAGER) {
            return match is_stopped(cluster, THE_MANAGER) {
                true => format!(
                    "The manager is not running, so nobody can replace {primary} as the primary"
                ),
                false => format!(
                    "{primary} does not respond to the manager, which fails over after {} missed probes",
                    it.misses
                ),
            };
        }
        if let Some((_, lagging)) = self.blocked(it, cluster) {
            let replica = cluster.name(lagging[0]);
            return format!(
                "{primary} cannot acknowledge writes, because they do not reach {replica}"
            );
        }
        if let Some((other, why)) =
            cluster.ids().skip(1).find_map(|it| Some((it, silence(cluster, it, id)?)))
        {
            let what = if it.servers().any(|id| id == other) {
                "it falls behind"
            } else {
                "it cannot write"
            };
            return format!(
                "{primary} is the primary, and {} {why}, so {what}",
                cluster.name(other)
            );
        }
        let is_degraded = running(cluster, id).is_some_and(|it| it.state == Serving::Degraded);
        let members = &cluster.disk(id).server.config.members;
        let when = match it.mode {
            _ if is_degraded || !it.wait_for_replica => "without waiting for a replica".into(),
            Mode::Async => "without waiting for a replica".into(),
            Mode::SemiSync if it.acks < it.replicas => {
                format!("once they are on {} of {} replicas", it.acks, it.replicas)
            }
            Mode::Sync | Mode::SemiSync => "once every replica has them".into(),
            Mode::Chain => {
                let chain = join(members.iter().map(|id| cluster.name(*id)), " → ");
                return format!(
                    "Writes pass along the chain {chain}, and the tail acknowledges them"
                );
            }
        };
        format!("{primary} is the primary of epoch {epoch}, and acknowledges writes {when}")
    }
}

/// The row of a server or a client. The manager has none.
fn row(id: NodeId) -> usize {
    id.index() - 1
}

fn running<'a>(cluster: &'a Cluster<impl Edition>, id: NodeId) -> Option<&'a Server> {
    match cluster.node(id)? {
        Node::Server(server) => Some(server),
        Node::Manager(_) | Node::Client(_) => None,
    }
}

/// Epochs count from 1.
fn hue_of(epoch: u32) -> Hue {
    Hue::Series(epoch.saturating_sub(1))
}
