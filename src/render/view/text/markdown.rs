//! Parses the Markdown of the patterns' documentation: headings, paragraphs, lists, fenced blocks,
//! and strong, emphasized and literal text.
//!
//! Everything else is plain text. The result contains no HTML; the caller draws it as text.

use scenario::stories::{Piece, pieces};

pub use crate::compat::markdown::*;

/// A block of a document.
#[derive(Debug, PartialEq, Eq)]
pub enum Block {
    /// A heading: its level from 1, and its text.
    Heading(usize, Vec<Inline>),
    /// A paragraph.
    Paragraph(Vec<Inline>),
    /// A list of items.
    List(Vec<Vec<Inline>>),
    /// A quotation: the lesson of the story above it.
    Lesson(Vec<Inline>),
    /// The text of a scenario.
    Story(String),
    /// Another fenced block.
    Literal(String),
}

/// A text with one style.
#[derive(Debug, PartialEq, Eq)]
pub struct Inline {
    /// Its style.
    pub look: InlineStyle,
    /// The text.
    pub text: String,
}

/// The style of a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InlineStyle {
    /// Plain text.
    Plain,
    /// `**Strong**`.
    Strong,
    /// `*Emphasized*`.
    Emphasized,
    /// `` `literal` ``.
    Literal,
}

/// The markers around text of another style, the longer ones first.
const MARKS: [(&str, InlineStyle); 3] =
    [("**", InlineStyle::Strong), ("*", InlineStyle::Emphasized), ("`", InlineStyle::Literal)];

/// An escaped star.
const STAR: &str = "\\*";

/// Parses a document.
pub fn read(document: &str) -> Vec<Block> {
    let mut blocks = Vec::new();
    for piece in pieces(document) {
        match piece {
            Piece { language: None, text, .. } => prose(&text, &mut blocks),
            piece if piece.is_story() => blocks.push(Block::Story(piece.text)),
            // It declares controls, and is not for readers.
            Piece { language: Some(scenario::sandbox::ID), .. } => {}
            Piece { text, .. } => blocks.push(Block::Literal(text)),
        }
    }
    blocks
}

fn prose(text: &str, blocks: &mut Vec<Block>) {
    let mut lines = text.lines().peekable();
    while let Some(line) = lines.next() {
        let line = line.trim();
        if line.is_empty() {
            continue;
        }
        let words = line.trim_start_matches('#');
        let depth = line.len() - words.len();
        if depth > 0 && words.starts_with(' ') {
            blocks.push(Block::Heading(depth, spans(words.trim())));
            continue;
        }
        if let Some(words) = line.strip_prefix("> ") {
            let mut whole: String = words.into();
            while let Some(next) = lines.next_if(|next| next.starts_with("> ")) {
                whole += &next[1..];
            }
            blocks.push(Block::Lesson(spans(&whole)));
            continue;
        }
        let item = item(line);
        // A paragraph or an item continues until another block begins.
        let mut whole: String = item.unwrap_or(line).into();
        while let Some(next) = lines.next_if(|next| goes_on(next)) {
            whole.push(' ');
            whole += next.trim();
        }
        let words = spans(&whole);
        match (item, blocks.last_mut()) {
            (Some(_), Some(Block::List(items))) => items.push(words),
            (Some(_), _) => blocks.push(Block::List(vec![words])),
            (None, _) => blocks.push(Block::Paragraph(words)),
        }
    }
}

fn goes_on(line: &str) -> bool {
    let line = line.trim();
    !line.is_empty() && item(line).is_none() && !line.starts_with('#')
}

fn item(line: &str) -> Option<&str> {
    line.strip_prefix("* ").or_else(|| line.strip_prefix("- "))
}

/// The styled parts of a line.
fn spans(text: &str) -> Vec<Inline> {
    let mut spans: Vec<Inline> = Vec::new();
    let mut rest = text;
    while let Some(first) = rest.chars().next() {
        if let Some(after) = rest.strip_prefix(STAR) {
            push(&mut spans, InlineStyle::Plain, "*");
            rest = after;
            continue;
        }
        let marked = MARKS.iter().find_map(|(mark, look)| Some((enclosed(rest, mark)?, *look)));
        let (text, look, after) = match marked {
            Some(((inside, after), look)) => (inside, look, after),
            None => (&rest[..first.len_utf8()], InlineStyle::Plain, &rest[first.len_utf8()..]),
        };
        push(&mut spans, look, text);
        rest = after;
    }
    spans
}

fn push(spans: &mut Vec<Inline>, look: InlineStyle, text: &str) {
    match spans.last_mut() {
        Some(last) if look == InlineStyle::Plain && last.look == look => last.text += text,
        _ if look == InlineStyle::Literal => spans.push(Inline { look, text: text.into() }),
        _ => spans.push(Inline { look, text: text.replace(STAR, "*") }),
    }
}

/// The text between a marker at the start and the next such marker, and the rest. A marker next to
/// a space is plain text.
fn enclosed<'a>(text: &'a str, mark: &str) -> Option<(&'a str, &'a str)> {
    let text = text.strip_prefix(mark)?;
    let ends = text.match_indices(mark).map(|(at, _)| at);
    let end = ends.into_iter().find(|at| !text[..*at].ends_with('\\'))?;
    let (inside, after) = (&text[..end], &text[end + mark.len()..]);
    let tight = !inside.is_empty() && inside.trim() == inside;
    tight.then_some((inside, after))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn plain(text: &str) -> Inline {
        Inline { look: InlineStyle::Plain, text: text.into() }
    }

    #[test]
    fn blocks_are_distinguished() {
        let read =
            read("# What\nOne\ntwo.\n\n* a\n  b\n* c\n\n## More\n\n```faultline\nx\n```\nEnd");
        assert_eq!(
            read,
            [
                Block::Heading(1, vec![plain("What")]),
                Block::Paragraph(vec![plain("One two.")]),
                Block::List(vec![vec![plain("a b")], vec![plain("c")]]),
                Block::Heading(2, vec![plain("More")]),
                Block::Story("x\n".into()),
                Block::Paragraph(vec![plain("End")]),
            ]
        );
    }

    #[test]
    fn styles_are_distinguished() {
        let looked = spans("a **b c** *d* `*e*` 2 * 3 * 4");
        let of = |look, text: &str| Inline { look, text: text.into() };
        assert_eq!(
            looked,
            [
                plain("a "),
                of(InlineStyle::Strong, "b c"),
                plain(" "),
                of(InlineStyle::Emphasized, "d"),
                plain(" "),
                of(InlineStyle::Literal, "*e*"),
                plain(" 2 * 3 * 4"),
            ]
        );
    }

    #[test]
    fn a_star_can_be_meant() {
        let title = Inline { look: InlineStyle::Emphasized, text: "The R* System".into() };
        assert_eq!(spans(r"*The R\* System*, 5 \*"), [title, plain(", 5 *")]);
    }

    #[test]
    fn what_is_not_known_stays_text() {
        for text in
            ["<img src=x onerror=alert(1)>", "[a](javascript:b)", "| a | b |", "**", "a*b", "#1"]
        {
            let paragraph = Block::Paragraph(vec![plain(text)]);
            assert_eq!(read(text), [paragraph], "{text}");
        }
    }

    /// The complete text of a document.
    fn shown(blocks: &[Block]) -> (String, Vec<&Inline>) {
        let mut spans = Vec::new();
        let mut literal = String::new();
        for block in blocks {
            match block {
                Block::Heading(_, words) | Block::Paragraph(words) | Block::Lesson(words) => {
                    spans.extend(words);
                }
                Block::List(items) => spans.extend(items.iter().flatten()),
                Block::Story(text) | Block::Literal(text) => literal += text,
            }
        }
        (literal, spans)
    }

    #[test]
    fn nothing_in_the_documentation_of_any_pattern_is_left_unread() {
        for entry in catalogue::ALL {
            let (id, doc) = (entry.info.id, entry.info.doc);
            let blocks = read(doc);
            let doc = doc.split_once("```sandbox").map_or(doc, |(before, _)| before);
            let (literal, spans) = shown(&blocks);
            let mut stars = 0;
            for span in spans.iter().filter(|it| it.look != InlineStyle::Literal) {
                let marks = span.text.contains(['`', '#', '|', '<', '[']);
                stars += span.text.matches('*').count();
                assert!(!marks, "{id}: a mark is shown as text: {:?}", span.text);
            }
            assert_eq!(stars, doc.matches(STAR).count(), "{id}: a mark is shown as text");
            // All letters are kept in order; only the markers are removed.
            let letters = |text: &str| text.chars().filter(|it| it.is_alphanumeric()).count();
            let letters_in: usize = spans.iter().map(|it| letters(&it.text)).sum();
            let fences =
                doc.lines().filter(|it| it.starts_with("```faultline")).map(letters).sum::<usize>();
            assert_eq!(letters_in + letters(&literal) + fences, letters(doc), "{id}");
            assert!(blocks.iter().any(|it| matches!(it, Block::Story(_))), "{id}");
        }
    }
}
