//! A coordinator: has all services reserve, confirms or cancels, and reports what has become of the trip.

use super::{Message, Metric, Open, Phase, SERVICE, Tcc, Timer};
use crate::common::quorum::NodeSet;
use crate::common::transaction::Tid;
use crate::common::turn::Turn;
use crate::common::unhashed::Unhashed;
use kernel::history::{Call, Key, Outcome};
use pattern::prelude::*;

/// A coordinator.
#[derive(Clone, Debug, Hash)]
pub struct Coordinator {
    pub(super) phase: Phase,
    /// The services that have answered in this phase.
    pub(super) answered: NodeSet,
    /// Those of them that have booked.
    booked: NodeSet,
    /// For the checks: the trip that its last event has ended, and whether that is booked; `None` if in part.
    pub(super) ended: Unhashed<Option<(Tid, Option<bool>)>>,
}

impl Coordinator {
    /// Goes on with the transaction on its disk.
    pub(super) fn boot(turn: &mut Turn<Tcc>) -> Coordinator {
        let phase = match turn.disk.open {
            None => Phase::Idle,
            Some(open) if open.confirm => Phase::Confirming,
            // It does not know whether all services have reserved.
            Some(_) => Phase::Cancelling,
        };
        let (answered, booked, ended) = Default::default();
        let coordinator = Coordinator { phase, answered, booked, ended };
        coordinator.ask(turn);
        coordinator
    }

    pub(super) fn on_timer(&mut self, turn: &mut Turn<Tcc>, timer: Timer) {
        self.ended = Unhashed(None);
        match timer {
            Timer::Trip => {
                turn.rules.workload().due(turn.cx);
                if self.phase == Phase::Idle {
                    turn.cx.workload("book");
                    self.begin(turn);
                }
            }
            Timer::Answer if self.phase == Phase::Trying => self.enter(Phase::Cancelling, turn),
            Timer::Answer => self.ask(turn),
            Timer::Hold(_) => turn.cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn begin(&mut self, turn: &mut Turn<Tcc>) {
        self.ended = Unhashed(None);
        let tid = Tid::of(turn.cx.index(), turn.rules.coordinators, turn.disk.begun);
        turn.disk.begun += 1;
        let op = Unhashed(turn.cx.invoke(Call::Add(Key(b't'), tid.0)));
        turn.disk.open = Some(Open { tid, confirm: false, op });
        self.enter(Phase::Trying, turn);
    }

    fn enter(&mut self, phase: Phase, turn: &mut Turn<Tcc>) {
        self.phase = phase;
        (self.answered, self.booked) = Default::default();
        if let (Phase::Confirming, Some(open)) = (phase, &mut turn.disk.open) {
            open.confirm = turn.rules.decision_log;
        }
        self.ask(turn);
    }

    /// Sends the request of its phase to the services that have not answered it.
    fn ask(&self, turn: &mut Turn<Tcc>) {
        let request = match self.phase {
            Phase::Idle => return turn.cx.cancel_timer(Timer::Answer),
            Phase::Trying => Message::Try,
            Phase::Confirming => Message::Confirm,
            Phase::Cancelling => Message::Cancel,
        };
        let Some(Open { tid, .. }) = turn.disk.open else {
            return turn.cx.bug("no transaction is open");
        };
        for service in turn.cx.nodes(SERVICE).filter(|it| !self.answered.contains(*it)) {
            turn.cx.send(service, request(tid));
        }
        turn.cx.set_timer(Timer::Answer, turn.rules.timeout);
    }

    pub(super) fn on_answer(&mut self, turn: &mut Turn<Tcc>, from: NodeId, message: Message) {
        self.ended = Unhashed(None);
        let Some(Open { tid, .. }) = turn.disk.open else { return };
        match (self.phase, message) {
            // A late answer.
            _ if message.tid() != tid => return,
            (Phase::Trying, Message::Refused(_)) => return self.enter(Phase::Cancelling, turn),
            (Phase::Confirming | Phase::Cancelling, Message::Confirmed(_)) => {
                self.booked.insert(from)
            }
            (Phase::Trying, Message::Reserved(_))
            | (Phase::Confirming, Message::Expired(_))
            | (Phase::Cancelling, Message::Cancelled(_)) => {}
            // An answer to an earlier phase.
            _ => return,
        }
        self.answered.insert(from);
        match self.phase {
            _ if self.answered.len() < turn.rules.services => {}
            Phase::Trying => self.enter(Phase::Confirming, turn),
            Phase::Confirming | Phase::Cancelling | Phase::Idle => self.end(turn),
        }
    }

    /// Reports what the services have done, which need not be what it has decided.
    fn end(&mut self, turn: &mut Turn<Tcc>) {
        let Some(Open { tid, op, .. }) = turn.disk.open.take() else {
            return turn.cx.bug("no transaction is open");
        };
        let (booked, outcome, metric) = match self.booked.len() {
            0 => (Some(false), Outcome::Failed, Metric::Cancelled),
            all if all == turn.rules.services => {
                (Some(true), Outcome::Done(None), Metric::Confirmed)
            }
            _ => {
                turn.cx.note(format_args!("{tid} is booked in part, and needs repair"));
                (None, Outcome::Unknown, Metric::Partial)
            }
        };
        turn.cx.complete(op.0, outcome);
        turn.cx.measure(metric, 1);
        self.ended = Unhashed(Some((tid, booked)));
        self.enter(Phase::Idle, turn);
    }
}
