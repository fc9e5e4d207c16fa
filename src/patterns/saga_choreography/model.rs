//! What the sagas are about: the services in the order of their steps, and what they call their events. These
//! are only words; the protocol is the same for all.

use pattern::prelude::*;

choices! {
    /// The subject of the sagas.
    pub enum Model {
        Trip = "trip";
        Order = "order";
    }
}

impl Model {
    /// The services, in the order of their steps. A saga has the first ones.
    pub fn services(self) -> &'static [Service; 5] {
        match self {
            Model::Trip => &TRIP,
            Model::Order => &ORDER,
        }
    }
}

/// The description of a service.
#[derive(Debug)]
pub struct Service {
    /// Its name.
    pub name: &'static str,
    /// Its events: it has taken its step, it has refused, it has undone the step.
    pub events: [&'static str; 3],
    /// What has become of a saga then, in at most eight letters.
    pub results: [&'static str; 3],
}

const fn service(
    name: &'static str,
    events: [&'static str; 3],
    results: [&'static str; 3],
) -> Service {
    Service { name, events, results }
}

const BOOKING: [&str; 3] = ["booked", "refused", "released"];

const TRIP: [Service; 5] = [
    service("flight", ["FlightBooked", "FlightFull", "FlightCancelled"], BOOKING),
    service("hotel", ["HotelBooked", "HotelFull", "HotelCancelled"], BOOKING),
    service("car", ["CarBooked", "NoCarLeft", "CarCancelled"], BOOKING),
    service("tour", ["TourBooked", "TourFull", "TourCancelled"], BOOKING),
    service("insurer", ["TripInsured", "TripNotInsured", "InsuranceCancelled"], BOOKING),
];

const ORDER: [Service; 5] = [
    service(
        "order",
        ["OrderCreated", "OrderRefused", "OrderCancelled"],
        ["open", "refused", "void"],
    ),
    service(
        "payment",
        ["PaymentCompleted", "PaymentFailed", "PaymentRefunded"],
        ["paid", "refused", "refunded"],
    ),
    service(
        "inventory",
        ["InventoryReserved", "OutOfStock", "InventoryReleased"],
        ["reserved", "refused", "released"],
    ),
    service(
        "shipping",
        ["OrderShipped", "ShippingFailed", "OrderReturned"],
        ["shipped", "refused", "returned"],
    ),
    service(
        "bonus",
        ["PointsAdded", "PointsRefused", "PointsRemoved"],
        ["added", "refused", "removed"],
    ),
];
