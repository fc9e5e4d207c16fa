//! Former names, for programs written against earlier releases. Each module here is re-exported by
//! the module of the same name, and `root` by the crate.
#![allow(deprecated)]

use std::ops::Range;

use crate::reruns::{RerunAnalysis, ViolationRate};
use kernel::time::Time;

pub mod root {
    /// Renamed to `Counterexample`.
    #[deprecated(note = "use `Counterexample`")]
    pub type Finding = crate::Counterexample;

    /// Renamed to `reruns`.
    #[deprecated(note = "use `reruns`")]
    pub mod futures {
        use crate::reruns::ViolationRate;

        /// Renamed to `RerunAnalysis`.
        #[deprecated(note = "use `RerunAnalysis`")]
        pub type Futures = crate::reruns::RerunAnalysis;

        /// Renamed to `ViolationRate`.
        #[deprecated(note = "use `ViolationRate`")]
        pub type Share = crate::reruns::ViolationRate;

        /// Renamed to `steepest_rise`.
        #[deprecated(note = "use `steepest_rise`")]
        pub fn jump(rates: &[ViolationRate]) -> Option<[ViolationRate; 2]> {
            crate::reruns::steepest_rise(rates)
        }
    }
}

pub mod repair {
    /// Renamed to `CLOCK_RESET`.
    #[deprecated(note = "use `CLOCK_RESET`")]
    pub const RIGHT: kernel::clock::ClockChange = crate::repair::CLOCK_RESET;
}

pub mod violation {
    use crate::violation::{CheckReport, ViolatedProperty};
    use run::Sim;
    use scenario::Scenario;

    /// Renamed to `ViolatedProperty`.
    #[deprecated(note = "use `ViolatedProperty`")]
    pub type Violation = ViolatedProperty;

    /// Renamed to `CheckReport`.
    #[deprecated(note = "use `CheckReport`")]
    pub type Judgement = crate::violation::CheckReport;

    /// Renamed to `check_scenario`.
    #[deprecated(note = "use `check_scenario`")]
    pub fn judge(scenario: &Scenario, only: Option<&str>) -> CheckReport {
        crate::violation::check_scenario(scenario, only)
    }

    /// Renamed to `find_violations`.
    #[deprecated(note = "use `find_violations`")]
    pub fn broken(scenario: &Scenario, only: Option<&str>) -> Vec<ViolatedProperty> {
        crate::violation::find_violations(scenario, only)
    }

    /// Renamed to `violation_of`.
    #[deprecated(note = "use `violation_of`")]
    pub fn breach(sim: &dyn Sim, property: &str) -> Option<ViolatedProperty> {
        crate::violation::violation_of(sim, property)
    }
}

impl RerunAnalysis {
    /// Renamed to `rate_at`.
    #[deprecated(note = "use `rate_at`")]
    pub fn share(&self, at: Time, seeds: Range<u64>) -> Result<ViolationRate, String> {
        self.rate_at(at, seeds)
    }
}
