//! The sections of a review, independent of their markup. All strings are plain text.

use review::decision_table::DecisionTable;
use review::report::{Decision, Remedy, Report, ReportEntry};

pub struct Section<'a> {
    pub heading: &'static str,
    pub parts: Vec<Part<'a>>,
}

pub enum Part<'a> {
    Diagram,
    /// The titles of all findings, with their decisions.
    Agenda,
    Finding(&'a ReportEntry),
    Plot,
    WhatIf(&'a DecisionTable),
    Paragraph(&'a str),
    List(&'a [String]),
    Table([&'a str; 2], Vec<[&'a str; 2]>),
    Code(Vec<String>),
    /// A part that is hidden behind its label.
    Folded(&'static str, Box<Part<'a>>),
}

/// A labelled line of a finding.
#[derive(Default)]
pub struct Fact {
    pub label: &'static str,
    pub text: String,
    pub code: Vec<String>,
    /// Lines with labels of their own.
    pub steps: Vec<(&'static str, String)>,
    /// What follows the code, a line each.
    pub remarks: Vec<String>,
}

/// The sections after the summary, without the empty ones.
pub fn sections(report: &Report) -> Vec<Section<'_>> {
    let promises = report.promises.iter().map(|row| [&*row.name, &*row.result]);
    let questions = report.questions.iter().flat_map(|question| {
        let answers =
            question.answers.iter().map(|(label, answer)| format!("{label}: --answer {answer}"));
        [Part::Paragraph(&question.text), Part::Code(answers.collect())]
    });
    let findings = |is_open: bool| {
        let own = report.entries.iter().filter(|entry| entry.decision.is_open() == is_open);
        own.map(Part::Finding).collect()
    };
    let plot = report.measured.as_ref().map(|_| Part::Plot);

    let faults = report.faults.iter().map(|row| [&*row.name, &*row.result]);
    let text = report.design.to_shared_text().lines().map(String::from).collect();
    let appendix = vec![
        Part::Folded("The design as text", Box::new(Part::Code(text))),
        Part::Folded("All faults", Box::new(Part::Table(["Fault", "Result"], faults.collect()))),
    ];

    let all = [
        ("Design", vec![Part::Diagram, Part::Agenda]),
        ("Promises", vec![Part::Table(["Promise", "Result"], promises.collect())]),
        (crate::decision_table::TITLE, report.what_if.iter().map(Part::WhatIf).collect()),
        ("Assumptions", [Part::List(&report.assumptions)].into_iter().chain(questions).collect()),
        ("Defaults that the results rest on", vec![Part::List(&report.defaults)]),
        ("Open findings", findings(true)),
        ("Accepted findings", findings(false)),
        ("Fixed by the last edit", vec![Part::List(&report.fixed)]),
        ("Decisions without a finding", vec![Part::List(&report.unmatched)]),
        ("Capacity", [Part::List(&report.capacity)].into_iter().chain(plot).collect()),
        ("What was tried", vec![Part::List(&report.tried)]),
        ("What was not tried", vec![Part::List(&report.not_tried)]),
        ("Notes on the scenario", vec![Part::List(&report.notes)]),
        ("Appendix", appendix),
    ];
    let filled = all.into_iter().filter(|(_, parts)| !matches!(parts[..], [] | [Part::List([])]));
    filled.map(|(heading, parts)| Section { heading, parts }).collect()
}

/// A decision in a word.
pub fn status(decision: &Decision) -> &'static str {
    match decision {
        Decision::Open => "Open",
        Decision::Accepted(_) => "Accepted",
        Decision::Partial(_) => "Partly open",
    }
}

pub fn facts(entry: &ReportEntry) -> Vec<Fact> {
    let fact = |label, text| Fact { label, text, ..Fact::default() };
    let repair = match &entry.remedy {
        None => Fact::default(),
        Some(Remedy::NotSearched) => fact("Repair", "No repair was looked for.".into()),
        Some(Remedy::Unfinished) => fact("Repair", "The search is unfinished.".into()),
        Some(Remedy::NotFound(sentences)) => fact("Repair", sentences.join(" ")),
        Some(Remedy::Found { headline, edits, remarks }) => Fact {
            code: edits.clone(),
            remarks: remarks.clone(),
            ..fact("Repair", format!("{headline}."))
        },
    };
    let decision = match &entry.decision {
        Decision::Open => String::new(),
        Decision::Accepted(sentence) | Decision::Partial(sentence) => sentence.clone(),
    };

    let staging = entry.staging.iter().filter(|_| entry.decision.is_open()).flat_map(|staging| {
        let steps = [&staging.load, &staging.fault, &staging.undo, &staging.expectation];
        ["Load", "Fault", "Undo", "Expect"].into_iter().zip(steps.map(String::clone))
    });

    let mut facts = vec![
        fact("Basis", entry.basis.clone().unwrap_or_default()),
        fact("Size", entry.size.clone().unwrap_or_default()),
        fact("Cause", entry.cause.clone().unwrap_or_default()),
        fact("Evidence", entry.evidence.join(" ")),
        repair,
        Fact { steps: staging.collect(), ..fact("Confirm on staging", String::new()) },
        fact("Decision", decision),
    ];
    facts.extend(entry.notes.iter().map(|note| fact("Note", note.clone())));
    facts.retain(|fact| !fact.text.is_empty() || !fact.steps.is_empty());
    facts
}

/// The last line of a document.
pub const COLOPHON: &str = concat!(
    "Simulated with Faultline ",
    env!("CARGO_PKG_VERSION"),
    ". Seeded runs of a model are evidence, not proof."
);
