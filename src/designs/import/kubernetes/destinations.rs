//! Finds the DestinationRule of a call, and turns its traffic policy into settings of an edge.
//!
//! Routes and policies hold only for callers with a proxy: by the labels of their Pod and Namespace, or as Istio's
//! gateways. If no file has the Namespace, a remark says that a sidecar is assumed. A caller takes the rules that can
//! match its labels, namespace and port, up to the first that matches all its requests.
//!
//! A subset inherits the sections of the policy that it lacks; a port with its own policy inherits none.
//!
//! | In a DestinationRule | In the design |
//! |---|---|
//! | Subsets that a route names | a block for each; one that gets no requests is left out |
//! | `outlierDetection` | `eject`, `eject-for` and `eject-max`, by default 5, 30 s and 10 %; `panic` |
//! | `connectionPool` | `pool` and `bulkhead`; with gRPC or HTTP/2, `maxConnections` alone limits no requests |
//! | `loadBalancer` | `balance`, by default `two-choices`; `slow-start` |
//! | Locality load balancing, which is on by default | `route=zone`, if there are zones and `outlierDetection` |
//! | `retryBudget` | `budget`, by default 20 %: of all calls, where Istio counts those in flight |
//!
//! The defaults are those of the Kubernetes API reference, of Istio's `destination_rule.proto` and `retry.go`, and of
//! Envoy's back-off (<https://envoyproxy.io/docs/envoy/v1.23.6/api-v3/config/core/v3/backoff.proto>).

use kernel::time::Duration;
use language::keys;
use language::limits::COUNT;
use language::quantity::Span;

use super::hosts::{Host, HostId};
use super::mesh::{Proxy, is_exported};
use super::objects::{Object, at, is_same_namespace};
use super::policies::stated_by;
use super::ports::{self, Protocol};
use super::routes::{Backend, Caller, MESH};
use super::{Cluster, Remarks};
use crate::graph::{Policy, Setting, Settings};
use crate::units::{count, duration, percentage, positive};
use crate::value::Value;

/// The defaults of Istio.
const EJECT_PERCENT: u16 = 10;
const EJECT_AFTER: u16 = 5;
const EJECT_FOR: Duration = Duration::secs(30);
const RETRY_BUDGET: &str = "20%";
const ROOT_NAMESPACE: &str = "istio-system";
/// The most errors before an ejection that an edge can have.
const MAX_ERRORS: u16 = 1_000;

/// A DestinationRule.
pub struct Destination<'a> {
    object: Object<'a>,
    /// Its host, unless that is a wildcard or unknown.
    host: Option<HostId>,
    /// What follows the `*` of a wildcard.
    suffix: Option<&'a str>,
    is_used: bool,
}

/// Where Istio looks for a rule, in this order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Scope {
    CallerNamespace,
    HostNamespace,
    Mesh,
}

/// The labels of the only callers that a rule is for.
fn selector<'a>(rule: &Object<'a>) -> Option<&'a Value<'a>> {
    Some(rule.at("spec.workloadSelector.matchLabels")).filter(|labels| !labels.fields().is_empty())
}

impl<'a> Cluster<'a> {
    /// Reads the DestinationRules, once all hosts are known.
    pub fn find_destinations(&mut self) {
        let destination = |object: Object<'a>| {
            let name = object.at("spec.host").text();
            let host = self.hosts.find(name, object.namespace).map(|host| host.id);
            Destination { object, host, suffix: name.strip_prefix('*'), is_used: false }
        };
        self.destinations = self.objects.of_kinds("DestinationRule").map(destination).collect();
    }

    fn covers(&self, rule: &Destination, host: &Host) -> bool {
        match rule.suffix {
            Some(suffix) => self.hosts.full_name(host).ends_with(suffix),
            None => rule.host == Some(host.id),
        }
    }

    pub fn has_destination_rule(&self, host: &Host) -> bool {
        self.destinations.iter().any(|rule| self.covers(rule, host))
    }

    fn scope(&self, rule: &Object, caller: &Caller, host: &Host) -> Option<Scope> {
        let is_local = is_same_namespace(rule.namespace, caller.namespace);
        let is_private = matches!(rule.at("spec.exportTo").items(), [only] if only.text() == ".");
        match rule.namespace {
            _ if is_private || selector(rule).is_some() => {
                is_local.then_some(Scope::CallerNamespace)
            }
            _ if !is_exported(rule, caller.namespace) => None,
            ROOT_NAMESPACE if host.namespace != ROOT_NAMESPACE => Some(Scope::Mesh),
            _ if is_local => Some(Scope::CallerNamespace),
            namespace => {
                is_same_namespace(namespace, host.namespace).then_some(Scope::HostNamespace)
            }
        }
    }

    /// The indexes of the rules that Istio merges for a call. It takes the first scope, then the most specific host,
    /// and looks at selectors last. So a rule for other Pods hides those of later scopes.
    fn look_up(&self, caller: &Caller, host: &Host) -> Vec<usize> {
        let rank = |rule: &Destination| {
            let scope =
                self.covers(rule, host).then(|| self.scope(&rule.object, caller, host))??;
            Some((scope, rule.suffix.map(|suffix| std::cmp::Reverse(suffix.len()))))
        };
        let best = self.destinations.iter().filter_map(rank).min();
        let pods = caller.workload.map(|index| &self.workloads[index]);

        let (mut selected, mut general) = (Vec::new(), Vec::new());
        for (index, rule) in self.destinations.iter().enumerate() {
            match selector(&rule.object) {
                _ if best.is_none() || rank(rule) != best => {}
                Some(labels) if pods.is_some_and(|pods| pods.matches(labels)) => {
                    selected.push(index)
                }
                Some(_) => {}
                None => general.push(index),
            }
        }
        if selected.is_empty() { general } else { selected }
    }

    /// What the proxy of a caller does with the calls of a backend.
    pub fn destination_policy(&mut self, caller: &Caller, backend: &Backend) -> Policy {
        // A waypoint belongs to the callee, so the caller's namespace and labels do not count.
        let is_waypoint = caller.gateway == MESH
            && caller.workload.is_some_and(|index| self.proxy(index) == Proxy::Ambient);
        let waypoint = Caller { workload: None, namespace: backend.host.namespace, ..*caller };

        let mut rules = Vec::new();
        for index in self.look_up(if is_waypoint { &waypoint } else { caller }, &backend.host) {
            self.destinations[index].is_used = true;
            rules.push(self.destinations[index].object);
        }
        if rules.is_empty() {
            return Policy::default();
        }

        let stating = rules.iter().find(|rule| !rule.at("spec.trafficPolicy").fields().is_empty());
        let rule = stating.unwrap_or(&rules[0]);
        let mut subsets = rules.iter().flat_map(|rule| rule.at("spec.subsets").items());
        let subset = subsets.find(|subset| subset.get("name").text() == backend.subset);
        let levels = [
            subset.map_or(&Value::NULL, |subset| subset.get("trafficPolicy")),
            rule.at("spec.trafficPolicy"),
        ];

        let has_ports =
            levels.iter().any(|level| !level.get("portLevelSettings").items().is_empty());
        if has_ports
            && backend.port.is_none()
            && (caller.workload.is_some() || caller.gateway != MESH)
        {
            let head =
                "No file says which port is called, so the policies of single ports are left out";
            self.remarks.add(head, rule.title());
        }
        let has_zones = !self.graph.regions.is_empty();
        let mut reader = Reader { rule, levels, backend, remarks: &mut self.remarks };
        let settings = [
            reader.outliers(),
            reader.pool(),
            reader.balancing(),
            reader.locality(has_zones),
            reader.budget(),
        ];
        let mut policy = stated_by(rule, settings.concat());
        let pool = reader.section("connectionPool");
        for (key, stated) in [
            (keys::POOL, at(pool, "tcp.maxConnections")),
            (keys::BULKHEAD, pool.get("http")),
            (keys::EJECT, reader.section("outlierDetection")),
        ] {
            if policy.number(key).is_some() {
                policy.places.set(key, stated.place());
            }
        }
        policy
    }

    /// Names the rules whose policies hold for no call.
    pub fn remark_on_unused_destinations(&mut self) {
        for Destination { object, .. } in self.destinations.iter().filter(|rule| !rule.is_used) {
            let mut levels = object.at("spec.subsets").items().iter().chain([object.at("spec")]);
            if levels.any(|level| {
                level.get("trafficPolicy").fields().iter().any(|(key, _)| key != "tls")
            }) {
                self.remarks
                    .add("Left out, because they apply to no call in the design", object.title());
            }
        }
    }
}

/// Reads the traffic policy of a rule for one backend.
struct Reader<'r> {
    rule: &'r Object<'r>,
    /// The policy of the subset, and that of the whole host.
    levels: [&'r Value<'r>; 2],
    backend: &'r Backend<'r>,
    remarks: &'r mut Remarks,
}

impl<'r> Reader<'r> {
    /// A subset inherits the sections that it lacks, but the policy of a port inherits nothing.
    fn section(&self, key: &str) -> &'r Value<'r> {
        for level in self.levels {
            let is_called = |entry: &&Value| {
                self.backend.port.is_some()
                    && ports::number(at(entry, "port.number")) == self.backend.port
            };
            match level.get("portLevelSettings").items().iter().find(is_called) {
                Some(of_port) => return of_port.get(key),
                None if *level.get(key) != Value::NULL => return level.get(key),
                None => {}
            }
        }
        &Value::NULL
    }

    fn outliers(&self) -> Settings {
        let outliers @ Value::Map(_) = self.section("outlierDetection") else {
            return Settings::new();
        };
        let positive = |key| positive(outliers.get(key));
        let any_errors = count(outliers.get("consecutive5xxErrors")).unwrap_or(EJECT_AFTER);
        let gateway_errors = positive("consecutiveGatewayErrors").or(positive("consecutiveErrors"));

        // An edge has one counter, so the lower limit counts.
        let mut settings = Settings::new();
        let errors = match gateway_errors {
            Some(errors) if any_errors == 0 || errors < any_errors => {
                settings.push(Setting::new(keys::EJECT_ON, "refused,reset,timeout,overload"));
                errors
            }
            _ if any_errors == 0 => return settings,
            _ => any_errors,
        };
        let share = |percent: u16| format!("{}%", percent.min(100));
        settings.extend([
            Setting::new(keys::EJECT, errors.min(MAX_ERRORS)),
            Setting::new(
                keys::EJECT_FOR,
                Span(duration(outliers.get("baseEjectionTime")).unwrap_or(EJECT_FOR)),
            ),
            Setting::new(
                keys::EJECT_MAX,
                share(positive("maxEjectionPercent").unwrap_or(EJECT_PERCENT)),
            ),
        ]);
        settings.extend(
            positive("minHealthPercent").map(|percent| Setting::new(keys::PANIC, share(percent))),
        );
        settings
    }

    fn pool(&mut self) -> Settings {
        let pool = self.section("connectionPool");
        let limit = |path| count(at(pool, path)).filter(|limit| (1..COUNT).contains(limit));
        let is_multiplexed = self.backend.protocol == Protocol::Http2
            || self.backend.protocol != Protocol::Tcp
                && at(pool, "http.h2UpgradePolicy").text() == "UPGRADE";

        // A design's connection carries one call at a time.
        let mut slots = limit("tcp.maxConnections");
        if let Some(connections) = slots.filter(|_| is_multiplexed) {
            let streams = limit("http.maxConcurrentStreams");
            slots = streams.map(|streams| streams.saturating_mul(connections).min(COUNT));
            if slots.is_none() {
                let head =
                    "maxConnections limits no requests, because gRPC and HTTP/2 multiplex them";
                self.remarks.add(head, self.rule.title());
            }
        }
        let pending = limit("http.http1MaxPendingRequests");
        if pending.is_some() && slots.is_none() {
            self.remarks.unmodelled("http1MaxPendingRequests", self.rule);
        }

        let admitted = slots.zip(pending).map(|(slots, pending)| slots + pending);
        let most = admitted.into_iter().chain(limit("http.http2MaxRequests")).min();
        let limits = [(keys::POOL, slots), (keys::BULKHEAD, most)].into_iter();
        limits.filter_map(|(key, limit)| Some(Setting::new(key, limit?.min(COUNT)))).collect()
    }

    fn balancing(&self) -> Settings {
        let balancer = self.section("loadBalancer");
        let balance = match balancer.get("simple").text() {
            _ if *balancer.get("consistentHash") != Value::NULL => Some("hash"),
            "ROUND_ROBIN" => Some("round-robin"),
            "RANDOM" => Some("random"),
            "LEAST_REQUEST" | "LEAST_CONN" => Some("two-choices"),
            _ => None,
        };
        let warmup = duration(at(balancer, "warmup.duration"))
            .or(duration(balancer.get("warmupDurationSecs")));
        // Only round robin and least request have a slow start.
        let warmup = warmup.filter(|_| !matches!(balance, Some("hash" | "random")));
        let mut settings =
            Settings::from_iter(balance.map(|balance| Setting::new(keys::BALANCE, balance)));
        settings.extend(warmup.map(|warmup| Setting::new(keys::SLOW_START, Span(warmup))));
        settings
    }

    /// By default a proxy prefers its own zone, but only if outlier detection lets it fail over.
    fn locality(&mut self, has_zones: bool) -> Settings {
        let locality = self.section("loadBalancer").get("localityLbSetting");
        let is_replaced = ["distribute", "failoverPriority"]
            .iter()
            .any(|key| !locality.get(key).items().is_empty());
        if is_replaced || locality.get("enabled").text() == "false" {
            return Settings::new();
        }
        let head = match self.section("outlierDetection") {
            Value::Map(_) if has_zones => return vec![Setting::new(keys::ROUTE, "zone")],
            Value::Map(_) => {
                "Locality load balancing is left out, because no workload says anything about zones"
            }
            _ => "Locality load balancing has no effect without outlierDetection",
        };
        if *locality != Value::NULL {
            self.remarks.add(head, self.rule.title());
        }
        Settings::new()
    }

    fn budget(&mut self) -> Settings {
        let budget @ Value::Map(_) = self.section("retryBudget") else { return Settings::new() };
        let head =
            "The design's retry budget is a share of all calls, and Istio's of those in flight";
        self.remarks.add(head, self.rule.title());
        vec![Setting::new(
            keys::BUDGET,
            percentage(budget.get("percent")).unwrap_or(RETRY_BUDGET.into()),
        )]
    }
}
