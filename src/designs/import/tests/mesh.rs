//! Tests of Istio, the Gateway API and Ingresses, against what their specifications say.

use super::kubernetes::{app, calling, expect, object, read, remarked, specified};
use crate::Report;

const TO_STOCK: &str = "route: [{destination: {host: stock}}]";

/// A Deployment without a Service, with the labels and the container of its Pods.
fn pods(name: &str, replicas: u16, labels: &str, container: &str) -> String {
    let template = format!(
        "{{metadata: {{labels: {{{labels}}}}}, spec: {{containers: [{{name: main, {container}}}]}}}}"
    );
    specified("Deployment", name, &format!("replicas: {replicas}, template: {template}"))
}

/// A caller of an address, with further labels.
fn client(name: &str, labels: &str, url: &str) -> String {
    let app = name.split(',').next().unwrap_or(name);
    let env = format!("env: [{{name: STOCK_URL, value: '{url}'}}]");
    pods(name, 1, &format!("app: {app}, {labels}"), &env)
}

fn shop() -> String {
    client("shop", "", "http://stock")
}

/// The Service `stock` with its ports, and three Pods.
fn stock(ports: &str) -> String {
    pods("stock", 3, "app: stock", "")
        + &specified("Service", "stock", &format!("selector: {{app: stock}}, ports: [{ports}]"))
}

/// One Pod of v1 and three of v2 behind the Service `stock`, with their subsets.
fn versions() -> String {
    let subsets = "subsets: [{name: v1, labels: {version: v1}}, \
                   {name: v2, labels: {version: v2}, trafficPolicy: {loadBalancer: {simple: RANDOM}}}]";
    pods("stock-v1", 1, "app: stock, version: v1", "")
        + &pods("stock-v2", 3, "app: stock, version: v2", "")
        + &specified("Service", "stock", "selector: {app: stock}")
        + &rule(&format!("{subsets}, trafficPolicy: {{outlierDetection: {{}}}}"))
}

fn route(rules: &str) -> String {
    specified("VirtualService", "stock", &format!("hosts: [stock], http: [{rules}]"))
}

fn rule(fields: &str) -> String {
    specified("DestinationRule", "stock", &format!("host: stock, {fields}"))
}

fn http_route(rules: &str) -> String {
    specified("HTTPRoute", "shop", &format!("parentRefs: [{{name: edge}}], rules: [{rules}]"))
}

fn ingress(name: &str, annotations: &str, path: &str, service: &str) -> String {
    let paths = format!("paths: [{{path: {path}, backend: {{service: {{name: {service}}}}}}}]");
    let spec = format!("spec: {{rules: [{{host: shop.example.com, http: {{{paths}}}}}]}}");
    object("Ingress", &format!("{name}, annotations: {{{annotations}}}"), &spec)
}

/// Asserts that the edge from the shop to the stock has some [words](expect), and returns the design.
#[track_caller]
fn edge_has(manifests: &[&str], words: &str) -> Report {
    let design = read(manifests);
    expect(&design, "edge shop -> stock", words);
    design
}

/// Asserts that the design has each text, or lacks those that begin with `!`. Comments and line breaks do not count.
#[track_caller]
fn has(design: &Report, texts: &[&str]) {
    super::assert_has(&super::code(&design.scenario), texts);
}

#[test]
fn only_the_pods_of_a_subset_get_its_requests() {
    let to_v1 = "{route: [{destination: {host: stock, subset: v1}}]}";
    let unweighted = "{route: [{destination: {host: stock, subset: v1}, weight: 100}, {destination: {host: stock, subset: v2}}]}";
    for rules in [to_v1, unweighted] {
        let design = read(&[&shop(), &versions(), &route(rules)]);
        expect(&design, "service stock-v1", "!replicas");
        has(&design, &["!stock-v2"]);
        remarked(&design, "no route sends requests to its subset: stock-v2");
    }

    // Without a route, subsets have no effect.
    let design = read(&[&shop(), &versions()]);
    expect(&design, "service stock", "replicas=4");
    expect(&design, "edge shop -> stock", "eject=5 balance=two-choices");

    let design = read(&[&shop(), &versions(), &route(&to_v1.replace("v1", "v3"))]);
    remarked(&design, "503: v3 of stock");
}

#[test]
fn subsets_have_their_own_weights_and_policies() {
    let canary = route(
        "{route: [{destination: {host: stock, subset: v1}, weight: 90}, {destination: {host: stock, subset: v2}, weight: 10}]}",
    );
    let legacy = client("legacy", "sidecar.istio.io/inject: 'false'", "http://stock");
    let design = read(&[&shop(), &legacy, &versions(), &canary]);
    has(&design, &["if 90%: stock-v1.handle", "if 25%: stock-v1.handle", "!routes"]);
    expect(&design, "edge shop -> stock-v1", "eject=5 balance=two-choices");
    expect(&design, "edge shop -> stock-v2", "eject=5 balance=random");
    expect(&design, "edge legacy -> stock-v2", "!eject !retries");

    remarked(&read(&[&versions(), &canary]), "shares are left out: VirtualService stock");
}

#[test]
fn a_trace_gives_its_times_to_the_version_with_most_requests() {
    let canary = route(
        "{route: [{destination: {host: stock, subset: v1}, weight: 10}, \
         {destination: {host: stock, subset: v2}, weight: 90}]}",
    );
    let manifests = (versions() + &canary).replace("stock", "cart");
    let design = read(&[include_str!("examples/checkout.otlp.json"), &manifests]);
    expect(&design, "service cart-v2", "replicas=3 measured=");
    has(&design, &["!service cart "]);
}

#[test]
fn a_route_of_the_gateway_api_may_be_for_a_mesh() {
    let rules = "rules: [{backendRefs: [{name: stock}], timeouts: {request: 3s}}]";
    let route = specified(
        "HTTPRoute",
        "stock",
        &format!("parentRefs: [{{kind: Service, name: stock}}], {rules}"),
    );
    for (labels, words) in [
        ("", "timeout=3s"),
        ("istio-injection: enabled", "timeout=3s"),
        ("istio.io/dataplane-mode: ambient", "!3s"),
    ] {
        let namespace = object("Namespace", &format!("default, labels: {{{labels}}}"), "");
        edge_has(&[&namespace, &shop(), &stock(""), &route], words);
    }
}

#[test]
fn a_workload_selector_confines_a_rule_to_its_callers() {
    let own = "workloadSelector: {matchLabels: {app: reports}}, trafficPolicy: {connectionPool: {tcp: {maxConnections: 2}}}";
    let general =
        specified("DestinationRule", "all", "host: stock, trafficPolicy: {outlierDetection: {}}");
    let design =
        read(&[&shop(), &client("reports", "", "http://stock"), &stock(""), &general, &rule(own)]);
    expect(&design, "edge reports -> stock", "pool=2 !eject");
    expect(&design, "edge shop -> stock", "!pool eject=5");

    let design = read(&[&shop(), &stock(""), &rule(own)]);
    remarked(&design, "no call in the design: DestinationRule stock");
}

#[test]
fn a_rule_is_looked_up_by_namespace_and_host() {
    let apps = client("shop, namespace: web", "", "http://stock.depot")
        + &app("stock, namespace: depot", "", "");
    let limit = |namespace: &str, fields: &str, connections: u16| {
        let pool = format!("connectionPool: {{tcp: {{maxConnections: {connections}}}}}");
        let name = format!("r{connections}, namespace: {namespace}");
        specified("DestinationRule", &name, &format!("{fields}, trafficPolicy: {{{pool}}}"))
    };
    let for_pods = |host: &str, app: &str| {
        limit("web", &format!("host: {host}, workloadSelector: {{matchLabels: {{app: {app}}}}}"), 5)
    };
    let mesh_wide = limit("istio-system", "host: '*.local'", 1);
    for (rules, words) in [
        (mesh_wide.clone(), "pool=1"),
        (mesh_wide.clone() + &limit("depot", "host: stock", 2), "pool=2"),
        (mesh_wide + &limit("depot", "host: stock, exportTo: [.]", 2), "pool=1"),
        (
            limit("depot", "host: stock", 2)
                + &limit("web", "host: stock.depot.svc.cluster.local", 3),
            "pool=3",
        ),
        (limit("other", "host: stock.depot.svc.cluster.local", 4), "!pool"),
        (for_pods("'*.local'", "shop") + &limit("web", "host: stock.depot.svc", 3), "pool=3"),
        (for_pods("stock.depot.svc", "other") + &limit("depot", "host: stock", 2), "!pool"),
    ] {
        edge_has(&[&apps, &rules], words);
    }

    let ambient = object("Namespace", "web, labels: {istio.io/dataplane-mode: ambient}", "")
        + &object("Namespace", "depot, labels: {istio.io/use-waypoint: way}", "")
        + &for_pods("stock.depot.svc", "shop")
        + &limit("depot", "host: stock", 2);
    for (traffic, words) in [("service", "pool=2"), ("workload", "!pool")] {
        let name = format!("way, namespace: depot, labels: {{istio.io/waypoint-for: {traffic}}}");
        edge_has(&[&apps, &ambient, &object("Gateway", &name, "")], words);
    }
}

#[test]
fn policies_hold_only_for_callers_with_a_proxy() {
    let policies = route(&format!("{{{TO_STOCK}, timeout: 3s}}"))
        + &rule("trafficPolicy: {outlierDetection: {}}");
    let (applied, ignored) = ("timeout=3s retries=2 eject=5", "!3s !retries !eject !balance");
    for (of_namespace, of_pod, words) in [
        ("istio-injection: enabled", "", applied),
        ("istio.io/rev: stable", "", applied),
        ("", "sidecar.istio.io/inject: 'true'", applied),
        ("istio.io/dataplane-mode: ambient, istio.io/use-waypoint: waypoint", "", applied),
        ("", "", ignored),
        ("istio-injection: enabled", "sidecar.istio.io/inject: 'false'", ignored),
        ("istio-injection: disabled", "sidecar.istio.io/inject: 'true'", ignored),
        ("istio.io/dataplane-mode: ambient", "", ignored),
    ] {
        let namespace = object("Namespace", &format!("default, labels: {{{of_namespace}}}"), "");
        edge_has(
            &[&namespace, &client("shop", of_pod, "http://stock"), &stock(""), &policies],
            words,
        );
    }
    remarked(&read(&[&shop(), &stock(""), &policies]), "assumes one: shop");

    // Neither nginx nor users outside the cluster have one.
    let design = read(&[&ingress("in", "", "/", "stock"), &stock(""), &policies]);
    expect(&design, "edge ingress -> stock", ignored);
    remarked(&design, "no DestinationRule applies to them: ingress");
    let exposed = stock("").replace("ports:", "type: LoadBalancer, ports:");
    expect(&read(&[&exposed, &policies]), "edge users -> stock", ignored);
}

#[test]
fn the_policy_of_a_port_replaces_that_of_its_host() {
    let policy = rule(
        "trafficPolicy: {outlierDetection: {}, connectionPool: {tcp: {maxConnections: 50}}, \
         portLevelSettings: [{port: {number: 81}, connectionPool: {tcp: {maxConnections: 2}}}]}",
    );
    let (one, both) = ("{port: 81}", "{port: 80}, {port: 81}");
    for (url, ports, words) in [
        ("http://stock:81", both, "pool=2 !eject"),
        ("http://stock", both, "pool=50 eject=5"),
        ("stock", one, "pool=2 !eject"),
    ] {
        edge_has(&[&client("shop", "", url), &stock(ports), &policy], words);
    }
    let redirected = route("{route: [{destination: {host: stock, port: {number: 81}}}]}");
    edge_has(&[&shop(), &stock(both), &policy, &redirected], "pool=2");
    remarked(&read(&[&client("shop", "", "stock"), &stock(both), &policy]), "which port is called");
}

#[test]
fn rules_after_a_catch_all_get_no_requests() {
    let later = "{match: [{uri: {prefix: /v2}}], route: [{destination: {host: next}}]}";
    let matching = |conditions: &str| {
        let rules = format!("{{match: [{conditions}], {TO_STOCK}}}, {later}");
        read(&[&shop(), &stock(""), &route(&rules)])
    };
    for conditions in ["", "{uri: {prefix: /}}", "{name: all, uri: {regex: '.*'}}", "{port: 1}, {}"]
    {
        let design = matching(conditions);
        has(&design, &["!next"]);
        remarked(&design, "the rules after rule 1 of VirtualService stock");
    }
    for conditions in ["{uri: {exact: /}}", "{uri: {prefix: /}, method: {exact: GET}}"] {
        has(&matching(conditions), &["if 50%: stock.handle", "next.handle"]);
    }

    // The Gateway API has no order, except among equal rules.
    let rules = "{backendRefs: [{name: a}]}, {matches: [{path: {value: /b}}], backendRefs: [{name: b}]}, \
                 {matches: [{path: {value: /}}], backendRefs: [{name: c}]}";
    has(&read(&[&http_route(rules)]), &["a.handle", "b.handle", "!c.handle"]);
}

#[test]
fn a_rule_may_match_by_its_caller() {
    let rules = format!(
        "{{match: [{{sourceLabels: {{app: reports}}}}], route: [{{destination: {{host: archive}}}}]}}, {{{TO_STOCK}}}"
    );
    let design =
        read(&[&shop(), &client("reports", "", "http://stock"), &stock(""), &route(&rules)]);
    has(
        &design,
        &["edge reports -> archive", "edge shop -> stock", "!reports -> stock", "!shop -> archive"],
    );
}

#[test]
fn a_direct_call_stays_beside_a_route_to_the_same_block() {
    let both = app("shop", "", "args: ['http://stock', 'http://depot']")
        + &stock("")
        + &app("depot", "", "");
    let split = route(
        "{route: [{destination: {host: stock}, weight: 3}, {destination: {host: depot}, weight: 1}]}",
    );
    let design = read(&[&both, &split]);
    has(&design, &["if 75%: stock.handle"]);
    assert_eq!(design.scenario.matches("depot.handle").count(), 2, "{}", design.scenario);
}

#[test]
fn traffic_policies_become_settings() {
    let zoned = client("shop", "", "http://stock")
        .replace("spec: {containers", "spec: {nodeSelector: {zone: eu-1a}, containers");
    // The port, the policy, the words of the edge, and a remark.
    let cases = "\
        http | retryBudget: {percent: 12.5} | budget=12.5% | in flight
        http | retryBudget: {minRetryConcurrency: 5} | budget=20% | minRetryConcurrency
        http | LIMIT, http: {http1MaxPendingRequests: 2}} | pool=4 bulkhead=6 |
        grpc-api | LIMIT, http: {http2MaxRequests: 9}} | !pool bulkhead=9 | multiplex
        http, appProtocol: kubernetes.io/h2c | LIMIT} | !pool | multiplex
        http | LIMIT, http: {h2UpgradePolicy: UPGRADE}} | !pool | multiplex
        grpc | LIMIT, http: {maxConcurrentStreams: 10}} | pool=40 |
        http | loadBalancer: {warmupDurationSecs: 9s} | slow-start=9s |
        http | loadBalancer: {simple: RANDOM, warmupDurationSecs: 9s} | !slow-start |
        http | | retry-on=refused !overload |
        grpc | | retry-on=refused,overload |
        tcp-api | LIMIT} | pool=4 !retries |
        http | outlierDetection: {minHealthPercent: 30} | route=zone panic=30% |
        http | outlierDetection: {consecutiveGatewayErrors: 2} | eject=2 eject-on=refused,reset,timeout,overload |
        http | LOCAL {enabled: true}} | !route= | no effect without
        http | outlierDetection: {}, LOCAL {enabled: false}} | !route= |
        http | outlierDetection: {}, LOCAL {distribute: [{from: a}]}} | !route= | distribute"
        .replace("LIMIT", "connectionPool: {tcp: {maxConnections: 4}")
        .replace("LOCAL", "loadBalancer: {localityLbSetting:");
    for case in cases.lines() {
        let cells = Vec::from_iter(case.split('|').map(str::trim));
        let [port, policy, words, remark] = cells[..] else { panic!("{case}") };
        let stock = stock(&format!("{{port: 80, name: {port}}}"));
        let design =
            edge_has(&[&zoned, &stock, &rule(&format!("trafficPolicy: {{{policy}}}"))], words);
        if !remark.is_empty() {
            remarked(&design, remark);
        }
    }
}

#[test]
fn the_gateway_api_switches_timeouts_off_and_keeps_sessions() {
    for (fields, words) in [
        ("timeouts: {request: 0s}", "timeout=1h !deadline"),
        (
            "timeouts: {request: 0s, backendRequest: 2s}, retry: {attempts: 1}",
            "timeout=2s !deadline",
        ),
        ("timeouts: {request: 5s, backendRequest: 0s}", "timeout=5s"),
        ("sessionPersistence: {type: Cookie}", "balance=sticky timeout=1s"),
    ] {
        let routes = http_route(&format!("{{backendRefs: [{{name: stock}}], {fields}}}"));
        expect(&read(&[&stock(""), &routes]), "edge edge -> stock", words);
    }
}

#[test]
fn a_gateway_asks_its_authorization_server_first() {
    let apps = stock("") + &app("auth", "", "");
    let guarded = "{backendRefs: [{name: stock}], filters: [{type: ExternalAuth, externalAuth: {protocol: HTTP, backendRef: {name: auth}}}]}";
    let design = read(&[&apps, &http_route(guarded)]);
    has(&design, &["auth.authorize; stock.handle", "!auth-users"]);
    let open = "{matches: [{path: {value: /open}}], backendRefs: [{name: stock}]}";
    has(&read(&[&apps, &http_route(&format!("{guarded}, {open}"))]), &["auth.authorize if 50%"]);

    let guarded = |url: &str| {
        ingress("in", &format!("nginx.ingress.kubernetes.io/auth-url: '{url}'"), "/", "stock")
    };
    let design = read(&[&apps, &guarded("http://auth.default.svc.cluster.local/check")]);
    has(&design, &["auth.authorize; stock.handle"]);
    let design = read(&[&stock(""), &guarded("https://sso.example.org/check")]);
    has(&design, &["external sso-example-org", "sso-example-org.authorize"]);
    for url in ["https://$host/oauth2/auth", "https://shop.example.com/oauth2/auth"] {
        let design = read(&[&apps, &guarded(url), &ingress("login", "", "/oauth2", "auth")]);
        has(&design, &["auth.authorize if 50%", "auth.handle"]);
    }
    remarked(&read(&[&apps, &guarded("https://$host/oauth2/auth")]), "auth-url in Ingress in");
}

#[test]
fn unknown_fields_are_named() {
    let names = |manifest: &str, words| remarked(&read(&[&stock(""), manifest]), words);
    let policy = |fields: &str| rule(&format!("trafficPolicy: {{{fields}}}"));
    names(&policy("novelty: 1"), "trafficPolicy.novelty in DestinationRule stock");
    names(&policy("loadBalancer: {simple: PASSTHROUGH}"), "loadBalancer.simple");
    let port = "portLevelSettings: [{connectionPool: {tcp: {connectTimeout: 1s}}}]";
    names(
        &rule(&format!("subsets: [{{name: a, trafficPolicy: {{{port}}}}}]")),
        "tcp.connectTimeout",
    );

    let routed = |fields: &str| route(&format!("{{{TO_STOCK}, {fields}}}"));
    names(&routed("mirror: {host: shadow}"), "http.mirror in VirtualService stock");
    names(&routed("timeout: soon"), "http.timeout");
    let routed =
        |fields: &str| http_route(&format!("{{backendRefs: [{{name: stock}}], {fields}}}"));
    names(
        &routed("filters: [{type: ExtensionRef, extensionRef: {name: x}}]"),
        "filters.extensionRef",
    );
    names(&routed("sessionPersistence: {idleTimeout: 1m}"), "idleTimeout");

    let annotated = ingress("in", "example.com/novelty: on", "/", "stock");
    names(&annotated, "example.com/novelty in Ingress in");
    let near = specified("Service", "near", "selector: {app: stock}, internalTrafficPolicy: Local");
    names(&near, "internalTrafficPolicy");
    names(&specified("PeerAuthentication", "all", "mtls: {mode: STRICT}"), "mtls.mode");
    let apps = ["a", "b", "c", "d"].map(|name| app(name, "", "resources: {limits: {cpu: 1}}"));
    names(
        &apps.concat(),
        "containers.resources.limits in Deployment a and Deployment b and 2 more",
    );
}

#[test]
fn harmless_fields_are_silent() {
    let design = read(&[
        &calling("shop", "STOCK_URL", "http://stock"),
        &stock("").replace("ports:", "internalTrafficPolicy: Cluster, ports:"),
        &object("Namespace", "default, labels: {istio-injection: enabled}", ""),
        &ingress(
            "in",
            "cert-manager.io/issuer: x, nginx.ingress.kubernetes.io/rewrite-target: /",
            "/",
            "shop",
        ),
        &route(&format!(
            "{{name: all, {TO_STOCK}, rewrite: {{uri: /}}, timeout: 0s, mirrors: []}}"
        )),
        &rule("trafficPolicy: {tls: {mode: ISTIO_MUTUAL}}"),
    ]);
    assert_eq!(design.remarks, [""; 0]);
}
