//! Tests of Kubernetes manifests, alone and together with a trace.

use super::{assert_has, assert_holds, imported, unmarked};
use crate::{Options, Report, import};

/// An object whose `metadata` may go on after its name.
pub fn object(kind: &str, name: &str, rest: &str) -> String {
    format!("---\napiVersion: v1\nkind: {kind}\nmetadata: {{name: {name}}}\n{rest}\n")
}

/// An object with the fields of its `spec`.
pub fn specified(kind: &str, name: &str, fields: &str) -> String {
    object(kind, name, &format!("spec: {{{fields}}}"))
}

/// A Deployment with further fields of its `spec` and of its container, and its Service.
pub fn app(name: &str, spec: &str, container: &str) -> String {
    let app = name.split(',').next().unwrap_or(name);
    let pod = format!("spec: {{containers: [{{name: main, {container}}}]}}");
    let template = format!("template: {{metadata: {{labels: {{app: {app}}}}}, {pod}}}");
    specified("Deployment", name, &format!("{template}, {spec}"))
        + &specified("Service", name, &format!("selector: {{app: {app}}}"))
}

pub fn calling(name: &str, key: &str, value: &str) -> String {
    app(name, "", &format!("env: [{{name: {key}, value: '{value}'}}]"))
}

/// Imports some files, and checks that the design keeps its promises.
pub fn read(texts: &[&str]) -> Report {
    let report = imported(texts, &Options::default()).expect("it can be read");
    assert_holds(&report.scenario);
    report
}

/// Asserts that a line with this start has the words, or lacks those that begin with `!`.
#[track_caller]
pub fn expect(imported: &Report, start: &str, words: &str) {
    let text = unmarked(&imported.scenario);
    let mut lines = text.lines().map(|it| format!("{} ", it.trim()));
    let line = lines.find(|it| it.starts_with(&format!("{start} ")));
    let line = line.unwrap_or_else(|| panic!("no {start} in {text}"));
    assert_has(&line, &Vec::from_iter(words.split_whitespace()));
}

#[track_caller]
pub fn remarked(imported: &Report, words: &str) {
    assert!(imported.remarks.iter().any(|it| it.contains(words)), "{:?}", imported.remarks);
}

#[test]
fn a_service_has_all_its_dns_names() {
    let pay = app("pay, namespace: bank", "replicas: 3", "");
    for host in ["pay.bank", "pay.bank.svc", "pay.bank.svc.cluster.local.", "pay-0.pay.bank.svc"] {
        let shop = calling("shop, namespace: web", "PAY_URL", &format!("http://{host}:80/x"));
        let design = read(&[&shop, &pay]);
        expect(&design, "edge shop -> pay", "");
        expect(&design, "service pay", "replicas=3");
    }
    let near = app("pay, namespace: web", "", "");
    let design = read(&[&pay, &near, &calling("shop, namespace: web", "PAY_HOST", "pay")]);
    expect(&design, "edge shop -> pay-web", "");
    let design = read(&[&app("pay", "", ""), &calling("shop", "PAY_URL", "https://pay.com")]);
    expect(&design, "edge shop -> pay-com", "");
}

#[test]
fn undeclared_hosts_become_guessed_blocks() {
    expect(&read(&[&calling("shop", "PAY_ADDR", "pay:8080")]), "service pay", "guess");
    expect(&read(&[&calling("shop", "DB_HOST", "orders")]), "store orders", "guess");
    let rds = specified("Service", "db", "type: ExternalName, externalName: x.example.com");
    expect(&read(&[&calling("shop", "DB_HOST", "db"), &rds]), "store db", "");
}

#[test]
fn addresses_come_from_config_maps_and_secrets_which_stay_secret() {
    let env = "env: [{name: H, valueFrom: {configMapKeyRef: {name: c, key: h}}}, \
               {name: A_URL, value: 'http://$(H):80'}, {name: B_URL, value: 'http://$(B_SERVICE_HOST)'}], \
               envFrom: [{secretRef: {name: s}}, {configMapRef: {name: absent}}]";
    let secret = "data: {C_URL: aHR0cDovL3U6aHVudGVyMkBjOjgw}\nstringData: {D_URL: 'https://hunter2.example.com'}";
    let design = read(&[
        &app("shop", "", env),
        &["a", "b", "c"].map(|it| app(it, "", "")).concat(),
        &(object("ConfigMap", "c", "data: {h: a}") + &object("Secret", "s", secret)),
    ]);
    ["a", "b", "c"].iter().for_each(|it| expect(&design, &format!("edge shop -> {it}"), ""));
    remarked(&design, "ConfigMap absent");
    remarked(&design, "D_URL of shop");
    assert!(!format!("{design:?}").contains("hunter2"));
}

#[test]
fn a_list_counts_each_pod_once() {
    let item = |kind: &str, name: &str, owner: &str, spec: &str| {
        let (owner_kind, owner) = owner.split_once(' ').unwrap_or_default();
        format!(
            r#"{{"apiVersion":"v1","kind":"{kind}","spec":{{{spec}}},"metadata":{{"name":"{name}",
            "labels":{{"pod-template-hash":"5d"}},"ownerReferences":[{{"kind":"{owner_kind}","name":"{owner}"}}]}}}}"#
        )
    };
    let items = [
        item("Pod", "web-5d-a", "ReplicaSet web-5d", ""),
        item("ReplicaSet", "web-5d", "Deployment web", r#""replicas":3"#),
        item("Deployment", "web", "", r#""replicas":3"#),
        item("Pod", "api-5d-a", "ReplicaSet api-5d", ""),
        item("Pod", "api-5d-b", "ReplicaSet api-5d", ""),
    ];
    let design =
        read(&[&format!(r#"{{"apiVersion":"v1","kind":"List","items":[{}]}}"#, items.join(","))]);
    expect(&design, "service web", "replicas=3");
    expect(&design, "service api", "replicas=2");
    assert!(!design.scenario.contains("5d"));
}

#[test]
fn a_wide_selector_does_not_join_applications() {
    let apps =
        (app("web", "", "") + &app("api", "", "")).replace("labels: {", "labels: {of: shop, ");
    let design = read(&[&apps, &specified("Service", "metrics", "selector: {of: shop}")]);
    expect(&design, "service web", "!replicas");
    expect(&design, "service api", "!replicas");
}

#[test]
fn brackets_may_close_at_any_column() {
    let spec = "spec:\n  containers:\n  - name: web\n    args: [\n  '--pay-addr', 'pay:80'\n  ]";
    expect(&read(&[&object("Pod", "web", spec), &app("pay", "", "")]), "edge web -> pay", "");
}

#[test]
fn the_replicas_of_a_cache_are_said_to_become_shards() {
    let redis = ["redis-master", "redis-replica"].map(|it| app(it, "", "image: redis")).concat();
    let design = read(&[&redis, &calling("web", "REDIS_HOST", "redis-master")]);
    expect(&design, "cache redis-master", "shards=2 nodes");
}

#[test]
fn schedules_give_their_mean_interval() {
    for (schedule, every) in [
        ("*/5 * * * *", "5min"),
        ("0,30 */2 * * *", "1h"),
        ("@daily", "24h"),
        ("0 3 * * 1", "24h"),
        ("*/0 x", "1h"),
    ] {
        let job = specified("CronJob", "report", &format!("schedule: '{schedule}'"));
        expect(&read(&[&job, &app("web", "", "")]), "cron report-schedule", every);
    }
}

#[test]
fn autoscalers_have_the_defaults_of_kubernetes() {
    let scaled = |spec: &str| {
        let spec = format!("spec: {{scaleTargetRef: {{name: web}}, maxReplicas: 9, {spec}}}");
        read(&[&app("web", "", ""), &object("HorizontalPodAutoscaler", "web", &spec)])
    };
    let words = "autoscale=1..9 80% scale-up-min=0 scale-up-to=4 !cooldown !guess";
    expect(&scaled(""), "service web", words);
    let words = "=2..9 50%";
    expect(&scaled("minReplicas: 2, targetCPUUtilizationPercentage: 50"), "service web", words);
    expect(&scaled("metrics: [{resource: {name: memory}}]"), "service web", "guess");
    let fast = "behavior: {scaleDown: {stabilizationWindowSeconds: 0}}, targetCPUUtilizationPercentage: 400";
    expect(&scaled(fast), "service web", "cooldown=1s 100% !scale-up");
}

#[test]
fn the_life_cycle_comes_from_probes_hooks_and_the_strategy() {
    let pod =
        "readinessProbe: {initialDelaySeconds: 20}, lifecycle: {preStop: {sleep: {seconds: 90}}}";
    let design = read(&[&app("web", "replicas: 4, strategy: {type: Recreate}", pod)]);
    let words = "start=20..30s drain=30s rollout=replace batch=100% !no-readiness";
    expect(&design, "service web", words);
    expect(&design, "edge users -> web", "check=10s check-timeout=1s fall=3");

    let words = "batch=3 unavailable=2 !rollout";
    expect(&read(&[&app("web", "replicas: 10", "")]), "service web", words);
    let in_place = "replicas: 10, strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 4}}";
    expect(&read(&[&app("web", in_place, "")]), "service web", "rollout=replace batch=4");
}

#[test]
fn routes_of_the_mesh_are_policies_or_choices() {
    let apps = calling("web", "API_URL", "http://api") + &app("api", "", "") + &app("next", "", "");
    let routed = |rule: &str| {
        let ingress = specified("Ingress", "in", "defaultBackend: {service: {name: api}}");
        read(&[
            &apps,
            &ingress,
            &specified("VirtualService", "api", &format!("hosts: [api], http: [{{{rule}}}]")),
        ])
    };
    let to_api = "route: [{destination: {host: api}}]";
    let design = routed(&format!("{to_api}, timeout: 1m30s"));
    let words = "timeout=90s deadline=90s retries=2 retry-on=refused,overload";
    expect(&design, "edge web -> api", words);
    let on_errors = routed(&format!("{to_api}, retries: {{attempts: 1, retryOn: 'reset,500'}}"));
    expect(&on_errors, "edge web -> api", "retry-on=refused,reset,timeout,error");
    expect(&design, "edge ingress -> api", "!retries !deadline");
    let design =
        routed(&format!("{to_api}, timeout: 3s, retries: {{attempts: 0, perTryTimeout: 1s}}"));
    expect(&design, "edge web -> api", "timeout=3s !retries");
    let design = routed(
        "route: [{destination: {host: api}, weight: 90}, {destination: {host: next}, weight: 10}]",
    );
    expect(&design, "edge web -> next", "retries=2");
    assert!(design.scenario.contains("if 90%: api.handle"), "{}", design.scenario);
}

#[test]
fn the_gateway_api_has_weights_and_no_defaults() {
    let routed = |rule: &str| {
        let backends = "backendRefs: [{name: a, weight: 3}, {name: b}, {name: c, weight: 0}]";
        let spec =
            format!("spec: {{parentRefs: [{{name: edge}}], rules: [{{{backends}, {rule}}}]}}");
        read(&[&object("HTTPRoute", "shop", &spec)])
    };
    let design =
        routed("timeouts: {request: 5s, backendRequest: 2s}, retry: {attempts: 3, backoff: 100ms}");
    expect(&design, "edge edge -> a", "timeout=2s deadline=5s retries=3 backoff=fixed(100ms)");
    assert!(design.scenario.contains("if 75%: a.handle") && !design.scenario.contains("c.handle"));
    expect(&routed(""), "edge edge -> b", "!retries !deadline");
}

#[test]
fn what_is_not_read_is_named() {
    let web = app("web", "", "");
    remarked(&read(&[&web, &object("Kafka", "events", "")]), "Kafka events");
    remarked(&read(&[&web, &object("Job", "once", "")]), "once");
    let of_linkerd = app("pay, annotations: {retry.linkerd.io/http: 5xx}", "", "");
    remarked(&read(&[&of_linkerd]), "retry.linkerd.io/http in Service pay");
    for (text, words) in [
        (app("{{ .Release.Name }}", "", ""), "helm template"),
        (app("web", "replicas: {{ .Values.replicas }}", ""), "helm template"),
        (
            "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\n".into(),
            "kubectl kustomize",
        ),
        ("resources:\n- web.yaml\n".into(), "kubectl kustomize"),
        (object("ConfigMap", "c", ""), "only ConfigMap"),
    ] {
        let error = import(&text).expect_err("it is refused");
        assert!(error.contains(words), "{error}");
    }
    let rules =
        object("ConfigMap", "alerts", "data:\n  a: |\n    {{- if .x }}\n    {{ range .y }}");
    expect(&read(&[&(web + &rules)]), "service web", "");
}

#[test]
fn manifests_give_the_structure_and_a_trace_the_times() {
    let trace = include_str!("examples/checkout.otlp.json");
    let route = "spec: {hosts: [paymentservice], http: [{route: [{destination: {host: paymentservice}}], timeout: 4s}]}";
    let manifests = [
        app("frontend", "replicas: 3", ""),
        calling("checkoutservice", "PAY_ADDR", "paymentservice:80"),
        app("paymentservice", "replicas: 2", ""),
        app("basket", "replicas: 5", "env: [{name: OTEL_SERVICE_NAME, value: cart}]"),
        app("shipping", "replicas: 0", ""),
        object("VirtualService", "pay", route),
        specified("Ingress", "in", "defaultBackend: {service: {name: frontend}}"),
    ];
    let (alone, design) = (read(&[trace]), read(&[trace, &manifests.concat()]));
    expect(&design, "service frontend", "replicas=3");
    expect(&design, "service basket", "replicas=5");
    expect(&design, "service shipping", "");
    expect(&design, "edge checkoutservice -> paymentservice", "deadline=4s retries=2");
    expect(&design, "edge ingress -> frontend", "");
    // No load and no work is added or lost.
    let pieces = |it: &Report, start: &str| {
        let code = it.scenario.lines().filter_map(|it| it.split('#').next());
        let all = code.flat_map(|it| it.split([':', ';'])).map(str::trim);
        let mut found: Vec<String> =
            all.filter(|it| it.starts_with(start)).map(String::from).collect();
        found.sort();
        found
    };
    assert_eq!(pieces(&design, "work "), pieces(&alone, "work "));
    assert_eq!(pieces(&design, "load ").len(), pieces(&alone, "load ").len());
}

#[test]
fn an_option_may_name_a_host_that_no_file_declares() {
    for args in ["'--etcd_servers=locks:2379'", "--etcd-servers, 'locks:2379'"] {
        let args = format!("args: [{args}, '--http_endpoint=0.0.0.0:80', '--user=app:1000']");
        let design = read(&[&app("shop", "", &args)]);
        expect(&design, "edge shop -> locks", "");
        assert_eq!(design.scenario.matches("edge shop ->").count(), 1, "{}", design.scenario);
    }
}

#[test]
fn a_frontend_calls_the_backend_that_nothing_else_reaches() {
    let (front, db) = (app("shop-frontend", "", ""), app("db", "", "image: postgres"));
    let design = read(&[&front, &db, &calling("shop-backend", "DB_HOST", "db")]);
    expect(&design, "shop-backend.handle", "guess:");
    expect(&design, "edge shop-frontend -> shop-backend", "");
    let design = read(&[&front, &db, &calling("billing", "DB_HOST", "db")]);
    assert!(!design.scenario.contains("shop-frontend -> billing"), "{}", design.scenario);
    remarked(&design, "who calls them: shop-frontend, billing");
}

#[test]
fn the_services_of_an_elected_primary_lead_to_its_stateful_set() {
    let pod = "{metadata: {labels: {app: pg}}, spec: {containers: [{name: pg, image: postgres}]}}";
    let database = specified("StatefulSet", "pg", &format!("template: {pod}"))
        + &specified("Service", "pg", "ports: [{port: 5432}]")
        + &specified("Service", "pg-config", "clusterIP: None")
        + &specified("Service", "leader", "selector: {app: pg, role: primary}");
    for host in ["pg", "leader"] {
        let design = read(&[&database, &calling("shop", "DB_HOST", host)]);
        expect(&design, "edge shop -> pg", "");
        assert_eq!(design.remarks, [""; 0], "{}", design.scenario);
    }
}

#[test]
fn an_agent_on_each_machine_gets_no_requests() {
    let daemon = |ports: &str| {
        let pod = format!("{{volumes: [{{hostPath: {{path: /var}}}}], containers: [{{{ports}}}]}}");
        let daemon = specified("DaemonSet", "gleaner", &format!("template: {{spec: {pod}}}"));
        read(&[&daemon, &app("shop", "", "")])
    };
    remarked(&daemon("name: a"), "an agent on each machine");
    expect(&daemon("ports: [{containerPort: 80}]"), "service gleaner", "replicas=3");
}

#[test]
fn notifications_consume_events_even_if_they_are_called_too() {
    let client = |name| calling(name, "QUEUE_URL", "amqp://queue");
    let shop = app("shop", "", "args: ['http://orders', 'http://notifier']");
    let queue = app("queue", "", "image: rabbitmq");
    let design = read(&[&shop, &client("orders"), &client("notifier"), &queue]);
    expect(&design, "on queue.message:", "guess: notifications");
    expect(&design, "edge orders -> queue", "");
}
