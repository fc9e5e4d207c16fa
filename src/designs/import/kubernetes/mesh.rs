//! Applies the routes and policies of a mesh to the calls within the cluster.
//!
//! They run in the proxy of the caller. So they hold only for callers that have one, and a route to several blocks is
//! a choice in the caller, and no node.

use std::collections::{BTreeMap, BTreeSet};

use language::assumptions::Aspect;

use super::Cluster;
use super::branches::{Branch, EQUAL_SHARES};
use super::gateways::Gateway;
use super::hosts::{Host, HostId};
use super::objects::{Object, at, first, is_same_namespace};
use super::routes::{Backend, Caller, MESH, Route};
use crate::gather::Gather;
use crate::graph::Arrow;
use crate::kind::Kind;
use crate::value::Value;

/// An address of a host that a workload is given.
#[derive(Clone, Copy)]
pub struct Call<'a> {
    /// Its index.
    pub workload: usize,
    pub backend: Backend<'a>,
}

/// What Istio puts before the calls of a workload.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Proxy {
    Sidecar,
    /// Only the waypoint of a callee applies routes.
    Ambient,
    Absent,
    /// Its Namespace is in no file.
    Unknown,
}

/// The routes of each host.
type HostRoutes<'r, 'a> = BTreeMap<HostId, Vec<&'r Route<'a>>>;

/// The branches of one call.
struct Split {
    branches: Vec<Branch>,
    /// Whether several rules share the requests.
    is_guess: bool,
}

/// Whether the `exportTo` of one of Istio's objects includes a namespace.
pub fn is_exported(object: &Object, namespace: &str) -> bool {
    let targets = object.at("spec.exportTo").items();
    let includes = |target: &Value| match target.text() {
        "*" => true,
        "~" => false,
        "." => is_same_namespace(object.namespace, namespace),
        other => is_same_namespace(other, namespace),
    };
    targets.is_empty() || targets.iter().any(includes)
}

impl<'a> Cluster<'a> {
    /// The labels of a namespace, if a file declares it.
    pub fn namespace_labels(&self, namespace: &'a str) -> Option<&'a Value<'a>> {
        let declared = self.objects.find("Namespace", first(&[namespace, "default"]), "");
        declared.map(|namespace| namespace.at("metadata.labels"))
    }

    /// Follows Istio's injection policy: any label that disables it wins, then any that enables it.
    pub fn proxy(&self, workload: usize) -> Proxy {
        let workload = &self.workloads[workload];
        let declared = self.namespace_labels(workload.object.namespace);
        let of_namespace = |key| declared.map_or("", |labels| labels.get(key).text());
        let [labels, annotations] =
            ["metadata.labels", "metadata.annotations"].map(|path| at(workload.template, path));
        let of_pod = |key| first(&[labels.get(key).text(), annotations.get(key).text()]);

        let mut containers =
            ["containers", "initContainers"].into_iter().flat_map(|key| workload.pod(key).items());
        let (inject, injection) =
            (of_pod("sidecar.istio.io/inject"), of_namespace("istio-injection"));
        let is_disabled = inject == "false"
            || injection == "disabled"
            || workload.pod("hostNetwork").text() == "true";
        let is_enabled = inject == "true"
            || injection == "enabled"
            || !first(&[of_pod("istio.io/rev"), of_namespace("istio.io/rev")]).is_empty();
        let mode =
            first(&[of_pod("istio.io/dataplane-mode"), of_namespace("istio.io/dataplane-mode")]);

        if containers.any(|container| container.get("name").text() == "istio-proxy")
            || is_enabled && !is_disabled
        {
            Proxy::Sidecar
        } else if mode == "ambient" {
            Proxy::Ambient
        } else if is_disabled || declared.is_some() {
            Proxy::Absent
        } else {
            Proxy::Unknown
        }
    }

    fn has_waypoint(&self, host: &Host<'a>) -> bool {
        let own = host.service.map(|service| service.at("metadata.labels"));
        let labels = [own, self.namespace_labels(host.namespace)].into_iter().flatten();
        let mut names = labels.map(|labels| labels.get("istio.io/use-waypoint").text());
        let Some(name) = names.find(|name| !name.is_empty()) else { return false };

        // A waypoint for workloads only gets the requests that are addressed to Pods.
        let gateway = self.objects.find("Gateway", name, host.namespace);
        let traffic = gateway
            .map(|gateway| gateway.at("metadata.labels").get("istio.io/waypoint-for").text());
        name != "none" && !matches!(traffic, Some("workload" | "none"))
    }

    /// Whether a VirtualService or a DestinationRule is about a host.
    fn has_istio_rules(&self, host: &Host, routes: &HostRoutes) -> bool {
        let mut own = routes.get(&host.id).into_iter().flatten();
        own.any(|route| route.object.kind == "VirtualService") || self.has_destination_rule(host)
    }

    /// Gives each arrow of a workload its policy, and replaces it if a route leads elsewhere.
    pub fn connect_mesh(&mut self, all_routes: &[Route<'a>], gateways: &[Gateway]) {
        let mut routes = HostRoutes::new();
        for route in all_routes {
            for host in &route.hosts {
                let known = routes.entry(*host).or_default();
                // A route may list a host under several of its names.
                if known.last().is_none_or(|last| !std::ptr::eq(*last, route)) {
                    known.push(route);
                }
            }
            if !route.hosts.is_empty() && route.rules.iter().any(|rule| rule.authorizer.is_some()) {
                self.remarks.unmodelled("externalAuth within the mesh", &route.object);
            }
        }
        self.set_inbound(&routes);

        // Of several addresses of one block, the first made the arrow.
        let mut calls = BTreeMap::new();
        for call in self.calls.iter().rev() {
            calls.insert(
                (self.workloads[call.workload].component, call.backend.host.component),
                *call,
            );
        }
        let has_istio = (0..self.workloads.len())
            .any(|index| matches!(self.proxy(index), Proxy::Sidecar | Proxy::Ambient));
        for (index, arrow) in std::mem::take(&mut self.graph.arrows).into_iter().enumerate() {
            let is_plain = self.graph.kind(arrow.from) == Kind::Omitted
                || self.graph.kind(arrow.from).is_passive()
                || gateways.iter().any(|gateway| gateway.component == arrow.from);
            match calls.get(&(arrow.from, arrow.to)).filter(|_| !is_plain) {
                Some(call) => {
                    let caller = self.mesh_caller(call, &routes);
                    // The Gateway API has other meshes too, whose members no label shows.
                    let is_member = caller.is_proxied
                        || !has_istio
                        || self.proxy(call.workload) == Proxy::Unknown;
                    let own = routes.get(&call.backend.host.id).filter(|_| is_member);
                    let split = self.split(&caller, &call.backend, own.map_or(&[], Vec::as_slice));
                    self.connect_split(&arrow, index, split);
                }
                None => self.graph.connect(arrow),
            }
        }
    }

    fn mesh_caller(&mut self, call: &Call<'a>, routes: &HostRoutes) -> Caller<'a> {
        let object = self.workloads[call.workload].object;
        let has_rules = self.has_istio_rules(&call.backend.host, routes);
        let (is_proxied, remark) = match self.proxy(call.workload) {
            Proxy::Sidecar => (true, None),
            Proxy::Ambient if self.has_waypoint(&call.backend.host) => {
                (true, Some("Their calls pass a waypoint, which the design treats as a sidecar"))
            }
            Proxy::Unknown if has_rules => (
                true,
                Some("No file says whether these have an Istio sidecar, so the design assumes one"),
            ),
            _ => (
                false,
                has_rules.then_some(
                    "Their calls pass no Istio proxy, so its routes and policies do not apply",
                ),
            ),
        };
        if let Some(head) = remark {
            self.remarks.add(head, object.name);
        }
        Caller {
            workload: Some(call.workload),
            namespace: object.namespace,
            gateway: MESH,
            is_proxied,
        }
    }

    /// Where the calls of a host go, given its routes.
    fn split(&mut self, caller: &Caller<'a>, called: &Backend<'a>, routes: &[&Route<'a>]) -> Split {
        let mut visible: Vec<&Route> = routes.to_vec();
        visible.retain(|route| match route.object.kind {
            "VirtualService" => caller.is_proxied && is_exported(&route.object, caller.namespace),
            // A route outside the namespace of its Service is for the callers in its own.
            _ => [called.host.namespace, caller.namespace]
                .iter()
                .any(|namespace| is_same_namespace(namespace, route.object.namespace)),
        });
        if visible.iter().any(|route| route.object.namespace == caller.namespace) {
            visible.retain(|route| route.object.namespace == caller.namespace);
        }
        // No file says which of several was applied first.
        let has_rival = visible.len() > 1 && visible[0].object.kind == "VirtualService";
        if has_rival {
            for ignored in visible.split_off(1) {
                let head = "Left out, because a sidecar follows only one VirtualService for a host";
                self.remarks.add(head, ignored.object.title());
            }
        }

        let taken = visible.iter().flat_map(|route| self.taken(route, caller, Some(called)));
        let rules: Vec<_> = taken.map(|rule| (*caller, rule)).collect();
        if !rules.is_empty() {
            let mut branches = self.routed(&rules);
            branches.iter_mut().for_each(|branch| branch.policy.has_rival = has_rival);
            return Split { branches, is_guess: rules.len() > 1 };
        }
        if let Some((route, workload)) = visible.first().zip(caller.workload) {
            let head =
                "No rule leads these calls to a backend, so the design calls their host directly";
            let item =
                format!("{} in {}", self.workloads[workload].object.name, route.object.title());
            self.remarks.add(head, item);
        }
        Split { branches: self.spread(caller, None, called), is_guess: false }
    }

    /// Adds the arrows that replace one. `choice` tells them from those of the caller's other calls.
    fn connect_split(
        &mut self,
        arrow: &Arrow,
        choice: usize,
        Split { mut branches, is_guess }: Split,
    ) {
        branches.retain(|branch| branch.to != arrow.from);
        if branches.len() > 1
            && branches.iter().any(|branch| self.graph.kind(branch.to).is_passive())
        {
            let head = "A design cannot divide calls among stores, caches or brokers, so the largest share gets all";
            self.remarks.add(head, self.graph.title(arrow.to));
            branches =
                Vec::from_iter(branches.into_iter().rev().max_by_key(|branch| branch.weight));
        }

        let is_choice = branches.len() > 1;
        let reasons = [arrow.why.as_str(), if is_choice && is_guess { EQUAL_SHARES } else { "" }];
        let why =
            Vec::from_iter(reasons.into_iter().filter(|reason| !reason.is_empty())).join("; ");
        for branch in branches {
            self.graph.connect(Arrow {
                to: branch.to,
                why: why.clone(),
                stated: arrow.stated.and(Aspect::Share, !is_guess && !branch.policy.has_rival),
                weight: Some(branch.weight as u32),
                choice: is_choice.then_some(choice),
                policy: self.arrow_policy(&branch),
                ..arrow.clone()
            });
        }
    }

    /// Sets the policies for the callers that no manifest shows: loads, and those in a trace. They are taken to be in
    /// the mesh, unless the block is exposed.
    fn set_inbound(&mut self, routes: &HostRoutes<'_, 'a>) {
        for block in 0..self.graph.components.len() {
            self.graph.components[block].inbound = self.readiness(block);
        }

        let called: BTreeSet<HostId> = self.calls.iter().map(|call| call.backend.host.id).gather();

        // The last one counts, so a block's first Service goes last.
        let mut hosts = self.hosts.all();
        hosts.reverse();
        kernel::order::by_key(&mut hosts, |host| {
            (host.service.is_some() || routes.contains_key(&host.id)).into()
        });
        for host in hosts {
            let component = &self.graph.components[host.component];
            let is_internal = !component.is_exposed && component.period.is_none();
            let workload = self.workload_of(host.component);
            let is_meshed = self.has_istio_rules(&host, routes)
                || workload.is_some_and(|index| self.proxy(index) == Proxy::Sidecar);
            let caller = Caller {
                workload: None,
                namespace: host.namespace,
                gateway: MESH,
                is_proxied: is_internal && is_meshed,
            };
            let own_routes =
                routes.get(&host.id).filter(|_| is_internal).map_or(&[][..], Vec::as_slice);
            let branches = self.split(&caller, &Backend::new(host, None), own_routes).branches;

            let is_called = called.contains(&host.id);
            if let Some(route) = own_routes.first().filter(|_| !is_called && branches.len() > 1) {
                let head = "No manifest has a caller that takes these routes, so their shares are left out";
                self.remarks.add(head, route.object.title());
            }
            let versions: Vec<usize> =
                self.versions(&host).iter().map(|index| self.workloads[*index].component).collect();
            for branch in branches
                .into_iter()
                .filter(|branch| branch.to == host.component || versions.contains(&branch.to))
            {
                self.graph.components[branch.to].inbound = branch.policy;
            }
        }
    }
}
