//! What people have added to a received run: a menu of all changes and notes, and a row with what a reply has added.

use crate::view::bar::menu::{Group, Menu, Row, grouped_menu};
use crate::view::controls::icon;
use kernel::prose;
use page_core::command::Command;
use page_core::received::{Contribution, Place, Summary};
use view::{icons, text};
use yew::prelude::*;

/// The most entries of a list. A generated scenario can have thousands of actions.
const LISTED: usize = 200;

pub fn contents(summary: &Summary, run: &Callback<Command>) -> Html {
    let lists = [("change", icons::FLAG, &summary.changes), ("note", icons::PEN, &summary.notes)];
    let groups =
        lists.into_iter().filter(|(.., list)| !list.is_empty()).map(|(noun, icon, list)| {
            let row = |entry: &Contribution| {
                Row::new(icon, &(when(entry.place) + &entry.text), Command::Visit(entry.place))
            };
            Group {
                heading: prose::count(list.len(), noun),
                rows: list.iter().take(LISTED).map(row).collect(),
            }
        });
    let groups: Vec<Group> = groups.collect();
    let name = Vec::from_iter(groups.iter().map(|group| group.heading.as_str())).join(", ");
    let button = html! { <>{ &name }{ icon(icons::MORE) }</> };
    grouped_menu(
        Menu { id: "contents", name: name.into(), button, rows: Vec::new(), foot: html! {} },
        groups,
        run,
    )
}

pub fn news(added: &[Contribution], run: &Callback<Command>) -> Html {
    let button = |entry: &Contribution| {
        let place = entry.place;
        html! {
            <button type="button" class="button" title={entry.text.clone()} onclick={run.reform(move |_| Command::Visit(place))}>
                { &entry.text }
            </button>
        }
    };
    html! {
        <div class="received" role="group" aria-label="New in this reply">
            <b aria-hidden="true">{ "New" }</b>
            <div>{ for added.iter().take(LISTED).map(button) }</div>
        </div>
    }
}

fn when(place: Place) -> String {
    match place {
        Place::Panel(_) | Place::Table(_) | Place::Design => String::new(),
        Place::Moment(at) => format!("{} ", text::clock(at)),
        Place::OtherBranch(_, at) => format!("{}, other run ", text::clock(at)),
    }
}
