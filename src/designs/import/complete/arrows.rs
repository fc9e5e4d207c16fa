//! Turns arrows into calls, each from a client to what it uses.
//!
//! In diagrams an arrow may also show data flow or a response. Afterwards an arrow from a store leads to the broker
//! of its outbox, and one from a cache to its source.

use super::account::Account;
use crate::graph::{Arrow, Graph, Meaning};
use crate::kind::Kind;
use crate::names::{has_word_prefix, key};
use crate::roles::{find_consumers, forwards};

/// Reverses the arrows of data flow, drops those that cannot be calls, and adds those that a name implies.
pub fn make_calls(graph: &mut Graph, account: &mut Account) {
    let is_block: Vec<bool> = graph.components.iter().map(|it| it.is_block()).collect();
    graph.arrows.retain(|it| is_block[it.from] && is_block[it.to]);
    let mut calls = Vec::new();
    for (at, arrow) in graph.arrows.iter().enumerate() {
        match call(graph, arrow, &graph.arrows[..at]) {
            Ok(call) => calls.push(call),
            Err(reason) => account.explain(arrow.from, arrow.to, reason),
        }
    }
    for arrow in std::mem::take(&mut graph.arrows) {
        if graph.kind(arrow.from) == Kind::Store
            && graph.kind(arrow.to).is_service()
            && has_word_prefix(&arrow.label, "trigger notif cdc")
        {
            let store = graph.title(arrow.from);
            let note = format!("guess: writes to {store} do not start it, though an arrow says so");
            graph.components[arrow.to].note(note);
        }
    }
    calls.into_iter().for_each(|call| graph.connect(call));
    for component in graph.blocks().into_iter() {
        if graph.kind(component).is_passive() {
            find_owner(graph, component);
        }
        match graph.kind(component) {
            Kind::Broker => find_consumers(graph, component),
            Kind::Cache => reach_sources(graph, component),
            _ => {}
        }
    }
}

/// The call that an arrow stands for, or why there is none.
fn call(graph: &Graph, arrow: &Arrow, earlier: &[Arrow]) -> Result<Arrow, &'static str> {
    let Arrow { from, to, ref label, meaning, .. } = *arrow;
    let with = |meaning| Ok(Arrow { meaning, ..arrow.clone() });
    let reversed = |meaning, label: &str| {
        Ok(Arrow { from: to, to: from, meaning, label: label.into(), ..arrow.clone() })
    };
    let is_drawn = meaning == Meaning::Unknown;
    let is_back = is_drawn && earlier.iter().any(|it| (it.from, it.to) == (to, from));
    let is_at_edge = || {
        let is_front = |it: &Arrow| matches!(graph.kind(it.from), Kind::Load | Kind::Router);
        graph.to(from).next().is_some() && graph.to(from).all(|it| is_front(it) && it.from != to)
    };
    match (graph.kind(from), graph.kind(to)) {
        (Kind::Store | Kind::Cache, Kind::Load) if is_drawn => reversed(Meaning::Uses, "read"),
        (_, Kind::Load) => Err("a client is not called"),
        (kind, _) if kind.is_passive() && !is_drawn => {
            Err("stores, caches and brokers only respond")
        }
        (Kind::Cache, Kind::Store | Kind::External) if !is_back => with(Meaning::Uses),
        (Kind::Cache, kind) if kind.is_service() && is_at_edge() => with(Meaning::Uses),
        (Kind::Store, Kind::Cache) if !is_back => reversed(Meaning::Uses, ""),
        (Kind::Store | Kind::Cache, kind) if !kind.is_passive() => reversed(Meaning::Uses, "read"),
        (Kind::Store, Kind::Broker) => with(Meaning::Sends),
        (Kind::Broker, kind) if kind.is_service() => reversed(Meaning::Consumes, label),
        (Kind::Broker, _) => Err("only services consume events"),
        (Kind::Store | Kind::Cache, _) => Err("stores, caches and brokers only respond"),
        (Kind::External, kind) if kind.is_service() => {
            let notifies = has_word_prefix(label, "webhook callback notif");
            let guessed = |meaning, why: &str| {
                let why = if arrow.why.is_empty() { why } else { &arrow.why };
                Ok(Arrow { meaning, why: why.into(), ..arrow.clone() })
            };
            match meaning {
                _ if is_back && !notifies => Err("they are responses"),
                Meaning::Sends => with(meaning),
                _ if !notifies && forwards(graph, arrow) => {
                    guessed(Meaning::Uses, "it passes requests on, and waits for them")
                }
                _ => guessed(Meaning::Sends, "it only notifies, and does not wait"),
            }
        }
        _ if is_back && has_word_prefix(label, "respon return result repl ack ok 200") => {
            Err("they are responses")
        }
        (kind, Kind::Broker) if kind.is_service() && meaning == Meaning::Consumes => with(meaning),
        (kind, Kind::Broker) if kind.is_service() && meaning != Meaning::Sends => {
            match has_word_prefix(label, "consum subscri listen receiv poll pull dequeu") {
                true => with(Meaning::Consumes),
                false if has_word_prefix(label, "publish produc emit send push enqueu") => {
                    with(Meaning::Sends)
                }
                false => with(Meaning::Uses),
            }
        }
        _ if meaning == Meaning::Sends => with(meaning),
        _ => with(Meaning::Uses),
    }
}

/// Connects a store, cache or broker that nothing uses to the service whose name it has, or to the only service.
fn find_owner(graph: &mut Graph, unused: usize) {
    let is_in_step = || graph.blocks().iter().any(|it| graph.used_by(*it).contains(&unused));
    if graph.to(unused).next().is_some() || is_in_step() {
        return;
    }
    let services = graph.of_kind(Kind::Service);
    let title = graph.title(unused);
    // `order-db` belongs to `orders` as well as to `order-service`.
    let words = crate::names::split(&title);
    let parts =
        (0..words.len()).flat_map(|start| (start + 1..=words.len()).map(move |end| start..end));
    let singular = |text: &str| key(text).trim_end_matches('s').to_string();
    let parts: Vec<String> = parts.map(|range| singular(&words[range].concat())).collect();
    let named = services.iter().map(|it| (singular(&graph.title(*it)), *it));
    let named = named.filter(|(name, _)| parts.contains(name)).max_by_key(|(name, _)| name.len());
    let (owner, why) = match (named, &services[..]) {
        (Some((_, owner)), _) => (owner, format!("{title} has the name of this service")),
        (None, [only]) => (*only, format!("no other service can use {title}")),
        _ => return graph.remark(format!("Nothing says who uses {title}, so nothing does")),
    };
    graph.add_use(owner, unused, &why);
}

/// Those who use a cache also use what is behind it.
fn reach_sources(graph: &mut Graph, cache: usize) {
    let sources: Vec<usize> = graph.from(cache).map(|it| it.to).collect();
    let users: Vec<usize> = graph.to(cache).map(|it| it.from).collect();
    for (user, source) in users.iter().flat_map(|user| sources.iter().map(move |it| (*user, *it))) {
        if user != source && !graph.uses(user, source) {
            let label = if graph.kind(source) == Kind::Store { "read" } else { "" };
            graph.connect(Arrow { label: label.into(), ..Arrow::new(user, source, Meaning::Uses) });
        }
    }
}
