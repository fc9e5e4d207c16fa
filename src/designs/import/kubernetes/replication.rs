//! Decides whether the Pods of a database or a broker replicate. Kubernetes only starts copies of a process.

use language::assumptions::Aspect;
use language::keys;

use super::Cluster;
use super::objects::{Object, at};
use super::workloads::{Workload, identify};
use crate::graph::Setting;
use crate::names::is_one_of;
use crate::units::count;
use crate::value::Value;

/// The products whose servers stay independent unless they are configured, and the texts that such settings have.
const SIGNS: [(&str, &str); 2] = [
    (
        "postgres mysql mariadb mssql oracle mongodb",
        "replica replset standby basebackup primary_conninfo repmgr patroni spilo pg_autoctl galera wsrep xtradb \
         xtrabackup server-id master_host hadr",
    ),
    ("rabbitmq nats activemq mosquitto", "cluster peer_discovery erlang_cookie routes"),
];

/// The signs of an agent or a protocol that promotes a standby.
const FAILOVER: &str = "patroni spilo repmgr pg_autoctl galera wsrep xtradb replset";

/// The first of some signs in the texts of a value.
fn find_sign(value: &Value, signs: &'static str) -> Option<&'static str> {
    // Every full host name ends in this way.
    let text = value.text().to_ascii_lowercase().replace("cluster.local", "");
    let mut children = value.items().iter().chain(value.fields().iter().map(|(_, child)| child));
    signs
        .split(' ')
        .find(|sign| text.contains(sign))
        .or_else(|| children.find_map(|child| find_sign(child, signs)))
}

/// The nodes of a Kafka cluster that have a partition, with the note that says why.
pub fn kafka_replicas(brokers: u16, factor: u16) -> (u16, String) {
    let replicas = factor.min(brokers).max(1);
    let limit = if replicas == 2 { ", and in a design two survive no failure" } else { "" };
    (replicas, format!("each partition is on {replicas} of its {brokers} brokers{limit}"))
}

impl<'a> Cluster<'a> {
    /// Reduces each store or broker to the nodes that hold the same data.
    pub fn check_replication(&mut self) {
        for index in 0..self.workloads.len() {
            let workload = &self.workloads[index];
            let Workload { object, main, replicas: pods, component, .. } = *workload;
            let by_scheme = self.graph.components[component].guess.product;
            let product = by_scheme.or(identify(object.name, main).1).unwrap_or_default();
            if pods < 2 || !self.graph.kind(component).is_passive() {
                continue;
            }

            // The number of Pods does not say how many hold the same data.
            let was_stated = self.graph.components[component].stated;
            self.graph.components[component].stated.set(Aspect::Replicas, false);

            let signs = SIGNS.iter().find(|(products, _)| is_one_of(product, products));
            let (replicas, note) = match signs.map(|(_, signs)| self.sign(workload, signs)) {
                Some(Some(sign)) => (
                    pods,
                    format!("guess: its Pods replicate, because their settings have “{sign}”"),
                ),
                Some(None) => {
                    let head = "Nothing configures replication, so each Pod has its own data, and the design has one node";
                    self.remarks.add(head, object.title());
                    (1, format!("guess: its {pods} Pods do not replicate"))
                }
                None if product == "kafka" => {
                    let mut variables = main.get("env").items().iter();
                    let factor = variables.find(|variable| {
                        variable.get("name").text().ends_with("DEFAULT_REPLICATION_FACTOR")
                    });
                    match factor.and_then(|variable| count(variable.get("value"))) {
                        Some(factor) => {
                            self.graph.components[component].stated = was_stated;
                            kafka_replicas(pods, factor)
                        }
                        None => (pods, "guess: its topics are replicated on all brokers".into()),
                    }
                }
                None => continue,
            };
            let fails_over = replicas > 1 && self.sign(workload, FAILOVER).is_some();
            self.workloads[index].replicas = replicas;
            let block = &mut self.graph.components[component];
            if fails_over {
                block.set(keys::PROMOTE, "any");
                // Of two nodes, neither is a majority. Such an agent asks a third party, and MongoDB has none.
                let has_arbiter = replicas == 2 && product == "postgres";
                block.settings.extend(has_arbiter.then(|| Setting::new(keys::ELECTION, "arbiter")));
            }
            block.replicas = block.replicas.map(|all| all.saturating_sub(pods - replicas));
            block.note(note);
        }
    }

    /// A sign in a workload's Pods, or in the ConfigMaps and Secrets that they use.
    fn sign(&self, workload: &Workload<'a>, signs: &'static str) -> Option<&'static str> {
        let volumes = workload.pod("volumes").items().iter();
        let mounted = volumes.flat_map(|volume| {
            [
                ("ConfigMap", at(volume, "configMap.name")),
                ("Secret", at(volume, "secret.secretName")),
            ]
        });
        let sources = workload.main.get("envFrom").items().iter();
        let variables = sources.flat_map(|source| {
            [
                ("ConfigMap", at(source, "configMapRef.name")),
                ("Secret", at(source, "secretRef.name")),
            ]
        });
        let used = mounted.chain(variables).filter_map(|(kind, name)| {
            self.objects.find(kind, name.text(), workload.object.namespace)
        });

        let in_entries = |object: Object| {
            let mut entries =
                ["data", "stringData"].into_iter().flat_map(|field| object.at(field).fields());
            entries.find_map(|(key, value)| {
                let is_public = object.kind == "ConfigMap";
                find_sign(&Value::Scalar(key.clone()), signs)
                    .or_else(|| find_sign(value, signs).filter(|_| is_public))
            })
        };
        find_sign(workload.template.get("spec"), signs)
            .or_else(|| used.filter_map(in_entries).next())
    }
}
