//! Replaces whole lines of a file, and keeps all its other bytes: encoding, byte-order mark and line endings.

use std::ops::Range;

use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE};

/// New lines in place of old ones, which are counted from 0. Lines can be inserted anywhere but before the first.
pub struct Edit {
    pub old: Range<usize>,
    pub new: Vec<String>,
}

/// New text for a file in this encoding.
fn encode(text: &str, encoding: &Encoding) -> Vec<u8> {
    // `encoding_rs` does not write UTF-16.
    if encoding == UTF_16LE {
        text.encode_utf16().flat_map(u16::to_le_bytes).collect()
    } else if encoding == UTF_16BE {
        text.encode_utf16().flat_map(u16::to_be_bytes).collect()
    } else if encoding == UTF_8 {
        text.into()
    } else {
        // Any other encoding is a guess. Character references are right even if it is wrong.
        let ascii = |c: char| if c.is_ascii() { c.into() } else { format!("&#{};", u32::from(c)) };
        text.chars().map(ascii).collect::<String>().into()
    }
}

/// A file as lines.
pub struct Lines<'a> {
    encoding: &'static Encoding,
    byte_order_mark: &'a [u8],
    /// The content and the ending of each line. Only the last one has no ending.
    lines: Vec<(&'a [u8], &'a [u8])>,
}

impl<'a> Lines<'a> {
    pub fn of(bytes: &'a [u8]) -> Lines<'a> {
        let encoding = scenario::encoding::of(bytes);
        let mark = Encoding::for_bom(bytes).map_or(0, |(_, length)| length);
        let endings = ["\r\n", "\n", "\r"].map(|ending| encode(ending, encoding));
        let (mut lines, mut start, mut at) = (Vec::new(), mark, mark);
        while at < bytes.len() {
            if let Some(ending) = endings.iter().find(|it| bytes[at..].starts_with(it)) {
                lines.push((&bytes[start..at], &bytes[at..at + ending.len()]));
                at += ending.len();
                start = at;
            } else {
                at += endings[1].len();
            }
        }
        lines.push((&bytes[start..], &[]));
        Lines { encoding, byte_order_mark: &bytes[..mark], lines }
    }

    /// Whether an edit changes more than blank lines, which formatters of Markdown add and remove.
    pub fn is_changed_by(&self, edit: &Edit) -> bool {
        let has_text = |line: &&[u8]| !line.iter().all(|it| b"> \t\0".contains(it));
        let new: Vec<_> = edit.new.iter().map(|line| encode(line, self.encoding)).collect();
        let old = self.lines[edit.old.clone()].iter().map(|(content, _)| *content);
        old.filter(has_text).ne(new.iter().map(Vec::as_slice).filter(has_text))
    }

    /// The file after edits that are in order and do not overlap. New lines end like the line before them.
    pub fn edited(&self, edits: &[Edit]) -> Vec<u8> {
        let owned = |(content, ending): &(&[u8], &'a [u8])| (content.to_vec(), *ending);
        let (mut lines, mut kept) = (Vec::new(), 0);
        for Edit { old, new } in edits {
            lines.extend(self.lines[kept..old.start].iter().map(owned));
            lines.extend(new.iter().map(|line| (encode(line, self.encoding), &[][..])));
            kept = old.end;
        }
        lines.extend(self.lines[kept..].iter().map(owned));
        let mut bytes = self.byte_order_mark.to_vec();
        let (count, mut latest) = (lines.len(), self.lines[0].1);
        for (number, (content, ending)) in (1..).zip(lines) {
            bytes.extend(content);
            if !ending.is_empty() {
                latest = ending;
            }
            if number < count {
                bytes.extend(latest);
            }
        }
        bytes
    }
}
