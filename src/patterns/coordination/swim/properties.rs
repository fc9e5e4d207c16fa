//! The properties of SWIM: a suspected member has time to refute, and all learn who is down. A running member
//! can still be declared dead.

use super::{MemberState, Opinion, Status, Swim};
use crate::shared::detector::LatestCrash;
use kernel::ids::RecordId;
use kernel::vec_map::VecMap;
use pattern::clients::Detection;
use pattern::prelude::*;

/// What the checks remember.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// For each member.
    suspicions: Vec<VecMap<NodeId, Suspicion>>,
    crash: LatestCrash,
}

impl Audit {
    pub(super) fn observe(&mut self, all: &Cluster<Swim>, id: NodeId) {
        self.crash.observe(all, id, |crashed| misjudging(all, crashed).is_none());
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
    pub const PROPERTIES: [Property<Swim>];

    /// A member is declared dead only after it was suspected for the suspicion timeout
    "time-to-refute" from "Das, Gupta and Motivala 2002, 4.2": always(time_to_refute)
        .subject("no member has been suspected", has_doubts);

    /// Completeness and eventual accuracy: every running member learns which ones are down
    "agreement" from "Das, Gupta and Motivala 2002, 3.1: completeness; Chandra and Toueg 1996, 2.2":
        each(misjudged, awaited, within)
        .subject("no member has been suspected", has_doubts)
        .assumes(|it, network| network.outlasts("period", it.period, 1))
        .despite(|_, _, all| all.has_only_crashes());

    /// Strong accuracy: no running member is declared dead
    "no-false-death"
        from "Chandra and Toueg 1996, 2.2: strong accuracy; Fischer, Lynch and Paterson 1985":
        always(no_false_death)
        .subject("no member has been suspected", has_doubts),
        limitation "members cannot tell one whose messages do not arrive in time from one that has crashed",
        until dead_are_down;
}

fn has_doubts(_: &Swim, _: &Audit, all: &Cluster<Swim>, id: NodeId) -> bool {
    all.node(id).is_some_and(|member| member.state != MemberState::AllAlive)
}

/// The member that another has declared dead in its last event.
fn declared_dead(all: &Cluster<Swim>, by: NodeId) -> Option<NodeId> {
    all.node(by)?.verdict.map(|(dead, _)| dead)
}

fn time_to_refute(it: &Swim, audit: &mut Audit, all: &Cluster<Swim>, id: NodeId) -> Verdict {
    let Some(member) = all.node(id) else { return Ok(()) };
    audit.suspicions.resize(it.members.into(), VecMap::default());
    let (suspicions, now) = (&mut audit.suspicions[id.index()], all.monotonic(id));
    if let Some(dead) = declared_dead(all, id) {
        let suspicion = suspicions.get(&dead);
        let lasted = suspicion.map(|suspicion| now.since(suspicion.since));
        if lasted < Some(it.suspicion_timeout()) {
            let how = lasted.map_or("without suspecting it first".into(), |lasted| {
                format!("after a suspicion of only {lasted}")
            });
            let reason = format!("{} declared {} dead {how}", all.name(id), all.name(dead));
            return all.violation_since(reason, suspicion.map(|it| it.record));
        }
    }
    suspicions.retain(|about, suspicion| member.opinion(*about) == suspicion.opinion);
    for &(about, (opinion, _)) in member.known.iter() {
        if opinion.status == Status::Suspect {
            suspicions.get_or_insert_with(about, || Suspicion {
                opinion,
                since: now,
                record: all.record,
            });
        }
    }
    Ok(())
}

fn no_false_death(_: &Swim, _: &mut Audit, all: &Cluster<Swim>, id: NodeId) -> Verdict {
    let running = declared_dead(all, id).filter(|dead| all.node(*dead).is_some());
    all.violation_if(running, |dead| {
        format!("{} is running, but {} declared it dead", all.name(dead), all.name(id))
    })
}

fn dead_are_down(it: &Swim, _: &mut Audit, all: &Cluster<Swim>, id: NodeId) -> Verdict {
    let wrong = all.node(id).and_then(|_| misjudging(all, id));
    all.violation_if(wrong, |_| awaited(it, all, id))
}

/// A running member that believes another is dead while it runs, or not dead while it is down.
fn misjudging(all: &Cluster<Swim>, about: NodeId) -> Option<NodeId> {
    let runs = all.node(about).is_some();
    let is_dead = |by| Some(all.node(by)?.opinion(about).status == Status::Dead);
    all.ids().find(|by| *by != about && is_dead(*by) == Some(runs))
}

/// For each member, whether a running one believes that it is dead.
fn believed_dead(all: &Cluster<Swim>) -> Vec<bool> {
    let mut is_dead = vec![false; all.ids().count()];
    for (about, (opinion, _)) in
        all.ids().filter_map(|id| all.node(id)).flat_map(|it| it.known.iter())
    {
        is_dead[about.index()] |= opinion.status == Status::Dead;
    }
    is_dead
}

pub(super) fn detection(audit: &Audit, all: &Cluster<Swim>) -> Option<Detection> {
    let is_dead = believed_dead(all);
    let running = || all.ids().filter(|id| all.node(*id).is_some());
    let misjudged = running().filter(|id| is_dead[id.index()]).count();
    Some(Detection {
        noun: "member",
        verdict: "wrongly declared dead",
        running: running().count(),
        misjudged,
        detected: audit.crash.detected(),
    })
}

/// The members whose status a running member has wrong. Only those that are down or declared dead can be.
fn misjudged(_: &Swim, _: &Audit, all: &Cluster<Swim>) -> Vec<NodeId> {
    let is_dead = believed_dead(all);
    let doubtful = all.ids().filter(|id| is_dead[id.index()] || all.node(*id).is_none());
    collect(doubtful.filter(|about| misjudging(all, *about).is_some()))
}

fn awaited(_: &Swim, all: &Cluster<Swim>, about: NodeId) -> String {
    let (name, by) =
        (all.name(about), misjudging(all, about).map_or("a member", |by| all.name(by)));
    match all.node(about) {
        Some(_) => format!("{name} is running, but {by} believes it is dead"),
        None => format!("{by} does not know that {name} is down"),
    }
}

/// Time for pings to all members, to all dead ones, and for a suspicion.
fn within(it: &Swim) -> Duration {
    let periods = u64::from(it.members) * (2 + u64::from(it.reconnect));
    it.period * periods + it.suspicion_timeout() + secs(1)
}
