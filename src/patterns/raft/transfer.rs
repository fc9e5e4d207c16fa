//! Leadership transfer (dissertation 3.10): a leader brings a follower up to date and asks it to
//! stand for election at once.

use super::leader::BATCH;
use super::message::Message;
use super::server::{Role, Server};
use super::{Timer, Turn};
use pattern::prelude::*;

impl Server {
    /// This server is asked to hand its leadership over.
    pub(super) fn hand_over(&mut self, turn: &mut Turn, to: NodeId) {
        let name = turn.rules.name(to);
        let Role::Leader(leader) = &mut self.role else {
            return turn.cx.note("does not lead: it has nothing to hand over");
        };
        if to == turn.cx.me() || !self.config.voters().contains(to) {
            return turn.cx.note(format_args!("cannot hand over to {name}"));
        }
        turn.cx.note(format_args!("hands over to {name}, and takes no more commands"));
        leader.successor = Some(to);
        // Its followers are free to vote for the successor whatever they have promised.
        leader.has_handed_over = true;
        turn.cx.set_timer(Timer::Transfer, turn.rules.election_timeout.1);
        self.urge(turn);
    }

    /// Asks the successor to stand as soon as it has all that this server has.
    pub(super) fn urge(&mut self, turn: &mut Turn) {
        let Some(leader) = self.leading() else { return };
        let Some(to) = leader.successor else { return };
        if leader.progress[to.index()].matched == turn.disk.log.last_index() {
            turn.cx.send(to, Message::TimeoutNow { term: turn.disk.term });
            self.retire(turn);
        } else {
            self.append_to(turn, to, BATCH);
        }
    }

    /// The successor has not been elected within an election timeout: the leader leads on.
    pub(super) fn keep_on(&mut self, turn: &mut Turn) {
        if let Role::Leader(leader) = &mut self.role
            && let Some(to) = leader.successor.take()
        {
            let name = turn.rules.name(to);
            turn.cx.note(format_args!("leads on: {name} has not taken over"));
            self.retire(turn);
        }
    }

    /// The leader asks this server to take over. It does not ask whether it could win: everybody
    /// hears the leader, and would say no.
    pub(super) fn take_over(&mut self, turn: &mut Turn) {
        let follows = !matches!(self.role, Role::Leader(_) | Role::Candidate(..));
        if follows && self.may_stand(turn.cx.me()) {
            self.stand(turn, true);
        }
    }
}
