//! Puts a cache in front of a store or a service, whichever of them was drawn first.

use super::flow::{address, reading, steps};
use super::operations::call;
use super::{Done, graph};
use crate::flow::{RequestId, StepId};
use crate::text::tree::{Act, Kind, Name, Request, Step, Tree, Write};
use crate::text::walk::flatten;

/// Makes the callers of a block ask a cache first.
pub fn put_in_front(
    tree: &mut Tree,
    cache: usize,
    source: usize,
    request: Option<&RequestId>,
) -> Done {
    let callers = graph::callers(tree, source);
    let [cache, source] = [cache, source].map(|index| tree.blocks[index].name.clone());
    let reads = |caller: &usize| {
        let steps = tree.blocks[*caller].operations.iter().flat_map(|own| own.all_steps());
        steps.flat_map(|step| step.act.requests()).any(
            |request| matches!(request, Request::Read(row, _) if row.block.text == source.text),
        )
    };
    let readers: Vec<usize> = callers.iter().copied().filter(reads).collect();

    for caller in if readers.is_empty() { callers } else { readers } {
        // Balancers have no steps, and a caller may be outside the chosen request.
        if !tree.blocks[caller].operations.is_empty()
            && let Ok(lists) = steps::ends(tree, caller, request)
        {
            route_through(tree, &lists, &cache, Some(&source.text))?;
        }
    }

    let flow = request.and_then(|request| reading::flow(tree, request));
    if let Some(flow) = flow.filter(|flow| !flow.reaches(&cache.text)) {
        return Err(format!("{} has no call to {source} that a cache could serve", flow.name));
    }
    Ok(())
}

/// Makes a store the source of a cache that a list of steps reads without one, and says whether there is such a cache.
pub fn fill_from(tree: &mut Tree, list: &StepId, store: &Name) -> Done<bool> {
    for (index, mut step) in address::list(tree, list).to_vec().into_iter().enumerate() {
        if let Act::Call { into: None, requests, via: via @ None, .. } = &mut step.act
            && let [Request::Read(row, _)] = &mut requests[..]
            && address::kind(tree, &row.block.text) == Some(Kind::Cache)
        {
            *via = Some(std::mem::replace(&mut row.block, store.clone()));
            *address::step_mut(tree, &list.at(index))? = step;
            return Ok(true);
        }
    }
    Ok(false)
}

/// Puts a cache before one request of these lists, and says whether one fits: a read of a store, or else another call. A
/// store that is only written is read as well from now on. Transactions stay as they are.
pub fn route_through(
    tree: &mut Tree,
    lists: &[StepId],
    cache: &Name,
    source: Option<&str>,
) -> Done<bool> {
    let steps = lists.iter().flat_map(|list| flatten(address::list(tree, list)));
    let cached: Vec<&str> = steps
        .filter(|step| matches!(step.act, Act::Call { via: Some(_), .. }))
        .flat_map(|step| step.act.requests())
        .map(|request| request.block().text.as_str())
        .collect();

    let rank = |request: &Request| {
        let called = request.block().text.as_str();
        match (request, tree.block(called)?.kind) {
            _ if source.is_some_and(|source| source != called) => None,
            (Request::Read(..), Kind::Store) => Some(0),
            _ if cached.contains(&called) => None,
            (Request::Write(_) | Request::Lock { .. }, Kind::Store) => Some(1),
            (Request::Operation(_), Kind::Service | Kind::External | Kind::Balancer) => Some(2),
            _ => None,
        }
    };
    let changed = (0..3).find_map(|wanted| {
        lists.iter().find_map(|list| {
            let mut steps = address::list(tree, list).to_vec();
            cache_first(&mut steps, cache, &|request| rank(request) == Some(wanted))
                .then_some((list, steps))
        })
    });

    let Some((list, steps)) = changed else { return Ok(false) };
    *address::list_mut(tree, list)? = steps;
    Ok(true)
}

/// Puts a cache before the first request that fits, and says whether there is one.
fn cache_first(steps: &mut Vec<Step>, cache: &Name, fits: &dyn Fn(&Request) -> bool) -> bool {
    for index in 0..steps.len() {
        match &mut steps[index].act {
            Act::Call { requests, via: via @ None, .. }
                if requests.len() == 1 && fits(&requests[0]) =>
            {
                if let Request::Write(Write { row, .. }) | Request::Lock { row, .. } = &requests[0]
                {
                    let read = call(Request::Read(row.clone(), None), Some(cache.clone()));
                    steps.insert(index, read);
                } else {
                    *via = Some(cache.clone());
                }
                return true;
            }
            Act::Transaction(..) => {}
            act => {
                if act.bodies_mut().into_iter().any(|body| cache_first(body, cache, fits)) {
                    return true;
                }
            }
        }
    }
    false
}
