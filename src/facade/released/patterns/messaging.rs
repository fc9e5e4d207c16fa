//! The released names of the patterns in the crate `messaging`.

pub mod delivery {
    pub use ::patterns::delivery::{
        BROKER, CONSUMER, DATABASE, Delivery, Disk, Input, Item, Kind, Message, Mode, Node,
        PRODUCER, ROLES, Timer,
    };
}
pub mod idempotency {
    pub use ::patterns::idempotency::{
        CLIENT, Disk, Idempotency, Input, Method, Metric, Node, ROLES, SERVER, STORE, Strategy,
        Timer,
    };
    pub mod client {
        pub use ::patterns::idempotency::client::{Client, Receipt, State, Waiting};
    }
    pub mod message {
        pub use ::patterns::idempotency::message::{
            Amount, Answer, Ask, ChargeNumber, Condition, Kind, Message, Payment, Query, Reply,
            Request, Response, Status, Token,
        };
    }
    pub mod properties {
        pub use ::patterns::idempotency::properties::{ALL, Audit};
    }
    pub mod server {
        pub use ::patterns::idempotency::server::{Server, State};
    }
    pub mod store {
        pub use ::patterns::idempotency::store::{
            Books, Charge, Progress, Record, Settled, State, on_query,
        };
    }
}
pub mod kafka {
    pub use ::patterns::kafka::{
        Acks, BROKER, CONSUMER, CONTROLLER, COORDINATOR, Disk, Input, Isolation, Kafka, Node,
        PRODUCER, Pipeline, READER, ROLES, Timer,
    };
}
