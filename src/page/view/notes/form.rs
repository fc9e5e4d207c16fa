//! The form for notes.

use crate::view::controls::{Floating, maybe, on_key, on_submit, value};
use crate::view::panels::inspector::LISTED;
use kernel::ids::Names;
use page_core::command::Command;
use page_core::notes::command::{Fields, NoteCommand};
use page_core::notes::form::{Form, NONE};
use scenario::limits;
use view::geometry::Point;
use web_sys::Element;
use yew::prelude::*;

/// The id of the text field.
const FIELD: &str = "note-text";

/// The form, next to a point of the stage.
pub fn form(form: &Form, number: u32, at: Point, names: &Names, run: &Callback<Command>) -> Html {
    let label = if form.index.is_some() { "Edit note" } else { "New note" };
    let act = |act: NoteCommand| run.reform(move |_: MouseEvent| Command::Notes(act.clone()));
    let onsubmit = on_submit(run, |_| Some(Command::Notes(NoteCommand::Save)));
    let oninput = maybe(run, |event: InputEvent| {
        let form = event.target_unchecked_into::<Element>().closest("form").ok()??;
        Some(Command::Notes(NoteCommand::Type(fields(&form))))
    });
    let onkeydown = on_key(run, |event| {
        let saves = event.key() == "Enter" && !event.shift_key() && !event.is_composing();
        saves.then_some(Command::Notes(NoteCommand::Save))
    });
    let Fields { at: time, about, text, author } = &form.fields;
    html! {
        <Floating {at} {label} key={number} onclose={run.reform(|()| Command::Notes(NoteCommand::Close))}>
            <form class="note-form" {onsubmit} {oninput}>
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
                    if form.index.is_some() {
                        <button type="button" class="button" onclick={act(NoteCommand::Delete)}>{ "Delete" }</button>
                    }
                    <button type="button" class="button" onclick={act(NoteCommand::Cancel)}>{ "Cancel" }</button>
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

fn fields(form: &Element) -> Fields {
    let content = |selector| {
        let field = form.query_selector(selector).ok().flatten();
        field.and_then(|it| value(&it)).unwrap_or_default()
    };
    Fields {
        at: content("#note-at"),
        about: content("#note-about"),
        text: content("#note-text"),
        author: content("#note-author"),
    }
}
