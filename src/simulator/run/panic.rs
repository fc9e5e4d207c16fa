//! What callers that catch the panic of a pattern share.

use std::any::Any;

/// The message of a panic, in one line.
pub fn message(payload: &(dyn Any + Send)) -> String {
    let text = payload.downcast_ref::<String>().map(String::as_str);
    let text = text.or_else(|| payload.downcast_ref::<&str>().copied()).unwrap_or("no reason");
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}
