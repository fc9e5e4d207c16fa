//! Keeps apart the versions behind a Service if Istio routes to their subsets: they are no replicas of each other.

use std::collections::{BTreeMap, BTreeSet};

use super::Cluster;
use super::hosts::{Host, may_name};
use super::objects::{Object, at};
use super::routes::{Backend, Route};
use crate::gather::Gather;
use crate::kind::{Guess, Kind};

impl<'a> Cluster<'a> {
    /// Notes in each workload of a Service the subsets that contain it, and that a route names.
    pub fn mark_subsets(&mut self, services: &[(Object<'a>, Vec<usize>)]) {
        let objects = self.objects;
        let mut routed = Vec::new();
        for route in objects.of_kinds("VirtualService") {
            let rules = ["spec.http", "spec.tcp", "spec.tls"]
                .into_iter()
                .flat_map(|path| route.at(path).items());
            let targets = rules.flat_map(|rule| rule.get("route").items());
            routed.extend(targets.map(|target| (target.get("destination"), route.namespace)));
        }
        routed.retain(|(destination, _)| !destination.get("subset").text().is_empty());

        for rule in objects
            .of_kinds("DestinationRule")
            .filter(|rule| !rule.at("spec.subsets").items().is_empty())
        {
            let host = rule.at("spec.host").text();
            for (service, selected) in
                services.iter().filter(|(service, _)| may_name(host, rule.namespace, service))
            {
                let own = routed.iter().filter(|(destination, namespace)| {
                    may_name(destination.get("host").text(), namespace, service)
                });
                let names: BTreeSet<&str> =
                    own.map(|(destination, _)| destination.get("subset").text()).gather();
                for subset in rule.at("spec.subsets").items() {
                    let (name, labels) = (at(subset, "name").text(), at(subset, "labels"));
                    for index in selected.iter().filter(|_| names.contains(name)) {
                        let workload = &mut self.workloads[*index];
                        if labels.fields().is_empty() || workload.matches(labels) {
                            workload.subsets.insert(name);
                        }
                    }
                }
            }
        }
    }

    /// The workloads behind a host, if routes name any of their subsets.
    pub fn versions(&self, host: &Host) -> Vec<usize> {
        let has_subsets = |index: &usize| !self.workloads[*index].subsets.is_empty();
        let service =
            host.service.filter(|_| (0..self.workloads.len()).any(|index| has_subsets(&index)));
        let selected = service.map(|service| self.selected(&service));
        selected.filter(|selected| selected.iter().any(has_subsets)).unwrap_or_default()
    }

    /// The blocks of a backend, each with the number of its Pods.
    pub fn endpoints(&mut self, backend: &Backend) -> BTreeMap<usize, u64> {
        let Backend { host, subset, .. } = *backend;
        let mut versions = self.versions(&host);
        let is_in_subset = |index: &usize| self.workloads[*index].subsets.contains(subset);
        if versions.iter().any(is_in_subset) {
            versions.retain(is_in_subset);
        } else if !subset.is_empty() && self.workload_of(host.component).is_some() {
            let head = "No file has Pods of these subsets, so the design calls the whole Service, while Istio would respond with 503";
            self.remarks.add(head, format!("{subset} of {}", self.hosts.name(host.id)));
        }

        let mut blocks = BTreeMap::new();
        for workload in versions.iter().map(|index| &self.workloads[*index]) {
            *blocks.entry(workload.component).or_default() += u64::from(workload.replicas.max(1));
        }
        if blocks.is_empty() {
            blocks.insert(host.component, 1);
        }
        blocks
    }

    /// Leaves out the versions that get no requests, and gives the names of a Service to the one that gets most.
    pub fn settle_versions(&mut self, routes: &[Route<'a>]) {
        let mut weights: BTreeMap<usize, u64> = BTreeMap::new();
        for backend in routes.iter().flat_map(|route| &route.rules).flat_map(|rule| &rule.backends)
        {
            for block in self.endpoints(backend).into_keys() {
                *weights.entry(block).or_default() += backend.weight;
            }
        }

        for host in self.hosts.all() {
            let versions = self.versions(&host);
            let blocks: BTreeSet<usize> =
                versions.iter().map(|index| self.workloads[*index].component).gather();
            let Some(main) = blocks.iter().copied().rev().max_by_key(|block| weights.get(block))
            else {
                continue;
            };
            for block in blocks.iter().copied().filter(|block| *block != main) {
                let graph = &mut self.graph;
                // A client of a broker may get its work from there.
                let has_work = weights.contains_key(&block)
                    || graph.components[block].is_exposed
                    || graph.to(block).next().is_some()
                    || graph.from(block).any(|arrow| graph.kind(arrow.to) == Kind::Broker);
                if !has_work {
                    let why = "no route sends requests to its subset";
                    graph.components[block].guess = Guess::stated(Kind::Omitted, why);
                }
                // A trace finds a block only by a name that no other has.
                if graph.kind(main).is_service() {
                    let aliases = std::mem::take(&mut graph.components[block].aliases);
                    graph.components[main].aliases.extend(aliases);
                }
            }
            self.hosts.redirect(host.id, main);
        }
    }
}
