//! The effect of a step, and the promises about it.
//!
//! An effect is a fact. That of a write becomes true with the commit. That of a call is stated by the called operation,
//! where a retry repeats it.

use kernel::time::Duration;

use super::shape::{Shape, UNFIT, change_write};
use super::{address, steps};
use crate::editor::{Done, graph, valid_name};
use crate::flow::{EffectPromise, StepId};
use crate::text::tree::{Act, Claim, Fact, Kind, Name, Request, Tree};

/// The deadline of a new promise, as in the promises that the editor offers.
const DEADLINE: Duration = Duration::secs(5);

/// The step that states the effect of a step, or the gap where it would be; `None` if the step cannot have one.
pub fn place(tree: &Tree, id: &StepId) -> Option<StepId> {
    let shape = Shape::of(address::step(tree, id).ok()?);
    match (&shape.core.act, shape.request(tree)) {
        (Act::Fact(_), _) => Some(id.clone()),
        (_, Some(Request::Write(write))) => {
            (address::kind(tree, &write.row.block.text)? == Kind::Store).then(|| id.clone())
        }
        (_, Some(Request::Operation(call))) => {
            let start = address::callee(tree, call)?.start();
            let fact = address::list(tree, &start)
                .iter()
                .position(|step| matches!(step.act, Act::Fact(_)));
            Some(fact.map_or_else(|| address::end(tree, &start), |index| start.at(index)))
        }
        _ => None,
    }
}

pub fn name(tree: &Tree, id: &StepId) -> Option<String> {
    let shape = Shape::of(address::step(tree, &place(tree, id)?).ok()?);
    match (&shape.core.act, shape.requests()) {
        (Act::Fact(fact), _) => Some(fact.name.text.clone()),
        (_, [Request::Write(write), ..]) => Some(write.fact.as_ref()?.name.text.clone()),
        _ => None,
    }
}

/// Names the effect of a step. An empty text removes it.
pub fn set(tree: &mut Tree, id: &StepId, text: &str) -> Done {
    let place = place(tree, id).ok_or(UNFIT)?;
    let old = name(tree, id);
    let new = (!text.is_empty()).then(|| valid_name(text)).transpose()?;

    let act = address::step(tree, &place).map(|step| step.act.clone());
    match (act, &new) {
        (Ok(Act::Fact(fact)), Some(new)) => {
            address::step_mut(tree, &place)?.act = Act::Fact(Fact { name: Name::new(new), ..fact });
        }
        (Ok(Act::Fact(_)), None) => drop(steps::take(tree, &place)?),
        _ if place == *id => change_write(tree, id, &|write| {
            let amount = write.fact.take().and_then(|fact| fact.amount);
            write.fact = new.as_ref().map(|new| Fact { name: Name::new(new), amount });
        })?,
        (_, Some(new)) => steps::insert(tree, &place, steps::effect(new))?,
        (_, None) => {}
    }

    if let (Some(old), Some(new)) = (old, new) {
        hand_over_promises(tree, &old, &new);
    }
    Ok(())
}

/// Renames a fact in promises and decisions, if no step states it under its old name.
pub fn hand_over_promises(tree: &mut Tree, old: &str, new: &str) {
    if !graph::facts(tree).contains(&old) {
        tree.each_fact(&mut |fact| {
            if fact.text == old {
                fact.text = new.into();
            }
        });
    }
}

/// The index of a promise about an effect, if the design makes it.
pub fn find_promise(tree: &Tree, effect: &str, wanted: &EffectPromise) -> Option<usize> {
    tree.promises.iter().position(|promise| match (&promise.claim, wanted) {
        (Claim::AtMostOnce(fact), EffectPromise::AtMostOnce) => fact.text == effect,
        (Claim::LeadsTo(first, fact, _), EffectPromise::Follows(cause)) => {
            first.text == *cause && fact.text == effect
        }
        _ => false,
    })
}

pub fn promise(tree: &mut Tree, id: &StepId, wanted: &EffectPromise, is_made: bool) -> Done {
    let effect = Name::new(&name(tree, id).ok_or("Name the effect of this step first")?);
    match (find_promise(tree, &effect.text, wanted), is_made) {
        (Some(index), false) => drop(tree.promises.remove(index)),
        (None, true) => {
            tree.add_promise(match wanted {
                EffectPromise::AtMostOnce => Claim::AtMostOnce(effect),
                EffectPromise::Follows(cause) => Claim::LeadsTo(Name::new(cause), effect, DEADLINE),
            });
        }
        _ => {}
    }
    Ok(())
}
