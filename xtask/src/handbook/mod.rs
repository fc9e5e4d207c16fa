//! Adds a chapter for each pattern to a copy of the manual's sources.
//!
//! A pattern's only text is its `doc.md`. [`chapter`] makes `handbook/ID.md` of it, and `faultline render` draws its first
//! story. Other chapters link to the `doc.md`, so that they can be read in the repository; [`links`] redirects them.

mod chapter;
mod links;

use std::path::{Path, PathBuf};
use std::process::Stdio;

use serde_json::Value;
use site::Files;

use crate::docs;
use crate::sh::{self, Result};
use chapter::Pattern;

/// The end of the line of `SUMMARY.md` below which the patterns are listed.
const INDEX: &str = "(reference/patterns.md)";

/// Adds the chapters and their pictures to the files of `docs`.
pub fn add(files: &mut Files, program: &Path) -> Result<()> {
    let patterns = patterns(program)?;
    for (name, bytes) in files.iter_mut().filter(|(name, _)| name.ends_with(".md")) {
        let redirected = links::redirect(name, &String::from_utf8_lossy(bytes), &patterns)?;
        *bytes = redirected.into();
    }

    let text = |name: &str| match files.get(name) {
        Some(bytes) => Ok(String::from_utf8_lossy(bytes).into_owned()),
        None => Err(format!("docs/{name} is missing.")),
    };
    let summary = text("SUMMARY.md")?;
    let products = text("handbook/products.md")?;
    let measurements = text("handbook/measurements.md")?;

    let mut entries = INDEX.to_string();
    for pattern in &patterns {
        let name = format!("handbook/{}.md", pattern.id);
        entries += &format!("\n  - [{}]({name})", pattern.name);
        files.insert(name, pattern.chapter(&products, &measurements).into());
        if !pattern.protocol.is_empty() {
            let name = format!("handbook/protocols/{}.md", pattern.id);
            entries += &format!("\n    - [Source]({name})");
            files.insert(name, pattern.source_chapter().into());
        }
    }
    files.insert("SUMMARY.md".into(), summary.replace(INDEX, &entries).into());

    let stills = stills(&patterns, program)?.into_iter();
    files.extend(stills.map(|(name, svg)| (format!("handbook/stills/{name}"), svg)));
    Ok(())
}

/// The program's patterns, in the order of the gallery. One from outside the repository has no chapter.
fn patterns(program: &Path) -> Result<Vec<Pattern>> {
    let unlisted = || format!("{} did not list its patterns.", program.display());
    let list = sh::answer(sh::command(program).args(["list", "--json"])).ok_or_else(unlisted)?;
    let folders = docs::folders()?;

    let mut patterns = Vec::new();
    for line in list.lines() {
        let listed: Value = serde_json::from_str(line).map_err(|_| unlisted())?;
        let field = |key: &str| listed[key].as_str().map(String::from).ok_or_else(unlisted);
        let id = field("id")?;
        if let Some(folder) = folders.iter().find(|folder| docs::id(folder) == id) {
            let document = sh::read(&folder.join("doc.md"))?.replace("\r\n", "\n");
            patterns.push(Pattern {
                id,
                name: field("name")?,
                summary: field("summary")?,
                document,
                protocol: protocol(folder)?,
            });
        }
    }
    Ok(patterns)
}

/// The files of the protocol in a pattern's folder. The one with the overview comes first.
fn protocol(folder: &Path) -> Result<Vec<(String, String)>> {
    let parts = std::fs::read_dir(folder.join("protocol")).into_iter().flatten().flatten();
    let mut files =
        Vec::from_iter(parts.map(|part| part.path()).chain([folder.join("protocol.rs")]));
    files.retain(|file| file.is_file());
    files.sort_by_key(|file| (!file.ends_with("mod.rs"), file.clone()));

    let read = |file: &PathBuf| {
        let path =
            file.strip_prefix(sh::root()).unwrap_or(file).to_string_lossy().replace('\\', "/");
        Ok((path, sh::read(file)?))
    };
    files.iter().map(read).collect()
}

/// `ID-light.svg` and `ID-dark.svg` for each pattern. One document has all stories, so that they run in parallel.
fn stills(patterns: &[Pattern], program: &Path) -> Result<Files> {
    let fences = patterns.iter().filter_map(|pattern| {
        Some(format!("```faultline id={}\n{}\n```\n\n", pattern.id, pattern.stories().next()?.text))
    });
    let folder = sh::temporary_folder()?;
    let document = folder.path().join("stills.md");
    sh::write(&document, fences.collect::<String>())?;
    sh::run(sh::command(program).arg("render").arg(document).stdout(Stdio::null()))?;

    let pictures = site::read(&folder.path().join("stills-pictures"));
    pictures.map_err(|error| format!("The handbook's pictures cannot be read: {error}."))
}
