//! `review --base REV` on temporary git repositories.

use serde_json::{Value, json};

use super::repository::{Repository, SHOP, document, review_in};
use crate::common::program::{BROKEN, json_rows, out, printed};

/// The proxy retries at the other replica soon enough for the promise.
const WEB: &str = "\
faultline 3
pattern design
load users every 100ms
  do proxy.handle
service proxy
  on handle: api.handle
service api replicas=2
  on handle: work 2ms; write db
store db
edge users -> proxy timeout=2s
edge proxy -> api timeout=30ms retries=2 check=100ms
edge api -> db timeout=1s
promise p99 of users < 300ms
until 5s
";

pub const FEW: &[&str] = &["--seeds", "2"];

fn single_api() -> String {
    WEB.replace(" replicas=2", "")
}

fn headline(comment: &str) -> &str {
    comment.lines().next().and_then(|it| it.strip_prefix("## Faultline: ")).expect(comment)
}

fn unsafe_shop() -> String {
    SHOP.replace(" idempotent", "")
}

/// The exit status, and the row of each design.
fn designs(repository: &Repository, args: &[&str]) -> (Option<i32>, Vec<Value>) {
    let (status, out, _) = repository.review(&[&["--json"], args].concat());
    let rows = json_rows(&out).into_iter();
    (status, rows.filter(|it| it["type"] == "design").collect())
}

pub fn changed(before: &str, after: &str) -> Repository {
    Repository::changed("shop.faultline", before, after)
}

#[test]
fn a_regression_has_its_faults_its_cause_its_fix_and_its_line() {
    let repository = Repository::with(&[("docs/shop.md", &document("id=shop", SHOP))]);
    repository.write("docs/shop.md", &document("id=shop", &unsafe_shop()));
    repository.commit();
    let (status, comment, annotations) = repository.review(&["--annotations"]);
    assert_eq!(status, Some(1), "{comment}{annotations}");
    assert!(comment.starts_with("## Faultline: this change breaks 2 promises\n"), "{comment}");
    let (visible, folded) = comment.split_once("<details>").expect("details");
    for part in ["**Newly broken:** “A request is paid at most once”", "bank slow", "**Why:**"]
    {
        assert!(visible.contains(part), "{part} in {comment}");
    }
    // A retry with the same key waits for the slow first attempt, which costs some successes.
    let fix = " (edge api -> bank idempotent). But with the fault, ";
    assert!(visible.contains(fix) && visible.contains("[See how it works]("), "{comment}");
    assert!(folded.contains("```diff\n- edge api -> bank"), "{comment}");
    let start = "::error file=docs/shop.md,line=16,title=Faultline%3A Newly broken::";
    assert!(annotations.starts_with(start), "{annotations}");

    // The link has the same fault in both versions, and only the later one breaks.
    let (_, rows) = designs(&repository, &["--page", "https://example.org/", "--threads", "1"]);
    let link = rows[0]["chains"][0]["link"].as_str().expect("a link");
    assert!(link.starts_with("https://example.org/#1"), "{link}");
    let is_paid_twice = |args: &[&str]| {
        let verdicts = printed(&["check", "-"], &out(args, "")).1;
        verdicts.lines().any(|it| it.contains("violated at") && it.contains("at most once"))
    };
    assert!(!is_paid_twice(&["unlink", link]) && is_paid_twice(&["unlink", link, "--with"]));
    assert_eq!(rows, designs(&repository, &["--page", "https://example.org/", "--threads", "3"]).1);
}

#[test]
fn a_repair_that_fix_writes_passes() {
    for id in ["duplicate/api/bank:paid", "single-node/api/users"] {
        let repository = Repository::with(&[("shop.faultline", &unsafe_shop())]);
        let path = repository.path().join("shop.faultline");
        let (_, _, notice) = printed(&["fix", path.to_str().expect("a path"), "--finding", id], "");
        assert!(notice.contains("Changed "), "{notice}");

        let (status, comment, _) = repository.review(&[]);
        assert_eq!(status, Some(0), "{comment}");
        assert!(comment.contains("Resolved"), "{comment}");
    }
}

#[test]
fn an_expected_violation_and_a_fix_do_not_fail() {
    let repository = Repository::with(&[("shop.md", &document("", SHOP))]);
    let slow = unsafe_shop().replace("until", "at 1s input bank latency 1s\nuntil");
    repository.write("shop.md", &document("expect=promise-1,promise-2,recovers", &slow));
    let (status, comment, _) = repository.review(&[]);
    assert!(status == Some(0) && comment.contains("**Broken as expected:**"), "{comment}");
    repository.write("shop.md", &document("expect=promise-2,recovers", &slow));
    assert_eq!(repository.review(&[]).0, Some(1));

    let (status, comment, _) = changed(&unsafe_shop(), SHOP).review(&[]);
    assert_eq!(status, Some(0), "{comment}");
    assert!(comment.contains("**Fixed:** “A request is paid at most once” now holds"), "{comment}");
}

#[test]
fn promises_are_matched_by_their_subject_and_compared_by_their_limits() {
    let cases = [
        ("99% of users succeed", "90% of users succeed", "weakened"),
        ("p99 of users < 1s", "p99.9 of users < 900ms", "tightened"),
        ("users answered within 1s for 99%", "users answered within 2s for 99.5%", "changed"),
        ("queue of api < 50", "queue of api < 60", "weakened"),
        ("paid exactly once within 2s", "paid exactly once", "weakened"),
        ("recovers within 10s", "recovers within 5s", "tightened"),
        ("paid at most once", "paid at most once # still", "unchanged"),
    ];
    let text = |claims: Vec<&str>| {
        let promises: String = claims.iter().map(|it| format!("promise {it}\n")).collect();
        SHOP.replace("promise paid at most once\npromise 99% of users succeed\n", &promises)
    };
    let before = text(cases.iter().map(|it| it.0).chain(["paid in order for each key"]).collect());
    let after = text(cases.iter().rev().map(|it| it.1).chain(["never paid"]).collect());
    let (status, rows) = designs(&changed(&before, &after), &["--seeds", "1"]);
    assert_eq!(rows[0]["errors"], json!([]));
    assert_eq!(status, Some(1), "“never paid” is new, and broken");
    let promises = rows[0]["promises"].as_array().expect("promises");
    let find = |side: usize, claim: &str| {
        promises.iter().find(|it| it["claims"][side] == claim).expect(claim)
    };
    for (before, _, edit) in cases {
        assert_eq!(find(0, before)["edit"], edit, "{before}");
    }
    assert_eq!(find(0, "paid in order for each key")["edit"], "removed");
    let added = find(1, "never paid");
    assert_eq!((&added["edit"], &added["line"]), (&json!("added"), &json!(20)));
    assert_eq!(added["trend"], "newly broken");
}

#[test]
fn losing_a_replica_is_compared_with_losing_the_only_node() {
    let replicated = SHOP
        .replace("service api", "service api replicas=2")
        .replace("timeout=2s", "timeout=300ms retries=5");
    let (status, rows) =
        designs(&changed(&replicated, &replicated.replace(" replicas=2", "")), &[]);
    let faults = rows[0]["faults"].as_array().expect("faults");
    let is_found = faults.iter().any(|it| it["fault"] == "api down" && it["regression"] == true);
    assert!(status == Some(1) && is_found, "{faults:?}");
}

#[test]
fn a_new_part_is_not_blamed_for_a_promise_that_had_single_points_of_failure() {
    let mail = "external mail\n  on send: wait 1ms\nedge api -> mail timeout=200ms retries=2\n";
    let mailing = SHOP.replace("bank.charge", "bank.charge; mail.send") + mail;
    let (status, comment, _) = changed(SHOP, &mailing).review(&[]);
    assert_eq!((status, headline(&comment)), (Some(0), "1 promise with a new failure mode"));
    assert!(comment.contains("**New failure mode:**"), "{comment}");
    let moved = mailing.replace("    fact paid\n", "").replace("wait 1ms", "fact paid");
    let (status, comment, _) = changed(SHOP, &moved).review(&[]);
    assert!(status == Some(1) && comment.contains("broken:** “A request is paid at"), "{comment}");
}

#[test]
fn an_expected_violation_excuses_only_the_promises_that_break_as_written() {
    let review = |before: &str, attributes: &str, after: &str| {
        Repository::changed("web.md", &document(attributes, before), &document(attributes, after))
            .review(FEW)
    };
    let (status, comment, _) = review(WEB, "expect=violation", &single_api());
    assert!(status == Some(1) && !comment.contains("as expected"), "{comment}");
    let rejected = format!("{WEB}promise p50 of users < 1ms\n");
    let (status, comment, _) =
        review(&rejected, "expect=violation", &rejected.replace(" replicas=2", ""));
    assert!(status == Some(1) && comment.contains("broken:** “The p99"), "{comment}");
    let (status, comment, _) = review(WEB, "expect=violation", &rejected);
    assert_eq!((status, headline(&comment)), (Some(0), "1 promise broken as expected"));
    assert_eq!(review(WEB, "expect=promise-1", &single_api()).0, Some(0));
}

#[test]
fn a_rename_neither_hides_a_regression_nor_is_one() {
    let renamed = |text: &str| {
        let names = [("api", "backend"), ("db", "pg"), ("users", "people"), ("proxy", "gate")];
        names.iter().fold(text.to_string(), |text, (old, new)| text.replace(old, new))
    };
    let (status, comment, _) = changed(WEB, &renamed(WEB)).review(FEW);
    assert_eq!((status, headline(&comment)), (Some(0), "no promise is newly broken"));
    assert!(comment.contains("runs as before") && comment.contains("db is now pg"), "{comment}");
    let (status, rows) = designs(&changed(WEB, &renamed(&single_api())), FEW);
    assert_eq!((status, &rows[0]["promises"][1]["edit"]), (Some(1), &json!("unchanged")));
    assert_eq!(rows[0]["metrics"][0]["load"], "people");

    // Blocks in the same place are told apart by their operations, and another kind is another block.
    let two = |blocks: &str, calls: &str| {
        SHOP.replace("bank.charge", &format!("bank.charge; {calls}")) + blocks
    };
    let before = two("external a\n  on x: wait 1ms\nexternal b\n  on y: wait 2ms\n", "a.x; b.y");
    let after = two("external d\n  on y: wait 2ms\nexternal c\n  on x: wait 1ms\n", "c.x; d.y");
    let comment = changed(&before, &after).review(&["--seeds", "1"]).1;
    assert!(comment.contains("a is now c, b is now d."), "{comment}");
    let after = after.replace("external d", "service d");
    let comment = changed(&before, &after).review(&["--seeds", "1"]).1;
    assert!(comment.contains("renamed: a is now c."), "{comment}");
}

#[test]
fn a_stricter_promise_still_has_to_keep_its_earlier_limit() {
    let (status, comment, _) = changed(WEB, &single_api().replace("300ms", "299ms")).review(FEW);
    assert_eq!((status, headline(&comment)), (Some(1), "this change breaks 1 promise"));
    assert!(comment.contains("**Newly broken:** “The p99 of users \\< 300ms”"), "{comment}");
    assert!(comment.contains("**Tightened:**"), "{comment}");
    let (status, comment, _) = changed(WEB, &WEB.replace("300ms", "20ms")).review(FEW);
    assert_eq!((status, headline(&comment)), (Some(0), "1 new promise broken by single faults"));
    let (status, comment, _) = changed(WEB, &WEB.replace("300ms", "1ms")).review(FEW);
    assert_eq!((status, headline(&comment)), (Some(1), "this change adds 1 broken promise"));
    let (_, comment, _) = changed(WEB, &format!("{WEB}promise 99% of users succeed\n")).review(FEW);
    assert_eq!(headline(&comment), "1 new promise broken by single faults");
}

#[test]
fn a_change_cannot_weaken_or_remove_the_promise_that_it_breaks() {
    for claim in ["promise p50 of users < 20s over 1min", ""] {
        let relaxed = |design: &str| design.replace("promise p99 of users < 300ms", claim);
        let (status, comment, _) = changed(WEB, &relaxed(&single_api())).review(FEW);
        assert!(status == Some(1) && comment.contains("broken:** “The p99"), "{comment}");
        assert_eq!(changed(WEB, &relaxed(WEB)).review(FEW).0, Some(0));
    }
}

#[test]
fn a_dropped_requirement_is_a_weakened_promise() {
    let free = "faultline 3\npattern heartbeat\nuntil 20s\n";
    let required = format!("{free}require found-in-time\n");
    let (status, comment, _) = changed(&required, free).review(FEW);
    assert!(status == Some(0) && comment.contains("**Weakened:**"), "{comment}");

    let blind = format!("{free}at 2s pause r0\nat 3s crash w0\n");
    let (status, comment, _) = changed(&required, &blind).review(FEW);
    assert_eq!(status, Some(1), "{comment}");
}

#[test]
fn a_first_single_point_of_failure_fails_also_in_a_new_block() {
    let replicated = "faultline 3\npattern design\nload users every 100ms\n  do web.show\n\
        service web replicas=3\n  on show: work 5ms\n\
        edge users -> web timeout=300ms retries=5 check=100ms\n\
        promise 99% of users succeed\nuntil 5s\n";
    for (replicas, status) in [(1, 1), (3, 0)] {
        let auth = format!(
            "auth.verify\nservice auth replicas={replicas}\n  on verify: work 1ms\n\
             edge web -> auth timeout=50ms retries=3"
        );
        let (found, comment, _) =
            changed(replicated, &replicated.replace("work 5ms", &auth)).review(FEW);
        assert_eq!(found, Some(status), "{comment}");
    }
}

#[test]
fn facts_regions_and_branches_are_followed_through_a_rename() {
    let before = format!("{SHOP}region east\nbranch Outage from 0s\nat 1s crash bank\n");
    let after = before.replace("paid", "billed").replace("east", "west").replace("Outage", "Down");
    let comment = changed(&before, &after).review(FEW).1;
    assert!(comment.contains("runs as before") && !comment.contains("deleted"), "{comment}");
    assert!(comment.contains("region east is now west, fact paid is now billed."), "{comment}");
}

#[test]
fn an_undecided_promise_is_no_all_clear() {
    let before = SHOP.replace("promise 99% of users succeed\n", "");
    let (status, comment, _) = changed(&before, &format!("{before}at 1s crash bank\n")).review(FEW);
    assert_eq!(
        (status, headline(&comment)),
        (Some(0), "no promise is newly broken; 1 promise undecided")
    );
}

#[test]
fn a_promise_that_breaks_without_a_fault_is_in_neither_count() {
    let fast = format!("{SHOP}promise p99 of users < 100ms\n")
        .replace("promise 99% of users succeed\n", "");
    let slow = fast.replace("wait 20ms", "wait 150ms");
    for (before, after, status) in [(&fast, &slow, 1), (&slow, &fast, 0)] {
        let repository = changed(before, after);
        let (found, rows) = designs(&repository, FEW);
        let faults = &rows[0]["single_faults"];
        assert_eq!((found, &faults["breaking"][0]), (Some(status), &faults["breaking"][1]));
        assert_eq!(faults["not_counted"], json!(["The p99 of users < 100ms"]));
        let comment = repository.review(FEW).1;
        assert!(comment.contains("Not counted") && !comment.contains("more often"), "{comment}");
    }
}

#[test]
fn a_single_node_is_compared_with_the_worst_replica() {
    let available = WEB.replace("p99 of users < 300ms", "99% of users succeed");
    let replicated = available.replace("store db", "store db replicas=3");
    let (_, rows) = designs(&changed(&available, &replicated), FEW);
    let faults = rows[0]["faults"].as_array().expect("faults");
    assert!(faults.iter().all(|it| it["fault"] != "db1 down"), "{faults:?}");
    let (status, comment, _) = changed(&single_api(), WEB).review(FEW);
    assert!(status == Some(0) && comment.contains("now holds under"), "{comment}");
    assert!(comment.contains("api0 down"), "{comment}");
}

#[test]
fn the_cause_and_the_fix_do_not_restate_the_injected_fault() {
    let comment = changed(WEB, &single_api()).review(FEW).1;
    let why = comment.lines().find(|it| it.contains("**Why:**")).expect(&comment);
    assert!(why.contains("with api down, ") && !why.contains("because api is down"), "{why}");
    assert!(why.contains("Over the whole run: 48 of 84 requests failed"), "{why}");
    assert!(comment.contains("**Suggested fix:**") && !comment.contains("crash api"), "{comment}");
}

#[test]
fn an_ignored_block_is_not_deleted() {
    let repository = Repository::with(&[("shop.md", &document("id=shop", SHOP))]);
    let ignored = document("id=shop ignore", SHOP);
    repository.write("shop.md", &ignored);
    let (status, comment, _) = repository.review(FEW);
    assert!(status == Some(0) && comment.contains("shop** is now ignored"), "{comment}");
    assert!(!comment.contains("deleted"), "{comment}");
    repository.write("shop.md", &(ignored + &document("", &unsafe_shop())));
    assert_eq!(repository.review(FEW).0, Some(1));
}

#[test]
fn another_seed_is_noise_and_a_slower_step_is_not() {
    let noisy = SHOP.replace("every 200ms", "open 20/s").replace("wait 20ms", "wait 10..90ms");
    let (status, comment, _) =
        changed(&noisy, &noisy.replace("until", "seed 900\nuntil")).review(&[]);
    assert!(status == Some(0) && comment.contains("the same or within noise"), "{comment}");
    let (_, rows) = designs(&changed(&noisy, &noisy.replace("10..90ms", "60..140ms")), &[]);
    let metrics = &rows[0]["metrics"][0];
    let rise = metrics["p99"]["after"].as_f64().zip(metrics["p99"]["before"].as_f64());
    assert!(rise.is_some_and(|(a, b)| (45_000.0..55_000.0).contains(&(a - b))), "{metrics}");
    assert!(metrics["p99"]["moved"] == true && metrics["success"]["moved"] == false, "{metrics}");
}

#[test]
fn a_harmless_change_does_not_make_a_fragile_design_look_sound() {
    let comment = |design: &str| changed(design, &design.replace("20ms", "21ms")).review(&[]).1;
    let fragile = comment(SHOP);
    assert!(fragile.contains(" single faults still break one."), "{fragile}");
    let sound = comment(&SHOP.replace("promise 99% of users succeed\n", ""));
    assert!(sound.contains("No promise has a different result."), "{sound}");
}

#[test]
fn scenarios_of_patterns_and_their_branches_are_compared() {
    let sound = BROKEN.replace("without durable-vote\n", "");
    let (status, comment, _) = changed(&sound, BROKEN).review(&[]);
    assert!(status == Some(1) && comment.contains("in the scenario as written"), "{comment}");
    let with_branch = |action: &str| format!("{SHOP}branch Outage from 0s\n{action}\n");
    let repository =
        changed(&with_branch("at 4s input users request"), &with_branch("at 1s crash bank"));
    let (status, rows) = designs(&repository, &[]);
    assert_eq!((status, rows.len(), &rows[0]["branch"]), (Some(1), 1, &json!("Outage")));
}

#[test]
fn new_deleted_and_moved_designs_are_told_apart() {
    let blocks = |texts: &[&str]| texts.iter().map(|it| document("", it)).collect::<String>();
    let (raft, other) = ("faultline 1\npattern raft\nuntil 1s\n", "faultline 1\npattern bully\n");
    let repository = Repository::with(&[
        ("a.md", &blocks(&[raft])),
        ("old.faultline", SHOP),
        ("gone.faultline", other),
    ]);
    // A change on the base branch is not part of this one.
    repository.git(&["checkout", "main"]);
    repository.write("later.faultline", raft);
    repository.commit();
    repository.git(&["checkout", "topic"]);
    assert!(repository.review(&[]).1.starts_with("## Faultline: no design has changed\n"));

    repository.write("a.md", &format!("\u{feff}{}", blocks(&[BROKEN, raft]).replace('\n', "\r\n")));
    repository.git(&["rm", "old.faultline", "gone.faultline"]);
    repository.write(
        "sub/néw name.md",
        &document("id=shop", &SHOP.replace("pattern", "title Shop\npattern")),
    );
    let (status, rows) = designs(&repository, &[]);
    let brief = |it: &Value| json!([it["file"], it["status"], it["was"]]);
    let expected = json!([
        ["a.md", "new", null],
        ["sub/néw name.md", "equivalent", "old.faultline"],
        ["gone.faultline", "deleted", null],
    ]);
    assert_eq!((status, rows.iter().map(brief).collect()), (Some(1), expected));
    for path in [".", "néw name.md#shop", "../old.faultline"] {
        let (_, out, _) =
            review_in(&repository.path().join("sub"), &["--base", "main", "--json", path]);
        assert!(out.lines().count() == 2 && out.contains("equivalent"), "{path}: {out}");
    }
}

#[test]
fn a_pin_is_no_change() {
    let (status, rows) =
        designs(&changed(WEB, &WEB.replace("store db", "store db pin=400,120")), &[]);
    assert_eq!((status, &rows[0]["status"]), (Some(0), &json!("equivalent")));
}

#[test]
fn a_base_that_no_longer_parses_is_a_note_and_a_change_that_does_not_is_an_error() {
    let misspelled = SHOP.replace("external", "extrnal");
    let (status, comment, _) = changed(&misspelled, SHOP).review(&["--seeds", "1"]);
    assert_eq!(status, Some(0), "{comment}");
    assert!(comment.contains("The base version no longer runs"), "{comment}");
    let (status, comment, err) = changed(SHOP, &misspelled).review(&["--annotations"]);
    assert!(status == Some(2) && comment.contains("1 design could not be reviewed"), "{comment}");
    assert!(err.starts_with("::error file=shop.faultline,line=7,"), "{err}");
}

#[test]
fn mistakes_get_a_sentence() {
    let repository = changed(SHOP, &unsafe_shop());
    repository.commit();
    let elsewhere = tempfile::tempdir().expect("a folder");
    let shallow = elsewhere.path().join("clone");
    // Git ignores the depth of a local clone.
    repository.git(&[
        "clone",
        "--no-local",
        "--depth=1",
        "--no-single-branch",
        ".",
        &shallow.to_string_lossy(),
    ]);
    let here = repository.path();
    for (folder, args, part) in [
        (elsewhere.path(), &["--base", "main"][..], "not in a git repository"),
        (here, &["--base", "mian"], "git knows no branch, tag or commit “mian”"),
        (here, &["--base", "--output=x"], "“--output=x” is not a revision"),
        (here, &["--base", ""], "is not a revision"),
        (&shallow, &["--base", "origin/main"], "shallow clone lacks the merge base"),
        (&shallow, &["--base", "HEAD~1"], "fetch-depth: 0"),
        (here, &["--base", "main", "shpo.faultline"], "does not exist, now or in the base"),
        (here, &["--base", "main", ".."], "outside this git repository"),
        (here, &["--base", "main", "-"], "takes no link and no -"),
        (here, &["--base", "main", "--pairs"], "cannot be used together"),
        (here, &["--base", "main", "--page", "javascript:x"], "not the address of a page"),
        (here, &["shop.faultline", "--annotations"], "needs --base"),
        (here, &[], "Expected a scenario"),
    ] {
        let (status, out, err) = review_in(folder, args);
        assert_eq!(
            (status, out.as_str(), err.lines().count()),
            (Some(2), "", 1),
            "{args:?}: {err}"
        );
        assert!(err.contains(part), "{args:?}: {err}");
    }
}

#[cfg(unix)]
#[test]
fn names_stay_text() {
    use pulldown_cmark::{Event, Options, Parser, Tag};

    let odd = "@team #12 GH-3 <img src=x> [a](b) *c* `d` | $e$ :tada: www.example.org 5%,";
    let file = format!("::warning::\n# {odd}.faultline");
    let text = |action: &str| {
        format!("{SHOP}branch {} from 0s\n{action}\n", "@all <b> _x_ ::stop-commands::y")
    };
    let repository = Repository::with(&[(&file, &text("at 4s input users request"))]);
    repository.write(&file, &text("at 1s crash bank"));
    repository.write("::error::x.faultline", "faultline 3\npattern <script>@you\n");
    std::os::unix::fs::symlink(".git/HEAD", repository.path().join("link.faultline"))
        .expect("a link");
    let (_, comment, annotations) = repository.review(&["--annotations"]);
    assert!(!comment.contains("link.faultline"), "{comment}");

    let (mut shown, mut headings) = (String::new(), 0);
    for event in Parser::new_ext(&comment, Options::ENABLE_TABLES | Options::ENABLE_MATH) {
        match event {
            Event::Text(text) => shown += &text,
            Event::Html(html) | Event::InlineHtml(html) => {
                let own = ["<details>", "</details>", "<sub>", "</sub>"];
                assert!(own.iter().any(|it| html.starts_with(it)), "{html}");
            }
            Event::Start(Tag::Link { dest_url, .. }) => {
                assert!(dest_url.starts_with("http://127.0.0.1"))
            }
            Event::Start(Tag::Heading { .. }) => headings += 1,
            Event::Start(Tag::Emphasis | Tag::Image { .. }) | Event::InlineMath(_) => {
                panic!("{comment}")
            }
            _ => {}
        }
    }
    assert!(headings == 1 && shown.replace('\u{2060}', "").contains(odd), "{comment}");
    for live in ["@team", "@all", "@you", "#12", "GH-3", ":tada:"] {
        assert!(!shown.contains(live), "{live} in {comment}");
    }
    assert!(!comment.contains("www.") && comment.lines().all(|it| !it.starts_with("::")));
    assert!(annotations.contains("file=%3A%3Awarning%3A%3A%0A# @team"), "{annotations}");
    assert!(annotations.contains("5%25%2C.faultline,line=1,"), "{annotations}");
    assert!(
        annotations
            .lines()
            .all(|it| it.split(' ').nth(1).is_some_and(|it| it.starts_with("file=")))
    );
}

#[test]
fn a_large_change_fits_into_a_comment() {
    let repository = Repository::with(&[("README.md", "")]);
    // Otherwise Git for Windows stops at paths of 260 characters.
    repository.git(&["config", "core.longpaths", "true"]);
    let block =
        |number| document(&format!("id=n{number}"), "faultline 1\npattern bully\nuntil 1ms\n");
    repository
        .write(&format!("{}.md", "long_".repeat(40)), &(0..400).map(block).collect::<String>());
    let (status, comment, _) = repository.review(&["--seeds", "1"]);
    assert_eq!(status, Some(0));
    assert!((60_000..65_000).contains(&comment.len()), "{}", comment.len());
    assert!(comment.contains(" of 400 designs; `--json` has everything."));
}

#[test]
fn both_versions_face_the_faults_of_either() {
    let seamless = WEB.replace("replicas=2", "replicas=2 start=1s drain=5s");
    let abrupt = seamless.replace("drain=5s", "drain=0s").replace("api", "backend");
    let tried = |before: &str, after: &str| {
        designs(&changed(before, after), &["--seeds", "1"]).1[0]["single_faults"]["tried"].clone()
    };
    // Only the abrupt version plans a deploy.
    let usual =
        tried(&seamless, &seamless.replace("drain=5s", "drain=6s"))[0].as_u64().expect("a count");
    assert_eq!(tried(&seamless, &abrupt), json!([usual + 1, usual + 1]));
    assert_eq!(tried(&abrupt, &seamless), json!([usual + 1, usual + 1]));
}
