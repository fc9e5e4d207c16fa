//! Undoes what mail, chats and documents do to a [link] or a story's [address](crate::address).
//!
//! | received | salvaged | lost |
//! |---|---|---|
//! | `#1eN…z&amp;t=2s).`, also over several lines | `#1eN…z&t=2s` | nothing |
//! | `#1eN…z&t=2s&e=5&d=5b7f` | `#1eN…z&t=2s` | the digest |
//! | `#1eN…z&b=2&t=1.` | `#1eN…z&b=2&t=0s` | the time |
//!
//! Nothing is guessed. The result still has to pass [`Link::decode`], which refuses a damaged scenario. A cut exactly between
//! two parameters usually leaves a valid link, and goes unnoticed.

use std::fmt;

use crate::address::Address;
use crate::link::{self, LINK_CHARS, Link, LinkError};
use crate::percent;

/// The hexadecimal digits of a hash or a digest.
const HASH_DIGITS: usize = 16;

/// A fragment as it was sent, as far as it has arrived.
#[derive(Debug, PartialEq, Eq)]
pub struct Salvaged {
    /// Begins with `#`.
    pub fragment: String,
    pub loss: Option<Loss>,
}

/// What a link has lost with its end. Each loss includes those listed after it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Loss {
    Comparison,
    /// The branch and the time, if there were any.
    Moment,
    /// The time, in a branch that is known.
    Time,
    Digest,
    /// Something after the time that is not known to be the digest.
    Parameter,
}

struct Parameter {
    key: String,
    /// Percent-encoded; `None` if there is no `=`.
    value: Option<String>,
}

/// Salvages a fragment, with or without its `#`.
pub fn salvage(received: &str) -> Salvaged {
    let received = received.strip_prefix('#').unwrap_or(received);
    let Some((mut scenario, mut parameters)) = split(received) else {
        return Salvaged { fragment: format!("#{received}"), loss: None };
    };

    let loss = if parameters.is_empty() && lacks_only_end_mark(&scenario) {
        scenario.push('z');
        Some(Loss::Moment)
    } else {
        drop_incomplete(&scenario, &mut parameters)
    };

    let mut fragment = format!("#{scenario}");
    for Parameter { key, value } in &parameters {
        fragment.extend(["&", key]);
        fragment.extend(value.iter().flat_map(|value| ["=", value]));
    }
    Salvaged { fragment, loss }
}

/// Whether a text of several lines is a single link, and not a document.
pub fn is_wrapped_link(text: &str) -> bool {
    let start = text.trim_start_matches(|c: char| c != '#' && is_punctuation(c));
    ["http://", "https://", "#1eN"].iter().any(|prefix| start.starts_with(prefix))
        && !unwrapped(text).contains(char::is_whitespace)
}

/// The scenario and the parameters without what was added in transit; `None` if the fragment has to stay as it is.
fn split(received: &str) -> Option<(String, Vec<Parameter>)> {
    if received.len() > LINK_CHARS {
        return None;
    }

    let mut whole = unwrapped(received);
    let is_plain = whole.starts_with("faultline");
    if is_plain && (whole.contains(' ') || !whole.contains("%0A")) {
        // These line breaks may be the scenario's own.
        whole = received.into();
    } else if !is_plain && !whole.contains('&') && whole.contains("%26") {
        whole = percent::decode(&whole)?;
    }

    let mut pieces = whole.split('&').peekable();
    let scenario = clean_scenario(pieces.next()?, pieces.peek().is_none())?;
    let mut parameters = Vec::new();
    while let Some(piece) = pieces.next() {
        if is_plain && continues_text(piece) {
            return None;
        }
        parameters.push(Parameter::clean(piece, pieces.peek().is_none())?);
    }
    Some((scenario, parameters))
}

/// Joins lines, without their indentation and the `>` of quoted mail.
fn unwrapped(text: &str) -> String {
    text.lines().map(|line| line.trim_start_matches(['>', ' ', '\t']).trim_end()).collect()
}

/// Decodes a piece, and removes spaces and the invisible characters that let a long word wrap.
fn squeezed(piece: &str) -> Option<String> {
    let mut text = percent::decode(piece)?;
    text.retain(|c| !c.is_whitespace() && !matches!(c, '\u{ad}' | '\u{200b}'));
    Some(text)
}

fn is_punctuation(c: char) -> bool {
    !c.is_alphanumeric()
}

fn clean_scenario(piece: &str, is_last: bool) -> Option<String> {
    if piece.starts_with("faultline") {
        // Punctuation can be part of a statement, but is never a line of its own.
        let end = piece.rfind("%0A").map_or(piece.len(), |at| at + "%0A".len());
        let is_added = is_last && squeezed(&piece[end..])?.chars().all(is_punctuation);
        return Some(if is_added { &piece[..end] } else { piece }.into());
    }

    let text = squeezed(piece)?;
    let trimmed = text.trim_end_matches(is_punctuation);
    // `session/cache-` and `session/cache…` may be what is left of `session/cache-hides`, which is another story.
    let rest = text[trimmed.len()..].trim_start_matches('/');
    let may_be_shortened = Address::read(trimmed).is_some()
        && ["-", "..", "…", "[…", "[.."].iter().any(|mark| rest.starts_with(mark));
    let kept = if is_last && !may_be_shortened { trimmed } else { &text };
    Some(percent::encode(kept).replace("%2F", "/"))
}

/// Whether what follows an `&` is more of a hand-written scenario, which would be another one without it.
fn continues_text(piece: &str) -> bool {
    let text = percent::decode(piece).unwrap_or_default();
    let key = text.split('=').next().unwrap_or_default();
    key.contains(char::is_whitespace) || !key.ends_with("with") && text.contains('\n')
}

fn lacks_only_end_mark(scenario: &str) -> bool {
    Link::decode(scenario).is_err() && Link::decode(&format!("{scenario}z")).is_ok()
}

impl Parameter {
    fn clean(piece: &str, is_last: bool) -> Option<Parameter> {
        let trimmed = |text: &str| {
            if is_last { text.trim_end_matches(is_punctuation) } else { text }.to_string()
        };
        let (key, value) = piece.split_once('=').unzip();
        let key = squeezed(key.unwrap_or(piece))?;
        let key = key.trim_start_matches("amp;").trim_start_matches("#38;");
        let Some(value) = value else { return Some(Parameter { key: trimmed(key), value: None }) };

        // Spaces and punctuation belong to the name of a branch, and to a hand-written scenario.
        let cleaned = trimmed(&squeezed(value)?);
        let is_text = match key {
            "b" | "wb" => cleaned.parse::<u32>().is_err(),
            "with" => cleaned.starts_with("faultline"),
            _ => false,
        };
        let value = if is_text { value.into() } else { percent::encode(&cleaned) };
        Some(Parameter { key: percent::encode(key), value: Some(value) })
    }

    /// Whether a link that ends with this parameter was cut off.
    fn is_incomplete(&self, scenario: &str, earlier: &[Parameter]) -> bool {
        let Some(value) = self.value.as_deref().filter(|value| !value.is_empty()) else {
            return self.key.bytes().all(|byte| byte.is_ascii_lowercase());
        };
        match self.key.as_str() {
            // What is left of the hash still has to match.
            "c" => {
                let matches =
                    |link: Link| format!("{:016x}", link::hash(&link.text)).starts_with(value);
                value.len() < HASH_DIGITS && Link::decode(scenario).is_ok_and(matches)
            }
            "d" | "wc" | "wd" => value.len() < HASH_DIGITS,
            "k" | "wk" => !value.ends_with('z'),
            "t" => {
                let unit = value.trim_start_matches(|c: char| c.is_ascii_digit() || c == '.');
                matches!(unit, "" | "m" | "mi" | "u")
            }
            "b" | "sel" => !has(earlier, "t"),
            "e" => !has(earlier, "d"),
            "with" => matches!(Link::decode(value), Err(LinkError::CutOff | LinkError::Damaged)),
            _ => false,
        }
    }
}

fn has(parameters: &[Parameter], key: &str) -> bool {
    parameters.iter().any(|parameter| parameter.key == key)
}

/// Drops the last parameter if it is incomplete, with those that need what is missing.
fn drop_incomplete(scenario: &str, parameters: &mut Vec<Parameter>) -> Option<Loss> {
    let (last, earlier) = parameters.split_last()?;
    if !last.is_incomplete(scenario, earlier) {
        return None;
    }

    // Without its branch, the second scenario could show another run than the sender saw.
    let may_lack_branch = matches!(last.key.as_str(), "" | "w" | "wb" | "wc")
        && earlier.last().is_some_and(|before| matches!(before.key.as_str(), "with" | "wc"));
    let loss = if last.key.starts_with("wi") || may_lack_branch {
        Loss::Comparison
    } else if !has(earlier, "t") {
        if has(earlier, "b") { Loss::Time } else { Loss::Moment }
    } else if !has(earlier, "d") && (has(earlier, "e") || last.key == "e") {
        Loss::Digest
    } else {
        Loss::Parameter
    };

    parameters.pop();
    let has_time = has(parameters, "t");
    let has_stamp = has_time && has(parameters, "e") && has(parameters, "d");
    parameters.retain(|parameter| match parameter.key.as_str() {
        "with" | "wc" => loss != Loss::Comparison,
        "e" | "d" | "wd" => has_stamp,
        "sel" => has_time,
        _ => true,
    });
    if has(parameters, "b") && !has_time {
        parameters.push(Parameter { key: "t".into(), value: Some("0s".into()) });
    }
    Some(loss)
}

impl fmt::Display for Loss {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("This link is incomplete, but its scenario is intact: ")?;
        f.write_str(match self {
            Loss::Comparison => "the comparison is lost, and any time or branch that followed it",
            Loss::Moment => "any time or branch that it had is lost, so it opens at the start",
            Loss::Time => "the time is lost, so it opens at the start of its branch",
            Loss::Digest => "the digest for verifying the run is lost",
            Loss::Parameter => "its last parameter is lost",
        })
    }
}
