//! The reports on many schedules of one scenario, added up. The order in which they come makes no difference.

use std::cmp::Reverse;

use crate::outage::Gap;
use crate::report::{Count, Report};
use kernel::prose::noun;
use serde::{Deserialize, Serialize};

/// What clients have seen in many schedules.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Totals {
    /// How many schedules had a report.
    schedules: u64,
    harms: Vec<Total>,
    longest_outage: Option<Outage>,
}

/// A harm that has occurred.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Total {
    sum: Count,
    schedules: u64,
    first_seed: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Outage {
    gap: Gap,
    seed: u64,
}

impl Totals {
    /// Adds the report on the schedule with this seed.
    pub fn add(&mut self, seed: u64, report: &Report) {
        // Some fields are not serialized, and totals from a worker must equal those made here.
        let total = |count: &Count| Total {
            sum: Count { properties: &[], ..count.clone() },
            schedules: 1,
            first_seed: seed,
        };
        let longest_outage = report.outage().map(|gap| Outage { gap: gap.as_sent(), seed });
        self.merge(&Totals {
            schedules: 1,
            harms: report.harms().map(total).collect(),
            longest_outage,
        });
    }

    /// Adds other schedules.
    pub fn merge(&mut self, other: &Totals) {
        self.schedules += other.schedules;

        let kind =
            |total: &Total| (total.sum.harm, total.sum.verb.clone(), total.sum.allowed_by.clone());
        for more in &other.harms {
            match self.harms.binary_search_by_key(&kind(more), kind) {
                Ok(index) => {
                    let total = &mut self.harms[index];
                    total.sum.count = total.sum.count.saturating_add(more.sum.count);
                    total.sum.is_partial |= more.sum.is_partial;
                    total.schedules += more.schedules;
                    total.first_seed = total.first_seed.min(more.first_seed);
                }
                Err(index) => self.harms.insert(index, more.clone()),
            }
        }

        let outages = self.longest_outage.into_iter().chain(other.longest_outage);
        self.longest_outage =
            outages.max_by_key(|outage| (outage.gap.duration, Reverse(outage.seed)));
    }

    /// Whether any schedule had a harm. An outage is none.
    pub fn has_harm(&self) -> bool {
        !self.harms.is_empty()
    }

    /// A line for each harm, and for the longest outage.
    pub fn lines(&self) -> Vec<String> {
        let all = format!("{} {}", self.schedules, noun(self.schedules, "schedule"));
        let harm = |Total { sum, schedules, first_seed }: &Total| {
            format!(
                "{} in {schedules} of {all} (first: seed {first_seed}){}",
                sum.phrase(),
                sum.permission()
            )
        };
        let outage = self.longest_outage.map(|Outage { gap, seed }| format!("{gap} (seed {seed})"));
        self.harms.iter().map(harm).chain(outage).collect()
    }
}
