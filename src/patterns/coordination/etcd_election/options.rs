//! The interval between a candidate's keep-alives.

use std::convert::Infallible;

use super::EtcdElection;
use crate::shared::connection::usable;
use pattern::prelude::*;

params! {
    /// The parameters of keep-alives.
    pub struct Options {
        /// How often a candidate renews its lease; with 0ms, after a third of the TTL, like etcd's clients.
        keep_alive: Duration = Duration::ZERO, "Keep-alive interval", in Duration::ZERO..=secs(60);
    }
    safeguards {}
}

impl Extensible for EtcdElection {
    type Options = Options;
    type AddedMsg = Infallible;
    type AddedTimer = Infallible;
    type AddedInput = Infallible;

    const INFO_WITH: &'static Info = &super::INFO;
}

impl EtcdElection {
    /// How long a candidate waits after a renewal before it asks for the next.
    pub(super) fn keep_alive(&self, options: &Options) -> Duration {
        match options.keep_alive {
            Duration::ZERO => Duration(self.ttl.0 / 3),
            interval => interval,
        }
    }

    /// Progress assumes that there is time left to renew a lease. A forwarded request takes three round trips, and
    /// two requests have to fit.
    pub(super) fn renews_in_time(&self, options: &Options, network: Network) -> Result<(), String> {
        self.terms().suit(["heartbeat", "ttl"], network)?;
        if self.keep_alive(options) <= Duration(self.ttl.0 / 3) {
            return Ok(());
        }
        let renewal = options.keep_alive + network.round_trip() * 6;
        (renewal < usable(self.ttl)).then_some(()).ok_or_else(|| {
            let (interval, ttl) = (options.keep_alive, self.ttl);
            format!("keep_alive={interval} leaves no time to renew a lease within two thirds of ttl={ttl}")
        })
    }
}
