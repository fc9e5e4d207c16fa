//! A node of the ring as the coordinator of a request. It asks all `N` replicas, and responds to the client once a
//! quorum has answered. It then waits for the remaining answers, to repair stale replicas after a read.

use super::replica::{State, keep, local_versions};
use super::*;
use crate::quorum::Quorums;
use crate::quorum::ReadRepair;

/// A request that this node coordinates.
#[derive(Clone, Debug, Hash)]
pub(crate) struct Coordinated {
    pub(crate) client: NodeId,
    pub(crate) serial: u32,
    pub(crate) op: Op,
    /// The versions that each node has found or stored.
    pub(crate) answers: VecMap<NodeId, Siblings>,
    /// How many nodes beyond the replicas have been asked, for a sloppy quorum.
    stand_ins: u16,
    /// What was sent to the client.
    pub(crate) response: Option<Siblings>,
    write_back: Option<WriteBack>,
}

/// The result of a read, while blocking read repair stores it at a write quorum.
#[derive(Clone, Debug, Hash)]
struct WriteBack {
    versions: Siblings,
    holders: NodeSet,
    /// Whether the result has been sent to the other replicas since the client last asked.
    is_sent: bool,
}

impl Replica {
    pub(super) fn coordinate(&mut self, client: NodeId, serial: u32, op: Op, cx: &mut Context) {
        let params = cx.params();
        let me = cx.me();
        let key = op.key();

        // A retry starts the request afresh, but continues its write-back, whose messages may have been lost.
        let retried = self.find(client, serial);
        let write_back = retried.and_then(|slot| self.requests[slot].write_back.take());
        let write_back = write_back.map(|earlier| WriteBack { is_sent: false, ..earlier });
        // A client has one request at a time. Its earlier ones stay only if they were answered, for read repair.
        self.requests
            .retain(|old| old.client != client || (old.response.is_some() && old.serial != serial));

        cx.set_timer(Timer::Answers(client, serial), params.answer_timeout);
        let answers = VecMap::default();
        let request =
            Coordinated { client, serial, op, answers, stand_ins: 0, response: None, write_back };
        for replica in params.owners(key).filter(|replica| *replica != me) {
            // The hint is written before the replica is known to be silent, so that it survives a crash of this node.
            if params.hands_off {
                request.keep_write(replica, cx);
            }
            request.ask(replica, replica, cx);
        }

        let slot = self.requests.len();
        self.requests.push(request);
        if params.owns(me, key) {
            self.requests[slot].keep_write(me, cx);
            self.on_answer(slot, me, local_versions(key, cx), cx);
        }
    }

    /// An acknowledgement names no request. It counts for each write or write-back whose versions it covers.
    pub(super) fn on_stored(&mut self, from: NodeId, copy: &Copy, cx: &mut Context) {
        // An answer can remove its request, so the loop runs backwards.
        for slot in (0..self.requests.len()).rev() {
            let request = &self.requests[slot];
            let is_covered = match (&request.op, &request.write_back) {
                (Op::Put(_, version), _) => copy.versions.has(version, cx.params()),
                (Op::Get(_), Some(result)) => copy.versions.has_all(&result.versions, cx.params()),
                (Op::Get(_), None) => false,
            };
            if request.op.key() == copy.key && is_covered {
                self.on_answer(slot, from, copy.versions.clone(), cx);
            }
        }
    }

    /// The client gets its response after a quorum of answers, and the request ends after `N`.
    pub(super) fn on_answer(&mut self, slot: usize, from: NodeId, got: Siblings, cx: &mut Context) {
        let request = &mut self.requests[slot];
        request.answers.insert(from, got);
        if request.response.is_none()
            && let Some(result) = request.try_complete(cx)
        {
            cx.send(request.client, Message::Response(request.serial, result.clone()));
            request.response = Some(result);
        }
        if request.response.is_some() && request.answers.len() >= cx.params().replicas.into() {
            cx.cancel_timer(Timer::Answers(request.client, request.serial));
            self.requests.remove(slot).read_repair(cx);
        }
    }

    /// Some replicas have not answered in time. With sloppy quorums, the next nodes of the ring stand in for them.
    pub(super) fn on_timeout(&mut self, client: NodeId, serial: u32, cx: &mut Context) {
        let Some(slot) = self.find(client, serial) else { return };
        let request = &mut self.requests[slot];
        let stand_ins = request.next_stand_ins(cx.params());
        if stand_ins.is_empty() {
            // A request without a quorum stays, because late answers can still complete it.
            if request.response.is_some() {
                self.requests.remove(slot).read_repair(cx);
                self.state = State::of(cx.disk);
            }
            return;
        }

        request.stand_ins += stand_ins.len() as u16;
        cx.set_timer(Timer::Answers(client, serial), cx.params().answer_timeout);
        let me = cx.me();
        for &(stand_in, silent) in &stand_ins {
            if stand_in == me {
                request.keep_write(silent, cx);
            } else {
                request.ask(stand_in, silent, cx);
            }
        }
        if stand_ins.iter().any(|(stand_in, _)| *stand_in == me) {
            let versions = local_versions(request.op.key(), cx);
            self.on_answer(slot, me, versions, cx);
        }
    }

    pub(super) fn find(&self, client: NodeId, serial: u32) -> Option<usize> {
        self.requests.iter().position(|open| open.client == client && open.serial == serial)
    }
}

impl Coordinated {
    /// The write for a replica; `None` if it is a read.
    fn copy(&self, replica: NodeId) -> Option<Copy> {
        let Op::Put(key, version) = &self.op else { return None };
        Some(Copy { replica, key: *key, versions: Siblings(vec![version.clone()]) })
    }

    /// Puts a write on this node's disk: as its own data, or as a hint for another replica.
    fn keep_write(&self, replica: NodeId, cx: &mut Context) {
        if let Some(copy) = self.copy(replica) {
            keep(&copy, cx);
        }
    }

    /// Asks a replica, or another node that stands in for it.
    fn ask(&self, node: NodeId, replica: NodeId, cx: &mut Context) {
        let message = match self.copy(replica) {
            Some(copy) if node == replica => Message::Store(copy),
            Some(copy) => Message::Hint(copy),
            None => Message::Read(self.client, self.serial, self.op.key()),
        };
        cx.send(node, message);
    }

    /// Pairs the next unasked nodes of the ring with silent replicas, as many as answers are missing.
    fn next_stand_ins(&self, params: &Quorum) -> Vec<(NodeId, NodeId)> {
        if params.quorums == Quorums::Strict {
            return Vec::new();
        }
        let key = self.op.key();
        let unasked = params.ring(key).skip((params.replicas + self.stand_ins).into());
        let silent = params.owners(key).filter(|replica| self.answers.get(replica).is_none());
        let missing = usize::from(params.replicas) - self.answers.len();
        collect(unasked.zip(silent).take(missing))
    }

    /// The response for the client, once there is a quorum and any blocking read repair is done.
    fn try_complete(&mut self, cx: &mut Context) -> Option<Siblings> {
        if self.write_back.is_none() {
            if self.answers.len() < cx.params().quorum(&self.op) {
                return None;
            }
            let versions = self.merged_answers(cx.params());
            let blocks = cx.params().read_repair == ReadRepair::Blocking;
            if !blocks || matches!(self.op, Op::Put(..)) || versions.0.is_empty() {
                return Some(versions);
            }
            self.write_back =
                Some(WriteBack { versions, holders: NodeSet::default(), is_sent: false });
        }
        self.continue_write_back(cx)
    }

    /// Blocking read repair: returns the read's result once `W` replicas have it, so that no later read can miss it.
    fn continue_write_back(&mut self, cx: &mut Context) -> Option<Siblings> {
        let params = cx.params();
        let key = self.op.key();
        let WriteBack { versions, holders, is_sent } = self.write_back.as_mut()?;
        for (node, answer) in self.answers.iter() {
            if answer.has_all(versions, params) {
                holders.insert(*node);
            }
        }

        if holders.len() < params.write_quorum && !*is_sent {
            *is_sent = true;
            for replica in params.owners(key).collect::<NodeSet>().without(*holders).iter() {
                repair(Copy { replica, key, versions: versions.clone() }, cx);
                if replica == cx.me() {
                    holders.insert(replica);
                }
            }
        }
        (holders.len() >= params.write_quorum).then(|| versions.clone())
    }

    /// Ends the request. After a read, each replica whose answer lacked a version gets them all.
    fn read_repair(self, cx: &mut Context) {
        let Op::Get(key) = self.op else { return };
        let params = cx.params();
        let newest = self.merged_answers(params);
        if let Some(response) = &self.response {
            let was_fresh = response.has_all(&newest, params);
            cx.measure(if was_fresh { Metric::Newest } else { Metric::Old }, 1);
        }
        for (node, answer) in self.answers.iter() {
            if params.owns(*node, key) && !answer.has_all(&newest, params) {
                repair(Copy { replica: *node, key, versions: newest.clone() }, cx);
            }
        }
    }

    fn merged_answers(&self, params: &Quorum) -> Siblings {
        let mut merged = Siblings::default();
        self.answers.iter().for_each(|(_, answer)| merged.merge(answer, params));
        merged
    }

    /// All versions that this request could still send to a replica, even if one replaces another.
    pub(crate) fn carried(&self) -> Siblings {
        let answers = self.answers.iter().map(|(_, answer)| answer);
        let sets = answers.chain(self.write_back.iter().map(|result| &result.versions));
        let mut carried = collect(sets.flat_map(|siblings| &siblings.0).cloned());
        if let Op::Put(_, version) = &self.op {
            carried.push(version.clone());
        }
        Siblings(carried)
    }
}

fn repair(copy: Copy, cx: &mut Context) {
    if copy.replica == cx.me() {
        keep(&copy, cx);
    } else {
        cx.send(copy.replica, Message::Store(copy));
    }
}
