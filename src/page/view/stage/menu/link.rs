//! The form of a link: it cuts the link, or changes how messages travel, in one or both directions.

use crate::view::controls::{field_of, on_submit, order};
use crate::view::stage::menu::{Menu, act, row};
use kernel::action::{Action, Link, LinkSettings};
use kernel::ids::NodeId;
use page_core::command::{Command, Edit};
use run::syntax;
use yew::prelude::*;

/// The keyword of a setting, and how its value is written.
type Quality = (&'static str, fn(&LinkSettings) -> String);

/// The settings that the form has fields for.
const QUALITIES: [(&str, Quality); 4] = [
    ("Latency", ("latency", |it| it.latency.to_string())),
    ("Loss", ("loss", |it| it.loss.to_string())),
    ("Duplication", ("duplication", |it| it.duplication.to_string())),
    ("Order", ("order", |it| it.order.to_string())),
];

pub fn body(menu: &Menu, a: NodeId, b: NodeId) -> Html {
    let names = &menu.frame.labels;
    let way = |from, to, both| Link { from, to, both };
    let ways = [way(a, b, true), way(a, b, false), way(b, a, false)];
    let shown = settings(menu, a, b);
    let arrow = |from, to| format!("{} → {}", names.of(from), names.of(to));
    let arrows = ["Both ways".to_string(), arrow(a, b), arrow(b, a)];
    html! {
        <form onsubmit={submit(menu, a, b)}>
            <h2>{ "Link" }<span class="sub">{ format!("{} ↔ {}", names.of(a), names.of(b)) }</span></h2>
            { row("Cut", cuts(menu, ways, &arrows)) }
            { for QUALITIES.iter().map(|(label, (word, write))| {
                let id = format!("link-{word}");
                html! {
                    <div class="setting" key={*word}>
                        <label for={id.clone()}>{ *label }</label>
                        { field(id, word, write(&shown)) }
                    </div>
                }
            }) }
            <div class="row">
                <select id="link-way" class="field" aria-label="Direction" title="Direction">
                    { for arrows.iter().enumerate().map(|(index, arrow)| html! {
                        <option key={index.to_string()} value={index.to_string()}
                            selected={index == 0}>{ arrow }</option>
                    }) }
                </select>
                <button type="submit" class="button">{ "Apply" }</button>
            </div>
        </form>
    }
}

fn field(id: String, word: &str, value: String) -> Html {
    if word == "order" {
        return order(id, value, Callback::noop());
    }
    html! {
        <input {id} class="field mono" autocomplete="off" spellcheck="false" ~defaultValue={value} />
    }
}

fn cuts(menu: &Menu, ways: [Link; 3], arrows: &[String; 3]) -> Html {
    if ways[0].directions().any(|(from, to)| menu.frame.blocks(from, to)) {
        return act("Heal", Action::Heal(vec![ways[0]]), menu.run);
    }
    let buttons = ways.iter().zip(arrows);
    buttons.map(|(link, arrow)| act(arrow, Action::Cut(vec![*link]), menu.run)).collect()
}

/// The settings from one node to another.
fn settings(menu: &Menu, from: NodeId, to: NodeId) -> LinkSettings {
    let covers = |it: &Link| it.directions().any(|way| way == (from, to));
    let own = menu.frame.links.iter().find(|(it, _)| covers(it));
    own.map_or(menu.network, |(_, settings)| *settings)
}

/// Applies the fields that the user has changed.
fn submit(menu: &Menu, a: NodeId, b: NodeId) -> Callback<SubmitEvent> {
    let (there, back) = (settings(menu, a, b), settings(menu, b, a));
    let names = menu.names.clone();
    on_submit(menu.run, move |event| {
        let value = |name: &str| field_of(event, name).unwrap_or_default();
        let (link, now) = match value("#link-way").as_str() {
            "1" => (Link { from: a, to: b, both: false }, vec![there]),
            "2" => (Link { from: b, to: a, both: false }, vec![back]),
            _ => (Link { from: a, to: b, both: true }, vec![there, back]),
        };
        let mut text = format!("link {}", syntax::write_link(link, &names));
        let unchanged = text.len();
        for (_, (word, write)) in QUALITIES {
            let wanted = value(&format!("#link-{word}"));
            if now.iter().any(|settings| write(settings) != wanted) {
                text.push_str(&format!(" {word}={wanted}"));
            }
        }
        Some(match text.len() == unchanged {
            true => Command::CloseMenu,
            false => Command::Edit(Edit::ActFromText(text)),
        })
    })
}
