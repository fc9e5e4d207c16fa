//! What Multi-Paxos guarantees. Progress needs a connected majority, and no partly connected server that disrupts it.
//!
//! The declarations come first, then the safety checks, then the parts of the liveness properties. A *hub* is a server
//! that is connected with a majority, and so could lead.

use super::{Cluster, Command, Disk, Kind, MultiPaxos, Node, Proposal};
use check::online::registers;
use common::allowance::is_stopped;
use common::checked::{Agreed, Difference};
use common::quorum::{first, hubs};
use pattern::loss::under_way;
use pattern::prelude::*;

/// What the checks remember: the first command that any server has decided for each slot.
pub(super) type Audit = Agreed<Option<Command>>;

// `always` declares safety and `each` liveness, which must also hold during the faults that
// `also_under_faults_if` admits. `exercised_when` says when a run has tested a property. See `Scope` for all clauses.
properties! {
    pub const ALL: [Property<MultiPaxos>];

    /// Agreement: at most one command is decided for each slot
    "one-command" from "Lamport 2001, sections 2.1 and 3": always(one_command)
        .exercised_when(|_, _, cluster, id| {
            cluster.another(id, |other| cluster.disk(other).decided > 0).is_some()
        })
        .until_then("no two servers have learned a command")
        .lost_if(check_last_copy);

    /// Linearizability: clients see the store as if there were one copy
    "linearizable" from "Lamport 2001, section 3; Herlihy and Wing 1990": history(registers)
        .only_if(NO_CLIENTS, |params| params.clients > 0);

    /// Every command gets a response
    "commands-answered" from "van Renesse and Altinbuken 2015, section 3":
        each(outstanding: unanswered, sentence: describe_wait, within: response_time, backlog: retry_time)
        .only_if(NO_CLIENTS, |params| params.clients > 0)
        .also_under_faults_if(|params, _, cluster| {
            has_majority(params, cluster) && disruptive_server(params, cluster).is_none()
        })
        .assumes(stable_leader)
        .limitation_if(why_no_response);

    /// Every command gets a response even while a server is only partly connected with the majority
    "partial-connectivity" from "Ng, Haridi and Carbone 2023, Omni-Paxos":
        each(outstanding: disrupted, sentence: describe_disruption, within: response_time, backlog: retry_time)
        .only_if(NO_CLIENTS, |params| params.clients > 0)
        .exercised_when(|params, _, cluster, _| {
            cluster.received(Kind::Response) && disruptive_server(params, cluster).is_some()
        })
        .until_then("no command has had a response while a server was partly connected")
        .also_under_faults_if(|params, _, cluster| has_majority(params, cluster)),
        limitation "servers obey the highest ballot that they hear, even if its owner cannot get commands decided";
}

const NO_CLIENTS: &str = "only with clients";

/// Compares the commands that the server of this event has learned with those of the others.
fn one_command(_: &MultiPaxos, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Disk { log, decided, .. } = cluster.disk(id);
    let command = |slot: &Option<Proposal>| slot.as_ref().map(|proposal| proposal.command.clone());
    let difference = audit.check(id, &log[..*decided as usize], command);
    cluster.violation_if(difference, |Difference { place, item, first: (first, first_node) }| {
        let [second, first] = [item, first].map(|command| join(command, ""));
        let (name, other, slot) = (cluster.name(id), cluster.name(first_node), place + 1);
        format!(
            "slot {slot} is decided twice: as “{first}” at {other}, and as “{second}” at {name}"
        )
    })
}

/// Reports a violation as soon as all copies of the last decided command are wiped, because nothing then keeps the
/// next leader from filling its slot with another.
fn check_last_copy(
    params: &MultiPaxos,
    audit: &mut Audit,
    cluster: &Cluster,
    _: NodeId,
) -> Verdict {
    // The size hint counts the decided slots in constant time. Unless a disk was wiped, some server has all of them.
    let (decided, _) = audit.items().size_hint();
    let servers = || (0..params.servers).map(NodeId);
    if servers().any(|id| cluster.disk(id).decided as usize >= decided) {
        return Ok(());
    }

    // The last decided command may still be in a log, in what a proposer has collected, or in a message.
    let Some(Some(command)) = audit.items().last() else { return Ok(()) };
    let is_copy = |proposal: &Option<Proposal>| {
        proposal.as_ref().is_some_and(|proposal| proposal.command == *command)
    };
    let has_copy = |id| {
        cluster.disk(id).log.get(decided - 1).is_some_and(is_copy)
            || matches!(cluster.node(id), Some(Node::Server(server)) if server.reported.iter().any(is_copy))
    };
    let carriers = [Kind::Promise as u8, Kind::Accept as u8];
    if servers().any(has_copy) || under_way(cluster).any(|flight| carriers.contains(&flight.kind)) {
        return Ok(());
    }
    cluster.violation(format!(
        "the decided command “{command}” of slot {decided} is lost: no server has it any more"
    ))
}

/// The commands that wait for a response.
fn unanswered(_: &MultiPaxos, _: &Audit, cluster: &Cluster) -> Vec<Command> {
    collect(cluster.ids().filter_map(|id| match cluster.node(id)? {
        Node::Client(client) => client.in_flight().cloned(),
        Node::Server(_) => None,
    }))
}

/// What a command waits for: a leader, or a gap in the log to be filled.
fn describe_wait(_: &MultiPaxos, cluster: &Cluster, command: Command) -> String {
    let waits = format!("{command} of {} waits", cluster.name(command.client));
    let leads = |id: &NodeId| matches!(cluster.node(*id), Some(Node::Server(node)) if node.leads());
    let leader = cluster.ids().filter(leads).max_by_key(|id| cluster.disk(*id).promised);
    let Some(leader) = leader else { return format!("{waits} for a leader") };
    let name = cluster.name(leader);
    let Disk { log, decided, .. } = cluster.disk(leader);
    match log.get(*decided as usize) {
        Some(None) => {
            format!("{waits}: {name} can execute nothing after the empty slot {}", decided + 1)
        }
        _ => format!("{waits} for {name} and a majority"),
    }
}

/// The deadline for a response. Several servers may have to try to lead in turn, and clients ask the wrong ones first.
fn response_time(params: &MultiPaxos) -> Duration {
    (params.leader_timeout.1 + params.heartbeat) * 10
        + params.request_timeout * (params.servers + 1).into()
}

/// Extra time on a lossy network: after a lost request or response, a client asks all other servers before the leader.
fn retry_time(params: &MultiPaxos, cluster: &Cluster) -> Duration {
    params.request_timeout * params.servers.into() * cluster.network().retries(2)
}

/// Phase 1 has to end, and a heartbeat to arrive, before another server wants to lead.
fn stable_leader(params: &MultiPaxos, network: Network) -> Result<(), String> {
    let key = "the shortest leader_timeout";
    let (timeout, _) = params.leader_timeout;
    network.outlasts(key, timeout, 1)?;
    let heartbeat = params.heartbeat + network.delay();
    longer(key, timeout, "the heartbeat interval plus a message delay", heartbeat)
}

/// The clients' ids follow those of the servers.
fn running_clients(params: &MultiPaxos, cluster: &Cluster) -> Vec<NodeId> {
    collect(cluster.ids().skip(params.servers.into()).filter(|id| cluster.node(*id).is_some()))
}

/// Whether a majority of the servers all reach each other and the clients.
fn has_majority(params: &MultiPaxos, cluster: &Cluster) -> bool {
    let servers = collect(first(params.servers).iter());
    cluster.majority_reaches(&servers, &running_clients(params, cluster))
}

/// Explains a stall in which the waiting clients reach a hub, but its majority is not connected among itself or with
/// the clients. `partial-connectivity` does not cover this case.
fn why_no_response(params: &MultiPaxos, audit: &Audit, cluster: &Cluster) -> Option<&'static str> {
    let clients = collect(unanswered(params, audit, cluster).iter().map(|command| command.client));
    let serves = |hub| clients.iter().all(|client| cluster.are_connected(*client, hub));
    let could_serve = hubs(cluster, first(params.servers)).iter().any(serves);
    (could_serve && !has_majority(params, cluster))
        .then_some("progress needs a majority whose servers all reach each other and the clients")
}

/// The worst connected of the running servers whose ballots reach a hub, if it lacks a link with a hub or a client.
/// Such a server can depose a working leader, or remain the leader without serving.
fn disruptive_server(params: &MultiPaxos, cluster: &Cluster) -> Option<NodeId> {
    let servers = first(params.servers);
    let hubs = hubs(cluster, servers);
    let reaches_a_hub = |id| hubs.iter().any(|hub| cluster.carries(id, hub));
    let suspects = servers.iter().filter(|id| !is_stopped(cluster, *id) && reaches_a_hub(*id));
    let partners = collect(hubs.iter().chain(running_clients(params, cluster)));
    let broken_links =
        |id: &NodeId| partners.iter().filter(|other| !cluster.are_connected(*id, **other)).count();
    suspects.max_by_key(broken_links).filter(|id| broken_links(id) > 0)
}

/// The commands that wait although there is a majority, while a server is disruptive.
fn disrupted(params: &MultiPaxos, audit: &Audit, cluster: &Cluster) -> Vec<Command> {
    let is_disrupted =
        disruptive_server(params, cluster).is_some() && has_majority(params, cluster);
    if is_disrupted { unanswered(params, audit, cluster) } else { Vec::new() }
}

fn describe_disruption(params: &MultiPaxos, cluster: &Cluster, command: Command) -> String {
    let server = disruptive_server(params, cluster).map_or("a server", |id| cluster.name(id));
    let client = cluster.name(command.client);
    format!("{command} of {client} waits, while {server} is only partly connected")
}
