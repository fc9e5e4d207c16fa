//! Reads the link in a standalone HTML file, and nothing else of it.

use std::io;
use std::path::Path;

use export::html;
use scenario::encoding;
use scenario::link::{LINK_CHARS, Link};

use crate::{document, files};

/// How much of a file is searched: the link comes first, and has two bytes for each character in UTF-16.
const HEAD_BYTES: usize = 3 * LINK_CHARS;

/// The fragment of the link in a file; `None` if that is not an HTML file.
pub fn link(file: &str) -> Result<Option<String>, String> {
    // A pipe can be read only once.
    if file == "-" || !Path::new(file).is_file() {
        return Ok(None);
    }
    link_in(file, &files::read_bytes(file, &mut io::empty(), HEAD_BYTES as u64)?)
}

/// The text of the scenario in the first bytes of a file; `None` if that is not an HTML file.
pub(crate) fn scenario_in(file: &str, bytes: &[u8]) -> Result<Option<String>, String> {
    let Some(fragment) = link_in(file, bytes)? else { return Ok(None) };
    let link = Link::decode(&fragment).map_err(|error| format!("{file}: {error}"))?;
    Ok(Some(link.text))
}

fn link_in(file: &str, bytes: &[u8]) -> Result<Option<String>, String> {
    let head = &bytes[..bytes.len().min(HEAD_BYTES)];
    // The link is ASCII, so it survives another encoding, and a character that is cut in two.
    let head = encoding::decode(head).unwrap_or_else(|_| String::from_utf8_lossy(head).into());
    if !html::is_html(&head) || document::has_extension(file) {
        return Ok(None);
    }
    html::link_in(&head).map(|link| Some(link.into())).map_err(|cause| format!("{file} {cause}"))
}
