//! For liveness properties about goodput, the rate of successful requests: whether a pool of workers keeps up with its
//! load, and how long it needs for a backlog. Fractions of requests and of workers are counted in millionths.

use kernel::action::Ppm;
use kernel::time::Duration;
use pattern::scope::Network;

const ONE: u64 = Ppm::ONE.0 as u64;

/// The time that a liveness property allows for a success that is due once per `period`. A property is shown as pending
/// after an eighth of its allowed time, so with eight periods it is not pending before the next success is due.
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

    /// This share of the load.
    pub fn times(self, share: Ppm) -> Load {
        Load { requests: self.requests * u64::from(share.0) / ONE, ..self }
    }

    /// The load increased by this share.
    pub fn plus(self, share: Ppm) -> Load {
        self.times(Ppm(Ppm::ONE.0 + share.0))
    }

    /// The load after it has passed a link, which may duplicate requests.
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
    /// Checks the assumption that the workers keep up with the load. `workers` is their name in the error message.
    pub fn suffices(self, workers: &str) -> Result<(), String> {
        if self.spare().is_some() {
            return Ok(());
        }
        let needed = self.busy() / ONE + 1;
        Err(format!("the load may take {needed} {workers}, and there are only {}", self.workers))
    }

    /// How long it takes until the workers have finished what they work on and a backlog. Overloaded workers
    /// never do; they get the time that they would need without new requests.
    pub fn drain(self, backlog: u64) -> Duration {
        let work = self.service * (backlog + u64::from(self.workers));
        let available = self.spare().unwrap_or(u64::from(self.workers) * ONE);
        // Microseconds of work divided by thousandths of a worker give milliseconds.
        let millis = work.0.div_ceil(available.div_ceil(1_000));
        Duration(millis) * 1_000
    }

    /// How many workers the load keeps busy by Little's law, in millionths.
    fn busy(self) -> u64 {
        self.load
            .requests
            .saturating_mul(self.service.0)
            .checked_div(self.load.every.0)
            .unwrap_or(0)
    }

    /// How many workers the load leaves idle, in millionths, if any.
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
