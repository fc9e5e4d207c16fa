//! The command line as users and build servers use it: the built program, its output and its exit
//! status.

use std::io::{BufRead, BufReader, Read, Write};
use std::process::Command;

use crate::common::program::{BROKEN, PROGRAM, json_rows, out, printed, refusal, start};
use crate::common::{has, starts};

fn fixed() -> String {
    BROKEN.replace("without durable-vote\n", "")
}

#[test]
fn patterns_are_listed_and_shown() {
    assert!(out(&["list"], "").lines().any(|line| line.starts_with("raft ")));
    let raft = out(&["show", "raft"], "");
    for shown in ["nodes=5", "durable-vote", "election-safety", "put x=1"] {
        assert!(raft.contains(shown), "{shown} in {raft}");
    }
}

#[test]
fn tables_are_measured_and_each_value_has_its_run() {
    let table = out(&["measure", "elections", "--runs", "3"], "");
    let raft = table.lines().find(|line| line.starts_with("Raft ")).expect("a row").to_string();
    let cells = out(&["measure", "elections", "--runs", "3", "--json"], "");
    let timed = |it: &serde_json::Value| it["pattern"] == "raft" && it["unit"] == "us";
    let cell = json_rows(&cells).into_iter().find(timed).expect("a cell");
    let (value, scenario) =
        (cell["value"].as_u64().expect("a time"), cell["scenario"].as_str().expect("a text"));
    let text = format!("{}s", ((value + 500) / 1_000) as f64 / 1_000.0);
    assert!(raft.contains(&text) && raft.ends_with("0 of 3 runs"), "{raft}: {value}");
    assert_eq!(
        (&cell["text"], &cell["runs"], &cell["occurred"]),
        (&text.into(), &3.into(), &3.into())
    );
    // The columns are explained, and the conclusion comes last.
    let words = table.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(words.contains(cell["help"].as_str().expect("a text")), "{table}");
    assert!(words.ends_with(cell["conclusion"].as_str().expect("a text")), "{table}");
    has(&refusal(&["measure", "sagas", "--runs", "0"], ""), "at least one run");
    assert!(out(&["run", "-"], scenario).contains("→ Leader"), "{scenario}");
    has(&refusal(&["measure", "election"], ""), "elections");
}

#[test]
fn run_prints_all_records_and_the_status_of_properties() {
    let printed = out(&["run", "-"], BROKEN);
    has(&printed, "   0.400000s  action   crash n1\n");
    has(&printed, "\nviolated at 0.6");
    has(&printed, "\nholds: A leader is elected (Ongaro and Ousterhout 2014, 5.2");
    let shorter = out(&["run", "-", "--until", "0.35s"], BROKEN);
    assert!(printed.starts_with(shorter.split_once("\n\n").expect("two parts").0));
    assert!(!shorter.contains("crash"), "{shorter}");
}

#[test]
fn lines_of_json_say_the_same_with_causes() {
    let rows = json_rows(&out(&["run", "--json", "-"], BROKEN));
    let of = |kind: &str| rows.iter().filter(|row| row["type"] == kind).collect::<Vec<_>>();
    let (scenario, records, end) = (of("scenario"), of("record"), of("end"));
    assert_eq!(scenario[0]["text"], BROKEN);
    assert_eq!(scenario[0]["nodes"], serde_json::json!(["n0", "n1", "n2"]));
    assert_eq!(end[0]["records"], records.len());
    assert_eq!(end[0]["at"], 700_000);
    assert_eq!(end[0]["digest"], out(&["digest", "-"], BROKEN).trim_end());
    for (id, record) in records.iter().enumerate() {
        assert_eq!(record["id"], id);
        assert!(record["cause"].as_u64().is_none_or(|cause| cause < id as u64), "{record}");
    }
    let delivered = records.iter().find(|row| row["kind"] == "delivered").expect("one arrives");
    let sent = &records[delivered["cause"].as_u64().expect("it was sent") as usize];
    assert_eq!((&sent["kind"], &sent["message"]), (&"sent".into(), &delivered["message"]));
    let broken = of("property").into_iter().find(|row| row["standing"] == "violated");
    let broken = broken.expect("a property is violated");
    assert_eq!(broken["id"], "election-safety");
    assert_eq!(records[broken["record"].as_u64().expect("a record") as usize]["kind"], "violated");
}

#[test]
fn a_check_fails_with_the_reason_when_a_property_is_violated() {
    let (status, printed, _) = printed(&["check", "-"], BROKEN);
    assert_eq!(status, Some(1), "{printed}");
    has(&printed, "\n-: violated at 0.6");
    has(&printed, ": Election Safety: at most one leader per term: n2 was elected leader of");
    let printed = out(&["check", "-"], &fixed());
    has(
        &printed,
        "-: no violation of 1 property up to 0.7s; 1 pending; 6 not exercised; 1 not applicable",
    );
}

#[test]
fn digests_differ_when_runs_differ_and_only_then() {
    let (broken, fixed) = (out(&["digest", "-"], BROKEN), out(&["digest", "-"], &fixed()));
    assert_ne!(broken, fixed);
    assert!(broken.len() == 17 && broken.trim_end().bytes().all(|b| b.is_ascii_hexdigit()));
    assert_eq!(out(&["digest", "-"], &BROKEN.replace("0.1s", "100ms")), broken);
    let batch = format!("{BROKEN}---\n{}---\n{BROKEN}", self::fixed());
    assert_eq!(out(&["digest", "--batch", "-"], &batch), format!("{broken}{fixed}{broken}"));
    let mistake = format!("{BROKEN}---\nfaultline 1\npattern rift\n");
    let sentence = "-:15:9: There is no pattern “rift”; did you mean “raft”?";
    assert_eq!(refusal(&["digest", "--batch", "-"], &mistake), sentence);
}

#[test]
fn links_are_made_opened_and_run() {
    let bare = out(&["link", "-"], BROKEN);
    assert!(bare.starts_with("#1") && bare.contains("z&c="), "{bare}");
    assert_eq!(out(&["unlink", bare.trim_end()], ""), BROKEN);
    let link = out(&["link", "-", "--at", "0.7s", "--base", "https://example.org/"], BROKEN);
    let digest = out(&["digest", "-"], BROKEN);
    let stamp = format!("&t=0.7s&e={}&d={digest}", kernel::REVISION);
    assert!(link.starts_with("https://example.org/#1") && link.ends_with(&stamp), "{link}");
    assert_eq!(out(&["digest", link.trim_end()], ""), digest);
    let opened = out(&["unlink", link.trim_end()], "");
    starts(&opened, "# Opens at 0.7s; the digest of engine ");
    assert!(opened.ends_with(BROKEN), "{opened}");
    assert_eq!(out(&["digest", "-"], &opened), digest);
}

#[test]
fn a_story_is_opened_by_its_short_address() {
    let text = out(&["unlink", "#github-2018/regional-failover"], "");
    has(&text, "\ntitle Regional failover");
    let digest = out(&["digest", "-"], &text);
    for address in
        ["github-2018/regional-failover", "https://example.org/#github-2018/regional-failover"]
    {
        assert_eq!(out(&["digest", address], ""), digest);
    }
    let sentence = "There is no github-2018 story “lost-write”; did you mean “lost-writes”?";
    assert_eq!(refusal(&["run", "github-2018/lost-write"], ""), sentence);
}

#[test]
fn a_sandbox_is_opened_by_its_short_address() {
    let text = out(&["unlink", "#isolation/sandbox"], "");
    assert!(text.contains("every=0ms") && text.contains(" input d0 load x=10 y=20\n"), "{text}");
    assert_eq!(out(&["digest", "isolation/sandbox"], ""), out(&["digest", "-"], &text));
}

#[test]
fn a_link_can_have_a_second_scenario_with_its_digest() {
    let alone = out(&["link", "-", "--at", "0.7s"], &fixed());
    let link = out(&["link", "-", "--at", "0.7s", "--with", alone.trim_end()], BROKEN);
    let (_, digest) = alone.trim_end().split_once("&d=").expect("what it comes to");
    has(&link, &format!("&wd={digest}&c="));
    let opened = out(&["unlink", link.trim_end()], "");
    assert!(opened.ends_with(BROKEN), "{opened}");
    has(&opened, &format!("with prints; its digest is {digest}\n"));
    assert_eq!(out(&["unlink", link.trim_end(), "--with"], ""), fixed());
    assert_ne!(printed(&["unlink", alone.trim_end(), "--with"], "").0, Some(0));
}

/// All properties hold in the trunk; one branch violates one, and another never loses its links.
fn branched() -> String {
    let (_, done) = BROKEN.split_once("seed 1\n").expect("a seed");
    let (done, _) = done.split_once("until").expect("an end");
    let broken = format!("branch No memory from 0s\nwithout durable-vote\n{done}");
    format!("{}{broken}branch Quiet from 0.05s\n", fixed())
}

#[test]
fn branches_are_run_by_name_or_number_and_all_are_checked() {
    let text = branched();
    let (broken, trunk) = (out(&["digest", "-"], BROKEN), out(&["digest", "-"], &fixed()));
    assert_eq!(out(&["digest", "-"], &text), trunk);
    for branch in ["No memory", "1"] {
        assert_eq!(out(&["digest", "-", "--branch", branch], &text), broken);
    }
    let printed = out(&["run", "-", "--branch=No memory"], &text);
    assert_eq!(printed, out(&["run", "-"], BROKEN));
    let (status, printed, _) = self::printed(&["check", "-"], &text);
    assert_eq!(status, Some(1), "{printed}");
    for line in [
        "-: no violation of ",
        "- (No memory): violated at 0.6",
        "- (Quiet): no property is shown to hold ",
    ] {
        assert!(printed.lines().any(|it| it.starts_with(line)), "{line} in {printed}");
    }
    out(&["check", "-", "--branch", "trunk"], &text);
    out(&["check", "-", "--branch", "Quiet"], &text);
    let sentence = "-: There is no branch “Loud”; there are “No memory”, “Quiet”";
    assert_eq!(refusal(&["check", "-", "--branch", "Loud"], &text), sentence);
    let sentence = "The flags --batch and --branch cannot be used together";
    assert_eq!(refusal(&["digest", "--batch", "-", "--branch", "1"], &text), sentence);
}

/// A branch in which one vote is enough.
const HASTY: &str = "\
faultline 1
pattern raft nodes=3 clients=0
seed 1
until 4s
branch Hasty from 0s
without majority
";

#[test]
fn branches_are_searched_explored_and_shrunk_by_name_too() {
    let text = branched();
    let shrunk = out(&["shrink", "-", "--branch", "No memory", "--attempts", "1"], &text);
    starts(&shrunk, "# election-safety is violated.\n");
    assert_eq!(refusal(&["shrink", "-"], &text), "-: no property is violated");
    let sought = ["--property", "election-safety", "--seeds", "20", "--no-shrink"];
    let search = |branch: &str| {
        printed(&[&["search", "-", "--branch", branch], &sought[..]].concat(), HASTY)
    };
    assert_eq!((search("trunk").0, search("Hasty").0), (Some(0), Some(1)));
    let explored = out(&["explore", "-", "--branch", "Quiet", "--depth", "2", "--json"], &text);
    has(&explored, "\"verdict\":\"depth\"");
    for command in ["search", "explore"] {
        let sentence = "raft is a pattern: --branch needs a scenario";
        assert_eq!(refusal(&[command, "raft", "--branch", "1"], ""), sentence);
    }
}

#[test]
fn three_branches_go_through_a_link_unchanged() {
    let text = format!("{}branch Third from 0.35s\nat 0.4s crash n0\nuntil 0.9s\n", branched());
    let link = out(&["link", "-", "--branch", "Third", "--at", "0.5s"], &text);
    let unlinked = out(&["unlink", link.trim_end()], "");
    let (comment, scenario) = unlinked.split_once('\n').expect("two parts");
    starts(comment, "# Opens at 0.5s of branch 3; ");
    // The output of `unlink`, with its comment, can be read again.
    assert_eq!(out(&["unlink", out(&["link", "-"], scenario).trim_end()], ""), scenario);
    for branch in ["trunk", "No memory", "Quiet", "Third"] {
        let digest = |text: &str| out(&["digest", "-", "--branch", branch], text);
        assert_eq!(digest(&unlinked), digest(&text), "{branch}");
    }
}

#[test]
fn a_link_opens_with_a_branch_and_the_trunk_where_there_is_no_such() {
    let text = branched();
    let link = out(&["link", "-", "--branch", "No memory", "--at", "0.7s"], &text);
    let broken = out(&["digest", "-"], BROKEN);
    let stamp = format!("&b=1&t=0.7s&e={}&d={broken}", kernel::REVISION);
    assert!(link.ends_with(&stamp), "{link}");
    assert_eq!(out(&["digest", link.trim_end()], ""), broken);
    starts(&out(&["unlink", link.trim_end()], ""), "# Opens at 0.7s of branch 1; ");
    let bare = out(&["link", "-", "--branch", "2"], &text);
    has(&bare, "&b=2&t=0s&e=");
    let (status, digest, err) =
        printed(&["digest", &link.trim_end().replace("&b=1", "&b=Gone")], "");
    assert_eq!(err, "link: There is no branch “Gone”; there are “No memory”, “Quiet”\n");
    assert_eq!((status, digest), (Some(0), out(&["digest", "-"], &fixed())));
}

#[test]
fn a_run_ends_with_what_is_awaited_and_fails_where_it_does_not_come() {
    let printed = out(&["run", "-", "--until", "n2 is Leader"], BROKEN);
    let (lines, standings) = printed.split_once("\n\n").expect("two parts");
    assert!(lines.contains("n2       Candidate → Leader"), "{printed}");
    assert!(standings.starts_with("ended: n2 is Leader at 0.6"), "{printed}");
    let scenario = BROKEN.replace("until 0.7s", "until n2 is Leader or 0.7s");
    assert_eq!(out(&["run", "-"], &scenario), printed);
    let (status, printed, _) =
        self::printed(&["run", "-", "--until", "n1 is Leader or 0.5s", "--json"], BROKEN);
    assert_eq!(status, Some(1), "{printed}");
    let end = json_rows(&printed).pop().expect("lines");
    assert_eq!((&end["awaited"], &end["reached"]), (&"n1 is Leader".into(), &().into()));
    assert_eq!(end["at"], 500_000);
}

#[test]
fn a_check_tells_what_did_not_come_and_judges_properties_only() {
    let printed = out(&["check", "-", "--until", "anything is broken"], &fixed());
    has(&printed, "\n-: ended before: anything is broken at 0.7s\n");
    let (status, printed, _) =
        self::printed(&["check", "-", "--until", "election-safety is broken"], BROKEN);
    assert_eq!(status, Some(1), "{printed}");
    has(&printed, "\n-: ended: election-safety is broken at 0.6");
}

#[test]
fn golden_runs_are_scenarios_too() {
    let golden = format!("# What is to be seen.\n{BROKEN}---\nwhat is told\n");
    assert_eq!(out(&["digest", "-"], &golden), out(&["digest", "-"], BROKEN));
}

#[test]
fn flags_may_stand_anywhere_and_carry_values_in_two_ways() {
    let usual = out(&["run", "-", "--until", "0.3s", "--json"], BROKEN);
    assert_eq!(out(&["run", "--until=0.3s", "--json", "-"], BROKEN), usual);
    assert_eq!(out(&["run", "--json", "--until", "0.3s", "--", "-"], BROKEN), usual);
    let file = refusal(&["run", "--", "--json"], "");
    starts(&file, "--json cannot be opened: ");
}

#[test]
fn mistakes_are_one_sentence_with_their_place() {
    for (args, input, sentence) in [
        (&["run"][..], "", "Expected a scenario to run"),
        (&["run", "-", "-"], "", "Unexpected argument “-”: run takes only one"),
        (&["run", "-", "--jsno"], "", "There is no flag “--jsno”; did you mean “--json”?"),
        (&["run", "-", "--until"], "", "The flag --until needs a value"),
        (&["run", "-", "--json=yes"], "", "The flag --json takes no value"),
        (&["run", "-", "--json", "--json"], "", "The flag --json is given twice"),
        (
            &["run", "-", "--until", "5"],
            BROKEN,
            "--until: “5” is not a time: write it like 1.5s, 150ms or 20us",
        ),
        (&["run", "-", "--until", "3601s"], BROKEN, "--until: A run is at most 3600s long"),
        (
            &["run", "-", "--until", "n0 is Leadr"],
            BROKEN,
            "--until: There is no state “Leadr”; did you mean “Leader”?",
        ),
        (&["list", "raft"], "", "Unexpected argument “raft”: list takes none"),
        (
            &["check", "-"],
            "faultline 1\npattern raft\nat 1s crash n7",
            "-:3:13: There is no node “n7”; there are n0 to n4 and c0",
        ),
        (
            &["unlink", "#1eNoljkFu"],
            "",
            "This link was cut off, probably by the tool it was copied from; ask for it again",
        ),
        (&["unlink", "nothing"], "", "This is not a link to a Faultline scenario"),
        (
            &["link", "-", "--base", "https://example.org/#x"],
            BROKEN,
            "The address https://example.org/#x already has a fragment",
        ),
    ] {
        assert_eq!(refusal(args, input), sentence, "{args:?}");
    }
    let unknown = refusal(&["frob"], "");
    let known =
        "There is no command “frob”; expected one of open, site, list, show, measure, run, ";
    starts(&unknown, known);
    let missing = refusal(&["run", "no/such/file"], "");
    starts(&missing, "no/such/file cannot be opened: ");
    let book = refusal(&["run", "-"], &"#\n".repeat(200_000));
    assert_eq!(book, "- is longer than 256 KiB, the limit for scenarios");
    let batch = refusal(&["digest", "--batch", "-"], &"\n".repeat((64 << 20) + 1));
    assert_eq!(batch, "- is longer than 64 MiB, the limit for batches");
    let long = format!("#1{}", "e".repeat(70_000));
    let sentence = "This is longer than the 65536 characters that a link may have";
    assert_eq!(refusal(&["unlink", &long], ""), sentence);
    assert_eq!(refusal(&["unlink", &long, "--with"], ""), sentence);
    // What a name hides or reorders is visible.
    for command in ["run", "check"] {
        let hidden = refusal(&[command, "gpj.\u{202e}txt\u{1b}[2K"], "");
        starts(&hidden, "gpj.\u{fffd}txt\u{fffd}[2K cannot be opened: ");
    }
}

#[test]
fn a_closed_output_is_no_error() {
    let mut child = start(Command::new(PROGRAM).args(["run", "-", "--until", "60s"]));
    let mut stdin = child.stdin.take().expect("a pipe");
    stdin.write_all(BROKEN.as_bytes()).expect("it reads");
    drop(stdin);
    let mut first = String::new();
    let mut reader = BufReader::new(child.stdout.take().expect("a pipe"));
    reader.read_line(&mut first).expect("a line");
    assert_eq!(first, "   0.000000s  n0       boots\n");
    drop(reader);
    let mut err = String::new();
    child.stderr.take().expect("a pipe").read_to_string(&mut err).expect("text");
    assert_eq!((child.wait().expect("it ends").code(), err.as_str()), (Some(0), ""));
}
