//! The steps of a run: the moments that the page's folded timeline marks, that its buttons visit, and that set its pace.
//!
//! Steps are the captions and notes, the actions, the state changes that are news, and the outcomes. What happens at one
//! time is one step. A two-phase commit has these:
//!
//! ```text
//! client: begin · coordinator: collecting · 3 participants: prepared · coordinator: committing · … · end, 10 s
//! ```

mod gather;
mod outcomes;
mod sources;
pub mod story;

use crate::stage::verdict::Severity;
pub use gather::Evidence;
use kernel::time::Time;
pub use outcomes::Outcomes;

/// What a step is about, the least important first. The more important one gives the step its sign.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum StepKind {
    Caption,
    State,
    Response,
    /// A new leader, several nodes that change their state together, or the lesson.
    Milestone,
    Request,
    End,
    Failure,
    Repair,
    Note,
    Fault,
    Harm(Severity),
}

#[derive(Clone, Debug, PartialEq)]
pub struct RunStep {
    pub at: Time,
    pub kind: StepKind,
    /// All that happens, for tooltips and screen readers.
    pub words: String,
    pub has_caption: bool,
}

impl RunStep {
    fn new(at: Time, kind: StepKind, words: &str) -> RunStep {
        RunStep { at, kind, words: words.into(), has_caption: false }
    }

    fn harm(at: Time, severity: Severity, term: &str, message: &str) -> RunStep {
        RunStep::new(at, StepKind::Harm(severity), &format!("{term}: {message}"))
    }
}

#[derive(Default, PartialEq)]
pub struct Steps {
    /// In order of time, no two at once.
    pub list: Vec<RunStep>,
    /// The time ranges in which any fault is in force. They do not overlap.
    pub faults: Vec<(Time, Time)>,
    /// The times of the notes that are not captions.
    pub notes: Vec<Time>,
    /// Where the timeline of a run with steady traffic ends, which is to scale. The steps of other runs are evenly spaced.
    pub scaled_to: Option<Time>,
}

impl Steps {
    /// The number of steps up to and at a time.
    pub fn reached(&self, now: Time) -> usize {
        self.list.partition_point(|step| step.at <= now)
    }

    /// The steps before and after a time.
    pub fn nearby(&self, now: Time) -> [Option<&RunStep>; 2] {
        let earlier = self.list.partition_point(|step| step.at < now);
        [self.list[..earlier].last(), self.list.get(self.reached(now))]
    }

    /// The times between which the playback is. The end is nothing to hurry to.
    pub fn around(&self, now: Time) -> [Option<Time>; 2] {
        let (past, coming) = self.list.split_at(self.reached(now));
        [past.last(), coming.first()]
            .map(|step| step.filter(|step| step.kind != StepKind::End).map(|step| step.at))
    }
}
