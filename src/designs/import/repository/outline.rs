//! Says what each file of a folder is, without importing it.

use std::collections::BTreeSet;

use super::COMPOSE;
use crate::kubernetes::{self, Contents};
use crate::names::has_exact_word;
use crate::source::{Reference, base_name, has_ending, is_manifest, kustomize_references, text_of};
use crate::value::Value;
use crate::{File, compose, yaml};

const DATA: &str = "yaml yml json";
const DIAGRAMS: &str = "mmd mermaid";

/// What a file is.
pub enum Outline {
    Compose {
        /// Whether it has a service that another file must define.
        is_partial: bool,
        is_valid: bool,
    },
    Manifests {
        /// The names of its workloads.
        workloads: BTreeSet<String>,
    },
    /// Manifests that cannot be parsed.
    Unreadable,
    Chart,
    Kustomization {
        /// Whether it changes the manifests of another folder.
        is_overlay: bool,
    },
    Diagram,
    /// Patches, or the values of a chart.
    Settings,
}

pub struct Entry<'a> {
    pub file: &'a File,
    pub outline: Outline,
}

impl<'a> Entry<'a> {
    /// Its folder with a final slash, or nothing.
    pub fn folder(&self) -> &'a str {
        let path = &self.file.name;
        &path[..path.len() - base_name(path).len()]
    }
}

/// Whether a file with this path is worth reading.
pub fn is_candidate(path: &str) -> bool {
    [DATA, DIAGRAMS, "md"].iter().any(|endings| has_ending(path, endings))
}

/// Whether a file may matter to [`choose`](super::choose).
pub fn is_relevant(file: &File) -> bool {
    outline(file).is_some()
}

/// The relevant files. Those within a chart or an overlay only count once they are rendered.
pub fn entries(files: &[File]) -> Vec<Entry<'_>> {
    let mut entries: Vec<Entry> =
        files.iter().filter_map(|file| Some(Entry { file, outline: outline(file)? })).collect();
    // An overlay that the user names may have whole manifests of its own.
    let templates = entries.iter().filter(|entry| match entry.outline {
        Outline::Kustomization { is_overlay } => is_overlay && !entry.folder().is_empty(),
        ref other => matches!(other, Outline::Chart),
    });
    let templates: Vec<&str> = templates.map(Entry::folder).collect();

    for entry in &mut entries {
        let folder = entry.folder();
        let mut around = templates.iter().filter(|template| folder.starts_with(**template));
        let is_rendered = match entry.outline {
            Outline::Manifests { .. } | Outline::Unreadable => {
                around.next().is_some() || folder.split('/').any(|name| name == "overlays")
            }
            Outline::Chart => around.any(|template| *template != folder),
            _ => false,
        };
        if is_rendered {
            entry.outline = Outline::Settings;
        }
    }
    entries
}

fn outline(file: &File) -> Option<Outline> {
    let (name, text) = (base_name(&file.name), &*text_of(&file.text));
    if !has_ending(name, DATA) {
        return (has_ending(name, DIAGRAMS) || text.contains("```mermaid"))
            .then_some(Outline::Diagram);
    } else if name == "Chart.yaml" {
        return Some(Outline::Chart);
    } else if name.starts_with("kustomization.") {
        return Some(Outline::Kustomization { is_overlay: is_overlay(text) });
    } else if name.contains("values") && !is_manifest(text) {
        return Some(Outline::Settings);
    } else if !is_manifest(text) {
        return of_compose(name, text);
    }

    match kubernetes::contents(text) {
        Ok(Contents { is_foreign: true, .. }) => None,
        Ok(Contents { is_patch: true, .. }) if has_exact_word(&file.name, "patch patches") => {
            Some(Outline::Settings)
        }
        Ok(Contents { workloads, .. }) => Some(Outline::Manifests { workloads }),
        // The import reports a mistake in the very folder that the user has named.
        Err(_) if name == file.name && !text.contains("{{") => {
            Some(Outline::Manifests { workloads: [name.into()].into() })
        }
        Err(_) => Some(Outline::Unreadable),
    }
}

fn is_overlay(text: &str) -> bool {
    let is_outside = |reference: &Reference| matches!(reference, Reference::Resource(path) if path.starts_with(".."));
    yaml::read(text).is_ok_and(|value| value.get("kind").text() == "Component")
        || kustomize_references(text).is_ok_and(|references| references.iter().any(is_outside))
}

/// Frameworks and CI systems have `services` too, so a file needs the name or the images of Compose.
fn of_compose(name: &str, text: &str) -> Option<Outline> {
    let is_standard = COMPOSE.contains(&&*name.replace(".override.", "."));
    if !is_standard && !compose::recognises(text) {
        return None;
    }
    let text = yaml::indent_continuations(text);
    let Ok(value) = yaml::read(&text) else {
        return is_standard.then_some(Outline::Compose { is_partial: false, is_valid: false });
    };

    let services = value.get("services").fields();
    let is_defined = |service: &Value| {
        !service.get("image").text().is_empty()
            || ["build", "extends"].iter().any(|key| *service.get(key) != Value::NULL)
    };
    let is_partial = !services.iter().all(|(_, service)| is_defined(service));
    let is_compose = name.contains("compose") || !is_partial && !services.is_empty();
    is_compose.then_some(Outline::Compose { is_partial, is_valid: true })
}

/// The name in the text of a `Chart.yaml`; empty if it has none.
pub fn chart_name(text: &str) -> String {
    yaml::read(text).map(|chart| chart.get("name").text().into()).unwrap_or_default()
}
