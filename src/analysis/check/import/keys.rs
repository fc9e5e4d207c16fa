//! Extracts keys from values. Jepsen's tests of independent keys write each value as `[key value]`.
//!
//! The history of a single object whose values are pairs looks the same, except for its reads: they
//! are invoked with `[key nil]` if there are keys, and with nil otherwise.

use super::pairing::{Completion, Recorded, is_transaction, pair};
use crate::history::Value;

/// Moves the keys out of the values if the history can mean nothing else: all values are pairs, and
/// one of them makes no sense for a single object.
pub fn out_of_values_if_certain(recorded: &mut [Recorded]) -> Result<(), String> {
    let keyed = |it: &Recorded| {
        let completion = if let Completion::Ok(told) = &it.told { told } else { &it.asked };
        it.key == Value::Nil && pair(&it.asked).is_some() && pair(completion).is_some()
    };
    let proves = |it: &Recorded| match (it.f.as_str(), pair(&it.asked)) {
        (_, None | Some((Value::Nil, _))) => false,
        ("read" | "get" | "dequeue" | "acquire" | "lock", Some((_, Value::Nil))) => true,
        ("cas", Some((key, value))) => pair(key).is_none() && pair(value).is_some(),
        (_, Some((_, value))) => is_transaction(value),
    };
    let certain = recorded.iter().all(keyed) && recorded.iter().any(proves);
    if certain { split_values(recorded) } else { Ok(()) }
}

/// Moves the keys out of the values, if a history of several objects has them there.
pub fn out_of_values(recorded: &mut [Recorded]) -> Result<(), String> {
    let elsewhere = recorded.iter().any(|it| it.key != Value::Nil);
    let mut reads = recorded.iter().filter(|it| matches!(it.f.as_str(), "read" | "get"));
    let keyed = match reads.next() {
        Some(read) => pair(&read.asked).is_some(),
        None => recorded.iter().all(|it| match pair(&it.asked) {
            Some((_, value)) => it.f != "cas" || pair(value).is_some(),
            None => false,
        }),
    };
    if elsewhere || !keyed { Ok(()) } else { split_values(recorded) }
}

fn split_values(recorded: &mut [Recorded]) -> Result<(), String> {
    for it in recorded {
        let line = it.line;
        let taken = |value: &Value| match pair(value) {
            Some((key, value)) => Ok((key.clone(), value.clone())),
            None => Err(format!(
                "line {line}: other operations have [key value] for a value, this one has “{value}”"
            )),
        };
        (it.key, it.asked) = taken(&it.asked)?;
        if let Completion::Ok(told) = &mut it.told {
            *told = taken(told)?.1;
        }
    }
    Ok(())
}
