//! Cuts a graph to the limits of designs.

use kernel::action::Ppm;
use kernel::order::by_key;
use language::assumptions::Aspect;
use language::keys;
use language::limits::{BLOCKS, DEPTH, NODES, PARTS, REPLICAS, ROLES};

use super::costs::SPARE_OPERATIONS;
use super::loads::MAX_ADDED;
use crate::graph::{Act, Component, Graph, Step, Target};
use crate::kind::{Guess, Kind};

/// The maximum number of replicas of a block.
const MAX_REPLICAS: u16 = 100;

/// Leaves out the blocks that have no room: first those without connections, then the last ones.
pub fn cut_blocks(graph: &mut Graph) {
    let mut blocks = graph.blocks();
    by_key(&mut blocks, |it| {
        let has_arrows = graph.at(*it).next().is_some();
        (!has_arrows && graph.components[*it].operations.is_empty()).into()
    });
    for block in blocks.into_iter().skip(BLOCKS - MAX_ADDED) {
        let why = format!("a design has at most {BLOCKS} blocks, with its loads");
        graph.components[block].guess = Guess::stated(Kind::Omitted, why);
    }
}

/// Replaces the operations that have no room by the first of their block, and drops the steps that have none.
pub fn cut_operations(graph: &mut Graph) {
    const MOST: usize = PARTS - SPARE_OPERATIONS;
    for block in graph.blocks() {
        let title = graph.title(block);
        if graph.components[block].operations.len() > MOST {
            let lost = graph.components[block].operations.split_off(MOST);
            let lost: Vec<&str> = lost.iter().map(|it| it.name.as_str()).collect();
            graph.remark(format!(
                "{title} has room for {MOST} operations, and the first stands for these: {}",
                lost.join(", ")
            ));
            let is_lost = |it: Target| it.component == block && it.operation >= MOST;
            graph.redirect(
                |it| if is_lost(it) { Target { operation: 0, ..it } } else { it },
                |it| it,
            );
        }
    }
    for target in graph.blocks().into_iter().flat_map(|it| graph.targets(it)).collect::<Vec<_>>() {
        if !cut_steps(&mut graph[target].steps, &mut { PARTS }, 0) {
            let (title, name) = (graph.title(target.component), &graph[target].name);
            graph.remark(format!("{title} lacks some steps of {name}, because an operation has at most {PARTS}, nested {DEPTH} deep"));
        }
    }
    // A service consumes an event once.
    for component in &mut graph.components {
        let mut events = Vec::new();
        for operation in &mut component.operations {
            operation.event = operation.event.filter(|event| !events.contains(event));
            events.extend(operation.event);
        }
    }
}

/// Drops the steps for which the text has no room at some depth. Returns whether all fit.
fn cut_steps(steps: &mut Vec<Step>, room: &mut usize, depth: usize) -> bool {
    let mut all_fit = true;
    steps.retain_mut(|step| {
        let (own, levels) = match &step.act {
            Act::Choose(branches) => (branches.len() - 1, branches.len() - 1),
            // With its variable.
            Act::Try { on_success, .. } if !on_success.is_empty() => (4, 1),
            Act::Try { .. } => (1, 1),
            _ => (1, 0),
        };
        let bodies = step.bodies().len();
        let mut heads = usize::from(step.times > 1) + usize::from(step.is_optional);
        heads += usize::from(heads + bodies > 0 && step.share != Ppm::ONE);

        // Each body needs room for a step, if only for `skip`.
        let left = room.checked_sub(own + heads + bodies);
        let depth = depth + heads + levels;
        if left.is_none() || depth > DEPTH {
            *room = if left.is_none() { 0 } else { *room };
            all_fit = false;
            return false;
        }
        *room = left.unwrap_or(0);
        for body in step.bodies_mut() {
            *room += 1;
            all_fit &= cut_steps(body, room, depth);
            *room = room.saturating_sub(body.is_empty().into());
        }
        true
    });
    all_fit
}

/// Reduces the largest blocks until the design has room for all nodes.
pub fn cut_replicas(graph: &mut Graph) {
    let blocks = graph.blocks();
    let mut autoscalers = ROLES - blocks.len();
    for block in &blocks {
        let component = &mut graph.components[*block];
        component.autoscale = component.autoscale.filter(|_| component.guess.kind.is_service());
        if component.autoscale.is_some() && autoscalers == 0 {
            component.autoscale = None;
            component
                .settings
                .retain(|setting| !setting.is(keys::SIGNAL) && !setting.is(keys::COOLDOWN));
            component.note("the design has no room for its autoscaler");
        }
        autoscalers -= usize::from(component.autoscale.is_some());
    }
    let wanted =
        |it: &Component| it.replicas.unwrap_or(1).max(it.autoscale.map_or(1, |it| it.most));
    let allowed = |it: &Component, most: u16| match it.guess.kind {
        Kind::Load => 1,
        Kind::Store | Kind::Broker => wanted(it).min(most).min(REPLICAS),
        _ => wanted(it).min(most),
    };
    let nodes = |most: u16| -> usize {
        let all = blocks.iter().map(|it| &graph.components[*it]);
        all.map(|it| usize::from(allowed(it, most)) + usize::from(it.autoscale.is_some())).sum()
    };
    let most = (1..=MAX_REPLICAS).rfind(|most| nodes(*most) <= NODES).unwrap_or(1);
    let mut reduced = Vec::new();
    for block in blocks {
        let component = &mut graph.components[block];
        let (wanted, allowed) = (wanted(component), allowed(component, most));
        let mut replicas = component.replicas.unwrap_or(1).clamp(1, allowed);
        if let Some(it) = &mut component.autoscale {
            it.most = it.most.clamp(1, allowed);
            it.least = it.least.clamp(1, it.most);
            replicas = replicas.clamp(it.least, it.most);
        }
        component.replicas = Some(replicas);
        if allowed < wanted || component.guess.kind == Kind::Cache && wanted > 1 {
            component.stated.set(Aspect::Replicas, false);
        }
        let has_promotion = component.setting(keys::PROMOTE).is_some();
        if component.guess.kind == Kind::Store && replicas == 2 && !has_promotion {
            component.set(keys::PROMOTE, "manual");
            component.note("guess: no automatic failover, which needs election=arbiter");
        }
        match component.guess.kind {
            Kind::Cache if allowed == wanted && wanted > 1 => {
                component.note("its nodes are shards here, because a cache has no replicas");
            }
            _ if allowed == wanted => {}
            Kind::Load => component.note(format!("one node stands for its {wanted}")),
            _ => reduced.push(format!("{} has {allowed} of {wanted}", component.title())),
        }
    }
    if !reduced.is_empty() {
        graph.remark(format!(
            "An import has at most {NODES} nodes, {MAX_REPLICAS} replicas of a service and {REPLICAS} of a store or a broker: {}",
            reduced.join(", ")
        ));
    }
}
