//! Places blocks in zones, if any workload says something about zones.

use std::collections::BTreeSet;

use language::assumptions::Aspect;
use language::keys;
use language::limits::ZONES;

use super::Cluster;
use super::objects::at;
use super::workloads::Workload;
use crate::gather::Gather;
use crate::kind::Kind;
use crate::names::{MAX_REGION, name, zone_name};
use crate::value::Value;

/// The number of zones if the manifests name fewer.
const DEFAULT_ZONES: u16 = 3;

fn is_zone(key: &str) -> bool {
    key == "zone" || key.ends_with("/zone")
}

/// Whether a workload asks for its Pods to be in different zones.
fn is_spread(workload: &Workload) -> bool {
    let apart =
        workload.pod("affinity.podAntiAffinity").fields().iter().flat_map(|it| it.1.items());
    let terms = apart.flat_map(|it| [it, it.get("podAffinityTerm")]);
    let mut all = terms.chain(workload.pod("topologySpreadConstraints").items());
    all.any(|it| is_zone(it.get("topologyKey").text()))
}

/// The zones to which a workload is confined.
fn pinned<'a>(workload: &Workload<'a>) -> BTreeSet<&'a str> {
    let selected = workload.pod("nodeSelector").fields().iter().filter(|it| is_zone(&it.0));
    let required =
        workload.pod("affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution");
    let terms = at(required, "nodeSelectorTerms").items().iter();
    let listed = terms
        .flat_map(|it| it.get("matchExpressions").items())
        .filter(|it| is_zone(it.get("key").text()) && it.get("operator").text() == "In")
        .flat_map(|it| it.get("values").items());
    selected.map(|it| &it.1).chain(listed).map(Value::text).filter(|it| !it.is_empty()).gather()
}

/// The region and the number of a zone such as `eu-west-1a`, `us-central1-b` or `eastus-2`.
fn parts(zone: &str) -> Option<(&str, u16)> {
    let region = zone.get(..zone.len().checked_sub(1)?)?;
    let number = match *zone.as_bytes().last()? {
        letter @ b'a'..=b'f' => letter - b'a',
        digit @ b'1'..=b'6' => digit - b'1',
        _ => return None,
    };
    let is_apart = region.ends_with(|c: char| c == '-' || c.is_ascii_digit());
    is_apart.then(|| (region.trim_end_matches('-'), number.into()))
}

impl Cluster<'_> {
    pub fn set_zones(&mut self) {
        let pins: Vec<BTreeSet<&str>> = self.workloads.iter().map(pinned).collect();
        let named: Vec<&str> =
            pins.iter().flatten().copied().gather::<BTreeSet<_>>().into_iter().collect();
        let is_any_spread = self.workloads.iter().any(is_spread);
        if named.is_empty() && !is_any_spread {
            return;
        }
        let stem = named.first().and_then(|it| parts(it)).map(|it| it.0);
        let stem =
            stem.filter(|stem| named.iter().all(|it| parts(it).is_some_and(|it| it.0 == *stem)));
        let region = stem
            .and_then(|it| name(it.get(..it.len().min(MAX_REGION))?))
            .unwrap_or("cluster".into());
        let number = |zone: &str| match stem.and(parts(zone)) {
            Some((_, number)) => number,
            None => (named.binary_search(&zone).unwrap_or(0) % usize::from(ZONES)) as u16,
        };
        let renamed = |zone: &str| zone_name(&region, number(zone) as u8);
        let mut places: Vec<Option<Vec<String>>> =
            vec![Some(Vec::new()); self.graph.components.len()];
        for (workload, pins) in self.workloads.iter().zip(&pins) {
            let place = &mut places[workload.component];
            match place {
                Some(zones) if !pins.is_empty() => zones.extend(pins.iter().map(|it| renamed(it))),
                _ => *place = None,
            }
            let component = &mut self.graph.components[workload.component];
            let is_free =
                pins.is_empty() && !is_spread(workload) && workload.object.kind != "DaemonSet";
            if !pins.is_empty() {
                let [affinity, selector] = ["affinity.nodeAffinity", "nodeSelector"]
                    .map(|path| workload.pod(path).place());
                component.places.set(keys::ZONE, affinity.or(selector));
            }
            component.stated.set(Aspect::Zones, !is_free);
            if is_free
                && workload.replicas > 1
                && !matches!(component.guess.kind, Kind::Omitted | Kind::Load)
            {
                let head =
                    "Spread evenly over the zones, although their manifests do not ask for it";
                self.remarks.add(head, component.title());
            }
        }
        for (component, zones) in self.graph.components.iter_mut().zip(places) {
            let zones: BTreeSet<String> = zones.into_iter().flatten().gather();
            if !zones.is_empty() {
                component.set(keys::ZONE, Vec::from_iter(zones).join(","));
            }
        }
        for zone in named.iter().filter(|it| renamed(it) != **it) {
            self.remarks.add(
                "Zones have other names in the design",
                format!("{zone} is {}", renamed(zone)),
            );
        }
        let count = named.iter().map(|it| number(it) + 1).max().unwrap_or(0).max(DEFAULT_ZONES);
        if named.len() < count.into() {
            self.remarks.add(
                "No manifest says how many zones there are, so the design assumes",
                count.to_string(),
            );
        }
        self.graph.regions.push((region, count));
    }
}
