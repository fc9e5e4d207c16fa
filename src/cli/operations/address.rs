//! The address of the page, for the links in reports.
//!
//! A team that hosts the page names it once, in a file `faultline.toml` at the top of its project:
//!
//! ```toml
//! page = "https://example.org/faultline/"
//! ```

use std::io;
use std::path::{self, Path, PathBuf};

use percent_encoding::{AsciiSet, utf8_percent_encode};
use scenario::percent::ESCAPED;
use toml::de::DeTable;

use crate::files;

/// The name of the project file.
pub const PROJECT_FILE: &str = "faultline.toml";

/// The maximum size of the project file.
const PROJECT_BYTES: u64 = 64 * 1024;

/// The address on which `faultline open` serves the page by default.
pub const LOCAL_PAGE: &str = "http://127.0.0.1:8357/";

/// An address keeps its delimiters, and the escapes that it already has.
const ESCAPED_IN_ADDRESS: AsciiSet = ESCAPED
    .remove(b'/')
    .remove(b':')
    .remove(b'?')
    .remove(b'&')
    .remove(b'=')
    .remove(b'%')
    .remove(b'+')
    .remove(b',')
    .remove(b';')
    .remove(b'@');

/// The given address of the page, or else [`LOCAL_PAGE`]. Characters that would end a link in Markdown or HTML are
/// percent-encoded.
pub fn page_address(given: Option<&str>) -> Result<String, String> {
    let address = given.unwrap_or(LOCAL_PAGE);
    if address.contains('#') {
        return Err(format!("The address {address} already has a fragment"));
    }
    let scheme = address.split(['/', '?']).next().and_then(|start| start.split_once(':'));
    let is_web = |scheme: &str| ["http", "https"].iter().any(|it| it.eq_ignore_ascii_case(scheme));
    if address.is_empty() || scheme.is_some_and(|(scheme, _)| !is_web(scheme)) {
        return Err(format!("“{address}” is not the address of a page: start it with https://"));
    }
    Ok(utf8_percent_encode(address, &ESCAPED_IN_ADDRESS).collect())
}

/// The address in the nearest project file at or above `near`, or else at or above the working folder. `near` need not
/// exist.
pub fn project_page(near: &Path) -> Result<Option<String>, String> {
    page_at_or_above(if project_file(near).is_some() { near } else { Path::new(".") })
}

/// The address in the nearest project file at or above a path.
pub(crate) fn page_at_or_above(path: &Path) -> Result<Option<String>, String> {
    let Some(file) = project_file(path) else { return Ok(None) };
    let name = file.to_string_lossy();
    page_in_file(&name, &files::read_bytes(&name, &mut io::empty(), PROJECT_BYTES)?)
}

/// The address in the bytes of a project file with this name.
pub(crate) fn page_in_file(name: &str, bytes: &[u8]) -> Result<Option<String>, String> {
    let limit = format!("{} kB", PROJECT_BYTES / 1024);
    let text = files::decode(name, bytes, PROJECT_BYTES, &limit)?;
    page_in(name, &text)
}

fn project_file(near: &Path) -> Option<PathBuf> {
    // The folders above `../other/shop.md` are only known once `..` is resolved.
    let near = path::absolute(near).ok()?;
    let folder = near.ancestors().find(|path| path.is_dir())?.canonicalize().ok()?;
    folder.ancestors().map(|folder| folder.join(PROJECT_FILE)).find(|file| file.is_file())
}

/// The address in the text of a project file.
fn page_in(file: &str, text: &str) -> Result<Option<String>, String> {
    const EXPECTED: &str = "write page = \"https://example.org/faultline/\"";
    let located = |offset: usize, sentence: String| {
        let line = 1 + text.bytes().take(offset).filter(|byte| *byte == b'\n').count();
        format!("{file}:{line}: {sentence}")
    };
    let settings = DeTable::parse(text).map_err(|error| {
        let sentence = format!("This is not TOML ({}): {EXPECTED}", error.message());
        located(error.span().map_or(0, |span| span.start), sentence)
    })?;

    let mut page = None;
    for (key, value) in settings.get_ref() {
        let mistake = |sentence| located(key.span().start, sentence);
        let name: &str = key.get_ref();
        if name != "page" {
            let name = name.escape_debug();
            return Err(mistake(format!("There is no setting “{name}”: {EXPECTED}")));
        }
        let address = value.get_ref().as_str().filter(|address| is_whole_address(address));
        let address = address.ok_or_else(|| {
            mistake(format!("The page needs a whole address without a fragment: {EXPECTED}"))
        })?;
        page = Some(page_address(Some(address)).map_err(mistake)?);
    }
    Ok(page)
}

/// Whether links that begin with this text lead to the same page from anywhere.
fn is_whole_address(text: &str) -> bool {
    let host = text.split_once("://").and_then(|(_, rest)| rest.split(['/', '?']).next());
    host.is_some_and(|host| !host.is_empty() && !host.contains(' '))
        && !text.contains(|c: char| c == '#' || c.is_control())
}
