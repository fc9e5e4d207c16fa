//! Names the routes of the Gateway API that lack a permission: `allowedRoutes` of a listener, or a ReferenceGrant.
//!
//! The design keeps them, because permissions are often in the files of another team.

use super::Cluster;
use super::objects::{Object, at, first, is_same_namespace};
use super::routes::authorizers;
use crate::value::Value;

const NOT_ATTACHED: &str =
    "No listener allows these routes, so the gateway ignores them, although the design has them";
const MAYBE_ATTACHED: &str =
    "The design assumes that the selector in allowedRoutes matches the namespace of these routes";
const NOT_GRANTED: &str =
    "No file has the ReferenceGrant that these routes need, so the design assumes one";

/// Whether a listener takes a route.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Admission {
    Refused,
    Unknown,
    Allowed,
}

impl<'a> Cluster<'a> {
    /// Checks the routes of gateways. Those of a mesh need no permission.
    pub fn check_grants(&mut self) {
        let objects = self.objects;
        for route in objects.of_kinds("HTTPRoute GRPCRoute TCPRoute TLSRoute") {
            let mut parents = Vec::from_iter(route.at("spec.parentRefs").items());
            parents.retain(|parent| matches!(parent.get("kind").text(), "" | "Gateway"));
            for parent in &parents {
                let head = match self.attachment(&route, parent) {
                    Some(Admission::Refused) => NOT_ATTACHED,
                    Some(Admission::Unknown) => MAYBE_ATTACHED,
                    Some(Admission::Allowed) | None => continue,
                };
                self.remarks
                    .add(head, format!("{} at {}", route.title(), parent.get("name").text()));
            }

            let rules = route.at("spec.rules").items().iter().filter(|_| !parents.is_empty());
            let backends = rules
                .flat_map(|rule| rule.get("backendRefs").items().iter().chain(authorizers(rule)));
            for backend in backends {
                let [name, namespace] = ["name", "namespace"].map(|key| backend.get(key).text());
                if !self.is_granted(&route, name, namespace) {
                    self.remarks
                        .add(NOT_GRANTED, format!("{} to {name}.{namespace}", route.title()));
                }
            }
        }
    }

    /// The best that a route gets from the listeners that it names, if a file has their Gateway.
    fn attachment(&self, route: &Object<'a>, parent: &'a Value<'a>) -> Option<Admission> {
        let namespace = first(&[parent.get("namespace").text(), route.namespace]);
        let gateway = self.objects.find("Gateway", parent.get("name").text(), namespace)?;

        let admission = |listener: &Value| {
            let is_named =
                [("sectionName", "name"), ("port", "port")].iter().all(|(wanted, own)| {
                    ["", listener.get(own).text()].contains(&parent.get(wanted).text())
                });
            let kinds = at(listener, "allowedRoutes.kinds").items();
            let takes_kind =
                kinds.is_empty() || kinds.iter().any(|kind| kind.get("kind").text() == route.kind);

            let namespaces = at(listener, "allowedRoutes.namespaces");
            match namespaces.get("from").text() {
                _ if !is_named || !takes_kind => Admission::Refused,
                "All" => Admission::Allowed,
                "Selector" => self.selects(namespaces.get("selector"), route.namespace),
                "" | "Same" if is_same_namespace(gateway.namespace, route.namespace) => {
                    Admission::Allowed
                }
                _ => Admission::Refused,
            }
        };
        gateway.at("spec.listeners").items().iter().map(admission).max()
    }

    fn selects(&self, selector: &Value, namespace: &'a str) -> Admission {
        let label = |key: &str| match key {
            _ if namespace.is_empty() => None,
            "kubernetes.io/metadata.name" => Some(namespace),
            _ => Some(self.namespace_labels(namespace)?.get(key).text()),
        };
        let labels =
            selector.get("matchLabels").fields().iter().map(|(key, wanted)| match label(key) {
                Some(value) if value == wanted.text() => Admission::Allowed,
                Some(_) => Admission::Refused,
                None => Admission::Unknown,
            });
        let expressions =
            selector.get("matchExpressions").items().iter().map(|_| Admission::Unknown);
        labels.chain(expressions).min().unwrap_or(Admission::Allowed)
    }

    /// Whether a route may refer to a Service.
    fn is_granted(&self, route: &Object, service: &str, namespace: &str) -> bool {
        let is_route = |from: &Value| {
            from.get("kind").text() == route.kind && from.get("namespace").text() == route.namespace
        };
        let is_service = |to: &Value| {
            to.get("kind").text() == "Service" && ["", service].contains(&to.get("name").text())
        };
        is_same_namespace(namespace, route.namespace)
            || self.objects.of_kinds("ReferenceGrant").any(|grant| {
                is_same_namespace(grant.namespace, namespace)
                    && grant.at("spec.from").items().iter().any(is_route)
                    && grant.at("spec.to").items().iter().any(is_service)
            })
    }
}
