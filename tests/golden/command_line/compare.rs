//! `faultline compare` as users and scripts use it.

use super::repository::Folder;
use crate::common::program::{finding, json_rows, out, printed, refusal};
use serde_json::Value;

/// A leader in the minority, and two branches: in one the network is never repaired, in the other
/// the seed is different.
const BRANCHED: &str = "\
faultline 1
pattern raft nodes=5 clients=0
seed k3f9
at 1.2s partition n0 n1 | n2 n3 n4
at 3s heal
until 6s
branch No heal from 2s
at 2.5s crash n2
until 8s
branch Another seed from 0s
seed 17
branch Later from 4s
until 5s
";

#[test]
fn differences_of_a_branch_lead_back_to_its_own_actions() {
    let text = finding(&["compare", "-", "--branch", "No heal"], BRANCHED);
    let beginning = "\
A  -, which ends at 6s
B  - (No heal), which ends at 8s

Change in B: with “crash n2” at 2.5s; without “heal” at 3s
Effect up to 6s: neither run breaks a property

Only in A
  at 3s heal

Only in B
  at 2.5s crash n2

First difference at 2.5s
           A     (nothing)
           B     2.500000s  action   crash n2

n2: first difference at 2.5s
           A     (nothing)
           B     2.500000s  n2       crashes
  because  B     2.500000s  action   crash n2
";
    assert!(text.starts_with(beginning), "{text}");
    for branch in text.split("\n\n").filter(|part| part.contains(": first difference at ")) {
        let last = branch.lines().last().expect("a line");
        let led_back = last.contains("action   ") || last.contains("and so on, as for ");
        assert!(led_back, "{branch}");
    }
    // A branch's number, the opposite direction, and a link to the branch give the same comparison.
    assert_eq!(printed(&["compare", "-", "--branch=1"], BRANCHED).1, text);
    let around = printed(&["compare", "-", "--branch=trunk", "--against=1"], BRANCHED).1;
    assert!(around.contains("\nOnly in B\n  at 3s heal\n"), "{around}");
    let link = out(&["link", "-", "--branch", "1", "--at", "1s"], BRANCHED);
    let linked = printed(&["compare", link.trim_end()], "").1;
    assert_eq!(linked.replace("A  link", "A  -").replace("B  link", "B  -"), text);
}

#[test]
fn a_run_is_the_same_as_itself_and_as_its_own_beginning() {
    let text = out(&["compare", "-", "--branch", "Later"], BRANCHED);
    let same = "\nThe runs are the same up to 5s\n\nStatistics up to 5s\n";
    assert!(text.contains(same) && text.contains("Messages sent"), "{text}");
    let text = out(&["compare", "-", "--branch=1", "--until=2.4s"], BRANCHED);
    assert!(text.contains("\nThe runs are the same up to 2.4s\n"), "{text}");
}

#[test]
fn two_files_differ_by_seed_safeguards_and_parameters() {
    let folder = Folder::with(&[]);
    let other = "pattern raft nodes=3 clients=0\nwithout majority\nseed 17\nuntil 2s\n";
    let file = folder.save("other", format!("faultline 1\n{other}"));
    let (status, text, _) = printed(&["compare", "-", &file], BRANCHED);
    assert_eq!(status, Some(1));
    let settings =
        "\nDifferent settings\n  nodes: A 5, B 3\n  majority: A on, B off\n  seed: A k3f9, B 17\n";
    assert!(text.contains(settings), "{text}");
    assert!(text.contains("\n  because  of different settings\n"), "{text}");
}

#[test]
fn lines_of_json_say_the_same() {
    let rows = json_rows(&finding(&["compare", "-", "--branch=1", "--json"], BRANCHED));
    let of = |kind: &str| rows.iter().filter(|row| row["type"] == kind).collect::<Vec<_>>();
    let names: Vec<_> = of("side").iter().map(|row| row["name"].clone()).collect();
    assert_eq!(names, ["-", "- (No heal)"]);
    assert_eq!(
        (&of("action")[0]["side"], &of("action")[0]["text"]),
        (&"B".into(), &"crash n2".into())
    );
    let parting = of("parting")[0];
    assert_eq!((&parting["at"], &parting["a"]), (&2_500_000.into(), &Value::Null));
    assert_eq!(parting["b"]["text"], "crash n2");
    let branch_ids = of("course");
    assert_eq!((&branch_ids[0]["node"], branch_ids.len()), (&"n2".into(), 5));
    let times: Vec<u64> =
        branch_ids.iter().map(|row| row["at"].as_u64().expect("a time")).collect();
    assert!(times.is_sorted());
    for branch in branch_ids {
        let chain = branch["chain"].as_array().expect("a list");
        assert_eq!(chain.last().expect("an origin")["line"]["place"], "action", "{branch}");
    }
    let stands = |side: &str| of("standing")[0][side]["standing"].clone();
    assert_ne!(stands("a"), stands("b"));
    assert_eq!(of("end")[0], &serde_json::json!({"type": "end", "at": 6_000_000, "same": false}));
}

#[test]
fn what_to_compare_has_to_be_said() {
    for (args, sentence) in [
        (&["compare"][..], "Expected two scenarios, or one with --branch or --set"),
        (&["compare", "-", "-"], "The standard input is one scenario, not two"),
        (
            &["compare", "-"],
            "Select a branch of - with --branch: “No heal”, “Another seed”, “Later”",
        ),
        (
            &["compare", "-", "--branch", "None"],
            "-: There is no branch “None”; there are “No heal”, “Another seed”, “Later”",
        ),
    ] {
        assert_eq!(refusal(args, BRANCHED), sentence);
    }
    let alone = refusal(&["compare", "-"], "faultline 1\npattern raft\n");
    assert_eq!(alone, "Expected a second scenario; - has no branches to compare");
}

#[test]
fn a_comparison_of_designs_begins_with_the_change_and_its_effect() {
    let stories = ["#github-2018/lost-writes", "#github-2018/regional-failover"];
    let (_, fixed, _) = printed(&["compare", stories[0], stories[1]], "");
    let lead = "Change in B: store mysql with promote=region\nEffect up to 12s: only A breaks \
                “Acknowledged writes stay in mysql”; writes lost 51 → 0; p99 67 ms → 7.3 ms";
    assert_eq!(fixed.split("\n\n").nth(1), Some(lead));

    let (_, undone, _) = printed(&["compare", stories[1], stories[0]], "");
    assert!(undone.contains("without promote=region\nEffect up to 12s: only B breaks"), "{undone}");
}

/// A question whose name is markup, and an option without its target.
pub const WHAT_IF: &str = "faultline 3\npattern design
load users every 200ms\n  do api.get\nservice api\n  on get: read db\nstore db
edge users -> api timeout=1s\nuntil 3s
branch Question: <img src=x> | @all from 0s\nat 1s crash db
branch Option: No store from 0s\nload users every 200ms\n  do api.get\nservice api\n  on get: work 5ms
";

#[test]
fn a_table_of_questions_and_options_is_printed_for_scripts_and_documents() {
    let cells = json_rows(&out(&["compare", "--what-if", "-", "--json"], WHAT_IF));
    let tones = Vec::from_iter(cells.iter().map(|cell| cell["tone"].as_str()));
    assert_eq!(tones, [Some("harm"), Some("good"), None, Some("good")]);
    assert!(cells[1]["question"].is_null() && cells[1]["p99"].is_u64());
    let (_, run, _) = printed(&["unlink", cells[0]["link"].as_str().unwrap()], "");
    assert!(run.contains("\noption No store\n"), "{run}");

    let markdown = out(&["compare", "--what-if", "-", "--markdown", "--page=https://a/"], WHAT_IF);
    assert!(markdown.contains(r"| \<img src=x> \| @&#8288;all"), "{markdown}");
    assert_eq!(markdown.matches("](<https://a/#1").count(), 1);
}

#[test]
fn any_other_scenario_is_printed_with_each_change() {
    let story = "#replication/lost-write";
    let json = out(&["compare", "--what-if", story, "--json"], "");
    let rows = json_rows(&json);
    let lost = |row: &Value| row["cells"][0]["value"].as_u64().unwrap();
    let fix = rows.iter().find(|row| row["offer"].is_string()).expect("an offer");
    assert!(lost(&rows[0]) > 0 && lost(fix) == 0 && fix["cells"][0]["differs"] == true, "{json}");
    assert!(out(&["unlink", fix["link"].as_str().unwrap()], "").contains("pattern replication"));

    let markdown = out(&["compare", "--what-if", story, "--markdown", "--page=https://a/"], "");
    let shown = rows.iter().filter(|row| row["cells"][0].is_object()).count();
    assert_eq!(markdown.matches("](<https://a/#1").count(), shown);
}
