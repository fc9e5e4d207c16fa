//! Replaces whole lines of a file, and keeps all its other bytes: encoding, byte-order mark and line endings.

use std::ops::Range;

/// New lines in place of old ones, which are counted from 0. Lines can be inserted anywhere but before the first.
pub struct Edit {
    pub old: Range<usize>,
    pub new: Vec<String>,
}

/// How a file that [`scenario::encoding::decode`] accepts is encoded.
#[derive(Clone, Copy)]
enum Encoding {
    Utf8,
    /// UTF-16, with the function for its byte order.
    Utf16(fn(u16) -> [u8; 2]),
    /// An encoding of which only ASCII is certain. Other characters are written as character references.
    Legacy,
}

impl Encoding {
    fn of(bytes: &[u8]) -> Encoding {
        match bytes {
            [0xff, 0xfe, ..] | [1..0x80, 0, _, 0, ..] => Encoding::Utf16(u16::to_le_bytes),
            [0xfe, 0xff, ..] | [0, 1..0x80, 0, _, ..] => Encoding::Utf16(u16::to_be_bytes),
            _ if str::from_utf8(bytes).is_ok() => Encoding::Utf8,
            _ => Encoding::Legacy,
        }
    }

    fn encode(self, text: &str) -> Vec<u8> {
        let ascii = |c: char| if c.is_ascii() { c.into() } else { format!("&#{};", u32::from(c)) };
        match self {
            Encoding::Utf8 => text.into(),
            Encoding::Utf16(unit) => text.encode_utf16().flat_map(unit).collect(),
            Encoding::Legacy => text.chars().map(ascii).collect::<String>().into(),
        }
    }
}

/// A file as lines.
pub struct Lines<'a> {
    encoding: Encoding,
    byte_order_mark: &'a [u8],
    /// The content and the ending of each line. Only the last one has no ending.
    lines: Vec<(&'a [u8], &'a [u8])>,
}

impl<'a> Lines<'a> {
    pub fn of(bytes: &'a [u8]) -> Lines<'a> {
        let encoding = Encoding::of(bytes);
        let marks: [&[u8]; 3] = [b"\xef\xbb\xbf", b"\xff\xfe", b"\xfe\xff"];
        let mark = marks.iter().find(|it| bytes.starts_with(it)).map_or(0, |it| it.len());
        let endings = ["\r\n", "\n", "\r"].map(|it| encoding.encode(it));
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
        let new: Vec<_> = edit.new.iter().map(|it| self.encoding.encode(it)).collect();
        let old = self.lines[edit.old.clone()].iter().map(|(content, _)| *content);
        old.filter(has_text).ne(new.iter().map(Vec::as_slice).filter(has_text))
    }

    /// The file after edits that are in order and do not overlap. New lines end like the line before them.
    pub fn edited(&self, edits: &[Edit]) -> Vec<u8> {
        let owned = |(content, ending): &(&[u8], &'a [u8])| (content.to_vec(), *ending);
        let (mut lines, mut kept) = (Vec::new(), 0);
        for Edit { old, new } in edits {
            lines.extend(self.lines[kept..old.start].iter().map(owned));
            lines.extend(new.iter().map(|it| (self.encoding.encode(it), &[][..])));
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
