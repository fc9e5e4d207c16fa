//! A broker: it fetches the metadata log, and serves reads while its own copy says that it leads the partition.

use super::*;

states! {
    /// The state of a broker, by its own copy of the metadata.
    pub enum State {
        /// Serves nobody.
        Fenced: Bad at (12, 50);
        /// Is an in-sync replica of the partition.
        Follower: Quiet at (50, 14);
        /// Leads the partition, and serves consumers.
        Leader: Good at (88, 50);
    }
    moves {
        Fenced -> Follower: "unfenced"; Fenced -> Leader: "elected";
        Follower -> Leader: "elected"; Follower -> Fenced: "fenced";
        Leader -> Fenced: "fenced"; Leader -> Follower: "replaced";
    }
}

#[derive(Clone, Debug, Hash)]
pub struct Broker {
    pub(crate) state: State,
    pub(crate) replica: Replica,
    /// For the checks and the figure: whether it served a read in its latest event.
    pub(crate) has_served: bool,
}

impl Broker {
    pub(super) fn boot(cx: &mut Context) -> Broker {
        // The new incarnation makes the controller register the broker again, even if its session has not expired.
        cx.disk.incarnation += 1;
        let mut replica = Replica::default();
        reset_timeout(cx);
        replica.fetch(cx);
        Broker { state: State::Fenced, replica, has_served: false }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        self.has_served = false;
        if let Message::Read(consumer_epoch) = message {
            self.on_read(from, consumer_epoch, cx);
        } else if self.replica.is_current(cx, from, &message)
            && self.replica.on_answer(cx, from, message)
        {
            reset_timeout(cx);
            self.state = self.committed_state(cx);
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        self.has_served = false;
        if timer == Timer::Fetch {
            self.replica.fetch(cx);
        } else {
            // Its controller does not respond, so the broker looks for another. It keeps serving meanwhile.
            self.replica.leader = None;
            reset_timeout(cx);
        }
    }

    /// What the committed records say about this broker. Those about an earlier incarnation do not count.
    fn committed_state(&self, cx: &Context) -> State {
        let metadata = self.replica.metadata(cx.disk);
        match metadata.broker(cx.me()) {
            None => State::Fenced,
            Some(own) if own.start != cx.disk.incarnation || own.fenced.is_some() => State::Fenced,
            Some(_) if metadata.leader == Some(cx.me()) => State::Leader,
            Some(_) => State::Follower,
        }
    }

    fn on_read(&mut self, consumer: NodeId, consumer_epoch: Epoch, cx: &mut Context) {
        let Metadata { leader, epoch, .. } = self.replica.metadata(cx.disk);

        // A newer leader epoch shows that this broker's metadata is stale. Without the safeguard it serves anyway.
        let is_stale = consumer_epoch > epoch && cx.params().consumer_epochs;
        self.has_served = self.state == State::Leader && !is_stale;
        if self.has_served {
            cx.send(consumer, Message::Records { known: consumer_epoch, epoch });
        } else {
            let leader = leader.filter(|leader| *leader != cx.me());
            cx.send(consumer, Message::Refused { epoch, leader });
        }
    }
}

/// Brokers hold no elections, so their timeout need not be random.
fn reset_timeout(cx: &mut Context) {
    let (shortest, _) = cx.params().fetch_timeout;
    cx.set_timer(Timer::Timeout, shortest);
}
