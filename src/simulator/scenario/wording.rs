//! Matches the rules by which a pattern puts its printed texts into sentences: `Commit {txn} => {from} commits {txn}`.

/// A template with values in its fields. `{is|are}` agrees with the number of subjects.
pub fn fill(template: &str, subjects: usize, value: &dyn Fn(&str) -> Option<String>) -> String {
    let mut sentence = String::new();
    let mut rest = template;
    while let Some((before, field, after)) = next_field(rest) {
        sentence += before;
        sentence += &match field.split_once('|') {
            Some((one, several)) => kernel::prose::agree(subjects, one, several).into(),
            None => value(field).unwrap_or_else(|| field.into()),
        };
        rest = after;
    }
    sentence + rest
}

/// The text before the first braces, in them, and after them.
fn next_field(text: &str) -> Option<(&str, &str, &str)> {
    let (before, rest) = text.split_once('}')?;
    let (before, field) = before.rsplit_once('{')?;
    Some((before, field, rest))
}

/// The values of a pattern's fields, if a text begins with it. Each field takes as little as it can, but a final one takes the rest.
pub fn captures(pattern: &str, text: &str) -> Option<Vec<(String, String)>> {
    let Some((literal, field, after)) = next_field(pattern) else {
        let rest = text.strip_prefix(pattern)?;
        let splits_word =
            pattern.ends_with(char::is_alphanumeric) && rest.starts_with(char::is_alphanumeric);
        return (!splits_word).then(Vec::new);
    };
    let text = text.strip_prefix(literal)?;
    let mut ends = text.char_indices().map(|(index, c)| index + c.len_utf8());
    ends.find_map(|end| {
        let is_cut_short = after.is_empty() && end < text.len();
        let mut values = (!is_cut_short).then(|| captures(after, &text[end..]))??;
        values.push((field.into(), text[..end].into()));
        Some(values)
    })
}

#[cfg(test)]
mod tests {
    use super::captures;

    #[test]
    fn a_pattern_matches_the_start_of_a_text_up_to_the_end_of_a_word() {
        let values = |pattern, text| {
            let found = captures(pattern, text)?;
            Some(found.into_iter().rev().map(|(_, value)| value).collect::<Vec<_>>().join("/"))
        };
        assert_eq!(values("Prepare {txn},", "Prepare T1, writes 1, 2").as_deref(), Some("T1"));
        assert_eq!(values("{_} → {state}", "Idle → Half open").as_deref(), Some("Idle/Half open"));
        assert_eq!(values("Commit", "Commit T1").as_deref(), Some(""));
        assert_eq!(values("Commit", "Committed"), None);
        assert_eq!(values("Get {key}", "Get "), None);
    }
}
