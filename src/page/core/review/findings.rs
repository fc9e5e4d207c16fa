//! What the page shows of the findings of a review.

use crate::review::fixes::Fixes;
use crate::review::study::Study;
pub use language::decisions::{Decision, DecisionEdit, DecisionKind, FindingId, spell};
pub use language::limits::REASON as MAX_REASON;
use review::Work;
use review::faults::{Cell, Table};
use review::findings::{Basis, Changes, Entry, Findings, Harm, Ruling};
use scenario::Proposal;

/// The name of a cell's faults as a question.
pub(super) fn question_name(table: &Table, cell: Cell) -> Option<String> {
    let faults = Some(table.faults(cell.experiment)).filter(|faults| !faults.is_empty())?;
    Some(table.plan.describe(faults).replace("->", "→"))
}

/// The findings, and the lines below them.
#[derive(Default)]
pub struct FindingList {
    /// What the last edit has done to the findings.
    pub changes: Changes,
    /// The acceptances and notes that match no finding.
    pub unmatched: Vec<Decision>,
    /// The verdict in a sentence or two.
    pub headline: String,
    /// Whether no request ran, so that the review shows nothing.
    pub nothing_ran: bool,
    /// Which figures are placeholders.
    pub caveat: Option<String>,
    /// The findings by their basis, and then the most harmful first.
    pub cards: Vec<FindingCard>,
    /// What the design can lose for good.
    pub survives: Vec<String>,
    /// The faults that are neither findings nor survived nor expected, in a sentence for each kind.
    pub doubts: Vec<String>,
}

/// A finding.
pub struct FindingCard {
    /// Its number in the list.
    pub number: usize,
    pub ids: Vec<FindingId>,
    pub ruling: Ruling,
    /// Whether it can be decided on. While the review runs, it may still gain places.
    pub is_final: bool,
    /// Whether the last edit has brought it, or one of its places.
    pub is_new: bool,
    /// Its kind.
    pub harm: Harm,
    /// Whether it depends on a guess.
    pub basis: Basis,
    /// What happens, and when.
    pub title: String,
    /// Its size, and why it happens.
    pub summary: String,
    /// What repairs it.
    pub fix: FirstFix,
    /// The cell that opens its run, if it has one.
    pub cell: Option<Cell>,
    /// Whether its faults are a question; `None` if it has none.
    pub is_kept: Option<bool>,
}

/// The fix on the card of a finding.
#[derive(Debug, PartialEq)]
pub enum FirstFix {
    /// Nothing is looking for one.
    Unsought,
    /// Workers are.
    Sought,
    /// The search has ended without one. This is the standard cure in words, if one fits.
    NotFound(Option<String>),
    /// The first that is confirmed.
    Found {
        /// The cure in words, with its price.
        headline: String,
        /// Its edits, and the runs that support it.
        support: String,
        /// What it makes worse.
        warning: Option<String>,
        /// Whether it is an option.
        is_kept: bool,
    },
}

impl FindingList {
    /// The list for the findings of a table.
    pub fn of(
        findings: &Findings,
        table: &Table,
        study: &Study,
        proposal: &Proposal,
    ) -> FindingList {
        let changes = study.changes(findings);
        let is_final = study.faults.as_ref().is_some_and(|faults| !faults.crew.is_running());
        let card = |entry: &Entry| {
            let cell = entry.finding.map(|finding| finding.cell);
            let question = cell.and_then(|cell| question_name(table, cell));
            let own_fixes =
                cell.and_then(|cell| study.fixes.iter().find(|fixes| fixes.cells.contains(&cell)));
            FindingCard {
                number: entry.number,
                ids: entry.ids.clone(),
                ruling: entry.ruling.clone(),
                is_final,
                is_new: changes.new.contains(&entry.number),
                harm: entry.harm,
                basis: entry.basis,
                title: entry.title.into(),
                summary: entry.summary.join(" "),
                fix: FirstFix::of(own_fixes, proposal),
                cell,
                is_kept: question
                    .map(|name| proposal.questions.iter().any(|kept| kept.name == name)),
            }
        };
        let doubts = [&findings.unpromised, &findings.undecided].into_iter().flatten();
        let doubts = doubts.map(|line| line.sentence.clone()).collect();
        FindingList {
            headline: findings.headline.clone(),
            nothing_ran: findings.nothing_ran,
            caveat: findings.caveat.clone(),
            cards: findings.entries().iter().map(card).collect(),
            survives: findings.survives.clone(),
            doubts: [
                findings.open_remarks(),
                findings.rides_out.clone(),
                findings.unchecked.clone(),
                doubts,
            ]
            .concat(),
            unmatched: findings.unmatched_decisions(),
            changes,
        }
    }
}

impl FirstFix {
    fn of(fixes: Option<&Fixes>, proposal: &Proposal) -> FirstFix {
        let Some(Fixes { crew, work: Some(work), .. }) = fixes else { return FirstFix::Unsought };
        match work.report.repairs.first() {
            Some(repair) => FirstFix::Found {
                headline: repair.headline(),
                support: format!("{}. {}", repair.lines().join("; "), repair.support()),
                warning: repair.warning(),
                is_kept: proposal.find_option(&repair.title).is_some(),
            },
            None if work.is_done() => {
                FirstFix::NotFound(work.report.cure.as_ref().map(|cure| cure.words.clone()))
            }
            None if crew.is_running() => FirstFix::Sought,
            None => FirstFix::Unsought,
        }
    }
}

/// Whether findings with this basis hold whatever was guessed.
pub fn is_established(basis: Basis) -> bool {
    matches!(basis, Basis::Stated | Basis::Follows)
}
