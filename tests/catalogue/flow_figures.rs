//! The figures of transactions and messaging mark what breaks, and nothing where a pattern works.

use faultline::catalogue::ALL;
use pattern::figure::{Content, Hue};
use scenario::stories::{StoryRole, attributes, stories};

const PATTERNS: [&str; 8] = [
    "two-phase-commit",
    "three-phase-commit",
    "tcc",
    "saga-orchestration",
    "saga-choreography",
    "outbox",
    "delivery",
    "cqrs",
];

fn marks_a_violation(content: &Content) -> bool {
    match content {
        Content::Steps(steps) => steps.remark.hue == Hue::Violation,
        Content::Offsets(it) => it.rows.iter().any(|row| row.status.hue == Hue::Violation),
        _ => false,
    }
}

#[test]
fn failures_and_missing_safeguards_are_marked_and_remedies_are_not() {
    for id in PATTERNS {
        let doc = ALL.iter().find(|it| it.info.id == id).expect("the pattern exists").info.doc;
        for (story, marks) in stories(doc, ALL).zip(attributes(doc)) {
            let story = story.unwrap();
            let is_broken =
                marks.role == Some(StoryRole::Breaks) || !story.setup.without.is_empty();
            if is_broken || marks.role.is_some() {
                let mut sim = story.start().unwrap();
                sim.illustrate().and_then(|()| sim.seek(story.notes.last().unwrap().at)).unwrap();
                let is_marked = marks_a_violation(&sim.figure().unwrap().panels[0].content);
                assert_eq!(is_marked, is_broken, "{id}/{}", marks.id);
            }
        }
    }
}
