//! What cards and the inspector show, and the words of the two models. The protocol is the same for both.

use super::client;
use super::service::{self, Effect, Task};
use super::{Disk, Event, Id, Message, Model, Node, SagaChoreography, What};
use pattern::prelude::*;

/// How many sagas the inspector lists.
const LISTED: usize = 3;

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Client(client) if client.sagas.is_idle() => client::State::Idle as u8,
        Node::Client(_) => client::State::Waiting as u8,
        Node::Service(service) => match service.jobs.waiting().map(|job| job.task) {
            None => service::State::Idle as u8,
            Some(Task::Compensate) => service::State::Undoing as u8,
            Some(Task::Execute | Task::Track(_)) => service::State::Working as u8,
        },
        Node::Bus(state) => *state as u8,
    }
}

pub(super) fn node(params: &SagaChoreography, node: &Node, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    match node {
        Node::Client(client) => {
            match client.sagas.waiting() {
                Some((saga, _)) => common::fact!(view, "waits for S{saga}"),
                None => common::fact!(view, disk.serial => "saga"),
            }
            view.field("sagas begun", disk.serial);
        }
        Node::Service(service) => show_service(params, service, disk, &mut view),
        Node::Bus(_) => show_bus(params, disk, &mut view),
    }
    common::facts::or(view, "no saga yet")
}

/// A disk does not know its role, so the part that was used is shown.
pub(super) fn disk(params: &SagaChoreography, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    if !disk.topic.progress().is_empty() {
        show_bus(params, disk, &mut view);
    }
    view.list("sagas", disk.effects.iter().map(|(id, _)| id));
    view
}

pub(super) fn message(params: &SagaChoreography, message: &Message) -> MessageView {
    MessageView::labelled(match *message {
        Message::Begin(saga) | Message::Ended { saga, .. } | Message::Look(saga) => {
            format!("S{saga}")
        }
        Message::Progress(saga, steps) => format!("S{saga}: {}", params.step_names(steps)),
        Message::Publish(event) | Message::Published(event) | Message::Deliver(event, ..) => {
            params.event_name(event)
        }
        Message::Ack(subscription, offset) => {
            format!("{} of {}", offset + 1, params.name(params.service(subscription.partition)))
        }
    })
}

/// Shows the events that a subscriber has not acknowledged.
fn show_bus(params: &SagaChoreography, disk: &Disk, view: &mut NodeView) {
    let queue = disk.topic.view("events", |event| (String::new(), params.event_name(*event)));
    common::fact!(view, "{} unacked", queue.length);
    view.list("events", queue.cells.iter().map(|cell| &cell.full));
}

fn show_service(
    params: &SagaChoreography,
    service: &service::Service,
    disk: &Disk,
    view: &mut NodeView,
) {
    let describe = |(id, effect): &(Id, Effect)| {
        let what = match effect {
            Effect { done: times @ 2.., .. } => return format!("{id} {times} times"),
            effect if effect.is_visible() => What::Done,
            Effect { refused: true, .. } => What::Refused,
            _ => What::Undone,
        };
        format!("{id} {}", params.words(service.step).results[what as usize])
    };

    if let Some(job) = service.jobs.waiting() {
        common::fact!(view, "works on {}", job.id);
    }
    common::fact!(view, if service.refuses, "will reject");
    if let Some(latest) = disk.effects.iter().next_back() {
        common::fact!(view, "{}", describe(latest));
    }

    view.list("sagas", disk.effects.iter().rev().take(LISTED).map(describe));
    if service.step == 0 {
        let known = |(id, steps): &(Id, u8)| format!("{id}: {}", params.step_names(*steps));
        view.list("known steps", disk.heard.iter().rev().take(LISTED).map(known));
    }
    view.list("outbox", disk.outbox.iter().map(|event| params.event_name(*event)));
}

/// `S7`, or `S7/2` for the second attempt.
impl std::fmt::Display for Id {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self.attempt {
            1 => write!(f, "S{}", self.saga),
            attempt => write!(f, "S{}/{attempt}", self.saga),
        }
    }
}

impl SagaChoreography {
    pub(super) fn words(&self, step: u16) -> &'static Service {
        let services = match self.model {
            Model::Trip => &TRIP,
            Model::Order => &ORDER,
        };
        &services[usize::from(step)]
    }

    /// `flight, hotel`, for a set that has one bit for each step.
    pub(super) fn step_names(&self, steps: u8) -> String {
        let members = (0..self.services).filter(|step| steps & (1 << step) != 0);
        let names = members.map(|step| self.words(step).name);
        if steps == 0 { "nothing".into() } else { join(names, ", ") }
    }

    /// `S7 HotelBooked`.
    pub(super) fn event_name(&self, event: Event) -> String {
        format!("{} {}", event.id, self.words(event.step).events[event.what as usize])
    }
}

/// The words for a service and its step.
#[derive(Debug)]
pub struct Service {
    pub name: &'static str,
    /// Its step and its compensation in the figure. Shorter forms follow after `|`.
    pub(super) titles: [&'static str; 2],
    /// Its events, in the order of [`What`].
    pub events: [&'static str; 3],
    /// What its card says about a saga after each of these events.
    pub results: [&'static str; 3],
}

const BOOKING: [&str; 3] = ["booked", "rejected", "released"];

// The services, in the order of their steps. A saga has the first ones.
const TRIP: [Service; 6] = [
    Service {
        name: "flight",
        titles: ["book flight|flight", "cancel flight|cancel"],
        events: ["FlightBooked", "FlightFull", "FlightCancelled"],
        results: BOOKING,
    },
    Service {
        name: "hotel",
        titles: ["book hotel|hotel", "cancel hotel|cancel"],
        events: ["HotelBooked", "HotelFull", "HotelCancelled"],
        results: BOOKING,
    },
    Service {
        name: "car",
        titles: ["book car|car", "cancel car|cancel"],
        events: ["CarBooked", "NoCarLeft", "CarCancelled"],
        results: BOOKING,
    },
    Service {
        name: "tour",
        titles: ["book tour|tour", "cancel tour|cancel"],
        events: ["TourBooked", "TourFull", "TourCancelled"],
        results: BOOKING,
    },
    Service {
        name: "insurer",
        titles: ["insure trip|insure", "cancel policy|cancel"],
        events: ["TripInsured", "TripNotInsured", "InsuranceCancelled"],
        results: BOOKING,
    },
    Service {
        name: "taxi",
        titles: ["book taxi|taxi", "cancel taxi|cancel"],
        events: ["TaxiBooked", "NoTaxiLeft", "TaxiCancelled"],
        results: BOOKING,
    },
];

const ORDER: [Service; 6] = [
    Service {
        name: "order",
        titles: ["create order|order", "cancel order|cancel"],
        events: ["OrderCreated", "OrderRefused", "OrderCancelled"],
        results: ["open", "rejected", "cancelled"],
    },
    Service {
        name: "payment",
        titles: ["charge card|charge", "refund card|refund"],
        events: ["PaymentCompleted", "PaymentFailed", "PaymentRefunded"],
        results: ["paid", "rejected", "refunded"],
    },
    Service {
        name: "inventory",
        titles: ["reserve item|reserve|stock", "release item|release|free"],
        events: ["InventoryReserved", "OutOfStock", "InventoryReleased"],
        results: ["reserved", "rejected", "released"],
    },
    Service {
        name: "shipping",
        titles: ["ship parcel|ship", "recall parcel|recall"],
        events: ["OrderShipped", "ShippingFailed", "OrderReturned"],
        results: ["shipped", "rejected", "returned"],
    },
    Service {
        name: "bonus",
        titles: ["add points|points", "take points|undo"],
        events: ["PointsAdded", "PointsRefused", "PointsRemoved"],
        results: ["added", "rejected", "removed"],
    },
    Service {
        name: "invoice",
        titles: ["send invoice|invoice", "void invoice|void"],
        events: ["InvoiceSent", "InvoiceRejected", "InvoiceVoided"],
        results: ["sent", "rejected", "voided"],
    },
];
