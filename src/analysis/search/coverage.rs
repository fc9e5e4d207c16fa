//! What a search has covered: how often each property was exercised, broken and excused, and what clients saw.
//!
//! A search without a finding proves little if its schedules never exercised a property, or if every violation had an
//! excuse. All counts are sums over schedules, so threads and workers can merge theirs in any order.

use crate::random::Trial;
use run::Sim;
use run::assessment::{Assessment, PropertyResult};
use scenario::{Scenario, requirements};
use serde::{Deserialize, Serialize};

/// The coverage of some schedules.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Coverage {
    /// The number of schedules.
    pub schedules: u64,
    /// How many of them reached a limit, and were only checked up to there.
    pub stopped: u64,
    /// The properties that were looked for and apply, in the order of their declaration.
    pub properties: Vec<PropertyCoverage>,
    /// What the clients saw, whatever the pattern guarantees.
    pub clients: observer::Totals,
}

/// In how many schedules a property had each result.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PropertyCoverage {
    /// Its id.
    pub id: String,
    /// Whether it is a known limitation.
    pub limited: bool,
    /// It held or was broken.
    pub exercised: u64,
    /// It was violated or stuck.
    pub broken: u64,
    /// It was broken, and that was no finding.
    pub excused: u64,
    /// It was excused because the configuration is too weak to guarantee it.
    pub weak: u64,
    /// It was undecided at the end.
    pub pending: u64,
}

impl Coverage {
    /// The coverage of one schedule.
    pub(crate) fn of(trial: &Trial, sim: &dyn Sim, results: &[Assessment]) -> Coverage {
        let mut clients = observer::Totals::default();
        if let Some(report) = observer::observe(sim) {
            clients.add(trial.seed, &report);
        }

        let applicable =
            results.iter().filter(|assessment| assessment.result != PropertyResult::NotApplicable);
        let properties =
            applicable.map(|assessment| PropertyCoverage::of(trial, assessment)).collect();
        Coverage { schedules: 1, stopped: trial.stopped.into(), properties, clients }
    }

    /// Adds the coverage of other schedules.
    pub fn merge(&mut self, other: Coverage) {
        self.schedules += other.schedules;
        self.stopped += other.stopped;
        self.clients.merge(&other.clients);
        for property in other.properties {
            match self.properties.iter_mut().find(|known| known.id == property.id) {
                Some(known) => known.merge(&property),
                None => self.properties.push(property),
            }
        }
    }

    /// The result of a search without a finding. It is “no violation” only if that needs no reservation.
    pub fn verdict(&self) -> &'static str {
        let mut properties = self.properties.iter();
        if properties.clone().any(|property| property.excused > property.weak && !property.limited)
        {
            "nothing broken inside the fault model"
        } else if self.has_excused() || self.clients.has_harm() {
            "nothing guaranteed was broken"
        } else if properties.clone().all(|property| property.exercised == 0) {
            "nothing was exercised"
        } else if properties.any(|property| property.exercised == 0) {
            "no violation of what was exercised"
        } else {
            "no violation"
        }
    }

    /// Whether no schedule has exercised any of the properties that the scenario itself promises or requires, or any at
    /// all if none of those was looked for. A search without a finding is then not a pass.
    pub fn is_inconclusive(&self, scenario: &Scenario) -> bool {
        let own = requirements::own(scenario);
        let is_own = |property: &&PropertyCoverage| own.contains(&property.id.as_str());
        let has_own = self.properties.iter().any(|property| is_own(&property));
        let mut subjects = self.properties.iter().filter(|property| !has_own || is_own(property));
        // A shard can be empty, and leaves the verdict to the others.
        self.schedules > 0 && subjects.all(|property| property.exercised == 0)
    }

    /// Whether a property was broken without being a finding.
    pub fn has_excused(&self) -> bool {
        self.properties.iter().any(|property| property.excused > 0)
    }

    /// A sentence for each property that was excused or never exercised, and one for runs that were cut short.
    pub fn caveats(&self) -> Vec<String> {
        let Coverage { schedules, stopped, properties, .. } = self;
        let mut caveats: Vec<String> =
            properties.iter().filter_map(|property| property.caveat(*schedules)).collect();
        if properties.is_empty() && *schedules > 0 {
            caveats.push("No property that was looked for applies with these parameters".into());
        }
        if *stopped > 0 {
            caveats.push(format!(
                "{stopped} of {schedules} schedules reached the record or memory limit, and were checked up to that point"
            ));
        }
        caveats
    }
}

impl PropertyCoverage {
    /// The headings of [`PropertyCoverage::counts`].
    pub const COLUMNS: [&str; 4] = ["exercised", "broken", "excused", "pending"];

    fn of(trial: &Trial, assessment: &Assessment) -> PropertyCoverage {
        let Assessment { property, result, .. } = assessment;
        let is_finding = trial.found.iter().any(|finding| finding.property == property.id);
        let is_excused = result.is_broken() && !is_finding;
        PropertyCoverage {
            id: property.id.into(),
            limited: property.limit.is_some(),
            exercised: (*result == PropertyResult::Holds || result.is_broken()).into(),
            broken: result.is_broken().into(),
            excused: is_excused.into(),
            weak: (is_excused && assessment.is_weak_configuration).into(),
            pending: (*result == PropertyResult::Pending).into(),
        }
    }

    /// Its row of a table.
    pub fn counts(&self) -> [u64; 4] {
        [self.exercised, self.broken, self.excused, self.pending]
    }

    fn merge(&mut self, other: &PropertyCoverage) {
        self.exercised += other.exercised;
        self.broken += other.broken;
        self.excused += other.excused;
        self.weak += other.weak;
        self.pending += other.pending;
    }

    fn caveat(&self, schedules: u64) -> Option<String> {
        let PropertyCoverage { id, excused, .. } = self;
        if self.exercised == 0 {
            let missing = if self.pending > 0 { "decided" } else { "exercised" };
            return Some(format!("{id} was never {missing}, so this search says nothing about it"));
        }
        let excuse = match self.weak {
            _ if self.limited => "as a known limitation",
            0 => "outside the fault model",
            weak if weak == *excused => "by a weak configuration",
            _ => "by a weak configuration or outside the fault model",
        };
        (*excused > 0)
            .then(|| format!("{id} was broken in {excused} of {schedules} schedules, {excuse}"))
    }
}
