//! The settings of a service and its autoscaler, with their defaults filled in.

use kernel::action::Ppm;
use kernel::time::Duration;

use super::{Capacity, Reliability};
use crate::keys;
use crate::model::EdgeId;
use crate::quantity::{Autoscale, Delay, Portion};
use crate::text::settings::Settings;
pub use crate::text::tables::{Pace, Rollout, Signal};
use crate::text::{tables, tree};

#[derive(Debug)]
pub struct Service {
    /// The number of nodes that run at first.
    pub replicas: u16,
    /// Whether that number can be changed.
    pub is_scalable: bool,
    /// What a request needs from its first step to its last.
    pub threads: Capacity,
    /// What it needs for a step of work.
    pub cores: Capacity,
    /// Whether a deadline stops a request that is running.
    pub is_cancellable: bool,
    /// Whether it gives up its calls for a request when that request's caller does.
    pub aborts_on_close: bool,
    pub reliability: Reliability,
    pub slowdown: Ppm,
    pub warmup: Option<Duration>,
    /// If only one node takes requests: after which silence the next one does.
    pub leader: Option<Duration>,
    pub lifecycle: Lifecycle,
    /// The edge to its autoscaler, and how often that decides.
    pub autoscaler: Option<(EdgeId, Duration)>,
    /// The edge to its shared idempotency keys.
    pub key_store: Option<EdgeId>,
}

/// How the process of a replica starts and stops.
#[derive(Debug)]
pub struct Lifecycle {
    pub start: Delay,
    pub drain: Delay,
    pub discovery: Delay,
    pub has_readiness: bool,
    pub rollout: Rollout,
    pub batch: Portion,
    pub unavailable: Portion,
    /// Whether the design runs it. Otherwise it is somebody else's, and callers are not told when it is killed.
    pub is_managed: bool,
    pub exits_silently: bool,
}

/// The policy of an autoscaler.
#[derive(Debug)]
pub struct Scaling {
    pub bounds: Autoscale,
    pub signal: Signal,
    pub period: Duration,
    pub cooldown: Duration,
    pub pace: Pace,
    /// How many replicas it may add in a period.
    pub up: Portion,
    /// How many it may add if that is a share, and less.
    pub up_min: u16,
    /// To how many it may grow if that is a share, and allows fewer.
    pub up_to: u16,
    /// How many it may remove.
    pub down: Portion,
    /// In cores.
    pub cpu_request: Option<Portion>,
}

impl Service {
    pub(super) fn of(settings: &Settings) -> Service {
        let workers = Capacity::of(settings);
        let (threads, cores) = match (settings.flag(keys::ASYNC), settings.optional(keys::CORES)) {
            (true, cores) => {
                let workers = Capacity { workers: cores.unwrap_or(workers.workers), ..workers };
                (Capacity::UNLIMITED, workers)
            }
            (false, cores) => {
                (workers, Capacity { workers: cores.unwrap_or(0), ..Capacity::UNLIMITED })
            }
        };
        let replicas = settings.optional(keys::REPLICAS).unwrap_or(1);
        let bounds = settings.optional(keys::AUTOSCALE);
        // An external dependency starts and stops like a service that says nothing about it.
        let defaults = Settings::none(tables::of(tree::Kind::Service));
        let is_external = settings.optional(keys::START).is_none();
        let process = if is_external { &defaults } else { settings };
        Service {
            replicas: bounds.map_or(replicas, |it| replicas.clamp(it.least, it.most)),
            is_scalable: bounds.is_some() || settings.find(keys::MAX_REPLICAS).is_some(),
            threads,
            cores,
            is_cancellable: settings.flag(keys::CANCELLABLE),
            aborts_on_close: settings.flag(keys::ABORT_ON_CLOSE),
            reliability: Reliability::of(settings),
            slowdown: process.get(keys::SLOWDOWN),
            warmup: settings.optional(keys::WARMUP),
            leader: settings.optional(keys::LEADER),
            lifecycle: Lifecycle {
                start: process.get(keys::START),
                drain: process.get(keys::DRAIN),
                discovery: process.get(keys::DISCOVERY),
                has_readiness: !process.flag(keys::NO_READINESS),
                rollout: process.choice(keys::ROLLOUT),
                batch: process.get(keys::BATCH),
                unavailable: process.get(keys::UNAVAILABLE),
                is_managed: !is_external,
                exits_silently: process.flag(keys::SILENT_EXIT),
            },
            autoscaler: None,
            key_store: None,
        }
    }

    /// Whether a request needs a worker only for its steps of work.
    pub fn is_async(&self) -> bool {
        self.threads.workers == 0 && self.cores.workers > 0
    }

    /// The workers that its utilisation and its queue are about.
    pub fn workers(&self) -> Capacity {
        if self.threads.workers > 0 { self.threads } else { self.cores }
    }
}

impl Scaling {
    pub(in crate::model) fn of(settings: &Settings) -> Option<Scaling> {
        Some(Scaling {
            bounds: settings.optional(keys::AUTOSCALE)?,
            signal: settings.choice(keys::SIGNAL),
            period: settings.get(keys::PERIOD),
            cooldown: settings.get(keys::COOLDOWN),
            pace: settings.choice(keys::SCALING),
            up: settings.get(keys::SCALE_UP),
            up_min: settings.optional(keys::SCALE_UP_MIN).unwrap_or(0),
            up_to: settings.get(keys::SCALE_UP_TO),
            down: settings.get(keys::SCALE_DOWN),
            cpu_request: settings.optional(keys::CPU_REQUEST),
        })
    }
}
