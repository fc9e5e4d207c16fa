//! The content security policy of the page and its manual, and how a document comes to comply with it.

use std::collections::BTreeMap;

use crate::hashed::hash;
use crate::sh::Result;

/// Only files of the same origin may run: no inline script or style.
pub const POLICY: &str = include_str!("../policy.txt");

/// The inline styles that mdBook writes, and the classes of `docs/theme/manual.css` that replace them.
const STYLE_CLASSES: [(&str, &str); 2] =
    [("text-align: right", "align-right"), ("clear: both", "clear")];

/// Adds the policy to a document. It is not in `index.html` itself, because it would forbid the
/// inline script with which `trunk serve` reloads the page.
pub fn declare(html: &str) -> Result<String> {
    let (before, after) = html.split_once("<head>").ok_or("The built page has no <head>.")?;
    let policy = POLICY.trim();
    let meta = format!("<meta http-equiv=\"Content-Security-Policy\" content=\"{policy}\">");
    Ok(format!("{before}<head>{meta}{after}"))
}

/// Scripts and style sheets that were inline, by their file names. Chapters share equal ones.
#[derive(Default)]
pub struct Extracted(pub BTreeMap<String, String>);

impl Extracted {
    /// Takes the inline code out of a chapter. `root` leads from the chapter to the folder of the files.
    ///
    /// mdBook escapes `<` and `>` in text, so whatever looks like a tag is one.
    pub fn take_from(&mut self, html: &str, root: &str) -> String {
        let html = replace_elements(html, "script", |code| {
            format!("<script src=\"{root}{}\"></script>", self.add(code, "js"))
        });
        let html = replace_elements(&html, "style", |code| {
            format!("<link rel=\"stylesheet\" href=\"{root}{}\">", self.add(code, "css"))
        });

        STYLE_CLASSES.iter().fold(html, |html, (style, class)| {
            html.replace(&format!(" style=\"{style}\">"), &format!(" class=\"{class}\">"))
        })
    }

    fn add(&mut self, code: &str, extension: &str) -> String {
        let name = format!("inline-{}.{extension}", hash(code.as_bytes()));
        self.0.insert(name.clone(), code.into());
        name
    }
}

/// Replaces each element that has this tag and no attributes. `replacement` gets its content.
fn replace_elements(html: &str, tag: &str, mut replacement: impl FnMut(&str) -> String) -> String {
    let mut replaced = String::new();
    let mut rest = html;
    while let Some((before, element)) = rest.split_once(&format!("<{tag}>"))
        && let Some((content, after)) = element.split_once(&format!("</{tag}>"))
    {
        replaced += before;
        replaced += &replacement(content);
        rest = after;
    }
    replaced + rest
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_policy_precedes_everything_it_governs() {
        let html = declare("<!doctype html><html><head><link href=a></head></html>").unwrap();
        let policy = html.find("Content-Security-Policy").unwrap();
        assert!(policy < html.find("<link").unwrap(), "{html}");
    }

    #[test]
    fn an_inline_script_keeps_its_place_and_is_stored_once() {
        let mut extracted = Extracted::default();
        let html = extracted.take_from("<script>a()</script><p><script>a()</script>", "../");

        let (name, code) = extracted.0.pop_first().unwrap();
        let script = format!("<script src=\"../{name}\"></script>");
        assert_eq!(html, format!("{script}<p>{script}"));
        assert_eq!(code, "a()");
        assert!(extracted.0.is_empty());
    }

    #[test]
    fn quoted_markup_and_external_scripts_stay() {
        let html = r#"<script src="a.js"></script>&lt;script&gt; &lt;p style="clear: both"&gt;"#;
        assert_eq!(Extracted::default().take_from(html, ""), html);
    }
}
