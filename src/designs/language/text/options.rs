//! Reads the settings of a statement.

use std::ops::Range;

use pattern::diagnostic::{Located, Message};

use super::reader::Reader;
use super::scan::{Cursor, Read, canonical};
use super::settings::{Setting, Settings, Spec, Syntax, Value};
use super::tree::Position;
use super::units::{self, PERCENTILES};
use super::values::{self, lookup};
use crate::keys::key_name;

/// Settings that real servers have and designs lack. Suggesting a similar key for them would mislead.
const OF_IDLE_CONNECTIONS: [&str; 5] =
    ["keepalive", "keep-alive", "keepalive-timeout", "keep-alive-timeout", "idle-timeout"];

/// A setting that a statement has twice.
#[derive(Debug)]
pub struct Repeated {
    key: &'static str,
    /// The bytes of the earlier one, up to the next.
    pub earlier: Range<usize>,
    /// The position of the later one, which wins.
    pub later: Position,
}

impl Repeated {
    pub fn error(&self) -> Located {
        self.later
            .locate(Message::with_advice(format!("“{}” is given twice", self.key), "remove one"))
    }
}

impl Reader<'_> {
    /// Reads settings up to the end of the cursor's text, including those that equal their default.
    pub fn settings(&mut self, cursor: &mut Cursor, table: &'static [Spec]) -> Settings {
        let mut read: Vec<(Setting, usize)> = Vec::new();
        while cursor.eat_any(&[",", ";"]) {}
        while !cursor.is_empty() {
            let start = *cursor;
            let setting = self.report(setting(cursor, table));
            if setting.is_none() {
                *cursor = start;
                skip(cursor, table);
            }
            while cursor.eat_any(&[",", ";"]) {}
            let Some(setting) = setting else { continue };
            let key = setting.spec.about.key;
            if let Some(index) = read.iter().position(|it| it.0.spec.about.key == key) {
                let (earlier, end) = read.remove(index);
                self.repeated.push(Repeated {
                    key,
                    earlier: earlier.position.at..end,
                    later: setting.position,
                });
            }
            read.push((setting, cursor.position().at));
        }
        Settings { given: read.into_iter().map(|it| it.0).collect(), ..Settings::none(table) }
    }
}

/// Whether a key of the table is next.
pub fn is_key(mut cursor: Cursor, table: &'static [Spec]) -> bool {
    lookup(table, cursor.word()).is_some() && !cursor.is_at_dot()
}

/// Whether a setting is next: a key of the table, or any word with a value.
fn is_setting(cursor: Cursor, table: &'static [Spec]) -> bool {
    is_key(cursor, table) || cursor.peek(|it| !it.word().is_empty() && it.is_at(&['=', ':']))
}

fn setting(cursor: &mut Cursor, table: &'static [Spec]) -> Read<Setting> {
    let start = *cursor;
    let word = cursor.word();
    let (spec, value) = match (lookup(table, word), lookup(table, key_name::LATENCY)) {
        (Some(spec), _) => (spec, value(cursor, spec, table)?),
        (None, Some(latency)) if PERCENTILES.contains(&word) => {
            *cursor = start;
            (latency, Value::Delay(units::delay(cursor)?))
        }
        _ if !word.starts_with(char::is_alphabetic) => {
            return Err(start.expected("a setting, written as key=value"));
        }
        _ if OF_IDLE_CONNECTIONS.contains(&canonical(word).as_str()) => {
            return Err(start.error(format!(
                "“{word}” cannot be simulated, because connections in a design never close for being idle"
            )));
        }
        _ => {
            let keys = table.iter().map(|it| it.about.key);
            return Err(start.error(Message::unknown("setting", word, keys)));
        }
    };
    if cursor.touches() && !cursor.is_at(&[',', ';']) {
        return Err(cursor.expected(&format!("the end of the setting {}", spec.about.key)));
    }
    Ok(Setting { spec, value, position: start.position() })
}

/// Reads what follows a key.
fn value(cursor: &mut Cursor, spec: &Spec, table: &'static [Spec]) -> Read<Value> {
    let has_mark = cursor.eat_any(&["=", ":"]);
    let is_alone =
        !has_mark || cursor.is_empty() || (!cursor.touches() && is_setting(*cursor, table));
    if spec.syntax == Syntax::Flag && is_alone {
        return Ok(Value::Flag(values::flag(cursor).unwrap_or(true)));
    }
    if spec.can_be_off() && cursor.keyword("off") {
        return Ok(Value::Flag(false));
    }
    values::read(cursor, spec.syntax, spec.about.key, table)
}

/// Moves from a wrong setting to the next one.
fn skip(cursor: &mut Cursor, table: &'static [Spec]) {
    loop {
        cursor.take(|c| !c.is_whitespace() && !matches!(c, ',' | ';' | '"'));
        if cursor.eat("\"") {
            cursor.take(|c| c != '"');
            cursor.eat("\"");
        }
        while cursor.eat_any(&[",", ";"]) {}
        let is_percentile = cursor.peek(|it| it.keyword_of(&PERCENTILES)).is_some();
        if cursor.is_empty() || (is_setting(*cursor, table) && !is_percentile) {
            return;
        }
    }
}
