//! Raft's rules for votes and pre-votes. The pattern `raft` and the [replicated log](super::replicated) of
//! services both elect their leaders by them.
//!
//! After D. Ongaro: *Consensus: Bridging Theory and Practice*, 2014, sections 3.4, 3.6.1 and 9.6.

use kernel::ids::NodeId;

/// The term of the last entry of a log, and its index. A log with a higher pair has everything that may be
/// committed in the other one.
pub type LogEnd = (u64, u64);

/// What a server has on its disk when it is asked for a vote.
#[derive(Clone, Copy)]
pub struct Voter {
    /// Its current term.
    pub term: u64,
    /// Whom it has voted for in that term.
    pub vote: Option<NodeId>,
    /// The end of its log.
    pub end: LogEnd,
}

/// A server that wants to lead a term.
#[derive(Clone, Copy)]
pub struct Candidacy {
    /// The server.
    pub candidate: NodeId,
    /// The term of the election.
    pub term: u64,
    /// The end of its log.
    pub end: LogEnd,
}

impl Voter {
    /// A server has one vote in each term, for a log that is at least as up to date as its own. The same
    /// candidate gets it again.
    pub fn grants_vote(self, asked: Candidacy) -> bool {
        let is_free = self.vote.is_none_or(|other| other == asked.candidate);
        (asked.term > self.term || asked.term == self.term && is_free) && asked.end >= self.end
    }

    /// A pre-vote promises nothing. It says that the server would vote for the candidate, and has not heard
    /// from a leader for the minimum election timeout.
    pub fn grants_pre_vote(self, asked: Candidacy, hears_a_leader: bool) -> bool {
        !hears_a_leader && self.grants_vote(asked)
    }
}
