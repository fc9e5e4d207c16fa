//! Reads the [flows](crate::flow) of a design, and carries out their edits.

pub(super) mod address;
mod blocks;
mod controls;
mod copies;
mod effects;
mod fields;
mod obligations;
pub(super) mod options;
pub(super) mod reading;
mod requests;
mod shape;
pub(super) mod steps;
mod wording;

#[cfg(test)]
mod tests;

use pattern::editor::Part;

use super::{Done, connect, find, finish, forms, graph, read, remove};
use crate::flow::{Control, FieldTarget, Flow, FlowEdit, RequestId, StepOption};
use crate::keys::key_name;
use crate::text::tree::Tree;

/// The flows of all requests, without their controls and offers.
pub fn flows(lines: &[&str]) -> Vec<Flow> {
    let Ok(tree) = &read(lines) else { return Vec::new() };
    let mut flows = reading::flows(tree);
    flows.iter_mut().for_each(|flow| obligations::offer(tree, flow));
    flows
}

/// The flow of one request, with everything that can be changed in it.
pub fn editable_flow(lines: &[&str], request: &RequestId) -> Option<Flow> {
    let tree = &read(lines).ok()?;
    let mut flow = reading::flow(tree, request)?;
    controls::complete(tree, &mut flow);
    obligations::offer(tree, &mut flow);
    Some(flow)
}

/// The regions, the hit rate and the rate limit of a block, as far as it has them.
pub fn block_controls(lines: &[&str], block: &str) -> Vec<Control> {
    let Ok(tree) = read(lines) else { return Vec::new() };
    tree.block(block).map(|block| blocks::controls(&tree, block)).unwrap_or_default()
}

/// The statements after an edit.
pub fn edit(lines: &[&str], edit: &FlowEdit) -> Done<Vec<String>> {
    let tree = &mut read(lines)?;
    let edges = graph::edges(tree);
    let mut lost: Vec<String> = graph::facts(tree).into_iter().map(String::from).collect();
    let result = match edit {
        FlowEdit::RemoveStep(step) => remove::variable(shape::core_mut(tree, step)?),
        _ => None,
    };
    apply(tree, edit)?;

    // Only the edges that this edit has ended lose their settings.
    let remaining = graph::edges(tree);
    tree.edges.retain(|edge| {
        let ends = (edge.from.text.clone(), edge.to.text.clone());
        remaining.contains(&ends) || !edges.contains(&ends)
    });

    // A promise goes with the last step that states its fact.
    let stated = graph::facts(tree);
    lost.retain(|fact| !stated.contains(&fact.as_str()));
    tree.promises
        .retain(|promise| promise.claim.facts().iter().all(|fact| !lost.contains(&fact.text)));

    let removes = matches!(
        edit,
        FlowEdit::RemoveRequest(_)
            | FlowEdit::RemoveStep(_)
            | FlowEdit::RemoveBlocks(_)
            | FlowEdit::Set(_, StepOption::Outbox(None))
    );
    finish(tree, removes).map_err(|error| match result {
        Some(name) => format!("A later step uses “{name}”: change or delete that step first"),
        None => error,
    })
}

fn apply(tree: &mut Tree, edit: &FlowEdit) -> Done {
    match edit {
        FlowEdit::AddRequest { load, name } => requests::add(tree, load, name),
        FlowEdit::RenameRequest(request, name) => requests::rename(tree, request, name),
        FlowEdit::WeighRequest(request, share) => requests::weigh(tree, request, share),
        FlowEdit::RemoveRequest(request) => requests::remove(tree, request),
        FlowEdit::AddStep(at, new) => steps::add(tree, at, new),
        FlowEdit::MoveStep { step, to } => steps::relocate(tree, step, to),
        FlowEdit::RemoveStep(step) => steps::take(tree, step).map(drop),
        FlowEdit::Set(step, option) => options::set(tree, step, option),
        FlowEdit::Enter(target, text) => enter(tree, target, text.trim()),
        FlowEdit::MustHappen { cause, step, is_made } => {
            obligations::set(tree, cause, step, *is_made)
        }
        FlowEdit::AddBlock { statement, caller, request } => {
            let entrance = || reading::first_service(tree, request.as_ref()?);
            let caller = caller.clone().or_else(entrance);
            connect::add(tree, statement, caller.as_deref(), request.as_ref())
        }
        FlowEdit::Connect { from, to, request } => {
            connect::connect(tree, find(tree, from)?, find(tree, to)?, request.as_ref())
        }
        FlowEdit::Duplicate(blocks) => copies::paste(tree, tree.clone(), blocks),
        FlowEdit::Paste { source, blocks } => {
            let lines: Vec<&str> = source.iter().map(String::as_str).collect();
            copies::paste(tree, read(&lines)?, blocks)
        }
        FlowEdit::RemoveBlocks(blocks) => remove::remove_all(tree, blocks),
        FlowEdit::LeaveRegion { block, region } => blocks::leave_region(tree, block, region),
    }
}

fn enter(tree: &mut Tree, target: &FieldTarget, text: &str) -> Done {
    match target {
        FieldTarget::Step(step, field) => fields::enter(tree, step, *field, text),
        FieldTarget::HitRate(cache) => blocks::set_hit_rate(tree, cache, text),
        FieldTarget::Region(block) => blocks::join_region(tree, block, text),
        FieldTarget::RateLimit(block) => {
            let rate = fields::with_unit(text, "/s");
            forms::set(tree, &Part::Block(block.clone()), key_name::LIMIT, &rate, false)
        }
    }
}
