//! Finds notes that may no longer be true: they were written for another run.
//!
//! A note is outdated if something that comes before its moment was changed after it was written: an
//! action, a parameter, the network or the seed. Whether the note is still true nevertheless is for its
//! reader to decide. The same holds for a note of a link whose run another engine computed differently.

use crate::notes::outdated::{Outdated, Overtaken};
use crate::pane::Pane;
use scenario::{BranchId, Scenario, captions, same_run_until, titles};

impl Pane {
    /// What the shown run is called in headings.
    pub fn title(&self) -> String {
        // The faults of a live run are those of the branch that is shown.
        let named = if self.is_live() { self.session.scenario() } else { self.session.document() };
        let title = view::narration::title(named, self.overtaken.is_edited);
        self.session.document().proposal.titled(&title, self.session.option())
    }

    /// Compares the shown scenario with those from which it has its notes and its title: the story with
    /// this title, the document as it was opened, and the trunk.
    pub fn find_outdated(&mut self) {
        let edition = self.session.edition();
        if self.overtaken.found.is_for(&edition) {
            return;
        }
        self.load_stories();
        let (shown, document) = (self.session.scenario(), self.session.document());
        let titled = |it: &&Scenario| !it.title.is_empty() && it.title == document.title;
        let story = self.stories().iter().map(|it| &**it).find(titled);
        let originals = [self.session.opened(), document];
        let changed = outdated(shown, originals.into_iter());
        let told = self.story().map(|story| story.scenario().notes.clone()).unwrap_or_default();
        let is_edited = story.is_some_and(|story| titles::is_overtaken(story, shown));
        let opened = self.session.opened();
        let branches =
            (0..opened.branches.len()).filter_map(|it| opened.branch(BranchId::Branch(it)));
        let reasons = shown.notes.iter().zip(changed).map(|(note, changed)| {
            let unverified = note.at >= self.session.unverified_from()
                && branches.clone().chain([opened]).any(|it| it.notes.contains(note));
            // A caption that is still there holds.
            let changed = changed && !told.contains(note);
            changed.then_some(Outdated::Edited).or(unverified.then_some(Outdated::Unverified))
        });
        let notes = reasons.collect();
        self.overtaken.found.set(edition, Overtaken { notes, is_edited });
    }
}

/// For each note of a scenario, whether it comes from an original whose run is another one before the
/// note's time.
fn outdated<'a>(scenario: &Scenario, originals: impl Iterator<Item = &'a Scenario>) -> Vec<bool> {
    let mut outdated = vec![false; scenario.notes.len()];
    for original in originals {
        let same = same_run_until(original, scenario);
        for (note, outdated) in scenario.notes.iter().zip(&mut outdated) {
            *outdated |= note.at > same && captions::has_line(original, note);
        }
    }
    outdated
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::parse;

    const STORY: &str = "faultline 1\npattern raft\nseed 1\nat 1s note n0 Leads\nat 2s crash n0\n\
                         at 3s note - Another leads\nuntil 4s\n";

    fn changed(from: &str, to: &str) -> Vec<bool> {
        assert!(STORY.contains(from));
        let (story, changed) = (parse(STORY), parse(&STORY.replace(from, to)));
        outdated(&changed, [&story].into_iter())
    }

    #[test]
    fn a_note_is_outdated_after_a_change_that_comes_before_it() {
        assert_eq!(changed("at 2s crash n0\n", ""), [false, true]);
        assert_eq!(changed("at 2s crash n0", "at 0.5s crash n1\nat 2s crash n0"), [true, true]);
        assert_eq!(changed("seed 1", "seed 2"), [true, true]);
    }

    #[test]
    fn later_changes_names_and_rewritten_notes_do_not_matter() {
        assert_eq!(changed("until", "at 3.5s heal\nuntil"), [false, false]);
        assert_eq!(changed("seed 1", "seed 1\nname n0 orders"), [false, false]);
        assert_eq!(
            changed("at 2s crash n0\nat 3s note - Another leads", "at 3s note - It leads on"),
            [false, false]
        );
    }
}
