//! The controller: it keeps the configurations, and moves each shard by freeze, install and delete.
//!
//! It stores only the owners before and after, and not how far a move has come. After a crash it repeats all steps,
//! which is safe because the groups recognise duplicates by the configuration number.

use super::*;

states! {
    pub enum State {
        /// The configuration in force is the wanted one.
        Settled: Quiet at (20, 50);
        /// Shards are on their way to their next owner.
        Moving: Trying at (80, 50);
    }
    moves {
        Settled -> Moving: "move";
        Moving -> Settled: "all moved";
    }
}

#[derive(Clone, Debug, Default, Hash)]
pub struct Controller {
    pub(crate) moves: Vec<Move>,
    contacts: Contacts,
}

/// A shard that is moving, and the step that awaits its reply.
#[derive(Clone, Debug, Hash)]
pub(crate) struct Move {
    pub(crate) shard: Shard,
    pub(crate) step: Step,
}

#[derive(Clone, Debug, Hash)]
pub(crate) enum Step {
    Freeze,
    Install(Contents),
    Delete,
}

impl Controller {
    pub(super) fn boot(cx: &mut Context) -> Controller {
        if cx.disk.config.number == 0 {
            cx.disk.config = Config::first(cx.params());
            cx.disk.next = cx.disk.config.owners.clone();
            cx.disk.wanted = cx.disk.config.owners.clone();
        }
        let mut controller = Controller::default();
        controller.start_moves(cx);
        controller
    }

    /// Only one configuration is under way at a time. Further moves wait for it.
    pub(super) fn start_next_config(&mut self, cx: &mut Context) {
        if self.moves.is_empty() {
            cx.disk.next = cx.disk.wanted.clone();
            self.start_moves(cx);
        }
    }

    fn start_moves(&mut self, cx: &mut Context) {
        let moving = cx.disk.moving_shards();
        self.moves = collect(moving.map(|shard| Move { shard, step: Step::Freeze }));
        self.send_steps(None, cx);
    }

    /// Sends the current step of one shard, or of all.
    fn send_steps(&self, only: Option<Shard>, cx: &mut Context) {
        let number = cx.disk.config.number + 1;
        for pending in
            self.moves.iter().filter(|pending| only.is_none_or(|only| pending.shard == only))
        {
            let command = match &pending.step {
                Step::Freeze => Command::Freeze(number, pending.shard),
                Step::Install(contents) => {
                    Command::Install(number, pending.shard, contents.clone())
                }
                Step::Delete => Command::Delete(number, pending.shard),
            };
            self.contacts.send(pending.group(cx.disk), command, cx);
        }
        if !self.moves.is_empty() {
            cx.set_timer(Timer::Request, cx.params().request_timeout);
        }
    }

    pub(super) fn on_reply(&mut self, from: NodeId, reply: Reply, cx: &mut Context) {
        let (Reply::Frozen(number, shard, _)
        | Reply::Installed(number, shard)
        | Reply::Deleted(number, shard)) = reply
        else {
            return;
        };
        // The reply may belong to an earlier configuration, or to a move that has ended.
        if number != cx.disk.config.number + 1 {
            return;
        }
        let Some(index) = self.moves.iter().position(|pending| pending.shard == shard) else {
            return;
        };

        let step = &mut self.moves[index].step;
        match (&*step, reply) {
            (Step::Freeze, Reply::Frozen(_, _, contents)) => *step = Step::Install(contents),
            // The old owner must keep its copy until the new owner has committed one.
            (Step::Install(_), Reply::Installed(..)) => *step = Step::Delete,
            (Step::Delete, Reply::Deleted(..)) => _ = self.moves.remove(index),
            // A duplicate.
            _ => return,
        }
        self.contacts.keep(cx.params(), from);
        self.send_steps(Some(shard), cx);

        // Clients learn the new owners only when all shards have moved.
        if self.moves.is_empty() {
            cx.cancel_timer(Timer::Request);
            cx.disk.config = Config { number, owners: cx.disk.next.clone() };
            self.start_next_config(cx);
        }
    }

    /// A contact may be down or know no leader, so the controller resends each step to another server.
    pub(super) fn on_timeout(&mut self, cx: &mut Context) {
        for group in 0..cx.params().groups {
            if self.moves.iter().any(|pending| pending.group(cx.disk) == group) {
                self.contacts.rotate(cx.params(), group);
            }
        }
        self.send_steps(None, cx);
    }
}

impl Move {
    /// The group that has to take the current step.
    fn group(&self, disk: &Disk) -> Group {
        match self.step {
            Step::Freeze | Step::Delete => disk.config.owner(self.shard),
            Step::Install(_) => disk.next[usize::from(self.shard)],
        }
    }
}

impl Disk {
    /// The shards that have another owner in the next configuration.
    pub(crate) fn moving_shards(&self) -> impl Iterator<Item = Shard> {
        let owners = (0..).zip(&self.next);
        owners.filter(|(shard, next)| self.config.owner(*shard) != **next).map(|(shard, _)| shard)
    }
}
