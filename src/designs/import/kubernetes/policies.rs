//! Turns the timeouts, retries and session affinity of routes and Services into settings of edges.
//!
//! The defaults and their sources are in `routes` and `destinations`.

use std::collections::BTreeSet;

use kernel::time::Duration;
use language::keys;
use language::quantity::{Delay, Span};

use super::Remarks;
use super::objects::{Object, Objects, at, first};
use super::ports::Protocol;
use crate::config::{Config, Form};
use crate::graph::{Policy, Setting, Settings};
use crate::names::is_one_of;
use crate::place::Place;
use crate::roles::{MAX_RETRIES, read_directives};
use crate::units::{count, duration, is_zero};
use crate::value::Value;

const RETRIES: u16 = 2;
const RETRY_BASE: Duration = Duration::millis(25);
const RETRY_ON: &str = "connect-failure,refused-stream,unavailable,cancelled";
/// The retry conditions that only a response of gRPC meets.
const GRPC_STATUSES: &str = "cancelled deadline-exceeded internal resource-exhausted unavailable";
/// The defaults of ingress-nginx, from `NewDefault` in its `config.go`.
const INGRESS_NGINX: [(&str, &str); 3] = [
    ("proxy-read-timeout", "60"),
    ("proxy-next-upstream-tries", "3"),
    ("proxy-next-upstream", "error timeout"),
];

/// The Gateway API leaves it to the implementation which failures are retried.
const RETRIES_MORE: &str = "The design retries every failure and timeout, while the proxy retries only failed \
                                connections or listed statuses";

/// Adds a policy to another, whose settings take precedence.
pub fn extend(policy: &mut Policy, other: &Policy) {
    policy.timeout = policy.timeout.or(other.timeout);
    policy.deadline = policy.deadline.or(other.deadline);
    policy.settings.extend(other.settings.iter().cloned());
    policy.places.extend(&other.places);
    policy.explain(&other.why);
}

/// Notes where a rule states the timeout of the whole call, that of each attempt, and its retries.
fn cite(policy: &mut Policy, [whole, each, retries]: [&Value; 3]) {
    let is_of_attempt =
        policy.deadline.is_some() || policy.timeout.is_some() && policy.timeout == duration(each);
    policy.places.set(keys::TIMEOUT, if is_of_attempt { each } else { whole }.place());
    if policy.deadline.is_some() {
        policy.places.set(keys::DEADLINE, whole.place());
    }
    policy.places.set(keys::RETRIES, retries.place());
}

/// An edge's `timeout` is that of an attempt, and its `deadline` that of all.
fn attempts(
    whole: Option<Duration>,
    each: Option<Duration>,
    retries: u16,
    backoff: String,
) -> Policy {
    let mut policy = Policy { timeout: each.into_iter().chain(whole).min(), ..Policy::default() };
    if retries > 0 {
        // The deadline cuts a longer attempt short, and the review can tell that it does.
        policy.timeout = each.or(whole);
        policy.deadline = whole;
        policy.settings.push(Setting::new(keys::RETRIES, retries.min(MAX_RETRIES)));
        policy.settings.push(Setting::new(keys::BACKOFF, backoff));
    }
    policy
}

/// Envoy waits up to its base before the first retry, and a design up to twice its base.
fn jittered(base: Duration) -> String {
    let base = base.min(Duration::secs(60));
    format!("full({}..{})", Span(Duration(base.0 / 2)), Span(Duration(base.0 * 10)))
}

/// A timeout of zero means none. An edge always has one, so it gets the longest, in place of a placeholder.
fn with_timeout_off(policy: Policy, stated: &Value, origin: &str) -> Policy {
    match policy.timeout {
        None if is_zero(stated) => {
            let why = format!("{origin} (the timeout is off)");
            Policy { timeout: Some(Delay::LONGEST), why, ..policy }
        }
        _ => Policy { why: origin.into(), ..policy },
    }
}

/// What Istio does with an HTTP request for which no route says anything.
pub fn mesh_default() -> Policy {
    Policy {
        why: "Istio's default retries".into(),
        ..attempts(None, None, RETRIES, jittered(RETRY_BASE))
    }
}

/// The failures of a design that stand for Envoy's retry conditions and statuses, or else for Istio's default ones.
pub fn retried_failures(conditions: &str, protocol: Protocol) -> String {
    let failures =
        first(&[conditions, RETRY_ON]).split(',').map(|condition| match condition.trim() {
            status if protocol == Protocol::Http && is_one_of(status, GRPC_STATUSES) => "",
            "5xx" => "refused reset timeout overload error",
            "gateway-error" => "refused reset timeout overload",
            "reset" => "refused reset timeout",
            "connect-failure" | "refused-stream" | "reset-before-request" => "refused",
            "unavailable" | "resource-exhausted" | "envoy-ratelimited" | "429" | "503" => {
                "overload"
            }
            "deadline-exceeded" | "504" => "timeout",
            "cancelled" | "retriable-status-codes" | "" => "",
            _ => "error",
        });
    let failures: BTreeSet<&str> = failures.flat_map(str::split_whitespace).collect();
    if failures.is_empty() { "refused".into() } else { Vec::from_iter(failures).join(",") }
}

/// An HTTP rule of a VirtualService.
pub fn istio_rule(rule: &Value, object: &Object) -> Policy {
    let stated = rule.get("retries");
    let retries = match stated {
        Value::Map(_) => count(stated.get("attempts")).unwrap_or(0),
        _ => RETRIES,
    };
    // Without retries, Istio drops the whole retry policy.
    let each = duration(stated.get("perTryTimeout")).filter(|_| retries > 0);
    let backoff = jittered(duration(stated.get("backoff")).unwrap_or(RETRY_BASE));
    let is_default = retries > 0 && stated.fields().is_empty();
    let origin = object.title() + if is_default { " and Istio's default retries" } else { "" };
    let policy = attempts(duration(rule.get("timeout")), each, retries, backoff);
    let mut policy = Policy { states_retries: !is_default, ..policy };
    cite(&mut policy, [rule.get("timeout"), stated.get("perTryTimeout"), stated.get("attempts")]);
    with_timeout_off(policy, rule.get("timeout"), &origin)
}

/// A rule of the Gateway API, which leaves all defaults to the implementation.
pub fn gateway_rule(rule: &Value, object: &Object, remarks: &mut Remarks) -> Policy {
    let retry = rule.get("retry");
    let stated = count(retry.get("attempts"));
    let retries = stated.unwrap_or(matches!(retry, Value::Map(_)).into());
    let backoff = match duration(retry.get("backoff")) {
        Some(least) => format!("fixed({})", Span(least)),
        None => jittered(RETRY_BASE),
    };
    if retries > 0 {
        remarks.add(RETRIES_MORE, object.title());
    }
    let [whole, each] =
        ["timeouts.request", "timeouts.backendRequest"].map(|it| duration(at(rule, it)));
    let mut policy = attempts(whole, each, retries, backoff);
    policy.states_retries = stated.is_some();
    if let Value::Map(_) = rule.get("sessionPersistence") {
        policy.settings.push(Setting::new(keys::BALANCE, "sticky"));
    }

    let request = at(rule, "timeouts.request");
    cite(&mut policy, [request, at(rule, "timeouts.backendRequest"), retry.get("attempts")]);
    let guess = if retries > 0 && stated.is_none() { " (guess: one retry)" } else { "" };
    match policy == Policy::default() && !is_zero(request) {
        true => Policy::default(),
        false => with_timeout_off(policy, request, &(object.title() + guess)),
    }
}

/// The name of an annotation of ingress-nginx, without its prefix.
fn nginx_name(key: &str) -> Option<&str> {
    key.trim_start_matches("nginx.").strip_prefix("ingress.kubernetes.io/")
}

/// Whether an annotation of an Ingress is read.
pub fn is_ingress_annotation(key: &str) -> bool {
    nginx_name(key).is_some_and(|name| {
        is_one_of(name, "auth-url affinity session-cookie-name")
            || INGRESS_NGINX.iter().any(|(known, _)| *known == name)
    })
}

/// The value of an annotation of ingress-nginx; empty if there is none.
pub fn ingress_annotation<'a>(ingress: &Object<'a>, name: &str) -> &'a str {
    let mut annotations = ingress.at("metadata.annotations").fields().iter();
    annotations
        .find(|(key, _)| nginx_name(key) == Some(name))
        .map_or("", |(_, value)| value.text().trim())
}

/// What shows that ingress-nginx serves an Ingress. The name of its class alone is a guess.
pub fn sign_of_nginx(ingress: &Object, objects: &Objects) -> Option<Place> {
    let annotations = ingress.at("metadata.annotations");
    let classes =
        [ingress.at("spec.ingressClassName"), annotations.get("kubernetes.io/ingress.class")];
    let class = classes.into_iter().find(|class| !class.text().is_empty()).unwrap_or(&Value::NULL);
    if let Some(declared) =
        objects.of_kinds("IngressClass").find(|known| known.name == class.text())
    {
        return (declared.at("spec.controller").text() == "k8s.io/ingress-nginx")
            .then(|| class.place());
    }

    let is_named = class.text().contains("nginx");
    let mut keys = annotations.fields().iter().map(|(key, _)| key);
    match keys.find(|key| key.starts_with("nginx.")) {
        Some(key) => {
            nginx_name(key).map(|_| key.place.guessed_if(!is_named && *class != Value::NULL))
        }
        None => is_named.then(|| class.place().guessed_if(true)),
    }
}

/// What an Ingress says about its calls. Annotations override the controller's ConfigMap, and that its defaults.
pub fn ingress(object: &Object, objects: &Objects) -> Policy {
    let is_sticky = ingress_annotation(object, "affinity") == "cookie";
    let mut policy = stated_by(
        object,
        Settings::from_iter(is_sticky.then(|| Setting::new(keys::BALANCE, "sticky"))),
    );
    let Some(sign) = sign_of_nginx(object, objects) else { return policy };

    let mut config = Config::default();
    for (name, default) in INGRESS_NGINX {
        let annotations = object.at("metadata.annotations").fields().iter();
        let own =
            annotations.filter(|(key, _)| nginx_name(key) == Some(name)).map(|(_, value)| value);
        let shared = objects.of_kinds("ConfigMap").map(|map| map.at("data").get(name));
        match own.chain(shared).find(|value| !value.text().is_empty()) {
            Some(stated) => config.add(Form::File, name, stated.text(), &stated.place()),
            None => config.add(Form::File, name, default, &sign),
        }
    }
    read_directives(&config, &mut policy);
    policy.settings.push(Setting::new(keys::BACKOFF, "none"));
    policy.explain("as ingress-nginx retries a GET, but without its connect timeout");
    policy
}

/// What a Service says about the choice of a Pod.
pub fn service(object: &Object, has_zones: bool) -> Policy {
    let annotations = object.at("metadata.annotations");
    let [mode, hints] = ["topology-mode", "topology-aware-hints"]
        .map(|it| annotations.get(&format!("service.kubernetes.io/{it}")).text());
    let topology = first(&[object.at("spec.trafficDistribution").text(), mode, hints]);
    let mut settings = Settings::new();
    if has_zones && is_one_of(topology, "PreferClose PreferSameZone Auto auto") {
        settings.push(Setting::new(keys::ROUTE, "zone"));
    }
    if object.at("spec.sessionAffinity").text() == "ClientIP" {
        settings.push(Setting::new(keys::BALANCE, "sticky"));
    }
    stated_by(object, settings)
}

/// A policy of settings that an object states.
pub fn stated_by(object: &Object, settings: Settings) -> Policy {
    let why = if settings.is_empty() { String::new() } else { object.title() };
    Policy { settings, why, ..Policy::default() }
}
