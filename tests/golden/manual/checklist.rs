//! The checklist is true: each linked run shows its harm, the item prevents it, and `review` finds what the row says.

use super::pages::{document_link, path, read};
use crate::common::program::printed;

/// The evidence for a row.
struct Item {
    story: &'static str,
    /// What `check` says about the story.
    harm: &'static str,
    /// The replacements that follow the row's advice. Empty if that takes another protocol, or an alert.
    cure: &'static [(&'static str, &'static str)],
    review: Review,
}

enum Review {
    /// The id of a finding in the story's design.
    Finds(&'static str),
    /// The same in another story, because the linked one is not a design.
    FindsIn(&'static str, &'static str),
    Blind,
}

const ITEMS: &[Item] = &[
    Item {
        story: "design/replication-lag",
        harm: "did not find its own write",
        cure: &[("reads=any", "")],
        review: Review::Finds("unseen-write-without-fault/posts"),
    },
    Item {
        story: "api-resilience/no-timeout",
        harm: "the requests from buyers get no response",
        cure: &[("-> pricing ", "-> pricing timeout=1.5s ")],
        review: Review::Finds("hang/api/pricing"),
    },
    Item {
        story: "design/retry-storm",
        harm: "stuck since",
        cure: &[("fixed(1ms)", "full(100ms..2s) budget=10%")],
        review: Review::Finds("no-recovery/server"),
    },
    Item {
        story: "design/charged-twice",
        harm: "charged twice",
        cure: &[("retries=2", "retries=2 idempotent")],
        review: Review::Finds("duplicate-without-fault:charged"),
    },
    Item {
        story: "api-resilience/no-breaker",
        harm: "requests wait at pricing",
        cure: &[("timeout=1.5s", "timeout=1.5s breaker=50%/8/2s")],
        review: Review::Blind,
    },
    Item {
        story: "two-phase-commit/blocked",
        harm: "p0 keeps row a locked",
        cure: &[],
        review: Review::FindsIn("payment/coordinator-crash", "unequal/ledger:redeemed:paid"),
    },
    Item {
        story: "design/stale-leader",
        harm: "has written to ledger after leader 2",
        cure: &[("store ledger", "store ledger fencing")],
        review: Review::Finds("old-leader/ledger"),
    },
    Item {
        story: "design/pool-exhaustion",
        harm: "from visitors did not succeed",
        cure: &[
            ("bank.pay;", "publish jobs.pay;"),
            ("external bank", "broker jobs\nservice payer\n  on jobs.pay: bank.pay\nexternal bank"),
        ],
        review: Review::Finds("spreads/bank/visitors"),
    },
    Item {
        story: "gocardless-migration/lock-queue",
        harm: "from merchants did not succeed",
        cure: &[
            ("lock payments shared", "lock reports shared"),
            ("store payments", "store reports\nstore payments"),
        ],
        review: Review::Finds("objective-without-fault/merchants"),
    },
    Item {
        story: "design/dead-server",
        harm: "from users did not succeed",
        cure: &[("timeout=500ms", "timeout=500ms check=500ms")],
        review: Review::Finds("replica-failure/web/users"),
    },
    Item {
        story: "tracing/lost-context",
        harm: "has no parent",
        cure: &[("\nwithout ", "\n# ")],
        review: Review::Blind,
    },
    Item {
        story: "design/poison-message",
        harm: "unprocessed events keeps growing",
        cure: &[],
        review: Review::Blind,
    },
    Item {
        story: "github-2018/lost-writes",
        harm: "writes were lost",
        cure: &[("replicas=3", "replicas=3 mode=majority")],
        review: Review::Finds("lost-write/mysql"),
    },
    Item {
        story: "design/dual-write",
        harm: "and not mailed",
        cure: &[
            ("write orders; fact placed; publish events.placed", "write orders; fact placed"),
            ("store orders", "store orders outbox=events.placed"),
            ("edge shop", "edge orders"),
        ],
        review: Review::Finds("missing/events:mailed"),
    },
    Item {
        story: "clocks/fast-clock",
        harm: "1 acknowledged write lost",
        cure: &[("clock=wall", "clock=hybrid")],
        review: Review::Blind,
    },
    Item {
        story: "raft/forgotten-vote",
        harm: "elected leader of term 1, as n0 was before",
        cure: &[("\nwithout ", "\n# ")],
        review: Review::Blind,
    },
];

/// The link to the document of a story, and the story's id in it.
fn source(story: &str) -> (String, &str) {
    let (pattern, id) = story.split_once('/').expect(story);
    (document_link(pattern), id)
}

fn scenario(story: &str) -> String {
    let (link, id) = source(story);
    let document = read(&path("docs/handbook").join(link));
    let start = ["faultline", &format!("id={id}")];
    let mut fences = commonmark::fences(&document).into_iter();
    fences.find(|fence| fence.info.split_whitespace().take(2).eq(start)).expect(story).text
}

/// The ids of the findings without the story's own faults, so that the review has to provoke the harm by itself.
fn findings(story: &str) -> Vec<String> {
    let design: String =
        scenario(story).split_inclusive('\n').filter(|line| !line.starts_with("at ")).collect();
    let arguments = ["review", "-", "--seeds", "1", "--no-capacity", "--json", "--findings"];
    let (status, rows, error) = printed(&arguments, &design);
    assert!(status != Some(2) || error.contains("needs a design"), "{story}: {error}");

    let ids = |line: &str| {
        let mut row: serde_json::Value = serde_json::from_str(line).expect("an object");
        serde_json::from_value::<Vec<String>>(row["ids"].take()).unwrap_or_default()
    };
    // Stories are small, so most have a single point of failure, which no row is about. Nor is any about the 50 retries of buyers.
    let is_aside = |id: &str| id.starts_with("single-node/") || id == "retries-multiply/api/buyers";
    rows.lines().flat_map(ids).filter(|id| !is_aside(id)).collect()
}

#[test]
fn every_row_has_its_evidence() {
    let page = read(&path("docs/handbook/checklist.md"));
    let rows: Vec<&str> = page.lines().filter(|line| line.starts_with('|')).skip(2).collect();
    assert_eq!(rows.len(), ITEMS.len());
    for (row, item) in rows.iter().zip(ITEMS) {
        let (link, id) = source(item.story);
        let (_, answer) = row.split_once(&format!("({link}#{id}) | ")).expect(row);
        assert_eq!(answer.starts_with("No"), matches!(item.review, Review::Blind), "{row}");
    }
}

#[test]
fn each_run_shows_its_harm_until_the_advice_is_followed() {
    for Item { story, harm, cure, .. } in ITEMS {
        let (_, report, _) = printed(&["check", story], "");
        assert!(report.contains(harm), "{story}: {report}");

        if !cure.is_empty() {
            let cured =
                cure.iter().fold(scenario(story), |text, (old, new)| text.replace(old, new));
            let (status, report, error) = printed(&["check", "-"], &cured);
            assert!(status == Some(0) && !report.contains(harm), "{story}: {report}{error}");
        }
    }
}

#[test]
#[ignore = "a sweep, so `cargo xtask test` runs it"]
fn a_review_finds_what_the_rows_say() {
    for item in ITEMS {
        let (ids, expected) = match item.review {
            Review::Finds(id) => (findings(item.story), Some(id)),
            Review::FindsIn(story, id) => (findings(story), Some(id)),
            Review::Blind => (findings(item.story), None),
        };
        let agrees = expected.map_or(ids.is_empty(), |id| ids.iter().any(|found| found == id));
        assert!(agrees, "{}: {ids:?}", item.story);
    }
}
