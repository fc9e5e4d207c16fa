//! The table of the faults that break a design, while workers fill it, test its findings against the opposite of each
//! guess, and then explain them.

use crate::review::crew::Crew;
use crate::session::Session;
use review::faults::Cell;
use review::stages::{Review, Settings};
use scenario::Scenario;
use scenario::pins::same_setup;

/// Two trials for each of up to eight workers, so that a small design keeps them all busy and shows steady progress.
const MIN_TRIALS: usize = 16;

/// A table, its workers, and how the user looks at it.
pub struct Faults {
    /// The workers.
    pub crew: Crew,
    /// The table.
    pub work: Review,
    /// Whether the table is shown below the findings.
    pub shows_table: bool,
    /// The index of the property that is shown; `None` for any.
    pub property: Option<usize>,
    /// Whether all rows are shown.
    pub is_expanded: bool,
    /// The cell that was opened last.
    pub pressed: Option<Cell>,
}

impl Faults {
    /// A table for the design of a scenario, without workers.
    pub fn new(scenario: &Scenario) -> Faults {
        let settings = Settings { min_trials: MIN_TRIALS, ..Settings::default() };
        Faults {
            crew: Crew::default(),
            work: Review::new(scenario, settings, None),
            shows_table: false,
            property: None,
            is_expanded: false,
            pressed: None,
        }
    }

    /// The cell whose run a session shows. A link or an undo can lead there too.
    pub fn opened(&self, session: &Session) -> Option<Cell> {
        let property = session.example()?.property;
        let table = self.work.table()?;
        let is_shown = |cell: &Cell| {
            let example = table.example(cell);
            example.is_some_and(|(run, _)| same_setup(&run.setup, &session.scenario().setup))
        };

        let findings = self.work.findings()?.list.iter().map(|finding| finding.cell);
        findings.chain(self.pressed).filter(|cell| cell.property == property).find(is_shown)
    }
}
