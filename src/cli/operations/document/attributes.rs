//! The attributes on the opening fence of a block, such as `id=retries expect=violation`.

use super::expected::Expected;
use crate::runs::parse_time;
use kernel::time::Time;
use run::syntax::unknown_name_error;

/// The length of the longest name of a block. Files are named after blocks.
pub(super) const NAME_CHARS: usize = 60;

/// What the opening fence says after its language.
#[derive(Clone, Default)]
pub struct Attributes {
    /// The name that the author gave to the block.
    pub id: Option<String>,
    /// The violation that its run should have.
    pub expected: Option<Expected>,
    /// Whether its picture is an animation.
    pub animated: bool,
    /// The time of its picture.
    pub at: Option<Time>,
    /// Whether it is skipped unless an argument names it.
    pub ignore: bool,
    /// The column of `expect` in the document.
    pub(super) expected_column: u32,
}

/// The attributes, with an example for each one that has a value.
const KEYS: [(&str, Option<&str>); 5] = [
    ("id", Some("retries")),
    ("expect", Some("violation")),
    ("at", Some("2s")),
    ("animated", None),
    ("ignore", None),
];

/// The attributes of stories, which mean nothing to a command.
const STORY_KEYS: [&str; 8] =
    ["works", "breaks", "fixed", "fix", "race", "listing", "group", "options"];

impl Attributes {
    /// The attributes in a text that begins in this column, and the first error with its column.
    pub(super) fn read(text: &str, column: u32) -> (Attributes, Option<(u32, String)>) {
        let (mut attributes, mut error, mut seen) = (Attributes::default(), None, Vec::new());
        for (column, word) in words(text, column) {
            // MkDocs and Pandoc write `#retries`.
            let word = word.strip_prefix('#').map(|id| format!("id={id}")).unwrap_or(word);
            let (key, value) = word.split_once('=').map_or((&*word, None), |(k, v)| (k, Some(v)));
            let value = value.map(|it| it.trim_matches(['"', '\'']));
            let result = if seen.iter().any(|it| it == key) {
                Err(format!("The attribute {key} is given twice"))
            } else {
                attributes.set(key, value, column)
            };
            match result {
                Ok(()) => seen.push(key.to_string()),
                Err(sentence) => {
                    error = Some((column, sentence));
                    // An error is reported even if the block is to be ignored: the fence may mean something else.
                    attributes.ignore = false;
                    break;
                }
            }
        }
        (attributes, error)
    }

    fn set(&mut self, key: &str, value: Option<&str>, column: u32) -> Result<(), String> {
        let Some((_, example)) = KEYS.iter().find(|(known, _)| *known == key) else {
            if STORY_KEYS.contains(&key) {
                return Ok(());
            }
            return Err(unknown_name_error("attribute", key, KEYS.map(|(key, _)| key)));
        };
        let value = match (value, example) {
            (None | Some(""), Some(example)) => {
                return Err(format!("The attribute {key} needs a value, like {key}={example}"));
            }
            (Some(_), None) => return Err(format!("The attribute {key} takes no value")),
            _ => value.unwrap_or_default(),
        };
        match key {
            "id" => self.id = Some(name(value)?),
            "expect" => {
                (self.expected, self.expected_column) = (Some(Expected::read(value)?), column)
            }
            "at" => self.at = Some(parse_time(value).map_err(|reason| format!("at: {reason}"))?),
            "animated" => self.animated = true,
            _ => self.ignore = true,
        }
        if self.animated && self.at.is_some() {
            return Err("A picture is either animated or at one time: remove animated or at".into());
        }
        Ok(())
    }
}

/// The attributes with their columns. Spaces separate them, or commas as in mdBook; but commas also separate the
/// properties of `expect`.
fn words(text: &str, mut column: u32) -> Vec<(u32, String)> {
    let (mut words, mut follows_comma) = (Vec::<(u32, String)>::new(), false);
    let is_separator = |c: char| c.is_whitespace() || c == ',';
    for part in text.split_inclusive(is_separator) {
        let word = part.trim_end_matches(is_separator);
        let is_attribute = word.contains('=') || KEYS.iter().any(|(key, _)| *key == word);
        match words.last_mut() {
            _ if word.is_empty() => {}
            Some((_, last)) if follows_comma && last.starts_with("expect=") && !is_attribute => {
                last.extend([",", word]);
            }
            _ => words.push((column, word.into())),
        }
        follows_comma = part.ends_with(',') || follows_comma && word.is_empty();
        column += part.chars().count() as u32;
    }
    words
}

/// Checks the value of `id`.
fn name(value: &str) -> Result<String, String> {
    let is_allowed = |c: char| c.is_alphanumeric() || matches!(c, '-' | '_');
    if !value.chars().all(is_allowed) || value.chars().count() > NAME_CHARS {
        return Err(format!(
            "An id has at most {NAME_CHARS} letters, digits, hyphens and underscores"
        ));
    }
    Ok(value.into())
}
