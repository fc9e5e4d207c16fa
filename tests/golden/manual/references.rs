//! What the manual refers to exists: files, headings, commands and flags.

use std::fs;

use pulldown_cmark::{Event, Parser, Tag};
use scenario::address;

use super::pages::{self, PARTS, fences, path, read};
use crate::common::program::out;

/// The anchor that GitHub and mdBook give to a heading.
fn anchor(heading: &str) -> String {
    let words = heading.trim_start_matches('#').trim().to_lowercase().replace(' ', "-");
    words.chars().filter(|c| c.is_alphanumeric() || matches!(c, '-' | '_')).collect()
}

fn relative_links(page: &str) -> Vec<String> {
    let links = Parser::new(page).filter_map(|event| match event {
        Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }) => Some(dest_url),
        _ => None,
    });
    links.filter(|link| !link.contains("://")).map(|link| link.to_string()).collect()
}

#[test]
fn relative_links_lead_to_files_and_headings_that_exist() {
    let mut checked = 0;
    let mut broken = Vec::new();
    for page in pages::all() {
        for link in relative_links(&read(&page)) {
            let (file, heading) = link.split_once('#').unwrap_or((&link, ""));
            let target = if file.is_empty() { page.clone() } else { page.with_file_name(file) };
            let is_heading = |line: &str| line.starts_with('#') && anchor(line) == heading;
            let is_pattern = file.ends_with("/doc.md");
            let has_anchor = |text: String| match is_pattern {
                true => address::ids(&text).iter().any(|story| story == heading),
                false => text.lines().any(is_heading),
            };
            let exists = target.exists() && (heading.is_empty() || has_anchor(read(&target)));

            // The book is published with the patterns' texts and protocols, but without the rest of the repository.
            let is_protocol = file.ends_with("/protocol.rs") || file.ends_with("/protocol/mod.rs");
            let leaves_the_book = file.starts_with("../../") && !is_pattern && !is_protocol;
            if !exists || leaves_the_book {
                broken.push(format!("{}: {link}", page.display()));
            }
            checked += 1;
        }
    }
    assert!(checked > 30 && broken.is_empty(), "of {checked} links:\n{}", broken.join("\n"));
}

#[test]
fn the_summary_lists_every_chapter() {
    let links = relative_links(&read(&path("docs/SUMMARY.md")));
    let mut unlisted = pages::within(&PARTS);
    unlisted.retain(|page| !links.iter().any(|link| page.ends_with(link)));
    assert!(unlisted.is_empty(), "{unlisted:?}");
}

#[test]
fn every_picture_is_shown() {
    let links: Vec<_> = pages::all().iter().flat_map(|page| relative_links(&read(page))).collect();
    for entry in fs::read_dir(path("docs/pictures")).expect("a folder") {
        let name = format!("pictures/{}", entry.expect("an entry").file_name().display());
        assert!(links.iter().any(|link| link.ends_with(&name)), "no page shows {name}");
    }
}

/// Covers the commands that have no transcript, because they take long or never end.
#[test]
fn documented_commands_and_flags_exist() {
    let mut checked = 0;
    for page in pages::all() {
        let text = read(&page);
        let mut scripts = fences(&text);
        scripts.retain(|fence| ["sh", "yaml"].contains(&fence.language.as_str()));

        for line in scripts.iter().flat_map(|fence| fence.code.lines()) {
            let line = line.trim_start().trim_start_matches("- run: ");
            let Some(arguments) = line.strip_prefix("faultline ") else { continue };
            let mut words = arguments.split([' ', '=']).take_while(|word| *word != "#");
            let help = out(&[words.next().expect("a command"), "--help"], "");
            for flag in words.filter(|word| word.starts_with("--")) {
                assert!(help.contains(flag), "{}: {line}: {flag}", page.display());
            }
            checked += 1;
        }
    }
    assert!(checked > 0, "{checked}");
}
