//! Converts the open panes to what is saved, and back. This module uses no browser.

use super::saved::{SavedPane, SavedScenario, SavedStamp};
use crate::comparison::{SecondPane, linked};
use crate::notices::Notice;
use crate::session::Session;
use crate::share::link::Opened;
use crate::share::stamp::{self, Expected};
use compare::Side;

use kernel::time::Time;
use scenario::checkpoints::Fingerprint;
use scenario::{BranchId, Scenario};

/// What is saved of a session. For a comparison, `right` has the second session, the side of the
/// active pane, and whether faults are applied to both.
pub fn save(left: &Session, right: Option<(&Session, Side, bool)>) -> SavedScenario {
    let mut saved = SavedScenario::new(pane(left, left.now()));
    saved.at_us = left.now().0;
    if let Some((right, active, both)) = right {
        saved.panes.push(pane(right, left.now()));
        saved.active = (active == Side::B).into();
        saved.faults_to_both = both;
    }
    saved
}

/// What is saved of a scenario that has not been run yet.
pub fn unrun(document: &Scenario, branch: BranchId, at: Time) -> SavedScenario {
    let mut saved =
        SavedScenario::new(SavedPane::new(document.to_text(), &document.branch_name(branch)));
    saved.at_us = at.0;
    saved
}

/// A pane that will be opened at a time. Its digest is only known if its own cursor is there.
fn pane(session: &Session, at: Time) -> SavedPane {
    let document = session.document();
    let digest = session.settled_digest().filter(|_| session.now() == at);
    let stamp = digest.map(|digest| SavedStamp { engine: kernel::REVISION, digest });
    SavedPane {
        stamp,
        story: session.story_to_save(),
        ..SavedPane::new(document.to_text(), &document.branch_name(session.branch()))
    }
}

/// Compares the run of the pane with this index with the one that was saved.
fn compare(
    saved: &SavedScenario,
    index: usize,
    session: &mut Session,
) -> (Option<Notice>, Option<Expected>) {
    let expected = saved.panes[index].stamp.map(|stamp| Expected {
        fingerprint: Fingerprint::of_stamp(Time(saved.at_us), stamp.into()),
        link: None,
        second: index == 1,
    });
    stamp::compare(expected, session)
}

/// Opens a saved scenario. If the right pane cannot be opened, only the left one is, and a warning
/// says so. So does one if a run differs from the one that was saved.
pub fn open(saved: &SavedScenario) -> Result<Opened, String> {
    let left = saved.panes.first().ok_or("There is no scenario")?;
    let scenario =
        Scenario::parse(&left.scenario, catalogue::loaded()).map_err(|it| it.to_string())?;
    let branch = scenario.find(&left.branch).unwrap_or_default();
    let mut session = Session::open_branch(scenario, branch, Time(saved.at_us))?;
    session.restore_story(left.story.as_deref());
    let (warning, stamp) = compare(saved, 0, &mut session);
    let right = saved.panes.get(1).map(|pane| {
        let mut right = linked::open_branch(&pane.scenario, Some(&pane.branch), &session)?;
        right.restore_story(pane.story.as_deref());
        let (warning, stamp) = compare(saved, 1, &mut right);
        let here = if saved.active == 1 { Side::B } else { Side::A };
        let both = saved.faults_to_both;
        Ok((SecondPane { session: right, here, both, stamp }, warning))
    });
    let mut opened = Opened {
        warnings: warning.into_iter().collect(),
        stamp,
        context: saved.context.clone(),
        ..Opened::paused(session)
    };
    opened.beside(right.transpose());
    Ok(opened)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::entry::Entry;
    use crate::storage::{file, format};
    use crate::testing::{parse, session_at};

    const RAFT: &str = "faultline 1\npattern raft\nseed 1\nuntil 3s\n";

    fn stored(saved: &SavedScenario) -> Opened {
        let again = format::decode(&format::encode(saved)).expect("what was encoded");
        open(&again).expect("what was saved")
    }

    #[test]
    fn work_is_found_again_in_the_branch_and_at_the_moment_where_it_was_left() {
        let text = format!("{RAFT}branch Crash in time from 1s\nat 1s crash n0\n");
        for branch in [BranchId::Branch(0), BranchId::Trunk] {
            let scenario = parse(&text);
            let session = Session::open_branch(scenario, branch, Time(1_500_000)).expect("a run");
            let again = stored(&save(&session, None)).session;
            assert_eq!((again.branch(), again.now()), (branch, Time(1_500_000)));
            assert_eq!(again.document(), session.document());
        }
    }

    /// A comparison in which the right pane is active.
    fn two() -> SavedScenario {
        let at = |text: &str| open(&file::read(text)).expect("a scenario").session;
        let left = at(&format!("{RAFT}# at 1.5s in trunk\n"));
        let right = format!(
            "{RAFT}branch Crash in time from 1s\nat 1s crash n0\n# at 1.2s in Crash in time\n"
        );
        save(&left, Some((&at(&right), Side::B, false)))
    }

    #[test]
    fn a_comparison_is_saved_as_one_and_found_again_as_it_was() {
        let saved = two();
        for again in [stored(&saved), open(&file::read(&file::write(&saved))).expect("a file")] {
            assert!(again.warnings.is_empty(), "{:?}", again.warnings);
            let beside = again.beside.expect("a right pane");
            assert_eq!(beside.session.branch(), BranchId::Branch(0));
            assert_eq!((beside.here, beside.both), (Side::B, false));
            assert_eq!([again.session.now(), beside.session.now()], [Time(1_500_000); 2]);
        }
    }

    #[test]
    fn a_damaged_right_pane_gives_a_warning_and_keeps_the_left_one() {
        let text = file::write(&two());
        let damaged = text.replace("#1eN", "#1eM");
        assert_ne!(text, damaged);
        let mut lines: Vec<String> =
            ["", "right", "right one", "right one #faultline%201%0Apattern%20nobody"]
                .map(|line| format!("{RAFT}# beside {line}\n"))
                .into();
        lines.push(damaged);
        for text in lines {
            let again = open(&file::read(&text)).expect("the left pane");
            assert!(again.beside.is_none() && again.warnings.len() == 1, "{text}");
            assert!(again.warnings[0].text.starts_with("The second scenario cannot be opened: "));
        }
    }

    #[test]
    fn a_run_that_another_engine_computed_differently_gives_a_warning() {
        for pane in [0, 1] {
            let warnings = |engine: u32, other_run: bool| {
                let mut saved = save(&at(1_500_000), Some((&at(1_500_000), Side::A, true)));
                let stamp = saved.panes[pane].stamp.as_mut().expect("a stamp");
                (stamp.engine, stamp.digest) = (engine, stamp.digest ^ u64::from(other_run));
                let of_file = open(&file::read(&file::write(&saved))).expect("a file").warnings;
                assert_eq!(stored(&saved).warnings, of_file);
                of_file.into_iter().map(|it| it.text).collect::<Vec<_>>()
            };
            assert_eq!(warnings(kernel::REVISION - 1, false), [""; 0]);
            assert_eq!(warnings(kernel::REVISION, true), [""; 0], "a file that was edited");
            let earlier = format!("This scenario was saved with engine {}, ", kernel::REVISION - 1);
            assert!(
                matches!(&warnings(kernel::REVISION - 1, true)[..], [it] if it.starts_with(&earlier))
            );
        }
    }

    #[test]
    fn a_cursor_between_the_events_of_one_time_has_the_digest_of_that_time() {
        let text = format!("{RAFT}at 1s crash n0\nat 1s crash n1\n# at 1s\n");
        let mut session = open(&file::read(&text)).expect("a scenario").session;
        let whole = save(&session, None);
        assert!(session.step_back() && session.now() == Time(1_000_000));
        assert_eq!(save(&session, None), whole);
    }

    fn at(us: u64) -> Session {
        session_at(RAFT, Time(us))
    }

    /// Values that the page stored before it used JSON.
    const OLD: [&str; 3] = [
        include_str!("corpus/plain.faultline"),
        include_str!("corpus/branches.faultline"),
        include_str!("corpus/comparison.faultline"),
    ];

    #[test]
    fn values_of_earlier_pages_are_migrated_and_open_as_they_were_left() {
        let opened = OLD.map(|value| {
            let old = Entry { key: "a".into(), value: value.into() };
            let new = old.migrated().expect("all of it can be read");
            assert_eq!(new.edited_ms(), old.edited_ms());
            assert!(new.edited_ms() > 1_700_000_000_000);
            let saved = format::decode(&new.value).expect("what was migrated");
            assert_eq!(format::decode(value), Ok(saved.clone()));
            // A file has all of it but the time of the last change.
            let again = file::read(&file::write(&saved));
            assert_eq!(SavedScenario { edited_ms: saved.edited_ms, ..again }, saved);
            let opened = open(&saved).expect("a scenario");
            assert!(opened.warnings.is_empty(), "{:?}", opened.warnings);
            opened
        });
        let position = |it: &Opened| (it.session.branch(), it.session.now());
        assert_eq!(position(&opened[0]), (BranchId::Trunk, Time::ZERO));
        assert_eq!(position(&opened[1]), (BranchId::Branch(0), Time(1_500_000)));
        assert_eq!(position(&opened[2]), (BranchId::Trunk, Time(1_517_113)));
        let right = opened[2].beside.as_ref().expect("a right pane");
        assert_eq!(right.session.now(), Time(1_517_113));
        assert_eq!(right.session.document().title, "Old comparison");
        assert_eq!((right.here, right.both), (Side::B, false));
    }
}
