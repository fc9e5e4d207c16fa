//! The settings of a load, with their defaults filled in.

use kernel::action::Ppm;
use kernel::time::Duration;

use crate::keys;
use crate::quantity::{Burst, Delay, Keys, Rate};
use crate::text::tables::Priority;
use crate::text::tree;
pub use crate::text::tree::Arrivals;

/// Where requests come from.
#[derive(Debug)]
pub struct Load {
    pub arrivals: Arrivals,
    pub think: Delay,
    pub keys: Keys,
    /// The share of requests that have key 0 in any case.
    pub hot: Ppm,
    pub is_sheddable: bool,
    /// Whether it is a cron job or a single request, which do not grow with the traffic.
    pub is_job: bool,
    /// Whether the property of recovery is about its requests.
    pub must_recover: bool,
    pub ramp: Option<(Rate, Duration)>,
    pub daily: Option<(Rate, Duration)>,
    pub burst: Option<Burst>,
    pub no_overlap: bool,
}

impl Load {
    pub(super) fn of(block: &tree::Block) -> Load {
        let settings = &block.settings;
        let arrivals = block.arrivals.unwrap_or(Arrivals::Once(Duration::ZERO));
        let is_sheddable = settings.choice(keys::PRIORITY) == Priority::Low;
        let is_job = block.kind == tree::Kind::Cron || matches!(arrivals, Arrivals::Once(_));
        Load {
            arrivals,
            think: settings.get(keys::THINK),
            keys: settings.get(keys::KEYS),
            hot: settings.get(keys::HOT),
            is_sheddable,
            is_job,
            must_recover: !is_sheddable && !is_job,
            ramp: settings.optional(keys::RAMP),
            daily: settings.optional(keys::DAILY),
            burst: settings.optional(keys::BURST),
            no_overlap: settings.flag(keys::NO_OVERLAP),
        }
    }
}
