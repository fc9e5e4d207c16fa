//! The figure of three-phase commit: how far each process has come through the three phases of a transaction, and
//! who has decided without whom.

use super::{Message, State, THE_COORDINATOR, ThreePhaseCommit, Timer};
use common::quorum::NodeSet;
use common::steps::{Picture, Recent, broken, idle, obstacle, pending, settled, subject};
use common::transaction::Tid;
use kernel::prose::list;
use pattern::figure::steps::Steps;
use pattern::figure::{Chip, Figure, Hue, Illustrator, Step};
use pattern::prelude::*;

type All<'a> = Cluster<'a, ThreePhaseCommit>;

const ROWS: &[&str] = &["Phase 1\nvote", "Phase 2\nPreCommit", "Phase 3\ndecision"];

#[derive(Clone, Default)]
pub(super) struct Phases(Recent<Tid, Past>);

/// What is remembered of a transaction.
#[derive(Clone, Default)]
struct Past {
    yes: NodeSet,
    no: NodeSet,
    committable: NodeSet,
    /// The processes that have run the termination protocol.
    leaders: NodeSet,
    /// Those whose timeout has expired, and that can only go on waiting.
    blocked: NodeSet,
    /// For an abort and for a commit: the process that decided it after a timeout, and those that had not responded.
    without: [Option<(NodeId, NodeSet)>; 2],
}

impl Illustrator<ThreePhaseCommit> for Phases {
    fn observe(&mut self, it: &ThreePhaseCommit, all: &All, step: &Step<ThreePhaseCommit>) {
        // A split decision never ends, so that the figure stays with it.
        let has_decided =
            |tid, commits| all.ids().any(|id| decision(all, id, tid) == Some(commits));
        self.0.note_ends(all.now, &|tid, _| {
            !undecided(all, tid).is_empty() || has_decided(tid, true) && has_decided(tid, false)
        });
        let Some(process) = all.node(step.node).filter(|_| step.event.is_some()) else { return };
        let id = step.node;
        match step.sent().next().map(|it| *it.1) {
            Some(Message::CanCommit(tid, _)) => self.0.begin(tid, Past::default(), all.now),
            Some(Message::No(tid)) => self.note(tid, &|past| past.no.insert(id)),
            Some(Message::StateRequest(tid, _)) => self.note(tid, &|past| past.leaders.insert(id)),
            _ => {}
        }
        if let Some(open) = process.open() {
            self.note(open.tid, &|past| {
                past.yes.insert(id);
                if process.state() == State::Committable {
                    past.committable.insert(id);
                }
                if !it.termination && matches!(step.expired(), Some(Timer::Silence)) {
                    past.blocked.insert(id);
                }
            });
        }
        if let Some((tid, missing)) = process.decided.0.filter(|it| !it.1.is_empty()) {
            let is_commit = decision(all, id, tid) == Some(true);
            self.note(tid, &|past| past.without[usize::from(is_commit)] = Some((id, missing)));
        }
    }

    fn figure(&self, it: &ThreePhaseCommit, all: &All) -> Figure {
        self.0.show("The three phases of", Tid(1), all.subject(), None, &|tid, past| {
            past.draw(it, all, tid)
        })
    }
}

impl Phases {
    fn note(&mut self, tid: Tid, change: &dyn Fn(&mut Past)) {
        self.0.get_mut(tid).into_iter().for_each(change);
    }
}

impl Past {
    fn draw(&self, it: &ThreePhaseCommit, all: &All, tid: Tid) -> Picture {
        let (remark, sentence) = self.summary(it, all, tid);
        let (is_wrong, waiting) = (remark.hue == Hue::Violation, undecided(all, tid));
        let mut steps = Steps::new(ROWS, it.processes(), remark);
        for id in all.ids() {
            let (name, [vote, second, third]) =
                (all.name(id), [0, 1, 2].map(|row| (row, Some(id.0))));
            let (is_committable, decision) =
                (self.committable.contains(id), decision(all, id, tid));
            let state = match (self.yes.contains(id), self.no.contains(id)) {
                (true, _) => settled("voted Yes|Yes", Hue::Good),
                (_, true) => settled("voted No|No", Hue::Bad),
                _ => idle("no vote|-"),
            };
            steps.add(vote, id, name, state, "");
            let state = match self.yes.contains(id) {
                _ if is_committable => settled("committable|ready|pre", Hue::Leading),
                true if !it.pre_commit => idle("skipped|-"),
                true => pending("uncertain|unsure|?"),
                false => idle(""),
            };
            let detail = if self.leaders.contains(id) { "took over" } else { "" };
            steps.add(second, id, name, state, detail);
            let state = match decision {
                Some(true) => settled("committed|commit|done", Hue::Good),
                Some(false) if is_wrong => broken("aborted|abort"),
                Some(false) => settled("aborted|abort", Hue::Bad),
                None if !waiting.contains(id) => idle(""),
                None if self.is_stuck(it, all, id) => broken("blocked|stuck"),
                None if is_recovering(all, id) => {
                    Chip { hue: Hue::Bad, ..pending("recovering|asking|?") }
                }
                None => pending("undecided|waiting|?"),
            };
            let timed_out = self.without.iter().flatten().any(|it| it.0 == id);
            steps.add(
                third,
                id,
                name,
                state,
                if timed_out { "after a timeout|on timeout" } else { "" },
            );
            steps.link(vote, second, is_committable);
            steps.link(second, third, decision.is_some());
        }
        Picture { steps, sentence, is_open: !waiting.is_empty() }
    }

    /// Whether an undecided process has no way to learn the decision by itself.
    fn is_stuck(&self, it: &ThreePhaseCommit, all: &All, id: NodeId) -> bool {
        if is_recovering(all, id) {
            !it.inquiry
        } else {
            self.blocked.contains(id) && all.node(id).is_some()
        }
    }

    /// The remark below the steps, and the sentence.
    fn summary(&self, it: &ThreePhaseCommit, all: &All, tid: Tid) -> (Chip, String) {
        let those =
            |is: &dyn Fn(NodeId) -> bool| names(all, all.ids().filter(|id| is(*id)).collect());
        let [committed, aborted] =
            [true, false].map(|it| those(&|id| decision(all, id, tid) == Some(it)));
        let waiting = undecided(all, tid);
        let stuck = those(&|id| waiting.contains(id) && self.is_stuck(it, all, id));
        let recovering = those(&|id| waiting.contains(id) && is_recovering(all, id));
        let obstacle = all.ids().find_map(|id| obstacle(all, THE_COORDINATOR, id));
        let outcome = if committed.is_empty() { "aborted" } else { "committed" };
        let undecided = list(&names(all, waiting));
        let remark = match self.without.iter().flatten().next() {
            _ if !waiting.is_empty() && committed.len() + aborted.len() == 0 => {
                pending(&format!("Undecided: {undecided}|Undecided"))
            }
            Some((_, missing)) => {
                let missing = list(&names(all, *missing));
                settled(
                    &format!(
                        "{tid} {outcome} without waiting for {missing}|{tid} {outcome} without {missing}|{tid} {outcome}"
                    ),
                    Hue::Good,
                )
            }
            None => settled(&format!("{tid} {outcome}"), Hue::Good),
        };
        match obstacle {
            _ if self.yes.is_empty() => (idle(""), "No transaction has begun yet".into()),
            _ if !committed.is_empty() && !aborted.is_empty() => (
                broken(
                    "Not atomic: some committed, others aborted|Not atomic: committed and aborted",
                ),
                format!("{} committed {tid}, but {} aborted it", list(&committed), list(&aborted)),
            ),
            _ if !stuck.is_empty() => (
                broken("Blocked: waiting for a decision|Blocked"),
                format!(
                    "{} for a decision on {tid} that nobody sends",
                    subject(&stuck, "waits", "wait")
                ),
            ),
            _ if !recovering.is_empty() => (
                remark,
                format!("After a crash, {} must ask the others how {tid} ended", list(&recovering)),
            ),
            Some(obstacle) if !waiting.is_empty() && !it.termination => {
                (remark, format!("{obstacle}, and only the coordinator can decide {tid}"))
            }
            Some(obstacle) if !waiting.is_empty() => (
                remark,
                format!(
                    "{obstacle}: after a timeout, each process decides {tid} with those that it can reach"
                ),
            ),
            _ if !waiting.is_empty() && !it.pre_commit => {
                (remark, format!("The coordinator commits {tid} as soon as all have voted Yes"))
            }
            _ if !waiting.is_empty() => (
                remark,
                format!(
                    "Nobody commits {tid} until every running process knows that all voted Yes"
                ),
            ),
            Some(obstacle) if committed.is_empty() => {
                (remark, format!("{tid} is aborted, and nothing can commit while {obstacle}"))
            }
            _ => (remark, format!("{tid} is {outcome}, and no process is waiting")),
        }
    }
}

fn names<'a>(all: &'a All, nodes: NodeSet) -> Vec<&'a str> {
    collect(nodes.iter().map(|id| all.name(id)))
}

fn decision(all: &All, id: NodeId, tid: Tid) -> Option<bool> {
    all.disk(id).decisions.get(&tid).copied()
}

/// The processes that have voted Yes and have no decision, whether they run or not.
fn undecided(all: &All, tid: Tid) -> NodeSet {
    all.ids().filter(|id| all.disk(*id).open.is_some_and(|open| open.0 == tid)).collect()
}

fn is_recovering(all: &All, id: NodeId) -> bool {
    all.node(id).is_some_and(|it| it.state() == State::Recovering)
}
