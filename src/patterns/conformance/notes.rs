//! Every note of every story is true of its run.
//!
//! The file `notes.txt` beside a pattern's `doc.md` repeats the notes of each story, and below each
//! note the facts that make it true. A fact is a node and words that the run shows of it at the time
//! of the note: its state, a variable, or an event of the second before. An action of the second
//! before is a fact too: `action crash n0`. A note at 0s that only describes roles and settings has the
//! fact `setup`.
//!
//! ```text
//! title Leader election: the leader crashes and another takes over
//! at 1.1s note n0 n0 leads term 1; its heartbeats keep the others from standing
//!   n0 is Leader
//!   n0 currentTerm 1
//! ```
//!
//! The page shows a note only while its state and variables are as these facts say.
//!
//! For a note without facts, the check prints what the run shows, to choose from.

use crate::{Conformance, Failures};
use kernel::time::Time;
use run::Sim;
use scenario::facts::{find, proofs, state};
use scenario::{Note, Scenario};

/// How long before a note an event may have happened, in microseconds.
const RECENT: u64 = 1_000_000;

pub(crate) fn are_true(suite: &Conformance, failures: &mut Failures) {
    failures.messages.extend(errors(&suite.stories(), &suite.notes));
}

/// What is wrong with the notes of these stories, or with the facts of `notes.txt`.
fn errors(stories: &[Scenario], facts: &str) -> Vec<String> {
    let mut proofs = proofs(facts);
    let mut errors = Vec::new();
    for story in stories {
        let mut sim = story.start().expect("the story starts");
        for note in &story.notes {
            sim.seek(note.at).expect("the note is within the run");
            let node = note.node.map_or("-", |node| sim.names().of(node));
            let written = format!("at {} note {node} {}", note.at, note.text);
            let own = proofs.iter().position(|it| it.title == story.title && it.note == written);
            let facts = own.map(|at| proofs.remove(at).facts).unwrap_or_default();
            let title = &story.title;
            if facts.is_empty() {
                let choice = choice(sim.as_mut(), note).join("\n  ");
                errors.push(format!("no facts for\ntitle {title}\n{written}\n  {choice}"));
            }
            for fact in facts.into_iter().filter(|it| (*it, note.at) != ("setup", Time::ZERO)) {
                let (node, words) = fact.split_once(' ').unwrap_or((fact, ""));
                if !shown(sim.as_mut(), node).iter().any(|line| find(line, words).is_some()) {
                    errors.push(format!("“{title}”, {written}: it is not so that {fact}"));
                }
            }
        }
    }
    errors.extend(proofs.iter().map(|it| format!("“{}” has no note “{}”", it.title, it.note)));
    errors
}

/// Everything that is shown of the nodes that a note is about or names.
fn choice(sim: &mut dyn Sim, note: &Note) -> Vec<String> {
    let words = note.text.split(|it: char| !it.is_alphanumeric());
    let mut nodes: Vec<_> = words.filter_map(|word| sim.names().find(word)).collect();
    nodes.extend(note.node);
    nodes.sort();
    nodes.dedup();
    let names: Vec<_> = nodes.into_iter().map(|it| sim.names().of(it).to_string()).collect();
    let mut lines = Vec::new();
    for name in names {
        lines.extend(shown(sim, &name).into_iter().map(|line| format!("{name} {line}")));
    }
    lines.dedup();
    lines
}

/// What the run shows of a node: its state and variables now, and its latest events. For the name
/// `action`, the latest actions.
fn shown(sim: &mut dyn Sim, name: &str) -> Vec<String> {
    let mut lines = state(sim, name);
    let start = Time(sim.now().0.saturating_sub(RECENT));
    let first = sim.records().partition_point(|record| record.at < start) as u32;
    for event in sim.lines(first..sim.position()) {
        // The place of a message is `n0 → n1`.
        let (own, other) = event.place.split_once(' ').unwrap_or((&event.place, ""));
        if own == name {
            lines.push(format!("{other} {}", event.text).trim_start().to_string());
        }
    }
    lines
}
