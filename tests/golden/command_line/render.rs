//! The command `render`.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use pulldown_cmark::{Options, Parser, html};

use super::repository::Folder;
use crate::common::program::{BROKEN, fenced, out, printed, refusal};
use crate::common::{has, starts};

pub const QUIET: &str = "faultline 1\ntitle Quiet\npattern raft nodes=3 clients=0\nuntil 0.5s\n";

/// A document in a folder of its own.
pub struct Document {
    pub folder: Folder,
    pub path: String,
}

impl Document {
    pub fn new(content: impl AsRef<[u8]>) -> Document {
        Document::named("doc.md", content)
    }

    fn named(name: &str, content: impl AsRef<[u8]>) -> Document {
        let folder = Folder::with(&[]);
        let path = folder.save(name, content);
        Document { folder, path }
    }

    pub fn render(&self) -> String {
        out(&["render", &self.path], "");
        self.text()
    }

    /// The exit status and the output of `--check`, which must write nothing.
    pub fn check(&self) -> (Option<i32>, String) {
        let before = files(self.folder.path());
        let (status, out, _) = printed(&["render", "--check", &self.path], "");
        assert!(files(self.folder.path()) == before);
        (status, self.relative(&out))
    }

    /// The error of a run that must write nothing.
    pub fn refusal(&self) -> String {
        let before = files(self.folder.path());
        let sentence = refusal(&["render", &self.path], "");
        assert!(files(self.folder.path()) == before);
        self.relative(&sentence)
    }

    fn relative(&self, text: &str) -> String {
        text.replace(self.folder.path().to_str().expect("text"), "")
            .replace('\\', "/")
            .replace("/doc", "doc")
    }

    pub fn text(&self) -> String {
        String::from_utf8_lossy(&fs::read(&self.path).expect("the document")).into()
    }

    pub fn replace(&self, old: &str, new: &str) {
        assert!(self.text().contains(old), "{old}");
        fs::write(&self.path, self.text().replacen(old, new, 1)).expect("the document");
    }

    fn picture(&self, file: &str) -> PathBuf {
        self.folder.path().join("doc-pictures").join(file)
    }
}

/// All files below a folder, with their contents.
pub fn files(folder: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let paths = fs::read_dir(folder).expect("a folder").map(|it| it.expect("an entry").path());
    let each = |path: PathBuf| match fs::read(&path) {
        Ok(content) => BTreeMap::from([(path, content)]),
        Err(_) => files(&path),
    };
    paths.flat_map(each).collect()
}

pub fn to_html(markdown: &str) -> String {
    let mut text = String::new();
    html::push_html(&mut text, Parser::new_ext(markdown, Options::all()));
    text
}

fn link(text: &str) -> &str {
    let (_, rest) = text.split_once("[Open in Faultline](").expect("a link");
    rest.split_once(')').expect("its end").0
}

#[test]
fn a_block_gets_two_pictures_its_verdict_and_a_link_to_itself() {
    let document = Document::new(format!("# Votes\n\n{}Text.\n", fenced("", BROKEN)));
    let text = document.render();
    let html = to_html(&text);
    has(&html, r#"srcset="doc-pictures/a-forgotten-vote-dark.svg""#);
    has(&html, r#"alt="Picture of “A forgotten vote”. Two leaders were elected"#);
    assert!(html.contains("<li>Violated at ") && html.ends_with("-->\n<p>Text.</p>\n"), "{html}");
    let light = document.folder.read("doc-pictures/a-forgotten-vote-light.svg");
    let dark = document.folder.read("doc-pictures/a-forgotten-vote-dark.svg");
    assert!(light.starts_with(&out(&["export", "-", "--as", "svg", "--telling"], BROKEN)));
    assert_ne!(light.split("</svg>").next(), dark.split("</svg>").next());
    starts(link(&text), "http://127.0.0.1:8357/#");
    assert_eq!(out(&["digest", link(&text)], ""), out(&["digest", "-"], BROKEN));
    assert!(out(&["render", &document.path], "").ends_with("doc.md: up to date\n"));
    assert_eq!(document.text(), text);
}

#[test]
fn no_other_byte_changes_however_the_document_is_saved() {
    let text = format!("Café  \n\n{}", fenced("", &QUIET.replace("Quiet", "Zoë")));
    type Encode = fn(&str) -> Vec<u8>;
    let encodings: [Encode; 5] = [
        |it| it.into(),
        |it| format!("\u{feff}{it}").into(),
        |it| format!("\u{feff}{it}").encode_utf16().flat_map(u16::to_le_bytes).collect(),
        |it| format!("\u{feff}{it}").encode_utf16().flat_map(u16::to_be_bytes).collect(),
        |it| it.chars().map(|it| it as u8).collect(),
    ];
    for encode in encodings {
        for (ending, tail) in
            [("\n", "\n"), ("\r\n", ""), ("\r", "\rEnd"), ("\r\n", "\r\nA\nB\r\n")]
        {
            let head = text.trim_end().replace('\n', ending);
            let document = Document::new(encode(&format!("{head}{tail}")));
            document.render();
            let bytes = fs::read(&document.path).expect("the document");
            let without_mark = |text: &str| encode(text)[encode("").len()..].to_vec();
            assert!(bytes.starts_with(&encode(&format!("{head}{ending}<!-- faultline:begin"))));
            assert!(
                bytes.ends_with(&without_mark(&format!("{ending}<!-- faultline:end -->{tail}")))
            );
            assert_eq!(document.check().0, Some(0));
            // Without its block, the output goes and leaves nothing behind.
            let intro = format!("Café  {ending}");
            fs::write(&document.path, [&encode(&intro), &bytes[encode(&head).len()..]].concat())
                .expect("saved");
            document.render();
            assert_eq!(
                fs::read(&document.path).expect("the document"),
                encode(&format!("{intro}{tail}"))
            );
            assert!(!document.picture("").exists());
        }
    }
}

#[test]
fn lists_and_quotations_keep_their_structure() {
    for (first, prefix, after) in [
        ("- ", "  ", "- next\n"),
        ("10. one\n    ", "    ", "    more\n11. next\n"),
        ("> ", "> ", "> more\n\nText\n"),
        ("> - ", ">   ", "> - next\n"),
        ("- > ", "  > ", "Text\n"),
        ("-\t", "\t", "- next\n"),
        ("  ", "  ", "- next\n"),
        ("", "", "- next\n"),
    ] {
        let fence = fenced("", BROKEN).trim_end().replace('\n', &format!("\n{prefix}"));
        let text = format!("{first}{fence}\n{after}");
        let document = Document::new(&text);
        let html = to_html(&document.render());
        let (before, rest) = html.split_once("<!-- faultline:begin").expect("a marker");
        let (output, rest) = rest.split_once("<!-- faultline:end -->").expect("a marker");
        let squeezed = |text: &str| text.replace(char::is_whitespace, "");
        assert_eq!(squeezed(&format!("{before}{rest}")), squeezed(&to_html(&text)), "{html}");
        assert!(output.contains("<picture>") && output.contains("<strong>"), "{html}");
        assert_eq!(document.check().0, Some(0), "{html}");
    }
}

#[test]
fn check_names_each_place_that_is_out_of_date() {
    let document = Document::new([fenced("id=a", QUIET), fenced("id=b", QUIET)].concat());
    starts(&document.check().1, "doc.md:1: the output of this fence is missing\n");
    document.render();
    fs::write(document.picture("a-dark.svg"), "<svg").expect("a picture");
    document.replace("**No", "**One");
    document.replace("id=b", "id=b ignore");
    let expected = "\
doc.md:1: the output of this fence is out of date
doc.md:1: doc-pictures/a-dark.svg is out of date
doc.md:20: this output follows no fence
doc-pictures/b-dark.svg: no fence has this picture
doc-pictures/b-light.svg: no fence has this picture
doc.md: run `faultline render` to update it
";
    assert_eq!(document.check(), (Some(1), expected.into()));
    document.render();
    assert_eq!(document.check(), (Some(0), "doc.md: up to date\n".into()));
}

#[test]
fn formatters_and_git_outdate_nothing() {
    let document = Document::new(fenced("", QUIET));
    document.render();
    document.replace("```\n<!--", "```\n\n<!--");
    document.replace("\n\n<!-- faultline:end", "\n<!-- faultline:end");
    for (path, content) in files(document.folder.path()) {
        fs::write(path, String::from_utf8_lossy(&content).replace('\n', "\r\n")).expect("a file");
    }
    assert_eq!(document.check().0, Some(0));
}

#[test]
fn links_keep_the_address_of_the_page() {
    let document = Document::new(fenced("", QUIET));
    out(&["render", &document.path, "--base", "https://example.org/a b/(c)/"], "");
    document.replace("```faultline", &format!("{}```faultline", fenced("", BROKEN)));
    assert_eq!(document.render().matches("(https://example.org/a%20b/%28c%29/#").count(), 2);
    has(&refusal(&["render", &document.path, "--base", "localhost:80"], ""), "https://");
}

#[test]
fn other_files_in_the_folder_stay() {
    let document = Document::new(fenced("id=a", QUIET));
    document.render();
    fs::copy(document.picture("a-light.svg"), document.picture("kept-light.svg")).expect("a copy");
    fs::write(document.picture("c-dark.svg"), "<svg/>").expect("a drawing");
    document.replace("id=a", "id=b");
    document.render();
    let names = ["b-dark.svg", "b-light.svg", "c-dark.svg", "kept-light.svg"];
    assert!(files(&document.picture("")).into_keys().eq(names.map(|it| document.picture(it))));
    document.replace("id=b", "id=c");
    starts(&document.refusal(), "doc.md:1: doc-pictures/c-dark.svg was not written by");
}

#[test]
fn an_error_in_any_block_writes_nothing() {
    let wrong =
        Document::new([fenced("", QUIET), fenced("", "faultline 1\npattern rafd\n")].concat());
    assert!(wrong.refusal().starts_with("doc.md:9:9: "), "{}", wrong.refusal());
    let right = Document::new(fenced("", QUIET));
    refusal(&["render", &right.path, &wrong.path], "");
    assert_eq!(files(right.folder.path()).len(), 1);
    let open = Document::new(format!("\n```faultline\n{QUIET}"));
    assert!(open.refusal().starts_with("doc.md:2"), "{}", open.refusal());
    has(&Document::named("a.faultline", QUIET).refusal(), "is not a Markdown file");
    right.folder.write("doc-pictures", "");
    starts(&right.refusal(), "doc-pictures cannot be created");
}

#[test]
fn a_damaged_marker_is_left_alone() {
    let text = Document::new([fenced("id=a", QUIET), fenced("id=b", QUIET)].concat()).render();
    let lines: Vec<&str> = text.lines().collect();
    let (begin, end) = (lines[6], lines[12]);
    for (damaged, sentence) in [
        (text.replacen(end, "", 1), "doc.md:7: This output has no end marker"),
        (text.replacen(begin, "", 1), "doc.md:13: This end marker has no begin marker"),
        (text.replacen(end, "<!-- faultline:end --> Mine", 1), "doc.md:13: This marker is damaged"),
        (text.replacen(begin, "<!-- faultline:begin", 1), "doc.md:7: This marker is damaged"),
        (
            [&lines[..12], &lines[13..19], &lines[20..]].concat().join("\n"),
            "doc.md:7: This output has no",
        ),
    ] {
        let found = Document::new(damaged).refusal();
        starts(&found, sentence);
    }
    let example = format!("````markdown\n{text}````\n\n`{end}`\n");
    assert_eq!(Document::new(&example).render(), example);
}

#[test]
fn names_stay_text() {
    let odd = r#"<b>"A" & [b](c) *d* --> ../e"#;
    let named =
        format!("{BROKEN}name n0 *a*<i>\nname n2 [b](c)\n").replace("A forgotten vote", odd);
    let blocks = [&named, &named.replace("<b>", "<B>x"), &QUIET.replace("Quiet", "日本")];
    let document = Document::named("a b#(1).md", blocks.map(|it| fenced("", it)).concat());
    let html = to_html(&document.render());
    has(&html, "“&lt;b&gt;&quot;A&quot; &amp; [b](c) *d* --&gt; ../e”");
    assert!(["<b>", "<i>", "<em>", "href=\"c\""].iter().all(|it| !html.contains(it)), "{html}");
    assert_eq!(html.matches("src=\"a%20b%23%281%29-pictures/").count(), 3);
    assert_eq!(files(&document.folder.path().join("a b#(1)-pictures")).len(), 6);
}

#[test]
fn attributes_choose_the_picture_and_state_the_expectation() {
    let busy = "faultline 1\npattern raft\nuntil 20s\n";
    let document = Document::new(
        [
            fenced("id=early at=0.2s expect=violation", BROKEN),
            fenced("id=busy animated", busy),
            fenced("id=fine expect=violation", QUIET),
        ]
        .concat(),
    );
    let text = document.render();
    let picture = |file| fs::read_to_string(document.picture(file)).expect("a picture");
    starts(
        &picture("early-light.svg"),
        &out(&["export", "-", "--as", "svg", "--at", "0.2s"], BROKEN),
    );
    has(&picture("busy-dark.svg"), "<animate");
    starts(&out(&["unlink", link(&text)], ""), "# Opens at ");
    assert_eq!(text.matches("** This is expected. [").count(), 1, "{text}");
    assert_eq!(text.matches("** This is not what the document expects. [").count(), 1, "{text}");
}

#[test]
fn a_design_is_drawn_as_export_draws_it() {
    let design = "faultline 3\npattern design\nload users every 100ms\n  do api.get\nservice api\n  on get: work 1ms\n\
        promise 99% of users succeed\nat 1s crash api\nuntil 5s\n";
    let document =
        Document::new([fenced("id=a", design), fenced("id=b animated", design)].concat());
    document.render();
    for (file, format) in [("a-light.svg", "svg"), ("b-light.svg", "animated-svg")] {
        let picture = fs::read_to_string(document.picture(file)).expect("a picture");
        assert!(picture.starts_with(&out(&["export", "-", "--as", format], design)), "{file}");
    }
}
