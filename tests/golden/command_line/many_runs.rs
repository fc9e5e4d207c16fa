//! Many runs of one scenario: their statistics, what a system recovers from, and the moment that decided a
//! violation.

use serde_json::Value;

use crate::common::program::{BROKEN, json_rows, out, printed, refusal};

/// The output as objects, one a line.
pub fn rows(args: &[&str], input: &str) -> Vec<Value> {
    json_rows(&out(args, input))
}

const CRASH: &str =
    "faultline 1\npattern raft\nat 1s crash n0..n4\nat 1.2s restart n0..n4\nuntil 3s\n";

#[test]
fn statistics_of_many_runs_are_those_of_each() {
    let run = ["run", "-", "--seeds", "20", "--json"];
    let all = rows(&run, CRASH);
    let of = |kind: &str| all.iter().filter(|row| row["type"] == kind).collect::<Vec<_>>();
    let (runs, figures) = (of("run"), of("figure"));
    let seeds: Vec<_> = runs.iter().map(|run| run["seed"].as_u64().expect("a seed")).collect();
    assert_eq!(seeds, (0..20).collect::<Vec<_>>());
    for figure in &figures {
        let value = |run: &&Value| {
            let figures = run["figures"].as_array().expect("a list");
            figures.iter().find(|it| it["what"] == figure["what"])?["value"].as_u64()
        };
        let mut values: Vec<u64> = runs.iter().filter_map(value).collect();
        values.sort_unstable();
        assert_eq!(values.len(), 20, "{figure}");
        let [low, high, lowest, highest] = [values[1], values[17], values[0], values[19]];
        let band = ["low", "high", "lowest", "highest"].map(|name| figure[name].as_u64());
        assert_eq!(band, [low, high, lowest, highest].map(Some), "{figure}");
        let mean = values.iter().sum::<u64>() as f64 / 20.0;
        assert!((figure["mean"].as_f64().expect("a number") - mean).abs() < 0.001, "{figure}");
    }
    for property in of("property") {
        let counts = ["holds", "pending", "stuck", "violated"].map(|it| property[it].as_u64());
        assert_eq!(counts.into_iter().flatten().sum::<u64>(), 20, "{property}");
    }
    // They are what `compare` says of one run.
    let other = CRASH.replace("faultline 1\npattern raft\n", "branch Three from 0s\nseed 3\n");
    let compare = ["compare", "-", "--branch", "1", "--json"];
    let (_, compared, _) = printed(&compare, &format!("{CRASH}{other}"));
    let of_three = runs[3]["figures"].as_array().expect("a list");
    let same = |line: &str| {
        let row: Value = serde_json::from_str(line).expect("an object");
        of_three.iter().any(|it| it["what"] == row["what"] && it["value"] == row["b"])
    };
    let figures = compared.lines().filter(|line| line.contains("\"figure\""));
    assert_eq!(figures.clone().filter(|line| !same(line)).collect::<Vec<_>>(), [""; 0]);
    assert!(figures.count() > 5);
}

#[test]
fn threads_and_shards_change_no_run() {
    let run =
        |more: &[&str]| out(&[&["run", "-", "--seeds", "5..25", "--json"], more].concat(), CRASH);
    let runs = |text: String| {
        let runs = text.lines().filter(|line| line.starts_with("{\"type\":\"run\""));
        runs.map(|line| format!("{line}\n")).collect::<String>()
    };
    let whole = run(&["--threads", "1"]);
    assert_eq!(run(&["--threads", "3"]), whole);
    let shards = ["1/3", "2/3", "3/3"].map(|shard| runs(run(&["--shard", shard])));
    assert_eq!(shards.concat(), runs(whole));
}

#[test]
fn the_time_until_a_condition_is_a_figure_and_violations_name_their_seed() {
    let text = out(&["run", "-", "--seeds", "30", "--until", "any is Leader or 9s"], CRASH);
    assert!(text.starts_with("30 runs ") && text.contains("\nTime until any is Leader "), "{text}");
    let late = ["run", "-", "--seeds", "30", "--until", "any is Leader or 0.2s"];
    let (status, text, _) = printed(&late, CRASH);
    assert_eq!(status, Some(1));
    assert!(
        text.lines().any(|line| line.contains("is Leader") && line.ends_with(" runs")),
        "{text}"
    );
    let text = out(&["run", "-", "--seeds", "7..10"], BROKEN);
    let violated = "       0              0         0         0         3  Election Safety: at most one leader per term (first with seed 7)";
    assert!(text.lines().any(|line| line == violated), "{text}");
}

#[test]
fn charts_of_many_runs_are_a_table_over_time() {
    let retry = "faultline 1\npattern retry\nat 1s crash s0\nat 1.5s restart s0\nuntil 3s\n";
    let run = ["run", "-", "--seeds", "20", "--charts"];
    let table = out(&run, retry);
    let rows: Vec<&str> = table.lines().collect();
    assert_eq!(rows[0], "chart,series,seconds,low,median,high");
    let waiting = rows.iter().filter(|row| row.starts_with("\"Requests waiting at the server\""));
    assert_eq!(waiting.count(), 30, "a row for each tenth of a second");
    // The server is down.
    assert!(rows.contains(&"\"Requests waiting at the server\",\"queue\",1.2,0,0,0"), "{table}");
    assert_eq!(out(&[&run[..], &["--threads", "3"]].concat(), retry), table);
    assert!(refusal(&run, CRASH).contains("the pattern raft has no charts"));
    assert!(refusal(&["run", "-", "--charts"], retry).contains("--charts needs --seeds"));
}

/// A server that pauses, and users who repeat their requests.
const PAUSE: &str = "\
faultline 1
pattern design
load users open $load
  do server.ask
service server workers=1
  on ask: work 10ms
edge users>server timeout=500ms retry=3 backoff=fixed(1ms)
at 4s pause server
at 4s+$pause resume server
until 18s
";

const OVER: [&str; 8] =
    ["map", "-", "--over", "load=20/s,60/s", "--over", "pause=0s,1s", "--seeds", "3"];

#[test]
fn a_pause_is_never_over_with_retries_and_soon_without() {
    let table = out(&OVER, PAUSE);
    let wanted = [
        "           pause=0s  pause=1s",
        "load=20/s  stable    stable",
        "load=60/s  stable    metastable",
    ];
    assert_eq!(table.lines().take(3).collect::<Vec<_>>(), wanted);
    assert_eq!(out(&[&OVER[..], &["--threads", "3"]].concat(), PAUSE), table);
    let calm = out(&OVER, &PAUSE.replace(" retry=3 backoff=fixed(1ms)", ""));
    assert!(calm.contains("\nload=60/s  stable    stable\n"), "{calm}");
    // Each cell has the scenario of its runs.
    let cells = rows(&[&OVER[..], &["--json"]].concat(), PAUSE);
    let last = &cells[3];
    assert_eq!((&last["verdict"], &last["recovered"]), (&"metastable".into(), &0.into()));
    assert_eq!(last["values"], serde_json::json!({"load": "60/s", "pause": "1s"}));
    let scenario = last["scenario"].as_str().expect("a text");
    assert!(scenario.contains("\nat 5s resume server\n"), "{scenario}");
    let ran = out(&["run", "-"], scenario);
    let stuck = ran.lines().find(|line| line.starts_with("stuck since "));
    assert!(stuck.is_some_and(|line| line.contains(": The success rate recovers")), "{stuck:?}");
}

#[test]
fn a_system_that_sometimes_breaks_is_vulnerable() {
    let commit =
        "faultline 1\npattern two-phase-commit no_votes=$no\nwithout unanimity\nuntil 1s\n";
    let cells = rows(&["map", "-", "--over", "no=0%,5%", "--json"], commit);
    assert_eq!(
        (&cells[0]["verdict"], &cells[1]["verdict"]),
        (&"stable".into(), &"vulnerable".into())
    );
    let scenario = cells[1]["scenario"].as_str().expect("a text");
    assert_eq!(printed(&["check", "-"], scenario).0, Some(1), "{scenario}");
}

#[test]
fn mistakes_in_a_map_are_one_sentence() {
    for (over, sentence) in [
        (&["load=1/s"][..], "$pause has no values: add --over pause=VALUE,VALUE"),
        (&["laod=1/s", "pause=1s"], "--over: There is no name “laod”; did you mean “load”?"),
        (&["load", "pause=1s"], "--over: “load” has no values: write it like load=20/s,40/s"),
        (&["load=1/s", "load=2/s"], "--over: load is given twice"),
    ] {
        let flags = over.iter().flat_map(|it| ["--over", it]);
        let args: Vec<&str> = ["map", "-"].into_iter().chain(flags).collect();
        assert_eq!(refusal(&args, PAUSE), sentence);
    }
    let refused = refusal(&["map", "-", "--over", "load=20/s,many", "--over", "pause=1s"], PAUSE);
    assert!(refused.starts_with("With load=many and pause=1s, -:3:"), "{refused}");
    let plain = refusal(&["map", "-"], BROKEN);
    assert_eq!(plain, "The scenario has no variable like $load in place of a value");
}

/// A coordinator that commits without a Yes from all.
const HASTY: &str = "\
faultline 1
pattern two-phase-commit coordinators=1 clients=1 request_every=0ms no_votes=10%
without unanimity
seed hc
at 0s input c0 begin a b c
until 0.1s
";

#[test]
fn the_event_that_decides_a_violation_is_found() {
    let text = out(&["when", "-"], HASTY);
    assert!(text.starts_with("At 0.04362s: Agreement (AC1): all nodes that decide"), "{text}");
    let (chart, decided) = text.split_once("\n\nIt jumps most between ").expect("a jump");
    assert!(chart.ends_with(&format!(" 100 %  {}", "█".repeat(40))), "{text}");
    assert!(decided.contains("p2       cannot commit T1\n"), "{text}");
    assert!(decided.lines().count() < 8, "{text}");
    let json = |threads| rows(&["when", "-", "--json", "--threads", threads], HASTY);
    let rows = json("1");
    assert_eq!(json("3"), rows);
    let last = rows.last().expect("the violation");
    assert_eq!((&last["property"], &last["at"]), (&"ac1-agreement".into(), &43_620.into()));
    assert!(last["from"].as_u64() < Some(32_975) && last["to"].as_u64() >= Some(32_975), "{last}");
}

#[test]
fn a_violation_that_the_actions_decide_has_no_moment() {
    let text = out(&["when", "-", "--moments", "5", "--seeds", "10"], BROKEN);
    assert_eq!(text.matches("  100 %  ").count(), 5, "{text}");
    let last = "\nThe share never rises: the actions decide the run, not chance\n";
    assert!(text.ends_with(last), "{text}");
    let sound =
        BROKEN.replace("without durable-vote\n", "").replace("until", "at 0.7s heal\nuntil");
    assert_eq!(refusal(&["when", "-"], &sound), "-: no property is violated");
    let other = ["when", "-", "--property", "log-matching"];
    assert_eq!(refusal(&other, BROKEN), "-: log-matching is not violated");
    let none = refusal(&["when", "-", "--seeds", "0"], BROKEN);
    assert_eq!(none, "--seeds: at least one is needed");
}

#[test]
fn what_is_pending_and_still_happens_in_time_is_no_violation() {
    let slow = "faultline 1\npattern raft election_timeout=20s..30s\nuntil 13s\n";
    assert!(out(&["check", "-"], slow).contains("pending: A leader is elected"));
    assert_eq!(refusal(&["when", "-"], slow), "-: no property is violated");
}

#[test]
fn requests_that_time_out_count_in_the_latency() {
    let down = "faultline 1\npattern cap\nat 0s crash n0 n1 n2\nuntil 1.7s\n";
    let all = rows(&["run", "-", "--seeds", "1", "--json"], down);
    let value = |what: &str| all.iter().find(|row| row["what"] == what)?["highest"].as_u64();
    assert_eq!((value("Operations done"), value("Operations refused")), (Some(0), Some(0)));
    assert_eq!(value("Latency, p99"), Some(900_000));
}
