//! Renders a chapter of a book that mdBook is building.
//!
//! Pictures are embedded as `data:` addresses, because a new file in the book's sources would make `mdbook serve` build
//! again.

use std::path::Path;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

use super::draft::{Draft, Manuscript};
use super::markers::END;
use super::splice::Lines;
use crate::document::{self, Includes};
use crate::environment::Environment;
use crate::problems::Problems;
use scenario::{encoding, import_base};
use view::image::svg;

/// Shows the dark picture in mdBook's dark themes. Without JavaScript, the theme is the system's.
const STYLE: &str = "<style>\
    .js:is(.ayu,.coal,.navy) .faultline-light{display:none}\
    .js:is(.ayu,.coal,.navy) .faultline-dark{display:inline}\
    @media (prefers-color-scheme:dark){\
    html:not(.js) .faultline-light{display:none}html:not(.js) .faultline-dark{display:inline}}\
    </style>";

/// A chapter with new outputs in place of those that `render` has written; `None` if it stays as it is.
pub fn render(
    name: &str,
    path: &Path,
    content: &str,
    base: Option<&str>,
    environment: &Environment,
) -> Result<Option<String>, Problems> {
    let text = encoding::normalise(content);
    let manuscript = Manuscript { name, path, text: &text, is_mkdocs: false };
    let revision = Draft::of(&manuscript, base, environment)?.revise(|exhibit| {
        let [light, dark] = exhibit.pictures.each_ref().map(|it| STANDARD.encode(it));
        let start =
            format!("<img alt=\"{}\" src=\"data:image/svg+xml;base64,", svg::escape(&exhibit.alt));
        format!(
            "{start}{light}\" class=\"faultline-light\">\
             {start}{dark}\" class=\"faultline-dark\" hidden>"
        )
    })?;
    let mut edits = revision.edits;
    if edits.is_empty() {
        return Ok(None);
    }
    // On the line of a marker, the style is not read as Markdown.
    let mut lines = edits.iter_mut().flat_map(|edit| &mut edit.new);
    if let Some(marker) = lines.find(|line| line.ends_with(END)) {
        marker.push_str(STYLE);
    }
    let edited = Lines::of(text.as_bytes()).edited(&edits);
    Ok(Some(import_base::without(&String::from_utf8_lossy(&edited))))
}

/// Whether a chapter includes a document with blocks, which mdBook has not inserted yet.
pub fn awaits_blocks(path: &Path, content: &str) -> bool {
    let includes = Includes::beside(path);
    let mut texts = includes.paths(content).filter_map(|file| (includes.read)(&file).ok());
    texts.any(|text| document::has_blocks(&text))
}
