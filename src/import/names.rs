//! Guesses the role of a component from its name, and derives valid names for blocks.

use design::limits;

/// The role of a component.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// Sends requests.
    Client,
    /// Handles requests.
    Service,
    /// A third-party dependency.
    External,
    /// A database or an object store.
    Store,
    /// A cache.
    Cache,
    /// A message broker.
    Broker,
    /// Monitoring or administration, outside the path of requests.
    Tool,
}

/// Keywords for each role. Those with more than four letters also match as prefixes.
const WORDS: [(Role, &str); 7] = [
    (
        Role::Service,
        "service svc api worker consumer producer processor handler listener gateway controller backend frontend \
         proxy server nginx traefik haproxy scheduler job cron lambda function engine crawler",
    ),
    (
        Role::Store,
        "db database datastore postgres postgis mysql sql mariadb percona mongo cassandra scylla cockroach oracle \
         mssql sqlite dynamo elastic elasticsearch opensearch solr influx clickhouse neo4j minio s3 bucket storage \
         store blob warehouse bigquery snowflake rds aurora spanner firestore couch etcd timescale disk ledger",
    ),
    (Role::Cache, "cache redis valkey keydb dragonfly memcache memcached elasticache hazelcast"),
    (
        Role::Broker,
        "broker queue kafka redpanda rabbit rabbitmq nats jetstream pulsar activemq artemis mosquitto emqx mq topic \
         sqs sns pubsub kinesis eventbridge bus stream events",
    ),
    (
        Role::Client,
        "user customer client browser visitor buyer shopper person people actor mobile phone internet",
    ),
    (
        Role::External,
        "external party thirdparty stripe paypal adyen klarna braintree twilio sendgrid mailgun mailchimp auth0 okta \
         openai bank",
    ),
    (
        Role::Tool,
        "ui admin adminer pgadmin phpmyadmin express commander prometheus grafana jaeger zipkin otel collector \
         exporter zookeeper mailhog mailpit cadvisor loki promtail portainer watchtower alertmanager",
    ),
];

/// The role that a name suggests. The last keyword wins: a queue worker is not a queue.
pub fn role(text: &str) -> Option<Role> {
    split(text).iter().rev().find_map(|word| {
        let alike = |known: &str| word == known || known.len() > 4 && word.starts_with(known);
        let known = WORDS.iter().find(|(_, words)| words.split_whitespace().any(alike));
        let plural = word.strip_suffix('s').filter(|it| matches!(*it, "user" | "db" | "job"));
        match (known, plural) {
            (Some((role, _)), _) => Some(*role),
            (None, Some("user")) => Some(Role::Client),
            (None, Some("job")) => Some(Role::Service),
            (None, Some(_)) => Some(Role::Store),
            (None, None) => word.ends_with("db").then_some(Role::Store),
        }
    })
}

/// Whether a word of the text starts with one of the space-separated prefixes.
pub fn has_word_prefix(text: &str, beginnings: &str) -> bool {
    let words = split(text);
    beginnings.split(' ').any(|start| words.iter().any(|word| word.starts_with(start)))
}

/// The words of a text in lower case: `GetCart` has two. Letters beyond ASCII are left out.
pub fn split(text: &str) -> Vec<String> {
    let mut words = vec![String::new()];
    let chars: Vec<char> = text.chars().collect();
    for (at, c) in chars.iter().enumerate() {
        let after = chars.get(at + 1).is_some_and(char::is_ascii_lowercase);
        let inner = at > 0 && chars[at - 1].is_ascii_lowercase();
        if !c.is_ascii_alphanumeric() || c.is_ascii_uppercase() && inner && after {
            words.push(String::new());
        }
        if let Some(word) = words.last_mut().filter(|_| c.is_ascii_alphanumeric()) {
            word.push(c.to_ascii_lowercase());
        }
    }
    words.retain(|word| !word.is_empty());
    words
}

/// A valid name for a block or an operation: as many words of the text as fit.
pub fn name(text: &str) -> Option<String> {
    let words = split(text).join("-");
    let name = words.trim_start_matches(|c: char| !c.is_ascii_lowercase());
    let end = match name.get(..=limits::NAME) {
        Some(too_long) => too_long.rfind('-').unwrap_or(limits::NAME),
        None => name.len(),
    };
    (end > 0).then(|| name[..end].into())
}

/// The names that are taken.
#[derive(Default)]
pub struct Names(Vec<String>);

impl Names {
    /// A unique name, derived from the first text that gives a valid one.
    pub fn choose(&mut self, texts: &[&str]) -> String {
        let name = texts.iter().find_map(|text| name(text)).unwrap_or_else(|| "part".into());
        // A design has fewer blocks and operations than three digits can count.
        let base = name[..name.len().min(limits::NAME - 4)].trim_end_matches('-');
        let (mut chosen, mut number) = (name.clone(), 1);
        while self.0.contains(&chosen) {
            number += 1;
            chosen = format!("{base}-{number}");
        }
        self.0.push(chosen.clone());
        chosen
    }
}
