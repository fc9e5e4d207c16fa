//! What is generated from the definitions of the commands: help, docs/reference/cli.md, completions, man pages.

use std::collections::BTreeMap;
use std::fmt::Write;

use super::repository::Folder;
use crate::common::program::{out, refusal};
use crate::manual::pages::{assert_current, path};

/// The name and summary of each command in the overview.
pub fn commands() -> Vec<(String, String)> {
    let overview = out(&["--help"], "");
    let rows = overview.lines().filter_map(|line| line.strip_prefix("  ")?.split_once(' '));
    let rows = rows.filter(|(name, _)| !name.is_empty());
    rows.map(|(name, summary)| (name.into(), summary.trim().into())).collect()
}

#[test]
fn help_and_version_have_several_spellings() {
    assert_eq!(out(&["-h"], ""), out(&[], ""));
    assert_eq!(out(&["help"], ""), out(&["--help"], ""));
    for (before, after) in [("help", "--help"), ("--help", "--help"), ("-h", "-h")] {
        assert_eq!(out(&[before, "run"], ""), out(&["run", after], ""));
        assert_eq!(out(&["run", "--records", "many", after], ""), out(&["run", after], ""));
    }
    let (version, engine) = (env!("CARGO_PKG_VERSION"), kernel::REVISION);
    for flag in ["--version", "-V"] {
        assert_eq!(out(&[flag], ""), format!("faultline {version}, engine {engine}\n"));
    }
}

#[test]
fn the_overview_has_every_command() {
    let unknown = refusal(&["frob"], "");
    let (_, known) = unknown.split_once("expected one of ").expect("a list");
    let listed: Vec<String> = commands().into_iter().map(|(name, _)| name).collect();
    assert_eq!(listed.join(", "), known);
}

const COMMON_OPTIONS: [&str; 5] = ["set", "threads", "page", "records", "without"];

/// A command's help without `--help`, and without what an earlier command has said about a common option.
/// `explained` has the first command for each explanation.
fn without_repetitions(help: &str, name: &str, explained: &mut BTreeMap<String, String>) -> String {
    let mut lines = help.lines().filter(|line| !line.starts_with("  -h, --help ")).peekable();
    let mut kept = String::new();
    while let Some(line) = lines.next() {
        let mut entry = format!("{line}\n");
        if COMMON_OPTIONS.iter().any(|option| line.starts_with(&format!("      --{option} <"))) {
            while let Some(rest) = lines.next_if(|next| next.starts_with("        ")) {
                entry += &format!("{rest}\n");
            }
            let words = Vec::from_iter(entry.split_whitespace());
            let first = explained.entry(words.join(" ")).or_insert_with(|| name.into());
            if first != name {
                let (option, _) = line.split_once(words[2]).expect("an explanation");
                entry = format!("{option}As in `{first}`\n");
            }
        }
        kept += &entry;
    }
    kept.replace("\n\nOptions:\n\n", "\n\n").trim_end_matches("\nOptions:\n").into()
}

#[test]
fn the_reference_is_the_help_of_all_commands() {
    let mut page = String::from(
        "# Command line\n\n\
         <!-- Generated from the definitions in src/cli by `UPDATE_GOLDEN=1 cargo test --test golden`. -->\n\n\
         This page has the help of every command, as `faultline COMMAND --help` prints it, but with summaries and common options only once.\n\n\
         | command | what it does |\n|---|---|\n",
    );
    for (name, summary) in commands() {
        writeln!(page, "| [`{name}`](#{name}) | {summary} |").expect("a string");
    }
    let overview = out(&["--help"], "");
    let (_, notes) = overview.split_once("\n\nA scenario ").expect("notes below the commands");
    write!(page, "\n## All commands\n\nA scenario {notes}").expect("a string");
    let mut explained = BTreeMap::new();
    for (name, summary) in commands() {
        let help = out(&[&name, "--help"], "");
        let help = help.strip_prefix(&format!("{summary}\n\n")).expect("the table has the summary");
        assert!(help.starts_with(&format!("Usage: faultline {name}")), "{help}");
        let help = without_repetitions(help, &name, &mut explained);
        write!(page, "\n## {name}\n\n```text\n{help}```\n").expect("a string");
    }
    assert_current(&path("docs/reference/cli.md"), &page);
}

#[test]
fn completions_have_commands_flags_and_values() {
    for shell in ["bash", "elvish", "fish", "powershell", "zsh"] {
        let script = out(&["completions", shell], "");
        assert!(script.contains("check-history") && script.contains("no-shrink"), "{shell}");
    }
    let script = out(&["completions", "bash"], "");
    assert!(script.contains("mermaid"));
    for shell in ["bash", "fish", "zsh"] {
        assert!(out(&["completions", shell], "").contains(&format!(" completions {shell} -- ")));
    }
}

#[test]
fn stories_complete_only_where_a_scenario_is_due() {
    for (line, candidates) in [
        ("show two-phase-c", "two-phase-commit\n"),
        ("run circ", "circuit-breaker/\n"),
        ("check --strict raft/split-b", "raft/split-brain\n"),
        ("link a --with raft/split-b", "raft/split-brain\n"),
        ("review design/retry-s", "design/retry-storm\n"),
        ("review circ", ""),
        ("export a -o raf", ""),
        ("export a --to raf", ""),
        ("import raf", ""),
        ("run -h", ""),
        ("raf", ""),
    ] {
        let args = Vec::from_iter(["completions", "bash", "--"].into_iter().chain(line.split(' ')));
        assert_eq!(out(&args, ""), candidates, "{line}");
    }
}

#[test]
fn every_command_has_a_man_page() {
    let folder = Folder::with(&[]);
    assert_eq!(out(&["man", "--dir", &folder.file("man/man1")], ""), "");
    let page = |name: &str| folder.read(&format!("man/man1/{name}"));
    assert_eq!(page("faultline.1"), out(&["man"], ""));
    for (name, _) in commands() {
        assert!(page(&format!("faultline-{name}.1")).contains(".SH SYNOPSIS"), "{name}");
    }
    assert!(page("faultline-search.1").contains(r"\-\-no\-shrink"));
    let sentence = refusal(&["man", "--dir", &folder.file("man/man1/faultline.1")], "");
    assert!(sentence.contains("faultline.1 cannot be written: "), "{sentence}");
}
