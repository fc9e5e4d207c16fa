//! Makes components of the services that have spans, and of the peers that spans call.

use std::collections::{BTreeMap, BTreeSet};

use language::assumptions::Aspect;

use super::conventions::{Peer, is_address, product_kind};
use super::servers::Servers;
use super::spans::{NAMELESS, SpanKind, Spans};
use super::tree::Tree;
use crate::container::data_product_in;
use crate::gather::Gather;
use crate::graph::Graph;
use crate::kind::{Guess, Kind};
use crate::names::{has_word_prefix, key};

/// The most peers without spans that get a component of their own.
const MAX_PEERS: usize = 120;

/// The components of services and peers.
pub struct Components<'a> {
    pub graph: Graph,
    pub spans: &'a Spans,
    /// The component of each service that has spans.
    pub of_service: Vec<usize>,
    /// The component of each peer, once it is known.
    of_peer: Vec<Option<usize>>,
    /// The names and hosts of services, and for each the component.
    hosts: BTreeMap<String, Option<usize>>,
    servers: Servers<'a>,
    /// The first component without spans of its own.
    pub first_peer: usize,
}

/// The name of a host within its network: `cart` of `cart.shop.svc.cluster.local`. Public hosts keep their domain.
pub fn short(host: &str) -> &str {
    let is_local = [".svc", ".local", ".internal"].iter().any(|it| host.contains(it));
    if is_local { host.split('.').next().unwrap_or(host) } else { host }
}

/// Whether a host name tells its owner from others.
pub fn is_telling(host: &str) -> bool {
    !is_address(host) && !matches!(host, "localhost" | "host.docker.internal")
}

impl<'a> Components<'a> {
    /// Adds the services.
    pub fn new(graph: Graph, spans: &'a Spans, tree: &Tree) -> Components<'a> {
        let count = spans.services.len();
        let (mut has_spans, mut serves) = (vec![false; count], vec![false; count]);
        let (mut calls, mut works) = (vec![false; count], vec![false; count]);
        let mut has_children = vec![false; count];
        for (span, parent) in tree.spans.iter().zip(&tree.parents) {
            let parent = parent.map(|it| tree.spans[it].service);
            let is_called = parent.is_some_and(|it| it != span.service);
            has_spans[span.service] = true;
            serves[span.service] |= is_called
                || matches!(span.kind, SpanKind::Server | SpanKind::Consumer | SpanKind::Receiver);
            works[span.service] |= parent.is_none() && span.kind == SpanKind::Internal;
            if let Some(parent) = parent {
                calls[parent] |= is_called;
                has_children[parent] |= span.kind != SpanKind::Consumer;
            }
        }
        let (of_peer, hosts) = (vec![None; spans.peers.len()], Default::default());
        let mut all = Components {
            graph,
            spans,
            of_service: vec![0; count],
            of_peer,
            hosts,
            servers: Servers::of(&spans.peers),
            first_peer: 0,
        };
        for (at, service) in spans.services.iter().enumerate().filter(|it| has_spans[it.0]) {
            let index = all.graph.component(&service.name);
            let is_generator =
                has_word_prefix(&service.name, "load k6 locust jmeter gatling browser client");
            let component = &mut all.graph.components[index];
            component.guess = match (service.kind, product_kind(&service.name)) {
                (Some(kind), _) => Guess::stated(kind, ""),
                _ if calls[at] && !serves[at] && (is_generator || !works[at]) => {
                    Guess::new(Kind::Load, "it only sends requests")
                }
                (_, Some(kind)) if !has_children[at] && serves[at] && kind != Kind::Broker => {
                    Guess::new(kind, format!("it is called {}", service.name))
                }
                _ => Guess::default(),
            };
            if service.kind.is_some() {
                component.name.clone_from(&service.name);
            }
            if service.name == NAMELESS {
                component.note("guess: all spans that name no service are its own");
            }
            component.aliases.clone_from(&service.aliases);
            let seen = Some(service.instances.len() as u16).filter(|it| *it > 0);
            if component.guess.kind != Kind::Load {
                component.replicas = service.replicas.or(seen);
                component.stated.set(Aspect::Replicas, service.replicas.is_some());
                if service.replicas.is_none() && seen > Some(1) {
                    component.note("guess: the instances in the trace are replicas");
                }
            }
            all.of_service[at] = index;
            *all.host(&service.name) = Some(index);
        }
        all.first_peer = all.graph.components.len();
        all
    }

    /// The graph, with a remark on the services that the files name, but that have no part in any request.
    pub fn finish(mut self) -> Graph {
        let used: BTreeSet<&str> = self.graph.components.iter().map(|it| &*it.label).gather();
        let names = self.spans.services.iter().map(|it| &*it.name);
        let idle: Vec<&str> = names.filter(|it| *it != NAMELESS && !used.contains(it)).collect();
        self.graph.list("Left out, because they have no spans", idle);
        self.graph
    }

    fn host(&mut self, name: &str) -> &mut Option<usize> {
        self.hosts.entry(key(short(name))).or_default()
    }

    /// Notes that a call of a peer has reached a service.
    pub fn learn(&mut self, peer: usize, component: usize) {
        let Peer { host, kind, .. } = &self.spans.peers[peer];
        if kind.is_none() && is_telling(host) && self.host(host).is_none() {
            *self.host(host) = Some(component);
            self.graph.components[component].aliases.push(short(host).into());
        }
    }

    /// The component that a span calls if the other side has no span.
    pub fn peer(&mut self, index: usize) -> usize {
        let peer = &self.spans.peers[index];
        let component = self.of_peer[index].unwrap_or_else(|| self.find_server(peer));
        *self.of_peer[index].insert(component)
    }

    /// The component of a peer, or of its server if that has several databases, which fail together.
    fn find_server(&mut self, peer: &Peer) -> usize {
        let Some((name, databases)) = self.servers.shared(peer) else { return self.find(peer) };
        let index = self.find(&Peer { name, ..peer.clone() });

        self.graph.components[index]
            .note_once(&format!("one server for the databases {databases}"));
        index
    }

    fn find(&mut self, peer: &Peer) -> usize {
        let host = if is_telling(&peer.host) { short(&peer.host) } else { "" };
        let mut is_taken = false;
        for name in [&peer.name, host].into_iter().filter(|it| !it.is_empty()) {
            let Some(known) = *self.host(name) else { continue };
            let kind = self.graph.kind(known);
            if kind != Kind::Load && peer.kind.is_none_or(|it| it == kind) {
                return known;
            }
            is_taken |= name == peer.name || peer.name.is_empty();
        }
        // Producers and consumers reach different nodes of one cluster.
        let own_host = if peer.kind == Some(Kind::Broker) { "" } else { host };
        let address = format!("host {}", peer.host);
        let first_label = own_host.split('.').next().unwrap_or_default();
        let names = match peer.kind {
            Some(Kind::Broker) => [&peer.name, &peer.product, "", "events"],
            Some(kind) => [&peer.name, first_label, &peer.product, kind.word()],
            None if peer.host.is_empty() => [&peer.name, "", "", "unknown peer"],
            None => [&peer.name, host, "", &address],
        };
        let name = names.into_iter().find(|it| !it.is_empty()).unwrap_or_default();
        let named = product_kind(name).or_else(|| product_kind(first_label));
        let guess = match (peer.kind, named) {
            (Some(kind), _) if peer.is_stated => Guess::stated(kind, ""),
            (Some(kind), _) => Guess::new(kind, format!("its product is {}", peer.product)),
            (None, Some(kind)) => Guess::new(kind, format!("it is called {name}")),
            (None, None) => Guess::new(Kind::External, "it has no spans of its own"),
        };
        let place = if peer.kind.is_some() { own_host } else { "" };
        let id = format!("{} {name} {place}", guess.kind.word());
        let id = id.trim_end();
        if self.graph.components.len() >= self.first_peer + MAX_PEERS
            && self.graph.find(id).is_none()
        {
            let name = format!("other {}s", guess.kind.word());
            self.graph.remark(format!(
                "Only {MAX_PEERS} peers without spans get a block; “{name}” stands for the rest"
            ));
            let index = self.graph.component(&name);
            self.graph.components[index].guess = guess;
            self.graph.components[index].is_invented = true;
            return index;
        }
        let index = self.graph.component(id);
        let component = &mut self.graph.components[index];
        // A database often has the name of its service.
        component.label =
            if is_taken { format!("{name}-{}", guess.kind.word()) } else { name.into() };
        component.guess = Guess { product: data_product_in(&peer.product), ..guess };
        component.replicas = component.replicas.or(peer.replicas);
        component.stated.set(Aspect::Replicas, component.replicas.is_some());
        let product = peer.product.rsplit('.').next().unwrap_or_default();
        let usual = match product {
            "postgresql" => "postgres",
            "mongodb" => "mongo",
            _ => "",
        };
        for alias in [host, first_label, product, usual] {
            if !alias.is_empty()
                && component.aliases.len() < 8
                && component.aliases.iter().all(|it| it != alias)
            {
                component.aliases.push(alias.into());
            }
        }
        index
    }
}
