//! Compose's variables: the format of `.env` files, and interpolation.
//!
//! Compose replaces a variable without a value by nothing. Here its name stays between two marks, so that a remark
//! can name the few that matter.

use std::collections::BTreeMap;

/// The mark before and after the name of a variable without a value.
const MARK: char = '\u{1}';
/// The most bytes that variables add to one value.
const MAX_GROWTH: usize = 2_048;
/// How deep defaults nest.
const MAX_NESTING: usize = 16;

/// Variables with their values.
#[derive(Clone, Default)]
pub struct Variables(pub BTreeMap<String, String>);

impl Variables {
    /// The settings of an environment file, in order, each with the index of its line. Its values may use these
    /// variables, and its own earlier ones.
    pub fn parse(&self, text: &str) -> Vec<(String, String, usize)> {
        let (mut own, mut settings) = (BTreeMap::new(), Vec::new());
        let mut rest = text;
        let (mut start, mut index) = (rest, 0);
        while !rest.is_empty() {
            index += start[..start.len() - rest.len()].matches('\n').count();
            start = rest;
            let line;
            (line, rest) = rest.split_once('\n').unwrap_or((rest, ""));
            let Some((key, value)) = line.split_once(['=', ':']) else { continue };
            let after = start[key.len() + 1..].trim_start_matches([' ', '\t']);
            let key = key.trim().trim_start_matches("export ").trim();
            if key.is_empty() || key.contains(['#', ' ']) {
                continue;
            }
            let find = |name: &str| self.0.get(name).or(own.get(name)).cloned();
            let value = match quoted(after) {
                Some((inner, tail)) => {
                    rest = tail.split_once('\n').map_or("", |it| it.1);
                    match after.starts_with('"') {
                        true => expand(&inner.replace("\\$", "$$").replace("\\\"", "\""), &find, 0),
                        false => inner.replace("\\'", "'"),
                    }
                }
                None => expand(value.split(" #").next().unwrap_or_default().trim(), &find, 0),
            };
            own.insert(key.to_string(), value.clone());
            settings.push((key.to_string(), value, index));
        }
        settings
    }

    /// Adds the variables of an environment file that have no value yet.
    pub fn add(&mut self, text: &str) {
        for (name, value, _) in self.parse(text).into_iter().rev() {
            self.0.entry(name).or_insert(value);
        }
    }

    /// A text with its variables replaced.
    pub fn interpolate(&self, text: &str) -> String {
        expand(text, &|name| self.0.get(name).cloned(), 0)
    }
}

/// What is between the quotes with which a text begins, and what follows them.
fn quoted(text: &str) -> Option<(&str, &str)> {
    let quote = text.chars().next().filter(|it| matches!(it, '"' | '\''))?;
    let mut ends = text.match_indices(quote).skip(1).map(|it| it.0);
    let end = ends.find(|at| !text[..*at].ends_with('\\'))?;
    Some((&text[1..end], &text[end + 1..]))
}

fn expand(text: &str, find: &dyn Fn(&str) -> Option<String>, depth: usize) -> String {
    let (mut result, mut rest) = (String::new(), text);
    while let Some((before, after)) = rest.split_once('$') {
        result += before;
        let braced = after.strip_prefix('{');
        let inner = braced.unwrap_or(after);
        let end =
            inner.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(inner.len());
        let (name, tail) = inner.split_at(end);
        if name.is_empty() || name.starts_with(|c: char| c.is_ascii_digit()) {
            result.push('$');
            rest = after.strip_prefix('$').unwrap_or(after);
            continue;
        }
        let modifier;
        (modifier, rest) = if braced.is_some() { until_brace(tail) } else { ("", tail) };
        let value = find(name).filter(|it| !modifier.starts_with(':') || !plain(it).is_empty());
        let modifier = modifier.strip_prefix(':').unwrap_or(modifier);
        let other = || {
            if depth < MAX_NESTING {
                expand(&modifier[1..], find, depth + 1)
            } else {
                String::new()
            }
        };
        let value = match (modifier.chars().next(), value) {
            (Some('+'), Some(_)) | (Some('-'), None) => other(),
            (Some('+'), None) => String::new(),
            (_, Some(value)) => value,
            // Compose stops at `${A:?}`, which mostly guards a password. A design needs none.
            (_, None) => unset(name),
        };
        if result.len() + value.len() <= text.len() + MAX_GROWTH {
            result += &value;
        }
    }
    result + rest
}

/// A text up to the brace that closes a variable, and what follows that.
fn until_brace(text: &str) -> (&str, &str) {
    let mut open = 1;
    for (at, c) in text.char_indices() {
        open += i32::from(c == '{') - i32::from(c == '}');
        if open == 0 {
            return (&text[..at], &text[at + 1..]);
        }
    }
    (text, "")
}

/// What stands for a variable without a value.
pub fn unset(name: &str) -> String {
    format!("{MARK}{name}{MARK}")
}

/// A text as Compose has it: without the variables that have no value.
pub fn plain(text: &str) -> String {
    text.split(MARK).step_by(2).collect()
}

/// The names of the variables in a text that have no value.
pub fn missing(text: &str) -> impl Iterator<Item = &str> {
    text.split(MARK).skip(1).step_by(2)
}

/// A text with something in place of each variable that has no value, by its position among them.
pub fn filled(text: &str, with: impl Fn(usize) -> String) -> String {
    let parts = text.split(MARK).enumerate();
    parts.map(|(at, part)| if at % 2 == 0 { part.into() } else { with(at / 2) }).collect()
}
