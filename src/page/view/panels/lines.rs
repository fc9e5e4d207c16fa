//! A field for several lines of text. A mistake is told while the user types. The text counts when the user
//! leaves the field, or presses Ctrl and Enter, unless there is a mistake in it.

use crate::view::controls::{set_text, text_of, value_of};
use web_sys::Element;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub struct LinesProps {
    pub id: &'static str,
    pub label: &'static str,
    pub text: String,
    /// What is wrong with a text.
    pub check: Callback<String, Option<String>>,
    /// Takes a text without mistakes.
    pub done: Callback<String>,
}

#[component]
pub fn Lines(props: &LinesProps) -> Html {
    let LinesProps { id, label, text, check, done } = props;
    let field = use_node_ref();
    let mistake = use_state(|| None::<String>);
    {
        let (field, mistake) = (field.clone(), mistake.clone());
        use_effect_with(text.clone(), move |text| {
            // The text stays as it was typed, unless it says something else.
            let field = field.cast::<Element>();
            if let Some(field) = field.filter(|it| !is_same(&text_of(it), text)) {
                set_text(&field, text);
                mistake.set(None);
            }
        });
    }
    let read = {
        let (check, done, mistake) = (check.clone(), done.clone(), mistake.clone());
        move |text: String, finished: bool| {
            let wrong = check.emit(text.clone());
            if finished && wrong.is_none() {
                done.emit(text);
            }
            mistake.set(wrong);
        }
    };
    let (typing, left) = (read.clone(), read.clone());
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        if event.key() == "Enter" && (event.ctrl_key() || event.meta_key()) {
            event.prevent_default();
            read(value_of(&event), true);
        }
    });
    let rows = (text.lines().count() + 1).clamp(2, 24);
    let told = format!("{id}-mistake");
    html! {
        <div class="lines">
            <label for={*id}>{ *label }</label>
            <textarea id={*id} class="field mono" ref={field} rows={rows.to_string()} spellcheck="false" wrap="off"
                aria-invalid={mistake.is_some().to_string()} aria-describedby={told.clone()} {onkeydown}
                oninput={move |event: InputEvent| typing(value_of(&event), false)}
                onchange={move |event: Event| left(value_of(&event), true)} />
            <p class="mistake" id={told} aria-live="polite">{ mistake.as_deref().unwrap_or_default() }</p>
        </div>
    }
}

/// Whether two texts differ only in spaces and empty lines.
fn is_same(a: &str, b: &str) -> bool {
    let words = |text| str::split_whitespace(text).collect::<Vec<_>>();
    words(a) == words(b)
}
