//! The permissions that routes of the Gateway API need.

use super::kubernetes::{app, object, read, specified};

/// The remarks on a route in `web`, from a gateway in `infra` to a Service in `depot`.
fn remarks(listener: &str, others: &str) -> String {
    let gateway =
        specified("Gateway", "edge, namespace: infra", &format!("listeners: [{{{listener}}}]"));
    let spec = "spec: {parentRefs: [{name: edge, namespace: infra, sectionName: http}], \
                rules: [{backendRefs: [{name: stock, namespace: depot}]}]}";
    let route = object("HTTPRoute", "shop, namespace: web", spec);
    read(&[&(gateway + others), &route, &app("stock, namespace: depot", "", "")]).remarks.join("\n")
}

#[test]
fn a_listener_must_allow_a_route() {
    let all = "allowedRoutes: {namespaces: {from: All}";
    let selected = "name: http, allowedRoutes: {namespaces: {from: Selector, selector: {matchLabels: {open: a}}}}";
    let labelled =
        |value: &str| object("Namespace", &format!("web, labels: {{open: {value}}}"), "");
    for (listener, others, is_refused, is_unknown) in [
        ("name: http".into(), String::new(), true, false),
        (format!("name: http, {all}}}"), String::new(), false, false),
        (format!("name: admin, {all}}}"), String::new(), true, false),
        (format!("name: http, {all}, kinds: [{{kind: GRPCRoute}}]}}"), String::new(), true, false),
        (selected.into(), labelled("a"), false, false),
        (selected.into(), labelled("b"), true, false),
        (selected.into(), String::new(), false, true),
    ] {
        let remarks = remarks(&listener, &others);
        let found =
            ["No listener allows", "selector in allowedRoutes"].map(|it| remarks.contains(it));
        assert_eq!(found, [is_refused, is_unknown], "{listener}: {remarks}");
    }
}

#[test]
fn a_backend_in_another_namespace_needs_a_grant() {
    for (owner, from, service, is_granted) in [
        ("depot", "web", "", true),
        ("depot", "web", "name: stock", true),
        ("depot", "web", "name: other", false),
        ("depot", "infra", "", false),
        ("web", "web", "", false),
    ] {
        let spec = format!(
            "spec: {{from: [{{kind: HTTPRoute, namespace: {from}}}], to: [{{kind: Service, {service}}}]}}"
        );
        let remarks =
            remarks("", &object("ReferenceGrant", &format!("g, namespace: {owner}"), &spec));
        assert_eq!(
            !remarks.contains("HTTPRoute shop to stock.depot"),
            is_granted,
            "{spec}: {remarks}"
        );
    }
}
