//! Brings a design up to a new import, for the command line and the page alike.

use kernel::prose::list;
use language::editor::assumptions::answer;
use language::text;
use scenario::Scenario;

use super::{Merged, Parser, base, merge, outline, rewrite, split};
use crate::previous::{follow_answers, is_contradicted};
use crate::{ArrowKind, Connection, Options, Report};

const NO_BASE: &str = "The design has no readable record of its last import, so any difference may be your edit. \
    This time, only new blocks and their calls are added";

/// Imports the same files with other options.
pub type Importer<'a> = &'a dyn Fn(&Options) -> Result<Report, String>;

/// Merges an import into the text of a design, and records it as the next base. The import was made with `options`,
/// whose `previous` are the design's [`corrections`](super::corrections).
pub fn update(
    text: &str,
    import: &str,
    options: &Options,
    importer: Importer,
    parse: Parser,
) -> Result<Merged, String> {
    let canonical = &|text: &str| parse(text).map(|scenario| scenario.to_text());
    let footer = &base::line(import);
    let design = &scenario::import_base::without(text);
    let mut merged = match base::read(text)? {
        Some(base) if base == import => Merged { text: text.into(), sentences: Vec::new() },
        Some(base) => merge(Some(&base), design, import, footer, canonical)?,
        None => {
            // Answers are known to be edits, so they are no conflicts. New corrections are known not to be, so they
            // are merged in a second step.
            let mut options = options.clone();
            options.kinds.clear();
            options.arrows.clear();
            let plain = importer(&options).map_or(import.into(), |report| report.scenario);
            options.previous = parse(text)?.setup.statements;
            let answered = importer(&options).map_or(plain.clone(), |report| report.scenario);

            let mut first = merge(None, design, &answered, "", canonical)?;
            if !first.sentences.is_empty() {
                first.sentences.insert(0, NO_BASE.into());
            }
            let second = merge(Some(&plain), &first.text, import, footer, canonical)?;
            Merged { text: second.text, sentences: [first.sentences, second.sentences].concat() }
        }
    };

    // A correction is newer than any answer in the design.
    for arrow in &options.arrows {
        let scenario = parse(&merged.text)?;
        if !is_contradicted(arrow, &scenario.setup.statements) {
            continue;
        }
        let correction =
            format!("the correction {}:{}={}", arrow.from, arrow.to, arrow.kind.word());
        merged.sentences.push(match corrected(&scenario, arrow) {
            Some(corrected) => {
                merged.text = rewrite(&merged.text, &corrected, parse);
                format!("Applied {correction}")
            }
            None => format!("The design contradicts {correction}: edit the call there"),
        });
    }

    let trunk = parse(&merged.text)?;
    let apart = trunk
        .branches
        .iter()
        .filter(|branch| branch.scenario.setup.statements != trunk.setup.statements);
    let names = Vec::from_iter(apart.map(|branch| format!("“{}”", branch.name)));
    if !names.is_empty() && !merged.sentences.is_empty() {
        merged
            .sentences
            .push(format!("Branches with their own design are not updated: {}", list(&names)));
    }
    Ok(merged)
}

/// Gives the report of an import the design into which it was merged, and the arrows of that design.
pub fn follow_edits(report: &mut Report, merged: String) {
    let tree = |text: &str| text::parse(&outline::statements(split(text).0), &[]).0;
    let block = |name: &str| {
        report.parts.iter().find(|part| part.name == name).map(|part| part.block.as_str())
    };
    follow_answers(&mut report.arrows, &block, [&tree(&report.scenario), &tree(&merged)]);
    report.scenario = merged;
}

/// A design in which a call is of this kind, unless that would affect its actions or branches.
fn corrected(scenario: &Scenario, arrow: &Connection) -> Option<Scenario> {
    let Connection { from, to, kind, .. } = arrow;
    let given = match kind {
        ArrowKind::Omitted => format!("{from}:{to}.exists=no"),
        _ => format!("{from}:{to}.call={}", kind.word()),
    };
    let lines = Vec::from_iter(scenario.setup.statements.iter().map(String::as_str));
    let statements = answer(&lines, &given.parse().ok()?).ok()?;

    let mut corrected = scenario.clone();
    corrected.set_statements(&statements.join("\n")).ok()?;
    (scenario.branches.is_empty() && corrected.setup.actions == scenario.setup.actions)
        .then_some(corrected)
}
