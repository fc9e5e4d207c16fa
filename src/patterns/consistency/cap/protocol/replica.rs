//! A node with a copy of the register. It responds to the other nodes, and runs its clients' requests one at a time:
//! it queries a majority for the newest copy, applies the request, and stores the result at a majority.
//!
//! A compare-and-set cannot just store a higher timestamp, because two nodes could both find the expected value. So
//! the nodes run Paxos to decide which request succeeds that version. The winner's timestamp follows the old one
//! directly, so that no write comes between them (M. Burke, A. Cheng and W. Lloyd, *Gryff: Unifying Consensus and
//! Shared Registers*, NSDI 2020).

use super::*;
use crate::cap::testimony::witness_choice;
use common::ballot;
use common::quorum::{NodeSet, majority};

/// A node with a copy of the register.
#[derive(Clone, Debug, Default, Hash)]
pub struct Replica {
    pub(crate) requests: Requests<Request, Job>,
    /// Whether it has rejected its latest request.
    pub(crate) has_rejected: bool,
}

#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct Request {
    client: NodeId,
    serial: Serial,
    input: Input,
}

impl Request {
    pub(crate) fn id(self) -> (NodeId, Serial) {
        (self.client, self.serial)
    }
}

/// A compare-and-set that is proposed as the successor of a version.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Proposal {
    pub(crate) ballot: Ballot,
    request: (NodeId, Serial),
    pub(crate) value: u32,
}

/// What a node has promised and accepted about the successor of a version.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub(crate) struct Acceptor {
    promised: Ballot,
    accepted: Option<Proposal>,
}

/// The running request. Each of its phases is one round of messages, and waits for a majority.
#[derive(Clone, Debug, Hash)]
pub(crate) struct Job {
    pub(crate) request: Request,
    phase: Phase,
    round: Round,
    /// The nodes that have responded in this round, including this one.
    pub(crate) responded: NodeSet,
    /// The newest copy that the query has found, and later the result of the request.
    pub(crate) newest: Option<Version>,
}

#[derive(Clone, Copy, Debug, Hash)]
enum Phase {
    /// Looks for the newest copy.
    Query,
    /// Collects promises for this ballot, and the highest proposal that their senders have accepted.
    Prepare(Ballot, Option<Proposal>),
    /// Asks the nodes to accept this proposal.
    Accept(Proposal),
    /// Was outbid with this ballot, and lets the other node finish.
    BackOff(Ballot),
    /// Stores the newest copy. The request succeeds unless its comparison has failed.
    Store { succeeds: bool },
}

impl Replica {
    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match message {
            Message::Request(serial, value) => {
                self.on_request(from, serial, value.map_or(Input::Get, Input::Put), cx);
            }
            Message::CompareAndSet(serial, expected, value) => {
                self.on_request(from, serial, Input::CompareAndSet(expected, value), cx);
            }

            // Another node runs a request, or gossips.
            Message::Query(round) => cx.send(from, Message::State(round, cx.disk.copy)),
            Message::Store(round, copy) => {
                keep_newer(copy, cx);
                cx.send(from, Message::Stored(round));
            }
            Message::Prepare(round, base, ballot) => match vote(base, ballot, None, cx) {
                Ok(accepted) => cx.send(from, Message::Promise(round, accepted)),
                Err(higher) => cx.send(from, Message::Outbid(round, higher)),
            },
            Message::Accept(round, base, proposal) => {
                match vote(base, proposal.ballot, Some(proposal), cx) {
                    Ok(_) => cx.send(from, Message::Stored(round)),
                    Err(higher) => cx.send(from, Message::Outbid(round, higher)),
                }
            }

            Message::State(round, _)
            | Message::Stored(round)
            | Message::Promise(round, _)
            | Message::Outbid(round, _) => self.on_response(from, round, message, cx),
            // These are for clients.
            Message::Response(..) | Message::Unavailable(_) | Message::Mismatch(..) => {}
        }
    }

    fn on_request(&mut self, client: NodeId, serial: Serial, input: Input, cx: &mut Context) {
        // A duplicate must not run again: it could undo a later write.
        let served = cx.disk.served.get_or_insert_with(client, || 0);
        if serial > *served {
            *served = serial;
            self.requests.push(Request { client, serial, input });
            self.start_next(cx);
        }
    }

    fn start_next(&mut self, cx: &mut Context) {
        let Some(request) = self.requests.start_next() else { return };
        let responded = NodeSet::default();
        let mut job =
            Job { request, phase: Phase::Query, round: 0, responded, newest: cx.disk.copy };
        if cx.params().majority {
            job.begin(Phase::Query, Message::Query, cx);
            cx.set_timer(Timer::Majority, cx.params().timeout);
            self.requests.wait(job);
        } else {
            // AP: the node trusts its own copy. It sends the result to the others, but does not wait for them.
            job.apply(cx);
            self.respond(&job, cx);
        }
    }

    /// Counts a response of another node, and ends the phase when a majority has responded.
    fn on_response(&mut self, from: NodeId, round: Round, message: Message, cx: &mut Context) {
        let Some(job) = self.requests.waiting_mut().filter(|job| job.round == round) else {
            return;
        };
        match (message, &mut job.phase) {
            (_, Phase::BackOff(_)) => return,
            (Message::Outbid(_, ballot), _) => return job.back_off(ballot, cx),
            (Message::State(_, copy), _) => job.newest = job.newest.max(copy),
            (Message::Promise(_, Some(accepted)), Phase::Prepare(_, highest))
                if highest.is_none_or(|highest| highest.ballot <= accepted.ballot) =>
            {
                *highest = Some(accepted);
            }
            _ => {}
        }

        job.responded.insert(from);
        if job.responded.len() < majority(cx.params().nodes) {
            return;
        }
        match job.phase {
            Phase::Query => job.apply(cx),
            Phase::Prepare(ballot, highest) => job.propose(ballot, highest, cx),
            Phase::Accept(chosen) => job.on_chosen(chosen, cx),
            Phase::BackOff(_) => {}
            Phase::Store { .. } => {
                if let Some(job) = self.requests.end() {
                    cx.cancel_timer(Timer::Majority);
                    self.respond(&job, cx);
                }
            }
        }
    }

    fn respond(&mut self, job: &Job, cx: &mut Context) {
        let value = job.newest.map(|version| version.value);
        let succeeds = matches!(job.phase, Phase::Store { succeeds: true });
        let response = if succeeds { Message::Response } else { Message::Mismatch };
        self.has_rejected = false;
        cx.send(job.request.client, response(job.request.serial, value));
        self.start_next(cx);
    }

    /// CP: no majority has responded in time, so the node gives up availability rather than risk a stale result.
    pub(super) fn reject(&mut self, cx: &mut Context) {
        let Some(Job { request, .. }) = self.requests.end() else { return };
        self.has_rejected = true;
        cx.cancel_timer(Timer::BackOff);
        cx.send(request.client, Message::Unavailable(request.serial));
        self.start_next(cx);
    }

    /// The back-off is over.
    pub(super) fn retry(&mut self, cx: &mut Context) {
        if let Some(job) = self.requests.waiting_mut()
            && let Phase::BackOff(ballot) = job.phase
        {
            job.prepare(ballot, cx);
        }
    }
}

impl Job {
    /// Begins a phase, and sends its message to the other nodes.
    fn begin(&mut self, phase: Phase, message: impl FnOnce(Round) -> Message, cx: &mut Context) {
        cx.disk.round += 1;
        self.phase = phase;
        self.round = cx.disk.round;
        self.responded = NodeSet::of(cx.me());
        broadcast(message(self.round), cx);
    }

    /// Applies the request to the newest copy.
    fn apply(&mut self, cx: &mut Context) {
        match (self.request.input, self.newest) {
            (Input::Get, _) => {}
            (Input::Put(value), newest) => {
                let number = newest.map_or(0, |version| version.number) + 1;
                self.newest = Some(Version { number, by: cx.me(), swaps: 0, value });
            }
            (Input::CompareAndSet(expected, value), Some(base)) if base.value == expected => {
                if cx.params().majority {
                    return self.prepare(0, cx);
                }
                self.newest = Some(base.successor(value));
            }
            // A failed comparison has read the value, so it writes back like a read.
            (Input::CompareAndSet(..), _) => return self.store(false, cx),
        }
        self.store(true, cx);
    }

    fn store(&mut self, succeeds: bool, cx: &mut Context) {
        let newest = self.newest;
        keep_newer(newest, cx);
        self.begin(Phase::Store { succeeds }, |round| Message::Store(round, newest), cx);
    }

    /// Paxos, phase 1, for the successor of the newest copy. Its ballot is above `outbid`, and this node's promise.
    fn prepare(&mut self, outbid: Ballot, cx: &mut Context) {
        let Some(base) = self.newest else { return };
        let promised = cx.disk.successors.get(&base).map_or(0, |acceptor| acceptor.promised);
        let ballot = ballot::next(promised.max(outbid), cx.index(), cx.params().nodes);
        let own = vote(base, ballot, None, cx).unwrap_or_default();
        self.begin(Phase::Prepare(ballot, own), |round| Message::Prepare(round, base, ballot), cx);
    }

    /// Paxos, phase 2. The highest accepted proposal may have been chosen already, so it comes before the node's own.
    fn propose(&mut self, ballot: Ballot, highest: Option<Proposal>, cx: &mut Context) {
        let Input::CompareAndSet(_, value) = self.request.input else { return };
        let Some(base) = self.newest else { return };
        let own = Proposal { ballot, request: self.request.id(), value };
        let proposal = Proposal { ballot, ..highest.unwrap_or(own) };
        if let Err(higher) = vote(base, ballot, Some(proposal), cx) {
            return self.back_off(higher, cx);
        }
        self.begin(Phase::Accept(proposal), |round| Message::Accept(round, base, proposal), cx);
    }

    /// The successor is chosen. If another request has won, this one compares again with the winner's value.
    fn on_chosen(&mut self, chosen: Proposal, cx: &mut Context) {
        self.newest = self.newest.map(|base| base.successor(chosen.value));
        if chosen.request == self.request.id() {
            self.store(true, cx);
        } else {
            self.apply(cx);
        }
    }

    /// Waits for a random part of the timeout, so that two proposers do not keep outbidding each other.
    fn back_off(&mut self, ballot: Ballot, cx: &mut Context) {
        self.phase = Phase::BackOff(ballot);
        let shortest = Duration(cx.params().timeout.0 / 6);
        let wait = cx.rng().between(shortest, shortest * 2);
        cx.set_timer(Timer::BackOff, wait);
    }
}

/// The Paxos acceptor: promises a ballot for the successor of `base`, and accepts the proposal if there is one.
/// Returns its accepted proposal, or as an error the higher ballot that it has promised.
fn vote(
    base: Version,
    ballot: Ballot,
    proposal: Option<Proposal>,
    cx: &mut Context,
) -> Result<Option<Proposal>, Ballot> {
    let acceptor = cx.disk.successors.get_or_insert_with(base, Acceptor::default);
    if ballot < acceptor.promised {
        return Err(acceptor.promised);
    }
    *acceptor = Acceptor { promised: ballot, accepted: proposal.or(acceptor.accepted) };
    Ok(acceptor.accepted)
}

/// Repairs the nodes that have missed a write. Rounds begin at 1, so the responses count for no request.
pub(super) fn gossip(cx: &mut Context) {
    cx.set_timer(Timer::Gossip, cx.params().gossip_every);
    if cx.params().gossip {
        broadcast(Message::Store(0, cx.disk.copy), cx);
    }
}

fn keep_newer(copy: Option<Version>, cx: &mut Context) {
    witness_choice(cx.disk.copy, copy, cx);
    cx.disk.copy = cx.disk.copy.max(copy);
}

fn broadcast(message: Message, cx: &mut Context) {
    for replica in cx.peers() {
        cx.send(replica, message);
    }
}
