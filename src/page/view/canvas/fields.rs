//! The kinds of field in a popover. Each is left out if the part has no such setting.

use crate::view::controls::{checked_of, icon, open_list, option, set_text, typed, value_of};
use page_core::command::Command;
use page_core::design;
use pattern::editor::{Form, Part, Setting};
use view::icons;
use web_sys::Element;
use yew::prelude::*;

/// A value as it is written, and its label.
pub type Choice<'a> = (&'a str, &'a str);

/// Makes the fields of one part.
pub struct Fields<'a> {
    pub part: &'a Part,
    pub form: &'a Form,
    pub run: &'a Callback<Command>,
}

/// An entry of a setting that is a list.
pub struct Entry<'a> {
    /// The key that sets it.
    pub key: String,
    pub name: &'a str,
    pub value: &'a str,
}

impl Fields<'_> {
    fn setting(&self, key: &str) -> Option<&Setting> {
        self.form.settings.iter().find(|setting| setting.spec.key == key)
    }

    pub fn value(&self, key: &str) -> Option<&str> {
        self.setting(key).map(|setting| setting.value.as_str())
    }

    pub fn entries(&self, key: &str) -> Option<Vec<Entry<'_>>> {
        let pairs = self.value(key)?.split(',').filter_map(|entry| entry.split_once('='));
        let entry = |(index, (name, value))| Entry { key: format!("{key}.{index}"), name, value };
        Some(pairs.enumerate().map(entry).collect())
    }

    pub fn set(&self, key: &str) -> Callback<String> {
        let (part, key) = (self.part.clone(), key.to_string());
        self.run.reform(move |value| Command::Design(design::set(part.clone(), &key, value)))
    }

    /// A value that is typed. A bare number gets the unit.
    pub fn quantity(&self, key: &str, label: &str, unit: &'static str) -> Html {
        let set = self.set(key).reform(move |text| with_unit(text, unit));
        self.labelled(key, label, |value| input(key, label, value, &set))
    }

    /// A number between buttons for one less and one more.
    pub fn count(&self, key: &str, label: &str, least: u32) -> Html {
        self.labelled(key, label, |value| {
            let (count, set) = (value.parse().unwrap_or(least), self.set(key));
            // A disabled button would lose the focus.
            let step = |path, word: &str, to: u32| {
                html! {
                    <button type="button" class="button" aria-label={format!("{word} {}", label.to_lowercase())}
                        aria-disabled={(to == count).then_some("true")}
                        onclick={set.reform(move |_| to.to_string())}>{ icon(path) }</button>
                }
            };
            html! {
                <span class="count">
                    { step(icons::MINUS, "Fewer", count.saturating_sub(1).max(least)) }
                    { input(key, label, value, &set) }
                    { step(icons::PLUS, "More", count + 1) }
                </span>
            }
        })
    }

    pub fn choice(&self, key: &str, label: &str, choices: &[Choice]) -> Html {
        self.labelled(key, label, |value| select(key, value, choices, &self.set(key)))
    }

    pub fn flag(&self, key: &str, label: &str) -> Html {
        self.labelled(key, label, |value| switch(key, value, &self.set(key)))
    }

    fn labelled(&self, key: &str, label: &str, control: impl FnOnce(&str) -> Html) -> Html {
        let Some(Setting { spec, value }) = self.setting(key) else { return html! {} };
        row(key, label, Some(spec.help), control(value))
    }
}

pub fn row(key: &str, label: &str, help: Option<&'static str>, control: Html) -> Html {
    html! { <div class="setting" title={help}><label for={id(key)}>{ label }</label>{ control }</div> }
}

pub fn input(key: &str, label: &str, value: &str, set: &Callback<String>) -> Html {
    input_with_example(key, label, value, None, set)
}

pub fn input_with_example(
    key: &str,
    label: &str,
    value: &str,
    example: Option<&str>,
    set: &Callback<String>,
) -> Html {
    let placeholder = example.map(|example| format!("e.g. {example}"));
    html! {
        <input id={id(key)} class="field" {placeholder} aria-label={label.to_string()} spellcheck="false" autocomplete="off" autocapitalize="off"
            value={typed(&id(key), value.to_string())} onchange={set.reform(|event: Event| value_of(&event))} />
    }
}

/// A list. A value that is none of its choices is shown as it is written.
pub fn select(key: &str, value: &str, choices: &[Choice], set: &Callback<String>) -> Html {
    let other = choices.iter().all(|(word, _)| *word != value).then_some((value, value));
    html! {
        <select id={id(key)} class="field" onchange={set.reform(|event: Event| value_of(&event))}>
            { for choices.iter().copied().chain(other).map(|(word, label)| option(word, label, word == value)) }
        </select>
    }
}

pub fn switch(key: &str, value: &str, set: &Callback<String>) -> Html {
    let onchange =
        set.reform(|event: Event| if checked_of(&event) { "on" } else { "" }.to_string());
    html! {
        <span class="switch">
            <input id={id(key)} type="checkbox" role="switch" checked={!matches!(value, "" | "off")} {onchange} />
        </span>
    }
}

/// One of a row of buttons, which sets this value.
pub fn toggle(label: &str, is_on: bool, value: &'static str, set: &Callback<String>) -> Html {
    html! {
        <button type="button" class="button mode" aria-pressed={is_on.to_string()}
            onclick={set.reform(move |_| value.to_string())}>{ label }</button>
    }
}

/// A list from which one more is chosen. Afterwards it shows its label again.
pub fn more(text: &'static str, offered: Vec<String>, add: Callback<String>) -> Html {
    let onchange = add.reform(|event: Event| {
        let chosen = value_of(&event);
        let list = event.target_dyn_into::<Element>();
        list.iter().for_each(|it| set_text(it, ""));
        chosen
    });
    html! {
        <select class="field" aria-label={text} title={text} {onchange} onkeydown={Callback::from(open_list)}>
            <option key="" value="" selected=true disabled=true>{ text }{ " …" }</option>
            { for offered.iter().map(|it| html! { <option key={it.clone()} value={it.clone()}>{ it }</option> }) }
        </select>
    }
}

/// Gives a bare number its unit.
pub fn with_unit(text: String, unit: &str) -> String {
    let is_bare = !text.is_empty() && text.chars().all(|c| c.is_ascii_digit() || c == '.');
    if is_bare { text + unit } else { text }
}

/// Keeps Delete and Backspace within a form. As shortcuts of the page, they would remove the selected card.
pub fn keep_deletion(event: KeyboardEvent) {
    if matches!(event.key().as_str(), "Delete" | "Backspace") {
        event.stop_propagation();
    }
}

fn id(key: &str) -> String {
    format!("set-{}", key.replace(' ', "-"))
}
