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
        && flatten(later).into_iter().any(|step| !step.act.requests().is_empty())
        && !would_repeat_a_fact(steps, index);
    fits.then_some(index)
}

/// The index of the step that can mark the end: the last request, if it writes the first write's row with another fact.
fn ending(steps: &[Step], beginning: usize) -> Option<usize> {
    let last = steps.iter().rposition(|step| !matches!(step.act, Act::Fact(_) | Act::Work(_)))?;
    let [mut first, mut end] = [beginning, last].map(|index| steps[index].clone());
    let (first, end) = (write_of(&mut first)?, write_of(&mut end)?);
    let facts = first.fact.as_ref().zip(end.fact.as_ref());
    let is_end = print::row(&first.row) == print::row(&end.row)
        && facts.is_none_or(|(first, end)| first.name.text != end.name.text);
    is_end.then_some(last)
}

/// Whether the job would take a `fact` step before the end is marked. No idempotency key covers such a step.
fn would_repeat_a_fact(steps: &[Step], beginning: usize) -> bool {
    let is_fact = |step: &Step| matches!(step.act, Act::Fact(_));
    let repeated = &steps[beginning + 1..=ending(steps, beginning).unwrap_or(steps.len() - 1)];
    flatten(repeated).into_iter().skip_while(|step| is_fact(step)).any(is_fact)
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
    let last = match ending(steps, index) {
        Some(last) => &mut steps[last],
        None => steps.push_mut(call(Request::Write(Write::new(Verb::Write, row)), None)),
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
