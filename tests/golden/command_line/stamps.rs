//! Commands warn if the run of a link differs from the one that it was made with.

use kernel::REVISION;

use crate::common::program::{BROKEN, out, printed};

fn link(flags: &[&str]) -> String {
    out(&[&["link", "-", "--at", "0.65s"], flags].concat(), BROKEN).trim_end().into()
}

/// The same link with another digest in a parameter.
fn with_other(link: &str, parameter: &str) -> String {
    let (before, after) = link.split_once(parameter).expect("a digest");
    format!("{before}{parameter}{:016x}{}", 1, &after[16..])
}

fn of_earlier_engine(link: &str) -> String {
    link.replace(&format!("&e={REVISION}&"), &format!("&e={}&", REVISION - 1))
}

fn warning(run: &str) -> String {
    format!(
        "link: warning: {run} of “A forgotten vote” differs from the one that the link recorded (it is the same until \
         0.6s and diverges by 0.65s): it was made with engine {}, and this is engine {REVISION}\n",
        REVISION - 1
    )
}

#[test]
fn every_command_warns_and_has_the_same_result() {
    // Another engine alone is no reason for a warning.
    let same = of_earlier_engine(&link(&[]));
    let changed = with_other(&same, "&d=");
    for command in [
        &["run"][..],
        &["check"],
        &["digest"],
        &["unlink"],
        &["export", "--as", "mermaid"],
        &["compare", "-"],
        &["search", "--seeds", "1"],
        &["explore", "--depth", "1"],
        &["shrink", "--attempts", "1"],
        &["when", "--moments", "1", "--seeds", "1"],
    ] {
        let [same, changed] =
            [&same, &changed].map(|it| printed(&[command, &[it]].concat(), BROKEN));
        assert!(same.0 != Some(2) && !same.2.contains("warning"), "{command:?}: {}", same.2);
        assert_eq!((changed.0, changed.2), (same.0, warning("the run") + &same.2), "{command:?}");
    }
}

#[test]
fn both_sides_of_a_comparison_are_compared() {
    let changed = with_other(&of_earlier_engine(&link(&[])), "&d=");
    assert_eq!(printed(&["compare", &changed, &changed], "").2, warning("the run").repeat(2));
    let both = of_earlier_engine(&link(&["--with", &link(&[])]));
    out(&["unlink", "--with", &both], "");
    let second = with_other(&both, "&wd=");
    assert_eq!(printed(&["unlink", "--with", &second], "").2, warning("the second run"));
}

#[test]
fn the_branch_of_the_link_is_compared_whichever_is_run() {
    let text = format!("{BROKEN}branch Crash from 0.2s\nat 0.2s crash n0\n");
    let link = out(&["link", "-", "--branch", "Crash", "--at", "0.5s"], &text);
    out(&["digest", link.trim_end(), "--branch", "trunk"], "");
    let (_, _, err) = printed(&["digest", &with_other(link.trim_end(), "&d=")], "");
    assert!(err.ends_with("the link was edited, or Faultline has a bug\n"), "{err}");
}

#[test]
fn a_new_link_says_that_it_replaces_the_digest() {
    let fresh = link(&[]);
    let changed = with_other(&of_earlier_engine(&fresh), "&d=");
    let (status, new, err) = printed(&["link", &changed], "");
    assert_eq!((status, new.trim_end()), (Some(0), fresh.as_str()));
    let replaced = err.strip_prefix(&warning("the run")).expect("a warning");
    assert!(replaced.contains("the new link does not keep the old digest"), "{err}");
    assert_eq!(printed(&["link", &fresh, "--with", &changed], "").2, err);
}

#[test]
fn a_link_to_the_start_says_from_when_its_notes_are_in_doubt() {
    let story = "faultline 1\npattern raft\nseed 1\nat 3s note - Late\nuntil 4s\n";
    let other_run = out(&["link", "-"], &story.replace("until", "at 2.5s crash n0\nuntil"));
    let (_, digests) =
        other_run.trim_end().split_once(&format!("&k={REVISION}-")).expect("digests");
    let own = out(&["link", "-"], story);
    let link = format!("{}&k=1-{digests}", own.split_once("&k=").expect("digests").0);
    let (status, text, err) = printed(&["unlink", &link], "");
    assert_eq!((status, text), (Some(0), out(&["unlink", own.trim_end()], "")));
    let expected = "(it is the same until 2.4s and diverges by 2.6s, so notes may no longer be true): it was made with engine 1,";
    assert!(err.contains(expected), "{err}");
}
