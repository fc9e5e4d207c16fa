//! Redirects links to a pattern's files, which are not published. Its `doc.md` becomes its chapter, or with `#story` that run
//! in the page, and its protocol becomes the chapter with that source.

use std::path::Path;

use super::chapter::Pattern;
use crate::docs;
use crate::sh::Result;

/// The text of the chapter with this path below `docs`, with its links redirected.
pub fn redirect(name: &str, text: &str, patterns: &[Pattern]) -> Result<String> {
    let book = "../".repeat(name.matches('/').count());
    let sources = format!("{book}../src/");
    let mut pieces = text.split(&sources);
    let mut redirected = pieces.next().unwrap_or_default().to_string();
    for piece in pieces {
        let end = piece.find(|c: char| c == ')' || c.is_whitespace()).unwrap_or(piece.len());
        let (link, rest) = piece.split_at(end);
        if let Some(folder) =
            link.strip_suffix("/protocol.rs").or(link.strip_suffix("/protocol/mod.rs"))
        {
            let id = docs::id(Path::new(folder));
            redirected += &format!("{book}handbook/protocols/{id}.md{rest}");
            continue;
        }
        let Some((folder, fragment)) = link.split_once("/doc.md") else {
            redirected += &format!("{sources}{piece}");
            continue;
        };
        let target = target(&docs::id(Path::new(folder)), fragment, patterns)
            .ok_or_else(|| format!("docs/{name}: src/{link} is neither a pattern nor a story."))?;
        redirected += &format!("{book}{target}{rest}");
    }
    Ok(redirected)
}

/// The address from the root of the book, which is one folder below the page.
fn target(id: &str, fragment: &str, patterns: &[Pattern]) -> Option<String> {
    let pattern = patterns.iter().find(|pattern| pattern.id == id)?;
    let Some(wanted) = fragment.strip_prefix('#') else { return Some(format!("handbook/{id}.md")) };
    pattern.stories().any(|story| story.id == wanted).then(|| format!("../#{id}/{wanted}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::handbook::chapter::tests::lock;

    #[test]
    fn links_lead_to_chapters_and_runs_that_exist() {
        let redirected = |name, text| redirect(name, text, &[lock()]).ok();
        for (name, text, expected) in [
            ("a.md", "[A](../src/x/db_lock/doc.md).", Some("[A](handbook/db-lock.md).")),
            ("a/b.md", "[a]: ../../src/x/db_lock/doc.md#late", Some("[a]: ../../#db-lock/late")),
            (
                "a.md",
                "[A](../src/x/db_lock/protocol.rs)",
                Some("[A](handbook/protocols/db-lock.md)"),
            ),
            ("a.md", "cat ../src/main.rs", Some("cat ../src/main.rs")),
            ("a.md", "[A](../src/x/db_lock/doc.md#early)", None),
            ("a.md", "[A](../src/x/lock/doc.md)", None),
        ] {
            assert_eq!(redirected(name, text).as_deref(), expected);
        }
    }
}
