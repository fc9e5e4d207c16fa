//! A coordinator: has all services reserve, confirms or cancels, and reports what has become of the trip.

use super::testimony::TRIPS;
use super::{Message, Metric, Open, Phase, SERVICE, Tcc, Timer};
use common::context::Context;
use common::quorum::NodeSet;
use common::transaction::Tid;
use common::unhashed::Unhashed;
use kernel::history::{Call, Outcome};
use pattern::ledger::{self, Class};
use pattern::prelude::*;

/// The ledger's key for the one trip that a coordinator has open.
const TRIP: u32 = 0;

/// A coordinator.
#[derive(Clone, Debug, Hash)]
pub struct Coordinator {
    pub(super) phase: Phase,
    /// The services that have answered in this phase.
    pub(super) answered: NodeSet,
    /// Those of them that have booked.
    booked: NodeSet,
    /// Whether a service has refused to reserve a unit for the open trip.
    is_sold_out: Unhashed<bool>,
    /// For the checks: the trip that its last event has ended, and whether that is booked; `None` if in part.
    pub(super) ended: Unhashed<Option<(Tid, Option<bool>)>>,
}

impl Coordinator {
    /// Goes on with the transaction on its disk.
    pub(super) fn boot(ctx: &mut Context<Tcc>) -> Coordinator {
        // An open trip is resumed from the disk, so only a wipe ends it.
        ledger::survive_crashes(ctx.cx);
        if ctx.disk.open.is_none() {
            ledger::close(ctx.cx, TRIP, ledger::Outcome::Failed);
        }

        let phase = match ctx.disk.open {
            None => Phase::Idle,
            Some(open) if open.confirm => Phase::Confirming,
            // It does not know whether all services have reserved.
            Some(_) => Phase::Cancelling,
        };
        let (answered, booked, is_sold_out, ended) = Default::default();
        let coordinator = Coordinator { phase, answered, booked, is_sold_out, ended };
        coordinator.ask(ctx);
        coordinator
    }

    pub(super) fn on_timer(&mut self, ctx: &mut Context<Tcc>, timer: Timer) {
        self.ended = Unhashed(None);
        match timer {
            Timer::Trip => {
                ctx.rules.workload().due(ctx.cx);
                if self.phase == Phase::Idle {
                    ctx.cx.workload("book");
                    self.begin(ctx);
                }
            }
            Timer::Answer if self.phase == Phase::Trying => self.enter(Phase::Cancelling, ctx),
            Timer::Answer => self.ask(ctx),
            Timer::Hold(_) => ctx.cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn begin(&mut self, ctx: &mut Context<Tcc>) {
        self.ended = Unhashed(None);
        let tid = Tid::of(ctx.cx.index(), ctx.rules.coordinators, ctx.disk.begun);
        ctx.disk.begun += 1;
        ledger::open(ctx.cx, TRIP, Class::Write);
        let op = Unhashed(ledger::internal(ctx.cx, Call::Add(TRIPS, tid.0)));
        ctx.disk.open = Some(Open { tid, confirm: false, op });
        self.enter(Phase::Trying, ctx);
    }

    fn enter(&mut self, phase: Phase, ctx: &mut Context<Tcc>) {
        self.phase = phase;
        (self.answered, self.booked) = Default::default();
        if let (Phase::Confirming, Some(open)) = (phase, &mut ctx.disk.open) {
            open.confirm = ctx.rules.decision_log;
        }
        self.ask(ctx);
    }

    /// Sends the request of its phase to the services that have not answered it.
    fn ask(&self, ctx: &mut Context<Tcc>) {
        let request = match self.phase {
            Phase::Idle => return ctx.cx.cancel_timer(Timer::Answer),
            Phase::Trying => Message::Try,
            Phase::Confirming => Message::Confirm,
            Phase::Cancelling => Message::Cancel,
        };
        let Some(Open { tid, .. }) = ctx.disk.open else {
            return ctx.cx.bug("no transaction is open");
        };
        for service in ctx.cx.nodes(SERVICE).filter(|it| !self.answered.contains(*it)) {
            ctx.cx.send(service, request(tid));
        }
        ctx.cx.set_timer(Timer::Answer, ctx.rules.timeout);
    }

    pub(super) fn on_answer(&mut self, ctx: &mut Context<Tcc>, from: NodeId, message: Message) {
        self.ended = Unhashed(None);
        let Some(Open { tid, .. }) = ctx.disk.open else { return };
        match (self.phase, message) {
            // A late answer.
            _ if message.tid() != tid => return,
            (Phase::Trying, Message::Refused(_)) => {
                self.is_sold_out.0 = true;
                return self.enter(Phase::Cancelling, ctx);
            }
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
            _ if self.answered.len() < ctx.rules.services => {}
            Phase::Trying => self.enter(Phase::Confirming, ctx),
            Phase::Confirming | Phase::Cancelling | Phase::Idle => self.end(ctx),
        }
    }

    /// Reports what the services have done, which need not be what it has decided.
    fn end(&mut self, ctx: &mut Context<Tcc>) {
        let Some(Open { tid, op, .. }) = ctx.disk.open.take() else {
            return ctx.cx.bug("no transaction is open");
        };
        let (booked, outcome, metric) = match self.booked.len() {
            0 => (Some(false), Outcome::Failed, Metric::Cancelled),
            all if all == ctx.rules.services => {
                (Some(true), Outcome::Done(None), Metric::Confirmed)
            }
            _ => {
                ctx.cx.note(format_args!("{tid} is booked in part, and needs repair"));
                (None, Outcome::Unknown, Metric::Partial)
            }
        };
        // Being sold out is not an outage.
        let is_declined = std::mem::take(&mut self.is_sold_out.0) && booked == Some(false);
        let result = if is_declined { ledger::Outcome::Declined } else { (&outcome).into() };
        ledger::close(ctx.cx, TRIP, result);
        ctx.cx.complete(op.0, outcome);
        ctx.cx.measure(metric, 1);
        self.ended = Unhashed(Some((tid, booked)));
        self.enter(Phase::Idle, ctx);
    }
}
