//! The figure of the CAP theorem: the copies of the register on both sides of a partition, and the nodes that the
//! last write and the last read have reached.

use super::properties::CONVERGES;
use super::{Cap, Cluster, Message, Mode, Node, REGISTER, Replica, Timer};
use crate::shared::accesses::{Accesses, RequestId};
use common::logs::talk;
use common::quorum::majority;
use kernel::history::Call;
use kernel::vec_map::VecMap;
use pattern::figure::ledger::marked;
use pattern::figure::quorums::{Member, Quorums};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// The most writes that are remembered.
const WRITES_MAX: usize = 32;

#[derive(Clone, Default)]
pub(super) struct Sides {
    accesses: Accesses,
    /// The open request of each client.
    open: VecMap<NodeId, Request>,
    /// What each client has read since its last write.
    read: VecMap<NodeId, u32>,
    writes: Vec<Write>,
    /// The latest read or compare-and-set that was not linearizable.
    anomaly: Option<(RequestId, Conclusion)>,
}

#[derive(Clone)]
struct Request {
    id: RequestId,
    call: Call,
    began: Time,
}

#[derive(Clone, Copy)]
struct Write {
    id: RequestId,
    value: u32,
    /// What its client had read before.
    basis: Option<u32>,
    began: Time,
    /// When it was acknowledged; `Time::NEVER` until then.
    ended: Time,
}

/// The line below the nodes, and the caption.
#[derive(Clone)]
struct Conclusion(Option<Chip>, String);

impl Conclusion {
    fn new(line: impl Into<String>, hue: Hue, caption: String) -> Conclusion {
        Conclusion(Some(marked(line, hue)), caption)
    }
}

impl Illustrator<Cap> for Sides {
    fn observe(&mut self, params: &Cap, cluster: &Cluster, step: &Step<Cap>) {
        if let Some(Node::Replica(replica)) = cluster.node(step.node) {
            return self.observe_quorum(params, replica, step);
        }
        if let Some(request) = self.open.get(&step.node).cloned()
            && let Some(result) = self.result(params, cluster, step, &request)
        {
            self.open.remove(&step.node);
            self.accesses.end(REGISTER, request.id, result);
        }
        for (_, message) in step.sent() {
            self.begin(params, cluster, step.node, *message);
        }
    }

    fn figure(&self, params: &Cap, cluster: &Cluster) -> Figure {
        let newest = params.replicas().map(|id| cluster.disk(id).copy).max().flatten();
        let member = |node: NodeId| {
            let copy = cluster.disk(node).copy;
            let text = copy.map_or("–".into(), |copy| format!("x={0}|{0}", copy.value));
            let value = match copy.is_some() && copy == newest {
                true => Chip::new(text, Hue::Leading, Fill::Solid),
                false => Chip::new(text, Hue::Quiet, Fill::Outline),
            };
            let remark = (copy != newest).then(|| match cluster.is_stuck(CONVERGES) {
                true => marked("stays stale|stale", Hue::Violation),
                false => marked("stale", Hue::Trying),
            });
            Member { node, label: cluster.name(node).into(), value, remark }
        };

        let needed = if params.majority { majority(params.nodes) } else { 1 };
        let Conclusion(result, caption) = self.conclusion(params, cluster, needed);
        let sets = self.accesses.sets(REGISTER, [needed; 2]);
        let quorums = Quorums { members: collect(params.replicas().map(member)), sets, result };
        let title = match params.mode {
            Mode::Cp if params.majority => "CP: wait for a majority",
            Mode::Cp => "CP off: respond without a majority",
            Mode::Ap => "AP: respond alone",
        };
        Figure::new(title, Content::Quorums(quorums), caption)
            .and("Requests", self.accesses.table())
    }
}

impl Sides {
    /// Records a request that a client sends.
    fn begin(&mut self, params: &Cap, cluster: &Cluster, client: NodeId, message: Message) {
        let (serial, call) = match message {
            Message::Request(serial, None) => (serial, Call::Read(REGISTER)),
            Message::Request(serial, Some(value)) => (serial, Call::Write(REGISTER, value)),
            Message::CompareAndSet(serial, old, new) => {
                (serial, Call::CompareAndSet(REGISTER, old, new))
            }
            _ => return,
        };
        let id = (client, serial);
        let began = cluster.now;
        self.accesses.begin(id, cluster.name(client), &call, call.to_string());
        self.open.insert(client, Request { id, call: call.clone(), began });

        let (Call::Write(_, value) | Call::CompareAndSet(_, _, value)) = call else { return };
        // Only a plain write can lose an update, and the workload writes blindly, whatever it has read.
        let depends_on_read = matches!(call, Call::Write(..)) && params.every == Duration::ZERO;
        let read = self.read.remove(&client);
        let basis = if depends_on_read { read } else { None };
        self.writes.push(Write { id, value, basis, began, ended: Time::NEVER });
        self.writes.drain(..self.writes.len().saturating_sub(WRITES_MAX));
    }

    /// Records the nodes that have responded to a replica's request.
    fn observe_quorum(&mut self, params: &Cap, replica: &Replica, step: &Step<Cap>) {
        // A finished request is gone from the replica, so the node that completed its quorum is added here.
        let peer = step.received().map(|(from, _)| from).filter(|from| from.0 < params.nodes);
        for (client, message) in step.sent() {
            if let Message::Response(serial, _) | Message::Mismatch(serial, _) = message
                && let Some(access) = self.accesses.open(REGISTER, (client, *serial))
            {
                access.nodes.insert(peer.unwrap_or(step.node));
            }
        }
        if let Some(job) = replica.requests.waiting()
            && let Some(access) = self.accesses.open(REGISTER, job.request.id())
        {
            access.nodes = job.responded;
        }
    }

    /// The result of a client's open request, if this step has ended it.
    fn result(
        &mut self,
        params: &Cap,
        cluster: &Cluster,
        step: &Step<Cap>,
        request: &Request,
    ) -> Option<Chip> {
        let (client, open) = request.id;
        Some(match step.received().map(|(_, message)| *message) {
            Some(Message::Response(serial, found)) if serial == open => {
                self.succeed(params, cluster, request, found)
            }
            Some(Message::Mismatch(serial, _)) if serial == open => {
                self.writes.retain(|write| write.id != request.id);
                marked("comparison failed|mismatch", Hue::Trying)
            }
            Some(Message::Unavailable(serial)) if serial == open => {
                marked("rejected: no majority|rejected", Hue::Bad)
            }
            _ if cluster.node(client).is_none() => marked("client crashed", Hue::Bad),
            _ if matches!(step.expired(), Some(Timer::Request)) => marked("timeout", Hue::Bad),
            _ => return None,
        })
    }

    /// The result of a request that has succeeded. It is an anomaly if it rests on an overwritten value.
    fn succeed(
        &mut self,
        params: &Cap,
        cluster: &Cluster,
        request: &Request,
        found: Option<u32>,
    ) -> Chip {
        let Request { id: id @ (client, _), began, .. } = *request;
        for write in self.writes.iter_mut().filter(|write| write.id == id) {
            write.ended = cluster.now;
        }
        let name = cluster.name(client);
        // With AP, an anomaly is the price of a choice, and breaks no promise.
        let hue = if params.mode == Mode::Ap { Hue::Trying } else { Hue::Violation };

        if let Call::CompareAndSet(_, old, _) = request.call
            && let Some(newer) = self.overwritten(Some(old), began)
        {
            let line = format!("x={old} was replaced twice");
            let caption = format!(
                "Not linearizable: {name} replaced x={old}, which x={newer} had already replaced"
            );
            self.anomaly = Some((id, Conclusion::new(line, hue, caption)));
            return marked("also succeeded", hue);
        }
        if request.call != Call::Read(REGISTER) {
            return marked("acknowledged", Hue::Good);
        }

        match found {
            Some(value) => self.read.insert(client, value),
            None => self.read.remove(&client),
        };
        let text = found.map_or("nothing".into(), |value| value.to_string());
        let Some(newer) = self.overwritten(found, began) else { return marked(text, Hue::Good) };
        let line = format!("stale read: {text}, not {newer}|stale read");
        let caption = format!("Stale read: {name} read {text} after x={newer} was acknowledged");
        self.anomaly = Some((id, Conclusion::new(line, hue, caption)));
        marked(format!("stale: {text}"), hue)
    }

    /// A value that had certainly replaced this one before a time: its write began after this one's had ended.
    /// `None` is the initial state, which counts as written at time zero.
    fn overwritten(&self, value: Option<u32>, before: Time) -> Option<u32> {
        let own = self.writes.iter().filter(|write| Some(write.value) == value);
        let written =
            if value.is_some() { own.map(|write| write.ended).max()? } else { Time::ZERO };
        let newer =
            self.writes.iter().rfind(|write| write.began >= written && write.ended < before)?;
        Some(newer.value)
    }

    /// What has gone wrong with the latest requests: an anomaly, or the loss of every copy.
    fn harm(&self, cluster: &Cluster) -> Option<Conclusion> {
        if let Some((id, conclusion)) = &self.anomaly
            && self.accesses.latest(REGISTER).iter().flatten().any(|access| access.id == *id)
        {
            return Some(conclusion.clone());
        }
        let Write { value, .. } = self.writes.iter().rfind(|write| write.ended < Time::NEVER)?;
        let is_lost = cluster.ids().all(|id| cluster.disk(id).copy.is_none());
        let caption = format!("x={value} was acknowledged, but no node has it any more");
        is_lost.then(|| Conclusion::new(format!("no copy of x={value}"), Hue::Bad, caption))
    }

    /// The value on which the last two writes were both based, if both are acknowledged.
    fn lost_update(&self) -> Option<u32> {
        let [.., first, second] = self.writes[..] else { return None };
        let are_acknowledged = first.ended.max(second.ended) < Time::NEVER;
        if are_acknowledged && first.basis == second.basis { first.basis } else { None }
    }

    /// Reports harm first, and then how the node that reaches the fewest others serves its clients.
    fn conclusion(&self, params: &Cap, cluster: &Cluster, needed: u16) -> Conclusion {
        if let Some(harm) = self.harm(cluster) {
            return harm;
        }
        let linked = |a, b| talk(cluster, a, b);
        // A node is linked with itself unless it is stopped. The clients' ids follow those of the replicas.
        let runs = |id: &NodeId| linked(*id, *id);
        let reach = |id| params.replicas().filter(|other| linked(id, *other)).count() as u16;
        let Some((reached, node)) = params.replicas().filter(runs).map(|id| (reach(id), id)).min()
        else {
            return Conclusion(None, "No node is running".into());
        };
        let nodes = params.nodes;
        let reaches = format!("{} reaches {reached} of {nodes} nodes", cluster.name(node));

        if reached < needed {
            let caption =
                format!("{reaches}, so it rejects requests: consistent, but not available");
            return Conclusion::new("the minority rejects requests", Hue::Bad, caption);
        }
        let mut clients = cluster.ids().skip(nodes.into()).filter(runs);
        if let Some(stranded) = clients.find(|id| !linked(*id, params.node_of(*id))) {
            let [client, node] = [stranded, params.node_of(stranded)].map(|id| cluster.name(id));
            let caption =
                format!("{client} gets no response from {node}, so its requests time out");
            return Conclusion(None, caption);
        }
        if reached < nodes && !params.majority {
            let caption = format!("{reaches} and responds anyway: available, but not consistent");
            return Conclusion::new("every node responds alone", Hue::Trying, caption);
        }
        if let Some(basis) = self.lost_update() {
            let caption = format!(
                "Lost update: two clients read x={basis}, and each then wrote its own value"
            );
            return Conclusion::new(format!("lost update: both read {basis}"), Hue::Bad, caption);
        }

        let caption = if cluster.is_stuck(CONVERGES) {
            "A node has missed a write, and nothing sends it again".into()
        } else if !params.majority {
            "Every node responds from its own copy, which may be stale".into()
        } else if reached < nodes {
            format!("{reaches}, which is still a majority")
        } else {
            format!(
                "Every request waits for {needed} of {nodes} nodes, so a read sees the last write"
            )
        };
        Conclusion(None, caption)
    }
}
