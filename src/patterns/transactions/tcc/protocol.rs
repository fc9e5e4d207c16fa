//! Try, Confirm, Cancel: services reserve first, and then a coordinator confirms all reservations or cancels them.
//!
//! After P. Helland, *Life beyond Distributed Transactions* (CIDR 2007), where an operation is tentative,
//! then confirmed or cancelled, and G. Pardon and C. Pautasso, *Atomic Distributed Transactions: a RESTful
//! Design* (WS-REST 2014).
//!
//! # How it works
//!
//! A **coordinator** books a trip, which needs a unit from each **service**: a seat, a room, a payment. It sends Try to
//! all of them. A service takes a unit out of its stock and reserves it for a limited time; nobody holds a lock. If all
//! have reserved, the coordinator writes its decision to disk and sends Confirm. After a rejection or a timeout it
//! sends Cancel, and the units go back. It resends Confirm or Cancel until every service has responded.
//!
//! # What it rests on
//!
//! Requests can be lost, duplicated or late, so a service keeps the state of each booking on disk. A second Confirm or
//! Cancel changes nothing, a Cancel succeeds without a reservation, and a Try that comes after its Cancel is rejected.
//! A restarted coordinator confirms its open trip if that decision is on its disk, and otherwise cancels it.
//!
//! Reservations expire, so a failed coordinator does not block the stock. The price is atomicity: if a reservation
//! expires before its Confirm arrives, the trip is only partly booked.
//!
//! `doc.md` says where this differs from its sources.

use super::testimony::{TRIPS, witness_sale};
use super::{COORDINATOR, Context, Input, Metric, SERVICE};
use common::quorum::NodeSet;
use common::transaction::Tid;
use common::unhashed::Unhashed;
use kernel::history::{Call, Outcome};
use kernel::ids::OpId;
use kernel::vec_map::VecMap;
use pattern::ledger::{self, Class};
use pattern::prelude::*;

/// `ledger` measures the outcome and latency of requests. This is its key for a coordinator's one open trip.
const TRIP: u32 = 0;

// A `Tid` is the id of a transaction, which books one trip.
messages! {
    /// A request of a coordinator, or the answer of a service.
    #[derive(Clone, Copy, Debug, Hash)]
    pub enum Message as Kind {
        /// A coordinator asks all services to reserve a unit.
        Try(Tid), Wedge, Trying;
        /// The service has reserved a unit.
        Reserved(Tid), Ring, Good;
        /// The service is out of stock, or the transaction was already cancelled.
        Refused(Tid), BarredRing, Bad;
        /// All services have reserved: the coordinator makes the reservations final.
        Confirm(Tid), Dart, Leading;
        /// The reservation is final.
        Confirmed(Tid), Ring, Good;
        /// The reservation has expired, so there is nothing to confirm.
        Expired(Tid), BarredRing, Bad;
        /// A service has rejected Try or timed out: the coordinator releases all reservations.
        Cancel(Tid), Dart, Bad;
        /// Nothing is reserved for the transaction, and never will be.
        Cancelled(Tid), Ring, Quiet;
    }
}

impl Message {
    pub(super) fn tid(self) -> Tid {
        match self {
            Message::Try(tid)
            | Message::Reserved(tid)
            | Message::Refused(tid)
            | Message::Confirm(tid)
            | Message::Confirmed(tid)
            | Message::Expired(tid)
            | Message::Cancel(tid)
            | Message::Cancelled(tid) => tid,
        }
    }
}

timers! {
    pub enum Timer {
        /// A coordinator has not received all responses.
        Answer = "answer timeout", ring;
        /// A reservation was neither confirmed nor cancelled.
        Hold(Tid) = "reservation", ring;
        /// The next trip is due.
        Trip = "next trip";
    }
}

states! {
    /// What a coordinator is doing.
    pub enum Phase {
        Idle: Quiet at (12, 50);
        /// Waits for reservations.
        Trying: Trying at (50, 50);
        /// Has decided to confirm, and resends Confirm until every service has responded.
        Confirming: Leading at (80, 14);
        /// Has decided to cancel, and resends Cancel until every service has responded.
        Cancelling: Bad at (80, 86);
    }
    moves {
        Idle -> Trying: "trip";
        Trying -> Confirming: "all reserved"; Trying -> Cancelling: "rejection or timeout";
        Confirming -> Idle: "all responded"; Cancelling -> Idle: "all responded";
    }
}

states! {
    /// Whether a service has open reservations.
    pub enum Holding {
        Idle: Quiet at (20, 50);
        /// At least one reservation is neither confirmed nor cancelled.
        Reserved: Trying at (80, 50);
    }
    moves {
        Idle -> Reserved: "try";
        Reserved -> Idle: "confirm, cancel or expiry";
    }
}

/// The state of a running node, which a crash erases.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    Coordinator(Coordinator),
    Service(Service),
}

/// A coordinator, which books one trip at a time.
#[derive(Clone, Debug, Hash)]
pub struct Coordinator {
    pub(super) phase: Phase,
    /// The services that have responded in this phase, and those of them that have booked.
    pub(super) responded: NodeSet,
    booked: NodeSet,
    /// For the ledger: whether a service has rejected the open trip.
    was_rejected: Unhashed<bool>,
    /// For the checks: the trip that the latest event has ended.
    pub(super) ended: Unhashed<Option<(Tid, TripResult)>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TripResult {
    Booked,
    Failed,
    PartlyBooked,
}

/// A service. Its stock and its bookings are on its disk.
#[derive(Clone, Debug, Default, Hash)]
pub struct Service {
    /// How many reservations are open.
    pub(super) reserved: u32,
    /// Whether an input has told it to reject the next Try.
    rejects_next: bool,
    /// For the checks: the transaction of its latest message or timer.
    pub(super) last: Unhashed<Option<Tid>>,
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// At a coordinator: how many transactions it has begun, so that no id is used twice.
    pub(super) begun: u32,
    /// At a coordinator: its trip, until all services have responded to Confirm or Cancel.
    pub(super) open: Option<OpenTrip>,
    /// At a service: the units that are neither reserved nor booked.
    pub(super) free: i32,
    /// At a service: what it has done for each transaction.
    pub(super) bookings: VecMap<Tid, Booking>,
    /// At a service: an index of the bookings that are reservations, with the time at which each expires.
    reserved: VecMap<Tid, Time>,
}

#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct OpenTrip {
    pub(super) tid: Tid,
    /// Whether the coordinator has decided to confirm. A decision to cancel is not logged.
    confirm: bool,
    /// Its operation in the history.
    op: Unhashed<OpId>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Booking {
    /// The service keeps a unit until this time, by its own clock.
    Reserved(Time),
    Booked,
    Cancelled,
    Expired,
}

impl Disk {
    pub(super) fn booking(&self, tid: Tid) -> Option<Booking> {
        self.bookings.get(&tid).copied()
    }

    /// The open reservations, and when they expire.
    pub(super) fn reservations(&self) -> impl Iterator<Item = (Tid, Time)> {
        self.reserved.iter().copied()
    }

    fn book(&mut self, tid: Tid, booking: Booking) {
        self.bookings.insert(tid, booking);
        match booking {
            Booking::Reserved(until) => self.reserved.insert(tid, until),
            Booking::Booked | Booking::Cancelled | Booking::Expired => self.reserved.remove(&tid),
        };
    }

    fn forget(&mut self, tid: Tid) {
        self.bookings.remove(&tid);
        self.reserved.remove(&tid);
    }
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        match cx.role() {
            COORDINATOR => Node::Coordinator(Coordinator::boot(cx)),
            _ => Node::Service(Service::boot(cx)),
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match self {
            Node::Coordinator(coordinator) => coordinator.on_response(from, message, cx),
            Node::Service(service) => service.on_request(from, message, cx),
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match (self, timer) {
            (Node::Coordinator(coordinator), _) => coordinator.on_timer(timer, cx),
            (Node::Service(service), Timer::Hold(tid)) => service.on_expiry(tid, cx),
            (Node::Service(_), _) => cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        match (self, input) {
            (Node::Coordinator(coordinator), Input::Book) if coordinator.phase == Phase::Idle => {
                coordinator.begin(cx);
            }
            (Node::Coordinator(_), _) => cx.note("is busy with another trip"),
            (Node::Service(service), _) => service.rejects_next = true,
        }
    }
}

impl Coordinator {
    fn boot(cx: &mut Context) -> Coordinator {
        cx.set_staggered(Timer::Trip, cx.params().every);

        // An open trip is resumed, so the ledger counts it as failed only if the disk was wiped.
        ledger::survive_crashes(cx);
        if cx.disk.open.is_none() {
            ledger::close(cx, TRIP, ledger::Outcome::Failed);
        }

        let phase = match cx.disk.open {
            None => Phase::Idle,
            Some(trip) if trip.confirm => Phase::Confirming,
            // No Confirm is sent before the decision is on disk, so it is safe to cancel.
            Some(_) => Phase::Cancelling,
        };
        let (responded, booked, was_rejected, ended) = Default::default();
        let coordinator = Coordinator { phase, responded, booked, was_rejected, ended };
        coordinator.send_requests(cx);
        coordinator
    }

    /// The trip is on disk before Try is sent, so that a restarted coordinator can cancel its reservations.
    fn begin(&mut self, cx: &mut Context) {
        self.ended = Unhashed(None);
        let tid = Tid::of(cx.index(), cx.params().coordinators, cx.disk.begun);
        cx.disk.begun += 1;

        ledger::open(cx, TRIP, Class::Write);
        let op = Unhashed(ledger::internal(cx, Call::Add(TRIPS, tid.0)));
        cx.disk.open = Some(OpenTrip { tid, confirm: false, op });
        self.enter(Phase::Trying, cx);
    }

    fn on_response(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        self.ended = Unhashed(None);
        // A response for an earlier trip is late or a duplicate.
        let Some(trip) = cx.disk.open.filter(|trip| trip.tid == message.tid()) else { return };

        match (self.phase, message) {
            (Phase::Trying, Message::Refused(_)) => {
                self.was_rejected = Unhashed(true);
                return self.enter(Phase::Cancelling, cx);
            }
            // Cancel gets this response if the coordinator has sent Confirm and then forgotten its decision.
            (Phase::Confirming | Phase::Cancelling, Message::Confirmed(_)) => {
                self.booked.insert(from)
            }
            (Phase::Trying, Message::Reserved(_))
            | (Phase::Confirming, Message::Expired(_))
            | (Phase::Cancelling, Message::Cancelled(_)) => {}
            // The response belongs to an earlier phase.
            _ => return,
        }

        self.responded.insert(from);
        if self.responded.len() < cx.params().services {
            return;
        }
        if self.phase == Phase::Trying {
            // This is the commit point. Without the safeguard it is only in memory, and after a crash the coordinator
            // cancels at some services what others have confirmed.
            cx.disk.open = Some(OpenTrip { confirm: cx.params().decision_log, ..trip });
            self.enter(Phase::Confirming, cx);
        } else {
            self.end(trip, cx);
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        self.ended = Unhashed(None);
        match timer {
            // Try is not resent, but a decision has to reach every service.
            Timer::Answer if self.phase == Phase::Trying => self.enter(Phase::Cancelling, cx),
            Timer::Answer => self.send_requests(cx),
            Timer::Trip => {
                cx.set_timer(Timer::Trip, cx.params().every);
                if self.phase == Phase::Idle {
                    cx.workload("book");
                    self.begin(cx);
                }
            }
            Timer::Hold(_) => cx.bug("a timer of another role expired"),
        }
    }

    fn enter(&mut self, phase: Phase, cx: &mut Context) {
        self.phase = phase;
        self.responded = NodeSet::default();
        self.booked = NodeSet::default();
        self.send_requests(cx);
    }

    /// Sends the request of the current phase to the services that have not responded to it.
    fn send_requests(&self, cx: &mut Context) {
        let request = match self.phase {
            Phase::Idle => return cx.cancel_timer(Timer::Answer),
            Phase::Trying => Message::Try,
            Phase::Confirming => Message::Confirm,
            Phase::Cancelling => Message::Cancel,
        };
        let Some(trip) = cx.disk.open else { return cx.bug("no transaction is open") };
        for service in cx.nodes(SERVICE).filter(|service| !self.responded.contains(*service)) {
            cx.send(service, request(trip.tid));
        }
        cx.set_timer(Timer::Answer, cx.params().timeout);
    }

    /// Reports what the services have done, which differs from the decision if a reservation has expired.
    fn end(&mut self, OpenTrip { tid, op, .. }: OpenTrip, cx: &mut Context) {
        cx.disk.open = None;
        let (result, outcome, metric) = if self.booked.is_empty() {
            (TripResult::Failed, Outcome::Failed, Metric::Cancelled)
        } else if self.booked.len() == cx.params().services {
            (TripResult::Booked, Outcome::Done(None), Metric::Confirmed)
        } else {
            cx.note(format_args!("{tid} is booked in part, and needs repair"));
            (TripResult::PartlyBooked, Outcome::Unknown, Metric::Partial)
        };

        // Being sold out is not an outage.
        let is_declined = std::mem::take(&mut self.was_rejected.0) && result == TripResult::Failed;
        let served = if is_declined { ledger::Outcome::Declined } else { (&outcome).into() };
        ledger::close(cx, TRIP, served);
        cx.complete(op.0, outcome);
        cx.measure(metric, 1);
        self.ended = Unhashed(Some((tid, result)));
        self.enter(Phase::Idle, cx);
    }
}

impl Service {
    fn boot(cx: &mut Context) -> Service {
        let params = cx.params();
        let Context { disk, cx, .. } = cx;
        if disk.bookings.is_empty() {
            disk.free = params.stock.into();
        }

        // A crash erases the timers of the reservations. None gets more than `hold`, even if the clock was set back.
        for (tid, until) in disk.reservations() {
            cx.set_timer(Timer::Hold(tid), until.since(cx.now()).min(params.hold));
        }
        Service { reserved: disk.reservations().count() as u32, ..Service::default() }
    }

    fn on_request(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        let response = match message {
            Message::Try(tid) => Some(self.on_try(tid, cx)),
            Message::Confirm(tid) => Some(Service::on_confirm(tid, cx)),
            Message::Cancel(tid) => Some(Service::on_cancel(tid, cx)),
            // The other messages are for coordinators.
            _ => None,
        };
        if let Some(response) = response {
            cx.send(from, response);
        }
        self.recount(message.tid(), cx);
    }

    fn on_try(&mut self, tid: Tid, cx: &mut Context) -> Message {
        match cx.disk.booking(tid) {
            None if cx.disk.free > 0 && !self.rejects_next => {
                let hold = cx.params().hold;
                let until = cx.now() + hold;
                cx.disk.free -= 1;
                cx.disk.book(tid, Booking::Reserved(until));
                cx.set_timer(Timer::Hold(tid), hold);
                Message::Reserved(tid)
            }
            // A duplicate must not take a second unit.
            Some(Booking::Reserved(_)) => Message::Reserved(tid),
            // The service cannot reserve, or this Try is late and the booking has already ended.
            _ => {
                self.rejects_next = false;
                Message::Refused(tid)
            }
        }
    }

    fn on_confirm(tid: Tid, cx: &mut Context) -> Message {
        match cx.disk.booking(tid) {
            Some(Booking::Reserved(_)) => {
                cx.disk.book(tid, Booking::Booked);
                witness_sale(tid, cx);
                cx.cancel_timer(Timer::Hold(tid));
            }
            Some(Booking::Booked) if cx.params().idempotence => {}
            // Without the safeguard, a duplicate sells a second unit.
            Some(Booking::Booked) => {
                cx.disk.free -= 1;
                witness_sale(tid, cx);
            }
            // The unit is back in stock, and may have been sold since.
            Some(Booking::Expired | Booking::Cancelled) | None => return Message::Expired(tid),
        }
        Message::Confirmed(tid)
    }

    fn on_cancel(tid: Tid, cx: &mut Context) -> Message {
        match cx.disk.booking(tid) {
            // A sale is final.
            Some(Booking::Booked) => return Message::Confirmed(tid),
            Some(Booking::Reserved(_)) => cx.disk.free += 1,
            // Without the safeguard, a duplicate releases a second unit.
            Some(Booking::Cancelled) if !cx.params().idempotence => cx.disk.free += 1,
            Some(Booking::Cancelled | Booking::Expired) | None => {}
        }
        cx.cancel_timer(Timer::Hold(tid));

        // Cancel can overtake its Try. Without this record, the late Try would reserve a unit that nobody cancels.
        if cx.params().remembers {
            cx.disk.book(tid, Booking::Cancelled);
        } else {
            cx.disk.forget(tid);
        }
        Message::Cancelled(tid)
    }

    /// The service releases the unit on its own, although the coordinator may have decided to confirm.
    fn on_expiry(&mut self, tid: Tid, cx: &mut Context) {
        cx.disk.book(tid, Booking::Expired);
        cx.disk.free += 1;
        self.recount(tid, cx);
    }

    /// Bookkeeping for the checks, the card and the chart.
    fn recount(&mut self, tid: Tid, cx: &mut Context) {
        self.last = Unhashed(Some(tid));
        self.reserved = cx.disk.reservations().count() as u32;
        cx.measure(Metric::Reserved, self.reserved);
    }
}
