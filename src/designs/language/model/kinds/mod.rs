//! The settings of each kind of block, of operations and of edges, with their defaults filled in.

mod broker;
mod cache;
mod edge;
mod load;
mod operation;
mod service;
mod store;
mod supervision;

pub use broker::*;
pub use cache::*;
pub use edge::*;
pub use load::*;
pub use operation::*;
pub use service::*;
pub use store::*;
pub use supervision::*;

use kernel::action::Ppm;

use super::BlockId;
use crate::keys;
use crate::quantity::Rate;
use crate::text::settings::Settings;
pub use crate::text::tables::{Fails, Order};
use crate::text::tree;
pub use crate::text::tree::Comparison;

/// What a block is.
#[derive(Debug)]
pub enum Kind {
    Load(Load),
    /// A service. External dependencies and load balancers are services with any number of workers.
    Service(Box<Service>),
    Store(Store),
    Cache(Cache),
    Broker(Broker),
    /// The autoscaler of this service.
    Autoscaler(BlockId, Scaling),
    /// The idempotency keys that the replicas of a service share.
    KeyStore,
    /// The arbiter of this store.
    Arbiter(BlockId),
}

/// Workers and the queue in front of them.
#[derive(Clone, Copy, Debug)]
pub struct Capacity {
    /// Any number if it is 0.
    pub workers: u16,
    pub queue: u16,
    pub order: Order,
}

/// The errors and the rate limit that a block or an operation declares.
#[derive(Clone, Copy, Debug)]
pub struct Reliability {
    pub errors: Ppm,
    pub fails: Fails,
    pub limit: Option<Rate>,
}

impl Kind {
    /// The kind of a declared block, and the number of its nodes.
    pub(super) fn of(block: &tree::Block) -> (Kind, usize) {
        let settings = &block.settings;
        let count = |key| usize::from(settings.optional(key).unwrap_or(1));
        match block.kind {
            tree::Kind::Load | tree::Kind::Cron => (Kind::Load(Load::of(block)), 1),
            tree::Kind::Service | tree::Kind::External | tree::Kind::Balancer => {
                let service = Service::of(settings);
                let most = settings.optional(keys::AUTOSCALE).map_or(1, |it| it.most);
                let nodes = count(keys::MAX_REPLICAS).max(service.replicas.max(most).into());
                (Kind::Service(Box::new(service)), nodes)
            }
            tree::Kind::Store => {
                (Kind::Store(Store::of(settings)), count(keys::REPLICAS) * count(keys::SHARDS))
            }
            tree::Kind::Cache => (Kind::Cache(Cache::of(settings)), count(keys::SHARDS)),
            tree::Kind::Broker => (Kind::Broker(Broker::of(settings)), count(keys::REPLICAS)),
        }
    }
}

impl Capacity {
    /// Any number of workers.
    pub const UNLIMITED: Capacity = Capacity { workers: 0, queue: u16::MAX, order: Order::Fifo };

    fn of(settings: &Settings) -> Capacity {
        Capacity {
            workers: settings.optional(keys::WORKERS).unwrap_or(0),
            queue: settings.optional(keys::QUEUE).unwrap_or(0),
            order: settings.choice(keys::ORDER),
        }
    }
}

impl Reliability {
    /// No errors and no limit.
    pub const PERFECT: Reliability =
        Reliability { errors: Ppm(0), fails: Fails::After, limit: None };

    fn of(settings: &Settings) -> Reliability {
        Reliability {
            errors: settings.get(keys::ERRORS),
            fails: settings.choice(keys::FAILS),
            limit: settings.optional(keys::LIMIT),
        }
    }
}
