//! The released names of the crate `search`.

pub use ::search::{Counterexample, Finding, trial};
#[deprecated(note = "use `reruns`")]
pub mod futures {
    pub use ::search::futures::{Futures, Share, jump};
}
pub mod random {
    pub use ::search::random::{Options, RandomSearch, Trial};
}
pub mod recovery {
    pub use ::search::recovery::{Recoveries, Recovery, Stability, recovery};
}
pub mod repair {
    pub use ::search::repair::{ActiveFaults, CLOCK_RESET, RIGHT};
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
    pub use ::search::violation::{
        CheckReport, Judgement, ViolatedProperty, Violation, breach, broken, check_scenario,
        find_violations, judge, run_until_decided, up_to, violation_of,
    };
}
