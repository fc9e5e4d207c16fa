//! A button that opens a list of commands.
//!
//! The list is a popover, which the browser opens and closes. It also handles Escape, clicks
//! elsewhere and the focus. This module handles the other keys of a menu.

use crate::dom::browser;
use crate::view::controls::icon;
use page_core::command::Command;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, KeyboardEvent};
use yew::prelude::*;

/// A menu with its button.
pub struct Menu {
    /// The id of the list.
    pub id: &'static str,
    /// The name of the button and of the list.
    pub name: AttrValue,
    /// What the button shows.
    pub button: Html,
    /// The entries, from top to bottom.
    pub rows: Vec<Row>,
    /// What is below the entries.
    pub foot: Html,
}

/// An entry: its command, icon and name.
pub struct Row {
    pub icon: &'static str,
    pub name: AttrValue,
    pub command: Command,
    /// The class for the style sheet.
    pub class: &'static str,
}

impl Row {
    pub fn new(icon: &'static str, name: &str, command: Command) -> Row {
        Row { icon, name: name.to_string().into(), command, class: "" }
    }

    /// The same entry below a line.
    pub fn apart(self) -> Row {
        Row { class: "apart", ..self }
    }
}

/// Entries under a heading.
pub struct Group {
    pub heading: String,
    pub rows: Vec<Row>,
}

pub fn menu(menu: Menu, run: &Callback<Command>) -> Html {
    grouped_menu(menu, Vec::new(), run)
}

/// A menu with groups below its own entries.
pub fn grouped_menu(menu: Menu, groups: Vec<Group>, run: &Callback<Command>) -> Html {
    let Menu { id, name, button, rows, foot } = menu;
    let item = |row: Row| {
        let (run, command) = (run.clone(), row.command);
        let onclick = Callback::from(move |_: MouseEvent| {
            // The menu closes first, so that a dialog returns the focus to the button.
            close(id);
            run.emit(command.clone());
        });
        html! {
            <button type="button" role="menuitem" tabindex="-1" class={row.class} {onclick}>
                { icon(row.icon) }<span>{ row.name }</span>
            </button>
        }
    };
    let entries = |rows: Vec<Row>| rows.into_iter().map(item).collect::<Html>();
    let groups = groups.into_iter().map(|Group { heading, rows }| {
        html! {
            <div role="group" aria-label={heading.clone()}>
                <b aria-hidden="true">{ heading }</b>{ entries(rows) }
            </div>
        }
    });
    html! {
        <div class={classes!("more", id)}>
            <button type="button" class="button plain" id={format!("{id}-button")} aria-label={&name} title={&name}
                aria-haspopup="menu" aria-controls={id} popovertarget={id}
                onclick={Callback::from(move |_: MouseEvent| focus_when_open(id))}
                onkeydown={Callback::from(move |event| open_by_key(id, &event))}>
                { button }
            </button>
            <div {id} class="menu-list" role="menu" aria-label={&name} popover="auto"
                onkeydown={Callback::from(move |event| walk(id, &event))}>
                <div>{ entries(rows) }{ for groups }</div>
                { foot }
            </div>
        </div>
    }
}

/// Focuses the first entry later, because the browser opens the menu after all listeners have run.
fn focus_when_open(id: &'static str) {
    gloo_timers::callback::Timeout::new(0, move || {
        if list(id).is_some_and(|list| list.matches(":popover-open") == Ok(true)) {
            focus(id, 0);
        }
    })
    .forget();
}

/// Arrow keys on the button open the menu and focus the first or the last entry.
fn open_by_key(id: &str, event: &KeyboardEvent) {
    let at = match event.key().as_str() {
        "ArrowDown" => 0,
        "ArrowUp" => -1,
        _ => return,
    };
    event.prevent_default();
    event.stop_propagation();
    if let Some(list) = list(id) {
        let _ = list.show_popover();
    }
    focus(id, at);
}

/// Moves the focus in the menu: arrow keys wrap around, letters go to the next name that begins
/// with them.
fn walk(id: &str, event: &KeyboardEvent) {
    // The shortcuts of the page do not apply here.
    event.stop_propagation();
    let items = items(id);
    let here = event.target_dyn_into::<Element>();
    let at = items.iter().position(|it| here.as_ref().is_some_and(|here| here == &**it));
    let at = at.map_or(0, |at| at as i32);
    let key = event.key();
    let to = match key.as_str() {
        "ArrowDown" => at + 1,
        "ArrowUp" => at - 1,
        "Home" => 0,
        "End" => -1,
        "Tab" => return close(id),
        _ if key.chars().count() == 1 && key != " " && !event.ctrl_key() && !event.meta_key() => {
            let begins = |index: &usize| {
                let name = items[*index].text_content().unwrap_or_default();
                name.to_lowercase().starts_with(&key.to_lowercase())
            };
            let next = (1..=items.len()).map(|by| (at as usize + by) % items.len()).find(begins);
            match next {
                Some(index) => index as i32,
                None => return,
            }
        }
        // The browser handles Enter, Space and Escape.
        _ => return,
    };
    event.prevent_default();
    focus(id, to);
}

/// Focuses an entry; the index wraps around.
fn focus(id: &str, at: i32) {
    let items = items(id);
    let index = at.rem_euclid(items.len().max(1) as i32);
    if let Some(item) = items.get(index as usize) {
        let _ = item.focus();
    }
}

fn close(id: &str) {
    if let Some(list) = list(id) {
        // Closing a closed menu is an error, which can be ignored.
        let _ = list.hide_popover();
    }
}

fn list(id: &str) -> Option<HtmlElement> {
    browser::element(id)
}

/// The visible entries, which depend on the width of the screen.
fn items(id: &str) -> Vec<HtmlElement> {
    let Some(list) = list(id) else { return Vec::new() };
    let children = list.get_elements_by_tag_name("button");
    let child = |index| children.item(index)?.dyn_into::<HtmlElement>().ok();
    (0..children.length()).filter_map(child).filter(|it| it.offset_width() > 0).collect()
}
