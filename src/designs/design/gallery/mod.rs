//! The designs that the catalogue lists under their own names: combinations of patterns, and public incidents.
//!
//! Each has a folder with its `doc.md`. The design of its first story is the one that it starts with.

use std::sync::OnceLock;

use pattern::Variant;
use pattern::declare::Info;

use crate::Design;
use crate::declaration::INFO;

const COMBINATIONS: &str = "Combinations";
const INCIDENTS: &str = "Incidents";

/// Declares each design as a variant of the pattern. Its miniature has one request, of the load after its name.
macro_rules! gallery {
    ($($design:ident: $id:literal in $doc:literal, $family:ident, $name:literal, $load:literal,
        $summary:literal, $question:literal, $terms:literal;)+) => {$(
        #[doc = $summary]
        pub struct $design;

        impl Variant for $design {
            type Pattern = Design;

            const INFO: &'static Info = &Info {
                id: $id,
                name: $name,
                family: $family,
                summary: $summary,
                question: $question,
                terms: $terms,
                doc: pattern::doc!($doc),
                trial: concat!("pattern ", $id),
                miniature: concat!("pattern ", $id, " loads=off\nat 0s input ", $load, " request"),
                ..INFO
            };

            fn pattern() -> Design {
                static DESIGN: OnceLock<Design> = OnceLock::new();
                DESIGN.get_or_init(|| Design::listed(Self::INFO, first_design(Self::INFO.doc))).clone()
            }
        }
    )+};
}

/// The lines of a document's first story between `pattern` and `seed`.
fn first_design(doc: &'static str) -> &'static str {
    let statements = doc.split_once("\npattern ").and_then(|(_, rest)| rest.split_once('\n'));
    statements
        .and_then(|(_, rest)| rest.split_once("\nseed "))
        .map_or("", |(design, _)| design.trim_end())
}

gallery! {
    EcommerceOrder: "ecommerce-order" in "ecommerce_order/doc.md", COMBINATIONS, "E-commerce order", "customers",
        "An order as a durable saga, with an outbox for its event and idempotency keys for its retries.",
        "Does an order survive lost responses?",
        "saga, outbox, idempotency, checkout, order management, compensation, durable execution, Temporal, charged twice, double charge, dual write, lost event";
    RealtimeAnalytics: "realtime-analytics" in "realtime_analytics/doc.md", COMBINATIONS, "Real-time analytics", "visitors",
        "Events in a retained log, and a projection that falls behind, is rebuilt, and catches up.",
        "Is each event counted once?",
        "CQRS, event sourcing, projection, read model, materialized view, Kafka, replay, consumer lag, backpressure, stale dashboard, rebuild";
    Payment: "payment" in "payment/doc.md", COMBINATIONS, "Payment", "customers",
        "Two-phase commit between two ledgers, inside a saga that compensates the rest.",
        "What if the ledger goes silent mid-payment?",
        "two-phase commit, 2PC, saga, ledger, double entry, transfer, XA, distributed transaction, in-doubt transaction, coordinator crash, compensation";
    ApiResilience: "api-resilience" in "api_resilience/doc.md", COMBINATIONS, "API resilience", "buyers",
        "A rate limit, a timeout, retries, a circuit breaker and a bulkhead, under one outage.",
        "What does each resilience policy prevent?",
        "circuit breaker, bulkhead, retry, timeout, rate limit, resilience4j, Envoy, Istio, Hystrix, Polly, slow dependency, cascading failure, thread pool exhaustion, load shedding, backpressure";
    EventStreaming: "event-streaming" in "event_streaming/doc.md", COMBINATIONS, "Event streaming", "customers",
        "An event store with an outbox, a log, and a projection that applies each event once.",
        "Can events be lost or repeated?",
        "event sourcing, CQRS, outbox, Kafka, exactly once, exactly-once, change data capture, CDC, Debezium, dual write, duplicate events, idempotent consumer";
    Dynamodb2015: "dynamodb-2015" in "dynamodb_2015/doc.md", INCIDENTS, "DynamoDB, 2015", "storage-servers",
        "Metadata requests time out, and the whole fleet retries them.",
        "Why did the outage outlast its cause?",
        "AWS, metadata service, membership, retry storm, metastable failure, thundering herd";
    Slack2022: "slack-2022" in "slack_2022/doc.md", INCIDENTS, "Slack, February 2022", "clients",
        "Cache nodes are replaced, and each miss queries every database shard.",
        "How do cache misses overload every shard?",
        "Memcached, Vitess, Consul, scatter query, cache miss, cold cache, cascading failure, metastable failure, read replicas";
    Slack2021: "slack-2021" in "slack_2021/doc.md", INCIDENTS, "Slack, January 2021", "users",
        "The autoscaler scales down on idle CPU while threads wait for the network.",
        "Why did the autoscaler remove servers?",
        "autoscaling, CPU utilisation, thread pool, transit gateway, packet loss, scale down, scale in";
    Twilio2013: "twilio-2013" in "twilio_2013/doc.md", INCIDENTS, "Twilio, 2013", "customer",
        "The balance store turns read-only, and each use charges the card again.",
        "Why were customers charged again and again?",
        "Redis, billing, auto-recharge, read-only, double charge, charged twice, duplicate payment";
    Github2018: "github-2018" in "github_2018/doc.md", INCIDENTS, "GitHub, 2018", "users",
        "A short partition moves the primary to another region, without its last writes.",
        "How can a short partition lose writes?",
        "MySQL, Orchestrator, failover, split brain, cross-region, asynchronous replication, database failover, lost writes, replication lag";
    IncidentIo2022: "incident-io-2022" in "incident_io_2022/doc.md", INCIDENTS, "incident.io, 2022", "users",
        "A poison message crashes the process at each redelivery.",
        "How does one message take everything down?",
        "poison pill, poison message, DLQ, Pub/Sub, panic, crash loop, monolith, dead-letter queue";
    GocardlessMigration: "gocardless-migration" in "gocardless_migration/doc.md", INCIDENTS, "GoCardless: a migration", "merchants",
        "A migration waits for an exclusive lock, and all reads queue behind it.",
        "Why does a fast migration stop the API?",
        "PostgreSQL, Postgres, database migration, DDL, ALTER TABLE, lock queue, lock_timeout, schema change, zero downtime";
    StackExchange2016: "stack-exchange-2016" in "stack_exchange_2016/doc.md", INCIDENTS, "Stack Exchange, 2016", "readers",
        "The health check loads a slow page, so every server is taken out of rotation.",
        "How does one slow page take every server out?",
        "Stack Overflow, HAProxy, load balancer, regular expression, regex, ReDoS, health check, fail open";
    Square2017: "square-2017" in "square_2017/doc.md", INCIDENTS, "Square, 2017", "merchants",
        "Optimistic transactions are retried without back-off, and keep Redis overloaded.",
        "Why did the store stay overloaded?",
        "Redis, optimistic transaction, WATCH, retry loop, feedback loop, retry storm, contention, backoff";
    PoolDeadlock: "pool-deadlock" in "pool_deadlock/doc.md", INCIDENTS, "Pool deadlock", "customers",
        "Each request holds a connection, and needs a second one.",
        "How can a connection pool deadlock?",
        "Spring, HikariCP, REQUIRES_NEW, nested transaction, connection pool, pool exhaustion, idle in transaction";
    RebalanceLoop: "rebalance-loop" in "rebalance_loop/doc.md", INCIDENTS, "Rebalance loop", "producer",
        "Processing outlasts the poll interval, and the offset commit is rejected.",
        "Why do the same events come back forever?",
        "Kafka, CommitFailedError, max.poll.interval.ms, max.poll.records, consumer group, consumer lag, rebalance storm, duplicate messages";
    Deploy502s: "deploy-502s" in "deploy_502s/doc.md", INCIDENTS, "502s at each deploy", "users",
        "A pod exits before the load balancer has deregistered it.",
        "Why does each rolling deploy drop requests?",
        "Kubernetes, ALB, preStop, deregistration, rolling update, graceful shutdown, bad gateway, 502, SIGTERM, connection draining";
}
