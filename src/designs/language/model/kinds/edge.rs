//! The settings of an edge, with their defaults filled in.

use common::backoff::{Backoff, Strategy};
use common::placement::Position;
use kernel::action::Ppm;
use kernel::time::Duration;

use super::Kind;
use crate::keys;
use crate::quantity::{Rate, Trip};
use crate::text::settings::Settings;
use crate::text::tables;
pub use crate::text::tables::{
    AllUnhealthy, BackoffFor, Balance, CheckFrom, FailureClass, HalfOpen, RetryTo, Route,
};

/// How a block calls another.
#[derive(Debug)]
pub struct Policy {
    pub timeout: Duration,
    pub has_default_timeout: bool,
    /// Whether the timeout covers all attempts together.
    pub times_whole_call: bool,
    pub retries: u16,
    /// Whether the design itself limits them. An outbox outlasts the retries of a client library.
    pub states_retries: bool,
    pub backoff: Backoff,
    pub backoff_for: BackoffFor,
    pub retry_on: Vec<FailureClass>,
    pub retry_to: RetryTo,
    /// Whether a response after the timeout of its attempt is ignored.
    pub drops_late: bool,
    pub budget: Option<Ppm>,
    pub concurrent_retries: Option<u16>,
    pub deadline: Option<Duration>,
    pub breaker: Option<BreakerPolicy>,
    /// Whether a rejection is retried, and is a failure for the breaker.
    pub fails_on_rejection: bool,
    pub bulkhead: Option<u16>,
    /// The number of connections, and how long a call waits for one.
    pub pool: Option<(u16, Duration)>,
    pub limit: Option<Rate>,
    pub throttle: Option<u16>,
    pub has_fallback: bool,
    /// Whether the design says that the caller can do without these calls. Only a fallback makes that true.
    pub is_optional: bool,
    pub hedge: Option<Duration>,
    pub balance: Balance,
    /// The virtual nodes for consistent hashing.
    pub ring: Vec<(Position, u16)>,
    pub route: Route,
    pub fails_back: bool,
    /// Whether the caller is told when a process stops.
    pub has_discovery: bool,
    /// Whether the caller only knows the first primary of a store, and does not follow a failover.
    pub keeps_primary: bool,
    /// The first and the longest wait before it connects again to a replica that has refused.
    pub reconnect: Option<(Duration, Duration)>,
    pub check: Option<HealthChecks>,
    /// The operation that a health check runs.
    pub probe: Option<u8>,
    pub eject: Option<Ejection>,
    /// Below this share of healthy replicas, health is ignored.
    pub panic: Option<Ppm>,
    pub all_unhealthy: AllUnhealthy,
    pub slow_start: Option<Duration>,
    /// How long idempotency keys are kept, if calls have them.
    pub key_ttl: Option<Duration>,
}

/// When a circuit breaker opens and closes.
#[derive(Clone, Copy, Debug)]
pub struct BreakerPolicy {
    pub trip: Trip,
    pub probes: u16,
    pub half_open: HalfOpen,
    /// The latency above which an attempt is slow.
    pub slow_call: Option<Duration>,
    pub slow_rate: Ppm,
}

/// Active health checks.
#[derive(Clone, Copy, Debug)]
pub struct HealthChecks {
    pub interval: Duration,
    pub from: CheckFrom,
    pub needs_worker: bool,
    pub timeout: Duration,
    /// How many results in a row take a replica out.
    pub fall: u16,
    /// How many bring it back.
    pub rise: u16,
}

/// Passive health checks: a replica gets no calls for a while after errors.
#[derive(Debug)]
pub struct Ejection {
    /// How many errors in a row eject a replica.
    pub errors: u16,
    pub on: Vec<FailureClass>,
    pub length: Duration,
    /// The longest ejection, if repeated ones grow.
    pub longest: Option<Duration>,
    pub max_share: Ppm,
    /// Whether the replica that is to be ejected counts towards that share.
    pub is_max_strict: bool,
    pub min_replicas: u16,
    pub needs_trial: bool,
}

impl BreakerPolicy {
    fn of(settings: &Settings) -> Option<BreakerPolicy> {
        Some(BreakerPolicy {
            trip: settings.optional(keys::BREAKER)?,
            probes: settings.optional(keys::BREAKER_PROBES)?,
            half_open: settings.choice(keys::HALF_OPEN),
            slow_call: settings.optional(keys::SLOW_CALL),
            slow_rate: settings.get(keys::SLOW_RATE),
        })
    }
}

impl HealthChecks {
    fn of(settings: &Settings, are_implied: bool) -> Option<HealthChecks> {
        let interval =
            settings.optional(keys::CHECK).or(are_implied.then_some(Duration::secs(1)))?;
        Some(HealthChecks {
            interval,
            from: settings.choice(keys::CHECK_FROM),
            timeout: settings.optional(keys::CHECK_TIMEOUT).unwrap_or(interval),
            needs_worker: settings.flag(keys::CHECK_WORKER),
            fall: settings.optional(keys::FALL)?,
            rise: settings.optional(keys::RISE)?,
        })
    }
}

impl Ejection {
    fn of(settings: &Settings) -> Option<Ejection> {
        Some(Ejection {
            errors: settings.optional(keys::EJECT)?,
            on: settings.get(keys::EJECT_ON),
            length: settings.get(keys::EJECT_FOR),
            longest: settings.optional(keys::EJECT_FOR_MAX),
            max_share: settings.get(keys::EJECT_MAX),
            is_max_strict: settings.flag(keys::EJECT_MAX_STRICT),
            min_replicas: settings.optional(keys::EJECT_MIN_REPLICAS)?,
            needs_trial: settings.flag(keys::EJECT_TRIAL),
        })
    }
}

impl Policy {
    pub fn retries_immediately(&self) -> bool {
        matches!(self.backoff.strategy, Strategy::None | Strategy::Immediate)
    }

    pub(in crate::model) fn of(settings: &Settings, callee: &Kind) -> Policy {
        let eject = Ejection::of(settings);
        let route = settings.choice(keys::ROUTE);
        // These need to know which replicas are down, and only health checks or errors tell.
        let needs_health =
            settings.find(keys::SLOW_START).is_some() || route == Route::ActivePassive;
        let has_checks = needs_health && eject.is_none() || settings.find(keys::PROBE).is_some();

        let timeout_for = settings.scope(keys::TIMEOUT_FOR, keys::TIMEOUT);
        // A profile must not take the effect from a budget that the design itself states.
        let concurrent_retries =
            match (settings.chosen(keys::BUDGET), settings.written(keys::CONCURRENT_RETRIES)) {
                (Some(_), None) => None,
                _ => settings.optional(keys::CONCURRENT_RETRIES),
            };

        // In a profile, the flag stands for a static list of all replicas, not for the address of one.
        let keeps_primary = settings.chosen(keys::NO_DISCOVERY).is_some()
            && matches!(callee, Kind::Store(store) if store.has_backups());

        Policy {
            keeps_primary,
            backoff_for: settings.scope(keys::BACKOFF_FOR, keys::BACKOFF),
            concurrent_retries,
            timeout: settings.get(keys::TIMEOUT),
            has_default_timeout: settings.find(keys::TIMEOUT).is_none(),
            times_whole_call: timeout_for == tables::TimeoutFor::Call,
            states_retries: settings.chosen(keys::RETRIES).is_some(),
            retries: settings.optional(keys::RETRIES).unwrap_or(0),
            backoff: settings.get(keys::BACKOFF),
            retry_on: settings.get(keys::RETRY_ON),
            retry_to: settings.choice(keys::RETRY_TO),
            budget: settings.optional(keys::BUDGET),
            deadline: settings.optional(keys::DEADLINE),
            breaker: BreakerPolicy::of(settings),
            fails_on_rejection: settings.choice(keys::REJECTIONS) == tables::Rejections::Failure,
            bulkhead: settings.optional(keys::BULKHEAD),
            pool: settings
                .optional(keys::POOL)
                .map(|size| (size, settings.get(keys::POOL_TIMEOUT))),
            limit: settings.optional(keys::LIMIT),
            throttle: settings.optional(keys::THROTTLE),
            has_fallback: settings.flag(keys::FALLBACK),
            is_optional: settings.flag(keys::OPTIONAL),
            hedge: settings.optional(keys::HEDGE),
            balance: settings.choice(keys::BALANCE),
            ring: Vec::new(),
            route,
            drops_late: settings.choice(keys::LATE) == tables::Late::Drop,
            fails_back: !settings.flag(keys::NO_FAILBACK),
            has_discovery: !settings.flag(keys::NO_DISCOVERY),
            reconnect: settings.optional(keys::RECONNECT),
            check: HealthChecks::of(settings, has_checks),
            probe: None,
            eject,
            panic: settings.optional(keys::PANIC),
            all_unhealthy: settings.choice(keys::ALL_UNHEALTHY),
            slow_start: settings.optional(keys::SLOW_START),
            key_ttl: settings.flag(keys::IDEMPOTENT).then(|| settings.get(keys::KEY_TTL)),
        }
    }
}
