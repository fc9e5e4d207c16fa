//! The released names of what patterns share.

pub mod allowance {
    pub use ::patterns::common::allowance::{fails_over, is_stopped, milestones};
}
pub mod backoff {
    pub use ::patterns::common::backoff::{Backoff, Strategy};
}
pub mod balance {
    pub use ::patterns::common::balance::{least, two_choices};
}
pub mod ballot {
    pub use ::patterns::common::ballot::{Ballot, next, owner};
}
pub mod blocking {
    use ::pattern::prelude::{Cluster, NodeId};

    pub use ::patterns::common::blocking::{
        Blocking, Disk, Job, Kind, LastEvent, Message, Metric, Node, Outcome, Request,
        RequestPolicy, Service, Threads, Timer, User, awaited,
    };

    #[deprecated(note = "use `RequestPolicy`")]
    pub type Terms = RequestPolicy;

    #[deprecated(note = "use `LastEvent`")]
    pub type Trail = LastEvent;

    /// A service with a thread that is busy with a request, and the number of that request.
    #[deprecated(note = "list all outstanding work, with `each` in `properties!`")]
    pub fn blocked<P: Blocking>(_: &P, (): &(), cluster: &Cluster<P>) -> Option<(NodeId, u32)> {
        cluster.ids().find_map(|id| Some((id, Service::of(cluster, id)?.open(cluster)?)))
    }
}
pub mod breaker {
    pub use ::patterns::common::breaker::{Breaker, Config, Counts, Permit, Refusal, State, Trip};
}
pub mod broker {
    pub use ::patterns::common::broker::{Delivery, Progress, Subscription, Topic};
}
pub mod budget {
    pub use ::patterns::common::budget::Budget;
}
pub mod checked {
    pub use ::patterns::common::checked::{Agreed, Checked, Difference};
}
pub mod client {
    pub use ::patterns::common::client::{Requests, Workload, numbered, parse_call};
}
pub mod connection {
    pub use ::patterns::common::connection::{Connection, SessionEvent, SessionEvent as News};
}
pub mod context {
    pub use ::patterns::common::context::Context;
}
pub mod detector {
    pub use ::patterns::common::detector::{Intervals, Phi, exponential, normal};
}
pub mod event_store {
    pub use ::patterns::common::event_store::{EventStore, Recorded};
}
pub mod gossip {
    pub use ::patterns::common::gossip::{Operation, OperationId, Operations, Shared, partner};
}
pub mod lease {
    pub use ::patterns::common::lease::{Lease, watch};
}
pub mod limiter {
    pub mod fixed_window {
        pub use ::patterns::common::limiter::fixed_window::FixedWindow;
    }
    pub mod gcra {
        pub use ::patterns::common::limiter::gcra::{Answer, Gcra, Quota};
    }
    pub mod leaky_bucket {
        pub use ::patterns::common::limiter::leaky_bucket::{Leak, LeakyBucket};
    }
    pub mod rate {
        pub use ::patterns::common::limiter::rate::Rate;
    }
    pub mod sliding_counter {
        pub use ::patterns::common::limiter::sliding_counter::SlidingCounter;
    }
    pub mod sliding_log {
        pub use ::patterns::common::limiter::sliding_log::SlidingLog;
    }
    pub mod token_bucket {
        pub use ::patterns::common::limiter::token_bucket::{Bucket, TokenBucket};
    }
}
pub mod lock {
    pub use ::patterns::common::lock::{Attempt, Fence, Fenced, Holders, one_at_most};
}
pub mod placement {
    pub use ::patterns::common::placement::{
        Position, hash, jump, modulo, position, ring, successor,
    };
}
pub mod pool {
    pub use ::patterns::common::pool::{Admission, Pool};
}
pub mod queue {
    pub use ::patterns::common::queue::Queue;
}
pub mod quorum {
    pub use ::patterns::common::quorum::{NodeSet, majority};
}
pub mod replicated {
    pub use ::patterns::common::replicated::{
        Disk, Entry, Message, Port, Replica, Role, Term, Timeout, Timeout as Due,
    };
}
pub mod row_locks {
    pub use ::patterns::common::row_locks::{RowLocks, Rows};
}
pub mod service {
    pub use ::patterns::common::service::{
        Answer, Command, DiskOf, Message, MessageOf, Request, RequestOf, Server, Session,
        SessionConfig, Store, Timer,
    };

    #[deprecated(note = "use `SessionConfig`")]
    pub type Terms = SessionConfig;
}
pub mod spans {
    pub use ::patterns::common::spans::{Open, Parent, SpanContext, Spans};

    #[deprecated(note = "use `SpanContext`")]
    pub type Context = SpanContext;
}
pub mod transaction {
    pub use ::patterns::common::transaction::Tid;
}
#[deprecated(note = "use `common::context`")]
pub mod turn {
    #[deprecated(note = "use `common::context::Context`")]
    pub type Turn<'a, 'w, P, D = <P as ::pattern::Pattern>::Disk> =
        super::context::Context<'a, 'w, P, D>;
}
pub mod unhashed {
    pub use ::patterns::common::unhashed::{Traced, Unhashed};
}
pub mod versions {
    pub use ::patterns::common::versions::VersionVector;
}
pub mod window {
    pub use ::patterns::common::window::{Outcome, Window};
}
