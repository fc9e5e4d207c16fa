//! Captions: what a story says about its own run, as opposed to the notes that users write.
//!
//! A [`Caption`] is a sentence together with the run that it was written for. It holds in any scenario that has the
//! same run up to and including its time, and is *overtaken* in all others. Say that a story has captions at 0.1 s and
//! 0.2 s. A partition at 0.14 s overtakes the second one, another seed overtakes both, and another title neither.
//!
//! In a text, a caption is a `note` line, which every release can read. It is matched with its story by its time and
//! its exact words. So it does not matter whether a gesture, an editor or a flag has changed the run, and a caption that
//! somebody rewords or moves becomes their note. Notes are never removed here.

use super::comments::is_same_code;
use super::pins::unpinned;
use super::{Note, Scenario, opening, same_run_until, stories, upgrade};
use kernel::time::Time;
use std::rc::Rc;

/// A sentence of a story, with the run that it is about.
#[derive(Clone, Debug, PartialEq)]
pub struct Caption {
    line: Note,
    story: Rc<Scenario>,
}

impl Caption {
    /// Whether the run of a scenario is still that of the story at the caption's time.
    pub fn holds_in(&self, scenario: &Scenario) -> bool {
        self.line.at < departure(&self.story, scenario)
    }

    /// Puts it back into a scenario that lacks it.
    pub fn restore(&self, scenario: &mut Scenario) {
        if !has_line(scenario, &self.line) {
            let index = scenario.notes.partition_point(|note| note.at < self.line.at);
            scenario.notes.insert(index, self.line.clone());
            scenario.until = scenario.until.max(self.line.at);
        }
    }
}

/// Nodes are not compared, because their ids change with the size of the cluster.
fn is_same_line(a: &Note, b: &Note) -> bool {
    a.at == b.at && a.text == b.text
}

/// Whether a scenario says these words at this time.
pub fn has_line(scenario: &Scenario, line: &Note) -> bool {
    scenario.notes.iter().any(|note| is_same_line(note, line))
}

/// The time from which a scenario's run is not that of a story; [`Time::NEVER`] if it is to the end.
pub fn departure(story: &Scenario, scenario: &Scenario) -> Time {
    let (ours, theirs) = (&story.setup.statements, &scenario.setup.statements);
    if ours == theirs || !is_same_code(&unpinned(ours), &unpinned(theirs)) {
        return same_run_until(story, scenario);
    }

    // Comments and pins change no run.
    let mut commented = story.clone();
    commented.setup.statements.clone_from(theirs);
    same_run_until(&commented, scenario)
}

/// The index of the story that a scenario tells: the one of which it has the most captions that hold.
pub fn told_story(scenario: &Scenario, stories: &[Rc<Scenario>]) -> Option<usize> {
    let ranked = stories.iter().enumerate().filter_map(|(index, story)| {
        let departs = departure(story, scenario);
        let holding = story.notes.iter().filter(|line| line.at < departs);
        let count = holding.filter(|line| has_line(scenario, line)).count();
        (count > 0).then_some((count, departs, index))
    });
    ranked.max().map(|(_, _, index)| index)
}

/// The time from which a run is the user's own, because no story tells it.
pub fn own_run_from(scenario: &Scenario) -> Time {
    let stories = quoted_stories(scenario);
    told_story(scenario, &stories).map_or(Time::ZERO, |index| departure(&stories[index], scenario))
}

/// What a scenario has to say about its run: all notes of users, and the captions that hold.
pub fn current_notes(scenario: &Scenario) -> Vec<Note> {
    without(&scenario.notes, &overtaken(scenario, &quoted_stories(scenario)))
}

/// Removes the overtaken captions from the trunk and all branches, and returns them.
pub fn remove_overtaken(document: &mut Scenario) -> Vec<Caption> {
    remove_overtaken_of(document, quoted_stories)
}

/// The same for a document whose notes [`are_of_opening`]. It reads no documentation.
pub fn remove_overtaken_of_opening(document: &mut Scenario) -> Vec<Caption> {
    remove_overtaken_of(document, |scenario| {
        let opening = stories::opening_of(scenario.pattern);
        Vec::from_iter(opening.filter(|_| !upgrade::has_old_defaults(scenario)).map(Rc::new))
    })
}

/// Whether a document has no other notes than captions of the opening.
pub fn are_of_opening(document: &Scenario) -> bool {
    let is_known = |note: &Note| {
        opening::CAPTIONS.iter().any(|(at, _, text)| *at == note.at && *text == note.text)
    };
    document.notes.iter().all(is_known)
        && document.branches.iter().all(|branch| are_of_opening(&branch.scenario))
}

fn remove_overtaken_of(
    document: &mut Scenario,
    quoted: fn(&Scenario) -> Vec<Rc<Scenario>>,
) -> Vec<Caption> {
    let mut removed = overtaken(document, &quoted(document));
    document.notes = without(&document.notes, &removed);
    for branch in &mut document.branches {
        removed.extend(remove_overtaken_of(&mut branch.scenario, quoted));
    }

    if !removed.is_empty() {
        // A branch may have lost a caption of the very time at which it starts.
        document.realign_branches();
    }
    removed
}

fn without(notes: &[Note], captions: &[Caption]) -> Vec<Note> {
    let stays = |note: &&Note| !captions.iter().any(|caption| is_same_line(&caption.line, note));
    notes.iter().filter(stays).cloned().collect()
}

fn overtaken(scenario: &Scenario, stories: &[Rc<Scenario>]) -> Vec<Caption> {
    let mut overtaken = Vec::new();
    for note in &scenario.notes {
        // Several stories can have the same sentence, and it is enough that one of them has this run.
        let captions = stories.iter().filter_map(|story| {
            let line = story.notes.iter().find(|line| is_same_line(line, note))?;
            Some(Caption { line: line.clone(), story: Rc::clone(story) })
        });
        if !captions.clone().any(|caption| caption.holds_in(scenario)) {
            overtaken.extend(captions);
        }
    }
    overtaken
}

/// The stories from which a scenario may have captions. This runs with every edit, so others are not parsed.
fn quoted_stories(scenario: &Scenario) -> Vec<Rc<Scenario>> {
    // It may tell a story of an earlier release, whose sentences are true of its run and of no story of today.
    if upgrade::has_old_defaults(scenario) {
        return Vec::new();
    }

    let is_quoted = |text: &str| scenario.notes.iter().any(|note| text.contains(&note.text));
    stories::selected(scenario.pattern, &is_quoted).into_iter().map(Rc::new).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::BranchId;

    /// The first story of a pattern, with a replacement in its text.
    fn edited(id: &str, from: &str, to: &str) -> Scenario {
        let entry = catalogue::ALL.iter().find(|entry| entry.info.id == id).expect("a pattern");
        let text = stories::selected(entry, &|_| true)[0].to_text();
        assert!(text.contains(from), "{text}");
        Scenario::parse(&text.replace(from, to), catalogue::ALL).expect("a scenario")
    }

    fn times_ms(notes: &[Note]) -> Vec<u64> {
        notes.iter().map(|note| note.at.0 / 1_000).collect()
    }

    #[test]
    fn a_text_that_was_edited_by_hand_keeps_what_still_holds() {
        let all = [0, 125, 145, 165, 200];
        for (from, to, expected) in [
            ("title Prepare, then commit", "title Mine", &all[..]),
            ("seed 1", "seed 1\nname p1 stock", &all),
            ("until", "at 0.201s crash p1\nuntil", &all),
            ("until", "at 0.2s crash p1\nuntil", &all[..4]),
            ("title Prepare, then commit", "at 0.14s crash p1", &all[..2]),
            ("at 0.1s input c0 begin a b c\n", "", &all[..1]),
            ("request_every=0ms", "request_every=0ms participants=4", &[]),
            ("seed 1", "seed 2\nat 0.2s note k0 Every participant has committed", &[200]),
        ] {
            let scenario = edited("two-phase-commit", from, to);
            assert_eq!(times_ms(&current_notes(&scenario)), expected, "{to}");
        }
    }

    #[test]
    fn the_opening_is_a_story_too() {
        let scenario = edited("raft", "until", "at 0.2s crash n3\nuntil");
        assert_eq!(scenario.title, crate::opening::TITLE);
        assert_eq!(times_ms(&current_notes(&scenario)), [0]);
    }

    #[test]
    fn a_comment_in_a_design_overtakes_nothing() {
        let scenario = edited("design", "faultline 3", "# For the review\nfaultline 3");
        assert_eq!(current_notes(&scenario), scenario.notes);
        assert_eq!(own_run_from(&scenario), Time::NEVER);
    }

    #[test]
    fn a_story_of_version_2_keeps_its_sentences() {
        let scenario = edited("payment", "faultline 3", "faultline 2");
        assert!(upgrade::has_old_defaults(&scenario) && !scenario.notes.is_empty());
        assert_eq!(current_notes(&scenario), scenario.notes);
    }

    #[test]
    fn a_branch_loses_its_captions_and_the_trunk_keeps_them() {
        let branched = "until 1s\nbranch Crash from 0.145s\nat 0.145s crash p0";
        let mut document = edited("two-phase-commit", "until 1s", branched);
        remove_overtaken(&mut document);

        let branch = document.branch(BranchId::Branch(0)).expect("a branch");
        assert_eq!((document.notes.len(), times_ms(&branch.notes)), (5, vec![0, 125]));
        assert_eq!(Scenario::parse(&document.to_text(), catalogue::ALL), Ok(document));
    }
}
