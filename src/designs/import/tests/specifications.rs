//! Files are read as their specifications say, and as they were typed before a wiki got them.

use super::kubernetes::{app, calling, expect, object, read, remarked};
use super::{assert_phrases, services_give as gives};
use crate::{File, Options, import, import_files};

#[test]
fn compose_files_apply_in_the_order_given() {
    let file = |name: &str| {
        let (infix, scale) = name.split_once('=').expect("a name and a scale");
        let text = format!("services:\n  shop: {{build: ., scale: {scale}}}");
        File::new(format!("compose{infix}.yaml"), text)
    };
    for (names, replicas) in
        [("=2 .override=3 .prod=4", 4), (".override=3 =2", 2), ("=2 .override=3", 3)]
    {
        let files = Vec::from_iter(names.split(' ').map(file));
        let report = import_files(&files, &Options::default(), &|_| None).expect("a project");
        assert_phrases(&report, &[&format!("service shop replicas={replicas}")]);
    }
}

#[test]
fn a_restart_policy_is_modelled_or_named() {
    for (fields, phrases) in [
        ("restart: always", &["supervised", "!restart=", "!not modelled"][..]),
        ("restart: 'no'", &["!supervised"]),
        ("restart: 'on-failure:3'", &["supervised", "the limit in restart (shop)"]),
        ("deploy: {restart_policy: {delay: 5m}}", &["supervised restart=5min", "!not modelled"]),
        (
            "restart: always, deploy: {restart_policy: {condition: none, delay: 5s}}",
            &["!supervised", "!restart="],
        ),
        (
            "deploy: {restart_policy: {delay: 1m30s, max_attempts: 3, window: 2m}}",
            &["restart=90s", "restart_policy.max_attempts (shop), restart_policy.window (shop)"],
        ),
    ] {
        gives(&format!("  shop: {{build: ., ports: [80], {fields}}}"), phrases);
    }
}

#[test]
fn stating_the_default_restart_policy_changes_nothing() {
    for others in ["", "restart: always"] {
        let design = |own: &str| {
            import(&format!(
                "services:\n  web: {{image: shop, ports: [80], depends_on: [redis], {others}}}
  mailer: {{image: shop, command: run-worker, depends_on: [redis], {own}}}\n  redis: {{image: redis}}"
            ))
        };
        assert_eq!(design("restart: 'no'"), design(""));
        assert!(design("").expect("a design").scenario.contains("on redis.message"));
    }
}

#[test]
fn only_a_daemon_set_rounds_its_unavailable_pods_up() {
    for (kind, key, percent, batch) in [
        ("DaemonSet", "updateStrategy", 50, 3),
        ("DaemonSet", "updateStrategy", 90, 5),
        ("StatefulSet", "updateStrategy", 50, 2),
        ("Deployment", "strategy", 50, 2),
    ] {
        let spec = format!(
            "spec: {{replicas: 5, {key}: {{rollingUpdate: {{maxSurge: 0, maxUnavailable: {percent}%}}}}, \
             template: {{spec: {{containers: [{{image: gate}}]}}}}}}\nstatus: {{desiredNumberScheduled: 5}}"
        );
        expect(&read(&[&object(kind, "gate", &spec)]), "service gate", &format!("batch={batch}"));
    }
}

#[test]
fn a_scheme_says_what_an_unknown_image_is() {
    let project = |url: &str, more: &str| {
        format!(
            "  shop: {{build: ., environment: {{A_URL: '{url}'}}}}\n  nest: {{image: acme/nest, {more}}}"
        )
    };
    gives(&project("postgresql://nest/shop", ""), &["store nest like=postgres"]);
    gives(&project("redis://nest:7000", ""), &["cache nest like=redis"]);
    gives(&project("amqp://nest", ""), &["broker nest like=rabbitmq"]);
    gives(&project("http://nest", ""), &["service nest"]);
    let pooler =
        project("postgres://nest", "environment: {DB_HOST: pg}") + "\n  pg: {image: postgres}";
    gives(&pooler, &["service nest", "edge nest -> pg"]);

    let shop = calling("shop", "BIRD_URI", "mongodb://nest:10260/birds");
    let design = read(&[&shop, &app("nest", "replicas: 3", "image: acme/nest")]);
    expect(&design, "store nest", "storage=ephemeral !replicas=3 !supervised");
    remarked(&design, "Nothing configures replication");
}

#[test]
fn pasted_files_are_read_as_they_were_typed() {
    let compose = "services:\n  web:\n    image: \"acme/web\"\n    ports: [\"80:80\", '443']\n    scale: \"3\"
    environment:\n      - \"DB_HOST=db\" # it's here\n  db:\n    image: 'postgres:16'\n";
    let manifest = calling("shop", "DB_URL", "postgres://db/shop?a=1, b");
    let trace =
        r#"[{"traceId":"1","id":"1","name":"get","kind":"SERVER","timestamp":1,"duration": 900}]"#;
    let diagram = "flowchart LR\n  web[\"Web (EU)\"] -->|\"reads\"| db[(\"Orders\")]\n";
    let curled = |text: &str| {
        let curl = |(index, c): (usize, char)| {
            let opens = text[..index].ends_with([' ', '[', '(', '{', '|', ',']);
            match (c, opens) {
                ('"', true) => '“',
                ('"', false) => '”',
                ('\'', true) => '‘',
                ('\'', false) => '’',
                _ => c,
            }
        };
        String::from_iter(text.char_indices().map(curl))
    };
    for typed in [compose, &manifest, trace, diagram] {
        let expected = import(typed).expect(typed);
        for pasted in [
            typed.replace(' ', "\u{a0}"),
            typed.replace("  db", "\u{a0} db"),
            typed.replace(' ', "\u{202f}").replace('\n', "\n\u{200b}"),
            curled(typed),
        ] {
            assert_eq!(import(&pasted).as_ref(), Ok(&expected), "{pasted}");
        }
    }
}

#[test]
fn curly_quotation_marks_in_content_stay() {
    for (name, title) in [
        ("\"Menu: “soup”, “bread”\"", "Menu: “soup”, “bread”"),
        ("\"Menu:\n  “soup”, and more\"", "Menu: “soup”, and more"),
        ("“Best” shop", "“Best” shop"),
        ("Jo’s ‘shop’", "Jo’s ‘shop’"),
        ("‘Jo’s shop’", "Jo’s shop"),
    ] {
        let design = import(&format!("name: {name}\nservices:\n  web: {{build: .}}")).expect(name);
        assert!(design.scenario.contains(&format!("title {title}\n")), "{}", design.scenario);
    }
}
