//! The released names of the patterns in the crate `fault_tolerance`.

pub mod bulkhead {
    pub use ::patterns::bulkhead::{Bulkhead, Compartment, DEPENDENCY, Input, ROLES, SHOP, USER};
}
pub mod cascading_failure {
    pub use ::patterns::cascading_failure::{
        Audit, CascadingFailure, Input, ORDERS, ROLES, SHOP, STOCK, USER,
    };
}
pub mod circuit_breaker {
    pub use ::patterns::circuit_breaker::{
        CALLER, CircuitBreaker, DEPENDENCY, Disk, Fallback, Input, Node, Policy, ROLES, Timer,
        USER, WithOptions,
    };
    pub mod caller {
        pub use ::patterns::circuit_breaker::caller::{Call, Caller, Job, LastEvent};

        #[deprecated(note = "use `LastEvent`")]
        pub type Trail = LastEvent;
    }
    pub mod dependency {
        pub use ::patterns::circuit_breaker::dependency::{Dependency, Health};
    }
    pub mod message {
        pub use ::patterns::circuit_breaker::message::{Answer, Kind, Message};
    }
    pub mod properties {
        pub use ::patterns::circuit_breaker::properties::{ALL, Audit};
    }
    pub mod user {
        pub use ::patterns::circuit_breaker::user::{State, User};
    }
}
pub mod load_balancer {
    pub use ::patterns::load_balancer::{
        BALANCER, Balancing, CLIENT, Client, Condition, Coverage, Disk, Input, Kind, LoadBalancer,
        Message, Node, Outcome, ROLES, SERVER, Server, Timer, WithOptions,
    };
}
pub mod rate_limiter {
    pub use ::patterns::rate_limiter::{
        Algorithms, CLIENT, Disk, FIXED_WINDOW, GATEWAY, GCRA, Input, LEAKY_BUCKET, Node, ROLES,
        RateLimiter, SLIDING_COUNTER, SLIDING_LOG, STORE, TOKEN_BUCKET, Timer,
    };
    pub mod client {
        pub use ::patterns::rate_limiter::client::{Client, State};
    }
    pub mod gateway {
        pub use ::patterns::rate_limiter::gateway::Gateway;
    }
    pub mod limiter {
        pub use ::patterns::rate_limiter::limiter::{Limiter, State};
    }
    pub mod message {
        pub use ::patterns::rate_limiter::message::{Kind, Message};
    }
    pub mod properties {
        pub use ::patterns::rate_limiter::properties::{ALL, Audit};
    }
    pub mod store {
        pub use ::patterns::rate_limiter::store::{State, Store};
    }
}
pub mod retry {
    pub use ::patterns::retry::{
        CLIENT, Contention, Disk, Input, Node, ROLES, Retry, SERVER, Timer, WithOptions,
    };
    pub mod client {
        pub use ::patterns::retry::client::{Call, Client, Decision, Failure, Stage, State};
    }
    pub mod message {
        pub use ::patterns::retry::message::{Attempt, Error, Kind, Message};
    }
    pub mod properties {
        pub use ::patterns::retry::properties::{ALL, Audit};
    }
    pub mod server {
        pub use ::patterns::retry::server::{Server, State};
    }
}
pub mod timeout {
    pub use ::patterns::timeout::{
        BANK, GATEWAY, Input, ORDERS, PAYMENTS, ROLES, Timeout, USER, WithOptions,
    };
}
