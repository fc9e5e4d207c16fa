//! The released names of the patterns in the crate `transactions`.

pub mod cqrs {
    pub use ::patterns::cqrs::{
        CLIENT, Cqrs, Disk, Input, Kind, Message, Node, READER, ROLES, Request, Timer, WRITER,
    };
}
pub mod event_sourcing {
    pub use ::patterns::event_sourcing::{
        Change, Disk, Entry, EventSourcing, Input, Kind, Message, Node, Order, Query, ROLES,
        SERVICE, STORE, Snapshot, Storing, Timer,
    };
}
pub mod isolation {
    pub use ::patterns::isolation::{
        CLIENT, DATABASE, Disk, Isolation, Kind, Level, Message, Node, ROLES, Request, Timer,
    };
}
pub mod outbox {
    pub use ::patterns::outbox::{
        BROKER, CLIENT, CONSUMER, DATABASE, Disk, DualWrite, Input, Metric, Mode, Node, Outbox,
        RELAY, ROLES, SERVICE, Timer,
    };
    pub mod broker {
        pub use ::patterns::outbox::broker::{Broker, State, Topic, check_back};
    }
    pub mod client {
        pub use ::patterns::outbox::client::{Client, State};
    }
    pub mod consumer {
        pub use ::patterns::outbox::consumer::{Consumer, Inbox, State};
    }
    pub mod database {
        pub use ::patterns::outbox::database::{Database, State, Tables};
    }
    pub mod event {
        pub use ::patterns::outbox::event::{Change, Command, Event, Order, Step};
    }
    pub mod message {
        pub use ::patterns::outbox::message::{Kind, Message, Outcome, Row, TransactionId};
        pub use ::patterns::outbox::{listed, rows_listed};
    }
    pub mod properties {
        pub use ::patterns::outbox::properties::{ALL, Audit};
    }
    pub mod relay {
        pub use ::patterns::outbox::relay::{Relay, State};
    }
    pub mod service {
        pub use ::patterns::outbox::service::{Service, State};
    }
}
pub mod saga_choreography {
    pub use ::patterns::saga_choreography::{
        BUS, CLIENT, Disk, Event, FIRST, Id, Input, Kind, Message, Node, ROLES, SERVICE,
        SagaChoreography, Timer, What,
    };
}
pub mod saga_orchestration {
    pub use ::patterns::saga_orchestration::{
        CLIENT, Disk, Input, Metric, Node, ORCHESTRATOR, ROLES, Recovery, SERVICE, Saga,
        SagaOrchestration, Timer, WithOptions,
    };

    #[deprecated(note = "use `common::context::Context`")]
    pub type Turn<'a, 'w> = ::patterns::common::context::Context<'a, 'w, SagaOrchestration>;
    pub mod client {
        pub use ::patterns::saga_orchestration::client::{Client, State};
        pub use ::patterns::saga_orchestration::in_words;
    }
    pub mod message {
        pub use ::patterns::saga_orchestration::{Kind, Message};
    }
    pub mod model {
        pub use ::patterns::saga_orchestration::{Model, Service};
    }
    pub mod orchestrator {
        pub use ::patterns::saga_orchestration::orchestrator::{Orchestrator, Record, State};
        pub use ::patterns::saga_orchestration::show_log;
    }
    pub mod properties {
        pub use ::patterns::saga_orchestration::properties::{ALL, Audit, Step};
    }
    pub mod service {
        pub use ::patterns::saga_orchestration::service::{Effect, Service, State};
        pub use ::patterns::saga_orchestration::show_effects;
    }
}
pub mod tcc {
    pub use ::patterns::tcc::{
        COORDINATOR, Coordinator, Disk, Holding, Input, Kind, Message, Node, Phase, ROLES, SERVICE,
        Service, Tcc, Timer,
    };
}
pub mod three_phase_commit {
    pub use ::patterns::three_phase_commit::{
        COORDINATOR, Disk, Input, Kind, Message, PARTICIPANT, ROLES, State, ThreePhaseCommit, Timer,
    };
}
pub mod two_phase_commit {
    pub use ::patterns::two_phase_commit::{
        CLIENT, COORDINATOR, Decision, Disk, Input, Metric, Node, PARTICIPANT, ROLES, Timer,
        TwoPhaseCommit, WithOptions,
    };

    #[deprecated(note = "use `common::context::Context`")]
    pub type Turn<'a, 'w> = ::patterns::common::context::Context<'a, 'w, TwoPhaseCommit>;
    pub mod client {
        pub use ::patterns::two_phase_commit::client::{Client, State};
    }
    pub mod coordinator {
        pub use ::patterns::two_phase_commit::coordinator::{Coordinator, State};
    }
    pub mod message {
        pub use ::patterns::two_phase_commit::message::{Kind, Message, Work};
    }
    pub mod participant {
        pub use ::patterns::two_phase_commit::participant::{Job, Participant, Stage, State};
    }
    pub mod properties {
        pub use ::patterns::two_phase_commit::properties::{ALL, Audit, Step};
    }
    pub mod sets {
        pub use ::patterns::two_phase_commit::sets::{MAX_PARTICIPANTS, MAX_ROWS, Members, Rows};
    }
    pub mod wal {
        pub use ::patterns::two_phase_commit::wal::Record;
        pub use ::patterns::two_phase_commit::{draw_log as draw, show_log as show};
    }
}
