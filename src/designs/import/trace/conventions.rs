//! What the attributes of a span mean, by the old and new semantic conventions of OpenTelemetry, and by the tags of
//! OpenTracing and Zipkin.

use super::naming;
use super::spans::SpanKind;
use crate::kind::Kind;
use crate::names::{is_one_of, split};
use crate::urls::host_of;
use crate::value::Value;

/// Products by kind, as `db.system.name`, `messaging.system` or the name of a peer has them.
const PRODUCTS: [(Kind, &str); 3] = [
    (Kind::Cache, "redis valkey memcached memcache hazelcast geode coherence ehcache"),
    (
        Kind::Store,
        "postgresql postgres mysql mariadb mongodb mongo cassandra dynamodb elasticsearch opensearch sqlite h2 \
         mssql oracle cockroachdb clickhouse couchbase s3 database db",
    ),
    (Kind::Broker, "kafka rabbitmq activemq pulsar nats sqs sns kinesis jms"),
];
/// The first words of statements and commands that change data.
const WRITES: &str = "insert update delete upsert replace merge create drop alter truncate commit save write put \
                      store remove index bulk batch copy set setex setnx psetex mset msetnx getset getdel hset hmset \
                      hsetnx hdel del unlink incr incrby decr decrby hincrby expire pexpire add append cas touch \
                      sadd srem lpush rpush lpop rpop lrem ltrim zadd zrem zincrby xadd publish flushdb";
/// The words that make a write of a longer name, such as `findAndModify` or `BatchWriteItem`.
const WRITING: &str =
    "insert update delete replace modify write save upsert findandmodify putitem updateitem";
/// The attributes with the statement or command that a database gets.
const STATEMENTS: &str =
    "db.query.text db.statement sql.query jdbc.query cassandra.query mongodb.command";
const READS: &str = "select get show";
/// gRPC's statuses for a request that is wrong, or asks for what does not exist, by number and by name.
const GRPC_CLIENT_ERRORS: &str = "3 5 6 7 9 11 16 INVALID_ARGUMENT NOT_FOUND ALREADY_EXISTS PERMISSION_DENIED \
                                  FAILED_PRECONDITION OUT_OF_RANGE UNAUTHENTICATED";

/// The other side of a call or a message.
#[derive(Clone, Default)]
pub struct Peer {
    /// Its kind, if the span has the attributes of a database or a broker.
    pub kind: Option<Kind>,
    /// Whether the kind cannot be another.
    pub is_stated: bool,
    /// Each of these may be empty.
    pub name: String,
    pub host: String,
    pub port: String,
    pub product: String,
    /// `read`, `write`, or the name of an event.
    pub operation: String,
    /// The consumer group.
    pub group: String,
    pub replicas: Option<u16>,
}

impl Peer {
    /// What tells it from others.
    pub fn key(&self) -> String {
        let kind = self.kind.map_or("", Kind::word);
        [kind, &self.name, &self.host, &self.port, &self.product, &self.operation, &self.group]
            .join("\n")
    }
}

/// The kind of the product that a name ends with.
pub fn product_kind(name: &str) -> Option<Kind> {
    let words = split(name);
    let word = words.iter().rfind(|it| !is_one_of(it, "manual master primary cluster"))?;
    PRODUCTS.iter().find(|(_, products)| is_one_of(word, products)).map(|it| it.0)
}

/// Whether a host is known only by its IP address.
pub fn is_address(host: &str) -> bool {
    host.contains(':') || host.bytes().all(|it| it.is_ascii_digit() || it == b'.')
}

/// The beginning of a text, which is enough to name it.
pub fn head(text: &str) -> &str {
    &text[..text.floor_char_boundary(160)]
}

/// The attributes of a span or a resource that have a value.
pub struct Attributes<'a>(Vec<(&'a str, &'a str)>);

impl<'a> Attributes<'a> {
    /// Reads a list of keys and values, with their types or without, or an object.
    pub fn of(all: &'a Value<'a>) -> Attributes<'a> {
        let plain = |mut value: &'a Value<'a>| {
            while let Some((_, inner)) = value.fields().first() {
                value = inner;
            }
            value.text()
        };
        let listed = all.items().iter().map(|it| (it.get("key").text(), plain(it.get("value"))));
        // Zipkin's tag `error` counts even if it is empty.
        let keyed = all.fields().iter().map(|(key, value)| match (&**key, plain(value)) {
            ("error", "") => ("error", "true"),
            pair => pair,
        });
        Attributes(listed.chain(keyed).filter(|it| !it.1.is_empty()).collect())
    }

    /// Adds Zipkin's remote endpoint.
    pub fn add_endpoint(&mut self, endpoint: &'a Value<'a>) {
        let keys = [("peer.service", "serviceName"), ("peer.ipv4", "ipv4"), ("peer.ipv6", "ipv6")];
        let values = keys.map(|(key, field)| (key, endpoint.get(field).text()));
        self.0.extend(values.into_iter().filter(|it| !it.1.is_empty()));
    }

    pub fn keys(&self) -> impl Iterator<Item = &'a str> {
        self.0.iter().map(|(key, _)| *key)
    }

    /// The value of the first of some keys that has one.
    pub fn get(&self, keys: &str) -> &'a str {
        let find = |key| self.0.iter().find(|it| it.0 == key);
        keys.split(' ').find_map(find).map_or("", |it| it.1)
    }

    /// The kind that an attribute names.
    pub fn stated_kind(&self, key: &str) -> Option<Kind> {
        let word = self.get(key);
        Kind::ALL.iter().copied().find(|it| it.word() == word)
    }

    /// Whether a span with this status code failed.
    ///
    /// OpenTelemetry marks a 4xx as an error of the client's span, but not of the server's. Taken literally, a service
    /// that passes on a 404 would seem to tolerate a failure. So the response decides for both sides: a client's
    /// mistake was served, and a timeout or a rejection under load was not.
    pub fn has_failed(&self, code: &str) -> bool {
        let grpc = self.get("rpc.grpc.status_code rpc.response.status_code");
        match self.get("http.response.status_code http.status_code").parse::<u16>() {
            Ok(408 | 429 | 500..=599) => true,
            Ok(400..=499) => false,
            _ if is_one_of(grpc, GRPC_CLIENT_ERRORS) => false,
            _ => {
                is_one_of(grpc, "8 RESOURCE_EXHAUSTED")
                    || code == "2"
                    || code.to_uppercase().ends_with("ERROR")
                    || self.get("otel.status_code") == "ERROR"
                    || !matches!(self.get("error"), "" | "false" | "False" | "0")
            }
        }
    }

    /// The probability with which the trace was sampled, in parts per million; 0 if it is unknown.
    pub fn sampled(&self, trace_state: &str) -> u32 {
        let own = trace_state.split(',').find_map(|it| it.trim().strip_prefix("ot="));
        if let Some(threshold) =
            own.and_then(|it| it.split(';').find_map(|it| it.strip_prefix("th:")))
        {
            let digits: String = threshold.chars().chain(['0'; 8]).take(8).collect();
            let rejected = u32::from_str_radix(&digits, 16).map_or(0, u64::from);
            return 1_000_000 - ((rejected * 1_000_000) >> 32) as u32;
        }
        let is_random = self.get("sampler.type") == "probabilistic";
        let ratio = self.get(if is_random { "sampler.param" } else { "faultline.sampling.ratio" });
        let digits = ratio.strip_prefix("0.").unwrap_or_default().chars().chain(['0'; 6]);
        digits.take(6).collect::<String>().parse().unwrap_or(0)
    }

    fn database(&self) -> &'a str {
        match self.get("db.system.name db.system db.type") {
            "" if !self.get("cassandra.query").is_empty() => "cassandra",
            "" if !self.get("mongodb.command").is_empty() => "mongodb",
            "" if !self.get(STATEMENTS).is_empty() => "database",
            system => system,
        }
    }

    /// Whether they say that the span is another attempt of an earlier call.
    pub fn is_repeat(&self) -> bool {
        !matches!(self.get("http.request.resend_count http.resend_count"), "" | "0")
            || !matches!(self.get("faultline.attempt"), "" | "1")
    }

    /// The kind that they suggest for a span that states none, neither in its field `kind` nor in a tag.
    pub fn implied_kind(&self, field: &str, name: &str) -> Option<SpanKind> {
        if !matches!(field, "" | "0" | "SPAN_KIND_UNSPECIFIED") || !self.get("span.kind").is_empty()
        {
            return None;
        }
        if !self.get("messaging.system").is_empty() {
            return Some(self.kind("client", name));
        }
        let is_http = self.get("url.full http.url").contains("://")
            || !self.get("http.response.status_code http.status_code").is_empty();
        // The inner spans of an ASGI server have the status of its own response.
        let is_call = is_http && self.get("http.route asgi.event.type type").is_empty();
        let has_peer = is_call || !self.get("service.peer.name peer.service").is_empty();
        has_peer.then_some(SpanKind::Client)
    }

    /// The kind of a span with this field `kind`.
    pub fn kind(&self, field: &str, name: &str) -> SpanKind {
        let word = if field.is_empty() { self.get("span.kind") } else { field }.to_lowercase();
        let kind = match word.trim_start_matches("span_kind_") {
            "2" | "server" => return SpanKind::Server,
            "3" | "client" => SpanKind::Client,
            "4" | "producer" => SpanKind::Producer,
            "5" | "consumer" => SpanKind::Consumer,
            _ if !self.database().is_empty() => return SpanKind::Client,
            _ => return SpanKind::Internal,
        };
        if kind == SpanKind::Client && self.get("messaging.system").is_empty() {
            return kind;
        }
        let operation =
            self.get("messaging.operation.type messaging.operation messaging.operation.name");
        let words = split(if operation.is_empty() { head(name) } else { operation });
        let has = |list| words.iter().any(|it| is_one_of(it, list));
        match kind {
            SpanKind::Producer if operation == "create" => SpanKind::Internal,
            SpanKind::Producer => kind,
            _ if has("process deliver consume") => SpanKind::Consumer,
            _ if has("receive poll") => SpanKind::Receiver,
            SpanKind::Client if has("publish send produce emit enqueue") => SpanKind::Producer,
            SpanKind::Client => SpanKind::Internal,
            _ if is_one_of(operation, "settle ack nack commit") => SpanKind::Internal,
            _ => kind,
        }
    }

    /// What they say about the other side of a span.
    pub fn peer(&self, span: &str, kind: SpanKind) -> Peer {
        if matches!(kind, SpanKind::Internal | SpanKind::Server) {
            return Peer { operation: self.access(span).into(), ..Peer::default() };
        }
        let host = host_of(self.get(
            "server.address net.peer.name peer.hostname http.host url.full http.url peer.address \
             network.peer.address net.sock.peer.addr net.peer.ip peer.ipv4 peer.ipv6",
        ));
        let mut peer = Peer {
            kind: self.stated_kind("faultline.peer.kind"),
            is_stated: true,
            name: naming::peer(self.get("service.peer.name peer.service")),
            host: head(&host).to_lowercase(),
            replicas: self.get("faultline.peer.replicas").parse().ok(),
            ..Peer::default()
        };
        let mut fallback = self.get("rpc.service").rsplit('.').next().unwrap_or_default();
        if fallback.is_empty() && peer.host.is_empty() {
            fallback = self.get("gen_ai.provider.name gen_ai.system");
        }
        if kind != SpanKind::Client {
            let event = self.get(
                "messaging.destination.template messaging.destination.name messaging.destination \
                 messaging.source.name message_bus.destination kafka.topic jms.queue jms.topic \
                 rabbit.routing_key rabbit.queue",
            );
            let is_temporary =
                self.get("messaging.destination.temporary messaging.temp_destination") == "true";
            let verbs = "publish send emit enqueue receive process consume produce deliver poll next on message";
            let mut words = naming::words(span, "");
            words.retain(|it| !is_one_of(it, verbs));
            let event = naming::destination(event);
            peer.operation = match event.as_str() {
                _ if is_temporary => "reply".into(),
                "" if words.is_empty() => "message".into(),
                "" => words.join(" "),
                _ => event,
            };
            let groups = "messaging.consumer.group.name messaging.kafka.consumer.group messaging.kafka.consumer_group";
            peer.group = naming::destination(self.get(groups));
            peer.product = head(self.get("messaging.system")).into();
            (peer.kind, fallback) = (Some(Kind::Broker), "");
        } else {
            peer.operation = self.access(span).into();
            peer.product = head(self.database()).to_lowercase();
        }
        if kind == SpanKind::Client && !peer.product.is_empty() {
            // Redis may as well be the only home of its data.
            let is_cache = product_kind(&peer.product) == Some(Kind::Cache);
            peer.is_stated = peer.kind.is_some() || !is_cache;
            peer.kind.get_or_insert(if is_cache { Kind::Cache } else { Kind::Store });
            let port = self.get("server.port net.peer.port network.peer.port peer.port");
            peer.port = port.parse::<u16>().map(|port| port.to_string()).unwrap_or_default();
            let database = self.get("db.namespace db.name db.instance").split('|').next();
            fallback = database.filter(|it| !is_cache && !it.contains(['/', ':'])).unwrap_or("");
        }
        if peer.name.is_empty()
            && (peer.kind.is_some() || is_address(&peer.host))
            && !is_address(fallback)
        {
            peer.name = naming::peer(fallback);
        }
        peer
    }

    /// Whether a span would be a `read` or a `write` of a store.
    fn access(&self, span: &str) -> &'static str {
        let text = match self.get("db.operation.name db.operation") {
            "" => self.get(STATEMENTS),
            operation => operation,
        };
        // A statement's data may have any words, but the name of a command is short.
        let (is_name, text) =
            if text.is_empty() { (true, span) } else { (!text.contains(' '), text) };
        let mut words = split(head(text));
        if words.len() > 1 && (product_kind(&words[0]).is_some() || words[0] == "sql") {
            words.remove(0);
        }
        let first = words.first().map_or("", String::as_str);
        let has = |list| {
            words
                .iter()
                .take(if is_name || first == "with" { 40 } else { 3 })
                .any(|it| is_one_of(it, list))
        };
        let begins = is_one_of(first, WRITES) && !(first == "batch" && has(READS));
        if begins || !is_one_of(first, READS) && has(WRITING) { "write" } else { "read" }
    }
}
