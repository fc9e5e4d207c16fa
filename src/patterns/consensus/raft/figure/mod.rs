//! The figure of Raft: a row for each server with its term, its vote and its log, aligned by index.
//!
//! `common::logs` draws that grid from what `Replicated` tells it. This module marks what only Raft has, such as
//! pre-votes and stale reads, and chooses the caption. `disks.rs` marks entries that are not safely on disk, and
//! `causes.rs` explains how a violation or an outage came about. Of a text `long|short`, the first form that fits
//! is drawn.

mod causes;
mod disks;

use super::log::{Entry, Index};
use super::machine::{Command, Op};
use super::message::Message;
use super::properties::server;
use super::server::Role;
use super::{Cluster, Disk, Input, Raft};
use crate::leaderships::Leaderships;
use causes::Causes;
use common::logs::{Logs, Part, Replica, Replicated, Words, leadership};
use common::quorum::{NodeSet, reached_by};
use disks::Disks;
use kernel::history::Key;
use pattern::figure::grid::{Cell, Grid};
use pattern::figure::{Content, Figure, Hue, Illustrator};
use pattern::handler::Event;
use pattern::prelude::*;

type Step<'a> = pattern::figure::Step<'a, Raft>;

/// If the logs conflict at more indexes than this, there is no room for commands, and cells only show terms.
const MOST_CONFLICTS: usize = 6;
/// A stale read stays in the caption until this many entries are committed after the write that it missed.
const STALE_READ_SHOWN_FOR: Index = 4;

#[derive(Clone, Default)]
pub(super) struct AlignedLogs {
    logs: Logs<Entry>,
    /// Gives each term the colour of its leader.
    leaders: Leaderships,
    disks: Disks,
    causes: Causes,
    stale_read: Option<StaleRead>,
}

/// A read that has missed a committed write.
#[derive(Clone)]
struct StaleRead {
    server: NodeId,
    /// The last index that the server had applied.
    applied: Index,
    result: String,
    missed_write: Op,
    missed_index: Index,
    cause: Option<String>,
}

impl Illustrator<Raft> for AlignedLogs {
    fn observe(&mut self, params: &Raft, cluster: &Cluster, step: &Step) {
        self.disks.observe(cluster, step.node, &mut self.logs);
        let commit_before = self.logs.commit();
        self.logs.observe(params, cluster, step.node);
        self.leaders.observe(params, cluster, step.node);
        self.causes.observe(params, cluster, step, &self.logs, commit_before);

        if let Some(read) = self.find_stale_read(params, cluster, step) {
            self.stale_read = Some(read);
        }
    }

    fn figure(&self, params: &Raft, cluster: &Cluster) -> Figure {
        let mut grid = self.leaders.recolour(self.logs.grid(params, cluster));
        let mut title = "Logs, aligned by index";
        mark_roles(&mut grid, params, cluster);
        if count_conflicts(&grid, params, cluster) > MOST_CONFLICTS {
            show_only_terms(&mut grid, cluster);
            title = "Terms of the log entries";
        }
        if let Some(read) = &self.stale_read {
            read.mark(&mut grid, cluster);
        }
        if let Some(leader) = self.causes.needlessly_deposed(params, cluster) {
            let term_column = grid.columns[0].key;
            let text = format!("{} deposed needlessly|deposed", cluster.name(leader));
            grid.outline(term_column, vec![leader.index()], text, Hue::Violation);
        }
        self.disks.mark(&mut grid, cluster);

        let figure = Figure::new(title, Content::Grid(grid), self.caption(params, cluster));
        let cause = (self.causes.of_violation(cluster))
            .or_else(|| self.stale_read.as_ref()?.cause.clone())
            .or_else(|| self.causes.of_outage(params, cluster));
        figure.with_cause(cause)
    }
}

impl AlignedLogs {
    /// The read that a leader has just served without a confirmation, if it has missed a committed write of the key.
    fn find_stale_read(&self, params: &Raft, cluster: &Cluster, step: &Step) -> Option<StaleRead> {
        let key = requested_read(step)?;
        let server = server(cluster, step.node)?;
        if !params.bypasses_log(Op::Get(key)) || !server.as_leader()?.reads.is_empty() {
            return None;
        }

        let writes_key = |entry: &Entry| matches!(entry.command.op, Op::Put(to, _) if to == key);
        let mut unapplied = self.logs.committed().filter(|(index, _)| *index > server.applied);
        let (missed_index, missed) = unapplied.rfind(|(_, entry)| writes_key(entry))?;
        let value = server.machine.get(key);
        Some(StaleRead {
            server: step.node,
            applied: server.applied,
            result: value.map_or("nothing".into(), |value| format!("{key}={value}")),
            missed_write: missed.command.op,
            missed_index,
            cause: self.causes.why_stale(params, cluster, step.node),
        })
    }

    /// The gravest thing that the picture shows, or else who leads.
    fn caption(&self, params: &Raft, cluster: &Cluster) -> String {
        let commit = self.logs.commit();
        let clients = cluster.ids().skip(params.nodes.into());
        (self.logs.violation(params, cluster))
            .or_else(|| self.stale_read.as_ref()?.caption(cluster, commit))
            .or_else(|| disks::caption(params, cluster, commit))
            .or_else(|| disruption(params, cluster, commit))
            .unwrap_or_else(|| leadership(params, cluster, clients))
    }
}

/// The key, if this event is a request to read one.
fn requested_read(step: &Step) -> Option<Key> {
    match step.event.as_ref()? {
        Event::Input(Input::Get(key))
        | Event::Message(_, Message::ClientRequest(Command { op: Op::Get(key), .. })) => Some(*key),
        _ => None,
    }
}

impl StaleRead {
    /// Outlines the entry that the read has seen, and all copies of the write that it has missed.
    fn mark(&self, grid: &mut Grid, cluster: &Cluster) {
        let text = format!("stale read: {}|stale read", self.result);
        grid.outline(self.applied.max(1), vec![self.server.index()], text, Hue::Violation);

        let has_write = |id: &NodeId| {
            let entry = cluster.disk(*id).log.entry(self.missed_index);
            entry.is_some_and(|entry| entry.command.op == self.missed_write)
        };
        let rows = collect(cluster.ids().filter(has_write).map(NodeId::index));
        grid.outline(self.missed_index, rows, "", Hue::Good);
    }

    fn caption(&self, cluster: &Cluster, commit: Index) -> Option<String> {
        if commit >= self.missed_index + STALE_READ_SHOWN_FOR {
            return None;
        }
        let StaleRead { result, missed_write, .. } = self;
        let name = cluster.name(self.server);
        Some(format!("Stale read: {name} returned {result} after {missed_write} was committed"))
    }
}

/// Labels pre-candidates, non-voters, and leaders whose reads wait for a quorum that they cannot reach.
fn mark_roles(grid: &mut Grid, params: &Raft, cluster: &Cluster) {
    for (id, row) in cluster.ids().zip(&mut grid.rows) {
        let Some(server) = server(cluster, id) else { continue };
        let voters = server.config.voters();
        let reached = reached_by(cluster, id, voters);
        match &server.role {
            Role::PreCandidate(_) => row.status = Some(("pre-vote".into(), Hue::Trying)),
            Role::Follower(_) if !voters.contains(id) => {
                row.status = Some(("non-voter".into(), Hue::Quiet));
            }
            Role::Leader(leader)
                if !leader.reads.is_empty()
                    && !cluster.is_paused(id)
                    && !server.config.commits(params, &leader.ranking, reached) =>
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

/// The number of indexes in the grid at which the servers have entries of different terms.
fn count_conflicts(grid: &Grid, params: &Raft, cluster: &Cluster) -> usize {
    let terms = |index| params.servers().filter_map(move |id| cluster.disk(id).log.term(index));
    let indexes = grid.columns.iter().skip(grid.fixed).map(|column| column.key);
    indexes.filter(|index| terms(*index).min() != terms(*index).max()).count()
}

/// Shows only the term of each entry, as the paper's Figure 7 does.
fn show_only_terms(grid: &mut Grid, cluster: &Cluster) {
    grid.letters = 1;
    for (id, row) in cluster.ids().zip(&mut grid.rows) {
        for (column, slot) in grid.columns.iter().zip(&mut row.cells).skip(grid.fixed) {
            if let (Some(cell), Some(entry)) = (slot, cluster.disk(id).log.entry(column.key)) {
                *cell = Cell::new(entry.term, cell.chip.hue, cell.chip.fill);
            }
        }
    }
}

/// The caption for a candidate whose term has deposed the leader, although it lacks committed entries.
fn disruption(params: &Raft, cluster: &Cluster, commit: Index) -> Option<String> {
    let replica = |id| params.replica(cluster, id);
    let candidates = params.servers().filter(|id| replica(*id).part == Part::Candidate);
    let candidate = candidates.max_by_key(|id| cluster.disk(*id).term)?;
    let Replica { term, voters, last, .. } = replica(candidate);

    let reaches_all = reached_by(cluster, candidate, voters) == voters;
    let cannot_win = last < commit && params.up_to_date_check;
    let has_leader = params.servers().any(|id| replica(id).part == Part::Leader);
    if !reaches_all || !cannot_win || has_leader {
        return None;
    }
    let name = cluster.name(candidate);
    Some(format!(
        "{name} has forced an election for term {term}, but cannot win it: its log is behind"
    ))
}

/// Describes Raft's logs to the grid that all replicated logs share.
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

    fn replica(&self, cluster: &Cluster, id: NodeId) -> Replica {
        let Disk { term, vote, log, .. } = cluster.disk(id);
        let server = server(cluster, id);
        let config = server.map_or_else(|| self.first_config(), |server| server.config);
        let part = server.map_or(Part::None, |server| match server.role {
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
            commit: server.map_or(0, |server| server.commit),
            last: log.last_index(),
        }
    }

    fn entry(disk: &Disk, index: u64) -> Option<(u64, Entry)> {
        disk.log.entry(index).map(|entry| (entry.term, *entry))
    }

    fn text(&self, entry: &Entry) -> String {
        match entry.command.op {
            op @ Op::Put(key, value @ ..100) => format!("{op}|{key}{value}|{key}{value}"),
            op @ Op::Put(key, value) => format!("{op}|{key}{value}|{key}"),
            Op::Get(key) => format!("get {key}|{key}?"),
            Op::Blank => "no-op|nop".into(),
            Op::Reconfigure(config) if config.is_joint() => "joint|C→".into(),
            Op::Reconfigure(_) => "config|C".into(),
        }
    }

    fn commits(&self, cluster: &Cluster, replica: &Replica, voters: NodeSet) -> bool {
        // A leader has voted for itself, so its vote identifies it.
        if replica.part == Part::Leader
            && let Some(server) = replica.vote.and_then(|id| server(cluster, id))
            && let Some(leader) = server.as_leader()
        {
            server.config.commits(self, &leader.ranking, voters)
        } else {
            voters.len() >= replica.needed
        }
    }
}
