//! Shortens the lists of names in the messages of an import.

/// A list that fits into a line or two.
pub fn some(mut items: Vec<String>) -> String {
    if items.len() > 8 {
        let more = items.split_off(7).len();
        items.push(format!("and {more} more"));
    }
    items.join(", ")
}
