//! The released names of the patterns in the crate `coordination`.

pub mod bully {
    pub use ::patterns::bully::{
        Audit, Bully, Disk, Input, Kind, Message, NODE, Node, ROLES, Timer,
    };
}
pub mod db_lock_election {
    pub use ::patterns::db_lock_election::{
        DATABASE, DbLockElection, Disk, INSTANCE, Instance, Kind, Leading, Message, Node, ROLES,
        Timer, WORKER, WithOptions,
    };
}
pub mod etcd_election {
    pub use ::patterns::etcd_election::{
        CANDIDATE, Candidate, DeletedFrom, Disk, Electing, EtcdElection, Input, Key, Kind, Node,
        Put, ROLES, Reply, SERVER, WithOptions,
    };
}
pub mod fencing {
    pub use ::patterns::fencing::{
        Disk, Fencing, Input, Kind, Locking, Message, Node, ROLES, SERVICE, STORAGE, Stage, Timer,
        WORKER, Working,
    };
}
pub mod heartbeat {
    pub use ::patterns::heartbeat::{
        Heartbeat, Input, Kind, Message, Mode, Node, REGISTRY, ROLES, Timer, WORKER,
    };
}
pub mod lease {
    pub use ::patterns::lease::{
        CLIENT, Client, Granting, Holding, Kind, Lease, Message, Node, ROLES, SERVER, Timer,
        WithOptions,
    };
}
pub mod phi_accrual {
    pub use ::patterns::phi_accrual::{
        Distribution, Kind, MONITOR, Message, Monitor, NODE, Node, PhiAccrual, ROLES, Timer,
    };
}
pub mod redis_lock {
    pub use ::patterns::redis_lock::{
        Audit, Disk, Fsync, Input, Kind, Message, Node, ROLES, RedisLock, SERVER, STORAGE, Timer,
        WORKER,
    };
    pub mod server {
        pub use ::patterns::redis_lock::server::{Data, Disk, Server, State};
    }
    pub mod storage {
        pub use ::patterns::redis_lock::storage::{Disk, State, Storage};
    }
    pub mod worker {
        pub use ::patterns::redis_lock::worker::{Disk, Stage, State, Worker};
    }
}
pub mod redlock {
    pub use ::patterns::redlock::{
        CLIENT, Clock, Input, Keeping, Kind, MASTER, Message, Node, ROLES, Redlock, Stage, Timer,
        Working,
    };
}
pub mod split_brain {
    pub use ::patterns::split_brain::{
        Audit, Disk, Input, Kind, Message, NODE, Node, ROLES, SplitBrain, Timer, Write,
    };
}
pub mod swim {
    pub use ::patterns::swim::{
        Kind, MEMBER, MemberState, MemberState as Knows, Message, Opinion, ROLES, Status, Swim,
        Target, Timer, Verb,
    };
}
pub mod zookeeper_election {
    pub use ::patterns::zookeeper_election::{
        CANDIDATE, Candidate, Create, Disk, Electing, Input, Kind, Node, Question, ROLES, Reply,
        SERVER, Znodes, ZookeeperElection,
    };
}
