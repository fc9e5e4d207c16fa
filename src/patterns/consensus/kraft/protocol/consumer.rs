//! The consumer: it polls the broker that it believes to be the partition's leader, and tries the others in turn if it
//! gets no records. Each read carries the newest leader epoch that it has seen, so that a deposed broker can reject it.

use super::*;
use pattern::ledger::{self, Class, Outcome};

states! {
    pub enum Reading {
        Searching: Trying at (20, 50);
        Served: Good at (80, 50);
    }
    moves {
        Searching -> Served: "records";
        Served -> Searching: "no response";
    }
}

/// The key of the read in the ledger, which measures availability. Polls retry it until it succeeds or times out.
const READ: u32 = 0;

#[derive(Clone, Debug, Hash)]
pub struct Consumer {
    pub(crate) state: Reading,
    pub(crate) broker: NodeId,
    /// The newest leader epoch of the partition that it has seen.
    pub(crate) epoch: Epoch,
    /// Set if its latest poll has succeeded.
    pub(crate) served: Option<Served>,
}

/// The leader epochs that the two sides knew when a read was served.
#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct Served {
    pub(crate) broker_epoch: Epoch,
    pub(crate) consumer_epoch: Epoch,
}

impl Consumer {
    pub(super) fn boot(cx: &mut Context) -> Consumer {
        cx.set_timer(Timer::Read, cx.params().read_every);
        let first_broker = NodeId(cx.params().controllers);
        Consumer { state: Reading::Searching, broker: first_broker, epoch: 0, served: None }
    }

    pub(super) fn poll(&mut self, cx: &mut Context) {
        let params = cx.params();
        if self.served.take().is_none() {
            self.state = Reading::Searching;
            let next = cx.nodes(BROKER).find(|broker| *broker > self.broker);
            self.broker = next.unwrap_or(NodeId(params.controllers));
        }

        let failover = params.fetch_timeout.1 + params.session_timeout;
        ledger::time_out(cx, failover + ledger::PATIENCE);
        ledger::open(cx, READ, Class::Read);
        cx.send(self.broker, Message::Read(self.epoch));
        cx.set_timer(Timer::Read, params.read_every);
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match message {
            Message::Records { known, epoch } if from == self.broker && known == self.epoch => {
                ledger::close(cx, READ, Outcome::Succeeded);
                self.state = Reading::Served;
                self.served = Some(Served { broker_epoch: epoch, consumer_epoch: known });
                self.epoch = self.epoch.max(epoch);
            }
            Message::Refused { epoch, leader: Some(leader) } if epoch > self.epoch => {
                self.epoch = epoch;
                self.broker = leader;
                cx.send(leader, Message::Read(epoch));
            }
            // The response is late, or the broker knows no newer leader.
            _ => {}
        }
    }
}
