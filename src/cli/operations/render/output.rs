//! Tells what `render` has written between two markers from what people have typed there.
//!
//! The verdict and each list item end with a seal, a comment with their number of words:
//!
//! ```markdown
//! - Ended before: n0 leads<!--words:4--> A remark starts here.
//! ```
//!
//! Unlike a checksum, the number survives a search and replace in the whole document, and it still reveals words typed
//! into the sentence. Version 0.3.0 wrote no seals, so its sentences are known by how they begin.

use std::collections::BTreeMap;
use std::ops::Range;

use pulldown_cmark::{Event, Parser, Tag};

use super::markers::{self, Damage};
use crate::document::conflicts;

/// The label of the link to the page.
pub const LABEL: &str = "Open in Faultline";

const SEAL_START: &str = "<!--words:";
const SEAL_END: &str = "-->";

/// How the list items of version 0.3.0 begin.
const UNSEALED_ITEMS: [&str; 7] = [
    "Violated at ",
    "Stuck since ",
    "Known limitation at ",
    "Known limitation, stuck since ",
    "Outside the fault model, ",
    "Ended before: ",
    "Branch “",
];

/// What version 0.3.0 wrote between the verdict and the link.
const UNSEALED_EXPECTATIONS: [&str; 3] =
    ["", "This is expected.", "This is not what the document expects."];

/// The lines from a begin marker to its end marker.
#[derive(Default)]
pub struct Output {
    /// Their indices in the document.
    pub place: Range<usize>,
    /// What precedes the begin marker on its line.
    prefix: String,
    has_conflict: bool,
    /// What `render` has written. With a merge conflict, the pieces of one side follow those of the other.
    pub pieces: Vec<Piece>,
    /// The list items of version 0.3.0, in which a remark cannot be recognised, by the index of their line.
    pub unsealed: BTreeMap<usize, String>,
    /// What people have typed, without the prefix, by the index of its line.
    pub remarks: BTreeMap<usize, String>,
}

/// A picture, verdict or list item as readers get it, so that formatters do not change it.
#[derive(Default, PartialEq)]
pub struct Piece {
    /// With single spaces between its words.
    pub text: String,
    /// Its HTML, and the address of its image.
    pub markup: String,
    /// The address of its link.
    pub link: Option<String>,
}

/// A line between the markers, or what is left of it.
#[derive(Clone, Copy)]
struct Line<'a> {
    index: usize,
    text: &'a str,
}

/// What a paragraph begins with. Lengths are in bytes.
enum Start {
    Generated(usize),
    UnsealedItem(usize),
    Edited,
    Remark,
}

/// A line of Markdown with its seal.
pub fn sealed(markdown: &str) -> String {
    format!("{markdown}{SEAL_START}{}{SEAL_END}", Piece::of(markdown).word_count())
}

impl Output {
    /// Reads the output at a place in a document. It fails if a remark cannot be separated from a sentence.
    pub fn read(document: &[&str], place: Range<usize>) -> Result<Output, Damage> {
        let prefix = markers::margin(document[place.start]);
        let body = &document[place.start + 1..place.end - 1];
        let lines = (place.start + 1..).zip(body).map(|(index, text)| {
            Some(Line { index, text: &text[markers::margin(text).len().min(prefix.len())..] })
        });
        let lines: Vec<Option<Line>> = lines.collect();

        // A conflict can cut through a wrapped sentence, so each side is read as a whole.
        let conflicts = conflicts(body.iter().copied());
        let has_conflict = !conflicts.is_empty();
        let mut output = Output { place, prefix: prefix.into(), has_conflict, ..Output::default() };
        for side in 0..=usize::from(has_conflict) {
            let mut resolved = lines.clone();
            for conflict in &conflicts {
                let others = conflict.lines.clone().filter(|at| !conflict.sides[side].contains(at));
                others.for_each(|index| resolved[index] = None);
            }
            output.add(resolved.into_iter().flatten().collect())?;
        }
        Ok(output)
    }

    /// The output in lines that `render` is about to write.
    pub fn generated(lines: &[String]) -> Output {
        let [begin, body @ .., _] = lines else { return Output::default() };
        let prefix = markers::margin(begin);
        let body = body.iter().filter(|line| !markers::is_blank(line));
        let pieces = body.map(|line| Piece::of(&line[prefix.len()..])).collect();
        Output { prefix: prefix.into(), pieces, ..Output::default() }
    }

    /// Whether it differs from a generated output only as a formatter would make it.
    pub fn reads_like(&self, new: &Output) -> bool {
        !self.has_conflict
            && self.remarks.is_empty()
            && self.prefix == new.prefix
            && self.pieces == new.pieces
    }

    /// Sorts lines into pieces and remarks.
    fn add(&mut self, mut lines: Vec<Line>) -> Result<(), Damage> {
        let has_seals = lines.iter().any(|line| line.text.contains(SEAL_START));
        let mut next = 0;
        while let Some(&Line { index, text }) = lines.get(next) {
            let paragraph = paragraph(&lines[next..]);
            let length = match Start::of(&paragraph, has_seals) {
                Start::Generated(length) => length,
                Start::UnsealedItem(length) => {
                    self.unsealed.insert(index, Piece::of(&paragraph[..length]).text);
                    length
                }
                Start::Edited => return Err(Damage::edited(index)),
                Start::Remark => {
                    if !text.trim().is_empty() {
                        self.remarks.insert(index, text.into());
                    }
                    next += 1;
                    continue;
                }
            };

            let (piece, rest) = paragraph.split_at(length);
            self.pieces.push(Piece::of(piece));
            next += piece.matches('\n').count();
            let last = lines[next].text;
            let left_over = rest.find('\n').unwrap_or(rest.len());
            lines[next].text = last[last.len() - left_over..].trim_start();
        }
        Ok(())
    }

    /// The remarks as lines of the document, with their own blank lines, and with one around them.
    pub fn remark_lines(&self, document: &[&str]) -> Vec<String> {
        let blank = self.prefix.trim_end();
        let mut lines = Vec::new();
        for (&index, remark) in &self.remarks {
            let previous = self.remarks.range(..index).next_back();
            let between = previous.map(|(previous, _)| &document[previous + 1..index]);
            let gap = between.filter(|between| between.iter().all(|line| markers::is_blank(line)));
            lines.resize(lines.len() + gap.map_or(1, <[_]>::len), blank.into());
            lines.push(format!("{}{remark}", self.prefix));
        }
        let precedes_text =
            document.get(self.place.end).is_some_and(|line| !markers::is_blank(line));
        if precedes_text && !lines.is_empty() {
            lines.push(blank.into());
        }
        lines
    }
}

/// The first line and those that continue it.
fn paragraph(lines: &[Line]) -> String {
    /// More lines than any wrapped sentence has. The bound keeps the reading of a long remark linear.
    const LINES_MAX: usize = 100;

    let continues = |line: &&Line| !line.text.trim().is_empty() && !is_item(line.text);
    let count = 1 + lines[1..].iter().take(LINES_MAX).take_while(continues).count();
    lines[..count].iter().map(|line| line.text).collect::<Vec<_>>().join("\n")
}

fn is_item(line: &str) -> bool {
    let content = line.trim_start().strip_prefix(['-', '*', '+']);
    content.is_some_and(|content| content.starts_with([' ', '\t']))
}

/// The position just after the first occurrence of `end`.
fn end_of(text: &str, end: &str) -> Option<usize> {
    Some(text.find(end)? + end.len())
}

impl Start {
    fn of(paragraph: &str, has_seals: bool) -> Start {
        let first_line = paragraph.lines().next().unwrap_or_default().trim_start();
        let is_sentence = is_item(first_line) || first_line.starts_with(['*', '_']);
        let start = if first_line.starts_with("<picture><source ") {
            Start::picture(paragraph, "</picture>")
        } else if first_line.starts_with("![") {
            Start::picture(paragraph, ".svg)")
        } else if !is_sentence {
            first_line.contains(SEAL_START).then_some(Start::Edited)
        } else if has_seals {
            Start::sealed(paragraph)
        } else if is_item(first_line) {
            Start::unsealed_item(paragraph)
        } else {
            Start::unsealed_verdict(paragraph)
        };
        start.unwrap_or(Start::Remark)
    }

    fn picture(paragraph: &str, end: &str) -> Option<Start> {
        let (picture, rest) = paragraph.split_at(end_of(paragraph, end)?);
        let rest = rest.strip_prefix("<br>").unwrap_or(rest);
        let starts = ["alt=\"Picture", "alt=\"Animation", "![Picture", "![Animation"];
        let first_line = picture.lines().next()?;
        let is_ours = starts.iter().any(|start| first_line.contains(start))
            && picture.contains("-pictures/")
            && picture.contains("-light.svg");
        is_ours.then_some(Start::Generated(paragraph.len() - rest.len()))
    }

    fn sealed(paragraph: &str) -> Option<Start> {
        let (sentence, seal) = paragraph.split_once(SEAL_START)?;
        let (count, rest) = seal.split_once(SEAL_END)?;
        let is_intact = count.parse() == Ok(Piece::of(sentence).word_count());
        Some(if is_intact { Start::Generated(paragraph.len() - rest.len()) } else { Start::Edited })
    }

    fn unsealed_item(paragraph: &str) -> Option<Start> {
        // A formatter indents the lines that it wraps.
        let mut line_ends = paragraph.match_indices('\n').map(|(offset, _)| offset);
        let end = line_ends.find(|offset| !paragraph[offset + 1..].starts_with([' ', '\t']));
        let item = &paragraph[..end.unwrap_or(paragraph.len())];

        let text = Piece::of(item).text;
        let is_ours =
            UNSEALED_ITEMS.iter().any(|start| text.starts_with(start)) && text.contains(": ");
        is_ours.then_some(Start::UnsealedItem(item.len()))
    }

    fn unsealed_verdict(paragraph: &str) -> Option<Start> {
        let address = end_of(paragraph, "Faultline](")?;
        let length = address + end_of(&paragraph[address..], ")")?;
        let text = Piece::of(&paragraph[..length]).text;
        let (_, expectation) = text.strip_suffix(LABEL)?.split_once(". ")?;
        let is_intact = UNSEALED_EXPECTATIONS.contains(&expectation.trim());
        Some(if is_intact { Start::Generated(length) } else { Start::Edited })
    }
}

impl Piece {
    fn of(markdown: &str) -> Piece {
        let mut piece = Piece::default();
        for event in Parser::new(markdown.trim_start()) {
            match event {
                Event::Text(text) | Event::Code(text) => piece.text += &text,
                Event::SoftBreak | Event::HardBreak => piece.text.push(' '),
                Event::Html(markup)
                | Event::InlineHtml(markup)
                | Event::Start(Tag::Image { dest_url: markup, .. }) => piece.markup += &markup,
                Event::Start(Tag::Link { dest_url, .. }) => piece.link = Some(dest_url.to_string()),
                _ => {}
            }
        }
        piece.text = piece.text.split_whitespace().collect::<Vec<_>>().join(" ");
        piece
    }

    /// In the scripts of East Asia, which need no spaces, each character counts.
    fn word_count(&self) -> usize {
        let stands_alone = |c: char| c >= '\u{2e80}';
        let words =
            self.text.split(|c| c == ' ' || stands_alone(c)).filter(|word| !word.is_empty());
        words.count() + self.text.matches(stands_alone).count()
    }
}
