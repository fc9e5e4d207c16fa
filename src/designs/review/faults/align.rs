//! Gives two versions of a design the same faults.
//!
//! A plan follows from its design, so a change also changes its own test: without its rate limit, a design gets a smaller
//! surge. Each version therefore gets the other's faults as well.

use kernel::time::Duration;
use language::model::Claim;

use super::correspondence::Correspondence;
use super::fault::{Fault, Length, Mode};
use super::plan::Plan;
use super::run::Run;
use super::size::Size;
use super::timers;
use super::toll::Lapse;

/// For how long a broken promise harms users.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Damage {
    /// Requests suffer for this long; effects that are merely late count as none.
    Passing(Duration),
    /// The outage does not end, or data stays lost or wrong.
    Lasting,
}

impl Plan {
    /// Extends both plans, so that each fault of the later one has its [`Plan::equivalents`] in the earlier one.
    pub fn align(before: &mut Plan, after: &mut Plan) {
        // Two nodes can share an equivalent, so it takes a second round to pass a length from one to the other.
        for _ in 0..2 {
            after.adopt(before);
            before.adopt(after);
        }
    }

    fn adopt(&mut self, other: &Plan) {
        // Each version has its own story.
        for original in other.faults.iter().filter(|fault| fault.mode != Mode::Story) {
            for fault in Correspondence::between(other, self).faults(original) {
                let slow_work = &mut self.targets[fault.target].slow_work;
                *slow_work = other.targets[original.target].slow_work.max(*slow_work);

                if let Some(index) = self.index_of(&fault) {
                    let own = self.faults[index];
                    let longer = if fault.micros > own.micros { fault } else { own };
                    self.faults[index] = Fault { is_shed: own.is_shed || fault.is_shed, ..longer };
                } else {
                    self.faults.push(fault);
                }
            }
        }
    }

    /// The indices of the faults that stand for one of another version. There are none if only that has the part.
    pub fn equivalents(&self, other: &Plan, fault: &Fault) -> Vec<usize> {
        let faults = Correspondence::between(other, self).faults(fault);
        faults.iter().filter_map(|fault| self.index_of(fault)).collect()
    }

    /// Finds a fault, or one that only differs in how long it has to be watched.
    fn index_of(&self, wanted: &Fault) -> Option<usize> {
        let block = &self.model.blocks[self.targets[wanted.target].blocks[0]];
        let identity = |fault: &Fault| {
            let length = match (fault.mode, fault.length) {
                (Mode::Deployed | Mode::Split, _) | (_, Length::ForGood) => None,
                // Both versions have to replace their leader, or the faster failover would get the blame for what follows.
                (Mode::Paused, _) if timers::failover(block).is_some() => None,
                // With fewer retries, a design gives up during an outage that the other rides out. So both lengths stay.
                _ => Some(fault.micros),
            };
            (fault.target, fault.mode, fault.traffic, length)
        };
        self.faults.iter().position(|fault| identity(fault) == identity(wanted))
    }

    /// Runs faults under one seed, and measures their [`Plan::damage`].
    pub fn measure(&self, faults: &[Fault], seed: u64) -> Result<Vec<Run>, String> {
        self.run_until(faults, seed..seed.saturating_add(1), &|_| false)
    }

    /// What a run has done by breaking a property, if that was measured and is up to the design.
    pub fn damage(&self, faults: &[Fault], run: &Run, property: usize) -> Option<Damage> {
        run.broke(property)?;
        if !matches!(self.claim(property)?, Claim::Objective(_)) {
            let is_late = run.toll(property)?.lapse == Lapse::Late;
            return Some(if is_late { Damage::Passing(Duration::ZERO) } else { Damage::Lasting });
        }

        // Under any other fault, it is the repair that ends an outage.
        faults.iter().find(|fault| fault.length == Length::ForGood)?;
        let impact = self.impact(run, property)?;
        Some(if Size::of(self, run, property)?.is_ongoing {
            Damage::Lasting
        } else {
            Damage::Passing(Duration(impact.last - impact.first))
        })
    }
}
