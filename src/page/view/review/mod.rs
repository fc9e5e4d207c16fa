//! The review of a design: below its table, the findings as suggested questions, with their repairs as suggested options.

pub mod capacity;
mod decision;
mod findings;
pub mod job;

use crate::view::memo::memo_of;
use kernel::prose;
use page_core::command::Command;
use page_core::review::command::ReviewCommand;
use page_core::review::crew::Status;
use page_core::review::findings::FindingList;
use page_core::review::shown::{FaultTable, HEADING, ReviewPanel};
use page_core::shared::ByAddress;
use page_core::workers::pool::Job;
use yew::prelude::*;

/// The line that unfolds the findings, and those. `subject` is what the review is called.
pub fn suggestions(
    panel: &ByAddress<ReviewPanel>,
    subject: String,
    run: &Callback<Command>,
) -> Html {
    let (panel, act) = (panel.clone(), run.reform(Command::Review));
    memo_of((panel.clone(), subject.clone()), move || {
        let table = panel.faults.as_ref();
        let status = table.map_or(&Status::Waiting, |table| &table.status);
        let list = panel.recalled.as_ref().or(table.map(|table| &table.findings));
        let is_unfolded = panel.is_unfolded;
        html! {
            <section class="review suggestions" aria-label="Review" data-status={job::word(status)}>
                <button type="button" class="action fold" id={HEADING} aria-expanded={is_unfolded.to_string()}
                    onclick={act.reform(move |_| ReviewCommand::Unfold(!is_unfolded))}>
                    <span aria-live="polite">{ format!("{subject} {}", state(status, list)) }</span>
                </button>
                if is_unfolded {
                    <div>{ for table.map(|table| verdict(table, &act)) }</div>
                    <div>{ for panel.recalled.as_ref().map(|list| html! { <p class="help">{ &list.headline }</p> }) }</div>
                    <div>{ for list.map(|list| findings::findings(list, &panel.questions, &act)) }</div>
                }
            </section>
        }
    })
}

fn state(status: &Status, list: Option<&FindingList>) -> String {
    let Some(list) = list.filter(|_| *status == Status::Done) else {
        return if status.is_halted() { "is not finished" } else { "is looking for questions…" }
            .into();
    };
    let open = || list.cards.iter().filter(|card| !card.ruling.is_accepted);
    match (open().filter(|card| card.is_kept == Some(false)).count(), open().count()) {
        _ if list.nothing_ran => "found that no request ran".into(),
        (0, 0) => "has no open finding".into(),
        (0, count) => format!("has {}", prose::count(count, "finding")),
        (count, _) => format!("suggests {}", prose::count(count, "question")),
    }
}

/// What has to be read before the findings.
fn verdict(
    FaultTable { status, stage, progress, findings: list }: &FaultTable,
    act: &Callback<ReviewCommand>,
) -> Html {
    let headline = match status {
        _ if list.nothing_ran => list.headline.clone(),
        Status::Running | Status::Waiting => format!("{stage}…"),
        Status::Done if !list.cards.is_empty() => String::new(),
        _ => list.headline.clone(),
    };
    let changes = [
        ("resolved", "Resolved by the last edit", &list.changes.resolved),
        ("changed", "Changed, but the promise still breaks", &list.changes.changed),
        ("unconfirmed", "Gone, but not confirmed as resolved", &list.changes.unconfirmed),
    ];
    let gone = changes.into_iter().flat_map(|(outcome, label, titles)| {
        titles.iter().map(move |title| {
            html! { <p class="outcome" data-outcome={outcome}>{ format!("{label}: {}", typeset(title)) }</p> }
        })
    });
    html! {
        <>
            <p class={if list.nothing_ran { "nothing-ran" } else { "help" }}>{ typeset(&headline) }</p>
            <div>{ job::job(Job::Faults, status, *progress, act) }</div>
            <p class="help">{ for list.caveat.as_deref().map(typeset) }</p>
            <div>{ for gone }</div>
        </>
    }
}

/// A text with the arrows of edges as they are drawn, and with no line break between a number and its unit of time.
pub fn typeset(text: &str) -> String {
    let mut typeset = String::new();
    for (index, word) in text.replace("<->", "↔").replace("->", "→").split(' ').enumerate() {
        let is_unit = matches!(word.trim_end_matches(['.', ',', ';']), "s" | "ms" | "min");
        if index > 0 {
            typeset.push(if is_unit { '\u{a0}' } else { ' ' });
        }
        typeset += word;
    }
    typeset
}
