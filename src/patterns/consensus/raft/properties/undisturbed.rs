//! What a pre-vote is for (dissertation 9.6): nobody stands for election, and so nobody raises the
//! term and deposes a leader, while a majority hears that leader. Without pre-votes Raft does not
//! promise it.
//!
//! To be held against a candidate, a majority must have heard one leader within the minimum
//! election timeout, by their own clocks, from when the candidate first asked for that term until it
//! stands: the answers that a pre-vote gets are of different moments. It is a majority of the members
//! that the candidate knows, because those are the ones it asks; and it is judged when the candidate
//! stands, because members who come later had no say in that. Whoever the leader itself asks to take
//! over disturbs nobody.

use super::super::Raft;
use super::super::log::Term;
use super::super::quorum::Config;
use super::super::server::Role;
use super::{Audit, Cluster, PerServer, leader, server};
use common::quorum::NodeSet;
use pattern::prelude::*;

/// Who hears whom, and who asked when.
#[derive(Clone, Debug, Default, Hash)]
pub struct Memory {
    /// For each server the leader that it hears or is, and its term.
    hears: PerServer<Option<(NodeId, Term)>>,
    /// What each server has asked for last.
    asked: PerServer<Campaign>,
}

/// A server's wish to lead a term.
#[derive(Clone, Copy, Debug, Default, Hash)]
struct Campaign {
    term: Term,
    /// The leader that a majority heard when it first asked; none any more once it stands.
    leader: Option<NodeId>,
    /// Those who have heard that leader ever since.
    steady: NodeSet,
}

/// After an event of the server: if it stands for election, no majority has heard a leader all the
/// time since it first asked.
pub fn check(rules: &Raft, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let memory = &mut audit.hearing;
    let Some((server, disk)) = server(cluster, id) else { return Ok(()) };
    let followed = server.leader(id).filter(|leader| *leader == id || server.leader_seen);
    let hears = followed.map(|leader| (leader, disk.term));
    if memory.hears[id.index()] != hears {
        memory.hears[id.index()] = hears;
        for asked in &mut memory.asked {
            asked.steady = asked.steady.without(NodeSet::of(id));
        }
    }
    let (term, stands) = match &server.role {
        Role::PreCandidate(_) => (disk.term + 1, false),
        Role::Candidate(_, by_transfer) => (disk.term, !by_transfer),
        Role::Follower(_) | Role::Leader(_) => return Ok(()),
    };
    if memory.asked[id.index()].term != term {
        memory.asked[id.index()] = memory.record_campaign(rules, cluster, server.config, term);
    }
    if !stands {
        return Ok(());
    }
    let Campaign { leader, steady, .. } = &mut memory.asked[id.index()];
    let (leader, steady) = (leader.take(), *steady);
    let is_heard = |leader: &NodeId| is_enough(rules, cluster, server.config, *leader, steady);
    cluster.violation_if(leader.filter(is_heard), |leader| {
        let (name, others) = (cluster.name(id), steady.iter().count());
        let leader = cluster.name(leader);
        format!("{name} starts an election for term {term}, though {others} servers hear the leader {leader}")
    })
}

/// Whether a server asks for pre-votes while a majority hears a leader.
pub fn is_tempted(_: &Raft, audit: &Audit, _: &Cluster, id: NodeId) -> bool {
    audit.hearing.asked.get(id.index()).is_some_and(|asked| asked.leader.is_some())
}

impl Memory {
    /// Somebody wants to lead a term: who hears a leader at this moment, if they are a majority.
    fn record_campaign(
        &self,
        rules: &Raft,
        cluster: &Cluster,
        config: Config,
        term: Term,
    ) -> Campaign {
        let heard = |leader: NodeId| {
            let of = self.hears.get(leader.index()).copied().flatten()?;
            let hears = |id: &NodeId| self.hears.get(id.index()) == Some(&Some(of));
            let steady: NodeSet = cluster.ids().filter(hears).collect();
            let enough = is_enough(rules, cluster, config, leader, steady);
            enough.then_some(Campaign { term, leader: Some(leader), steady })
        };
        let nobody = Campaign { term, ..Campaign::default() };
        cluster.ids().find_map(heard).unwrap_or(nobody)
    }
}

/// Whether a leader is up, and those of its followers that are make a majority of the members with
/// it.
fn is_enough(
    rules: &Raft,
    cluster: &Cluster,
    members: Config,
    id: NodeId,
    steady: NodeSet,
) -> bool {
    let up = steady.iter().filter(|it| server(cluster, *it).is_some()).collect();
    leader(cluster, id).is_some_and(|(leader, ..)| members.commits(rules, &leader.ranking, up))
}
