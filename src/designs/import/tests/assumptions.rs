//! A design assumes what no file states, and nothing else.

use super::kubernetes::{app, calling, specified};
use crate::Options;

/// Checks for the start of each statement that it assumes some aspects, and not those that begin with `!`.
#[track_caller]
pub fn assert_assumed(scenario: &str, statements: &[(&str, &str)]) {
    for (start, aspects) in statements {
        let line = scenario.lines().find(|line| line.starts_with(&format!("{start} ")));
        let line = line.unwrap_or_else(|| panic!("no {start} in {scenario}"));
        let assumed =
            line.split(' ').find_map(|word| word.strip_prefix("assumed=")).unwrap_or_default();
        for aspect in aspects.split(' ') {
            let has = assumed.split(',').any(|word| word == aspect.trim_start_matches('!'));
            assert!(has != aspect.starts_with('!'), "{start}: {aspect}\n{scenario}");
        }
    }
}

#[track_caller]
fn assumes(texts: &[&str], statements: &str) {
    let report = super::imported(texts, &Options::default()).expect("it can be read");
    let rows = statements.lines().map(|line| line.trim().split_once(": ").expect(line));
    assert_assumed(&report.scenario, &Vec::from_iter(rows));
}

#[test]
fn compose_states_replicas_images_and_addresses() {
    let text = "services:
      shop:
        image: a
        ports: [80]
        depends_on: {ads: {required: false}, stock: {}}
        environment: [DB_HOST=db, REDIS_URL=redis://redis, PAY_URL=https://pay.test, MY_DB=mysql://far/x]
      worker: {image: a, environment: [REDIS_URL=redis://redis, PAY_URL=https://pay.test]}
      ads: {image: b, deploy: {mode: global}}
      stock: {image: c, scale: $UNSET}
      lonely: {image: d, scale: 2}
      db: {image: postgres, command: -c max_connections=50}
      redis: {image: redis}";
    let statements = "\
        load users: exists rate promise
        service shop: times workers !exists !kind !replicas !zones
        service ads: replicas
        service stock: replicas
        service lonely: !replicas
        store db: defaults !kind !replicas !workers !failover
        store far: replicas !exists
        broker redis: kind
        edge users -> shop: !exists !call
        edge background -> lonely: exists
        edge shop -> db: call timeout retries !exists !share
        edge shop -> stock: exists call
        edge shop -> ads: call
        edge worker -> pay-test: exists
        edge redis -> worker: exists";
    assumes(&[text], statements);
}

#[test]
fn manifests_state_routes_policies_and_schedules() {
    let route = |rules: &str| {
        specified("HTTPRoute", "r", &format!("parentRefs: [{{name: gate}}], rules: [{rules}]"))
    };
    let apps = calling("shop", "DB_HOST", "db")
        + &app("db", "replicas: 3", "image: postgres")
        + &specified("CronJob", "report", "schedule: '* * * * *'");
    let weighted = route(
        "{backendRefs: [{name: shop, weight: 9}, {name: next}], timeouts: {request: 0s}, retry: {attempts: 0}, \
         filters: [{externalAuth: {backendRef: {name: auth}}}]}",
    );
    let statements = "\
        service gate: exists replicas
        service shop: !replicas
        service next: replicas !exists
        store db: replicas
        cron report-schedule: !exists !rate
        edge gate -> shop: !exists !call !timeout !retries !share
        edge gate -> auth: timeout !call
        edge shop -> db: call !exists";
    assumes(&[&apps, &weighted], statements);

    let by_path = route(
        "{backendRefs: [{name: shop}]}, {matches: [{path: {value: /a}}], backendRefs: [{name: next}]}",
    );
    let zoned = app("next", "", "")
        .replace("spec: {containers", "spec: {nodeSelector: {zone: eu-1a}, containers");
    let statements = "\
        edge gate -> shop: timeout retries share
        service shop: zones
        service next: !zones";
    assumes(&[&apps, &by_path, &zoned], statements);
}

#[test]
fn a_diagram_states_its_arrows_and_what_its_labels_say() {
    let text = "graph LR
      users --> api[API<br>3 replicas]
      api -->|timeout 300ms, 2 retries| stock
      api -->|async| audit
      api -.-> ads
      api --- search
      api --> pg[(PostgreSQL)] & ledger[(Ledger)] & Kafka
      Kafka --> billing";
    let statements = "\
        load users: rate !exists
        service api: !replicas
        service stock: replicas
        store postgresql: replicas !kind
        store ledger: kind
        edge api -> stock: call !exists !timeout !retries
        edge api -> audit: !call
        edge api -> ads: call
        edge api -> search: exists
        edge api -> kafka: !exists";
    assumes(&[text], statements);
    let statements = "\
        edge api -> stock: call !exists
        edge api -> audit: !call";
    assumes(
        &["sequenceDiagram\n actor u\n u->>api: buy\n api->>stock: take\n api-)audit: note"],
        statements,
    );
}

#[test]
fn a_trace_states_calls_and_times_but_no_replicas() {
    let trace = include_str!("examples/checkout.otlp.json");
    let statements = "\
        load get-products-users: promise !exists !rate
        service cart: replicas workers !times
        edge checkout -> cart: call timeout !exists";
    assumes(&[trace], statements);
    assumes(&[trace, &app("cart", "replicas: 2", "")], "service cart: !replicas !times");
    assumes(&[include_str!("examples/trace.jaeger.json")], "load users: rate");
}

#[test]
fn a_gateway_behind_an_ingress_is_assumed_to_call_what_nothing_else_does() {
    let apps = ["api-gateway", "cart", "stock"].map(|name| app(name, "", "image: a")).concat();
    let ingress = specified("Ingress", "in", "defaultBackend: {service: {name: api-gateway}}");
    let statements = "\
        service api-gateway: !kind
        edge api-gateway -> cart: exists call";
    assumes(&[&apps, &ingress], statements);
}

#[test]
fn copies_that_a_proxy_lists_are_stated_replicas() {
    let listed = "command: 'http://web1 http://web2'";
    for (link, image, aspects) in [
        (listed, "a", "!replicas"),
        (listed, "b", "replicas"),
        ("depends_on: [web1, web2]", "a", "replicas"),
    ] {
        let text = format!(
            "services:\n  lb: {{image: nginx, {link}}}\n  web1: {{image: a}}\n  web2: {{image: {image}}}"
        );
        assumes(&[&text], &format!("service web: {aspects}"));
    }
}

#[test]
fn rival_routes_and_placeholder_hosts_state_nothing() {
    let route = |name| {
        specified(
            "VirtualService",
            name,
            "hosts: [stock], http: [{timeout: 3s, route: [{destination: {host: stock}}]}]",
        )
    };
    let apps = calling("shop", "STOCK_URL", "http://stock")
        + &calling("stock", "PAY_URL", "https://pay.example.com");
    let statements = "\
        edge shop -> stock: !timeout
        edge stock -> pay-example-com: exists";
    assumes(&[&apps, &route("a")], statements);
    assumes(&[&apps, &route("a"), &route("b")], "edge shop -> stock: timeout");
}
