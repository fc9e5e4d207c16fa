//! Takes back the numbers of replicas that another deployment of the same system exceeds.
//!
//! One replica in a base or in a Compose file is no single point of failure if an overlay or a chart has three.

use language::assumptions::Aspect;

use crate::graph::Graph;
use crate::names::{is_one_of, key, split};
use crate::place::cited;
use crate::source::text_of;
use crate::value::Value;
use crate::{File, yaml};

/// The keys for a number of replicas in Compose files, manifests, kustomizations and the values of charts.
const COUNTS: &str = "replicas replicaCount minReplicas instances scale";
/// The keys between the name of a workload and that number.
const LEVELS: &str = "spec deploy deployment autoscaling hpa";

/// A number of replicas in a file. Without a name, it may be that of any service.
struct Claim {
    name: String,
    replicas: u16,
}

pub fn doubt_replicas(graph: &mut Graph, alternatives: &[File]) {
    for file in alternatives {
        let text = text_of(&file.text);
        let name = cited(&file.name, &graph.folder);
        let mut claims = Vec::new();
        for document in yaml::documents(&file.name, &text).unwrap_or_default() {
            collect(&document, "", &mut claims);
        }

        for component in &mut graph.components {
            let (own, is_service) = (key(&component.title()), component.guess.kind.is_service());
            let is_about = |name: &str| {
                let other = key(name);
                name.is_empty() && is_service
                    || other.contains(&own)
                    || split(&component.title()).contains(&other)
            };
            let exceeds = |claim: &&Claim| {
                claim.replicas > component.replicas.unwrap_or(1) && is_about(&claim.name)
            };
            if component.stated.has(Aspect::Replicas)
                && let Some(claim) = claims.iter().find(exceeds)
            {
                component.stated.set(Aspect::Replicas, false);
                component.note(format!("{name} has {} replicas", claim.replicas));
            }
        }
    }
}

fn collect(value: &Value, outer: &str, claims: &mut Vec<Claim>) {
    let owners = [value.get("scaleTargetRef"), value.get("target"), value.get("metadata")];
    let mut names = owners.into_iter().chain([value]).map(|owner| owner.get("name").text());
    let name = names.find(|name| !name.is_empty()).unwrap_or(outer);

    for item in value.items() {
        collect(item, name, claims);
    }
    for (key, child) in value.fields() {
        let is_count = is_one_of(key, COUNTS)
            || key == "count" && outer == "replicas"
            || key == "value" && value.get("path").text() == "/spec/replicas";
        match child.text().parse() {
            Ok(replicas) if is_count => claims.push(Claim { name: name.into(), replicas }),
            // A kustomization can have a patch as a text.
            _ if key == "patch" && outer.starts_with("patches") => {
                yaml::read(child.text()).iter().for_each(|patch| {
                    collect(patch, if name == outer { "" } else { name }, claims)
                });
            }
            _ => collect(child, if is_one_of(key, LEVELS) { name } else { key }, claims),
        }
    }
}
