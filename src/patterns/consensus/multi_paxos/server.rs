//! A server. It proposes commands while it leads, accepts the leader's proposals, and executes the commands
//! that are decided.

use super::{Answer, Command, Context, Disk, Message, Proposal, Slot, Timer};
use common::ballot::{self, Ballot};
use common::queue::Queue;
use common::quorum::{NodeSet, majority};
use kernel::history::{Call, Key};
use kernel::vec_map::VecMap;
use pattern::clients::{Sighting, witness};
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
    pub(super) found: Vec<Option<Proposal>>,
    /// Leader: for each slot that is not decided, the servers that have accepted its proposal.
    accepted: Queue<NodeSet>,
    /// Leader: how long the log was at the last heartbeat.
    old: Slot,
    /// The store, after all decided commands.
    pub(super) store: VecMap<Key, u32>,
    /// The number of the last executed command of each client, and its answer.
    answers: VecMap<NodeId, (u32, Answer)>,
}

impl Server {
    /// When the cluster starts, the first server begins phase 1 immediately.
    pub(super) fn boot(ctx: &mut Context) -> Server {
        if !ctx.rules.durable_promise {
            let accepted = ctx.disk.log.iter().flatten().map(|it| it.ballot);
            ctx.disk.promised = accepted.max().unwrap_or(0);
        }
        let mut server = Server::recovered(ctx.disk);
        server.become_follower(ctx);
        if ctx.disk.promised == 0 && ctx.cx.index() == 0 {
            ctx.cx.set_timer(Timer::Leader, Duration::ZERO);
        }
        server
    }

    /// A follower that has executed the decided commands on its disk.
    pub(super) fn recovered(disk: &Disk) -> Server {
        let mut server = Server {
            state: State::Following,
            promises: NodeSet::default(),
            found: Vec::new(),
            accepted: Queue::default(),
            old: 0,
            store: VecMap::default(),
            answers: VecMap::default(),
        };
        let decided = disk.log.iter().take(disk.decided as usize).flatten();
        decided.for_each(|proposal| server.execute(&proposal.command));
        server
    }

    pub(super) fn leads(&self) -> bool {
        self.state == State::Leading
    }

    pub(super) fn on_message(&mut self, ctx: &mut Context, from: NodeId, message: Message) {
        match message {
            Message::Prepare { ballot, first } if self.promise(ctx, from, ballot) => {
                let accepted = ctx.disk.log.get(first as usize..).unwrap_or_default().to_vec();
                ctx.cx.send(from, Message::Promise { ballot, accepted });
            }
            Message::Accept { ballot, slot, command } if self.promise(ctx, from, ballot) => {
                accept(ctx, slot, command);
                ctx.cx.send(from, Message::Accepted { ballot, slot });
            }
            Message::Heartbeat { ballot, decided } if self.promise(ctx, from, ballot) => {
                self.learn(ctx, decided);
                if ctx.disk.decided < decided {
                    ctx.cx.send(from, Message::Missing(ctx.disk.decided));
                }
            }
            Message::Promise { ballot, accepted }
                if self.state == State::Preparing && ballot == ctx.disk.promised =>
            {
                self.on_promise(ctx, from, accepted);
            }
            Message::Accepted { ballot, slot } if self.leads() && ballot == ctx.disk.promised => {
                self.on_accepted(ctx, from, slot);
            }
            Message::Missing(first) if self.leads() => {
                // One batch at a time: it asks for more after the next heartbeat.
                for slot in (first..ctx.disk.decided).take(16) {
                    send(ctx, from, slot);
                }
            }
            Message::Refused(promised) if promised > ctx.disk.promised => {
                ctx.disk.promised = promised;
                self.become_follower(ctx);
            }
            Message::Request(command) if self.leads() => self.on_request(ctx, command),
            // It was refused, answers an earlier ballot, or is for the leader.
            _ => {}
        }
    }

    /// Whether a server with this ballot may lead. If so, this is a promise to refuse lower ones.
    fn promise(&mut self, ctx: &mut Context, from: NodeId, ballot: Ballot) -> bool {
        if ballot < ctx.disk.promised {
            ctx.cx.send(from, Message::Refused(ctx.disk.promised));
            return false;
        }
        ctx.disk.promised = ballot;
        self.become_follower(ctx);
        true
    }

    /// Becomes a follower, and restarts its election timeout.
    fn become_follower(&mut self, ctx: &mut Context) {
        self.state = State::Following;
        ctx.cx.cancel_timer(Timer::Heartbeat);
        wait(ctx);
    }

    /// Phase 1 for all slots: asks for promises, with the next ballot of this server.
    pub(super) fn prepare(&mut self, ctx: &mut Context) {
        let me = ctx.cx.me();
        wait(ctx);
        self.state = State::Preparing;
        let ballot = ballot::next(ctx.disk.promised, me.0, ctx.rules.servers);
        ctx.disk.promised = ballot;
        (self.promises, self.found) = (NodeSet::default(), Vec::new());
        let first = ctx.disk.decided;
        for peer in ctx.cx.peers() {
            ctx.cx.send(peer, Message::Prepare { ballot, first });
        }
        let accepted = ctx.disk.log[first as usize..].to_vec();
        self.on_promise(ctx, me, accepted);
    }

    /// Remembers the proposals with the highest ballots, and leads if a majority has promised.
    fn on_promise(&mut self, ctx: &mut Context, from: NodeId, accepted: Vec<Option<Proposal>>) {
        self.promises.insert(from);
        if self.found.len() < accepted.len() {
            self.found.resize(accepted.len(), None);
        }
        for (found, reported) in self.found.iter_mut().zip(accepted) {
            if reported.as_ref().map(|it| it.ballot) > found.as_ref().map(|it| it.ballot) {
                *found = reported;
            }
        }
        if self.promises.len() >= majority(ctx.rules.servers) {
            self.become_leader(ctx);
        }
    }

    /// Proposes again what may be decided, and fills the gaps.
    fn become_leader(&mut self, ctx: &mut Context) {
        let mut found = std::mem::take(&mut self.found);
        if !ctx.rules.adopts {
            found.clear();
        }
        ctx.cx.note(format_args!("leads with ballot {}", ctx.disk.promised));
        ctx.disk.log.truncate(ctx.disk.decided as usize);
        (self.state, self.accepted, self.old) = (State::Leading, Queue::default(), 0);
        for (slot, proposal) in (ctx.disk.decided..).zip(found) {
            match proposal {
                Some(it) => self.propose(ctx, it.command),
                None if ctx.rules.fills_gaps => {
                    ctx.cx.note(format_args!("fills slot {} with a no-op", slot + 1));
                    self.propose(ctx, Command::NO_OP);
                }
                None => {
                    ctx.disk.log.push(None);
                    self.accepted.push(NodeSet::default());
                }
            }
        }
        ctx.cx.cancel_timer(Timer::Leader);
        self.send_heartbeat(ctx);
    }

    /// Phase 2: proposes a command for the next slot.
    fn propose(&mut self, ctx: &mut Context, command: Command) {
        let slot = ctx.disk.log.len() as Slot;
        accept(ctx, slot, command);
        self.accepted.push(NodeSet::default());
        for peer in ctx.cx.peers() {
            send(ctx, peer, slot);
        }
        self.on_accepted(ctx, ctx.cx.me(), slot);
    }

    /// Executes the commands that a majority has accepted, in the order of their slots.
    fn on_accepted(&mut self, ctx: &mut Context, from: NodeId, slot: Slot) {
        // Other servers accept decided commands later.
        let Some(index) = slot.checked_sub(ctx.disk.decided) else { return };
        if let Some(by) = self.accepted.get_mut(index as usize) {
            by.insert(from);
        }
        let enough = if ctx.rules.majorities { majority(ctx.rules.servers) } else { 1 };
        while self.accepted.first().is_some_and(|by| by.len() >= enough) {
            self.accepted.pop();
            let Some(command) = self.execute_next(ctx) else { return };
            self.respond(ctx, &command);
        }
    }

    /// The leader has said how many slots are decided. Executes what this leader has proposed for them: a
    /// command of an earlier leader may not be the one that was decided.
    fn learn(&mut self, ctx: &mut Context, decided: Slot) {
        let promised = ctx.disk.promised;
        while ctx.disk.decided < decided
            && let Some(Some(next)) = ctx.disk.log.get(ctx.disk.decided as usize)
            && next.ballot == promised
        {
            self.execute_next(ctx);
        }
    }

    /// The next slot is decided: executes its command.
    fn execute_next(&mut self, ctx: &mut Context) -> Option<Command> {
        let Proposal { command, .. } = ctx.disk.log.get(ctx.disk.decided as usize)?.clone()?;
        ctx.disk.decided += 1;
        if let Some(Call::Write(key, new)) = command.call
            && self.state == State::Leading
            && self.answer(&command).is_none()
        {
            witness(ctx.cx, Sighting::Replaced { key, old: self.store.get(&key).copied(), new });
        }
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
    fn respond(&self, ctx: &mut Context, command: &Command) -> bool {
        let answer = self.answer(command);
        if let Some((serial, answer)) = answer {
            ctx.cx.send(command.client, Message::Response(serial, answer));
        }
        answer.is_some()
    }

    /// Leader: tells the others that it leads, and repeats proposals that may have been lost.
    pub(super) fn send_heartbeat(&mut self, ctx: &mut Context) {
        let (ballot, decided) = (ctx.disk.promised, ctx.disk.decided);
        for peer in ctx.cx.peers() {
            ctx.cx.send(peer, Message::Heartbeat { ballot, decided });
            for (slot, by) in (decided..self.old).zip(self.accepted.iter()) {
                if !by.contains(peer) {
                    send(ctx, peer, slot);
                }
            }
        }
        self.old = ctx.disk.log.len() as Slot;
        ctx.cx.set_timer(Timer::Heartbeat, ctx.rules.heartbeat);
    }

    /// Leader: proposes a client's command, unless it was executed or proposed before.
    fn on_request(&mut self, ctx: &mut Context, command: Command) {
        let open = &ctx.disk.log[ctx.disk.decided as usize..];
        let is_proposed = open.iter().flatten().any(|it| it.command == command);
        if !self.respond(ctx, &command) && !is_proposed {
            self.propose(ctx, command);
        }
    }
}

/// Sets a random election timeout, so that two servers seldom compete.
fn wait(ctx: &mut Context) {
    let (low, high) = ctx.rules.leader_timeout;
    let wait = ctx.cx.rng().between(low, high);
    ctx.cx.set_timer(Timer::Leader, wait);
}

/// Keeps a proposal of the current leader. What is decided stays.
fn accept(ctx: &mut Context, slot: Slot, command: Command) {
    let (index, log) = (slot as usize, &mut ctx.disk.log);
    if log.len() <= index {
        log.resize(index + 1, None);
    }
    if slot >= ctx.disk.decided {
        log[index] = Some(Proposal { ballot: ctx.disk.promised, command });
    }
}

/// Sends the leader's proposal for a slot to a server.
fn send(ctx: &mut Context, to: NodeId, slot: Slot) {
    let ballot = ctx.disk.promised;
    if let Some(Some(Proposal { command, .. })) = ctx.disk.log.get(slot as usize) {
        let command = command.clone();
        ctx.cx.send(to, Message::Accept { ballot, slot, command });
    }
}
