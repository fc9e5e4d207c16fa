//! The properties of SWIM: a suspected member has time to refute, and all learn who is down. A running member
//! can still be declared dead.

use super::protocol::Member;
use super::{Cluster, MemberState, Opinion, Status, Swim};
use crate::shared::detector::LatestCrash;
use kernel::ids::RecordId;
use kernel::vec_map::VecMap;
use pattern::clients::{Detection, Evidence, Testimony};
use pattern::prelude::*;

/// What the checks remember.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// For each member, its current suspicions. The check times them itself, and does not trust the member.
    suspicions: Vec<VecMap<NodeId, Suspicion>>,
    crash: LatestCrash,
}

impl Audit {
    pub(super) fn observe(&mut self, _: &Swim, cluster: &Cluster, id: NodeId) {
        self.crash.observe(cluster, id, |crashed| find_mistaken_member(cluster, crashed).is_none());
    }
}

/// Since when a member suspects another, by its own clock.
#[derive(Clone, Copy, Debug, Hash)]
struct Suspicion {
    opinion: Opinion,
    since: Time,
    record: RecordId,
}

properties! {
    pub(super) const PROPERTIES: [Property<Swim>];

    /// A member is declared dead only after it was suspected for the suspicion timeout
    "time-to-refute" from "Das, Gupta and Motivala 2002, 4.2": always(time_to_refute)
        .exercised_when(has_doubts).until_then("no member has been suspected");

    /// Completeness and eventual accuracy: every running member learns which ones are down
    "agreement" from "Das, Gupta and Motivala 2002, 3.1: completeness; Chandra and Toueg 1996, 2.2":
        each(outstanding: misjudged, sentence: describe_misjudged, within: agreed_within)
        .exercised_when(has_doubts).until_then("no member has been suspected")
        .assumes(|params, network| network.outlasts("period", params.period, 1))
        .also_under_faults_if(|_, _, cluster| cluster.has_only_crashes());

    /// Strong accuracy: no running member is declared dead
    "no-false-death"
        from "Chandra and Toueg 1996, 2.2: strong accuracy; Fischer, Lynch and Paterson 1985":
        always(no_false_death)
        .exercised_when(has_doubts).until_then("no member has been suspected"),
        limitation "members cannot tell one whose messages do not arrive in time from one that has crashed",
        until dead_are_down;
}

fn has_doubts(_: &Swim, _: &Audit, cluster: &Cluster, id: NodeId) -> bool {
    cluster.node(id).is_some_and(|member| member.state != MemberState::AllAlive)
}

/// The member that another has declared dead in its last event.
fn declared_dead(cluster: &Cluster, by: NodeId) -> Option<NodeId> {
    cluster.node(by)?.verdict.map(|(dead, _)| dead)
}

fn time_to_refute(params: &Swim, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(member) = cluster.node(id) else { return Ok(()) };
    audit.suspicions.resize(params.members.into(), VecMap::default());
    let suspicions = &mut audit.suspicions[id.index()];
    let now = cluster.monotonic(id);

    if let Some(dead) = declared_dead(cluster, id) {
        let suspicion = suspicions.get(&dead);
        let lasted = suspicion.map(|suspicion| now.since(suspicion.since));
        if lasted.is_none_or(|lasted| lasted < params.suspicion_timeout()) {
            let how = lasted.map_or("without suspecting it first".into(), |lasted| {
                format!("after a suspicion of only {lasted}")
            });
            let reason = format!("{} declared {} dead {how}", cluster.name(id), cluster.name(dead));
            return cluster.violation_since(reason, suspicion.map(|suspicion| suspicion.record));
        }
    }

    // Forget the suspicions that have ended, and start timing the new ones.
    suspicions.retain(|about, suspicion| member.opinion(*about) == suspicion.opinion);
    for about in member.members_with(Status::Suspect) {
        let new = Suspicion { opinion: member.opinion(about), since: now, record: cluster.record };
        suspicions.get_or_insert_with(about, || new);
    }
    Ok(())
}

fn no_false_death(_: &Swim, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let running = declared_dead(cluster, id).filter(|dead| cluster.node(*dead).is_some());
    cluster.violation_if(running, |dead| {
        format!("{} is running, but {} declared it dead", cluster.name(dead), cluster.name(id))
    })
}

/// The limitation is over for a running member when nobody considers it dead any more.
fn dead_are_down(params: &Swim, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let wrong = cluster.node(id).and_then(|_| find_mistaken_member(cluster, id));
    cluster.violation_if(wrong, |_| describe_misjudged(params, cluster, id))
}

/// A running member that believes another is dead while it runs, or not dead while it is down.
fn find_mistaken_member(cluster: &Cluster, about: NodeId) -> Option<NodeId> {
    let is_down = cluster.node(about).is_none();
    let is_wrong = |member: &Member| (member.opinion(about).status == Status::Dead) != is_down;
    cluster.ids().find(|by| *by != about && cluster.node(*by).is_some_and(is_wrong))
}

/// For each member, whether a running one believes that it is dead.
fn believed_dead(cluster: &Cluster) -> Vec<bool> {
    let mut is_dead = vec![false; cluster.ids().count()];
    for member in cluster.ids().filter_map(|id| cluster.node(id)) {
        member.members_with(Status::Dead).for_each(|dead| is_dead[dead.index()] = true);
    }
    is_dead
}

/// The members whose status a running member has wrong. Only those that are down or declared dead need a look.
fn misjudged(_: &Swim, _: &Audit, cluster: &Cluster) -> Vec<NodeId> {
    let is_dead = believed_dead(cluster);
    let doubtful = cluster.ids().filter(|id| is_dead[id.index()] || cluster.node(*id).is_none());
    collect(doubtful.filter(|about| find_mistaken_member(cluster, *about).is_some()))
}

fn describe_misjudged(_: &Swim, cluster: &Cluster, about: NodeId) -> String {
    let name = cluster.name(about);
    let by = find_mistaken_member(cluster, about).map_or("a member", |by| cluster.name(by));
    match cluster.node(about) {
        Some(_) => format!("{name} is running, but {by} believes it is dead"),
        None => format!("{by} does not know that {name} is down"),
    }
}

/// Time for two rounds of pings, for a reconnect ping to every member, and for a suspicion.
fn agreed_within(params: &Swim) -> Duration {
    let periods = u64::from(params.members) * (2 + u64::from(params.reconnect));
    params.period * periods + params.suspicion_timeout() + secs(1)
}

/// Reports how many running members are considered dead, and how the latest crash was detected.
pub(super) fn testify(_: &Swim, evidence: &Evidence<Swim>, testimony: &mut Testimony) {
    let cluster = evidence.cluster;
    let is_dead = believed_dead(cluster);
    let running = || cluster.ids().filter(|id| cluster.node(*id).is_some());
    let misjudged = running().filter(|id| is_dead[id.index()]).count();
    testimony.detection = Some(Detection {
        noun: "member",
        verdict: "wrongly declared dead",
        running: running().count(),
        misjudged,
        detected: evidence.audit.crash.detected(),
    });
}
