//! The released names of the patterns in the crate `consistency`.

pub mod cache_invalidation {
    pub use ::patterns::cache_invalidation::{
        CACHE, CLIENT, CacheInvalidation, DATABASE, Disk, Holding, Input, Kind, Message, Mode,
        Node, ROLES, Requesting, Serving, Timer, Version, Write,
    };
}
pub mod cap {
    pub use ::patterns::cap::{
        CLIENT, Cap, Disk, Input, Kind, Message, NODE, Node, Proposal, ROLES, Replica, Serving,
        Timer, Version, WithOptions,
    };
}
pub mod causal {
    pub use ::patterns::causal::{
        Audit, Causal, Input, Kind, Message, Node, REPLICA, ROLES, State, Timer, Written,
    };
}
pub mod clocks {
    pub use ::patterns::clocks::{
        Clock, Clocks, Disk, Input, Kind, Message, NODE, ROLES, Stamped, State, Timer,
    };
}
pub mod crdt {
    pub use ::patterns::crdt::{
        Crdt, Disk, Input, Kind, Message, Node, REPLICA, ROLES, State, Timer, Type,
    };
    pub mod data {
        pub use ::patterns::crdt::Contents;
    }
}
pub mod eventual {
    pub use ::patterns::eventual::{
        Audit, Change, Disk, Eventual, Input, Kind, Message, Node, REPLICA, ROLES, State, Timer,
        WithOptions,
    };
}
pub mod quorum {
    pub use ::patterns::quorum::{
        CLIENT, Copy, Disk, Kind, Message, NODE, Node, Op, Quorum, Quorums, ROLES, Request, Timer,
        WithOptions,
    };
    pub mod client {
        pub use ::patterns::quorum::client::{Answered, Client, State, Waiting};
    }
    pub mod properties {
        pub use ::patterns::quorum::properties::{ALL, Audit};
    }
    pub mod replica {
        pub use ::patterns::quorum::replica::{Replica, State};
    }
    pub mod versions {
        pub use ::patterns::quorum::versions::{Siblings, Version};
    }
}
pub mod replication {
    pub use ::patterns::replication::{
        CLIENT, Disk, Input, Kind, MANAGER, Managing, Message, Mode, Node, ROLES, Replication,
        SERVER, Serving, Timer, Writing,
    };
}
pub mod session {
    pub use ::patterns::session::{
        CLIENT, Disk, Input, Node, PRIMARY, REPLICA, ROLES, Request, SessionGuarantees, Timer,
        WithOptions,
    };
    pub mod client {
        pub use ::patterns::session::client::{Client, State};
    }
    pub mod log {
        pub use ::patterns::session::log::{Entry, Log, Lsn, Post};
    }
    pub mod memory {
        pub use ::patterns::session::memory::{Mechanism, Memory};
    }
    pub mod message {
        pub use ::patterns::session::message::{Kind, Message, Progress, Written};
    }
    pub mod primary {
        pub use ::patterns::session::primary::{Primary, State};
    }
    pub mod properties {
        pub use ::patterns::session::properties::{ALL, Audit};
    }
    pub mod replica {
        pub use ::patterns::session::replica::{Replica, State};
    }
}
pub mod strong {
    pub use ::patterns::strong::{
        ACCOUNT, CLIENT, Disk, Input, Kind, Message, Node, Order, ROLES, Strong, Timer, WithOptions,
    };
}
pub mod write_ahead_log {
    pub use ::patterns::write_ahead_log::{
        CLIENT, Disk, Input, Kind, Message, Node, Pending, ROLES, STORE, State, Timer, Write,
        WriteAheadLog,
    };
}
