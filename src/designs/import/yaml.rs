//! Builds a [`Value`] from the events of saphyr's YAML parser.
//!
//! saphyr's own loader neither applies merge keys (`<<`) nor limits what aliases expand to, so both
//! are done here. Tags are ignored, except Compose's two: a value with one of those becomes a mapping
//! with the tag as its only key.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use saphyr_parser::{Event, Parser, ScalarStyle, StrInput};

use crate::gather::Gather;
use crate::limits;
use crate::place::Place;
use crate::value::{Text, Value};

/// The maximum size of a document with its aliases expanded: each key and value counts 1, and so do 32
/// bytes of text. A text without aliases stays below it, unless its values are single letters.
fn max_size(text: &str) -> usize {
    100_000 + text.len() / 4
}

/// The tag that removes a value of an earlier Compose file.
pub const RESET: &str = "!reset";
/// The tag that replaces such a value instead of merging with it.
pub const OVERRIDE: &str = "!override";

/// Indents the continuation lines of bracketed lists and quoted strings where YAML 1.2 requires it.
/// Docker Compose accepts them at any column, and leading spaces mean nothing there.
pub fn indent_continuations(text: &str) -> String {
    /// Each repair parses the text again; this bounds the bytes parsed in all.
    const MAX_WORK: usize = 4 << 20;
    let padding = " ".repeat(2 * limits::DEPTH);
    let mut lines: Vec<String> = text.split_inclusive('\n').map(str::to_string).collect();
    let mut work = 0;
    loop {
        let text = lines.concat();
        work += text.len();
        let error = Parser::new_from_str(&text).find_map(Result::err);
        let Some(error) = error.filter(|_| work < MAX_WORK) else { return text };
        let first = match error.info() {
            "invalid indentation" | "invalid indentation in flow construct" => {
                error.marker().line() - 1
            }
            // The error names the line of the opening quote.
            "invalid indentation in quoted scalar" => error.marker().line(),
            _ => return text,
        };
        match lines.iter_mut().skip(first).find(|line| !line.starts_with(&padding)) {
            Some(line) => line.insert_str(0, &padding),
            None => return text,
        }
    }
}

/// Reads the first document of a text. An error is one sentence with a line number.
pub fn read(text: &str) -> Result<Value<'_>, String> {
    let mut loader = Loader::new("", text);
    let document = loader.value(0)?;
    // An error right after the root is only reported with the end of the document.
    loader.event()?;
    Ok(document.unwrap_or(Value::NULL))
}

/// Reads all documents of a text, without the empty ones. An error is one sentence with a line number.
pub fn documents<'a>(file: &str, text: &'a str) -> Result<Vec<Value<'a>>, String> {
    let mut loader = Loader::new(file, text);
    let mut documents = Vec::new();
    while let Some(document) = loader.value(0)? {
        loader.event()?;
        documents.extend(Some(document).filter(|it| *it != Value::NULL));
    }
    Ok(documents)
}

struct Loader<'a> {
    top: Place,
    parser: Parser<'a, StrInput<'a>>,
    /// The anchored values with their sizes, by the parser's id of the anchor.
    anchors: BTreeMap<usize, (Value<'a>, usize)>,
    /// The maximum of `size`.
    most: usize,
    /// The size of what has been read so far.
    size: usize,
    /// The line of the last event.
    line: usize,
}

impl<'a> Loader<'a> {
    fn new(file: &str, text: &'a str) -> Loader<'a> {
        let (top, parser) = (Place::top_of(file), Parser::new_from_str(text));
        Loader { top, parser, anchors: BTreeMap::new(), size: 0, most: max_size(text), line: 1 }
    }

    fn event(&mut self) -> Result<Event<'a>, String> {
        let Some(next) = self.parser.next() else { return Ok(Event::StreamEnd) };
        let (event, span) = next.map_err(|error| {
            format!("Line {} is not valid YAML: {}", error.marker().line(), error.info())
        })?;
        self.line = span.start.line();
        Ok(event)
    }

    /// Reads the next value; `None` at the end of the enclosing list, mapping or document.
    fn value(&mut self, depth: usize) -> Result<Option<Value<'a>>, String> {
        let size_before = self.size;
        let event = self.event()?;
        let tag = match &event {
            Event::Scalar(.., Some(tag))
            | Event::SequenceStart(_, Some(tag))
            | Event::MappingStart(_, Some(tag)) => {
                [RESET, OVERRIDE].into_iter().find(|it| it[1..] == tag.suffix)
            }
            _ => None,
        };
        let (value, anchor) = match event {
            Event::StreamStart | Event::DocumentStart(_) => return self.value(depth),
            Event::Scalar(text, style, anchor, _) => {
                self.count(1 + text.len() / 32, depth)?;
                let is_null = style == ScalarStyle::Plain && matches!(&*text, "~" | "null");
                // The text of a block begins below its `|` or `>`.
                let is_block = matches!(style, ScalarStyle::Literal | ScalarStyle::Folded);
                let mut place = self.top.below(self.line.saturating_sub(usize::from(!is_block)));
                place.is_verbatim = style == ScalarStyle::Literal;
                (if is_null { Value::NULL } else { Value::Scalar(Text { text, place }) }, anchor)
            }
            Event::SequenceStart(anchor, _) => (Value::List(self.children(depth)?), anchor),
            Event::MappingStart(anchor, _) => (mapping(self.children(depth)?), anchor),
            Event::Alias(anchor) => {
                let Some((value, size)) = self.anchors.get(&anchor).cloned() else {
                    return Err(format!(
                        "Line {} has a YAML alias inside its own anchor",
                        self.line
                    ));
                };
                self.count(size, depth + value.depth())?;
                return Ok(Some(value));
            }
            _ => return Ok(None),
        };
        let value = match tag {
            Some(tag) => Value::Map(vec![(tag.into(), value)]),
            None => value,
        };
        // The parser numbers anchors from 1.
        if anchor > 0 {
            self.anchors.insert(anchor, (value.clone(), self.size - size_before));
        }
        Ok(Some(value))
    }

    /// Reads the items of a list, or the alternating keys and values of a mapping.
    fn children(&mut self, depth: usize) -> Result<Vec<Value<'a>>, String> {
        self.count(1, depth)?;
        std::iter::from_fn(|| self.value(depth + 1).transpose()).collect()
    }

    /// Adds a value to the size of the document, and enforces the limits.
    fn count(&mut self, size: usize, depth: usize) -> Result<(), String> {
        self.size += size;
        let line = self.line;
        if depth > limits::DEPTH {
            return Err(format!("Line {line} nests YAML more than {} levels deep", limits::DEPTH));
        }
        if self.size > self.most {
            return Err(format!("Line {line} has too many values: the limit is {}", self.most));
        }
        Ok(())
    }
}

/// Pairs keys with values, and applies merge keys: a mapping's own fields win, then those of the
/// first merged mapping. Keys that are not scalars have no meaning in a Compose file.
fn mapping(children: Vec<Value<'_>>) -> Value<'_> {
    let (mut fields, mut merged) = (Vec::new(), Vec::new());
    let mut children = children.into_iter();
    while let (Some(key), Some(value)) = (children.next(), children.next()) {
        let Value::Scalar(key) = key else { continue };
        match value {
            Value::List(mappings) if key == "<<" => merged.extend(mappings),
            value if key == "<<" => merged.push(value),
            value => fields.push((key, value)),
        }
    }
    let mut keys: BTreeSet<Cow<str>> = fields.iter().map(|(key, _)| key.text.clone()).gather();
    for other in merged {
        let Value::Map(other) = other else { continue };
        fields.extend(other.into_iter().filter(|(key, _)| keys.insert(key.text.clone())));
    }
    Value::Map(fields)
}
