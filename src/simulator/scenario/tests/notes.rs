//! Tests notes: a note about a shared time appears in all branches, and no note is lost.

use super::*;
use kernel::ids::NodeId;

const TREE: &str = "\
faultline 1
pattern echo
seed k3f9
at 1s note n0 Alone
at 3s heal
until 6s
branch A from 2s
at 2.5s crash n0
until 6s
branch B from 1.5s
at 2s crash n1
until 6s
";

fn note(ms: u64, node: Option<u16>, text: &str) -> Note {
    Note { at: Time(ms * 1_000), node: node.map(NodeId), text: text.into() }
}

/// The texts of a branch's notes.
fn note_texts(scenario: &Scenario, branch: BranchId) -> Vec<String> {
    assert_eq!(&read(&scenario.to_text()), scenario, "it can be printed and read back");
    let notes = scenario.branch(branch).expect("a course").notes.iter();
    notes.map(|it| it.text.clone()).collect()
}

#[test]
fn a_note_about_a_shared_time_is_in_all_branches() {
    let mut scenario = read(TREE);
    let (a, b) = (BranchId::Branch(0), BranchId::Branch(1));
    scenario.write_note(BranchId::Trunk, note(1_800, None, "Before A")).expect("there is room");
    assert_eq!(note_texts(&scenario, a), ["Alone", "Before A"]);
    assert_eq!(note_texts(&scenario, b), ["Alone"]);
    scenario.write_note(b, note(500, Some(1), "  At   first\n")).expect("there is room");
    for branch in [BranchId::Trunk, a, b] {
        assert_eq!(note_texts(&scenario, branch)[0], "At first");
    }
    scenario.write_note(a, note(4_000, None, "In A alone")).expect("there is room");
    assert_eq!(note_texts(&scenario, BranchId::Trunk), ["At first", "Alone", "Before A"]);
    let froms: Vec<u64> = scenario.branches.iter().map(|it| it.from.0).collect();
    assert_eq!(froms, [2_000_000, 1_500_000], "no branch leaves earlier for what is said");
}

#[test]
fn a_note_is_rewritten_and_moved_in_time() {
    let mut scenario = read(TREE);
    scenario
        .rewrite_note(BranchId::Branch(0), 0, note(4_000, Some(1), "Later"))
        .expect("there is room");
    assert_eq!(note_texts(&scenario, BranchId::Branch(0)), ["Later"]);
    assert!(
        note_texts(&scenario, BranchId::Trunk).is_empty(),
        "the shared past is the same for all"
    );
    scenario
        .rewrite_note(BranchId::Branch(0), 0, note(900, Some(1), "Sooner"))
        .expect("there is room");
    for branch in scenario.branch_ids() {
        assert_eq!(note_texts(&scenario, branch), ["Sooner"]);
    }
}

#[test]
fn a_branch_may_have_a_note_of_its_own_where_it_leaves() {
    let block = "branch C from 2s\nat 2s note n1 What if\nuntil 6s\n";
    let mut scenario = read(&format!("{TREE}{block}"));
    let c = BranchId::Branch(2);
    assert_eq!(note_texts(&scenario, c), ["Alone", "What if"]);
    scenario.remove_note(c, 1).expect("it is there");
    assert_eq!(note_texts(&scenario, c), ["Alone"]);
    scenario.remove_note(c, 0).expect("it is there");
    assert!(scenario.branch_ids().all(|branch| note_texts(&scenario, branch).is_empty()));
}

#[test]
fn what_cannot_be_a_note_changes_nothing() {
    let mut scenario = read(TREE);
    let long = "x".repeat(limits::NOTE_CHARS + 1);
    for wrong in [note(1_000, None, " "), note(1_000, None, &long), note(3_600_001, None, "Late")] {
        assert!(scenario.write_note(BranchId::Trunk, wrong.clone()).is_err());
        assert!(scenario.rewrite_note(BranchId::Trunk, 0, wrong).is_err());
    }
    assert!(scenario.remove_note(BranchId::Trunk, 7).is_err());
    assert_eq!(scenario, read(TREE));
    for _ in 0..limits::NOTES {
        let _ = scenario.write_note(BranchId::Trunk, note(5_000, None, "One of many"));
    }
    assert_eq!(scenario.notes.len(), limits::NOTES);
    let error = scenario.write_note(BranchId::Trunk, note(5_000, None, "One too many"));
    assert_eq!(error, Err("A scenario with its branches has at most 200 notes".into()));
}

#[test]
fn emoji_and_long_words_are_words() {
    let mut scenario = read(TREE);
    let words =
        "Pneumonoultramicroscopicsilicovolcanoconiosis \u{1f469}\u{1f3fd}\u{200d}\u{1f692} done";
    scenario.write_note(BranchId::Trunk, note(100, None, words)).expect("there is room");
    assert_eq!(note_texts(&scenario, BranchId::Trunk)[0], words);
}

#[test]
fn a_note_keeps_the_joiners_of_scripts_and_emoji() {
    let persian = "\u{645}\u{6cc}\u{200c}\u{631}\u{648}\u{62f}";
    let sinhala = "\u{dc1}\u{dca}\u{200d}\u{dbb}\u{dd3}";
    let japanese = "\u{845b}\u{e0100}";
    let engineer = "\u{1f469}\u{1f3fd}\u{200d}\u{1f4bb}";
    let scotland = "\u{1f3f4}\u{e0067}\u{e0062}\u{e0073}\u{e0063}\u{e0074}\u{e007f}";
    let write = |text: &str| {
        let mut scenario = read(TREE);
        scenario.write_note(BranchId::Trunk, note(0, None, text)).map(|_| scenario)
    };

    for text in [persian, sinhala, japanese, engineer, scotland] {
        assert_eq!(note_texts(&write(text).expect(text), BranchId::Trunk)[0], text);
    }
    for hidden in ["a\u{e0068}\u{e0069}", "a\u{202e}b"] {
        assert!(write(hidden).is_err(), "{hidden:?}");
    }
}

#[test]
fn a_rewritten_note_keeps_its_place_and_its_branch() {
    let mut scenario =
        read(&TREE.replace("at 2.5s crash", "at 2s note - One\nat 2s note - Two\nat 2.5s crash"));
    scenario.rewrite_note(BranchId::Branch(0), 1, note(2_000, None, "First")).expect("a note");
    assert_eq!(note_texts(&scenario, BranchId::Branch(0)), ["Alone", "First", "Two"]);
    assert_eq!(note_texts(&scenario, BranchId::Trunk), ["Alone"]);
}
