//! The figure of service discovery: what the instances do, what the registry and the copies of its list say
//! meanwhile, and the calls that are lost in between.

use super::instance::Phase;
use super::properties::{directory, instances, phase, uneven};
use super::{Message, Node, ServiceDiscovery, THE_REGISTRY};
use common::quorum::NodeSet;
use common::steps::{obstacle, stopped};
use pattern::figure::timeline::{Lane, Timeline};
use pattern::figure::{Chip, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

type Nodes<'a> = Cluster<'a, ServiceDiscovery>;

#[derive(Clone, Default)]
pub(super) struct Lists {
    timeline: Timeline,
    /// The instances that the registry has ever listed.
    known: NodeSet,
}

/// The registry, and those who keep a copy of its list.
fn keepers(it: &ServiceDiscovery) -> impl Iterator<Item = NodeId> + use<> {
    let copies = if it.proxies() > 0 { it.proxies() } else { it.clients };
    [THE_REGISTRY].into_iter().chain((1 + it.instances..).take(copies.into()).map(NodeId))
}

/// The list of one of these, unless it is a copy that has crashed.
fn list(cluster: &Nodes, id: NodeId) -> Option<NodeSet> {
    match cluster.node(id) {
        Some(Node::Proxy(copy) | Node::Client(_, copy)) => Some(copy.listed()),
        _ => (id == THE_REGISTRY).then(|| cluster.disk(id).listed),
    }
}

fn imbalance(cluster: &Nodes, id: NodeId) -> Option<[(NodeId, u32); 2]> {
    directory(cluster, id)?.imbalance()
}

fn is_gone(cluster: &Nodes, instance: NodeId) -> bool {
    phase(cluster, instance).is_none_or(|it| it == Phase::Stopped)
}

impl Illustrator<ServiceDiscovery> for Lists {
    fn observe(&mut self, it: &ServiceDiscovery, cluster: &Nodes, step: &Step<ServiceDiscovery>) {
        let (node, now) = (step.node, cluster.now);
        let listed = cluster.disk(THE_REGISTRY).listed;
        self.known = self.known.or(listed);
        for id in instances(it) {
            let chip = phase(cluster, id).map(|phase| match phase {
                Phase::Serving if self.known.without(listed).contains(id) => {
                    // The fourth property is that every serving instance is listed.
                    let hue = if cluster.is_stuck(3) { Hue::Violation } else { Hue::Trying };
                    Chip::new("serving, not listed|not listed", hue, Fill::Solid)
                }
                Phase::Serving => Chip::new("serving", Hue::Good, Fill::Light),
                Phase::Draining => Chip::new("draining", Hue::Trying, Fill::Light),
                Phase::Stopped => Chip::new("stopped", Hue::Bad, Fill::Dashed),
            });
            self.timeline.hold(id.into(), now, chip, None);
        }
        for id in keepers(it) {
            // A copy that is empty at the start, or until its next query, is no trouble.
            let is_stranded = obstacle(cluster, id, THE_REGISTRY).is_some()
                || listed.is_empty() && !self.known.is_empty();
            let list = list(cluster, id).filter(|it| !it.is_empty() || is_stranded);
            let chip = list.map(|list| chip(it, cluster, list));
            self.timeline.hold(id.into(), now, chip, None);
        }
        for (to, _) in step.sent().filter(|it| matches!(it.1, Message::Request(_))) {
            if to.0 <= it.instances && (is_gone(cluster, to) || cluster.is_cut(node, to)) {
                let hue = if is_gone(cluster, to) { Hue::Violation } else { Hue::Bad };
                let chip = Chip::new("call lost|lost", hue, Fill::Solid);
                self.timeline.arrow((node.into(), now), (to.into(), now), chip);
            } else if imbalance(cluster, node).is_some_and(|[most, _]| most.0 == to) {
                let chip = Chip::new("out of turn", Hue::Violation, Fill::Solid);
                self.timeline.arrow((node.into(), now), (to.into(), now), chip);
            }
        }
    }

    fn figure(&self, it: &ServiceDiscovery, cluster: &Nodes) -> Figure {
        let lanes = keepers(it).chain(instances(it)).map(|id| Lane::new(id, cluster.name(id)));
        let span = (it.check_interval * 7).min(it.staleness() * 4);
        let timeline = self.timeline.show(collect(lanes), span);
        Figure::new(
            "The list, its copies and the instances|Lists and instances",
            timeline,
            sentence(it, cluster),
        )
    }
}

/// What a list says, and whether that is stale.
fn chip(it: &ServiceDiscovery, cluster: &Nodes, list: NodeSet) -> Chip {
    let (some, all) = (list.len(), it.instances);
    let missing = instances(it).find(|id| !list.contains(*id)).filter(|_| some + 1 == all);
    match (list.iter().find(|id| is_gone(cluster, *id)), missing) {
        (Some(gone), _) => {
            let text = format!("stale: still lists {0}|still lists {0}|stale", cluster.name(gone));
            Chip::new(text, Hue::Trying, Fill::Solid)
        }
        _ if some == 0 => {
            Chip::new("no instances to call|no instances|no list", Hue::Bad, Fill::Light)
        }
        (None, Some(missing)) => {
            let text = format!("without {}|{some} of {all}", cluster.name(missing));
            Chip::new(text, Hue::Leading, Fill::Light)
        }
        (None, None) => {
            Chip::new(format!("lists {some} of {all}|{some} of {all}"), Hue::Leading, Fill::Light)
        }
    }
}

/// A running client that cannot talk to its proxy, and why.
fn stranded_client(rules: &ServiceDiscovery, cluster: &Nodes) -> Option<(NodeId, String)> {
    let first_proxy = 1 + rules.instances;
    let last_index = rules.proxies().checked_sub(1)?;
    (0..rules.clients).find_map(|index| {
        let client = NodeId(first_proxy + rules.proxies() + index);
        let proxy = NodeId(first_proxy + index.min(last_index));
        let reason = obstacle(cluster, client, proxy)?;
        stopped(cluster, client).is_none().then_some((client, reason))
    })
}

fn sentence(it: &ServiceDiscovery, cluster: &Nodes) -> String {
    let (name, listed) = (|id| cluster.name(id), cluster.disk(THE_REGISTRY).listed);
    let lists = || keepers(it).filter_map(|id| Some((id, list(cluster, id)?)));
    // A registry that is down lists nothing, whatever its disk has.
    let is_registry_up = stopped(cluster, THE_REGISTRY).is_none();
    let stale = lists()
        .skip(usize::from(!is_registry_up))
        .find_map(|(id, list)| Some((id, list.iter().find(|it| is_gone(cluster, *it))?)));
    let is_cut = |id: NodeId| {
        stopped(cluster, id).is_none() && obstacle(cluster, id, THE_REGISTRY).is_some()
    };
    let serves = |id: &NodeId| phase(cluster, *id) == Some(Phase::Serving);
    let copies = || lists().skip(1);
    let unreached =
        copies().find_map(|(id, list)| Some((id, list.iter().find(|it| cluster.is_cut(id, *it))?)));
    if let Some((client, reason)) = stranded_client(it, cluster) {
        format!("{reason}, so the calls of {} fail", name(client))
    } else if !is_registry_up && copies().all(|(_, list)| list.is_empty()) {
        format!(
            "{} cannot respond, and no client has a cached list, so every call fails",
            name(THE_REGISTRY)
        )
    } else if let Some((keeper, gone)) = stale {
        format!(
            "{} is gone, but {} still lists it, so calls to it are lost",
            name(gone),
            name(keeper)
        )
    } else if let Some((id, list)) = copies().find(|it| is_cut(it.0)) {
        let result = if list.is_empty() {
            "has no list, so its calls fail"
        } else {
            "relies on its copy of the list"
        };
        format!("{} cannot reach the registry, and {result}", name(id))
    } else if let Some((id, instance)) = unreached {
        format!(
            "{} still lists {}, but cannot reach it, so those calls are lost",
            name(id),
            name(instance)
        )
    } else if let Some(id) = instances(it).filter(serves).find(|id| !listed.contains(*id)) {
        format!("{} is serving, but the registry does not list it", name(id))
    } else if let Some(id) = instances(it).find(|id| phase(cluster, *id) == Some(Phase::Draining)) {
        format!("{} is draining: it serves calls until no copy of the list can have it", name(id))
    } else if let Some((id, it)) = keepers(it).find_map(|id| Some((id, imbalance(cluster, id)?))) {
        uneven(cluster, id, it)
    } else {
        format!("The registry lists {} of {} instances", listed.len(), it.instances)
    }
}
