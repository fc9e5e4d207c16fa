//! The subjects of sagas: the services in the order of the steps, and what a step does in each.
//! These are only words and amounts; the protocol is the same for all.

use pattern::prelude::*;

choices! {
    /// The subject of the sagas.
    pub enum Model {
        Trip = "trip";
        Order = "order";
        /// An order that takes stock before money.
        StockFirst = "stock-first";
    }
}

impl Model {
    /// The services that a saga has by default, in the order of the steps.
    pub fn services(self) -> &'static [Service] {
        &self.all_services()[..if self == Model::Trip { 3 } else { 4 }]
    }

    /// The services of the longest saga.
    pub(super) fn all_services(self) -> &'static [Service] {
        match self {
            Model::Trip => TRIP,
            Model::Order => ORDER,
            Model::StockFirst => STOCK_FIRST,
        }
    }

    /// The set that clients' sagas are added to in the history.
    pub fn key(self) -> u8 {
        match self {
            Model::Trip => b't',
            Model::Order | Model::StockFirst => b'o',
        }
    }
}

/// A service, its step and its compensation.
#[derive(Debug)]
pub struct Service {
    /// Its name.
    pub word: &'static str,
    /// Its step.
    pub step: &'static str,
    /// Its compensation.
    pub undo: &'static str,
    /// The subject of its ledger.
    pub ledger: &'static str,
    /// The amount that a step adds; its compensation subtracts it.
    pub amount: i64,
    /// The initial balance.
    pub start: i64,
    /// The text before a balance.
    pub before: &'static str,
    /// The text after it.
    pub after: &'static str,
}

const TRIP: &[Service] = &[
    Service {
        word: "flight",
        step: "book a flight",
        undo: "cancel the flight",
        ledger: "seats",
        amount: -1,
        start: 50,
        before: "",
        after: " left",
    },
    Service {
        word: "hotel",
        step: "book a room",
        undo: "cancel the room",
        ledger: "rooms",
        amount: -1,
        start: 50,
        before: "",
        after: " left",
    },
    Service {
        word: "car",
        step: "book a car",
        undo: "cancel the car",
        ledger: "cars",
        amount: -1,
        start: 50,
        before: "",
        after: " left",
    },
    Service {
        word: "tour",
        step: "book a tour",
        undo: "cancel the tour",
        ledger: "tickets",
        amount: -1,
        start: 50,
        before: "",
        after: " left",
    },
    Service {
        word: "insurer",
        step: "insure the trip",
        undo: "cancel the policy",
        ledger: "policies",
        amount: 1,
        start: 0,
        before: "",
        after: " valid",
    },
    Service {
        word: "taxi",
        step: "book a taxi",
        undo: "cancel the taxi",
        ledger: "taxis",
        amount: -1,
        start: 50,
        before: "",
        after: " left",
    },
];

const ORDER: &[Service] = &[CREATE, CHARGE, RESERVE, NOTIFY, SHIP, BONUS];

const STOCK_FIRST: &[Service] = &[CREATE, RESERVE, CHARGE, SHIP, NOTIFY, BONUS];

const CREATE: Service = Service {
    word: "order",
    step: "create the order",
    undo: "cancel the order",
    ledger: "orders",
    amount: 1,
    start: 0,
    before: "",
    after: " open",
};

const CHARGE: Service = Service {
    word: "pay",
    step: "charge $100",
    undo: "refund $100",
    ledger: "account",
    amount: -100,
    start: 5_000,
    before: "$ ",
    after: "",
};

const RESERVE: Service = Service {
    word: "stock",
    step: "reserve an item",
    undo: "release the item",
    ledger: "items",
    amount: -1,
    start: 50,
    before: "",
    after: " left",
};

const NOTIFY: Service = Service {
    word: "notify",
    step: "confirm by mail",
    undo: "revoke by mail",
    ledger: "emails",
    amount: 1,
    start: 0,
    before: "",
    after: " valid",
};

const SHIP: Service = Service {
    word: "ship",
    step: "send the parcel",
    undo: "call the parcel back",
    ledger: "parcels",
    amount: 1,
    start: 0,
    before: "",
    after: " sent",
};

const BONUS: Service = Service {
    word: "bonus",
    step: "add 10 points",
    undo: "remove 10 points",
    ledger: "points",
    amount: 10,
    start: 0,
    before: "",
    after: " earned",
};
