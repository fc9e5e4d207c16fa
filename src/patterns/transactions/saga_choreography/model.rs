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
    /// The first five services.
    pub fn services(self) -> &'static [Service; 5] {
        let [first @ .., _] = self.all_services();
        first
    }

    /// The services, in the order of their steps. A saga has the first ones.
    pub(super) fn all_services(self) -> &'static [Service; 6] {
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
    /// The names of its step and of its compensation in the figure, each with a shorter form.
    pub(super) titles: [&'static str; 2],
    /// Its events: it has taken its step, it has refused, it has undone the step.
    pub events: [&'static str; 3],
    /// What has become of a saga then.
    pub results: [&'static str; 3],
}

const fn service(
    name: &'static str,
    titles: [&'static str; 2],
    events: [&'static str; 3],
    results: [&'static str; 3],
) -> Service {
    Service { name, titles, events, results }
}

const BOOKING: [&str; 3] = ["booked", "rejected", "released"];

const TRIP: [Service; 6] = [
    service(
        "flight",
        ["book flight|flight", "cancel flight|cancel"],
        ["FlightBooked", "FlightFull", "FlightCancelled"],
        BOOKING,
    ),
    service(
        "hotel",
        ["book hotel|hotel", "cancel hotel|cancel"],
        ["HotelBooked", "HotelFull", "HotelCancelled"],
        BOOKING,
    ),
    service(
        "car",
        ["book car|car", "cancel car|cancel"],
        ["CarBooked", "NoCarLeft", "CarCancelled"],
        BOOKING,
    ),
    service(
        "tour",
        ["book tour|tour", "cancel tour|cancel"],
        ["TourBooked", "TourFull", "TourCancelled"],
        BOOKING,
    ),
    service(
        "insurer",
        ["insure trip|insure", "cancel policy|cancel"],
        ["TripInsured", "TripNotInsured", "InsuranceCancelled"],
        BOOKING,
    ),
    service(
        "taxi",
        ["book taxi|taxi", "cancel taxi|cancel"],
        ["TaxiBooked", "NoTaxiLeft", "TaxiCancelled"],
        BOOKING,
    ),
];

const ORDER: [Service; 6] = [
    service(
        "order",
        ["create order|order", "cancel order|cancel"],
        ["OrderCreated", "OrderRefused", "OrderCancelled"],
        ["open", "rejected", "cancelled"],
    ),
    service(
        "payment",
        ["charge card|charge", "refund card|refund"],
        ["PaymentCompleted", "PaymentFailed", "PaymentRefunded"],
        ["paid", "rejected", "refunded"],
    ),
    service(
        "inventory",
        ["reserve item|reserve|stock", "release item|release|free"],
        ["InventoryReserved", "OutOfStock", "InventoryReleased"],
        ["reserved", "rejected", "released"],
    ),
    service(
        "shipping",
        ["ship parcel|ship", "recall parcel|recall"],
        ["OrderShipped", "ShippingFailed", "OrderReturned"],
        ["shipped", "rejected", "returned"],
    ),
    service(
        "bonus",
        ["add points|points", "take points|undo"],
        ["PointsAdded", "PointsRefused", "PointsRemoved"],
        ["added", "rejected", "removed"],
    ),
    service(
        "invoice",
        ["send invoice|invoice", "void invoice|void"],
        ["InvoiceSent", "InvoiceRejected", "InvoiceVoided"],
        ["sent", "rejected", "voided"],
    ),
];
