//! Merges of new imports into edited designs.

use proptest::prelude::*;
use proptest::sample::{Index, subsequence};
use scenario::Scenario;

use super::assert_has;
use crate::merge::{CONFLICT, Merged, merge};

const BASE: &str = "faultline 3
title shop
pattern design
load users open 10/s assumed=rate,promise
  do web.handle
service web replicas=3 assumed=times,workers  # from: replicas a.yml:5
  on handle: work 2..5ms; read db; write db; ads.handle
service ads
  on handle: work 1ms; read db; work 1ms
service idle
  on handle: skip
store db
edge users -> web timeout=2s assumed=timeout,retries
edge web -> ads timeout=1s
edge ads -> db timeout=3s
promise users answered within 100ms for 99%
seed 1
until 20s
";

/// Edits are replacements, `old => new`, separated by `|`. None of the owner's overlaps one of the files'.
const OWNER: &[&str] = &[
    "work 2..5ms => work 30ms",
    "; write db => ",
    ": work 1ms => : wait 1ms; work 7ms",
    "title shop => title Mein Laden #1",
    "service idle\n  on handle: skip\n => ",
    "edge users => cache mine\nedge users",
    "promise users answered within 100ms for 99% => promise recovers within 9s",
    "service ads => \n# Ours\nservice ads pin=1,2",
    "assumed=timeout, => confirmed=timeout assumed=",
    "open 10/s => closed 7",
    "# from => # ask Zoë; from",
    "seed 1 => seed 7\n# The outage\nat 1s crash web0",
    "until 20s\n => until 9s\nbranch Later from 2s\nat 3s crash db\n",
];
const FILES: &[&str] = &[
    "replicas=3 => replicas=4",
    "a.yml:5 => a.yml:9",
    " assumed=times,workers =>  workers=5 assumed=times",
    "; ads.handle => ; ads.handle; pay.call|store db => store db\nexternal pay",
    "db; work 1ms => db; work 2ms",
    "edge ads -> db timeout=3s\n => ",
    "timeout=2s => timeout=2s deadline=9s",
    "store db => store db like=postgres",
];

fn canonical(text: &str) -> Result<String, String> {
    Scenario::parse(text, catalogue::ALL)
        .map(|scenario| scenario.to_text())
        .map_err(|error| error.message)
}

fn edited(edits: &[&str]) -> String {
    let replacements =
        edits.iter().flat_map(|edit| edit.split('|')).filter_map(|edit| edit.split_once(" => "));
    replacements.fold(BASE.into(), |text: String, (old, new)| {
        assert!(text.contains(old), "{old}");
        text.replacen(old, new, 1)
    })
}

fn merged(base: Option<&str>, design: &str, import: &str) -> Merged {
    merge(base, design, import, "", &canonical)
        .unwrap_or_else(|error| panic!("{error}\n{design}\n{import}"))
}

/// The import of a flowchart, whose nodes can be stores.
fn flowchart() -> impl Strategy<Value = String> {
    let arrows = [
        "a --> b",
        "a --> c",
        "b --> c",
        "b --> d",
        "c --> db",
        "a --> db",
        "a --> redis",
        "b --> kafka --> e",
        "c --> d[(d)]",
        "nginx --> a & b",
        "nginx --> c",
        "a -.-> e",
        "b[b<br>3 replicas]",
    ];
    subsequence(arrows.to_vec(), 0..9).prop_map(|arrows| {
        crate::import(&format!("graph LR\na --> z\n{}", arrows.join("\n")))
            .expect("a diagram")
            .scenario
    })
}

fn sorted_code(text: &str) -> Vec<String> {
    let text = canonical(text).expect("a design");
    let mut lines =
        Vec::from_iter(text.lines().filter(|line| !line.starts_with('#')).map(String::from));
    lines.sort();
    lines
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 128, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn independent_edits_all_take_effect(owner in subsequence(OWNER, 0..=OWNER.len()), files in subsequence(FILES, 0..=FILES.len())) {
        let (design, import) = (edited(&owner), edited(&files));
        let text = merged(Some(BASE), &design, &import).text;
        prop_assert_eq!(canonical(&text), canonical(&edited(&[owner, files].concat())));
        prop_assert_eq!(&merged(Some(&import), &text, &import).text, &text);
        prop_assert_eq!(merged(Some(BASE), &design, BASE).text, design);
    }

    #[test]
    fn an_unedited_design_becomes_the_import(base in flowchart(), import in flowchart()) {
        prop_assert_eq!(sorted_code(&merged(Some(&base), &base, &import).text), sorted_code(&import));
    }

    #[test]
    fn any_merge_is_valid_and_keeps_a_time(base in proptest::option::of(flowchart()), design in flowchart(), import in flowchart(), step: Index) {
        let (at, _) = *step.get(&Vec::from_iter(design.match_indices("work 2..5ms")));
        let design = design[..at].to_string() + &design[at..].replacen("2..5ms", "37ms", 1);
        let text = merged(base.as_deref(), &design, &import).text;
        prop_assert!(sorted_code(&text).iter().any(|line| line.contains("work 37ms")), "{text}");
        prop_assert_eq!(&merged(Some(&import), &text, &import).text, &text);
    }
}

#[test]
fn a_conflict_keeps_the_design_and_records_the_import() {
    const NO_ADS: &str = "; ads.handle => |service ads\n  on handle: work 1ms; read db; work 1ms\n => |edge web -> ads timeout=1s\nedge ads -> db timeout=3s\n => ";
    for (owner, files, kept, recorded) in [
        (
            "replicas=3 => replicas=5",
            "replicas=3 => replicas=4",
            "replicas=5 assumed=times,workers\n",
            "“replicas=4”",
        ),
        (
            "replicas=3 => replicas=3 confirmed=replicas",
            "replicas=3 => replicas=4",
            "web replicas=3",
            "“replicas=4”",
        ),
        (
            "seed 1 => at 1s crash web2",
            "replicas=3 => replicas=2|=3s => =4s",
            "db timeout=4s",
            "“replicas=2”, which does not fit",
        ),
        (": work 1ms => : work 9ms", NO_ADS, "\nedge ads -> db timeout=3s", "block ads"),
        (": skip => : ads.handle", NO_ADS, "\nservice ads", "does not fit"),
        (NO_ADS, "service ads => service ads replicas=2", "write db\n", "service ads replicas=2"),
        (
            "store db => edge web -> ads timeout=5s\nstore db|seed 1 => edge web -> ads timeout=6s",
            "=1s => =7s",
            "ads timeout=6s",
            "“timeout=7s”",
        ),
    ] {
        let text = merged(Some(BASE), &edited(&[owner]), &edited(&[files])).text;
        let conflicts = Vec::from_iter(text.lines().filter(|line| line.starts_with(CONFLICT)));
        assert!(
            text.contains(kept) && conflicts.len() == 1 && conflicts[0].contains(recorded),
            "{owner}\n{text}"
        );
    }
}

#[test]
fn a_call_stays_if_its_replacement_does_not_fit() {
    let import = edited(&["ads.handle => idle.handle|web -> ads => web -> idle"]);
    let text = merged(Some(BASE), &edited(&[OWNER[4]]), &import).text;
    assert!(text.contains("; ads.handle\n") && text.contains("“idle.handle”"), "{text}");
}

#[test]
fn without_a_base_only_new_blocks_are_added() {
    let text = merged(None, &edited(&OWNER[..4]), &edited(&[FILES[0], FILES[3]])).text;
    assert_has(&text, &["web replicas=3", "“replicas=4”", "Mein Laden"]);
    assert_has(&text, &["work 30ms; read db; ads.handle; pay.call", "\nexternal pay"]);
}
