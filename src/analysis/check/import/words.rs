//! The names of operations, which all formats share.

use super::pairing::pair;
use crate::history::{Access, Call, Value};

/// Parses a call from its name and its value.
pub fn call(name: &str, given: &Value) -> Result<Call, String> {
    let value = || given.clone();
    Ok(match name {
        "read" | "get" => Call::Read,
        "write" | "put" => Call::Write(value()),
        "cas" => match pair(given) {
            Some((old, new)) => Call::CompareAndSet(old.clone(), new.clone()),
            None => {
                return Err(format!("compare-and-set takes two values in brackets, not “{given}”"));
            }
        },
        "append" => Call::Append(value()),
        "acquire" | "lock" => Call::Acquire,
        "release" | "unlock" => Call::Release,
        "enqueue" => Call::Enqueue(value()),
        "dequeue" => Call::Dequeue,
        "add" => Call::Add(value()),
        "txn" => Call::Transaction(accesses(given)?.into_iter().map(|(it, _)| it).collect()),
        "" => return Err("it has no :f".into()),
        other => return Err(format!("the operation “{other}” is not known")),
    })
}

/// Parses the accesses of a transaction, each with the value that it read:
/// `[[:read :x 0] [:write :y 1]]`.
pub fn accesses(given: &Value) -> Result<Vec<(Access, Value)>, String> {
    match given {
        Value::List(parts) => parts.iter().map(access).collect(),
        _ => Err(format!("a transaction is a list of accesses, not “{given}”")),
    }
}

fn access(given: &Value) -> Result<(Access, Value), String> {
    let parts = if let Value::List(parts) = given { parts.as_slice() } else { &[] };
    if let [Value::Text(name), key, rest @ ..] = parts {
        match (&**name, rest) {
            ("read" | "r", [seen]) => return Ok((Access::Read(key.clone()), seen.clone())),
            ("read" | "r", []) => return Ok((Access::Read(key.clone()), Value::Nil)),
            ("write" | "w", [new]) => {
                return Ok((Access::Write(key.clone(), new.clone()), Value::Nil));
            }
            _ => {}
        }
    }
    Err(format!("a transaction consists of [:read :x nil] and [:write :x 1], not of “{given}”"))
}
