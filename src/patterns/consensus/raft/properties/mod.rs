//! What Raft guarantees: the five properties of the paper's Figure 3, checked after every event, two
//! about progress, and what the pre-vote is for. A check looks only at the node that changed, and at
//! what it remembers of the others.
//!
//! Logs are compared by the fingerprints of their prefixes ([`super::log::Log::chain`]), so that
//! a check costs a comparison or two unless a log has changed.

mod availability;
mod progress;
mod safety;
mod undisturbed;

use super::leader::Leader;
use super::log::Index;
use super::message::Kind;
use super::quorum::Config;
use super::server::Server;
use super::{Disk, MAX_SERVERS, Node, Raft, Switch};
use check::online::registers;
use common::unhashed::Unhashed;
use pattern::prelude::*;

type Cluster<'a> = pattern::declare::Cluster<'a, Raft>;

properties! {
    pub const ALL: [Property<Raft>];

    /// Election Safety: at most one leader per term
    "election-safety" from "Ongaro and Ousterhout 2014, 5.2: Election Safety":
        always(safety::election_safety)
        .subject("no leader has been elected", leads);

    /// Leader Append-Only: a leader only appends to its log
    "leader-append-only" from "Ongaro and Ousterhout 2014, 5.3: Leader Append-Only":
        always(safety::leader_append_only)
        .subject("no leader has had an entry", safety::leads_with_entries);

    /// Log Matching: logs that share an entry share all earlier ones
    "log-matching" from "Ongaro and Ousterhout 2014, 5.3: Log Matching":
        always(safety::log_matching)
        .subject("no entry has been replicated", |_, _, cluster, _| cluster.received(Kind::EntriesMatched));

    /// Leader Completeness: later leaders have all committed entries
    "leader-completeness" from "Ongaro and Ousterhout 2014, 5.4: Leader Completeness":
        always(safety::leader_completeness)
        .subject("no commit was followed by a leader of a later term", safety::leads_after_a_commit)
        .lost_if(safety::has_no_copy);

    /// State Machine Safety: all servers apply the same commands
    "state-machine-safety" from "Ongaro and Ousterhout 2014, 5.4.3: State Machine Safety":
        always(safety::state_machine_safety)
        .subject("no two servers have applied an entry", safety::applies_after_another);

    /// Client operations are linearizable
    "linearizable" from "Ongaro 2014, 6.3 and 6.4; Herlihy and Wing 1990": history(registers);

    /// A leader is elected
    "leader-elected" from "Ongaro and Ousterhout 2014, 5.2 and 5.6":
        eventually(progress::leaderless, progress::leader_awaited, progress::election_time)
        .subject("no leader has been elected", leads)
        .assumes(availability::timing)
        .despite(availability::can_elect)
        .limitation_if(availability::why_no_leader);

    /// Every command gets a response
    "commands-answered" from "Ongaro and Ousterhout 2014, 5.5 and 8":
        each(progress::unanswered, progress::answer_awaited, progress::response_time, progress::catch_up)
        .assumes(availability::timing)
        .assumes_with(availability::disk_timing)
        .despite(availability::can_respond)
        .limitation_if(availability::why_no_response);

    /// PreVote: no election while a majority hears the leader
    "undisturbed" from "Ongaro 2014, 9.6": always(undisturbed::check)
        .only_if("only with pre_vote=on", |it| it.pre_vote == Switch::On)
        .subject("no server has asked for pre-votes while a majority heard the leader", undisturbed::is_tempted);
}

/// What the checks remember of the run.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    safety: safety::Memory,
    hearing: undisturbed::Memory,
    /// The highest index that any server has applied. Unlike the memory of a check, it is kept up after a violation.
    pub(super) applied: Unhashed<Index>,
}

impl Audit {
    /// The members by what is committed: any other change of the members may come to nothing.
    fn members(&self, rules: &Raft) -> Config {
        self.safety.members.unwrap_or_else(|| rules.first_config())
    }
}

/// Something remembered of each server, by its number.
type PerServer<T> = [T; MAX_SERVERS];

/// The server that an event was for; none if it is a client, or down.
fn server<'a>(cluster: &'a Cluster, id: NodeId) -> Option<(&'a Server, &'a Disk)> {
    match cluster.node(id) {
        Some(Node::Server(server)) => Some((server, cluster.disk(id))),
        Some(Node::Client(_)) | None => None,
    }
}

/// The same, with what it keeps as a leader; none if it leads nobody.
fn leader<'a>(cluster: &'a Cluster, id: NodeId) -> Option<(&'a Leader, &'a Server, &'a Disk)> {
    let (server, disk) = server(cluster, id)?;
    Some((server.leading()?, server, disk))
}

fn leads(_: &Raft, _: &Audit, cluster: &Cluster, id: NodeId) -> bool {
    leader(cluster, id).is_some()
}

/// The running servers.
fn servers<'a>(cluster: &'a Cluster) -> impl Iterator<Item = (NodeId, &'a Server, &'a Disk)> {
    cluster.ids().filter_map(|id| server(cluster, id).map(|(server, disk)| (id, server, disk)))
}
