//! Tests of databases and brokers in Kubernetes: plain Pods, and the clusters of CloudNativePG and Strimzi.

use super::kubernetes::{app, calling, expect, object, read, remarked, specified};

fn postgres(spec: &str) -> String {
    specified("Cluster", "db", spec).replace("v1", "postgresql.cnpg.io/v1")
}

fn strimzi(kind: &str, name: &str, spec: &str) -> String {
    let name = format!("{name}, labels: {{strimzi.io/cluster: events}}");
    specified(kind, &name, spec).replace("v1", "kafka.strimzi.io/v1")
}

#[test]
fn pods_replicate_only_if_something_configures_it() {
    let config = object("ConfigMap", "setup", "data: {start.sh: pg_basebackup -h db-0.db}");
    let called = |replicas: u16, container: &str| {
        let db = app("db", &format!("replicas: {replicas}"), container);
        read(&[&calling("shop", "DB_HOST", "db"), &db, &config])
    };
    let factor = |factor: u16| {
        format!(
            "image: apache/kafka, env: [{{name: KAFKA_DEFAULT_REPLICATION_FACTOR, value: '{factor}'}}]"
        )
    };
    for (container, start, words) in [
        ("image: postgres".into(), "store db", "!replicas="),
        ("image: mysql".into(), "store db", "!replicas="),
        ("image: mongo".into(), "store db", "!replicas="),
        ("image: rabbitmq, args: [db.default.svc.cluster.local]".into(), "broker db", "!replicas="),
        ("image: mongo, args: [--replSet, rs0]".into(), "store db", "replicas=3 guess"),
        ("image: zalando/spilo".into(), "store db", "replicas=3"),
        (
            "image: postgres, envFrom: [{configMapRef: {name: setup}}]".into(),
            "store db",
            "replicas=3 basebackup",
        ),
        ("image: cassandra".into(), "store db", "replicas=3"),
        (factor(3), "broker db", "replicas=3"),
        (factor(1), "broker db", "!replicas="),
    ] {
        expect(&called(3, &container), start, words);
    }
    remarked(&called(3, "image: postgres"), "the design has one node: Deployment db");
    expect(&called(2, "image: zalando/spilo"), "store db", "election=arbiter !manual");
}

#[test]
fn cloudnativepg_replicates_and_fails_over() {
    let synchronous = |instances: u16, fields: &str| {
        format!("instances: {instances}, postgresql: {{synchronous: {{method: any, {fields}}}}}")
    };
    for (spec, words) in [
        (
            "instances: 1, postgresql: {parameters: {max_connections: '50'}}".into(),
            "!replicas= !arbiter max-connections=50",
        ),
        ("instances: 2".into(), "replicas=2 election=arbiter !manual !mode="),
        (synchronous(3, "number: 1"), "replicas=3 mode=majority !standbys"),
        (synchronous(5, "number: 1"), "mode=majority standbys"),
        (synchronous(2, "number: 1"), "mode=sync sync-timeout=1h"),
        (synchronous(2, "number: 1, dataDurability: preferred"), "mode=sync !sync-timeout"),
    ] {
        let design = read(&[&calling("shop", "DB_HOST", "db-rw"), &postgres(&spec)]);
        expect(&design, "store db", words);
        expect(&design, "edge shop -> db", "");
        assert_eq!(design.remarks, [""; 0]);
    }
}

#[test]
fn cloudnativepg_makes_services_and_a_secret() {
    let cluster = postgres("instances: 3");
    for source in [
        "env: [{name: DATABASE_URL, valueFrom: {secretKeyRef: {name: db-app, key: uri}}}]",
        "env: [{name: PGHOST, valueFrom: {secretKeyRef: {name: db-app, key: host}}}]",
        "envFrom: [{secretRef: {name: db-app}}]",
    ] {
        let design = read(&[&app("shop", "", source), &app("other", "", ""), &cluster]);
        expect(&design, "edge shop -> db", "");
    }

    let design = read(&[&calling("reports", "DB_HOST", "db-ro"), &cluster]);
    expect(&design, "store db", "reads=any");
    assert!(!design.scenario.contains("write db"), "{}", design.scenario);

    let pooler =
        specified("Pooler", "pool", "cluster: {name: db}").replace("v1", "postgresql.cnpg.io/v1");
    let listed = specified("Service", "db-rw", "selector: {cnpg.io/cluster: db}");
    let design = read(&[&calling("shop", "DB_HOST", "pool"), &cluster, &pooler, &listed]);
    assert_eq!(design.scenario.matches("\nstore ").count(), 1, "{}", design.scenario);
    remarked(&design, "Pooler pool");

    remarked(&read(&[&app("shop", "", ""), &object("Cluster", "machines", "")]), "Not read");
}

#[test]
fn strimzi_has_as_many_replicas_as_its_topics() {
    let clients = ["shop", "worker"]
        .map(|name| calling(name, "KAFKA_BROKERS", "events-kafka-bootstrap:9092"))
        .concat();
    let replicated = "config: {default.replication.factor: 3}";
    let pools = |brokers: u16| {
        strimzi("KafkaNodePool", "a", "replicas: 3, roles: [controller]")
            + &strimzi("KafkaNodePool", "b", &format!("replicas: {brokers}, roles: [broker]"))
    };
    for (kafka, parts, words) in [
        (format!("replicas: 5, {replicated}"), String::new(), "replicas=3"),
        ("replicas: 3".into(), String::new(), "!replicas="),
        (replicated.into(), pools(3), "replicas=3"),
        (replicated.into(), pools(1), "!replicas="),
        (
            "replicas: 3".into(),
            strimzi("KafkaTopic", "orders", "replicas: 3, partitions: 12"),
            "replicas=3 partitions=12",
        ),
    ] {
        let design = read(&[&(clients.clone()
            + &strimzi("Kafka", "events", &format!("kafka: {{{kafka}}}"))
            + &parts)]);
        expect(&design, "broker events", words);
        expect(&design, "on events.message:", "");
    }
}
