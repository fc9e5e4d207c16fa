//! Puts a load balancer between a service and its callers, and takes it out again.

use super::operations::{call_operation, called_operation, unused_operation};
use super::remove::IsCut;
use super::{Done, forms, graph, mix};
use crate::keys::{self, key_name::*};
use crate::text::settings::{Setting, Value};
use crate::text::tables::{Traffic, edge_prerequisite};
use crate::text::tree::{Block, Call, Comments, Edge, Kind, Request, Tree};
use crate::text::walk::each_step;

/// The settings of an edge that concern the service itself, and so belong behind its balancer. Those that need one of
/// them go with it.
const OF_BACKENDS: [&str; 9] =
    [BALANCE, ROUTE, CHECK, PROBE, EJECT, PANIC, ALL_UNHEALTHY, SLOW_START, IDEMPOTENT];

/// Makes a new balancer take the calls of a service.
pub fn put_in_front(tree: &mut Tree, balancer: usize, service: usize) -> Done {
    let service = tree.blocks[service].name.clone();
    let name = tree.blocks[balancer].name.clone();

    // A second balancer goes behind the first.
    for block in &mut tree.blocks {
        let Some(Value::Names(backends)) = block.settings.value_mut(TO) else { continue };
        let replaced = backends.iter_mut().filter(|backend| backend.text == service.text);
        replaced.for_each(|backend| *backend = name.clone());
    }
    add_backend(&mut tree.blocks[balancer], &service.text)?;
    redirect(tree, &service.text, |call| call.block = name.clone());

    let edges = graph::edges(tree);
    let mut settings = tree.edge_settings(&name.text, &service.text);
    let mut added = Vec::new();
    for edge in tree.edges.iter().filter(|edge| edge.to.text == service.text) {
        if edges.contains(&(edge.from.text.clone(), name.text.clone())) {
            let mut edge = Edge { to: name.clone(), ..edge.clone() };
            for setting in edge.settings.given.extract_if(.., |setting| is_of_backends(setting)) {
                settings.remove(setting.spec.about.key);
                settings.given.push(setting);
            }
            added.push(edge);
        }
    }
    added.push(Edge { from: name, to: service, settings, comments: Comments::default() });
    tree.edges.append(&mut added);
    graph::prune_edges(tree);
    Ok(())
}

/// Gives a balancer another backend. If an earlier one has its operation, the two share that traffic. Otherwise, one that
/// nothing called gets a new kind of request from the loads that call the balancer.
pub fn connect(tree: &mut Tree, balancer: usize, backend: usize) -> Done {
    let [name, backend_name] = [balancer, backend].map(|index| tree.blocks[index].name.clone());
    let is_new = tree.blocks[backend].operations.is_empty();
    let mut operation = called_operation(tree, backend);
    let was_idle = graph::callers(tree, backend).is_empty();

    let is_served = tree.backend_for(&tree.blocks[balancer], &operation).is_some();
    if is_served && !is_new {
        let balancer = &mut tree.blocks[balancer];
        if balancer.settings.choice(keys::TRAFFIC) == Traffic::First {
            forms::assign(&mut balancer.settings, TRAFFIC, Traffic::Shared.word())?;
        }
        return add_backend(balancer, &backend_name.text);
    }

    // Requests are routed by the name of their operation.
    if is_served && let Some(unused) = unused_operation(tree, backend) {
        unused.name = backend_name.clone();
        operation.clone_from(&backend_name.text);
    }
    add_backend(&mut tree.blocks[balancer], &backend_name.text)?;

    for caller in graph::callers(tree, balancer) {
        if was_idle && tree.blocks[caller].kind == Kind::Load {
            mix::add(&mut tree.blocks[caller], call_operation(&name, &operation))?;
        }
    }
    Ok(())
}

/// Sends the calls that a block makes to the backends of a balancer through that, and says whether there are any.
pub fn route_through(tree: &mut Tree, caller: usize, balancer: usize) -> bool {
    let mut operations = tree.blocks[caller].operations.clone();
    let balancer = &tree.blocks[balancer];
    let mut is_routed = false;

    for operation in &mut operations {
        each_step(&mut operation.steps, &mut |step| {
            for request in step.act.requests_mut() {
                if let Request::Operation(call) = request
                    && let Some(backend) = tree.backend_for(balancer, &call.operation.text)
                    && backend.text == call.block.text
                {
                    call.block = balancer.name.clone();
                    is_routed = true;
                }
            }
        });
    }

    tree.blocks[caller].operations = operations;
    graph::prune_edges(tree);
    is_routed
}

/// Makes the callers of a block call its backends, if it has any.
pub fn bypass(tree: &mut Tree, balancer: usize) {
    let before = tree.clone();
    let balancer = &before.blocks[balancer];
    let name = &balancer.name.text;
    redirect(tree, name, |call| {
        if let Some(backend) = before.backend_for(balancer, &call.operation.text) {
            call.block = backend;
        }
    });

    let edges = graph::edges(&before);
    let callers =
        edges.iter().filter(|(_, to)| to == name).filter_map(|(from, _)| before.block(from));
    for Block { name: caller, .. } in callers {
        for backend in balancer.backends() {
            if edges.contains(&(caller.text.clone(), backend.text.clone())) {
                continue;
            }
            let mut settings = before.edge_settings(&caller.text, name);
            let behind = before.edge_settings(name, &backend.text);
            // What overrides the balancer's profile means nothing without it.
            let stands_alone = |setting: &&Setting| {
                edge_prerequisite(setting.spec.about.key)
                    .is_none_or(|key| behind.chosen(key).is_some())
            };
            settings.given.retain(|setting| !is_of_backends(setting));
            settings.given.extend(
                behind
                    .given
                    .iter()
                    .filter(|setting| is_of_backends(setting))
                    .filter(stands_alone)
                    .cloned(),
            );

            let comments = before
                .edge(&caller.text, name)
                .map(|edge| edge.comments.clone())
                .unwrap_or_default();
            tree.edges.push(Edge { from: caller.clone(), to: backend, settings, comments });
        }
    }
}

pub fn add_backend(balancer: &mut Block, backend: &str) -> Done {
    let names = balancer.backends().into_iter().map(|name| name.text).chain([backend.into()]);
    forms::assign(&mut balancer.settings, TO, &graph::distinct(names).join(","))
}

/// Removes the backends of a block whose edges are cut. One has to stay.
pub fn cut_backends(block: &mut Block, is_cut: &IsCut) -> Done {
    let name = &block.name.text;
    let Some(Value::Names(backends)) = block.settings.value_mut(TO) else { return Ok(()) };
    backends.retain(|backend| !is_cut(name, &backend.text));
    if backends.is_empty() {
        return Err(format!(
            "{name} would have no backend: remove it first, or connect it to another service"
        ));
    }
    Ok(())
}

fn is_of_backends(setting: &Setting) -> bool {
    let key = setting.spec.about.key;
    OF_BACKENDS.contains(&edge_prerequisite(key).unwrap_or(key))
}

/// Changes all calls of a block, other than broadcasts.
fn redirect(tree: &mut Tree, block: &str, change: impl Fn(&mut Call)) {
    tree.each_step(&mut |step| {
        for request in step.act.requests_mut() {
            if let Request::Operation(call) = request
                && call.block.text == block
            {
                change(call);
            }
        }
    });
}
