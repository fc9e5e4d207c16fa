//! Matches the decisions of a design with its findings. A finding is accepted only if each of its ids is.

use kernel::lists::distinct;
use kernel::prose::agree;
use language::Toolkit;
use language::decisions::{Decision, DecisionEdit, DecisionKind, FindingId, spell};
use scenario::Scenario;

use super::cause::CellSymptom;
use super::identity::{covers, of_cell};
use super::{Findings, Harm, words};
use crate::faults::{Cell, Table};

/// The rules of the search for the capacity. The mechanisms of their ids begin with them.
const CAPACITY_RULES: [&str; 4] = ["race", "overloaded", "no-headroom", "no-recovery-from-burst"];

/// What has been decided about a finding.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Ruling {
    pub is_accepted: bool,
    /// The reasons for which some or all of its ids are accepted.
    pub reasons: Vec<String>,
    /// The ids that are not accepted.
    pub open: Vec<FindingId>,
    pub notes: Vec<String>,
    /// The lines that say so, each with only the ids that concern this finding.
    pub decisions: Vec<Decision>,
}

impl Ruling {
    pub fn of(ids: &[FindingId], decisions: &[Decision]) -> Ruling {
        let decisions = narrowed(decisions, &|decided| ids.iter().any(|id| covers(decided, id)));
        let of_kind = |kind| decisions.iter().filter(move |decision| decision.kind == kind);
        let [reasons, notes] = [DecisionKind::Accept, DecisionKind::Comment]
            .map(|kind| distinct(of_kind(kind).map(|decision| decision.text.clone())));

        let accepted = of_kind(DecisionKind::Accept).flat_map(|decision| &decision.ids);
        let mut open = ids.to_vec();
        open.retain(|id| !accepted.clone().any(|decided| covers(decided, id)));
        Ruling { is_accepted: open.is_empty(), reasons, open, notes, decisions }
    }

    /// The acceptance with its reasons, if there is one.
    pub fn sentence(&self) -> Option<String> {
        let reasons = self.reasons.join("; ");
        match self.is_accepted {
            _ if reasons.is_empty() => None,
            true => Some(format!("Accepted: {reasons}")),
            false => {
                Some(format!("Accepted in part: “{reasons}”. Still open: {}", spell(&self.open)))
            }
        }
    }
}

/// The decisions that have some wanted ids, without their others.
fn narrowed(decisions: &[Decision], is_wanted: &dyn Fn(&FindingId) -> bool) -> Vec<Decision> {
    let mut decisions = decisions.to_vec();
    decisions.iter_mut().for_each(|decision| decision.ids.retain(is_wanted));
    decisions.retain(|decision| !decision.ids.is_empty());
    decisions
}

pub(super) fn is_about_capacity(id: &FindingId) -> bool {
    CAPACITY_RULES.iter().any(|rule| id.mechanism.starts_with(rule))
}

/// Says that a decision matches nothing.
pub fn unmatched_sentence(Decision { kind, ids, text }: &Decision) -> String {
    let noun = match kind {
        DecisionKind::Accept => "acceptance of",
        DecisionKind::Comment => "note on",
    };
    format!("The {noun} {} matches no finding of this review: “{text}”.", spell(ids))
}

/// Adds a decision to the design of a scenario, or withdraws some.
pub fn decide(scenario: &mut Scenario, edit: &DecisionEdit) -> Result<(), String> {
    let toolkit = Toolkit::of(scenario.pattern).ok_or("This pattern has no design to edit")?;
    let statements = (toolkit.decide)(&crate::restate::lines(scenario), edit)?;
    scenario.set_statements(&statements.join("\n")).map(drop)
}

impl Findings {
    /// Takes other decisions than those of the reviewed text, which needs no new run.
    pub fn set_decisions(&mut self, table: &Table, decisions: &[Decision]) {
        if self.decisions != decisions {
            self.decisions = decisions.to_vec();
            self.headline = words::headline(table, self);
        }
    }

    pub fn ruling(&self, ids: &[FindingId]) -> Ruling {
        Ruling::of(ids, &self.decisions)
    }

    pub fn has_decisions(&self) -> bool {
        !self.decisions.is_empty()
    }

    /// The ids whose acceptance allows a cell to break: its own, or those of the setting that it only restates.
    pub fn ids_of_cell(&self, table: &Table, cell: Cell) -> Vec<FindingId> {
        let Some(id) = of_cell(table, cell) else {
            // An expected outage has none, and goes with the other faults of its block.
            let block = |experiment| {
                table.plan.targets[table.faults(experiment).first()?.target].blocks.last()
            };
            let alike = (0..table.singles())
                .map(Some)
                .filter(|other| block(*other) == block(cell.experiment));
            let cells = alike.filter_map(|other| table.cell(other, cell.property));
            return cells
                .filter(|cell| cell.broken > 0)
                .filter_map(|cell| of_cell(table, cell))
                .collect();
        };
        let is_same =
            |own: &Cell| (own.experiment, own.property) == (cell.experiment, cell.property);
        let host =
            self.restated.iter().find(|host| host.others.iter().chain([&host.cell]).any(is_same));
        host.map_or(vec![id], |host| host.ids.clone())
    }

    /// The kind of finding that a broken cell belongs to; `None` if its outage is expected.
    pub fn harm_of_cell(table: &Table, cell: Cell) -> Option<Harm> {
        Some(CellSymptom::of(table, cell)?.cause.harm())
    }

    /// The number of entries that are not accepted.
    pub fn open(&self) -> usize {
        self.entries().iter().filter(|entry| !entry.ruling.is_accepted).count()
    }

    /// What the headline says of the accepted findings, with a space before it.
    pub(super) fn accepted_sentence(&self) -> String {
        match self.entries().len() - self.open() {
            0 => String::new(),
            accepted => format!(" {accepted} {} accepted.", agree(accepted, "is", "are")),
        }
    }

    /// Whether everything that could find an id has run.
    pub(super) fn has_tried(&self, id: &FindingId) -> bool {
        self.has_all_faults && !self.nothing_ran && (self.has_capacity || !is_about_capacity(id))
    }

    /// The decisions about what was tried and not found.
    pub fn unmatched_decisions(&self) -> Vec<Decision> {
        let found = Vec::from_iter(
            self.entries_and_remarks()
                .into_iter()
                .flat_map(|entry| entry.ids)
                .chain(self.unlisted.clone()),
        );
        narrowed(&self.decisions, &|decided| {
            self.has_tried(decided) && !found.iter().any(|id| covers(decided, id))
        })
    }

    /// The same in a sentence each.
    pub fn unmatched(&self) -> Vec<String> {
        self.unmatched_decisions().iter().map(unmatched_sentence).collect()
    }
}
