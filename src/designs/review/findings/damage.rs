//! The damage to data that breaks no promise. A loss is a finding all the same, and a repeated or half-done effect a remark.

use kernel::prose::{agree, count};
use language::model::Kind;

use super::{Basis, Harm, Weakness, identity, words};
use crate::faults::is_about_data;
use crate::faults::{Damaged, Flaw, Run, Table};

/// One kind of damage, block by block.
pub(super) fn unpromised(table: &Table, flaw: Flaw) -> Vec<Weakness> {
    let plan = &table.plan;
    let experiments = [None].into_iter().chain((0..table.singles()).map(Some));
    let runs = experiments.flat_map(|experiment| {
        table.runs(experiment).into_iter().flatten().map(move |run| (experiment, run))
    });
    let damage = Vec::from_iter(runs.flat_map(|(experiment, run)| {
        let alike = run.damage.iter().filter(|found| found.flaw == flaw);
        alike.map(move |found| (experiment, run, found))
    }));
    let breaks_promise =
        |run: &Run| run.broken.iter().any(|(property, _)| is_about_data(plan.claim(*property)));

    let of_block = |block: usize| {
        let own = || damage.iter().filter(|(.., found)| found.block == block);
        // A broken promise has a finding with a run and a cause.
        if own().any(|(_, run, _)| breaks_promise(run)) {
            return None;
        }
        let worst = own().rev().max_by_key(|(fault, _, found)| (fault.is_none(), found.count))?;
        weakness(table, worst.0, worst.2)
    };
    (0..plan.design.blocks.len()).filter_map(of_block).collect()
}

fn weakness(table: &Table, experiment: Option<usize>, found: &Damaged) -> Option<Weakness> {
    let (model, name) = (&table.plan.model, table.plan.block_name(found.block));
    let lost =
        |noun| format!("{} {} lost", count(found.count, noun), agree(found.count, "is", "are"));
    let take_effect =
        format!("{} {} effect", count(found.count, "request"), agree(found.count, "takes", "take"));
    let (rule, title, size) = match (found.flaw, &model.blocks[found.block].kind) {
        (Flaw::HalfDone, _) => {
            let size = format!("{take_effect} elsewhere, but never there");
            ("half-done", format!("Requests are left half done at {name}"), size)
        }
        (Flaw::Repeated, _) => {
            let size = format!("{take_effect} more than once");
            ("duplicate", format!("Effects are repeated in {name}"), size)
        }
        (Flaw::Lost, Kind::Broker(_)) => {
            ("lost-event", format!("Accepted events of {name} are lost"), lost("event"))
        }
        (Flaw::Lost, _) => {
            ("lost-write", format!("Acknowledged writes to {name} are lost"), lost("write"))
        }
    };
    let when = match experiment {
        Some(_) => format!("With {}", words::faults(table, &[table.cell(experiment, None)?])),
        None => "Without any fault".into(),
    };
    let verdict = match found.flaw {
        Flaw::HalfDone => "No promise forbids that. A saga or a sweeper can complete or undo them.",
        _ => "No promise forbids that.",
    };
    Some(Weakness {
        rule,
        ids: vec![identity::id(model, rule, &[found.block], None)],
        harm: Harm::Data,
        basis: if model.has_assumptions() { Basis::Untested } else { Basis::Stated },
        title,
        sentences: vec![format!("{when}, {size}."), verdict.into()],
        sources: Vec::new(),
        blocks: vec![found.block],
    })
}
