//! Names the attributes of spans and resources that the design lacks. An attribute is named unless it is known to be
//! read, or only to describe something, so one that the conventions add later is named too.

use std::collections::BTreeSet;

use crate::graph::Graph;
use crate::names::one_line;

/// The attributes and namespaces that are read, or that have no effect on traffic.
const KNOWN: &str = "faultline otel telemetry opencensus jaeger zipkin internal sampler span component error exception \
    code thread process os host hostname ip client-uuid container k8s cloud deployment service browser device \
    webengine user enduser session user_agent url client server source destination network net peer tls http rpc \
    graphql asgi express next mvc type db sql jdbc cassandra.query mongodb gen_ai messaging.system messaging.operation \
    messaging.destination messaging.destination_kind messaging.source messaging.temp_destination messaging.message \
    messaging.message_id messaging.client messaging.client_id messaging.batch.message_count messaging.consumer \
    messaging.kafka.consumer messaging.kafka.consumer_group messaging.kafka.offset messaging.kafka.message.offset \
    message_bus kafka.topic jms rabbit";
/// Parts of the keys that affect traffic even within those namespaces.
const TRAFFIC: &str = "timeout deadline retry retries redeliver partition consistency speculative subscription pool \
                       priority limit db.operation.batch";
/// The most different keys that are looked at, and the most that are named.
const MAX_KEYS: usize = 2_000;
const MAX_NAMED: usize = 20;

/// The keys of the attributes in a trace.
#[derive(Default)]
pub struct Keys(BTreeSet<String>);

impl Keys {
    pub fn add<'a>(&mut self, keys: impl Iterator<Item = &'a str>) {
        for key in keys {
            if self.0.len() < MAX_KEYS && !self.0.contains(key) {
                self.0.insert(key.into());
            }
        }
    }

    /// Adds one remark, which begins with the keys that matter most likely.
    pub fn remark(&self, graph: &mut Graph) {
        let (likely, others): (Vec<_>, Vec<_>) = self.0.iter().partition(|key| {
            !is_within(key, "faultline") && TRAFFIC.split(' ').any(|part| key.contains(part))
        });
        let unknown =
            others.into_iter().filter(|key| !KNOWN.split(' ').any(|known| is_within(key, known)));

        let keys = likely.into_iter().chain(unknown);
        let mut named: Vec<String> =
            keys.map(|key| one_line(key, language::limits::NAME)).collect();
        if named.len() > MAX_NAMED {
            named.truncate(MAX_NAMED);
            named.push("and more".into());
        }
        graph.list("These attributes may affect traffic, but are not modelled", named);
    }
}

fn is_within(key: &str, namespace: &str) -> bool {
    key.strip_prefix(namespace).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
}
