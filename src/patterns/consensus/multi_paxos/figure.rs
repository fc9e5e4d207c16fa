//! The figure of Multi-Paxos: what each server has accepted for each slot, and the gaps that block execution.

use super::server::State;
use super::{Cluster, Command, Disk, MultiPaxos, Node};
use crate::leaderships::Leaderships;
use common::logs::{Logs, Part, Replica, Replicated, Words, leadership};
use common::quorum::{NodeSet, first, majority};
use kernel::history::Call;
use pattern::figure::grid::{Cell, Grid};
use pattern::figure::{Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

#[derive(Clone, Default)]
pub(super) struct Slots {
    logs: Logs<Command>,
    leaders: Leaderships,
}

/// Describes the log to the grid that all replicated logs share. Of a text `long|short`, the first that fits is drawn.
impl Replicated for MultiPaxos {
    type Content = Command;
    const WORDS: Words = Words {
        term: "ballot",
        index: "slot",
        first: 1,
        commit: "decide",
        committed: "decided",
        cursor: "executed up to here|executed",
        vote: "promise|for",
        letters: 5,
    };

    fn replicas(&self) -> u16 {
        self.servers
    }

    fn replica(&self, cluster: &Cluster, id: NodeId) -> Replica {
        let Disk { promised, log, decided, .. } = cluster.disk(id);
        let part = match cluster.node(id) {
            Some(Node::Server(server)) => match server.state {
                State::Following => Part::Follower,
                State::Preparing => Part::Candidate,
                State::Leading => Part::Leader,
            },
            Some(Node::Client(_)) | None => Part::None,
        };
        Replica {
            part,
            term: (*promised).into(),
            vote: (*promised > 0).then(|| self.leader_of(*promised)),
            voters: first(self.servers),
            needed: majority(self.servers),
            base: 0,
            commit: (*decided).into(),
            last: log.len() as u64,
        }
    }

    fn entry(disk: &Disk, index: u64) -> Option<(u64, Command)> {
        let proposal = disk.log.get(index.checked_sub(1)? as usize)?.as_ref()?;
        Some((proposal.ballot.into(), proposal.command.clone()))
    }

    fn text(&self, command: &Command) -> String {
        match &command.call {
            Some(Call::Write(key, value)) => format!("{key}={value}|{key}{value}|{key}"),
            Some(call) => format!("{call}|{}?", call.key()),
            None => "no-op|nop".into(),
        }
    }

    fn commits(&self, _: &Cluster, leader: &Replica, voters: NodeSet) -> bool {
        // Without the safeguard `majorities`, a leader needs no other server.
        let decides_alone = !self.majorities && leader.part == Part::Leader;
        voters.len() >= if decides_alone { 1 } else { leader.needed }
    }
}

impl Illustrator<MultiPaxos> for Slots {
    fn observe(&mut self, params: &MultiPaxos, cluster: &Cluster, step: &Step<MultiPaxos>) {
        self.logs.observe(params, cluster, step.node);
        self.leaders.observe(params, cluster, step.node);
    }

    fn figure(&self, params: &MultiPaxos, cluster: &Cluster) -> Figure {
        let mut grid = self.leaders.recolour(self.logs.grid(params, cluster));
        let mut caption = self.logs.violation(params, cluster);
        for id in first(params.servers).iter() {
            caption = caption.or(mark_gap(&mut grid, cluster, id));
        }
        let clients = cluster.ids().skip(params.servers.into());
        let caption = caption.unwrap_or_else(|| leadership(params, cluster, clients));
        Figure::new("Accepted commands by slot", Content::Grid(grid), caption)
    }
}

/// Marks a gap in a server's first undecided slot. Returns a caption if that server leads, since nobody else fills it.
fn mark_gap(grid: &mut Grid, cluster: &Cluster, id: NodeId) -> Option<String> {
    let Disk { log, decided, .. } = cluster.disk(id);
    if log.get(*decided as usize)?.is_some() {
        return None;
    }
    let slot = u64::from(*decided) + 1;
    if let Some(cell) = grid.slot(id.index(), slot) {
        *cell = Some(Cell::new("gap", Hue::Bad, Fill::Dashed));
    }

    if !matches!(cluster.node(id)?, Node::Server(server) if server.leads()) {
        return None;
    }
    grid.outline(slot, vec![id.index()], "gap blocks execution|gap blocks", Hue::Violation);
    let name = cluster.name(id);
    Some(format!("{name} has left slot {slot} empty, so no later command can be executed"))
}
