//! Reads text that the user gives to the page: a file or a pasted text.
//!
//! It accepts a scenario, a scenario within other text (such as a fenced block in Markdown), a link
//! to one, or a downloaded saved value. For anything else it returns one error. This module uses no
//! browser.

use super::{convert, file, format};
use crate::share::link::{self as share, Opened};
use scenario::address::Address;
use scenario::link;
use scenario::salvage::{is_wrapped_link, salvage};

/// Opens a text; the error says why it cannot be opened.
pub fn open(text: &str) -> Result<Opened, String> {
    let text = text.trim();
    if let Some(fragment) = link_in(text) {
        return share::open(fragment);
    }
    if format::is_encoded(text) {
        return convert::open(&format::decode(text)?);
    }
    convert::open(&file::read(block(text)))
}

/// Whether a text is meant for the page: it looks like a scenario, a link or a saved value,
/// valid or not.
pub fn is_meant(text: &str) -> bool {
    let text = text.trim();
    link_in(text).is_some() || format::is_encoded(text) || text.lines().any(opens)
}

/// The fragment of a link, if the text is a link and nothing else.
fn link_in(text: &str) -> Option<&str> {
    let is_alone = !text.contains(char::is_whitespace) || is_wrapped_link(text);
    let received = link::fragment(text).filter(|_| is_alone)?;
    let fragment = &salvage(received).fragment;
    let is_story = |it: Address| catalogue::CARDS.iter().any(|card| card.id == it.pattern);
    let begins =
        fragment.starts_with("#faultline") || Address::read(fragment).is_some_and(is_story);
    (begins || fragment[1..].starts_with(|c: char| c.is_ascii_digit())).then_some(received)
}

/// The scenario within a text: from its first line to the end of its fenced block. If there is no
/// such line, the whole text is returned, whose first line is then reported as wrong.
fn block(text: &str) -> &str {
    let lines = || text.split_inclusive('\n');
    let start: usize = lines().take_while(|line| !opens(line)).map(str::len).sum();
    if start == text.len() {
        return text;
    }
    let comments = |line: &str| line.trim().is_empty() || line.trim_start().starts_with('#');
    if lines().take_while(|line| !opens(line)).all(comments) {
        // A file that begins with other text is parsed as a whole, so that errors have its line
        // numbers.
        return text;
    }
    let rest = &text[start..];
    // A pasted excerpt may lack the opening fence, so any fence ends the scenario.
    let is_content = |line: &&str| commonmark::opening(line).is_none();
    let length: usize = rest.split_inclusive('\n').take_while(is_content).map(str::len).sum();
    &rest[..length]
}

/// Whether a line is the first of a scenario, and not a command line in a document.
fn opens(line: &str) -> bool {
    let version = line.trim_start().strip_prefix("faultline ");
    version.is_some_and(|it| it.trim_start().starts_with(|c: char| c.is_ascii_digit()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::link_to;
    use kernel::time::Time;

    const RAFT: &str = "faultline 1\ntitle A test\npattern raft\nseed 1\nuntil 3s\n";

    fn title(text: &str) -> Result<String, String> {
        open(text).map(|opened| opened.session.document().title.clone())
    }

    #[test]
    fn a_scenario_is_taken_bare_in_a_block_and_as_a_link() {
        let packed = link_to(RAFT);
        let fenced = format!("# A review\n\nSee:\n\n```faultline\n{RAFT}```\n\nAnd so on.\n");
        let tildes = fenced.replace("```", "~~~").replace('\n', "\r\n");
        let commented = format!("# Ours\n\n{RAFT}");
        let linked = format!("https://example.org/faultline/{packed}\n");
        let wrapped = format!("<{}\r\n> {}>.", &linked[..50], linked[50..].trim_end());
        for text in [RAFT, &fenced, &tildes, &commented, &linked, &packed, &wrapped] {
            assert_eq!(title(text).as_deref(), Ok("A test"), "{text}");
            assert!(is_meant(text), "{text}");
        }
    }

    #[test]
    fn a_file_opens_where_its_cursor_was() {
        let opened = open(&format!("{RAFT}# at 1.5s in trunk\n")).expect("a scenario");
        assert_eq!(opened.session.now(), Time(1_500_000));
    }

    #[test]
    fn a_saved_value_that_was_downloaded_is_opened() {
        let value = format::encode(&file::read(&format!("{RAFT}# at 1.5s in trunk\n")));
        assert!(is_meant(&value));
        let opened = open(&format!("{value}\n")).expect("a saved value");
        assert_eq!(opened.session.now(), Time(1_500_000));
    }

    #[test]
    fn anything_else_gives_a_sentence_and_no_panic() {
        for text in
            ["", "\u{0}\u{1}\u{fffd}PNG", "https://example.org/#top", "{\"a\": 1}", "```\n```"]
        {
            assert!(!is_meant(text), "{text}");
            assert!(title(text).is_err_and(|it| it.starts_with("Line 1")), "{text}");
        }
        assert!(
            title("faultline 1\npattern raft\nat 1s crash n99\n")
                .is_err_and(|it| it.starts_with("Line 3"))
        );
        assert!(
            title("# Ours\nfaultline 1\npattern rift\n").is_err_and(|it| it.starts_with("Line 3"))
        );
        let newer = "{\"faultline_saved\":5,\"edited_ms\":1}";
        assert!(is_meant(newer) && title(newer).is_err_and(|it| it.contains("newer version")));
        assert!(title("https://example.org/#1abcz").is_err_and(|it| it.contains("link")));
        let long = format!("{RAFT}{}", "# more\n".repeat(100_000));
        assert!(title(&long).is_err_and(|it| it.contains("256 kB")));
    }
}
