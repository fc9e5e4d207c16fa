//! What OpenTelemetry's conventions say about resources, batches and databases.

/// A span. Times are in milliseconds, and attributes are written as `key=value`.
#[derive(Clone, Copy, Default)]
struct Span<'a> {
    id: u64,
    parent: u64,
    resource: &'a str,
    kind: u8,
    times: (u64, u64),
    attributes: &'a str,
    links: &'a [u64],
}

const SERVER: Span = Span {
    id: 1,
    parent: 0,
    resource: "service.name=shop",
    kind: 2,
    times: (0, 20),
    attributes: "",
    links: &[],
};

/// A short span below [`SERVER`]. Those with greater ids come later.
fn child(id: u64, kind: u8, length: u64, attributes: &str) -> Span<'_> {
    Span {
        id,
        parent: 1,
        kind,
        times: (2 * length * id, 2 * length * id + length),
        attributes,
        ..SERVER
    }
}

/// Checks the import of thirty traces with these spans, ten a second.
#[track_caller]
fn gives(spans: &[Span], phrases: &[&str]) {
    let attributes = |text: &str| {
        let pairs = text.split_whitespace().filter_map(|pair| pair.split_once('='));
        let pairs = pairs.map(|(key, value)| {
            format!(r#"{{"key":"{key}","value":{{"stringValue":"{value}"}}}}"#)
        });
        pairs.collect::<Vec<_>>().join(",")
    };
    let mut text = String::new();
    for (trace, span) in (1..=30_u64).flat_map(|trace| spans.iter().map(move |span| (trace, span)))
    {
        let Span { id, parent, kind, .. } = span;
        let [start, end] =
            [span.times.0, span.times.1].map(|time| (100 * trace + time) * 1_000_000);
        let links: Vec<String> = span
            .links
            .iter()
            .map(|link| format!(r#"{{"traceId":"{trace}","spanId":"{link}"}}"#))
            .collect();
        text += &format!(
            r#"{{"resourceSpans":[{{"resource":{{"attributes":[{}]}},"scopeSpans":[{{"spans":[{{"traceId":"{trace}","spanId":"{id}",
            "parentSpanId":"{parent}","name":"get","kind":{kind},"startTimeUnixNano":{start},"endTimeUnixNano":{end},
            "attributes":[{}],"links":[{}]}}]}}]}}]}}"#,
            attributes(span.resource),
            attributes(span.attributes),
            links.join(",")
        );
    }
    super::gives(&text, phrases);
}

#[test]
fn a_name_is_unique_only_within_its_namespace() {
    let pair = |outer, inner| {
        [
            Span { resource: outer, ..SERVER },
            Span { id: 2, parent: 1, resource: inner, times: (5, 15), ..SERVER },
        ]
    };
    let (shop, billing) =
        ("service.name=api service.namespace=shop", "service.name=api service.namespace=billing");
    gives(&pair(shop, billing), &["edge shop-api -> billing-api"]);
    gives(&pair("service.name=api", billing), &["edge api -> billing-api"]);
    gives(&pair(shop, "service.name=cart service.namespace=shop"), &["edge api -> cart"]);
}

#[test]
fn instances_are_in_their_zones() {
    let zones = |resources: &[&str], phrases: &[&str]| {
        let resources: Vec<String> = resources
            .iter()
            .map(|zone| format!("service.name=shop cloud.availability_zone={zone}"))
            .collect();
        let spans: Vec<Span> =
            (1..).zip(&resources).map(|(id, resource)| Span { id, resource, ..SERVER }).collect();
        gives(&spans, phrases);
    };
    let resources = &["eu-west-1a", "eu-west-1c"];
    zones(
        resources,
        &["region eu-west-1 zones=3", "replicas=2", "zone=eu-west-1a,eu-west-1c", "!other names"],
    );
    let resources = &["us-east1-b host.name=a", "us-east1-b host.name=b"];
    zones(resources, &["replicas=2", "zone=us-east1b", "us-east1-b is us-east1b"]);
    let resources = &["1 cloud.region=westeurope", "2 cloud.region=westeurope"];
    zones(resources, &["zone=westeurope-a,westeurope-b"]);
    let resources = &["a cloud.region=north", "b cloud.region=south"];
    zones(resources, &["are left out: north, south", "!zone="]);
    let resources = &["a deployment.environment.name=live", "a deployment.environment.name=test"];
    zones(resources, &["one system here: live, test"]);
}

#[test]
fn every_link_of_a_batch_is_an_event() {
    let publish = |id, attributes| child(id, 4, 1, attributes);
    let placed = "messaging.system=kafka messaging.destination.name=placed";
    let paid = "messaging.system=kafka messaging.destination.name=paid";
    let mail = Span {
        id: 8,
        resource: "service.name=mail",
        kind: 5,
        times: (30, 54),
        attributes: "messaging.system=kafka",
        ..SERVER
    };

    let two_topics =
        [SERVER, publish(2, placed), publish(3, paid), Span { links: &[2, 3], ..mail }];
    let phrases =
        ["on kafka.placed: work 12ms", "on kafka.paid: work 12ms", "process batches", "like=kafka"];
    gives(&two_topics, &phrases);

    // One write for three messages.
    let attributes = "db.system.name=mysql db.namespace=outbox db.operation.name=INSERT";
    let write = Span { id: 9, parent: 8, kind: 3, times: (40, 43), attributes, ..mail };
    let batch = Span { links: &[2, 3, 4, 4], ..mail };
    let one_topic =
        [SERVER, publish(2, placed), publish(3, placed), publish(4, placed), batch, write];
    gives(&one_topic, &["write outbox if 33%", "!process only some"]);

    let single = Span { parent: 2, links: &[2, 77], ..mail };
    gives(&[SERVER, publish(2, placed), single], &["on kafka.placed: work 24ms", "!batches"]);
    let spans = &[SERVER, publish(2, "messaging.system=kafka messaging.batch.message_count=5")];
    gives(spans, &["publish batches"]);
    let spans = &[SERVER, Span { kind: 2, attributes: "", links: &[1], ..mail }];
    gives(spans, &["which is no call here: mail"]);
}

#[test]
fn databases_on_one_server_are_one_store() {
    let servers = |first: &str, second: &str, phrases: &[&str]| {
        let attributes = [("orders", first), ("stock", second)].map(|(name, server)| {
            format!("db.system.name=postgresql db.namespace={name} server.address={server}")
        });
        gives(&[SERVER, child(2, 3, 2, &attributes[0]), child(3, 3, 2, &attributes[1])], phrases);
    };
    let (shared, apart) = (
        ["one server for the databases orders, stock", "!store orders"],
        ["store orders", "store stock"],
    );
    servers("pg.data.svc", "pg.data.svc", &["store pg like=postgres"]);
    servers("pg.data.svc", "pg.data.svc", &shared);
    servers("10.0.0.7 server.port=5432", "10.0.0.7 server.port=5432", &shared);
    servers("pg server.port=5432", "pg server.port=5433", &apart);
    servers("pg1", "pg2", &apart);
    servers("localhost", "localhost", &apart);
}

#[test]
fn attributes_that_may_affect_traffic_are_named() {
    let resource = "service.name=shop faas.max_memory=1 os.type=linux";
    let attributes = "acme.shard=3 db.cassandra.consistency_level=one http.route=/a";
    let named = "not modelled: db.cassandra.consistency_level, acme.shard, faas.max_memory\n";
    gives(&[Span { resource, attributes, ..SERVER }], &[named]);
    gives(&[Span { attributes: "http.route=/a thread.id=1", ..SERVER }], &["!not modelled"]);
}
