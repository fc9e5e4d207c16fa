//! The row below the toolbar of a received run: its changes and its notes, each a button that leads there.

use kernel::prose;
use page_core::command::Command;
use page_core::panels::command::PanelCommand;
use page_core::received::{Contribution, Place, Summary};
use view::text;
use yew::prelude::*;

/// The most buttons in a list. A generated scenario can have thousands of actions.
const LISTED: usize = 200;

pub fn received(summary: &Summary, run: &Callback<Command>) -> Html {
    let lists = html! {
        <>{ list("change", &summary.changes, run) }{ list("note", &summary.notes, run) }</>
    };
    row(summary, lists)
}

/// The row, which has its height before the page is interactive.
pub fn row(summary: &Summary, lists: Html) -> Html {
    let has_both = !summary.changes.is_empty() && !summary.notes.is_empty();
    html! { <div class={if has_both { "received both" } else { "received" }}>{ lists }</div> }
}

fn list(noun: &str, contributions: &[Contribution], run: &Callback<Command>) -> Html {
    let count = prose::count(contributions.len(), noun);
    let buttons = contributions.iter().take(LISTED).map(|contribution| button(contribution, run));
    html! {
        if !contributions.is_empty() {
            <div role="group" aria-label={count.clone()}>
                <b aria-hidden="true">{ count }</b>
                <div>{ for buttons }</div>
            </div>
        }
    }
}

fn button(contribution: &Contribution, run: &Callback<Command>) -> Html {
    let (place, run) = (contribution.place, run.clone());
    let onclick = Callback::from(move |_: MouseEvent| match place {
        Place::Panel(tab) => run.emit(Command::Panels(PanelCommand::Turn(tab))),
        Place::Moment(at) => run.emit(Command::Seek(at)),
        Place::OtherBranch(branch, at) => {
            run.emit(Command::ShowBranch(branch));
            run.emit(Command::Seek(at));
        }
    });
    let when = match place {
        Place::Panel(_) => String::new(),
        Place::Moment(at) => format!("{} ", text::clock(at)),
        Place::OtherBranch(_, at) => format!("{}, other branch ", text::clock(at)),
    };
    html! {
        <button type="button" class="button" title={contribution.text.clone()} {onclick}>
            <span>{ when }</span>{ &contribution.text }
        </button>
    }
}
