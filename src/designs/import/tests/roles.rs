//! Roles are the same in every format: queues and workers, proxies, shared settings, links, and profiles.

use super::kubernetes::{app, specified};
use super::{assert_phrases, flowchart_gives, gives, sound, survives};
use crate::{Kind, Options, Report};

/// A container: its name, its image, its command, whether it is exposed, and its variables.
struct Container<'a>(&'a str, &'a str, &'a str, bool, &'a str);

/// The same containers as a Compose file and as manifests.
fn formats(containers: &[Container]) -> [Report; 2] {
    let (mut compose, mut manifests) = ("services:\n".to_string(), String::new());
    for Container(name, image, command, is_exposed, variables) in containers {
        let pairs = || variables.split_whitespace().filter_map(|pair| pair.split_once('='));
        let environment: Vec<String> =
            pairs().map(|(key, value)| format!("{key}: \"{value}\"")).collect();
        let ports = if *is_exposed { "['8080']" } else { "[]" };
        compose += &format!(
            "  {name}: {{image: {image}, command: '{command}', ports: {ports}, environment: {{{}}}}}\n",
            environment.join(", ")
        );

        let env: Vec<String> =
            pairs().map(|(key, value)| format!("{{name: {key}, value: \"{value}\"}}")).collect();
        let reach = if *is_exposed { "NodePort" } else { "ClusterIP" };
        let container = format!("image: {image}, args: ['{command}'], env: [{}]", env.join(", "));
        let service = format!("type: {reach}, ports: [{{port: 80}}], selector:");
        manifests += &app(name, "", &container).replace("selector:", &service);
    }
    [compose, manifests].map(|text| sound(&text, &Options::default()))
}

#[track_caller]
fn both_give(containers: &[Container], phrases: &[&str]) {
    formats(containers).iter().for_each(|report| assert_phrases(report, phrases));
}

#[test]
fn redis_is_the_queue_of_a_worker() {
    let queue = ["broker jobs", "publish jobs.message", "on jobs.message", "load users", "!-users"];
    for (name, command, is_exposed, setting) in [
        ("runner", "celery -A shop worker", false, "CELERY_BROKER_URL=redis://jobs"),
        ("runner", "bundle exec sidekiq", true, "REDIS_URL=redis://jobs:6379/1"),
        ("mail-worker", "", true, "REDIS_HOST=jobs"),
        ("mail-worker", "", false, "REDIS_HOST=jobs"),
    ] {
        for is_shop_exposed in [false, true] {
            let shop = Container("shop", "acme/shop", "", is_shop_exposed, setting);
            let worker = Container(name, "acme/other", command, is_exposed, setting);
            both_give(&[worker, shop, Container("jobs", "valkey/valkey", "", false, "")], &queue);
        }
    }
    for arrows in ["jobs --> w[Mail Worker]", "w[Mail Worker] --> jobs"] {
        let arrows = format!("users --> shop --> jobs[Redis]\n{arrows}");
        flowchart_gives(&arrows, &["on redis.message", "!-users"]);
    }
    let lines = "User --> Shop --> R[\"Redis<br/>(cache and jobs)\"] --> Worker";
    flowchart_gives(lines, &["on redis.message"]);
}

#[test]
fn a_cache_stays_one_if_the_worker_gets_its_work_elsewhere() {
    let cache = || Container("redis", "redis", "", false, "");
    let worker = |name, variables| Container(name, "acme/other", "", true, variables);
    let shop = |variables| Container("shop", "acme/shop", "", true, variables);
    for (address, name) in
        [("PDF_URL=http://pdf-worker", "pdf-worker"), ("REDIS_HOST=redis", "worker-api")]
    {
        both_give(&[shop(address), worker(name, "REDIS_HOST=redis"), cache()], &["cache redis"]);
    }
    let memcached = Container("fast", "memcached", "", false, "");
    both_give(&[shop("A_HOST=fast"), worker("worker", "A_HOST=fast"), memcached], &["cache fast"]);

    let lines = "User --> Shop --> Kafka --> Worker --> Redis\nShop --> Redis";
    flowchart_gives(lines, &["cache redis"]);
    flowchart_gives("User --> Shop --> Worker --> Redis\nShop --> Redis", &["cache redis"]);

    let options = Options { kinds: vec![("redis".into(), Kind::Cache)], ..Options::default() };
    assert_phrases(
        &sound("flowchart LR\nUser --> Shop --> Redis --> Worker", &options),
        &["cache redis"],
    );
}

#[test]
fn workers_of_one_queue_compete_and_subscribers_of_a_topic_do_not() {
    let system = |image, command, [first, second]: [&str; 2], phrases: &[&str]| {
        let client =
            |name, image, command| Container(name, image, command, name == "shop", "BUS_HOST=bus");
        let bus = Container("bus", image, "", false, "");
        let clients = [
            client("shop", "acme/shop", ""),
            client(first, "acme/a", command),
            client(second, "acme/b", command),
        ];
        both_give(&clients.into_iter().chain([bus]).collect::<Vec<_>>(), phrases);
    };
    system(
        "redis",
        "",
        ["mail-worker", "pdf-worker"],
        &["on bus.message group=workers", "!on bus.message:"],
    );
    system("rabbitmq", "celery worker", ["fast", "slow"], &["group=workers", "!on bus.message:"]);
    system("apache/kafka", "", ["consumer-1", "consumer-2"], &["group=consumer", "partitions=2"]);
    system(
        "apache/kafka",
        "",
        ["mail-consumer", "audit-consumer"],
        &["on bus.message:", "!group="],
    );

    let lines = "User --> Shop --> q[Job Queue] --> a[Mail Worker] & b[PDF Worker]";
    flowchart_gives(lines, &["group=workers"]);
    flowchart_gives("User --> Shop --> Kafka --> a[Service A] & b[Service B]", &["!group="]);
}

#[test]
fn a_shared_list_of_addresses_makes_no_cycles() {
    let list = "STOCK_URL=http://stock PRICES_URL=http://prices LABELS_URL=http://labels";
    let with_entry = format!("{list} SHOP_URL=http://shop");
    for variables in [list, &with_entry] {
        let service = |name, image| Container(name, image, "", name == "shop", variables);
        let services = [
            service("stock", "a"),
            service("shop", "b"),
            service("prices", "c"),
            service("labels", "d"),
        ];
        let calls =
            ["edge shop -> stock", "edge shop -> prices", "edge shop -> labels", "share a list"];
        both_give(&services, &calls);
        both_give(&services, &["!callback", "!edge stock ->", "!edge labels ->", "!-users"]);
    }

    // Without their own addresses, the settings were chosen for each.
    let pair = [
        Container("a", "a", "", true, "B_URL=http://b"),
        Container("b", "b", "", false, "A_URL=http://a"),
    ];
    both_give(&pair, &["edge a -> b", "edge b -> a"]);

    let text = "x-all: &all {A_URL: 'http://a', B_URL: 'http://b'}\nservices:
  shop: {image: s, ports: [80], environment: *all}
  a: {image: a, environment: *all, depends_on: [b]}\n  b: {image: b, environment: *all}";
    gives(text, &["edge a -> b", "!edge b -> a"]);
}

#[test]
fn an_address_is_a_call_or_is_named_in_a_remark() {
    let gives = |variable, phrases: &[&str]| {
        both_give(&[Container("shop", "acme/shop", "", true, variable)], phrases)
    };
    for link in [
        "HELP_URL=https://far.example.org/",
        "TERMS_OF_USE_URL=https://far.example.org/terms",
        "TERMS_OF_SERVICE_URL=https://far.example.org/terms",
        "PRIVACY_POLICY_URL=https://far.example.org/privacy",
        "NEW_VERSION_CHECK_URL=https://far.example.org/latest",
    ] {
        gives(link, &["!external", "link or a check for updates: far.example.org"]);
    }
    for call in [
        "EXTERNAL_PAYMENT_API_URL=https://far.example.org",
        "SUPPORT_API_URL=https://far.example.org",
        "CONTACT_SYNC_URL=https://far.example.org",
        "SUPPORT_SERVICE_URL=https://far.example.org",
        "RATES_URL=https://far.example.org",
    ] {
        gives(call, &["far-example-org.call"]);
    }
    gives(
        "API_EXTERNAL_URL=https://far.example.org",
        &["!external far", "telemetry: API_EXTERNAL_URL"],
    );
    gives("CORS_ORIGIN=https://far.example.org", &["!external far", "telemetry: CORS_ORIGIN"]);

    let declared = [
        Container("shop", "a", "", true, "DOCS_URL=http://docs"),
        Container("docs", "b", "", false, ""),
    ];
    both_give(&declared, &["edge shop -> docs"]);
    let lines = "User --> Shop -->|links to| Blog\nUser --> Blog";
    flowchart_gives(lines, &["!edge shop -> blog", "Shop → Blog"]);
}

#[test]
fn an_external_proxy_waits_and_a_webhook_does_not() {
    let gives = |relations: &str, phrases: &[&str]| {
        let text = format!(
            "C4Context\nPerson(p, \"Buyer\")\nSystem_Ext(x, \"Other\")\nSystem(s, \"Shop\")\n{relations}"
        );
        super::gives(&text, phrases);
    };
    gives(
        "Rel(p, x, \"\")\nRel(x, s, \"\")",
        &["shop.handle  # guess: it passes requests on", "!send"],
    );
    gives("Rel(p, x, \"\")\nRel(p, s, \"\")\nRel(x, s, \"forwards\")", &["!send"]);
    gives("Rel(p, x, \"\")\nRel(p, s, \"\")\nRel(x, s, \"\")", &["send shop.handle  # guess"]);
    gives("Rel(p, x, \"\")\nRel(x, s, \"webhook\")", &["send shop.webhook  # guess"]);
}

#[test]
fn the_only_proxy_leads_to_what_nothing_else_calls() {
    let containers =
        [Container("proxy", "nginx", "", true, ""), Container("shop", "acme/shop", "", false, "")];
    both_give(&containers, &["edge proxy -> shop", "no file says where this proxy"]);
}

#[test]
fn a_scheduled_job_does_not_replace_the_users() {
    let text =
        "services:\n  shop: {image: a}\n  cron: {image: b, environment: [RUN_URL=http://shop/run]}";
    let phrases = ["only a scheduled job calls shop", "promise users", "cron cron-schedule"];
    gives(text, &phrases);
    flowchart_gives("job[Scheduler] -->|every 15min| Shop", &["promise users", "every 15min"]);
    flowchart_gives("job[Scheduler] --> Report", &["!load "]);
}

#[test]
fn products_get_their_profiles() {
    let gives = |image, command, phrases: &[&str]| {
        let shop = Container("shop", "acme/shop", "", true, "DATA_HOST=data");
        both_give(&[shop, Container("data", image, command, false, "")], phrases);
    };
    gives("bitnami/postgresql", "", &["store data like=postgres"]);
    gives("postgres", "postgres -c max_connections=300", &["like=postgres", "max-connections=300"]);
    gives("redis", "", &["cache data like=redis"]);
    gives("mysql", "", &["like=mysql"]);
    gives("rabbitmq", "", &["broker data like=rabbitmq"]);
    for other in ["mariadb", "mongo", "zalando/spilo", "redpanda"] {
        gives(other, "", &["!like="]);
    }

    let remote = |variable| [Container("shop", "a", "", true, variable)];
    both_give(&remote("A_URL=mysql://far.example.org/a"), &["like=mysql"]);
    both_give(&remote("A_URL=mysql://a.rds.example.org/a"), &["!like="]);
    let lines = "Shop --> a[(PostgreSQL)] & Kafka & b[(Orders)]";
    flowchart_gives(lines, &["like=postgres", "like=kafka", "store orders  #"]);
}

#[test]
fn a_topic_and_its_queue_are_no_replicas() {
    let lines = "Shop --> t[Order Topic] --> q[Mail Queue] --> Mailer";
    flowchart_gives(lines, &["broker order-topic", "!replicas="]);
}

#[test]
fn a_cache_that_hangs_does_not_break_the_promise_by_a_placeholder() {
    let text = "services:\n  shop: {image: a, depends_on: [db, redis]}\n  db: {image: postgres}\n  redis: {image: redis}";
    let report = sound(text, &Options::default());
    assert!(survives(&report, "redis") && !survives(&report, "db"), "{}", report.scenario);
}

#[test]
fn nginx_and_haproxy_get_their_profiles() {
    for (image, backend, phrases) in [
        ("nginx", "a", &["lb like=nginx", "edge lb -> shop\n"][..]),
        ("haproxy", "a", &["lb like=haproxy"]),
        ("traefik", "a", &["!like="]),
        ("haproxy", "redis", &["!like=haproxy"]),
    ] {
        let lb = format!("lb: {{image: {image}, ports: [80], depends_on: [shop]}}");
        gives(&format!("services:\n  {lb}\n  shop: {{image: {backend}, scale: 2}}"), phrases);
    }

    gives("graph LR\n users --> HAProxy --> shop & admin", &["like=haproxy"]);
}

#[test]
fn the_client_beside_a_scheduler_and_a_worker_is_the_application() {
    let service = |name| format!("  {name}: {{image: wiki, environment: {{REDIS_HOST: queue}}}}\n");
    let services = ["wiki", "wiki-celery-beat", "wiki-celery-mail"].map(service).concat();
    let text = format!("services:\n  queue: {{image: redis}}\n{services}");
    gives(&text, &["load users", "do wiki.handle", "promise users"]);
    let with_shop = format!("{text}  shop: {{image: shop, ports: ['80']}}\n");
    gives(&with_shop, &["do shop.handle", "!wiki.handle"]);
}

#[test]
fn the_public_host_of_the_system_is_no_third_party() {
    let container = "image: ui, env: [{name: API_URL, value: 'https://Notes.acme.io/api'}, \
                     {name: SMTP_URL, value: 'smtp://mail.acme.io'}]";
    let paths = "http: {paths: [{path: /, backend: {service: {name: ui}}}]}";
    for (kind, spec) in [
        ("Ingress", format!("rules: [{{host: notes.acme.io, {paths}}}]")),
        ("Ingress", format!("rules: [{{host: '*.acme.io', {paths}}}]")),
        ("Route", "host: notes.acme.io, to: {name: ui}".into()),
        ("HTTPRoute", "hostnames: [notes.acme.io], rules: [{backendRefs: [{name: ui}]}]".into()),
        ("VirtualService", "hosts: [notes.acme.io], gateways: [edge], http: [{route: [{destination: {host: ui}}]}]".into()),
    ] {
        let text = app("ui", "", container) + &specified(kind, "main", &spec);
        let phrases = ["own public address: API_URL of ui", "!external notes", "external mail"];
        gives(&text, &phrases);
    }
}
