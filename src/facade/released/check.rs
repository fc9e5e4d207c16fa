//! The released names of the crate `check`.

pub mod causal {
    pub use ::check::causal::{CausalModel, check_history};
}
pub mod convergence {
    pub use ::check::convergence::{check_history, differing};
}
#[deprecated(note = "use `unique_writes`")]
pub mod differentiated {
    pub use super::unique_writes::*;

    #[deprecated(note = "use `UniqueWrites`")]
    pub type Differentiated<'a> = UniqueWrites<'a>;
}
pub mod history {
    pub use ::check::history::{Access, Call, NEVER, Operation, Outcome, Value, of_run};
}
pub mod import {
    pub use ::check::import::History;
    pub mod edn {
        pub use ::check::import::edn::{read, read_keyed, recorded};
    }
    pub mod jepsen_log {
        pub use ::check::import::jepsen_log::read;
    }
    pub mod kv_log {
        pub use ::check::import::kv_log::read;
    }
    pub mod pairing {
        pub use ::check::import::pairing::{
            Completion, Completion as Told, Event, History, Kind, Pairing, Recorded, UNNUMBERED,
        };
    }
}
#[deprecated(note = "use `linearizability`")]
pub mod linear {
    pub use super::linearizability::*;

    #[deprecated(note = "use `SearchProgress`")]
    pub type Reached = SearchProgress;
}
pub mod linearizability {
    pub use ::check::linearizability::{
        CheckResult, Counterexample, SearchProgress, check_history, watch_history,
    };
}
pub mod model {
    pub use ::check::model::{Collection, Model, Mutex, Queue, Register, Registers, Set};
}
pub mod offline {
    pub use ::check::offline::{OfflineCheck, OfflineChecker};

    #[deprecated(note = "use `OfflineChecker`")]
    pub type Offline = OfflineChecker;
}
pub mod online {
    pub use ::check::online::{OnlineChecker, registers};

    #[deprecated(note = "use `OnlineChecker`")]
    pub type Online<M> = OnlineChecker<M>;
}
pub mod session {
    pub use ::check::session::{GUARANTEES, Guarantee, SessionChecker, check_history};
}
#[deprecated(note = "use `session`")]
pub mod sessions {
    #[deprecated(note = "use `SessionChecker`")]
    pub type Sessions = super::session::SessionChecker;
}
pub mod unique_writes {
    pub use ::check::unique_writes::{Anomaly, Observation, UniqueWrites, Write, WriteId};
}
pub mod versioned {
    pub use ::check::versioned::{
        Anomaly, Conflict, Dependency, History, Key, Phenomenon, Predicate, Read, Version, WINDOW,
    };
}
pub mod workloads {
    use ::check::import::pairing::Recorded;
    pub use ::check::workloads::{Anomaly, Report};
    pub mod bank {
        pub use ::check::workloads::bank::{Bank, check};

        use super::{Recorded, Report};

        #[deprecated(note = "use `check`")]
        pub fn judge(bank: Bank, recorded: &[Recorded]) -> Result<Report, String> {
            check(bank, recorded)
        }
    }
    pub mod counter {
        pub use ::check::workloads::counter::check;

        use super::{Recorded, Report};

        #[deprecated(note = "use `check`")]
        pub fn judge(recorded: &[Recorded]) -> Result<Report, String> {
            check(recorded)
        }
    }
    pub mod isolation {
        pub use ::check::workloads::isolation::{Analysis, ConsistencyModel, Evidence};
    }
    pub mod list_append {
        pub use ::check::workloads::list_append::{analyze, check};

        use super::{Recorded, Report};

        #[deprecated(note = "use `check`")]
        pub fn judge(recorded: &[Recorded]) -> Result<Report, String> {
            check(recorded)
        }
    }
    pub mod long_fork {
        pub use ::check::workloads::long_fork::check;

        use super::{Recorded, Report};

        #[deprecated(note = "use `check`")]
        pub fn judge(recorded: &[Recorded]) -> Result<Report, String> {
            check(recorded)
        }
    }
    pub mod rw_register {
        pub use ::check::workloads::rw_register::{analyze, check};

        use super::{Recorded, Report};

        #[deprecated(note = "use `check`")]
        pub fn judge(recorded: &[Recorded]) -> Result<Report, String> {
            check(recorded)
        }
    }
    pub mod set {
        pub use ::check::workloads::set::{check_all_reads, check_final_read};

        use super::{Recorded, Report};

        #[deprecated(note = "use `check_all_reads`")]
        pub fn judge_all(recorded: &[Recorded]) -> Result<Report, String> {
            check_all_reads(recorded)
        }

        #[deprecated(note = "use `check_final_read`")]
        pub fn judge_last(recorded: &[Recorded]) -> Result<Report, String> {
            check_final_read(recorded)
        }
    }
}
