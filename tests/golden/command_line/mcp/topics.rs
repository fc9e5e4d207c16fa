//! Each topic that the tool `reference` lists opens, and an unknown one gets that list.

use catalogue::ALL;
use scenario::address;
use serde_json::json;

use super::{Session, starts};

#[tokio::test]
#[ignore = "a sweep, so `cargo xtask test` runs it"]
async fn every_listed_topic_opens() {
    let session = Session::start(&[]).await;
    let open = async |topic: &str| session.report("reference", json!({"topic": topic})).await;

    let index = session.report("reference", json!({})).await;
    let pages = index.lines().filter_map(|line| line.strip_prefix("- ")?.split_once(": "));
    for (page, sections) in pages.filter(|(page, _)| !["patterns", "like=PRODUCT"].contains(page)) {
        for section in sections.split(", ").filter(|section| !section.is_empty()) {
            starts(&open(&format!("{page}#{section}")).await, "#");
            // A section also opens without its page, unless a pattern has the same name.
            let text = open(section).await;
            let is_pattern =
                section == "patterns" || ALL.iter().any(|entry| entry.info.id == section);
            assert!(is_pattern || text.starts_with('#'), "{section}: {text}");
        }
    }
    for entry in ALL {
        for story in address::ids(entry.info.doc) {
            let topic = format!("{}/{story}", entry.info.id);
            let (_, text) = session.answer("reference", json!({"topic": topic})).await;
            assert!(text.contains(entry.info.id), "{story}: {text}");
        }
    }
}

#[tokio::test]
async fn an_unknown_topic_lists_the_present_ones() {
    let session = Session::start(&[]).await;
    let error = async |topic: &str| session.error("reference", json!({"topic": topic})).await;

    let without_page = error("qqqqqq#zzzzzz").await;
    assert!(without_page.contains("- design-language: "), "{without_page}");
    let of_a_page = error("import#compose-as-it-was").await;
    assert!(of_a_page.contains("updating-a-design"), "{of_a_page}");
}
