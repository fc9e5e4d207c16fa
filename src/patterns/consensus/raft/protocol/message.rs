//! The messages of Raft. An RPC of Figure 2 is a request and a response here, and either can be lost.

use std::hash::{Hash, Hasher};

pub use super::extensions::rounds::Round;
use super::extensions::snapshot::Snapshot;
use super::log::{Conflict, Entry, Index, Position, Term};
use super::machine::{Answer, Command, Session};
use pattern::prelude::*;

/// A message between servers, or between a client and a server. `term` is the sender's `currentTerm`, except in
/// PreVote. The sender's address stands for the paper's `candidateId` and `leaderId`.
#[derive(Clone, Debug, Hash)]
pub enum Message {
    /// A candidate asks for a vote. `last` is its `lastLogIndex` and `lastLogTerm`.
    RequestVote { term: Term, last: Position, by_transfer: Extension<bool> },
    /// `granted` is `voteGranted`.
    RequestVoteResponse { term: Term, granted: bool },
    /// The leader replicates entries, or sends a heartbeat without any. `prev` is `prevLogIndex` and
    /// `prevLogTerm`, the entry before the new ones, and `commit` is `leaderCommit`.
    AppendEntries {
        term: Term,
        prev: Position,
        commit: Index,
        entries: Vec<Entry>,
        round: Extension<Round>,
    },
    /// The response to AppendEntries or InstallSnapshot. It echoes the request's `round`.
    AppendEntriesResponse { term: Term, result: AppendResult, round: Extension<Round> },
    /// A command from a client, or one that a server forwards to the leader.
    ClientRequest(Command),
    /// The response to the command with this session and serial number.
    ClientResponse { session: Session, serial: u32, reply: Reply },

    /// A server asks whether it would get a vote in `term`, which it has not entered yet.
    PreVote { term: Term, last: Position },
    /// `asked` is the term that the PreVote asked about.
    PreVoteResponse { term: Term, asked: Term, granted: bool },
    /// The leader sends its snapshot, in one piece.
    InstallSnapshot { term: Term, snapshot: Box<Snapshot> },
    /// The leader tells its successor to start an election.
    TimeoutNow { term: Term },
}

/// The paper's `success`, with enough detail that the leader need not remember which request it answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum AppendResult {
    /// The follower's log equals the leader's up to `index`. `entries` counts the acknowledged entries.
    Matched { index: Index, entries: u32 },
    /// The consistency check has failed at `prev_index`.
    Rejected { prev_index: Index, conflict: Conflict },
    /// The request's term is over.
    Deposed,
    /// The follower has installed a snapshot up to `index`, or had its content already.
    Installed { index: Index },
}

/// A server's response to a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Reply {
    /// The command has taken effect.
    Done(Answer),
    /// The server is not the leader, and names the leader if it knows one.
    NotLeader(Option<NodeId>),
}

/// A field of a message that only an extension fills. If it is empty, it does not affect the digest of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Extension<T>(pub Option<Box<T>>);

impl<T: Hash> Hash for Extension<T> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        if let Some(value) = &self.0 {
            value.hash(state);
        }
    }
}

impl Message {
    /// The sender's current term, if the message carries it.
    pub(super) fn term(&self) -> Option<Term> {
        match self {
            Message::RequestVote { term, .. }
            | Message::RequestVoteResponse { term, .. }
            | Message::AppendEntries { term, .. }
            | Message::AppendEntriesResponse { term, .. }
            | Message::PreVoteResponse { term, .. }
            | Message::InstallSnapshot { term, .. }
            | Message::TimeoutNow { term } => Some(*term),
            // The sender has not entered the term that it asks about, so the receiver must not adopt it.
            Message::PreVote { .. } => None,
            Message::ClientRequest(_) | Message::ClientResponse { .. } => None,
        }
    }
}

// How the picture tells messages apart: each kind has a name, a glyph and a tone. The first match counts.
kinds! {
    /// The kinds of message.
    pub enum Kind of Message {
        /// A candidate asks every other server for its vote when its election timeout has expired.
        Message::RequestVote { .. } => RequestVote, Wedge, Trying;
        /// A server votes for the candidate: its first vote in this term, for a log at least as up to
        /// date as its own.
        Message::RequestVoteResponse { granted: true, .. } => VoteGranted, Ring, Trying;
        /// A server denies its vote: it has voted for another, knows a higher term, or has the more
        /// up-to-date log.
        Message::RequestVoteResponse { granted: false, .. } => VoteDenied, BarredRing, Bad;
        /// The leader sends entries for a follower's log, with the index and term of the entry before
        /// them.
        Message::AppendEntries { entries, .. } if !entries.is_empty() =>
            AppendEntries, Dart, Leading;
        /// A follower has stored the entries: its log equals the leader's up to the index given.
        Message::AppendEntriesResponse { result: AppendResult::Matched { entries: 1.., .. }, .. } =>
            EntriesMatched, Ring, Leading;
        /// A follower does not have the entry before the leader's, or knows a higher term.
        Message::AppendEntriesResponse {
            result: AppendResult::Rejected { .. } | AppendResult::Deposed, ..
        } => EntriesRejected, BarredRing, Bad;
        /// An AppendEntries without entries: the leader keeps its followers from starting an election,
        /// and tells them what is committed.
        Message::AppendEntries { .. } => Heartbeat, Dot, Leading;
        /// A follower acknowledges a heartbeat.
        Message::AppendEntriesResponse { result: AppendResult::Matched { .. }, .. } =>
            HeartbeatResponse, Dot, Quiet;
        /// A client sends a command to the server that it believes is the leader, and retries until it gets
        /// a response.
        Message::ClientRequest(_) => ClientRequest, Square, Quiet;
        /// The leader has committed and applied the command, and responds to the client.
        Message::ClientResponse { reply: Reply::Done(_), .. } => ClientResponse, HollowSquare, Good;
        /// A server that is not the leader redirects the client to the leader that it knows.
        Message::ClientResponse { reply: Reply::NotLeader(_), .. } => NotLeader, HollowSquare, Bad;
        /// A server that has heard from no leader asks all others whether they would vote for it,
        /// before it starts an election.
        Message::PreVote { .. } => PreVote, Wedge, Quiet;
        /// A server would vote for the one that asks: it has not heard from a leader for the minimum
        /// election timeout either.
        Message::PreVoteResponse { granted: true, .. } => PreVoteGranted, Ring, Quiet;
        /// A server would not vote for the one that asks: it hears a leader, knows a higher term, or
        /// has the more up-to-date log.
        Message::PreVoteResponse { granted: false, .. } => PreVoteDenied, BarredRing, Bad;
        /// The leader sends its snapshot to a follower that needs entries which are already compacted.
        Message::InstallSnapshot { .. } => InstallSnapshot, Diamond, Leading;
        /// A follower has installed the leader's snapshot.
        Message::AppendEntriesResponse { result: AppendResult::Installed { .. }, .. } =>
            SnapshotInstalled, Ring, Leading;
        /// The leader tells its up-to-date successor to start an election immediately.
        Message::TimeoutNow { .. } => TimeoutNow, Wedge, Leading;
    }
}
