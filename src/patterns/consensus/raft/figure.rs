//! The figure of Raft: each server's term, vote and log, what is not on disk, and reads that were
//! answered from a stale log.

use super::causes::Causes;
use super::log::{Entry, Index};
use super::machine::{Command, Op};
use super::message::Message;
use super::server::{Role, Server};
use super::{Disk, Input, MAX_SERVERS, Node, Raft};
use crate::leaderships::Leaderships;
use common::disk::Damage;
use common::logs::{Logs, Part, Replica, Replicated, Words, leadership, talk};
use common::quorum::NodeSet;
use kernel::history::Key;
use kernel::prose::list;
use pattern::figure::cause::with_cause;
use pattern::figure::grid::{Cell, Grid};
use pattern::figure::{Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::handler::Event;
use pattern::prelude::*;

#[derive(Clone, Default)]
pub(super) struct AlignedLogs {
    logs: Logs<Entry>,
    leaders: Leaderships,
    stale: Option<StaleRead>,
    causes: Causes,
    /// For each server with a simulated disk, the end of its log at its last crash, until it has as much again.
    ends: [Index; MAX_SERVERS],
}

/// A read that has missed a committed write.
#[derive(Clone)]
struct StaleRead {
    server: NodeId,
    /// The last index that the server had applied.
    applied: Index,
    /// What it has returned.
    result: String,
    /// The write, and its index.
    missed: (Index, Op),
    cause: Option<String>,
}

impl Replicated for Raft {
    type Content = Entry;
    const WORDS: Words = Words {
        term: "term",
        index: "index",
        first: 1,
        commit: "commit",
        committed: "committed",
        cursor: "commit index|commit",
        vote: "vote",
        letters: 4,
    };

    fn replicas(&self) -> u16 {
        self.nodes
    }

    fn replica(&self, cluster: &Cluster<Raft>, id: NodeId) -> Replica {
        let (Disk { term, vote, log, .. }, server) = (cluster.disk(id), server(cluster, id));
        let config = server.map_or_else(|| self.first_config(), |it| it.config);
        let part = server.map_or(Part::None, |it| match it.role {
            Role::Leader(_) => Part::Leader,
            Role::Candidate(..) => Part::Candidate,
            Role::Follower(_) | Role::PreCandidate(_) => Part::Follower,
        });
        Replica {
            part,
            term: *term,
            vote: *vote,
            voters: config.voters(),
            needed: self.votes_needed(config.members.len()),
            base: log.base().index,
            commit: server.map_or(0, |it| it.commit),
            last: log.last_index(),
        }
    }

    fn entry(disk: &Disk, index: u64) -> Option<(u64, Entry)> {
        disk.log.entry(index).map(|it| (it.term, *it))
    }

    fn text(&self, entry: &Entry) -> String {
        match entry.command.op {
            op @ Op::Put(key, value) => format!("{op}|{key}{value}|{}", op.short()),
            Op::Get(key) => format!("get {key}|{key}?"),
            Op::Blank => "no-op|nop".into(),
            Op::Reconfigure(config) if config.is_joint() => "joint|C→".into(),
            Op::Reconfigure(_) => "config|C".into(),
        }
    }

    fn commits(&self, cluster: &Cluster<Raft>, leader: &Replica, voters: NodeSet) -> bool {
        let server = leader.vote.and_then(|id| server(cluster, id));
        match server.and_then(|it| Some((it.config, it.leading()?))) {
            Some((config, it)) if leader.part == Part::Leader => {
                config.commits(self, &it.ranking, voters)
            }
            _ => voters.len() >= leader.needed,
        }
    }
}

impl Illustrator<Raft> for AlignedLogs {
    fn observe(&mut self, it: &Raft, cluster: &Cluster<Raft>, step: &Step<Raft>) {
        let log = &cluster.disk(step.node).log;
        if log.storage.is_some() && server(cluster, step.node).is_none() {
            self.ends[step.node.index()] = log.last_index();
            self.logs.forget_after(step.node, log.recoverable());
        } else if let Some(end) = self.ends.get_mut(step.node.index())
            && *end <= log.last_index()
        {
            *end = 0;
        }
        let committed = self.logs.commit();
        self.logs.observe(it, cluster, step.node);
        self.leaders.observe(it, cluster, step.node);
        self.causes.observe(it, cluster, step, (&self.logs, committed));
        if let Some(
            Event::Input(Input::Get(key))
            | Event::Message(_, Message::ClientRequest(Command { op: Op::Get(key), .. })),
        ) = step.event
            && it.bypasses_log(Op::Get(*key))
            && let Some(stale) = self.stale_read(it, cluster, step.node, *key)
        {
            self.stale = Some(stale);
        }
    }

    fn figure(&self, it: &Raft, cluster: &Cluster<Raft>) -> Figure {
        let mut grid = self.leaders.recolour(self.logs.grid(it, cluster));
        annotate(&mut grid, it, cluster);
        let title = match has_long_conflict(&grid, it, cluster) {
            true => show_terms(&mut grid, cluster),
            false => "Logs, aligned by index",
        };
        let mut sentence = self.logs.violation(it, cluster);
        if let Some(StaleRead { server, applied, result, missed: (index, write), .. }) = &self.stale
        {
            let text = format!("stale read: {result}|stale read");
            grid.outline(*applied.max(&1), vec![server.index()], text, Hue::Violation);
            let has = |id: &NodeId| {
                cluster.disk(*id).log.entry(*index).is_some_and(|it| it.command.op == *write)
            };
            grid.outline(
                *index,
                collect(cluster.ids().filter(has).map(NodeId::index)),
                "",
                Hue::Good,
            );
            if index + 4 > self.logs.commit() {
                let name = cluster.name(*server);
                sentence.get_or_insert(format!(
                    "Stale read: {name} returned {result} after {write} was committed"
                ));
            }
        }
        if let Some(leader) = self.causes.disturbed(it, cluster) {
            let (terms, name) = (grid.columns[0].key, cluster.name(leader));
            grid.outline(
                terms,
                vec![leader.index()],
                format!("{name} deposed needlessly|deposed"),
                Hue::Violation,
            );
        }
        let clients = cluster.ids().skip(it.nodes.into());
        let sentence = sentence.or(self.annotate_disks(&mut grid, cluster));
        let sentence = sentence.or_else(|| self.disruption(it, cluster));
        let sentence = sentence.unwrap_or_else(|| leadership(it, cluster, clients));

        let cause = (self.causes.of_violation(cluster))
            .or_else(|| self.stale.as_ref()?.cause.clone())
            .or_else(|| self.causes.of_outage(it, cluster));
        with_cause(Figure::new(title, Content::Grid(grid), sentence), cause)
    }
}

impl AlignedLogs {
    /// Marks the entries that are not safely on disk, and returns a sentence if that matters.
    fn annotate_disks(&self, grid: &mut Grid, cluster: &Cluster<Raft>) -> Option<String> {
        let (commit, mut stalled) = (self.logs.commit(), Vec::new());
        let (mut has_copy, mut has_kept) = (false, false);
        for (id, row) in cluster.ids().zip(&mut grid.rows) {
            let (log, is_up) = (&cluster.disk(id).log, server(cluster, id).is_some());
            let flipped = log.storage.as_ref()?.file.first(Damage::Flipped);
            let kept = if is_up { log.last_index() } else { log.recoverable() };
            let lost = kept + 1..=self.ends[id.index()];
            for (column, slot) in grid.columns.iter().zip(&mut row.cells).skip(grid.fixed) {
                match (column.key, slot) {
                    (_, Some(cell)) if cell.chip.hue == Hue::Violation => {}
                    (index, slot) if lost.contains(&index) => {
                        *slot = Some(Cell::new("lost", Hue::Bad, Fill::Dashed));
                    }
                    (index, Some(cell)) if flipped == Some(index) => {
                        *cell = Cell::new("bit flip|flip", Hue::Bad, Fill::Dashed);
                    }
                    (index, Some(cell)) if index > log.synced() => {
                        (cell.detail, cell.is_replacement) = ("unsynced|cache".into(), false);
                    }
                    _ => {}
                }
            }
            has_copy |= log.synced() >= commit;
            has_kept |= kept >= commit;
            if is_up && log.stall().is_some() {
                row.note = Some(("disk stalled|stalled".into(), Hue::Bad));
                stalled.push(cluster.name(id));
            }
        }
        if !has_kept {
            Some(format!(
                "The entry that was committed at index {commit} is lost: no server has it any more"
            ))
        } else if !has_copy {
            Some(format!(
                "Index {commit} is committed, but only in page caches: a power failure would lose it"
            ))
        } else {
            let names = list(&stalled);
            (!stalled.is_empty()).then(|| {
                format!(
                    "No fsync returns on {names}, so a commit needs a quorum of the other servers"
                )
            })
        }
    }

    /// A sentence about a candidate whose term has deposed the leader, although it lacks committed entries.
    fn disruption(&self, it: &Raft, cluster: &Cluster<Raft>) -> Option<String> {
        let all = || (0..it.nodes).map(|id| (NodeId(id), it.replica(cluster, NodeId(id))));
        let (id, candidate) =
            all().filter(|it| it.1.part == Part::Candidate).max_by_key(|it| it.1.term)?;
        let is_heard = candidate.voters.iter().all(|other| talk(cluster, id, other));
        let is_behind = candidate.last < self.logs.commit() && it.up_to_date_check;
        (is_heard && is_behind && all().all(|it| it.1.part != Part::Leader)).then(|| {
            let (name, term) = (cluster.name(id), candidate.term);
            format!("{name} has forced an election for term {term}, but cannot win it: its log is behind")
        })
    }

    /// The read that a leader has just answered by itself, if it lacks a committed write of the key.
    fn stale_read(
        &self,
        raft: &Raft,
        cluster: &Cluster<Raft>,
        id: NodeId,
        key: Key,
    ) -> Option<StaleRead> {
        let server =
            server(cluster, id).filter(|it| it.leading().is_some_and(|it| it.reads.is_empty()))?;
        let mut ops = self.logs.committed().rev().map(|(index, it)| (index, it.command.op));
        let missed = ops.find(|it| {
            it.0 > server.applied && matches!(it.1, Op::Put(written, _) if written == key)
        })?;
        let result = server.machine.get(key).map_or("nothing".into(), |it| format!("{key}={it}"));
        let cause = self.causes.why_stale(raft, cluster, id);
        Some(StaleRead { server: id, applied: server.applied, result, missed, cause })
    }
}

/// Adds what only Raft has: pre-votes, servers that are not members, and reads that wait.
fn annotate(grid: &mut Grid, it: &Raft, cluster: &Cluster<Raft>) {
    for (id, row) in cluster.ids().zip(&mut grid.rows) {
        let Some(server) = server(cluster, id) else { continue };
        let voters = server.config.voters();
        let reached: NodeSet = voters.iter().filter(|other| talk(cluster, id, *other)).collect();
        match &server.role {
            Role::PreCandidate(_) => row.status = Some(("pre-vote".into(), Hue::Trying)),
            Role::Follower(_) if !voters.contains(id) => {
                row.status = Some(("non-voter".into(), Hue::Quiet))
            }
            Role::Leader(leader)
                if !leader.reads.is_empty()
                    && !cluster.is_paused(id)
                    && !server.config.commits(it, &leader.ranking, reached) =>
            {
                let share = format!("{} of {}", reached.len(), voters.len());
                let text =
                    format!("{share}: no quorum, read blocked|{share}: read blocked|read blocked");
                row.note = Some((text, Hue::Bad));
            }
            Role::Follower(_) | Role::Candidate(..) | Role::Leader(_) => {}
        }
    }
}

/// Whether the logs conflict at more indexes than there is room for with commands in the cells.
fn has_long_conflict(grid: &Grid, it: &Raft, cluster: &Cluster<Raft>) -> bool {
    let terms =
        |index| (0..it.nodes).filter_map(move |id| cluster.disk(NodeId(id)).log.term(index));
    let indexes = grid.columns.iter().skip(grid.fixed).map(|it| it.key);
    indexes.filter(|index| terms(*index).min() != terms(*index).max()).count() > 6
}

/// Shows only the term of each entry, as the paper's Figure 7 does, and returns the title for that.
fn show_terms(grid: &mut Grid, cluster: &Cluster<Raft>) -> &'static str {
    grid.letters = 1;
    for (id, row) in cluster.ids().zip(&mut grid.rows) {
        for (column, slot) in grid.columns.iter().zip(&mut row.cells).skip(grid.fixed) {
            if let (Some(cell), Some(entry)) = (slot, cluster.disk(id).log.entry(column.key)) {
                *cell = Cell::new(entry.term, cell.chip.hue, cell.chip.fill);
            }
        }
    }
    "Terms of the log entries"
}

pub(super) fn server<'a>(cluster: &'a Cluster<Raft>, id: NodeId) -> Option<&'a Server> {
    match cluster.node(id)? {
        Node::Server(server) => Some(server),
        Node::Client(_) => None,
    }
}
