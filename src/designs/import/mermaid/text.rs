//! What the texts of all diagrams have in common: what precedes them, comments, and markup in labels.

use crate::names::is_one_of;
use crate::urls::redacted;

/// A diagram, split at the word that names its kind.
pub struct Diagram<'a> {
    pub kind: &'a str,
    /// The title in its front matter.
    pub title: &'a str,
    pub body: &'a str,
    /// The number of the line in which the body begins.
    pub line: usize,
}

impl<'a> Diagram<'a> {
    /// Skips the front matter, directives and comments before a diagram.
    pub fn open(text: &'a str) -> Diagram<'a> {
        let (mut rest, mut title) = (skip_comments(text), "");
        if let Some((settings, after)) =
            rest.strip_prefix("---").and_then(|it| it.split_once("---\n"))
        {
            let found = settings.lines().find_map(|line| line.trim().strip_prefix("title:"));
            title = found.unwrap_or_default().trim().trim_matches(['"', '\'']);
            rest = skip_comments(after);
        }
        let end = rest.find(|c: char| c.is_whitespace() || c == ';' || c == ':');
        let (kind, body) = rest.split_at(end.unwrap_or(rest.len()));
        let line = 1 + text[..text.len() - body.len()].matches('\n').count();
        Diagram { kind, title, body, line }
    }

    /// The lines of the body with their numbers, trimmed, without comments and descriptions for screen readers.
    pub fn lines(&self) -> impl Iterator<Item = (usize, &'a str)> + use<'a> {
        let mut until = None;
        (self.line..).zip(self.body.lines().map(str::trim)).filter(move |(_, line)| {
            if line.starts_with("%%{") {
                until = Some("}%%");
            } else if line
                .strip_prefix("accDescr")
                .is_some_and(|it| it.trim_start().starts_with('{'))
            {
                until = Some("}");
            }
            let is_skipped = until.is_some()
                || ["%%", "accTitle", "accDescr"].iter().any(|it| line.starts_with(it));
            until = until.filter(|end| !line.contains(end));
            !is_skipped && !line.is_empty()
        })
    }
}

fn skip_comments(text: &str) -> &str {
    let (mut rest, mut can_close) = (text.trim_start(), true);
    while rest.starts_with("%%") {
        let mut directive = None;
        if can_close && rest.starts_with("%%{") {
            directive = rest.split_once("}%%");
            can_close = directive.is_some();
        }
        rest =
            directive.or_else(|| rest.split_once('\n')).map_or("", |(_, rest)| rest.trim_start());
    }
    rest
}

/// The first word of a line, and the rest.
pub fn first_word(line: &str) -> (&str, &str) {
    line.split_once(char::is_whitespace).map_or((line, ""), |(word, rest)| (word, rest.trim()))
}

/// Splits a text at the separators that are not between double quotes.
pub fn split_unquoted<'a>(text: &'a str, separators: &'a [char]) -> impl Iterator<Item = &'a str> {
    let mut is_quoted = false;
    text.split(move |c| {
        is_quoted ^= c == '"';
        !is_quoted && separators.contains(&c)
    })
}

/// The value of a key among settings such as `shape: cyl, label: "Orders"`.
pub fn setting<'a>(settings: &'a str, key: &str) -> Option<&'a str> {
    let bare = |it: &'a str| it.trim().trim_matches(['"', '\'']);
    let mut pairs = split_unquoted(settings, &[',', '\n']).filter_map(|it| it.split_once(':'));
    pairs.find(|it| bare(it.0) == key).map(|it| bare(it.1))
}

/// The longest label that is read, in characters.
const MAX_LABEL: usize = 500;

/// A label without markup, icons, emoji and the secrets of URLs: `"<b>Orders</b><br/>[PostgreSQL]"` has two lines.
pub fn plain(label: &str) -> String {
    let label: String = redacted(label.trim().trim_matches('"')).chars().take(MAX_LABEL).collect();
    let is_markdown = label.starts_with('`');
    let (mut text, mut rest) = (String::new(), label.trim_matches('`'));
    while let Some(c) = rest.chars().next() {
        let (c, after) =
            tag(rest).or_else(|| entity(rest)).unwrap_or((Some(c), &rest[c.len_utf8()..]));
        let is_picture = |c: &char| matches!(*c, '\u{200d}' | '\u{2300}'..='\u{2bff}' | '\u{fe0f}' | '\u{1f000}'..='\u{1faff}');
        text.extend(c.filter(|c| !is_picture(c)));
        rest = after;
    }
    let text = text.replace("\\n", "\n").replace("**", "");
    let marks: &[char] = if is_markdown { &['*', '_'] } else { &[] };
    let line = |line: &str| {
        let words =
            line.split_whitespace().filter(|it| !(it.starts_with("fa") && it.contains(":fa-")));
        words.map(|it| it.trim_matches(marks)).collect::<Vec<_>>().join(" ")
    };
    text.lines().map(line).filter(|it| !it.is_empty()).collect::<Vec<_>>().join("\n")
}

/// What the HTML tag at the start of a text stands for, and the rest.
fn tag(text: &str) -> Option<(Option<char>, &str)> {
    let (inside, rest) = text.strip_prefix('<')?.split_once('>')?;
    let name = inside.trim_start_matches('/').split([' ', '/']).next()?.to_ascii_lowercase();
    let is_in = |names: &str| is_one_of(&name, names);
    match is_in("br p div hr li tr h1 h2 h3 h4") {
        true => Some((Some('\n'), rest)),
        false => {
            is_in("a b i u s em strong small big span font img sub sup code center ul ol table td")
                .then_some((None, rest))
        }
    }
}

/// The character of `#quot;`, `#35;` or `&amp;` at the start of a text, and the rest.
fn entity(text: &str) -> Option<(Option<char>, &str)> {
    let (name, rest) = text.strip_prefix(['&', '#'])?.split_once(';')?;
    let c = match name.trim_start_matches('#') {
        "amp" => '&',
        "quot" => '"',
        "apos" => '\'',
        "lt" => '<',
        "gt" => '>',
        "nbsp" => ' ',
        number => char::from_u32(number.parse().ok()?)?,
    };
    Some((Some(c), rest))
}
