//! A server. It proposes commands while it leads, accepts the leader's proposals, and executes the commands
//! that are decided.

use super::{Answer, Command, Message, Proposal, Slot, Timer, Turn};
use crate::common::ballot::{self, Ballot};
use crate::common::queue::Queue;
use crate::common::quorum::{NodeSet, majority};
use kernel::history::{Call, Key};
use kernel::table::Table;
use pattern::prelude::*;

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

/// What a server keeps in memory.
#[derive(Clone, Debug, Hash)]
pub struct Server {
    pub(super) state: State,
    /// Phase 1: the servers that have promised.
    promises: NodeSet,
    /// Phase 1: of what these have accepted, the proposals with the highest ballots, from the first
    /// slot on that this server does not know to be decided.
    found: Vec<Option<Proposal>>,
    /// Leader: for each slot that is not decided, the servers that have accepted its proposal.
    accepted: Queue<NodeSet>,
    /// Leader: how long the log was at the last heartbeat.
    old: Slot,
    /// The store, after all decided commands.
    pub(super) store: Table<Key, u32>,
    /// The number of the last executed command of each client, and its answer.
    answers: Table<NodeId, (u32, Answer)>,
}

impl Server {
    /// The first server wants to lead at once when the cluster starts.
    pub(super) fn boot(turn: &mut Turn) -> Server {
        if !turn.rules.durable_promise {
            let accepted = turn.disk.log.iter().flatten().map(|it| it.ballot);
            turn.disk.promised = accepted.max().unwrap_or(0);
        }
        let mut server = Server {
            state: State::Following,
            promises: NodeSet::default(),
            found: Vec::new(),
            accepted: Queue::default(),
            old: 0,
            store: Table::default(),
            answers: Table::default(),
        };
        let decided = turn.disk.log.iter().take(turn.disk.decided as usize).flatten();
        decided.for_each(|it| server.execute(&it.command));
        server.follow(turn);
        if turn.disk.promised == 0 && turn.cx.index() == 0 {
            turn.cx.set_timer(Timer::Leader, Span::ZERO);
        }
        server
    }

    pub(super) fn leads(&self) -> bool {
        self.state == State::Leading
    }

    pub(super) fn on_message(&mut self, turn: &mut Turn, from: NodeId, message: Message) {
        match message {
            Message::Prepare { ballot, first } if self.obeys(turn, from, ballot) => {
                let accepted = turn.disk.log.get(first as usize..).unwrap_or_default().to_vec();
                turn.cx.send(from, Message::Promise { ballot, accepted });
            }
            Message::Accept { ballot, slot, command } if self.obeys(turn, from, ballot) => {
                accept(turn, slot, command);
                turn.cx.send(from, Message::Accepted { ballot, slot });
            }
            Message::Heartbeat { ballot, decided } if self.obeys(turn, from, ballot) => {
                self.learn(turn, decided);
                if turn.disk.decided < decided {
                    turn.cx.send(from, Message::Missing(turn.disk.decided));
                }
            }
            Message::Promise { ballot, accepted }
                if self.state == State::Preparing && ballot == turn.disk.promised =>
            {
                self.on_promise(turn, from, accepted);
            }
            Message::Accepted { ballot, slot } if self.leads() && ballot == turn.disk.promised => {
                self.on_accepted(turn, from, slot);
            }
            Message::Missing(first) if self.leads() => {
                // Not all at once: it asks for more after the next heartbeat.
                for slot in (first..turn.disk.decided).take(16) {
                    send(turn, from, slot);
                }
            }
            Message::Refused(promised) if promised > turn.disk.promised => {
                turn.disk.promised = promised;
                self.follow(turn);
            }
            Message::Request(command) if self.leads() => self.on_request(turn, command),
            // It was refused, answers an earlier ballot, or is for the leader.
            _ => {}
        }
    }

    /// Whether a server with this ballot may lead. If so, this is a promise to refuse lower ones.
    fn obeys(&mut self, turn: &mut Turn, from: NodeId, ballot: Ballot) -> bool {
        if ballot < turn.disk.promised {
            turn.cx.send(from, Message::Refused(turn.disk.promised));
            return false;
        }
        turn.disk.promised = ballot;
        self.follow(turn);
        true
    }

    /// Accepts what another server proposes, and wants to lead if it hears nothing for a while.
    fn follow(&mut self, turn: &mut Turn) {
        self.state = State::Following;
        turn.cx.cancel_timer(Timer::Heartbeat);
        wait(turn);
    }

    /// Phase 1 for all slots: asks for promises, with the next ballot of this server.
    pub(super) fn prepare(&mut self, turn: &mut Turn) {
        let me = turn.cx.me();
        wait(turn);
        self.state = State::Preparing;
        let ballot = ballot::next(turn.disk.promised, me.0, turn.rules.servers);
        turn.disk.promised = ballot;
        (self.promises, self.found) = (NodeSet::default(), Vec::new());
        let first = turn.disk.decided;
        for peer in turn.cx.peers() {
            turn.cx.send(peer, Message::Prepare { ballot, first });
        }
        let accepted = turn.disk.log[first as usize..].to_vec();
        self.on_promise(turn, me, accepted);
    }

    /// Remembers the proposals with the highest ballots, and leads if a majority has promised.
    fn on_promise(&mut self, turn: &mut Turn, from: NodeId, accepted: Vec<Option<Proposal>>) {
        self.promises.insert(from);
        if self.found.len() < accepted.len() {
            self.found.resize(accepted.len(), None);
        }
        for (found, told) in self.found.iter_mut().zip(accepted) {
            if told.as_ref().map(|it| it.ballot) > found.as_ref().map(|it| it.ballot) {
                *found = told;
            }
        }
        if self.promises.len() >= majority(turn.rules.servers) {
            self.lead(turn);
        }
    }

    /// Proposes again what may be decided, and fills the gaps.
    fn lead(&mut self, turn: &mut Turn) {
        let mut found = std::mem::take(&mut self.found);
        if !turn.rules.adopts {
            found.clear();
        }
        turn.cx.note(format_args!("leads with ballot {}", turn.disk.promised));
        turn.disk.log.truncate(turn.disk.decided as usize);
        (self.state, self.accepted, self.old) = (State::Leading, Queue::default(), 0);
        for (slot, proposal) in (turn.disk.decided..).zip(found) {
            match proposal {
                Some(it) => self.propose(turn, it.command),
                None if turn.rules.fills_gaps => {
                    turn.cx.note(format_args!("fills slot {} with a no-op", slot + 1));
                    self.propose(turn, Command::NO_OP);
                }
                None => {
                    turn.disk.log.push(None);
                    self.accepted.push(NodeSet::default());
                }
            }
        }
        turn.cx.cancel_timer(Timer::Leader);
        self.beat(turn);
    }

    /// Phase 2: proposes a command for the next slot.
    fn propose(&mut self, turn: &mut Turn, command: Command) {
        let slot = turn.disk.log.len() as Slot;
        accept(turn, slot, command);
        self.accepted.push(NodeSet::default());
        for peer in turn.cx.peers() {
            send(turn, peer, slot);
        }
        self.on_accepted(turn, turn.cx.me(), slot);
    }

    /// Executes the commands that a majority has accepted, in the order of their slots.
    fn on_accepted(&mut self, turn: &mut Turn, from: NodeId, slot: Slot) {
        // Other servers accept decided commands later.
        let Some(place) = slot.checked_sub(turn.disk.decided) else { return };
        if let Some(by) = self.accepted.get_mut(place as usize) {
            by.insert(from);
        }
        let enough = if turn.rules.majorities { majority(turn.rules.servers) } else { 1 };
        while self.accepted.first().is_some_and(|by| by.len() >= enough) {
            self.accepted.pop();
            let Some(command) = self.execute_next(turn) else { return };
            self.respond(turn, &command);
        }
    }

    /// The leader has said how many slots are decided. Executes what this leader has proposed for them: a
    /// command of an earlier leader may not be the one that was decided.
    fn learn(&mut self, turn: &mut Turn, decided: Slot) {
        let promised = turn.disk.promised;
        while turn.disk.decided < decided
            && let Some(Some(next)) = turn.disk.log.get(turn.disk.decided as usize)
            && next.ballot == promised
        {
            self.execute_next(turn);
        }
    }

    /// The next slot is decided: executes its command.
    fn execute_next(&mut self, turn: &mut Turn) -> Option<Command> {
        let Proposal { command, .. } = turn.disk.log.get(turn.disk.decided as usize)?.clone()?;
        turn.disk.decided += 1;
        self.execute(&command);
        Some(command)
    }

    /// Executes a command, unless that was done before: a client's retry may be in two slots.
    fn execute(&mut self, command: &Command) {
        if self.answer(command).is_some() {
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
        self.answers.insert(command.client, (command.serial, answer));
    }

    /// The last answer to the client, if this command was executed. Clients wait for one answer at a time,
    /// so nobody waits for those before.
    fn answer(&self, command: &Command) -> Option<(u32, Answer)> {
        self.answers.get(&command.client).copied().filter(|(serial, _)| *serial >= command.serial)
    }

    /// Leader: answers a command if it was executed, and says whether it was.
    fn respond(&self, turn: &mut Turn, command: &Command) -> bool {
        let answer = self.answer(command);
        if let Some((serial, answer)) = answer {
            turn.cx.send(command.client, Message::Response(serial, answer));
        }
        answer.is_some()
    }

    /// Leader: tells the others that it leads, and repeats proposals that may have been lost.
    pub(super) fn beat(&mut self, turn: &mut Turn) {
        let (ballot, decided) = (turn.disk.promised, turn.disk.decided);
        for peer in turn.cx.peers() {
            turn.cx.send(peer, Message::Heartbeat { ballot, decided });
            for (slot, by) in (decided..self.old).zip(self.accepted.iter()) {
                if !by.contains(peer) {
                    send(turn, peer, slot);
                }
            }
        }
        self.old = turn.disk.log.len() as Slot;
        turn.cx.set_timer(Timer::Heartbeat, turn.rules.heartbeat);
    }

    /// Leader: proposes a client's command, unless it was executed or proposed before.
    fn on_request(&mut self, turn: &mut Turn, command: Command) {
        let open = &turn.disk.log[turn.disk.decided as usize..];
        let is_proposed = open.iter().flatten().any(|it| it.command == command);
        if !self.respond(turn, &command) && !is_proposed {
            self.propose(turn, command);
        }
    }
}

/// Waits for a random time, so that two servers seldom want to lead at once.
fn wait(turn: &mut Turn) {
    let (low, high) = turn.rules.leader_timeout;
    let wait = turn.cx.rng().between(low, high);
    turn.cx.set_timer(Timer::Leader, wait);
}

/// Keeps a proposal of the current leader. What is decided stays.
fn accept(turn: &mut Turn, slot: Slot, command: Command) {
    let (place, log) = (slot as usize, &mut turn.disk.log);
    if log.len() <= place {
        log.resize(place + 1, None);
    }
    if slot >= turn.disk.decided {
        log[place] = Some(Proposal { ballot: turn.disk.promised, command });
    }
}

/// Sends the leader's proposal for a slot to a server.
fn send(turn: &mut Turn, to: NodeId, slot: Slot) {
    let ballot = turn.disk.promised;
    if let Some(Some(Proposal { command, .. })) = turn.disk.log.get(slot as usize) {
        let command = command.clone();
        turn.cx.send(to, Message::Accept { ballot, slot, command });
    }
}
