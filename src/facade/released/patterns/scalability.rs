//! The released names of the patterns in the crate `scalability`.

pub mod raft_kv_shards {
    pub use ::patterns::raft_kv_shards::{
        CLIENT, CONTROLLER, Config, Disk, Group, Input, Kind, Message, Node, ROLES, RaftKvShards,
        Shard, Timer, X, Y, Z,
    };
}
pub mod service_discovery {
    pub use ::patterns::service_discovery::{
        CLIENT, Call, Calling, Disk, INSTANCE, Input, Kind, Message, Mode, Node, PROXY, REGISTRY,
        ROLES, ServiceDiscovery, Timer, WithOptions,
    };
}
pub mod sharding {
    pub use ::patterns::sharding::{
        CLIENT, CONTROLLER, Disk, Input, Node, ROLES, ROUTER, SHARD, Sharding, Timer, WithOptions,
    };
    pub mod client {
        pub use ::patterns::sharding::client::{Client, State, Waiting};
    }
    pub mod controller {
        pub use ::patterns::sharding::controller::{Controller, State};
    }
    pub mod map {
        pub use ::patterns::sharding::map::{
            Change, Epoch, KeyId, KeySet, Line, Map, Owned, ShardId, Strategy, each, letter,
            letters, moved, name, names, owner, set, words,
        };
    }
    pub mod message {
        pub use ::patterns::sharding::message::{Kind, Message, Op, Parked, Request};
    }
    pub mod properties {
        pub use ::patterns::sharding::properties::{ALL, Audit};
    }
    pub mod router {
        pub use ::patterns::sharding::router::{Router, State};
    }
    pub mod shard {
        pub use ::patterns::sharding::shard::{Item, Shard, State};
    }
}
pub mod tracing {
    pub use ::patterns::tracing::{
        AUTH, CACHE, CLIENT, DATABASE, Disk, GATEWAY, Input, Kind, Message, Node, REDIS, ROLES,
        Request, Timer, TraceContext, Tracing, USER, Work,
    };

    #[deprecated(note = "use `TraceContext`")]
    pub type Context = TraceContext;
    pub mod client {
        pub use ::patterns::tracing::client::{Client, State};
    }
    pub mod properties {
        pub use ::patterns::tracing::properties::{ALL, Audit};
    }
    pub mod service {
        pub use ::patterns::tracing::service::{Job, Service, State, Step, steps};
    }
}
