//! What the findings and the acceptances of a design mean for a change.
//!
//! A promise may newly break where the later version accepts that finding. But if the base had both the finding and the
//! acceptance, then the finding has got worse, and it takes a new reason to accept that.

use language::decisions::FindingId;
use review::faults::{Mode, Table};
use review::findings::{EarlierReview, Findings, Harm, Ruling, covers};

use super::faults::{Difference, Trials};
use super::findings::{Design, FindingChange, FindingTrend};
use super::noise::Trend;

/// The findings of both versions, before any is explained.
pub struct Decisions {
    before: Option<EarlierReview>,
    table: Table,
    findings: Findings,
    /// The gravest finding that the change resolves.
    cured: Option<Harm>,
}

impl Decisions {
    pub fn of(before: Option<&Trials>, after: &Trials) -> Result<Decisions, String> {
        let review = |trials: &Trials| -> Result<_, String> {
            let table = trials.table_with_story()?;
            let findings = Findings::of(&table);
            Ok(EarlierReview { table, findings })
        };
        let EarlierReview { table, findings } = review(after)?;
        Ok(Decisions { before: before.map(review).transpose()?, table, findings, cured: None })
    }

    /// Whether an acceptance allows a promise to newly break in the scenario as written.
    pub fn allows_as_written(&self, property: usize, design: &mut Design) -> bool {
        let story = self.table.plan.faults.iter().position(|fault| fault.mode == Mode::Story);
        let experiment = story.filter(|_| self.table.plan.counts(property));
        self.allows_cell(&self.table, experiment, property, design)
    }

    /// The same under a single fault.
    pub fn allows(&self, difference: &Difference, property: usize, design: &mut Design) -> bool {
        if !self.findings.has_decisions() {
            return false;
        }
        self.allows_cell(&self.table_with(difference), difference.experiment, property, design)
    }

    /// Notes whether the change is a cure: a finding is gone, and further seeds confirm an improvement.
    pub fn weigh(&mut self, differences: &[Difference]) {
        let is_better =
            differences.iter().any(|found| matches!(found.trend, Trend::Fixed | Trend::Better));
        let before = self.before.as_ref().filter(|_| is_better);
        self.cured =
            before.and_then(|before| before.changes(&self.table, &self.findings).gravest_resolved);
    }

    /// Whether a promise that newly breaks under a single fault is the price of a cure: an expected outage, or a finding that
    /// is no graver than the resolved one. Damage to data never is.
    pub fn is_price(&self, difference: &Difference, property: usize) -> bool {
        let Some(cured) = self.cured.filter(|_| difference.experiment.is_some()) else {
            return false;
        };
        self.breaks_with(difference, property, |harm| {
            harm.is_none_or(|harm| !harm.outweighs(cured))
        })
    }

    /// Whether a promise breaks under a single fault by losing, repeating or corrupting data.
    pub fn damages_data(&self, difference: &Difference, property: usize) -> bool {
        self.breaks_with(difference, property, |harm| harm == Some(Harm::Data))
    }

    /// Whether a promise breaks with a harm that fits. An expected outage has none.
    fn breaks_with(
        &self,
        difference: &Difference,
        property: usize,
        fits: impl Fn(Option<Harm>) -> bool,
    ) -> bool {
        let table = self.table_with(difference);
        let cell = table.cell(difference.experiment, Some(property));
        cell.is_some_and(|cell| cell.broken > 0 && fits(Findings::harm_of_cell(&table, cell)))
    }

    /// The run that breaks a promise may have one of the further seeds.
    fn table_with(&self, difference: &Difference) -> Table {
        let mut table = self.table.clone();
        if let Some(experiment) = difference.experiment.filter(|index| *index < table.size()) {
            table.set(experiment, Some(Vec::from_iter(difference.run.clone())));
        }
        table
    }

    /// Says in the design's review if an accepted finding has got worse.
    fn allows_cell(
        &self,
        table: &Table,
        experiment: Option<usize>,
        property: usize,
        design: &mut Design,
    ) -> bool {
        let Some(cell) = table.cell(experiment, Some(property)).filter(|cell| cell.broken > 0)
        else {
            return false;
        };
        let ids = self.findings.ids_of_cell(table, cell);
        let ruling = self.findings.ruling(&ids);
        if ids.is_empty() || !ruling.is_accepted {
            return false;
        }

        let is_worse = self.was_accepted(&ids, &ruling);
        let note = format!(
            "The accepted finding {} has got worse. To accept that too, reword its reason.",
            ids[0]
        );
        if is_worse && !design.notes.contains(&note) {
            design.notes.push(note);
        }
        !is_worse
    }

    /// Whether the base has one of these ids, and accepts them for the same reasons.
    fn was_accepted(&self, ids: &[FindingId], ruling: &Ruling) -> bool {
        let Some(EarlierReview { findings: before, .. }) = &self.before else { return false };
        let earlier = before.ruling(ids);
        let mut found = before.entries_and_remarks().into_iter().flat_map(|entry| entry.ids);
        earlier.is_accepted
            && ruling.reasons.iter().all(|reason| earlier.reasons.contains(reason))
            && found.any(|old| ids.iter().any(|id| covers(&old, id) || covers(id, &old)))
    }

    /// Lists the findings that are new, resolved or newly accepted, and the decisions that match nothing.
    pub fn report(self, design: &mut Design) {
        // A branch has the trunk's decisions, but not its story.
        design
            .unmatched
            .extend(self.findings.unmatched().into_iter().filter(|_| design.branch.is_none()));
        let entries = self.findings.entries_and_remarks();
        for entry in entries.iter().filter(|entry| entry.ruling.is_accepted) {
            if !self.was_accepted(&entry.ids, &entry.ruling) {
                design.finding_changes.push(FindingChange::of(FindingTrend::Accepted, entry));
            }
        }

        // A rare finding comes and goes with the seeds, so it takes a confirmed difference to list one.
        let has = |trends: [Trend; 2]| {
            let of_faults = design.faults.iter().map(|fault| fault.trend);
            of_faults
                .chain(design.promises.iter().map(|promise| promise.trend))
                .any(|trend| trends.contains(&trend))
        };
        let is_worse = has([Trend::Broke, Trend::Worse]);
        let is_better = has([Trend::Fixed, Trend::Better]);
        let Some(before) = &self.before else {
            // A new design gets those that can fail it, so that its author has the ids to accept.
            let grave = entries.iter().filter(|entry| {
                entry.harm <= Harm::Story && !entry.ruling.is_accepted && !design.is_new_branch()
            });
            let new: Vec<_> =
                grave.map(|entry| FindingChange::of(FindingTrend::New, entry)).collect();
            design.finding_changes.extend(new);
            return;
        };
        let changes = before.changes(&self.table, &self.findings);

        let new = entries.iter().filter(|entry| {
            changes.new.contains(&entry.number)
                && !entry.ruling.is_accepted
                && (is_worse || entry.finding.is_none())
        });
        design.finding_changes.extend(new.map(|entry| FindingChange::of(FindingTrend::New, entry)));
        design.resolved.extend(changes.resolved.into_iter().filter(|_| is_better));
    }
}
