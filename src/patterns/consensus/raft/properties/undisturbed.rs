//! The promise of PreVote (dissertation 9.6): no server starts an election while a majority hears the leader.
//!
//! Pre-votes are granted at different moments. So an election only counts as a violation if the same majority has
//! heard the leader without a break, from the candidate's first request for that term until the election. A follower
//! "hears" a leader for the minimum election timeout after each message, by its own clock.
//!
//! The majority is one of the members that the candidate knows when it starts the election, because those are the
//! ones that it asks. An election for a leadership transfer is never a violation.

use super::{Audit, Cluster, PerServer, server};
use crate::raft::Raft;
use crate::raft::log::Term;
use crate::raft::quorum::Config;
use crate::raft::server::{Role, Server};
use common::quorum::NodeSet;
use pattern::prelude::*;

#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Memory {
    /// The leader that each server hears. A leader hears itself.
    hears: PerServer<Option<Leadership>>,
    /// The latest campaign of each server.
    campaigns: PerServer<Campaign>,
}

#[derive(Clone, Copy, Debug, PartialEq, Hash)]
struct Leadership {
    leader: NodeId,
    term: Term,
}

/// A server's attempt to win a term, from its first pre-vote on.
#[derive(Clone, Copy, Debug, Default, Hash)]
struct Campaign {
    term: Term,
    /// The leader that a majority heard when the campaign began. It is cleared once the election is judged.
    leader: Option<NodeId>,
    /// The servers that have heard that leader ever since.
    loyal: NodeSet,
}

pub fn check(params: &Raft, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let memory = &mut audit.undisturbed;
    let Some(server) = server(cluster, id) else { return Ok(()) };
    let current_term = cluster.disk(id).term;
    memory.update_hearing(id, server, current_term);

    let term = match server.role {
        Role::PreCandidate(_) => current_term + 1,
        Role::Candidate(..) => current_term,
        Role::Follower(_) | Role::Leader(_) => return Ok(()),
    };
    if memory.campaigns[id.index()].term != term {
        memory.campaigns[id.index()] = memory.campaign(params, cluster, server.config, term);
    }

    let campaign = &mut memory.campaigns[id.index()];
    if let Role::Candidate(_, by_transfer) = server.role
        && !by_transfer
        && let Some(leader) = campaign.leader.take()
        && has_quorum(params, cluster, server.config, leader, campaign.loyal)
    {
        let [name, leader] = [id, leader].map(|id| cluster.name(id));
        let loyal = campaign.loyal.len();
        return cluster.violation(format!(
            "{name} starts an election for term {term}, though {loyal} servers hear the leader {leader}"
        ));
    }
    Ok(())
}

/// Whether a server asks for pre-votes while a majority hears a leader.
pub fn is_exercised(_: &Raft, audit: &Audit, _: &Cluster, id: NodeId) -> bool {
    audit.undisturbed.campaigns.get(id.index()).is_some_and(|campaign| campaign.leader.is_some())
}

impl Memory {
    /// A server that loses or changes its leader stops counting against the campaigns that are under way.
    fn update_hearing(&mut self, id: NodeId, server: &Server, term: Term) {
        let leader = server.known_leader(id).filter(|leader| *leader == id || server.leader_seen);
        let hears = leader.map(|leader| Leadership { leader, term });
        if self.hears[id.index()] != hears {
            self.hears[id.index()] = hears;
            for campaign in &mut self.campaigns {
                campaign.loyal.remove(id);
            }
        }
    }

    /// A new campaign, with the leader that a majority hears at this moment, if there is one.
    fn campaign(&self, params: &Raft, cluster: &Cluster, config: Config, term: Term) -> Campaign {
        for leader in params.servers() {
            let Some(leadership) = self.hears[leader.index()] else { continue };
            let hears_it = |id: &NodeId| self.hears[id.index()] == Some(leadership);
            let loyal = params.servers().filter(hears_it).collect();
            if has_quorum(params, cluster, config, leader, loyal) {
                return Campaign { term, leader: Some(leader), loyal };
            }
        }
        Campaign { term, ..Campaign::default() }
    }
}

/// Whether a server is a running leader, and the running servers among `loyal` are a quorum of this configuration.
fn has_quorum(
    params: &Raft,
    cluster: &Cluster,
    config: Config,
    leader: NodeId,
    loyal: NodeSet,
) -> bool {
    let Some(leader) = server(cluster, leader).and_then(Server::as_leader) else { return false };
    let running = loyal.iter().filter(|id| server(cluster, *id).is_some()).collect();
    config.commits(params, &leader.ranking, running)
}
