//! The leader of a service, which takes all its requests.
//!
//! The replicas do not vote. One that hears nothing of the leader takes over, with a higher fencing token. An old
//! leader that was paused or cut off does not know that, so there can be several.

use kernel::ids::NodeId;
use kernel::time::Duration;

use super::Handler;
use crate::blocks::terms;
use crate::runtime::message::Message;
use crate::runtime::timers::Timer;

impl Handler<'_, '_, '_> {
    /// The silence after which the next replica leads, if the service has a leader.
    fn silence(&self) -> Option<Duration> {
        self.declared.leader.filter(|_| self.cx.block.node_count() > 1)
    }

    /// The leader, if that is another replica.
    pub(super) fn other_leader(&self) -> Option<NodeId> {
        self.silence()?;
        let leader = terms::leader(self.kept.term, self.cx.block.node_count());
        (leader != self.cx.index()).then(|| self.cx.block.node(leader))
    }

    /// Leads or follows, as the term says.
    pub(super) fn join(&mut self) {
        let Some(silence) = self.silence() else { return };
        if self.other_leader().is_none() {
            self.it.token = Some(self.kept.term + 1);
            self.cx.cancel_timer(Timer::Takeover);
            return self.send_heartbeats();
        }
        if self.it.token.take().is_some() {
            self.cx.cancel_timer(Timer::Heartbeat);
        }
        let patience =
            terms::patience(silence, self.kept.term, self.cx.index(), self.cx.block.node_count());
        self.cx.set_timer(Timer::Takeover, patience);
    }

    pub(super) fn take_over(&mut self) {
        self.kept.term = terms::next(self.kept.term, self.cx.index(), self.cx.block.node_count());
        self.cx.tell_callers(&Message::Promoted(self.kept.term));
        self.join();
    }

    pub(super) fn send_heartbeats(&mut self) {
        let Some(silence) = self.silence() else { return };
        for peer in self.cx.kernel.peers() {
            self.cx.send(peer, Message::Heartbeat(self.kept.term));
        }
        self.cx.set_timer(Timer::Heartbeat, Duration(silence.0 / terms::HEARTBEATS));
    }

    /// An old leader learns from the response that there is a newer one.
    pub(super) fn on_heartbeat(&mut self, from: NodeId, term: u32) {
        if term < self.kept.term {
            return self.cx.send(from, Message::Heartbeat(self.kept.term));
        }
        self.kept.term = term;
        self.join();
    }
}
