//! A Multi-Paxos server, in all three roles. As an acceptor it promises and accepts. As a proposer it runs phase 1 once
//! to become the leader, and then phase 2 for each command. As a learner it executes the decided commands in order.

use super::*;
use common::ballot;
use common::queue::Queue;
use common::quorum::{NodeSet, majority};
use kernel::vec_map::VecMap;
use pattern::clients::{Sighting, witness};

/// Fills an empty slot. It is the same for all leaders.
const NO_OP: Command = Command { client: NodeId(0), serial: 0, call: None };
/// How many decided commands a lagging server gets at a time. It asks for more after the next heartbeat.
const CATCH_UP_BATCH: usize = 16;

states! {
    pub enum State {
        /// Accepts what a leader proposes.
        Following: Quiet at (14, 50);
        /// Phase 1: waits for the promises of a majority.
        Preparing: Trying at (50, 14);
        /// Proposes commands.
        Leading: Leading at (86, 50);
    }
    moves {
        Following -> Preparing: "timeout";
        Preparing -> Leading: "promises";
        Preparing -> Following: "higher ballot";
        Leading -> Following: "higher ballot";
    }
}

/// The volatile state of a server. Its promise and its log are on disk.
#[derive(Clone, Debug, Hash)]
pub struct Server {
    pub(crate) state: State,
    /// In phase 1: the servers that have promised.
    promises: NodeSet,
    /// In phase 1: the reported proposal with the highest ballot for each slot, from the first undecided one on.
    pub(crate) reported: Vec<Option<Proposal>>,
    /// At a leader: the servers that have accepted its proposal, for each slot from the first undecided one on.
    acceptors: Queue<NodeSet>,
    /// At a leader: the length of its log at the last heartbeat.
    previous_length: Slot,
    /// The state machine, after all decided commands.
    pub(crate) store: VecMap<Key, u32>,
    /// The serial number and the result of each client's last executed command.
    responses: VecMap<NodeId, (u32, Answer)>,
}

impl Server {
    pub(super) fn boot(cx: &mut Context) -> Server {
        // Without the safeguard, only the ballots in the log survive, so the server may obey a leader that is deposed.
        if !cx.params().durable_promise {
            let ballots = cx.disk.log.iter().flatten().map(|proposal| proposal.ballot);
            cx.disk.promised = ballots.max().unwrap_or(0);
        }
        let mut server = Server::recovered(cx.disk);
        server.follow(cx.disk.promised, cx);

        // A new cluster has no leader to wait for, so its first server begins phase 1 immediately.
        if cx.disk.promised == 0 && cx.index() == 0 {
            cx.set_timer(Timer::Leader, Duration::ZERO);
        }
        server
    }

    /// A follower that has replayed the decided commands on its disk.
    pub(crate) fn recovered(disk: &Disk) -> Server {
        let mut server = Server {
            state: State::Following,
            promises: NodeSet::default(),
            reported: Vec::new(),
            acceptors: Queue::default(),
            previous_length: 0,
            store: VecMap::default(),
            responses: VecMap::default(),
        };
        let decided = disk.log.iter().take(disk.decided as usize).flatten();
        decided.for_each(|proposal| server.execute(&proposal.command));
        server
    }

    pub(crate) fn leads(&self) -> bool {
        self.state == State::Leading
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        let promised = cx.disk.promised;
        match message {
            // The acceptor keeps its promise. The rejection tells the sender that it has been outbid.
            Message::Prepare { ballot, .. }
            | Message::Accept { ballot, .. }
            | Message::Heartbeat { ballot, .. }
                if ballot < promised =>
            {
                cx.send(from, Message::Refused(promised));
            }
            Message::Prepare { ballot, first } => {
                self.follow(ballot, cx);
                let accepted = cx.disk.log.get(first as usize..).unwrap_or_default().to_vec();
                cx.send(from, Message::Promise { ballot, accepted });
            }
            Message::Accept { ballot, slot, command } => {
                self.follow(ballot, cx);
                accept(slot, command, cx.disk);
                cx.send(from, Message::Accepted { ballot, slot });
            }
            Message::Heartbeat { ballot, decided } => {
                self.follow(ballot, cx);
                self.learn(from, decided, cx);
            }

            // The proposer only counts responses to its current ballot.
            Message::Promise { ballot, accepted }
                if self.state == State::Preparing && ballot == promised =>
            {
                self.on_promise(from, accepted, cx);
            }
            Message::Accepted { ballot, slot } if self.leads() && ballot == promised => {
                self.on_accepted(from, slot, cx);
            }
            Message::Refused(ballot) if ballot > promised => self.follow(ballot, cx),
            Message::Request(command) if self.leads() => self.on_request(command, cx),
            Message::Missing(first) if self.leads() => {
                for slot in (first..cx.disk.decided).take(CATCH_UP_BATCH) {
                    send_accept(from, slot, cx);
                }
            }
            // A late response, or a message for the leader. A client times out, and tries another server.
            _ => {}
        }
    }

    /// Promises to reject lower ballots, and leaves the leadership to the owner of this one.
    fn follow(&mut self, ballot: Ballot, cx: &mut Context) {
        cx.disk.promised = ballot;
        self.state = State::Following;
        cx.cancel_timer(Timer::Heartbeat);
        reset_leader_timeout(cx);
    }

    /// Begins phase 1 for all undecided slots. No two servers use the same ballot.
    pub(super) fn prepare(&mut self, cx: &mut Context) {
        reset_leader_timeout(cx);
        self.state = State::Preparing;
        self.promises = NodeSet::default();
        self.reported.clear();

        let ballot = ballot::next(cx.disk.promised, cx.me().0, cx.params().servers);
        let first = cx.disk.decided;
        for peer in cx.peers() {
            cx.send(peer, Message::Prepare { ballot, first });
        }

        // The server is an acceptor too, and makes the first promise.
        cx.disk.promised = ballot;
        self.on_promise(cx.me(), cx.disk.log[first as usize..].to_vec(), cx);
    }

    /// If a slot is decided, the highest ballot that a majority reports for it has the decided command.
    fn on_promise(&mut self, from: NodeId, accepted: Vec<Option<Proposal>>, cx: &mut Context) {
        self.promises.insert(from);
        self.reported.resize(self.reported.len().max(accepted.len()), None);
        let ballot = |slot: &Option<Proposal>| slot.as_ref().map(|proposal| proposal.ballot);
        for (highest, proposal) in self.reported.iter_mut().zip(accepted) {
            if ballot(&proposal) > ballot(highest) {
                *highest = proposal;
            }
        }
        if self.promises.len() >= majority(cx.params().servers) {
            self.become_leader(cx);
        }
    }

    /// Rebuilds the undecided part of the log under the new ballot.
    fn become_leader(&mut self, cx: &mut Context) {
        let Disk { promised, decided, .. } = *cx.disk;
        cx.note(format_args!("leads with ballot {promised}"));
        self.state = State::Leading;
        self.acceptors = Queue::default();
        self.previous_length = 0;
        cx.disk.log.truncate(decided as usize);

        // Without the safeguard, new commands go into slots that may be decided.
        if !cx.params().adopts {
            self.reported.clear();
        }
        for (slot, proposal) in (decided..).zip(std::mem::take(&mut self.reported)) {
            match proposal {
                Some(proposal) => self.propose(proposal.command, cx),
                // No server of the majority has accepted anything here, so any command is safe.
                None if cx.params().fills_gaps => {
                    cx.note(format_args!("fills slot {} with a no-op", slot + 1));
                    self.propose(NO_OP, cx);
                }
                // Without the safeguard the gap stays, and blocks all later commands.
                None => {
                    cx.disk.log.push(None);
                    self.acceptors.push(NodeSet::default());
                }
            }
        }
        cx.cancel_timer(Timer::Leader);
        self.send_heartbeat(cx);
    }

    /// A retry gets the stored response, or waits for the proposal that is under way.
    fn on_request(&mut self, command: Command, cx: &mut Context) {
        let undecided = &cx.disk.log[cx.disk.decided as usize..];
        if self.is_executed(&command) {
            self.respond(command.client, cx);
        } else if !undecided.iter().flatten().any(|proposal| proposal.command == command) {
            self.propose(command, cx);
        }
    }

    /// Begins phase 2 for the next slot. The leader accepts its own proposal.
    fn propose(&mut self, command: Command, cx: &mut Context) {
        let slot = cx.disk.log.len() as Slot;
        accept(slot, command, cx.disk);
        self.acceptors.push(NodeSet::default());
        for peer in cx.peers() {
            send_accept(peer, slot, cx);
        }
        self.on_accepted(cx.me(), slot, cx);
    }

    /// Slots can reach a majority in any order, but the leader executes them in the order of the log.
    fn on_accepted(&mut self, from: NodeId, slot: Slot, cx: &mut Context) {
        // The slot may have been executed before this response arrived.
        let Some(index) = slot.checked_sub(cx.disk.decided) else { return };
        if let Some(acceptors) = self.acceptors.get_mut(index as usize) {
            acceptors.insert(from);
        }

        // Without the safeguard the leader decides alone, and the next leader's phase 1 can miss the command.
        let quorum = if cx.params().majorities { majority(cx.params().servers) } else { 1 };
        while self.acceptors.pop_if(|acceptors| acceptors.len() >= quorum).is_some() {
            let Some(command) = self.execute_next(cx) else { return };
            self.respond(command.client, cx);
        }
    }

    /// Keeps the others from timing out, and resends proposals that they have not accepted for a whole interval.
    pub(super) fn send_heartbeat(&mut self, cx: &mut Context) {
        let Disk { promised: ballot, decided, .. } = *cx.disk;
        for peer in cx.peers() {
            cx.send(peer, Message::Heartbeat { ballot, decided });
            for (slot, acceptors) in (decided..self.previous_length).zip(self.acceptors.iter()) {
                if !acceptors.contains(peer) {
                    send_accept(peer, slot, cx);
                }
            }
        }
        self.previous_length = cx.disk.log.len() as Slot;
        cx.set_timer(Timer::Heartbeat, cx.params().heartbeat);
    }

    /// A heartbeat says how many slots are decided, but not with which commands. So a follower only executes what this
    /// leader has proposed, and asks for the rest: a proposal with an earlier ballot may have lost.
    fn learn(&mut self, leader: NodeId, decided: Slot, cx: &mut Context) {
        while cx.disk.decided < decided {
            let next = cx.disk.log.get(cx.disk.decided as usize);
            if !matches!(next, Some(Some(proposal)) if proposal.ballot == cx.disk.promised) {
                return cx.send(leader, Message::Missing(cx.disk.decided));
            }
            self.execute_next(cx);
        }
    }

    /// Marks the next slot as decided, and executes its command.
    fn execute_next(&mut self, cx: &mut Context) -> Option<Command> {
        let Proposal { command, .. } = cx.disk.log.get(cx.disk.decided as usize)?.clone()?;
        cx.disk.decided += 1;

        // For the observer, which counts lost writes.
        if let Some(Call::Write(key, new)) = command.call
            && self.leads()
            && !self.is_executed(&command)
        {
            witness(cx, Sighting::Replaced { key, old: self.store.get(&key).copied(), new });
        }
        self.execute(&command);
        Some(command)
    }

    fn execute(&mut self, command: &Command) {
        // After a change of leader, a command and its retry can be in two slots.
        if self.is_executed(command) {
            return;
        }
        let answer = match command.call {
            Some(Call::Write(key, value)) => {
                self.store.insert(key, value);
                None
            }
            Some(Call::Read(key)) => self.store.get(&key).copied(),
            // A no-op.
            _ => return,
        };
        self.responses.insert(command.client, (command.serial, answer));
    }

    /// A client sends one command at a time, so its last serial number is enough to recognise duplicates.
    fn is_executed(&self, command: &Command) -> bool {
        self.responses.get(&command.client).is_some_and(|(serial, _)| *serial >= command.serial)
    }

    /// Sends the result of the client's last command. A no-op has no client, and gets no response.
    fn respond(&self, client: NodeId, cx: &mut Context) {
        if let Some(&(serial, answer)) = self.responses.get(&client) {
            cx.send(client, Message::Response(serial, answer));
        }
    }
}

/// The timeout is random, so that two servers rarely keep outbidding each other.
fn reset_leader_timeout(cx: &mut Context) {
    let (shortest, longest) = cx.params().leader_timeout;
    let timeout = cx.rng().between(shortest, longest);
    cx.set_timer(Timer::Leader, timeout);
}

/// Stores a proposal with the promised ballot, unless the slot is decided. Missed slots before it become gaps.
fn accept(slot: Slot, command: Command, disk: &mut Disk) {
    let index = slot as usize;
    disk.log.resize(disk.log.len().max(index + 1), None);
    if slot >= disk.decided {
        disk.log[index] = Some(Proposal { ballot: disk.promised, command });
    }
}

fn send_accept(to: NodeId, slot: Slot, cx: &mut Context) {
    if let Some(Some(proposal)) = cx.disk.log.get(slot as usize) {
        let command = proposal.command.clone();
        cx.send(to, Message::Accept { ballot: cx.disk.promised, slot, command });
    }
}
