//! Puts a cache in front of a store or a service, whichever of them was drawn first.

use super::connect::{call, connect};
use super::operations::append;
use super::{Done, graph};
use crate::text::tree::{Act, Kind, Name, Request, Row, Step, Tree, Write};

/// Makes a block ask a cache: before its reads of a store, or else before another call. A store that is only written is
/// read as well from now on. Transactions stay as they are. A block that calls nothing reads the cache alone.
pub fn use_cache(tree: &mut Tree, caller: usize, cache: &Name) {
    if !route_through(tree, caller, cache, None) {
        let lookup = Request::Read(Row { block: cache.clone(), key: None }, None);
        append(tree, caller, vec![call(lookup, None)]);
    }
}

/// Makes the callers of a block ask a cache first. If it has none, those of the cache call it, or else the first service.
pub fn put_in_front(tree: &mut Tree, cache: usize, source: usize) -> Done {
    if graph::callers(tree, source).is_empty() {
        let first_service = tree.blocks.iter().position(|block| block.kind == Kind::Service);
        let caller = graph::callers(tree, cache).first().copied().or(first_service);
        connect(tree, caller.ok_or("A cache needs a service that asks it")?, source)?;
    }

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
        route_through(tree, caller, &cache, Some(&source.text));
    }
    Ok(())
}

/// Makes a store the source of a cache that these steps read without one, and says whether there is such a cache.
pub fn fill_from(tree: &Tree, steps: &mut [Step], store: &Name) -> bool {
    for step in steps {
        if let Act::Call { into: None, requests, via: via @ None, .. } = &mut step.act
            && let [Request::Read(row, _)] = &mut requests[..]
            && tree.block(&row.block.text).is_some_and(|block| block.kind == Kind::Cache)
        {
            *via = Some(std::mem::replace(&mut row.block, store.clone()));
            return true;
        }
    }
    false
}

/// Puts a cache before the request of a block that suits it best, and says whether there is one.
fn route_through(tree: &mut Tree, caller: usize, cache: &Name, source: Option<&str>) -> bool {
    let mut operations = tree.blocks[caller].operations.clone();
    let steps = tree.blocks[caller].operations.iter().flat_map(|own| own.all_steps());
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
    let is_done = (0..3).any(|wanted| {
        let fits = |request: &Request| rank(request) == Some(wanted);
        operations.iter_mut().any(|operation| cache_first(&mut operation.steps, cache, &fits))
    });

    tree.blocks[caller].operations = operations;
    is_done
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
