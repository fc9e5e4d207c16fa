//! Turns the bytes of a file into text, whichever editor or shell saved it.
//!
//! `chardetng` guesses the encoding and `encoding_rs` decodes it. Their tables are large, so the page calls [`decode`] only
//! through a chunk of its own.

use std::borrow::Cow;

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1252};
use infer::MatcherType;

/// The detector reads this many bytes from the first one that is not ASCII. At 3 MB a second, all of a trace could take a minute.
const SAMPLE_BYTES: usize = 16 << 10;

/// Any Western top-level domain. Without one, the detector takes a short text with `ï` or `£` for Baltic or Polish.
const WESTERN_DOMAIN: &[u8] = b"uk";

/// The text of a file in UTF-8, Windows-1252, or UTF-16 with a byte-order mark, as by [`normalise`]. The error is a sentence
/// without its subject: `is not text but a PNG image`.
pub fn decode(bytes: &[u8]) -> Result<String, String> {
    let (text, encoding, is_malformed) = read(bytes);
    // Windows-1252 has a character for every byte, so only control characters tell binary data from it.
    let has_controls = || text.contains(|c| matches!(c, '\0'..'\t' | '\x0e'..'\x1a'));
    let is_binary = if encoding == UTF_8 { text.contains('\0') } else { has_controls() };
    // A PDF document need not have any.
    let is_pdf = bytes.get(..4).is_some_and(infer::archive::is_pdf);

    let name = encoding.name();
    if is_binary || is_pdf {
        Err(not_text(bytes))
    } else if ![UTF_8, WINDOWS_1252, UTF_16LE, UTF_16BE].contains(&encoding) {
        Err(format!("seems to be encoded as {name}: save it as UTF-8"))
    } else if is_malformed {
        Err(format!("is not valid {name}: save it as UTF-8"))
    } else {
        Ok(normalise(&text).into_owned())
    }
}

/// What can be read of any bytes, even if [`decode`] rejects them. It has no byte-order mark, but its own line ends.
pub fn decode_lossy(bytes: &[u8]) -> Cow<'_, str> {
    read(bytes).0
}

/// The encoding in which [`decode`] reads a file.
pub fn of(bytes: &[u8]) -> &'static Encoding {
    read(bytes).1
}

/// A text with `\n` as line ends, and without a byte-order mark. Text that does not come from [`decode`] needs this.
pub fn normalise(text: &str) -> Cow<'_, str> {
    let text = text.trim_start_matches('\u{feff}');
    if text.contains('\r') {
        text.replace("\r\n", "\n").replace('\r', "\n").into()
    } else {
        text.into()
    }
}

/// The text, its encoding, and whether some bytes are invalid in that. A byte-order mark overrules the guess.
fn read(bytes: &[u8]) -> (Cow<'_, str>, &'static Encoding, bool) {
    let first = Encoding::ascii_valid_up_to(bytes);
    let end = bytes.len().min(first + SAMPLE_BYTES);
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    // It weighs each character against the two before it.
    detector.feed(&bytes[first.saturating_sub(2)..end], end == bytes.len());
    detector.guess(Some(WESTERN_DOMAIN), Utf8Detection::Allow).decode(bytes)
}

/// What to say about binary data. `infer` must not be asked about text: it takes `BMW` for a bitmap and `MZ` for a program.
fn not_text(bytes: &[u8]) -> String {
    let Some(format) =
        infer::get(bytes).filter(|format| format.matcher_type() != MatcherType::Text)
    else {
        let attribute = b"\x0a\x0cservice.name";
        if bytes.windows(attribute.len()).take(4096).any(|window| window == attribute) {
            return "is not text but a trace in protobuf: export it as JSON".into();
        }
        return "is not text, or is UTF-32 or UTF-16 without a byte-order mark: save it as UTF-8"
            .into();
    };

    let name = format.extension().to_ascii_uppercase();
    let article = if name.starts_with(['A', 'I', 'O']) { "an" } else { "a" };
    match format.matcher_type() {
        MatcherType::Image => format!("is not text but {article} {name} image"),
        // Traces often come compressed.
        _ if name == "GZ" => "is not text but a gzip archive: unpack it first".into(),
        _ => format!("is not text but a file in the format {name}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_way_to_save_a_text_gives_the_same_text() {
        let text = "title Café “Zoë” – 5 €\nseed 1\n";
        for end in ["\n", "\r\n", "\r"] {
            let plain = text.replace('\n', end);
            let marked = format!("\u{feff}{plain}");
            let utf_16 = |unit: fn(u16) -> [u8; 2]| marked.encode_utf16().flat_map(unit).collect();
            let files: [Vec<u8>; 5] = [
                plain.as_bytes().into(),
                marked.as_bytes().into(),
                utf_16(u16::to_le_bytes),
                utf_16(u16::to_be_bytes),
                WINDOWS_1252.encode(&plain).0.into(),
            ];
            for bytes in files {
                assert_eq!(decode(&bytes).as_deref(), Ok(text));
            }
        }
        assert_eq!(decode(b"").as_deref(), Ok(""));
    }

    #[test]
    fn one_or_two_western_characters_are_enough() {
        let words = "Café Zoë Größe Müller naïve señor São ação Ærø crème œuvre École Übung ¿Qué città \
                     5€ £5 ©2026 20°C 5µs 2×3 “Shop” ‘a’ it’s l’été „Größe“ «Zoë» – a—b wait… 5\u{a0}s";
        for word in words.split(' ') {
            for text in [format!("title {word}\nseed 1\n"), format!("title {word}")] {
                assert_eq!(decode(&WINDOWS_1252.encode(&text).0).as_ref(), Ok(&text));
                assert_eq!(decode(text.as_bytes()).as_ref(), Ok(&text));
            }
        }
    }

    #[test]
    fn a_long_text_is_judged_where_it_stops_being_ascii() {
        let late = "# plain\n".repeat(SAMPLE_BYTES) + "title Café\n";
        assert_eq!(decode(&WINDOWS_1252.encode(&late).0), Ok(late.clone()));

        // The sample ends within a character.
        let dense = "€".repeat(SAMPLE_BYTES);
        assert_eq!(decode(dense.as_bytes()), Ok(dense.clone()));
    }

    #[test]
    fn text_may_begin_like_a_binary_format() {
        for start in ["BMW", "MZ", "GIF", "ID3", "%!", "<html>", "<?xml", "#!/bin/sh", "On %PDF"] {
            let text = format!("{start} --> Café\n");
            assert_eq!(decode(text.as_bytes()).as_ref(), Ok(&text));
            assert_eq!(decode(&WINDOWS_1252.encode(&text).0).as_ref(), Ok(&text));
        }
    }

    #[test]
    fn a_refusal_names_the_cause() {
        let files: [(&[u8], &str); 11] = [
            (b"\x1f\x8b\x08\0", "a gzip archive"),
            (b"PK\x03\x04\x14\0", "ZIP"),
            (b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR", "a PNG image"),
            (b"RIFF\x10\x02\0\0WEBPVP8", "a WEBP image"),
            (b"%PDF-1.4\n1 0 obj\n", "PDF"),
            (b"\x0a\x9c\x01\x0a\x16\x0a\x14\x0a\x0cservice.name\x12\x04", "protobuf"),
            (b"\xff\xfe\0\0a\0\0\0", "UTF-32"),
            (b"s\0e\0e\0d\0", "UTF-16 without a byte-order mark"),
            (b"A[\xd1\xe5\xf0\xe2\xe5\xf0]", "windows-1251"),
            (b"\xff\xfea\0b", "is not valid UTF-16LE"),
            (b"\x7fELF\x02\x01\x01\0", "is not text"),
        ];
        for (bytes, cause) in files {
            assert!(decode(bytes).is_err_and(|sentence| sentence.contains(cause)), "{cause}");
        }
    }
}
