//! Says which of the faults that a change makes worse rest on guesses, in the words of the design's own review.

use super::faults::Trials;
use super::findings::Design;
use super::lab::Lab;
use super::noise::Trend;
use crate::environment::Environment;
use crate::review::Report;
use review::faults::Cell;

impl Lab<'_> {
    /// Adds a note for each finding of the later version that has such a fault.
    pub fn note_guesses(&self, design: &mut Design, after: &Trials) {
        let worse =
            design.faults.iter().filter(|fault| matches!(fault.trend, Trend::Broke | Trend::Worse));
        let worse: Vec<&str> =
            worse.map(|change| change.fault.as_deref().unwrap_or_default()).collect();
        if after.plan.assumed().is_empty() || worse.is_empty() {
            return;
        }

        let mut report = Report::of(after.table());
        report.test_guesses(&Environment::quiet(self.patterns, self.threads));

        let is_worse = |cell: &Cell| {
            worse.contains(&after.plan.describe(report.table.faults(cell.experiment)).as_str())
        };
        for finding in &report.findings.list {
            if is_worse(&finding.cell) || finding.others.iter().any(is_worse) {
                let basis =
                    finding.reservation.as_deref().unwrap_or("This follows from the files.");
                design.notes.push(format!("{}. {basis}", finding.title));
            }
        }
    }
}
