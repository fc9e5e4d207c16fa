//! The released names of the crate `search`.

pub use ::search::{Counterexample, trial};

#[deprecated(note = "use `Counterexample`")]
pub type Finding = Counterexample;
#[deprecated(note = "use `reruns`")]
pub mod futures {
    use super::reruns::{RerunAnalysis, ViolationRate, steepest_rise};

    #[deprecated(note = "use `RerunAnalysis`")]
    pub type Futures = RerunAnalysis;

    #[deprecated(note = "use `ViolationRate`")]
    pub type Share = ViolationRate;

    #[deprecated(note = "use `steepest_rise`")]
    pub fn jump(rates: &[ViolationRate]) -> Option<[ViolationRate; 2]> {
        steepest_rise(rates)
    }
}
pub mod random {
    pub use ::search::random::{Options, RandomSearch, Trial};
}
pub mod recovery {
    pub use ::search::recovery::{Recoveries, Recovery, Stability, recovery};
}
pub mod repair {
    pub use ::search::repair::{ActiveFaults, CLOCK_RESET};

    #[deprecated(note = "use `CLOCK_RESET`")]
    pub const RIGHT: ::kernel::clock::ClockChange = CLOCK_RESET;
}
pub mod reruns {
    pub use ::search::reruns::{RerunAnalysis, ViolationRate, steepest_rise};
}
pub mod schedule {
    pub use ::search::schedule::{Targets, schedule};
}
pub mod shard {
    pub use ::search::shard::Shard;
}
pub mod shrink {
    pub use ::search::shrink::{ATTEMPTS, Progress, RECORDS, Shrink};
}
pub mod violation {
    use ::run::Sim;
    use ::scenario::Scenario;

    pub use ::search::violation::{
        CheckReport, ViolatedProperty, check_scenario, find_violations, run_until_decided, up_to,
        violation_of,
    };

    #[deprecated(note = "use `ViolatedProperty`")]
    pub type Violation = ViolatedProperty;

    #[deprecated(note = "use `CheckReport`")]
    pub type Judgement = CheckReport;

    #[deprecated(note = "use `check_scenario`")]
    pub fn judge(scenario: &Scenario, only: Option<&str>) -> CheckReport {
        check_scenario(scenario, only)
    }

    #[deprecated(note = "use `find_violations`")]
    pub fn broken(scenario: &Scenario, only: Option<&str>) -> Vec<ViolatedProperty> {
        find_violations(scenario, only)
    }

    #[deprecated(note = "use `violation_of`")]
    pub fn breach(sim: &dyn Sim, property: &str) -> Option<ViolatedProperty> {
        violation_of(sim, property)
    }
}
