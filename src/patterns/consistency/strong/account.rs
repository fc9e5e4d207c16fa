//! An account: its balance, and its lock.

use super::{Disk, Message, Strong};
use common::context::Context;
use common::queue::Queue;
use common::transaction::Tid;
use pattern::prelude::*;

states! {
    pub enum State {
        Free: Quiet at (20, 50);
        /// A transfer has locked it.
        Locked: Trying at (80, 50);
    }
    moves {
        Free -> Locked: "lock"; Locked -> Free: "written";
    }
}

impl State {
    fn of(disk: &Disk) -> State {
        if disk.lock.is_some() { State::Locked } else { State::Free }
    }
}

/// What an account keeps in memory. Clients that still wait after a crash ask again.
#[derive(Clone, Debug, Hash)]
pub struct Account {
    pub(super) state: State,
    /// The transfers that wait for the lock, and their clients.
    pub(super) waiting: Queue<(Tid, NodeId)>,
}

impl Account {
    pub(super) fn boot(disk: &Disk) -> Account {
        Account { state: State::of(disk), waiting: Queue::default() }
    }

    pub(super) fn on_message(&mut self, ctx: &mut Context<Strong>, from: NodeId, message: Message) {
        match message {
            Message::Lock(tid) => {
                let asked = (tid, from);
                // A copy of the request may come after the transfer has ended.
                let late = ctx.disk.written.get(&from).is_some_and(|last| *last >= tid);
                if ctx.disk.lock == Some(asked) {
                    // The answer may have been lost.
                    grant(ctx, asked);
                } else if !late && !self.waiting.contains(&asked) {
                    self.waiting.push(asked);
                }
            }
            Message::Write(tid, balance) => {
                let locked = ctx.disk.lock == Some((tid, from)) || !ctx.rules.locks;
                let last = ctx.disk.written.get_or_insert_with(from, Tid::default);
                if locked && *last < tid {
                    *last = tid;
                    (ctx.disk.balance, ctx.disk.lock) = (Some(balance), None);
                }
                ctx.cx.send(from, Message::Written(tid));
            }
            // Answers are for clients.
            Message::Locked(..) | Message::Written(_) => {}
        }
        self.serve(ctx);
    }

    /// Gives the lock to the next one, if it is free.
    fn serve(&mut self, ctx: &mut Context<Strong>) {
        while ctx.disk.lock.is_none()
            && let Some(next) = self.waiting.pop()
        {
            ctx.disk.lock = ctx.rules.locks.then_some(next);
            grant(ctx, next);
        }
        self.state = State::of(ctx.disk);
    }

    pub(super) fn show(&self, it: &Strong, view: &mut NodeView) {
        let name = |(_, client): &(Tid, NodeId)| it.name(*client);
        view.list("waiting", self.waiting.iter().map(name));
    }
}

fn grant(ctx: &mut Context<Strong>, (tid, client): (Tid, NodeId)) {
    ctx.cx.send(client, Message::Locked(tid, ctx.disk.balance.unwrap_or_default()));
}
