//! Try, Confirm, Cancel, as the page and the command line know it. The algorithm is in `protocol.rs`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::{Coordinator, Disk, Holding, Kind, Message, Node, Phase, Service, Timer};

use common::transaction::Tid;
use pattern::prelude::*;
use properties::Audit;
use protocol::Booking;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, Tcc>;
type Cluster<'a> = pattern::declare::Cluster<'a, Tcc>;

params! {
    /// The parameters.
    pub struct Tcc {
        /// Number of coordinators; each books one trip at a time.
        coordinators: u16 = 2, "Coordinators", in 1..=4;
        /// Number of services that a trip needs.
        services: u16 = 3, "Services", in 2..=5;
        /// Units in stock at each service, such as seats.
        stock: u16 = 5, "Stock", in 1..=9_999;
        /// How long a service keeps a reservation that is neither confirmed nor cancelled.
        hold: Duration = secs(5), "Reservation timeout", in ms(10)..=secs(600);
        /// How long a coordinator waits for responses before it cancels a Try, or resends Confirm or Cancel.
        timeout: Duration = ms(250), "Response timeout", in ms(5)..=secs(60);
        /// How often each coordinator books a trip automatically; 0ms turns this off.
        every: Duration = secs(1), "A trip every", in Duration::ZERO..=secs(60);
    }
    safeguards {
        /// A duplicate Confirm takes a second unit, and a duplicate Cancel releases a unit that was never taken.
        idempotence = "idempotence", "Idempotent Confirm and Cancel", breaks "sum-constant";
        /// A service that forgets a Cancel accepts a late Try, and nobody cancels that reservation.
        remembers = "anti-hanging", "Cancelled transactions remembered", breaks "none-left";
        /// A coordinator that crashes after the first Confirm forgets its decision, and cancels the remaining
        /// reservations.
        decision_log = "decision-log", "Decision on disk before Confirm", breaks "one-outcome";
    }
}

metrics! {
    enum Metric {
        Reserved = "open reservations";
        Confirmed = "confirmed";
        Cancelled = "cancelled";
        /// Some services have booked, and others have not.
        Partial = "booked in part";
    }
}

roles! {
    COORDINATOR = Role { name: "coordinator", prefix: "k", diagram: Phase::DIAGRAM, ..Role::NODE };
    SERVICE = Role {
        name: "service",
        prefix: "s",
        outline: Outline::Hexagon,
        tier: 1,
        diagram: Holding::DIAGRAM,
        ..Role::NODE
    };
}

/// What pictures call the services.
const SERVICES: [&str; 5] = ["airline", "hotel", "bank", "car rental", "insurer"];

inputs! {
    pub enum Input {
        /// Makes an idle coordinator book a trip.
        Book = "book", for COORDINATOR;
        /// Makes the service reject the next Try.
        Refuse = "refuse", for SERVICE;
    }
}

const INFO: Info = Info {
    id: "tcc",
    name: "Try, Confirm, Cancel",
    family: "Distributed transactions",
    summary: "Each service first makes a reservation; then a coordinator confirms all reservations or cancels them all.",
    question: "What if a crash interrupts a booking?",
    terms: "TCC, reservation, tentative operation, Seata, booking, hotel, flight, seat, hold, pending, try-confirm-cancel, reservation expired, suspension, empty rollback, anti-hanging, escrow, inventory",
    doc: pattern::doc!("doc.md"),
    trial: "pattern tcc hold=500ms timeout=100ms every=200ms",
    workload: "every=0ms",
    miniature: "pattern tcc coordinators=1 services=2 stock=1 every=0ms\nat 1s input k0 book",
    arrangement: Arrangement::Tiers,
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    charts: charts! {
        /// Units that are neither sold nor for sale. They stay reserved while a coordinator is down.
        "Open reservations": Lines, every ms(100) => {
            "reservations", Trying, level Metric::Reserved;
        }
        /// How many trips are booked? Cancelled ones have released all units; partly booked ones need repair.
        "Trips per second": Bars, every secs(1) => {
            "confirmed", Good, count Metric::Confirmed;
            "cancelled", Bad, count Metric::Cancelled;
            "partly booked", Trying, count Metric::Partial;
        }
    },
    ..Info::EMPTY
};

common::entry!(Tcc);

impl Pattern for Tcc {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::PROPERTIES,
        input: Input,
        parse: Input::parse,
        figure: figure::Reservations,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
        testify: testimony::give,
    }

    fn topology(&self) -> Vec<u16> {
        vec![self.coordinators, self.services]
    }

    fn label(&self, node: NodeId) -> Option<&'static str> {
        SERVICES.get(usize::from(node.0.checked_sub(self.coordinators)?)).copied()
    }

    fn input_kind(&self, _: NodeId, input: &Input) -> InputKind {
        match input {
            Input::Book => InputKind::REQUEST,
            Input::Refuse => InputKind::MOMENTARY_FAULT,
        }
    }
}

impl Tcc {
    fn service_ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        (self.coordinators..self.coordinators + self.services).map(NodeId)
    }

    /// The coordinator that began a transaction.
    fn coordinator(&self, tid: Tid) -> NodeId {
        NodeId(tid.coordinator(self.coordinators))
    }
}
