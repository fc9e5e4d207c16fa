//! Reads the Markdown of the patterns' documentation: headings, paragraphs, lists, fenced blocks,
//! and strong, emphasized and literal text.
//!
//! `pulldown-cmark` parses it. Everything else is kept as it is written, so the result contains no links
//! and no HTML; the caller draws it as text.

use pulldown_cmark::{Event, Parser, Tag, TagEnd};
use scenario::stories::{Piece, pieces};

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

/// Appends the blocks of a text without fences. Blocks do not nest, so the outermost one takes all text within it.
fn prose(text: &str, blocks: &mut Vec<Block>) {
    let mut events = Parser::new(text).into_offset_iter();
    let mut spans = Vec::new();
    let mut styles = Vec::new();
    let mut depth = 0;

    while let Some((event, range)) = events.next() {
        let style = styles.last().copied().unwrap_or(InlineStyle::Plain);
        match event {
            Event::Text(words) => push(&mut spans, style, &words),
            Event::Code(code) => push(&mut spans, InlineStyle::Literal, &code),
            Event::SoftBreak | Event::HardBreak => push(&mut spans, style, " "),
            Event::Start(Tag::Strong) => styles.push(InlineStyle::Strong),
            Event::Start(Tag::Emphasis) => styles.push(InlineStyle::Emphasized),
            Event::End(TagEnd::Strong | TagEnd::Emphasis) => _ = styles.pop(),
            Event::Start(Tag::List(None)) if depth == 0 => blocks.push(Block::List(Vec::new())),
            Event::Start(
                Tag::Paragraph
                | Tag::Heading { .. }
                | Tag::BlockQuote(_)
                | Tag::Item
                | Tag::List(None),
            ) => {
                depth += 1;
                if !spans.last().is_none_or(|span: &Inline| span.text.ends_with(' ')) {
                    push(&mut spans, style, " ");
                }
            }
            Event::End(_) if depth == 0 => {}
            Event::End(_) if depth > 1 => depth -= 1,
            Event::End(end) => {
                depth = 0;
                let spans = std::mem::take(&mut spans);
                match (end, blocks.last_mut()) {
                    (TagEnd::Item, Some(Block::List(items))) => items.push(spans),
                    (TagEnd::Heading(level), _) => {
                        blocks.push(Block::Heading(level as usize, spans))
                    }
                    (TagEnd::BlockQuote(_), _) => blocks.push(Block::Lesson(spans)),
                    _ => blocks.push(Block::Paragraph(spans)),
                }
            }
            unknown => {
                // Its source stands for all events up to its end.
                let mut open = usize::from(matches!(unknown, Event::Start(_)));
                while open > 0
                    && let Some((inner, _)) = events.next()
                {
                    open += usize::from(matches!(inner, Event::Start(_)));
                    open -= usize::from(matches!(inner, Event::End(_)));
                }
                let lines: Vec<&str> = text[range].lines().map(str::trim).collect();
                push(&mut spans, style, lines.join(" ").trim_end());
            }
        }

        // Only an unknown block leaves text outside the known ones.
        if depth == 0 && !spans.is_empty() {
            blocks.push(Block::Paragraph(std::mem::take(&mut spans)));
        }
    }
}

fn push(spans: &mut Vec<Inline>, look: InlineStyle, text: &str) {
    match spans.last_mut() {
        Some(last) if last.look == look => last.text += text,
        _ => spans.push(Inline { look, text: text.into() }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn plain(text: &str) -> Inline {
        Inline { look: InlineStyle::Plain, text: text.into() }
    }

    fn spans(text: &str) -> Vec<Inline> {
        match read(text).pop() {
            Some(Block::Paragraph(spans)) => spans,
            other => panic!("{other:?} is not a paragraph"),
        }
    }

    #[test]
    fn the_outermost_block_takes_the_text_of_those_within_it() {
        assert_eq!(
            read("> a\n> b\n>\n> c\n\n* d\n  * e\n\n* f\n\n1. g\n2. h"),
            [
                Block::Lesson(vec![plain("a b c")]),
                Block::List(vec![vec![plain("d e")], vec![plain("f")]]),
                Block::Paragraph(vec![plain("1. g 2. h")]),
            ]
        );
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
            assert_eq!(stars, doc.matches("\\*").count(), "{id}: a mark is shown as text");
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
