//! Carries into a new import what the user has added to an earlier one: corrections, answers, pins and decisions.
//!
//! Answers and pins are settings, which are copied into the finished design. Corrections change what is inferred, and a
//! part that is left out has no statement. So a design lists them at its top, and they are applied again:
//!
//! ```text
//! # corrected: ledger=store
//! # corrected: shop:banners=optional
//! ```

use language::editor::assumptions::carry_over;
use language::editor::{calls, graph::edges};
use language::keys;
use language::model::CallMode;
use language::text::{self, tree::Tree};

use crate::connection::{ArrowKind, Connection};
use crate::graph::Graph;
use crate::kind::{Basis, Kind};

pub const CORRECTED: &str = "# corrected: ";

/// The design of an earlier import, which is empty if there was none.
pub struct Previous<'a> {
    lines: Vec<&'a str>,
    tree: Tree,
    pub kinds: Vec<(String, Kind)>,
    pub arrows: Vec<Connection>,
}

/// The lines that record the corrections of a completed graph.
pub fn record(graph: &Graph) -> Vec<String> {
    let corrected = graph.components.iter().filter(|part| part.guess.basis == Basis::Correction);
    let kinds =
        corrected.map(|part| format!("{CORRECTED}{}={}", part.name, part.guess.kind.word()));
    let arrows = graph.corrections.iter().map(|arrow| {
        let [from, to] = [arrow.from, arrow.to].map(|end| graph.components[end].block());
        format!("{CORRECTED}{from}:{to}={}", arrow.kind.word())
    });
    kinds.chain(arrows).collect()
}

/// The lines of a design that record corrections. As [`crate::Options::previous`], they give an import without edits.
pub fn corrections(statements: &[String]) -> Vec<String> {
    statements.iter().filter(|line| line.starts_with(CORRECTED)).cloned().collect()
}

/// Whether a design has an arrow of another kind between the same blocks.
pub fn is_contradicted(arrow: &Connection, statements: &[String]) -> bool {
    Previous::read(statements).is_ok_and(|design| {
        as_edited(&design.tree, &arrow.from, &arrow.to, arrow.kind) != arrow.kind
    })
}

/// The remark on an earlier correction that no longer applies.
pub fn dropped(subject: &str, reason: &str) -> String {
    format!("The earlier correction of {subject} is dropped, because {reason}")
}

impl<'a> Previous<'a> {
    /// The error is a sentence.
    pub fn read(statements: &'a [String]) -> Result<Previous<'a>, String> {
        let lines: Vec<&str> = statements.iter().map(String::as_str).collect();
        let (tree, errors) = text::parse(&lines, &[]);
        if let Some(error) = errors.first() {
            return Err(format!("The earlier design cannot be read: {}", error.message));
        }

        let (mut kinds, mut arrows) = (Vec::new(), Vec::new());
        for (subject, word) in
            lines.iter().filter_map(|line| line.strip_prefix(CORRECTED)?.split_once('='))
        {
            if let Some((from, to)) = subject.split_once(':') {
                let kind = ArrowKind::ALL.iter().find(|kind| kind.word() == word);
                arrows.extend(
                    kind.map(|kind| Connection::new(from, to, as_edited(&tree, from, to, *kind))),
                );
            } else {
                let kind = Kind::ALL.iter().find(|kind| kind.word() == word);
                kinds.extend(kind.map(|kind| (subject.to_string(), *kind)));
            }
        }
        Ok(Previous { lines, tree, kinds, arrows })
    }

    /// The statements of a new import with the earlier answers and pins. Answers that no longer apply become remarks.
    pub fn carry_into(
        &self,
        imported: Vec<String>,
        graph: &mut Graph,
        arrows: &mut [Connection],
    ) -> Result<Vec<String>, String> {
        if self.tree.blocks.is_empty() {
            return Ok(imported);
        }
        let imported = Vec::from_iter(imported.iter().map(String::as_str));
        let carried = carry_over(&self.lines, &imported)?;
        carried.dropped.into_iter().for_each(|sentence| graph.remark(sentence));

        let (mut tree, _) =
            text::parse(&Vec::from_iter(carried.lines.iter().map(String::as_str)), &[]);
        for block in &mut tree.blocks {
            let earlier = self.tree.block(&block.name.text);
            block
                .settings
                .given
                .extend(earlier.and_then(|earlier| earlier.settings.written(keys::PIN)).cloned());
        }
        tree.decisions.clone_from(&self.tree.decisions);
        let block = |name: &str| {
            graph.components.iter().find(|part| part.name == name).map(|part| part.block())
        };
        follow_answers(arrows, &block, [&text::parse(&imported, &[]).0, &tree]);
        crate::print::checked(&text::print(&tree))
    }
}

/// Updates the arrows that differ between the designs without and with the answers. `block` names a part's block.
pub fn follow_answers<'a>(
    arrows: &mut [Connection],
    block: &dyn Fn(&str) -> Option<&'a str>,
    designs: [&Tree; 2],
) {
    for arrow in arrows {
        let Some((from, to)) = block(&arrow.from).zip(block(&arrow.to)) else { continue };
        let [guessed, answered] = designs.map(|tree| as_edited(tree, from, to, arrow.kind));
        if guessed != answered {
            arrow.kind = answered;
            arrow.why = "the earlier design says so".into();
        }
    }
}

/// What a corrected arrow is in a design, where a later answer may have changed it.
fn as_edited(tree: &Tree, from: &str, to: &str, recorded: ArrowKind) -> ArrowKind {
    let delivers = || edges(tree).iter().any(|(start, end)| start == to && end == from);
    match (recorded, calls::mode(tree, from, to)) {
        _ if tree.block(from).is_none() || tree.block(to).is_none() => recorded,
        (ArrowKind::Consumes, _) if delivers() => recorded,
        (_, Some(CallMode::Required)) => ArrowKind::Required,
        (_, Some(CallMode::Optional)) => ArrowKind::Optional,
        (_, Some(CallMode::Async)) => ArrowKind::Async,
        (_, None) => ArrowKind::Omitted,
    }
}
