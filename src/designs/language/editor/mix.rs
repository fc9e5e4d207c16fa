//! The request mix of a load: its first run of alternatives. A load without any has one kind of request.

use std::ops::Range;

use kernel::action::Ppm;

use super::connect::{call_operation, called_operation, work};
use super::operations::{append, install, new_operation};
use super::{Done, find, graph, uses, valid_name};
use crate::text::settings::{FromValue, Syntax};
use crate::text::tree::{Act, Block, Call, Kind, Name, Position, Request, Step, Tree};
use crate::text::values;
use crate::text::walk::flatten;

const PER_CENT: u32 = Ppm::ONE.0 / 100;

/// The share of a new kind of request.
const NEW_SHARE: Ppm = Ppm(10 * PER_CENT);

const UNKNOWN: &str = "There is no such request any more";

/// Each kind of request, named after the first operation that it calls, with its share.
pub fn entries(load: &Block) -> Option<Vec<String>> {
    let steps = &load.operations.first().filter(|_| load.kind == Kind::Load)?.steps;
    let entry = |alternative: &Step| {
        let name = first_call(alternative).map_or("other", |call| &call.operation.text);
        format!("{name}={}", Ppm(share(alternative)))
    };
    (!is_idle(steps)).then(|| alternatives(steps).1.iter().map(entry).collect())
}

/// Makes a load call a service or a balancer. One that calls nothing else uses all of its operations.
pub fn connect(tree: &mut Tree, load: usize, called: usize) -> Done {
    let first = called_operation(tree, called);
    let name = tree.blocks[called].name.clone();
    let step = call_operation(&name, &first);
    let behind = tree.with_backends(&name.text).into_iter().flat_map(|block| &block.operations);
    let offered = behind.filter(|own| own.broker.is_none() && uses::serves_requests(own));
    let offered = graph::distinct(offered.map(|operation| operation.name.text.clone()));

    append(tree, load, Vec::new());
    let block = &mut tree.blocks[load];
    let steps = &mut block.operations[0].steps;
    if is_idle(steps) {
        *steps = vec![step];
        let mut others = offered.iter().filter(|operation| **operation != first);
        others.try_for_each(|operation| add(block, call_operation(&name, operation)))
    } else if steps.iter().any(is_alternative) {
        add(block, step)
    } else {
        append(tree, load, vec![step]);
        Ok(())
    }
}

/// Adds a kind of request. It takes the place of one whose calls were removed.
pub fn add(load: &mut Block, step: Step) -> Done {
    edit(load, |mix| {
        let mut bodies = mix.iter_mut().flat_map(|alternative| alternative.act.bodies_mut());
        if let Some(vacant) = bodies.find(|body| is_idle(body)) {
            *vacant = vec![step];
            return Ok(());
        }
        divide(mix, Ppm::ONE.0 - NEW_SHARE.0);
        mix.push(Step::new(Act::Alternative(NEW_SHARE, vec![step])));
        Ok(())
    })
}

/// Sets one share, and divides the rest among the others in proportion. An empty text removes that kind of request.
pub fn set_share(tree: &mut Tree, load: usize, index: usize, text: &str) -> Done {
    let number = text.trim_end_matches(['%', ' ']);
    let parsed = values::parse(Syntax::Share, &format!("{number}%"), Position::default());
    let wanted = parsed.ok().and_then(Ppm::from_value);
    if wanted.is_none() && !text.is_empty() {
        return Err(format!("“{text}” is not a share between 0% and 100%"));
    }

    edit(&mut tree.blocks[load], |mix| {
        mix.get(index).ok_or(UNKNOWN)?;
        if mix.len() == 1 {
            return Err("The only kind of request has 100%: add another one first".into());
        }
        let mut changed = mix.remove(index);
        divide(mix, Ppm::ONE.0 - wanted.map_or(0, |share| share.0));
        if let Some(wanted) = wanted {
            give(&mut changed, wanted.0);
            mix.insert(index, changed);
        }
        Ok(())
    })?;
    graph::prune_edges(tree);
    Ok(())
}

/// Renames the operation that a kind of request calls. After the last, adds one at the service of the first.
pub fn name(tree: &mut Tree, load: usize, index: usize, text: &str) -> Done {
    let new = valid_name(text)?;
    let (_, mix) = alternatives(&tree.blocks[load].operations[0].steps);
    let call = mix.get(index).map_or_else(|| mix.iter().find_map(first_call), first_call);
    let call = call.ok_or("This request calls no service")?;

    let declares =
        |block: &&Block| block.callable_operations().any(|name| name == call.operation.text);
    let service = tree.with_backends(&call.block.text).into_iter().find(declares);
    let service = service.ok_or("This request calls no service")?;
    let is_known = service.callable_operations().any(|name| name == new);
    let mut operations = service.operations.clone();
    let service = find(tree, &service.name.text)?;

    if index < mix.len() {
        let renamed = operations
            .iter_mut()
            .filter(|own| own.broker.is_none() && own.name.text == call.operation.text);
        renamed.for_each(|operation| operation.name = Name::new(&new));
    } else {
        operations.extend((!is_known).then(|| new_operation(None, &new, vec![work(5)])));
        add(&mut tree.blocks[load], call_operation(&call.block, &new))?;
    }
    install(tree, service, operations);
    Ok(())
}

/// Where the mix is among some steps, and a copy of it.
fn alternatives(steps: &[Step]) -> (Range<usize>, Vec<Step>) {
    let Some(start) = steps.iter().position(is_alternative) else {
        return (0..steps.len(), vec![Step::new(Act::Alternative(Ppm::ONE, steps.to_vec()))]);
    };
    let mix: Vec<Step> =
        steps[start..].iter().take_while(|step| is_alternative(step)).cloned().collect();
    (start..start + mix.len(), mix)
}

fn edit(load: &mut Block, change: impl FnOnce(&mut Vec<Step>) -> Done) -> Done {
    let steps = &mut load.operations.first_mut().ok_or(UNKNOWN)?.steps;
    let (range, mut mix) = alternatives(steps);
    change(&mut mix)?;

    if let [Step { act: Act::Alternative(_, only), .. }] = &mix[..] {
        mix = only.clone();
    }
    steps.splice(range, mix);
    Ok(())
}

/// Scales shares to a sum. Those above one per cent are rounded down to whole ones, and the largest gets the remainder.
fn divide(mix: &mut [Step], sum: u32) {
    let before = u64::from(mix.iter().map(share).sum::<u32>().max(1));
    for alternative in mix.iter_mut() {
        let exact = (u64::from(share(alternative)) * u64::from(sum) / before) as u32;
        give(alternative, if exact < PER_CENT { exact } else { exact - exact % PER_CENT });
    }

    let remainder = sum - mix.iter().map(share).sum::<u32>();
    if let Some(largest) = mix.iter_mut().max_by_key(|alternative| share(alternative)) {
        give(largest, share(largest) + remainder);
    }
}

fn share(alternative: &Step) -> u32 {
    if let Act::Alternative(share, _) = alternative.act { share.0 } else { 0 }
}

fn give(alternative: &mut Step, new: u32) {
    if let Act::Alternative(share, _) = &mut alternative.act {
        *share = Ppm(new);
    }
}

fn is_alternative(step: &Step) -> bool {
    matches!(step.act, Act::Alternative(..))
}

fn is_idle(steps: &[Step]) -> bool {
    steps.iter().all(|step| matches!(step.act, Act::Skip | Act::Work(_)))
}

fn first_call(alternative: &Step) -> Option<&Call> {
    let steps = flatten(std::slice::from_ref(alternative));
    steps.into_iter().flat_map(|step| step.act.requests()).find_map(|request| match request {
        Request::Operation(call) => Some(call),
        _ => None,
    })
}
