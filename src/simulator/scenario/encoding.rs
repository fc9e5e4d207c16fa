//! Turns the bytes of a file into text, whichever editor or shell saved it.

/// The first bytes of files that are not text, and what to say about them.
const SIGNATURES: &[(&[u8], &str)] = &[
    (b"\x1f\x8b", "is not text but a gzip archive: unpack it first"),
    (b"\x28\xb5\x2f\xfd", "is not text but a Zstandard archive: unpack it first"),
    (b"\xfd7zXZ", "is not text but an xz archive: unpack it first"),
    (b"PK\x03\x04", "is not text but a zip archive or an office document"),
    (b"%PDF-", "is not text but a PDF document"),
    (b"\x89PNG", "is not text but a PNG image"),
    (b"\xff\xd8\xff", "is not text but a JPEG image"),
    (b"GIF89a", "is not text but a GIF image"),
    (b"GIF87a", "is not text but a GIF image"),
    (b"\xff\xfe\0\0", "is encoded as UTF-32: save it as UTF-8"),
    (b"\0\0\xfe\xff", "is encoded as UTF-32: save it as UTF-8"),
];

/// The characters 0x80 to 0x9f of Windows-1252. A space stands for a byte that is unassigned, or
/// that is far more likely to begin a character of Shift JIS.
const WINDOWS_1252: &str = "€ ‚ „…†‡ˆ‰Š‹Œ Ž  ‘’“”•–—˜™š›œ žŸ";

/// The text of a file in UTF-8, UTF-16 or Windows-1252, with `\n` as line ends and without a
/// byte-order mark. The error is a sentence without its subject: `is not text but a PNG image`.
pub fn decode(bytes: &[u8]) -> Result<String, &'static str> {
    if let Some((_, cause)) = SIGNATURES.iter().find(|(start, _)| bytes.starts_with(start)) {
        return Err(cause);
    }
    let text = match bytes {
        [0xff, 0xfe, ..] | [1..0x80, 0, _, 0, ..] => utf_16(bytes, u16::from_le_bytes)?,
        [0xfe, 0xff, ..] | [0, 1..0x80, 0, _, ..] => utf_16(bytes, u16::from_be_bytes)?,
        _ => match str::from_utf8(bytes) {
            Ok(text) if !text.contains('\0') => text.to_string(),
            _ if bytes.iter().any(|&it| is_binary(it.into())) => return Err(binary(bytes)),
            _ => windows_1252(bytes).ok_or("is in an unknown encoding: save it as UTF-8")?,
        },
    };
    Ok(normalise(text))
}

/// A text with `\n` as line ends, and without a byte-order mark.
pub fn normalise(text: String) -> String {
    if !text.starts_with('\u{feff}') && !text.contains('\r') {
        return text;
    }
    text.trim_start_matches('\u{feff}').replace("\r\n", "\n").replace('\r', "\n")
}

/// Whether a character is a control character that texts do not have.
fn is_binary(c: char) -> bool {
    matches!(c, '\0'..'\t' | '\x0e'..'\x1a')
}

/// What to say about binary data without a signature.
fn binary(bytes: &[u8]) -> &'static str {
    let has = |at: usize, mark: &[u8]| bytes.get(at..).is_some_and(|it| it.starts_with(mark));
    if has(8, b"WEBP") {
        "is not text but a WebP image"
    } else if has(257, b"ustar") {
        "is not text but a tar archive: unpack it first"
    } else if (0..4096).any(|at| has(at, b"\x0a\x0cservice.name")) {
        "is not text but a trace in protobuf: export it as JSON"
    } else {
        "is not text"
    }
}

fn utf_16(bytes: &[u8], unit: fn([u8; 2]) -> u16) -> Result<String, &'static str> {
    let (pairs, rest) = bytes.as_chunks();
    let text: Result<String, _> = char::decode_utf16(pairs.iter().map(|it| unit(*it))).collect();
    text.ok().filter(|text| rest.is_empty() && !text.contains(is_binary)).ok_or("is not text")
}

/// Reads the bytes that are not valid UTF-8 as Windows-1252, unless they come in runs, as they do in
/// the encodings of other scripts than Latin.
fn windows_1252(bytes: &[u8]) -> Option<String> {
    if bytes.split(u8::is_ascii).any(|run| run.len() > 3 && str::from_utf8(run).is_err()) {
        return None;
    }
    let mut text = String::new();
    for chunk in bytes.utf8_chunks() {
        text += chunk.valid();
        for &byte in chunk.invalid() {
            let c = WINDOWS_1252.chars().nth(usize::from(byte & 0x7f)).unwrap_or(byte.into());
            text.push(Some(c).filter(|&c| c != ' ')?);
        }
    }
    Some(text)
}

#[cfg(test)]
mod tests {
    use super::decode;

    #[test]
    fn every_way_to_save_a_text_gives_the_same_text() {
        let text = "title Café “Zoë” – 5 €\nseed 1\n";
        for mark in ["", "\u{feff}"] {
            for end in ["\n", "\r\n", "\r"] {
                let saved = format!("{mark}{}", text.replace('\n', end));
                let utf_16 = |unit: fn(u16) -> [u8; 2]| saved.encode_utf16().flat_map(unit);
                let (little, big) = (utf_16(u16::to_le_bytes), utf_16(u16::to_be_bytes));
                for bytes in [saved.bytes().collect::<Vec<_>>(), little.collect(), big.collect()] {
                    assert_eq!(decode(&bytes).as_deref(), Ok(text));
                }
            }
        }
        let windows = b"title Caf\xe9 \x93Zo\xeb\x94 \x96 5 \x80\r\nseed 1\r\n";
        assert_eq!(decode(windows).as_deref(), Ok(text));
        assert_eq!(decode(b"").as_deref(), Ok(""));
    }

    #[test]
    fn a_refusal_names_the_cause() {
        let files: [(&[u8], &str); 9] = [
            (b"\x1f\x8b\x08\0", "gzip"),
            (b"PK\x03\x04\x14\0", "zip"),
            (b"\x89PNG\r\n\x1a\n", "PNG"),
            (b"RIFF\x10\x02\0\0WEBPVP8", "WebP"),
            (b"\x0a\x9c\x01\x0a\x16\x0a\x14\x0a\x0cservice.name\x12\x04", "protobuf"),
            (b"\xff\xfe\0\0a\0\0\0", "UTF-32"),
            (b"A[\xd1\xe5\xf0\xe2\xe5\xf0]", "unknown encoding"),
            (b"\xff\xfea\0b", "is not text"),
            (b"\x7fELF\x02\x01\x01\0", "is not text"),
        ];
        for (bytes, cause) in files {
            assert!(decode(bytes).is_err_and(|it| it.contains(cause)), "{cause}");
        }
    }
}
