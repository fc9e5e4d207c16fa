//! The settings of loads and cron jobs.

use super::*;

choices! {
    /// How important the requests of a load are.
    pub enum Priority {
        /// As important as any.
        High = "high";
        /// They can be shed.
        Low = "low";
    }
}

pub(super) const LOAD: &[Spec] = &[
    spec(keys::THINK, "0ms", "The think time of the users of a closed load.").slider("1ms", "60s"),
    spec(keys::KEYS, "1000", "How many keys the requests have: 100, or zipf(100)."),
    spec(keys::HOT, "0%", "The share of requests with the hot key 0.").slider("1%", "100%"),
    choice(keys::PRIORITY, "Whether other requests are more important."),
    spec(keys::RAMP, "", "An open load rises or falls to a rate: 500/s over 60s."),
    spec(keys::BURST, "", "An open load has bursts: 500/s for 5s every 30s."),
    spec(keys::DAILY, "", "An open load peaks in the middle of each day: 500/s over 10min."),
    flag(keys::NO_OVERLAP, "A request is skipped while the last one runs."),
    REGIONS,
    LABEL,
    GROUP,
    assumed(OF_LOADS),
    confirmed(OF_LOADS),
    PIN,
];
