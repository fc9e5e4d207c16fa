//! The figure's line about the cause: why a term has two leaders, a committed entry is lost, a read is stale, or
//! nothing is committed.
//!
//! The logs show the harm, but not who voted for whom, or how many copies an entry had when it was committed. So
//! `observe` remembers the latest elections, commits and crashes, and the `why_` functions explain the harm by them.

use super::{Cluster, Step};
use crate::raft::log::{Entry, Index, Term};
use crate::raft::machine::Op;
use crate::raft::properties::server;
use crate::raft::server::{Role, Server};
use crate::raft::{MAX_SERVERS, Raft, Reads, Switch};
use common::logs::Logs;
use common::quorum::{NodeSet, majority, reached_by};
use common::steps::named;
use pattern::prelude::*;

/// How many elections and commits are remembered: as many as the logs remember committed entries.
const REMEMBERED: usize = 24;
/// For this many heartbeat intervals, the figure says why a leader was deposed. An election takes a few.
const DEPOSED_FOR: u64 = 10;

#[derive(Clone, Default)]
pub(super) struct Causes {
    /// The votes that each server had collected at its last event.
    votes: [NodeSet; MAX_SERVERS],
    /// The servers that believe they are the leader.
    leaders: NodeSet,
    elections: Vec<Election>,
    commits: Vec<Commit>,
    /// How each server has last lost entries in a crash.
    losses: [Option<Loss>; MAX_SERVERS],
    split_brain: Option<SplitBrain>,
    /// Why the first committed entry was contradicted.
    cause_of_loss: Option<String>,
    deposed: Option<Deposed>,
}

#[derive(Clone, Copy)]
struct Election {
    winner: NodeId,
    term: Term,
    votes: NodeSet,
    /// The voters as far as the winner knew.
    voters: NodeSet,
}

/// An entry at the moment of its commit.
#[derive(Clone, Copy)]
struct Commit {
    index: Index,
    holders: NodeSet,
    /// How many of the holders had it on disk.
    synced: usize,
    voters: u16,
    /// The term of the leader, if it has committed no entry of that term along with this one (Figure 8).
    inherited_in: Option<Term>,
}

/// Why a server has fewer entries after a crash.
#[derive(Clone, Copy)]
enum Loss {
    WholeDisk,
    Damaged,
    Unsynced,
}

/// The last term that had two leaders.
#[derive(Clone)]
struct SplitBrain {
    term: Term,
    cause: String,
}

/// A working leader that has had to step down.
#[derive(Clone)]
struct Deposed {
    leader: NodeId,
    cause: String,
    shown_until: Time,
}

/// Recording elections, commits and crashes as they happen.
impl Causes {
    /// Records an event that `logs` has already seen. `commit_before` is the commit index before that event.
    pub(super) fn observe(
        &mut self,
        params: &Raft,
        cluster: &Cluster,
        step: &Step,
        logs: &Logs<Entry>,
        commit_before: Index,
    ) {
        let id = step.node;
        // Clients, whose ids follow those of the servers, have no part in any cause.
        if id.0 >= params.nodes {
            return;
        }

        if let Some(server) = server(cluster, id) {
            self.observe_role(params, cluster, step, server);
            for (index, entry) in logs.committed().filter(|(index, _)| *index > commit_before) {
                remember(&mut self.commits, Commit::new(params, cluster, id, server, index, entry));
            }
        } else {
            self.observe_crash(cluster, id);
        }

        if self.cause_of_loss.is_none() {
            self.cause_of_loss = self.why_lost(params, cluster, logs);
        }
    }

    /// Records an election that a server has just won, or why it has just ceased to lead.
    fn observe_role(&mut self, params: &Raft, cluster: &Cluster, step: &Step, server: &Server) {
        let id = step.node;
        let collected =
            if let Role::Candidate(votes, _) = server.role { votes } else { NodeSet::of(id) };
        let mut votes = std::mem::replace(&mut self.votes[id.index()], collected);

        let was_leader = self.leaders.contains(id);
        if server.leads() && !was_leader {
            // The deciding vote came with this event.
            votes.insert(step.received().map_or(id, |(voter, _)| voter));
            let term = cluster.disk(id).term;
            let election = Election { winner: id, term, votes, voters: server.config.voters() };
            let is_rival = |other: &&Election| other.term == term && other.winner != id;
            if let Some(rival) = self.elections.iter().rfind(is_rival) {
                let cause = why_split_brain(cluster, rival, &election);
                self.split_brain = Some(SplitBrain { term, cause });
            }
            remember(&mut self.elections, election);
            self.leaders.insert(id);
        } else if was_leader && !server.leads() {
            self.leaders.remove(id);
            // There is no outage to explain while another server leads.
            let cause =
                if self.leaders.is_empty() { why_deposed(cluster, id, server) } else { None };
            let shown_until = cluster.now + params.heartbeat * DEPOSED_FOR;
            self.deposed = cause.map(|cause| Deposed { leader: id, cause, shown_until });
        }
    }

    fn observe_crash(&mut self, cluster: &Cluster, id: NodeId) {
        let disk = cluster.disk(id);
        let loss = match disk.log.recoverable() {
            0 if disk.term == 0 && disk.log.last_index() == 0 => Some(Loss::WholeDisk),
            kept if kept < disk.log.synced() => Some(Loss::Damaged),
            kept if kept < disk.log.last_index() => Some(Loss::Unsynced),
            _ => None,
        };
        self.losses[id.index()] = loss.or(self.losses[id.index()]);
        self.leaders.remove(id);
    }
}

impl Commit {
    /// The commit of an entry by the server with this `id`.
    fn new(
        params: &Raft,
        cluster: &Cluster,
        id: NodeId,
        server: &Server,
        index: Index,
        entry: &Entry,
    ) -> Commit {
        let has_entry = |id: &NodeId| cluster.disk(*id).log.entry(index) == Some(entry);
        let holders: NodeSet = params.servers().filter(has_entry).collect();
        let synced = holders.iter().filter(|id| cluster.disk(*id).log.synced() >= index).count();
        let disk = cluster.disk(id);
        let is_inherited =
            server.leads() && disk.log.term(server.commit).is_some_and(|term| term < disk.term);
        let voters = server.config.voters().len();
        Commit { index, holders, synced, voters, inherited_in: is_inherited.then_some(disk.term) }
    }
}

fn remember<T>(latest: &mut Vec<T>, item: T) {
    latest.push(item);
    latest.drain(..latest.len().saturating_sub(REMEMBERED));
}

/// The explanations.
impl Causes {
    /// Why the logs show two leaders of a term or a lost entry, if they do.
    pub(super) fn of_violation(&self, cluster: &Cluster) -> Option<String> {
        let leaders_of =
            |term| self.leaders.iter().filter(|id| cluster.disk(*id).term == term).count();
        match &self.split_brain {
            Some(split) if leaders_of(split.term) > 1 => Some(split.cause.clone()),
            _ => self.cause_of_loss.clone(),
        }
    }

    /// Why nothing is committed, or was not a moment ago, although a majority is connected.
    pub(super) fn of_outage(&self, params: &Raft, cluster: &Cluster) -> Option<String> {
        self.why_not_replaced(params, cluster)
            .or_else(|| Some(self.recently_deposed(cluster)?.cause.clone()))
    }

    /// The leader that an election has just deposed, although PreVote promises to prevent that.
    pub(super) fn needlessly_deposed(&self, params: &Raft, cluster: &Cluster) -> Option<NodeId> {
        let deposed = self.recently_deposed(cluster)?;
        let skips_pre_vote = params.pre_vote == Switch::On && !params.asks_first;
        skips_pre_vote.then_some(deposed.leader)
    }

    fn recently_deposed(&self, cluster: &Cluster) -> Option<&Deposed> {
        self.deposed.as_ref().filter(|deposed| cluster.now < deposed.shown_until)
    }

    /// Why a committed entry is lost: the first of Raft's rules and assumptions that was broken for it.
    fn why_lost(&self, params: &Raft, cluster: &Cluster, logs: &Logs<Entry>) -> Option<String> {
        let (index, entry) = logs.conflict()?;
        let Commit { holders, synced, voters, inherited_in, .. } =
            *self.commits.iter().rfind(|commit| commit.index == index)?;
        let op = match entry.command.op {
            Op::Get(key) => format!("a read of {key}"),
            op => op.to_string(),
        };
        let has_entry = |id: &NodeId| cluster.disk(*id).log.entry(index) == Some(entry);

        // The quorum was too small.
        if !params.majority && holders.len() < majority(voters) {
            return Some(format!(
                "{op} was committed with {} of {voters} copies, which is no majority",
                holders.len()
            ));
        }

        // A disk has lost a copy that the quorum included.
        let mut former_holders = holders.iter().filter(|id| !has_entry(id));
        if let Some((name, loss)) =
            former_holders.find_map(|id| Some((cluster.name(id), self.losses[id.index()]?)))
        {
            return Some(match loss {
                Loss::WholeDisk => format!(
                    "{name} lost its disk, and with it a copy of {op} that the commit had counted"
                ),
                Loss::Damaged => format!(
                    "{name} discarded its damaged copy of {op}, which the commit had counted"
                ),
                Loss::Unsynced => format!(
                    "{op} was committed when {synced} of {voters} had synced it, and {name} then lost power"
                ),
            });
        }

        // A leader has counted the replicas of an earlier term's entry (Figure 8).
        if let Some(term) = inherited_in {
            return Some(format!(
                "{op} is of term {}, but was committed in term {term} by counting its copies",
                entry.term
            ));
        }

        // A server with the entry has voted for one without it.
        let Election { winner, votes, .. } = *self.elections.last()?;
        if !params.up_to_date_check
            && !has_entry(&winner)
            && let Some(voter) = votes.iter().find(has_entry)
        {
            let [voter, winner] = [voter, winner].map(|id| cluster.name(id));
            return Some(format!(
                "{voter} had {op}, but voted for {winner} without checking that its log is up to date"
            ));
        }

        // A follower has committed another entry at this index.
        let has_committed = |id| server(cluster, id).is_some_and(|server| server.commit >= index);
        if !params.log_matching
            && let Some(id) = params.servers().find(|id| !has_entry(id) && has_committed(*id))
        {
            return Some(format!(
                "without the consistency check, {} took its own entry {index} for the leader's",
                cluster.name(id)
            ));
        }

        self.split_brain.as_ref().map(|split| split.cause.clone())
    }

    /// Why a server that has just served a read by itself has missed a write.
    pub(super) fn why_stale(&self, params: &Raft, cluster: &Cluster, id: NodeId) -> Option<String> {
        let Election { winner, term, .. } =
            *self.elections.iter().rfind(|election| election.winner != id)?;
        let basis = if params.reads != Reads::Lease || !params.confirms_reads {
            "read without confirming that it still leads"
        } else if cluster.monotonic(id) < cluster.now {
            "still had its lease by its slow clock"
        } else {
            "still had its lease by its own clock"
        };
        let [reader, winner] = [id, winner].map(|id| cluster.name(id));
        Some(format!("{reader} {basis}, but {winner} had won term {term}"))
    }

    /// Why nobody replaces the only leader, although it has no quorum: the servers that still hear it deny every
    /// pre-vote, and the others have no majority without them.
    fn why_not_replaced(&self, params: &Raft, cluster: &Cluster) -> Option<String> {
        let leader = self.leaders.iter().next()?;
        let voters = server(cluster, leader)?.config.voters();
        let needed = majority(voters.len());
        // The loyal servers are those that still exchange messages with the leader.
        let loyal = reached_by(cluster, leader, voters);
        if self.leaders.len() > 1 || loyal.len() >= needed {
            return None;
        }

        let can_win = |id| reached_by(cluster, id, voters).without(loyal).len() >= needed;
        let is_pre_candidate = |id| {
            server(cluster, id).is_some_and(|server| matches!(server.role, Role::PreCandidate(_)))
        };
        if voters.without(loyal).iter().any(can_win) || !params.servers().any(is_pre_candidate) {
            return None;
        }

        // The server to blame is a loyal one that is connected with a majority.
        let hub = loyal.iter().find(|id| reached_by(cluster, *id, voters).len() >= needed)?;
        let [hub, leader] = [hub, leader].map(|id| cluster.name(id));
        Some(format!(
            "{hub} still hears {leader}, so it denies the pre-votes that would replace it"
        ))
    }
}

/// Why two servers have won the same term: somebody voted twice, or their quorums do not overlap.
fn why_split_brain(cluster: &Cluster, first: &Election, second: &Election) -> String {
    let [one, other] = [first, second].map(|election| cluster.name(election.winner));
    let voted_twice = first.votes.and(second.votes);
    if !voted_twice.is_empty() {
        return format!(
            "{} voted for {one}, forgot that in a crash, and voted for {other} too",
            named(cluster, voted_twice.iter())
        );
    }

    let [votes, other_votes] = [first, second]
        .map(|election| format!("{} of {}", election.votes.len(), election.voters.len()));
    let reason = if first.voters == second.voters {
        "these quorums do not overlap"
    } else {
        "their configurations differ"
    };
    format!("{one} won with {votes} votes and {other} with {other_votes}: {reason}")
}

/// Why a leader has just stepped down, if it was a candidate's term and not the lack of a quorum.
fn why_deposed(cluster: &Cluster, id: NodeId, deposed: &Server) -> Option<String> {
    let term = cluster.disk(id).term;
    let voters = deposed.config.voters();
    let reached = reached_by(cluster, id, voters).len();
    if reached < majority(voters.len()) {
        return None;
    }

    // A candidate of a leadership transfer has not timed out.
    let has_timed_out = |other: &NodeId| {
        let role = server(cluster, *other).map(|server| &server.role);
        cluster.disk(*other).term == term && matches!(role, Some(Role::Candidate(_, false)))
    };
    let candidate = voters.iter().find(has_timed_out)?;
    let [candidate, leader] = [candidate, id].map(|id| cluster.name(id));
    Some(format!(
        "{candidate} timed out, and its term {term} deposed {leader}, which reached {reached} of {}",
        voters.len()
    ))
}
