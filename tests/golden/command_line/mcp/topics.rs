//! Each topic that the tool `reference` has ever had still opens, and the list of them is complete.

use std::collections::BTreeSet;
use std::fs;

use faultline::catalogue::ALL;
use faultline::scenario::address;
use pulldown_cmark::{Event, Parser, Tag};
use serde_json::json;

use super::{Session, starts};

const LIST: &str =
    concat!(env!("CARGO_MANIFEST_DIR"), "/tests/golden/command_line/mcp/released-topics.txt");
const PROFILES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/src/designs/language/profiles");

/// The topics of lines such as `raft #sources /split-brain`.
fn topics(list: &str) -> BTreeSet<String> {
    let mut topics = BTreeSet::new();
    for line in list.lines().filter(|line| !line.starts_with('#')) {
        let mut words = line.split_whitespace();
        let Some(document) = words.next() else { continue };
        topics.insert(document.to_string());
        topics.extend(words.map(|part| format!("{document}{part}")));
    }
    topics
}

#[tokio::test]
#[ignore = "a sweep, so `cargo xtask test` runs it"]
async fn every_topic_of_every_release_opens() {
    let session = Session::start(&[]).await;
    let open = async |topic: &str| session.report("reference", json!({"topic": topic})).await;

    let mut sections = BTreeSet::new();
    for topic in topics(&fs::read_to_string(LIST).expect("the list is text")) {
        let text = open(&topic).await;
        let Some((document, section)) = topic.split_once('#') else { continue };
        starts(&text, "#");
        if ALL.iter().all(|entry| entry.info.id != document) {
            sections.insert(section.to_string());
        }
    }
    // A section of the manual also opens without its page, unless a pattern has the same name.
    for section in sections {
        let text = open(&section).await;
        let is_pattern = section == "patterns" || ALL.iter().any(|entry| entry.info.id == section);
        assert!(is_pattern || text.starts_with('#'), "{section}: {text}");
    }

    assert!(open("design-language#version-4").await.contains("`faultline 4`"));
}

/// Today's topics, in the form of the list.
async fn current(session: &Session) -> Vec<String> {
    let index = session.report("reference", json!({})).await;
    let pages = index.lines().filter_map(|line| line.strip_prefix("- ")?.split_once(": "));
    let mut lines: Vec<String> = pages
        .filter(|(page, _)| !["patterns", "like=PRODUCT"].contains(page))
        .map(|(page, sections)| format!("{page} #{}", sections.replace(", ", " #")))
        .collect();

    for entry in ALL {
        let mut line = entry.info.id.to_string();
        for (event, range) in Parser::new(entry.info.doc).into_offset_iter() {
            if let Event::Start(Tag::Heading { .. }) = event {
                let words = entry.info.doc[range].trim_start_matches('#').trim().to_lowercase();
                line += " #";
                line.extend(
                    words.replace(' ', "-").matches(|c: char| c.is_alphanumeric() || c == '-'),
                );
            }
        }
        line.extend(address::ids(entry.info.doc).iter().map(|story| format!(" /{story}")));
        lines.push(line);
    }

    for file in fs::read_dir(PROFILES).expect("a folder") {
        let name = file.expect("a file").file_name();
        lines
            .extend(name.to_string_lossy().strip_suffix(".txt").map(|name| format!("like={name}")));
    }
    lines
}

#[tokio::test]
async fn todays_topics_are_in_the_list() {
    let list = fs::read_to_string(LIST).expect("the list is text");
    let today = topics(&current(&Session::start(&[]).await).await.join("\n"));
    let missing: String = today
        .difference(&topics(&list))
        .map(|topic| format!("{}\n", topic.replacen('#', " #", 1).replacen('/', " /", 1)))
        .collect();

    // An update only appends, so a renamed heading keeps its old topic in the list.
    if !missing.is_empty() {
        let may_update = std::env::var_os("UPDATE_GOLDEN").is_some();
        assert!(may_update, "run `cargo xtask manual`, which adds these to {LIST}:\n{missing}");
        fs::write(LIST, list + &missing).expect("the list can be written");
    }
}
