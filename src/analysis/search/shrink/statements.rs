//! Variations in which a design has fewer blocks, calls, steps and promises. What remains keeps its settings:
//! without its safeguards, it would no longer be the design that broke.
//!
//! There is one variation for each part, and each reads the design a constant number of times.

use super::Variation;
use pattern::editor::{Change, Form, Part};
use scenario::Scenario;

/// The number of variations that [`fewer_steps`] reserves for each block.
const STEPS: u32 = 1 << 13;

/// Without one block, and the calls to it.
pub fn fewer_blocks(best: &Scenario, nth: u32) -> Variation {
    let Some(role) = best.info().roles.get(nth as usize) else { return Variation::Over };
    if form(best, role.name).is_none() {
        return Variation::Skip;
    }
    changed(best, &Change::Remove(role.name.into()), format!("block {}", role.name))
}

/// Without the calls from one block to another.
pub fn fewer_calls(best: &Scenario, nth: u32) -> Variation {
    let info = best.info();
    let Some((from, to)) = info.links.get(nth as usize) else { return Variation::Over };
    let [from, to] = [from, to].map(|role| info.roles[usize::from(*role)].name);
    if form(best, from).is_none() || form(best, to).is_none() {
        return Variation::Skip;
    }
    changed(best, &Change::Disconnect(from.into(), to.into()), format!("call {from} -> {to}"))
}

/// Without one operation or step.
pub fn fewer_steps(best: &Scenario, nth: u32) -> Variation {
    let (block, step) = (nth / STEPS, nth % STEPS);
    let Some(role) = best.info().roles.get(block as usize) else { return Variation::Over };
    let operations = form(best, role.name).and_then(|form| form.operations).unwrap_or_default();
    let Some((rest, gone)) = without_step(&operations, step as usize) else {
        return Variation::SkipTo((block + 1) * STEPS);
    };
    let kind = if gone.starts_with("on ") { "operation" } else { "step" };
    let part = format!("{kind} “{gone}” of {}", role.name);
    changed(best, &Change::Operations(role.name.into(), rest), part)
}

/// Without one promise, the last first.
pub fn fewer_promises(best: &Scenario, nth: u32) -> Variation {
    let Some(promise) = promises(best).into_iter().nth_back(nth as usize) else {
        return Variation::Over;
    };
    let part = format!("promise {promise}");
    changed(best, &Change::Promise(promise, String::new()), part)
}

/// The part that was removed from a design, and the promises that went with it.
pub fn removed(before: &Scenario, after: &Scenario, part: String) -> Vec<String> {
    let kept = promises(after);
    let gone = promises(before).into_iter().filter(|promise| !kept.contains(promise));
    let mut parts: Vec<String> = gone.map(|promise| format!("promise {promise}")).collect();
    if !parts.contains(&part) {
        parts.insert(0, part);
    }
    parts
}

/// The number of words in the statements, without comments.
pub fn words(scenario: &Scenario) -> usize {
    scenario.setup.statements.iter().map(|line| code(line).split_whitespace().count()).sum()
}

/// The design after a change that removes this part, unless that is impossible or has no effect.
fn changed(best: &Scenario, change: &Change, part: String) -> Variation {
    let mut fewer = best.clone();
    if fewer.change_design(change).is_err() || words(&fewer) >= words(best) {
        return Variation::Skip;
    }
    // Properties are identified by index, so the remaining promises must keep their positions.
    let properties = |it: &Scenario| (it.pattern.properties)(&it.setup);
    match properties(best).starts_with(&properties(&fewer)) {
        true => Variation::Without(fewer.into(), part),
        false => Variation::Skip,
    }
}

fn lines(scenario: &Scenario) -> Vec<&str> {
    scenario.setup.statements.iter().map(String::as_str).collect()
}

/// The form of a role; `None` if it is not a block of the text.
fn form(scenario: &Scenario, role: &str) -> Option<Form> {
    (scenario.pattern.editor?.form)(&lines(scenario), &Part::Block(role.into()))
}

fn promises(scenario: &Scenario) -> Vec<String> {
    scenario.pattern.editor.map_or(Vec::new(), |editor| (editor.promises)(&lines(scenario)).made)
}

/// A line without its comment.
fn code(line: &str) -> &str {
    line.split('#').next().unwrap_or(line).trim_end()
}

/// The operations of a block without their `nth` part, and that part. A part is a line together with what is
/// indented below it, or one of several steps on a line.
fn without_step(operations: &str, mut nth: usize) -> Option<(String, String)> {
    let mut lines: Vec<&str> = operations.lines().collect();
    let indentation = |line: &str| line.len() - line.trim_start().len();
    for (index, line) in operations.lines().enumerate().filter(|(_, it)| !code(it).is_empty()) {
        let (text, comment) = line.split_at(code(line).len());
        if nth == 0 {
            let is_inner = |it: &&&str| indentation(it) > indentation(line);
            let inner = lines[index + 1..].iter().take_while(is_inner).count();
            lines.drain(index..=index + inner);
            return Some((lines.join("\n"), text.trim().trim_end_matches(':').into()));
        }
        nth -= 1;
        // What stays before the first step: `do`, or everything up to its colon.
        let first = text.split("; ").next().unwrap_or(text);
        let keyword = if text.trim_start().starts_with("do ") { "do ".len() } else { 0 };
        let head = first.rfind(": ").map_or(indentation(text) + keyword, |colon| colon + 2);
        let mut steps: Vec<&str> = text[head..].split("; ").collect();
        if steps.len() == 1 {
            continue;
        }
        if nth < steps.len() {
            let gone = steps.remove(nth);
            let shorter = format!("{}{}{comment}", &text[..head], steps.join("; "));
            lines[index] = &shorter;
            return Some((lines.join("\n"), gone.into()));
        }
        nth -= steps.len();
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    fn variations(operations: &str) -> Vec<String> {
        let all = (0..).map_while(|nth| without_step(operations, nth));
        all.map(|(rest, gone)| format!("{gone} | {rest}")).collect()
    }

    #[test]
    fn a_line_loses_each_of_its_steps_and_keeps_its_head_and_its_comment() {
        assert_eq!(
            variations("on get: work 1ms; read db # hot; slow\non put: write db"),
            [
                "on get: work 1ms; read db | on put: write db",
                "work 1ms | on get: read db # hot; slow\non put: write db",
                "read db | on get: work 1ms # hot; slow\non put: write db",
                "on put: write db | on get: work 1ms; read db # hot; slow",
            ]
        );
        assert_eq!(variations("do a.b; c.d")[1..], ["a.b | do c.d", "c.d | do a.b"]);
    }

    #[test]
    fn a_line_is_removed_with_what_is_indented_below_it() {
        assert_eq!(
            variations("on pay:\n  # twice\n  repeat 2:\n    read db\n  fail"),
            [
                "on pay | ",
                "repeat 2 | on pay:\n  # twice\n  fail",
                "read db | on pay:\n  # twice\n  repeat 2:\n  fail",
                "fail | on pay:\n  # twice\n  repeat 2:\n    read db",
            ]
        );
    }
}
