//! Writes a picture, the verdict and a link below each block of a Markdown document.
//!
//! A `draft` runs and draws the blocks, and finds their earlier outputs by their `markers`. A `plan` compares it with
//! the document and its `folder` of pictures. Only when all documents have a plan does `splice` replace their lines.
//! `output` separates remarks from generated text. A [`chapter`] of a book gets the same edits in memory.
//!
//! | situation | what `render` does |
//! |---|---|
//! | Text outside the markers | Keeps every byte, including the encoding, byte-order mark and line endings. |
//! | A remark between the markers | Moves it below the end marker, and says so. |
//! | Words added to a generated sentence | Prints its line, and writes nothing. The comment `<!--words:9-->` records the sentence's length. |
//! | An outdated list item of version 0.3.0, which has no such comment | Replaces it, and prints its text. |
//! | A formatter such as Prettier has rewritten the output | Nothing: it is still up to date. |
//! | A merge conflict between the markers, or in a picture | Replaces it, and keeps the remarks of both sides. A hosted address wins over a local one. |
//! | A merge conflict in a block, or across a marker | Prints its line, and writes nothing. |
//! | The document is a symbolic link | Renders its target, and puts the pictures beside the target. |
//! | A block has an error | Prints its position, and writes nothing to any document. |
//! | A block is deleted, renamed or ignored | Removes its old output and pictures. Other files in the folder stay, even renamed copies of pictures. |
//! | A marker is damaged, or has no partner | Prints its line, and writes nothing. Restore it, or delete both markers and the output. |
//! | The document is MDX | Rejects it, because MDX has no HTML comments. |
//! | The document is renamed | Writes a new folder of pictures. Delete the old one yourself. |
//! | The command is interrupted | Leaves the old or the new document, never a part: each file is replaced atomically, and the document after its pictures. |

pub mod chapter;
mod draft;
mod folder;
mod markers;
mod mkdocs;
mod output;
pub mod page;
mod plan;
mod splice;

use std::collections::BTreeSet;
use std::fs;

use crate::environment::Environment;
use crate::problems::{Problem, Problems};
use plan::Plan;

/// Documents to render.
pub struct Request<'a> {
    /// Their paths.
    pub documents: &'a [String],
    /// The address of the page; by default that of the project, or else of the document's links.
    pub page: Option<&'a str>,
    /// Writes nothing.
    pub dry_run: bool,
}

/// What became of the documents.
#[derive(Default)]
pub struct Report {
    /// Each document once, up to the first that could not be written.
    pub documents: Vec<Document>,
    /// Why that one could not.
    pub write_error: Option<String>,
}

/// What became of a document.
pub struct Document {
    /// Its path, as it was given.
    pub path: String,
    /// Its state now.
    pub status: Status,
    /// Warnings, and what has become of text between the markers.
    pub notes: Vec<String>,
}

/// The state of a document.
pub enum Status {
    /// It has nothing to render.
    NoBlocks,
    /// Nothing had to change.
    UpToDate,
    /// It has been written.
    Updated,
    /// A dry run has found these places out of date.
    Outdated(Vec<String>),
}

/// Renders documents. If it fails, it has the errors of all of them, and has written nothing.
pub fn run(request: &Request, environment: &Environment) -> Result<Report, Problems> {
    let mut report = Report::default();
    for plan in plans(request, environment)? {
        let mut notes = plan.warnings.clone();
        let status = if plan.outdated.is_empty() {
            if plan.folder.pictures.is_empty() { Status::NoBlocks } else { Status::UpToDate }
        } else if request.dry_run {
            Status::Outdated(plan.outdated)
        } else if let Err(reason) = plan.write() {
            report.write_error = Some(reason);
            break;
        } else {
            notes.extend(plan.notes);
            Status::Updated
        };
        report.documents.push(Document { path: plan.name.into(), status, notes });
    }
    Ok(report)
}

fn plans<'a>(request: &Request<'a>, environment: &Environment) -> Result<Vec<Plan<'a>>, Problems> {
    let mut seen = BTreeSet::new();
    let is_new =
        |path: &&String| seen.insert(fs::canonicalize(path).unwrap_or_else(|_| path.into()));

    let mut plans = Vec::new();
    let mut problems = Vec::new();
    for path in request.documents.iter().filter(is_new) {
        match Plan::of(path, request.page, environment) {
            Ok(plan) => plans.push(plan),
            Err(Problems(found)) => problems.extend(found),
        }
    }

    if !request.dry_run {
        problems
            .extend(plans.iter().filter_map(|plan| plan.check_writable().err()).map(Problem::from));
    }
    if problems.is_empty() { Ok(plans) } else { Err(Problems(problems)) }
}

impl Report {
    /// Whether a dry run has found anything out of date.
    pub fn is_outdated(&self) -> bool {
        self.documents.iter().any(|document| matches!(document.status, Status::Outdated(_)))
    }
}
