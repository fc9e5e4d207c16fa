//! Brings a service into one form, whichever syntax it has, and merges services by Compose's rules.
//!
//! In that form everything that merges by key is a mapping, and a command is one text, so merging needs no cases.

use std::collections::BTreeMap;

use super::unmodelled::{READ, READ_IN_DEPLOY};
use super::variables::{Variables, plain, unset};
use crate::gather::Gather;
use crate::names::is_one_of;
use crate::place::Place;
use crate::value::{Text, Value};
use crate::yaml::{OVERRIDE, RESET};

/// A value that borrows nothing from its file.
pub type Owned = Value<'static>;

/// In a command that was a list, it stands where the file has a new line.
pub const LINE_BREAK: &str = "\u{b}";
/// The source of a volume in memory.
pub const TMPFS: &str = ":tmpfs";

pub fn placed(text: String, place: Place) -> Owned {
    Value::Scalar(Text { text: text.into(), place })
}

pub fn scalar(text: String) -> Owned {
    Value::Scalar(text.into())
}

/// A copy of a value with its variables replaced.
pub fn interpolated(value: &Value, variables: &Variables) -> Owned {
    match value {
        Value::Scalar(text) => placed(variables.interpolate(text), value.place()),
        Value::List(items) => {
            Value::List(items.iter().map(|it| interpolated(it, variables)).collect())
        }
        Value::Map(fields) => {
            map(fields.iter().map(|(key, it)| (key.to_string(), interpolated(it, variables))))
        }
    }
}

/// A mapping in which the last of equal keys counts.
pub fn map(fields: impl IntoIterator<Item = (String, Owned)>) -> Owned {
    let (mut index, mut unique) = (BTreeMap::new(), Vec::new());
    for (key, value) in fields {
        match *index.entry(key.clone()).or_insert(unique.len()) {
            at if at < unique.len() => unique[at] = (key.into(), value),
            _ => unique.push((key.into(), value)),
        }
    }
    Value::Map(unique)
}

/// The items of a list, or a value that stands for a list of one.
pub fn listed<'a, 'b>(value: &'b Value<'a>) -> &'b [Value<'a>] {
    match value {
        Value::List(items) => items,
        Value::Scalar(text) if text.is_empty() => &[],
        _ => std::slice::from_ref(value),
    }
}

/// The text of a value in its short syntax, or else of the field that holds it in the long one.
pub fn short_or(value: &Value, key: &str) -> String {
    plain(if value.fields().is_empty() { value.text() } else { value.get(key).text() })
}

/// The path of a file that is named in a folder.
pub fn join(folder: &str, path: &str) -> String {
    if path.contains("://") {
        return path.into();
    }
    let whole = if folder.is_empty() || path.starts_with('/') {
        path.into()
    } else {
        format!("{folder}/{path}")
    };
    let mut parts: Vec<&str> = Vec::new();
    for (at, part) in whole.split('/').enumerate() {
        match part {
            ".." if parts.last().is_some_and(|it| !matches!(*it, ".." | "")) => _ = parts.pop(),
            "." => {}
            "" if at > 0 => {}
            _ => parts.push(part),
        }
    }
    parts.join("/")
}

/// The folder of a file.
pub fn folder(path: &str) -> &str {
    path.rsplit_once('/').map_or("", |it| it.0)
}

/// A service in the one form, with its paths resolved.
pub fn normal(service: &Value, variables: &Variables, folder: &str) -> Owned {
    let known = service.fields().iter().map(|(key, value)| {
        let value = match &**key {
            OVERRIDE => normal(value, variables, folder),
            key if key == RESET || is_one_of(key, READ) => {
                field(key, &interpolated(value, variables), variables, folder)
            }
            _ => presence(value),
        };
        (key.to_string(), value)
    });
    map(known)
}

/// All that is kept of a setting that is not read: that it is there, or that it is reset.
fn presence(value: &Value) -> Owned {
    match value.fields() {
        [(key, _)] if key == RESET => map([(RESET.into(), Value::NULL)]),
        _ => scalar("set".into()),
    }
}

fn field(key: &str, value: &Owned, variables: &Variables, folder: &str) -> Owned {
    let items = listed(value).iter();
    match (key, value) {
        (_, Value::Map(fields)) if tag(value).is_some() => {
            map([(fields[0].0.to_string(), field(key, &fields[0].1, variables, folder))])
        }
        ("command" | "entrypoint", Value::List(_)) => {
            let mut place = value.place();
            place.is_verbatim = true;
            let mut line = place.line();
            let words = items.map(|item| {
                let breaks = item.place().line().saturating_sub(line);
                line += breaks + item.text().matches('\n').count();
                LINE_BREAK.repeat(breaks) + item.text()
            });
            placed(Vec::from_iter(words).join(" "), place)
        }
        ("environment" | "labels" | "depends_on" | "networks", Value::List(_)) => {
            map(items.map(|item| match item.text().split_once('=') {
                Some((name, value)) => (plain(name), placed(value.into(), item.place())),
                None if key == "environment" => {
                    (plain(item.text()), inherited(item.text(), variables))
                }
                None => (plain(item.text()), Value::Map(Vec::new())),
            }))
        }
        ("environment", Value::Map(fields)) => map(fields.iter().map(|(name, value)| {
            (
                name.to_string(),
                if *value == Value::NULL { inherited(name, variables) } else { value.clone() },
            )
        })),
        ("deploy", Value::Map(fields)) => {
            map(fields.iter().filter(|(_, value)| *value != Value::NULL).map(|(key, value)| {
                let is_read = is_one_of(key, READ_IN_DEPLOY);
                (
                    key.to_string(),
                    if is_read { field(key, value, variables, folder) } else { presence(value) },
                )
            }))
        }
        ("env_file", _) => map(items.map(|item| {
            (join(folder, &short_or(item, "path")), scalar(item.get("required").text().into()))
        })),
        // Volumes merge by their target.
        ("volumes", _) => map(items.map(|item| {
            let (source, target) = (short_or(item, "source"), short_or(item, "target"));
            let source = source.split(':').next().filter(|it| it.starts_with('.'));
            let target = target.split(':').nth(1).unwrap_or(&target);
            let other = if item.get("type").text() == "tmpfs" { TMPFS } else { "" };
            (
                target.to_string(),
                placed(source.map_or(other.into(), |path| join(folder, path)), item.place()),
            )
        })),
        _ => value.clone(),
    }
}

/// The value of a setting that only has a name.
fn inherited(name: &str, variables: &Variables) -> Owned {
    scalar(variables.0.get(name).cloned().unwrap_or_else(|| unset(name)))
}

fn tag(value: &Owned) -> Option<&str> {
    let [(key, _)] = value.fields() else { return None };
    Some(&**key).filter(|it| [RESET, OVERRIDE].contains(it))
}

/// Merges a later value into an earlier one: mappings by key, lists by appending. The result has no tags.
pub fn merge(base: Owned, later: Owned) -> Owned {
    let is_tagged = tag(&later).is_some();
    match (base, later) {
        (_, Value::Map(mut fields)) if is_tagged => match fields.pop() {
            Some((tag, value)) if tag == OVERRIDE => merge(Value::NULL, value),
            _ => Value::NULL,
        },
        (Value::List(mut items), Value::List(more)) => {
            items.extend(more);
            items.dedup();
            Value::List(items)
        }
        (base, Value::Map(more)) => {
            let mut fields = if let Value::Map(fields) = base { fields } else { Vec::new() };
            let index: BTreeMap<_, usize> =
                fields.iter().map(|it| it.0.text.clone()).zip(0..).gather();
            let mut is_kept = vec![true; fields.len()];
            for (key, value) in more {
                let is_reset = tag(&value) == Some(RESET);
                match index.get(&key.text) {
                    Some(at) => {
                        is_kept[*at] = !is_reset;
                        fields[*at].1 =
                            merge(std::mem::replace(&mut fields[*at].1, Value::NULL), value);
                    }
                    None if is_reset => {}
                    None => fields.push((key, merge(Value::NULL, value))),
                }
            }
            let mut is_kept = is_kept.into_iter();
            fields.retain(|_| is_kept.next().unwrap_or(true));
            Value::Map(fields)
        }
        (base @ (Value::Map(_) | Value::List(_)), later) if later == Value::NULL => base,
        (_, later) => later,
    }
}
