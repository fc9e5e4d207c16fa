//! Follows each page from top to bottom, as a reader would in an empty folder.
//!
//! - A fence is saved as a file if the sentence above it ends with the file's name, in backticks,
//!   and a colon.
//! - A `diff` fence edits the file that was saved last.
//! - In a `console` fence, each line after `$ ` runs in [`Shell`], and the lines below it are its
//!   output: the standard output, or the standard error if there is none. A last line `…` omits
//!   the rest. The scenarios inside links are omitted too.
//! - An SVG file that a command writes is the picture of that name in `docs/pictures`.
//! - Every `faultline` fence passes `faultline check`.
//!
//! `PAGE=capacity` selects the pages with that text in their path.

use std::path::Path;
use std::{env, fs};

use super::pages::{self, Fence, assert_current, fences, path, read};
use crate::command_line::repository::{command, printed};
use crate::common::program::PROGRAM;
use crate::shell::Shell;

const OMISSION: &str = "…\n";

#[test]
fn the_tutorials_and_the_readme_can_be_followed() {
    follow_all(&["docs/tutorials", ""]);
}

#[test]
#[ignore = "a sweep, so `cargo xtask test` runs it"]
fn the_guides_can_be_followed() {
    follow_all(&["docs/guides"]);
}

#[test]
fn the_examples_of_the_reference_run() {
    follow_all(&["docs/reference"]);
}

fn follow_all(folders: &[&str]) {
    let selected = env::var("PAGE").unwrap_or_default();
    for page in pages::within(folders) {
        if page.to_string_lossy().contains(&selected) {
            println!("following {}", page.display());
            check_scenarios(&page);
            follow(&page);
        }
    }
}

fn check_scenarios(page: &Path) {
    if fences(&read(page)).iter().any(|fence| fence.language == "faultline") {
        let (status, out, err) = printed(command(PROGRAM, &path("")).arg("check").arg(page));
        assert_eq!(status, Some(0), "{out}{err}");
    }
}

fn follow(page: &Path) {
    let text = read(page);
    let mut reader = Reader::new();
    let mut expected = String::new();
    let mut copied = 0;
    for fence in fences(&text) {
        match fence.language.as_str() {
            "console" => {
                expected += &text[copied..fence.range.start];
                expected += &reader.transcript(fence.code);
                copied = fence.range.end;
            }
            "diff" => reader.edit(fence.code),
            _ => reader.save(&fence),
        }
    }
    assert_current(page, &(expected + &text[copied..]));

    for entry in fs::read_dir(reader.shell.folder.path()).expect("a folder") {
        let entry = entry.expect("an entry");
        if entry.path().extension().is_some_and(|extension| extension == "svg") {
            assert_current(&path("docs/pictures").join(entry.file_name()), &read(&entry.path()));
        }
    }
}

struct Reader {
    shell: Shell,
    last_saved: Option<String>,
}

impl Reader {
    fn new() -> Reader {
        Reader { shell: Shell::new(), last_saved: None }
    }

    fn save(&mut self, fence: &Fence) {
        let sentence = fence.above.trim_end().strip_suffix("`:");
        let name = sentence.and_then(|sentence| sentence.rsplit('`').next());
        let Some(name) = name.filter(|name| name.contains('.')) else { return };

        self.shell.folder.write(name, fence.code);
        self.last_saved = Some(name.into());
    }

    fn edit(&self, diff: &str) {
        let side_without = |sign: char| -> String {
            let lines = diff.split_inclusive('\n').filter(|line| !line.starts_with(sign));
            lines.map(|line| &line[1..]).collect()
        };
        let file = self.last_saved.as_ref().expect("a diff follows a file");
        let text = self.shell.folder.read(file);
        let old = side_without('+');

        assert_eq!(text.matches(&old).count(), 1, "this diff does not apply:\n{diff}");
        self.shell.folder.write(file, &text.replace(&old, &side_without('-')));
    }

    /// The commands of a transcript, each with what it prints now.
    fn transcript(&mut self, shown: &str) -> String {
        let mut transcript = String::new();
        for step in shown.trim_end().strip_prefix("$ ").expect("a prompt").split("\n$ ") {
            let (line, old_output) = step.split_once('\n').unwrap_or((step, ""));
            let output = shorten_links(&self.run(line));
            transcript += &format!("$ {line}\n");

            if old_output.lines().last() == Some(OMISSION.trim_end()) {
                let kept = old_output.lines().count() - 1;
                transcript.extend(output.split_inclusive('\n').take(kept).chain([OMISSION]));
            } else {
                transcript += &output;
            }
        }
        format!("{}\n", transcript.trim_end())
    }

    fn run(&mut self, line: &str) -> String {
        self.shell.variables.clear();
        let mut set =
            |name: &str, value: &str| self.shell.variables.push((name.into(), value.into()));
        if !line.contains(['|', '>']) {
            set("FAULTLINE_LAYOUT", "terminal");
            set("NO_COLOR", "1");
        }
        // Commits have the same hashes in every run.
        for role in ["AUTHOR", "COMMITTER"] {
            set(&format!("GIT_{role}_NAME"), "A");
            set(&format!("GIT_{role}_EMAIL"), "a@example.org");
            set(&format!("GIT_{role}_DATE"), "2026-01-01T00:00:00Z");
        }

        let (status, out, err) = self.shell.run(line);
        // Status 1 is a finding, which many examples are about.
        assert!((0..=1).contains(&status), "{line}\n{out}{err}");
        if out.is_empty() { err } else { out }
    }
}

/// Replaces each compressed scenario, with the parameters of its link, by an ellipsis.
fn shorten_links(output: &str) -> String {
    // The version of links, and the first character of any zlib stream in base64.
    let mut parts = output.split("#1e");
    let mut shortened = parts.next().unwrap_or_default().to_string();
    for part in parts {
        shortened += "#1…";
        shortened += &part[part.find([')', '>', ' ', '\n']).unwrap_or(part.len())..];
    }
    shortened
}

#[test]
fn a_transcript_gets_the_real_output_and_status() {
    let mut reader = Reader::new();
    reader.shell.folder.write("a", "1\n2\n3\n");
    let stale = "$ cat a\n7\n…\n$ grep 4 a\nold\n$ echo $?\n0\n";
    assert_eq!(reader.transcript(stale), "$ cat a\n1\n…\n$ grep 4 a\n$ echo $?\n1\n");
}
