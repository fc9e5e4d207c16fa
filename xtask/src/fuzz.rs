//! Fuzzes the parsers of untrusted input against the invariants in `fuzz/checks.rs`.
//!
//! The corpus that the fuzzer grows stays in `target/fuzz` for the next run. A failing input is saved
//! in `fuzz/artifacts`: fix the bug, and move the input to `fuzz/corpus`, which the tests replay.

use std::path::Path;
use std::{fs, io};

use crate::sh::{self, Result};
use crate::{docs, tools};

/// How long each target is fuzzed.
const SECONDS: u32 = 120;

/// How long `run` is fuzzed. It begins by running all stories, which can take longer than `SECONDS`.
const SECONDS_OF_RUN: u32 = 360;

/// Fuzzes one target. Each has a check, a binary and a seed corpus.
pub fn run(target: &str) -> Result<()> {
    let home = sh::target().join("fuzz");
    let (learned, stories) = (home.join("corpus").join(target), home.join("stories"));
    for folder in [&learned, &stories] {
        fs::create_dir_all(folder).map_err(sh::error_at(folder))?;
    }
    // The same dependencies as in the project. A lock file of its own would soon be out of date.
    let lock = sh::root().join("fuzz/Cargo.lock");
    fs::copy(sh::root().join("Cargo.lock"), &lock).map_err(sh::error_at(&lock))?;
    let mut fuzz = sh::command(tools::CARGO_FUZZ.ensure()?);
    // With a sanitizer it would need a nightly Rust; without unsafe code there is little to find.
    fuzz.args(["run", "--sanitizer", "none", "--target-dir"]).arg(&home).arg(target);
    fuzz.arg(learned).arg(sh::root().join("fuzz/corpus").join(target));
    if ["text", "run"].contains(&target) {
        write_stories(&stories).map_err(sh::error_at(&stories))?;
        fuzz.arg(stories);
    }
    fuzz.args(["--", "-timeout=20", "-max_len=8192", "-print_final_stats=1"]);
    let seconds = if target == "run" { SECONDS_OF_RUN } else { SECONDS };
    sh::run(fuzz.arg(format!("-max_total_time={seconds}")))
}

/// Writes each story of the patterns to a file. As seeds, they cover three times as much code as
/// minutes of fuzzing from a few scenarios.
fn write_stories(folder: &Path) -> io::Result<()> {
    for pattern in docs::folders().map_err(io::Error::other)? {
        let doc = fs::read_to_string(pattern.join("doc.md"))?;
        for (number, block) in crate::release::stories(&doc).enumerate() {
            let name = format!("{}-{number}", pattern.file_name().unwrap_or_default().display());
            fs::write(folder.join(name), block)?;
        }
    }
    Ok(())
}
