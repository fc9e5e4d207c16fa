//! The documentation of a released type whose pattern has since gained options.
//!
//! Both share one `doc.md`. A fence whose last attribute is `options` needs what the released type lacks. In that
//! type's copy it becomes a plain `text` fence, so the prose around it still makes sense, but it is not a story.

/// The declaration `$info` with only the stories that need no option.
#[macro_export]
macro_rules! without_options {
    ($info:expr) => {{
        // The page never runs a released type, and would only carry a second copy.
        #[cfg(target_arch = "wasm32")]
        const DOC: &str = $info.doc;
        #[cfg(not(target_arch = "wasm32"))]
        const DOC: &str = {
            const COPY: $crate::released_doc::Released<{ $info.doc.len() }> =
                $crate::released_doc::Released::of($info.doc);
            COPY.text()
        };
        &::pattern::declare::Info { doc: DOC, ..$info }
    }};
}

const FENCE: &[u8] = b"```";
const MARK: &[u8] = b" options\n";
const PLAIN_FENCE: &[u8] = b"```text\n";

/// A document with its marked fences replaced, made at compile time. `CAPACITY` is the length of the original.
pub struct Released<const CAPACITY: usize> {
    bytes: [u8; CAPACITY],
    length: usize,
}

impl<const CAPACITY: usize> Released<CAPACITY> {
    /// Copies a document, line by line.
    pub const fn of(document: &str) -> Self {
        let mut copy = Released { bytes: [0; CAPACITY], length: 0 };
        let mut rest = document.as_bytes();
        while !rest.is_empty() {
            let mut end = 1;
            while end < rest.len() && rest[end - 1] != b'\n' {
                end += 1;
            }

            let (line, following) = rest.split_at(end);
            copy.push(if is_marked(line) { PLAIN_FENCE } else { line });
            rest = following;
        }
        copy
    }

    /// The text of the copy.
    pub const fn text(&self) -> &str {
        pattern::doc::text(self.bytes.split_at(self.length).0)
    }

    const fn push(&mut self, line: &[u8]) {
        let free = self.bytes.split_at_mut(self.length).1;
        free.split_at_mut(line.len()).0.copy_from_slice(line);
        self.length += line.len();
    }
}

const fn is_marked(line: &[u8]) -> bool {
    line.len() > FENCE.len() + MARK.len()
        && has_at(line, 0, FENCE)
        && has_at(line, line.len() - MARK.len(), MARK)
}

/// Slices cannot be compared in constants yet.
const fn has_at(line: &[u8], start: usize, part: &[u8]) -> bool {
    let mut index = 0;
    while index < part.len() && line[start + index] == part[index] {
        index += 1;
    }
    index == part.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_marked_fences_become_plain_text() {
        let document = "Größe has options\n```faultline id=a options\nx\n```\n\
                        ```faultline id=options\ny\n```\n```sandbox options\nz\n```";
        let expected =
            "Größe has options\n```text\nx\n```\n```faultline id=options\ny\n```\n```text\nz\n```";
        assert_eq!(Released::<200>::of(document).text(), expected);
    }
}
