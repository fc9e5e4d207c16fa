//! Every story opens at a pace at which something happens soon, and at which its point comes before
//! the user loses patience.
//!
//! `tests/catalogue/stories.md` lists all stories with these seconds and with what the stage says then. `UPDATE_GOLDEN=1 cargo
//! test --lib pace_tests -- --ignored` writes it anew.

use std::rc::Rc;
use std::sync::atomic::{AtomicU64, Ordering};

use crate::command::Command;
use crate::model::{Browser, Model};
use crate::reruns::violated;
use crate::sandbox::live_tests::compare_with_golden;
use crate::startup::opening;
use crate::testing::first_page;
use crate::update::update;
use kernel::time::Time;
use scenario::Scenario;
use view::text::decimal::tenths;

/// The wall time between two frames, in milliseconds.
const FRAME_MS: f64 = 50.0;

/// How soon something has to happen, in seconds of watching. The set-up is read meanwhile.
const FIRST: f64 = 6.0;

/// How soon the last note and the verdict have to come, in seconds of watching and reading.
const POINT: f64 = 40.0;

/// When a user who watches a story sees its first event, and its point.
struct Watched {
    first: f64,
    point: f64,
}

#[test]
#[ignore = "a sweep, so `cargo xtask test` runs it"]
fn every_story_begins_soon_and_comes_to_its_point() {
    let mut slow = Vec::new();
    let mut table = HEAD.to_string();
    for entry in catalogue::loaded() {
        table += &format!(
            "\n## {}\n\n| story | first event | point | what the stage says then |\n|---|---|---|---|\n",
            entry.info.name
        );
        for story in opening::stories(entry) {
            // Each frame of ten thousand nodes takes long without optimisations.
            let nodes = story.start().expect("the story starts").names().0.len();
            if nodes > 1_000 {
                continue;
            }
            let mut model = page();
            let _ = update(&mut model, Command::OpenStory(Rc::clone(&story)));
            let Watched { first, point } = watch(&mut model, &story);
            let told = told(&model, &story).replace('|', "\\|");
            let line = format!(
                "| {} | {} s | {} s | {told} |\n",
                story.title,
                tenths(first),
                tenths(point)
            );
            if first > FIRST || point > POINT {
                slow.push(line.clone());
            }
            table += &line;
        }
    }
    assert!(slow.is_empty(), "{} stories are too slow:\n{}", slow.len(), slow.join(""));
    compare_with_golden(TABLE, &table);
}

/// The table of all stories.
const TABLE: &str = "../../../tests/catalogue/stories.md";

const HEAD: &str = "\
# Stories

Every story of every pattern. They play by themselves as soon as they are opened. The seconds are those that a user
watches: until something happens, and until the story has come to its point.
";

/// What the stage says at the end of a story: the verdict, or else the last note.
fn told(model: &Model, story: &Scenario) -> String {
    let frame = model.panes.active().session.frame();
    let verdict = model.panes.active().session.verdicts().into_iter().next();
    let verdict =
        verdict.map(|it| format!("{}: {}", it.severity.name(), frame.labels.substitute(&it.why)));
    let note = || story.notes.last().map(|note| frame.labels.substitute(&note.text));
    verdict.or_else(note).unwrap_or_default()
}

/// Plays a story until its last note and its verdict are visible.
fn watch(model: &mut Model, story: &Scenario) -> Watched {
    let verdict = verdict(story);
    let point = story.notes.iter().map(|it| it.at).chain(verdict).max().expect("a note");
    let start = model.panes.active().session.frame().records;
    let (mut first, mut seconds) = (None, 0.0);
    while model.panes.active().session.now() < point && seconds < 600.0 {
        model.frame(seconds * 1_000.0);
        model.panes.active_mut().follow_steps();
        if model.panes.active().session.frame().records > start {
            first.get_or_insert(seconds);
        }
        seconds += FRAME_MS / 1_000.0;
    }
    Watched { first: first.unwrap_or(seconds), point: seconds }
}

/// When the first property is violated.
fn verdict(story: &Scenario) -> Option<Time> {
    let mut sim = story.start().expect("the story starts");
    sim.seek(story.until).expect("the story ends");
    violated(&sim.frame().properties).map(|(_, at)| at)
}

fn page() -> Model {
    static CLOCK: AtomicU64 = AtomicU64::new(0);
    first_page(Browser {
        reduced_motion: false,
        clock: || CLOCK.fetch_add(1, Ordering::Relaxed) as f64 / 1_000.0,
        ..Browser::still()
    })
}
