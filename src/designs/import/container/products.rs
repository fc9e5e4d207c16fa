//! Well-known products, by the names of their images, their ports and their URL schemes.

use crate::kind::Kind;
use crate::names::is_one_of;

/// What a product is for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Role {
    /// It takes part in requests.
    Is(Kind),
    /// It does not. The phrase follows "it is".
    Aside(&'static str),
}

pub const MONITORING: Role = Role::Aside("for monitoring");
pub const TOOL: Role = Role::Aside("a tool for operators or developers");
pub const COORDINATION: Role = Role::Aside("for coordination or configuration");

/// Each word is a product, followed by the other names of its images. A name with a slash includes the owner.
const IMAGES: [(Role, &str); 10] = [
    (
        Role::Is(Kind::Store),
        "postgres,postgresql,postgis,pgvector,pgvecto-rs,timescaledb,timescaledb-ha,postgresql-repmgr,citus,spilo,\
         patroni,paradedb,pgautoupgrade,crunchy-postgres,example-postgres mysql,mysql-server,percona,percona-server,\
         percona-xtradb-cluster,example-mysql mariadb,mariadb-galera mssql,mssql/server,mssql-server,\
         mssql-server-linux,azure-sql-edge,sqlserver oracle,oracle-xe,oracle-free,oracle-xe-11g,database/express,\
         database/free,database/enterprise db2 firebird mongodb,mongo,mongodb-community-server,mongodb-sharded,\
         mongodb-enterprise-server,mongodb-atlas-local,percona-server-mongodb ferretdb cassandra,dse-server \
         scylladb,scylla cockroachdb,cockroach yugabytedb,yugabyte tidb couchdb couchbase,couchbase/server rethinkdb \
         arangodb neo4j memgraph dgraph janusgraph orientdb surrealdb ravendb edgedb eventstore,kurrentdb crate \
         elasticsearch,elasticsearch-oss opensearch,opendistro-for-elasticsearch solr meilisearch typesense \
         manticore vespa qdrant weaviate milvus chroma,chromadb influxdb questdb clickhouse,clickhouse-server druid \
         pinot hbase aerospike,aerospike-server foundationdb tarantool etcd minio seaweedfs garage rustfs ceph \
         s3,s3mock,s3proxy,fake-s3 azurite gcs,fake-gcs-server dynamodb,dynamodb-local,dynalite \
         cosmosdb,azure-cosmos-emulator firestore,firestore-emulator spanner,cloud-spanner-emulator/emulator \
         bigquery,bigquery-emulator bigtable,bigtable-emulator",
    ),
    (
        Role::Is(Kind::Cache),
        "redis,redis-stack,redis-stack-server,redis-cluster,redismod,rejson,redisearch,redis-photon,gb-redis-follower,\
         gb-redisslave,redis-slave valkey,valkey-cluster keydb dragonfly garnet memcached,memcache hazelcast \
         infinispan,infinispan/server ignite",
    ),
    (
        Role::Is(Kind::Broker),
        "kafka,cp-kafka,cp-server,cp-enterprise-kafka,confluent-local,kafka-native,fast-data-dev redpanda \
         rabbitmq,rabbitmq-delayed-message-exchange,rabbitmq-management lavinmq nats,nats-streaming,nats-server \
         pulsar,pulsar-all activemq,activemq-classic,activemq-artemis,artemis rocketmq mosquitto,eclipse-mosquitto \
         emqx vernemq hivemq,hivemq-ce,hivemq4 nsq,nsqd beanstalkd gearmand faktory ibm-mq,ibmcom/mq,ibm-messaging/mq \
         sqs,elasticmq,elasticmq-native,goaws kinesis,kinesalite pubsub,pubsub-emulator,gcloud-pubsub-emulator \
         servicebus,servicebus-emulator eventhubs,eventhubs-emulator",
    ),
    (
        Role::Is(Kind::Router),
        "nginx,nginx-unprivileged,nginx-proxy,nginx-proxy-manager,nginx-photon,nginx-ingress,ingress-nginx/controller,\
         swag,https-portal openresty traefik haproxy,haproxy-alpine,haproxy-debian envoy,envoy-alpine,envoy-dev,\
         envoy-distroless caddy,caddy-docker-proxy kong,kong-gateway apisix krakend tyk,tyk-gateway varnish \
         oauth2-proxy oathkeeper cloudflared pgbouncer pgpool pgcat proxysql maxscale toxiproxy",
    ),
    (
        Role::Is(Kind::External),
        "localstack moto,motoserver/moto wiremock mockserver stripe,stripe-mock mailhog mailpit maildev mailcatcher \
         smtp4dev inbucket greenmail papercut smtp,exim4,postfix",
    ),
    (
        Role::Is(Kind::Service),
        "keycloak wordpress ghost drupal nextcloud gitea hasura,graphql-engine postgrest gotrue postgres-meta \
         storage-api kafka-rest,cp-kafka-rest kafka-connect,cp-kafka-connect,cp-kafka-connect-base,cp-server-connect,\
         debezium/connect ksqldb,ksqldb-server,cp-ksqldb-server airflow superset metabase n8n ollama httpd whoami",
    ),
    (Role::Is(Kind::Load), "locust k6 jmeter gatling fortio vegeta artillery"),
    (
        MONITORING,
        "prometheus alertmanager pushgateway grafana,grafana-oss,grafana-enterprise loki promtail tempo mimir alloy \
         grafana/agent pyroscope thanos victoria-metrics vmagent vmalert otel-lgtm jaeger,jaegertracing/all-in-one,\
         jaeger-agent,jaeger-collector,jaeger-query zipkin,zipkin-slim opentelemetry-collector,\
         opentelemetry-collector-contrib,opentelemetry-collector-k8s,aws-otel-collector cadvisor kibana,kibana-oss \
         opensearch-dashboards logstash,logstash-oss filebeat metricbeat heartbeat packetbeat elastic-agent apm-server \
         fluentd,fluentd-kubernetes-daemonset fluent-bit timberio/vector telegraf chronograf kapacitor statsd \
         graphite,graphite-statsd datadog,datadog/agent,datadoghq/agent netdata seq graylog dozzle logspout \
         uptime-kuma aspire-dashboard kube-state-metrics metrics-server skywalking-oap-server skywalking-ui",
    ),
    (
        TOOL,
        "adminer pgadmin,pgadmin4 pgweb pghero phpmyadmin cloudbeaver dbgate mongo-express mongoclient \
         redis-commander redisinsight phpredisadmin kafka-ui kafdrop akhq kowl kafka-manager cmak kouncil \
         kafka-topics-ui schema-registry-ui kafka-connect-ui redpandadata/console,vectorized/console \
         cp-enterprise-control-center ksqldb-cli,cp-ksqldb-cli kcat,kafkacat,cp-kafkacat cerebro elasticvue dejavu \
         elasticsearch-head attu dynamodb-admin flower temporalio/ui,temporalio/web,temporalio/admin-tools \
         portainer,portainer-ce,portainer/agent watchtower autoheal ofelia certbot acme-companion,\
         letsencrypt-nginx-proxy-companion docker-gen docker-socket-proxy dockersamples/visualizer swagger-ui \
         minio/mc,minio-client aws-cli flyway liquibase migrate/migrate dbmate mssql-tools postgres-backup-local \
         mysql-backup docker-volume-backup stripe-cli ngrok nats-box",
    ),
    (
        COORDINATION,
        "zookeeper,cp-zookeeper clickhouse-keeper redis-sentinel consul nacos,nacos-server eureka \
         schema-registry,cp-schema-registry apicurio-registry daprio/placement",
    ),
];

/// Products with their usual ports and URL schemes.
const PROTOCOLS: [(&str, &[u16], &str); 19] = [
    ("postgres", &[5432], "postgres postgresql psql pgsql postgis pg"),
    ("mysql", &[3306], "mysql mysql2 mysqli mariadb"),
    ("mssql", &[1433], "mssql sqlserver"),
    ("oracle", &[1521], "oracle"),
    ("mongodb", &[27017], "mongodb mongo"),
    ("cassandra", &[9042], "cassandra"),
    ("cockroachdb", &[26257], "cockroachdb"),
    ("elasticsearch", &[9200], "elasticsearch"),
    ("clickhouse", &[], "clickhouse"),
    ("neo4j", &[7687], "neo4j bolt"),
    ("couchdb", &[5984], "couchdb"),
    ("redis", &[6379], "redis rediss valkey"),
    ("memcached", &[11211], "memcached memcache"),
    ("kafka", &[9092, 29092], "kafka plaintext sasl_ssl sasl_plaintext"),
    ("rabbitmq", &[5672, 5671], "amqp amqps pyamqp rabbitmq"),
    ("nats", &[4222], "nats"),
    ("pulsar", &[6650], "pulsar"),
    ("mosquitto", &[1883], "mqtt mqtts"),
    ("activemq", &[61616], "stomp"),
];

/// A product's name and role.
pub type Product = (&'static str, Role);

/// The product with exactly this name.
pub fn named(name: &str) -> Option<Product> {
    IMAGES.iter().find_map(|(role, products)| {
        let found = products.split(' ').find(|names| names.split(',').any(|it| it == name))?;
        Some((found.split(',').next()?, *role))
    })
}

/// The product of an image, given without its tag.
pub fn of_image(path: &str) -> Option<Product> {
    let mut segments = path.rsplit('/');
    let (name, owner) = (segments.next()?, segments.next().unwrap_or_default());
    // Red Hat and others put the version and the system into the name: `postgresql-15-c9s`.
    let is_variant = |it: &&str| {
        it.ends_with(|c: char| c.is_ascii_digit())
            || ["alpine", "c9s", "arm", "rpi", "docker"].contains(it)
    };
    let plain = name.split('-').filter(|it| !is_variant(it)).collect::<Vec<_>>().join("-");
    named(&format!("{owner}/{name}")).or_else(|| named(name)).or_else(|| named(&plain))
}

/// The product that usually listens on a port.
pub fn of_port(port: u16) -> Option<Product> {
    named(PROTOCOLS.iter().find(|it| it.1.contains(&port))?.0)
}

/// The product that a URL scheme stands for.
pub fn of_scheme(scheme: &str) -> Option<Product> {
    named(PROTOCOLS.iter().find(|it| is_one_of(scheme, it.2))?.0)
}
