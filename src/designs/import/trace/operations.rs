//! Groups requests into operations: by their names, and further where one name hides clearly different latencies.

use std::collections::{BTreeMap, BTreeSet};

use kernel::order::by_key;
use language::keys;

use super::fit::median;
use super::requests::Request;
use super::spans::Numbering;
use super::{MIN_SAMPLES, remark_on};
use crate::graph::{Graph, Operation, Setting, Target};
use crate::kind::Kind;

/// The most names of a component's operations; one more stands for the rest.
const MAX_NAMES: usize = 40;
/// The most operations of a component.
const MAX_OPERATIONS: usize = 58;
/// The most operations with one name.
const MAX_VARIANTS: usize = 6;
/// How many callers above a request are searched for a recursion.
const MAX_ANCESTORS: usize = 32;

/// The requests of an operation of the design.
pub struct Observed {
    pub target: Target,
    /// The same for all operations that were split from one name.
    pub family: usize,
    /// Those that give its steps and times.
    pub requests: Vec<usize>,
}

/// Items with the same key, in the order of the keys.
pub fn grouped(mut items: Vec<usize>, key: &dyn Fn(usize) -> u64) -> Vec<Vec<usize>> {
    by_key(&mut items, |it| key(*it));
    items.chunk_by(|a, b| key(*a) == key(*b)).map(<[usize]>::to_vec).collect()
}

/// Adds the operations to the graph, without steps, and tells each request which is its own.
pub fn add(graph: &mut Graph, requests: &mut [Request]) -> Vec<Observed> {
    let families = families(graph, requests);
    let mut names = vec![0; graph.components.len()];
    for (at, family) in families.iter().enumerate() {
        names[requests[family[0]].component] += 1;
        family.iter().for_each(|it| requests[*it].operation = at);
    }
    let (mut all, mut members, mut unfinished) = (Vec::new(), Vec::new(), BTreeSet::new());
    for (family, own) in families.into_iter().enumerate() {
        let Request { component, name, source, .. } = requests[own[0]];
        let kind = graph.kind(component);
        let room = MAX_OPERATIONS.saturating_sub(names[component]).min(MAX_VARIANTS - 1);
        // Requests that are cut off count for the rate, but have neither all their calls nor their time.
        let has_finished = own.iter().any(|it| !requests[*it].is_unfinished);
        let (cut, own): (Vec<usize>, Vec<usize>) =
            own.into_iter().partition(|it| has_finished && requests[*it].is_unfinished);
        members.push((all.len(), cut));
        if !has_finished {
            unfinished.insert(component);
        }
        let variants = match source.is_some() || kind == Kind::Load {
            true => vec![own],
            false => variants(requests, own, room),
        };
        names[component] += variants.len() - 1;
        for (nth, mut own) in variants.into_iter().enumerate() {
            let operations = &mut graph.components[component].operations;
            if nth > 0 && kind.is_passive() {
                let note = "its slower calls count as work of their callers";
                graph.components[component].note_once(note);
                members.push((all.len() - 1, own));
                continue;
            }
            let why = if nth > 0 { "slower requests with the same name" } else { "" };
            let target = Target { component, operation: operations.len() };
            let (name, why) = (name.into(), why.into());
            operations.push(Operation { name, why, is_measured: true, ..Operation::default() });
            members.push((all.len(), own.clone()));
            // The service's own spans know more than those of its callers.
            if own.iter().any(|it| !requests[*it].is_leaf) {
                own.retain(|it| !requests[*it].is_leaf);
            }
            all.push(Observed { target, family, requests: own });
        }
    }
    remark_on(
        graph,
        "Some times are too short, because the trace ends before the requests do",
        unfinished,
    );
    for (operation, own) in members {
        own.into_iter().for_each(|it| requests[it].operation = operation);
    }
    for Observed { target, requests: own, .. } in &all {
        let Request { name, source: Some((broker, group)), .. } = requests[own[0]] else {
            continue;
        };
        graph[*target].event = Some(graph.operation(broker, name));
        let service = crate::names::name(&graph.components[target.component].label);
        if let Some(group) = crate::names::name(group).filter(|it| Some(it) != service.as_ref()) {
            graph[*target].settings.push(Setting::new(keys::GROUP, group));
        }
    }
    share_events(graph, requests, &all);
    all
}

/// Puts consumers without a group into one if, together, they process each event once. Names the others that process
/// only some.
fn share_events(graph: &mut Graph, requests: &[Request], all: &[Observed]) {
    let mut counts = vec![0; all.len()];
    requests.iter().for_each(|it| counts[it.operation] += 1);
    let mut consumers: BTreeMap<Target, Vec<usize>> = BTreeMap::new();
    for (at, Observed { target, requests: own, .. }) in all.iter().enumerate() {
        if let (Some(event), Some((_, ""))) = (graph[*target].event, requests[own[0]].source) {
            consumers.entry(event).or_default().push(at);
        }
    }
    let mut partial = BTreeSet::new();
    for (event, published) in all.iter().map(|it| it.target).zip(&counts) {
        let Some(own) = consumers.get(&event) else { continue };
        let consumed: usize = own.iter().map(|it| counts[*it]).sum();
        let group = crate::names::name(&format!("{} consumers", graph[event].name));
        for at in own {
            let target = all[*at].target;
            if let Some(group) = group.clone().filter(|_| own.len() > 1 && consumed <= *published) {
                graph[target].settings.push(Setting::new(keys::GROUP, group));
                graph[target].why = "each event goes to only one of these services".into();
            } else if 5 * counts[*at] < 4 * published {
                partial.insert(target.component);
            }
        }
    }
    remark_on(graph, "These get every event here, but process only some in the trace", partial);
}

/// The requests of each name of each component.
fn families(graph: &mut Graph, requests: &mut [Request]) -> Vec<Vec<usize>> {
    let by_name = |requests: &[Request], graph: &Graph| {
        let mut names = Numbering::default();
        let mut keys = Vec::new();
        for request in requests {
            let Request { component, name, .. } = *request;
            // An operation cannot call itself, so each level of a recursion is another.
            let callers = std::iter::successors(request.caller, |it| requests[*it].caller);
            let is_same =
                |it: &usize| requests[*it].component == component && requests[*it].name == name;
            let level = callers.take(MAX_ANCESTORS).filter(is_same).count().min(MAX_VARIANTS);
            let level = if graph.kind(component).is_service() { level } else { 0 };
            let broker = request.source.map_or(0, |it| it.0 + 1);
            keys.push(names.of(&format!("{component} {broker} {level} {name}")) as u64);
        }
        grouped((0..requests.len()).collect(), &|it| keys[it])
    };
    let mut families = by_name(requests, graph);
    by_key(&mut families, |it| u64::MAX - it.len() as u64);
    let (mut counts, mut crowded) = (vec![0; graph.components.len()], BTreeSet::new());
    for family in &families {
        let component = requests[family[0]].component;
        counts[component] += 1;
        if counts[component] > MAX_NAMES {
            crowded.insert(component);
            family.iter().for_each(|it| requests[*it].name = "other");
        }
    }
    if crowded.is_empty() {
        by_key(&mut families, |it| it[0] as u64);
        return families;
    }
    let head =
        format!("The operation “other” stands for all but the {MAX_NAMES} most frequent ones of");
    remark_on(graph, &head, crowded);
    by_name(requests, graph)
}

/// Splits the requests of one name into at most `room` more parts, the fastest first. Requests stay together if they
/// have the same caller and, where several calls are optional, the same callees.
fn variants(requests: &[Request], own: Vec<usize>, room: usize) -> Vec<Vec<usize>> {
    let callees = |it: usize| {
        let bit = |to: usize| 1_u32 << (requests[to].operation % 32);
        requests[it].calls.iter().fold(0, |set, call| set | bit(call.to))
    };
    let always = own.iter().fold(u32::MAX, |set, it| set & callees(*it));
    let has_paths =
        own.len() >= MIN_SAMPLES && own.iter().any(|it| (callees(*it) & !always).count_ones() > 1);
    let mut keys = Vec::new();
    for it in &own {
        let caller = requests[*it].caller.map_or(0, |it| requests[it].operation as u64 + 1);
        keys.push(caller << 32 | if has_paths { callees(*it).into() } else { 0 });
    }
    let typical =
        |group: &[usize]| median(group.iter().map(|it| requests[own[*it]].took).collect());
    let mut groups: Vec<(u64, Vec<usize>)> = grouped((0..own.len()).collect(), &|it| keys[it])
        .into_iter()
        .map(|it| (typical(&it), it))
        .collect();
    by_key(&mut groups, |it| it.0);
    let (mut variants, mut limit) = (Vec::<Vec<usize>>::new(), 0);
    for (took, group) in groups {
        // A difference matters only if it is a noticeable part of the caller's latency.
        let callers = group.iter().filter_map(|it| Some(&requests[requests[own[*it]].caller?]));
        let slack = median(callers.map(|it| it.took / it.calls.len().max(1) as u64).collect()) / 8;
        let own_limit = took + slack.max(took / 3).max(100);
        if variants.is_empty() || took > limit && variants.len() <= room {
            variants.push(Vec::new());
            limit = own_limit;
        }
        limit = limit.min(own_limit);
        let last = variants.len() - 1;
        variants[last].extend(group.into_iter().map(|it| own[it]));
    }
    variants
}
