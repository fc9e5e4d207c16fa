//! Bundles the style sheets of the published page into two files: one for the first picture, and one
//! that is loaded after it. Separate files would each cost a request, and compress badly.

use std::fs;
use std::path::Path;

use crate::hashed::hash;
use crate::sh::{self, Result};

/// The style sheets that are loaded after the first picture. The page must not measure the elements that they
/// style, and no other style sheet may override their rules, because they come last.
const LATER: [&str; 18] = [
    "branches",
    "compare",
    "design",
    "dialogs",
    "documents",
    "gallery",
    "guide",
    "import",
    "inspect",
    "keep",
    "plots",
    "present",
    "review",
    "search",
    "share",
    "spacetime",
    "until",
    "whatif",
];

/// Concatenates the style sheets that a built page links to, in their order. Returns the page with a
/// link to the first bundle instead, and with the URL of the second one for `static/boot.js`.
pub fn bundle(dist: &Path, html: &str) -> Result<String> {
    let (page, names) = without_links(html)?;
    let (later, first): (Vec<&str>, Vec<&str>) = names.iter().partition(|name| is_later(name));
    let concatenate = |names: &[&str], stem: &str| -> Result<String> {
        let css = joined(dist, names)?;
        let file = format!("{stem}-{}.css", hash(css.as_bytes()));
        sh::write(&dist.join(&file), css)?;
        Ok(file)
    };
    let (first, later) = (concatenate(&first, "styles")?, concatenate(&later, "later")?);
    for name in names.iter().filter(|it| ![&first, &later].contains(&&it.to_string())) {
        let file = dist.join(name);
        fs::remove_file(&file).map_err(sh::error_at(&file))?;
    }
    let link = format!("<link rel=\"stylesheet\" href=\"./{first}\"/>");
    let script = format!(" data-styles=\"./{later}\" data-wasm=");
    Ok(page.replacen(PLACEHOLDER, &link, 1).replacen(" data-wasm=", &script, 1))
}

fn joined(dist: &Path, names: &[&str]) -> Result<String> {
    let css: String = names.iter().map(|name| sh::read(&dist.join(name))).collect::<Result<_>>()?;
    Ok(without_comments(&css))
}

/// Comments would be a fifth of a bundle's download. Trunk's minifier is off; `Trunk.toml` says why.
fn without_comments(css: &str) -> String {
    let mut kept = String::new();
    let mut open_quote = None;
    let mut rest = css.chars();
    while let Some(character) = rest.next() {
        if open_quote.is_none()
            && character == '/'
            && let Some(comment) = rest.as_str().strip_prefix('*')
        {
            rest = comment.split_once("*/").map_or("", |(_, after)| after).chars();
            continue;
        }

        kept.push(character);
        match character {
            '\\' => kept.extend(rest.next()),
            '"' | '\'' if open_quote.is_none() => open_quote = Some(character),
            _ if open_quote == Some(character) => open_quote = None,
            _ => {}
        }
    }
    kept
}

/// All style sheets that a built page links to as one text, in the order that they have in the bundles.
pub fn all(dist: &Path, html: &str) -> Result<String> {
    let (_, mut names) = without_links(html)?;
    names.sort_by_key(|name| is_later(name));
    joined(dist, &names)
}

fn is_later(name: &str) -> bool {
    LATER.iter().any(|stem| name.starts_with(&format!("{stem}-")))
}

/// Marks where the first link was.
const PLACEHOLDER: &str = "<!-- styles -->";

/// The page without its links to style sheets, and the names of these. Trunk writes the links:
/// relative to the page, for all media.
fn without_links(html: &str) -> Result<(String, Vec<&str>)> {
    let (mut page, mut names, mut rest) = (String::new(), Vec::new(), html);
    while let Some(at) = rest.find("<link") {
        let (before, tag) = rest.split_at(at);
        let length = tag.find('>').ok_or("A link of the built page has no end.")? + 1;
        let (tag, after) = tag.split_at(length);
        page += before;
        rest = after;
        if !tag.contains("rel=\"stylesheet\"") {
            page += tag;
            continue;
        }
        let href = tag.split("href=\"./").nth(1).and_then(|it| it.split('"').next());
        let name = href.filter(|it| !it.contains('/') && !tag.contains("media="));
        names.push(name.ok_or_else(|| format!("This style sheet cannot be bundled: {tag}"))?);
        match names.len() {
            1 => page += PLACEHOLDER,
            // The line only had the link.
            _ => page.truncate(page.trim_end().len()),
        }
    }
    if names.is_empty() {
        return Err("The built page has no style sheet.".into());
    }
    Ok((page + rest, names))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_placeholder_replaces_the_links() {
        let html = "<head>\n  <link rel=\"icon\" href=\"./i.svg\"/>\n  <link rel=\"stylesheet\" href=\"./a-1.css\" \
                    integrity=\"x\"/>\n  <link rel=\"stylesheet\" href=\"./b-2.css\"/>\n</head>";
        let (page, names) = without_links(html).unwrap();
        assert_eq!(names, ["a-1.css", "b-2.css"]);
        let expected =
            "<head>\n  <link rel=\"icon\" href=\"./i.svg\"/>\n  <!-- styles -->\n</head>";
        assert_eq!(page, expected);
    }

    #[test]
    fn comments_are_removed_and_strings_stay() {
        let rule = r#"a { content: "/* it's \" */"; aspect-ratio: 1/2; }"#;
        assert_eq!(without_comments(&format!("/* A node's mark. */{rule}/* \" */")), rule);
    }

    #[test]
    fn links_that_cannot_be_bundled_are_rejected() {
        let print = "<link rel=\"stylesheet\" media=\"print\" href=\"./a.css\"/>";
        assert!(without_links(print).unwrap_err().contains("media"));
        assert!(without_links("<p>").is_err());
    }
}
