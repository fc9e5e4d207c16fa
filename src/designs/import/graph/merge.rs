//! Merges the graphs of several files. Components are the same if their names are.

use std::collections::{BTreeMap, BTreeSet};

use language::assumptions::Aspect;
use language::keys;

use super::{Act, Component, Graph, Operation, Target};
use crate::gather::Gather;
use crate::kind::Kind;
use crate::names::key;

/// One graph of several. Where two disagree, the earlier one counts.
pub fn merge(graphs: Vec<Graph>) -> Graph {
    graphs.into_iter().reduce(absorb).unwrap_or_default()
}

fn absorb(mut graph: Graph, mut other: Graph) -> Graph {
    let same = matches(&graph.components, &other.components);
    let offset = graph.components.len();
    // Two names for the zones of one system would put its parts into distant regions.
    if !graph.regions.is_empty() && !other.regions.is_empty() && other.network.is_some() {
        other.regions.clear();
        other
            .components
            .iter_mut()
            .for_each(|part| part.settings.retain(|setting| !setting.is(keys::ZONE)));
        graph.remark("The zones of the trace are left out, because another file has zones".into());
    }
    other.redirect(|it| Target { component: it.component + offset, ..it }, |it| it + offset);
    graph.components.append(&mut other.components);
    // The other's components stay at the end until their operations have moved.
    let mut index: Vec<usize> = (0..offset).collect();
    let mut count = offset;
    for (at, same) in (offset..).zip(&same) {
        index.push(same.unwrap_or(count));
        match *same {
            Some(known) => {
                graph.move_operations(at, known);
                let component = graph.components[at].clone();
                combine(&mut graph.components[known], component);
            }
            None => count += 1,
        }
    }
    let added = graph.components.split_off(offset).into_iter().zip(&same);
    graph.components.extend(added.filter(|(_, same)| same.is_none()).map(|(it, _)| it));
    graph.redirect(|it| Target { component: index[it.component], ..it }, |it| index[it]);
    for mut arrow in other.arrows {
        (arrow.from, arrow.to) = (index[offset + arrow.from], index[offset + arrow.to]);
        graph.connect(arrow);
    }
    for ((from, to), keys) in other.mentions {
        keys.iter().for_each(|key| graph.mention(index[offset + from], index[offset + to], key));
    }
    graph.ignored_settings.append(&mut other.ignored_settings);
    pass_gateways(&mut graph);
    if !graph.regions.is_empty() && other.network.is_some() {
        graph.remark("A call to another zone takes 1 ms longer than in the trace".into());
    }
    if same.iter().all(Option::is_none) {
        graph.remark("The files have no name in common, so their parts are not connected".into());
    }
    other.remarks.into_iter().for_each(|remark| graph.remark(remark));
    other.regions.retain(|(name, _)| graph.regions.iter().all(|(known, _)| known != name));
    graph.regions.append(&mut other.regions);
    graph.network = graph.network.or(other.network);
    graph.diagram = graph.diagram.or(other.diagram);
    graph.diagrams.append(&mut other.diagrams);
    graph.profiles.append(&mut other.profiles);
    graph.is_too_large |= other.is_too_large;
    graph
}

/// For each of the others, the known component with its name, or else the only one with one of its aliases. Several
/// services can be one known component only under its aliases, as the versions behind a Kubernetes Service are.
fn matches(known: &[Component], others: &[Component]) -> Vec<Option<usize>> {
    let (mut same, mut is_taken) = (vec![None; others.len()], vec![false; known.len()]);
    let keys = |it: &Component, with_aliases: bool| -> BTreeSet<String> {
        let aliases = it.aliases.iter().filter(|_| with_aliases);
        aliases.chain([&it.title()]).map(|it| key(it)).filter(|it| !it.is_empty()).gather()
    };
    // A name says more than an alias, which may be a product that several components have.
    let passes = [
        (false, false, false),
        (true, false, false),
        (false, true, false),
        (true, true, false),
        (true, false, true),
    ];
    for (known_aliases, other_aliases, may_share) in passes {
        let known: Vec<_> = known.iter().map(|it| keys(it, known_aliases)).collect();
        for (at, other) in others.iter().enumerate() {
            if same[at].is_some() || may_share && !other.guess.kind.is_service() {
                continue;
            }
            let keys = keys(other, other_aliases);
            let fits = |it: &usize| (may_share || !is_taken[*it]) && !known[*it].is_disjoint(&keys);
            if let [only] = Vec::from_iter((0..known.len()).filter(fits))[..] {
                (same[at], is_taken[only]) = (Some(only), true);
            }
        }
    }
    same
}

/// Leads the measured requests of loads through the gateway that is before their service, if the trace lacks it.
fn pass_gateways(graph: &mut Graph) {
    let is_gateway =
        |it: &Component| it.guess.kind == Kind::Router && it.is_exposed && it.operations.is_empty();
    let entries = graph.arrows.iter().filter(|it| is_gateway(&graph.components[it.from]));
    let gateways: BTreeMap<usize, usize> = entries.rev().map(|it| (it.to, it.from)).gather();
    for load in graph.of_kind(Kind::Load) {
        let mut requests = std::mem::take(&mut graph.components[load].operations);
        for request in &mut requests {
            request.retain_calls(|call| {
                let gateway = gateways.get(&call.target.component);
                if let Some(gateway) = gateway.filter(|_| graph[call.target].is_measured) {
                    let service = graph.title(call.target.component);
                    let name = format!("{service} {}", graph[call.target].name);
                    let route = graph.operation(*gateway, &name);
                    graph[route].steps = vec![Act::Call(vec![*call]).into()];
                    graph[route].is_measured = true;
                    *call = route.into();
                }
                true
            });
        }
        graph.components[load].operations = requests;
    }
}

fn combine(known: &mut Component, mut other: Component) {
    // What has been seen to make calls is a service, whatever its image or its address suggested.
    let makes_calls =
        |it: &Operation| it.is_measured && it.steps.iter().any(|it| !it.calls().is_empty());
    let is_seen = known.operations.iter().any(|it| it.is_measured);
    let is_refuted = match known.guess.kind {
        Kind::Omitted => is_seen,
        Kind::Load => is_seen && other.guess.kind.is_service(),
        Kind::External => other.guess.kind != Kind::External && is_seen,
        kind => {
            kind.is_passive()
                && other.guess.kind.is_service()
                && known.operations.iter().any(makes_calls)
        }
    };
    // A trace takes each router for a service, and each server without spans for an external dependency.
    let says_less = other.guess.kind == Kind::External && !other.guess.is_stated
        || known.guess.kind.is_service() && other.guess.kind == Kind::Service;
    let says_more = known.guess.why.is_empty() || other.guess.is_stated && !known.guess.is_stated;
    let product = known.product().or(other.product());
    if is_refuted || says_more && !says_less {
        known.guess = other.guess;
    }
    known.guess.product = product;
    known.program = known.program.take().or(other.program);
    known.aliases.append(&mut other.aliases);
    known.notes.append(&mut other.notes);
    known.places.extend(&other.places);
    known.settings.append(&mut other.settings);
    // A value that another file overrules is no longer the stated one.
    if other.replicas.is_some() && known.replicas.unwrap_or(1) != other.replicas.unwrap_or(1) {
        let overruled =
            if known.replicas.is_some() { &mut other.stated } else { &mut known.stated };
        overruled.set(Aspect::Replicas, false);
    } else if other.replicas.is_none() && known.replicas > Some(1) {
        other.stated.set(Aspect::Replicas, false);
    }
    if known.period.is_some() || known.rate.is_some() {
        other.stated.set(Aspect::Rate, false);
    }
    known.stated.extend(other.stated);
    known.replicas = known.replicas.or(other.replicas);
    known.autoscale = known.autoscale.or(other.autoscale);
    known.period = known.period.or(other.period);
    known.rate = known.rate.or(other.rate);
    known.is_exposed |= other.is_exposed;
    known.is_outside_regions |= other.is_outside_regions;
    if known.inbound.is_empty() {
        known.inbound = other.inbound;
    }
}
