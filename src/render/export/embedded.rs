//! Finds the scenario in a file that Faultline has written: an HTML file, an SVG picture, or a run as JSON Lines.

use scenario::link::{ComparedScenario, Link, LinkError};
use serde::Deserialize;

use crate::html;

/// The fragment of a link to what a file shows; `None` if the file has another format. The error is a sentence without
/// its subject.
pub fn link_in(text: &str) -> Option<Result<String, String>> {
    let text = text.trim_start();
    if html::is_html(text) {
        Some(html::link_in(text).map(String::from))
    } else if is_svg(text) {
        Some(in_picture(text))
    } else {
        in_records(text)
    }
}

/// Editors put a declaration and comments before the root element.
fn is_svg(text: &str) -> bool {
    let is_root = |tag: &&str| !tag.starts_with(['?', '!']);
    text.strip_prefix('<')
        .and_then(|tags| tags.split('<').find(is_root))
        .is_some_and(|root| root.starts_with("svg"))
}

fn in_picture(svg: &str) -> Result<String, String> {
    let content = |element: &str| {
        let (content, _) = element.split_once('>')?.1.split_once('<')?;
        // A link has no other character that XML escapes.
        content.trim().starts_with('#').then(|| content.trim().replace("&amp;", "&"))
    };
    let mut links = svg.split("<metadata").skip(1).filter_map(content);
    let first = links.next().ok_or("is a picture without a scenario")?;

    // The picture of a comparison contains the still of each run.
    let Some(second) = links.next() else { return Ok(first) };
    let Link { text, moment } = Link::decode(&second).map_err(unreadable)?;
    let branch = moment.and_then(|moment| moment.branch);
    ComparedScenario { text, branch, digest: None }.add_to(&first).map_err(unreadable)
}

/// The first line of [`crate::jsonl`].
#[derive(Deserialize)]
struct ScenarioRow {
    r#type: String,
    text: String,
}

fn in_records(text: &str) -> Option<Result<String, String>> {
    let row: ScenarioRow = serde_json::from_str(text.lines().next()?).ok()?;
    (row.r#type == "scenario")
        .then(|| Link { text: row.text, moment: None }.encode().map_err(unreadable))
}

fn unreadable(error: LinkError) -> String {
    format!("has a scenario that cannot be read: {error}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_link_survives_an_editor() {
        let svg = "<?xml version=\"1.0\"?>\n<!-- Edited -->\n<svg\n id=\"a\"><metadata id=\"b\">\n #1az&amp;t=1s<rdf:RDF/></metadata>";
        assert_eq!(link_in(svg), Some(Ok("#1az&t=1s".into())));
    }

    #[test]
    fn other_pictures_get_a_sentence_and_other_formats_are_passed_over() {
        for svg in ["<svg/>", "<svg><metadata><rdf:RDF/></metadata></svg>", "<svg><metadata>#1a"] {
            assert_eq!(link_in(svg), Some(Err("is a picture without a scenario".into())), "{svg}");
        }
        for text in ["", "# <svg>", "<!-- A -->\n<p><svg/>", r#"{"type":"ok","text":"a"}"#] {
            assert_eq!(link_in(text), None, "{text}");
        }
    }
}
