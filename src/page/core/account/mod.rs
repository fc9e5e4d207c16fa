//! The account of a pane's run at its cursor: its story, the headline, and the observer's report behind them.
//!
//! It is renewed with the panels. The observer reads the whole history and reruns it, so while the cursor moves it gets only a
//! share of the time, and the story keeps its last report and cause. At rest the account is exact.

mod chips;
#[cfg(test)]
mod tests;
mod update;

use crate::shared::{ByAddress, readable};
use kernel::time::Time;
use observer::{Report, Reruns, Story};
use pattern::ledger::Series;
use run::frame::Frame;

pub use chips::{FaultChange, LENGTHS};
pub use observer::story::Mark;
pub use observer::{Headline, Number, Tone};
pub use view::narration::Chip;

/// What the users of a run have got.
#[derive(Default)]
pub struct Told {
    /// `None` while the cursor is on its way to a distant time.
    pub story: Option<Story>,
    pub headline: Option<Headline>,
    pub chips: Vec<Chip>,
    pub report: Option<Report>,
    /// What has become of the requests, over time. It is as old as the report.
    pub requests: Series,
}

#[derive(Default)]
pub struct Account {
    shown: Told,
    /// Where the story and the report were made.
    told: Option<Cursor>,
    observed: Option<Cursor>,
    frame: Option<ByAddress<Frame>>,
    reruns: Reruns,
    /// Whether the reruns have reached the cursor of the report.
    is_tested: bool,
    /// The wall time before which a moving cursor gets no new report.
    next_report_ms: f64,
}

readable!(Account.shown: Told);

/// A point in one edition of a run.
#[derive(Clone, Copy, PartialEq)]
struct Cursor {
    edition: u32,
    position: u32,
    now: Time,
}
