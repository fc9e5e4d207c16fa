//! Rules for the project's files that no other tool checks: every file begins with a description,
//! none is too long, and nothing is unfinished or disabled.

use std::fs;
use std::path::{Path, PathBuf};

/// A file of the project.
struct File {
    /// Its path in the project, with `/` as the separator.
    path: String,
    text: String,
}

impl File {
    /// Its lines without comments, with their line numbers.
    fn code(&self) -> impl Iterator<Item = (usize, &str)> {
        let lines = self.text.lines().enumerate().map(|(at, line)| (at + 1, line));
        lines.filter(|(_, line)| !line.trim_start().starts_with("//"))
    }
}

/// The files in these folders, or these files, with one of these extensions.
fn files(places: &[&str], endings: &[&str]) -> Vec<File> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut found = Vec::new();
    let mut open: Vec<PathBuf> = places.iter().map(|place| root.join(place)).collect();
    while let Some(path) = open.pop() {
        let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        if path.is_dir() {
            if !["node_modules", "test-results", "target"].contains(&name.as_str()) {
                let entries = fs::read_dir(&path).expect("a folder can be read");
                open.extend(entries.map(|entry| entry.expect("an entry can be read").path()));
            }
        } else if path.is_file() && endings.iter().any(|ending| name.ends_with(ending)) {
            let text = fs::read_to_string(&path).expect("a source file is text");
            let path = path.strip_prefix(root).expect("it lies in the project");
            let parts: Vec<_> = path.iter().map(|part| part.to_string_lossy()).collect();
            found.push(File { path: parts.join("/"), text });
        }
    }
    assert!(!found.is_empty(), "no files in {places:?}");
    found.sort_by(|a, b| a.path.cmp(&b.path));
    found
}

fn rust() -> Vec<File> {
    files(&["src", "xtask/src", "xtask/bindgen", "tests", "benches", "fuzz"], &[".rs"])
}

/// All texts for people.
fn texts() -> Vec<File> {
    let places =
        ["src", "xtask", "tests", "benches", "fuzz", "static", "styles", "docs", ".ci", ".cargo"];
    let tops = ["index.html", "Trunk.toml", "Cargo.toml", "clippy.toml", "rustfmt.toml"];
    let documents = ["README.md", "ARCHITECTURE.md", "CONTRIBUTING.md"];
    let endings =
        [".rs", ".md", ".mjs", ".js", ".css", ".html", ".toml", ".json", ".svg", ".txt", "run"];
    files(&[&places[..], &tops, &documents].concat(), &endings)
}

#[track_caller]
fn none(complaints: Vec<String>) {
    assert!(complaints.is_empty(), "\n{}\n", complaints.join("\n"));
}

#[test]
fn every_file_opens_by_saying_what_it_is() {
    let silent = rust().into_iter().filter(|file| !file.text.starts_with("//! "));
    let scripts = files(&["tests/e2e", "static"], &[".mjs", ".js"]);
    let scripts = scripts.into_iter().filter(|file| !file.text.starts_with("// "));
    none(silent.chain(scripts).map(|file| file.path).collect());
}

#[test]
fn no_file_is_too_long_to_read() {
    let long = rust().into_iter().filter(|file| file.text.lines().count() > 600);
    none(long.map(|file| format!("{}: past 600 lines", file.path)).collect());
}

/// Git for Windows checks a link out as a file that contains the path of its target.
#[test]
fn no_file_is_a_symbolic_link() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let paths = texts().into_iter().map(|file| file.path);
    none(paths.filter(|path| root.join(path).is_symlink()).collect());
}

/// What a test may need as its reason for being skipped. `xtask/src/programs.rs` checks that the gate or the soak runs it.
const NEEDS: [&str; 7] =
    ["the corpora", "PostgreSQL", "mdBook", "sh", "tar", "curl and tar", "bash, jq and tar"];
/// The reason of a test that is too slow for the gate. The soak has to name it.
const SLOW: &str = "\"takes minutes, so the soak runs it\"]";
/// The reason of a test that only the gate runs.
const SWEEP: &str = "\"a sweep, so `cargo xtask test` runs it\"]";

#[test]
fn nothing_is_unfinished_or_switched_off() {
    // They are joined here, so that this file itself does not contain them.
    let marks = [
        concat!("todo", "!("),
        concat!("unimplemented", "!("),
        concat!("#[", "ignore"),
        concat!("test.", "skip"),
        concat!("test.", "fixme"),
        concat!("test.", "only"),
        concat!("FIX", "ME"),
        concat!("XX", "X"),
    ];
    let mut found = containing(&marks);
    let has_reason =
        |place: &str| NEEDS.iter().any(|it| place.ends_with(&format!("\"needs {it}\"]")));
    let may_need = |place: &str| place.starts_with("tests/") || place.starts_with("xtask/");
    found.retain(|place| !(may_need(place) && has_reason(place)));
    found.retain(|place| !place.ends_with(SLOW) && !place.ends_with(SWEEP));
    none(found);
}

#[test]
fn nothing_names_a_place_on_one_machine() {
    let places = [
        concat!("/", "home/"),
        concat!("/", "Users/"),
        concat!("/", "root/"),
        concat!("/", "work/"),
    ];
    none(containing(&places));
}

/// The lines that contain one of these texts, each after its path and number.
fn containing(marks: &[&str]) -> Vec<String> {
    let mut found = Vec::new();
    for file in texts() {
        for (at, line) in file.text.lines().enumerate() {
            if marks.iter().any(|mark| line.contains(mark)) {
                found.push(format!("{}:{}: {}", file.path, at + 1, line.trim()));
            }
        }
    }
    found
}

/// The standard library's formatting of floats adds 20 kB to the page, so pictures use
/// `view::text::decimal`. This test does not find numbers that are printed without a precision, but
/// the limit for the page's size does.
#[test]
fn pictures_write_their_own_decimals() {
    let precise = |line: &str| {
        let fields = line.split('{').skip(1).filter_map(|rest| rest.split('}').next());
        fields.filter_map(|field| field.split_once(':')).any(|(name, format)| {
            name.chars().all(|c| c.is_alphanumeric() || c == '_') && format.starts_with('.')
        })
    };
    assert!(precise(r#"format!("{:.1} {x}", y)"#) && precise(r#""{far_x:.places$}""#));
    let mut complaints = Vec::new();
    for file in files(&["src/render/view", "src/page"], &[".rs"]) {
        let found = file.code().filter(|(_, line)| precise(line));
        complaints.extend(found.map(|(at, line)| format!("{}:{at}: {line}", file.path)));
    }
    none(complaints);
}

/// The macro `doc!` leaves the patterns' documentation out of the page, which fetches it later.
#[test]
fn documentation_is_taken_in_by_its_macro() {
    let mut complaints = Vec::new();
    for file in files(&["src/patterns", "src/designs/design/gallery"], &[".rs"]) {
        // The lists of phrases are in the gallery's chunk.
        let is_list =
            |line: &str| file.path.starts_with("src/patterns/names/") && line.contains(".txt\"");
        let found = file.code().filter(|(_, line)| line.contains("include_str!") && !is_list(line));
        let say = |(at, _)| format!("{}:{at}: write crate::doc!(\"doc.md\")", file.path);
        complaints.extend(found.map(say));
    }
    none(complaints);
}

/// `src/patterns/README.md` says what each file is for.
#[test]
fn all_patterns_have_the_same_files() {
    const REQUIRED: [&str; 6] = ["bugs", "figure", "mod", "properties", "protocol", "view"];
    const OPTIONAL: [&str; 1] = ["testimony"];
    const NOT_IN_PROTOCOLS: [&str; 3] = ["NodeView", "MessageView", "pattern::figure"];

    let mut complaints = Vec::new();
    for document in files(&["src/patterns"], &["doc.md"]) {
        let folder = document.path.trim_end_matches("doc.md");
        let sources = files(&[folder], &[".rs"]);
        let module =
            |file: &File| file.path[folder.len()..].split(['/', '.']).next().unwrap().to_owned();

        let missing =
            REQUIRED.iter().filter(|name| !sources.iter().any(|file| module(file) == **name));
        complaints.extend(missing.map(|name| format!("{folder} has no {name}.rs")));
        for file in &sources {
            let name = module(file);
            if !REQUIRED.contains(&&*name) && !OPTIONAL.contains(&&*name) {
                complaints
                    .push(format!("{}: a role or a mechanism belongs in protocol/", file.path));
            }
            let is_foreign = |line: &str| NOT_IN_PROTOCOLS.iter().any(|word| line.contains(word));
            if let Some((at, _)) =
                file.code().find(|(_, line)| name == "protocol" && is_foreign(line))
            {
                complaints
                    .push(format!("{}:{at}: a protocol has only state and handlers", file.path));
            }
        }
    }
    none(complaints);
}

#[test]
fn there_are_no_emoji() {
    // Pictographs, and the character that turns others into pictographs. Arrows, dashes,
    // mathematical signs, box drawings, check marks and crosses are allowed.
    let pictograph = |c: &char| match *c {
        '✓' | '✗' => false,
        c => matches!(c, '\u{2600}'..='\u{27bf}' | '\u{fe0f}' | '\u{1f000}'..='\u{1faff}'),
    };
    let mut complaints = Vec::new();
    for file in texts() {
        for (at, line) in file.text.lines().enumerate() {
            if let Some(c) = line.chars().find(pictograph) {
                complaints.push(format!("{}:{}: {c}", file.path, at + 1));
            }
        }
    }
    none(complaints);
}
