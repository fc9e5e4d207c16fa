//! Percent-encoding for addresses and their fragments.

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};

/// Everything except letters, digits and `-._~`.
pub const ESCAPED: AsciiSet = NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');

/// Encodes the characters in [`ESCAPED`], and all that are not ASCII.
pub fn encode(text: &str) -> String {
    utf8_percent_encode(text, &ESCAPED).collect()
}

/// Decodes a text. A `%` that begins no valid code stays; `None` if the result is not valid UTF-8.
pub fn decode(encoded: &str) -> Option<String> {
    String::from_utf8(percent_decode_str(encoded).collect()).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn codes_read_back_and_stray_signs_stand_for_themselves() {
        for (text, encoded) in [
            ("faultline 1\n", "faultline%201%0A"),
            ("n0>n1#17+1", "n0%3En1%2317%2B1"),
            ("ä–~._-", "%C3%A4%E2%80%93~._-"),
            ("", ""),
        ] {
            assert_eq!(encode(text), encoded);
            assert_eq!(decode(encoded).as_deref(), Some(text));
        }
        assert_eq!(decode("0.5% loss%2 %zz%").as_deref(), Some("0.5% loss%2 %zz%"));
        assert_eq!(decode("%c3%A4").as_deref(), Some("ä"));
        assert_eq!(decode("%C3"), None);
    }
}
