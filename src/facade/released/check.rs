//! The released names of the crate `check`.

pub mod causal {
    pub use ::check::causal::{CausalModel, check_history};
}
pub mod convergence {
    pub use ::check::convergence::{check_history, differing};
}
#[deprecated(note = "use `unique_writes`")]
pub mod differentiated {
    pub use ::check::differentiated::{
        Anomaly, Differentiated, Observation, UniqueWrites, Write, WriteId,
    };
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
            Completion, Event, History, Kind, Pairing, Recorded, Told, UNNUMBERED,
        };
    }
}
#[deprecated(note = "use `linearizability`")]
pub mod linear {
    pub use ::check::linear::{
        CheckResult, Counterexample, Reached, SearchProgress, check_history, watch_history,
    };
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
    pub use ::check::offline::{Offline, OfflineCheck, OfflineChecker};
}
pub mod online {
    pub use ::check::online::{Online, OnlineChecker, registers};
}
pub mod session {
    pub use ::check::session::{GUARANTEES, Guarantee, SessionChecker, check_history};
}
#[deprecated(note = "use `session`")]
pub mod sessions {
    pub use ::check::sessions::Sessions;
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
    pub use ::check::workloads::{Anomaly, Report};
    pub mod bank {
        pub use ::check::workloads::bank::{Bank, check, judge};
    }
    pub mod counter {
        pub use ::check::workloads::counter::{check, judge};
    }
    pub mod isolation {
        pub use ::check::workloads::isolation::{Analysis, ConsistencyModel, Evidence};
    }
    pub mod list_append {
        pub use ::check::workloads::list_append::{analyze, check, judge};
    }
    pub mod long_fork {
        pub use ::check::workloads::long_fork::{check, judge};
    }
    pub mod rw_register {
        pub use ::check::workloads::rw_register::{analyze, check, judge};
    }
    pub mod set {
        pub use ::check::workloads::set::{
            check_all_reads, check_final_read, judge_all, judge_last,
        };
    }
}
