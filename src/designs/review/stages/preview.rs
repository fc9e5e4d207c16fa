//! A first look at a busy design, which takes a fraction of its review's time.
//!
//! Most faults do the same harm at any rate, so a review at a low rate tells which ones will head the findings. The real
//! review runs those first. It still runs all others, because pools, caches and races depend on the rate: a preview
//! changes when a finding is known, and never whether.

use kernel::time::Duration;
use language::editor::derived;
use language::model::{Arrivals, Block, Kind, Load};
use pattern::editor::{Change, Part};
use scenario::Scenario;

use super::{Review, Settings, Stage};
use crate::faults::{Correspondence, Options, Table};
use crate::findings::Findings;
use crate::restate::lines;

/// The requests a second of a lowered load. A brief outage still hits 50 of them.
const LOW_RATE: u64 = 10;
/// The requests a second from which a design is busy. At a tenth of that, a preview added a fifth to a review, whose
/// findings came as early without it.
const BUSY_RATE: u64 = 1_000;

impl Review {
    /// The review of the same single faults with each steady load at a low rate; `None` unless the design is busy.
    pub fn preview(&self) -> Option<Review> {
        let options = Options { seeds: Some(0..1), ..self.settings.options.clone() };
        let settings = Settings { options, last_stage: Stage::Faults, ..Settings::default() };
        Some(Review::new(&at_low_rate(&self.scenario)?, settings, None))
    }

    /// Runs the faults first that head the findings of a [preview](Review::preview).
    pub fn follow(&mut self, preview: Table) {
        self.preview = Some(preview);
    }
}

/// The single faults of `table` that correspond to those that head the findings of its preview.
pub(super) fn leads(preview: &Table, table: &Table) -> Vec<usize> {
    let correspondence = Correspondence::between(&preview.plan, &table.plan);
    let mut leads = Vec::new();
    for finding in Findings::among(preview, Some(0..preview.singles())) {
        let [fault] = preview.faults(finding.cell.experiment) else { continue };
        let real = correspondence.fault(fault);
        let index = table.plan.faults.iter().position(|planned| Some(*planned) == real);
        leads.extend(index.filter(|index| !leads.contains(index)));
    }
    leads
}

fn at_low_rate(scenario: &Scenario) -> Option<Scenario> {
    let model = language::model_of(scenario.pattern, &scenario.setup)?;
    let rates = || model.declared_blocks().filter_map(|block| Some((block, steady_rate(block)?)));
    if rates().all(|(_, rate)| rate < BUSY_RATE) {
        return None;
    }

    let editor = scenario.pattern.editor?;
    let mut low = scenario.clone();
    for (block, _) in rates().filter(|(_, rate)| *rate > LOW_RATE) {
        let (key, value) = match &block.kind {
            Kind::Load(Load { arrivals: Arrivals::Open(_), .. }) => {
                (derived::OPEN, format!("{LOW_RATE}/s"))
            }
            _ => (derived::EVERY, Duration::millis(1_000 / LOW_RATE).to_string()),
        };
        let part = Part::Block(block.name.clone());
        let change = Change::Set { part, key: key.into(), value, everywhere: false };
        low.setup.statements = (editor.change)(&lines(&low), &change).ok()?;
    }
    Some(low)
}

/// The requests a second of a load whose rate neither changes nor depends on the responses.
fn steady_rate(block: &Block) -> Option<u64> {
    let Kind::Load(Load { arrivals, is_job: false, ramp: None, daily: None, burst: None, .. }) =
        &block.kind
    else {
        return None;
    };
    match arrivals {
        Arrivals::Open(rate) => Some(rate.0 / 1_000),
        Arrivals::Every(interval) => Duration::secs(1).0.checked_div(interval.0),
        _ => None,
    }
}
