//! The comment in which a design records its last import, as the base of the next merge.
//!
//! It is `# import base 1: ` and base64url(zlib(text)), where `1` is the version of this format. Unlike a second file, it
//! stays with the design that it belongs to: in the page, and when the file is copied or restored.
//! [`scenario::import_base`] keeps it out of what is shared.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::deflate::compress_to_vec_zlib;
use miniz_oxide::inflate::decompress_to_vec_zlib_with_limit;
use scenario::import_base::{self, ImportBase, PREFIX};
use scenario::limits::TEXT_BYTES;

use super::outline;

const VERSION: u32 = 1;

pub fn line(import: &str) -> String {
    let packed = URL_SAFE_NO_PAD.encode(compress_to_vec_zlib(import.as_bytes(), 10));
    format!("{PREFIX}{VERSION}: {packed}\n")
}

/// An import that records itself below its design, unless that makes it longer than a scenario can be.
pub fn with_base(import: &str) -> String {
    let after_design =
        outline::statements(import).iter().rev().take_while(|line| line.is_empty()).count();
    let lines = Vec::from_iter(import.split_inclusive('\n'));
    let (design, rest) = lines.split_at(lines.len() - after_design);
    let text = design.concat() + &line(import) + &rest.concat();
    if text.len() > TEXT_BYTES { import.into() } else { text }
}

/// The import that a design records, unless the line is missing or damaged.
pub fn read(design: &str) -> Result<Option<String>, String> {
    let Some(ImportBase { version, packed }) = design.lines().find_map(import_base::parse) else {
        return Ok(None);
    };
    if version > VERSION {
        return Err(format!("Its import base has format {version}, which needs a newer Faultline"));
    }
    let packed = URL_SAFE_NO_PAD.decode(packed).ok();
    let bytes =
        packed.and_then(|packed| decompress_to_vec_zlib_with_limit(&packed, TEXT_BYTES).ok());
    Ok(bytes.and_then(|bytes| String::from_utf8(bytes).ok()))
}
