//! Reads the link in an exported file, such as an HTML file or a picture, and nothing else of it.

use std::io;
use std::path::Path;

use export::{embedded, html};
use scenario::encoding;
use scenario::link::Link;

use crate::{document, files};

/// The fragment of the link in a file; `None` if that has another format.
pub fn link(file: &str) -> Result<Option<String>, String> {
    // A pipe can be read only once.
    if file == "-" || !Path::new(file).is_file() {
        return Ok(None);
    }
    link_in(file, &files::read_bytes(file, &mut io::empty(), document::BYTES)?)
}

/// The text of the scenario in the first bytes of a file; `None` if that has another format.
pub(crate) fn scenario_in(file: &str, bytes: &[u8]) -> Result<Option<String>, String> {
    let Some(fragment) = link_in(file, bytes)? else { return Ok(None) };
    let link = Link::decode(&fragment).map_err(|error| format!("{file}: {error}"))?;
    Ok(Some(link.text))
}

/// The text of the scenario, if the file is an HTML file of ours.
pub(crate) fn scenario_in_html(file: &str, bytes: &[u8]) -> Option<String> {
    if !html::is_html(&encoding::decode_lossy(bytes)) {
        return None;
    }
    scenario_in(file, bytes).ok()?
}

fn link_in(file: &str, bytes: &[u8]) -> Result<Option<String>, String> {
    if document::has_extension(file) {
        return Ok(None);
    }
    // A link is ASCII, so it survives any encoding, and the cut at the end of a long file.
    embedded::link_in(&encoding::decode_lossy(bytes))
        .transpose()
        .map_err(|cause| format!("{file} {cause}"))
}
