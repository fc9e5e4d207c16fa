//! The released names of the patterns in the crate `consensus`.

pub mod kraft {
    pub use ::patterns::kraft::{
        Audit, BROKER, CONSUMER, CONTROLLER, Disk, Epoch, Kind, Kraft, Message, Node, Offset,
        ROLES, Timer,
    };
    pub mod metadata {
        pub use ::patterns::kraft::broker::{Broker, State};
        pub use ::patterns::kraft::consumer::{Consumer, Reading};
        pub use ::patterns::kraft::metadata::{Entry, Metadata, Record, Registration};
    }
    pub mod quorum {
        pub use ::patterns::kraft::controller::{Controller, State};
        pub use ::patterns::kraft::replica::{End, Replica, end};
    }
}
pub mod multi_paxos {
    pub use ::patterns::multi_paxos::{
        CLIENT, Command, Disk, Input, Kind, Message, MultiPaxos, Node, Proposal, ROLES, SERVER,
        Slot, Timer,
    };
    pub mod client {
        pub use ::patterns::multi_paxos::client::{Client, State};
    }
    pub mod server {
        pub use ::patterns::multi_paxos::server::{Server, State};
    }
}
pub mod paxos {
    pub use ::patterns::paxos::{
        ACCEPTOR, Accepting, Disk, Input, Kind, Message, Node, PROPOSER, Paxos, Proposal, Proposer,
        Proposing, ROLES, Timer,
    };
}
pub mod raft {
    pub use ::patterns::raft::{
        CLIENT, Disk, Input, MAX_SERVERS, Node, ROLES, Raft, SERVER, Switch, Timer, WithOptions,
    };
    pub mod client {
        pub use ::patterns::raft::client::{Client, State, Waiting};
    }
    pub mod election {}
    pub mod leader {
        pub use ::patterns::raft::leader::{Leader, Progress};
    }
    pub mod log {
        pub use ::patterns::raft::log::{Base, Conflict, Entry, Index, Log, Position, Term};
    }
    pub mod machine {
        pub use ::patterns::raft::machine::{Answer, Command, Machine, Op, Progress, Session};
    }
    pub mod message {
        pub use ::patterns::raft::message::{
            AppendResult, Extension, Extension as Rider, Kind, Message, Reply, Round,
        };
    }
    pub mod properties {
        pub use ::patterns::raft::properties::{ALL, Audit};
    }
    pub mod proposal {
        pub use ::patterns::raft::proposal::Proposal;
    }
    pub mod quorum {
        pub use ::patterns::raft::quorum::Config;
    }
    pub mod reads {
        pub use ::patterns::raft::reads::{Read, Reads};
    }
    pub mod reconfiguration {}
    pub mod server {
        pub use ::patterns::raft::server::{Role, Server, State};
    }
    pub mod snapshot {
        pub use ::patterns::raft::snapshot::Snapshot;
    }
    pub mod transfer {}
    pub mod tuning {
        pub use ::patterns::raft::tuning::Tuning;
    }
}
