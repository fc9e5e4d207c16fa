//! Markdown documents in the place of scenarios.

use std::fs;
use std::path::Path;

use super::repository::Folder;
use crate::common::program::{BROKEN, fenced, finding, json_rows, out, printed, refusal};
use crate::common::starts;
use serde_json::{Value, json};

const SOUND: &str = "faultline 1\ntitle Who's leading?\npattern raft nodes=3\nseed 1\nuntil 1s\n";

/// Both promises are violated.
const SLOW: &str = "\
faultline 3
pattern design
load users open 30/s keys=3
  do api.pay
service api
  on pay:
    balance = read accounts
    work 10ms
    write accounts balance - 10
store accounts
promise no lost update in accounts
promise p99 of users < 1ms
until 12s
";

/// A document with `SOUND` on line 3 and `BROKEN` on line 15. A line `---` ends a scenario file, but no document.
fn review() -> String {
    format!("# Review\n\n{}\n---\n\nOr:\n\n{}", fenced("", SOUND), fenced("id=vote", BROKEN))
}

#[test]
fn check_and_digest_run_all_blocks_and_report_their_lines() {
    let text = finding(&["check", "-"], &review());
    assert!(text.contains("-:3: no violation of ") && text.contains("\n-:15: violated at 0.6"));
    let place = |row: &Value| json!([row["file"], row["block"], row["line"]]);
    for command in ["check", "digest"] {
        let rows = json_rows(&printed(&[command, "-", "--json"], &review()).1);
        let places: Vec<_> = rows.iter().map(place).collect();
        assert_eq!(places, [json!(["-", "whos-leading", 3]), json!(["-", "vote", 15])]);
    }
    let digests = out(&["digest", "-"], SOUND) + &out(&["digest", "-"], BROKEN);
    assert_eq!(out(&["digest", "-"], &review()), digests);
    assert_eq!(out(&["digest", "-", "--batch"], &review()), digests);
}

#[test]
fn a_block_is_the_same_in_every_container_and_encoding() {
    let nested = |first: &str, others: &str, block: &str| {
        format!("Text\n\n{first}{}", block.trim_end().replace('\n', &format!("\n{others}")))
    };
    let (good, bad) = (fenced("", SOUND), fenced("", "faultline 1\n\npattern rift\n"));
    let (folder, digest) = (Folder::with(&[]), out(&["digest", "-"], SOUND));
    let containers =
        [("", ""), ("  ", "  "), ("> ", "> "), ("10. ", "    "), ("> - ", ">   "), ("-\t", "\t")];
    for (first, others) in containers {
        for (mark, end, fence) in
            [("", "\n", "```"), ("\u{feff}", "\r\n", "~~~~"), ("", "\r", "```")]
        {
            let saved = |block| {
                mark.to_string()
                    + &nested(first, others, block).replace('\n', end).replace("```", fence)
            };
            assert_eq!(out(&["digest", &folder.save("a.md", saved(&good))], ""), digest);
            let error = refusal(&["run", "-"], &saved(&bad));
            starts(&error, &format!("-:6:{}: There is no", 9 + others.len()));
        }
    }
    let utf_16: Vec<u8> =
        format!("\u{feff}{good}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    assert_eq!(out(&["digest", &folder.save("README", utf_16)], ""), digest);
}

#[test]
fn examples_of_blocks_are_not_blocks() {
    let block = fenced("", "nonsense\n");
    let indented = format!("Write:\n\n    {}", fenced("", BROKEN).replace('\n', "\n    "));
    let others =
        format!("````md\n{block}````\n\n<!--\n{block}-->\n\n{indented}\n```faultlines\n```\n");
    let document = others + &fenced("ignore", "nonsense\n") + &fenced("", SOUND);
    assert_eq!(out(&["digest", "-"], &document), out(&["digest", "-"], SOUND));
}

#[test]
fn a_scenario_file_is_never_a_document() {
    let (folder, digest) = (Folder::with(&[]), out(&["digest", "-"], SOUND));
    let text = format!("# A comment\n{SOUND}---\n{}", fenced("", BROKEN));
    for name in ["a.faultline", "a.md", "a.md#1"] {
        assert_eq!(out(&["digest", &folder.save(name, &text)], ""), digest);
    }
    assert!(json_rows(&out(&["check", "-", "--json"], SOUND))[0].get("line").is_none());
    assert!(refusal(&["run", "-"], "pattern raft\n").starts_with("-:1:1: A scenario begins"));
    let file = folder.save("b.faultline", SOUND);
    let error = refusal(&["run", &format!("{file}#1")], "");
    assert_eq!(error, format!("{file} is not a Markdown document: remove #1"));
}

#[test]
fn a_command_for_one_scenario_takes_the_only_block_or_a_named_one() {
    let folder = Folder::with(&[]);
    let file = &folder.save("review.md", review());
    let vote = &format!("{file}#vote");
    let several = format!("{file} has 2 fences, so name one as {file}#NAME: whos-leading, vote");
    for command in ["run", "link", "why", "fix", "shrink", "search", "explore", "map"] {
        assert_eq!(refusal(&[command, file], ""), several);
    }
    assert_eq!(out(&["link", vote], ""), out(&["link", "-"], BROKEN));
    assert_eq!(out(&["link", "-"], &fenced("", BROKEN)), out(&["link", "-"], BROKEN));
    let with = out(&["link", "-", "--with", vote], SOUND);
    assert_eq!(out(&["unlink", with.trim_end(), "--with"], ""), BROKEN);
    let error = refusal(&["check", &format!("{file}#veto")], "");
    assert_eq!(error, format!("{file} has no fence “veto”, only: whos-leading, vote"));
}

#[test]
fn compare_takes_the_two_blocks_of_a_document() {
    let (status, text, _) = printed(&["compare", "-", "--json"], &review());
    let rows = json_rows(&text);
    assert_eq!(
        (status, json!([rows[0]["name"], rows[1]["name"]])),
        (Some(1), json!(["-:3", "-:15"]))
    );
    let error = refusal(&["compare", "-"], &(review() + &fenced("id=third", SOUND)));
    assert_eq!(error, "- has 3 fences, so name two of them as -#NAME: whos-leading, vote, third");
}

#[test]
fn map_takes_a_template_that_check_ignores() {
    let template = fenced("ignore", "faultline 1\npattern raft nodes=$n\nuntil 1s\n");
    let map = |values| printed(&["map", "-", "--seeds", "1", "--over", values], &template);
    assert!(map("n=3").1.starts_with("n=3  stable"));
    assert!(map("n=x").2.starts_with("With n=x, -:3:20: "));
    let error = refusal(&["check", "-"], &template);
    assert_eq!(error, "-:1: Every fence of this document has the attribute ignore");
}

#[test]
fn an_output_never_replaces_the_document() {
    let (folder, text) = (Folder::with(&[]), fenced("id=slow", SLOW));
    let file = &folder.save("review.md", &text);
    let block = &format!("{file}#slow");
    for command in [&["fix"][..], &["export", "--as", "svg"]] {
        let error = |output| refusal(&[command, &[block, "--output", output]].concat(), "");
        assert_eq!(
            error(file),
            format!("{file} is the input of this command: name another output")
        );
        assert_eq!(
            error(block),
            format!("{block} is a fence of a document: name a file as the output")
        );
    }
    assert_eq!(fs::read_to_string(file).expect("the document"), text);
    assert!(!Path::new(block).exists());
}

#[test]
fn an_expected_violation_must_occur_and_no_other() {
    let check =
        |attributes, scenario| printed(&["check", "-", "--live"], &fenced(attributes, scenario));
    let (status, text, _) = check("expect=violation", BROKEN);
    assert!(status == Some(0) && text.contains("\n-:1: as expected, violated at 0.6"), "{text}");
    let (status, text, _) = check("expect=violation", SOUND);
    assert!(status == Some(1) && text.ends_with("-:1: expected a violation, but there is none\n"));
    assert_eq!(check("expect=promise-1,promise-2", SLOW).0, Some(0));
    assert_eq!(check("expect=promise-1", SLOW).0, Some(1));
    let stuck = "faultline 1\npattern bully\nwithout yield\nat 1s partition n0 n1 n2 | n3 n4\nat 3s heal\nuntil 7s\n";
    let (status, text, _) = check("expect=violation", stuck);
    assert!(status == Some(0) && text.contains("as expected, stuck since 3s"), "{text}");

    let relaxed = SLOW.replace("< 1ms", "< 1s");
    let document = fenced("expect=promise-1,promise-2", &relaxed);
    let row = &json_rows(&printed(&["check", "-", "--json"], &document).1)[0];
    assert_eq!(json!([row["passed"], row["expected"]]), json!([false, ["promise-1", "promise-2"]]));
    let unmet = row["unmet"].as_array().expect("a list");
    assert!(
        unmet.len() == 1 && unmet[0].to_string().contains("promise-2, but its result is “holds”")
    );
}

#[test]
fn an_excused_violation_is_expected_only_by_name() {
    let stuck = "faultline 1\npattern raft nodes=3 clients=0\nnetwork loss=100%\nuntil 60s\n";
    let check = |attributes: &str| {
        printed(&["check", "-", "--live", "--strict"], &fenced(attributes, stuck))
    };
    let (status, text, _) = check("expect=violation");
    let hint = text.trim_end().split_once("counts only if the property is named: ");
    assert_eq!((status, check(hint.expect("a hint").1).0), (Some(1), Some(0)));
}

#[test]
fn a_branch_may_show_the_remedy_for_an_expected_violation() {
    let scenario = format!("{BROKEN}branch Fixed from 0s\nwithout nothing\nuntil 0.7s\n");
    let text = out(&["check", "-"], &fenced("expect=violation", &scenario));
    assert!(text.contains("\n-:1 (Fixed): no property is shown to hold"), "{text}");
}

#[test]
fn errors_get_one_sentence_with_their_position() {
    let open = format!("```faultline\n{SOUND}");
    let unclosed = "-:3:1: This fence is not closed: end it with a line ```";
    let errors = [
        (
            fenced("expcet=violation", SOUND),
            "-:3:14: There is no attribute “expcet”; did you mean “expect”?",
        ),
        (
            fenced("id=a expect", SOUND),
            "-:3:19: The attribute expect needs a value, like expect=violation",
        ),
        (fenced("expect=violated", SOUND), "-:3:14: There is no property “violated”"),
        (fenced("expect=violation,x", SOUND), "-:3:14: Expect either"),
        (fenced("ignore=no", SOUND), "-:3:14: The attribute ignore takes no value"),
        (fenced("id=a,id=b", SOUND), "-:3:19: The attribute id is given twice"),
        (fenced("id=../a", SOUND), "-:3:14: An id has at most 60 letters"),
        (fenced("at=soon", SOUND), "-:3:14: at: "),
        (fenced("at=1s animated", SOUND), "-:3:20: A picture is either"),
        (fenced("", SOUND).repeat(2), "-:10:1: The fence on line 3 is also named “whos-leading”"),
        (
            fenced("id=a", SOUND) + &fenced("id=A", SOUND),
            "-:10:1: The fence on line 3 is also named",
        ),
        (open.clone(), unclosed),
        (open.clone() + "\nText\n\n" + &fenced("", BROKEN), unclosed),
        (format!("```sh\nls\n\n{}", fenced("", SOUND)), unclosed),
        (
            format!("> {}\n\n```", open.trim_end().replace('\n', "\n> ")),
            "-:3:3: This fence is not closed",
        ),
        (
            fenced("", ""),
            "-:3:1: This fence lacks its version: begin it with the line “faultline 3”",
        ),
        (fenced("", "pattern raft\n"), "-:3:1: This fence lacks its version"),
        (fenced("", "faultline 1\n"), "-:3:1: The pattern is missing"),
        (fenced("", &format!("{SOUND}seed 2\n")), "-:9:1: “seed” already appears on line 7"),
    ];
    for (blocks, expected) in errors {
        for command in ["check", "run"] {
            let error = refusal(&[command, "-"], &format!("# Review\n\n{blocks}"));
            assert!(error.starts_with(expected), "{command}: {error}");
        }
    }
}

#[test]
fn the_other_blocks_are_checked_after_an_error() {
    let document = fenced("", "faultline 1\npattern rift\n") + &fenced("", SOUND);
    let (status, text, err) = printed(&["check", "-"], &document);
    assert!(status == Some(2) && err.starts_with("-:3:9: ") && text.contains("-:5: no violation"));
}

#[test]
fn a_document_without_blocks_is_an_error_only_if_nothing_else_is_checked() {
    let folder = Folder::with(&[]);
    let prose = &folder.save("prose.md", "# Notes\n\nfaultline is a simulator.\n");
    let sentence = format!("{prose}:1: This document has no faultline fence");
    for command in ["check", "digest", "run", "compare"] {
        assert_eq!(refusal(&[command, prose], ""), sentence);
    }
    let (status, _, err) = printed(&["check", prose, "-"], SOUND);
    assert_eq!((status, err), (Some(0), format!("{sentence}, so it is skipped\n")));
}

#[test]
fn a_document_has_its_own_limits() {
    let folder = Folder::with(&[]);
    let long = |bytes| fenced("", SOUND) + &" ".repeat(bytes);
    assert_eq!(out(&["digest", "-"], &long(300_000)), out(&["digest", "-"], SOUND));
    let file = folder.save("long.md", long(8 << 20));
    let error = refusal(&["check", &file], "");
    assert_eq!(error, format!("{file} is longer than 8 MiB, the limit for documents"));
    let error = refusal(&["check", "-"], &fenced("ignore", "").repeat(1_100));
    assert_eq!(error, "-:2001:1: A document has at most 1,000 fences");
}

#[test]
fn the_stories_of_a_pattern_are_blocks() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/src/patterns/coordination/lease/doc.md");
    let count = fs::read_to_string(file).expect("a document").matches("```faultline").count();
    assert_eq!(out(&["digest", file], "").lines().count(), count);
    let block = out(&["digest", &format!("{file}#late-grant")], "");
    assert_eq!(block, out(&["digest", "lease/late-grant"], ""));
}
