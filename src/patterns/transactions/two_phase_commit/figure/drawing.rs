//! Draws a transaction as three rows of boxes: the participants' votes, the coordinator's decision, and each
//! participant's outcome. An arrow between two rows is solid if its message has arrived.
//!
//! A box is `idle` before its step, `pending` during it, `settled` after it, and `broken` if it violates a property.
//! A text such as `voted Yes|Yes` lists shorter alternatives, of which the first that fits is drawn.

use super::Transaction;
use crate::two_phase_commit::Decision;
use crate::two_phase_commit::participant::Job;
use crate::two_phase_commit::properties::jobs;
use crate::two_phase_commit::wal::Record;
use common::row_locks::Rows as _;
use common::steps::{Picture, broken, idle, pending, settled};
use pattern::figure::steps::{Place, Steps};
use pattern::figure::{Chip, Hue};
use pattern::prelude::*;

const ROWS: &[&str] = &["Phase 1\nprepare", "Decision", "Phase 2\noutcome"];
const VOTE_ROW: u16 = 0;
/// The coordinator's box has no column: it spans the middle row.
const DECISION: Place = (1, None);
const OUTCOME_ROW: u16 = 2;

impl Transaction<'_> {
    pub(super) fn draw(&self) -> Picture {
        let caption = self.caption();
        let mut steps = Steps::new(ROWS, self.params.participants, caption.remark);
        let participants = 0..self.params.participants as u8;

        for index in participants.clone() {
            self.draw_vote(index, &mut steps);
        }
        self.draw_decision(&mut steps);
        for index in participants.filter(|index| self.involves(*index)) {
            self.draw_outcome(index, &mut steps);
        }
        Picture { steps, sentence: caption.sentence, is_open: self.is_open() }
    }

    /// The empty figure before the first transaction has boxes for all participants.
    fn involves(&self, index: u8) -> bool {
        self.past.members.has(index) || !self.has_begun()
    }

    fn draw_vote(&self, index: u8, steps: &mut Steps) {
        let blocker = self.blocker(self.tid, index);
        let state = if !self.involves(index) {
            idle("not involved|-")
        } else if self.past.voted_yes.has(index) {
            settled("voted Yes|Yes", Hue::Good)
        } else if self.past.voted_no.has(index) {
            settled("voted No|No", Hue::Bad)
        } else if blocker.is_some() {
            pending("waiting for lock|waiting|wait")
        } else {
            idle("no vote|-")
        };
        let detail = blocker.map(|other| format!("held by {other}")).unwrap_or_default();

        let id = self.params.participant(index);
        let place = (VOTE_ROW, Some(index.into()));
        steps.add(place, id, self.cluster.name(id), state, &detail);
        if self.involves(index) {
            steps.link(place, DECISION, self.past.votes_received.has(index));
        }
    }

    fn draw_decision(&self, steps: &mut Steps) {
        let past = self.past;
        let (state, detail) = match past.decision {
            Some(Decision::Commit) if self.is_commit_on_disk() => {
                (settled("commit", Hue::Good), "commit record on disk")
            }
            Some(Decision::Commit) if past.has_restarted => {
                (settled("commit forgotten: presumed abort", Hue::Bad), "no commit record on disk")
            }
            Some(Decision::Commit) => (pending("commit"), "commit record not on disk"),
            Some(Decision::Abort) => (settled("abort", Hue::Bad), "an abort needs no log record"),
            None if !self.has_begun() => (idle("no transaction yet"), ""),
            None if past.has_restarted => {
                (settled("presumed abort", Hue::Bad), "no commit record on disk")
            }
            None if past.has_given_up => {
                (broken("never decides"), "the vote timeout is not handled")
            }
            None if self.is_collecting() => {
                let (received, needed) = (past.votes_received.count(), past.members.count());
                (pending(&format!("has {received} of {needed} votes")), "")
            }
            // The coordinator has crashed in phase 1, and is still down.
            None => (Chip { hue: Hue::Bad, ..pending("no decision") }, ""),
        };
        let id = self.coordinator();
        steps.add(DECISION, id, self.cluster.name(id), state, detail);
    }

    fn is_commit_on_disk(&self) -> bool {
        let log = &self.cluster.disk(self.coordinator()).log;
        log.iter().rev().any(|record| matches!(record, Record::Commit(tid, ..) if *tid == self.tid))
    }

    fn draw_outcome(&self, index: u8, steps: &mut Steps) {
        let id = self.params.participant(index);
        let (state, detail) = match self.job(index) {
            Some(job) if job.is_blocked() => (broken("blocked|stuck"), self.held_locks(id, job)),
            Some(job) if job.in_doubt() => (pending("in doubt|doubt|?"), self.held_locks(id, job)),
            _ => {
                let state = self.outcome(index);
                let cause = self.cause(index, state.hue == Hue::Violation);
                (state, cause.into())
            }
        };

        // A participant that has decided is pending again if a crash has lost its record of the decision.
        let is_told_by_coordinator = self.past.voted_yes.has(index)
            && self.has_decided(index)
            && state.hue != Hue::Trying
            && !self.past.told_by_peer.has(index);

        let place = (OUTCOME_ROW, Some(index.into()));
        steps.add(place, id, self.cluster.name(id), state, &detail);
        steps.link(DECISION, place, is_told_by_coordinator);
    }

    /// The rows that an in-doubt transaction has locked at a participant, and the transactions that wait for them.
    fn held_locks(&self, id: NodeId, job: &Job) -> String {
        let rows = job.work.rows;
        let waiters = jobs(self.cluster, id)
            .filter(|(_, other)| !other.in_doubt() && other.work.rows.meets(rows))
            .map(|(tid, _)| tid);
        let waiters = join(waiters, ", ");

        let mut text = format!("holds lock on {rows}|locks {rows}");
        if !waiters.is_empty() {
            text += &format!("\n{waiters} waiting|others waiting");
        }
        text
    }

    /// The state of a participant that holds no locks for the transaction.
    fn outcome(&self, index: u8) -> Chip {
        let past = self.past;
        if past.committed.has(index) && past.aborted.has(index) {
            broken("commit reversed|reversed|abort")
        } else if past.committed.has(index) {
            settled("committed|commit|done", Hue::Good)
        } else if past.aborted.has(index) && past.decision == Some(Decision::Commit) {
            broken("aborted|abort")
        } else if past.aborted.has(index) {
            settled("aborted|abort", Hue::Bad)
        } else if !past.voted_yes.has(index) {
            idle("")
        } else if self.is_down(index) {
            pending("in doubt|doubt|?")
        } else {
            // The participant voted Yes and is running, but no longer knows the transaction.
            settled("vote forgotten|forgot", Hue::Bad)
        }
    }

    /// How a participant came to its outcome, if that was unusual. A broken promise is put down to a missing safeguard.
    fn cause(&self, index: u8, is_violation: bool) -> &'static str {
        let broke_promise = is_violation && self.past.voted_yes.has(index);
        if broke_promise && !self.params.patience {
            "heuristic decision|heuristic"
        } else if broke_promise && !self.params.force_vote {
            "vote lost in a crash|vote lost"
        } else if self.past.told_by_peer.has(index) {
            "told by a peer|via peer"
        } else {
            ""
        }
    }
}
