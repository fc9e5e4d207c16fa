//! The figure of service discovery: a timeline with a lane for the registry's list, for each copy of it, and for each
//! instance. An arrow marks a call that is lost or out of turn. Of a text `long|short`, the first that fits is drawn.
//! A *keeper* is a node with a list: the registry, or a proxy or client with a copy.

use super::properties::{Imbalance, phase};
use super::{Cluster, Message, Node, Phase, ServiceDiscovery, THE_REGISTRY};
use common::quorum::NodeSet;
use common::steps::{obstacle, stopped};
use pattern::figure::timeline::{Lane, Timeline};
use pattern::figure::{Chip, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// The index of the property `all-listed`.
const ALL_LISTED: usize = 3;

#[derive(Clone, Default)]
pub(super) struct Lists {
    timeline: Timeline,
    /// The instances that the registry has ever listed.
    ever_listed: NodeSet,
}

impl Illustrator<ServiceDiscovery> for Lists {
    fn observe(
        &mut self,
        params: &ServiceDiscovery,
        cluster: &Cluster,
        step: &Step<ServiceDiscovery>,
    ) {
        let now = cluster.now;
        self.ever_listed = self.ever_listed.or(cluster.disk(THE_REGISTRY).listed);
        for id in params.instance_ids() {
            self.timeline.hold(id.into(), now, self.instance_bar(cluster, id), None);
        }
        for id in keepers(params) {
            self.timeline.hold(id.into(), now, self.list_bar(params, cluster, id), None);
        }
        for (to, message) in step.sent() {
            if let Message::Request(_) = message
                && params.is_instance(to)
                && let Some(label) = bad_call(cluster, step.node, to)
            {
                self.timeline.arrow((step.node.into(), now), (to.into(), now), label);
            }
        }
    }

    fn figure(&self, params: &ServiceDiscovery, cluster: &Cluster) -> Figure {
        let nodes = keepers(params).chain(params.instance_ids());
        let lanes = collect(nodes.map(|id| Lane::new(id, cluster.name(id))));
        let span = (params.check_interval * 7).min(params.staleness() * 4);
        let caption = failing_calls(params, cluster).unwrap_or_else(|| status(params, cluster));
        let title = "The list, its copies and the instances|Lists and instances";
        Figure::new(title, self.timeline.show(lanes, span), caption)
    }
}

impl Lists {
    fn instance_bar(&self, cluster: &Cluster, id: NodeId) -> Option<Chip> {
        let was_unlisted = self.ever_listed.without(cluster.disk(THE_REGISTRY).listed).contains(id);
        Some(match phase(cluster, id)? {
            Phase::Serving if was_unlisted => {
                let hue = if cluster.is_stuck(ALL_LISTED) { Hue::Violation } else { Hue::Trying };
                Chip::new("serving, not listed|not listed", hue, Fill::Solid)
            }
            Phase::Serving => Chip::new("serving", Hue::Good, Fill::Light),
            Phase::Draining => Chip::new("draining", Hue::Trying, Fill::Light),
            Phase::Stopped => Chip::new("stopped", Hue::Bad, Fill::Dashed),
        })
    }

    /// What a keeper's list says, and whether that is stale.
    fn list_bar(&self, params: &ServiceDiscovery, cluster: &Cluster, id: NodeId) -> Option<Chip> {
        let list = list(cluster, id)?;
        if list.is_empty() {
            // A list that is only empty at the start, or until the next query, gets no bar.
            let has_lost_all =
                cluster.disk(THE_REGISTRY).listed.is_empty() && !self.ever_listed.is_empty();
            let is_stranded = has_lost_all || obstacle(cluster, id, THE_REGISTRY).is_some();
            let text = "no instances to call|no instances|no list";
            return is_stranded.then(|| Chip::new(text, Hue::Bad, Fill::Light));
        }
        if let Some(gone) = list.iter().find(|instance| is_gone(cluster, *instance)) {
            let text = format!("stale: still lists {0}|still lists {0}|stale", cluster.name(gone));
            return Some(Chip::new(text, Hue::Trying, Fill::Solid));
        }
        let (some, all) = (list.len(), params.instances);
        let text = match collect(params.instance_ids().filter(|id| !list.contains(*id)))[..] {
            [missing] => format!("without {}|{some} of {all}", cluster.name(missing)),
            _ => format!("lists {some} of {all}|{some} of {all}"),
        };
        Some(Chip::new(text, Hue::Leading, Fill::Light))
    }
}

/// The label of a call that is lost or out of turn.
fn bad_call(cluster: &Cluster, caller: NodeId, instance: NodeId) -> Option<Chip> {
    if is_gone(cluster, instance) || cluster.is_cut(caller, instance) {
        let hue = if is_gone(cluster, instance) { Hue::Violation } else { Hue::Bad };
        return Some(Chip::new("call lost|lost", hue, Fill::Solid));
    }
    let is_out_of_turn = Imbalance::at(cluster, caller)?.busiest == instance;
    is_out_of_turn.then(|| Chip::new("out of turn", Hue::Violation, Fill::Solid))
}

/// A caption about the gravest reason why calls fail, or are about to.
fn failing_calls(params: &ServiceDiscovery, cluster: &Cluster) -> Option<String> {
    let name = |id| cluster.name(id);
    let runs = |id| stopped(cluster, id).is_none();
    for index in 0..params.clients {
        // The ids are in this order: the registry, the instances, the proxies, the clients.
        let client = NodeId(1 + params.instances + params.proxies() + index);
        if let Some(proxy) = params.proxy_of(index)
            && runs(client)
            && let Some(reason) = obstacle(cluster, client, proxy)
        {
            return Some(format!("{reason}, so the calls of {} fail", name(client)));
        }
    }

    // The registry's own list comes first. While the registry does not run, only the copies count.
    let lists = collect(keepers(params).filter_map(|id| Some((id, list(cluster, id)?))));
    let copies = &lists[1..];
    if !runs(THE_REGISTRY) && copies.iter().all(|(_, list)| list.is_empty()) {
        let registry = name(THE_REGISTRY);
        return Some(format!(
            "{registry} cannot respond, and no client has a cached list, so every call fails"
        ));
    }
    for &(keeper, list) in if runs(THE_REGISTRY) { &lists } else { copies } {
        if let Some(gone) = list.iter().find(|id| is_gone(cluster, *id)) {
            let (gone, keeper) = (name(gone), name(keeper));
            return Some(format!(
                "{gone} is gone, but {keeper} still lists it, so calls to it are lost"
            ));
        }
    }

    let is_cut_off = |id| runs(id) && obstacle(cluster, id, THE_REGISTRY).is_some();
    if let Some(&(keeper, list)) = copies.iter().find(|(keeper, _)| is_cut_off(*keeper)) {
        let result = if list.is_empty() {
            "has no list, so its calls fail"
        } else {
            "relies on its copy of the list"
        };
        return Some(format!("{} cannot reach the registry, and {result}", name(keeper)));
    }
    copies.iter().find_map(|&(keeper, list)| {
        let instance = list.iter().find(|id| cluster.is_cut(keeper, *id))?;
        let (keeper, instance) = (name(keeper), name(instance));
        Some(format!(
            "{keeper} still lists {instance}, but cannot reach it, so those calls are lost"
        ))
    })
}

/// The caption while calls succeed.
fn status(params: &ServiceDiscovery, cluster: &Cluster) -> String {
    let name = |id| cluster.name(id);
    let listed = cluster.disk(THE_REGISTRY).listed;
    let instances =
        |wanted| params.instance_ids().filter(move |id| phase(cluster, *id) == Some(wanted));
    let uneven = |id| Some(Imbalance::at(cluster, id)?.describe(cluster, id));
    if let Some(id) = instances(Phase::Serving).find(|id| !listed.contains(*id)) {
        format!("{} is serving, but the registry does not list it", name(id))
    } else if let Some(id) = instances(Phase::Draining).next() {
        format!("{} is draining: it serves calls until no copy of the list can have it", name(id))
    } else if let Some(caption) = keepers(params).find_map(uneven) {
        caption
    } else {
        format!("The registry lists {} of {} instances", listed.len(), params.instances)
    }
}

/// The registry, and the nodes that keep a copy of its list: the proxies, or else the clients.
fn keepers(params: &ServiceDiscovery) -> impl Iterator<Item = NodeId> + use<> {
    let copies = if params.proxies() > 0 { params.proxies() } else { params.clients };
    let first_after_instances = 1 + params.instances;
    [THE_REGISTRY].into_iter().chain((first_after_instances..).take(copies.into()).map(NodeId))
}

/// A keeper's list. The registry's is on disk, but a copy is lost in a crash.
fn list(cluster: &Cluster, id: NodeId) -> Option<NodeSet> {
    match cluster.node(id) {
        Some(Node::Proxy(copy) | Node::Client(_, copy)) => Some(copy.listed()),
        _ => (id == THE_REGISTRY).then(|| cluster.disk(id).listed),
    }
}

fn is_gone(cluster: &Cluster, instance: NodeId) -> bool {
    phase(cluster, instance).is_none_or(|phase| phase == Phase::Stopped)
}
