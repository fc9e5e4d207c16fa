//! Reads the clusters that operators run: PostgreSQL by CloudNativePG, and Kafka by Strimzi.
//!
//! Their Pods, Services and Secrets are in no file, because the operator makes them.

use language::assumptions::Aspect;
use language::keys;
use language::quantity::{Delay, Span};

use super::hosts::{Host, HostId};
use super::mesh::Call;
use super::objects::{Object, Objects, is_same_namespace};
use super::replication::kafka_replicas;
use super::{Cluster, UNMODELLED};
use crate::graph::Component;
use crate::kind::{Guess, Kind};
use crate::roles::MAX_PARTITIONS;
use crate::units::{count, positive};
use crate::value::Value;

/// A block that an operator runs.
pub struct Operated {
    pub component: usize,
    /// Its hosts that take no writes.
    read_only: Vec<HostId>,
    poolers: Vec<HostId>,
}

/// The value of a key that has the address of the primary, in a Secret that CloudNativePG makes for a cluster.
pub fn generated_address(
    objects: &Objects,
    secret: &str,
    namespace: &str,
    key: &str,
) -> Option<String> {
    let name = secret.strip_suffix("-app").or(secret.strip_suffix("-superuser"))?;
    objects
        .of_kinds("CnpgCluster")
        .find(|cluster| cluster.name == name && is_same_namespace(cluster.namespace, namespace))?;
    Some(match key {
        "host" | "hostname" => format!("{name}-rw"),
        _ if key.ends_with("uri") => format!("postgresql://{name}-rw:5432"),
        _ => String::new(),
    })
}

impl<'a> Cluster<'a> {
    /// Adds the clusters of operators, with their hosts.
    pub fn add_operated(&mut self) {
        let objects = self.objects;
        objects.of_kinds("CnpgCluster").for_each(|cluster| self.add_postgres(&cluster));
        objects.of_kinds("StrimziKafka").for_each(|cluster| self.add_kafka(&cluster));

        for part in objects.of_kinds("CnpgPooler StrimziKafkaNodePool StrimziKafkaTopic") {
            let kind = if part.kind == "CnpgPooler" { "CnpgCluster" } else { "StrimziKafka" };
            if objects.find(kind, cluster_of(&part), part.namespace).is_none() {
                self.remarks.add("Left out, because no file has their cluster", part.title());
            }
        }
    }

    /// The objects of a kind that belong to a cluster.
    fn parts(&self, cluster: &Object, kind: &'static str) -> Vec<Object<'a>> {
        let is_own = |part: &Object| {
            cluster_of(part) == cluster.name && is_same_namespace(part.namespace, cluster.namespace)
        };
        self.objects.of_kinds(kind).filter(is_own).collect()
    }

    fn add_product(&mut self, cluster: &Object<'a>, product: &str, kind: Kind, why: &str) -> usize {
        let component = self.add(cluster.name, cluster.namespace, Guess::stated(kind, why));
        self.graph.components[component].aliases.push(product.into());
        component
    }

    fn add_name(&mut self, name: &str, cluster: &Object<'a>, component: usize) -> HostId {
        self.graph.components[component].aliases.push(name.into());
        self.hosts.add(name, Host::new(cluster.namespace, component))
    }

    fn add_postgres(&mut self, cluster: &Object<'a>) {
        let component =
            self.add_product(cluster, "postgres", Kind::Store, "a cluster of CloudNativePG");
        let [_, standbys, any] = ["rw", "ro", "r"]
            .map(|suffix| self.add_name(&format!("{}-{suffix}", cluster.name), cluster, component));
        let mut read_only = vec![standbys, any];
        let mut poolers = Vec::new();
        for pooler in self.parts(cluster, "CnpgPooler") {
            let host = self.add_name(pooler.name, cluster, component);
            poolers.push(host);
            read_only.extend(matches!(pooler.at("spec.type").text(), "ro" | "r").then_some(host));
            self.remarks.add(UNMODELLED, format!("the Pods and pools of {}", pooler.title()));
        }
        self.operated.push(Operated { component, read_only, poolers });

        let block = &mut self.graph.components[component];
        let instances = positive(cluster.at("spec.instances")).unwrap_or(1);
        block.replicas = Some(instances);
        block.places.set(keys::REPLICAS, cluster.at("spec.instances").place());
        let limit = cluster.at("spec.postgresql.parameters.max_connections");
        let connections = positive(limit);
        connections.iter().for_each(|most| block.state(keys::MAX_CONNECTIONS, most, limit.place()));
        block.stated.set(Aspect::Replicas, true);
        block.stated.set(Aspect::Failover, true);
        block.stated.set(Aspect::Workers, connections.is_some());
        if instances > 1 {
            replicate(cluster, instances, block);
        }
    }

    fn add_kafka(&mut self, cluster: &Object<'a>) {
        let component =
            self.add_product(cluster, "kafka", Kind::Broker, "a Kafka cluster of Strimzi");
        for suffix in ["bootstrap", "brokers"] {
            self.add_name(&format!("{}-kafka-{suffix}", cluster.name), cluster, component);
        }
        self.operated.push(Operated { component, read_only: Vec::new(), poolers: Vec::new() });

        // Node pools replace the cluster's own number of brokers.
        let pools = self.parts(cluster, "StrimziKafkaNodePool");
        let pools = pools.iter().filter(|pool| {
            pool.at("spec.roles").items().iter().any(|role| role.text() == "broker")
        });
        let pooled =
            pools.filter_map(|pool| count(pool.at("spec.replicas"))).reduce(u16::saturating_add);
        let brokers = pooled.or(count(cluster.at("spec.kafka.replicas")));

        // A design's broker has one number for all topics, so the weakest counts.
        let topics = self.parts(cluster, "StrimziKafkaTopic");
        let least = |path: &str, default_key: &str, fallback: Option<u16>| {
            let default = count(cluster.at("spec.kafka.config").get(default_key)).or(fallback);
            topics.iter().filter_map(|topic| count(topic.at(path)).or(default)).min().or(default)
        };
        let factor = least("spec.replicas", "default.replication.factor", Some(1)).unwrap_or(1);
        let partitions = least("spec.partitions", "num.partitions", None);
        let differ = |path| topics.iter().any(|topic| topic.at(path) != topics[0].at(path));
        if differ("spec.replicas") || differ("spec.partitions") {
            let head = "Their topics differ, and the fewest replicas and partitions count";
            self.remarks.add(head, cluster.title());
        }

        let block = &mut self.graph.components[component];
        let (replicas, note) = match brokers {
            Some(brokers) => kafka_replicas(brokers, factor),
            None => (
                factor.max(1),
                "guess: as many brokers as replicas, because no file has its node pools".into(),
            ),
        };
        block.replicas = Some(replicas);
        block.stated.set(Aspect::Replicas, brokers.is_some());
        block.stated.set(Aspect::Workers, partitions.is_some());
        block.note(note);
        if let Some(number) = partitions {
            block.set(keys::PARTITIONS, number.clamp(1, MAX_PARTITIONS));
        }
        let stated = topics.iter().map(|topic| topic.at("spec.partitions"));
        let mut stated = stated.chain([cluster.at("spec.kafka.config").get("num.partitions")]);
        let fewest = stated.find(|number| count(number) == partitions);
        block.places.set(keys::PARTITIONS, fewest.map(Value::place).unwrap_or_default());
        if partitions > Some(MAX_PARTITIONS) {
            block.note(format!("the design has only {MAX_PARTITIONS} of its partitions"));
        }
    }

    /// A workload that has only the addresses of standbys only reads, and the pools of one with that of a Pooler end there.
    pub fn direct_reads(&mut self) {
        for Operated { component, read_only, poolers } in &self.operated {
            let calls = self.calls.iter().filter(|call| call.backend.host.component == *component);
            for call in calls.clone().filter(|call| poolers.contains(&call.backend.host.id)) {
                let caller = &mut self.graph.components[self.workloads[call.workload].component];
                caller.program.iter_mut().for_each(|program| program.has_unmodelled_pooler = true);
            }
            let (reads, writes): (Vec<_>, Vec<_>) =
                calls.partition(|call| read_only.contains(&call.backend.host.id));
            let is_among = |calls: &[&Call], block| {
                calls.iter().any(|call| self.workloads[call.workload].component == block)
            };
            for arrow in self.graph.arrows.iter_mut().filter(|arrow| arrow.to == *component) {
                if is_among(&reads, arrow.from) && !is_among(&writes, arrow.from) {
                    arrow.label = "read".into();
                }
            }

            let store = &mut self.graph.components[*component];
            if !reads.is_empty() && store.replicas > Some(1) {
                store.set(keys::READS, "any");
                store.note("guess: all instances serve all reads");
            }
        }
    }
}

/// The name of the cluster of a Pooler, a KafkaNodePool or a KafkaTopic.
fn cluster_of<'a>(part: &Object<'a>) -> &'a str {
    match part.kind {
        "CnpgPooler" => part.at("spec.cluster.name").text(),
        _ => part.at("metadata.labels").get("strimzi.io/cluster").text(),
    }
}

/// Replication is asynchronous unless a number of standbys is stated. The operator decides on a failover, as an
/// arbiter does.
fn replicate(cluster: &Object, instances: u16, store: &mut Component) {
    let synchronous = cluster.at("spec.postgresql.synchronous");
    let stated = count(synchronous.get("number"));
    let standbys = stated.or(count(cluster.at("spec.maxSyncReplicas"))).unwrap_or(0);
    store.set(keys::PROMOTE, "any");

    if standbys > 0 && standbys + 1 < instances {
        store.set(keys::MODE, "majority");
        if standbys != instances / 2 {
            store.stated.set(Aspect::Failover, false);
            store.note(format!("guess: a majority stands for its {standbys} synchronous standbys"));
        }
        return;
    }
    store.set(keys::ELECTION, "arbiter");
    store.note("the arbiter stands for the operator");
    if standbys > 0 {
        store.set(keys::MODE, "sync");
        // Writes then block while a standby is down.
        if stated.is_some() && synchronous.get("dataDurability").text() != "preferred" {
            store.set(keys::SYNC_TIMEOUT, Span(Delay::LONGEST));
        }
    }
}
