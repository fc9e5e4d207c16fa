//! A whole review as one value, for people who have not seen it run.
//!
//! The command line and the page gather the same [`Results`], and `export::report` writes their [`Report`] as HTML or
//! Markdown. Making a report simulates nothing, so it can be made of unfinished work, and then says what is missing.
//! Its strings are plain text, which a renderer has to escape.

mod defaults;
mod entry;
mod recalled;
mod scope;

use jiff::Timestamp;
use jiff::tz::Offset;
use kernel::prose::{count, list};
use scenario::{OptionId, Scenario};
use serde::{Serialize, Serializer};

use crate::decision_table::DecisionTable;
use crate::faults::{Cell, Table};
use crate::findings::Findings;
use crate::{capacity, fix};
pub use entry::{Decision, Example, Remedy, ReportEntry, Staging, to_repair};
pub use recalled::Recalled;
pub use scope::{FaultResult, PromiseResult};

/// What is known of a design.
pub struct Results<'a> {
    /// The design as its author has it, with its notes and decisions.
    pub design: &'a Scenario,
    pub table: &'a Table,
    pub findings: &'a Findings,
    /// The time of the review, in seconds since 1970.
    pub unix_time: u64,
    /// The titles of the findings that the last edit has resolved.
    pub fixed: Vec<String>,
    /// Whether all faults have run, and the findings are explained.
    pub is_complete: bool,
    /// The finished search for the capacity, or a sentence that says why there is none.
    pub capacity: Result<&'a capacity::Report, &'a str>,
    /// The searches for repairs that have begun, each with the cell of its finding.
    pub repairs: Vec<(Cell, &'a fix::Report)>,
    /// The author's questions and options, if there are any.
    pub what_if: Option<DecisionTable>,
}

/// The title of an option's run names that option already.
fn title(Results { design, what_if, .. }: &Results) -> String {
    let title = if design.title.is_empty() { "Untitled design" } else { &design.title };
    match what_if.as_ref().map(|table| &table.document) {
        Some(drawn) if drawn.title == design.title => {
            drawn.proposal.titled(title, OptionId::AsDrawn)
        }
        _ => title.into(),
    }
}

/// The review of a design.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Report {
    pub title: String,
    /// The day of the review in UTC: `1 Jan 2027`.
    pub date: String,
    /// Whether all faults have run, and the findings are explained.
    #[serde(skip)]
    pub is_complete: bool,
    #[serde(serialize_with = "as_text")]
    pub design: Scenario,
    /// The verdict, the finding to discuss first, and the capacity.
    pub summary: [String; 3],
    pub promises: Vec<PromiseResult>,
    #[serde(skip)]
    pub what_if: Option<DecisionTable>,
    /// What the results take for granted, in sentences.
    pub assumptions: Vec<String>,
    /// The values that the design leaves to a default or to a product's profile, in sentences.
    pub defaults: Vec<String>,
    /// The titles of the findings that the last edit has resolved.
    pub fixed: Vec<String>,
    /// The guesses that change the result.
    pub questions: Vec<OpenQuestion>,
    pub entries: Vec<ReportEntry>,
    /// A sentence for each decision in the design that matches no finding.
    pub unmatched: Vec<String>,
    /// The notes of the scenario, each with its time.
    pub notes: Vec<String>,
    /// What limits the load, in sentences.
    pub capacity: Vec<String>,
    /// The measurements behind those sentences, for the plot.
    #[serde(skip)]
    pub measured: Option<capacity::Report>,
    pub tried: Vec<String>,
    pub not_tried: Vec<String>,
    /// The single faults that have run, and the pairs that break a promise.
    pub faults: Vec<FaultResult>,
}

/// A question about a guess.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct OpenQuestion {
    /// The question, and what depends on it.
    pub text: String,
    /// The label of each answer, and the answer as the design records it.
    pub answers: Vec<(String, String)>,
}

impl Report {
    /// The report of some results.
    pub fn of(results: &Results) -> Report {
        let Results { design, table, findings, .. } = *results;
        let entries =
            Vec::from_iter(findings.entries().iter().map(|entry| ReportEntry::of(entry, results)));

        let questions = findings.questions.iter().map(|question| {
            let answers = question
                .choices
                .iter()
                .map(|choice| (choice.label.clone(), choice.answer.to_string()));
            OpenQuestion {
                text: format!("{} {}", question.text, question.effect),
                answers: answers.collect(),
            }
        });
        let notes = scenario::captions::current_notes(design).into_iter();
        let notes = notes.map(|note| format!("At {}: {}", kernel::prose::time(note.at), note.text));
        let capacity = results.capacity.iter().flat_map(|measured| {
            measured.sentences().into_iter().chain(measured.remarks.iter().map(ToString::to_string))
        });

        Report {
            title: title(results),
            is_complete: results.is_complete,
            date: date(results.unix_time),
            design: design.clone(),
            defaults: defaults::sentences(&table.plan.model),
            fixed: results.fixed.clone(),
            summary: [verdict(results), priority(&entries, table), headroom(results)],
            promises: scope::promises(results),
            what_if: results.what_if.clone(),
            assumptions: scope::assumptions(results),
            questions: questions.collect(),
            unmatched: findings.unmatched(),
            notes: notes.collect(),
            capacity: capacity.collect(),
            measured: results.capacity.ok().cloned(),
            tried: scope::tried(results),
            not_tried: scope::not_tried(results, &entries),
            faults: scope::faults(table),
            entries,
        }
    }
}

/// The day in UTC, such as "3 Mar 2026".
pub fn date(unix_time: u64) -> String {
    let second = i64::try_from(unix_time).unwrap_or(i64::MAX);
    let time = Timestamp::from_second(second).unwrap_or(Timestamp::MAX);
    let day = Offset::UTC.to_datetime(time).date();
    // `strftime` would add 25 kB to the page.
    const MONTHS: [&str; 12] =
        ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];
    format!("{} {} {}", day.day(), MONTHS[day.month() as usize - 1], day.year())
}

fn verdict(results: &Results) -> String {
    let warning = if results.is_complete { "" } else { "This review is incomplete. " };
    format!("{warning}{}", results.findings.headline)
}

fn priority(entries: &[ReportEntry], table: &Table) -> String {
    let open = Vec::from_iter(entries.iter().filter(|entry| entry.decision.is_open()));
    match open[..] {
        [] if entries.is_empty() => table.summary(),
        [] => "No finding is open.".into(),
        [only] => format!("Open: {}.", only.title),
        [first, ..] => {
            format!("The first of {}: {}.", count(open.len(), "open finding"), first.title)
        }
    }
}

fn headroom(results: &Results) -> String {
    let Some(measured) = results.capacity.ok().filter(|measured| measured.limit.is_some()) else {
        return "Capacity: not measured.".into();
    };
    let line =
        format!("{}, for a load of {}.", measured.headline().unwrap_or_default(), measured.today);
    measured.limited_by().map_or(line.clone(), |limit| format!("{line} {limit}"))
}

/// `finding 2`, or `findings 1 and 3`.
fn finding_numbers(numbers: impl Iterator<Item = usize>) -> Option<String> {
    let numbers = Vec::from_iter(numbers.map(|number| number.to_string()));
    let noun = kernel::prose::noun(numbers.len(), "finding");
    (!numbers.is_empty()).then(|| format!("{noun} {}", list(&numbers)))
}

fn as_text<S: Serializer>(scenario: &Scenario, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&scenario.to_shared_text())
}
