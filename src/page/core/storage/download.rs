//! Gives saved work to the user as files: one scenario, or everything in a ZIP archive.

use crate::editor::kept::KeptDraft;
use crate::effect::Effect;
use crate::model::Model;
use crate::storage::entry::{Entry, PREFIX};
use crate::storage::saved::SavedScenario;
use crate::storage::settings::DRAFT;
use crate::storage::{file, format, zip};
use std::collections::BTreeSet;

/// A text to download.
struct File {
    /// The name without its extension.
    stem: String,
    extension: &'static str,
    text: String,
}

impl Model {
    /// Downloads what the panes show.
    pub(super) fn download_shown(&mut self) {
        self.download(files_of(&self.as_saved(0)));
        if let Some(key) = self.saved.of(self.documents()).map(|entry| entry.key.clone()) {
            self.saved.mark_downloaded(&key);
        }
    }

    pub(super) fn download_entry(&mut self, entry: Entry) {
        self.saved.mark_downloaded(&entry.key);
        self.download(files_in(entry));
    }

    /// Downloads all scenarios and drafts among these values.
    pub(super) fn download_all(&mut self, stored: Vec<Entry>) {
        stored.iter().for_each(|entry| self.saved.mark_downloaded(&entry.key));
        self.download_archive(
            "faultline-scenarios",
            stored.into_iter().flat_map(files_in).collect(),
        );
    }

    /// Browsers may block the second of two downloads, so several files become one archive.
    fn download(&mut self, mut files: Vec<File>) {
        if files.len() > 1 {
            self.download_archive(&files[0].stem.clone(), files);
        } else if let Some(File { stem, extension, text }) = files.pop() {
            self.emit(Effect::Download(format!("{stem}.{extension}"), text));
        }
    }

    fn download_archive(&mut self, name: &str, files: Vec<File>) {
        let mut archive = zip::Archive::default();
        let mut names = BTreeSet::new();
        for File { stem, extension, text } in files {
            let mut name = format!("{stem}.{extension}");
            let mut number = 1;
            while !names.insert(name.clone()) {
                number += 1;
                name = format!("{stem}-{number}.{extension}");
            }
            archive.add(&name, text.as_bytes());
        }
        self.emit(Effect::DownloadArchive(format!("{name}.zip"), archive.finish()));
    }
}

/// The files for a stored value; none for a setting.
fn files_in(entry: Entry) -> Vec<File> {
    if entry.key.starts_with(DRAFT) {
        let draft = KeptDraft::read(entry.clone());
        let stem = stem(draft.as_ref().and_then(KeptDraft::title).unwrap_or_default()) + "-draft";
        let text = draft.map_or(entry.value, |draft| draft.text.to_string());
        return vec![File { stem, extension: "txt", text }];
    }
    if !entry.key.starts_with(PREFIX) {
        return Vec::new();
    }
    match format::decode(&entry.value) {
        Ok(saved) if format::is_encoded(&entry.value) => files_of(&saved),
        // It could not be converted to this format. Another version of the page may open it as it is.
        _ => vec![File { stem: "kept".into(), extension: "faultline", text: entry.value }],
    }
}

fn files_of(saved: &SavedScenario) -> Vec<File> {
    let titled = |text: String| {
        let mut trunk = text.lines().take_while(|line| !line.starts_with("branch "));
        let title = trunk.find_map(|line| line.strip_prefix("title "));
        File { stem: stem(title.unwrap_or_default()), extension: "faultline", text }
    };
    file::write_all(saved).into_iter().map(titled).collect()
}

/// A title as the name of a file: letters, digits and hyphens.
fn stem(title: &str) -> String {
    let parts = title.split(|c: char| !c.is_alphanumeric()).filter(|part| !part.is_empty());
    let name = parts.take(8).collect::<Vec<_>>().join("-").to_lowercase();
    if name.is_empty() { "scenario".into() } else { name.chars().take(80).collect() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_title_makes_a_name_that_every_system_takes() {
        assert_eq!(stem("Split brain: the minority"), "split-brain-the-minority");
        assert_eq!(stem("../..\\con?"), "con");
        assert_eq!(stem(""), "scenario");
        assert_eq!(stem("Überfall"), "überfall");
        assert_eq!(stem(&"x".repeat(500)).len(), 80);
    }
}
