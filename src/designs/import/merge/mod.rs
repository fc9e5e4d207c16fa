//! Merges a new import into a design that its owner has edited. The *base* is the previous import, without edits.
//!
//! ```text
//! base     service web replicas=2    on handle: work 2..5ms; read db
//! design   service web replicas=2    on handle: work 30ms; read db
//! import   service web replicas=3    on handle: work 2..5ms; read db; ads.handle
//! result   service web replicas=3    on handle: work 30ms; read db; ads.handle
//! ```
//!
//! `outline` splits each text into statements, settings and steps, and `rules` decides each of them. Where both sides
//! have changed, the design keeps its value, and a comment records the import's. So it is with a change that would make
//! the scenario invalid. Without a base any difference may be an edit, so only new blocks and their calls are added.

mod base;
mod node;
mod outline;
mod rules;
mod spelling;
mod update;

use std::collections::{BTreeMap, BTreeSet};

use language::editor::graph::edges;
use language::text;
use scenario::Scenario;
use scenario::proposal;

use node::{Node, Role};
use outline::keyword;
use rules::{Pass, Scope};

pub use crate::previous::{corrections, is_contradicted};
#[cfg(test)]
pub(crate) use base::read as recorded_import;
pub use base::with_base;
pub use update::{Importer, follow_edits, update};

/// Begins the comment that records a conflict.
pub const CONFLICT: &str = "# Conflict in ";

/// Gives the canonical text of a scenario, or its errors, one in each line.
pub type Canonical<'a> = &'a dyn Fn(&str) -> Result<String, String>;

/// Reads a scenario. The error is as for [`Canonical`].
pub type Parser<'a> = &'a dyn Fn(&str) -> Result<Scenario, String>;

pub struct Merged {
    /// A valid scenario.
    pub text: String,
    /// What was changed, kept or in conflict, one sentence each.
    pub sentences: Vec<String>,
}

/// A difference between the design and the import.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Change {
    subject: String,
    ours: Option<String>,
    theirs: Option<String>,
}

#[derive(PartialEq)]
enum Outcome {
    Applied,
    /// The import has nothing to set against the owner's value, or only a placeholder.
    Kept,
    Conflict,
    /// The scenario would have this error.
    Rejected(String),
}

fn quoted(code: &Option<String>) -> String {
    code.as_ref().map_or("none".into(), |code| format!("“{code}”"))
}

impl Change {
    fn sentence(&self, outcome: &Outcome) -> String {
        let subject = &self.subject;
        let [ours, theirs] = [&self.ours, &self.theirs].map(quoted);
        let both = format!("{subject}: the design has {ours}, the import has {theirs}");
        let place =
            subject.rsplit_once(", ").map_or(String::new(), |(path, _)| format!(" in {path}"));
        match outcome {
            Outcome::Applied if self.ours.is_none() => format!("Added {theirs}{place}"),
            Outcome::Applied if self.theirs.is_none() => format!("Removed {ours}{place}"),
            Outcome::Applied => format!("Changed {ours} to {theirs}{place}"),
            Outcome::Kept => format!("Kept {both}"),
            Outcome::Conflict => format!("Conflict in {both}"),
            Outcome::Rejected(reason) => {
                format!("Conflict in {both}, which does not fit: {reason}")
            }
        }
    }
}

/// Merges the texts of scenarios. The lines of `footer` go below the design. Branches stay as they are written.
pub fn merge(
    base: Option<&str>,
    design: &str,
    import: &str,
    footer: &str,
    canonical: Canonical,
) -> Result<Merged, String> {
    let read = |text: &str| {
        outline::read(split(text).0).ok_or("The design cannot be split into statements")
    };
    let import = &canonical(import)?;
    let theirs = read(import)?;
    let earlier = match base {
        Some(base) => read(&canonical(base)?)?,
        None => Vec::new(),
    };

    // The owner's layout stays, unless an older version of the language gives the same words another meaning.
    let version = version_line(design).map(str::trim);
    let number = version.and_then(|line| line.strip_prefix("faultline ")?.parse().ok());
    let is_current = version == version_line(import) || number >= Some(scenario::VERSION);
    let keeps_layout = is_current && read(design).is_ok();
    let design = &if keeps_layout { design.into() } else { canonical(design)? };
    let ours = read(design)?;
    let (trunk, branches) = split(design);

    let imported = parts(import);
    let new_blocks = base.is_none().then(|| &imported - &parts(trunk));
    let print = |nodes: &[Node]| String::from_iter(nodes.iter().map(|node| node.print(0)));
    let attempt = |rejected: &BTreeMap<Change, String>| {
        let mut pass =
            Pass { new_blocks: new_blocks.clone(), rejected: rejected.clone(), ..Pass::default() };
        // Only merged steps show which calls remain.
        let draft = pass.list([&earlier, &ours, &theirs], &Scope::default());
        pass.retained = &parts(&print(&draft)) - &imported;
        pass.decisions.clear();
        (pass.list([&earlier, &ours, &theirs], &Scope::default()), pass)
    };

    let (_, Pass { decisions, .. }) = attempt(&BTreeMap::new());
    let applied = decisions.into_iter().filter(|(_, outcome)| *outcome == Outcome::Applied);
    let error = |rejected: &BTreeMap<Change, String>| {
        let errors = canonical(&(print(&attempt(rejected).0) + branches)).err()?;
        Some(errors.lines().next().unwrap_or_default().into())
    };
    let (mut nodes, Pass { decisions, outdated, .. }) =
        attempt(&misfits(applied.map(|(change, _)| change).collect(), &error));

    let respelled = spelling::respell(&nodes, &ours);
    if canonical(&(print(&respelled) + branches)) == canonical(&(print(&nodes) + branches)) {
        nodes = respelled;
    }

    for (subject, value) in &outdated {
        let (start, end) =
            (format!("{CONFLICT}{subject}: "), format!("the import has {}", quoted(value)));
        nodes.retain(|node| !(node.text.starts_with(&start) && node.text.contains(&end)));
    }

    let mut sentences = Vec::new();
    let mut comments = String::new();
    for (change, outcome) in &decisions {
        let sentence = change.sentence(outcome);
        let is_listed = nodes.iter().any(|node| node.text.ends_with(&sentence));
        if matches!(outcome, Outcome::Conflict | Outcome::Rejected(_)) && !is_listed {
            comments += &format!("# {sentence}\n");
        }
        sentences.push(sentence);
    }
    let end = nodes
        .iter()
        .rposition(|node| node.role == Role::Statement)
        .map_or(nodes.len(), |last| last + 1);
    let text = print(&nodes[..end]) + &comments + footer + &print(&nodes[end..]) + branches;
    canonical(&text).map(|_| Merged { text, sentences })
}

/// The text of an edited scenario, in the layout of its original text: the edit is merged into that like an import.
/// If the result is not exactly the edited scenario, it is the printed form instead.
pub fn rewrite(original: &str, edited: &Scenario, parse: Parser) -> String {
    let printed = edited.to_text();
    let canonical = |text: &str| parse(text).map(|scenario| scenario.to_text());
    let merged = || {
        // Under an older number, the merge would upgrade the whole text. The last check shows whether that is needed.
        let design = with_version_line(original, version_line(&printed)?);
        let merged = merge(Some(original), &design, &printed, "", &canonical).ok()?;
        Some(with_version_line(&merged.text, version_line(original)?))
    };
    let is_same = |text: &str| canonical(text).is_ok_and(|text| text == printed);
    // A merge keeps the layout only if each statement is in one place, which an edge that is declared twice is not.
    let patched = || match outline::read(split(original).0) {
        Some(_) => None,
        None => spelling::with_changed_lines(original, &canonical(original).ok()?, &printed),
    };
    match patched().filter(|text| is_same(text)).or_else(|| merged().filter(|text| is_same(text))) {
        Some(text) => spelling::with_typed_settings(&text, original, &is_same),
        None => printed,
    }
}

fn version_line(text: &str) -> Option<&str> {
    text.lines().find(|line| keyword(line) == "faultline")
}

fn with_version_line(text: &str, new: &str) -> String {
    let lines = text.lines().map(|line| if keyword(line) == "faultline" { new } else { line });
    lines.flat_map(|line| [line, "\n"]).collect()
}

/// The changes that have to be left out, each with the error that it causes. `error` tries a merge without some.
fn misfits(
    changes: Vec<Change>,
    error: &dyn Fn(&BTreeMap<Change, String>) -> Option<String>,
) -> BTreeMap<Change, String> {
    let Some(first) = error(&BTreeMap::new()) else { return BTreeMap::new() };
    let mut rejected =
        BTreeMap::from_iter(changes.into_iter().map(|change| (change, first.clone())));

    // Some changes only work together, such as a block's new kind and the calls of it. A single culprit leaves them be.
    let mut alone = rejected.clone().into_iter().map(|culprit| BTreeMap::from([culprit]));
    if let Some(culprit) = alone.find(|culprit| error(culprit).is_none()) {
        return culprit;
    }

    // One change can make way for another, as a new block does for its callers.
    loop {
        let pending = Vec::from_iter(rejected.keys().cloned());
        for change in &pending {
            rejected.remove(change);
            if let Some(reason) = error(&rejected) {
                rejected.insert(change.clone(), reason);
            }
        }
        if rejected.len() == pending.len() {
            return rejected;
        }
    }
}

/// The trunk of a scenario, and its branches.
fn split(text: &str) -> (&str, &str) {
    let ends_trunk =
        |line: &str| keyword(line) == "branch" || proposal::KEYWORDS.contains(&keyword(line));
    let trunk = text.split_inclusive('\n').take_while(|line| !ends_trunk(line));
    text.split_at(trunk.map(str::len).sum())
}

/// The blocks and calls of a trunk, as [`Node::about`] names them.
fn parts(trunk: &str) -> BTreeSet<String> {
    let (tree, _) = text::parse(&outline::statements(trunk), &[]);
    let calls = edges(&tree).into_iter().map(|(from, to)| format!("edge {from} -> {to}"));
    calls.chain(tree.blocks.into_iter().map(|block| block.name.text)).collect()
}
