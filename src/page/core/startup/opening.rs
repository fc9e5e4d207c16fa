//! The scenario with which the page opens, and the stories that it offers for each pattern.

use crate::session::Session;
use catalogue::Card;
use kernel::time::Time;
use run::entry::Entry;
use scenario::opening::{CAPTIONS, PATTERN, scenario};
use scenario::{Scenario, stories};
use std::rc::Rc;

pub use scenario::opening::TITLE;

/// The time at which the page begins to play: just before the first messages are sent, so that
/// something moves at once.
const BEGINNING: Time = Time(149_000);

/// The pattern that has to be loaded before the page can begin; empty when it is there.
pub fn missing() -> Vec<&'static Card> {
    catalogue::missing_pattern(PATTERN)
}

/// The opening scenario, at the time at which the page begins to play.
///
/// # Panics
///
/// If its pattern is not [loaded](missing), or does not run, which a test rules out.
pub fn session() -> Session {
    let pattern = catalogue::loaded().iter().find(|entry| entry.info.id == PATTERN);
    let scenario = scenario(pattern.expect("the pattern is loaded"));
    Session::open_soon(scenario, BEGINNING).expect("the opening scenario is tested")
}

/// The caption of a session that is the opening scenario, before the page is interactive; otherwise nothing.
pub fn caption(session: &Session) -> &'static str {
    let scenario = session.scenario();
    let is_opening = scenario.setup.actions.is_empty()
        && scenario.notes.iter().map(|it| &*it.text).eq(CAPTIONS.map(|it| it.2));
    let begun = CAPTIONS.iter().rfind(|it| is_opening && it.0 <= session.now());
    begun.map_or("", |it| it.2)
}

/// The stories that the page offers for a pattern: the opening scenario, if it belongs to the
/// pattern, then those of its documentation.
pub fn stories(entry: &'static Entry) -> Vec<Rc<Scenario>> {
    stories::selected(entry, &|_| true).into_iter().map(Rc::new).collect()
}

/// A story of a pattern, by its number in the gallery; the start of a search if there is none.
pub fn nth(entry: &Entry, index: usize) -> Option<Scenario> {
    stories_of(entry).nth(index).or_else(|| search::trial(entry, [], catalogue::loaded()).ok())
}

fn stories_of(entry: &Entry) -> impl Iterator<Item = Scenario> {
    stories::stories(entry.info.doc, catalogue::loaded()).flatten()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::parse;
    use kernel::time::Duration;

    #[test]
    fn the_page_has_something_to_open_with() {
        let mut session = session();
        assert_eq!(session.now(), BEGINNING);
        assert!(session.frame().flights.is_empty(), "the first messages are still to be sent");
        session.seek(BEGINNING + Duration(2_000)).expect("in range");
        assert!(!session.frame().flights.is_empty(), "and are, within moments");
        let raft = session.scenario().pattern;
        assert!(stories(raft).len() > 1, "the documentation tells stories too");
    }

    #[test]
    fn the_opening_can_be_shared_and_read_again() {
        let session = session();
        let text = "faultline 1\ntitle Drag the cluster apart\npattern raft\nseed k3f9\n\
                    at 0s note - Five Raft servers elect a leader, which needs the votes of a majority\n\
                    at 0.45s note n3 n3 is the leader of term 1. Drag it away from the others, and see \
                    what they do without it\nuntil 3s\n";
        assert_eq!(session.document().to_text(), text);
        assert_eq!(parse(text), **session.document());
    }

    #[test]
    fn the_opening_is_a_story_of_its_own_pattern_alone() {
        for entry in catalogue::loaded() {
            let opening = stories(entry).iter().any(|it| it.title == "Drag the cluster apart");
            assert_eq!(opening, entry.info.id == "raft");
            assert!(nth(entry, 0).is_some_and(|it| std::ptr::eq(it.pattern, *entry)));
        }
    }

    #[test]
    fn what_the_opening_says_is_true() {
        let mut session = session();
        let note = session.scenario().notes[1].clone();
        session.seek(note.at).expect("in range");
        let node = &session.frame().nodes[note.node.expect("about a node").index()];
        let states = session.info().roles[0].diagram.states;
        assert_eq!(states[usize::from(node.state)].name, "Leader");
        assert!(node.view.badges.iter().any(|badge| badge.meaning == "term 1"), "{:?}", node.view);
    }
}
