//! Finds the containers that are members of one cluster.

use std::collections::BTreeMap;

use super::is_one_of;
use crate::graph::{Arrow, Graph, Meaning};
use crate::names::split;

/// Words for the role of a member.
const ROLES: &str =
    "master primary leader replica replicas slave secondary follower standby read write node";

/// Adds `Replicates` arrows between stores, caches or brokers of one product, which is their first alias, if one
/// names the other, or if their names differ only in a role. Brokers may also differ in a number: numbered databases
/// that do not know each other are more often separate ones.
pub fn join_clusters(graph: &mut Graph) {
    let product = |graph: &Graph, it: usize| {
        let component = &graph.components[it];
        component.aliases.first().filter(|_| component.guess.kind.is_passive()).cloned()
    };
    let (mut firsts, mut pairs) = (BTreeMap::new(), Vec::new());
    for at in 0..graph.components.len() {
        let Some(product) = product(graph, at) else { continue };
        let words = split(&graph.components[at].label);
        let unnumbered =
            |it: &String| it.trim_end_matches(|c: char| c.is_ascii_digit()).to_string();
        let plain: Vec<String> = words.iter().map(unnumbered).collect();
        let has_role = plain.iter().any(|it| is_one_of(it, ROLES));
        let is_numbered_apart =
            !has_role && !is_one_of(&product, "kafka redpanda rabbitmq nats etcd cassandra");
        let words = if is_numbered_apart { words } else { plain };
        let stem: String = words.into_iter().filter(|it| !is_one_of(it, ROLES)).collect();
        pairs.push((*firsts.entry((product, stem)).or_insert(at), at));
    }
    for Arrow { from, to, .. } in &graph.arrows {
        if product(graph, *from).is_some() && product(graph, *from) == product(graph, *to) {
            pairs.push((*to, *from));
        }
    }
    // Each cluster is joined to its first member.
    let mut first: Vec<usize> = (0..graph.components.len()).collect();
    for (a, b) in pairs {
        let (kept, joined) = (first[a].min(first[b]), first[a].max(first[b]));
        first.iter_mut().filter(|it| **it == joined).for_each(|it| *it = kept);
    }
    graph.arrows.retain(|it| it.from == it.to || first[it.from] != first[it.to]);
    for (member, first) in first.into_iter().enumerate().filter(|(member, first)| member != first) {
        graph.connect(Arrow::new(first, member, Meaning::Replicates));
    }
}
