//! Gives stores, caches, brokers and proxies the profiles of their products, as `like=postgres` does.

use language::keys;

use crate::graph::{Component, Graph};
use crate::kind::Kind;
use crate::words::has_word;

/// The products that have a profile of their name.
const PROFILES: [(Kind, &str); 8] = [
    (Kind::Store, "postgres"),
    (Kind::Store, "mysql"),
    (Kind::Cache, "redis"),
    (Kind::Cache, "memcached"),
    (Kind::Broker, "kafka"),
    (Kind::Broker, "rabbitmq"),
    (Kind::Broker, "sqs"),
    (Kind::Broker, "redis"),
];
/// The proxies that have one.
const PROXIES: [&str; 2] = ["nginx", "haproxy"];
/// Distributions and hosted services whose failover and limits are not those of the plain server.
const MANAGED: &str = "patroni spilo repmgr crunchy ha xtradb rds aurora cloudsql azure";

/// Sets the profiles. Settings that a file states take precedence over them.
pub fn set_profiles(graph: &mut Graph) {
    for router in graph.of_kind(Kind::Router) {
        let Some(product) = plain_proxy(graph, router) else { continue };
        graph.components[router].set(keys::LIKE, product);
    }

    for block in graph.blocks() {
        let component = &mut graph.components[block];
        let is_own = |(kind, product): &&(Kind, &str)| {
            *kind == component.guess.kind && component.product() == Some(product)
        };
        let Some((kind, product)) = PROFILES.iter().find(is_own) else { continue };
        // What a deployed Redis keeps of a queue depends on its configuration.
        let is_deployed = *product == "redis" && component.program.is_some();
        if *kind == Kind::Store && is_managed(component) || *kind == Kind::Broker && is_deployed {
            continue;
        }

        component.set(keys::LIKE, product);
    }
}

/// The product of a proxy that chooses among a fixed list of HTTP servers, as its profile has it. In Kubernetes, a
/// Service or a controller keeps that list.
fn plain_proxy(graph: &Graph, router: usize) -> Option<&'static str> {
    let component = &graph.components[router];
    let is_plain = !component.is_in_cluster
        && component.operations.is_empty()
        && !has_word(&component.label, "ingress")
        && graph.from(router).all(|arrow| graph.kind(arrow.to).is_service());

    let name = component.aliases.first().unwrap_or(&component.label).to_lowercase();
    PROXIES.into_iter().find(|product| is_plain && has_word(&name, product))
}

fn is_managed(component: &Component) -> bool {
    let image = component.program.as_ref().map_or("", |program| &program.image);
    [image, &component.label].iter().any(|text| has_word(text, MANAGED))
}
