//! Reads Ingresses, VirtualServices and the routes of the Gateway API into rules, and finds those that a caller takes.
//!
//! | In the manifests | In the design |
//! |---|---|
//! | Ingress, Gateway | a router; each rule gets the same share of the requests, which its weights divide |
//! | A route of the mesh to several backends | a choice in each caller |
//! | `auth-url` of ingress-nginx; the filter `ExternalAuth` | a call before the request is passed on, for the share of the rules that have it |
//! | `perTryTimeout`, `timeouts.backendRequest` | `timeout` |
//! | `timeout`, `timeouts.request` | `deadline`, or `timeout` without retries; `0s` switches it off, which becomes 1 h |
//! | `retries`, `retry` | `retries`: in Istio 2 by default, the first within 25 ms, at most 250 ms apart. `retryOn` becomes `retry-on` |
//! | `sessionPersistence`, `sessionAffinity`, `affinity: cookie` | `balance=sticky` |
//!
//! The Gateway API leaves its retries (<https://gateway-api.sigs.k8s.io/geps/gep-1731>) and timeouts to the
//! implementation, so only stated ones count.

use super::Cluster;
use super::hosts::{Host, HostId};
use super::objects::{Object, at, first};
use super::policies;
use super::ports::{self, Protocol};
use super::workloads::Workload;
use crate::container::Address;
use crate::graph::Policy;
use crate::value::Value;

/// The most gateways or hosts of one route.
const MAX_PARENTS: usize = 32;
/// The most rules that the Gateway API allows in a route.
const MAX_RULES: usize = 16;
/// Istio's name for all sidecars, in a list of gateways.
pub const MESH: &str = "mesh";
pub const ROUTES: &str = "Ingress Route VirtualService HTTPRoute GRPCRoute TCPRoute TLSRoute";

/// An object that routes requests.
pub struct Route<'a> {
    pub object: Object<'a>,
    pub rules: Vec<Rule<'a>>,
    pub gateways: Vec<Reference<'a>>,
    /// The hosts within the cluster whose calls take it.
    pub hosts: Vec<HostId>,
}

/// The name of an object or a host, and the namespace in which it is looked up.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Reference<'a> {
    pub name: &'a str,
    pub namespace: &'a str,
}

/// A rule of any kind of route.
pub struct Rule<'a> {
    /// Its list in a VirtualService: `http`, `tcp` or `tls`. Other routes have one list, and no order.
    list: Option<&'static str>,
    conditions: &'a Value<'a>,
    /// There are none if the proxy itself responds.
    pub backends: Vec<Backend<'a>>,
    pub policy: Policy,
    /// The `retryOn` of a rule of Istio, which may be empty.
    pub retry_on: Option<&'a str>,
    /// The component that must allow each request.
    pub authorizer: Option<usize>,
}

/// Where a rule or an address sends requests.
#[derive(Clone, Copy)]
pub struct Backend<'a> {
    pub host: Host<'a>,
    /// Empty for all Pods of the host.
    pub subset: &'a str,
    pub port: Option<u16>,
    pub protocol: Protocol,
    pub weight: u64,
}

/// Who sends a request.
#[derive(Clone, Copy, Default)]
pub struct Caller<'a> {
    /// The index of its workload, if a file has that.
    pub workload: Option<usize>,
    pub namespace: &'a str,
    /// The name of its gateway, or [`MESH`].
    pub gateway: &'a str,
    /// Whether its requests pass a proxy of Istio.
    pub is_proxied: bool,
}

/// How many of a caller's requests meet the conditions of a rule.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Reach {
    Nothing,
    Part,
    All,
}

/// A rule that some requests of a caller take.
pub struct Taken<'r, 'a> {
    pub rule: &'r Rule<'a>,
    /// Whether it takes all requests that no other takes.
    pub is_default: bool,
}

impl<'a> Backend<'a> {
    /// All Pods of a host, at a port or else at its only one.
    pub fn new(host: Host<'a>, port: Option<u16>) -> Backend<'a> {
        let port = port.or_else(|| ports::only(&host));
        Backend { host, subset: "", port, protocol: ports::protocol(&host, port), weight: 1 }
    }
}

impl<'a> Rule<'a> {
    fn new(conditions: &'a Value<'a>, policy: Policy) -> Rule<'a> {
        Rule {
            list: None,
            conditions,
            backends: Vec::new(),
            policy,
            retry_on: None,
            authorizer: None,
        }
    }
}

/// A request must meet one of the conditions, and all fields of that.
fn reach(conditions: &Value, caller: &Caller, pods: Option<&Workload>, port: Option<u16>) -> Reach {
    let all_if = |is_met| if is_met { Reach::All } else { Reach::Nothing };
    let field = |key: &str, value: &Value| match key {
        "name" | "ignoreUriCase" | "statPrefix" => Reach::All,
        "uri" if value.get("prefix").text() == "/" || value.get("regex").text() == ".*" => {
            Reach::All
        }
        "path"
            if first(&[value.get("value").text(), "/"]) == "/"
                && first(&[value.get("type").text(), "PathPrefix"]) == "PathPrefix" =>
        {
            Reach::All
        }
        "sourceLabels" if pods.is_some() || caller.gateway == MESH => {
            all_if(pods.is_some_and(|pods| pods.matches(value)))
        }
        "sourceNamespace" if !caller.namespace.is_empty() => {
            all_if(value.text() == caller.namespace)
        }
        "gateways" if !caller.gateway.is_empty() => {
            all_if(value.items().iter().any(|name| gateway(name.text(), "").name == caller.gateway))
        }
        "port" if port.is_some() => all_if(ports::number(value) == port),
        _ => Reach::Part,
    };
    let condition = |condition: &Value| {
        condition.fields().iter().map(|(key, value)| field(key, value)).min().unwrap_or(Reach::All)
    };
    conditions.items().iter().map(condition).max().unwrap_or(Reach::All)
}

fn is_catch_all(conditions: &Value) -> bool {
    reach(conditions, &Caller::default(), None, None) == Reach::All
}

fn weight(backend: &Value, default: u64) -> u64 {
    backend.get("weight").text().parse::<u32>().map_or(default, u64::from)
}

/// The authorization servers in a rule of the Gateway API.
pub fn authorizers<'a>(rule: &'a Value<'a>) -> impl Iterator<Item = &'a Value<'a>> {
    rule.get("filters").items().iter().map(|filter| at(filter, "externalAuth.backendRef"))
}

/// The entries of all `paths` of an Ingress.
pub fn ingress_paths<'a>(ingress: &Object<'a>) -> impl Iterator<Item = &'a Value<'a>> + use<'a> {
    ingress.at("spec.rules").items().iter().flat_map(|rule| at(rule, "http.paths").items())
}

/// The name of the Service of an Ingress's backend, in the current or the old API.
pub fn ingress_service<'a>(backend: &'a Value<'a>) -> &'a str {
    first(&[at(backend, "service.name").text(), backend.get("serviceName").text()])
}

/// The host names under which a route or a gateway offers the system to the outside.
fn public_hosts<'a>(object: &Object<'a>) -> Vec<&'a Value<'a>> {
    let items = |path| object.at(path).items().iter();
    match object.kind {
        "Ingress" => {
            let certified = items("spec.tls").flat_map(|tls| tls.get("hosts").items());
            items("spec.rules").map(|rule| rule.get("host")).chain(certified).collect()
        }
        "Route" => vec![object.at("spec.host")],
        "Gateway" => items("spec.listeners").map(|listener| listener.get("hostname")).collect(),
        "VirtualService" => items("spec.hosts").collect(),
        _ => items("spec.hostnames").collect(),
    }
}

impl<'a> Cluster<'a> {
    /// Whether an address leads to one of the cluster's own gateways.
    pub fn is_own_address(&self, address: &Address) -> bool {
        // A wildcard also covers names that other servers have, such as that of the mail server.
        let is_web = matches!(&*address.scheme, "http" | "https" | "ws" | "wss");
        let is_match = |name: &Value| {
            let name = name.text().to_ascii_lowercase();
            match name.strip_prefix("*.") {
                Some(domain) => is_web && address.host.ends_with(&format!(".{domain}")),
                None => name == address.host,
            }
        };
        let mut entries = self.objects.of_kinds(ROUTES).chain(self.objects.of_kinds("Gateway"));
        // A route of the mesh can name a third party.
        entries.any(|entry| {
            public_hosts(&entry).into_iter().any(is_match) && parents(&entry).hosts.is_empty()
        })
    }

    /// Reads all routes, and adds the hosts that only they name.
    pub fn routes(&mut self) -> Vec<Route<'a>> {
        let objects = self.objects;
        let mut routes = Vec::new();
        for object in objects.of_kinds(ROUTES) {
            let rules = match object.kind {
                "Ingress" => self.ingress_rules(&object),
                "Route" => vec![self.openshift_rule(&object)],
                "VirtualService" => self.istio_rules(&object),
                _ => self.gateway_rules(&object),
            };
            let Some(backend) = rules.iter().find_map(|rule| rule.backends.first()) else {
                self.remarks.add("Left out, because they lead to no Service", object.title());
                continue;
            };

            // A host that only the route declares stands for its first backend.
            let stand_in = Host::new("", backend.host.component);
            let Parents { gateways, hosts } = parents(&object);
            let hosts = hosts.iter().map(|host| match self.hosts.find(host.name, host.namespace) {
                Some(known) => known.id,
                None => self.hosts.add(host.name, stand_in),
            });
            routes.push(Route { object, rules, gateways, hosts: hosts.collect() });
        }
        routes
    }

    /// The rules of a route that lead somewhere for a caller. `called` is what its address names, if that is known.
    pub fn taken<'r>(
        &self,
        route: &'r Route<'a>,
        caller: &Caller,
        called: Option<&Backend>,
    ) -> Vec<Taken<'r, 'a>> {
        let pods = caller.workload.map(|index| &self.workloads[index]);
        let (mut taken, mut ended_lists) = (Vec::new(), Vec::new());
        for rule in &route.rules {
            let fits_protocol = match (rule.list, called.map(|backend| backend.protocol)) {
                (None, _) | (_, None | Some(Protocol::Unknown)) => true,
                (Some(list), Some(protocol)) => (list == "http") != (protocol == Protocol::Tcp),
            };
            let reach =
                reach(rule.conditions, caller, pods, called.and_then(|backend| backend.port));
            if !fits_protocol || reach == Reach::Nothing || ended_lists.contains(&rule.list) {
                continue;
            }
            if reach == Reach::All && rule.list.is_some() {
                ended_lists.push(rule.list);
            }
            if !rule.backends.is_empty() {
                taken.push(Taken { rule, is_default: reach == Reach::All });
            }
        }
        taken
    }

    /// The backend that a rule names, unless it gets no requests.
    fn weighted(
        &mut self,
        name: &str,
        namespace: &str,
        port: &Value,
        weight: u64,
    ) -> Option<Backend<'a>> {
        (!name.is_empty() && weight > 0).then(|| {
            let host = self.routed_host(name, namespace);
            Backend { weight, ..Backend::new(host, ports::number(port)) }
        })
    }

    fn ingress_rules(&mut self, ingress: &Object<'a>) -> Vec<Rule<'a>> {
        let policy = policies::ingress(ingress, self.objects);
        let authorizer = self.ingress_authorizer(ingress);
        let defaults = [ingress.at("spec.defaultBackend"), ingress.at("spec.backend")];
        let mut rules = Vec::new();
        for backend in ingress_paths(ingress).map(|path| path.get("backend")).chain(defaults) {
            // That of AWS names an action in this way.
            let port_names = [at(backend, "service.port.name"), backend.get("servicePort")];
            if port_names.iter().any(|port| port.text() == "use-annotation") {
                continue;
            }
            let port = at(backend, "service.port.number");
            let backend = self.weighted(ingress_service(backend), ingress.namespace, port, 1);
            let backends = Vec::from_iter(backend);
            rules.push(Rule { backends, authorizer, ..Rule::new(&Value::NULL, policy.clone()) });
        }
        rules
    }

    fn openshift_rule(&mut self, route: &Object<'a>) -> Rule<'a> {
        let mut rule = Rule::new(&Value::NULL, Policy::default());
        for target in
            [route.at("spec.to")].into_iter().chain(route.at("spec.alternateBackends").items())
        {
            let name = target.get("name").text();
            let backend = self.weighted(name, route.namespace, &Value::NULL, weight(target, 100));
            rule.backends.extend(backend);
        }
        rule
    }

    /// Istio takes the first rule that matches.
    fn istio_rules(&mut self, route: &Object<'a>) -> Vec<Rule<'a>> {
        let mut rules = Vec::new();
        for list in ["http", "tcp", "tls"] {
            let stated = route.at("spec").get(list).items();
            let catch_all = stated.iter().position(|rule| is_catch_all(rule.get("match")));
            let live = catch_all.map_or(stated.len(), |index| index + 1);
            if live < stated.len() {
                let head = "Left out, because an earlier rule matches every request";
                self.remarks.add(head, format!("the rules after rule {live} of {}", route.title()));
            }

            for stated in &stated[..live] {
                let policy = match list {
                    "http" => policies::istio_rule(stated, route),
                    _ => Policy { why: route.title(), ..Policy::default() },
                };
                let mut rule = Rule { list: Some(list), ..Rule::new(stated.get("match"), policy) };
                rule.retry_on = Some(at(stated, "retries.retryOn").text());
                let targets = stated.get("route").items();
                let least = targets.iter().all(|target| weight(target, 0) == 0).into();
                for target in targets {
                    let [host, subset, port] = ["host", "subset", "port.number"]
                        .map(|path| at(target.get("destination"), path));
                    let weight = weight(target, 0).max(least);
                    let backend = self.weighted(host.text(), route.namespace, port, weight);
                    rule.backends.extend(
                        backend.map(|backend| Backend { subset: subset.text(), ..backend }),
                    );
                }
                rules.push(rule);
            }
        }
        rules
    }

    /// The Gateway API takes the most specific rule, and the first of equal ones.
    fn gateway_rules(&mut self, route: &Object<'a>) -> Vec<Rule<'a>> {
        let namespace_of =
            |target: &'a Value<'a>| first(&[target.get("namespace").text(), route.namespace]);
        let matches_root =
            |conditions: &Value| conditions.items().len() <= 1 && is_catch_all(conditions);
        let mut rules: Vec<Rule> = Vec::new();
        for (index, stated) in route.at("spec.rules").items().iter().enumerate() {
            let conditions = stated.get("matches");
            let is_same = |earlier: &Rule| {
                earlier.conditions == conditions
                    || matches_root(conditions) && matches_root(earlier.conditions)
            };
            if rules.iter().take(MAX_RULES).any(is_same) {
                let head = "Left out, because an earlier rule matches the same requests";
                self.remarks.add(head, format!("rule {} of {}", index + 1, route.title()));
                continue;
            }

            let mut rule =
                Rule::new(conditions, policies::gateway_rule(stated, route, &mut self.remarks));
            for target in stated.get("backendRefs").items() {
                let name = target.get("name").text();
                let port = target.get("port");
                let mut backend =
                    self.weighted(name, namespace_of(target), port, weight(target, 1));
                if let Some(backend) = backend.as_mut().filter(|_| route.kind == "GRPCRoute") {
                    backend.protocol = Protocol::Http2;
                }
                rule.backends.extend(backend);
            }

            let server = authorizers(stated).find(|server| !server.get("name").text().is_empty());
            rule.authorizer = server.map(|server| {
                self.routed_host(server.get("name").text(), namespace_of(server)).component
            });
            rules.push(rule);
        }
        rules
    }
}

/// What a route is attached to.
#[derive(Default)]
struct Parents<'a> {
    gateways: Vec<Reference<'a>>,
    hosts: Vec<Reference<'a>>,
}

/// The Gateway that a VirtualService writes as `name`, `namespace/name` or `name.namespace`.
fn gateway<'a>(text: &'a str, namespace: &'a str) -> Reference<'a> {
    let (namespace, name) = text.split_once('/').unwrap_or((namespace, text));
    let mut labels = name.split('.');
    Reference { name: labels.next().unwrap_or(name), namespace: labels.next().unwrap_or(namespace) }
}

fn parents<'a>(route: &Object<'a>) -> Parents<'a> {
    let namespace = route.namespace;
    let mut parents = Parents::default();
    match route.kind {
        "Ingress" | "Route" => parents.gateways.push(Reference { name: "ingress", namespace: "" }),
        "VirtualService" => {
            let names: Vec<&str> =
                route.at("spec.gateways").items().iter().map(Value::text).collect();
            let gateways = names.iter().filter(|name| **name != MESH);
            parents.gateways.extend(gateways.map(|name| gateway(name, namespace)));
            if names.is_empty() || names.contains(&MESH) {
                let hosts = route.at("spec.hosts").items().iter();
                parents.hosts.extend(hosts.map(|host| Reference { name: host.text(), namespace }));
            }
        }
        _ => {
            for parent in route.at("spec.parentRefs").items() {
                let is_host = matches!(parent.get("kind").text(), "Service" | "ServiceEntry");
                let list = if is_host { &mut parents.hosts } else { &mut parents.gateways };
                let namespace = first(&[parent.get("namespace").text(), namespace]);
                list.push(Reference { name: parent.get("name").text(), namespace });
            }
            if parents.gateways.is_empty() && parents.hosts.is_empty() {
                parents.gateways.push(Reference { name: "gateway", namespace: "" });
            }
        }
    }
    parents.gateways.truncate(MAX_PARENTS);
    parents.hosts.truncate(MAX_PARENTS);
    parents
}
