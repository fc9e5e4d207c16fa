//! Plays stories on a page without a browser, and reads their captions.

use crate::command::{Command, Edit};
use crate::comparison::command::{CompareWith, ComparisonCommand};
use crate::docs;
use crate::model::{Browser, Model};
use crate::narration::reading::reading_ms;
use crate::narration::script::Story;
use crate::narration::{Caption, Source};
use crate::notes::command::NoteEdit;
use crate::startup::opening;
use crate::testing::{first_page, parse, seek};
use crate::timeline::command::TimelineCommand;
use crate::update::update;
use kernel::ids::NodeId;
use kernel::time::Time;
use scenario::stories::Attributes;
use scenario::{Note, Scenario};
use std::rc::Rc;

/// The wall time between two frames, in milliseconds.
const FRAME_MS: f64 = 50.0;

/// n3 leads from 0.2 s until it crashes.
const STORY: &str = "faultline 1\ntitle A test\npattern raft\nseed k3f9\nat 0s note - Five servers\n\
                     at 0.5s note n3 n3 is the leader\nat 0.51s crash n3\nat 1s note n3 n3 has crashed\n\
                     at 1.2s restart n3\nat 2s note - That was all\nuntil 3s\n";

const FACTS: &str = "%% raft facts\ntitle A test\nat 0s\n  setup\nat 0.5s\n  n3 is Leader\nat 1s\n  action crash n3\n";

fn page() -> Model {
    first_page(Browser { reduced_motion: false, ..Browser::still() })
}

fn read(text: &str) -> Rc<Scenario> {
    Rc::new(parse(text))
}

/// A page on which [`STORY`] is the first story of Raft, and a version of it is open.
fn telling(text: &str) -> Model {
    let mut model = page();
    let pane = model.panes.active_mut();
    let mut stories = opening::stories(pane.session.scenario().pattern);
    stories[0] = read(STORY);
    pane.replace_stories(stories);
    update(&mut model, Command::Docs(docs::of_file(FACTS.into())));
    update(&mut model, Command::OpenStory(read(text)));
    model
}

/// The stories of the catalogue whose attributes are wanted.
fn stories(is_wanted: impl Fn(&Scenario, Attributes) -> bool) -> Vec<Rc<Scenario>> {
    let of = |entry| {
        let all = opening::stories(entry);
        let attributes = |it: &Scenario| Story::told_by(&all, it)?.attributes();
        let wanted =
            all.iter().filter(|it| attributes(it).is_some_and(|found| is_wanted(it, found)));
        wanted.cloned().collect::<Vec<_>>()
    };
    catalogue::loaded().iter().copied().flat_map(of).collect()
}

fn caption(model: &Model) -> Caption {
    model.panes.active().narration.caption.clone()
}

fn at(model: &mut Model, ms: u64) -> Caption {
    update(model, Command::Seek(Time(ms * 1_000)));
    caption(model)
}

fn notes(model: &Model) -> Vec<String> {
    model
        .panes
        .active()
        .notes()
        .into_iter()
        .filter(|note| note.is_current)
        .map(|note| note.text)
        .collect()
}

#[test]
fn a_caption_leaves_when_a_standing_fact_stops_holding_and_an_event_stays_true() {
    let mut model = telling(STORY);
    assert_eq!(at(&mut model, 509).text, "n3 is the leader");
    assert_eq!(caption(&model).node, Some(NodeId(3)));
    let gone = at(&mut model, 510);
    assert_eq!((gone.source, gone.node), (Source::Live, None));
    assert_eq!(gone.progress.and_then(|it| it.previous), Some(Time(500_000)));
    assert_eq!(at(&mut model, 1_900).text, "n3 has crashed");
    assert_eq!(at(&mut model, 900).source, Source::Live, "also after a jump into its time");
    assert_eq!(at(&mut model, 505).text, "n3 is the leader");
}

#[test]
fn every_caption_can_be_read_however_soon_it_ends() {
    let mut model = telling(STORY);
    let mut seen: Vec<(String, f64)> = Vec::new();
    for frame in 0..600 {
        update(&mut model, Command::Frame(f64::from(frame) * FRAME_MS));
        let Caption { text, source, .. } = caption(&model);
        match seen.last_mut() {
            Some(last) if last.0 == text => last.1 += FRAME_MS,
            _ if source == Source::Note => seen.push((text, FRAME_MS)),
            _ => {}
        }
    }
    let texts: Vec<&str> = seen.iter().map(|it| &*it.0).collect();
    assert_eq!(texts, ["Five servers", "n3 is the leader", "n3 has crashed", "That was all"]);
    assert!(seen.iter().all(|(text, ms)| *ms >= reading_ms(text)), "{seen:?}");
}

#[test]
fn the_users_action_ends_the_story_and_undo_brings_it_back() {
    let mut model = telling(STORY);
    at(&mut model, 1_100);
    update(&mut model, Command::Edit(Edit::ActFromText("crash n0".into())));
    assert_eq!((caption(&model).source, caption(&model).progress), (Source::Live, None));
    assert!(model.panes.active().account.chips.last().unwrap().text.starts_with("n0 down"));
    assert_eq!(at(&mut model, 2_000).source, Source::Live);
    assert!(notes(&model).is_empty());
    update(&mut model, Command::Undo);
    assert_eq!(at(&mut model, 2_000).text, "That was all");
}

#[test]
fn the_users_note_stands_beside_the_caption() {
    let mut model = telling(STORY);
    let note = Note { at: Time(1_000_000), node: Some(NodeId(3)), text: "Mine".into() };
    update(&mut model, Command::Edit(Edit::Note(NoteEdit::Write(note))));
    assert_eq!(at(&mut model, 1_000).text, "n3 has crashed");
    assert_eq!(notes(&model), ["Mine"]);
}

#[test]
fn a_reworded_caption_is_a_note_and_another_title_changes_nothing() {
    let mut model = telling(&STORY.replace("n3 has crashed", "n3 is down"));
    assert_eq!(at(&mut model, 1_000).source, Source::Live);
    assert_eq!(notes(&model), ["n3 is down"]);

    let mut model = telling(&STORY.replace("A test", "Another title"));
    assert_eq!(at(&mut model, 1_000).text, "n3 has crashed");
    assert!(notes(&model).is_empty());
}

#[test]
fn every_story_is_known_by_its_captions() {
    for entry in catalogue::loaded() {
        let all = opening::stories(entry);
        for story in &all {
            let untitled = Scenario { title: String::new(), ..Scenario::clone(story) };
            assert_eq!(Story::told_by(&all, &untitled).map(Story::scenario), Some(&**story));
        }
    }
}

#[test]
fn a_broken_story_ends_with_its_lesson_and_its_remedy_plays_beside_it() {
    let lacking = stories(|it, _| it.pattern.info.id == "fencing" && !it.setup.without.is_empty());
    let fixed = stories(|_, attributes| attributes.fix.is_some());
    for story in [&lacking[0], &fixed[0]] {
        let (mut model, info) = (page(), story.pattern.info);
        let file = format!("%% {}\n{}", info.id, info.doc);
        update(&mut model, Command::Docs(docs::of_file(file)));
        update(&mut model, Command::OpenStory(Rc::clone(story)));
        while let Some(next) = caption(&model).progress.and_then(|it| it.next) {
            assert!(!caption(&model).has_remedy);
            seek(&mut model, next);
        }
        assert_eq!((caption(&model).source, caption(&model).has_remedy), (Source::Lesson, true));
        update(&mut model, Command::Comparison(ComparisonCommand::Remedy));
        let [left, right] = model.panes.both().expect("two panes").map(|it| it.session.scenario());
        assert_eq!(left.title, story.title);
        assert!(right.title != left.title && right.setup.without.is_empty(), "{}", right.title);
        assert!(right.notes != left.notes && model.playback.is_playing());
    }
}

#[test]
fn a_race_has_a_fitted_diagram_that_is_not_stored_and_closes_with_it() {
    for story in stories(|_, attributes| attributes.is_race) {
        let mut model = page();
        model.panes.active_mut().timeline.set_width(1_200.0);
        update(&mut model, Command::OpenStory(Rc::clone(&story)));
        at(&mut model, 0);
        assert!(!model.panes.active().timeline.diagram, "the stage keeps its room");
        update(&mut model, Command::Timeline(TimelineCommand::Fold(false)));
        let state = &model.panes.active().timeline;
        assert!(state.is_fitted() && state.write().starts_with("lanes"), "{}", story.title);
        assert!(state.scene.as_ref().is_some_and(|it| it.labels.len() > 1), "{}", story.title);
        update(&mut model, Command::OpenStory(read(STORY)));
        assert!(!model.panes.active().timeline.diagram);
    }
}

#[test]
fn a_comparison_is_titled_by_its_change_and_uses_the_names_that_the_user_gave() {
    let mut model = telling(&STORY.replace("seed k3f9\n", "seed k3f9\nname n3 orders\n"));
    let open = |with| Command::Comparison(ComparisonCommand::Open(with));
    let mut changed = Scenario::clone(model.panes.active().session.scenario());
    changed.set_safeguard("majority", false).unwrap();
    update(&mut model, open(CompareWith::Changed("Majority: off".into(), changed.to_text())));
    update(&mut model, Command::Frame(0.0));
    let table = model.comparison_shown().expect("a comparison");
    assert!(
        table.names[1].ends_with(": off") && !table.names[1].contains("Raft"),
        "{:?}",
        table.names
    );
    let sentence = table.divergence.as_ref().expect("compared").sentence();
    assert!(sentence.contains("orders") && !sentence.contains("n3"), "{sentence}");
}

#[test]
fn a_partition_is_named_even_if_it_has_no_effect_yet() {
    let mut model = page();
    let idle =
        "faultline 1\npattern two-phase-commit\nat 0s partition p0 | k0 p1 p2 c0\nuntil 1s\n";
    update(&mut model, Command::OpenStory(read(idle)));
    at(&mut model, 0);
    let text = &model.panes.active().account.chips[0].text;
    assert!(text.starts_with("Participant 0 cut off"), "{text}");
}
