//! Gathers the manifests of one deployment from a tree of folders.
//!
//! From the leaves up, a folder joins its files and subfolders, the best first. It leaves out one that is a variant of
//! what it has: by its name, as `dev` beside `prod`, or because most of its workloads are there already.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::outline::{Entry, Outline};
use super::purpose::{Purpose, stem};
use super::{Candidate, title};
use crate::source::base_name;

/// The deployment, if there are manifests, and the variants that it leaves out.
pub(super) fn gather<'a>(entries: &'a [Entry<'a>]) -> (Option<Candidate<'a>>, Vec<Candidate<'a>>) {
    let manifests =
        entries.iter().filter(|entry| matches!(entry.outline, Outline::Manifests { .. }));
    let mut variants = Vec::new();
    (of_folder("", manifests.collect(), &mut variants), variants)
}

fn workloads<'a>(candidate: &Candidate<'a>) -> BTreeSet<&'a String> {
    let of_entry = |entry: &&'a Entry| match &entry.outline {
        Outline::Manifests { workloads } => Some(workloads),
        _ => None,
    };
    candidate.entries.iter().filter_map(of_entry).flatten().collect()
}

fn of_folder<'a>(
    folder: &str,
    entries: Vec<&'a Entry<'a>>,
    variants: &mut Vec<Candidate<'a>>,
) -> Option<Candidate<'a>> {
    let mut children: BTreeMap<&str, Vec<&Entry>> = BTreeMap::new();
    for entry in entries {
        let path = &entry.file.name;
        let end =
            path[folder.len()..].find('/').map_or(path.len(), |slash| folder.len() + slash + 1);
        children.entry(&path[..end]).or_default().push(entry);
    }

    // Of the files or folders that differ only in their environment, the best is read. It may add to a general one.
    let name = |path: &str| (path.ends_with('/'), stem(base_name(path.trim_end_matches('/'))));
    let mut best = BTreeMap::new();
    for path in children.keys() {
        let known = best.entry(name(path)).or_insert(Purpose::Aside);
        *known = Purpose::of(path).min(*known);
    }

    let (mut own, mut parts) = (Vec::new(), Vec::new());
    for (path, entries) in children {
        let purpose = Purpose::of(path);
        if purpose > best[&name(path)].max(Purpose::General) {
            variants.push(Candidate { entries, title: title(path), purpose });
        } else if path.ends_with('/') {
            parts.extend(of_folder(path, entries, variants));
        } else {
            own.extend(entries);
        }
    }

    // Of two declarations the last one counts.
    own.sort_by_key(|entry| Purpose::of(&entry.file.name) == Purpose::Production);
    if !own.is_empty() {
        parts.insert(
            0,
            Candidate { entries: own, title: title(folder), purpose: Purpose::of(folder) },
        );
    }
    join(folder, parts, variants)
}

fn join<'a>(
    folder: &str,
    mut parts: Vec<Candidate<'a>>,
    variants: &mut Vec<Candidate<'a>>,
) -> Option<Candidate<'a>> {
    parts.sort_by_cached_key(|part| {
        let count = workloads(part).len();
        (count == 0, part.purpose, Reverse(count))
    });
    let mut parts = parts.into_iter();
    let mut whole = parts.next()?;

    for mut part in parts {
        let (known, own) = (workloads(&whole), workloads(&part));
        let shared = own.intersection(&known).count();
        let is_aside = part.purpose == Purpose::Aside && whole.purpose != Purpose::Aside;
        let is_other_example = whole.purpose == Purpose::Aside && !own.is_empty();
        if 2 * shared > own.len() || is_aside || is_other_example {
            variants.push(part);
            continue;
        }

        // The better part comes last, so that its declarations count.
        part.entries.append(&mut whole.entries);
        // The top folder itself may stand for a Compose file.
        let title = if folder.is_empty() {
            format!("{} {}", part.title, whole.title)
        } else {
            title(folder)
        };
        whole = Candidate { entries: part.entries, title, ..whole };
    }
    Some(whole)
}
