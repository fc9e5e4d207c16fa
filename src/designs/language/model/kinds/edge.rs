//! The settings of an edge, with their defaults filled in.

use common::backoff::{Backoff, Strategy};
use common::placement::Position;
use kernel::action::Ppm;
use kernel::time::Duration;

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
            trip: settings.optional("breaker")?,
            probes: settings.count("breaker-probes")?,
            half_open: settings.choice("half-open", HalfOpen::ALL),
            slow_call: settings.optional("slow-call"),
            slow_rate: settings.get("slow-rate"),
        })
    }
}

impl HealthChecks {
    fn of(settings: &Settings, are_implied: bool) -> Option<HealthChecks> {
        let interval = settings.optional("check").or(are_implied.then_some(Duration::secs(1)))?;
        Some(HealthChecks {
            interval,
            from: settings.choice("check-from", CheckFrom::ALL),
            timeout: settings.optional("check-timeout").unwrap_or(interval),
            needs_worker: settings.flag("check-worker"),
            fall: settings.count("fall")?,
            rise: settings.count("rise")?,
        })
    }
}

impl Ejection {
    fn of(settings: &Settings) -> Option<Ejection> {
        Some(Ejection {
            errors: settings.count("eject")?,
            on: settings.choices("eject-on", FailureClass::ALL),
            length: settings.get("eject-for"),
            longest: settings.optional("eject-for-max"),
            max_share: settings.get("eject-max"),
            is_max_strict: settings.flag("eject-max-strict"),
            min_replicas: settings.count("eject-min-replicas")?,
            needs_trial: settings.flag("eject-trial"),
        })
    }
}

impl Policy {
    pub fn retries_immediately(&self) -> bool {
        matches!(self.backoff.strategy, Strategy::None | Strategy::Immediate)
    }

    pub(in crate::model) fn of(settings: &Settings) -> Policy {
        let eject = Ejection::of(settings);
        let route = settings.choice("route", Route::ALL);
        // These need to know which replicas are down, and only health checks or errors tell.
        let needs_health = settings.find("slow-start").is_some() || route == Route::ActivePassive;
        let has_checks = needs_health && eject.is_none() || settings.find("probe").is_some();

        // A profile must not take the effect from a back-off or a budget that the design itself states.
        let backoff_for = match (settings.written("backoff"), settings.written("backoff-for")) {
            (Some(_), None) => BackoffFor::All,
            _ => settings.choice("backoff-for", BackoffFor::ALL),
        };
        let concurrent_retries =
            match (settings.chosen("budget"), settings.written("concurrent-retries")) {
                (Some(_), None) => None,
                _ => settings.count("concurrent-retries"),
            };

        Policy {
            backoff_for,
            concurrent_retries,
            timeout: settings.get("timeout"),
            has_default_timeout: settings.find("timeout").is_none(),
            states_retries: settings.chosen("retries").is_some(),
            retries: settings.count("retries").unwrap_or(0),
            backoff: settings.get("backoff"),
            retry_on: settings.choices("retry-on", FailureClass::ALL),
            retry_to: settings.choice("retry-to", RetryTo::ALL),
            budget: settings.optional("budget"),
            deadline: settings.optional("deadline"),
            breaker: BreakerPolicy::of(settings),
            bulkhead: settings.count("bulkhead"),
            pool: settings.count("pool").map(|size| (size, settings.get("pool-timeout"))),
            limit: settings.optional("limit"),
            throttle: settings.count("throttle"),
            has_fallback: settings.flag("fallback"),
            is_optional: settings.flag("optional"),
            hedge: settings.optional("hedge"),
            balance: settings.choice("balance", Balance::ALL),
            ring: Vec::new(),
            route,
            drops_late: settings.choice("late", tables::Late::ALL) == tables::Late::Drop,
            fails_back: !settings.flag("no-failback"),
            has_discovery: !settings.flag("no-discovery"),
            reconnect: settings.optional("reconnect"),
            check: HealthChecks::of(settings, has_checks),
            probe: None,
            eject,
            panic: settings.optional("panic"),
            all_unhealthy: settings.choice("all-unhealthy", AllUnhealthy::ALL),
            slow_start: settings.optional("slow-start"),
            key_ttl: settings.flag("idempotent").then(|| settings.get("key-ttl")),
        }
    }
}
