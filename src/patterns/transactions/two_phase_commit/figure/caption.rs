//! Explains the shown transaction in words. The gravest fact wins: a violation, then a wait that holds the transaction
//! up, and otherwise the phase that it is in.
//!
//! A text such as `Locks held at p0|Locks held` lists shorter alternatives, of which the first that fits is drawn.

use super::Transaction;
use crate::two_phase_commit::Decision;
use crate::two_phase_commit::participant::Job;
use common::steps::{broken, idle, obstacle, pending, settled, subject};
use common::transaction::Tid;
use kernel::prose::list;
use pattern::figure::{Chip, Hue};
use pattern::prelude::*;

pub(super) struct Caption {
    /// A short line below the boxes: what has gone wrong, or else who holds locks.
    pub(super) remark: Chip,
    pub(super) sentence: String,
}

impl Transaction<'_> {
    pub(super) fn caption(&self) -> Caption {
        if !self.has_begun() {
            return self.with_locks("No transaction has begun yet".into());
        }
        if let Some(caption) = self.violation().or_else(|| self.wait()) {
            return caption;
        }
        match self.past.decision {
            None if self.is_collecting() => self.collecting(),
            Some(Decision::Commit) => self.committing(),
            // A coordinator that has crashed before its decision will presume an abort.
            Some(Decision::Abort) | None => self.aborting(),
        }
    }

    fn violation(&self) -> Option<Caption> {
        let Transaction { tid, past, .. } = self;
        let coordinator = self.cluster.name(self.coordinator());

        let aborted = self.names(|index| past.aborted.has(index));
        if past.decision == Some(Decision::Commit) && !aborted.is_empty() {
            return Some(Caption {
                remark: broken("Not atomic: committed and aborted"),
                sentence: format!(
                    "{coordinator} committed {tid}, but {} aborted it",
                    list(&aborted)
                ),
            });
        }

        if let Some(earlier) = past.duplicate_of {
            return Some(Caption {
                remark: broken(&format!("Duplicate: same request as {earlier}")),
                sentence: format!(
                    "{coordinator} began {tid} for a request that had already begun {earlier}"
                ),
            });
        }

        // A restart ends an abandoned transaction, because the coordinator then presumes an abort.
        if past.decision.is_none() && past.has_given_up && !past.has_restarted {
            return Some(Caption {
                remark: broken("Neither Commit nor Abort was sent|No decision sent"),
                sentence: format!(
                    "{coordinator} gave up on the votes for {tid}, but sent neither Commit nor Abort"
                ),
            });
        }

        let blocked = self.names(|index| self.job(index).is_some_and(Job::is_blocked));
        if !blocked.is_empty() {
            return Some(Caption {
                remark: broken(
                    "Blocked: no decision heard, and locks stay held|Blocked, with locks held",
                ),
                sentence: format!(
                    "{} can neither commit nor abort {tid} without a decision from {coordinator}",
                    list(&blocked)
                ),
            });
        }
        None
    }

    /// The transaction is in a deadlock, or a fault keeps the decision from participants that are in doubt.
    fn wait(&self) -> Option<Caption> {
        let tid = self.tid;
        if let Some(other) = self.deadlocked_with() {
            let remark =
                format!("Deadlock: {tid} and {other} wait for each other|Deadlock with {other}");
            return Some(Caption {
                remark: settled(&remark, Hue::Bad),
                sentence: format!(
                    "{tid} and {other} each hold a lock that the other needs; only a timeout ends that"
                ),
            });
        }

        let obstacle = self.obstacle()?;
        let in_doubt = self.names(|index| self.is_in_doubt(index));
        if in_doubt.is_empty() {
            return None;
        }
        Some(self.with_locks(format!(
            "{} for the decision on {tid} with rows locked, but {obstacle}",
            subject(&in_doubt, "waits", "wait")
        )))
    }

    fn collecting(&self) -> Caption {
        let tid = self.tid;
        let coordinator = self.cluster.name(self.coordinator());
        self.with_locks(match self.obstacle() {
            Some(obstacle) if self.params.aborts_on_error => {
                format!(
                    "{tid} needs every vote, but {obstacle}: it will abort after the vote timeout"
                )
            }
            Some(obstacle) => format!("{tid} needs every vote, but {obstacle}"),
            None => format!(
                "{coordinator} is collecting votes on {tid}; it commits only if all are Yes"
            ),
        })
    }

    fn committing(&self) -> Caption {
        let tid = self.tid;
        if self.undecided().next().is_none() {
            return Caption {
                remark: settled("Committed everywhere, locks released", Hue::Good),
                sentence: format!("Every participant voted Yes and has committed {tid}"),
            };
        }
        let coordinator = self.cluster.name(self.coordinator());
        self.with_locks(format!(
            "{coordinator} has decided to commit {tid}, but not every participant knows yet"
        ))
    }

    fn aborting(&self) -> Caption {
        let no_voters = self.names(|index| self.past.voted_no.has(index));
        let reason = if !no_voters.is_empty() {
            format!("{} voted No", list(&no_voters))
        } else if let Some(obstacle) = self.obstacle() {
            obstacle
        } else if self.past.decision.is_none() {
            format!("{} crashed before it decided", self.cluster.name(self.coordinator()))
        } else {
            "a vote did not arrive in time".into()
        };
        Caption {
            remark: self.locks().unwrap_or_else(|| idle("Aborted, no locks held")),
            sentence: format!("{} aborts because {reason}", self.tid),
        }
    }

    fn with_locks(&self, sentence: String) -> Caption {
        Caption { remark: self.locks().unwrap_or_else(|| idle("No locks held")), sentence }
    }

    /// The remark that lists the participants that hold locks for the transaction, if any do.
    fn locks(&self) -> Option<Chip> {
        // A participant that is down counts if it will find its vote on disk, and take its locks again.
        let will_lock_again = |index| {
            self.is_down(index)
                && self.params.force_vote
                && self.past.voted_yes.has(index)
                && !self.has_decided(index)
        };
        let holders = self.names(|index| self.is_in_doubt(index) || will_lock_again(index));
        if holders.is_empty() {
            return None;
        }
        Some(pending(&format!("Locks held at {}|Locks held", list(&holders))))
    }

    /// Why the coordinator cannot talk to a participant that has yet to decide, such as `p1 is down`.
    fn obstacle(&self) -> Option<String> {
        // Once there is a decision, those that wait for it in doubt are the only ones that matter.
        let is_awaited = self.past.decision.is_some()
            && self.past.members.iter().any(|index| self.is_in_doubt(index));
        self.undecided().filter(|index| !is_awaited || self.is_in_doubt(*index)).find_map(|index| {
            obstacle(self.cluster, self.coordinator(), self.params.participant(index))
        })
    }

    /// A transaction that holds a lock for which this one waits, and waits for a lock that this one holds.
    fn deadlocked_with(&self) -> Option<Tid> {
        let participants = self.params.participants as u8;
        let blockers =
            |waiter| (0..participants).filter_map(move |index| self.blocker(waiter, index));
        blockers(self.tid).find(|other| blockers(*other).any(|holder| holder == self.tid))
    }

    fn is_in_doubt(&self, index: u8) -> bool {
        self.job(index).is_some_and(Job::in_doubt)
    }

    /// The indexes of the transaction's participants that have not decided.
    fn undecided(&self) -> impl Iterator<Item = u8> {
        self.past.members.iter().filter(|index| !self.has_decided(*index))
    }

    /// The names of the transaction's participants that meet a condition.
    fn names(&self, condition: impl Fn(u8) -> bool) -> Vec<&str> {
        let indexes = self.past.members.iter().filter(|index| condition(*index));
        collect(indexes.map(|index| self.cluster.name(self.params.participant(index))))
    }
}
