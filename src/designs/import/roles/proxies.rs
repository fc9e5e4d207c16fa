//! Finds the backends of proxies whose configuration is unknown, and external systems that are proxies.

use super::{containers, has_caller, is_background, is_called};
use crate::graph::{Arrow, Graph};
use crate::kind::{Guess, Kind};
use crate::names::has_word_prefix;
use crate::words::has_word;

/// Words in the name of a container that is meant as a proxy, and not as a server of files.
const PROXIES: &str =
    "proxy gateway router lb balancer ingress edge nginx traefik caddy haproxy envoy kong";
/// Words for somebody else's proxy.
const EDGES: &str = "cdn waf proxy gateway balancer edge cloudflare cloudfront fastly akamai";

/// Connects a container that is a proxy without backends to the services that nothing else calls, if it can reach
/// them. Without any, it is a service itself.
pub fn guess_backends(graph: &mut Graph, router: usize, can_reach: &dyn Fn(usize) -> bool) {
    let image = graph.components[router].program.as_ref().map_or("", |program| &program.image);
    let is_pooler = ["pg", "sql", "maxscale"].iter().any(|part| image.contains(part));
    let is_backend = |at: usize| graph.is_block(at) && !graph.kind(at).is_passive();
    if is_pooler || graph.from(router).any(|arrow| is_backend(arrow.to)) {
        return;
    }

    let mut backends = containers(graph, Kind::Service);
    backends.retain(|at| {
        let waits = graph.uses(*at, router) && !graph.has_address(*at, router);
        let is_entry = !has_caller(graph, *at)
            && (!graph.components[*at].is_exposed || is_called(graph, *at, "service svc"))
            && !is_background(graph, *at);
        is_called(graph, router, PROXIES) && (waits || is_entry) && can_reach(*at)
    });
    for backend in &backends {
        graph.add_use(router, *backend, "no file says where this proxy sends requests");
    }
    if backends.is_empty() {
        graph.components[router].guess = Guess::new(Kind::Service, "no file names a backend of it");
    }
}

/// Guesses the backends of the only router of a system, if requests from outside enter there: directly, or through a
/// gateway of the cluster.
pub fn connect_lone_proxy(graph: &mut Graph) {
    let routers = graph.of_kind(Kind::Router).into_iter();
    let (gateways, others): (Vec<usize>, Vec<usize>) =
        routers.partition(|router| graph.components[*router].guess.is_stated);
    let [router] = others[..] else { return };

    let is_entry = gateways.iter().any(|gateway| graph.uses(*gateway, router))
        || gateways.is_empty() && graph.components[router].is_exposed && !has_caller(graph, router);
    if is_entry
        && is_called(graph, router, PROXIES)
        && containers(graph, Kind::Router).contains(&router)
    {
        guess_backends(graph, router, &|_| true);
    }
}

/// Whether an arrow from an external system to a service passes on requests, as that of a CDN does.
pub fn forwards(graph: &Graph, arrow: &Arrow) -> bool {
    let is_front = |caller: &Arrow| {
        caller.from != arrow.to
            && matches!(graph.kind(caller.from), Kind::Load | Kind::Router | Kind::External)
    };
    let is_in_front = graph.to(arrow.from).next().is_some() && graph.to(arrow.from).all(is_front);
    let is_only_way = graph.to(arrow.to).all(|other| other.from == arrow.from);

    has_word_prefix(&arrow.label, "forward proxy proxies")
        || is_in_front && (is_only_way || has_word(&graph.components[arrow.from].label, EDGES))
}
