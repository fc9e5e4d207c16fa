//! The figure of quorum replication. It shows one key's preference list, with the replicas that
//! acknowledged the last write and those that the last read heard from, and a [`caption`]. Depending on the parameters,
//! the other panel is a table of requests, the chart of [`staleness`], or the Merkle [`trees`].

mod caption;
mod staleness;
mod trees;

use super::properties::deletes::Deletes;
use super::properties::{REACHES_REPLICAS, ValueAt, stored};
use super::versions::{Siblings, Version};
use super::*;
use crate::shared::accesses::{Accesses, RequestId};
use common::quorum::NodeSet;
use kernel::vec_map::VecMap;
use pattern::figure::ledger::marked;
use pattern::figure::quorums::{self, Member};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use staleness::Staleness;
use trees::Trees;

#[derive(Clone, Default)]
pub(super) struct Overlap {
    /// The latest requests, and the nodes that have answered them.
    accesses: Accesses,
    /// The key that is shown, and when it was last asked for.
    focus: Option<(Key, Time)>,
    seen: VecMap<Key, Seen>,
    /// The request in flight of each client.
    open: VecMap<NodeId, OpenRequest>,
    /// The last read, if it was stale.
    stale_read: Option<StaleRead>,
    deletes: Deletes,
    has_deleted: bool,
    staleness: Staleness,
    trees: Trees,
}

/// What clients have been told about a key.
#[derive(Clone, Default)]
struct Seen {
    /// The last two writes that were acknowledged, the later one first.
    written: [Option<(RequestId, Version)>; 2],
    last_acknowledged: Time,
    read: Siblings,
}

#[derive(Clone)]
struct OpenRequest {
    id: RequestId,
    op: Op,
    /// What had been seen of its key when it began.
    before: Seen,
    began: Time,
}

#[derive(Clone)]
struct StaleRead {
    id: RequestId,
    /// The version that it missed, in words.
    missed: String,
    /// Whether that write was acknowledged, and not only returned by an earlier read.
    was_acked: bool,
}

impl Illustrator<Quorum> for Overlap {
    fn observe(&mut self, params: &Quorum, cluster: &Cluster, step: &Step<Quorum>) {
        // The replicas have the first ids, and the clients the rest.
        if step.node.0 < params.nodes {
            self.deletes.observe(params, cluster, step.node);
            self.trees.observe(params, cluster, step.node);
            self.observe_coordinator(cluster, step);
        } else {
            self.observe_client(params, cluster, step);
        }
    }

    fn figure(&self, params: &Quorum, cluster: &Cluster) -> Figure {
        // A key whose deleted value has come back takes precedence.
        let key = match (self.deletes.resurrected, self.focus) {
            (Some(ValueAt { key, .. }), _) | (None, Some((key, _))) => key,
            (None, None) => Key(b'x'),
        };
        let (result, caption) = self.conclusion(params, cluster, key);
        // A fault or a violation keeps the caption even if another panel comes first.
        let is_urgent = matches!(result.hue, Hue::Bad | Hue::Violation | Hue::Trying);
        let title = format!("Replicas of {key}, N = {}", params.replicas);
        let count = if params.quorums == Quorums::Sloppy { params.nodes } else { params.replicas };
        let shown = params.ring(key).take(count.into());
        let replicas = Content::Quorums(quorums::Quorums {
            members: collect(shown.map(|id| self.member(params, cluster, key, id))),
            sets: self.accesses.sets(key, [params.write_quorum, params.read_quorum]),
            result: Some(result),
        });

        // The probe workload measures all reads, so a single stale one is not urgent and needs no cause.
        if params.workload == Mix::Probe {
            let is_urgent = is_urgent && self.stale_read.is_none();
            let caption = if is_urgent { caption } else { self.staleness.caption() };
            let figure = Figure::new(staleness::TITLE, self.staleness.plot(), caption);
            return figure.and(&title, replicas);
        }

        let figure = match self.trees.show(params, cluster) {
            Some((trees, _)) if self.has_deleted => {
                Figure::new(&title, replicas, caption).and(trees::TITLE, trees)
            }
            Some((trees, about_trees)) => {
                let caption = if is_urgent { caption } else { about_trees };
                Figure::new(trees::TITLE, trees, caption).and(&title, replicas)
            }
            None if params.request_every > Duration::ZERO && self.staleness.window().is_some() => {
                Figure::new(&title, replicas, caption).and(staleness::TITLE, self.staleness.plot())
            }
            None => Figure::new(&title, replicas, caption).and("Requests", self.accesses.table()),
        };
        figure.with_cause(self.cause(params, cluster, key))
    }
}

impl Overlap {
    /// Keeps track of which nodes have answered each open request.
    fn observe_coordinator(&mut self, cluster: &Cluster, step: &Step<Quorum>) {
        let Some(Node::Replica(replica)) = cluster.node(step.node) else { return };
        if matches!(step.expired(), Some(Timer::Repair | Timer::Compaction)) {
            return;
        }
        let mut responder = step.node;
        match step.received() {
            // Maintenance is no part of a request, which another coordinator may have taken over.
            Some((_, Message::Hashes(_) | Message::Ranges(..))) => return,
            Some((_, Message::Tombstone { .. } | Message::Cleared(..))) => return,
            // A retry starts without answers.
            Some((client, Message::Request(serial, _))) => {
                if let Some(nodes) = self.responders((client, *serial)) {
                    *nodes = NodeSet::default();
                }
            }
            Some((from, _)) => responder = from,
            None => {}
        }
        for request in &replica.requests {
            if step.event.is_some()
                && request.response.is_none()
                && let Some(nodes) = self.responders((request.client, request.serial))
            {
                *nodes = request.answers.iter().map(|(node, _)| *node).collect();
            }
        }
        // The loop above misses the answer that completes a quorum.
        for (client, message) in step.sent() {
            if let Message::Response(serial, _) = message
                && let Some(nodes) = self.responders((client, *serial))
            {
                nodes.insert(responder);
            }
        }
    }

    fn responders(&mut self, id @ (client, _): RequestId) -> Option<&mut NodeSet> {
        let key = self.open.get(&client)?.op.key();
        Some(&mut self.accesses.open(key, id)?.nodes)
    }

    fn observe_client(&mut self, params: &Quorum, cluster: &Cluster, step: &Step<Quorum>) {
        let client = step.node;
        if cluster.node(client).is_none()
            && let Some(request) = self.open.remove(&client)
        {
            self.accesses.end(request.op.key(), request.id, marked("client crashed", Hue::Bad));
        }
        if let Some((_, Message::Response(serial, found))) = step.received()
            && self.is_open((client, *serial))
            && let Some(request) = self.open.remove(&client)
        {
            match request.op {
                Op::Put(..) => self.end_write(params, cluster, request),
                Op::Get(_) => self.end_read(params, &request, found),
            }
        }
        for (_, message) in step.sent() {
            if let Message::Request(serial, op) = message
                && !self.is_open((client, *serial))
            {
                self.begin(params, cluster, (client, *serial), op);
            }
        }
    }

    fn is_open(&self, id @ (client, _): RequestId) -> bool {
        self.open.get(&client).is_some_and(|request| request.id == id)
    }

    fn begin(&mut self, params: &Quorum, cluster: &Cluster, id @ (client, _): RequestId, op: &Op) {
        let key = op.key();
        self.accesses.begin(id, cluster.name(client), &op.call(), op.in_words());
        self.has_deleted |= matches!(op, Op::Put(_, version) if version.is_tombstone);
        let before = self.seen.get(&key).cloned().unwrap_or_default();
        self.open.insert(client, OpenRequest { id, op: op.clone(), before, began: cluster.now });

        // A workload takes turns between keys. The figure stays with one until that has been idle for a while.
        let is_idle = |since: Time| since + params.request_every * 5 <= cluster.now;
        if self.focus.is_none_or(|(shown, at)| shown == key || is_idle(at)) {
            self.focus = Some((key, cluster.now));
        }
    }

    fn end_write(&mut self, params: &Quorum, cluster: &Cluster, request: OpenRequest) {
        let OpenRequest { id, op: Op::Put(key, version), .. } = request else { return };
        let seen = self.seen.get_or_insert_with(key, Seen::default);
        seen.written = [Some((id, version)), seen.written[0].take()];
        seen.last_acknowledged = cluster.now;
        self.accesses.end(key, id, marked("acknowledged", Hue::Good));
        if let Some((lost, _)) = self.lost_write(params, cluster, key) {
            self.accesses.end(key, lost, marked("acknowledged, then lost|lost", Hue::Violation));
        }
    }

    /// A read is stale if it misses a version that was acknowledged or read before it began.
    fn end_read(&mut self, params: &Quorum, request: &OpenRequest, found: &Siblings) {
        let &OpenRequest { id, ref op, ref before, began } = request;
        let key = op.key();
        self.seen.get_or_insert_with(key, Seen::default).read.merge(found, params);

        let is_missed = |due: &Version| self.deletes.misses(params, key, found, due);
        if let Some((_, last)) = &before.written[0] {
            self.staleness.count(began.since(before.last_acknowledged), is_missed(last));
        }
        let mut written = before.written.iter().flatten().map(|(_, version)| version);
        let missed_write = written.find(|due| is_missed(due));
        let missed = missed_write.or_else(|| before.read.0.iter().find(|due| is_missed(due)));
        let was_acked = missed_write.is_some();
        self.stale_read = missed.map(|due| StaleRead { id, missed: due.of(key), was_acked });

        let found = &found.live();
        let values = if found.0.is_empty() { "nothing".into() } else { values(found) };
        let result = match missed {
            Some(_) => marked(format!("stale: {values}|stale"), Hue::Violation),
            None if found.0.len() > 1 => marked(format!("siblings {values}|siblings"), Hue::Trying),
            None => marked(values, Hue::Good),
        };
        self.accesses.end(key, id, result);
    }

    /// The request and value of an acknowledged write that a replica has dropped for one whose client had not seen it.
    fn lost_write(&self, params: &Quorum, cluster: &Cluster, key: Key) -> Option<(RequestId, u32)> {
        let mut written = self.seen.get(&key)?.written.iter().flatten();
        let lost = written.find(|(_, version)| {
            let mut copies = params.owners(key).map(|id| stored(cluster, id, key));
            copies.any(|copy| copy.has(version, params) && !copy.vector().covers(&version.vector))
        });
        lost.map(|(id, version)| (*id, version.value))
    }

    /// A node with its value of a key, and a remark on what is special about it.
    fn member(&self, params: &Quorum, cluster: &Cluster, key: Key, id: NodeId) -> Member {
        let mut newest = Siblings::default();
        params.owners(key).for_each(|owner| newest.merge(stored(cluster, owner, key), params));
        let copy = stored(cluster, id, key);
        let is_replica = params.owns(id, key);
        let is_empty = copy.0.is_empty();
        let is_tombstone = !is_empty && copy.live().0.is_empty();
        let has_deleted_value = copy.0.iter().any(|version| self.deletes.is_deleted(key, version));
        let is_resurrected = has_deleted_value && self.deletes.resurrected.is_some();
        let lacks = |new| !copy.has(new, params) && !self.deletes.is_purged(key, new);
        let is_stale = is_replica && newest.0.iter().any(lacks);

        // A text has a long and a short form, separated by `|`.
        let text = match copy.0.len() {
            0 => "–".into(),
            _ if is_tombstone => "del|×".into(),
            _ => format!("{key}={0}|{0}", values(copy)),
        };
        let value = if !is_replica {
            Chip::new(text, Hue::Quiet, Fill::Dashed)
        } else if is_resurrected {
            Chip::new(text, Hue::Violation, Fill::Solid)
        } else if is_stale || has_deleted_value || is_empty {
            Chip::new(text, Hue::Quiet, Fill::Outline)
        } else {
            Chip::new(text, Hue::Leading, if is_tombstone { Fill::Dashed } else { Fill::Solid })
        };

        let remark = if is_resurrected {
            Some(marked("resurrected|back", Hue::Violation))
        } else if has_deleted_value {
            Some(marked("missed the delete|stale", Hue::Trying))
        } else if let Some((replica, _)) = cluster.disk(id).hints_of(key).next() {
            Some(marked(format!("hint for {}|hint", cluster.name(replica)), Hue::Trying))
        } else if is_stale && cluster.is_stuck(REACHES_REPLICAS) {
            Some(marked("stays stale|stale", Hue::Violation))
        } else if is_stale {
            Some(marked("stale", Hue::Trying))
        } else if is_tombstone {
            Some(marked("tombstone", Hue::Quiet))
        } else if is_replica && is_empty && self.deletes.purged(key).is_some() {
            Some(marked("tombstone dropped|purged", Hue::Quiet))
        } else if copy.0.len() > 1 {
            Some(marked("siblings", Hue::Trying))
        } else {
            (!is_replica).then(|| marked("stand-in", Hue::Quiet))
        };
        Member { node: id, label: cluster.name(id).into(), value, remark }
    }
}

fn values(siblings: &Siblings) -> String {
    join(siblings.0.iter().map(Version::in_words), ",")
}
