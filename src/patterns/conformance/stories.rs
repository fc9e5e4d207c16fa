//! The stories of every pattern: the documentation has them in canonical form, they end as expected
//! with any seed, and together they show every safeguard missing and every known limitation.

use std::collections::BTreeSet;

use crate::{Conformance, Failures, run_to_end};
use kernel::ids::Seed;
use kernel::time::Time;
use run::frame::{PropertyFrame, PropertyStatus};
use run::idle::idle;
use scenario::Scenario;
use scenario::stories::{StoryRole, attributes, lesson};

/// The longest story that users will watch.
const LONGEST: Time = Time(90_000_000);
/// With how many other seeds a story has to show the same.
const SEEDS: u64 = 50;

/// What a run of a scenario shows: the ids of violated properties, and of known limitations.
type Shown = (BTreeSet<&'static str>, BTreeSet<&'static str>);

fn shown(story: &Scenario) -> Shown {
    let sim = run_to_end(story);
    let is_shown = |it: &PropertyFrame| {
        matches!(it.status, PropertyStatus::Violated(_) | PropertyStatus::Stuck { .. })
    };
    let seen: Vec<_> = sim.properties().into_iter().filter(is_shown).collect();
    let violated = seen.iter().filter(|it| it.excuse().is_none());
    let limits = seen.iter().filter(|it| it.limit.is_some());
    (violated.map(|it| it.id).collect(), limits.map(|it| it.id).collect())
}

/// The properties that a run of a scenario violates, by id.
fn breaks(story: &Scenario) -> BTreeSet<&'static str> {
    shown(story).0
}

pub(crate) fn are_canonical(suite: &Conformance, failures: &mut Failures) {
    let entry = suite.entry;
    let printed = suite.stories();
    // A variant may be one failure and its fix.
    let least = if suite.is_variant { 2 } else { 3 };
    failures.require(printed.len() >= least, || "it has hardly a story".into());
    let first = printed.first().is_some_and(|it| it.setup.without.is_empty());
    failures.require(first, || "its first story lacks a safeguard".into());
    let titles: BTreeSet<&str> = printed.iter().map(|it| it.title.as_str()).collect();
    failures.require(titles.len() == printed.len(), || "two stories share a title".into());
    let document = entry.info.doc.replace("\r\n", "\n");
    for story in &printed {
        let block = format!("\n{}```", story.to_text());
        let title = &story.title;
        let written = document.contains(&block);
        failures.require(written, || format!("“{title}” is to be written\n{block}"));
        let own = story.pattern.info.id == entry.info.id;
        failures.require(own, || format!("“{title}” is of another pattern"));
        let lesson = lesson(entry.info.doc, title);
        let told = lesson.is_some_and(|it| it.ends_with('.') && it.chars().count() <= 120);
        failures.require(told, || format!("“{title}” has no short lesson below it"));
        let noted = !story.notes.is_empty() && story.until <= LONGEST;
        failures.require(noted, || format!("“{title}” is too long or has no note"));
    }
}

/// Stories without attributes are not in the gallery of Faultline, and need less.
pub(crate) fn are_narrated(suite: &Conformance, failures: &mut Failures) {
    let all = attributes(suite.entry.info.doc);
    if all.iter().all(|it| it.id.is_empty()) {
        return;
    }
    let has = |id: &str| all.iter().filter(|it| it.id == id).count();
    for (story, marks) in suite.stories().iter().zip(&all) {
        let mut require = |holds: bool, wrong: &str| {
            failures.require(holds, || format!("“{}” {wrong}", story.title))
        };
        let is_plain = marks.id.bytes().all(|it| matches!(it, b'a'..=b'z' | b'0'..=b'9' | b'-'));
        require(
            is_plain && (1..=24).contains(&marks.id.len()) && has(marks.id) == 1,
            "has no short id of its own",
        );
        require(
            marks.fix.is_none_or(|it| it != marks.id && has(it) == 1),
            "names no other story as its fix",
        );
        require(story.title.chars().count() <= 48, "has a title of more than 48 characters");
        require(
            story.notes.len() > 1 && story.notes[0].at == Time::ZERO,
            "has no set-up at 0s before its other notes",
        );
        require(
            story.notes.iter().all(|it| it.text.chars().count() <= 110),
            "has a note of more than 110 characters",
        );
    }
    for role in [StoryRole::Works, StoryRole::Breaks, StoryRole::Fixed] {
        let count = all.iter().filter(|it| it.role == Some(role)).count();
        let may_lack = suite.is_variant && role != StoryRole::Breaks;
        failures.require(count == 1 || count == 0 && may_lack, || {
            format!("{count} stories have the role {role:?}")
        });
    }
}

pub(crate) fn have_no_idle_actions(suite: &Conformance, failures: &mut Failures) {
    for story in suite.stories() {
        let sim = run_to_end(&story);
        let idle = idle(sim.as_ref(), story.until);
        failures.require(idle.is_empty(), || {
            let told: Vec<String> = idle.iter().map(|it| it.sentence(sim.as_ref())).collect();
            format!("“{}”: {}", story.title, told.join("; "))
        });
    }
}

pub(crate) fn violate_only_without_safeguards(suite: &Conformance, failures: &mut Failures) {
    for mut story in suite.stories() {
        let found = breaks(&story);
        let title = story.title.clone();
        let lacking = story.setup.without.clone();
        let guards = (suite.entry.safeguards)();
        let expected = guards.iter().filter(|it| lacking.contains(&it.id));
        // A story that declares its own promises may be about a broken one.
        if !story.setup.statements.is_empty() {
            continue;
        }
        let fine = match lacking.is_empty() {
            true => found.is_empty(),
            false => expected.map(|it| it.breaks).any(|it| found.contains(it)),
        };
        failures.require(fine, || format!("“{title}” breaks {found:?}"));
        story.setup.without.clear();
        let found = breaks(&story);
        failures.require(found.is_empty(), || {
            format!("“{title}” with all safeguards breaks {found:?}")
        });
    }
}

pub(crate) fn hold_for_other_seeds(suite: &Conformance, failures: &mut Failures) {
    for mut story in suite.stories() {
        let (expected, limits) = shown(&story);
        for seed in 0..suite.seeds(SEEDS) {
            story.setup.seed = Seed(seed);
            let (found, seen) = shown(&story);
            failures.require(found == expected, || {
                format!("“{}” breaks {found:?} under seed {seed}", story.title)
            });
            failures.require(seen.is_superset(&limits), || {
                format!("“{}” shows {seen:?} under seed {seed}", story.title)
            });
        }
    }
}

pub(crate) fn cover_safeguards_and_limitations(suite: &Conformance, failures: &mut Failures) {
    let printed = suite.stories();
    let seen: Vec<Shown> = printed.iter().map(shown).collect();
    for guard in (suite.entry.safeguards)() {
        let shows = |(story, seen): (&Scenario, &Shown)| {
            story.setup.without == [guard.id] && seen.0.contains(guard.breaks)
        };
        let told = printed.iter().zip(&seen).any(shows);
        failures.require(told, || format!("no story is without {} alone", guard.id));
    }
    let limits: BTreeSet<&str> = seen.into_iter().flat_map(|it| it.1).collect();
    let start = printed[0].start().expect("the story starts");
    for property in start.frame().properties.iter().filter(|it| it.limit.is_some()) {
        let seen = limits.contains(property.id);
        failures.require(seen, || format!("no story shows the limit {}", property.id));
    }
}
