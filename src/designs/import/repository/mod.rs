//! Chooses the files of a folder that describe its system, such as those of a whole repository.
//!
//! A repository has unrelated YAML, fixtures and examples, and often deploys one system in several ways:
//!
//! ```text
//! compose.yaml            only a database, for development   passed over: nothing in it can run
//! k8s/dev/, k8s/prod/     the same workloads twice           k8s/prod is read, and k8s/dev is named
//! billing/k8s/            another workload                   read with k8s/prod
//! tests/compose.yaml      a fixture                          named
//! ```
//!
//! `outline` says what each file is, `purpose` what its path suggests, and `manifests` which of them belong together.
//! The choice is a guess, so `disputes` takes back the replicas that the other files contradict.

mod disputes;
mod manifests;
mod outline;
mod purpose;

use std::cmp::Reverse;

use crate::source::base_name;
use crate::{File, Options, import_files};
use outline::{Entry, Outline};
use purpose::Purpose;

pub(crate) use disputes::doubt_replicas;
pub use outline::{chart_name, is_candidate, is_relevant};

/// The names of Compose files, in the order in which Docker Compose prefers them.
const COMPOSE: [&str; 4] =
    ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];
/// The most candidates that are imported to compare them.
const MAX_TRIED: usize = 40;

/// What a folder stands for. Paths begin inside it.
#[derive(Debug, Default)]
pub struct Choice {
    /// The files to import; none if nothing was found.
    pub paths: Vec<String>,
    /// Whether these are only a diagram, a test or an example.
    pub is_last_resort: bool,
    /// The other deployments, each as the paths that import it.
    pub others: Vec<String>,
    /// The folders with charts and kustomizations, which have to be rendered.
    pub templates: Vec<String>,
    /// The manifests that are templates of another tool, or invalid.
    pub unreadable: Vec<String>,
    /// The files for [`Options::alternatives`].
    pub alternatives: Vec<File>,
}

/// Files that can be imported together.
struct Candidate<'a> {
    entries: Vec<&'a Entry<'a>>,
    /// The paths that stand for it.
    title: String,
    purpose: Purpose,
}

/// Chooses among the files of a folder. Their names begin inside it, as do the paths that `read` gets.
pub fn choose(files: &[File], read: &dyn Fn(&str) -> Option<String>) -> Choice {
    let entries = outline::entries(files);
    let (manifests, variants) = manifests::gather(&entries);
    let mut candidates = Vec::from_iter(manifests);
    candidates.extend(entries.iter().filter_map(|entry| starting_at(entry, &entries)));
    candidates.sort_by_key(|candidate| {
        (
            !candidate.is_default(),
            candidate.is_diagram(),
            candidate.purpose,
            candidate.title.matches('/').count(),
        )
    });

    let sizes: Vec<usize> =
        candidates.iter().take(MAX_TRIED).map(|candidate| candidate.size(read)).collect();
    let eligible =
        (0..sizes.len()).filter(|index| sizes[*index] > 0 || !candidates[*index].is_diagram());
    let best = eligible.min_by_key(|index| Reverse(candidates[*index].merit(sizes[*index])));
    let chosen = best.map(|index| candidates.remove(index));

    let mut choice = Choice::default();
    if let Some(chosen) = chosen {
        choice.paths = chosen.entries.iter().map(|entry| entry.file.name.clone()).collect();
        choice.is_last_resort = chosen.is_diagram() || chosen.purpose == Purpose::Aside;
    }
    candidates.retain(|candidate| !candidate.is_diagram());
    candidates.extend(variants);
    candidates.sort_by_key(|candidate| candidate.purpose);
    choice.others = candidates.into_iter().map(|candidate| candidate.title).collect();

    for entry @ Entry { file, outline } in &entries {
        if choice.paths.contains(&file.name) || Purpose::of(&file.name) == Purpose::Aside {
            continue;
        }
        match outline {
            Outline::Chart | Outline::Kustomization { .. } => {
                let is_top = entry.folder().is_empty();
                choice.templates.push(if is_top {
                    file.name.clone()
                } else {
                    title(entry.folder())
                });
            }
            Outline::Unreadable => choice.unreadable.push(file.name.clone()),
            Outline::Diagram => continue,
            _ => {}
        }
        choice.alternatives.push((*file).clone());
    }
    choice
}

/// A folder as a user would name it.
fn title(folder: &str) -> String {
    if folder.is_empty() { "." } else { folder.trim_end_matches('/') }.into()
}

/// The candidate of a diagram, or of a Compose file with the one that it overrides or that overrides it.
fn starting_at<'a>(entry: &'a Entry<'a>, all: &'a [Entry<'a>]) -> Option<Candidate<'a>> {
    let beside = |infix: &str| {
        COMPOSE.iter().find_map(|name| {
            let path = format!("{}{}", entry.folder(), name.replace(".y", &format!("{infix}.y")));
            all.iter().find(|other| other.file.name == path)
        })
    };
    let name = base_name(&entry.file.name);
    let entries: Vec<&Entry> = match entry.outline {
        Outline::Compose { .. } if name.contains(".override.") => return None,
        Outline::Compose { .. } if COMPOSE.contains(&name) => {
            let main = beside("").filter(|main| main.file.name == entry.file.name)?;
            [main].into_iter().chain(beside(".override")).collect()
        }
        Outline::Compose { is_partial: true, .. } => {
            vec![beside("").or_else(|| beside(".base"))?, entry]
        }
        Outline::Compose { .. } | Outline::Diagram => vec![entry],
        _ => return None,
    };

    let title = Vec::from_iter(entries.iter().map(|entry| &*entry.file.name)).join(" ");
    Some(Candidate { entries, title, purpose: Purpose::of(&entry.file.name) })
}

impl Candidate<'_> {
    fn is_diagram(&self) -> bool {
        matches!(self.entries[0].outline, Outline::Diagram)
    }

    /// Whether `docker compose` runs it in the folder.
    fn is_default(&self) -> bool {
        self.entries
            .iter()
            .all(|entry| COMPOSE.contains(&&*entry.file.name.replace(".override.", ".")))
    }

    /// The number of its parts; 0 if it gives no design.
    fn size(&self, read: &dyn Fn(&str) -> Option<String>) -> usize {
        let files: Vec<File> = self.entries.iter().map(|entry| entry.file.clone()).collect();
        let Ok(report) = import_files(&files, &Options::default(), read) else { return 0 };

        // Most diagrams without data show a process or modules.
        let is_system =
            !self.is_diagram() || report.parts.iter().any(|part| part.kind.is_passive());
        report.parts.iter().filter(|part| is_system && !part.block.is_empty()).count()
    }

    /// The candidate with the most is chosen.
    fn merit(&self, size: usize) -> impl Ord {
        // A mistake in the folder's own Compose file is reported, and no reason to read something else.
        let is_invalid =
            |entry: &&Entry| matches!(entry.outline, Outline::Compose { is_valid: false, .. });
        let is_default = self.is_default() && (size > 0 || self.entries.iter().any(is_invalid));

        // What is closer to production wins, unless it has less than half of the system.
        let closeness = match self.purpose {
            Purpose::Production => 4,
            Purpose::General => 2,
            Purpose::Staging | Purpose::Development | Purpose::Aside => 1,
        };
        let platform =
            if matches!(self.entries[0].outline, Outline::Compose { .. }) { 1 } else { 2 };
        let is_main = !self.is_diagram() && self.purpose != Purpose::Aside;
        (is_default, size > 0, is_main, !self.is_diagram(), size * closeness * platform)
    }
}
