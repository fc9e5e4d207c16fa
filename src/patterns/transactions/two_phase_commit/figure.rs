//! The figure of two-phase commit: the votes on a transaction, the coordinator's decision, and what each participant
//! has made of it, with the locks that it holds meanwhile.

use super::message::Message;
use super::participant::{Job, Stage};
use super::properties::{self, participant};
use super::sets::Members;
use super::wal::Record;
use super::{Decision, RoleState, Tid, TwoPhaseCommit};
use common::row_locks::Rows as _;
use common::steps::{Picture, Recent, broken, idle, obstacle, pending, settled, stalled, subject};
use kernel::prose::list;
use pattern::figure::steps::Steps;
use pattern::figure::{Chip, Figure, Hue, Illustrator, Step};
use pattern::prelude::*;

type All<'a> = Cluster<'a, TwoPhaseCommit>;

const ROWS: &[&str] = &["Phase 1\nprepare", "Decision", "Phase 2\noutcome"];

#[derive(Clone, Default)]
pub(super) struct Votes(Recent<Tid, Past>);

/// What is remembered of a transaction.
#[derive(Clone, Default)]
struct Past {
    members: Members,
    request: Option<(NodeId, u32)>,
    /// An earlier transaction for the same request.
    twin: Option<Tid>,
    yes: Members,
    no: Members,
    /// The participants whose vote has reached the coordinator.
    heard: Members,
    committed: Members,
    aborted: Members,
    /// The participants that have learned the decision from another participant.
    informed: Members,
    /// The coordinator's decision.
    decision: Option<Decision>,
    /// Whether the coordinator has restarted since it began.
    has_restarted: bool,
    /// Whether the coordinator has stopped waiting for votes.
    has_given_up: bool,
}

impl Illustrator<TwoPhaseCommit> for Votes {
    fn observe(&mut self, it: &TwoPhaseCommit, all: &All, step: &Step<TwoPhaseCommit>) {
        self.0.note_ends(all.now, &|tid, past| past.is_open(it, all, tid));
        let Some(node) = all.node(step.node).filter(|_| step.event.is_some()) else { return };
        let own = it.participant_index(step.node);
        let sender = step.received().and_then(|(from, _)| it.participant_index(from));
        if let (Some((_, Message::Vote(tid, _))), Some(index)) = (step.received(), sender)
            && let Some(past) = self.0.get_mut(*tid)
        {
            past.heard = past.heard.with(index);
        }
        for done in node.steps() {
            match *done {
                properties::Step::Booted => {
                    for (tid, past) in self.0.iter_mut() {
                        past.has_restarted |= it.coordinator(tid) == step.node;
                    }
                }
                properties::Step::Began(tid, members, request) => {
                    let request = Some(request);
                    let twin = self.0.iter_mut().find(|it| it.1.request == request).map(|it| it.0);
                    let past = Past { members, request, twin, ..Past::default() };
                    self.0.begin(tid, past, all.now);
                }
                properties::Step::Voted(tid, is_yes) => {
                    let (Some(past), Some(index)) = (self.0.get_mut(tid), own) else { continue };
                    let votes = if is_yes { &mut past.yes } else { &mut past.no };
                    *votes = votes.with(index);
                }
                properties::Step::Decided(tid, decision) => {
                    let Some(past) = self.0.get_mut(tid) else { continue };
                    match (own, decision) {
                        (None, _) => past.decision = Some(decision),
                        (Some(index), Decision::Commit) => {
                            past.committed = past.committed.with(index)
                        }
                        (Some(index), Decision::Abort) => past.aborted = past.aborted.with(index),
                    }
                    if let (Some(index), Some(_), Some((_, Message::Decision(..)))) =
                        (own, sender, step.received())
                    {
                        past.informed = past.informed.with(index);
                    }
                }
                properties::Step::GaveUp(tid) => {
                    self.0.get_mut(tid).into_iter().for_each(|it| it.has_given_up = true)
                }
            }
        }
    }

    fn figure(&self, it: &TwoPhaseCommit, all: &All) -> Figure {
        let first = it.coordinators + it.participants;
        let clients =
            (0..it.clients).map(|index| (NodeId(first + index), NodeId(index % it.coordinators)));
        self.0.show(
            "Votes and decision on",
            Tid(1),
            all.subject(),
            stalled(all, clients),
            &|tid, past| past.draw(it, all, tid),
        )
    }
}

impl Past {
    fn is_open(&self, it: &TwoPhaseCommit, all: &All, tid: Tid) -> bool {
        is_collecting(it, all, tid)
            || !self.yes.without(self.committed).without(self.aborted).is_empty()
            || self.members.iter().any(|index| job(it, all, index, tid).is_some())
    }

    fn draw(&self, it: &TwoPhaseCommit, all: &All, tid: Tid) -> Picture {
        let (remark, sentence) = self.summary(it, all, tid);
        let mut steps = Steps::new(ROWS, it.participants, remark);
        let coordinator = it.coordinator(tid);
        let takes_part = |index: &u8| self.members.has(*index) || self.request.is_none();
        for index in 0..it.participants as u8 {
            let (id, place) = (it.participant(index), (0, Some(index.into())));
            let blocker = blocker(it, all, index, tid);
            let vote = match blocker {
                _ if !takes_part(&index) => idle("not involved|-"),
                _ if self.yes.has(index) => settled("voted Yes|Yes", Hue::Good),
                _ if self.no.has(index) => settled("voted No|No", Hue::Bad),
                Some(_) => pending("waiting for lock|waiting|wait"),
                None => idle("no vote|-"),
            };
            let detail = blocker.map(|other| format!("held by {other}")).unwrap_or_default();
            steps.add(place, id, all.name(id), vote, &detail);
            if takes_part(&index) {
                steps.link(place, (1, None), self.heard.has(index));
            }
        }
        let (name, (state, detail)) = (all.name(coordinator), self.decision(it, all, tid));
        steps.add((1, None), coordinator, name, state, detail);
        for index in (0..it.participants as u8).filter(takes_part) {
            let (id, place) = (it.participant(index), (2, Some(index.into())));
            let (state, detail) = self.outcome(it, all, index, tid);
            let is_told =
                self.yes.has(index) && state.hue != Hue::Trying && !self.informed.has(index);
            let has_decided = self.committed.has(index) || self.aborted.has(index);
            steps.add(place, id, all.name(id), state, &detail);
            steps.link((1, None), place, is_told && has_decided);
        }
        Picture { steps, sentence, is_open: self.is_open(it, all, tid) }
    }

    fn decision(&self, it: &TwoPhaseCommit, all: &All, tid: Tid) -> (Chip, &'static str) {
        let coordinator = it.coordinator(tid);
        let is_commit = |record: &Record| matches!(record, Record::Commit(of, ..) if *of == tid);
        match self.decision {
            Some(Decision::Commit) if all.disk(coordinator).log.iter().rev().any(is_commit) => {
                (settled("commit", Hue::Good), "commit record on disk")
            }
            Some(Decision::Commit) if self.has_restarted => {
                (settled("commit forgotten: presumed abort", Hue::Bad), "no commit record on disk")
            }
            Some(Decision::Commit) => (pending("commit"), "commit record not on disk"),
            Some(Decision::Abort) => (settled("abort", Hue::Bad), "an abort needs no log record"),
            None if self.request.is_none() => (idle("no transaction yet"), ""),
            None if self.has_restarted => {
                (settled("presumed abort", Hue::Bad), "no commit record on disk")
            }
            None if self.has_given_up => {
                (broken("never decides"), "the vote timeout is not handled")
            }
            None if is_collecting(it, all, tid) => {
                let (heard, count) = (self.heard.count(), self.members.count());
                (pending(&format!("has {heard} of {count} votes")), "")
            }
            None => (Chip { hue: Hue::Bad, ..pending("no decision") }, ""),
        }
    }

    /// What has become of the transaction at a participant.
    fn outcome(&self, it: &TwoPhaseCommit, all: &All, index: u8, tid: Tid) -> (Chip, String) {
        if let Some(job) = job(it, all, index, tid).filter(|job| job.in_doubt()) {
            let jobs =
                participant(all, it.participant(index)).into_iter().flat_map(|it| it.open.iter());
            let behind =
                jobs.filter(|(_, other)| !other.in_doubt() && other.work.rows.meets(job.work.rows));
            let (behind, rows) = (join(behind.map(|it| it.0), ", "), job.work.rows);
            let queue = if behind.is_empty() {
                behind
            } else {
                format!("\n{behind} waiting|others waiting")
            };
            let state =
                if is_blocked(job) { broken("blocked|stuck") } else { pending("in doubt|doubt|?") };
            return (state, format!("holds lock on {rows}|locks {rows}{queue}"));
        }
        let state = match (self.committed.has(index), self.aborted.has(index)) {
            (true, true) => broken("commit reversed|reversed|abort"),
            (true, false) => settled("committed|commit|done", Hue::Good),
            (false, true) if self.decision == Some(Decision::Commit) => broken("aborted|abort"),
            (false, true) => settled("aborted|abort", Hue::Bad),
            (false, false) if !self.yes.has(index) => idle(""),
            (false, false) if all.node(it.participant(index)).is_none() => {
                pending("in doubt|doubt|?")
            }
            (false, false) => settled("vote forgotten|forgot", Hue::Bad),
        };
        let is_overruled = state.hue == Hue::Violation && self.yes.has(index);
        let detail = match is_overruled {
            true if !it.patience => "heuristic decision|heuristic",
            true if !it.force_vote => "vote lost in a crash|vote lost",
            _ if self.informed.has(index) => "told by a peer|via peer",
            _ => "",
        };
        (state, detail.into())
    }

    /// The remark below the steps, and the sentence.
    fn summary(&self, it: &TwoPhaseCommit, all: &All, tid: Tid) -> (Chip, String) {
        let names = |is: &dyn Fn(u8) -> bool| {
            let members = self.members.iter().filter(|index| is(*index));
            collect(members.map(|index| all.name(it.participant(index))))
        };
        let has = |index, is: fn(&Job) -> bool| job(it, all, index, tid).is_some_and(is);
        let (blocked, doubting) =
            (names(&|it| has(it, is_blocked)), names(&|it| has(it, Job::in_doubt)));
        let (coordinator, aborted) = (it.coordinator(tid), names(&|it| self.aborted.has(it)));
        let name = all.name(coordinator);
        let unsettled = self.members.without(self.committed).without(self.aborted);
        // Once there is a decision, only its way to those in doubt matters.
        let matters = |index: &u8| {
            self.decision.is_none() || doubting.is_empty() || has(*index, Job::in_doubt)
        };
        let obstacle = unsettled
            .iter()
            .filter(matters)
            .find_map(|index| obstacle(all, coordinator, it.participant(index)));
        let blockers =
            |tid| (0..it.participants as u8).filter_map(move |index| blocker(it, all, index, tid));
        let deadlock = blockers(tid).find(|other| blockers(*other).any(|it| it == tid));
        // A participant that is down takes its locks again when it finds its vote on disk.
        let is_absent = |index| {
            it.force_vote
                && self.yes.has(index)
                && unsettled.has(index)
                && all.node(it.participant(index)).is_none()
        };
        let locking = names(&|index| has(index, Job::in_doubt) || is_absent(index));
        let locks = pending(&format!("Locks held at {}|Locks held", list(&locking)));
        let locks = if locking.is_empty() { idle("No locks held") } else { locks };
        match (self.decision, self.twin, deadlock, obstacle) {
            _ if self.request.is_none() => (locks, "No transaction has begun yet".into()),
            (Some(Decision::Commit), ..) if !aborted.is_empty() => (
                broken("Not atomic: committed and aborted"),
                format!("{name} committed {tid}, but {} aborted it", list(&aborted)),
            ),
            (_, Some(twin), ..) => (
                broken(&format!("Duplicate: same request as {twin}")),
                format!("{name} began {tid} for a request that had already begun {twin}"),
            ),
            (None, ..) if self.has_given_up && !self.has_restarted => (
                broken("Neither Commit nor Abort was sent|No decision sent"),
                format!("{name} gave up on the votes for {tid}, but sent neither Commit nor Abort"),
            ),
            _ if !blocked.is_empty() => (
                broken("Blocked: no decision, and the locks stay held|Blocked, with locks held"),
                format!(
                    "{} can neither commit nor abort {tid} without a decision from {name}",
                    list(&blocked)
                ),
            ),
            (_, _, Some(other), _) => (
                settled(
                    &format!(
                        "Deadlock: {tid} and {other} wait for each other|Deadlock with {other}"
                    ),
                    Hue::Bad,
                ),
                format!(
                    "{tid} and {other} each hold a lock that the other needs; only a timeout ends that"
                ),
            ),
            (.., Some(obstacle)) if !doubting.is_empty() => (
                locks,
                format!(
                    "{} for the decision on {tid} with rows locked, but {obstacle}",
                    subject(&doubting, "waits", "wait")
                ),
            ),
            (None, .., Some(obstacle))
                if is_collecting(it, all, tid) && !all.options().aborts_on_error =>
            {
                (locks, format!("{tid} needs every vote, but {obstacle}"))
            }
            (None, .., Some(obstacle)) if is_collecting(it, all, tid) => (
                locks,
                format!(
                    "{tid} needs every vote, but {obstacle}: it will abort after the vote timeout"
                ),
            ),
            (None, ..) if is_collecting(it, all, tid) => (
                locks,
                format!("{name} is collecting votes on {tid}; it commits only if all are Yes"),
            ),
            (Some(Decision::Commit), ..) if unsettled.is_empty() => (
                settled("Committed everywhere, locks released", Hue::Good),
                format!("Every participant voted Yes and has committed {tid}"),
            ),
            (Some(Decision::Commit), ..) => (
                locks,
                format!("{name} has decided to commit {tid}, but not every participant knows yet"),
            ),
            (.., obstacle) => {
                let reason = match (names(&|it| self.no.has(it)), obstacle) {
                    (no, _) if !no.is_empty() => format!("{} voted No", list(&no)),
                    (_, Some(obstacle)) => obstacle,
                    _ if self.decision.is_none() => format!("{name} crashed before it decided"),
                    _ => "a vote did not arrive in time".into(),
                };
                let remark =
                    if locking.is_empty() { idle("Aborted, no locks held") } else { locks };
                (remark, format!("{tid} aborts because {reason}"))
            }
        }
    }
}

fn is_collecting(it: &TwoPhaseCommit, all: &All, tid: Tid) -> bool {
    let role = all.node(it.coordinator(tid)).map(|node| &node.role);
    matches!(role, Some(RoleState::Coordinator(it)) if it.undecided().any(|it| it == tid))
}

fn is_blocked(job: &Job) -> bool {
    matches!(job.stage, Stage::Blocked(_))
}

fn job<'a>(it: &TwoPhaseCommit, all: &'a All, index: u8, tid: Tid) -> Option<&'a Job> {
    participant(all, it.participant(index))?.open.get(&tid)
}

/// The transaction for whose lock another one waits at a participant.
fn blocker(it: &TwoPhaseCommit, all: &All, index: u8, tid: Tid) -> Option<Tid> {
    let rows = job(it, all, index, tid).filter(|job| !job.in_doubt())?.work.rows;
    let mut jobs = participant(all, it.participant(index))?.open.iter();
    jobs.find(|(_, job)| job.in_doubt() && job.work.rows.meets(rows)).map(|it| it.0)
}
