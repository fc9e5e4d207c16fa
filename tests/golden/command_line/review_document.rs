//! The review as one document: `--html` without the engine, and `--markdown`. Browser tests play its runs.

use crate::common::has;
use crate::common::program::{finding, out, printed};

const MARKUP: &str = "</main><img src=x> [a](b) | ``` @all";

/// The retry charges twice, and there is only one gateway, which the team has accepted.
fn design() -> String {
    format!(
        "faultline 4
title Title {MARKUP}
pattern design
load users every 200ms
  do api.order
service api label=\"<img src=x>\"
  on order: pay.charge
external pay
  on charge: fact charged; work 10ms
edge users -> api timeout=2s
edge api -> pay timeout=100ms retries=1
promise charged at most once
promise 99% of users succeed
accept single-node/api/users \"Reason {MARKUP}\"
comment single-node/api/users \"Note {MARKUP}\"
accept single-node/pay/users \"Stale {MARKUP}\"
"
    )
}

fn review(input: &str, flags: &[&str]) -> String {
    finding(&[&["review", "-", "--seeds=1", "--no-capacity"], flags].concat(), input)
}

#[test]
fn a_default_is_named_only_where_it_decides_something() {
    let design = "faultline 4\npattern design\nload users every 500ms\n  do write a; write b\n\
                  store a replicas=2 mode=sync promote=manual\nstore b replicas=3 mode=async\n\
                  promise 99% of users succeed\n";
    let document = review(design, &["--markdown"]);
    for setting in ["Replication lag:", "Failover timeout:"] {
        let line = document.lines().find(|line| line.contains(setting)).expect(setting);
        assert!(line.ends_with("s for `b`.") && !line.contains("`a`"), "{line}");
    }
}

#[test]
fn both_formats_have_the_repairs_and_decisions_and_keep_text_as_text() {
    let html = review(&design(), &["--html", "--no-engine"]);
    let markdown = review(&design(), &["--markdown"]);
    let mut rendered = String::new();
    let parser = pulldown_cmark::Parser::new_ext(&markdown, pulldown_cmark::Options::ENABLE_TABLES);
    pulldown_cmark::html::push_html(&mut rendered, parser);

    for text in [&html, &rendered] {
        let (open, accepted) = text.split_once("<h2>Accepted findings").expect(text);
        assert!(open.contains("charged twice") && open.contains("idempotent"), "{open}");
        for part in
            ["Workers per node: 16 for <code>api</code>", "Confirm on staging", "After 5 s, "]
        {
            assert!(open.contains(part), "{part}: {open}");
        }
        for part in [
            "Accepted: Reason &lt;/main&gt;",
            "Decisions without a finding",
            "capacity was not measured",
        ] {
            assert!(accepted.contains(part), "{part}: {accepted}");
        }
        assert!(!text.contains("<img") && !text.contains("href=\"b\""), "{text}");
    }
    assert_eq!(html.matches("<figure>").count(), 1 + html.matches("<article").count());
    assert!(!html.contains("<script>") && !html.contains("Play this run"));
}

#[test]
fn the_document_opens_again_with_its_decisions() {
    let flags = ["--html", "--no-engine", "--repairs=0"];
    let html = review(&design(), &flags);
    has(&html, "There was no search for a repair of findings 1 and 2.");
    assert_eq!(review(&html, &[&flags[..], &["--threads=1"]].concat()), html);
    assert_eq!(out(&["digest", "-"], &html), out(&["digest", "-"], &design()));
}

#[test]
fn relying_on_an_external_to_deduplicate_is_an_assumption() {
    let assumes = |design: &str| {
        review(design, &["--markdown", "--repairs=0"]).contains("honour idempotency keys: `pay`.")
    };
    assert!(assumes(&design().replace("retries=1", "retries=1 idempotent")));
    assert!(!assumes(&design()));
}

#[test]
fn distributions_are_in_words_outside_the_text_of_the_design() {
    let design = "faultline 3\npattern design\nload users every 200ms
  do:\n    50%: api.order\n    50%: api.look
service api\n  on order: work exp(2ms,4); pay.charge\n  on look: work p50=1ms p99=3ms
external pay latency=20ms~\n  on charge: fact charged
edge api -> pay timeout=100ms retries=1\npromise charged at most once\n";
    let html = review(design, &["--html", "--no-engine", "--repairs=0"]);
    has(&html, "dependencies: <code>pay</code> (median 20ms, long tail).");
    assert_eq!(html.matches("20ms~").count(), html.matches("latency=20ms~").count());
}

#[test]
fn a_warning_of_the_design_is_listed_as_not_tried() {
    let design = design().replace("external pay", "  on refund: pay.charge\nexternal pay");
    let args = ["review", "-", "--seeds=1", "--no-capacity", "--markdown", "--repairs=0"];
    let (_, markdown, _) = printed(&args, &design);
    let (_, not_tried) = markdown.split_once("What was not tried").expect(&markdown);
    has(not_tried, "never runs, because nothing calls");
}

#[test]
fn a_shard_says_that_it_is_incomplete() {
    let markdown = review(&design(), &["--markdown", "--repairs=0", "--shard=1/2"]);
    has(&markdown, "- This review is incomplete.");
    has(&markdown, "faults did not run.");
}

/// Without a timeout, the promise only breaks after 30 s, when api has long been back.
#[test]
fn a_still_shows_the_fault_although_its_requests_time_out_later() {
    let design = "faultline 3\npattern design\nload users every 200ms\n  do api.get
service api\n  on get: work 5ms\npromise 99% of users succeed\n";
    let html = review(design, &["--html", "--no-engine", "--repairs=0"]);
    has(&html, ">down</text>");
}

#[test]
fn the_table_of_questions_and_options_is_in_both_documents() {
    let input =
        super::compare::WHAT_IF.replacen("until 3s", "promise 99% of users succeed\nuntil 3s", 1);
    let html = review(&input, &["--html", "--no-engine", "--repairs=0", "--page=https://a/"]);
    has(&html, ">&lt;img src=x&gt; | @all (for good)</th>");
    assert!(!html.contains("<img src=x"));
    assert_eq!(html.matches(">Open</a>").count(), 3);
    let markdown = review(&input, &["--markdown", "--repairs=0"]);
    has(&markdown, "| Does not apply · This option lacks what fails here |");
}
