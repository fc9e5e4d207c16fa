//! The steps that led to a story's result: its faults, ancestors of its deciding record, the result, and the recovery.
//!
//! ```text
//! 1 n0 is cut off.                                               the fault that the result needs
//! 2 n0 sends n1 and n2 a heartbeat, but the messages are lost.   what a timer on the way has waited for
//! 3 n2 starts an election for term 2.                            a turning point on the way
//! 4 n2 becomes the leader of term 2.                             the deciding record
//! 5 The network heals, and then n0 sees term 2 and steps down.   the recovery
//! ```
//!
//! Searches begin at a fault or at a first occurrence, and not at the cursor, so the steps hold still while the run plays.

mod ancestors;
mod ending;
mod recovery;

use kernel::ids::{NodeId, RecordId};
use kernel::order::by_key;
use kernel::time::{Duration, Time};
use pattern::ledger::{self, Failures};
use run::Sim;
use run::faults::injected::Fault;
use run::faults::{self, Episode};

use super::Story;
use super::past::{Message, Past};
use super::sentences::Sentences;
use ancestors::Chain;

/// The most steps up to the result. The recovery is one more, so that a heal displaces none.
const CHAIN_MAX: usize = 5;
pub const STEPS_MAX: usize = CHAIN_MAX + 1;
/// Only this many of the latest faults get a step.
const FAULTS_MAX: usize = 3;

#[derive(Clone)]
pub struct Step {
    pub at: Time,
    pub kind: StepKind,
}

#[derive(Clone)]
pub enum StepKind {
    /// Faults begin, and end after this time if there is no room for a step of their repair.
    Faults(Vec<Episode>, Option<Duration>),
    Repairs(Vec<Episode>),
    Message(Message),
    /// A change of state or a note for which the pattern has a sentence.
    Change(RecordId),
    /// The expiry of a timer that has waited for a lost or late message, at a node without a turning point.
    Timeout(RecordId),
    /// The story's declared result, at a record for which the pattern has no sentence of its own.
    Result(RecordId),
    /// The message or the change of state with which a safeguard has acted after the result.
    Safeguard(Box<Step>),
    /// The story's broken property.
    Violation,
    FirstFailure(Failures),
    /// The oldest request of this client is overdue.
    Hanging(NodeId),
    /// Requests are overdue, and none is served.
    Unserved,
    Leaderless,
    /// The story's backlog has stopped moving.
    Stalled(&'static str),
    Lagging(NodeId),
    /// Requests succeed under the faults.
    Served,
    /// The repairs after the result, and the first sign of health after the last of them.
    Recovery(Vec<Step>),
    /// Requests are served again, and whether they all succeed.
    ServedAgain {
        do_succeed: bool,
    },
    /// The circuit breaker of a design's result has closed at all callers.
    BreakerCloses,
    /// The backlog shrinks again.
    Drained,
    CaughtUp,
}

impl Story {
    /// The steps in order. A design's messages are too many to mean anything, so it gets no ancestors.
    pub fn steps(&self, sim: &dyn Sim, sentences: &Sentences) -> Vec<Step> {
        let testimony = sim.testimony();
        let faults = &self.faults()[self.faults().len().saturating_sub(FAULTS_MAX)..];
        let past = Past::of(sim);
        let onset = self.faults().first().map(Fault::from);
        let mut chain = Chain {
            story: self,
            sim,
            past,
            ledger: ledger::of(&testimony),
            sentences,
            onset,
            ancestors: Vec::new(),
            frontier: vec![0; sim.roles().len()],
        };
        let ending = chain.follow();
        chain.add_developments(ending.as_ref().map(|step| step.at));
        // A fault that comes after the result is needed for its count, so the list goes on to that.
        let last_onset = faults
            .last()
            .map(Fault::from)
            .filter(|from| ending.as_ref().is_some_and(|step| step.at < *from));
        let safeguard = ending.as_ref().and_then(|result| chain.safeguard(result.at));
        let sequel = safeguard.or_else(|| chain.sequel(last_onset?));

        // A repair before the result may be a part of its cause. The later ones are the recovery.
        let decided =
            last_onset.or(ending.as_ref().map(|step| step.at)).or(onset).unwrap_or_default();
        let (mut repairs, later): (Vec<Step>, Vec<Step>) =
            repairs(faults).into_iter().partition(|step| step.at <= decided);
        let mut steps = beginnings(faults);
        let taken = steps.len() + usize::from(ending.is_some()) + usize::from(sequel.is_some());
        if taken + repairs.len() + chain.ancestors.len().min(2) > CHAIN_MAX {
            steps.iter_mut().for_each(|step| step.absorb_repair(&mut repairs));
        }
        repairs.truncate(CHAIN_MAX - taken);
        steps.extend(repairs.into_iter().chain(sequel));

        let room = CHAIN_MAX - steps.len() - usize::from(ending.is_some());
        let mut ordered: Vec<(u32, Step)> =
            steps.into_iter().map(|step| (past.action_at(step.at).0, step)).collect();
        ordered.extend(chain.nearest(room, ending.as_ref()));
        ordered.extend(ending.map(|step| (past.index_at(step.at + Duration(1)), step)));
        by_key(&mut ordered, |(record, _)| u64::from(*record));

        let mut steps: Vec<Step> = ordered.into_iter().map(|(_, step)| step).collect();
        steps.extend(chain.recovery(later, &steps));
        by_key(&mut steps, |step| step.at.0);
        steps
    }
}

impl Step {
    /// What happens in it, whether or not a safeguard does that.
    pub fn event(&self) -> &StepKind {
        match &self.kind {
            StepKind::Safeguard(act) => &act.kind,
            kind => kind,
        }
    }

    /// Takes the repair that ends all its faults out of a list.
    fn absorb_repair(&mut self, repairs: &mut Vec<Step>) {
        let StepKind::Faults(begun, length) = &mut self.kind else { return };
        let ends_them =
            |step: &Step| matches!(&step.kind, StepKind::Repairs(ended) if ended == begun);
        if let Some(index) = repairs.iter().position(ends_them) {
            *length = Some(repairs.remove(index).at.since(self.at));
        }
    }
}

/// A step for each time at which faults begin. A paused user who drags several nodes makes partitions that never take effect.
fn beginnings(faults: &[Fault]) -> Vec<Step> {
    let step = |together: &[Fault]| {
        let mut episodes: Vec<Episode> =
            together.iter().flat_map(|fault| fault.episodes.clone()).collect();
        episodes.retain(|episode| {
            episode.until != Some(episode.from) || episode.kind == faults::Kind::Momentary
        });
        Some(Step { at: episodes.first()?.from, kind: StepKind::Faults(episodes, None) })
    };
    faults.chunk_by(|a, b| a.from() == b.from()).filter_map(step).collect()
}

/// A step for each time at which faults end.
fn repairs(faults: &[Fault]) -> Vec<Step> {
    let ends = faults.iter().flat_map(|fault| {
        // A partition that a wider one replaces goes on in that.
        let end =
            |episode: &Episode| if fault.cut_off.is_empty() { episode.until } else { fault.until };
        fault.episodes.iter().filter_map(move |episode| Some((end(episode)?, *episode)))
    });
    let mut ends: Vec<(Time, Episode)> = ends.filter(|(at, episode)| *at > episode.from).collect();
    by_key(&mut ends, |(at, _)| at.0);
    let step = |together: &[(Time, Episode)]| Step {
        at: together[0].0,
        kind: StepKind::Repairs(together.iter().map(|(_, episode)| *episode).collect()),
    };
    ends.chunk_by(|a, b| a.0 == b.0).map(step).collect()
}
