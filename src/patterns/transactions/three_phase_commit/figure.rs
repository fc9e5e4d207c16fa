//! The figure of three-phase commit. It shows one transaction, with a column for each process and a row for each phase:
//! its vote, whether it has become committable, and its decision. The remark below says who was left out of a decision.
//!
//! [`Phases`] keeps a [`Past`] for each recent transaction, and [`Drawing`] turns one into boxes and a caption.
//! In a label, shorter forms follow after `|`.

use super::{Cluster, Message, State, THE_COORDINATOR, ThreePhaseCommit, Timer};
use common::quorum::NodeSet;
use common::steps::{Picture, Recent, broken, idle, named, obstacle, pending, settled, subject};
use common::transaction::Tid;
use pattern::figure::steps::Steps;
use pattern::figure::{Chip, Figure, Hue, Illustrator, Step};
use pattern::prelude::*;

const ROWS: &[&str] = &["Phase 1\nvote", "Phase 2\nPreCommit", "Phase 3\ndecision"];

#[derive(Clone, Default)]
pub(super) struct Phases {
    transactions: Recent<Tid, Past>,
}

/// What the figure remembers of a transaction, because no disk has it.
#[derive(Clone, Default)]
struct Past {
    yes: NodeSet,
    no: NodeSet,
    committable: NodeSet,
    /// The processes that have run the termination protocol.
    leaders: NodeSet,
    /// The processes that have timed out without a termination protocol, and can only go on waiting.
    blocked: NodeSet,
    abort_on_timeout: Option<Timeout>,
    commit_on_timeout: Option<Timeout>,
}

/// A leader has decided without some processes.
#[derive(Clone, Copy)]
struct Timeout {
    leader: NodeId,
    missing: NodeSet,
}

/// The processes by what their disks say about a transaction, whether they run or not.
struct Decisions {
    committed: NodeSet,
    aborted: NodeSet,
    /// These have voted Yes, and know no decision.
    undecided: NodeSet,
}

impl Decisions {
    fn of(cluster: &Cluster, tid: Tid) -> Decisions {
        let decided = |commit| {
            cluster
                .ids()
                .filter(|id| cluster.disk(*id).decisions.get(&tid) == Some(&commit))
                .collect()
        };
        let undecided = cluster.ids().filter(|id| cluster.disk(*id).undecided() == Some(tid));
        Decisions {
            committed: decided(true),
            aborted: decided(false),
            undecided: undecided.collect(),
        }
    }

    fn is_split(&self) -> bool {
        !self.committed.is_empty() && !self.aborted.is_empty()
    }

    fn outcome(&self) -> &'static str {
        if self.committed.is_empty() { "aborted" } else { "committed" }
    }
}

impl Illustrator<ThreePhaseCommit> for Phases {
    fn observe(
        &mut self,
        params: &ThreePhaseCommit,
        cluster: &Cluster,
        step: &Step<ThreePhaseCommit>,
    ) {
        // A split decision counts as open, so that the figure stays with it.
        self.transactions.note_ends(cluster.now, &|tid, _| {
            let decisions = Decisions::of(cluster, tid);
            !decisions.undecided.is_empty() || decisions.is_split()
        });
        let id = step.node;
        let (Some(process), Some(_)) = (cluster.node(id), step.event) else { return };

        // The first message that a process sends shows whether it begins a transaction, votes No, or takes over.
        match step.sent().next().map(|(_, message)| *message) {
            Some(Message::CanCommit(tid, _)) => {
                self.transactions.begin(tid, Past::default(), cluster.now)
            }
            Some(Message::No(tid)) => self.transactions.update(tid, &|past| past.no.insert(id)),
            Some(Message::StateRequest(tid, _)) => {
                self.transactions.update(tid, &|past| past.leaders.insert(id))
            }
            _ => {}
        }

        // A process has an open transaction only after voting Yes.
        if let Some(open) = &process.open
            && let Some(past) = self.transactions.get_mut(open.tid)
        {
            past.yes.insert(id);
            if process.state() == State::Committable {
                past.committable.insert(id);
            }
            if !params.termination && step.expired() == Some(Timer::Silence) {
                past.blocked.insert(id);
            }
        }

        // The process has just decided without those that it presumes to have crashed.
        if let Some((tid, missing)) = process.decided.0
            && !missing.is_empty()
            && let Some(past) = self.transactions.get_mut(tid)
        {
            let timeout = Some(Timeout { leader: id, missing });
            match cluster.disk(id).decisions.get(&tid) {
                Some(true) => past.commit_on_timeout = timeout,
                _ => past.abort_on_timeout = timeout,
            }
        }
    }

    fn figure(&self, params: &ThreePhaseCommit, cluster: &Cluster) -> Figure {
        let draw = |tid, past: &Past| {
            Drawing { params, cluster, tid, past, decisions: Decisions::of(cluster, tid) }.picture()
        };
        self.transactions.show("The three phases of", Tid(1), cluster.subject(), None, &draw)
    }
}

/// Draws one transaction.
struct Drawing<'a> {
    params: &'a ThreePhaseCommit,
    cluster: &'a Cluster<'a>,
    tid: Tid,
    past: &'a Past,
    decisions: Decisions,
}

impl Drawing<'_> {
    fn picture(&self) -> Picture {
        let Drawing { params, cluster, past, .. } = *self;
        let (remark, sentence) = if past.yes.is_empty() {
            (idle(""), "No transaction has begun yet".into())
        } else {
            self.violation().unwrap_or_else(|| (self.remark(), self.caption()))
        };
        let is_violated = remark.hue == Hue::Violation;
        let decided = self.decisions.committed.or(self.decisions.aborted);

        let mut steps = Steps::new(ROWS, params.processes(), remark);
        for id in cluster.ids() {
            let name = cluster.name(id);
            let [first, second, third] = [0, 1, 2].map(|row| (row, Some(id.0)));
            let took_over = if past.leaders.contains(id) { "took over" } else { "" };
            let has_timed_out = self.timeouts().any(|timeout| timeout.leader == id);
            let timed_out = if has_timed_out { "after a timeout|on timeout" } else { "" };

            steps.add(first, id, name, self.vote(id), "");
            steps.add(second, id, name, self.pre_commit(id), took_over);
            steps.add(third, id, name, self.decision(id, is_violated), timed_out);
            steps.link(first, second, past.committable.contains(id));
            steps.link(second, third, decided.contains(id));
        }
        Picture { steps, sentence, is_open: !self.decisions.undecided.is_empty() }
    }

    fn vote(&self, id: NodeId) -> Chip {
        match (self.past.yes.contains(id), self.past.no.contains(id)) {
            (true, _) => settled("voted Yes|Yes", Hue::Good),
            (false, true) => settled("voted No|No", Hue::Bad),
            (false, false) => idle("no vote|-"),
        }
    }

    fn pre_commit(&self, id: NodeId) -> Chip {
        match (self.past.committable.contains(id), self.past.yes.contains(id)) {
            (true, _) => settled("committable|ready|pre", Hue::Leading),
            (false, true) if self.params.pre_commit => pending("uncertain|unsure|?"),
            (false, true) => idle("skipped|-"),
            (false, false) => idle(""),
        }
    }

    fn decision(&self, id: NodeId, is_violated: bool) -> Chip {
        match self.cluster.disk(id).decisions.get(&self.tid) {
            Some(true) => settled("committed|commit|done", Hue::Good),
            Some(false) if is_violated => broken("aborted|abort"),
            Some(false) => settled("aborted|abort", Hue::Bad),
            None if !self.decisions.undecided.contains(id) => idle(""),
            None if self.is_stuck(id) => broken("blocked|stuck"),
            None if self.is_recovering(id) => {
                Chip { hue: Hue::Bad, ..pending("recovering|asking|?") }
            }
            None => pending("undecided|waiting|?"),
        }
    }

    /// The remark and the caption, if the decision is split or a process is blocked.
    fn violation(&self) -> Option<(Chip, String)> {
        let Drawing { cluster, tid, ref decisions, .. } = *self;
        if decisions.is_split() {
            let remark =
                "Not atomic: some committed, others aborted|Not atomic: committed and aborted";
            let committed = named(cluster, decisions.committed.iter());
            let aborted = named(cluster, decisions.aborted.iter());
            return Some((
                broken(remark),
                format!("{committed} committed {tid}, but {aborted} aborted it"),
            ));
        }

        let stuck = decisions.undecided.iter().filter(|id| self.is_stuck(*id));
        let names = collect(stuck.map(|id| cluster.name(id)));
        if names.is_empty() {
            return None;
        }
        let who_waits = subject(&names, "waits", "wait");
        let sentence = format!("{who_waits} for a decision on {tid} that nobody sends");
        Some((broken("Blocked: waiting for a decision|Blocked"), sentence))
    }

    fn remark(&self) -> Chip {
        let Decisions { committed, aborted, undecided } = self.decisions;
        if !undecided.is_empty() && committed.or(aborted).is_empty() {
            let names = named(self.cluster, undecided.iter());
            return pending(&format!("Undecided: {names}|Undecided"));
        }

        let result = format!("{} {}", self.tid, self.decisions.outcome());
        let Some(timeout) = self.timeouts().next() else { return settled(&result, Hue::Good) };
        let missing = named(self.cluster, timeout.missing.iter());
        let text =
            format!("{result} without waiting for {missing}|{result} without {missing}|{result}");
        settled(&text, Hue::Good)
    }

    fn caption(&self) -> String {
        let Drawing { params, cluster, tid, ref decisions, .. } = *self;
        let recovering = collect(decisions.undecided.iter().filter(|id| self.is_recovering(*id)));
        if !recovering.is_empty() {
            let names = named(cluster, recovering);
            return format!("After a crash, {names} must ask the others how {tid} ended");
        }

        let obstacle = cluster.ids().find_map(|id| obstacle(cluster, THE_COORDINATOR, id));
        if decisions.undecided.is_empty() {
            return match obstacle {
                Some(obstacle) if decisions.committed.is_empty() => {
                    format!("{tid} is aborted, and nothing can commit while {obstacle}")
                }
                _ => format!("{tid} is {}, and no process is waiting", decisions.outcome()),
            };
        }
        match obstacle {
            Some(obstacle) if params.termination => format!(
                "{obstacle}: after a timeout, each process decides {tid} with those that it can reach"
            ),
            Some(obstacle) => format!("{obstacle}, and only the coordinator can decide {tid}"),
            None if params.pre_commit => {
                format!("Nobody commits {tid} until every running process knows that all voted Yes")
            }
            None => format!("The coordinator commits {tid} as soon as all have voted Yes"),
        }
    }

    fn timeouts(&self) -> impl Iterator<Item = Timeout> {
        self.past.abort_on_timeout.into_iter().chain(self.past.commit_on_timeout)
    }

    /// Whether an undecided process has no way to reach the decision by itself.
    fn is_stuck(&self, id: NodeId) -> bool {
        if self.is_recovering(id) {
            return !self.params.inquiry;
        }
        self.past.blocked.contains(id) && self.cluster.node(id).is_some()
    }

    fn is_recovering(&self, id: NodeId) -> bool {
        self.cluster.node(id).is_some_and(|process| process.state() == State::Recovering)
    }
}
