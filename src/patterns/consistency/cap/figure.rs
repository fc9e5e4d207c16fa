//! The figure of the CAP theorem: the copies of the register on both sides of a partition, and the nodes that the
//! last write and the last read have reached.

use super::options::Mode;
use super::{Cap, Message, Node, REGISTER};
use crate::shared::accesses::{Accesses, RequestId};
use common::quorum::{NodeSet, majority};
use common::steps::obstacle;
use kernel::history::Call;
use kernel::vec_map::VecMap;
use pattern::figure::ledger::marked;
use pattern::figure::quorums::{Member, Quorums};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

type Cluster<'a> = pattern::declare::Cluster<'a, Cap>;

/// The most writes that are remembered.
const WRITES_MAX: usize = 32;

#[derive(Clone, Default)]
pub(super) struct Sides {
    accesses: Accesses,
    /// The open request of each client, and when it began.
    open: VecMap<NodeId, (u32, Call, Time)>,
    /// What each client has read since its last write.
    read: VecMap<NodeId, u32>,
    writes: Vec<Write>,
    /// What was wrong with the last read or compare-and-set: in a few words, and in a sentence.
    anomaly: Option<(RequestId, Chip, String)>,
}

#[derive(Clone, Copy)]
struct Write {
    id: RequestId,
    value: u32,
    /// What its client had read before.
    basis: Option<u32>,
    began: Time,
    /// When it was acknowledged.
    ended: Time,
}

impl Illustrator<Cap> for Sides {
    fn observe(&mut self, it: &Cap, cluster: &Cluster, step: &Step<Cap>) {
        let node = step.node;
        if let Some(Node::Replica(replica)) = cluster.node(node) {
            let last = step.received().map(|it| it.0).filter(|from| from.0 < it.nodes);
            for (client, message) in step.sent() {
                if let Message::Response(serial, _) | Message::Mismatch(serial, _) = message
                    && let Some(access) = self.accesses.open(REGISTER, (client, *serial))
                {
                    access.nodes.insert(last.unwrap_or(node));
                }
            }
            if let Some(job) = replica.requests.waiting()
                && let Some(access) = self.accesses.open(REGISTER, (job.asked.0, job.asked.1))
            {
                access.nodes = job.answered;
            }
            return;
        }
        if let Some((serial, call, began)) = self.open.get(&node).cloned()
            && let Some(result) = self.result(cluster, step, (node, serial), call, began)
        {
            self.open.remove(&node);
            self.accesses.end(REGISTER, (node, serial), result);
        }
        for (_, message) in step.sent() {
            let (serial, call) = match *message {
                Message::Request(serial, None) => (serial, Call::Read(REGISTER)),
                Message::Request(serial, Some(value)) => (serial, Call::Write(REGISTER, value)),
                Message::CompareAndSet(serial, old, new) => {
                    (serial, Call::CompareAndSet(REGISTER, old, new))
                }
                _ => continue,
            };
            let (id, began) = ((node, serial), cluster.now);
            self.accesses.begin(id, cluster.name(node), REGISTER, call.clone());
            self.open.insert(node, (serial, call.clone(), began));
            if let Call::Write(_, value) | Call::CompareAndSet(_, _, value) = call {
                // The workload writes blindly, whatever it has read.
                let basis = self.read.remove(&node).filter(|_| it.every == Duration::ZERO);
                let basis = basis.filter(|_| matches!(call, Call::Write(..)));
                self.writes.push(Write { id, value, basis, began, ended: Time::NEVER });
                self.writes.drain(..self.writes.len().saturating_sub(WRITES_MAX));
            }
        }
    }

    fn figure(&self, it: &Cap, cluster: &Cluster) -> Figure {
        let nodes = || (0..it.nodes).map(NodeId);
        let newest = nodes().map(|id| cluster.disk(id).copy).max().flatten();
        let member = |node: NodeId| {
            let copy = cluster.disk(node).copy;
            let text = copy.map_or("–".into(), |it| format!("x={0}|{0}", it.value));
            let value = match copy.is_some() && copy == newest {
                true => Chip::new(text, Hue::Leading, Fill::Solid),
                false => Chip::new(text, Hue::Quiet, Fill::Outline),
            };
            // The second property is that every write reaches all nodes.
            let remark = (copy != newest).then(|| match cluster.is_stuck(1) {
                true => marked("stays stale|stale", Hue::Violation),
                false => marked("stale", Hue::Trying),
            });
            Member { node, label: cluster.name(node).into(), value, remark }
        };
        let needed = if it.majority { majority(it.nodes) } else { 1 };
        let (result, sentence) = self.conclusion(it, cluster, needed);
        let sets = self.accesses.sets(REGISTER, [needed; 2]);
        let content = Quorums { members: collect(nodes().map(member)), sets, result };
        let title = match cluster.options().mode {
            Mode::Cp if it.majority => "CP: wait for a majority",
            Mode::Cp => "CP promised, but no majority",
            Mode::Ap => "AP: respond alone",
        };
        Figure::new(title, Content::Quorums(content), sentence)
            .and("Requests", self.accesses.table())
    }
}

impl Sides {
    /// The result of a client's open request, if this step has ended it.
    fn result(
        &mut self,
        cluster: &Cluster,
        step: &Step<Cap>,
        id: RequestId,
        call: Call,
        began: Time,
    ) -> Option<Chip> {
        let found = match step.received().map(|it| *it.1) {
            Some(Message::Response(serial, found)) if serial == id.1 => found,
            Some(Message::Mismatch(serial, _)) if serial == id.1 => {
                self.writes.retain(|it| it.id != id);
                return Some(marked("comparison failed|mismatch", Hue::Trying));
            }
            Some(Message::Unavailable(serial)) if serial == id.1 => {
                return Some(marked("rejected: no majority|rejected", Hue::Bad));
            }
            _ if cluster.node(id.0).is_none() => return Some(marked("client crashed", Hue::Bad)),
            _ => {
                return matches!(step.expired(), Some(super::Timer::Request))
                    .then(|| marked("timeout", Hue::Bad));
            }
        };
        self.writes.iter_mut().filter(|it| it.id == id).for_each(|it| it.ended = cluster.now);
        let name = cluster.name(id.0);
        // With AP, an anomaly is the price of a choice, and breaks no promise.
        let hue = if cluster.options().mode == Mode::Ap { Hue::Trying } else { Hue::Violation };
        if let Call::CompareAndSet(_, old, _) = call
            && let Some(newer) = self.overwritten(Some(old), began)
        {
            let sentence = format!(
                "Not linearizable: {name} replaced x={old}, which x={newer} had already replaced"
            );
            self.anomaly = Some((id, marked(format!("x={old} was replaced twice"), hue), sentence));
            return Some(marked("also succeeded", hue));
        } else if call != Call::Read(REGISTER) {
            return Some(marked("acknowledged", Hue::Good));
        }
        self.read.remove(&id.0);
        found.and_then(|value| self.read.insert(id.0, value));
        let text = found.map_or("nothing".into(), |it| it.to_string());
        let Some(newer) = self.overwritten(found, began) else {
            return Some(marked(text, Hue::Good));
        };
        let sentence = format!("Stale read: {name} read {text} after x={newer} was acknowledged");
        self.anomaly = Some((
            id,
            marked(format!("stale read: {text}, not {newer}|stale read"), hue),
            sentence,
        ));
        Some(marked(format!("stale: {text}"), hue))
    }

    /// A value that had certainly replaced this one before a time.
    fn overwritten(&self, value: Option<u32>, before: Time) -> Option<u32> {
        let own = self.writes.iter().filter(|it| Some(it.value) == value).map(|it| it.ended).max();
        let written = if value.is_some() { own? } else { Time::ZERO };
        self.writes.iter().rfind(|it| it.began >= written && it.ended < before).map(|it| it.value)
    }

    /// The line below the nodes, and the sentence.
    fn conclusion(&self, it: &Cap, cluster: &Cluster, needed: u16) -> (Option<Chip>, String) {
        let latest = self.accesses.latest(REGISTER);
        if let Some((id, chip, sentence)) = &self.anomaly
            && latest.iter().flatten().any(|it| it.id == *id)
        {
            return (Some(chip.clone()), sentence.clone());
        }
        if let Some(Write { value, .. }) =
            self.writes.iter().rfind(|write| write.ended < Time::NEVER)
            && cluster.ids().all(|id| cluster.disk(id).copy.is_none())
        {
            let sentence = format!("x={value} was acknowledged, but no node has it any more");
            return (Some(marked(format!("no copy of x={value}"), Hue::Bad)), sentence);
        }
        let linked = |a, b| obstacle(cluster, a, b).is_none();
        let works = |id| linked(id, id);
        let side = |id| {
            (0..it.nodes).map(NodeId).filter(|other| linked(id, *other)).collect::<NodeSet>().len()
        };
        let smallest =
            (0..it.nodes).map(NodeId).filter(|id| works(*id)).map(|id| (side(id), id)).min();
        let Some((reached, node)) = smallest else { return (None, "No node is running".into()) };
        let reaches = format!("{} reaches {reached} of {} nodes", cluster.name(node), it.nodes);
        let stranded = cluster
            .ids()
            .skip(it.nodes.into())
            .find(|id| works(*id) && !linked(*id, it.node_of(*id)));
        if reached < needed {
            let sentence =
                format!("{reaches}, so it rejects requests: consistent, but not available");
            return (Some(marked("the minority rejects requests", Hue::Bad)), sentence);
        } else if let Some(client) = stranded {
            let (client, node) = (cluster.name(client), cluster.name(it.node_of(client)));
            return (
                None,
                format!("{client} gets no response from {node}, so its requests time out"),
            );
        } else if reached < it.nodes && !it.majority {
            let sentence = format!("{reaches} and responds anyway: available, but not consistent");
            return (Some(marked("every node responds alone", Hue::Trying)), sentence);
        } else if let [.., a, b] = self.writes[..]
            && let Some(basis) =
                a.basis.filter(|_| a.basis == b.basis && a.ended.max(b.ended) < Time::NEVER)
        {
            let sentence = format!(
                "Lost update: two clients read x={basis}, and each then wrote its own value"
            );
            return (Some(marked(format!("lost update: both read {basis}"), Hue::Bad)), sentence);
        }
        let sentence = match it.majority {
            _ if cluster.is_stuck(1) => {
                "A node has missed a write, and nothing sends it again".into()
            }
            true if reached < it.nodes => format!("{reaches}, which is still a majority"),
            true => format!(
                "Every request waits for {needed} of {} nodes, so a read sees the last write",
                it.nodes
            ),
            false => "Every node responds from its own copy, which may be stale".into(),
        };
        (None, sentence)
    }
}
