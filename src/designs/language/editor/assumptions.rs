//! Applies answers to the [guesses](crate::assumptions) of a design, and carries them into a new import.
//!
//! An answer is no record of its own. It is the value in the design, and the aspect under `confirmed`. So a value that is
//! edited afterwards is carried over as it then stands.

use pattern::editor::{Change, Part};
use run::syntax::unknown_name_error;

use super::forms::{self, assign, settings_of};
use super::{Done, calls, derived, find, finish, graph, read, remove};
use crate::assumptions::{Answer, Aspect, Aspects};
use crate::keys::{self, key_name::*};
use crate::text::settings::{Settings, Syntax, Value};
use crate::text::tree::{Act, Claim, Kind, Position, Promise, Tree};
use crate::text::walk::each_step;
use crate::text::{self, print, values};

/// The statements of a design after an answer.
pub fn answer(lines: &[&str], answer: &Answer) -> Done<Vec<String>> {
    let mut tree = read(lines)?;
    apply(&mut tree, answer)?;
    finish(&mut tree, false)
}

/// The keys of a form that hold the value of an aspect.
pub fn keys(aspect: Aspect) -> &'static [&'static str] {
    match aspect {
        Aspect::Replicas => &[REPLICAS, SHARDS],
        Aspect::Failover => &[MODE, PROMOTE, ELECTION, FAILOVER, ACKS],
        Aspect::Zones => &[ZONE, REGION],
        Aspect::Times => &[READ, WRITE, LATENCY],
        Aspect::Workers => &[WORKERS, MAX_CONNECTIONS, PARTITIONS],
        Aspect::Defaults => &[LIKE],
        Aspect::Rate => &[derived::OPEN, derived::EVERY, derived::CLOSED, derived::ONCE],
        Aspect::Call => &[derived::CALL, FALLBACK],
        Aspect::Timeout => &[TIMEOUT],
        Aspect::Retries => &[RETRIES],
        Aspect::Pool => &[POOL],
        Aspect::Exists | Aspect::Kind | Aspect::Liveness | Aspect::Promise | Aspect::Share => &[],
    }
}

/// Moves an aspect from the assumed ones to the confirmed ones.
fn confirm(settings: &mut Settings, aspect: Aspect) -> Done {
    let assumed = Aspects::of(settings, ASSUMED);
    assign(settings, ASSUMED, &assumed.without(aspect).to_string())?;
    let confirmed = Aspects::of(settings, CONFIRMED).with(aspect);
    assign(settings, CONFIRMED, &confirmed.to_string())?;

    // A call that is required or optional is made.
    if aspect == Aspect::Call && assumed.has(Aspect::Exists) {
        confirm(settings, Aspect::Exists)?;
    }
    Ok(())
}

/// Ends the guess about a value that a person has just set.
pub(super) fn settle(settings: &mut Settings, key: &str) -> Done {
    let settled = Aspects::of(settings, ASSUMED).iter().find(|aspect| keys(*aspect).contains(&key));
    settled.map_or(Ok(()), |aspect| confirm(settings, aspect))
}

/// Ends the guesses that a change of edges or promises is about to overrule.
pub(super) fn settle_before(tree: &mut Tree, change: &Change) -> Done {
    match change {
        Change::Disconnect(from, to) => {
            let settings = tree.edge_settings(from, to);
            let is_imported = [ASSUMED, CONFIRMED].iter().any(|key| settings.find(key).is_some());
            if is_imported { rule_out(tree, from, to) } else { Ok(()) }
        }
        Change::Promise(old, _) => {
            let edited = tree.promises.iter().find(|promise| print::claim(&promise.claim) == *old);
            let Some(load) = edited.and_then(load_of) else { return Ok(()) };
            let load = find(tree, load)?;
            let settings = &mut tree.blocks[load].settings;
            let is_assumed = Aspects::of(settings, ASSUMED).has(Aspect::Promise);
            if is_assumed { confirm(settings, Aspect::Promise) } else { Ok(()) }
        }
        _ => Ok(()),
    }
}

/// The load whose objective a promise is.
pub fn load_of(promise: &Promise) -> Option<&str> {
    match &promise.claim {
        Claim::Answered { load, .. }
        | Claim::Succeeds { load, .. }
        | Claim::Percentile { load, .. } => Some(&load.text),
        _ => None,
    }
}

fn ruled_out(settings: &Settings) -> Vec<String> {
    let names = settings.optional(keys::NOT_CALLED_BY).unwrap_or_default();
    names.into_iter().map(|name| name.text).collect()
}

/// Records that a block does not call another.
fn rule_out(tree: &mut Tree, from: &str, to: &str) -> Done {
    let settings = settings_of(tree, &Part::Block(to.into()))?;
    let callers = graph::distinct(ruled_out(settings).into_iter().chain([from.into()]));
    assign(settings, NOT_CALLED_BY, &callers.join(","))
}

/// Removes a call that does not exist, and a load that has no other.
fn remove_call(tree: &mut Tree, from: &str, to: &str) -> Done {
    rule_out(tree, from, to)?;
    let caller = find(tree, from)?;
    let has_others = graph::edges(tree).iter().any(|(start, end)| start == from && end != to);
    match tree.blocks[caller].kind.is_load() && !has_others {
        true => remove::remove(tree, caller),
        false => remove::disconnect(tree, caller, find(tree, to)?),
    }
}

/// Sets the value of an answer, and confirms its aspect.
fn apply(tree: &mut Tree, answer: &Answer) -> Done {
    let (aspect, value) = (answer.aspect, answer.value.as_str());
    for part in parts(tree, answer)? {
        match (&part, aspect, value) {
            (Part::Edge(from, to), Aspect::Exists, "no") => {
                // The same answer can be given twice.
                if !ruled_out(&tree.blocks[find(tree, to)?].settings).contains(from) {
                    settings_of(tree, &part)?;
                }
                if has_edge(tree, from, to) {
                    remove_call(tree, from, to)?;
                }
            }
            _ => {
                let lacking = |_| format!("{} has no aspect “{}”", title(&part), aspect.word());
                confirm(settings_of(tree, &part)?, aspect).map_err(lacking)?;
                set_value(tree, &part, aspect, value)?;
            }
        }
    }
    Ok(())
}

fn has_edge(tree: &Tree, from: &str, to: &str) -> bool {
    graph::edges(tree).iter().any(|(start, end)| start == from && end == to)
}

fn title(part: &Part) -> String {
    match part {
        Part::Block(name) => name.clone(),
        Part::Edge(from, to) => format!("{from} -> {to}"),
    }
}

/// The parts that an answer is about.
fn parts(tree: &Tree, Answer { part, aspect, .. }: &Answer) -> Done<Vec<Part>> {
    let (Part::Block(name) | Part::Edge(_, name)) = part;
    if tree.block(name).is_none() {
        let known = tree.blocks.iter().map(|block| block.name.text.as_str());
        return Err(unknown_name_error("block", name, known));
    } else if matches!(part, Part::Edge(..)) || !aspect.is_of_calls() {
        return Ok(vec![part.clone()]);
    }

    // Once none is assumed, the answer corrects earlier ones.
    let marked = |key| -> Vec<Part> {
        let edges = tree
            .edges
            .iter()
            .filter(|edge| edge.to.text == *name && Aspects::of(&edge.settings, key).has(*aspect));
        edges.map(|edge| Part::Edge(edge.from.text.clone(), name.clone())).collect()
    };
    [ASSUMED, CONFIRMED].into_iter().map(marked).find(|edges| !edges.is_empty()).ok_or_else(|| {
        let word = aspect.word();
        format!("No edge to {name} has assumed={word}: name the caller, as in CALLER:{name}.{word}")
    })
}

fn set_value(tree: &mut Tree, part: &Part, aspect: Aspect, value: &str) -> Done {
    let (Part::Block(name) | Part::Edge(_, name)) = part;
    let block = find(tree, name)?;
    let mut set = |key, value| forms::set(tree, part, key, value, false);
    match (aspect, value) {
        (_, Answer::YES) => Ok(()),
        (Aspect::Timeout, "none") => set(TIMEOUT, ""),
        (
            Aspect::Call
            | Aspect::Timeout
            | Aspect::Retries
            | Aspect::Pool
            | Aspect::Workers
            | Aspect::Zones,
            _,
        ) => set(keys(aspect)[0], value),
        (Aspect::Replicas, _) => {
            set(REPLICAS, value)?;
            assume_failover(tree, block)
        }
        (Aspect::Rate, _) => {
            set(derived::REQUESTS, derived::OPEN).and_then(|()| set(derived::OPEN, value))
        }
        (Aspect::Failover, "manual") => set(PROMOTE, "manual"),
        (Aspect::Failover, "automatic") => {
            set(PROMOTE, "any")?;
            // One of two replicas is no majority.
            let settings = &mut tree.blocks[block].settings;
            let is_pair = settings.optional(keys::REPLICAS) == Some(2);
            if is_pair { assign(settings, ELECTION, "arbiter") } else { Ok(()) }
        }
        (Aspect::Failover, _) => Err("A failover is automatic or manual".into()),
        (Aspect::Promise, _) => set_latency_bound(tree, name, value),
        (Aspect::Exists, _) if matches!(part, Part::Edge(..)) => Err("Answer yes or no".into()),
        (
            Aspect::Exists
            | Aspect::Kind
            | Aspect::Times
            | Aspect::Defaults
            | Aspect::Liveness
            | Aspect::Share,
            _,
        ) => Err(format!(
            "“{}” takes only the answer yes: edit the design to change it",
            aspect.word()
        )),
    }
}

/// The number of a store's replicas does not say whether one takes over.
fn assume_failover(tree: &mut Tree, block: usize) -> Done {
    let is_store = tree.blocks[block].kind == Kind::Store;
    let settings = &mut tree.blocks[block].settings;
    let is_known = Aspects::of(settings, CONFIRMED).has(Aspect::Failover)
        || keys(Aspect::Failover).iter().any(|key| settings.written(key).is_some());
    if !is_store || is_known || settings.optional(keys::REPLICAS) == Some(1) {
        return Ok(());
    }
    let assumed = Aspects::of(settings, ASSUMED).with(Aspect::Failover);
    assign(settings, ASSUMED, &assumed.to_string())
}

fn set_latency_bound(tree: &mut Tree, load: &str, value: &str) -> Done {
    let Ok(Value::Span(time)) = values::parse(Syntax::Span, value, Position::default()) else {
        return Err("Answer with the time that a request may take, like 500ms".into());
    };
    let mut own = tree.promises.iter_mut().filter(|promise| load_of(promise) == Some(load));
    let bound = own.find_map(|promise| match &mut promise.claim {
        Claim::Answered { within: bound, .. } | Claim::Percentile { below: bound, .. } => {
            Some(bound)
        }
        _ => None,
    });
    *bound.ok_or_else(|| format!("No promise bounds the latency of {load}"))? = time;
    Ok(())
}

/// A new import with the answers of an earlier one.
pub struct Carried {
    /// Its statements.
    pub lines: Vec<String>,
    /// A sentence for each answer that no longer applies.
    pub dropped: Vec<String>,
}

/// Copies the answers of an earlier design into the statements of a new import. Where that no longer guesses, it wins.
pub fn carry_over(earlier: &[&str], imported: &[&str]) -> Done<Carried> {
    let (earlier, mut tree) = (read(earlier)?, read(imported)?);
    let mut dropped = Vec::new();
    let mut attempt = |part: &Part, aspect: Aspect, edit: &dyn Fn(&mut Tree) -> Done| {
        let mut edited = tree.clone();
        match edit(&mut edited).and_then(|()| finish(&mut edited, false)) {
            Ok(_) => tree = edited,
            Err(reason) => {
                let (word, part) = (aspect.word(), title(part));
                dropped.push(format!("The answer about “{word}” of {part} is dropped. {reason}"));
            }
        }
    };

    for block in &earlier.blocks {
        let to = &block.name.text;
        for from in ruled_out(&block.settings).iter().filter(|from| !has_edge(&earlier, from, to)) {
            attempt(&Part::Edge(from.clone(), to.clone()), Aspect::Exists, &|tree| {
                if !has_edge(tree, from, to) {
                    return rule_out(tree, from, to);
                }
                // A correction of the import is newer than the answer.
                let is_restored = tree.edge_settings(from, to).find(CONFIRMED).is_some();
                if is_restored { Ok(()) } else { remove_call(tree, from, to) }
            });
        }
    }

    let blocks =
        earlier.blocks.iter().map(|block| (Part::Block(block.name.text.clone()), &block.settings));
    let edges = earlier
        .edges
        .iter()
        .map(|edge| (Part::Edge(edge.from.text.clone(), edge.to.text.clone()), &edge.settings));
    for (part, settings) in blocks.chain(edges) {
        for aspect in Aspects::of(settings, CONFIRMED).iter() {
            attempt(&part, aspect, &|tree| {
                let is_assumed = Aspects::of(settings_of(tree, &part)?, ASSUMED).has(aspect);
                confirm(settings_of(tree, &part)?, aspect)?;

                let before = printed(tree);
                copy_settings(settings, settings_of(tree, &part)?, aspect);
                copy_statements(&earlier, tree, &part, aspect)?;
                let agrees = is_assumed || printed(tree) == before;
                agrees.ok_or_else(|| "The import states another value".into())
            });
        }
    }
    Ok(Carried { lines: printed(&mut tree), dropped })
}

fn printed(tree: &mut Tree) -> Vec<String> {
    text::normalise(tree);
    print(tree)
}

fn copy_settings(earlier: &Settings, settings: &mut Settings, aspect: Aspect) {
    for key in keys(aspect) {
        settings.remove(key);
        settings.given.extend(earlier.written(key).cloned());
    }
}

/// Copies what an aspect has outside the settings of its part.
fn copy_statements(earlier: &Tree, tree: &mut Tree, part: &Part, aspect: Aspect) -> Done {
    let name = match part {
        Part::Block(name) => name,
        Part::Edge(from, to) => {
            let mode = calls::mode(earlier, from, to).filter(|_| aspect == Aspect::Call);
            return mode.map_or(Ok(()), |mode| calls::set(tree, from, to, mode));
        }
    };

    let (old, index) = (&earlier.blocks[find(earlier, name)?], find(tree, name)?);
    let new = &mut tree.blocks[index];
    match aspect {
        _ if new.kind != old.kind => return Err(format!("Its kind is now {}", new.kind.keyword())),
        Aspect::Replicas => {
            let marks = [ASSUMED, CONFIRMED].map(|key| Aspects::of(&old.settings, key));
            if marks.iter().any(|aspects| aspects.has(Aspect::Failover)) {
                assume_failover(tree, index)?;
            }
        }
        Aspect::Rate => new.arrivals = old.arrivals,
        Aspect::Promise => {
            let is_own = |promise: &Promise| load_of(promise) == Some(name);
            let place = tree.promises.iter().position(is_own).unwrap_or(tree.promises.len());
            tree.promises.retain(|promise| !is_own(promise));
            let own = earlier.promises.iter().filter(|promise| is_own(promise));
            tree.promises.splice(place..place, own.cloned());
        }
        Aspect::Times => {
            let is_work = |act: &Act| matches!(act, Act::Work(_));
            for operation in &mut new.operations {
                let same = old.operations.iter().filter(|old| old.name.text == operation.name.text);
                let mut work =
                    same.flat_map(|old| old.all_steps()).filter(|step| is_work(&step.act));
                each_step(&mut operation.steps, &mut |step| {
                    if is_work(&step.act)
                        && let Some(known) = work.next()
                    {
                        step.act = known.act.clone();
                    }
                });
            }
        }
        _ => {}
    }
    Ok(())
}

#[cfg(test)]
mod tests;
