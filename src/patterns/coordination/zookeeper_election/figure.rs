//! The figure of the ZooKeeper election. One panel shows the znodes with their owners, and each watch as an arrow. The
//! other is a timeline of who has the lowest znode, and who believes it is the leader.

use super::properties::{leads, leads_with};
use super::protocol::{Message, Znode};
use super::{Cluster, Electing, Node, Params, Reply};
use crate::shared::lock::service_trouble;
use crate::shared::service::{Answer, Session};
use common::tenure::{Tenures, Terms, title};
use kernel::vec_map::VecMap;
use pattern::figure::timeline::{Lane, LaneId};
use pattern::figure::tree::{Row, Tree};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// The lane of the lowest znode, which belongs to no single server.
const LOWEST: LaneId = LaneId(NodeId(0), 1);

#[derive(Clone, Default)]
pub(super) struct Election {
    tenures: Tenures,
    /// The most log entries that any server has applied, and the znodes at that server.
    applied: u32,
    znodes: Vec<Znode>,
    /// The last deleted znode of each candidate, and until when it is shown.
    deleted: VecMap<NodeId, (u32, Time)>,
    /// For each candidate, the znode whose deletion last woke it.
    woken: VecMap<NodeId, u32>,
}

impl Illustrator<Params> for Election {
    fn observe(&mut self, params: &Params, cluster: &Cluster, step: &Step<Params>) {
        // The servers have the first ids. The znodes are taken from the one that is furthest ahead in the log.
        if step.node.0 >= params.servers {
            self.observe_candidate(params, cluster, step);
        } else if let Some(Node::Server(server)) = cluster.node(step.node)
            && server.replica.applied > self.applied
        {
            self.applied = server.replica.applied;
            self.observe_znodes(params, &server.store.list, cluster.now);
        }
    }

    fn figure(&self, params: &Params, cluster: &Cluster) -> Figure {
        let mut rows = collect(self.znodes.iter().map(|znode| self.row(cluster, znode)));
        for (znode, owner) in self.shown_deleted(cluster) {
            rows.push(self.deleted_row(cluster, znode, owner));
        }
        kernel::order::by_key(&mut rows, |row| row.child.unwrap_or(0).into());
        let tree = Content::Tree(Tree { root: "/election".into(), rows });

        let candidates = cluster.ids().skip(params.servers.into());
        let mut lanes = vec![Lane::new(LOWEST, "lowest znode|lowest")];
        lanes.extend(candidates.map(|id| Lane::new(id, cluster.name(id))));

        let title = title(cluster, params.servers, "Znodes and watches");
        Figure::new(&title, tree, self.caption(params, cluster))
            .and("Who leads", self.tenures.timeline.show(lanes, params.session_timeout * 3))
    }
}

impl Election {
    /// A candidate's lane has a mark when its watch fires, and a bar while it believes it is the leader.
    fn observe_candidate(&mut self, params: &Params, cluster: &Cluster, step: &Step<Params>) {
        let here = (step.node, cluster.now);
        if let Some((_, Message::Answer(_, Answer::Reply(Reply::Deleted(znode))))) = step.received()
            && self.woken.insert(step.node, *znode) != Some(*znode)
        {
            self.tenures.mark(here, "woken", wake_hue(self.woken_by(*znode) > 1));
        }
        let bar = leads(cluster, step.node).then(|| "leader".into());
        self.tenures.believe(terms(params), here, bar, None);
    }

    fn observe_znodes(&mut self, params: &Params, znodes: &[Znode], now: Time) {
        let before = std::mem::replace(&mut self.znodes, znodes.to_vec());
        let shown_until = now + params.session_timeout * 2;
        for deleted in before.iter().filter(|znode| !self.znodes.contains(znode)) {
            self.deleted.insert(deleted.session.client, (deleted.number, shown_until));
        }
        let lowest = self.znodes.first();
        let chip = lowest.map(|znode| terms(params).chip(znode.session.client, path(znode.number)));
        self.tenures.timeline.hold(LOWEST, now, chip, None);
    }

    /// The deleted znodes that are shown, with their owners: recent ones, and those whose owner still leads with them.
    fn shown_deleted(&self, cluster: &Cluster) -> Vec<(u32, NodeId)> {
        collect(self.deleted.iter().filter_map(|&(owner, (znode, until))| {
            let is_shown = cluster.now < until || leads_with(cluster, owner) == Some(znode);
            is_shown.then_some((znode, owner))
        }))
    }

    /// How many candidates the deletion of a znode has woken. More than one is a herd.
    fn woken_by(&self, znode: u32) -> usize {
        self.woken.iter().filter(|(_, by)| *by == znode).count()
    }

    /// The row of an existing znode: what its owner is doing, and arrows for the owner's fired and pending watch.
    fn row(&self, cluster: &Cluster, znode: &Znode) -> Row {
        let Znode { number, session: Session { client: node, .. } } = *znode;
        // An owner that has crashed or rejoined leaves its znode unused until the session expires.
        let owner = match cluster.node(node) {
            Some(Node::Candidate(candidate)) if candidate.znode == number => Some(candidate),
            _ => None,
        };

        // A fired watch is drawn for as long as its deleted znode is shown. In a herd, it hides the pending watch.
        let mut watches = Vec::new();
        let mut in_herd = false;
        if owner.is_some()
            && let Some(&fired) = self.woken.get(&node)
            && fired < number
            && self.shown_deleted(cluster).iter().any(|(deleted, _)| *deleted == fired)
        {
            in_herd = self.woken_by(fired) > 1;
            watches.push((fired, Chip::new("watch fired", wake_hue(in_herd), Fill::Solid)));
        }
        if let Some(owner) = owner
            && owner.state == Electing::Watching
            && !in_herd
        {
            watches.push((owner.watched, Chip::new("watch", Hue::Quiet, Fill::Solid)));
        }

        // A remark has a long and a short wording.
        let is_lowest = self.znodes.first() == Some(znode);
        let (wordings, hue, fill) = match owner.map(|owner| owner.state) {
            Some(Electing::Leader) if is_lowest => (["leader"; 2], Hue::Leading, Fill::Solid),
            Some(Electing::Leader) => (["second leader", "leads too"], Hue::Violation, Fill::Solid),
            Some(Electing::Watching) if in_herd => {
                (["woken in vain", "woken"], Hue::Violation, Fill::Outline)
            }
            Some(Electing::Watching) => (["waits"; 2], Hue::Quiet, Fill::Outline),
            Some(Electing::Looking | Electing::Joining) => {
                (["checks the list", "checks"], Hue::Trying, Fill::Outline)
            }
            None => (["session still open", "unused"], Hue::Trying, Fill::Light),
        };
        let remark = join(wordings.map(|text| format!("{}: {text}", cluster.name(node))), "|");
        let chip = Chip::new(path(number), hue, fill);
        Row { child: Some(number), node, chip, remark: (remark, hue), watches }
    }

    fn deleted_row(&self, cluster: &Cluster, znode: u32, node: NodeId) -> Row {
        let name = cluster.name(node);
        let (remark, hue) = if leads_with(cluster, node) == Some(znode) {
            let has_rival = self.tenures.holders.len() > 1;
            (format!("{name}: still leads"), if has_rival { Hue::Violation } else { Hue::Bad })
        } else {
            (format!("{name}: session ended|{name}: gone"), Hue::Bad)
        };
        let chip = Chip::new(path(znode), hue, Fill::Dashed);
        Row { child: Some(znode), node, chip, remark: (remark, hue), watches: Vec::new() }
    }

    /// The gravest of: a wrong leader, a fault that blocks the election, a herd, and who has the lowest znode.
    fn caption(&self, params: &Params, cluster: &Cluster) -> String {
        let name = |id| cluster.name(id);
        let owner = self.znodes.first().map(|lowest| lowest.session.client);
        if let Some(stale) = self.tenures.zombie(owner) {
            let truth = owner.map(|id| format!("{} has the lowest znode", name(id)));
            let truth = truth.as_deref().unwrap_or("its znode is gone");
            return format!("{} believes it is the leader, but {truth}", name(stale));
        }
        if let Some(trouble) = service_trouble(cluster, params.servers, owner, "session") {
            return trouble;
        }
        let mut woken =
            self.shown_deleted(cluster).into_iter().map(|(znode, _)| self.woken_by(znode));
        if let Some(herd) = woken.find(|count| *count > 1) {
            return format!("Herd effect: one deleted znode woke {herd} candidates");
        }
        match owner {
            Some(owner) if self.tenures.holders.is_empty() => {
                format!("{} has the lowest znode, but is not acting as the leader", name(owner))
            }
            Some(owner) => format!("{} has the lowest znode and leads", name(owner)),
            None => "There is no znode, and the first to create one will lead".into(),
        }
    }
}

fn terms(params: &Params) -> Terms {
    Terms { grant: "znode", holders: "leaders", first_client: params.servers }
}

fn path(znode: u32) -> String {
    format!("n_{znode:04}")
}

fn wake_hue(in_herd: bool) -> Hue {
    if in_herd { Hue::Violation } else { Hue::Trying }
}
