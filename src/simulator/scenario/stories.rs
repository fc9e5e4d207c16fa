//! Stories: the scenarios in the `faultline` code blocks of a pattern's documentation.
//!
//! The page offers stories, and the tests run them.

use super::{Scenario, ScriptError, opening, script, titles};
use commonmark::Fence;
use run::entry::Entry;

/// The language of a story's fence.
const LANGUAGE: &str = "faultline";

fn story_fences(document: &str) -> impl Iterator<Item = Fence<'_>> {
    commonmark::fences(document).into_iter().filter(|fence| fence.language() == LANGUAGE)
}

/// Parses all stories of a document. Errors have the line numbers of the document.
pub fn stories(
    document: &str,
    catalog: &'static [&'static Entry],
) -> impl Iterator<Item = Result<Scenario, ScriptError>> {
    story_fences(document).map(move |fence| {
        Scenario::parse(&fence.text, catalog)
            .map_err(|error| ScriptError { line: error.line + fence.line, ..error })
    })
}

/// The opening story if it is one of this pattern, and then those of its document whose text is wanted.
pub fn selected(entry: &'static Entry, is_wanted: &dyn Fn(&str) -> bool) -> Vec<Scenario> {
    let fences = story_fences(entry.info.doc).filter(|fence| is_wanted(&fence.text));
    let documented = fences.filter_map(|fence| script::parse(&fence.text, &[entry]).ok());
    opening_of(entry).into_iter().chain(documented).collect()
}

pub(crate) fn opening_of(entry: &'static Entry) -> Option<Scenario> {
    (entry.info.id == opening::PATTERN).then(|| opening::scenario(entry))
}

/// Whether a scenario has the title of one of its pattern's stories, but another run.
pub fn is_edited(scenario: &Scenario, catalog: &'static [&'static Entry]) -> bool {
    let documented = stories(scenario.pattern.info.doc, catalog).flatten();
    let mut stories = documented.chain(opening_of(scenario.pattern));
    let story = stories.find(|it| it.title == scenario.title);
    story.is_some_and(|story| titles::is_overtaken(&story, scenario))
}

/// The lesson of a story: the quotation below its block.
pub fn lesson(document: &str, title: &str) -> Option<String> {
    let is_title = |line: &str| line.strip_prefix("title ") == Some(title);
    let story = story_fences(document).find(|fence| fence.text.lines().any(is_title))?;

    let below = commonmark::lines(document[story.range.end..].trim_start());
    let lines: Vec<&str> = below.map_while(|line| line.strip_prefix("> ")).collect();
    (!lines.is_empty()).then(|| lines.join(" "))
}

/// What the opening fence of a story says after its language, such as `id=late-write breaks fix=rejected`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Attributes<'a> {
    /// The story's permanent name among those of its pattern; empty if it has none.
    pub id: &'a str,
    /// Which of the pattern's three main stories it is.
    pub role: Option<StoryRole>,
    /// The id of the story with its remedy.
    pub fix: Option<&'a str>,
    /// Whether it is about the order of a few messages.
    pub is_race: bool,
    /// Whether it runs a flawed listing that textbooks and blogs hand on.
    pub is_listing: bool,
}

/// The three main stories of a pattern.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StoryRole {
    /// The plain case.
    Works,
    /// The failure that textbooks tell of.
    Breaks,
    /// The same trouble with its remedy.
    Fixed,
}

/// The attributes of all stories of a document, in the order of [`stories`].
pub fn attributes(document: &str) -> Vec<Attributes<'_>> {
    let attributes = story_fences(document).map(|fence| {
        let mut attributes = Attributes::default();
        for word in fence.info.split_whitespace() {
            match word.split_once('=').unwrap_or((word, "")) {
                ("id", id) => attributes.id = id,
                ("fix", id) => attributes.fix = Some(id),
                ("works", _) => attributes.role = Some(StoryRole::Works),
                ("breaks", _) => attributes.role = Some(StoryRole::Breaks),
                ("fixed", _) => attributes.role = Some(StoryRole::Fixed),
                ("race", _) => attributes.is_race = true,
                ("listing", _) => attributes.is_listing = true,
                _ => {}
            }
        }
        attributes
    });
    attributes.collect()
}

/// A part of a document: text, or a fenced block.
#[derive(Debug, PartialEq, Eq)]
pub struct Piece<'a> {
    /// The line number of the opening fence; for text, the line before it.
    pub line: u32,
    /// The language of the block; `None` for text.
    pub language: Option<&'a str>,
    /// Its lines, without the fences.
    pub text: String,
}

impl Piece<'_> {
    /// Whether it is a scenario.
    pub fn is_story(&self) -> bool {
        self.language == Some(LANGUAGE)
    }
}

/// Splits a document into its parts.
pub fn pieces(document: &str) -> Vec<Piece<'_>> {
    let lines: Vec<&str> = commonmark::lines(document).collect();
    let prose = |from: u32, to: usize| {
        let text = lines.iter().take(to).skip(from as usize).flat_map(|line| [line, "\n"]);
        Piece { line: from, language: None, text: text.collect() }
    };

    let mut pieces = Vec::new();
    let mut last_line = 0;
    for fence in commonmark::fences(document) {
        pieces.push(prose(last_line, fence.line as usize - 1));
        last_line = fence.last_line();
        pieces.push(Piece { line: fence.line, language: Some(fence.language()), text: fence.text });
    }
    pieces.push(prose(last_line, lines.len()));

    pieces.retain(|piece| piece.language.is_some() || !piece.text.trim().is_empty());
    pieces
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_blocks_of_the_language_are_stories() {
        let document = "# Raft\n\n```faultline\nfaultline 1\npattern raft\n```\nProse ```x```.\n\
                        ````text\n```faultline\nno\n```\n````\n``` faultline\nfaultline 1\n";
        let piece = |line, language, text: &str| Piece { line, language, text: text.into() };
        assert_eq!(
            pieces(document),
            [
                piece(0, None, "# Raft\n\n"),
                piece(3, Some("faultline"), "faultline 1\npattern raft\n"),
                piece(6, None, "Prose ```x```.\n"),
                piece(8, Some("text"), "```faultline\nno\n```\n"),
                piece(13, Some("faultline"), "faultline 1\n"),
            ]
        );
    }

    #[test]
    fn the_lesson_of_a_story_is_the_quotation_below_it() {
        let document = "```faultline\nfaultline 1\ntitle A\npattern raft\n```\n\n> One sentence,\n\
                        > two lines.\n\nProse.\n\n```faultline\nfaultline 1\ntitle B\n```\n\nMore.\n";
        assert_eq!(lesson(document, "A").as_deref(), Some("One sentence, two lines."));
        assert_eq!(lesson(document, "B"), None);
        assert_eq!(lesson(document, "C"), None);
    }

    #[test]
    fn stories_read_the_same_with_any_line_ending() {
        for entry in catalogue::ALL {
            let original = entry.info.doc;
            for ending in ["\r\n", "\r"] {
                let saved = original.lines().collect::<Vec<_>>().join(ending);
                assert_eq!(pieces(&saved), pieces(original));
                assert_eq!(attributes(&saved), attributes(original));

                for story in stories(&saved, catalogue::ALL) {
                    let title = story.expect("a story").title;
                    let expected = lesson(original, &title).expect("a lesson");
                    assert_eq!(lesson(&saved, &title), Some(expected));
                }
            }
        }
    }

    #[test]
    fn a_fence_can_have_attributes() {
        let document = "```faultline id=late breaks fix=fenced race listing\nx\n```\n```text id=no\n```\n```faultline\ny\n```\n";
        let late = Attributes {
            id: "late",
            role: Some(StoryRole::Breaks),
            fix: Some("fenced"),
            is_race: true,
            is_listing: true,
        };
        assert_eq!(attributes(document), [late, Attributes::default()]);
    }

    #[test]
    fn mistakes_are_placed_in_the_document() {
        let document = "Prose.\n\n```faultline\nfaultline 1\n  patern x\n```\n";
        let error = stories(document, &[]).next().expect("one story").expect_err("a mistake");
        assert_eq!((error.line, error.column), (5, 3));
    }
}
