//! Splits a text into values, each with its line number. The text is EDN, which the crate
//! `clojure-reader` parses, or JSON.
//!
//! A history is a sequence of values, optionally inside one vector, list or array. Each value is
//! parsed separately, so that an error has a line number and a long history needs memory for only
//! one event at a time. In JSON, Jepsen's keywords are strings, and so are all keys of maps; a key
//! that consists of digits is read as a number.

use std::borrow::Cow;

use clojure_reader::edn::{self, Edn};
use clojure_reader::error::{Code, Error};
use serde_json::Value as Json;

use super::literals;
use crate::history::Value;

/// The maximum nesting depth of a value.
const DEPTH: u32 = 16;

/// Calls a function with each value of a text and its line number, until it fails. Returns whether
/// the values are enclosed in a list.
pub fn each(
    text: &str,
    mut take: impl FnMut(usize, &Edn) -> Result<(), String>,
) -> Result<bool, String> {
    let json = is_json(text);
    let text = if json { Cow::from(text) } else { literals::simplify(text) };
    let one = if json { first_of_json } else { first_of_edn };
    let mut forms = Forms { rest: &text, line: 1 };
    let mut open: Option<(char, usize)> = None;
    let mut enclosed = false;
    loop {
        let line = forms.skip_gap()?;
        let Some(next) = forms.rest.chars().next() else { break };
        match (next, open) {
            ('[' | '(', None) => {
                open = Some((next, line));
                forms.pass(1);
            }
            (']', Some(('[', _))) | (')', Some(('(', _))) => {
                (open, enclosed) = (None, true);
                forms.pass(1);
            }
            (']' | ')' | '}', _) => {
                return Err(format!("line {line} cannot be read: there is an unmatched “{next}”"));
            }
            _ => {
                let (value, length) = one(forms.rest).map_err(|it| it.at_line(line))?;
                take(line, &value)?;
                forms.pass(length);
            }
        }
    }
    match open {
        None => Ok(enclosed),
        Some((bracket, line)) => {
            Err(format!("line {line} cannot be read: its “{bracket}” is never closed"))
        }
    }
}

/// The unparsed rest of a text, and its line number.
struct Forms<'a> {
    rest: &'a str,
    line: usize,
}

impl Forms<'_> {
    fn pass(&mut self, bytes: usize) {
        let (passed, rest) = self.rest.split_at(bytes);
        self.line += passed.matches('\n').count();
        self.rest = rest;
    }

    /// Skips to the next value or bracket, over commas, comments and forms that `#_` discards.
    fn skip_gap(&mut self) -> Result<usize, String> {
        loop {
            let gap = |c: char| c == ',' || c.is_whitespace();
            self.pass(self.rest.len() - self.rest.trim_start_matches(gap).len());
            if self.rest.starts_with(';') {
                self.pass(self.rest.find('\n').unwrap_or(self.rest.len()));
            } else if let Some(left_out) = self.rest.strip_prefix("#_") {
                let (_, length) = first_of_edn(left_out).map_err(|it| it.at_line(self.line))?;
                self.pass(2 + length);
            } else {
                return Ok(self.line);
            }
        }
    }
}

/// A parse error, with its line relative to the start of the value.
struct ParseError {
    below: usize,
    reason: String,
}

impl ParseError {
    fn at_line(self, line: usize) -> String {
        format!("line {} cannot be read: {}", line + self.below, self.reason)
    }
}

/// The first value of a text, and its length in bytes.
type Parsed<'a> = Result<(Edn<'a>, usize), ParseError>;

fn first_of_edn(text: &str) -> Parsed<'_> {
    match edn::read(text) {
        Ok((value, rest)) => Ok((value, text.len() - rest.len())),
        Err(error) => {
            let below = error.line.unwrap_or(1).saturating_sub(1);
            Err(ParseError { below, reason: mistake(&error) })
        }
    }
}

fn mistake(error: &Error) -> String {
    match error.code {
        Code::UnexpectedEOF => "the text ends in the middle of a value".into(),
        Code::UnmatchedDelimiter(c) => format!("there is a “{c}” in the middle of a value"),
        Code::HashMapDuplicateKey => "a map has a duplicate key".into(),
        Code::SetDuplicateKey => "a set has a duplicate value".into(),
        Code::InvalidNumber | Code::InvalidRadix(_) => "a number is malformed".into(),
        Code::InvalidKeyword => "a colon is not followed by a name".into(),
        Code::InvalidTag => "a # is not followed by a tag".into(),
        Code::InvalidChar => "an unknown character name follows a \\".into(),
        Code::InvalidEscape => {
            "a string has an invalid escape: \\ must be followed by t, r, n, b, f, u, \\ or a \
             quotation mark"
                .into()
        }
        _ => "it is not valid EDN".into(),
    }
}

/// Whether the first map has a quoted key, which only JSON has.
fn is_json(text: &str) -> bool {
    let map = text.split_once('{').map(|(_, map)| map.trim_start());
    map.is_some_and(|map| map.starts_with('"'))
}

fn first_of_json(text: &str) -> Parsed<'_> {
    let mut values = serde_json::Deserializer::from_str(text).into_iter::<Json>();
    match values.next() {
        Some(Ok(value)) => Ok((of_json(value), values.byte_offset())),
        Some(Err(error)) => {
            let reason = error.to_string();
            let reason = reason.split(" at line ").next().unwrap_or(&reason);
            let reason = match error.is_eof() {
                true => "the text ends in the middle of a value".into(),
                false => format!("it is not JSON ({reason})"),
            };
            Err(ParseError { below: error.line().saturating_sub(1), reason })
        }
        None => Ok((Edn::Nil, text.len())),
    }
}

fn of_json(value: Json) -> Edn<'static> {
    match value {
        Json::Null => Edn::Nil,
        Json::Bool(value) => Edn::Bool(value),
        Json::Number(number) => match number.as_i64() {
            Some(number) => Edn::Int(number),
            None => {
                // JSON does not distinguish 1.0 from 1.
                let text = number.to_string();
                let whole = text.strip_suffix(".0").and_then(|it| it.parse().ok());
                whole.map_or_else(|| Edn::symbol(text), Edn::Int)
            }
        },
        Json::String(text) => Edn::string(text),
        Json::Array(values) => Edn::Vector(values.into_iter().map(of_json).collect()),
        Json::Object(fields) => {
            let field = |(name, value): (String, Json)| {
                let key = name.parse().map_or_else(|_| Edn::key(name), Edn::Int);
                (key, of_json(value))
            };
            Edn::Map(fields.into_iter().map(field).collect())
        }
    }
}

/// Parses the first EDN value of a text, and ignores the rest. An empty text gives nil.
pub fn one(text: &str) -> Result<Value, String> {
    let read = edn::read_string(text);
    value(&read.map_err(|error| format!("cannot be read: {}", mistake(&error)))?)
}

/// Converts EDN to a value of a history.
pub fn value(edn: &Edn) -> Result<Value, String> {
    nested(edn, DEPTH)
}

fn nested(edn: &Edn, depth: u32) -> Result<Value, String> {
    let depth = depth.checked_sub(1).ok_or("a value is nested too deeply")?;
    Ok(match edn {
        Edn::Nil => Value::Nil,
        Edn::Int(number) => Value::Number(*number),
        Edn::Str(text) | Edn::Symbol(text) => Value::Text((&**text).into()),
        Edn::Key(name) => Value::Text(name.strip_prefix(':').unwrap_or(name).into()),
        Edn::Vector(values) | Edn::List(values) => {
            let values: Result<_, _> = values.iter().map(|it| nested(it, depth)).collect();
            Value::List(values?)
        }
        Edn::Set(values) => {
            let values: Result<Vec<Value>, _> = values.iter().map(|it| nested(it, depth)).collect();
            let mut values = values?;
            values.sort();
            Value::List(values)
        }
        Edn::Map(entries) => {
            let entry = |(key, value)| Ok((nested(key, depth)?, nested(value, depth)?));
            let entries: Result<Vec<_>, String> = entries.iter().map(entry).collect();
            let mut entries = entries?;
            entries.sort();
            Value::Map(entries)
        }
        Edn::Tagged(_, value) => nested(value, depth)?,
        // Numbers of other kinds and characters are only compared.
        other => Value::Text(other.to_string().into()),
    })
}

/// Describes an unexpected value for an error message. A collection is only named by its type.
pub fn shown(edn: &Edn) -> String {
    match edn {
        Edn::Vector(_) | Edn::List(_) => "a list".into(),
        Edn::Set(_) => "a set".into(),
        Edn::Map(_) => "a map".into(),
        Edn::Tagged(..) => "a tagged value".into(),
        atom => format!("“{atom}”"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn values(text: &str) -> Result<Vec<(usize, String)>, String> {
        let mut values = Vec::new();
        each(text, |line, form| {
            values.push((line, value(form)?.to_string()));
            Ok(())
        })?;
        Ok(values)
    }

    #[test]
    fn values_stand_alone_or_in_a_list_and_have_their_lines() {
        let expected = vec![(1, "{a 1}".to_string()), (3, "{b [1 2]}".into())];
        for text in [
            "{:a 1} ; no value\n#_{:c 3}\n{:b [1 2]}\n#_4",
            "[{:a 1},\n\n{:b #{2 1}} #_5]",
            "{:a 1N} ; no value\n\n{:b [1 2]}\n",
            "{\"a\": 1.0}\n\n{\"b\": [1, 2]}",
            "({:a 1}\r\n\r\n{:b (1 2)}) []",
            "[{\"a\": 1},\n\n{\"b\": [1, 2]}]",
            "{\"a\": 1}\n\n{\"b\": [1, 2]}\n",
        ] {
            assert_eq!(values(text).as_ref(), Ok(&expected), "{text}");
        }
        assert_eq!(values("{\"0\": 10, \"1\": 10}"), values("{1 10, 0 10}"));
        assert_eq!(values(""), Ok(Vec::new()));
    }

    #[test]
    fn mistakes_are_told_in_words_with_their_line() {
        for (text, sentence) in [
            ("[{:a", "line 1 cannot be read: the text ends in the middle of a value"),
            ("[{:a 1}\n", "line 1 cannot be read: its “[” is never closed"),
            ("{}\n]", "line 2 cannot be read: there is an unmatched “]”"),
            ("{}\n{:a 1 :a 2}", "line 2 cannot be read: a map has a duplicate key"),
            ("{:a\n[}", "line 2 cannot be read: there is a “}” in the middle of a value"),
            (
                "{:a \"\\q\"}",
                "line 1 cannot be read: a string has an invalid escape: \\ must be followed by t, r, n, \
                 b, f, u, \\ or a quotation mark",
            ),
            ("[{\"a\": 1},\n{\"b\" 2}]", "line 2 cannot be read: it is not JSON (expected `:`)"),
            ("[{\"a\": 1}, {", "line 1 cannot be read: the text ends in the middle of a value"),
        ] {
            assert_eq!(values(text).expect_err(text), sentence);
        }
    }
}
