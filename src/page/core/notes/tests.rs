//! Only the edited note changes, and typed text is kept, in the form and in the dialog for sharing.

use crate::command::Command;
use crate::model::Model;
use crate::notes::command::Fields;
use crate::notes::command::NoteCommand::{self, Cancel, Close, Delete, Open, Remove, Save, Write};
use crate::share::command::ShareCommand;
use crate::testing::{link_to, open};
use crate::update::update;

const STORY: &str =
    "faultline 1\npattern raft\nseed 1\nat 1s note - A\nat 1s note - B\nat 2s note - C\nuntil 3s\n";

fn after(commands: Vec<Command>) -> Model {
    let mut model = open(&(link_to(STORY) + "&t=1s"));
    model.panes.active_mut().recognise_as_own();
    commands.into_iter().for_each(|command| drop(update(&mut model, command)));
    model
}

fn texts(model: &Model) -> String {
    let notes = &model.panes.active().session.scenario().notes;
    notes.iter().map(|note| note.text.as_str()).collect::<Vec<_>>().join(" ")
}

fn typed(at: &str, text: &str) -> NoteCommand {
    NoteCommand::Type(Fields {
        at: at.into(),
        about: "-".into(),
        text: text.into(),
        author: String::new(),
    })
}

#[test]
fn the_form_changes_only_its_own_note_and_keeps_its_text() {
    for (commands, expected) in [
        (vec![Open(0), typed("1s", "x"), Save], "x B C"),
        (vec![Open(0), typed("1s", "x"), Close], "x B C"),
        (vec![Open(0), typed("1s", "x"), Cancel], "A B C"),
        (vec![Open(0), typed("1s", ""), Close], "A B C"),
        (vec![Write(None), Close], "A B C"),
        (vec![Write(None), typed("soon", "x"), Close], "A B x C"),
        (vec![Write(None), typed("1s", "x"), Write(None), typed("1s", "y"), Close], "A B x y C"),
        // The notes move while the form is open.
        (vec![Write(None), typed("0.5s", "x"), Open(1), typed("1s", "y"), Save], "x A y C"),
        (vec![Open(1), typed("1s", "x"), Remove(0), Save], "x C"),
        (vec![Open(1), Remove(0), Delete], "C"),
    ] {
        let described = format!("{commands:?}");
        let model = after(commands.into_iter().map(Command::Notes).collect());
        assert_eq!(texts(&model), expected, "{described}");
        assert!(model.notes.form().is_none(), "{described}");
    }
}

#[test]
fn an_undo_below_the_form_does_not_redirect_it_to_another_note() {
    let mut commands = Vec::from(
        [Write(None), typed("0.5s", "x"), Save, Open(0), typed("0.5s", "y")].map(Command::Notes),
    );
    commands.extend([Command::Undo, Command::Escape]);
    assert_eq!(texts(&after(commands)), "y A B C");
}

#[test]
fn invisible_characters_do_not_cost_the_note() {
    let model = after([Write(None), typed("1s", "x\u{202e}y"), Close].map(Command::Notes).into());
    assert_eq!(texts(&model), "A B xy C");
}

#[test]
fn refused_text_stays_with_its_reason() {
    let long = "x".repeat(scenario::limits::NOTE_CHARS + 1);
    let model = after([Write(None), typed("1s", &long), Close].map(Command::Notes).into());
    let form = model.notes.form().expect("still open");
    assert!(form.fields.text == long && form.error.is_some());

    let model = after(vec![Command::Share, Command::Sharing(ShareCommand::Note(long.clone()))]);
    let refused = model.sharing.shared().and_then(|shared| shared.refused_note.as_ref());
    assert_eq!(refused.expect("a refusal").text, long);
    assert_eq!(texts(&model), "A B C");
}

#[test]
fn the_field_in_share_stays_with_its_note() {
    for (entered, expected) in
        [(&["x", "y"][..], "y B C"), (&["", "x", "y"], "B y C"), (&["", ""], "B C")]
    {
        let notes =
            entered.iter().map(|text| Command::Sharing(ShareCommand::Note(text.to_string())));
        let model = after(std::iter::once(Command::Share).chain(notes).collect());
        assert_eq!(texts(&model), expected, "{entered:?}");
    }
}
