//! Chooses the page to which the links of a document lead.

use std::path::Path;

use scenario::host::is_loopback;

use super::output::{LABEL, Output};
use crate::address::{page_address, project_page};

/// Checks an address that the user has given. A bare word is more likely a branch, as in `review --base main`.
pub fn checked(address: &str) -> Result<String, String> {
    let is_path =
        address.starts_with(['/', '.']) || address.ends_with('/') || address.ends_with(".html");
    if !is_path && !address.contains("://") {
        return Err(format!("“{address}” is not the address of a page: start it with https://"));
    }
    page_address(Some(address))
}

/// The given address, else that of the project, else that of the document's links, else the local one.
pub(super) fn choose(
    given: Option<&str>,
    document: &Path,
    outputs: &[Output],
) -> Result<String, String> {
    if given.is_some() {
        return page_address(given);
    }
    page_address(project_page(document)?.or_else(|| remembered(outputs)).as_deref())
}

/// The address of the first link to a hosted page, or else of any. A merge can leave both kinds in one document.
fn remembered(outputs: &[Output]) -> Option<String> {
    let pieces = outputs.iter().flat_map(|output| &output.pieces);
    let links =
        pieces.filter(|piece| piece.text.ends_with(LABEL)).filter_map(|piece| piece.link.as_ref());
    let pages = links.filter_map(|link| checked(link.split('#').next()?).ok());
    pages.min_by_key(|page| is_loopback(page))
}
