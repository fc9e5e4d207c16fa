//! Documents that other people and tools work on too: remarks, merges, formatters, MkDocs and includes.

use super::render::{Document, QUIET, to_html};
use super::repository::{self, Repository, SHOP};
use crate::common::has;
use crate::common::program::{BROKEN, fenced, out, printed, refusal};

const END: &str = "<!-- faultline:end -->";
const PAGE: &str = "https://example.org/sim/";

/// A rendered document with a violation, whose links lead to `PAGE`.
fn hosted() -> Document {
    let document = Document::new(fenced("id=a", BROKEN));
    out(&["render", &document.path, "--page", PAGE], "");
    document
}

/// A text as version 0.3.0 wrote it.
fn without_seals(text: &str) -> String {
    text.lines().flat_map(|line| [line.split("<!--words").next().unwrap_or(line), "\n"]).collect()
}

/// A text with one word of its sentences on each line, and with another bullet.
fn wrapped(text: &str) -> String {
    let wrap = |line: &str| match line.strip_prefix("- ") {
        Some(item) => format!("* {}\n", item.replace(' ', "\n  ")),
        None if line.starts_with("**") => line.replace(' ', "\n") + "\n",
        None => format!("{line}\n"),
    };
    text.lines().map(wrap).collect()
}

fn line_with<'a>(text: &'a str, part: &str) -> &'a str {
    text.lines().find(|line| line.contains(part)).expect("such a line")
}

#[test]
fn a_remark_moves_below_the_output() {
    let clean = hosted().text();
    for text in [clean.clone(), without_seals(&clean)] {
        for (above, gap, remark) in [
            ("faultline:begin", "\n", "## Why\n\n```sh\n  ls\n\n\npwd\n```"),
            ("<picture>", " ", "![Picture of the rack](rack.svg)"),
            ("[Open in", " ", "**Accepted** for now."),
            ("- Violated", "\n", "We accept this."),
            ("- Violated", "\n", "- Branch office: ask first"),
            ("- Violated", "\n\n", "> Really?"),
        ] {
            let line = line_with(&text, above);
            let document = Document::new(text.replace(line, &format!("{line}{gap}{remark}")));
            let (_, _, notes) = printed(&["render", &document.path], "");
            assert!(notes.contains("kept the text that was typed"), "{remark}: {notes}");
            assert_eq!(document.text(), format!("{clean}\n{remark}\n"));
        }
    }
}

#[test]
fn a_remark_outlives_its_block() {
    let document = hosted();
    document.replace(END, &format!("Mine.\n{END}"));
    document.replace(&fenced("id=a", BROKEN), "# Title\n");
    printed(&["render", &document.path], "");
    assert_eq!(document.text(), "# Title\n\nMine.\n");
}

#[test]
fn words_typed_into_a_sentence_stop_the_command() {
    let text = hosted().text();
    let old = without_seals(&text);
    let item = line_with(&old, "- Violated");
    for edited in [
        text.replace("- Violated", "- Violated (as we know)"),
        text.replace("\n**", "\nSadly: **"),
        text.replace("** [", "** Fine. ["),
        old.replace("** [", "** Fine. ["),
        old.replace(item, &format!("{item}, which is fine")),
    ] {
        has(&Document::new(edited).refusal(), "This generated sentence has been edited");
    }

    let outdated = Document::new(old.replace(item, "- Violated at 9s: Old, which is fine"));
    assert!(printed(&["render", &outdated.path], "").2.contains("Old, which is fine"));
}

#[test]
fn wrapped_lines_are_up_to_date_and_keep_their_address() {
    let document = hosted();
    let text = document.text();
    document.replace(&text, &wrapped(&text));
    assert_eq!(document.check().0, Some(0));
    assert_eq!(Document::new(wrapped(&without_seals(&text))).render(), text);
}

#[test]
fn a_conflict_in_an_output_is_repaired_and_the_hosted_link_wins() {
    for (first, prefix) in [("", ""), ("10. ", "    "), ("> ", "> ")] {
        let fence = fenced("", QUIET).trim_end().replace('\n', &format!("\n{prefix}"));
        let local = Document::new(format!("{first}{fence}\n")).render();
        let text = local.replace("http://127.0.0.1:8357/", PAGE);
        let (ours, theirs) = (line_with(&local, "[Open"), line_with(&text, "[Open"));
        for ancestor in [String::new(), format!("||||||| base\n{ours}\n")] {
            let conflict =
                format!("<<<<<<< HEAD\n{ours}\n{ancestor}=======\n{theirs}\n>>>>>>> topic");
            assert_eq!(Document::new(local.replace(ours, &conflict)).render(), text);
        }
    }
}

#[test]
fn any_other_conflict_is_named() {
    let text = hosted().text();
    for line in [END, line_with(&text, "until")] {
        let conflict = format!("<<<<<<< HEAD\n{line}\n=======\n{line}\n>>>>>>> topic");
        assert!(Document::new(text.replace(line, &conflict)).refusal().contains("merge conflict"));
    }
}

#[test]
fn the_flag_precedes_the_project_file_and_is_never_a_branch() {
    let document = hosted();
    document.folder.write("faultline.toml", "page = \"https://example.org/team/\"");
    assert!(document.render().contains("(https://example.org/team/#"));
    out(&["render", &document.path, "--base", "../page/"], "");
    assert!(document.text().contains("(../page/#"));
    for branch in ["main", "origin/main", "v1.2", "HEAD~1"] {
        assert!(refusal(&["render", &document.path, "--base", branch], "").starts_with("--page"));
    }
}

#[cfg(unix)]
#[test]
fn pictures_lie_beside_the_target_of_a_symbolic_link() {
    let document = Document::new(fenced("", QUIET));
    let elsewhere = tempfile::tempdir().expect("a folder");
    let link = elsewhere.path().join("README.md");
    std::os::unix::fs::symlink(&document.path, &link).expect("a link");
    out(&["render", link.to_str().expect("text")], "");
    assert!(link.is_symlink());
    assert_eq!(document.check().0, Some(0));
}

#[test]
fn mkdocs_gets_a_markdown_image_and_advice_on_attributes() {
    let document = Document::new(fenced("id=a", &QUIET.replace("Quiet", "<b> & ]")));
    document.folder.write("mkdocs.yml", "site_name: A\n");
    assert!(document.render().contains("<picture>"));

    document.folder.write("mkdocs.yml", "docs_dir: '.' # here\n");
    assert!(printed(&["render", &document.path], "").2.ends_with("```{.faultline id=a}\n"));
    document.replace("faultline id=a", "{.faultline id=a}");
    assert_eq!(document.check().0, Some(0));
    let text = document.render();
    assert!(to_html(&text).contains("<p><img src=\"doc-pictures/a-light.svg\""), "{text}");
    assert!(text.contains("![Picture of “&lt;b> &#38; \\]”"), "{text}");
}

#[test]
fn the_fences_of_other_dialects_are_read() {
    let digest = out(&["digest", "-"], QUIET);
    let inside =
        |title: &str, text: &str| format!("{title}\n\n    {}", text.replace('\n', "\n    "));
    let plain = fenced("id=a", QUIET);
    for text in [
        plain.replace("faultline id=a", "{faultline} id=a"),
        plain.replace("faultline id=a", "{ .faultline #a }"),
        plain.replace("id=a", "{id=a}"),
        inside("=== \"Größe\"", &plain),
        inside("???+ note", &inside("=== \"A\"", &plain)),
    ] {
        let document = Document::new(&text);
        assert_eq!(out(&["digest", &format!("{}#a", document.path)], ""), digest, "{text}");
        assert_eq!(document.render(), document.render());
    }
}

#[test]
fn a_fence_that_is_nearly_ours_is_reported_unless_it_is_ignored() {
    let plain = fenced("id=a", QUIET);
    for (text, advice) in [
        (format!("<details><summary>B</summary>\n{plain}</details>"), "put a blank line above it"),
        (format!("<details>{plain}</details>"), "on a line of its own"),
        (format!("<Tab>\n\n    {}", plain.replace('\n', "\n    ")), "move it out of"),
        (format!("````{{tab-item}} A\n{plain}````"), "move it out of"),
        (plain.replace("```", "``"), "three backticks"),
        (plain.replace("`faultline", "`fualtline"), "did you mean “faultline”?"),
        (plain.replace("`faultline", "`{code-block} faultline"), "did you mean “faultline”?"),
    ] {
        let text = format!("{}\n{text}", fenced("", QUIET));
        let (status, _, error) = printed(&["check", "-"], &text);
        assert!(status == Some(2) && error.contains(advice), "{text}\n{error}");
        assert!(Document::new(&text).refusal().contains(advice));
        out(&["check", "-"], &text.replace("id=a", "ignore"));
    }
}

#[test]
fn includes_are_followed_as_in_mdbook() {
    let including = |target: &str| {
        let document = Document::new(fenced("", &format!("{{{{#include {target}}}}}\n")));
        for (file, text) in [
            ("parts", &*format!("x\n# ANCHOR: a\n{QUIET}# ANCHOR_END: a\nx\n")),
            ("outer", "{{#include parts:a}}"),
            ("cycle", "{{#include cycle}}"),
        ] {
            document.folder.write(file, text);
        }
        document
    };
    for target in ["parts:a", "parts:3:6", "outer"] {
        assert_eq!(out(&["digest", &including(target).path], ""), out(&["digest", "-"], QUIET));
    }
    for (target, error) in [
        ("parts:3:", "parts:8:1: "),
        ("parts:b", "has no lines for “b”"),
        ("cycle", "is in a cycle"),
        ("lost", "there is no file"),
    ] {
        assert!(including(target).refusal().contains(error), "{target}");
    }
    assert!(refusal(&["check", "-"], &including("outer").text()).contains("put the text of outer"));
}

#[test]
fn a_review_skips_unrelated_markdown_and_includes_only_what_git_sees() {
    let chapter = repository::document("", "{{#include ../shop.txt}}\n");
    let repository =
        Repository::with(&[("book/a.md", &chapter), ("shop.txt", SHOP), (".gitignore", "hidden")]);
    repository.write("book/a.md", &format!("{chapter}More.\n"));
    repository.write("binary.md", "abcd\0\u{1}");
    repository.write("long.md", &"x".repeat(9 << 20));
    assert_eq!(repository.review(&[]).0, Some(0));
    assert_eq!(repository.review(&["binary.md"]).0, Some(2));

    repository.write("hidden", SHOP);
    repository.write("book/a.md", &chapter.replace("shop.txt", "hidden"));
    repository.write("binary.md", &format!("{chapter}\0"));
    let (_, _, errors) = repository.review(&[]);
    has(&errors, "the repository has no file");
    has(&errors, "binary.md");
}
