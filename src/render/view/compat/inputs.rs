//! Superseded functions that tell faults from requests without knowing the pattern, and so can only guess. They remain
//! for older programs; `run::faults` asks the pattern.

use kernel::action::{Action, Timed};
use kernel::record::{EventKind, Record, Records};
use pattern::declare::Info;

use crate::events::EventRows;
use crate::spacetime::Diagram;

/// The first words of the inputs that version 0.3 showed as faults.
const FAULTS: &str =
    "slow fail refuse stumble stop restart timeout latency errors limit read-only flush kill";

/// Whether an action looks like a fault, or like the end of one.
#[doc(hidden)]
pub fn is_fault(action: &Action) -> bool {
    let Action::Input(_, input) = action else { return true };
    FAULTS.split(' ').any(|word| input.split(' ').next() == Some(word))
}

/// Whether a record looks like that of an ordinary input. `actions` are those of its run.
#[doc(hidden)]
pub fn is_request(record: &Record, actions: &[Timed]) -> bool {
    let EventKind::Acted(index) = record.what else { return false };
    actions.get(index as usize).is_some_and(|timed| !is_fault(&timed.action))
}

impl EventRows {
    #[doc(hidden)]
    pub fn extend_with(
        &mut self,
        records: &Records,
        info: &Info,
        actions: &[Timed],
        most: usize,
    ) -> bool {
        self.check(records, info, &|record| is_request(record, actions), most)
    }
}

impl Diagram {
    #[doc(hidden)]
    pub fn with_requests(self, records: &Records, actions: &[Timed]) -> Diagram {
        self.mark_requests(records, &|record| is_request(record, actions))
    }
}
