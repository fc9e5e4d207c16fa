//! Whether the page runs from a standalone HTML file, and what that file has. `export::html` describes it.

use crate::dom::browser;
use page_core::share::hosting::Hosting;

/// The ids of the file's patterns, with spaces between them.
fn patterns() -> Option<String> {
    browser::document()?.document_element()?.get_attribute("data-patterns")
}

/// Whether the page runs from a file.
pub fn is_on() -> bool {
    patterns().is_some()
}

/// Whether a pattern can be opened. A page on a host has all.
pub fn has_pattern(id: &str) -> bool {
    patterns().is_none_or(|ids| ids.split(' ').any(|own| own == id))
}

/// The message for a part of the page that the file lacks.
pub fn lacks(what: &str) -> String {
    format!(
        "{what} is not in this file, which has only what its scenario needs: use the full Faultline page"
    )
}

/// What precedes the keys in the local storage. Chromium has one storage for all local files, and one
/// file cannot open the work of another.
pub fn storage_scope() -> String {
    if is_on() { browser::address() } else { String::new() }
}

/// Where the page runs. `faultline open` and standalone files name the team's page.
pub fn hosting() -> Hosting {
    let meta = browser::document()
        .and_then(|page| page.query_selector("meta[name=faultline-page]").ok()?);
    Hosting { site: meta.and_then(|meta| meta.get_attribute("content")), standalone: is_on() }
}

/// Whether links lead to a host, and not to a file on this computer.
pub fn has_links() -> bool {
    !is_on() || hosting().site.is_some()
}
