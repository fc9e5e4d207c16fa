//! Marks as guesses what a diagram leaves open: kinds without a clue, a router's choice, and possible replicas.

use std::collections::{BTreeMap, BTreeSet};

use crate::graph::{Arrow, Graph, Meaning};
use crate::kind::{Guess, Kind, NO_CLUE};
use crate::names::{has_word_prefix, is_one_of, split};
use crate::roles::EQUAL_SHARES;
use crate::words::{self, has_word};

/// Links a store or a cache that is called a replica to the only other one with its name.
pub fn link_replicas(graph: &mut Graph) {
    find_kinds_of_roles(graph);
    let mut families: BTreeMap<String, [Vec<usize>; 2]> = BTreeMap::new();
    for (at, component) in graph.components.iter().enumerate() {
        if matches!(graph.kind(at), Kind::Store | Kind::Cache) {
            let title = component.title();
            let name = family(&title).unwrap_or_else(|| split(&title).concat());
            let name = if is_one_of(&name, "db database") { String::new() } else { name };
            let is_replica = has_word(&title, "replica standby secondary");
            families.entry(name).or_default()[usize::from(is_replica)].push(at);
        }
    }
    for [primaries, replicas] in families.into_values() {
        let [primary] = primaries[..] else { continue };
        for replica in replicas {
            let is_fed = graph.to(replica).any(|it| graph.kind(it.from).is_passive());
            if !is_fed && graph.kind(primary) == graph.kind(replica) {
                let note = format!("guess: {} is its replica", graph.title(replica));
                graph.components[primary].note(note);
                graph.connect(Arrow::new(primary, replica, Meaning::Replicates));
            }
        }
    }
}

/// A node that is called only `Primary` or `Read Replica 1` has the kind of what it is copied from or to.
fn find_kinds_of_roles(graph: &mut Graph) {
    for at in 0..graph.components.len() {
        let title = graph.title(at);
        let is_role = has_word(&title, "primary master replica standby secondary slave")
            && family(&title).is_some_and(|rest| rest.is_empty());
        let sources = graph.to(at).map(|arrow| graph.kind(arrow.from));
        let source = sources.into_iter().find(|kind| matches!(kind, Kind::Store | Kind::Cache));
        let is_copied = has_word(&title, "read")
            || graph.at(at).any(|arrow| has_word_prefix(&arrow.label, "replicat"));
        let kind = source.or(is_copied.then_some(Kind::Store));
        if let Some(kind) =
            kind.filter(|_| is_role && graph.components[at].guess == Guess::default())
        {
            graph.components[at].guess = Guess::new(kind, format!("it is called {title}"));
        }
    }
}

/// Adds notes to the components.
pub fn note(graph: &mut Graph) {
    let mut callees = vec![BTreeSet::new(); graph.components.len()];
    for arrow in &graph.arrows {
        callees[arrow.from].insert(arrow.to);
    }
    let mut firsts = BTreeMap::new();
    for (at, callees) in callees.iter().enumerate() {
        let (kind, title) = (graph.kind(at), graph.title(at));
        let backends = callees.iter().filter(|it| graph.kind(**it).is_service()).count();
        let first = family(&title).map(|it| *firsts.entry(it).or_insert(at));
        let sibling = first.filter(|it| *it != at && graph.kind(*it) == kind);
        let doubt = sibling.map(|sibling| graph.components[sibling].no_replica_note());
        let component = &mut graph.components[at];
        if component.guess == Guess::default() && words::guess(&title).is_none() {
            component.note(NO_CLUE);
        }
        if component.guess == Guess::default() && callees.is_empty() && title.ends_with(" API") {
            component.note("guess: it is part of the system, and not external");
        }
        if kind == Kind::Router && backends > 1 {
            component.note(EQUAL_SHARES);
        }
        component.notes.extend(doubt.filter(|_| !matches!(kind, Kind::Load | Kind::Omitted)));
    }
}

/// A title without its number or its role, if it has one: `worker 1`, `worker N`, `DB primary`.
fn family(title: &str) -> Option<String> {
    let words = split(title);
    let is_mark = |it: &&String| {
        it.parse::<u8>().is_ok()
            || has_word(it, "n m primary master replica standby secondary slave read")
    };
    let rest: Vec<&str> = words.iter().filter(|it| !is_mark(it)).map(|it| &**it).collect();
    (rest.len() < words.len()).then(|| rest.concat())
}
