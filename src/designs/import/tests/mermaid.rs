//! Tests of Mermaid's diagrams, and of the kinds that names suggest.

use super::assert_has;
use crate::{Kind, Options, Report, words};

fn report(text: &str, diagram: Option<usize>) -> Result<Report, String> {
    super::imported(&[text], &Options { diagram, ..Options::default() })
}

/// Asserts that the design has these pieces in this order, apart from comments and indentation. `…` separates pieces too.
#[track_caller]
fn has(text: &str, pieces: &[&str]) -> Report {
    let report = report(text, None).expect("it is a diagram");
    let code = super::code(&super::unmarked(&report.scenario)).replace(";", "");
    let mut rest = &*code;
    for piece in pieces.iter().flat_map(|it| it.split(" … ")) {
        let found = rest.split_once(piece);
        rest = found.unwrap_or_else(|| panic!("no {piece} in\n{}", report.scenario)).1;
    }
    report
}

fn names(report: &Report) -> String {
    report.parts.iter().map(|it| &*it.name).collect::<Vec<_>>().join(" ")
}

/// Each paragraph is a diagram. `=>` gives the pieces of its design, and `?>` a phrase that may also be in a comment.
#[test]
fn each_diagram_gives_its_design() {
    for case in include_str!("diagrams.txt").split("\n\n") {
        let after = |sign| Vec::from_iter(case.lines().filter_map(|line| line.strip_prefix(sign)));
        let diagram = Vec::from_iter(case.lines().take_while(|line| !line.starts_with(['=', '?'])));
        assert_has(&has(&diagram.join("\n"), &after("=> ")).scenario, &after("?> "));
    }
}

#[test]
fn kinds_come_from_whole_words() {
    for (kind, names) in [
        (None, "Streaming,Bankruptcy,Node.js Express,User profile,Collector"),
        (
            Some(Kind::Service),
            "Web UI,Admin,Queue worker,Order Service (PostgreSQL),Servicio de usuarios,用户服务,Online store,Redis client",
        ),
        (
            Some(Kind::Store),
            "OrdersDB,SQL Server,Database server,PostgreSQL primary,База данных,Base de données,Kundendatenbank,订单数据库,db2",
        ),
        (Some(Kind::Cache), "ElastiCache,Redis cluster,Redis缓存,キャッシュ"),
        (Some(Kind::Broker), "Azure Service Bus,Redis Pub/Sub,RabbitMQ,Cola de mensajes"),
        (Some(Kind::Router), "API Gateway,Load Balancer,CloudFront,CDN,Шлюз"),
        (Some(Kind::External), "Stripe API,Payment gateway,Third-party services"),
        (Some(Kind::Load), "Users,Web browser,Usuário,ユーザー"),
        (Some(Kind::Omitted), "Prometheus,Grafana dashboards"),
    ] {
        for name in names.split(',') {
            assert_eq!(words::guess(name).map(|it| it.kind), kind, "{name}");
        }
    }
}

#[test]
fn all_forms_of_links_are_read() {
    let links = r#"-->,---,==>,-.-,<-->,--o,x--x,---->,-- uses -->,-. uses .->,== "uses -- it" ==>,-->|"uses|it"|,L_a_b@-->"#;
    for link in links.split(',') {
        let text = format!("graph TD;web {link} api;L_a_b@{{ animate: true }}");
        let report = has(&text, &["service web", "api.handle"]);
        assert!(!report.remarks.iter().any(|it| it.contains("understood")), "{link}");
    }
    assert_eq!(names(&has("flowchart\n web e1@--> api\n e1@{ animate: true }", &[])), "web api");
    has("graph LR\n web --> api\n api -.-> mail", &["send mail.handle"]);
}

#[test]
fn labels_lose_only_their_markup() {
    let text = "%%{\n init: {}\n}%%\nflowchart LR\n a[\"Orders [v2] #amp; more\"]:::my-class --> b@{ shape: cyl, label: \"Stock, prices\" }\n \
                a --> 库存[\"`**库存**\nmore`\"] & c[/In/]\n style a fill:#fff;\n click a \"https://example.org\"";
    let report = has(text, &["store stock-prices"]);
    let labels: Vec<&str> = report.parts.iter().map(|it| &*it.label).collect();
    assert_eq!(labels, ["Orders [v2] & more", "Stock, prices", "库存", "In"]);
    assert_eq!(report.remarks, [""; 0]);
}

#[test]
fn a_line_that_is_not_understood_is_named_and_adds_nothing() {
    let report = has("graph LR\n %% comment\n a --> b\n c[open --> d\n b --> e[E]", &[]);
    assert_eq!(report.remarks, ["Not understood: line 4 “c[open --> d”"]);
    assert_eq!(names(&report), "a b e");
    let error = crate::import("graph LR\n a -> b").expect_err("nothing is understood");
    assert_eq!(error, "Not understood: line 2 “a -> b”");
}

#[test]
fn arrows_of_a_subgraph_apply_to_its_members() {
    let text = "graph LR\n web --> back\n subgraph back\n orders\n subgraph inner\n stock --> prices\n end\n end\n back --> data\n \
                subgraph data [Databases]\n main\n end\n subgraph Legend\n x[Service]\n end";
    let pieces = "orders.handle stock.handle service orders … read main … prices.handle service prices … read main … store main";
    let report = has(text, &[pieces]);
    assert_eq!(report.remarks, ["Left out, because it is a legend or a note: Service"]);
}

#[test]
fn the_diagram_of_a_system_is_preferred_and_others_can_be_chosen() {
    let fenced = |it: &str| format!("```mermaid\n{it}\n```\n");
    let text =
        ["pie", "graph TD\n Start --> q{Valid?}\n q -->|yes| a[(Save)]", "graph LR\n web --> db"]
            .map(fenced)
            .concat();
    let default = has(&text, &["store db"]);
    assert_eq!((default.diagram, default.diagrams.len()), (Some(2), 3));
    assert!(default.remarks[0].starts_with("Of 3 diagrams, number 3"));
    assert!(
        report(&text, Some(1)).expect("it is read").remarks.concat().contains("steps of a process")
    );
    assert!(report(&text, Some(0)).expect_err("it is a pie").contains("Mermaid's pie"));
    assert!(report(&text, Some(3)).expect_err("there are three").contains("no diagram 4"));
}

#[test]
fn a_sequence_gives_the_order_of_calls() {
    let text = "sequenceDiagram\n actor U as Buyer\n U->>+API: order\n par\n API->>Stock: reserve\n Stock-->>API: ok\n and\n API->>Price: quote\n \
                Price-->>API: 12\n end\n loop 4 times\n API->>DB: INSERT line\n end\n opt new\n API-)Mail: greet\n end\n \
                API->>Kafka: publish placed\n API-->>-U: done\n Kafka-->>Ship: placed\n Ship->>DB: get address";
    let steps = "on order: work 2..5ms stock.reserve & price.quote repeat 4: write db send mail.greet if 50% publish kafka.placed";
    let report =
        has(text, &["load buyer", "api.order", steps, "on kafka.placed: work 2..5ms read db"]);
    assert!(matches!(&report.remarks[..], [only] if only.ends_with("“new” in API")));
}

#[test]
fn c4_states_kinds() {
    let text = "C4Container\n title Shop\n Person(u, \"Buyer\")\n System_Boundary(s, \"Shop\") {\n Container(a, \"API\", \"Go, gRPC\")\n \
                ContainerDb(d, \"Orders\")\n ContainerDb(c, \"Sessions\", $techn=\"Redis\")\n }\n System_Ext(m, \"Mail\")\n \
                Rel_D(u, a, \"orders\")\n Rel_Back(m, a, \"Uses\")\n Rel(a, d,\n \"writes\")\n BiRel(c, a, \"Uses\")\n UpdateLayoutConfig($x=\"1\")";
    let pieces = "title Shop … load buyer … api.orders … mail.call … write orders … store orders … cache sessions … external mail";
    let report = has(text, &[pieces]);
    assert_eq!((&*names(&report), report.remarks.len()), ("buyer api orders sessions mail", 0));
}

#[test]
fn a_junction_fans_out() {
    let text = "architecture-beta\n service lb(server)[Load Balancer]\n service a(server)[App 1]\n service b(server)[App 2]\n \
                junction j\n lb:R -- L:j\n a:B -- T:j\n b:T -- B:j";
    assert_eq!(names(&has(text, &["service app replicas=2"])), "load-balancer app-1 app-2");
}

#[test]
fn spacers_and_networks_are_left_out() {
    let text =
        "graph LR\n web --> api --> m[Metrics<br/>Prometheus]\n gap[\" \"]\n net[Database subnet]";
    let kinds: Vec<Kind> = has(text, &[]).parts.iter().map(|it| it.kind).collect();
    assert_eq!(kinds[2..], [Kind::Omitted; 3]);
}

#[test]
fn a_product_in_a_name_need_not_be_the_product() {
    let text = "graph LR\n subgraph Slack\n a[Slack Bot]\n end\n a --> b[Slack Bot API] & c[Kafka Streams] & d[Partner APIs] & e[Redis<br>jobs wait in a queue here]\n \
                f[Jenkins] --> a\n g[Redis Commander] --> e";
    let kinds: Vec<Kind> = has(text, &[]).parts.iter().map(|it| it.kind).collect();
    use Kind::*;
    assert_eq!(kinds, [Service, External, Service, External, Broker, Omitted, Omitted]);
}

#[test]
fn names_lose_types_and_ports_and_namesakes_get_their_ids() {
    let text = "graph LR\n a[Container: Shop :8080] --> cart[HTTP API] & stock[HTTP API]";
    assert_eq!(names(&has(text, &[])), "shop http-api-cart http-api-stock");
}

#[test]
fn routes_in_the_label_of_a_broker_get_a_remark() {
    let report = has("graph LR\n shop --> k[Kafka<br>Paid → Mail]", &["broker kafka"]);
    assert!(report.remarks.concat().contains("routes that the label of Kafka lists"));
}

#[test]
fn links_and_groups_tell_kinds() {
    has("graph LR\n api -->|publish| Redis\n worker -->|consume jobs| Redis", &["broker redis"]);
    has("graph LR\n api --> s[Slack Web API]", &["external slack-web-api"]);
    has("graph LR\n subgraph API Gateway\n r[REST API]\n end\n r --> shop & mail", &["if 50%"]);
    let text = "graph LR\n api -->|logs, metrics| sink\n api -->|Kafka| mail";
    has(text, &["send sink.", "send mail."]);
    let text = "graph LR\n api --> db & p[External: Datadog] & h[Helm chart]\n db --- v[Persistent volume]";
    assert_eq!(has(text, &[]).parts.iter().filter(|it| it.kind == Kind::Omitted).count(), 3);
}

#[test]
fn a_consumer_does_not_get_its_own_events() {
    let text = "graph LR\n User --> shop -->|publish OrderPlaced| Kafka --> pay\n pay -->|publish OrderPaid| Kafka --> shop";
    let design = has(text, &["on kafka.order-paid", "service pay"]).scenario;
    assert_eq!(design.matches("on kafka.").count(), 2, "{design}");
    assert!(design.contains("does not say which events"), "{design}");
}

#[test]
fn libraries_plans_ports_and_fields_are_not_taken_for_more() {
    let text = "graph LR\n a[Shop Port 8080] -->|imports| money\n a --> r[Redis (planned)]\n \
                a -->|publish order.paid with orderId| Kafka";
    let report = has(text, &["shop.handle", "kafka.order-paid"]);
    assert_eq!(report.parts.iter().filter(|it| it.kind == Kind::Omitted).count(), 2);
    assert!(!report.scenario.contains("order-id"));
}
