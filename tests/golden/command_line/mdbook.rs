//! The command `mdbook`: its protocol, and a book that the real mdBook builds.

use std::process::Command;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};

use super::render::{Document, QUIET, files, to_html};
use super::repository::Folder;
use crate::common::program::{BROKEN, PROGRAM, fenced, out, printed, refusal};

/// What mdBook sends for a book with one chapter inside another. `key` differs between its versions.
fn input(key: &str, content: &str) -> Value {
    let inner = json!({ "name": "B", "content": content, "source_path": "b.md", "sub_items": [] });
    let outer = json!({ "name": "A", "content": "# A\r\n", "sub_items": [{ "Chapter": inner }] });
    let settings = json!({ "faultline": { "base": "https://example.org/" } });
    json!([
        { "config": { "book": { "src": "text" }, "preprocessor": settings }, "renderer": "html" },
        { key: [{ "PartTitle": "One" }, "Separator", { "Chapter": outer }], "unknown": null },
    ])
}

/// The pictures that are embedded in a page.
fn pictures(html: &str) -> Vec<String> {
    let encoded =
        html.split("data:image/svg+xml;base64,").skip(1).filter_map(|it| it.split('"').next());
    encoded
        .map(|it| String::from_utf8(STANDARD.decode(it).expect("base64")).expect("text"))
        .collect()
}

#[test]
fn only_html_is_supported() {
    assert_eq!(out(&["mdbook", "supports", "html"], ""), "");
    assert_eq!(printed(&["mdbook", "supports", "epub"], "").0, Some(1));
    assert!(refusal(&["mdbook", "supports"], "").starts_with("Expected the name of a renderer"));
    assert!(refusal(&["mdbook"], "{}").starts_with("The input is not a book from mdBook"));
}

#[test]
fn a_block_is_shown_once_and_the_rest_of_the_book_passes_through() {
    let plain = fenced("", BROKEN);
    let rendered = Document::new(&plain).render();
    for (key, content) in [("items", &plain), ("sections", &plain), ("items", &rendered)] {
        let input = input(key, content);
        let mut book: Value =
            serde_json::from_str(&out(&["mdbook"], &input.to_string())).expect("JSON");
        let chapter = &mut book[key][2]["Chapter"]["sub_items"][0]["Chapter"]["content"];
        let html = to_html(std::mem::replace(chapter, json!(content)).as_str().expect("text"));
        assert_eq!(book, input[1]);
        assert_eq!(pictures(&html)[0], out(&["export", "-", "--as", "svg", "--telling"], BROKEN));
        assert_eq!(
            [html.matches("<img").count(), html.matches("href=\"https://example.org/#").count()],
            [2, 1]
        );
    }
}

#[test]
fn errors_have_chapter_and_line() {
    let input = input("items", &format!("# B\n\n{}", fenced("", "faultline 1\npattern rafd\n")));
    let sentence = refusal(&["mdbook"], &input.to_string()).replace('\\', "/");
    assert!(sentence.starts_with("text/b.md:5:9: "), "{sentence}");
}

#[test]
#[ignore = "needs mdBook"]
fn real_mdbook_builds_a_book_and_its_sources_stay_untouched() {
    let folder = Folder::with(&[]);
    let root = folder.path();
    let build = || {
        let mdbook = std::env::var_os("MDBOOK").unwrap_or("mdbook".into());
        let built =
            Command::new(mdbook).arg("build").arg(root).output().expect("mdBook is installed");
        (built.status.success(), String::from_utf8_lossy(&built.stderr).replace('\\', "/"))
    };
    let command = json!(format!("'{PROGRAM}' mdbook"));
    folder.write("book.toml", &format!("[preprocessor.faultline]\ncommand = {command}\n"));
    folder.write("src/SUMMARY.md", "- [A](a.md)\n  - [B](part/b.md)\n- [Draft]()\n");
    folder.write("src/a.md", &Document::new(fenced("", BROKEN)).render());
    folder.write("src/part/quiet.faultline", QUIET);
    folder.write("src/part/b.md", &fenced("animated", "{{#include quiet.faultline}}\n"));
    let sources = files(&root.join("src"));
    let (is_built, log) = build();
    assert!(is_built && !log.contains("WARN"), "{log}");
    // `mdbook serve` builds again whenever one of these changes.
    assert!(files(&root.join("src")) == sources);
    for (page, verdict) in [("a", "<strong>Two leaders"), ("part/b", "<strong>No guarantee broken")]
    {
        let html = folder.read(&format!("book/{page}.html"));
        assert_eq!((pictures(&html).len(), html.matches(verdict).count()), (2, 1), "{page}");
        assert!(html.contains(".faultline-dark{") && !html.contains("<picture>"), "{page}");
    }
    folder.write("src/part/b.md", &fenced("", "faultline 1\npattern rafd\n"));
    let (is_built, log) = build();
    assert!(!is_built && log.contains("src/part/b.md:3:9: "), "{log}");
}
