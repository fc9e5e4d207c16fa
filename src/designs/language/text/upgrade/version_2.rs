//! Rewrites statements of version 2 for version 3, and finds the old defaults that a design has kept.
//!
//! ```text
//! edge api -> pay retries=2    ──►    edge api -> pay retries=2 late=accept  # defaults of version 2
//! ```
//!
//! The comment distinguishes a default that was kept from a value that the author has chosen. So the difference survives
//! saving and sharing, and ends when either the setting or the comment is removed.

use std::collections::{BTreeMap, BTreeSet};

use pattern::diagnostic::Located;
use pattern::language::UPGRADE_MARK;

use super::changes::{CHANGED_DEFAULTS, ChangedDefault};
use super::version_1;
use crate::editor::graph;
use crate::limits;
use crate::text::lines::comment_start;
use crate::text::settings::Settings;
use crate::text::tree::{Block, Comments, Position, Tree};
use crate::text::{normalise, parse, print, reader};

/// A block or an edge of an old text.
pub struct Subject<'a> {
    pub tree: &'a Tree,
    /// Its own settings, including those that were written with their default value.
    pub settings: &'a Settings,
    /// The block itself, or the one that the edge leads to.
    pub block: &'a Block,
    /// The block that the edge comes from.
    pub caller: Option<&'a Block>,
    /// The names at the ends of all edges.
    pub edges: &'a [(String, String)],
    /// The lines of the scenario's actions, in all branches, if they are known.
    actions: Option<&'a [&'a str]>,
}

impl Subject<'_> {
    /// Whether an action may give the block a command, such as `deploy`.
    pub fn gets_command(&self, command: &str) -> bool {
        let Some(actions) = self.actions else { return true };
        actions.iter().any(|action| {
            let words: Vec<&str> = action.split_whitespace().skip(2).collect();
            match words[..] {
                [verb, block] if self.tree.block(block).is_some() => {
                    verb == command && block == self.block.name.text
                }
                ["input", _, ..] => words[2..].contains(&command),
                _ => words.first() == Some(&command),
            }
        })
    }

    fn keyword(&self) -> &'static str {
        if self.caller.is_some() { "edge" } else { self.block.kind.keyword() }
    }

    fn name(&self) -> String {
        let name = &self.block.name.text;
        self.caller.map_or_else(|| name.clone(), |caller| format!("{} -> {name}", caller.name.text))
    }

    /// Adds the old defaults that matter to the line of its statement.
    fn spell_out(&self, line: &str) -> Option<String> {
        let is_kept = |change: &&ChangedDefault| {
            change.keyword == self.keyword()
                && self.settings.stated(change.key()).is_none()
                && (change.matters)(self)
        };
        let kept: Vec<&ChangedDefault> = CHANGED_DEFAULTS.iter().filter(is_kept).collect();
        if kept.is_empty() {
            return None;
        }

        let (code, comment) = line.split_at(line[..comment_start(line)].trim_end().len());
        let settings: String = kept.iter().flat_map(|change| [" ", change.old]).collect();

        // The mark covers the whole line, so it exempts the old values that the author has chosen.
        let chosen = CHANGED_DEFAULTS.iter().filter(|change| self.depends_on(change).is_some());
        let exemptions: String = chosen.map(ChangedDefault::exemption).collect();
        Some(format!("{code}{settings}{}  # {UPGRADE_MARK}{exemptions}", comment.trim_end()))
    }

    /// Where its statement has an old default that matters to it.
    fn depends_on(&self, change: &ChangedDefault) -> Option<Position> {
        let setting = self.settings.written(change.key())?;
        let is_old = self.keyword() == change.keyword && print::setting(setting) == change.old;
        (is_old && (change.matters)(self)).then_some(setting.position)
    }
}

impl ChangedDefault {
    fn key(&self) -> &'static str {
        self.old.split_once('=').map_or(self.old, |(key, _)| key)
    }

    fn exemption(&self) -> String {
        format!(", except {}", self.key())
    }
}

/// Returns one line for each line, and then the statements that edges need for their old defaults. A line with an error
/// gets no settings. `actions` are the scenario's lines that begin with `at`.
pub fn from_version_2(lines: &[&str], actions: &[&str]) -> Vec<String> {
    let mut upgraded: Vec<String> = lines.iter().map(|line| line.to_string()).collect();
    let reader::Reader { mut tree, errors, .. } = reader::read(lines, &[]);
    if tree.blocks.len() > limits::BLOCKS {
        return upgraded;
    }
    normalise::resolve(&mut tree);

    let (tree, edges) = (&tree, &graph::edges(&tree));
    let actions = Some(actions);
    let wrong: BTreeSet<usize> = errors.iter().map(|error| error.statement).collect();
    let mut rewrite = |subject: Subject, index: usize| {
        if let Some(line) = subject.spell_out(lines[index]).filter(|_| !wrong.contains(&index)) {
            upgraded[index] = line;
        }
    };
    for block in &tree.blocks {
        let settings = &block.settings;
        rewrite(
            Subject { tree, settings, block, caller: None, edges, actions },
            block.name.position.line,
        );
    }

    let mut added = Vec::new();
    for (from, to) in edges {
        let (caller @ Some(_), Some(block)) = (tree.block(from), tree.block(to)) else { continue };
        let settings = &tree.edge_settings(from, to);
        let subject = Subject { tree, settings, block, caller, edges, actions };
        match tree.edge(from, to) {
            Some(edge) => rewrite(subject, edge.from.position.line),
            None => added.extend(subject.spell_out(&format!("edge {from} -> {to}"))),
        }
    }
    upgraded.append(&mut added);
    upgraded
}

/// An old default that an upgrade has added to a statement.
struct Kept {
    change: &'static ChangedDefault,
    /// The name of the block or the edge.
    subject: String,
    position: Position,
}

/// In the order of [`CHANGED_DEFAULTS`].
fn kept(tree: &Tree) -> Vec<Kept> {
    let edges = &graph::edges(tree);
    let subject =
        |settings, block, caller| Subject { tree, settings, block, caller, edges, actions: None };

    let mut marked = Vec::new();
    for block in &tree.blocks {
        marked.extend(mark(&block.comments).zip(Some(subject(&block.settings, block, None))));
    }
    for edge in &tree.edges {
        let Some(mark) = mark(&edge.comments) else { continue };
        let ends = tree.block(&edge.from.text).zip(tree.block(&edge.to.text));
        marked.extend(
            ends.map(|(caller, block)| (mark, subject(&edge.settings, block, Some(caller)))),
        );
    }

    let mut kept = Vec::new();
    for change in CHANGED_DEFAULTS {
        for (mark, subject) in &marked {
            if let Some(position) = subject.depends_on(change)
                && !mark.contains(&change.exemption())
            {
                kept.push(Kept { change, subject: subject.name(), position });
            }
        }
    }
    kept
}

fn mark(comments: &Comments) -> Option<&String> {
    comments.above.iter().chain(&comments.after).find(|comment| comment.contains(UPGRADE_MARK))
}

/// One warning for each flattering default that an upgrade has kept, at the first statement that has it.
pub fn warnings(tree: &Tree) -> Vec<Located> {
    let warning = |keepers: &[Kept]| {
        let Kept { change, subject, position } = &keepers[0];
        let (old, assumption) = (change.old, change.flatters?);
        let subject = match keepers.len() - 1 {
            0 => format!("{subject} keeps"),
            others => format!("{subject} and {others} more keep"),
        };
        Some(position.locate(format!(
            "{subject} “{old}”, the default before “faultline 3”, which assumes that {assumption}"
        )))
    };
    kept(tree).chunk_by(|a, b| std::ptr::eq(a.change, b.change)).filter_map(warning).collect()
}

/// The defaults of both old versions that a design has kept, as they are written, and where.
fn kept_settings(tree: &Tree) -> Vec<(&'static str, Position)> {
    let mut all = Vec::from_iter(kept(tree).iter().map(|kept| (kept.change.old, kept.position)));
    for Block { settings, comments, .. } in &tree.blocks {
        for old in version_1::FLATTERING {
            let mut texts = comments.above.iter().chain(&comments.after);
            if texts.any(|comment| comment.contains(&version_1::mark(old))) {
                let setting = settings.given.iter().find(|given| print::setting(given) == old);
                all.extend(setting.map(|setting| (old, setting.position)));
            }
        }
    }
    all
}

/// The old defaults that canonical statements have kept, each with the statements that have it, without their comments.
pub fn old_defaults<'a>(lines: &[&'a str]) -> BTreeMap<&'static str, Vec<&'a str>> {
    let mut defaults: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (old, position) in kept_settings(&parse(lines, &[]).0) {
        let line = lines[position.line];
        defaults.entry(old).or_default().push(line[..comment_start(line)].trim_end());
    }
    defaults
}

/// Canonical statements with the present defaults in place of some of their [`old_defaults`].
pub fn without_old_defaults(lines: &[&str], removed: &[&str]) -> Vec<String> {
    let (mut tree, _) = parse(lines, &[]);
    let mut dropped = kept_settings(&tree);
    dropped.retain(|(old, _)| removed.contains(old));

    let blocks = tree.blocks.iter_mut().map(|block| &mut block.settings);
    for settings in blocks.chain(tree.edges.iter_mut().map(|edge| &mut edge.settings)) {
        settings
            .given
            .retain(|given| dropped.iter().all(|(_, position)| *position != given.position));
    }
    print(&tree)
}
