//! The headline above the stage, and the signs of verdicts.

use crate::view::controls::icon;
use page_core::account::{Headline, Number, Tone};
use page_core::command::Command;
use page_core::panels::tab::Tab;
use view::icons;
use view::stage::verdict::Severity;
use yew::prelude::*;

/// On a narrow page, a headline with more characters gets smaller letters.
const LARGE_MAX: usize = 72;

/// The headline of a run. It leads to the moment of its violation, or else to the properties.
pub fn headline(headline: Option<&Headline>, run: &Callback<Command>) -> Html {
    let Some(headline) = headline else {
        return html! { <div class="verdict calm"><p>{ "…" }</p></div> };
    };
    let (class, sign) = match headline.tone {
        Tone::Harm => ("violated", sign(Severity::Violated)),
        Tone::Warning => ("limitation", sign(Severity::Limitation)),
        Tone::Neutral => ("calm", Html::default()),
        Tone::Good => ("calm good", icon(icons::CHECK)),
    };
    let command = headline.record.map_or(Command::Tab(Tab::Watch), Command::Show);

    let is_long = headline.lead.chars().count() + headline.detail.len() / 2 > LARGE_MAX;

    // The button covers the sentence. If it contained it, its name would change several times a second.
    html! {
        <div class={classes!("verdict", class, headline.property.map(|_| "broken"), is_long.then_some("long"))}>
            { sign }
            <p><strong>{ &headline.lead }{ "." }</strong>{ " " }<span>{ for headline.numbers.iter().map(number) }</span></p>
            <button type="button" aria-label="Explain the result" title={headline.to_string()}
                onclick={run.reform(move |_| command.clone())} />
        </div>
    }
}

fn number(Number { value, label, tone }: &Number) -> Html {
    let class = match tone {
        Tone::Harm => "harm",
        Tone::Warning => "warning",
        Tone::Neutral | Tone::Good => "",
    };
    html! { <small {class}>if !value.is_empty() { <b>{ value }</b>{ " " } }{ label }{ " " }</small> }
}

/// The sign of a severity, as an icon.
pub fn sign(severity: Severity) -> Html {
    let [outline, inside] = severity.sign();
    html! {
        <svg class={classes!("sign", severity.class())} viewBox="0 0 16 16" aria-hidden="true">
            <path class="outline" d={outline} /><path class="inside" d={inside} />
        </svg>
    }
}
