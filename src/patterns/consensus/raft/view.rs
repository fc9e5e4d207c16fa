//! What cards and the inspector show of nodes and messages. Fields have the names that the paper gives them.

use std::fmt::{self, Display, Formatter};

use super::client::{self, Client};
use super::leader::{Leader, Progress};
use super::log::{Base, Conflict, Entry, Index, Log, Position, Term};
use super::machine::{Command, Machine, Op, Session};
use super::message::{AppendResult, Extension, Message, Reply, Round};
use super::quorum::Config;
use super::server::{Role, Server, State};
use super::{Disk, Node, Raft};
use common::quorum::NodeSet;
use pattern::prelude::*;
use pattern::value::Value;

/// How many of the newest entries the inspector lists.
const LISTED_ENTRIES: usize = 32;

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Server(server) => server_state(server) as u8,
        Node::Client(client) if client.requests.is_idle() => client::State::Idle as u8,
        Node::Client(_) => client::State::Waiting as u8,
    }
}

pub(super) fn server_state(server: &Server) -> State {
    match server.role {
        Role::Follower(_) => State::Follower,
        Role::PreCandidate(_) => State::PreCandidate,
        Role::Candidate(..) => State::Candidate,
        Role::Leader(_) => State::Leader,
    }
}

pub(super) fn node(params: &Raft, node: &Node, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    match node {
        Node::Server(server) => show_server(params, server, disk, &mut view),
        Node::Client(client) => show_client(params, client, disk, &mut view),
    }
    view
}

/// The disk of a node that is down. Without a term and a log it is taken for a client's.
pub(super) fn disk(params: &Raft, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    if disk.term == 0 && disk.log.last_index() == 0 {
        view.field("last number", disk.serial);
    } else {
        show_disk(params, disk, 0, &mut view);
    }
    view
}

fn show_server(params: &Raft, server: &Server, disk: &Disk, view: &mut NodeView) {
    show_disk(params, disk, server.commit, view);
    view.field("commitIndex", server.commit);
    view.field("lastApplied", server.applied);

    let tally = |votes: &NodeSet| {
        let needed = server.config.votes_in_words(params);
        format!("{} ({} of {needed})", params.names(votes.iter()), votes.len())
    };
    match &server.role {
        Role::Follower(leader) => {
            view.field("leader", leader.map_or("unknown".into(), |leader| params.name(leader)));
        }
        Role::PreCandidate(votes) => view.field("pre-votes", tally(votes)),
        Role::Candidate(votes, _) => {
            common::fact!(view, votes.len() => "vote");
            view.field("votes", tally(votes));
        }
        Role::Leader(leader) => show_leader(params, leader, view),
    }

    view.field("state machine", &server.machine);
    if params.tunes() {
        let (shortest, longest) = server.tuning.election_timeout(params);
        view.field("election timeout", Value::Range(shortest, longest));
    }
    if server.config.is_joint() || server.config.members.len() < params.nodes {
        view.field("configuration", server.config);
    }
    if !server.proposals.is_empty() {
        let waiting = server.proposals.iter().map(|(_, proposal)| proposal.command.op);
        view.field("unanswered", join(waiting, " "));
    }
}

fn show_leader(params: &Raft, leader: &Leader, view: &mut NodeView) {
    let per_server = |index_of: fn(&Progress) -> Index| {
        let names = (0..).map(|id| params.name(NodeId(id)));
        let indexes = leader.progress.iter().map(index_of);
        join(names.zip(indexes).map(|(name, index)| format!("{name}: {index}")), ", ")
    };
    view.field("nextIndex", per_server(|progress| progress.next));
    view.field("matchIndex", per_server(|progress| progress.matched));
    if !leader.reads.is_empty() {
        view.field("reads", join(leader.reads.iter().map(|read| read.command.op), " "));
    }
    if !leader.ranking.is_empty() {
        view.field("by weight", params.names(leader.ranking.iter().copied()));
    }
    if let Some(successor) = leader.transferee {
        view.field("hands over to", params.name(successor));
    }
}

fn show_disk(params: &Raft, disk: &Disk, commit: Index, view: &mut NodeView) {
    let Disk { term, vote, log, snapshot, .. } = disk;
    common::fact!(view, "term {term}");
    common::fact!(view, if log.stall().is_some(), "disk stalled");
    view.field("currentTerm", term);
    view.field("votedFor", vote.map_or("nobody".into(), |vote| params.name(vote)));
    show_log(log, commit, view);
    if let Some(snapshot) = snapshot {
        let Base { index, term, .. } = snapshot.base;
        let state = &snapshot.machine;
        view.field("snapshot", format_args!("up to index {index} of term {term}: {state}"));
    }
}

fn show_log(log: &Log, commit: Index, view: &mut NodeView) {
    let omitted = log.last_index().saturating_sub(LISTED_ENTRIES as Index).max(log.base().index);
    let ellipsis = if omitted > 0 { "… " } else { "" };
    let entries = list_entries(log.from(omitted + 1, LISTED_ENTRIES));
    view.field("log", format_args!("{ellipsis}{entries}"));
    if log.storage.is_some() {
        view.field("synced up to", log.synced());
    }
    if log.stall().is_some() {
        view.field("disk", "stalled");
    }

    // The cells on the server's card. Their offsets count from 0.
    let offsets = log.base().index as usize..log.last_index() as usize;
    common::facts::log_tail(view, offsets, commit as usize, &|offset| {
        let entry = log.entry(offset as Index + 1).expect("it follows the snapshot");
        let text = match entry.command.op {
            Op::Put(..) => entry.command.op.to_string(),
            Op::Get(key) => format!("get {key}"),
            Op::Blank => "no-op".into(),
            Op::Reconfigure(_) => "config".into(),
        };
        (entry.term, text)
    });
}

fn show_client(params: &Raft, client: &Client, disk: &Disk, view: &mut NodeView) {
    if let Some(waiting) = client.requests.waiting() {
        view.field("waits for", waiting.command.op);
        view.field("times sent", waiting.attempts);
    }
    view.field("asks", params.name(client.target));
    view.field("last number", disk.serial);
    if !client.requests.queue().is_empty() {
        view.field("to do", join(client.requests.queue(), " "));
    }
}

/// A short label, and the message's fields.
pub(super) fn message(params: &Raft, message: &Message) -> MessageView {
    match message {
        Message::RequestVote { term, last, .. } | Message::PreVote { term, last } => {
            MessageView::new(
                format_args!("term {term}, log {last}"),
                &[("term", term), ("lastLogIndex", &last.index), ("lastLogTerm", &last.term)],
            )
        }
        Message::RequestVoteResponse { term, granted } => MessageView::new(
            format_args!("term {term}"),
            &[("term", term), ("voteGranted", granted)],
        ),
        Message::AppendEntries { term, prev, commit, entries, round } => {
            with_round(append_entries(*term, *prev, *commit, entries), round)
        }
        Message::AppendEntriesResponse { term, result, round } => {
            with_round(append_response(*term, *result), round)
        }
        Message::ClientRequest(Command { session, serial, op }) => MessageView::new(
            format_args!("{op}, number {serial}"),
            &[("command", op), ("session", &session_name(params, session)), ("number", serial)],
        ),
        Message::ClientResponse { session, serial, reply } => {
            let reply = match reply {
                Reply::Done(None) => format!("number {serial}"),
                Reply::Done(Some(value)) => format!("number {serial}, value {value}"),
                Reply::NotLeader(Some(leader)) => format!("try {}", params.name(*leader)),
                Reply::NotLeader(None) => "knows no leader".into(),
            };
            let session = session_name(params, session);
            MessageView::new(
                &reply,
                &[("session", &session), ("number", serial), ("reply", &reply)],
            )
        }
        Message::PreVoteResponse { term, asked, granted } => MessageView::new(
            format_args!("term {asked}"),
            &[("term", term), ("asked for", asked), ("voteGranted", granted)],
        ),
        Message::InstallSnapshot { term, snapshot } => {
            let Base { index, term: last_term, .. } = &snapshot.base;
            MessageView::new(
                format_args!("term {term}, up to {index}@{last_term}"),
                &[
                    ("term", term),
                    ("lastIncludedIndex", index),
                    ("lastIncludedTerm", last_term),
                    ("data", &snapshot.machine),
                ],
            )
        }
        Message::TimeoutNow { term } => {
            MessageView::new(format_args!("term {term}"), &[("term", term)])
        }
    }
}

fn append_entries(term: Term, prev: Position, commit: Index, entries: &[Entry]) -> MessageView {
    let listed = list_entries(entries.iter());
    let label = if entries.is_empty() {
        format!("term {term}, commit {commit}")
    } else {
        format!("term {term}, {listed} after {prev}")
    };
    let mut view = MessageView::new(label, &[("term", &term)]);
    view.field("prevLogIndex", prev.index);
    view.field("prevLogTerm", prev.term);
    view.field("entries", listed);
    view.field("leaderCommit", commit);
    view
}

fn append_response(term: Term, result: AppendResult) -> MessageView {
    let success = matches!(result, AppendResult::Matched { .. } | AppendResult::Installed { .. });
    let mut view = MessageView::new("", &[("term", &term), ("success", &success)]);
    view.label = match result {
        AppendResult::Matched { index, .. } | AppendResult::Installed { index } => {
            view.field("matchIndex", index);
            format!("term {term}, up to {index}")
        }
        AppendResult::Rejected { prev_index, conflict: Conflict { term: other, first } } => {
            view.field("prevLogIndex", prev_index);
            view.field("conflictTerm", other.map_or("none".into(), |other| other.to_string()));
            view.field("firstIndex", first);
            match other {
                Some(other) => format!("term {term}, {prev_index} is of term {other}"),
                None => format!("term {term}, log ends before {first}"),
            }
        }
        AppendResult::Deposed => format!("term {term} is newer"),
    };
    view
}

fn with_round(mut view: MessageView, round: &Extension<Round>) -> MessageView {
    if let Some(round) = &round.0 {
        view.field("round", round.number);
    }
    view
}

fn session_name(params: &Raft, session: &Session) -> String {
    let client = params.name(session.client);
    match session.number {
        0 => client,
        number => format!("{client}, command {number}"),
    }
}

/// Entries with their terms: `x=1@2 y=2@2`.
fn list_entries<'a>(entries: impl ExactSizeIterator<Item = &'a Entry>) -> String {
    if entries.len() == 0 {
        return "none".into();
    }
    join(
        entries.map(|entry| fmt::from_fn(|f| write!(f, "{}@{}", entry.command.op, entry.term))),
        " ",
    )
}

impl Raft {
    /// `n0 n2 n3`.
    pub(super) fn names(&self, nodes: impl IntoIterator<Item = NodeId>) -> String {
        join(nodes.into_iter().map(|node| self.name(node)), " ")
    }

    pub(super) fn names_or(&self, nodes: NodeSet, if_empty: &str) -> String {
        if nodes.is_empty() { if_empty.into() } else { self.names(nodes.iter()) }
    }
}

impl Config {
    /// How many votes elect a leader: `3`, or in joint consensus `3, and 2 of n2 n3 n4`.
    pub(super) fn votes_in_words(self, params: &Raft) -> String {
        let needed = params.votes_needed(self.members.len());
        if !self.is_joint() {
            return needed.to_string();
        }
        let of_next = params.votes_needed(self.next.len());
        format!("{needed}, and {of_next} of {}", params.names(self.next.iter()))
    }
}

impl Display for Op {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Op::Put(key, value) => write!(f, "{key}={value}"),
            Op::Get(key) => write!(f, "{key}?"),
            Op::Blank => f.write_str("blank"),
            Op::Reconfigure(config) => config.fmt(f),
        }
    }
}

/// `members n0 n1 n2`, or in joint consensus `members n0 n1 n2 and n2 n3 n4`.
impl Display for Config {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let names = |group: NodeSet| join(group.iter().map(|id| format!("n{}", id.0)), " ");
        write!(f, "members {}", join(self.groups().map(names), " and "))
    }
}

impl Display for Position {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "{}@{}", self.index, self.term)
    }
}

impl Display for Machine {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        if self.store.is_empty() {
            return f.write_str("empty");
        }
        f.write_str(&join(self.store.iter().map(|(key, value)| format!("{key}={value}")), " "))
    }
}
