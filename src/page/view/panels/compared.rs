//! The result of comparing two branches: the first difference, its causes, and when it reaches
//! which nodes.

use compare::{Cause, Comparison, Divergence, Side};
use kernel::narrate::Line;
use page_core::command::Command;
use page_core::comparison::divergence::describe;
use page_core::panels::COMPARED;
use page_core::session::compared::Compared;
use view::text;
use yew::prelude::*;

/// The comparison of the shown branch with another.
pub fn compared(compared: &Compared, run: &Callback<Command>) -> Html {
    let found = &compared.found;
    let heading = format!("Compared with “{}”", compared.name);
    html! {
        <div class="compared" id={COMPARED} role="status" tabindex="-1" key="compared">
            <h3>{ heading }</h3>
            if let Some(first) = &found.first {
                <p>{ "They diverge at " }{ moment(first, run) }{ ":" }</p>
                <dl class="fields">
                    { side("here", &first.lines[Side::B.index()]) }
                    { side("there", &first.lines[Side::A.index()]) }
                </dl>
                { causes(found) }
                <p>{ "The affected nodes, and when:" }</p>
                <ul class="flights">
                    { for found.nodes.iter().map(|diverged| html! {
                        <li key={diverged.node.clone()}>{ &diverged.node }{ " " }{ moment(&diverged.divergence, run) }</li>
                    }) }
                </ul>
            } else {
                <p>{ format!("Both are the same up to {}.", text::clock(compared.until)) }</p>
            }
        </div>
    }
}

/// The button that goes to the first difference.
fn moment(divergence: &Divergence, run: &Callback<Command>) -> Html {
    let here = divergence.lines[Side::B.index()].as_ref().map(|line| line.record);
    let at = divergence.at;
    let onclick = run.reform(move |_| here.map_or(Command::Seek(at), Command::Show));
    html! { <button type="button" class="go" {onclick}>{ text::clock(at) }</button> }
}

fn side(name: &'static str, line: &Option<Line>) -> Html {
    html! { <><dt>{ name }</dt><dd>{ describe(line.as_ref()) }</dd></> }
}

/// The causes: an action that only one branch has, and its consequences.
fn causes(found: &Comparison) -> Html {
    let steps = found.nodes.first().map_or(&[][..], |diverged| &diverged.chain);
    let alone =
        found.actions.iter().map(|(side, at, words)| (*side, text::clock(*at), words.clone()));
    let step = |it: &Cause| (it.side, text::clock(it.line.at), describe(Some(&it.line)));
    let mut causes: Vec<_> = steps.iter().rev().map(step).collect();
    if causes.is_empty() {
        causes = alone.take(1).collect();
    }
    if causes.is_empty() {
        return html! { <p>{ "They differ from the start: see the Setup panel." }</p> };
    }
    let rows = causes.into_iter().enumerate().map(|(index, (side, at, words))| {
        let only = if side == Side::B { "only here" } else { "only there" };
        html! { <li key={index.to_string()}>{ format!("{words}, {only}, at {at}") }</li> }
    });
    html! { <><p>{ "Because:" }</p><ol class="causes">{ for rows }</ol></> }
}
