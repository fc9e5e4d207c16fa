//! The verdict as a sentence above the stage, and its sign.

use page_core::command::Command;
use view::stage::verdict::{AssessedVerdict, Severity};
use yew::prelude::*;

/// The most serious verdict as a sentence. It leads to the moment of the violation.
pub fn banner(verdicts: &[AssessedVerdict], run: &Callback<Command>) -> Option<Html> {
    let (worst, heading) = verdicts.first().map(|first| (&first.verdict, first.heading()))?;
    let more = verdicts.iter().filter(|other| other.verdict.severity == worst.severity).count() - 1;
    let onclick = worst.record.map(|it| run.reform(move |_: MouseEvent| Command::Show(it)));
    Some(html! {
        <button type="button" class={classes!("verdict", worst.severity.class())} title={worst.property}
            disabled={onclick.is_none()} {onclick}>
            { sign(worst.severity) }
            <span><strong>{ heading }</strong>{ format!(": {}", worst.why) }</span>
            if more > 0 { <span class="more">{ format!("+{more}") }</span> }
        </button>
    })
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
