//! The guides, which take the place of the cards: patterns by problem, and the consistency advisor.

use crate::view::controls::icon;
use crate::view::tables::header;
use page_core::command::Command;
use page_core::gallery::advice::{self, Answer, Guide};
use page_core::gallery::consistency::{Needs, QUESTIONS};
use page_core::tables::command::TablesCommand;
use view::icons;
use yew::prelude::*;

/// The gallery while a guide is open.
pub fn guide(guide: &'static Guide, needs: Needs, run: &Callback<Command>) -> Html {
    let row = |answer: &'static Answer| {
        html! { <div><dt>{ answer.question }</dt><dd><p>{ answer.answer }</p>{ story(answer, run) }</dd></div> }
    };
    let together = |a: &Answer, b: &Answer| guide.is_advisor || a.family() == b.family();
    let families: Vec<_> = guide.answers.chunk_by(together).collect();
    html! {
        <>
            { header(guide.name, run) }
            <div class="measured">
                <p>{ guide.summary }</p>
                if guide.is_advisor { { advisor(needs, run) } }
                { for families.iter().map(|answers| html! {
                    <>
                        <h3>{ if guide.is_advisor { "Related choices" } else { answers[0].family() } }</h3>
                        <dl class="guide">{ for answers.iter().map(row) }</dl>
                    </>
                }) }
            </div>
        </>
    }
}

fn advisor(needs: Needs, run: &Callback<Command>) -> Html {
    let question = |(index, it): (usize, &'static Answer)| {
        let id = format!("need-{index}");
        let choice = |(label, yes): (&'static str, bool)| {
            let onchange =
                run.reform(move |_: Event| Command::Tables(TablesCommand::Answer(index, yes)));
            html! { <label><input type="radio" name={id.clone()} checked={needs.0[index] == yes} {onchange} />{ label }</label> }
        };
        html! {
            <div role="radiogroup" aria-labelledby={id.clone()}>
                <span id={id.clone()}>{ it.question }</span>{ for [("Yes", true), ("No", false)].map(choice) }
            </div>
        }
    };
    let advice = needs.advice();
    let (model, reason) = advice.answer.split_once(". ").unwrap_or((advice.answer, ""));
    html! {
        <div class="advisor">
            <div>{ for QUESTIONS.iter().enumerate().map(question) }</div>
            <section class="advice" aria-label="Advice">
                <div role="status">
                    <h3>{ model }</h3>
                    <p>{ reason }</p>
                    <p>{ for needs.trade_off() }</p>
                </div>
                { story(advice, run) }
            </section>
        </div>
    }
}

/// The button that opens the story of an answer.
fn story(answer: &'static Answer, run: &Callback<Command>) -> Html {
    let (name, title) = answer.names();
    html! {
        <button type="button" class="opens" onclick={run.reform(|_: MouseEvent| advice::open(answer))}>
            { icon(icons::PLAY) }<span><b>{ name }</b>{ " " }{ title }</span>
        </button>
    }
}
