//! Makes a router of each gateway, with arrows to its backends and to the servers that authorize its requests.

use std::collections::BTreeMap;

use kernel::action::Ppm;
use language::assumptions::Aspect;
use language::keys;

use super::Cluster;
use super::branches::{EQUAL_SHARES, WHOLE};
use super::mesh::Proxy;
use super::objects::{Object, first, is_same_namespace};
use super::policies::{ingress_annotation, sign_of_nginx};
use super::routes::{Caller, Reference, Route, Taken, ingress_paths, ingress_service};
use super::workloads::Workload;
use crate::container;
use crate::graph::{Arrow, Meaning, Setting, Stated};
use crate::kind::{Guess, Kind};
use crate::names::{is_one_of, split};

/// A gateway, and the routes that are attached to it.
pub struct Gateway<'a> {
    reference: Reference<'a>,
    declared: Option<Object<'a>>,
    pub component: usize,
    /// Their indexes.
    routes: Vec<usize>,
}

impl<'a> Cluster<'a> {
    /// Finds or adds the component of each gateway that a route names.
    pub fn add_gateways(&mut self, routes: &[Route<'a>]) -> Vec<Gateway<'a>> {
        let mut gateways: BTreeMap<Reference, Gateway> = BTreeMap::new();
        for (index, route) in routes.iter().enumerate() {
            for Reference { name, namespace } in route.gateways.iter().copied() {
                let declared = self.objects.find("Gateway", name, namespace);
                let reference = Reference {
                    name,
                    namespace: declared.map_or(namespace, |gateway| gateway.namespace),
                };
                let gateway = gateways.entry(reference).or_insert_with(|| {
                    let component = self.gateway_component(reference, declared, &route.object);
                    Gateway { reference, declared, component, routes: Vec::new() }
                });
                if gateway.routes.last() != Some(&index) {
                    gateway.routes.push(index);
                }
            }
        }
        gateways.into_values().collect()
    }

    /// The workload that runs a gateway, or else a new component.
    fn gateway_component(
        &mut self,
        reference: Reference,
        declared: Option<Object>,
        route: &Object,
    ) -> usize {
        let runs_it = |workload: &&Workload| match declared {
            Some(gateway) => workload.matches(gateway.at("spec.selector")),
            None => {
                let (image, words) =
                    (workload.main.get("image").text(), split(workload.object.name));
                let is_controller = image.contains("traefik")
                    || image.contains("ingress")
                        && words.iter().all(|word| !is_one_of(word, "backend admission"));
                route.kind == "Ingress"
                    && is_controller
                    && self.graph.kind(workload.component) != Kind::Omitted
            }
        };
        let why = format!("the gateway of {}", route.title());
        let known = self.workloads.iter().find(runs_it).map(|workload| workload.component);
        let index = known.unwrap_or_else(|| {
            let index = self.add(reference.name, reference.namespace, Guess::default());
            let component = &mut self.graph.components[index];
            component.replicas = Some(2);
            component.is_invented = true;
            component.note("guess: two replicas, because no file has its workload");
            let aliases: &[&str] = match route.kind {
                "VirtualService" => &["istio-ingressgateway"],
                "Ingress" => &["ingress-nginx", "traefik"],
                _ => &[],
            };
            component.aliases.extend(aliases.iter().map(|alias| alias.to_string()));
            index
        });
        let component = &mut self.graph.components[index];
        // Requests that wait for its long timeout hold no worker.
        component
            .settings
            .extend(sign_of_nginx(route, self.objects).map(|_| Setting::flag(keys::ASYNC)));
        (component.guess, component.is_exposed) = (Guess::stated(Kind::Router, why), true);
        index
    }

    /// Adds the arrows from the gateways. One workload may run several.
    pub fn connect_gateways(&mut self, gateways: &[Gateway<'a>], routes: &[Route<'a>]) {
        let mut routers: BTreeMap<usize, Vec<(Caller, Taken)>> = BTreeMap::new();
        for gateway in gateways {
            for route in gateway.routes.iter().map(|index| &routes[*index]) {
                let caller = self.gateway_caller(gateway, &route.object);
                let mut backends = route.rules.iter().flat_map(|rule| &rule.backends);
                if !caller.is_proxied
                    && backends.any(|backend| self.has_destination_rule(&backend.host))
                {
                    let head = "Nothing says that Istio runs these gateways, so no DestinationRule applies to them";
                    self.remarks.add(head, self.graph.title(gateway.component));
                }
                let rules = self.taken(route, &caller, None).into_iter();
                routers
                    .entry(gateway.component)
                    .or_default()
                    .extend(rules.map(|rule| (caller, rule)));
            }
        }

        for (from, rules) in routers {
            let mut branches = self.routed(&rules);
            branches.retain(|branch| branch.to != from);
            self.graph.arrows.retain(|arrow| {
                arrow.from != from || branches.iter().all(|branch| branch.to != arrow.to)
            });
            let why = if rules.len() > 1 && branches.len() > 1 { EQUAL_SHARES } else { "" };
            for branch in branches {
                self.graph.connect(Arrow {
                    why: why.into(),
                    stated: Stated::from(Aspect::Exists).and(Aspect::Share, rules.len() == 1),
                    weight: Some(branch.weight as u32),
                    policy: self.arrow_policy(&branch),
                    ..Arrow::new(from, branch.to, Meaning::Uses)
                });
            }
            self.connect_authorizers(from, &rules);
        }
    }

    /// DestinationRules hold for a gateway only if Istio runs it, or gives it a sidecar.
    fn gateway_caller(&self, gateway: &Gateway<'a>, route: &Object<'a>) -> Caller<'a> {
        let workload = self.workload_of(gateway.component);
        let class = first(&[
            gateway.declared.map_or("", |declared| declared.at("spec.gatewayClassName").text()),
            route.at("spec.ingressClassName").text(),
            route.at("metadata.annotations").get("kubernetes.io/ingress.class").text(),
        ]);
        let is_proxied = route.kind == "VirtualService"
            || class.starts_with("istio")
            || workload.is_some_and(|index| self.proxy(index) == Proxy::Sidecar);
        let namespace = workload
            .map_or(gateway.reference.namespace, |index| self.workloads[index].object.namespace);
        Caller { workload, namespace, gateway: gateway.reference.name, is_proxied }
    }

    /// Lets a router ask each authorization server, for the share of its rules that name it.
    fn connect_authorizers(&mut self, router: usize, rules: &[(Caller, Taken)]) {
        let mut guarded: BTreeMap<usize, usize> = BTreeMap::new();
        for server in rules.iter().filter_map(|(_, taken)| taken.rule.authorizer) {
            *guarded.entry(server).or_default() += 1;
        }
        for (server, count) in guarded {
            let percent = (100 * count / rules.len()).max(1) as u64;
            let why = match count < rules.len() {
                true => format!("{count} of {} rules ask it, and {EQUAL_SHARES}", rules.len()),
                false => String::new(),
            };
            let mut policy = self.readiness(server);
            policy.why = "external authorization".into();
            self.graph.connect(Arrow {
                label: "authorize".into(),
                // A gateway that gets no response rejects the request.
                stated: Stated::from(Aspect::Exists).and(Aspect::Call, true),
                check: Some(Ppm((percent * WHOLE / 100) as u32)),
                why,
                policy,
                ..Arrow::new(router, server, Meaning::Uses)
            });
        }
    }

    /// The component that the annotation `auth-url` of an Ingress leads to.
    pub fn ingress_authorizer(&mut self, ingress: &Object<'a>) -> Option<usize> {
        let url = ingress_annotation(ingress, "auth-url");
        if url.is_empty() {
            return None;
        }
        let address = container::addresses("url", url).into_iter().find(|address| address.is_host);
        let host = self
            .behind_ingress(ingress, url)
            .or_else(|| address.map(|address| (address.host, ingress.namespace)));
        if host.is_none() {
            self.remarks.unmodelled("auth-url", ingress);
        }
        host.map(|(name, namespace)| self.routed_host(&name, namespace).component)
    }

    /// The Service and namespace of a URL that an Ingress serves, as in `https://$host/oauth2/auth`.
    fn behind_ingress(&self, guarded: &Object<'a>, url: &str) -> Option<(String, &'a str)> {
        let rest = url.split_once("://")?.1;
        let (host, path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
        let serves_host = |ingress: &Object| match host.starts_with('$') {
            true => is_same_namespace(ingress.namespace, guarded.namespace),
            false => {
                ingress.at("spec.rules").items().iter().any(|rule| rule.get("host").text() == host)
            }
        };
        let open = self.objects.of_kinds("Ingress").filter(|ingress| {
            serves_host(ingress) && ingress_annotation(ingress, "auth-url").is_empty()
        });
        let entries = open.flat_map(|ingress| {
            ingress_paths(&ingress).map(move |entry| (entry, ingress.namespace))
        });
        let matching = entries.filter(|(entry, _)| path.starts_with(entry.get("path").text()));
        let (entry, namespace) =
            matching.max_by_key(|(entry, _)| entry.get("path").text().len())?;
        let service = ingress_service(entry.get("backend"));
        (!service.is_empty()).then(|| (service.into(), namespace))
    }
}
