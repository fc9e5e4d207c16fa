//! Edits become part of the scenario, can be undone, and never lose it.

use super::cursor::PORTION;
use super::*;
use crate::command::Edit;
use crate::history::History;
use crate::notes::command::NoteEdit;
use crate::session::{GRACE, LONGEST, Session};
use crate::testing::{parse, session_at};

use kernel::action::{Action, LinkSettings, Ppm};
use kernel::host::Status;
use kernel::ids::NodeId;
use kernel::limits::RECORDS_MAX;
use kernel::time::{Duration, Time};
use scenario::{BranchId, Note};
use std::ops::{Deref, DerefMut};
use std::rc::Rc;

const RAFT: &str = "faultline 1\npattern raft\nseed k3f9\nuntil 3s\n";

/// A session with its undo history.
struct Edited {
    session: Session,
    history: History,
}

impl Deref for Edited {
    type Target = Session;
    fn deref(&self) -> &Session {
        &self.session
    }
}

impl DerefMut for Edited {
    fn deref_mut(&mut self) -> &mut Session {
        &mut self.session
    }
}

impl Edited {
    fn new(session: Session) -> Edited {
        Edited { session, history: History::default() }
    }

    fn record(&mut self, before: Option<Version>) {
        self.history.record(before.map(|it| (0, it)).into_iter().collect());
    }

    fn edit(&mut self, edit: Edit) -> Result<(), String> {
        let before = self.session.edit(edit)?;
        self.record(before);
        Ok(())
    }

    fn replace_with(&mut self, next: Session) {
        let before = self.session.replace_with(next);
        self.record(before);
    }

    fn undo(&mut self) -> Result<(), String> {
        self.history.step(false, &mut [(0, &mut self.session)])
    }

    fn redo(&mut self) -> Result<(), String> {
        self.history.step(true, &mut [(0, &mut self.session)])
    }

    fn can_undo_redo(&self) -> (bool, bool) {
        self.history.next(&[0]).map(|it| it.is_some()).into()
    }
}

fn open(at_ms: u64) -> Edited {
    Edited::new(session_at(RAFT, Time(at_ms * 1_000)))
}

/// Moves the cursor to its goal.
fn arrive(session: &mut Session) {
    while session.goal().is_some() {
        session.resume().expect("in range");
    }
}

fn crash(node: u16) -> Edit {
    Edit::Act(Action::Crash(vec![NodeId(node)]))
}

fn partition(groups: &[&[u16]]) -> Edit {
    let ids = |group: &&[u16]| group.iter().copied().map(NodeId).collect();
    Edit::Act(Action::Partition(groups.iter().map(ids).collect()))
}

#[test]
fn what_the_user_does_takes_effect_at_the_cursor_and_is_in_the_scenario() {
    let mut session = open(1_200);
    session.edit(crash(0)).expect("can be done");
    assert_eq!(session.now(), Time(1_200_000));
    assert_eq!(session.frame().nodes[0].status, Status::Down);
    assert!(session.scenario().to_text().contains("at 1.2s crash n0\n"));
    session.seek(Time(1_199_999)).expect("in range");
    assert_eq!(session.frame().nodes[0].status, Status::Up);
}

#[test]
fn an_action_between_two_events_is_visible_at_once() {
    let mut session = open(1_200);
    let next = session.sim().next_at().expect("heartbeats go on");
    let between = next - Duration(1);
    assert!(between > session.now(), "nothing happens in between");
    session.seek(between).expect("in range");
    session.edit(crash(0)).expect("can be done");
    assert_eq!(session.now(), between);
    assert_eq!(session.frame().nodes[0].status, Status::Down);
}

#[test]
fn undo_leads_back_to_the_same_run_and_redo_forth_again() {
    let mut session = open(1_200);
    let before = session.settle();
    session.edit(crash(0)).expect("can be done");
    let after = session.settle();
    assert_ne!(before, after);
    session.undo().expect("can be undone");
    assert_eq!((session.settle(), session.can_undo_redo()), (before, (false, true)));
    session.redo().expect("can be redone");
    assert_eq!((session.settle(), session.can_undo_redo()), (after, (true, false)));
}

#[test]
fn a_new_edit_gives_up_what_was_undone() {
    let mut session = open(500);
    session.edit(crash(0)).expect("can be done");
    session.undo().expect("can be undone");
    session.edit(crash(1)).expect("can be done");
    assert_eq!(session.can_undo_redo(), (true, false));
}

#[test]
fn an_edit_that_changes_nothing_is_not_one() {
    let mut session = open(500);
    session.edit(Edit::Seed("k3f9".into())).expect("the same seed");
    assert_eq!(session.can_undo_redo(), (false, false));
}

#[test]
fn a_refused_edit_leaves_everything_as_it_was() {
    let mut session = open(500);
    let before = (session.settle(), session.scenario().to_text());
    for edit in [
        Edit::Seed("not a seed".into()),
        Edit::ActFromText("crash n99".into()),
        Edit::Param("nodes", "4711".into()),
        Edit::Title("\u{202e}".into()),
    ] {
        assert!(session.edit(edit.clone()).is_err(), "{edit:?}");
    }
    assert_eq!((session.settle(), session.scenario().to_text()), before);
}

#[test]
fn dragging_two_nodes_away_at_the_same_instant_is_one_fault() {
    let mut session = open(500);
    session.edit(partition(&[&[0], &[1, 2, 3, 4]])).expect("can be done");
    session.edit(partition(&[&[0, 1], &[2, 3, 4]])).expect("can be done");
    assert_eq!(session.scenario().setup.actions.len(), 1);
    session.undo().expect("can be undone");
    assert_eq!(session.frame().partition[0], [NodeId(0)]);
}

#[test]
fn a_run_that_reaches_its_end_goes_on_up_to_an_hour() {
    let mut session = open(0);
    session.seek(Time(3_000_000)).expect("in range");
    assert!(session.scenario().until > Time(3_000_000));
    session.seek(Time(3_700_000_000)).expect("held back");
    arrive(&mut session);
    assert_eq!((session.now(), session.scenario().until), (LONGEST, LONGEST));
}

#[test]
fn a_far_moment_is_reached_in_portions_and_shown_on_the_way() {
    let mut session = open(0);
    let goal = Time(90_000_000);
    session.seek(goal).expect("in range");
    let way = session.now();
    assert_eq!(session.goal(), Some(goal));
    assert!(way > Time::ZERO && way < goal && session.frame().now == way, "{way}");
    arrive(&mut session);
    assert_eq!((session.now(), session.goal()), (goal, None));
    assert!(session.known_until() > goal, "what comes next is known too");
}

#[test]
fn an_action_during_a_long_seek_happens_at_the_shown_time() {
    let mut session = open(0);
    session.seek(Time(90_000_000)).expect("in range");
    let seen = session.now();
    session.edit(crash(0)).expect("can be done");
    assert_eq!(session.scenario().setup.actions[0].at, seen);
    assert_eq!((session.now(), session.goal()), (seen, None));
}

#[test]
fn a_change_on_the_way_does_not_lose_the_way() {
    let mut session = open(0);
    let goal = Time(90_000_000);
    session.seek(goal).expect("in range");
    session.edit(Edit::Seed("7".into())).expect("a seed");
    arrive(&mut session);
    assert_eq!(session.now(), goal);
}

#[test]
fn going_on_is_not_an_edit_and_keeps_the_past() {
    let mut session = open(2_000);
    let digest = session.settle();
    session.seek(Time(9_000_000)).expect("in range");
    session.seek(Time(2_000_000)).expect("in range");
    assert_eq!((session.settle(), session.can_undo_redo().0), (digest, false));
}

#[test]
fn steps_lead_forth_and_back_over_the_same_events() {
    let mut session = open(300);
    let start = session.frame().clone();
    for _ in 0..20 {
        assert!(session.step());
    }
    for _ in 0..20 {
        assert!(session.step_back());
    }
    assert_eq!(session.frame().digest, start.digest);
}

#[test]
fn another_number_of_nodes_starts_the_run_anew_at_the_same_time() {
    let mut session = open(1_000);
    session.edit(Edit::Param("nodes", "3".into())).expect("in range");
    let servers = session.frame().nodes.iter().filter(|node| node.role == 0).count();
    assert_eq!((servers, session.now()), (3, Time(1_000_000)));
}

/// A run that was watched up to 3 s, with the cursor at an earlier time.
fn watched_and_back(at_ms: u64) -> Edited {
    let mut session = open(2_900);
    session.seek(Time(at_ms * 1_000)).expect("in range");
    session
}

/// The names of the branches, and the times in milliseconds at which they start.
fn branches(session: &Session) -> Vec<(&str, u64)> {
    let branches = session.document().branches.iter();
    branches.map(|branch| (branch.name.as_str(), branch.from.0 / 1_000)).collect()
}

#[test]
fn acting_in_the_past_makes_a_branch_and_keeps_what_was_watched() {
    let mut session = watched_and_back(1_200);
    let before = session.settle();
    session.edit(crash(0)).expect("can be done");
    assert_eq!(branches(&session), [("What if n0 crashes at 1.2s", 1_200)]);
    assert_eq!(session.branch(), BranchId::Branch(0));
    assert_eq!(session.frame().nodes[0].status, Status::Down);
    assert!(session.document().setup.actions.is_empty(), "the trunk is as it was");
    session.show(BranchId::Trunk).expect("there is a trunk");
    assert_eq!((session.now(), session.settle()), (Time(1_200_000), before));
}

#[test]
fn acting_at_the_latest_watched_time_creates_no_branch() {
    let mut session = open(1_000);
    session.edit(crash(0)).expect("can be done");
    session.seek(Time(2_000_000)).expect("in range");
    session.edit(crash(1)).expect("can be done");
    assert_eq!((branches(&session).len(), session.scenario().setup.actions.len()), (0, 2));
}

#[test]
fn actions_of_one_time_stay_in_one_branch() {
    let mut session = watched_and_back(1_200);
    session.edit(partition(&[&[0], &[1, 2, 3, 4]])).expect("can be done");
    session.edit(partition(&[&[0, 1], &[2, 3, 4]])).expect("can be done");
    session.seek(Time(2_000_000)).expect("in range");
    // A correction after watching the effect of the first action.
    session.seek(Time(1_200_000)).expect("in range");
    session.edit(crash(3)).expect("can be done");
    assert_eq!(branches(&session).len(), 1);
    assert_eq!(session.scenario().setup.actions.len(), 2);
    // An action at another time is a new what-if.
    session.seek(Time(2_000_000)).expect("in range");
    session.seek(Time(1_500_000)).expect("in range");
    session.edit(crash(4)).expect("can be done");
    assert_eq!(branches(&session).len(), 2);
}

#[test]
fn a_few_events_back_is_a_correction() {
    let mut session = open(1_000);
    while session.now() < Time(1_000_000) + GRACE {
        assert!(session.step());
    }
    while session.now() > Time(1_010_000) {
        assert!(session.step_back());
    }
    session.edit(crash(0)).expect("can be done");
    assert!(branches(&session).is_empty());
}

#[test]
fn each_branch_has_its_own_watched_time() {
    let mut session = watched_and_back(1_200);
    session.edit(crash(0)).expect("can be done");
    session.seek(Time(1_400_000)).expect("in range");
    session.edit(crash(1)).expect("can be done");
    assert_eq!(branches(&session).len(), 1, "1.4 s is as far as the branch was watched");
    session.show(BranchId::Trunk).expect("there is a trunk");
    session.edit(crash(2)).expect("can be done");
    assert_eq!(branches(&session)[1], ("What if n2 crashes at 1.4s", 1_400));
}

#[test]
fn a_branch_that_is_undone_leaves_nothing_behind() {
    let mut session = watched_and_back(1_200);
    let before = (session.settle(), session.document().to_text());
    session.edit(crash(0)).expect("can be done");
    let after = (session.settle(), session.document().to_text());
    session.undo().expect("can be undone");
    assert_eq!((session.settle(), session.document().to_text()), before);
    assert_eq!(session.branch(), BranchId::Trunk);
    session.redo().expect("can be redone");
    assert_eq!((session.settle(), session.document().to_text()), after);
    session.undo().expect("can be undone");
    // The watched times are still known, so the next action creates a branch too.
    session.edit(crash(1)).expect("can be done");
    assert_eq!(branches(&session), [("What if n1 crashes at 1.2s", 1_200)]);
}

#[test]
fn removing_actions_and_setting_parameters_create_no_branch() {
    let mut session = open(500);
    session.edit(crash(0)).expect("can be done");
    session.seek(Time(2_900_000)).expect("in range");
    session.seek(Time(1_000_000)).expect("in range");
    for edit in [Edit::Remove(0), Edit::Seed("7".into()), Edit::Param("nodes", "3".into())] {
        session.edit(edit).expect("can be done");
    }
    assert!(branches(&session).is_empty());
}

#[test]
fn branches_are_renamed_promoted_and_removed_and_all_of_it_undone() {
    let mut session = watched_and_back(1_200);
    session.edit(crash(0)).expect("can be done");
    let digest = session.settle();
    session.edit(Edit::RenameBranch(0, "Minority".into())).expect("a free name");
    assert_eq!(branches(&session)[0].0, "Minority");
    session.edit(Edit::Promote(0)).expect("there is one");
    assert_eq!((session.branch(), session.settle()), (BranchId::Trunk, digest));
    // It lacks an action of the trunk at 1.2 s, so it starts just before.
    assert_eq!(branches(&session)[0], ("Former trunk", 1_199));
    session.edit(Edit::RemoveBranch(0)).expect("there is one");
    assert_eq!((branches(&session).len(), session.settle()), (0, digest));
    for _ in 0..3 {
        session.undo().expect("can be undone");
    }
    assert_eq!(branches(&session)[0].0, "What if n0 crashes at 1.2s");
    assert_eq!((session.branch(), session.settle()), (BranchId::Branch(0), digest));
    assert!(session.edit(Edit::RemoveBranch(4)).is_err());
}

#[test]
fn the_shown_branch_stays_when_an_earlier_one_is_removed() {
    let mut session = watched_and_back(1_200);
    session.edit(crash(0)).expect("can be done");
    session.show(BranchId::Trunk).expect("there is a trunk");
    session.edit(crash(1)).expect("can be done");
    let digest = session.settle();
    session.edit(Edit::RemoveBranch(0)).expect("there is one");
    assert_eq!((session.branch(), session.settle()), (BranchId::Branch(0), digest));
    session.edit(Edit::RemoveBranch(0)).expect("there is one");
    assert_eq!(session.branch(), BranchId::Trunk);
}

#[test]
fn what_a_search_found_is_shown_as_a_branch() {
    let mut session = open(1_000);
    let found = "faultline 1\npattern raft nodes=3\nseed 9\nat 0.5s crash n0\nuntil 2s\n";
    let found = Rc::new(parse(found));
    for _ in 0..2 {
        session.edit(Edit::Adopt("Found".into(), Rc::clone(&found))).expect("there is room");
    }
    assert_eq!(branches(&session), [("Found", 0), ("Found (2)", 0)]);
    assert_eq!(
        (session.branch(), session.frame().nodes[0].status),
        (BranchId::Branch(1), Status::Down)
    );
}

#[test]
fn a_run_that_was_shown_before_is_the_same_when_it_is_shown_again() {
    let mut session = watched_and_back(1_200);
    let mut digests = vec![session.settle()];
    for node in 0..5 {
        session.show(BranchId::Trunk).expect("there is a trunk");
        session.edit(crash(node)).expect("can be done");
        digests.push(session.settle());
    }
    // There are more branches than cached runs, so some runs are computed again.
    let branch_ids: Vec<BranchId> = session.document().branch_ids().collect();
    for (branch, digest) in branch_ids.into_iter().zip(digests).rev() {
        session.show(branch).expect("there is one");
        assert_eq!(session.settle(), digest, "{branch:?}");
    }
}

#[test]
fn comparing_branches_does_not_move_the_cursor() {
    let mut session = watched_and_back(1_200);
    session.edit(crash(0)).expect("can be done");
    session.seek(Time(1_500_000)).expect("in range");
    let compared = session.compare(BranchId::Trunk).expect("can be compared");
    let first = compared.found.first.as_ref().expect("they differ");
    assert_eq!((first.at, compared.name.as_str()), (Time(1_200_000), "trunk"));
    assert_eq!(compared.found.actions[0].2, "crash n0");
    assert_eq!((session.now(), session.branch()), (Time(1_500_000), BranchId::Branch(0)));
    assert_eq!(compared.edition, session.edition());
    let same = session.compare(BranchId::Branch(0)).expect("can be compared");
    assert_eq!(same.found.first, None);
}

/// One edit of each kind; each of them changes the document.
fn edits() -> Vec<Edit> {
    let other = |seed: &str| Rc::new(parse(&RAFT.replace("k3f9", seed)));
    let note = |text: &str| Note { at: Time(1_150_000), node: None, text: text.into() };
    let network = LinkSettings { loss: Ppm(5_000), ..LinkSettings::default() };
    vec![
        crash(1),
        Edit::ActFromText("pause n2".into()),
        Edit::Note(NoteEdit::Write(note("Here it begins"))),
        Edit::Note(NoteEdit::Rewrite(0, note("There it begins"))),
        Edit::Note(NoteEdit::Remove(0)),
        Edit::Title("Another title".into()),
        Edit::Seed("17".into()),
        Edit::Param("nodes", "3".into()),
        Edit::Require("election-safety", true),
        Edit::Safeguard("durable-vote", false),
        Edit::Network(network),
        Edit::Adopt("Another branch".into(), other("18")),
        Edit::RenameBranch(0, "By another name".into()),
        Edit::Promote(0),
        Edit::Remove(0),
        Edit::RemoveBranch(0),
        Edit::Replace(other("19")),
    ]
}

#[test]
fn every_kind_of_edit_can_be_taken_back_and_made_again() {
    for edit in edits() {
        let branch = "branch What if from 1s\nat 1s crash n0\nat 1.1s note n0 Look here\n";
        let text = format!("{RAFT}{branch}");
        let scenario = parse(&text);
        let session = Session::open_branch(scenario, BranchId::Branch(0), Time(1_200_000));
        let mut session = session.map(Edited::new);
        let session = session.as_mut().expect("a run");
        let seen = |session: &mut Session| {
            arrive(session);
            let text = session.document().to_text();
            (text, session.branch(), session.settle(), session.document_id())
        };
        let before = seen(session);
        session.edit(edit.clone()).expect("can be done");
        let after = seen(session);
        assert_ne!(before.0, after.0, "{edit:?} changes something");
        session.undo().expect("can be undone");
        assert_eq!(seen(session), before, "{edit:?} is taken back");
        session.redo().expect("can be redone");
        assert_eq!(seen(session), after, "{edit:?} is made again");
    }
}

#[test]
fn undo_returns_to_the_first_document_at_its_time() {
    let mut session = open(1_200);
    session.edit(crash(0)).expect("can be done");
    let (before, work) = (session.settle(), session.document_id());
    assert!(!session.is_untouched());
    // Its end was moved by watching it, so it is not the same scenario.
    let mut next = open(2_000);
    next.edit(Edit::Title("From a file".into())).expect("a title");
    session.replace_with(next.session);
    assert!(session.is_untouched() && session.document_id() != work);
    session.edit(crash(1)).expect("can be done");
    assert!(!session.is_untouched());
    session.undo().expect("can be undone");
    assert!(session.is_untouched());
    session.undo().expect("can be undone");
    arrive(&mut session);
    assert_eq!((session.settle(), session.now()), (before, Time(1_200_000)));
    assert_eq!(session.document_id(), work);
    session.redo().expect("can be redone");
    assert_eq!(
        (session.document().title.as_str(), session.now()),
        ("From a file", Time(2_000_000))
    );
}

#[test]
fn a_story_that_is_begun_starts_at_its_beginning_and_keeps_its_end() {
    let mut session = open(90_000);
    arrive(&mut session);
    let short = parse(&RAFT.replace("k3f9", "1"));
    session.edit(Edit::Replace(Rc::new(short))).expect("can be done");
    assert_eq!((session.now(), session.scenario().until), (Time::ZERO, Time(3_000_000)));
    session.undo().expect("can be undone");
    arrive(&mut session);
    assert_eq!(session.now(), Time(90_000_000));
}

#[test]
fn the_same_document_at_another_moment_is_no_change() {
    let mut session = open(500);
    let work = session.document_id();
    session.replace_with(open(800).session);
    assert_eq!((session.now(), session.document_id()), (Time(800_000), work));
    assert_eq!(session.can_undo_redo(), (false, false));
}

#[test]
fn a_change_just_before_the_limit_of_records_is_a_change() {
    let text = "faultline 1\npattern raft nodes=9 clients=0 heartbeat=1ms\nuntil 3600s\n";
    let mut session = session_at(text, Time::ZERO);
    session.seek(LONGEST).expect("on its way");
    // Stops when fewer records are left than one portion.
    while session.sim().position() < RECORDS_MAX - PORTION {
        session.resume().expect("on its way");
    }
    let before = session.edit(Edit::Title("Changed".into())).expect("the title is changed");
    assert!(before.is_some());
    // The next portion reports that the run was stopped.
    let sentence = session.resume().expect_err("it is at the limit");
    assert!(sentence.contains(&format!("at the limit of {RECORDS_MAX} records")), "{sentence}");
    assert_eq!(session.document().title, "Changed");
    session.restore(&before.expect("what was before")).expect("can be undone");
    assert_eq!(session.document().title, "");
}

#[test]
fn a_typed_action_can_name_a_block_or_a_zone() {
    let text = "faultline 3\npattern design\nregion east zones=2\nload users open 1/s\n  do api.ask\n\
                service api replicas=4\n  on ask: work 1ms\n";
    let mut session = session_at(text, Time(1_000_000));
    for action in ["deploy api", "crash zone east-a"] {
        session.edit(Edit::ActFromText(action.into())).expect(action);
        let text = session.document().to_text();
        assert!(text.contains(&format!("\nat 1s {action}\n")), "{text}");
    }
}

/// The actions of Bully's story, in which the leader crashes, after an edit at its start.
fn bully_after(edit: &str, written: impl Fn(String) -> String) -> Vec<Action> {
    let bully = catalogue::ALL.iter().find(|entry| entry.info.id == "bully").unwrap();
    let text = written(crate::startup::opening::nth(bully, 0).unwrap().to_text());
    let scenario = parse(&text);
    let mut session = Session::open(scenario.clone(), Time(1_000)).unwrap();

    let before = session.edit(Edit::ActFromText(edit.into())).unwrap().unwrap();
    let actions =
        session.scenario().setup.actions.iter().map(|timed| timed.action.clone()).collect();
    session.restore(&before).unwrap();
    assert_eq!(session.scenario().setup.actions, scenario.setup.actions);
    actions
}

#[test]
fn a_fault_takes_over_a_story_but_not_a_script_that_somebody_has_changed() {
    let has_crash = |actions: Vec<Action>| actions.iter().any(|it| matches!(it, Action::Crash(_)));
    assert!(!has_crash(bully_after("pause n0", |story| story)));
    assert!(has_crash(bully_after("heal", |story| story)));
    assert!(has_crash(
        bully_after("pause n0", |story| story.replace("until", "at 0.5s pause n1\nuntil"))
    ));
}
