//! The figure: a timeline of who has the key and who believes it leads, and a tree of the key and its watchers.
//! In a label, `|` separates a long and a short form.

use super::protocol::Owner;
use super::{Candidate, Cluster, Electing, EtcdElection, Key, Message, Node};
use crate::shared::lock::service_trouble;
use crate::shared::service::Answer;
use common::quorum::NodeSet;
use common::tenure::{Tenures, Terms, title};
use pattern::figure::timeline::{Lane, LaneId};
use pattern::figure::tree::{Row, Tree};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// The lane of the key, which belongs to no single server.
const KEY_LANE: LaneId = LaneId(NodeId(0), 1);

#[derive(Clone, Default)]
pub(super) struct Election {
    tenures: Tenures,
    /// The most entries of the log that a server has applied, and the key after these.
    applied: u32,
    key: Option<Owner>,
    previous: Option<PreviousKey>,
    /// The candidates that etcd has told that their lease is gone, and that have not got another.
    expired: NodeSet,
}

/// The key of the previous owner, and how it ended.
#[derive(Clone, Copy)]
struct PreviousKey {
    key: Owner,
    fate: &'static str,
    hue: Hue,
}

impl Illustrator<EtcdElection> for Election {
    fn observe(&mut self, params: &EtcdElection, cluster: &Cluster, step: &Step<EtcdElection>) {
        // The servers have the first ids. The key is taken from the one that is furthest ahead in the log.
        if step.node.0 >= params.servers {
            self.observe_lease(cluster, step);
            self.observe_candidate(params, cluster, step.node);
        } else if let Some(Node::Server(server)) = cluster.node(step.node)
            && server.replica.applied > self.applied
        {
            self.applied = server.replica.applied;
            self.observe_key(params, cluster, &server.store);
        }
    }

    fn figure(&self, params: &EtcdElection, cluster: &Cluster) -> Figure {
        let mut lanes = vec![Lane::new(KEY_LANE, "etcd")];
        let mut rows = self.key_rows(params, cluster);
        for id in cluster.ids().skip(params.servers.into()) {
            lanes.push(Lane::new(id, cluster.name(id)));
            rows.push(self.candidate_row(cluster, id));
        }
        let timeline = self.tenures.timeline.show(lanes, params.ttl * 3);
        let tree = Content::Tree(Tree { root: "/election".into(), rows });
        Figure::new("Who has the key, and who leads", timeline, self.caption(params, cluster))
            .and(&title(cluster, params.servers, "The key and its watchers"), tree)
    }
}

impl Election {
    fn observe_key(&mut self, params: &EtcdElection, cluster: &Cluster, store: &Key) {
        if let Some(key) = std::mem::replace(&mut self.key, store.owner)
            && Some(key.lease.client) != self.owner()
        {
            // Both numbers are revisions: that of the last deletion, and that of the old key's creation.
            let was_deleted = store.deleted > key.created;
            let (fate, hue) =
                if was_deleted { ("deleted", Hue::Bad) } else { ("overwritten", Hue::Violation) };
            self.previous = Some(PreviousKey { key, fate, hue });
            self.tenures.timeline.mark(KEY_LANE, cluster.now, Chip::new(fate, hue, Fill::Solid));
        }
        let chip = |id| terms(params).chip(id, format!("key of {0}|{0}", cluster.name(id)));
        self.tenures.timeline.hold(KEY_LANE, cluster.now, self.owner().map(chip), None);
    }

    fn observe_lease(&mut self, cluster: &Cluster, step: &Step<EtcdElection>) {
        let Some((_, Message::Answer(lease, answer))) = step.received() else { return };
        let own = candidate(cluster, step.node).map(|candidate| candidate.connection.session);
        match answer {
            Answer::Opened => self.expired.remove(step.node),
            Answer::Expired if Some(*lease) == own => self.expired.insert(step.node),
            _ => {}
        }
    }

    /// A candidate's lane has a solid bar while it leads, and a dashed one while it is stuck.
    fn observe_candidate(&mut self, params: &EtcdElection, cluster: &Cluster, id: NodeId) {
        let here = (id, cluster.now);
        let state = candidate(cluster, id).map(|candidate| candidate.state);
        let leads = state == Some(Electing::Leader);
        let has_led = self.tenures.holders.contains(&id);
        if has_led && !leads && state.is_some() {
            self.tenures.mark(here, "steps down", Hue::Quiet);
        }

        if let Some(reason) = self.stuck(cluster, id) {
            if has_led {
                self.tenures.believe(terms(params), here, None, None);
            }
            let chip = Chip::new(reason, Hue::Violation, Fill::Dashed);
            self.tenures.timeline.hold(id.into(), cluster.now, Some(chip), None);
        } else {
            self.tenures.believe(terms(params), here, leads.then(|| "leader".into()), None);
        }
    }

    fn owner(&self) -> Option<NodeId> {
        self.key.map(|key| key.lease.client)
    }

    /// Why a candidate will never lead, if a missing safeguard has trapped it.
    fn stuck(&self, cluster: &Cluster, id: NodeId) -> Option<&'static str> {
        let candidate = candidate(cluster, id)?;
        let stores_its_key = |server| {
            let Some(Node::Server(server)) = cluster.node(server) else { return false };
            server.store.owner.is_some_and(|owner| owner.lease == candidate.connection.session)
        };
        match candidate.state {
            Electing::Waiting if self.owner() == Some(id) && cluster.ids().any(stores_its_key) => {
                Some("waits for its own key|own key")
            }
            Electing::Campaigning if self.expired.contains(id) => Some("lease not found|no lease"),
            _ => None,
        }
    }

    /// The rows of the previous key, which is dashed, and of the current one.
    fn key_rows(&self, params: &EtcdElection, cluster: &Cluster) -> Vec<Row> {
        let row = |key: Owner, hue, fill, remark| {
            let node = key.lease.client;
            let chip = Chip::new(format!("key of {}", cluster.name(node)), hue, fill);
            Row { child: Some(key.created), node, chip, remark, watches: Vec::new() }
        };
        let mut rows = Vec::new();
        if let Some(PreviousKey { key, fate, hue }) = self.previous {
            let remark = format!("revision {}, {fate}|{fate}", key.created);
            rows.push(row(key, hue, Fill::Dashed, (remark, hue)));
        }
        if let Some(key @ Owner { lease, created }) = self.key {
            let remark = format!("create revision {created}|rev {created}");
            let hue = terms(params).chip(lease.client, "").hue;
            rows.push(row(key, hue, Fill::Solid, (remark, Hue::Leading)));
        }
        rows
    }

    fn candidate_row(&self, cluster: &Cluster, node: NodeId) -> Row {
        let state = candidate(cluster, node).map(|candidate| candidate.state);
        let (remark, hue) = match (self.stuck(cluster, node), state) {
            (Some(why), _) => (why, Hue::Violation),
            (_, Some(Electing::Leader)) if self.owner() == Some(node) => ("leader", Hue::Leading),
            (_, Some(Electing::Leader)) => {
                let hue = if self.tenures.holders.len() > 1 { Hue::Violation } else { Hue::Bad };
                ("leads without the key|no key", hue)
            }
            (_, Some(Electing::Waiting)) => ("waits", Hue::Quiet),
            (_, Some(Electing::Campaigning)) => ("campaigns", Hue::Trying),
            (_, Some(Electing::Joining)) => ("no lease yet|no lease", Hue::Quiet),
            (_, None) => ("no process|gone", Hue::Quiet),
        };
        let watches = match (self.key, state) {
            (Some(key), Some(Electing::Waiting)) => {
                vec![(key.created, Chip::new("watch", hue, Fill::Solid))]
            }
            _ => Vec::new(),
        };
        let chip = Chip::new(cluster.name(node), hue, Fill::Outline);
        Row { child: None, node, chip, remark: (remark.into(), hue), watches }
    }

    fn caption(&self, params: &EtcdElection, cluster: &Cluster) -> String {
        let owner = self.owner().map(|id| cluster.name(id));
        if let Some(stale) = self.tenures.zombie(self.owner()).map(|id| cluster.name(id)) {
            return match owner {
                Some(owner) => {
                    format!("{stale} still believes it is the leader, but {owner} has the key")
                }
                None => format!("{stale} still believes it is the leader, but its key is gone"),
            };
        }

        let stuck = cluster.ids().find(|id| self.stuck(cluster, *id).is_some());
        let trouble = service_trouble(cluster, params.servers, self.owner(), "lease");
        match (owner, stuck, trouble) {
            (Some(owner), ..) if stuck == self.owner() => {
                format!("{owner} has the key, but waits for it to be deleted, so nobody leads")
            }
            (None, Some(stuck), _) => {
                let stuck = cluster.name(stuck);
                format!("Nobody leads: {stuck} keeps campaigning with a lease that has expired")
            }
            (.., Some(trouble)) => trouble,
            (Some(owner), ..) if self.tenures.holders.is_empty() => {
                format!("{owner} has the key, but is not acting as the leader")
            }
            (Some(owner), ..) => format!("{owner} has the key and leads; the others watch it"),
            (None, ..) => "There is no key, and the first candidate to create it will lead".into(),
        }
    }
}

fn terms(params: &EtcdElection) -> Terms {
    Terms { grant: "key", holders: "leaders", first_client: params.servers }
}

fn candidate<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Candidate> {
    let Node::Candidate(candidate) = cluster.node(id)? else { return None };
    Some(candidate)
}
