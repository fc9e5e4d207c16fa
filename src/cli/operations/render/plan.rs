//! What has to change in a document and in its folder of pictures, and the order in which it is written.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use super::draft::{Draft, Manuscript, Revision};
use super::folder::Folder;
use super::mkdocs;
use super::splice::Lines;
use crate::environment::Environment;
use crate::problems::Problems;
use crate::{document, files};
use view::image::svg;

/// All that has to change for one document.
pub struct Plan<'a> {
    pub name: &'a str,
    old: Vec<u8>,
    new: Vec<u8>,
    pub folder: Folder,
    /// The pictures to write, as indices into those of the folder.
    changed: Vec<usize>,
    stale: Vec<PathBuf>,
    /// A message for each place that is out of date.
    pub outdated: Vec<String>,
    pub warnings: Vec<String>,
    /// What writing does to the author's text.
    pub notes: Vec<String>,
}

impl<'a> Plan<'a> {
    pub fn of(
        name: &'a str,
        base: Option<&str>,
        environment: &Environment,
    ) -> Result<Plan<'a>, Problems> {
        let (old, text) = read(name)?;
        let path = &files::followed(Path::new(name));
        let is_mkdocs = mkdocs::has_page(path);
        let manuscript = Manuscript { name, path, text: &text, is_mkdocs };
        let draft = Draft::of(&manuscript, base, environment)?;
        if name.to_lowercase().ends_with(".mdx") && !draft.exhibits.is_empty() {
            return Err(format!("{name} cannot be rendered: MDX allows no HTML comments").into());
        }
        let mut folder = Folder::beside(path);
        let Revision { mut edits, notes } = draft.revise(|exhibit| {
            let [light, dark] = folder.add(&exhibit.name, &exhibit.pictures);
            if is_mkdocs {
                // MkDocs moves each page into a folder of its own, and adjusts no address in HTML.
                return format!("![{}]({light})", mkdocs::escape(&exhibit.alt));
            }
            format!(
                "<picture><source media=\"(prefers-color-scheme: dark)\" srcset=\"{dark}\">\
                 <img src=\"{light}\" alt=\"{}\"></picture>",
                svg::escape(&exhibit.alt)
            )
        })?;
        let lines = Lines::of(&old);
        edits.retain(|it| lines.is_changed_by(it));
        let (mut outdated, mut changed) = (Vec::new(), Vec::new());
        for (number, exhibit) in draft.exhibits.iter().enumerate() {
            let position = format!("{name}:{}", exhibit.line);
            if edits.iter().any(|it| it.old == exhibit.place) {
                let state = if exhibit.place.is_empty() { "missing" } else { "out of date" };
                outdated.push(format!("{position}: the output of this fence is {state}"));
            }
            for (index, (file, picture)) in
                folder.pictures.iter().enumerate().skip(2 * number).take(2)
            {
                let path = folder.path.join(file);
                let state = match folder.read(file) {
                    Some(content) if content == *picture => continue,
                    _ if path.symlink_metadata().is_err() => "missing",
                    Some(_) if folder.owns(file) || draft.showed(&folder.address(file)) => {
                        "out of date"
                    }
                    _ => {
                        return Err(format!(
                            "{position}: {} was not written by Faultline: move it, or give this \
                             fence another id",
                            path.display()
                        )
                        .into());
                    }
                };
                outdated.push(format!("{position}: {} is {state}", path.display()));
                changed.push(index);
            }
        }
        let orphans = draft.orphans.iter().map(|it| it.start + 1);
        outdated.extend(orphans.map(|line| format!("{name}:{line}: this output follows no fence")));
        let stale = folder.stale();
        outdated
            .extend(stale.iter().map(|it| format!("{}: no fence has this picture", it.display())));
        let new = lines.edited(&edits);
        Ok(Plan {
            name,
            old,
            new,
            folder,
            changed,
            stale,
            outdated,
            warnings: draft.warnings,
            notes,
        })
    }

    /// Fails if the document is write-protected, or was saved while its blocks were running.
    pub fn check_writable(&self) -> Result<(), String> {
        let name = self.name;
        if self.new == self.old {
            return Ok(());
        }
        let opened = File::options().write(true).open(name);
        opened.map_err(|error| format!("{name} cannot be written: {error}"))?;
        if read(name)?.0 != self.old {
            return Err(format!("{name} has changed meanwhile: run the command again"));
        }
        Ok(())
    }

    /// Writes in an order in which the document never refers to a missing picture.
    pub fn write(&self) -> Result<(), String> {
        let folder = &self.folder.path;
        let failed = |path: &Path, verb, error: io::Error| {
            format!("{} cannot be {verb}: {error}", path.display())
        };
        let replace = |path: &Path, bytes: &[u8]| {
            files::write(path, |out| out.write_all(bytes))
                .map_err(|error| failed(path, "written", error))
        };
        for (file, picture) in self.changed.iter().map(|it| &self.folder.pictures[*it]) {
            fs::create_dir_all(folder).map_err(|error| failed(folder, "created", error))?;
            replace(&folder.join(file), picture)?;
        }
        if self.new != self.old {
            replace(Path::new(self.name), &self.new)?;
        }
        for path in &self.stale {
            fs::remove_file(path).map_err(|error| failed(path, "removed", error))?;
        }
        if !self.stale.is_empty() {
            // This fails unless the folder is empty now.
            let _ = fs::remove_dir(folder);
        }
        Ok(())
    }
}

/// The bytes of a document, and its text.
fn read(name: &str) -> Result<(Vec<u8>, String), String> {
    let wrong =
        || format!("{name} is not a Markdown file: name a whole document, such as review.md");
    let is_file = fs::metadata(name).map_or(!name.contains('#'), |it| it.is_file());
    if name == "-" || !is_file {
        return Err(wrong());
    }
    let bytes = files::read_bytes(name, &mut io::empty(), document::BYTES)?;
    let text = files::decode(name, &bytes, document::BYTES, document::LIMIT)?;
    if document::is_document(name, &text) { Ok((bytes, text)) } else { Err(wrong()) }
}
