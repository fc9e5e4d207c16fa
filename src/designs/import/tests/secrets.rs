//! Made-up secrets in every place that an importer reads. None may reach the design, its base or a message.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

use super::assert_phrases;
use super::kubernetes::{app, calling, object};
use crate::merge::{recorded_import, with_base};
use crate::{File, Options, Report, import_files};

/// Every secret has this word, in some letter case.
const MARK: &str = "quokka";

/// Settings whose values have a secret.
const SETTINGS: &[(&str, &str)] = &[
    ("NOTIFY_URL", "pbul://o.quokkaqqxxzz"),
    ("APPRISE_URLS", "pover://quokka0user@quokka0app"),
    ("ALERTS", "slack://Quokka/quokka/quokka,discord://quokka@quokka"),
    ("SHOUTRRR_URL", "telegram://1234:quokka@telegram?chats=@quokka"),
    ("BOT_URL", "tgram://quokka:4242/quokka"),
    ("PASSWORD_MAIL_SERVER", "purple.quokka42"),
    ("DB_PASS_PRIMARY_HOST", "quokka"),
    ("PWD_DB_SERVER", "quokka.io:4242"),
    ("TOKEN_API_ENDPOINT", "quokka.io"),
    ("USERNAME_MAIL_SERVER", "quokka.de"),
    ("MAIL_CONNECTION", "purple.quokka"),
    ("SMTP_SERVER", "mail.example.com:587|quokka.io|purple.quokka"),
    ("WALLET_ADDRESS", "0x52quokka8400098527886e0f7030069857d2e"),
    ("BASIC_AUTH", "quokka:4242"),
    ("DB_PASSWORD", "http://quokka.example.com"),
    ("DATABASE_URL", "postgres://quokka:quokka@pg.example.com/quokka?password=quokka"),
    ("DATABASE_URL", "postgres://quokka:quo/quokka?quokka@pg.example.com/shop"),
    ("DATABASE_URL", "postgres://quokka:a@quokka/quokka@pg.example.com/shop"),
    ("DATABASE_URL", "postgres://quokka:two quokka@pg.example.com/shop"),
    ("DATABASE_URL", "jdbc:sqlserver://sql.example.com:1433;user=quokka;password=p@quokka"),
    ("DB_CONNECTION", "Server=sql.example.com,1433;Password=my quokka.io;User Id=quokka"),
    ("CACHE_URL", "redis://quokka#quokka@cache.example.com"),
    ("CRM_URL", "https://crm.example.com/people/quokka@quokka.org"),
    ("CRM_URL", "https://crm.example.com?mail=jane@quokka.org"),
    ("HOOK_URL", "https://hooks.example.com/quokka/quokka?key=quokka#quokka"),
    ("HOOK_URL", "https://hooks.example.com,quokka"),
    ("HOOK_URL", "https://en4quokka7x2k9w3p1z.hooks.example.com"),
    ("GIT_URL", "https://quokka/quokka@git.example.com/shop"),
    ("OTEL_SERVICE_NAME", "quokka"),
];

/// Imports the files, and checks all that comes out. An error counts as a message.
#[track_caller]
fn assert_hidden(files: &[(&str, &str)], referenced: &str) -> Option<Report> {
    let given = Vec::from_iter(files.iter().map(|(name, text)| File::new(*name, *text)));
    let read = |path: &str| path.contains("site.").then(|| referenced.to_string());
    let result = import_files(&given, &Options::default(), &read);

    let base = result.iter().map(|report| recorded_import(&with_base(&report.scenario)));
    let all = format!("{result:#?}\n{:?}", Vec::from_iter(base));
    assert!(!all.to_lowercase().contains(MARK), "{files:?}\n{referenced}\n{all}");
    result.ok()
}

#[test]
fn compose_files_keep_their_secrets() {
    for (key, value) in SETTINGS {
        let option = format!("--{}", key.to_lowercase().replace('_', "-"));
        let line = format!("{key}={value}\nOTHER=1\n");
        for fields in [
            format!("build: ., environment: {{{key}: '{value}'}}"),
            format!("build: ., environment: ['{key}={value}'], networks: [closed]"),
            format!("build: ., environment: {{{key}: '${{UNSET:-{value}}}'}}"),
            format!("build: ., command: [serve, '{option}', '{value}']"),
            format!("build: ., entrypoint: 'serve {option}={value}'"),
            format!("build: {{args: {{{key}: '{value}'}}}}"),
            format!("build: ., labels: {{{key}: '{value}'}}, annotations: {{a: '{value}'}}"),
            format!("build: ., healthcheck: {{test: 'curl {value}'}}"),
            "build: ., env_file: site.env".into(),
            "build: ., volumes: ['./site.conf:/site.conf'], configs: [site]".into(),
            "image: nginx, volumes: ['./site.conf:/etc/nginx/nginx.conf']".into(),
        ] {
            let text = format!(
                "services:\n  shop: {{ports: [80], {fields}}}\n\
                 networks: {{closed: {{internal: true}}}}\nconfigs: {{site: {{file: site.conf}}}}"
            );
            assert_hidden(&[("compose.yaml", &text)], &line).expect(&text);
        }
    }
}

#[test]
fn manifests_keep_their_secrets() {
    for (key, value) in SETTINGS {
        let option = format!("--{}", key.to_lowercase().replace('_', "-"));
        let plain = format!("{{{key}: '{value}'}}");
        let sources = object("ConfigMap", "map", &format!("data: {plain}"))
            + &object("Secret", "typed", &format!("stringData: {plain}"))
            + &object("Secret", "coded", &format!("data: {{{key}: {}}}", STANDARD.encode(value)));
        let mounted = app("shop", "", "volumeMounts: [{name: files}]").replace(
            "containers:",
            "volumes: [{name: files, configMap: {name: map}, secret: {secretName: coded}}], containers:",
        );
        let annotated = format!(
            "shop, labels: {plain}, annotations: {{{key}: '{value}', nginx.ingress.kubernetes.io/auth-url: 'https://quokka:quokka@a.example.com/quokka'}}"
        );
        let ingress =
            object("Ingress", &annotated, "spec: {defaultBackend: {service: {name: shop}}}");
        for text in [
            calling("shop", key, value),
            app("shop", "", &format!("args: ['{option}', '{value}']")),
            app("shop", "", &format!("command: [serve, '{option}={value}']")),
            app("shop", "", &format!("livenessProbe: {{exec: {{command: [curl, '{value}']}}}}")),
            app("shop", "", "envFrom: [{configMapRef: {name: map}}]"),
            app("shop", "", "envFrom: [{secretRef: {name: typed}}]"),
            app("shop", "", "envFrom: [{secretRef: {name: coded}}]"),
            mounted,
            app("shop", "", "") + &ingress,
        ] {
            assert_hidden(&[("shop.yaml", &(text.clone() + &sources))], "").expect(&text);
        }
    }
}

/// A trace in Zipkin's format: a request with a name, and a span of some kind and with some tags below it.
fn trace(name: &str, kind: &str, tags: &str) -> String {
    let span = |ids: &str, kind: &str, start: u8, tags: &str| {
        format!(
            r#"{{"traceId":"1",{ids},"name":"{name}","kind":"{kind}","timestamp":{start}000,"duration":{}000,
            "localEndpoint":{{"serviceName":"web"}},"tags":{{{tags}}}}}"#,
            20 - 2 * start
        )
    };
    format!(
        "[{},{}]",
        span(r#""id":"1""#, "SERVER", 1, ""),
        span(r#""id":"2","parentId":"1""#, kind, 2, tags)
    )
}

#[test]
fn span_names_keep_only_their_routes() {
    for (name, operation) in [
        ("GET /users/jane.quokka@example.com", "get-users"),
        ("GET /users/jane.quokka%40example.com/orders", "get-users-orders"),
        ("GET /api/v2/users/quokka/orders/17", "get-users-orders"),
        ("POST /reset/QuokkaToken?mail=quokka", "post-reset"),
        ("GET /quokka@example.com", "get"),
        ("GET /jane.quokka", "get"),
        ("GET /sk4quokka7x2k9w3p1zz/status", "get-status"),
        ("GET https://quokka:quokka@shop.example.com/carts/quokka", "get-carts"),
        ("/files/a.b/quokka", "files"),
        ("GET /shelves/{id}/wishes", "get-shelves-wishes"),
        ("shop.Cart/GetCart", "get-cart"),
        ("send invoice to Quokka", "send-invoice"),
        ("notify jane@quokka.org", "notify"),
        ("login jane.quokka", "login"),
        ("search: quokka", "search"),
        ("greet(quokka)", "greet"),
    ] {
        for kind in ["CLIENT", "PRODUCER", "CONSUMER"] {
            let report = assert_hidden(&[("", &trace(name, kind, ""))], "").expect(name);
            assert_phrases(&report, &[&format!("on {operation}:")]);
        }
    }
}

#[test]
fn span_attributes_keep_their_secrets() {
    let database = r#""db.system":"postgresql","#;
    let broker = r#""messaging.system":"rabbitmq","#;
    for (kind, known, keys) in [
        ("CLIENT", "", "url.full http.url peer.address peer.service server.address"),
        ("CLIENT", "", "url.path url.query http.target enduser.id error acme.customer"),
        (
            "CLIENT",
            database,
            "db.statement db.connection_string db.instance peer.service server.port",
        ),
        ("PRODUCER", broker, "messaging.destination.name rabbit.routing_key"),
        ("CONSUMER", broker, "messaging.destination.name messaging.consumer.group.name"),
    ] {
        for key in keys.split(' ') {
            for value in [
                "https://quokka:quokka@crm.example.com/people/jane@quokka.org?key=quokka",
                "pbul://o.quokka",
                "amqp://quokka:quo/quokka@bus.example.com/orders",
                "inbox/quokka@example.com?quokka",
            ] {
                let tags = format!(r#"{known}"{key}":"{value}""#);
                assert_hidden(&[("", &trace("get", kind, &tags))], "").expect(&tags);
            }
        }
    }
}

#[test]
fn diagrams_keep_the_secrets_of_their_urls() {
    for url in ["postgres://quokka:quokka@pg/shop?key=quokka", "pbul://o.quokka"] {
        for diagram in [
            format!(
                "flowchart LR\n web -->|\"{url}\"| db[(\"{url}\")]\n click web \"{url}\"\n ?? {url}"
            ),
            format!("sequenceDiagram\n web->>api: POST {url}\n Note over api: {url}"),
            format!(
                "C4Container\nContainer(a, \"web\")\nContainerDb(b, \"{url}\", \"{url}\")\nRel(a, b, \"{url}\")"
            ),
        ] {
            assert_hidden(&[("", &diagram)], "").expect(&diagram);
        }
    }
}

#[test]
fn messages_quote_no_values() {
    for text in [
        "services:\n  shop:\n    environment:\n      TOKEN: \"quokka\n  db: [",
        "services:\n  shop:\n    environment:\n      TOKEN: *quokka",
        "services:\n  shop:\n    environment:\n      TOKEN: !quokka!quokka a",
        "include: ['https://quokka@git.example.com/shop.git?key=quokka']",
        "services:\n  shop: {build: ., extends: {file: 'oci://a:quokka@example.com/a', service: b}}",
        "apiVersion: v1\nkind: Secret\nmetadata: {name: a}\nstringData: {a: quokka}",
        "apiVersion: v1\nkind: Secret\nstringData:\n  a: quokka: quokka",
        r#"{"spans": [{"traceId": "quokka", "name": quokka}]}"#,
        r#"{"traceId": "quokka"}"#,
        "TOKEN=quokka",
    ] {
        assert_hidden(&[("", text)], "");
    }
}

#[test]
fn a_dependency_without_a_known_host_is_named_after_its_setting() {
    let compose = "services:\n  shop: {build: ., environment: {NOTIFY_URL: 'pbul://o.quokka'}}";
    for text in [compose, &calling("shop", "NOTIFY_URL", "pbul://o.quokka")] {
        let report = assert_hidden(&[("", text)], "").expect("a design");
        assert_phrases(&report, &["external notify-url", "edge shop -> notify-url"]);
    }
}

#[test]
fn dependencies_stay_apart_without_their_secrets() {
    let hosts = ["east-quokka0123456789.example.com", "west-quokka9876543210.example.com"];
    let [first, second] = hosts.map(|host| format!("postgres://{host}/shop"));
    let compose = format!(
        "services:\n  a: {{build: a, environment: [DB_URL={first}]}}\n  b: {{build: b, environment: [DB_URL={second}]}}"
    );
    for text in [compose, calling("a", "DB_URL", &first) + &calling("b", "DB_URL", &second)] {
        let report = assert_hidden(&[("", &text)], "").expect("a design");
        assert_phrases(&report, &["edge a -> db-url ", "edge b -> db-url-2 "]);
    }
    let tags = format!(r#""server.address":"{}""#, hosts[0]);
    let report = assert_hidden(&[("", &trace("get", "CLIENT", &tags))], "").expect("a design");
    assert_phrases(&report, &["external east-x-example-com"]);
}

#[test]
fn designs_have_no_absolute_paths() {
    let compose =
        "services:\n  shop: {build: ., command: gunicorn app, env_file: /etc/quokka/site.env}";
    let manifest = app("stock", "replicas: 2", "");
    for (folder, separator) in [("/srv/quokka/shop", "/"), ("C:/quokka", "/"), ("C:\\quokka", "\\")]
    {
        let first = [folder, "compose.yaml"].join(separator);
        let second = [folder, "k8s", "stock.yaml"].join(separator);
        let files = [(&*first, compose), (&*second, &*manifest)];
        let design = assert_hidden(&files, "WEB_CONCURRENCY=4").expect("a design").scenario;
        for place in [" compose.yaml:2", &format!(" k8s{separator}stock.yaml:5"), " site.env:1"] {
            assert!(design.contains(place), "{place}\n{design}");
        }
    }
}
