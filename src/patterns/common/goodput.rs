//! For properties about goodput: how much load workers can take.

use kernel::action::Ppm;
use kernel::time::Duration;
use pattern::scope::Network;

const ONE: u64 = Ppm::ONE.0 as u64;

/// The part of an allowance that keeps a property from being pending just because the next success is not due yet.
/// Work is pending after an eighth of its allowance.
pub fn idle(period: Duration) -> Duration {
    period * 8
}

/// The rate at which requests arrive.
#[derive(Clone, Copy, Debug)]
pub struct Load {
    /// In millionths of a request.
    requests: u64,
    every: Duration,
}

impl Load {
    /// The load of clients that each send a request at an interval.
    pub fn of(clients: u16, every: Duration) -> Load {
        Load { requests: u64::from(clients) * ONE, every }
    }

    /// A share of it.
    pub fn times(self, share: Ppm) -> Load {
        Load { requests: self.requests * u64::from(share.0) / ONE, ..self }
    }

    /// It with a share more.
    pub fn plus(self, share: Ppm) -> Load {
        self.times(Ppm(Ppm::ONE.0 + share.0))
    }

    /// What becomes of it on a link, which may duplicate requests.
    pub fn over(self, network: Network) -> Load {
        self.plus(network.settings().duplication)
    }
}

/// Workers under a load.
#[derive(Clone, Copy, Debug)]
pub struct Capacity {
    /// The size of the pool.
    pub workers: u16,
    /// The longest time for which a request occupies a worker.
    pub service: Duration,
    /// What arrives at it.
    pub load: Load,
}

impl Capacity {
    /// Assumes that the workers, which are called so, keep up with the load.
    pub fn suffices(self, workers: &str) -> Result<(), String> {
        self.spare().map(|_| ()).ok_or_else(|| {
            let (needed, there) = (self.busy() / ONE + 1, self.workers);
            format!("the load may take {needed} {workers}, and there are only {there}")
        })
    }

    /// How long it takes until the workers have finished what they work on and a backlog. Overloaded workers
    /// never do; they get the time that they would need without new requests.
    pub fn drain(self, backlog: u64) -> Duration {
        let work = self.service * (backlog + u64::from(self.workers));
        Duration(
            work.0.div_ceil(self.spare().unwrap_or(u64::from(self.workers) * ONE).div_ceil(1_000)),
        ) * 1_000
    }

    /// How many workers the load keeps busy by Little's law, in millionths.
    fn busy(self) -> u64 {
        self.load
            .requests
            .saturating_mul(self.service.0)
            .checked_div(self.load.every.0)
            .unwrap_or(0)
    }

    /// How many it leaves idle, if any.
    fn spare(self) -> Option<u64> {
        (u64::from(self.workers) * ONE).checked_sub(self.busy()).filter(|spare| *spare > 0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_backlog_is_drained_by_the_workers_that_the_load_leaves_idle() {
        let load = Load::of(10, Duration::millis(100));
        let capacity = |workers| Capacity { workers, service: Duration::millis(30), load };
        assert_eq!(capacity(4).suffices("threads"), Ok(()));
        assert_eq!(capacity(4).drain(96), Duration::secs(3));
        let overloaded = "the load may take 4 threads, and there are only 3";
        assert_eq!(capacity(3).suffices("threads"), Err(overloaded.into()));
    }
}
