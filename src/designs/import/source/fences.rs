//! Finds the blocks of code in a document: Markdown and its dialects, HTML, AsciiDoc, reStructuredText, Org.
//!
//! A pasted text does not say which markup it is, so each line is tried as the start of any kind of block. Fences
//! are read by [`commonmark`], also where only a dialect allows them: indented in MkDocs, or between tags in MDX.

use std::ops::Range;

/// A block of code.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Block<'a> {
    /// Its language in lower case; empty if it has none.
    pub language: String,
    /// The last heading above it.
    pub heading: &'a str,
    /// The number of lines above its content.
    pub lines_above: usize,
    /// The bytes of its content in the document.
    pub range: Range<usize>,
    /// Whether its fence is indented.
    pub is_indented: bool,
    /// Its content, without the indentation and the quotation marks of what surrounds it.
    pub text: String,
}

/// What ends a block.
#[derive(Clone, Copy)]
enum End<'a> {
    /// What closes the Markdown fence that this line opens.
    Fence(&'a str),
    /// A line of at least so many of this character, which is indented at most three columns more than the first.
    Delimiter(char, usize),
    /// This text, anywhere in a line.
    Mark(&'a str),
    /// This tag. The content is HTML.
    Tag(&'a str),
    /// A line that is not indented more than the first.
    Dedent,
}

/// The blocks of a document, in order. A block that is not closed ends with the document or its quotation.
pub fn blocks(document: &str) -> Vec<Block<'_>> {
    let (mut blocks, mut heading, mut previous) = (Vec::new(), "", "");
    let (mut at, mut lines_above) = (0, 0);
    while let Some(line) = document[at..].split_inclusive('\n').next() {
        let content = without_containers(line);
        let margin = &line[..line.len() - content.len()];
        let from = at;
        if let Some((language, end, skipped)) = opening(content, previous) {
            let start = at + margin.len() + skipped;
            let (length, closing) = extent(&document[start..], margin, end);
            let range = start..start + length;
            blocks.push(Block {
                language: language.to_ascii_lowercase(),
                heading,
                lines_above: lines_above + usize::from(start == at + line.len()),
                text: unwrap(&document[range.clone()], margin, end),
                is_indented: line.starts_with([' ', '\t']),
                range,
            });
            (at, previous) = (start + length + closing, "");
        } else {
            heading = title(line.trim_end(), previous).unwrap_or(heading);
            (at, previous) = (at + line.len(), content.trim_end());
        }
        lines_above += document[from..at].matches('\n').count();
    }
    blocks
}

/// A line without its indentation and the markers of quotations and lists.
fn without_containers(mut line: &str) -> &str {
    loop {
        line = line.trim_start_matches([' ', '\t', '>']);
        let number = line.trim_start_matches(|c: char| c.is_ascii_digit());
        let markers: &[char] =
            if number.len() < line.len() { &['.', ')'] } else { &['-', '*', '+'] };
        match number.strip_prefix(markers).filter(|rest| rest.starts_with([' ', '\t'])) {
            Some(rest) => line = rest,
            None => return line,
        }
    }
}

/// The heading that a line is, or that it underlines.
fn title<'a>(line: &'a str, previous: &'a str) -> Option<&'a str> {
    let text = line.trim_start_matches(['#', '=']);
    if text.len() < line.len() && text.starts_with(' ') {
        return Some(text.trim_matches([' ', '#', '*', '`']));
    }
    let underlines =
        line.len() >= 3 && ['=', '-', '^'].iter().any(|&c| line.chars().all(|it| it == c));
    // The end of front matter looks the same.
    (underlines && !previous.is_empty() && !previous.contains(": ")).then_some(previous)
}

/// The block that a line opens: its language, its end, and the bytes of the line before its content.
fn opening<'a>(line: &'a str, previous: &'a str) -> Option<(&'a str, End<'a>, usize)> {
    let mark = line.chars().next()?;
    let info = line.trim_start_matches(mark);
    let (count, info) = (line.len() - info.len(), info.trim());
    let is_mermaid = |text| language(text).eq_ignore_ascii_case("mermaid");
    let (language, end) = match mark {
        // Without a language, tildes directly below a text underline a heading of reStructuredText.
        '~' if info.is_empty() && count > 3 && count == previous.len() => return None,
        '`' | '~' => (language(commonmark::opening(line)?), End::Fence(line.trim_end())),
        // Other names after colons are admonitions, which may contain blocks.
        ':' if count >= 3 && is_mermaid(info) => ("mermaid", End::Delimiter(mark, 3)),
        '-' | '.' if count >= 4 && info.is_empty() => {
            let style = previous.strip_prefix('[')?.strip_suffix(']')?;
            (language(style.trim_start_matches("source")), End::Delimiter(mark, count))
        }
        '.' if count == 2 => match info.split_once("::")? {
            ("code" | "code-block" | "sourcecode", name) => (language(name), End::Dedent),
            ("mermaid", _) => ("mermaid", End::Dedent),
            _ => return None,
        },
        '{' if is_mermaid(info.strip_prefix(['<', '%'])?) => (
            "mermaid",
            End::Mark(if count == 1 {
                "{%"
            } else if info.starts_with('<') {
                "{{<"
            } else {
                "{{%"
            }),
        ),
        '#' => match info.strip_prefix("+begin_src") {
            Some(name) => (language(name), End::Mark("#+end_src")),
            None => (language(info.strip_prefix("+BEGIN_SRC")?), End::Mark("#+END_SRC")),
        },
        '<' => return element(line),
        _ => return None,
    };
    Some((language, end, line.len()))
}

/// The first word after a fence, as in `{.mermaid}`, `yaml title="x"` or `mermaid:flow`.
fn language(info: &str) -> &str {
    let is_letter = |c: char| c.is_alphanumeric() || c == '-';
    info.split(|c| !is_letter(c)).find(|word| !word.is_empty()).unwrap_or_default()
}

/// The HTML element of the class `mermaid` that a line opens.
fn element(line: &str) -> Option<(&str, End<'_>, usize)> {
    let mut length = 0;
    for tag in line.split_inclusive('>') {
        length += tag.len();
        let tag = tag.trim_start().strip_prefix('<')?.strip_suffix('>')?;
        let Some((name, attributes)) = tag.split_once(' ') else { continue };
        let classes = attributes.split_once("class=").map_or("", |(_, classes)| classes);
        if classes.split([' ', '"', '\'']).any(|it| matches!(it, "mermaid" | "language-mermaid")) {
            let is_alone = line[length..].trim().is_empty();
            return Some(("mermaid", End::Tag(name), if is_alone { line.len() } else { length }));
        }
    }
    None
}

/// A line of a block without the marks of the quotations around it. `None` if the quotation has ended.
fn unquoted(line: &str, depth: usize) -> Option<&str> {
    (0..depth).try_fold(line, |line, _| line.trim_start_matches([' ', '\t']).strip_prefix('>'))
}

fn indentation(line: &str) -> usize {
    line.len() - line.trim_start_matches([' ', '\t']).len()
}

/// The lengths of the content at the start of a text, and of what closes it.
fn extent(text: &str, margin: &str, end: End) -> (usize, usize) {
    let depth = margin.matches('>').count();
    let column = margin.rsplit('>').next().unwrap_or_default().len();
    let closing_fence = if let End::Fence(opening) = end {
        let lines = text.lines().map_while(|line| unquoted(line, depth));
        let dedented = lines.map(|line| line[column.min(indentation(line))..].trim_end());
        commonmark::closing([opening].into_iter().chain(dedented))
    } else {
        None
    };

    let mut length = 0;
    for (whole, index) in text.split_inclusive('\n').zip(1..) {
        let Some(line) = unquoted(whole, depth) else { break };
        let closing = match end {
            End::Fence(_) => (closing_fence == Some(index)).then_some(0),
            End::Delimiter(mark, count) => {
                let fence = line.trim();
                let closes = fence.len() >= count && fence.chars().all(|c| c == mark);
                (closes && indentation(line) < column + 4).then_some(0)
            }
            End::Mark(mark) => whole.find(mark),
            End::Tag(name) => whole
                .match_indices("</")
                .map(|(at, _)| at)
                .find(|at| whole[at + 2..].starts_with(name)),
            End::Dedent if indentation(line) <= column && !line.trim().is_empty() => break,
            End::Dedent => None,
        };
        if let Some(at) = closing {
            return (length + at, whole.len() - at);
        }
        length += whole.len();
    }
    (length, 0)
}

/// The content of a block, as it would be in a file of its own.
fn unwrap(content: &str, margin: &str, end: End) -> String {
    let depth = margin.matches('>').count();
    let mut lines: Vec<&str> =
        content.lines().map(|it| unquoted(it, depth).unwrap_or(it)).collect();
    if let End::Dedent = end {
        // The options of a directive, such as `:caption:`.
        lines.iter_mut().take_while(|it| it.trim_start().starts_with(':')).for_each(|it| *it = "");
    }
    let filled = lines.iter().filter(|it| !it.trim().is_empty());
    let common = filled.map(|it| indentation(it)).min().unwrap_or(0);
    let text: String =
        lines.iter().flat_map(|it| [&it[common.min(indentation(it))..], "\n"]).collect();
    let End::Tag(_) = end else { return text };
    let entities = [
        ("<code>", ""),
        ("</code>", ""),
        ("&lt;", "<"),
        ("&gt;", ">"),
        ("&quot;", "\""),
        ("&amp;", "&"),
    ];
    entities.iter().fold(text, |text, (entity, plain)| text.replace(entity, plain))
}
