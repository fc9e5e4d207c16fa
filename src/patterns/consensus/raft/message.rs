//! The messages of Raft: their kinds and their words.

use std::hash::{Hash, Hasher};

use super::Raft;
use super::log::{Base, Conflict, Entry, Index, Position, Term, in_words};
use super::machine::{Answer, Command, Session};
use super::snapshot::Snapshot;
use pattern::prelude::*;

/// A message between servers, or between a client and a server. Its [`Kind`] says who sends it, when
/// and why. Servers say in which term they are: whoever is behind learns it from that.
#[derive(Clone, Debug, Hash)]
pub enum Message {
    /// With the candidate's last entry, and whether this is a leadership transfer.
    RequestVote { term: Term, last: Position, by_transfer: Extension<bool> },
    /// Whether the candidate has the vote.
    RequestVoteResponse { term: Term, granted: bool },
    /// With the entry just before the new ones, which the follower must have too, and up to where
    /// the leader knows its log to be committed.
    AppendEntries {
        term: Term,
        prev: Position,
        commit: Index,
        entries: Vec<Entry>,
        round: Extension<Round>,
    },
    /// With the round of the message that it answers.
    AppendEntriesResponse { term: Term, result: AppendResult, round: Extension<Round> },
    /// Of a client, or passed on by a server that was given the command.
    ClientRequest(Command),
    /// To the command of this number within its session.
    ClientResponse { session: Session, serial: u32, reply: Reply },
    /// With the term that the server would stand for, and its last entry.
    PreVote { term: Term, last: Position },
    /// With the term that was asked about, and whether the server would get the vote.
    PreVoteResponse { term: Term, asked: Term, granted: bool },
    /// With the snapshot in one piece.
    InstallSnapshot { term: Term, snapshot: Box<Snapshot> },
    /// In the leader's own term.
    TimeoutNow { term: Term },
}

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

/// An optional field of a message, which only some parameters and inputs use. If it is absent, it does not
/// affect the digest.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Extension<T>(pub Option<Box<T>>);

impl<T: Hash> Hash for Extension<T> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.0.iter().for_each(|rider| rider.hash(state));
    }
}

/// The round that an AppendEntries and its response carry. A response confirms that the sender was still the
/// leader when the round began.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Round {
    /// Its number within the term.
    pub(super) number: u64,
    /// When this message of it was sent, by the leader's clock.
    pub(super) sent: Time,
    /// The message's number among those to this follower.
    pub(super) serial: u64,
    /// From the leader: the last round-trip time. From the follower: the heartbeat interval that it asks for.
    /// Zero if unknown.
    pub(super) span: Duration,
    /// The leader's current heartbeat interval.
    pub(super) every: Duration,
}

/// A follower's response to entries or a snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum AppendResult {
    /// The follower's log equals the leader's up to an index; with how many entries the message had.
    Matched { index: Index, entries: u32 },
    /// The consistency check has failed at this index, by which the leader recognises stale responses.
    Rejected { prev_index: Index, conflict: Conflict },
    /// The leader's term is over.
    Deposed,
    /// The follower has installed a snapshot up to this index, or had its content already.
    Installed { index: Index },
}

/// What a server answers to a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Reply {
    /// It is committed and applied.
    Done(Answer),
    /// The server does not lead; the server that does, as far as it knows.
    NotLeader(Option<NodeId>),
}

impl Message {
    /// The term that the message carries, if it is between servers.
    pub(super) fn term(&self) -> Option<Term> {
        match self {
            Message::RequestVote { term, .. }
            | Message::RequestVoteResponse { term, .. }
            | Message::PreVoteResponse { term, .. }
            | Message::InstallSnapshot { term, .. }
            | Message::TimeoutNow { term }
            | Message::AppendEntries { term, .. }
            | Message::AppendEntriesResponse { term, .. } => Some(*term),
            // Nobody is in the term that this asks about.
            Message::PreVote { .. } => None,
            // Clients know no terms.
            Message::ClientRequest(_) | Message::ClientResponse { .. } => None,
        }
    }

    /// One short line, and every field by the name that the paper gives it. A place in a log is written
    /// `index@term`, as is a command in its place.
    pub(super) fn describe(&self, rules: &Raft) -> MessageView {
        match self {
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
            Message::PreVoteResponse { term, asked, granted } => MessageView::new(
                format_args!("term {asked}"),
                &[("term", term), ("asked for", asked), ("voteGranted", granted)],
            ),
            Message::TimeoutNow { term } => {
                MessageView::new(format_args!("term {term}"), &[("term", term)])
            }
            Message::InstallSnapshot { term, snapshot } => {
                let Base { index, term: last, .. } = &snapshot.base;
                MessageView::new(
                    format_args!("term {term}, up to {index}@{last}"),
                    &[
                        ("term", term),
                        ("lastIncludedIndex", index),
                        ("lastIncludedTerm", last),
                        ("data", &snapshot.machine),
                    ],
                )
            }
            Message::AppendEntries { term, prev, commit, entries, round } => {
                let words = in_words(entries.iter());
                let label = match entries.is_empty() {
                    true => format!("term {term}, commit {commit}"),
                    false => format!("term {term}, {words} after {prev}"),
                };
                let mut view = MessageView::new(label, &[("term", term)]);
                view.field("prevLogIndex", prev.index);
                view.field("prevLogTerm", prev.term);
                view.field("entries", words);
                view.field("leaderCommit", commit);
                round.0.iter().for_each(|round| view.field("round", round.number));
                view
            }
            Message::AppendEntriesResponse { term, result, round } => {
                let success =
                    !matches!(result, AppendResult::Rejected { .. } | AppendResult::Deposed);
                let mut view = MessageView::new("", &[("term", term), ("success", &success)]);
                view.label = match result {
                    AppendResult::Matched { index, .. } | AppendResult::Installed { index } => {
                        view.field("matchIndex", index);
                        format!("term {term}, up to {index}")
                    }
                    AppendResult::Rejected {
                        prev_index,
                        conflict: Conflict { term: other, first },
                    } => {
                        let known = other.map_or("none".into(), |it| it.to_string());
                        view.field("prevLogIndex", prev_index);
                        view.field("conflictTerm", known);
                        view.field("firstIndex", first);
                        match other {
                            Some(other) => format!("term {term}, {prev_index} is of term {other}"),
                            None => format!("term {term}, log ends before {first}"),
                        }
                    }
                    AppendResult::Deposed => format!("term {term} is newer"),
                };
                round.0.iter().for_each(|round| view.field("round", round.number));
                view
            }
            Message::ClientRequest(Command { session, serial, op }) => MessageView::new(
                format_args!("{op}, number {serial}"),
                &[("command", op), ("session", &session.in_words(rules)), ("number", serial)],
            ),
            Message::ClientResponse { session, serial, reply } => {
                let reply = match reply {
                    Reply::Done(None) => format!("number {serial}"),
                    Reply::Done(Some(value)) => format!("number {serial}, value {value}"),
                    Reply::NotLeader(Some(leader)) => format!("try {}", rules.name(*leader)),
                    Reply::NotLeader(None) => "knows no leader".into(),
                };
                let session = session.in_words(rules);
                MessageView::new(
                    &reply,
                    &[("session", &session), ("number", serial), ("reply", &reply)],
                )
            }
        }
    }
}

impl Session {
    fn in_words(self, rules: &Raft) -> String {
        let client = rules.name(self.client);
        match self.number {
            0 => client,
            number => format!("{client}, command {number}"),
        }
    }
}
