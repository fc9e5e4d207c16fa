//! A summary of the moment in sentences, and announcements for screen readers while the run plays.

use crate::view::controls::checked_of;
use page_core::command::Command;
use page_core::panels::command::PanelCommand;
use page_core::snapshot::Snapshot;
use yew::prelude::*;

pub fn situation(snapshot: &Snapshot, silent: bool, run: &Callback<Command>) -> Html {
    let onchange =
        run.reform(|event: Event| Command::Panels(PanelCommand::Announce(checked_of(&event))));
    html! {
        <div class="situation">
            { sentences(snapshot) }
            <label class="choice" title="For screen readers: interesting moments, a few seconds apart">
                <input type="checkbox" checked={!silent} {onchange} />
                { "announce events while the run plays" }
            </label>
        </div>
    }
}

/// The announcements, while the panel is not visible.
pub fn announcements(snapshot: &Snapshot) -> Html {
    html! {
        <section class="visually-hidden" aria-label="In words" key="unseen">{ sentences(snapshot) }</section>
    }
}

fn sentences(snapshot: &Snapshot) -> Html {
    snapshot.situation.iter().map(|it| html! { <p>{ it }</p> }).collect()
}
