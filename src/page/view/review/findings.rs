//! The findings of a review as cards, its questions about guesses, and below them what the design survives.

use crate::view::review::decision::{Decisions, withdraw};
use crate::view::review::typeset;
use page_core::decision_table::command::DecisionCommand;
use page_core::review::command::ReviewCommand;
use page_core::review::findings::{
    Decision, FindingCard, FindingList, FirstFix, is_established, spell,
};
use review::faults::Cell;
use review::findings::unmatched_sentence;
use review::guesses::{Choice, Question};
use yew::prelude::*;

/// The cards. Questions come before what depends on them.
pub fn findings(list: &FindingList, questions: &[Question], act: &Callback<ReviewCommand>) -> Html {
    let (accepted, open): (Vec<_>, Vec<_>) =
        list.cards.iter().partition(|card| card.ruling.is_accepted);
    let unmatched = |decision: &Decision| {
        let remove = withdraw("Remove", &decision.text, vec![decision.clone()], act);
        html! { <p class="advice last-line"><span>{ unmatched_sentence(decision) }</span>{ remove }</p> }
    };
    let groups = |established: bool| -> Html {
        let groups = open.chunk_by(|one, next| one.basis == next.basis);
        let wanted = groups.filter(|cards| is_established(cards[0].basis) == established);
        wanted.map(|cards| group(cards, act)).collect()
    };
    html! {
        <>
            <div>{ groups(true) }</div>
            <div>{ for questions.iter().map(|asked| question(asked, act)) }</div>
            <div>{ groups(false) }</div>
            if !accepted.is_empty() {
                <details class="accepted">
                    <summary>{ format!("{} accepted", accepted.len()) }</summary>
                    <ul class="findings">{ for accepted.iter().map(|finding| card(finding, act)) }</ul>
                </details>
            }
            <div>{ for list.unmatched.iter().map(unmatched) }</div>
            <div>
                { for list.survives.iter().map(|line| html! { <p class="survives">{ typeset(line) }</p> }) }
                { for list.doubts.iter().map(|line| html! { <p class="help">{ typeset(line) }</p> }) }
            </div>
        </>
    }
}

/// Findings with the same basis.
fn group(cards: &[&FindingCard], act: &Callback<ReviewCommand>) -> Html {
    let basis = cards[0].basis;
    let class = classes!("findings", (!is_established(basis)).then_some("possible"));
    html! {
        <>
            if let Some(heading) = basis.heading() { <h3>{ heading }</h3> }
            <ul {class} aria-label={basis.heading().unwrap_or("Findings")}>
                { for cards.iter().map(|finding| card(finding, act)) }
            </ul>
        </>
    }
}

fn card(card: &FindingCard, act: &Callback<ReviewCommand>) -> Html {
    let title = typeset(&card.title);
    let id = format!("Id: {}", spell(&card.ids));
    html! {
        <li key={card.number} data-harm={card.harm.name()}>
            <p class="last-line">
                if let Some(cell) = card.cell {
                    <button type="button" class="title" title={id} aria-label={format!("Show the run: {title}")}
                        onclick={act.reform(move |_| ReviewCommand::Open(cell))}>{ &title }</button>
                    if let Some(is_kept) = card.is_kept {
                        { keep("question", &title, is_kept, DecisionCommand::KeepFinding(cell), act) }
                    }
                } else {
                    <strong class="title" title={id}>{ &title }</strong>
                }
            </p>
            <p class="summary">
                if card.is_new { <strong data-outcome="open">{ "New. " }</strong> }
                { typeset(&card.summary) }
            </p>
            <p class="last-line">{ for card.cell.map(|cell| repair(&card.fix, cell, act)) }</p>
            if card.is_final {
                <Decisions title={title.clone()} ids={card.ids.clone()} ruling={card.ruling.clone()} act={act.clone()} />
            }
        </li>
    }
}

fn keep(
    noun: &str,
    subject: &str,
    is_kept: bool,
    command: DecisionCommand,
    act: &Callback<ReviewCommand>,
) -> Html {
    let label = match (is_kept, noun) {
        (true, _) => "In the table",
        (_, "option") => "Keep as an option",
        _ => "Keep as a question",
    };
    // The button stays, so that the focus does.
    let onclick = act.clone();
    let onclick = move |_| {
        if !is_kept {
            onclick.emit(ReviewCommand::Decision(command.clone()))
        }
    };
    html! {
        <button type="button" class="action" aria-label={format!("{label}: {subject}")} aria-disabled={is_kept.then_some("true")} {onclick}>{ label }</button>
    }
}

fn repair(fix: &FirstFix, cell: Cell, act: &Callback<ReviewCommand>) -> Html {
    match fix {
        FirstFix::Unsought => html! {},
        FirstFix::Sought => html! { "Looking for a fix…" },
        FirstFix::NotFound(Some(cure)) => {
            html! { format!("Unconfirmed advice: {}", typeset(cure)) }
        }
        FirstFix::NotFound(None) => html! { "No fix found." },
        FirstFix::Found { headline, support, warning, is_kept } => html! {
            <>
                <span class="fix" title={support.clone()}>
                    { format!("Fix: {}", typeset(headline)) }
                    if let Some(warning) = warning { <span class="warning">{ format!("But {}", typeset(warning)) }</span> }
                </span>
                { keep("option", headline, *is_kept, DecisionCommand::KeepRepair(cell), act) }
            </>
        },
    }
}

fn question(question: &Question, act: &Callback<ReviewCommand>) -> Html {
    let text = typeset(&question.text);
    let button = |choice: &Choice| {
        let answer = choice.answer.clone();
        let onclick = act.reform(move |_| ReviewCommand::Answer(answer.clone()));
        html! { <button type="button" class="button" {onclick}>{ choice.label.to_string() }</button> }
    };
    html! {
        <div class="question asked" role="group" aria-label={text.clone()}>
            <p><strong>{ text }</strong>{ " " }{ typeset(&question.effect) }</p>
            <div>{ for question.choices.iter().map(button) }</div>
        </div>
    }
}
