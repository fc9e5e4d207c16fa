//! The form for notes.

use crate::view::controls::Floating;
use crate::view::panels::inspector::LISTED;
use js_sys::Reflect;
use kernel::ids::Names;
use page_core::command::Command;
use page_core::notes::command::NoteCommand;
use page_core::notes::form::{Form, NONE};
use scenario::limits;
use view::geometry::Point;
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

/// The id of the text field.
const FIELD: &str = "note-text";

/// The form, next to a point of the stage.
pub fn form(form: &Form, author: &str, at: Point, names: &Names, run: &Callback<Command>) -> Html {
    let label = if form.index.is_some() { "Edit note" } else { "New note" };
    let act = |act: NoteCommand| run.reform(move |_: MouseEvent| Command::Notes(act.clone()));
    let (saved, keyed) = (run.clone(), run.clone());
    let onsubmit = Callback::from(move |event: SubmitEvent| {
        event.prevent_default();
        let element = event.target().and_then(|it| it.dyn_into::<Element>().ok());
        element.iter().for_each(|it| saved.emit(save(it)));
    });
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        let plain = !event.shift_key() && !event.is_composing();
        if event.key() == "Enter" && plain {
            event.prevent_default();
            let field = event.target().and_then(|it| it.dyn_into::<Element>().ok());
            let element = field.and_then(|it| it.closest("form").ok().flatten());
            element.iter().for_each(|it| keyed.emit(save(it)));
        }
    });
    let [time, about, text] = &form.words;
    let about = match (about.as_str(), form.node) {
        ("", Some(id)) => names.of(id),
        ("", None) => NONE,
        (typed, _) => typed,
    };
    html! {
        <Floating {at} {label} key={form.index.map_or(-1, |index| index as i64)} onclose={run.reform(|()| Command::Notes(NoteCommand::Close))}>
            <form class="note-form" {onsubmit}>
                <h2><label for={FIELD}>{ label }</label></h2>
                <textarea id={FIELD} autofocus=true class="field" rows="3" maxlength={limits::NOTE_CHARS.to_string()}
                    placeholder="What readers should notice here" {onkeydown} ~defaultValue={text.clone()} />
                <div class="row">
                    <label for="note-about">{ "About" }</label>
                    { about_field(about, names) }
                    <label for="note-at">{ "at" }</label>
                    <input id="note-at" class="field mono" autocomplete="off" spellcheck="false"
                        ~defaultValue={time.clone()} />
                </div>
                if form.index.is_none() {
                    <div class="row">
                        <label for="note-author">{ "By" }</label>
                        <input id="note-author" class="field" autocomplete="name" maxlength="40"
                            placeholder="Your name, if you like" ~defaultValue={author.to_string()} />
                    </div>
                }
                <div role="alert">
                    if let Some(error) = &form.error {
                        <p class="error">{ error }</p>
                    }
                </div>
                <div class="row end">
                    if let Some(index) = form.index {
                        <button type="button" class="button" onclick={act(NoteCommand::Remove(index))}>{ "Delete" }</button>
                    }
                    <button type="button" class="button" onclick={act(NoteCommand::Close)}>{ "Cancel" }</button>
                    <button type="submit" class="button primary">{ "Save" }</button>
                </div>
            </form>
        </Floating>
    }
}

/// The node of the note: a list, or a text field if there are too many nodes.
fn about_field(about: &str, names: &Names) -> Html {
    if names.0.len() > LISTED {
        return html! {
            <input id="note-about" class="field mono" autocomplete="off" spellcheck="false"
                ~defaultValue={about.to_string()} />
        };
    }
    let options = names.0.iter().map(|name| {
        html! { <option key={name.to_string()} value={name.to_string()} selected={**name == *about}>{ &**name }</option> }
    });
    html! {
        <select id="note-about" class="field">
            <option key={NONE} value={NONE} selected={about == NONE}>{ "the moment" }</option>
            { for options }
        </select>
    }
}

/// The command that saves the content of the fields.
fn save(form: &Element) -> Command {
    let content = |selector| {
        let field = form.query_selector(selector).ok().flatten();
        let value = field.and_then(|it| Reflect::get(&it, &"value".into()).ok());
        value.and_then(|it| it.as_string()).unwrap_or_default()
    };
    let words = ["#note-at", "#note-about", "#note-text"].map(content);
    Command::Notes(NoteCommand::Save(words, content("#note-author")))
}
