//! Reads Kubernetes manifests, with the routes and policies of Istio and the Gateway API.
//!
//! `workloads` and `operators` make the components, and `hosts` knows the names under which they are called. `pods`,
//! `zones`, `survival` and `replication` give them their settings, and `calls` adds an arrow for each address.
//!
//! `routes` reads all kinds of route into rules. `gateways` applies them to requests from outside, and `mesh` to calls
//! within the cluster. Both ask `branches` where a caller's requests go, which takes the blocks from `versions` and
//! the settings from `policies` and `destinations`. `audit` names every field that none of them reads.
//!
//! | In the manifests | In the design |
//! |---|---|
//! | Deployment, StatefulSet, DaemonSet, ReplicaSet, Pod, Argo Rollout, Knative Service | a block with its replicas, of the kind of its main container; the versions behind one Service are one block |
//! | Several Pods of PostgreSQL, MySQL, MongoDB, RabbitMQ and the like | one node, unless their image or settings mention replication |
//! | Several Pods of Kafka; Strimzi's Kafka, KafkaNodePool and KafkaTopic | a broker with as many replicas as the replication factor |
//! | CloudNativePG's Cluster | a store with automatic failover, and `mode` from its synchronous standbys; its Services and its Secret `NAME-app` are its addresses |
//! | CronJob; Job | a service that runs at the schedule's mean interval, at least daily; left out |
//! | A DaemonSet that mounts files of its machine and has no port | left out as an agent |
//! | An internal backend or API that nothing calls | a guessed call from the only frontend, if that calls nothing else |
//! | An address in `env`, arguments, a ConfigMap or a Secret | a call; an undeclared host is a guessed block, unless only a Secret names it, or a route offers the system under it |
//! | HorizontalPodAutoscaler | `autoscale` by CPU and `cooldown`, by default 80 % and 5 min |
//! | Readiness and startup probes | `start` from the initial delay; `check`, `check-timeout`, `fall` and `rise`; `no-readiness` without a probe |
//! | `sleep` in `preStop`, the grace period | `drain` |
//! | `maxSurge`, `maxUnavailable` | `batch` and `unavailable`; without a surge, `rollout=replace` |
//! | Spread or anti-affinity by zone, zone selectors | a region with three zones or more, and `zone` |

mod audit;
mod branches;
mod calls;
mod destinations;
mod gateways;
mod grants;
mod hosts;
mod mesh;
mod objects;
mod operators;
mod pods;
mod policies;
mod ports;
mod replication;
mod routes;
mod survival;
mod versions;
mod workloads;
mod zones;

use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};

use crate::Context;
use crate::graph::Graph;
use crate::source::Document;
use objects::{Object, Objects};

const UNMODELLED: &str = "Not modelled, so add these by hand if they matter";

/// Whether a text looks like a manifest in YAML or JSON, a template of one, or a kustomization.
pub fn recognises(text: &str) -> bool {
    let start = text.trim_start();
    if start.starts_with(['{', '[']) && !start.starts_with("{{") {
        return text.contains("\"apiVersion\"") && text.contains("\"kind\"");
    }
    // The keys of an object stand at the margin of its document.
    let indent = |line: &str| line.len() - line.trim_start().len();
    let is_content = |line: &&str| line.trim_start().starts_with(|c: char| c.is_alphabetic());
    let margin = text.lines().filter(is_content).map(indent).min().unwrap_or(0);
    let has = |key: &str| {
        let mut lines = text.lines().filter(|line| indent(line) <= margin);
        lines.any(|line| line.trim_start_matches([' ', '"']).starts_with(key))
    };
    has("apiVersion") && has("kind")
        || has("resources:") && !has("services:") && text.contains("- ") && text.contains(".yaml")
}

/// What a file of manifests has.
pub struct Contents {
    /// The names of its workloads.
    pub workloads: BTreeSet<String>,
    /// Whether none of them has an image.
    pub is_patch: bool,
    /// Whether it only configures a tool, as a file of Skaffold or kind does.
    pub is_foreign: bool,
}

/// The error is a sentence.
pub fn contents(text: &str) -> Result<Contents, String> {
    const TOOLS: [&str; 5] = ["skaffold", "kind.", "k3d.io", "eksctl.io", "backstage.io"];
    let documents = [Document { text: text.into(), ..Document::default() }];
    let (indented, mut remarks) = ([OnceCell::new()], Remarks::default());
    let values = objects::parse(&documents, &indented, &mut remarks)?;
    let objects = Objects::of(&values, &mut remarks)?;

    let mut apis = values.iter().map(|value| value.get("apiVersion").text());
    Ok(Contents {
        workloads: objects.of_kinds(objects::WORKLOADS).map(|object| object.name.into()).collect(),
        is_patch: !objects.of_kinds(objects::WORKLOADS).any(|object| object.has_image()),
        is_foreign: objects.is_empty()
            || apis.all(|api| TOOLS.iter().any(|tool| api.starts_with(tool))),
    })
}

/// The graph of all manifests. The error is a sentence.
pub fn read(documents: &[Document], _: Context) -> Result<Graph, String> {
    let mut remarks = Remarks::default();
    let indented = vec![OnceCell::new(); documents.len()];
    let values = objects::parse(documents, &indented, &mut remarks)?;
    let objects = Objects::of(&values, &mut remarks)?;
    let mut cluster = Cluster {
        objects: &objects,
        graph: Graph::default(),
        workloads: Vec::new(),
        hosts: hosts::Hosts::default(),
        operated: Vec::new(),
        calls: Vec::new(),
        destinations: Vec::new(),
        remarks,
    };
    cluster.add_workloads()?;
    cluster.add_service_entries();
    cluster.identify_by_schemes();
    cluster.set_pods();
    cluster.check_replication();
    cluster.set_zones();

    let routes = cluster.routes();
    let gateways = cluster.add_gateways(&routes);
    cluster.add_calls()?;
    cluster.direct_reads();
    cluster.find_destinations();
    cluster.connect_mesh(&routes, &gateways);
    cluster.connect_gateways(&gateways, &routes);
    cluster.settle_versions(&routes);
    cluster.connect_frontend();
    cluster.read_probes_and_volumes();

    cluster.remark_on_uncalled();
    cluster.remark_on_unused_destinations();
    cluster.check_grants();
    cluster.audit();
    crate::container::join_clusters(&mut cluster.graph);
    let Cluster { mut graph, remarks, .. } = cluster;
    if graph.components.is_empty() {
        return Err(format!(
            "The manifests have no workload, such as a Deployment{}; import them together with the files that do",
            objects.summary()
        ));
    }
    for (head, items) in remarks.lists {
        graph.list(head, items);
    }
    Ok(graph)
}

/// The manifests, and what has been made of them so far.
struct Cluster<'a> {
    objects: &'a Objects<'a>,
    graph: Graph,
    workloads: Vec<workloads::Workload<'a>>,
    hosts: hosts::Hosts<'a>,
    operated: Vec<operators::Operated>,
    calls: Vec<mesh::Call<'a>>,
    destinations: Vec<destinations::Destination<'a>>,
    remarks: Remarks,
}

/// Remarks, each with all the names that it is about.
#[derive(Default)]
struct Remarks {
    lists: Vec<(&'static str, Vec<String>)>,
    known: BTreeMap<&'static str, BTreeSet<String>>,
}

impl Remarks {
    /// Names a part of an object that the design lacks.
    fn unmodelled(&mut self, part: &str, object: &Object) {
        self.add(UNMODELLED, format!("{part} in {}", object.title()));
    }

    fn add(&mut self, head: &'static str, item: impl Into<String>) {
        let item = crate::names::one_line(&item.into(), crate::print::MAX_COMMENT);
        if self.known.entry(head).or_default().insert(item.clone()) {
            match self.lists.iter_mut().find(|it| it.0 == head) {
                Some((_, items)) => items.push(item),
                None => self.lists.push((head, vec![item])),
            }
        }
    }
}
