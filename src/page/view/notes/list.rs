//! The list of notes, with buttons to go to, edit and remove them.

use crate::view::controls::icon;
use page_core::command::Command;
use page_core::notes::command::NoteCommand;
use page_core::notes::outdated::{Outdated, words};
use page_core::snapshot::Snapshot;
use view::{icons, text};
use yew::prelude::*;

/// The list, with a button for a new note.
pub fn list(snapshot: &Snapshot, run: &Callback<Command>) -> Html {
    let act = |act: NoteCommand| run.reform(move |_: MouseEvent| Command::Notes(act.clone()));
    let rows = snapshot.scenario.notes.iter().enumerate().map(|(index, note)| {
        let at = note.at;
        let labels = &snapshot.frame.labels;
        let name = note.node.map(|id| labels.of(id).to_string());
        let name = name.filter(|name| !text::mentions(&labels.substitute(&note.text), name));
        let name = name.map(|name| format!("{name}: "));
        let remove = format!("Remove note: {}", note.text);
        let outdated = snapshot.outdated.get(index).copied().flatten();
        let sentence = labels.substitute(&words(&note.text, outdated)).to_string();
        let edit = format!("Edit note: {}{sentence}", name.as_deref().unwrap_or_default());
        let help = outdated.map_or("Edit this note", Outdated::explanation);
        html! {
            <li key={index} class={classes!((at > snapshot.now).then_some("future"), outdated.map(|_| "outdated"))} data-note={index.to_string()}>
                <button type="button" class="go" title="Go to this moment"
                    onclick={run.reform(move |_| Command::Seek(at))}>{ text::clock(at) }</button>
                <button type="button" class="words" title={help} aria-label={edit}
                    onclick={act(NoteCommand::Open(index))}>
                    if let Some(name) = name {
                        <span class="mono">{ name.trim_end() }</span>{ " " }
                    }
                    { sentence }
                </button>
                <button type="button" class="button plain" aria-label={remove} title="Remove"
                    onclick={act(NoteCommand::Remove(index))}>{ icon(icons::CLOSE) }</button>
            </li>
        }
    });
    html! {
        <>
            if snapshot.scenario.notes.is_empty() {
                <p class="help">{ "Explain what happens: a note appears next to its node at its time, is part of links, and becomes a slide in a presentation." }</p>
            } else {
                <ol class="faults notes">{ for rows }</ol>
            }
            <p class="row">
                <button type="button" class="button" title="Write a note at this moment (T)"
                    onclick={act(NoteCommand::Write(None))}>{ icon(icons::PLUS) }{ "Note" }</button>
            </p>
        </>
    }
}
