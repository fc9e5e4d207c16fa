//! What a headline says about the properties.

use std::cmp::Reverse;

use kernel::ids::RecordId;
use kernel::prose;
use kernel::time::Time;
use pattern::labels::Labels;
use run::Sim;
use run::assessment::{Assessment, PropertyResult, count, label};
use run::frame::PropertyStatus;
use scenario::sandbox::Declaration;
use scenario::wording::reworded;

use super::{Cause, Clause, Kind, Title, Tone};

/// The broken property with the gravest result, and of those the earliest, with its index.
pub(super) fn gravest(assessments: &[Assessment]) -> Option<(usize, &Assessment)> {
    let broken = assessments.iter().enumerate().filter(|(_, found)| found.result.is_broken());
    broken.min_by_key(|(_, found)| (Reverse(found.result), is_over(found), found.broken_at()))
}

fn is_over(assessment: &Assessment) -> bool {
    assessment.result == PropertyResult::Limitation && assessment.property.over
}

pub(super) fn record(assessment: &Assessment) -> Option<RecordId> {
    match &assessment.property.status {
        PropertyStatus::Violated(violation) => Some(violation.record),
        _ => None,
    }
}

pub(super) fn broken(assessment: &Assessment, sim: &dyn Sim, labels: &Labels) -> Option<Clause> {
    // In milliseconds, as the page's clock shows it.
    let millis = assessment.broken_at()?.0 / 1_000;
    let mut at = format!("{}.{:03} s", millis / 1_000, millis % 1_000);
    if assessment.broken_at() > Some(sim.now()) {
        at += " if the run goes on";
    }
    let result = label(assessment);

    let (kind, tone, lead) = match assessment.result {
        PropertyResult::Violated => (Kind::Guarantee, Tone::Harm, format!("{result} at {at}")),
        PropertyResult::Stuck => (Kind::Guarantee, Tone::Harm, format!("{result} since {at}")),
        _ if is_over(assessment) => {
            (Kind::Recovered, Tone::Neutral, format!("{result} at {at}, now over"))
        }
        _ if assessment.is_stuck() => {
            (Kind::Guarantee, Tone::Warning, format!("{result}, stuck since {at}"))
        }
        _ => (Kind::Guarantee, Tone::Warning, format!("{result}, at {at}")),
    };
    // A message is in the present tense, which would be untrue of what is over.
    let title = match kind {
        Kind::Recovered => Title {
            sentence: in_past_tense(&sentence(assessment, sim)),
            verdict: format!("{result}, at {at}"),
        },
        _ => Title { sentence: sentence(assessment, sim), verdict: lead.clone() },
    };
    Some(Clause { detail: reason(assessment, labels), title, ..Clause::new(kind, tone, lead) })
}

/// The pattern's own sentence for a violation, or else its message.
fn sentence(assessment: &Assessment, sim: &dyn Sim) -> String {
    let declaration = Declaration::in_document(sim.info().doc);
    let message = message(assessment);
    reworded(declaration.lines("broken"), message).unwrap_or_else(|| message.into())
}

/// The verbs of the limitations that can end, each with its past tense.
const PAST: [(&str, &str); 12] = [
    ("is", "was"),
    ("are", "were"),
    ("has", "had"),
    ("have", "had"),
    ("lead", "led"),
    ("leads", "led"),
    ("believe", "believed"),
    ("believes", "believed"),
    ("hold", "held"),
    ("holds", "held"),
    ("accept", "accepted"),
    ("cannot", "could not"),
];

fn in_past_tense(message: &str) -> String {
    let words = message.split(' ').map(|word| {
        PAST.iter().find(|(present, _)| *present == word).map_or(word, |(_, past)| past)
    });
    Vec::from_iter(words).join(" ")
}

/// The property that a fault has blocked for the longest time.
pub(super) fn blocked(
    assessments: &[Assessment],
    now: Time,
    faults: Option<&str>,
    labels: &Labels,
) -> Option<Clause> {
    let blocked = assessments.iter().filter_map(|found| Some((found.blocked_since?, found)));
    let (since, assessment) = blocked.min_by_key(|(since, _)| *since)?;

    let lead = format!("blocked for {}", prose::duration(now.since(since)));
    let faults = faults.map(|faults| format!(" while {faults}")).unwrap_or_default();
    let detail = faults + &reason(assessment, labels);
    let title = Title { sentence: message(assessment).into(), verdict: lead.clone() };
    Some(Clause {
        detail,
        title,
        cause: Cause::Given,
        ..Clause::new(Kind::Blocked, Tone::Warning, lead)
    })
}

/// The clause of a run without requests in which nothing is broken. `purpose` counts what the pattern exists for.
pub(super) fn kept(assessments: &[Assessment], purpose: Option<String>, has_fault: bool) -> Clause {
    let has = |result| count(assessments, result) > 0;
    let (kind, tone, lead) = match (has(PropertyResult::Holds), has(PropertyResult::Pending)) {
        (true, false) => (Kind::Well, Tone::Good, "no guarantee broken"),
        (_, true) => (Kind::Undecided, Tone::Neutral, "no guarantee broken so far"),
        (false, false) => (Kind::Undecided, Tone::Neutral, "nothing to check yet"),
    };
    let clause = Clause::new(kind, tone, lead.into());
    let Some(purpose) = purpose else { return clause };

    // A leader that can do nothing is no good news, although its allowance has not run out.
    let is_awaited =
        |found: &&Assessment| found.result == PropertyResult::Pending && found.violation.is_some();
    let title = match assessments.iter().rfind(is_awaited).filter(|_| has_fault) {
        Some(awaited) => format!("{purpose}, but {}", message(awaited)),
        None => purpose.clone(),
    };
    Clause { detail: format!("; {purpose}"), ..clause.titled(title) }
}

fn message(assessment: &Assessment) -> &str {
    assessment
        .violation
        .as_ref()
        .map_or(assessment.property.name, |violation| &violation.message)
        .trim_end_matches('.')
}

fn reason(assessment: &Assessment, labels: &Labels) -> String {
    match &assessment.violation {
        Some(violation) => format!(": {}", labels.substitute(&violation.message)),
        None => format!(": {}", assessment.property.name),
    }
}
