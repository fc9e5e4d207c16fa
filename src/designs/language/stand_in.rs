//! Reduces an invalid design to a valid one with the same nodes, against which the actions of its scenario are checked.
//!
//! It keeps the regions and the blocks, and drops steps, edges and promises. What that loses is listed as doubtful.

use pattern::diagnostic::Located;
use pattern::language::StandIn;

use crate::text::tree::{Act, Name, Step, Tree};
use crate::text::{self, print};
use crate::{limits, model};

/// The words of actions that depend on steps and edges: faults of one operation, projections, and key stores.
const NEED_STEPS: [&str; 3] = ["on", "rebuild", "keys"];
/// The words of actions that depend on where the nodes are.
const NEED_PLACES: [&str; 2] = ["zone", "region"];

/// The stand-in for statements with these errors; `None` if even their blocks are no valid design.
pub fn of(lines: &[&str], errors: &[Located]) -> Option<StandIn> {
    let Tree { regions, mut blocks, unread, .. } = text::parse(lines, &[]).0;
    let has_error = |name: &Name| {
        errors.binary_search_by_key(&name.position.line, |error| error.statement).is_ok()
    };

    // An error in a declaration can hide a block, or change the number and the places of its nodes.
    let mut doubtful = unread;
    for block in blocks.iter_mut().filter(|block| has_error(&block.name)) {
        block.settings.given.clear();
        doubtful.push(block.name.text.clone());
    }
    // Each action is searched for each of these names, so their number has to be bounded.
    if doubtful.len() > limits::BLOCKS {
        return None;
    }
    if !doubtful.is_empty() || regions.iter().any(|region| has_error(&region.name)) {
        doubtful.extend(NEED_PLACES.map(String::from));
    }
    doubtful.extend(NEED_STEPS.map(String::from));

    for block in &mut blocks {
        block.operations.truncate(usize::from(block.kind.is_load()));
        for operation in &mut block.operations {
            operation.steps = vec![Step::new(Act::Skip)];
        }
    }

    let statements = print(&Tree { regions, blocks, ..Tree::default() });
    model::check(&statements).is_ok().then_some(StandIn { statements, doubtful })
}
