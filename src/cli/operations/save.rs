//! Saves the files that commands write for users. [`save`] replaces a file and keeps what somebody may have written in
//! it, and [`edit`] does so with the lines of a design that have changed.

use std::fmt;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::Path;

use crate::environment::Patterns;
use crate::source::Source;
use crate::{document, exported, files};
use import::merge;
use scenario::limits::TEXT_BYTES;
use scenario::{Scenario, encoding};

/// Extensions of files that people write by hand, besides those of Markdown.
const SOURCES: [&str; 6] = ["faultline", "html", "mmd", "puml", "yaml", "yml"];

const BYTE_ORDER_MARK: &str = "\u{feff}";

/// How the backups of a file are named. Scripts may rely on either, and no `*.faultline` matches them.
#[derive(Clone, Copy)]
pub enum Backups {
    /// `FILE.bak`, `FILE.2.bak` and so on, for a design that is edited in place.
    Bak,
    /// `FILE.~1~`, `FILE.~2~` and so on, as by `cp --backup=numbered`, for a file that an output replaces.
    Numbered,
}

/// Why an edit was not saved.
pub enum Unsaved {
    /// The design is not somewhere that can be edited, as this clause says.
    Unfit(&'static str),
    Failed(io::Error),
}

impl fmt::Display for Unsaved {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Unsaved::Unfit(clause) => f.write_str(clause),
            Unsaved::Failed(error) => write!(f, "the file cannot be written: {error}"),
        }
    }
}

/// Writes a whole file atomically. If that replaces somebody's work, the old file is kept as a backup, whose name is
/// returned. Other files, such as data and pictures, are simply replaced.
pub fn save(
    path: &str,
    backups: Backups,
    content: impl FnOnce(&mut dyn Write) -> io::Result<()>,
) -> io::Result<Option<String>> {
    let Some(old) = work_in(path)? else {
        return files::write(Path::new(path), content).map(|()| None);
    };
    let mut new = Vec::new();
    content(&mut new)?;

    // An HTML file of ours can be made again from its scenario.
    let scenario_in = |bytes| exported::scenario_in_html(path, bytes);
    let is_kept = old == new || scenario_in(&old).is_some_and(|old| Some(old) == scenario_in(&new));
    let backup = (!is_kept).then(|| back_up(path, &old, backups)).transpose()?;
    files::write(Path::new(path), |out| out.write_all(&new))?;
    Ok(backup)
}

/// The bytes of a file that has a scenario, or a format that people write by hand.
fn work_in(path: &str) -> io::Result<Option<Vec<u8>>> {
    if !files::is_replaced(Path::new(path)) {
        return Ok(None);
    }
    let extension = Path::new(path).extension().unwrap_or_default();
    let is_source = document::has_extension(path)
        || SOURCES.iter().any(|source| extension.eq_ignore_ascii_case(source));
    let head = files::read_bytes(path, &mut io::empty(), document::BYTES).unwrap_or_default();
    let has_scenario = || {
        encoding::decode(&head).is_ok_and(|text| document::is_scenario(&text))
            || exported::scenario_in_html(path, &head).is_some()
    };
    let is_work = fs::metadata(path)?.len() > 0 && (is_source || has_scenario());
    is_work.then(|| fs::read(path)).transpose()
}

fn back_up(path: &str, old: &[u8], backups: Backups) -> io::Result<String> {
    // A write-protected file will not be replaced, and needs no backup.
    let permissions = File::options().write(true).open(path)?.metadata()?.permissions();

    let mut names = (1..u32::MAX).map(|number| match backups {
        Backups::Bak if number == 1 => format!("{path}.bak"),
        Backups::Bak => format!("{path}.{number}.bak"),
        Backups::Numbered => format!("{path}.~{number}~"),
    });
    let backup = names.find(|name| fs::symlink_metadata(name).is_err()).unwrap_or_default();
    files::create(Path::new(&backup), old, permissions)?;
    Ok(backup)
}

/// Saves an edit of a design in the file that it was read from, and returns the name of the backup.
pub fn edit(
    source: &Source,
    edited: &Scenario,
    patterns: Patterns,
) -> Result<Option<String>, Unsaved> {
    if edited.proposal != source.scenario.proposal {
        return Err(Unsaved::Unfit("the design's options and questions would be lost"));
    }
    let new = rewrite(&own_text(source, patterns).map_err(Unsaved::Unfit)?, edited, patterns);
    if new.len() > TEXT_BYTES {
        return Err(Unsaved::Unfit("the file would be longer than a scenario can be"));
    }
    save(&source.file, Backups::Bak, |out| out.write_all(new.as_bytes())).map_err(Unsaved::Failed)
}

/// The text of an edited design, spelled as in its file if it has one.
pub fn text_of(source: &Source, edited: &Scenario, patterns: Patterns) -> String {
    own_text(source, patterns)
        .map_or_else(|_| edited.to_text(), |old| rewrite(&old, edited, patterns))
}

/// The text of the file that has the scenario of a source and nothing else. The error is a clause.
fn own_text(source: &Source, patterns: Patterns) -> Result<String, &'static str> {
    const NO_FILE: &str = "the design is not in a file of its own";
    let path = &source.file;
    let is_file = path != "-" && files::is_replaced(Path::new(path));
    if source.block.is_some() || source.moment.is_some() || !is_file {
        return Err(NO_FILE);
    } else if !source.scenario.branches.is_empty() {
        return Err("the scenario has branches");
    }

    let old = fs::read_to_string(path).map_err(|_| "the file cannot be read as UTF-8")?;
    let text = encoding::normalise(&old);
    if !document::is_scenario(&text) {
        return Err(NO_FILE);
    } else if Scenario::parse(above_rule(&text), patterns).ok().as_ref() != Some(&source.scenario) {
        return Err("the file has another design than the one that was edited");
    }
    Ok(old)
}

/// The text of an edited scenario, which differs from the original text only in the lines concerned. If that would
/// not parse as the edited scenario, it is the printed form.
pub fn rewrite(original: &str, edited: &Scenario, patterns: Patterns) -> String {
    let text = encoding::normalise(original);
    let scenario = above_rule(&text);
    let parse = |text: &str| Scenario::parse(text, patterns).map_err(|error| error.message);
    let new = merge::rewrite(scenario, edited, &parse) + &text[scenario.len()..];
    with_line_ends_of(original, &new)
}

/// The scenario of a file, which may have its expected output below a line `---`.
fn above_rule(text: &str) -> &str {
    let lines = text.split_inclusive('\n').take_while(|line| line.trim_end() != "---");
    &text[..lines.map(str::len).sum()]
}

/// A text with the byte-order mark and the line ends of the one that it replaces.
pub fn with_line_ends_of(old: &str, new: &str) -> String {
    let usual = if old.contains("\r\n") { "\r\n" } else { "\n" };
    let unmarked = old.trim_start_matches(BYTE_ORDER_MARK);
    let mut text = String::from(&old[..old.len() - unmarked.len()]);

    // In a file with both kinds of line ends, a line that stays keeps its own.
    let mut rest = unmarked.split_inclusive('\n');
    for line in new.lines() {
        let mut ahead = rest.clone();
        match ahead.find(|old| old.ends_with('\n') && old.lines().eq([line])) {
            Some(kept) => {
                text += kept;
                rest = ahead;
            }
            None => text.extend([line, usual]),
        }
    }
    if !old.ends_with(['\n', '\r']) {
        text.truncate(text.trim_end_matches(['\n', '\r']).len());
    }
    text
}
