//! What happens to the user's work when something else is opened, or cannot be.

use super::{RAFT, Storage, Tab};
use crate::command::{Command, Edit};
use crate::importing::draft::Source;
use crate::importing::update::{for_files, for_paste};
use crate::playback::SPEEDS;
use crate::testing::link_to;
use kernel::time::Time;

/// A tab with the saved work “Mine”, in which a node has crashed at the cursor.
fn at_work(storage: &Storage) -> Tab {
    let mut tab = Tab::open(storage);
    tab.run(Command::Seek(Time(1_000_000)));
    tab.run(Command::ActFromText("crash n1".into()));
    tab.run(Command::Edit(Edit::Title("Mine".into())));
    tab
}

/// The cursor's time, the run's digest and the address.
fn moment(tab: &Tab) -> (Time, u64, Option<String>) {
    let session = &tab.model.panes.active().session;
    (session.now(), session.frame().digest, tab.fragment.clone())
}

fn follow_link() -> Command {
    Command::FragmentChanged(link_to(RAFT))
}

fn open_file(text: &str) -> Command {
    for_files(vec![Source { name: "a.faultline".into(), text: Ok(text.into()) }])
}

#[test]
fn every_way_to_open_something_can_be_undone() {
    let pattern = Command::OpenPattern("saga-orchestration", 0);
    for opening in [pattern, for_paste(RAFT.into()), follow_link(), open_file(RAFT)] {
        let storage = Storage::default();
        let mut tab = at_work(&storage);
        let before = moment(&tab);

        for command in [opening.clone(), Command::Redo] {
            tab.run(command);
            assert_ne!(tab.title(), "Mine", "{opening:?}");
            tab.run(Command::Undo);
            assert_eq!((tab.title(), &moment(&tab)), ("Mine", &before), "{opening:?}");
            assert_eq!(*tab.model.notices, [], "{opening:?}");
        }
        assert_eq!(storage.titles(), ["Mine"], "{opening:?}");
    }
}

#[test]
fn work_returns_at_its_moment_after_a_reload_and_after_a_link() {
    let storage = Storage::default();
    let tab = at_work(&storage);
    let before = moment(&tab);
    let mut reloaded = Tab::load(&storage, tab.remembered.clone(), None);
    assert_eq!(moment(&reloaded), before);

    reloaded.run(follow_link());
    assert_eq!(reloaded.title(), "A link");
    reloaded.reopen(tab.title());
    assert_eq!(moment(&reloaded), before);
}

#[test]
fn an_invalid_file_or_link_gives_one_message_and_replaces_nothing() {
    let storage = Storage::default();
    let mut tab = at_work(&storage);
    let before = moment(&tab);
    for (command, reason) in [
        (open_file(""), "There is no scenario here"),
        (open_file(&RAFT.replace("seed", "sed")), "Line 4, column 1"),
        (open_file("<script>alert(1)</script>"), "“faultline 1”"),
        (Command::FragmentChanged("#lorem-ipsum".into()), "not a link"),
    ] {
        tab.run(command);
        let [notice] = &tab.model.notices[..] else { panic!("{:?}", &*tab.model.notices) };
        assert!(notice.alert && notice.text.contains(reason), "{}", notice.text);
        assert!(notice.text.chars().count() <= 240, "{}", notice.text);
        assert_eq!((tab.title(), &moment(&tab)), ("Mine", &before));
    }
}

#[test]
fn a_comparison_with_a_damaged_pane_stays_as_it_was_saved() {
    let damaged = include_str!("../corpus/comparison.faultline").replacen("#1", "#1A", 1);
    let storage = Storage::with(&[("faultline.work.3-3", &damaged)]);
    let mut tab = Tab::open(&storage);
    assert!(tab.model.notices[0].text.starts_with("The second scenario cannot be opened"));

    tab.name("The left one");
    assert_eq!(storage.get("faultline.work.3-3"), Some(damaged));
    assert_eq!(storage.titles().len(), 2);
}

#[test]
fn saved_work_keeps_its_speed_after_a_restart_of_the_browser() {
    let edit = || Command::Edit(Edit::Title("Mine".into()));
    let speed = |tab: &Tab| SPEEDS[tab.model.playback.speed()].1;
    let other_story = |storage: &Storage| Tab::at(storage, None, Some("#fencing".into()));
    for (commands, expected) in [
        (vec![Command::NewDesign(1), edit()], "1×"),
        (vec![Command::NewDesign(1), edit(), Command::Faster(true)], "2×"),
        (vec![Command::NewDesign(1), edit(), Command::Faster(true), Command::Faster(false)], "1×"),
        (vec![Command::OpenPattern("raft", 0), Command::Speed(8), edit()], "5×"),
    ] {
        let storage = Storage::default();
        let mut tab = Tab::open(&storage);
        commands.into_iter().for_each(|command| tab.run(command));

        assert_eq!(speed(&tab), expected);
        assert_eq!(speed(&Tab::open(&storage)), expected);
        assert_eq!(speed(&other_story(&storage)), speed(&other_story(&Storage::default())));
    }
}
