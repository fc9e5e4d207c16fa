//! Folds components that are one block: the replicas of a store, the servers behind a load balancer, and a topic
//! with its queues.

use std::collections::BTreeSet;

use language::assumptions::Aspect;
use language::keys;

use super::account::Account;
use super::loads::spread;
use super::steps::is_dead_letter;
use crate::gather::Gather;
use crate::graph::{Arrow, Component, Graph, Meaning};
use crate::kind::{Basis, Kind};
use crate::names::{Names, has_word_prefix, stem};
use crate::words::has_word;

/// Decides what the replicated caches and the orchestrators of a diagram become.
pub fn find_roles(graph: &mut Graph, account: &mut Account) {
    let copies =
        graph.arrows.iter().filter(|arrow| arrow.from != arrow.to && is_copy(graph, arrow));
    let replicated: BTreeSet<usize> = copies.flat_map(|arrow| [arrow.from, arrow.to]).gather();
    for &at in &replicated {
        let component = &mut graph.components[at];
        if component.guess.kind == Kind::Cache && is_only_drawn(component) {
            component.keep_replicas();
        }
    }
    for service in graph.of_kind(Kind::Service) {
        make_arbiter(graph, service, &replicated, account);
    }
}

/// Folds them, and moves their arrows to the block that stays.
pub fn fold(graph: &mut Graph, names: &mut Names) {
    let is_standby = standbys(graph);
    for at in 0..graph.arrows.len() {
        let Arrow { from, to, .. } = graph.arrows[at];
        if from != to && is_copy(graph, &graph.arrows[at]) {
            let is_read = graph.to(to).any(|arrow| {
                graph.kind(arrow.from).is_service() && !follows_failure(arrow, &is_standby)
            });
            if is_read && graph.kind(from) == Kind::Store {
                let primary = &mut graph.components[from];
                if primary.setting(keys::READS).is_none() {
                    primary.set(keys::READS, "any");
                    primary.note("guess: its replicas serve reads");
                }
            }

            let takes_over = graph.to(to).any(|arrow| follows_failure(arrow, &is_standby));
            if takes_over && graph.kind(from) == Kind::Store {
                promote_automatically(graph, from);
            }

            let replicas = [from, to].map(|end| graph.components[end].replicas);
            join(graph, from, to);
            if graph.kind(from) == Kind::Broker {
                let is_cluster = graph.arrows[at].meaning == Meaning::Replicates;
                let broker = &mut graph.components[from];
                match is_cluster {
                    true => broker.note_once("guess: its nodes copy each event"),
                    // A topic and its queues are no replicas of each other.
                    false => broker.replicas = replicas[0].max(replicas[1]),
                }
            }
        }
    }
    for router in 0..graph.components.len() {
        while let Some((stem, servers)) = servers(graph, router) {
            let is_stated = are_listed_copies(graph, router, &servers);
            servers[1..].iter().for_each(|server| join(graph, servers[0], *server));
            let first = &mut graph.components[servers[0]];
            first.stated.set(Aspect::Replicas, is_stated);
            let guess = if is_stated { "" } else { "guess: " };
            first.note(format!("{guess}{} and its siblings are replicas", first.title()));
            first.block_name = Some(names.choose(&[&stem]));
        }
    }
    let arrows = std::mem::take(&mut graph.arrows);
    arrows.into_iter().filter(|it| it.from != it.to).for_each(|arrow| graph.connect(arrow));
}

/// Whether neither a deployment nor the user says what a component is.
fn is_only_drawn(component: &Component) -> bool {
    component.program.is_none()
        && !component.is_in_cluster
        && component.guess.basis != Basis::Correction
}

/// Makes a service the arbiter of the replicated stores that it watches, if it only orchestrates their failovers.
fn make_arbiter(
    graph: &mut Graph,
    service: usize,
    replicated: &BTreeSet<usize>,
    account: &mut Account,
) {
    let title = graph.title(service);
    let own = Vec::from_iter(graph.at(service));
    let others = Vec::from_iter(
        own.iter()
            .map(|arrow| if arrow.from == service { arrow.to } else { arrow.from })
            .chain(graph.used_by(service)),
    );
    let mut stores = others.clone();
    stores.retain(|at| {
        graph.kind(*at) == Kind::Store
            && (replicated.contains(at) || graph.components[*at].replicas > Some(1))
    });

    let component = &graph.components[service];
    let orchestrates = has_word(&title, "failover sentinel patroni repmgr arbiter witness")
        || own.iter().any(|arrow| has_word(&arrow.label, "promote promotion"));
    let has_callers =
        graph.to(service).any(|arrow| matches!(graph.kind(arrow.from), Kind::Load | Kind::Router))
            || graph.blocks().iter().any(|other| graph.used_by(*other).contains(&service));
    let Some(&first) = stores.first() else { return };
    let is_manual = own.iter().any(|arrow| has_word_prefix(&arrow.label, "manual"));
    if !orchestrates || has_callers || is_manual || !is_only_drawn(component) {
        return;
    }

    graph.arrows.retain(|arrow| ![arrow.from, arrow.to].contains(&service));
    let sources = Vec::from_iter(
        graph
            .arrows
            .iter()
            .filter(|arrow| stores.contains(&arrow.to) && is_copy(graph, arrow))
            .map(|arrow| arrow.from),
    );
    for store in stores.into_iter().chain(sources) {
        promote_automatically(graph, store);
        let name = format!("\"{}\"", title.replace('"', "'"));
        graph.components[store].set(keys::ARBITER, name);
    }
    for other in others {
        let reason = "an arbiter only decides which replica is the primary";
        account.explain(service, other, reason);
        account.explain(other, service, reason);
    }
    let arbiter = &mut graph.components[service];
    arbiter.operations.clear();
    (arbiter.part_of, arbiter.guess.why) = (Some(first), "it is the arbiter of a store".into());
}

/// For each component, whether only a failover leads requests there.
fn standbys(graph: &Graph) -> Vec<bool> {
    let mut callees = vec![Vec::new(); graph.components.len()];
    let mut entries = Vec::new();
    for arrow in graph.arrows.iter().filter(|arrow| !graph.kind(arrow.from).is_passive()) {
        let list =
            if arrow.standby_for.is_empty() { &mut callees[arrow.from] } else { &mut entries };
        list.push(arrow.to);
    }
    let is_behind = spread(&callees, &entries);
    let others = Vec::from_iter((0..callees.len()).filter(|other| !is_behind[*other]));
    spread(&callees, &others).into_iter().map(|is_active| !is_active).collect()
}

fn follows_failure(arrow: &Arrow, is_standby: &[bool]) -> bool {
    !arrow.standby_for.is_empty() || is_standby[arrow.from]
}

/// Lets the replica of a store take over by itself, unless the diagram says that its failover is manual.
fn promote_automatically(graph: &mut Graph, primary: usize) {
    let mut failovers = graph.arrows.iter().filter(|arrow| !arrow.standby_for.is_empty());
    let is_manual = failovers.any(|arrow| has_word_prefix(&arrow.label, "manual"));
    let primary = &mut graph.components[primary];
    if !is_manual && primary.setting(keys::PROMOTE).is_none() {
        primary.set(keys::PROMOTE, "any");
        // One of two replicas is no majority.
        primary.set(keys::ELECTION, "arbiter");
        primary.note("guess: the failover that is drawn is automatic");
    }
}

/// Whether some servers run the same program, and the configuration of a router names each.
fn are_listed_copies(graph: &Graph, router: usize, servers: &[usize]) -> bool {
    let Some(first) = &graph.components[servers[0]].program else { return false };
    servers.iter().all(|server| {
        let component = &graph.components[*server];
        component
            .program
            .as_ref()
            .is_some_and(|own| own.is_same(first) && own.command == first.command)
            && component.stated.has(Aspect::Replicas)
            && graph.has_address(router, *server)
    })
}

/// Whether the end of an arrow holds a copy of what its start has.
fn is_copy(graph: &Graph, arrow: &Arrow) -> bool {
    const COPIES: &str = "replica slave standby secondary follower mirror";
    match (graph.kind(arrow.from), graph.kind(arrow.to)) {
        (from, to) if from != to || from == Kind::Omitted => false,
        _ if arrow.meaning == Meaning::Replicates => true,
        (Kind::Broker, _) => {
            let texts = [&arrow.label, &graph.title(arrow.to)];
            arrow.meaning == Meaning::Unknown && !texts.iter().any(|it| is_dead_letter(it))
        }
        (Kind::Store | Kind::Cache, _) => [&arrow.label, &graph.components[arrow.to].label]
            .iter()
            .any(|text| has_word_prefix(text, COPIES)),
        _ => false,
    }
}

/// Several backends of a router that differ only in their number or letter, with the name that they share.
fn servers(graph: &Graph, router: usize) -> Option<(String, Vec<usize>)> {
    if graph.kind(router) != Kind::Router {
        return None;
    }
    let balances =
        has_word_prefix(&graph.components[router].label, "balanc loadbal lb elb alb nlb haproxy");
    let backends: BTreeSet<usize> = graph.from(router).map(|it| it.to).gather();
    let signature = |it: usize| {
        let component = &graph.components[it];
        let stem = stem(&component.name)?;
        // Behind a gateway, Service A and Service B are different ones.
        let is_numbered = component.name.ends_with(|c: char| c.is_ascii_digit());
        let is_alike = balances || is_numbered && !stem.contains("service");
        let uses: BTreeSet<usize> = graph.from(it).map(|it| it.to).gather();
        let is_plain = component.operations.is_empty() && component.block_name.is_none();
        // As a replica of the active servers, a standby would get its share of their requests.
        let is_standby = graph.to(it).any(|arrow| !arrow.standby_for.is_empty());
        (it != router && is_alike && is_plain && graph.kind(it).is_service())
            .then_some((stem, uses, is_standby))
    };
    let signed: Vec<_> = backends.iter().filter_map(|it| Some((*it, signature(*it)?))).collect();
    signed.iter().find_map(|(_, wanted)| {
        let alike: Vec<usize> = signed.iter().filter(|it| it.1 == *wanted).map(|it| it.0).collect();
        (alike.len() > 1).then(|| (wanted.0.into(), alike))
    })
}

/// Makes a component a part of another's block.
fn join(graph: &mut Graph, whole: usize, part: usize) {
    graph.move_operations(part, whole);
    // The nodes of a block take its regions and zones in turn.
    for key in [keys::REGION, keys::ZONE] {
        let place =
            |it: usize| graph.components[it].settings.iter().position(|setting| setting.is(key));
        if let (Some(known), Some(other)) = (place(whole), place(part)) {
            let other = format!(",{}", graph.components[part].settings[other].value);
            graph.components[whole].settings[known].value += &other;
        }
    }
    for component in &mut graph.components {
        component.part_of = component.part_of.map(|it| if it == part { whole } else { it });
    }
    for Arrow { from, to, standby_for, .. } in &mut graph.arrows {
        for end in [from, to].into_iter().chain(standby_for) {
            *end = if *end == part { whole } else { *end };
        }
    }
    let why = format!("it is one block with {}", graph.title(whole));
    let doubt = graph.components[part].no_replica_note();
    graph.components[whole].notes.retain(|note| *note != doubt);
    let part = &mut graph.components[part];
    (part.part_of, part.guess.why) = (Some(whole), why);
    let (replicas, is_exposed) = (part.replicas.unwrap_or(1), part.is_exposed);
    let whole = &mut graph.components[whole];
    whole.replicas = Some(whole.replicas.unwrap_or(1).saturating_add(replicas));
    whole.stated.set(Aspect::Replicas, false);
    whole.is_exposed |= is_exposed;
}
