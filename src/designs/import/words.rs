//! Guesses the kind of a component from the whole words of its name.
//!
//! The noun that a name is about decides: a queue worker is no queue, and a user profile is no user. It is the last
//! word in English, Chinese and Japanese, and often the first in other languages.

use crate::kind::{Guess, Kind};
use crate::names::split;

/// Words for each kind. A phrase is written without its spaces.
type Table = [(Kind, &'static str)];

/// Products, and phrases that are as clear. They count anywhere in a name.
const PRODUCTS: &Table = &[
    (
        Kind::Store,
        "postgres postgresql postgis pgsql pgvector mysql mariadb percona mongo mongodb cassandra scylla cockroach \
         oracle mssql sqlserver sqlite dynamo dynamodb elasticsearch opensearch solr meilisearch typesense influx \
         influxdb clickhouse neo4j minio s3 gcs efs ebs nfs hdfs hbase ceph bigquery bigtable snowflake redshift rds \
         aurora spanner firestore cloudsql azuresql cosmos cosmosdb couchbase etcd zookeeper timescale pinecone qdrant \
         milvus weaviate chroma vitess simplestorageservice",
    ),
    (
        Kind::Cache,
        "redis valkey keydb dragonfly dragonflydb memcache memcached elasticache memorystore hazelcast",
    ),
    (
        Kind::Broker,
        "kafka redpanda rabbit rabbitmq nats jetstream pulsar activemq rocketmq mosquitto emqx sqs sns msk pubsub \
         kinesis eventbridge eventhub eventgrid servicebus cloudtasks bullmq nsq simplequeueservice \
         simplenotificationservice",
    ),
    (
        Kind::Router,
        "nginx haproxy traefik envoy caddy kong apisix zuul varnish cloudfront fastly akamai frontdoor alb elb nlb \
         apigateway apigw apim loadbalancer reverseproxy",
    ),
    (
        Kind::External,
        "stripe paypal adyen klarna braintree razorpay alipay twilio sendgrid mailgun mailchimp ses fcm apns auth0 \
         okta cognito openai anthropic bedrock salesforce paymentgateway paymentprovider smsgateway smsprovider \
         emailprovider",
    ),
];

/// Nouns that count at the end of a name.
const LAST: &Table = &[
    (
        Kind::Service,
        "service microservice svc api server app application worker consumer producer publisher subscriber processor \
         handler listener controller manager backend frontend front ui dashboard console portal admin scheduler job \
         cron lambda function engine crawler exporter importer indexer connector adapter agent migration registry \
         onlinestore webstore petstore bookstore appstore playstore dienst aggregator kafkastreams kafkaconnect",
    ),
    (Kind::Router, "gateway gw proxy ingress ingresscontroller lb balancer cdn waf lastverteiler"),
    (
        Kind::Store,
        "db database datastore store storage sql nosql bucket blob warehouse datalake disk filesystem table datenbank speicher",
    ),
    (Kind::Cache, "cache caching zwischenspeicher"),
    (Kind::Broker, "broker queue mq dlq topic bus stream messaging mqtt warteschlange"),
    (
        Kind::Load,
        "user customer client browser visitor buyer shopper person people actor mobile phone internet benutzer nutzer \
         kunde kunden clientapp clientapplication",
    ),
    (Kind::External, "bank"),
];

/// Nouns that count at the start of a name.
const FIRST: &Table = &[
    (
        Kind::Service,
        "service svc servicio servico microservicio microsservico servidor serveur сервис микросервис служба сервер",
    ),
    (
        Kind::Router,
        "balanceador pasarela passerelle repartiteur equilibreur балансировщик шлюз прокси",
    ),
    (
        Kind::Store,
        "db database bd bdd basededatos basededados bancodedados basededonnees almacenamiento armazenamento stockage база бд субд хранилище",
    ),
    (Kind::Cache, "cache кэш кеш"),
    (Kind::Broker, "queue topic cola fila filedattente filedemessages очередь брокер шина топик"),
    (
        Kind::Load,
        "usuario cliente navegador utilisateur navigateur пользователь пользователи клиент клиенты браузер покупатель",
    ),
];

/// Nouns of Chinese and Japanese, which have no spaces between words.
const UNSPACED: &Table = &[
    (
        Kind::Service,
        "服务 服務 服务器 应用 前端 后端 消费者 サービス サーバ サーバー アプリ ワーカー",
    ),
    (
        Kind::Router,
        "网关 網關 负载均衡 负载均衡器 負載均衡 反向代理 ゲートウェイ ロードバランサ ロードバランサー プロキシ",
    ),
    (Kind::Store, "数据库 資料庫 數據庫 存储 主库 从库 データベース ストレージ"),
    (Kind::Cache, "缓存 快取 緩存 キャッシュ"),
    (Kind::Broker, "队列 佇列 消息总线 消息中间件 キュー ブローカー"),
    (
        Kind::Load,
        "用户 用戶 使用者 客户 客户端 浏览器 ユーザ ユーザー クライアント ブラウザ 利用者",
    ),
];

/// Words that make a service somebody else's.
const FOREIGN: &str =
    "external thirdparty 3rdparty externo externa externe extern externer внешний внешняя внешние";
/// Companies whose name is that of their API, and also part of the name of one's own bot or adapter.
pub const VENDORS: &str = "telegram slack discord whatsapp github gitlab youtube gemini groq deepseek openrouter mistral \
                       claude chatgpt shopify hubspot mapbox";
const MONITORING: &str = "prometheus grafana jaeger zipkin loki promtail alertmanager cadvisor datadog kibana cloudwatch \
                          micrometer actuator adot newrelic elk splunk dynatrace zabbix nagios otel otlp opentelemetry xray appinsights applicationinsights";
/// What may stand beside the name of a monitoring product.
const MONITORS: &str = "monitoring metric log logging trace tracing dashboard collector agent server ui alert alarm stack scrape and via";
/// Words that say nothing about a kind.
const FILLERS: &str = "cluster instance node pod container layer tier pool primary secondary master slave replica standby \
                       read write main shard aws amazon azure gcp google apache v a b c n";

/// Whether a name begins with that of a company whose API others call.
pub fn starts_with_vendor(name: &str) -> bool {
    terms(name)
        .first()
        .is_some_and(|it| is_in(VENDORS, it) || find(PRODUCTS, it) == Some(Kind::External))
}

/// What a name suggests, if anything.
pub fn guess(name: &str) -> Option<Guess> {
    // What is in brackets, or after a colon, only explains the name.
    let kind = name
        .split(['(', '（', '[', ':', '\n'])
        .flat_map(|it| it.split(" - "))
        .take(4)
        .find_map(kind)?;
    let is_plain = kind == Kind::Service;
    Some(Guess::new(kind, if is_plain { String::new() } else { format!("it is called {name}") }))
}

/// Whether a text has one of some space-separated words, in the singular or the plural.
pub fn has_word(text: &str, words: &str) -> bool {
    split(text).iter().any(|word| is_in(words, word))
}

fn is_in(words: &str, word: &str) -> bool {
    // `bus` and `ses` are no plurals, and `redi` is no singular.
    let singular = word.strip_suffix('s').filter(|it| it.len() > 1).unwrap_or(word);
    words.split(' ').any(|it| it == word || it == singular)
}

fn find(table: &Table, word: &str) -> Option<Kind> {
    table.iter().find(|(_, words)| is_in(words, word)).map(|it| it.0)
}

fn is_known(word: &str) -> bool {
    [PRODUCTS, LAST, FIRST].iter().any(|table| find(table, word).is_some())
        || [FOREIGN, VENDORS, MONITORING].iter().any(|words| is_in(words, word))
}

/// The words of a name that matter, with known phrases as one word and without numbers.
fn terms(name: &str) -> Vec<String> {
    let spaced: String =
        name.chars().take(120).map(|c| if c < '\u{2e80}' { c } else { ' ' }).collect();
    let (words, mut terms) = (split(&spaced), Vec::new());
    let mut rest = &words[..];
    while let Some(first) = rest.first() {
        let length = (1..=rest.len().min(3)).rev().find(|it| is_known(&rest[..*it].concat()));
        let term = match length {
            Some(length) => rest[..length].concat(),
            None => first.trim_end_matches(|c: char| c.is_ascii_digit()).into(),
        };
        if !term.is_empty() && !is_in(FILLERS, &term) {
            terms.push(term);
        }
        rest = &rest[length.unwrap_or(1)..];
    }
    terms
}

/// The kind of a noun that may be the end of a compound, such as `ordersdb`.
fn noun(word: &str) -> Option<Kind> {
    const ENDINGS: &str = "db datenbank service svc dienst cache queue gateway";
    let ending = || {
        ENDINGS
            .split(' ')
            .find(|it| word.ends_with(it) && !word.ends_with("nqueue") && word != "dequeue")
    };
    find(PRODUCTS, word).or_else(|| find(LAST, word)).or_else(|| find(LAST, ending()?))
}

fn unspaced(name: &str) -> Option<Kind> {
    let name = name.trim_end_matches(|c: char| c.is_ascii() || !c.is_alphabetic());
    let name =
        ["集群", "层", "層", "クラスタ"].iter().fold(name, |name, it| name.trim_end_matches(it));
    UNSPACED.iter().find(|(_, words)| words.split(' ').any(|it| name.ends_with(it))).map(|it| it.0)
}

fn kind(name: &str) -> Option<Kind> {
    let terms = terms(name);
    let has = |words| terms.iter().any(|it| is_in(words, it));
    if has(MONITORING) && terms.iter().all(|it| is_in(MONITORING, it) || is_in(MONITORS, it)) {
        return Some(Kind::Omitted);
    }
    let is_api = |it: &String| {
        is_in(VENDORS, it) || is_in("api rest graphql llm", it) || it == "bot" && has("api")
    };
    if has(VENDORS) && terms.iter().all(is_api) {
        return Some(Kind::External);
    }
    let product = terms.iter().rev().find_map(|it| find(PRODUCTS, it));
    let first = terms.first().and_then(|it| find(FIRST, it));
    let first = first.filter(|it| *it != Kind::Load || terms.len() == 1);
    // A database server is a database, and the Stripe API is Stripe.
    let last = match &terms[..] {
        [.., before, last] if is_in("server", last) => {
            noun(before).filter(|it| *it != Kind::Load).or(Some(Kind::Service))
        }
        [.., before, last] if is_in("service api engine", last) => {
            let is_same = |it: &Kind| last != "api" || *it == Kind::External;
            find(PRODUCTS, before).filter(is_same).or(Some(Kind::Service))
        }
        [.., last] => noun(last),
        [] => None,
    };
    let kind = match (unspaced(name).or(last), product) {
        (Some(Kind::Load), Some(product))
            if first.is_none()
                && (product.is_passive() || product == Kind::External)
                && terms.last().is_some_and(|it| it != "client") =>
        {
            Some(product)
        }
        (Some(Kind::Broker), Some(_)) if is_in("consumer worker", &terms[0]) => Some(Kind::Service),
        (Some(Kind::Load), Some(_)) => Some(Kind::Service),
        (Some(Kind::Load) | None, _) if first.is_some() => first,
        (Some(Kind::Store), Some(Kind::Cache)) => product,
        (last, _) => last.or(product),
    };
    let is_foreign = has(FOREIGN) || ["第三方", "外部"].iter().any(|it| name.contains(it));
    match kind {
        None | Some(Kind::Service) if is_foreign => Some(Kind::External),
        kind => kind,
    }
}
