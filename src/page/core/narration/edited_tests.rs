//! Edits stories, and compares what the sender, the recipient of a link, the slides and the exports say.

use crate::command::{Command, Edit, Selection};
use crate::model::{Browser, Model};
use crate::narration::Source;
use crate::notes::command::NoteEdit;
use crate::present::command::PresentCommand;
use crate::session::Session;
use crate::share::link;
use crate::startup::opening;
use crate::testing::{link_to, seek, visit};
use crate::update::update;
use export::{Excerpt, FORMATS};
use kernel::action::Action;
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::value::{ParamKind, Value};
use scenario::{Note, Scenario};
use std::rc::Rc;

const MINE: &str = "Look at this before Friday";

fn open(fragment: &str) -> Model {
    Model::open(&visit(fragment), Browser::still())
}

fn edit(model: &mut Model, edit: Edit) {
    update(model, Command::Edit(edit));
}

fn shown(model: &Model) -> Rc<Scenario> {
    Rc::clone(model.panes.active().session.scenario())
}

fn slides(model: &mut Model) -> Vec<String> {
    update(model, Command::Present(PresentCommand::Start));
    let slides = &model.present.as_ref().expect("a presentation").slides;
    slides.iter().map(|slide| slide.words.clone()).collect()
}

/// Only letters and digits outside tags and entities, so that wrapping and escaping do not matter.
fn letters(text: &str) -> String {
    let visible = text.split('<').map(|part| part.split_once('>').map_or(part, |(_, rest)| rest));
    let mut visible: String = visible.collect();
    for entity in ["&amp;", "&lt;", "&gt;", "&quot;", "&apos;", "&#39;"] {
        visible = visible.replace(entity, "");
    }
    visible.chars().filter(|c| c.is_alphanumeric()).collect()
}

fn export(scenario: &Scenario, format: &str, at: Time) -> String {
    let format = FORMATS.iter().find(|known| known.id == format).expect("a format");
    let mut sim = scenario.start().expect("a run");
    sim.seek(at).expect("in range");
    let mut bytes = Vec::new();
    (format.write)(&mut Excerpt::new(&mut *sim, scenario, Time::ZERO), &mut bytes).expect("a file");
    String::from_utf8(bytes).expect("text")
}

/// Another value of a parameter. Designs have none, so they get another seed.
fn other_setting(story: &Scenario) -> Edit {
    let mut candidates = (story.pattern.params)().into_iter().filter_map(|param| {
        let value = match (param.default, param.kind) {
            (Value::Count(count), _) => (count + 1).to_string(),
            (Value::Span(span), _) => (span + Duration::millis(1)).to_string(),
            (_, ParamKind::Choice(words)) => words.last()?.to_string(),
            _ => return None,
        };
        let mut changed = story.clone();
        changed.set_param(param.key, &value).ok()?;
        (changed.setup != story.setup).then_some(Edit::Param(param.key, value))
    });
    candidates.next().unwrap_or(Edit::Seed("other".into()))
}

/// Makes a change at a time. It has to overtake all captions but the first `kept` ones.
fn compare_all_four(story: &Scenario, at: Time, change: Edit, kept: usize) {
    let context = format!("{}, {change:?}", story.pattern.info.id);
    let end = story.notes[1].at;
    let mine = Note { at: end, node: Some(NodeId(0)), text: MINE.into() };
    let expected = [&story.notes[..kept], std::slice::from_ref(&mine)].concat();

    let mut sender = open(&link_to(&story.to_text()));
    edit(&mut sender, Edit::Note(NoteEdit::Write(mine.clone())));
    seek(&mut sender, at);
    edit(&mut sender, change);
    edit(&mut sender, Edit::Title("For the review".into()));
    let fragment = link::fragment(&mut sender.panes.active_mut().session, Selection::Nothing);
    let recipient = open(&fragment.expect("a link"));

    // An earlier release, a text editor and a flag all leave the captions in the text.
    let mut by_hand = Scenario::clone(&shown(&sender));
    by_hand.notes = story.notes.clone();
    by_hand.note(mine.at, mine.node, MINE).expect("room");
    let reopened = Session::open(by_hand.clone(), Time::ZERO).expect("a run");
    assert_eq!(reopened.scenario().notes, expected, "{context}");

    let labels = sender.panes.active().session.frame().labels.clone();
    let check = |place: &str, text: &str| {
        for note in &by_hand.notes {
            let is_said = letters(text).contains(&letters(&labels.sentence(&note.text)));
            assert_eq!(is_said, expected.contains(note), "{context}, {place}: {}", note.text);
        }
    };
    check("picture", &export(&by_hand, "svg", end));

    let [sent, received] = [sender, recipient].map(|mut model| {
        assert_eq!(shown(&model).notes, expected, "{context}");
        let captions = [Time::ZERO, end].map(|at| {
            seek(&mut model, at);
            let caption = &model.panes.active().narration.caption;
            (caption.source, caption.text.clone())
        });
        check("slides", &slides(&mut model).join("\n"));
        captions
    });
    assert_eq!(sent, received, "{context}");
    let first = if kept > 0 { Source::Note } else { Source::Live };
    assert_eq!(sent.map(|(source, _)| source), [first, Source::Live], "{context}");
}

#[test]
#[ignore = "a sweep, so `cargo xtask test` runs it"]
fn an_edited_story_of_every_pattern_says_the_same_everywhere() {
    for entry in catalogue::loaded() {
        // The story up to its second caption is enough, and much cheaper to run.
        let mut story = opening::nth(entry, 0).expect("a story");
        story.notes.truncate(2);
        story.until = story.notes[1].at + Duration::millis(2);
        story.setup.actions.retain(|timed| timed.at <= story.until);

        let at = story.notes[1].at - Duration::millis(1);
        let nodes: Vec<NodeId> = story.names().expect("nodes").ids().collect();
        let (one, others) = (nodes[..1].to_vec(), nodes[1..].to_vec());

        compare_all_four(&story, at, Edit::Act(Action::Partition(vec![others, one.clone()])), 1);
        compare_all_four(&story, at, Edit::Act(Action::Crash(one)), 1);
        compare_all_four(&story, at, other_setting(&story), 0);
    }
}

/// Two-phase commit, in which a participant is cut off while it votes.
fn in_doubt() -> Model {
    let mut model = open("#two-phase-commit&t=0.14s");
    edit(&mut model, Edit::ActFromText("partition k0 k1 p0 p2 c0 c1 | p1".into()));
    assert_eq!(shown(&model).notes.len(), 2);
    model
}

#[test]
fn the_users_own_run_is_narrated() {
    let mut model = in_doubt();
    seek(&mut model, Time(399_000));
    let live = model.panes.active().narration.caption.text.clone();

    let notes = shown(&open("#two-phase-commit")).notes.clone();
    let by_hand = Scenario { notes, ..Scenario::clone(&shown(&model)) };
    for format in ["svg", "animated-svg", "mermaid", "plantuml"] {
        let file = export(&by_hand, format, Time(399_000));
        assert!(file.to_lowercase().contains("participant 1 is cut off"), "{format}");
        assert!(!file.contains("has committed and") && !file.contains("partition coordinator"));
    }
    let picture = export(&by_hand, "slide-svg", Time(399_000));
    let (_, drawn) = picture.split_once("</desc>").expect("a description");
    assert!(letters(drawn).contains(&letters(&live)), "{live}");

    let slides = slides(&mut model);
    assert!(slides.iter().any(|slide| slide.ends_with(". Participant 1 is cut off")), "{slides:?}");
    assert!(slides.last().unwrap().starts_with("Participant 1 is blocked on T1"), "{slides:?}");
}

#[test]
fn captions_return_when_the_change_is_taken_back() {
    let story = shown(&open("#two-phase-commit"));
    let mut model = in_doubt();
    edit(&mut model, Edit::Seed("2".into()));
    // The fault, and the traffic that it has started.
    edit(&mut model, Edit::Remove(2));
    edit(&mut model, Edit::Remove(1));
    assert_eq!(shown(&model).notes, []);
    edit(&mut model, Edit::Seed("1".into()));
    assert_eq!(shown(&model), story);
}

#[test]
fn a_note_outlives_its_node() {
    let mut model = in_doubt();
    let node = shown(&model).names().expect("nodes").find("p2");
    let note = Note { at: Time(200_000), node, text: MINE.into() };
    edit(&mut model, Edit::Note(NoteEdit::Write(note.clone())));
    edit(&mut model, Edit::Param("participants", "2".into()));
    assert_eq!(shown(&model).notes, [Note { node: None, ..note }]);
}

#[test]
fn a_note_that_repeats_an_overtaken_caption_is_rejected_rather_than_lost() {
    let caption = shown(&open("#two-phase-commit")).notes[4].clone();
    let written = in_doubt().panes.active_mut().session.edit(Edit::Note(NoteEdit::Write(caption)));
    assert!(written.is_err_and(|sentence| sentence.contains("use other words")));
}
