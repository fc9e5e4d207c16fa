//! What the page shows of a review, as plain data.

use crate::review::capacity::CapacityCard;
use crate::review::crew::Status;
use crate::review::faults::Faults;
use crate::review::findings::FindingList;
use crate::review::study::Study;
use review::guesses::Question;
use review::stages::Stage;
use scenario::Proposal;

/// The id of the button that unfolds the findings.
pub const HEADING: &str = "review-heading";

pub struct ReviewPanel {
    pub is_unfolded: bool,
    /// The guesses that change the result.
    pub questions: Vec<Question>,
    /// `None` until the review is begun.
    pub faults: Option<FaultTable>,
    /// The findings of an earlier review, which stand in until this one is done.
    pub recalled: Option<FindingList>,
    /// `None` until its search is begun.
    pub capacity: Option<CapacityCard>,
}

/// The faults that a review tries, and its findings so far.
pub struct FaultTable {
    pub status: Status,
    /// What its workers do.
    pub stage: &'static str,
    /// How many faults, guesses or findings of that stage are done, and how many it has; `None` if it has only one.
    pub progress: Option<(usize, usize)>,
    pub findings: FindingList,
}

impl FaultTable {
    pub fn of(faults: &Faults, study: &Study, proposal: &Proposal) -> FaultTable {
        let progress = faults.work.progress();
        let stage = match progress.map(|progress| progress.stage) {
            Some(Stage::Survey) => "Running without faults",
            Some(Stage::Faults) | None => "Injecting faults",
            Some(Stage::Guesses) => "Testing the guesses",
            Some(Stage::Causes) => "Finding causes",
        };
        let progress = progress.map(|round| (round.done, round.total));
        let found = faults.work.table().zip(study.findings());
        let list =
            found.map(|(table, findings)| FindingList::of(&findings, table, study, proposal));
        FaultTable {
            status: faults.crew.status.clone(),
            stage,
            progress: progress.filter(|(_, total)| *total > 1),
            findings: list.unwrap_or_default(),
        }
    }
}
