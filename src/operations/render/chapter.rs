//! Renders a chapter of a book that mdBook is building.
//!
//! Pictures are embedded as `data:` addresses, because a new file in the book's sources would make `mdbook serve` build
//! again.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

use super::draft::Draft;
use super::splice::Lines;
use crate::environment::Environment;
use crate::problems::Problems;
use scenario::encoding;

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
    content: &str,
    base: Option<&str>,
    environment: &Environment,
) -> Result<Option<String>, Problems> {
    let text = encoding::normalise(content.into());
    let draft = Draft::of(name, &text, base, environment).map_err(|mut errors| {
        if text.contains("{{#include") {
            let advice = "add after = [\"links\"] to [preprocessor.faultline] in book.toml";
            errors.0.push(format!("{name}: If a block uses {{{{#include}}}}, {advice}").into());
        }
        errors
    })?;
    let mut edits = draft.edits(|exhibit| {
        let [light, dark] = exhibit.pictures.each_ref().map(|it| STANDARD.encode(it));
        let start = format!("<img alt=\"{}\" src=\"data:image/svg+xml;base64,", exhibit.alt);
        format!(
            "{start}{light}\" class=\"faultline-light\">\
             {start}{dark}\" class=\"faultline-dark\" hidden>"
        )
    });
    if edits.is_empty() {
        return Ok(None);
    }
    // On the line of a marker, the style is not read as Markdown.
    if let Some(marker) = edits.iter_mut().find_map(|it| it.new.last_mut()) {
        marker.push_str(STYLE);
    }
    let edited = Lines::of(text.as_bytes()).edited(&edits);
    Ok(Some(String::from_utf8_lossy(&edited).into_owned()))
}
