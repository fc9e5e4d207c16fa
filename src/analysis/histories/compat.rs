//! Former names, for programs written against earlier releases. Each module here is re-exported by
//! the module of the same name, and `root` by the crate.

use crate::history::Operation;
#[cfg(not(target_arch = "wasm32"))]
use crate::{import::pairing::Recorded, workloads::Report};

pub mod root {
    /// Renamed to `linearizability`.
    #[deprecated(note = "use `linearizability`")]
    pub mod linear {
        pub use crate::linearizability::*;

        /// Renamed to `SearchProgress`.
        #[deprecated(note = "use `SearchProgress`")]
        pub type Reached = crate::linearizability::SearchProgress;
    }

    /// Renamed to `unique_writes`.
    #[deprecated(note = "use `unique_writes`")]
    pub mod differentiated {
        pub use crate::unique_writes::*;

        /// Renamed to `UniqueWrites`.
        #[deprecated(note = "use `UniqueWrites`")]
        pub type Differentiated<'a> = crate::unique_writes::UniqueWrites<'a>;
    }

    /// Renamed to `session`.
    #[deprecated(note = "use `session`")]
    pub mod sessions {
        /// Renamed to `SessionChecker`.
        #[deprecated(note = "use `SessionChecker`")]
        pub type Sessions = crate::session::SessionChecker;
    }
}

pub mod online {
    /// Renamed to `OnlineChecker`.
    #[deprecated(note = "use `OnlineChecker`")]
    pub type Online<M> = crate::online::OnlineChecker<M>;
}

pub mod offline {
    /// Renamed to `OfflineChecker`.
    #[deprecated(note = "use `OfflineChecker`")]
    pub type Offline = crate::offline::OfflineChecker;
}

#[cfg(not(target_arch = "wasm32"))]
pub mod pairing {
    /// Renamed to `Completion`.
    #[deprecated(note = "use `Completion`")]
    pub use crate::import::pairing::Completion as Told;
}

#[cfg(not(target_arch = "wasm32"))]
pub mod bank {
    use super::{Recorded, Report};
    use crate::workloads::bank::Bank;

    /// Renamed to `check`.
    #[deprecated(note = "use `check`")]
    pub fn judge(bank: Bank, recorded: &[Recorded]) -> Result<Report, String> {
        crate::workloads::bank::check(bank, recorded)
    }
}

#[cfg(not(target_arch = "wasm32"))]
pub mod counter {
    use super::{Recorded, Report};

    /// Renamed to `check`.
    #[deprecated(note = "use `check`")]
    pub fn judge(recorded: &[Recorded]) -> Result<Report, String> {
        crate::workloads::counter::check(recorded)
    }
}

#[cfg(not(target_arch = "wasm32"))]
pub mod list_append {
    use super::{Recorded, Report};

    /// Renamed to `check`.
    #[deprecated(note = "use `check`")]
    pub fn judge(recorded: &[Recorded]) -> Result<Report, String> {
        crate::workloads::list_append::check(recorded)
    }
}

#[cfg(not(target_arch = "wasm32"))]
pub mod long_fork {
    use super::{Recorded, Report};

    /// Renamed to `check`.
    #[deprecated(note = "use `check`")]
    pub fn judge(recorded: &[Recorded]) -> Result<Report, String> {
        crate::workloads::long_fork::check(recorded)
    }
}

#[cfg(not(target_arch = "wasm32"))]
pub mod rw_register {
    use super::{Recorded, Report};

    /// Renamed to `check`.
    #[deprecated(note = "use `check`")]
    pub fn judge(recorded: &[Recorded]) -> Result<Report, String> {
        crate::workloads::rw_register::check(recorded)
    }
}

#[cfg(not(target_arch = "wasm32"))]
pub mod set {
    use super::{Recorded, Report};

    /// Renamed to `check_final_read`.
    #[deprecated(note = "use `check_final_read`")]
    pub fn judge_last(recorded: &[Recorded]) -> Result<Report, String> {
        crate::workloads::set::check_final_read(recorded)
    }

    /// Renamed to `check_all_reads`.
    #[deprecated(note = "use `check_all_reads`")]
    pub fn judge_all(recorded: &[Recorded]) -> Result<Report, String> {
        crate::workloads::set::check_all_reads(recorded)
    }
}

impl Operation {
    /// Renamed to `is_read_only`.
    #[deprecated(note = "use `is_read_only`")]
    pub fn observes(&self) -> bool {
        self.is_read_only()
    }

    /// Renamed to `is_equivalent_to`.
    #[deprecated(note = "use `is_equivalent_to`")]
    pub fn does_the_same_as(&self, other: &Operation) -> bool {
        self.is_equivalent_to(other)
    }
}
