//! Adds a job that completes the requests which an operation has begun and not finished.
//!
//! ```text
//! service shop                             cron sweeper every 2s
//!   on order:                                do:
//!     write orders fact begun                  sweep orders for begun without finished after 2s:
//!     bank.charge                                bank.charge
//!     write orders fact finished                 write orders fact finished
//! ```
//!
//! The operation gets the facts and the last write if it lacks them. The edges of the repeated steps get idempotency keys.

use kernel::time::Duration;

use super::operations::{call, new_operation};
use super::{connect, forms, free_name, graph, remove};
use crate::edit::{edge, uses};
use crate::keys::key_name;
use crate::quantity::Span;
use crate::text::print;
use crate::text::tree::{Act, Fact, Kind, Name, Request, Step, Sweep, Tree, Verb, Write};
use crate::text::walk::{each_step, flatten};

/// The write of a step that always makes it. That of a transaction is its last.
fn write_of(step: &mut Step) -> Option<&mut Write> {
    match (&mut step.act, &step.guard) {
        (Act::Transaction(_, body), _) => body.iter_mut().rev().find_map(write_of),
        (Act::Call { requests, undo: None, .. }, None) => match &mut requests[..] {
            [Request::Write(write)] => Some(write),
            _ => None,
        },
        _ => None,
    }
}

/// The index of the first step that writes to a store, if a job can take the later ones in place of the request.
pub fn beginning(steps: &[Step], store: &str) -> Option<usize> {
    let index = steps
        .to_vec()
        .iter_mut()
        .position(|step| write_of(step).is_some_and(|write| write.row.block.text == store))?;
    let (earlier, later) = steps.split_at(index + 1);

    // A job lacks the request's variables, and would complete a request that was meant to end early.
    let mut variables = flatten(earlier).into_iter().filter_map(remove::variable);
    let decides = |step: &&Step| {
        matches!(step.act, Act::Reject | Act::Return(_) | Act::Call { undo: Some(_), .. })
    };
    let fits = variables.all(|variable| uses(later, &variable) == 0)
        && !flatten(later).iter().any(decides)
        && flatten(later).into_iter().any(has_request)
        && !would_repeat_a_fact(later);
    fits.then_some(index)
}

fn has_request(step: &Step) -> bool {
    !step.act.requests().is_empty()
}

/// Whether a request can fail after a `fact` step that the job takes too. No idempotency key covers such a step.
fn would_repeat_a_fact(later: &[Step]) -> bool {
    let is_fact = |step: &&Step| matches!(step.act, Act::Fact(_));
    let repeated = flatten(later).into_iter().skip_while(is_fact);
    repeated.skip_while(|step| !is_fact(step)).any(has_request)
}

/// Adds the job for the operation with these indexes. It runs once per `age`. `None` if it does not fit, or the store has one.
pub fn add(
    tree: &mut Tree,
    block: usize,
    operation: usize,
    store: &str,
    age: Duration,
) -> Option<()> {
    let taken: Vec<String> = graph::facts(tree).into_iter().map(String::from).collect();
    let fact_of = |write: &mut Write, wanted: &str| {
        let name =
            Name::new(&free_name(wanted, &|name| taken.iter().any(|fact| fact == name)).ok()?);
        Some(write.fact.get_or_insert(Fact { name, amount: None }).name.clone())
    };

    let steps = &mut tree.blocks[block].operations.get_mut(operation)?.steps;
    let index = beginning(steps, store)?;
    let first = write_of(&mut steps[index])?;
    let (begun, row) = (fact_of(first, "begun")?, first.row.clone());
    let is_end = |write: &mut Write| {
        print::row(&write.row) == print::row(&row)
            && write.fact.as_ref().is_none_or(|fact| fact.name.text != begun.text)
    };
    let last = steps.iter().rposition(|step| !matches!(step.act, Act::Fact(_) | Act::Work(_)))?;
    let last = if write_of(&mut steps[last]).is_some_and(is_end) {
        &mut steps[last]
    } else {
        steps.push_mut(call(Request::Write(Write::new(Verb::Write, row)), None))
    };
    let finished = vec![fact_of(write_of(last)?, "finished")?];

    // The facts right after the first write have happened with it, and only a service can crash.
    let later = steps[index + 1..].iter().skip_while(|step| matches!(step.act, Act::Fact(_)));
    let mut body: Vec<Step> =
        later.filter(|step| !matches!(step.act, Act::Crash)).cloned().collect();
    each_step(&mut body, &mut |step| step.comments = Default::default());
    if tree.sweeps().any(|(sweep, _)| sweep.store.text == store && sweep.begun.text == begun.text) {
        return None;
    }

    let job = connect::declare(tree, &format!("cron sweeper every {}", Span(age))).ok()?;
    let sweep = Act::Sweep(Sweep { store: Name::new(store), begun, finished, age }, body);
    tree.blocks[job].operations.push(new_operation(None, "", vec![Step::new(sweep)]));

    let [owner, job] = [block, job].map(|index| tree.blocks[index].name.text.clone());
    for (_, callee) in graph::edges(tree).into_iter().filter(|(from, _)| *from == job) {
        let is_cache = tree.block(&callee)?.kind == Kind::Cache;
        let settings = edge(tree, &owner, &callee);
        if !is_cache {
            forms::assign(settings, key_name::IDEMPOTENT, "on").ok()?;
        }
        *edge(tree, &job, &callee) = settings.clone();
    }
    Some(())
}
