//! A fault with its length, which stands for the fault and its repair: `at 2s crash db for 3s`.

use kernel::action::{Action, Timed};
use kernel::order::by_key;
use kernel::time::{Duration, Time};
use pattern::fault_model::FaultModel;
use run::faults::is_fault;

use crate::Scenario;
use crate::line::{Statement, join_units};
use crate::repair::ActiveFaults;

/// The actions that end a fault.
pub fn repairs(timed: &Timed, model: &FaultModel) -> Vec<Action> {
    match &timed.action {
        Action::Input(node, text) => {
            Vec::from_iter(model.undo(*node, text).map(|text| Action::Input(*node, text)))
        }
        Action::Cut(links) => vec![Action::Heal(links.clone())],
        _ => ActiveFaults::after(std::slice::from_ref(timed), model.usual_link()).repairs(),
    }
}

/// The lines of actions that repair the fault in a text.
fn repair_of(fault: &str, design: &Scenario) -> Result<Vec<String>, String> {
    let actions = design.read_actions(fault).map_err(|error| error.message)?;
    let model = design.start()?.fault_model();
    let timed = |action| Timed { at: Time::ZERO, action };
    let faults = actions.into_iter().map(timed).filter(|fault| is_fault(fault, &model));
    let ends = Vec::from_iter(faults.flat_map(|fault| repairs(&fault, &model)).map(timed));
    Ok(design.write_actions(&ends).into_iter().map(|(_, text)| text).collect())
}

/// The lines of a question, with a line of its own for each repair.
pub(super) fn spelled_out<'a>(
    lines: &[String],
    design: &Scenario,
) -> Result<Vec<Statement<'a>>, String> {
    let mut all = Vec::new();
    for (text, line) in lines.iter().zip(1..) {
        let mut code = Statement { line, text: join_units(text).into() };
        code.take_comment();
        let words = Vec::from_iter(code.text.split_whitespace());
        let texts = match words[..] {
            // Some actions have a `for` of their own.
            ["at", time, ref fault @ .., "for", length]
                if fault.first().is_some_and(|verb| *verb != "note")
                    && design.read_actions(&words[2..].join(" ")).is_err() =>
            {
                let (fault, start) = (fault.join(" "), time.parse::<Time>()?);
                let end = start + length.parse::<Duration>()?;
                let repairs = repair_of(&fault, design)?;
                if repairs.is_empty() {
                    return Err(format!("“{fault}” does not last, so it has no length"));
                }
                let repairs = repairs.iter().map(|repair| format!("at {end} {repair}"));
                [format!("at {start} {fault}")].into_iter().chain(repairs).collect()
            }
            _ => vec![text.clone()],
        };
        all.extend(texts.into_iter().map(|text| Statement { line, text: text.into() }));
    }
    Ok(all)
}

/// The lines of a run's actions and notes, in which each fault that has a repair of its own has a length instead.
pub(super) fn folded(run: &Scenario) -> Vec<String> {
    let mut lines = run.write_actions(&run.setup.actions);
    let mut index = 0;
    while index + 1 < lines.len() {
        let (start, fault) = lines[index].clone();
        index += 1;
        let Ok([repair]) = <[String; 1]>::try_from(repair_of(&fault, run).unwrap_or_default())
        else {
            continue;
        };
        if let Some(later) = lines[index..].iter().position(|(_, text)| *text == repair) {
            let (end, _) = lines.remove(index + later);
            lines[index - 1].1 = format!("{fault} for {}", end.since(start));
        }
    }

    let names = run.names().unwrap_or_default();
    lines.extend(run.notes.iter().map(|note| (note.at, crate::print::write_note(note, &names))));
    by_key(&mut lines, |(at, _)| at.0);
    lines.iter().map(|(at, line)| format!("at {at} {line}")).collect()
}
