//! Rewrites the literals that Clojure prints and the crate `clojure-reader` rejects: the numbers
//! `12N`, `1.5M`, `##Inf` and those beyond 64 bits, and the escapes `\b`, `\f` and `\u00e9`. Database
//! drivers put them into balances and error messages. Lines stay where they are.

use std::borrow::Cow;

/// Replaces these literals by equivalents that the parser accepts.
pub fn simplify(text: &str) -> Cow<'_, str> {
    let (mut simple, mut copied) = (String::new(), 0);
    let (mut at, mut in_string) = (0, false);
    while let Some(first) = text[at..].chars().next() {
        let rest = &text[at..];
        let until = |end: fn(char) -> bool| rest.find(end).unwrap_or(rest.len());
        let (length, replacement) = match first {
            '"' => {
                in_string = !in_string;
                (1, None)
            }
            '\\' => escape(rest, in_string),
            _ if in_string => (until(|c| matches!(c, '"' | '\\')), None),
            ';' => (until(|c| matches!(c, '\n' | '\r')), None),
            _ if ends_token(first) => (first.len_utf8(), None),
            _ => {
                let length = until(ends_token);
                (length, number(&rest[..length]))
            }
        };
        if let Some(replacement) = replacement {
            simple.extend([&text[copied..at], &replacement]);
            copied = at + length;
        }
        at += length;
    }
    if copied == 0 { text.into() } else { (simple + &text[copied..]).into() }
}

fn ends_token(c: char) -> bool {
    c.is_whitespace() || matches!(c, ',' | ';' | '"' | '(' | ')' | '[' | ']' | '{' | '}')
}

/// The length of the escape sequence at the start of a text, and its replacement.
fn escape(text: &str, in_string: bool) -> (usize, Option<String>) {
    let code = text.get(2..6).and_then(|digits| u32::from_str_radix(digits, 16).ok());
    match (text[1..].chars().next(), code) {
        (Some('b'), _) if in_string => (2, Some("\u{8}".into())),
        (Some('f'), _) if in_string => (2, Some("\u{c}".into())),
        (Some('u'), Some(code)) if in_string => match char::from_u32(code) {
            Some(c @ ('"' | '\\' | '\n' | '\r')) => (6, Some(c.escape_default().to_string())),
            Some(c) => (6, Some(c.into())),
            // Half of a surrogate pair stays as text, so that different pairs stay different.
            None => (1, Some("\\\\".into())),
        },
        (next, _) => (1 + next.map_or(0, char::len_utf8), None),
    }
}

/// The replacement for a token, if it is one of these numbers.
fn number(token: &str) -> Option<String> {
    if matches!(token, "##Inf" | "##-Inf" | "##NaN") {
        return Some(format!("\"{token}\""));
    }
    token.trim_start_matches('-').chars().next().filter(char::is_ascii_digit)?;
    let plain = token.strip_suffix(['N', 'M']).unwrap_or(token);
    let whole = plain.bytes().skip(1).all(|it| it.is_ascii_digit());
    if whole && plain.parse::<i64>().is_err() {
        return Some(format!("\"{plain}\""));
    }
    (plain.len() < token.len()).then(|| plain.into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_literals_are_rewritten() {
        for (text, simple) in [
            ("[12N -1.5M ##Inf]", "[12 -1.5 \"##Inf\"]"),
            ("99999999999999999999N", "\"99999999999999999999\""),
            (r#""\u00e9\f\u000a\u0022\ud83d" 1N"#, "\"é\u{c}\\n\\\"\\\\ud83d\" 1"),
            ("\\\" ; \"\n1N", "\\\" ; \"\n1"),
        ] {
            assert_eq!(simplify(text), simple);
        }
        for text in [r#"{:a1N "1N \\f \" 2N", b2M 0x1F}"#, "\"\\", "é\\é", "-"] {
            assert_eq!(simplify(text), text);
        }
    }
}
