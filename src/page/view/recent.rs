//! The list of recent scenarios: a dialog with pictures of their runs, their age, and buttons to
//! open, rename and delete them.

use crate::dom::platform;
use crate::view::controls::{icon, icon_button, value_of};
use kernel::prose::agree;
use page_core::command::Command;
use page_core::model::Model;
use page_core::storage::command::StorageCommand;
use page_core::storage::recent::{Item, NAME, RECENT, Recent, SHOWN, title_button};
use scenario::Scenario;
use view::icons;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, KeyboardEvent};
use yew::prelude::*;

/// The dialog; empty while it is closed.
pub fn recent(model: &Model, run: &Callback<Command>) -> Html {
    let act = run.reform(Command::Storage);
    let close = act.reform(|_: MouseEvent| StorageCommand::Recent(false));
    html! {
        <dialog id={RECENT} class="recent" aria-labelledby="recent-title"
            oncancel={act.reform(|_| StorageCommand::Recent(false))} onkeydown={Callback::from(press)}>
            if let Some(recent) = model.saved.recent() {
                <header>
                    <h2 id="recent-title">{ "Recent scenarios" }</h2>
                    { icon_button(icons::CLOSE, "Close", close) }
                </header>
                <ul>{ for recent.items.iter().map(|item| row(item, recent, model, &act)) }</ul>
                if recent.older > 0 {
                    <button type="button" class="button" onclick={act.reform(|_: MouseEvent| StorageCommand::Older)}>
                        { format!("Show {} older", recent.older.min(SHOWN)) }
                    </button>
                }
                <p role="alert" class="refused">{ recent.refused.clone().unwrap_or_default() }</p>
                { footer(recent, model, &act) }
            }
        </dialog>
    }
}

fn row(item: &Item, recent: &Recent, model: &Model, act: &Callback<StorageCommand>) -> Html {
    let entry = &item.entry;
    let key = entry.key.clone();
    let on_page = model.saved.of(model.documents()).is_some_and(|shown| shown.key == key);
    let name = item.name.as_str();
    let under = match &item.read {
        Ok(scenario) => about(scenario, item, on_page),
        Err(sentence) => sentence.clone(),
    };
    // A scenario that this version cannot read can be downloaded for another version.
    let (hint, open) = match &item.read {
        Ok(_) => ("Open", StorageCommand::Open(key.clone())),
        Err(_) => ("Download", StorageCommand::DownloadValue(entry.clone())),
    };
    let do_it = |command: StorageCommand| act.reform(move |_: MouseEvent| command.clone());
    let what = if item.gone { "Restore" } else { "Remove" };
    let picture = model.thumbnails.of(&entry.value).cloned();
    let thumbnail = html! { <span class="still">{ for picture.map(|src| html! { <img alt="" {src} /> }) }</span> };
    let under = html! {
        <span class="under">
            if model.saved.is_unsaved(&key) { <strong>{ "Not saved · " }</strong> }
            { if item.gone { "Removed".into() } else { under } }
        </span>
    };
    let label = match &item.read {
        Ok(scenario) if recent.renaming.as_ref() == Some(&key) => html! {
            <div class="sheet">{ thumbnail }{ name_field(&key, &scenario.title, act) }{ under }</div>
        },
        _ => html! {
            <button type="button" class="sheet" disabled={item.gone} title={hint}
                aria-current={on_page.then_some("true")} onclick={do_it(open)}>
                { thumbnail }<span class="name">{ name }</span>{ under }
            </button>
        },
    };
    html! {
        <li key={key.clone()} class={classes!(item.gone.then_some("gone"))}>
            { label }
            if item.crashed && !item.gone {
                <button type="button" class="button plain" aria-label={format!("Download {name}")} title="Download"
                    onclick={do_it(StorageCommand::DownloadValue(entry.clone()))}>{ icon(icons::DOWNLOAD) }</button>
            }
            if item.read.is_ok() && !item.gone {
                <button type="button" class="button plain" id={title_button(&key)} aria-label={format!("Rename {name}")}
                    title="Rename (F2)" onclick={do_it(StorageCommand::EditTitle(key))}>{ icon(icons::PEN) }</button>
            }
            <button type="button" class="button plain" aria-label={format!("{what} {name}")}
                title={what} onclick={do_it(StorageCommand::Remove(entry.clone()))}>
                if item.gone { { what } } else { { icon(icons::DROP) } }
            </button>
        </li>
    }
}

/// The field for a new title. Enter, Escape or leaving the field saves the title.
fn name_field(key: &str, title: &str, act: &Callback<StorageCommand>) -> Html {
    let key = key.to_string();
    let rename = move |event: &Event| StorageCommand::Rename(key.clone(), value_of(event));
    let (renamed, act) = (rename.clone(), act.clone());
    let onblur = act.reform(move |event: FocusEvent| rename(&event));
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        if matches!(event.key().as_str(), "Enter" | "Escape") {
            event.prevent_default();
            act.emit(renamed(&event));
        }
    });
    html! {
        <input id={NAME} class="field" aria-label="New title" placeholder="Untitled" maxlength="120"
            autocomplete="off" ~defaultValue={title.to_string()} {onblur} {onkeydown} />
    }
}

/// Details of a scenario in one line.
fn about(scenario: &Scenario, item: &Item, on_page: bool) -> String {
    let counted = |count: usize, one: &str, many: &str| match count {
        0 => String::new(),
        _ => format!(" · {count} {}", agree(count, one, many)),
    };
    let when = if on_page { "on the page now" } else { &item.ago };
    let (faults, branches) = (scenario.setup.actions.len(), scenario.branches.len());
    let beside = item.beside.as_ref().map(|it| format!("beside “{it}” · ")).unwrap_or_default();
    format!(
        "{}{} · {beside}{when}{}{}",
        if item.crashed { "Made Faultline crash or hang · " } else { "" },
        scenario.pattern.info.name,
        counted(faults, "fault or input", "faults and inputs"),
        counted(branches, "branch", "branches"),
    )
}

/// How safe the scenarios are, and the button that downloads them.
fn footer(recent: &Recent, model: &Model, act: &Callback<StorageCommand>) -> Html {
    if recent.items.is_empty() && !model.has_unsaved_work() {
        return html! { <p class="sub">{ "Every change is saved in this browser immediately." }</p> };
    }
    let sentence = if model.has_unsaved_work() {
        "Some work is not saved: this browser’s storage is full or switched off."
    } else if !model.saved.may_be_evicted() {
        "These scenarios are stored only in this browser."
    } else if platform::is_webkit() {
        "Storage is not persistent: Safari may delete these scenarios after seven days without a visit."
    } else {
        "Storage is not persistent: this browser may delete these scenarios when it needs space."
    };
    html! {
        <footer>
            <p class="sub">{ sentence }</p>
            <button type="button" class="button" onclick={act.reform(|_| StorageCommand::DownloadAll)}>
                { "Download all" }
            </button>
        </footer>
    }
}

/// Arrow keys move between the scenarios.
fn press(event: KeyboardEvent) {
    // The shortcuts of the page do not apply here.
    event.stop_propagation();
    let target = event.target_dyn_into::<Element>().filter(|it| it.id() != NAME);
    let row = target.and_then(|it| it.closest("li").ok().flatten());
    if event.key() == "F2"
        && let Some(row) = row
    {
        event.prevent_default();
        let title_button = row.query_selector("[id^=rename]").ok().flatten();
        return title_button.and_then(|it| it.dyn_into().ok()).iter().for_each(HtmlElement::click);
    }
    let next = match event.key().as_str() {
        "ArrowDown" => row.and_then(|it| it.next_element_sibling()),
        "ArrowUp" => row.and_then(|it| it.previous_element_sibling()),
        _ => return,
    };
    event.prevent_default();
    let button = next.and_then(|it| it.query_selector("button:enabled").ok().flatten());
    if let Some(button) = button.and_then(|it| it.dyn_into::<HtmlElement>().ok()) {
        let _ = button.focus();
    }
}
