//! Designs from the files of other tools: Mermaid diagrams, Compose files, Kubernetes manifests, and traces.
//!
//! ```text
//! files ──► documents ──► a reader for each format ──► graphs ──► merge ──► complete ──► print
//! ```
//!
//! `source` finds the documents in files, and their formats. Each reader makes a `graph` of what its format says:
//! components and arrows, or operations with steps as well. `complete` guesses the rest, with the rules of
//! `roles`, and `print` writes the scenario, which marks each guess as assumed.
//! What the design lacks of the source is named in a remark.
//!
//! Designs get shared, and the files hold secrets. So text from a value reaches a design or a remark only where it is
//! known to be a host (`urls`, `container::addresses`) or a route (`trace::naming`).
//!
//! This crate reads no files and knows no browser. The same texts always give the same design.
#![deny(clippy::disallowed_types, clippy::disallowed_methods, clippy::float_arithmetic)]

mod complete;
mod compose;
mod config;
mod connection;
mod container;
mod gather;
mod graph;
mod json;
mod kind;
mod kubernetes;
pub mod merge;
mod mermaid;
mod names;
mod place;
mod previous;
mod print;
pub mod repository;
mod roles;
mod source;
pub mod starts;
mod trace;
mod units;
mod urls;
mod value;
mod words;
mod yaml;

#[cfg(test)]
mod tests;

pub use connection::{ArrowKind, Connection};
pub use kind::Kind;
pub use source::{File, Reference, is_manifest, is_trace, kustomize_references};
pub use urls::cited_reference;

/// The result of [`import`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Imported {
    /// The text of the scenario.
    pub scenario: String,
    /// What was skipped or assumed, one sentence each.
    pub remarks: Vec<String>,
}

/// What the user decides about an import.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Options {
    /// Corrections of guesses: the name of a [`Part`], and its kind.
    pub kinds: Vec<(String, Kind)>,
    /// Corrections of [`Report::arrows`], and arrows that no file has. Of those for one pair the last counts, but a
    /// service can both call a broker and consume from it.
    pub arrows: Vec<Connection>,
    /// Which of [`Report::diagrams`] to read, from 0.
    pub diagram: Option<usize>,
    /// The active profiles of Compose.
    pub profiles: Vec<String>,
    /// The values of Compose's variables. They take precedence over the file `.env`.
    pub variables: Vec<(String, String)>,
    /// The statements of an earlier import, as its scenario's setup has them. Its answers, corrections and pins are
    /// kept. An answer or a correction that no longer applies gets a remark.
    pub previous: Vec<String>,
    /// The files of other deployments of the system, which are not imported. Where one has more replicas of a part, the
    /// imported number is only assumed.
    pub alternatives: Vec<File>,
}

/// The result of [`import_files`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Report {
    /// The text of the scenario.
    pub scenario: String,
    /// What was left out or changed, one sentence each.
    pub remarks: Vec<String>,
    /// What each part of the source is taken for.
    pub parts: Vec<Part>,
    /// What each arrow between two parts is taken for.
    pub arrows: Vec<Connection>,
    /// The titles of the diagrams that can be chosen.
    pub diagrams: Vec<String>,
    /// Which of them was read.
    pub diagram: Option<usize>,
    /// The profiles that can be activated.
    pub profiles: Vec<String>,
}

/// A node of a diagram, a container, a workload, or what a trace has seen.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Part {
    /// Its name in [`Options::kinds`].
    pub name: String,
    /// The name of its block, which replicas share. It is empty if the part is left out.
    pub block: String,
    /// Its name in the source.
    pub label: String,
    /// What it is taken for.
    pub kind: Kind,
    /// The reason, as a phrase.
    pub why: String,
}

/// Limits on the input.
pub mod limits {
    /// The maximum size in bytes of a file that is not a trace.
    pub const TEXT_BYTES: usize = 16 << 20;
    /// The maximum size in bytes of a trace, and of all files together.
    pub const TRACE_BYTES: usize = 128 << 20;
    /// The maximum number of files.
    pub const FILES: usize = 1_000;
    /// The maximum depth of lists and objects.
    pub const DEPTH: usize = 64;
}

/// What a reader gets besides its documents.
#[derive(Clone, Copy)]
struct Context<'a> {
    options: &'a Options,
    /// The text of a file that a document refers to, by a path that begins like the names of the files.
    read: &'a dyn Fn(&str) -> Option<String>,
}

/// Makes a scenario of one text, as [`import_files`] does without options. The error is a sentence.
pub fn import(text: &str) -> Result<Imported, String> {
    let files = [File::new("", text)];
    let Report { scenario, remarks, .. } = import_files(&files, &Options::default(), &|_| None)?;
    Ok(Imported { scenario, remarks })
}

/// Makes one scenario of several files. Compose files are applied in the order given. `read` returns the text of a
/// file that one of them refers to, such as Compose's `include`. The error is a sentence.
pub fn import_files(
    files: &[File],
    options: &Options,
    read: &dyn Fn(&str) -> Option<String>,
) -> Result<Report, String> {
    let graph = graph::merge(source::read(files, Context { options, read })?);
    report(graph::Graph { folder: place::common_folder(files), ..graph }, options)
}

/// Completes a graph with the user's corrections, and prints it.
fn report(mut graph: graph::Graph, options: &Options) -> Result<Report, String> {
    repository::doubt_replicas(&mut graph, &options.alternatives);
    let previous = previous::Previous::read(&options.previous)?;
    let mut plan = complete::complete(&mut graph, options, &previous)?;
    let statements = print::statements(&graph, &plan, previous::record(&graph))?;
    let statements = previous.carry_into(statements, &mut graph, &mut plan.arrows)?;
    let scenario = print::scenario(&graph, &plan, &statements)?;

    let part = |it: &graph::Component| Part {
        name: it.name.clone(),
        block: match it.part_of.map_or(it, |whole| &graph.components[whole]) {
            whole if whole.is_block() => whole.block().into(),
            _ => String::new(),
        },
        label: it.title(),
        kind: it.guess.kind,
        why: match it.guess.why.as_str() {
            "" => "nothing suggests another kind".into(),
            why => names::one_line(why, print::MAX_COMMENT),
        },
    };
    let parts = graph.components.iter().filter(|it| !it.is_added).map(part).collect();
    let graph::Graph { remarks, diagrams, diagram, profiles, .. } = graph;
    Ok(Report { scenario, remarks, parts, arrows: plan.arrows, diagrams, diagram, profiles })
}
