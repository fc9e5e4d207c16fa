//! Variations in which a design has fewer blocks, calls, steps and promises. What remains keeps its settings:
//! without its safeguards, it would no longer be the design that broke.

use super::Variation;
use pattern::editor::{Change, Part};
use scenario::Scenario;

/// Without one part of the design, the largest first.
pub fn fewer_parts(best: &Scenario, nth: u32) -> Variation {
    let Some(change) = changes(best).into_iter().nth(nth as usize) else { return Variation::Over };
    let mut fewer = best.clone();
    if fewer.change_design(&change).is_err() || words(&fewer) >= words(best) {
        return Variation::Skip;
    }
    // Properties are identified by index, so the remaining promises must keep their positions.
    let properties = |it: &Scenario| (it.pattern.properties)(&it.setup);
    match properties(best).starts_with(&properties(&fewer)) {
        true => Variation::Try(fewer.into()),
        false => Variation::Skip,
    }
}

/// The number of words in the statements.
pub fn words(scenario: &Scenario) -> usize {
    scenario.setup.statements.iter().map(|line| line.split_whitespace().count()).sum()
}

/// The changes that remove something. Some of them are impossible, or have no effect.
fn changes(best: &Scenario) -> Vec<Change> {
    let Some(editor) = best.pattern.editor else { return Vec::new() };
    let lines: Vec<&str> = best.setup.statements.iter().map(String::as_str).collect();
    let blocks: Vec<String> = best.info().roles.iter().map(|role| role.name.into()).collect();
    let mut changes: Vec<Change> = blocks.iter().cloned().map(Change::Remove).collect();
    for from in &blocks {
        changes.extend(blocks.iter().map(|to| Change::Disconnect(from.clone(), to.clone())));
    }
    for block in &blocks {
        let form = (editor.form)(&lines, &Part::Block(block.clone()));
        let operations = form.and_then(|form| form.operations).unwrap_or_default();
        let shorter = without_one(&operations, "\n").into_iter();
        let shorter = shorter.chain(without_one(&operations, "; "));
        changes.extend(shorter.map(|text| Change::Operations(block.clone(), text)));
    }
    let promises = (editor.promises)(&lines).made.into_iter();
    changes.extend(promises.map(|promise| Change::Promise(promise, String::new())));
    changes
}

/// All texts that lack one of the parts between these separators.
fn without_one(text: &str, mark: &str) -> Vec<String> {
    let parts: Vec<&str> = text.split(mark).collect();
    let without = |gone: usize| [&parts[..gone], &parts[gone + 1..]].concat().join(mark);
    (0..parts.len()).map(without).collect()
}
